/*
 * `changes`: who changed what, and when. Requests are printed as they arrive;
 * none are kept in memory.
 */
#include "base/xalloc.h"
#include "e164ctl/terminal.h"
#include "e164ctl/tool.h"
#include "model/subject.h"

#include "api/changes_format.h"
#include "base/text.h"
#include "e164ctl/zonefile/rdata_text.h"
#include "model/error_code.h"
#include "model/failed_attempts.h"
#include "model/pin.h"
#include "model/scope.h"

#include <getopt.h>
#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { ACTOR_TEXT = NAME_TEXT_MAX + REGISTRAR_NAME_MAX + 32 };

struct listing {
	struct terminal out;
	struct dname apex;
	char *rdata; /* RDATA_TEXT_MAX bytes of space */
	bool is_json;
	uint64_t first; /* oldest slot whose changes the registrar keeps */
	uint64_t n;     /* requests printed */
};

static const char *const channels[] = { "init", "control", "update",
	"console" };

/* Name a TSIG key, a registrar, or a user of a registrar's machine. */
static void
format_actor(char out[ACTOR_TEXT], const struct actor *actor)
{
	const char *at = strrchr(actor->registrar, '@');
	char key[NAME_TEXT_MAX];

	if (actor->key.len > 0)
		snprintf(out, ACTOR_TEXT, "key %s",
		    dname_format(key, sizeof key, &actor->key));
	else if (actor->role == ROLE_REGISTRAR)
		snprintf(out, ACTOR_TEXT, "registrar %s", actor->registrar);
	else if (at != NULL)
		snprintf(out, ACTOR_TEXT, "%.*s (uid %" PRIu32 ") at %s",
		    (int)(at - actor->registrar), actor->registrar, actor->uid,
		    at + 1);
	else
		snprintf(out, ACTOR_TEXT, "uid %" PRIu32 " at %s", actor->uid,
		    actor->registrar);
}

/* Describe data of a number that has a name of its own below _registry or w,
 * such as its PIN. @return false for all other names. */
static bool
format_private(char out[NAME_TEXT_MAX], struct blob owner)
{
	static const struct {
		void (*top)(struct owner *out, struct blob number);
		const char *text;
	} kinds[] = { { pin_owner, "PIN or port code" },
		{ attempts_owner, "wrong PINs" } };
	static const struct blob none = { (const uint8_t *)"", 0 };
	struct name_class class = name_classify(owner);
	const char *text = class.scope == SCOPE_WHOIS ? "whois data" : NULL;
	char number[TN_TEXT_MAX];

	for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
		struct owner top;
		kinds[i].top(&top, none);
		if (!owner_is_at_or_below(owner, owner_blob(&top)))
			continue;
		class = name_classify((struct blob){
		    owner.data + top.len, owner.len - top.len });
		text = kinds[i].text;
	}
	if (text == NULL || tn_count(class.tn) == 0)
		return false;
	snprintf(out, NAME_TEXT_MAX, "%s%s, %s", tn_format(number, class.tn),
	    class.kind == NAME_WHOIS_BLOCK ? "*" : "", text);
	return true;
}

/* Write a number or block as digits, any other name in full. */
static void
format_name(const struct listing *listing, char out[NAME_TEXT_MAX],
    struct blob owner)
{
	struct name_class class = name_classify(owner);
	struct dname name;

	if (class.scope == SCOPE_PUBLIC &&
	    (class.kind == NAME_NUMBER || class.kind == NAME_BLOCK)) {
		tn_format(out, class.tn);
		if (class.kind == NAME_BLOCK)
			strcat(out, "*");
	} else if (owner_to_dname(&name, owner, &listing->apex) == OK) {
		dname_format(out, NAME_TEXT_MAX, &name);
	} else {
		snprintf(out, NAME_TEXT_MAX, "(a name that is too long)");
	}
}

/* Print a record as `sign TTL TYPE data`, or add its parts to a JSON object. */
static void
print_record(struct listing *listing, struct json_message *json, char sign,
    const struct rrset *rrset, struct blob rdata)
{
	char type[TYPE_TEXT_MAX];

	type_format(type, rrset->type);
	(void)rdata_format(listing->rdata, rrset->type, rdata);
	if (json != NULL) {
		message_set_number(json, "ttl", rrset->ttl);
		message_set_text(json, "type", type);
		message_set_text(json, "data", listing->rdata);
		return;
	}
	printf("    %c %" PRIu32 " %s ", sign, rrset->ttl, type);
	terminal_plain(&listing->out, listing->rdata);
	putchar('\n');
}

/* @param item JSON object, or NULL to print text. */
static void
print_records(struct listing *listing, struct json_message *item,
    const char *key, char sign, struct blob records)
{
	struct rrset rrset;
	struct blob rdata;

	if (item != NULL)
		message_set_list(item, key);
	while (rrset_next(&records, &rrset)) {
		while (rrset_next_rdata(&rrset.rdatas, &rdata))
			print_record(listing,
			    item != NULL ? message_append(item, key) : NULL,
			    sign, &rrset, rdata);
	}
}

static void
print_name(struct listing *listing, struct json_message *json,
    const struct changes_name *name)
{
	struct json_message *item = json != NULL ?
	    message_append(json, "names") :
	    NULL;
	char text[NAME_TEXT_MAX];

	if (json != NULL || !format_private(text, name->owner))
		format_name(listing, text, name->owner);
	if (item != NULL)
		message_set_text(item, "name", text);
	else
		printf("  %s\n", text);
	print_records(listing, item, "removed", '-', name->removed);
	print_records(listing, item, "added", '+', name->added);
}

