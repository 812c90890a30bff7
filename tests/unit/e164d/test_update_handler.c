/*
 * e164d/update_handler, between a real query thread and a fake engine thread.
 */
#include "unit/unit.h"

#include "dns/message.h"
#include "dns/rdata.h"
#include "crypto/crypto.h"
#include "e164d/deferred.h"
#include "e164d/update_handler.h"
#include "replica/intake/update_reader.h"
#include "replica/intake/update_report.h"
#include "base/sys/clock.h"
#include "unit/packet.h"

#include <pthread.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

enum { LONG = 4500 }; /* changes of a long message */

/* The answer of the fake writer to a submission. */
static struct {
	enum status status;
	uint16_t rcode;
	enum error_code error_code;
	enum validated validated;
	const char *reason;
	bool is_silent; /* keeps it until release_kept; under the mutex */
} writer;

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t is_kept = PTHREAD_COND_INITIALIZER;
static struct submission *kept; /* a list */
static struct request seen;     /* of the last submission */

static struct update_env env;
static struct update_counters counters;
static struct update_handler *handler;
static struct keyring *keyring;
static struct tsig_key key;
static struct net *net;
static int client;
static _Atomic bool is_trusted; /* the client */
static bool only_reads;         /* the next key */

static void
finish(struct submission *submission)
{
	submission->status = writer.status;
	submission->outcome = (struct outcome){ .rcode = writer.rcode,
		.error_code = writer.error_code,
		.validated = writer.validated };
	if (writer.reason != NULL)
		reason_set(&submission->outcome.reason, "%s", writer.reason);
	submission->done(submission);
}

void __wrap_engine_thread_submit(struct engine_thread *arg, struct submission *submission);

void
__wrap_engine_thread_submit(struct engine_thread *arg, struct submission *submission)
{
	(void)arg;
	seen = submission->request;
	pthread_mutex_lock(&mutex);
	if (writer.is_silent) {
		submission->next = kept;
		kept = submission;
		pthread_cond_signal(&is_kept);
	} else {
		finish(submission);
	}
	pthread_mutex_unlock(&mutex);
}

void __wrap_net_origin_trust(const struct net_origin *origin);

void
__wrap_net_origin_trust(const struct net_origin *origin)
{
	(void)origin;
	is_trusted = true;
}

static void
release_kept(void)
{
	pthread_mutex_lock(&mutex);
	while (kept == NULL)
		pthread_cond_wait(&is_kept, &mutex);
	while (kept != NULL) {
		struct submission *submission = kept;
		kept = submission->next;
		finish(submission);
	}
	writer.is_silent = false;
	pthread_mutex_unlock(&mutex);
}

/* --- the query thread */

static void *
thread_start(void *arg, unsigned thread)
{
	(void)arg;
	(void)thread;
	return &net;
}

static void
nothing(void *arg)
{
	(void)arg;
}

static size_t
answer(void *arg, const struct net_origin *origin, const uint8_t *in, size_t in_len, uint8_t *out,
    size_t cap)
{
	struct update_arrival arrival = { .apex = &env.apex,
		.env = &env.tsig,
		.counters = &counters,
		.origin = origin,
		.out = out,
		.cap = cap };

	(void)arg;
	const size_t len = update_verify(&arrival, keyring, (struct blob){ in, in_len });
	return arrival.key != NULL ? update_handler_accept(handler, &arrival) : len;
}

static void
resume(void *arg, struct net_ticket *ticket, void *ticket_arg)
{
	struct deferred *deferred = ticket_arg;

	(void)arg;
	(void)ticket;
	deferred->resume(deferred);
}

static void
tick(void *arg)
{
	(void)arg;
	update_handler_tick(handler);
}

static const struct net_service service = { .thread_start = thread_start,
	.thread_stop = nothing,
	.batch_begin = nothing,
	.batch_end = nothing,
	.sleep = nothing,
	.wake = nothing,
	.answer = answer,
	.resume = resume,
	.tick = tick };

