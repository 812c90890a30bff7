/*
 * Writes and reads key files. A file with more than one key is refused, so that
 * nobody signs with the wrong one.
 */
#include "crypto/key_file.h"

#include "base/check.h"
#include "base/sys/file.h"
#include "crypto/crypto.h"

#include <errno.h>
#include <sodium.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

enum {
	SECRET_MIN = 16, /* minimum bytes of a secret that an operator supplies */
};

void
key_file_generate(struct key_file *key)
{
	key->len = mac_len(key->algorithm);
	ensure(key->len > 0 && key->len <= KEY_SECRET_MAX);
	sec_random(key->secret, key->len);
}

char *
key_secret_format(char out[KEY_BASE64_TEXT], const struct key_file *key)
{
	return sodium_bin2base64(
	    out, KEY_BASE64_TEXT, key->secret, key->len, sodium_base64_VARIANT_ORIGINAL);
}

size_t
key_file_format(char out[KEY_FILE_MAX], const struct key_file *key, enum key_form form)
{
	const char *algorithm = mac_name(key->algorithm);
	char base64[KEY_BASE64_TEXT];
	char name[NAME_TEXT_MAX];
	int n;

	require(key->len <= KEY_SECRET_MAX);
	const size_t name_len = strlen(dname_format(name, sizeof name, &key->name));
	if (name_len > 1)
		name[name_len - 1] = '\0';
	key_secret_format(base64, key);
	if (form == KEY_FORM_KNOT)
		n = snprintf(out, KEY_FILE_MAX, "%s:%s:%s\n", algorithm, name, base64);
	else
		n = snprintf(out, KEY_FILE_MAX,
		    "key \"%s\" {\n\talgorithm %s;\n\tsecret \"%s\";\n};\n", name, algorithm,
		    base64);
	sec_wipe(base64, sizeof base64);
	ensure(n > 0 && n < KEY_FILE_MAX);
	return (size_t)n;
}

/* --- reading */

/* A word, a quoted string, or one of { } ; */
struct token {
	const char *text; /* without quotes; NULL at the end, or after an unclosed quote */
	size_t len;
};

struct scanner {
	const char *pos;
	const char *end;
};

/* Return the end of the comment that begins at p, or p itself if none begins there. */
static const char *
skip_comment(const char *p, const char *end)
{
	const char *close = NULL;

	if (*p == '#' || (end - p >= 2 && memcmp(p, "//", 2) == 0)) {
		close = memchr(p, '\n', (size_t)(end - p));
		return close != NULL ? close : end;
	}
	if (end - p < 2 || memcmp(p, "/*", 2) != 0)
		return p;
	for (close = p + 2; end - close >= 2; close++) {
		if (memcmp(close, "*/", 2) == 0)
			return close + 2;
	}
	return end;
}

static void
skip_space(struct scanner *s)
{
	while (s->pos < s->end) {
		const char *next = s->pos;
		if (strchr(" \t\r\n", *next) != NULL && *next != '\0')
			next++;
		else
			next = skip_comment(next, s->end);
		if (next == s->pos)
			return;
		s->pos = next;
	}
}

static struct token
next_token(struct scanner *s)
{
	static const char stop[] = " \t\r\n{};\"";
	struct token none = { NULL, 0 };

	skip_space(s);
	if (s->pos == s->end)
		return none;
	const char *start = s->pos;
	if (*start == '"') {
		const char *close = memchr(start + 1, '"', (size_t)(s->end - start - 1));
		if (close == NULL)
			return none;
		s->pos = close + 1;
		return (struct token){ start + 1, (size_t)(close - start - 1) };
	}
	s->pos++;
	if (*start != '{' && *start != '}' && *start != ';') {
		while (s->pos < s->end && *s->pos != '\0' && strchr(stop, *s->pos) == NULL)
			s->pos++;
	}
	return (struct token){ start, (size_t)(s->pos - start) };
}

static bool
token_is(struct token token, const char *text)
{
	return token.text != NULL && token.len == strlen(text) &&
	    memcmp(token.text, text, token.len) == 0;
}

static bool
expect(struct scanner *s, const char *text)
{
	return token_is(next_token(s), text);
}

static enum status
parse_name(struct key_file *key, struct token token, struct reason *reason)
{
	if (token.text != NULL && dname_parse(&key->name, token.text, token.len, NULL) == OK &&
	    key->name.len >= 2)
		return OK;
	reason_set(reason, "the name of the key must be a domain name");
	return ERR_MALFORMED;
}

static enum status
parse_algorithm(struct key_file *key, struct token token, struct reason *reason)
{
	if (token.text != NULL && mac_find(&key->algorithm, token.text, token.len))
		return OK;
	reason_set(reason,
	    "algorithm '%.*s': expected hmac-sha256 or another of hmac-sha1, -sha224, -sha384, "
	    "-sha512",
	    (int)(token.len < 40 ? token.len : 40), token.text != NULL ? token.text : "");
	return ERR_UNSUPPORTED;
}

static enum status
parse_secret(struct key_file *key, struct token token, struct reason *reason)
{
	if (token.text != NULL && token.len > 0 &&
	    sodium_base642bin(key->secret, sizeof key->secret, token.text, token.len, " \t\r\n",
		&key->len, NULL, sodium_base64_VARIANT_ORIGINAL) == 0 &&
	    key->len > 0)
		return OK;
	reason_set(reason, "the secret must be base64 of 1 to %d bytes", KEY_SECRET_MAX);
	return ERR_MALFORMED;
}

