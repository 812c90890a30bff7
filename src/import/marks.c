/* Compares the route and lrn of a row with the stored ones. A stored value is "marked" if it came
 * from a synced list; see marks.h. */
#include "import/marks.h"

#include "dns/rdata.h"
#include "model/backup_route.h"

unsigned
marks_routing_of(const struct request_rr *rr)
{
	if (rr->rclass == CLASS_IN)
		return routing_covering(rr->type, rr->rdata);
	if (blob_is(rr->rdata, "\3lrn"))
		return ROUTING_LRN;
	return blob_is(rr->rdata, "\5route") ? ROUTING_ROUTE : 0;
}

unsigned
marks_columns(const struct import *import)
{
	return (import->csv.has_lrn ? ROUTING_LRN : 0u) |
	    (import->csv.has_route ? ROUTING_ROUTE : 0u);
}

unsigned
marks_filled(const struct import *import, const struct row *row)
{
	const unsigned columns = marks_columns(import);
	unsigned filled = 0;

	/* Search backwards, to finish sooner: a row's first record is normally its ocn=. */
	for (size_t i = row->n; i-- > 0 && filled != columns;) {
		const struct request_rr *rr = &row->records[i].rr;
		if (rr->rclass == CLASS_IN)
			filled |= routing_of(rr->type, rr->rdata) & columns;
	}
	return filled;
}

const struct row_record *
marks_find_lone_backup(const struct import *import, const struct row *row)
{
	for (size_t i = 0; i < row->n; i++) {
		const struct request_rr *rr = &row->records[i].rr;
		if (rr->rclass == CLASS_IN && record_is_backup(rr->type, rr->rdata))
			return (marks_filled(import, row) & ROUTING_ROUTE) == 0 ? &row->records[i] :
										  NULL;
	}
	return NULL;
}

bool
marks_are_current(
    const struct import *import, const struct row *row, unsigned marked, bool is_listed)
{
	const unsigned filled = marks_filled(import, row);

	/* an empty cell removes a marked value, and a filled one marks its value */
	return (marked & marks_columns(import) & ~filled) == 0 &&
	    (!is_listed || (filled & ~marked) == 0);
}

static bool
is_backup_route(uint16_t type, struct blob rdata)
{
	uint32_t rank;

	return sip_route_rank(&rank, type, rdata) && rank == BACKUP_ROUTE_RANK;
}

bool
marks_drop_backup(
    const struct import *import, const struct row *row, unsigned marked, struct blob records)
{
	struct rrset rrset;
	struct blob rdata;

	if (!import->csv.has_backup_route || (marked & ROUTING_ROUTE) == 0 ||
	    !rrset_find(records, TYPE_NAPTR, &rrset))
		return false;
	for (size_t i = 0; i < row->n; i++) {
		const struct request_rr *rr = &row->records[i].rr;
		if (rr->rclass == CLASS_IN && is_backup_route(rr->type, rr->rdata))
			return false;
	}
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		if (is_backup_route(TYPE_NAPTR, rdata))
			return true;
	}
	return false;
}

bool
marks_contradict(const struct row *row, unsigned routing, struct blob records)
{
	for (size_t i = 0; routing != 0 && i < row->n; i++) {
		const struct request_rr *rr = &row->records[i].rr;
		if (rr->rclass == CLASS_IN && (marks_routing_of(rr) & routing) != 0 &&
		    !rrsets_have(records, rr->type, rr->rdata))
			return true;
	}
	return false;
}
