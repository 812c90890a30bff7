/*
 * Adds many slots at once if it is behind: one transaction of Berkeley DB costs
 * more than the events of a slot.
 */
#include "server/past_thread.h"

#include "base/xalloc.h"
#include "service/group.h"
#include "sys/log.h"
#include "sys/priority.h"
#include "sys/worker.h"

#include <stdlib.h>
#include <sys/prctl.h>

enum {
	GATHER_MS = 10, /* between two rounds while changes are made */
	BUSY_MS = 50,   /* the same after a round of more than BUSY_SLOTS */
	BUSY_SLOTS = 3,
	RETRY_MS = 5000, /* after failures the pause doubles up to this */
	LOG_EVERY = 12,  /* of those pauses: a line a minute */
	/* if all others lack the past so often, it begins later */
	FETCHES_MAX = 12,
	SLOTS_AT_ONCE = 1000,
	BYTES_AT_ONCE = 16 * 1024 * 1024, /* of changesets; one may be longer */
};

struct past_thread {
	struct past_thread_env env;
	unsigned n_failed; /* fetches in a row */
	struct worker worker;
	/* under the worker's mutex: */
	bool is_idle; /* it waits for a slot; under the mutex */
	uint64_t applied_slot;
};

/* Wait until a slot after `last` is applied.
 * @return the last slot applied; 0: the thread is to stop. */
static uint64_t
wait_for(struct past_thread *thread, uint64_t last)
{
	pthread_mutex_lock(&thread->worker.mutex);
	thread->is_idle = true;
	while (thread->applied_slot <= last && worker_wait(&thread->worker))
		continue;
	thread->is_idle = false;
	uint64_t slot = thread->worker.is_stopping ? 0 : thread->applied_slot;
	pthread_mutex_unlock(&thread->worker.mutex);
	return slot;
}

/* --- from the journal */

struct gathered {
	struct arena arena;
	struct past_part *parts;
	size_t n;
	size_t cap;
	size_t len; /* bytes of changesets */
};

static void
gather(struct gathered *all, const struct changeset_header *header,
    const struct part *parts, size_t n_parts)
{
	for (size_t i = 0; i < n_parts; i++) {
		if (parts[i].events.len == 0)
			continue;
		if (all->n == all->cap) {
			all->cap = all->cap == 0 ? 64 : 2 * all->cap;
			all->parts = xrealloc(all->parts,
			    all->cap * sizeof *all->parts);
		}
		past_part_take(&all->parts[all->n++], header, &parts[i], i);
	}
}

/* Add the events of some slots after the last one.
 * @return OK; ERR_NOT_FOUND: the journal begins later; ERR_BUSY: not yet. */
static enum status
add_slots(struct past_thread *thread, uint64_t applied, struct reason *reason)
{
	const struct xfr_source *source = thread->env.source;
	struct past_span span = past_span(thread->env.past);
	struct gathered all = { .n = 0 };
	enum status status = OK;

	if (span.first == 0)
		span.first = 1;
	uint64_t end = span.last + SLOTS_AT_ONCE;
	arena_init(&all.arena);
	while (span.last < applied && span.last < end &&
	    all.len < BYTES_AT_ONCE) {
		struct changeset_header header;
		const struct part *parts;
		size_t n_parts = 0;
		struct blob value;
		status = source->changeset(source->arg, span.last + 1,
		    &all.arena, &value);
		if (status == OK)
			status = changeset_decode(&all.arena, &header, &parts,
			    &n_parts, value);
		if (status != OK)
			break;
		gather(&all, &header, parts, n_parts);
		for (size_t i = 0; i < n_parts; i++) {
			if (parts[i].actor.key.len > 0)
				key_use_note(thread->env.key_use,
				    &parts[i].actor.key, header.time_ms);
		}
		all.len += value.len;
		span.last++;
	}
	if (status != OK)
		reason_set(reason, "the changes of slot %llu: %s",
		    (unsigned long long)span.last + 1, status_text(status));
	if (span.last > past_span(thread->env.past).last)
		status = past_add(thread->env.past, all.parts, all.n, &span,
		    reason);
	free(all.parts);
	arena_fini(&all.arena);
	return status;
}

/* --- from another registrar */

/* The journal does not have the next slot any more. */
static enum status
fetch(struct past_thread *thread, struct reason *reason)
{
	const struct past_thread_env *env = &thread->env;
	enum status status = group_fetch_past(env->group, env->past, reason);

	/* half a history is worse than none: wait for a silent registrar */
	if (status == OK || status == ERR_TIMED_OUT) {
		thread->n_failed = 0;
		return status;
	}
	if (status != ERR_NOT_FOUND && ++thread->n_failed < FETCHES_MAX)
		return status;
	/* no peer has the older events: begin with our oldest slot */
	thread->n_failed = 0;
	struct journal_span kept;
	journal_span(env->journal, 0, &kept);
	uint64_t first = kept.first_slot;
	const struct past_span span = { first, first - 1 };
	const struct log_field fields[] = { log_number("slot", first) };
	log_event(LOG_PAST_BEGINS, LOG_FIELDS(fields));
	return past_add(thread->env.past, NULL, 0, &span, reason);
}

static void *
past_main(void *arg)
{
	struct past_thread *thread = arg;
	unsigned pause_ms = GATHER_MS;
	unsigned n_late = 0;
	uint64_t applied;

	priority_lower();
	(void)prctl(PR_SET_NAME, "past"); /* for top -H, and the benchmark */
	while ((applied = wait_for(thread, past_span(thread->env.past).last)) !=
	    0) {
		struct reason reason = { "" };
		uint64_t n_slots = applied - past_span(thread->env.past).last;
		bool is_busy = n_slots > BUSY_SLOTS && n_slots < SLOTS_AT_ONCE;
		enum status status = add_slots(thread, applied, &reason);
		if (status == ERR_NOT_FOUND)
			status = fetch(thread, &reason);
		if (status == OK || status == ERR_BUSY)
			pause_ms = is_busy ? BUSY_MS : GATHER_MS;
		else
			pause_ms = pause_ms < RETRY_MS / 2 ? 2 * pause_ms :
							     RETRY_MS;
		n_late = pause_ms == RETRY_MS ? n_late + 1 : 0;
		if (n_late % LOG_EVERY == 1)
			log_reason(LOG_PAST_LATE, reason.text);
		(void)worker_pause(&thread->worker, pause_ms);
	}
	return NULL;
}

/* --- start and stop */

enum status
past_thread_start(struct past_thread **out, const struct past_thread_env *env)
{
	struct past_thread *thread = xcalloc(1, sizeof *thread);

	thread->env = *env;
	thread->applied_slot = env->applied_slot;
	if (worker_start(&thread->worker, past_main, thread) != OK) {
		free(thread);
		return ERR_BUSY;
	}
	*out = thread;
	return OK;
}

void
past_thread_stop(struct past_thread *thread)
{
	if (thread == NULL)
		return;
	worker_stop(&thread->worker);
	free(thread);
}

void
past_thread_note(struct past_thread *thread, uint64_t slot)
{
	if (thread == NULL)
		return;
	pthread_mutex_lock(&thread->worker.mutex);
	thread->applied_slot = slot;
	if (thread->is_idle)
		pthread_cond_signal(&thread->worker.wake);
	pthread_mutex_unlock(&thread->worker.mutex);
}
