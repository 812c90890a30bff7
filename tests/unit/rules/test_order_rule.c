/*
 * Port orders: encoding, limits, routes and abuse. test_order_model.c covers
 * their states.
 */
#include "model/semantic_check.h"
#include "unit/unit.h"

#include "base/text.h"
#include "model/order_details.h"
#include "unit/rules/fixture.h"

#define FIXTURE fixture_setup_carriers, fixture_teardown, struct fixture *fixture

/* Add a record as a carrier, or as the authority if ocn is NULL. */
static void
set(struct fixture *fixture, const char *ocn, const char *name, const char *text)
{
	if (ocn == NULL)
		fixture_as_authority(fixture);
	else
		fixture_as(fixture, ocn);
	fixture_add_txt(fixture, name, text);
	fixture_done(fixture);
}

/* Begin an order of 5678. */
static void
order(struct fixture *fixture, const char *name)
{
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "_port", "order");
	fixture_add_txt(fixture, name, "ocn=5678");
}

/* Allocate the block 129* to 1510, with a routing number. */
static void
allocate(struct fixture *fixture, const char *digits)
{
	fixture_add_txt(fixture, "*.9.2.1", "ocn=1510");
	fixture_add_txt(fixture, "*.9.2.1", "lrn=+1290");
	set(fixture, NULL, "*.9.2.1", digits);
}

TEST(decode__encoded__same_but_not_if_cut, FIXTURE)
{
	const struct port_order in = { .id = { { 1, 2 } },
		.state = ORDER_CANCELED,
		.proof = ORDER_BY_CODE,
		.is_manual = true,
		.ends_with_pin = true,
		.ended_by = PARTY_LOSING,
		.n_postponed = 1,
		.created_ms = 3,
		.due_ms = 4,
		.confirmed_ms = 5,
		.consent_ms = 6,
		.size = 7,
		.secrets_version = 8,
		.from = "1510",
		.to = "5678",
		.reference = "r",
		.reason = "locked" };
	struct blob data = order_encode(&fixture->arena, &in);
	struct port_order out;

	assert_memory_equal(
	    data.data + ACTION_LEN, "\3\2\5\2\1\3\4\5\6\7\10\0041510\0045678\1r\6locked", 30);
	assert_true(order_decode(&out, data));
	assert_true(blob_equal(order_encode(&fixture->arena, &out), data));
	while (data.len-- > 0)
		assert_false(order_decode(&out, data));
}

TEST(timer_owner__later__sorts_behind, FIXTURE)
{
	struct action id = { { 9 } };
	const struct owner a = order_timer_owner(order_due_subtree, 0xff, &id);
	const struct owner b = order_timer_owner(order_due_subtree, 0x100, &id);
	uint64_t time_ms;

	assert_true(owner_compare(owner_blob(&a), owner_blob(&b)) < 0);
	assert_true(order_timer_read(&time_ms, &id, owner_blob(&a)));
	assert_int_equal(time_ms, 0xff);
}

TEST(order__malformed_or_more_than_a_port__refused, FIXTURE)
{
	static const char *const records[][2] = { { "_port", "approve" },
		{ "_port", "due=1970-01-01T00:00:00Z" }, { "_port", "due=1970-01-05" },
		{ "_port", "due=friday" }, { "_port", "activation=soon" },
		{ "_port", "reference=\377" }, { "_port", "note=\377" },
		{ "_port", "claimant=a\nb" }, { "_port", "" }, { "_port.3.2.1", "order" },
		{ "4.2.1", "cnam=OTHER" }, { "3.2.1", "status=released" },
		{ "5678._ocn", "name=Two" } };

	for (size_t i = 0; i < sizeof records / sizeof records[0]; i++) {
		order(fixture, "3.2.1");
		fixture_add_txt(fixture, records[i][0], records[i][1]);
		fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	}
}

