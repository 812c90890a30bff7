/*
 * Loads the configuration, and applies a reloaded one. libyaml builds a
 * tree of keys and values with their locations; conf.def defines what they
 * mean. All errors are reported in one pass, unless the YAML syntax is wrong.
 *
 * Unneeded YAML features are refused: tags, multiple documents, tabs for
 * indentation, encodings other than UTF-8, and large files.
 */
#include "conf/conf.h"

#include "base/check.h"
#include "base/reason.h"
#include "base/text.h"
#include "base/xalloc.h"
#include "conf/diagnostic.h"
#include "conf/schema.h"
#include "conf/value.h"
#include "net/sockets.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <yaml.h>

enum {
	FILE_MAX = 256 * 1024, /* maximum file size */
	SEEN_MAX = 64,         /* at least the number of options */
	NESTING_MAX = 16,      /* levels of lists and sections */
	VALUES_MAX = 5000,     /* names, values, lists and sections in all */
};

/* The configuration that is used if no file is given. */
static const char builtin[] = "registrar: r1\n"
			      "listen:\n"
			      "  dns: [127.0.0.1:5300]\n"
			      "  http: [127.0.0.1:8164]\n";

struct loader {
	struct conf conf;
	struct diagnostics diagnostics;
	yaml_document_t document;
	/* For each option, the line in which it was set, or 0 if it has not been seen. Options from
	 * the command line get 1. */
	size_t seen[SEEN_MAX];
	/* The line of each section, indexed by the section's first option. */
	size_t seen_section[SEEN_MAX];
	/* While a --set is being parsed, this is the option that it sets, and the YAML text is just
	 * that option's value. While a whole file is being parsed, this is NULL. */
	const struct option *overridden;
};

/* The location of a scalar, or the start of a section or list. */
static struct location
location_of(const yaml_node_t *node)
{
	const yaml_mark_t *start = &node->start_mark;
	const yaml_mark_t *end = &node->end_mark;
	bool is_text = node->type == YAML_SCALAR_NODE && end->line == start->line &&
	    end->column > start->column;

	return (struct location){
		.line = start->line + 1,
		.column = start->column + 1,
		.width = is_text ? end->column - start->column : 1,
	};
}

static const char *
text_of(const yaml_node_t *node)
{
	return (const char *)node->data.scalar.value;
}

static bool
is_empty(const yaml_node_t *node)
{
	return node->type == YAML_SCALAR_NODE && node->data.scalar.length == 0;
}

/* Report a value of the wrong form. */
static void
report_form(struct loader *loader, const char *path, const char *expected, const yaml_node_t *key,
    const yaml_node_t *value)
{
	const char *quote = "";
	const char *found = "a section of options";

	if (is_empty(value)) {
		found = "nothing";
	} else if (value->type == YAML_SCALAR_NODE) {
		quote = "'";
		found = text_of(value);
	} else if (value->type == YAML_SEQUENCE_NODE) {
		found = "a list";
	}
	diagnostic_print(&loader->diagnostics, location_of(is_empty(value) ? key : value),
	    "'%s': expected %s, found %s%.60s%s", path, expected, quote, found, quote);
}

/* Set an option, or add an item to its list. */
static void
set_value(struct loader *loader, const struct option *option, const yaml_node_t *key,
    const yaml_node_t *value)
{
	static const char standard_tag[] = "tag:yaml.org,2002:";
	const char *tag = (const char *)value->tag;
	struct reason reason = { "" };

	if (value->type != YAML_SCALAR_NODE || (is_empty(value) && option->kind != KIND_TEXT))
		report_form(loader, option->path,
		    option_is_list(option->kind) ? "an address (IPv6 needs quotes)" :
						   option_expected(option->kind),
		    key, value);
	else if (!text_begins_with(tag, standard_tag))
		diagnostic_print(&loader->diagnostics, location_of(value),
		    "tags ('%.60s') are not supported", tag);
	else if (strlen(text_of(value)) != value->data.scalar.length)
		diagnostic_print(&loader->diagnostics, location_of(value),
		    "'%s': a NUL character is not allowed", option->path);
	else if (value_set(&loader->conf, option, text_of(value), &reason) != OK)
		diagnostic_print(&loader->diagnostics, location_of(value), "%s", reason.text);
}

