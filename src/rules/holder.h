/*
 * Looks up the attributes of a name in the write set, the holder of a number or
 * block (the carrier that has it), and the private names (model/scope.h) inside
 * a block. The engine thread calls this.
 */
#ifndef RULES_HOLDER_H
#define RULES_HOLDER_H

#include "model/attribute.h"
#include "rules/validation.h"
#include "rules/write_set.h"

/* Before the request, or as the write set is now. */
enum moment { BEFORE, NOW };

/* The carrier that holds a number or block, and the name that determines it. */
struct holder {
	struct blob ocn; /* empty if nobody holds it */
	/* no holder, because it or an enclosing block is aging
	 * (aging_rule.h) */
	bool ages;
	bool is_reserved;          /* likewise (reservation.h) */
	bool is_own;               /* explicit at the name, not inherited */
	struct write_set_name *by; /* the determining name, or NULL */
	size_t prefix_len;         /* owner bytes of that name's digits */
};

/*
 * Find the value of an attribute among the explicit records as they are now.
 * @return false, with value unchanged, if there is none.
 */
bool attribute_now(const struct write_set_name *name, enum attribute_id id,
    struct blob *value);

/* The same among the records before the request. Records that the request has
 * reinstated count as if they had been there. */
bool attribute_before(const struct write_set_name *name, enum attribute_id id,
    struct blob *value);

/* Either of the two. */
typedef bool attribute_fn(const struct write_set_name *name,
    enum attribute_id id, struct blob *value);

/* Add an attribute, with the TTL of the name's other TXT records.
 * @return as write_set_put. */
MUST_CHECK enum status attribute_put(struct write_set *write_set,
    struct write_set_name *name, enum attribute_id id, struct blob value);

/* Remove a single-valued attribute, if the name has it. */
void attribute_remove(struct write_set *write_set, struct write_set_name *name,
    enum attribute_id id);

/* Whether the records have ocn=, aging-until= or reserved=, which make a number
 * or block unavailable. Any thread may call it. */
bool holder_is_explicit_in(struct blob rrsets);

/* The same for a name as it is now. */
bool holder_is_explicit_now(const struct write_set_name *name);

/*
 * Find the holder of a number or block: its own ocn=, else that of the
 * innermost enclosing block or number that has one. An enclosing number counts
 * only if its pool allows that length (pool_rule.h). An aging or reserved name
 * ends the search.
 * @param name of kind NAME_NUMBER or NAME_BLOCK.
 * @return OK, even if nobody holds it; ERR_IO or ERR_CORRUPT if the view
 * failed.
 */
MUST_CHECK enum status holder_find(struct holder *out,
    struct write_set *write_set, struct write_set_name *name,
    enum moment moment);

/* The same, but consider only the enclosing names. */
MUST_CHECK enum status holder_find_around(struct holder *out,
    struct write_set *write_set, struct write_set_name *name,
    enum moment moment);

/* Find the holder by the owner name. */
MUST_CHECK enum status holder_find_at(struct holder *out,
    struct write_set *write_set, struct blob owner, enum moment moment);

/* Whether the same carrier holds both, or nobody holds either. */
bool holder_same(const struct holder *a, const struct holder *b);

/* Whether the carrier with this OCN holds it. */
bool holder_is(const struct holder *holder, struct blob ocn);

/* The name <ocn>._ocn, which has the records about a carrier. */
struct owner ocn_owner(struct blob ocn);

/*
 * Numbers inside a block can have whois data and PINs without any public
 * records. These belong to the block's holder and are deleted when it releases
 * the block. Finding them requires a walk through the store, where they lie
 * below w and _pin._registry.
 */

/* @param number owner of a number or smaller block. @return see
 * validation.h. */
typedef enum status private_name_fn(struct validation *validation,
    struct blob number);

/*
 * Visit every number strictly inside a block that has whois data and inherits
 * its holder from this block, rather than from its own ocn= or a smaller block.
 * A number that this slot changed may be visited twice.
 * @param block or a number, for its extensions.
 * @return see validation.h; or what visit returned.
 */
MUST_CHECK enum status private_names_each_whois(struct validation *validation,
    struct write_set_name *block, private_name_fn *visit);

/*
 * The same for numbers with a PIN or port code. Failed-attempt counters at
 * other numbers remain: anybody can create any number of them, so a holder that
 * had to remove them might be unable to release its block. Setting a PIN clears
 * them.
 */
MUST_CHECK enum status private_names_each_pin(struct validation *validation,
    struct write_set_name *block, private_name_fn *visit);

#endif
