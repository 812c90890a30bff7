/*
 * `undo`: takes changes back (rules/undo.h). The registrar does the work; the
 * command only names a slot, several, or the last change of a number.
 */
#include "base/xalloc.h"
#include "e164ctl/remote.h"
#include "e164ctl/tool.h"

#include "base/check.h"
#include "crypto/crypto.h"
#include "dns/message.h"
#include "dns/rdata.h"
#include "model/subject.h"
#include "model/attribute.h"
#include "rules/undo.h"

#define UNDO_NOTHING "there is no such change"

#include <getopt.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
	SLOT_DIGITS_MAX = 9, /* longer ones are numbers, except in a range */
	RANGE_DIGITS_MAX = 18,
	SLOTS_MAX = 1000000, /* of one command */
};

struct undo_job {
	const struct tool *tool;
	bool is_number;
	struct subject subject; /* with is_number */
	uint64_t first;         /* slots; 0: the last change of the number */
	uint64_t last;
	const char *by; /* --by; NULL: the caller's own key */
	bool is_forced;
	bool is_dry;
	bool has_found;        /* something to take back */
	uint64_t n_changed;    /* names; only the control socket tells */
	struct client *client; /* with --config */
	struct remote remote;  /* with --server */
	struct remote_message message;
	struct remote_reply reply;
};

/* Read "4711" or "4711-4720". @return false: it is something else. */
static bool
read_slots(struct undo_job *job, const char *text)
{
	const char *dash = strchr(text, '-');
	size_t len = dash != NULL ? (size_t)(dash - text) : strlen(text);
	char first[RANGE_DIGITS_MAX + 1];

	if (len > (dash != NULL || job->is_number ? RANGE_DIGITS_MAX :
						    SLOT_DIGITS_MAX))
		return false;
	memcpy(first, text, len);
	first[len] = '\0';
	return tool_number(&job->first, first, 1, UINT64_MAX) &&
	    tool_number(&job->last, dash != NULL ? dash + 1 : first, job->first,
		job->first + SLOTS_MAX);
}

static int
parse(struct undo_job *job)
{
	static const struct option long_options[] = {
		{ "by", required_argument, NULL, 'b' },
		{ "force", no_argument, NULL, 'f' },
		{ "dry-run", no_argument, NULL, 'd' },
		{ NULL, 0, NULL, 0 },
	};
	const struct tool *tool = job->tool;
	struct reason reason = { "" };
	int n = 0;
	int opt;

	while ((opt = tool_option(tool, long_options)) != -1) {
		if (opt == '?')
			return EXIT_USAGE;
		job->by = opt == 'b' ? optarg : job->by;
		job->is_forced = job->is_forced || opt == 'f';
		job->is_dry = job->is_dry || opt == 'd';
	}
	char **rest = tool_rest(tool, &n);
	if (n < 1 || n > 2)
		return tool_usage(tool,
		    "expected a slot, such as 4711 or 4711-4720, or a number "
		    "and perhaps a slot");
	if (n == 1 && read_slots(job, rest[0]))
		return EXIT_DONE;
	job->first = job->last = 0; /* "49-30555123" begins like slots */
	job->is_number = true;
	if (subject_parse(&job->subject, rest[0], strlen(rest[0]), &reason) !=
	    OK)
		return tool_usage(tool, "'%.100s': %s", rest[0], reason.text);
	if (n == 2 && (!read_slots(job, rest[1]) || job->first != job->last))
		return tool_usage(tool, "'%.100s' is not a slot", rest[1]);
	if (job->by != NULL)
		return tool_usage(tool, "--by goes with slots, not a number");
	return EXIT_DONE;
}

/* --- one request */

/* Make the TXT data of a request. @param slot 0: the last change. */
static struct blob
make_text(const struct undo_job *job, uint64_t slot,
    uint8_t out[ATTRIBUTE_RDATA_MAX])
{
	char *text = (char *)out + 1;

	int len = slot == 0 ?
	    snprintf(text, ATTRIBUTE_RDATA_MAX - 1, "last") :
	    snprintf(text, ATTRIBUTE_RDATA_MAX - 1, "%" PRIu64 "%s%.200s", slot,
		job->by != NULL ? " " : "", job->by != NULL ? job->by : "");
	out[0] = (uint8_t)len;
	return (struct blob){ out, (size_t)len + 1 };
}

static struct owner
make_owner(const char *label)
{
	struct owner owner = { .len = 0 };

	enum status status = owner_push(&owner, label, strlen(label));
	ensure(status == OK);
	return owner;
}

/* Ask over the control socket. @return the exit code. */
static int
ask_local(struct undo_job *job, const struct request_rr *prereqs,
    size_t n_prereqs, const struct request_rr *change)
{
	struct request request = { .channel = CHANNEL_CONTROL,
		.actor.role = ROLE_AUTHORITY,
		.prereqs = prereqs,
		.n_prereqs = n_prereqs,
		.changes = change,
		.n_changes = 1 };
	struct reason reason = { "" };
	struct answer answer;
	struct arena arena;
	struct blob bytes;

	arena_init(&arena);
	sec_random(request.id.bytes, sizeof request.id.bytes);
	enum status status = request_encode(&arena, &bytes, &request);
	if (status == OK)
		status = client_send_request(job->client, 0, bytes, &reason);
	if (status == OK)
		status = client_answer(job->client, &answer, &reason);
	arena_fini(&arena);
	if (status == OK && answer.status != OK) {
		status = answer.status;
		reason = answer.reason;
	}
	if (status == OK && answer.rcode != 0) {
		tool_refusal(&reason, &answer);
		status = ERR_REFUSED;
	}
	if (status != OK)
		return tool_fail(status, &reason);
	job->has_found |= strcmp(answer.reason.text, UNDO_NOTHING) != 0;
	job->n_changed += answer.n_changed;
	for (size_t i = 0; i < answer.n_kept; i++)
		fprintf(stderr, "warning: %s\n",
		    answer.warnings[i].reason.text);
	if (answer.n_warnings > answer.n_kept)
		fprintf(stderr, "note: %u warnings in all\n",
		    (unsigned)answer.n_warnings);
	return EXIT_DONE;
}

