/*
 * The details of a port order are also called its "file". They name the claimant, the customer who
 * asks for the port. They also hold the notes that the parties have attached to the order's steps,
 * such as its approval or rejection. The details are subscriber data, so they are stored apart from
 * the order, because the history keeps copies of the order forever. The file is erased
 * ORDER_DETAILS_DAYS after the order has closed. In these names, ID is the order's id:
 *
 *	ID._file._registry        the file; it counts against the gaining carrier's quota
 *	ID.TIME._erase._registry  the timer that erases it, once the order is closed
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
	/* The most bytes in a note, or in one field of the claimant. */
	ORDER_TEXT_MAX = 200,
	ORDER_NOTES_MAX = 16,
	ORDER_DETAILS_DAYS = 30,
	CLAIMANT_FIELDS = 3,
};

struct claimant_field {
	/* The field's name in the API's object `claimant`. */
	const char *member;
	/* The field's name as a TXT attribute, in a request that places the order at the name
	 * _port. */
	const char *attribute;
};

struct step_note {
	/* `action` and `time_ms` identify the step in the history. */
	struct action action;
	uint64_t time_ms;
	struct blob by; /* the author: a carrier's code (OCN), or "authority" */
	struct blob text;
};

struct order_details {
	/* When the file is to be erased, in ms since 1970, or 0 while the order is open. */
	uint64_t erase_ms;
	struct blob from; /* the losing carrier */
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
 * Load the details of the order with this id.
 * @param out points into the source's arena; empty unless the result is OK.
 * @return OK; ERR_NOT_FOUND; ERR_UNREADABLE; the error of the source.
 */
enum status order_details_load(
    struct order_details *out, const struct order_source *source, const struct action *id);

#endif
