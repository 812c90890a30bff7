/*
 * Generates a registrar's key and certificate. The certificate never expires (RFC 5280 4.1.2.5):
 * peers check only the key, and an expired certificate would stop a working cluster.
 *
 * Clients may trust the certificate itself, so it is kept if the configuration only adds a name or
 * only removes one. It is reissued if one name replaces another. A removal followed later by an
 * addition must not look like a replacement, so the file ends with a line of explanatory text (RFC
 * 7468 5.2) that lists the names removed so far.
 */
#include "crypto/tls.h"

#include "base/sys/file.h"
#include "base/sys/log.h"
#include "crypto/crypto.h"
#include "crypto/key_file.h"

#include <arpa/inet.h>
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

enum { SERIAL_LEN = 16 }; /* bytes; RFC 5280 4.1.2.2: up to 20 */

static const char removed_label[] = "No longer configured:";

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

/* Add the subjectAltName extension, which is needed because strict clients ignore the common name
 * (RFC 8310 8.1). */
static bool
set_alt_names(X509 *certificate, const char *name, const char *others)
{
	char value[TLS_ALL_NAMES_MAX];

	snprintf(value, sizeof value, "DNS:%s%s", name, others);
	X509_EXTENSION *extension = X509V3_EXT_conf_nid(NULL, NULL, NID_subject_alt_name, value);
	bool is_set = extension != NULL && X509_add_ext(certificate, extension, -1) == 1;
	X509_EXTENSION_free(extension);
	return is_set;
}

/* Make a self-signed certificate. @return NULL if memory has run out. */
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

/* Write the key file.
 * @param removed the certificate's names that are no longer configured, in the format of
 * list_names. */
static enum status
write_file(
    const char *path, EVP_PKEY *key, X509 *certificate, const char *removed, struct reason *reason)
{
	enum status status = ERR_IO;
	BIO *out = BIO_new(BIO_s_mem());
	char *text = NULL;

	if (certificate == NULL || out == NULL ||
	    PEM_write_bio_PKCS8PrivateKey(out, key, NULL, NULL, 0, NULL, NULL) != 1 ||
	    PEM_write_bio_X509(out, certificate) != 1 ||
	    (removed[0] != '\0' && BIO_printf(out, "%s%s\n", removed_label, removed) <= 0)) {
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
	enum status status = write_file(path, key, certificate, "", reason);
	X509_free(certificate);
	EVP_PKEY_free(key);
	return status;
}

/* List the names and addresses of a certificate, each after a space. */
static void
list_names(char out[TLS_ALL_NAMES_MAX], const X509 *certificate)
{
	GENERAL_NAMES *names = X509_get_ext_d2i(certificate, NID_subject_alt_name, NULL, NULL);
	char address[INET6_ADDRSTRLEN];

	out[0] = '\0';
	for (int i = 0; i < sk_GENERAL_NAME_num(names); i++) {
		const size_t len = strlen(out);
		int type;
		const ASN1_STRING *value =
		    GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names, i), &type);
		if (type == GEN_DNS)
			snprintf(out + len, TLS_ALL_NAMES_MAX - len, " %.*s", value->length,
			    value->data);
		else if (type == GEN_IPADD && (value->length == 4 || value->length == 16))
			snprintf(out + len, TLS_ALL_NAMES_MAX - len, " %s",
			    inet_ntop(value->length == 4 ? AF_INET : AF_INET6, value->data, address,
				sizeof address));
	}
	GENERAL_NAMES_free(names);
}

/* The length of the first name in a list from list_names, including the space before it. */
static size_t
first_len(const char *list)
{
	return 1 + strcspn(list + 1, " ");
}

/* Write to `out` the names that are in `list` but not in `other`, in the format of list_names.
 * @return whether there are any. */
static bool
subtract(char out[TLS_ALL_NAMES_MAX], const char *list, const char *other)
{
	out[0] = '\0';
	for (size_t len; *list != '\0'; list += len) {
		const char *at = other;
		len = first_len(list);
		while (*at != '\0' && (first_len(at) != len || strncasecmp(at, list, len) != 0))
			at += first_len(at);
		if (*at == '\0')
			strncat(out, list, len);
	}
	return out[0] != '\0';
}

