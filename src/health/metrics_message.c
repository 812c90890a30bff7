/*
 * Both messages are fixed, up to the rdata of the answer.
 */
#include "health/metrics_message.h"

#include <string.h>

#define QUESTION "\7metrics\5e164d\0\0\20\0\3"

static const char query[] = "\0\0\0\0\0\1\0\0\0\0\0\0" QUESTION;
/* QR and AA; the record has a pointer as its owner, and no TTL */
static const char answer[] = "\0\0\204\0\0\1\0\1\0\0\0\0" QUESTION
			     "\300\14\0\20\0\3\0\0\0\0";

struct blob
metrics_query(void)
{
	return (struct blob){ (const uint8_t *)query, sizeof query - 1 };
}

bool
metrics_is_query(struct blob message)
{
	return message.len == sizeof query - 1 &&
	    memcmp(message.data, query, message.len) == 0;
}

void
metrics_answer_write(struct writer *w, const char *text)
{
	size_t left = strlen(text);

	write_bytes(w, answer, sizeof answer - 1);
	write_u16(w, (uint16_t)(left + (left + UINT8_MAX - 1) / UINT8_MAX));
	while (left > 0) {
		size_t len = left < UINT8_MAX ? left : UINT8_MAX;
		write_u8(w, (uint8_t)len);
		write_bytes(w, text, len);
		text += len;
		left -= len;
	}
}

bool
metrics_answer_read(struct writer *w, struct blob message)
{
	struct reader r = reader_make(message.data, message.len);
	const uint8_t *head = reader_take(&r, sizeof answer - 1);
	size_t rdlen = read_u16(&r);

	if (r.bad || memcmp(head, answer, sizeof answer - 1) != 0 ||
	    rdlen != reader_left(&r))
		return false;
	while (reader_left(&r) > 0) {
		size_t len = read_u8(&r);
		const uint8_t *string = reader_take(&r, len);
		if (r.bad)
			return false;
		write_bytes(w, string, len);
	}
	return !w->bad;
}