TEST(command__malformed__reason_given, FIXTURE)
{
	static const char *const rows[][2] = { { "id=1", "the id of one order" },
		{ "note=n", "expected one of" }, { "order", "gaining carrier's ocn=" } };
	char id[64];

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		fixture_add_txt(fixture, "_port", rows[i][0]);
		fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
		assert_non_null(strstr(fixture->out.reason.text, rows[i][1]));
	}
	snprintf(id, sizeof id, "id=%s", fixture_action(fixture, 1));
	order(fixture, "3.2.1");
	fixture_add_txt(fixture, "_port", id);
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	fixture_add_txt(fixture, "_port.3.2.1", "cancel");
	fixture_add_txt(fixture, "4.2.1", "cnam=A");
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
}

/* The 90 days count from the order, not from its postponement. */
TEST(due__after_90_days__refused, FIXTURE)
{
	order(fixture, "3.2.1");
	fixture_add_txt(fixture, "_port", "due=1970-04-01T00:16:41Z");
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	order(fixture, "3.2.1");
	fixture_done(fixture);
	fixture->now_ms *= 2;
	set(fixture, "5678", "_port.3.2.1", "postpone=1970-04-01T00:16:40Z");
	fixture_add_txt(fixture, "_port.3.2.1", "postpone=1970-04-01T00:16:41Z");
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
}

TEST(postpone__sixth_time__refused, FIXTURE)
{
	char text[] = "postpone=1970-02-01T00:00:00Z";

	order(fixture, "3.2.1");
	fixture_done(fixture);
	for (int i = 0; i < 5; i++, text[18]++)
		set(fixture, "5678", "_port.3.2.1", text);
	fixture_add_txt(fixture, "_port.3.2.1", text);
	fixture_expect(fixture, REFUSED, ERROR_CODE_ORDER_STATE);
}

/* 5678 orders 123, and its subscriber stops the order. */
static void
order_and_decline(struct fixture *fixture)
{
	order(fixture, "3.2.1");
	fixture_done(fixture);
	fixture->request.actor = (struct actor){ .role = ROLE_NONE };
	fixture_pin(fixture, "3.2.1", true);
	fixture_add_txt(fixture, "_port.3.2.1", "cancel");
	fixture_done(fixture);
}

/* Whether silence would confirm a new order of 5678 for 123. */
static bool
silence_confirms(struct fixture *fixture)
{
	const struct order_source source = { &fixture->fake, fixture->fake.view.get,
		&fixture->arena };
	struct port_order made;

	order(fixture, "3.2.1");
	fixture_done(fixture);
	const struct tn number = subject_at(fixture_owner(fixture, "3.2.1")).tn;
	assert_int_equal(order_find(&made, &source, number), OK);
	set(fixture, "5678", "_port.3.2.1", "cancel");
	return made.consent_ms != 0;
}

TEST(refusal__for_exactly_30_days__no_consent_by_silence, FIXTURE)
{
	set(fixture, NULL, "12._pool", "consent-hours=1");
	assert_true(silence_confirms(fixture));
	order_and_decline(fixture);
	assert_false(silence_confirms(fixture));
	fixture->now_ms += UINT64_C(30) * DAY_MS - 1;
	assert_false(silence_confirms(fixture));
	fixture->now_ms++;
	assert_true(silence_confirms(fixture));
}

TEST(refusals__expired__do_not_pile_up, FIXTURE)
{
	size_t n = 0;

	for (int i = 0; i < 6; i++) {
		fixture->now_ms += (uint64_t)ORDER_DECLINED_DAYS * DAY_MS;
		order_and_decline(fixture);
	}
	for (size_t i = 0; i < fixture->fake.n; i++)
		n += owner_is_at_or_below(fixture->fake.names[i].owner, order_declined_subtree);
	assert_int_equal(n, 2);
}

TEST(pending__over_the_limit__only_if_the_authority_allows, FIXTURE)
{
	set(fixture, NULL, "5678._ocn", "pending-limit=2");
	order(fixture, "1.5.2.1");
	order(fixture, "2.5.2.1");
	fixture_done(fixture);
	order(fixture, "3.2.1");
	fixture_expect(fixture, REFUSED, ERROR_CODE_LIMIT);
	fixture_add_txt(fixture, "5678._ocn", "pending-limit=3");
	assert_int_equal(fixture_send(fixture), REFUSED);
	set(fixture, NULL, "5678._ocn", "pending-limit=3");
	order(fixture, "3.2.1");
	fixture_done(fixture);
}

