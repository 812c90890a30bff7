/*
 * Offers: requests that only add records. If the served version has all of
 * them already, the answer comes at once and no slot is used. An import that is
 * repeated is therefore cheap. Runs on the client's thread.
 */
#include "api/internal.h"

#include "model/account.h"
#include "model/scope.h"
#include "rules/import_check.h"

/* The state that an offer is compared with. */
struct offer_view {
	struct service *service;
	const struct image_version *version; /* public names */
	struct store_reader
	    *reader; /* whois data; NULL until the first is read */
};

static enum status
offer_get(void *arg, struct blob owner, struct arena *arena, struct node *out)
{
	struct offer_view *offer = arg;
	struct service *service = offer->service;

	if (owner_scope(owner) == SCOPE_PUBLIC) {
		image_get(offer->version, owner, arena, out);
		return OK;
	}
	if (offer->reader == NULL &&
	    store_read_begin(&offer->reader, engine_store(service->engine)) !=
		OK)
		return ERR_IO;
	enum status status = store_read(offer->reader, owner, arena, out);
	if (status == OK)
		out->rrsets = account_hide(out->rrsets);
	return status;
}

bool
offer_is_present(struct session *session, const struct request *request,
    struct answer *answer)
{
	struct service *service = session->control->service;
	struct offer_view offer = { .service = service,
		.version = publish_acquire_shared(service->publish) };
	const struct view view = { .arg = &offer, .get = offer_get };
	struct arena arena;
	bool is_present = false;

	if (offer.version == NULL)
		return false;
	arena_init(&arena);
	/* after a read error let the engine judge it: it reports the error */
	if (request_is_already_present(&is_present, &arena, &view, request) !=
	    OK)
		is_present = false;
	if (offer.reader != NULL)
		store_read_end(offer.reader);
	answer->slot = image_slot(offer.version);
	arena_fini(&arena);
	publish_release_shared(service->publish, offer.version);
	return is_present;
}
