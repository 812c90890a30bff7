/*
 * Finds the derived records of an import file. Each record becomes one entry of
 * a sorted index, which is then walked down the tree of numbers as in
 * zone/inheritance.h. The value of an entry is:
 *
 *	bits 63-48   the record's topic: a constant below, or a hash of its
 *	             subject (model/inherit.h)
 *	bits 47-40   its kind: a constant below, or a hash of a NAPTR's order
 *	             and preference
 *	bits 39-0    a hash of the record
 */
#include "e164ctl/zonefile/derived.h"

#include "base/quick_hash.h"
#include "dns/rdata.h"
#include "model/attribute.h"
#include "model/inherit.h"
#include "model/scope.h"

enum { TOPIC_SHIFT = 48, KIND_SHIFT = 40 };

/* Only TXT and NAPTR RRsets mix own and inherited records. */
enum { KIND_OTHER, KIND_TXT, KIND_NAPTR, NAPTR_KINDS = 251 };

enum {
	TOPIC_OCN,
	TOPIC_NOBODY, /* aging-until=, reserved= */
	TOPIC_ROUTE,
	TOPIC_CUT,              /* NS */
	TOPIC_WHOIS,            /* all whois data */
	TOPIC_HASHED = 1 << 15, /* set in all other topics */
	TOPIC_ROUTED = 1 << 14, /* set if route=own blocks inheritance */
};

/* Consecutive entries: the records of one name, or of one topic. */
struct run {
	const struct file_name *first;
	size_t n;
};

/* A number, and the source from which the names below it inherit. */
struct level {
	struct tn tn;
	struct run source; /* empty: none */
	bool is_allocated; /* a block above has lengths */
	bool is_cut;       /* a zone cut here or above */
};

/* --- entries */

static uint64_t
topic_of(const struct request_rr *rr)
{
	bool is_text = rr->type == TYPE_TXT;
	struct blob value;

	if (owner_scope(rr->owner) != SCOPE_PUBLIC)
		return TOPIC_WHOIS;
	if (rr->type == TYPE_NS)
		return TOPIC_CUT;
	if (is_text && attribute_is(rr->rdata, ATTRIBUTE_OCN, &value))
		return TOPIC_OCN;
	if (is_text &&
	    (attribute_is(rr->rdata, ATTRIBUTE_AGING_UNTIL, &value) ||
		attribute_is(rr->rdata, ATTRIBUTE_RESERVED, &value)))
		return TOPIC_NOBODY;
	if (is_text && attribute_is(rr->rdata, ATTRIBUTE_ROUTE, &value))
		return TOPIC_ROUTE;
	const uint64_t subject = inherit_category(rr->type, rr->rdata);
	return (subject >> 1) % TOPIC_ROUTED | TOPIC_HASHED |
	    ((subject & CATEGORY_ROUTE_BIT) != 0 ? TOPIC_ROUTED : 0);
}

static uint64_t
kind_of(const struct request_rr *rr)
{
	if (rr->type != TYPE_NAPTR || rr->rdata.len < 4)
		return rr->type == TYPE_TXT ? KIND_TXT : KIND_OTHER;
	return KIND_NAPTR + get_u32(rr->rdata.data) % NAPTR_KINDS;
}

static struct file_name
entry_of(const struct request_rr *rr)
{
	uint64_t kind = kind_of(rr);
	/* An inherited TXT or NAPTR may be served with a lower TTL. */
	uint64_t ttl = kind == KIND_OTHER ? rr->ttl : 0;
	uint64_t hash = mix_bytes(ttl << 16 | rr->type, rr->rdata);

	return (struct file_name){ file_name_key(rr->owner),
		topic_of(rr) << TOPIC_SHIFT | kind << KIND_SHIFT |
		    hash >> (64 - KIND_SHIFT) };
}

static uint64_t
topic_at(struct run run, size_t i)
{
	return run.first[i].value >> TOPIC_SHIFT;
}

static uint8_t
kind_at(struct run run, size_t i)
{
	return (uint8_t)(run.first[i].value >> KIND_SHIFT);
}

static void
ttls_add(struct derived_ttls *ttls, uint64_t key, uint32_t ttl)
{
	if (!ttls->has_first) {
		ttls->has_first = true;
		ttls->first = ttl;
	}
	if (ttl != ttls->first)
		file_names_add(&ttls->others, (struct file_name){ key, ttl });
}

/* Compare the TTL of a name's RRset with that of its source, like memcmp.
 * Neither run may be empty. */
static int
ttls_compare(const struct derived_ttls *ttls, struct run name,
    struct run source)
{
	uint64_t a;
	uint64_t b;

	if (!file_names_find(&ttls->others, name.first->key, &a))
		a = ttls->first;
	if (!file_names_find(&ttls->others, source.first->key, &b))
		b = ttls->first;
	return (a > b) - (a < b);
}

