/* Takes TXT rdata apart. It may come from a server that is not ours. */
#include "e164ctl/history_line.h"

#include "e164ctl/terminal.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { STRING_CAP = 256 }; /* a string of TXT rdata, with NUL */

/* Take the next string, and cut it at its first '='. @return false: there is
 * none. */
static bool
next_field(struct blob *txt, char name[STRING_CAP], const char **value)
{
	if (txt->len == 0 || 1u + txt->data[0] > txt->len)
		return false;
	size_t len = txt->data[0];
	memcpy(name, txt->data + 1, len);
	name[len] = '\0';
	txt->data += 1 + len;
	txt->len -= 1 + len;
	char *sign = strchr(name, '=');
	*value = sign == NULL ? "" : sign + 1;
	if (sign != NULL)
		*sign = '\0';
	return true;
}

char *
history_line_field(char *out, size_t cap, struct blob txt, const char *wanted)
{
	char name[STRING_CAP];
	const char *value;

	out[0] = '\0';
	while (next_field(&txt, name, &value)) {
		if (strcmp(name, wanted) == 0)
			snprintf(out, cap, "%s", value);
	}
	return out;
}

uint64_t
history_line_slot(struct blob txt)
{
	char text[STRING_CAP];

	return strtoull(history_line_field(text, sizeof text, txt, "slot"),
	    NULL, 10);
}

bool
history_line_changes_holder(struct blob txt)
{
	char kind[STRING_CAP];

	history_line_field(kind, sizeof kind, txt, "event");
	return strcmp(kind, "allocated") == 0 || strcmp(kind, "ported") == 0 ||
	    strcmp(kind, "released") == 0;
}

void
history_line_fill(struct json_message *message, struct blob txt)
{
	char name[STRING_CAP];
	const char *value;

	while (next_field(&txt, name, &value))
		message_set_text(message, name, value);
}

/* Print the fields that everybody expects first, without their names. */
static void
print_text(struct blob txt)
{
	static const char *const first[] = { "time", "slot", "event",
		"number" };
	const struct terminal out = terminal_of(stdout);
	char name[STRING_CAP];
	char text[STRING_CAP];
	const char *value;

	for (size_t i = 0; i < sizeof first / sizeof first[0]; i++) {
		history_line_field(text, sizeof text, txt, first[i]);
		if (text[0] == '\0')
			continue;
		fputs(i == 0 ? "" : i == 1 ? "  slot " : "  ", stdout);
		terminal_plain(&out, text);
	}
	while (next_field(&txt, name, &value)) {
		bool is_first = false;
		for (size_t i = 0; i < sizeof first / sizeof first[0]; i++)
			is_first = is_first || strcmp(name, first[i]) == 0;
		if (is_first)
			continue;
		fputs("  ", stdout);
		terminal_plain(&out, name);
		fputc(' ', stdout);
		terminal_plain(&out, value);
	}
	putchar('\n');
}

void
history_line_print(struct blob txt, bool is_json)
{
	if (!is_json) {
		print_text(txt);
		return;
	}
	struct json_message *message = message_create();
	history_line_fill(message, txt);
	size_t len = 0;
	char *line = message_encode(message, &len);
	puts(line);
	free(line);
	message_destroy(message);
}