static void
make_keys(void)
{
	struct keyring_key entry = {
		.version = 3, .role = ROLE_CARRIER, .ocn = "1510", .only_reads = only_reads
	};

	assert_int_equal(dname_parse(&key.name, "k.", 2, NULL), OK);
	key.algorithm = MAC_SHA256;
	key.mac =
	    mac_ops_openssl.prepare(MAC_SHA256, (const uint8_t *)"a secret of many bytes", 22);
	entry.tsig = key;
	entry.tsig.mac = mac_ops_openssl.hold(key.mac);
	keyring = keyring_create(&mac_ops_openssl, NULL);
	keyring_put(keyring, &entry);
}

static int
setup(void **state)
{
	const struct net_limits limits = { 0 };
	const struct timeval timeout = { .tv_sec = 180 };
	struct net_address address;
	struct reason reason;

	(void)state;
	assert_int_equal(sec_init(), OK);
	memset(&writer, 0, sizeof writer);
	make_keys();
	env = (struct update_env){
		.tsig = { .mac = &mac_ops_openssl },
		.hash = &hash_ops_sodium,
	};
	assert_int_equal(dname_parse(&env.apex, "e164.example.", 13, NULL), OK);
	env.reader = work_queue_create("update", WORK_NORMAL);
	memset(&counters, 0, sizeof counters);
	handler = update_handler_create(&env, &counters);
	assert_int_equal(net_address_parse(&address, "127.0.0.1@1", &reason), OK);
	memset((uint8_t *)&address.storage + 2, 0, 2); /* any port */
	assert_int_equal(net_start(&net, &address, 1, 1, &service, &limits, &reason), OK);
	address = net_bound(net, 0);
	client = socket(AF_INET, SOCK_DGRAM, 0);
	setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
	return connect(client, (struct sockaddr *)&address.storage, address.len);
}

static int
teardown(void **state)
{
	(void)state;
	close(client);
	net_stop(net);
	work_queue_destroy(env.reader);
	update_handler_destroy(handler);
	keyring_destroy(keyring);
	mac_ops_openssl.release(key.mac);
	return 0;
}

#define FIXTURE setup, teardown

/* --- the client */

static struct tsig_state request_state;

static struct packet p;

/* Begin an UPDATE that adds a record. */
static void
begin_update(void)
{
	packet_begin(&p, 0x4711, OPCODE_UPDATE << 11);
	packet_name(&p, "e164.example.");
	packet_u16(&p, TYPE_SOA);
	packet_u16(&p, CLASS_IN);
	packet_record(&p, 2, "a.e164.example.", TYPE_TXT, CLASS_IN, 60, "\1x", 2);
}

/* Sign the UPDATE at that time, and send it. */
static void
sign_and_send(uint64_t time_s)
{
	packet_opt(&p, 1232, 0, NULL, 0);
	struct writer w = writer_make(p.bytes, sizeof p.bytes);
	w.pos += p.len;
	assert_int_equal(tsig_sign_request(&w, &env.tsig, &key, &request_state, time_s), OK);
	ssize_t len = (ssize_t)writer_len(&w);
	assert_int_equal(send(client, p.bytes, (size_t)len, 0), len);
}

static void
send_signed_at(uint64_t time_s)
{
	begin_update();
	sign_and_send(time_s);
}

static void
send_update(void)
{
	send_signed_at(clock_wall_ms() / 1000);
}

/* Send an UPDATE of 54 KB that deletes so many record sets. */
static void
send_long_update(unsigned type, unsigned age_s)
{
	begin_update();
	for (unsigned i = 0; i < LONG; i++) {
		packet_u16(&p, 0xc000 | MESSAGE_HEADER); /* the zone's name */
		packet_u16(&p, i == LONG - 1 ? type : TYPE_TXT);
		packet_u16(&p, CLASS_ANY);
		packet_u32(&p, 0);
		packet_u16(&p, 0);
	}
	packet_count(&p, 2, LONG);
	sign_and_send(clock_wall_ms() / 1000 - age_s);
}

