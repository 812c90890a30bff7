/*
 * Encodes and decodes the frames of the control socket.
 */
#include "api/socket_frame.h"

#include "base/check.h"
#include "rules/rules.h"

#include <string.h>

void
frame_head(uint8_t *out, enum frame_kind kind, size_t payload_len)
{
	require(payload_len < FRAME_MAX);
	put_u32(out, (uint32_t)(payload_len + 1));
	out[4] = (uint8_t)kind;
}

enum status
frame_parse(struct frame *out, struct blob data, size_t max, size_t *used)
{
	struct reader r = reader_make(data.data, data.len);

	*used = 0;
	if (data.len < FRAME_HEAD)
		return OK;
	size_t len = read_u32(&r);
	uint8_t kind = read_u8(&r);
	if (len == 0 || len > max || kind < FRAME_CALL || kind > FRAME_END)
		return ERR_MALFORMED;
	if (data.len < 4 + len)
		return OK;
	out->kind = (enum frame_kind)kind;
	out->payload = (struct blob){ data.data + FRAME_HEAD, len - 1 };
	*used = 4 + len;
	return OK;
}

_Static_assert(OUTCOME_WARNINGS_MAX *(6 + REASON_CAP) + REASON_CAP + 64 <
	ANSWER_MAX,
    "an OUTCOME has space for all warnings");

void
answer_write(struct writer *w, const struct answer *answer)
{
	require(answer->n_kept <= OUTCOME_WARNINGS_MAX);
	write_u32(w, answer->tag);
	write_u8(w, (uint8_t) - (int)answer->status);
	write_u16(w, answer->rcode);
	write_u16(w, answer->error_code);
	write_u32(w, answer->at);
	write_u64(w, answer->slot);
	write_u32(w, answer->n_changed);
	write_u32(w, answer->n_warnings);
	write_u8(w, answer->n_kept);
	reason_write(w, &answer->reason);
	warnings_write(w, answer->warnings, answer->n_kept);
	ensure(!w->bad);
}

enum status
answer_read(struct answer *out, struct blob payload)
{
	struct reader r = reader_make(payload.data, payload.len);

	memset(out, 0, sizeof *out);
	out->tag = read_u32(&r);
	uint8_t status = read_u8(&r);
	out->rcode = read_u16(&r);
	out->error_code = read_u16(&r);
	out->at = read_u32(&r);
	out->slot = read_u64(&r);
	out->n_changed = read_u32(&r);
	out->n_warnings = read_u32(&r);
	out->n_kept = read_u8(&r);
	if (status >= STATUS_COUNT || out->n_kept > OUTCOME_WARNINGS_MAX)
		return ERR_MALFORMED;
	out->status = (enum status) - (int)status;
	reason_read(&r, &out->reason);
	warnings_read(&r, out->warnings, out->n_kept);
	return reader_done(&r) ? OK : ERR_MALFORMED;
}
