/*
 * cluster/link: long frames are compressed, and none stays in freed memory.
 */
#include "unit/unit.h"

#include "cluster/link.h"
#include "unit/random.h"

#include <fcntl.h>
#include <malloc.h>

static const char secret[] = "the secret of the cluster";
static unsigned n_leaks; /* blocks that were given up with the secret in them */

void __real_free(void *data);
void __wrap_free(void *data);
void *__real_realloc(void *data, size_t len);
void *__wrap_realloc(void *data, size_t len);

static void
inspect(void *data)
{
	if (data != NULL && memmem(data, malloc_usable_size(data), secret, strlen(secret)) != NULL)
		n_leaks++;
}

void
__wrap_free(void *data)
{
	inspect(data);
	__real_free(data);
}

void *
__wrap_realloc(void *data, size_t len)
{
	inspect(data);
	return __real_realloc(data, len);
}

static enum tls_result
write_all(struct tls_session *session, const void *data, size_t len, size_t *put)
{
	(void)session;
	(void)data;
	*put = len;
	return TLS_DONE;
}

/* Rule: a buffer is wiped when it grows, when it is drained, and when the link
 * is closed. */
TEST(link_put__buffer_is_freed__wiped)
{
	static const uint8_t large[64 * 1024];
	const struct tls_ops ops = { .write = write_all };
	const struct tls tls = { .ops = &ops };
	struct link link = { .fd = open("/dev/null", O_RDONLY), .tls = &tls };

	link_put(&link, PEER_WELCOME, blob_of_text(secret));
	link_put(&link, PEER_CHANGESET, (struct blob){ large, sizeof large });
	assert_int_equal(n_leaks, 0);
	assert_memory_equal(link.out.data + PEER_HEAD, secret, strlen(secret));
	assert_int_equal(link_flush(&link), TLS_DONE);
	assert_int_equal(n_leaks, 0);
	link_put(&link, PEER_WELCOME, blob_of_text(secret));
	link_close(&link);
	assert_int_equal(n_leaks, 0);
}

enum { LONG = 64 * 1024 };

/* A link that has received a frame with this body. */
static struct link
received(const uint8_t body[LONG])
{
	struct link link = { .fd = open("/dev/null", O_RDONLY), .max = LONG };

	link_put(&link, PEER_PAXOS, (struct blob){ body, LONG });
	link.in = link.out;
	link.out = (struct byte_queue){ 0 };
	return link;
}

/* Rule: a frame arrives as it was sent, in as few bytes as it compresses to. */
TEST(link_next__long_frame__same_in_fewer_bytes)
{
	static uint8_t sent[LONG];

	for (size_t noise = 0; noise <= LONG; noise += LONG / 4) {
		enum peer_frame type;
		struct blob body;
		random_fill(sent, noise, 1);
		struct link link = received(sent);
		assert_in_range(link.in.end, noise, noise + LONG / 30);
		assert_int_equal(link_next(&link, &type, &body), OK);
		assert_int_equal(type, PEER_PAXOS);
		assert_true(blob_equal(body, (struct blob){ sent, LONG }));
		assert_false(link_has_partial_frame(&link));
		link_close(&link);
	}
}

/* Rule: the wrapper gets no frame past a check, and carries no bomb. */
TEST(link_next__forged_wrapper__refused)
{
	static const uint8_t sent[LONG];
	static const struct {
		size_t at;
		uint32_t value;
		enum status status;
	} edits[] = {
		{ 0, 100, ERR_MALFORMED }, /* without the padding */
		{ 0, 5, ERR_MALFORMED },   /* without a header inside */
		{ 8, LONG + 2, ERR_TOO_LONG }, { 8, LONG + 1, ERR_MALFORMED },
		{ 8, LONG - 1, ERR_MALFORMED }, { 12, 0x01030000, ERR_MALFORMED }, /* nested */
		{ 16, LONG, ERR_MALFORMED }, /* data beyond the end */
		{ 20, 0, ERR_MALFORMED },    /* not zstd */
	};

	for (size_t i = 0; i < sizeof edits / sizeof edits[0]; i++) {
		struct link link = received(sent);
		enum peer_frame type;
		struct blob body;
		link.max = LONG + 1;
		put_u32(link.in.data + edits[i].at, edits[i].value);
		assert_int_equal(link_next(&link, &type, &body), edits[i].status);
		link_close(&link);
	}
}

TEST_MAIN(NULL, NULL)
