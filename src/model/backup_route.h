/*
 * A backup is a NAPTR record for SIP that ranks after a name's route, so callers fail over to it.
 * The value `backup_route` is the usual one: a template (route_template.h) with order 100 and
 * preference 20. Any thread may call these functions.
 */
#ifndef MODEL_BACKUP_ROUTE_H
#define MODEL_BACKUP_ROUTE_H

#include "model/route_template.h"

enum { BACKUP_ROUTE_RANK = 100 << 16 | 20 };

/* Write the rdata for a template with any order and preference. See route_template_encode. */
const char *ranked_route_encode(struct writer *out, uint32_t rank, struct blob text);

/*
 * Read "rank ORDER PREFERENCE" at the start of a text. Deleting that text as a TXT record deletes
 * the SIP record of this rank, and no other. The console edits imported routes with it.
 * @return its length in bytes; 0: the text does not begin like that.
 */
size_t rank_read(uint32_t *out, struct blob text);

/* Get the value of `backup_route` that gives exactly this NAPTR record.
 * @return false: there is none. */
bool backup_route_exact(char out[ROUTE_TEXT_MAX], struct blob rdata);

/*
 * Whether two valid NAPTR records both fit `route`, or both `backup_route`, as when an imported
 * zone shares calls between two servers. That value is then the last such record in its RRset, and
 * the others are elements of `naptr`.
 */
bool routes_compete(struct blob a, struct blob b);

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
