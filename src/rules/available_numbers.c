/*
 * Finds available numbers. It goes through the open pools at the prefix in
 * dialling order. Unless the caller gives the number length, digits= or the
 * neighboring numbers determine it for each pool.
 *
 * Within a pool, the search takes the lowest number that matches the pattern as
 * a candidate, and looks for a name that occupies it. It then continues after
 * all numbers that this name occupies.
 * A block of 10^k numbers is searched like a number that is k digits shorter.
 * Any thread may call this.
 */
#include "rules/available_numbers.h"

#include "base/check.h"
#include "dns/name.h"
#include "dns/rdata.h"
#include "dns/tn.h"
#include "model/pin.h"
#include "model/scope.h"
#include "rules/holder.h"
#include "rules/pool_rule.h"

#include <string.h>

enum { POOL_STEPS = 100 }; /* what it costs to enter a pool */

struct search {
	const struct view *view;
	struct arena *work;
	const struct available_numbers_query *query;
	struct available_numbers *out;
	const char *pattern;
	unsigned zeros;      /* a result stands for 10^zeros numbers */
	unsigned own_digits; /* of the holder's block around the prefix, or 0 */
	unsigned digits;     /* of the results in the current pool */
	size_t n_steps;
	size_t n_pools;     /* open ones so far */
	bool lacks_digits;  /* nothing tells the number length of a pool */
	unsigned block_min; /* a pool allows only blocks with a longer prefix */
	enum status status; /* the first error of the view */
};

/* --- candidates */

/* Whether the rest of a pattern matches any string of n digits. */
static bool
can_match(const char *pattern, unsigned n)
{
	unsigned n_fixed = 0;

	for (const char *c = pattern; *c != '\0'; c++)
		n_fixed += *c != '*';
	return n == n_fixed || (n > n_fixed && strchr(pattern, '*') != NULL);
}

/*
 * Run the pattern as a nondeterministic automaton for one digit.
 * @param states bit i is set if pattern + i may match what follows.
 * @return those that can still match n_left more digits.
 */
static uint32_t
pattern_step(const char *pattern, uint32_t states, unsigned digit,
    unsigned n_left)
{
	uint32_t next = 0;

	for (unsigned i = 0; pattern[i] != '\0'; i++) {
		if ((states >> i & 1) == 0)
			continue;
		unsigned to = i;
		if (pattern[i] == '*')
			states |= 1u << (i + 1);
		else if (pattern[i] == '?' || pattern[i] == (char)('0' + digit))
			to++;
		else
			continue;
		if (can_match(pattern + to, n_left))
			next |= 1u << to;
	}
	return next;
}

/*
 * Complete a number to the lowest one that matches the pattern and follows
 * `after`, or begins with it if `is_inclusive`.
 * @param tn in: the first digits, which lead to `states`.
 * @return false: there is none.
 */
static bool
complete(const struct search *search, struct tn *tn, uint32_t states,
    struct tn after, bool is_inclusive)
{
	const unsigned n = tn_count(*tn);
	const bool is_bound = tn_is_prefix(*tn, after);

	if (is_bound && !is_inclusive &&
	    (n == tn_count(after) || n == search->digits))
		return false;
	if (n == search->digits)
		return true;
	for (unsigned digit =
		 is_bound && n < tn_count(after) ? tn_digit(after, n) : 0;
	     digit <= 9; digit++) {
		const uint32_t next = pattern_step(search->pattern, states,
		    digit, search->digits - n - 1);
		struct tn longer = *tn;
		if (next != 0 && tn_push(&longer, digit) &&
		    complete(search, &longer, next, after, is_inclusive)) {
			*tn = longer;
			return true;
		}
	}
	return false;
}

/* --- names that occupy numbers */

/* The records of a name. They are valid until the next call. */
static struct blob
records_at(struct search *search, struct owner owner)
{
	struct node node = { 0 };

	arena_reset(search->work);
	if (search->status == OK)
		search->status = search->view->get(search->view->arg,
		    owner_blob(&owner), search->work, &node);
	return search->status == OK ? node.rrsets : (struct blob){ .len = 0 };
}

static struct owner
name_of(struct tn tn, bool is_block)
{
	struct owner owner;

	owner.len = (uint8_t)e164_name_write(owner.bytes, tn);
	if (is_block && owner_push(&owner, "*", 1) != OK)
		never("the name of a number is short");
	return owner;
}

static bool
is_own(const struct search *search, struct blob records)
{
	struct blob ocn;

	return search->query->holder != NULL &&
	    attribute_in(records, ATTRIBUTE_OCN, &ocn) &&
	    blob_is(ocn, search->query->holder);
}

/* Whether all longer numbers with a prefix are unavailable, because it or its
 * block has a holder, or is aging, reserved or delegated. */
