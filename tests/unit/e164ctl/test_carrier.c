/*
 * Commands of carriers, with a registrar that is played by the test (TSIG: RFC
 * 8945).
 */
#include "unit/unit.h"

#include "e164ctl/remote.h"
#include "e164ctl/tool.h"

#include "base/check.h"
#include "dns/message.h"
#include "dns/rdata.h"
#include "dns/tsig.h"
#include "fake_server.h"
#include "crypto/key_file.h"
#include "crypto/crypto.h"
#include "crypto/tls.h"
#include "base/sys/clock.h"
#include "unit/temp_dir.h"

#include <getopt.h>
#include <string.h>
#include <unistd.h>

enum { ARGS_MAX = 8 };

static const struct tsig_env env = { .mac = &mac_ops_openssl,
	.mac_min = TSIG_MAC_MIN };

/* The registrar: its answers, and the queries that it got. */
static struct played {
	unsigned query;
	unsigned update;
	/* answers to updates with SERVFAIL, before `rcode` */
	unsigned n_servfails;
	bool has_naptr; /* there is a NAPTR record at every name */
	bool hangs_up;  /* the connection ends during a transfer */
	unsigned n_updates;
	unsigned n_prereqs; /* of the last one */
	unsigned n_changes;
	uint8_t mac[32]; /* of it */
	unsigned last;   /* its RCODE */
} registrar;

static struct temp_dir dir;
static char key_path[2 * TEMP_PATH_MAX];
static char pin_path[2 * TEMP_PATH_MAX];
static struct tsig_key key;
static struct tls tls;                /* of the registrar */
static const struct hash *tls_pinned; /* --tls; the registrar speaks TLS */

/* ------------------------------------------------------------- registrar */

static void
put_who(struct writer *w)
{
	static const char text[] = "\21zone=e164.example\14role=carrier"
				   "\10ocn=1510";

	write_u16(w, 0xc00c);
	write_u16(w, TYPE_TXT);
	write_u16(w, CLASS_CH);
	write_u32(w, 0);
	write_u16(w, sizeof text - 1);
	write_bytes(w, text, sizeof text - 1);
	put_u16(w->start + 6, 1);
}

/* A transfer with one record, which is in another zone. */
static void
put_transfer(struct writer *w)
{
	static const uint8_t soa[] = { 0xc0, 0x0c, 0, TYPE_SOA, 0, CLASS_IN, 0,
		0, 0, 0, 0, 22 };
	static const uint8_t txt[] = { 1, '1', 0, 0, TYPE_TXT, 0, CLASS_IN, 0,
		0, 0, 0, 0, 9, 8, 'o', 'c', 'n', '=', '1', '5', '1', '0' };
	static const uint8_t rdata[22] = { 0 };

	write_bytes(w, soa, sizeof soa);
	write_bytes(w, rdata, sizeof rdata);
	put_u16(w->start + 6, 1);
	if (registrar.hangs_up)
		return;
	write_bytes(w, txt, sizeof txt);
	write_bytes(w, soa, sizeof soa);
	write_bytes(w, rdata, sizeof rdata);
	put_u16(w->start + 6, 3);
}

static void
put_naptr(struct writer *w)
{
	static const uint8_t naptr[] = { 0xc0, 0x0c, 0, TYPE_NAPTR, 0, CLASS_IN,
		0, 0, 0, 0, 0, 8, 0, 0, 0, 0, 0, 0, 0, 0 };

	write_bytes(w, naptr, sizeof naptr);
	put_u16(w->start + 6, 1);
}

static size_t
answer(void *arg, const uint8_t *in, size_t len, uint8_t *out)
{
	struct message m;
	struct tsig tsig;
	struct tsig_state state;
	struct writer w = writer_make(out, NET_TCP_MAX);

	(void)arg;
	require(message_parse(&m, in, len) == OK && m.tsig > 0);
	require(tsig_read(&tsig, in, len, m.tsig) == OK);
	require(tsig_check(&state, &env, &m, &tsig, &key) == OK &&
	    state.error == RCODE_NOERROR);
	bool is_update = (m.flags >> 11 & 15) == OPCODE_UPDATE;
	bool is_who = m.qclass == CLASS_CH;
	registrar.n_updates += is_update;
	registrar.n_prereqs = m.counts[SECTION_ANSWER];
	registrar.n_changes = m.counts[SECTION_AUTHORITY];
	unsigned rcode = is_who ? RCODE_NOERROR :
	    is_update           ? registrar.update :
				  registrar.query;
	if (is_update && registrar.n_servfails > 0) {
		rcode = RCODE_SERVFAIL;
		registrar.n_servfails--;
	}
	/* asked again: the same bytes, so the same MAC */
	require(registrar.last != RCODE_SERVFAIL ||
	    memcmp(registrar.mac, state.mac, sizeof registrar.mac) == 0);
	if (is_update)
		registrar.last = rcode;
	memcpy(registrar.mac, state.mac, sizeof registrar.mac);
	write_u16(&w, m.id);
	write_u16(&w, (uint16_t)(m.flags | FLAG_QR | rcode));
	write_u16(&w, 1);
	write_u32(&w, 0);
	write_u16(&w, 0);
	write_bytes(&w, message_qname(&m), m.qname_len + 4u);
	if (is_who)
		put_who(&w);
	if (m.qtype == TYPE_AXFR)
		put_transfer(&w);
	if (m.qtype == TYPE_NAPTR && registrar.has_naptr)
		put_naptr(&w);
	require(tsig_sign_reply(&w, &env, &state, clock_wall_ms() / 1000) ==
	    OK);
	return writer_len(&w);
}

