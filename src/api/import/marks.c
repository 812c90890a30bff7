/* Compares the route and lrn of a row with those of its assignment or entry. */
#include "api/import/marks.h"

#include "dns/rdata.h"

unsigned
marks_routing_of(const struct request_rr *rr)
{
	if (rr->rclass == CLASS_IN)
		return routing_of(rr->type, rr->rdata);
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

	/* backwards, because a row begins with its carrier */
	for (size_t i = row->n; i-- > 0 && filled != columns;) {
		if (row->records[i].rr.rclass == CLASS_IN)
			filled |= marks_routing_of(&row->records[i].rr) & columns;
	}
	return filled;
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

bool
marks_contradict(const struct row *row, unsigned routing, struct blob records)
{
	unsigned filled = 0;
	unsigned equal = 0;
	struct rrset rrset;

	for (size_t i = 0; i < row->n; i++) {
		const struct request_rr *rr = &row->records[i].rr;
		const unsigned value = rr->rclass == CLASS_IN ? marks_routing_of(rr) & routing : 0;
		filled |= value;
		if (value != 0 && rrset_find(records, rr->type, &rrset) &&
		    rrset_has_rdata(&rrset, rr->rdata))
			equal |= value;
	}
	return filled != equal;
}
