/*
 * fence_list: the file `fenced` of the state directory.
 */
#include "unit/unit.h"

#include "storage/fence_list.h"
#include "unit/temp_dir.h"

static const struct registrar_table members = {
	.n = 3,
	.rows = { { .record.id = 2 }, { .record.id = 3 }, { .record.id = 44 } },
};

/* Rule: a registrar that is fenced stays so after a restart, until that is
 * undone or it leaves the cluster. */
TEST(fence_list_save__loaded__same)
{
	struct fence_list list = { .n = 0 };
	struct temp_dir temp;
	struct reason reason;

	temp_dir_make(&temp);
	fence_list_set(&list, 1, true, &members); /* removed since */
	fence_list_set(&list, 3, true, &members);
	fence_list_set(&list, 44, true, &members);
	fence_list_set(&list, 44, true, &members);
	assert_int_equal(list.n, 2);
	assert_int_equal(fence_list_save(&list, temp.path, &reason), OK);
	list = (struct fence_list){ .n = 1 };
	assert_int_equal(fence_list_load(&list, temp.path, &reason), OK);
	assert_int_equal(list.n, 2);
	assert_true(fence_list_has(&list, 3) && fence_list_has(&list, 44));
	assert_false(fence_list_has(&list, 1));
	fence_list_set(&list, 3, false, &members);
	assert_false(fence_list_has(&list, 3));
	temp_dir_remove(&temp);
}

/* Rule: no file means none; a corrupt one is not taken for none. */
TEST(fence_list_load__corrupt__said)
{
	static const char *const texts[] = { "", "3", "long enough for an id and a checksum" };
	struct fence_list list;
	struct temp_dir temp;
	struct reason reason;
	char path[TEMP_PATH_MAX * 2];

	temp_dir_make(&temp);
	assert_int_equal(fence_list_load(&list, temp.path, &reason), OK);
	assert_int_equal(list.n, 0);
	temp_dir_file(path, &temp, "fenced");
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		FILE *file = fopen(path, "w");
		assert_non_null(file);
		fputs(texts[i], file);
		fclose(file);
		assert_int_equal(fence_list_load(&list, temp.path, &reason), ERR_CORRUPT);
		assert_non_null(strstr(reason.text, path));
	}
	temp_dir_remove(&temp);
}

TEST_MAIN(NULL, NULL)
