/*
 * Protocol of the control socket: frames in both directions, in network byte
 * order.
 *
 *	0  4  length of kind and payload, 1 to FRAME_MAX
 *	4  1  kind
 *	5     payload
 *
 *	             sent by  payload
 *	CALL         client   JSON object: "verb" (calls.def) and arguments
 *	REPLY        server   JSON object; "error" and "status" after a failure
 *	REQUEST      client   4 tag, then a request (request_encode)
 *	OUTCOME      server   4 tag, then the result (answer_write)
 *	DATA         server   nodes (node_served_write), or what the call says
 *	PROGRESS     server   8 names done, 8 names in all (0: not known)
 *	END          server   like REPLY; ends the DATA of a call
 *
 * Any thread may call the functions.
 */
#ifndef API_SOCKET_FRAME_H
#define API_SOCKET_FRAME_H

#include "base/arena.h"
#include "base/bytes.h"
#include "base/reason.h"
#include "base/status.h"
#include "model/node.h"
#include "rules/rules.h"

#include <stdbool.h>
#include <stdint.h>

enum frame_kind {
	FRAME_CALL = 1,
	FRAME_REPLY = 2,
	FRAME_REQUEST = 3,
	FRAME_OUTCOME = 4,
	FRAME_DATA = 5,
	FRAME_PROGRESS = 6,
	FRAME_END = 7,
};

enum {
	FRAME_HEAD = 5,              /* bytes: length and kind */
	FRAME_MAX = 8 * 1024 * 1024, /* bytes of kind and payload */
	FRAME_REQUEST_MAX = 1 + 4 + 2 * 1024 * 1024, /* sent by a client */
	ANSWER_MAX = 16 * 1024, /* bytes of the payload of an OUTCOME */
};

struct frame {
	enum frame_kind kind;
	struct blob payload;
};

/* Write the head of a frame. @param out FRAME_HEAD bytes. */
void frame_head(uint8_t *out, enum frame_kind kind, size_t payload_len);

/*
 * Read the frame at the start of data.
 * @param out valid if *used > 0; its payload points into data.
 * @param max the largest length field that is allowed.
 * @param used out: bytes of the frame; 0 if data does not hold all of it.
 * @return OK; ERR_MALFORMED if the kind is unknown or the length is 0 or above
 * max: close the connection.
 */
MUST_CHECK enum status frame_parse(struct frame *out, struct blob data,
    size_t max, size_t *used);

/* The result of a request. */
struct answer {
	uint32_t tag;
	enum status status; /* OK: the cluster decided; see rcode */
	uint16_t rcode;
	uint16_t error_code;
	uint32_t at;
	uint64_t slot;
	uint32_t n_changed;  /* names; 0: the state had all of it already */
	uint32_t n_warnings; /* in all */
	uint8_t n_kept;      /* of them in warnings[] */
	struct reason reason;
	struct warning warnings[OUTCOME_WARNINGS_MAX];
};

/* Write the payload of an OUTCOME. @param w has space for ANSWER_MAX bytes. */
void answer_write(struct writer *w, const struct answer *answer);

/* Read the payload of an OUTCOME. @return OK; ERR_MALFORMED. */
MUST_CHECK enum status answer_read(struct answer *out, struct blob payload);

#endif
