/*
 * The commands that administer the numbering plan: `pool ...` says which numbers carriers may
 * allocate, and `carrier ...` who the carriers are. `country` and `sync end` are here too.
 */
#include "e164ctl/client/rest.h"

#include "e164ctl/input/certificates.h"
#include "e164ctl/output/answer.h"
#include "e164ctl/output/listing.h"
#include "model/attribute.h"

#include <string.h>

#define CARRIER_COLUMNS                                                                            \
	"OCN=ocn,NAME=name,CONTACT=contact,WEBSITE=website,FROZEN=frozen,"                         \
	"QUOTA (%)=quota_percent,PIN ATTEMPTS=pin_attempts_per_day,"                               \
	"DEFAULT ROUTE=default_route,DEFAULT LRN=default_lrn,PENDING LIMIT=pending_limit,"         \
	"LINE TYPE=line_type,MCC=mcc,MNC=mnc,OUTSIDE PORTS=outside_ports,AGING (days)=aging_days"

/* --- pools */

/* Return the length of the first date in a list. A comma ends it, except for the one before the
 * year in "December 24, 2027". */
static size_t
first_date_len(const char *text)
{
	const size_t len = strcspn(text, ",");
	const char *year = text + len + strspn(text + len, ", ");

	if (strspn(year, "0123456789") == strlen("YYYY") && strcspn(year, ",") == strlen("YYYY"))
		return (size_t)(year - text) + strlen("YYYY");
	return len;
}

/* Split a list of dates. @return a JSON array, or NULL if the text is not UTF-8. */
static json_t *
split_dates(const char *text)
{
	json_t *list = json_array();

	do {
		const size_t len = first_date_len(text);
		if (json_array_append_new(list, json_stringn(text, len)) != 0) {
			json_decref(list);
			return NULL;
		}
		text += len;
	} while (*text++ == ',');
	return list;
}

/* Put --days-off, --holidays and --utc-offset into the body.
 * @return false if one of them is not UTF-8. */
static bool
read_calendar(json_t *body, const struct tool *tool)
{
	static const struct {
		const char *option;
		const char *member;
		json_t *(*parse)(const char *);
	} parts[] = {
		{ "days-off", "days_off", json_string },
		{ "holidays", "holidays", split_dates },
		{ "utc-offset", "utc_offset", json_string },
	};

	for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++) {
		const char *text = tool_value(tool, parts[i].option);
		if (text == NULL)
			continue;
		json_t *value = strcmp(text, "inherit") == 0 ? json_null() : parts[i].parse(text);
		if (json_object_set_new(body, parts[i].member, value) != 0)
			return false;
	}
	return true;
}

/* Add the options that `pool open` and `pool close` share to the body, send it, and print the
 * pool's state.
 * @param body is consumed. */
static int
change_pool(const struct tool *tool, json_t *body)
{
	const char *digits = tool_value(tool, "digits");
	const char *consent = tool_value(tool, "consent-hours");
	const bool has_hours = consent != NULL && strcmp(consent, "none") != 0;
	struct digits_range range;
	uint64_t hours = 0;
	uint64_t aging = 0;
	json_t *pool = NULL;

	if (!tool_expect(tool, 1, 1, "a prefix") ||
	    !tool_integer(tool, "aging", &aging, 0, AGING_DAYS_MAX) ||
	    (has_hours && !tool_integer(tool, "consent-hours", &hours, 1, CONSENT_HOURS_MAX))) {
		json_decref(body);
		return EXIT_USAGE;
	}
	if (digits != NULL && !pool_digits_read(&range, blob_of_text(digits))) {
		json_decref(body);
		return tool_usage(
		    tool, "--digits: expected a number of digits such as 11, or 9-12");
	}
	if (!read_calendar(body, tool)) {
		json_decref(body);
		return tool_usage(tool, "--days-off, --holidays or --utc-offset is not UTF-8");
	}
	if (digits != NULL)
		json_object_set_new(body, "digits", json_string(digits));
	if (tool_flag(tool, "aging"))
		json_object_set_new(body, "aging_days", json_integer((json_int_t)aging));
	if (consent != NULL)
		json_object_set_new(body, "consent_hours",
		    has_hours ? json_integer((json_int_t)hours) : json_null());
	const int code = rest_json(tool, &pool, "PATCH", NULL, body, "/v1/pools/%s", tool->args[0]);
	if (code == EXIT_DONE && tool_flag(tool, "json"))
		rest_print(pool);
	else if (code == EXIT_DONE)
		printf("the pool %s is %s\n", rest_text(pool, "prefix"),
		    json_is_true(json_object_get(pool, "open")) ? "open" : "closed");
	answer_print_warnings(pool);
	json_decref(pool);
	return code;
}

