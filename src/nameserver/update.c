/*
 * Makes a request of an UPDATE message. It refuses what is wrong whatever the
 * state is, in the order of RFC 2136 3.1, 3.2, 3.4.1 (FORMERR, NOTAUTH,
 * NOTZONE). The judge decides what depends on the state. A query thread runs
 * it.
 */
#include "nameserver/update.h"

#include "dns/message.h"
#include "dns/rdata.h"
#include "dns/reply.h"
#include "model/scope.h"

enum {
	EXPANDED_MAX = 2 * DNAME_MAX, /* bytes added when names are expanded */
};

/* A message that is being read. */
struct reading {
	struct arena *arena;
	const struct message *m;
	const struct dname *apex;
	struct blob top; /* owner of the zone section's name */
	struct update_refusal *refusal;
	struct blob owner; /* of the last record */
};

static const char *const part_words[] = { "prerequisite", "change" };

static enum status
refuse(struct reading *reading, enum error_code error_code,
    enum request_section part, size_t at, const char *what)
{
	reading->refusal->error_code = error_code;
	reason_set(&reading->refusal->reason, "%s %zu: %s", part_words[part],
	    at + 1, what);
	return ERR_REFUSED;
}

/* --- 3.1 the zone section */

/* Get the owner of the zone's name. @return false: it is not our zone. */
static bool
find_zone(const struct message *m, const struct dname *apex, struct owner *top)
{
	struct dname name;
	size_t at = MESSAGE_HEADER;

	if (m->qclass != CLASS_IN ||
	    dname_read(&name, m->bytes, m->len, &at) != OK ||
	    owner_from_dname(top, &name, apex) != OK)
		return false;
	return top->len == 0 || blob_equal(owner_blob(top), whois_top);
}

static enum status
check_zone(const struct message *m, const struct dname *apex, struct owner *top,
    struct update_refusal *refusal)
{
	/* 3.1.1: one SOA; message_parse has checked the count */
	if (m->qname_len == 0 || m->qtype != TYPE_SOA) {
		refusal->error_code = ERROR_CODE_FORMAT;
		reason_set(&refusal->reason, "the zone section is not one SOA");
		return ERR_REFUSED;
	}
	/* 3.1.2 */
	if (!find_zone(m, apex, top)) {
		refusal->error_code = ERROR_CODE_NOT_OUR_ZONE;
		reason_set(&refusal->reason,
		    "the zone section names no zone of this server");
		return ERR_REFUSED;
	}
	return OK;
}

enum status
update_check_zone(const struct message *m, const struct dname *apex,
    struct update_refusal *refusal)
{
	struct owner top;

	return check_zone(m, apex, &top, refusal);
}

/* --- names and data */

/* Read an owner. Records in a row with the same owner share one copy. */
static enum status
read_owner(struct reading *reading, const struct message_rr *from,
    enum request_section part, size_t at, struct blob *out)
{
	const struct message *m = reading->m;
	struct dname name;
	struct owner owner;
	size_t offset = from->owner;

	if (dname_read(&name, m->bytes, m->len, &offset) != OK)
		return refuse(reading, ERROR_CODE_FORMAT, part, at,
		    "a malformed name");
	if (owner_from_dname(&owner, &name, reading->apex) != OK ||
	    !owner_is_at_or_below(owner_blob(&owner), reading->top))
		return refuse(reading, ERROR_CODE_OUTSIDE_ZONE, part, at,
		    "a name outside the zone");
	if (!blob_equal(owner_blob(&owner), reading->owner) ||
	    reading->owner.data == NULL)
		reading->owner = (struct blob){ arena_copy(reading->arena,
						    owner.bytes, owner.len),
			owner.len };
	*out = reading->owner;
	return OK;
}

/* Read rdata without compression, and check it. */
static enum status
read_rdata(struct reading *reading, const struct message_rr *from,
    enum request_section part, size_t at, struct blob *out)
{
	const struct message *m = reading->m;
	struct blob rdata = { m->bytes + from->rdata, from->rdlen };

	if (!rdata_has_names(from->type)) {
		*out = rdata;
		if (rdata_check(from->type, rdata, NULL) == OK)
			return OK;
	} else {
		size_t cap = (size_t)from->rdlen + EXPANDED_MAX;
		uint8_t *to = arena_alloc(reading->arena, cap);
		out->data = to;
		if (rdata_read(to, cap, &out->len, from->type, m->bytes, m->len,
			from->rdata, from->rdlen) == OK)
			return OK;
	}
	return refuse(reading, ERROR_CODE_FORMAT, part, at,
	    "data that is not what its type asks for");
}

/* --- 3.2, 3.4.1 one record */

