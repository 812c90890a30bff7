/* A carrier's private table. The engine thread calls this. */
#ifndef RULES_STOCK_PRIVATE_TABLE_H
#define RULES_STOCK_PRIVATE_TABLE_H

#include "rules/validation.h"

#endif
