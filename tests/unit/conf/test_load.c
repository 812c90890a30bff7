/*
 * Loading configuration files, and the errors for invalid ones.
 */
#include "unit/unit.h"

#include "conf/conf.h"
#include "unit/temp_dir.h"

#define HEAD "registrar: r1\nstate: /s\nlisten:\n  dns: [127.0.0.1@5300]\n"

static struct conf loaded;

static enum status
load_bytes(const void *text, size_t len, char **said)
{
	size_t said_len = 0;
	FILE *file = fopen("f", "wb");

	assert_non_null(file);
	assert_int_equal(fwrite(text, 1, len, file), len);
	assert_int_equal(fclose(file), 0);
	FILE *errors = open_memstream(said, &said_len);
	assert_non_null(errors);
	enum status status = conf_load(&loaded, &(struct conf_source){ .path = "f" }, errors);
	fclose(errors);
	return status;
}

static void
expect_good(const char *text)
{
	char *said = NULL;

	enum status status = load_bytes(text, strlen(text), &said);
	assert_string_equal(said, "");
	assert_int_equal(status, OK);
	free(said);
}

static void
expect_said(const char *text, size_t len, const char *want)
{
	char *said = NULL;

	memset(&loaded, 0x5a, sizeof loaded);
	assert_int_equal(load_bytes(text, len, &said), ERR_MALFORMED);
	assert_string_equal(said, want);
	/* after an error, the result is unchanged */
	assert_int_equal(loaded.registrar[0], 0x5a);
	free(said);
}

/* Rule: a valid file sets the options that it names. */
TEST(conf_load__example__all_fields)
{
	char text[64];

	expect_good("registrar: r1\n"
		    "state: /var/lib/e164d              # directory\n"
		    "listen:\n"
		    "  dns: [127.0.0.1@5300]            # UDP and TCP\n"
		    "  tls: [127.0.0.1@8530]            # DNS over TLS\n"
		    "  peer: 127.0.0.1@7300\n"
		    "  control: /run/e164d/control.sock\n"
		    "secondaries: [127.0.0.1@5401, \"::1@5402 key.example\"]\n"
		    "threads: 2\n");
	assert_string_equal(loaded.registrar, "r1");
	assert_string_equal(loaded.state, "/var/lib/e164d");
	assert_string_equal(loaded.control, "/run/e164d/control.sock");
	assert_int_equal(loaded.n_dns, 1);
	assert_string_equal(
	    net_address_format(text, sizeof text, &loaded.dns[0]), "127.0.0.1:5300");
	assert_int_equal(loaded.n_tls, 1);
	assert_int_equal(loaded.n_peer, 1);
	assert_int_equal(loaded.n_secondaries, 2);
	assert_string_equal(loaded.secondary_keys[0], "");
	assert_string_equal(loaded.secondary_keys[1], "key.example");
	assert_int_equal(loaded.threads, 2);
}

/* Rule: words and numbers that are special in YAML are plain text. */
TEST(conf_load__yaml_words__are_text)
{
	expect_good("registrar: no\nstate: 0x10\n"
		    "listen:\n  dns:\n  - 127.0.0.1@53\n  - '::1@53'\n"
		    "chaos: {version-bind: \"\", id-server: 'null'}\n");
	assert_string_equal(loaded.registrar, "no");
	assert_string_equal(loaded.state, "0x10");
	assert_string_equal(loaded.id_server, "null");
	assert_int_equal(loaded.n_dns, 2);
}

/* Rule: a byte order mark, CRLF and block lists are valid. */
TEST(conf_load__bom_and_crlf__good)
{
	expect_good("\xef\xbb\xbfregistrar: r1\r\nstate: /s\r\n"
		    "listen:\r\n  dns: [127.0.0.1@53]\r\n");
	assert_string_equal(loaded.state, "/s");
}

