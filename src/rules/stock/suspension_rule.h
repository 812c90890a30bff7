/* Parks the routes of suspended numbers. The engine thread calls this. */
#ifndef RULES_STOCK_SUSPENSION_RULE_H
#define RULES_STOCK_SUSPENSION_RULE_H

#include "rules/validation.h"

#endif
