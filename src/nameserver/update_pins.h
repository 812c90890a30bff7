/*
 * PINs, port codes and new keys of an UPDATE. They are in clear text only here,
 * and are taken out of the request before the judge sees it. One in a
 * prerequisite becomes a verdict, a new one becomes the record that is stored
 * for it; a thread that hashes and seals fills both in. Any thread may call
 * these functions.
 */
#ifndef NAMESERVER_UPDATE_PINS_H
#define NAMESERVER_UPDATE_PINS_H

#include "base/arena.h"
#include "model/request.h"
#include "model/scope.h"
#include "nameserver/update.h"

#include <stdbool.h>

enum {
	/* PINs and keys that a message shows, and that it sets. Port codes need
	 * no slow hash: REQUEST_VERDICTS_MAX is their limit. */
	UPDATE_PINS_MAX = 16,
};

struct update_pin {
	struct blob pin; /* or port code, or text of a key; len 0: malformed,
	                  * so it is wrong */
	/* one of these is set, and has to be filled in: */
	struct pin_verdict *verdict; /* number is set */
	struct request_rr *change;   /* rdata is empty */
	/* kind is NAME_PIN, NAME_CODE or NAME_KEY; ocn is the owner of the key,
	 * or the OCN that the code is for */
	struct name_class class;
};

struct update_pins {
	struct update_pin *pins;
	size_t n;
	bool is_private; /* has PINs or keys, which must come over TLS or
	                  * loopback; port codes need not */
};

/*
 * Take the secrets out of a request.
 * @param request its prereqs, changes and verdicts may be replaced, in arena.
 * @param out in arena, points into the message; NULL: there are no secrets.
 * @return OK; ERR_REFUSED with refusal: a malformed new one, or too many.
 */
MUST_CHECK enum status update_extract_pins(struct arena *arena,
    struct request *request, struct update_pins **out,
    struct update_refusal *refusal);

#endif
