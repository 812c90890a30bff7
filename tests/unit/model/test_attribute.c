/*
 * model/attribute: which values an attribute may have, and at which names.
 * A new attribute gets its rows here.
 */
#include "unit/unit.h"

#include "model/attribute.h"

#include <string.h>

struct row {
	const char *text; /* attribute=value */
	enum name_kind kind;
	enum error_code error_code; /* ERROR_CODE_NONE: allowed */
};

static const struct row rows[] = {
	{ "ocn=1510", NAME_NUMBER, ERROR_CODE_NONE },
	{ "ocn=15A0", NAME_BLOCK, ERROR_CODE_NONE },
	{ "ocn=12345678901234567", NAME_NUMBER, ERROR_CODE_INVALID_VALUE },
	{ "ocn=151a", NAME_NUMBER, ERROR_CODE_INVALID_VALUE },
	{ "ocn=1510", NAME_OCN, ERROR_CODE_UNKNOWN_ATTRIBUTE },
	{ "cnam=ACME CORP", NAME_NUMBER, ERROR_CODE_NONE },
	{ "cnam=", NAME_NUMBER, ERROR_CODE_INVALID_VALUE },
	{ "cnam=caf\xc3\xa9", NAME_NUMBER, ERROR_CODE_NONE },
	{ "cnam=e\xcc\x81", NAME_NUMBER, ERROR_CODE_INVALID_VALUE },        /* combining accent */
	{ "cnam=\xef\xbc\x82", NAME_NUMBER, ERROR_CODE_INVALID_VALUE },     /* full-width quote */
	{ "cnam=\xca\xba", NAME_NUMBER, ERROR_CODE_INVALID_VALUE },         /* double prime */
	{ "cnam=\xe2\x80\xae", NAME_NUMBER, ERROR_CODE_INVALID_VALUE },     /* right-to-left */
	{ "cnam=\xc2\x85", NAME_NUMBER, ERROR_CODE_INVALID_VALUE },         /* next line */
	{ "cnam=\xc1\x81", NAME_NUMBER, ERROR_CODE_INVALID_VALUE },         /* overlong A */
	{ "cnam=\xc3", NAME_NUMBER, ERROR_CODE_INVALID_VALUE },             /* incomplete */
	{ "cnam=\xf0\x90\x83\xa9", NAME_NUMBER, ERROR_CODE_INVALID_VALUE }, /* U+100E9 */
	{ "lrn=2015550199", NAME_NUMBER, ERROR_CODE_NONE },
	{ "lrn=+D2701", NAME_NUMBER, ERROR_CODE_INVALID_VALUE },
	{ "lrn=1", NAME_NUMBER, ERROR_CODE_INVALID_VALUE },
	{ "lrn=22", NAME_NUMBER, ERROR_CODE_NONE },
	{ "lrn=12015550199", NAME_NUMBER, ERROR_CODE_INVALID_VALUE },
	{ "default-lrn=12015550199", NAME_OCN, ERROR_CODE_INVALID_VALUE },
	{ "lrn=02015550199", NAME_NUMBER, ERROR_CODE_NONE },
	{ "lrn=D2015550199", NAME_NUMBER, ERROR_CODE_NONE },
	{ "status=assigned", NAME_NUMBER, ERROR_CODE_NONE },
	{ "status=sold", NAME_NUMBER, ERROR_CODE_INVALID_VALUE },
	{ "locality=Montr\xc3\xa9"
	  "al",
	    NAME_BLOCK, ERROR_CODE_NONE },
	{ "locality=Montreal", NAME_NUMBER, ERROR_CODE_UNKNOWN_ATTRIBUTE },
	{ "location=Montreal", NAME_NUMBER, ERROR_CODE_UNKNOWN_ATTRIBUTE },
	{ "location=Montreal", NAME_BLOCK, ERROR_CODE_UNKNOWN_ATTRIBUTE },
	{ "location=Montreal", NAME_ENTRY, ERROR_CODE_UNKNOWN_ATTRIBUTE },
	{ "assignee=Bob", NAME_WHOIS_NUMBER, ERROR_CODE_NONE },
	{ "assignee=Bob", NAME_NUMBER, ERROR_CODE_UNKNOWN_ATTRIBUTE },
	{ "note=overdue", NAME_WHOIS_NUMBER, ERROR_CODE_NONE },
	{ "note=overdue", NAME_NUMBER, ERROR_CODE_UNKNOWN_ATTRIBUTE },
	{ "note=overdue", NAME_ENTRY, ERROR_CODE_UNKNOWN_ATTRIBUTE },
	{ "line_type=toll-free", NAME_NUMBER, ERROR_CODE_NONE },
	{ "line_type=voip", NAME_ENTRY, ERROR_CODE_NONE },
	{ "line_type=mobile", NAME_OCN, ERROR_CODE_NONE },
	{ "line_type=cell", NAME_NUMBER, ERROR_CODE_INVALID_VALUE },
	{ "mcc=001", NAME_OCN, ERROR_CODE_NONE },
	{ "mcc=01", NAME_OCN, ERROR_CODE_INVALID_VALUE },
	{ "mcc=310", NAME_NUMBER, ERROR_CODE_UNKNOWN_ATTRIBUTE },
	{ "mnc=01", NAME_OCN, ERROR_CODE_NONE },
	{ "mnc=0001", NAME_OCN, ERROR_CODE_INVALID_VALUE },
	{ "mnc=+1", NAME_OCN, ERROR_CODE_INVALID_VALUE },
	{ "pool=open", NAME_POOL, ERROR_CODE_NONE },
	{ "pool=shut", NAME_POOL, ERROR_CODE_INVALID_VALUE },
	{ "x-site=3", NAME_NUMBER, ERROR_CODE_NONE },
	{ "site=3", NAME_NUMBER, ERROR_CODE_UNKNOWN_ATTRIBUTE },
};

