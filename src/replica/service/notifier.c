/*
 * Sends NOTIFY to the secondaries, and polls their SOA to see whether they are
 * up to date. Each secondary has its own timer. There is one socket for IPv4
 * and one for IPv6.
 */
#include "replica/service/notifier.h"

#include "base/sys/clock.h"
#include "base/sys/log.h"
#include "base/sys/thread.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "dns/message.h"
#include "dns/rdata.h"
#include "nameserver/xfr/apex_query.h"
#include "nameserver/xfr/notify.h"
#include "net/sockets.h"
#include "replica/service/secondary_check.h"
#include "storage/members.h"

#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum {
	SOCKETS = 2,      /* IPv4, IPv6 */
	ANSWERS_MAX = 64, /* the most messages read from a socket at a time */
	BURST_MAX = 16,   /* the most secondaries that are served between two reads */
};

struct secondary {
	struct net_address address;
	char name[NET_ADDRESS_TEXT]; /* the address as text */
	char key[sizeof((struct conf *)0)->secondary_keys[0]];
	uint32_t serial;        /* the serial in the last NOTIFY */
	bool has_answered;      /* the secondary has answered that NOTIFY */
	unsigned n_unanswered;  /* messages since the last answer */
	uint64_t next_ms;       /* earliest time of the next message */
	uint16_t id;            /* the DNS id of the last NOTIFY */
	struct tsig_state tsig; /* the state of that NOTIFY's signature */
	struct tsig_key signer; /* that NOTIFY's key; mac is NULL if it was unsigned */
	struct secondary_check check;
	uint64_t check_ms; /* when to ask for the SOA again */
	uint16_t check_id; /* the DNS id of the last SOA query */
};

struct secondaries {
	struct secondary list[CONF_SECONDARIES_MAX];
	size_t n;
};

/* Candidate source addresses for our messages. */
struct sources {
	struct net_address list[CONF_ADDRESSES_MAX];
	size_t n;
	bool is_notify_from; /* the list is from notify-from, not from listen.dns */
};

struct notifier {
	const struct dname *apex;
	const struct tsig_env *env;
	pthread_t id;
	int wakeup;
	atomic_bool is_stale; /* see notifier_set_stale */
	/* Only the notifier's thread uses these fields. */
	int fds[SOCKETS]; /* -1 if the machine lacks this address family */
	struct publish_reader *reader;
	struct secondaries secondaries;
	struct sources sources;
	uint32_t published_serial; /* our serial, as of the last notify_all */
	pthread_mutex_t mutex;
	/* The mutex protects all the fields below. */
	/* In this list, only each secondary's address and key are set. */
	struct secondaries configured;
	struct sources configured_sources;
	struct engine_secondary report[CONF_SECONDARIES_MAX];
	size_t n_report;
	bool is_changed; /* `configured` or configured_sources has changed */
	uint32_t serial;
	bool has_serial;
	bool is_stopping;
};

/* --- the list of secondaries */

static void
configure(struct notifier *notifier, const struct conf *conf)
{
	struct secondaries *configured = &notifier->configured;

	configured->n = conf->n_secondaries;
	for (size_t i = 0; i < configured->n; i++) {
		configured->list[i].address = conf->secondaries[i];
		memcpy(configured->list[i].key, conf->secondary_keys[i],
		    sizeof configured->list[i].key);
	}
	bool has_sources = conf->n_notify_from > 0;
	struct sources *sources = &notifier->configured_sources;
	sources->is_notify_from = has_sources;
	sources->n = has_sources ? conf->n_notify_from : conf->n_dns;
	memcpy(sources->list, has_sources ? conf->notify_from : conf->dns,
	    sources->n * sizeof sources->list[0]);
	notifier->is_changed = true;
}

static struct secondary *
secondary_find(struct secondaries *in, const struct net_address *address)
{
	for (size_t i = 0; i < in->n; i++) {
		if (net_address_equal(&in->list[i].address, address))
			return &in->list[i];
	}
	return NULL;
}

/* Add a secondary to `next` unless it is already there, carrying over its state
 * from `before`. */
