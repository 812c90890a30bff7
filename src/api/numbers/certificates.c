/*
 * Describes and changes STIR certificates, and tells verifiers which of them may sign for a number
 * (RFC 8226 10). The answer depends on who holds the number when the verifier asks, so no
 * certificate has to be revoked after a port.
 */
#include "api/numbers/certificates.h"

#include "api/routes.h"
#include "base/encoding.h"
#include "base/sys/clock.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "crypto/x509.h"
#include "dns/rdata.h"
#include "model/rdata_value.h"
#include "model/ttl.h"
#include "nameserver/image_states.h"
#include "rules/numbering/holder.h"
#include "serving/no_engine.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

char *
certificate_pem(struct blob der)
{
	enum { LINE_BYTES = 48, LINE_TEXT = 65 }; /* RFC 7468 2: lines of 64 characters */
	char *text = xmalloc(2 * der.len + 80 + LINE_TEXT);
	char *end = stpcpy(text, "-----BEGIN CERTIFICATE-----");

	for (size_t at = 0; at < der.len; at += LINE_BYTES) {
		const size_t len = der.len - at < LINE_BYTES ? der.len - at : LINE_BYTES;
		*end++ = '\n';
		base64_format(end, LINE_TEXT, (struct blob){ der.data + at, len }, BASE64_PADDED);
		end += strlen(end);
	}
	strcpy(end, "\n-----END CERTIFICATE-----\n");
	return text;
}

static json_t *
describe_scope(const struct certificate_scope *scope)
{
	char text[TN_TEXT_MAX];

	if (scope->ocn.len > 0)
		return json_pack("{so}", "carrier", http_string(scope->ocn.data, scope->ocn.len));
	json_t *range = json_pack("{ss}", "number", tn_format(text, scope->first));
	if (scope->count > 1)
		json_object_set_new(range, "count", json_integer((json_int_t)scope->count));
	return range;
}

/* Append the description of a CERT record, if it is a certificate. */
static void
describe(json_t *list, struct arena *arena, struct blob rdata)
{
	struct certificate certificate;
	struct hash hash;
	char fingerprint[2 * sizeof hash.bytes + 1];

	if (x509_read(&certificate, arena, rdata) != NULL)
		return;
	hash_sha256(&hash, certificate.der.data, certificate.der.len);
	hex_format(fingerprint, hash.bytes, sizeof hash.bytes);
	json_t *scope = json_array();
	for (size_t i = 0; i < certificate.n_scope; i++)
		json_array_append_new(scope, describe_scope(&certificate.scope[i]));
	char *pem = certificate_pem(certificate.der);
	json_array_append_new(list,
	    json_pack("{so,so,so,so,ss,ss}", "subject",
		http_string(certificate.subject.data, certificate.subject.len), "scope", scope,
		"not_before", http_time(certificate.not_before_ms), "expires",
		http_time(certificate.expires_ms), "fingerprint", fingerprint, "pem", pem));
	free(pem);
}

json_t *
certificates_describe(struct arena *arena, struct blob rrsets)
{
	struct rrset rrset = { .count = 0 };
	json_t *list = json_array();
	struct blob rdata;

	(void)rrset_find(rrsets, TYPE_CERT, &rrset);
	while (rrset_next_rdata(&rrset.rdatas, &rdata))
		describe(list, arena, rdata);
	return list;
}

/*
 * Add one certificate to the request, and append its description to `described`.
 * @param item a string in PEM, or a JSON object that describes a certificate, as an earlier answer
 * returned it.
 * @return NULL, or what is wrong with the item.
 */
static const char *
add_item(struct http_call *call, struct blob owner, const json_t *item, json_t *described)
{
	uint8_t bytes[RDATA_VALUE_MAX];
	struct writer w = writer_make(bytes, sizeof bytes);

	if (json_is_object(item))
		item = json_object_get(item, "pem");
	if (!json_is_string(item) || cert_from_text(&w, json_string_value(item)) != NULL ||
	    get_u16(bytes) != CERT_PKIX)
		return "expected one certificate in PEM, without its chain or key";
	if (w.bad)
		return "the certificate is too long";
	const struct blob rdata = { bytes, writer_len(&w) };
	http_change_add(call, SECTION_UPDATE,
	    (struct request_rr){ owner, TYPE_CERT, CLASS_IN, ROUTE_TTL_MAX, rdata });
	describe(described, &call->arena, rdata);
	return NULL;
}

