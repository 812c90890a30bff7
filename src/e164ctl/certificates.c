/*
 * Finds a certificate in PEM text (RFC 7468). Only the registrar decodes it.
 */
#include "e164ctl/certificates.h"

#include "base/sys/file.h"
#include "crypto/crypto.h"
#include "e164ctl/rest.h"
#include "e164ctl/terminal.h"

#include <inttypes.h>
#include <string.h>

enum { PEM_FILE_MAX = 65536 }; /* bytes */

static const char BEGIN[] = "-----BEGIN CERTIFICATE-----";
static const char END[] = "-----END CERTIFICATE-----";

static json_t *
find_first(const char *text, const char *path, struct reason *reason)
{
	const char *begin = strstr(text, BEGIN);

	reason_set(reason, "%s has no certificate in PEM format", path);
	if (begin == NULL)
		return NULL;
	const char *end = strchr(begin + strlen(BEGIN), '-');
	if (end == NULL || strncmp(end, END, strlen(END)) != 0)
		return NULL;
	if (strstr(end, BEGIN) != NULL)
		fprintf(stderr, "e164ctl: %s: only its first certificate is used\n", path);
	return json_sprintf("%.*s%s\n", (int)(end - begin), begin, END);
}

json_t *
certificates_load_first(const char *path, struct reason *reason)
{
	char text[PEM_FILE_MAX + 1];
	json_t *pem = NULL;
	size_t len;

	if (file_load(path, text, PEM_FILE_MAX, &len, reason) == OK) {
		text[len] = '\0';
		pem = find_first(text, path, reason);
	}
	sec_wipe(text, sizeof text);
	return pem;
}

static void
begin_line(const struct terminal *out, const char *label, const char *text)
{
	fprintf(out->out, "\n  %-11s", label);
	terminal_plain(out, text);
}

static void
print_scope(const struct terminal *out, const json_t *scope)
{
	for (size_t i = 0; i < json_array_size(scope); i++) {
		const json_t *item = json_array_get(scope, i);
		const char *ocn = rest_text(item, "carrier");
		const uint64_t count = rest_number(item, "count");

		begin_line(out, "scope", ocn[0] != '\0' ? "carrier " : rest_text(item, "number"));
		terminal_plain(out, ocn);
		if (count > 1)
			fprintf(out->out, " and the next %" PRIu64, count - 1);
	}
}

void
certificates_print(const json_t *owner)
{
	const struct terminal out = terminal_of(stdout);
	const json_t *list = json_object_get(owner, "certificates");

	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *one = json_array_get(list, i);

		putchar('\n');
		terminal_put(&out, STYLE_TITLE, "certificate");
		begin_line(&out, "subject", rest_text(one, "subject"));
		print_scope(&out, json_object_get(one, "scope"));
		begin_line(&out, "valid from", rest_text(one, "not_before"));
		begin_line(&out, "expires", rest_text(one, "expires"));
		begin_line(&out, "SHA-256", rest_text(one, "fingerprint"));
		putchar('\n');
	}
}