static void
load_option(struct loader *loader, const struct option *option, const yaml_node_t *key,
    const yaml_node_t *value)
{
	if (!option_is_list(option->kind)) {
		set_value(loader, option, key, value);
		return;
	}
	/* On the command line, a list with one item may omit its brackets, which would need
	 * quoting in a shell. So may listen.peer in a file, because it rarely has more than one
	 * address. */
	const bool is_single = value->type == YAML_SCALAR_NODE &&
	    (loader->overridden != NULL || option->offset == offsetof(struct conf, peer));
	if (value->type != YAML_SEQUENCE_NODE && !is_single) {
		report_form(loader, option->path, option_expected(option->kind), key, value);
		return;
	}
	value_clear_list(&loader->conf, option);
	if (is_single) {
		set_value(loader, option, key, value);
		return;
	}
	for (const yaml_node_item_t *item = value->data.sequence.items.start;
	    item < value->data.sequence.items.top; item++)
		set_value(loader, option, key, yaml_document_get_node(&loader->document, *item));
	if (option->min > 0 && value->data.sequence.items.start == value->data.sequence.items.top)
		diagnostic_print(&loader->diagnostics,
		    (struct location){ location_of(key).line, 1, 1 },
		    "'%s': expected at least one address", option->path);
}

/*
 * Report an unknown option, and suggest a correction if there is one.
 * @param path the full path that the name would have, or NULL if the name is too long or has a dot.
 */
static void
report_unknown(struct loader *loader, struct location location, const char *name, const char *path)
{
	char suggestion[OPTION_PATH_MAX];

	if (path != NULL && !option_is_section(path) && option_suggest(suggestion, path))
		diagnostic_print(&loader->diagnostics, location,
		    "unknown option '%.60s'; did you mean '%s'?", name, suggestion);
	else
		diagnostic_print(&loader->diagnostics, location, "unknown option '%.60s'", name);
}

/*
 * Find the option or section that a key names.
 * @param section path of the enclosing section.
 * @param path out: OPTION_PATH_MAX bytes.
 * @param option out: NULL for a section.
 * @return false after an error, which is reported.
 */
static bool
find_key(struct loader *loader, const char *section, const yaml_node_t *key, char *path,
    const struct option **option)
{
	const struct location location = location_of(key);

	if (key->type != YAML_SCALAR_NODE) {
		diagnostic_print(&loader->diagnostics, location, "expected the name of an option");
		return false;
	}
	int len = snprintf(
	    path, OPTION_PATH_MAX, "%s%s%s", section, section[0] != '\0' ? "." : "", text_of(key));
	bool is_name = len < OPTION_PATH_MAX && strchr(text_of(key), '.') == NULL;
	*option = is_name ? option_find(path) : NULL;
	if (*option == NULL && !(is_name && option_is_section(path))) {
		report_unknown(loader, location, text_of(key), is_name ? path : NULL);
		return false;
	}
	size_t *seen = *option != NULL ? &loader->seen[*option - option_table] :
					 &loader->seen_section[option_section_first(path)];
	if (*seen != 0) {
		diagnostic_print(&loader->diagnostics, location,
		    "'%s' appears twice, first in line %zu", path, *seen);
		return false;
	}
	*seen = location.line;
	return true;
}

/* Read a section. @param section its path; "" for the whole file. */
static void
load_section(struct loader *loader, const char *section, const yaml_node_t *map)
{
	yaml_document_t *document = &loader->document;

	for (const yaml_node_pair_t *pair = map->data.mapping.pairs.start;
	    pair < map->data.mapping.pairs.top; pair++) {
		const yaml_node_t *key = yaml_document_get_node(document, pair->key);
		const yaml_node_t *value = yaml_document_get_node(document, pair->value);
		char path[OPTION_PATH_MAX];
		const struct option *option;
		if (!find_key(loader, section, key, path, &option))
			continue;
		if (option != NULL)
			load_option(loader, option, key, value);
		else if (value->type == YAML_MAPPING_NODE)
			load_section(loader, path, value);
		else if (!is_empty(value))
			report_form(loader, path, "a section of options", key, value);
	}
}

