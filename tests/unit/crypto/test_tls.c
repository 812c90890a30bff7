/*
 * crypto/tls: the key of a registrar, and sessions between two of them.
 */
#include "unit/unit.h"

#include "crypto/tls.h"
#include "unit/temp_dir.h"

#include <fcntl.h>
#include <sys/socket.h>

static struct temp_dir dir;
static char path[2][2 * TEMP_PATH_MAX];

/* A key file for all tests, made once. */
static int
set_up(void **state)
{
	struct reason reason = { "" };

	(void)state;
	temp_dir_make(&dir);
	for (int i = 0; i < 2; i++) {
		snprintf(path[i], sizeof path[i], "%s/tls%d.pem", dir.path, i);
		assert_int_equal(tls_file_make(path[i], "r1", &reason), OK);
	}
	return 0;
}

static int
tear_down(void **state)
{
	(void)state;
	temp_dir_remove(&dir);
	return 0;
}

static struct tls
open_tls(int i, enum tls_use use)
{
	struct tls tls;
	struct reason reason = { "" };

	assert_int_equal(tls_open(&tls, path[i], use, &reason), OK);
	return tls;
}

/* Rule: only the owner can read the file, and an existing key is kept. */
TEST(tls_file_make__there_already__kept)
{
	struct reason reason = { "" };
	struct stat info;

	assert_int_equal(stat(path[0], &info), 0);
	assert_int_equal(info.st_mode & 0777, 0600);
	struct tls tls = open_tls(0, TLS_FOR_PEERS);
	struct hash before = tls_own_key(&tls);
	tls_close(&tls);
	assert_int_equal(tls_file_make(path[0], "r1", &reason), OK);
	tls = open_tls(0, TLS_FOR_PEERS);
	struct hash after = tls_own_key(&tls);
	assert_memory_equal(&before, &after, sizeof before);
	tls_close(&tls);
}

/* Rule: a key file that is missing, corrupt, or readable by others is
 * refused, with a reason. */
TEST(tls_open__bad_file__refused)
{
	char other[TEMP_PATH_MAX + 16];
	struct reason reason = { "" };
	struct tls tls;

	snprintf(other, sizeof other, "%s/other.pem", dir.path);
	assert_int_equal(tls_open(&tls, other, TLS_FOR_PEERS, &reason), ERR_NOT_FOUND);
	assert_string_not_equal(reason.text, "");
	assert_int_equal(tls_file_make(other, "r1", &reason), OK);
	assert_int_equal(chmod(other, 0640), 0);
	assert_int_equal(tls_open(&tls, other, TLS_FOR_PEERS, &reason), ERR_CORRUPT);
	assert_non_null(strstr(reason.text, "other users can read"));
	assert_int_equal(chmod(other, 0600), 0);
	assert_int_equal(truncate(other, 300), 0); /* no certificate */
	assert_int_equal(tls_open(&tls, other, TLS_FOR_PEERS, &reason), ERR_CORRUPT);
}

/* Let both sides take turns until both are done, or one has failed. */
static bool
handshake(const struct tls *tls, struct tls_session *sessions[2])
{
	enum tls_result turns[2] = { TLS_WANT_WRITE, TLS_WANT_READ };

	while (turns[0] != TLS_DONE || turns[1] != TLS_DONE) {
		for (int i = 0; i < 2; i++)
			if (turns[i] != TLS_DONE)
				turns[i] = tls[i].ops->handshake(sessions[i]);
		if (turns[0] == TLS_FAILED || turns[1] == TLS_FAILED)
			return false;
	}
	return true;
}

struct pair {
	struct tls tls[2];
	struct tls_session *sessions[2];
	int fds[2];
};

static void
connect_pair(struct pair *pair, enum tls_use client, enum tls_use server)
{
	assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, pair->fds), 0);
	pair->tls[0] = open_tls(0, client);
	pair->tls[1] = open_tls(1, server);
	for (int i = 0; i < 2; i++)
		pair->sessions[i] = pair->tls[i].ops->open(
		    pair->tls[i].context, pair->fds[i], i == 0 ? TLS_CLIENT : TLS_SERVER);
}

static void
close_pair(struct pair *pair)
{
	for (int i = 0; i < 2; i++) {
		pair->tls[i].ops->close(pair->sessions[i]);
		tls_close(&pair->tls[i]);
		close(pair->fds[i]);
	}
}

/* Rule: after the handshake, not before, each end knows the other's key.
 * Then data can be sent, and an orderly end is not the same as a broken
 * connection. */
TEST(tls_open__two_peers__know_each_other)
{
	struct pair pair;
	char text[16] = "";
	size_t n = 0;

	connect_pair(&pair, TLS_FOR_PEERS, TLS_FOR_PEERS);
	const struct tls_ops *ops = pair.tls[0].ops;
	struct hash key;
	assert_false(ops->peer_key(pair.sessions[0], &key));
	assert_true(handshake(pair.tls, pair.sessions));
	for (int i = 0; i < 2; i++) {
		struct hash own = tls_own_key(&pair.tls[!i]);
		assert_true(ops->peer_key(pair.sessions[i], &key));
		assert_memory_equal(&key, &own, sizeof key);
	}
	assert_int_equal(ops->read(pair.sessions[1], text, 16, &n), TLS_WANT_READ);
	assert_int_equal(ops->write(pair.sessions[0], "hello", 5, &n), TLS_DONE);
	assert_int_equal(ops->read(pair.sessions[1], text, 3, &n), TLS_DONE);
	assert_true(ops->has_more(pair.sessions[1]));
	assert_int_equal(ops->read(pair.sessions[1], text + 3, 13, &n), TLS_DONE);
	assert_string_equal(text, "hello");
	ops->finish(pair.sessions[0]);
	assert_int_equal(ops->read(pair.sessions[1], text, 16, &n), TLS_ENDED);
	close_pair(&pair);
}

/* Rule: a client at the wrong port gets an error in the handshake (ALPN). */
TEST(tls_open__peer_at_dns_port__refused)
{
	struct pair pair;

	connect_pair(&pair, TLS_FOR_PEERS, TLS_FOR_DNS);
	assert_false(handshake(pair.tls, pair.sessions));
	close_pair(&pair);
}

/* RFC 7858 4.2: a pin is 32 bytes in base64. */
TEST(tls_pin_format__key__base64)
{
	char text[TLS_PIN_TEXT];
	struct hash key;

	for (size_t i = 0; i < sizeof key.bytes; i++)
		key.bytes[i] = (uint8_t)i;
	assert_string_equal(
	    tls_pin_format(text, &key), "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=");
}

TEST_MAIN(set_up, tear_down)
