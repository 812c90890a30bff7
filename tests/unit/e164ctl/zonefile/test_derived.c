/*
 * zonefile/derived: derived and inherited records in a transferred zone.
 */
#include "unit/unit.h"

#include "dns/rdata.h"
#include "zone/walk.h"
#include "unit/random.h"
#include "e164ctl/zonefile/derived.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { RECORDS_MAX = 1024, REGION_LEN = 4 * 1024 * 1024 };

/* Records in owner order. */
struct file {
	struct request_rr rrs[RECORDS_MAX];
	size_t n;
};

static struct arena arena;

static int
set_up(void **state)
{
	(void)state;
	arena_init(&arena);
	return 0;
}

static int
tear_down(void **state)
{
	(void)state;
	arena_fini(&arena);
	return 0;
}

/*
 * @param subject of a pool if text is digits=.
 * @param text of a TXT record; or "NS"; or a NAPTR's preference (one digit) and
 * service.
 */
static struct request_rr
record(const char *subject, uint32_t ttl, const char *text)
{
	struct writer w = writer_make(arena_alloc(&arena, 64), 64);
	struct request_rr rr = { .type = TYPE_TXT, .ttl = ttl };
	struct subject parsed;

	assert_int_equal(subject_parse(&parsed, subject, strlen(subject), NULL),
	    OK);
	const struct owner owner = subject_owner(parsed, "",
	    strncmp(text, "digits=", 7) == 0 ? "_pool" : "");
	rr.owner = arena_copy_blob(&arena, owner_blob(&owner));
	if (strcmp(text, "NS") == 0) {
		rr.type = TYPE_NS;
		rr.rdata = (struct blob){ (const uint8_t *)"\2ns", 4 };
		return rr;
	}
	if (text[0] <= '9') {
		rr.type = TYPE_NAPTR;
		write_u16(&w, 100);
		write_u16(&w, (uint16_t)(*text++ - '0'));
		write_bytes(&w, "\1u", 2);
	}
	write_u8(&w, (uint8_t)strlen(text));
	write_bytes(&w, text, strlen(text));
	if (rr.type == TYPE_NAPTR)
		write_bytes(&w, "\12!^.*$!a:b!", 12);
	rr.rdata = (struct blob){ w.start, writer_len(&w) };
	return rr;
}

/* --- examples */

struct example {
	const char *subject;
	uint32_t ttl;
	const char *text;
	bool is_derived;
};

/* The order of the file does not matter. */
static void
expect(const struct example *rows, size_t n)
{
	for (unsigned pass = 0; pass < 2; pass++) {
		struct derived derived = { .records.n = 0 };
		for (size_t i = 0; i < n; i++) {
			const struct example
			    *row = &rows[pass == 0 ? i : n - 1 - i];
			const struct request_rr rr = record(row->subject,
			    row->ttl, row->text);
			derived_add(&derived, &rr);
		}
		derived_find(&derived);
		for (size_t i = 0; i < n; i++) {
			const struct request_rr rr = record(rows[i].subject,
			    rows[i].ttl, rows[i].text);
			if (derived_has(&derived, &rr) != rows[i].is_derived)
				fail_msg("%s %s", rows[i].subject,
				    rows[i].text);
		}
		derived_clear(&derived);
	}
}

/* Rule: below a block, a prefix that has something below it is derived, and so
 * is its wildcard. */
static void
derived_find__prefixes_of_a_number__only_they(void **state)
{
	static const struct example rows[] = {
		{ "12*", 300, "ocn=A", false },
		{ "123", 300, "ocn=A", true },
		{ "123*", 300, "ocn=A", true },
		{ "1234", 300, "ocn=A", true },
		{ "1234*", 300, "ocn=A", true },
		{ "12345", 300, "ocn=B", false },
		{ "1239", 300, "ocn=A", false }, /* a number of the holder */
		{ "124*", 300, "ocn=A", false }, /* nothing is below it */
		{ "125", 300, "ocn=B", false },
		{ "125*", 300, "ocn=C", false },
		{ "1256", 300, "ocn=C", true },
		{ "1256*", 300, "ocn=C", true },
		{ "12567", 300, "ocn=A", false },
		{ "126", 300, "aging-until=2027-01-01", false },
		{ "126*", 300, "aging-until=2027-01-01",
		    true }, /* extensions */
		{ "13*", 300, "ocn=A", false },
		{ "135", 300, "ocn=A", false },
	};

	(void)state;
	expect(rows, sizeof rows / sizeof rows[0]);
}

