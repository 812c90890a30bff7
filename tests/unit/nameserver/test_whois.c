/*
 * nameserver/whois: the whois data of a number or its block, and the holder:
 * the number's own ocn=, else that of the innermost explicit block around it.
 */
#include "unit/unit.h"

#include "dns/name.h"
#include "dns/rdata.h"
#include "nameserver/whois.h"
#include "model/key.h"

/* A state of a few names: text of one TXT record each. */
struct line {
	const char *owner; /* labels from the apex outwards, with spaces */
	const char *text;
	bool is_derived;
};

static const struct line lines[] = {
	{ "1 5 5", "ocn=1510", false },
	{ "1 9 *", "ocn=2000", false },
	{ "1 9 7 *", "cnam=Inner", false }, /* explicit, without holder */
	{ "1 9 8 *", "ocn=9999", true },
	{ "1 9 1 5", "ocn=1510", false }, /* ported out of 1 9 * */
	{ "1 9 6 *", "ocn=3000", false },
	{ "1 9 4", "aging-until=2027-02-18", false },
	{ "_registry _aging 2027-02-18 194", "ocn=4000", false },
	{ "w 1 5 5", "zip=00476", false },
	{ "w 1 9 4", "zip=4", false },
	{ "w 1 9 7 7 7", "zip=2", false },
};

enum { LINES = sizeof lines / sizeof lines[0] };

static struct arena arena;
static unsigned n_moves; /* 1 5 5 changes hands when its data are read */

static struct owner
owner_of(const char *text)
{
	struct owner owner = { .len = 0 };

	while (*text != '\0') {
		size_t len = strcspn(text, " ");
		assert_int_equal(owner_push(&owner, text, len), OK);
		text += len;
		text += *text == ' ';
	}
	return owner;
}

static enum status
fake_get(void *arg, struct blob owner, struct arena *space, struct node *out)
{
	struct owner moving = owner_of("w 1 5 5");

	(void)arg;
	if (n_moves > 0 && owner_compare(owner_blob(&moving), owner) == 0)
		n_moves--;
	*out = (struct node){ 0 };
	for (size_t i = 0; i < LINES; i++) {
		struct owner have = owner_of(lines[i].owner);
		uint8_t rdata[64];
		if (owner_compare(owner_blob(&have), owner) != 0)
			continue;
		rdata[0] = (uint8_t)strlen(lines[i].text);
		memcpy(rdata + 1, lines[i].text, rdata[0]);
		if (i == 0) /* another holder for each move to come */
			rdata[rdata[0]] = (uint8_t)('0' + n_moves);
		struct record record = {
			.type = TYPE_TXT, .ttl = 300, .rdata = { rdata, rdata[0] + 1u }
		};
		return rrsets_build(
		    space, lines[i].is_derived ? &out->inherited : &out->rrsets, &record, 1);
	}
	return OK;
}

static enum status
fake_exists(void *arg, struct blob owner, bool *out)
{
	(void)arg;
	*out = false;
	for (size_t i = 0; i < LINES; i++) {
		struct owner have = owner_of(lines[i].owner);
		*out = *out || owner_is_at_or_below(owner_blob(&have), owner);
	}
	return OK;
}

static const struct whois_source source = { .get = fake_get, .exists = fake_exists };

static struct whois
find(const char *name)
{
	struct owner owner = owner_of(name);
	struct whois whois;

	assert_int_equal(whois_find(&whois, &arena, &source, owner_blob(&owner)), OK);
	return whois;
}

static bool
has_text(const struct whois *whois, const char *text)
{
	return memmem(whois->rrsets.data, whois->rrsets.len, text, strlen(text)) != NULL;
}

TEST(whois_find__exact__records_and_holder)
{
	struct whois whois = find("w 1 5 5");
	assert_true(whois.exists);
	assert_true(has_text(&whois, "zip=00476"));
	assert_string_equal(whois.holder, "1510");
}

/* A name without data exists only if there are data below it. */
TEST(whois_find__no_data__nothing)
{
	struct whois whois = find("w 1 9 1 2 3");
	assert_false(whois.exists);
	assert_string_equal(whois.holder, "2000");
	whois = find("w 1 5"); /* in no block, but there is a name below */
	assert_true(whois.exists);
	assert_int_equal(whois.rrsets.len, 0);
	whois = find("w 2");
	assert_false(whois.exists);
	assert_string_equal(whois.holder, "");
	whois = find("w x 1 9");
	assert_false(whois.exists);
}

/* A block's carrier does not hold what is ported out of it, nor another
 * carrier's block in it. */
TEST(whois_find__anothers_number_in_block__nothing)
{
	struct whois whois = find("w 1 9 1 5");
	assert_false(whois.exists);
	assert_string_equal(whois.holder, "1510");
	whois = find("w 1 9 6 2");
	assert_false(whois.exists);
	assert_string_equal(whois.holder, "3000");
}

/* The data of a released number are its last holder's while it ages, and not
 * those of the holder of a block around it. */
TEST(whois_find__aging__last_holder)
{
	struct whois whois = find("w 1 9 4");
	assert_true(has_text(&whois, "zip=4"));
	assert_string_equal(whois.holder, "4000");
}

/* If the number is ported during the look-up, data and holder still belong
 * together, or there is no answer. */
TEST(whois_find__changes_hands__one_moment)
{
	struct owner owner = owner_of("w 1 5 5");
	struct whois whois;

	n_moves = 2;
	whois = find("w 1 5 5");
	assert_string_equal(whois.holder, "1510");
	n_moves = 9;
	assert_int_equal(whois_find(&whois, &arena, &source, owner_blob(&owner)), ERR_BUSY);
	n_moves = 0;
}

/* A block without ocn= is no holder. A derived one tells who holds
 * extensions. */
TEST(whois_find__holder__innermost_block)
{
	assert_string_equal(find("w 1 9 7 7 7").holder, "2000");
	assert_string_equal(find("w 1 9 8 1").holder, "9999");
	assert_string_equal(find("w 1 9 *").holder, "2000");
	assert_string_equal(find("w 1 5").holder, "");
	assert_string_equal(find("w 1 5 5 5").holder, "");
	assert_string_equal(find("w x").holder, "");
}

/* Only the holder and the authority may read; without a holder only the
 * latter. */
TEST(whois_may_read__roles__holder_and_authority)
{
	static const struct {
		enum role role;
		const char *ocn;
		const char *holder;
		bool scope;
	} rows[] = {
		{ ROLE_AUTHORITY, "", "1510", true },
		{ ROLE_AUTHORITY, "", "", true },
		{ ROLE_CARRIER, "1510", "1510", true },
		{ ROLE_CARRIER, "1511", "1510", false },
		{ ROLE_CARRIER, "1510", "", false },
		{ ROLE_TRANSFER, "", "1510", false },
		{ ROLE_NONE, "", "", false },
		{ ROLE_REGISTRAR, "", "", false },
	};

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct keyring_key key = { .role = rows[i].role };
		struct whois whois = { .exists = true };
		snprintf(key.ocn, sizeof key.ocn, "%s", rows[i].ocn);
		snprintf(whois.holder, sizeof whois.holder, "%s", rows[i].holder);
		assert_int_equal(whois_may_read(&key, &whois), rows[i].scope);
	}
}

static int
setup(void **state)
{
	(void)state;
	arena_init(&arena);
	return 0;
}

static int
teardown(void **state)
{
	(void)state;
	arena_fini(&arena);
	return 0;
}

TEST_MAIN(setup, teardown)
