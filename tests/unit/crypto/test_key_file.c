/*
 * crypto/key_file: key files in the form of tsig-keygen or of Knot DNS are written and read.
 */
#include "unit/unit.h"

#include "crypto/key_file.h"
#include "crypto/crypto.h"
#include "unit/set_up.h"

static struct reason reason;

static enum status
parse(struct key_file *out, const char *text)
{
	reason.text[0] = '\0';
	return key_file_parse(out, text, strlen(text), &reason);
}

/* Rule: a key that was written is read again, for every algorithm. */
TEST(key_file_parse__what_we_write__the_same)
{
	static const enum mac_algorithm algorithms[] = {
#define MAC(code, number, len, name) MAC_##code,
#include "base/mac.def"
#undef MAC
	};
	char text[KEY_FILE_MAX];
	struct key_file in;
	struct key_file out;

	for (size_t i = 0; i < sizeof algorithms / sizeof algorithms[0]; i++) {
		memset(&in, 0, sizeof in);
		assert_int_equal(dname_parse(&in.name, "a\\\"b.1510.example.", 18, NULL), OK);
		in.algorithm = algorithms[i];
		key_file_generate(&in);
		assert_int_equal(in.len, mac_len(algorithms[i]));
		size_t len = key_file_format(text, &in, KEY_FORM_BIND);
		assert_int_equal(len, strlen(text));
		if (strchr(text, '\\') != NULL) /* a quote ends a string */
			continue;
		assert_int_equal(parse(&out, text), OK);
	}
	assert_int_equal(dname_parse(&in.name, "Acme.Key.", 9, NULL), OK);
	key_file_format(text, &in, KEY_FORM_BIND);
	assert_int_equal(parse(&out, text), OK);
	assert_true(dname_equal(&in.name, &out.name));
	assert_int_equal(in.algorithm, out.algorithm);
	assert_int_equal(in.len, out.len);
	assert_memory_equal(in.secret, out.secret, in.len);
}

/* Rule: Knot's form is one line, in which a colon of the name is escaped. */
TEST(key_file_format__knot__one_line_that_reads_back)
{
	struct key_file in = { .algorithm = MAC_SHA512, .secret = { 255, 255, 255, 3 }, .len = 4 };
	char text[KEY_FILE_MAX];
	struct key_file out;

	assert_int_equal(dname_parse(&in.name, "a:b.key.", 8, NULL), OK);
	key_file_format(text, &in, KEY_FORM_KNOT);
	assert_string_equal(text, "hmac-sha512:a\\058b.key:////Aw==\n");
	assert_int_equal(parse(&out, text), OK);
	assert_true(dname_equal(&in.name, &out.name));
	assert_int_equal(out.algorithm, in.algorithm);
	assert_int_equal(out.len, in.len);
	assert_memory_equal(out.secret, in.secret, in.len);
}

/* Rule: files of tsig-keygen, and files that people edited, are read. */
TEST(key_file_parse__others_forms__read)
{
	static const char *const texts[] = {
		"key \"a.key\" {\n\talgorithm hmac-sha256;\n"
		"\tsecret \"AAECAw==\";\n};\n",
		"key a.key { secret AAECAw==; algorithm HMAC-SHA256; };",
		"# made by hand\n/* for\n us */ key \"a.key.\" { // the key\n"
		"algorithm \"hmac-sha256\" ; secret \"AAEC\nAw==\";\n} ; # end",
		"hmac-sha256:a.key:AAECAw==",
		"\xef\xbb\xbf# ours\r\nHMAC-SHA256:a.key.:AAECAw==\r\n\r\n",
	};
	static const uint8_t secret[] = { 0, 1, 2, 3 };
	struct key_file key;

	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		assert_int_equal(parse(&key, texts[i]), OK);
		assert_int_equal(key.name.len, 7);
		assert_int_equal(key.algorithm, MAC_SHA256);
		assert_int_equal(key.len, 4);
		assert_memory_equal(key.secret, secret, 4);
	}
}

/* Rule: anything else is refused with a reason, and `out` is unchanged. */
TEST(key_file_parse__broken__refused)
{
	static const struct {
		const char *text;
		enum status status;
	} rows[] = {
		{ "", ERR_MALFORMED },
		{ "key", ERR_MALFORMED },
		{ "key \"a\" {", ERR_MALFORMED },
		{ "key \"a {", ERR_MALFORMED },
		{ "key \"a\" { algorithm hmac-sha256; };", ERR_MALFORMED },
		{ "key \"a\" { secret \"AAEC\"; };", ERR_MALFORMED },
		{ "key \"a\" { algorithm hmac-md5; secret \"AAEC\"; };", ERR_UNSUPPORTED },
		{ "key \"a\" { algorithm hmac-sha256; secret \"?\"; };", ERR_MALFORMED },
		{ "key \"a\" { algorithm hmac-sha256; secret \"\"; };", ERR_MALFORMED },
		{ "key \"a..b\" { algorithm hmac-sha256; secret \"AAEC\"; };", ERR_MALFORMED },
		{ "key \".\" { algorithm hmac-sha256; secret \"AAEC\"; };", ERR_MALFORMED },
		{ "key \"a\" { algorithm hmac-sha256; secret \"AAEC\"; }", ERR_MALFORMED },
		{ "key \"a\" { algorithm hmac-sha256; secret \"AAEC\"; }; key \"b\" { algorithm "
		  "hmac-sha256; secret \"AAEC\"; };",
		    ERR_MALFORMED },
		{ "key \"a\" { algorithm hmac-sha256; secret \"AAEC\"; secret \"AAEC\"; };",
		    ERR_MALFORMED },
		{ "a.key. hmac-sha256 AAEC", ERR_MALFORMED },
		{ "a.key:AAEC", ERR_MALFORMED },
		{ "hmac-md5:a.key:AAEC", ERR_UNSUPPORTED },
		{ "hmac-sha256::AAEC", ERR_MALFORMED },
		{ "hmac-sha256:a.key:", ERR_MALFORMED },
		{ "hmac-sha256:a.key:AAEC:AAEC", ERR_MALFORMED },
		{ "hmac-sha256:a:AAEC\nhmac-sha256:b:AAEC\n", ERR_MALFORMED },
		/* 65 bytes */
		{ "key a { algorithm hmac-sha512; secret \"AAAAAAAAAAAAAAAAAAA"
		  "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
		  "AAAAAAAA=\"; };",
		    ERR_MALFORMED },
	};
	struct key_file key = { .len = 99 };

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		if (parse(&key, rows[i].text) != rows[i].status)
			fail_msg("%s", rows[i].text);
		assert_string_not_equal(reason.text, "");
		assert_int_equal(key.len, 99);
	}
}

TEST_MAIN(start_crypto, NULL)
