/* A contact is valid when it is written, and is remembered for 30 days. */
#include "unit/unit.h"

#include "base/text.h"
#include "model/attribute.h"
#include "model/event.h"
#include "model/recipients.h"
#include "rules/history/verify.h"
#include "unit/rules/fixture.h"

#include <stdio.h>

#define FIXTURE fixture_setup_carriers, fixture_teardown, struct fixture *fixture

static void
add_contact(struct fixture *fixture, const char *address)
{
	char text[ATTRIBUTE_RDATA_MAX];

	snprintf(text, sizeof text, "contact=%s", address);
	fixture_add_txt(fixture, "3.2.1.w", text);
}

static void
set_contact(struct fixture *fixture, const char *address)
{
	fixture_as(fixture, "1510");
	add_contact(fixture, address);
	fixture_done(fixture);
}

static void
order(struct fixture *fixture)
{
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_add_txt(fixture, "_port", "order");
	fixture_done(fixture);
}

/* Count logs and their timers. */
static size_t
count_names(const struct fixture *fixture)
{
	size_t n = 0;

	for (size_t i = 0; i < fixture->fake.n; i++) {
		const struct blob owner = fixture->fake.names[i].owner;
		n += owner_is_at_or_below(owner, contact_log_subtree) ||
		    owner_is_at_or_below(owner, contact_timer_subtree);
	}
	return n;
}

static size_t
names_after(struct fixture *fixture, unsigned days)
{
	const struct action id = contact_log_id(tn_of_nibbles(0x123, 3));
	char text[3 + ACTION_TEXT] = "id=";

	action_format(text + 3, &id);
	fixture->now_ms += (uint64_t)days * DAY_MS;
	fixture->request.actor = (struct actor){ .role = ROLE_REGISTRAR };
	fixture->request.channel = CHANNEL_CONTROL;
	fixture_add_txt(fixture, "_port", "tick");
	fixture_add_txt(fixture, "_port", text);
	fixture_done(fixture);
	return count_names(fixture);
}

TEST(contact__unreachable__refused_even_by_force, FIXTURE)
{
	static const char *const wrong[] = { "", "jo", "jo@example", "@a.net", "jo@a..net",
		"jo.@a.net", "Jo <jo@a.net>", "a@a.net,b@a.net", "=?x?q?a?=@a.net",
		"jo@b\303\274.net", "2015550100", "+1201", "+44 (0)20 7946 0000", "+0201555010",
		"+1234567890123456" };

	fixture_as_authority(fixture);
	for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++) {
		add_contact(fixture, wrong[i]);
		assert_int_not_equal(fixture_send(fixture), NOERROR);
		assert_int_equal(fixture->out.error_code, ERROR_CODE_INVALID_VALUE);
	}
}

TEST(contact__any_spelling__normalized, FIXTURE)
{
	set_contact(fixture, "O'Hara@Example.NET");
	assert_true(fixture_has_txt(fixture, "3.2.1.w", "contact=O'Hara@example.net"));
	set_contact(fixture, "+1 (201) 555-0100");
	assert_true(fixture_has_txt(fixture, "3.2.1.w", "contact=+12015550100"));
	fixture_delete(
	    fixture, "3.2.1.w", TYPE_TXT, fixture_txt(fixture, "contact=+1 201 555 0100"));
	fixture_done(fixture);
	assert_false(fixture_has_txt(fixture, "3.2.1.w", "contact=+12015550100"));
}

TEST(contact__too_many__refused, FIXTURE)
{
	char address[] = "a@example.net";

	fixture_as(fixture, "1510");
	for (size_t i = 0; i <= CONTACTS_MAX; i++, address[0]++)
		add_contact(fixture, address);
	fixture_expect(fixture, REFUSED, ERROR_CODE_LIMIT);
}

