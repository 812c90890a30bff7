/*
 * Counts how pools, blocks and carriers use their numbers (doc/operations.md
 * explains the statistics). It reads the store, so it runs on a worker.
 */
#ifndef REPLICA_SERVICE_UTILIZATION_H
#define REPLICA_SERVICE_UTILIZATION_H

#include "replica/service/service.h"
#include "rules/number_state.h"

enum utilization_kind {
	UTILIZATION_POOL,
	UTILIZATION_RANGE, /* the requested prefix, inside a pool or block */
	UTILIZATION_BLOCK,
	UTILIZATION_CARRIER,
};

enum { UTILIZATION_STATUSES = NUMBER_ASSIGNED + 1 };

/* The value of a statistic that cannot be computed, because the length of the
 * numbers is unknown. */
#define UTILIZATION_UNKNOWN UINT64_MAX

struct utilization_row {
	enum utilization_kind kind;
	struct tn prefix;
	char ocn[OCN_TEXT]; /* the carrier, or the holder of the block; or "" */
	uint64_t counts[UTILIZATION_STATUSES]; /* by enum number_status */
	uint64_t size; /* their sum, without invalid and unallocated numbers */
	uint64_t n_ported;
	/* Of a pool. A short number weighs as much as the long ones that it
	 * excludes. */
	unsigned available_percent;
	/* of a pool: numbers that carriers allocated, less those they
	 * released */
	int64_t growth;
};

struct utilization_query {
	struct tn prefix;  /* count only these numbers; may be empty */
	bool is_for_pools; /* only the pools' size and availability matter */
	uint64_t since_ms; /* `growth` counts from this time on */
};

struct utilization_sink {
	void *arg;
	/* Receives a row. Anything but OK ends the report with that status. */
	enum status (*put)(void *arg, const struct utilization_row *row);
	bool (*is_over)(void *arg); /* polled for cancellation */
};

/*
 * Send the rows of a report to a sink: pools and blocks in dialling order, then
 * carriers.
 * @return OK; ERR_CLOSED: the sink cancelled; ERR_IO, ERR_CORRUPT: the store
 * cannot be read.
 */
MUST_CHECK enum status utilization_report(struct service *service,
    const struct image_version *version, const struct utilization_query *query,
    const struct utilization_sink *sink, struct reason *reason);

#endif
