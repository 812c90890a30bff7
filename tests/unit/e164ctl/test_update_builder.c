/*
 * Orders as DNS UPDATE messages, in the forms of doc/update.md (RFC 2136 2.4,
 * 2.5).
 */
#include "unit/unit.h"

#include "e164ctl/update_builder.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "unit/temp_dir.h"
#include "e164ctl/zonefile/rdata_text.h"

#include <string.h>

static const struct dname zone = { .bytes = "\4e164\7example", .len = 14 };

static struct order order;
static struct remote_message m;
static struct update_builder builder;
static struct reason reason;

/* Make an order for a number or block, with up to three words. */
static void
begin(const char *subject, const char *one, const char *two, const char *three)
{
	static char words[3][300];
	static char *list[3] = { words[0], words[1], words[2] };
	const char *given[] = { one, two, three };

	order = (struct order){ .words = list, .ttl = 300 };
	require(subject_parse(&order.subject, subject, strlen(subject), NULL) ==
	    OK);
	for (int i = 0; i < 3 && given[i] != NULL; i++) {
		snprintf(words[i], sizeof words[i], "%s", given[i]);
		order.n_words++;
	}
	builder = (struct update_builder){
		.order = &order, .zone = &zone, .ocn = "1510", .update = &m
	};
	reason.text[0] = '\0';
	remote_begin(&m, OPCODE_UPDATE, &zone, TYPE_SOA, CLASS_IN);
}

/* Write the records of the message as "name type class data", prerequisites
 * first. */
static const char *
written(void)
{
	static char text[4096];
	static char data[RDATA_TEXT_MAX];
	static uint8_t rdata[65535];
	struct message read;
	struct message_rr rr;
	size_t used = 0;

	require(message_parse(&read, m.bytes, writer_len(&m.w)) == OK);
	size_t at = message_records(&read);
	text[0] = '\0';
	for (unsigned i = 0; i < read.counts[SECTION_ANSWER] +
		 (unsigned)read.counts[SECTION_AUTHORITY];
	     i++) {
		char name[NAME_TEXT_MAX];
		char type[TYPE_TEXT_MAX];
		struct dname owner;
		size_t len = 0;
		at = message_rr_at(&read, at, &rr);
		size_t pos = rr.owner;
		require(dname_read(&owner, m.bytes, read.len, &pos) == OK);
		data[0] = '\0';
		if (rr.rdlen > 0) {
			require(rdata_read(rdata, sizeof rdata, &len, rr.type,
				    m.bytes, read.len, rr.rdata,
				    rr.rdlen) == OK);
			(void)rdata_format(data, rr.type,
			    (struct blob){ rdata, len });
		}
		used += (size_t)snprintf(text + used, sizeof text - used,
		    "%s%.*s %u %s %u %s\n",
		    i < read.counts[SECTION_ANSWER] ? "? " : "",
		    (int)(strlen(dname_format(name, sizeof name, &owner)) -
			strlen(".e164.example.")),
		    name, rr.ttl, type_format(type, rr.type), rr.rclass, data);
	}
	return text;
}

/* Allocation: the name must not exist (2.4.5); the holder is the OCN of the
 * key. */
static void
builder_allocate__number__free_and_mine(void **state)
{
	(void)state;
	begin("1201", "cnam=ACME", NULL, NULL);
	assert_int_equal(builder_allocate(&builder, &reason), OK);
	assert_string_equal(written(),
	    "? 1.0.2.1 0 TYPE255 254 \n"
	    "1.0.2.1 300 TXT 1 \"ocn=1510\"\n"
	    "1.0.2.1 300 TXT 1 \"cnam=ACME\"\n");
}

/* The authority has no OCN and must name one. */
static void
builder_allocate__no_ocn__bad_value(void **state)
{
	(void)state;
	begin("1201*", NULL, NULL, NULL);
	builder.ocn = "";
	assert_int_equal(builder_allocate(&builder, &reason), ERR_BAD_VALUE);
	assert_non_null(strstr(reason.text, "--ocn"));
	order.ocn = "15100";
	assert_int_equal(builder_allocate(&builder, &reason), ERR_BAD_VALUE);
	assert_non_null(strstr(reason.text, "15100"));
}

/* The first NAPTR of a command deletes the old ones. */
static void
builder_set__two_naptrs__one_delete(void **state)
{
	(void)state;
	begin("1201", "naptr=100 10 \"u\" \"E2U+sip\" \"!^.*$!sip:a@b.c!\" .",
	    "naptr=100 20 u E2U+sip !^.*$!sip:d@b.c! .", NULL);
	assert_int_equal(builder_set(&builder, &reason), OK);
	assert_string_equal(written(),
	    "1.0.2.1 0 NAPTR 255 \n"
	    "1.0.2.1 300 NAPTR 1 100 10 \"u\" \"E2U+sip\" "
	    "\"!^.*$!sip:a@b.c!\" .\n"
	    "1.0.2.1 300 NAPTR 1 100 20 \"u\" \"E2U+sip\" "
	    "\"!^.*$!sip:d@b.c!\" .\n");
}

