/*
 * OpenSSL sessions over non-blocking sockets. The handshake proves that the peer owns the private
 * key of its certificate, regardless of the issuer; cluster/ then compares the key's hash with
 * those of the cluster's registrars. Session resumption and early data are disabled, so every
 * connection is authenticated afresh. A secondary checks a registrar by that hash too, or by its
 * certificate.
 */
#include "crypto/tls.h"

#include "base/bytes.h"
#include "base/check.h"
#include "base/sys/log.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "crypto/key_file.h"
#include "crypto/pem_file.h"
#include "crypto/x509.h"

#include <errno.h>
#include <fcntl.h>
#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/sha.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <pthread.h>
#include <signal.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum {
	CHAIN_MAX = 4096,                 /* bytes of certificates that a peer may send */
	SERVER_CHAIN_MAX = 16 * 1024,     /* bytes of certificates that tls_connect accepts */
	SERVER_HANDSHAKE_MAX = 64 * 1024, /* bytes that a server may send until it is verified */
};

/*
 * Length-prefixed ALPN protocol names (RFC 7301). They make a client at the
 * wrong port fail immediately. "dot" is the registered name for DNS over TLS;
 * clients may omit it.
 */
static const uint8_t peer_protocol[] = "\x0a"
				       "e164d-peer";
static const uint8_t dns_protocol[] = "\x03"
				      "dot";
static const uint8_t http_protocol[] = "\x08"
				       "http/1.1";

_Static_assert(HASH_LEN == SHA256_DIGEST_LENGTH, "a key's hash");

/* Names the key log file. Browsers use the same variable. */
#define KEYLOG_VARIABLE "SSLKEYLOGFILE"

struct tls_chain {
	SSL_CTX *holder; /* only stores the certificates and the key; it opens no sessions */
	uint64_t expiry_s;
	struct hash key;
};

struct context {
	SSL_CTX *ssl;
	enum tls_use use;
	struct hash own_key;
	pthread_mutex_t mutex;
	struct tls_chain *chain; /* protected by the mutex; NULL if there is none */
};

/* --- sessions: a struct tls_session is an SSL under another name */

static SSL *
ssl_of(struct tls_session *session)
{
	return (SSL *)(void *)session;
}

static struct tls_session *
session_open(void *arg, int fd, enum tls_side side)
{
	const struct context *context = arg;
	SSL *ssl = SSL_new(context->ssl);

	if (ssl == NULL || SSL_set_fd(ssl, fd) != 1) {
		SSL_free(ssl);
		return NULL;
	}
	if (side == TLS_CLIENT)
		SSL_set_connect_state(ssl);
	else
		SSL_set_accept_state(ssl);
	return (struct tls_session *)(void *)ssl;
}

static void
session_close(struct tls_session *session)
{
	SSL_free(ssl_of(session));
}

/* Translate the result of a call that did not succeed. */
static enum tls_result
result_of(struct tls_session *session, int rc)
{
	switch (SSL_get_error(ssl_of(session), rc)) {
	case SSL_ERROR_WANT_READ:
		return TLS_WANT_READ;
	case SSL_ERROR_WANT_WRITE:
		return TLS_WANT_WRITE;
	case SSL_ERROR_ZERO_RETURN:
		return TLS_ENDED;
	default:
		ERR_clear_error();
		return TLS_FAILED;
	}
}

static enum tls_result
session_handshake(struct tls_session *session)
{
	ERR_clear_error();
	int rc = SSL_do_handshake(ssl_of(session));
	return rc == 1 ? TLS_DONE : result_of(session, rc);
}

static enum tls_result
session_read(struct tls_session *session, void *data, size_t cap, size_t *got)
{
	ERR_clear_error();
	int rc = SSL_read_ex(ssl_of(session), data, cap, got);
	return rc == 1 ? TLS_DONE : result_of(session, rc);
}

static enum tls_result
session_write(struct tls_session *session, const void *data, size_t len, size_t *put)
{
	ERR_clear_error();
	int rc = SSL_write_ex(ssl_of(session), data, len, put);
	return rc == 1 ? TLS_DONE : result_of(session, rc);
}

static bool
session_has_more(struct tls_session *session)
{
	return SSL_has_pending(ssl_of(session)) == 1;
}

