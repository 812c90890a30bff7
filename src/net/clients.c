/*
 * Counts connections per client in a hash table with open addressing and linear
 * probing, at most half full (Knuth, The Art of Computer Programming 3, 6.4).
 */
#include "net/clients.h"

#include "base/check.h"
#include "base/quick_hash.h"
#include "base/sys/clock.h"
#include "base/xalloc.h"

#include <netinet/in.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>

enum {
	NETWORK_LEN = 8, /* bytes of a /64 */
	IPV4_MARK = 0xff,
	LEVELS = 3,
	KNOWN_MAX = 1024, /* clients that are remembered */
};

/* An IPv6 client is counted at three levels: in its /64, its /56 and its /48, because providers
 * assign a customer any of these (RFC 6177). The limit of a level is `factor` times the limit per
 * address. So a larger network may have more connections than one /64, but fewer than all its /64s
 * could have separately. */
static const struct {
	unsigned len; /* bytes of the network */
	unsigned factor;
} levels[LEVELS] = { { NETWORK_LEN, 1 }, { 7, 4 }, { 6, 16 } };

struct slot {
	struct client_key key;
	unsigned n; /* the key's open connections, or 0 if the slot is free */
};

struct known {
	struct client_key key;
	uint64_t until_ms; /* monotonic */
};

struct clients {
	pthread_mutex_t lock;
	struct known known[KNOWN_MAX]; /* a hash table, in which a collision evicts */
	struct client_key trusted[CLIENTS_TRUSTED_MAX];
	size_t n_trusted;
	unsigned max;
	unsigned per_address;
	unsigned open;
	size_t mask; /* the number of slots, minus 1 */
	struct slot *slots;
};

/* Size of a table for `max` clients: a power of two. */
static size_t
table_size(unsigned max)
{
	size_t n_slots = 4;

	while (n_slots < 2 * LEVELS * (size_t)max)
		n_slots *= 2;
	return n_slots;
}

struct clients *
clients_create(unsigned max, unsigned per_address)
{
	require(max >= 1);
	struct clients *clients = xcalloc(1, sizeof *clients);
	clients->max = max;
	clients->per_address = per_address;
	clients->mask = table_size(max) - 1;
	clients->slots = calloc(clients->mask + 1, sizeof clients->slots[0]);
	if (clients->slots == NULL) {
		free(clients);
		return NULL;
	}
	pthread_mutex_init(&clients->lock, NULL);
	return clients;
}

void
clients_destroy(struct clients *clients)
{
	if (clients == NULL)
		return;
	pthread_mutex_destroy(&clients->lock);
	free(clients->slots);
	free(clients);
}

struct client_key
client_key_of(const struct sockaddr_storage *address)
{
	struct client_key key = { { 0 } };

	if (address->ss_family == AF_INET6) {
		struct sockaddr_in6 in6;
		memcpy(&in6, address, sizeof in6);
		memcpy(key.bytes, &in6.sin6_addr, NETWORK_LEN);
	} else if (address->ss_family == AF_INET) {
		struct sockaddr_in in4;
		memcpy(&in4, address, sizeof in4);
		/* The mark keeps IPv4 keys apart from IPv6 keys, which have zeroes in these
		 * bytes. */
		memset(key.bytes + NETWORK_LEN, IPV4_MARK, 4);
		memcpy(key.bytes + NETWORK_LEN + 4, &in4.sin_addr, 4);
	}
	return key;
}

uint64_t
client_key_prefix(const struct client_key *key, unsigned ipv4_len, unsigned ipv6_len)
{
	bool is_ipv4 = key->bytes[NETWORK_LEN] == IPV4_MARK;
	const uint8_t *bytes = key->bytes + (is_ipv4 ? NETWORK_LEN + 4 : 0);
	uint64_t prefix = 1; /* keeps prefixes of different lengths apart */

	require(ipv4_len <= 4 && ipv6_len > 4 && ipv6_len < NETWORK_LEN);
	for (unsigned i = 0; i < (is_ipv4 ? ipv4_len : ipv6_len); i++)
		prefix = prefix << 8 | bytes[i];
	return prefix;
}

/* The slot at which the search for a key begins. */
static size_t
home_slot(const struct clients *clients, const struct client_key *key)
{
	const struct blob bytes = { key->bytes, sizeof key->bytes };

	return (size_t)(fnv_add(FNV_START, bytes) >> 16) & clients->mask;
}

/* The slot that has the key, or the free one where it belongs. */
static size_t
find_slot(const struct clients *clients, const struct client_key *key)
{
	size_t i = home_slot(clients, key);

	while (clients->slots[i].n > 0 && memcmp(&clients->slots[i].key, key, sizeof *key) != 0)
		i = (i + 1) & clients->mask;
	return i;
}

enum status
clients_limit(struct clients *clients, unsigned max, unsigned per_address)
{
	require(max >= 1);
	pthread_mutex_lock(&clients->lock);
	/* Size the table for the open connections too. They stay open even if they exceed `max`. */
	size_t n_slots = table_size(max > clients->open ? max : clients->open);
	struct slot *old = clients->slots;
	size_t n_old = clients->mask + 1;
	struct slot *slots = calloc(n_slots, sizeof slots[0]);
	if (slots != NULL) {
		clients->max = max;
		clients->per_address = per_address;
		clients->slots = slots;
		clients->mask = n_slots - 1;
		for (size_t i = 0; i < n_old; i++) {
			if (old[i].n > 0)
				slots[find_slot(clients, &old[i].key)] = old[i];
		}
		free(old);
	}
	pthread_mutex_unlock(&clients->lock);
	return slots != NULL ? OK : ERR_FULL;
}

