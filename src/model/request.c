/*
 * Encodes and decodes requests and their actors (doc/internals/disk-format.md "Request").
 * The decoder rejects malformed names and rdata, and classes other than IN, ANY
 * and NONE (RFC 2136 2.4, 2.5).
 */
#include "model/request.h"

#include "base/check.h"
#include "base/reason.h"
#include "base/text.h"
#include "dns/name.h"
#include "dns/rdata.h"
#include "model/attribute.h"
#include "model/scope.h"

#include <string.h>

enum {
	REQUEST_VERSION = 1,
	/* version, channel, time signed, id, two counts */
	REQUEST_HEAD_LEN = 1 + 1 + 8 + HASH_LEN + 2 + 2,
	/* length of owner, type, class, TTL, length of rdata */
	REQUEST_RR_LEN_MIN = 1 + 2 + 2 + 4 + 2,
	/* The tail has the fudge and the count of PIN results. It is omitted if both are 0. */
	REQUEST_TAIL_LEN = 2 + 1,
	/* length of owner, id of the verifier, outcome */
	PIN_RESULT_LEN_MIN = 1 + 8 + 1,
};

_Static_assert(REQUEST_HEAD_LEN == 46, "as drawn in doc/internals/disk-format.md");
_Static_assert(REQUEST_RRS_MAX <= UINT16_MAX, "counts have two bytes");

void
time_signed_write(struct writer *w, uint64_t time_s, bool is_idempotent)
{
	write_u64(w, (time_s & INT64_MAX) | (uint64_t)is_idempotent << 63);
}

uint64_t
time_signed_read(struct reader *r, bool *is_idempotent)
{
	const uint64_t field = read_u64(r);

	*is_idempotent = field > INT64_MAX;
	return field & INT64_MAX;
}

static size_t
rrs_len(const struct request_rr *rrs, size_t n)
{
	size_t len = 0;

	for (size_t i = 0; i < n; i++)
		len += REQUEST_RR_LEN_MIN + rrs[i].owner.len + rrs[i].rdata.len;
	return len;
}

static void
write_rrs(struct writer *w, const struct request_rr *rrs, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		const struct request_rr *rr = &rrs[i];
		require(rr->owner.len <= OWNER_MAX);
		require(rr->rdata.len <= RDATA_MAX);
		write_short_blob(w, rr->owner);
		write_u16(w, rr->type);
		write_u16(w, rr->rclass);
		write_u32(w, rr->ttl);
		write_u16(w, (uint16_t)rr->rdata.len);
		write_bytes(w, rr->rdata.data, rr->rdata.len);
	}
}

/* If there are this many PIN results or more, their one-byte count has this value, and the real
 * count follows in two bytes. */
enum { PIN_RESULTS_MANY = 255 };

static bool
has_tail(const struct request *request)
{
	return request->fudge_s != 0 || request->n_pin_results != 0;
}

static size_t
tail_len(const struct request *request)
{
	size_t len = REQUEST_TAIL_LEN;

	if (!has_tail(request))
		return 0;
	if (request->n_pin_results >= PIN_RESULTS_MANY)
		len += 2;
	for (size_t i = 0; i < request->n_pin_results; i++)
		len += PIN_RESULT_LEN_MIN + request->pin_results[i].number.len;
	return len;
}

static void
write_tail(struct writer *w, const struct request *request)
{
	if (!has_tail(request))
		return;
	write_u16(w, request->fudge_s);
	if (request->n_pin_results < PIN_RESULTS_MANY) {
		write_u8(w, (uint8_t)request->n_pin_results);
	} else {
		write_u8(w, PIN_RESULTS_MANY);
		write_u16(w, (uint16_t)request->n_pin_results);
	}
	for (size_t i = 0; i < request->n_pin_results; i++) {
		const struct pin_result *result = &request->pin_results[i];
		require(result->number.len <= OWNER_MAX);
		require(result->outcome <= PIN_SKIPPED);
		write_short_blob(w, result->number);
		write_u64(w, result->verifier);
		write_u8(w, (uint8_t)result->outcome);
	}
}

size_t
request_len(const struct request *request)
{
	return REQUEST_HEAD_LEN + actor_len(&request->actor) +
	    rrs_len(request->prereqs, request->n_prereqs) +
	    rrs_len(request->changes, request->n_changes) + tail_len(request);
}

