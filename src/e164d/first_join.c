/*
 * Joins a cluster at the first start. Without an invitation the process waits instead of exiting,
 * because an operator can only run commands in a container that is running. This runs on the main
 * thread.
 */
#include "e164d/first_join.h"

#include "base/sys/duration.h"
#include "base/sys/file.h"
#include "base/sys/log.h"
#include "crypto/crypto.h"
#include "replica/setup/join.h"
#include "storage/state_dir.h"
#include "storage/state_owner.h"

#include <signal.h>
#include <string.h>
#include <unistd.h>

enum { POLL_MS = 200, RETRY_MS = 2000 };

/* Exit on SIGTERM or SIGINT. This needs a handler, because process 1 of a container ignores
 * signals that have none. An interrupted join resumes at the next start. */
static void
on_stop(int number)
{
	_exit(128 + number);
}

static void
on_step(void *arg, const char *what)
{
	const struct log_field fields[] = { log_text("what", what) };

	(void)arg;
	log_event(LOG_PROGRESS, LOG_FIELDS(fields));
}

/* Read the invitation from a file. An empty file gives ERR_NOT_FOUND like a missing one, because a
 * shell creates the file before it writes to it. */
static enum status
read_invitation(struct invitation *out, const char *path, struct reason *reason)
{
	char text[INVITATION_TEXT + sizeof "\r\n"] = "";
	size_t len = 0;

	enum status status = file_load(path, text, sizeof text - 1, &len, reason);
	text[strcspn(text, "\r\n")] = '\0';
	if (status == OK)
		status = len == 0 ? ERR_NOT_FOUND : invitation_parse(out, text, reason);
	sec_wipe(text, sizeof text);
	return status;
}

/* Make one attempt to join.
 * @return OK if it succeeded, and also if it failed but a later attempt may succeed. */
static enum status
try_join(const struct conf *conf, const struct join_options *options, struct reason *reason)
{
	struct reason why = { "" };

	const enum status status = join_cluster(conf, options, &why);
	const char *text = reason_text(&why, status);
	if (status == ERR_NOT_RUNNING || status == ERR_TIMED_OUT || status == ERR_CLOSED ||
	    status == ERR_BUSY) {
		log_reason(LOG_JOIN_WAITING, text);
		duration_sleep(RETRY_MS);
		return OK;
	}
	if (status == ERR_REFUSED)
		reason_set(reason,
		    "%.250s; if this registrar has lost its state, run "
		    "'e164ctl member remove %s' on another one, and invite it again",
		    text, conf->registrar);
	else if (status != OK)
		reason_set(reason, "%s", text);
	return status;
}

static enum status
wait_for_state(const struct conf *conf, const char *path, struct reason *reason)
{
	struct join_options options = { .on_step = on_step };
	enum status status = OK;
	bool has_logged = false;

	while (status == OK && !state_dir_is_finished(conf->state)) {
		struct reason why = { "" };
		status = read_invitation(&options.invitation, path, &why);
		if (status == OK) {
			status = try_join(conf, &options, reason);
		} else if (status == ERR_NOT_FOUND) {
			reason_set(&why, "there is no invitation in %s", path);
			if (!has_logged)
				log_reason(LOG_JOIN_WAITING, why.text);
			has_logged = true;
			duration_sleep(POLL_MS);
			status = OK;
		} else {
			reason_set(reason, "--join: %.400s", why.text);
		}
	}
	sec_wipe(&options.invitation, sizeof options.invitation);
	return status;
}

enum status
first_join(const struct conf *conf, const char *path, struct reason *reason)
{
	sigset_t stops;
	sigset_t before;

	if (state_dir_is_finished(conf->state))
		return OK;
	if (conf->n_peer == 0) {
		reason_set(reason, "--join needs the setting listen.peer");
		return ERR_BAD_VALUE;
	}
	sigemptyset(&stops);
	sigaddset(&stops, SIGTERM);
	sigaddset(&stops, SIGINT);
	(void)signal(SIGTERM, on_stop);
	(void)signal(SIGINT, on_stop);
	(void)pthread_sigmask(SIG_UNBLOCK, &stops, &before);
	const enum status status = wait_for_state(conf, path, reason);
	if (status == OK)
		state_dir_wait_unlocked(conf->state);
	(void)pthread_sigmask(SIG_SETMASK, &before, NULL);
	/* Check the owner of the state directory again, because another user may have created its
	 * files with e164ctl. */
	return status == OK ? state_owner_claim(conf->state, reason) : status;
}
