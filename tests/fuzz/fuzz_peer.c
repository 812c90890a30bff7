/*
 * Bodies of the frames between registrars. The first byte chooses the kind.
 * Encoding an accepted body again gives the same bytes, except for texts, which
 * are cut and cleaned.
 */
#include "fuzz/fuzz.h"

#include "cluster/wire/paxos_body.h"
#include "cluster/wire/forward.h"
#include "cluster/wire/greeting.h"
#include "cluster/wire/join.h"
#include "cluster/wire/pull.h"

#include <string.h>

static void
no_hash(struct hash *out, const void *data, size_t len)
{
	(void)data;
	memset(out, (int)(len % 251), sizeof *out);
}

static const struct hash_ops hash_ops = { no_hash };

static uint8_t again[REASON_LEN_MAX + JOIN_MAX];

/* Check that encoding gave the same bytes. */
static void
check_same(const struct writer *w, struct blob body)
{
	FUZZ_CHECK(blob_equal((struct blob){ w->start, writer_len(w) }, body));
}

static void
try_consensus(struct blob body)
{
	struct paxos_message m;

	if (consensus_read(&m, 7, body, &hash_ops) != OK)
		return;
	FUZZ_CHECK(m.from == 7 && consensus_len(&m) == body.len);
	uint8_t *bytes = malloc(body.len);
	FUZZ_CHECK(bytes != NULL);
	struct writer w = writer_make(bytes, body.len);
	consensus_write(&w, &m);
	check_same(&w, body);
	free(bytes);
}

static void
try_request(struct blob body)
{
	struct reason reason = { "" };
	struct request request;
	struct blob bytes = { 0 };
	struct arena arena;
	uint64_t tag = 0;

	arena_init(&arena);
	if (forward_read(&arena, &tag, &request, body, &reason) == OK) {
		FUZZ_CHECK(forward_write(&arena, &bytes, tag, &request) == OK);
		FUZZ_CHECK(blob_equal(bytes, body));
	} else {
		FUZZ_CHECK(reason.text[0] != '\0');
	}
	arena_fini(&arena);
}

static void
try_result(struct blob body)
{
	struct forward_result result;
	char number[SUBJECT_TEXT];
	struct arena arena;

	arena_init(&arena);
	if (forward_result_read(&arena, &result, body) == OK) {
		const struct blob written = forward_result_write(&arena, &result);
		/* up to the events and texts */
		FUZZ_CHECK(memcmp(written.data, body.data, 132) == 0);
		(void)error_code_text(result.outcome.error_code);
		(void)status_text(result.status);
		(void)subject_format(number, result.outcome.subject);
		for (size_t i = 0; i < result.outcome.n_warnings; i++)
			(void)warning_code_id(result.outcome.warnings[i].code);
	}
	arena_fini(&arena);
}

static void
try_pull(struct blob body)
{
	struct writer w = writer_make(again, sizeof again);
	struct pull pull;
	struct pull_state state;
	struct pull_end end;

	if (pull_read(&pull, body) == OK) {
		pull_write(&w, &pull);
		check_same(&w, body);
	} else if (pull_state_read(&state, body) == OK) {
		pull_state_write(&w, &state);
		check_same(&w, body);
	} else if (pull_end_read(&end, body) == OK) {
		pull_end_write(&w, &end);
		FUZZ_CHECK(writer_len(&w) <= PULL_END_MAX);
	}
}

static void
try_join(struct blob body)
{
	struct writer w = writer_make(again, sizeof again);
	struct join join;
	struct welcome welcome;

	if (join_read(&join, body) == OK) {
		join_write(&w, &join);
		check_same(&w, body);
	}
	w = writer_make(again, sizeof again);
	if (welcome_read(&welcome, body) == OK) {
		welcome_write(&w, &welcome);
		check_same(&w, body);
	}
}

static void
try_invitation(struct blob body)
{
	struct reason reason = { "" };
	struct invitation invitation;
	char text[INVITATION_TEXT + 8];
	char same[INVITATION_TEXT];
	size_t len = body.len < sizeof text ? body.len : sizeof text - 1;

	memcpy(text, body.data, len);
	text[len] = '\0';
	if (invitation_parse(&invitation, text, &reason) == OK)
		FUZZ_CHECK(strstr(text, invitation_format(same, &invitation)) != NULL);
	else
		FUZZ_CHECK(reason.text[0] != '\0');
}

static void
try_greeting(struct blob body)
{
	struct greeting greeting;
	uint8_t bytes[GREETING_MAX];

	if (greeting_read(&greeting, body) == OK) {
		const size_t len = greeting_write(bytes, &greeting);
		FUZZ_CHECK(len <= body.len && memcmp(bytes, body.data, len) == 0);
	}
	enum status status = refusal_read(body);
	if (status != ERR_MALFORMED)
		FUZZ_CHECK(refusal_of(status) == body.data[0]);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	static void (*const targets[])(struct blob) = { try_consensus, try_request, try_result,
		try_pull, try_join, try_invitation, try_greeting };

	if (len > 1 && data[0] < sizeof targets / sizeof targets[0])
		targets[data[0]]((struct blob){ data + 1, len - 1 });
	return 0;
}
