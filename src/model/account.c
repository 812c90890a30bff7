/* Computes the numbers that identify accounts, and finds the carrier whose quota a name counts
 * against. */
#include "model/account.h"

#include "base/quick_hash.h"
#include "dns/rdata.h"
#include "model/attribute.h"
#include "model/key.h"
#include "model/request.h"
#include "model/rrset.h"

/* An account's number has its kind in the top 4 bits, and a hash of its name in the other 60. */
enum kind { KIND_CARRIER = 1, KIND_SUBSCRIBER, KIND_NETWORK, KIND_KEY };

static uint64_t
account_make(enum kind kind, struct blob name)
{
	return (uint64_t)kind << 60 | fnv_add(FNV_START, name) << 4 >> 4;
}

uint64_t
account_of_carrier(const char *ocn)
{
	return account_make(KIND_CARRIER, blob_of_text(ocn));
}

uint64_t
account_of_subscriber(struct tn number)
{
	char text[TN_TEXT_MAX];

	return account_make(KIND_SUBSCRIBER, blob_of_text(tn_format(text, number)));
}

uint64_t
account_of_network(struct blob host)
{
	if (host.len > 56 / 8)
		host.len = 56 / 8;
	return account_make(KIND_NETWORK, host);
}

uint64_t
account_of_key(const struct keyring_key *key)
{
	if (key->role == ROLE_CARRIER)
		return account_of_carrier(key->ocn);
	if (key->role == ROLE_AUTHORITY && !key->only_reads)
		return ACCOUNT_AUTHORITY;
	return account_make(KIND_KEY, (struct blob){ key->tsig.name.bytes, key->tsig.name.len });
}

uint64_t
account_of_actor(const struct actor *actor)
{
	if (actor->role == ROLE_CARRIER)
		return account_of_carrier(actor->ocn);
	if (actor->role == ROLE_AUTHORITY || actor->role == ROLE_REGISTRAR)
		return ACCOUNT_AUTHORITY;
	return ACCOUNT_ANONYMOUS;
}

uint64_t
account_of_request(const struct request *request)
{
	struct blob number;

	if (request->actor.role != ROLE_NONE)
		return account_of_actor(&request->actor);
	if (request->n_pin_results > 0 && request->pin_results[0].outcome == PIN_IS_RIGHT)
		number = request->pin_results[0].number;
	else if (request->channel == CHANNEL_LINK && request->n_changes > 0 &&
	    request->changes[0].owner.len > 0)
		number = owner_parent(request->changes[0].owner);
	else
		return ACCOUNT_ANONYMOUS;
	const struct name_class class = name_classify(number);
	if (class.kind != NAME_NUMBER)
		return ACCOUNT_ANONYMOUS;
	return account_of_subscriber(class.tn);
}

bool
account_is_subscriber(uint64_t account)
{
	return account >> 60 == KIND_SUBSCRIBER;
}

bool
account_find(struct blob *ocn, struct blob rrsets)
{
	if (rrset_only(rrsets, TYPE_ACCOUNT_RECORD, ocn) == OK)
		return ocn_is_valid(*ocn);
	return attribute_in(rrsets, ATTRIBUTE_OCN, ocn) && ocn_is_valid(*ocn);
}

struct blob
account_hide(struct blob rrsets)
{
	struct blob rest = rrsets;
	size_t len = 0;
	struct rrset rrset;

	while (rrset_next(&rest, &rrset)) {
		if (rrset.type == TYPE_ACCOUNT_RECORD)
			return (struct blob){ rrsets.data, len };
		len = rrsets.len - rest.len;
	}
	return rrsets;
}
