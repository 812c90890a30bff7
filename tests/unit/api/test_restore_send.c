/*
 * restore_send: an undo that is interrupted tells its client why. A running registrar cannot be made
 * to fail at just that step, so this test replaces the registrar.
 */
#include "unit/unit.h"

#include "api/history/restore.h"
#include "rules/numbering/holder.h"

static json_t *lines;     /* what the client has got */
static const char *cause; /* why the store cannot be searched */

const struct image_version *__wrap_http_version_acquire(struct http_call *call);
void __wrap_http_version_release(struct http_call *call);
void __wrap_http_stream_json(struct http_call *call, json_t *line);
enum status __wrap_carrier_find_use(struct reason *out, struct http_call *call, const char *ocn);

const struct image_version *
__wrap_http_version_acquire(struct http_call *call)
{
	(void)call;
	return NULL;
}

void
__wrap_http_version_release(struct http_call *call)
{
	(void)call;
}

void
__wrap_http_stream_json(struct http_call *call, json_t *line)
{
	(void)call;
	json_array_append_new(lines, line);
}

enum status
__wrap_carrier_find_use(struct reason *out, struct http_call *call, const char *ocn)
{
	(void)call;
	(void)ocn;
	reason_set(out, "%s", cause);
	return ERR_BUSY;
}

/* Undo the creation of a carrier, and expect one error that has this text. */
static void
expect_error(const char *text)
{
	const struct owner owner = ocn_owner(blob_of_text("6661"));
	struct damage_piece piece = { .next = NULL };
	struct damaged carrier = { .owner = owner_blob(&owner), .pieces = &piece };
	struct damaged *names[] = { &carrier };
	struct http_call call = { .service = NULL };
	struct restore job = { .call = &call, .names = names, .n_names = 1 };
	const char *type, *detail;

	lines = json_array();
	arena_init(&call.arena);
	assert_false(restore_send(&job));
	assert_int_equal(json_unpack(lines, "[{ss ss}!]", "type", &type, "detail", &detail), 0);
	assert_string_equal(type, "error");
	assert_non_null(strstr(detail, "6661"));
	assert_non_null(strstr(detail, text));
	arena_fini(&call.arena);
	json_decref(lines);
}

/* Rule: if the uses of a carrier cannot be searched, the last line names the carrier and the
 * cause. */
TEST(restore_send__carrier_cannot_be_checked__error)
{
	cause = "the disk is full";
	expect_error(cause);
	cause = "";
	expect_error(status_text(ERR_BUSY));
}

TEST_MAIN(NULL, NULL)
