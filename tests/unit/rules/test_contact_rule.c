/* A contact is valid when it is written, and is remembered for 30 days. */
#include "unit/unit.h"

#include "base/text.h"
#include "model/attribute.h"
#include "model/event.h"
#include "model/recipients.h"
#include "rules/history/verify.h"
#include "unit/rules/scene.h"

#include <stdio.h>

static void
add_contact(struct scene *scene, const char *address)
{
	char text[ATTRIBUTE_RDATA_MAX];

	snprintf(text, sizeof text, "contact=%s", address);
	scene_add_txt(scene, "3.2.1.w", text);
}

static void
set_contact(struct scene *scene, const char *address)
{
	scene_as(scene, "1510");
	add_contact(scene, address);
	scene_done(scene);
}

static void
order(struct scene *scene)
{
	scene_as(scene, "5678");
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_add_txt(scene, "_port", "order");
	scene_done(scene);
}

/* Count logs and their timers. */
static size_t
count_names(const struct scene *scene)
{
	size_t n = 0;

	for (size_t i = 0; i < scene->fake.n; i++) {
		const struct blob owner = scene->fake.names[i].owner;
		n += owner_is_at_or_below(owner, contact_log_subtree) ||
		    owner_is_at_or_below(owner, contact_timer_subtree);
	}
	return n;
}

static size_t
names_after(struct scene *scene, unsigned days)
{
	const struct action id = contact_log_id(tn_of_nibbles(0x123, 3));
	char text[3 + ACTION_TEXT] = "id=";

	action_format(text + 3, &id);
	scene->now_ms += (uint64_t)days * DAY_MS;
	scene->request.actor = (struct actor){ .role = ROLE_REGISTRAR };
	scene->request.channel = CHANNEL_CONTROL;
	scene_add_txt(scene, "_port", "tick");
	scene_add_txt(scene, "_port", text);
	scene_done(scene);
	return count_names(scene);
}

static void
contact__unreachable__refused_even_by_force(void **state)
{
	static const char *const wrong[] = { "", "jo", "jo@example", "@a.net", "jo@a..net",
		"jo.@a.net", "Jo <jo@a.net>", "a@a.net,b@a.net", "=?x?q?a?=@a.net",
		"jo@b\303\274.net", "2015550100", "+1201", "+44 (0)20 7946 0000", "+0201555010",
		"+1234567890123456" };
	struct scene *scene = *state;

	scene_as_authority(scene);
	for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++) {
		add_contact(scene, wrong[i]);
		assert_int_not_equal(scene_send(scene), NOERROR);
		assert_int_equal(scene->out.error_code, ERROR_CODE_INVALID_VALUE);
	}
}

static void
contact__any_spelling__normalised(void **state)
{
	struct scene *scene = *state;

	set_contact(scene, "O'Hara@Example.NET");
	assert_true(scene_has_txt(scene, "3.2.1.w", "contact=O'Hara@example.net"));
	set_contact(scene, "+1 (201) 555-0100");
	assert_true(scene_has_txt(scene, "3.2.1.w", "contact=+12015550100"));
	scene_delete(scene, "3.2.1.w", TYPE_TXT, scene_txt(scene, "contact=+1 201 555 0100"));
	scene_done(scene);
	assert_false(scene_has_txt(scene, "3.2.1.w", "contact=+12015550100"));
}

static void
contact__too_many__refused(void **state)
{
	struct scene *scene = *state;
	char address[] = "a@example.net";

	scene_as(scene, "1510");
	for (size_t i = 0; i <= CONTACTS_MAX; i++, address[0]++)
		add_contact(scene, address);
	scene_expect(scene, REFUSED, ERROR_CODE_LIMIT);
}

static void
log__after_30_days__erased(void **state)
{
	struct scene *scene = *state;

	set_contact(scene, "a@example.net");
	assert_int_equal(count_names(scene), 0);
	set_contact(scene, "b@example.net");
	scene->now_ms += DAY_MS;
	set_contact(scene, "c@example.net");
	assert_int_equal(names_after(scene, CONTACT_DAYS - 1), 2);
	assert_int_equal(names_after(scene, 1), 0);
}

