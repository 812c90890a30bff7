/*
 * Sends a transfer of stored records (stored.h). One thread at a time for each transfer.
 */
#ifndef NAMESERVER_XFR_STORED_SEND_H
#define NAMESERVER_XFR_STORED_SEND_H

#include "nameserver/xfr/diff.h"
#include "nameserver/xfr/pack.h"
#include "zone/walk.h"

enum {
	STORED_REMEMBERED_MAX = 65536, /* names; about 5 MB for numbers */
	/* A message is ended after this many steps that have paused to read changesets. */
	STORED_PAUSES_MAX = 16,
};

enum stored_phase {
	STORED_CHANGES, /* the names of the changesets */
	STORED_RESET,
	STORED_ALL, /* all names */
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
	const struct transaction *transactions; /* those that are left */
	size_t n_transactions;
	size_t next_change; /* index of the next change in transactions[0] */
	unsigned n_pauses;  /* steps that have paused to read changesets */
	bool skips_repeats;
	void *sent; /* a tree of tsearch(3) with the changed names that were sent */
	size_t n_sent;
	struct arena sent_owners;
	struct image_walk walk;
	/* the name that is being sent: */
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

/* Send only the names that have changed after a slot, which is before that of the version. Call
 * this before stored_sender_fill. If a changeset turns out to be missing, a reset follows. */
void stored_sender_since(struct stored_sender *sender, uint64_t slot);

/* From now on, send a changed name only once, however often it has changed. The sender remembers
 * up to STORED_REMEMBERED_MAX names for that, and then starts over. */
void stored_sender_skip_repeats(struct stored_sender *sender);

/* Add records to a message, in bounded time. @return never FILL_FAILED. */
enum fill stored_sender_fill(struct stored_sender *sender, struct pack *pack);

/* Whether the sender has sent a reset, and so sends all names. */
bool stored_sender_has_reset(const struct stored_sender *sender);

#endif
