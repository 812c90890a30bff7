/*
 * Formats the nodes of an export as zone file lines (RFC 1035 5).
 */
#include "e164ctl/zonefile/zone_write.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "e164ctl/zonefile/rdata_text.h"
#include "model/signing.h"

#include <stdlib.h>
#include <string.h>

enum {
	HEAD_MAX = NAME_TEXT_MAX + 64, /* name, TTL, class, type */
	TAIL_MAX = 16,                 /* "; derived", newline */
};

enum status
zone_write_start(struct zone_writer *out, FILE *file, const struct dname *apex,
    uint32_t serial)
{
	char name[NAME_TEXT_MAX];
	char *line = malloc(HEAD_MAX + RDATA_TEXT_MAX + TAIL_MAX);

	if (line == NULL)
		return ERR_IO;
	*out = (struct zone_writer){
		.out = file, .apex = *apex, .serial = serial, .line = line
	};
	fprintf(file, "$ORIGIN %s\n", dname_format(name, sizeof name, apex));
	return OK;
}

/* Format a name relative to the apex, without a trailing dot; "@" for the
 * apex. */
static size_t
format_owner(char *out, struct blob owner, const struct dname *apex)
{
	static const struct dname root = { .len = 1, .bytes = { 0 } };
	char name[NAME_TEXT_MAX];

	if (owner.len == 0) {
		memcpy(out, "@", 2);
		return 1;
	}
	(void)owner_format(name, sizeof name,
	    owner_below_apex(owner, apex->n_digits), &root);
	size_t len = strlen(name);
	ensure(len > 1 && name[len - 1] == '.');
	memcpy(out, name, len - 1);
	out[len - 1] = '\0';
	return len - 1;
}

static void
write_record(struct zone_writer *writer, const char *head, size_t head_len,
    uint16_t type, struct blob rdata, bool is_derived)
{
	char *line = writer->line;

	memcpy(line, head, head_len);
	size_t len = head_len;
	len += rdata_format_stored(line + len, type, rdata, writer->serial);
	if (is_derived) {
		memcpy(line + len, " ; derived", 10);
		len += 10;
	}
	line[len++] = '\n';
	fwrite(line, 1, len, writer->out);
	writer->records++;
}

static void
write_rrset(struct zone_writer *writer, const char *name, size_t name_len,
    const struct rrset *rrset, bool is_derived)
{
	char head[HEAD_MAX];
	char type[TYPE_TEXT_MAX];
	struct blob rest = rrset->rdatas;
	struct blob rdata;

	memcpy(head, name, name_len);
	int len = snprintf(head + name_len, sizeof head - name_len,
	    " %u IN %s ", (unsigned)rrset->ttl, type_format(type, rrset->type));
	while (rrset_next_rdata(&rest, &rdata))
		write_record(writer, head, name_len + (size_t)len, rrset->type,
		    rdata, is_derived);
}

void
zone_write_node(struct zone_writer *writer, struct blob owner,
    const struct node *node)
{
	char name[NAME_TEXT_MAX];
	struct blob rest = node->rrsets;
	struct rrset rrset;
	size_t name_len = format_owner(name, owner, &writer->apex);

	/* some servers need the SOA before all other records */
	if (owner.len == 0 && rrset_find(node->rrsets, TYPE_SOA, &rrset))
		write_rrset(writer, name, name_len, &rrset, false);
	while (rrset_next(&rest, &rrset)) {
		/* keys without their signatures would only mislead */
		if (owner.len > 0 ||
		    (rrset.type != TYPE_SOA &&
			!signing_is_key_type(rrset.type)))
			write_rrset(writer, name, name_len, &rrset, false);
	}
	for (rest = node->inherited; rrset_next(&rest, &rrset);)
		write_rrset(writer, name, name_len, &rrset, true);
}

enum status
zone_write_end(struct zone_writer *writer)
{
	free(writer->line);
	writer->line = NULL;
	return fflush(writer->out) == 0 && ferror(writer->out) == 0 ? OK :
								      ERR_IO;
}
