/*
 * POSIX extended regular expressions (IEEE 1003.1, 9.4) for NAPTR rules, small
 * and bounded. Nothing is allocated, and a match takes at most instructions
 * times characters steps whatever the pattern is, because all ways through it
 * are followed side by side (Thompson 1968, Pike). The leftmost match counts,
 * of those the longest; groups are set as on the first way of that length.
 * Bytes are ASCII.
 *
 * Refused, because SIP servers differ or the standard leaves it open: empty
 * alternatives and groups, a repetition of nothing or of a repetition, escapes
 * of ordinary characters, back references in a pattern, collating symbols.
 *
 * The C library's regcomp was measured and not taken. It needs 10 to 30 times
 * as long for a record, and 3 s and 117 MB for ((((1{60}){60}){60})+); some of
 * its matches are wrong (tests/fuzz/fuzz_naptr.c names one); and registrars
 * with other versions of it would accept other records. Any thread may call
 * these functions.
 */
#ifndef MODEL_ERE_H
#define MODEL_ERE_H

#include "base/bytes.h"
#include "base/reason.h"
#include "base/status.h"

#include <stdbool.h>
#include <stdint.h>

enum {
	ERE_GROUPS = 10,       /* the match itself and \1 to \9 */
	ERE_PROGRAM_MAX = 128, /* instructions */
	ERE_SETS_MAX = 8,      /* bracket expressions */
	ERE_REPEAT_MAX = 64,   /* highest number in {m,n} */
	ERE_SUBJECT_MAX = 64,  /* bytes that are matched against */
	ERE_UNSET = 0xff,      /* a group that took no part */
};

enum ere_op {
	ERE_BYTE,  /* take the byte arg */
	ERE_ANY,   /* take any byte */
	ERE_SET,   /* take a byte of set arg */
	ERE_BEGIN, /* go on only at the beginning of the subject */
	ERE_END,   /* go on only at its end */
	ERE_SAVE,  /* store the position in slot arg */
	ERE_JUMP,  /* go on at first */
	ERE_SPLIT, /* go on at first, and at second */
	ERE_DONE,  /* a match */
};

struct ere_step {
	uint8_t op;
	uint8_t arg;   /* byte, set or slot */
	int16_t first; /* relative to this step; the preferred way */
	int16_t second;
};

struct ere_set {
	uint32_t bits[8]; /* one for each byte value */
};

/* A compiled pattern. */
struct ere {
	uint16_t n;
	uint8_t n_sets;
	uint8_t n_groups; /* in parentheses, 0..9 */
	struct ere_step steps[ERE_PROGRAM_MAX];
	struct ere_set sets[ERE_SETS_MAX];
};

/* Offsets in the subject: [2g] begin, [2g + 1] end of group g; group 0 is the
 * whole match. */
struct ere_match {
	uint8_t at[2 * ERE_GROUPS];
};

/*
 * Compile a pattern.
 * @return OK; ERR_MALFORMED; ERR_UNSUPPORTED: see above, or more than 9 groups;
 * ERR_TOO_LONG; with reason.
 */
MUST_CHECK enum status ere_compile(struct ere *out, struct blob pattern,
    struct reason *reason);

/*
 * Find the leftmost longest match.
 * @param subject at most ERE_SUBJECT_MAX bytes.
 * @return false: the pattern does not match; out is not set.
 */
bool ere_search(struct ere_match *out, const struct ere *ere,
    struct blob subject);

#endif
