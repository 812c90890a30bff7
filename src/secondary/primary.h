/*
 * Talks to a secondary's primaries, the registrars from which it copies the zone. It polls their
 * serials over UDP, and reads their transfers over TCP or TLS (RFC 9103). Each failure is logged
 * with what to do about it. The functions block, and run on the secondary's thread.
 */
#ifndef SECONDARY_PRIMARY_H
#define SECONDARY_PRIMARY_H

#include "base/reason.h"
#include "base/sys/log.h"
#include "conf/conf.h"
#include "nameserver/xfr/primary_query.h"
#include "net/net.h"

/* The interval between two polls, which is also the longest wait for an answer. */
enum { PRIMARY_POLL_MS = 1000 };

/* The settings that are shared by the queries to all primaries. */
struct primary_env {
	struct dname apex;
	struct tsig_env tsig;
	struct tsig_key key;
	struct tls tls; /* from tls_open_client, if the primaries have a TLS port */
	int stop;       /* a wakeup (base/sys/thread.h) that ends every wait */
};

struct primary {
	struct net_address address;
	struct conf_primary_tls tls;
	bool has_serial; /* the primary has answered the last poll, so `serial` is valid */
	/* The primary answers polls, and says (by the AA flag) that it is up to date with its
	 * cluster. */
	bool is_current;
	enum openness openness; /* from its last answer, however old that is */
	uint32_t serial;
	uint64_t retry_ms; /* no transfer before this time; monotonic */
	/* private: */
	unsigned n_failures;         /* consecutive failed transfers */
	unsigned n_silent;           /* consecutive polls without an authentic answer */
	enum log_id logged;          /* the poll problem that was logged; LOG_IDS if none */
	int fd;                      /* the socket of the current poll or transfer, or -1 */
	struct tls_session *session; /* during a transfer over TLS, or NULL */
	/* A TLS connection has been attempted, so primary_probe_tls need not try one. A reload
	 * resets this flag, and so do failing polls. */
	bool has_tried_tls;
	bool is_untrusted; /* the last handshake has shown a wrong pin or certificate */
	struct primary_query query;
	enum primary_answer answer; /* the outcome of the current poll or transfer */
};

/* A primary that has not been polled yet. */
struct primary primary_make(const struct net_address *address, const struct conf_primary_tls *tls);

/* Close the primary's TLS session and socket, if they are open. */
void primary_close(struct primary *primary);

/*
 * Ask all primaries for their serial at once. This returns soon after the first answer with a newer
 * serial than the secondary's, so that a dead primary delays no change.
 * @param n at most NET_ADDRESSES_MAX.
 * @param own the secondary's serial, or NULL if it has none.
 */
void primary_poll_all(
    struct primary *primaries, size_t n, const struct primary_env *env, const uint32_t *own);

/*
 * Connect to a primary that has_serial, and ask for a transfer. Whatever the result,
 * primary_end_transfer must follow.
 * @param own the secondary's serial to ask for an IXFR, or NULL to ask for an AXFR.
 * @return OK; ERR_CLOSED if the secondary is stopping; ERR_IO with reason; ERR_NOT_OURS with reason
 * if the primary's TLS pin or certificate is wrong, in which case no query was sent.
 */
enum status primary_begin_transfer(struct primary *primary, const struct primary_env *env,
    const uint32_t *own, struct reason *reason);

/*
 * Read the next message of the transfer, and authenticate it.
 * @param out points into buffer, which has MESSAGE_MAX bytes.
 * @return OK, ERR_CLOSED or ERR_IO as primary_begin_transfer; ERR_REFUSED if the message reports an
 * error, or is not authentic.
 */
enum status primary_read_transfer(struct primary *primary, const struct primary_env *env,
    struct message *out, uint8_t *buffer, struct reason *reason);

/* Close the connection. After a failure, log it, and set retry_ms.
 * @param status the result of the transfer, which may be an error of stored_receive. */
void primary_end_transfer(struct primary *primary, enum status status, const struct reason *reason);

/*
 * Test the TLS handshake with one primary that answers polls but has not been tried over TLS yet,
 * and log a failure. Transfers normally all come from the same primary. Without this, the operator
 * would learn of another one's wrong pin only on the day when the secondary needs it.
 */
void primary_probe_tls(struct primary *primaries, size_t n, const struct primary_env *env);

#endif
