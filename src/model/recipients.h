/*
 * A transaction, the stored result of one request, lists the subscribers' addresses ("contacts")
 * that must be notified of its events. So even a notifier that lags behind reaches those who were
 * contacts when the events happened. The addresses are deleted together with the transaction's
 * changeset. Events are kept forever, so they contain no addresses, only the flag has_recipients.
 *
 * The recipients of a transaction are encoded as:
 *
 *	0  1  flag: set if all numbers with recipients are listed, clear if some did not fit
 *	1  4  count of numbers, and for each of them, ascending:
 *	      8  the number, as in struct tn
 *	      4  offset of its list
 *	      the lists
 *
 * A list has a count of 1 byte, and for each recipient:
 *
 *	 0  1  flags: 1 was_contact, 2 is_contact
 *	 1  8  since_ms
 *	 9  8  until_ms
 *	17  1  length of the address, and the address
 *
 * Any thread may call these functions.
 */
#ifndef MODEL_RECIPIENTS_H
#define MODEL_RECIPIENTS_H

#include "model/contact.h"

enum { RECIPIENTS_MAX = CONTACT_LOG_MAX + 2 * CONTACTS_MAX };

struct recipient {
	/* The times in `contact` are 0 if the address is not in the number's contact log
	 * (model/contact.h). */
	struct logged_contact contact;
	bool was_contact; /* the address was a contact just before the transaction */
	bool is_contact;  /* the address is a contact just after the transaction */
};

/* The present and former contacts of one number. */
struct recipients {
	struct recipient at[RECIPIENTS_MAX];
	size_t n;
};

struct number_recipients {
	struct number_recipients *next;
	struct tn number;
	const struct recipient *at;
	size_t n;
};

/*
 * Collect the present and former contacts of a number.
 * @param out points into the records.
 * @param log the records of the number's contact log (model/contact.h).
 * @param before, after the records with the number's whois data, before and after a transaction.
 */
void recipients_read(
    struct recipients *out, struct blob log, struct blob before, struct blob after);

/*
 * Encode the recipients of as many numbers as fit into `cap` bytes.
 * @param list may be in any order; this function relinks it. If it repeats a number, the entry with
 * the most recipients counts.
 * @return bytes in arena, or an empty blob if nothing fits.
 */
struct blob recipients_encode(struct arena *arena, struct number_recipients *list, size_t cap);

/*
 * Find the recipients of a number. Any bytes are valid input.
 * @param out points into `encoded`.
 * @return false if the recipients are unknown, because they did not fit or are malformed.
 */
bool recipients_find(struct recipients *out, struct blob encoded, struct tn number);

#endif