static void
report_missing(struct loader *loader, const struct option *option)
{
	diagnostic_print(&loader->diagnostics, (struct location){ 0 }, "'%s' is missing: %s",
	    option->path, option->help);
}

/* Check the settings of a secondary, if this is one. It needs primary.zone, primary.key and
 * primary.addresses, but no registrar name. It cannot have peers, or secondaries of its own. */
static void
check_secondary(struct loader *loader)
{
	const struct conf *conf = &loader->conf;
	const struct {
		const char *path;
		bool is_set;
		bool is_required; /* if this is false, a secondary must not have the setting */
	} settings[] = {
		{ "primary.zone", conf->primary_zone[0] != '\0', true },
		{ "primary.key", conf->primary_key[0] != '\0', true },
		{ "primary.addresses", conf->n_primaries > 0, true },
		{ "listen.peer", conf->n_peer > 0, false },
		{ "advertise", conf->has_advertise, false },
		{ "secondaries", conf->n_secondaries > 0, false },
	};

	if (!settings[0].is_set && !settings[1].is_set && !settings[2].is_set)
		return;
	loader->seen[option_find("registrar") - option_table] = 1;
	for (size_t i = 0; i < sizeof settings / sizeof settings[0]; i++) {
		if (settings[i].is_required && !settings[i].is_set)
			report_missing(loader, option_find(settings[i].path));
		else if (!settings[i].is_required && settings[i].is_set)
			diagnostic_print(&loader->diagnostics, (struct location){ 0 },
			    "'%s' needs a registrar, but 'primary' makes this a secondary: remove "
			    "one "
			    "of them",
			    settings[i].path);
	}
}

/* Require that primary.cacert and tls-name are used together. A tls-name cannot be checked
 * without primary.cacert. Without a tls-name, primary.cacert would check nothing, although the
 * operator expects it to. */
static void
check_cacert(struct loader *loader)
{
	const struct conf *conf = &loader->conf;
	const bool has_cacert = conf->primary_cacert[0] != '\0';
	bool has_name = false;

	/* After an earlier error, a setting may seem missing only because its value was refused. */
	if (loader->diagnostics.n > 0)
		return;
	for (size_t i = 0; i < conf->n_primaries; i++)
		has_name = has_name || conf->primary_tls[i].name[0] != '\0';
	if (has_name && !has_cacert)
		diagnostic_print(&loader->diagnostics, (struct location){ 0 },
		    "'primary.cacert' is missing: a tls-name needs a file with the certificate "
		    "authorities to trust, such as /etc/ssl/certs/ca-certificates.crt");
	if (has_cacert && !has_name)
		diagnostic_print(&loader->diagnostics, (struct location){ 0 },
		    "'primary.cacert' is unused without a tls-name: remove it, or write "
		    "primary.addresses as in '192.0.2.1:53 tls-port=853 tls-name=r1.example.net'");
}

static void
check_required(struct loader *loader)
{
	for (size_t i = 0; i < option_table_len; i++) {
		if (option_table[i].default_text == NULL && loader->seen[i] == 0)
			report_missing(loader, &option_table[i]);
	}
}

