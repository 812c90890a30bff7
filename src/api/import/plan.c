/*
 * The first pass of an import: reads the whole file, compares each row with the
 * registry, and notes its effect. Nothing changes.
 *
 * The rules decide what the caller may do. This pass only refuses what they
 * cannot see: errors of the file, and ports that it does not ask for.
 */
#include "api/import/import.h"

#include "base/xalloc.h"
#include "model/route_template.h"
#include "model/soa.h"
#include "nameserver/image_view.h"
#include "rules/holder.h"
#include "rules/import_check.h"
#include "rules/pool_rule.h"

#include <inttypes.h>

/* A version of the zone, to compare rows with. Nothing is written to the client
 * while it is held. */
struct import_view {
	struct image_view image;
	struct write_set write_set;
	struct arena arena;
};

/* What the registry has of a row. */
struct finding {
	struct blob holder; /* of its name; may be inherited */
	bool is_held;       /* the name has an ocn= of its own */
	bool is_vacant;     /* as in struct vacancy */
	bool exists;        /* the name, or the whois data that the row sets */
	bool is_aging;
	bool differs; /* the row would change a record */
};

/* @return false: the import is interrupted. */
static bool
view_begin(struct import_view *out, struct import *import)
{
	const struct image_version
	    *version = publish_acquire_shared(import->call->service->publish);

	if (version == NULL) {
		import_interrupt(import, ERR_BUSY, "");
		return false;
	}
	arena_init(&out->arena);
	image_view_init(&out->image, version);
	write_set_init(&out->write_set, &out->arena, &out->image.view,
	    IMPORT_BATCH_ROWS);
	pool_lookup_begin(&out->write_set, &(struct request){ .n_changes = 0 });
	return true;
}

static void
view_end(struct import_view *view, struct import *import)
{
	arena_fini(&view->arena);
	publish_release_shared(import->call->service->publish,
	    view->image.version);
}

/* --- comparing a row with the registry */

/* Whether an RRset has the attribute that a removal names. */
static bool
has_attribute(struct rrset texts, struct blob removal)
{
	const struct attribute wanted = { .name = { removal.data + 1,
					      removal.len - 1 } };
	struct attribute attribute;
	struct blob rdata;

	while (rrset_next_rdata(&texts.rdatas, &rdata)) {
		if (attribute_read(&attribute, rdata) &&
		    attribute_same_name(&attribute, &wanted))
			return true;
	}
	return false;
}

/* Compare a record of the file with those of its owner. */
static void
compare_record(struct finding *found, const struct request_rr *rr,
    struct blob rrsets, bool is_raw)
{
	struct rrset rrset;
	struct blob rdata;

	if (!rrset_find(rrsets, rr->type, &rrset)) {
		found->differs |= rr->rclass == CLASS_IN;
		return;
	}
	if (rr->rclass != CLASS_IN) {
		found->differs |= rr->rclass == CLASS_ANY ||
		    has_attribute(rrset, rr->rdata);
		return;
	}
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		if (blob_equal(rdata, rr->rdata)) {
			/* CSV has no TTLs */
			found->differs |= is_raw && rrset.ttl != rr->ttl;
			return;
		}
	}
	found->differs = true;
}

static enum status
find_name(struct finding *out, struct node *node, struct import *import,
    struct import_view *view, struct blob owner)
{
	struct write_set_name *name;
	struct vacancy vacancy = { .is_vacant = false };
	struct blob date;

	if (owner_scope(owner) != SCOPE_PUBLIC)
		return service_get(import->call->service, owner, &view->arena,
		    node);
	enum status status = write_set_get(&name, &view->write_set, owner);
	if (status != OK)
		return status;
	*node = name->before;
	if (node->rrsets.len == 0)
		status = vacancy_find(&vacancy, &view->write_set, name);
	out->holder = vacancy.holder;
	out->is_vacant = vacancy.is_vacant;
	out->is_held = attribute_in(node->rrsets, ATTRIBUTE_OCN, &out->holder);
	out->is_aging = attribute_in(node->rrsets, ATTRIBUTE_AGING_UNTIL,
	    &date);
	return status;
}

