/*
 * Walks the numbers and blocks of the image, which finds those of one carrier
 * quickly. The authority can also store subscriber data at a number without a
 * holder, so a scan of everything merges in the whois names of the store.
 */
#include "api/number_scan.h"

#include "api/csv/values.h"
#include "api/number_lookup.h"
#include "dns/rdata.h"

#include <utf8proc.h>

#include <stdlib.h>
#include <string.h>

/* Units of work. A name that is skipped unread counts as one. */
enum { WORK_WHOIS = 10, WORK_READ = 100 };

enum { COUNTRY_CODE_MAX = 3 }; /* digits */

/* A walk over the image, with one name of lookahead. */
struct scan_range {
	struct number_scan *scan;
	struct numbers_walk walk;
	struct image_number next;
	bool has_next;
};

/* Whether the scan looks for names that have no ocn=. */
static bool
is_for_unheld(const struct number_scan *scan)
{
	return scan->status == SCAN_AGING || scan->status == SCAN_RESERVED;
}

static struct tn
padded(struct tn tn, unsigned digit)
{
	while (tn_push(&tn, digit))
		continue;
	return tn;
}

/* A block must lie wholly in the range, or a change of all that was found would
 * reach beyond it. */
static bool
is_in_range(const struct number_scan *scan, struct tn tn)
{
	return tn_count(scan->low) == 0 ||
	    (tn_compare(padded(tn, 0), scan->low) >= 0 &&
		tn_compare(padded(tn, 9), scan->high) <= 0);
}

/* --- one name */

/* Turkish pairs I with a dotless i, and i with a dotted I. The language of a
 * name is unknown, so all four match each other. */
static utf8proc_int32_t
merge_turkish_i(utf8proc_int32_t c, void *arg)
{
	(void)arg;
	return c == 0x130 || c == 0x131 ? 'i' : c;
}

/* Fold case, and normalize to NFKC (Unicode 3.13, caseless matching).
 * @return a string that the caller frees; NULL: no memory, or not UTF-8. */
static char *
fold(const char *text)
{
	utf8proc_uint8_t *folded = NULL;

	(void)utf8proc_map_custom((const utf8proc_uint8_t *)text, 0, &folded,
	    UTF8PROC_NULLTERM | UTF8PROC_CASEFOLD | UTF8PROC_COMPAT |
		UTF8PROC_COMPOSE,
	    merge_turkish_i, NULL);
	return (char *)folded;
}

/* @param part is folded already. */
static bool
text_contains(const char *text, const char *part)
{
	const char *c = text;

	while (*c != '\0' && (uint8_t)*c < 0x80)
		c++;
	if (*c == '\0') /* most values are ASCII, and need no copy */
		return strcasestr(text, part) != NULL;
	char *folded = fold(text);
	const bool is_found = folded != NULL && strstr(folded, part) != NULL;
	free(folded);
	return is_found;
}

/* Whether a value other than the holder contains the search text. */
static bool
has_text(const struct number_scan *scan, struct blob rrsets)
{
	json_t *values = number_values_json(rrsets, NULL);
	bool is_found = false;

	for (void *at = json_object_iter(values); at != NULL && !is_found;
	     at = json_object_iter_next(values, at)) {
		json_t *value = json_object_iter_value(at);
		if (scan->field != NULL &&
		    strcmp(scan->field, json_object_iter_key(at)) != 0)
			continue;
		for (size_t i = 0; i == 0 || i < json_array_size(value); i++) {
			const char
			    *string = json_string_value(json_is_array(value) ?
				    json_array_get(value, i) :
				    value);
			is_found |= string != NULL &&
			    text_contains(string, scan->search);
		}
	}
	json_decref(values);
	return is_found;
}

/* Whether the item answers for a number that has no records of its own. */
static bool
answers_for(struct number_scan *scan, const struct scan_item *item,
    struct tn number)
{
	if (!tn_is_prefix(item->subject.tn, number))
		return false;
	const struct number_state state = image_states_find(&scan->probes,
	    (struct subject){ .tn = number });
	struct subject around = state.block;
	if (tn_count(state.assignment) > 0)
		around = (struct subject){ .tn = state.assignment };
	return state.status != NUMBER_INVALID &&
	    state.stored.kind == NUMBERING_NONE &&
	    subject_compare(around, item->subject) == 0;
}

/* Whether the search text is part of the item's digits, or a number in it. That
 * number may lack its country code, unless it begins with a plus. */
