/*
 * The commands `key add`, `key rotate`, `key list` and `key revoke`, and two commands for use after
 * a theft: `secrets renew` and `pins void`. A key's secret is printed once, as a key file. The
 * registry never shows it again.
 */
#include "e164ctl/client/rest.h"
#include "e164ctl/output/answer.h"

#include "crypto/crypto.h"
#include "crypto/key_file.h"
#include "e164ctl/output/secret_output.h"
#include "e164ctl/output/listing.h"
#include "model/attribute.h"
#include "model/key.h"
#include "nameserver/update_pins.h"

#include <inttypes.h>
#include <string.h>
#include <unistd.h>

enum { ROTATE_PASSES_MAX = 10 };

/* Print a key that the registrar has returned, in the format of a key file.
 * @return the exit code. */
static int
print_key(const struct tool *tool, const json_t *key)
{
	const char *format = tool_value(tool, "format");
	const enum key_form form =
	    format != NULL && strcmp(format, "knot") == 0 ? KEY_FORM_KNOT : KEY_FORM_BIND;
	const char *name = rest_text(key, "name");
	char text[KEY_FILE_MAX];
	struct key_file file;

	snprintf(text, sizeof text, "%s:%s", rest_text(key, "algorithm"), rest_text(key, "secret"));
	const bool is_key = key_secret_parse(&file, text, strlen(text)) == OK &&
	    dname_parse(&file.name, name, strlen(name), NULL) == OK;
	if (tool_flag(tool, "json"))
		rest_print(key);
	else if (is_key && key_file_format(text, &file, form) > 0)
		fputs(text, stdout);
	sec_wipe(text, sizeof text);
	sec_wipe(&file, sizeof file);
	if (is_key && fflush(stdout) == 0)
		return EXIT_DONE;
	fputs("e164ctl: the key is active, but its file could not be written; revoke the key and "
	      "make another one\n",
	    stderr);
	return EXIT_REFUSED;
}

/* Name the carrier of a new key, so that a person notices a mistyped OCN. */
static void
print_carrier(const struct tool *tool, const char *ocn)
{
	json_t *carrier = NULL;

	if (rest_json(tool, &carrier, "GET", NULL, NULL, "/v1/carriers/%s", ocn) != EXIT_DONE)
		return;
	const char *name = rest_text(carrier, "name");
	fprintf(stderr, "the key is for carrier %s, ", ocn);
	answer_print_line(stderr, "", strcmp(name, ocn) == 0 ? "which has no name" : name);
	json_decref(carrier);
}

int
run_key_add(const struct tool *tool)
{
	const char *role = tool_value(tool, "role");
	const char *ocn = tool_value(tool, "ocn");
	char expires[RFC3339_TEXT];
	struct key_record record;
	json_t *key = NULL;

	if (!tool_expect(tool, 1, 1, "a name for the key") ||
	    !tool_time(tool, "expires", TOOL_EXPIRY, expires))
		return EXIT_USAGE;
	if (role == NULL || !key_set_role(&record, blob_of_text(role)))
		return tool_usage(tool,
		    "--role: expected authority, carrier, transfer or reader, as in\n  e164ctl key "
		    "add billing.1510 --role carrier --ocn 1510 --scope change");
	if (ocn != NULL && !ocn_is_valid(blob_of_text(ocn)))
		return tool_usage(tool,
		    "--ocn: '%.100s' is not an OCN; expected 1 to 16 characters of 0-9 and A-Z, "
		    "such as 1510",
		    ocn);
	if (!secret_output_protect())
		return EXIT_REFUSED;
	int code = rest_json(tool, &key, "POST", NULL,
	    json_pack("{ss,ss,ss*,ss*,ss*,ss*,ss*}", "name", tool->args[0], "role", role, "ocn",
		ocn, "scope", tool_value(tool, "scope"), "expires",
		expires[0] != '\0' ? expires : NULL, "user", tool_value(tool, "user"), "algorithm",
		tool_value(tool, "algorithm")),
	    "/v1/keys");
	if (code == EXIT_DONE) {
		answer_print_warnings(key);
		code = print_key(tool, key);
	}
	json_decref(key);
	if (code == EXIT_DONE && ocn != NULL && isatty(STDERR_FILENO))
		print_carrier(tool, ocn);
	return code;
}

int
run_key_list(const struct tool *tool)
{
	if (!tool_expect(tool, 0, 0, ""))
		return EXIT_USAGE;
	return listing_print(tool, "/v1/keys", NULL,
	    "NAME=name,ROLE=role,OCN=ocn,SCOPE=scope,EXPIRES=expires,USER=user,"
	    "CREATED BY=created_by,LAST USED=last_used");
}

int
run_key_revoke(const struct tool *tool)
{
	json_t *answer = NULL;

	if (!tool_expect(tool, 1, 1, "the name of a key"))
		return EXIT_USAGE;
	const int code =
	    rest_json(tool, &answer, "DELETE", json_pack("{sb}", "force", tool_flag(tool, "force")),
		NULL, "/v1/keys/%s", tool->args[0]);
	const json_t *names = json_object_get(answer, "revoked");
	const size_t n = json_array_size(names);
	if (code == EXIT_DONE && tool_flag(tool, "json"))
		rest_print(answer);
	for (size_t i = 1; i < n && !tool_flag(tool, "json"); i++)
		printf("%s%s%s", i == 1 ? "also revoked: " : "",
		    json_string_value(json_array_get(names, i)), i + 1 < n ? ", " : "\n");
	json_decref(answer);
	return code;
}

/*
 * Rotate keys and print them.
 * @param names is consumed.
 * @param expires the new expiry time, or NULL to leave it unchanged.
 * @param done NULL, or a JSON object in which each key's name is mapped to its new version.
 */
