/*
 * Bounds unauthenticated connections and their TLS handshake rate, fairly among
 * source networks.
 */
#include "net/unauth.h"

#include "base/check.h"
#include "base/quick_hash.h"

void
unauth_table_init(struct unauth_table *unauth_table)
{
	*unauth_table = (struct unauth_table){ .max = UNAUTH_MAX };
	for (unsigned i = 0; i < UNAUTH_CLASSES; i++)
		TAILQ_INIT(&unauth_table->list[i]);
}

static unsigned
bucket_of(const void *key, size_t len)
{
	return (unsigned)(fnv_add(FNV_START, (struct blob){ key, len }) >> 16) % UNAUTH_BUCKETS;
}

static unsigned
client_of(const struct unauth_conn *unauth)
{
	return bucket_of(&unauth->key, sizeof unauth->key);
}

/* Return the hash bucket of a client's "site", its IPv4 /24 or IPv6 /48. Sites are counted because
 * one attacker may control all addresses of such a network. */
static unsigned
site_of(const struct unauth_conn *unauth)
{
	uint64_t site = client_key_prefix(&unauth->key, 3, 6);

	return bucket_of(&site, sizeof site);
}

struct unauth_conn *
unauth_table_victim(const struct unauth_table *unauth_table, enum unauth_class class_)
{
	const struct unauth_list *list = &unauth_table->list[class_];
	const uint16_t *of_site = unauth_table->of_site[class_];
	const uint16_t *of_client = unauth_table->of_client[class_];
	struct unauth_conn *found = NULL;
	struct unauth_conn *unauth;
	unsigned max = 0;

	if (unauth_table->n[class_] < unauth_table->max)
		return NULL;
	TAILQ_FOREACH(unauth, list, entry) {
		/* Pick the site with the most connections, and within it the client with the
		 * most. */
		const unsigned n =
		    (unsigned)of_site[unauth->site] << 16 | of_client[unauth->client];
		if (n > max) {
			max = n;
			found = unauth;
		}
	}
	return found;
}

void
unauth_table_enter(
    struct unauth_table *unauth_table, struct unauth_conn *unauth, enum unauth_class class_)
{
	require(unauth_table->n[class_] < unauth_table->max);
	unauth->class_ = class_;
	TAILQ_INSERT_TAIL(&unauth_table->list[class_], unauth, entry);
	unauth_table->n[class_]++;
	unauth->site = (uint16_t)site_of(unauth);
	unauth->client = (uint16_t)client_of(unauth);
	unauth_table->of_site[class_][unauth->site]++;
	unauth_table->of_client[class_][unauth->client]++;
}

bool
unauth_table_may_handshake(struct unauth_table *unauth_table, const struct unauth_conn *unauth,
    enum unauth_class class_, uint64_t now_ms)
{
	const bool is_expected = class_ == UNAUTH_EXPECTED;
	const unsigned factor = is_expected ? UNAUTH_EXPECTED_FACTOR : 1;
	struct unauth_handshakes *handshakes = &unauth_table->handshakes[is_expected];
	uint16_t *of_site = &handshakes->of_site[site_of(unauth)];

	if (handshakes->second != now_ms / 1000)
		*handshakes = (struct unauth_handshakes){ .second = now_ms / 1000 };
	const bool is_below_site_limit = *of_site < factor * UNAUTH_SITE_HANDSHAKES;
	if (handshakes->n >= factor * UNAUTH_HANDSHAKES * (is_below_site_limit ? 2 : 1))
		return false;
	handshakes->n++;
	(*of_site)++;
	return true;
}

void
unauth_table_leave(struct unauth_table *unauth_table, struct unauth_conn *unauth)
{
	TAILQ_REMOVE(&unauth_table->list[unauth->class_], unauth, entry);
	unauth_table->n[unauth->class_]--;
	unauth_table->of_site[unauth->class_][unauth->site]--;
	unauth_table->of_client[unauth->class_][unauth->client]--;
}
