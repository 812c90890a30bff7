/*
 * The stateless part of DNS UPDATE (RFC 2136): converts a message into a
 * request or refuses it, and converts the result into a response. The caller
 * has verified the signature. Any thread may call these functions.
 *
 *	message -> update_read -> struct request -> (rules) -> update_reply
 *	              '-> struct update_refusal ------------------^
 */
#ifndef NAMESERVER_UPDATE_H
#define NAMESERVER_UPDATE_H

#include "base/arena.h"
#include "base/reason.h"
#include "base/status.h"
#include "dns/message.h"
#include "dns/name.h"
#include "model/advice.h"
#include "model/error_code.h"
#include "model/request.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { UPDATE_REPLY_MAX = 2048 }; /* bytes of an answer, with its TSIG */

/* Why a message was refused. */
struct update_refusal {
	enum error_code error_code;
	struct reason reason;
};

/*
 * Check that the zone section has the class IN, and names `apex` or its whois subzone w.<apex>.
 * This is the cheap part of update_read, for messages without a signature.
 * @param m must be well formed.
 * @return OK, or ERR_REFUSED after filling in *refusal.
 */
enum status update_check_zone(
    const struct message *m, const struct dname *apex, struct update_refusal *refusal);

/* Return an upper bound on the bytes that an update needs: the message, plus what update_read
 * allocates from the arena.
 * @param m must be well formed. */
size_t update_read_space(const struct message *m);

/*
 * Read the prerequisites and changes of an UPDATE message. This checks the zone section (RFC 2136
 * 3.1), that all names are in the zone, and those rules of 3.2 and 3.4.1 that do not depend on the
 * zone's contents. Work and memory are proportional to the length of the message.
 * @param out gets its prereqs, n_prereqs, changes and n_changes. They are allocated in the arena,
 * but rdata may point into the message.
 * @param m must be well formed, and its bytes must live as long as *out.
 * @return OK, or ERR_REFUSED after filling in *refusal.
 */
enum status update_read(struct arena *arena, struct request *out, const struct message *m,
    const struct dname *apex, struct update_refusal *refusal);

/* The result for the client. */
struct update_answer {
	uint16_t rcode; /* may be above 15 (RFC 6891) */
	enum error_code error_code;
	const char *text;      /* why the request was refused, or "" */
	const struct hash *id; /* the request's id if it was accepted, or else NULL */
	enum advice advice;    /* the advice that goes with the text */
	bool is_signed;        /* the request's MAC was valid */
};

/*
 * Write the response (RFC 2136 3.8), which repeats the ID, opcode and zone section of the request.
 *
 * A signed refusal has its error code in the additional section, as _error.ZONE TXT. Like the TSIG,
 * that record is kept even if the answer then exceeds the client's limit, which takes a key name
 * and a zone name of over 300 bytes together.
 *
 * A client that sent EDNS also gets the reason for a refusal (RFC 8914). nsupdate sends no EDNS, so
 * a signed answer without EDNS has the text in the additional section, as _reason.ZONE TXT. If the
 * request was accepted, the additional section has its action id, as _undo.ZONE TXT. A client can
 * send that record back to undo the action (rules/history/undo.h).
 * @param m the request; only header, question and EDNS are used.
 * @param out cap bytes, at least 512.
 * @param space bytes to reserve after the response for the TSIG.
 * @return the length of the response, in bytes.
 */
size_t update_reply(const struct message *m, const struct update_answer *answer, uint8_t *out,
    size_t cap, size_t space);

#endif
