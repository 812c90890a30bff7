/*
 * Cleans a text of all that nobody sees in a spreadsheet, so that cells which look the same are the
 * same. Any thread may call these functions.
 */
#ifndef CSV_CLEAN_H
#define CSV_CLEAN_H

#include "csv/fields.h"

/* Remove white space of any kind, and invisible marks, from both ends of a text in UTF-8. */
struct blob clean_trim(struct blob text);

/*
 * Clean a text: trim it, turn each line break or tab into a blank, and normalize it to NFC.
 * @return a string that the caller frees; NULL if the text is not UTF-8.
 */
char *clean_text(struct blob text);

/*
 * Clean each field of a record, and remove the guard ="..." around it. The other guard, a leading
 * apostrophe, stays, because it also tells '- from - (see cell_text).
 * @param verbatim the index of a field that keeps its line breaks, or FIELDS_MAX.
 * @return NULL; or the first field that is not UTF-8.
 */
const struct field *clean_fields(struct fields_record *record, size_t verbatim);

/* Write a field's digits of any script, such as Arabic or full-width ones, as ASCII digits. */
void clean_digits(struct fields_record *record, struct field *field);

#endif