static bool
is_closed(struct search *search, struct tn prefix)
{
	struct blob records = records_at(search, name_of(prefix, false));

	if (holder_is_explicit_in(records) || rrsets_have_cut(records))
		return true;
	records = records_at(search, name_of(prefix, true));
	return holder_is_explicit_in(records) &&
	    !(search->own_digits > 0 && is_own(search, records));
}

/* Whether there are names at or below a candidate. Blocks without a holder,
 * such as those with only a location, do not count. */
static bool
has_names(struct search *search, struct tn tn)
{
	const struct view *view = search->view;
	const struct owner name = name_of(tn, false);
	struct owner at = { .len = 0 };

	if (records_at(search, name).len > 0)
		return true;
	for (; view->next_below(view->arg, owner_blob(&name), owner_blob(&at),
		 &at);
	     search->n_steps++) {
		if (name_classify(owner_blob(&at)).kind != NAME_BLOCK ||
		    holder_is_explicit_in(records_at(search, at)))
			return true;
	}
	if (search->own_digits == 0)
		return false;
	const struct owner own = name_of(tn, search->zeros > 0);
	pin_owner(&at, owner_blob(&own));
	if (records_at(search, at).len > 0)
		return true;
	owner_set(&at, whois_subtree);
	memcpy(at.bytes + at.len, own.bytes, own.len);
	at.len = (uint8_t)(at.len + own.len);
	search->n_steps += 10; /* the store is slower than the zone */
	return records_at(search, at).len > 0;
}

/*
 * Find the prefix of a candidate whose numbers are all occupied.
 * @param n_open so many of its first digits are known to be open.
 * @return its length; 0: the candidate is available.
 */
static unsigned
occupied_digits(struct search *search, struct tn tn, unsigned n_open)
{
	const struct view *view = search->view;
	const unsigned digits = search->digits;

	for (unsigned n = n_open + 1; n < digits; n++) {
		if (is_closed(search, tn_prefix(tn, n)))
			return n;
	}
	if (!has_names(search, tn))
		return 0;
	return digits > 3 && n_open < digits - 3 && view->is_full != NULL &&
		view->is_full(view->arg, tn_prefix(tn, digits - 3)) ?
	    digits - 3 :
	    digits;
}

/* Note where the search stops, if it has enough results or has run too long.
 * @return whether it stops. */
static bool
stop_at(struct search *search, struct tn last)
{
	const struct available_numbers_query *query = search->query;

	if (search->out->n == query->count ||
	    (query->steps_max > 0 && search->n_steps >= query->steps_max))
		search->out->last = last;
	return search->status != OK || tn_count(search->out->last) > 0;
}

/* Collect the available numbers below a prefix. */
static void
search_below(struct search *search, struct tn prefix)
{
	const struct tn after = search->query->after;
	const bool resumes = tn_count(after) > 0 &&
	    (tn_is_prefix(prefix, after) || tn_is_prefix(after, prefix));
	struct tn last = resumes ? after : prefix;
	struct tn previous = tn_prefix(prefix, search->own_digits);

	for (bool is_first = !resumes;; is_first = false) {
		struct tn tn = { 0 };
		if (!complete(search, &tn, 1, last, is_first) ||
		    !tn_is_prefix(prefix, tn))
			return;
		unsigned n_open = tn_count(previous);
		while (!tn_is_prefix(tn_prefix(previous, n_open), tn))
			n_open--;
		const unsigned n = occupied_digits(search, tn, n_open);
		if (n == 0)
			search->out->numbers[search->out->n++] = tn;
		last = previous = n == 0 ? tn : tn_prefix(tn, n);
		search->n_steps++;
		if (stop_at(search, last))
			return;
	}
}

/* --- pools */

/* The most common length of numbers below the prefix, in digits; 0 if there are
 * none. Looks at the first AVAILABLE_SAMPLE_NAMES names only. If two lengths
 * are equally common, returns the longer. */
static unsigned
usual_digits(const struct view *view, struct tn prefix)
{
	size_t counts[TN_DIGITS_MAX + 1] = { 0 };
	const struct owner subtree = name_of(prefix, false);
	struct owner at = { .len = 0 };
	unsigned found = 0;

	for (unsigned i = 0; i < AVAILABLE_SAMPLE_NAMES &&
	     view->next_below(view->arg, owner_blob(&subtree), owner_blob(&at),
		 &at);
	     i++) {
		struct name_class class = name_classify(owner_blob(&at));
		if (class.kind == NAME_NUMBER)
			counts[tn_count(class.tn)]++;
	}
	for (unsigned n = 1; n <= TN_DIGITS_MAX; n++) {
		if (counts[n] > 0 && counts[n] >= counts[found])
			found = n;
	}
	return found;
}

/* The number of leading digits that suffice to identify the country. Country
 * codes have one to three digits; only 1 and 7 have a single digit. */