void
derived_add(struct derived *derived, const struct request_rr *rr)
{
	const struct name_class class = name_classify(rr->owner);
	const struct file_name entry = entry_of(rr);
	struct digits_range digits;
	struct blob value;

	if (entry.key != 0)
		file_names_add(&derived->records, entry);
	if (entry.key != 0 && class.scope == SCOPE_PUBLIC &&
	    kind_of(rr) != KIND_OTHER)
		ttls_add(rr->type == TYPE_TXT ? &derived->txt : &derived->naptr,
		    entry.key, rr->ttl);
	if (class.kind != NAME_POOL || rr->type != TYPE_TXT ||
	    !attribute_is(rr->rdata, ATTRIBUTE_DIGITS, &value) ||
	    !pool_digits_read(&digits, value))
		return;
	const struct subject prefix = { class.tn, true };
	file_names_add(&derived->pools,
	    (struct file_name){ file_name_key_of(prefix),
		(uint64_t)digits.min << 8 | digits.max });
}

/* Remove the entries with this key from the front of rest, and return them. */
static struct run
consume(struct run *rest, uint64_t key)
{
	struct run run = { rest->first, 0 };

	while (run.n < rest->n && run.first[run.n].key == key)
		run.n++;
	rest->first += run.n;
	rest->n -= run.n;
	return run;
}

static struct run
on_topic(struct run name, uint64_t topic)
{
	struct run run = { NULL, 0 };

	for (size_t i = 0; i < name.n; i++) {
		if (topic_at(name, i) == topic && run.n++ == 0)
			run.first = &name.first[i];
	}
	return run;
}

static bool
is_same(struct run a, struct run b)
{
	for (size_t i = 0; i < a.n && a.n == b.n; i++) {
		if (a.first[i].value != b.first[i].value)
			return false;
	}
	return a.n == b.n;
}

static bool
agree(struct run a, struct run b, uint64_t topic)
{
	return is_same(on_topic(a, topic), on_topic(b, topic));
}

/* --- inheritance rules */

/* Whether a name has exactly the records of its source, with their TTLs. */
static bool
equals_source(const struct derived *derived, struct run name, struct run source)
{
	return name.n > 0 && is_same(name, source) &&
	    on_topic(name, TOPIC_WHOIS).n == 0 &&
	    ttls_compare(&derived->txt, name, source) == 0 &&
	    ttls_compare(&derived->naptr, name, source) == 0;
}

static void
collect_derived(struct file_names *found, struct run name)
{
	for (size_t i = 0; i < name.n; i++)
		file_names_add(found, name.first[i]);
}

static bool
is_route(uint64_t topic)
{
	return topic == TOPIC_ROUTE || (topic & TOPIC_ROUTED) != 0;
}

/* Whether a name has an explicit route=own. An inherited one does not block
 * inheritance. */
static bool
has_own_route(struct run name, struct run source)
{
	if (on_topic(name, TOPIC_ROUTE).n == 0)
		return false;
	for (size_t i = 0; i < source.n; i++) {
		uint64_t topic = topic_at(source, i);
		if ((topic & TOPIC_ROUTED) != 0 && on_topic(name, topic).n == 0)
			return true;
	}
	return !agree(name, source, TOPIC_ROUTE);
}

/*
 * Whether a name would serve the same routes if it inherited those that it has
 * in common with its source. An explicit NAPTR hides inherited ones of the same
 * order and preference, and a mixed RRset gets the lower TTL (zone/emit.c).
 */
static bool
can_inherit_routes(const struct derived *derived, struct run name,
    struct run source)
{
	bool is_common[UINT8_MAX + 1] = { false }; /* by kind */
	bool has_own_naptr = false;

	for (size_t i = 0; i < name.n; i++) {
		if (is_route(topic_at(name, i)) &&
		    agree(name, source, topic_at(name, i)))
			is_common[kind_at(name, i)] = true;
	}
	for (size_t i = 0; i < name.n; i++) {
		if (kind_at(name, i) < KIND_NAPTR ||
		    agree(name, source, topic_at(name, i)))
			continue;
		if (is_common[kind_at(name, i)])
			return false; /* it would hide the common one */
		has_own_naptr = true;
	}
	for (size_t i = 0; i < source.n; i++) {
		if (kind_at(source, i) >= KIND_NAPTR &&
		    is_common[kind_at(source, i)] &&
		    on_topic(name, topic_at(source, i)).n == 0)
			return false; /* the common one hides it */
	}
	if (is_common[KIND_TXT] &&
	    ttls_compare(&derived->txt, name, source) > 0)
		return false;
	int order = ttls_compare(&derived->naptr, name, source);
	return order == 0 || (order < 0 && has_own_naptr);
}

/* Collect the inherited records of an explicit name. The name keeps its ocn=,
 * so that it stays explicit. */
static void
collect_inherited(const struct derived *derived, struct file_names *found,
    struct run name, struct run source)
{
	if (on_topic(name, TOPIC_OCN).n == 0 ||
	    !agree(name, source, TOPIC_OCN) || on_topic(name, TOPIC_CUT).n > 0)
		return;
	bool has_routes = !has_own_route(name, source) &&
	    can_inherit_routes(derived, name, source);
	bool has_texts = ttls_compare(&derived->txt, name, source) <= 0;

