/*
 * Extracts PINs, port codes and new keys from an UPDATE, so that validation
 * never sees them in clear text. A secret in a prerequisite becomes a struct
 * pin_result (model/request.h), and a new secret becomes the record that is
 * stored for it; a worker thread that hashes and encrypts fills in both. Any
 * thread may call these functions.
 */
#ifndef NAMESERVER_UPDATE_PINS_H
#define NAMESERVER_UPDATE_PINS_H

#include "base/arena.h"
#include "model/request.h"
#include "model/scope.h"
#include "nameserver/update.h"

#include <stdbool.h>

enum {
	/* Limit on the PINs and keys that a message presents, and on those that
	 * it sets. A PIN that is repeated for the next number counts once. Port
	 * codes need no slow hash: their limit is REQUEST_PIN_RESULTS_MAX. */
	UPDATE_PINS_MAX = 16,
};

struct update_pin {
	/* The PIN, port code or text of a key. It is empty if it was malformed, and then never
	 * matches. */
	struct blob pin;
	/* Exactly one of these two is set, and the worker must complete it. */
	struct pin_result *result; /* for a presented secret; only `number` is set */
	struct request_rr *change; /* for a new secret; its rdata is still empty */
	/* class.kind is NAME_PIN, NAME_CODE or NAME_KEY. class.ocn is the carrier that owns the
	 * key, or the one that the port code is for. */
	struct name_class class;
	bool is_repeat; /* the same PIN as the one before, in the same section */
};

struct update_pins {
	struct update_pin *pins;
	size_t n;
	/* The message has PINs or keys, which require TLS or loopback. Port codes do not. */
	bool is_private;
};

/*
 * Extract the secrets from a request.
 * @param request its prereqs, changes and PIN results may be replaced, in
 * arena.
 * @param out in arena, points into the message; NULL: there are no secrets.
 * @return OK; ERR_REFUSED with refusal: a new secret is malformed, or there are
 * too many.
 */
MUST_CHECK enum status update_extract_pins(struct arena *arena, struct request *request,
    struct update_pins **out, struct update_refusal *refusal);

#endif