enum status
request_encode(struct arena *arena, struct blob *out, const struct request *request)
{
	if (request->n_prereqs > REQUEST_RRS_MAX || request->n_changes > REQUEST_RRS_MAX ||
	    request->n_pin_results > REQUEST_PIN_RESULTS_MAX)
		return ERR_TOO_LONG;
	require(request->channel <= CHANNEL_LAST);
	size_t len = request_len(request);
	if (len > REQUEST_BYTES_MAX)
		return ERR_TOO_LONG;

	struct writer w = writer_make(arena_alloc(arena, len), len);
	write_u8(&w, REQUEST_VERSION);
	write_u8(&w, (uint8_t)request->channel);
	time_signed_write(&w, request->time_signed_s, request->is_idempotent);
	write_bytes(&w, request->id.bytes, HASH_LEN);
	write_u16(&w, (uint16_t)request->n_prereqs);
	write_u16(&w, (uint16_t)request->n_changes);
	actor_write(&w, &request->actor);
	write_rrs(&w, request->prereqs, request->n_prereqs);
	write_rrs(&w, request->changes, request->n_changes);
	write_tail(&w, request);
	ensure(!w.bad && writer_len(&w) == len);
	*out = (struct blob){ w.start, len };
	return OK;
}

bool
request_rr_has_data(const struct request_rr *rr, enum request_section section)
{
	return rr->rclass == CLASS_IN || (rr->rclass == CLASS_NONE && section == SECTION_UPDATE);
}

const char *
request_rr_error(const struct request_rr *rr, enum request_section section)
{
	bool has_data = request_rr_has_data(rr, section);
	bool is_add = rr->rclass == CLASS_IN && section == SECTION_UPDATE;

	if (!has_data && rr->rclass != CLASS_ANY && rr->rclass != CLASS_NONE)
		return "a class that is neither IN, ANY nor NONE";
	/* RFC 2136 3.4.1.2 forbids query types other than ANY in a change. A
	 * prerequisite (3.2) may test any type, and TYPE65535 is not a query
	 * type. */
	if (rdata_is_meta(rr->type) &&
	    (has_data ||
		(section == SECTION_UPDATE && rr->type != TYPE_ANY && rr->type != UINT16_MAX)))
		return "a type that is not a record type";
	if (rr->ttl != 0 && !is_add)
		return "a TTL that must be 0";
	return rr->rdata.len != 0 && !has_data ? "data that must be empty" : NULL;
}

static enum status
check_rr(const struct request_rr *rr, enum request_section section, struct reason *reason)
{
	const char *error = request_rr_error(rr, section);

	if (error != NULL) {
		reason_set(reason, "a record of the request has %s", error);
		return ERR_MALFORMED;
	}
	return request_rr_has_data(rr, section) ? rdata_check(rr->type, rr->rdata, reason) : OK;
}

static enum status
read_rr(
    struct reader *r, struct request_rr *rr, enum request_section section, struct reason *reason)
{
	rr->owner = read_blob(r, read_u8(r));
	rr->type = read_u16(r);
	rr->rclass = read_u16(r);
	rr->ttl = read_u32(r);
	rr->rdata = read_blob(r, read_u16(r));
	if (r->bad) {
		reason_set(reason, "the request ends inside a record");
		return ERR_MALFORMED;
	}
	if (!owner_is_valid(rr->owner)) {
		reason_set(reason, "a name in the request is malformed");
		return ERR_MALFORMED;
	}
	return check_rr(rr, section, reason);
}

static enum status
read_rrs(struct arena *arena, struct reader *r, const struct request_rr **out, size_t n,
    enum request_section section, struct reason *reason)
{
	if (n > reader_left(r) / REQUEST_RR_LEN_MIN) {
		reason_set(reason, "the request is shorter than it says");
		return ERR_MALFORMED;
	}
	struct request_rr *rrs = arena_alloc(arena, n * sizeof *rrs);
	for (size_t i = 0; i < n; i++) {
		enum status status = read_rr(r, &rrs[i], section, reason);
		if (status != OK)
			return status;
	}
	*out = rrs;
	return OK;
}

static bool
pin_result_is_valid(const struct pin_result *result)
{
	if (result->outcome > PIN_SKIPPED || !owner_is_valid(result->number))
		return false;
	enum name_kind kind = name_classify(result->number).kind;
	return kind == NAME_NUMBER || (kind == NAME_BLOCK && result->outcome == PIN_IS_CODE);
}