TEST(order__1000_numbers__ported_but_no_more, FIXTURE)
{
	char name[32];

	allocate(fixture, "digits=6");
	for (unsigned n = 1001; n >= 1000; n--) {
		order(fixture, "3.2.1");
		for (unsigned i = 0; i < n - 1; i++) {
			snprintf(name, sizeof name, "%u.%u.%u.9.2.1", i % 10, i / 10 % 10, i / 100);
			fixture_add_txt(fixture, name, "ocn=5678");
			fixture_add(fixture, name, TYPE_NAPTR,
			    fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:a@example.net!"));
		}
		(void)fixture_send(fixture);
		assert_int_equal(
		    fixture->out.error_code, n > 1000 ? ERROR_CODE_TOO_LARGE : ERROR_CODE_NONE);
	}
	const size_t slot = fixture->n_slots;
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "_port.3.2.1", "approve");
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	fixture_add_id(fixture, "_port.3.2.1", slot);
	set(fixture, "1510", "_port.3.2.1", "approve");
	assert_true(fixture_has_txt(fixture, name, "ocn=5678"));
}

/* A routing number in the order overrides only the default routing number. */
TEST(port__no_route__defaults_or_warning, FIXTURE)
{
	order(fixture, "3.2.1");
	fixture_done(fixture);
	assert_int_equal(fixture->out.n_warnings, 1);
	set(fixture, "5678", "5678._ocn", "default-route=sip:{number}@example.org");
	set(fixture, "5678", "5678._ocn", "default-lrn=+12015550000");
	set(fixture, "1510", "_port.3.2.1", "approve");
	assert_true(fixture_has_txt(fixture, "3.2.1", "lrn=+12015550000"));
	order(fixture, "1.5.2.1");
	fixture_add_txt(fixture, "1.5.2.1", "lrn=+12015551111");
	fixture_done(fixture);
	set(fixture, "1510", "_port.1.5.2.1", "approve");
	assert_true(fixture_has_txt(fixture, "1.5.2.1", "lrn=+12015551111"));
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_NAPTR),
	    fixture_count(fixture, "1.5.2.1", TYPE_NAPTR));
}

/* This is how the victim stops a thief who has made a code with the PIN. */
TEST(order__subscribers_code_then_new_pin__canceled, FIXTURE)
{
	fixture->request.actor = (struct actor){ .role = ROLE_NONE };
	fixture_pin(fixture, "3.2.1", true);
	fixture_set_code(fixture, "3.2.1", 77, 3600);
	fixture_done(fixture);
	order(fixture, "3.2.1");
	fixture_code(fixture, "3.2.1", 77);
	set(fixture, "5678", "_port", "activation=manual");
	fixture_as(fixture, "1510");
	fixture_set_pin(fixture, "3.2.1", 9);
	fixture_done(fixture);
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "_port.3.2.1", "activate");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NO_ORDER);
}

/* Begin the request of a cancel link. @param slot that of the order. */
static void
by_link(struct fixture *fixture, const char *name, size_t slot)
{
	fixture->request.channel = CHANNEL_LINK;
	fixture->request.actor = (struct actor){ .role = ROLE_NONE };
	fixture_add_id(fixture, name, slot);
}

TEST(link__any_request__only_takes_numbers_out, FIXTURE)
{
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "_port.3.2.1", "order");
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_add_txt(fixture, "1.5.2.1", "ocn=5678");
	fixture_done(fixture);
	const size_t slot = fixture->n_slots;
	by_link(fixture, "_port.2.5.2.1", slot);
	fixture_expect(fixture, REFUSED, ERROR_CODE_ORDER_STATE);
	by_link(fixture, "_port.3.2.1", slot);
	fixture_add_txt(fixture, "3.2.1", "lock=port");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	by_link(fixture, "_port.3.2.1", slot);
	fixture->request.channel = CHANNEL_UPDATE;
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	by_link(fixture, "_port.3.2.1", slot);
	fixture_done(fixture);
	fixture->request.channel = CHANNEL_UPDATE;
	set(fixture, "1510", "_port.1.5.2.1", "approve");
	assert_true(fixture_has_txt(fixture, "1.5.2.1", "ocn=5678"));
	assert_true(fixture_has_txt(fixture, "3.2.1", "ocn=1510"));
}

