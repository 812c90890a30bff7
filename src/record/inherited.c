/*
 * Joins the own and the inherited records of a name. They are stored one after
 * the other, and served as one RRset for each type.
 */
#include "record/rrset.h"

#include "base/check.h"

#include <string.h>

static bool
fits_beside(struct blob own, const struct rrset *rrset)
{
	struct rrset same;

	return !rrset_find(own, rrset->type, &same) ||
	    (same.count + rrset->count <= RRSET_RECORDS_MAX &&
		rrset_sent_len(&same) + rrset_sent_len(rrset) <=
		    RRSET_SENT_MAX);
}

struct blob
rrsets_that_fit(struct arena *arena, struct blob own, struct blob more)
{
	struct rrset rrset;
	size_t n_types = 0;
	size_t len = 0;
	uint8_t *out = NULL; /* a copy, once an RRset is left out */

	/* own and inherited RRsets are stored apart, so both count */
	for (struct blob rest = own; rrset_next(&rest, &rrset);)
		n_types++;
	for (struct blob at = more, rest = more; rrset_next(&rest, &rrset);
	     at = rest) {
		if (n_types < NODE_TYPES_MAX && fits_beside(own, &rrset)) {
			if (out != NULL)
				memcpy(out + len, at.data, at.len - rest.len);
			len += at.len - rest.len;
			n_types++;
		} else if (out == NULL) {
			out = arena_copy(arena, more.data, more.len);
		}
	}
	return (struct blob){ out != NULL ? out : more.data, len };
}

struct blob
rrsets_inherit(struct arena *arena, struct blob own, struct blob more)
{
	uint8_t *out = arena_alloc(arena, own.len + more.len);
	uint8_t *at = out + own.len;
	struct blob rest = more;
	struct rrset rrset;

	if (own.len > 0)
		memcpy(out, own.data, own.len);
	if (more.len > 0)
		memcpy(at, more.data, more.len);
	while (rrset_next(&rest, &rrset)) {
		uint32_t ttl = rrset_served_ttl(own, rrset.type);
		require(!rrset.is_inherited);
		if (rrset.ttl < ttl)
			ttl = rrset.ttl;
		put_u32(at + 2, ttl | ~(uint32_t)TTL_MAX);
		at = out + own.len + (more.len - rest.len);
	}
	return (struct blob){ out, own.len + more.len };
}

enum status
rrsets_served(struct arena *arena, struct blob *out, struct blob rrsets)
{
	struct blob rest = rrsets;
	struct rrset rrset;
	struct blob rdata;
	size_t n = 0;

	if (rrsets_inherited(rrsets).len == 0) {
		*out = rrsets;
		return OK;
	}
	while (rrset_next(&rest, &rrset))
		n += rrset.count;
	struct record *records = arena_alloc(arena, n * sizeof *records);
	n = 0;
	for (rest = rrsets; rrset_next(&rest, &rrset);) {
		uint32_t ttl = rrset_served_ttl(rrsets, rrset.type);
		while (rrset_next_rdata(&rrset.rdatas, &rdata))
			records[n++] = (struct record){
				.type = rrset.type, .ttl = ttl, .rdata = rdata
			};
	}
	return rrsets_build(arena, out, records, n);
}
