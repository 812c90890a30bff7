/*
 * A secondary's queries, and which answers it believes. RFC 8945 5.3.1, 5.4.
 */
#include "unit/unit.h"

#include "crypto/crypto.h"
#include "dns/rdata.h"
#include "nameserver/xfr/apex_query.h"
#include "nameserver/xfr/primary_query.h"
#include "unit/packet.h"

#define APEX "e164.example."

enum { NOW_S = 1700000000, ID = 0x1234, N_MESSAGES = 3 };

static const struct tsig_env env = { .mac = &mac_ops_openssl };
static struct dname apex;
static struct tsig_key key;
static struct tsig_key other_key; /* with the same name */
static struct primary_query query;
static struct packet answers[N_MESSAGES];

/* What the primary has read. */
static struct message request;
static struct tsig request_tsig;
static struct tsig_state primary;

static int
setup(void **state)
{
	(void)state;
	assert_int_equal(dname_parse(&apex, APEX, strlen(APEX), NULL), OK);
	assert_int_equal(dname_parse(&key.name, "transfer.", 9, NULL), OK);
	key.algorithm = MAC_SHA256;
	other_key = key;
	key.mac = mac_ops_openssl.prepare(MAC_SHA256, (const uint8_t[32]){ 1 }, 32);
	other_key.mac = mac_ops_openssl.prepare(MAC_SHA256, (const uint8_t[32]){ 2 }, 32);
	return 0;
}

static int
teardown(void **state)
{
	(void)state;
	mac_ops_openssl.release(key.mac);
	mac_ops_openssl.release(other_key.mac);
	return 0;
}

/* Let the primary read the query, and verify it. */
static void
send_query(uint64_t now_s)
{
	static uint8_t bytes[PRIMARY_QUERY_MAX];
	const size_t len = primary_query_write(&query, bytes, now_s);

	assert_int_equal(message_parse(&request, bytes, len), OK);
	assert_int_equal(tsig_read(&request_tsig, bytes, len, request.tsig), OK);
	assert_int_equal(tsig_check(&primary, &env, &request, &request_tsig, query.key), OK);
	assert_int_equal(primary.error, RCODE_NOERROR);
}

static void
ask(uint16_t type)
{
	query = (struct primary_query){
		.apex = &apex, .env = &env, .key = &key, .id = ID, .qtype = type, .serial = 2026
	};
	send_query(NOW_S);
}

/* An unsigned answer, with one record if n is not 0. */
static void
write_answer(struct packet *p, unsigned rcode, uint8_t n)
{
	packet_begin(p, ID, FLAG_QR | rcode);
	packet_name(p, APEX);
	packet_u16(p, query.qtype);
	packet_u16(p, CLASS_IN);
	if (n > 0)
		packet_record(p, SECTION_ANSWER, APEX, 1000, CLASS_IN, 0, &n, 1);
}

static struct writer
writer_after(struct packet *p)
{
	struct writer w = writer_make(p->bytes, MESSAGE_MAX);

	w.pos += p->len;
	return w;
}

static void
sign(struct packet *p, bool is_first, uint64_t now_s)
{
	struct writer w = writer_after(p);

	if (is_first)
		assert_int_equal(tsig_sign_reply(&w, &env, &primary, now_s), OK);
	else
		assert_int_equal(tsig_sign_next(&w, &env, &primary, now_s), OK);
	p->len = writer_len(&w);
}

static enum primary_answer
check(const struct packet *p)
{
	struct message m;

	return primary_query_check(&query, &m, (struct blob){ p->bytes, p->len }, NOW_S);
}

/* Ask for a transfer, let the primary answer, and accept the first n messages. */
static void
begin_transfer(size_t n)
{
	ask(TYPE_AXFR);
	for (uint8_t i = 0; i < N_MESSAGES; i++) {
		write_answer(&answers[i], RCODE_NOERROR, i + 1);
		sign(&answers[i], i == 0, NOW_S);
	}
	for (size_t i = 0; i < n; i++)
		assert_int_equal(check(&answers[i]), PRIMARY_ANSWERED);
}

