/*
 * `import`: checks a file (importer.h), then sends its records to
 * the registry, several requests at a time. Memory: IMPORT_WINDOW + 1 batches,
 * and up to 32 bytes for each number and block of the file.
 */
#include "e164ctl/importer.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "model/scope.h"
#include "rules/holder.h"

#include <getopt.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { DRY_RUN_ARENA_MAX = 2 * 1024 * 1024 }; /* bytes of one batch */

/* Check that the options go with each other and with the format. */
static int
check_options(const struct tool *tool, const struct importer *importer)
{
	const struct import_source *source = &importer->source;

	if (importer->forces && tool->server != NULL)
		return tool_usage(tool,
		    "--force is for the authority, on a registrar");
	if (importer->forces && !importer->is_port && !importer->is_deleting)
		return tool_usage(tool,
		    "--force also takes numbers from their holders: add "
		    "--take-over if that is meant");
	if ((importer->is_deleting || importer->is_atomic) &&
	    source->format == IMPORT_ZONE)
		return tool_usage(tool,
		    "%s: expected a file of numbers (csv, psv), not a zone "
		    "file",
		    importer->is_deleting ? "--delete" : "--atomic");
	if (tool->server != NULL && source->format != IMPORT_CSV)
		return tool_usage(tool,
		    "with --server: expected a CSV file with the carrier's own "
		    "numbers");
	if (tool->server != NULL && importer->is_port)
		return tool_usage(tool,
		    "--take-over is for the authority: a carrier takes numbers "
		    "over with 'e164ctl port'");
	return EXIT_DONE;
}

static int
parse_options(const struct tool *tool, struct importer *out)
{
	static const struct option long_options[] = {
		{ "format", required_argument, NULL, 'f' },
		{ "country", required_argument, NULL, 'c' },
		{ "keep-going", no_argument, NULL, 'k' },
		{ "take-over", no_argument, NULL, 't' },
		{ "delete", no_argument, NULL, 'x' },
		{ "atomic", no_argument, NULL, 'a' },
		{ "force", no_argument, NULL, 'F' },
		{ "dry-run", no_argument, NULL, 'd' },
		{ NULL, 0, NULL, 0 },
	};
	struct import_source *source = &out->source;
	const char *format = NULL;
	int n_rest = 0;
	int opt;

	while ((opt = tool_option(tool, long_options)) != -1) {
		if (opt == '?' ||
		    (opt == 'c' &&
			!tool_country(tool, optarg, &source->country)))
			return EXIT_USAGE;
		format = opt == 'f' ? optarg : format;
		out->keeps_going = out->keeps_going || opt == 'k';
		out->is_port = out->is_port || opt == 't';
		out->forces = out->forces || opt == 'F';
		out->is_dry = out->is_dry || opt == 'd';
		out->is_deleting = out->is_deleting || opt == 'x';
		out->is_atomic = out->is_atomic || opt == 'a';
	}
	if (out->is_atomic && out->keeps_going)
		return tool_usage(tool,
		    "expected --atomic (all or nothing) or --keep-going, not "
		    "both");
	if (out->is_dry)
		out->keeps_going = true; /* show all faults */
	char **rest = tool_rest(tool, &n_rest);
	if (n_rest != 1)
		return tool_usage(tool,
		    n_rest == 0 ? "which file? '-' is the standard input" :
				  "expected one file, found several");
	source->path = rest[0];
	if (format == NULL && strcmp(source->path, "-") == 0)
		return tool_usage(tool,
		    "--format is missing: the format of the standard input "
		    "cannot be seen from a name");
	if (format == NULL)
		source->format = import_format_guess(source->path);
	else if (import_format_parse(&source->format, format) != OK)
		return tool_usage(tool,
		    "--format: expected csv, zone or psv, found '%.100s'",
		    format);
	/* A zone file is forced anyway, and a release may depend on earlier
	 * ones. */
	out->rehearses = !out->keeps_going && !out->is_deleting &&
	    source->format != IMPORT_ZONE;
	return check_options(tool, out);
}

