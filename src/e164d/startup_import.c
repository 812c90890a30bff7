/*
 * Runs `e164ctl import` against this registrar, so that --import has the same rules and messages
 * as any other import. The child gets a socket of its own. Clients of the control socket queue
 * meanwhile, so `e164ctl wait` returns only when the numbers are there.
 */
#include "e164d/startup_import.h"

#include "base/sys/file.h"
#include "base/sys/log.h"
#include "e164d/imported_lines.h"
#include "e164d/internal.h"
#include "storage/state_dir.h"
#include "zone/image.h"

#include <jansson.h>

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

enum { POLL_MS = 20, WORDS_MAX = 22 + 2 * CONF_SETTINGS_MAX };

const char *
e164ctl_path(char out[PATH_MAX])
{
	static const char *const places[] = { "e164ctl", "../bin/e164ctl" };
	char self[PATH_MAX];
	char path[PATH_MAX + 16];

	if (realpath("/proc/self/exe", self) == NULL)
		return "e164ctl";
	*strrchr(self, '/') = '\0';
	for (size_t i = 0; i < sizeof places / sizeof places[0]; i++) {
		snprintf(path, sizeof path, "%s/%s", self, places[i]);
		if (realpath(path, out) != NULL)
			return out;
	}
	return "e164ctl";
}

/* Start e164ctl. It inherits the blocked signals, so Ctrl-C reaches only this process.
 * @param rest what to import; NULL: the whole file. */
static enum status
spawn(pid_t *out, const struct arguments *arguments, const char *state, const char *socket_path,
    FILE *rest, struct reason *reason)
{
	char program[PATH_MAX];
	char setting[2 * STATE_FILE_MAX] = "listen.control=";
	const size_t at = strlen(setting);
	const char *const options[][2] = { { "--config", arguments->source.path },
		{ "--state", state }, { "--set", setting }, { "--format", "csv" },
		{ "--country", arguments->country }, { "--ocn", arguments->ocn },
		{ "--label", arguments->import },
		{ "--", rest != NULL ? "-" : arguments->import } };
	const char *words[WORDS_MAX] = { e164ctl_path(program), "import" };
	char *argv[WORDS_MAX];
	size_t n = 2;
	posix_spawn_file_actions_t actions;

	json_t *quoted = json_string(socket_path); /* a string of JSON is one of YAML too */
	(void)json_dumpb(quoted, setting + at, sizeof setting - at - 1, JSON_ENCODE_ANY);
	json_decref(quoted);
	for (size_t i = 0; i < arguments->source.n_settings; i++) {
		words[n++] = "--set";
		words[n++] = arguments->source.settings[i];
	}
	for (size_t i = 0; i < sizeof options / sizeof options[0]; i++) {
		if (options[i][1] != NULL) {
			words[n++] = options[i][0];
			words[n++] = options[i][1];
		}
	}
	memcpy(argv, words, sizeof argv); /* without const */
	posix_spawn_file_actions_init(&actions);
	if (rest != NULL)
		posix_spawn_file_actions_adddup2(&actions, fileno(rest), STDIN_FILENO);
	(void)signal(SIGCHLD, SIG_DFL); /* with an inherited SIG_IGN, waitpid would fail */
	const int error = posix_spawnp(out, argv[0], &actions, NULL, argv, environ);
	posix_spawn_file_actions_destroy(&actions);
	errno = error;
	return error == 0 ? OK : file_error(reason, "execute", argv[0]);
}

/* Serve the child until it exits. Signals stay pending for the main loop.
 * @return its exit code; -1 if it was interrupted. */
static int
serve_child(struct server *server, pid_t child, int listener)
{
	struct pollfd fd = { .fd = listener, .events = POLLIN };
	sigset_t pending;
	pid_t ended;
	int how = 0;

	while ((ended = waitpid(child, &how, WNOHANG)) == 0) {
		log_flush();
		sigpending(&pending);
		if (sigismember(&pending, SIGINT) || sigismember(&pending, SIGTERM))
			kill(child, SIGKILL);
		if (poll(&fd, 1, POLL_MS) > 0)
			http_server_accept(server->socket, listener);
	}
	return ended == child && WIFEXITED(how) ? WEXITSTATUS(how) : -1;
}

static enum status
run_e164ctl(
    struct server *server, const struct arguments *arguments, FILE *rest, struct reason *reason)
{
	char path[STATE_FILE_MAX];
	int listener = -1;
	pid_t child = 0;

