/* What a request says about a number whose name it changes, and when two names are one
 * (rules/access/successor_rule.h). Any thread may call these functions. */
#ifndef MODEL_SUBSCRIBER_NAME_H
#define MODEL_SUBSCRIBER_NAME_H

#include "base/bytes.h"
#include "model/advice.h"

enum subscriber_answer { SUBSCRIBER_UNSAID, SUBSCRIBER_SAME, SUBSCRIBER_NEW };

/* Why a change of name needs an answer. */
struct subscriber_question {
	struct blob number; /* the number's owner name */
	size_t at;          /* the index of a change of the number's whois data */
	/* What only the same subscriber may keep, such as "PIN". NULL ends the list. */
	const char *const *leavings;
	const char *text; /* the same as an error text, without the number */
	/* ADVICE_SUBSCRIBER, or ADVICE_SAME_SUBSCRIBER if a hand-over would be refused. */
	enum advice advice;
};

/* Return the rdata that gives an answer in the prerequisite `_force.NUMBER TXT`.
 * @param answer not SUBSCRIBER_UNSAID. */
static inline struct blob
subscriber_answer_rdata(enum subscriber_answer answer)
{
	return blob_of_text(answer == SUBSCRIBER_NEW ? "\16new-subscriber" : "\17same-subscriber");
}

/* Whether two values of `assignee` differ at most in case, accents, blanks and punctuation. An
 * empty value, which stands for no name, equals only another empty one. */
bool subscriber_names_equal(struct blob a, struct blob b);

#endif