static void
secondary_add(struct secondaries *next, struct secondaries *before,
    const struct net_address *address, const char *key)
{
	if (secondary_find(next, address) != NULL)
		return;
	struct secondary *secondary = &next->list[next->n++];
	struct secondary *old = secondary_find(before, address);
	*secondary = (struct secondary){ .address = *address };
	if (old != NULL) {
		*secondary = *old;
		old->signer.mac = NULL; /* the new entry owns it now */
	}
	net_address_format(secondary->name, sizeof secondary->name, address);
	memcpy(secondary->key, key, sizeof secondary->key);
}

static void
release_signer(struct notifier *notifier, struct secondary *secondary)
{
	notifier->env->mac->release(secondary->signer.mac);
	secondary->signer.mac = NULL;
}

/* Rebuild the list of secondaries. */
static void
update_list(struct notifier *notifier, const struct secondaries *configured)
{
	struct secondaries *next = xcalloc(1, sizeof *next);
	struct secondaries *before = &notifier->secondaries;

	for (size_t i = 0; i < configured->n; i++)
		secondary_add(next, before, &configured->list[i].address, configured->list[i].key);
	for (size_t i = 0; i < before->n; i++)
		release_signer(notifier, &before->list[i]);
	*before = *next;
	/* The entries have moved, so point each at its own signer again. */
	for (size_t i = 0; i < before->n; i++)
		before->list[i].tsig.key = &before->list[i].signer;
	free(next);
}

/* --- sending */

static bool
is_loopback(const struct registrar_address *address)
{
	return host_is_loopback((struct blob){ address->bytes, address->len });
}

/* Find the address from which the kernel would send to a secondary. */
static bool
kernel_source(struct registrar_address *out, const struct net_address *to)
{
	struct net_address from = { .len = sizeof from.storage };
	int fd = socket(to->storage.ss_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);

	if (fd < 0)
		return false;
	/* Connecting a UDP socket sends nothing. */
	bool is_found = connect(fd, (const struct sockaddr *)&to->storage, to->len) == 0 &&
	    getsockname(fd, (struct sockaddr *)&from.storage, &from.len) == 0 &&
	    registrar_address_pack(out, &from) == OK;
	close(fd);
	return is_found;
}

static bool
sources_include(const struct sources *sources, const struct registrar_address *address)
{
	for (size_t i = 0; i < sources->n; i++) {
		struct registrar_address source;
		if (registrar_address_pack(&source, &sources->list[i]) == OK &&
		    source.len == address->len &&
		    memcmp(source.bytes, address->bytes, source.len) == 0)
			return true;
	}
	return false;
}

/*
 * Choose the source address for a message to a secondary. RFC 1996 3.10 lets a secondary ignore a
 * NOTIFY that is not from a known primary.
 *
 * If notify-from is set, use the first suitable address in it. Otherwise use a listen.dns address,
 * preferably the one that the kernel would choose. That one is on the secondary's network, so the
 * secondary most likely knows it. A loopback address is suitable only for a secondary that has a
 * loopback address too.
 * @return false if the kernel should choose.
 */
static bool
choose_source(
    const struct sources *sources, const struct net_address *to, struct registrar_address *out)
{
	struct registrar_address target;
	bool is_found = false;

	if (registrar_address_pack(&target, to) != OK)
		return false;
	if (!sources->is_notify_from && kernel_source(out, to) && sources_include(sources, out))
		return true;
	for (size_t i = 0; i < sources->n; i++) {
		struct registrar_address source;
		if (sources->list[i].storage.ss_family != to->storage.ss_family ||
		    !registrar_address_is_specified(&sources->list[i]) ||
		    registrar_address_pack(&source, &sources->list[i]) != OK)
			continue;
		if (is_loopback(&source) == is_loopback(&target)) {
			*out = source;
			return true;
		}
		if (is_loopback(&target) && !is_found) {
			*out = source; /* a fallback, in case no source is a loopback address */
			is_found = true;
		}
	}
	return is_found;
}

