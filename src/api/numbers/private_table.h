/*
 * A copy in memory of a carrier's private table, which has the labels of its prefixes and the
 * reservations of its free numbers. One walk of the store (the database on disk) makes the copy,
 * and all look-ups then stay in memory. Loading must not run on the HTTP thread.
 *
 * The functions check no rights. Load only the table of a carrier whose data the client may read.
 */
#ifndef API_NUMBERS_PRIVATE_TABLE_H
#define API_NUMBERS_PRIVATE_TABLE_H

#include "http/call.h"
#include "model/attribute.h"
#include "nameserver/image_entries.h"

struct private_row {
	struct entry_id id;
	struct blob labels; /* encoded records (model/rrset.h), or empty */
	/* The reservation of the number id.prefix, if it had not lapsed when the table was loaded.
	 * It counts only if that number is also free in the carrier's block. */
	struct blob reserved_for;
	struct blob reserved_until; /* empty if it never lapses */
};

/* A table that is all zeros is empty. */
struct private_table {
	struct private_row *rows; /* in the order of entry_id_compare */
	size_t n;
	uint32_t label_lengths; /* bit n is set if a prefix of n digits has labels */
};

/*
 * Load the rows that concern the numbers with a prefix: those at, below and above it.
 * @param out is allocated in the call's arena.
 * @param ocn the carrier, or "" for the tables of all carriers.
 * @param prefix may be empty.
 * @return OK, or an error of the store.
 */
enum status private_table_load(
    struct private_table *out, struct http_call *call, const char *ocn, struct tn prefix);

/* Like private_table_load, but load only the rows at and above one number or prefix, which takes no
 * walk. @param ocn must not be "". */
enum status private_table_load_above(
    struct private_table *out, struct http_call *call, const char *ocn, struct tn tn);

/* Compare by prefix in dialing order, and then by carrier, as entries_walk orders entries. */
int entry_id_compare(const struct entry_id *a, const struct entry_id *b);

/* Return the index of the first row whose digits do not come before `tn`, or table->n. */
size_t private_table_seek(const struct private_table *table, struct tn tn);

/* Find a carrier's row for exactly these digits. @return NULL if there is none. */
const struct private_row *private_table_find(
    const struct private_table *table, struct blob ocn, struct tn tn);

/*
 * Step through the rows from which a number or prefix inherits labels, the longest prefix first.
 * @param previous the last result, or NULL to get the first.
 * @return NULL if there are no more.
 */
const struct private_row *private_table_next_above(const struct private_table *table,
    struct blob ocn, struct tn tn, const struct private_row *previous);

/* Whether a carrier has reserved a number that begins with these digits. */
bool private_table_has_reservation(
    const struct private_table *table, struct blob ocn, struct tn prefix);

#endif