/* Report an error of YAML syntax. */
static void
report_yaml_error(struct loader *loader, const yaml_parser_t *parser)
{
	struct location location = {
		.line = parser->problem_mark.line + 1,
		.column = parser->problem_mark.column + 1,
		.width = 1,
	};

	if (parser->error == YAML_READER_ERROR)
		location = (struct location){ 0 };
	/*
	 * The usual cause of a syntax error is an unquoted IPv6 address such as [::1]:53, so add a
	 * hint if the error is at such a colon. libyaml's index counts characters and not bytes,
	 * but in a configuration they are nearly always the same.
	 */
	size_t at = parser->problem_mark.index;
	bool is_colon = parser->error != YAML_READER_ERROR && at + 1 < loader->diagnostics.len &&
	    loader->diagnostics.text[at] == ':' &&
	    (unsigned char)loader->diagnostics.text[at + 1] > ' ';
	diagnostic_print(&loader->diagnostics, location, "%s%s%s%s",
	    parser->context != NULL ? parser->context : "", parser->context != NULL ? ": " : "",
	    parser->problem != NULL ? parser->problem : "cannot be read",
	    is_colon ? "; write an IPv6 address in quotes, as \"[::1]:53\"" : "");
}

/* Set an option to a text as it stands, without parsing the text as YAML. */
static void
set_literal(struct loader *loader, const struct option *option, const char *text)
{
	struct reason reason = { "" };

	loader->seen[option - option_table] = 1;
	if (value_set(&loader->conf, option, text, &reason) != OK)
		diagnostic_print(&loader->diagnostics, (struct location){ 0 }, "%s", reason.text);
}

static void
load_root(struct loader *loader)
{
	yaml_document_t *document = &loader->document;
	const yaml_node_t *root = yaml_document_get_root_node(document);

	if (loader->overridden != NULL && root == NULL)
		set_literal(loader, loader->overridden, "");
	else if (loader->overridden != NULL)
		load_option(loader, loader->overridden, root, root);
	else if (root != NULL && root->type == YAML_MAPPING_NODE)
		load_section(loader, "", root);
	else if (root != NULL && !is_empty(root))
		diagnostic_print(&loader->diagnostics, location_of(root),
		    "expected options such as 'registrar: r1'");
}

static bool
begin_parser(struct loader *loader, yaml_parser_t *parser)
{
	if (yaml_parser_initialize(parser) == 0) {
		diagnostic_print(&loader->diagnostics, (struct location){ 0 }, "not enough memory");
		return false;
	}
	yaml_parser_set_encoding(parser, YAML_UTF8_ENCODING);
	yaml_parser_set_input_string(
	    parser, (const unsigned char *)loader->diagnostics.text, loader->diagnostics.len);
	return true;
}

/* Refuse a text that is nested too deeply, or has too many values, before it is loaded. libyaml's
 * time grows with the square of the depth, and of the count of anchors. An error of syntax is left
 * to the loading.
 * @return false if the text is refused. */
static bool
check_size(struct loader *loader)
{
	struct location location = { .width = 1 };
	yaml_event_type_t type = YAML_NO_EVENT;
	unsigned n_values = 0;
	unsigned depth = 0;
	yaml_parser_t parser;
	yaml_event_t event;

	if (!begin_parser(loader, &parser))
		return false;
	while (depth <= NESTING_MAX && n_values <= VALUES_MAX && type != YAML_STREAM_END_EVENT &&
	    yaml_parser_parse(&parser, &event) != 0) {
		type = event.type;
		const bool opens =
		    type == YAML_SEQUENCE_START_EVENT || type == YAML_MAPPING_START_EVENT;
		depth += opens;
		depth -= type == YAML_SEQUENCE_END_EVENT || type == YAML_MAPPING_END_EVENT;
		n_values += opens || type == YAML_SCALAR_EVENT || type == YAML_ALIAS_EVENT;
		location.line = event.start_mark.line + 1;
		location.column = event.start_mark.column + 1;
		yaml_event_delete(&event);
	}
	yaml_parser_delete(&parser);
	if (depth > NESTING_MAX)
		diagnostic_print(&loader->diagnostics, location,
		    "nested more than %d levels deep: check the brackets and the indentation",
		    NESTING_MAX);
	else if (n_values > VALUES_MAX)
		diagnostic_print(&loader->diagnostics, location,
		    "more than %d values: is this a configuration of e164d?", VALUES_MAX);
	return depth <= NESTING_MAX && n_values <= VALUES_MAX;
}

