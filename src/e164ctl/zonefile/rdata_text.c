/*
 * Converts rdata with ldns, and guards against its leniency. ldns knows the fields of each type,
 * but accepts text that it cannot represent: 65537 becomes 1 in a 16-bit field, and an odd number
 * of hex digits is padded. So we range-check numbers before ldns sees them, and require a complex
 * field to print back as it was written. A field is complex unless it is a number, name, string,
 * address or duration.
 *
 * Fields are passed to ldns one by one. ldns_rr_new_frm_str would bypass these checks; it also
 * reads the name \@.x as the origin, and truncates data in the generic form to the size of its
 * type.
 */
#include "e164ctl/zonefile/rdata_text.h"

#include "base/encoding.h"
#include "dns/rdata.h"

#include <ldns/ldns.h>

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* dns/rr.def describes the fields of each type by a string of letters. If a type has only these
 * letters, its text always parses back to the same bytes, so that need not be checked. */
static const char plain_letters[] = "24aqNnlst";

static bool
is_number(const char *text, uint32_t min, uint32_t max)
{
	char *end = NULL;
	unsigned long long value = strtoull(text, &end, 10);

	return isdigit((uint8_t)text[0]) && *end == '\0' && value >= min && value <= max;
}

bool
type_parse(uint16_t *out, const char *text)
{
	if (strncasecmp(text, "TYPE", 4) == 0 && !is_number(text + 4, 1, UINT16_MAX))
		return false;
	*out = (uint16_t)ldns_get_rr_type_by_name(text);
	return *out != 0;
}

const char *
type_format(char *out, uint16_t type)
{
	const char *mnemonic = rdata_mnemonic(type);

	if (mnemonic != NULL)
		snprintf(out, TYPE_TEXT_MAX, "%s", mnemonic);
	else
		snprintf(out, TYPE_TEXT_MAX, "TYPE%u", type);
	return out;
}

bool
ttl_parse(uint32_t *out, const char *text)
{
	double sum = 0; /* the sum in ldns would wrap around */

	do {
		char *end = NULL;
		const char *stop = NULL;
		double count = (double)strtoull(text, &end, 10);
		if (!isdigit((uint8_t)text[0]) || strchr("smhdw", tolower((uint8_t)*end)) == NULL)
			return false;
		const char unit[] = { '1', *end, '\0' };
		sum += count * ldns_str2period(unit, &stop);
		text = end + (*end != '\0');
	} while (*text != '\0');
	if (sum > UINT32_MAX)
		return false;
	*out = (uint32_t)sum;
	return true;
}

bool
name_parse(struct dname *out, const struct word *word, const struct dname *origin)
{
	if (word->is_quoted || strcmp(word->text, "@") != 0)
		return !word->has_quote &&
		    dname_parse(out, word->text, strlen(word->text), origin) == OK;
	*out = *origin;
	return true;
}

/* ----------------------------------------------------------- text to wire */

static void
remove_all(char *text, char unwanted)
{
	char *to = text;

	for (; *text != '\0'; text++) {
		if (*text != unwanted)
			*to++ = *text;
	}
	*to = '\0';
}

/* Whether two words are equal, ignoring case. In a LOC record, it is enough that they have the same
 * numeric value. */
static bool
is_same_word(ldns_rdf_type kind, const char *given, const char *printed)
{
	char *end = NULL;
	char *printed_end = NULL;

	if (strcasecmp(given, printed) == 0)
		return true;
	if (kind != LDNS_RDF_TYPE_LOC || given[strspn(given, "-.0123456789m")] != '\0')
		return false;
	double difference = strtod(given, &end) - strtod(printed, &printed_end);
	return difference > -0.0005 && difference < 0.0005 && end > given &&
	    printed_end > printed && (*end == '\0' || strcmp(end, printed_end) == 0);
}

/* Search the NUL-separated words from `at` to `end` for `word`.
 * @return the position after the match, or NULL. */
static const char *
skip_past(ldns_rdf_type kind, const char *word, const char *at, const char *end)
{
	for (; at < end; at += strlen(at) + 1) {
		if (is_same_word(kind, word, at))
			return at + strlen(at) + 1;
	}
	return NULL;
}

/* Whether every word of `text` reappears when ldns prints the field that it parsed from that text.
 * ldns may add default values in between, and may reorder SVCB parameters.
 * @param text is overwritten. */
static bool
prints_as(const ldns_rdf *field, char *text)
{
	const ldns_rdf_type kind = ldns_rdf_get_type(field);
	char *printed = ldns_rdf2str(field);
	struct word given;

	if (printed == NULL)
		return false;
	remove_all(text, '"');
	remove_all(printed, '"');
	const char *end = printed + strlen(printed);
	for (char *rest = printed; word_next(&given, &rest);)
		continue; /* NUL-terminates each word */
	const char *at = printed;
	while (at != NULL && word_next(&given, &text)) {
		at = skip_past(kind, given.text, at, end);
		if (at == NULL && kind == LDNS_RDF_TYPE_SVCPARAMS)
			at = skip_past(kind, given.text, printed, end);
	}
	const bool is_found = at != NULL;
	free(printed);
	return is_found;
}