static void
add_record(struct undo_job *job, enum message_section section,
    const struct request_rr *rr)
{
	struct dname name;

	enum status status = owner_to_dname(&name, rr->owner,
	    &job->remote.zone);
	if (status != OK)
		name = (struct dname){ .len = 1 }; /* servers refuse that */
	remote_add(&job->message, section,
	    &(struct remote_record){ .owner = &name,
		.type = rr->type,
		.class_ = rr->rclass,
		.rdata = rr->rdata });
}

/* Ask with a key. @return the exit code. */
static int
ask_remote(struct undo_job *job, const struct request_rr *prereqs,
    size_t n_prereqs, const struct request_rr *change)
{
	struct reason reason = { "" };
	char title[SUBJECT_TEXT] = "undo";

	remote_begin(&job->message, OPCODE_UPDATE, &job->remote.zone, TYPE_SOA,
	    CLASS_IN);
	for (size_t i = 0; i < n_prereqs; i++)
		add_record(job, SECTION_ANSWER, &prereqs[i]);
	add_record(job, SECTION_AUTHORITY, change);
	enum status status = remote_ask(&job->remote, &job->message,
	    &job->reply, &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	if (job->is_number)
		(void)subject_format(title, job->subject);
	if (job->reply.rcode != RCODE_NOERROR)
		remote_print_refusal(title, &job->reply);
	else if (strcmp(job->reply.text, UNDO_NOTHING) == 0)
		return EXIT_DONE;
	else if (job->reply.text[0] != '\0')
		fprintf(stderr, "warning: %s\n", job->reply.text);
	job->has_found = true;
	return remote_exit_code(&job->reply);
}

/* Undo a slot, or the number. @return the exit code. */
static int
ask(struct undo_job *job, uint64_t slot)
{
	static const uint8_t yes[] = { 1, '1' };
	const struct owner owner = job->is_number ?
	    subject_owner(job->subject, "_undo", "") :
	    make_owner("_undo");
	const struct owner force = make_owner("_force");
	const struct owner dry_run = make_owner("_dryrun");
	uint8_t text[ATTRIBUTE_RDATA_MAX];
	const struct request_rr change = { .owner = owner_blob(&owner),
		.type = TYPE_TXT,
		.rclass = CLASS_IN,
		.rdata = make_text(job, slot, text) };
	struct request_rr prereqs[2];
	size_t n = 0;

	if (job->is_forced)
		prereqs[n++].owner = owner_blob(&force);
	if (job->is_dry)
		prereqs[n++].owner = owner_blob(&dry_run);
	for (size_t i = 0; i < n; i++) {
		prereqs[i].type = TYPE_TXT;
		prereqs[i].rclass = CLASS_IN;
		prereqs[i].ttl = 0;
		prereqs[i].rdata = (struct blob){ yes, sizeof yes };
	}
	return job->client != NULL ? ask_local(job, prereqs, n, &change) :
				     ask_remote(job, prereqs, n, &change);
}

/* --- the command */

static void
print_result(const struct undo_job *job)
{
	const char *would = job->is_dry ? "would be" : "is";
	char title[SUBJECT_TEXT];

	if (job->is_number) {
		(void)subject_spell(title, job->subject);
		if (job->first == 0)
			printf("%s %s as before its last change\n", title,
			    would);
		else
			printf("%s %s as before slot %" PRIu64 "\n", title,
			    would, job->first);
		return;
	}
	if (!job->has_found) {
		puts("nothing to take back: the key has changed no number "
		     "there, or it is another carrier's");
		return;
	}
	printf("what the key changed in slot %" PRIu64, job->first);
	if (job->last > job->first)
		printf(" to %" PRIu64, job->last);
	printf(" %s taken back", would);
	if (job->client != NULL && !job->is_dry)
		printf(": %" PRIu64 " names", job->n_changed);
	putchar('\n');
}

int
run_undo(const struct tool *tool)
{
	struct undo_job *job = xcalloc(1, sizeof *job);
	struct reason reason = { "" };

	job->tool = tool;
	int code = parse(job);
	if (code == EXIT_DONE) {
		enum status status = tool->server != NULL ?
		    remote_open(&job->remote, tool, &reason) :
		    tool_connect(tool, &job->client, &reason);
		if (status != OK)
			code = tool_fail(status, &reason);
	}
	/* newest slot first: only the last change of a name can be undone */
	for (uint64_t slot = job->last; code == EXIT_DONE; slot--) {
		code = ask(job, slot);
		if (slot <= job->first)
			break;
	}
	if (code == EXIT_DONE)
		print_result(job);
	client_close(job->client);
	remote_close(&job->remote);
	free(job);
	return code;
}