/* Make standard input a file, so that it can be read twice. */
static enum status
keep_standard_input(struct reason *reason)
{
	char buffer[64 * 1024];
	size_t n;

	if (lseek(STDIN_FILENO, 0, SEEK_CUR) == 0)
		return OK; /* it is a file */
	FILE *copy = tmpfile();
	while (copy != NULL && (n = fread(buffer, 1, sizeof buffer, stdin)) > 0)
		(void)fwrite(buffer, 1, n, copy);
	if (copy != NULL && !ferror(stdin) && fflush(copy) == 0 &&
	    !ferror(copy) && dup2(fileno(copy), STDIN_FILENO) >= 0)
		return OK; /* the copy is open until the end of the process */
	reason_set(reason,
	    "standard input cannot be copied to a temporary file: write it to "
	    "a file and import that");
	return ERR_IO;
}

/* ------------------------------------------------------------ carriers */

/* Learn the OCN of a registered carrier from <ocn>._ocn, TXT "name=...". */
static enum status
on_carrier(void *arg, struct blob owner, const struct node *node)
{
	const struct name_class class = name_classify(owner);
	struct blob name = { .len = 0 };

	if (class.kind != NAME_OCN)
		return OK;
	(void)attribute_in(node->rrsets, ATTRIBUTE_NAME, &name);
	return carriers_add(arg, class.ocn, name);
}

/* Begin a table of carriers with those of the registry. */
static enum status
load_carriers(struct importer *importer)
{
	carriers_destroy(importer->carriers);
	importer->carriers = carriers_create();

	const struct client_sink sink = { .arg = importer->carriers,
		.node = on_carrier };
	struct json_message *call = message_create();

	message_set_text(call, "verb", "walk");
	message_set_text(call, "top", "_ocn");
	enum status status = tool_stream(importer->tool, call, &sink,
	    &importer->reason);
	message_destroy(call);
	return status;
}

/* ---------------------------------------------------------------- the loop */

/* Find an unused batch other than `filled`; wait for answers until there is
 * one.
 * @return NULL if the import has failed. */
static struct row_batch *
free_batch(struct importer *importer, const struct row_batch *filled)
{
	while (importer->n_sent >= IMPORT_WINDOW && importer->failure == OK)
		importer_receive(importer);
	for (size_t i = 0; i <= IMPORT_WINDOW; i++) {
		if (!importer->batches[i]->is_in_flight &&
		    importer->batches[i] != filled)
			return importer->batches[i];
	}
	return NULL; /* the import has failed */
}

/* Keep the zone's SOA for the end of the import. @return false: another
 * record. */
static bool
keep_soa(struct importer *importer, const struct row *row)
{
	const struct request_rr *rr = &row->rrs[0];

	if (row->n != 1 || rr->type != TYPE_SOA || rr->owner.len > 0)
		return false;
	importer->has_soa = true;
	importer->soa = *rr;
	importer->soa.owner.data = NULL;
	importer->soa.rdata.data = arena_copy(&importer->soa_arena,
	    rr->rdata.data, rr->rdata.len);
	importer->soa_path = row->path;
	importer->soa_line = row->line;
	return true;
}

/* Remove earlier rows of a faulty line's name; add_row skips the later
 * ones. */
static void
remove_name(struct importer *importer, struct row_batch *batch,
    const struct row_error *error)
{
	importer->faulty_name = error->owner;
	if (error->owner.len > 0 && batch->n_rows > 0 &&
	    blob_equal(row_batch_last_name(batch), owner_blob(&error->owner)))
		importer->n_skipped += row_batch_remove_last(batch);
}

/* The file replaces the route that naptr_sip= made before. */
static void
remove_old_route(struct importer *importer, struct row_batch *batch,
    struct row *row)
{
	for (size_t i = 0; i < row->n; i++) {
		struct request_rr *rr = &row->rrs[i];
		if (rr->type != TYPE_NAPTR || rr->rclass != CLASS_IN ||
		    row->n == ROW_RRS_MAX ||
		    !file_names_has(&importer->rerouted, rr->owner))
			continue;
		row_add_removal(row, &batch->arena, rr->owner, NULL,
		    row->columns[i]);
		row->rrs[row->n - 1].rclass = CLASS_NONE;
		return;
	}
}

/* Release the number or block of a row. */
static void
add_release(struct row_batch *batch, const struct row *row)
{
	const struct name_class class = name_classify(row->rrs[row->n - 1]
							  .owner);
	const struct subject subject = { class.tn,
		class.kind == NAME_BLOCK || class.kind == NAME_WHOIS_BLOCK };
	const struct owner owner = subject_owner(subject, "", "");
	struct row release = { .path = row->path, .line = row->line };

	enum status status = row_add_attribute(&release, &batch->arena,
	    owner_blob(&owner), ROW_TTL, "status", blob_of_text("released"),
	    row->columns[0]);
	ensure(status == OK);
	row_batch_add(batch, &release);
}

