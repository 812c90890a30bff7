/*
 * Formats values of the API for people. A carrier's name is only a convenience, so if it cannot be
 * fetched, the carrier's code (OCN) is shown alone.
 */
#include "e164ctl/output/wording.h"

#include "model/attribute.h"

#include <string.h>

const char *
wording_carrier(struct reason *out, const json_t *carrier)
{
	const char *ocn = rest_text(carrier, "ocn");
	const char *name = rest_text(carrier, "name");

	if (name[0] == '\0' || strcmp(name, ocn) == 0)
		reason_set(out, "%s", ocn);
	else
		reason_set(out, "%s (%s)", name, ocn);
	return out->text;
}

const char *
wording_ocn(const struct tool *tool, json_t *cache, const char *ocn)
{
	if (!ocn_is_valid(blob_of_text(ocn)))
		return ocn;
	if (json_object_get(cache, ocn) == NULL) {
		char path[REST_PATH_MAX];
		struct reason text;
		json_t *carrier;

		snprintf(path, sizeof path, "/v1/carriers/%s", ocn);
		const bool is_known = rest_try(tool, &carrier, "GET", NULL, path, NULL) == OK;
		json_object_set_new(
		    cache, ocn, json_string(is_known ? wording_carrier(&text, carrier) : ocn));
		json_decref(carrier);
	}
	return rest_text(cache, ocn);
}

const char *
wording_time(char out[RFC3339_TEXT], const char *time)
{
	snprintf(out, RFC3339_TEXT, "%.16s", time);
	char *separator = strchr(out, 'T');
	if (separator != NULL)
		*separator = ' ';
	return out;
}

const char *
wording_proof(const char *proof)
{
	static const char *const words[][2] = {
		{ "pin", "with the PIN" },
		{ "code", "with a port code" },
		{ "recorded", "as agreed outside the registry" },
		{ "approval", "by approval" },
		{ "timer", "after the consent period" },
		{ "imported", "by an earlier import" },
		{ "authority", "by the authority" },
		{ "undo", "by an undo" },
	};

	for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
		if (strcmp(words[i][0], proof) == 0)
			return words[i][1];
	}
	return proof;
}
