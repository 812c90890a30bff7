/*
 * A number, or a block of all numbers that begin with a prefix, as people and
 * files write it: "+12015550123", "1201555*"; and its names in the zone.
 */
#ifndef E164CTL_ZONEFILE_SUBJECT_H
#define E164CTL_ZONEFILE_SUBJECT_H

#include "base/reason.h"
#include "base/status.h"
#include "dns/name.h"
#include "dns/tn.h"

#include <stdbool.h>
#include <stddef.h>

enum { SUBJECT_TEXT = TN_TEXT_MAX + 1 }; /* bytes of text, with its NUL */

struct subject {
	struct tn tn; /* the number, or the prefix of a block */
	bool is_block;
};

/*
 * Read a number or block in any spelling that tn_parse_national knows.
 *
 * @param country code of the country that numbers without code belong to; no
 * digits: numbers have a country code.
 * @return OK; ERR_MALFORMED, ERR_TOO_LONG with reason.
 */
MUST_CHECK enum status subject_parse_national(struct subject *out,
    const char *text, size_t len, struct tn country, struct reason *reason);

/* The same for numbers with country code. */
MUST_CHECK enum status subject_parse(struct subject *out, const char *text,
    size_t len, struct reason *reason);

/* Write "+12015550123" or "+1201555*". @param out SUBJECT_TEXT bytes.
 * @return out. */
char *subject_format(char *out, struct subject subject);

/* The same for a sentence that people read: "+1 201 555 0123". Only whole
 * numbers of country code 1 have groups; others have no certain ones. */
char *subject_spell(char *out, struct subject subject);

/*
 * Make one of its owner names, relative to the zone.
 *
 * @param label first label, such as "_pin"; "" for none.
 * @param top label after the digits, such as "w" for whois data; "" for none.
 */
struct owner subject_owner(struct subject subject, const char *label,
    const char *top);

/*
 * Make one of its names in a zone; label and top as for subject_owner.
 * @return the root name "." if the zone's name leaves no space; servers refuse
 * that.
 */
struct dname subject_name(struct subject subject, const char *label,
    const char *top, const struct dname *zone);

#endif
