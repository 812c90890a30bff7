/*
 * Rules for TSIG keys. A key's record is private and is stored at <key
 * name>._key._registry (model/key.h). An OCN's administrators address their
 * keys as <key>._key.<ocn>._ocn, a name that exists only in a request. The
 * authority addresses keys without an OCN as <key>._key._<role>._ocn.
 *
 * A record lives as long as the zone, and its version only increases:
 *
 *	active  -> revoked   same version
 *	revoked -> active    version + 1
 *	active  -> active    version + 1: a new secret, same role and OCN
 *
 * So a revoked secret never comes back, and only one of two concurrent changes
 * to a key succeeds.
 *
 * When one key makes another, it is recorded as the new key's creator. A key has no more rights and
 * no later expiry than its creator, is revoked together with its creator, and cannot revoke or
 * rotate its ancestors. So the creator of an active key is always active too, and its name
 * identifies it even though names are reused. Two kinds of keys have no creator: those that the
 * operator makes, and carriers' keys that the authority makes.
 *
 * The engine thread calls this.
 */
#ifndef RULES_ACCESS_KEY_RULE_H
#define RULES_ACCESS_KEY_RULE_H

#include "rules/validation.h"

/*
 * Check that the client's key is active, with the version, role and OCN that
 * the handler saw. An UPDATE must have a key.
 * @return see validation.h.
 */
MUST_CHECK enum status key_rule_actor(struct validation *validation);

/*
 * Apply a change at <key>._key.<ocn>._ocn: add a key, change its settings,
 * or revoke a key. Revoking and adding in one request rotates the key.
 * prescan_check has passed the change.
 * @return see validation.h.
 */
MUST_CHECK enum status key_rule_change(struct validation *validation, size_t at);

/*
 * Revoke the descendants of the keys that the request revokes, and name them in
 * the outcome's reason. Refuse a request that leaves a key with more rights or
 * a later expiry than its creator, and one in which a key with descendants
 * revokes itself without _force. Then update the index of users, and refuse a
 * second key for one user.
 * @return see validation.h.
 */
MUST_CHECK enum status key_rule_cascade(struct validation *validation);

/*
 * Check the transitions of all key records that the request changes.
 * @return see validation.h.
 */
MUST_CHECK enum status key_rule_records(struct validation *validation);

#endif
