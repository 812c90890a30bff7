/*
 * Inherited and derived records: what the zone serves in addition to the stored
 * records. Queries, transfers and the NSEC chain all compute them with the
 * functions of this header while descending the digits of a name, so the served
 * zone is a pure function of the stored one.
 *
 * Inherited records. A number or smaller block serves its own records, and
 * those of its source in every category in which it has none (model/inherit.h;
 * zone/emit.c merges them). Its source is the innermost enclosing block, or a
 * number of which it is an extension. It inherits nothing if its holder differs
 * from the source's, or if it is aging, reserved, an alias or a zone cut.
 *
 * Derived records. A wildcard does not match below an existing name (RFC 4592
 * 3.3.1). If *.1.5 is a block and 8.7.1.5 gets records, a standard DNS server
 * would no longer answer for the other numbers below 7.1.5. So an empty
 * non-terminal among the digits, and the '*' below an existing prefix, serve
 * the records of their source unless they have their own:
 *
 *	*.1.5    stored: a block         *.7.1.5  derived
 *	8.7.1.5  stored: a number        7.1.5    derived; otherwise NODATA
 *
 * A prefix that is shorter than the numbers of its pool is not a number, and
 * gets no derived records. Nor does anything at or below a zone cut.
 *
 * The names below a number that has records depend on the pool's digits=:
 *
 *	the number has                 the source of longer names is
 *	the maximum length             none: they do not exist
 *	less, but enough digits        the number: they are its extensions
 *	too few digits                 the number's own source
 *	any, and no pool has digits=   the same if that has its holder or the
 *	                               number is aging, else none
 *
 * For each prefix, call inheritance_number for the name itself, and
 * inheritance_asterisk for its '*' and to descend. Any thread may call this.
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
 * What the names below a prefix inherit. The sources are data[first] to
 * data[end - 1] of an image_node that serves as the stack of the descent; each
 * inherits from the one before it. All zeroes at the apex.
 */
struct inheritance {
	uint8_t first;
	uint8_t end;
	uint8_t n_rrsets;   /* total of the sources */
	bool is_cut;        /* a zone cut is above */
	const char *holder; /* the innermost template_holder above */
};

/* Whether an inheritance has this holder, which may be NULL. */
static inline bool
inheritance_has_holder(struct inheritance inheritance, const char *holder)
{
	if (inheritance.holder == NULL || holder == NULL)
		return inheritance.holder == holder;
	return strcmp(inheritance.holder, holder) == 0;
}

/* What is stored at a prefix of digits. */
struct stored {
	struct image_data number; /* at the name itself */
	struct image_data block;  /* at '*' below it */
	/* of the innermost pool that has digits=; max is 0 if none has */
	struct digits_range digits;
};

static inline struct inheritance
inheritance_none(struct inheritance inheritance)
{
	inheritance.first = inheritance.end;
	inheritance.n_rrsets = 0;
	return inheritance;
}

/* Set node to the records of an inheritance. @return false: there are none. */
static inline bool
inheritance_select(struct inheritance inheritance, struct image_node *node,
    bool is_derived)
{
	node->first = inheritance.first;
	node->end = inheritance.end;
	node->is_derived = is_derived;
	return inheritance.first < inheritance.end;
}

/* Push the records of a name onto the stack, after those that it inherits. */
static inline struct inheritance
inheritance_add(struct inheritance outer, struct image_node *node,
    struct image_data data)
{
	const struct template *own = data.template;

	require(own != NULL && outer.end < IMAGE_DEPTH_MAX);
	bool inherits = outer.first < outer.end &&
	    (own->holder == 0 ||
		(inheritance_has_holder(outer, template_holder(own)) &&
		    own->holder != TEMPLATE_NOBODY)) &&
	    (own->flags & (TEMPLATE_HAS_CUT | TEMPLATE_IS_ALIAS)) == 0 &&
	    (node->data[outer.end - 1].template->flags & TEMPLATE_IS_ALIAS) ==
		0 &&
	    outer.n_rrsets + own->n_rrsets <= NODE_TYPES_MAX;
	struct inheritance out = inherits ? outer : inheritance_none(outer);

	node->data[out.end++] = data;
	out.n_rrsets = (uint8_t)(out.n_rrsets + own->n_rrsets);
	if (own->holder != 0)
		out.holder = template_holder(own);
	return out;
}

/* Set node to records that inherit nothing, preserving the stack below them. */
static inline void
inheritance_alone(struct inheritance outer, struct image_node *node,
    struct image_data data)
{
	(void)inheritance_select(inheritance_add(inheritance_none(outer), node,
				     data),
	    node, false);
}

/*
 * Set node to the records served at an existing prefix.
 * @param outer the result of inheritance_asterisk for the prefix's parent.
 * @param n length of the prefix.
 * @return false: it has no records.
 */
static inline bool
inheritance_number(struct inheritance outer, struct image_node *node,
    const struct stored *stored, unsigned n)
{
	if (stored->number.template != NULL)
		return inheritance_select(inheritance_add(outer, node,
					      stored->number),
		    node, false);
	if (n < stored->digits.min)
		outer = inheritance_none(outer);
	return inheritance_select(outer, node, true);
}

/* The inheritance of the names below a number, by the table above. */
static inline struct inheritance
inheritance_below_number(struct inheritance outer, struct image_node *node,
    const struct stored *stored, unsigned n)
{
	struct inheritance number = inheritance_add(outer, node,
	    stored->number);

	if (outer.is_cut ||
	    (stored->number.template->flags & TEMPLATE_HAS_CUT) != 0) {
		outer.is_cut = true;
		return inheritance_none(outer);
	}
	if (stored->digits.max == 0) {
		/* Releasing a mistyped, short number must not hide the longer
		 * ones. */
		bool is_its = number.holder != NULL &&
		    (number.holder[0] == '\0' ||
			inheritance_has_holder(outer, number.holder));
		return is_its ? outer : inheritance_none(outer);
	}
	if (n < stored->digits.min)
		return outer;
	return n < stored->digits.max ? number : inheritance_none(number);
}

/*
 * Set node to the records served at '*' below an existing prefix, if any.
 * @param outer, n as for inheritance_number. The pool's digits are needed only
 * if the prefix has a number.
 * @return the inheritance of the longer prefixes.
 */
static inline struct inheritance
inheritance_asterisk(struct inheritance outer, struct image_node *node,
    const struct stored *stored, unsigned n)
{
	if (stored->number.template != NULL)
		outer = inheritance_below_number(outer, node, stored, n);
	if (stored->block.template == NULL) {
		if (n == TN_DIGITS_MAX)
			outer = inheritance_none(outer);
		(void)inheritance_select(outer, node, true);
		return outer;
	}
	struct inheritance block = inheritance_add(outer, node, stored->block);
	(void)inheritance_select(block, node, false);
	/* '*' below the apex is not a block, and an inherited DNAME would
	 * occlude the numbers below it */
	if (n == 0)
		return (struct inheritance){ .first = block.end,
			.end = block.end };
	if (outer.is_cut ||
	    (stored->block.template->flags & TEMPLATE_HAS_CUT) != 0)
		return inheritance_none(block);
	return block;
}

#endif
