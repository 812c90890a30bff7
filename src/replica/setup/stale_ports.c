/* Collects the open orders and port codes, and ends them. */
#include "replica/setup/stale_ports.h"

#include "dns/rdata.h"
#include "model/pin.h"
#include "replica/setup/offline.h"

#include <string.h>

enum { CODES_MAX = 250 }; /* the most port codes that one request voids */

static enum status
collect(void *arg, struct blob owner, const struct node *node)
{
	struct stale_ports *ports = arg;
	struct port_order order;
	struct code_record code;
	struct blob number;

	if (owner_is_at_or_below(owner, order_subtree) &&
	    order_read(&order, &ports->arena, node->rrsets) && !order.is_porting) {
		const struct stale_order stale = { ports->orders, order };
		ports->orders = arena_copy(&ports->arena, &stale, sizeof stale);
	} else if (pin_number(&number, owner) && code_read(&code, node->rrsets) == OK) {
		struct stale_code stale = { .next = ports->codes,
			.number = subject_of(number),
			.until_ms = code.until_ms };
		memcpy(stale.ocn, code.ocn, sizeof stale.ocn);
		ports->codes = arena_copy(&ports->arena, &stale, sizeof stale);
	}
	return OK;
}

static enum status
decide(struct engine *engine, const struct request_rr *changes, size_t n, struct reason *reason)
{
	struct submission submission = { .request = { .changes = changes, .n_changes = n } };

	arena_init(&submission.arena);
	enum status status = offline_decide_own(engine, &submission, reason);
	arena_fini(&submission.arena);
	return status;
}

static enum status
cancel_order(struct engine *engine, const struct action *id, struct reason *reason)
{
	const struct blob owner = blob_of_text("\5_port");
	char text[4 + ACTION_TEXT] = { 2 + ACTION_TEXT, 'i', 'd', '=' };

	action_format(text + 4, id);
	const struct request_rr changes[] = {
		{ owner, TYPE_TXT, CLASS_IN, 0, blob_of_text("\6cancel") },
		{ owner, TYPE_TXT, CLASS_IN, 0, blob_of_text(text) },
	};
	return decide(engine, changes, 2, reason);
}

static enum status
void_codes(struct engine *engine, const struct stale_code *code, struct reason *reason)
{
	struct request_rr changes[CODES_MAX];
	enum status status = OK;
	struct arena arena;

	arena_init(&arena);
	while (code != NULL && status == OK) {
		size_t n = 0;
		for (; code != NULL && n < CODES_MAX; code = code->next) {
			const struct owner owner = subject_owner(code->number, "_code", "");
			changes[n++] = (struct request_rr){ .type = TYPE_TXT,
				.rclass = CLASS_ANY,
				.owner = arena_copy_blob(&arena, owner_blob(&owner)) };
		}
		status = decide(engine, changes, n, reason);
		arena_reset(&arena);
	}
	arena_fini(&arena);
	return status;
}

enum status
stale_ports_end(struct stale_ports *ports, struct engine *engine, struct reason *reason)
{
	struct store *store = engine_store(engine);
	struct engine_status now;

	engine_status(engine, &now);
	/* Wait for the store, because a walk sees only what has been written. */
	enum status status = store_wait_briefly(store, now.slot_applied);
	if (status != OK) {
		reason_set(reason, "cannot write the store: %s", status_text(status));
		return status;
	}
	status = store_walk(store, order_subtree, collect, ports, reason);
	if (status == OK)
		status = store_walk(store, pin_subtree, collect, ports, reason);
	for (const struct stale_order *stale = ports->orders; stale != NULL && status == OK;
	    stale = stale->next)
		status = cancel_order(engine, &stale->order.id, reason);
	return status == OK ? void_codes(engine, ports->codes, reason) : status;
}