/* Rule: only the answer to our own query counts, and only with an SOA. */
TEST(soa_answer_read__other_messages__refused)
{
	static const uint8_t soa[] = "\xc0\x0c\0\6\0\1\0\0\0\1\0\x16"
				     "\0\0"
				     "\1\2\3\4\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0";
	struct dname zone;
	uint8_t bytes[APEX_QUERY_MAX + sizeof soa];
	uint32_t serial = 0;

	assert_int_equal(dname_parse(&zone, "e164.example", 12, NULL), OK);
	size_t len = apex_query_write(bytes, 77, &zone, TYPE_SOA);
	assert_false(soa_answer_read(&serial, bytes, len, 77));
	bytes[2] = 0x84; /* QR, AA */
	assert_false(soa_answer_read(&serial, bytes, len, 77));
	bytes[7] = 1;
	memcpy(bytes + len, soa, sizeof soa);
	len += sizeof soa;
	assert_false(soa_answer_read(&serial, bytes, len, 78));
	assert_true(soa_answer_read(&serial, bytes, len, 77));
	assert_int_equal(serial, 0x01020304);
	bytes[3] = 5; /* REFUSED */
	assert_false(soa_answer_read(&serial, bytes, len, 77));
}

/* Rule: each query has the option for stored records, and only an IXFR has the secondary's serial. */
TEST(primary_query_write__each_type__reads_back)
{
	static const uint16_t types[] = { TYPE_SOA, TYPE_AXFR, TYPE_IXFR };
	struct message_rr soa;

	for (size_t i = 0; i < sizeof types / sizeof types[0]; i++) {
		ask(types[i]);
		assert_int_equal(request.id, ID);
		assert_int_equal(request.qtype, types[i]);
		assert_memory_equal(message_qname(&request), apex.bytes, apex.len);
		assert_non_null(request.edns.stored);
		assert_int_equal(request.counts[SECTION_AUTHORITY], types[i] == TYPE_IXFR);
	}
	(void)message_rr_at(&request, message_records(&request), &soa);
	assert_int_equal(soa.type, TYPE_SOA);
	assert_int_equal(get_u32(request.bytes + soa.rdata + soa.rdlen - SOA_TAIL_LEN), 2026);
}

/* Rule: the longest names of zone and key fit into PRIMARY_QUERY_MAX. */
TEST(primary_query_write__longest_names__fit)
{
	struct tsig_key long_key = { .name.len = DNAME_MAX, .algorithm = MAC_SHA512 };

	memset(long_key.name.bytes, 1, DNAME_MAX - 1);
	long_key.mac = mac_ops_openssl.prepare(MAC_SHA512, (const uint8_t[64]){ 1 }, 64);
	query = (struct primary_query){
		.apex = &long_key.name, .env = &env, .key = &long_key, .qtype = TYPE_IXFR
	};
	send_query(NOW_S);
	mac_ops_openssl.release(long_key.mac);
}

/* Rule: only the next message is accepted: none may be dropped, repeated or reordered. */
TEST(primary_query_check__any_order__only_next)
{
	for (size_t n = 0; n <= N_MESSAGES; n++) {
		for (size_t i = 0; i < N_MESSAGES; i++) {
			begin_transfer(n);
			assert_int_equal(
			    check(&answers[i]), i == n ? PRIMARY_ANSWERED : PRIMARY_UNVERIFIED);
		}
	}
}

/* Rule: the answer to an earlier query is refused, even if that had the same ID. */
TEST(primary_query_check__replayed__unverified)
{
	begin_transfer(1);
	send_query(NOW_S + 1);
	assert_int_equal(check(&answers[0]), PRIMARY_UNVERIFIED);
	assert_int_equal(check(&answers[1]), PRIMARY_UNVERIFIED);
	write_answer(&answers[0], RCODE_NOERROR, 1);
	sign(&answers[0], true, NOW_S);
	assert_int_equal(check(&answers[0]), PRIMARY_ANSWERED);
}

/* Rule: a message that is cut or changed is not accepted, and does not pass for an authentic error.
 * Only the case of the names in its TSIG is free. */
TEST(primary_query_check__changed_or_cut__not_authentic)
{
	for (size_t n = 0; n < 2; n++) {
		struct packet *p = &answers[n];
		struct message m;
		begin_transfer(n);
		assert_int_equal(message_parse(&m, p->bytes, p->len), OK);
		const size_t len = p->len;
		const struct primary_query before = query;
		for (p->len = 0; p->len < len; p->len++)
			assert_int_equal(check(p), PRIMARY_UNVERIFIED);
		for (size_t bit = 0; bit < 8 * len; bit++) {
			uint8_t *byte = &p->bytes[bit / 8];
			const uint8_t old = *byte;
			*byte ^= (uint8_t)(1u << bit % 8);
			const bool is_case =
			    bit / 8 >= m.tsig && dns_lower(*byte) == dns_lower(old);
			const enum primary_answer answer = check(p);
			if (!is_case && answer != PRIMARY_UNVERIFIED && answer != PRIMARY_WRONG_KEY)
				fail_msg("message %zu with bit %zu flipped is %d", n, bit, answer);
			*byte = old;
			query = before;
		}
	}
}

