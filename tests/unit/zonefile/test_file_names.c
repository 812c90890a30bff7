/*
 * Names of numbers and blocks in an import file.
 */
#include "unit/unit.h"

#include "dns/rdata.h"
#include "zonefile/copies.h"
#include "zonefile/file_names.h"

#include <string.h>

/* A TXT record. It is valid until the next call. */
static const struct request_rr *
record(const char *subject, const char *text)
{
	static struct request_rr rr;
	static struct owner owner;
	static uint8_t rdata[32];
	struct subject parsed;

	assert_int_equal(subject_parse(&parsed, subject, strlen(subject), NULL),
	    OK);
	owner = subject_owner(parsed, "", "");
	rdata[0] = (uint8_t)strlen(text);
	memcpy(rdata + 1, text, rdata[0]);
	rr = (struct request_rr){ .owner = owner_blob(&owner),
		.type = TYPE_TXT,
		.ttl = 300,
		.rdata = { rdata, 1 + strlen(text) } };
	return &rr;
}

/* judge/derived.h: below a block, a name that something is below has copies of
 * the block's records, and so has its own wildcard. */
static void
copies_find__copies_above_a_number__only_they(void **state)
{
	static const struct {
		const char *subject;
		const char *text;
		bool is_derived;
	} rows[] = {
		{ "12*", "ocn=A", false },
		{ "123", "ocn=A", true },
		{ "123*", "ocn=A", true },
		{ "1234", "ocn=A", true },
		{ "1234*", "ocn=A", true },
		{ "12345", "ocn=B", false },
		{ "1239", "ocn=A", false }, /* a number of the block's holder */
		{ "124*", "ocn=A", false }, /* nothing is below it */
		{ "125", "ocn=B", false },
		{ "125*", "ocn=C", false },
		{ "1256", "ocn=C", true },
		{ "1256*", "ocn=C", true },
		{ "12567", "ocn=A", false },
		{ "13*", "ocn=A", false },
		{ "135", "ocn=A", false },
	};
	enum { ROWS = sizeof rows / sizeof rows[0] };

	(void)state;
	for (size_t step = 1; step < ROWS; step += ROWS - 8) {
		struct copies copies = { .records.n = 0 };
		/* the second time in another order */
		for (size_t i = 0; i < ROWS; i++)
			copies_add(&copies,
			    record(rows[i * step % ROWS].subject,
				rows[i * step % ROWS].text));
		copies_find(&copies);
		for (size_t i = 0; i < ROWS; i++)
			assert_int_equal(copies_have(&copies,
					     record(rows[i].subject,
						 rows[i].text)),
			    rows[i].is_derived);
		copies_clear(&copies);
	}
}

/* Entries sort in the order of a zone, and say which name they are of. */
static void
file_names_sort__numbers_and_blocks__order_of_a_zone(void **state)
{
	static const char *const subjects[] = { "+1", "+1*", "+10", "+12*",
		"+123456789012345", "+123456789012345*", "+13", "+2" };
	enum { N = sizeof subjects / sizeof subjects[0] };
	struct file_names names = { .n = 0 };
	char text[SUBJECT_TEXT];

	(void)state;
	for (size_t i = N; i > 0; i--) {
		struct subject subject;
		assert_int_equal(subject_parse(&subject, subjects[i - 1],
				     strlen(subjects[i - 1]), NULL),
		    OK);
		const struct owner owner = subject_owner(subject, "", "w");
		file_names_add_line(&names, owner_blob(&owner), i);
	}
	file_names_sort(&names);
	assert_int_equal(names.n, N);
	for (size_t i = 0; i < N; i++) {
		assert_string_equal(subject_format(text,
					file_name_subject(names.names[i].key)),
		    subjects[i]);
		assert_int_equal(names.names[i].value, i + 1);
	}
	file_names_clear(&names);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(copies_find__copies_above_a_number__only_they),
		cmocka_unit_test(
		    file_names_sort__numbers_and_blocks__order_of_a_zone),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
