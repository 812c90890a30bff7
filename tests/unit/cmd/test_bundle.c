/*
 * Bundles of import rows: what is sent again after a refusal.
 */
#include "unit/unit.h"

#include "cmd/bundle.h"
#include "unit/blob.h"

#include <stdlib.h>

/* Add rows with 1, 2, 3, 1, ... records. Each letter is the name of a row; the
 * TTL of its records is the row's number. */
static void
fill(struct bundle *bundle, const char *names)
{
	bundle_reset(bundle);
	for (uint32_t i = 0; names[i] != '\0'; i++) {
		struct row row = {
			.path = "f", .line = 10 + i, .n = 1 + i % 3
		};
		for (uint32_t k = 0; k < row.n; k++) {
			row.rrs[k].owner = (struct blob){
				(const uint8_t *)&names[i], 1
			};
			row.rrs[k].ttl = i;
			row.columns[k] = 100 * i + k;
		}
		bundle_add(bundle, &row);
	}
}

static int
setup(void **state)
{
	struct bundle *bundle = bundle_create(&bundle_usual);

	fill(bundle, "abcdef");
	bundle_close(bundle);
	*state = bundle;
	return 0;
}

static int
teardown(void **state)
{
	bundle_destroy(*state);
	return 0;
}

static void
expect_range(struct bundle *bundle, uint32_t from, uint32_t to, size_t n_rrs)
{
	size_t n = 0;

	assert_true(bundle_next(bundle));
	assert_int_equal(bundle->current.from, from);
	assert_int_equal(bundle->current.to, to);
	const struct request_rr *rrs = bundle_rrs(bundle, &n);
	assert_int_equal(n, n_rrs);
	assert_int_equal(rrs[0].ttl, from);
	assert_int_equal(rrs[n - 1].ttl, to - 1);
}

/* A refused row is left out; the rows before and after it are sent again, in
 * order. */
static void
bundle_leave_out__middle__both_sides_in_order(void **state)
{
	struct bundle *bundle = *state;

	expect_range(bundle, 0, 6, 12);
	assert_int_equal(bundle_leave_out(bundle, 2), 1);
	expect_range(bundle, 0, 2, 3);
	expect_range(bundle, 3, 6, 6);
	bundle_leave_out(bundle, 3);
	expect_range(bundle, 4, 6, 5);
	bundle_leave_out(bundle, 5);
	expect_range(bundle, 4, 5, 2);
	bundle_leave_out(bundle, 4);
	assert_false(bundle_next(bundle));
}

/* The rows of a name are accepted or left out together. */
static void
bundle_leave_out__row_of_a_name__all_its_rows(void **state)
{
	struct bundle *bundle = *state;

	fill(bundle, "abbbca");
	bundle_close(bundle);
	expect_range(bundle, 0, 6, 12);
	assert_int_equal(bundle_leave_out(bundle, 2), 3);
	expect_range(bundle, 0, 1, 1);
	expect_range(bundle, 4, 6, 5);
	assert_int_equal(bundle_leave_out(bundle, 5), 1);
	expect_range(bundle, 4, 5, 2);
	assert_false(bundle_next(bundle));
}

/* A request that is too large is divided into halves. */
static void
bundle_split__halves(void **state)
{
	struct bundle *bundle = *state;

	expect_range(bundle, 0, 6, 12);
	bundle_split(bundle);
	expect_range(bundle, 0, 3, 6);
	bundle_split(bundle);
	expect_range(bundle, 0, 1, 1);
	expect_range(bundle, 1, 3, 5);
	expect_range(bundle, 3, 6, 6);
	assert_false(bundle_next(bundle));
}