/* SHA-256 of the SubjectPublicKeyInfo (RFC 7858 4.2). */
static bool
hash_key(struct hash *out, const X509 *certificate)
{
	unsigned char *info = NULL;

	int len = i2d_X509_PUBKEY(X509_get_X509_PUBKEY(certificate), &info);
	if (len <= 0)
		return false;
	SHA256(info, (size_t)len, out->bytes);
	OPENSSL_free(info);
	return true;
}

/* Get the hash of the public key that the other end presented.
 * @return false if the other end presented no key, or the handshake is incomplete. */
static bool
hash_peer_key(const SSL *ssl, struct hash *out)
{
	const X509 *certificate = SSL_get0_peer_certificate(ssl);

	return SSL_is_init_finished(ssl) && certificate != NULL && hash_key(out, certificate);
}

static bool
session_peer_key(struct tls_session *session, struct hash *out)
{
	return hash_peer_key(ssl_of(session), out);
}

static void
session_finish(struct tls_session *session)
{
	ERR_clear_error();
	if (SSL_shutdown(ssl_of(session)) < 0)
		ERR_clear_error();
}

static struct ssl_st *
ssl_accept(void *context, int fd, bool is_http)
{
	SSL *ssl = ssl_of(session_open(context, fd, TLS_SERVER));

	if (ssl == NULL)
		return NULL;
	/* The caller's libevent bufferevent polls the socket, so it would miss data that OpenSSL
	 * has read ahead. */
	SSL_set_read_ahead(ssl, 0);
	/* Any non-NULL app data tells choose_protocol that this session is for HTTP. */
	if (is_http)
		SSL_set_app_data(ssl, context);
	return ssl;
}

static void
ssl_end(struct ssl_st *ssl)
{
	ERR_clear_error();
	if (SSL_shutdown(ssl) < 0)
		ERR_clear_error();
}

static const struct tls_ops tls_ops_openssl = {
	.accept = ssl_accept,
	.end = ssl_end,
	.open = session_open,
	.close = session_close,
	.handshake = session_handshake,
	.read = session_read,
	.write = session_write,
	.has_more = session_has_more,
	.peer_key = session_peer_key,
	.finish = session_finish,
};

/* --- the key log, for decrypting traffic in Wireshark */

/* Append one line to the file, in the format of NSS key logs. */
static void
keylog_write(const SSL *ssl, const char *line)
{
	const char *path = secure_getenv(KEYLOG_VARIABLE);
	struct iovec pieces[] = {
		{ .iov_base = (void *)(uintptr_t)line, .iov_len = strlen(line) },
		{ .iov_base = (char[]){ "\n" }, .iov_len = 1 },
	};

	(void)ssl;
	int fd = path == NULL ? -1 : open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
	if (fd < 0)
		return;
	ssize_t n = writev(fd, pieces, 2);
	(void)n; /* best effort */
	close(fd);
}

static void
keylog_enable(SSL_CTX *ssl)
{
	const char *path = secure_getenv(KEYLOG_VARIABLE);

	if (path == NULL || path[0] == '\0')
		return;
	struct log_field fields[] = { log_text("file", path) };
	log_event(LOG_TLS_KEYLOG, LOG_FIELDS(fields));
	SSL_CTX_set_keylog_callback(ssl, keylog_write);
}

/* --- the operator's certificate chain */

/* Explain why OpenSSL has refused a file. */
static enum status
refuse_file(const char *path, const char *expected, struct reason *reason)
{
	const char *why = ERR_reason_error_string(ERR_peek_error());

	ERR_clear_error();
	if (access(path, R_OK) != 0) {
		reason_set(reason, "cannot read %s: %s", path, strerror(errno));
		return ERR_IO;
	}
	reason_set(reason, "%s must contain %s in PEM format (OpenSSL: %s)", path, expected,
	    why != NULL ? why : "error");
	return ERR_MALFORMED;
}

