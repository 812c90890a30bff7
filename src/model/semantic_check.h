/*
 * Semantic checks: conditions that a name's records must meet in every state,
 * because registrars rely on them to start, to serve, and to replace stolen
 * keys. Validation refuses any request that violates them, and no registrar
 * accepts a changeset that does. Any thread may call this.
 */
#ifndef MODEL_SEMANTIC_CHECK_H
#define MODEL_SEMANTIC_CHECK_H

#include "base/bytes.h"
#include "model/rrset.h"

/* Check the records that a change leaves at a name.
 * @return the violated rule, or NULL. */
const char *semantic_check(struct blob owner, const struct node *before, const struct node *now);

#endif
