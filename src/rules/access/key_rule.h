/*
 * Rules for TSIG keys. A key's record is private and is stored at <key
 * name>._key._registry (model/key.h). An OCN's administrators address their
 * keys as <key>._key.<ocn>._ocn, a name that exists only in a request. The
 * authority addresses keys without an OCN as <key>._key._<role>._ocn.
 *
 * A key's record is never deleted, and its version number never decreases. These changes of state
 * are allowed:
 *
 *	active  -> revoked   same version
 *	revoked -> active    version + 1
 *	active  -> active    version + 1: a new secret, same role and OCN
 *
 * So a revoked secret never comes back, and only one of two concurrent changes
 * to a key succeeds.
 *
 * When a request that is signed with one key makes another key, the signing key is recorded as the
 * new key's creator. A key has no more rights and no later expiry than its creator, is revoked
 * together with its creator, and cannot revoke or rotate its ancestors. So the creator of an active
 * key is always active too, and can be identified by name alone, although the names of revoked keys
 * are reused. Two kinds of keys have no creator: those that the operator makes, and carriers' keys
 * that the authority makes.
 *
 * The engine thread calls this.
 */
#ifndef RULES_ACCESS_KEY_RULE_H
#define RULES_ACCESS_KEY_RULE_H

#include "rules/validation.h"

/*
 * Check that the client's key is active, and still has the version, role and OCN that it had when
 * the request handler authenticated the client. An UPDATE must have a key, unless it comes from a
 * subscriber.
 * @return see validation.h.
 */
enum status key_rule_actor(struct validation *validation);

/*
 * Apply a change at <key>._key.<ocn>._ocn: add a key, change its settings, or revoke a key.
 * Revoking and adding in one request rotates the key. prescan_check must have accepted the change.
 * @return see validation.h.
 */
enum status key_rule_change(struct validation *validation, size_t at);

/*
 * Revoke the descendants of the keys that the request revokes, and name them in the outcome's
 * reason. Then update the index that maps each user (a key's user= setting) to that user's key. The
 * request is refused in these cases:
 *
 * - A key would have more rights or a later expiry than its creator.
 * - A key that has descendants revokes itself without _force.
 * - The request adds or changes a key, and revokes that key's creator.
 * - One user would have two active keys.
 * @return see validation.h.
 */
enum status key_rule_cascade(struct validation *validation);

/*
 * Check that each key record that the request changes makes one of the allowed changes of state
 * (see the top of this file).
 * @return see validation.h.
 */
enum status key_rule_records(struct validation *validation);

#endif