/* Parse loader->diagnostics.text, and set the options in it.
 * @return false if the text has no YAML document that could be read. */
static bool
load_text(struct loader *loader)
{
	yaml_document_t *document = &loader->document;
	yaml_parser_t parser;

	if (!check_size(loader) || !begin_parser(loader, &parser))
		return false;
	const bool has_document = yaml_parser_load(&parser, document) != 0;
	bool is_parsed = has_document;
	if (is_parsed) {
		load_root(loader);
		yaml_document_delete(document);
		is_parsed = yaml_parser_load(&parser, document) != 0;
	}
	if (!is_parsed) {
		report_yaml_error(loader, &parser);
	} else {
		const yaml_node_t *more = yaml_document_get_root_node(document);
		if (more != NULL)
			diagnostic_print(&loader->diagnostics, location_of(more),
			    "a second document is not allowed");
		yaml_document_delete(document);
	}
	yaml_parser_delete(&parser);
	return has_document;
}

/*
 * Refuse characters that libyaml would accept, or reject with an unhelpful
 * message.
 * @return false if the text has such a character.
 */
static bool
check_characters(struct loader *loader)
{
	const unsigned char *text = (const unsigned char *)loader->diagnostics.text;
	size_t len = loader->diagnostics.len;
	struct location location = { .line = 1, .column = 1, .width = 1 };
	bool is_indent = true;

	for (size_t i = 0; i < len;) {
		size_t step = utf8_length(text + i, len - i);
		bool is_control =
		    text[i] < 0x20 && text[i] != '\n' && text[i] != '\r' && text[i] != '\t';
		if (step == 0 || is_control || text[i] == 0x7f) {
			diagnostic_print(&loader->diagnostics, location,
			    step == 0 ? "byte 0x%02x is not UTF-8" :
					"control character 0x%02x is not allowed",
			    text[i]);
			return false;
		}
		if (text[i] == '\t' && is_indent) {
			diagnostic_print(&loader->diagnostics, location,
			    "a tab is used for indentation: use spaces");
			return false;
		}
		is_indent = text[i] == '\n' || (is_indent && text[i] == ' ');
		location.column = text[i] == '\n' ? 1 : location.column + 1;
		location.line += text[i] == '\n';
		i += step;
	}
	return true;
}

/* Read the whole file. After an error, print it, set *status, and return NULL. */
static char *
read_file(const char *path, size_t *len, enum status *status, FILE *errors)
{
	FILE *file = fopen(path, "rb");
	char *text = xmalloc(FILE_MAX + 1);

	if (file == NULL) {
		*status = errno == ENOENT ? ERR_NOT_FOUND : ERR_IO;
		fprintf(errors, "%s: error: cannot be opened: %s\n", path, strerror(errno));
		goto fail;
	}
	*len = fread(text, 1, FILE_MAX + 1, file);
	if (ferror(file) != 0) {
		*status = ERR_IO;
		fprintf(errors, "%s: error: cannot be read: %s\n", path, strerror(errno));
		goto fail;
	}
	if (*len > FILE_MAX) {
		*status = ERR_MALFORMED;
		fprintf(errors, "%s: error: larger than %d bytes\n", path, FILE_MAX);
		goto fail;
	}
	fclose(file);
	return text;
fail:
	if (file != NULL)
		fclose(file);
	free(text);
	return NULL;
}

/* Apply one --set. */
static void
load_setting(struct loader *loader, const char *setting)
{
	const char *equals = strchr(setting, '=');
	char path[OPTION_PATH_MAX];

	if (equals == NULL) {
		diagnostic_print(&loader->diagnostics, (struct location){ 0 },
		    "expected NAME=VALUE, found '%.60s'", setting);
		return;
	}
	snprintf(path, sizeof path, "%.*s", (int)(equals - setting), setting);
	loader->overridden = option_find(path);
	if (loader->overridden == NULL) {
		report_unknown(loader, (struct location){ 0 }, path, path);
		return;
	}
	loader->seen[loader->overridden - option_table] = 1;
	loader->diagnostics.text = equals + 1;
	loader->diagnostics.len = strlen(equals + 1);
	if (check_characters(loader))
		(void)load_text(loader);
}

