/* Reverts single values of a name. */
#include "rules/history/undo_values.h"
