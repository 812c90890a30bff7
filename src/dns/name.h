/*
 * Domain names, in two forms:
 *
 *   - struct dname: uncompressed wire form (RFC 1035 3.1). It ends with the
 *     root label and preserves case.
 *   - owner: the lookup key for a name at or below the zone's apex. Its labels
 *     are reversed and in lower case, and the apex and the root label are
 *     omitted. The apex itself has length 0.
 *
 *	3.2.1.e164.example. in zone e164.example.
 *	dname  01 '3' 01 '2' 01 '1' 04 'e164' 07 'example' 00
 *	owner  01 '1' 01 '2' 01 '3'
 *
 * The apex may represent a country or area (RFC 6116 3.2): the numbers in
 * 0.2.4.e164.arpa. begin with +420. Owners still contain the full number:
 *
 *	2.1.0.2.4.e164.arpa.	owner  01 '4' 01 '2' 01 '0' 01 '1' 01 '2'
 *
 * A name is at or below another if and only if the other's owner form is a
 * prefix of its own. Subtrees are therefore contiguous in sort order, and
 * numbers sort in dialing order. The image, the store and changesets use owners
 * as keys.
 */
#ifndef DNS_NAME_H
#define DNS_NAME_H

#include "base/bytes.h"
#include "base/status.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	DNAME_MAX = 255,  /* bytes of a wire name, RFC 1035 2.3.4 */
	LABEL_MAX = 63,   /* bytes of a label */
	LABELS_MAX = 127, /* labels of a name without the root */
	OWNER_MAX = 254,  /* bytes of an owner */
	/* Bytes of the longest name as text, with every byte escaped, the dots and the NUL. */
	NAME_TEXT_MAX = 1024,
};

struct dname {
	uint8_t len;
	uint8_t bytes[DNAME_MAX];
	/* For an apex: the number of leading labels that are the zone's prefix,
	 * such as 3 in 0.2.4.e164.arpa. For other names: 0. */
	uint8_t n_digits;
};

struct owner {
	uint8_t len;
	uint8_t bytes[OWNER_MAX];
};

/* Lower case of an ASCII letter; other bytes do not change (RFC 4343). */
static inline uint8_t
dns_lower(uint8_t c)
{
	return c >= 'A' && c <= 'Z' ? (uint8_t)(c + 32) : c;
}

/* Compare len bytes, ignoring ASCII case. This also works for wire names,
 * because length bytes are below 'A'. */
static inline bool
dns_equal(const void *a, const void *b, size_t len)
{
	const uint8_t *x = a;
	const uint8_t *y = b;

	for (size_t i = 0; i < len; i++) {
		if (dns_lower(x[i]) != dns_lower(y[i]))
			return false;
	}
	return true;
}

/* A view of the bytes of *owner. */
static inline struct blob
owner_blob(const struct owner *owner)
{
	return (struct blob){ .data = owner->bytes, .len = owner->len };
}

/*
 * Read a possibly compressed name from a message (RFC 1035 4.1.4). Pointers must point backwards,
 * which rules out loops.
 * @param out unchanged on failure.
 * @param message, len the whole message.
 * @param offset the name's offset; on success it is advanced to the first byte after the name.
 * @return OK; ERR_MALFORMED (answer FORMERR).
 */
MUST_CHECK enum status dname_read(
    struct dname *out, const uint8_t *message, size_t len, size_t *offset);

/* Length of the uncompressed wire name at the start of data, in bytes with its
 * root label, or 0 if there is no valid one. */
size_t dname_check(const uint8_t *data, size_t len);

/*
 * Parse the text of a name, with escapes as in RFC 1035 5.1.
 * @param origin appended to a name without a trailing dot; NULL: the root.
 * @return OK; ERR_MALFORMED; ERR_TOO_LONG for a label or the name.
 */
MUST_CHECK enum status dname_parse(
    struct dname *out, const char *text, size_t len, const struct dname *origin);

