/*
 * One attempt at a whole state. One thread.
 */
#include "state/snapshot_fetch.h"

#include "peer/pull.h"
#include "state/snapshot_file.h"
#include "state/state_dir.h"
#include "sys/clock.h"

#include <stdbool.h>
#include <stdio.h>
#include <unistd.h>

static char *
fetched_path(char out[STATE_FILE_MAX], const char *state)
{
	snprintf(out, STATE_FILE_MAX, "%s/snapshot.fetched", state);
	return out;
}

static void
tell(const struct snapshot_fetch *fetch, const struct snapshot_file *file)
{
	uint64_t n;
	uint64_t of;

	snapshot_file_progress(file, &n, &of);
	fetch->progress(fetch->arg, n, of);
}

/* Ask for what is missing. */
static enum status
ask(const struct snapshot_fetch *fetch, const struct snapshot_file *file,
    struct stream **stream, struct reason *reason)
{
	struct pull rest;
	uint8_t body[PULL_MAX];
	struct writer w = writer_make(body, sizeof body);

	snapshot_file_rest(file, &rest);
	pull_write(&w, &rest);
	return fetch->ask(fetch->arg, (struct blob){ body, writer_len(&w) },
	    stream, reason);
}

static enum status
receive_frames(struct snapshot_fetch *fetch, struct snapshot_file *file,
    struct stream *stream, struct reason *reason)
{
	enum status status = OK;

	while (status == OK && !snapshot_file_is_whole(file)) {
		enum peer_frame type;
		struct blob body;
		status = stream_receive(stream, &type, &body);
		if (status != OK) {
			reason_set(reason, "the connection broke: %s",
			    status_text(status));
			return status;
		}
		if (type == PEER_END)
			return pull_end_fault(body, reason);
		if (type == PEER_FILE) {
			reason_set(reason,
			    "invalid snapshot: only a backup has files");
			return ERR_MALFORMED;
		}
		status = snapshot_file_put(file, type, body, reason);
		fetch->n_frames++;
		tell(fetch, file);
	}
	return status;
}

enum status
snapshot_fetch(struct snapshot_fetch *fetch, struct reason *reason)
{
	struct snapshot_file *file = NULL;
	struct stream *stream = NULL;
	char path[STATE_FILE_MAX];

	fetch->n_frames = 0;
	enum status status = snapshot_file_resume(&file,
	    fetched_path(path, fetch->state), reason);
	if (status != OK)
		return status;
	tell(fetch, file);
	/* A process may have ended between the last frame and the renaming. */
	if (snapshot_file_is_whole(file))
		return snapshot_file_finish(file, clock_wall_ms() / 1000,
		    reason);
	status = ask(fetch, file, &stream, reason);
	if (status != OK) {
		snapshot_file_suspend(file);
		return status;
	}
	status = receive_frames(fetch, file, stream, reason);
	if (status == OK)
		return snapshot_file_finish(file, clock_wall_ms() / 1000,
		    reason);
	if (status == ERR_CLOSED || status == ERR_TIMED_OUT ||
	    status == ERR_BUSY)
		snapshot_file_suspend(file);
	else
		snapshot_file_discard(file);
	return status;
}

void
snapshot_fetch_forget(const char *state)
{
	char path[STATE_FILE_MAX];

	snprintf(path, sizeof path, "%s/snapshot.fetched.new", state);
	(void)unlink(path);
}
