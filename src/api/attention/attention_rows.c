/* What the searches for rows that need attention have in common. */
#include "api/attention/attention.h"

#include "base/text.h"

#include <stdlib.h>
#include <string.h>

enum { RECENT_DAYS = 7 };

void
attention_add(struct attention *attention, enum attention_kind kind, uint64_t rank, json_t *item)
{
	struct attention_group *group = &attention->groups[kind];
	size_t at = group->n_rows;

	group->count++;
	for (; at > 0 && group->rows[at - 1].rank > rank; at--)
		group->rows[at] = group->rows[at - 1];
	group->rows[at] = (struct attention_row){ rank, item };
	if (group->n_rows == attention->limit)
		json_decref(group->rows[group->n_rows].item);
	else
		group->n_rows++;
}

enum status
attention_read_events(bool *has_more, const struct attention *attention, struct event_query query)
{
	struct http_call *call = attention->call;
	struct history_page page;

	query.is_authority = call->actor.role == ROLE_AUTHORITY;
	memcpy(query.ocn, call->actor.ocn, sizeof query.ocn);
	query.since_ms = attention->now_ms - RECENT_DAYS * DAY_MS;
	query.is_newest_first = true;
	query.cursor.slot = UINT64_MAX;
	query.last = service_history_last(call->service);
	query.limit = 1;
	const enum status status = history_page_read(&page, call->service, &query);
	free(page.items);
	*has_more = page.has_more || page.n > 0;
	return status;
}
