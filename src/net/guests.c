/*
 * Places for connections that have not identified themselves yet.
 */
#include "net/guests.h"

#include "base/check.h"
#include "base/quick_hash.h"

void
guests_init(struct guests *guests)
{
	*guests = (struct guests){ .n = { 0 } };
	for (unsigned i = 0; i < GUEST_CLASSES; i++)
		TAILQ_INIT(&guests->list[i]);
}

static unsigned
bucket_of(const void *key, size_t len)
{
	return (unsigned)(fnv_add(FNV_START, (struct blob){ key, len }) >> 16) %
	    GUEST_BUCKETS;
}

static unsigned
client_of(const struct guest *guest)
{
	return bucket_of(&guest->key, sizeof guest->key);
}

/* A stranger may have all addresses of an IPv4 /24 or an IPv6 /48. */
static unsigned
site_of(const struct guest *guest)
{
	uint64_t site = client_key_prefix(&guest->key, 3, 6);

	return bucket_of(&site, sizeof site);
}

struct guest *
guests_replaced(const struct guests *guests, enum guest_class class_)
{
	const struct guest_list *list = &guests->list[class_];
	uint16_t of_site[GUEST_BUCKETS] = { 0 };
	uint16_t of_client[GUEST_BUCKETS] = { 0 };
	struct guest *found = NULL;
	struct guest *guest;
	unsigned most = 0;

	if (guests->n[class_] < GUESTS_MAX)
		return NULL;
	TAILQ_FOREACH(guest, list, entry) {
		of_site[site_of(guest)]++;
		of_client[client_of(guest)]++;
	}
	TAILQ_FOREACH(guest, list, entry) {
		/* first the site with most, then its client with most */
		unsigned n = of_site[site_of(guest)];
		n = n * GUESTS_MAX + of_client[client_of(guest)];
		if (n > most) {
			most = n;
			found = guest;
		}
	}
	return found;
}

void
guests_enter(struct guests *guests, struct guest *guest,
    enum guest_class class_)
{
	require(guests->n[class_] < GUESTS_MAX);
	guest->class_ = class_;
	TAILQ_INSERT_TAIL(&guests->list[class_], guest, entry);
	guests->n[class_]++;
}

bool
guests_may_shake(struct guests *guests, const struct guest *guest,
    enum guest_class class_, uint64_t now_ms)
{
	const bool is_expected = class_ == GUEST_EXPECTED;
	const unsigned factor = is_expected ? GUEST_EXPECTED_FACTOR : 1;
	struct guest_shakes *shakes = &guests->shakes[is_expected];
	uint16_t *of_site = &shakes->of_site[site_of(guest)];

	if (shakes->second != now_ms / 1000)
		*shakes = (struct guest_shakes){ .second = now_ms / 1000 };
	const bool is_modest = *of_site < factor * GUEST_SITE_SHAKES;
	if (shakes->n >= factor * GUEST_SHAKES * (is_modest ? 2 : 1))
		return false;
	shakes->n++;
	(*of_site)++;
	return true;
}

void
guests_leave(struct guests *guests, struct guest *guest)
{
	TAILQ_REMOVE(&guests->list[guest->class_], guest, entry);
	guests->n[guest->class_]--;
}
