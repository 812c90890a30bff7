/*
 * These functions look like input checks, but the store, the zone, notices and followers also use
 * them to read stored data. If one accepted less, data would vanish at an upgrade. If it accepted
 * more, registrars would disagree. So do not adjust a checksum: see doc/internals/versions.md.
 */
#include "unit/unit.h"

#include "base/quick_hash.h"
#include "base/text.h"
#include "model/attribute.h"
#include "model/calendar.h"
#include "model/contact.h"
#include "model/lrn.h"
#include "model/naptr.h"
#include "model/numbering.h"
#include "model/route_template.h"

#include <string.h>

enum { TEXT_MAX = 255 };

static bool
is_contact(struct blob text)
{
	return contact_type_of(text) != CONTACT_INVALID;
}

static bool
is_text(struct blob text)
{
	return utf8_is_text(text.data, text.len);
}

static bool
is_route(struct blob text)
{
	uint8_t rdata[ROUTE_RDATA_MAX];
	struct writer w = writer_make(rdata, sizeof rdata);

	return route_template_encode(&w, text) == NULL;
}

static bool
is_rule(struct blob text)
{
	struct naptr_rule rule;

	return naptr_rule_make(&rule, text) == OK;
}

static bool
is_digits(struct blob text)
{
	struct digits_range range;

	return pool_digits_read(&range, text);
}

static bool
is_offset(struct blob text)
{
	int minutes;

	return utc_offset_read(&minutes, text);
}

/* A reader has either form. */
static const struct reader_row {
	bool (*accepts)(struct blob text);
	bool (*reads)(unsigned *out, struct blob text);
	const char *sample;
	uint32_t checksum;
} rows[] = {
	{ lrn_is_valid, NULL, "+12015550000", 0xfa0e0184 },
	{ lrn_is_valid, NULL, "D2701", 0x38b8726c },
	{ ocn_is_valid, NULL, "151A", 0xe004f56f },
	{ list_name_is_valid, NULL, "plan", 0xa823929b },
	{ is_contact, NULL, "jo.x@example.net", 0xf5927abd },
	{ is_contact, NULL, "+12015550100", 0xf31497d2 },
	{ is_text, NULL, "\302\251\342\200\223\360\237\223\236a", 0x9d8d43fc },
	{ is_route, NULL, "sip:{last4}@sbc.example", 0xe4d1d3ea },
	{ is_route, NULL, "sip:{last12}@a", 0xff930384 },
	{ is_rule, NULL, "!^.*$!sip:a@b!", 0x73b23c7b },
	{ is_rule, NULL, "!^(\\+?(.*(....)))$!sip:\\3@a!", 0xb6a34dc3 },
	{ is_rule, NULL, "!^\\+1([0-9]{3})(.+)$!sip:\\2@a!", 0x22f66ba7 },
	{ is_digits, NULL, "10-13", 0x211c126b },
	{ is_offset, NULL, "-05:30", 0xce692b17 },
	{ date_is_valid, NULL, "2028-02-29", 0xde8c8b74 },
	{ calendar_holiday_is_valid, NULL, "2027-12-25", 0x63476b59 },
	{ NULL, calendar_read_days_off, "sat,sun", 0xf3cf8fba },
	{ NULL, aging_days_read, "3650", 0x4c7735c2 },
	{ NULL, consent_hours_read, "719", 0x65342fc7 },
	{ NULL, guesses_read, "100", 0x326d594c },
	{ NULL, pending_limit_read, "100", 0x1e0d66d8 },
	{ NULL, quota_read, "100", 0x5c0f9e27 },
};

static bool
accepts(const struct reader_row *row, struct blob text)
{
	unsigned unused;

	return row->accepts != NULL ? row->accepts(text) : row->reads(&unused, text);
}

static uint64_t
add_verdict(uint64_t sum, bool is_accepted)
{
	return fnv_add(sum, blob_of_text(is_accepted ? "y" : "n"));
}

/* Try each length of a sample, and each value of each of its bytes. */
static uint32_t
checksum(const struct reader_row *row)
{
	const size_t len = strlen(row->sample);
	uint64_t sum = FNV_START;
	uint8_t text[TEXT_MAX];

	memset(text, row->sample[len - 1], sizeof text);
	memcpy(text, row->sample, len);
	for (size_t n = 1; n <= sizeof text; n++)
		sum = add_verdict(sum, accepts(row, (struct blob){ text, n }));
	for (size_t i = 0; i < len * 256; i++) {
		text[i / 256]++;
		sum = add_verdict(sum, accepts(row, (struct blob){ text, len }));
	}
	return (uint32_t)(sum >> 32);
}

TEST(readers__any_release__accept_the_same)
{
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		if (!accepts(&rows[i], blob_of_text(rows[i].sample)))
			fail_msg("%s is refused", rows[i].sample);
		const uint32_t sum = checksum(&rows[i]);
		if (sum != rows[i].checksum)
			fail_msg("the reader of %s accepts other texts than before: 0x%08x",
			    rows[i].sample, (unsigned)sum);
	}
}

TEST_MAIN(NULL, NULL)
