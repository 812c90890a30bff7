/*
 * Answers to our NOTIFY. Bit 0 of the first byte: ours was signed; bit 1: our
 * zone is empty. An answer is accepted only with our ID and, if ours was
 * signed, with a signature. Our own message is no answer. The same holds for our
 * query for a secondary's SOA. Both messages read back, in a zone with the name of
 * the input's question.
 */
#include "fuzz/fuzz.h"

#include "dns/message.h"
#include "dns/rdata.h"
#include "fuzz/fixture.h"
#include "nameserver/xfr/apex_query.h"
#include "nameserver/xfr/notify.h"

#include <string.h>

enum { ID = 0x1234 };

static void
check_ours(bool is_bare)
{
	uint8_t ours[NOTIFY_MAX];
	uint16_t rcode = 0;

	size_t len = notify_write(
	    ours, ID, &fixture_env()->apex, is_bare ? fixture_bare_version() : fixture_version());
	FUZZ_CHECK((len == 0) == is_bare);
	FUZZ_CHECK(
	    !notify_is_answer(&rcode, ours, len, ID, &fixture_env()->tsig, NULL, FIXTURE_NOW_S));
}

static void
check_question(const uint8_t *ours, size_t len, const struct dname *apex)
{
	struct message m;

	FUZZ_CHECK(message_parse(&m, ours, len) == OK && m.id == ID && m.qtype == TYPE_SOA);
	FUZZ_CHECK(
	    m.qname_len == apex->len && memcmp(message_qname(&m), apex->bytes, apex->len) == 0);
}

static void
check_writers(const uint8_t *data, size_t len)
{
	uint8_t notify[NOTIFY_MAX];
	uint8_t query[APEX_QUERY_MAX];
	size_t at = MESSAGE_HEADER;
	struct dname apex;

	if (len <= at || dname_read(&apex, data, len, &at) != OK)
		return;
	check_question(notify, notify_write(notify, ID, &apex, fixture_version()), &apex);
	check_question(query, apex_query_write(query, ID, &apex, TYPE_SOA), &apex);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	struct dname name;
	uint16_t rcode = 0;
	struct message m;

	if (len < 1)
		return 0;
	FUZZ_CHECK(dname_parse(&name, "transfer.", 9, NULL) == OK);
	struct tsig_state state = {
		.key = &keyring_find(fixture_keyring(), &name)->tsig,
		.mac_len = 32,
		.mac_full_len = 32,
	};
	bool is_signed = (data[0] & 1) != 0;
	check_ours((data[0] & 2) != 0);
	data++;
	len--;
	check_writers(data, len);
	uint32_t serial;
	FUZZ_CHECK(!soa_answer_read(&serial, data, len, ID) || get_u16(data) == ID);
	if (!notify_is_answer(&rcode, data, len, ID, &fixture_env()->tsig,
		is_signed ? &state : NULL, FIXTURE_NOW_S))
		return 0;
	FUZZ_CHECK(message_parse(&m, data, len) == OK);
	FUZZ_CHECK(m.id == ID && rcode < 16);
	FUZZ_CHECK(!is_signed || m.tsig > 0);
	return 0;
}