/* Rule: an attribute is allowed exactly where and as attribute.def says. */
TEST(attribute_check__every_kind_of_value__as_in_the_table)
{
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		const struct row *row = &rows[i];
		uint8_t rdata[256] = { (uint8_t)strlen(row->text) };
		struct attribute attribute;
		enum error_code error_code = ERROR_CODE_NONE;
		struct reason reason = { "" };

		memcpy(rdata + 1, row->text, rdata[0]);
		assert_true(attribute_read(&attribute, (struct blob){ rdata, 1u + rdata[0] }));
		enum status status = attribute_check(&attribute, row->kind, &error_code, &reason);
		if ((status == OK) != (row->error_code == ERROR_CODE_NONE) ||
		    (status != OK && error_code != row->error_code))
			fail_msg("%s: status %d, error code %d: %s", row->text, status, error_code,
			    reason.text);
	}
}

TEST(attribute_check__long_caller_name__counts_characters)
{
	struct attribute name = { ATTRIBUTE_CNAM, blob_of_text("cnam"),
		blob_of_text("M\303\274ller 89012345") };
	struct reason warning = { "" };
	enum error_code error_code;

	assert_int_equal(attribute_check(&name, NAME_NUMBER, &error_code, &warning), OK);
	assert_string_equal(warning.text, "");
	name.value = blob_of_text("M\303\274ller 890123456");
	assert_int_equal(attribute_check(&name, NAME_NUMBER, &error_code, &warning), OK);
	assert_string_equal(warning.text, "cnam: telephones show 15 characters");
}

TEST(attribute_safety_error__letter_in_two_strings__refused)
{
	assert_null(attribute_safety_error(blob_of_text("\5cnam=\2\303\274")));
	assert_non_null(attribute_safety_error(blob_of_text("\6cnam=\303\1\274")));
	assert_non_null(attribute_safety_error(blob_of_text("\7cnam=\303\274\1\"")));
}

TEST_MAIN(NULL, NULL)
