/* Keeps numbers and blocks in a hash table with linear probing (number_set.h). */
#include "e164ctl/client/number_set.h"

#include "base/quick_hash.h"
#include "base/xalloc.h"
#include "csv/subject_index.h"
#include "model/range.h"

#include <stdlib.h>
#include <string.h>

enum { CAP_MIN = 1024 };

/* Return the range that a text stands for, which is empty if the text has another form. */
static struct range
range_of(const char *text)
{
	const char *dots = strstr(text, "..");
	const char *end = dots != NULL ? dots + 2 : text;
	struct subject first;
	struct subject last;

	if (subject_parse(&first, text, dots != NULL ? (size_t)(dots - text) : strlen(text)) !=
		OK ||
	    subject_parse(&last, end, strlen(end)) != OK ||
	    tn_count(first.tn) != tn_count(last.tn) || tn_compare(first.tn, last.tn) > 0)
		return (struct range){ .is_block = false };
	return (struct range){ first.tn, last.tn, first.is_block };
}

/* Remove the first number or block from a range. @return false if the range is empty. */
static bool
take_first(struct range *range, struct subject *out)
{
	if (tn_count(range->first) == 0)
		return false;
	*out = (struct subject){ range->first, range->is_block };
	(void)range_take(range, 1);
	return true;
}

/* Return the place of a key, or else the free place for it. */
static uint64_t *
place_of(const struct number_set *set, uint64_t key)
{
	size_t at = (size_t)mix_bytes(0, (struct blob){ (const uint8_t *)&key, sizeof key });

	while (set->keys[at & (set->cap - 1)] != 0 && set->keys[at & (set->cap - 1)] != key)
		at++;
	return &set->keys[at & (set->cap - 1)];
}

static void
grow(struct number_set *set)
{
	const struct number_set old = *set;

	set->cap = old.cap == 0 ? CAP_MIN : 2 * old.cap;
	set->keys = xcalloc(set->cap, sizeof *set->keys);
	for (size_t i = 0; i < old.cap; i++) {
		if (old.keys[i] != 0)
			*place_of(set, old.keys[i]) = old.keys[i];
	}
	free(old.keys);
}

void
number_set_add(struct number_set *set, const char *text)
{
	struct subject subject;

	for (struct range range = range_of(text); take_first(&range, &subject);) {
		if (set->n >= set->cap / 4 * 3)
			grow(set);
		uint64_t *place = place_of(set, subject_key(subject));
		set->n += *place == 0;
		*place = subject_key(subject);
	}
}

bool
number_set_find(const struct number_set *set, const char *text, char out[SUBJECT_TEXT])
{
	struct subject subject;

	if (set->n == 0)
		return false;
	for (struct range range = range_of(text); take_first(&range, &subject);) {
		if (*place_of(set, subject_key(subject)) != 0) {
			subject_format(out, subject);
			return true;
		}
	}
	return false;
}

void
number_set_clear(struct number_set *set)
{
	free(set->keys);
	*set = (struct number_set){ .keys = NULL };
}
