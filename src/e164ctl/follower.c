/* Runs a command for each event, and remembers how far it has come. */
#include "e164ctl/follower.h"

#include "base/sys/clock.h"
#include "base/sys/file.h"
#include "e164ctl/contacts.h"
#include "e164ctl/history_line.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
	ID_CAP = 48,       /* bytes of an id, with NUL */
	RETRY_MAX_S = 300, /* between two attempts */
	GIVE_UP_S = 3600,  /* after the first attempt at an event */
	PATH_CAP = 1024,
};

/* Wait until no other follower uses the place. Commands inherit the lock, so
 * the command of a killed follower ends before the next one starts. */
static bool
lock_cursor(const char *cursor_path)
{
	char path[PATH_CAP];

	snprintf(path, sizeof path, "%s.lock", cursor_path);
	int fd = open(path, O_RDWR | O_CREAT, 0600); /* open until the exit */
	if (fd >= 0 && flock(fd, LOCK_EX | LOCK_NB) == 0)
		return true;
	if (errno == EWOULDBLOCK) {
		fprintf(stderr,
		    "e164ctl: waiting for %s: another follower has it, or its "
		    "command\n",
		    path);
		if (flock(fd, LOCK_EX) == 0)
			return true;
	}
	fprintf(stderr, "e164ctl: %s: %s\n", path, strerror(errno));
	return false;
}

bool
follower_open(struct follower *follower)
{
	struct reason reason = { "" };
	char text[ID_CAP] = "";
	size_t len = 0;

	if (follower->cursor_path == NULL)
		return true;
	if (!lock_cursor(follower->cursor_path))
		return false;
	/* a command that does not read its input is no error */
	signal(SIGPIPE, SIG_IGN);
	enum status status = file_load(follower->cursor_path, text,
	    sizeof text - 1, &len, &reason);
	if (status == ERR_NOT_FOUND)
		return true;
	if (status != OK) {
		(void)tool_fail(status, &reason);
		return false;
	}
	if (sscanf(text, "%" SCNu64 "-%" SCNu64, &follower->done_slot,
		&follower->done_k) == 2) {
		follower->has_cursor = true;
		return true;
	}
	fprintf(stderr, "e164ctl: %s: expected an id such as 812-1\n",
	    follower->cursor_path);
	return false;
}

uint64_t
follower_begins_after(const struct follower *follower, uint64_t since)
{
	if (!follower->has_cursor)
		return since;
	/* fetch the last slot again: it may have more events */
	return follower->done_slot > 0 ? follower->done_slot - 1 : 0;
}

/* Run the command with the event on its standard input.
 * @return whether it has succeeded. */
static bool
run_once(const struct follower *follower, const char *line)
{
	fflush(stdout);
	FILE *input = popen(follower->command, "w");
	if (input == NULL)
		return false;
	fputs(line, input);
	fputc('\n', input);
	int code = pclose(input);
	return code != -1 && WIFEXITED(code) && WEXITSTATUS(code) == 0;
}

/* Put an event aside whose command never succeeds: the others must not wait for
 * ever. */
static bool
set_aside(const struct follower *follower, const char *line)
{
	char path[PATH_CAP];

	snprintf(path, sizeof path, "%s.failed", follower->cursor_path);
	FILE *file = fopen(path, "a");
	bool is_good = file != NULL && fprintf(file, "%s\n", line) > 0 &&
	    fflush(file) == 0 && fsync(fileno(file)) == 0;
	if (file != NULL)
		is_good = fclose(file) == 0 && is_good;
	fprintf(stderr, "e164ctl: the command has failed for an hour: %s %s\n",
	    is_good ? "the event is now in" : "and nothing can be written to",
	    path);
	return is_good;
}

/* Run the command until it succeeds. @return false: stop. */
static bool
run_command(const struct follower *follower, const char *line)
{
	uint64_t began_ms = clock_mono_ms();
	unsigned pause_s = 1;

	while (!run_once(follower, line)) {
		if (clock_mono_ms() - began_ms >= GIVE_UP_S * UINT64_C(1000))
			return set_aside(follower, line);
		sleep(pause_s);
		pause_s = pause_s < RETRY_MAX_S / 2 ? 2 * pause_s : RETRY_MAX_S;
	}
	return true;
}

/* Note that an event was processed. */
static bool
save_cursor(struct follower *follower, const char *id)
{
	struct reason reason = { "" };
	char text[ID_CAP + 1];

	int len = snprintf(text, sizeof text, "%s\n", id);
	enum status status = file_replace(&file_ops_system,
	    follower->cursor_path, text, (size_t)len, 0600, &reason);
	if (status == OK)
		return true;
	(void)tool_fail(status, &reason);
	return false;
}

bool
follower_skip(struct follower *follower, uint64_t slot)
{
	char id[ID_CAP];

	snprintf(id, sizeof id, "%" PRIu64 "-0", slot + 1);
	return follower->cursor_path == NULL || save_cursor(follower, id);
}

/* Add the contacts to an event. Without them its user would hear nothing, so
 * wait for a registrar that restarts. */
static bool
add_contacts(const struct follower *follower, struct json_message *event)
{
	struct reason reason = { "" };

	for (unsigned n = 0;; n++) {
		enum status status = contacts_add(follower->tool, event,
		    follower->slot, &reason);
		if (status == OK)
			return true;
		if (n == 0 || !follower_is_passing(status))
			(void)tool_fail(status, &reason);
		if (!follower_is_passing(status))
			return false;
		sleep(1);
	}
}

bool
follower_is_passing(enum status status)
{
	return status == ERR_NOT_RUNNING || status == ERR_CLOSED ||
	    status == ERR_TIMED_OUT || status == ERR_BUSY;
}

bool
follower_feed(struct follower *follower, struct blob txt)
{
	char id[ID_CAP];
	uint64_t slot = history_line_slot(txt);

	follower->k = slot == follower->slot ? follower->k + 1 : 1;
	follower->slot = slot;
	if (slot < follower->done_slot ||
	    (slot == follower->done_slot && follower->k <= follower->done_k))
		return true;
	if (follower->command == NULL) {
		history_line_print(txt, follower->is_json);
		fflush(stdout);
		return true;
	}
	snprintf(id, sizeof id, "%" PRIu64 "-%" PRIu64, slot, follower->k);
	struct json_message *message = message_create();
	history_line_fill(message, txt);
	size_t len = 0;
	message_set_text(message, "id", id);
	bool is_good = follower->tool->server != NULL ||
	    add_contacts(follower, message);
	char *line = message_encode(message, &len);
	is_good = is_good && run_command(follower, line) &&
	    save_cursor(follower, id);
	free(line);
	message_destroy(message);
	follower->done_slot = slot;
	follower->done_k = follower->k;
	return is_good;
}
