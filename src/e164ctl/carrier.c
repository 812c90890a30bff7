/*
 * `allocate`, `port`, `code`, `set`, `unset`, `release`: what a carrier does
 * with its key. Each is one DNS UPDATE (RFC 2136).
 */
#include "e164ctl/carrier.h"

#include "base/xalloc.h"
#include "e164ctl/remote.h"
#include "e164ctl/tool.h"
#include "e164ctl/update_builder.h"

#include "base/check.h"
#include "base/quick_hash.h"
#include "base/sys/clock.h"
#include "base/sys/duration.h"
#include "base/text.h"
#include "crypto/crypto.h"
#include "dns/message.h"
#include "dns/rdata.h"
#include "model/pin.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Records with attributes: at the number or block itself, and below w. */
static const struct {
	const char *top;
	uint16_t type;
} rrsets[] = { { "", TYPE_NAPTR }, { "", TYPE_TXT }, { "w", TYPE_TXT } };
enum { RRSET_NAPTR, RRSETS = sizeof rrsets / sizeof rrsets[0] };

enum {
	CODE_LEN = 20, /* characters of a port code, 5 random bits each */
	BECAME_MAX = 128,
	WAIT_STEP_MS = 200,
	DRIFT_MS = 5000,
	INSIDE_MAX = 100000, /* names released before their block */
};

/* One run of a command. */
struct job {
	const struct tool *tool;
	struct order order;
	char code[CODE_LEN + 1]; /* the port code that was made, or "" */
	char pin[PIN_SUBSCRIBER_MIN + 1]; /* the same for a PIN */
	char became[BECAME_MAX]; /* what a released name is now, or "" */
	char aging[DATE_TEXT];   /* the day on which its rest is over, or "" */
	unsigned n_inside;       /* names released before their block */
	struct remote remote;
	bool is_dry_run;    /* the dry run of --at: print only refusals */
	bool is_open;       /* remote is */
	bool knows_carrier; /* the registry has the OCN of the port codes */
	struct remote_message update;
	struct remote_message query;
	struct remote_reply reply;
	/* unset: the records that are there now */
	struct {
		struct dname owner;
		struct remote_reply reply;
	} found[RRSETS];
};

/* A command that is one message. */
struct command_update {
	builder_fn *build;
	const char *done; /* what has happened if it succeeds */
	/* If a prerequisite fails, the registrar's words are about DNS names.
	 * `words` replaces them for this RCODE; NOERROR: keep all. */
	enum dns_rcode rcode;
	const char *words;
};

/* Print the result. @return the exit code. */
static int
print_result(const struct job *job, const struct remote_reply *reply,
    const char *done)
{
	const char *title = job->order.title;
	const char *would = job->order.is_dry ? "would be" : "is";
	const char *rcode = rcode_mnemonic(reply->rcode);
	bool is_done = reply->rcode == RCODE_NOERROR;
	bool has_pin = is_done && job->pin[0] != '\0' && !job->order.is_dry;
	char spelled[SUBJECT_TEXT];

	if (is_done && job->is_dry_run)
		return EXIT_DONE;
	if (job->order.is_json) {
		struct json_message *out = message_create();
		message_set_text(out, "subject", title);
		message_set_text(out, "rcode", rcode != NULL ? rcode : "");
		message_set_flag(out, "done", is_done && !job->order.is_dry);
		message_set_flag(out, "dry_run", job->order.is_dry);
		message_set_text(out, "reason", reply->text);
		if (is_done && job->code[0] != '\0')
			message_set_text(out, "code", job->code);
		if (has_pin)
			message_set_text(out, "pin", job->pin);
		if (job->aging[0] != '\0')
			message_set_text(out, "aging", job->aging);
		message_print(out, stdout);
		message_destroy(out);
	} else if (!is_done) {
		remote_print_refusal(title, reply);
	} else if (has_pin && job->code[0] != '\0') {
		printf("PIN %s\ncode %s\n", job->pin, job->code);
	} else if (has_pin || job->code[0] != '\0') {
		if (job->order.numbers.n > 1 || job->order.list != NULL)
			printf("%s ", title);
		puts(has_pin ? job->pin : job->code);
	} else if (job->became[0] != '\0') {
		printf("%s %s", subject_spell(spelled, job->order.subject),
		    job->became);
		if (job->n_inside > 0)
			printf("; numbers and blocks inside it that were "
			       "released, too: %u",
			    job->n_inside);
		putchar('\n');
	} else {
		printf("%s %s %s\n", subject_spell(spelled, job->order.subject),
		    would, done);
	}
	return remote_exit_code(reply);
}

