/*
 * Builds DNS UPDATE messages. RFC 2136 2.4 (prerequisites) and 2.5 (changes).
 */
#include "e164ctl/update_builder.h"

#include "base/check.h"
#include "crypto/crypto.h"
#include "dns/rdata.h"
#include "e164ctl/pin_file.h"
#include "e164ctl/zonefile/rdata_text.h"
#include "model/route_template.h"

#include <stdio.h>
#include <string.h>

enum {
	NAPTR_TEXT_MAX = 1024, /* bytes of all fields as text */
};

/* Write a string as TXT data. @param out ATTRIBUTE_RDATA_MAX bytes. */
static enum status
write_txt(uint8_t *out, struct blob *rdata, const char *text,
    struct reason *reason)
{
	size_t len = strlen(text);

	if (len > ATTRIBUTE_RDATA_MAX - 1) {
		reason_set(reason, "'%.40s...' is longer than %d bytes", text,
		    ATTRIBUTE_RDATA_MAX - 1);
		return ERR_BAD_VALUE;
	}
	out[0] = (uint8_t)len;
	memcpy(out + 1, text, len);
	*rdata = (struct blob){ out, len + 1 };
	return OK;
}

/* Add a TXT record of one string: in section ANSWER as a prerequisite, in
 * AUTHORITY as a record to add. */
static enum status
add_txt(struct update_builder *builder, enum message_section section,
    const struct dname *owner, const char *text, struct reason *reason)
{
	uint8_t bytes[ATTRIBUTE_RDATA_MAX];
	struct remote_record record = {
		.owner = owner, .type = TYPE_TXT, .class_ = CLASS_IN
	};

	enum status status = write_txt(bytes, &record.rdata, text, reason);
	if (status != OK)
		return status;
	if (section == SECTION_AUTHORITY)
		record.ttl = builder->order->ttl;
	remote_add(builder->update, section, &record);
	sec_wipe(bytes, sizeof bytes);
	return OK;
}

static struct dname
name_of(const struct update_builder *builder, const char *label,
    const char *top)
{
	return subject_name(builder->order->subject, label, top, builder->zone);
}

/* Add the prerequisite `label.Z TXT "1"`. */
static void
add_flag(struct update_builder *builder, const char *label)
{
	static const uint8_t rdata[] = "\0011";
	struct owner owner = { .len = 0 };
	struct dname name;

	enum status status = owner_push(&owner, label, strlen(label));
	if (status == OK)
		status = owner_to_dname(&name, owner_blob(&owner),
		    builder->zone);
	ensure(status == OK); /* the zone has longer names than this one */
	const struct remote_record record = { .owner = &name,
		.type = TYPE_TXT,
		.class_ = CLASS_IN,
		.rdata = { rdata, sizeof rdata - 1 } };
	remote_add(builder->update, SECTION_ANSWER, &record);
}

void
builder_dry_run(struct update_builder *builder)
{
	add_flag(builder, "_dryrun");
}

void
builder_name_holder(struct update_builder *builder, struct blob rdata)
{
	const struct dname owner = name_of(builder, "_has", "");

	remote_add(builder->update, SECTION_ANSWER,
	    &(struct remote_record){ .owner = &owner,
		.type = TYPE_TXT,
		.class_ = CLASS_IN,
		.rdata = rdata });
}

void
builder_force(struct update_builder *builder)
{
	add_flag(builder, "_force");
}

/* ------------------------------------------------------------------- holder */

static enum status
check_ocn(const char *ocn, struct reason *reason)
{
	if (ocn_is_valid(blob_of_text(ocn)))
		return OK;
	reason_set(reason,
	    "'%.40s' is not an OCN; expected exactly 4 characters of 0-9 and "
	    "A-Z",
	    ocn);
	return ERR_BAD_VALUE;
}

