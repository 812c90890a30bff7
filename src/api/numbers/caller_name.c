/*
 * GET /v1/numbers/{number}/cnam returns the caller name as plain text, for switches that display
 * whatever body they get. For the same reason, http/call.c sends this route's errors without a
 * body. The route needs only the zone in memory, and runs on the HTTP thread.
 */
#include "api/routes.h"
#include "model/attribute.h"
#include "model/letter.h"
#include "serving/no_engine.h"
#include "zone/image.h"

#include <string.h>

/*
 * Keep only harmless characters: another carrier wrote the name, and a switch may put the name into
 * a header or a script. A dropped character separates words, so DOE,JANE becomes DOE JANE. The
 * apostrophe is an exception: O'NEIL becomes ONEIL.
 */
static struct blob
sanitize(struct arena *arena, struct blob name)
{
	static const char harmless[] = "0123456789.-&";
	uint8_t *text = arena_alloc(arena, name.len + 1);
	bool needs_space = false;
	size_t len = 0;

	for (size_t i = 0; i < name.len;) {
		size_t n_kept = 1;
		if (memchr(harmless, name.data[i], sizeof harmless - 1) == NULL)
			n_kept = letter_length(name.data + i, name.len - i);
		if (n_kept == 0) {
			needs_space |= len > 0 && name.data[i] != '\'';
			i++;
			continue;
		}
		if (needs_space)
			text[len++] = ' ';
		needs_space = false;
		memcpy(text + len, name.data + i, n_kept);
		len += n_kept;
		i += n_kept;
	}
	return (struct blob){ text, len };
}

static void
reply_name(struct http_call *call, const struct image_version *version)
{
	const struct owner owner = subject_owner(call->subject, "", "");
	struct blob name = { .len = 0 };
	struct node answer;

	image_get_answer(version, owner_blob(&owner), &call->arena, &answer);
	if (!attribute_in(answer.rrsets, ATTRIBUTE_CNAM, &name))
		(void)attribute_in(answer.inherited, ATTRIBUTE_CNAM, &name);
	http_reply_bytes(call, 200, "text/plain; charset=utf-8", sanitize(&call->arena, name));
}

void
http_get_caller_name(struct http_call *call)
{
	const struct image_version *version = http_version_acquire(call);

	if (version == NULL)
		http_refuse_no_zone(call);
	else
		reply_name(call, version);
	http_version_release(call);
}
