/*
 * A backup is a NAPTR record for SIP that ranks after a name's route, so callers fail over to it.
 * The value `backup_route` is the usual one: a template (route_template.h) with order 100 and
 * preference 20. Any thread may call these functions.
 */
#ifndef MODEL_BACKUP_ROUTE_H
#define MODEL_BACKUP_ROUTE_H

#include "model/route_template.h"

enum { BACKUP_ROUTE_RANK = 100 << 16 | 20 };

/* Write the rdata for a value of `backup_route`. See route_template_encode. */
const char *backup_route_encode(struct writer *out, struct blob text);

/* Get the value of `backup_route` that gives exactly this NAPTR record.
 * @return false: there is none. */
bool backup_route_exact(char out[ROUTE_TEXT_MAX], struct blob rdata);

/* Get the order and preference of a NAPTR record for SIP calls, as one number. Its service is
 * E2U+sip, or in an imported zone also sip+E2U or E2U+voice:sip.
 * @return false: it is another record. */
bool sip_route_rank(uint32_t *out, uint16_t type, struct blob rdata);

/* Whether a record is a backup: `backup_route`, or an element of `naptr`. */
bool record_is_backup(uint16_t type, struct blob rdata);

/* The rdata of the call route that callers try first, whatever its service; or empty.
 * @param rrsets encoded as in model/rrset.h. */
struct blob call_route_first(struct blob rrsets);

#endif