/* From a record of a range follow its row and column. */
static void
bundle_row_at__record_of_a_range__its_row(void **state)
{
	struct bundle *bundle = *state;
	uint32_t column = 0;

	expect_range(bundle, 0, 6, 12);
	assert_int_equal(bundle_row_at(bundle, 0, &column), 0);
	assert_int_equal(bundle_row_at(bundle, 2, &column), 1);
	assert_int_equal(column, 101);
	assert_int_equal(bundle_row_at(bundle, 11, &column), 5);
	assert_int_equal(column, 502);
	bundle_leave_out(bundle, 0);
	expect_range(bundle, 1, 6, 11);
	assert_int_equal(bundle_row_at(bundle, 2, &column), 2);
	assert_int_equal(column, 200);
	/* an index beyond the range */
	assert_int_equal(bundle_row_at(bundle, 99, &column), 5);
	assert_int_equal(column, 1);
}

/* The numbers of rows and of bytes are limited. */
static void
bundle_has_space__limits(void **state)
{
	struct bundle *bundle = *state;
	struct row row = { .path = "f", .n = 1 };

	bundle_reset(bundle);
	for (size_t i = 0; i < bundle_usual.rows; i++) {
		assert_true(bundle_has_space(bundle));
		bundle_add(bundle, &row);
	}
	assert_false(bundle_has_space(bundle));
	bundle_reset(bundle);
	row.rrs[0].rdata.len = bundle_usual.bytes;
	bundle_add(bundle, &row);
	assert_false(bundle_has_space(bundle));
	bundle_reset(bundle);
	assert_true(bundle_has_space(bundle));
}

/* Halves end between two names. A single name that is too large is divided. */
static void
bundle_split__rows_of_a_name__together(void **state)
{
	struct bundle *bundle = *state;

	fill(bundle, "abbbbb");
	bundle_close(bundle);
	expect_range(bundle, 0, 6, 12);
	bundle_split(bundle);
	expect_range(bundle, 0, 1, 1);
	expect_range(bundle, 1, 6, 11);
	bundle_split(bundle);
	expect_range(bundle, 1, 3, 5);
	/* rows are left out only of this part */
	assert_int_equal(bundle_leave_out(bundle, 2), 2);
	expect_range(bundle, 3, 6, 6);
	fill(bundle, "aaaaab");
	bundle_close(bundle);
	expect_range(bundle, 0, 6, 12);
	bundle_split(bundle);
	expect_range(bundle, 0, 5, 9);
	expect_range(bundle, 5, 6, 3);
	assert_false(bundle_next(bundle));
}

/* The last name moves to the next bundle, unless it is the only one. */
static void
bundle_move_last__last_name__moves(void **state)
{
	struct bundle *bundle = *state;
	struct bundle *next = bundle_create(&bundle_usual);
	uint32_t column = 0;

	fill(bundle, "abccc");
	const size_t bytes = bundle->bytes;
	bundle_move_last(bundle, next);
	bundle_close(bundle);
	expect_range(bundle, 0, 2, 3);
	assert_false(bundle_next(bundle));
	assert_int_equal(next->n_rows, 3);
	assert_int_equal(next->bytes + bundle->bytes, bytes);
	assert_int_equal(next->lines[0], 12);
	assert_true(blob_equal(bundle_last_name(next), BLOB("c")));
	bundle_close(next);
	assert_true(bundle_next(next));
	assert_int_equal(bundle_row_at(next, 3, &column), 1);
	assert_int_equal(column, 300);
	bundle_reset(next);
	fill(bundle, "aaaa");
	bundle_move_last(bundle, next);
	assert_int_equal(bundle->n_rows, 4);
	assert_int_equal(next->n_rows, 0);
	bundle_reset(bundle);
	bundle_move_last(bundle, next);
	assert_int_equal(next->n_rows, 0);
	bundle_destroy(next);
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, teardown)
	const struct CMUnitTest tests[] = {
		TEST(bundle_leave_out__middle__both_sides_in_order),
		TEST(bundle_leave_out__row_of_a_name__all_its_rows),
		TEST(bundle_split__halves),
		TEST(bundle_split__rows_of_a_name__together),
		TEST(bundle_row_at__record_of_a_range__its_row),
		TEST(bundle_has_space__limits),
		TEST(bundle_move_last__last_name__moves),
	};
#undef TEST

	return cmocka_run_group_tests(tests, NULL, NULL);
}