/* ------------------------------------------------------------- the command */

static void
write_text(char path[2 * TEMP_PATH_MAX], const char *name, const char *text)
{
	FILE *out = fopen(temp_dir_file(path, &dir, name), "w");

	require(out != NULL && fputs(text, out) >= 0 && fclose(out) == 0);
}

/* Run a command.
 * @param host address instead of 127.0.0.1; NULL: that.
 * @param said out: what it wrote to standard error.
 * @return exit code. */
static int
run(int (*command)(const struct tool *tool), const char *verb, const char *host,
    const char *const *words, char said[1024])
{
	char *argv[ARGS_MAX] = { NULL };
	char space[ARGS_MAX][2 * TEMP_PATH_MAX];
	char text[NET_ADDRESS_TEXT];
	struct net_address address;
	char path[2 * TEMP_PATH_MAX];
	struct fake_server server = { .answer = answer,
		.tls = tls_pinned != NULL ? &tls : NULL };
	int argc = 0;

	snprintf(space[argc], sizeof space[0], "%s", verb);
	argv[argc] = space[argc];
	argc++;
	for (; *words != NULL; words++, argc++) {
		snprintf(space[argc], sizeof space[0], "%s", *words);
		argv[argc] = space[argc];
	}
	fake_server_start(&server);
	snprintf(text, sizeof text, "%s%s", host != NULL ? host : "127.0.0.1",
	    strchr(server.text, '@'));
	require(net_address_parse(&address, text, NULL) == OK);
	const struct tool tool = { .server = &address,
		.key = key_path,
		.tls = tls_pinned,
		.verb = verb,
		.arguments = "--pin-file FILE --new-pin-file FILE --code CODE "
			     "--dry-run",
		.argc = argc,
		.argv = argv };
	fflush(stderr);
	int real = dup(STDERR_FILENO);
	FILE *file = fopen(temp_dir_file(path, &dir, "said"), "w+");
	require(file != NULL && dup2(fileno(file), STDERR_FILENO) >= 0);
	optind = 0;
	int code = command(&tool);
	fflush(stderr);
	require(dup2(real, STDERR_FILENO) >= 0);
	close(real);
	rewind(file);
	said[fread(said, 1, 1023, file)] = '\0';
	fclose(file);
	fake_server_stop(&server);
	return code;
}

#define WORDS(...) ((const char *const[]){ __VA_ARGS__, NULL })

static int
setup(void **state)
{
	char text[KEY_FILE_MAX];
	char path[2 * TEMP_PATH_MAX];
	struct reason reason = { "" };
	struct key_file file = { .algorithm = MAC_SHA256 };

	(void)state;
	temp_dir_make(&dir);
	require(sec_init() == OK);
	require(dname_parse(&file.name, "acme.", 5, NULL) == OK);
	key_file_generate(&file);
	(void)key_file_format(text, &file);
	write_text(key_path, "acme.key", text);
	write_text(pin_path, "pin", "493821\n");
	require(tls_file_make(temp_dir_file(path, &dir, "tls.pem"), "r1",
		    &reason) == OK);
	require(tls_open(&tls, path, TLS_FOR_DNS, &reason) == OK);
	key = (struct tsig_key){ .name = file.name,
		.algorithm = file.algorithm,
		.mac = mac_ops_openssl.prepare(file.algorithm, file.secret,
		    file.len) };
	return 0;
}

static int
teardown(void **state)
{
	(void)state;
	mac_ops_openssl.release(key.mac);
	tls_close(&tls);
	temp_dir_remove(&dir);
	return 0;
}

/* ------------------------------------------------------------------- tests */

static void
run_set__good_answer__done(void **state)
{
	char said[1024];

	(void)state;
	registrar = (struct played){ .query = RCODE_NOERROR };
	assert_int_equal(run(run_set, "set", NULL,
			     WORDS("1201", "cnam=A", "--new-pin-file",
				 pin_path),
			     said),
	    EXIT_DONE);
	assert_int_equal(registrar.n_updates, 1);
	assert_string_equal(said, "");
}

