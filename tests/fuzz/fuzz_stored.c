/*
 * Transfers of stored records from a primary that lies, and queries for what it has sent. Whatever
 * the receiver accepts must be safe to serve, even if no registrar would store it. A transfer that
 * is refused or aborted must change no answer.
 *
 * Random bytes would rarely pass rrsets_check, so the input is a list of choices. The first byte
 * selects the zone, which begins with its apex alone, and the size of the regions. Each step then
 * adds a name or another record to the message, sends that, or ends the transfer (enum step).
 * Labels and values come from tables, or from the input.
 */
#include "fuzz/fuzz.h"

#include "model/numbering.h"
#include "model/route_template.h"
#include "nameserver/query.h"
#include "nameserver/xfr/pack.h"
#include "nameserver/xfr/stored.h"
#include "nameserver/xfr/stored_receive.h"
#include "unit/blob.h"
#include "zone/walk.h"

#include <string.h>

#define COUNT(array) (sizeof(array) / sizeof(array)[0])
#define LABEL_60 "llllllllllllllllllllllllllllllllllllllllllllllllllllllllllll"

enum {
	STEPS_MAX = 200,
	NAMES_MAX = 24, /* that are remembered, and queried */
	RECORDS_MAX = 8 * RRSET_RECORDS_MAX,
	RDATA_CAP = 2048, /* bytes */
	REGION_MAX = 1 << 20,
	OPT_LEN = EDNS_LEN + EDNS_OPTION_HEAD + 1,
};

enum step {
	STEP_BEGIN, /* a reset, and an apex with an SOA */
	STEP_END,
	STEP_SEND,
	STEP_ABORT,
	STEP_ANY_RECORD,
	STEP_DAMAGE, /* change a byte of the message */
	STEP_NAME,   /* and all higher values */
	STEP_CHOICES = 24,
};

static const struct {
	const char *name;
	const char *digits;
} zones[] = {
	{ "e164.example.", "" },
	{ "1.e164.example.", "1" },
	{ "3.4.e164.example.", "43" },
	{ LABEL_60 "." LABEL_60 "." LABEL_60 ".example.", "" },
};

static const struct blob stems[] = { BYTES(""), BYTES("\0011"), BYTES("\0014\0013\0011"),
	BYTES("\0011\0012\0010\0011"), BYTES("\0011\0012\0010\0011\0015\0015\0015"),
	BYTES("\0014\0019\0013\0010\0011\0012\0013\0014\0015\0016\0017\0018\0019\0010"),
	BYTES("\004_ocn\001a"), BYTES("\004_ocn\001b"), BYTES("\005_pool\0041201") };

/* Several labels at once make the kinds of names more likely. */
static const struct blob labels[] = { BYTES("\0010"), BYTES("\0011"), BYTES("\0015"),
	BYTES("\0010\0010\0010"), BYTES("\001*"), BYTES("\006_route\001a"),
	BYTES("\006_route\001b"), BYTES("\006_route"), BYTES("\004_ocn"), BYTES("\005_pool"),
	BYTES("\001a"), BYTES("\001w"), BYTES("\011_registry"), BYTES("\004_pin"),
	BYTES("\074" LABEL_60) };

static const char *const keys[] = { "ocn=", "lrn=", "default-route=", "default-lrn=", "route=",
	"digits=", "inherit=", "reserved=", "aging-until=", "cnam=", "locality=", "status=",
	"pool=", "block-digits=", "line_type=", "frozen=", "" };

static const char *const values[] = { "A", "B", "a", "", "+12015550000", "D123", "none", "yes",
	"open", "11", "4-15", "defaults", "2030-01-01", "sip:{number}@a.example",
	"sip:{digits}{last4}{last15}@b.example", "+1234567890123456", LABEL_60,
	"sip:" LABEL_60 LABEL_60 LABEL_60 "{number}@c.example" };

static const char *const services[] = { "E2U+sip", "E2U+pstn:tel", "E2U+pstn:sip", "E2U+email" };

static const char *const patterns[] = { "!^.*$!sip:+12015550@a.example!", "!^(.*)$!sip:\\1@a!",
	"!^(.*)$!tel:\\1;npdi;rn=+12015550000!", "!^.*$!tel:+1201555;npdi!", "" };

static const struct blob soa = BYTES("\0\0"
				     "\0\0\0\0\0\0\0\1\0\0\0\1\0\1\0\0\0\0\0\74");

