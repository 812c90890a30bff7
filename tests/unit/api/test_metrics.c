/*
 * api/metrics: the text.
 */
#include "unit/unit.h"

#include "api/operations/metrics.h"

#include <stdlib.h>
#include <string.h>

static struct health_sample f = { .status.role = "voter" };

/* Rule: a bucket counts all values up to its bound, the bound included. */
TEST(metrics_format__histogram__cumulative)
{
	histogram_add(&f.measurements.commit_us, 3, 1);
	histogram_add(&f.measurements.commit_us, 200, 2);
	histogram_add(&f.measurements.commit_us, 201, 1);
	histogram_add(&f.measurements.commit_us, 60000000, 1);
	char *text = metrics_format(&f, METRICS_OF_REGISTRAR);
	assert_non_null(strstr(text,
	    "histogram\ne164d_commit_seconds_bucket{le=\"0.0001\"} 1\n"
	    "e164d_commit_seconds_bucket{le=\"0.0002\"} 3\n"
	    "e164d_commit_seconds_bucket{le=\"0.0005\"} 4\n"));
	assert_non_null(strstr(text,
	    "e164d_commit_seconds_bucket{le=\"10\"} 4\n"
	    "e164d_commit_seconds_bucket{le=\"+Inf\"} 5\n"
	    "e164d_commit_seconds_sum 60.000604\n"
	    "e164d_commit_seconds_count 5\n"));
	free(text);
}

/* Rule: no name of a registrar can break a line. */
TEST(metrics_format__hostile_names__replaced)
{
	f.cluster.members.n = REGISTRARS_MAX;
	for (unsigned i = 0; i < REGISTRARS_MAX; i++) {
		struct registrar *row = &f.cluster.members.rows[i];
		memset(row->name, 'x', REGISTRAR_NAME_MAX);
		memcpy(row->name, "\"\n\\", 3);
		row->record.state = REGISTRAR_VOTER;
		f.cluster.peers[i].is_current = true;
	}
	char *text = metrics_format(&f, METRICS_OF_REGISTRAR);
	assert_non_null(strstr(text, "{peer=\"\\\"?\\\\xx"));
	free(text);
}

/* Rule: each kind of server has only the metrics that it can measure. */
TEST(metrics_format__source__only_its_own)
{
	f.n_current_primaries = 2;
	f.is_copy_unsaved = true;
	char *registrar = metrics_format(&f, METRICS_OF_REGISTRAR);
	char *secondary = metrics_format(&f, METRICS_OF_SECONDARY);
	assert_non_null(strstr(registrar, "\ne164d_serial "));
	assert_non_null(strstr(secondary, "\ne164d_serial "));
	assert_null(strstr(registrar, "e164d_primary_contact_age_seconds"));
	assert_non_null(strstr(secondary, "\ne164d_primary_contact_age_seconds "));
	assert_non_null(strstr(secondary, "\ne164d_primaries_current 2\n"));
	assert_non_null(strstr(secondary, "\ne164d_copy_unsaved 1\n"));
	assert_null(strstr(secondary, "e164d_commit_seconds"));
	free(registrar);
	free(secondary);
}

TEST_MAIN(NULL, NULL)
