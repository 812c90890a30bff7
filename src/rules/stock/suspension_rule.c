/* Parks the routes of suspended numbers. */
#include "rules/stock/suspension_rule.h"
