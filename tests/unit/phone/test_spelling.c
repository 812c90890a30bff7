/*
 * phone and model/range: what is clear is understood and the rest is
 * refused. No spelling gives other numbers.
 */
#include "unit/unit.h"

#include "phone/spelling_list.h"
#include "model/country.h"

#include <stdio.h>
#include <string.h>

struct row {
	const char *country;
	const char *text;
	const char *parts; /* "": refused */
};

/* Two pools of lengths that their countries do not have. */
static struct plan_entry
find_entry(void *arg, struct tn number)
{
	(void)arg;
	if (tn_is_prefix(tn_of_nibbles(0x4758, 4), number))
		return (struct plan_entry){ .digits = { 14, 14 }, .depth = 4 };
	if (tn_is_prefix(tn_of_nibbles(0x339, 3), number))
		return (struct plan_entry){ .digits = { 7, 7 } };
	return (struct plan_entry){ .digits = { 0, 0 } };
}

static void
check_with(const struct row *row, bool is_typed)
{
	for (; row->text != NULL; row++) {
		struct dial_plan plan = { .find = find_entry };
		struct reason reason = { "" };
		char parts[200] = "";
		struct subject part;
		struct spelling read;
		assert_int_equal(
		    phone_country_named(&plan.country, row->country), row->country[0] != '\0');
		const enum status status = (is_typed ? spelling_parse_typed : spelling_parse)(
		    &read, blob_of_text(row->text), &plan, &reason);
		while (status == OK && range_next(&read.range, &part))
			subject_format(parts + strlen(parts), part);
		if (strcmp(parts, row->parts) != 0)
			fail_msg("%s %s: %s%s", row->country, row->text, parts, reason.text);
		assert_true(status == OK || reason.text[0] != '\0');
	}
}

static void
check(const struct row *row)
{
	check_with(row, false);
}

/* Rule: an abbreviated range is suggested in full, if its end comes after a valid number. */
TEST(spelling_suggest_range__abbreviated__full_range)
{
	static const struct row rows[] = {
		{ "NL", "085 060 0000 tot en met 085 060 0999", "+31850600000..+31850600999" },
		{ "GB", "020 7946 0100-0129", "+442079460100..+442079460129" },
		{ "GB", "020 7946 0100 to 29", "+442079460100..+442079460129" },
		{ "GB", "020 7946 0100..0129", "+442079460100..+442079460129" },
		{ "GB", "020 7946 0100 - 020 7946 0129", "+442079460100..+442079460129" },
		{ "BR", "(11) 3333-0100 a 3333-0129", "+551133330100..+551133330129" },
		{ "US", "201-555-0100-0129", "+12015550100..+12015550129" },
		{ "DE", "030 110000-20-29", "+493011000020..+493011000029" },
		{ "ES", "93 456 XXXX", "+34934560000..+34934569999" },
		{ "GB", "020 7946 0129-0100", "" },
		{ "GB", "020 7946 0100-0100", "" },
		{ "GB", "0100-0129", "" },
		{ "US", "201-555-0123", "" },
		{ "GB", "020 7946 0100-", "" },
		{ "GB", "-", "" },
	};

	for (const struct row *row = rows; row < rows + sizeof rows / sizeof rows[0]; row++) {
		struct dial_plan plan = { .find = NULL };
		char text[RANGE_TEXT] = "";
		struct range range;
		assert_true(phone_country_named(&plan.country, row->country));
		if (spelling_suggest_range(&range, blob_of_text(row->text), &plan))
			range_format(text, range);
		assert_string_equal(text, row->parts);
	}
}

/* The rules have their own list of countries. */
TEST(phone_country_of__any_code__can_be_stored)
{
	struct country country;
	char stored[COUNTRY_TEXT];
	char text[12];

	for (int i = 100; i < 1000; i++) {
		snprintf(text, sizeof text, "%d", i);
		if (phone_country_of(&country, text) && strcmp(country.region, "001") != 0)
			assert_true(country_parse(stored, country.region));
	}
	for (int i = 0; i < 26 * 26; i++) {
		snprintf(text, sizeof text, "%c%c", 'a' + i / 26, 'A' + i % 26);
		assert_int_equal(country_parse(stored, text), phone_country_named(&country, text));
	}
}

