/*
 * Tells a new user how to query the registrar and sign in. Main thread.
 */
#ifndef E164D_WELCOME_H
#define E164D_WELCOME_H

struct conf_source;
struct service;

/* Print to standard output, with a number of the registry as the example. */
void welcome_print(struct service *service, const struct conf_source *source);

#endif