static void
add_row(struct importer *importer, struct row_batch *batch, struct row *row)
{
	const struct blob name = row->rrs[row->n - 1].owner;

	if (file_names_has(&importer->unsent, name) ||
	    (importer->is_dry_run &&
		!file_names_has(&importer->undecided, name)))
		return;
	if (derived_has(&importer->derived, &row->rrs[0])) {
		importer->n_derived++;
		return;
	}
	if (file_names_has(&importer->refused, name) ||
	    (importer->faulty_name.len > 0 &&
		blob_equal(name, owner_blob(&importer->faulty_name)))) {
		/* in other files a name has one row, which is the wrong one */
		importer->n_skipped += importer->source.format == IMPORT_ZONE;
		return;
	}
	importer->faulty_name.len = 0;
	if (importer->source.format == IMPORT_CSV)
		remove_old_route(importer, batch, row);
	if (importer->is_deleting)
		add_release(batch, row);
	else if (!keep_soa(importer, row))
		row_batch_add(batch, row);
}

/* Fill a batch with rows. @return false at the end of the file. */
static bool
fill_batch(struct importer *importer, struct row_batch *batch)
{
	struct row row;

	while (row_batch_has_space(batch)) {
		struct row_error error = { .path = NULL };
		enum status status = import_file_next(importer->file, &row,
		    &batch->arena, &error);
		if (status == OK) {
			add_row(importer, batch, &row);
			/* the rows that a rehearsal skips take memory, too */
			if (importer->is_dry_run && !importer->is_atomic &&
			    batch->arena.total > DRY_RUN_ARENA_MAX)
				break;
		} else if (status == ERR_MALFORMED) {
			/* the first pass has reported it */
			remove_name(importer, batch, &error);
		} else {
			if (status != ERR_NOT_FOUND)
				importer_error(importer, &error);
			importer->is_stopped = status != ERR_NOT_FOUND;
			return false;
		}
	}
	return true;
}

/* Ask the registry for what a full batch still needs, and send it. */
static void
finish_batch(struct importer *importer, struct row_batch *batch)
{
	row_batch_close(batch);
	if (!row_batch_next(batch)) {
		row_batch_reset(batch);
		return;
	}
	enum status status = importer->is_dry && !importer->is_dry_run ?
	    importer_compare(importer, batch) :
	    OK;
	if (status == OK && batch->has_removals)
		status = importer_complete_removals(importer, batch);
	if (status != OK) {
		importer_fail(importer, status);
		return;
	}
	importer_send(importer, batch);
}

static void
run_loop(struct importer *importer)
{
	struct row_batch *batch = free_batch(importer, NULL);

	while (batch != NULL) {
		struct row_batch *next = NULL;
		bool has_more = fill_batch(importer, batch);
		if (has_more && importer->is_atomic) {
			importer_divide(importer, batch);
			break;
		}
		struct import_file_progress at =
		    import_file_progress(importer->file);
		if (has_more)
			next = free_batch(importer, batch);
		if (importer->failure != OK || importer->is_stopped)
			break;
		if (has_more)
			row_batch_move_last(batch, next);
		batch->end_bytes = at.bytes;
		finish_batch(importer, batch);
		progress_show(&importer->progress, importer->n_durable,
		    batch->end_bytes, at.size);
		batch = next;
	}
	while (importer->n_sent > 0)
		importer_receive(importer);
	if (importer->has_soa && importer->failure == OK &&
	    !importer->is_stopped && !importer->is_dry)
		importer_set_soa(importer);
}

/* ------------------------------------------------------------------ report */

