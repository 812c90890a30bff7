/*
 * Inherited and derived records: what the zone serves beyond what was written.
 * They are never stored. Queries, transfers and the NSEC chain all compute them
 * with the functions of this header, on their way down the digits of a name, so
 * the served zone is a pure function of the stored one.
 *
 * Inherited records. A number or smaller block serves its own records, and
 * those of its source on every subject for which it has none (model/inherit.h;
 * zone/emit.c merges them). Its source is the innermost block around it, or a
 * number of which it is an extension. It inherits nothing if it names another
 * holder than the source has, rests, or is an alias or a zone cut.
 *
 * Derived records. A wildcard does not match below an existing name (RFC 4592
 * 3.3.1). If *.1.5 is a block and 8.7.1.5 gets records, a stock DNS server
 * would no longer answer for the other numbers below 7.1.5. So a prefix of
 * digits that has something below it, and the '*' below an existing prefix,
 * serve the records of their source unless they have their own:
 *
 *	*.1.5    written: a block        *.7.1.5  derived
 *	8.7.1.5  written: a number       7.1.5    derived, or it gave NODATA
 *
 * A prefix that is shorter than the numbers of its pool is no number, and gets
 * no derived records. Nor does anything at or below a zone cut.
 *
 * What begins with a number that has records depends on the pool's digits=:
 *
 *	the number has                 the source of longer names is
 *	the greatest length            none: they do not exist
 *	less, but enough digits        the number: extensions follow it
 *	too few digits                 the number's own source
 *	any, and no pool says digits=  the same if that has its holder or the
 *	                               number rests, else none
 *
 * For each prefix, a caller uses inheritance_number for the name itself, and
 * inheritance_asterisk for its '*' and to go on. Any thread may call this.
 */
#ifndef ZONE_INHERITANCE_H
#define ZONE_INHERITANCE_H

#include "base/check.h"
#include "model/attribute.h"
#include "zone/image.h"
#include "zone/template.h"

#include <stdbool.h>
#include <stdint.h>

/*
 * What the names at a place inherit. The sources are data[first] to
 * data[end - 1] of an image_node that serves as the stack of the descent; each
 * inherits from the one before it. All zeroes at the apex.
 */
struct inheritance {
	uint8_t first;
	uint8_t end;
	uint8_t n_rrsets; /* of the sources together */
	bool is_cut;      /* a zone cut is above */
	uint32_t holder;  /* as in struct template: the innermost one above */
};

/* What was written at a prefix of digits. */
struct written {
	struct image_data number; /* at the name itself */
	struct image_data block;  /* at '*' below it */
	/* of the innermost pool that has digits=; most is 0 if none has */
	struct digits_range digits;
};

static inline struct inheritance
inheritance_none(struct inheritance inheritance)
{
	inheritance.first = inheritance.end;
	inheritance.n_rrsets = 0;
	return inheritance;
}

/* Let node show the records of a inheritance. @return false: there are none. */
static inline bool
inheritance_show(struct inheritance inheritance, struct image_node *node,
    bool is_derived)
{
	node->first = inheritance.first;
	node->end = inheritance.end;
	node->is_derived = is_derived;
	return inheritance.first < inheritance.end;
}

/* Put the records of a name on the stack, behind those that it inherits. */
static inline struct inheritance
inheritance_add(struct inheritance around, struct image_node *node,
    struct image_data data)
{
	const struct template *own = data.template;

	require(own != NULL && around.end < IMAGE_DEPTH_MAX);
	bool inherits = around.first < around.end &&
	    (own->holder == 0 ||
		(own->holder == around.holder &&
		    own->holder != TEMPLATE_NOBODY)) &&
	    (own->flags & (TEMPLATE_HAS_CUT | TEMPLATE_IS_ALIAS)) == 0 &&
	    (node->data[around.end - 1].template->flags & TEMPLATE_IS_ALIAS) ==
		0 &&
	    around.n_rrsets + own->n_rrsets <= NODE_TYPES_MAX;
	struct inheritance out = inherits ? around : inheritance_none(around);

	node->data[out.end++] = data;
	out.n_rrsets = (uint8_t)(out.n_rrsets + own->n_rrsets);
	if (own->holder != 0)
		out.holder = own->holder;
	return out;
}

/* Let node show records that inherit nothing, and keep the inheritance's. */
static inline void
inheritance_alone(struct inheritance around, struct image_node *node,
    struct image_data data)
{
	(void)inheritance_show(inheritance_add(inheritance_none(around), node,
				   data),
	    node, false);
}

/*
 * Let node show what is served at a prefix that exists.
 * @param around of the prefix: the result of inheritance_asterisk for its
 * parent.
 * @param n its digits.
 * @return false: it has no records.
 */
static inline bool
inheritance_number(struct inheritance around, struct image_node *node,
    const struct written *written, unsigned n)
{
	if (written->number.template != NULL)
		return inheritance_show(inheritance_add(around, node,
					    written->number),
		    node, false);
	if (n < written->digits.min)
		around = inheritance_none(around);
	return inheritance_show(around, node, true);
}

/* The inheritance of names that begin with a number, by the table above. */
static inline struct inheritance
inheritance_behind(struct inheritance around, struct image_node *node,
    const struct written *written, unsigned n)
{
	struct inheritance number = inheritance_add(around, node,
	    written->number);

	if (around.is_cut ||
	    (written->number.template->flags & TEMPLATE_HAS_CUT) != 0) {
		around.is_cut = true;
		return inheritance_none(around);
	}
	if (written->digits.max == 0) {
		/* The release of a mistyped, short number must not cut off the
		 * longer ones. */
		bool is_its = number.holder == TEMPLATE_NOBODY ||
		    (number.holder != 0 && number.holder == around.holder);
		return is_its ? around : inheritance_none(around);
	}
	if (n < written->digits.min)
		return around;
	return n < written->digits.max ? number : inheritance_none(number);
}

/*
 * Let node show what is served at '*' below a prefix that exists; it is empty
 * if nothing is.
 * @param around, n as for inheritance_number. `written` needs its digits only
 * if it has a number.
 * @return the inheritance of the longer prefixes.
 */
static inline struct inheritance
inheritance_asterisk(struct inheritance around, struct image_node *node,
    const struct written *written, unsigned n)
{
	if (written->number.template != NULL)
		around = inheritance_behind(around, node, written, n);
	if (written->block.template == NULL) {
		if (n == TN_DIGITS_MAX)
			around = inheritance_none(around);
		(void)inheritance_show(around, node, true);
		return around;
	}
	struct inheritance block = inheritance_add(around, node,
	    written->block);
	(void)inheritance_show(block, node, false);
	/* '*' below the apex is no block, and a copy of a DNAME would hide the
	 * numbers below it */
	if (n == 0)
		return (struct inheritance){ .first = block.end,
			.end = block.end };
	if (around.is_cut ||
	    (written->block.template->flags & TEMPLATE_HAS_CUT) != 0)
		return inheritance_none(block);
	return block;
}

#endif