static const struct {
	const char *text;
	const char *said;
} bad_files[] = {
	/* all errors of a file at once, each with location, line and caret */
	{ "registrar: r 1\nstat: /s\nlistn:\n  dns: [127.0.0.1@53]\n"
	  "listen:\n  dns: [127.0.0.1@53]\n",
	    "f:1:12: error: 'registrar': expected a name of letters, digits, '-' and '_', found 'r "
	    "1'\n"
	    "    1 | registrar: r 1\n"
	    "      |            ^^^\n"
	    "f:2:1: error: unknown option 'stat'; did you mean 'state'?\n"
	    "    2 | stat: /s\n"
	    "      | ^^^^\n"
	    "f:3:1: error: unknown option 'listn'; did you mean 'listen'?\n"
	    "    3 | listn:\n"
	    "      | ^^^^^\n"
	    "f: error: 'state' is missing: directory with the state of the registrar\n" },
	/* a network with too many bits */
	{ HEAD "allow-query: [10.0.0.0/33]\n",
	    "f:5:15: error: 'allow-query': expected a list of networks such as [192.0.2.0/24], "
	    "found '10.0.0.0/33'\n"
	    "    5 | allow-query: [10.0.0.0/33]\n"
	    "      |               ^^^^^^^^^^^\n" },
	/* an option of another cluster */
	{ HEAD "dns: [1]\n",
	    "f:5:1: error: unknown option 'dns'; did you mean 'listen.dns'?\n"
	    "    5 | dns: [1]\n"
	    "      | ^^^\n" },
	/* no similar option */
	{ HEAD "completely-else: 1\n",
	    "f:5:1: error: unknown option 'completely-else'\n"
	    "    5 | completely-else: 1\n"
	    "      | ^^^^^^^^^^^^^^^\n" },
	/* a key with a dot is not a path */
	{ HEAD "tcp.idle-timeout: 10s\n",
	    "f:5:1: error: unknown option 'tcp.idle-timeout'\n"
	    "    5 | tcp.idle-timeout: 10s\n"
	    "      | ^^^^^^^^^^^^^^^^\n" },
	/* repeated options and clusters */
	{ HEAD "threads: 1\nthreads: 2\n",
	    "f:6:1: error: 'threads' appears twice, first in line 5\n"
	    "    6 | threads: 2\n"
	    "      | ^^^^^^^\n" },
	{ HEAD "listen:\n  peer: 127.0.0.1@1\n",
	    "f:5:1: error: 'listen' appears twice, first in line 3\n"
	    "    5 | listen:\n"
	    "      | ^^^^^^\n" },
	/* wrong forms */
	{ HEAD "threads: [1]\n",
	    "f:5:10: error: 'threads': expected a number, found a list\n"
	    "    5 | threads: [1]\n"
	    "      |          ^\n" },
	{ HEAD "threads: {a: 1}\n",
	    "f:5:10: error: 'threads': expected a number, found a section of options\n"
	    "    5 | threads: {a: 1}\n"
	    "      |          ^\n" },
	{ HEAD "tcp: 5\n",
	    "f:5:6: error: 'tcp': expected a section of options, found '5'\n"
	    "    5 | tcp: 5\n"
	    "      |      ^\n" },
	{ HEAD "secondaries: 127.0.0.1@5401\n",
	    "f:5:14: error: 'secondaries': expected a list of addresses such as "
	    "[127.0.0.1:5401], found '127.0.0.1@5401'\n"
	    "    5 | secondaries: 127.0.0.1@5401\n"
	    "      |              ^^^^^^^^^^^^^^\n" },
	{ HEAD "store-cache-size:\n",
	    "f:5:1: error: 'store-cache-size': expected a size such as 48M or 2G, found nothing\n"
	    "    5 | store-cache-size:\n"
	    "      | ^^^^^^^^^^^^^^^^\n" },
	{ "- a\n",
	    "f:1:1: error: expected options such as 'registrar: r1'\n"
	    "    1 | - a\n"
	    "      | ^\n"
	    "f: error: 'registrar' is missing: unique name of this registrar: letters, digits, '-' "
	    "and '_'\n"
	    "f: error: 'state' is missing: directory with the state of the registrar\n"
	    "f: error: 'listen.dns' is missing: where to answer DNS over UDP and TCP\n" },
	/* values outside of their limits */
	{ HEAD "threads: 0\nstore-cache-size: 48MB\nzone-max-size: 10M\n",
	    "f:5:10: error: 'threads': expected 1 to 256, found '0'\n"
	    "    5 | threads: 0\n"
	    "      |          ^\n"
	    "f:6:19: error: 'store-cache-size': expected a size such as 48M or 2G, found '48MB'\n"
	    "    6 | store-cache-size: 48MB\n"
	    "      |                   ^^^^\n"
	    "f:7:16: error: 'zone-max-size': expected 16M to 16G, found '10M'\n"
	    "    7 | zone-max-size: 10M\n"
	    "      |                ^^^\n" },
	{ HEAD "secondaries: [127.0.0.1@1 key other]\n",
	    "f:5:15: error: 'secondaries': expected the name of a key after the address, found "
	    "'key other'\n"
	    "    5 | secondaries: [127.0.0.1@1 key other]\n"
	    "      |               ^^^^^^^^^^^^^^^^^^^^^\n" },
	{ HEAD "secondaries: [127.0.0.1@1, 127.0.0.1@1]\n",
	    "f:5:28: error: 'secondaries': '127.0.0.1@1' appears twice\n"
	    "    5 | secondaries: [127.0.0.1@1, 127.0.0.1@1]\n"
	    "      |                            ^^^^^^^^^^^\n" },
	{ HEAD "secondaries: ['127.0.0.1@1 a..b']\n",
	    "f:5:15: error: 'secondaries': expected the name of a key after the address, found "
	    "'a..b'\n"
	    "    5 | secondaries: ['127.0.0.1@1 a..b']\n"
	    "      |               ^^^^^^^^^^^^^^^^^^\n" },
	{ "registrar: r1\nstate: /s\nlisten: {dns: []}\n",
	    "f:3:1: error: 'listen.dns': expected at least one address\n"
	    "    3 | listen: {dns: []}\n"
	    "      | ^\n" },
	/* YAML features that are refused */
	{ HEAD "journal-size: !x 1G\n",
	    "f:5:15: error: tags ('!x') are not supported\n"
	    "    5 | journal-size: !x 1G\n"
	    "      |               ^^^^^\n" },
	{ HEAD "---\nthreads: 1\n",
	    "f:6:1: error: a second document is not allowed\n"
	    "    6 | threads: 1\n"
	    "      | ^\n" },
	{ HEAD "? [a]\n: b\n",
	    "f:5:3: error: expected the name of an option\n"
	    "    5 | ? [a]\n"
	    "      |   ^\n" },
	{ HEAD "threads: &a [*a]\n",
	    "f:5:10: error: 'threads': expected a number, found a list\n"
	    "    5 | threads: &a [*a]\n"
	    "      |          ^\n" },
	/* wrong syntax, bytes that are not text */
	{ "registrar: r1\nlisten: [1, 2\nstate: 3\n",
	    "f:3:6: error: while parsing a flow sequence: did not find expected ',' or ']'\n"
	    "    3 | state: 3\n"
	    "      |      ^\n" },
	{ "listen:\n  dns: [127.0.0.1@53, ::1@53]\n",
	    "f:2:23: error: while parsing a flow node: did not find expected node content; write "
	    "an IPv6 address in quotes, as \"[::1]:53\"\n"
	    "    2 |   dns: [127.0.0.1@53, ::1@53]\n"
	    "      |                       ^\n" },
	{ "listen:\n\tdns: [127.0.0.1@53]\n",
	    "f:2:1: error: a tab is used for indentation: use spaces\n"
	    "    2 | \tdns: [127.0.0.1@53]\n"
	    "      | ^\n" },
	{ "state: \xc3(\n",
	    "f:1:8: error: byte 0xc3 is not UTF-8\n"
	    "    1 | state: ?(\n"
	    "      |        ^\n" },
	{ "state: [[[[[[[[[[[[[[[[[[[[\n",
	    "f:1:23: error: nested more than 16 levels deep: check the brackets and the "
	    "indentation\n"
	    "    1 | state: [[[[[[[[[[[[[[[[[[[[\n"
	    "      |                       ^\n" },
	/* the caret counts characters, not bytes */
	{ HEAD "chaos: {id-server: \xc3\xb6\xc3\xb6, idserver: x}\n",
	    "f:5:24: error: unknown option 'idserver'; did you mean 'id-server'?\n"
	    "    5 | chaos: {id-server: \xc3\xb6\xc3\xb6, idserver: x}\n"
	    "      |                        ^^^^^^^^\n" },
};

