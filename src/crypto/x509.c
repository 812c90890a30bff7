/*
 * Reads an X.509 certificate with OpenSSL, which does not know the TNAuthList extension
 * (RFC 8226 9). So this file decodes that extension itself. Its ASN.1 tags are explicit:
 *
 *	TNAuthorizationList ::= SEQUENCE SIZE (1..MAX) OF CHOICE {
 *	    spc   [0] IA5String,
 *	    range [1] SEQUENCE { start IA5String, count INTEGER (2..MAX), ... },
 *	    one   [2] IA5String }
 */
#include "crypto/x509.h"

#include <openssl/err.h>
#include <openssl/x509.h>

enum {
	TAG_STRING = V_ASN1_IA5STRING,
	TAG_SEQUENCE = V_ASN1_CONSTRUCTED | V_ASN1_SEQUENCE,
	TAG_VERSION = V_ASN1_CONSTRUCTED | V_ASN1_CONTEXT_SPECIFIC,
	TAG_SPC = V_ASN1_CONSTRUCTED | V_ASN1_CONTEXT_SPECIFIC,
	TAG_RANGE,
	TAG_ONE,
	ENTRY_LEN_MIN = 5, /* the shortest entry: two DER headers and one character */
};

static const char NOT_X509[] = "this is not an X.509 certificate";

/* Consume the next element if it has this tag and a definite length. */
static bool
take(struct blob *rest, uint8_t tag, struct blob *content)
{
	enum { FAILED = 0x80, INDEFINITE = 0x01 };
	const uint8_t *at = rest->data;
	long len = 0;
	int number;
	int class;

	if (rest->len == 0 || *at != tag)
		return false;
	const int flags = ASN1_get_object(&at, &len, &number, &class, (long)rest->len);
	if ((flags & (FAILED | INDEFINITE)) != 0) {
		ERR_clear_error();
		return false;
	}
	*content = (struct blob){ at, (size_t)len };
	rest->len -= (size_t)(at + len - rest->data);
	rest->data = at + len;
	return true;
}

/* Consume a telephone number. RFC 8226 also allows # and * in it, but they are refused here,
 * because no E.164 number has them. */
static bool
take_number(struct blob *rest, struct tn *out)
{
	struct blob text;

	if (!take(rest, TAG_STRING, &text) || text.len == 0)
		return false;
	for (size_t i = 0; i < text.len; i++) {
		const unsigned digit = (unsigned)(text.data[i] - '0');
		if (digit > 9 || !tn_push(out, digit))
			return false;
	}
	return true;
}

static bool
take_entry(struct blob *list, struct certificate_scope *out)
{
	struct blob entry;
	struct blob range;
	int64_t count = 0;

	*out = (struct certificate_scope){ .count = 0 };
	if (take(list, TAG_SPC, &entry))
		return take(&entry, TAG_STRING, &out->ocn) && out->ocn.len > 0 && entry.len == 0;
	out->count = 1;
	if (take(list, TAG_ONE, &entry))
		return take_number(&entry, &out->first) && entry.len == 0;
	if (!take(list, TAG_RANGE, &entry) || !take(&entry, TAG_SEQUENCE, &range) ||
	    entry.len > 0 || !take_number(&range, &out->first))
		return false;
	ASN1_INTEGER *integer = d2i_ASN1_INTEGER(NULL, &range.data, (long)range.len);
	const bool is_read = integer != NULL && ASN1_INTEGER_get_int64(&count, integer) == 1;
	ASN1_INTEGER_free(integer);
	out->count = (uint64_t)count;
	return is_read && count >= 2;
}

static bool
read_scope(struct certificate *out, struct arena *arena, const X509 *x509)
{
	ASN1_OBJECT *id = OBJ_txt2obj("1.3.6.1.5.5.7.1.26", 1);
	const int at = id == NULL ? -1 : X509_get_ext_by_OBJ(x509, id, -1);
	struct certificate_scope entry;
	struct blob list;

	ASN1_OBJECT_free(id);
	if (at < 0)
		return false;
	const ASN1_STRING *data = X509_EXTENSION_get_data(X509_get_ext(x509, at));
	struct blob rest = { ASN1_STRING_get0_data(data), (size_t)ASN1_STRING_length(data) };
	if (!take(&rest, TAG_SEQUENCE, &list) || rest.len > 0 || list.len < ENTRY_LEN_MIN)
		return false;
	list = arena_copy_blob(arena, list);
	out->scope = arena_alloc(arena, list.len / ENTRY_LEN_MIN * sizeof entry);
	while (list.len > 0) {
		if (!take_entry(&list, &entry))
			return false;
		out->scope[out->n_scope++] = entry;
	}
	return true;
}