static void
check_section(const struct request_rr *rrs, size_t n, enum request_section section)
{
	ensure(n <= REQUEST_RRS_MAX);
	for (size_t i = 0; i < n; i++) {
		ensure(owner_is_valid(rrs[i].owner));
		ensure(check_rr(&rrs[i], section, NULL) == OK);
	}
}

void
request_check_invariants(const struct request *request)
{
	ensure(request->channel <= CHANNEL_LAST);
	ensure(actor_is_valid(&request->actor));
	check_section(request->prereqs, request->n_prereqs, SECTION_PREREQ);
	check_section(request->changes, request->n_changes, SECTION_UPDATE);
	ensure(request->n_pin_results <= REQUEST_PIN_RESULTS_MAX);
	for (size_t i = 0; i < request->n_pin_results; i++)
		ensure(pin_result_is_valid(&request->pin_results[i]));
}

static bool
read_pin_result(struct reader *r, struct pin_result *result)
{
	result->number = read_blob(r, read_u8(r));
	result->verifier = read_u64(r);
	result->outcome = (enum pin_outcome)read_u8(r);
	return !r->bad && pin_result_is_valid(result);
}

/* Read the optional fudge and PIN results. */
static enum status
read_tail(struct arena *arena, struct reader *r, struct request *out, struct reason *reason)
{
	if (reader_left(r) == 0)
		return OK;
	out->fudge_s = read_u16(r);
	out->n_pin_results = read_u8(r);
	bool is_many = out->n_pin_results == PIN_RESULTS_MANY;
	if (is_many)
		out->n_pin_results = read_u16(r);
	bool is_valid = !r->bad && has_tail(out) &&
	    is_many == (out->n_pin_results >= PIN_RESULTS_MANY) &&
	    out->n_pin_results <= REQUEST_PIN_RESULTS_MAX;
	struct pin_result *pin_results =
	    arena_alloc(arena, (is_valid ? out->n_pin_results : 0) * sizeof *pin_results);
	for (size_t i = 0; is_valid && i < out->n_pin_results; i++)
		is_valid = read_pin_result(r, &pin_results[i]);
	if (!is_valid) {
		reason_set(reason, "the end of the request is malformed");
		return ERR_MALFORMED;
	}
	out->pin_results = pin_results;
	return OK;
}

/* Read everything that precedes the records. */
static enum status
read_head(struct reader *r, struct request *out, struct reason *reason)
{
	uint8_t version = read_u8(r);
	uint8_t channel = read_u8(r);

	if (!r->bad && version != REQUEST_VERSION) {
		reason_set(reason, "version %u of the request is not known", (unsigned)version);
		return ERR_MALFORMED;
	}
	out->channel = (enum channel)channel;
	out->time_signed_s = time_signed_read(r, &out->is_idempotent);
	read_bytes(r, out->id.bytes, HASH_LEN);
	out->n_prereqs = read_u16(r);
	out->n_changes = read_u16(r);
	if (channel > CHANNEL_LAST || !actor_read(r, &out->actor)) {
		reason_set(reason, "the start of the request is malformed");
		return ERR_MALFORMED;
	}
	return OK;
}

enum status
request_decode(struct arena *arena, struct request *out, struct blob data, struct reason *reason)
{
	struct reader r = reader_make(data.data, data.len);
	struct request request;

	if (data.len > REQUEST_BYTES_MAX) {
		reason_set(reason, "a request has at most %d bytes", REQUEST_BYTES_MAX);
		return ERR_TOO_LONG;
	}
	memset(&request, 0, sizeof request);
	enum status status = read_head(&r, &request, reason);
	if (status == OK)
		status = read_rrs(
		    arena, &r, &request.prereqs, request.n_prereqs, SECTION_PREREQ, reason);
	if (status == OK)
		status = read_rrs(
		    arena, &r, &request.changes, request.n_changes, SECTION_UPDATE, reason);
	if (status == OK)
		status = read_tail(arena, &r, &request, reason);
	if (status != OK)
		return status;
	if (!reader_done(&r)) {
		reason_set(reason, "the request is longer than it says");
		return ERR_MALFORMED;
	}
	debug_check(request_check_invariants(&request));
	*out = request;
	return OK;
}

/* --- actors */

bool
actor_registrar_is_valid(const char *name, size_t len)
{
	if (len > REGISTRAR_NAME_MAX)
		return false;
	for (size_t i = 0; i < len; i++) {
		if (name[i] <= ' ' || name[i] >= 0x7f)
			return false;
	}
	return true;
}

