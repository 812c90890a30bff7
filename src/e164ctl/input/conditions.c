/* Reads the conditions of --where (conditions.h). */
#include "e164ctl/input/conditions.h"

#include "base/text.h"
#include "csv/values.h"
#include "e164ctl/input/value_name.h"

#include <string.h>
#include <strings.h>

/* @return the exit code. */
static int
read_name(const struct tool *tool, char out[VALUE_NAME_CAP], struct blob typed, const char *value)
{
	typed = text_trim(typed);
	if (value_name_read(out, typed)) {
		if (value_name_is_label(out) ||
		    (strlen(out) == typed.len &&
			strncasecmp(out, (const char *)typed.data, typed.len) == 0))
			return EXIT_DONE;
		return tool_usage(tool, "--where: there is no value '%.*s': write %s",
		    (int)typed.len, (const char *)typed.data, out);
	}
	if (strcasecmp(out, "ocn") == 0)
		return tool_usage(tool, "to select a carrier's numbers, use --ocn");
	if (strcasecmp(out, "status") == 0 && tool_option_has_value(tool, "status"))
		return tool_usage(tool, "--where selects by values; write --status %.40s", value);
	if (strcasecmp(out, "status") == 0)
		return tool_usage(
		    tool, "--where selects by values; for a status, use 'e164ctl list --status'");
	if (strcasecmp(out, "number") == 0)
		return tool_usage(
		    tool, "--where selects by values; give a number or prefix as an argument");
	return value_name_refuse(tool, out);
}

/* @return the exit code. */
static int
add_condition(const struct tool *tool, json_t *conditions, const char *word)
{
	const size_t len = strcspn(word, "=");
	char name[VALUE_NAME_CAP];

	if (strcspn(word, "!<>~") < len || text_begins_with(word + len, "=="))
		return tool_usage(tool,
		    "--where '%.100s': only equality exists: write NAME=VALUE, or NAME= for a "
		    "value that is not set",
		    word);
	if (len == 0 || word[len] == '\0')
		return tool_usage(tool,
		    "--where '%.100s': expected NAME=VALUE, such as my-account=C12, or NAME= for a "
		    "value that is not set",
		    word);
	const char *text = word + len + 1;
	/* In "NAME = VALUE", the blanks belong to the sign. */
	if (word[len - 1] == ' ')
		text += strspn(text, " ");
	if (read_name(tool, name, (struct blob){ (const uint8_t *)word, len }, text) != EXIT_DONE)
		return EXIT_USAGE;
	if (json_object_get(conditions, name) != NULL)
		return tool_usage(tool,
		    "--where names %.100s twice, but all conditions must hold: run a command for "
		    "each value",
		    name);
	if (strcmp(name, "suspended") == 0 && strcmp(text, "no") == 0)
		text = "";
	json_t *value = json_string(text);
	/* The registrar stores a routing number without its punctuation. */
	if (strcmp(name, "lrn") == 0)
		value_compact_lrn(value);
	if (json_object_set_new(conditions, name, value) != 0)
		return tool_usage(tool, "--where: expected text in UTF-8");
	return EXIT_DONE;
}

json_t *
conditions_read(const struct tool *tool)
{
	json_t *conditions = json_object();
	const char *word;

	for (size_t i = 0; (word = tool_value_at(tool, "where", i)) != NULL; i++) {
		if (add_condition(tool, conditions, word) != EXIT_DONE) {
			json_decref(conditions);
			return NULL;
		}
	}
	return conditions;
}

void
conditions_add_to_query(json_t *query, json_t *conditions)
{
	json_t *words = json_array();

	for (void *at = json_object_iter(conditions); at != NULL;
	    at = json_object_iter_next(conditions, at))
		json_array_append_new(words,
		    json_sprintf("%s=%s", json_object_iter_key(at),
			json_string_value(json_object_iter_value(at))));
	json_object_set_new(query, "where", words);
}

int
conditions_refuse_argument(const struct tool *tool, const char *word)
{
	return tool_usage(tool,
	    "'%.100s' has no place beside --where: repeat --where for each condition, and quote a "
	    "value that has spaces, as in --where 'assignee=Acme Ltd'",
	    word);
}
