/*
 * Calls trim_step again and again: at once while there is work, else every few
 * seconds.
 */
#include "server/trim_thread.h"

#include "base/xalloc.h"
#include "engine/trim.h"
#include "sys/log.h"
#include "sys/priority.h"
#include "sys/worker.h"

#include <stdlib.h>

enum {
	IDLE_S = 5,   /* pause if there was nothing to do */
	RETRY_S = 60, /* pause after a failure */
};

struct trim_thread {
	struct trim trim;
	struct worker worker;
};

static bool
must_end(void *arg)
{
	struct trim_thread *thread = arg;

	return !worker_pause(&thread->worker, 0);
}

static void *
trim_main(void *arg)
{
	struct trim_thread *thread = arg;
	unsigned pause_s = IDLE_S;

	priority_lower();
	engine_check_store(thread->trim.engine, must_end, thread);
	while (worker_pause(&thread->worker, pause_s * 1000)) {
		struct reason reason = { "" };
		enum status status = trim_step(&thread->trim, &reason);
		pause_s = thread->trim.is_waiting ? 1 : IDLE_S;
		if (status == OK)
			pause_s = 0;
		if (status == OK || status == ERR_NOT_FOUND ||
		    status == ERR_CLOSED)
			continue;
		log_reason(LOG_PAST_KEPT, reason.text);
		pause_s = RETRY_S;
	}
	return NULL;
}

enum status
trim_thread_start(struct trim_thread **out, struct engine *engine,
    const struct xfr_source *history, struct past *past,
    const struct settings *settings)
{
	struct trim_thread *thread = xcalloc(1, sizeof *thread);

	thread->trim = (struct trim){
		.engine = engine,
		.history = history,
		.journal_bytes = settings->journal_bytes,
		.archive_bytes = settings->archive_bytes,
		.keep_ms = settings->keep_ms,
		.past = past,
		.must_end = must_end,
		.arg = thread,
	};
	if (worker_start(&thread->worker, trim_main, thread) != OK) {
		free(thread);
		return ERR_BUSY;
	}
	*out = thread;
	return OK;
}

void
trim_thread_stop(struct trim_thread *thread)
{
	if (thread == NULL)
		return;
	worker_stop(&thread->worker);
	free(thread);
}
