/* Works on the JSON of a port order as a list has it: searches it, and writes it as CSV. Both see
 * only what the caller gets, and so cannot reveal more. Any thread may call these functions. */
#ifndef API_PORTING_PORT_ROW_H
#define API_PORTING_PORT_ROW_H

#include "http/call.h"
#include "model/port_order.h"

/* What a caller searches for with the parameter `q`. */
struct port_search {
	const char *text;               /* folded; NULL if every order matches */
	char digits[TN_DIGITS_MAX + 1]; /* the text's digits, if it could be part of a number */
	struct tn number;               /* the text read as a dialed number; or empty */
};

/* Read the parameter `q`. @return false: the call is refused. */
bool port_search_read(struct port_search *out, struct http_call *call);

/* Whether an order matches a search.
 * @param item its JSON, of the schema Port.
 * @param order supplies the numbers, because a brief item has only the first. */
bool port_search_matches(
    const struct port_search *search, const json_t *item, const struct port_order *order);

/* The columns of a file of orders, for csv_write_header. The last is NULL. */
extern const char *const port_row_columns[];

/* Write an order as a row of that file. @param item its JSON, not brief. */
void port_row_write(FILE *out, json_t *item);

#endif
