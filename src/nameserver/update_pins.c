/*
 * Extracts secrets from an UPDATE. They are the TXT records with data at _pin.N and _code.N, where
 * N is a number, and at the names of a carrier's keys below _key. The records that set a key's
 * limits are not secret, and stay in the request.
 */
#include "nameserver/update_pins.h"

#include "dns/rdata.h"
#include "model/key.h"
#include "model/pin.h"

#include <string.h>

static bool
is_secret(const struct request_rr *rr, enum name_kind kind)
{
	return rr->rclass != CLASS_ANY && rr->type == TYPE_TXT && rr->rdata.len > 0 &&
	    owner_scope(rr->owner) == SCOPE_UPDATE_ONLY && name_classify(rr->owner).kind == kind &&
	    (kind != NAME_KEY || !key_is_setting(rr->rdata));
}

/* Port codes are used and set in the same way as PINs. */
static bool
is_pin(const struct request_rr *rr)
{
	return is_secret(rr, NAME_PIN) || is_secret(rr, NAME_CODE);
}

static size_t
count(const struct request_rr *rrs, size_t n, enum name_kind kind)
{
	size_t found = 0;

	for (size_t i = 0; i < n; i++)
		found += is_secret(&rrs[i], kind);
	return found;
}

/* Return the string of a TXT record, or an empty blob unless the record has exactly one. */
static struct blob
string_of(const struct request_rr *rr)
{
	if (rr->rdata.len < 1 || rr->rdata.data[0] != rr->rdata.len - 1)
		return (struct blob){ .data = NULL };
	return (struct blob){ rr->rdata.data + 1, rr->rdata.len - 1 };
}

static enum status
refuse(struct update_refusal *refusal, enum error_code error_code, const char *text)
{
	refusal->error_code = error_code;
	reason_set(&refusal->reason, "%s", text);
	return ERR_REFUSED;
}

/* Refuse a malformed new PIN or port code. The error names the number, because one message may set
 * PINs for several numbers. */
static enum status
refuse_new(struct update_refusal *refusal, const struct update_pin *pin)
{
	const bool is_weak = pin->class.kind == NAME_PIN && pin_is_valid(pin->pin);
	char text[TN_TEXT_MAX];

	refusal->error_code = ERROR_CODE_PIN_INVALID;
	reason_set(&refusal->reason, "%s: %s", tn_format(text, pin->class.tn),
	    is_weak ? pin_weakness(pin->pin, pin->class.tn) : error_code_text(refusal->error_code));
	return ERR_REFUSED;
}

static void
append(struct update_pins *out, const struct update_pin *pin)
{
	out->is_private = out->is_private || pin->class.kind != NAME_CODE;
	out->pins[out->n++] = *pin;
	if (out->n == 1 || pin->class.kind != NAME_PIN)
		return;
	const struct update_pin *before = &out->pins[out->n - 2];
	out->pins[out->n - 1].is_repeat = before->class.kind == NAME_PIN &&
	    (before->result == NULL) == (pin->result == NULL) && blob_equal(before->pin, pin->pin);
}

static bool
has_too_many_hashes(const struct update_pins *pins)
{
	size_t n_checks = 0;
	size_t n_new = 0;

	for (size_t i = 0; i < pins->n; i++) {
		const struct update_pin *pin = &pins->pins[i];
		if (pin->class.kind == NAME_CODE || pin->is_repeat)
			continue;
		n_checks += pin->result != NULL;
		n_new += pin->result == NULL;
	}
	return n_checks > UPDATE_PINS_MAX || n_new > UPDATE_PINS_MAX;
}

/* Replace each PIN among the prerequisites by a struct pin_result, which a worker thread will fill
 * in. */
static void
extract_checks(
    struct arena *arena, struct request *request, size_t n_checks, struct update_pins *out)
{
	const struct request_rr *from = request->prereqs;
	struct request_rr *prereqs = arena_alloc(arena, request->n_prereqs * sizeof *prereqs);
	struct pin_result *pin_results = arena_alloc(arena, n_checks * sizeof *pin_results);
	size_t n = 0;
	size_t n_pin_results = 0;

