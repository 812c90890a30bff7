/*
 * Batches of import rows: what is sent again after a refusal.
 */
#include "unit/unit.h"

#include "e164ctl/row_batch.h"
#include "unit/blob.h"

#include <stdlib.h>

/* Add rows with 1, 2, 3, 1, ... records. Each letter is the name of a row; the
 * TTL of its records is the row's number. */
static void
fill(struct row_batch *batch, const char *names)
{
	row_batch_reset(batch);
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
		row_batch_add(batch, &row);
	}
}

static int
setup(void **state)
{
	struct row_batch *batch = row_batch_create(&row_batch_usual);

	fill(batch, "abcdef");
	row_batch_close(batch);
	*state = batch;
	return 0;
}

static int
teardown(void **state)
{
	row_batch_destroy(*state);
	return 0;
}

static void
expect_range(struct row_batch *batch, uint32_t from, uint32_t to, size_t n_rrs)
{
	size_t n = 0;

	assert_true(row_batch_next(batch));
	assert_int_equal(batch->current.from, from);
	assert_int_equal(batch->current.to, to);
	const struct request_rr *rrs = row_batch_rrs(batch, &n);
	assert_int_equal(n, n_rrs);
	assert_int_equal(rrs[0].ttl, from);
	assert_int_equal(rrs[n - 1].ttl, to - 1);
}

/* A refused row is left out; the rows before and after it are sent again, in
 * order. */
static void
row_batch_leave_out__middle__both_sides_in_order(void **state)
{
	struct row_batch *batch = *state;

	expect_range(batch, 0, 6, 12);
	assert_int_equal(row_batch_leave_out(batch, 2), 1);
	expect_range(batch, 0, 2, 3);
	expect_range(batch, 3, 6, 6);
	row_batch_leave_out(batch, 3);
	expect_range(batch, 4, 6, 5);
	row_batch_leave_out(batch, 5);
	expect_range(batch, 4, 5, 2);
	row_batch_leave_out(batch, 4);
	assert_false(row_batch_next(batch));
}

/* The rows of a name are accepted or left out together. */
static void
row_batch_leave_out__row_of_a_name__all_its_rows(void **state)
{
	struct row_batch *batch = *state;

	fill(batch, "abbbca");
	row_batch_close(batch);
	expect_range(batch, 0, 6, 12);
	assert_int_equal(row_batch_leave_out(batch, 2), 3);
	expect_range(batch, 0, 1, 1);
	expect_range(batch, 4, 6, 5);
	assert_int_equal(row_batch_leave_out(batch, 5), 1);
	expect_range(batch, 4, 5, 2);
	assert_false(row_batch_next(batch));
}

/* A request that is too large is divided into halves. */
static void
row_batch_split__halves(void **state)
{
	struct row_batch *batch = *state;

	expect_range(batch, 0, 6, 12);
	row_batch_split(batch);
	expect_range(batch, 0, 3, 6);
	row_batch_split(batch);
	expect_range(batch, 0, 1, 1);
	expect_range(batch, 1, 3, 5);
	expect_range(batch, 3, 6, 6);
	assert_false(row_batch_next(batch));
}

/* From a record of a range follow its row and column. */
static void
row_batch_row_at__record_of_a_range__its_row(void **state)
{
	struct row_batch *batch = *state;
	uint32_t column = 0;

	expect_range(batch, 0, 6, 12);
	assert_int_equal(row_batch_row_at(batch, 0, &column), 0);
	assert_int_equal(row_batch_row_at(batch, 2, &column), 1);
	assert_int_equal(column, 101);
	assert_int_equal(row_batch_row_at(batch, 11, &column), 5);
	assert_int_equal(column, 502);
	row_batch_leave_out(batch, 0);
	expect_range(batch, 1, 6, 11);
	assert_int_equal(row_batch_row_at(batch, 2, &column), 2);
	assert_int_equal(column, 200);
	/* an index beyond the range */
	assert_int_equal(row_batch_row_at(batch, 99, &column), 5);
	assert_int_equal(column, 1);
}

/* The numbers of rows and of bytes are limited. */
static void
row_batch_has_space__limits(void **state)
{
	struct row_batch *batch = *state;
	struct row row = { .path = "f", .n = 1 };

	row_batch_reset(batch);
	for (size_t i = 0; i < row_batch_usual.rows; i++) {
		assert_true(row_batch_has_space(batch));
		row_batch_add(batch, &row);
	}
	assert_false(row_batch_has_space(batch));
	row_batch_reset(batch);
	row.rrs[0].rdata.len = row_batch_usual.bytes;
	row_batch_add(batch, &row);
	assert_false(row_batch_has_space(batch));
	row_batch_reset(batch);
	assert_true(row_batch_has_space(batch));
}

/* Halves end between two names. A single name that is too large is divided. */
static void
row_batch_split__rows_of_a_name__together(void **state)
{
	struct row_batch *batch = *state;

	fill(batch, "abbbbb");
	row_batch_close(batch);
	expect_range(batch, 0, 6, 12);
	row_batch_split(batch);
	expect_range(batch, 0, 1, 1);
	expect_range(batch, 1, 6, 11);
	row_batch_split(batch);
	expect_range(batch, 1, 3, 5);
	/* rows are left out only of this part */
	assert_int_equal(row_batch_leave_out(batch, 2), 2);
	expect_range(batch, 3, 6, 6);
	fill(batch, "aaaaab");
	row_batch_close(batch);
	expect_range(batch, 0, 6, 12);
	row_batch_split(batch);
	expect_range(batch, 0, 5, 9);
	expect_range(batch, 5, 6, 3);
	assert_false(row_batch_next(batch));
}

/* The last name moves to the next batch, unless it is the only one. */
static void
row_batch_move_last__last_name__moves(void **state)
{
	struct row_batch *batch = *state;
	struct row_batch *next = row_batch_create(&row_batch_usual);
	uint32_t column = 0;

	fill(batch, "abccc");
	const size_t bytes = batch->bytes;
	row_batch_move_last(batch, next);
	row_batch_close(batch);
	expect_range(batch, 0, 2, 3);
	assert_false(row_batch_next(batch));
	assert_int_equal(next->n_rows, 3);
	assert_int_equal(next->bytes + batch->bytes, bytes);
	assert_int_equal(next->lines[0], 12);
	assert_true(blob_equal(row_batch_last_name(next), BLOB("c")));
	row_batch_close(next);
	assert_true(row_batch_next(next));
	assert_int_equal(row_batch_row_at(next, 3, &column), 1);
	assert_int_equal(column, 300);
	row_batch_reset(next);
	fill(batch, "aaaa");
	row_batch_move_last(batch, next);
	assert_int_equal(batch->n_rows, 4);
	assert_int_equal(next->n_rows, 0);
	row_batch_reset(batch);
	row_batch_move_last(batch, next);
	assert_int_equal(next->n_rows, 0);
	row_batch_destroy(next);
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, teardown)
	const struct CMUnitTest tests[] = {
		TEST(row_batch_leave_out__middle__both_sides_in_order),
		TEST(row_batch_leave_out__row_of_a_name__all_its_rows),
		TEST(row_batch_split__halves),
		TEST(row_batch_split__rows_of_a_name__together),
		TEST(row_batch_row_at__record_of_a_range__its_row),
		TEST(row_batch_has_space__limits),
		TEST(row_batch_move_last__last_name__moves),
	};
#undef TEST

	return cmocka_run_group_tests(tests, NULL, NULL);
}
