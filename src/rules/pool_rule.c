/*
 * Finds the pools that enclose a number or block, and enforces their
 * attributes. The engine thread calls this.
 */
#include "rules/pool_rule.h"

#include "base/check.h"
#include "model/scope.h"
#include "rules/holder.h"

/* --- number lengths */

/*
 * Find the prefix lengths of all pools: bit n stands for n digits. The view
 * sorts shorter labels first, so one look-up finds the first pool of n or more
 * digits and skips the other pools of that length.
 */
static uint32_t
prefixes_in(const struct view *view)
{
	uint32_t prefixes = 0;
	struct owner at;

	for (unsigned n = 1; n <= TN_DIGITS_MAX; n++) {
		/* '/' sorts before all digits */
		static const char before[] = "///////////////";
		owner_set(&at, pool_subtree);
		if (owner_push(&at, before, n) != OK ||
		    !view->next_below(view->arg, pool_subtree, owner_blob(&at),
			&at))
			break;
		n = at.bytes[pool_subtree.len];
		if (n <= TN_DIGITS_MAX)
			prefixes |= (uint32_t)1 << n;
	}
	return prefixes;
}

void
pool_lookup_begin(struct write_set *write_set, const struct request *request)
{
	write_set->pool_prefix_mask = prefixes_in(write_set->view);
	for (size_t i = 0; i < request->n_changes; i++) {
		struct blob owner = request->changes[i].owner;
		if (owner_is_at_or_below(owner, pool_subtree))
			write_set->pool_prefix_mask |= 1u
			    << tn_count(name_classify(owner).tn);
	}
}

enum status
pool_lookup_name(struct write_set_name **out, struct write_set *write_set,
    struct tn prefix)
{
	struct write_set_pool *last = &write_set->pools[tn_count(prefix)];
	enum status status = OK;

	if (last->name == NULL || last->prefix.packed != prefix.packed) {
		const struct owner owner = pool_owner(prefix);
		*last = (struct write_set_pool){ .prefix = prefix };
		status = write_set_get(&last->name, write_set,
		    owner_blob(&owner));
	}
	*out = last->name;
	return status;
}

/* Read digits= of the pool whose prefix is the first n digits of tn.
 * @param out is not changed if there is no such pool or attribute. */
static enum status
read_pool(struct digits_range *out, struct write_set *write_set, struct tn tn,
    unsigned n)
{
	struct write_set_pool *last = &write_set->pools[n];
	struct write_set_name *pool;
	struct blob value;

	enum status status = pool_lookup_name(&pool, write_set,
	    tn_prefix(tn, n));
	if (status != OK)
		return status;
	if (!blob_equal(last->rrsets, pool->now.rrsets)) {
		last->rrsets = pool->now.rrsets;
		if (!attribute_in(last->rrsets, ATTRIBUTE_DIGITS, &value) ||
		    !pool_digits_read(&last->digits, value))
			last->digits.max = 0;
	}
	if (last->digits.max != 0)
		*out = last->digits;
	return OK;
}

enum status
pool_lookup_digits(struct digits_range *out, struct write_set *write_set,
    struct tn prefix)
{
	enum status status = OK;

	*out = (struct digits_range){ 0 };
	for (unsigned n = tn_count(prefix);
	     n > 0 && out->max == 0 && status == OK; n--) {
		if ((write_set->pool_prefix_mask >> n & 1) != 0)
			status = read_pool(out, write_set, prefix, n);
	}
	return status;
}

enum status
pool_lookup_number_prefixes(uint32_t *out, struct write_set *write_set,
    struct tn tn)
{
	struct digits_range digits = { 0 };
	enum status status = OK;

	*out = 0;
	if (write_set->pool_prefix_mask == 0)
		return OK;
	for (unsigned n = 1; n <= tn_count(tn) && status == OK; n++) {
		if ((write_set->pool_prefix_mask >> n & 1) != 0)
			status = read_pool(&digits, write_set, tn, n);
		if (digits.max != 0 && n >= digits.min)
			*out |= 1u << n;
	}
	return status;
}

struct pool {
	bool is_open;
	struct digits_range block; /* min: digits of a block's prefix */
	unsigned aging_days;
};

/* Find digits= of the innermost pool that has it, as the request leaves the
 * pools. @param out max is 0 if there is none. */
static enum status
find_digits(struct digits_range *out, struct validation *validation,
    struct tn tn)
{
	*out = (struct digits_range){ 0 };
	for (unsigned n = tn_count(tn); n > 0; n--) {
		struct write_set_name *pool;
		struct blob value;
		if ((validation->write_set.pool_prefix_mask >> n & 1) == 0)
			continue;
		enum status status = pool_lookup_name(&pool,
		    &validation->write_set, tn_prefix(tn, n));
		if (status != OK ||
		    (attribute_now(pool, ATTRIBUTE_DIGITS, &value) &&
			pool_digits_read(out, value)))
			return status;
	}
	return OK;
}

