/*
 * GET /v1/ports/{id}/subscribers shows the losing carrier whom it has on record for the numbers of
 * an order. The numbers are grouped by subscriber, so that one of somebody else stands out. This
 * runs on a worker, and reads one name for each of at most ORDER_NUMBERS_MAX numbers.
 */
#include "api/routes.h"

#include "api/numbers/number_lookup.h"
#include "api/porting/port_outlook.h"
#include "api/porting/port_view.h"
#include "base/fold.h"
#include "base/text.h"

#include <stdlib.h>
#include <string.h>

struct subscriber {
	struct blob name;
	struct blob zip;
	bool is_gone; /* the losing carrier no longer holds these numbers */
	struct subject *numbers;
	size_t n_numbers;
	size_t cap_numbers;
};

/* Fold a text, and drop its blanks and ASCII punctuation.
 * @return a string that the caller frees, or NULL as text_fold. */
static char *
letters_of(struct blob text)
{
	char *folded = text_fold(text);
	size_t len = 0;

	if (folded == NULL)
		return NULL;
	for (const char *at = folded; *at != '\0'; at++) {
		const uint8_t c = (uint8_t)*at;
		if (c >= 0x80 || ascii_is_digit(c) || (c >= 'a' && c <= 'z'))
			folded[len++] = *at;
	}
	folded[len] = '\0';
	return folded;
}

/* Add an e after each German umlaut, whether it is one character or has a combining diaeresis.
 * Folding then turns it into its usual substitute: ae, oe or ue. */
static struct blob
expand_umlauts(struct arena *arena, struct blob text)
{
	static const char *const umlauts[] = { "\u00e4", "\u00f6", "\u00fc", "\u00c4", "\u00d6",
		"\u00dc", "a\u0308", "o\u0308", "u\u0308", "A\u0308", "O\u0308", "U\u0308" };
	uint8_t *out = arena_alloc(arena, 2 * text.len);
	size_t len = 0;

	for (size_t end = 1; end <= text.len; end++) {
		out[len++] = text.data[end - 1];
		for (size_t i = 0; i < sizeof umlauts / sizeof *umlauts; i++) {
			const size_t n = strlen(umlauts[i]);
			if (n <= end && memcmp(text.data + end - n, umlauts[i], n) == 0)
				out[len++] = 'e';
		}
	}
	return (struct blob){ out, len };
}

static bool
have_same_letters(struct blob claimed, struct blob recorded)
{
	char *a = letters_of(claimed);
	char *b = letters_of(recorded);
	const bool is_same = a != NULL && b != NULL && strcmp(a, b) == 0;
	free(a);
	free(b);
	return is_same;
}

/* Whether two texts are both given, and differ in more than their spelling. */
static bool
differ(struct arena *arena, struct blob claimed, struct blob recorded)
{
	return claimed.len > 0 && recorded.len > 0 && !have_same_letters(claimed, recorded) &&
	    !have_same_letters(expand_umlauts(arena, claimed), expand_umlauts(arena, recorded));
}

static json_t *
optional_text(struct blob text)
{
	return text.len > 0 ? http_string(text.data, text.len) : NULL;
}

static json_t *
describe(struct http_call *call, const struct subscriber *subscriber, const struct blob *claimant)
{
	/* These follow claimant_fields. The registry has no record of the account. */
	const struct blob recorded[CLAIMANT_FIELDS] = { subscriber->name, { .len = 0 },
		subscriber->zip };
	json_t *differs = json_array();

	for (size_t i = 0; i < CLAIMANT_FIELDS; i++) {
		if (differ(&call->arena, claimant[i], recorded[i]))
			json_array_append_new(differs, json_string(claimant_fields[i].member));
	}
	json_t *item =
	    json_pack("{so*,so*,sI,so,sO*,so*}", "assignee", optional_text(subscriber->name), "zip",
		optional_text(subscriber->zip), "count", (json_int_t)subscriber->n_numbers,
		"ranges", port_describe_ranges(call, subscriber->numbers, subscriber->n_numbers),
		"differs", json_array_size(differs) > 0 ? differs : NULL, "gone",
		subscriber->is_gone ? json_true() : NULL);
	json_decref(differs);
	return item;
}

/* Group the numbers of an order. @param all has room for a subscriber for each number. */
static enum status
read_subscribers(
    struct subscriber *all, size_t *n, struct http_call *call, const struct port_order *order)
{
	for (size_t i = 0; i < order->n_numbers; i++) {
		struct subscriber found = { .is_gone = false };
		struct whois whois;
		const enum status status =
		    number_whois(&whois, call, &call->arena, order->numbers[i].tn);
		if (status != OK)
			return status;
		if (strcmp(whois.holder, order->from) == 0) {
			(void)attribute_in(whois.rrsets, ATTRIBUTE_ASSIGNEE, &found.name);
			(void)attribute_in(whois.rrsets, ATTRIBUTE_ZIP, &found.zip);
		} else {
			found.is_gone = !order_is_port_in(order);
		}
		struct subscriber *at = all;
		while (at < all + *n &&
		    !(blob_equal(at->name, found.name) && blob_equal(at->zip, found.zip) &&
			at->is_gone == found.is_gone))
			at++;
		if (at == all + *n)
			all[(*n)++] = found;
		at->numbers = arena_grow(&call->arena, at->numbers, &at->cap_numbers,
		    at->n_numbers + 1, sizeof *at->numbers);
		at->numbers[at->n_numbers++] = order->numbers[i];
	}
	return OK;
}

void
http_list_port_subscribers(struct http_call *call)
{
	struct port_view view;
	size_t n = 0;

	if (!port_view_of_path(&view, call))
		return;
	if (!number_may_read(call, view.order.from)) {
		http_refuse(call, 403, ERROR_CODE_NOT_HOLDER, NULL,
		    "only the losing carrier and the authority may read the subscribers");
		return;
	}
	if (view.order.state >= ORDER_OPEN_STATES) {
		port_refuse_step(call, &view.order, OBSTACLE_CLOSED,
		    "the order is closed: look its numbers up instead");
		return;
	}
	struct subscriber *all = arena_alloc(&call->arena, view.order.n_numbers * sizeof *all);
	const enum status status = read_subscribers(all, &n, call, &view.order);
	if (status != OK) {
		http_fail(call, status, NULL);
		return;
	}
	json_t *items = json_array();
	for (size_t i = 0; i < n; i++)
		json_array_append_new(items, describe(call, &all[i], view.details.claimant));
	http_reply(call, 200, json_pack("{so}", "items", items));
}
