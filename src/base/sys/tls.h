/*
 * The interface to TLS over a connected socket. It keeps its callers
 * independent of OpenSSL (crypto/tls.h implements it), and tests can replace
 * it. Registrars identify each other by the hashes of their public keys; the
 * issuer of a certificate is ignored. A session belongs to one thread at a
 * time.
 */
#ifndef BASE_SYS_TLS_H
#define BASE_SYS_TLS_H

#include "base/hash.h"
#include "base/status.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum tls_side { TLS_CLIENT, TLS_SERVER };

/* Result of a call. No call blocks. */
enum tls_result {
	TLS_DONE,
	TLS_WANT_READ,  /* retry when the socket is readable */
	TLS_WANT_WRITE, /* retry with the same bytes when writable */
	TLS_ENDED,      /* the peer has closed its side */
	TLS_FAILED,     /* I/O or protocol error: close the session */
};

struct tls_session;
struct ssl_st;

struct tls_ops {
	/* Start a session on a non-blocking socket, which the caller closes
	 * after the session. @return NULL if memory is short. */
	struct tls_session *(*open)(void *context, int fd, enum tls_side side);
	void (*close)(struct tls_session *session);
	/* Continue the handshake. Repeat until TLS_DONE. */
	enum tls_result (*handshake)(struct tls_session *session);
	/* Read data. After TLS_DONE, *got is the number of bytes read, from 1 to `cap`. */
	enum tls_result (*read)(struct tls_session *session, void *data, size_t cap, size_t *got);
	/* Write data. After TLS_DONE, *put is the number of bytes written, from 1 to `len`. */
	enum tls_result (*write)(
	    struct tls_session *session, const void *data, size_t len, size_t *put);
	/* Whether the session has buffered input. If so, do not poll the socket
	 * before reading. */
	bool (*has_more)(struct tls_session *session);
	/* SHA-256 of the peer's SubjectPublicKeyInfo (RFC 7858 4.2).
	 * @return false if the peer presented no key, or the handshake is
	 * incomplete. */
	bool (*peer_key)(struct tls_session *session, struct hash *out);
	/* Send close_notify, if that does not block. */
	void (*finish)(struct tls_session *session);
	/* `accept` creates a server session for a libevent bufferevent, which then owns the object.
	 * It returns NULL if memory is short. `end` shuts that session down.
	 * @param is_http whether the protocol for ALPN is HTTP/1.1 instead of DNS. */
	struct ssl_st *(*accept)(void *context, int fd, bool is_http);
	void (*end)(struct ssl_st *ssl);
};

/* A TLS context for one key and one protocol. Any thread may open sessions. */
struct tls {
	const struct tls_ops *ops;
	void *context;
};

/*
 * Wait until a call can be retried.
 * @param fd socket of the session.
 * @param stop a descriptor that becomes readable to cancel the wait, or -1 if there is none.
 * @param result what the call returned.
 * @param deadline_ms when to give up, as a value of clock_mono_ms.
 * @return OK if the call can be retried, or if `result` is TLS_DONE; ERR_CLOSED if the session is
 * over or `stop` is readable; ERR_TIMED_OUT; ERR_IO.
 */
enum status tls_await(int fd, int stop, enum tls_result result, uint64_t deadline_ms);

#endif
