/*
 * The command line of e164d.
 */
#ifndef E164D_ARGUMENTS_H
#define E164D_ARGUMENTS_H

#include "conf/conf.h"
#include "replica/setup/init.h"

#include <stdbool.h>

/* The texts point into argv, and are NULL if their option is not given. */
struct arguments {
	struct conf_source source;
	const char *zone; /* --init */
	const char *ns[INIT_NS_MAX];
	size_t n_ns;
	struct init_options init; /* zone, ns and country, parsed */
	const char *import;
	const char *country;
	const char *ocn;
	const char *invitation; /* --join: a path */
	bool is_check;
};

/* Read the command line. Exits after --help and --version, and with 2 after an error. */
void arguments_parse(struct arguments *out, int argc, char **argv);

#endif
