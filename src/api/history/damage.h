/*
 * The damage is what stolen keys have changed since a given time. One pass over the changesets
 * keeps, for each name that the keys changed, only the difference between the records before the
 * theft and the present records. So neither the order nor the count of the thief's requests
 * matters.
 *
 * A request is *the thief's* if the request was signed by a stolen key, or used a PIN, port code or
 * port order that came from such a key. A name is *finished* once a restore would have nothing left
 * to change there. Later changes by others are then ignored, so a repeated restore spares those
 * changes. Only an undo of the finishing change brings the damage back.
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
	DAMAGE_LEFT_OUT_MAX = 10000, /* of each enum damage_kind */
	DAMAGE_SECRETS_MAX = 500000, /* further names that are left out, but get a secret */
};

enum damage_kind { DAMAGE_NUMBER, DAMAGE_ENTRY, DAMAGE_SETTING, DAMAGE_KINDS };

/* The difference at one owner name. A number has public, whois and aging owners. */
struct damage_piece {
	struct damage_piece *next;
	uint32_t removed_len;
	uint32_t added_len;
	uint8_t owner_len;
	uint8_t bytes[]; /* the owner, the removed records and the added ones */
};

/* Who first gave a number a contact. */
enum contact_source { CONTACT_FROM_BEFORE, CONTACT_FROM_OTHERS, CONTACT_FROM_THIEF };

/* A number, block, entry, setting or key that the thief has touched. Flags are those of
 * rules/history/restore_rule.h. */
struct damaged {
	struct blob owner; /* must be first: the key of a search tree */
	struct damaged *next;
	struct damage_piece *pieces; /* NULL: the name is finished */
	uint64_t slot;               /* of the last change, other than by this call */
	uint64_t other_ms;    /* when somebody else last changed the name, and left it unfinished */
	uint64_t moved_ms;    /* when somebody else changed the carrier or subscriber */
	uint64_t port_slot;   /* of the last port by the thief */
	enum event_kind move; /* the event at moved_ms */
	uint64_t last_change; /* a hash, to recognize an undo of the finishing change */
	struct action order;  /* the thief's order, if `secrets` has RESTORE_ORDER */
	uint8_t secrets;      /* the thief's: RESTORE_PIN, RESTORE_CODE, RESTORE_ORDER */
	bool has_lost_pin;    /* the thief has removed an honest PIN or port code */
	bool is_reassigned;   /* taken again after a release, even with the same records */
	bool has_contacts;    /* contacts were added after the theft */
	bool is_left_out;     /* by `only` or `except`: it loses only `secrets` */
	/* What has happened since the name began to differ. */
	struct {
		/* The main number whose fate this extension shares, if only others have written the
		 * extension. */
		const struct damaged *number;
		uint64_t first;     /* damage->n_read at the first change */
		uint64_t locked_ms; /* when the last of `locks` was set */
		uint8_t locks;      /* set by others: RESTORE_LOCK, RESTORE_FREEZE */
		uint8_t secrets;    /* likewise: RESTORE_PIN, RESTORE_CODE */
		bool is_allocated;  /* the first change allocated the name, which had no records */
		bool is_taken;      /* instead, it took the name from a lost one: it must not age */
		bool is_ported;     /* a port or a block transfer */
		bool is_released;
		bool is_revived;  /* the first change undid the finishing change */
		bool is_extended; /* a new assignment to which others have added extensions */
	} since;
	const char *needs_force; /* why the plan keeps the name, apart from a move; or NULL */
};

struct damage {
	/* The caller sets these after damage_init: */
	struct stolen_keys keys;
	uint64_t since_ms;
	uint64_t last; /* the slot of the plan */
	/* Sorted prefixes. +1201555* stands for all names that begin with +1201555. */
	struct subject_index only; /* empty: all names */
	struct subject_index except;

	/* Results: */
	uint64_t first; /* the slot in which one of the keys first acted; 0: none has */
	json_t *actors; /* the set of keys that have acted */
	json_t
	    *orders; /* {ID: [NUMBER, enum event_kind]}: honest orders that the thief has held up */
	bool has_more_left_out;  /* DAMAGE_LEFT_OUT_MAX was exceeded */
	bool has_missed_secrets; /* so was DAMAGE_SECRETS_MAX */

	/* private: */
	struct http_call *call;
	void *names;         /* a tree of tsearch(3) */
	void *contacts;      /* likewise */
	struct damaged *all; /* a list of the names */
	size_t n_names;
	size_t n_left_out[DAMAGE_KINDS];
	size_t n_more_secrets;
	uint64_t slot;      /* the last slot that has been read */
	uint64_t n_read;    /* transactions read so far */
	struct arena arena; /* of one slot */
};

/* Initialize and free the struct. The names themselves are in the call's arena. */
void damage_init(struct damage *out, struct http_call *call);
void damage_fini(struct damage *damage);

/*
 * Read the history up to damage->last.
 * @return OK; ERR_NOT_FOUND: some changes have expired, so a later time is needed; ERR_TOO_LONG:
 * there are too many names, so `only` is needed; ERR_CLOSED; an error of the store.
 */
MUST_CHECK enum status damage_find(struct damage *damage);

/* Read the rest of the history, up to the present. @return as damage_find. */
MUST_CHECK enum status damage_update(struct damage *damage);

/* List all names in the call's arena: settings first, and then the others in dialing order. */
struct damaged **damage_list(struct damage *damage, size_t *n);

/* Whether an owner is a number or block, an entry, or anything else. */
enum damage_kind damage_kind_of(struct blob owner);

/* Unpack a piece. `removed` has the earlier records, and `added` the present ones. */
struct name_change damage_piece_net(const struct damage_piece *piece);

/* Get the difference, possibly empty, at one owner of a name. */
struct name_change damage_at(const struct damaged *name, struct blob owner);

/* Whether a name has a holder of its own, and had none before the theft. */
bool damage_is_newly_held(const struct damaged *name);

/* Who gave a number one of its present or former contacts. */
enum contact_source damage_contact_source(
    const struct damage *damage, const struct damaged *name, struct blob address);

#endif
