/*
 * Reads the step of a port order from a request. A step is a command that places an order or acts
 * on one. It consists of TXT records that the request adds at _port.N, where N is a number of the
 * order, or at _port directly below the zone's apex:
 *
 *	order          places an order for the port that the request's other changes describe;
 *	               may come with due=TIME, activation=manual, reference=TEXT,
 *	               claimant=, claimant-account= and claimant-zip=
 *	approve        needs id= if the order has several numbers
 *	reject=REASON
 *	cancel
 *	postpone=TIME
 *	activate
 *	tick           sent by the leader to apply the timers and to advance the uptime clock,
 *	               which stands still during outages
 *	note=TEXT      with any step of a carrier or the authority
 *	id=ID          names the order by its id, with or without a number N
 *
 * The engine thread calls this.
 */
#ifndef RULES_PORTING_ORDER_COMMAND_H
#define RULES_PORTING_ORDER_COMMAND_H

#include "model/order_details.h"
#include "rules/validation.h"

enum order_verb {
	VERB_NONE,
	VERB_ORDER,
	VERB_APPROVE,
	VERB_REJECT,
	VERB_CANCEL,
	VERB_POSTPONE,
	VERB_ACTIVATE,
	VERB_TICK
};

struct order_command {
	enum order_verb verb;
	/* The owner name of the number N in _port.N. It is empty if _port is directly below the
	 * apex. */
	struct blob number;
	bool has_id;
	/* The parts of an order that the records give, such as the due time. order_rule.c adds the
	 * order's id and carriers. */
	struct port_order given;
	struct blob claimant[CLAIMANT_FIELDS];
	struct step_note note;
	const char *reason; /* the REASON in reject=REASON */
};

/*
 * Parse the request's records at _port, and refuse the request if they are not one valid step.
 * @param out has VERB_NONE if the request has no record at _port.
 * @return see validation.h.
 */
enum status order_command_read(struct order_command *out, struct validation *validation);

/* Whether a change is at _port. */
bool order_command_has(const struct request_rr *rr);

#endif