static struct finding
compare(struct import *import, struct import_view *view, const struct row *row)
{
	struct finding found = { .differs = false };
	struct node own = { .rrsets.len = 0 };
	struct node whois = { .rrsets.len = 0 };
	bool has_whois = false;

	enum status status = find_name(&found, &own, import, view, row->name);
	found.exists = own.rrsets.len > 0;
	/* Otherwise a carrier could test guesses of others' subscriber data. */
	if (import_is_by_carrier(import) &&
	    !blob_is(found.holder, import->call->actor.ocn)) {
		found.differs = true;
		return found;
	}
	for (size_t i = 0; i < row->n && status == OK; i++) {
		const struct blob owner = row->records[i].rr.owner;
		const bool is_own = blob_equal(owner, row->name);
		if (!is_own && !has_whois) {
			status = service_get(import->call->service, owner,
			    &view->arena, &whois);
			has_whois = true;
		}
		const struct blob rdata = row->records[i].rr.rdata;
		found.differs |= blob_is(rdata, "\5naptr") ||
		    (blob_is(rdata, "\5route") &&
			row->records[row->n - 1].rr.type != TYPE_NAPTR);
		if (status == OK)
			compare_record(&found, &row->records[i].rr,
			    is_own ? own.rrsets : whois.rrsets,
			    import->options.is_raw);
	}
	if (status != OK)
		import_interrupt(import, status, "");
	found.exists = found.exists || whois.rrsets.len > 0;
	return found;
}

bool
import_plan_soa(struct import *import)
{
	struct request_rr *rr = &import->soa.records[0].rr;
	struct arena *arena = &import->call->arena;
	struct import_view view;

	if (!view_begin(&view, import))
		return false;
	rr->rdata = soa_without_serial(arena, rr->rdata);
	const bool differs = compare(import, &view, &import->soa).differs;
	rr->rdata = soa_with_serial(arena, rr->rdata,
	    serial_next(image_serial(view.image.version)));
	view_end(&view, import);
	return differs;
}

/* --- checks of a row; each returns false after refusing it */

/* In the zone of a country, all numbers begin with its code. */
static bool
check_digits(struct import *import, const struct row *row)
{
	char digits[APEX_DIGITS_CAP];
	struct reason why;
	struct dname name;

	if (owner_to_dname(&name, row->name, &import->apex) != ERR_NOT_FOUND)
		return true;
	reason_set(&why,
	    "the numbers and blocks of this zone begin with +%s and have more "
	    "digits",
	    apex_digits(digits, &import->apex));
	import_refuse(import, row, row->at, ERROR_CODE_OUTSIDE_ZONE, why.text);
	return false;
}

static bool
check_one_holder(struct import *import, const struct row *row, struct blob ocn)
{
	struct reason why;
	struct blob other;

	for (size_t i = 0; i < row->n && ocn.len > 0; i++) {
		const struct request_rr *rr = &row->records[i].rr;
		if (rr->type != TYPE_TXT ||
		    !attribute_is(rr->rdata, ATTRIBUTE_OCN, &other) ||
		    blob_equal(other, ocn))
			continue;
		reason_set(&why,
		    "this name has the holder %.*s already: remove one of them",
		    (int)ocn.len, (const char *)ocn.data);
		import_refuse(import, row, row->records[i].at,
		    ERROR_CODE_FORMAT, why.text);
		return false;
	}
	return true;
}

/* Refuse a port that the file does not ask for, so that an old file does not
 * undo newer ports. */
static void
refuse_port(struct import *import, const struct row *row, struct blob holder)
{
	char name[NAME_TEXT_MAX];
	struct reason why;
	struct blob ocn;
	const struct position at = row_ocn(row, &ocn)->at;

	reason_set(&why,
	    "%s is held by %.*s, not %.*s: to change that, write %.*s into a "
	    "column 'from', or use --take-over",
	    owner_describe(name, row->name, &import->apex), (int)holder.len,
	    (const char *)holder.data, (int)ocn.len, (const char *)ocn.data,
	    (int)holder.len, (const char *)holder.data);
	import_refuse(import, row, at, ERROR_CODE_NOT_HOLDER, why.text);
}

/* --- the plan of a row */

/* Note a carrier of the file. @param name may be empty. @return whether the
 * name is new. */
