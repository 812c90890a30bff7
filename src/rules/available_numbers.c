/*
 * Finds available numbers, in three steps:
 *
 *   1. pools_of finds the open pools at the prefix.
 *   2. Unless the caller gives the number length, digits= or the neighboring
 *      numbers determine it for each pool.
 *   3. search_below walks the names below the pool and collects the gaps.
 *
 * Step 3 treats a number of d digits as an integer below 10^d, its value. Each
 * name occupies a range of values: one for a number, and the whole prefix for a
 * block with a holder. The walk is in dialing order, with '*' before the
 * digits, so the occupied ranges ascend and the gaps between them are
 * available. Any thread may call this.
 */
#include "rules/available_numbers.h"

#include "base/check.h"
#include "dns/name.h"
#include "dns/rdata.h"
#include "dns/tn.h"
#include "model/scope.h"
#include "rules/holder.h"

#include <string.h>

struct search {
	const struct view *view;
	struct arena *work;
	struct available_numbers *out;
	size_t count;           /* numbers wanted */
	unsigned digits;        /* of the numbers in the current pool */
	unsigned prefix_digits; /* that all of them have in common */
	uint64_t next;          /* the lowest value that may be available */
};

/* The range of values that a name occupies. */
struct occupied {
	uint64_t low;
	uint64_t high;
	size_t subtree_len; /* owner bytes; skip all names below these */
};

/* --- values */

/* The lowest value that begins with the number's digits. */
static uint64_t
value_low(struct tn tn, unsigned digits)
{
	uint64_t value = 0;

	require(digits <= TN_DIGITS_MAX); /* or the value overflows */
	for (unsigned i = 0; i < digits; i++)
		value = value * 10 + (i < tn_count(tn) ? tn_digit(tn, i) : 0);
	return value;
}

static uint64_t
value_high(struct tn tn, unsigned digits)
{
	uint64_t span = 1;

	for (unsigned i = tn_count(tn); i < digits; i++)
		span *= 10;
	return value_low(tn, digits) + span - 1;
}

static struct tn
value_number(uint64_t value, unsigned digits)
{
	struct tn tn = { 0 };
	uint64_t unit = 1;

	for (unsigned i = 1; i < digits; i++)
		unit *= 10;
	for (unsigned i = 0; i < digits; i++, unit /= 10) {
		bool is_pushed = tn_push(&tn, (unsigned)(value / unit % 10));
		ensure(is_pushed);
	}
	return tn;
}

/* Add the numbers from search->next to `value` - 1 to the result. */
static void
find_up_to(struct search *search, uint64_t value)
{
	struct available_numbers *out = search->out;

	while (search->next < value && out->n < search->count)
		out->numbers[out->n++] = value_number(search->next++,
		    search->digits);
}

/* --- names that occupy numbers */

/* Read a name. The result is valid until the next call. */
static enum status
look_at(struct node *out, struct search *search, struct blob owner)
{
	*out = (struct node){ 0 };
	arena_reset(search->work);
	return search->view->get(search->view->arg, owner, search->work, out);
}

/* Whether all numbers below a number or block are unavailable, because it has a
 * holder or is delegated. */
static enum status
is_closed_at(bool *out, struct search *search, struct blob owner)
{
	enum name_kind kind = name_classify(owner).kind;
	struct node node;
	*out = false;
	if (kind != NAME_BLOCK && kind != NAME_NUMBER)
		return OK;
	enum status status = look_at(&node, search, owner);
	if (status != OK)
		return status;
	*out = holder_is_explicit_in(node.rrsets) ||
	    (kind == NAME_NUMBER && rrsets_have_cut(node.rrsets));
	return OK;
}

static enum status
is_open_pool(bool *out, struct search *search, struct blob owner)
{
	struct node node;
	struct blob value;

	enum status status = look_at(&node, search, owner);
	*out = status == OK &&
	    attribute_in(node.rrsets, ATTRIBUTE_POOL, &value) &&
	    pool_is_open(value);
	return status;
}

/*
 * Find the values that an explicit name occupies. A number longer than
 * search->digits occupies the value of its leading digits.
 * @param out false: none.
 */
static enum status
occupied_by(bool *out, struct occupied *occupied, struct search *search,
    struct blob owner)
{
	struct tn tn;
	size_t used = e164_name_read(&tn, owner.data, owner.len);
	enum status status = OK;

	*out = tn_count(tn) >= search->digits;
	if (*out)
		tn = tn_prefix(tn, search->digits);
	else
		status = is_closed_at(out, search, owner);
	/* a full thousand counts as one name */
	const struct view *view = search->view;
	if (tn_count(tn) == search->digits &&
	    search->digits >= search->prefix_digits + 3 &&
	    value_low(tn, search->digits) % 1000 == 0 &&
	    view->is_full != NULL &&
	    view->is_full(view->arg, tn_prefix(tn, search->digits - 3)))
		tn = tn_prefix(tn, search->digits - 3);
	occupied->low = value_low(tn, search->digits);
	occupied->high = value_high(tn, search->digits);
	ensure(occupied->low <= occupied->high);
	occupied->subtree_len = *out ? 2 * (size_t)tn_count(tn) : used;
	return status;
}