static enum status
read_chain(struct tls_chain *chain, const char *certificate, const char *key, struct reason *reason)
{
	SSL_CTX *ssl = chain->holder;
	struct tm expiry;

	if (pem_file_check(certificate, reason) != OK || pem_file_check(key, reason) != OK)
		return ERR_MALFORMED;
	ERR_clear_error();
	if (SSL_CTX_use_certificate_chain_file(ssl, certificate) != 1 ||
	    ASN1_TIME_to_tm(X509_get0_notAfter(SSL_CTX_get0_certificate(ssl)), &expiry) != 1 ||
	    !hash_key(&chain->key, SSL_CTX_get0_certificate(ssl)))
		return refuse_file(certificate, "a certificate chain", reason);
	if (SSL_CTX_use_PrivateKey_file(ssl, key, SSL_FILETYPE_PEM) != 1 ||
	    SSL_CTX_check_private_key(ssl) != 1)
		return refuse_file(key,
		    "the unencrypted private key that matches the first certificate of "
		    "tls.certificate,",
		    reason);
	time_t expiry_s = timegm(&expiry);
	chain->expiry_s = expiry_s > 0 ? (uint64_t)expiry_s : 1;
	return OK;
}

enum status
tls_chain_load(
    struct tls_chain **out, const char *certificate, const char *key, struct reason *reason)
{
	static char no_password[] = ""; /* without one, OpenSSL would prompt for it */

	*out = NULL;
	if (certificate[0] == '\0' && key[0] == '\0')
		return OK;
	if (certificate[0] == '\0') {
		reason_set(reason, "tls.key is set: set tls.certificate, too");
		return ERR_MALFORMED;
	}
	struct tls_chain *chain = xcalloc(1, sizeof *chain);
	chain->holder = SSL_CTX_new(TLS_method());
	if (chain->holder == NULL)
		check_fail("memory", "a TLS context", __FILE__, __LINE__);
	SSL_CTX_set_default_passwd_cb_userdata(chain->holder, no_password);
	enum status status =
	    read_chain(chain, certificate, key[0] != '\0' ? key : certificate, reason);
	if (status == OK)
		*out = chain;
	else
		tls_chain_free(chain);
	return status;
}

void
tls_chain_free(struct tls_chain *chain)
{
	if (chain != NULL)
		SSL_CTX_free(chain->holder);
	free(chain);
}

uint64_t
tls_chain_expiry_s(const struct tls_chain *chain)
{
	return chain != NULL ? chain->expiry_s : 0;
}

void
tls_set_chain(const struct tls *tls, struct tls_chain *chain)
{
	struct context *context = tls->context;

	pthread_mutex_lock(&context->mutex);
	tls_chain_free(context->chain); /* open sessions hold their own references */
	context->chain = chain;
	pthread_mutex_unlock(&context->mutex);
}

uint64_t
tls_expiry_s(const struct tls *tls)
{
	struct context *context = tls->context;

	if (context == NULL)
		return 0;
	pthread_mutex_lock(&context->mutex);
	uint64_t expiry_s = tls_chain_expiry_s(context->chain);
	pthread_mutex_unlock(&context->mutex);
	return expiry_s;
}

/* OpenSSL's callback for choosing the certificate of a handshake. If the operator has configured a
 * chain, present that instead of the self-signed certificate.
 * @return 1 on success, or 0 to abort the handshake. */
static int
choose_certificate(SSL *ssl, void *arg)
{
	struct context *context = arg;
	int rc = 1;

	pthread_mutex_lock(&context->mutex);
	if (context->chain != NULL) {
		SSL_CTX *holder = context->chain->holder;
		STACK_OF(X509) *issuers = NULL;
		SSL_CTX_get0_chain_certs(holder, &issuers);
		SSL_certs_clear(ssl);
		rc = SSL_use_cert_and_key(ssl, SSL_CTX_get0_certificate(holder),
		    SSL_CTX_get0_privatekey(holder), issuers, 1);
	}
	pthread_mutex_unlock(&context->mutex);
	return rc;
}

/* --- contexts */

/* Accept a peer's certificate whoever issued it. Only its key matters, and the handshake proves
 * that the peer has the private key. */
static int
accept_any_certificate(X509_STORE_CTX *store, void *arg)
{
	(void)store;
	(void)arg;
	return 1;
}

/* Whether the body of a Certificate message (RFC 8446 4.4.2) is like a
 * registrar's: one certificate with a P-256 key, and no context or extensions. */
