/* The utilization report by value, such as by a label, for one carrier. It reads the disk, and must
 * run in the mode HTTP_LONG. */
#ifndef API_REGISTRY_STOCK_REPORT_H
#define API_REGISTRY_STOCK_REPORT_H

#include "http/call.h"

/* Whether a call for the utilization report asks for more than the counts that the zone keeps. */
bool stock_report_is_wanted(const struct http_call *call);

/* Answer such a call, in JSON, as CSV, or in the text format of Prometheus. */
void stock_report_reply(struct http_call *call);

#endif