static void
log__during_an_order__kept(void **state)
{
	struct scene *scene = *state;

	set_contact(scene, "a@example.net");
	set_contact(scene, "b@example.net");
	order(scene);
	assert_int_equal(names_after(scene, CONTACT_DAYS), 2);
}

static void
log__number_released__erased(void **state)
{
	struct scene *scene = *state;

	set_contact(scene, "a@example.net");
	set_contact(scene, "b@example.net");
	scene_add_txt(scene, "3.2.1", "status=released");
	scene_done(scene);
	assert_int_equal(count_names(scene), 0);
}

static void
log__number_aging__kept(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	scene_add_txt(scene, "123._pool", "aging=45");
	scene_done(scene);
	set_contact(scene, "a@example.net");
	set_contact(scene, "b@example.net");
	scene_add_txt(scene, "3.2.1", "status=released");
	scene_done(scene);
	assert_int_equal(count_names(scene), 2);
}

static void
recipients__order__present_and_former_but_hidden(void **state)
{
	const struct tn number = tn_of_nibbles(0x123, 3);
	struct scene *scene = *state;
	struct recipients all;

	set_contact(scene, "a@example.net");
	set_contact(scene, "b@example.net");
	assert_false(scene->out.has_hidden_recipients);
	order(scene);
	assert_true(scene->out.has_hidden_recipients);
	struct blob encoded = scene->out.transaction.recipients;
	assert_true(recipients_find(&all, encoded, number));
	assert_int_equal(all.n, 2);
	assert_true(blob_is(all.at[0].contact.address, "b@example.net"));
	assert_true(all.at[0].is_contact && !all.at[1].is_contact);
	while (encoded.len-- > 0)
		assert_false(recipients_find(&all, encoded, number));
}

/* Rule: a leader cannot keep a warning from the subscriber. */
static void
recipients__left_out__changeset_refused(void **state)
{
	struct scene *scene = *state;
	const struct verify_env env = { .view = &scene->fake.view };

	set_contact(scene, "a@example.net");
	order(scene);
	struct transaction honest = scene->out.transaction;
	honest.n_changes = 0; /* they are applied already */
	assert_null(verify_transactions(&scene->arena, &env, &honest, 1));
	struct transaction forged = honest;
	forged.recipients.len = 0;
	assert_non_null(verify_transactions(&scene->arena, &env, &forged, 1));

	struct event_reader reader;
	struct history_event event;
	events_begin(&reader, honest.events);
	assert_true(events_next(&reader, &event));
	event.has_recipients = false;
	forged = honest;
	forged.events = events_encode(&scene->arena, &event, 1);
	assert_non_null(verify_transactions(&scene->arena, &env, &forged, 1));
}

static void
log__clock_went_back__contact_precedes_order(void **state)
{
	const struct owner owner = contact_log_owner(tn_of_nibbles(0x123, 3));
	struct scene *scene = *state;
	const struct view *view = &scene->fake.view;
	struct contact_log log;
	struct node node;

	set_contact(scene, "a@example.net");
	set_contact(scene, "b@example.net");
	scene->now_ms -= 1000;
	order(scene);
	assert_int_equal(view->get(view->arg, owner_blob(&owner), &scene->arena, &node), OK);
	contact_log_read(&log, node.rrsets);
	assert_int_equal(log.n, 2);
	assert_true(contact_is_warned_at(&log.at[1], scene->now_ms));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, scene_setup_carriers, scene_teardown)

int
main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(contact__unreachable__refused_even_by_force),
		TEST(contact__any_spelling__normalised),
		TEST(contact__too_many__refused),
		TEST(log__after_30_days__erased),
		TEST(log__during_an_order__kept),
		TEST(log__number_released__erased),
		TEST(log__number_aging__kept),
		TEST(recipients__order__present_and_former_but_hidden),
		TEST(recipients__left_out__changeset_refused),
		TEST(log__clock_went_back__contact_precedes_order),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
