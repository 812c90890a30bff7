/*
 * Port orders: encoding, limits, routes and abuse. test_order_model.c covers
 * their states.
 */
#include "unit/unit.h"

#include "base/text.h"
#include "model/order_file.h"
#include "unit/rules/scene.h"

/* Add a record as a carrier, or as the authority if ocn is NULL. */
static void
set(struct scene *scene, const char *ocn, const char *name, const char *text)
{
	if (ocn == NULL)
		scene_as_authority(scene);
	else
		scene_as(scene, ocn);
	scene_add_txt(scene, name, text);
	scene_done(scene);
}

/* Begin an order of 5678. */
static void
order(struct scene *scene, const char *name)
{
	scene_as(scene, "5678");
	scene_add_txt(scene, "_port", "order");
	scene_add_txt(scene, name, "ocn=5678");
}

/* Allocate the block 129* to 1510, with a routing number. */
static void
allocate(struct scene *scene, const char *digits)
{
	scene_add_txt(scene, "*.9.2.1", "ocn=1510");
	scene_add_txt(scene, "*.9.2.1", "lrn=+1290");
	set(scene, NULL, "*.9.2.1", digits);
}

static void
decode__encoded__same_but_not_if_cut(void **state)
{
	struct scene *scene = *state;
	const struct port_order in = { .id = { { 1, 2 } },
		.state = ORDER_CANCELLED,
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
	struct blob data = order_encode(&scene->arena, &in);
	struct port_order out;

	assert_memory_equal(
	    data.data + ACTION_LEN, "\3\2\5\2\1\3\4\5\6\7\10\0041510\0045678\1r\6locked", 30);
	assert_true(order_decode(&out, data));
	assert_true(blob_equal(order_encode(&scene->arena, &out), data));
	while (data.len-- > 0)
		assert_false(order_decode(&out, data));
}

static void
timer_owner__later__sorts_behind(void **state)
{
	struct action id = { { 9 } };
	const struct owner a = order_timer_owner(order_due_subtree, 0xff, &id);
	const struct owner b = order_timer_owner(order_due_subtree, 0x100, &id);
	uint64_t time_ms;

	(void)state;
	assert_true(owner_compare(owner_blob(&a), owner_blob(&b)) < 0);
	assert_true(order_timer_read(&time_ms, &id, owner_blob(&a)));
	assert_int_equal(time_ms, 0xff);
}

static void
order__malformed_or_more_than_a_port__refused(void **state)
{
	static const char *const records[][2] = { { "_port", "approve" },
		{ "_port", "due=1970-01-01T00:00:00Z" }, { "_port", "due=1970-01-05" },
		{ "_port", "due=friday" }, { "_port", "activation=soon" },
		{ "_port", "reference=\377" }, { "_port", "note=\377" },
		{ "_port", "claimant=a\nb" }, { "_port", "" }, { "_port.3.2.1", "order" },
		{ "4.2.1", "cnam=OTHER" }, { "3.2.1", "status=released" },
		{ "5678._ocn", "name=Two" } };
	struct scene *scene = *state;

	for (size_t i = 0; i < sizeof records / sizeof records[0]; i++) {
		order(scene, "3.2.1");
		scene_add_txt(scene, records[i][0], records[i][1]);
		scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
	}
}

/* The 90 days count from the order, not from its postponement. */
static void
due__after_90_days__refused(void **state)
{
	struct scene *scene = *state;

	order(scene, "3.2.1");
	scene_add_txt(scene, "_port", "due=1970-04-01T00:16:41Z");
	scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
	order(scene, "3.2.1");
	scene_done(scene);
	scene->now_ms *= 2;
	set(scene, "5678", "_port.3.2.1", "postpone=1970-04-01T00:16:40Z");
	scene_add_txt(scene, "_port.3.2.1", "postpone=1970-04-01T00:16:41Z");
	scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
}

static void
postpone__sixth_time__refused(void **state)
{
	struct scene *scene = *state;
	char text[] = "postpone=1970-02-01T00:00:00Z";

	order(scene, "3.2.1");
	scene_done(scene);
	for (int i = 0; i < 5; i++, text[18]++)
		set(scene, "5678", "_port.3.2.1", text);
	scene_add_txt(scene, "_port.3.2.1", text);
	scene_expect(scene, REFUSED, ERROR_CODE_ORDER_STATE);
}

static void
refusals__expired__do_not_pile_up(void **state)
{
	struct scene *scene = *state;
	size_t n = 0;

	for (int i = 0; i < 6; i++) {
		scene->now_ms += (uint64_t)ORDER_DECLINED_DAYS * DAY_MS;
		order(scene, "3.2.1");
		scene_done(scene);
		scene->request.actor = (struct actor){ .role = ROLE_NONE };
		scene_pin(scene, "3.2.1", true);
		scene_add_txt(scene, "_port.3.2.1", "cancel");
		scene_done(scene);
	}
	for (size_t i = 0; i < scene->fake.n; i++)
		n += owner_is_at_or_below(scene->fake.names[i].owner, order_declined_subtree);
	assert_int_equal(n, 2);
}

static void
pending__over_the_limit__only_if_the_authority_allows(void **state)
{
	struct scene *scene = *state;

	set(scene, NULL, "5678._ocn", "pending=2");
	order(scene, "1.5.2.1");
	order(scene, "2.5.2.1");
	scene_done(scene);
	order(scene, "3.2.1");
	scene_expect(scene, REFUSED, ERROR_CODE_LIMIT);
	scene_add_txt(scene, "5678._ocn", "pending=3");
	assert_int_equal(scene_send(scene), REFUSED);
	set(scene, NULL, "5678._ocn", "pending=3");
	order(scene, "3.2.1");
	scene_done(scene);
}

static void
order__1000_numbers__ported_but_no_more(void **state)
{
	struct scene *scene = *state;
	char name[32];

	allocate(scene, "digits=6");
	for (unsigned n = 1001; n >= 1000; n--) {
		order(scene, "3.2.1");
		for (unsigned i = 0; i < n - 1; i++) {
			snprintf(name, sizeof name, "%u.%u.%u.9.2.1", i % 10, i / 10 % 10, i / 100);
			scene_add_txt(scene, name, "ocn=5678");
			scene_add(scene, name, TYPE_NAPTR,
			    scene_naptr(scene, 10, "E2U+sip", "!^.*$!sip:a@example.net!"));
		}
		(void)scene_send(scene);
		assert_int_equal(
		    scene->out.error_code, n > 1000 ? ERROR_CODE_TOO_LARGE : ERROR_CODE_NONE);
	}
	set(scene, "1510", "_port.3.2.1", "approve");
	assert_true(scene_has_txt(scene, name, "ocn=5678"));
}

/* A routing number in the order overrides only the default routing number. */
static void
port__no_route__defaults_or_warning(void **state)
{
	struct scene *scene = *state;

	order(scene, "3.2.1");
	scene_done(scene);
	assert_int_equal(scene->out.n_warnings, 1);
	set(scene, "5678", "5678._ocn", "port-route=sip:{number}@example.org");
	set(scene, "5678", "5678._ocn", "port-lrn=+12015550000");
	set(scene, "1510", "_port.3.2.1", "approve");
	assert_true(scene_has_txt(scene, "3.2.1", "lrn=+12015550000"));
	order(scene, "1.5.2.1");
	scene_add_txt(scene, "1.5.2.1", "lrn=+12015551111");
	scene_done(scene);
	set(scene, "1510", "_port.1.5.2.1", "approve");
	assert_true(scene_has_txt(scene, "1.5.2.1", "lrn=+12015551111"));
	assert_int_equal(
	    scene_count(scene, "3.2.1", TYPE_NAPTR), scene_count(scene, "1.5.2.1", TYPE_NAPTR));
}

/* This is how the victim stops a thief who has made a code with the PIN. */
static void
order__subscribers_code_then_new_pin__cancelled(void **state)
{
	struct scene *scene = *state;

	scene->request.actor = (struct actor){ .role = ROLE_NONE };
	scene_pin(scene, "3.2.1", true);
	scene_set_code(scene, "3.2.1", 77, 3600);
	scene_done(scene);
	order(scene, "3.2.1");
	scene_code(scene, "3.2.1", 77);
	set(scene, "5678", "_port", "activation=manual");
	scene_as(scene, "1510");
	scene_set_pin(scene, "3.2.1", 9);
	scene_done(scene);
	scene_as(scene, "5678");
	scene_add_txt(scene, "_port.3.2.1", "activate");
	scene_expect(scene, REFUSED, ERROR_CODE_NO_ORDER);
}

static void
order__of_others__not_revealed(void **state)
{
	struct scene *scene = *state;

	order(scene, "3.2.1");
	scene_done(scene);
	scene_as(scene, "9999");
	scene_add_txt(scene, "_port.3.2.1", "cancel");
	scene_expect(scene, REFUSED, ERROR_CODE_NO_ORDER);
	scene_add_txt(scene, "_port", "order");
	scene_add_txt(scene, "3.2.1", "ocn=9999");
	scene_expect(scene, REFUSED, ERROR_CODE_ORDER_OPEN);
	assert_null(strstr(scene->out.reason.text, "5678"));
}

static void
order__id_of_an_open_one__refused(void **state)
{
	struct scene *scene = *state;

	scene->import = UINT64_MAX; /* all requests have one action id */
	order(scene, "3.2.1");
	scene_done(scene);
	order(scene, "1.5.2.1");
	scene_expect(scene, REFUSED, ERROR_CODE_ORDER_OPEN);
}

/* A second losing carrier must not read the claimant of the first. */
static void
order__id_of_a_closed_one_with_a_file__refused(void **state)
{
	struct scene *scene = *state;

	scene->import = UINT64_MAX;
	order(scene, "3.2.1");
	set(scene, "5678", "_port", "claimant=Ada");
	set(scene, "5678", "_port.3.2.1", "cancel");
	order(scene, "1.5.2.1");
	scene_expect(scene, REFUSED, ERROR_CODE_ORDER_OPEN);
}

/* Run an order's timers some days later. @return the files and timers left. */
static size_t
files_after(struct scene *scene, const struct action *id, unsigned days)
{
	char text[3 + ACTION_TEXT] = "id=";
	size_t n = 0;

	action_format(text + 3, id);
	scene->now_ms += days * DAY_MS;
	scene->request.actor = (struct actor){ .role = ROLE_REGISTRAR };
	scene->request.channel = CHANNEL_CONTROL;
	scene_add_txt(scene, "_port", "tick");
	scene_add_txt(scene, "_port", text);
	scene_done(scene);
	for (size_t i = 0; i < scene->fake.n; i++) {
		const struct blob owner = scene->fake.names[i].owner;
		n += owner_is_at_or_below(owner, order_file_subtree) ||
		    owner_is_at_or_below(owner, order_erase_subtree);
	}
	return n;
}

static void
file__30_days_after_the_order_closed__erased(void **state)
{
	struct scene *scene = *state;

	order(scene, "3.2.1");
	set(scene, "5678", "_port", "claimant=Ada");
	const struct action id = action_of(&scene->request.id);
	assert_int_equal(files_after(scene, &id, ORDER_EXPIRY_DAYS - 1), 1);
	assert_int_equal(files_after(scene, &id, 1), 2);
	assert_int_equal(files_after(scene, &id, ORDER_FILE_DAYS - 1), 2);
	assert_int_equal(files_after(scene, &id, 1), 0);
}

/* An undo must not take an ordered number back to a former holder's aging, or
 * make it available. */
static void
undo__by_losing_carrier__order_completes(void **state)
{
	struct scene *scene = *state;

	set(scene, NULL, "123._pool", "aging=45");
	set(scene, "1510", "3.2.1", "status=released");
	scene_pin(scene, "3.2.1", true);
	set(scene, "9999", "3.2.1", "ocn=9999");
	set(scene, "9999", "7.2.1", "ocn=9999");
	order(scene, "3.2.1");
	order(scene, "7.2.1");
	scene_done(scene);
	set(scene, "9999", "_undo.7.2.1", "last");
	scene_add_txt(scene, "_undo.3.2.1", "last");
	scene_expect(scene, REFUSED, ERROR_CODE_ORDER_OPEN);
	set(scene, "9999", "_port.3.2.1", "approve");
	assert_true(scene_has_txt(scene, "7.2.1", "ocn=5678"));
}

/* Take steps without keeping their results. */
static void
try_steps(struct scene *scene)
{
	static const char *const steps[] = { "approve", "activate", "cancel",
		"postpone=1970-02-01T00:00:00Z" };
	const size_t n = scene->fake.n, len = n * sizeof *scene->fake.names;
	const void *names = arena_copy(&scene->arena, scene->fake.names, len);

	for (size_t i = 0; i < sizeof steps / sizeof steps[0]; i++) {
		scene_add_txt(scene, "_port.3.2.1", steps[i]);
		(void)scene_send(scene);
		const struct blob events = scene->out.transaction.events;
		assert_true(events.len == 0 || events_check(events));
		memcpy(scene->fake.names, names, len);
		scene->fake.n = n;
		fake_view_drop_image(&scene->fake);
	}
}

/* Flip bits in each byte of the records at a name. */
static void
damage(struct scene *scene, struct blob owner)
{
	const struct node node = fake_view_get(&scene->fake, owner);
	uint8_t *bytes = arena_copy(&scene->arena, node.rrsets.data, node.rrsets.len);
	const struct node bad = { .rrsets = { bytes, node.rrsets.len } };
	struct rrset rrset;
	struct blob rdata;

	for (struct blob rest = bad.rrsets; rrset_next(&rest, &rrset);) {
		assert_true(rrset_next_rdata(&rrset.rdatas, &rdata));
		uint8_t *at = bytes + (rdata.data - bytes);
		for (size_t bit = 0; bit < 8 * rdata.len; bit += 3) {
			at[bit / 8] ^= (uint8_t)(1 << bit % 8);
			fake_view_put(&scene->fake, owner, &bad);
			try_steps(scene);
			at[bit / 8] ^= (uint8_t)(1 << bit % 8);
		}
	}
	fake_view_put(&scene->fake, owner, &node);
}

/* A dishonest registrar can store any private record. */
static void
steps__damaged_records__valid_transactions(void **state)
{
	struct scene *scene = *state;
	struct port_order stored;
	struct node node = { .rrsets.len = 0 };

	order(scene, "3.2.1");
	scene_set_pin(scene, "3.2.1", 8);
	set(scene, "5678", "_port", "note=n");
	const struct action id = action_of(&scene->request.id);
	const struct owner owner = order_owner(order_subtree, &id);
	const struct owner values = order_owner(order_values_subtree, &id);
	scene_as_authority(scene);
	damage(scene, order_book_owner);
	const struct owner file = order_owner(order_file_subtree, &id);
	damage(scene, owner_blob(&file));
	damage(scene, owner_blob(&owner));
	damage(scene, owner_blob(&values));
	assert_true(order_read(
	    &stored, &scene->arena, fake_view_get(&scene->fake, owner_blob(&owner)).rrsets));
	for (int i = 0; i < 2; i++) {
		stored.due_ms = i == 0 ? UINT64_MAX : 0;
		memcpy(stored.reason, i == 0 ? "\0" : "\303\244", 2);
		struct record records[] = { { TYPE_ORDER_RECORD, 0,
						order_encode(&scene->arena, &stored) },
			{ TYPE_ORDER_NUMBERS, 0, order_encode_numbers(&scene->arena, &stored) } };
		assert_int_equal(rrsets_build(&scene->arena, &node.rrsets, records, 2), OK);
		fake_view_put(&scene->fake, owner_blob(&owner), &node);
		try_steps(scene);
	}
}

static void
order__block_or_extension__refused(void **state)
{
	struct scene *scene = *state;

	allocate(scene, "digits=4-6");
	order(scene, "*.9.2.1");
	scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
	set(scene, "1510", "1.9.2.1", "cnam=COMPANY");
	order(scene, "0.1.9.2.1");
	scene_expect(scene, REFUSED, ERROR_CODE_OVERLAP);
}

/* It stays with the losing carrier, and keeps its route until the port. */
static void
ordered_number__block_leaves__order_completes(void **state)
{
	struct scene *scene = *state;

	static const char *const ways[] = { "ocn=9999", "ocn=5678", "status=released",
		"status=returned" };
	char name[] = "_port.0.9.2.1";
	const char *number = name + 6;

	for (size_t i = 0; i < 4; i++, name[6]++) {
		allocate(scene, "digits=4");
		order(scene, number);
		scene_done(scene);
		set(scene, NULL, "*.9.2.1", ways[i]);
		assert_true(scene_has_txt(scene, number, "ocn=1510"));
		assert_true(scene_has_txt(scene, number, "lrn=+1290"));
		set(scene, "1510", name, "approve");
		assert_true(scene_has_txt(scene, number, "ocn=5678"));
	}
}

/* Its holder may still edit it for the present subscriber. */
static void
ordered_number__allocated_again__refused(void **state)
{
	struct scene *scene = *state;

	order(scene, "1.5.2.1");
	scene_done(scene);
	scene_as(scene, "1510");
	scene_prereq(scene, "1.5.2.1", CLASS_NONE, TYPE_ANY, none);
	scene_add_txt(scene, "1.5.2.1", "cnam=NEW");
	scene_expect(scene, YXDOMAIN, ERROR_CODE_PREREQ_NAME_IN_USE);
	set(scene, "1510", "1.5.2.1", "cnam=OLD");
}

/* The losing carrier could make the port fail that way. */
static void
ordered_number__name_above_or_below__refused(void **state)
{
	struct scene *scene = *state;

	static const char *const names[] = { "1.9.2.1", "3.2.1.9.2.1", "*.2.1.9.2.1" };

	allocate(scene, "digits=4-6");
	order(scene, "2.1.9.2.1");
	scene_done(scene);
	order(scene, names[0]);
	scene_expect(scene, REFUSED, ERROR_CODE_ORDER_OPEN);
	scene_as(scene, "1510");
	for (size_t i = 0; i < 3; i++) {
		scene_add_txt(scene, names[i], "cnam=NEW");
		scene_expect(scene, REFUSED, ERROR_CODE_ORDER_OPEN);
	}
}

static void
order__both_carriers_merge__successors_complete_it(void **state)
{
	struct scene *scene = *state;

	order(scene, "3.2.1");
	order(scene, "1.5.2.1");
	set(scene, "5678", "_port", "activation=manual");
	set(scene, NULL, "1510._ocn", "successor=8888");
	set(scene, NULL, "5678._ocn", "successor=9999");
	set(scene, "8888", "*.5.2.1", "ocn=8888");
	set(scene, NULL, "3.2.1", "ocn=8888");
	assert_true(scene_is_empty(scene, "1.5.2.1"));
	set(scene, "8888", "_port.3.2.1", "approve");
	set(scene, "9999", "_port.3.2.1", "activate");
	assert_true(scene_has_txt(scene, "3.2.1", "ocn=9999"));
	assert_true(scene_has_txt(scene, "1.5.2.1", "ocn=9999"));
}

/* Begin the request of a cancel link. @param slot that of the order. */
static void
by_link(struct scene *scene, const char *name, size_t slot)
{
	char text[64];

	scene->request.channel = CHANNEL_LINK;
	scene->request.actor = (struct actor){ .role = ROLE_NONE };
	snprintf(text, sizeof text, "id=%s", scene_action(scene, slot));
	scene_add_txt(scene, name, text);
}

static void
link__any_request__only_takes_numbers_out(void **state)
{
	struct scene *scene = *state;

	scene_as(scene, "5678");
	scene_add_txt(scene, "_port.3.2.1", "order");
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_add_txt(scene, "1.5.2.1", "ocn=5678");
	scene_done(scene);
	const size_t slot = scene->n_slots;
	by_link(scene, "_port.2.5.2.1", slot);
	scene_expect(scene, REFUSED, ERROR_CODE_ORDER_STATE);
	by_link(scene, "_port.3.2.1", slot);
	scene_add_txt(scene, "3.2.1", "lock=port");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	by_link(scene, "_port.3.2.1", slot);
	scene->request.channel = CHANNEL_UPDATE;
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	by_link(scene, "_port.3.2.1", slot);
	scene_done(scene);
	scene->request.channel = CHANNEL_UPDATE;
	set(scene, "1510", "_port.1.5.2.1", "approve");
	assert_true(scene_has_txt(scene, "1.5.2.1", "ocn=5678"));
	assert_true(scene_has_txt(scene, "3.2.1", "ocn=1510"));
}

static void
link__order_of_the_authority__refused(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "_port", "activation=manual");
	set(scene, NULL, "3.2.1", "ocn=5678");
	by_link(scene, "_port.3.2.1", scene->n_slots);
	scene_expect(scene, REFUSED, ERROR_CODE_ORDER_STATE);
}

