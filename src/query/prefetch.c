/*
 * Finds the numbers that a batch of messages asks for, so that the image can
 * load their memory in parallel.
 */
#include "query/query.h"

#include "base/compiler.h"
#include "dns/message.h"
#include "image/prefetch.h"

enum { BATCH_MAX = 64 }; /* further messages are left out */

/* Read the labels of one digit at the start of the question's name; the last
 * one is the number's first digit. The message is not checked: a wrong number
 * only loads the wrong memory. */
static struct tn
number_of(struct blob message)
{
	const uint8_t *p = message.data + MESSAGE_HEADER;
	uint64_t digits = 0;
	unsigned n = 0;

	if (message.len < MESSAGE_HEADER + 2 * TN_DIGITS_MAX)
		return (struct tn){ 0 };
	for (; n < TN_DIGITS_MAX; n++) {
		const unsigned digit = get_u16(p + 2 * n) - (1u << 8 | '0');
		if (digit > 9)
			break;
		digits |= (uint64_t)digit << 4 * n;
	}
	return tn_of_nibbles(digits, n);
}

void
query_prefetch(const struct query_view *view, const struct blob *messages,
    size_t n)
{
	struct image_prefetch batch[BATCH_MAX] UNINITIALIZED;

	if (view->version == NULL)
		return;
	if (n > BATCH_MAX)
		n = BATCH_MAX;
	for (size_t i = 0; i < n; i++)
		batch[i].number = number_of(messages[i]);
	image_prefetch(view->version, batch, n);
}
