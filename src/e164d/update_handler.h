/*
 * DNS UPDATE (RFC 2136, RFC 8945 5.2). Checks the signature of a message, turns
 * the message into a request, submits it, and answers when the cluster has
 * decided it. The handler itself refuses a message that is wrong whatever the
 * zone holds. Each query thread has a handler of its own.
 *
 *	query thread                                   engine thread
 *	update_handler_accept: parse, TSIG, space,
 *	    read (e164d/update_reader.h),
 *	    net_defer, submit ---------------------->  judge, slot durable
 *	              '--> e164d/pin_worker.h --^
 *	resume (e164d/deferred.h) <-- net_post --------  done
 *	    reply, sign, net_reply
 */
#ifndef E164D_UPDATE_HANDLER_H
#define E164D_UPDATE_HANDLER_H

#include "base/hash.h"
#include "dns/tsig.h"
#include "model/key.h"
#include "net/net.h"
#include "replica/service/service.h"
#include "replica/submission.h"

#include <stddef.h>
#include <stdint.h>

enum {
	UPDATE_HELD_MS = 1500, /* then SERVFAIL: clients give up after 2 s */
	/* space for undecided requests at one query thread; the OCNs share it
	 * (e164d/ocn_quota.h) */
	UPDATE_MESSAGES_MAX = NET_TICKETS_MAX,
	UPDATE_BYTES_MAX = 64 * 1024 * 1024,
	/* of them, messages with PINs: more cannot be checked in time */
	UPDATE_PIN_MESSAGES_MAX = 256,
};

struct pin_worker;
struct subscriber_worker;
struct work_queue;

/* Shared by the handlers of all query threads; does not change. */
struct update_env {
	struct dname apex;
	struct tsig_env tsig;
	const struct hash_ops *hash;
	struct engine_thread *writer;
	struct work_queue *reader; /* of long messages */
	struct pin_worker *pins;   /* NULL: messages with PINs are refused */
	struct subscriber_worker *subscribers; /* set if pins is */
};

struct update_handler;

/* Make the handler of a query thread. @param env, counters must outlive it.
 * @return never NULL. */
struct update_handler *update_handler_create(const struct update_env *env,
    struct update_counters *counters);

/* All updates must have been answered. NULL is allowed. */
void update_handler_destroy(struct update_handler *handler);

/*
 * Process a message of opcode UPDATE, on the query thread of the handler.
 * @param keyring the keys in force; NULL: none.
 * @param in in_len bytes.
 * @param out space for an answer, cap bytes, at least UPDATE_REPLY_MAX.
 * @param tsig out: its error is RCODE_NOERROR if the message has a correct MAC.
 * The time is not checked.
 * @return length of the answer; 0 if it comes later, or if the message gets
 * none.
 */
size_t update_handler_accept(struct update_handler *handler,
    const struct keyring *keyring, const struct net_origin *origin,
    const uint8_t *in, size_t in_len, uint8_t *out, size_t cap,
    struct tsig_state *tsig);

/* Answer SERVFAIL to updates that have waited for UPDATE_HELD_MS. The query
 * thread calls this several times a second while it has tickets. */
void update_handler_tick(struct update_handler *handler);

#endif
