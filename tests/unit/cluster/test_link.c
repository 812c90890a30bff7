/*
 * cluster/link: no frame stays behind in freed memory.
 */
#include "unit/unit.h"

#include "cluster/link.h"

#include <fcntl.h>
#include <malloc.h>

static const char secret[] = "the secret of the cluster";
static unsigned n_leaks; /* blocks that were given up with the secret in them */

void __real_free(void *data);
void __wrap_free(void *data);
void *__real_realloc(void *data, size_t len);
void *__wrap_realloc(void *data, size_t len);

static void
inspect(void *data)
{
	if (data != NULL &&
	    memmem(data, malloc_usable_size(data), secret, strlen(secret)) !=
		NULL)
		n_leaks++;
}

void
__wrap_free(void *data)
{
	inspect(data);
	__real_free(data);
}

void *
__wrap_realloc(void *data, size_t len)
{
	inspect(data);
	return __real_realloc(data, len);
}

static enum tls_result
write_all(struct tls_session *session, const void *data, size_t len,
    size_t *put)
{
	(void)session;
	(void)data;
	*put = len;
	return TLS_DONE;
}

/* Rule: a buffer is wiped when it grows, when it is drained, and when the link
 * is closed. */
static void
link_put__buffer_is_freed__wiped(void **state)
{
	static const uint8_t large[64 * 1024];
	const struct tls_ops ops = { .write = write_all };
	const struct tls tls = { .ops = &ops };
	struct link link = { .fd = open("/dev/null", O_RDONLY), .tls = &tls };

	(void)state;
	link_put(&link, PEER_WELCOME, blob_of_text(secret));
	link_put(&link, PEER_CHANGESET, (struct blob){ large, sizeof large });
	assert_int_equal(n_leaks, 0);
	assert_memory_equal(link.out.data + PEER_HEAD, secret, strlen(secret));
	assert_int_equal(link_flush(&link), TLS_DONE);
	assert_int_equal(n_leaks, 0);
	link_put(&link, PEER_WELCOME, blob_of_text(secret));
	link_close(&link);
	assert_int_equal(n_leaks, 0);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(link_put__buffer_is_freed__wiped),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
