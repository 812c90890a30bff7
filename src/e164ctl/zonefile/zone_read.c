/*
 * Parses the entries of a zone file (entry.h): directives first, then the
 * owner, TTL, class and type of records. rdata_text.h parses the rdata.
 */
#include "e164ctl/zonefile/zone_read.h"

#include "base/check.h"
#include "base/xalloc.h"
#include "csv/source.h"
#include "dns/rdata.h"
#include "e164ctl/zonefile/entry.h"
#include "e164ctl/zonefile/rdata_text.h"
#include "model/scope.h"

#include <ctype.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* An open file. Each has its own origin, so an $ORIGIN in an included file ends with that file. */
struct zone_file {
	struct source source;
	struct dname origin;
	/* The owner name that was current at the $INCLUDE. It applies again when this file ends. */
	struct dname owner_before;
};

struct zone_reader {
	struct dname apex;
	struct zone_file files[ZONE_DEPTH_MAX];
	size_t depth; /* number of open files */
	/* The paths of included files that have been closed. The caller may still refer to them. */
	char *paths[ZONE_INCLUDES_MAX];
	size_t n_paths;
	struct dname owner; /* the last record's owner; its len is 0 if there is none */
	uint32_t ttl;       /* the value of $TTL, or else the last record's TTL */
	bool has_ttl;
	bool has_default_ttl;
	uint64_t n_signatures;
	uint64_t n_derived;
	bool is_export;
	struct entry entry;
	char *rest; /* the unread remainder of the entry */
	uint8_t rdata[RDATA_MAX];
};

/* The fields of a record before its rdata. */
struct zone_head {
	struct owner owner;
	uint32_t ttl;
	bool has_ttl;
	uint16_t type;
	const char *type_text;
};

/* The types that a DNSSEC signer generates. Their records are skipped, because they would be
 * invalid in the registry's zone. See RFC 4034, 5155, 7344 and 8976, and RFC 2535 for SIG, KEY and
 * NXT. */
static const char *const signer_types[] = { "RRSIG", "NSEC", "NSEC3", "NSEC3PARAM", "DNSKEY", "CDS",
	"CDNSKEY", "ZONEMD", "SIG", "KEY", "NXT" };

static enum status
open_text(struct source *out, const char *path, struct reason *reason)
{
	enum status status = source_open(out, path, reason);

	if (status == OK && (status = source_decode(out, NULL, reason)) != OK)
		source_close(out);
	return status;
}

enum status
zone_reader_open(
    struct zone_reader **out, const char *path, const struct dname *apex, struct reason *reason)
{
	struct zone_reader *reader = xcalloc(1, sizeof *reader);

	reader->apex = *apex;
	reader->files[0].origin = *apex;
	enum status status = open_text(&reader->files[0].source, path, reason);
	if (status != OK) {
		free(reader);
		return status;
	}
	reader->depth = 1;
	*out = reader;
	return OK;
}

void
zone_reader_close(struct zone_reader *reader)
{
	if (reader == NULL)
		return;
	while (reader->depth > 0)
		source_close(&reader->files[--reader->depth].source);
	for (size_t i = 0; i < reader->n_paths; i++)
		free(reader->paths[i]);
	free(reader);
}

uint64_t
zone_reader_signatures(const struct zone_reader *reader)
{
	return reader->n_signatures;
}

uint64_t
zone_reader_derived(const struct zone_reader *reader)
{
	return reader->n_derived;
}

bool
zone_reader_is_export(const struct zone_reader *reader)
{
	return reader->is_export;
}

static struct zone_file *
top_file(struct zone_reader *reader)
{
	return &reader->files[reader->depth - 1];
}

static enum status
refuse(struct row_error *error, const char *why)
{
	reason_set(&error->reason, "%s", why);
	return ERR_MALFORMED;
}

