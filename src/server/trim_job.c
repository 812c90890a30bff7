/*
 * Calls trim_step again and again: at once while there is work, else every few
 * seconds.
 */
#include "server/trim_job.h"

#include "base/xalloc.h"
#include "engine/trim.h"
#include "sys/clock.h"
#include "sys/log.h"
#include "sys/work_queue.h"

#include <stdlib.h>

enum {
	IDLE_S = 5,   /* pause if there was nothing to do */
	RETRY_S = 60, /* pause after a failure */
};

struct trim_job {
	struct trim trim;
	uint64_t trim_ms; /* when trim_step is due; monotonic */
	struct scrubber *scrubber;
	struct work_queue *queue;
	struct work_item check; /* runs once */
	struct work_item step;
};

static bool
must_end(void *arg)
{
	struct trim_job *job = arg;

	return work_queue_is_closed(job->queue);
}

static void
run_check(void *arg)
{
	struct trim_job *job = arg;

	engine_check_store(job->trim.engine, must_end, job);
	job->trim_ms = clock_mono_ms() + IDLE_S * 1000;
	work_queue_add(job->queue, &job->step);
}

static void
trim_once(struct trim_job *job)
{
	struct reason reason = { "" };
	enum status status = trim_step(&job->trim, &reason);
	unsigned pause_s = job->trim.is_waiting ? 1 : IDLE_S;

	if (status == OK) {
		pause_s = 0;
	} else if (status != ERR_NOT_FOUND && status != ERR_CLOSED) {
		log_reason(LOG_PAST_KEPT, reason.text);
		pause_s = RETRY_S;
	}
	job->trim_ms = clock_mono_ms() + pause_s * 1000;
}

static void
run_step(void *arg)
{
	struct trim_job *job = arg;

	if (clock_mono_ms() >= job->trim_ms)
		trim_once(job);
	const unsigned pause_ms = scrubber_step(job->scrubber, &job->trim);
	work_queue_schedule(job->queue, &job->step,
	    clock_mono_ms() >= job->trim_ms ? 0 : pause_ms);
}

struct trim_job *
trim_job_start(struct service *service, const struct settings *settings)
{
	struct trim_job *job = xcalloc(1, sizeof *job);

	job->trim = (struct trim){
		.engine = service->engine,
		.history = &service->source,
		.journal_bytes = settings->journal_bytes,
		.archive_bytes = settings->archive_bytes,
		.keep_ms = settings->keep_ms,
		.must_end = must_end,
		.arg = job,
	};
	job->scrubber = service->scrubber;
	job->queue = work_queue_create("trim", WORK_BACKGROUND);
	job->check = (struct work_item){ .run = run_check, .arg = job };
	job->step = (struct work_item){ .run = run_step, .arg = job };
	work_queue_add(job->queue, &job->check);
	return job;
}

void
trim_job_stop(struct trim_job *job)
{
	if (job == NULL)
		return;
	work_queue_destroy(job->queue);
	free(job);
}
