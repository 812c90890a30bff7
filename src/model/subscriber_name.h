/* Tells a corrected name of a subscriber from the name of somebody else. Any thread may call
 * this. */
#ifndef MODEL_SUBSCRIBER_NAME_H
#define MODEL_SUBSCRIBER_NAME_H

#include "base/bytes.h"

/*
 * Whether two values of `assignee` may name the same subscriber. They may if they share a word,
 * whatever its case and accents or one typing error, as "Ann Smith" and "ANN JONES" do. An initial,
 * a title or a legal form is not enough, so "Acme Ltd" and "Zenith Ltd" are different subscribers.
 */
bool subscriber_names_match(struct blob a, struct blob b);

#endif