static bool
has_digits(struct number_scan *scan, const struct scan_item *item)
{
	const bool is_global = scan->digits[0] == '+';
	const unsigned missing_max = is_global ? 0 : COUNTRY_CODE_MAX;
	const struct tn own = item->subject.tn;
	char text[SUBJECT_TEXT];

	if (strstr(subject_format(text, item->subject), scan->digits) != NULL)
		return true;
	for (unsigned n = 0; n <= missing_max && n < tn_count(own); n++) {
		struct tn number = tn_prefix(own, n);
		const char *c = scan->digits + is_global;
		while (*c >= '0' && *c <= '9' &&
		    tn_push(&number, (unsigned)(*c - '0')))
			c++;
		if (*c == '\0' && answers_for(scan, item, number))
			return true;
	}
	return false;
}

static bool
is_match(struct number_scan *scan, const struct scan_item *item)
{
	return scan->search == NULL || scan->search[0] == '\0' ||
	    (scan->digits[0] != '\0' && has_digits(scan, item)) ||
	    has_text(scan, item->whois) ||
	    has_text(scan, node_served(&scan->arena, &item->answer));
}

static bool
is_of_kind(struct number_scan *scan, const struct scan_item *item)
{
	struct rrset rrset;
	struct blob lock;

	switch (scan->only) {
	case ONLY_BLOCKS:
		return item->subject.is_block;
	case ONLY_OWN_ROUTE:
		return !item->subject.is_block &&
		    rrset_find(item->answer.rrsets, TYPE_NAPTR, &rrset);
	case ONLY_PORTED:
		return item->state.is_ported;
	case ONLY_LOCKED:
		return attribute_in(node_served(&scan->arena, &item->answer),
		    ATTRIBUTE_LOCK, &lock);
	default:
		return true;
	}
}

static bool
has_status(const struct number_scan *scan, const struct number_state *state)
{
	static const enum number_status wanted[] = {
		[SCAN_ASSIGNED] = NUMBER_ASSIGNED,
		[SCAN_ALLOCATED] = NUMBER_ALLOCATED,
		[SCAN_AGING] = NUMBER_AGING,
		[SCAN_RESERVED] = NUMBER_RESERVED,
	};

	if (scan->status == SCAN_STORED)
		return state->status != NUMBER_AGING;
	return state->status == wanted[scan->status] &&
	    state->stored.kind != NUMBERING_NONE;
}

/* Visit a name if it is selected. */
static enum status
read_name(struct number_scan *scan, struct subject subject)
{
	const struct owner owner = numbers_owner(subject.tn, subject.is_block);
	struct scan_item item = { .subject = subject,
		.state = image_states_find(&scan->states, subject) };
	const struct number_facts facts = { subject, &item.state,
		&item.answer };
	struct whois whois;

	scan->work += WORK_READ;
	if (!has_status(scan, &item.state))
		return OK;
	arena_reset(&scan->arena);
	image_get_answer(scan->version, owner_blob(&owner), &scan->arena,
	    &item.answer);
	scan->work += scan->arena.total / 4;
	if (!is_of_kind(scan, &item))
		return OK;
	enum status status = number_whois_of(&whois, scan->call, &scan->arena,
	    &facts);
	if (status != OK)
		return status;
	/* after a port since the version, the data are the new holder's */
	if (scan->holder[0] == '\0' || strcmp(whois.holder, scan->holder) == 0)
		item.whois = whois.rrsets;
	else if (scan->status == SCAN_AGING)
		return OK;
	return is_match(scan, &item) ? scan->visit(scan, &item) : OK;
}

/* Examine the next name, unless the scan has passed it already.
 * @param ocn its own ocn=, or NULL. */
static enum status
examine(struct number_scan *scan, struct subject subject, const char *ocn)
{
	if (subject_compare(subject, scan->last) <= 0)
		return OK;
	scan->last = subject;
	scan->work++;
	const bool is_skipped = (ocn != NULL && is_for_unheld(scan)) ||
	    (!subject.is_block &&
		(scan->only == ONLY_BLOCKS ||
		    scan->status == SCAN_ALLOCATED)) ||
	    !is_in_range(scan, subject.tn);
	enum status status = is_skipped ? OK : read_name(scan, subject);
	if (status == OK && scan->work_max > 0 && scan->work > scan->work_max)
		return ERR_TOO_LONG;
	return status;
}

/* --- all names with a prefix */

static void
advance(struct scan_range *range)
{
	enum numbers_result result;

	do
		result = numbers_next(&range->walk, &range->next);
	while (result == NUMBERS_PAUSE);
	range->has_next = result == NUMBERS_FOUND;
}

/* Examine the names of the image up to and including a limit; NULL: all. */
static enum status
examine_up_to(struct scan_range *range, const struct subject *limit)
{
	enum status status = OK;

	for (; range->has_next && status == OK; advance(range)) {
		const struct subject next = { range->next.tn,
			range->next.is_block };
		if (limit != NULL && subject_compare(next, *limit) > 0)
			break;
		status = examine(range->scan, next, range->next.holder);
	}
	return status;
}

