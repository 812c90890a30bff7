/* Reads the names of open orders from the running registrar. */
#include "api/porting/port_source.h"

#include "replica/service/service.h"

static enum status
get_node(void *service, struct blob owner, struct arena *arena, struct node *out)
{
	return service_get(service, owner, arena, out);
}

struct order_source
port_source(struct http_call *call)
{
	return (struct order_source){ call->service, get_node, &call->arena };
}
