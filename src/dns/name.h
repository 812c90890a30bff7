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
	/* For a zone's apex, the number of leading labels that spell the prefix of the zone's
	 * telephone numbers. It is 3 for 0.2.4.e164.arpa., the zone of +420. For other names it is
	 * 0. */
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
enum status dname_read(struct dname *out, const uint8_t *message, size_t len, size_t *offset);

/* Length of the uncompressed wire name at the start of data, in bytes with its
 * root label, or 0 if there is no valid one. */
size_t dname_check(const uint8_t *data, size_t len);

/*
 * Parse the text of a name, with escapes as in RFC 1035 5.1.
 * @param origin appended to a name without a trailing dot; NULL means the root.
 * @return OK; ERR_MALFORMED; ERR_TOO_LONG if a label or the whole name is too long.
 */
enum status dname_parse(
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
 * @return OK; ERR_BAD_VALUE if the apex does not begin with these digits, in reverse order.
 */
enum status apex_set_digits(struct dname *apex, const char *digits);

/* Write the prefix that all numbers in the zone share, such as "420", or "" if there is none.
 * @return out. */
char *apex_digits(char out[APEX_DIGITS_CAP], const struct dname *apex);

/* The label _route, with its length byte. A carrier's routing table entry for a number prefix is
 * stored below this label, under the name of that prefix. */
extern const struct blob entry_label;

/*
 * Insert the apex's digits into an owner, so that it contains the full telephone number. In the
 * zone 0.2.4.e164.arpa., the digits 12 become 42012. This applies to the owners of numbers, blocks,
 * routing table entries and whois data. Other owners are unchanged.
 * @param len the length of the owner, which was built from the labels below the apex.
 * @return its new length.
 */
size_t owner_add_digits(uint8_t bytes[OWNER_MAX], size_t len, const struct dname *apex);

/* Strip the apex's digits from an owner, leaving the labels that its name has below the apex. In
 * the zone of +420, the digits 42012 become 12. The owner must be a public name that owner_to_dname
 * can convert. Owners of whois data are returned unchanged. */
struct blob owner_below_apex(struct blob owner, unsigned n_digits);

/* Convert to owner form.
 * @return OK; ERR_NOT_FOUND if the name is not at or below apex (answer
 * NOTZONE). */
enum status owner_from_dname(struct owner *out, const struct dname *name, const struct dname *apex);

/* Convert an owner to wire form.
 * @return OK; ERR_TOO_LONG if the name, with this apex, would exceed 255 bytes; ERR_NOT_FOUND if
 * the owner is a number or block that does not begin with the zone's prefix. */
enum status owner_to_dname(struct dname *out, struct blob owner, const struct dname *apex);

/* Whether these bytes are a valid owner: labels of 1 to 63 bytes, in lower case. Use this to check
 * data from peers and disks, because all functions below expect valid owners. */
bool owner_is_valid(struct blob owner);

/* Number of labels. */
size_t owner_labels(struct blob owner);

/* Is name equal to `subtree` or below it? */
bool owner_is_at_or_below(struct blob name, struct blob subtree);

/* The parent: the owner without its last label, which is the leftmost one in text. The owner must
 * not be the apex. */
struct blob owner_parent(struct blob owner);

/* The last label, without its length byte. The owner must not be the apex. */
struct blob owner_last_label(struct blob owner);

/* Compare two owners as memcmp does. If one is a prefix of the other, the shorter one sorts first.
 * All tables and lists of names are in this order. */
int owner_compare(struct blob a, struct blob b);

/*
 * Replace *owner by a key that marks the end of a subtree. The subtree's root is the name in the
 * first `len` bytes of *owner. The key sorts after all names in the subtree, and before all later
 * names. It is not a valid name, but an iterator can seek to it to skip the subtree.
 * @param len must end at a label boundary, and be less than OWNER_MAX.
 */
void owner_subtree_end(struct owner *owner, size_t len);

/*
 * Append a label in lower case.
 * @return OK; ERR_TOO_LONG if the owner is full, ERR_MALFORMED for an empty label or one over 63
 * bytes. After an error, *owner is unchanged.
 */
enum status owner_push(struct owner *owner, const void *label, size_t len);

/* Copy an owner of at most OWNER_MAX bytes. */
void owner_set(struct owner *out, struct blob owner);

/* Return `parent` with one more label. The caller must be sure that the label is valid and fits,
 * because this aborts where owner_push would fail. */
struct owner owner_child(struct blob parent, const void *label, size_t len);

/* Format an owner as text, as dname_format does. */
char *owner_format(char *out, size_t cap, struct blob owner, const struct dname *apex);

#endif