/* Send a message. A failed send is treated like a lost packet, and retried later. */
static void
send_message(
    const struct notifier *notifier, const struct net_address *address, uint8_t *bytes, size_t len)
{
	struct net_address to = *address;
	int fd = notifier->fds[to.storage.ss_family == AF_INET6];
	struct registrar_address source;
	union {
		struct cmsghdr align;
		uint8_t space[CMSG_SPACE(sizeof(struct in6_pktinfo))];
	} control = { .space = { 0 } };
	struct iovec data = { bytes, len };
	struct msghdr message = {
		.msg_name = &to.storage, .msg_namelen = to.len, .msg_iov = &data, .msg_iovlen = 1
	};

	if (choose_source(&notifier->sources, address, &source)) {
		struct in_pktinfo in4 = { .ipi_ifindex = 0 };
		struct in6_pktinfo in6 = { .ipi6_ifindex = 0 };
		bool is_v4 = source.len == sizeof in4.ipi_spec_dst;
		size_t info_len = is_v4 ? sizeof in4 : sizeof in6;
		message.msg_control = control.space;
		message.msg_controllen = CMSG_SPACE(info_len);
		struct cmsghdr *head = CMSG_FIRSTHDR(&message);
		head->cmsg_level = is_v4 ? IPPROTO_IP : IPPROTO_IPV6;
		head->cmsg_type = is_v4 ? IP_PKTINFO : IPV6_PKTINFO;
		head->cmsg_len = CMSG_LEN(info_len);
		memcpy(&in4.ipi_spec_dst, source.bytes, sizeof in4.ipi_spec_dst);
		memcpy(&in6.ipi6_addr, source.bytes, sizeof in6.ipi6_addr);
		memcpy(CMSG_DATA(head), is_v4 ? (const void *)&in4 : (const void *)&in6, info_len);
	}
	ssize_t n = sendmsg(fd, &message, MSG_DONTWAIT);
	if (n < 0 && message.msg_control != NULL && errno != EAGAIN) {
		/* The machine may not have that source address at present, so let the kernel choose
		 * one. */
		message.msg_control = NULL;
		message.msg_controllen = 0;
		(void)!sendmsg(fd, &message, MSG_DONTWAIT);
	}
}

static void
log_secondary(enum log_id id, const struct secondary *secondary, const char *reason)
{
	const struct log_field fields[] = {
		log_text("secondary", secondary->name),
		log_text("reason", reason),
	};

	log_event(id, LOG_FIELDS(fields));
}

/* Sign a message if the secondary has a key.
 * @return false if that key is not active. */
static bool
sign(struct notifier *notifier, struct secondary *secondary, uint8_t *bytes, size_t *len)
{
	struct writer w = writer_make(bytes, NOTIFY_MAX);
	struct dname name;

	release_signer(notifier, secondary);
	if (secondary->key[0] == '\0')
		return true;
	if (dname_parse(&name, secondary->key, strlen(secondary->key), NULL) != OK)
		return false;
	const struct keyring_key *key = keyring_find(publish_keyring(notifier->reader), &name);
	if (key == NULL)
		return false;
	secondary->signer = key->tsig;
	secondary->signer.mac = notifier->env->mac->hold(key->tsig.mac);
	w.pos += *len;
	enum status status = tsig_sign_request(
	    &w, notifier->env, &secondary->signer, &secondary->tsig, clock_wall_ms() / 1000);
	*len = writer_len(&w);
	return status == OK;
}

static uint64_t
retry_ms(unsigned n_unanswered)
{
	uint64_t ms = (uint64_t)NOTIFIER_RETRY_MS << (n_unanswered < 8 ? n_unanswered : 8);

	return ms < NOTIFIER_RETRY_MAX_MS ? ms : NOTIFIER_RETRY_MAX_MS;
}

static void
notify(struct notifier *notifier, struct secondary *secondary, const struct image_version *version,
    uint64_t now_ms)
{
	uint8_t bytes[NOTIFY_MAX];

	sec_random(&secondary->id, sizeof secondary->id);
	size_t len = notify_write(bytes, secondary->id, notifier->apex, version);
	secondary->next_ms = now_ms + retry_ms(secondary->n_unanswered);
	secondary->serial = image_serial(version);
	secondary->has_answered = false;
	secondary->n_unanswered++;
	if (secondary->n_unanswered == NOTIFIER_SILENT)
		log_secondary(LOG_NOTIFY_UNANSWERED, secondary, "no answer");
	if (len == 0)
		return;
	if (!sign(notifier, secondary, bytes, &len)) {
		if (secondary->n_unanswered == 1)
			log_secondary(LOG_NOTIFY_UNANSWERED, secondary, "its key is not active");
		return;
	}
	send_message(notifier, &secondary->address, bytes, len);
}

