/*
 * The first pass of an import: reads the whole file and compares it with the
 * registry. Nothing changes.
 */
#include "e164ctl/importer.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "model/route_template.h"
#include "model/scope.h"
#include "rules/holder.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* Successive records of a batch that have the same name. */
struct lookup {
	uint32_t row;
	uint32_t from; /* records */
	uint32_t to;
};

struct comparison {
	struct importer *importer;
	struct row_batch *batch;
	struct lookup *lookups;
	size_t n;
	size_t next;            /* the registry answers in the same order */
	struct row_state *rows; /* of the batch */
};

/* The registry's values for a row. */
struct row_state {
	bool exists;        /* one of its names */
	uint16_t n_present; /* records that need no change */
	bool is_ported;     /* another holder has the number */
	bool is_refused;
	bool is_vacant; /* and the row may take the number from its holder */
};

/* A number changes its holder only if the file names the present one. */
static void
check_holder(struct comparison *comparison, uint32_t row, uint32_t rr,
    struct blob ocn, struct blob holder)
{
	struct importer *importer = comparison->importer;
	const struct row_batch *batch = comparison->batch;
	struct row_error error = { .path = batch->paths[row],
		.line = batch->lines[row],
		.column = batch->columns[rr] };
	char title[SUBJECT_TEXT];

	if (blob_equal(ocn, holder))
		return;
	comparison->rows[row].is_ported = true;
	if (importer->is_checked)
		return;
	if (importer->is_port || blob_is(holder, batch->from[row]))
		return;
	const struct name_class class = name_classify(batch->rrs[rr].owner);
	reason_set(&error.reason,
	    "%s is held by %.*s, not %.*s: to change that, write %.*s into a "
	    "column 'from', or use --take-over",
	    subject_format(title,
		(struct subject){ class.tn, class.kind == NAME_BLOCK }),
	    (int)holder.len, (const char *)holder.data, (int)ocn.len,
	    (const char *)ocn.data, (int)holder.len, (const char *)holder.data);
	importer_error(importer, &error);
	file_names_add_line(&importer->refused, batch->rrs[rr].owner,
	    batch->lines[row]);
	comparison->rows[row].is_refused = true;
}

/* Find the record that a removal without a value means: the attribute, or the
 * NAPTR record that naptr_sip= makes. @return false if there is none. */
static bool
find_removed(const struct request_rr *rr, struct rrset texts, struct blob *out)
{
	struct attribute removed;
	struct attribute attribute;

	while (rr->type == TYPE_NAPTR && rrset_next_rdata(&texts.rdatas, out)) {
		if (route_is_plain(*out))
			return true;
	}
	while (rr->type == TYPE_TXT && attribute_read(&removed, rr->rdata) &&
	    rrset_next_rdata(&texts.rdatas, out)) {
		if (attribute_read(&attribute, *out) &&
		    attribute_same_name(&attribute, &removed))
			return true;
	}
	return false;
}

/* Compare a record of the file with those that its name has. @return whether
 * there is nothing to do. */
static bool
is_present(struct comparison *comparison, struct request_rr *rr,
    const struct node *node)
{
	struct arena *arena = &comparison->batch->arena;
	struct rrset rrset;
	struct blob rdata;

	if (!rrset_find(node->rrsets, rr->type, &rrset))
		return rr->rclass != CLASS_IN;
	if (rr->rclass == CLASS_ANY)
		return false;
	if (rr->rclass == CLASS_NONE) {
		if (!find_removed(rr, rrset, &rdata))
			return true;
		rr->rdata.data = arena_copy(arena, rdata.data, rdata.len);
		rr->rdata.len = rdata.len;
		return false;
	}
	bool is_rerouted = false;
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		if (blob_equal(rdata, rr->rdata))
			return true;
		is_rerouted = is_rerouted ||
		    (rr->type == TYPE_NAPTR && route_is_plain(rdata) &&
			route_is_plain(rr->rdata));
	}
	if (is_rerouted && !comparison->importer->is_checked)
		file_names_add_line(&comparison->importer->rerouted, rr->owner,
		    0);
	return false;
}

/* Compare a number or block that has no records with the block around it. */
static void
compare_with_block(struct comparison *comparison, uint32_t row,
    const struct vacancy *vacancy)
{
	struct row_state *state = &comparison->rows[row];
	struct blob ocn;

	if (row_batch_ocn(comparison->batch, row, &ocn) == NULL)
		return;
	const bool is_foreign = vacancy->holder.len > 0 &&
	    !blob_equal(vacancy->holder, ocn);
	const bool may_port = comparison->importer->is_port ||
	    blob_is(vacancy->holder, comparison->batch->from[row]);
	state->is_ported = is_foreign && may_port;
	state->is_vacant = vacancy->is_vacant && (!is_foreign || may_port);
}

