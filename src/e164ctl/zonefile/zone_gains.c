/*
 * Finds the names of a zone file that would inherit ("gain") a NAPTR record from a wildcard in the
 * registry. Each record of a number or wildcard is reduced to a "fact": its name, its category
 * (model/inherit.h) and its line. The facts are sorted, and each name is compared with the
 * wildcards that enclose it. zone/inheritance.h has the rules that this file predicts.
 */
#include "e164ctl/zonefile/zone_gains.h"

#include "base/check.h"
#include "base/xalloc.h"
#include "csv/subject_index.h"
#include "dns/rdata.h"
#include "model/attribute.h"
#include "model/inherit.h"

#include <stdlib.h>

/* NAPTR records and TXT "route=none" keep their category from model/inherit.h. Every other record
 * gets one of these. The values are even, so that they lack CATEGORY_ROUTE_BIT, which marks NAPTR
 * records. */
enum {
	FACT_OTHER = CATEGORY_ROUTE_NONE + 2, /* only shows that the name exists */
	FACT_ALIAS = CATEGORY_ROUTE_NONE + 4, /* a CNAME, so the name inherits nothing */
	/* An NS record, or a TXT record that names a holder or marks the name as reserved or aging.
	 * The search for wildcards stops at such a name. */
	FACT_BOUNDARY = CATEGORY_ROUTE_NONE + 6,
};

struct zone_fact {
	uint64_t key; /* the owner name, as subject_key encodes it */
	uint64_t category;
	uint64_t line;
};

/* The facts of one name. */
struct zone_name {
	struct subject subject;
	const struct zone_fact *facts;
	size_t n;
};

enum gain { GAIN_ROUTE, GAIN_LRN, GAIN_SERVICE, GAINS };

static const struct {
	const char *what;
	const char *remedy;
} messages[GAINS] = {
	[GAIN_ROUTE] = { "the route", "a route of its own or TXT \"route=none\"" },
	[GAIN_LRN] = { "the routing number", "its own as TXT \"lrn=...\"" },
	[GAIN_SERVICE] = { "the NAPTR record of another service",
	    "its own record for each service" },
};

static uint64_t
category_of(const struct request_rr *rr)
{
	struct attribute attribute;

	if (rr->type == TYPE_CNAME)
		return FACT_ALIAS;
	if (rr->type == TYPE_NS)
		return FACT_BOUNDARY;
	if (rr->type == TYPE_TXT && attribute_read(&attribute, rr->rdata) &&
	    (attribute.id == ATTRIBUTE_OCN || attribute.id == ATTRIBUTE_RESERVED ||
		attribute.id == ATTRIBUTE_AGING_UNTIL))
		return FACT_BOUNDARY;
	const uint64_t category = inherit_category(rr->type, rr->rdata);
	if ((category & CATEGORY_ROUTE_BIT) != 0 || category == CATEGORY_ROUTE_NONE)
		return category;
	return FACT_OTHER;
}

void
zone_gains_add(struct zone_gains *gains, const struct row_record *record)
{
	const struct name_class name = name_classify(record->rr.owner);

	if (!name_is_subject(name.kind))
		return;
	const struct subject subject = { name.tn, name.kind == NAME_BLOCK };
	const struct zone_fact fact = { subject_key(subject), category_of(&record->rr),
		record->at.line };
	if (fact.category == FACT_OTHER && gains->n > 0 &&
	    gains->facts[gains->n - 1].key == fact.key)
		return;
	gains->facts = xgrow(gains->facts, &gains->cap, gains->n + 1, sizeof *gains->facts);
	gains->facts[gains->n++] = fact;
	gains->has_wildcard |= subject.is_block;
}

static int
compare_facts(const void *a, const void *b)
{
	const struct zone_fact *x = a;
	const struct zone_fact *y = b;

	if (x->key != y->key)
		return x->key < y->key ? -1 : 1;
	return (x->line > y->line) - (x->line < y->line);
}