TEST(link__order_of_the_authority__refused, FIXTURE)
{
	fixture_add_txt(fixture, "_port", "activation=manual");
	set(fixture, NULL, "3.2.1", "ocn=5678");
	by_link(fixture, "_port.3.2.1", fixture->n_slots);
	fixture_expect(fixture, REFUSED, ERROR_CODE_ORDER_STATE);
}

TEST(order__of_others__not_revealed, FIXTURE)
{
	order(fixture, "3.2.1");
	fixture_done(fixture);
	fixture_as(fixture, "9999");
	fixture_add_txt(fixture, "_port.3.2.1", "cancel");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NO_ORDER);
	fixture_add_txt(fixture, "_port", "order");
	fixture_add_txt(fixture, "3.2.1", "ocn=9999");
	fixture_expect(fixture, REFUSED, ERROR_CODE_ORDER_OPEN);
	assert_null(strstr(fixture->out.reason.text, "5678"));
}

TEST(order__id_of_an_open_one__refused, FIXTURE)
{
	fixture->import = UINT64_MAX; /* all requests have one action id */
	order(fixture, "3.2.1");
	fixture_done(fixture);
	order(fixture, "1.5.2.1");
	fixture_expect(fixture, REFUSED, ERROR_CODE_ORDER_OPEN);
	fixture->import = 0; /* a request of its own, as the refusal advises */
	order(fixture, "1.5.2.1");
	fixture_done(fixture);
}

/* A second losing carrier must not read the claimant of the first. */
TEST(order__id_of_a_closed_one_with_a_file__refused, FIXTURE)
{
	fixture->import = UINT64_MAX;
	order(fixture, "3.2.1");
	set(fixture, "5678", "_port", "claimant=Ada");
	set(fixture, "5678", "_port.3.2.1", "cancel");
	order(fixture, "1.5.2.1");
	fixture_expect(fixture, REFUSED, ERROR_CODE_ORDER_OPEN);
	fixture->import = 0;
	order(fixture, "1.5.2.1");
	fixture_done(fixture);
}

/* A faulty registrar can store such an index. */
TEST(cancel__index_names_an_order_of_other_numbers__refused, FIXTURE)
{
	const struct owner ordered = order_index_owner(tn_of_nibbles(0x1251, 4));
	const struct owner own = order_index_owner(tn_of_nibbles(0x123, 3));

	order(fixture, "1.5.2.1");
	fixture_done(fixture);
	const struct node entry = fake_view_get(&fixture->fake, owner_blob(&ordered));
	fake_view_put(&fixture->fake, owner_blob(&own), &entry);
	fixture->request.actor = (struct actor){ .role = ROLE_NONE };
	fixture_pin(fixture, "3.2.1", true);
	fixture_add_txt(fixture, "_port.3.2.1", "cancel");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NO_ORDER);
}

/* An order has too few steps to fill its file, but a faulty registrar can. */
TEST(file__full__second_note_gives_way, FIXTURE)
{
	const struct order_source source = { &fixture->fake, fixture->fake.view.get,
		&fixture->arena };
	struct order_details file;
	struct node node = { 0 };

	order(fixture, "3.2.1");
	set(fixture, "5678", "_port", "note=first");
	const struct action id = action_of(&fixture->request.id);
	const struct owner owner = order_owner(order_details_subtree, &id);
	assert_int_equal(order_details_load(&file, &source, &id), OK);
	for (; file.n_notes < ORDER_NOTES_MAX; file.n_notes++) {
		file.notes[file.n_notes] = file.notes[0];
		file.notes[file.n_notes].text =
		    blob_of_text(file.n_notes == 1 ? "second" : "later");
	}
	struct record records[] = { { TYPE_ACCOUNT_RECORD, 0, blob_of_text("5678") },
		{ TYPE_ORDER_RECORD, 0, order_details_encode(&fixture->arena, &file) } };
	assert_int_equal(rrsets_build(&fixture->arena, &node.rrsets, records, 2), OK);
	fake_view_put(&fixture->fake, owner_blob(&owner), &node);
	fixture_add_txt(fixture, "_port.3.2.1", "note=last");
	set(fixture, "5678", "_port.3.2.1", "cancel");
	assert_int_equal(order_details_load(&file, &source, &id), OK);
	assert_true(blob_is(file.notes[0].text, "first"));
	assert_true(blob_is(file.notes[1].text, "later"));
	assert_true(blob_is(file.notes[ORDER_NOTES_MAX - 1].text, "last"));
}

