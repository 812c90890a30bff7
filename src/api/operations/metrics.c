/*
 * Formats the metrics of metrics.def for Prometheus.
 */
#include "api/operations/metrics.h"

#include "api/operations/checks.h"
#include "base/check.h"

#include <stdio.h>
#include <string.h>

/* The metric that is being written. */
struct page {
	FILE *out;
	const char *name;
};

static void
put_head(struct page *page, const char *name, const char *type, const char *help)
{
	page->name = name;
	fprintf(page->out, "# HELP %s %s.\n# TYPE %s %s\n", name, help, name, type);
}

/* Write label="text". The text is sanitized because the names of other registrars come from the
 * network. Quotes and backslashes are escaped, so that different keys never get the same label. */
static void
put_label(const struct page *page, const char *label, const char *text)
{
	fprintf(page->out, "%s=\"", label);
	for (; *text != '\0'; text++) {
		if (*text == '"' || *text == '\\')
			putc('\\', page->out);
		putc(*text < ' ' || *text > '~' ? '?' : *text, page->out);
	}
	putc('"', page->out);
}

/* Write one sample of the current metric, with the label label="text" unless `label` is empty. */
static void
put_value(const struct page *page, const char *label, const char *text, double value)
{
	fputs(page->name, page->out);
	if (label[0] != '\0') {
		putc('{', page->out);
		put_label(page, label, text);
		putc('}', page->out);
	}
	fprintf(page->out, " %.15g\n", value);
}

/* Write a counter as a sample of the current metric, if the counter exists.
 * @param counter its name, as in `e164ctl status --json`. */
static void
put_counter(const struct page *page, const struct health_sample *sample, const char *label,
    const char *text, const char *counter)
{
	for (size_t i = 0; i < sample->n_counters; i++) {
		if (strcmp(sample->counters[i].name, counter) == 0)
			put_value(page, label, text, (double)sample->counters[i].value);
	}
}

static void
put_buckets(const struct page *page, const struct histogram *histogram, double unit, uint64_t min,
    uint64_t max)
{
	double count = 0;

	for (unsigned i = 0; i < HISTOGRAM_BUCKETS; i++) {
		uint64_t bound = histogram_bound(i);
		count += (double)counter_read(&histogram->counts[i]);
		if (bound >= min && bound <= max)
			fprintf(page->out, "%s_bucket{le=\"%g\"} %.15g\n", page->name,
			    (double)bound / unit, count);
	}
	fprintf(page->out, "%s_bucket{le=\"+Inf\"} %.15g\n%s_sum %.15g\n%s_count %.15g\n",
	    page->name, count, page->name, (double)counter_read(&histogram->sum) / unit, page->name,
	    count);
}

/* --- helpers for the rows of metrics.def */

static void
put_info(const struct page *page, const struct health_sample *sample)
{
	fprintf(page->out, "%s{", page->name);
	put_label(page, "registrar", sample->status.registrar);
	fprintf(
	    page->out, ",role=\"%s\",version=\"%s\"} 1\n", sample->status.role, PACKAGE_VERSION);
}

static void
put_checks(const struct page *page, const struct health_sample *sample)
{
	struct health_finding findings[HEALTH_CHECKS];

	health_evaluate(findings, sample);
	for (size_t i = 0; i < HEALTH_CHECKS; i++)
		put_value(page, "check", findings[i].name, findings[i].level);
}

static void
put_networks(const struct page *page, const struct health_sample *sample)
{
	char text[NETWORK_TEXT];

	for (size_t i = 0; i < sample->n_networks; i++)
		put_value(page, "network", network_format(text, &sample->networks[i].network),
		    (double)sample->networks[i].n_queries);
}

static void
put_keys(const struct page *page, const struct health_sample *sample)
{
	char name[NAME_TEXT_MAX];

	for (size_t i = 0; i < sample->n_keys; i++) {
		const struct key_count *count = &sample->keys[i];
		fprintf(page->out, "%s{", page->name);
		put_label(page, "key", key_format(name, &count->name));
		putc(',', page->out);
		put_label(page, "ocn", count->ocn);
		fprintf(page->out, "} %.15g\n", (double)count->n_queries);
	}
}

static void
put_peers_up(const struct page *page, const struct health_sample *sample)
{
	for (unsigned i = 0; i < sample->cluster.members.n; i++) {
		if (health_sample_is_active(sample, i))
			put_value(page, "peer", sample->cluster.members.rows[i].name,
			    health_sample_is_up(sample, i));
	}
}

static void
put_peers_lag(const struct page *page, const struct health_sample *sample)
{
	for (unsigned i = 0; i < sample->cluster.members.n; i++) {
		if (health_sample_is_active(sample, i) && sample->cluster.peers[i].is_current)
			put_value(page, "peer", sample->cluster.members.rows[i].name,
			    (double)sample->cluster.peers[i].lag_ms / 1000);
	}
}

static void
put_orders(const struct page *page, const struct health_sample *sample)
{
	for (size_t i = 0; i < ORDER_OPEN_STATES && sample->has_orders; i++)
		put_value(page, "state", order_state_names[i], (double)sample->orders.n_open[i]);
}

static void
put_lists(const struct page *page, const struct health_sample *sample)
{
	for (size_t i = 0; i < sample->n_lists; i++)
		put_value(page, "list", sample->lists[i].name, (double)sample->lists[i].file_s);
}

static size_t
count_secondaries(const struct health_sample *sample, const char *state)
{
	size_t n = 0;

	for (size_t i = 0; i < sample->n_secondaries; i++)
		n += strcmp(sample->secondaries[i].state, state) == 0;
	return n;
}

static uint64_t
secondary_lag_ms(const struct health_sample *sample)
{
	uint64_t max_ms = 0;

	for (size_t i = 0; i < sample->n_secondaries; i++) {
		uint64_t behind_ms =
		    health_sample_since_ms(sample, sample->secondaries[i].lacks_ms);
		uint64_t silent_ms =
		    health_sample_since_ms(sample, sample->secondaries[i].asked_ms);
		max_ms = behind_ms > max_ms ? behind_ms : max_ms;
		max_ms = silent_ms > max_ms ? silent_ms : max_ms;
	}
	return max_ms;
}

char *
metrics_format(const struct health_sample *sample, enum metrics_source source)
{
	bool is_shown = false;
	char *all = NULL;
	size_t len = 0;
	struct page page = { .out = open_memstream(&all, &len) };

	if (page.out == NULL)
		check_fail("memory", "metrics", __FILE__, __LINE__);
#define SHOW(call) is_shown ? call : (void)0;
#define SOURCE(which) is_shown = (source & METRICS_OF_##which) != 0;
#define METRIC(name, type, help) SHOW(put_head(&page, name, #type, help))
#define LABELED(label, text, x) SHOW(put_value(&page, label, text, (double)(x)))
#define VALUE(x) LABELED("", "", x)
#define COUNTED(label, text, name) SHOW(put_counter(&page, sample, label, text, name))
#define BUCKETS(x, unit, min, max) SHOW(put_buckets(&page, x, unit, min, max))
#define EACH(labels, function) SHOW(function(&page, sample))
#include "api/operations/metrics.def"
	if (fclose(page.out) != 0)
		check_fail("memory", "metrics", __FILE__, __LINE__);
	return all;
}
