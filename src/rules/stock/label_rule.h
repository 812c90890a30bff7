/* The rules for labels. The engine thread calls this. */
#ifndef RULES_STOCK_LABEL_RULE_H
#define RULES_STOCK_LABEL_RULE_H

#include "rules/validation.h"

#endif
