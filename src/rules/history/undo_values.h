/* Reverts single values of a name. The engine thread calls this. */
#ifndef RULES_HISTORY_UNDO_VALUES_H
#define RULES_HISTORY_UNDO_VALUES_H

#include "rules/validation.h"

#endif