/* Run an order's timers some days later. @return the files and timers left. */
static size_t
files_after(struct fixture *fixture, const struct action *id, unsigned days)
{
	char text[3 + ACTION_TEXT] = "id=";
	size_t n = 0;

	action_format(text + 3, id);
	fixture->now_ms += days * DAY_MS;
	fixture->request.actor = (struct actor){ .role = ROLE_REGISTRAR };
	fixture->request.channel = CHANNEL_CONTROL;
	fixture_add_txt(fixture, "_port", "tick");
	fixture_add_txt(fixture, "_port", text);
	fixture_done(fixture);
	for (size_t i = 0; i < fixture->fake.n; i++) {
		const struct blob owner = fixture->fake.names[i].owner;
		n += owner_is_at_or_below(owner, order_details_subtree) ||
		    owner_is_at_or_below(owner, order_erase_subtree);
	}
	return n;
}

TEST(file__30_days_after_the_order_closed__erased, FIXTURE)
{
	order(fixture, "3.2.1");
	set(fixture, "5678", "_port", "claimant=Ada");
	const struct action id = action_of(&fixture->request.id);
	assert_int_equal(files_after(fixture, &id, ORDER_EXPIRY_DAYS - 1), 1);
	assert_int_equal(files_after(fixture, &id, 1), 2);
	assert_int_equal(files_after(fixture, &id, ORDER_DETAILS_DAYS - 1), 2);
	assert_int_equal(files_after(fixture, &id, 1), 0);
}

/* So order_details_rule_apply runs after orders_follow. */
TEST(file__another_change_closed_its_order__erased, FIXTURE)
{
	order(fixture, "3.2.1");
	set(fixture, "5678", "_port", "claimant=Ada");
	const struct action id = action_of(&fixture->request.id);
	set(fixture, NULL, "3.2.1", "ocn=9999");
	assert_int_equal(files_after(fixture, &id, ORDER_DETAILS_DAYS), 0);
}

/* An undo must not take an ordered number back to a former holder's aging, or
 * make it available. */
TEST(undo__by_losing_carrier__order_completes, FIXTURE)
{
	set(fixture, NULL, "123._pool", "aging=45");
	set(fixture, "1510", "3.2.1", "status=released");
	fixture_pin(fixture, "3.2.1", true);
	set(fixture, "9999", "3.2.1", "ocn=9999");
	set(fixture, "9999", "7.2.1", "ocn=9999");
	order(fixture, "3.2.1");
	order(fixture, "7.2.1");
	fixture_done(fixture);
	const size_t slot = fixture->n_slots;
	set(fixture, "9999", "_undo.7.2.1", "last");
	fixture_add_txt(fixture, "_undo.3.2.1", "last");
	fixture_expect(fixture, REFUSED, ERROR_CODE_ORDER_OPEN);
	fixture_add_id(fixture, "_port.3.2.1", slot);
	set(fixture, "9999", "_port.3.2.1", "approve");
	assert_true(fixture_has_txt(fixture, "7.2.1", "ocn=5678"));
}

/* Take steps without keeping their results. */
static void
try_steps(struct fixture *fixture)
{
	static const char *const steps[] = { "approve", "activate", "cancel",
		"postpone=1970-02-01T00:00:00Z" };
	const size_t n = fixture->fake.n, len = n * sizeof *fixture->fake.names;
	const void *names = arena_copy(&fixture->arena, fixture->fake.names, len);

	for (size_t i = 0; i < sizeof steps / sizeof steps[0]; i++) {
		fixture_add_txt(fixture, "_port.3.2.1", steps[i]);
		(void)fixture_send(fixture);
		const struct blob events = fixture->out.transaction.events;
		assert_true(events.len == 0 || events_check(events));
		memcpy(fixture->fake.names, names, len);
		fixture->fake.n = n;
		fake_view_drop_image(&fixture->fake);
	}
}

