/*
 * Names of numbers and blocks in an import file.
 */
#include "unit/unit.h"

#include "api/csv/file_names.h"

#include <string.h>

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
		const uint64_t key = file_name_key_of(subject);
		assert_int_equal(file_name_is_block(key), subject.is_block);
		file_names_add(&names, (struct file_name){ key, i });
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
		cmocka_unit_test(
		    file_names_sort__numbers_and_blocks__order_of_a_zone),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
