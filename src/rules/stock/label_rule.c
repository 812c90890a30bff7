/* The rules for labels. */
#include "rules/stock/label_rule.h"
