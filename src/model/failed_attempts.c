/*
 * Encodes the counters of failed attempts, and computes the exponential
 * backoff.
 */
#include "model/failed_attempts.h"

#include "base/text.h"
#include "base/check.h"
#include "model/attribute.h"
#include "model/rrset.h"

#include <string.h>

enum {
	ATTEMPTS_LAYOUT = 1,
	GUESSES_LAYOUT = 2,
	MINUTE_MS = 60 * 1000,
	HOUR_MS = 60 * MINUTE_MS,
	EXPIRY_DAYS = 30, /* failed attempts expire after this */
	REPORT_FACTOR = 10,
};
_Static_assert(ATTEMPTS_RDATA_LEN == 1 + OCN_MAX + 4 + 8, "as drawn");
_Static_assert(GUESSES_RDATA_LEN == 1 + 4 + 4 + 8, "as drawn");

static const uint8_t attempts_subtree[] = "\11_registry\11_attempts";

void
attempts_owner(struct owner *out, struct blob number)
{
	enum { SUBTREE_LEN = sizeof attempts_subtree - 1 };

	require(number.len <= 2 * (TN_DIGITS_MAX + 1));
	memcpy(out->bytes, attempts_subtree, SUBTREE_LEN);
	memcpy(out->bytes + SUBTREE_LEN, number.data, number.len);
	out->len = (uint8_t)(SUBTREE_LEN + number.len);
}

void
shared_attempts_owner(struct owner *out, uint64_t verifier)
{
	uint8_t space[DIGITS_MAX];
	const struct blob label = digits_of_number(space, verifier);
	struct owner name = { .len = 0 };

	ensure(owner_push(&name, (const char *)label.data, label.len) == OK);
	attempts_owner(out, owner_blob(&name));
}

void
guesses_owner(struct owner *out, const char *ocn)
{
	*out = (struct owner){ .len = 0 };
	bool is_pushed = owner_push(out, "_registry", 9) == OK &&
	    owner_push(out, "_guesses", 8) == OK && owner_push(out, ocn, strlen(ocn)) == OK;
	ensure(is_pushed);
}

void
attempts_encode(uint8_t *out, const struct attempts_record *attempts)
{
	require(attempts->ocn[0] != '\0');
	memset(out, 0, ATTEMPTS_RDATA_LEN);
	out[0] = ATTEMPTS_LAYOUT;
	memcpy(out + 1, attempts->ocn, strlen(attempts->ocn));
	put_u32(out + 17, attempts->wrong);
	put_u64(out + 21, attempts->last_ms);
}

void
guesses_encode(uint8_t *out, const struct guesses_record *guesses)
{
	out[0] = GUESSES_LAYOUT;
	put_u32(out + 1, guesses->day);
	put_u32(out + 5, guesses->wrong);
	put_u64(out + 9, guesses->last_ms);
}

/* Read the first byte, the version of the layout. */
static enum status
read_layout(struct reader *r, unsigned known)
{
	unsigned layout = read_u8(r);

	if (r->bad || layout < known)
		return ERR_MALFORMED;
	return layout == known ? OK : ERR_NEWER;
}

enum status
attempts_decode(struct attempts_record *out, struct blob rdata)
{
	struct reader r = reader_make(rdata.data, rdata.len);
	struct attempts_record attempts = { .wrong = 0 };

	enum status status = read_layout(&r, ATTEMPTS_LAYOUT);
	if (status != OK)
		return status;
	read_bytes(&r, attempts.ocn, OCN_MAX);
	attempts.wrong = read_u32(&r);
	attempts.last_ms = read_u64(&r);
	if (!reader_done(&r) || attempts.ocn[0] == '\0')
		return ERR_MALFORMED;
	*out = attempts;
	return OK;
}

enum status
guesses_decode(struct guesses_record *out, struct blob rdata)
{
	struct reader r = reader_make(rdata.data, rdata.len);
	struct guesses_record guesses;

	enum status status = read_layout(&r, GUESSES_LAYOUT);
	if (status != OK)
		return status;
	guesses.day = read_u32(&r);
	guesses.wrong = read_u32(&r);
	guesses.last_ms = read_u64(&r);
	if (!reader_done(&r))
		return ERR_MALFORMED;
	*out = guesses;
	return OK;
}

void
attempts_find(struct attempts_record *out, struct blob rrsets, const char *ocn, uint64_t now_ms)
{
	struct rrset rrset;
	struct blob rdata;

	*out = (struct attempts_record){ .wrong = 0 };
	memcpy(out->ocn, ocn, strnlen(ocn, OCN_MAX));
	if (!rrset_find(rrsets, TYPE_ATTEMPTS_RECORD, &rrset))
		return;
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		struct attempts_record attempts;
		if (attempts_decode(&attempts, rdata) == OK && strcmp(attempts.ocn, ocn) == 0 &&
		    !attempts_is_old(&attempts, now_ms))
			*out = attempts;
	}
}

void
guesses_find(struct guesses_record *out, struct blob rrsets, uint64_t now_ms)
{
	uint32_t today = (uint32_t)(now_ms / DAY_MS);
	struct blob rdata;

	if (rrset_only(rrsets, TYPE_GUESSES_RECORD, &rdata) != OK ||
	    guesses_decode(out, rdata) != OK || out->day != today)
		*out = (struct guesses_record){ .day = today };
}

bool
attempts_is_old(const struct attempts_record *attempts, uint64_t now_ms)
{
	return attempts->last_ms + (uint64_t)EXPIRY_DAYS * DAY_MS < now_ms ||
	    attempts->last_ms > now_ms + 60 * MINUTE_MS;
}

uint64_t
attempts_backoff_ms(uint32_t too_many, uint64_t max_ms)
{
	uint64_t backoff = MINUTE_MS;

	require(too_many > 0);
	for (uint32_t i = 1; i < too_many && backoff < max_ms; i++)
		backoff *= 2;
	return backoff < max_ms ? backoff : max_ms;
}

uint64_t
attempts_until_ms(const struct attempts_record *attempts)
{
	if (attempts->wrong <= ATTEMPTS_ALLOWANCE)
		return 0;
	return attempts->last_ms +
	    attempts_backoff_ms(attempts->wrong - ATTEMPTS_ALLOWANCE, DAY_MS);
}

unsigned
guesses_limit(struct blob carrier)
{
	unsigned limit = GUESSES_ALLOWANCE;
	struct blob value;

	if (attribute_in(carrier, ATTRIBUTE_GUESSES, &value))
		(void)guesses_read(&limit, value);
	return limit;
}

uint64_t
guesses_until_ms(const struct guesses_record *guesses, unsigned limit)
{
	uint64_t midnight_ms = ((uint64_t)guesses->day + 1) * DAY_MS;

	if (guesses->wrong <= limit)
		return 0;
	uint64_t until_ms = guesses->last_ms + attempts_backoff_ms(guesses->wrong - limit, HOUR_MS);
	return until_ms < midnight_ms ? until_ms : midnight_ms;
}

bool
guesses_refund(struct guesses_record *guesses, const struct attempts_record *attempts)
{
	if (guesses->wrong == 0 || attempts->wrong == 0 ||
	    attempts->last_ms / DAY_MS != guesses->day)
		return false;
	guesses->wrong--;
	return true;
}

bool
guesses_should_report(const struct guesses_record *guesses, unsigned limit)
{
	uint64_t threshold = limit;

	while (threshold < guesses->wrong)
		threshold *= REPORT_FACTOR;
	return threshold == guesses->wrong;
}
