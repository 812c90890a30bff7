/* Converts the rows of the utilization report to JSON. */
#include "api/registry/utilization_json.h"

#include "api/numbers/number_lookup.h"

const char *const utilization_columns[] = { "kind", "number", "ocn", "size", "assigned",
	"allocated", "aging", "reserved", "available", "ported", "utilization", "exhaust_date",
	NULL };

static json_t *
count_of(uint64_t count)
{
	return count == UTILIZATION_UNKNOWN ? json_null() : json_integer((json_int_t)count);
}

/* The percentage of the numbers that is assigned, rounded down. */
static json_t *
assigned_percent(const struct utilization_row *row)
{
	if (row->size == 0 || row->size == UTILIZATION_UNKNOWN)
		return json_null();
	return count_of(row->counts[NUMBER_ASSIGNED] * 100 / row->size);
}

json_t *
utilization_json(const struct utilization_row *row, json_t *exhaust_date)
{
	static const char *const kinds[] = { "pool", "range", "block", "carrier", "number" };
	const uint64_t *counts = row->counts;
	const bool is_carrier = row->kind == UTILIZATION_CARRIER;
	const struct subject subject = { row->prefix, row->kind == UTILIZATION_BLOCK };

	return json_pack("{ss,so*,ss*,so,so,so,so,so,so,so,so,so}", "kind", kinds[row->kind],
	    "number", is_carrier ? NULL : number_string(subject), "ocn",
	    row->ocn[0] == '\0' ? NULL : row->ocn, "size", count_of(row->size), "assigned",
	    count_of(counts[NUMBER_ASSIGNED]), "allocated", count_of(counts[NUMBER_ALLOCATED]),
	    "aging", count_of(counts[NUMBER_AGING]), "reserved", count_of(counts[NUMBER_RESERVED]),
	    "available", count_of(counts[NUMBER_AVAILABLE]), "ported", count_of(row->n_ported),
	    "utilization", assigned_percent(row), "exhaust_date", exhaust_date);
}
