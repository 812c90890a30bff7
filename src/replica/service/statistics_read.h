/* Reads the counters behind the statistical reports. Call this on a worker thread. */
#ifndef REPLICA_SERVICE_STATISTICS_READ_H
#define REPLICA_SERVICE_STATISTICS_READ_H

#include "base/time_zone.h"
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
 * @param prefix count only the numbers with this prefix, or all if it is empty. Counters are stored
 * only for the whole zone. For a prefix they are computed from the history's events, or from the
 * released numbers that are still held back ("aging").
 * @param zone whose days the query and the rows have. Counters are stored only for the days of UTC,
 * so those of another zone are computed from the events too.
 * @return OK; ERR_CLOSED if sink->is_canceled returned true; ERR_IO, ERR_CORRUPT.
 */
enum status statistics_read(struct service *service, const struct statistics_query *query,
    struct tn prefix, const struct time_zone *zone, const struct statistics_sink *sink);

#endif