/* Compare the records of a name with those of the file. */
static void
compare_node(struct comparison *comparison, const struct lookup *lookup,
    const struct node *node)
{
	struct row_batch *batch = comparison->batch;
	struct blob ocn;
	struct blob holder;

	/* an aging name was released already */
	if (node->rrsets.len == 0 ||
	    (comparison->importer->is_deleting &&
		attribute_in(node->rrsets, ATTRIBUTE_AGING_UNTIL, &holder)))
		return;
	comparison->rows[lookup->row].exists = true;
	bool has_holder = attribute_in(node->rrsets, ATTRIBUTE_OCN, &holder);
	for (uint32_t i = lookup->from; i < lookup->to; i++) {
		struct request_rr *rr = &batch->rrs[i];
		if (has_holder && rr->type == TYPE_TXT &&
		    attribute_is(rr->rdata, ATTRIBUTE_OCN, &ocn))
			check_holder(comparison, lookup->row, i, ocn, holder);
		comparison->rows[lookup->row]
		    .n_present += is_present(comparison, rr, node);
	}
}

static struct blob
lookup_owner(const struct comparison *comparison, size_t i)
{
	return comparison->batch->rrs[comparison->lookups[i].from].owner;
}

static enum status
on_findings(void *arg, struct blob payload)
{
	struct comparison *comparison = arg;
	struct reader r = reader_make(payload.data, payload.len);
	struct finding finding;

	while (!reader_done(&r)) {
		if (finding_read(&r, &finding) != OK ||
		    comparison->next == comparison->n ||
		    !blob_equal(finding.owner,
			lookup_owner(comparison, comparison->next))) {
			reason_set(&comparison->importer->reason,
			    "e164d answered what was not asked");
			return ERR_MALFORMED;
		}
		const struct lookup
		    *lookup = &comparison->lookups[comparison->next++];
		if (finding.node.rrsets.len > 0)
			compare_node(comparison, lookup, &finding.node);
		else if (owner_scope(finding.owner) == SCOPE_PUBLIC)
			compare_with_block(comparison, lookup->row,
			    &finding.vacancy);
	}
	return OK;
}

/* Ask the registrar for the names. */
static enum status
look_up(struct comparison *comparison)
{
	struct importer *importer = comparison->importer;
	struct row_batch *batch = comparison->batch;
	const struct client_sink sink = { .arg = comparison,
		.data = on_findings };
	struct writer w = writer_make(arena_alloc(&batch->arena, batch->bytes),
	    batch->bytes);

	for (size_t i = 0; i < comparison->n; i++) {
		const struct blob owner = lookup_owner(comparison, i);
		write_u8(&w, (uint8_t)owner.len);
		write_bytes(&w, owner.data, owner.len);
	}
	ensure(!w.bad);
	/* the second pass has requests under way on importer->client */
	struct client *other = NULL;
	enum status status = importer->is_checked ?
	    tool_connect(importer->tool, &other, &importer->reason) :
	    OK;
	if (status == OK)
		status = client_look_up(other != NULL ? other :
							importer->client,
		    (struct blob){ w.start, writer_len(&w) }, &sink,
		    &importer->reason);
	client_close(other);
	return status;
}

/* The same for a carrier's import: look among the numbers that were fetched at
 * its start. */
static enum status
look_up_held(struct comparison *comparison)
{
	struct importer *importer = comparison->importer;
	struct row_batch *batch = comparison->batch;
	enum status status = OK;
	struct node node;

	for (size_t i = 0; i < comparison->n && status == OK; i++) {
		const struct blob owner = lookup_owner(comparison, i);
		if (owner_scope(owner) == SCOPE_WHOIS &&
		    (!importer->is_checked ||
			(!batch->has_removals && !importer->is_dry)))
			continue;
		status = import_remote_get(importer->remote, owner,
		    &batch->arena, &node, &importer->reason);
		if (status == OK)
			compare_node(comparison, &comparison->lookups[i],
			    &node);
	}
	return status;
}

/* Compare all names of a batch with the registry. */
static enum status
compare_names(struct comparison *out, struct importer *importer,
    struct row_batch *batch)
{
	struct arena *arena = &batch->arena;

	*out = (struct comparison){ .importer = importer,
		.batch = batch,
		.lookups = arena_alloc(arena,
		    batch->n_rrs * sizeof *out->lookups),
		.rows = arena_alloc(arena, batch->n_rows * sizeof *out->rows) };
	for (uint32_t row = 0; row < batch->n_rows; row++) {
		for (uint32_t i = batch->first[row]; i < batch->first[row + 1];
		     i++) {
			if (i == batch->first[row] ||
			    !blob_equal(batch->rrs[i].owner,
				batch->rrs[i - 1].owner))
				out->lookups[out->n++] = (struct lookup){ row,
					i, i };
			out->lookups[out->n - 1].to++;
		}
	}
	if (out->n == 0)
		return OK;
	return importer->remote != NULL ? look_up_held(out) : look_up(out);
}