/* Rule: a prefix that is shorter than its pool's numbers is never derived. */
static void
derived_find__short_prefix__written(void **state)
{
	static const struct example rows[] = {
		{ "1", 300, "digits=4-5", false },
		{ "12*", 300, "ocn=A", false },
		{ "123", 300, "ocn=A", false },
		{ "123*", 300, "ocn=A", true },
		{ "1234", 300, "ocn=A", true },
		{ "1234*", 300, "ocn=A", true },
		{ "12345", 300, "ocn=B", false },
	};

	(void)state;
	expect(rows, sizeof rows / sizeof rows[0]);
}

/* Rule: a NAPTR is inherited unless an own one would hide it, or its TTL shows
 * that it was written. */
static void
derived_find__naptr_of_the_block__by_rank_and_ttl(void **state)
{
	static const struct example rows[] = {
		{ "12*", 300, "ocn=A", false },
		{ "12*", 300, "1E2U+sip", false },
		{ "121", 600, "ocn=A", false },
		{ "121", 300, "1E2U+sip", true },
		{ "122", 300, "ocn=A", false },
		{ "122", 60, "1E2U+sip", true },
		{ "122", 60, "2E2U+sms", false },
		{ "123", 300, "ocn=A", false },
		{ "123", 300, "1E2U+sip", false },
		{ "123", 300, "1E2U+sms", false },
		{ "124", 300, "ocn=A", false },
		{ "124", 60, "1E2U+sip", false },
		{ "125", 300, "ocn=A", false },
		{ "125", 600, "1E2U+sip", false },
		{ "125", 600, "2E2U+sms", false },
	};

	(void)state;
	expect(rows, sizeof rows / sizeof rows[0]);
}

/* --- against the image */

/* Add random names at and below a prefix, in owner order. */
static void
draw(struct file *file, struct random *random, const char *prefix)
{
	static const char *const holders[] = { "ocn=1510", "ocn=1510",
		"ocn=1510", "ocn=1510", "ocn=2000", "aging-until=2027-01-01" };
	static const char *const texts[] = { "cnam=A", "cnam=B", "lrn=12",
		"route=own", "1E2U+sip", "2E2U+sip", "1E2U+sms", "3E2U+sms" };
	const bool is_longest = strlen(prefix) == 4;
	char name[16];

	for (unsigned asterisk = 0; asterisk < (is_longest ? 1 : 2);
	     asterisk++) {
		if (random_below(random, 3) > 0)
			continue;
		snprintf(name, sizeof name, "%s%s", prefix,
		    asterisk ? "*" : "");
		file->rrs[file->n++] = record(name, 300,
		    holders[random_below(random, 6)]);
		for (unsigned n = random_below(random, 4); n > 0; n--)
			file->rrs[file->n++] = record(name,
			    random_below(random, 4) == 0 ? 60 : 300,
			    random_below(random, 40) == 0 ?
				"NS" :
				texts[random_below(random, 8)]);
	}
	for (unsigned digit = 1; digit <= 2 && !is_longest; digit++) {
		snprintf(name, sizeof name, "%s%u", prefix, digit);
		draw(file, random, name);
	}
}

/* The numbering record that the rules give a name of a file, whose last record
 * is its pool, if it has one. */
static struct record
numbering_at(struct blob owner, const struct file *file)
{
	const struct request_rr *last = &file->rrs[file->n - 1];
	const struct subject subject = subject_of(owner);
	const unsigned n = tn_count(subject.tn);
	struct numbering numbering = { .kind = NUMBERING_ASSIGNMENT,
		.digits = { 2, TN_DIGITS_MAX } };
	struct digits_range *digits = &numbering.digits;
	uint8_t *rdata = arena_alloc(&arena, NUMBERING_RDATA_MAX);
	struct blob value;

	if (last->type == TYPE_TXT &&
	    attribute_is(last->rdata, ATTRIBUTE_DIGITS, &value))
		assert_true(pool_digits_read(digits, value));
	if (subject.is_block) {
		numbering.kind = NUMBERING_ALLOCATION;
		if (digits->min <= n)
			digits->min = n + 1;
	} else if (n >= digits->min && n < digits->max) {
		digits->min = n;
	} else {
		*digits = (struct digits_range){ 0, 0 };
	}
	return (struct record){ TYPE_NUMBERING, 0,
		{ rdata, numbering_write(rdata, &numbering) } };
}

