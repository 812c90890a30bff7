/* Counts the numbers that a plan affects, hashes the plan into its id, and decides whether somebody
 * must confirm it (guard.h). */
#include "import/guard.h"

#include "base/check.h"
#include "base/encoding.h"
#include "crypto/crypto.h"
#include "csv/subject_index.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Carriers write some of the hashed text. The hash is cryptographic, so that they cannot alter a
 * plan while keeping its id. */
static void
add_to_sum(struct guard *guard, uint64_t key, struct blob text)
{
	uint8_t bytes[2 * HASH_LEN + sizeof key];
	struct writer w = writer_make(bytes, sizeof bytes);
	struct hash digest;

	require(guard->plan_id[0] == '\0');
	hash_sha256(&digest, text.data, text.len);
	write_bytes(&w, guard->sum.bytes, HASH_LEN);
	write_bytes(&w, digest.bytes, HASH_LEN);
	write_u64(&w, key);
	hash_sha256(&guard->sum, bytes, sizeof bytes);
}

void
guard_note(struct guard *guard, struct subject subject, struct blob what, uint64_t n_affected)
{
	add_to_sum(guard, subject_key(subject), what);
	guard->n_affected += n_affected;
	if (guard->n_affected > INT64_MAX) /* it must fit into JSON, and never wrap around */
		guard->n_affected = INT64_MAX;
}

void
guard_note_line(
    struct guard *guard, struct subject subject, const json_t *line, uint64_t n_affected)
{
	char *text = json_dumps(line, JSON_COMPACT | JSON_SORT_KEYS);

	ensure(text != NULL);
	guard_note(guard, subject, blob_of_text(text), n_affected);
	free(text);
}

void
guard_object(struct guard *guard, const char *format, ...)
{
	struct reason why;
	va_list args;

	va_start(args, format);
	reason_vset(&why, format, args);
	va_end(args);
	add_to_sum(guard, 0, blob_of_text(why.text));
	if (guard->n_objections++ == 0)
		guard->objection = why;
}

bool
guard_allows(struct guard *guard, const char *confirmed, struct reason *why)
{
	const uint64_t n = guard->n_affected;
	struct reason others = { "" };
	struct reason cause;

	snprintf(guard->plan_id, PLAN_ID_TEXT, "%08" PRIx32 "%08" PRIx32, get_u32(guard->sum.bytes),
	    get_u32(guard->sum.bytes + 4));
	if (guard->slot != 0)
		snprintf(guard->plan_id + PLAN_HASH_DIGITS, PLAN_ID_TEXT - PLAN_HASH_DIGITS,
		    "%" PRIx64, guard->slot);
	if (confirmed != NULL && strcmp(confirmed, guard->plan_id) == 0)
		return true;
	if (guard->n_objections == 0 && n <= guard->limit)
		return true;
	if (guard->n_objections > 1)
		reason_set(&others, " (and %" PRIu64 " more)", guard->n_objections - 1);
	if (guard->n_objections > 0)
		reason_set(&cause, "%.300s%.40s", guard->objection.text, others.text);
	else
		reason_set(&cause, "the limit for an unconfirmed plan is %" PRIu64, guard->limit);
	reason_set(why, "%s%s%s affects %" PRIu64 " number%s, and needs a confirmation: %.340s",
	    confirmed != NULL ? "the plan has changed: " : "",
	    guard->hides_id ? "this plan" : "plan ", guard->hides_id ? "" : guard->plan_id, n,
	    n == 1 ? "" : "s", cause.text);
	return false;
}

bool
plan_id_is_valid(const char *text)
{
	return strlen(text) == PLAN_HASH_DIGITS && hex_is_lower(blob_of_text(text));
}

uint64_t
plan_id_slot(const char *text)
{
	if (strlen(text) <= PLAN_HASH_DIGITS || strlen(text) >= PLAN_ID_TEXT ||
	    !hex_is_lower(blob_of_text(text)))
		return 0;
	return strtoull(text + PLAN_HASH_DIGITS, NULL, 16);
}
