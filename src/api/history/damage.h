/*
 * The damage is what stolen keys have changed since a given time. One pass over the changesets
 * finds it. For each name that the keys changed, the pass keeps only the difference between the
 * records before the theft and the present records. So neither the order nor the count of the
 * thief's requests matters.
 *
 * A request is *the thief's* if it was signed by a stolen key, or used a PIN, port code or port
 * order that came from such a key. A name is *finished* once a restore would have nothing left to
 * change there. Later changes by others are then ignored, so a repeated restore spares those
 * changes. Only an undo of the finishing change brings the damage back.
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
	DAMAGE_NAMES_MAX = 1000000,  /* names and orders; each takes about 700 bytes */
	DAMAGE_LEFT_OUT_MAX = 10000, /* left-out names of each enum damage_kind */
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

/* Who first gave a number a certain contact. CONTACT_FROM_BEFORE means that the contact predates
 * the damage. */
enum contact_source { CONTACT_FROM_BEFORE, CONTACT_FROM_OTHERS, CONTACT_FROM_THIEF };

/* A number, block, entry, setting or key that the thief has touched. The RESTORE_* flags are
 * defined in rules/history/restore_rule.h. */
struct damaged {
	struct blob owner; /* must be first: the key of a search tree */
	struct damaged *next;
	struct damage_piece *pieces; /* NULL: the name is finished */
	uint64_t slot;               /* of the last change, other than by this call */
	uint64_t other_ms;    /* when somebody else last changed the name, and left it unfinished */
	uint64_t moved_ms;    /* when somebody else changed the carrier or subscriber */
	uint64_t port_slot;   /* of the last port by the thief */
	enum event_kind move; /* the kind of the event at moved_ms */
	/* A hash of the name's last change, by which an undo of the finishing change is
	 * recognized. */
	uint64_t last_change;
	struct action order; /* the thief's order, if `secrets` has RESTORE_ORDER */
	uint8_t secrets;     /* the thief's secrets: RESTORE_PIN, RESTORE_CODE, RESTORE_ORDER */
	bool has_lost_pin;   /* the thief has removed an honest PIN or port code */
	/* The number was released and then taken again, so it may have a new subscriber even if its
	 * records are the same. */
	bool is_reassigned;
	bool has_contacts; /* contacts were added after the theft */
	bool is_left_out;  /* a restore voids only its `secrets` */
	/* What has happened since the name began to differ. */
	struct {
		/* For an extension that only others have written: its number. The extension is
		 * restored only together with that number. Otherwise NULL. */
		const struct damaged *number;
		uint64_t first;     /* damage->n_read at the first change */
		uint64_t locked_ms; /* when the last of `locks` was set */
		uint8_t locks;      /* set by others: RESTORE_LOCK, RESTORE_FREEZE */
		uint8_t secrets;    /* set by others: RESTORE_PIN, RESTORE_CODE */
		bool is_allocated;  /* the first change allocated the name, which had no records */
		/* The first change took the name out of a number or block that had left its holder
		 * (takes_from_lost in damage.c). That does not count as is_allocated, because the
		 * restore must not let such a name age. */
		bool is_taken;
		bool is_ported; /* it was ported, or transferred as a block */
		bool is_released;
		bool is_revived;  /* the first change undid the finishing change */
		bool is_extended; /* a new assignment to which others have added extensions */
	} since;
	/* Why only a forced restore reverts the name, or NULL. A move by somebody else is such a
	 * reason too, but is noted in moved_ms. */
	const char *needs_force;
};

struct damage {
	/* The caller sets these after damage_init: */
	struct stolen_keys keys;
	uint64_t since_ms;
	uint64_t last; /* the last slot that the plan takes into account */
	/* Sorted prefixes. +1201555* stands for all names that begin with +1201555. */
	struct subject_index only; /* empty: all names */
	struct subject_index except;

	/* Results: */
	uint64_t first; /* the slot in which one of the keys first acted; 0: none has */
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

/* Initialize and free the struct. The names themselves are in the call's arena. */
void damage_init(struct damage *out, struct http_call *call);
void damage_fini(struct damage *damage);

/*
 * Find the damage, by reading the history up to damage->last.
 * @return OK; ERR_NOT_FOUND: some changesets have expired, so the client must give a later time;
 * ERR_TOO_LONG: there are too many names, so the client must restrict them with `only`; ERR_CLOSED:
 * the call is canceled; an error of the store.
 */
MUST_CHECK enum status damage_find(struct damage *damage);

/* Add the slots that have been applied since the last read. @return as damage_find. */
MUST_CHECK enum status damage_update(struct damage *damage);

/* List all names in the call's arena: settings first, and then the others in dialing order. */
struct damaged **damage_list(struct damage *damage, size_t *n);

/* Classify an owner as a number or block, an entry, or anything else (DAMAGE_SETTING). */
enum damage_kind damage_kind_of(struct blob owner);

/* Unpack a piece. `removed` has the earlier records, and `added` the present ones. */
struct name_change damage_piece_net(const struct damage_piece *piece);

/* Get the difference, possibly empty, at one owner of a name. */
struct name_change damage_at(const struct damaged *name, struct blob owner);

/* Whether a name has a holder of its own, and had none before the theft. */
bool damage_is_newly_held(const struct damaged *name);

/* Find out who gave a number one of its present or former contacts. */
enum contact_source damage_contact_source(
    const struct damage *damage, const struct damaged *name, struct blob address);

#endif