/*
 * Format a name in presentation format, with a trailing dot and escapes.
 * @param out cap bytes; NAME_TEXT_MAX is always enough. Longer text is
 * truncated.
 * @return out.
 */
char *dname_format(char *out, size_t cap, const struct dname *name);

/* Compare two names, ignoring case. */
bool dname_equal(const struct dname *a, const struct dname *b);

enum { APEX_DIGITS_CAP = 16 }; /* bytes of apex_digits, with NUL */

/*
 * Set the number prefix that the apex represents.
 * @param digits "420" for 0.2.4.e164.arpa.; "" for a zone with all numbers.
 * @return OK; ERR_BAD_VALUE: the name does not begin with them.
 */
MUST_CHECK enum status apex_set_digits(struct dname *apex, const char *digits);

/* The prefix of all numbers in the zone, or "". @return out. */
char *apex_digits(char out[APEX_DIGITS_CAP], const struct dname *apex);

/* The label _route, with its length byte. A prefix's routing table entries are stored below this
 * label. */
extern const struct blob entry_label;

/*
 * Insert the apex's digits into the owner of a number, a block, an entry or
 * whois data. Other owners are unchanged.
 * @param len of the owner, which was built from a name in the zone.
 * @return its new length.
 */
size_t owner_add_digits(uint8_t bytes[OWNER_MAX], size_t len, const struct dname *apex);

/* Strip the apex's digits from an owner, leaving the labels that its name has below the apex.
 * The owner must be a public name that owner_to_dname can convert. Owners of whois data are
 * returned unchanged. */
struct blob owner_below_apex(struct blob owner, unsigned n_digits);

/* Convert to owner form.
 * @return OK; ERR_NOT_FOUND if the name is not at or below apex (answer
 * NOTZONE). */
MUST_CHECK enum status owner_from_dname(
    struct owner *out, const struct dname *name, const struct dname *apex);

/* Convert to wire form.
 * @return OK; ERR_TOO_LONG if the name has over 255 bytes below this apex;
 * ERR_NOT_FOUND: a number or block lacks the zone's prefix. */
MUST_CHECK enum status owner_to_dname(
    struct dname *out, struct blob owner, const struct dname *apex);

/* Are these bytes an owner: labels of 1 to 63 bytes, in lower case? For data
 * from peers and disks. All functions below expect valid owners. */
bool owner_is_valid(struct blob owner);

/* Number of labels. */
size_t owner_labels(struct blob owner);

/* Is name equal to `subtree` or below it? */
bool owner_is_at_or_below(struct blob name, struct blob subtree);

/* The parent: the owner without its last label, which is the leftmost one in
 * text. Not for the apex. */
struct blob owner_parent(struct blob owner);

/* The last label, without its length byte. Not for the apex. */
struct blob owner_last_label(struct blob owner);

/* Compare as memcmp does, a prefix first. All tables and lists of names are in
 * this order. */
int owner_compare(struct blob a, struct blob b);

/*
 * Replace *owner by the end of a subtree's key range: a key that sorts after
 * all names at or below its first len bytes, and before all later names. The
 * key is not a valid name; an iterator seeks to it to skip the subtree.
 * @param len of whole labels, less than OWNER_MAX.
 */
void owner_subtree_end(struct owner *owner, size_t len);

/*
 * Append a label in lower case.
 * @return OK; ERR_TOO_LONG if the owner is full, ERR_MALFORMED for an empty
 * label or one over 63 bytes; *owner is unchanged then.
 */
MUST_CHECK enum status owner_push(struct owner *owner, const void *label, size_t len);

/* Copy an owner of at most OWNER_MAX bytes. */
void owner_set(struct owner *out, struct blob owner);

/* The owner one label below `parent`. The caller knows that owner_push accepts the label. */
struct owner owner_child(struct blob parent, const void *label, size_t len);

/* Format an owner as text, as dname_format does. */
char *owner_format(char *out, size_t cap, struct blob owner, const struct dname *apex);

#endif