/* Read the text between the braces. */
static enum status
parse_body(struct key_file *key, struct scanner *s, struct reason *reason)
{
	bool has_algorithm = false;
	bool has_secret = false;
	struct token word;

	while (!token_is(word = next_token(s), "}")) {
		enum status status = ERR_MALFORMED;
		struct token value = next_token(s);
		if (token_is(word, "algorithm") && !has_algorithm) {
			status = parse_algorithm(key, value, reason);
			has_algorithm = true;
		} else if (token_is(word, "secret") && !has_secret) {
			status = parse_secret(key, value, reason);
			has_secret = true;
		}
		if (status != OK)
			return status;
		if (!expect(s, ";"))
			return ERR_MALFORMED;
	}
	return has_algorithm && has_secret ? OK : ERR_MALFORMED;
}

/* Read a key statement, after its first word. */
static enum status
parse_statement(struct key_file *key, struct scanner *s, struct reason *reason)
{
	enum status status = parse_name(key, next_token(s), reason);

	if (status != OK)
		return status;
	if (!expect(s, "{"))
		return ERR_MALFORMED;
	status = parse_body(key, s, reason);
	return status != OK || expect(s, ";") ? status : ERR_MALFORMED;
}

/* Remove the text up to the first colon from a token, and that colon.
 * @return false if there is none. */
static bool
take_field(struct token *out, struct token *rest)
{
	const char *colon = rest->len > 0 ? memchr(rest->text, ':', rest->len) : NULL;

	if (colon == NULL)
		return false;
	*out = (struct token){ rest->text, (size_t)(colon - rest->text) };
	*rest = (struct token){ colon + 1, rest->len - out->len - 1 };
	return true;
}

/* Read ALGORITHM:NAME:SECRET. */
static enum status
parse_line(struct key_file *key, struct token rest, struct reason *reason)
{
	struct token algorithm;
	struct token name;

	if (!take_field(&algorithm, &rest) || !take_field(&name, &rest))
		return ERR_MALFORMED;
	enum status status = parse_algorithm(key, algorithm, reason);
	if (status == OK)
		status = parse_name(key, name, reason);
	return status == OK ? parse_secret(key, rest, reason) : status;
}

/* Parse the whole file. @param reason already holds a generic message. */
static enum status
parse_file(struct key_file *key, struct scanner *s, struct reason *reason)
{
	const struct token first = next_token(s);
	const enum status status = token_is(first, "key") ? parse_statement(key, s, reason) :
							    parse_line(key, first, reason);

	skip_space(s);
	return status != OK || s->pos == s->end ? status : ERR_MALFORMED;
}

enum status
key_file_parse(struct key_file *out, const char *text, size_t len, struct reason *reason)
{
	struct scanner s = { text, text + len };
	struct key_file key = { .len = 0 };

	if (len >= 3 && memcmp(text, "\xef\xbb\xbf", 3) == 0) /* a byte order mark */
		s.pos += 3;
	reason_set(reason,
	    "expected one key, as tsig-keygen writes it, or as the line ALGORITHM:NAME:SECRET");
	enum status status = parse_file(&key, &s, reason);
	if (status == OK)
		*out = key;
	sec_wipe(&key, sizeof key);
	return status;
}

enum status
key_secret_parse(struct key_file *out, const char *text, size_t len)
{
	const char *colon = len > 0 ? memchr(text, ':', len) : NULL;

	if (colon == NULL)
		return ERR_MALFORMED;
	size_t name_len = (size_t)(colon - text);
	if (!mac_find(&out->algorithm, text, name_len))
		return ERR_UNSUPPORTED;
	const char *secret = colon + 1;
	size_t secret_len = len - name_len - 1;
	if (sodium_base642bin(out->secret, sizeof out->secret, secret, secret_len, NULL, &out->len,
		NULL, sodium_base64_VARIANT_ORIGINAL) != 0 ||
	    out->len < SECRET_MIN)
		return ERR_MALFORMED;
	return OK;
}

/* --- files that only their owner may read */

enum status
private_file_check(const char *path, struct reason *reason)
{
	struct stat info;

	if (stat(path, &info) == 0 && (info.st_mode & 077) != 0) {
		reason_set(reason,
		    "other users can read %s (mode %03o): run 'chmod 600' on it, and replace the "
		    "keys, because somebody may know them",
		    path, (unsigned)info.st_mode & 0777u);
		return ERR_CORRUPT;
	}
	return OK;
}

enum status
file_load_or_advise(
    const char *path, char *out, size_t cap, size_t *len, const char *advice, struct reason *reason)
{
	struct reason why = { "" };

	enum status status = file_load(path, out, cap, len, &why);
	if (status == ERR_NOT_FOUND || status == ERR_TOO_LONG || (status != OK && errno == EIO))
		reason_set(reason, "%.300s; %s", why.text, advice);
	else if (status != OK)
		reason_set(reason, "%s", why.text);
	return status;
}

enum status
private_file_load(
    char *out, size_t cap, const char *path, const char *advice, struct reason *reason)
{
	size_t len = 0;

	enum status status = private_file_check(path, reason);
	if (status == OK)
		status = file_load_or_advise(path, out, cap - 1, &len, advice, reason);
	if (status != OK)
		return status;
	out[len] = '\0';
	return OK;
}

const char *
key_basic_parse(char *name, size_t cap, const char *base64)
{
	size_t len;

	if (sodium_base642bin((uint8_t *)name, cap - 1, base64, strlen(base64), " \t", &len, NULL,
		sodium_base64_VARIANT_ORIGINAL) != 0)
		return NULL;
	name[len] = '\0';
	char *colon = strchr(name, ':');
	if (colon == NULL || strlen(name) != len)
		return NULL;
	*colon = '\0';
	return colon + 1;
}
