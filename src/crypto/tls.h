/*
 * TLS with OpenSSL. Peers and clients identify this registrar by its public key. The key is on
 * P-256, which all DNS-over-TLS clients support, and has a self-signed certificate. Both are
 * generated once and stored as PEM (the key as PKCS #8) in one file in the state directory, the
 * "key file". A peer is another registrar of the cluster. A pin is the hash of a public key, by
 * which a client recognizes a server. Thread-safe.
 */
#ifndef CRYPTO_TLS_H
#define CRYPTO_TLS_H

#include "base/hash.h"
#include "base/reason.h"
#include "base/status.h"
#include "base/sys/tls.h"

enum {
	TLS_FILE_MAX = 8192,                     /* bytes of a key file */
	TLS_NAMES_MAX = 1024,                    /* bytes of `others` in struct tls_names */
	TLS_ALL_NAMES_MAX = 128 + TLS_NAMES_MAX, /* `others` plus the registrar's name */
};

enum tls_use {
	TLS_FOR_PEERS, /* TLS 1.3 with mutual authentication */
	TLS_FOR_DNS,   /* DNS and HTTPS: TLS 1.2 or later, without a client certificate */
};

/*
 * Make the key file, unless it exists.
 * @param name the registrar's name, which becomes the certificate's subjectAltName.
 * @return OK; ERR_IO, ERR_FULL, ERR_BUSY with reason.
 */
enum status tls_file_make(const char *path, const char *name, struct reason *reason);

/* The names that a self-signed certificate should have, besides the registrar's. */
struct tls_names {
	/* A concatenation of items such as ",DNS:localhost" and ",IP:192.0.2.1". */
	char others[TLS_NAMES_MAX];
	/* The operator allows the certificate to be replaced if it lacks a name. */
	bool must_cover;
	/* Output: the names that the certificate still lacks, each preceded by a space. */
	char missing[TLS_ALL_NAMES_MAX];
};

/*
 * Replace the certificate in a key file if it is corrupt. The key never changes.
 *
 * An intact certificate that lacks a configured name is usually kept, because clients may trust
 * that very certificate. It is replaced only in three cases: it has no name but the registrar's;
 * one of its names has been removed from the configuration since the last call; or must_cover is
 * set. The function logs an event if clients need the new certificate.
 * @param text out: the content of the file afterwards. Wipe it after use.
 * @param name as in tls_file_make.
 * @param names the configured names, or NULL to skip the check of the certificate's names.
 * @return OK, or an error as from tls_file_make or tls_open.
 */
enum status tls_file_certify(char text[TLS_FILE_MAX], const char *path, const char *name,
    struct tls_names *names, struct reason *reason);

/* Extract the private key, a P-256 scalar of 32 bytes, from the content of a key file.
 * @return false if the key is corrupt. */
MUST_CHECK bool tls_file_secret(struct hash *out, const char *text);

/*
 * Create a TLS context from the key file.
 * @param out pass it to tls_close when all sessions have ended.
 * @return OK; ERR_NOT_FOUND; ERR_CORRUPT (also if other users can read the
 * file); ERR_IO, ERR_BUSY; with reason.
 */
enum status tls_open(struct tls *out, const char *path, enum tls_use use, struct reason *reason);
void tls_close(struct tls *tls);

/* A certificate chain from a certificate authority, with its private key. */
struct tls_chain;

/*
 * Load a chain from PEM files. The server's certificate must come first. It is loaded even if it
 * has expired.
 * @param out for tls_set_chain or tls_chain_free; NULL if both paths are "".
 * @param key path of the private key; "" if the key is in the certificate's file.
 * @return OK; ERR_IO, ERR_MALFORMED with reason.
 */
enum status tls_chain_load(
    struct tls_chain **out, const char *certificate, const char *key, struct reason *reason);

/* Free a chain. NULL is allowed. */
void tls_chain_free(struct tls_chain *chain);

/* When the server's certificate expires, in seconds since 1970; 0 for NULL. */
uint64_t tls_chain_expiry_s(const struct tls_chain *chain);

/*
 * Present a chain in all later handshakes.
 * @param chain is consumed. If it is NULL, clients get the registrar's self-signed certificate.
 */
void tls_set_chain(const struct tls *tls, struct tls_chain *chain);

/* When the certificate of the chain in use expires, in seconds since 1970. Returns 0 if there is
 * no chain, or if `tls` is not open. */
uint64_t tls_expiry_s(const struct tls *tls);

/* Return the hash of this registrar's public key. A peer gets the same hash from tls_ops.peer_key
 * when it connects to this registrar. */
struct hash tls_own_key(const struct tls *tls);

/* Return the hash of the public key that clients see, and may pin. That is the key of the chain
 * from tls_set_chain if there is one, or else the registrar's own key. */
struct hash tls_presented_key(const struct tls *tls);

enum { TLS_PIN_TEXT = 45 }; /* bytes of a pin, with NUL */

/* Format a key's hash as an SPKI pin, in base64 (RFC 7858 appendix A). @return
 * out. */
char *tls_pin_format(char out[TLS_PIN_TEXT], const struct hash *key);

/*
 * Create a context for a client of zone transfers (RFC 9103): it speaks only TLS 1.3, asks for the
 * protocol "dot", and has no certificate of its own.
 * @param out pass it to tls_close when all sessions have ended.
 * @param cacert a PEM file with the certificates to trust, or "" to trust none. Servers can then be
 * checked only by their pins.
 * @return OK; ERR_IO, ERR_MALFORMED with reason.
 */
enum status tls_open_client(struct tls *out, const char *cacert, struct reason *reason);

/*
 * Start a session of a context from tls_open_client, on a non-blocking socket. The handshake
 * succeeds with any server, so call tls_check_server before you send anything.
 * @param name the host name that the server's certificate must have, or "" if you will check a pin
 * instead.
 * @return NULL if memory has run out.
 */
struct tls_session *tls_connect(const struct tls *tls, int fd, const char *name);

/*
 * Check the server of tls_connect, once the handshake is done.
 * @param pin the expected pin of the server's key, as tls_pin_format writes it, or "" to check the
 * certificate's issuer, dates and name instead.
 * @return OK; ERR_NOT_OURS if the server has another key or a bad certificate; ERR_IO if it has not
 * agreed to the ALPN protocol "dot"; with reason.
 */
enum status tls_check_server(struct tls_session *session, const char *pin, struct reason *reason);

/* Send close_notify if that does not block, and free a session of tls_connect. The caller then
 * closes the socket. */
void tls_disconnect(struct tls_session *session);

#endif