/* Load a file without its derived records, and transfer the zone.
 * @return the number of names that were written. */
static unsigned
transfer(struct file *out, const struct file *file,
    const struct derived *derived, void *region)
{
	const struct blob apex = { .data = NULL };
	struct record records[16];
	struct image_walk walk;
	struct image *image;
	struct rrset rrset;
	struct node node = { 0 };
	unsigned n_names = 0;
	size_t n = 0;

	assert_int_equal(image_create(&image, region, REGION_LEN), OK);
	image_begin(image);
	for (size_t i = 0; i < file->n; i++) {
		const struct request_rr *rr = &file->rrs[i];
		if (!derived_has(derived, rr))
			records[n++] = (struct record){ rr->type, rr->ttl,
				rr->rdata };
		if (n == 0 ||
		    (i + 1 < file->n && blob_equal(rr->owner, rr[1].owner)))
			continue;
		if (name_classify(rr->owner).kind != NAME_POOL)
			records[n++] = numbering_at(rr->owner, file);
		assert_int_equal(rrsets_build(&arena, &node.rrsets, records, n),
		    OK);
		assert_int_equal(image_load(image, rr->owner, &node), OK);
		n_names++;
		n = 0;
	}
	out->n = 0;
	image_walk_begin(&walk, image_commit(image, 1, 1), WALK_SERVED, apex,
	    apex);
	while (image_walk_next(&walk)) {
		struct request_rr rr = { .owner = arena_copy_blob(&arena,
					     owner_blob(&walk.owner)) };
		image_node_read(&walk.node, &arena, &node);
		struct blob rest = arena_copy_blob(&arena,
		    node_served(&arena, &node));
		while (rrset_next(&rest, &rrset)) {
			rr.type = rrset.type;
			rr.ttl = rrset.ttl;
			while (rrset_next_rdata(&rrset.rdatas, &rr.rdata))
				out->rrs[out->n++] = rr;
		}
	}
	image_destroy(image);
	return n_names;
}

static bool
is_same_file(const struct file *a, const struct file *b)
{
	for (size_t i = 0; i < a->n && a->n == b->n; i++) {
		if (!blob_equal(a->rrs[i].owner, b->rrs[i].owner) ||
		    a->rrs[i].ttl != b->rrs[i].ttl ||
		    !blob_equal(a->rrs[i].rdata, b->rrs[i].rdata))
			return false;
	}
	return a->n == b->n;
}

/* Rule: a registry that imports a transferred zone serves the same zone, from
 * no more written names than the first registry has. */
static void
derived_find__random_zones__import_serves_the_same(void **state)
{
	static const char *const pools[] = { "digits=4", "digits=3-4",
		"digits=2-4" };
	static struct file written, served, again;
	void *region = aligned_alloc(8, REGION_LEN);

	(void)state;
	for (unsigned seed = 1; seed <= 2000; seed++) {
		struct random random = random_make(seed);
		struct derived derived = { .records.n = 0 };
		written.n = 0;
		if (seed % 4 < 3) {
			draw(&written, &random, "1");
			written.rrs[written.n++] = record("1", 300,
			    pools[seed % 4]);
		} else { /* the lengths come from a block */
			written.rrs[written.n++] = record("1*", 300,
			    "ocn=1510");
			draw(&written, &random, "11");
		}
		unsigned n_names = transfer(&served, &written, &derived,
		    region);
		for (size_t i = 0; i < served.n; i++)
			derived_add(&derived, &served.rrs[i]);
		derived_find(&derived);
		if (transfer(&again, &served, &derived, region) > n_names)
			fail_msg("seed %u: a derived name is imported", seed);
		if (!is_same_file(&served, &again))
			fail_msg("seed %u: another zone is served", seed);
		derived_clear(&derived);
		arena_reset(&arena);
	}
	free(region);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(derived_find__prefixes_of_a_number__only_they),
		cmocka_unit_test(derived_find__short_prefix__written),
		cmocka_unit_test(
		    derived_find__naptr_of_the_block__by_rank_and_ttl),
		cmocka_unit_test(
		    derived_find__random_zones__import_serves_the_same),
	};

	return cmocka_run_group_tests(tests, set_up, tear_down);
}
