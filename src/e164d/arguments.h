/*
 * The command line of e164d.
 */
#ifndef E164D_ARGUMENTS_H
#define E164D_ARGUMENTS_H

#include "conf/conf.h"
#include "replica/setup/init.h"

#include <stdbool.h>

/* The options that e164d passes on to the import of the file that --import names. */
enum { IMPORT_OPTIONS = 4 };
extern const char *const arguments_import_options[IMPORT_OPTIONS];

/* The strings point into argv. Each is NULL if its option is not given. */
struct arguments {
	struct conf_source source;
	const char *zone; /* the argument of --init */
	const char *ns[INIT_NS_MAX];
	size_t n_ns;
	struct init_options init; /* the parsed form of `zone`, `ns` and `country` */
	const char *import;
	const char *country;
	const char *import_values[IMPORT_OPTIONS]; /* by arguments_import_options; NULL if absent */
	const char *invitation;                    /* the path given to --join */
	bool is_check;
};

/* Read the command line. Exits after --help and --version, and with status 2 after an error. */
void arguments_parse(struct arguments *out, int argc, char **argv);

#endif
