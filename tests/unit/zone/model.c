/*
 * Each function answers one question of doc/update.md by looking at the names
 * above. Nothing is kept between two calls.
 */
#include "unit/zone/model.h"

#include "model/attribute.h"
#include "model/scope.h"

#include <ctype.h>

enum { CATEGORY_MAX = 300 };

/* The records that a name passes on. */
struct source {
	struct blob rrsets; /* as served; empty: there is no source */
	size_t n_rrsets;    /* of the names that contribute, each by itself */
};

struct model {
	const struct zone *zone;
	struct arena *arena;
};

static struct blob
written(const struct model *m, struct blob owner)
{
	return zone_get(m->zone, owner).rrsets;
}

static struct blob
asterisk_of(const struct model *m, struct blob prefix)
{
	uint8_t *owner = arena_alloc(m->arena, prefix.len + 2);

	if (prefix.len > 0)
		memcpy(owner, prefix.data, prefix.len);
	owner[prefix.len] = 1;
	owner[prefix.len + 1] = '*';
	return (struct blob){ owner, prefix.len + 2 };
}

static bool
has_type(struct blob rrsets, uint16_t type)
{
	struct rrset rrset;

	return rrset_find(rrsets, type, &rrset);
}

static struct digits_range
digits_at(const struct model *m, struct blob prefix)
{
	struct digits_range digits = { 0 };
	struct blob value;

	for (; prefix.len > 0; prefix = owner_parent(prefix)) {
		const struct owner pool = pool_owner(name_classify(prefix).tn);
		if (attribute_in(written(m, owner_blob(&pool)),
			ATTRIBUTE_DIGITS, &value) &&
		    pool_digits_read(&digits, value))
			break;
	}
	return digits;
}

/* --- holders: an OCN, "-" for aging, or nothing */

static bool
says_holder(struct blob rrsets, struct blob *out)
{
	if (attribute_in(rrsets, ATTRIBUTE_OCN, out))
		return true;
	if (!attribute_in(rrsets, ATTRIBUTE_AGING_UNTIL, out))
		return false;
	*out = blob_of_text("-");
	return true;
}

/* Who holds what begins with a prefix. @param with_block its '*' counts. */
static struct blob
holder_behind(const struct model *m, struct blob prefix, bool with_block)
{
	struct blob holder = { .data = NULL };

	for (; prefix.len > 0;
	     prefix = owner_parent(prefix), with_block = true) {
		const struct digits_range digits = digits_at(m, prefix);
		if ((with_block &&
			says_holder(written(m, asterisk_of(m, prefix)),
			    &holder)) ||
		    (digits.max != 0 && prefix.len / 2 >= digits.min &&
			says_holder(written(m, prefix), &holder)))
			break;
	}
	return holder;
}

/* --- merging */

static void
category_of(char out[CATEGORY_MAX], uint16_t type, struct blob rdata)
{
	const char *text = (const char *)rdata.data + 1;
	int len = 0;

	if (type == TYPE_NAPTR) {
		text = (const char *)rdata.data + 6 + rdata.data[4];
		while (len < text[-1] && text[len] != ':')
			len++;
	} else if (type == TYPE_TXT) {
		while (len < rdata.data[0] && text[len] != '=')
			len++;
		if (len == 0 || len == rdata.data[0] ||
		    (len == 4 && memcmp(text, "lock", 4) == 0))
			len = rdata.data[0];
	}
	snprintf(out, CATEGORY_MAX, "%u %.*s", type, len, text);
	for (char *p = out; *p != '\0'; p++)
		*p = (char)tolower((unsigned char)*p);
	if (strcmp(out, "35 e2u+sip") == 0 || strcmp(out, "35 e2u+pstn") == 0 ||
	    strcmp(out, "16 lrn") == 0)
		strcpy(out, "35 calls");
}

static bool
is_overridden(struct blob own, uint16_t type, struct blob rdata)
{
	char category[CATEGORY_MAX];
	char other[CATEGORY_MAX];
	struct rrset rrset;
	struct blob mine;

	category_of(category, type, rdata);
	if (strncmp(category, "35 ", 3) == 0 &&
	    attribute_in(own, ATTRIBUTE_ROUTE, &mine))
		return true;
	while (rrset_next(&own, &rrset)) {
		while (rrset_next_rdata(&rrset.rdatas, &mine)) {
			category_of(other, rrset.type, mine);
			if (strcmp(category, other) == 0 ||
			    (type == TYPE_NAPTR && rrset.type == type &&
				memcmp(mine.data, rdata.data, 4) == 0))
				return true;
		}
	}
	return false;
}