/* Return the key under which an IPv6 client's /56 (level 1) or /48 (level 2) is counted. */
static struct client_key
larger_key(const struct client_key *key, unsigned level)
{
	struct client_key network = *key;

	memset(network.bytes + levels[level].len, 0, sizeof network.bytes - levels[level].len);
	network.bytes[sizeof network.bytes - 1] = (uint8_t)level;
	return network;
}

/* Return at how many levels a client is counted. No larger networks are counted for IPv4. */
static unsigned
n_levels(const struct client_key *key)
{
	return key->bytes[NETWORK_LEN] == IPV4_MARK ? 1 : LEVELS;
}

/* Return the count that is compared with the limit per address. For IPv4 that is the client's own
 * connections. For IPv6 it is the largest of the counts of the /64, the /56 and the /48, each
 * divided by the factor of its level. */
static unsigned
weighted_count(const struct clients *clients, const struct client_key *key)
{
	unsigned max = clients->slots[find_slot(clients, key)].n;

	for (unsigned i = 1; i < n_levels(key); i++) {
		struct client_key network = larger_key(key, i);
		unsigned n = clients->slots[find_slot(clients, &network)].n / levels[i].factor;
		max = n > max ? n : max;
	}
	return max;
}

static void
count(struct clients *clients, const struct client_key *key)
{
	struct slot *slot = &clients->slots[find_slot(clients, key)];

	slot->key = *key;
	slot->n++;
}

/* --- known clients */

static struct known *
known_slot(struct clients *clients, const struct client_key *key)
{
	const struct blob bytes = { key->bytes, sizeof key->bytes };

	return &clients->known[fnv_add(FNV_START, bytes) % KNOWN_MAX];
}

static bool
is_known(struct clients *clients, const struct client_key *key)
{
	const struct known *known = known_slot(clients, key);

	for (size_t i = 0; i < clients->n_trusted; i++) {
		if (memcmp(&clients->trusted[i], key, sizeof *key) == 0)
			return true;
	}
	return known->until_ms > clock_mono_ms() && memcmp(&known->key, key, sizeof *key) == 0;
}

void
clients_remember(struct clients *clients, const struct client_key *key, uint64_t until_ms)
{
	struct known *known = known_slot(clients, key);

	pthread_mutex_lock(&clients->lock);
	*known = (struct known){ *key, until_ms };
	pthread_mutex_unlock(&clients->lock);
}

void
clients_trust(struct clients *clients, const struct client_key *keys, size_t n)
{
	require(n <= CLIENTS_TRUSTED_MAX);
	pthread_mutex_lock(&clients->lock);
	memcpy(clients->trusted, keys, n * sizeof *keys);
	clients->n_trusted = n;
	pthread_mutex_unlock(&clients->lock);
}

bool
clients_is_known(struct clients *clients, const struct client_key *key)
{
	pthread_mutex_lock(&clients->lock);
	bool found = is_known(clients, key);
	pthread_mutex_unlock(&clients->lock);
	return found;
}

/* --- connections */

enum status
clients_enter(struct clients *clients, const struct client_key *key)
{
	enum status status = OK;

	pthread_mutex_lock(&clients->lock);
	unsigned reserved = is_known(clients, key) ? 0 : clients->max / CLIENTS_RESERVED_DIVISOR;
	if (clients->per_address > 0 && weighted_count(clients, key) >= clients->per_address) {
		status = ERR_REFUSED;
	} else if (clients->open >= clients->max - reserved) {
		status = ERR_FULL;
	} else {
		count(clients, key);
		for (unsigned i = 1; i < n_levels(key); i++) {
			struct client_key network = larger_key(key, i);
			count(clients, &network);
		}
		clients->open++;
	}
	pthread_mutex_unlock(&clients->lock);
	return status;
}

/* Free slot i, moving back the entries that the gap would make unreachable
 * (Knuth's algorithm R). */
static void
free_slot(struct clients *clients, size_t i)
{
	size_t mask = clients->mask;

	for (size_t j = (i + 1) & mask; clients->slots[j].n > 0; j = (j + 1) & mask) {
		size_t from_home = (j - home_slot(clients, &clients->slots[j].key)) & mask;
		if (from_home < ((j - i) & mask))
			continue;
		clients->slots[i] = clients->slots[j];
		clients->slots[j].n = 0;
		i = j;
	}
}

static void
uncount(struct clients *clients, const struct client_key *key)
{
	size_t i = find_slot(clients, key);

	require(clients->slots[i].n > 0);
	if (--clients->slots[i].n == 0)
		free_slot(clients, i);
}

void
clients_leave(struct clients *clients, const struct client_key *key)
{
	pthread_mutex_lock(&clients->lock);
	uncount(clients, key);
	for (unsigned i = 1; i < n_levels(key); i++) {
		struct client_key network = larger_key(key, i);
		uncount(clients, &network);
	}
	clients->open--;
	pthread_mutex_unlock(&clients->lock);
}

unsigned
clients_open(struct clients *clients)
{
	pthread_mutex_lock(&clients->lock);
	unsigned open = clients->open;
	pthread_mutex_unlock(&clients->lock);
	return open;
}

unsigned
clients_held(struct clients *clients, const struct client_key *key)
{
	pthread_mutex_lock(&clients->lock);
	unsigned n = weighted_count(clients, key);
	pthread_mutex_unlock(&clients->lock);
	return n;
}
