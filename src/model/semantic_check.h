/*
 * Rules that hold for the records of a name in every state, because registrars
 * rely on them to start, to serve, and to replace stolen keys. The judge lets
 * no request break them, and no registrar accepts a value that does. Any thread
 * may call this.
 */
#ifndef MODEL_SEMANTIC_CHECK_H
#define MODEL_SEMANTIC_CHECK_H

#include "base/bytes.h"
#include "model/rrset.h"

/* Check what a change leaves at a name. @return the rule that it breaks, or
 * NULL. */
const char *semantic_check(struct blob owner, const struct node *before,
    const struct node *now);

#endif
