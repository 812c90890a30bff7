/*
 * Sets the SOA of an imported zone. It is sent last and alone, because an
 * update of the SOA needs a newer serial than the zone has at that moment (RFC
 * 2136 3.4.2.2).
 */
#include "e164ctl/importer.h"

#include "dns/rdata.h"
#include "model/soa.h"

enum { SOA_ATTEMPTS = 8 };

struct soa_search {
	struct arena arena;
	struct blob rdata; /* with serial 0; len 0: not found */
	uint32_t ttl;
};

static enum status
read_soa(void *arg, struct blob owner, const struct node *node)
{
	struct soa_search *search = arg;
	struct rrset soa;
	struct blob rdata;

	(void)owner;
	if (rrset_find(node->rrsets, TYPE_SOA, &soa) &&
	    rrset_next_rdata(&soa.rdatas, &rdata)) {
		search->ttl = soa.ttl;
		search->rdata.data = arena_copy(&search->arena, rdata.data,
		    rdata.len);
		search->rdata.len = rdata.len;
	}
	return OK;
}

/* Whether the zone's SOA equals the file's, except for the serial. */
static enum status
soa_is_set(struct importer *importer, bool *is_set)
{
	struct soa_search search = { .ttl = 0 };
	const struct client_sink sink = { .arg = &search, .node = read_soa };
	struct json_message *call = message_create();
	char apex[NAME_TEXT_MAX];

	arena_init(&search.arena);
	message_set_text(call, "verb", "get");
	message_append_text(call, "names",
	    dname_format(apex, sizeof apex, &importer->apex));
	enum status status = client_stream(importer->client, call, &sink,
	    &importer->reason);
	message_destroy(call);
	const struct blob wanted = soa_without_serial(&search.arena,
	    importer->soa.rdata);
	*is_set = status == OK && search.ttl == importer->soa.ttl &&
	    blob_equal(search.rdata, wanted);
	arena_fini(&search.arena);
	return status;
}

/* Send the SOA with the serial that follows the zone's. */
static enum status
send_soa(struct importer *importer, struct answer *answer)
{
	struct request_rr rr = importer->soa;
	struct blob bytes;
	struct dname apex;
	uint32_t serial = 0;

	enum status status = tool_zone(importer->tool, &apex, &serial,
	    &importer->reason);
	if (status != OK)
		return status;
	rr.rdata = soa_with_serial(&importer->soa_arena, rr.rdata,
	    serial_next(serial));
	status = importer_request(importer, &bytes, &rr, 1, NULL);
	if (status == OK)
		status = client_send_request(importer->client, 0, bytes,
		    &importer->reason);
	return status != OK ?
	    status :
	    client_answer(importer->client, answer, &importer->reason);
}

void
importer_set_soa(struct importer *importer)
{
	struct answer answer = { .status = OK };
	bool is_set = false;

	for (unsigned i = 0; i < SOA_ATTEMPTS; i++) {
		enum status status = soa_is_set(importer, &is_set);
		if (status == OK && is_set)
			return;
		if (status == OK)
			status = send_soa(importer, &answer);
		if (status == OK)
			status = answer.status;
		if (status != OK) {
			importer_fail(importer, status);
			return;
		}
		if (answer.slot > importer->slot)
			importer->slot = answer.slot;
		if (answer.rcode == 0)
			continue;
		struct row_error error = { .path = importer->soa_path,
			.line = importer->soa_line,
			.column = 1 };
		tool_refusal(&error.reason, &answer);
		importer_error(importer, &error);
		return;
	}
	reason_set(&importer->reason,
	    "the SOA could not be set, because other changes came first; run "
	    "the same command again");
	importer_fail(importer, ERR_BUSY);
}
