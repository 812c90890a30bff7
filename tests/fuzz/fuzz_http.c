/*
 * Heads of HTTP/1 requests: read or refused with a sentence, and never read
 * differently when more bytes follow. The server survives the bytes as a whole
 * connection, too.
 */
#include "fuzz/fuzz.h"
#include "fuzz/web_scene.h"

#include "api/web/http_head.h"

#include <string.h>

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	static struct http_head request;
	static struct http_head again;

	web_scene_visit((struct blob){ NULL, 0 }, (struct blob){ data, len });
	if (len > REQUEST_HEAD_MAX)
		return 0;
	size_t used = http_head_read(&request, (const char *)data, len);
	FUZZ_CHECK(used <= len);
	if (used == 0)
		return 0;
	FUZZ_CHECK((request.status == 0) == (request.why == NULL));
	if (request.status != 0)
		return 0;
	FUZZ_CHECK(request.target[0] == '/' && request.host[0] != '\0');
	FUZZ_CHECK(http_head_read(&again, (const char *)data, used) == used);
	FUZZ_CHECK(memcmp(&request, &again, sizeof request) == 0);
	return 0;
}
