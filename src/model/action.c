/* Extracts, formats and parses action ids. */
#include "model/action.h"

#include "base/encoding.h"

#include <string.h>

/* The offset of the action id within the id of a request. */
enum { AT_ACTION = HASH_LEN - ACTION_LEN };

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
	return hex_format(out, action->bytes, ACTION_LEN);
}

bool
action_parse(struct action *out, struct blob text)
{
	struct action action = { { 0 } };

	if (!hex_is_lower(text) || !hex_parse(action.bytes, ACTION_LEN, text))
		return false;
	*out = action;
	return true;
}
