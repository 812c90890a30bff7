/*
 * A small, bounded matcher of POSIX extended regular expressions (IEEE 1003.1,
 * 9.4) for NAPTR rules. It allocates nothing. It simulates all paths through
 * the NFA in parallel (Thompson 1968, Pike), so a match costs at most
 * instructions times characters steps, whatever the pattern. The leftmost
 * longest match wins; groups are captured as on the first path of that length.
 * Bytes are ASCII.
 *
 * These are rejected, because SIP servers differ or the standard leaves them
 * undefined: empty alternatives and groups, a repetition of nothing or of a
 * repetition, escaped ordinary characters, back references in a pattern, and
 * collating symbols.
 *
 * We measured the C library's regcomp and rejected it. It is 10 to 30 times
 * slower per record, and needs 3 s and 117 MB for ((((1{60}){60}){60})+). Some
 * of its matches are wrong (tests/fuzz/fuzz_naptr.c has an example), and
 * registrars with different library versions would accept different records.
 * Any thread may call these functions.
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
	ERE_SUBJECT_MAX = 64,  /* maximum length of the input, bytes */
	ERE_UNSET = 0xff,      /* a group that did not participate */
};

enum ere_op {
	ERE_BYTE,  /* match the byte arg */
	ERE_ANY,   /* match any byte */
	ERE_SET,   /* match a byte in set arg */
	ERE_BEGIN, /* assert the beginning of the subject */
	ERE_END,   /* assert its end */
	ERE_SAVE,  /* store the position in slot arg */
	ERE_JUMP,  /* continue at first */
	ERE_SPLIT, /* continue at both first and second */
	ERE_DONE,  /* a match */
};

struct ere_step {
	uint8_t op;
	uint8_t arg;   /* byte, set or slot */
	int16_t first; /* relative to this step; the preferred branch */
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
MUST_CHECK enum status ere_compile(struct ere *out, struct blob pattern, struct reason *reason);

/*
 * Find the leftmost longest match.
 * @param subject at most ERE_SUBJECT_MAX bytes.
 * @return false: the pattern does not match; out is not set.
 */
bool ere_search(struct ere_match *out, const struct ere *ere, struct blob subject);

#endif
