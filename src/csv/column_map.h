/*
 * A column map says what the columns of a CSV file hold, so that a file with other headings than
 * ours can be imported as it is. The map is a list of rules, separated by commas:
 *
 *	Phone Number=number,3=route,*=ignore
 *
 * A rule begins with a heading, whose case, blanks and punctuation do not matter; with the position
 * of a column, counted from 1; or with '*' for all columns that no other rule names. After '='
 * comes one of our column names, or "ignore". A heading may contain commas, but one that contains
 * '=' needs its position.
 *
 * Any thread may call this.
 */
#ifndef CSV_COLUMN_MAP_H
#define CSV_COLUMN_MAP_H

#include "csv/fields.h"

enum { COLUMN_MAP_MAX = 8192 }; /* in bytes, including the NUL */

#define COLUMN_IGNORE "ignore"

/*
 * Find the name that a map gives to each column.
 * @param names out: for each column, a name that points into `map`, or NULL if no rule applies. The
 * caller must check that an import knows these names.
 * @param map is cut into pieces by NUL characters.
 * @param header the line with the headings.
 * @return false, with a reason, if a rule is malformed, matches no column or several, or matches a
 * column that has a rule already. The caller should then import nothing.
 */
MUST_CHECK bool column_map_apply(
    char *names[FIELDS_MAX], char *map, const struct fields_record *header, struct reason *reason);

/* Return the name that a map gives to a column with this heading, or an empty blob if no rule has
 * that heading. The result points into `map`. */
struct blob column_map_find(const char *map, struct blob heading);

/* Whether a map has the rule "*=ignore". @param map may be NULL. */
bool column_map_ignores_others(const char *map);

#endif