/* Add `ocn=` with the future holder. */
static enum status
add_ocn(struct update_builder *builder, struct reason *reason)
{
	char text[16];
	const char *ocn = builder->order->ocn != NULL ? builder->order->ocn :
							builder->ocn;
	struct dname owner = name_of(builder, "", "");

	if (ocn[0] == '\0') {
		reason_set(reason,
		    "this key belongs to no OCN: name the holder with --ocn");
		return ERR_BAD_VALUE;
	}
	enum status status = check_ocn(ocn, reason);
	if (status != OK)
		return status;
	snprintf(text, sizeof text, "ocn=%.4s", ocn);
	return add_txt(builder, SECTION_AUTHORITY, &owner, text, reason);
}

/* --------------------------------------------------------------- attributes */

/* Add the record of naptr=, whose value has the fields of a zone file. */
static enum status
add_naptr(struct update_builder *builder, const char *fields,
    struct reason *reason)
{
	uint8_t rdata[65535];
	struct dname owner = name_of(builder, "", "");
	struct remote_record record = { .owner = &owner,
		.type = TYPE_NAPTR,
		.class_ = CLASS_IN,
		.ttl = builder->order->ttl,
		.rdata.data = rdata };
	struct reason why = { "the value is too long" };
	char text[NAPTR_TEXT_MAX];

	snprintf(text, sizeof text, "%s", fields);
	if (strlen(fields) >= sizeof text ||
	    rdata_parse(rdata, &record.rdata.len, TYPE_NAPTR, text,
		builder->zone, &why) != OK) {
		reason_set(reason,
		    "naptr: expected six fields as in a zone file: %.400s",
		    why.text);
		return ERR_BAD_VALUE;
	}
	remote_add(builder->update, SECTION_AUTHORITY, &record);
	return OK;
}

/* Add the record of naptr_sip=, whose value is as in a CSV file. */
static enum status
add_sip(struct update_builder *builder, const char *text, struct reason *reason)
{
	uint8_t rdata[ROUTE_RDATA_MAX];
	struct writer w = writer_make(rdata, sizeof rdata);
	struct dname owner = name_of(builder, "", "");
	struct remote_record record = { .owner = &owner,
		.type = TYPE_NAPTR,
		.class_ = CLASS_IN,
		.ttl = builder->order->ttl };

	const char *error = route_template_encode(&w, blob_of_text(text));
	if (error != NULL) {
		reason_set(reason, "naptr_sip: %s", error);
		return ERR_BAD_VALUE;
	}
	record.rdata = (struct blob){ rdata, writer_len(&w) };
	remote_add(builder->update, SECTION_AUTHORITY, &record);
	return OK;
}

void
builder_unset_naptr(struct update_builder *builder,
    enum message_section section)
{
	const struct dname owner = name_of(builder, "", "");
	const struct remote_record record = {
		.owner = &owner, .type = TYPE_NAPTR, .class_ = CLASS_ANY
	};

	remote_add(builder->update, section, &record);
}

static bool
is_known_at(const struct attribute *attribute, enum name_kind kind)
{
	enum error_code error_code;

	return attribute_check(attribute, kind, &error_code, NULL) == OK ||
	    error_code != ERROR_CODE_UNKNOWN_ATTRIBUTE;
}

/* Where an attribute belongs: "w" for whois data, "" for the number or block
 * itself, NULL if it has no such attribute. */
static const char *
top_of(const struct order *order, const struct attribute *attribute)
{
	bool is_block = order->subject.is_block;

	if (is_known_at(attribute, is_block ? NAME_BLOCK : NAME_NUMBER))
		return "";
	return is_known_at(attribute,
		   is_block ? NAME_WHOIS_BLOCK : NAME_WHOIS_NUMBER) ?
	    "w" :
	    NULL;
}

/* The rest of a word that begins with `front`; NULL for other words. */
static const char *
after_prefix(const char *word, const char *front)
{
	size_t len = strlen(front);

	return strncmp(word, front, len) == 0 ? word + len : NULL;
}