/* Print why no message was sent. @return the exit code. */
static int
print_failure(const struct job *job, enum status status,
    const struct reason *reason)
{
	return status == ERR_BAD_VALUE ?
	    tool_usage(job->tool, "%s", reason->text) :
	    tool_fail(status, reason);
}

/*
 * Connect to the registrar and begin the UPDATE. Refuses to send a PIN without
 * TLS, except over loopback; the PIN's file is not even read then.
 */
static enum status
begin_update(struct job *job, struct update_builder *builder,
    struct reason *reason)
{
	const struct order *order = &job->order;
	bool has_pin = order->pin_file != NULL || order->new_pin_file != NULL ||
	    order->wants_pin;

	if (has_pin && remote_check_private(job->tool, reason) != OK)
		return ERR_REFUSED;
	enum status status = job->is_open ?
	    OK :
	    remote_open(&job->remote, job->tool, reason);
	if (status != OK)
		return status;
	job->is_open = true;
	*builder = (struct update_builder){ .order = order,
		.zone = &job->remote.zone,
		.ocn = job->remote.ocn,
		.update = &job->update };
	remote_begin(&job->update, OPCODE_UPDATE, &job->remote.zone, TYPE_SOA,
	    CLASS_IN);
	if (order->is_dry)
		builder_dry_run(builder);
	if (order->is_forced)
		builder_force(builder);
	return OK;
}

static int query(struct job *job, const struct dname *owner, uint16_t type,
    struct remote_reply *reply);

/* Write a day as people do: "18 Feb 2027". */
static void
format_day(char *out, size_t cap, const char *date)
{
	static const char months[] = "JanFebMarAprMayJunJulAugSepOctNovDec";
	int month = atoi(date + 5);

	require(month >= 1 && month <= 12);
	snprintf(out, cap, "%d %.3s %.4s", atoi(date + 8),
	    months + 3 * (month - 1), date);
}

/* Ask what became of a released name: it rests, its block answers for it again,
 * or it is free. */
static int
find_what_became(struct job *job)
{
	struct remote_reply *reply = &job->found[0].reply;
	struct dname owner = subject_name(job->order.subject, "", "",
	    &job->remote.zone);
	struct blob value;

	int code = query(job, &owner, TYPE_TXT, reply);
	if (code != EXIT_DONE)
		return code;
	if (remote_attribute(reply, ATTRIBUTE_AGING_UNTIL, &value) &&
	    date_is_valid(value)) {
		char day[DATE_TEXT + 2];
		memcpy(job->aging, value.data, value.len);
		format_day(day, sizeof day, job->aging);
		snprintf(job->became, sizeof job->became, "rests until %s",
		    day);
	} else if (remote_attribute(reply, ATTRIBUTE_OCN, &value) &&
	    ocn_is_valid(value)) {
		snprintf(job->became, sizeof job->became,
		    "is held with its block alone, by %.4s",
		    (const char *)value.data);
	} else {
		snprintf(job->became, sizeof job->became, "is free");
	}
	return EXIT_DONE;
}

/* A port removes the old carrier's routes. Warn if there is no new one. */
static void
check_route(struct job *job)
{
	struct remote_reply *reply = &job->found[0].reply;
	struct dname owner = subject_name(job->order.subject, "", "",
	    &job->remote.zone);

	if (query(job, &owner, TYPE_NAPTR, reply) == EXIT_DONE &&
	    reply->message.counts[SECTION_ANSWER] == 0)
		fprintf(stderr,
		    "warning: %s has no route now; set naptr_sip= or lrn=\n",
		    job->order.title);
}

