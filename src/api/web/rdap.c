/*
 * Turns the public records of a number into an RDAP domain object (RFC 9083
 * 5.3). See rdap.h.
 */
#include "api/web/rdap.h"

#include "base/check.h"
#include "dns/message.h"
#include "dns/rdata.h"
#include "dns/tn.h"

#include <jansson.h>

#include <stdlib.h>
#include <string.h>

/* The IDs of our queries. Answers may come in any order (RFC 7766 7). */
enum question { ASK_ZONE = 1, ASK_NUMBER, ASK_HOLDER };

static const char no_answer[] = "The registrar cannot answer now; try again.";

/* --- DNS */

static void
add_query(struct evbuffer *out, enum question id, const struct dname *name)
{
	uint8_t query[2 + MESSAGE_HEADER + DNAME_MAX + 4];
	struct writer w = writer_make(query, sizeof query);

	write_u16(&w, (uint16_t)(MESSAGE_HEADER + name->len + 4));
	write_u16(&w, (uint16_t)id);
	write_u16(&w, 0);
	for (unsigned section = 0; section < SECTIONS; section++)
		write_u16(&w, section == SECTION_QUESTION ? 1 : 0);
	write_bytes(&w, name->bytes, name->len);
	write_u16(&w, TYPE_TXT);
	write_u16(&w, id == ASK_ZONE ? CLASS_CH : CLASS_IN);
	evbuffer_add(out, query, writer_len(&w));
}

/* Add the strings of a TXT record to what read_attributes returns. jansson
 * leaves out those that are not UTF-8. */
static void
add_strings(json_t *attributes, struct reader r)
{
	while (reader_left(&r) > 0) {
		size_t len = read_u8(&r);
		const char *text = (const char *)reader_advance(&r, len);
		const char *sign = text == NULL ? NULL : memchr(text, '=', len);
		if (sign == NULL)
			return;
		size_t name_len = (size_t)(sign - text);
		if (json_object_getn(attributes, text, name_len) == NULL)
			json_object_setn_new(attributes, text, name_len,
			    json_array());
		json_array_append_new(json_object_getn(attributes, text,
					  name_len),
		    json_stringn(sign + 1, len - name_len - 1));
	}
}

/* Read the answer to a query. @return a new object with an array of values for
 * each attribute; NULL: the answer is missing, or is an error. */
static json_t *
read_attributes(struct blob answers, enum question id)
{
	struct reader r = reader_make(answers.data, answers.len);
	struct message answer;
	struct message_rr rr;

	do {
		size_t len = read_u16(&r);
		const uint8_t *bytes = reader_advance(&r, len);
		if (bytes == NULL || len < MESSAGE_HEADER ||
		    message_parse(&answer, bytes, len) != OK)
			return NULL;
	} while (answer.id != id);
	unsigned rcode = answer.flags & FLAG_RCODE;
	if (rcode != RCODE_NOERROR && rcode != RCODE_NXDOMAIN)
		return NULL;
	json_t *attributes = json_object();
	size_t at = message_records(&answer);
	for (unsigned i = 0; i < answer.counts[SECTION_ANSWER]; i++) {
		at = message_rr_at(&answer, at, &rr);
		if (rr.type == TYPE_TXT)
			add_strings(attributes,
			    reader_make(answer.bytes + rr.rdata, rr.rdlen));
	}
	return attributes;
}

/* Value i of an attribute; NULL: it has fewer. */
static const char *
value_of(const json_t *attributes, const char *name, size_t i)
{
	return json_string_value(json_array_get(json_object_get(attributes,
						    name),
	    i));
}

static bool
read_apex(struct dname *apex, struct blob answers)
{
	json_t *whoami = read_attributes(answers, ASK_ZONE);
	const char *zone = value_of(whoami, "zone", 0);
	const char *prefix = value_of(whoami, "prefix", 0);

	bool is_read = zone != NULL &&
	    dname_parse(apex, zone, strlen(zone), NULL) == OK &&
	    apex_set_digits(apex, prefix == NULL ? "" : prefix) == OK;
	json_decref(whoami);
	return is_read;
}

/* --- JSON */

/* Write the top object of an answer, and free it. @return status. */
static unsigned
finish(struct evbuffer *out, unsigned status, json_t *top)
{
	json_object_set_new(top, "rdapConformance",
	    json_pack("[s]", "rdap_level_0"));
	char *text = json_dumps(top, JSON_INDENT(2));
	if (text == NULL)
		check_fail("memory", "RDAP", __FILE__, __LINE__);
	evbuffer_add_printf(out, "%s\n", text);
	free(text);
	json_decref(top);
	return status;
}

unsigned
rdap_error(struct evbuffer *out, unsigned status, const char *why)
{
	return finish(out, status,
	    json_pack("{si,s[s]}", "errorCode", (int)status, "description",
		why));
}

/* The words are those of RFC 9083 10.2.2 and RFC 8056 2. */
static json_t *
make_status(const json_t *attributes)
{
	const char *lock = NULL;

	if (value_of(attributes, "aging-until", 0) != NULL)
		return json_pack("[ss]", "inactive", "redemption period");
	json_t *status = json_pack("[s]", "active");
	for (size_t i = 0; (lock = value_of(attributes, "lock", i)) != NULL;
	     i++)
		json_array_append_new(status,
		    json_string(strcmp(lock, "all") == 0 ?
			    "locked" :
			    "transfer prohibited"));
	return status;
}