/* Ask a secondary for its SOA, and schedule another NOTIFY if it is not catching up. */
static void
query_soa(struct notifier *notifier, struct secondary *secondary, uint64_t now_ms)
{
	uint8_t bytes[APEX_QUERY_MAX];

	if (secondary_check_remind(&secondary->check, now_ms))
		secondary->has_answered = false;
	if (secondary_check_ask(&secondary->check, now_ms))
		log_secondary(LOG_SECONDARY_UNREACHABLE, secondary, "no SOA");
	sec_random(&secondary->check_id, sizeof secondary->check_id);
	size_t len = apex_query_write(bytes, secondary->check_id, notifier->apex, TYPE_SOA);
	secondary->check_ms = now_ms + NOTIFIER_CHECK_MS;
	send_message(notifier, &secondary->address, bytes, len);
}

/* Whether a secondary has yet to acknowledge a NOTIFY of our serial. */
static bool
needs_notify(const struct notifier *notifier, const struct secondary *secondary)
{
	return !secondary->has_answered || secondary->serial != notifier->published_serial;
}

/* --- answers */

/* Note the serial of a secondary, for the log and for notifier_report. */
static void
on_serial(struct notifier *notifier, struct secondary *secondary, uint32_t serial)
{
	static const enum log_id events[] = {
		[SECONDARY_UNKNOWN] = LOG_SECONDARY_CURRENT,
		[SECONDARY_CURRENT] = LOG_SECONDARY_CURRENT,
		[SECONDARY_BEHIND] = LOG_SECONDARY_BEHIND,
		[SECONDARY_NEWER] = LOG_SECONDARY_AHEAD,
	};
	struct secondary_check *check = &secondary->check;

	const uint32_t here = notifier->published_serial;
	const uint64_t now_ms = clock_mono_ms();
	if (atomic_load(&notifier->is_stale))
		secondary_check_excuse(check, now_ms);
	if (!secondary_check_update(check, serial, here, now_ms))
		return;
	const struct log_field fields[] = {
		log_text("secondary", secondary->name),
		log_number("there", serial),
		log_number("here", here),
	};
	log_event(events[check->state], LOG_FIELDS(fields));
}

static void
on_answer(
    struct notifier *notifier, const struct net_address *from, const uint8_t *bytes, size_t len)
{
	struct secondary *secondary = secondary_find(&notifier->secondaries, from);
	uint16_t rcode = 0;
	uint32_t serial = 0;

	if (secondary != NULL && soa_answer_read(&serial, bytes, len, secondary->check_id)) {
		on_serial(notifier, secondary, serial);
		return;
	}
	if (secondary == NULL || secondary->n_unanswered == 0 ||
	    !notify_is_answer(&rcode, bytes, len, secondary->id, notifier->env,
		secondary->signer.mac != NULL ? &secondary->tsig : NULL, clock_wall_ms() / 1000))
		return;
	secondary->n_unanswered = 0;
	secondary->has_answered = true;
	secondary->next_ms = clock_mono_ms() + NOTIFIER_GAP_MS;
	const char *name = rcode_mnemonic(rcode);
	if (rcode != RCODE_NOERROR)
		log_secondary(
		    LOG_NOTIFY_REFUSED, secondary, name != NULL ? name : "an unknown RCODE");
}

static void
read_answers(struct notifier *notifier, int fd)
{
	uint8_t bytes[NOTIFY_MAX];

	for (unsigned i = 0; i < ANSWERS_MAX; i++) {
		struct net_address from = { .len = sizeof from.storage };
		ssize_t n = recvfrom(fd, bytes, sizeof bytes, MSG_DONTWAIT,
		    (struct sockaddr *)&from.storage, &from.len);
		if (n < 0 && errno == EAGAIN)
			return;
		/* Ignore other errors, which may be ICMP replies to earlier messages. */
		if (n >= 0)
			on_answer(notifier, &from, bytes, (size_t)n);
	}
}