/* Without a configuration file, the control socket defaults to the state directory, so that
 * e164d need not run as root. */
static void
place_socket(struct loader *loader)
{
	const struct option *control = option_find("listen.control");
	char path[CONF_PATH_MAX + 16];

	if (loader->seen[control - option_table] != 0)
		return;
	snprintf(path, sizeof path, "%s/control.sock", loader->conf.state);
	if (value_set(&loader->conf, control, path, NULL) != OK)
		diagnostic_print(&loader->diagnostics, (struct location){ 0 },
		    "the path is too long to hold the control socket: use a relative path, or "
		    "--set listen.control=PATH");
}

static void
load_command_line(struct loader *loader, const struct conf_source *source)
{
	const char *file = loader->diagnostics.path;

	loader->diagnostics.path = "--set";
	for (size_t i = 0; i < source->n_settings; i++)
		load_setting(loader, source->settings[i]);
	loader->diagnostics.path = "--state";
	if (source->state != NULL)
		set_literal(loader, option_find("state"), source->state);
	if (source->path == NULL)
		place_socket(loader);
	loader->diagnostics.path = file;
}

/*
 * Remove [::] from a list of listeners if the kernel lacks IPv6, so that one configuration suits
 * all hosts. The list is never emptied: if [::] is its only address, it stays, and opening it fails
 * later.
 */
static void
drop_unsupported(struct net_address *list, size_t *n)
{
	for (size_t i = *n; i > 0 && *n > 1; i--) {
		if (sockets_is_wildcard(&list[i - 1]) && !sockets_has_family(&list[i - 1])) {
			memmove(&list[i - 1], &list[i], (*n - i) * sizeof list[0]);
			(*n)--;
		}
	}
}

enum status
conf_load(struct conf *out, const struct conf_source *source, FILE *errors)
{
	enum status status = OK;
	size_t len = strlen(builtin);
	char *file = NULL;

	if (source->path != NULL && (file = read_file(source->path, &len, &status, errors)) == NULL)
		return status;
	const char *text = file != NULL ? file : builtin;
	const size_t bom = len >= 3 && memcmp(text, "\xef\xbb\xbf", 3) == 0 ? 3 : 0;
	struct loader *loader = xcalloc(1, sizeof *loader);
	ensure(option_table_len <= SEEN_MAX);
	loader->diagnostics = (struct diagnostics){ .path = conf_source_name(source),
		.text = text + bom,
		.len = len - bom,
		.out = errors };
	value_set_defaults(&loader->conf);
	if (check_characters(loader) && load_text(loader)) {
		load_command_line(loader, source);
		check_secondary(loader);
		check_required(loader);
		check_cacert(loader);
		drop_unsupported(loader->conf.dns, &loader->conf.n_dns);
		drop_unsupported(loader->conf.tls, &loader->conf.n_tls);
		drop_unsupported(loader->conf.https, &loader->conf.n_https);
		drop_unsupported(loader->conf.peer, &loader->conf.n_peer);
	}
	diagnostic_summary(&loader->diagnostics);
	if (loader->diagnostics.n > 0)
		status = ERR_MALFORMED;
	else
		*out = loader->conf;
	free(loader);
	free(file);
	return status;
}

bool
conf_find_socket(struct conf *out, const char *path)
{
	char line[2 * CONF_PATH_MAX];
	unsigned n_found = 0;

	value_set_defaults(out);
	FILE *file = fopen(path, "r");
	if (file == NULL)
		return false;
	for (size_t n = 0;
	    n < FILE_MAX && ftell(file) < FILE_MAX && fgets(line, sizeof line, file) != NULL; n++) {
		line[strcspn(line, "#")] = '\0';
		char *value = strstr(line, "control:");
		if (value == NULL)
			continue;
		value += strlen("control:");
		value += strspn(value, " \t\"'");
		value[strcspn(value, " \t\"',}\r\n")] = '\0';
		n_found += value_set(out, option_find("listen.control"), value, NULL) == OK;
	}
	fclose(file);
	return n_found == 1;
}

