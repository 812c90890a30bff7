/*
 * Extracts PINs, port codes and new keys from an UPDATE, so that validation never sees them in
 * clear text. A secret in a prerequisite becomes a struct pin_result (model/request.h), and a new
 * secret becomes the record that is stored for it. Both are left incomplete here. A worker thread
 * fills them in later, because that takes hashing and encryption. Any thread may call these
 * functions.
 */
#ifndef NAMESERVER_UPDATE_PINS_H
#define NAMESERVER_UPDATE_PINS_H

#include "base/arena.h"
#include "model/request.h"
#include "model/scope.h"
#include "nameserver/update.h"

#include <stdbool.h>

enum {
	/* A message may present this many PINs, and may set this many PINs and keys. If consecutive
	 * numbers in the message have the same PIN, it counts once. Port codes need no slow hash,
	 * so only REQUEST_PIN_RESULTS_MAX limits them. */
	UPDATE_PINS_MAX = 16,
};

struct update_pin {
	/* The PIN, port code or text of a key. If the secret was malformed, this is empty and never
	 * matches. */
	struct blob pin;
	/* Exactly one of these two is set, and the worker must complete it. */
	struct pin_result *result; /* for a presented secret; only `number` is set */
	struct request_rr *change; /* for a new secret; its rdata is still empty */
	/* class.kind is NAME_PIN, NAME_CODE or NAME_KEY. class.ocn is the carrier that owns the
	 * key, or the one that the port code is for. */
	struct name_class class;
	/* The previous element has the same PIN, and comes from the same section of the message. */
	bool is_repeat;
};

struct update_pins {
	struct update_pin *pins;
	size_t n;
	/* The message has PINs or keys, which require TLS or loopback. Port codes do not. */
	bool is_private;
};

/*
 * Extract the secrets from a request.
 * @param request in and out: its prereqs, changes and PIN results may be replaced by new arrays in
 * the arena.
 * @param out the secrets, or NULL if there are none. The list is in the arena, and points into the
 * message.
 * @return OK, or ERR_REFUSED after filling in *refusal, if a new secret is malformed or there are
 * too many secrets.
 */
enum status update_extract_pins(struct arena *arena, struct request *request,
    struct update_pins **out, struct update_refusal *refusal);

#endif
