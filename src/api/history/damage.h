/*
 * Finds the *damage*: all that stolen keys have changed since a given time. This is the first stage
 * of an undo by key, which identifiers call "restore" (restore.h).
 *
 * One pass over the changesets finds the damage. Each changeset has a *slot*, its position in the
 * cluster's log. For each name that the keys changed, the pass keeps only the *difference* between
 * the records before the theft and the present records. So neither the order nor the count of the
 * thief's requests matters.
 *
 * A request is *the thief's* if it was signed by a stolen key, or used a PIN, port code or port
 * order that came from such a key. All other requests are *honest*. A name is *finished* once the
 * undo would have nothing left to change there. Later honest changes of that name are ignored, so a
 * repeated undo spares them. The exception is an undo of the very change that finished the name,
 * which brings the damage back.
 *
 * A name is *left out* if the call's filters (`only` and `except` in struct damage) exclude it. Its
 * records stay, but the thief's PIN, port code and order are still voided. These three are called
 * *secrets* here.
 *
 * Only the thread of the call uses these functions.
 */
#ifndef API_HISTORY_DAMAGE_H
#define API_HISTORY_DAMAGE_H

#include "api/history/history.h"
#include "api/history/stolen_keys.h"
#include "csv/subject_index.h"

enum {
	/* The most names and port orders that are tracked, besides the names that
	 * DAMAGE_SECRETS_MAX allows. Each takes about 700 bytes. */
	DAMAGE_NAMES_MAX = 1000000,
	/* The most left-out names of each enum damage_kind that are tracked. */
	DAMAGE_LEFT_OUT_MAX = 10000,
	/* Beyond DAMAGE_LEFT_OUT_MAX, this many more left-out names are tracked if the thief has
	 * given them a secret. */
	DAMAGE_SECRETS_MAX = 500000,
};

enum damage_kind { DAMAGE_NUMBER, DAMAGE_ENTRY, DAMAGE_SETTING, DAMAGE_KINDS };

/* The difference at one owner name. A number can have several pieces, because its public records,
 * its whois data and the records saved for aging are at different owners. */
struct damage_piece {
	struct damage_piece *next;
	uint32_t removed_len;
	uint32_t added_len;
	uint8_t owner_len;
	uint8_t bytes[]; /* the owner, the removed records and the added ones */
};

/* Who first gave a number a certain contact, which is an address for warnings of ports.
 * CONTACT_FROM_BEFORE means that the number had the contact before the theft. */
enum contact_source { CONTACT_FROM_BEFORE, CONTACT_FROM_OTHERS, CONTACT_FROM_THIEF };

/* A number, block, routing table entry, setting or key that the thief has touched. The RESTORE_*
 * flags are defined in rules/history/restore_rule.h. */
struct damaged {
	/* The owner must be the first member, because the search tree uses the owner as its key. */
	struct blob owner;
	struct damaged *next;
	struct damage_piece *pieces; /* the difference, or NULL if the name is finished */
	/* The slot of the name's last change, not counting the changes that this undo makes. */
	uint64_t slot;
	/* When an honest request last changed the name without finishing it, or 0. The undo would
	 * discard that change, so the plan warns of it. */
	uint64_t other_ms;
	/* When an honest request last *moved* the name, or 0. A move is an event that can change
	 * the carrier or subscriber, such as a port or a release. */
	uint64_t moved_ms;
	uint64_t port_slot;   /* the slot in which the thief last ported the number */
	enum event_kind move; /* the kind of the event at moved_ms */
	/* A hash of the name's last change. If that change finished the name and is later undone,
	 * the hash lets the pass recognize that the damage is back. */
	uint64_t last_change;
	struct action order; /* the thief's order, if `secrets` has RESTORE_ORDER */
	uint8_t secrets;     /* the thief's secrets: RESTORE_PIN, RESTORE_CODE, RESTORE_ORDER */
	bool has_lost_pin;   /* the thief has removed an honest PIN or port code */
	/* The number was released and then taken again, so it may have a new subscriber even if its
	 * records are the same. */
	bool is_reassigned;
	bool has_contacts; /* contacts were added after the theft */
	bool is_left_out;  /* the undo only voids the name's `secrets` */
	/* What has happened since the name began to differ. */
	struct {
		/* If the name is an extension that only honest requests have written, this is the
		 * number that it extends. Otherwise this is NULL. Such an extension is reverted
		 * only together with its number. */
		const struct damaged *number;
		uint64_t first;     /* damage->n_read at the first change */
		uint64_t locked_ms; /* when the last of `locks` was set */
		uint8_t locks;      /* honest locks: RESTORE_LOCK, RESTORE_FREEZE */
		uint8_t secrets;    /* honest secrets: RESTORE_PIN, RESTORE_CODE */
		bool is_allocated;  /* the first change allocated the name, which had no records */
		/* The first change claimed the name inside a number or block that had left its
		 * holder, such as +12015557000 after the thief released +12015557*. is_allocated is
		 * false then, because the undo must not let such a name age. */
		bool is_taken;
		bool is_ported; /* the number was ported, or the block transferred */
		bool is_released;
		/* The name was finished, and the first change undid the change that finished it. */
		bool is_revived;
		/* The name is a new assignment, to which honest requests have added extensions. */
		bool is_extended;
	} since;
	/* If the name may be reverted only with force, this text says why. Otherwise it is NULL. A
	 * name with moved_ms needs force too, even if this is NULL. */
	const char *needs_force;
};

