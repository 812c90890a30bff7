/*
 * Splits a zone file into entries (RFC 1035 5.1). An entry is a record or a directive, and may span
 * several lines in parentheses. The file reader of ldns is no use here: it drops comments, and the
 * zone files that e164d exports mark some records with comments (api/numbers/records_read.c).
 */
#ifndef E164CTL_ZONEFILE_ENTRY_H
#define E164CTL_ZONEFILE_ENTRY_H

#include "base/status.h"
#include "csv/row.h"
#include "csv/source.h"

#include <stdbool.h>

enum {
	ENTRY_BYTES_MAX = 256 * 1024,
	/* Reading gives up after this many bytes of one entry, with its comments. */
	ENTRY_READ_MAX = 1024 * 1024,
};

struct entry {
	/* The entry ends in the comment "; derived", with which an export marks a record that the
	 * registry computes and does not store. */
	bool is_derived;
	/* The entry begins with ";e164d: ". A name server takes it for a comment, but we read the
	 * rest as a record. */
	bool is_hidden;
	/* The entry as one line, without comments and parentheses. It has at
	 * least one word, and begins with a space if the owner is omitted. */
	char text[ENTRY_BYTES_MAX];
};

struct word {
	char *text;     /* escapes are not decoded */
	bool is_quoted; /* it was quoted; text lacks the quotes */
	bool has_quote; /* text contains an unescaped quote */
};

/*
 * Read the next entry. Control characters, unbalanced quotes or parentheses, and oversized entries
 * are rejected.
 *
 * @param error out: gets the position of the entry even on success.
 * @return OK; ERR_NOT_FOUND at the end of the file; ERR_MALFORMED, after which reading may
 * continue; ERR_TOO_LONG past ENTRY_READ_MAX; ERR_IO. The last three set error.
 */
enum status entry_read(struct entry *out, struct source *source, struct row_error *error);

/* Split the first word off *rest, in place.
 * @return false if there is none; the word is then empty. */
bool word_next(struct word *out, char **rest);

#endif