/* --- the thread */

/* Send all NOTIFYs and SOA queries that are due. Read the answers meanwhile: those of all
 * secondaries may not fit into a socket's buffer, and the same ones would be lost each time. */
static void
notify_all(struct notifier *notifier, const struct image_version *version)
{
	const uint64_t now_ms = clock_mono_ms();
	unsigned n_served = 0;

	notifier->published_serial = image_serial(version);
	for (size_t i = 0; i < notifier->secondaries.n; i++) {
		struct secondary *secondary = &notifier->secondaries.list[i];
		const bool is_check_due = secondary->check_ms <= now_ms;
		if (is_check_due)
			query_soa(notifier, secondary, now_ms);
		if (needs_notify(notifier, secondary) && secondary->next_ms <= now_ms)
			notify(notifier, secondary, version, now_ms);
		else if (!is_check_due)
			continue;
		if (++n_served % BURST_MAX != 0)
			continue;
		for (int family = 0; family < SOCKETS; family++) {
			if (notifier->fds[family] >= 0)
				read_answers(notifier, notifier->fds[family]);
		}
	}
}

/* Return the milliseconds until the next message is due, or -1 if there is no secondary. */
static int
time_to_next_ms(const struct notifier *notifier)
{
	const uint64_t now_ms = clock_mono_ms();
	uint64_t next_ms = UINT64_MAX;

	for (size_t i = 0; i < notifier->secondaries.n; i++) {
		const struct secondary *secondary = &notifier->secondaries.list[i];
		if (secondary->check_ms < next_ms)
			next_ms = secondary->check_ms;
		if (needs_notify(notifier, secondary) && secondary->next_ms < next_ms)
			next_ms = secondary->next_ms;
	}
	if (next_ms == UINT64_MAX)
		return -1;
	return next_ms > now_ms ? (int)(next_ms - now_ms) : 0;
}

/* Wait for an answer, a wake-up or the timeout, and read the answers. */
static void
wait_for_answers(struct notifier *notifier, int timeout_ms)
{
	struct pollfd fds[1 + SOCKETS];

	fds[0] = (struct pollfd){ .fd = notifier->wakeup, .events = POLLIN };
	for (int i = 0; i < SOCKETS; i++)
		fds[1 + i] = (struct pollfd){ .fd = notifier->fds[i], .events = POLLIN };
	if (poll(fds, 1 + SOCKETS, timeout_ms) <= 0)
		return;
	if (fds[0].revents != 0)
		wakeup_clear(notifier->wakeup);
	for (int i = 0; i < SOCKETS; i++) {
		if (fds[1 + i].revents != 0)
			read_answers(notifier, notifier->fds[i]);
	}
}

/* Apply the configuration if it has changed. @return false if the thread must stop. */
static bool
read_conf(struct notifier *notifier)
{
	pthread_mutex_lock(&notifier->mutex);
	if (notifier->is_changed) {
		update_list(notifier, &notifier->configured);
		notifier->sources = notifier->configured_sources;
	}
	notifier->is_changed = false;
	bool is_stopping = notifier->is_stopping;
	pthread_mutex_unlock(&notifier->mutex);
	return !is_stopping;
}

static void
update_report(struct notifier *notifier)
{
	pthread_mutex_lock(&notifier->mutex);
	notifier->n_report = notifier->secondaries.n;
	for (size_t i = 0; i < notifier->n_report; i++) {
		const struct secondary *secondary = &notifier->secondaries.list[i];
		struct engine_secondary *row = &notifier->report[i];
		row->state = secondary_state_name(secondary->check.state);
		row->serial = secondary->check.serial;
		row->lacks_ms = secondary->check.since_ms;
		row->asked_ms = secondary->check.asked_ms;
		static_assert(sizeof secondary->name <= sizeof row->address);
		memcpy(row->address, secondary->name, sizeof secondary->name);
	}
	pthread_mutex_unlock(&notifier->mutex);
}

