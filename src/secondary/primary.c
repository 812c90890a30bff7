/*
 * The sockets with which a secondary polls its primaries and transfers the zone. Each poll opens a
 * new UDP socket for each primary. That makes the source port unpredictable, and an ICMP error on
 * the socket can only concern that one query.
 */
#include "secondary/primary.h"

#include "base/check.h"
#include "base/sys/clock.h"
#include "crypto/crypto.h"
#include "crypto/tls.h"
#include "dns/rdata.h"
#include "model/soa.h"
#include "nameserver/xfr/apex_query.h"
#include "net/tcp.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum {
	/* Once one primary has a newer serial, wait only this long for a still higher one. */
	STRAGGLER_MS = 250,
	/* Silence is logged only after this many polls in a row, because UDP loses some. */
	SILENT_POLLS = 3,
	CONNECT_MS = 3000,
	HANDSHAKE_MS = 3000, /* for the whole TLS handshake */
	MESSAGE_MS = 10000,  /* for each whole message of a transfer */
	/* The wait before another transfer from a primary, after one has failed. It doubles with
	 * each further failure. */
	BACKOFF_MS = 1000,
	BACKOFF_DOUBLINGS_MAX = 6,
};

static const struct {
	enum log_id event;
	const char *text;
} problems[] = {
	[PRIMARY_UNVERIFIED] = { LOG_PRIMARY_UNREACHABLE, "no authentic answer has arrived" },
	[PRIMARY_WRONG_KEY] = { LOG_PRIMARY_WRONG_KEY,
	    "it has no active key of that name and secret" },
	[PRIMARY_WRONG_CLOCK] = { LOG_PRIMARY_WRONG_CLOCK,
	    "the two clocks differ by more than 5 minutes" },
	[PRIMARY_WRONG_ROLE] = { LOG_PRIMARY_WRONG_KEY, "the key does not have the role transfer" },
	[PRIMARY_WRONG_ZONE] = { LOG_PRIMARY_WRONG_ZONE, "it has no zone of that name" },
	[PRIMARY_NOT_SERVING] = { LOG_PRIMARY_UNREACHABLE,
	    "it answers SERVFAIL, so it is overloaded, left behind or removed" },
};

struct primary
primary_make(const struct net_address *address, const struct conf_primary_tls *tls)
{
	return (struct primary){ .address = *address, .tls = *tls, .logged = LOG_IDS, .fd = -1 };
}

static void
log_primary(enum log_id event, const struct primary *primary, const char *reason)
{
	char text[NET_ADDRESS_TEXT];
	const struct log_field fields[] = {
		log_text("primary", net_address_format(text, sizeof text, &primary->address)),
		log_text("reason", reason),
	};

	log_event(event, LOG_FIELDS(fields));
}

