/* Reads the names of open orders from the running registrar. */
#include "api/porting/port_source.h"

#include "replica/service/service.h"

static enum status
get_node(void *service, struct blob owner, struct arena *arena, struct node *out)
{
	return service_get(service, owner, arena, out);
}

struct order_source
port_source_of(struct service *service, struct arena *arena)
{
	return (struct order_source){ service, get_node, arena };
}

struct order_source
port_source(struct http_call *call)
{
	return port_source_of(call->service, &call->arena);
}