/* Print the answer to an update. */
static int
end_update(struct job *job, const struct command_update *command)
{
	struct remote_reply *reply = &job->reply;

	if (reply->rcode != RCODE_NOERROR && reply->rcode == command->rcode)
		snprintf(reply->text, sizeof reply->text, "%s", command->words);
	if (command->build == builder_release && !job->order.is_dry &&
	    reply->rcode == RCODE_NOERROR) {
		int failed = find_what_became(job);
		if (failed != EXIT_DONE)
			return failed;
	}
	int code = print_result(job, reply, command->done);
	if (code == EXIT_DONE && reply->text[0] != '\0' && !job->order.is_dry &&
	    !job->order.is_json)
		fprintf(stderr, "note: %s\n", reply->text);
	if (code == EXIT_DONE && command->build == builder_port &&
	    !job->order.is_dry)
		check_route(job);
	if (code == EXIT_NO_QUORUM && !job->order.is_dry)
		fputs("the change may have been made all the same: check with "
		      "'e164ctl show' before you repeat it\n",
		    stderr);
	return code;
}

static int
send_update(struct job *job, const struct command_update *command)
{
	struct reason reason = { "" };

	enum status status = remote_ask(&job->remote, &job->update, &job->reply,
	    &reason);
	int code = status != OK ? tool_fail(status, &reason) :
				  end_update(job, command);
	if (job->pin[0] != '\0' && !job->order.is_dry &&
	    (status != OK || code == EXIT_NO_QUORUM))
		fprintf(stderr, "if the change was made, the PIN is %s\n",
		    job->pin);
	return code;
}

/* Query the records of a name. @return EXIT_DONE, also if there are none; the
 * exit code after printing an error. */
static int
query(struct job *job, const struct dname *owner, uint16_t type,
    struct remote_reply *reply)
{
	struct reason reason = { "" };

	remote_begin(&job->query, OPCODE_QUERY, owner, type, CLASS_IN);
	enum status status = remote_ask(&job->remote, &job->query, reply,
	    &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	if (reply->rcode == RCODE_NOERROR || reply->rcode == RCODE_NXDOMAIN)
		return EXIT_DONE;
	if (reply->rcode == RCODE_REFUSED)
		snprintf(reply->text, sizeof reply->text,
		    "the OCN of this key does not hold it");
	return print_result(job, reply, "");
}

/* Read which number or smaller block keeps a block from being released: it
 * stands first in the registrar's reason. */
static bool
find_inside(struct subject *out, const struct remote_reply *reply,
    struct subject block)
{
	struct reason reason;
	size_t len = strcspn(reply->text, ": ");

