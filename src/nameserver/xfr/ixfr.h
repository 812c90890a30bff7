/*
 * Incremental transfer of an unsigned zone, message by
 * message. It has one difference sequence (RFC 1995 4, 5):
 *
 * 	SOA new | SOA old, removed.., SOA new, added.. | SOA new
 *
 * One thread at a time.
 */
#ifndef NAMESERVER_XFR_IXFR_H
#define NAMESERVER_XFR_IXFR_H

#include "nameserver/xfr/diff.h"
#include "nameserver/xfr/pack.h"

#include <stdint.h>

/* The next thing to send. */
enum ixfr_stage {
	STAGE_BEGIN, /* the first SOA */
	STAGE_OLD,   /* the old SOA */
	STAGE_REMOVED,
	STAGE_NEW, /* the new SOA */
	STAGE_ADDED,
	STAGE_END, /* the last SOA */
};

/* The caller sets the first four members, and the others to zero. */
struct ixfr {
	const struct diff *diff;    /* complete */
	const struct zone_soa *soa; /* of to_serial */
	uint32_t from_serial;
	uint32_t to_serial;
	enum ixfr_stage stage;
	const struct diff_name *at;
	unsigned n_sent; /* records of `at` that have been sent */
};

/* Fill a message. @return FILL_FAILED: a record is longer than any message. */
enum fill ixfr_fill(struct ixfr *ixfr, struct pack *pack);

#endif
