/*
 * The first frame on a connection, in both directions, and the refusal of a connection. Each
 * release supports a range of cluster versions, which determine the features that a cluster uses.
 * Two registrars connect only if their ranges overlap. A later release may append to the greeting,
 * so the bytes after its end are ignored. The columns give each field's offset and length.
 *
 *	GREETING  0 16  id of the cluster
 *	         16  4  id of the sender, or 0 if it wants to join
 *	         20  1  VERSION_MIN of the sender (model/version.h)
 *	         21  1  its VERSION_MAX
 *	         22  1  purpose of the connection, enum peer_purpose
 *	         23  4  fingerprint of the shared configuration, or 0
 *	         27  1  length of what follows, 0 to 31
 *	         28     version of the sender's program, such as "1.0.0":
 *	                letters, digits and . + - ~
 *	REFUSAL   0  1  enum peer_refusal
 */
#ifndef CLUSTER_WIRE_GREETING_H
#define CLUSTER_WIRE_GREETING_H

#include "base/bytes.h"
#include "base/status.h"
#include "cluster/wire/frame.h"
#include "model/version.h"

#include <stdint.h>

/* --- the software that a registrar announces in its greeting */

enum { SOFTWARE_VERSION_MAX = 31 }; /* bytes */

struct software {
	char version[SOFTWARE_VERSION_MAX + 1]; /* "" if the registrar is not connected */
	struct version_range range;
	/* A hash of the settings that all registrars must share (conf_fingerprint), or 0 if none
	 * was announced. */
	uint32_t conf;
};

/* The software of this process. */
extern const struct software software_own;

/* Lengths in bytes. */
enum {
	GREETING_LEN = 28, /* without the program's version */
	GREETING_MAX = GREETING_LEN + SOFTWARE_VERSION_MAX,
	REFUSAL_LEN = 1,
};

enum peer_purpose {
	PEER_FOR_MESSAGES = 1,
	PEER_FOR_RPC = 2, /* the RPC's request follows at once */
};

enum peer_refusal {
	REFUSED_CLUSTER = 1, /* we belong to another cluster */
	REFUSED_KEY = 2,     /* id and key do not belong to a member */
	REFUSED_VERSION = 3, /* we have no cluster version in common */
	REFUSED_NOW = 4,     /* too many connections or errors; try later */
	REFUSED_REMOVED = 5, /* you were removed from the cluster */
};

struct greeting {
	uint8_t cluster[PEER_CLUSTER_LEN];
	uint32_t registrar;
	enum peer_purpose purpose;
	struct software software;
};

/* Encode a GREETING. @return its length. */
size_t greeting_write(uint8_t out[GREETING_MAX], const struct greeting *greeting);

/* Decode a GREETING.
 * @return OK; ERR_MALFORMED; ERR_NEWER if the sender's range of cluster versions does not overlap
 * ours. `out` is also set after ERR_NEWER. */
enum status greeting_read(struct greeting *out, struct blob body);

/*
 * Decode a REFUSAL.
 * @return the status that stands for the refusal. In the order of enum peer_refusal, these are
 * ERR_NOT_OURS, ERR_REFUSED, ERR_NEWER, ERR_BUSY and ERR_STALE. Any other body gives ERR_MALFORMED.
 */
enum status refusal_read(struct blob body);

/* Decode the first frame of the other side after our own greeting.
 * @param out its greeting, if OK.
 * @return OK; errors of greeting_read and refusal_read. */
enum status greeting_read_answer(struct greeting *out, enum peer_frame type, struct blob body);

/* Explain a result of refusal_read. Any other status gets its status_text. */
const char *refusal_text(enum status status);

/* The refusal that refusal_read decodes to this status. */
enum peer_refusal refusal_of(enum status status);

#endif