static void
print_head(struct listing *listing, struct json_message *json,
    const struct request_changes *changes)
{
	const char *result = changes->rcode == 0 ?
	    "done" :
	    error_code_id((enum error_code)changes->error_code);
	char when[TIME_TEXT];
	char actor[ACTOR_TEXT];

	time_format(when, changes->time_ms);
	format_actor(actor, &changes->actor);
	if (json == NULL) {
		printf("%s  slot %" PRIu64 "  ", when, changes->slot);
		terminal_plain(&listing->out, actor);
		printf(" (%s)%s%s\n", channels[changes->channel],
		    changes->rcode == 0 ? "" : "  refused: ",
		    changes->rcode == 0 ? "" : result);
		return;
	}
	message_set_text(json, "time", when);
	message_set_number(json, "slot", changes->slot);
	message_set_number(json, "serial", changes->serial);
	message_set_text(json, "by", actor);
	message_set_text(json, "channel", channels[changes->channel]);
	message_set_text(json, "result", result);
	message_set_list(json, "names");
}

static enum status
print_request(void *arg, struct blob payload)
{
	struct listing *listing = arg;
	struct reader r = reader_make(payload.data, payload.len);
	struct json_message *json = listing->is_json ? message_create() : NULL;
	struct request_changes changes;
	struct changes_name name;

	enum status status = changes_parse(&r, &changes);
	if (status == OK) {
		listing->n++;
		print_head(listing, json, &changes);
		status = changes_next(&r, &name);
	}
	while (status == OK) {
		print_name(listing, json, &name);
		status = changes_next(&r, &name);
	}
	if (status == ERR_NOT_FOUND && json != NULL) {
		size_t len = 0;
		char *line = message_encode(json, &len);
		puts(line);
		free(line);
	} else if (status == ERR_NOT_FOUND && changes.n_names == 0 &&
	    changes.rcode == 0) {
		puts("  nothing changed");
	}
	message_destroy(json);
	fflush(stdout); /* a reader of --follow gets each request at once */
	return status == ERR_NOT_FOUND ? OK : status;
}

static enum status
on_begin(void *arg, const struct json_message *reply)
{
	struct listing *listing = arg;

	(void)message_number(reply, "slot_first", &listing->first);
	return tool_read_apex(&listing->apex, reply) ? OK : ERR_MALFORMED;
}

/* Make a call and print the requests that arrive. @param listing is_json is
 * set; out: first, n. @param call is destroyed. */
static int
list(const struct tool *tool, struct listing *listing,
    struct json_message *call)
{
	const struct client_sink sink = {
		.arg = listing, .begin = on_begin, .data = print_request
	};
	struct reason reason = { "" };

	listing->out = terminal_of(stdout);
	listing->rdata = xmalloc(RDATA_TEXT_MAX);
	message_set_text(call, "verb", "changes");
	enum status status = tool_stream(tool, call, &sink, &reason);
	message_destroy(call);
	free(listing->rdata);
	return status == OK ? EXIT_DONE : tool_fail(status, &reason);
}

/* Say where to begin. @return false if the text is neither slot nor time. */
static bool
set_since(struct json_message *call, const char *text)
{
	uint64_t slot = 0;
	uint64_t time_ms = 0;

	if (!tool_since(text, &slot, &time_ms))
		return false;
	message_set_number(call, time_ms > 0 ? "time_ms" : "slot",
	    time_ms > 0 ? time_ms : slot);
	return true;
}

/* Restrict the call to a number. @return EXIT_DONE; EXIT_USAGE after printing
 * an error. */
static int
set_number(const struct tool *tool, struct json_message *call, const char *text)
{
	struct reason reason = { "" };
	struct subject subject;
	char digits[TN_DIGITS_MAX + 1];

	if (subject_parse(&subject, text, strlen(text), &reason) != OK)
		return tool_usage(tool, "'%.40s': %s", text, reason.text);
	(void)tn_digits(digits, subject.tn);
	message_set_text(call, "number", digits);
	return EXIT_DONE;
}

int
run_changes(const struct tool *tool)
{
	static const struct option long_options[] = {
		{ "since", required_argument, NULL, 's' },
		{ "number", required_argument, NULL, 'n' },
		{ "json", no_argument, NULL, 'j' },
		{ "follow", no_argument, NULL, 'f' },
		{ NULL, 0, NULL, 0 },
	};
	struct json_message *call = message_create();
	struct listing listing = { .is_json = false };
	bool has_since = false;
	int opt;
	int code = EXIT_DONE;

	while (code == EXIT_DONE &&
	    (opt = tool_option(tool, long_options)) != -1) {
		if (opt == '?')
			code = EXIT_USAGE;
		else if (opt == 'j')
			listing.is_json = true;
		else if (opt == 'f')
			message_set_flag(call, "follow", true);
		else if (opt == 'n')
			code = set_number(tool, call, optarg);
		else if (set_since(call, optarg))
			has_since = true;
		else
			code = tool_usage(tool,
			    "--since: expected a slot, or "
			    "a time such as 2026-11-01T00:00Z, found '%.40s'",
			    optarg);
	}
	if (code == EXIT_DONE && !tool_is_over(tool))
		code = EXIT_USAGE;
	if (code == EXIT_DONE && !has_since)
		code = tool_usage(tool, "--since is missing");
	if (code == EXIT_DONE)
		return list(tool, &listing, call);
	message_destroy(call);
	return code;
}
