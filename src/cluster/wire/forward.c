/*
 * Encodes and decodes forwarded requests and their results.
 */
#include "cluster/wire/forward.h"

#include "base/check.h"
#include "cluster/wire/frame.h"
#include "model/event.h"

#include <string.h>

/* Upper bounds in bytes. */
enum {
	RESULT_HEAD_MAX = 133 + REASON_LEN_MAX, /* without warnings and events */
	WARNING_LEN_MAX = 23 + REASON_LEN_MAX,
};

_Static_assert(
    RESULT_HEAD_MAX + OUTCOME_WARNINGS_MAX * WARNING_LEN_MAX + CHANGESET_MAX <= PEER_BODY_MAX,
    "the longest result fits a frame");
_Static_assert(
    FORWARD_HEAD + REQUEST_BYTES_MAX <= PEER_BODY_MAX, "the longest request fits a frame");

enum status
forward_write(struct arena *arena, struct blob *out, uint64_t tag, const struct request *request)
{
	struct blob bytes = { 0 };

	enum status status = request_encode(arena, &bytes, request);
	if (status != OK)
		return status;
	uint8_t *body = arena_alloc(arena, FORWARD_HEAD + bytes.len);
	struct writer w = writer_make(body, FORWARD_HEAD + bytes.len);
	write_u64(&w, tag);
	write_bytes(&w, bytes.data, bytes.len);
	*out = (struct blob){ body, writer_len(&w) };
	return OK;
}

enum status
forward_read(struct arena *arena, uint64_t *tag, struct request *out, struct blob body,
    struct reason *reason)
{
	struct reader r = reader_make(body.data, body.len);

	*tag = read_u64(&r);
	if (r.bad || *tag == 0) {
		reason_set(reason, "a forwarded request has no tag");
		return ERR_MALFORMED;
	}
	struct blob bytes = { r.pos, reader_left(&r) };
	return request_decode(arena, out, bytes, reason);
}

static void
write_subject(struct writer *w, struct subject subject)
{
	write_u64(w, subject.tn.packed);
	write_u8(w, subject.is_block);
}

static void
write_outcome(struct writer *w, const struct outcome *outcome)
{
	write_u8(w, (uint8_t)outcome->validated);
	write_u8(w, outcome->is_dry);
	write_u64(w, outcome->slot);
	write_u16(w, outcome->rcode);
	write_u16(w, (uint16_t)outcome->error_code);
	write_u32(w, (uint32_t)outcome->at);
	write_u32(w, (uint32_t)outcome->n_warnings);
	write_u64(w, outcome->original_s);
	write_u32(w, outcome->fingerprint);
	for (size_t i = 0; i < UNDO_FATES; i++)
		write_u32(w, outcome->undone[i]);
	write_subject(w, outcome->subject);
	write_u64(w, outcome->event_kinds);
	write_u32(w, (uint32_t)outcome->dry_events.len);
	write_bytes(w, outcome->dry_events.data, outcome->dry_events.len);
	reason_write(w, &outcome->reason);
	write_u8(w, (uint8_t)outcome->advice);
	for (size_t i = 0; i < outcome->n_warnings; i++) {
		const struct warning *warning = &outcome->warnings[i];
		write_u16(w, (uint16_t)warning->code);
		write_u32(w, (uint32_t)warning->change);
		write_u64(w, warning->count);
		write_subject(w, warning->subject);
		reason_write(w, &warning->reason);
	}
}

struct blob
forward_result_write(struct arena *arena, const struct forward_result *result)
{
	const struct outcome *outcome = &result->outcome;
	const size_t cap =
	    RESULT_HEAD_MAX + outcome->dry_events.len + outcome->n_warnings * WARNING_LEN_MAX;
	struct writer w = writer_make(arena_alloc(arena, cap), cap);

	write_u64(&w, result->tag);
	write_u8(&w, (uint8_t)-(int)result->status);
	write_u32(&w, result->leader);
	write_u64(&w, result->slot);
	write_bytes(&w, &result->hash, sizeof result->hash);
	write_u32(&w, result->n_changed);
	write_outcome(&w, outcome);
	ensure(!w.bad);
	return (struct blob){ w.start, writer_len(&w) };
}