/* Collect the other attributes of the pools that enclose a number or block. */
static enum status
pool_find(struct pool *out, struct validation *validation, struct tn tn)
{
	bool has_block = false;
	bool has_aging = false;

	*out = (struct pool){ .block = { BLOCK_DIGITS_DEFAULT, 0 },
		.aging_days = AGING_DAYS_DEFAULT };
	for (unsigned n = tn_count(tn); n > 0; n--) {
		if ((validation->write_set.pool_prefix_mask >> n & 1) == 0)
			continue;
		struct write_set_name *pool;
		struct blob value;
		enum status status = pool_lookup_name(&pool,
		    &validation->write_set, tn_prefix(tn, n));
		if (status != OK)
			return status;
		if (!write_set_has_explicit(pool))
			continue;
		if (attribute_now(pool, ATTRIBUTE_POOL, &value))
			out->is_open = out->is_open || pool_is_open(value);
		if (!has_block && attribute_now(pool, ATTRIBUTE_BLOCK, &value))
			has_block = digits_range_read(&out->block, value);
		if (!has_aging && attribute_now(pool, ATTRIBUTE_AGING, &value))
			has_aging = aging_days_read(&out->aging_days, value);
	}
	return OK;
}

enum status
pool_rule_allocate(struct validation *validation, struct write_set_name *name)
{
	const struct name_class *class = write_set_class(name);
	unsigned count = tn_count(class->tn);
	bool is_block = class->kind == NAME_BLOCK;
	struct digits_range digits;
	struct pool pool;

	require(is_block || class->kind == NAME_NUMBER);
	enum status status = pool_find(&pool, validation, class->tn);
	if (status == OK)
		status = find_digits(&digits, validation, class->tn);
	if (status != OK)
		return status;
	if (!pool.is_open)
		return validation_refuse_name(validation, name->change,
		    ERROR_CODE_NO_POOL, name->owner, "in no open pool");
	unsigned min = pool.block.min;
	/* a long block= restricts blocks; with 16 there are none */
	if (!is_block && min > BLOCK_DIGITS_DEFAULT)
		min = BLOCK_DIGITS_DEFAULT;
	if (count >= min || (!is_block && digits.max != 0))
		return OK;
	return validation_refuse_name(validation, name->change,
	    ERROR_CODE_LENGTH, name->owner,
	    is_block ?
		"a carrier's block begins with at least %u digits there" :
		"a number has at least %u digits there",
	    min);
}

enum status
pool_rule_length(struct validation *validation, size_t at, struct blob owner)
{
	struct write_set_name *name;
	struct digits_range digits;

	if (validation_is_privileged(validation) &&
	    validation_forces(validation))
		return OK;
	enum status status = write_set_get(&name, &validation->write_set,
	    owner);
	if (status != OK || name->before.rrsets.len > 0)
		return status;
	const struct name_class *class = write_set_class(name);
	unsigned count = tn_count(class->tn);
	require(class->kind == NAME_BLOCK || class->kind == NAME_NUMBER);
	status = find_digits(&digits, validation, class->tn);
	if (status != OK)
		return status;
	if (digits.max == 0)
		digits = (struct digits_range){ 1, TN_DIGITS_MAX };
	if (class->kind == NAME_BLOCK ?
		count < digits.max :
		count >= digits.min && count <= digits.max)
		return OK;
	if (digits.min == digits.max)
		return validation_violation(validation, at, ERROR_CODE_LENGTH,
		    owner, "numbers there have %u digits", digits.max);
	return validation_violation(validation, at, ERROR_CODE_LENGTH, owner,
	    "numbers there have %u to %u digits", digits.min, digits.max);
}

enum status
pool_rule_has_inside(bool *out, struct validation *validation,
    struct write_set_name *name)
{
	const struct name_class *class = write_set_class(name);
	struct digits_range digits;

	*out = true;
	if (class->kind == NAME_BLOCK)
		return OK;
	enum status status = find_digits(&digits, validation, class->tn);
	*out = status == OK && tn_count(class->tn) >= digits.min &&
	    tn_count(class->tn) < digits.max;
	return status;
}

enum status
pool_rule_aging(unsigned *days, struct validation *validation, struct tn tn)
{
	struct pool pool;

	enum status status = pool_find(&pool, validation, tn);
	*days = pool.aging_days;
	return status;
}
