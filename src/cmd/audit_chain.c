/*
 * `audit`: checks that each changeset that is kept has the hash of the
 * one before, and compares that chain with heads that were noted earlier or
 * elsewhere (state/heads.h). It reads the files itself and asks no registrar.
 */
#include "cmd/tool.h"

#include "base/list_sort.h"
#include "journal/journal.h"
#include "record/changeset.h"
#include "sec/hash.h"
#include "state/heads.h"
#include "state/state_dir.h"
#include "sys/span.h"

#include <getopt.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* A head to compare with. */
struct claim {
	struct claim *next;
	struct head head;
	const char *source; /* a path, or "--head" */
	enum { CLAIM_OWN, CLAIM_LISTED, CLAIM_GIVEN } kind;
	enum { OUT_OF_REACH, IN_CHAIN, IN_OWN_FILE, DIFFERS } result;
};

struct auditor {
	struct arena arena;
	struct claim *claims; /* by slot, those of journal/heads first */
	struct claim *next;   /* the first one that the chain has not passed */
	uint64_t n_slots;     /* changesets that were checked */
	struct head last;
	bool is_json;
	struct reason reason;
};

static void
add_claim(struct auditor *auditor, struct claim claim)
{
	claim.next = auditor->claims;
	auditor->claims = arena_copy(&auditor->arena, &claim, sizeof claim);
}

/* Add the lines of the file claim.source. */
static enum status
read_claims(struct auditor *auditor, struct claim claim)
{
	char line[2 * HEAD_TEXT];
	enum status status = OK;
	FILE *in = fopen(claim.source, "r");

	if (in == NULL)
		return file_open_error(&auditor->reason, claim.source);
	for (unsigned n = 1;
	     status == OK && fgets(line, sizeof line, in) != NULL; n++) {
		line[strcspn(line, "\r\n")] = '\0';
		if (head_parse(&claim.head, line)) {
			add_claim(auditor, claim);
		} else if (line[0] != '\0') {
			reason_set(&auditor->reason,
			    "%s:%u: expected [DATE] SLOT HASH", claim.source,
			    n);
			status = ERR_MALFORMED;
		}
	}
	if (status == OK && ferror(in) != 0)
		status = file_error(&auditor->reason, "read", claim.source);
	fclose(in);
	return status;
}

static int
compare_claims(const void *left, const void *right)
{
	const struct claim *a = left;
	const struct claim *b = right;

	if (a->head.slot != b->head.slot)
		return a->head.slot < b->head.slot ? -1 : 1;
	return (int)a->kind - (int)b->kind;
}

static bool
is_same(const struct head *a, const struct head *b)
{
	return a->slot == b->slot && memcmp(&a->hash, &b->hash, HASH_LEN) == 0;
}

/* The chain has come to a head: compare the claims about its slot. */
static void
pass_head(struct auditor *auditor, struct head head)
{
	struct claim *claim = auditor->next;

	for (; claim != NULL && claim->head.slot <= head.slot;
	     claim = claim->next) {
		if (claim->head.slot == head.slot)
			claim->result = is_same(&claim->head, &head) ?
			    IN_CHAIN :
			    DIFFERS;
	}
	auditor->next = claim;
	auditor->last = head;
}

static enum status
on_slot(void *arg, uint64_t slot, struct hash hash, struct blob value)
{
	struct auditor *auditor = arg;
	struct changeset_header header = { .slot = 0 };

	enum status status = changeset_peek(&header, value);
	const struct head before = { slot - 1, header.previous };
	if (auditor->n_slots++ == 0 && slot > 1)
		pass_head(auditor, before);
	if (status != OK || header.slot != slot ||
	    !is_same(&before, &auditor->last)) {
		reason_set(&auditor->reason,
		    "the chain is broken at slot %" PRIu64 ": %s", slot,
		    status != OK ?
			status_text(status) :
			"it does not have the hash of the slot before");
		return ERR_DAMAGED;
	}
	pass_head(auditor, (struct head){ slot, hash });
	return OK;
}

/* Compare what the chain could not: older slots with journal/heads, and the
 * slot that the journal has accepted, but does not yet know to be chosen. */
static void
compare_rest(struct auditor *auditor, const struct journal_end *end)
{
	const struct head accepted = { end->slot + 1, end->accepted_hash };
	const struct head *own = NULL;

	for (struct claim *c = auditor->claims; c != NULL; c = c->next) {
		if (c->result != OUT_OF_REACH)
			continue;
		if (end->has_accepted && is_same(&c->head, &accepted))
			c->result = IN_CHAIN;
		else if (c->kind == CLAIM_OWN && c->head.slot > end->slot)
			c->result = DIFFERS; /* the journal has lost its end */
		else if (c->kind == CLAIM_OWN)
			own = &c->head;
		else if (own != NULL && own->slot == c->head.slot)
			c->result = is_same(&c->head, own) ? IN_OWN_FILE :
							     DIFFERS;
	}
}