/* --- pools */

static struct owner
number_owner(struct tn tn)
{
	struct owner owner;

	owner.len = (uint8_t)e164_name_write(owner.bytes, tn);
	return owner;
}

/* Whether a number or block with a holder, or a delegation, is at or above the
 * prefix. */
static enum status
is_closed_above(bool *out, struct search *search, struct tn prefix)
{
	enum status status = OK;

	*out = false;
	for (unsigned n = 1; n <= tn_count(prefix) && status == OK && !*out;
	     n++) {
		struct owner owner = number_owner(tn_prefix(prefix, n));
		status = is_closed_at(out, search, owner_blob(&owner));
		if (status != OK || *out || n >= search->digits)
			continue;
		enum status pushed = owner_push(&owner, "*", 1);
		ensure(pushed == OK);
		status = is_closed_at(out, search, owner_blob(&owner));
	}
	return status;
}

/* Collect available numbers below a prefix until there are enough. */
static enum status
search_below(struct search *search, struct tn prefix)
{
	const struct view *view = search->view;
	const struct owner subtree = number_owner(prefix);
	struct owner at = { .len = 0 };
	struct node node = { 0 };
	bool is_closed = false;

	require(tn_count(prefix) > 0 && tn_count(prefix) <= search->digits);
	enum status status = is_closed_above(&is_closed, search, prefix);
	/* the walk does not visit the prefix itself, which may be a number */
	if (status == OK && !is_closed && tn_count(prefix) == search->digits)
		status = look_at(&node, search, owner_blob(&subtree));
	if (status != OK || is_closed || node.rrsets.len > 0)
		return status;
	search->prefix_digits = tn_count(prefix);
	search->next = value_low(prefix, search->digits);
	while (search->out->n < search->count &&
	    view->next_below(view->arg, owner_blob(&subtree), owner_blob(&at),
		&at)) {
		struct occupied occupied;
		bool is_occupied = false;
		status = occupied_by(&is_occupied, &occupied, search,
		    owner_blob(&at));
		if (status != OK)
			return status;
		if (!is_occupied)
			continue;
		find_up_to(search, occupied.low);
		if (search->next <= occupied.high)
			search->next = occupied.high + 1;
		owner_subtree_end(&at, occupied.subtree_len);
	}
	find_up_to(search, value_high(prefix, search->digits) + 1);
	return OK;
}

/* The most common length of numbers below the prefix, in digits; 0 if there are
 * none. Looks at the first AVAILABLE_SAMPLE_NAMES names only. If two lengths
 * are equally common, returns the longer. */
