/*
 * Runs rules/available_numbers.h over a version of the image.
 */
#include "api/number_search.h"

#include "nameserver/image_view.h"

enum status
number_search(struct json_message *out, const struct image_version *version,
    const struct available_numbers_query *order, number_search_over_fn *is_over,
    void *arg, struct reason *reason)
{
	struct image_view view;
	struct available_numbers found;
	struct arena arena;
	struct arena work;
	char number[TN_TEXT_MAX];

	arena_init(&arena);
	arena_init(&work);
	image_view_init(&view, version, is_over, arg);
	enum status status = available_numbers_find(&found, &arena, &work,
	    &view.view, order, reason);
	message_set_list(out, "numbers");
	for (size_t i = 0; i < found.n && status == OK; i++)
		message_append_text(out, "numbers",
		    tn_format(number, found.numbers[i]));
	arena_fini(&work);
	arena_fini(&arena);
	return view.is_cancelled ? ERR_CLOSED : status;
}
