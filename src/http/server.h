/*
 * The HTTP servers of the API (doc/guides/api.md). libmicrohttpd parses all
 * connections of a server on one thread, so a client costs no thread. A call
 * that has to wait suspends its connection.
 *
 *	client -- net/relay.h -- connection.c -- dispatch.c -- route
 *
 * The operator's Unix socket has a server of its own, with its own thread, queue and limits, so no
 * load from the network can keep the operator out.
 *
 * The main thread calls these functions, except http_server_configure.
 */
#ifndef HTTP_SERVER_H
#define HTTP_SERVER_H

#include "conf/conf.h"
#include "serving/serving.h"

struct http_route;
struct http_server;
struct pin_worker;
struct service;
struct subscriber_worker;

/* What a server uses. All of it must outlive the server. */
struct http_env {
	const struct http_route *routes; /* ends with a row whose method is NULL */
	const char *route_advice;        /* appended to the error if no route matches */
	struct serving *serving;
	/* On a secondary, the next three members are NULL. The server then identifies no caller,
	 * and its routes cannot use the engine or the store (serving/no_engine.h). */
	struct service *service;
	struct pin_worker *pins;
	struct subscriber_worker *subscribers;
};

/*
 * Start a server on the addresses of the settings listen.http and listen.https.
 * @param out set if OK is returned; give it to http_server_stop.
 * @return OK; ERR_FULL, or an error of relay_start, with reason.
 */
enum status http_server_start(
    struct http_server **out, const struct http_env *env, struct reason *reason);

/*
 * Start a server on the Unix socket of the setting listen.control. Only root and the user that runs
 * e164d may connect, and each counts as the operator.
 * @return OK; ERR_FULL; ERR_LOCKED if another process listens there; ERR_EXISTS if the path is not
 * a socket; ERR_IO; with reason.
 */
enum status http_server_start_socket(
    struct http_server **out, const struct http_env *env, struct reason *reason);

/* The listening Unix socket, to poll for input. */
int http_server_listener(const struct http_server *server);

/* Listen on a Unix socket with mode 0600, which the caller closes and unlinks. Makes its
 * directory if that is missing, and replaces a socket that no process listens on.
 * @return as http_server_start_socket. */
enum status control_socket_open(int *out, const char *path, struct reason *reason);

/* Accept a client as the operator, if one is waiting.
 * @param listener from http_server_listener or control_socket_open. */
void http_server_accept(struct http_server *server, int listener);

/* Apply a reloaded configuration. Any thread. */
void http_server_configure(struct http_server *server, const struct conf *conf);

/* Stop listening, answer the calls in progress, and close all connections. The
 * engine and the workers must still be running. NULL is allowed. */
void http_server_stop(struct http_server *server);

#endif
