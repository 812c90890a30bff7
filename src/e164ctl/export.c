/*
 * `export`: writes the public zone as it is at one moment, as zone file or CSV.
 * With --server it writes what a carrier's key may transfer: the numbers and
 * blocks of its OCN.
 */
#include "e164ctl/holdings_fetch.h"
#include "e164ctl/progress.h"
#include "e164ctl/remote.h"
#include "e164ctl/tool.h"
#include "e164ctl/where.h"

#include "base/xalloc.h"
#include "api/csv/csv.h"
#include "e164ctl/zonefile/zone_write.h"

#include <getopt.h>
#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { OUTPUT_BYTES = 1024 * 1024 };

struct exporter {
	bool is_csv;
	bool has_begun;
	/* the data goes to the terminal, so there is no progress bar */
	bool is_quiet;
	struct zone_writer zone;
	struct csv_writer csv;
	struct progress progress;
	uint64_t n_held; /* names of a carrier, so far */
	struct selection selection;
	struct where where;
	char ocn_condition[sizeof "ocn=" + OCN_LEN];
	/* With conditions, a number waits here for its whois data. */
	struct owner waiting; /* len 0: none */
	struct node waiting_node;
	struct arena arena; /* holds its records */
};

static enum status
begin(struct exporter *exporter, const struct dname *apex, uint32_t serial)
{
	enum status status = exporter->is_csv ?
	    csv_write_start(&exporter->csv, stdout) :
	    zone_write_start(&exporter->zone, stdout, apex, serial);

	exporter->has_begun = status == OK;
	return status;
}

static enum status
on_begin(void *arg, const struct json_message *reply)
{
	uint64_t serial = 0;
	struct dname apex;

	if (!message_number(reply, "serial", &serial) ||
	    !tool_read_apex(&apex, reply))
		return ERR_MALFORMED;
	return begin(arg, &apex, (uint32_t)serial);
}

static void
write_node(struct exporter *exporter, struct blob owner,
    const struct node *node)
{
	if (exporter->is_csv)
		csv_write_node(&exporter->csv, owner, node);
	else
		zone_write_node(&exporter->zone, owner, node);
}

/* Write the waiting number if it matches. @param whois its whois data.
 * @return whether it matches. */
static bool
end_waiting(struct exporter *exporter, struct blob whois)
{
	const bool is_match = where_matches(&exporter->where,
	    exporter->waiting_node.rrsets, whois);

	if (is_match && exporter->waiting.len > 0)
		write_node(exporter, owner_blob(&exporter->waiting),
		    &exporter->waiting_node);
	exporter->waiting.len = 0;
	exporter->waiting_node = (struct node){ 0 };
	arena_reset(&exporter->arena);
	return is_match;
}

/* Write only numbers and blocks that match. The whois data of a number come
 * right after its public records. */
static void
filter_node(struct exporter *exporter, struct blob owner,
    const struct node *node)
{
	const struct name_class class = name_classify(owner);
	const struct owner subject = numbers_owner(class.tn,
	    class.kind == NAME_WHOIS_BLOCK);

	if (class.scope != SCOPE_WHOIS ||
	    !blob_equal(owner_blob(&subject), owner_blob(&exporter->waiting)))
		(void)end_waiting(exporter, (struct blob){ .data = NULL });
	if (class.scope == SCOPE_WHOIS) {
		if (end_waiting(exporter, node->rrsets) && exporter->is_csv)
			write_node(exporter, owner, node);
	} else if ((class.kind == NAME_NUMBER || class.kind == NAME_BLOCK) &&
	    node->rrsets.len > 0) {
		owner_set(&exporter->waiting, owner);
		exporter->waiting_node = (struct node){
			arena_copy_blob(&exporter->arena, node->rrsets),
			arena_copy_blob(&exporter->arena, node->inherited)
		};
	}
}

static enum status
on_node(void *arg, struct blob owner, const struct node *node)
{
	struct exporter *exporter = arg;

	if (!exporter->has_begun)
		return ERR_MALFORMED;
	if (exporter->where.n > 0)
		filter_node(exporter, owner, node);
	else
		write_node(exporter, owner, node);
	return ferror(stdout) != 0 ? ERR_IO : OK;
}

static void
on_progress(void *arg, uint64_t done, uint64_t all)
{
	struct exporter *exporter = arg;

	if (!exporter->is_quiet)
		progress_show(&exporter->progress, done, done, all);
}

static enum status
end_export(struct exporter *exporter)
{
	if (!exporter->has_begun)
		return OK;
	(void)end_waiting(exporter, (struct blob){ .data = NULL });
	if (!exporter->is_csv)
		return zone_write_end(&exporter->zone);
	enum status status = csv_write_end(&exporter->csv);
	if (exporter->csv.n_without_column > 0)
		fprintf(stderr,
		    "e164ctl: warning: %" PRIu64 " records of numbers have no "
		    "place in a CSV and were skipped; --format zone has all\n",
		    exporter->csv.n_without_column);
	if (exporter->csv.n_other_names > 0)
		fprintf(stderr,
		    "note: skipped %" PRIu64 " records of names that are not "
		    "numbers; --format zone has them\n",
		    exporter->csv.n_other_names);
	return status;
}

