/*
 * api/http/json_text: the same text as jansson's.
 */
#include "unit/unit.h"

#include "api/http/json_text.h"

#include <stdbool.h>
#include <stdlib.h>

/* Every type, every character that needs an escape, and more than the first
 * buffers hold. */
static void
http_json_text__all_types__as_json_dumps(void **state)
{
	json_t *list = json_array();
	char ascii[128];
	size_t len;

	(void)state;
	for (size_t i = 0; i < sizeof ascii; i++)
		ascii[i] = (char)i;
	for (unsigned i = 0; i < 60; i++) {
		json_array_append_new(list,
		    json_pack("{ss%,s[i,f,b,b,n,[],{}]}", "\"\xc3\xa9", ascii,
			sizeof ascii, "", -(int)i, 0.1 * i, true, false));
		char *wanted = json_dumps(list, 0);
		char *text = http_json_text(list, &len);
		assert_int_equal(json_array_size(list), i + 1);
		assert_int_equal(len, strlen(wanted) + 1);
		assert_memory_equal(text, wanted, len - 1);
		assert_string_equal(text + len - 1, "\n");
		free(wanted);
		free(text);
	}
	json_decref(list);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(http_json_text__all_types__as_json_dumps),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