static void *
notifier_main(void *arg)
{
	struct notifier *notifier = arg;

	while (read_conf(notifier)) {
		publish_wake(notifier->reader);
		const struct image_version *version = publish_acquire(notifier->reader);
		const bool is_serving = version != NULL;
		if (is_serving)
			notify_all(notifier, version);
		publish_release(notifier->reader);
		publish_sleep(notifier->reader);
		update_report(notifier);
		wait_for_answers(notifier, is_serving ? time_to_next_ms(notifier) : -1);
	}
	for (size_t i = 0; i < notifier->secondaries.n; i++)
		release_signer(notifier, &notifier->secondaries.list[i]);
	return NULL;
}

/* --- for other threads */

void
notifier_wake(const struct notifier *notifier)
{
	if (notifier != NULL)
		wakeup_signal(notifier->wakeup);
}

static void
notifier_destroy(struct notifier *notifier)
{
	for (int i = 0; i < SOCKETS; i++) {
		if (notifier->fds[i] >= 0)
			close(notifier->fds[i]);
	}
	if (notifier->wakeup >= 0)
		close(notifier->wakeup);
	if (notifier->reader != NULL)
		publish_unregister(notifier->reader);
	pthread_mutex_destroy(&notifier->mutex);
	free(notifier);
}

enum status
notifier_start(struct notifier **out, const struct dname *apex, const struct tsig_env *tsig,
    struct publish *publish)
{
	static const int families[SOCKETS] = { AF_INET, AF_INET6 };
	struct notifier *notifier = xcalloc(1, sizeof *notifier);

	notifier->apex = apex;
	notifier->env = tsig;
	pthread_mutex_init(&notifier->mutex, NULL);
	for (int i = 0; i < SOCKETS; i++) {
		notifier->fds[i] =
		    socket(families[i], SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
		if (notifier->fds[i] >= 0)
			sockets_enlarge(notifier->fds[i]);
	}
	notifier->wakeup = wakeup_open();
	notifier->reader = publish_register(publish);
	if (notifier->reader != NULL)
		publish_sleep(notifier->reader);
	if (notifier->wakeup < 0 || notifier->reader == NULL ||
	    thread_spawn(&notifier->id, "notify", notifier_main, notifier) != 0) {
		notifier_destroy(notifier);
		return ERR_BUSY;
	}
	*out = notifier;
	return OK;
}

void
notifier_configure(struct notifier *notifier, const struct conf *conf)
{
	pthread_mutex_lock(&notifier->mutex);
	configure(notifier, conf);
	pthread_mutex_unlock(&notifier->mutex);
	notifier_wake(notifier);
}

void
notifier_mute(struct notifier *notifier)
{
	if (notifier == NULL)
		return;
	pthread_mutex_lock(&notifier->mutex);
	notifier->configured.n = 0;
	notifier->is_changed = true;
	pthread_mutex_unlock(&notifier->mutex);
}

void
notifier_on_publish(struct notifier *notifier, uint32_t serial)
{
	if (notifier == NULL)
		return;
	pthread_mutex_lock(&notifier->mutex);
	bool is_new = !notifier->has_serial || notifier->serial != serial;
	bool has_secondaries = notifier->configured.n > 0;
	notifier->has_serial = true;
	notifier->serial = serial;
	pthread_mutex_unlock(&notifier->mutex);
	if (is_new && has_secondaries)
		notifier_wake(notifier);
}

void
notifier_set_stale(struct notifier *notifier, bool is_stale)
{
	atomic_store(&notifier->is_stale, is_stale);
}

size_t
notifier_report(struct notifier *notifier, struct engine_secondary out[CONF_SECONDARIES_MAX])
{
	if (notifier == NULL)
		return 0;
	pthread_mutex_lock(&notifier->mutex);
	size_t n = notifier->n_report;
	memcpy(out, notifier->report, n * sizeof out[0]);
	pthread_mutex_unlock(&notifier->mutex);
	return n;
}

void
notifier_stop(struct notifier *notifier)
{
	if (notifier == NULL)
		return;
	pthread_mutex_lock(&notifier->mutex);
	notifier->is_stopping = true;
	pthread_mutex_unlock(&notifier->mutex);
	notifier_wake(notifier);
	pthread_join(notifier->id, NULL);
	notifier_destroy(notifier);
}
