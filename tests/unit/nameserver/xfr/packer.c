/*
 * Keeps the accepted records without compression, to compare the message with them.
 */
#include "unit/nameserver/xfr/packer.h"

#include "base/check.h"
#include "dns/reply.h"

#include <string.h>

enum { POINTER_LEN = 2, TYPE_OPAQUE = 999, RECORDS_MAX = MESSAGE_MAX / REPLY_RECORD_FIXED };

static struct dname apex;
static struct pack pack;
static uint8_t message[MESSAGE_MAX];
static struct dname owners[RECORDS_MAX];
static unsigned n_records;
static uint8_t records[2 * MESSAGE_MAX]; /* each with a pointer in place of its owner */
static size_t records_len;

const struct pack *
packer_begin(const char *zone, const char *prefix, size_t limit)
{
	uint8_t query[MESSAGE_HEADER + DNAME_MAX + 4] = { [5] = 1 };
	struct message question;

	ensure(dname_parse(&apex, zone, strlen(zone), NULL) == OK);
	ensure(apex_set_digits(&apex, prefix) == OK);
	memcpy(query + MESSAGE_HEADER, apex.bytes, apex.len);
	ensure(message_parse(&question, query, MESSAGE_HEADER + apex.len + 4u) == OK);
	pack = (struct pack){ .n_digits = apex.n_digits };
	pack_begin(&pack, &question, FLAG_QR, message, limit);
	n_records = 0;
	records_len = 0;
	return &pack;
}

bool
packer_record(struct blob owner, size_t len)
{
	uint8_t *rdata = records + records_len + REPLY_RECORD_FIXED;
	struct writer w = writer_make(records + records_len, REPLY_RECORD_FIXED);

	memset(rdata, (int)n_records, len);
	if (owner_to_dname(&owners[n_records], owner, &apex) != OK ||
	    !pack_record(&pack, owner, TYPE_OPAQUE, n_records, (struct blob){ rdata, len }))
		return false;
	write_u16(&w, 0);
	write_u16(&w, TYPE_OPAQUE);
	write_u16(&w, CLASS_IN);
	write_u32(&w, n_records++);
	write_u16(&w, (uint16_t)len);
	records_len += REPLY_RECORD_FIXED + len;
	return true;
}

bool
packer_rrset(struct blob owner, const struct image_rrset *rrset)
{
	struct dname name;

	if (owner_to_dname(&name, owner, &apex) != OK || !pack_rrset(&pack, owner, rrset))
		return false;
	records_len += image_emit(rrset, 0, records + records_len, MESSAGE_MAX);
	for (unsigned i = 0; i < rrset->count; i++)
		owners[n_records++] = name;
	return true;
}

bool
packer_reads_back(void)
{
	const uint8_t *wanted = records;
	struct message m;

	if (pack.len > pack.limit || message_parse(&m, message, pack.len) != OK ||
	    m.counts[SECTION_ANSWER] != n_records)
		return false;
	size_t at = message_records(&m);
	for (unsigned i = 0; i < n_records; i++) {
		const size_t rdlen = get_u16(wanted + REPLY_RECORD_FIXED - sizeof(uint16_t));
		const size_t len = REPLY_RECORD_FIXED - POINTER_LEN + rdlen;
		struct dname name;
		if (dname_read(&name, message, pack.len, &at) != OK ||
		    !dname_equal(&name, &owners[i]) || len > pack.len - at ||
		    memcmp(message + at, wanted + POINTER_LEN, len) != 0)
			return false;
		at += len;
		wanted += POINTER_LEN + len;
	}
	return at == pack.len;
}