/* Rule: all errors of a file are reported, with their location and a remedy. */
TEST(conf_load__bad_files__exact_words)
{
	for (size_t i = 0; i < sizeof bad_files / sizeof bad_files[0]; i++)
		expect_said(bad_files[i].text, strlen(bad_files[i].text), bad_files[i].said);
}

/* Rule: a file with more values than any configuration gets one error, at the first of those. */
TEST(conf_load__too_many_values__one_error)
{
	static char text[sizeof "- a\n" * 6000];
	char *end = text;

	for (unsigned i = 0; i < 6000; i++)
		end = stpcpy(end, "- a\n");
	expect_said(text, strlen(text),
	    "f:5000:3: error: more than 5000 values: is this a configuration of e164d?\n"
	    " 5000 | - a\n"
	    "      |   ^\n");
}

#define LISTEN "state: /s\nlisten:\n  dns: [127.0.0.1@5300]\n"
#define ZONE "  zone: e164.example\n"
#define KEY "  key: /k\n"
#define ADDRESSES "  addresses: [192.0.2.1@53, 192.0.2.2@53]\n"
#define PRIMARY "primary:\n" ZONE KEY ADDRESSES

/* Rule: the section `primary` makes a secondary, which needs no name. */
TEST(conf_load__primary__secondary)
{
	expect_good(LISTEN PRIMARY);
	assert_true(conf_is_secondary(&loaded));
	assert_string_equal(loaded.primary_zone, "e164.example");
	assert_string_equal(loaded.primary_key, "/k");
	assert_int_equal(loaded.n_primaries, 2);
	expect_good(HEAD PRIMARY);
	assert_true(conf_is_secondary(&loaded));
	expect_good(HEAD);
	assert_false(conf_is_secondary(&loaded));
}

