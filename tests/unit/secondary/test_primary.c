/* What a secondary logs when a transfer from one of its primaries fails. */
#include "unit/unit.h"

#include "base/sys/log.h"
#include "secondary/primary.h"

static enum log_id logged;

void __wrap_log_event(enum log_id id, const struct log_field *fields, size_t n_fields);

void
__wrap_log_event(enum log_id id, const struct log_field *fields, size_t n_fields)
{
	(void)fields;
	(void)n_fields;
	logged = id;
}

static enum log_id
event_of_refusal(enum primary_answer answer)
{
	struct primary primary = { .fd = -1, .answer = answer };

	logged = LOG_IDS;
	primary_end_transfer(&primary, ERR_REFUSED, &(struct reason){ "refused" });
	return logged;
}

/* Rule: the secondary may itself refuse an authentic transfer, such as one that is older than its
 * copy. That is logged as a failed transfer. A refusal by the primary is logged by its cause. */
TEST(primary_end_transfer__refused__logs_the_cause)
{
	assert_int_equal(event_of_refusal(PRIMARY_ANSWERED), LOG_COPY_TRANSFER_FAILED);
	assert_int_equal(event_of_refusal(PRIMARY_NOT_SERVING), LOG_COPY_TRANSFER_FAILED);
	assert_int_equal(event_of_refusal(PRIMARY_WRONG_KEY), LOG_PRIMARY_WRONG_KEY);
}

TEST_MAIN(NULL, NULL)