struct run {
	struct reader input;
	struct query_env env;
	struct arena arena;
	struct owner owners[NAMES_MAX]; /* without the zone's digits */
	size_t n_names;
	/* the primary */
	uint8_t question_bytes[MESSAGE_HEADER + DNAME_MAX + 4];
	struct message question;
	struct pack pack;
	uint8_t bytes[MESSAGE_MAX];
	/* the secondary */
	void *region;
	void *spare;
	size_t region_len;
	struct image *image;
	uint64_t slot;
	struct stored_receiver receiver;
	size_t n_names_served; /* n_names at the last commit */
	uint64_t fingerprint;  /* of the zone then */
};

/* --- choices */

static size_t
choose(struct run *run, size_t n)
{
	return read_u8(&run->input) % n;
}

static struct blob
choose_bytes(struct run *run, size_t max)
{
	const size_t len = choose(run, max + 1);
	const uint8_t *data = reader_advance(&run->input, len);

	return data != NULL ? (struct blob){ data, len } : BLOB("");
}

static struct blob
choose_text(struct run *run, const char *const *table, size_t n)
{
	const size_t i = choose(run, n + 1);

	return i < n ? blob_of_text(table[i]) : choose_bytes(run, 255);
}

/* @return false: it is too long. */
static bool
name_of(struct dname *out, const struct run *run, struct blob owner)
{
	struct dname apex = run->env.apex;

	apex.n_digits = 0;
	return owner_to_dname(out, owner, &apex) == OK;
}

/* A name at, beside or below a stem or an earlier name. It may be too long for the zone. */
static struct owner
choose_owner(struct run *run)
{
	const size_t base = choose(run, COUNT(stems) + run->n_names);
	const size_t shape = choose(run, 8);
	struct owner owner;

	owner_set(&owner,
	    base < COUNT(stems) ? stems[base] : owner_blob(&run->owners[base - COUNT(stems)]));
	if (shape >= 4 && owner.len > 0)
		owner.len = (uint8_t)owner_parent(owner_blob(&owner)).len;
	for (size_t n = shape % 4; n > 0; n--) {
		const size_t i = choose(run, COUNT(labels) + 1);
		if (i == COUNT(labels)) {
			const struct blob label = choose_bytes(run, LABEL_MAX);
			(void)!owner_push(&owner, label.data, label.len);
		} else if (owner.len + labels[i].len <= OWNER_MAX) {
			owner = owner_join(owner_blob(&owner), labels[i]);
		}
	}
	return owner;
}

/* --- records */

static void
write_string(struct writer *w, struct blob head, struct blob tail)
{
	if (head.len + tail.len > 255)
		tail.len = 255 - head.len;
	write_u8(w, (uint8_t)(head.len + tail.len));
	write_bytes(w, head.data, head.len);
	write_bytes(w, tail.data, tail.len);
}

static void
write_name(struct writer *w, struct run *run)
{
	const struct owner owner = choose_owner(run);
	struct dname name;

	if (name_of(&name, run, owner_blob(&owner)))
		write_bytes(w, name.bytes, name.len);
}

static void
write_numbering(struct writer *w, struct run *run)
{
	write_u8(w, (uint8_t)(NUMBERING_ALLOCATION + choose(run, 4)));
	const size_t lengths = choose(run, 256);
	write_u8(w, (uint8_t)(lengths % 16));
	write_u8(w, (uint8_t)(lengths / 16));
	write_u8(w, (uint8_t)choose(run, 256));
	write_string(w, choose_text(run, values, 4), BLOB(""));
	write_u8(w, 0);
}

static void
write_rdata(struct writer *w, struct run *run, uint16_t type)
{
	struct blob bytes;

	switch (type) {
	case TYPE_TXT:
		bytes = blob_of_text(keys[choose(run, COUNT(keys))]);
		write_string(w, bytes, choose_text(run, values, COUNT(values)));
		break;
	case TYPE_NAPTR:
		write_u32(w, ROUTE_RANK + (uint32_t)choose(run, 12));
		write_string(w, BLOB("u"), BLOB(""));
		write_string(w, choose_text(run, services, COUNT(services)), BLOB(""));
		write_string(w, choose_text(run, patterns, COUNT(patterns)), BLOB(""));
		write_u8(w, 0);
		break;
	case TYPE_NUMBERING:
		write_numbering(w, run);
		break;
	case TYPE_SOA:
		write_bytes(w, soa.data, soa.len);
		break;
	case TYPE_NS:
	case TYPE_CNAME:
	case TYPE_DNAME:
		write_name(w, run);
		break;
	case TYPE_A:
		write_u32(w, (uint32_t)choose(run, 256));
		break;
	default:
		bytes = choose_bytes(run, 255);
		write_bytes(w, bytes.data, bytes.len);
	}
}

