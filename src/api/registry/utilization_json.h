/* The rows of the utilization report, as the API shows them. Any thread may call this. */
#ifndef API_REGISTRY_UTILIZATION_JSON_H
#define API_REGISTRY_UTILIZATION_JSON_H

#include "replica/service/utilization.h"

#include <jansson.h>

enum { UTILIZATION_COLUMNS = 12 };

/* The members of a row, in the order of the CSV columns, followed by NULL. */
extern const char *const utilization_columns[UTILIZATION_COLUMNS + 1];

/* Describe a row by the schema ReportRow.
 * @param exhaust_date a date or JSON null, which is consumed.
 * @return a new object. */
json_t *utilization_json(const struct utilization_row *row, json_t *exhaust_date);

#endif
