/*
 * Sends a transfer of stored records (stored.h). An incremental transfer finds the changed names in
 * the cluster's log, which has one changeset, a batch of changes, at each of its positions (slots).
 * A full transfer sends a reset, which makes the secondary forget the zone, and then all names.
 * Only one thread at a time may use a sender.
 */
#ifndef NAMESERVER_XFR_STORED_SEND_H
#define NAMESERVER_XFR_STORED_SEND_H

#include "nameserver/xfr/diff.h"
#include "nameserver/xfr/pack.h"
#include "zone/walk.h"

enum {
	/* The most names that a sender remembers in order to skip repeats. If they are numbers,
	 * they take about 5 MB. */
	STORED_REMEMBERED_MAX = 65536,
	/* stored_sender_fill pauses when it has read enough changesets for one call. After this
	 * many pauses it ends the message even if that is not full, so that the secondary does not
	 * time out. */
	STORED_PAUSES_MAX = 16,
};

enum stored_phase {
	STORED_CHANGES, /* send the names that the changesets have changed */
	STORED_RESET,
	STORED_ALL, /* send all names */
	STORED_SOA,
};

/* The members are private. */
struct stored_sender {
	const struct image_version *version;
	const struct xfr_source *source;
	const struct zone_soa *soa;
	enum stored_phase phase;
	bool has_reset;
	uint64_t slot; /* the slot whose changeset was read last */
	struct arena changeset;
	/* The transactions of that changeset whose names have yet to be sent. */
	const struct transaction *transactions;
	size_t n_transactions;
	size_t next_change; /* index of the next change in transactions[0] */
	unsigned n_pauses;  /* see STORED_PAUSES_MAX */
	bool skips_repeats;
	void *sent; /* a tree of tsearch(3) with the changed names that were sent */
	size_t n_sent;
	struct arena sent_owners;
	struct image_walk walk;
	/* If has_name is set, the members below describe the name that is being sent. */
	bool has_name;
	struct blob owner;
	struct blob unsent; /* the rest of its records; points into `records` */
	struct arena records;
};

/*
 * Begin a transfer of all names. The sender must not be moved afterwards.
 * @param version, source, soa must live until stored_sender_fini.
 */
void stored_sender_init(struct stored_sender *sender, const struct image_version *version,
    const struct xfr_source *source, const struct zone_soa *soa);
void stored_sender_fini(struct stored_sender *sender);

/* Send only the names that have changed after `slot`, which must be earlier than the slot of the
 * version being sent. Call this before stored_sender_fill. If a changeset turns out to be missing,
 * the sender falls back to a reset and all names. */
void stored_sender_since(struct stored_sender *sender, uint64_t slot);

/* From now on, send a changed name only once, however often it has changed. The sender remembers
 * up to STORED_REMEMBERED_MAX names for that, and then starts over. */
void stored_sender_skip_repeats(struct stored_sender *sender);

/* Add records to a message, in bounded time. @return never FILL_FAILED. */
enum fill stored_sender_fill(struct stored_sender *sender, struct pack *pack);

/* Whether the sender has sent a reset, and so sends all names. */
bool stored_sender_has_reset(const struct stored_sender *sender);

#endif