static struct record
choose_record(struct run *run)
{
	static const uint16_t types[] = { TYPE_TXT, TYPE_TXT, TYPE_TXT, TYPE_NAPTR, TYPE_NUMBERING,
		TYPE_SOA, TYPE_NS, TYPE_CNAME, TYPE_DNAME, TYPE_A, TYPE_DS, TYPE_DNSKEY };
	const size_t i = choose(run, 2 * (COUNT(types) + 1));
	struct writer w = writer_make(arena_alloc(&run->arena, RDATA_CAP), RDATA_CAP);
	struct record record = { .ttl = i % 2 * TTL_MAX };

	record.type = i / 2 < COUNT(types) ? types[i / 2] : read_u16(&run->input);
	write_rdata(&w, run, i / 2 < COUNT(types) ? record.type : 0);
	record.rdata = (struct blob){ w.start, writer_len(&w) };
	return record;
}

/* Add relatives of a record, to reach the limits of an RRset or a name. @return how many. */
static size_t
multiply(struct record *out, struct run *run, struct record record)
{
	const size_t n = choose(run, RRSET_RECORDS_MAX);
	const size_t padding = record.type == TYPE_TXT ? 4 * choose(run, 256) : 0;
	const bool has_new_types = choose(run, 2) == 1;

	for (size_t i = 0; i < n; i++) {
		const size_t len = record.rdata.len + padding;
		uint8_t *rdata = arena_alloc(&run->arena, len + 1);
		memset(rdata, 0, len);
		memcpy(rdata, record.rdata.data, record.rdata.len);
		if (len > 0)
			rdata[record.type == TYPE_NAPTR ? 3 : record.rdata.len - 1] = (uint8_t)i;
		out[i] = (struct record){ record.type, record.ttl, { rdata, len } };
		if (has_new_types)
			out[i].type = (uint16_t)(1000 + n + i);
	}
	return n;
}

static struct blob
choose_rrsets(struct run *run)
{
	static struct record records[RECORDS_MAX];
	const size_t shape = choose(run, 64);
	struct blob rrsets;
	size_t n = 0;
	size_t n_valid = 0;

	if (shape == 63)
		return choose_bytes(run, 255);
	for (size_t i = 0; i < shape % 8; i++) {
		const struct record record = records[n++] = choose_record(run);
		if (shape >= 56 && record.rdata.len > 0)
			n += multiply(records + n, run, record);
	}
	for (size_t i = 0; i < n; i++) {
		if (rdata_check(records[i].type, records[i].rdata, NULL) == OK)
			records[n_valid++] = records[i];
	}
	return rrsets_build(&run->arena, &rrsets, records, n_valid) == OK ? rrsets : BLOB("");
}

/* --- the secondary */

static void
mix(uint64_t *hash, struct blob bytes)
{
	for (size_t i = 0; i < bytes.len; i++)
		*hash = (*hash ^ bytes.data[i]) * UINT64_C(0x100000001b3);
}

/* @param out MESSAGE_HEADER + DNAME_MAX + 4 bytes. @return its length. */
static size_t
write_query(uint8_t *out, const struct dname *name, uint16_t type)
{
	struct writer w = writer_make(out, MESSAGE_HEADER + DNAME_MAX + 4);

	write_bytes(&w, "\0\1\0\0\0\1\0\0\0\0\0\0", MESSAGE_HEADER);
	write_bytes(&w, name->bytes, name->len);
	write_u16(&w, type);
	write_u16(&w, CLASS_IN);
	return writer_len(&w);
}

static void
ask(uint64_t *hash, const struct run *run, struct blob owner)
{
	static const uint16_t types[] = { TYPE_ANY, TYPE_NAPTR, TYPE_TXT, TYPE_SOA, TYPE_NS,
		TYPE_DS, TYPE_ANY, TYPE_NAPTR };
	static uint8_t tcp[QUERY_TCP_MAX];
	static uint8_t udp[QUERY_UDP_MAX];
	const struct query_view view = { .version = image_current(run->image) };
	uint8_t query[MESSAGE_HEADER + DNAME_MAX + 4];
	struct query_result result;
	struct message answer;
	struct dname name;

	if (!name_of(&name, run, owner))
		return;
	for (size_t i = 0; i < COUNT(types); i++) {
		const bool is_tcp = i < 3;
		const struct blob in = { query, write_query(query, &name, types[i]) };
		uint8_t *out = is_tcp ? tcp : udp;
		if (i == 0)
			query_prefetch(&view, &in, 1);
		const size_t len = query_answer(&run->env, &view, is_tcp ? QUERY_TCP : QUERY_UDP,
		    in.data, in.len, out, is_tcp ? sizeof tcp : sizeof udp, &result);
		FUZZ_CHECK(len >= MESSAGE_HEADER && (is_tcp || len <= EDNS_UDP_PLAIN));
		FUZZ_CHECK(message_parse(&answer, out, len) == OK);
		mix(hash, (struct blob){ out, len < QUERY_UDP_MAX ? len : QUERY_UDP_MAX });
	}
}

