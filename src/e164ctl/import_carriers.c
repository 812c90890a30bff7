/*
 * Finds the OCNs that have no carrier yet, and makes one for each.
 */
#include "e164ctl/importer.h"

#include "dns/rdata.h"
#include "e164ctl/zonefile/carriers.h"
#include "model/attribute.h"
#include "model/scope.h"

#include <stdio.h>

static const char signs[] = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ";
enum {
	SIGNS = sizeof signs - 1,
	MADE_MAX = 5000, /* carriers of one request */
};

/* Keep the record of a carrier. */
static void
keep(struct import_carriers *carriers, const struct request_rr *rr)
{
	if (carriers->n_rrs == carriers->cap) {
		size_t cap = carriers->cap * 2 + 64;
		struct request_rr *more = arena_alloc(&carriers->arena,
		    cap * sizeof *more);
		if (carriers->n_rrs > 0)
			memcpy(more, carriers->rrs,
			    carriers->n_rrs * sizeof *more);
		carriers->rrs = more;
		carriers->cap = cap;
	}
	struct request_rr *kept = &carriers->rrs[carriers->n_rrs++];
	*kept = *rr;
	kept->owner = arena_copy_blob(&carriers->arena, rr->owner);
	kept->rdata = arena_copy_blob(&carriers->arena, rr->rdata);
}

static void
add_record(struct import_carriers *carriers, const struct request_rr *rr)
{
	struct blob value;

	if (rr->rclass != CLASS_IN || rr->type != TYPE_TXT)
		return;
	if (attribute_is(rr->rdata, ATTRIBUTE_OCN, &value)) {
		if (ocn_is_valid(value))
			ocn_set_add(&carriers->wanted,
			    (const char *)value.data);
	} else if (attribute_is(rr->rdata, ATTRIBUTE_NAME, &value)) {
		const struct name_class class = name_classify(rr->owner);
		if (class.kind != NAME_OCN ||
		    ocn_set_has(&carriers->named, ocn_number(class.ocn)))
			return;
		ocn_set_add(&carriers->named, class.ocn);
		keep(carriers, rr);
	}
}

void
import_carriers_add_row(struct import_carriers *carriers, const struct row *row)
{
	for (size_t i = 0; i < row->n; i++)
		add_record(carriers, &row->rrs[i]);
}

/* Find the next OCN that neither the registry nor the file knows. @param cursor
 * in, out: 0 at first. @return false: there are no more. */
static bool
next_missing(const struct import_carriers *carriers, uint32_t *cursor,
    char ocn[OCN_TEXT])
{
	for (uint32_t i = *cursor; i < OCNS; i++) {
		if (!ocn_set_has(&carriers->wanted, i) ||
		    ocn_set_has(&carriers->known, i) ||
		    ocn_set_has(&carriers->named, i))
			continue;
		*cursor = i + 1;
		for (unsigned k = OCN_LEN; k > 0; k--, i /= SIGNS)
			ocn[k - 1] = signs[i % SIGNS];
		ocn[OCN_LEN] = '\0';
		return true;
	}
	return false;
}

static enum status
on_known(void *arg, struct blob owner, const struct node *node)
{
	struct import_carriers *carriers = arg;
	const struct name_class class = name_classify(owner);

	(void)node;
	if (class.kind == NAME_OCN)
		ocn_set_add(&carriers->known, class.ocn);
	return OK;
}

/* Learn which carriers the registry has. */
static enum status
load_known(struct importer *importer)
{
	const struct client_sink sink = { .arg = &importer->ocns,
		.node = on_known };
	struct json_message *call = message_create();

	message_set_text(call, "verb", "walk");
	message_set_text(call, "top", "_ocn");
	enum status status = client_stream(importer->client, call, &sink,
	    &importer->reason);
	message_destroy(call);
	return status;
}

/* Send the carriers of a row, and wait for the answer. */
static enum status
make(struct importer *importer, const struct request_rr *rrs, size_t n)
{
	struct answer answer;
	struct blob bytes;
	unsigned n_attempts = 0;

	enum status status = importer_request(importer, &bytes, rrs, n, NULL);
	do {
		if (status == OK)
			status = client_send_request(importer->client, 0, bytes,
			    &importer->reason);
		if (status == OK)
			status = client_answer(importer->client, &answer,
			    &importer->reason);
		if (status != OK)
			return status;
	} while (answer.status != OK &&
	    importer_waits(importer, n_attempts++, &answer));
	if (answer.status != OK)
		importer->reason = answer.reason;
	else if (answer.rcode != 0)
		tool_refusal(&importer->reason, &answer);
	return answer.status != OK ? answer.status :
	    answer.rcode != 0      ? ERR_REFUSED :
				     OK;
}

static void
print_new(struct importer *importer, const char *ocn)
{
	struct reason text;

	reason_set(&text,
	    "%s: no such carrier was known: the import makes %s._ocn", ocn,
	    ocn);
	importer->n_warnings++;
	if (warning_limit_allows(&importer->warning_limit, text.text))
		fprintf(stderr, "%s: warning: %s\n", importer->source.path,
		    text.text);
}

/* Drop the file's record of a carrier if the registry knows that carrier
 * already, or if the file gives it no number. */
static void
drop_known(struct import_carriers *carriers)
{
	size_t n = 0;

	for (size_t i = 0; i < carriers->n_rrs; i++) {
		uint32_t number =
		    ocn_number(name_classify(carriers->rrs[i].owner).ocn);
		if (ocn_set_has(&carriers->wanted, number) &&
		    !ocn_set_has(&carriers->known, number))
			carriers->rrs[n++] = carriers->rrs[i];
	}
	carriers->n_rrs = n;
}

void
importer_find_carriers(struct importer *importer)
{
	struct import_carriers *ocns = &importer->ocns;
	char ocn[OCN_TEXT];
	uint32_t cursor = 0;

	if (importer->remote != NULL || importer->is_deleting)
		return;
	enum status status = load_known(importer);
	drop_known(ocns);
	while (status == OK && next_missing(ocns, &cursor, ocn)) {
		const struct owner owner = carrier_owner(ocn);
		struct row row = { .path = importer->source.path };
		print_new(importer, ocn);
		status = row_add_attribute(&row, &ocns->arena,
		    owner_blob(&owner), ROW_TTL_OCN, "name", blob_of_text(ocn),
		    1);
		if (status == OK)
			keep(ocns, &row.rrs[0]);
	}
	if (status != OK)
		importer_fail(importer, status);
}

void
importer_make_carriers(struct importer *importer)
{
	const struct import_carriers *ocns = &importer->ocns;
	enum status status = importer->failure;

	if (importer->is_dry || importer->is_stopped || importer->is_deleting)
		return;
	for (size_t i = 0; i < ocns->n_rrs && status == OK; i += MADE_MAX)
		status = make(importer, ocns->rrs + i,
		    ocns->n_rrs - i < MADE_MAX ? ocns->n_rrs - i : MADE_MAX);
	if (status != OK)
		importer_fail(importer, status);
}