	for (size_t i = 0; i < name.n; i++) {
		uint64_t topic = topic_at(name, i);
		bool is_inherited = is_route(topic) ? has_routes :
						      topic >= TOPIC_HASHED &&
			(has_texts || kind_at(name, i) != KIND_TXT);
		if (is_inherited && agree(name, source, topic))
			file_names_add(found, name.first[i]);
	}
}

/* The digits= of the innermost pool that has one; all zero if none has. */
static struct digits_range
digits_at(const struct derived *derived, struct tn tn)
{
	uint64_t digits = 0;

	for (unsigned n = tn_count(tn); n > 0 && derived->pools.n > 0; n--) {
		const struct subject prefix = { tn_prefix(tn, n), true };
		if (file_names_find(&derived->pools, file_name_key_of(prefix),
			&digits))
			return (struct digits_range){ (unsigned)(digits >> 8),
				(unsigned)(digits & 0xff) };
	}
	return (struct digits_range){ 0 };
}

static bool
is_taken(struct run name)
{
	return on_topic(name, TOPIC_OCN).n + on_topic(name, TOPIC_NOBODY).n > 0;
}

/* The source of the names below an explicit number, as in zone/inheritance.h.
 * The file lacks the lengths of allocations: without a pool, a number in a
 * block gets extensions when it is imported. */
static struct run
source_below(const struct level *level, struct digits_range digits,
    struct run number)
{
	const struct run none = { NULL, 0 };
	unsigned count = tn_count(level->tn);

	if (!is_taken(number))
		return none;
	if (digits.max == 0)
		return level->is_allocated ? number : none;
	if (count < digits.min)
		return level->source;
	return count < digits.max ? number : none;
}

static bool
is_at_or_below(const struct run *rest, struct tn above)
{
	if (rest->n == 0)
		return false;
	const struct tn tn = file_name_subject(rest->first->key).tn;
	return tn_count(tn) >= tn_count(above) &&
	    tn_prefix(tn, tn_count(above)).packed == above.packed;
}

/* Consume a number, its block and all names below it from the front of rest.
 * @param level the number, and what it inherits from the level above. */
static void
walk(const struct derived *derived, struct run *rest, struct level level,
    struct file_names *found)
{
	const struct run number = consume(rest,
	    file_name_key_of((struct subject){ level.tn, false }));
	const struct run block = consume(rest,
	    file_name_key_of((struct subject){ level.tn, true }));
	const struct digits_range digits = digits_at(derived, level.tn);
	const unsigned count = tn_count(level.tn);
	bool has_child = is_at_or_below(rest, level.tn);
	bool may_have_asterisk = has_child;

	/* A block that differs from its source is also an explicit name below
	 * the number. */
	has_child |= block.n > 0 &&
	    !equals_source(derived, block, level.source);
	/* A derived prefix is long enough to be a number, and has an asterisk
	 * label below it. */
	bool may_be_derived = has_child &&
	    (count >= digits.min || !is_taken(level.source)) &&
	    (block.n > 0 || count == TN_DIGITS_MAX);
	level.is_cut |= on_topic(number, TOPIC_CUT).n > 0;
	if (level.is_cut)
		level.source.n = 0;
	if (may_be_derived && equals_source(derived, number, level.source)) {
		collect_derived(found, number);
	} else if (number.n > 0 && !level.is_cut) {
		collect_inherited(derived, found, number, level.source);
		level.source = source_below(&level, digits, number);
		may_have_asterisk |= count < TN_DIGITS_MAX;
	}
	if (may_have_asterisk && equals_source(derived, block, level.source)) {
		collect_derived(found, block);
	} else if (block.n > 0) {
		collect_inherited(derived, found, block, level.source);
		level.source = block;
		level.is_allocated |= is_taken(block);
		if (on_topic(block, TOPIC_CUT).n > 0)
			level.source.n = 0;
	}
	while (is_at_or_below(rest, level.tn)) {
		struct level next = level;
		next.tn = file_name_subject(rest->first->key).tn;
		if (tn_count(next.tn) > tn_count(level.tn))
			walk(derived, rest, next, found);
		else
			(void)consume(rest,
			    rest->first->key); /* not a number */
	}
}

void
derived_find(struct derived *derived)
{
	struct file_names found = { .n = 0 };
	struct run rest = { derived->records.names, derived->records.n };

	file_names_sort(&derived->records);
	file_names_sort(&derived->pools);
	file_names_sort(&derived->txt.others);
	file_names_sort(&derived->naptr.others);
	while (rest.n > 0) {
		const struct level top = {
			.tn = file_name_subject(rest.first->key).tn
		};
		walk(derived, &rest, top, &found);
	}
	derived_clear(derived);
	derived->records = found;
}

bool
derived_has(const struct derived *derived, const struct request_rr *rr)
{
	return derived->records.n > 0 &&
	    file_names_has_entry(&derived->records, entry_of(rr));
}

void
derived_clear(struct derived *derived)
{
	file_names_clear(&derived->records);
	file_names_clear(&derived->pools);
	file_names_clear(&derived->txt.others);
	file_names_clear(&derived->naptr.others);
	*derived = (struct derived){ .records.n = 0 };
}
