/*
 * Reads a command line according to the command's synopsis in commands.def. Options may appear
 * anywhere, as --name VALUE or --name=VALUE, and are never abbreviated. In their names, _ is the
 * same as -.
 */
#include "e164ctl/tool.h"

#include "base/rfc3339.h"
#include "base/sys/clock.h"
#include "base/sys/file.h"
#include "base/text.h"
#include "base/xalloc.h"
#include "csv/date_spelling.h"
#include "csv/values.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define SYNOPSIS "\nusage: e164ctl %s %s" /* takes the verb and the arguments */

/* The synopsis of the options that every command takes. */
static const char common[] = "[--config FILE] [--state DIR] [--set NAME=VALUE ...] "
			     "[--server URL] [--key FILE] [--cacert FILE] [--pin-sha256 HASH]";

enum option_kind { UNKNOWN, FLAG, VALUE, VALUES };

void
tool_respell(char *word, char separator)
{
	for (; *word != '\0' && *word != '='; word++) {
		if (*word == '-' || *word == '_')
			*word = separator;
	}
}

static struct tool_option
option_named(const char *name, size_t len)
{
	struct tool_option option = { .value = NULL };

	snprintf(option.name, sizeof option.name, "%.*s", (int)len, name);
	tool_respell(option.name, '-');
	return option;
}

/* Look an option up in a synopsis. There, "--name" is a flag, "--name X" takes a value, and "--name
 * X ..." may be repeated. */
static enum option_kind
kind_in(const char *synopsis, const char *name, size_t len)
{
	const struct tool_option option = option_named(name, len);

	if (len >= sizeof option.name)
		return UNKNOWN;
	for (const char *at = synopsis; (at = strstr(at, "--")) != NULL;) {
		at += 2;
		if (strncmp(at, option.name, len) != 0 || strchr(" ]|", at[len]) == NULL)
			continue;
		at += len;
		if (at[0] != ' ' || strchr("[-|", at[1]) != NULL)
			return FLAG;
		at += 1 + strcspn(at + 1, " ]");
		return text_begins_with(at, " ...") ? VALUES : VALUE;
	}
	return UNKNOWN;
}

static const char *
long_form(const char *word)
{
	static const char *const forms[][2] = { { "-c", "--config" }, { "-s", "--server" },
		{ "-k", "--key" } };

	for (size_t i = 0; i < sizeof forms / sizeof forms[0]; i++) {
		if (strcmp(word, forms[i][0]) == 0)
			return forms[i][1];
	}
	return word;
}

bool
tool_is_common_option(const char *word)
{
	word = long_form(word);
	return text_begins_with(word, "--") &&
	    kind_in(common, word + 2, strlen(word + 2)) != UNKNOWN;
}

static enum option_kind
kind_of(const struct tool *tool, const char *name, size_t len)
{
	const enum option_kind kind = kind_in(tool->arguments, name, len);

	return kind != UNKNOWN ? kind : kind_in(common, name, len);
}

bool
tool_option_has_value(const struct tool *tool, const char *name)
{
	const enum option_kind kind = kind_of(tool, name, strlen(name));

	return kind == VALUE || kind == VALUES;
}

bool
tool_option_for(const struct tool *tool, struct tool_option *out, const char *parameter)
{
	static const char *const synonyms[][2] = { { "carrier", "ocn" }, { "state", "status" },
		{ "for", "code-for" }, { "pin", "pin-file" }, { "current-pin", "pin-file" },
		{ "charset", "encoding" }, { "reserved-for", "for" },
		{ "reserved-until", "until" } };
	char *name = out->name;

	if (parameter[0] == '\0')
		return false;
	snprintf(name, sizeof out->name, "%s", parameter);
	for (char *at = name; (at = strchr(at, '_')) != NULL;)
		*at = '-';
	for (size_t i = 0; kind_in(tool->arguments, name, strlen(name)) == UNKNOWN; i++) {
		if (i == sizeof synonyms / sizeof synonyms[0])
			return false;
		if (strcmp(name, synonyms[i][0]) == 0)
			snprintf(name, sizeof out->name, "%s", synonyms[i][1]);
	}
	return true;
}

void
tool_set_option(struct tool *tool, const char *name, size_t len, const char *value)
{
	tool->options =
	    xgrow(tool->options, &tool->cap_options, tool->n_options + 1, sizeof *tool->options);
	struct tool_option *option = &tool->options[tool->n_options++];
	*option = option_named(name, len);
	option->value = value;
}

/* Report an unknown option, and print the command's synopsis. */
static void
refuse_unknown(const struct tool *tool, const char *word, int len)
{
	const struct tool_option option = option_named(word + 2, (size_t)len - 2);
	const char *value = value_name_of(option.name);
	struct reason hint = { "" };

	if (strcmp(word, "-o") == 0 || strcmp(option.name, "output") == 0)
		reason_set(&hint, "; to write a file, use >FILE");
	else if (strstr(tool->arguments, "NAME=VALUE") != NULL)
		reason_set(&hint, "; write a value as %s=VALUE",
		    value_type_find(value) != NULL ? value : "NAME");
	(void)tool_usage(tool, "unknown option '%.*s'%s" SYNOPSIS, len, word, hint.text, tool->verb,
	    tool->arguments);
}

