/* Finds the carrier that a cell names (carrier_codes.h). */
#include "csv/carrier_codes.h"

#include "base/fold.h"
#include "base/quick_hash.h"
#include "base/xalloc.h"
#include "csv/cell.h"
#include "dns/name.h"
#include "model/attribute.h"

#include <stdlib.h>
#include <string.h>

enum {
	CARRIER_NAME_MAX = 1024, /* bytes of a cell that is compared with the carriers' names */
	CACHED_CODES = 4096,
};

struct cached_code {
	uint8_t len;
	uint8_t text[OCN_TEXT];
};

struct carrier_codes
carrier_codes_make(void)
{
	struct carrier_codes carriers = { .codes = json_object(),
		.stems = json_object(),
		.names = json_object(),
		.names_by_code = json_object(),
		.cache = xcalloc(CACHED_CODES, sizeof *carriers.cache) };

	carrier_codes_add(&carriers, OCN_OTHER, blob_of_text(""));
	return carriers;
}

void
carrier_codes_fini(struct carrier_codes *carriers)
{
	json_decref(carriers->codes);
	json_decref(carriers->stems);
	json_decref(carriers->names);
	json_decref(carriers->names_by_code);
	free(carriers->cache);
	*carriers = (struct carrier_codes){ .codes = NULL };
}

/* What a spreadsheet makes of a code. It drops zeros only from a number, so 09MOBILE stays. */
static const char *
stem_of(const char *ocn)
{
	return ocn[strspn(ocn, "0123456789")] == '\0' ? ocn + strspn(ocn, "0") : ocn;
}

static struct cached_code *
cache_slot(const struct carrier_codes *carriers, struct blob text)
{
	return &carriers->cache[mix_bytes(0, text) % CACHED_CODES];
}

static void
add_code(struct carrier_codes *carriers, const char *ocn)
{
	const struct blob code = blob_of_text(ocn);

	if (code.len < OCN_TEXT) {
		struct cached_code *slot = cache_slot(carriers, code);
		slot->len = (uint8_t)code.len;
		memcpy(slot->text, code.data, code.len);
	}
	json_object_set_new(carriers->codes, ocn, json_true());
	json_object_set_new(carriers->stems, stem_of(ocn), json_string(ocn));
}

void
carrier_codes_add(struct carrier_codes *carriers, const char *ocn, struct blob name)
{
	char *folded = name.len > 0 ? text_fold(name) : NULL;

	add_code(carriers, ocn);
	json_object_set_new(
	    carriers->names_by_code, ocn, json_string(folded != NULL ? folded : ""));
	if (folded != NULL) {
		const bool is_shared = json_object_get(carriers->names, folded) != NULL;
		json_object_set_new(
		    carriers->names, folded, is_shared ? json_null() : json_string(ocn));
	}
	free(folded);
}

bool
carrier_codes_has(const struct carrier_codes *carriers, struct blob text)
{
	const struct cached_code *slot =
	    carriers->cache != NULL ? cache_slot(carriers, text) : NULL;

	if (slot != NULL && slot->len > 0 &&
	    blob_equal(text, (struct blob){ slot->text, slot->len }))
		return true;
	return json_object_getn(carriers->codes, (const char *)text.data, text.len) != NULL;
}

bool
carrier_codes_knows(const struct carrier_codes *carriers, struct blob ocn)
{
	return json_object_getn(carriers->names_by_code, (const char *)ocn.data, ocn.len) != NULL;
}

void
carrier_codes_name_new(struct carrier_codes *carriers, struct blob ocn, struct blob name)
{
	char *folded = carrier_codes_knows(carriers, ocn) ? NULL : text_fold(name);

	if (folded != NULL)
		json_object_setn_new(
		    carriers->names_by_code, (const char *)ocn.data, ocn.len, json_string(folded));
	free(folded);
}

static bool
is_named(const struct carrier_codes *carriers, struct blob ocn, struct blob text)
{
	if (text.len == ocn.len && dns_equal(text.data, ocn.data, ocn.len))
		return true;
	const char *name = json_string_value(
	    json_object_getn(carriers->names_by_code, (const char *)ocn.data, ocn.len));
	char *folded = name != NULL && name[0] != '\0' ? text_fold(text) : NULL;
	const bool is_same = folded != NULL && strcmp(folded, name) == 0;
	free(folded);
	return is_same;
}

bool
carrier_codes_check_holder(const struct carrier_codes *carriers, struct blob text,
    struct blob holder, struct reason *reason)
{
	struct reason fault = { "the row has no holder" };

	if (holder.len > 0 && is_named(carriers, holder, text))
		return true;
	if (holder.len > 0)
		reason_set(&fault, "this is not the name of the holder, %.*s", (int)holder.len,
		    (const char *)holder.data);
	reason_set(reason,
	    "'%.*s': carrier: %.80s. To say who holds the numbers, use a column 'ocn'; for a "
	    "supplier, use a label such as 'my-carrier'",
	    cell_quoted_len(text), (const char *)text.data, fault.text);
	return false;
}

/* Return the value in carriers->names for a text, or NULL if no carrier has that name. */
static const json_t *
find_named(const struct carrier_codes *carriers, struct blob text)
{
	char *folded = text.len <= CARRIER_NAME_MAX ? text_fold(text) : NULL;

	const json_t *found = folded != NULL ? json_object_get(carriers->names, folded) : NULL;
	free(folded);
	return found;
}

bool
carrier_codes_read(
    char out[OCN_TEXT], struct carrier_codes *carriers, struct blob text, struct reason *reason)
{
	memset(out, 0, OCN_TEXT);
	for (size_t i = 0; i < text.len && text.len < OCN_TEXT; i++) {
		const uint8_t c = text.data[i];
		out[i] = (char)(c >= 'a' && c <= 'z' ? c - 'a' + 'A' : c);
	}
	if (carrier_codes_has(carriers, blob_of_text(out)))
		return true;
	const json_t *named = find_named(carriers, text);
	const char *twin = json_string_value(json_object_get(carriers->stems, stem_of(out)));
	if (json_is_string(named)) {
		ocn_copy(out, blob_of_text(json_string_value(named)));
		return true;
	}
	if (named != NULL) {
		reason_set(reason, "several carriers have this name: write the carrier's code");
	} else if (!ocn_is_valid(blob_of_text(out))) {
		reason_set(reason,
		    "no carrier has this name: correct it, or write the carrier's code, which has "
		    "1 to 16 characters of 0-9 and A-Z");
	} else if (twin != NULL) {
		reason_set(reason,
		    "the code %s differs from %s only by leading zeros, which spreadsheets drop: "
		    "correct it, and format the column as text. If they are two carriers, first "
		    "add both",
		    out, twin);
	} else {
		add_code(carriers, out);
		return true;
	}
	return false;
}
