/*
 * Attributes of a name in the write set, and the holder of a number or block.
 * The engine thread calls this.
 */
#ifndef RULES_HOLDER_H
#define RULES_HOLDER_H

#include "model/attribute.h"
#include "rules/validation.h"
#include "rules/write_set.h"

/* Before the request, or as the write set is now. */
enum moment { BEFORE, NOW };

/* The carrier that holds a number or block, and the record that says so. */
struct holder {
	struct blob ocn; /* empty if nobody holds it */
	bool ages;       /* it has no holder because it, or a block above it,
			    * rests (rules/aging_rule.h) */
	bool is_own;     /* the name itself says so, not only a block above
			    * it */
	struct write_set_name *by; /* the name that says so, or NULL */
	size_t prefix_len;         /* owner bytes of the digits that say so */
};

/*
 * Find the value of an attribute among the explicit records as they are now.
 * @return false, with value unchanged, if there is none.
 */
bool attribute_now(const struct write_set_name *name, enum attribute_id id,
    struct blob *value);

/* The same among the records before the request. Records whose rest the request
 * has lifted count as if they had been there. */
bool attribute_before(const struct write_set_name *name, enum attribute_id id,
    struct blob *value);

/* Whether the records say that a number or block is not free: a carrier holds
 * it, or it rests. Any thread may call it. */
bool holder_is_said_in(struct blob rrsets);

/* The same for a name as it is now. */
bool holder_is_said_now(const struct write_set_name *name);

/*
 * Find the holder of a number or block: its own ocn=, else that of the
 * innermost block or number around it that has one. A number counts only if its
 * pool says that it is long enough (pool_rule.h). A rest ends the search.
 * @param name of kind NAME_NUMBER or NAME_BLOCK.
 * @return OK, also if nobody holds it; ERR_IO or ERR_CORRUPT if the view
 * failed.
 */
MUST_CHECK enum status holder_find(struct holder *out,
    struct write_set *write_set, struct write_set_name *name,
    enum moment moment);

/* The same for what is around a name, without the name itself. */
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
 * Whois data and PINs inside a block, at numbers that have no public records.
 * They belong to the block's holder, and go when it releases the block. Finding
 * them means a walk through the store. The engine thread calls this.
 */

/* @param number owner of a number or smaller block. @return see
 * validation.h. */
typedef enum status private_names_visitor(struct validation *validation,
    struct blob number);

/*
 * Visit every number strictly inside a block that has whois data and gets its
 * holder from this block: not from an ocn= of its own or a smaller block. A
 * number that this slot changed may be visited twice.
 * @param block or a number, for its extensions.
 * @return see validation.h; or what visit returned.
 */
MUST_CHECK enum status private_names_each_whois(struct validation *validation,
    struct write_set_name *block, private_names_visitor *visit);

/*
 * The same for those with a PIN or port code. Counters of wrong PINs at other
 * numbers stay: anybody can make as many as they like, so a holder that had to
 * remove them might be unable to release its block. They go when a PIN is set.
 */
MUST_CHECK enum status private_names_each_pin(struct validation *validation,
    struct write_set_name *block, private_names_visitor *visit);

#endif