	snprintf(path, sizeof path, "%s~", server->conf->control);
	enum status status = control_socket_open(&listener, path, reason);
	if (status != OK)
		return status;
	status = spawn(&child, arguments, server->conf->state, path, rest, reason);
	const int code = status == OK ? serve_child(server, child, listener) : 0;
	close(listener);
	(void)unlink(path);
	if (code < 0)
		reason_set(reason, "the import of %s was interrupted: run the same command again",
		    arguments->import);
	else if (code > 0)
		reason_set(reason, "the import of %s failed, see above%s", arguments->import,
		    arguments->country == NULL ?
			"; numbers without a country code need an option such as --country US" :
			"");
	return code == 0 ? status : ERR_REFUSED;
}

/* Compare the file with its last import.
 * @param rest out: its new lines, unless there was no import; the caller closes it. */
static enum status
scan_file(struct imported_lines *now, FILE **rest, const struct arguments *arguments,
    const struct imported_lines *old, struct reason *reason)
{
	const char *path = arguments->import;
	char options[128];
	struct stat info;

	if (stat(path, &info) == 0 && !S_ISREG(info.st_mode)) {
		reason_set(reason, "--import: %s is not a regular file", path);
		return ERR_BAD_VALUE;
	}
	/* in memory: a container may have no /tmp */
	if (old->n > 0 && (*rest = fdopen(memfd_create("import", MFD_CLOEXEC), "w+")) == NULL)
		return file_error(reason, "copy", path);
	snprintf(options, sizeof options, "%s %s", arguments->ocn,
	    arguments->country != NULL ? arguments->country : "");
	return imported_lines_scan(now, path, options, old, *rest, reason);
}

struct subject
first_served_subject(struct publish *publish)
{
	const struct image_version *version = publish_acquire_shared(publish);
	struct subject first = { 0 };
	struct owner name;

	if (version == NULL)
		return first;
	for (uint8_t digit = '1'; digit <= '9' && tn_count(first.tn) == 0; digit++) {
		const uint8_t label[] = { 1, digit };
		const struct blob subtree = { label, sizeof label };
		struct owner after = { .len = 0 };
		while (tn_count(first.tn) == 0 &&
		    image_next_below(version, subtree, owner_blob(&after), &name)) {
			first = subject_at(owner_blob(&name));
			after = name;
		}
	}
	publish_release_shared(publish, version);
	return first;
}

/* Create the file `imported` before the first import, so that the numbers of an interrupted one
 * are not mistaken for those of a restored backup. */
static enum status
begin_record(struct server *server, const char *path, struct reason *reason)
{
	if (!file_is_missing(path))
		return OK;
	if (tn_count(first_served_subject(server->service.publish).tn) == 0)
		return file_replace(&file_ops_system, path, "", 0, reason);
	reason_set(reason,
	    "the registry has numbers but no record of --import, as after a restore: start without "
	    "that option. To import all lines, overwriting later changes to their numbers, create "
	    "the empty file %s",
	    path);
	return ERR_REFUSED;
}

static void
log_difference(const char *path, const struct imported_lines *old, const struct imported_lines *now)
{
	const size_t n_kept = now->n - now->n_new;
	const struct log_field fields[] = { log_text("file", path), log_number("new", now->n_new),
		log_number("known", n_kept - 1) };

	log_event(LOG_IMPORT_FILE, LOG_FIELDS(fields));
	if (old->n > n_kept) {
		const struct log_field gone[] = { log_text("file", path),
			log_number("lines", old->n - n_kept) };
		log_event(LOG_IMPORT_LINES_GONE, LOG_FIELDS(gone));
	}
}

enum status
startup_import(struct server *server, const struct arguments *arguments, struct reason *reason)
{
	struct imported_lines old = { 0 };
	struct imported_lines now = { 0 };
	char path[STATE_FILE_MAX];
	FILE *rest = NULL;

	snprintf(path, sizeof path, "%s/imported", server->conf->state);
	enum status status = begin_record(server, path, reason);
	if (status == OK)
		status = imported_lines_load(&old, path, reason);
	if (status == OK)
		status = scan_file(&now, &rest, arguments, &old, reason);
	if (status != OK)
		goto done;
	if (old.n > 0 && memcmp(old.hashes, now.hashes, sizeof *now.hashes) != 0) {
		reason_set(reason,
		    "the columns of %s, --country or --ocn differ from the last import. To import "
		    "all its lines, overwriting later changes to their numbers, empty the file %s",
		    arguments->import, path);
		status = ERR_REFUSED;
		goto done;
	}
	log_difference(arguments->import, &old, &now);
	if (old.n == 0 || now.n_new > 0)
		status = run_e164ctl(server, arguments, rest, reason);
	if (status == OK && (now.n != old.n || now.n_new > 0))
		status = file_replace(
		    &file_ops_system, path, now.hashes, now.n * sizeof *now.hashes, reason);
done:
	if (rest != NULL)
		fclose(rest);
	free(old.hashes);
	free(now.hashes);
	return status;
}
