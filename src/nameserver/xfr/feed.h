/*
 * The event feed: a carrier's events presented as a zone, such as
 * 1510.h.<apex>, so that any DNS client can follow them by IXFR. Its serial is
 * the slot to resume from, so it advances even without events for this carrier.
 * Events are only ever added:
 *
 *	SOA 900 | SOA 812, SOA 900, events of slots 813 to 900 | SOA 900
 *
 * Each event is a TXT record at its own name, SLOT-K.1510.h.<apex>. K counts
 * only the carrier's events in the slot, so that it reveals nothing about other
 * carriers. An AXFR returns all events since the registry began. The authority
 * follows all carriers at all.h.<apex>. One thread at a time.
 */
#ifndef NAMESERVER_XFR_FEED_H
#define NAMESERVER_XFR_FEED_H

#include "base/arena.h"
#include "model/history_entry.h"
#include "nameserver/xfr/pack.h"

#include <stdbool.h>
#include <stdint.h>

/* Access to the events (storage/store/store.h). */
struct feed_source {
	void *arg;
	/* The last slot whose events can be read. */
	uint64_t (*last)(void *arg);
	enum status (*after)(void *arg, uint64_t slot, history_visit_fn *visit,
	    void *visit_arg);
};

enum feed_stage {
	FEED_BEGIN,   /* the first SOA */
	FEED_OLD,     /* IXFR: the client's SOA */
	FEED_NEW,     /* IXFR: ours again */
	FEED_SERVERS, /* AXFR: NS */
	FEED_EVENTS,
	FEED_END, /* the last SOA */
};

struct feed_record {
	struct feed_record *next;
	struct owner owner;
	struct blob txt;
};

struct feed {
	const struct feed_source *source;
	struct arena *arena; /* of the records that were read */
	struct history_reader reader;
	struct owner subtree; /* the zone's name */
	struct zone_soa soa;
	bool is_incremental;
	bool is_current;    /* the client is up to date: one SOA */
	uint32_t serial;    /* of the client */
	uint64_t last_slot; /* the last one to send */
	enum feed_stage stage;
	uint64_t slot; /* the last one whose events were read */
	unsigned n_in_slot;
	unsigned n_entries; /* read in this step */
	size_t len;         /* bytes of the records that were read */
	bool is_read;       /* all events were read */
	struct feed_record *first;
	struct feed_record **end;
};

/* Whether a client's serial is beyond the last slot. The caller must refuse it:
 * "up to date" would make the client skip the events up to that serial. */
bool feed_is_beyond(uint64_t last_slot, uint32_t serial);

/*
 * Begin a transfer.
 * @param ocn of the carrier; "": all, for the authority.
 * @param soa of the zone. @param serial of the client; NULL: send everything.
 */
void feed_init(struct feed *feed, const struct feed_source *source,
    struct arena *arena, const char *ocn, const struct zone_soa *soa,
    const uint32_t *serial);

/* Fill a message. @return FILL_LATER: it skipped many events of other carriers,
 * call it again; FILL_FAILED: the events cannot be read. */
enum fill feed_fill(struct feed *feed, struct pack *pack);

#endif
