/*
 * Defaults for --server, --key, --cacert and --pin-sha256, from the environment and from the user's
 * configuration file. `login` writes that file, `logout` removes it, and `whoami` shows its effect.
 */
#include "e164ctl/client/rest.h"

#include "base/sys/file.h"
#include "crypto/crypto.h"
#include "e164ctl/output/terminal.h"

#include <yaml.h>

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const char config_file[] = "e164ctl/config.yaml";
static const char key_copy[] = "e164ctl/login.key";
static const char *const names[] = { "server", "key", "cacert", "pin-sha256" };

enum { NAMES = sizeof names / sizeof names[0], VALUE_MAX = 4096, LOGIN_FILE_MAX = 16384 };

/* The values from the file, in the order of `names`. A missing value is "". */
static char values[NAMES][VALUE_MAX];

/* Return the text of a YAML node, or NULL if the node is not a scalar or is too long. */
static const char *
scalar_of(const yaml_node_t *node)
{
	if (node->type != YAML_SCALAR_NODE || node->data.scalar.length >= VALUE_MAX / 2)
		return NULL;
	return (const char *)node->data.scalar.value;
}

/* Copy the file's settings into `values`. @return the line of the first error, or 0. */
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
		const yaml_node_t *key = yaml_document_get_node(document, pair->key);
		const char *name = scalar_of(key);
		const char *value = scalar_of(yaml_document_get_node(document, pair->value));
		size_t i = 0;
		while (name != NULL && i < NAMES && strcmp(names[i], name) != 0)
			i++;
		if (name == NULL || value == NULL || i == NAMES)
			return key->start_mark.line + 1;
		const bool is_in_home = text_begins_with(value, "~/");
		snprintf(values[i], VALUE_MAX, "%s%s", is_in_home ? home : "", value + is_in_home);
	}
	return 0;
}

static const char *
home_directory(void)
{
	return getenv("HOME") != NULL ? getenv("HOME") : "";
}

/* Make a path below $XDG_CONFIG_HOME, or else below ~/.config. @return out. */
static char *
user_path(char out[PATH_MAX], const char *tail)
{
	const char *xdg = getenv("XDG_CONFIG_HOME");

	if (xdg != NULL && xdg[0] == '/')
		snprintf(out, PATH_MAX, "%s/%s", xdg, tail);
	else
		snprintf(out, PATH_MAX, "%s/.config/%s", home_directory(), tail);
	return out;
}

