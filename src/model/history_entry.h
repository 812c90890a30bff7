/*
 * One request in the history (storage/store/store.h): the events of its part of
 * the changeset, and its sender. Registrars send each other the same bytes.
 *
 *	0  8  time of the slot, ms since 1970
 *	8  1  role of the actor, enum role
 *	9  1  length of its OCN: 4 for a carrier, else 0; then the OCN
 *	   1  length of its key's name, 0 or 1..255; then that, in wire form
 *	   1  length of the proposer's name, 0..63; then that
 *	      events, up to the end (model/event.h)
 *
 * Any thread may call these functions.
 */
#ifndef MODEL_HISTORY_ENTRY_H
#define MODEL_HISTORY_ENTRY_H

#include "base/arena.h"
#include "base/bytes.h"
#include "model/changeset.h"
#include "model/event.h"

#include <stdbool.h>
#include <stdint.h>

struct history_entry {
	uint64_t slot;
	uint16_t at; /* place of the part in the slot */
	uint64_t time_ms;
	enum role role;       /* of the actor */
	char ocn[OCN_TEXT];   /* of the actor; "": no carrier */
	struct dname key;     /* len 0: none */
	struct blob proposer; /* of the slot (model/changeset.h) */
	struct blob events;
};

/* Takes a entry; its blobs are valid until it returns. @return false: stop. */
typedef bool history_visit_fn(void *arg, const struct history_entry *entry);

/*
 * A search for the slots that may have changed some numbers or blocks: those
 * with events of the same digits, or of a prefix of them.
 */
struct history_query {
	const struct tn *numbers;
	size_t n_numbers;
	bool with_longer; /* also of longer numbers that begin with them */
	uint64_t after;   /* only later slots */
	size_t rows_max;  /* of the index; each takes some microseconds */
	/* Takes the slots, the newest first. @return false: stop. */
	bool (*take)(void *arg, uint64_t slot);
	void *arg;
};

/* Take what the store keeps of a part. @param out points into `part`. */
void history_entry_make(struct history_entry *out, uint64_t slot,
    uint64_t time_ms, const struct transaction *transaction, size_t at);

/* Encode all but slot and place. @return bytes in arena. */
struct blob history_entry_encode(struct arena *arena,
    const struct history_entry *entry);

/* Decode and check them. @param out its blobs point into data; slot and place
 * are not set. @return false: malformed. */
bool history_entry_decode(struct history_entry *out, struct blob data);

/* The reader of an event. Its text tells each reader only what it may know. */
struct history_reader {
	bool is_authority;
	char ocn[OCN_TEXT]; /* "": no carrier, but the user of the number */
	bool wants_holder;  /* holder= in events without from= and to= */
};

enum { EVENT_TXT_MAX = 1024 }; /* bytes */

/*
 * Write an event as the rdata of a TXT record: a string for each field, such as
 * "event=ported". The key is told to its own carrier and the authority only,
 * as keys are often named after people.
 * @return length, bytes.
 */
size_t history_event_txt(uint8_t out[EVENT_TXT_MAX],
    const struct history_entry *entry, const struct history_event *event,
    const struct history_reader *reader);

#endif