/*
 * Decide whether to keep the intact certificate `old` or to replace it by `next`, by the rules that
 * tls.h gives for tls_file_certify, and update the file.
 * @param text the file's content.
 * @param next a new certificate with the configured names.
 */
static enum status
update_for_names(struct tls_names *names, const char *text, const char *path, EVP_PKEY *key,
    X509 *old, X509 *next, struct reason *reason)
{
	char certified[TLS_ALL_NAMES_MAX];
	char configured[TLS_ALL_NAMES_MAX];
	char removed[TLS_ALL_NAMES_MAX];
	char noted[TLS_ALL_NAMES_MAX] = "";
	char just_removed[TLS_ALL_NAMES_MAX];

	const char *note = strstr(text, removed_label);
	if (note != NULL) {
		note += strlen(removed_label);
		snprintf(noted, sizeof noted, "%.*s", (int)strcspn(note, "\n"), note);
	}
	list_names(certified, old);
	list_names(configured, next);
	(void)subtract(removed, certified, configured);
	/* A certificate from tls_file_make has only one name, the registrar's. */
	const bool is_first = strrchr(certified, ' ') == certified;
	const bool may_reissue =
	    is_first || names->must_cover || subtract(just_removed, removed, noted);
	if (!subtract(names->missing, configured, certified) || !may_reissue)
		return strcmp(removed, noted) == 0 ? OK :
						     write_file(path, key, old, removed, reason);
	const enum status status = write_file(path, key, next, "", reason);
	if (status != OK)
		return status;
	if (!is_first) {
		struct reason why;
		reason_set(&why, "it lacked%.300s", names->missing);
		log_reason(LOG_CERTIFICATE_REISSUED, why.text);
	}
	names->missing[0] = '\0';
	return OK;
}

/* Read a key, and check its private half against the public half that is stored with it.
 * @return NULL if the key is corrupt. */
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

	const bool is_read = key != NULL &&
	    EVP_PKEY_get_bn_param(key, OSSL_PKEY_PARAM_PRIV_KEY, &scalar) == 1 &&
	    BN_bn2binpad(scalar, out->bytes, HASH_LEN) == HASH_LEN;
	BN_clear_free(scalar);
	EVP_PKEY_free(key);
	BIO_free(in);
	ERR_clear_error();
	return is_read;
}

enum status
tls_file_certify(char text[TLS_FILE_MAX], const char *path, const char *name,
    struct tls_names *names, struct reason *reason)
{
	enum status status = private_file_load(text, TLS_FILE_MAX, path, VITAL_FILE_ADVICE, reason);
	if (status != OK)
		return status;
	BIO *in = BIO_new_mem_buf(text, -1);
	EVP_PKEY *key = read_key(in);
	X509 *old = PEM_read_bio_X509(in, NULL, NULL, NULL);
	const char *others = names != NULL ? names->others : "";
	X509 *next = key != NULL ? certify(key, name, others) : NULL;
	const bool is_intact = key != NULL && old != NULL && X509_verify(old, key) == 1;
	if (key == NULL) {
		reason_set(reason, "%s is corrupt; " VITAL_FILE_ADVICE, path);
		status = ERR_CORRUPT;
	} else if (!is_intact) {
		status = write_file(path, key, next, "", reason);
	} else if (names != NULL && next != NULL) {
		status = update_for_names(names, text, path, key, old, next, reason);
	}
	if (status == OK)
		status = private_file_load(text, TLS_FILE_MAX, path, VITAL_FILE_ADVICE, reason);
	if (status == OK && !is_intact) {
		log_reason(LOG_CORRUPTION_REPAIRED, "the certificate in tls.pem was corrupt");
		log_reason(LOG_CERTIFICATE_REISSUED, "it was corrupt");
	}
	X509_free(next);
	X509_free(old);
	EVP_PKEY_free(key);
	BIO_free(in);
	ERR_clear_error();
	return status;
}
