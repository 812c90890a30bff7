/*
 * Joins the lines of a zone file into entries, and splits entries into words
 * (RFC 1035 5.1).
 */
#include "e164ctl/zonefile/entry.h"

#include <string.h>

struct entry_scan {
	size_t len;        /* the length of the entry's text so far */
	size_t n_read;     /* bytes that the entry has taken from the file */
	bool is_open;      /* between parentheses */
	bool is_quoted;    /* between quotes */
	bool is_escaped;   /* after a backslash */
	const char *error; /* the first error in the entry, or NULL */
};

static void
scan_fail(struct entry_scan *scan, const char *error)
{
	if (scan->error == NULL)
		scan->error = error;
}

/* Consume the next byte, like source_getc. Past ENTRY_READ_MAX, act as if the file had ended. */
static int
scan_getc(struct entry_scan *scan, struct source *source)
{
	return ++scan->n_read > ENTRY_READ_MAX ? SOURCE_END : source_getc(source);
}

/* Consume input for as long as it matches `text`. @return whether all of `text` matched. */
static bool
skip_text(struct source *source, const char *text)
{
	for (; *text != '\0' && source_peek(source) == *text; text++)
		(void)source_getc(source);
	return *text == '\0';
}

/* Skip a comment, whose ";" has been read, and note whether it is "; derived". If an entry begins
 * with ";e164d: ", skip only that marker, because a record follows it. */
static void
skip_comment(struct entry_scan *scan, struct entry *entry, struct source *source)
{
	int c;

	if (scan->len == 0 && skip_text(source, "e164d: ")) {
		entry->is_hidden = true;
		return;
	}
	entry->is_derived = skip_text(source, " derived");
	while ((c = source_peek(source)) >= 0 && c != '\n' && scan_getc(scan, source) >= 0)
		entry->is_derived &= c == '\r';
}

/* Append a line to the entry, up to its newline. */
static void
scan_line(struct entry_scan *scan, struct entry *entry, struct source *source)
{
	int c;

	while ((c = scan_getc(scan, source)) >= 0 && c != '\n') {
		if (scan->is_escaped) {
			scan->is_escaped = false;
		} else if (c == '\\') {
			scan->is_escaped = true;
		} else if (c == '"') {
			scan->is_quoted = !scan->is_quoted;
		} else if (!scan->is_quoted && c == ';') {
			skip_comment(scan, entry, source);
			continue;
		} else if (!scan->is_quoted && (c == '(' || c == ')')) {
			if (scan->is_open == (c == '('))
				scan_fail(scan, "unbalanced parentheses");
			scan->is_open = c == '(';
			c = ' ';
		} else if (!scan->is_quoted && (c == '\t' || c == '\r')) {
			c = ' ';
		}
		if ((c < ' ' && c != '\t') || c == 0x7f)
			scan_fail(scan, "control characters are not allowed");
		if (scan->len + 2 < sizeof entry->text)
			entry->text[scan->len++] = (char)c;
		else
			scan_fail(scan,
			    scan->is_open ?
				"a parenthesis of this record is not closed within 256 KiB" :
				"the record is longer than 256 KiB");
	}
	if (scan->is_escaped)
		scan_fail(scan, "nothing follows a '\\'");
	if (scan->is_quoted)
		scan_fail(scan, "the closing quote is missing");
	scan->is_escaped = scan->is_quoted = false;
	if (scan->len + 1 < sizeof entry->text)
		entry->text[scan->len++] = ' ';
	entry->text[scan->len] = '\0';
}

enum status
entry_read(struct entry *out, struct source *source, struct row_error *error)
{
	struct entry_scan scan;

	do {
		if (source_peek(source) == SOURCE_END)
			return ERR_NOT_FOUND;
		scan = (struct entry_scan){ .len = 0 };
		out->is_derived = out->is_hidden = false;
		error->path = source->path;
		error->at = (struct position){ source->line, 1 };
		int next;
		do {
			scan_line(&scan, out, source);
			next = source_peek(source);
			/* Continue while a parenthesis is open. After an error, stop at the next
			 * line that begins with an owner name, so that reading can resume there. */
		} while (scan.is_open && next >= 0 && scan.n_read <= ENTRY_READ_MAX &&
		    (scan.error == NULL || next <= ' ' || next == ')'));
		if (source->error != 0) {
			reason_set(&error->reason, "%s", source_error_text(source->error));
			return ERR_IO;
		}
		if (scan.n_read > ENTRY_READ_MAX) {
			reason_set(&error->reason, "%s",
			    scan.is_open ?
				"a parenthesis of this record is not closed within 1 MiB" :
				"the line is longer than 1 MiB: is this a zone file?");
			return ERR_TOO_LONG;
		}
		if (scan.is_open)
			scan_fail(&scan, "unbalanced parentheses");
		if (scan.error != NULL) {
			reason_set(&error->reason, "%s", scan.error);
			return ERR_MALFORMED;
		}
	} while (strspn(out->text, " ") == scan.len);
	return OK;
}

bool
word_next(struct word *out, char **rest)
{
	char *start = *rest + strspn(*rest, " \t");
	char *c = start;
	size_t n_quotes = 0;

	for (; *c != '\0'; c++) {
		if (*c == '\\' && c[1] != '\0')
			c++;
		else if (*c == '"' && ++n_quotes == 2 && *start == '"')
			break;
		else if ((*c == ' ' || *c == '\t') && n_quotes % 2 == 0)
			break;
	}
	out->is_quoted = *c == '"';
	out->has_quote = n_quotes > 0 && !out->is_quoted;
	out->text = start + out->is_quoted;
	*rest = c + (*c != '\0');
	*c = '\0';
	return c > start;
}
