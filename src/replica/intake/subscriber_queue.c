/*
 * Implements the queue as a list of jobs and a table of counters. The table is
 * set-associative, like a CPU cache, with WAYS entries per set.
 */
#include "replica/intake/subscriber_queue.h"

#include "base/check.h"
#include "base/quick_hash.h"
#include "base/xalloc.h"
#include "model/failed_attempts.h"

#include <stdlib.h>

enum {
	SETS = 32768,
	WAYS = 8,
	MINUTE_MS = 60 * 1000,
	DAY_MS = 24 * 60 * MINUTE_MS,
	REFILL_DAYS = 5, /* the days it takes to refill the whole allowance of attempts */
	LEVELS = 2,
};

/* Attempts are counted at two levels: per client (IPv4 /32, IPv6 /56) and per network (IPv4 /24,
 * IPv6 /48). */
static const struct {
	unsigned ipv4_len; /* bytes */
	unsigned ipv6_len;
	uint32_t attempts;
} levels[LEVELS] = { { 4, 7, SUBSCRIBER_ATTEMPTS }, { 3, 6, SUBSCRIBER_NETWORK_ATTEMPTS } };

struct count {
	/* The key identifies a client, a network or a PIN's verifier. It is 0 if unused. */
	uint64_t key;
	uint64_t until_ms; /* when the backoff ends, or a verifier's next report is allowed */
	uint32_t wrong;
	uint32_t day;    /* the day on which the allowance was last refilled */
	uint32_t minute; /* the minute of the last attempt */
	uint32_t recent; /* attempts in that minute */
};

TAILQ_HEAD(subscriber_jobs, subscriber_job);

struct subscriber_queue {
	struct subscriber_jobs jobs;
	unsigned n_jobs;
	uint64_t seed;
	struct count counts[SETS][WAYS];
};

struct subscriber_queue *
subscriber_queue_create(uint64_t seed)
{
	struct subscriber_queue *queue = xcalloc(1, sizeof *queue);

	TAILQ_INIT(&queue->jobs);
	queue->seed = seed;
	return queue;
}

void
subscriber_queue_destroy(struct subscriber_queue *queue)
{
	require(queue->n_jobs == 0);
	free(queue);
}

/* --- counts */

static uint64_t
key_of(const struct client_key *client, unsigned level)
{
	return client_key_prefix(client, levels[level].ipv4_len, levels[level].ipv6_len);
}

/* Find the counter of a key, or else the one to evict for it. */
static struct count *
find_count(struct subscriber_queue *queue, uint64_t key)
{
	const struct blob bytes = { (const uint8_t *)&key, sizeof key };
	struct count *set = queue->counts[mix_bytes(queue->seed, bytes) % SETS];
	struct count *lowest = set;

	for (struct count *count = set; count < set + WAYS; count++) {
		if (count->key == key || count->key == 0)
			return count;
		if (count->wrong < lowest->wrong)
			lowest = count;
	}
	return lowest;
}

static struct count *
get_count(struct subscriber_queue *queue, uint64_t key)
{
	struct count *count = find_count(queue, key);

	if (count->key != key)
		*count = (struct count){ .key = key };
	return count;
}

void
subscriber_queue_charge(
    struct subscriber_queue *queue, const struct client_key *client, uint64_t now_ms)
{
	uint32_t day = (uint32_t)(now_ms / DAY_MS);

	for (unsigned level = 0; level < LEVELS; level++) {
		struct count *count = get_count(queue, key_of(client, level));
		uint32_t attempts = levels[level].attempts;
		uint32_t refill = (day - count->day) * (attempts / REFILL_DAYS);
		count->wrong -= refill < count->wrong ? refill : count->wrong;
		count->day = day;
		if (++count->wrong >= attempts)
			count->until_ms =
			    now_ms + attempts_backoff_ms(count->wrong - attempts + 1, DAY_MS);
	}
}

unsigned
subscriber_queue_wrong(struct subscriber_queue *queue, uint64_t verifier, uint64_t now_ms)
{
	struct count *count = get_count(queue, verifier);
	unsigned wrong = ++count->wrong;

	if (now_ms < count->until_ms)
		return 0;
	count->wrong = 0;
	count->until_ms = now_ms + ATTEMPTS_REPORT_MS;
	return wrong;
}

/* --- jobs */

static bool
is_in_backoff(struct subscriber_queue *queue, const struct client_key *client, uint64_t now_ms)
{
	for (unsigned level = 0; level < LEVELS; level++) {
		uint64_t key = key_of(client, level);
		const struct count *count = find_count(queue, key);
		if (count->key == key && now_ms < count->until_ms)
			return true;
	}
	return false;
}

enum subscriber_result
subscriber_queue_ask(
    struct subscriber_queue *queue, const struct client_key *client, uint64_t now_ms)
{
	const struct subscriber_job *job;

	if (is_in_backoff(queue, client, now_ms))
		return SUBSCRIBER_BACKOFF;
	uint64_t client_key = key_of(client, 0);
	TAILQ_FOREACH(job, &queue->jobs, entry) {
		if (key_of(&job->client, 0) == client_key)
			return SUBSCRIBER_BUSY;
	}
	return SUBSCRIBER_WAITS;
}

/* Remove a job. Its result is SUBSCRIBER_BUSY until it is checked. */
static struct subscriber_job *
dequeue(struct subscriber_queue *queue, struct subscriber_job *job)
{
	if (job == NULL)
		return NULL;
	TAILQ_REMOVE(&queue->jobs, job, entry);
	queue->n_jobs--;
	job->result = SUBSCRIBER_BUSY;
	return job;
}

struct subscriber_job *
subscriber_queue_add(struct subscriber_queue *queue, struct subscriber_job *job, uint64_t now_ms)
{
	uint32_t minute = (uint32_t)(now_ms / MINUTE_MS);
	bool is_flooding = false;

	job->result = subscriber_queue_ask(queue, &job->client, now_ms);
	if (job->result != SUBSCRIBER_WAITS)
		return job;
	for (unsigned level = 0; level < LEVELS; level++) {
		struct count *count = get_count(queue, key_of(&job->client, level));
		count->recent = count->minute == minute ? count->recent + 1 : 1;
		count->minute = minute;
		is_flooding = is_flooding || count->recent > SUBSCRIBER_FLOOD_RATE;
	}
	job->since_ms = now_ms;
	if (is_flooding)
		TAILQ_INSERT_TAIL(&queue->jobs, job, entry);
	else
		TAILQ_INSERT_HEAD(&queue->jobs, job, entry);
	if (++queue->n_jobs <= SUBSCRIBER_JOBS_MAX)
		return NULL;
	return dequeue(queue, TAILQ_LAST(&queue->jobs, subscriber_jobs));
}

struct subscriber_job *
subscriber_queue_next(struct subscriber_queue *queue)
{
	return dequeue(queue, TAILQ_FIRST(&queue->jobs));
}

struct subscriber_job *
subscriber_queue_unchecked(struct subscriber_queue *queue, uint64_t now_ms)
{
	struct subscriber_job *job;

	TAILQ_FOREACH(job, &queue->jobs, entry) {
		if (job->since_ms + SUBSCRIBER_WAIT_MS < now_ms)
			return dequeue(queue, job);
		if (is_in_backoff(queue, &job->client, now_ms)) {
			dequeue(queue, job)->result = SUBSCRIBER_BACKOFF;
			return job;
		}
	}
	return NULL;
}