/* Whois data is stored below w; the location of a block is public. */
static void
builder_set__whois__below_w(void **state)
{
	(void)state;
	begin("1201", "zip=07605", "location=LEONIA NJ", "otc=1234");
	assert_int_equal(builder_set(&builder, &reason), OK);
	assert_string_equal(written(),
	    "1.0.2.1.w 300 TXT 1 \"zip=07605\"\n"
	    "1.0.2.1.w 300 TXT 1 \"location=LEONIA NJ\"\n"
	    "1.0.2.1 300 TXT 1 \"otc=1234\"\n");
	begin("1201*", "location=LEONIA NJ", NULL, NULL);
	assert_int_equal(builder_set(&builder, &reason), OK);
	assert_string_equal(written(),
	    "*.1.0.2.1 300 TXT 1 \"location=LEONIA NJ\"\n");
}

static void
builder_set__faults__bad_value(void **state)
{
	char long_word[300];

	(void)state;
	memset(long_word, 'x', sizeof long_word);
	long_word[2] = '=';
	long_word[sizeof long_word - 1] = '\0';
	const char *const bad[] = { "novalue", "naptr=100 10 u", "=x",
		"naptr=1 2 3 4 5 6 7", "status=released", long_word };
	for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
		begin("1201", bad[i], NULL, NULL);
		assert_int_equal(builder_set(&builder, &reason), ERR_BAD_VALUE);
		assert_true(reason.text[0] != '\0');
	}
	begin("1201", NULL, NULL, NULL);
	assert_int_equal(builder_set(&builder, &reason), ERR_BAD_VALUE);
}

static void
write_file(char path[2 * TEMP_PATH_MAX], const struct temp_dir *dir,
    const char *text)
{
	FILE *out = fopen(temp_dir_file(path, dir, "pin"), "w");

	require(out != NULL && fputs(text, out) >= 0 && fclose(out) == 0);
}

/* A port has the old PIN as a prerequisite and may set a new one. */
static void
builder_port__with_pin__shown_and_replaced(void **state)
{
	struct temp_dir dir;
	char path[2 * TEMP_PATH_MAX];

	(void)state;
	temp_dir_make(&dir);
	write_file(path, &dir, "493821\r\nsecond line\n");
	begin("1201", NULL, NULL, NULL);
	order.pin_file = path;
	order.new_pin_file = path;
	enum status status = builder_port(&builder, &reason);
	temp_dir_remove(&dir);
	assert_int_equal(status, OK);
	assert_string_equal(written(),
	    "? _pin.1.0.2.1 0 TXT 1 \"493821\"\n"
	    "1.0.2.1 300 TXT 1 \"ocn=1510\"\n"
	    "_pin.1.0.2.1 300 TXT 1 \"493821\"\n");
}

/* The holder sets a port code; the other carrier has it as a prerequisite. */
static void
builder_code__for_an_ocn__shown_by_it(void **state)
{
	(void)state;
	begin("1201", NULL, NULL, NULL);
	order.code = "0123456789ABCDEFGHJK";
	order.code_ttl = 7200;
	assert_int_equal(builder_code(&builder, &reason), ERR_BAD_VALUE);
	assert_non_null(strstr(reason.text, "--for"));
	order.ocn = "567";
	assert_int_equal(builder_code(&builder, &reason), ERR_BAD_VALUE);
	order.ocn = "5678";
	assert_int_equal(builder_code(&builder, &reason), OK);
	assert_string_equal(written(),
	    "_code.1.0.2.1 7200 TXT 1 \"5678:0123456789ABCDEFGHJK\"\n");
	begin("1201", NULL, NULL, NULL);
	order.code = "0123456789ABCDEFGHJK";
	assert_int_equal(builder_port(&builder, &reason), OK);
	assert_string_equal(written(),
	    "? _code.1.0.2.1 0 TXT 1 \"0123456789ABCDEFGHJK\"\n"
	    "1.0.2.1 300 TXT 1 \"ocn=1510\"\n");
}

/* Blocks have no PIN: their numbers have their own. A code moves a range. */
static void
builder__pin_of_a_block__bad_value(void **state)
{
	(void)state;
	begin("1201*", NULL, NULL, NULL);
	order.code = "0123456789ABCDEFGHJK";
	assert_int_equal(builder_port(&builder, &reason), OK);
	begin("1201*", NULL, NULL, NULL);
	order.new_pin_file = "/nonexistent";
	assert_int_equal(builder_set(&builder, &reason), ERR_BAD_VALUE);
	assert_non_null(strstr(reason.text, "a block has no PIN"));
}

