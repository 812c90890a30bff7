/*
 * The judge decides whether a request is done, and what it changes. It is a
 * pure function: the same state and request give the same outcome on every
 * registrar. The leader calls it for each request of a slot, on the engine
 * thread.
 *
 * It works on a write set (write_set.h): the names that the request touches,
 * each loaded once from the state. What differs in the write set at the end is
 * the request's part of the changeset. These steps run in this order, and the
 * first that refuses is the last. A request is done as a whole or not at all.
 *
 *	key_rule_actor         the key is in force, as the channel saw it
 *	check_cached_reply          a repeated request gets its first result
 *	check_time             RFC 8945 5.2.3, against the slot's time
 *	check_role             the role may change something
 *	lock_rule_actor        the authority has not frozen the carrier
 *	prereq_permit          the client may test these names (RFC 3007 3)
 *	pin_rule_verdicts      wrong PINs are counted, right ones accepted
 *	prereq_check           RFC 2136 3.2: prerequisites
 *	prescan_check          RFC 2136 3.4.1: form, types, names
 *	carrier_permit         names that a carrier may write
 *	change_apply           RFC 2136 3.4.2: update
 *	key_rule_cascade       no key outlives or exceeds its creator
 *	lock_rule_check        the authority has not frozen it
 *	implied_changes_apply  what follows from a port, an lrn=, a block
 *	pin_rule_check         only the holder sets PINs and port codes
 *	carrier_check          holder, pool and block rules
 *	authority_check        whom the authority gives a number to
 *	delegation_check       nothing is held below a delegated prefix
 *	dname_rule_check       nothing is held below a redirected prefix
 *	quota_rule_apply       no carrier takes the space of the others
 *	registrar_rule_apply   steps of a registrar's membership
 *	signing_rule_apply     keys and clock of DNSSEC; DS only at a cut
 *	encode_names           limits on the records of a name
 *	key_rule_records       versions of keys only go up
 *	route_rule_check       no NAPTR hides the call route of its block
 *	events_collect         what happened to whose number
 *	events_permit          what a limited key may do
 *
 * RFC 2136 3.3 checks permission after the prerequisites. Here prereq_permit
 * comes first, so that strangers cannot probe what they may not read.
 *
 * Holders' rights and pools do not bind the authority. All other rules do,
 * unless it insists (authority_rule.h).
 */
#ifndef RULES_RULES_H
#define RULES_RULES_H

#include "base/arena.h"
#include "base/bytes.h"
#include "base/reason.h"
#include "dns/tsig.h"
#include "model/changeset.h"
#include "model/error_code.h"
#include "model/failed_attempts.h"
#include "model/history_entry.h"
#include "model/registrar.h"
#include "model/request.h"
#include "model/view.h"

#include <stddef.h>
#include <stdint.h>

enum { OUTCOME_WARNINGS_MAX = 16 }; /* more are counted, but not kept */

/* Results of earlier requests. */
struct reply_cache_view {
	void *arg;
	/*
	 * Find the receipt with the id and time signed of `wanted`. NULL if no
	 * receipts are kept.
	 * @param slot out: the slot that decided the request.
	 * @return false if there is none, or no longer.
	 */
	bool (*find)(void *arg, const struct cached_reply *wanted,
	    struct cached_reply *out, uint64_t *slot);
};

/* The changesets of earlier slots, for undo.c. */
struct history_view {
	void *arg;
	/*
	 * Read the value of a slot. NULL, like find_slots, if the past is not
	 * known.
	 * @param value out, in arena.
	 * @return OK; ERR_NOT_FOUND: it is not kept any more; ERR_STALE: it is
	 * not fetched yet; ERR_BUSY, ERR_FULL: try again later; ERR_IO,
	 * ERR_CORRUPT.
	 */
	enum status (*changeset)(void *arg, uint64_t slot, struct arena *arena,
	    struct blob *value);
	/* The slot before one, across the numbers that a recovery has skipped.
	 * NULL: there are none. */
	uint64_t (*before)(void *arg, uint64_t slot);
	/* Search the index of events. @return OK; ERR_TOO_LONG: rows_max was
	 * not enough; ERR_IO, ERR_CORRUPT. */
	enum status (*find_slots)(void *arg, const struct history_query *query);
};

