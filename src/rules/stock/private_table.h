/*
 * A carrier's private table has the labels of its prefixes (label_rule.h) and its reservations
 * (quote_rule.h). A name there is a "private entry": the private half of the routing table's entry
 * for the same prefix. Either half can exist without the other. These functions return as described
 * in validation.h. The engine thread calls this.
 */
#ifndef RULES_STOCK_PRIVATE_TABLE_H
#define RULES_STOCK_PRIVATE_TABLE_H

#include "rules/validation.h"

/*
 * Get the private entry that a change at *.P.w means, which is that of the prefix's holder.
 * @param out NULL if the change is a delete, and no such entry can exist.
 * @param at index of the change.
 */
enum status private_table_target(
    struct write_set_name **out, struct validation *validation, size_t at);

/* Look up a carrier's private entry for a prefix, as write_set_lookup does. */
enum status private_table_lookup(
    struct write_set_name **out, struct validation *validation, struct tn prefix, struct blob ocn);

/* Find out whether a carrier may have any private entries. */
enum status private_table_exists(bool *out, struct validation *validation, struct blob ocn);

/* A list of the names of private entries. */
struct private_entries {
	struct private_entries *next;
	struct blob owner;
};

/* List the private entries at and below a name. Some may be empty, or occur twice. */
enum status private_table_list(
    struct private_entries **out, struct validation *validation, struct blob subtree);

/* Delete the private table of each carrier that the request removes. */
enum status private_table_follow_carriers(struct validation *validation);

#endif
