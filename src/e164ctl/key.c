/*
 * `key add`, `key rotate`, `key list`, `key revoke`. A secret is printed once,
 * as a key file; the registry never shows it again.
 */
#include "e164ctl/tool.h"

#include "base/text.h"

#include "base/sys/clock.h"
#include "model/attribute.h"

#include <getopt.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

/* Options of the commands. */
struct key_options {
	const char *name;
	const char *role; /* NULL if not given; so are the others */
	const char *ocn;
	const char *algorithm;
	const char *may;
	uint64_t until_ms; /* 0: not given */
	bool is_all;       /* then name is NULL */
};

/* Read the options. @return false after printing an error. */
static bool
read_options(struct key_options *out, const struct tool *tool)
{
	/* tool_option refuses those that commands.def does not list for the
	 * command */
	static const struct option options[] = {
		{ "role", required_argument, NULL, 'r' },
		{ "ocn", required_argument, NULL, 'o' },
		{ "algorithm", required_argument, NULL, 'a' },
		{ "may", required_argument, NULL, 'm' },
		{ "until", required_argument, NULL, 'u' },
		{ "all", no_argument, NULL, 'A' },
		{ NULL, 0, NULL, 0 },
	};
	uint64_t slot = 0;
	int n_rest = 0;
	int opt;

	*out = (struct key_options){ .name = NULL };
	while ((opt = tool_option(tool, options)) != -1) {
		if (opt == '?')
			return false;
		if (opt == 'r')
			out->role = optarg;
		else if (opt == 'm')
			out->may = optarg;
		else if (opt == 'u' &&
		    (!tool_since(optarg, &slot, &out->until_ms) ||
			out->until_ms <= clock_wall_ms()))
			return tool_usage(tool,
				   "--until: expected a day in the future, "
				   "such as "
				   "2036-03-31; found '%.40s'",
				   optarg) == EXIT_DONE;
		else if (opt == 'u')
			continue;
		else if (opt == 'a')
			out->algorithm = optarg;
		else if (opt == 'A')
			out->is_all = true;
		else
			out->ocn = optarg;
	}
	char **rest = tool_rest(tool, &n_rest);
	if (out->is_all && n_rest == 0)
		return true;
	if (n_rest != 1 || out->is_all)
		(void)tool_usage(tool,
		    out->is_all ? "--all and a name exclude each other" :
				  "expected one name for the key");
	out->name = rest[0];
	return n_rest == 1 && !out->is_all;
}

static void
set_text(struct json_message *call, const char *key, const char *text)
{
	if (text != NULL)
		message_set_text(call, key, text);
}

/* Make a call about a key, and print the key file if the answer has one. */
static int
call_key(const struct tool *tool, const char *verb,
    const struct key_options *key)
{
	struct json_message *call = message_create();
	struct json_message *reply = NULL;
	struct reason reason = { "" };

	set_text(call, "verb", verb);
	set_text(call, "name", key->name);
	set_text(call, "role", key->role);
	set_text(call, "ocn", key->ocn);
	set_text(call, "algorithm", key->algorithm);
	set_text(call, "may", key->may);
	if (key->until_ms > 0)
		message_set_number(call, "until_ms", key->until_ms);
	enum status status = tool_call(tool, call, &reply, &reason);
	message_destroy(call);
	if (status != OK)
		return tool_fail(status, &reason);
	const char *file = message_text(reply, "file");
	if (file != NULL)
		fputs(file, stdout);
	const char *note = message_text(reply, "note");
	if (note != NULL)
		puts(note);
	message_destroy(reply);
	if (fflush(stdout) == 0)
		return EXIT_DONE;
	/* the registry never shows the secret again */
	fputs("e164ctl: the key is in force, but its file could not be "
	      "written; revoke the key and make another one\n",
	    stderr);
	return EXIT_REFUSED;
}

int
run_key_add(const struct tool *tool)
{
	struct key_options key;

	if (!read_options(&key, tool))
		return EXIT_USAGE;
	const char *role = key.role;
	const char *ocn = key.ocn;
	if (role == NULL ||
	    (strcmp(role, "authority") != 0 && strcmp(role, "carrier") != 0 &&
		strcmp(role, "transfer") != 0 && strcmp(role, "reader") != 0))
		return tool_usage(tool,
		    "--role: expected authority, carrier, transfer or reader");
	if ((strcmp(role, "carrier") == 0) != (ocn != NULL))
		return tool_usage(tool,
		    ocn == NULL ? "--ocn is missing: a carrier's key acts for "
				  "one OCN" :
				  "--ocn is only for a carrier's key");
	if (ocn != NULL && !ocn_is_valid(blob_of_text(ocn)))
		return tool_usage(tool,
		    "--ocn: '%.100s' is not an OCN; expected exactly 4 "
		    "characters of 0-9 and A-Z, such as 1510",
		    ocn);
	return call_key(tool, "key-add", &key);
}

int
run_key_revoke(const struct tool *tool)
{
	struct key_options key;

	return read_options(&key, tool) ? call_key(tool, "key-revoke", &key) :
					  EXIT_USAGE;
}