static enum status
add_attribute(struct update_builder *builder, const char *word,
    struct reason *reason)
{
	struct attribute attribute;
	uint8_t bytes[ATTRIBUTE_RDATA_MAX];
	struct blob rdata;

	enum status status = write_txt(bytes, &rdata, word, reason);
	if (status != OK)
		return status;
	if (!attribute_read(&attribute, rdata)) {
		reason_set(reason, "'%.100s': expected attribute=value", word);
		return ERR_BAD_VALUE;
	}
	if (after_prefix(word, "pin=") != NULL) {
		reason_set(reason,
		    "use --new-pin-file FILE for a PIN: others on this machine "
		    "can read the command line");
		return ERR_BAD_VALUE;
	}
	if (attribute_is_release(&attribute) ||
	    attribute_is_reinstate(&attribute)) {
		reason_set(reason,
		    "use 'e164ctl release' to give a number or block back, and "
		    "'e164ctl reinstate' to take it back");
		return ERR_BAD_VALUE;
	}
	const char *top = top_of(builder->order, &attribute);
	struct dname owner = name_of(builder, "", top != NULL ? top : "");
	return add_txt(builder, SECTION_AUTHORITY, &owner, word, reason);
}

/* ---------------------------------------------------------------------- PIN */

/* Refuse blocks: only numbers have PINs. */
static enum status
check_number(const struct update_builder *builder, struct reason *reason)
{
	if (!builder->order->subject.is_block)
		return OK;
	reason_set(reason, "a block has no PIN: its numbers have their own");
	return ERR_BAD_VALUE;
}

/* Add the PIN in a file at _pin.N, as a prerequisite or to be set. */
static enum status
add_pin(struct update_builder *builder, enum message_section section,
    const char *path, struct reason *reason)
{
	char pin[PIN_TEXT] = "";
	struct dname owner = name_of(builder, "_pin", "");

	if (path == NULL)
		return OK;
	enum status status = check_number(builder, reason);
	if (status == OK)
		status = pin_file_read(pin, path, reason);
	if (status == OK)
		status = add_txt(builder, section, &owner, pin, reason);
	sec_wipe(pin, sizeof pin);
	return status;
}

/* Add the PIN of --new-pin or --new-pin-file, if there is one. */
static enum status
add_new_pin(struct update_builder *builder, struct reason *reason)
{
	const struct order *order = builder->order;
	struct dname owner = name_of(builder, "_pin", "");

	if (!order->wants_pin)
		return add_pin(builder, SECTION_AUTHORITY, order->new_pin_file,
		    reason);
	enum status status = check_number(builder, reason);
	return status != OK ?
	    status :
	    add_txt(builder, SECTION_AUTHORITY, &owner, order->new_pin, reason);
}

static enum status
add_code(struct update_builder *builder, struct reason *reason)
{
	struct dname owner = name_of(builder, "_code", "");

	if (builder->order->code == NULL)
		return OK;
	return add_txt(builder, SECTION_ANSWER, &owner, builder->order->code,
	    reason);
}

/* ----------------------------------------------------------------- commands */

/* Add all "attribute=value" of the command line, then the new PIN. The first
 * naptr= or naptr_sip= deletes the old NAPTR records. */
static enum status
add_attributes(struct update_builder *builder, struct reason *reason)
{
	enum status status = OK;
	bool has_naptr = false;

	for (int i = 0; i < builder->order->n_words && status == OK; i++) {
		const char *word = builder->order->words[i];
		const char *fields = after_prefix(word, "naptr=");
		const char *sip = after_prefix(word, "naptr_sip=");
		bool is_naptr = fields != NULL || sip != NULL;
		if (is_naptr && !has_naptr)
			builder_unset_naptr(builder, SECTION_AUTHORITY);
		has_naptr = has_naptr || is_naptr;
		status = fields != NULL ? add_naptr(builder, fields, reason) :
		    sip != NULL         ? add_sip(builder, sip, reason) :
					  add_attribute(builder, word, reason);
	}
	return status != OK ? status : add_new_pin(builder, reason);
}

