/*
 * A sample of the state of a running registrar. Health checks (checks.h) and
 * metrics (metrics.h) are computed from it alone, so the two always agree.
 * Sampling reads files, so any thread but a query thread may do it.
 */
#ifndef API_OPERATIONS_HEALTH_SAMPLE_H
#define API_OPERATIONS_HEALTH_SAMPLE_H

#include "model/port_order.h"
#include "replica/report.h"
#include "replica/rules_guard.h"
#include "replica/service/scrubber.h"
#include "serving/serving.h"

struct service;

/* State of the file last-backup in the state directory. */
enum backup_note { BACKUP_NEVER, BACKUP_NOTED, BACKUP_UNREADABLE };

struct health_sample {
	uint64_t wall_ms;
	uint64_t mono_ms;
	struct engine_status status;
	struct engine_measurements measurements;
	struct engine_dnssec dnssec;
	struct engine_cluster cluster;
	struct scrub_report scrub;
	bool is_purge_overdue;
	/* per member; all zero for ourselves and for unconnected members */
	struct software software[REGISTRARS_MAX];
	uint32_t conf; /* our conf_fingerprint */
	struct engine_secondary secondaries[ENGINE_SECONDARIES_MAX];
	size_t n_secondaries;
	/* A name server of the zone that has a loopback address, although we serve DNS to a
	 * network. Its `len` is 0 if there is none. */
	struct dname loopback_server;
	struct named_counter counters[NAMED_COUNTERS_MAX];
	size_t n_counters;
	uint64_t disk_bytes; /* of the state directory's file system */
	uint64_t disk_free;
	uint64_t resident_bytes;
	uint64_t cpu_us;
	bool has_backup_timer; /* e164d-backup.timer is enabled */
	bool has_backup_key;   /* backup.key is in the state directory */
	struct rules_failures rules_failures;
	struct reason reload_refusal; /* why the last reload was refused, or "" */
	/* The configured names that the self-signed certificate lacks, each preceded by a space. */
	struct reason certificate_lacks;
	uint64_t certificate_expiry_s; /* of tls.certificate; 0: none */
	enum backup_note backup;
	uint64_t backup_s; /* Unix time; 0 unless BACKUP_NOTED */
	uint64_t backup_slot;
	bool has_orders; /* `orders` and `overdue_ms` could be read */
	struct order_book orders;
	uint64_t overdue_ms;          /* how late the most overdue timer of a port order is */
	uint64_t contact_age_ms;      /* of a secondary */
	unsigned n_current_primaries; /* of a secondary */
	bool is_copy_unsaved;         /* of a secondary */
};

/* Take a sample, without waiting for the engine thread.
 * @param state the state directory.
 * @return never NULL; the caller frees it. */
struct health_sample *health_sample_gather(struct service *service, const char *state);

/* Like health_sample_gather, but for a secondary. The sample has only what its metrics need. */
struct health_sample *health_sample_gather_secondary(struct serving *serving);

/* Milliseconds elapsed since a monotonic time; 0 if that time is 0. */
uint64_t health_sample_since_ms(const struct health_sample *sample, uint64_t then_ms);

/* Whether member i is a voter or a learner, and so should be running. */
bool health_sample_is_active(const struct health_sample *sample, unsigned i);

/* Whether member i is connected and, if we are the leader, answers
 * heartbeats. */
bool health_sample_is_up(const struct health_sample *sample, unsigned i);

#endif
