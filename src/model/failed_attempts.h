/*
 * Counts failed attempts (wrong PINs and port codes, model/pin.h) at private names (model/scope.h),
 * and computes the resulting backoff. All counters are per OCN, so a carrier that guesses locks out
 * only itself. In the names below, "attempts" are counted at one number or PIN, and "guesses" are a
 * carrier's daily total across all numbers. Any thread may call these functions.
 *
 * The counters of a number are at <digits>._attempts._registry, and those of a port code are at the
 * code's own name. There is one record for each OCN:
 *
 *	 0  1  layout, 1
 *	 1 16  OCN, padded with zeroes
 *	17  4  failed attempts since the last success
 *	21  8  time of the last failed attempt, ms since 1970
 *
 * A record with the OCN "anon" causes no backoff. It records when wrong PINs
 * from unauthenticated clients were last reported to the holder.
 *
 * The numbers of a range can share one PIN, so failed attempts are also counted per PIN. These
 * records have the same form, and are at <id>._attempts._registry, where <id> is the PIN's pin_id
 * (model/pin.h) in decimal.
 *
 * A carrier's total across all numbers is one record at <ocn>._guesses._registry:
 *
 *	 0  1  layout, 2
 *	 1  4  day since 1970, UTC; the count covers only this day
 *	 5  4  wrong PINs
 *	 9  8  time of the last wrong PIN, ms since 1970
 */
#ifndef MODEL_FAILED_ATTEMPTS_H
#define MODEL_FAILED_ATTEMPTS_H

#include "base/bytes.h"
#include "base/status.h"
#include "dns/name.h"
#include "model/private_type.h"
#include "model/scope.h"

#include <stdbool.h>
#include <stdint.h>

enum {
	ATTEMPTS_RDATA_LEN = 29,
	GUESSES_RDATA_LEN = 17,
	ATTEMPTS_ALLOWANCE = 5, /* wrong PINs at one number before the backoff starts */
	GUESSES_ALLOWANCE = 100,
	/*
	 * The minimum time between two events that report unauthenticated attempts at one number.
	 */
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
 * Get the private owner that holds the counters of a number.
 * @param number owner of kind NAME_NUMBER.
 */
void attempts_owner(struct owner *out, struct blob number);

/* Get the private owner that holds the counters of a PIN. @param verifier the PIN's pin_id. */
void shared_attempts_owner(struct owner *out, uint64_t verifier);

/* Get the private owner that holds an OCN's daily count of wrong PINs. */
void guesses_owner(struct owner *out, const char *ocn);

/* Write the rdata of a counter at one number or PIN. @param out ATTEMPTS_RDATA_LEN bytes. */
void attempts_encode(uint8_t *out, const struct attempts_record *attempts);

/* Write the rdata of a carrier's daily total. @param out GUESSES_RDATA_LEN bytes. */
void guesses_encode(uint8_t *out, const struct guesses_record *guesses);

/*
 * Decode and check rdata from a disk or a peer.
 * @return OK; ERR_MALFORMED; or ERR_NEWER if the layout is that of a newer release.
 */
enum status attempts_decode(struct attempts_record *out, struct blob rdata);
enum status guesses_decode(struct guesses_record *out, struct blob rdata);

/*
 * Find an OCN's count at a number. It is 0 if there is no record, or if the
 * record has expired.
 * @param rrsets records at attempts_owner.
 */
void attempts_find(
    struct attempts_record *out, struct blob rrsets, const char *ocn, uint64_t now_ms);

/* Find an OCN's count for today, across all numbers.
 * @param rrsets records at guesses_owner. */
void guesses_find(struct guesses_record *out, struct blob rrsets, uint64_t now_ms);

/* Whether the record has expired: its last wrong PIN is more than 30 days old
 * or, because of a wrong clock, more than an hour in the future. */
bool attempts_is_old(const struct attempts_record *attempts, uint64_t now_ms);

/* Return the backoff for a client that has exceeded its allowance by too_many attempts, which must
 * be at least 1. The backoff starts at one minute and doubles with each attempt, up to max_ms. */
uint64_t attempts_backoff_ms(uint32_t too_many, uint64_t max_ms);

/*
 * Return when the OCN may next try a PIN for this number. The first ATTEMPTS_ALLOWANCE failed
 * attempts are free. The next one causes a backoff of one minute, which doubles with each further
 * one, up to 24 hours.
 * @return ms since 1970, or 0 if there is no backoff.
 */
uint64_t attempts_until_ms(const struct attempts_record *attempts);

/* An OCN's daily allowance of wrong PINs: its pin-attempts-per-day= attribute, by default
 * GUESSES_ALLOWANCE.
 * @param carrier the records at <ocn>._ocn. */
unsigned guesses_limit(struct blob carrier);

/*
 * When the OCN may next try a PIN for any number. Beyond the daily allowance
 * the backoff is one minute, and it doubles with each further wrong PIN, up to
 * an hour. Any backoff ends at midnight UTC.
 * @param limit from guesses_limit.
 * @return ms since 1970, or 0 if there is no backoff.
 */
uint64_t guesses_until_ms(const struct guesses_record *guesses, unsigned limit);

/*
 * After the OCN has ported a number with its PIN, refund its last wrong PIN at that number if it
 * was counted today. A corrected typo thus costs nothing, but a carrier cannot gain further
 * attempts by porting numbers.
 * @return false if there is nothing to refund.
 */
bool guesses_refund(struct guesses_record *guesses, const struct attempts_record *attempts);

/* Whether to report the last wrong PIN to the authority: the count has just
 * reached the daily allowance, or 10, 100, ... times that. */
bool guesses_should_report(const struct guesses_record *guesses, unsigned limit);

#endif
