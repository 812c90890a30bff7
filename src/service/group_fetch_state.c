/*
 * Fetches the whole state from another registrar. This is needed after a long
 * absence, when no registrar keeps the missing changesets any more. The state
 * is written to a file beside the one in use, and the server starts again with
 * it. Runs on the stream's thread.
 */
#include "service/group_internal.h"

#include "state/snapshot_fetch.h"
#include "state/snapshot_file.h"
#include "state/state_dir.h"
#include "sys/clock.h"
#include "sys/log.h"

#include <stdio.h>

enum { PROGRESS_MS = 10000 }; /* between two lines in the log */

struct state_fetch {
	struct stream *stream;
	uint64_t next_ms; /* of the next log line; monotonic */
};

static enum status
send_request(void *arg, struct blob request, struct stream **out,
    struct reason *reason)
{
	const struct state_fetch *fetch = arg;

	*out = fetch->stream;
	enum status status = stream_send(fetch->stream, PEER_PULL, request);
	if (status != OK)
		reason_set(reason, "%s", status_text(status));
	return status;
}

static void
on_progress(void *arg, uint64_t n, uint64_t of)
{
	struct state_fetch *fetch = arg;
	uint64_t now_ms = clock_mono_ms();

	if (now_ms < fetch->next_ms)
		return;
	fetch->next_ms = now_ms + PROGRESS_MS;
	const struct log_field fields[] = { log_number("names", n),
		log_number("of", of) };
	log_event(LOG_STATE_COMES, LOG_FIELDS(fields));
}

static void
log_fetched(const char *state)
{
	struct snapshot_label label = { .made_s = 0 };
	struct reason unused;
	char path[STATE_FILE_MAX];

	snprintf(path, sizeof path, "%s/snapshot.fetched", state);
	(void)!snapshot_file_look(&label, path, &unused);
	const struct log_field fields[] = { log_number("slot", label.at.slot) };
	log_event(LOG_STATE_CAME, LOG_FIELDS(fields));
}

void
group_fetch_state(struct group *group, struct stream *stream)
{
	const char *state = group->service->settings->state;
	struct state_fetch own = { .stream = stream };
	struct snapshot_fetch fetch = { .state = state,
		.ask = send_request,
		.progress = on_progress,
		.arg = &own };
	struct reason reason = { "" };

	enum status status = snapshot_fetch(&fetch, &reason);
	if (status == OK) {
		log_fetched(state);
		service_restart();
		return;
	}
	log_reason(LOG_STATE_NOT_CAME,
	    reason.text[0] != '\0' ? reason.text : status_text(status));
	pthread_mutex_lock(&group->mutex);
	group->is_fetching_state = false;
	pthread_mutex_unlock(&group->mutex);
}
