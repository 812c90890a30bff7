/*
 * A subscriber's contact is an address that notices can reach. The contact log of a number
 * remembers who was a contact and when, so that a thief who changes the contact cannot hide a port.
 * The log does not depend on the retention period of changesets, and no client can read it,
 * whatever its key.
 *
 *	ID._contacts._registry     the log; ID encodes the number
 *	ID.TIME._forget._registry  its timer, named as in model/port_order.h
 *
 * The timer fires at TIME, and the registry then removes the expired contacts from the log. The log
 * has one record of 8 bytes that holds TIME, and one record in this form for each contact:
 *
 *	 0  8  since_ms
 *	 8  8  until_ms
 *	16     the address
 *
 * Any thread may call these functions.
 */
#ifndef MODEL_CONTACT_H
#define MODEL_CONTACT_H

#include "model/port_order.h"

enum {
	CONTACTS_MAX = 8,     /* the most contacts that a number has at one time */
	CONTACT_LOG_MAX = 32, /* the most contacts in a log, present and former */
	CONTACT_DAYS = 30,    /* how long a former contact still gets warnings */
};

enum contact_type { CONTACT_INVALID, CONTACT_MAIL, CONTACT_SMS };

struct logged_contact {
	uint64_t since_ms; /* since 1970, or 0 if it predates the log */
	uint64_t until_ms; /* 0 if the address is still a contact */
	struct blob address;
};

struct contact_log {
	uint64_t timer_ms;                         /* 0 if the number has no log */
	struct logged_contact at[CONTACT_LOG_MAX]; /* the oldest first */
	size_t n;
};

extern const struct blob contact_log_subtree;
extern const struct blob contact_timer_subtree;

/* Classify an address: an ASCII mailbox without quoting (RFC 5321 4.1.2), or a
 * global telephone number, which may have visual separators. */
enum contact_type contact_type_of(struct blob address);

/*
 * Convert a mailbox's domain to lower case, or remove a number's separators.
 * @return bytes in arena; an invalid address is returned as it is.
 */
struct blob contact_normalize(struct arena *arena, struct blob address);

/* Encode a number as the ID that appears in the names of its contact log and timer. */
struct action contact_log_id(struct tn number);

/* Get the number that contact_log_id has encoded. @return false if this is not the ID of a log. */
bool contact_log_number(struct tn *out, const struct action *id);

/* The name of a number's log. */
static inline struct owner
contact_log_owner(struct tn number)
{
	const struct action id = contact_log_id(number);

	return order_owner(contact_log_subtree, &id);
}

/*
 * Decode the records of a log.
 * @param out points into rrsets.
 * @return false if a record is malformed.
 */
bool contact_log_read(struct contact_log *out, struct blob rrsets);

/* Encode the record of a contact. @return bytes in arena. */
struct blob contact_encode(struct arena *arena, const struct logged_contact *contact);

/* Return the time at which a former contact stops getting warnings, or UINT64_MAX for a present
 * contact. */
uint64_t contact_expiry_ms(const struct logged_contact *contact);

/* Whether the address was a contact at time_ms, or at some time in the CONTACT_DAYS before. */
bool contact_is_warned_at(const struct logged_contact *contact, uint64_t time_ms);

#endif
