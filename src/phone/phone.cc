/*
 * The C interface to libphonenumber. The library gets nothing but digits, since
 * it would also accept letters and extensions.
 */
extern "C" {
#include "phone/phone.h"
#include "model/country.h"
}

/* config.h may define this, and protobuf's headers would then differ from those
 * that the library was built with. */
#undef __SANITIZE_ADDRESS__

#include <phonenumbers/phonenumberutil.h>

#include <atomic>
#include <cctype>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <mutex>

using i18n::phonenumbers::PhoneNumber;
using std::string;
using Util = i18n::phonenumbers::PhoneNumberUtil;

enum { DIGITS_MAX = 15, CODE_MAX = 3, CODES = 1000, EXIT_CODE_MAX = 6 };

static const Util &
util()
{
	return *Util::GetInstance();
}

static bool
describe(struct country *out, const string &region, int code)
{
	string trunk;

	*out = {};
	if (code <= 0 || code > 999 || region == "ZZ")
		return false;
	if (region != "001")
		util().GetNddPrefixForRegion(region, true, &trunk);
	region.copy(out->region, sizeof out->region - 1);
	std::to_string(code).copy(out->code, sizeof out->code - 1);
	trunk.copy(out->trunk, sizeof out->trunk - 1);
	return true;
}

static uint32_t
find_lengths(const struct country *country, bool only_subscribers)
{
	PhoneNumber number;
	uint32_t lengths = 0;

	number.set_country_code(atoi(country->code));
	for (size_t n = strlen(country->code) + 1; n <= DIGITS_MAX; n++) {
		number.set_national_number(10 * number.national_number() + 2);
		if (util().IsPossibleNumberForTypeWithReason(
			number, only_subscribers ? Util::FIXED_LINE_OR_MOBILE : Util::UNKNOWN) ==
		    Util::IS_POSSIBLE)
			lengths |= 1u << n;
	}
	return lengths;
}

/* The cached facts about one country code. An import needs them for every number. */
struct code_facts {
	struct country country;
	/* The results of phone_length_mask, indexed by only_subscribers. */
	uint32_t lengths[2];
};

static const code_facts &
facts_of(int code)
{
	static std::once_flag once[CODES];
	static std::atomic<bool> is_known[CODES];
	static code_facts all[CODES];

	/* An import asks several times for each row, and call_once is slow even when it is done. */
	if (is_known[code].load(std::memory_order_acquire))
		return all[code];
	std::call_once(once[code], [code] {
		code_facts &facts = all[code];
		string region;
		util().GetRegionCodeForCountryCode(code, &region);
		if (!describe(&facts.country, region, code))
			return;
		facts.lengths[0] = find_lengths(&facts.country, false);
		facts.lengths[1] = find_lengths(&facts.country, true);
	});
	is_known[code].store(true, std::memory_order_release);
	return all[code];
}

bool
phone_country_of(struct country *out, const char *digits)
{
	int code = 0;

	*out = {};
	for (int i = 0; i < CODE_MAX && out->code[0] == '\0' && digits[0] != '0' &&
	    digits[i] >= '0' && digits[i] <= '9';
	    i++) {
		code = 10 * code + digits[i] - '0';
		*out = facts_of(code).country;
	}
	return out->code[0] != '\0';
}

uint32_t
phone_length_mask(const struct country *country, bool only_subscribers)
{
	int code = 0;

	for (const char *digit = country->code; *digit != '\0'; digit++)
		code = 10 * code + *digit - '0';
	return facts_of(code).lengths[only_subscribers];
}

bool
phone_country_named(struct country *out, const char *name)
{
	const char *code = name + (name[0] == '+');
	char region[COUNTRY_TEXT];

	if (phone_country_of(out, code))
		return strcmp(out->code, code) == 0 && strcmp(out->region, "001") != 0;
	return country_parse(region, name) &&
	    describe(out, region, util().GetCountryCodeForRegion(region));
}

/* Convert digits to the library's type. Unlike the library's Parse, this never drops or rewrites
 * digits. */
static PhoneNumber
number_of(const string &digits)
{
	struct country country;
	PhoneNumber number;

	phone_country_of(&country, digits.c_str());
	const char *national = digits.c_str() + strlen(country.code);
	number.set_country_code(atoi(country.code));
	number.set_national_number(strtoull(national, NULL, 10));
	number.set_italian_leading_zero(national[0] == '0');
	number.set_number_of_leading_zeros(
	    (int)strspn(national, "0") - (number.national_number() == 0));
	return number;
}

bool
phone_is_valid(const char *digits)
{
	return util().IsValidNumber(number_of(digits));
}

/* The library does not reveal a country's exit codes, and parses only complete numbers. So append a
 * known foreign number to each prefix of `dialed`, and see whether the library reads the result as
 * an international call to that number. */
size_t
phone_exit_code_len(const struct country *country, const char *dialed)
{
	for (size_t n = 1; n <= strlen(dialed) && n <= EXIT_CODE_MAX; n++) {
		PhoneNumber number;
		util().ParseAndKeepRawInput(
		    string(dialed, n) + "97226791234", country->region, &number);
		if (number.country_code_source() == PhoneNumber::FROM_NUMBER_WITH_IDD &&
		    number.country_code() == 972 && number.national_number() == 26791234)
			return n;
	}
	return 0;
}

bool
phone_read_national(char out[PHONE_TEXT], const struct country *country, const char *dialed)
{
	PhoneNumber number;
	string national;

	if (util().ParseAndKeepRawInput(dialed, country->region, &number) !=
		Util::NO_PARSING_ERROR ||
	    number.country_code_source() == PhoneNumber::FROM_NUMBER_WITH_IDD)
		return false;
	util().GetNationalSignificantNumber(number, &national);
	snprintf(out, PHONE_TEXT, "%s%s", country->code, national.c_str());
	return true;
}

/* The library formats only complete numbers. So pad a prefix with the digit 2 until it is a valid
 * number, or has the country's greatest length. */
static string
complete(const struct country *country, const string &prefix)
{
	const uint32_t lengths = phone_length_mask(country, true);
	string longest = prefix;

	for (string digits = prefix + '2'; lengths >> digits.size() != 0; digits += '2') {
		longest = digits;
		if ((lengths >> digits.size() & 1) != 0 && phone_is_valid(digits.c_str()))
			break;
	}
	return longest;
}

void
phone_format(char out[PHONE_TEXT], const char *digits, bool is_prefix)
{
	struct country country;
	string grouped;
	string text = "+";

	if (phone_country_of(&country, digits))
		util().Format(number_of(is_prefix ? complete(&country, digits) : digits),
		    Util::INTERNATIONAL, &grouped);
	/* Take only the positions of the spaces from the library, and the digits from the
	 * caller. */
	for (size_t i = 1; i < grouped.size() && *digits != '\0'; i++) {
		if (isdigit((unsigned char)grouped[i]))
			text += *digits++;
		else if (text.back() != ' ')
			text += ' ';
	}
	snprintf(out, PHONE_TEXT, "%s%s", text.c_str(), digits);
}
