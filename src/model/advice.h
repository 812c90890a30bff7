/*
 * Advice to repeat a refused call with another parameter. Each channel spells a parameter in its
 * own way: `take_over` in the API is --take-over in e164ctl, and a check box in the console. So
 * an error's text names none. The advice travels beside it, and each client words it as "to
 * PURPOSE, use OPTION", or leaves it out if it has no such option.
 *
 * Any thread may call these functions.
 */
#ifndef MODEL_ADVICE_H
#define MODEL_ADVICE_H

/* The numbers travel between registrars, so add only at the end. An older registrar leaves out
 * what it does not know. */
enum advice {
	ADVICE_NONE,
	ADVICE_FORCE,
	ADVICE_TAKE_OVER,
	ADVICE_ASSIGNMENTS,
	ADVICE_OCN,
	ADVICE_COUNTRY,
	ADVICE_CONFIRM,
	ADVICE_TAKE_OVER_IF_LATER,
	ADVICE_SHEET,
	ADVICE_COLUMN,
	ADVICE_COUNT
};

/* The parameter of the API, such as "take_over". @param advice not ADVICE_NONE. */
const char *advice_parameter(enum advice advice);

/* What it achieves, such as "do it anyway". @param advice not ADVICE_NONE. */
const char *advice_purpose(enum advice advice);

#endif
