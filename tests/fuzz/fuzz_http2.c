/*
 * Frames of an HTTP/2 connection, behind its preface: the server survives them,
 * and frees all that the client made it hold.
 */
#include "fuzz/fuzz.h"
#include "fuzz/web_scene.h"

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	/* RFC 9113 3.4, with an empty SETTINGS frame */
	static const uint8_t preface[] = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
					 "\0\0\0\4\0\0\0\0\0";

	web_scene_visit((struct blob){ preface, sizeof preface - 1 },
	    (struct blob){ data, len });
	return 0;
}