/* Rule: a secondary needs all of that section, and refuses what only a registrar can do. */
TEST(conf_load__bad_secondary__refused)
{
	static const char *const cases[][2] = {
		{ LISTEN, "'registrar' is missing" },
		{ LISTEN "primary:\n" KEY ADDRESSES, "'primary.zone' is missing" },
		{ LISTEN "primary:\n" ZONE ADDRESSES, "'primary.key' is missing" },
		{ LISTEN "primary:\n" ZONE KEY, "'primary.addresses' is missing" },
		{ HEAD "primary:\n" ADDRESSES, "'primary.zone' is missing" },
		{ LISTEN "  peer: 127.0.0.1@7300\n" PRIMARY, "'listen.peer' needs a registrar" },
		{ LISTEN "advertise: 192.0.2.9@7300\n" PRIMARY, "'advertise' needs a registrar" },
		{ LISTEN "secondaries: [192.0.2.9@53]\n" PRIMARY,
		    "'secondaries' needs a registrar" },
	};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		char *said = NULL;
		assert_int_equal(
		    load_bytes(cases[i][0], strlen(cases[i][0]), &said), ERR_MALFORMED);
		if (strstr(said, cases[i][1]) == NULL)
			fail_msg("'%s' lacks '%s'", said, cases[i][1]);
		assert_true(i == 0 || strstr(said, "'registrar' is missing") == NULL);
		free(said);
	}
}

#define PIN "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwd+/8="
#define FOLLOW(list) LISTEN "primary:\n" ZONE KEY "  addresses: [" list "]\n"
#define BY_PIN " tls-port=853 tls-pin=" PIN
#define BY_NAME " tls-name=r2.example. tls-port=8853"
#define CACERT "  cacert: /ca.crt\n"

/* Rule: each primary has its own TLS port, and its own pin or name. */
TEST(conf_load__primaries_with_tls__each_its_own)
{
	expect_good(FOLLOW("192.0.2.1:53" BY_PIN ", '[2001:db8::2]:53" BY_NAME "'") CACERT);
	assert_int_equal(loaded.primary_tls[0].port, 853);
	assert_string_equal(loaded.primary_tls[0].pin, PIN);
	assert_string_equal(loaded.primary_tls[0].name, "");
	assert_int_equal(loaded.primary_tls[1].port, 8853);
	assert_string_equal(loaded.primary_tls[1].pin, "");
	assert_string_equal(loaded.primary_tls[1].name, "r2.example");
}