TEST(phone_lengths__prefix__longer_numbers_of_its_country)
{
	struct digits_range digits;

	assert_true(phone_lengths(&digits, tn_of_nibbles(0x1201, 4)));
	assert_true(digits.min == 11 && digits.max == 11);
	assert_true(phone_lengths(&digits, tn_of_nibbles(0x493023125, 9)));
	assert_true(digits.min == 10 && digits.max == 15);
	assert_false(phone_lengths(&digits, tn_of_nibbles(0x12015550123, 11)));
	assert_false(phone_lengths(&digits, tn_of_nibbles(0x999, 3)));
}

TEST(spelling_parse__international__number)
{
	static const struct row rows[] = {
		{ "", "+49 (0)30 555123", "+4930555123" },
		{ "", "0049 (0)30/555123", "" },
		{ "", "0044 (020) 7946 0101", "" },
		{ "", "+49030555123", "" },
		{ "", "+39 06 1234567", "+39061234567" },
		{ "", "+7 800 555-35-35", "+78005553535" },
		{ "", "+1201555012", "" },
		{ "", "+1", "" },
		{ "", "+50", "" },
		{ "", "493023125101.0", "" },
		{ "", "4.42079E+11", "" },
		{ "", "'+1.2015550123", "+12015550123" },
		{ "", "tel:+1-201-555-0123", "+12015550123" },
		{ "", "+1\u00a0201\u202f555\u20110123\u200e", "+12015550123" },
		{ "", "+49 30 23125 - 200", "+493023125200" },
		{ "", "+39 (0)6 1234567", "" },
		{ "", "+4930 (0)555123", "" },
		{ "", "030 555123", "" },
		{ "", "011 44 20 7946 0103", "" },
		{ "", "4721100000-999", "" },
		{ "", "+1 800 FLOWERS", "" },
		{ "", "+12015550123 x12", "" },
		{ "", "1234567890123456", "" },
		{ "", "00", "" },
		{ "", "", "" },
		{ 0 },
	};

	check(rows);
}

TEST(spelling_parse__national__number)
{
	static const struct row rows[] = {
		{ "DE", "(030) 555123", "+4930555123" },
		{ "49", "30 555123", "+4930555123" },
		{ "DE", "0043 1 555123", "+431555123" },
		{ "DE", "4930 555123", "+4930555123" },
		{ "DE", "030 (0)555123", "" },
		{ "IT", "06 1234567", "+39061234567" },
		{ "RU", "8 900 000-00-01", "+79000000001" },
		{ "RU", "812 123-45-67", "+78121234567" },
		{ "RU", "8 10 44 20 7946 0123", "+442079460123" },
		{ "hu", "06 30 123 4567", "+36301234567" },
		{ "NO", "47 12 34 56", "+4747123456" },
		{ "US", "(201) 555-0123", "+12015550123" },
		{ "+1", "1 201 555 0123", "+12015550123" },
		{ "US", "011 49 (0)30 555123", "+4930555123" },
		{ "US", "555-0123", "" },
		{ "US", "030 555 1234", "" },
		{ "NO", "58 0000 000 001", "+47580000000001" },
		{ "FR", "09 12 34", "+3391234" },
		{ "FR", "09 12 34 56", "" },
		{ "FR", "09 12 34 56 78", "+33912345678" }, /* valid, so the rules decide */
		{ 0 },
	};

	check(rows);
}

TEST(spelling_parse__without_a_plus__clear_or_refused)
{
	static const struct row rows[] = {
		{ "US", "12015550123", "+12015550123" },
		{ "US", "273 555 0100", "+12735550100" }, /* an unknown area code */
		{ "US", "1212555010", "" },
		{ "US", "442079460123", "" },
		{ "US", "00442079460123", "" },
		{ "CA", "20455501255", "" },
		{ "IT", "393 123 4567", "+393931234567" },
		{ "IT", "393931234567", "+393931234567" },
		{ "IT", "212345679", "" },
		{ "IN", "9198765432", "+919198765432" },
		{ "KZ", "7012345678", "+77012345678" },
		{ "KZ", "87012345678", "+77012345678" },
		{ "DE", "4921123456", "" },
		{ "DE", "+49 030 23125100", "" },
		{ "DE", "+49 30 231256 \u2013 67", "+493023125667" },
		{ "GB", "496 0123", "" },
		{ "AR", "011 15 2345-6789", "+5491123456789" },
		{ "", "442079460123", "+442079460123" },
		{ "", "44 20 7946 0123", "" },
		{ "", "2015550123", "" },
		{ 0 },
	};

	check(rows);
}

