/*
 * An order: the arguments of `allocate`, `port`, `code`, `set`, `unset`,
 * `release`, `reinstate`, `lock`, `unlock` and `my`.
 */
#ifndef E164CTL_ORDER_H
#define E164CTL_ORDER_H

#include "e164ctl/number_list.h"
#include "e164ctl/tool.h"
#include "model/subject.h"

#include <stdbool.h>
#include <stdint.h>

struct order {
	struct subject subject;     /* selected by order_select */
	char title[SUBJECT_TEXT];   /* of it: "+12015550123", "+1201555*" */
	struct number_list numbers; /* at least 1 */
	const char *list;           /* --list or NULL */
	uint64_t at_ms;             /* --at, since 1970; 0: now */
	char **words; /* "attribute=value", or names of attributes for unset */
	int n_words;
	const char *ocn;          /* --ocn or --for; NULL: that of the key */
	const char *code;         /* port code, given or made; NULL: none */
	uint32_t code_ttl;        /* --hours, in seconds */
	const char *pin_file;     /* --pin-file or NULL */
	const char *new_pin_file; /* --new-pin-file or NULL */
	uint32_t ttl;             /* TTL of new records, in seconds */
	const char *new_pin;      /* made for --new-pin */
	bool wants_pin;           /* --new-pin */
	bool is_locking;          /* --lock */
	bool cancels_code;        /* --cancel-code */
	bool is_dry;
	bool is_forced; /* --force */
	bool is_all;    /* --all: lock=all instead of lock=port */
	bool is_json;
};

/* Read the command line. The caller frees out->numbers in any case. @return
 * EXIT_DONE; EXIT_USAGE after printing an error. */
int order_parse(const struct tool *tool, struct order *out);

/* Make one of the order's numbers its subject, with the port code of its
 * line. */
void order_select(struct order *order, size_t i);

#endif