/* Finish the output and report errors. @return the exit code. */
static int
finish(struct exporter *exporter, enum status status, struct reason *reason)
{
	progress_clear(&exporter->progress);
	enum status end = end_export(exporter);
	if (status == OK && end != OK) {
		reason_set(reason, "the output could not be written");
		status = end;
	}
	if (status == OK)
		return EXIT_DONE;
	if (exporter->has_begun)
		fputs("e164ctl: the export is not complete\n", stderr);
	return tool_fail(status, reason);
}

static int
run_stream(const struct tool *tool, struct exporter *exporter)
{
	const struct client_sink sink = { .arg = exporter,
		.begin = on_begin,
		.node = on_node,
		.progress = on_progress };
	struct reason reason = { "" };
	struct json_message *call = message_create();
	char prefix[TN_TEXT_MAX];

	message_set_text(call, "verb", "export");
	message_set_flag(call, "whois",
	    exporter->is_csv || exporter->where.n > 0);
	if (tn_count(exporter->selection.prefix) > 0)
		message_set_text(call, "prefix",
		    tn_format(prefix, exporter->selection.prefix));
	enum status status = tool_stream(tool, call, &sink, &reason);
	message_destroy(call);
	return finish(exporter, status, &reason);
}

static enum status
on_held(void *arg, struct blob owner, const struct node *node)
{
	struct exporter *exporter = arg;

	on_progress(exporter, ++exporter->n_held, 0);
	return on_node(exporter, owner, node);
}

/* With --server: what the key's OCN holds. */
static int
run_remote_export(const struct tool *tool, struct exporter *exporter)
{
	struct remote *remote = xcalloc(1, sizeof *remote);
	struct reason reason = { "" };

	enum status status = remote_open(remote, tool, &reason);
	if (status == OK)
		status = begin(exporter, &remote->zone, 0);
	if (status == OK)
		status = holdings_fetch(remote, exporter->selection, on_held,
		    exporter, &reason);
	remote_close(remote);
	free(remote);
	return finish(exporter, status, &reason);
}

/* @return EXIT_DONE, or EXIT_USAGE after printing an error. */
static int
read_arguments(const struct tool *tool, struct exporter *exporter)
{
	static const struct option long_options[] = {
		{ "format", required_argument, NULL, 'f' },
		{ "ocn", required_argument, NULL, 'o' },
		{ "where", required_argument, NULL, 'w' },
		{ NULL, 0, NULL, 0 },
	};
	struct selection *selection = &exporter->selection;
	struct reason reason;
	int opt;
	int n;

	while ((opt = tool_option(tool, long_options)) != -1) {
		const char *condition = optarg;
		if (opt == '?')
			return EXIT_USAGE;
		if (opt == 'f') {
			exporter->is_csv = strcmp(optarg, "csv") == 0;
			if (exporter->is_csv || strcmp(optarg, "zone") == 0)
				continue;
			return tool_usage(tool,
			    "--format: expected csv or zone, found '%.100s'",
			    optarg);
		}
		if (opt == 'o') {
			if (!tool_ocn(tool, optarg, selection->holder))
				return EXIT_USAGE;
			snprintf(exporter->ocn_condition,
			    sizeof exporter->ocn_condition, "ocn=%s",
			    selection->holder);
			condition = exporter->ocn_condition;
		}
		if (!where_add(&exporter->where, condition, &reason))
			return tool_usage(tool, "--where: %s", reason.text);
	}
	if (exporter->where.needs_whois && tool->server != NULL)
		return tool_usage(tool,
		    "--where: with --server the list has no whois data");
	char **rest = tool_rest(tool, &n);
	if (n > 1)
		return tool_usage(tool, "expected at most one prefix");
	return n == 0 || tool_prefix(tool, rest[0], &selection->prefix) ?
	    EXIT_DONE :
	    EXIT_USAGE;
}

int
run_export(const struct tool *tool)
{
	struct exporter exporter = { .is_csv = false };

	int code = read_arguments(tool, &exporter);
	if (code != EXIT_DONE)
		return code;
	(void)setvbuf(stdout, NULL, _IOFBF, OUTPUT_BYTES);
	exporter.is_quiet = isatty(STDOUT_FILENO) == 1;
	progress_start(&exporter.progress, "names");
	arena_init(&exporter.arena);
	code = tool->server != NULL ? run_remote_export(tool, &exporter) :
				      run_stream(tool, &exporter);
	arena_fini(&exporter.arena);
	return code;
}
