/* Extracts, formats and parses action ids. */
#include "model/action.h"

#include <string.h>

enum { AT_ACTION = HASH_LEN - ACTION_LEN }; /* in the id of a request */

static const char hex_digits[] = "0123456789abcdef";

struct action
action_of(const struct hash *id)
{
	struct action action;

	memcpy(action.bytes, id->bytes + AT_ACTION, ACTION_LEN);
	return action;
}

void
action_assign(struct hash *id, const struct action *action)
{
	memcpy(id->bytes + AT_ACTION, action->bytes, ACTION_LEN);
}

bool
action_equal(const struct action *a, const struct action *b)
{
	return memcmp(a->bytes, b->bytes, ACTION_LEN) == 0;
}

char *
action_format(char out[ACTION_TEXT], const struct action *action)
{
	for (size_t i = 0; i < ACTION_LEN; i++) {
		out[2 * i] = hex_digits[action->bytes[i] >> 4];
		out[2 * i + 1] = hex_digits[action->bytes[i] & 15];
	}
	out[ACTION_TEXT - 1] = '\0';
	return out;
}

bool
action_parse(struct action *out, struct blob text)
{
	struct action action = { { 0 } };

	if (text.len != ACTION_TEXT - 1)
		return false;
	for (size_t i = 0; i < text.len; i++) {
		const char *digit = memchr(hex_digits, text.data[i], 16);
		if (digit == NULL)
			return false;
		action.bytes[i / 2] = (uint8_t)(action.bytes[i / 2] << 4 | (digit - hex_digits));
	}
	*out = action;
	return true;
}
