/*
 * Goes through one carrier's stock in dialing order, for the reports by value. The stock is the
 * numbers that are assigned to the carrier, those that it has released and that still age, and the
 * free numbers of its blocks. Extensions do not count. Free numbers come in runs, so their count
 * costs nothing. The census reads the disk, and must not run on the HTTP thread.
 */
#ifndef API_NUMBERS_STOCK_CENSUS_H
#define API_NUMBERS_STOCK_CENSUS_H

#include "api/numbers/number_scan.h"

enum { STOCK_NAMES_MAX = 4 };

/* Numbers that agree in their status, their block and the wanted values. */
struct stock_part {
	enum number_status status; /* assigned, allocated, aging or reserved */
	bool is_ported;
	/* How many they are. This is UTILIZATION_UNKNOWN if their block states no length. */
	uint64_t n;
	struct range numbers;                /* set only if the query has lists_numbers */
	struct tn block;                     /* the carrier's block in which they lie, or empty */
	struct blob values[STOCK_NAMES_MAX]; /* empty if a value is not set */
};

struct stock_query {
	struct condition names[STOCK_NAMES_MAX]; /* the wanted values, from condition_make */
	size_t n_names;
	bool lists_numbers;
	bool has_status; /* visit only the numbers that have `status` */
	enum number_status status;
	/* Also visit the other numbers in the carrier's blocks: those that other carriers hold or
	 * have released, and those that the authority has reserved. They have only the labels of
	 * their prefixes. */
	bool fills_blocks;
	/* Also visit a part without numbers for each labeled prefix in the carrier's blocks. */
	bool has_empty_parts;
	/* If this returns anything but OK, the census ends with that status. The part is valid only
	 * until it returns. */
	enum status (*visit)(void *arg, const struct stock_part *part);
	void *arg;
};

/* Whether a query selects the numbers that have a status. */
static inline bool
stock_query_wants(const struct stock_query *query, enum number_status status)
{
	return !query->has_status || query->status == status;
}

/*
 * Visit the parts of a carrier's stock.
 * @param scan from number_scan_init. Its members holder, prefix, conditions and last select the
 * numbers. It must have a holder.
 * @return OK; ERR_BAD_VALUE if the numbers of a block are to be listed but have no known length;
 * ERR_CLOSED if the call is canceled; as number_scan_run. scan->reason explains an error.
 */
enum status stock_census_run(struct number_scan *scan, const struct stock_query *query);

#endif