static int
rotate(const struct tool *tool, json_t *names, const char *expires, json_t *done)
{
	json_t *answer = NULL;
	int code = rest_json(tool, &answer, "POST", NULL,
	    json_pack("{so,ss*,ss*}", "names", names, "expires", expires, "algorithm",
		tool_value(tool, "algorithm")),
	    "/v1/keys/rotate");
	const json_t *keys = json_object_get(answer, "items");

	for (size_t i = 0; i < json_array_size(keys) && code == EXIT_DONE; i++) {
		const json_t *key = json_array_get(keys, i);
		json_object_set(done, rest_text(key, "name"), json_object_get(key, "version"));
		code = print_key(tool, key);
	}
	json_decref(answer);
	return code;
}

/*
 * Rotate the keys that this command has not yet given a new secret. After a refusal, go on with
 * the other keys, because somebody may have stolen their secrets.
 * @param done maps each key that has been rotated to its new version.
 * @param n_stale out: how many keys needed a rotation.
 * @return the exit code.
 */
static int
rotate_stale(const struct tool *tool, json_t *done, size_t *n_stale)
{
	json_t *names = json_array();
	json_t *keys = NULL;
	int code = rest_list(tool, "/v1/keys", NULL, &keys);
	const size_t n = json_array_size(keys);

	*n_stale = 0;
	for (size_t i = 0; i < n; i++) {
		const json_t *key = json_array_get(keys, i);
		if (rest_number(done, rest_text(key, "name")) != rest_number(key, "version"))
			json_array_append(names, json_object_get(key, "name"));
		const size_t n_names = json_array_size(names);
		if (n_names == 0 || (n_names < UPDATE_PINS_MAX && i + 1 < n))
			continue;
		*n_stale += n_names;
		const int result = rotate(tool, names, NULL, done);
		names = json_array();
		if (result != EXIT_DONE)
			code = result;
	}
	json_decref(names);
	json_decref(keys);
	return code;
}

/* A thief can create new keys with a stolen key that has not been rotated yet, so list the keys
 * again until a pass finds nothing to do. */
static int
rotate_all(const struct tool *tool)
{
	json_t *done = json_object();
	int code = EXIT_DONE;
	size_t n_stale = 1;

	for (int i = 0; i < ROTATE_PASSES_MAX && n_stale > 0 && code == EXIT_DONE; i++)
		code = rotate_stale(tool, done, &n_stale);
	json_decref(done);
	if (n_stale == 0)
		return code;
	fputs("e164ctl: some keys still have an old secret. If somebody keeps changing keys, block "
	      "the clients at the firewall. Run the command again\n",
	    stderr);
	return code == EXIT_DONE ? EXIT_REFUSED : code;
}

int
run_key_rotate(const struct tool *tool)
{
	const bool is_all = tool_flag(tool, "all");
	char expires[RFC3339_TEXT];

	if (!tool_expect(tool, !is_all, !is_all, "the name of a key, or --all") ||
	    !tool_time(tool, "expires", TOOL_EXPIRY, expires))
		return EXIT_USAGE;
	if (is_all && expires[0] != '\0')
		return tool_usage(tool, "--expires needs the name of a key instead of --all");
	if (is_all && tool_flag(tool, "key"))
		return tool_usage(tool,
		    "--all would also rotate the key you are using: run it on a registrar's "
		    "machine, without --server");
	if (!secret_output_protect())
		return EXIT_REFUSED;
	if (is_all)
		return rotate_all(tool);
	return rotate(
	    tool, json_pack("[s]", tool->args[0]), expires[0] != '\0' ? expires : NULL, NULL);
}

int
run_secrets_renew(const struct tool *tool)
{
	json_t *answer = NULL;

	if (!tool_expect(tool, 0, 0, ""))
		return EXIT_USAGE;
	const int code = rest_json(tool, &answer, "POST", NULL, NULL, "/v1/secrets/renew");
	if (code != EXIT_DONE)
		return code;
	const json_t *names = json_object_get(answer, "registrars");
	printf(
	    "version %" PRIu64 " of the secrets can be read by:", rest_number(answer, "version"));
	for (size_t i = 0; i < json_array_size(names); i++)
		printf(" %s", json_string_value(json_array_get(names, i)));
	printf("\nkeys sealed again: %" PRIu64 "\n", rest_number(answer, "keys"));
	json_decref(answer);
	return EXIT_DONE;
}

/* Print a voided PIN or port code as a row of CSV, or print an error.
 * @param arg points to a bool that says whether the CSV header has been printed. */
static bool
print_voided(void *arg, json_t *line)
{
	bool *has_header = arg;

	if (strcmp(rest_text(line, "type"), "error") == 0) {
		answer_print_line(stderr, "e164ctl:", rest_text(line, "detail"));
		return true;
	}
	printf("%s%s,%s,%s\n", *has_header ? "" : "number,ocn,what\n", rest_text(line, "number"),
	    rest_text(line, "ocn"), rest_text(line, "what"));
	*has_header = true;
	return true;
}

int
run_pins_void(const struct tool *tool)
{
	bool has_header = false;
	uint64_t slot = 0;

	if (!tool_expect(tool, 0, 0, "") || !tool_integer(tool, "since", &slot, 0, INT64_MAX))
		return EXIT_USAGE;
	/* The list has no PIN, but it tells whose PINs are weak. */
	if (!secret_output_protect())
		return EXIT_REFUSED;
	struct rest_call call = { .method = "POST",
		.path = "/v1/pins/void",
		.query = json_pack("{sb,ss*}", "dry_run", tool_flag(tool, "dry-run"), "since",
		    tool_value(tool, "since")),
		.line = print_voided,
		.arg = &has_header };
	const int code = rest_progress(tool, &call);
	json_decref(call.answer);
	return code;
}
