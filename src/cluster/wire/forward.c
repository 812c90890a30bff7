/*
 * Encodes and decodes forwarded requests and their results.
 */
#include "cluster/wire/forward.h"

#include "base/check.h"
#include "cluster/wire/frame.h"

#include <string.h>

_Static_assert(FORWARD_HEAD + REQUEST_BYTES_MAX <= PEER_BODY_MAX,
    "the longest request fits a frame");

enum status
forward_write(struct arena *arena, struct blob *out, uint64_t tag,
    const struct request *request)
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
forward_read(struct arena *arena, uint64_t *tag, struct request *out,
    struct blob body, struct reason *reason)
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

void
forward_result_write(struct writer *w, const struct forward_result *result)
{
	const struct outcome *outcome = &result->outcome;
	size_t n_kept = outcome->n_warnings < OUTCOME_WARNINGS_MAX ?
	    outcome->n_warnings :
	    OUTCOME_WARNINGS_MAX;

	write_u64(w, result->tag);
	write_u8(w, (uint8_t) - (int)result->status);
	write_u32(w, result->leader);
	write_u64(w, result->slot);
	write_bytes(w, &result->hash, sizeof result->hash);
	write_u32(w, result->n_changed);
	write_u8(w, (uint8_t)outcome->validated);
	write_u8(w, outcome->is_dry);
	write_u64(w, outcome->slot);
	write_u16(w, outcome->rcode);
	write_u16(w, (uint16_t)outcome->error_code);
	write_u32(w, (uint32_t)outcome->at);
	write_u32(w, (uint32_t)outcome->n_warnings);
	write_u8(w, (uint8_t)n_kept);
	write_u64(w, outcome->original_s);
	write_u32(w, outcome->fingerprint);
	for (size_t i = 0; i < UNDO_FATES; i++)
		write_u32(w, outcome->undone[i]);
	reason_write(w, &outcome->reason);
	warnings_write(w, outcome->warnings, n_kept);
	ensure(!w->bad);
}

static enum status
read_outcome(struct reader *r, struct outcome *out)
{
	uint8_t validated = read_u8(r);
	uint8_t is_dry = read_u8(r);

	out->slot = read_u64(r);
	out->rcode = read_u16(r);
	uint16_t error_code = read_u16(r);
	out->at = read_u32(r);
	out->n_warnings = read_u32(r);
	size_t n_kept = read_u8(r);
	out->original_s = read_u64(r);
	out->fingerprint = read_u32(r);
	for (size_t i = 0; i < UNDO_FATES; i++)
		out->undone[i] = read_u32(r);
	if (validated > VALIDATED_STALE || is_dry > 1 ||
	    n_kept > OUTCOME_WARNINGS_MAX || n_kept > out->n_warnings)
		return ERR_MALFORMED;
	out->validated = (enum validated)validated;
	out->is_dry = is_dry == 1;
	out->error_code = (enum error_code)
	    error_code; /* error_code_row checks the range */
	reason_read(r, &out->reason);
	warnings_read(r, out->warnings, n_kept);
	return reader_done(r) ? OK : ERR_MALFORMED;
}

enum status
forward_result_read(struct forward_result *out, struct blob body)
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
	out->status = (enum status) - (int)status; /* may be a new one */
	return read_outcome(&r, &out->outcome);
}