bool
actor_is_valid(const struct actor *actor)
{
	if (actor->ocn[OCN_MAX] != '\0' || actor->registrar[REGISTRAR_NAME_MAX] != '\0')
		return false;
	struct blob ocn = blob_of_text(actor->ocn);
	bool ocn_fits = actor->role == ROLE_CARRIER ? ocn_is_valid(ocn) : ocn.len == 0;
	return (unsigned)actor->role <= ROLE_REGISTRAR && ocn_fits &&
	    (actor->key.len == 0 ||
		dname_check(actor->key.bytes, actor->key.len) == actor->key.len) &&
	    actor_registrar_is_valid(actor->registrar, strlen(actor->registrar));
}

void
actor_set_local_user(struct actor *actor, const char *person, const char *registrar)
{
	size_t len = strlen(registrar);
	size_t n = 0;

	require(len <= REGISTRAR_NAME_MAX);
	for (; person[n] != '\0' && n + 1 + len < REGISTRAR_NAME_MAX; n++)
		actor->registrar[n] = actor_registrar_is_valid(person + n, 1) ? person[n] : '?';
	if (n > 0)
		actor->registrar[n++] = '@';
	memcpy(actor->registrar + n, registrar, len + 1);
}

/* Split actor->registrar, which is "person@registrar" or just "registrar".
 * @return the registrar's name, which points into the actor. */
static const char *
split_person(char person[REGISTRAR_NAME_MAX + 1], const struct actor *actor)
{
	const char *at = strrchr(actor->registrar, '@');
	const size_t len = at != NULL ? (size_t)(at - actor->registrar) : 0;

	memcpy(person, actor->registrar, len);
	person[len] = '\0';
	return at != NULL ? at + 1 : actor->registrar;
}

void
actor_set_registrar(struct actor *actor, const char *registrar)
{
	char person[REGISTRAR_NAME_MAX + 1];

	(void)split_person(person, actor);
	actor_set_local_user(actor, person, registrar);
}

struct actor_origin
actor_origin(const struct actor *actor)
{
	struct actor_origin out = { .user = "" };
	char person[REGISTRAR_NAME_MAX + 1];
	const char *registrar = split_person(person, actor);

	memcpy(out.registrar, registrar, strlen(registrar));
	/* Only a request from the control socket has a local user. No other request has the
	 * authority's role without a key. */
	if (actor->role != ROLE_AUTHORITY || actor->key.len > 0)
		return out;
	const bool has_person = person[0] != '\0';
	uint8_t digits[DIGITS_MAX];
	const struct blob parts[] = { blob_of_text(person),
		blob_of_text(has_person ? " (uid " : "uid "), digits_of_number(digits, actor->uid),
		blob_of_text(has_person ? ")" : "") };
	struct writer w = writer_make((uint8_t *)out.user, sizeof out.user - 1);
	for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++)
		write_bytes(&w, parts[i].data, parts[i].len);
	return out;
}

size_t
actor_len(const struct actor *actor)
{
	return ACTOR_LEN_MIN + strlen(actor->ocn) + actor->key.len + strlen(actor->registrar);
}

void
actor_write(struct writer *w, const struct actor *actor)
{
	require(actor_is_valid(actor));
	write_u8(w, (uint8_t)actor->role);
	write_short_blob(w, blob_of_text(actor->ocn));
	write_u8(w, actor->key.len);
	write_bytes(w, actor->key.bytes, actor->key.len);
	write_u32(w, actor->key_version);
	write_short_blob(w, blob_of_text(actor->registrar));
	write_u32(w, actor->uid);
}

bool
actor_read(struct reader *r, struct actor *out)
{
	memset(out, 0, sizeof *out);
	out->role = (enum role)read_u8(r);
	if (!read_short_string(r, out->ocn, OCN_MAX))
		return false;
	out->key.len = read_u8(r);
	read_bytes(r, out->key.bytes, out->key.len);
	out->key_version = read_u32(r);
	if (!read_short_string(r, out->registrar, REGISTRAR_NAME_MAX))
		return false;
	out->uid = read_u32(r);
	return !r->bad && actor_is_valid(out);
}

void
actor_write_registrar(struct writer *w, struct blob name)
{
	require(name.len <= REGISTRAR_NAME_MAX);
	write_short_blob(w, name);
}

bool
actor_read_registrar(struct reader *r, struct blob *out)
{
	*out = read_blob(r, read_u8(r));
	return !r->bad && out->len <= REGISTRAR_NAME_MAX &&
	    actor_registrar_is_valid((const char *)out->data, out->len);
}