enum status
builder_allocate(struct update_builder *builder, struct reason *reason)
{
	struct dname owner = name_of(builder, "", "");
	const struct remote_record nxdomain = {
		.owner = &owner, .type = TYPE_ANY, .class_ = CLASS_NONE
	};

	remote_add(builder->update, SECTION_ANSWER, &nxdomain);
	enum status status = add_ocn(builder, reason);
	return status != OK ? status : add_attributes(builder, reason);
}

enum status
builder_port(struct update_builder *builder, struct reason *reason)
{
	const struct order *order = builder->order;

	if (order->pin_file == NULL && order->code == NULL &&
	    builder->ocn[0] != '\0') {
		reason_set(reason,
		    "expected --pin-file FILE with the number's PIN, or --code "
		    "CODE with the code that its holder made with 'e164ctl "
		    "code'");
		return ERR_BAD_VALUE;
	}
	enum status status = add_pin(builder, SECTION_ANSWER, order->pin_file,
	    reason);
	if (status == OK)
		status = add_code(builder, reason);
	if (status == OK)
		status = add_ocn(builder, reason);
	return status != OK ? status : add_attributes(builder, reason);
}

static enum status
add_new_code(struct update_builder *builder, struct reason *reason)
{
	const struct order *order = builder->order;
	struct dname owner = name_of(builder, "_code", "");
	struct remote_record record = { .owner = &owner,
		.type = TYPE_TXT,
		.class_ = CLASS_IN,
		.ttl = order->code_ttl };
	uint8_t bytes[ATTRIBUTE_RDATA_MAX];
	char text[ATTRIBUTE_RDATA_MAX];

	enum status status = check_ocn(order->ocn, reason);
	if (status != OK)
		return status;
	snprintf(text, sizeof text, "%s:%s", order->ocn, order->code);
	status = write_txt(bytes, &record.rdata, text, reason);
	if (status == OK)
		remote_add(builder->update, SECTION_AUTHORITY, &record);
	return status;
}

enum status
builder_code(struct update_builder *builder, struct reason *reason)
{
	if (builder->order->ocn != NULL && builder->order->n_words == 0)
		return add_new_code(builder, reason);
	reason_set(reason,
	    "expected one number, and --for with the OCN that will "
	    "take it over");
	return ERR_BAD_VALUE;
}

enum status
builder_set(struct update_builder *builder, struct reason *reason)
{
	if (builder->order->n_words > 0 || builder->order->wants_pin ||
	    builder->order->new_pin_file != NULL)
		return add_attributes(builder, reason);
	reason_set(reason, "expected attribute=value, such as cnam=ACME");
	return ERR_BAD_VALUE;
}

/* Add the status of a command that takes no attributes. */
static enum status
add_status(struct update_builder *builder, const char *text,
    struct reason *reason)
{
	struct dname owner = name_of(builder, "", "");

	if (builder->order->n_words == 0)
		return add_txt(builder, SECTION_AUTHORITY, &owner, text,
		    reason);
	reason_set(reason,
	    "expected one number or block; '%.100s' is one argument too many",
	    builder->order->words[0]);
	return ERR_BAD_VALUE;
}

enum status
builder_release(struct update_builder *builder, struct reason *reason)
{
	return add_status(builder, "status=released", reason);
}

enum status
builder_reinstate(struct update_builder *builder, struct reason *reason)
{
	return add_status(builder, "status=reinstated", reason);
}

static const char *
lock_text(const struct update_builder *builder)
{
	return builder->order->is_all ? "lock=all" : "lock=port";
}