int
run_pool_open(const struct tool *tool)
{
	uint64_t block = 0;

	if (!tool_integer(tool, "block-digits", &block, 1, TN_DIGITS_MAX + 1))
		return EXIT_USAGE;
	return change_pool(tool,
	    json_pack("{sb,so*,ss*}", "open", true, "block_digits",
		block > 0 ? json_integer((json_int_t)block) : NULL, "locality",
		tool_value(tool, "locality")));
}

int
run_pool_close(const struct tool *tool)
{
	return change_pool(tool, json_pack("{sb}", "open", false));
}

int
run_pool_list(const struct tool *tool)
{
	if (!tool_expect(tool, 0, 0, ""))
		return EXIT_USAGE;
	return listing_print(tool, "/v1/pools", NULL,
	    "PREFIX=prefix,OPEN=open,DIGITS=digits,BLOCK (digits)=block_digits,AGING "
	    "(days)=aging_days,CONSENT (hours)=consent_hours,LOCALITY=locality,"
	    "DAYS OFF=days_off,UTC OFFSET=utc_offset,?HOLIDAYS=holidays");
}

/* --- carriers */

int
run_carrier_list(const struct tool *tool)
{
	if (!tool_expect(tool, 0, 0, ""))
		return EXIT_USAGE;
	return listing_print(tool, "/v1/carriers", NULL, CARRIER_COLUMNS);
}

/* Call /v1/carriers/OCN for the carrier in the first argument, and print the result.
 * @param body is consumed. */
static int
call_carrier(const struct tool *tool, const char *method, json_t *body)
{
	json_t *carrier = NULL;
	const int code = rest_json(tool, &carrier, method,
	    tool_flag(tool, "dry-run") ? json_pack("{sb}", "dry_run", true) : NULL, body,
	    "/v1/carriers/%s", tool->args[0]);
	json_t *rows = json_pack("[o?]", carrier);

	if (code == EXIT_DONE && tool_flag(tool, "json"))
		rest_print(carrier);
	else if (code == EXIT_DONE && strcmp(method, "DELETE") == 0)
		printf("carrier %s %s removed\n", tool->args[0],
		    tool_flag(tool, "dry-run") ? "would be" : "is");
	else if (code == EXIT_DONE) {
		table_print(CARRIER_COLUMNS, rows);
		certificates_print(carrier, true);
	}
	answer_print_warnings(carrier);
	json_decref(rows);
	return code;
}

int
run_carrier_show(const struct tool *tool)
{
	return tool_expect(tool, 1, 1, "an OCN") ? call_carrier(tool, "GET", NULL) : EXIT_USAGE;
}

static enum member_type
type_of(struct blob name)
{
	struct attribute_member member = { 0 };

	while (attribute_next_member(&member, AT_OCN)) {
		if (blob_is(name, member.name))
			return member.type;
	}
	return MEMBER_STRING;
}

/* Put "name=value" into the body. @return false if the word is malformed. */
static bool
read_word(json_t *body, const char *word)
{
	const struct blob name = { (const uint8_t *)word, strcspn(word, "=") };
	const char *text = word + name.len + 1;
	json_t *value = NULL;
	uint64_t number;

	if (word[name.len] != '=')
		return false;
	json_t *earlier = json_object_getn(body, word, name.len);
	if (earlier != NULL && (!json_is_array(earlier) || text[0] == '\0'))
		return false;
	if (text[0] == '\0') {
		value = type_of(name) == MEMBER_FLAG ? json_false() : json_null();
	} else if (type_of(name) == MEMBER_LIST) {
		value = earlier != NULL ? json_incref(earlier) : json_array();
		json_array_append_new(value, json_string(text));
	} else if (type_of(name) == MEMBER_FLAG) {
		value = rest_parse_flag(text);
	} else if (type_of(name) == MEMBER_INTEGER) {
		if (tool_number(&number, text, 0, INT32_MAX))
			value = json_integer((json_int_t)number);
	} else {
		value = json_string(text);
	}
	return json_object_setn_new(body, word, name.len, value) == 0;
}

