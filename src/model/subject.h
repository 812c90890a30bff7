/*
 * The subject of a command, or of a row in an imported file, is a number, "+12015550123", or the
 * block of all numbers with a prefix, "1201555*". These functions convert it from and to text, and
 * to its names in the zone.
 */
#ifndef MODEL_SUBJECT_H
#define MODEL_SUBJECT_H

#include "base/status.h"
#include "dns/name.h"
#include "dns/tn.h"

#include <stdbool.h>
#include <stddef.h>

enum { SUBJECT_TEXT = TN_TEXT_MAX + 1 }; /* including the NUL */
enum { LABEL_ONE = 2 };                  /* bytes of a digit or an asterisk in an owner */

struct subject {
	struct tn tn; /* the number, or the prefix of a block */
	bool is_block;
};

/* Parse a number, or a prefix with '*'. @return as tn_parse. */
enum status subject_parse(struct subject *out, const char *text, size_t len);

/* Write "+12015550123" or "+1201555*". @param out SUBJECT_TEXT bytes.
 * @return out. */
char *subject_format(char *out, struct subject subject);

/* Compare in dialing order, a number before the block with its digits.
 * @return -1, 0 or 1. */
static inline int
subject_compare(struct subject a, struct subject b)
{
	const int order = tn_compare(a.tn, b.tn);

	return order != 0 ? order : a.is_block - b.is_block;
}

/* Return the number or block that an owner stands for. The owner must be the name of one. */
struct subject subject_of(struct blob owner);

/* Return the subject whose public or whois records are at a name. For any other kind of name, the
 * subject has no digits. */
struct subject subject_at(struct blob name);

/*
 * Return the name of the number or block that an owner belongs to. The owner may be that name
 * itself or a name below it. It may also be the name that holds the number's whois data, its PIN,
 * or its records while it is aging (model/aging.h). For an entry of a routing table, the result is
 * the owner itself, and for the private half of an entry it is that entry.
 * @param space a buffer into which the result may point.
 * @return empty if there is none.
 */
struct blob subject_name(struct owner *space, struct blob owner);

/*
 * Build an owner name of the subject, relative to the zone.
 *
 * @param label first label, such as "_pin"; "" for none.
 * @param top label after the digits, such as "w" for whois data; "" for none.
 */
struct owner subject_owner(struct subject subject, const char *label, const char *top);

#endif
