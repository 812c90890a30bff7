/*
 * Finds the numbers that a batch of messages asks for, so that the image can
 * load their memory in parallel.
 */
#include "query/query.h"

#include "dns/message.h"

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
	for (; n < TN_DIGITS_MAX && p[0] == 1 && p[1] >= '0' && p[1] <= '9';
	     n++, p += 2)
		digits |= (uint64_t)(p[1] - '0') << 4 * n;
	return tn_of_nibbles(digits, n);
}

void
query_prefetch(struct image_prefetch *out, const struct query_view *view,
    const struct blob *messages, size_t n)
{
	if (view->version == NULL)
		return;
	if (n > IMAGE_PREFETCH_MAX)
		n = IMAGE_PREFETCH_MAX;
	for (size_t i = 0; i < n; i++)
		out->numbers[i] = number_of(messages[i]);
	image_prefetch_begin(out, view->version, n);
}