static unsigned
usual_digits(const struct view *view, struct tn prefix)
{
	size_t counts[TN_DIGITS_MAX + 1] = { 0 };
	const struct owner subtree = number_owner(prefix);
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

/* Find the digits= that applies to a pool; out->max is 0 if there is none. */
static enum status
declared_digits(struct digits_range *out, struct search *search, struct tn pool)
{
	*out = (struct digits_range){ 0, 0 };
	for (unsigned n = tn_count(pool); n > 0 && out->max == 0; n--) {
		struct owner owner = pool_owner(tn_prefix(pool, n));
		struct node node;
		struct blob value;
		enum status status = look_at(&node, search, owner_blob(&owner));
		if (status != OK)
			return status;
		if (attribute_in(node.rrsets, ATTRIBUTE_DIGITS, &value))
			(void)pool_digits_read(out, value);
	}
	return OK;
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

static enum status
pool_above(bool *out, struct search *search, struct tn prefix)
{
	enum status status = OK;

	*out = false;
	for (unsigned n = 1; n <= tn_count(prefix) && status == OK && !*out;
	     n++) {
		struct owner owner = pool_owner(tn_prefix(prefix, n));
		status = is_open_pool(out, search, owner_blob(&owner));
	}
	return status;
}

/* Find the pools to search: the prefix itself if it is in an open pool, else
 * the open pools that begin with it. */
static enum status
pools_of(struct tn *pools, size_t *n, struct search *search, struct tn prefix)
{
	const struct view *view = search->view;
	struct owner subtree = { .len = 0 };
	struct owner at = { .len = 0 };
	bool is_inside = false;

	*n = 0;
	enum status status = pool_above(&is_inside, search, prefix);
	if (status != OK || is_inside) {
		pools[0] = prefix;
		*n = is_inside;
		return status;
	}
	status = owner_push(&subtree, "_pool", 5);
	ensure(status == OK);
	while (view->next_below(view->arg, owner_blob(&subtree),
	    owner_blob(&at), &at)) {
		struct name_class class = name_classify(owner_blob(&at));
		bool is_open = false;
		if (class.kind != NAME_POOL || !tn_is_prefix(prefix, class.tn))
			continue;
		status = is_open_pool(&is_open, search, owner_blob(&at));
		if (status != OK)
			return status;
		if (!is_open)
			continue;
		search->out->is_cut = *n == AVAILABLE_POOLS_MAX;
		if (search->out->is_cut)
			return OK;
		pools[(*n)++] = class.tn;
	}
	return OK;
}

/* Sort pools into dialling order (owner order has short labels first), and drop
 * those that are inside another. */
static size_t
pools_sort(struct tn *pools, size_t n)
{
	size_t kept = 0;

	for (size_t i = 1; i < n; i++) {
		struct tn pool = pools[i];
		size_t j = i;
		for (; j > 0 && tn_compare(pools[j - 1], pool) > 0; j--)
			pools[j] = pools[j - 1];
		pools[j] = pool;
	}
	for (size_t i = 0; i < n; i++) {
		if (kept == 0 || !tn_is_prefix(pools[kept - 1], pools[i]))
			pools[kept++] = pools[i];
	}
	return kept;
}

/* --- search */

static enum status
check_query(const struct available_numbers_query *query, struct reason *reason)
{
	if (query->digits > TN_DIGITS_MAX ||
	    (query->digits > 0 && query->digits < tn_count(query->prefix))) {
		reason_set(reason,
		    "numbers that begin with these %u digits "
		    "have %u to 15, not %u",
		    tn_count(query->prefix), tn_count(query->prefix),
		    query->digits);
		return ERR_BAD_VALUE;
	}
	if (query->count == 0 || query->count > AVAILABLE_NUMBERS_MAX) {
		reason_set(reason, "1 to %d numbers can be found at a time",
		    AVAILABLE_NUMBERS_MAX);
		return ERR_BAD_VALUE;
	}
	return OK;
}

/* Explain why nothing was found. */
static enum status
explain_none(struct search *search, const struct available_numbers_query *query,
    size_t n_pools, size_t n_unknown, struct reason *reason)
{
	char prefix[TN_TEXT_MAX];
	bool is_closed = false;

	require(search->out->n == 0);
	(void)tn_format(prefix, query->prefix);
	search->digits = TN_DIGITS_MAX;
	enum status status = is_closed_above(&is_closed, search, query->prefix);
	if (status != OK)
		return status;
	if (n_pools == 0)
		reason_set(reason, "no pool is open at %s, around or below it",
		    prefix);
	else if (is_closed)
		reason_set(reason,
		    "%s is unavailable: it or an enclosing block is held, "
		    "aging or delegated",
		    prefix);
	else if (n_unknown > 0)
		reason_set(reason,
		    "no number at or near %s shows yet how many "
		    "digits they have there: say it, for example --digits 11",
		    prefix);
	else if (search->out->is_cut)
		reason_set(reason,
		    "no number is available in %d open pools at %s, and there "
		    "are more: ask for a longer prefix",
		    AVAILABLE_POOLS_MAX, prefix);
	else
		reason_set(reason,
		    "no number is available in the open pools at %s", prefix);
	return ERR_NOT_FOUND;
}

enum status
available_numbers_find(struct available_numbers *out, struct arena *arena,
    struct arena *work, const struct view *view,
    const struct available_numbers_query *query, struct reason *reason)
{
	struct search search = {
		.view = view, .work = work, .out = out, .count = query->count
	};
	size_t n_pools = 0;
	size_t n_unknown = 0;

	*out = (struct available_numbers){ .n = 0 };
	enum status status = check_query(query, reason);
	if (status != OK)
		return status;
	out->numbers = arena_alloc(arena,
	    query->count * sizeof out->numbers[0]);
	struct tn *pools = arena_alloc(arena,
	    AVAILABLE_POOLS_MAX * sizeof pools[0]);
	status = pools_of(pools, &n_pools, &search, query->prefix);
	n_pools = pools_sort(pools, n_pools);
	out->pools = pools;
	out->n_pools = n_pools;
	for (size_t i = 0; i < n_pools && status == OK && out->n < query->count;
	     i++) {
		struct digits_range declared;
		status = declared_digits(&declared, &search, pools[i]);
		if (status != OK)
			break;
		search.digits = query->digits;
		if (search.digits == 0 && declared.min != declared.max)
			search.digits = usual_digits(view, pools[i]);
		if (search.digits == 0)
			search.digits = declared.max;
		if (search.digits == 0)
			search.digits = digits_of_pool(view, pools[i]);
		if (n_pools == 1 && declared.min != search.digits)
			out->sampled_digits = search.digits;
		n_unknown += search.digits == 0;
		if (search.digits >= tn_count(pools[i]))
			status = search_below(&search, pools[i]);
	}
	ensure(out->n <= query->count);
	if (status != OK || out->n > 0)
		return status;
	return explain_none(&search, query, n_pools, n_unknown, reason);
}