/* Read the option at argv[0]. @return how many words it has; 0 after printing
 * an error. */
static int
read_option(struct tool *tool, int argc, char **argv)
{
	const char *word = long_form(argv[0]);
	const char *name = word + 2;
	const int len = (int)strcspn(name, "=");
	const char *value = name[len] == '=' ? name + len + 1 : NULL;
	const enum option_kind kind = kind_of(tool, name, (size_t)len);
	const char *problem = NULL;
	int n_words = 1;

	if (word[1] != '-' || kind == UNKNOWN) {
		refuse_unknown(tool, word, len + 2);
		return 0;
	}
	if (kind != FLAG && value == NULL && argc > 1)
		value = argv[n_words++];
	tool_set_option(tool, name, (size_t)len, value != NULL ? value : "");
	/* --new-pin takes no value. If the numbers have been given and more digits follow the
	 * option, those could be meant as a PIN or as another number, so refuse them. */
	const bool has_digits =
	    tool->n_args > 0 && argc > 1 && argv[1][0] >= '0' && argv[1][0] <= '9';
	if (strcmp(option_named(name, (size_t)len).name, "new-pin") == 0 &&
	    (value != NULL || has_digits))
		problem =
		    "takes no value: to choose the PIN, use --new-pin-file FILE, or - to type it";
	else if (kind == FLAG && value != NULL)
		problem = "takes no value";
	else if (kind != FLAG && value == NULL)
		problem = "needs a value";
	else if (kind == VALUE &&
	    strcmp(value, tool_value(tool, tool->options[tool->n_options - 1].name)) != 0)
		problem = "is given twice, but takes only one value";
	if (problem == NULL)
		return n_words;
	(void)tool_usage(tool, "--%.*s %s", len, name, problem);
	return 0;
}

/* Whether an argument is acceptable. It must be UTF-8, because jansson would silently leave any
 * other text out of an API call. A path that begins with / or ./ may have any bytes, because it is
 * never sent. */
static bool
is_sendable(const char *word)
{
	if (word[0] == '/' || text_begins_with(word, "./"))
		return true;
	for (size_t left = strlen(word), n; left > 0; left -= n, word += n) {
		if ((n = utf8_length((const uint8_t *)word, left)) == 0)
			return false;
	}
	return true;
}

/* Check --format against the synopsis. --format json is the same as --json. */
static bool
read_format(struct tool *tool)
{
	const char *format = tool_value(tool, "format");

	if (format == NULL)
		return true;
	const char *choices = strstr(tool->arguments, "--format ") + strlen("--format ");
	const char *end = choices + strcspn(choices, " ]");
	bool is_known = false;
	bool has_json = false;
	for (const char *at = choices; at < end; at++) {
		const struct blob choice = { (const uint8_t *)at, strcspn(at, "| ]") };
		is_known |= blob_is(choice, format);
		has_json |= blob_is(choice, "json");
		at += choice.len;
	}
	if (!is_known) {
		(void)tool_usage(tool, "--format: expected %.*s, found '%.100s'",
		    (int)(end - choices), choices, format);
		return false;
	}
	if (strcmp(format, "json") == 0) {
		tool_set_option(tool, "json", strlen("json"), "");
	} else if (has_json && tool_flag(tool, "json")) {
		(void)tool_usage(tool, "expected --format or --json, not both");
		return false;
	}
	return true;
}

bool
tool_parse(struct tool *tool, int argc, char **argv)
{
	bool has_options = true;

	tool->args = xcalloc((size_t)argc + 1, sizeof *tool->args);
	for (int i = 0; i < argc; i++) {
		if (is_sendable(argv[i]))
			continue;
		(void)tool_usage(
		    tool, "an argument is not UTF-8; if it names a file, begin it with / or ./");
		return false;
	}
	for (int i = 0, n = 1; i < argc; i += n) {
		n = 1;
		if (has_options && strcmp(argv[i], "--") == 0)
			has_options = false;
		else if (!has_options || argv[i][0] != '-' || argv[i][1] == '\0')
			tool->args[tool->n_args++] = argv[i];
		else if ((n = read_option(tool, argc - i, argv + i)) == 0)
			return false;
	}
	return read_format(tool);
}

const char *
tool_value_at(const struct tool *tool, const char *name, size_t index)
{
	for (size_t i = 0; i < tool->n_options; i++) {
		if (strcmp(tool->options[i].name, name) == 0 && index-- == 0)
			return tool->options[i].value;
	}
	return NULL;
}

const char *
tool_value(const struct tool *tool, const char *name)
{
	return tool_value_at(tool, name, 0);
}

bool
tool_flag(const struct tool *tool, const char *name)
{
	return tool_value(tool, name) != NULL;
}