/* The records of a source that a name with its own records inherits. */
static struct blob
inherited_from(const struct model *m, struct blob source, struct blob own)
{
	struct record *records = arena_alloc(m->arena,
	    source.len * sizeof *records);
	struct rrset rrset;
	struct blob rdata;
	size_t n = 0;

	while (rrset_next(&source, &rrset)) {
		struct rrset mine = { .ttl = rrset.ttl };
		const size_t first = n;
		(void)rrset_find(own, rrset.type, &mine);
		size_t len = rrset_sent_len(&mine);
		while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
			if (is_overridden(own, rrset.type, rdata))
				continue;
			records[n++] = (struct record){ rrset.type,
				mine.ttl < rrset.ttl ? mine.ttl : rrset.ttl,
				rdata };
			len += RECORD_SENT_HEAD + rdata.len;
		}
		if (mine.count + n - first > RRSET_RECORDS_MAX ||
		    len > RRSET_SENT_MAX)
			n = first;
	}
	return node_of(m->arena, records, n).rrsets;
}

/*
 * Serve a name that has records.
 * @param around its holder if it names none. @param passed_on out.
 */
static struct node
serve(const struct model *m, struct blob own, struct source source,
    struct blob around, struct source *passed_on)
{
	struct node node = { .rrsets = own };
	struct blob holder;
	struct rrset rrset;
	size_t n = 0;

	for (struct blob rest = own; rrset_next(&rest, &rrset);)
		n++;
	if (source.rrsets.len > 0 &&
	    (!says_holder(own, &holder) ||
		(blob_equal(holder, around) && !blob_is(holder, "-"))) &&
	    !rrsets_have_cut(own) && !has_type(own, TYPE_CNAME) &&
	    !has_type(source.rrsets, TYPE_CNAME) &&
	    n + source.n_rrsets <= NODE_TYPES_MAX) {
		node.inherited = inherited_from(m, source.rrsets, own);
		n += source.n_rrsets;
	}
	*passed_on = (struct source){ node_served(m->arena, &node), n };
	return node;
}

/* --- sources */

static bool
is_cut_off(const struct model *m, struct blob prefix)
{
	for (; prefix.len > 0; prefix = owner_parent(prefix)) {
		if (rrsets_have_cut(written(m, prefix)))
			return true;
	}
	return false;
}

static struct source source_of(const struct model *m, struct blob prefix);

/* The source of '*' below a prefix. */
static struct source
source_behind(const struct model *m, struct blob prefix)
{
	const struct source none = { .n_rrsets = 0 };
	const struct blob own = written(m, prefix);
	const struct digits_range digits = digits_at(m, prefix);
	const struct blob around = holder_behind(m, owner_parent(prefix), true);
	struct source source = source_of(m, prefix);
	struct blob holder = around;

	if (is_cut_off(m, prefix))
		return none;
	if (own.len == 0 || prefix.len / 2 < digits.min)
		return source;
	if (digits.max == 0) {
		(void)says_holder(own, &holder);
		return blob_is(holder, "-") ||
			(holder.len > 0 && blob_equal(holder, around)) ?
		    source :
		    none;
	}
	(void)serve(m, own, source, around, &source);
	return prefix.len / 2 < digits.max ? source : none;
}

/* The source of a prefix of digits. */
static struct source
source_of(const struct model *m, struct blob prefix)
{
	const struct blob parent = owner_parent(prefix);
	struct source source = { .n_rrsets = 0 };

	if (parent.len == 0 || is_cut_off(m, parent))
		return source;
	const struct blob block = written(m, asterisk_of(m, parent));
	if (block.len == 0)
		return source_behind(m, parent);
	if (!rrsets_have_cut(block))
		(void)serve(m, block, source_behind(m, parent),
		    holder_behind(m, parent, false), &source);
	return source;
}

struct node
model_served(const struct zone *zone, struct blob owner, struct arena *arena)
{
	const struct model m = { zone, arena };
	const struct blob own = written(&m, owner);
	const enum name_kind kind = name_classify(owner).kind;
	struct source source;

	if (kind != NAME_NUMBER && kind != NAME_BLOCK)
		return (struct node){ .rrsets = own };
	const struct blob prefix = kind == NAME_BLOCK ? owner_parent(owner) :
							owner;
	if (!zone_has_at_or_below(zone, prefix))
		return (struct node){ 0 };
	if (kind == NAME_BLOCK && own.len > 0)
		return serve(&m, own, source_behind(&m, prefix),
		    holder_behind(&m, prefix, false), &source);
	if (own.len > 0)
		return serve(&m, own, source_of(&m, prefix),
		    holder_behind(&m, owner_parent(prefix), true), &source);
	if (kind == NAME_BLOCK ? prefix.len / 2 == TN_DIGITS_MAX :
				 prefix.len / 2 < digits_at(&m, prefix).min)
		return (struct node){ 0 };
	source = kind == NAME_BLOCK ? source_behind(&m, prefix) :
				      source_of(&m, prefix);
	return (struct node){ .inherited = source.rrsets };
}