static unsigned
country_digits(struct tn prefix)
{
	require(tn_count(prefix) > 0);
	unsigned first = tn_digit(prefix, 0);
	return first == 1 || first == 7 ? 1 : 3;
}

/* The usual length of a pool's numbers, in digits. If the pool is empty, the
 * length of the nearest numbers of the same country. 0: unknown. */
static unsigned
digits_of_pool(const struct view *view, struct tn pool)
{
	unsigned min = country_digits(pool);
	unsigned digits = usual_digits(view, pool);

	for (unsigned n = tn_count(pool); digits == 0 && n > min; n--) {
		digits = usual_digits(view, tn_prefix(pool, n - 1));
		if (digits < tn_count(pool))
			digits = 0;
	}
	return digits;
}

/* Find digits= or block= of the innermost pool that has it. max 0: none has. */
static struct digits_range
declared(struct search *search, struct tn pool, enum attribute_id id)
{
	struct digits_range range = { 0, 0 };
	struct blob value;

	for (unsigned n = tn_count(pool); n > 0 && range.max == 0; n--) {
		if (attribute_in(records_at(search,
				     pool_owner(tn_prefix(pool, n))),
			id, &value))
			(void)(id == ATTRIBUTE_DIGITS ?
				pool_digits_read :
				digits_range_read)(&range, value);
	}
	return range;
}

/* Search an open pool, a part of one, or a part of the holder's block. */
static void
search_pool(struct search *search, struct tn pool)
{
	const struct digits_range range = declared(search, pool,
	    ATTRIBUTE_DIGITS);
	unsigned digits = search->query->digits;

	search->n_pools++;
	search->n_steps += POOL_STEPS;
	if (digits == 0 && range.min != range.max)
		digits = usual_digits(search->view, pool);
	if (digits == 0)
		digits = range.max;
	if (digits == 0)
		digits = digits_of_pool(search->view, pool);
	search->lacks_digits |= digits == 0;
	if (digits < tn_count(pool) + search->zeros)
		return;
	search->digits = digits - search->zeros;
	if (search->zeros > 0 && search->own_digits == 0) {
		unsigned min = declared(search, pool, ATTRIBUTE_BLOCK).min;
		min = min != 0 ? min : BLOCK_DIGITS_DEFAULT;
		if (search->digits < min) {
			search->block_min = min;
			return;
		}
	}
	search_below(search, pool);
}

static bool
is_open_pool(struct search *search, struct tn prefix)
{
	struct blob value;

	return attribute_in(records_at(search, pool_owner(prefix)),
		   ATTRIBUTE_POOL, &value) &&
	    pool_is_open(value);
}

/* The outermost open pool at or around a prefix; empty if there is none. */
static struct tn
pool_around(struct search *search, struct tn prefix)
{
	for (unsigned n = 1; n <= tn_count(prefix); n++) {
		if (is_open_pool(search, tn_prefix(prefix, n)))
			return tn_prefix(prefix, n);
	}
	return (struct tn){ 0 };
}

/*
 * Find the next pool in dialling order, open or not. The view sorts pools by
 * the length of their prefix first, so this takes a look-up for each length.
 * @param fill '/' to include the pools inside `after`, '9' to skip them.
 * @return empty if there is none.
 */
static struct tn
next_pool(const struct view *view, struct tn after, char fill)
{
	struct tn first = { 0 };
	char label[TN_DIGITS_MAX + 1];
	const size_t len = tn_digits(label, after);

	memset(label + len, fill, TN_DIGITS_MAX - len);
	for (unsigned n = 1; n <= TN_DIGITS_MAX; n++) {
		struct name_class class = { .kind = NAME_OTHER };
		struct owner at;
		owner_set(&at, pool_subtree);
		if (owner_push(&at, label, n) != OK)
			never("the name of a pool is short");
		while (class.kind != NAME_POOL &&
		    view->next_below(view->arg, pool_subtree, owner_blob(&at),
			&at))
			class = name_classify(owner_blob(&at));
		if (class.kind == NAME_POOL && tn_count(class.tn) == n &&
		    (tn_count(first) == 0 || tn_compare(class.tn, first) < 0))
			first = class.tn;
	}
	return first;
}

/* Search the open pools that begin with the prefix. */
static void
search_pools(struct search *search)
{
	const struct available_numbers_query *query = search->query;
	struct tn pool = pool_around(search, query->after);

	if (tn_count(query->after) == 0)
		pool = next_pool(search->view, query->prefix, '/');
	else if (tn_count(pool) == 0 || tn_compare(pool, query->after) == 0)
		pool = next_pool(search->view, query->after, '9');
	while (tn_count(pool) > 0 && tn_is_prefix(query->prefix, pool)) {
		const bool is_open = is_open_pool(search, pool);
		if (is_open)
			search_pool(search, pool);
		if (is_open &&
		    (tn_count(search->out->last) > 0 || stop_at(search, pool)))
			return;
		pool = next_pool(search->view, pool, is_open ? '9' : '/');
	}
}