/* A time before 1970 becomes 0. */
static bool
read_time(uint64_t *out_ms, const ASN1_TIME *time)
{
	const struct tm epoch = { .tm_year = 70, .tm_mday = 1 };
	struct tm tm;
	int days;
	int seconds;

	if (ASN1_TIME_to_tm(time, &tm) != 1 ||
	    OPENSSL_gmtime_diff(&days, &seconds, &epoch, &tm) != 1)
		return false;
	const int64_t total_s = (int64_t)days * 86400 + seconds;
	*out_ms = total_s < 0 ? 0 : (uint64_t)total_s * 1000;
	return true;
}

static struct blob
read_subject(struct arena *arena, const X509 *x509)
{
	struct blob subject = blob_of_text("");
	BIO *bio = BIO_new(BIO_s_mem());
	char *text;

	if (bio != NULL &&
	    X509_NAME_print_ex(
		bio, X509_get_subject_name(x509), 0, XN_FLAG_RFC2253 & ~ASN1_STRFLGS_ESC_MSB) > 0) {
		subject.len = (size_t)BIO_get_mem_data(bio, &text);
		subject.data = arena_copy(arena, text, subject.len);
	}
	BIO_free(bio);
	return subject;
}

const char *
x509_check_key(struct blob der)
{
	/* Five sequences follow the serial number: signature, issuer, validity, subject and key
	 * (RFC 5280 4.1). */
	enum { SEQUENCES = 5 };
	/* id-ecPublicKey and secp256r1 (RFC 5480 2.1.1) */
	static const char p256[] = "\x06\x07\x2a\x86\x48\xce\x3d\x02\x01"
				   "\x06\x08\x2a\x86\x48\xce\x3d\x03\x01\x07";
	struct blob body;
	struct blob field;
	struct blob algorithm;

	if (!take(&der, TAG_SEQUENCE, &field) || !take(&field, TAG_SEQUENCE, &body))
		return NOT_X509;
	(void)take(&body, TAG_VERSION, &field);
	bool is_read = take(&body, V_ASN1_INTEGER, &field);
	for (size_t i = 0; i < SEQUENCES && is_read; i++)
		is_read = take(&body, TAG_SEQUENCE, &field);
	if (!is_read || !take(&field, TAG_SEQUENCE, &algorithm))
		return NOT_X509;
	if (!blob_is(algorithm, p256))
		return "the certificate's key must be on the named curve P-256 (prime256v1)";
	return NULL;
}

const char *
x509_read(struct certificate *out, struct arena *arena, struct blob rdata)
{
	const struct blob der = cert_data(rdata, CERT_PKIX);
	const uint8_t *end = der.data;

	*out = (struct certificate){ .der = der };
	if (der.len == 0)
		return "expected a certificate (PKIX) or an https URL (IPKIX)";
	const char *error = x509_check_key(der);
	if (error != NULL)
		return error;
	X509 *x509 = d2i_X509(NULL, &end, (long)der.len);
	if (x509 == NULL || end != der.data + der.len || X509_get0_pubkey(x509) == NULL ||
	    !read_time(&out->not_before_ms, X509_get0_notBefore(x509)) ||
	    !read_time(&out->expires_ms, X509_get0_notAfter(x509)))
		error = NOT_X509;
	else if (!read_scope(out, arena, x509))
		error = "the certificate has no valid TNAuthList (RFC 8226)";
	else
		out->subject = read_subject(arena, x509);
	X509_free(x509);
	/* Clear OpenSSL's error queue, or a TLS session on this thread would mistake these errors
	 * for its own. */
	ERR_clear_error();
	return error;
}
