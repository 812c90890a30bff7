/*
 * Gathers a sample of a server's state for its health checks and metrics. The data come from the
 * engine (the thread that applies changes), the kernel and the state directory.
 */
#include "api/operations/health_sample.h"

#include "base/rfc3339.h"
#include "base/sys/clock.h"
#include "base/sys/disk_space.h"
#include "base/sys/file.h"
#include "base/xalloc.h"
#include "crypto/tls.h"
#include "dns/rdata.h"
#include "model/ended_list.h"
#include "model/synced_file.h"
#include "nameserver/xfr/notify.h"
#include "replica/service/service.h"
#include "replica/trim.h"
#include "storage/state_dir.h"
#include "storage/vital_files.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

/* A peer that has not answered a heartbeat for this long counts as down. */
enum { SILENT_MS = 5000 };
enum { DIGITS_MAX = 19 }; /* a number with this many digits fits into 64 bits */

/* Read the two space-separated numbers at the start of a file.
 * @return OK; ERR_MALFORMED; otherwise as file_load. */
static enum status
read_two_numbers(uint64_t out[2], const char *path)
{
	char text[256] = "";
	const char *at = text;
	struct reason reason;
	size_t len = 0;

	enum status status = file_load(path, text, sizeof text - 1, &len, &reason);
	if (status != OK)
		return status;
	for (int i = 0; i < 2; i++, at++) {
		const char *first = at;
		for (out[i] = 0; *at >= '0' && *at <= '9'; at++)
			out[i] = out[i] * 10 + (uint64_t)(*at - '0');
		if (at == first || at - first > DIGITS_MAX || (*at != ' ' && *at != '\n'))
			return ERR_MALFORMED;
	}
	return OK;
}

/* Find out about backups. Each backup replaces the file last-backup with one line, which has the
 * Unix time and the backup's slot (its position in the cluster's log). */
static void
read_backup(struct health_sample *sample, const char *state)
{
	char path[STATE_FILE_MAX];
	uint64_t numbers[2];

	/* e164d.service sets this variable to the path of the symlink that `systemctl enable`
	 * creates for the backup timer. */
	const char *timer = getenv("E164D_BACKUP_TIMER");
	sample->has_backup_timer = timer != NULL && !file_is_missing(timer);
	snprintf(path, sizeof path, "%s/backup.key", state);
	sample->has_backup_key = !file_is_missing(path);
	snprintf(path, sizeof path, "%s/last-backup", state);
	enum status status = read_two_numbers(numbers, path);
	if (status != OK) {
		sample->backup = status == ERR_NOT_FOUND ? BACKUP_NEVER : BACKUP_UNREADABLE;
		return;
	}
	sample->backup = BACKUP_NOTED;
	sample->backup_s = numbers[0];
	sample->backup_slot = numbers[1];
}

/* Read the usage of disk, memory and CPU. Values that the kernel does not report stay 0. */
static void
read_machine(struct health_sample *sample, const char *state)
{
	const struct disk_space disk = disk_space_at(state);
	struct timespec cpu;
	uint64_t pages[2]; /* total, resident */

	if (disk.free_bytes != DISK_SPACE_UNKNOWN) {
		sample->disk_bytes = disk.size_bytes;
		sample->disk_free = disk.free_bytes;
	}
	if (read_two_numbers(pages, "/proc/self/statm") == OK)
		sample->resident_bytes = pages[1] * (uint64_t)sysconf(_SC_PAGESIZE);
	if (clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &cpu) == 0)
		sample->cpu_us = (uint64_t)cpu.tv_sec * 1000000 + (uint64_t)cpu.tv_nsec / 1000;
}

struct timer_search {
	struct store *store;
	struct arena arena;
	/* The present time on the clock of the timers that are being searched. That is wall-clock
	 * time for an order's due time, and the cluster's uptime for a consent period. */
	uint64_t now_ms;
	uint64_t overdue_ms;
};

/* Raise overdue_ms if this timer of a port order is still set, and is more overdue than any seen so
 * far. The walk visits the oldest timers first, so return ERR_CLOSED to end the walk once no later
 * timer can matter. */