/* Flip bits in each byte of the records at a name. */
static void
damage(struct fixture *fixture, struct blob owner)
{
	const struct node node = fake_view_get(&fixture->fake, owner);
	uint8_t *bytes = arena_copy(&fixture->arena, node.rrsets.data, node.rrsets.len);
	const struct node bad = { .rrsets = { bytes, node.rrsets.len } };
	struct rrset rrset;
	struct blob rdata;

	for (struct blob rest = bad.rrsets; rrset_next(&rest, &rrset);) {
		assert_true(rrset_next_rdata(&rrset.rdatas, &rdata));
		uint8_t *at = bytes + (rdata.data - bytes);
		for (size_t bit = 0; bit < 8 * rdata.len; bit += 3) {
			at[bit / 8] ^= (uint8_t)(1 << bit % 8);
			fake_view_put(&fixture->fake, owner, &bad);
			if (semantic_check(owner, &node, &bad) == NULL)
				try_steps(fixture);
			at[bit / 8] ^= (uint8_t)(1 << bit % 8);
		}
	}
	fake_view_put(&fixture->fake, owner, &node);
}

/* A dishonest registrar can store any private record that passes the semantic check. */
TEST(steps__damaged_records__valid_transactions, FIXTURE)
{
	struct port_order stored;
	struct node node = { .rrsets.len = 0 };

	order(fixture, "3.2.1");
	fixture_set_pin(fixture, "3.2.1", 8);
	set(fixture, "5678", "_port", "note=n");
	const struct action id = action_of(&fixture->request.id);
	const struct owner owner = order_owner(order_subtree, &id);
	const struct owner values = order_owner(order_values_subtree, &id);
	fixture_as_authority(fixture);
	damage(fixture, order_book_owner);
	const struct owner file = order_owner(order_details_subtree, &id);
	damage(fixture, owner_blob(&file));
	damage(fixture, owner_blob(&owner));
	damage(fixture, owner_blob(&values));
	assert_true(order_read(
	    &stored, &fixture->arena, fake_view_get(&fixture->fake, owner_blob(&owner)).rrsets));
	for (int i = 0; i < 2; i++) {
		stored.due_ms = i == 0 ? UINT64_MAX : 0;
		memcpy(stored.reason, i == 0 ? "\0" : "\303\244", 2);
		struct record records[] = { { TYPE_ORDER_RECORD, 0,
						order_encode(&fixture->arena, &stored) },
			{ TYPE_ORDER_NUMBERS, 0, order_encode_numbers(&fixture->arena, &stored) } };
		assert_int_equal(rrsets_build(&fixture->arena, &node.rrsets, records, 2), OK);
		fake_view_put(&fixture->fake, owner_blob(&owner), &node);
		try_steps(fixture);
	}
}

TEST(order__block_or_extension__refused, FIXTURE)
{
	allocate(fixture, "digits=4-6");
	order(fixture, "*.9.2.1");
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	set(fixture, "1510", "1.9.2.1", "cnam=COMPANY");
	order(fixture, "0.1.9.2.1");
	fixture_expect(fixture, REFUSED, ERROR_CODE_OVERLAP);
}

/* It stays with the losing carrier, and keeps its route until the port. */
TEST(ordered_number__block_leaves__order_completes, FIXTURE)
{
	static const char *const ways[] = { "ocn=9999", "ocn=5678", "status=released",
		"status=returned" };
	char name[] = "_port.0.9.2.1";
	const char *number = name + 6;

	for (size_t i = 0; i < 4; i++, name[6]++) {
		allocate(fixture, "digits=4");
		order(fixture, number);
		fixture_add_txt(fixture, "_port", "activation=manual");
		fixture_done(fixture);
		set(fixture, "1510", name, "approve");
		set(fixture, NULL, "*.9.2.1", ways[i]);
		assert_true(fixture_has_txt(fixture, number, "ocn=1510"));
		assert_true(fixture_has_txt(fixture, number, "lrn=+1290"));
		set(fixture, "5678", name, "activate");
		assert_true(fixture_has_txt(fixture, number, "ocn=5678"));
	}
}