/* An error is written "!", and a further column in brackets. */
static void
check_list(bool has_columns, const char *text, const char *expected)
{
	char found[200] = "";
	struct arena arena;

	arena_init(&arena);
	for (const struct list_item *item = spelling_parse_list(&arena, blob_of_text(text),
		 has_columns ? LIST_MIXED : LIST_NUMBERS, &(struct dial_plan){ .find = find_entry },
		 (struct list_limits){ 100, 1000 });
	    item != NULL; item = item->next) {
		if (item->error != NULL)
			strcat(found, "!");
		else
			range_format(found + strlen(found), item->spelling.range);
		for (size_t i = 0; i < item->n_cells; i++)
			snprintf(found + strlen(found), 40, "[%.*s]", (int)item->cells[i].len,
			    item->cells[i].data);
	}
	arena_fini(&arena);
	assert_string_equal(found, expected);
}

TEST(spelling_parse_list__blanks__no_number_is_cut_or_dropped)
{
	check_list(false, "+1 201 592 0050 +1 201*", "+12015920050+1201*");
	check_list(false, "+3391234 +3391235", "+3391234+3391235");
	check_list(false, "+1 201 592 0050 7", "!");
	check_list(false, "+4930555123 4930*", "!");
	check_list(false, "4930123 4930124", "!");
	check_list(false, "3391 3392", "!");
	check_list(true, "+1 201 592 0050 - 0040", "!");
	check_list(true, "+12015920050 - +12015920059", "!");
	check_list(false, "+12015920050 to +12015920059", "!");
	check_list(true, "# a\r\n+3391234, +3391235", "+3391234+3391235");
	check_list(true, "+1 201 592 0050 493821", "+12015920050[493821]");
	check_list(true, "+3391234;\"A, Inc\";;7", "+3391234[A, Inc][][7]");
}

TEST(spelling_parse__dialed_across_country_codes__refused_with_the_number)
{
	static const struct row rows[] = {
		{ "FR", "02 62 42 00 01", "+262262420001" },
		{ "FR", "0033 6 90 00 12 34", "+590690001234" },
		{ "FR", "0700 60 0000 001", "+594700600000001" },
		{ "FR", "05 08 41 00 00", "+508410000" },
		{ "FR", "0596300000..0596300099", "+596596300000..+596596300099" },
		{ "RE", "01 99 00 00 01", "+33199000001" },
		{ "GP", "06 96 20 12 34", "+596696201234" },
		{ "IE", "048 9649 6001", "+442896496001" },
		{ "IT", "0549 886377", "+3780549886377" },
	};
	static const struct row others[] = {
		{ "FR", "+33 2 62 42 00 01", "+33262420001" }, /* it may be stored */
		{ "FR", "02 61 91 00 01", "+33261910001" },
		{ "FR", "0589999999..0590000000", "" },
		{ "RE", "02 62 42 00 01", "+262262420001" },
		{ "IE", "047 81234", "+3534781234" },
		{ "SM", "0549 886377", "+3780549886377" },
		{ 0 },
	};

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct dial_plan plan = { .lengths = UINT32_MAX };
		struct spelling read;
		struct reason reason;
		assert_true(phone_country_named(&plan.country, rows[i].country));
		assert_int_equal(spelling_parse(&read, blob_of_text(rows[i].text), &plan, &reason),
		    ERR_MALFORMED);
		assert_string_equal(strchr(reason.text, '+'), rows[i].parts);
	}
	check(others);
}

