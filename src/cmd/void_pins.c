/*
 * `pins void`: after the theft of a registrar's state, voids the PINs that the
 * thief could try one by one, and lists their numbers.
 */
#include "cmd/tool.h"

#include "dns/rdata.h"
#include "judge/holder.h"
#include "record/request.h"

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { AT_ONCE = 500 }; /* PINs in one request */

struct short_pin {
	struct owner number;
	char ocn[OCN_TEXT]; /* "": nobody holds the number */
};

struct short_pins {
	struct short_pin *pins; /* owned */
	size_t n;
	size_t room;
};

static enum status
on_number(void *arg, struct blob owner, const struct node *node)
{
	struct short_pins *list = arg;
	struct blob ocn = { .data = NULL };

	if (list->n == list->room) {
		size_t room = list->room == 0 ? AT_ONCE : 2 * list->room;
		void *more = realloc(list->pins, room * sizeof *list->pins);
		if (more == NULL)
			return ERR_FULL;
		list->pins = more;
		list->room = room;
	}
	struct short_pin *pin = &list->pins[list->n++];
	*pin = (struct short_pin){ .ocn = "" };
	owner_set(&pin->number, owner);
	if (attribute_in(node->rrsets, ATTRIBUTE_OCN, &ocn) &&
	    ocn.len == OCN_LEN)
		memcpy(pin->ocn, ocn.data, OCN_LEN);
	return OK;
}

/* Delete the PINs of n numbers. */
static enum status
void_pins(const struct tool *tool, const struct short_pin *pins, size_t n,
    struct reason *reason)
{
	struct request_rr changes[AT_ONCE];
	struct owner owners[AT_ONCE];
	struct answer answer;

	for (size_t i = 0; i < n; i++) {
		owners[i] = pins[i].number;
		enum status status = owner_push(&owners[i], "_pin", 4);
		if (status != OK)
			return status;
		changes[i] = (struct request_rr){
			.owner = owner_blob(&owners[i]),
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
print_pins(const struct short_pin *pins, size_t n)
{
	char number[TN_TEXT_MAX];

	for (size_t i = 0; i < n; i++)
		printf("%s,%s\n",
		    tn_format(number,
			name_classify(owner_blob(&pins[i].number)).tn),
		    pins[i].ocn);
	fflush(stdout);
}

int
run_pins_void(const struct tool *tool)
{
	struct short_pins list = { .pins = NULL };
	const struct client_sink sink = { .arg = &list, .node = on_number };
	struct reason reason = { "" };
	bool is_dry = false;

	if (!tool_is_plain(tool, "dry-run", &is_dry))
		return EXIT_USAGE;
	struct json_message *call = message_create();
	message_set_text(call, "verb", "short-pins");
	enum status status = tool_stream(tool, call, &sink, &reason);
	message_destroy(call);
	if (status == OK && list.n > 0)
		puts("number,ocn");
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
