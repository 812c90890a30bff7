/* Reads the lists of number_list.h. */
#include "e164ctl/number_list.h"

#include "base/xalloc.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { NUMBERS_MAX = 1000000, LINE_LEN_MAX = 256 };

static const char separators[] = " \t,;\r\n";

bool
number_is_spelling(const char *text)
{
	return text[strspn(text, "0123456789+ -./()*")] == '\0' &&
	    strpbrk(text, "0123456789") != NULL;
}

enum status
number_list_add(struct number_list *list, const char *text,
    struct reason *reason)
{
	if (list->n == NUMBERS_MAX) {
		reason_set(reason, "more than %d numbers", NUMBERS_MAX);
		return ERR_FULL;
	}
	if (!number_is_spelling(text) || strlen(text) >= SPELLING_TEXT) {
		reason_set(reason,
		    "expected a number, a block PREFIX* or a range "
		    "FIRST..LAST");
		return ERR_MALFORMED;
	}
	if (list->n == list->cap) {
		list->cap = list->cap * 2 + 16;
		list->items = xrealloc(list->items,
		    list->cap * sizeof *list->items);
	}
	list->items[list->n] = (struct listed_number){ 0 };
	strcpy(list->items[list->n++].text, text);
	return OK;
}

/* Cut a text off before the separators in front of `end`. @return its end. */
static char *
trim(const char *text, char *end)
{
	while (end > text && strchr(separators, end[-1]) != NULL)
		end--;
	*end = '\0';
	return end;
}

/* A number may have spaces, too. But no part of it is as long as a code. */
static enum status
add_line(struct number_list *list, char *line, struct reason *reason)
{
	line += strspn(line, separators);
	char *code = trim(line, line + strlen(line));

	if (line[0] == '\0' || line[0] == '#')
		return OK;
	while (code > line && strchr(separators, code[-1]) == NULL)
		code--;
	size_t len = strlen(code);
	bool has_code = code > line && len >= CODE_MIN && len <= PIN_MAX &&
	    !(number_is_spelling(code) && strstr(code, "..") != NULL);
	if (has_code)
		(void)trim(line, code);
	enum status status = number_list_add(list, line, reason);
	if (status == OK && has_code)
		memcpy(list->items[list->n - 1].code, code, len);
	return status;
}

enum status
number_list_read(struct number_list *list, const char *path,
    struct reason *reason)
{
	FILE *in = strcmp(path, "-") == 0 ? stdin : fopen(path, "r");
	struct reason why;
	char line[LINE_LEN_MAX];
	enum status status = OK;

	for (size_t n = 1;
	     in != NULL && status == OK && fgets(line, sizeof line, in) != NULL;
	     n++) {
		reason_set(&why, "the line is too long, or not text");
		status = strchr(line, '\n') != NULL || feof(in) ?
		    add_line(list, line, &why) :
		    ERR_TOO_LONG;
		if (status != OK)
			reason_set(reason, "%.200s:%zu: %.250s", path, n,
			    why.text);
	}
	if (in == NULL || ferror(in)) {
		reason_set(reason, "%.200s: %s", path, strerror(errno));
		status = ERR_IO;
	}
	if (in != NULL && in != stdin)
		fclose(in);
	return status;
}

void
number_list_fini(struct number_list *list)
{
	free(list->items);
	*list = (struct number_list){ .items = NULL };
}