/* So order_file_rule_apply runs after orders_follow. */
static void
file__another_change_closed_its_order__erased(void **state)
{
	struct scene *scene = *state;

	order(scene, "3.2.1");
	set(scene, "5678", "_port", "claimant=Ada");
	const struct action id = action_of(&scene->request.id);
	set(scene, NULL, "3.2.1", "ocn=9999");
	assert_int_equal(files_after(scene, &id, ORDER_FILE_DAYS), 0);
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, scene_setup_carriers, scene_teardown)
	const struct CMUnitTest tests[] = {
		TEST(decode__encoded__same_but_not_if_cut),
		TEST(timer_owner__later__sorts_behind),
		TEST(order__malformed_or_more_than_a_port__refused),
		TEST(due__after_90_days__refused),
		TEST(postpone__sixth_time__refused),
		TEST(refusals__expired__do_not_pile_up),
		TEST(pending__over_the_limit__only_if_the_authority_allows),
		TEST(order__1000_numbers__ported_but_no_more),
		TEST(port__no_route__defaults_or_warning),
		TEST(order__subscribers_code_then_new_pin__cancelled),
		TEST(link__any_request__only_takes_numbers_out),
		TEST(link__order_of_the_authority__refused),
		TEST(order__of_others__not_revealed),
		TEST(order__id_of_an_open_one__refused),
		TEST(order__id_of_a_closed_one_with_a_file__refused),
		TEST(file__30_days_after_the_order_closed__erased),
		TEST(file__another_change_closed_its_order__erased),
		TEST(undo__by_losing_carrier__order_completes),
		TEST(steps__damaged_records__valid_transactions),
		TEST(order__block_or_extension__refused),
		TEST(ordered_number__block_leaves__order_completes),
		TEST(ordered_number__allocated_again__refused),
		TEST(ordered_number__name_above_or_below__refused),
		TEST(order__both_carriers_merge__successors_complete_it),
	};
#undef TEST
	return cmocka_run_group_tests(tests, NULL, NULL);
}
