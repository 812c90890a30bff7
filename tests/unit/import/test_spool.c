/*
 * The importer's spool returns rows as they were added, and stores what they
 * have in common once.
 */
#include "unit/unit.h"

#include "import/spool.h"
#include "dns/rdata.h"
#include "model/subject.h"

/* enough distinct records to evict each other from the cache */
enum { N_ROWS = 10000 };

static struct subject
subject_of_row(unsigned i)
{
	char text[SUBJECT_TEXT];
	struct subject subject;

	snprintf(text, sizeof text, "+1201%07u%s", i, i % 7 == 0 ? "*" : "");
	assert_int_equal(subject_parse(&subject, text, strlen(text)), OK);
	return subject;
}

/* A row of a port list, with a prerequisite. */
static struct row
port_row(struct arena *arena, unsigned i)
{
	const struct owner name = subject_owner(subject_of_row(i), "", "");
	const struct owner has = subject_owner(subject_of_row(i), "_has", "");
	struct row row = { .name = arena_copy_blob(arena, owner_blob(&name)), .at = { i + 2, 1 } };
	char lrn[SUBJECT_TEXT];

	snprintf(lrn, sizeof lrn, "+1202555%04u", i % 50);
	row_add_attribute(&row, arena, owner_blob(&has), 0, ATTRIBUTE_OCN, blob_of_text("A"));
	row_add_attribute(&row, arena, row.name, ROW_TTL, ATTRIBUTE_LRN, blob_of_text(lrn));
	return row;
}

/* The same with all other members, and records of many lengths and lines. */
static struct row
varied_row(struct arena *arena, unsigned i)
{
	static const uint8_t zeros[200];
	const struct owner whois = subject_owner(subject_of_row(i), "", "w");
	struct row row = port_row(arena, i);

	if (i % 11 == 0)
		row.name = blob_of_text(i % 2 == 0 ? "" : "\3ns1");
	row.is_delete = i % 2 == 0;
	row.digits = (struct digits_range){ i % 5, i % 16 };
	row.range_digits = i % 13;
	row.holder_name = blob_of_text(i % 4 < 2 ? "Beta" : "");
	row.from = blob_of_text(i % 3 == 0 ? "B" : "");
	row_add(&row, arena,
	    (struct request_rr){ owner_blob(&whois), TYPE_LOC, CLASS_ANY, 0, { zeros, 0 } },
	    (struct position){ 0, 0 });
	row_add(&row, arena,
	    (struct request_rr){
		row.name, TYPE_CERT, CLASS_IN, i % 3, { zeros, i % sizeof zeros } },
	    (struct position){ i + i % 4, i % 9 });
	return row;
}

static void
assert_rows_equal(const struct row *a, const struct row *b)
{
	assert_true(blob_equal(a->name, b->name) && blob_equal(a->from, b->from));
	assert_true(a->at.line == b->at.line && a->at.column == b->at.column);
	assert_true(a->digits.min == b->digits.min && a->digits.max == b->digits.max);
	assert_true(blob_equal(a->holder_name, b->holder_name));
	assert_int_equal(a->range_digits, b->range_digits);
	assert_int_equal(a->is_delete, b->is_delete);
	assert_int_equal(a->n, b->n);
	for (size_t i = 0; i < a->n; i++) {
		const struct row_record *x = &a->records[i];
		const struct row_record *y = &b->records[i];
		assert_true(x->at.line == y->at.line && x->at.column == y->at.column);
		assert_true(x->rr.type == y->rr.type && x->rr.rclass == y->rr.rclass &&
		    x->rr.ttl == y->rr.ttl);
		assert_true(blob_equal(x->rr.owner, y->rr.owner));
		assert_true(blob_equal(x->rr.rdata, y->rr.rdata));
	}
}

/* Write rows, and read them back. @return the bytes of the file. */
static uint64_t round_trip(struct row (*make)(struct arena *arena, unsigned i))
{
	struct spool spool = { .file = tmpfile() };
	uint64_t offset = 0;
	struct arena arena;
	struct row got;

	assert_non_null(spool.file);
	arena_init(&arena);
	for (unsigned i = 0; i < N_ROWS; i++) {
		const struct row row = make(&arena, i);
		spool_add(&spool, &arena, &row, i % 256);
		arena_reset(&arena);
	}
	assert_true(spool_seal(&spool));
	for (unsigned i = 0; i < N_ROWS; i++) {
		const struct row row = make(&arena, i);
		assert_int_equal(spool_get(&spool, &arena, &got, &offset), i % 256);
		assert_rows_equal(&got, &row);
		arena_reset(&arena);
	}
	assert_int_equal(offset, spool.len);
	assert_true(spool.records_len > 40 * N_ROWS);
	spool_close(&spool);
	arena_fini(&arena);
	return offset;
}

TEST(spool_get__any_row__as_it_was_added)
{
	(void)round_trip(varied_row);
}

TEST(spool_add__port_list__records_are_shared)
{
	assert_true(round_trip(port_row) < 25 * N_ROWS);
}

static struct row
subscriber_row(struct arena *arena, unsigned i)
{
	const struct owner whois = subject_owner(subject_of_row(i), "", "w");
	struct row row = port_row(arena, i);

	row_add_attribute(
	    &row, arena, owner_blob(&whois), ROW_TTL, ATTRIBUTE_ASSIGNEE, blob_of_text("Clinic"));
	return row;
}

TEST(spool_add__one_subscriber__records_are_shared)
{
	assert_true(round_trip(subscriber_row) < 28 * N_ROWS);
}

TEST(spool_repeat__other_number__same_as_its_own_row)
{
	struct spool spool = { .file = tmpfile() };
	struct arena arena;
	struct row got;

	arena_init(&arena);
	const struct row first = port_row(&arena, 1);
	const struct row second = port_row(&arena, 51);
	spool_add(&spool, &arena, &first, 0);
	uint64_t offset = spool.len;
	spool_repeat(&spool, 0, subject_of_row(51).tn, second.at.line);
	assert_true(spool_seal(&spool));
	(void)spool_get(&spool, &arena, &got, &offset);
	assert_rows_equal(&got, &second);
	assert_int_equal(offset, spool.len);
	spool_close(&spool);
	arena_fini(&arena);
}

TEST_MAIN(NULL, NULL)