static enum status
read_rr(struct reading *reading, const struct message_rr *from,
    enum request_section part, size_t at, struct request_rr *out)
{
	enum status status = read_owner(reading, from, part, at, &out->owner);
	if (status != OK)
		return status;
	out->type = from->type;
	out->rclass = from->rclass;
	out->ttl = from->ttl;
	out->rdata = (struct blob){ reading->m->bytes + from->rdata,
		from->rdlen };
	const char *fault = request_rr_error(out, part);
	if (fault != NULL)
		return refuse(reading, ERROR_CODE_FORMAT, part, at, fault);
	/* update_extract_pins makes records of other types there, clients may
	 * not */
	if (from->type != TYPE_TXT && from->type != TYPE_ANY &&
	    owner_scope(out->owner) == SCOPE_PSEUDO)
		return refuse(reading, ERROR_CODE_RESERVED_NAME, part, at,
		    "only TXT at _has, _pin and _code");
	return request_rr_has_data(out, part) ?
	    read_rdata(reading, from, part, at, &out->rdata) :
	    OK;
}

/* Read a section. @param offset in: its first record; out: behind the last. */
static enum status
read_rrs(struct reading *reading, enum request_section part, size_t *offset,
    const struct request_rr **out, size_t n)
{
	struct request_rr *rrs = arena_alloc(reading->arena, n * sizeof *rrs);

	for (size_t i = 0; i < n; i++) {
		struct message_rr rr;
		*offset = message_rr_at(reading->m, *offset, &rr);
		enum status status = read_rr(reading, &rr, part, i, &rrs[i]);
		if (status != OK)
			return status;
	}
	*out = rrs;
	return OK;
}

size_t
update_read_space(const struct message *m)
{
	size_t n = (size_t)m->counts[SECTION_ANSWER] +
	    m->counts[SECTION_AUTHORITY];

	return m->len +
	    n * (sizeof(struct request_rr) + DNAME_MAX + EXPANDED_MAX);
}

enum status
update_read(struct arena *arena, struct request *out, const struct message *m,
    const struct dname *apex, struct update_refusal *refusal)
{
	struct reading reading = {
		.arena = arena, .m = m, .apex = apex, .refusal = refusal
	};
	struct owner top;

	/* 3.1 Zone section */
	enum status status = check_zone(m, apex, &top, refusal);
	if (status != OK)
		return status;
	reading.top = owner_blob(&top);
	out->n_prereqs = m->counts[SECTION_ANSWER];
	out->n_changes = m->counts[SECTION_AUTHORITY];
	if (out->n_prereqs + out->n_changes == 0)
		return OK;
	size_t offset = message_records(m);
	/* 3.2 Prerequisites */
	status = read_rrs(&reading, SECTION_PREREQ, &offset, &out->prereqs,
	    out->n_prereqs);
	/* 3.4.1 Prescan */
	if (status == OK)
		status = read_rrs(&reading, SECTION_UPDATE, &offset,
		    &out->changes, out->n_changes);
	if (status != OK || request_len(out) <= REQUEST_BYTES_MAX)
		return status;
	refusal->error_code = ERROR_CODE_TOO_LARGE;
	reason_set(&refusal->reason,
	    "without compression the request is longer than %d bytes",
	    REQUEST_BYTES_MAX);
	return ERR_REFUSED;
}

/*
 * The answer to an UPDATE. It has no records, so it is short and never
 * truncated.
 */

/* The extended error of an answer (RFC 8914 4). NOTAUTH means another zone (RFC
 * 2136 2.2) or a bad signature (RFC 8945 3). */
static enum edns_error
error_of(const struct update_answer *answer)
{
	if (answer->error_code == ERROR_CODE_NOT_OUR_ZONE)
		return EDNS_ERROR_NOT_AUTHORITATIVE;
	switch (answer->rcode) {
	case RCODE_NOERROR:
		return answer->words[0] != '\0' ? EDNS_ERROR_OTHER :
						  EDNS_ERROR_NONE;
	case RCODE_BADVERS:
		return EDNS_ERROR_NONE;
	case RCODE_REFUSED:
	case RCODE_NOTAUTH:
		return EDNS_ERROR_PROHIBITED;
	default:
		return EDNS_ERROR_OTHER;
	}
}

size_t
update_reply(const struct message *m, const struct update_answer *answer,
    uint8_t *out, size_t cap, size_t space)
{
	struct reply reply;

	reply_init(&reply, m, out, cap, cap - space);
	reply.tsig_len = (uint16_t)space;
	/* RFC 6891 6.2.3: shorten the text to what the client can receive */
	size_t rest = EDNS_LEN + space;
	size_t limit = m->edns.udp_size > rest ? m->edns.udp_size - rest : 0;
	if (limit < reply.limit && !m->is_encrypted)
		reply.limit = limit > reply.len ? limit : reply.len;
	return reply_finish_with_text(&reply, answer->rcode, error_of(answer),
	    answer->words);
}