/* Check the signature of the answer. @return the bytes of the answer. */
static struct blob
expect(uint16_t rcode, uint16_t error)
{
	static uint8_t in[4096];
	struct message m;
	struct tsig tsig;

	ssize_t len = recv(client, in, sizeof in, 0);
	assert_true(len > 0);
	assert_int_equal(message_parse(&m, in, (size_t)len), OK);
	assert_int_equal(m.id, 0x4711);
	assert_int_equal(m.flags & FLAG_RCODE, rcode);
	assert_true(m.tsig != 0);
	assert_int_equal(tsig_read(&tsig, in, (size_t)len, m.tsig), OK);
	assert_int_equal(tsig.error, error);
	/* a BADTIME has the time that the client signed */
	assert_int_equal(
	    tsig_check_reply(&request_state, &env.tsig, &m, &tsig, request_state.time_signed_s),
	    OK);
	return (struct blob){ in, (size_t)len };
}

static bool
has_words(struct blob message, const char *words)
{
	return memmem(message.data, message.len, words, strlen(words)) != NULL;
}

/* --- cases */

/* Rule: the request has the actor, the time and the changes of the message. */
TEST(update_handler__done__noerror, FIXTURE)
{
	send_update();
	expect(RCODE_NOERROR, 0);
	assert_int_equal(seen.channel, CHANNEL_UPDATE);
	assert_int_equal(seen.actor.role, ROLE_CARRIER);
	assert_string_equal(seen.actor.ocn, "1510");
	assert_int_equal(seen.actor.key_version, 3);
	assert_int_equal(seen.n_changes, 1);
	assert_int_equal(seen.fudge_s, TSIG_FUDGE_S);
	assert_true(seen.time_signed_s > 0);
}

/* Rule: a refusal has its reason as an extended error (RFC 8914). */
TEST(update_handler__refused__rcode_and_words, FIXTURE)
{
	writer.rcode = RCODE_YXDOMAIN;
	writer.error_code = ERROR_CODE_PREREQ_NAME_IN_USE;
	writer.reason = "somebody has it";
	send_update();
	assert_true(has_words(expect(RCODE_YXDOMAIN, 0), writer.reason));
}

/* Rule: a retransmission gets the error code of its first result, without the
 * reason, which is not stored. */
TEST(update_handler__repeat__first_result, FIXTURE)
{
	writer.rcode = RCODE_REFUSED;
	writer.error_code = ERROR_CODE_LIMIT;
	writer.validated = VALIDATED_REPEAT;
	send_update();
	assert_true(has_words(expect(RCODE_REFUSED, 0), error_code_text(ERROR_CODE_LIMIT)));
	assert_int_equal(counter_read(&counters.repeated), 1);
}

/* Rule: a message with a wrong time gets NOTAUTH and BADTIME, signed (RFC 8945
 * 5.2.3). */
TEST(update_handler__late__badtime, FIXTURE)
{
	writer.rcode = RCODE_NOTAUTH;
	writer.error_code = ERROR_CODE_BAD_TIME;
	writer.validated = VALIDATED_DROPPED;
	send_update();
	expect(RCODE_NOTAUTH, RCODE_BADTIME);
}

/* Rule: a message signed at time 0 is refused with BADTIME. The rules read 0 as
 * "not signed", and would accept the message at any time. */
TEST(update_handler__signed_at_0__badtime, FIXTURE)
{
	memset(&seen, 0, sizeof seen);
	send_signed_at(0);
	expect(RCODE_NOTAUTH, RCODE_BADTIME);
	assert_int_equal(seen.n_changes, 0);
}

/* Rule: an undecided update gets SERVFAIL. The reason goes to the log only. */
TEST(update_handler__not_decided__servfail, FIXTURE)
{
	static const enum status failures[] = { ERR_FULL, ERR_BUSY, ERR_NO_QUORUM, ERR_CLOSED };

	writer.reason = "/var/lib/e164d is full";
	for (size_t i = 0; i < sizeof failures / sizeof failures[0]; i++) {
		writer.status = failures[i];
		send_update();
		struct blob in = expect(RCODE_SERVFAIL, 0);
		assert_true(has_words(in, update_failure_text(failures[i])));
		assert_false(has_words(in, "/var/lib"));
	}
}

/* Rule: after 1.5 s an update gets SERVFAIL, before the client gives up at 2 s.
 * A later decision is not sent. */
