/*
 * One request while it is judged: what the files of the judge share. It holds
 * the request, the write set of the state after it (write_set.h), and the
 * outcome, into which refusals and warnings go. Only files of the judge include
 * this header.
 *
 * The functions of the judge return OK, ERR_REFUSED (validation_refuse has
 * filled the outcome), or the error with which the view failed. The engine
 * thread calls them.
 */
#ifndef RULES_VALIDATION_H
#define RULES_VALIDATION_H

#include "base/check.h"
#include "model/event.h"
#include "model/key.h"
#include "rules/rules.h"
#include "rules/write_set.h"

/*
 * Work that one request may cause at names that it does not name itself, so
 * that no request keeps the others waiting. The unit is one name looked up in
 * the image.
 */
enum {
	WORK_MAX = 1 << 18,
	WORK_PRIVATE_NAME = 8,  /* whois data and PINs come from the store */
	WORK_PATTERN_STEPS = 8, /* steps of a regular expression for 1 */
};

/* A change at _pin.N or _code.N. */
struct pin_change {
	struct pin_change *next;
	struct blob number; /* owner N */
	struct write_set_name *pin;
	uint16_t type; /* TYPE_PIN_RECORD or TYPE_CODE_RECORD */
	size_t at;     /* index of the change */
};

/* Counters of wrong PINs at one name. They are kept even if the request is
 * refused: otherwise guessing would be free. */
struct kept_attempts {
	struct kept_attempts *next;
	struct write_set_name *attempts;
	struct node node; /* the records that stand there from now on */
};

struct validation {
	struct arena *arena;
	const struct rules_env *env;
	const struct request *request;
	struct outcome *out;
	struct write_set write_set;
	uint32_t serial; /* the zone's, or the one that an SOA change set */
	bool forces;     /* it has the prerequisite _force */
	const struct write_set_name *key; /* that signed it; NULL: none */
	enum key_may may;                 /* of the key that signed it */
	const char
	    *predecessor; /* another OCN that the key acted for, or NULL */
	struct pin_change *pins;
	struct history_events events; /* from events_collect on */
	struct happened *wrong_pins;  /* their events; events.c keeps them */
	struct kept_attempts *kept_attempts; /* in owner order */
	size_t work;                         /* done so far, at most WORK_MAX */
};

/*
 * Refuse the request.
 * @param at index of the prerequisite or change that is to blame.
 * @param format, ... the reason for the client's operator.
 * @return ERR_REFUSED.
 */
MUST_CHECK enum status validation_refuse(struct validation *validation,
    size_t at, enum error_code error_code, const char *format, ...)
    __attribute__((format(printf, 4, 5)));

/* The same with "NAME: " in front of the reason. */
MUST_CHECK enum status validation_refuse_name(struct validation *validation,
    size_t at, enum error_code error_code, struct blob name, const char *format,
    ...) __attribute__((format(printf, 5, 6)));

/*
 * Report that a rule of the registry, not of DNS, is broken. This refuses the
 * request; if the authority insists, it only warns.
 * @return OK if the request goes on; ERR_REFUSED.
 */
MUST_CHECK enum status validation_object(struct validation *validation,
    size_t at, enum error_code error_code, struct blob name, const char *format,
    ...) __attribute__((format(printf, 5, 6)));

/* Add a warning about a name to the outcome, whoever sent the request. */
void validation_warn(struct validation *validation, size_t at, struct blob name,
    const char *format, ...) __attribute__((format(printf, 4, 5)));

/*
 * Count work, in units of WORK_MAX, before it is done. Every walk over names
 * below a changed one calls this for each name that it comes to.
 * @param at index of the change that causes the work.
 * @return OK; ERR_REFUSED above WORK_MAX.
 */
MUST_CHECK enum status validation_charge(struct validation *validation,
    size_t at, size_t work);

/* Whether the authority or the registry itself asks: only the rules of DNS bind
 * them, not those of the registry. */
static inline bool
validation_overrules(const struct validation *validation)
{
	enum role role = validation->request->actor.role;

	return role == ROLE_AUTHORITY || role == ROLE_REGISTRAR;
}

/* Whether the authority insists, so that rules of the registry only warn. A
 * carrier's _force is only a confirmation and lifts no rule. */
static inline bool
validation_forces(const struct validation *validation)
{
	enum role role = validation->request->actor.role;

	return role == ROLE_REGISTRAR ||
	    (role == ROLE_AUTHORITY && validation->forces);
}

/* The OCN for which the carrier's key acts. A client without such a key has
 * none, and so holds nothing. */
static inline struct blob
validation_ocn(const struct validation *validation)
{
	const struct actor *actor = &validation->request->actor;

	return blob_of_text(actor->role == ROLE_CARRIER ? actor->ocn : "");
}

/* Whether the carrier's key acts for an OCN: its own, or one that has it as
 * successor=. The successor of a successor does not. */
bool validation_acts_for(struct validation *validation, struct blob ocn);

/* Whether the request may name what lies below _registry. */
static inline bool
validation_is_inside(const struct validation *validation)
{
	enum channel channel = validation->request->channel;

	return validation_overrules(validation) &&
	    (channel == CHANNEL_CONTROL || channel == CHANNEL_BOOTSTRAP);
}

/*
 * The verdict about the right PIN or port code that the request showed for a
 * number, or NULL. Call it after pin_rule_verdicts.
 * @param number its owner name.
 */
const struct pin_verdict *validation_verdict(const struct validation
						 *validation,
    struct blob number);

/* Whether it showed the right PIN, or a port code. */
bool validation_has_pin(const struct validation *validation,
    struct blob number);
bool validation_has_code(const struct validation *validation,
    struct blob number);

/* A name as text for a reason: numbers and blocks as people write them, such as
 * +12015550123 or +1201555*. It lives in the arena. */
const char *validation_name(struct validation *validation, struct blob owner);

#endif
