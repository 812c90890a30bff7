/*
 * Attributes: TXT records `attribute=value` at names of the registry. The table
 * is model/attribute.def. Names of attributes have no case, as in RFC 1464 2;
 * unlike there, a record is one string, without quoting. Any thread may call
 * these functions.
 */
#ifndef MODEL_ATTRIBUTE_H
#define MODEL_ATTRIBUTE_H

#include "base/arena.h"
#include "base/bytes.h"
#include "base/reason.h"
#include "base/status.h"
#include "model/error_code.h"
#include "model/scope.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Kinds of names where an attribute is allowed; bits. */
enum attribute_place {
	AT_NUMBER = 0x01,
	AT_BLOCK = 0x02,
	AT_WHOIS = 0x04, /* N.w and *.P.w */
	AT_OCN = 0x08,
	AT_POOL = 0x10,
	AT_ANY = 0x1f,
};

enum attribute_id {
#define ATTRIBUTE(id, name, places, valued, kind, min, max, warn)              \
	ATTRIBUTE_##id,
#include "model/attribute.def"
#undef ATTRIBUTE
	ATTRIBUTE_COUNT, /* also means: no such attribute */
};

/* A TXT record taken apart. Points into its rdata. */
struct attribute {
	enum attribute_id id; /* ATTRIBUTE_COUNT: not in the table */
	struct blob name;
	struct blob value;
};

/*
 * Whether TXT records at names of this kind must be attributes: numbers,
 * blocks, OCNs, pools and whois names.
 */
bool attribute_is_kept_at(enum name_kind kind);

/* Whether a name has one value of it, so that a new one replaces the old. */
bool attribute_is_single(enum attribute_id id);

/*
 * Take the rdata of a TXT record apart.
 * @param rdata well formed.
 * @return false: it is not one string `attribute=value`.
 */
bool attribute_read(struct attribute *out, struct blob rdata);

/*
 * Get the value if the record is this attribute.
 * @param id not ATTRIBUTE_OWN. @param value out, set if true is returned.
 */
bool attribute_is(struct blob rdata, enum attribute_id id, struct blob *value);

/* Whether both are the same attribute. Values may differ. */
bool attribute_same_name(const struct attribute *a, const struct attribute *b);

/* Whether two TXT records are the same attribute with the same value. */
bool attribute_equal(struct blob rdata_a, struct blob rdata_b);

/*
 * The rdata as the state keeps it: the name of a known attribute in lower case,
 * so that records can be compared byte for byte.
 * @return rdata itself, or a copy in arena.
 */
struct blob attribute_normalise(struct arena *arena, struct blob rdata);

/*
 * Check whether an attribute is allowed at names of a kind, and its value.
 * @param cause out: ERROR_CODE_UNKNOWN_ATTRIBUTE, ERROR_CODE_INVALID_VALUE or
 * ERROR_CODE_NONE.
 * @param reason out: the fault; with OK, a warning for the operator.
 * @return OK; ERR_BAD_VALUE.
 */
MUST_CHECK enum status attribute_check(const struct attribute *attribute,
    enum name_kind kind, enum error_code *error_code, struct reason *reason);

/* Whether it is `status=released`, which releases a number; never stored. */
bool attribute_is_release(const struct attribute *attribute);

/* Whether it is `status=reinstated`, which takes it back; never stored. */
bool attribute_is_reinstate(const struct attribute *attribute);

/* Whether `pool=value` opens the pool. The authority may store other values. */
bool pool_is_open(struct blob value);

/* How many digits numbers have. */
struct digits_range {
	unsigned min;
	unsigned max;
};

/*
 * Read the value of digits= or block=: "N", or "N-M" with N <= M, from 1 to 16.
 * 16 is longer than any number.
 * @return false, with out unchanged, if it is something else.
 */
bool digits_range_read(struct digits_range *out, struct blob value);

/*
 * Read the value of digits=, which is at most 15. The authority may store other
 * values; the caller ignores them.
 * @return false, with out unchanged, if it is something else.
 */
bool pool_digits_read(struct digits_range *out, struct blob value);

/*
 * Read the value of quota=, which is 1 to 100.
 * @return false, with percent unchanged, if it is something else.
 */
bool quota_read(unsigned *percent, struct blob value);

/*
 * Read the value of guesses=: a carrier's wrong PINs a day without a pause.
 * @return false, with out unchanged, if it is something else.
 */
bool guesses_read(unsigned *out, struct blob value);

enum {
	AGING_DAYS_DEFAULT = 45, /* if no pool has aging= */
	AGING_DAYS_MAX = 3650,
};

/*
 * Read the value of aging=: how many days released numbers rest.
 * @return false, with out unchanged, if it is something else.
 */
bool aging_days_read(unsigned *out, struct blob value);

/* Whether value is an OCN: exactly 4 characters of [0-9A-Z]. */
bool ocn_is_valid(struct blob value);

enum { ATTRIBUTE_RDATA_MAX = 256 }; /* bytes */

/*
 * Write TXT rdata `name=value`.
 * @param out ATTRIBUTE_RDATA_MAX bytes. @param id not ATTRIBUTE_OWN.
 * @param value name, sign and value have at most 255 bytes. @return length.
 */
size_t attribute_write(uint8_t *out, enum attribute_id id, struct blob value);

/*
 * Find the value of an attribute in encoded records (model/rrset.h).
 * @return false, with value unchanged, if there is none.
 */
bool attribute_in(struct blob rrsets, enum attribute_id id, struct blob *value);

#endif
