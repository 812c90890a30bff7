/*
 * A sample of the state of a running registrar (an e164d server in the cluster). Health checks
 * (checks.h) and metrics (metrics.h) are computed from the sample alone, so the two always agree.
 * Sampling reads files, so a thread that answers DNS queries must not do it. Any other thread may.
 */
#ifndef API_OPERATIONS_HEALTH_SAMPLE_H
#define API_OPERATIONS_HEALTH_SAMPLE_H

#include "model/numbering.h"
#include "model/port_order.h"
#include "replica/report.h"
#include "replica/rules_guard.h"
#include "replica/service/scrubber.h"
#include "serving/serving.h"

struct service;

/* State of the file last-backup in the state directory. */
enum backup_note { BACKUP_NEVER, BACKUP_NOTED, BACKUP_UNREADABLE };

enum { HEALTH_LISTS_MAX = 1000 };

/* A list that is synced (model/synced_file.h), and when it last got a new file, in Unix time. */
struct health_list {
	char name[LIST_NAME_MAX + 1];
	uint64_t file_s;
};

struct health_sample {
	uint64_t wall_ms;
	uint64_t mono_ms;
	struct engine_status status;
	struct engine_measurements measurements;
	struct engine_dnssec dnssec;
	struct engine_cluster cluster;
	struct scrub_report scrub;
	bool is_purge_overdue;
	/* The software of each member, indexed like cluster.members. An element is all zero for
	 * this registrar, and for a member that is not connected. */
	struct software software[REGISTRARS_MAX];
	uint32_t conf; /* the conf_fingerprint of this registrar's settings */
	struct engine_secondary secondaries[CONF_SECONDARIES_MAX];
	size_t n_secondaries;
	/* If this registrar serves DNS to other machines, but a name server of the zone has a
	 * loopback address, this is that server's name. Otherwise its `len` is 0. */
	struct dname loopback_server;
	struct named_counter counters[NAMED_COUNTERS_MAX];
	size_t n_counters;
	uint64_t disk_bytes; /* the size of the state directory's file system */
	uint64_t disk_free;
	uint64_t resident_bytes;
	uint64_t cpu_us;
	bool has_backup_timer; /* e164d-backup.timer is enabled */
	bool has_backup_key;   /* backup.key is in the state directory */
	struct rules_failures rules_failures;
	struct reason reload_refusal; /* why the last reload was refused, or "" */
	/* The configured names that the self-signed certificate lacks, each preceded by a space. */
	struct reason certificate_lacks;
	/* When the certificate of the setting tls.certificate expires, or 0 if there is none. */
	uint64_t certificate_expiry_s;
	enum backup_note backup;
	uint64_t backup_s; /* when the last backup was made, in Unix time, or 0 if unknown */
	uint64_t backup_slot;
	bool has_orders; /* `orders` and `overdue_ms` could be read */
	struct order_book orders;
	/* How late the registry is with the most overdue timed step of any port order. */
	uint64_t overdue_ms;
	struct health_list lists[HEALTH_LISTS_MAX]; /* without those that have been ended */
	size_t n_lists;
	/* The queries of each network and key. These arrays are empty unless status_reply_metrics
	 * has found that its caller may see them. */
	struct network_count *networks;
	size_t n_networks;
	struct key_count *keys;
	size_t n_keys;
	/* The remaining members are set only on a secondary server. */
	uint64_t contact_age_ms;
	unsigned n_current_primaries;
	bool is_copy_unsaved;
	bool is_registry_closed;
};

/* Take a sample, without waiting for the engine thread.
 * @return the sample, which the caller frees. It is never NULL. */
struct health_sample *health_sample_gather(struct service *service);

/* Like health_sample_gather, but for a secondary. The sample has only what its metrics need. */
struct health_sample *health_sample_gather_secondary(struct serving *serving);

/* Return the milliseconds from the monotonic time then_ms until the sample was taken, or 0 if
 * then_ms is 0. */
uint64_t health_sample_since_ms(const struct health_sample *sample, uint64_t then_ms);

/* Whether member i is a voter or a learner, and so should be running. */
bool health_sample_is_active(const struct health_sample *sample, unsigned i);

/* Whether member i is connected and, if we are the leader, answers
 * heartbeats. */
bool health_sample_is_up(const struct health_sample *sample, unsigned i);

#endif
