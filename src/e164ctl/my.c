/*
 * `my`: the user of a number reads its records, whois data and history with
 * the PIN. e164ctl/carrier.c sends the user's changes.
 */
#include "e164ctl/carrier.h"
#include "e164ctl/history_line.h"
#include "e164ctl/pin_file.h"
#include "e164ctl/remote.h"
#include "e164ctl/terminal.h"

#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "dns/message.h"
#include "dns/rdata.h"
#include "model/attribute.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { PART_PUBLIC, PART_WHOIS, PART_HISTORY, PARTS };

static const struct {
	const char *top;
	const char *key; /* in JSON */
	const char *heading;
} parts[PARTS] = {
	{ "", "public", "everybody can read" },
	{ "w", "whois", "you, your carrier and the authority can read" },
	{ "h", "events", "history" },
};

struct my_number {
	char pin[PIN_TEXT];
	struct remote remote;
	struct remote_message query;
	struct remote_reply replies[PARTS];
};

/* Ask for one part.
 * @return EXIT_DONE; the exit code after printing an error. */
static int
ask_part(struct my_number *my, const struct order *order, size_t part)
{
	const struct dname name = subject_name(order->subject, "",
	    parts[part].top, &my->remote.zone);
	struct remote_reply *reply = &my->replies[part];
	struct reason reason = { "" };

	remote_begin(&my->query, OPCODE_QUERY, &name, TYPE_TXT, CLASS_IN);
	if (part != PART_PUBLIC)
		my->query.pin = blob_of_text(my->pin);
	enum status status = remote_ask(&my->remote, &my->query, reply,
	    &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	/* allow-query refuses the public part, but not those for the PIN */
	if (reply->rcode == RCODE_NOERROR || reply->rcode == RCODE_NXDOMAIN ||
	    (reply->rcode == RCODE_REFUSED && part == PART_PUBLIC))
		return EXIT_DONE;
	if (reply->rcode == RCODE_REFUSED)
		snprintf(reply->text, sizeof reply->text, "%s",
		    reply->error == EDNS_ERROR_BLOCKED ?
			"too many wrong PINs from this address: try later" :
			SUBSCRIBER_WRONG_PIN);
	remote_print_refusal(order->title, reply);
	return remote_exit_code(reply);
}

/* Print the records of one part. @param json NULL: as text. */
static void
print_part(const struct message *m, size_t part, struct json_message *json)
{
	const struct terminal out = terminal_of(stdout);
	size_t at = message_records(m);
	char text[ATTRIBUTE_RDATA_MAX];
	struct message_rr rr;

	if (json != NULL)
		message_set_list(json, parts[part].key);
	else
		printf("%s:%s\n", parts[part].heading,
		    m->counts[SECTION_ANSWER] == 0 ? " nothing" : "");
	for (unsigned i = 0; i < m->counts[SECTION_ANSWER]; i++) {
		at = message_rr_at(m, at, &rr);
		const struct blob txt = { m->bytes + rr.rdata, rr.rdlen };
		if (rr.type != TYPE_TXT || txt.len == 0)
			continue;
		if (json != NULL) {
			history_line_fill(message_append(json, parts[part].key),
			    txt);
		} else if (part == PART_HISTORY) {
			fputs("  ", stdout);
			history_line_print(txt, false);
		} else {
			snprintf(text, sizeof text, "%.*s", (int)txt.len - 1,
			    (const char *)txt.data + 1);
			fputs("  ", stdout);
			terminal_plain(&out, text);
			putchar('\n');
		}
	}
}

static int
show(const struct tool *tool, const struct order *order, struct my_number *my)
{
	struct reason reason = { "" };

	enum status status = remote_check_private(tool, &reason);
	if (status == OK)
		status = remote_open(&my->remote, tool, &reason);
	if (status == OK)
		status = pin_file_read(my->pin, order->pin_file, &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	for (size_t part = 0; part < PARTS; part++) {
		int code = ask_part(my, order, part);
		if (code != EXIT_DONE)
			return code;
	}
	struct json_message *json = order->is_json ? message_create() : NULL;
	if (json != NULL)
		message_set_text(json, "subject", order->title);
	for (size_t part = 0; part < PARTS; part++) {
		if (my->replies[part].rcode != RCODE_REFUSED)
			print_part(&my->replies[part].message, part, json);
	}
	if (json != NULL)
		message_print(json, stdout);
	message_destroy(json);
	return EXIT_DONE;
}

/* Check that notices can reach a contact, and leave only the digits of a
 * telephone number. @param word "attribute=value"; others pass. */
static bool
tidy_contact(char *word)
{
	static const char start[] = "contact=";
	char text[TN_TEXT_MAX];
	struct reason reason;
	struct tn tn;

	if (strncmp(word, start, sizeof start - 1) != 0)
		return true;
	char *value = word + sizeof start - 1;
	if (value[0] == '\0' || strchr(value, '@') != NULL)
		return strchr(value, ' ') == NULL;
	if (value[0] != '+' ||
	    tn_parse(&tn, value, strlen(value), &reason) != OK)
		return false;
	(void)tn_format(text, tn);
	memcpy(value, text,
	    strlen(text) + 1); /* it is not longer than before */
	return true;
}

static int
run_order(const struct tool *tool, struct order order)
{
	if (order.numbers.n > 1 || order.subject.is_block)
		return tool_usage(tool, "expected one number");
	for (int i = 0; i < order.n_words; i++) {
		if (!tidy_contact(order.words[i]))
			return tool_usage(tool,
			    "contact: expected an e-mail address, or a "
			    "telephone number that begins with +");
	}
	if (order.pin_file == NULL)
		order.pin_file = "-";
	if (order.n_words > 0 || order.is_locking || order.ocn != NULL ||
	    order.cancels_code || order.wants_pin || order.new_pin_file != NULL)
		return run_subscriber_order(tool, &order);
	struct my_number *my = xcalloc(1, sizeof *my);
	int code = show(tool, &order, my);
	remote_close(&my->remote);
	sec_wipe(my, sizeof *my);
	free(my);
	return code;
}

int
run_my(const struct tool *tool)
{
	struct order order;

	int code = order_parse(tool, &order);
	if (code == EXIT_DONE)
		code = run_order(tool, order);
	number_list_fini(&order.numbers);
	return code;
}
