/* The rules for a carrier's reservations. */
#include "rules/stock/quote_rule.h"
