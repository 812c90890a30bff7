/*
 * Writes and reads raw records; raw.h has the layout.
 */
#include "csv/raw.h"

#include "model/scope.h"

enum { HEAD_LEN = 17 };

void
raw_write(FILE *out, const struct row_record *record)
{
	const struct request_rr *rr = &record->rr;
	uint8_t head[HEAD_LEN + UINT8_MAX];
	struct writer w = writer_make(head, sizeof head);

	write_u64(&w, record->at.line);
	write_u32(&w, rr->ttl);
	write_u16(&w, rr->type);
	write_u16(&w, (uint16_t)rr->rdata.len);
	write_short_blob(&w, rr->owner);
	fwrite(head, 1, writer_len(&w), out);
	fwrite(rr->rdata.data, 1, rr->rdata.len, out);
}

enum status
raw_read(struct raw_record *out, struct source *source, struct reason *reason)
{
	struct request_rr *rr = &out->record.rr;
	uint8_t head[HEAD_LEN] = { 0 };
	struct reader r = reader_make(head, sizeof head);

	if (source_peek(source) == SOURCE_END)
		return ERR_NOT_FOUND;
	const bool has_head = source_read(source, head, sizeof head);
	out->record.at = (struct position){ read_u64(&r) & INT64_MAX, 1 };
	rr->rclass = CLASS_IN;
	rr->ttl = read_u32(&r);
	rr->type = read_u16(&r);
	rr->rdata.len = read_u16(&r);
	rr->owner = (struct blob){ out->bytes, read_u8(&r) };
	rr->rdata.data = out->bytes + rr->owner.len;
	if (!has_head || !source_read(source, out->bytes, rr->owner.len + rr->rdata.len))
		reason_set(reason, "the file ends inside a record");
	else if (!owner_is_valid(rr->owner) || request_rr_error(rr, SECTION_UPDATE) != NULL)
		reason_set(reason, "the record's name or type is malformed");
	else if (owner_scope(rr->owner) != SCOPE_PUBLIC && owner_scope(rr->owner) != SCOPE_WHOIS)
		reason_set(reason, "the registry uses this name itself");
	else if (rdata_check(rr->type, rr->rdata, reason) == OK)
		return OK;
	return ERR_IO;
}