static bool
note_carrier(struct import *import, struct import_view *view, struct blob ocn,
    struct blob name)
{
	const char *key = (const char *)ocn.data;
	const json_t *noted = json_object_getn(import->carriers, key, ocn.len);
	struct node node = { .rrsets.len = 0 };

	if (noted != NULL &&
	    (name.len == 0 || json_is_true(noted) ||
		json_string_length(noted) > 0))
		return false;
	const struct owner owner = ocn_owner(ocn);
	image_get(view->image.version, owner_blob(&owner), &view->arena, &node);
	json_object_setn_new(import->carriers, key, ocn.len,
	    node.rrsets.len > 0 ?
		json_true() :
		json_stringn_nocheck(name.len > 0 ? (const char *)name.data :
						    "",
		    name.len));
	return node.rrsets.len == 0 && name.len > 0;
}

/* A zone file names its carriers in records of their own. */
static void
note_carrier_records(struct import *import, struct import_view *view,
    const struct row *row)
{
	const struct name_class class = name_classify(row->name);
	struct blob name;

	for (size_t i = 0; i < row->n && class.kind == NAME_OCN; i++) {
		const struct request_rr *rr = &row->records[i].rr;
		if (rr->type == TYPE_TXT &&
		    attribute_is(rr->rdata, ATTRIBUTE_NAME, &name))
			(void)note_carrier(import, view,
			    blob_of_text(class.ocn), name);
	}
}

static bool
is_plain(const struct row *row)
{
	for (size_t i = 0; i < row->n; i++) {
		if (!vacancy_accepts(&row->records[i].rr))
			return false;
	}
	return true;
}

static enum effect
effect_of(const struct row *row, const struct finding *found, bool is_port)
{
	const bool exists = found->exists && !found->is_aging;

	if (row->is_delete)
		return exists ? EFFECT_RELEASE : EFFECT_NONE;
	if (!found->differs)
		return EFFECT_NONE;
	return is_port ? EFFECT_PORT : exists ? EFFECT_CHANGE : EFFECT_ADD;
}

static unsigned
plan_row(struct import *import, struct import_view *view, const struct row *row)
{
	const struct import_options *options = &import->options;
	struct blob ocn;

	(void)row_ocn(row, &ocn);
	if (!check_digits(import, row) || !check_one_holder(import, row, ocn))
		return EFFECT_REFUSED;
	const struct finding found = compare(import, view, row);
	if (import_is_by_carrier(import))
		return effect_of(row, &found, false);

	const bool is_foreign = ocn.len > 0 && found.holder.len > 0 &&
	    !blob_equal(found.holder, ocn);
	const bool is_port = is_foreign &&
	    (options->takes_over || blob_equal(found.holder, row->from));
	/* An inherited holder is left to the rules, unless they are forced:
	 * the file may have the enclosing block. */
	if (is_foreign && !is_port && (found.is_held || options->forces)) {
		refuse_port(import, row, found.holder);
		return EFFECT_REFUSED;
	}
	if (row->is_delete && row->from.len > 0 && found.is_held &&
	    !options->takes_over && !blob_equal(found.holder, row->from)) {
		char name[NAME_TEXT_MAX];
		struct reason why;
		reason_set(&why,
		    "%s is held by %.*s: correct the row, or use --take-over",
		    owner_describe(name, row->name, &import->apex),
		    (int)found.holder.len, (const char *)found.holder.data);
		import_refuse(import, row, row->at, ERROR_CODE_NOT_HOLDER,
		    why.text);
		return EFFECT_REFUSED;
	}
	if (row->is_delete)
		return effect_of(row, &found, false);
	const bool is_block = ocn.len > 0 &&
	    name_classify(row->name).kind == NAME_BLOCK;
	if (is_foreign && (is_block || (options->is_raw && found.is_held)))
		import->sends_all = true;
	if (is_block && !options->is_raw) {
		file_names_add_line(&import->blocks, row->name,
		    json_array_size(import->block_ocns));
		json_array_append_new(import->block_ocns,
		    json_stringn((const char *)ocn.data, ocn.len));
	}
	if (options->is_raw)
		note_carrier_records(import, view, row);
	const bool names_carrier = ocn.len > 0 &&
	    note_carrier(import, view, ocn, row->carrier);
	const bool is_certain = found.is_vacant && !found.exists &&
	    is_foreign == is_port && !names_carrier && is_plain(row);
	return effect_of(row, &found, is_port) |
	    (is_certain ? STEP_IS_CERTAIN : 0);
}

