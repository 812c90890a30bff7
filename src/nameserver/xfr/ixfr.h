/*
 * Sends an incremental transfer of an unsigned zone, one message at a time. The transfer has one
 * difference sequence (RFC 1995 4, 5):
 *
 *	SOA new | SOA old, removed.., SOA new, added.. | SOA new
 *
 * Only one thread at a time may use a transfer.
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
	const struct diff *diff;    /* must be complete (diff_step) */
	const struct zone_soa *soa; /* the zone's SOA at to_serial */
	uint32_t from_serial;
	uint32_t to_serial;
	enum ixfr_stage stage;
	const struct diff_name *at;
	unsigned n_sent; /* records of `at` that have been sent */
};

/* Fill a message. @return FILL_FAILED only if a record is longer than any message. */
enum fill ixfr_fill(struct ixfr *ixfr, struct pack *pack);

#endif
