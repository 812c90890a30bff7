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

/* The words of a folded text, in the arena. */
struct words {
	char **at;
	size_t n;
};

/* Fold a text, and split it at blanks, commas and hyphens. Other ASCII punctuation and typographic
 * apostrophes are dropped, and the ligatures of ae and oe are spelled out. */
static struct words
words_of(struct arena *arena, struct blob text)
{
	char *folded = text_fold(text);
	struct words words = {};
	char *rest;

	if (folded == NULL)
		return words;
	/* A ligature has two bytes, so the text does not grow. */
	const size_t size = strlen(folded) + 1;
	char *letters = arena_alloc(arena, size);
	char *end = letters;
	for (const char *at = folded; *at != '\0'; at++) {
		const uint8_t c = (uint8_t)*at;
		if (strncmp(at, "\u00e6", 2) == 0) {
			end = stpcpy(end, "ae");
			at++;
		} else if (strncmp(at, "\u0153", 2) == 0) {
			end = stpcpy(end, "oe");
			at++;
		} else if (strncmp(at, "\u2019", 3) == 0) {
			at += 2;
		} else if (c == ' ' || c == ',' || c == '-') {
			*end++ = ' ';
		} else if (c >= 0x80 || ascii_is_digit(c) || (c >= 'a' && c <= 'z')) {
			*end++ = *at;
		}
	}
	*end = '\0';
	free(folded);
	words.at = (char **)arena_alloc(arena, size * sizeof *words.at);
	for (char *word = strtok_r(letters, " ", &rest); word != NULL;
	    word = strtok_r(NULL, " ", &rest))
		words.at[words.n++] = word;
	return words;
}

static int
compare_words(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

/* The letters and digits of a text, with its words in alphabetical order if `sorts`. */
static struct blob
letters_of(struct arena *arena, struct blob text, bool sorts)
{
	const struct words words = words_of(arena, text);
	size_t len = 0;

	if (sorts && words.n > 1)
		qsort((void *)words.at, words.n, sizeof *words.at, compare_words);
	for (size_t i = 0; i < words.n; i++)
		len += strlen(words.at[i]);
	char *letters = arena_alloc(arena, len + 1);
	char *end = letters;
	for (size_t i = 0; i < words.n; i++)
		end = stpcpy(end, words.at[i]);
	return (struct blob){ (const uint8_t *)letters, len };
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

/* @param is_name its words may come in any order, as many forms put the surname first. */
static bool
have_same_letters(struct arena *arena, struct blob a, struct blob b, bool is_name)
{
	const struct blob letters = letters_of(arena, a, false);

	return letters.len > 0 &&
	    (blob_equal(letters, letters_of(arena, b, false)) ||
		(is_name && blob_equal(letters_of(arena, a, true), letters_of(arena, b, true))));
}

/* Whether two texts are both given, and differ in more than their spelling. */
static bool
differ(struct arena *arena, struct blob claimed, struct blob recorded, bool is_name)
{
	const struct arena_mark mark = arena_mark(arena);
	const bool is_different = claimed.len > 0 && recorded.len > 0 &&
	    !blob_equal(claimed, recorded) &&
	    !have_same_letters(arena, claimed, recorded, is_name) &&
	    !have_same_letters(
		arena, expand_umlauts(arena, claimed), expand_umlauts(arena, recorded), is_name);

	arena_rewind(arena, &mark);
	return is_different;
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
		const char *member = claimant_fields[i].member;
		if (differ(&call->arena, claimant[i], recorded[i], strcmp(member, "name") == 0))
			json_array_append_new(differs, json_string(member));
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
