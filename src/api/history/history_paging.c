/*
 * Cursors and long polls. A cursor has the form SLOT-RANK. SLOT is the position of a changeset in
 * the cluster's log, and RANK counts the items in it (api/history/history_page.h). The id of an
 * item has the same form. So a client can pass the id of an item to continue after that item, or
 * "812-0" to begin at slot 812.
 */
#include "api/history/history.h"

#include "model/slot_gap.h"
#include "replica/service/service.h"

#include <inttypes.h>
#include <stdlib.h>

enum {
	WAIT_MAX_S = 60,
	CATCH_UP_MS = 1000, /* how long to wait if the cursor is ahead of this registrar */
};

json_t *
history_position(struct position position)
{
	return json_sprintf("%" PRIu64 "-%" PRIu32, position.slot, position.rank);
}

bool
history_paging_read(struct history_paging *out, struct http_call *call)
{
	const char *text = http_parameter(call, "cursor");
	char slot[19];
	char rank[10];
	int len = 0;

	*out = (struct history_paging){ .has_cursor = text != NULL };
	if (text != NULL) {
		if (sscanf(text, "%18[0-9]-%9[0-9]%n", slot, rank, &len) != 2 || text[len] != '\0')
			return http_refuse_parameter(call, "cursor",
			    "expected the member 'next' of a page, or an id such as 812-1");
		out->cursor = (struct position){ strtoull(slot, NULL, 10),
			(uint32_t)strtoul(rank, NULL, 10) };
	}
	return http_parameter_limit(call, &out->limit) &&
	    http_parameter_integer(call, "wait", &out->wait_s, 0, WAIT_MAX_S);
}

/* The last slot that a client with this cursor has read, at least in part. */
static uint64_t
last_read(struct position cursor)
{
	return cursor.slot - (cursor.slot > 0 && cursor.rank == 0);
}

bool
history_paging_check_lost(const struct history_paging *paging, struct http_call *call)
{
	struct slot_gap gap;
	struct node node;

	if (!paging->has_cursor)
		return true;
	enum status status = service_get(call->service, slot_gap_owner, &call->arena, &node);
	if (status != OK)
		return http_fail(call, status, NULL);
	if (!slot_gap_find(&gap, node.rrsets, last_read(paging->cursor)) ||
	    paging->cursor.slot == gap.after)
		return true;
	json_t *detail = json_sprintf(
	    "the registry was restored or recovered, and what you have read after slot %" PRIu64
	    " is lost: discard it, and continue at %" PRIu64 "-0",
	    gap.before, gap.after);
	return http_refuse_with(call, 410, ERROR_CODE_HISTORY_LOST,
	    json_pack("{so,sI,so}", "detail", detail, "lost_after", (json_int_t)gap.before, "next",
		history_position((struct position){ gap.after, 0 })));
}

bool
history_paging_begin(const struct history_paging *paging, struct http_call *call)
{
	const uint64_t needed = last_read(paging->cursor);
	const bool is_serving = http_version_acquire(call) != NULL;

	http_version_release(call);
	if (!is_serving)
		return http_refuse_no_zone(call);
	if (needed <= call->slot)
		return true;
	if (call->is_wait_over)
		return http_refuse(call, 503, ERROR_CODE_BUSY, NULL,
		    "slot %" PRIu64 " is beyond the last slot, %" PRIu64
		    ": try again if this registrar lags; otherwise the position is not from this "
		    "registry's history",
		    needed, call->slot);
	http_wait(call, needed, CATCH_UP_MS);
	return false;
}

bool
history_paging_wait(const struct history_paging *paging, struct http_call *call)
{
	if (paging->wait_s == 0 || call->is_wait_over)
		return false;
	http_wait(call, call->slot + 1, (unsigned)paging->wait_s * 1000);
	return true;
}