/* PINs are sent only over TLS or loopback. 0.0.0.0 is another address that
 * leads to the server of this test, which must get nothing. */
static void
run_set__pin_to_another_machine__nothing_is_sent(void **state)
{
	char said[1024];

	(void)state;
	registrar = (struct played){ .query = RCODE_NOERROR };
	assert_int_equal(run(run_set, "set", "0.0.0.0",
			     WORDS("1201", "--new-pin-file", pin_path), said),
	    EXIT_REFUSED);
	assert_int_equal(registrar.n_updates, 0);
	assert_non_null(strstr(said, "nothing was sent"));
	assert_non_null(strstr(said, "--tls"));
	assert_non_null(strstr(said, "use --tls"));
	assert_int_equal(run(run_port, "port", "0.0.0.0",
			     WORDS("1201", "--pin-file", pin_path, "--dry-run"),
			     said),
	    EXIT_REFUSED);
	assert_int_equal(registrar.n_updates, 0);
}

/* Over TLS a PIN is sent to any address, if the server has the expected key. */
static void
run_port__pin_over_tls__only_to_the_pinned_key(void **state)
{
	struct hash right = tls_own_key(&tls);
	char said[1024];

	(void)state;
	registrar = (struct played){ .has_naptr = true };
	tls_pinned = &right;
	assert_int_equal(run(run_port, "port", "0.0.0.0",
			     WORDS("1201", "--pin-file", pin_path), said),
	    EXIT_DONE);
	assert_int_equal(registrar.n_updates, 1);
	assert_string_equal(said, "");
	right.bytes[0] ^= 1;
	assert_int_equal(run(run_port, "port", "0.0.0.0",
			     WORDS("1201", "--pin-file", pin_path), said),
	    EXIT_REFUSED);
	assert_non_null(strstr(said, "nothing was sent"));
	assert_int_equal(registrar.n_updates, 1);
	tls_pinned = NULL;
}

/* A port removes the old carrier's routes, so the new one hears if none is
 * left. */
static void
run_port__no_route_afterwards__warning(void **state)
{
	char said[1024];

	(void)state;
	registrar = (struct played){ .has_naptr = false };
	assert_int_equal(run(run_port, "port", NULL,
			     WORDS("1201", "--pin-file", pin_path), said),
	    EXIT_DONE);
	assert_non_null(strstr(said, "+1201 has no route now"));
}

/* --pin-file and --code exclude each other: the registrar would demand both. */
static void
run_port__pin_and_code__one_of_them(void **state)
{
	char said[1024];

	(void)state;
	registrar = (struct played){ .query = RCODE_NOERROR };
	assert_int_equal(run(run_port, "port", NULL,
			     WORDS("1201", "--pin-file", pin_path, "--code",
				 "0123456789ABCDEFGHJK"),
			     said),
	    EXIT_USAGE);
	assert_int_equal(registrar.n_updates, 0);
	assert_non_null(strstr(said, "--pin-file or --code, not both"));
}

/* After SERVFAIL the attributes are unknown, so nothing is unset. */
static void
run_unset__servfail__not_done(void **state)
{
	char said[1024];

	(void)state;
	registrar = (struct played){ .query = RCODE_SERVFAIL };
	assert_int_equal(run(run_unset, "unset", NULL, WORDS("1201", "cnam"),
			     said),
	    EXIT_NO_QUORUM);
	assert_int_equal(registrar.n_updates, 0);
	assert_non_null(strstr(said, "+1201: SERVFAIL"));
}

/* Unsetting an attribute that does not exist is no error (RFC 2136 2.5.4). */
static void
run_unset__not_there__done(void **state)
{
	char said[1024];

	(void)state;
	registrar = (struct played){ .query = RCODE_NXDOMAIN };
	assert_int_equal(run(run_unset, "unset", NULL, WORDS("1201", "cnam"),
			     said),
	    EXIT_DONE);
	assert_int_equal(registrar.n_updates, 1);
}

/* An attribute that a number gets from its block cannot be unset at the number
 * (RFC 2136 2.4.1). */
static void
run_unset__naptr__if_they_are_its_own(void **state)
{
	char said[1024];

	(void)state;
	registrar = (struct played){ .has_naptr = true,
		.update = RCODE_NXRRSET };
	assert_int_equal(run(run_unset, "unset", NULL, WORDS("1201", "naptr"),
			     said),
	    EXIT_REFUSED);
	assert_int_equal(registrar.n_prereqs, 1);
	assert_int_equal(registrar.n_changes, 1);
	assert_non_null(strstr(said, "its block's"));
	registrar = (struct played){ .has_naptr = false };
	assert_int_equal(run(run_unset, "unset", NULL, WORDS("1201", "naptr"),
			     said),
	    EXIT_DONE);
	assert_int_equal(registrar.n_prereqs, 0);
}