/* Rule: settings for TLS that are incomplete or ambiguous are refused, with an example. */
TEST(conf_load__half_given_tls__refused)
{
	static const char *const cases[][2] = {
		{ FOLLOW("192.0.2.1:53" BY_PIN ", 192.0.2.2:53" BY_PIN ", 192.0.2.3:53"),
		    "'192.0.2.3:53' differs from the first address" },
		{ FOLLOW("192.0.2.1:53, 192.0.2.2:53" BY_PIN), "all registrars use TLS, or none" },
		{ FOLLOW("192.0.2.1:53 tls-port=853"), "lacks tls-pin or tls-name" },
		{ FOLLOW("192.0.2.1:53 tls-port=853") CACERT, "lacks tls-pin or tls-name" },
		{ FOLLOW("192.0.2.1:853 tls-pin=" PIN), "lacks tls-port" },
		{ FOLLOW("192.0.2.1:53," BY_PIN), "without a comma" },
		{ FOLLOW("192.0.2.1:53 " PIN), "is unknown" },
		{ FOLLOW("192.0.2.1:53" BY_PIN " tls-port=854"), "a second tls-port" },
		{ FOLLOW("192.0.2.1:53" BY_PIN " tls-name=r1") CACERT, "a second tls-pin or" },
		{ FOLLOW("192.0.2.1:53 tls-port=65536 tls-pin=" PIN), "needs a port" },
		{ FOLLOW("192.0.2.1:53 tls-port=853 tls-pin="), "44 characters" },
		{ FOLLOW("192.0.2.1:53 tls-port=853 tls-pin=A" PIN), "44 characters" },
		{ FOLLOW("192.0.2.1:53 tls-port=853 tls-name=") CACERT, "needs a host name" },
		{ FOLLOW("192.0.2.1:53 tls-port=853 tls-name=.example") CACERT,
		    "needs a host name" },
		{ FOLLOW("192.0.2.1:53" BY_NAME), "'primary.cacert' is missing" },
		{ FOLLOW("192.0.2.1:53") CACERT, "'primary.cacert' is unused" },
		{ FOLLOW("192.0.2.1:53" BY_PIN) CACERT, "'primary.cacert' is unused" },
	};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		char *said = NULL;
		assert_int_equal(
		    load_bytes(cases[i][0], strlen(cases[i][0]), &said), ERR_MALFORMED);
		if (strstr(said, cases[i][1]) == NULL)
			fail_msg("'%s' lacks '%s'", said, cases[i][1]);
		assert_true(strstr(said, "'192.0.2.1:53 tls-port=853 ") != NULL ||
		    strstr(said, "such as /etc/ssl") != NULL);
		free(said);
	}
}

/* Rule: control characters are refused. */
TEST(conf_load__control_characters__malformed)
{
	static const char nul[] = "state: a\0b\n";

	expect_said(nul, sizeof nul - 1,
	    "f:1:9: error: control character 0x00 is not allowed\n"
	    "    1 | state: a?b\n"
	    "      |         ^\n");
}

/* Rule: the path of a Unix socket has at most 107 bytes. */
TEST(conf_load__long_socket_path__refused)
{
	char text[512];
	char path[120];
	char *said = NULL;

	memset(path, 'a', sizeof path);
	snprintf(text, sizeof text, HEAD "  control: %.107s\n", path);
	expect_good(text);
	snprintf(text, sizeof text, HEAD "  control: %.108s\n", path);
	assert_int_equal(load_bytes(text, strlen(text), &said), ERR_MALFORMED);
	assert_non_null(strstr(said, "108 bytes long, at most 107"));
	free(said);
}

/* Rule: a file that is too large is refused. Of many errors, some are only
 * counted. */
TEST(conf_load__huge_and_full_of_faults__bounded)
{
	static char text[300 * 1024];
	char *said = NULL;

	memset(text, '#', sizeof text);
	assert_int_equal(load_bytes(text, sizeof text, &said), ERR_MALFORMED);
	assert_string_equal(said, "f: error: larger than 262144 bytes\n");
	free(said);
	size_t len = 0;
	for (int i = 0; i < 1000; i++)
		len += (size_t)snprintf(text + len, sizeof text - len, "zz%d: 1\n", i);
	said = NULL;
	assert_int_equal(load_bytes(text, len, &said), ERR_MALFORMED);
	assert_non_null(strstr(said, "f:50:1: error: unknown"));
	assert_null(strstr(said, "f:51:1"));
	assert_non_null(strstr(said, "f: 953 more errors\n"));
	free(said);
}

/* Rule: a missing file has another status than an invalid one. */
TEST(conf_load__no_file__not_found)
{
	char *said = NULL;
	size_t len = 0;
	FILE *errors = open_memstream(&said, &len);

	assert_int_equal(conf_load(&loaded, &(struct conf_source){ .path = "nowhere/f" }, errors),
	    ERR_NOT_FOUND);
	fclose(errors);
	assert_string_equal(
	    said, "nowhere/f: error: cannot be opened: No such file or directory\n");
	free(said);
}

TEST_MAIN(temp_dir_enter, temp_dir_leave)
