/* Reads the names of values from the command line (value_name.h). */
#include "e164ctl/input/value_name.h"

#include "base/text.h"
#include "csv/heading.h"
#include "csv/values.h"
#include "model/label.h"

#include <ctype.h>
#include <string.h>

bool
value_name_is_label(const char *name)
{
	const struct value_type *type = value_type_find(name);

	return type != NULL && value_is_label(type);
}

/* Whether a name has only words, and the signs that join them. A heading's other punctuation is
 * ignored, but here it may belong to an operator such as != or +=. */
static bool
is_only_words(const char *name)
{
	for (const char *c = name; *c != '\0'; c++) {
		if (!isalnum((uint8_t)*c) && (strchr(" -_", *c) == NULL || c[1] == '\0'))
			return false;
	}
	return true;
}

bool
value_name_read(char out[VALUE_NAME_CAP], struct blob typed)
{
	static const char *const reservation[] = { "reserved_for", "reserved_until" };

	typed = text_trim(typed);
	(void)snprintf(out, VALUE_NAME_CAP, "%.*s", (int)typed.len, (const char *)typed.data);
	if (typed.len >= VALUE_NAME_CAP)
		return false;
	if (value_respell_label(out))
		return label_name_is_valid(blob_of_text(out));
	if (text_begins_with(out, "x-"))
		return strchr("!<>~+", out[typed.len - 1]) == NULL;
	if (!is_only_words(out))
		return false;
	for (size_t i = 0; i < sizeof reservation / sizeof reservation[0]; i++) {
		if (heading_equals(typed, blob_of_text(reservation[i]))) {
			(void)snprintf(out, VALUE_NAME_CAP, "%s", reservation[i]);
			return true;
		}
	}
	const char *name = value_name_of(out);
	if (value_type_find(name) == NULL)
		return false;
	memmove(out, name, strlen(name) + 1);
	return true;
}

int
value_name_refuse(const struct tool *tool, const char *name)
{
	struct reason names[2] = { { "" }, { "" } }; /* public and private */
	struct reason label;

	reason_set(&label, "%s", name);
	if (value_respell_label(label.text))
		return tool_usage(tool, "'%.60s': " LABEL_NAME_ERROR, name);
	reason_set(&label, "my-%s", name);
	if (!value_respell_label(label.text) || !label_name_is_valid(blob_of_text(label.text)))
		reason_set(&label, "my-NAME");
	for (const struct value_type *t = NULL; (t = value_type_next(t)) != NULL;) {
		const struct reason before = names[value_is_private(t)];
		reason_set(&names[value_is_private(t)], "%s %s%s", before.text, t->name,
		    value_is_pattern(t) ? "NAME" : "");
	}
	return tool_usage(tool,
	    "unknown attribute '%.60s'; expected one of these\n  public: %s\n  private:%s\n"
	    "For a private value of your own, write %s; x-%s would be public in DNS.\n"
	    "Calls go to route=sip:USER@HOST. The caller name is cnam, the subscriber is\n"
	    "assignee, and --ocn names a carrier. See also 'port', 'release' and 'lock'.",
	    name, names[0].text, names[1].text, label.text, label.text + strlen("my-"));
}
