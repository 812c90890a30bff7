/*
 * GET /v1/records: raw records as a zone file, from one version of the zone.
 * Types and data are in the generic form of RFC 3597 5, which every DNS server
 * loads, and which needs no knowledge of the types. e164ctl makes it readable.
 *
 *	$ORIGIN e164.example.
 *	3.2.1 300 IN TYPE16 \# 9 086f636e3d31353130
 *
 * Derived records end in "; derived", so that an import skips them.
 */
#include "api/routes.h"

#include "api/number_scan.h"
#include "dns/rdata.h"
#include "model/signing.h"
#include "model/soa.h"

#include <string.h>

struct zone_file {
	struct http_call *call;
	const struct image_version *version;
	FILE *out;
	struct dname apex;
	struct arena arena; /* for one name */
};

static void
write_rrset(struct zone_file *file, const char *name, struct rrset rrset,
    const char *comment)
{
	struct blob rdata;

	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		if (rrset.type == TYPE_SOA)
			rdata = soa_with_serial(&file->arena, rdata,
			    image_serial(file->version));
		char *hex = arena_alloc(&file->arena, 2 * rdata.len + 1);
		for (size_t i = 0; i < 2 * rdata.len; i++)
			hex[i] = "0123456789abcdef"[rdata.data[i / 2] >>
				(i % 2 == 0 ? 4 : 0) &
			    15];
		fprintf(file->out, "%s %u IN TYPE%u \\# %zu %s%s\n", name,
		    (unsigned)rrset.ttl, rrset.type, rdata.len, hex, comment);
	}
}

/* @return ERR_CLOSED: stop writing. */
static enum status
write_node(struct zone_file *file, struct blob owner, const struct node *node)
{
	static const struct dname root = { .len = 1 };
	char name[NAME_TEXT_MAX] = "@";
	struct rrset rrset;

	if (owner.len > 0) {
		(void)owner_format(name, sizeof name,
		    owner_below_apex(owner, file->apex.n_digits), &root);
		name[strlen(name) - 1] = '\0'; /* it is relative */
	}
	/* some servers need the SOA before all other records */
	if (owner.len == 0 && rrset_find(node->rrsets, TYPE_SOA, &rrset))
		write_rrset(file, name, rrset, "");
	for (struct blob rest = node->rrsets; rrset_next(&rest, &rrset);) {
		/* keys without their signatures would only mislead */
		if (owner.len > 0 ||
		    (rrset.type != TYPE_SOA &&
			!signing_is_key_type(rrset.type)))
			write_rrset(file, name, rrset, "");
	}
	for (struct blob rest = node->inherited; rrset_next(&rest, &rrset);)
		write_rrset(file, name, rrset, " ; derived");
	arena_reset(&file->arena);
	return http_spool_is_full(file->call) ? ERR_CLOSED : OK;
}

static enum status
write_name(struct zone_file *file, struct blob owner)
{
	enum status status = OK;
	struct node node = { 0 };

	if (owner_scope(owner) == SCOPE_PUBLIC)
		image_get_served(file->version, owner, &file->arena, &node);
	else
		status = service_get(file->call->service, owner, &file->arena,
		    &node);
	return status == OK ? write_node(file, owner, &node) : status;
}

static enum status
write_subtree(struct zone_file *file, struct tn prefix)
{
	const struct owner top = numbers_owner(prefix, false);
	struct image_walk walk;
	struct node node;

	enum status status = write_name(file, owner_blob(&top));
	image_walk_begin(&walk, file->version, WALK_SERVED, owner_blob(&top),
	    owner_blob(&top));
	while (status == OK && image_walk_next(&walk)) {
		image_node_read(&walk.node, &file->arena, &node);
		status = write_node(file, owner_blob(&walk.owner), &node);
	}
	return status;
}

static enum status
write_number(struct number_scan *scan, const struct scan_item *item)
{
	const struct owner owner = subject_owner(item->subject, "", "");

	return item->answer.rrsets.len == 0 ?
	    OK :
	    write_node(scan->arg, owner_blob(&owner), &item->answer);
}

/* Parse a name that the caller may read. @return false: it is refused. */
static bool
read_name(struct zone_file *file, struct owner *out, const char *text)
{
	struct dname name = file->apex;

	if ((strcmp(text, "@") != 0 &&
		dname_parse(&name, text, strlen(text), &file->apex) != OK) ||
	    owner_from_dname(out, &name, &file->apex) != OK)
		return http_refuse(file->call, 400, ERROR_CODE_FORMAT, NULL,
		    "'%.100s' is not a name in the zone; expected one such as "
		    "1510._ocn, or @",
		    text);
	const enum scope scope = owner_scope(owner_blob(out));
	return scope == SCOPE_PUBLIC ||
	    (scope == SCOPE_WHOIS &&
		file->call->actor.role == ROLE_AUTHORITY) ||
	    http_refuse(file->call, 403, ERROR_CODE_NOT_AUTHORISED, NULL,
		"that name is not public");
}

void
http_get_records(struct http_call *call)
{
	struct zone_file file = { .call = call,
		.version = http_version_acquire(call) };
	const char *name = http_parameter(call, "name");
	char origin[NAME_TEXT_MAX];
	struct number_scan scan;
	struct engine_status now;
	struct owner owner;
	enum status status;

	service_status(call->service, &now);
	file.apex = now.apex;
	if (number_scan_init(&scan, call, file.version) &&
	    (name == NULL || read_name(&file, &owner, name)))
		file.out = http_spool_open(call);
	if (file.out == NULL) {
		http_version_release(call);
		return;
	}
	fprintf(file.out, "$ORIGIN %s\n",
	    dname_format(origin, sizeof origin, &file.apex));
	arena_init(&file.arena);
	scan.visit = write_number;
	scan.arg = &file;
	if (name != NULL)
		status = write_name(&file, owner_blob(&owner));
	else if (scan.holder[0] == '\0' && scan.search == NULL)
		status = write_subtree(&file, scan.prefix);
	else
		status = number_scan_run(&scan);
	arena_fini(&file.arena);
	http_version_release(call);
	if (status == OK || status == ERR_CLOSED)
		http_reply_spool(call, "text/dns");
	else
		http_fail(call, status, &scan.reason);
}
