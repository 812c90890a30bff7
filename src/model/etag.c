/*
 * Hashes the values of a number into its entity tag. The hash only detects
 * concurrent changes by writers who trust each other, so FNV-1a is enough.
 */
#include "model/etag.h"

#include "base/encoding.h"
#include "base/quick_hash.h"
#include "dns/rdata.h"
#include "model/attribute.h"
#include "model/pin.h"
#include "model/private_type.h"
#include "model/suspension.h"

#include <string.h>

static uint64_t
add_number(uint64_t sum, uint64_t number)
{
	uint8_t bytes[8];

	put_u64(bytes, number);
	return fnv_add(sum, (struct blob){ bytes, sizeof bytes });
}

/*
 * Add the records of one type to the hash, except for ocn=, whose value is returned in *ocn. The
 * caller hashes that separately, because it makes no difference to a reader whether a number has
 * its own ocn= or inherits its block's.
 */
static uint64_t
add_records(uint64_t sum, struct blob rrsets, uint16_t type, struct blob *ocn)
{
	struct rrset rrset = { .count = 0 };
	struct blob rdata;

	(void)rrset_find(rrsets, type, &rrset);
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		if (type != TYPE_TXT || !attribute_is(rdata, ATTRIBUTE_OCN, ocn))
			sum = fnv_add(add_number(sum, rdata.len), rdata);
	}
	return add_number(sum, type);
}

/* Write 16 digits and a NUL. */
static void
put_hex(char *out, uint64_t sum)
{
	uint8_t bytes[8];

	put_u64(bytes, sum);
	hex_format(out, bytes, sizeof bytes);
}

char *
etag_format(char out[ETAG_TEXT], const struct node *answer, bool skips_table,
    const struct etag_private *private)
{
	static const uint16_t types[] = { TYPE_TXT, TYPE_NAPTR, TYPE_CERT };
	struct blob ocn = { .len = 0 };
	struct blob parked;
	struct code_record code;
	struct pin_record pin;
	uint64_t sum = FNV_START;

	for (size_t i = 0; i < sizeof types / sizeof types[0]; i++) {
		sum = add_records(sum, answer->inherited, types[i], &ocn);
		sum = add_records(sum, answer->rrsets, types[i], &ocn);
	}
	if (skips_table)
		sum = add_number(sum, TYPE_NUMBERING);
	put_hex(out, fnv_add(sum, ocn));
	if (private == NULL)
		return out;
	sum = add_records(FNV_START, private->whois, TYPE_TXT, &ocn);
	sum = add_records(sum, private->whois, TYPE_LOC, &ocn);
	if (suspension_parked(private->whois, &parked))
		sum = add_records(sum, private->whois, TYPE_PARKED_ROUTES, &ocn);
	sum = add_number(sum, pin_read(&pin, private->pin) == OK);
	if (code_read(&code, private->pin) == OK)
		sum = add_number(sum, code.until_ms);
	put_hex(out + ETAG_PUBLIC_LEN, sum);
	return out;
}

bool
etag_is_listed(struct blob list, const char *current)
{
	for (size_t at = 0; at < list.len; at++) {
		const size_t start = at;
		while (at < list.len && list.data[at] != ',' && list.data[at] != '-')
			at++;
		const size_t len = at - start;
		if ((len == ETAG_PUBLIC_LEN || len == strlen(current)) &&
		    memcmp(list.data + start, current, len) == 0)
			return true;
		while (at < list.len && list.data[at] != ',')
			at++;
	}
	return false;
}
