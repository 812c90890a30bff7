/*
 * Records that a common secondary refuses. The system test test_odd_records.py
 * has many more and asks the secondaries.
 */
#include "unit/unit.h"

#include "dns/rdata.h"
#include "rules/update/secondary_compat.h"

#define DATA(text) { (const uint8_t *)text, sizeof text - 1 }

/* One row for each rule: accepted, refused. */
TEST(secondary_compat_error__each_rule__told)
{
	static const struct {
		uint16_t type;
		struct blob good;
		struct blob bad;
	} rows[] = {
		{ TYPE_CERT, DATA("\0\1\0\0\0a"), DATA("\0\1\0\0\0") },
		{ TYPE_DS,
		    DATA("\0\1\10\1"
			 "01234567890123456789"),
		    DATA("\0\1\10\1"
			 "0123456789012345678") },
		{ TYPE_SSHFP,
		    DATA("\1\1"
			 "01234567890123456789"),
		    DATA("\1\1"
			 "x") },
		{ TYPE_DNSKEY, DATA("\1\0\3\15x"), DATA("\1\0\3\375x") },
		{ TYPE_SVCB, DATA("\0\1\0\0\3\0\2\1\273"), DATA("\0\1\0\0\3\0\1x") },
		{ TYPE_SVCB, DATA("\0\1\0\0\10\0\0"), DATA("\0\1\0\0\10\0\1x") }, /* ohttp */
		{ TYPE_HTTPS, DATA("\0\0\1a\0"), DATA("\0\0\1a\0\0\3\0\2\1\273") },
		{ 65400, DATA("x"), DATA("") },
		{ 1000, DATA("x"), DATA("") },
	};

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		const char *fault = secondary_compat_error(rows[i].type, rows[i].good);
		if (fault != NULL)
			fail_msg("row %zu: %s", i, fault);
		if (rows[i].bad.len > 0 &&
		    secondary_compat_error(rows[i].type, rows[i].bad) == NULL)
			fail_msg("row %zu: accepted", i);
	}
	/* X25: secondaries check its data, the registry does not know it */
	assert_non_null(secondary_compat_error(19, (struct blob)DATA("\0011")));
}

TEST_MAIN(NULL, NULL)