bool
tool_expect(const struct tool *tool, size_t min, size_t max, const char *what)
{
	if (tool->n_args < min)
		(void)tool_usage(tool, "expected %s" SYNOPSIS, what, tool->verb, tool->arguments);
	else if (tool->n_args > max)
		(void)tool_usage(tool, "too many arguments: '%.100s'; %s" SYNOPSIS, tool->args[max],
		    max == 0 && tool->args[0][0] == '+' ?
			"to look a number up, use 'e164ctl show'" :
			"quote one that contains spaces",
		    tool->verb, tool->arguments);
	return tool->n_args >= min && tool->n_args <= max;
}

bool
tool_integer(const struct tool *tool, const char *name, uint64_t *out, uint64_t min, uint64_t max)
{
	const char *text = tool_value(tool, name);

	if (text == NULL || tool_number(out, text, min, max))
		return true;
	(void)tool_usage(
	    tool, "--%s: expected %" PRIu64 " to %" PRIu64 ", found '%.40s'", name, min, max, text);
	return false;
}

bool
tool_find_conf(struct tool *tool, struct conf_source *out, bool may_be_remote)
{
	*out = (struct conf_source){ .path = tool_value(tool, "config"),
		.state = tool_value(tool, "state") };
	bool is_default = out->path == NULL && out->state == NULL;
	const char *setting;

	while ((setting = tool_value_at(tool, "set", out->n_settings)) != NULL) {
		if (out->n_settings == CONF_SETTINGS_MAX) {
			(void)tool_usage(tool, "--set: at most %d settings", CONF_SETTINGS_MAX);
			return false;
		}
		out->settings[out->n_settings++] = setting;
		/* Treat "--set state=DIR" like --state, and do not read the default file, which
		 * could lead to another registrar's socket. */
		if (text_begins_with(setting, "state="))
			is_default = false;
		tool->knows_http |= text_begins_with(setting, "listen.http=");
	}
	if (is_default)
		out->path = CONF_DEFAULT_PATH;
	tool->knows_http |= out->path != NULL;
	if (!is_default || !file_is_missing(CONF_DEFAULT_PATH))
		return true;
	(void)tool_usage(tool,
	    "--state DIR%s is missing, and the default, " CONF_DEFAULT_PATH ", does not exist%s",
	    may_be_remote ? ", --server URL or --config FILE" : " or --config FILE",
	    may_be_remote ? "; see 'e164ctl help login'" : "");
	return false;
}

/* Read "90s", "15m", "1h" or "30d". @return 0 if it is something else. */
static uint64_t
duration_ms(const char *text)
{
	static const char units[] = "smhd";
	static const uint64_t unit_s[] = { 1, 60, 3600, 86400 };
	const size_t len = strspn(text, "0123456789");
	const char *unit = strchr(units, text[len]);

	if (len > 9 || text[len] == '\0' || unit == NULL || text[len + 1] != '\0')
		return 0;
	return strtoull(text, NULL, 10) * unit_s[unit - units] * 1000;
}

/* Find when a day begins in the local time zone. This avoids mktime, which has to guess if daylight
 * saving time skips or repeats midnight.
 * @param day_ms the time at which the same date begins in UTC. */
static uint64_t
local_day_ms(uint64_t day_ms)
{
	enum { DAY_S = 86400, STEP_S = 900 }; /* time zones differ by quarter hours */
	const time_t day_s = (time_t)(day_ms / 1000);
	time_t at_s = day_s < DAY_S ? 0 : day_s - DAY_S;
	struct tm local;

	tzset();
	while (localtime_r(&at_s, &local) != NULL && timegm(&local) < day_s)
		at_s += STEP_S;
	return (uint64_t)at_s * 1000;
}

bool
tool_time(const struct tool *tool, const char *name, enum tool_tense tense, char out[RFC3339_TEXT])
{
	const char *text = tool_value(tool, name);
	uint64_t time_ms = clock_wall_ms();
	struct period period;
	struct reason why;

	out[0] = '\0';
	if (text == NULL)
		return true;
	const uint64_t ms = duration_ms(text);
	if (ms > 0 && (tense == TOOL_EXPIRY || tense == TOOL_DUE)) {
		time_ms += ms;
	} else if (ms > 0) {
		time_ms -= ms < time_ms ? ms : time_ms;
	} else if (!date_spelling_read_period(&period, text, &why) ||
	    (tense == TOOL_DUE && date_spelling_is_day(period))) {
		(void)tool_usage(tool, "--%s: %s, or a duration such as 1h; found '%.40s'", name,
		    tense == TOOL_DUE ? RFC3339_EXPECTED : why.text, text);
		return false;
	} else if (!date_spelling_is_day(period) || tense == TOOL_REPORT) {
		time_ms = period.first_ms;
	} else if (tense == TOOL_SINCE) {
		time_ms = local_day_ms(period.first_ms);
	} else {
		time_ms = local_day_ms(period.first_ms + DAY_MS) - 1;
	}
	rfc3339_format(out, time_ms);
	return true;
}
