/*
 * Tells a new user how to query the registrar and sign in. This runs on the main thread.
 */
#ifndef E164D_WELCOME_H
#define E164D_WELCOME_H

struct conf_source;
struct service;

/* Print example commands to standard output. They use one of the registry's numbers, if it has
 * any. */
void welcome_print(struct service *service, const struct conf_source *source);

#endif