TEST(update_handler__writer_stands_still__servfail_in_time, FIXTURE)
{
	writer.is_silent = true;
	uint64_t begin_ms = clock_mono_ms();
	send_update();
	expect(RCODE_SERVFAIL, 0);
	assert_true(clock_mono_ms() - begin_ms >= UPDATE_TIMEOUT_MS);
	release_kept();
	writer.status = OK;
	send_update();
	expect(RCODE_NOERROR, 0);
	assert_int_equal(counter_read(&counters.received), 2);
	assert_int_equal(counter_read(&counters.done), 1);
	assert_int_equal(counter_read(&counters.undecided), 1);
}

/* Rule: a long message gets the same answers as a short one. */
TEST(update_handler__long_message__read_and_answered, FIXTURE)
{
	send_long_update(TYPE_TXT, 0);
	expect(RCODE_NOERROR, 0);
	assert_int_equal(seen.n_changes, LONG + 1);
	memset(&seen, 0, sizeof seen);
	send_long_update(TYPE_AXFR, 0);
	expect(RCODE_FORMERR, 0);
	assert_int_equal(seen.n_changes, 0);
}

/* Whether the last message was refused for lack of space. An unsigned message
 * follows it, and is answered at once. */
static bool
has_no_space(void)
{
	static const char words[] = "too many changes at the same time";
	static uint8_t in[4096];
	bool found = false;

	begin_update();
	p.bytes[1] = 0; /* another id */
	assert_int_equal(send(client, p.bytes, p.len, 0), p.len);
	do {
		ssize_t len = recv(client, in, sizeof in, 0);
		assert_true(len > 0);
		found = found || has_words((struct blob){ in, (size_t)len }, words);
	} while (in[1] != 0);
	return found;
}

/* Rule: a carrier that has sent too much is refused before its messages are
 * read. */
TEST(update_handler__too_much_of_one_carrier__refused_unread, FIXTURE)
{
	unsigned n = 0;

	writer.is_silent = true;
	do
		send_long_update(TYPE_TXT, 0);
	while (!has_no_space() && ++n < 100);
	assert_in_range(n, 1, 99);
	send_long_update(TYPE_AXFR, 0);
	assert_true(has_no_space());
	release_kept();
}

/* Rule: whoever replays an old message neither uses up the quota of its
 * carrier, nor becomes a known client. */
TEST(update_handler__old_message_replayed__carrier_served, FIXTURE)
{
	unsigned n = 0;

	writer.is_silent = true;
	is_trusted = false;
	do
		send_long_update(TYPE_TXT, 3600);
	while (!has_no_space() && ++n < 100);
	const bool was_trusted = is_trusted;
	send_long_update(TYPE_TXT, 0);
	const bool is_refused = has_no_space();
	release_kept();
	assert_in_range(n, 1, 99);
	assert_false(is_refused);
	assert_false(was_trusted);
	assert_true(is_trusted);
}

/* Rule: a wrong secret gets BADSIG, unsigned, and nothing is submitted. */
TEST(update_handler__bad_signature__not_handed_in, FIXTURE)
{
	uint8_t in[4096];
	struct mac_key *good = key.mac;

	memset(&seen, 0, sizeof seen);
	key.mac = mac_ops_openssl.prepare(MAC_SHA256, (const uint8_t *)"another", 7);
	send_update();
	assert_true(recv(client, in, sizeof in, 0) > 0);
	assert_int_equal(in[3] & 0xf, RCODE_NOTAUTH);
	assert_int_equal(seen.n_changes, 0);
	assert_int_equal(counter_read(&counters.unverified), 1);
	mac_ops_openssl.release(key.mac);
	key.mac = good;
}

/* Rule: a read-only key has no quota, so it gets no space at all. */
TEST(update_handler__key_only_reads__not_submitted, FIXTURE)
{
	teardown(NULL);
	only_reads = true;
	assert_int_equal(setup(NULL), 0);
	only_reads = false;
	send_update();
	assert_true(has_words(expect(RCODE_REFUSED, 0), "may only read"));
}

TEST_MAIN(NULL, NULL)
