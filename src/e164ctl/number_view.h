/*
 * The output of `show` for a number, block or name, as text or JSON. The caller
 * adds the records that it finds; they are printed at the end, because the
 * holder comes first.
 */
#ifndef E164CTL_NUMBER_VIEW_H
#define E164CTL_NUMBER_VIEW_H

#include "api/json_message.h"
#include "base/bytes.h"
#include "base/text.h"
#include "dns/name.h"
#include "dns/tn.h"
#include "e164ctl/terminal.h"
#include "model/attribute.h"
#include "model/naptr.h"
#include "model/rrset.h"
#include "model/scope.h"

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

/* How a name is related to the one that is shown, in the order of printing. */
enum number_view_part {
	PART_SELF, /* its own records */
	PART_WHOIS,
	PART_BELOW,  /* the block of the longer numbers that begin with it */
	PART_AROUND, /* the smallest block that contains it */
	PART_POOL,
	PART_OCN, /* of the holder */
	PART_PRINTED,
	/* a shorter number that it begins with; not printed */
	PART_ABOVE = PART_PRINTED,
	PART_COUNT
};

struct number_view {
	struct dname apex;
	uint32_t serial;
	char title[NAME_TEXT_MAX];
	char name[NAME_TEXT_MAX]; /* DNS name of a number or block */
	bool is_number;           /* a number or block, which has a holder */
	char ocn[OCN_TEXT];       /* of the holder; "" if none was found */
	/* the day on which its rest ends; "" if it does not rest */
	char aging[DATE_TEXT];
	char carrier[256]; /* the holder's name; "" if unknown */
	bool has[PART_COUNT];
	struct digits_range digits; /* of numbers there; 0: no pool says it */
	struct tn number;           /* that is shown; none for a block */
	char dials[NAPTR_URI_MAX + 1]; /* URI that its NAPTRs give, or "" */
	uint32_t dials_rank;           /* order and preference of that NAPTR */
	bool is_derived; /* its own records are copies of the block's */
	/* smallest block that contains it: "+1201555*", or "" */
	char block[TN_TEXT_MAX + 1];
	/* delegated prefix that it begins with: "+1201", or "" */
	char cut[TN_TEXT_MAX];
	/* shorter number whose DNAME redirects it: "+1201", or "" */
	char redirect[TN_TEXT_MAX];
	/* length of the owner name of the longest shorter number */
	size_t above_len;
	/* the same for the longest block, derived ones included */
	size_t around_len;
	struct json_message *json; /* NULL: print text */
	struct terminal body;      /* writes into `text` */
	char *text;
	size_t text_len;
	char *rdata; /* RDATA_TEXT_MAX bytes of space */
};

enum number_view_form { VIEW_TEXT, VIEW_JSON };

/*
 * Initialise a view. @param out all zero. @return OK; ERR_FULL without memory.
 * Call number_view_fini in both cases.
 */
MUST_CHECK enum status number_view_init(struct number_view *out,
    enum number_view_form form);

/* Begin, once title, name, apex, serial and is_number are set. */
void number_view_begin(struct number_view *view);

/* Free the memory of a view. */
void number_view_fini(struct number_view *view);

/* Add the records of a name. Blocks and pools must come from the smallest to
 * the largest. */
void number_view_add(struct number_view *view, enum number_view_part part,
    struct blob owner, const struct node *node);

/* Print the view to standard output. @return false if nothing was found. */
bool number_view_print(struct number_view *view);

#endif
