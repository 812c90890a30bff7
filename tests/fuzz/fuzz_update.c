/*
 * UPDATE messages: each becomes a request that can be encoded and decoded, or
 * is refused with a reason. In both cases the answer is a well-formed message.
 */
#include "fuzz/fuzz.h"

#include "dns/message.h"
#include "nameserver/update.h"

/* The request survives its encoding, so nothing in it is malformed. */
static void
check_request(struct arena *arena, struct request *request)
{
	struct request again;
	struct blob bytes = { 0 };
	struct reason reason = { "" };

	request->channel = CHANNEL_UPDATE;
	FUZZ_CHECK(request_encode(arena, &bytes, request) == OK);
	FUZZ_CHECK(request_decode(arena, &again, bytes, &reason) == OK);
	FUZZ_CHECK(again.n_prereqs == request->n_prereqs);
	FUZZ_CHECK(again.n_changes == request->n_changes);
}

static void
check_reply(const struct message *m, enum error_code error_code, const char *words)
{
	static const struct hash id;
	const struct update_answer answer = { error_code_rcode(error_code), error_code, words,
		.id = error_code == ERROR_CODE_NONE ? &id : NULL,
		.advice = m->id % 3 == 0 ? ADVICE_FORCE : ADVICE_NONE, .is_signed = true };
	uint8_t out[UPDATE_REPLY_MAX];
	struct message reply;

	/* the longer signature leaves no space for a reason */
	const size_t space = m->id % 2 == 0 ? 100 : 700;
	size_t len = update_reply(m, &answer, out, sizeof out, space);
	FUZZ_CHECK(len >= MESSAGE_HEADER && len <= sizeof out - space);
	enum status status = message_parse(&reply, out, len);
	FUZZ_CHECK(status == OK || reply.counts[SECTION_QUESTION] == 0);
	FUZZ_CHECK(reply.id == m->id && (reply.flags & FLAG_QR) != 0);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	static const struct dname apex = { 14, "\4e164\7example" };
	struct update_refusal refusal = { .error_code = ERROR_CODE_NONE };
	struct request request = { 0 };
	struct message m;
	struct arena arena;

	if (len < MESSAGE_HEADER || len > MESSAGE_MAX)
		return 0;
	arena_init(&arena);
	if (message_parse(&m, data, len) != OK) {
		check_reply(&m, ERROR_CODE_FORMAT, "");
	} else if (update_read(&arena, &request, &m, &apex, &refusal) == OK) {
		check_request(&arena, &request);
		check_reply(&m, ERROR_CODE_NONE, "");
	} else {
		FUZZ_CHECK(refusal.reason.text[0] != '\0');
		FUZZ_CHECK(error_code_rcode(refusal.error_code) != 0);
		check_reply(&m, refusal.error_code, refusal.reason.text);
	}
	arena_fini(&arena);
	return 0;
}