static enum status
read_name(
    struct zone_reader *reader, const struct word *word, struct dname *out, struct row_error *error)
{
	if (name_parse(out, word, &top_file(reader)->origin))
		return OK;
	reason_set(&error->reason, "'%.60s' is not a domain name", word->text);
	return ERR_MALFORMED;
}

/* ------------------------------------------------------------- directives */

/* Resolve the path of an included file against the including one.
 * @return false if it is outside that file's directory. */
static bool
include_path(char *out, size_t cap, const char *base, const char *path)
{
	const char *slash = strrchr(base, '/');
	int dir_len = slash == NULL ? 0 : (int)(slash + 1 - base);

	if (path[0] == '\0' || path[0] == '/' || strcmp(path, "..") == 0 ||
	    text_begins_with(path, "../") || strstr(path, "/../") != NULL)
		return false;
	int len = snprintf(out, cap, "%.*s%s", dir_len, base, path);
	return len > 0 && (size_t)len < cap;
}

/* Handle $INCLUDE. @param name the initial origin; NULL for the current one. */
static enum status
on_include(struct zone_reader *reader, const char *file_name, const struct word *name,
    struct row_error *error)
{
	char path[PATH_MAX];
	struct dname origin = top_file(reader)->origin;

	if (name != NULL && read_name(reader, name, &origin, error) != OK)
		return ERR_MALFORMED;
	/* Count the open included files too, because each will need a place in `paths`. */
	if (reader->depth == ZONE_DEPTH_MAX ||
	    reader->n_paths + reader->depth - 1 >= ZONE_INCLUDES_MAX) {
		reason_set(&error->reason, "more than %d files, or nested more than %d deep",
		    ZONE_INCLUDES_MAX, ZONE_DEPTH_MAX);
		return ERR_MALFORMED;
	}
	if (!include_path(path, sizeof path, top_file(reader)->source.path, file_name)) {
		reason_set(
		    &error->reason, "'%.60s' is not below the directory of this file", file_name);
		return ERR_MALFORMED;
	}
	struct zone_file *file = &reader->files[reader->depth];
	if (open_text(&file->source, path, &error->reason) != OK)
		return ERR_MALFORMED;
	file->origin = origin;
	file->owner_before = reader->owner;
	reader->depth++;
	return OK;
}

static enum status
on_directive(struct zone_reader *reader, struct row_error *error)
{
	struct word words[4]; /* one more than any directive has */
	size_t n = 0;
	uint32_t ttl = 0;

	while (n < 4 && word_next(&words[n], &reader->rest))
		n++;
	if (strcasecmp(words[0].text, "$ORIGIN") == 0) {
		if (n != 2)
			return refuse(error, "expected $ORIGIN and one name");
		return read_name(reader, &words[1], &top_file(reader)->origin, error);
	}
	if (strcasecmp(words[0].text, "$INCLUDE") == 0) {
		if (n != 2 && n != 3)
			return refuse(error, "expected $INCLUDE, a file and at most one name");
		return on_include(reader, words[1].text, n == 3 ? &words[2] : NULL, error);
	}
	if (strcasecmp(words[0].text, "$TTL") != 0) {
		reason_set(&error->reason,
		    "'%.60s' is not supported: expected $ORIGIN, $TTL or $INCLUDE; "
		    "named-compilezone expands $GENERATE",
		    words[0].text);
		return ERR_MALFORMED;
	}
	if (n != 2 || !ttl_parse(&ttl, words[1].text) || ttl > INT32_MAX)
		return refuse(error, "expected $TTL and a time up to 2147483647 seconds");
	reader->ttl = ttl;
	reader->has_ttl = true;
	reader->has_default_ttl = true;
	return OK;
}

/* ---------------------------------------------------------------- records */

