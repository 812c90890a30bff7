/* The parts of national numbering plans that have another country code. The French prefixes are
 * those of Arcep's plan and of its list of allocations, MAJNUM. */
#include "phone/shared_plan.h"

#include "base/bytes.h"

#include <stdio.h>
#include <string.h>

enum { PREFIXES_MAX = 24 };

/* France and its overseas departments dial each other's numbers in national form. */
#define FRENCH "33", "262", "590", "594", "596"

/* A row matches a number if the caller's country code is in `callers`, and the national number
 * begins with one of `prefixes`. The first matching row applies. */
static const struct {
	const char *callers[6];
	/* The real number is `code`, followed by the national number without its first n_dropped
	 * digits. `code` is a country code, perhaps with digits that replace the dropped ones. */
	const char *code;
	size_t n_dropped;
	const char *prefixes[PREFIXES_MAX];
} parts[] = {
	/* Réunion and Mayotte */
	{ { FRENCH }, "262", 0,
	    { "262", "263", "269", "639", "692", "693", "7008", "7009", "7092", "70935", "70936",
		"70937", "9398", "9399", "9478", "9479", "9762", "9763", "9769" } },
	/* Saint Pierre and Miquelon */
	{ { FRENCH }, "508", 3, { "508" } },
	{ { FRENCH }, "508", 0, { "7085" } },
	/* Guadeloupe, Saint Martin and Saint Barthélemy */
	{ { FRENCH }, "590", 0,
	    { "590", "690", "691", "7005", "7090", "9395", "9475", "9760", "9761" } },
	/* French Guiana */
	{ { FRENCH }, "594", 0,
	    { "594", "694", "7006", "70930", "70931", "70932", "70933", "9396", "9476", "9764",
		"9765" } },
	/* Martinique */
	{ { FRENCH }, "596", 0,
	    { "596", "696", "697", "7007", "7091", "9397", "9477", "9766", "9767" } },
	/* the geographic and mobile numbers of metropolitan France */
	{ { FRENCH }, "33", 0,
	    { "1", "2", "3", "4", "5", "6", "73", "74", "75", "76", "77", "78" } },
	/* Northern Ireland's 028 is 048 in Ireland */
	{ { "353" }, "4428", 2, { "48" } },
	/* San Marino */
	{ { "39" }, "378", 0, { "0549" } },
};

/* Return the first text in a NULL-terminated list that `digits` begins with, or NULL. */
static const char *
find_prefix(const char *digits, const char *const *list)
{
	while (*list != NULL && !text_begins_with(digits, *list))
		list++;
	return *list;
}

bool
shared_plan_correct(char out[PHONE_TEXT], const char *digits)
{
	for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++) {
		const char *caller = find_prefix(digits, parts[i].callers);
		if (caller == NULL)
			continue;
		const char *national = digits + strlen(caller);
		if (find_prefix(national, parts[i].prefixes) == NULL)
			continue;
		snprintf(out, PHONE_TEXT, "%s%s", parts[i].code, national + parts[i].n_dropped);
		return strcmp(out, digits) != 0;
	}
	return false;
}