	return reply->rcode == RCODE_REFUSED &&
	    subject_parse(out, reply->text, len, &reason) == OK &&
	    (tn_count(out->tn) > tn_count(block.tn) ||
		(out->is_block && !block.is_block)) &&
	    tn_is_prefix(block.tn, out->tn);
}

/* Send the release of one name. */
static enum status
ask_release(struct job *job, struct subject subject, struct reason *reason)
{
	struct update_builder builder;

	job->order.subject = subject;
	enum status status = begin_update(job, &builder, reason);
	if (status == OK)
		status = builder_release(&builder, reason);
	return status != OK ?
	    status :
	    remote_ask(&job->remote, &job->update, &job->reply, reason);
}

/* With --force, first release the names that depend on a block or number. Each
 * refusal of the registrar names the next one. The block itself is released
 * last, or its refusal is printed. */
static int
release_with_inside(struct job *job, const struct command_update *command)
{
	const struct subject block = job->order.subject;
	struct reason reason = { "" };
	struct subject next;
	uint64_t first_slot = 0;
	bool is_inside = false; /* the name that was asked for last */

	enum status status = ask_release(job, block, &reason);
	while (status == OK && job->n_inside < INSIDE_MAX) {
		if (!find_inside(&next, &job->reply, job->order.subject)) {
			if (job->reply.rcode != RCODE_NOERROR || !is_inside)
				break;
			job->n_inside++;
			next = block;
		}
		is_inside = job->reply.rcode != RCODE_NOERROR;
		if (first_slot == 0 &&
		    remote_identify(&job->remote, &reason) == OK)
			first_slot = job->remote.slot + 1;
		status = ask_release(job, next, &reason);
	}
	job->order.subject = block;
	int code = status != OK ? print_failure(job, status, &reason) :
				  end_update(job, command);
	/* `restore` would bring back only the block */
	if (job->n_inside > 0 && first_slot > 0 &&
	    remote_identify(&job->remote, &reason) == OK)
		tool_print_undo(job->tool, first_slot, job->remote.slot);
	return code;
}

/*
 * The authority may write at any number, so guard against typing errors. Name
 * the present holder when a number is taken away, and set nothing at a number
 * that has no holder.
 */
static int
check_holder(struct job *job, struct update_builder *builder,
    const struct command_update *command)
{
	const struct order *order = &job->order;
	bool is_porting = command->build == builder_port &&
	    order->pin_file == NULL && order->code == NULL;
	struct dname owner = subject_name(order->subject, "", "",
	    &job->remote.zone);
	struct remote_reply *reply = &job->found[0].reply;
	struct blob ocn = { .len = 0 };
	struct message_rr rr;

	if (job->remote.ocn[0] != '\0' || order->is_forced ||
	    (!is_porting && command->build != builder_set))
		return EXIT_DONE;
	int code = query(job, &owner, TYPE_TXT, reply);
	if (code != EXIT_DONE)
		return code;
	size_t at = message_records(&reply->message);
	for (unsigned i = 0; i < reply->message.counts[SECTION_ANSWER]; i++) {
		at = message_rr_at(&reply->message, at, &rr);
		struct blob rdata = { reply->bytes + rr.rdata, rr.rdlen };
		if (rr.type != TYPE_TXT ||
		    !attribute_is(rdata, ATTRIBUTE_OCN, &ocn))
			continue;
		if (is_porting)
			builder_name_holder(builder, rdata);
		return EXIT_DONE;
	}
	fprintf(stderr,
	    "e164ctl: %s: nobody holds it; 'e164ctl allocate' gives it to a "
	    "carrier, and --force insists\n",
	    order->title);
	return EXIT_REFUSED;
}

/* A code for a mistyped OCN would move nothing, and void the code before it.
 * The judge cannot check this: it sees only a hash of OCN and code. */
static int
check_new_carrier(struct job *job)
{
	const char *ocn = job->order.ocn;
	struct remote_reply *reply = &job->found[0].reply;
	char text[sizeof "1510._ocn"];
	struct dname owner;

	/* the builder refuses what is no OCN */
	if (job->code[0] == '\0' || job->knows_carrier || ocn == NULL ||
	    !ocn_is_valid(blob_of_text(ocn)))
		return EXIT_DONE;
	snprintf(text, sizeof text, "%.4s._ocn", ocn);
	if (dname_parse(&owner, text, strlen(text), &job->remote.zone) != OK)
		return EXIT_DONE; /* no number fits into such a zone either */
	int code = query(job, &owner, TYPE_TXT, reply);
	if (code != EXIT_DONE)
		return code;
	if (reply->rcode == RCODE_NXDOMAIN)
		return tool_usage(job->tool,
		    "no carrier has the OCN %s; ask the new carrier for its "
		    "OCN",
		    ocn);
	job->knows_carrier = true;
	return EXIT_DONE;
}

static int
run_update(struct job *job, const struct command_update *command)
{
	struct reason reason = { "" };
	struct update_builder builder;

	if (command->build == builder_release && job->order.is_forced &&
	    !job->order.is_dry)
		return release_with_inside(job, command);
	enum status status = begin_update(job, &builder, &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	int code = check_holder(job, &builder, command);
	if (code == EXIT_DONE)
		code = check_new_carrier(job);
	if (code != EXIT_DONE)
		return code;
	status = command->build(&builder, &reason);
	if (status != OK)
		return print_failure(job, status, &reason);
	return send_update(job, command);
}

/* ----------------------------------------------------------------- unset */

/* Add the records of one section. @param n out: attributes that are present. */
static enum status
build_unset(struct job *job, struct update_builder *builder,
    enum message_section section, unsigned *n, struct reason *reason)
{
	const struct remote_reply *naptrs = &job->found[RRSET_NAPTR].reply;
	bool has_naptr = naptrs->message.counts[SECTION_ANSWER] > 0;

	*n = 0;
	for (int i = 0; i < job->order.n_words; i++) {
		const char *word = job->order.words[i];
		uint8_t rdata[ATTRIBUTE_RDATA_MAX];
		struct attribute attribute;
		if (strcmp(word, "naptr") == 0) {
			if (has_naptr)
				builder_unset_naptr(builder, section);
			*n += has_naptr;
			continue;
		}
		enum status status = builder_read_name(&attribute, rdata,
		    &job->order, word, reason);
		if (status != OK)
			return status;
		for (size_t j = 0; j < RRSETS; j++)
			*n += builder_unset(builder, section,
			    &job->found[j].owner, &job->found[j].reply.message,
			    &attribute);
	}
	return OK;
}

/* Read the records that are there. @param sum out: of all of them. */
static int
read_found(struct job *job, uint64_t *sum)
{
	struct message_rr rr;

	*sum = FNV_START;
	for (size_t i = 0; i < RRSETS; i++) {
		const struct remote_reply *reply = &job->found[i].reply;
		job->found[i].owner = subject_name(job->order.subject, "",
		    rrsets[i].top, &job->remote.zone);
		int code = query(job, &job->found[i].owner, rrsets[i].type,
		    &job->found[i].reply);
		if (code != EXIT_DONE)
			return code;
		size_t at = message_records(&reply->message);
		for (unsigned n = reply->message.counts[SECTION_ANSWER]; n > 0;
		     n--) {
			at = message_rr_at(&reply->message, at, &rr);
			*sum = fnv_add(*sum,
			    (struct blob){ reply->bytes + rr.rdata, rr.rdlen });
		}
	}
	return EXIT_DONE;
}

/* A number shows its block's records beside its own. To delete one of those
 * succeeds and changes nothing, so look whether anything has changed. */
static int
send_unset(struct job *job, const struct command_update *command,
    uint64_t before)
{
	struct reason reason = { "" };
	uint64_t now;

	enum status status = remote_ask(&job->remote, &job->update, &job->reply,
	    &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	if (job->reply.rcode == RCODE_NOERROR && !job->order.is_dry) {
		int code = read_found(job, &now);
		if (code != EXIT_DONE)
			return code;
		if (now == before)
			job->reply.rcode = (uint16_t)command->rcode;
	}
	return end_update(job, command);
}

/* Look up the attributes first: to delete one, an UPDATE must name its
 * value. */
static int
run_unset_update(struct job *job)
{
	struct reason reason = { "" };
	struct update_builder builder;
	uint64_t before;
	unsigned n = 0;

	if (job->order.n_words == 0)
		return tool_usage(job->tool,
		    "expected the name of an attribute, such as cnam");
	enum status status = begin_update(job, &builder, &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	int code = read_found(job, &before);
	if (code != EXIT_DONE)
		return code;
	status = build_unset(job, &builder, SECTION_ANSWER, &n, &reason);
	if (status == OK)
		status = build_unset(job, &builder, SECTION_AUTHORITY, &n,
		    &reason);
	if (status != OK)
		return print_failure(job, status, &reason);
	const struct command_update command = {
		.done = n > 0 ? "changed" :
				"unchanged, as it has no such attribute",
		.rcode = RCODE_NXRRSET,
		.words = "the attribute is its block's, or made by its lrn: "
			 "unset it there",
	};
	return n > 0 ? send_unset(job, &command, before) :
		       send_update(job, &command);
}

/* -------------------------------------------------------------- commands */

/* Make a random port code. */
static void
make_code(struct job *job)
{
	/* 32 characters that are not mistaken for each other */
	static const char signs[] = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
	uint8_t random[CODE_LEN];

	sec_random(random, sizeof random);
	for (size_t i = 0; i < CODE_LEN; i++)
		job->code[i] = signs[random[i] % (sizeof signs - 1)];
	job->order.code = job->code;
}

/* Make a PIN of random digits. */
static void
make_pin(struct job *job)
{
	uint32_t random[PIN_SUBSCRIBER_MIN];

	do {
		sec_random(random, sizeof random);
		for (size_t i = 0; i < PIN_SUBSCRIBER_MIN; i++)
			job->pin[i] = (char)('0' + random[i] % 10);
	} while (pin_weakness(blob_of_text(job->pin), job->order.subject.tn) !=
	    NULL);
	sec_wipe(random, sizeof random);
	job->order.new_pin = job->pin;
}

/* Run a command for one number of the order. @param command NULL: unset. */
static int
run_one(struct job *job, const struct command_update *command, size_t i)
{
	const struct order *order = &job->order;

	order_select(&job->order, i);
	if (command != NULL &&
	    (command->build == builder_code ||
		(command->build == builder_subscriber && order->ocn != NULL)))
		make_code(job);
	if (order->wants_pin)
		make_pin(job);
	job->became[0] = '\0';
	job->aging[0] = '\0';
	job->n_inside = 0;
	return command != NULL ? run_update(job, command) :
				 run_unset_update(job);
}

/* Run it for each number. A refusal ends a command that somebody watches, but
 * not one with --list or --at. */
static int
run_each(struct job *job, const struct command_update *command)
{
	const struct order *order = &job->order;
	size_t n_failed = 0;
	size_t n_tried = 0;
	int result = EXIT_DONE;

	while (n_tried < order->numbers.n) {
		int code = run_one(job, command, n_tried++);
		if (code == EXIT_DONE)
			continue;
		n_failed++;
		result = code;
		if (code != EXIT_REFUSED || !job->is_open ||
		    (order->list == NULL && order->at_ms == 0))
			break;
	}
	if (n_failed > 0 && order->numbers.n > 1)
		fprintf(stderr,
		    "e164ctl: %zu of %zu numbers failed; not tried: %zu\n",
		    n_failed, order->numbers.n, order->numbers.n - n_tried);
	return result;
}

/* --at: try all numbers by a dry run, then wait. */
static int
rehearse_and_wait(struct job *job, const struct command_update *command)
{
	const uint64_t at_ms = job->order.at_ms;
	const uint64_t offset_ms = clock_wall_ms() - clock_mono_ms();
	char text[TIME_TEXT];

	job->order.is_dry = job->is_dry_run = true;
	int code = run_each(job, command);
	job->order.is_dry = job->is_dry_run = false;
	if (code != EXIT_DONE) {
		fputs("e164ctl: nothing was changed, and nothing will be\n",
		    stderr);
		return code;
	}
	fprintf(stderr, "the dry run has passed; leave this running until %s\n",
	    time_format(text, at_ms));
	/* Both clocks must agree, so that a jump cannot bring the change
	 * forward. The monotonic one may drift a little. */
	while (clock_wall_ms() < at_ms ||
	    clock_mono_ms() + offset_ms + DRIFT_MS < at_ms)
		duration_sleep(WAIT_STEP_MS);
	return EXIT_DONE;
}

static int
run_order(const struct tool *tool, const struct order *order,
    const struct command_update *command)
{
	struct job *job = xcalloc(1, sizeof *job);
	int code = EXIT_DONE;

	job->tool = tool;
	job->order = *order;
	if (order->at_ms > 0 && !order->is_dry)
		code = rehearse_and_wait(job, command);
	if (code == EXIT_DONE)
		code = run_each(job, command);
	remote_close(&job->remote);
	sec_wipe(job, sizeof *job);
	free(job);
	return code;
}

static int
run(const struct tool *tool, const struct command_update *command)
{
	struct order order;

	int code = order_parse(tool, &order);
	if (code == EXIT_DONE)
		code = run_order(tool, &order, command);
	number_list_fini(&order.numbers);
	return code;
}

int
run_subscriber_order(const struct tool *tool, const struct order *order)
{
	static const struct command_update command = { builder_subscriber,
		"changed", RCODE_NXRRSET, SUBSCRIBER_WRONG_PIN };

	return run_order(tool, order, &command);
}

int
run_allocate(const struct tool *tool)
{
	static const struct command_update command = { builder_allocate,
		"allocated", RCODE_YXDOMAIN,
		"it is taken; 'e164ctl show' tells by whom" };

	return run(tool, &command);
}

int
run_port(const struct tool *tool)
{
	static const struct command_update command = { builder_port, "ported",
		RCODE_NXRRSET,
		"the PIN or port code is wrong, or there is none" };

	return run(tool, &command);
}

int
run_code(const struct tool *tool)
{
	static const struct command_update command = { .build = builder_code };

	return run(tool, &command);
}

int
run_set(const struct tool *tool)
{
	static const struct command_update command = { .build = builder_set,
		.done = "changed" };

	return run(tool, &command);
}

int
run_unset(const struct tool *tool)
{
	return run(tool, NULL);
}

int
run_reinstate(const struct tool *tool)
{
	static const struct command_update command = {
		.build = builder_reinstate, .done = "reinstated"
	};

	return run(tool, &command);
}

int
run_lock(const struct tool *tool)
{
	static const struct command_update command = { builder_lock, "locked",
		RCODE_NXRRSET, "the PIN is wrong, or there is none" };

	return run(tool, &command);
}

int
run_unlock(const struct tool *tool)
{
	static const struct command_update command = { .build = builder_unlock,
		.done = "unlocked" };

	return run(tool, &command);
}

int
run_release(const struct tool *tool)
{
	static const struct command_update command = { .build = builder_release,
		.done = "released" };

	return run(tool, &command);
}