/* Read the owner name. If it is omitted, the previous one applies. */
static enum status
read_owner(struct zone_reader *reader, struct row_error *error)
{
	struct word word;

	if (reader->rest[0] != ' ') {
		(void)word_next(&word, &reader->rest);
		/* Forget the previous owner first, so that later lines do not inherit it if this
		 * name is invalid. */
		reader->owner.len = 0;
		return read_name(reader, &word, &reader->owner, error);
	}
	if (reader->owner.len > 0)
		return OK;
	return refuse(error, "the record needs a name at the beginning of its line");
}

/* Reject names outside the zone and names reserved for the registry. */
static enum status
check_owner(struct zone_reader *reader, struct zone_head *head, struct row_error *error)
{
	char name[NAME_TEXT_MAX];
	char zone[NAME_TEXT_MAX];

	enum status status = owner_from_dname(&head->owner, &reader->owner, &reader->apex);
	if (status == OK &&
	    (owner_scope(owner_blob(&head->owner)) == SCOPE_PUBLIC ||
		owner_scope(owner_blob(&head->owner)) == SCOPE_WHOIS)) {
		error->owner = head->owner;
		return OK;
	}
	dname_format(name, sizeof name, &reader->owner);
	if (status == OK)
		reason_set(&error->reason, "%.200s: the registry uses this name itself", name);
	else
		reason_set(&error->reason, "%.200s is not in the zone %.200s", name,
		    dname_format(zone, sizeof zone, &reader->apex));
	return ERR_MALFORMED;
}

/* Read TTL and class, in either order, and the type (RFC 1035 5.1). */
static enum status
read_type(struct zone_reader *reader, struct zone_head *head, struct row_error *error)
{
	struct word word;
	bool has_class = false;

	for (;;) {
		if (!word_next(&word, &reader->rest))
			return refuse(error, "the record's type is missing");
		if (!head->has_ttl && isdigit((uint8_t)word.text[0])) {
			head->has_ttl = true;
			if (!ttl_parse(&head->ttl, word.text) || head->ttl > INT32_MAX)
				return refuse(error, "expected a TTL up to 2147483647 seconds");
		} else if (!has_class &&
		    (strcasecmp(word.text, "IN") == 0 || strcasecmp(word.text, "CLASS1") == 0)) {
			has_class = true;
		} else {
			break;
		}
	}
	head->type_text = word.text;
	if (type_parse(&head->type, word.text))
		return OK;
	bool is_class = strcasecmp(word.text, "CH") == 0 || strcasecmp(word.text, "HS") == 0;
	reason_set(&error->reason,
	    is_class ? "class '%.60s' is not supported, only IN" : "unknown record type '%.60s'",
	    word.text);
	return ERR_MALFORMED;
}

static bool
is_signer_type(const struct zone_head *head)
{
	for (size_t i = 0; i < sizeof signer_types / sizeof signer_types[0]; i++) {
		if (strcasecmp(head->type_text, signer_types[i]) == 0)
			return true;
	}
	return head->type == TYPE_RRSIG || head->type == TYPE_NSEC || head->type == TYPE_NSEC3 ||
	    head->type == TYPE_NSEC3PARAM || head->type == TYPE_DNSKEY;
}

static enum status
read_data(
    struct zone_reader *reader, const struct zone_head *head, size_t *len, struct row_error *error)
{
	char type[TYPE_TEXT_MAX];
	struct reason why;

	if (rdata_parse(reader->rdata, len, head->type, reader->rest, &top_file(reader)->origin,
		&why) == OK)
		return OK;
	reason_set(&error->reason, "%s: %.400s", type_format(type, head->type), why.text);
	return ERR_MALFORMED;
}

/* Find a record's TTL. In order of preference, that is its own, the value of $TTL, the previous
 * record's TTL or, for an SOA record, its MINIMUM field. */