/* Whether a field of this kind is a name, string, address or duration. */
static bool
is_simple(ldns_rdf_type kind)
{
	return kind == LDNS_RDF_TYPE_DNAME || kind == LDNS_RDF_TYPE_STR ||
	    kind == LDNS_RDF_TYPE_LONG_STR || kind == LDNS_RDF_TYPE_A ||
	    kind == LDNS_RDF_TYPE_AAAA || kind == LDNS_RDF_TYPE_PERIOD;
}

/* The largest value of a numeric field; 0 for other fields. */
static uint32_t
number_max(ldns_rdf_type kind)
{
	if (kind == LDNS_RDF_TYPE_INT8 || kind == LDNS_RDF_TYPE_ALG ||
	    kind == LDNS_RDF_TYPE_CERTIFICATE_USAGE || kind == LDNS_RDF_TYPE_SELECTOR ||
	    kind == LDNS_RDF_TYPE_MATCHING_TYPE)
		return UINT8_MAX;
	if (kind == LDNS_RDF_TYPE_INT16 || kind == LDNS_RDF_TYPE_CERT_ALG)
		return UINT16_MAX;
	return kind == LDNS_RDF_TYPE_INT32 ? UINT32_MAX : 0;
}

/* Whether ldns will either read a word correctly or refuse it. */
static bool
is_safe_word(ldns_rdf_type kind, const struct word *word)
{
	uint32_t seconds;

	if (kind == LDNS_RDF_TYPE_PERIOD)
		return ttl_parse(&seconds, word->text);
	/* Check the range of a number, unless it is given as a mnemonic. The minimum is 1 for a
	 * certificate type, because type 0 is reserved (RFC 4398 2.1), and ldns leaks memory when
	 * it rejects it. */
	if (number_max(kind) > 0 && !isalpha((uint8_t)word->text[0]))
		return is_number(word->text, kind == LDNS_RDF_TYPE_CERT_ALG, number_max(kind));
	return !word->has_quote;
}

/* Convert the next field. A complex field at the end of the rdata consumes all
 * remaining words. */
static enum status
parse_field(struct writer *out, ldns_rdf_type kind, bool is_last, char **rest,
    const struct dname *origin, struct reason *reason)
{
	const bool is_complex = !is_simple(kind) && number_max(kind) == 0;
	struct word word = { .text = *rest + strspn(*rest, " \t") };
	char shown[64];
	struct dname name;
	ldns_rdf *field = NULL;

	if (is_complex && is_last) {
		*rest += strlen(*rest);
		for (char *c = *rest; c > word.text && c[-1] == ' '; c--)
			c[-1] = '\0';
	} else {
		(void)word_next(&word, rest);
	}
	if (kind == LDNS_RDF_TYPE_HEX || kind == LDNS_RDF_TYPE_B64)
		remove_all(word.text, ' ');
	*stpncpy(shown, word.text, sizeof shown - 1) = '\0';
	if (kind == LDNS_RDF_TYPE_DNAME && name_parse(&name, &word, origin)) {
		write_bytes(out, name.bytes, name.len);
		return OK;
	}
	if (kind != LDNS_RDF_TYPE_DNAME && is_safe_word(kind, &word))
		field = ldns_rdf_new_frm_str(kind, word.text);
	bool is_valid = field != NULL && (!is_complex || prints_as(field, word.text));
	if (!is_valid)
		reason_set(reason, "'%s' is malformed or out of range", shown);
	else if (ldns_rdf_size(field) > 0)
		write_bytes(out, ldns_rdf_data(field), ldns_rdf_size(field));
	ldns_rdf_deep_free(field);
	return is_valid ? OK : ERR_MALFORMED;
}

static bool
is_blank(const char *text)
{
	return text[strspn(text, " \t")] == '\0';
}

/* Read what follows the \# of the generic form (RFC 3597 5). */
static enum status
parse_generic(struct writer *out, char *text, struct reason *reason)
{
	struct word len;

	(void)word_next(&len, &text);
	if (!is_blank(text) && parse_field(out, LDNS_RDF_TYPE_HEX, true, &text, NULL, reason) != OK)
		return ERR_MALFORMED;
	const uint32_t found = (uint32_t)writer_len(out);
	if (is_number(len.text, found, found))
		return OK;
	reason_set(reason, "the length is '%.20s', but %u bytes follow", len.text, (unsigned)found);
	return ERR_MALFORMED;
}

static enum status
parse_fields(struct writer *out, uint16_t type, char *text, const struct dname *origin,
    struct reason *reason)
{
	const ldns_rr_descriptor *fields = ldns_rr_descript(type);
	const size_t max = ldns_rr_descriptor_maximum(fields);
	size_t n = 0;