static enum status
note_timer(void *arg, struct blob owner, const struct node *stored)
{
	struct timer_search *search = arg;
	struct action id;
	struct node node;
	uint64_t time_ms;

	/* The record is read again below, because a pending change may have stopped the timer. */
	(void)stored;
	if (!order_timer_read(&time_ms, &id, owner))
		return OK;
	if (time_ms >= search->now_ms || search->now_ms - time_ms <= search->overdue_ms)
		return ERR_CLOSED;
	enum status status = store_get(search->store, owner, &search->arena, &node);
	if (status == OK && node.rrsets.len > 0)
		search->overdue_ms = search->now_ms - time_ms;
	return status;
}

static bool
search_timers(struct timer_search *search, struct blob subtree, uint64_t now_ms)
{
	struct reason unused;

	search->now_ms = now_ms;
	enum status status = store_walk(search->store, subtree, note_timer, search, &unused);
	return status == OK || status == ERR_CLOSED;
}

/* Whether the disk may be hanging or failing. A read of the database would then delay the health
 * report that tells the operator about that disk. */
static bool
is_disk_suspect(const struct health_sample *sample)
{
	return sample->status.problem[0] != '\0' ||
	    health_sample_since_ms(sample, sample->status.sampled_ms) > SILENT_MS;
}

static void
read_orders(struct health_sample *sample, struct store *store)
{
	struct timer_search search = { .store = store };
	struct node node;

	if (is_disk_suspect(sample))
		return;
	arena_init(&search.arena);
	sample->has_orders = store_get(store, order_book_owner, &search.arena, &node) == OK;
	if (sample->has_orders && node.rrsets.len > 0) {
		sample->orders = order_book_read(node.rrsets);
		/*
		 * The leader regularly rewrites the order book, a record that summarizes the open
		 * port orders. If it has not done so for ORDER_GAP_MS, the clock that measures
		 * consent periods stops, and pending orders are never confirmed by timer. Count
		 * that as overdue too.
		 */
		const uint64_t stop_ms = sample->orders.time_ms + ORDER_GAP_MS;
		if (sample->orders.n_open[ORDER_PENDING] > 0 && stop_ms < sample->wall_ms)
			search.overdue_ms = sample->wall_ms - stop_ms;
		sample->has_orders = search_timers(&search, order_due_subtree, sample->wall_ms) &&
		    search_timers(&search, order_consent_subtree,
			order_book_uptime(&sample->orders, sample->wall_ms));
		sample->overdue_ms = search.overdue_ms;
	}
	arena_fini(&search.arena);
}

/* Return the first string of a name's TXT record. It is empty if there is none, or after an
 * error. */
static struct blob
read_text(struct store *store, struct arena *arena, struct owner owner)
{
	struct rrset rrset;
	struct blob rdata;
	struct node node;

	if (store_get(store, owner_blob(&owner), arena, &node) != OK ||
	    !rrset_find(node.rrsets, TYPE_TXT, &rrset) || !rrset_next_rdata(&rrset.rdatas, &rdata))
		return blob_of_text("");
	return (struct blob){ rdata.data + 1, rdata.data[0] };
}

static void
add_list(struct health_sample *sample, struct store *store, struct arena *arena, struct blob name)
{
	struct health_list *list = &sample->lists[sample->n_lists];
	char text[RFC3339_TEXT];
	uint64_t time_ms;

	if (!list_name_is_valid(name) || read_text(store, arena, ended_list_owner(name)).len > 0)
		return;
	const struct blob latest =
	    read_text(store, arena, synced_file_owner(name, blob_of_text("")));
	if (latest.len == 0 || latest.len > LIST_NAME_MAX)
		return;
	const struct blob time = read_text(store, arena, synced_file_owner(name, latest));
	snprintf(text, sizeof text, "%.*s", (int)time.len, (const char *)time.data);
	if (!rfc3339_parse(&time_ms, text))
		return;
	memcpy(list->name, name.data, name.len);
	list->file_s = time_ms / 1000;
	sample->n_lists++;
}

static enum status
stop_at_name(void *out, struct blob owner, const struct node *node)
{
	(void)node;
	owner_set(out, owner);
	return ERR_EXISTS;
}