enum status
importer_complete_removals(struct importer *importer, struct row_batch *batch)
{
	struct comparison comparison;

	return compare_names(&comparison, importer, batch);
}

/* Whether the registry is sure to accept a row (rules/import_check.h). */
static bool
is_decided(const struct comparison *comparison, uint32_t row)
{
	const struct row_batch *batch = comparison->batch;

	if (!comparison->rows[row].is_vacant || comparison->rows[row].exists)
		return false;
	for (uint32_t i = batch->first[row]; i < batch->first[row + 1]; i++) {
		if (!vacancy_accepts(&batch->rrs[i]))
			return false;
	}
	return true;
}

/* @param n records of the row. */
static enum import_effect
effect_of(const struct importer *importer, const struct row_state *row,
    uint32_t n)
{
	if (importer->is_deleting)
		return row->exists ? EFFECT_RELEASE : EFFECT_NONE;
	if (row->is_ported)
		return EFFECT_ALLOCATE;
	if (!row->exists)
		return EFFECT_ADD;
	return row->n_present == n ? EFFECT_NONE : EFFECT_CHANGE;
}

enum status
importer_compare(struct importer *importer, struct row_batch *batch)
{
	struct comparison comparison;

	enum status status = compare_names(&comparison, importer, batch);
	for (uint32_t row = 0; row < batch->n_rows && status == OK; row++) {
		uint32_t n = batch->first[row + 1] - batch->first[row];
		if (comparison.rows[row].is_refused)
			continue;
		if (importer->is_deleting && !importer->is_checked &&
		    !comparison.rows[row].exists)
			file_names_add_line(&importer->unsent,
			    batch->rrs[batch->first[row]].owner,
			    batch->lines[row]);
		if (importer->rehearses && !is_decided(&comparison, row))
			file_names_add_line(&importer->undecided,
			    batch->rrs[batch->first[row + 1] - 1].owner,
			    batch->lines[row]);
		batch->effects[row] = (uint8_t)effect_of(importer,
		    &comparison.rows[row], n);
		/* a dry run counts the rows that the registry accepts */
		if (!importer->is_dry)
			importer_count(importer, batch, row);
	}
	return status;
}

/* Two rows for one number are an error: nobody knows which one is right. */
static void
report_duplicates(struct importer *importer, struct file_names *names)
{
	char title[SUBJECT_TEXT];

	for (size_t i = 1; i < names->n; i++) {
		const struct file_name *before = &names->names[i - 1];
		struct row_error error = { .path = importer->source.path,
			.line = names->names[i].value,
			.column = 1 };
		if (before->key != names->names[i].key)
			continue;
		struct subject subject = file_name_subject(before->key);
		struct owner owner = subject_owner(subject, "", "");
		reason_set(&error.reason,
		    "%s already has a row in line %" PRIu64 ": remove one of "
		    "them",
		    subject_format(title, subject), before->value);
		importer_error(importer, &error);
		file_names_add_line(&importer->refused, owner_blob(&owner),
		    error.line);
	}
}

/* Two different `ocn=` among successive records of a name. */
static void
check_zone_holder(struct importer *importer, const struct row *row,
    struct owner *name, char *holder)
{
	const struct request_rr *rr = &row->rrs[0];
	struct blob ocn;

	if (rr->type != TYPE_TXT ||
	    !attribute_is(rr->rdata, ATTRIBUTE_OCN, &ocn) || !ocn_is_valid(ocn))
		return;
	if (blob_equal(rr->owner, owner_blob(name)) && !blob_is(ocn, holder)) {
		struct row_error error = { .path = row->path,
			.line = row->line,
			.column = row->columns[0] };
		reason_set(&error.reason,
		    "this name has the holder %s already: remove one of them",
		    holder);
		importer_error(importer, &error);
		file_names_add_line(&importer->refused, rr->owner, row->line);
	}
	owner_set(name, rr->owner);
	memcpy(holder, ocn.data, OCN_LEN);
}

/* A carrier imports its own numbers. */
static void
check_ocn(struct importer *importer, const struct row *row)
{
	const char *own = import_remote_ocn(importer->remote);
	struct row_error error = { .path = row->path, .line = row->line };
	struct blob ocn;

	for (size_t i = 0; i < row->n; i++) {
		const struct request_rr *rr = &row->rrs[i];
		if (rr->type != TYPE_TXT ||
		    !attribute_is(rr->rdata, ATTRIBUTE_OCN, &ocn) ||
		    blob_is(ocn, own))
			continue;
		error.column = row->columns[i];
		reason_set(&error.reason,
		    "the OCN is %.*s, but the key acts for %s", (int)ocn.len,
		    (const char *)ocn.data, own);
		importer_error(importer, &error);
		file_names_add_line(&importer->refused, rr->owner, row->line);
	}
}

