/*
 * Requests that a registrar forwards to the leader, and their results.
 *
 *	REQUEST  0  8  tag, never 0, which the result repeats. The sender does
 *	               not use it again, also not after a restart
 *	         8     the request (model/request.h)
 *
 *	RESULT   0  8  tag
 *	         8  1  status as its index in base/status.def; NOT_LEADER: ask
 *	               the registrar that is named next
 *	         9  4  id of the leader; 0: unknown
 *	        13  8  slot that decided it,  21 32  hash of its value
 *	        53  4  number of names that it changed
 *	        57  1  enum validated,           58  1  1: a dry run
 *	        59  8  for a retried request: the slot of the original
 *	        67  2  RCODE,                 69  2  error code
 *	        71  4  index of the refused change or prerequisite
 *	        75  4  number of warnings,    79  1  number of those sent here
 *	        80  8  for a retried request: the original's time signed
 *	        88  4  and its fingerprint
 *	        92 20  for an undo: a count for each enum undo_fate
 *	       112     reason, then the warnings (rules/rules.h)
 */
#ifndef CLUSTER_WIRE_FORWARD_H
#define CLUSTER_WIRE_FORWARD_H

#include "base/arena.h"
#include "base/bytes.h"
#include "base/hash.h"
#include "base/reason.h"
#include "base/status.h"
#include "model/request.h"
#include "rules/rules.h"

#include <stddef.h>
#include <stdint.h>

enum {
	FORWARD_HEAD = 8, /* bytes before the request */
	FORWARD_RESULT_MAX = 112 + REASON_LEN_MAX +
	    OUTCOME_WARNINGS_MAX * WARNING_LEN_MAX, /* bytes of a result */
};

/* Encode a REQUEST. @param out in arena. @return as request_encode. */
MUST_CHECK enum status forward_write(struct arena *arena, struct blob *out,
    uint64_t tag, const struct request *request);

/*
 * Decode a REQUEST. Its blobs point into body, its arrays into arena.
 * @param tag out, also on failure if there was one; else 0.
 * @return OK; ERR_MALFORMED or ERR_TOO_LONG, with reason.
 */
MUST_CHECK enum status forward_read(struct arena *arena, uint64_t *tag,
    struct request *out, struct blob body, struct reason *reason);

struct forward_result {
	uint64_t tag;
	enum status status;
	uint32_t leader;
	uint64_t slot;
	struct hash hash;
	uint32_t n_changed;
	struct outcome outcome; /* if OK; without its transaction */
};

/* Append a RESULT, of at most FORWARD_RESULT_MAX bytes. */
void forward_result_write(struct writer *w,
    const struct forward_result *result);

/* Decode a RESULT. @return OK; ERR_MALFORMED. */
MUST_CHECK enum status forward_result_read(struct forward_result *out,
    struct blob body);

#endif