bool
certificates_change(struct http_call *call, struct blob owner)
{
	const json_t *list = json_object_get(call->body, "certificates");
	const char *error = NULL;

	if (list == NULL)
		return true;
	if ((!json_is_array(list) && !json_is_null(list)) ||
	    json_array_size(list) > CARRIER_CERTIFICATES_MAX)
		return http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, "/certificates",
		    "expected a list of at most %d certificates", CARRIER_CERTIFICATES_MAX);
	http_change_delete(call, owner, TYPE_CERT);
	json_t *described = json_array();
	for (size_t i = 0; i < json_array_size(list) && error == NULL; i++)
		error = add_item(call, owner, json_array_get(list, i), described);
	json_object_set_new(call->body, "certificates", described);
	return error == NULL ||
	    http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, "/certificates", "%s", error);
}

/* --- who may sign */

struct signers {
	struct blob holder;
	uint64_t now_ms;
	uint64_t stale_ms; /* when caches must drop the answer */
	char *pem;
	size_t len;
};

static void
lower_stale_time(struct signers *signers, uint64_t time_ms)
{
	if (time_ms >= signers->now_ms && time_ms < signers->stale_ms)
		signers->stale_ms = time_ms;
}

/*
 * Append to signers->pem each certificate in `rrsets` that may sign for the number now. Also lower
 * signers->stale_ms to the time when a TTL runs out, or when a certificate for the number becomes
 * valid or expires.
 * @param is_carrier true if the records are those of the carrier that holds the number. A carrier's
 * own certificates count whatever their scope.
 */
static void
add_signers(struct signers *signers, struct http_call *call, struct blob rrsets, bool is_carrier)
{
	const uint64_t now_ms = signers->now_ms;
	struct certificate certificate;
	struct rrset rrset;
	struct blob rdata;

	for (struct blob rest = rrsets; rrset_next(&rest, &rrset);)
		lower_stale_time(signers, now_ms + UINT64_C(1000) * rrset.ttl);
	if (!rrset_find(rrsets, TYPE_CERT, &rrset))
		return;
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		if (x509_read(&certificate, &call->arena, rdata) != NULL ||
		    !(is_carrier || certificate_names_carrier(&certificate, signers->holder) ||
			certificate_names_number(&certificate, call->subject)))
			continue;
		lower_stale_time(signers, certificate.not_before_ms);
		lower_stale_time(signers, certificate.expires_ms);
		if (now_ms < certificate.not_before_ms || now_ms >= certificate.expires_ms)
			continue;
		char *pem = certificate_pem(certificate.der);
		const size_t len = strlen(pem);
		signers->pem = xrealloc(signers->pem, signers->len + len);
		memcpy(signers->pem + signers->len, pem, len);
		signers->len += len;
		free(pem);
	}
}

static void
reply_signers(struct http_call *call, const struct image_version *version)
{
	struct owner owner = subject_owner(call->subject, "", "");
	const uint64_t now_ms = clock_wall_ms();
	struct signers signers = { .now_ms = now_ms, .stale_ms = now_ms };
	struct image_states states;
	struct node node;
	char field[32];

	image_states_init(&states, version);
	const struct number_state state = image_states_dialed(&states, call->subject);
	if (number_is_held(&state) && ocn_is_valid(state.holder)) {
		signers.holder = state.holder;
		signers.stale_ms += UINT64_C(1000) * ROUTE_TTL_MAX;
		image_get_answer(version, owner_blob(&owner), &call->arena, &node);
		add_signers(&signers, call, node_served(&call->arena, &node), false);
		owner = ocn_owner(state.holder);
		image_get(version, owner_blob(&owner), &call->arena, &node);
		add_signers(&signers, call, node.rrsets, true);
	}
	image_states_fini(&states);
	http_reply_bytes(call, 200, "application/x-pem-file",
	    (struct blob){ (const uint8_t *)signers.pem, signers.len });
	free(signers.pem);
	snprintf(field, sizeof field, "max-age=%" PRIu64, (signers.stale_ms - now_ms) / 1000);
	http_reply_header(call, "Cache-Control", field);
}

void
http_get_certificates(struct http_call *call)
{
	const struct image_version *version = http_version_acquire(call);

	if (version == NULL)
		http_refuse_no_zone(call);
	else if (call->subject.is_block)
		http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "expected the number of a caller, not a block");
	else
		reply_signers(call, version);
	http_version_release(call);
}