	for (size_t i = 0; i < request->n_prereqs; i++) {
		if (!is_pin(&from[i])) {
			prereqs[n++] = from[i];
			continue;
		}
		struct pin_result *result = &pin_results[n_pin_results++];
		result->number = owner_parent(from[i].owner);
		struct update_pin pin = { .pin = string_of(&from[i]),
			.result = result,
			.class = name_classify(from[i].owner) };
		bool is_subscriber = request->actor.role == ROLE_NONE;
		if (!pin_is_valid(pin.pin) || (is_subscriber && pin.pin.len < PIN_SUBSCRIBER_MIN))
			pin.pin = (struct blob){ .data = NULL };
		memcpy(pin.class.ocn, request->actor.ocn, sizeof pin.class.ocn);
		append(out, &pin);
	}
	request->prereqs = prereqs;
	request->n_prereqs = n;
	request->pin_results = pin_results;
	request->n_pin_results = n_pin_results;
}

/* Type of the record that is stored for a secret. */
static uint16_t
stored_type(enum name_kind kind)
{
	if (kind == NAME_KEY)
		return TYPE_KEY_RECORD;
	return kind == NAME_CODE ? TYPE_CODE_RECORD : TYPE_PIN_RECORD;
}

/* Check a new PIN, or parse a new port code. @return false if it is malformed, or a weak PIN. */
static bool
read_new_secret(struct update_pin *pin)
{
	if (pin->class.kind == NAME_CODE)
		return code_parse(pin->class.ocn, &pin->pin);
	if (pin->is_repeat)
		return !pin_has_number(pin->pin, pin->class.tn);
	return pin->class.kind == NAME_KEY ||
	    (pin_is_valid(pin->pin) && pin_weakness(pin->pin, pin->class.tn) == NULL);
}

/* Replace each new secret among the changes by the record that is stored for it. A worker thread
 * will fill in the record's data. */
static enum status
extract_new(struct arena *arena, struct request *request, struct update_pins *out,
    struct update_refusal *refusal)
{
	if (request->n_changes == 0)
		return OK;
	struct request_rr *changes = arena_alloc(arena, request->n_changes * sizeof *changes);

	memcpy(changes, request->changes, request->n_changes * sizeof *changes);
	for (size_t i = 0; i < request->n_changes; i++) {
		struct request_rr *rr = &changes[i];
		if (!is_pin(rr) && !is_secret(rr, NAME_KEY))
			continue;
		struct update_pin pin = {
			.pin = string_of(rr), .change = rr, .class = name_classify(rr->owner)
		};
		if (rr->rclass != CLASS_IN)
			return refuse(refusal, ERROR_CODE_PIN_INVALID,
			    "to delete a PIN, port code or key, delete all TXT records at its "
			    "name");
		rr->type = stored_type(pin.class.kind);
		rr->rdata = (struct blob){ .data = NULL };
		append(out, &pin);
	}
	request->changes = changes;
	return OK;
}

enum status
update_extract_pins(struct arena *arena, struct request *request, struct update_pins **out,
    struct update_refusal *refusal)
{
	size_t n_checks = count(request->prereqs, request->n_prereqs, NAME_PIN);
	size_t n_new = count(request->changes, request->n_changes, NAME_PIN) +
	    count(request->changes, request->n_changes, NAME_KEY);

	*out = NULL;
	n_checks += count(request->prereqs, request->n_prereqs, NAME_CODE);
	n_new += count(request->changes, request->n_changes, NAME_CODE);
	if (n_checks > REQUEST_PIN_RESULTS_MAX || n_new > REQUEST_PIN_RESULTS_MAX)
		return refuse(
		    refusal, ERROR_CODE_LIMIT, "more than 1000 PINs and port codes in one message");
	if (n_checks + n_new == 0)
		return OK;
	*out = arena_alloc(arena, sizeof **out);
	(*out)->pins = arena_alloc(arena, (n_checks + n_new) * sizeof *(*out)->pins);
	extract_checks(arena, request, n_checks, *out);
	const enum status status = extract_new(arena, request, *out, refusal);
	if (status != OK)
		return status;
	if (has_too_many_hashes(*out))
		return refuse(refusal, ERROR_CODE_LIMIT,
		    "more than 16 different PINs or keys in one message");
	/* Check the new secrets only after the limits, because the search for weak PINs is slow. */
	for (size_t i = n_checks; i < (*out)->n; i++) {
		if (!read_new_secret(&(*out)->pins[i]))
			return refuse_new(refusal, &(*out)->pins[i]);
	}
	return OK;
}