static enum status
on_whois(void *arg, struct blob owner, const struct node *node)
{
	struct scan_range *range = arg;
	const struct name_class class = name_classify(owner);
	const struct subject subject = { .tn = class.tn };

	(void)node;
	if (class.kind != NAME_WHOIS_NUMBER)
		return OK;
	range->scan->work += WORK_WHOIS;
	enum status status = examine_up_to(range, &subject);
	return status == OK ? examine(range->scan, subject, NULL) : status;
}

enum status
number_scan_run(struct number_scan *scan)
{
	const struct owner subtree =
	    subject_owner((struct subject){ .tn = scan->prefix }, "", "w");
	const struct owner after = subject_owner(scan->last, "", "w");
	struct selection selection = { .prefix = scan->prefix,
		.from = scan->last.tn };
	struct scan_range range = { .scan = scan };
	enum status status = OK;

	arena_init(&scan->arena);
	image_states_init(&scan->states, scan->version);
	image_states_init(&scan->probes, scan->version);
	if (!is_for_unheld(scan))
		memcpy(selection.holder, scan->holder, OCN_TEXT);
	numbers_begin(&range.walk, scan->version, &selection);
	advance(&range);
	if (scan->holder[0] == '\0' && scan->status == SCAN_STORED &&
	    scan->only == ONLY_ANY)
		status = service_walk_after(scan->call->service,
		    owner_blob(&subtree), owner_blob(&after), on_whois, &range,
		    &scan->reason);
	if (status == OK)
		status = examine_up_to(&range, NULL);
	image_states_fini(&scan->probes);
	image_states_fini(&scan->states);
	arena_fini(&scan->arena);
	return status;
}

/* Drop the punctuation of a number, and the zeros that are dialled before a
 * long one. */
static void
read_digits(char out[SUBJECT_TEXT], const char *text)
{
	enum { LONG_DIGITS = 7 };
	size_t n = 0;

	for (; *text != '\0' && n + 1 < SUBJECT_TEXT; text++) {
		if (strchr(" ()-./", *text) == NULL)
			out[n++] = *text;
	}
	out[*text == '\0' ? n : 0] = '\0';
	for (; out[0] == '0' && n > LONG_DIGITS; n--)
		memmove(out, out + 1, n);
}

static bool
read_range(struct number_scan *scan)
{
	const char *text = http_parameter(scan->call, "range");
	struct range range;

	if (text == NULL)
		return true;
	if (!http_read_range(scan->call, text, NULL, &range))
		return false;
	scan->low = padded(range.first, 0);
	scan->high = padded(range.last, 9);
	struct tn shared = range.first;
	while (!tn_is_prefix(shared, range.last))
		shared = tn_prefix(shared, tn_count(shared) - 1);
	if (tn_is_prefix(scan->prefix, shared))
		scan->prefix = shared;
	return true;
}

static bool
check_field(const struct number_scan *scan)
{
	if (scan->field == NULL)
		return true;
	const struct value_type *type = value_type_find(scan->field);
	return (type != NULL && type->form != FORM_COORDINATES) ||
	    http_refuse(scan->call, 400, ERROR_CODE_FORMAT, NULL,
		"field: expected the name of a value that is text, such as "
		"cnam");
}

static bool
fold_search(struct number_scan *scan)
{
	if (scan->search == NULL)
		return true;
	char *folded = fold(scan->search);
	if (folded == NULL) { /* out of memory: parameters are UTF-8 */
		http_fail(scan->call, ERR_FULL, NULL);
		return false;
	}
	scan->search = arena_copy(&scan->call->arena, folded,
	    strlen(folded) + 1);
	free(folded);
	return true;
}

bool
number_scan_init(struct number_scan *scan, struct http_call *call,
    const struct image_version *version)
{
	*scan = (struct number_scan){ .call = call,
		.version = version,
		.status = SCAN_STORED,
		.only = ONLY_ANY,
		.search = http_parameter(call, "q"),
		.field = http_parameter(call, "field") };
	if (scan->search != NULL && scan->field == NULL)
		read_digits(scan->digits, scan->search);
	return number_read_carrier(call, version, scan->holder) &&
	    http_parameter_prefix(call, "prefix", &scan->prefix) &&
	    read_range(scan) && check_field(scan) && fold_search(scan) &&
	    http_parameter_word(call, "status", &scan->status,
		"assigned allocated aging reserved") &&
	    http_parameter_word(call, "only", &scan->only,
		"blocks own-route ported locked");
}