enum status
builder_lock(struct update_builder *builder, struct reason *reason)
{
	enum status status = add_pin(builder, SECTION_ANSWER,
	    builder->order->pin_file, reason);

	return status != OK ? status :
			      add_status(builder, lock_text(builder), reason);
}

enum status
builder_subscriber(struct update_builder *builder, struct reason *reason)
{
	const struct order *order = builder->order;
	struct dname owner = name_of(builder, "", "");
	struct dname code = name_of(builder, "_code", "");

	enum status status = add_pin(builder, SECTION_ANSWER, order->pin_file,
	    reason);
	if (status == OK)
		status = add_attributes(builder, reason);
	if (status == OK && order->cancels_code)
		remote_add(builder->update, SECTION_AUTHORITY,
		    &(struct remote_record){ .owner = &code,
			.type = TYPE_TXT,
			.class_ = CLASS_ANY });
	if (status == OK && order->ocn != NULL)
		status = add_new_code(builder, reason);
	if (status == OK && order->is_locking)
		status = add_txt(builder, SECTION_AUTHORITY, &owner,
		    lock_text(builder), reason);
	return status;
}

/* Only a delete of its exact text removes a lock (RFC 2136 2.5.4). */
enum status
builder_unlock(struct update_builder *builder, struct reason *reason)
{
	uint8_t bytes[ATTRIBUTE_RDATA_MAX];
	struct dname owner = name_of(builder, "", "");
	struct remote_record record = {
		.owner = &owner, .type = TYPE_TXT, .class_ = CLASS_NONE
	};

	enum status status = write_txt(bytes, &record.rdata, lock_text(builder),
	    reason);
	if (status == OK)
		remote_add(builder->update, SECTION_AUTHORITY, &record);
	return status;
}

/* -------------------------------------------------------------------- unset */

enum status
builder_read_name(struct attribute *out, uint8_t *rdata,
    const struct order *order, const char *word, struct reason *reason)
{
	char text[ATTRIBUTE_RDATA_MAX];
	struct blob bytes = { .len = 0 };

	snprintf(text, sizeof text, "%.*s=", ATTRIBUTE_RDATA_MAX - 2, word);
	enum status status = write_txt(rdata, &bytes, text, reason);
	if (status != OK)
		return status;
	if (strchr(word, '=') != NULL || !attribute_read(out, bytes)) {
		reason_set(reason,
		    "'%.100s': expected the name of an attribute without a "
		    "value",
		    word);
		return ERR_BAD_VALUE;
	}
	if (out->id == ATTRIBUTE_OCN) {
		reason_set(reason,
		    "the holder cannot be unset; 'e164ctl release' gives the "
		    "number or block back");
		return ERR_BAD_VALUE;
	}
	if (top_of(order, out) == NULL) {
		reason_set(reason, "a %s has no attribute '%.100s'",
		    order->subject.is_block ? "block" : "number", word);
		return ERR_BAD_VALUE;
	}
	return OK;
}

unsigned
builder_unset(struct update_builder *builder, enum message_section section,
    const struct dname *owner, const struct message *found,
    const struct attribute *attribute)
{
	const struct remote_record own = {
		.owner = owner, .type = TYPE_TXT, .class_ = CLASS_ANY
	};
	size_t at = message_records(found);
	struct message_rr rr;
	unsigned n = 0;

	for (unsigned i = 0; i < found->counts[SECTION_ANSWER]; i++) {
		at = message_rr_at(found, at, &rr);
		const struct remote_record record = { .owner = owner,
			.type = TYPE_TXT,
			.class_ = CLASS_NONE,
			.rdata = { found->bytes + rr.rdata, rr.rdlen } };
		struct attribute other;
		if (rr.type != TYPE_TXT ||
		    !attribute_read(&other, record.rdata) ||
		    !attribute_same_name(&other, attribute))
			continue;
		remote_add(builder->update, section,
		    section == SECTION_ANSWER ? &own : &record);
		n++;
	}
	return n;
}