/* Memory and disk space of this registrar that a carrier's records take, in
 * bytes. */
struct carrier_usage {
	uint64_t image_bytes; /* public records, in memory */
	uint64_t image_free;
	uint64_t image_max;
	uint64_t disk_bytes; /* all its records, public and private */
	uint64_t disk_free;
	const char *disk_of; /* the voter that has so little; NULL: this one */
	uint64_t history_bytes; /* its events of about one day, on disk */
};

/* The use that carriers make of this registrar. */
struct quotas_view {
	void *arg;
	/* NULL: nobody is refused because of its share. */
	void (*find)(void *arg, const char *ocn, struct carrier_usage *out);
};

struct rules_env {
	const struct view *view; /* the state, earlier requests included */
	const struct dname *apex;
	uint64_t now_ms; /* the slot's time */
	uint64_t slot;   /* number of the slot that is being filled */
	struct reply_cache_view reply_cache;
	struct quotas_view quotas;
	/* Up to the slot before this one. An undo must be the first request of
	 * its slot. */
	struct history_view history;
	/* The cluster's registrars; NULL refuses every change of membership. */
	const struct registrar_table *registrars;
};

enum {
	FUDGE_MAX_S = TSIG_FUDGE_S,    /* a client cannot ask for more */
	REPLY_CACHE_RETENTION_S = 360, /* after the time signed, in slot time */
};

/* How the engine goes on with a judged request. */
enum validated {
	VALIDATED, /* put its part into the slot, also if it is refused */
	VALIDATED_REPEAT, /* answer with the result of its first copy */
	VALIDATED_LATE,   /* answer BADTIME; nothing is recorded */
	VALIDATED_STALE, /* let the channel check its PINs again: they changed */
};

struct warning {
	size_t change; /* index into the request's changes */
	struct reason reason;
};

struct outcome {
	enum validated validated;
	uint64_t slot;  /* of the first copy, for VALIDATED_REPEAT */
	bool is_dry;    /* a dry run: allowed, and nothing is changed */
	uint16_t rcode; /* RFC 1035 4.1.1, RFC 2136 2.2 */
	enum error_code error_code; /* ERROR_CODE_NONE if it is done */
	size_t at;            /* index of the prerequisite or change refused */
	struct reason reason; /* in words; if it is done, "" or a remark */
	struct warning warnings[OUTCOME_WARNINGS_MAX];
	size_t n_warnings; /* those that are not kept included */
	struct transaction
	    transaction; /* in the arena; its blobs may point into request */
	bool is_public;  /* public records change, so the serial moves */
	uint32_t serial_wanted; /* serial that an SOA change sets; 0: none */
	size_t work;            /* names looked at, to share time fairly */
	/* Wrong PINs of the OCN today, if the authority should hear of them;
	 * otherwise `wrong` is 0. */
	struct guesses_record guesses;
};

/*
 * Judge one request.
 * @param arena holds all of *out.
 * @param out complete whatever the outcome. Its part has the records removed
 * and added at every name that changes.
 * The part of a refused request has its receipt and counters of wrong PINs.
 * @return OK, also if the request is refused; ERR_IO or ERR_CORRUPT if the view
 * failed: the state cannot be read, and the caller must stop deciding.
 */
MUST_CHECK enum status rules_validate(struct arena *arena,
    const struct rules_env *env, const struct request *request,
    struct outcome *out);

/*
 * Reasons and warnings as bytes: for clients of the control socket, and for
 * registrars that forwarded a request. Any thread may call this.
 *
 *	reason   0  2  bytes of the text, then the text without NUL
 *	warning  0  4  index of the change, then its reason
 */

enum {
	REASON_LEN_MAX = 2 + REASON_CAP - 1, /* bytes */
	WARNING_LEN_MAX = 4 + REASON_LEN_MAX,
};

/* Append a reason; read one. A text that is read is cut to REASON_CAP, and
 * control characters in it are replaced. */
void reason_write(struct writer *w, const struct reason *reason);
void reason_read(struct reader *r, struct reason *out);

/* The same for n warnings. The caller transmits n. */
void warnings_write(struct writer *w, const struct warning *warnings, size_t n);
void warnings_read(struct reader *r, struct warning *out, size_t n);

#endif
