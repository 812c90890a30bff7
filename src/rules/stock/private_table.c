/* A carrier's private table. */
#include "rules/stock/private_table.h"
