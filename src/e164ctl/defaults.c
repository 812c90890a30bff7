/*
 * Defaults for --server and its companions, from the environment and from the
 * user's configuration file.
 */
#include "e164ctl/tool.h"

#include <yaml.h>

#include <limits.h>
#include <stdlib.h>
#include <string.h>

static const char *const names[] = { "server", "key", "cacert", "pin-sha256" };

enum { NAMES = sizeof names / sizeof names[0], VALUE_MAX = 4096 };

/* What the file says, by the index of the name; "": nothing. */
static char values[NAMES][VALUE_MAX];

/* @return NULL if a node is no short scalar. */
static const char *
scalar_of(const yaml_node_t *node)
{
	return node->type == YAML_SCALAR_NODE &&
		node->data.scalar.length < VALUE_MAX / 2 ?
	    (const char *)node->data.scalar.value :
	    NULL;
}

/* @return the line of the first error, or 0. */
static size_t
read_document(yaml_document_t *document, const char *home)
{
	const yaml_node_t *root = yaml_document_get_root_node(document);

	if (root == NULL)
		return 0;
	if (root->type != YAML_MAPPING_NODE)
		return root->start_mark.line + 1;
	for (const yaml_node_pair_t *pair = root->data.mapping.pairs.start;
	     pair < root->data.mapping.pairs.top; pair++) {
		const yaml_node_t *key = yaml_document_get_node(document,
		    pair->key);
		const char *name = scalar_of(key);
		const char *value = scalar_of(yaml_document_get_node(document,
		    pair->value));
		size_t i = 0;
		while (name != NULL && i < NAMES && strcmp(names[i], name) != 0)
			i++;
		if (name == NULL || value == NULL || i == NAMES)
			return key->start_mark.line + 1;
		const bool is_in_home = strncmp(value, "~/", 2) == 0;
		snprintf(values[i], VALUE_MAX, "%s%s", is_in_home ? home : "",
		    value + is_in_home);
	}
	return 0;
}

/* @return false after printing an error. */
static bool
read_file(void)
{
	const char *xdg = getenv("XDG_CONFIG_HOME");
	const char *home = getenv("HOME") != NULL ? getenv("HOME") : "";
	const bool has_xdg = xdg != NULL && xdg[0] == '/';
	char path[PATH_MAX];
	yaml_parser_t parser;
	yaml_document_t document;

	snprintf(path, sizeof path, "%s%s/e164ctl/config.yaml",
	    has_xdg ? xdg : home, has_xdg ? "" : "/.config");
	FILE *file = fopen(path, "re");
	if (file == NULL) /* under sudo -u, HOME may be somebody else's */
		return true;
	(void)yaml_parser_initialize(&parser);
	yaml_parser_set_input_file(&parser, file);
	size_t line = 0;
	if (yaml_parser_load(&parser, &document)) {
		line = read_document(&document, home);
		yaml_document_delete(&document);
	} else {
		line = parser.problem_mark.line + 1;
	}
	yaml_parser_delete(&parser);
	(void)fclose(file);
	if (line > 0)
		fprintf(stderr,
		    "e164ctl: %s:%zu: expected server, key, cacert or "
		    "pin-sha256, a colon, and a value\n",
		    path, line);
	return line == 0;
}

static void
set_default(struct tool *tool, const char *name, const char *value)
{
	if (value != NULL && value[0] != '\0' && !tool_flag(tool, name))
		tool_set_option(tool, name, strlen(name), value);
}

bool
tool_add_defaults(struct tool *tool)
{
	if (!read_file())
		return false;
	set_default(tool, "server", getenv("E164_SERVER"));
	set_default(tool, "server", values[0]);
	const char *server = tool_value(tool, "server");
	if (server == NULL)
		return true;
	set_default(tool, "key", getenv("E164_KEY"));
	/* the file's key must not go to another registry than the file's */
	for (size_t i = 1; i < NAMES && strcmp(server, values[0]) == 0; i++)
		set_default(tool, names[i], values[i]);
	return true;
}
