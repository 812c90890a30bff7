/* Reads and writes the record that holds the registry's country. */
#include "model/country.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "model/rrset.h"

#include <string.h>

enum { COUNTRY_TTL_S = 300 };

const struct blob country_owner = { (const uint8_t *)"\10_country", 9 };

struct request_rr
country_change(struct arena *arena, const char *code)
{
	require(strlen(code) == COUNTRY_LEN);
	const uint8_t rdata[] = { COUNTRY_LEN, (uint8_t)code[0], (uint8_t)code[1] };

	return (struct request_rr){ country_owner, TYPE_TXT, CLASS_IN, COUNTRY_TTL_S,
		arena_copy_blob(arena, (struct blob){ rdata, sizeof rdata }) };
}

bool
country_read(char out[COUNTRY_TEXT], struct blob rrsets)
{
	struct blob rdata;

	if (rrset_only(rrsets, TYPE_TXT, &rdata) != OK || rdata.len != 1 + COUNTRY_LEN)
		return false;
	for (size_t i = 0; i < COUNTRY_LEN; i++) {
		out[i] = (char)rdata.data[1 + i];
		if (out[i] < 'A' || out[i] > 'Z')
			return false;
	}
	out[COUNTRY_LEN] = '\0';
	return true;
}