static void
builder_port__no_pin__said(void **state)
{
	struct temp_dir dir;
	char path[2 * TEMP_PATH_MAX];

	(void)state;
	begin("1201", NULL, NULL, NULL);
	assert_int_equal(builder_port(&builder, &reason), ERR_BAD_VALUE);
	temp_dir_make(&dir);
	write_file(path, &dir, "\n");
	order.pin_file = path;
	assert_int_equal(builder_port(&builder, &reason), ERR_IO);
	temp_dir_remove(&dir);
	assert_int_equal(builder_port(&builder, &reason), ERR_IO);
	assert_non_null(strstr(reason.text, "cannot read the file"));
}

static void
builder_release__too_many_words__bad_value(void **state)
{
	(void)state;
	begin("1201", NULL, NULL, NULL);
	assert_int_equal(builder_release(&builder, &reason), OK);
	assert_string_equal(written(),
	    "1.0.2.1 300 TXT 1 \"status=released\"\n");
	begin("1201", "1202", NULL, NULL);
	assert_int_equal(builder_release(&builder, &reason), ERR_BAD_VALUE);
}

/* An unknown attribute is an error, as it is probably mistyped. */
static void
builder_read_name__not_to_be_unset__bad_value(void **state)
{
	static const char *const bad[] = { "cnma", "ocn", "cnam=X", "", "pool",
		"name" };
	uint8_t rdata[ATTRIBUTE_RDATA_MAX];
	struct attribute attribute;

	(void)state;
	begin("1201", NULL, NULL, NULL);
	for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
		reason.text[0] = '\0';
		assert_int_equal(builder_read_name(&attribute, rdata, &order,
				     bad[i], &reason),
		    ERR_BAD_VALUE);
		assert_true(reason.text[0] != '\0');
	}
	assert_int_equal(builder_read_name(&attribute, rdata, &order, "zip",
			     &reason),
	    OK);
	assert_int_equal(builder_read_name(&attribute, rdata, &order, "x-mine",
			     &reason),
	    OK);
}

/* An attribute is deleted by its value (2.5.4); case does not matter in its
 * name. */
static void
builder_unset__answer_with_others__only_that_attribute(void **state)
{
	static const char *const there[] = { "\10ocn=1510", "\11CNAM=ACME",
		"\11cnamx=ACM" };
	static struct remote_message answer;
	uint8_t rdata[ATTRIBUTE_RDATA_MAX];
	struct attribute attribute;
	struct message read;

	(void)state;
	begin("1201", NULL, NULL, NULL);
	struct dname owner = subject_name(order.subject, "", "", &zone);
	remote_begin(&answer, OPCODE_QUERY, &owner, TYPE_TXT, CLASS_IN);
	for (size_t i = 0; i < 3; i++) {
		const struct remote_record record = { .owner = &owner,
			.type = TYPE_TXT,
			.class_ = CLASS_IN,
			.ttl = 300,
			.rdata = {
			    (const uint8_t *)there[i], strlen(there[i]) } };
		remote_add(&answer, SECTION_ANSWER, &record);
	}
	require(message_parse(&read, answer.bytes, writer_len(&answer.w)) ==
	    OK);
	require(builder_read_name(&attribute, rdata, &order, "cnam", &reason) ==
	    OK);
	/* a number is answered with its block's records, but does not have
	 * them */
	assert_int_equal(builder_unset(&builder, SECTION_ANSWER, &owner, &read,
			     &attribute),
	    1);
	assert_int_equal(builder_unset(&builder, SECTION_AUTHORITY, &owner,
			     &read, &attribute),
	    1);
	assert_string_equal(written(),
	    "? 1.0.2.1 0 TXT 255 \n"
	    "1.0.2.1 0 TXT 254 \"CNAM=ACME\"\n");
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(builder_allocate__number__free_and_mine),
		cmocka_unit_test(builder_allocate__no_ocn__bad_value),
		cmocka_unit_test(builder_set__two_naptrs__one_delete),
		cmocka_unit_test(builder_set__whois__below_w),
		cmocka_unit_test(builder_set__faults__bad_value),
		cmocka_unit_test(builder_port__with_pin__shown_and_replaced),
		cmocka_unit_test(builder_code__for_an_ocn__shown_by_it),
		cmocka_unit_test(builder__pin_of_a_block__bad_value),
		cmocka_unit_test(builder_port__no_pin__said),
		cmocka_unit_test(builder_release__too_many_words__bad_value),
		cmocka_unit_test(builder_read_name__not_to_be_unset__bad_value),
		cmocka_unit_test(
		    builder_unset__answer_with_others__only_that_attribute),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