TEST(log__after_30_days__erased, FIXTURE)
{
	set_contact(fixture, "a@example.net");
	assert_int_equal(count_names(fixture), 0);
	set_contact(fixture, "b@example.net");
	fixture->now_ms += DAY_MS;
	set_contact(fixture, "c@example.net");
	assert_int_equal(names_after(fixture, CONTACT_DAYS - 1), 2);
	assert_int_equal(names_after(fixture, 1), 0);
}

TEST(log__during_an_order__kept, FIXTURE)
{
	set_contact(fixture, "a@example.net");
	set_contact(fixture, "b@example.net");
	order(fixture);
	assert_int_equal(names_after(fixture, CONTACT_DAYS), 2);
}

TEST(log__number_released__erased, FIXTURE)
{
	set_contact(fixture, "a@example.net");
	set_contact(fixture, "b@example.net");
	fixture_add_txt(fixture, "3.2.1", "status=released");
	fixture_done(fixture);
	assert_int_equal(count_names(fixture), 0);
}

TEST(log__number_aging__kept, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "123._pool", "aging=45");
	fixture_done(fixture);
	set_contact(fixture, "a@example.net");
	set_contact(fixture, "b@example.net");
	fixture_add_txt(fixture, "3.2.1", "status=released");
	fixture_done(fixture);
	assert_int_equal(count_names(fixture), 2);
}

TEST(recipients__order__present_and_former_but_hidden, FIXTURE)
{
	const struct tn number = tn_of_nibbles(0x123, 3);
	struct recipients all;

	set_contact(fixture, "a@example.net");
	set_contact(fixture, "b@example.net");
	assert_false(fixture->out.has_hidden_recipients);
	order(fixture);
	assert_true(fixture->out.has_hidden_recipients);
	struct blob encoded = fixture->out.transaction.recipients;
	assert_true(recipients_find(&all, encoded, number));
	assert_int_equal(all.n, 2);
	assert_true(blob_is(all.at[0].contact.address, "b@example.net"));
	assert_true(all.at[0].is_contact && !all.at[1].is_contact);
	while (encoded.len-- > 0)
		assert_false(recipients_find(&all, encoded, number));
}

/* Rule: the leader chooses the recipients, so that a patch release can correct them. */
TEST(recipients__left_out__changeset_accepted, FIXTURE)
{
	const struct verify_env env = { .view = &fixture->fake.view };

	set_contact(fixture, "a@example.net");
	order(fixture);
	struct transaction other = fixture->out.transaction;
	other.n_changes = 0; /* they are applied already */
	other.recipients.len = 0;
	assert_null(verify_transactions(&fixture->arena, &env, &other, 1));
}

TEST(log__clock_went_back__contact_precedes_order, FIXTURE)
{
	const struct owner owner = contact_log_owner(tn_of_nibbles(0x123, 3));
	const struct view *view = &fixture->fake.view;
	struct contact_log log;
	struct node node;

	set_contact(fixture, "a@example.net");
	set_contact(fixture, "b@example.net");
	fixture->now_ms -= 1000;
	order(fixture);
	assert_int_equal(view->get(view->arg, owner_blob(&owner), &fixture->arena, &node), OK);
	contact_log_read(&log, node.rrsets);
	assert_int_equal(log.n, 2);
	assert_true(contact_is_warned_at(&log.at[1], fixture->now_ms));
}

/* The authority's undo forgets an address only if it was no former contact before the action. */
TEST(log__undo_of_a_returning_contact__still_warned, FIXTURE)
{
	struct recipients all;

	set_contact(fixture, "a@example.net");
	set_contact(fixture, "b@example.net");
	set_contact(fixture, "a@example.net");
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "_undo.3.2.1", "last");
	fixture_done(fixture);
	order(fixture);
	assert_true(
	    recipients_find(&all, fixture->out.transaction.recipients, tn_of_nibbles(0x123, 3)));
	assert_int_equal(all.n, 2);
	assert_true(blob_is(all.at[1].contact.address, "a@example.net"));
}

TEST_MAIN(NULL, NULL)