static void
print_notes(const struct importer *importer)
{
	struct import_file_progress at = import_file_progress(importer->file);

	if (at.signatures > 0)
		fprintf(stderr,
		    "note: skipped %" PRIu64 " DNSSEC records: a signer makes "
		    "new ones\n",
		    at.signatures);
	if (at.derived + importer->n_derived > 0)
		fprintf(stderr,
		    "note: skipped %" PRIu64 " derived records: the registry "
		    "makes them itself\n",
		    at.derived + importer->n_derived);
	if (at.latin1 > 0)
		fprintf(stderr,
		    "note: lines that are not UTF-8 were read as Windows-1252 "
		    "(Latin-1): %" PRIu64 "\n",
		    at.latin1);
	if (at.unknown_columns[0] != '\0')
		fprintf(stderr, "note: ignored the columns %s\n",
		    at.unknown_columns);
	if (importer->n_warnings > importer->warning_limit.n_printed)
		fprintf(stderr,
		    "note: %" PRIu64 " warnings in all; a few of each kind "
		    "are printed\n",
		    importer->n_warnings);
	if (importer->n_errors > IMPORT_ERRORS_MAX)
		fprintf(stderr, "note: %" PRIu64 " faults in all\n",
		    importer->n_errors);
	if (importer->n_skipped > 0)
		fprintf(stderr,
		    "note: skipped %" PRIu64 " good rows, because another row "
		    "for the same name is wrong\n",
		    importer->n_skipped);
}

/* Print the result of a dry run. */
static void
print_effects(const struct importer *importer)
{
	static const char *const texts[] = {
		[EFFECT_ADD] = "add",
		[EFFECT_CHANGE] = "change",
		[EFFECT_ALLOCATE] = "take from another holder",
		[EFFECT_RELEASE] = "release",
		[EFFECT_NONE] = "leave as it is",
	};

	puts("nothing was changed; the import would");
	for (size_t i = 0; i < EFFECTS; i++) {
		const struct import_effects *effects = &importer->effects[i];
		printf("  %-24s %9" PRIu64, texts[i], effects->n);
		for (size_t k = 0; k < IMPORT_EXAMPLES && k < effects->n; k++)
			printf("%s%s", k > 0 ? ", " : "  ",
			    effects->examples[k]);
		puts(effects->n > IMPORT_EXAMPLES ? ", ..." : "");
	}
	printf("  %-24s %9" PRIu64 "\n", "refuse", importer->n_errors);
}

static void
print_summary(const struct importer *importer)
{
	uint64_t ms = progress_elapsed_ms(&importer->progress);

	fprintf(stderr, "%" PRIu64 " %s with %" PRIu64 " %s durable",
	    importer->n_durable, importer->n_durable == 1 ? "row" : "rows",
	    importer->n_records,
	    importer->n_records == 1 ? "record" : "records");
	if (importer->slot > 0)
		fprintf(stderr, " (slot %" PRIu64 ")", importer->slot);
	if (importer->n_present > 0)
		fprintf(stderr, ", %" PRIu64 " of them already present",
		    importer->n_present);
	fprintf(stderr,
	    ", %" PRIu64 " refused or faulty, %" PRIu64 " %s; %" PRIu64
	    ".%01" PRIu64 " s, %" PRIu64 " rows/s\n",
	    importer->n_errors, importer->n_warnings,
	    importer->n_warnings == 1 ? "warning" : "warnings", ms / 1000,
	    ms % 1000 / 100, importer->n_durable * 1000 / ms);
}

static int
report(struct importer *importer)
{
	progress_clear(&importer->progress);
	print_notes(importer);
	if (importer->failure == OK && importer->is_dry)
		print_effects(importer);
	else
		print_summary(importer);
	if (importer->remote != NULL && importer->n_durable > 0)
		import_remote_slots(importer->remote, &importer->first_slot,
		    &importer->slot);
	if (!importer->is_dry && importer->first_slot > 0)
		tool_print_undo(importer->tool, importer->first_slot,
		    importer->slot);
	if (importer->failure != OK) {
		int code = tool_fail(importer->failure, &importer->reason);
		if (importer->is_atomic)
			return code;
		fputs("e164ctl: the import is not complete; run the same "
		      "command again to continue\n",
		    stderr);
		return code;
	}
	if (importer->is_stopped)
		fprintf(stderr,
		    "e164ctl: %s; correct the file and run the same command "
		    "again%s\n",
		    importer->n_durable == 0 ? "nothing was imported" :
					       "the import stopped there",
		    importer->keeps_going ? "" :
					    ", or skip such rows with "
					    "--keep-going");
	return importer->n_errors > 0 ? EXIT_REFUSED : EXIT_DONE;
}