/* A list has a name for each file that it has ever had, so skip from one list to the next. */
static void
read_lists(struct health_sample *sample, struct store *store)
{
	const struct blob after_fingerprints = blob_of_text("zzzzzzzzzzzzzzzzz");
	const struct blob subtree = synced_files_subtree;
	struct reason unused;
	struct owner after;
	struct owner found;
	struct arena arena;

	if (is_disk_suspect(sample))
		return;
	arena_init(&arena);
	owner_set(&after, subtree);
	while (sample->n_lists < HEALTH_LISTS_MAX &&
	    store_walk_after(store, subtree, owner_blob(&after), stop_at_name, &found, &unused) ==
		ERR_EXISTS) {
		const struct blob name = { found.bytes + subtree.len + 1,
			found.bytes[subtree.len] };
		add_list(sample, store, &arena, name);
		const struct owner list = owner_child(subtree, name.data, name.len);
		after =
		    owner_child(owner_blob(&list), after_fingerprints.data, after_fingerprints.len);
	}
	arena_fini(&arena);
}

static void
read_name_servers(struct health_sample *sample, struct publish *publish)
{
	const struct image_version *version = publish_acquire_shared(publish);
	struct arena arena;

	if (version == NULL)
		return;
	arena_init(&arena);
	name_servers_find_loopback(&sample->loopback_server, version, &sample->status.apex, &arena);
	arena_fini(&arena);
	publish_release_shared(publish, version);
}

struct health_sample *
health_sample_gather(struct service *service)
{
	struct health_sample *sample = xcalloc(1, sizeof *sample);

	sample->wall_ms = clock_wall_ms();
	sample->mono_ms = clock_mono_ms();
	service_status(service, &sample->status);
	sample->conf = conf_fingerprint(service->serving->conf);
	engine_thread_cluster(service->engine_thread, &sample->cluster);
	for (unsigned i = 0; i < sample->cluster.members.n; i++)
		sample->software[i] =
		    cluster_software(service->cluster, sample->cluster.members.rows[i].record.id);
	sample->n_secondaries = notifier_report(service->notifier, sample->secondaries);
	sample->n_counters = service_counters(service, sample->counters);
	service_measurements(service, &sample->measurements);
	service_dnssec(service, &sample->dnssec);
	sample->certificate_expiry_s = tls_expiry_s(&service->serving->tls);
	if (sample->certificate_expiry_s == 0)
		reason_set(&sample->certificate_lacks, "%s", service->serving->tls_names.missing);
	sample->reload_refusal = reload_refusal(&service->serving->reload);
	sample->rules_failures = rules_guard_failures();
	scrubber_report(service->scrubber, &sample->scrub);
	/* Skip this check on a full disk, where a read of the database may block behind a write
	 * that is waiting for space. */
	if (!sample->status.is_disk_full &&
	    vital_files_are_wrong(
		engine_store(service->engine), service->serving->secrets, &sample->scrub.text))
		sample->scrub.result = SCRUB_AT_RISK;
	sample->is_purge_overdue = trim_is_overdue(service->engine);
	if (service->serving->reload.serves_network)
		read_name_servers(sample, service->serving->publish);
	read_machine(sample, service->serving->conf->state);
	read_backup(sample, service->serving->conf->state);
	read_orders(sample, engine_store(service->engine));
	read_lists(sample, engine_store(service->engine));
	return sample;
}

struct health_sample *
health_sample_gather_secondary(struct serving *serving)
{
	struct health_sample *sample = xcalloc(1, sizeof *sample);

	sample->n_counters = serving_counters(serving, sample->counters);
	serving_answer_times(serving, &sample->measurements.answer_us);
	sample->status.serial = serving->copy.serial;
	sample->status.usage.used = serving->copy.zone_bytes;
	sample->status.usage.max = serving->conf->image_bytes;
	sample->contact_age_ms = copy_status_age_ms(&serving->copy);
	sample->n_current_primaries = serving->copy.n_current_primaries;
	sample->is_copy_unsaved = serving->copy.is_unsaved;
	sample->is_registry_closed = serving->copy.is_closed;
	read_machine(sample, serving->conf->state);
	return sample;
}

uint64_t
health_sample_since_ms(const struct health_sample *sample, uint64_t then_ms)
{
	return then_ms != 0 && then_ms < sample->mono_ms ? sample->mono_ms - then_ms : 0;
}

bool
health_sample_is_active(const struct health_sample *sample, unsigned i)
{
	const struct registrar *row = &sample->cluster.members.rows[i];

	return row->record.state == REGISTRAR_VOTER || row->record.state == REGISTRAR_LEARNER;
}

bool
health_sample_is_up(const struct health_sample *sample, unsigned i)
{
	return sample->cluster.peers[i].is_connected &&
	    sample->cluster.peers[i].silent_ms <= SILENT_MS;
}
