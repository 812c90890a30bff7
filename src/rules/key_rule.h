/*
 * Rules about keys. A key's record is private and stands at <key
 * name>._key._registry (model/key.h). Administrators of an OCN reach theirs
 * at <key>._key.<ocn>._ocn, a name that exists only in an UPDATE.
 *
 * A record lives as long as the zone, and its version only goes up:
 *
 *	in force -> revoked              same version
 *	revoked  -> in force             version + 1
 *	in force -> in force             version + 1: another secret, but the
 *	                                 same role and OCN
 *
 * So a revoked key never comes back, and of two requests that change a key at
 * the same time one wins.
 *
 * A key that a carrier's key made records that key as its creator. It has no
 * more rights and no later expiry than its creator, is revoked with it, and
 * cannot revoke or rotate its ancestors. A key in force therefore always has a
 * creator in force, so the creator's name identifies it even though names are
 * reused. Keys that the authority makes have no creator. The engine thread
 * calls this.
 */
#ifndef RULES_KEY_RULE_H
#define RULES_KEY_RULE_H

#include "rules/validation.h"

/*
 * Check that the client's key is in force, with the version, role and OCN that
 * the channel saw. An UPDATE must have a key.
 * @return see validation.h.
 */
MUST_CHECK enum status key_rule_actor(struct validation *validation);

/*
 * Apply a change at <key>._key.<ocn>._ocn: add a key, limit the key just added,
 * or revoke a key. Revoking and adding in one request rotates the key.
 * prescan_check has passed the change.
 * @return see validation.h.
 */
MUST_CHECK enum status key_rule_change(struct validation *validation,
    size_t at);

/*
 * Revoke the descendants of the keys that the request revokes, and name them in
 * the outcome's reason. Refuse a request that leaves a key with more rights or
 * a later expiry than its creator, and one in which a key with descendants
 * revokes itself without _force.
 * @return see validation.h.
 */
MUST_CHECK enum status key_rule_cascade(struct validation *validation);

/*
 * Check the steps of all key records that the request changes.
 * @return see validation.h.
 */
MUST_CHECK enum status key_rule_records(struct validation *validation);

#endif
