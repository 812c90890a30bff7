/* Reads the counters of the reports, on a worker. */
#ifndef REPLICA_SERVICE_STATISTICS_READ_H
#define REPLICA_SERVICE_STATISTICS_READ_H

#include "replica/service/service.h"
#include "storage/store/statistics.h"

struct statistics_sink {
	statistics_visit_fn *visit; /* in the order of days, without a lock */
	bool (*is_canceled)(void *arg);
	void *arg;
};

/*
 * Read the rows of a query. Call service_wait_for_store first, or the latest
 * changes may be missing.
 * @param prefix only these numbers. They have no stored counters, so unless it
 * is empty, this counts their events or aging names.
 * @return OK; ERR_CLOSED: canceled; ERR_IO, ERR_CORRUPT.
 */
MUST_CHECK enum status statistics_read(struct service *service,
    const struct statistics_query *query, struct tn prefix, const struct statistics_sink *sink);

#endif