/* Tell how the claims came out. @return whether the audit is passed. */
static bool
print_claims(const struct auditor *auditor)
{
	unsigned n[DIFFERS + 1] = { 0 }; /* of the caller's claims */
	bool is_passed = true;

	for (const struct claim *c = auditor->claims; c != NULL; c = c->next) {
		const char *fault = NULL;
		n[c->result] += c->kind != CLAIM_OWN;
		if (c->result == DIFFERS)
			fault = "differs: this journal has another history";
		else if (c->result == OUT_OF_REACH && c->kind == CLAIM_GIVEN)
			fault = c->head.slot > auditor->last.slot ?
			    "is newer than this journal" :
			    "is older than the changes that are kept here";
		if (fault == NULL)
			continue;
		fprintf(stderr, "e164ctl: %s: slot %" PRIu64 " %s\n", c->source,
		    c->head.slot, fault);
		is_passed = false;
	}
	const unsigned n_equal = n[IN_CHAIN] + n[IN_OWN_FILE];
	if (n_equal + n[OUT_OF_REACH] == 0)
		return is_passed;
	fprintf(stderr,
	    "heads: %u in the chain, %u only in " HEADS_FILE
	    ", %u cannot be compared\n",
	    n[IN_CHAIN], n[IN_OWN_FILE], n[OUT_OF_REACH]);
	return is_passed && n_equal > 0;
}

static void
print_head(const struct auditor *auditor)
{
	const uint64_t first = auditor->last.slot + 1 - auditor->n_slots;
	char text[HEAD_TEXT];

	head_format(text, &auditor->last);
	if (auditor->is_json) {
		struct message *json = message_create();
		message_set_text(json, "head", text);
		message_set_number(json, "slot_first", first);
		message_set_number(json, "slots", auditor->n_slots);
		message_print(json, stdout);
		message_destroy(json);
		return;
	}
	if (auditor->n_slots == 0)
		fputs("no changes are kept here, only the head\n", stderr);
	else
		fprintf(stderr, "the chain is whole from slot %" PRIu64 " on\n",
		    first);
	puts(text);
}

static int
audit(struct auditor *auditor, const char *state)
{
	struct reason *reason = &auditor->reason;
	char text[IDENTITY_CAP];
	char path[STATE_FILE_MAX];
	struct identity identity;
	struct journal_end end;
	size_t len = 0;

	snprintf(path, sizeof path, "%s/identity", state);
	enum status status = file_load(path, text, sizeof text - 1, &len,
	    reason);
	if (status == OK)
		status = identity_read(&identity, text, len, path, reason);
	if (status != OK)
		return tool_fail(status, reason);
	snprintf(path, sizeof path, "%s/" HEADS_FILE, state);
	status = read_claims(auditor,
	    (struct claim){ .source = path, .kind = CLAIM_OWN });
	if (status != OK && status != ERR_NOT_FOUND)
		return tool_fail(status, reason);
	auditor->claims = list_sort(auditor->claims,
	    offsetof(struct claim, next), compare_claims);
	auditor->next = auditor->claims;

	const struct journal_config config = { .directory = state,
		.files = &file_ops_system,
		.hash = &hash_ops_sodium,
		.registrar = identity.id };
	/* A running registrar notes this much later that a slot is chosen. */
	span_sleep(2 * PAXOS_QUIET_MS);
	status = journal_audit(&config, on_slot, auditor, &end, reason);
	if (status != OK)
		return tool_fail(status, reason);
	pass_head(auditor, (struct head){ end.slot, end.hash });
	compare_rest(auditor, &end);
	if (!print_claims(auditor))
		return EXIT_REFUSED;
	print_head(auditor);
	return EXIT_DONE;
}

int
run_audit(const struct tool *tool)
{
	static const struct option options[] = {
		{ "head", required_argument, NULL, CLAIM_GIVEN },
		{ "heads", required_argument, NULL, CLAIM_LISTED },
		{ "json", no_argument, NULL, 'j' },
		{ NULL, 0, NULL, 0 },
	};
	struct auditor auditor = { .claims = NULL };
	int code = EXIT_DONE;
	int opt;

	arena_init(&auditor.arena);
	while (code == EXIT_DONE && (opt = tool_option(tool, options)) != -1) {
		struct claim given = { .source = "--head",
			.kind = CLAIM_GIVEN };
		const struct claim listed = { .source = optarg,
			.kind = CLAIM_LISTED };
		if (opt == '?')
			code = EXIT_USAGE;
		else if (opt == 'j')
			auditor.is_json = true;
		else if (opt == CLAIM_GIVEN && head_parse(&given.head, optarg))
			add_claim(&auditor, given);
		else if (opt == CLAIM_GIVEN)
			code = tool_usage(tool,
			    "--head: expected SLOT:HASH, with a hash of 64 "
			    "hexadecimal digits");
		else if (read_claims(&auditor, listed) != OK)
			code = tool_fail(ERR_REFUSED, &auditor.reason);
	}
	if (code == EXIT_DONE)
		code = tool_is_over(tool) ?
		    audit(&auditor, tool->settings->state) :
		    EXIT_USAGE;
	arena_fini(&auditor.arena);
	return code;
}
