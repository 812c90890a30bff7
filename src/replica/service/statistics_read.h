/* Reads the counters of the reports, on a worker. */
#ifndef REPLICA_SERVICE_STATISTICS_READ_H
#define REPLICA_SERVICE_STATISTICS_READ_H

#include "replica/service/service.h"
#include "storage/store/statistics.h"

struct statistics_sink {
	statistics_visit_fn *visit; /* called in order of days, with no lock held */
	bool (*is_canceled)(void *arg);
	void *arg;
};

/*
 * Read the rows of a query. Call service_wait_for_store first, or the latest changes may be
 * missing.
 * @param prefix count only the numbers with this prefix, or all if it is empty. Prefixes have no
 * stored counters, so for a prefix this counts events or aging names.
 * @return OK; ERR_CLOSED: canceled; ERR_IO, ERR_CORRUPT.
 */
MUST_CHECK enum status statistics_read(struct service *service,
    const struct statistics_query *query, struct tn prefix, const struct statistics_sink *sink);

#endif
