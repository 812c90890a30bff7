/*
 * Counts of wrong PINs and port codes, at private names, and the pauses that
 * follow from them. Both counts are of one OCN, so a carrier that guesses makes
 * nobody wait but itself. Any thread may call these functions.
 *
 * At one number, at <digits>._attempts._registry (of codes: at the code's own
 * name), one record for each OCN:
 *
 * 	 0  1  layout, 1
 * 	 1  4  OCN
 * 	 5  4  wrong ones since the last right one
 * 	 9  8  time of the last wrong one, ms since 1970
 *
 * A record with "anon" as its OCN brings no pause. It says when the holder last
 * heard of wrong PINs from clients without a key.
 *
 * At all numbers together, at <ocn>._guesses._registry, one record:
 *
 * 	 0  1  layout, 2
 * 	 1  4  day, since 1970, in UTC: the count is about this day alone
 * 	 5  4  wrong PINs
 * 	 9  8  time of the last wrong PIN, ms since 1970
 */
#ifndef MODEL_FAILED_ATTEMPTS_H
#define MODEL_FAILED_ATTEMPTS_H

#include "base/bytes.h"
#include "base/status.h"
#include "dns/name.h"
#include "model/scope.h"

#include <stdbool.h>
#include <stdint.h>

enum {
	TYPE_ATTEMPTS_RECORD = 65283, /* private use, RFC 6895 3.1 */
	TYPE_GUESSES_RECORD = 65288,
	ATTEMPTS_RDATA_LEN = 17,
	GUESSES_RDATA_LEN = 17,
	ATTEMPTS_ALLOWANCE =
	    5, /* wrong PINs at one number before the first pause */
	GUESSES_ALLOWANCE = 100,
	/* between two events of a number about wrong PINs without a key */
	ATTEMPTS_REPORT_MS = 3600 * 1000,
};

struct attempts_record {
	char ocn[OCN_TEXT];
	uint32_t wrong;
	uint64_t last_ms;
};

struct guesses_record {
	uint32_t day;
	uint32_t wrong;
	uint64_t last_ms;
};

/*
 * Get the private owner that has the counts of a number.
 * @param number owner of kind NAME_NUMBER.
 */
void attempts_owner(struct owner *out, struct blob number);

/* The same for an OCN. */
void guesses_owner(struct owner *out, const char *ocn);

/* Encode. @param out ATTEMPTS_RDATA_LEN bytes. */
void attempts_encode(uint8_t *out, const struct attempts_record *attempts);

/* Encode. @param out GUESSES_RDATA_LEN bytes. */
void guesses_encode(uint8_t *out, const struct guesses_record *guesses);

/*
 * Decode and check rdata from a disk or a peer.
 * @return OK; ERR_MALFORMED; ERR_NEWER: a layout that we do not know.
 */
MUST_CHECK enum status attempts_decode(struct attempts_record *out,
    struct blob rdata);
MUST_CHECK enum status guesses_decode(struct guesses_record *out,
    struct blob rdata);

/*
 * Find the count of an OCN at a number. It is 0 if there is none, or if the
 * last wrong PIN is old.
 * @param rrsets records at attempts_owner.
 */
void attempts_find(struct attempts_record *out, struct blob rrsets,
    const char *ocn, uint64_t now_ms);

/* Find today's counts of an OCN at all numbers.
 * @param rrsets records at guesses_owner. */
void guesses_find(struct guesses_record *out, struct blob rrsets,
    uint64_t now_ms);

/* Whether the last wrong PIN is more than 30 days ago and does not count.
 * Nor does one that a wrong clock has dated more than an hour ahead. */
bool attempts_is_old(const struct attempts_record *attempts, uint64_t now_ms);

/* The pause after so many wrong PINs too many, at least 1: a minute, then twice
 * as long after each, up to max_ms. */
uint64_t attempts_pause_ms(uint32_t too_many, uint64_t max_ms);

/*
 * When the OCN may try a PIN of this number again. After ATTEMPTS_ALLOWANCE
 * wrong ones there is a pause of a minute; each further one doubles it, up to
 * 24 hours.
 * @return ms since 1970; 0: now.
 */
uint64_t attempts_until_ms(const struct attempts_record *attempts);

/* How many wrong PINs a day bring an OCN no pause: its guesses=, or else
 * GUESSES_ALLOWANCE. @param carrier the records at <ocn>._ocn. */
unsigned guesses_limit(struct blob carrier);

/*
 * When the OCN may try a PIN of any number again. There is a pause of a minute
 * after a wrong PIN that is one too many; each further one doubles it, up to an
 * hour. All pauses end at midnight, UTC.
 * @param limit from guesses_limit.
 * @return ms since 1970; 0: now.
 */
uint64_t guesses_until_ms(const struct guesses_record *guesses, unsigned limit);

/* The OCN has ported a number with its PIN: take back its last wrong PIN at
 * that number, if that counted today. So a corrected typo costs nothing, and a
 * port earns nothing. @return false: there is nothing to take back. */
bool guesses_refund(struct guesses_record *guesses,
    const struct attempts_record *attempts);

/* Whether the authority should hear of the last wrong PIN: it was the last free
 * one of the day, or ten times as many, and so on. */
bool guesses_is_mark(const struct guesses_record *guesses, unsigned limit);

#endif
