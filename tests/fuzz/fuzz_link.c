/*
 * Frames that arrive over a connection in any pieces. The first byte sets the
 * size of the pieces, the rest is what the peer sends. Either all frames are
 * read as they are in the input, or one is refused. Sending a frame back gives
 * the same bytes.
 */
#include "fuzz/fuzz.h"

#include "cluster/link.h"

#include <stdbool.h>
#include <string.h>

enum { BODY_MAX = 1000 }; /* bytes that may come */

/* A connection without encryption: data[at, len) in pieces. */
struct tls_session {
	const uint8_t *data;
	size_t len;
	size_t at;
	size_t piece;
	size_t echoed; /* bytes that came back */
	bool is_full;  /* every other time it accepts no more */
};

static enum tls_result
read_piece(struct tls_session *session, void *data, size_t cap, size_t *got)
{
	size_t len = session->len - session->at;

	if (len == 0)
		return TLS_ENDED;
	if (len > session->piece)
		len = session->piece;
	if (len > cap)
		len = cap;
	memcpy(data, session->data + session->at, len);
	session->at += len;
	*got = len;
	return TLS_DONE;
}

static enum tls_result
write_piece(struct tls_session *session, const void *data, size_t len, size_t *put)
{
	session->is_full = !session->is_full;
	if (!session->is_full)
		return TLS_WANT_WRITE;
	if (len > session->piece)
		len = session->piece;
	FUZZ_CHECK(memcmp(data, session->data + session->echoed, len) == 0);
	session->echoed += len;
	*put = len;
	return TLS_DONE;
}

static void
nothing(struct tls_session *session)
{
	(void)session;
}

static const struct tls_ops ops = {
	.read = read_piece, .write = write_piece, .finish = nothing, .close = nothing
};
static const struct tls tls = { .ops = &ops };

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	if (len < 1)
		return 0;
	struct tls_session session = {
		.data = data + 1, .len = len - 1, .piece = 1u + data[0] * data[0]
	};
	struct link link = { .fd = 1 << 20, .tls = &tls, .session = &session, .max = BODY_MAX };
	enum peer_frame type = PEER_GREETING;
	struct blob body = { 0 };
	enum status status = ERR_NOT_FOUND;
	size_t at = 0;

	while (status == ERR_NOT_FOUND && link_fill(&link) == TLS_DONE) {
		while ((status = link_next(&link, &type, &body)) == OK) {
			uint8_t head[PEER_HEAD];
			peer_head_write(head, type, body.len);
			FUZZ_CHECK(memcmp(head, session.data + at, PEER_HEAD) == 0);
			at += PEER_HEAD + body.len;
			FUZZ_CHECK(at <= session.at);
			FUZZ_CHECK(body.len == 0 ||
			    memcmp(body.data, session.data + at - body.len, body.len) == 0);
			link_put(&link, type, body);
			(void)link_flush(&link);
		}
	}
	while (link_flush(&link) != TLS_DONE)
		continue;
	FUZZ_CHECK(session.echoed == at);
	/* not whole: less than a head and the longest body is left */
	FUZZ_CHECK(status != ERR_NOT_FOUND || session.at - at < PEER_HEAD + BODY_MAX);
	link_close(&link);
	return 0;
}
