/*
 * Looks up attributes and holders in the write set. The engine thread calls
 * this.
 */
#include "rules/holder.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "rules/pool_rule.h"

#include <string.h>

enum { FIRST_TTL_S = 300 }; /* of a TXT RRset that the registry creates */

bool
attribute_before(const struct write_set_name *name, enum attribute_id id,
    struct blob *value)
{
	return attribute_in(name->before_release.len > 0 ?
		name->before_release :
		name->before.rrsets,
	    id, value);
}

bool
attribute_now(const struct write_set_name *name, enum attribute_id id,
    struct blob *value)
{
	if (!name->is_decoded)
		return attribute_in(name->now.rrsets, id, value);
	for (const struct write_set_rrset *set = name->sets; set != NULL;
	     set = set->next) {
		if (set->type != TYPE_TXT)
			continue;
		for (const struct write_set_record *record = set->records;
		     record != NULL; record = record->next) {
			if (attribute_is(record->rdata, id, value))
				return true;
		}
	}
	return false;
}

enum status
attribute_put(struct write_set *write_set, struct write_set_name *name,
    enum attribute_id id, struct blob value)
{
	const struct write_set_rrset *set = write_set_find(write_set, name,
	    TYPE_TXT);
	uint8_t rdata[ATTRIBUTE_RDATA_MAX];
	const size_t len = attribute_write(rdata, id, value);
	const struct record record = { .type = TYPE_TXT,
		.ttl = set == NULL ? FIRST_TTL_S : set->ttl,
		.rdata = { arena_copy(write_set->arena, rdata, len), len } };

	return write_set_put(write_set, name, &record);
}

void
attribute_remove(struct write_set *write_set, struct write_set_name *name,
    enum attribute_id id)
{
	uint8_t rdata[ATTRIBUTE_RDATA_MAX];
	struct blob value;

	if (attribute_now(name, id, &value))
		write_set_remove(write_set, name, TYPE_TXT,
		    (struct blob){ rdata, attribute_write(rdata, id, value) });
}

bool
holder_is_explicit_in(struct blob rrsets)
{
	struct blob value;

	return attribute_in(rrsets, ATTRIBUTE_OCN, &value) ||
	    attribute_in(rrsets, ATTRIBUTE_AGING_UNTIL, &value) ||
	    attribute_in(rrsets, ATTRIBUTE_RESERVED, &value);
}

bool
holder_is_explicit_now(const struct write_set_name *name)
{
	struct blob value;

	return attribute_now(name, ATTRIBUTE_OCN, &value) ||
	    attribute_now(name, ATTRIBUTE_AGING_UNTIL, &value) ||
	    attribute_now(name, ATTRIBUTE_RESERVED, &value);
}

/* Whether the name has an explicit holder: a carrier, or nobody because it is
 * aging or reserved. */
static bool
read_explicit_holder(struct holder *out, const struct write_set_name *name,
    enum moment moment)
{
	attribute_fn *find = moment == BEFORE ? attribute_before :
						attribute_now;
	struct blob value;

	if (find(name, ATTRIBUTE_OCN, &out->ocn))
		return true;
	out->ages = find(name, ATTRIBUTE_AGING_UNTIL, &value);
	out->is_reserved = !out->ages && find(name, ATTRIBUTE_RESERVED, &value);
	return out->ages || out->is_reserved;
}

/* Read the explicit holder of the number or block with these digits. */
static enum status
ask_prefix(struct holder *out, struct write_set *write_set, struct blob digits,
    bool is_block, enum moment moment)
{
	uint8_t owner[2 * TN_DIGITS_MAX + 2];
	struct write_set_name *name;

	require(digits.len <= 2 * TN_DIGITS_MAX);
	memcpy(owner, digits.data, digits.len);
	owner[digits.len] = 1;
	owner[digits.len + 1] = '*';
	enum status status = write_set_get(&name, write_set,
	    (struct blob){ owner, digits.len + (is_block ? 2 : 0) });
	if (status == OK && read_explicit_holder(out, name, moment)) {
		out->by = name;
		out->prefix_len = digits.len;
	}
	return status;
}

enum status
holder_find(struct holder *out, struct write_set *write_set,
    struct write_set_name *name, enum moment moment)
{
	enum name_kind kind = write_set_class(name)->kind;
	struct blob digits = name->owner;

	require(kind == NAME_NUMBER || kind == NAME_BLOCK);
	if (kind == NAME_BLOCK)
		digits.len -= 2; /* without the asterisk */
	*out = (struct holder){ .ocn = { .data = NULL } };
	if (read_explicit_holder(out, name, moment)) {
		out->is_own = true;
		out->by = name;
		out->prefix_len = digits.len;
		return OK;
	}
	return holder_find_around(out, write_set, name, moment);
}

enum status
holder_find_around(struct holder *out, struct write_set *write_set,
    struct write_set_name *name, enum moment moment)
{
	const struct name_class *class = write_set_class(name);
	unsigned count = tn_count(class->tn);
	uint32_t blocks = write_set_wildcards(write_set, name) & ~(1u << count);
	uint32_t numbers;

	*out = (struct holder){ .ocn = { .data = NULL } };
	enum status status = pool_lookup_number_prefixes(&numbers, write_set,
	    class->tn);
	if (class->kind == NAME_NUMBER)
		numbers &= ~(1u << count);
	for (unsigned n = count; n > 0 && status == OK && out->by == NULL;
	     n--) {
		/* a digit takes two bytes of an owner */
		struct blob digits = { name->owner.data, 2 * (size_t)n };
		if ((blocks >> n & 1) != 0)
			status = ask_prefix(out, write_set, digits, true,
			    moment);
		if (status == OK && out->by == NULL && (numbers >> n & 1) != 0)
			status = ask_prefix(out, write_set, digits, false,
			    moment);
	}
	return status;
}

enum status
holder_find_at(struct holder *out, struct write_set *write_set,
    struct blob owner, enum moment moment)
{
	struct write_set_name *name;

	enum status status = write_set_get(&name, write_set, owner);
	return status == OK ? holder_find(out, write_set, name, moment) :
			      status;
}

bool
holder_same(const struct holder *a, const struct holder *b)
{
	return blob_equal(a->ocn, b->ocn);
}

bool
holder_is(const struct holder *holder, struct blob ocn)
{
	return ocn.len > 0 && blob_equal(holder->ocn, ocn);
}

struct owner
ocn_owner(struct blob ocn)
{
	struct owner owner = { .len = 0 };

	enum status status = owner_push(&owner, "_ocn", 4);
	if (status == OK)
		status = owner_push(&owner, ocn.data, ocn.len);
	ensure(status == OK); /* an OCN is short */
	return owner;
}