TEST(pending_order__block_leaves__takes_no_number, FIXTURE)
{
	static const char *const ways[] = { "ocn=9999", "status=released", "status=returned" };
	char name[] = "_port.0.9.2.1";
	const char *number = name + 6;

	for (size_t i = 0; i < 3; i++, name[6]++) {
		allocate(fixture, "digits=4");
		order(fixture, number);
		fixture_done(fixture);
		set(fixture, NULL, "*.9.2.1", ways[i]);
		assert_false(fixture_has_txt(fixture, number, "ocn=1510"));
		set(fixture, "1510", name, "approve");
		assert_false(fixture_has_txt(fixture, number, "ocn=5678"));
	}
}

/* Its holder may still edit it for the present subscriber. */
TEST(ordered_number__allocated_again__refused, FIXTURE)
{
	order(fixture, "1.5.2.1");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_prereq(fixture, "1.5.2.1", CLASS_NONE, TYPE_ANY, none);
	fixture_add_txt(fixture, "1.5.2.1", "cnam=NEW");
	fixture_expect(fixture, YXDOMAIN, ERROR_CODE_PREREQ_NAME_IN_USE);
	set(fixture, "1510", "1.5.2.1", "cnam=OLD");
}

/* The losing carrier could make the port fail that way. */
TEST(ordered_number__name_above_or_below__refused, FIXTURE)
{
	static const char *const names[] = { "1.9.2.1", "3.2.1.9.2.1", "*.2.1.9.2.1" };

	allocate(fixture, "digits=4-6");
	order(fixture, "2.1.9.2.1");
	fixture_done(fixture);
	order(fixture, names[0]);
	fixture_expect(fixture, REFUSED, ERROR_CODE_ORDER_OPEN);
	fixture_as(fixture, "1510");
	for (size_t i = 0; i < 3; i++) {
		fixture_add_txt(fixture, names[i], "cnam=NEW");
		fixture_expect(fixture, REFUSED, ERROR_CODE_ORDER_OPEN);
	}
}

/* Its due time has come, but the registry's timer has not run yet. */
TEST(activate__automatic_order__refused, FIXTURE)
{
	order(fixture, "3.2.1");
	set(fixture, "5678", "_port", "due=1970-01-02T00:00:00Z");
	set(fixture, "1510", "_port.3.2.1", "approve");
	fixture->now_ms += DAY_MS;
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "_port.3.2.1", "activate");
	fixture_expect(fixture, REFUSED, ERROR_CODE_ORDER_STATE);
	fixture->request.actor = (struct actor){ .role = ROLE_REGISTRAR };
	fixture->request.channel = CHANNEL_CONTROL;
	fixture_add_txt(fixture, "_port.3.2.1", "tick");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "ocn=5678"));
}

static struct port_order
order_of(struct fixture *fixture, const char *number)
{
	const struct order_source source = { &fixture->fake, fixture->fake.view.get,
		&fixture->arena };
	struct port_order found;

	assert_int_equal(
	    order_find(&found, &source, subject_at(fixture_owner(fixture, number)).tn), OK);
	return found;
}

/* Replace the record of an open order, bypassing the rules. */
static void
store_order(struct fixture *fixture, const struct port_order *changed)
{
	const struct owner owner = order_owner(order_subtree, &changed->id);
	const struct record records[] = {
		{ TYPE_ORDER_RECORD, 0, order_encode(&fixture->arena, changed) },
		{ TYPE_ORDER_NUMBERS, 0, order_encode_numbers(&fixture->arena, changed) },
	};
	struct node node = { 0 };

	assert_int_equal(rrsets_build(&fixture->arena, &node.rrsets, records, 2), OK);
	fake_view_put(&fixture->fake, owner_blob(&owner), &node);
}

/* Some of its numbers have moved, and not even the authority may leave the rest waiting. */
TEST(postpone__port_in_parts_has_begun__refused, FIXTURE)
{
	order(fixture, "3.2.1");
	set(fixture, "5678", "_port", "activation=manual");
	set(fixture, "1510", "_port.3.2.1", "approve");
	set(fixture, "5678", "_port.3.2.1", "postpone=1970-02-01T00:00:00Z");
	struct port_order begun = order_of(fixture, "3.2.1");
	begun.is_porting = true;
	store_order(fixture, &begun);
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "_port.3.2.1", "postpone=1970-02-02T00:00:00Z");
	fixture_expect(fixture, REFUSED, ERROR_CODE_ORDER_STATE);
	assert_non_null(strstr(fixture->out.reason.text, "the port has begun"));
}