struct damage {
	/* The caller sets these after damage_init: */
	struct stolen_keys keys;
	uint64_t since_ms;
	uint64_t last; /* the last slot that the plan takes into account */
	/* The client's filters, as sorted prefixes. A name is left out unless it begins with a
	 * prefix in `only`, and with none in `except`. An empty `only` matches all names. */
	struct subject_index only;
	struct subject_index except;

	/* Results: */
	uint64_t first; /* the slot in which one of the keys first acted, or 0 if none has */
	json_t *actors; /* the set of keys that have acted */
	/* The honest orders that the thief has rejected, canceled or postponed, as
	 * {ID: [NUMBER, enum event_kind]}. */
	json_t *orders;
	bool has_more_left_out;  /* DAMAGE_LEFT_OUT_MAX was exceeded */
	bool has_missed_secrets; /* DAMAGE_SECRETS_MAX was exceeded */

	/* private: */
	struct http_call *call;
	void *names;         /* a tsearch(3) tree of struct damaged */
	void *contacts;      /* a tsearch(3) tree of struct new_contact */
	struct damaged *all; /* a list of the names */
	size_t n_names;
	size_t n_left_out[DAMAGE_KINDS];
	size_t n_more_secrets;
	uint64_t slot;      /* the last slot that has been read */
	uint64_t n_read;    /* transactions read so far */
	struct arena arena; /* for the slot that is being read */
};

/* Initialize and free a struct damage. Each struct damaged is in the call's arena, and is freed
 * with the call. */
void damage_init(struct damage *out, struct http_call *call);
void damage_fini(struct damage *damage);

/*
 * Find the damage, by reading the history up to damage->last.
 * @return OK; ERR_NOT_FOUND: some changesets have expired, so the client must give a later time;
 * ERR_TOO_LONG: there are too many names, so the client must restrict them with `only`; ERR_CLOSED:
 * the call is canceled; an error of the store.
 */
enum status damage_find(struct damage *damage);

/* Bring the damage up to date, by reading the changesets that have been applied since the last
 * read. @return the same as damage_find. */
enum status damage_update(struct damage *damage);

/* List all names in the call's arena: settings first, and then the others in dialing order. */
struct damaged **damage_list(struct damage *damage, size_t *n);

/* Classify an owner as a number or block, a routing table entry, or anything else
 * (DAMAGE_SETTING). */
enum damage_kind damage_kind_of(struct blob owner);

/* Unpack a piece. `removed` has the earlier records, and `added` the present ones. */
struct name_change damage_piece_net(const struct damage_piece *piece);

/* Get the difference, possibly empty, at one owner of a name. */
struct name_change damage_at(const struct damaged *name, struct blob owner);

/* Whether a name has its own ocn= record now, and had none before the theft. */
bool damage_is_newly_held(const struct damaged *name);

/* Find out who gave a number one of its present or former contacts. */
enum contact_source damage_contact_source(
    const struct damage *damage, const struct damaged *name, struct blob address);

#endif