/* Read a subject. @return false unless it is a number, a block, or all zeros. */
static bool
read_subject(struct reader *r, struct subject *out)
{
	const struct tn tn = { read_u64(r) };
	const uint8_t is_block = read_u8(r);

	for (unsigned i = 0; i < TN_DIGITS_MAX; i++) {
		if (tn_digit(tn, i) > (i < tn_count(tn) ? 9u : 0u))
			return false;
	}
	*out = (struct subject){ .tn = tn, .is_block = is_block == 1 };
	return is_block == 0 || (is_block == 1 && tn_count(tn) > 0);
}

/* Read the events. @return false unless there are none, or they are valid events of a dry run. */
static bool
read_events(struct reader *r, struct outcome *out)
{
	const size_t len = read_u32(r);

	out->dry_events = (struct blob){ reader_advance(r, len), len };
	return len == 0 || (!r->bad && out->is_dry && events_check(out->dry_events));
}

static bool
read_warning(struct reader *r, struct warning *out)
{
	const uint16_t code = read_u16(r);

	out->change = read_u32(r);
	out->count = read_u64(r);
	if (out->count > INT64_MAX || !read_subject(r, &out->subject))
		return false;
	out->code = code < WARNING_CODE_COUNT ? (enum warning_code)code : WARNING_CODE_OTHER;
	reason_read(r, &out->reason);
	return !r->bad;
}

static enum status
read_outcome(struct arena *arena, struct reader *r, struct outcome *out)
{
	uint8_t validated = read_u8(r);
	uint8_t is_dry = read_u8(r);

	out->slot = read_u64(r);
	out->rcode = read_u16(r);
	uint16_t error_code = read_u16(r);
	out->at = read_u32(r);
	out->n_warnings = read_u32(r);
	out->original_s = read_u64(r);
	out->fingerprint = read_u32(r);
	for (size_t i = 0; i < UNDO_FATES; i++)
		out->undone[i] = read_u32(r);
	if (validated > VALIDATED_STALE || is_dry > 1 || out->n_warnings > OUTCOME_WARNINGS_MAX)
		return ERR_MALFORMED;
	out->validated = (enum validated)validated;
	out->is_dry = is_dry == 1;
	out->error_code = (enum error_code)error_code; /* error_code_row checks the range */
	if (!read_subject(r, &out->subject))
		return ERR_MALFORMED;
	out->event_kinds = read_u64(r);
	if (!read_events(r, out))
		return ERR_MALFORMED;
	reason_read(r, &out->reason);
	const uint8_t advice = read_u8(r);
	out->advice = advice < ADVICE_COUNT ? (enum advice)advice : ADVICE_NONE;
	if (out->n_warnings > 0)
		out->warnings = arena_alloc(arena, out->n_warnings * sizeof *out->warnings);
	for (size_t i = 0; i < out->n_warnings; i++) {
		if (!read_warning(r, &out->warnings[i]))
			return ERR_MALFORMED;
	}
	return reader_done(r) ? OK : ERR_MALFORMED;
}

enum status
forward_result_read(struct arena *arena, struct forward_result *out, struct blob body)
{
	struct reader r = reader_make(body.data, body.len);

	memset(out, 0, sizeof *out);
	out->tag = read_u64(&r);
	uint8_t status = read_u8(&r);
	out->leader = read_u32(&r);
	out->slot = read_u64(&r);
	read_bytes(&r, &out->hash, sizeof out->hash);
	out->n_changed = read_u32(&r);
	if (r.bad || out->tag == 0)
		return ERR_MALFORMED;
	out->status = (enum status) - (int)status; /* may be unknown to us */
	return read_outcome(arena, &r, &out->outcome);
}
