/*
 * PINs and port codes, which are stored at private names (model/scope.h). The subscriber knows the
 * number's PIN; the registry stores only a verifier, which is a hash made by crypto/pin_hash.h. A
 * port code is a temporary secret that authorizes one carrier, named by its code (OCN), to port the
 * number. The "pepper" is a key that goes into these hashes. It is one of the cluster's secrets,
 * which have a new version after each renewal (model/secrets.h). model/failed_attempts.h counts
 * wrong PINs and codes. Any thread may call these functions.
 *
 * Verifier, at <digits>._pin._registry, one record:
 *
 *	 0  1  layout, 1
 *	 1  4  memory, KiB
 *	 5  4  passes
 *	 9 16  salt; its first 8 bytes are the verifier's id, never 0; its
 *	       last 4 are "long" if the PIN has at least PIN_SUBSCRIBER_MIN
 *	       characters
 *	25 32  Argon2id of PIN and pepper
 *	57  4  version of the secrets that holds this pepper
 *
 * Port code, at the same name, one record:
 *
 *	 0  1  layout, 2
 *	 1  8  expiry time, ms since 1970
 *	 9  8  id: a keyed hash of the gaining OCN and the code
 *	17  1  who created it, enum code_maker
 *	18  4  version of the secrets whose pepper is the key of that hash
 *	22 16  the gaining OCN, padded with zeroes
 */
#ifndef MODEL_PIN_H
#define MODEL_PIN_H

#include "base/bytes.h"
#include "base/status.h"
#include "dns/name.h"
#include "dns/tn.h"
#include "model/private_type.h"
#include "model/scope.h"

#include <stdbool.h>
#include <stdint.h>

enum {
	PIN_MIN = 6, /* characters */
	PIN_MAX = 64,
	/* The shortest PIN that a subscriber may use directly, without a carrier's key. Even an
	 * attacker who steals the registry's data cannot brute-force PINs of this length. */
	PIN_SUBSCRIBER_MIN = 10,
	PIN_SALT_LEN = 16,
	PIN_HASH_LEN = 32,
	PIN_RDATA_LEN = 61,
	CODE_MIN = 16,             /* characters; the maximum is PIN_MAX */
	CODE_TTL_MAX = 30 * 86400, /* seconds */
	CODE_RDATA_LEN = 38,
};

struct pin_record {
	uint32_t memory_kib;
	uint32_t passes;
	uint8_t salt[PIN_SALT_LEN];
	uint8_t hash[PIN_HASH_LEN];
	uint32_t pepper_version;
};

enum code_maker { CODE_BY_HOLDER, CODE_BY_SUBSCRIBER, CODE_BY_AUTHORITY };

struct code_record {
	uint64_t until_ms;
	uint64_t id;
	enum code_maker maker;
	char ocn[OCN_TEXT];
	uint32_t pepper_version;
};

/* Whether pin has PIN_MIN to PIN_MAX printable ASCII characters, no spaces. */
bool pin_is_valid(struct blob pin);

/*
 * Check that a new PIN is not weak. A weak PIN contains PIN_MIN consecutive
 * digits of its number, repeats itself (121212), or is a common password or
 * keyboard pattern with a few characters added (Password123). A weak PIN that
 * is already set still works.
 * @param pin valid.
 * @return NULL if it may be set; otherwise the reason to refuse it.
 */
const char *pin_weakness(struct blob pin, struct tn number);

/*
 * Run only the fast part of pin_weakness, which depends on the number. Return whether pin contains
 * PIN_MIN consecutive digits of the number, or all digits of a shorter number, ignoring other
 * characters between them.
 */
bool pin_has_number(struct blob pin, struct tn number);

/*
 * Parse a port code of the form "5678:CODE", where 5678 is the gaining carrier's OCN. CODE has
 * CODE_MIN to PIN_MAX printable ASCII characters.
 * @param ocn receives the OCN.
 * @param text the whole port code. On success, it is shortened to CODE.
 * @return false if it is malformed.
 */
bool code_parse(char ocn[OCN_TEXT], struct blob *text);

/*
 * Get the private name at which a number's PIN and port code are stored.
 * @param number owner of kind NAME_NUMBER, or NAME_BLOCK for a port code.
 */
void pin_owner(struct owner *out, struct blob number);

/*
 * The inverse of pin_owner: get the name to which the PIN or port code at `owner` belongs.
 * @param number receives a part of owner, which is not checked to be a number or block.
 * @return false if the owner is not below _pin._registry.
 */
bool pin_number(struct blob *number, struct blob owner);

/* Encode. @param out PIN_RDATA_LEN bytes. */
void pin_encode(uint8_t *out, const struct pin_record *pin);

/*
 * Decode and check rdata from a disk or a peer.
 * @return OK; ERR_MALFORMED; ERR_NEWER: a layout that we do not know.
 */
enum status pin_decode(struct pin_record *out, struct blob rdata);

/*
 * Find and decode the verifier. @param rrsets records at pin_owner.
 * @return as pin_decode; ERR_NOT_FOUND: there is none.
 */
enum status pin_read(struct pin_record *out, struct blob rrsets);

/* Set and test the mark in the salt which says that the PIN has at least PIN_SUBSCRIBER_MIN
 * characters. */
void pin_mark_long(struct pin_record *pin);
bool pin_is_long(const struct pin_record *pin);

/* Return the id of a verifier. A request uses it to say against which verifier a PIN was checked
 * (struct pin_result in model/request.h). */
uint64_t pin_id(const struct pin_record *pin);

/* Encode. @param out CODE_RDATA_LEN bytes. */
void code_encode(uint8_t *out, const struct code_record *code);

/*
 * Decode and check rdata from a disk or a peer.
 * @return OK; ERR_MALFORMED; ERR_NEWER: a layout that we do not know.
 */
enum status code_decode(struct code_record *out, struct blob rdata);

/*
 * Find and decode the port code. @param rrsets records at pin_owner.
 * @return as code_decode; ERR_NOT_FOUND: there is none.
 */
enum status code_read(struct code_record *out, struct blob rrsets);

#endif