/* Rule: each message needs a signature of our key, of this time, and in the form for its place. */
TEST(primary_query_check__bad_signature__unverified)
{
	enum { UNSIGNED, OTHER_KEY, EARLY, LATE, OTHER_FORM, N_FAULTS };

	for (unsigned i = 0; i < 2 * N_FAULTS; i++) {
		const bool is_first = i % 2 == 0;
		const unsigned fault = i / 2;
		uint64_t now_s = NOW_S;
		ask(TYPE_AXFR);
		if (!is_first) {
			write_answer(&answers[0], RCODE_NOERROR, 1);
			sign(&answers[0], true, NOW_S);
			assert_int_equal(check(&answers[0]), PRIMARY_ANSWERED);
		}
		if (fault == OTHER_KEY)
			primary.key = &other_key;
		if (fault == EARLY || fault == LATE)
			now_s =
			    fault == EARLY ? NOW_S - TSIG_FUDGE_S - 1 : NOW_S + TSIG_FUDGE_S + 1;
		write_answer(&answers[1], RCODE_NOERROR, 2);
		if (fault != UNSIGNED)
			sign(&answers[1], is_first != (fault == OTHER_FORM), now_s);
		assert_int_equal(check(&answers[1]), PRIMARY_UNVERIFIED);
	}
}

/* Rule: what anybody can send does not make the secondary miss the real answer. */
TEST(primary_query_check__forgery_first__real_answer_accepted)
{
	static const uint16_t errors[] = { RCODE_BADKEY, TSIG_BADSIG, RCODE_BADTIME, 0 };
	struct packet *p = &answers[1];

	begin_transfer(0);
	for (size_t i = 0; i < sizeof errors / sizeof errors[0]; i++) {
		write_answer(p, RCODE_NOTAUTH, 0);
		struct writer w = writer_after(p);
		tsig_write_error(&w, &request_tsig, RCODE_BADKEY);
		p->len = writer_len(&w);
		put_u16(p->bytes + p->len - 4, errors[i]);
		assert_int_equal(check(p), i < 2 ? PRIMARY_WRONG_KEY : PRIMARY_UNVERIFIED);
	}
	assert_int_equal(check(&answers[2]), PRIMARY_UNVERIFIED);
	/* our own query, reflected */
	p->len = 0;
	packet_put(p, request.bytes, request.len);
	assert_int_equal(check(p), PRIMARY_UNVERIFIED);
	assert_int_equal(check(&answers[0]), PRIMARY_ANSWERED);
}

/* Rule: a signed error says what is wrong. */
TEST(primary_query_check__signed_errors__classified)
{
	static const struct {
		uint16_t qtype;
		uint16_t rcode;
		enum primary_answer answer;
	} cases[] = {
		{ TYPE_SOA, RCODE_NOERROR, PRIMARY_WRONG_ZONE },
		{ TYPE_SOA, RCODE_NXDOMAIN, PRIMARY_WRONG_ZONE },
		{ TYPE_SOA, RCODE_REFUSED, PRIMARY_WRONG_ZONE },
		{ TYPE_SOA, RCODE_SERVFAIL, PRIMARY_NOT_SERVING },
		{ TYPE_AXFR, RCODE_NOTAUTH, PRIMARY_WRONG_ZONE },
		{ TYPE_AXFR, RCODE_REFUSED, PRIMARY_WRONG_ROLE },
		{ TYPE_IXFR, RCODE_REFUSED, PRIMARY_WRONG_ROLE },
		{ TYPE_IXFR, RCODE_FORMERR, PRIMARY_NOT_SERVING },
	};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		ask(cases[i].qtype);
		write_answer(&answers[0], cases[i].rcode, 0);
		sign(&answers[0], true, NOW_S);
		assert_int_equal(check(&answers[0]), cases[i].answer);
	}
	ask(TYPE_SOA);
	assert_false(tsig_check_time(&primary, NOW_S + 3600));
	write_answer(&answers[0], RCODE_NOTAUTH, 0);
	sign(&answers[0], true, NOW_S + 3600);
	assert_int_equal(check(&answers[0]), PRIMARY_WRONG_CLOCK);
}

/* Rule: the MAC of a later message does not cover its error, so that is not believed. */
TEST(primary_query_check__error_in_later_message__unverified)
{
	begin_transfer(1);
	put_u16(answers[1].bytes + answers[1].len - 4, RCODE_BADTIME);
	assert_int_equal(check(&answers[1]), PRIMARY_UNVERIFIED);
}

TEST_MAIN(setup, teardown)
