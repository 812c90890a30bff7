/*
 * net/clients and net/buffer_pool: what TCP connections may use.
 */
#include "unit/unit.h"

#include "net/clients.h"
#include "net/buffer_pool.h"
#include "base/sys/clock.h"

#include <arpa/inet.h>
#include <netinet/in.h>

static struct client_key
key_of(const char *text)
{
	struct sockaddr_storage storage = { .ss_family = AF_INET };
	struct sockaddr_in in4 = { .sin_family = AF_INET, .sin_port = 1234 };
	struct sockaddr_in6 in6 = { .sin6_family = AF_INET6 };

	if (inet_pton(AF_INET, text, &in4.sin_addr) == 1) {
		memcpy(&storage, &in4, sizeof in4);
	} else {
		assert_int_equal(inet_pton(AF_INET6, text, &in6.sin6_addr), 1);
		memcpy(&storage, &in6, sizeof in6);
	}
	return client_key_of(&storage);
}

/* Rule: a client has its own limit, others do not feel it. */
TEST(clients_enter__per_address__refused_for_that_one)
{
	struct clients *clients = clients_create(10, 2);
	struct client_key a = key_of("192.0.2.1");
	struct client_key b = key_of("192.0.2.2");

	assert_non_null(clients);
	assert_int_equal(clients_enter(clients, &a), OK);
	assert_int_equal(clients_enter(clients, &a), OK);
	assert_int_equal(clients_enter(clients, &a), ERR_REFUSED);
	assert_int_equal(clients_enter(clients, &b), OK);
	assert_int_equal(clients_open(clients), 3);
	clients_leave(clients, &a);
	assert_int_equal(clients_enter(clients, &a), OK);
	clients_destroy(clients);
}

/* Rule: unknown clients cannot use the slots reserved for known clients. */
TEST(clients_enter__slots_for_known__unknown_refused)
{
	enum { MAX = 2 * CLIENTS_RESERVED_DIVISOR };
	struct clients *clients = clients_create(MAX, 0);
	struct client_key unknown = key_of("192.0.2.1");
	struct client_key signer = key_of("192.0.2.2");
	struct client_key secondary = key_of("2001:db8::1");

	assert_non_null(clients);
	for (unsigned i = 0; i < MAX - 2; i++)
		assert_int_equal(clients_enter(clients, &unknown), OK);
	assert_int_equal(clients_enter(clients, &unknown), ERR_FULL);
	assert_int_equal(clients_enter(clients, &signer), ERR_FULL);
	clients_remember(clients, &signer, clock_mono_ms() + CLIENTS_KNOWN_MS);
	clients_trust(clients, &secondary, 1);
	assert_int_equal(clients_enter(clients, &signer), OK);
	assert_int_equal(clients_enter(clients, &secondary), OK);
	assert_int_equal(clients_enter(clients, &signer), ERR_FULL);
	clients_remember(clients, &signer, clock_mono_ms());
	assert_false(clients_is_known(clients, &signer));
	assert_true(clients_is_known(clients, &secondary));
	clients_destroy(clients);
}

static struct client_key
nth_key(unsigned i)
{
	char text[40];

	snprintf(text, sizeof text, "10.0.%u.%u", i / 256, i % 256);
	return key_of(text);
}

/* Rule: a secondary is known, and so is the latest signer, whatever the other's address is. There
 * are enough addresses that some must have the same hash. */
TEST(clients_trust__any_addresses__all_known)
{
	struct client_key keys[2] = { key_of("192.0.2.1") };

	for (unsigned i = 0; i < 8192; i++) {
		struct clients *clients = clients_create(1, 0);
		keys[1] = nth_key(i);
		clients_trust(clients, keys, 1);
		clients_remember(clients, &keys[1], clock_mono_ms() + CLIENTS_KNOWN_MS);
		assert_true(clients_is_known(clients, &keys[0]));
		assert_true(clients_is_known(clients, &keys[1]));
		clients_remember(clients, &keys[1], clock_mono_ms());
		clients_trust(clients, keys, 2);
		assert_true(clients_is_known(clients, &keys[0]));
		assert_true(clients_is_known(clients, &keys[1]));
		clients_destroy(clients);
	}
}

/* Rule: a secondary that is removed from the configuration is no longer known. */
TEST(clients_trust__again__replaces)
{
	struct clients *clients = clients_create(1, 0);
	const struct client_key keys[] = { nth_key(0), nth_key(1) };

	clients_trust(clients, keys, 2);
	clients_trust(clients, keys, 1);
	assert_true(clients_is_known(clients, &keys[0]));
	assert_false(clients_is_known(clients, &keys[1]));
	clients_destroy(clients);
}

