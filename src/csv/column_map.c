/* Matches the rules of a column map with the headings of a table. */
#include "csv/column_map.h"

#include "base/text.h"
#include "csv/heading.h"
#include "dns/name.h"

#include <stdlib.h>
#include <string.h>

/* Remove the blanks around a text, in place. */
static char *
trim(char *text)
{
	size_t len = strlen(text);

	while (len > 0 && text[len - 1] == ' ')
		text[--len] = '\0';
	return text + strspn(text, " ");
}

static bool
is_same(struct blob a, struct blob b)
{
	return a.len == b.len && dns_equal(a.data, b.data, a.len);
}

struct blob
column_map_find(const char *map, struct blob heading)
{
	for (const char *sign; (sign = strchr(map, '=')) != NULL;) {
		const struct blob key =
		    text_trim((struct blob){ (const uint8_t *)map, (size_t)(sign - map) });
		const struct blob name = { (const uint8_t *)sign + 1, strcspn(sign + 1, ",") };
		const bool is_position = strspn((const char *)key.data, "0123456789") >= key.len;
		if (!is_position && (is_same(key, heading) || heading_equals(key, heading)))
			return text_trim(name);
		map = sign + 1 + name.len;
		map += *map == ',';
	}
	return blob_of_text("");
}

bool
column_map_ignores_others(const char *map)
{
	return map != nullptr &&
	    is_same(column_map_find(map, blob_of_text("*")), blob_of_text(COLUMN_IGNORE));
}

/* Find the column that a rule names. @param key a heading or a position. */
static bool
find_column(size_t *out, const char *key, const struct fields_record *header, struct reason *reason)
{
	const size_t len = strlen(key);
	size_t n_found = 0;

	if (strspn(key, "0123456789") == len) {
		*out = strtoul(key, NULL, 10) - 1;
		if (*out >= header->n)
			reason_set(
			    reason, "there is no column %.20s: the file has %zu", key, header->n);
		return *out < header->n;
	}
	/* Punctuation counts only where it tells headings apart, as in "Line" and "Line #". */
	for (int is_exact = 1; is_exact >= 0 && n_found == 0; is_exact--) {
		for (size_t i = 0; i < header->n; i++) {
			const struct blob heading = header->fields[i].text;
			if (is_exact ? is_same(heading, blob_of_text(key)) :
				       heading_equals(heading, blob_of_text(key))) {
				*out = i;
				n_found++;
			}
		}
	}
	if (n_found == 0)
		reason_set(
		    reason, "no column has the heading '%.100s': check it against the file", key);
	else if (n_found > 1)
		reason_set(reason,
		    "%zu columns have the heading '%.100s': name one by its position, as in "
		    "%zu=number",
		    n_found, key, *out + 1);
	return n_found == 1;
}

bool
column_map_apply(
    char *names[FIELDS_MAX], char *map, const struct fields_record *header, struct reason *reason)
{
	/* The name that a rule such as "*=ignore" gives to all remaining columns. */
	char *others = NULL;

	memset(names, 0, FIELDS_MAX * sizeof *names);
	for (char *rest = map; rest != NULL;) {
		const char *key = trim(strsep(&rest, "="));
		char **name = &others;
		size_t at = 0;
		if (rest == NULL || key[0] == '\0') {
			reason_set(reason,
			    "'%.100s' does not say what a column holds: write HEADING=NAME, such "
			    "as "
			    "'Phone Number=number'",
			    key);
			return false;
		}
		if (strcmp(key, "*") != 0) {
			if (!find_column(&at, key, header, reason))
				return false;
			name = &names[at];
		}
		if (*name != NULL) {
			reason_set(reason, "the column '%.100s' is named twice", key);
			return false;
		}
		*name = trim(strsep(&rest, ","));
	}
	for (size_t i = 0; i < header->n; i++) {
		if (names[i] == NULL)
			names[i] = others;
	}
	return true;
}
