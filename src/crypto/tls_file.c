/*
 * Generates a registrar's key and certificate. The certificate never expires
 * (RFC 5280 4.1.2.5): peers check only the key, and an expired certificate
 * would stop a working cluster.
 */
#include "crypto/tls.h"

#include "base/sys/file.h"
#include "base/sys/log.h"
#include "crypto/crypto.h"
#include "crypto/key_file.h"

#include <openssl/bio.h>
#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum {
	SERIAL_LEN = 16, /* bytes; RFC 5280 4.1.2.2: up to 20 */
	ALT_NAMES_MAX = 128 + TLS_NAMES_MAX,
};

/* Set a random positive serial number, so that two certificates with the
 * same name do not look the same to a client that remembers them. */
static bool
set_serial(X509 *certificate)
{
	uint8_t bytes[SERIAL_LEN];

	sec_random(bytes, sizeof bytes);
	bytes[0] = (uint8_t)((bytes[0] & 0x7f) | 0x40);
	BIGNUM *number = BN_bin2bn(bytes, sizeof bytes, NULL);
	bool is_set = number != NULL &&
	    BN_to_ASN1_INTEGER(number, X509_get_serialNumber(certificate)) != NULL;
	BN_free(number);
	return is_set;
}

/* Strict clients ignore the common name (RFC 8310 8.1). */
static bool
set_alt_names(X509 *certificate, const char *name, const char *others)
{
	char value[ALT_NAMES_MAX];

	snprintf(value, sizeof value, "DNS:%s%s", name, others);
	X509_EXTENSION *extension = X509V3_EXT_conf_nid(NULL, NULL, NID_subject_alt_name, value);
	bool is_set = extension != NULL && X509_add_ext(certificate, extension, -1) == 1;
	X509_EXTENSION_free(extension);
	return is_set;
}

/* Make a self-signed certificate. @return NULL: no memory. */
static X509 *
certify(EVP_PKEY *key, const char *name, const char *others)
{
	X509 *certificate = X509_new();

	if (certificate == NULL)
		return NULL;
	X509_NAME *subject = X509_get_subject_name(certificate);
	if (X509_set_version(certificate, X509_VERSION_3) == 1 && set_serial(certificate) &&
	    ASN1_TIME_set_string(X509_getm_notBefore(certificate), "20000101000000Z") == 1 &&
	    ASN1_TIME_set_string(X509_getm_notAfter(certificate), "99991231235959Z") == 1 &&
	    X509_NAME_add_entry_by_txt(
		subject, "CN", MBSTRING_UTF8, (const unsigned char *)name, -1, -1, 0) == 1 &&
	    X509_set_issuer_name(certificate, subject) == 1 &&
	    set_alt_names(certificate, name, others) && X509_set_pubkey(certificate, key) == 1 &&
	    X509_sign(certificate, key, EVP_sha256()) > 0)
		return certificate;
	X509_free(certificate);
	return NULL;
}

static enum status
write_file(const char *path, EVP_PKEY *key, X509 *certificate, struct reason *reason)
{
	enum status status = ERR_IO;
	BIO *out = BIO_new(BIO_s_mem());
	char *text = NULL;

	if (certificate == NULL || out == NULL ||
	    PEM_write_bio_PKCS8PrivateKey(out, key, NULL, NULL, 0, NULL, NULL) != 1 ||
	    PEM_write_bio_X509(out, certificate) != 1) {
		reason_set(reason, "OpenSSL cannot make a certificate for %s", path);
	} else {
		const long len = BIO_get_mem_data(out, &text);
		status = file_replace(&file_ops_system, path, text, (size_t)len, reason);
	}
	BIO_free(out); /* wipes the key */
	return status;
}

enum status
tls_file_make(const char *path, const char *name, struct reason *reason)
{
	if (!file_is_missing(path))
		return OK;
	EVP_PKEY *key = EVP_EC_gen("P-256");
	X509 *certificate = key == NULL ? NULL : certify(key, name, "");
	enum status status = write_file(path, key, certificate, reason);
	X509_free(certificate);
	EVP_PKEY_free(key);
	return status;
}

/* Whether the only extension of one certificate, its names, equals that of
 * another. */
static bool
has_same_names(const X509 *a, const X509 *b)
{
	return X509_get_ext_count(a) == 1 &&
	    ASN1_OCTET_STRING_cmp(X509_EXTENSION_get_data(X509_get_ext(a, 0)),
		X509_EXTENSION_get_data(X509_get_ext(b, 0))) == 0;
}

/* Read a key, and check its private half against the public half that is stored with it.
 * @return NULL: it is corrupt. */
static EVP_PKEY *
read_key(BIO *in)
{
	EVP_PKEY *key = PEM_read_bio_PrivateKey(in, NULL, NULL, NULL);
	EVP_PKEY_CTX *check = key != NULL ? EVP_PKEY_CTX_new(key, NULL) : NULL;

	if (check == NULL || EVP_PKEY_pairwise_check(check) != 1) {
		EVP_PKEY_free(key);
		key = NULL;
	}
	EVP_PKEY_CTX_free(check);
	return key;
}

bool
tls_file_secret(struct hash *out, const char *text)
{
	BIO *in = BIO_new_mem_buf(text, -1);
	EVP_PKEY *key = read_key(in);
	BIGNUM *scalar = NULL;

	const bool is_good = key != NULL &&
	    EVP_PKEY_get_bn_param(key, OSSL_PKEY_PARAM_PRIV_KEY, &scalar) == 1 &&
	    BN_bn2binpad(scalar, out->bytes, HASH_LEN) == HASH_LEN;
	BN_clear_free(scalar);
	EVP_PKEY_free(key);
	BIO_free(in);
	ERR_clear_error();
	return is_good;
}

enum status
tls_file_certify(char text[TLS_FILE_MAX], const char *path, const char *name, const char *others,
    struct reason *reason)
{
	enum status status = private_file_load(text, TLS_FILE_MAX, path, VITAL_FILE_ADVICE, reason);
	if (status != OK)
		return status;
	BIO *in = BIO_new_mem_buf(text, -1);
	EVP_PKEY *key = read_key(in);
	X509 *old = PEM_read_bio_X509(in, NULL, NULL, NULL);
	const char *names = others != NULL ? others : "";
	X509 *next = key != NULL ? certify(key, name, names) : NULL;
	const bool is_intact = key != NULL && old != NULL && X509_verify(old, key) == 1;
	if (key == NULL) {
		reason_set(reason, "%s is corrupt; " VITAL_FILE_ADVICE, path);
		status = ERR_CORRUPT;
	} else if (!is_intact || (others != NULL && next != NULL && !has_same_names(old, next))) {
		status = write_file(path, key, next, reason);
		if (status == OK)
			status =
			    private_file_load(text, TLS_FILE_MAX, path, VITAL_FILE_ADVICE, reason);
	}
	if (status == OK && !is_intact)
		log_reason(LOG_CORRUPTION_REPAIRED, "the certificate in tls.pem was corrupt");
	X509_free(next);
	X509_free(old);
	EVP_PKEY_free(key);
	BIO_free(in);
	ERR_clear_error();
	return status;
}
