/* The rules for a carrier's reservations. The engine thread calls this. */
#ifndef RULES_STOCK_QUOTE_RULE_H
#define RULES_STOCK_QUOTE_RULE_H

#include "rules/validation.h"

#endif
