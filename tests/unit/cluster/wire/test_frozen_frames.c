/*
 * cluster/wire: the bytes of each frame stay as released registrars read them. The other tests
 * show that a reader agrees with its writer, so these need pin only the writers. Every field has a
 * value of its own, so that two cannot change places unseen. The frames of a snapshot are pinned by
 * the backups in tests/releases.
 *
 * Never change a sum. A new form needs a new cluster version (doc/internals/versions.md).
 */
#include "unit/unit.h"

#include "base/quick_hash.h"
#include "cluster/wire/forward.h"
#include "cluster/wire/frame.h"
#include "cluster/wire/greeting.h"
#include "cluster/wire/join.h"
#include "cluster/wire/paxos_body.h"
#include "cluster/wire/pull.h"
#include "dns/rdata.h"
#include "unit/blob.h"

#define ASSERT_FROZEN(data, len, sum)                                                              \
	assert_int_equal((uint32_t)fnv_add(FNV_START, (struct blob){ data, len }), sum)

static uint8_t space[4096];

/* Rule: an enumerator that travels keeps its number. tests/gate/stable-names records those of the
 * .def tables. */
TEST(enums__released__same_numbers)
{
	static const uint8_t frames[] = { PEER_GREETING, PEER_REFUSAL, PEER_COMPRESSED, PEER_PAXOS,
		PEER_REQUEST, PEER_RESULT, PEER_DISK, PEER_HEALTH, PEER_PROGRESS, PEER_PULL,
		PEER_JOIN, PEER_TRANSFER, PEER_CHANGESET, PEER_STATE, PEER_NODES, PEER_WELCOME,
		PEER_END, PEER_EVENTS, PEER_FILE };
	static const uint8_t connections[] = { PEER_FOR_MESSAGES, PEER_FOR_RPC, REFUSED_CLUSTER,
		REFUSED_KEY, REFUSED_VERSION, REFUSED_NOW, REFUSED_REMOVED };
	static const uint8_t messages[] = { PAXOS_HELLO, PAXOS_REMEMBER, PAXOS_PREVOTE,
		PAXOS_PREVOTE_GRANTED, PAXOS_PREPARE, PAXOS_PROMISE, PAXOS_ACCEPT, PAXOS_ACCEPTED,
		PAXOS_REFUSED, PAXOS_DIFFERS, PAXOS_BEHIND, PAXOS_CHOSEN, PAXOS_HEARTBEAT,
		PAXOS_HEARD, PAXOS_STEPPED_DOWN };
	static const uint8_t requests[] = { ROLE_NONE, ROLE_AUTHORITY, ROLE_CARRIER, ROLE_TRANSFER,
		ROLE_REGISTRAR, CHANNEL_BOOTSTRAP, CHANNEL_CONTROL, CHANNEL_UPDATE, CHANNEL_LINK,
		CHANNEL_SIGN_OUT, PIN_IS_WRONG, PIN_IS_RIGHT, PIN_NOT_CHECKED, PIN_IS_CODE,
		PIN_SKIPPED };
	static const uint8_t results[] = { VALIDATED, VALIDATED_REPEAT, VALIDATED_DROPPED,
		VALIDATED_STALE, UNDO_ADDED, UNDO_CHANGED, UNDO_REMOVED, UNDO_UNCHANGED,
		UNDO_REFUSED };

	ASSERT_FROZEN(frames, sizeof frames, 0x2a1bb612);
	ASSERT_FROZEN(connections, sizeof connections, 0x6f2e74b1);
	ASSERT_FROZEN(messages, sizeof messages, 0x96e90c87);
	ASSERT_FROZEN(requests, sizeof requests, 0x6efce17f);
	ASSERT_FROZEN(results, sizeof results, 0xdfd1755b);
}

TEST(greeting_write__released__same_bytes)
{
	const struct greeting greeting = { .cluster = "0123456789abcde",
		.registrar = 3,
		.purpose = PEER_FOR_RPC,
		.software = { .version = "1.0.0", .range = { 4, 5 }, .conf = 6 } };

	peer_head_write(space, PEER_GREETING, 0x010203);
	ASSERT_FROZEN(space, PEER_HEAD + greeting_write(space + PEER_HEAD, &greeting), 0x1cc0d2b3);
}

TEST(consensus_write__released__same_bytes)
{
	struct paxos_message message = { .from = 1,
		.run = { 2, 3, 4, { { 5 } } },
		.applied_slot = 6,
		.applied_hash = { { 7 } },
		.membership_slot = 8,
		.wall_ms = 9,
		.ballot = { 10, 11 },
		.slot = 12,
		.hash = { { 13 } },
		.previous = { { 14 } },
		.digest = { { 15 } },
		.nonce = 16,
		.proof = { { 17 } },
		.remembered = { 18, 19, 20, { { 21 } } } };
	struct writer w = writer_make(space, sizeof space);

	message.kind = PAXOS_REMEMBER;
	consensus_write(&w, &message);
	message.kind = PAXOS_ACCEPT;
	message.value = BLOB("value");
	consensus_write(&w, &message);
	message.kind = PAXOS_PROMISE;
	message.value = BLOB("");
	message.accepted = (struct accepted){ .is_set = true,
		.slot = 22,
		.ballot = { 23, 24 },
		.hash = { { 25 } },
		.digest = { { 26 } },
		.value = BLOB("accepted") };
	consensus_write(&w, &message);
	assert_false(w.bad);
	ASSERT_FROZEN(space, writer_len(&w), 0xb03200f8);
}

