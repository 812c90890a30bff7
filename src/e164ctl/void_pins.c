/*
 * `pins void`: after a theft, voids the PINs and port codes that the thief may
 * know, and lists their numbers.
 */
#include "e164ctl/tool.h"

#include "dns/rdata.h"
#include "model/request.h"
#include "rules/holder.h"

#include <getopt.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { AT_ONCE = 500 }; /* PINs in one request */

struct pin_name {
	struct owner owner; /* _pin.N or _code.N */
	char ocn[OCN_TEXT]; /* "": nobody holds the number */
};

struct pin_names {
	struct pin_name *pins; /* owned */
	size_t n;
	size_t space;
};

static enum status
on_number(void *arg, struct blob owner, const struct node *node)
{
	struct pin_names *list = arg;
	struct blob ocn = { .data = NULL };

	if (list->n == list->space) {
		size_t space = list->space == 0 ? AT_ONCE : 2 * list->space;
		void *more = realloc(list->pins, space * sizeof *list->pins);
		if (more == NULL)
			return ERR_FULL;
		list->pins = more;
		list->space = space;
	}
	struct pin_name *pin = &list->pins[list->n++];
	*pin = (struct pin_name){ .ocn = "" };
	owner_set(&pin->owner, owner);
	if (attribute_in(node->rrsets, ATTRIBUTE_OCN, &ocn) &&
	    ocn.len == OCN_LEN)
		memcpy(pin->ocn, ocn.data, OCN_LEN);
	return OK;
}

/* Delete n PINs and port codes. */
static enum status
void_pins(const struct tool *tool, const struct pin_name *pins, size_t n,
    struct reason *reason)
{
	struct request_rr changes[AT_ONCE];
	struct answer answer;

	for (size_t i = 0; i < n; i++) {
		changes[i] = (struct request_rr){
			.owner = owner_blob(&pins[i].owner),
			.type = TYPE_TXT,
			.rclass = CLASS_ANY
		};
	}
	enum status status = tool_change(tool, NULL, changes, n, &answer,
	    reason);
	if (status != OK)
		return status;
	*reason = answer.reason;
	if (answer.status != OK || answer.rcode == 0)
		return answer.status;
	tool_refusal(reason, &answer);
	return ERR_REFUSED;
}

static void
print_pins(const struct pin_name *pins, size_t n)
{
	char number[TN_TEXT_MAX];

	for (size_t i = 0; i < n; i++) {
		const struct blob owner = owner_blob(&pins[i].owner);
		const struct name_class class =
		    name_classify(owner_parent(owner));
		printf("%s%s,%s,%s\n", tn_format(number, class.tn),
		    class.kind == NAME_BLOCK ? "*" : "", pins[i].ocn,
		    name_classify(owner).kind == NAME_CODE ? "code" : "pin");
	}
	fflush(stdout);
}

int
run_pins_void(const struct tool *tool)
{
	static const struct option long_options[] = {
		{ "since", required_argument, NULL, 's' },
		{ "dry-run", no_argument, NULL, 'n' },
		{ NULL, 0, NULL, 0 },
	};
	struct pin_names list = { .pins = NULL };
	const struct client_sink sink = { .arg = &list, .node = on_number };
	struct reason reason = { "" };
	bool is_dry = false;
	bool has_slot = false;
	uint64_t slot = 0;
	int opt;

	while ((opt = tool_option(tool, long_options)) != -1) {
		if (opt == '?' ||
		    (opt == 's' &&
			!tool_option_number(tool, "since", &slot, 0,
			    INT64_MAX)))
			return EXIT_USAGE;
		is_dry = is_dry || opt == 'n';
		has_slot = has_slot || opt == 's';
	}
	if (!tool_is_over(tool))
		return EXIT_USAGE;
	struct json_message *call = message_create();
	message_set_text(call, "verb", "pins");
	if (has_slot)
		message_set_number(call, "slot", slot);
	enum status status = tool_stream(tool, call, &sink, &reason);
	message_destroy(call);
	if (status == OK && list.n > 0)
		puts("number,ocn,what");
	for (size_t i = 0; i < list.n && status == OK; i += AT_ONCE) {
		size_t n = list.n - i < AT_ONCE ? list.n - i : AT_ONCE;
		if (!is_dry)
			status = void_pins(tool, &list.pins[i], n, &reason);
		if (status == OK)
			print_pins(&list.pins[i], n);
	}
	free(list.pins);
	return status == OK ? EXIT_DONE : tool_fail(status, &reason);
}