/* Rule: there is a limit to all. */
TEST(clients_enter__all__full)
{
	struct clients *clients = clients_create(2, 0);
	struct client_key a = key_of("192.0.2.1");
	struct client_key b = key_of("::1");

	assert_non_null(clients);
	assert_int_equal(clients_enter(clients, &a), OK);
	assert_int_equal(clients_enter(clients, &b), OK);
	assert_int_equal(clients_enter(clients, &b), ERR_FULL);
	clients_leave(clients, &a);
	assert_int_equal(clients_enter(clients, &b), OK);
	clients_destroy(clients);
}

/* Rule: an IPv6 client is its /64; a mapped look-alike is not IPv4. */
TEST(client_key_of__addresses__networks)
{
	struct client_key a = key_of("2001:db8:0:1::1");
	struct client_key b = key_of("2001:db8:0:1:ffff::2");
	struct client_key c = key_of("2001:db8:0:2::1");
	struct client_key d = key_of("192.0.2.1");
	struct client_key e = key_of("::192.0.2.1");

	assert_memory_equal(&a, &b, sizeof a);
	assert_memory_not_equal(&a, &c, sizeof a);
	assert_memory_not_equal(&d, &e, sizeof d);
}

/* Rule: the count of every client is right after any order of coming and
 * going (what a deletion moves in the table is found again). */
TEST(clients_leave__any_order__counts_right)
{
	enum { CLIENTS = 61, ROUNDS = 20000 };
	struct clients *clients = clients_create(128, 3);
	unsigned n[CLIENTS] = { 0 };
	struct client_key keys[CLIENTS];
	uint32_t random = 1;

	assert_non_null(clients);
	for (unsigned i = 0; i < CLIENTS; i++) {
		char text[40];
		snprintf(text, sizeof text, "10.0.%u.%u", i % 7, i);
		keys[i] = key_of(text);
	}
	unsigned open = 0;
	for (unsigned round = 0; round < ROUNDS; round++) {
		random = random * 1103515245u + 12345u;
		unsigned i = (random >> 16) % CLIENTS;
		if (((random >> 8) & 1) != 0 && n[i] > 0) {
			clients_leave(clients, &keys[i]);
			n[i]--;
			open--;
			continue;
		}
		enum status expected = n[i] == 3                 ? ERR_REFUSED :
		    open == 128 - 128 / CLIENTS_RESERVED_DIVISOR ? ERR_FULL :
								   OK;
		assert_int_equal(clients_enter(clients, &keys[i]), expected);
		n[i] += expected == OK;
		open += expected == OK;
	}
	assert_int_equal(clients_open(clients), open);
	clients_destroy(clients);
}

/* Rule: many networks of one /48 are limited together, more generously than a
 * single one; another /48 is not affected. */
TEST(clients_enter__many_networks_of_a_customer__refused)
{
	struct clients *clients = clients_create(1000, 2);
	struct client_key other = key_of("2001:db8:2::1");
	unsigned n = 0;

	assert_non_null(clients);
	for (unsigned i = 0; i < 1000; i++) {
		char text[40];
		snprintf(text, sizeof text, "2001:db8:1:%x::1", i * 64);
		struct client_key key = key_of(text);
		if (clients_enter(clients, &key) != OK)
			break;
		n++;
	}
	assert_int_equal(n, 2 * 16);
	assert_int_equal(clients_enter(clients, &other), OK);
	assert_int_equal(clients_held(clients, &other), 1);
	clients_destroy(clients);
}

/* Rule: the pool never has more memory than it may, and reuses what it has. */
TEST(pool_get__limit__null_until_put_back)
{
	struct pool pool;

	pool_init(&pool, 300 * 1024);
	struct buffer *a = pool_get(&pool, POOL_BUFFER_MAX);
	struct buffer *b = pool_get(&pool, POOL_BUFFER_MAX - 1);
	assert_non_null(a);
	assert_non_null(b);
	assert_true(b->cap >= POOL_BUFFER_MAX - 1);
	assert_null(pool_get(&pool, POOL_BUFFER_MAX));
	struct buffer *small = pool_get(&pool, 1);
	assert_non_null(small);
	assert_true(pool.used <= pool.max);
	pool_put(&pool, a);
	a = pool_get(&pool, POOL_BUFFER_MAX);
	assert_non_null(a);
	pool_put(&pool, a);
	/* what lies unused makes space for other sizes */
	a = pool_get(&pool, 60 * 1024);
	assert_non_null(a);
	assert_int_equal(pool.busy, a->cap + b->cap + small->cap);
	pool_put(&pool, a);
	pool_put(&pool, b);
	pool_put(&pool, small);
	pool_put(&pool, NULL);
	assert_int_equal(pool.busy, 0);
	pool_fini(&pool);
}

TEST_MAIN(NULL, NULL)