/* Put the value of "certificate=" into the body. @return false on failure, with `reason` set. */
static bool
read_certificate(json_t *body, const char *text, struct reason *reason)
{
	json_t *list = json_object_get(body, "certificates");

	reason_set(reason, "expected @FILE for each certificate, or one empty value to remove all");
	if (text[0] == '\0' && list == NULL)
		return json_object_set_new(body, "certificates", json_null()) == 0;
	if (text[0] != '@')
		return false;
	if (list == NULL)
		json_object_set_new(body, "certificates", json_array());
	list = json_object_get(body, "certificates");
	return json_is_array(list) &&
	    json_array_append_new(list, certificates_load_first(text + 1, reason)) == 0;
}

static int
send_settings(const struct tool *tool, const char *method)
{
	static const char prefix[] = "certificate=";
	json_t *body = json_object();
	struct reason reason;
	int code = EXIT_DONE;

	for (size_t i = 1; code == EXIT_DONE && i < tool->n_args; i++) {
		char *word = tool->args[i];

		tool_respell(word, '_');
		if (text_begins_with(word, prefix)) {
			if (!read_certificate(body, word + strlen(prefix), &reason))
				code = tool_usage(tool, "certificate: %s", reason.text);
		} else if (!read_word(body, word)) {
			code = tool_usage(tool,
			    "'%.100s': expected NAME=VALUE, and no name twice except contact and "
			    "certificate; frozen is yes or no, and limits are integers",
			    word);
		}
	}
	if (code == EXIT_DONE)
		return call_carrier(tool, method, body);
	json_decref(body);
	return code;
}

int
run_carrier_add(const struct tool *tool)
{
	if (!tool_expect(tool, 1, SIZE_MAX, "an OCN"))
		return EXIT_USAGE;
	return send_settings(tool, "POST");
}

int
run_carrier_set(const struct tool *tool)
{
	if (!tool_expect(tool, 2, SIZE_MAX, "an OCN and NAME=VALUE"))
		return EXIT_USAGE;
	return send_settings(tool, "PATCH");
}

int
run_carrier_remove(const struct tool *tool)
{
	if (!tool_expect(tool, 1, 1, "an OCN"))
		return EXIT_USAGE;
	return call_carrier(tool, "DELETE", NULL);
}

/* --- the country */

int
run_country(const struct tool *tool)
{
	const char *name = tool->args[0];
	json_t *registry = NULL;
	int code = EXIT_DONE;

	if (!tool_expect(tool, 0, 1, "a country such as US, or none"))
		return EXIT_USAGE;
	if (name != NULL)
		code = rest_json(tool, NULL, "PATCH", NULL,
		    json_pack("{ss?}", "country", strcmp(name, "none") == 0 ? NULL : name),
		    "/v1/registry");
	if (code == EXIT_DONE)
		code = rest_json(tool, &registry, "GET", NULL, NULL, "/v1/registry");
	const char *country = rest_text(registry, "country");
	if (code == EXIT_DONE)
		answer_print_line(stdout, "country", country[0] != '\0' ? country : "none");
	json_decref(registry);
	return code;
}

/* --- lists that `import --sync` follows */

int
run_sync_end(const struct tool *tool)
{
	const bool resumes = tool_flag(tool, "undo");

	if (!tool_expect(tool, 1, 1, "the name of a list"))
		return EXIT_USAGE;
	const int code = rest_json(
	    tool, NULL, resumes ? "DELETE" : "PUT", NULL, NULL, "/v1/lists/%s/end", tool->args[0]);
	if (code == EXIT_DONE)
		printf("the list %s is %s\n", tool->args[0], resumes ? "followed again" : "ended");
	return code;
}
