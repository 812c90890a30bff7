/*
 * GET /v1/numbers/{number}/cnam: the caller name as plain text, for switches that display whatever
 * body they get. For their sake the core also leaves this route's errors empty (http/call.c). It
 * needs only the image, and runs on the HTTP thread.
 */
#include "api/routes.h"
#include "model/attribute.h"
#include "zone/image.h"

#include <string.h>

/* Another carrier wrote the name, and a switch may put it into a header or a script. */
static bool
is_harmless(uint8_t c)
{
	return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') ||
	    (c != '\0' && strchr(" .-&", c) != NULL);
}

static void
reply_name(struct http_call *call, const struct image_version *version)
{
	const struct owner owner = subject_owner(call->subject, "", "");
	struct blob name = { .len = 0 };
	struct node answer;
	size_t len = 0;

	image_get_answer(version, owner_blob(&owner), &call->arena, &answer);
	if (!attribute_in(answer.rrsets, ATTRIBUTE_CNAM, &name))
		(void)attribute_in(answer.inherited, ATTRIBUTE_CNAM, &name);
	uint8_t *text = arena_alloc(&call->arena, name.len + 1);
	for (size_t i = 0; i < name.len; i++) {
		if (is_harmless(name.data[i]))
			text[len++] = name.data[i];
	}
	http_reply_bytes(call, 200, "text/plain", (struct blob){ text, len });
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
