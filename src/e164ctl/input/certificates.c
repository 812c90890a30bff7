/*
 * Finds a certificate in PEM text (RFC 7468). Only the registrar decodes it.
 */
#include "e164ctl/input/certificates.h"

#include "base/sys/file.h"
#include "crypto/crypto.h"
#include "e164ctl/client/rest.h"
#include "e164ctl/output/layout.h"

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
	if (end == NULL || !text_begins_with(end, END))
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
print_scope(const json_t *scope)
{
	for (size_t i = 0; i < json_array_size(scope); i++) {
		const json_t *item = json_array_get(scope, i);
		const char *ocn = rest_text(item, "carrier");
		const uint64_t count = rest_number(item, "count");
		struct layout line = layout_label("Scope");

		if (ocn[0] != '\0')
			layout_put(&line, STYLE_PLAIN, "carrier %s", ocn);
		layout_put(&line, STYLE_PLAIN, "%s", rest_text(item, "number"));
		if (count > 1)
			layout_put(&line, STYLE_PLAIN, "and the next %" PRIu64, count - 1);
		layout_end(&line);
	}
}

void
certificates_print(const json_t *owner, bool has_fingerprints)
{
	const json_t *list = json_object_get(owner, "certificates");

	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *certificate = json_array_get(list, i);

		layout_heading("Certificate");
		layout_field("Subject", rest_text(certificate, "subject"));
		print_scope(json_object_get(certificate, "scope"));
		layout_field("Valid from", rest_text(certificate, "not_before"));
		layout_field("Expires", rest_text(certificate, "expires"));
		if (has_fingerprints)
			layout_field("SHA-256", rest_text(certificate, "fingerprint"));
	}
}
