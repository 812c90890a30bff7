/*
 * zone/template: what numbers share and what is left out of a template.
 */
#include "zone.h"

#include "zone/template.h"

static struct tn
number(uint64_t n)
{
	char digits[24];
	struct tn out = { 0 };

	snprintf(digits, sizeof digits, "%llu", (unsigned long long)n);
	for (size_t i = 0; digits[i] != '\0'; i++)
		assert_true(tn_push(&out, (unsigned)(digits[i] - '0')));
	return out;
}

/* The form of a number with this NAPTR regexp and TXT string. */
static struct template_parts
split(struct arena *arena, uint64_t n, const char *regexp, const char *text)
{
	struct record records[] = { record_naptr(arena, regexp), record_txt(arena, text) };
	struct node node = node_of(arena, records, 2);
	struct template_parts parts;

	assert_int_equal(template_split(arena, &parts, node.rrsets, number(n)), OK);
	return parts;
}

static bool
same_template(struct template_parts a, struct template_parts b)
{
	return a.body.len == b.body.len && memcmp(a.body.data, b.body.data, a.body.len) == 0;
}

/* Rule: numbers that differ in the number itself, whole or national, and in
 * values of attributes share a template. */
TEST(template_split__number_and_value__shared)
{
	struct arena arena;

	arena_init(&arena);
	struct template_parts a =
	    split(&arena, 12015550123, "!^.*$!sip:+12015550123;n=2015550123@c!", "cnam=ALICE");
	struct template_parts b =
	    split(&arena, 12015559876, "!^.*$!sip:+12015559876;n=2015559876@c!", "cnam=BOB BROWN");
	assert_true(same_template(a, b));
	assert_int_equal(a.n_values, 1);
	assert_int_equal(template_values_len(a.values.data, 1), strlen("ALICE"));
	arena_fini(&arena);
}

/* Rule: what is part of the template differs: host, shared attributes, fewer
 * than seven digits of the number, and values of names that are no number. */
TEST(template_split__other_differences__apart)
{
	struct arena arena;

	arena_init(&arena);
	struct template_parts a =
	    split(&arena, 12015550123, "!^.*$!sip:+12015550123@c!", "ocn=1510");
	assert_int_equal(a.n_values, 0);
	assert_false(
	    same_template(a, split(&arena, 12015550123, "!^.*$!sip:+12015550123@d!", "ocn=1510")));
	assert_false(
	    same_template(a, split(&arena, 12015550123, "!^.*$!sip:+12015550123@c!", "ocn=1511")));
	assert_false(same_template(split(&arena, 12015550123, "!^.*$!sip:550123@c!", "a=b"),
	    split(&arena, 12015550124, "!^.*$!sip:550124@c!", "a=b")));
	assert_true(same_template(split(&arena, 12015550123, "!^.*$!sip:5550123@c!", "a=b"),
	    split(&arena, 12015550124, "!^.*$!sip:5550124@c!", "a=b")));
	assert_true(same_template(split(&arena, 1234, "!^.*$!sip:1234!", "a=b"),
	    split(&arena, 1235, "!^.*$!sip:1235!", "a=c")));
	assert_false(same_template(split(&arena, 123, "!^.*$!sip:123!", "a=b"),
	    split(&arena, 124, "!^.*$!sip:124!", "a=b")));
	arena_fini(&arena);
}

/* Rule: a name with an invalid OCN has no holder, rather than that of its block. */
TEST(template_split__invalid_ocn__held_by_nobody)
{
	struct arena arena;
	struct template head;

	arena_init(&arena);
	const struct template_parts parts = split(&arena, 12015550123, "!^.*$!sip:a@c!", "ocn=?");
	memcpy((uint8_t *)&head + TEMPLATE_HEAD, parts.body.data, sizeof head - TEMPLATE_HEAD);
	assert_int_equal(head.holder, TEMPLATE_NOBODY);
	arena_fini(&arena);
}

/* Rule: bytes that are not the encoding of model/rrset.h are refused, cut
 * anywhere. */
TEST(template_split__cut_short__malformed)
{
	struct arena arena;
	struct template_parts parts;

	arena_init(&arena);
	struct node node = node_txt(&arena, "cnam=ALICE");
	for (size_t len = 1; len < node.rrsets.len; len++) {
		struct blob cut = { node.rrsets.data, len };
		assert_int_equal(
		    template_split(&arena, &parts, cut, number(12015550123)), ERR_MALFORMED);
	}
	arena_fini(&arena);
}

/* The one record comes back byte for byte. @return bytes of what its form
 * leaves out. */
static size_t
write_back(struct arena *arena, struct record record)
{
	const struct node node = node_of(arena, &record, 1);
	const struct tn tn = number(12015550123);
	struct template_digits digits;
	struct template_parts parts;

	assert_int_equal(template_split(arena, &parts, node.rrsets, tn), OK);
	const struct template_rrset *entry =
	    (const void *)(parts.body.data + sizeof(struct template) - TEMPLATE_HEAD);
	const uint8_t *pc = (const uint8_t *)entry + entry->bytecode;
	const uint8_t *values = parts.values.data;
	size_t len =
	    entry->fixed - TEMPLATE_RECORD_HEAD + template_values_len(values, parts.n_values);
	assert_int_equal(len, record.rdata.len);
	uint8_t *out = arena_alloc(arena, len + 1);
	out[len] = 0xa5;
	template_digits_set(&digits, tn);
	assert_ptr_equal(template_write(&pc, &values, &digits, out), out + len);
	assert_memory_equal(out, record.rdata.data, len);
	assert_int_equal(out[len], 0xa5);
	const uint8_t *end = parts.values.data + parts.values.len;
	assert_ptr_equal(values, end);
	assert_ptr_equal(template_skip_values(parts.values.data, parts.n_values), end);
	return parts.values.len;
}

/* Rule: values of any length are read back, and skipped as a whole. */
TEST(template_write__short_and_long__same)
{
	static const size_t LENS[] = { 0, 1, 122, 123, 124, 249, 250, 251, 256, 60000 };
	struct arena arena;

	arena_init(&arena);
	for (size_t i = 0; i < sizeof LENS / sizeof *LENS; i++)
		(void)write_back(&arena, record_cert(&arena, 9, LENS[i]));
	arena_fini(&arena);
}

/* Rule: text in capitals takes six bits a character, whatever its length, and
 * other text is kept as it is. */
TEST(template_write__capitals__same_from_less)
{
	struct arena arena;
	char text[256] = "cnam=";

	arena_init(&arena);
	for (size_t n = 1; n <= 200; n++) {
		text[4 + n] = (char)(' ' + n * 37 % 64);
		size_t kept = write_back(&arena, record_txt(&arena, text));
		assert_int_equal(kept, n < 127 ? 1 + (n * 6 + 7) / 8 : n < 128 ? 1 + n : 3 + n);
		char *last = &text[4 + n];
		char was = *last;
		for (const char *c = "`az~\x1f\x7f\xff"; *c != '\0'; c++) {
			*last = *c;
			kept = write_back(&arena, record_txt(&arena, text));
			assert_int_equal(kept, n < 128 ? 1 + n : 3 + n);
		}
		*last = was;
	}
	arena_fini(&arena);
}

TEST_MAIN(NULL, NULL)
