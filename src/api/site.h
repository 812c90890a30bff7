/*
 * The files that e164d serves as they are: the console, and the description of
 * the API. doc/gen/embed.c compiles them into the program.
 */
#ifndef API_SITE_H
#define API_SITE_H

#include "base/bytes.h"

struct site_file {
	const char *name;
	const char *type; /* for Content-Type */
	const char *tag;  /* for ETag */
	struct blob plain;
	struct blob gzip;
};

/* The list ends with an element whose name is NULL. */
extern const struct site_file site_files[];

#endif