static bool
is_registrar_chain(const uint8_t *body, size_t len)
{
	struct reader r = reader_make(body, len);
	const uint8_t context_len = read_u8(&r);

	(void)reader_advance(&r, 3); /* the length of the list, which OpenSSL checks */
	size_t der_len = (size_t)read_u8(&r) << 16;
	der_len |= read_u16(&r);
	const struct blob der = { reader_advance(&r, der_len), der_len };
	return context_len == 0 && read_u16(&r) == 0 && reader_done(&r) &&
	    x509_check_key(der) == NULL;
}

/*
 * Reject a peer's certificate before OpenSSL parses it, unless it looks like a registrar's.
 * Otherwise anybody who reaches the peer port could send crafted keys, on which the parser spends
 * seconds per handshake.
 *
 * Only the message callback runs before the parser, and it cannot return an error. So this callback
 * zeroes the message, and OpenSSL then ends the handshake with a decode error.
 */
static void
screen_certificates(
    int is_sent, int version, int type, const void *data, size_t len, SSL *ssl, void *arg)
{
	uint8_t *message = (uint8_t *)(uintptr_t)data;
	const size_t head = SSL3_HM_HEADER_LENGTH;

	(void)version;
	(void)ssl;
	(void)arg;
	if (!is_sent && type == SSL3_RT_HANDSHAKE && len > head &&
	    message[0] == SSL3_MT_CERTIFICATE && !is_registrar_chain(message + head, len - head))
		memset(message + head, 0, len - head);
}

static struct blob
protocol_of(const struct context *context)
{
	if (context->use == TLS_FOR_PEERS)
		return (struct blob){ peer_protocol, sizeof peer_protocol - 1 };
	return (struct blob){ dns_protocol, sizeof dns_protocol - 1 };
}

/* The server's ALPN callback: select our protocol, or fail (RFC 7301 3.2). */
static int
choose_protocol(SSL *ssl, const unsigned char **out, unsigned char *out_len,
    const unsigned char *in, unsigned in_len, void *arg)
{
	const struct context *context = arg;
	const struct blob own = SSL_get_app_data(ssl) != NULL ?
	    (struct blob){ http_protocol, sizeof http_protocol - 1 } :
	    protocol_of(context);
	unsigned char *chosen = NULL;
	if (SSL_select_next_proto(&chosen, out_len, own.data, (unsigned)own.len, in, in_len) !=
	    OPENSSL_NPN_NEGOTIATED)
		return SSL_TLSEXT_ERR_ALERT_FATAL;
	*out = chosen;
	return SSL_TLSEXT_ERR_OK;
}

/* Offer only cheap key exchange groups. The client chooses the group, and
 * OpenSSL's defaults include some that cost a hundred times as much. */
static bool
limit_groups(SSL_CTX *ssl)
{
	/* The array is not const, because OpenSSL's macros would cast that away. */
#if OPENSSL_VERSION_NUMBER >= 0x30500000L
	char groups[] = "X25519MLKEM768:X25519:P-256";
#else
	char groups[] = "X25519:P-256";
#endif

	return SSL_CTX_set1_groups_list(ssl, groups) == 1;
}

/* Configure a new context according to context->use. @return false if memory has run out. */
static bool
set_up(struct context *context)
{
	SSL_CTX *ssl = context->ssl;
	bool is_peer = context->use == TLS_FOR_PEERS;
	const struct blob own = protocol_of(context);

	if (is_peer) {
		SSL_CTX_set_verify(ssl, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, NULL);
		SSL_CTX_set_cert_verify_callback(ssl, accept_any_certificate, NULL);
		SSL_CTX_set_msg_callback(ssl, screen_certificates);
#ifdef SSL_OP_NO_RX_CERTIFICATE_COMPRESSION /* screen_certificates cannot read compressed ones */
		SSL_CTX_set_options(ssl, SSL_OP_NO_RX_CERTIFICATE_COMPRESSION);
#endif
		/* Allow only ECDSA, so that an attacker cannot present a key that is slow to
		 * verify. */
		char algorithms[] = "ECDSA+SHA256";
		if (SSL_CTX_set1_client_sigalgs_list(ssl, algorithms) != 1)
			return false;
	}
	/* Unlike the other OpenSSL functions here, this one returns 0 for success. */
	if (SSL_CTX_set_alpn_protos(ssl, own.data, (unsigned)own.len) != 0)
		return false;
	SSL_CTX_set_alpn_select_cb(ssl, choose_protocol, context);
	SSL_CTX_set_cert_cb(ssl, choose_certificate, context);
	SSL_CTX_set_max_cert_list(ssl, CHAIN_MAX);
	SSL_CTX_set_session_cache_mode(ssl, SSL_SESS_CACHE_OFF);
	SSL_CTX_set_options(ssl,
	    SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION |
		SSL_OP_CIPHER_SERVER_PREFERENCE);
	SSL_CTX_set_mode(ssl,
	    SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER |
		SSL_MODE_RELEASE_BUFFERS);
	SSL_CTX_set_read_ahead(ssl, 1);
	keylog_enable(ssl);
	return limit_groups(ssl) && SSL_CTX_set_num_tickets(ssl, 0) == 1 &&
	    SSL_CTX_set_min_proto_version(ssl, is_peer ? TLS1_3_VERSION : TLS1_2_VERSION) == 1;
}

