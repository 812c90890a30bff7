/*
 * api/number_search: a search ends when its client is gone.
 */
#include "unit/unit.h"

#include "base/check.h"
#include "api/number_search.h"

#include <stdlib.h>

enum { REGION = 1 << 20, NUMBERS = 2000 };

static bool
after_two_looks(void *arg)
{
	unsigned *n = arg;

	return ++*n > 2;
}

static void
add(struct image *image, struct owner *owner, const char *text)
{
	uint8_t rdata[32];
	struct arena arena;
	struct node node = { 0 };
	size_t len = strlen(text);

	arena_init(&arena);
	rdata[0] = (uint8_t)len;
	memcpy(rdata + 1, text, len);
	const struct record record = {
		.type = 16, .ttl = 300, .rdata = { rdata, len + 1 }
	};
	require(rrsets_build(&arena, &node.rrsets, &record, 1) == OK);
	require(image_load(image, owner_blob(owner), &node) == OK);
	arena_fini(&arena);
}

/* A pool in which every second number is taken: the search can skip nothing. */
static struct image *
make_image(void *region)
{
	struct image *image = NULL;
	struct owner owner = { .len = 0 };

	require(image_create(&image, region, REGION) == OK);
	image_begin(image);
	require(owner_push(&owner, "_pool", 5) == OK &&
	    owner_push(&owner, "1", 1) == OK);
	add(image, &owner, "pool=open");
	for (unsigned i = 0; i < NUMBERS; i++) {
		char digits[8];
		owner.len = 0;
		snprintf(digits, sizeof digits, "1%04u", 2 * i);
		for (const char *c = digits; *c != '\0'; c++)
			require(owner_push(&owner, c, 1) == OK);
		add(image, &owner, "ocn=1510");
	}
	(void)image_commit(image, 1, 1);
	return image;
}

static void
number_search__nobody_waits__closed(void **state)
{
	void *region = aligned_alloc(64, REGION);
	struct available_numbers_query order = { .digits = 5, .count = 1000 };
	struct reason reason = { "" };
	unsigned n_looks = 0;

	(void)state;
	require(region != NULL && tn_parse(&order.prefix, "1", 1, NULL) == OK);
	struct image *image = make_image(region);
	struct json_message *out = message_create();
	assert_int_equal(number_search(out, image_current(image), &order,
			     after_two_looks, &n_looks, &reason),
	    ERR_CLOSED);
	assert_int_equal(n_looks, 3);
	message_destroy(out);
	image_destroy(image);
	free(region);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(number_search__nobody_waits__closed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