TEST(spelling_parse_list__misspelled_range__refused_as_a_whole)
{
	static const char *const lines[] = { "+43 720 881020 - 0720 881029",
		"+43 316 8720 1000-1099", "+43 316 8720 1000\u20131099 Huber",
		"+43 316 8720 1000 bis 1099", "+43 316 8720 1000 -1099", "+43 316 8720 1000/1099",
		"+43 316 8720 10xx", "+43 662 8044 2000..2099", "+43 662 8044 2000 \u2026 2099",
		"+49 30 2312 5100 - 5129", "+1 201 555 0100 -0199", "+31 20 710 1000 t/m 1099",
		"+31207101000 tot en met +31207101099", "+27 11 452 7800 & 7801",
		"+49 30 123456-00 bis -99" };

	for (size_t i = 0; i < sizeof lines / sizeof lines[0]; i++)
		check_list(true, lines[i], "!");
	check_list(true, "+31 20 710 3000 Al Noor 2", "+31207103000[Al Noor 2]");
	check_list(true, "+31 20 710 3000 van der Berg", "+31207103000[van der Berg]");
	check_list(true, "+1 201 555 0123 7K3M-9QX2", "+12015550123[7K3M-9QX2]");
	check_list(true, "+1 201 555 0123,1234-5678", "+12015550123[1234-5678]");
	check_list(true, "+12015550123 1234-5678", "+12015550123[1234-5678]");
	check_list(true, "+49 30 23125 - 200 Huber - Fax", "+493023125200[Huber - Fax]");
}

/* A blank at the end keeps a text off the fast path. */
TEST(spelling_parse__bare_digits__same_as_with_a_blank)
{
	static const char *const texts[] = { "12015550123456789012345678",
		"+12015550123456789012345678", "+49030555123", "004930555123", "030555123",
		"1201555*", "1201+5550123", "12015550123.0" };
	struct dial_plan plan = { .find = find_entry };

	assert_true(phone_country_named(&plan.country, "DE"));
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		for (size_t len = 0; len <= strlen(texts[i]); len++) {
			struct reason why[2] = { { "" }, { "" } };
			struct spelling got[2];
			char text[PHONE_TEXT];
			snprintf(text, sizeof text, "%.*s ", (int)len, texts[i]);
			const struct blob bare = { (const uint8_t *)text, len };
			assert_int_equal(spelling_parse(&got[0], bare, &plan, &why[0]),
			    spelling_parse(&got[1], blob_of_text(text), &plan, &why[1]));
			assert_string_equal(why[0].text, why[1].text);
			assert_int_equal(got[0].range.first.packed, got[1].range.first.packed);
			assert_int_equal(got[0].range.last.packed, got[1].range.last.packed);
			assert_int_equal(got[0].range.is_block, got[1].range.is_block);
		}
	}
}

TEST(spelling_parse__block__needs_a_plus)
{
	static const struct row rows[] = {
		{ "GB", "+44 (0)20 7946*", "+44207946*" },
		{ "US", "1201555*", "+1201555*" },
		{ "", "44207946*", "+44207946*" },
		{ "GB", "020 7946*", "" },
		{ "GB", "+44 020 7946*", "" },
		{ "GB", "+44 (0)*", "" },
		{ "GB", "001201555*", "" },
		{ "US", "201555*", "" },
		{ "IT", "393*", "" },
		{ "", "0044 20*", "" },
		{ "GB", "4420*", "" },
		{ "GB", "0*", "" },
		{ "GB", "00*", "" },
		{ "US", "011*", "" },
		{ "RU", "810*", "" },
		{ 0 },
	};

	check(rows);
}

TEST(spelling_parse_typed__national_block__clear_or_refused)
{
	static const struct row rows[] = {
		{ "GB", "020 7946*", "+44207946*" },
		{ "US", "(201) 555*", "+1201555*" },
		{ "US", "212*", "+1212*" },
		{ "US", "1 201*", "+1201*" },
		{ "IT", "06 12*", "+390612*" },
		{ "IT", "347*", "+39347*" },
		{ "ES", "91*", "+3491*" },
		{ "RU", "495*", "+7495*" },
		{ "HU", "06 1*", "+361*" },
		{ "US", "44*", "" },
		{ "US", "4758*", "" }, /* the registry has +4758 */
		{ "US", "011 44*", "" },
		{ "US", "020*", "" },
		{ "GB", "4420*", "" },
		{ "GB", "20 7946*", "" },
		{ "GB", "00 1*", "" },
		{ "GB", "0*", "" },
		{ "IT", "393*", "" },
		{ "IT", "00*", "" },
		{ "RU", "812*", "" },
		{ "FR", "0262*", "" },
		{ "", "020 7946*", "" },
		{ 0 },
	};

	check_with(rows, true);
}