/* --- the file */

/* Two rows for one number are an error: nobody knows which one is right.
 * @param names has the line and the index of each row. */
static void
refuse_duplicates(struct import *import, struct file_names *names)
{
	char text[SUBJECT_TEXT];
	struct reason why;

	file_names_sort(names);
	for (size_t i = 1; i < names->n; i++) {
		const struct file_name *before = &names->names[i - 1];
		const struct file_name *name = &names->names[i];
		if (before->key != name->key)
			continue;
		const struct subject subject = file_name_subject(name->key);
		const struct owner owner = subject_owner(subject, "", "");
		reason_set(&why,
		    "%s already has a row in line %" PRIu64
		    ": remove one of them",
		    subject_format(text, subject), before->value >> 32);
		import_refuse(import,
		    &(struct row){ .name = owner_blob(&owner) },
		    (struct position){ name->value >> 32, 1 },
		    ERROR_CODE_FORMAT, why.text);
		import->steps[before->value & UINT32_MAX] = EFFECT_REFUSED;
		import->steps[name->value & UINT32_MAX] = EFFECT_REFUSED;
	}
}

static void
warn_of_file(struct import *import, uint64_t n_latin1)
{
	const struct position nowhere = { 0, 0 };
	const char *ocn;
	json_t *name;

	if (n_latin1 > 0)
		import_report(import, LINE_WARNING, NULL, nowhere, "format",
		    "lines that are not UTF-8 were read as Windows-1252 "
		    "(Latin-1): %" PRIu64,
		    n_latin1);
	json_object_foreach(import->carriers, ocn, name)
	{
		if (json_is_string(name) && json_string_length(name) == 0)
			import_report(import, LINE_WARNING, NULL, nowhere,
			    "unknown-ocn",
			    "%s: no such carrier is known, so the import "
			    "creates it",
			    ocn);
	}
}

/* The state of the first pass. */
struct planner {
	struct arena arena;
	struct file_names names;
	size_t cap; /* of import->steps */
};

/* Plan the next rows, with one version of the zone. @return false at the end of
 * the file. */
static bool
plan_rows(struct import *import, struct import_view *view,
    struct planner *planner)
{
	struct row_error error;
	struct row row;

	for (unsigned i = 0; i < IMPORT_BATCH_ROWS && import_goes_on(import);
	     i++) {
		arena_reset(&planner->arena);
		const enum status status = import_read(import, &row,
		    &planner->arena, &error);
		if (status == ERR_NOT_FOUND)
			return false;
		if (status != OK) {
			import_refuse(import, NULL, error.at, ERROR_CODE_FORMAT,
			    error.reason.text);
			import->is_stopped = status != ERR_MALFORMED;
			continue;
		}
		if (import->n_steps == planner->cap) {
			planner->cap = planner->cap * 2 + 1024;
			import->steps = xrealloc(import->steps, planner->cap);
		}
		if (!import->options.is_raw)
			file_names_add_line(&planner->names, row.name,
			    row.at.line << 32 | import->n_steps);
		const unsigned step = plan_row(import, view, &row);
		import->n_uncertain += (step & STEP_EFFECT) < EFFECT_NONE &&
		    (step & STEP_IS_CERTAIN) == 0;
		import->steps[import->n_steps++] = (uint8_t)step;
	}
	return true;
}

void
import_plan(struct import *import)
{
	struct planner planner = { .cap = 0 };
	struct import_view view;
	bool has_more = import_rewind(import);

	arena_init(&planner.arena);
	while (has_more && import_goes_on(import) &&
	    view_begin(&view, import)) {
		has_more = plan_rows(import, &view, &planner);
		view_end(&view, import);
		import_flush(import, false);
	}
	refuse_duplicates(import, &planner.names);
	warn_of_file(import, import->csv.n_latin1);
	file_names_sort(&import->blocks);
	file_names_clear(&planner.names);
	arena_fini(&planner.arena);
}