/* A faulty registrar can store such an order. It would change values without a port. */
TEST(approve__order_from_a_carrier_to_itself__fails, FIXTURE)
{
	order(fixture, "3.2.1");
	fixture_done(fixture);
	struct port_order forged = order_of(fixture, "3.2.1");
	memcpy(forged.to, forged.from, sizeof forged.to);
	store_order(fixture, &forged);
	set(fixture, "1510", "_port.3.2.1", "approve");
	assert_int_equal(fixture->out.n_warnings, 1);
	assert_non_null(strstr(fixture->out.warnings[0].reason.text, "no longer holds it"));
}

/* The prerequisite makes the rules load the other number, which must not pass for an ordered one. */
TEST(order__changes_a_number_that_it_tests__refused, FIXTURE)
{
	order(fixture, "3.2.1");
	fixture_pin(fixture, "3.2.1", true);
	fixture_prereq(fixture, "_has.4.2.1", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "ocn=5678"));
	fixture_add_txt(fixture, "4.2.1", "cnam=OTHER");
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	order(fixture, "3.2.1");
	fixture_pin(fixture, "3.2.1", true);
	fixture_prereq(fixture, "_has.4.2.1", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "ocn=5678"));
	fixture_done(fixture);
}

TEST(order__extension_with_records__refused, FIXTURE)
{
	allocate(fixture, "digits=4-6");
	set(fixture, "1510", "1.9.2.1", "cnam=COMPANY");
	set(fixture, "1510", "0.1.9.2.1", "cnam=DESK");
	order(fixture, "0.1.9.2.1");
	fixture_expect(fixture, REFUSED, ERROR_CODE_OVERLAP);
	assert_non_null(strstr(fixture->out.reason.text, "order the number that it extends"));
}

/* A PIN shows that its number's holder agrees, which says nothing about another's numbers. */
TEST(order__by_pin_above_an_ordered_number__displaces_only_at_the_same_holder, FIXTURE)
{
	static const char *const holders[] = { "ocn=9999", "ocn=1510" };
	char longer[] = "2.1.9.2.1";
	const char *shorter = longer + 2;

	allocate(fixture, "digits=4-6");
	set(fixture, NULL, "9999._ocn", "name=Nine");
	for (size_t i = 0; i < 2; i++, longer[2]++) {
		char has[32];
		snprintf(has, sizeof has, "_has.%s", shorter);
		order(fixture, longer);
		fixture_done(fixture);
		fixture_as_authority(fixture);
		fixture_prereq(
		    fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "import"));
		fixture_prereq(fixture, has, CLASS_IN, TYPE_TXT, fixture_txt(fixture, "ocn=1510"));
		fixture_add_txt(fixture, shorter, holders[i]);
		fixture_set_pin(fixture, shorter, 9);
		fixture_done(fixture);
		order(fixture, shorter);
		fixture_pin(fixture, shorter, true);
		fixture_add_txt(fixture, "_port", "activation=manual");
		if (i == 0)
			fixture_expect(fixture, REFUSED, ERROR_CODE_ORDER_OPEN);
		else
			fixture_done(fixture);
	}
}

/* The prerequisite makes the rules load a prefix that only follows the block. */
TEST(pending_order__block_leaves__one_warning, FIXTURE)
{
	unsigned n = 0;

	allocate(fixture, "digits=5");
	order(fixture, "1.1.9.2.1");
	fixture_done(fixture);
	fixture_prereq(fixture, "*.1.9.2.1", CLASS_NONE, TYPE_A, none);
	set(fixture, NULL, "*.9.2.1", "ocn=9999");
	for (size_t i = 0; i < fixture->out.n_warnings; i++)
		n += fixture->out.warnings[i].code == WARNING_CODE_ORDER_SPOILED;
	assert_int_equal(n, 1);
}

TEST_MAIN(NULL, NULL)