/* Ask for a name, and for some children of it and of its parent. */
static void
ask_around(uint64_t *hash, const struct run *run, struct blob owner)
{
	static const struct blob children[] = { BYTES("\0017"), BYTES("\001x"),
		BYTES("\0010\0011\0012\0013"), BYTES("\0010\0010\0010\0010\0010\0010\0010\0010") };
	const struct blob parents[] = { owner, owner.len > 0 ? owner_parent(owner) : owner };

	for (size_t p = 0; p < COUNT(parents); p++) {
		ask(hash, run, parents[p]);
		for (size_t i = 0; i < COUNT(children); i++) {
			if (parents[p].len + children[i].len > OWNER_MAX)
				continue;
			const struct owner child = owner_join(parents[p], children[i]);
			ask(hash, run, owner_blob(&child));
		}
	}
}

/* A hash of the stored records, and of the answers. */
static uint64_t
fingerprint(struct run *run)
{
	const struct image_version *version = image_current(run->image);
	uint64_t hash = 0;
	struct image_walk walk;
	struct node node;

	image_walk_begin(&walk, version, WALK_STORED, BLOB(""), BLOB(""));
	while (image_walk_next(&walk)) {
		FUZZ_CHECK(owner_scope(owner_blob(&walk.owner)) == SCOPE_PUBLIC);
		image_get(version, owner_blob(&walk.owner), &run->arena, &node);
		FUZZ_CHECK(rrsets_check(node.rrsets) == OK);
		mix(&hash, owner_blob(&walk.owner));
		mix(&hash, node.rrsets);
	}
	ask(&hash, run, BLOB(""));
	for (size_t i = 0; i < run->n_names_served; i++)
		ask_around(&hash, run, owner_blob(&run->owners[i]));
	return hash;
}

static void
begin_transfer(struct run *run)
{
	stored_receiver_init(
	    &run->receiver, &run->env.apex, run->image, run->spare, run->region_len);
}

static void
abort_transfer(struct run *run)
{
	stored_receiver_abort(&run->receiver);
	FUZZ_CHECK(run->image == NULL || fingerprint(run) == run->fingerprint);
}

static void
commit_transfer(struct run *run)
{
	(void)stored_receiver_commit(&run->receiver, ++run->slot);
	if (run->receiver.has_reset) {
		void *old = run->region;
		image_destroy(run->image);
		run->image = run->receiver.image;
		run->region = run->spare;
		run->spare = old;
	}
	image_release(run->image, run->slot);
	(void)image_usage(run->image);
	run->n_names_served = run->n_names;
	run->fingerprint = fingerprint(run);
}

static void
receive(struct run *run, const uint8_t *bytes, size_t len)
{
	struct reason reason = { "" };
	struct message message;

	if (message_parse(&message, bytes, len) != OK)
		return;
	const enum status status = stored_receive(&run->receiver, &message, &reason);
	if (status != OK) {
		FUZZ_CHECK(reason.text[0] != '\0');
		abort_transfer(run);
	} else if (run->receiver.has_ended) {
		commit_transfer(run);
	} else {
		return;
	}
	begin_transfer(run);
}

/* --- the primary */

static void
begin_message(struct run *run)
{
	pack_begin(&run->pack, &run->question, FLAG_QR, run->bytes, MESSAGE_MAX - OPT_LEN);
}

/* @param mask is XORed into the byte at `offset`, counted from the end. */
static void
send_message(struct run *run, size_t offset, uint8_t mask)
{
	static const uint8_t rules = SERVING_RULES;
	struct writer opt = writer_make(run->bytes + run->pack.len, OPT_LEN);
	const size_t len = run->pack.len + OPT_LEN;

	edns_write(&opt, &(struct edns){ .flags = 0 }, RCODE_NOERROR, EDNS_ERROR_NONE, BLOB(""));
	edns_add_option(&opt, EDNS_OPTION_STORED, (struct blob){ &rules, 1 });
	put_u16(run->bytes + MESSAGE_HEADER - 2, 1);
	run->bytes[len - 1 - offset % len] ^= mask;
	uint8_t *exact = malloc(len); /* so that a sanitizer sees a byte too far */
	FUZZ_CHECK(exact != NULL);
	receive(run, memcpy(exact, run->bytes, len), len);
	free(exact);
	begin_message(run);
}

