/*
 * Reports the utilization of pools, blocks and carriers, for `e164ctl report`
 * (doc/operations.md explains the statistics). The control socket and the
 * handlers' tables call this on their own threads.
 *
 * A row in a DATA frame:
 *
 *	0   1  enum utilization_kind
 *	1   8  prefix (dns/tn.h); 0 for a carrier
 *	9   4  OCN; zeros: none
 *	13  8  for each statistic of utilization.def
 */
#ifndef REPLICA_SERVICE_UTILIZATION_H
#define REPLICA_SERVICE_UTILIZATION_H

#include "replica/service/service.h"
#include "zone/walk.h"

enum utilization_kind {
	UTILIZATION_POOL,
	UTILIZATION_RANGE, /* the requested prefix, inside a pool or block */
	UTILIZATION_BLOCK,
	UTILIZATION_CARRIER,
	UTILIZATION_KINDS
};

enum utilization_stat {
#define STAT(id, name) STAT_##id,
#include "replica/service/utilization.def"
#undef STAT
	STAT_COUNT
};

enum { UTILIZATION_ROW_LEN = 1 + 8 + OCN_LEN + 8 * STAT_COUNT }; /* bytes */

/* The value of a statistic that cannot be computed, because the length of the
 * numbers is unknown. */
#define UTILIZATION_UNKNOWN UINT64_MAX

struct utilization_row {
	enum utilization_kind kind;
	struct tn prefix;
	char ocn[OCN_TEXT]; /* the carrier, or the holder of the block; or "" */
	uint64_t stats[STAT_COUNT];
};

struct utilization_query {
	struct selection selection;
	bool is_for_pools;   /* only the pools' size and availability matter */
	uint64_t after_slot; /* count only ports after this slot ... */
	uint64_t since_ms;   /* ... and from this time on */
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

/* Encode a row. */
void utilization_row_write(struct writer *w, const struct utilization_row *row);

/* Decode the next row. @return false: it is malformed. */
bool utilization_row_read(struct reader *r, struct utilization_row *out);

#endif