static void
run_show__servfail__not_nothing(void **state)
{
	char said[1024];

	(void)state;
	registrar = (struct played){ .query = RCODE_SERVFAIL };
	assert_int_equal(run(run_remote_show, "show", NULL, WORDS("1201"),
			     said),
	    EXIT_NO_QUORUM);
	assert_non_null(strstr(said, "SERVFAIL"));
	assert_null(strstr(said, "nothing is known"));
	registrar.query = RCODE_NXDOMAIN;
	assert_int_equal(run(run_remote_show, "show", NULL, WORDS("1201"),
			     said),
	    EXIT_REFUSED);
	assert_non_null(strstr(said, "+1201: the registry has no such"));
}

static void
run_release__refused__reason(void **state)
{
	char said[1024];

	(void)state;
	registrar = (struct played){ .update = RCODE_REFUSED };
	assert_int_equal(run(run_release, "release", NULL, WORDS("1201"), said),
	    EXIT_REFUSED);
	assert_non_null(strstr(said, "+1201: REFUSED"));
}

/* After SERVFAIL the same message is sent again. A new one would be refused if
 * the first had succeeded, because the number is taken. */
static void
run_allocate__servfail__asked_again(void **state)
{
	char said[1024];

	(void)state;
	registrar = (struct played){ .n_servfails = 2 };
	assert_int_equal(run(run_allocate, "allocate", NULL, WORDS("1201"),
			     said),
	    EXIT_DONE);
	assert_int_equal(registrar.n_updates, 3);
	assert_string_equal(said, "");
	registrar = (struct played){ .update = RCODE_SERVFAIL };
	assert_int_equal(run(run_allocate, "allocate", NULL, WORDS("1201"),
			     said),
	    EXIT_NO_QUORUM);
	assert_int_equal(registrar.n_updates, 3);
	assert_non_null(strstr(said, "+1201: SERVFAIL"));
	assert_non_null(strstr(said, "may have been made all the same"));
}

/* Errors of prerequisites are explained in words about numbers, not names. */
static void
run_port__prerequisite_fails__said_in_words(void **state)
{
	char said[1024];

	(void)state;
	registrar = (struct played){ .update = RCODE_NXRRSET };
	assert_int_equal(run(run_port, "port", NULL,
			     WORDS("1201", "--pin-file", pin_path), said),
	    EXIT_REFUSED);
	assert_non_null(strstr(said, "NXRRSET: the PIN or port code is wrong"));
	registrar.update = RCODE_YXDOMAIN;
	assert_int_equal(run(run_allocate, "allocate", NULL, WORDS("1201"),
			     said),
	    EXIT_REFUSED);
	assert_non_null(strstr(said, "YXDOMAIN: it is taken"));
}

/* An export with malformed records ends with an error. */
static void
run_export__record_of_another_zone__not_done(void **state)
{
	char said[1024];

	(void)state;
	registrar = (struct played){ .query = RCODE_NOERROR };
	assert_int_equal(run(run_export, "export", NULL, WORDS(NULL), said),
	    EXIT_REFUSED);
	assert_non_null(strstr(said, "the export is not complete"));
}

/* An export that breaks off ends with an error, which says so. */
static void
run_export__connection_ends__not_done(void **state)
{
	char said[1024];

	(void)state;
	registrar = (struct played){ .hangs_up = true };
	assert_int_equal(run(run_export, "export", NULL, WORDS(NULL), said),
	    EXIT_REFUSED);
	assert_non_null(strstr(said, "the export is not complete"));
	assert_non_null(strstr(said, "the transfer from 127.0.0.1@"));
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(run_set__good_answer__done),
		cmocka_unit_test(
		    run_set__pin_to_another_machine__nothing_is_sent),
		cmocka_unit_test(
		    run_port__pin_over_tls__only_to_the_pinned_key),
		cmocka_unit_test(run_port__no_route_afterwards__warning),
		cmocka_unit_test(run_port__pin_and_code__one_of_them),
		cmocka_unit_test(run_unset__servfail__not_done),
		cmocka_unit_test(run_unset__not_there__done),
		cmocka_unit_test(run_unset__naptr__if_they_are_its_own),
		cmocka_unit_test(run_show__servfail__not_nothing),
		cmocka_unit_test(run_release__refused__reason),
		cmocka_unit_test(run_allocate__servfail__asked_again),
		cmocka_unit_test(run_port__prerequisite_fails__said_in_words),
		cmocka_unit_test(run_export__record_of_another_zone__not_done),
		cmocka_unit_test(run_export__connection_ends__not_done),
	};

	return cmocka_run_group_tests(tests, setup, teardown);
}
