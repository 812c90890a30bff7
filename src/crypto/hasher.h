/*
 * Computes Argon2id in a child process. Each hash maps and unmaps 19 MiB, which would stall all
 * threads of the server if it were done in the same process. The child runs at normal priority, so
 * that PINs are checked even on a busy machine.
 *
 * If a signal has stopped the child, hasher_run continues it with SIGCONT. If the child has exited,
 * the calling process computes the hash itself. A hasher is not thread-safe.
 *
 *	this process                              its child
 *	hasher_run -- request (peppered PIN, salt, cost) -->
 *	           <------------------- status, hash -- crypto_pwhash
 */
#ifndef CRYPTO_HASHER_H
#define CRYPTO_HASHER_H

#include "base/status.h"
#include "model/pin.h"

#include <stdint.h>
#include <sys/types.h>

enum { HASHER_INPUT_LEN = 32 };

struct hasher_request {
	uint8_t input[HASHER_INPUT_LEN];
	uint8_t salt[PIN_SALT_LEN];
	uint32_t memory_kib;
	uint32_t passes;
};

struct hasher;

/*
 * Fork the child, which exits with this process. Call this before starting
 * threads or opening files, which the child would inherit.
 * @return NULL if the child could not be started. hasher_run accepts that NULL.
 */
struct hasher *hasher_create(void);

/* Terminate the child. @param hasher may be NULL. */
void hasher_destroy(struct hasher *hasher);

/* Process id of the child. */
pid_t hasher_process(const struct hasher *hasher);

/*
 * Compute a hash in the child, or in this process if the child has exited.
 * @param hasher may be NULL, to compute the hash in this process.
 * @return OK; ERR_FULL if memory has run out.
 */
enum status hasher_run(
    uint8_t out[PIN_HASH_LEN], struct hasher *hasher, const struct hasher_request *request);

#endif