/* Give the context the key and the certificate in `text`, the content of the registrar's key
 * file. */
static bool
load_keys(struct context *context, const char *text)
{
	BIO *in = BIO_new_mem_buf(text, -1);
	EVP_PKEY *key = PEM_read_bio_PrivateKey(in, NULL, NULL, NULL);
	X509 *certificate = PEM_read_bio_X509(in, NULL, NULL, NULL);

	bool is_loaded = key != NULL && certificate != NULL &&
	    SSL_CTX_use_certificate(context->ssl, certificate) == 1 &&
	    SSL_CTX_use_PrivateKey(context->ssl, key) == 1 &&
	    SSL_CTX_check_private_key(context->ssl) == 1 &&
	    hash_key(&context->own_key, certificate);
	X509_free(certificate);
	EVP_PKEY_free(key);
	BIO_free(in);
	ERR_clear_error();
	return is_loaded;
}

static void
close_context(struct context *context)
{
	if (context == NULL)
		return;
	SSL_CTX_free(context->ssl);
	tls_chain_free(context->chain);
	pthread_mutex_destroy(&context->mutex);
	free(context);
}

static struct context *
open_context(enum tls_use use)
{
	struct context *context = xcalloc(1, sizeof *context);

	context->use = use;
	pthread_mutex_init(&context->mutex, NULL);
	context->ssl = SSL_CTX_new(TLS_method());
	if (context->ssl == NULL || !set_up(context))
		check_fail("memory", "a TLS context", __FILE__, __LINE__);
	/* Writing to a connection that the peer has closed must not kill this process. */
	signal(SIGPIPE, SIG_IGN);
	return context;
}

enum status
tls_open(struct tls *out, const char *path, enum tls_use use, struct reason *reason)
{
	char text[TLS_FILE_MAX];

	enum status status = private_file_load(text, sizeof text, path, VITAL_FILE_ADVICE, reason);
	if (status != OK)
		return status;
	struct context *context = open_context(use);
	struct hash secret;
	bool is_loaded = tls_file_secret(&secret, text) && load_keys(context, text);
	sec_wipe(&secret, sizeof secret);
	sec_wipe(text, sizeof text);
	if (!is_loaded) {
		reason_set(reason, "%s is corrupt; " VITAL_FILE_ADVICE, path);
		close_context(context);
		return ERR_CORRUPT;
	}
	*out = (struct tls){ .ops = &tls_ops_openssl, .context = context };
	return OK;
}

void
tls_close(struct tls *tls)
{
	close_context(tls->context);
	*tls = (struct tls){ 0 };
}

struct hash
tls_own_key(const struct tls *tls)
{
	const struct context *context = tls->context;

	return context->own_key;
}

struct hash
tls_presented_key(const struct tls *tls)
{
	struct context *context = tls->context;

	pthread_mutex_lock(&context->mutex);
	const struct hash key = context->chain != NULL ? context->chain->key : context->own_key;
	pthread_mutex_unlock(&context->mutex);
	return key;
}

char *
tls_pin_format(char out[TLS_PIN_TEXT], const struct hash *key)
{
	return sodium_bin2base64(
	    out, TLS_PIN_TEXT, key->bytes, sizeof key->bytes, sodium_base64_VARIANT_ORIGINAL);
}

/* --- the client of zone transfers */