const char *
conf_source_name(const struct conf_source *source)
{
	return source->path != NULL ? source->path : "(command line)";
}

/* --- reloading */

_Static_assert(sizeof((struct conf *)0)->version_bind == sizeof((struct conf *)0)->id_server,
    "texts have one size");
_Static_assert(
    sizeof((struct conf *)0)->state == sizeof((struct conf *)0)->control, "paths have one size");

static bool
is_same_tls(const struct conf_primary_tls *a, const struct conf_primary_tls *b)
{
	return a->port == b->port && strcmp(a->pin, b->pin) == 0 && strcmp(a->name, b->name) == 0;
}

/* Whether two lists have the same items in the same order. */
static bool
is_same_list(const struct conf *a, const struct conf *b, const struct option *option)
{
	const struct net_address *list_a = (const void *)((const char *)a + option->offset);
	const struct net_address *list_b = (const void *)((const char *)b + option->offset);
	size_t n_a = 0;
	size_t n_b = 0;

	memcpy(&n_a, (const char *)a + option->companion, sizeof n_a);
	memcpy(&n_b, (const char *)b + option->companion, sizeof n_b);
	for (size_t i = 0; i < n_a && n_a == n_b; i++) {
		if (!net_address_equal(&list_a[i], &list_b[i]))
			return false;
		if (option->kind == KIND_SECONDARIES &&
		    strcmp(a->secondary_keys[i], b->secondary_keys[i]) != 0)
			return false;
		if (option->kind == KIND_PRIMARIES &&
		    !is_same_tls(&a->primary_tls[i], &b->primary_tls[i]))
			return false;
	}
	return n_a == n_b;
}

static bool
is_text(enum option_kind kind)
{
	return kind == KIND_NAME || kind == KIND_PATH || kind == KIND_SOCKET || kind == KIND_TEXT;
}

static bool
is_same_value(const struct conf *a, const struct conf *b, const struct option *option)
{
	const char *field_a = (const char *)a + option->offset;
	const char *field_b = (const char *)b + option->offset;

	if (option_size(option->kind) == 0)
		return is_same_list(a, b, option);
	if (is_text(option->kind))
		return strcmp(field_a, field_b) == 0;
	if (option->kind == KIND_ENDPOINT)
		return endpoint_equal((const void *)field_a, (const void *)field_b);
	return memcmp(field_a, field_b, option_size(option->kind)) == 0;
}

static void
copy_option(struct conf *now, const struct conf *loaded, const struct option *option)
{
	char *to = (char *)now + option->offset;
	const char *from = (const char *)loaded + option->offset;

	if (option_size(option->kind) > 0) {
		memcpy(to, from, option_size(option->kind));
		return;
	}
	memcpy(to, from, option->max * sizeof(struct net_address));
	memcpy((char *)now + option->companion, (const char *)loaded + option->companion,
	    sizeof now->n_dns);
	if (option->kind == KIND_SECONDARIES)
		memcpy(now->secondary_keys, loaded->secondary_keys, sizeof now->secondary_keys);
	if (option->kind == KIND_PRIMARIES)
		memcpy(now->primary_tls, loaded->primary_tls, sizeof now->primary_tls);
}

void
conf_apply(struct conf *now, const struct conf *loaded, struct conf_changes *applied,
    struct conf_changes *waiting)
{
	applied->n = 0;
	waiting->n = 0;
	ensure(option_table_len < CONF_CHANGES_MAX);
	for (size_t i = 0; i < option_table_len; i++) {
		const struct option *option = &option_table[i];
		if (is_same_value(now, loaded, option))
			continue;
		struct conf_changes *list = option->when == AT_RELOAD ? applied : waiting;
		list->paths[list->n++] = option->path;
		if (option->when == AT_RELOAD)
			copy_option(now, loaded, option);
	}
}
