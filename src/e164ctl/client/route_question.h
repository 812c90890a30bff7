/*
 * Asks a person before a port order after which calls would fail. The registrar accepts such an
 * order with a warning, because a carrier's program may order first and route later. A person at a
 * terminal has more likely forgotten the route.
 */
#ifndef E164CTL_CLIENT_ROUTE_QUESTION_H
#define E164CTL_CLIENT_ROUTE_QUESTION_H

#include "e164ctl/client/rest.h"

enum route_answer {
	ROUTE_NOT_ASKED, /* there is no terminal, or the order draws no such warning */
	ROUTE_ACCEPTED,
	ROUTE_DECLINED,
};

/* At a terminal, try an order in a dry run. If the registrar warns that it leaves numbers without a
 * route, ask whether to place it anyway.
 * @param order the call that would place the order. It is not changed. */
enum route_answer route_question_ask(const struct tool *tool, const struct rest_call *order);

#endif
