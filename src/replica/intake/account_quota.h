/*
 * Divides a handler's capacity for messages among accounts. An account is whoever is charged for a
 * request, such as a carrier or a client's network.
 *
 * An account may use up to half as much as is currently free. So there is room for a newcomer even
 * while many accounts are flooding. For example, four flooding accounts leave a third of the
 * capacity free (Choudhury, Hahne: "Dynamic queue length thresholds", 1998). The caller does the
 * locking.
 */
#ifndef REPLICA_INTAKE_ACCOUNT_QUOTA_H
#define REPLICA_INTAKE_ACCOUNT_QUOTA_H

#include "model/account.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { ACCOUNT_QUOTA_FEW = 2 };

struct account_quotas;

/* Create the quotas. `messages` and `bytes` are the total capacity. @return never NULL. */
struct account_quotas *account_quotas_create(size_t messages, size_t bytes);

/*
 * Reserve half of the capacity for the first ACCOUNT_QUOTA_FEW messages of each account. Call this
 * right after account_quotas_create if an attacker can easily get many accounts. Otherwise about
 * twenty accounts that flood one after the other would take all the capacity.
 */
void account_quotas_keep_half(struct account_quotas *quotas);

/* Free the quotas. NULL is allowed. */
void account_quotas_destroy(struct account_quotas *quotas);

/*
 * Reserve space for a message. ACCOUNT_AUTHORITY may use all free space.
 * @return false, with nothing reserved, if there is not enough.
 */
bool account_quotas_acquire(struct account_quotas *quotas, uint64_t account, size_t bytes);

/* Release a message's reservation. Pass the same `bytes` as to account_quotas_acquire. */
void account_quotas_release(struct account_quotas *quotas, uint64_t account, size_t bytes);

/* The number of messages that an account has reserved. */
size_t account_quotas_used(const struct account_quotas *quotas, uint64_t account);

#endif
