/*
 * A name inherits the records of the block or number around it. Records are
 * grouped by subject: if the name has a record of its own on a subject, it
 * inherits none on that subject.
 *
 *	subject        records
 *	calls          NAPTR sip, pstn:*, voice:*, h323, iax; TXT lrn=
 *	a service      other NAPTR, by the name before the colon
 *	an attribute   TXT attribute=value; each lock= is one of its own
 *	a type         all others: CERT, URI, LOC
 *
 * So an own sms:tel leaves the block's call route in force, and an own cnam=
 * the block's x-site=. With route=own a name inherits no NAPTR and no lrn=. The
 * engine thread calls this.
 */
#ifndef JUDGE_INHERIT_H
#define JUDGE_INHERIT_H

#include "base/arena.h"
#include "base/bytes.h"
#include "base/status.h"

#include <stdbool.h>

/* The subject of a record. */
struct about {
	uint16_t type;
	struct blob text; /* compared without case */
};

/* Find the subject of a record. It points into rdata. Any thread. */
struct about about_of(uint16_t type, struct blob rdata);

/*
 * Whether two sets of records differ only in their values: they have as many
 * records on each subject, and NAPTR records of the same orders and
 * preferences. Then every name that could inherit one can inherit the other.
 */
bool inherit_is_alike(struct blob a, struct blob b);

/* The records of a name, prepared for names that inherit from it. */
struct legacy;

/*
 * Prepare the records of a name.
 * @param out in arena. @param rrsets all of them, inherited ones included.
 * @return OK; ERR_FULL: a type has more records than may be served.
 */
MUST_CHECK enum status legacy_make(struct legacy **out, struct arena *arena,
    struct blob rrsets);

/*
 * Find what a name inherits. Names with records on the same subjects get the
 * same memory.
 * @param own the name's own records; none: it inherits everything.
 */
struct blob legacy_for(struct legacy *legacy, struct arena *arena,
    struct blob own);

#endif