/* --- search */

/* The length of the block that gives the prefix to the holder, or 0. */
static unsigned
own_block_digits(struct search *search, struct tn prefix)
{
	for (unsigned n = tn_count(prefix);
	     n > 0 && search->query->holder != NULL; n--) {
		const struct blob records = records_at(search,
		    name_of(tn_prefix(prefix, n), true));
		if (holder_is_explicit_in(records))
			return is_own(search, records) ? n : 0;
	}
	return 0;
}

static enum status
check_query(const struct search *search, struct reason *reason)
{
	static const unsigned sizes[] = { 1, 10, 100, 1000, 10000 };
	const struct available_numbers_query *query = search->query;
	const unsigned len = tn_count(query->prefix);
	const size_t n_valid = strspn(search->pattern, "0123456789?*");

	if (query->digits > TN_DIGITS_MAX ||
	    (query->digits > 0 && query->digits < len))
		reason_set(reason,
		    "numbers that begin with these %u digits "
		    "have %u to 15, not %u",
		    len, len, query->digits);
	else if (query->count == 0 || query->count > AVAILABLE_NUMBERS_MAX)
		reason_set(reason, "1 to %d numbers can be found at a time",
		    AVAILABLE_NUMBERS_MAX);
	else if (query->size > 0 &&
	    (search->zeros > 4 || query->size != sizes[search->zeros]))
		reason_set(reason, "the size is 1, 10, 100, 1000 or 10000");
	else if (n_valid == 0 || n_valid > AVAILABLE_PATTERN_MAX ||
	    search->pattern[n_valid] != '\0')
		reason_set(reason,
		    "a pattern has 1 to %d digits, '?' and '*', such as *7777",
		    AVAILABLE_PATTERN_MAX);
	else if (len == 0 ||
	    (tn_count(query->after) > 0 &&
		!tn_is_prefix(query->prefix, query->after) &&
		!tn_is_prefix(query->after, query->prefix)))
		reason_set(reason, "the cursor does not belong to the prefix");
	else
		return OK;
	return ERR_BAD_VALUE;
}

/* Explain why nothing was found. */
static void
explain_none(struct search *search, struct reason *reason)
{
	const struct tn tn = search->query->prefix;
	const char *what = search->zeros > 0 ? "block" : "number";
	char prefix[TN_TEXT_MAX];
	unsigned n = search->own_digits + 1;

	(void)tn_format(prefix, tn);
	while (n <= tn_count(tn) && !is_closed(search, tn_prefix(tn, n)))
		n++;
	if (search->n_pools == 0 && tn_count(search->query->after) == 0)
		reason_set(reason, "no pool is open at %s, around or below it",
		    prefix);
	else if (n <= tn_count(tn))
		reason_set(reason,
		    "%s is unavailable: it or an enclosing block is held, "
		    "aging, reserved or delegated",
		    prefix);
	else if (search->lacks_digits)
		reason_set(reason,
		    "no number at or near %s shows yet how many "
		    "digits they have there: say it, for example --digits 11",
		    prefix);
	else if (search->block_min > 0)
		reason_set(reason,
		    "a carrier's block begins with at least %u digits at %s: "
		    "ask for a smaller size",
		    search->block_min, prefix);
	else
		reason_set(reason, "no %s%s is available in %s at %s",
		    search->query->pattern != NULL ? "such " : "", what,
		    search->own_digits > 0 ? "the block" : "the open pools",
		    prefix);
}

enum status
available_numbers_find(struct available_numbers *out, struct arena *arena,
    struct arena *work, const struct view *view,
    const struct available_numbers_query *query, struct reason *reason)
{
	struct search search = { .view = view,
		.work = work,
		.query = query,
		.out = out,
		.pattern = query->pattern != NULL ? query->pattern : "*" };

	*out = (struct available_numbers){ .n = 0 };
	for (unsigned size = query->size; size >= 10; size /= 10)
		search.zeros++;
	enum status status = check_query(&search, reason);
	if (status != OK)
		return status;
	out->numbers = arena_alloc(arena,
	    query->count * sizeof out->numbers[0]);
	search.own_digits = own_block_digits(&search, query->prefix);
	if (search.own_digits > 0 ||
	    tn_count(pool_around(&search, query->prefix)) > 0)
		search_pool(&search, query->prefix);
	else
		search_pools(&search);
	if (out->n > 0 || tn_count(out->last) > 0)
		return search.status;
	explain_none(&search, reason);
	return search.status != OK ? search.status : ERR_NOT_FOUND;
}
