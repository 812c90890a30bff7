/*
 * A backup is a NAPTR record for SIP that ranks after a name's route, so callers fail over to it.
 * The usual backup is the value `backup_route`, which is a template (route_template.h) with order
 * 100 and preference 20. A record's rank is its order and preference as one number, and callers try
 * the lowest rank first. Any thread may call these functions.
 */
#ifndef MODEL_BACKUP_ROUTE_H
#define MODEL_BACKUP_ROUTE_H

#include "model/route_template.h"

enum { BACKUP_ROUTE_RANK = 100 << 16 | 20 };

/* Write the rdata for a template with any order and preference. See route_template_encode. */
const char *ranked_route_encode(struct writer *out, uint32_t rank, struct blob text);

/*
 * Parse "rank ORDER PREFERENCE" at the start of a text. A client deletes a TXT record with this
 * text in order to delete the SIP record of that rank, and no other. The console edits imported
 * routes in this way.
 * @param out the order in the high 16 bits, and the preference in the low ones.
 * @return the number of bytes parsed, or 0 if the text does not begin like that.
 */
size_t rank_read(uint32_t *out, struct blob text);

/* Find the value of `backup_route` that is stored as exactly this NAPTR record.
 * @return false if no value is stored like that. */
bool backup_route_exact(char out[ROUTE_TEXT_MAX], struct blob rdata);

/*
 * Whether two valid NAPTR records could both be the value `route`, or both be `backup_route`. This
 * happens when an imported zone shares calls between two servers. The last of the competing records
 * in the RRset then counts as that value. The API shows the others in the list `naptr`.
 */
bool routes_compete(struct blob a, struct blob b);

/*
 * Get the order and preference of a NAPTR record for SIP calls, as one number. Its service is
 * E2U+sip, or in an imported zone also sip+E2U or E2U+voice:sip.
 * @return false if the record is not a NAPTR record with one of these services.
 */
bool sip_route_rank(uint32_t *out, uint16_t type, struct blob rdata);

/* Whether a record is a backup, that is, a SIP record that ranks after ROUTE_RANK. The API shows it
 * as `backup_route`, or as an element of `naptr`. */
bool record_is_backup(uint16_t type, struct blob rdata);

/* Return the rdata of the NAPTR record for calls that has the lowest rank, whether it is for SIP or
 * another protocol. The result is empty if there is none.
 * @param rrsets encoded as in model/rrset.h. */
struct blob call_route_first(struct blob rrsets);

#endif
