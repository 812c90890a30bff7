/*
 * Searches for available numbers with bounded work. It scans the whole prefix
 * first. If that has too many available numbers, or too many names, it samples
 * random longer prefixes.
 */
#include "nameserver/available.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "nameserver/image_view.h"
#include "rules/available_numbers.h"

#include <string.h>

enum {
	STEPS_MAX = 10, /* longer prefixes that are tried */
	STEP_WORK = AVAILABLE_WORK / 2 / STEPS_MAX, /* names for each of them */
};

struct search {
	struct arena *arena;
	const struct image_version *version;
	size_t max;
	unsigned digits; /* of the numbers; 0: as the pool says */
	struct available_numbers found;
	bool has_more;
};

static bool
is_used_up(void *arg)
{
	size_t *n_left = arg;

	if (*n_left == 0)
		return true;
	--*n_left;
	return false;
}

/* Find numbers below a prefix. @param work how many names may be examined.
 * @return ERR_CLOSED: that was not enough; as available_numbers_find. */
static enum status
search_below(struct search *search, struct available_numbers *out,
    struct tn prefix, size_t work)
{
	const struct available_numbers_query query = { .prefix = prefix,
		.digits = search->digits,
		.count = search->max + 1 };
	size_t n_checks = 1 + work / 256;
	struct image_view view;
	struct reason unused;
	struct arena scratch;

	arena_init(&scratch);
	image_view_init(&view, search->version, is_used_up, &n_checks);
	enum status status = available_numbers_find(out, search->arena,
	    &scratch, &view.view, &query, &unused);
	arena_fini(&scratch);
	return view.is_cancelled ? ERR_CLOSED : status;
}

/* Try longer prefixes as long as they have enough available numbers. */
static void
search_at_random(struct search *search, struct tn prefix, uint64_t random)
{
	for (unsigned i = 0; i < STEPS_MAX; i++, random /= 10) {
		struct tn longer = prefix;
		struct available_numbers found;
		if (!tn_push(&longer, (unsigned)(random % 10)))
			return;
		enum status status = search_below(search, &found, longer,
		    STEP_WORK);
		/* too many names: numbers may still be available */
		if (status == ERR_CLOSED) {
			prefix = longer;
			continue;
		}
		if (status != OK ||
		    (found.n < search->max && search->found.n > 0))
			continue; /* another digit */
		search->found = found;
		prefix = longer;
	}
}

static struct blob
make_txts(struct search *search)
{
	const struct available_numbers *found = &search->found;
	size_t n = found->n < search->max ? found->n : search->max;
	size_t count = n + search->has_more;
	size_t len = RRSET_HEAD_LEN +
	    count * (RDATA_HEAD_LEN + 1 + TN_DIGITS_MAX);
	char text[TN_DIGITS_MAX + 1];

	if (count == 0)
		return (struct blob){ .data = NULL };
	struct writer w = writer_make(arena_alloc(search->arena, len), len);
	write_u16(&w, TYPE_TXT);
	write_u32(&w, 0); /* TTL */
	write_u16(&w, (uint16_t)count);
	for (size_t i = 0; i < count; i++) {
		size_t text_len = 4;
		if (i < n)
			text_len = tn_digits(text, found->numbers[i]);
		else
			memcpy(text, "more", text_len);
		write_u16(&w, (uint16_t)(1 + text_len));
		write_u8(&w, (uint8_t)text_len);
		write_bytes(&w, text, text_len);
	}
	ensure(!w.bad);
	return (struct blob){ w.start, writer_len(&w) };
}

/* Read the prefix: one label of digits. @return false: malformed. */
static bool
read_prefix(struct tn *out, struct blob owner)
{
	struct blob subtree = owner_parent(owner);
	struct blob label = owner_last_label(owner);

	*out = (struct tn){ 0 };
	if (subtree.len == 0 || owner_parent(subtree).len > 0)
		return false;
	for (size_t i = 0; i < label.len; i++) {
		if (label.data[i] < '0' || label.data[i] > '9' ||
		    !tn_push(out, label.data[i] - '0'))
			return false;
	}
	return true;
}

void
available_find(struct whois *out, struct arena *arena,
    const struct image_version *version, struct blob owner, size_t max,
    uint64_t random)
{
	struct search search = {
		.arena = arena, .version = version, .max = max
	};
	struct tn prefix;

	*out = (struct whois){ .is_synthesized = true };
	if (!read_prefix(&prefix, owner))
		return;
	enum status status = search_below(&search, &search.found, prefix,
	    AVAILABLE_WORK / 2);
	if (status == ERR_CLOSED)
		search.found.n = 0;
	search.digits = search.found.sampled_digits;
	out->exists = status == ERR_CLOSED || search.found.n_pools > 0;
	search.has_more = status == ERR_CLOSED || search.found.n > max ||
	    search.found.is_cut;
	if (search.found.n_pools > 0)
		prefix = search.found
			     .pools[(random >> 40) % search.found.n_pools];
	if (search.has_more)
		search_at_random(&search, prefix, random);
	out->rrsets = make_txts(&search);
}
