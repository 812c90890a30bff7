/*
 * Maps carrier names to OCNs with an open-addressing hash table. A bitmap
 * tracks the OCNs in use.
 */
#include "e164ctl/zonefile/carriers.h"

#include "base/arena.h"
#include "base/check.h"
#include "base/quick_hash.h"
#include "base/xalloc.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

enum {
	OCN_DIGITS = 36,
	OCN_COUNT = OCN_DIGITS * OCN_DIGITS * OCN_DIGITS * OCN_DIGITS,
	OCN_FIRST_LETTER = 10 * OCN_DIGITS * OCN_DIGITS * OCN_DIGITS, /* A000 */
	SLOTS = 1 << 19, /* of the hash table */
};

_Static_assert(SLOTS > 2 * CARRIERS_MAX, "a search ends at an empty slot");
_Static_assert(OCN_COUNT - OCN_FIRST_LETTER > 2 * CARRIERS_MAX,
    "there are more OCNs than carriers");

struct carrier {
	struct blob name;
	uint32_t ocn;
};

struct carriers {
	struct arena arena; /* holds the names */
	struct carrier *slots[SLOTS];
	uint8_t in_use[OCN_COUNT / 8 + 1];
	size_t n;
};

static const char ocn_digits[] = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ";

struct carriers *
carriers_create(void)
{
	struct carriers *carriers = xcalloc(1, sizeof *carriers);

	arena_init(&carriers->arena);
	return carriers;
}

void
carriers_destroy(struct carriers *carriers)
{
	if (carriers == NULL)
		return;
	arena_fini(&carriers->arena);
	free(carriers);
}

/* Hash a name. This must never change, because OCNs are derived from it. */
static uint64_t
name_hash(struct blob name)
{
	uint64_t hash = fnv_add(FNV_START, name);

	return hash ^ hash >> 32;
}

/* The slot that holds a name, or the empty slot where it belongs. */
static struct carrier **
slot_of(struct carriers *carriers, struct blob name)
{
	size_t i = (size_t)(name_hash(name) % SLOTS);

	while (carriers->slots[i] != NULL &&
	    !blob_equal(carriers->slots[i]->name, name))
		i = (i + 1) % SLOTS;
	return &carriers->slots[i];
}

static bool
is_in_use(const struct carriers *carriers, uint32_t ocn)
{
	return (carriers->in_use[ocn / 8] >> (ocn % 8) & 1) != 0;
}

static enum status
add_carrier(struct carriers *carriers, struct carrier **slot, struct blob name,
    uint32_t ocn)
{
	carriers->in_use[ocn / 8] |= (uint8_t)(1 << (ocn % 8));
	if (name.len == 0 || *slot != NULL)
		return OK;
	if (carriers->n == CARRIERS_MAX)
		return ERR_FULL;
	struct carrier *carrier = arena_alloc(&carriers->arena,
	    sizeof *carrier);
	carrier->name.data = arena_copy(&carriers->arena, name.data, name.len);
	carrier->name.len = name.len;
	carrier->ocn = ocn;
	*slot = carrier;
	carriers->n++;
	return OK;
}

enum status
carriers_add(struct carriers *carriers, const char *ocn, struct blob name)
{
	uint32_t value = 0;

	for (size_t i = 0; i < 4; i++) {
		const char *digit = ocn[i] == '\0' ? NULL :
						     strchr(ocn_digits, ocn[i]);
		if (digit == NULL)
			return OK;
		value = value * OCN_DIGITS + (uint32_t)(digit - ocn_digits);
	}
	return add_carrier(carriers, slot_of(carriers, name), name, value);
}

enum status
carriers_find(struct carriers *carriers, struct blob name, char *ocn,
    bool *is_new)
{
	struct carrier **slot = slot_of(carriers, name);

	bool is_unknown = *slot == NULL;
	if (is_unknown) {
		uint32_t span = OCN_COUNT - OCN_FIRST_LETTER;
		uint32_t value = (uint32_t)(name_hash(name) % span);
		while (is_in_use(carriers, OCN_FIRST_LETTER + value))
			value = (value + 1) % span;
		enum status status = add_carrier(carriers, slot, name,
		    OCN_FIRST_LETTER + value);
		if (status != OK)
			return status;
	}
	*is_new = is_unknown;
	uint32_t value = (*slot)->ocn;
	for (size_t i = 4; i > 0; i--) {
		ocn[i - 1] = ocn_digits[value % OCN_DIGITS];
		value /= OCN_DIGITS;
	}
	ocn[4] = '\0';
	return OK;
}

struct owner
carrier_owner(const char *ocn)
{
	struct owner owner = { .len = 0 };

	enum status status = owner_push(&owner, "_ocn", 4);
	ensure(status == OK);
	status = owner_push(&owner, ocn, 4);
	ensure(status == OK);
	return owner;
}