enum status
importer_open_file(struct importer *importer)
{
	struct row_error error = { .path = NULL };
	enum status status = OK;

	import_file_close(importer->file);
	importer->file = NULL;
	if (importer->source.format == IMPORT_PSV)
		status = load_carriers(importer);
	if (status != OK)
		return status;
	importer->source.apex = &importer->apex;
	importer->source.carriers = importer->carriers;
	status = import_file_open(&importer->file, &importer->source, &error);
	if (status != OK && error.line > 0)
		reason_set(&importer->reason, "%.200s:%" PRIu64 ":%u: %.200s",
		    error.path, error.line, (unsigned)error.column,
		    error.reason.text);
	else if (status != OK)
		importer->reason = error.reason;
	return status;
}

/* Send the file from its beginning. */
static void
send_file(struct importer *importer)
{
	if (importer->failure != OK || importer->is_stopped)
		return;
	enum status status = importer_open_file(importer);
	if (status == OK)
		run_loop(importer);
	else
		importer_fail(importer, status);
}

/*
 * Let the registry validate the undecided rows before anything changes. An
 * import that is a single request needs no rehearsal.
 */
static void
rehearse(struct importer *importer)
{
	if (importer->undecided.n == 0 ||
	    (importer->n_batches < 2 && importer->ocns.n_rrs == 0))
		return;
	importer->is_dry = importer->is_dry_run = true;
	send_file(importer);
	importer->is_dry = importer->is_dry_run = false;
	importer->slot = 0;
}

static enum status
importer_open(struct importer *importer)
{
	uint32_t serial = 0;
	enum status status = OK;

	for (size_t i = 0; i <= IMPORT_WINDOW; i++)
		importer->batches[i] = row_batch_create(i == 0 &&
			    importer->is_atomic ?
			&row_batch_whole :
			importer->tool->server != NULL ? &row_batch_message :
							 &row_batch_usual);
	if (strcmp(importer->source.path, "-") == 0)
		status = keep_standard_input(&importer->reason);
	if (status == OK && importer->tool->server != NULL) {
		status = import_remote_open(&importer->remote, importer->tool,
		    &importer->apex, &importer->reason);
		return status == OK ? importer_open_file(importer) : status;
	}
	if (status == OK)
		status = tool_zone(importer->tool, &importer->apex, &serial,
		    &importer->reason);
	if (status == OK)
		status = tool_connect(importer->tool, &importer->client,
		    &importer->reason);
	return status == OK ? importer_open_file(importer) : status;
}

static void
importer_close(struct importer *importer)
{
	import_file_close(importer->file);
	client_close(importer->client);
	carriers_destroy(importer->carriers);
	derived_clear(&importer->derived);
	file_names_clear(&importer->unsent);
	file_names_clear(&importer->refused);
	file_names_clear(&importer->rerouted);
	file_names_clear(&importer->blocks);
	file_names_clear(&importer->undecided);
	import_remote_close(importer->remote);
	for (size_t i = 0; i <= IMPORT_WINDOW; i++)
		row_batch_destroy(importer->batches[i]);
	arena_fini(&importer->request_arena);
	arena_fini(&importer->soa_arena);
	arena_fini(&importer->ocns.arena);
}

int
run_import(const struct tool *tool)
{
	static struct importer importer; /* too large for the stack */

	importer.tool = tool;
	int code = parse_options(tool, &importer);
	if (code != EXIT_DONE)
		return code;
	arena_init(&importer.request_arena);
	arena_init(&importer.soa_arena);
	arena_init(&importer.ocns.arena);
	progress_start(&importer.progress, "rows");
	enum status status = importer_open(&importer);
	if (status == OK) {
		importer_check(&importer);
		importer.is_stopped = importer.is_stopped ||
		    (importer.n_errors > 0 && !importer.keeps_going);
		if (importer.failure == OK && !importer.is_stopped &&
		    importer.n_errors == 0 && importer.n_rows > 0 &&
		    importer.effects[EFFECT_NONE].n == importer.n_rows) {
			importer.n_durable = importer.n_rows;
			importer.n_present = importer.n_rows;
		} else if (importer.failure == OK && !importer.is_stopped) {
			importer_find_carriers(&importer);
			rehearse(&importer);
			importer_make_carriers(&importer);
			send_file(&importer);
		}
		code = report(&importer);
		if (code == EXIT_REFUSED && importer.n_durable == 0 &&
		    importer.source.format == IMPORT_ZONE)
			fprintf(stderr,
			    "e164ctl: %s was read as a zone file, see "
			    "--format\n",
			    importer.source.path);
	} else {
		code = tool_fail(status, &importer.reason);
	}
	importer_close(&importer);
	return code;
}