TEST(forward_write__released__same_bytes)
{
	static const struct request_rr records[] = {
		{ BYTES("\0011\0012"), TYPE_TXT, CLASS_ANY, 0, BYTES("") },
		{ BYTES("\0013\0014"), TYPE_TXT, CLASS_IN, 300, BYTES("\10ocn=1510") },
	};
	static const struct pin_result pin = { BYTES("\0015\0016"), 7, PIN_IS_CODE };
	const struct request request = { .channel = CHANNEL_CONTROL,
		.actor = { .role = ROLE_CARRIER,
		    .ocn = "5678",
		    .key = { 5, "\3key" },
		    .key_version = 8,
		    .registrar = "r1",
		    .uid = 9 },
		.id = { { 10 } },
		.time_signed_s = 11,
		.fudge_s = 12,
		.is_idempotent = true,
		.prereqs = &records[0],
		.n_prereqs = 1,
		.changes = &records[1],
		.n_changes = 1,
		.pin_results = &pin,
		.n_pin_results = 1 };
	struct arena arena;
	struct blob body = { 0 };

	arena_init(&arena);
	assert_int_equal(forward_write(&arena, &body, 13, &request), OK);
	ASSERT_FROZEN(body.data, body.len, 0xa3845f02);
	arena_fini(&arena);
}

TEST(forward_result_write__released__same_bytes)
{
	struct warning warning = { .code = WARNING_CODE_NO_ROUTE,
		.change = 20,
		.count = 21,
		.subject = { tn_of_nibbles(0x22, 2), true },
		.reason = { "warning" } };
	struct forward_result result = { .tag = 23,
		.status = ERR_NOT_LEADER,
		.leader = 24,
		.slot = 25,
		.hash = { { 26 } },
		.n_changed = 27,
		.outcome = { .validated = VALIDATED_STALE,
		    .slot = 28,
		    .advice = ADVICE_FORCE,
		    .original_s = 29,
		    .fingerprint = 30,
		    .undone = { 31, 32, 33, 34, 35 },
		    .is_dry = true,
		    .rcode = 9,
		    .error_code = ERROR_CODE_INVALID_VALUE,
		    .at = 36,
		    .reason = { "why" },
		    .subject = { tn_of_nibbles(0x37, 2), false },
		    .event_kinds = 38,
		    .dry_events = BLOB("events"),
		    .warnings = &warning,
		    .n_warnings = 1 } };
	struct arena arena;

	arena_init(&arena);
	const struct blob body = forward_result_write(&arena, &result);
	ASSERT_FROZEN(body.data, body.len, 0xade9f49e);
	arena_fini(&arena);
}

TEST(pull_write__released__same_bytes)
{
	static const struct pull pulls[] = {
		{ PULL_SINCE_SLOT, .value = 4, .last_slot = 5 },
		{ PULL_STATE, 4, 5, PULL_NAMES_TO, .last = { 4, "\1a\1b" } },
		{ PULL_STATE, 4, 5, PULL_ALL_NAMES, .events_slot = 6, .changes_slot = 7 },
	};
	const struct pull_state head = { .version = 1,
		.slot = 2,
		.hash = { { 3 } },
		.digest = { { 4 } },
		.time_ms = 5,
		.serial = 6,
		.n_nodes = 7,
		.events_sum = 8 };
	const struct pull_end end = { ERR_NOT_FOUND, 77, { "why" } };
	struct writer w = writer_make(space, sizeof space);

	for (size_t i = 0; i < sizeof pulls / sizeof pulls[0]; i++)
		pull_write(&w, &pulls[i]);
	pull_state_write(&w, &head);
	pull_end_write(&w, &end);
	ASSERT_FROZEN(space, writer_len(&w), 0xfd15d94c);
}

TEST(join_write__released__same_bytes)
{
	const struct invitation invitation = { .version = 1,
		.cluster = "0123456789abcde",
		.id = 2,
		.secret = { 3 },
		.key = { { 4 } },
		.address = { "r1.example.net", 7300 },
		.name = "r4",
		.zone = { 6, "\4e164" } };
	const struct join join = { .secret = { 5 },
		.name = "r4",
		.record = { .state = REGISTRAR_JOINING,
		    .id = 6,
		    .slot = 7,
		    .changed_ms = 8,
		    .key = { { 9 } },
		    .wrapping_key = { 10 },
		    .peer = { "r4.example.net", 7301 } } };
	const struct welcome welcome = { .secrets = { 11 }, .slot = 12 };
	struct writer w = writer_make(space, sizeof space);
	char text[INVITATION_TEXT];

	invitation_format(text, &invitation);
	write_bytes(&w, text, strlen(text));
	join_write(&w, &join);
	welcome_write(&w, &welcome);
	ASSERT_FROZEN(space, writer_len(&w), 0x7cff906c);
}

TEST_MAIN(NULL, NULL)
