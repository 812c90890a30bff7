/* Prepares a scan (number_scan.h) from the query parameters of its call, on the call's thread. */
#include "api/numbers/number_scan.h"

#include "api/numbers/search_text.h"
#include "csv/values.h"

#include <string.h>

/* Convert the first digits that a caller dials into a prefix in international form. In Britain, 020
 * and 004420 both give +4420. `out` is unchanged if no call begins with these digits. */
static void
read_dialed(char out[PHONE_TEXT], const char *digits, const struct country *country)
{
	/* People often search for a number's last four digits, so do not look for an exit code in
	 * so short a text. Otherwise 0111 would find all of +1. */
	enum { LAST_DIGITS = 4 };
	const size_t len = strlen(digits);
	const size_t trunk_len = strlen(country->trunk);

	if (country->code[0] == '\0' || digits[0] == '+')
		return;
	const size_t exit_len = len > LAST_DIGITS ? phone_exit_code_len(country, digits) : 0;
	if (exit_len > 0 && len > exit_len)
		snprintf(out, PHONE_TEXT, "+%s", digits + exit_len);
	else if (len > trunk_len && strncmp(digits, country->trunk, trunk_len) == 0)
		snprintf(out, PHONE_TEXT, "+%s%s", country->code, digits + trunk_len);
}

/* Try to read the search text as a part of a number. @return false if the call has been refused. */
static bool
read_digits(struct number_scan *scan)
{
	enum { LONG_DIGITS = 7 };
	const char *text = scan->search;
	char digits[SUBJECT_TEXT] = "";
	size_t n = 0;

	if (text == NULL || scan->field != NULL)
		return true;
	for (; *text != '\0' && n + 1 < sizeof digits; text++) {
		if (n > 1 && text_begins_with(text, "(0)"))
			text++; /* +44 (0)20: the zero is not dialed after a country code */
		else if (strchr(" ()-./", *text) == NULL)
			digits[n++] = *text;
	}
	if (*text != '\0' || strspn(digits, "+0123456789*") < n)
		return true;
	const struct dial_plan *plan = http_dial_plan(scan->call);
	if (plan == NULL)
		return false;
	read_dialed(scan->dialed, digits, &plan->country);
	/* In any country, ignore the leading zeros of a long number such as 02079460123. */
	for (text = digits; *text == '0' && n > LONG_DIGITS; n--)
		text++;
	memcpy(scan->digits, text, n + 1);
	return true;
}

static bool
read_range(struct number_scan *scan)
{
	const char *text = http_parameter(scan->call, "range");
	struct range range;

	if (text == NULL)
		return true;
	if (!http_read_range(scan->call, text, NULL, &range))
		return false;
	scan->low = tn_pad(range.first, 0, TN_DIGITS_MAX);
	scan->high = tn_pad(range.last, 9, TN_DIGITS_MAX);
	struct tn shared = range.first;
	while (!tn_is_prefix(shared, range.last))
		shared = tn_prefix(shared, tn_count(shared) - 1);
	if (tn_is_prefix(scan->prefix, shared))
		scan->prefix = shared;
	return true;
}

static bool
read_field(struct number_scan *scan)
{
	if (scan->field == NULL)
		return true;
	const struct value_type *type = value_type_find(scan->field);
	scan->is_private = type != NULL && value_is_private(type);
	scan->skips_naptrs = type != NULL && type->form != FORM_ROUTE &&
	    type->form != FORM_BACKUP_ROUTE && type->form != FORM_NAPTRS;
	return (type != NULL && type->form != FORM_COORDINATES && type->group != GROUP_SETTINGS) ||
	    http_refuse_parameter(
		scan->call, "field", "expected the name of a value that is text, such as cnam");
}

static bool
read_status(struct number_scan *scan)
{
	const char *status = http_parameter(scan->call, "status");

	if (status != NULL && strcmp(status, "available") == 0)
		return http_refuse_parameter(scan->call, "status",
		    "for available numbers, use 'e164ctl available PREFIX' or GET "
		    "/v1/available?prefix=PREFIX");
	return http_parameter_word(
	    scan->call, "status", &scan->status, "assigned allocated aging reserved");
}

/* Read the parameters `where`, and narrow the scan as they imply.
 * @return false if the call has been refused. */
static bool
read_conditions(struct number_scan *scan)
{
	struct http_call *call = scan->call;
	struct conditions *conditions = &scan->conditions;

	if (!conditions_read_parameter(conditions, call))
		return false;
	if (conditions->n == 0)
		return true;
	if (scan->holder[0] == '\0' && http_count_carriers(call, scan->holder) > 1)
		return http_refuse_parameter(call, "carrier",
		    "the registry has several carriers: name the one whose numbers to select");
	const bool seeks_quote = conditions_have(conditions, CONDITION_RESERVED);
	if (seeks_quote && (scan->status == SCAN_STORED || scan->status == SCAN_RESERVED))
		scan->status = SCAN_QUOTED;
	else if (seeks_quote)
		return http_refuse_parameter(
		    call, "status", "reserved_for selects reserved numbers: name no status");
	else if (scan->status == SCAN_STORED)
		scan->status = scan->only == ONLY_BLOCKS ? SCAN_ALLOCATED : SCAN_ASSIGNED;
	for (size_t i = 0; i < conditions->n; i++) {
		const struct condition *condition = &conditions->items[i];
		if (scan->status == SCAN_AGING && condition->kind < CONDITION_HOLDER)
			return http_refuse_parameter(call, "where",
			    "an aging number has no %.60s: select it by its subscriber or a label",
			    condition->name);
	}
	return true;
}

bool
number_scan_load_table(struct number_scan *scan)
{
	const enum status status =
	    private_table_load(&scan->table, scan->call, scan->holder, scan->prefix);

	return status == OK || http_fail(scan->call, status, NULL);
}

bool
number_scan_read_parameters(
    struct number_scan *scan, struct http_call *call, const struct image_version *version)
{
	*scan = (struct number_scan){ .call = call,
		.version = version,
		.status = SCAN_STORED,
		.only = ONLY_ANY,
		.search = http_parameter(call, "q"),
		.field = http_parameter(call, "field") };
	return number_read_carrier(call, version, scan->holder) &&
	    http_parameter_prefix(call, "prefix", &scan->prefix) && read_range(scan) &&
	    read_field(scan) && read_digits(scan) && search_text_fold(call, &scan->search) &&
	    read_status(scan) &&
	    http_parameter_word(
		call, "only", &scan->only, "blocks own-route ported locked ported-out") &&
	    read_conditions(scan);
}

bool
number_scan_init(
    struct number_scan *scan, struct http_call *call, const struct image_version *version)
{
	return number_scan_read_parameters(scan, call, version) && number_scan_load_table(scan);
}