/* Open a socket that does not block, and begin to connect it. @return false with errno. */
static bool
open_socket(struct primary *primary, const struct net_address *address, int type)
{
	primary->fd = socket(address->storage.ss_family, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	return primary->fd >= 0 &&
	    (connect(primary->fd, (const struct sockaddr *)&address->storage, address->len) == 0 ||
		errno == EINPROGRESS);
}

void
primary_close(struct primary *primary)
{
	if (primary->session != NULL)
		tls_disconnect(primary->session);
	primary->session = NULL;
	if (primary->fd >= 0)
		close(primary->fd);
	primary->fd = -1;
}

/* Write a signed query into `out`, which has PRIMARY_QUERY_MAX bytes, and return its length. */
static size_t
write_query(uint8_t *out, struct primary *primary, const struct primary_env *env, uint16_t qtype,
    uint32_t serial)
{
	primary->query = (struct primary_query){ .apex = &env->apex,
		.env = &env->tsig,
		.key = &env->key,
		.qtype = qtype,
		.serial = serial };
	primary->answer = PRIMARY_UNVERIFIED;
	sec_random(&primary->query.id, sizeof primary->query.id);
	return primary_query_write(&primary->query, out, clock_wall_ms() / 1000);
}

/* --- polls */

/* Finish a poll and close its socket. A lasting problem is logged only twice: when it begins, and
 * when it ends. */
static void
end_poll(struct primary *primary)
{
	const enum primary_answer answer = primary->answer;

	primary_close(primary);
	primary->is_current &= answer == PRIMARY_ANSWERED;
	if (answer == PRIMARY_ANSWERED) {
		if (primary->logged != LOG_IDS)
			log_primary(LOG_PRIMARY_ANSWERS, primary, "its serial is known");
		primary->logged = LOG_IDS;
		primary->n_silent = 0;
		return;
	}
	if (answer == PRIMARY_UNVERIFIED && ++primary->n_silent < SILENT_POLLS)
		return;
	if (primary->logged != problems[answer].event)
		log_primary(problems[answer].event, primary, problems[answer].text);
	primary->logged = problems[answer].event;
	/* Test TLS again later, because the primary may come back as a new machine with a new
	 * key. */
	primary->has_tried_tls = false;
}

/* Read one datagram, if there is any. The socket stays open until an authentic one arrives. */
static void
receive_poll(struct primary *primary)
{
	uint8_t bytes[EDNS_UDP_SIZE];
	struct message message;

	const ssize_t len = recv(primary->fd, bytes, sizeof bytes, 0);
	if (len < 0) {
		if (errno != EAGAIN && errno != EINTR)
			end_poll(primary);
		return;
	}
	primary->answer = primary_query_check(
	    &primary->query, &message, (struct blob){ bytes, (size_t)len }, clock_wall_ms() / 1000);
	if (primary->answer == PRIMARY_UNVERIFIED || primary->answer == PRIMARY_WRONG_KEY)
		return;
	if (primary->answer == PRIMARY_ANSWERED) {
		primary->openness = edns_openness(&message.edns);
		primary->is_current = (message.flags & FLAG_AA) != 0;
		primary->has_serial =
		    soa_answer_read(&primary->serial, bytes, (size_t)len, message.id);
		if (!primary->has_serial) /* no SOA, so our zone's name is only an alias there */
			primary->answer = PRIMARY_WRONG_ZONE;
	}
	end_poll(primary);
}

static void
begin_poll(struct primary *primary, const struct primary_env *env)
{
	uint8_t query[PRIMARY_QUERY_MAX];

	/* If the last poll is still open, check once more for a late answer, and then end it. */
	if (primary->fd >= 0)
		receive_poll(primary);
	if (primary->fd >= 0)
		end_poll(primary);
	const size_t len = write_query(query, primary, env, TYPE_SOA, 0);
	primary->has_serial = false;
	if (!open_socket(primary, &primary->address, SOCK_DGRAM) ||
	    send(primary->fd, query, len, 0) < 0)
		end_poll(primary);
}

static bool
offers_newer_serial(const struct primary *primary, const uint32_t *own, uint64_t now_ms)
{
	return primary->has_serial && now_ms >= primary->retry_ms &&
	    (own == NULL || serial_newer(primary->serial, *own));
}

void
primary_poll_all(
    struct primary *primaries, size_t n, const struct primary_env *env, const uint32_t *own)
{
	struct pollfd fds[NET_ADDRESSES_MAX + 1];
	uint64_t until_ms = clock_mono_ms() + PRIMARY_POLL_MS;

	require(n <= NET_ADDRESSES_MAX);
	for (size_t i = 0; i < n; i++)
		begin_poll(&primaries[i], env);
	fds[n] = (struct pollfd){ .fd = env->stop, .events = POLLIN };
	for (uint64_t now_ms; (now_ms = clock_mono_ms()) < until_ms;) {
		size_t n_open = 0;
		for (size_t i = 0; i < n; i++) {
			fds[i] = (struct pollfd){ .fd = primaries[i].fd, .events = POLLIN };
			n_open += fds[i].fd >= 0;
			if (offers_newer_serial(&primaries[i], own, now_ms) &&
			    now_ms + STRAGGLER_MS < until_ms)
				until_ms = now_ms + STRAGGLER_MS;
		}
		if (n_open == 0)
			break;
		if (poll(fds, n + 1, (int)(until_ms - now_ms)) > 0 && fds[n].revents != 0)
			until_ms = 0;
		for (size_t i = 0; i < n; i++) {
			if (fds[i].revents != 0)
				receive_poll(&primaries[i]);
		}
	}
}

/* --- transfers */

static enum status
fail_io(const struct primary *primary, struct reason *reason, const char *doing, int error)
{
	if (primary->tls.port != 0)
		reason_set(reason, "cannot %s over TLS at port %u: %s", doing, primary->tls.port,
		    strerror(error));
	else
		reason_set(reason, "cannot %s over TCP: %s", doing, strerror(error));
	return ERR_IO;
}

/*
 * Wait until the connection is ready, with or without TLS.
 * @param need the result of the last call on the connection, which says what to wait for.
 * @param until_ms the deadline, on the monotonic clock.
 * @return OK; ERR_CLOSED if the secondary is stopping; ERR_IO with reason.
 */
static enum status
await(const struct primary *primary, const struct primary_env *env, enum tls_result need,
    uint64_t until_ms, const char *doing, struct reason *reason)
{
	if (need == TLS_ENDED || need == TLS_FAILED) {
		reason_set(reason, "the connection was closed or broken during the transfer");
		return ERR_IO;
	}
	const enum status status = tls_await(primary->fd, env->stop, need, until_ms);
	if (status == OK || status == ERR_CLOSED)
		return status;
	return fail_io(primary, reason, doing, status == ERR_TIMED_OUT ? ETIMEDOUT : errno);
}

/* Make the TLS handshake, and check the primary's pin or certificate. @return as
 * primary_begin_transfer. */
static enum status
start_tls(struct primary *primary, const struct primary_env *env, struct reason *reason)
{
	const uint64_t until_ms = clock_mono_ms() + HANDSHAKE_MS;
	enum status status = OK;
	struct reason why = { "" };

	/* Without TCP_NODELAY, the query would wait until the end of the handshake is
	 * acknowledged. */
	(void)setsockopt(primary->fd, IPPROTO_TCP, TCP_NODELAY, &(int){ 1 }, sizeof(int));
	primary->session = tls_connect(&env->tls, primary->fd, primary->tls.name);
	if (primary->session == NULL)
		return fail_io(primary, reason, "connect", ENOMEM);
	for (enum tls_result result = TLS_WANT_WRITE; status == OK && result != TLS_DONE;) {
		result = env->tls.ops->handshake(primary->session);
		status = await(primary, env, result, until_ms, "connect", NULL);
	}
	if (status == OK)
		status = tls_check_server(primary->session, primary->tls.pin, &why);
	primary->is_untrusted = status == ERR_NOT_OURS;
	if (status == ERR_IO)
		reason_set(reason,
		    "the handshake for DNS over TLS 1.3 failed at port %u: check that tls-port is "
		    "the port of the registrar's listen.tls",
		    primary->tls.port);
	else if (status == ERR_NOT_OURS && primary->tls.pin[0] != '\0')
		reason_set(reason,
		    "%.200s: compare tls-pin with 'e164ctl status --verbose' on that registrar, "
		    "and reload if you correct it",
		    why.text);
	else if (status == ERR_NOT_OURS)
		reason_set(reason,
		    "%.200s: renew it on that registrar, or correct tls-name or primary.cacert and "
		    "reload",
		    why.text);
	return status;
}

/* Connect over TLS if the primary has a port for it, and only otherwise over plain TCP.
 * @return as primary_begin_transfer. */
static enum status
open_connection(struct primary *primary, const struct primary_env *env, struct reason *reason)
{
	struct net_address address = primary->address;
	int error = 0;
	socklen_t len = sizeof error;

	if (primary->tls.port != 0) {
		net_address_set_port(&address, primary->tls.port);
		primary->has_tried_tls = true;
	}
	if (!open_socket(primary, &address, SOCK_STREAM))
		return fail_io(primary, reason, "connect", errno);
	const enum status status =
	    await(primary, env, TLS_WANT_WRITE, clock_mono_ms() + CONNECT_MS, "connect", reason);
	if (status != OK)
		return status;
	if (getsockopt(primary->fd, SOL_SOCKET, SO_ERROR, &error, &len) != 0 || error != 0)
		return fail_io(primary, reason, "connect", error != 0 ? error : errno);
	return primary->tls.port != 0 ? start_tls(primary, env, reason) : OK;
}

enum status
primary_begin_transfer(struct primary *primary, const struct primary_env *env, const uint32_t *own,
    struct reason *reason)
{
	uint8_t query[TCP_PREFIX + PRIMARY_QUERY_MAX];
	size_t n_written;
	bool is_sent;

	const enum status status = open_connection(primary, env, reason);
	if (status != OK)
		return status;
	const size_t len = write_query(query + TCP_PREFIX, primary, env,
	    own != NULL ? TYPE_IXFR : TYPE_AXFR, own != NULL ? *own : 0);
	put_u16(query, (uint16_t)len);
	/* One write is enough, because a new socket has space for the whole query. */
	if (primary->session != NULL)
		is_sent = env->tls.ops->write(
			      primary->session, query, TCP_PREFIX + len, &n_written) == TLS_DONE;
	else
		is_sent = send(primary->fd, query, TCP_PREFIX + len, MSG_NOSIGNAL) >= 0;
	return is_sent ? OK : fail_io(primary, reason, "send the query", errno);
}

/* Read what has arrived, with or without TLS. @param got out: the length, after TLS_DONE. */
static enum tls_result
read_some(const struct primary *primary, const struct primary_env *env, uint8_t *out, size_t cap,
    size_t *got)
{
	if (primary->session != NULL)
		return env->tls.ops->read(primary->session, out, cap, got);
	const ssize_t n = recv(primary->fd, out, cap, 0);
	if (n < 0)
		return errno == EAGAIN || errno == EINTR ? TLS_WANT_READ : TLS_FAILED;
	*got = (size_t)n;
	return n > 0 ? TLS_DONE : TLS_ENDED;
}

static enum status
read_exactly(const struct primary *primary, const struct primary_env *env, uint8_t *out, size_t len,
    uint64_t until_ms, struct reason *reason)
{
	enum tls_result result = TLS_DONE;

	while (len > 0) {
		size_t got = 0;
		/* Poll before each read from the socket, even if data may be ready, because polling
		 * also notices that the secondary is stopping. */
		if (result == TLS_DONE &&
		    (primary->session == NULL || !env->tls.ops->has_more(primary->session)))
			result = TLS_WANT_READ;
		const enum status status = await(primary, env, result, until_ms, "read", reason);
		if (status != OK)
			return status;
		result = read_some(primary, env, out, len, &got);
		if (result == TLS_DONE) {
			out += got;
			len -= got;
		}
	}
	return OK;
}

enum status
primary_read_transfer(struct primary *primary, const struct primary_env *env, struct message *out,
    uint8_t *buffer, struct reason *reason)
{
	const uint64_t until_ms = clock_mono_ms() + MESSAGE_MS;

	enum status status = read_exactly(primary, env, buffer, TCP_PREFIX, until_ms, reason);
	if (status != OK)
		return status;
	const size_t len = get_u16(buffer);
	status = read_exactly(primary, env, buffer, len, until_ms, reason);
	if (status != OK)
		return status;
	primary->answer = primary_query_check(
	    &primary->query, out, (struct blob){ buffer, len }, clock_wall_ms() / 1000);
	if (primary->answer == PRIMARY_ANSWERED)
		return OK;
	if (primary->answer == PRIMARY_UNVERIFIED)
		reason_set(reason,
		    "a message is malformed or failed its TSIG check, so it may have been altered "
		    "in transit");
	else
		reason_set(reason, "%s", problems[primary->answer].text);
	return ERR_REFUSED;
}

static enum log_id
event_of_failure(const struct primary *primary, enum status status)
{
	if (status == ERR_UNSUPPORTED)
		return LOG_PRIMARY_UNSUPPORTED;
	if (status == ERR_NOT_OURS && primary->is_untrusted)
		return LOG_PRIMARY_UNTRUSTED;
	if (status == ERR_FULL)
		return LOG_COPY_TOO_LARGE;
	if (status == ERR_REFUSED && primary->answer != PRIMARY_ANSWERED &&
	    problems[primary->answer].event != LOG_PRIMARY_UNREACHABLE)
		return problems[primary->answer].event;
	return LOG_COPY_TRANSFER_FAILED;
}

void
primary_end_transfer(struct primary *primary, enum status status, const struct reason *reason)
{
	primary_close(primary);
	if (status == OK || status == ERR_CLOSED) {
		primary->n_failures = 0;
		return;
	}
	log_primary(event_of_failure(primary, status), primary, reason->text);
	primary->retry_ms = clock_mono_ms() + ((uint64_t)BACKOFF_MS << primary->n_failures);
	if (primary->n_failures < BACKOFF_DOUBLINGS_MAX)
		primary->n_failures++;
}

void
primary_probe_tls(struct primary *primaries, size_t n, const struct primary_env *env)
{
	for (size_t i = 0; i < n; i++) {
		struct primary *primary = &primaries[i];
		struct reason reason = { "" };
		if (primary->tls.port == 0 || primary->has_tried_tls || !primary->has_serial)
			continue;
		const enum status status = open_connection(primary, env, &reason);
		primary_end_transfer(primary, status, &reason);
		return;
	}
}
