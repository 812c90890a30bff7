/*
 * Finds the entries of a zone file (RFC 1035 5.1): a record or directive, which
 * may extend over several lines in parentheses. The file reader of ldns cannot
 * do this for us, because it drops comments, and we need "; derived".
 */
#ifndef E164CTL_ZONEFILE_ENTRY_H
#define E164CTL_ZONEFILE_ENTRY_H

#include "base/status.h"
#include "e164ctl/zonefile/row.h"
#include "e164ctl/zonefile/source.h"

#include <stdbool.h>

enum { ENTRY_BYTES_MAX = 256 * 1024 };

struct entry {
	bool is_derived; /* ends in the comment "; derived" */
	/* One line without comments and parentheses. It has at least one word,
	 * and begins with a space if the owner is omitted. */
	char text[ENTRY_BYTES_MAX];
};

struct word {
	char *text;     /* escapes are unchanged */
	bool is_quoted; /* it was in quotes, which text does not have */
	bool has_quote; /* text has a quote that is not escaped */
};

/*
 * Read the next entry. Control characters, unbalanced quotes or parentheses and
 * entries above the limit are refused.
 *
 * @param fault out: the place of the entry, also on success.
 * @return OK; ERR_NOT_FOUND at the end; ERR_MALFORMED with fault: the next
 * entry can be read; ERR_IO with fault.
 */
MUST_CHECK enum status entry_read(struct entry *out, struct source *source,
    struct row_error *fault);

/* Cut the first word off *rest, in place. @return false if there is none; the
 * word is empty then. */
bool word_next(struct word *out, char **rest);

#endif
