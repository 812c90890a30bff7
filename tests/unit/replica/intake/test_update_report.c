/* replica/intake/update_report: the accounts share the log's lines. */
#include "unit/unit.h"

#include "replica/intake/update_report.h"

/* Rule: an account that has half of the lines gets no more, but others do. */
TEST(update_log_refused__one_floods__others_logged)
{
	struct refusal_log log = { .limit.n = 0 };

	update_log_refused(&log, 1, NULL, "client", ERROR_CODE_LIMIT, "");
	assert_int_equal(log.n_of[1], 1);
	log.limit.n = log.n_of[1] = 2000;
	update_log_refused(&log, 1, NULL, "client", ERROR_CODE_LIMIT, "");
	update_log_refused(&log, 2, NULL, "client", ERROR_CODE_LIMIT, "");
	assert_int_equal(log.limit.n_suppressed, 1);
	assert_int_equal(log.n_of[2], 1);
}

TEST_MAIN(NULL, NULL)