	for (; n < max && !is_blank(text); n++) {
		if (parse_field(out, ldns_rr_descriptor_field_type(fields, n), n + 1 == max, &text,
			origin, reason) != OK)
			return ERR_MALFORMED;
	}
	if (n < ldns_rr_descriptor_minimum(fields))
		reason_set(reason, "field %zu is missing", n + 1);
	else if (!is_blank(text))
		reason_set(reason, "there are more than %zu fields", n);
	else
		return OK;
	return ERR_MALFORMED;
}

enum status
rdata_parse(uint8_t *out, size_t *out_len, uint16_t type, char *text, const struct dname *origin,
    struct reason *reason)
{
	struct writer w = writer_make(out, RDATA_MAX);

	text += strspn(text, " \t");
	enum status status;
	if (text_begins_with(text, "\\# "))
		status = parse_generic(&w, text + 3, reason);
	else
		status = parse_fields(&w, type, text, origin, reason);
	if (status != OK)
		return status;
	if (w.bad) {
		reason_set(reason, "the data is longer than 65535 bytes");
		return ERR_MALFORMED;
	}
	*out_len = writer_len(&w);
	return rdata_check(type, (struct blob){ out, *out_len }, reason);
}

/* ----------------------------------------------------------- wire to text */

/* Print all fields, each followed by a space. @return false if ldns cannot. */
static bool
print_fields(ldns_buffer *out, uint16_t type, struct blob rdata)
{
	uint8_t *wire = malloc(2 + rdata.len);
	ldns_rr *rr = ldns_rr_new();
	size_t at = 0;
	bool is_ok = wire != NULL && rr != NULL && rdata.len > 0;

	if (is_ok) {
		put_u16(wire, (uint16_t)rdata.len);
		memcpy(wire + 2, rdata.data, rdata.len);
		ldns_rr_set_type(rr, (ldns_rr_type)type);
		is_ok = ldns_wire2rdf(rr, wire, 2 + rdata.len, &at) == LDNS_STATUS_OK;
	}
	for (size_t i = 0; is_ok && i < ldns_rr_rd_count(rr); i++) {
		const ldns_rdf *field = ldns_rr_rdf(rr, i);
		if (ldns_rdf_get_type(field) == LDNS_RDF_TYPE_DNAME) {
			/* Format names ourselves, because ldns would not escape a quote in them. */
			struct dname name = { .len = (uint8_t)ldns_rdf_size(field) };
			char text[NAME_TEXT_MAX];
			memcpy(name.bytes, ldns_rdf_data(field), name.len);
			ldns_buffer_printf(out, "%s", dname_format(text, sizeof text, &name));
		} else {
			is_ok = ldns_rdf2buffer_str(out, field) == LDNS_STATUS_OK;
		}
		ldns_buffer_printf(out, " ");
	}
	ldns_rr_free(rr);
	free(wire);
	return is_ok && ldns_buffer_status_ok(out);
}

/* Whether text is safe in a zone file and parses back to the same bytes. */
static bool
reads_back(const char *text, uint16_t type, struct blob rdata)
{
	static const struct dname root = { .len = 1 };
	char *copy = strdup(text);
	uint8_t *again = malloc(RDATA_MAX);
	size_t len = 0;

	/* Reject text with quotes, semicolons or parentheses, because ldns does not escape them in
	 * the parameters of an SVCB record. */
	bool is_same = (type == TYPE_URI || type == TYPE_CAA || strpbrk(text, "\";()") == NULL) &&
	    copy != NULL && again != NULL &&
	    rdata_parse(again, &len, type, copy, &root, NULL) == OK &&
	    blob_equal((struct blob){ again, len }, rdata);
	free(copy);
	free(again);
	return is_same;
}

size_t
rdata_format(char *out, uint16_t type, struct blob rdata)
{
	const char *layout = rdata_layout(type);
	ldns_buffer *buffer = layout == NULL ? NULL : ldns_buffer_new(256);
	size_t len = 0;

	if (buffer != NULL && print_fields(buffer, type, rdata) &&
	    ldns_buffer_position(buffer) < RDATA_TEXT_MAX) {
		len = ldns_buffer_position(buffer) - 1;
		memcpy(out, ldns_buffer_begin(buffer), len);
		out[len] = '\0';
	}
	ldns_buffer_free(buffer);
	if (len > 0 &&
	    (layout[strspn(layout, plain_letters)] == '\0' || reads_back(out, type, rdata)))
		return len;
	len = (size_t)snprintf(out, RDATA_TEXT_MAX, "\\# %zu", rdata.len);
	if (rdata.len > 0)
		out[len++] = ' ';
	hex_format(out + len, rdata.data, rdata.len);
	return len + 2 * rdata.len;
}
