/*
 * Runs the search for available numbers. The search reads public records from the zone in memory,
 * and private ones from the database on disk (service_view.h).
 */
#include "api/numbers/available_search.h"

#include "api/numbers/own_prefixes.h"
#include "api/numbers/service_view.h"
#include "model/zone_prefix.h"
#include "nameserver/image_states.h"
#include "replica/service/service.h"

/* What the search asks about the carrier whose blocks it visits. */
struct stock {
	struct http_call *call;
	const char *ocn;
	struct tn prefix;
	const struct conditions *conditions;
	struct private_table table;
	struct holder_source source;
	struct own_prefixes prefixes;
	bool has_prefixes; /* most searches do not need them */
	struct image_states states;
	struct arena arena; /* for one look-up */
	enum status status; /* the first error of a look-up */
};

static bool
has_reservation(void *arg, struct tn prefix)
{
	const struct stock *stock = arg;

	return private_table_has_reservation(&stock->table, blob_of_text(stock->ocn), prefix);
}

static const struct own_prefixes *
prefixes_of(struct stock *stock)
{
	if (!stock->has_prefixes)
		stock->prefixes = own_prefixes_find(&stock->call->arena, stock->source.version,
		    &stock->table, stock->ocn, stock->prefix);
	stock->has_prefixes = true;
	return &stock->prefixes;
}

static bool
may_have_block(void *arg, struct tn prefix)
{
	const struct own_prefixes *prefixes = prefixes_of(arg);
	const size_t i = own_prefixes_after(prefixes, prefix);

	return i < prefixes->n && tn_is_prefix(prefix, prefixes->at[i]);
}

/* Whether the values that a prefix gives to its free numbers meet the conditions. */
static bool
is_wanted(struct stock *stock, struct tn prefix, unsigned digits)
{
	struct holder_view view = { .subject = { prefix, tn_count(prefix) < digits } };
	const struct owner owner = numbers_owner(prefix, view.subject.is_block);

	arena_reset(&stock->arena);
	view.state = image_states_find(&stock->states, view.subject);
	if (view.state.status != NUMBER_ALLOCATED || stock->status != OK)
		return false;
	image_get_answer(stock->source.version, owner_blob(&owner), &stock->arena, &view.answer);
	stock->status = holder_view_complete(
	    &view, stock->ocn, (struct blob){ .len = 0 }, &stock->source, &stock->arena);
	return conditions_hold(stock->conditions, &view, &stock->arena);
}

static enum available_share
find_share(void *arg, struct tn prefix, unsigned digits)
{
	struct stock *stock = arg;
	const struct own_prefixes *prefixes = prefixes_of(stock);
	const bool is_outer_wanted = is_wanted(stock, prefix, digits);

	for (size_t i = own_prefixes_after(prefixes, prefix);
	    i < prefixes->n && tn_is_prefix(prefix, prefixes->at[i]); i++) {
		if (is_wanted(stock, prefixes->at[i], digits) != is_outer_wanted)
			return SHARE_SOME;
	}
	return is_outer_wanted ? SHARE_ALL : SHARE_NONE;
}

enum status
available_search(struct available_numbers *out, struct http_call *call,
    const struct image_version *version, struct available_numbers_query query,
    const struct conditions *conditions, struct reason *reason)
{
	struct service_view view;
	const struct tn own = zone_prefix(&call->serving->apex);
	struct stock stock = { .call = call, .ocn = query.holder, .conditions = conditions };
	enum status status = OK;
	struct arena work;

	/* A pool may be wider than the zone, so narrow the search to the zone's own prefix. */
	if (tn_count(query.prefix) > 0 && tn_is_prefix(query.prefix, own))
		query.prefix = own;
	if (query.holder != NULL) {
		status = private_table_load(&stock.table, call, query.holder, query.prefix);
		stock.prefix = query.prefix;
		stock.source = holder_source_make(call, version, &stock.table);
		query.has_reservation = has_reservation;
		query.may_have_block = may_have_block;
		query.find_share = conditions != NULL && conditions->n > 0 ? find_share : NULL;
		query.arg = &stock;
	}
	*out = (struct available_numbers){ .n = 0 };
	if (status != OK)
		return status;
	service_view_init(&view, call->service, version);
	image_states_init(&stock.states, version);
	arena_init(&stock.arena);
	arena_init(&work);
	status = available_numbers_find(out, &call->arena, &work, &view.image.view, &query, reason);
	arena_fini(&work);
	arena_fini(&stock.arena);
	image_states_fini(&stock.states);
	return stock.status != OK ? stock.status : status;
}

bool
available_search_read_closed(struct available_numbers_query *query, struct http_call *call,
    const struct image_version *version)
{
	struct image_states states;

	if (!http_parameter_flag(call, "closed", &query->ignores_pools))
		return false;
	if (!query->ignores_pools)
		return true;
	if (call->actor.role != ROLE_AUTHORITY)
		return http_refuse(call, 403, ERROR_CODE_NOT_AUTHORIZED, NULL,
		    "only the authority and readers may search beyond the open pools: leave out "
		    "the parameter closed");
	if (http_parameter(call, "carrier") != NULL || http_parameter_at(call, "where", 0) != NULL)
		return http_refuse_parameter(call, "closed",
		    "this finds what no carrier holds: leave out carrier and where");
	query->holder = NULL;
	image_states_init(&states, version);
	const struct number_state state =
	    image_states_find(&states, (struct subject){ query->prefix, true });
	image_states_fini(&states);
	if (state.digits.max != 0 || http_parameter(call, "digits") != NULL)
		return true;
	query->digits = phone_only_length(query->prefix);
	return query->digits != 0 ||
	    http_refuse_parameter(call, "digits",
		"no pool sets the length of the numbers there: say how many digits they have, "
		"with the country code");
}