static bool
has_category(const struct zone_name *name, uint64_t category)
{
	for (size_t i = 0; i < name->n; i++) {
		if (name->facts[i].category == category)
			return true;
	}
	return false;
}

static bool
inherits_nothing(const struct zone_name *name)
{
	return has_category(name, FACT_BOUNDARY) || has_category(name, FACT_ALIAS);
}

static enum gain
gain_of(uint64_t category)
{
	if (category == CATEGORY_CALL_ROUTE)
		return GAIN_ROUTE;
	return category == CATEGORY_LRN ? GAIN_LRN : GAIN_SERVICE;
}

/* Find the wildcard from which a name would get each kind of record.
 * @param out an array indexed by enum gain, which the caller has filled with NULL.
 * @param around the n wildcards and boundaries that enclose the name, the outermost first. */
static void
find_sources(const struct zone_name **out, const struct zone_name *name,
    const struct zone_name *around, size_t n)
{
	bool is_unrouted = false;

	for (const struct zone_name *inner = name;
	    n > 0 && !inherits_nothing(inner) && around[n - 1].subject.is_block;
	    inner = &around[--n]) {
		const struct zone_name *wildcard = &around[n - 1];
		is_unrouted |= has_category(inner, CATEGORY_ROUTE_NONE);
		for (size_t i = 0; i < wildcard->n; i++) {
			const uint64_t category = wildcard->facts[i].category;
			if ((category & CATEGORY_ROUTE_BIT) == 0 || has_category(name, category) ||
			    (is_unrouted && inherit_stops_at_route_none(category)))
				continue;
			if (out[gain_of(category)] == NULL)
				out[gain_of(category)] = wildcard;
		}
	}
}

static void
describe(struct reason *out, struct subject name, enum gain gain, struct subject wildcard)
{
	char texts[2][SUBJECT_TEXT];

	reason_set(out,
	    "%s would inherit %s from %s, unlike in standard DNS: give it %s, or split the "
	    "wildcard so that it does not cover this name",
	    subject_format(texts[0], name), messages[gain].what, subject_format(texts[1], wildcard),
	    messages[gain].remedy);
}

uint64_t
zone_gains_report(
    struct zone_gains *gains, void (*report)(void *arg, uint64_t line, const char *text), void *arg)
{
	/* A stack of the wildcards and boundaries (FACT_BOUNDARY) that enclose the current name. */
	struct zone_name around[2 * TN_DIGITS_MAX];
	size_t n_around = 0;
	uint64_t n_names = 0;

	if (!gains->has_wildcard)
		return 0;
	qsort(gains->facts, gains->n, sizeof *gains->facts, compare_facts);
	for (size_t i = 0; i < gains->n;) {
		const uint64_t key = gains->facts[i].key;
		struct zone_name name = { subject_of_key(key), &gains->facts[i], 0 };
		const struct zone_name *sources[GAINS] = { NULL };
		struct reason text = { "" };

		for (; i < gains->n && gains->facts[i].key == key; i++)
			name.n++;
		while (
		    n_around > 0 && !tn_is_prefix(around[n_around - 1].subject.tn, name.subject.tn))
			n_around--;
		find_sources(sources, &name, around, n_around);
		for (enum gain gain = 0; gain < GAINS; gain++) {
			if (sources[gain] == NULL)
				continue;
			describe(&text, name.subject, gain, sources[gain]->subject);
			report(arg, name.facts[0].line, text.text);
		}
		n_names += text.text[0] != '\0';
		ensure(n_around < sizeof around / sizeof around[0]);
		if (name.subject.is_block || has_category(&name, FACT_BOUNDARY))
			around[n_around++] = name;
	}
	return n_names;
}

void
zone_gains_clear(struct zone_gains *gains)
{
	free(gains->facts);
	*gains = (struct zone_gains){ .n = 0 };
}
