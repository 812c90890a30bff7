/*
 * Computes Argon2id in a child process. Each hash maps 19 MiB of memory and
 * gives them back, and all threads of a process would wait for that. The child
 * runs at normal priority, so PINs are checked on a busy machine, too. After
 * each hash it rests for as long as the hash took, so it uses at most half of a
 * processor.
 *
 * A stopped child is continued. If it has ended, this process hashes itself.
 * One thread at a time may use a hasher.
 *
 *	this process                              its child
 *	hasher_run -- order (PIN mixed with the pepper, salt, cost) -->
 *	           <------------------- status, hash -- crypto_pwhash
 */
#ifndef CRYPTO_HASHER_H
#define CRYPTO_HASHER_H

#include "base/status.h"
#include "model/pin.h"

#include <stdint.h>
#include <sys/types.h>

enum { HASHER_INPUT_LEN = 32 };

struct hasher_order {
	uint8_t input[HASHER_INPUT_LEN];
	uint8_t salt[PIN_SALT_LEN];
	uint32_t memory_kib;
	uint32_t passes;
};

struct hasher;

/*
 * Start the child. Call this before there are other threads or open files: the
 * child would keep them. It ends when this process ends.
 * @return NULL: it could not be started; hasher_run works without.
 */
struct hasher *hasher_create(void);

/* End the child. @param hasher may be NULL. */
void hasher_destroy(struct hasher *hasher);

/* Process id of the child. */
pid_t hasher_process(const struct hasher *hasher);

/*
 * Compute a hash: in the child, or in this process if the child has ended.
 * @param hasher NULL: in this process.
 * @return OK; ERR_FULL: no memory now.
 */
MUST_CHECK enum status hasher_run(uint8_t out[PIN_HASH_LEN],
    struct hasher *hasher, const struct hasher_order *order);

#endif
