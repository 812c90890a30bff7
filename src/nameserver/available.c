/*
 * Looks at the whole prefix first. If that has too many free numbers, or too
 * many names, it goes on with random longer prefixes.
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

struct looking {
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

/* Find numbers below a prefix. @param work names that may be looked at.
 * @return ERR_CLOSED: that was not enough; as available_numbers_find. */
static enum status
look_below(struct looking *looking, struct available_numbers *out,
    struct tn prefix, size_t work)
{
	const struct available_numbers_query query = { .prefix = prefix,
		.digits = looking->digits,
		.count = looking->max + 1 };
	size_t n_checks = 1 + work / 256;
	struct image_view view;
	struct reason unused;
	struct arena space;

	arena_init(&space);
	image_view_init(&view, looking->version, is_used_up, &n_checks);
	enum status status = available_numbers_find(out, looking->arena, &space,
	    &view.view, &query, &unused);
	arena_fini(&space);
	return view.is_cancelled ? ERR_CLOSED : status;
}

/* Go on with longer prefixes as long as they have enough free numbers. */
static void
look_at_random(struct looking *looking, struct tn prefix, uint64_t random)
{
	for (unsigned i = 0; i < STEPS_MAX; i++, random /= 10) {
		struct tn longer = prefix;
		struct available_numbers found;
		if (!tn_push(&longer, (unsigned)(random % 10)))
			return;
		enum status status = look_below(looking, &found, longer,
		    STEP_WORK);
		/* too many names: that says nothing about free numbers */
		if (status == ERR_CLOSED) {
			prefix = longer;
			continue;
		}
		if (status != OK ||
		    (found.n < looking->max && looking->found.n > 0))
			continue; /* another digit */
		looking->found = found;
		prefix = longer;
	}
}

static struct blob
make_txts(struct looking *looking)
{
	const struct available_numbers *found = &looking->found;
	size_t n = found->n < looking->max ? found->n : looking->max;
	size_t count = n + looking->has_more;
	size_t len = RRSET_HEAD_LEN +
	    count * (RDATA_HEAD_LEN + 1 + TN_DIGITS_MAX);
	char text[TN_DIGITS_MAX + 1];

	if (count == 0)
		return (struct blob){ .data = NULL };
	struct writer w = writer_make(arena_alloc(looking->arena, len), len);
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

/* Read the prefix: one label of digits. @return false: it is none. */
static bool
read_prefix(struct tn *out, struct blob owner)
{
	struct blob top = owner_parent(owner);
	struct blob label = owner_last_label(owner);

	*out = (struct tn){ 0 };
	if (top.len == 0 || owner_parent(top).len > 0)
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
	struct looking looking = {
		.arena = arena, .version = version, .max = max
	};
	struct tn prefix;

	*out = (struct whois){ .is_made = true };
	if (!read_prefix(&prefix, owner))
		return;
	enum status status = look_below(&looking, &looking.found, prefix,
	    AVAILABLE_WORK / 2);
	if (status == ERR_CLOSED)
		looking.found.n = 0;
	looking.digits = looking.found.sampled_digits;
	out->exists = status == ERR_CLOSED || looking.found.n_pools > 0;
	looking.has_more = status == ERR_CLOSED || looking.found.n > max ||
	    looking.found.is_cut;
	if (looking.found.n_pools > 0)
		prefix = looking.found
			     .pools[(random >> 40) % looking.found.n_pools];
	if (looking.has_more)
		look_at_random(&looking, prefix, random);
	out->rrsets = make_txts(&looking);
}