static enum status
on_key(void *arg, struct blob payload)
{
	struct json_message *list = arg;
	struct json_message *key = NULL;
	struct reason reason;
	char time[TIME_TEXT];
	uint64_t number = 0;

	enum status status = message_decode(&key, payload, &reason);
	if (status != OK)
		return status;
	const char *name = message_text(key, "name");
	const char *role = message_text(key, "role");
	const char *ocn = message_text(key, "ocn");
	const char *used = message_text(key, "last_used");
	const char *creator = message_text(key, "creator");
	if (name == NULL || role == NULL || ocn == NULL) {
		status = ERR_MALFORMED;
	} else if (list == NULL) {
		/* without the last dot, as in the key file */
		size_t len = strlen(name);
		const char *may = message_text(key, "may");
		bool is_limited = ocn[0] != '\0' && may != NULL &&
		    strcmp(may, "all") != 0;
		printf("%-32.*s %s%s%s%s%s", (int)(len > 1 ? len - 1 : len),
		    name, role, ocn[0] != '\0' ? " " : "", ocn,
		    is_limited ? " may " : "", is_limited ? may : "");
		if (message_number(key, "until_ms", &number))
			printf(" until %s", time_format(time, number));
		if (creator != NULL)
			printf(", made by %.*s", (int)strlen(creator) - 1,
			    creator);
		if (used != NULL)
			printf(", last used %s\n", used);
		else
			puts(", no use seen");
	} else {
		struct json_message *item = message_append(list, "keys");
		message_set_text(item, "name", name);
		message_set_text(item, "role", role);
		message_set_text(item, "ocn", ocn);
		set_text(item, "algorithm", message_text(key, "algorithm"));
		set_text(item, "may", message_text(key, "may"));
		set_text(item, "last_used", used);
		set_text(item, "creator", creator);
		if (message_number(key, "until_ms", &number))
			message_set_number(item, "until_ms", number);
		if (message_number(key, "version", &number))
			message_set_number(item, "version", number);
		if (message_number(key, "made_ms", &number))
			message_set_number(item, "made_ms", number);
	}
	message_destroy(key);
	return status;
}

/* Get all keys in force. @param list gets them as "keys". */
static enum status
read_keys(const struct tool *tool, struct json_message *list,
    struct reason *reason)
{
	const struct client_sink sink = { .arg = list, .data = on_key };
	struct json_message *call = message_create();

	message_set_text(call, "verb", "keys");
	enum status status = tool_stream(tool, call, &sink, reason);
	message_destroy(call);
	return status;
}

/*
 * Rotate a key of the list, unless it still has the secret that we gave it.
 * @param done maps names to the versions that our rotations made.
 * @param code out: set after an error. @return whether it has a new secret.
 */
static bool
rotate_listed(const struct tool *tool, const struct json_message *key,
    const char *algorithm, struct json_message *done, int *code)
{
	const struct key_options one = {
		.name = message_text(key, "name"),
		.algorithm = algorithm != NULL ? algorithm :
						 message_text(key, "algorithm"),
	};
	uint64_t version = 0;
	uint64_t ours = 0;

	(void)message_number(key, "version", &version);
	if (message_number(done, one.name, &ours) && ours == version)
		return false;
	int result = call_key(tool, "key-rotate", &one);
	if (result != EXIT_DONE) {
		fprintf(stderr, "e164ctl: %s keeps its secret\n", one.name);
		*code = result;
		return false;
	}
	message_set_number(done, one.name, version + 1);
	return true;
}

/*
 * Rotate all keys. After an error go on with the others: somebody may have
 * their secrets. A thief can make keys with one that still awaits its turn, so
 * list the keys again until a pass finds nothing to do.
 */
static int
rotate_all(const struct tool *tool, const char *algorithm)
{
	enum { PASSES_MAX = 10 };
	struct json_message *done = message_create();
	struct reason reason = { "" };
	int code = EXIT_DONE;
	size_t n_rotated = 1;

	for (int pass = 0;
	     pass < PASSES_MAX && n_rotated > 0 && code == EXIT_DONE; pass++) {
		struct json_message *list = message_create();
		enum status status = read_keys(tool, list, &reason);
		if (status != OK)
			code = tool_fail(status, &reason);
		size_t n = status == OK ? message_count(list, "keys") : 0;
		n_rotated = 0;
		for (size_t i = 0; i < n; i++)
			n_rotated += rotate_listed(tool,
			    message_member(list, "keys", i), algorithm, done,
			    &code);
		message_destroy(list);
	}
	message_destroy(done);
	if (code != EXIT_DONE || n_rotated == 0)
		return code;
	fputs("e164ctl: somebody keeps making keys, and may still have one; "
	      "block the clients at the firewall, and run the command again\n",
	    stderr);
	return EXIT_REFUSED;
}

int
run_key_rotate(const struct tool *tool)
{
	struct key_options key;

	if (!read_options(&key, tool))
		return EXIT_USAGE;
	return key.is_all ? rotate_all(tool, key.algorithm) :
			    call_key(tool, "key-rotate", &key);
}

int
run_key_list(const struct tool *tool)
{
	struct reason reason = { "" };
	struct json_message *list = NULL;
	bool is_json = false;

	if (!tool_is_plain(tool, "json", &is_json))
		return EXIT_USAGE;
	if (is_json) {
		list = message_create();
		message_set_list(list, "keys");
	}
	enum status status = read_keys(tool, list, &reason);
	if (status == OK && list != NULL)
		message_print(list, stdout);
	message_destroy(list);
	return status == OK ? EXIT_DONE : tool_fail(status, &reason);
}

int
run_secrets_renew(const struct tool *tool)
{
	struct json_message *reply = NULL;
	struct reason reason = { "" };
	uint64_t version = 0;
	uint64_t n_keys = 0;

	if (!tool_is_plain(tool, NULL, NULL))
		return EXIT_USAGE;
	enum status status = tool_ask(tool, "secrets-renew", &reply, &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	(void)message_number(reply, "version", &version);
	(void)message_number(reply, "keys", &n_keys);
	printf("version %llu of the secrets can be read by:",
	    (unsigned long long)version);
	for (size_t i = 0; i < message_count(reply, "registrars"); i++)
		printf(" %s", message_item(reply, "registrars", i));
	printf("\nkeys sealed again: %llu\n", (unsigned long long)n_keys);
	message_destroy(reply);
	return EXIT_DONE;
}
