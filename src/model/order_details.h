/*
 * The details of a port order, also called its file, say who claims its numbers, and hold the notes
 * on its steps. They are subscriber data, so they are stored apart from the order, which events
 * copy and keep forever. The file is erased ORDER_DETAILS_DAYS after the order has closed.
 *
 *	ID._file._registry        the file, charged to the gaining carrier
 *	ID.TIME._erase._registry  its timer, once the order is closed
 *
 * Strings have a length byte. A file is encoded as:
 *
 *	 0  8  erase_ms
 *	 8     strings: from, and the claimant's fields
 *	       for each note: action (12), time (8); strings: by, text
 *
 * Any thread may call these functions.
 */
#ifndef MODEL_ORDER_DETAILS_H
#define MODEL_ORDER_DETAILS_H

#include "model/port_order.h"

enum {
	ORDER_TEXT_MAX = 200, /* bytes of a note, or of a claimant's field */
	ORDER_NOTES_MAX = 16,
	ORDER_DETAILS_DAYS = 30,
	CLAIMANT_FIELDS = 3,
};

struct claimant_field {
	const char *member;    /* its name in the API's object `claimant` */
	const char *attribute; /* its name as an attribute at _port */
};

struct step_note {
	/* These two identify the step in the history. */
	struct action action;
	uint64_t time_ms;
	struct blob by; /* an OCN, or "authority" */
	struct blob text;
};

struct order_details {
	uint64_t erase_ms; /* since 1970; 0 while the order is open */
	struct blob from;  /* the losing carrier */
	struct blob claimant[CLAIMANT_FIELDS];
	struct step_note notes[ORDER_NOTES_MAX]; /* the oldest first */
	size_t n_notes;
};

extern const struct claimant_field claimant_fields[CLAIMANT_FIELDS];

/* Whether a text may be a note, or a claimant's field. */
bool order_text_is_valid(struct blob text);

/* Encode the record of a file. @return bytes in arena. */
struct blob order_details_encode(struct arena *arena, const struct order_details *file);

/*
 * Decode the records of a file.
 * @param out points into rrsets.
 * @return false if the records are malformed.
 */
bool order_details_read(struct order_details *out, struct blob rrsets);

/*
 * Load the file with an order's id.
 * @param out points into the source's arena; empty unless the result is OK.
 * @return OK; ERR_NOT_FOUND; ERR_UNREADABLE; the error of the source.
 */
MUST_CHECK enum status order_details_load(
    struct order_details *out, const struct order_source *source, const struct action *id);

#endif
