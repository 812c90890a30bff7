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
static struct number_entry *
place_of(const struct number_set *set, uint64_t key)
{
	size_t at = (size_t)mix_bytes(0, (struct blob){ (const uint8_t *)&key, sizeof key });

	while (set->entries[at & (set->cap - 1)].key != 0 &&
	    set->entries[at & (set->cap - 1)].key != key)
		at++;
	return &set->entries[at & (set->cap - 1)];
}

static void
grow(struct number_set *set)
{
	const struct number_set old = *set;

	set->cap = old.cap == 0 ? CAP_MIN : 2 * old.cap;
	set->entries = xcalloc(set->cap, sizeof *set->entries);
	for (size_t i = 0; i < old.cap; i++) {
		if (old.entries[i].key != 0)
			*place_of(set, old.entries[i].key) = old.entries[i];
	}
	free(old.entries);
}

void
number_set_add(struct number_set *set, const char *text, uint64_t line)
{
	struct subject subject;

	for (struct range range = range_of(text); take_first(&range, &subject);) {
		if (set->n >= set->cap / 4 * 3)
			grow(set);
		struct number_entry *place = place_of(set, subject_key(subject));
		set->n += place->key == 0;
		*place = (struct number_entry){ subject_key(subject), line };
	}
}

const struct number_entry *
number_set_find(const struct number_set *set, const char *text, char out[SUBJECT_TEXT])
{
	struct subject subject;

	if (set->n == 0)
		return NULL;
	for (struct range range = range_of(text); take_first(&range, &subject);) {
		const struct number_entry *entry = place_of(set, subject_key(subject));
		if (entry->key != 0) {
			subject_format(out, subject);
			return entry;
		}
	}
	return NULL;
}

void
number_set_clear(struct number_set *set)
{
	free(set->entries);
	*set = (struct number_set){ .entries = NULL };
}