/* Remember the OCN of a block: rows inside the block need it. */
static void
keep_block(struct importer *importer, const struct row *row)
{
	struct blob ocn;

	for (size_t i = 0; i < row->n; i++) {
		const struct request_rr *rr = &row->rrs[i];
		if (rr->type == TYPE_TXT && rr->rclass == CLASS_IN &&
		    name_classify(rr->owner).kind == NAME_BLOCK &&
		    attribute_is(rr->rdata, ATTRIBUTE_OCN, &ocn) &&
		    ocn_is_valid(ocn))
			file_names_add_line(&importer->blocks, rr->owner,
			    get_u32(ocn.data));
	}
}

/* In the zone of a country the numbers begin with its code. */
static bool
check_digits(struct importer *importer, const struct row *row)
{
	struct row_error error = {
		.path = row->path, .line = row->line, .column = row->columns[0]
	};
	char digits[APEX_DIGITS_CAP];
	struct dname name;

	if (owner_to_dname(&name, row->rrs[0].owner, &importer->apex) !=
	    ERR_NOT_FOUND)
		return true;
	reason_set(&error.reason,
	    "the numbers and blocks of this zone begin with +%s and have more "
	    "digits",
	    apex_digits(digits, &importer->apex));
	importer_error(importer, &error);
	file_names_add_line(&importer->refused, row->rrs[0].owner, row->line);
	return false;
}

/* Find the derived records of a zone, unless the file marks them itself. */
static void
find_derived(struct importer *importer)
{
	if (import_file_progress(importer->file).derived > 0)
		derived_clear(&importer->derived);
	else
		derived_find(&importer->derived);
}

static void
warn_of_ttl(struct importer *importer, const struct row *row)
{
	if (row->lowered == NULL)
		return;
	importer->n_warnings++;
	if (!warning_limit_allows(&importer->warning_limit, row->lowered))
		return;
	progress_clear(&importer->progress);
	fprintf(stderr, "%s:%" PRIu64 ":1: warning: lowered: %s\n", row->path,
	    row->line, row->lowered);
}

void
importer_check(struct importer *importer)
{
	struct row_batch *batch = importer->batches[0];
	struct file_names names = { .n = 0 };
	struct owner name = { .len = 0 };
	char holder[OCN_TEXT] = "";
	bool is_zone = importer->source.format == IMPORT_ZONE;
	enum status status = OK;
	struct row row;

	while (importer->failure == OK &&
	    (status == OK || status == ERR_MALFORMED)) {
		struct row_error error = { .path = NULL };
		status = import_file_next(importer->file, &row, &batch->arena,
		    &error);
		if (status == OK && is_zone) {
			warn_of_ttl(importer, &row);
			derived_add(&importer->derived, &row.rrs[0]);
			check_zone_holder(importer, &row, &name, holder);
		} else if (status == OK) {
			/* a carrier record may come before a PSV block */
			file_names_add_line(&names, row.rrs[row.n - 1].owner,
			    row.line);
			keep_block(importer, &row);
			if (importer->remote != NULL)
				check_ocn(importer, &row);
		} else if (status != ERR_NOT_FOUND) {
			importer_error(importer, &error);
			importer->is_stopped = status != ERR_MALFORMED;
		}
		if (status == OK && check_digits(importer, &row)) {
			import_carriers_add_row(&importer->ocns, &row);
			row_batch_add(batch, &row);
			importer->n_rows++;
			importer->n_records += row.n;
		}
		if (status != ERR_NOT_FOUND && row_batch_has_space(batch))
			continue;
		enum status result = importer_compare(importer, batch);
		if (result != OK)
			importer_fail(importer, result);
		struct import_file_progress at =
		    import_file_progress(importer->file);
		progress_show(&importer->progress, 0, at.bytes, at.size);
		importer->n_batches++;
		row_batch_reset(batch);
	}
	file_names_sort(&names);
	report_duplicates(importer, &names);
	file_names_clear(&names);
	if (is_zone && importer->failure == OK)
		find_derived(importer);
	file_names_sort(&importer->refused);
	file_names_sort(&importer->rerouted);
	file_names_sort(&importer->blocks);
	file_names_sort(&importer->unsent);
	file_names_sort(&importer->undecided);
	if (importer->effects[EFFECT_NONE].n < importer->n_rows)
		importer->n_records = 0; /* the second pass counts them */
	importer->is_checked = true;
}
