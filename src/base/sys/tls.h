/*
 * TLS over a connected socket, as a struct of functions: folders that use it do
 * not depend on OpenSSL (crypto/tls.h fills the struct), and tests can replace
 * it. Registrars know each other by the hashes of their keys; who signed a
 * certificate does not matter. A session belongs to one thread at a time.
 */
#ifndef BASE_SYS_TLS_H
#define BASE_SYS_TLS_H

#include "base/hash.h"
#include "base/status.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum tls_side { TLS_CLIENT, TLS_SERVER };

/* Result of a call. No call waits for the socket. */
enum tls_turn {
	TLS_DONE,
	TLS_WANT_READ,  /* repeat the call when the socket is readable */
	TLS_WANT_WRITE, /* repeat it, same bytes, when it is writable */
	TLS_ENDED,      /* the peer has ended its side */
	TLS_FAILED,     /* connection broken or TLS violated: close it */
};

struct tls_session;
struct ssl_st;

struct tls_ops {
	/* Begin a session over a non-blocking socket, which the caller closes
	 * after the session. @return to be given to close; NULL: no memory. */
	struct tls_session *(*open)(void *context, int fd, enum tls_side side);
	void (*close)(struct tls_session *session);
	/* Go on with the handshake, until TLS_DONE. */
	enum tls_turn (*handshake)(struct tls_session *session);
	/* TLS_DONE: 1 to `cap` bytes were read. */
	enum tls_turn (*read)(struct tls_session *session, void *data,
	    size_t cap, size_t *got);
	/* TLS_DONE: the first 1 to `len` bytes were written. */
	enum tls_turn (*write)(struct tls_session *session, const void *data,
	    size_t len, size_t *put);
	/* Whether the session holds bytes that were read from the socket
	 * already: do not wait for the socket then. */
	bool (*has_more)(struct tls_session *session);
	/* SHA-256 of the peer's SubjectPublicKeyInfo (RFC 7858 4.2).
	 * @return false: it has shown no key, or the handshake is not over. */
	bool (*peer_key)(struct tls_session *session, struct hash *out);
	/* Tell the peer that nothing more comes, if the socket takes that at
	 * once. */
	void (*finish)(struct tls_session *session);
	/* For libevent's bufferevents, which own the object: a server's
	 * session, and its end. NULL: no memory. */
	struct ssl_st *(*accept)(void *context, int fd);
	void (*end)(struct ssl_st *ssl);
};

/* TLS with one key and for one protocol. Any thread may open sessions. */
struct tls {
	const struct tls_ops *ops;
	void *context;
};

/*
 * Wait until a call can be repeated.
 * @param fd socket of the session. @param stop a descriptor that becomes
 * readable when the thread has to stop; -1: none. @param turn what the call
 * returned.
 * @param deadline_ms of clock_mono_ms.
 * @return OK: repeat the call, or go on after TLS_DONE; ERR_CLOSED (the session
 * is over, or `stop` is readable), ERR_TIMED_OUT, ERR_IO.
 */
MUST_CHECK enum status tls_await(int fd, int stop, enum tls_turn turn,
    uint64_t deadline_ms);

#endif
