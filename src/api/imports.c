/*
 * The routes that import a file. They read the options, and run the passes of
 * the importer (api/import/import.h), on a thread of their own.
 */
#include "api/routes.h"

#include "api/import/import.h"
#include "api/number_lookup.h"
#include "base/xalloc.h"
#include "dns/rdata.h"

#include <stdlib.h>

/* Describe the values that a number has now, as far as the caller may see. */
static json_t *
present_values(struct http_call *call, struct arena *arena, struct blob name)
{
	const struct image_version *version = http_version_acquire(call);
	const struct name_class class = name_classify(name);
	const struct subject subject = { class.tn, class.kind == NAME_BLOCK };
	struct node node = { .rrsets.len = 0 };
	struct whois whois;

	if (version != NULL)
		image_get(version, name, arena, &node);
	json_t *values = number_values_json(node.rrsets, NULL);
	if (version != NULL &&
	    number_whois(&whois, call, arena, subject, true) == OK &&
	    number_may_read(call, version, whois.holder))
		json_object_update_new(values,
		    number_values_json(whois.rrsets, NULL));
	http_version_release(call);
	return values;
}

/* Describe the value that a cell of a CSV row sets; null if it removes one. */
static json_t *
cell_value(struct arena *arena, const struct request_rr *rr)
{
	struct record record = { rr->type, rr->ttl, rr->rdata };
	struct blob rrsets = { .len = 0 };

	if (rr->rclass == CLASS_IN) {
		(void)!rrsets_build(arena, &rrsets, &record, 1);
		return number_values_json(rrsets, NULL);
	}
	if (rr->type != TYPE_TXT)
		return json_pack("{sn}",
		    rr->type == TYPE_CERT ? "certificate" : "coordinates");
	return json_pack("{s%n}", rr->rdata.data + 1, rr->rdata.len - 1);
}

/* Describe what a row would change: [old, new] by property. */
static json_t *
describe_changes(struct http_call *call, const struct row *row)
{
	json_t *wanted = json_object();
	json_t *changes = json_object();
	struct arena arena;
	const char *name;
	json_t *value;

	arena_init(&arena);
	json_t *present = present_values(call, &arena, row->name);
	for (size_t i = 0; i < row->n; i++)
		json_object_update_new(wanted,
		    cell_value(&arena, &row->records[i].rr));
	json_object_foreach(wanted, name, value)
	{
		json_t *old = json_object_get(present, name);
		if (!json_equal(old != NULL ? old : json_null(), value))
			json_object_set_new(changes, name,
			    json_pack("[O?O]", old, value));
	}
	json_decref(present);
	json_decref(wanted);
	arena_fini(&arena);
	return changes;
}

/* @return false: the call is refused. */
static bool
read_options(struct import_options *out, struct http_call *call)
{
	if (!http_parameter_flag(call, "keep_going", &out->keeps_going) ||
	    !http_parameter_flag(call, "take_over", &out->takes_over) ||
	    !http_parameter_flag(call, "force", &out->forces) ||
	    !http_parameter_prefix(call, "country", &out->country))
		return false;
	if (tn_count(out->country) > 3 ||
	    (tn_count(out->country) > 0 && tn_digit(out->country, 0) == 0))
		return http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "country: expected a country code such as 49");
	if (call->caller == CALLER_SUBSCRIBER)
		return http_refuse(call, 403, ERROR_CODE_NOT_AUTHORISED, NULL,
		    "an import needs the key of a carrier or the authority");
	if (out->takes_over && call->actor.role != ROLE_AUTHORITY)
		return http_refuse(call, 403, ERROR_CODE_NOT_AUTHORISED, NULL,
		    "only the authority takes numbers over: a carrier ports "
		    "them with a PIN or port code");
	/* a dry run shows all errors */
	out->keeps_going = out->keeps_going || call->is_dry_run;
	return true;
}

static void
run(struct http_call *call, struct import_options options)
{
	if (!read_options(&options, call) || !http_action_begin(call))
		return;
	struct import *import = xcalloc(1, sizeof *import);
	struct engine_status status;
	service_status(call->service, &status);
	import->call = call;
	import->options = options;
	import->describe = options.is_raw ? NULL : describe_changes;
	import->apex = status.apex;
	import->carriers = json_object();
	import->block_ocns = json_array();
	import->lines = json_array();
	http_stream_begin(call, "application/x-ndjson");

	import_plan(import);
	if (import->counts[EFFECT_REFUSED] > 0 && !options.keeps_going)
		import->is_stopped = true;
	/* A dry run cannot judge rows that depend on earlier ones, as the
	 * records of a zone may. A single row needs none. */
	if (import->n_uncertain > 0 && import->n_steps > 1 &&
	    !options.keeps_going && !options.is_raw) {
		import_rehearse(import);
		import->is_stopped = import->counts[EFFECT_REFUSED] > 0;
	}
	import_flush(import, true);
	import_apply(import);
	import_finish(import);

	json_decref(import->lines);
	json_decref(import->carriers);
	json_decref(import->block_ocns);
	file_names_clear(&import->blocks);
	source_close(&import->source);
	free(import->steps);
	free(import);
}

void
http_import(struct http_call *call)
{
	run(call, (struct import_options){ .is_raw = false });
}

void
http_import_records(struct http_call *call)
{
	run(call, (struct import_options){ .is_raw = true });
}