/* @return false after printing an error. */
static bool
read_file(void)
{
	char path[PATH_MAX];
	yaml_parser_t parser;
	yaml_document_t document;
	unsigned char text[LOGIN_FILE_MAX];
	struct reason reason;
	size_t len;

	const enum status status =
	    file_load(user_path(path, config_file), text, sizeof text, &len, &reason);
	if (status == ERR_TOO_LONG) {
		fprintf(stderr, "e164ctl: %s: remove it, and log in again\n", reason.text);
		return false;
	}
	/* Ignore other errors, because under `sudo -u` HOME may be another user's directory. */
	if (status != OK)
		return true;
	(void)yaml_parser_initialize(&parser);
	yaml_parser_set_input_string(&parser, text, len);
	size_t line = 0;
	if (yaml_parser_load(&parser, &document)) {
		line = read_document(&document, home_directory());
		yaml_document_delete(&document);
	} else {
		line = parser.problem_mark.line + 1;
	}
	yaml_parser_delete(&parser);
	if (line > 0)
		fprintf(stderr,
		    "e164ctl: %s:%zu: expected server, key, cacert or pin-sha256, a colon, and a "
		    "value\n",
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
	/* Use the file's other settings only with the file's server, so that its key is never
	 * sent to another registry. */
	for (size_t i = 1; i < NAMES && strcmp(server, values[0]) == 0; i++)
		set_default(tool, names[i], values[i]);
	return true;
}

/* --- login, logout, whoami */

static enum status
remove_file(const char *name, struct reason *reason)
{
	char path[PATH_MAX];

	if (unlink(user_path(path, name)) != 0 && errno != ENOENT)
		return file_error(reason, "remove", path);
	return OK;
}

static enum status
store_key(const char *from, struct reason *reason)
{
	char text[KEY_FILE_READ_MAX];
	char path[PATH_MAX];
	size_t len = 0;

	(void)mkdir(user_path(path, ""), 0700); /* file_replace reports errors */
	(void)mkdir(user_path(path, "e164ctl"), 0700);
	enum status status = file_load(from, text, sizeof text, &len, reason);
	/* Remove the old configuration first. Otherwise a failure could leave the new key paired
	 * with the old server. */
	if (status == OK)
		status = remove_file(config_file, reason);
	if (status == OK)
		status =
		    file_replace(&file_ops_system, user_path(path, key_copy), text, len, reason);
	sec_wipe(text, sizeof text);
	return status;
}

static enum status
store_login(const struct tool *tool, struct reason *reason)
{
	const char *cacert = tool_value(tool, "cacert");
	char absolute[PATH_MAX];
	char path[PATH_MAX];

	if (cacert != NULL && realpath(cacert, absolute) == NULL)
		return file_error(reason, "find", cacert);
	json_t *login = json_pack(
	    "{ss,ss}", "server", tool_value(tool, "server"), "key", user_path(path, key_copy));
	bool is_text = login != NULL;
	if (cacert != NULL && json_object_set_new(login, "cacert", json_string(absolute)) != 0)
		is_text = false;
	json_object_set_new(login, "pin-sha256", json_string(tool_value(tool, "pin-sha256")));
	char *text = json_dumps(login, JSON_INDENT(2)); /* JSON is YAML */
	enum status status = ERR_BAD_VALUE;
	if (is_text)
		status = store_key(tool_value(tool, "key"), reason);
	else
		reason_set(reason, "cannot store a path that is not UTF-8");
	if (status == OK)
		status = file_replace(
		    &file_ops_system, user_path(path, config_file), text, strlen(text), reason);
	free(text);
	json_decref(login);
	return status;
}

int
run_login(const struct tool *tool)
{
	struct reason reason = { "" };

	if (!tool_flag(tool, "server") || !tool_flag(tool, "key"))
		return tool_usage(tool, "expected --server URL and --key FILE");
	const int code = run_whoami(tool);
	if (code != EXIT_DONE)
		return code;
	const enum status status = store_login(tool, &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	fputs("logged in: commands no longer need --server and --key\n", stderr);
	if (getenv("E164_SERVER") != NULL || getenv("E164_KEY") != NULL)
		fputs("e164ctl: warning: E164_SERVER and E164_KEY override the login: unset them\n",
		    stderr);
	return EXIT_DONE;
}

int
run_logout(const struct tool *tool)
{
	struct reason reason = { "" };

	if (!tool_expect(tool, 0, 0, ""))
		return EXIT_USAGE;
	enum status status = remove_file(config_file, &reason);
	if (status == OK)
		status = remove_file(key_copy, &reason);
	return status == OK ? EXIT_DONE : tool_fail(status, &reason);
}

static void
print_caller(json_t *caller)
{
	const struct terminal terminal = terminal_of(stdout);
	const char *name;
	json_t *value;

	json_object_foreach(caller, name, value)
	{
		if (!json_is_string(value))
			continue;
		printf("%-10s", name);
		terminal_plain(&terminal, json_string_value(value));
		putchar('\n');
	}
}

int
run_whoami(const struct tool *tool)
{
	json_t *login = NULL;

	if (!tool_expect(tool, 0, 0, ""))
		return EXIT_USAGE;
	const int code = rest_json(tool, &login, "GET", NULL, NULL, "/v1/login");
	json_t *caller = json_pack("{ss*,ss*,sO*,sO*,sO*,sO*}", "server",
	    tool->conf != NULL ? tool->conf->control : tool_value(tool, "server"), "key_file",
	    tool_value(tool, "key"), "key", json_object_get(login, "name"), "role",
	    json_object_get(login, "role"), "ocn", json_object_get(login, "ocn"), "scope",
	    json_object_get(login, "scope"));
	/* Print this even if the call has failed, to show which server and key were tried. */
	if (tool_flag(tool, "json"))
		rest_print(caller);
	else
		print_caller(caller);
	json_decref(caller);
	json_decref(login);
	return code;
}