static json_t *
make_domain(const struct dname *name, struct tn number,
    const json_t *attributes)
{
	const char *aging_until = value_of(attributes, "aging-until", 0);
	const char *ocn = value_of(attributes, "ocn", 0);
	char text[NAME_TEXT_MAX];
	char handle[TN_TEXT_MAX];

	dname_format(text, sizeof text, name);
	json_t *domain = json_pack("{ss,ss,ss%,so}", "objectClassName",
	    "domain", "handle", tn_format(handle, number), "ldhName", text,
	    strlen(text) - 1, "status", make_status(attributes));
	if (aging_until != NULL)
		json_object_set_new(domain, "events",
		    json_pack("[{ss,ss+}]", "eventAction", "expiration",
			"eventDate", aging_until, "T00:00:00Z"));
	if (ocn != NULL)
		json_object_set_new(domain, "entities",
		    json_pack("[{ss,ss,s[s]}]", "objectClassName", "entity",
			"handle", ocn, "roles", "registrant"));
	return domain;
}

/* A carrier's contact= is free text. Guess its property of RFC 6350. */
static json_t *
make_contact(const char *text)
{
	if (strncmp(text, "mailto:", 7) == 0)
		text += 7;
	bool is_email = strchr(text, '@') != NULL &&
	    strpbrk(text, " :") == NULL;

	return json_pack("[s{}ss]",
	    is_email           ? "email" :
		text[0] == '+' ? "tel" :
				 "note",
	    "text", text);
}

/* The carrier as jCard (RFC 7095). */
static json_t *
make_card(const json_t *attributes)
{
	const char *name = value_of(attributes, "name", 0);
	json_t *card = json_pack("[[s{}ss][s{}ss][s{}ss]]", "version", "text",
	    "4.0", "kind", "text", "org", "fn", "text",
	    name == NULL ? "" : name);

	for (size_t i = 0; value_of(attributes, "contact", i) != NULL; i++)
		json_array_append_new(card,
		    make_contact(value_of(attributes, "contact", i)));
	return json_pack("[so]", "vcard", card);
}

/* --- the steps of a look-up */

unsigned
rdap_begin(struct rdap *rdap, const char *path, struct evbuffer *out)
{
	static const struct dname whoami = { 14, "\6whoami\5e164d", 0 };
	static const char domain[] = "domain/";

	if (strcmp(path, "help") == 0)
		return finish(out, 200,
		    json_pack("{s[{ss,s[ss]}]}", "notices", "title",
			"Registry of telephone numbers", "description",
			"/rdap/domain/NAME tells which carrier serves a "
			"number.",
			"NAME is its ENUM name: +1 201 555 0123 is "
			"3.2.1.0.5.5.5.1.0.2.1 before the name of the zone."));
	if (strncmp(path, domain, sizeof domain - 1) != 0)
		return rdap_error(out, 501, /* RFC 9082 1 */
		    "This server answers /rdap/domain/NAME and /rdap/help.");
	path += sizeof domain - 1;
	if (dname_parse(&rdap->name, path, strlen(path), NULL) != OK)
		return rdap_error(out, 400, "This is no domain name.");
	add_query(out, ASK_ZONE, &whoami);
	add_query(out, ASK_NUMBER, &rdap->name);
	return RDAP_ASK;
}

static bool
holder_name(struct dname *out, const char *ocn, const struct dname *apex)
{
	struct dname carriers;

	return ocn != NULL && dname_parse(&carriers, "_ocn", 4, apex) == OK &&
	    dname_parse(out, ocn, strlen(ocn), &carriers) == OK;
}

static unsigned
on_number(struct rdap *rdap, struct blob answers, struct evbuffer *out)
{
	struct dname apex;
	struct dname holder;
	struct owner owner;
	struct tn number;
	unsigned status = RDAP_ASK;

	if (!read_apex(&apex, answers))
		return rdap_error(out, 503, no_answer);
	if (owner_from_dname(&owner, &rdap->name, &apex) != OK ||
	    e164_name_read(&number, owner.bytes, owner.len) != owner.len)
		return rdap_error(out, 404,
		    "This is not the name of a number in this registry; see "
		    "/rdap/help.");
	json_t *attributes = read_attributes(answers, ASK_NUMBER);
	if (attributes == NULL) {
		status = rdap_error(out, 503, no_answer);
	} else if (holder_name(&holder, value_of(attributes, "ocn", 0),
		       &apex)) {
		rdap->domain = make_domain(&rdap->name, number, attributes);
		add_query(out, ASK_HOLDER, &holder);
	} else if (value_of(attributes, "aging-until", 0) != NULL) {
		status = finish(out, 200,
		    make_domain(&rdap->name, number, attributes));
	} else {
		status = rdap_error(out, 404,
		    "No carrier holds this number in this registry.");
	}
	json_decref(attributes);
	return status;
}

unsigned
rdap_resume(struct rdap *rdap, struct blob answers, struct evbuffer *out)
{
	if (rdap->domain == NULL)
		return on_number(rdap, answers, out);
	json_t *attributes = read_attributes(answers, ASK_HOLDER);
	if (attributes == NULL)
		return rdap_error(out, 503, no_answer);
	json_t *holder = json_array_get(json_object_get(rdap->domain,
					    "entities"),
	    0);
	json_object_set_new(holder, "vcardArray", make_card(attributes));
	json_decref(attributes);
	return finish(out, 200, json_incref(rdap->domain));
}

void
rdap_fini(struct rdap *rdap)
{
	json_decref(rdap->domain);
	rdap->domain = NULL;
}