static enum status
find_ttl(
    struct zone_reader *reader, struct zone_head *head, size_t rdata_len, struct row_error *error)
{
	if (!head->has_ttl && reader->has_ttl) {
		head->ttl = reader->ttl;
	} else if (!head->has_ttl && head->type == TYPE_SOA) {
		struct reader r = reader_make(reader->rdata + rdata_len - 4, 4);
		head->ttl = read_u32(&r) & INT32_MAX;
	} else if (!head->has_ttl) {
		reason_set(
		    &error->reason, "the TTL is missing: add it here, or put a $TTL line before");
		return ERR_MALFORMED;
	}
	if (!reader->has_default_ttl) {
		reader->ttl = head->ttl;
		reader->has_ttl = true;
	}
	return OK;
}

/* Reject the file if it has the SOA of another zone. */
static enum status
check_zone(struct zone_reader *reader, const struct zone_head *head, struct row_error *error)
{
	char name[NAME_TEXT_MAX];
	char zone[NAME_TEXT_MAX];

	if (head->type != TYPE_SOA || dname_equal(&reader->owner, &reader->apex))
		return OK;

	reason_set(&error->reason,
	    "this is a file of the zone %.200s, but the registry has the zone %.200s",
	    dname_format(name, sizeof name, &reader->owner),
	    dname_format(zone, sizeof zone, &reader->apex));
	return ERR_NOT_OURS;
}

/* If an out-of-zone record is an SOA, report which zone the file belongs to. */
static enum status
report_foreign(struct zone_reader *reader, struct zone_head *head, struct row_error *error)
{
	struct row_error other = { .reason = { "" } };

	if (read_type(reader, head, &other) == OK && head->type == TYPE_SOA)
		return check_zone(reader, head, error);
	return ERR_MALFORMED;
}

/* Read a record. If the record is one that we skip, return OK and leave out->rr.rclass at 0. */
static enum status
read_record(struct zone_reader *reader, struct row_record *out, struct row_error *error)
{
	struct zone_head head = { .has_ttl = false };
	size_t len = 0;

	enum status status = read_owner(reader, error);
	if (status != OK)
		return status;
	if (check_owner(reader, &head, error) != OK)
		return report_foreign(reader, &head, error);
	status = read_type(reader, &head, error);
	if (status != OK)
		return status;
	if (is_signer_type(&head)) {
		reader->n_signatures++;
		return OK;
	}
	reader->is_export |= reader->entry.is_derived || reader->entry.is_hidden;
	if (reader->entry.is_derived) {
		reader->n_derived++;
		return OK;
	}
	status = read_data(reader, &head, &len, error);
	if (status == OK)
		status = find_ttl(reader, &head, len, error);
	if (status == OK)
		status = check_zone(reader, &head, error);
	if (status != OK)
		return status;
	out->at = error->at;
	out->rr = (struct request_rr){ owner_blob(&error->owner), head.type, CLASS_IN, head.ttl,
		{ reader->rdata, len } };
	return OK;
}

/* Close an included file. Its path is kept, because the caller may still refer to it. */
static void
end_file(struct zone_reader *reader)
{
	struct zone_file *file = top_file(reader);

	ensure(reader->n_paths < ZONE_INCLUDES_MAX);
	reader->paths[reader->n_paths++] = file->source.path;
	file->source.path = NULL;
	reader->owner = file->owner_before;
	source_close(&file->source);
	reader->depth--;
}

enum status
zone_reader_next(struct zone_reader *reader, struct row_record *out, struct row_error *error)
{
	out->rr.rclass = 0;
	while (out->rr.rclass == 0) {
		enum status status = entry_read(&reader->entry, &top_file(reader)->source, error);
		if (status == ERR_NOT_FOUND && reader->depth > 1) {
			end_file(reader);
			continue;
		}
		error->owner.len = 0;
		if (status == ERR_MALFORMED && reader->entry.text[0] != ' ')
			/* Later lines must not inherit the owner from before this bad one. */
			reader->owner.len = 0;
		if (status != OK)
			return status;
		reader->rest = reader->entry.text;
		if (reader->rest[0] == '$')
			status = on_directive(reader, error);
		else
			status = read_record(reader, out, error);
		if (status != OK)
			return status;
	}
	return OK;
}
