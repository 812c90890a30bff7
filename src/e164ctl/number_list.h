/*
 * The numbers, blocks and ranges of one command, from its arguments or from a
 * file. Each line of a file has one number, and may have its port code behind
 * it, as `port-code` prints them. Empty lines and lines that begin with #
 * are skipped.
 */
#ifndef E164CTL_NUMBER_LIST_H
#define E164CTL_NUMBER_LIST_H

#include "base/reason.h"
#include "model/pin.h"

enum { SPELLING_TEXT = 80 }; /* bytes, including the NUL */

struct listed_number {
	char text[SPELLING_TEXT]; /* as written: the registrar parses it */
	char code[PIN_MAX + 1];   /* "": none */
};

/* An empty list is all zeros. */
struct number_list {
	struct listed_number *items;
	size_t n;
	size_t cap;
};

/* Whether a text has digits, and only characters that numbers are written
 * with. */
bool number_is_spelling(const char *text);

/* Append a number. @return OK; ERR_MALFORMED or ERR_FULL with reason. */
MUST_CHECK enum status number_list_add(struct number_list *list,
    const char *text, struct reason *reason);

/*
 * Append the numbers of a file. @param path "-" is standard input.
 * @return OK; otherwise reason names the file and the line.
 */
MUST_CHECK enum status number_list_read(struct number_list *list,
    const char *path, struct reason *reason);

/* Free the list's memory. */
void number_list_fini(struct number_list *list);

#endif