static void
add_record(struct run *run, struct blob owner, uint16_t type, uint32_t ttl, struct blob rdata)
{
	while (!pack_record(&run->pack, owner, type, ttl, rdata))
		send_message(run, 0, 0);
}

static void
add_name(struct run *run, struct blob owner, struct blob rrsets, size_t piece_max)
{
	size_t at = 0;

	do {
		const size_t len = rrsets.len - at < piece_max ? rrsets.len - at : piece_max;
		add_record(run, owner, TYPE_STORED_NAME, (uint32_t)(rrsets.len - at - len),
		    len > 0 ? (struct blob){ rrsets.data + at, len } : BLOB(""));
		at += len;
	} while (at < rrsets.len);
}

static void
add_reset(struct run *run)
{
	struct blob apex;

	if (run->pack.n_records > 0)
		send_message(run, 0, 0);
	add_record(run, BLOB(""), TYPE_STORED_RESET, 0, BLOB(""));
	FUZZ_CHECK(
	    rrsets_build(&run->arena, &apex, &(struct record){ TYPE_SOA, 60, soa }, 1) == OK);
	add_name(run, BLOB(""), apex, STORED_PIECE_MAX);
}

static void
add_end(struct run *run)
{
	add_record(run, BLOB(""), TYPE_SOA, 60, soa);
	send_message(run, 0, 0);
}

static void
add_any_record(struct run *run)
{
	static const uint16_t types[] = { TYPE_STORED_NAME, TYPE_STORED_RESET, TYPE_SOA, TYPE_TXT };
	const struct owner owner = choose_owner(run);
	const uint16_t type = types[choose(run, COUNT(types))];
	const uint32_t ttl = read_u32(&run->input);

	add_record(run, owner_blob(&owner), type, ttl, choose_bytes(run, 255));
}

static void
play_step(struct run *run)
{
	const size_t step = choose(run, STEP_CHOICES);
	struct owner owner;
	size_t offset;

	switch (step) {
	case STEP_BEGIN:
		add_reset(run);
		break;
	case STEP_END:
		add_end(run);
		break;
	case STEP_SEND:
		send_message(run, 0, 0);
		break;
	case STEP_ABORT:
		abort_transfer(run);
		begin_transfer(run);
		break;
	case STEP_ANY_RECORD:
		add_any_record(run);
		break;
	case STEP_DAMAGE:
		offset = read_u16(&run->input);
		send_message(run, offset, read_u8(&run->input));
		break;
	default:
		owner = choose_owner(run);
		if (run->n_names < NAMES_MAX)
			run->owners[run->n_names++] = owner;
		add_name(run, owner_blob(&owner), choose_rrsets(run),
		    step == STEP_NAME ? 50 : STORED_PIECE_MAX);
	}
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	static uint64_t regions[2][REGION_MAX / 8];
	static struct run run;

	run = (struct run){ .input = reader_make(data, len) };
	const size_t first = choose(&run, 256);
	const size_t zone = first % COUNT(zones);
	FUZZ_CHECK(
	    dname_parse(&run.env.apex, zones[zone].name, strlen(zones[zone].name), NULL) == OK);
	FUZZ_CHECK(apex_set_digits(&run.env.apex, zones[zone].digits) == OK);
	FUZZ_CHECK(message_parse(&run.question, run.question_bytes,
		       write_query(run.question_bytes, &run.env.apex, TYPE_AXFR)) == OK);
	run.region_len = first < 128 ? REGION_MAX : (first - 128) / COUNT(zones) * 1024;
	run.region = regions[0];
	run.spare = regions[1];
	arena_init(&run.arena);
	begin_transfer(&run);
	begin_message(&run);
	add_reset(&run);
	add_end(&run);
	for (unsigned i = 0; i < STEPS_MAX && reader_left(&run.input) > 0 && !run.input.bad; i++) {
		play_step(&run);
		arena_reset(&run.arena);
	}
	add_end(&run);
	stored_receiver_abort(&run.receiver);
	image_destroy(run.image);
	arena_fini(&run.arena);
	return 0;
}