enum status
tls_open_client(struct tls *out, const char *cacert, struct reason *reason)
{
	if (pem_file_check(cacert, reason) != OK)
		return ERR_MALFORMED;
	struct context *context = open_context(TLS_FOR_DNS);
	SSL_CTX *ssl = context->ssl;

	SSL_CTX_set_min_proto_version(ssl, TLS1_3_VERSION);
	SSL_CTX_set_max_cert_list(ssl, SERVER_CHAIN_MAX);
	/* A read must return after each record, even one without data, so that the caller can
	 * enforce its deadline. OpenSSL must not read ahead either, because poll sees the next
	 * record only while it is still in the socket. */
	SSL_CTX_clear_mode(ssl, SSL_MODE_AUTO_RETRY);
	SSL_CTX_set_read_ahead(ssl, 0);
	/* As with e164ctl --cacert, a certificate in the file need not be a root. */
	X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(ssl), X509_V_FLAG_PARTIAL_CHAIN);
	ERR_clear_error();
	if (cacert[0] != '\0' && SSL_CTX_load_verify_file(ssl, cacert) != 1) {
		const enum status status = refuse_file(cacert, "certificates", reason);
		close_context(context);
		return status;
	}
	*out = (struct tls){ .ops = &tls_ops_openssl, .context = context };
	return OK;
}

/*
 * Fail the reads of a handshake that is too long. OpenSSL skips HelloRequest messages for as long
 * as the socket has more, so a flood of them could hold SSL_do_handshake beyond any deadline.
 */
static long
limit_handshake(BIO *bio, int operation, const char *data, size_t len, int argi, long argl, int rc,
    size_t *done)
{
	(void)data;
	(void)len;
	(void)argi;
	(void)argl;
	(void)done;
	if (operation != BIO_CB_READ || BIO_number_read(bio) <= SERVER_HANDSHAKE_MAX)
		return rc;
	BIO_clear_retry_flags(bio);
	return -1;
}

struct tls_session *
tls_connect(const struct tls *tls, int fd, const char *name)
{
	struct tls_session *session = session_open(tls->context, fd, TLS_CLIENT);

	if (session == NULL)
		return NULL;
	SSL *ssl = ssl_of(session);
	BIO_set_callback_ex(SSL_get_rbio(ssl), limit_handshake);
	/* Only a subjectAltName counts (RFC 8310 8.1). */
	SSL_set_hostflags(
	    ssl, X509_CHECK_FLAG_NEVER_CHECK_SUBJECT | X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
	if (name[0] != '\0' &&
	    (SSL_set1_host(ssl, name) != 1 ||
		SSL_set_tlsext_host_name(ssl, (char *)(uintptr_t)name) != 1)) {
		session_close(session);
		return NULL;
	}
	return session;
}

enum status
tls_check_server(struct tls_session *session, const char *pin, struct reason *reason)
{
	const SSL *ssl = ssl_of(session);
	const long verdict = SSL_get_verify_result(ssl);
	const unsigned char *protocol;
	unsigned protocol_len;
	char presented[TLS_PIN_TEXT];
	struct hash key;

	if (!hash_peer_key(ssl, &key)) {
		reason_set(reason, "it presents no certificate");
		return ERR_NOT_OURS;
	}
	/* Do not log the presented pin, or an operator might copy an attacker's. */
	if (pin[0] != '\0' && strcmp(tls_pin_format(presented, &key), pin) != 0) {
		reason_set(reason, "its key does not have the pin %s", pin);
		return ERR_NOT_OURS;
	}
	if (pin[0] == '\0' && verdict != X509_V_OK) {
		reason_set(reason, "its certificate is refused (%s)",
		    X509_verify_cert_error_string(verdict));
		return ERR_NOT_OURS;
	}
	SSL_get0_alpn_selected(ssl, &protocol, &protocol_len);
	if (protocol_len != dns_protocol[0] ||
	    memcmp(protocol, dns_protocol + 1, protocol_len) != 0) {
		reason_set(reason, "it has not agreed to the protocol dot");
		return ERR_IO;
	}
	BIO_set_callback_ex(SSL_get_rbio(ssl), NULL);
	return OK;
}

void
tls_disconnect(struct tls_session *session)
{
	session_finish(session);
	session_close(session);
}
