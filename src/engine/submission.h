/*
 * A request together with its result and the way back to its sender. Any thread
 * may call these functions.
 */
#ifndef ENGINE_SUBMISSION_H
#define ENGINE_SUBMISSION_H

#include "base/arena.h"
#include "base/status.h"
#include "judge/judge.h"
#include "record/request.h"

/*
 * A request on its way through the engine. It belongs to the door until it is
 * submitted, then to the engine until `done` is called, then to the door again.
 */
struct submission {
	struct arena arena; /* the door's: holds the request and its blobs */
	struct request request;
	/*
	 * out: OK: judged, and its slot is chosen and applied. Not decided, or
	 * not known: ERR_NO_QUORUM; ERR_BUSY: too many requests wait; ERR_FULL:
	 * the disk is full, try later; ERR_NO_ROOM: the image is full;
	 * ERR_CLOSED: the registrar stops, or was removed. ERR_STALE: the PIN
	 * was changed while it was checked, check it again.
	 */
	enum status status;
	struct outcome outcome; /* out, if OK; outcome.part is not kept */
	uint64_t slot;          /* out, if OK: the slot that decided it */
	size_t n_changed;       /* out, if OK: names whose records changed */
	/* Called once, on the engine's thread or from within submit. It may
	 * only hand the submission over to the door's own thread. */
	void (*done)(struct submission *submission);
	void *arg;         /* the door's */
	bool is_forwarded; /* by another registrar: decide it here, or answer
	                    * ERR_NOT_LEADER */
	/* the engine's: */
	struct submission *next;
	uint64_t since_ms; /* submitted; monotonic */
	uint64_t tag;      /* in the leader's result; 0: never forwarded */
};

/* Make an empty submission with a random id, for a request of the registrar
 * itself. Its `done` is submission_destroy. @return never NULL. */
struct submission *submission_create(void);

/* The same, with the registrar of this name as the sender. */
struct submission *submission_create_own(const char *registrar);

/* Free a submission and its arena. */
void submission_destroy(struct submission *submission);

#endif
