/*
 * Heads as text. The file is small, so it is replaced as a whole, and a crash
 * never leaves half a line.
 */
#include "state/heads.h"

#include "base/arena.h"
#include "base/date.h"
#include "sys/file.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
	LINE_CAP = DATE_TEXT + HEAD_TEXT + 1,
	FILE_MAX = 100 * 366 * LINE_CAP, /* bytes */
	SLOT_DIGITS_MAX = 19,
};

char *
head_format(char out[HEAD_TEXT], const struct head *head)
{
	char *at = out + snprintf(out, HEAD_TEXT, "%" PRIu64 " ", head->slot);

	for (size_t i = 0; i < HASH_LEN; i++)
		snprintf(at + 2 * i, 3, "%02x", head->hash.bytes[i]);
	return out;
}

bool
head_parse(struct head *out, const char *text)
{
	if (strlen(text) > DATE_LEN && text[DATE_LEN] == ' ' &&
	    date_is_valid((struct blob){ (const uint8_t *)text, DATE_LEN }))
		text += DATE_LEN + 1;
	const size_t n = strspn(text, "0123456789");
	if (n == 0 || n > SLOT_DIGITS_MAX || (text[n] != ' ' && text[n] != ':'))
		return false;
	const char *hex = text + n + 1;
	if (strspn(hex, "0123456789abcdefABCDEF") != 2 * HASH_LEN ||
	    hex[2 * HASH_LEN] != '\0')
		return false;
	out->slot = strtoull(text, NULL, 10);
	for (size_t i = 0; i < HASH_LEN; i++) {
		const char pair[] = { hex[2 * i], hex[2 * i + 1], '\0' };
		out->hash.bytes[i] = (uint8_t)strtoul(pair, NULL, 16);
	}
	return out->slot > 0;
}

enum status
heads_add(const char *path, uint64_t time_ms, const struct head *head,
    struct reason *reason)
{
	char date[DATE_TEXT];
	char text[HEAD_TEXT];
	struct arena arena;
	size_t len = 0;

	arena_init(&arena);
	char *lines = arena_alloc(&arena, FILE_MAX + LINE_CAP);
	enum status status = file_load(path, lines, FILE_MAX, &len, reason);
	if (status == ERR_NOT_FOUND)
		status = OK;
	if (status == OK && strstr(lines, date_format(date, time_ms)) == NULL) {
		len += (size_t)snprintf(lines + len, LINE_CAP, "%s %s\n", date,
		    head_format(text, head));
		status = file_replace(&file_ops_system, path, lines, len, 0600,
		    reason);
	}
	arena_fini(&arena);
	return status;
}