TEST(spelling_parse_typed__short_range__read_only_if_it_is_one_block)
{
	static const struct row rows[] = {
		{ "GB", "020 7946 0000-0999", "+442079460*" },
		{ "GB", "020 7946 0100 \u2013 199", "+4420794601*" },
		{ "US", "201-555-0100-0199", "+120155501*" },
		{ "DE", "089 444400-99", "+498944440099" }, /* it can be one number */
		{ "GB", "020 7946 0100-0129", "" },
		{ "GB", "020 7946 0100-0299", "" },
		{ "GB", "020 7946 0100-9", "" },
		{ "GB", "020 7946 0100 & 0199", "" },
		{ "GB", "020 7946 01xx", "" },
		{ "GB", "", "" },
		{ 0 },
	};

	check_with(rows, true);
}

TEST(spelling_parse_list__remark_with_digits__is_a_column)
{
	check_list(true, "+12015550100 room 12", "+12015550100[room 12]");
	check_list(true, "+1 201 555 0100 desk no. 0129", "+12015550100[desk no. 0129]");
	check_list(true, "+12015550100 # 12", "+12015550100[# 12]");
	check_list(true, "+12055550100,AL,35203", "+12055550100[AL][35203]");
	check_list(true, "+12015550100\t-\t918273", "+12015550100[-][918273]");
}

TEST(spelling_parse_list__range_across_cells__refused_as_a_whole)
{
	static const char *const lines[] = { "+12015550100\tto\t+12015550109",
		"+12015550100\tTo\t12015550109\tAcme", "+12015550100\t\tbis\t0109",
		"+12015550100 to\t+12015550109", "+12015550100\tto +12015550109",
		"+12015550100;\u2013;+12015550109", "\"+12015550100\",\"to\",\"+12015550109\"",
		"+12015550100 TO +12015550109" };

	for (size_t i = 0; i < sizeof lines / sizeof lines[0]; i++)
		check_list(true, lines[i], "!");
}

TEST(spelling_parse__range__fewest_parts)
{
	static const struct row rows[] = {
		{ "", "12015550099..12015550210",
		    "+12015550099+120155501*+1201555020*+12015550210" },
		{ "", "+12015550123..+12015550123", "+12015550123" },
		{ "", "999999999999990..999999999999999", "+99999999999999*" },
		{ "GB", "020 7946 0000 .. 020 7946 0999", "+442079460*" },
		{ "", "+3391000..+3391999", "+3391*" },
		{ "", "47580000000000..47589999999999", "+4758*" },
		{ "", "+1 201 555 0130 \u2013 0139", "" },
		{ "US", "201-555-0130-201-555-0139", "" },
		{ "", "+49 30 23125 \u2013 100", "+493023125100" },
		{ "", "+49 30 1234500 - 99", "+4930123450099" },
		{ "", "+49 30 1234500 to 99", "" },
		{ "", "12015550100..199", "" },
		{ "", "12015550199..12015550100", "" },
		{ "", "12015550100...12015550199", "" },
		{ "", "1201555*..1201556*", "" },
		{ "", "4500000000..4799999999", "" },
		{ "", "12015550100..", "" },
		{ 0 },
	};

	check(rows);
}

TEST(spelling_parse__range_lacks_a_digit__refused)
{
	static const struct row rows[] = {
		{ "", "1201555000..1201555999", "" },
		{ "", "44207946000..44207946999", "" },
		{ "", "4758000000000..4758000000999", "" },
		{ 0 },
	};

	check(rows);
}

TEST(spelling_format__any_number__same_digits_in_groups)
{
	static const char *const texts[] = { "+1 201 555 0123", "+44 20 7946 0123",
		"+39 06 123 4567", "+44 20 7946*", "+1 201 555*", "+1 201 555", "+44*", "+44", "+4",
		"+39 000", "+999123", "+1 23456789012345*" };
	char text[PHONE_TEXT];
	struct subject subject;
	struct spelling read;

	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		assert_int_equal(spelling_parse(&read, blob_of_text(texts[i]),
				     &(struct dial_plan){ .lengths = UINT32_MAX }, NULL),
		    OK);
		assert_true(range_next(&read.range, &subject));
		assert_string_equal(spelling_format(text, subject), texts[i]);
	}
}

TEST_MAIN(NULL, NULL)
