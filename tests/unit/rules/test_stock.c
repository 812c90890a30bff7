/* Labels, a carrier's reservations and suspension (doc/reference/stock.md). */
#include "unit/unit.h"

#include "base/text.h"
#include "model/backup_route.h"
#include "model/etag.h"
#include "model/event.h"
#include "model/label.h"
#include "model/numbering.h"
#include "model/suspension.h"
#include "rules/history/verify.h"
#include "unit/rules/fixture.h"

/* Carrier 1510 holds the block +127*, whose numbers have 5 digits, and the block +128*, whose
 * numbers can have extensions. It has assigned N and PBX, but not FREE. */
#define BLOCK "*.7.2.1"
#define N "1.0.7.2.1"
#define FREE "2.0.7.2.1"
#define PBX "1.0.8.2.1"
#define TABLE ".1510._ocn.w"
#define BARRED "suspended=sip:barred@media.example"

static void
set(struct fixture *fixture, const char *name, const char *text)
{
	fixture_add_txt(fixture, name, text);
	fixture_done(fixture);
}

static void
drop(struct fixture *fixture, const char *name, const char *text)
{
	fixture_delete(fixture, name, TYPE_TXT, fixture_txt(fixture, text));
}

static void
unset(struct fixture *fixture, const char *name, const char *text)
{
	drop(fixture, name, text);
	fixture_done(fixture);
}

/* Refusals are logged, so none may have a label's name or a quote's text. */
static void
expect_refusal(struct fixture *fixture, enum error_code error_code)
{
	fixture_expect(fixture, REFUSED, error_code);
	assert_null(strstr(fixture->out.reason.text, "my-a"));
	assert_null(strstr(fixture->out.reason.text, "Q-"));
}

static void
refused(struct fixture *fixture, const char *name, const char *text, enum error_code error_code)
{
	fixture_add_txt(fixture, name, text);
	expect_refusal(fixture, error_code);
}

static struct blob
naptr(struct fixture *fixture, uint32_t rank, const char *uri)
{
	struct writer w =
	    writer_make(arena_alloc(&fixture->arena, ROUTE_RDATA_MAX), ROUTE_RDATA_MAX);

	assert_null(ranked_route_encode(&w, rank, blob_of_text(uri)));
	return (struct blob){ w.start, writer_len(&w) };
}

static void
add_route(struct fixture *fixture, const char *name, const char *uri)
{
	drop(fixture, name, "route");
	fixture_add(fixture, name, TYPE_NAPTR, naptr(fixture, ROUTE_RANK, uri));
}

static void
route(struct fixture *fixture, const char *name, const char *uri)
{
	add_route(fixture, name, uri);
	fixture_done(fixture);
}

static void
add_backup(struct fixture *fixture, const char *name)
{
	fixture_add(
	    fixture, name, TYPE_NAPTR, naptr(fixture, BACKUP_ROUTE_RANK, "sip:b@backup.example"));
}

static struct blob
stored(struct fixture *fixture, const char *name)
{
	return fake_view_get(&fixture->fake, fixture_owner(fixture, name)).rrsets;
}

static struct blob
served(struct fixture *fixture, const char *name)
{
	const struct view *view = &fixture->fake.view;
	struct node answer;

	view->get_answer(view->arg, fixture_owner(fixture, name), &fixture->arena, &answer);
	return node_served(&fixture->arena, &answer);
}

/* The URI that DNS gives callers first, or "". */
static const char *
dialed(struct fixture *fixture, const char *name)
{
	char *text = arena_alloc(&fixture->arena, ROUTE_TEXT_MAX);
	const struct blob first = call_route_first(served(fixture, name));

	assert_true(first.len == 0 || route_template_decode(text, first));
	return text;
}

#define assert_dials(name, uri) assert_string_equal(dialed(fixture, name), uri)

static bool
is_parked(struct fixture *fixture, const char *name)
{
	return numbering_in(stored(fixture, name), name[0] == '*').is_parked;
}

/* Whether the prerequisite _has holds. */
static bool
has(struct fixture *fixture, const char *name, const char *text)
{
	char owner[64];

	snprintf(owner, sizeof owner, "_has.%s", name);
	fixture_prereq(fixture, owner, CLASS_IN, TYPE_TXT, fixture_txt(fixture, text));
	const int rcode = fixture_send(fixture);
	assert_true(rcode == NOERROR || rcode == NXRRSET);
	return rcode == NOERROR;
}

/* Send the request, and return its events, such as "changed:cnam changed*:my-a". */
static const char *
events_of_request(struct fixture *fixture)
{
	static struct reason text;
	struct event_reader reader;
	struct history_event event;
	size_t len = 0;

	fixture_done(fixture);
	text.text[0] = '\0';
	for (events_begin(&reader, fixture->out.transaction.events); events_next(&reader, &event);)
		len += (size_t)snprintf(text.text + len, sizeof text.text - len, "%s%s%s:%.*s",
		    len > 0 ? " " : "", event.kind == EVENT_CHANGED ? "changed" : "other",
		    event.is_block ? "*" : "", (int)event.detail.len,
		    (const char *)event.detail.data);
	return text.text;
}

static void
as_authority(struct fixture *fixture)
{
	fixture_as_authority(fixture);
	fixture->is_unforced = true;
}

static void
as_subscriber(struct fixture *fixture)
{
	fixture->request.actor = (struct actor){ .role = ROLE_NONE };
}

/* Begin a request of the authority's import. */
static void
import(struct fixture *fixture, const char *kind)
{
	as_authority(fixture);
	fixture_prereq(fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, kind));
}

/* Let the authority give a number or block of 1510 to 5678. */
static void
move(struct fixture *fixture, const char *name)
{
	char owner[64];

	as_authority(fixture);
	snprintf(owner, sizeof owner, "_has.%s", name);
	fixture_prereq(fixture, owner, CLASS_IN, TYPE_TXT, fixture_txt(fixture, "ocn=1510"));
	set(fixture, name, "ocn=5678");
}

static void
undo_last(struct fixture *fixture)
{
	fixture_change(fixture, "_undo", CLASS_IN, TYPE_TXT, 0,
	    fixture_txt(fixture, fixture_action(fixture, fixture->n_slots)));
	fixture_done(fixture);
}

static void
end_aging(struct fixture *fixture, const char *name)
{
	char text[32];
	struct blob date;

	assert_true(attribute_in(stored(fixture, name), ATTRIBUTE_AGING_UNTIL, &date));
	snprintf(text, sizeof text, "aging-until=%.*s", (int)date.len, (const char *)date.data);
	fixture->now_ms += 46 * DAY_MS;
	as_authority(fixture);
	unset(fixture, name, text);
}

static void
add_until(struct fixture *fixture, const char *name, uint64_t time_ms)
{
	char time[TIME_TEXT];
	char text[64];

	snprintf(text, sizeof text, "reserved-until=%s", time_format(time, time_ms));
	fixture_add_txt(fixture, name, text);
}

static int
setup(void **state)
{
	const int failed = fixture_setup_carriers(state);
	struct fixture *fixture = *state;

	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "12._pool", "aging=45");
	fixture_add_txt(fixture, "5678._ocn", "name=Two");
	fixture_add_txt(fixture, BLOCK, "ocn=1510");
	fixture_add_txt(fixture, BLOCK, "digits=5");
	fixture_add_txt(fixture, "*.8.2.1", "ocn=1510");
	fixture_add_txt(fixture, "*.8.2.1", "digits=5-8");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	add_route(fixture, BLOCK, "sip:t@table.example");
	fixture_add_txt(fixture, N ".w", "assignee=Ann");
	fixture_set_pin(fixture, N, 7);
	route(fixture, PBX, "sip:p@pbx.example");
	return failed;
}

#define FIXTURE setup, fixture_teardown, struct fixture *fixture

/* --- labels */

TEST(label__at_a_number__private_and_reported, FIXTURE)
{
	const uint32_t serial = fixture->fake.view.serial;

	fixture_add_txt(fixture, N ".w", "MY-Account=C12");
	assert_string_equal(events_of_request(fixture), "changed:my-account");
	set(fixture, N ".w", "my-account=C13");
	assert_true(fixture_has_txt(fixture, N ".w", "my-account=C13"));
	assert_int_equal(fixture_count(fixture, N ".w", TYPE_TXT), 2);
	unset(fixture, N ".w", "my-account");
	assert_int_equal(fixture_count(fixture, N ".w", TYPE_TXT), 1);
	assert_int_equal(fixture->fake.view.serial, serial);
}

TEST(label__invalid_or_public__refused_even_with_force, FIXTURE)
{
	fixture_as_authority(fixture);
	refused(fixture, N, "my-a=1", ERROR_CODE_UNKNOWN_ATTRIBUTE);
	refused(fixture, BLOCK, "my-a=1", ERROR_CODE_UNKNOWN_ATTRIBUTE);
	refused(fixture, "1510._route.7.2.1", "my-a=1", ERROR_CODE_UNKNOWN_ATTRIBUTE);
	refused(fixture, "1510._ocn", "my-a=1", ERROR_CODE_UNKNOWN_ATTRIBUTE);
	refused(fixture, N ".w", "my-a=", ERROR_CODE_INVALID_VALUE);
	refused(fixture, N ".w", "my-a,b=1", ERROR_CODE_INVALID_VALUE);
	refused(fixture, BLOCK ".w", "note=x", ERROR_CODE_RESERVED_NAME);
	refused(fixture, N ".w", "reserved-for=Q-1", ERROR_CODE_UNKNOWN_ATTRIBUTE);
}

TEST(label__free_number__does_not_assign, FIXTURE)
{
	refused(fixture, FREE ".w", "my-a=1", ERROR_CODE_NOT_ALLOCATED);
	refused(fixture, FREE ".w", "suspended=yes", ERROR_CODE_NOT_ALLOCATED);
	fixture_as_authority(fixture);
	refused(fixture, FREE ".w", "my-a=1", ERROR_CODE_NOT_ALLOCATED);
	fixture_add_txt(fixture, FREE ".w", "assignee=Bob");
	set(fixture, FREE ".w", "my-a=1");
	assert_true(attribute_in(stored(fixture, FREE), ATTRIBUTE_OCN, &(struct blob){ 0 }));
}

TEST(label__at_a_prefix__in_the_holders_table, FIXTURE)
{
	const uint32_t serial = fixture->fake.view.serial;

	fixture_add_txt(fixture, "*.0.7.2.1.w", "my-a=1");
	assert_string_equal(events_of_request(fixture), "changed*:my-a");
	assert_true(fixture_has_txt(fixture, "0.7.2.1" TABLE, "my-a=1"));
	assert_true(
	    fixture_has(fixture, "0.7.2.1" TABLE, TYPE_ACCOUNT_RECORD, blob_of_text("1510")));
	assert_int_equal(stored(fixture, "*.0.7.2.1.w").len, 0);
	unset(fixture, "*.0.7.2.1.w", "my-a");
	assert_int_equal(stored(fixture, "0.7.2.1" TABLE).len, 0);
	assert_int_equal(fixture->fake.view.serial, serial);
}

TEST(label__prefix_that_is_not_ours__refused, FIXTURE)
{
	refused(fixture, "*.6.2.1.w", "my-a=1", ERROR_CODE_NOT_HOLDER);
	refused(fixture, "6.2.1" TABLE, "my-a=1", ERROR_CODE_NOT_HOLDER);
	refused(fixture, "6.2.1.5678._ocn.w", "my-a=1", ERROR_CODE_NOT_AUTHORIZED);
	refused(fixture, "*.9.2.1.w", "my-a=1", ERROR_CODE_NOT_ALLOCATED);
	refused(fixture, "*." PBX ".w", "my-a=1", ERROR_CODE_OVERLAP);
	refused(fixture, "*." FREE ".w", "my-a=1", ERROR_CODE_LENGTH);
	as_authority(fixture);
	refused(fixture, "7.2.1.9999._ocn.w", "my-a=1", ERROR_CODE_UNKNOWN_OCN);
}

TEST(private_entry__too_much__refused, FIXTURE)
{
	char text[128];

	for (int i = 0; i < 11; i++) {
		snprintf(text, sizeof text, "my-%d=%0100d", i, 0);
		fixture_add_txt(fixture, BLOCK ".w", text);
	}
	expect_refusal(fixture, ERROR_CODE_LIMIT);
	fixture->has_usage = true;
	fixture->usage = (struct carrier_usage){ .disk_bytes = 1 << 20, .disk_free = 1 << 20 };
	refused(fixture, BLOCK ".w", "my-a=1", ERROR_CODE_QUOTA);
}

TEST(verify__private_entry_without_event__rejected, FIXTURE)
{
	const struct record label = { TYPE_TXT, 0, fixture_txt(fixture, "my-a=1") };
	struct name_change change = { .owner = fixture_owner(fixture, "7.2.1" TABLE) };
	const struct transaction transaction = { .changes = &change, .n_changes = 1 };

	assert_int_equal(rrsets_build(&fixture->arena, &change.added, &label, 1), OK);
	assert_non_null(verify_transactions(
	    &fixture->arena, &(struct verify_env){ .view = &fixture->fake.view }, &transaction, 1));
}

TEST(has__labels__inherited_like_routes, FIXTURE)
{
	fixture_add_txt(fixture, BLOCK ".w", "my-a=outer");
	fixture_add_txt(fixture, BLOCK ".w", "my-b=outer");
	fixture_add_txt(fixture, "*.0.7.2.1.w", "my-b=inner");
	set(fixture, PBX ".w", "my-a=pbx");
	assert_true(has(fixture, N, "my-a=outer"));
	assert_true(has(fixture, FREE, "my-b=inner"));
	assert_true(has(fixture, "*.1.7.2.1", "my-b=outer"));
	assert_true(has(fixture, "5." PBX, "my-a=pbx"));
	assert_false(has(fixture, N, "my-b=outer"));
	assert_false(has(fixture, N, "my-a="));
	assert_true(has(fixture, N, "my-c="));
	set(fixture, N ".w", "my-a=own");
	assert_true(has(fixture, N, "my-a=own"));
	assert_false(has(fixture, N, "my-a=outer"));
	set(fixture, N, "inherit=defaults");
	assert_true(has(fixture, N, "my-b="));
	assert_true(has(fixture, N, "assignee=Ann"));
	assert_false(has(fixture, N, "assignee=An"));
}

TEST(has__not_the_holder__no_oracle, FIXTURE)
{
	static const char *const guesses[] = { "my-a=1", "my-a=", "my-b=", "note=", "suspended=" };

	set(fixture, N ".w", "my-a=1");
	set(fixture, FREE TABLE, "reserved-for=Q-1");
	for (size_t i = 0; i < sizeof guesses / sizeof guesses[0]; i++) {
		fixture_as(fixture, "5678");
		assert_false(has(fixture, N, guesses[i]));
		as_subscriber(fixture);
		fixture_pin(fixture, N, true);
		assert_false(has(fixture, N, guesses[i]));
	}
	fixture_pin(fixture, N, true);
	assert_true(has(fixture, N, "assignee=Ann"));
	fixture_as(fixture, "5678");
	assert_false(has(fixture, N, "assignee=Ann"));
	assert_false(has(fixture, FREE, "reserved-for=Q-1"));
	fixture_prereq(fixture, FREE TABLE, CLASS_ANY, TYPE_TXT, none);
	expect_refusal(fixture, ERROR_CODE_NOT_AUTHORIZED);
}

TEST(labels_inherit__own_label__wins, FIXTURE)
{
	struct blob value;

	fixture_add_txt(fixture, BLOCK ".w", "my-a=outer");
	fixture_add_txt(fixture, BLOCK ".w", "my-b=outer");
	set(fixture, N ".w", "my-a=own");
	const struct blob all = labels_inherit(
	    &fixture->arena, stored(fixture, N ".w"), stored(fixture, "7.2.1" TABLE));
	assert_true(label_find(all, blob_of_text("my-a"), &value) && blob_is(value, "own"));
	assert_true(label_find(all, blob_of_text("my-b"), &value) && blob_is(value, "outer"));
	assert_false(rrsets_have(all, TYPE_TXT, fixture_txt(fixture, "my-a=outer")));
}

TEST(stock__cluster_version_1__refused_with_the_remedy, FIXTURE)
{
	static const char *const forms[][2] = { { N ".w", "my-a=1" }, { BLOCK ".w", "my-a=1" },
		{ N ".w", "suspended=yes" }, { FREE TABLE, "reserved-for=Q-1" },
		{ "1510._ocn", "aging=90" } };

	fixture->fake.view.version = 1;
	fixture_as_authority(fixture);
	for (size_t i = 0; i < sizeof forms / sizeof forms[0]; i++) {
		refused(fixture, forms[i][0], forms[i][1], ERROR_CODE_UNKNOWN_ATTRIBUTE);
		assert_non_null(strstr(fixture->out.reason.text, "e164ctl upgrade --finalize"));
	}
}

/* --- reservations */

TEST(reservation__number_assigned__needs_the_exact_quote, FIXTURE)
{
	const uint32_t serial = fixture->fake.view.serial;

	fixture_add_txt(fixture, FREE TABLE, "reserved-for=Q-1");
	add_until(fixture, FREE TABLE, fixture->now_ms + DAY_MS);
	fixture_done(fixture);
	assert_int_equal(fixture->fake.view.serial, serial);
	assert_true(has(fixture, FREE, "reserved-for=Q-1"));
	refused(fixture, FREE, "ocn=1510", ERROR_CODE_RESERVED);
	refused(fixture, FREE ".w", "assignee=Bob", ERROR_CODE_RESERVED);
	fixture_set_pin(fixture, FREE, 3);
	expect_refusal(fixture, ERROR_CODE_RESERVED);
	drop(fixture, FREE TABLE, "reserved-for");
	refused(fixture, FREE, "ocn=1510", ERROR_CODE_RESERVED);
	drop(fixture, FREE TABLE, "reserved-for=Q-2");
	refused(fixture, FREE, "ocn=1510", ERROR_CODE_RESERVED);
	drop(fixture, FREE TABLE, "reserved-for=Q-1");
	set(fixture, FREE, "ocn=1510");
	assert_int_equal(stored(fixture, FREE TABLE).len, 0);
}

TEST(reservation__large_request__still_binds, FIXTURE)
{
	char name[16];

	set(fixture, "9.9.7.2.1" TABLE, "reserved-for=Q-1");
	for (int i = 50; i < 100; i++) {
		snprintf(name, sizeof name, "%d.%d.7.2.1", i % 10, i / 10);
		fixture_add_txt(fixture, name, "ocn=1510");
	}
	expect_refusal(fixture, ERROR_CODE_RESERVED);
}

TEST(reservation__until_its_time__binds, FIXTURE)
{
	fixture_add_txt(fixture, FREE TABLE, "reserved-for=Q-1");
	add_until(fixture, FREE TABLE, fixture->now_ms + DAY_MS);
	fixture_done(fixture);
	refused(fixture, FREE TABLE, "reserved-for=Q-2", ERROR_CODE_RESERVED);
	fixture_add_txt(fixture, FREE TABLE, "reserved-for=Q-1");
	add_until(fixture, FREE TABLE, fixture->now_ms + 3 * DAY_MS);
	fixture_done(fixture);
	fixture->now_ms += 2 * DAY_MS;
	refused(fixture, FREE, "ocn=1510", ERROR_CODE_RESERVED);
	fixture->now_ms += DAY_MS;
	assert_false(has(fixture, FREE, "reserved-for=Q-1"));
	set(fixture, FREE, "ocn=1510");
	undo_last(fixture);
	/* The next quote does not get the old time. */
	set(fixture, FREE TABLE, "reserved-for=Q-2");
	refused(fixture, FREE, "ocn=1510", ERROR_CODE_RESERVED);
}

TEST(reservation__not_a_free_number_or_a_bad_time__refused, FIXTURE)
{
	refused(fixture, N TABLE, "reserved-for=Q-1", ERROR_CODE_IN_USE);
	refused(fixture, "5." PBX TABLE, "reserved-for=Q-1", ERROR_CODE_IN_USE);
	refused(fixture, "1.6.2.1" TABLE, "reserved-for=Q-1", ERROR_CODE_IN_USE);
	refused(fixture, "5.7.2.1" TABLE, "reserved-for=Q-1", ERROR_CODE_LENGTH);
	refused(
	    fixture, FREE TABLE, "reserved-until=2099-01-01T00:00:00Z", ERROR_CODE_INVALID_VALUE);
	fixture_add_txt(fixture, FREE TABLE, "reserved-for=Q-1");
	refused(
	    fixture, FREE TABLE, "reserved-until=2099-01-01T00:61:00Z", ERROR_CODE_INVALID_VALUE);
	add_until(fixture, FREE TABLE, fixture->now_ms);
	refused(fixture, FREE TABLE, "reserved-for=Q-1", ERROR_CODE_INVALID_VALUE);
}

TEST(reservation__sweep__deletes_only_dead_ones, FIXTURE)
{
	fixture_add_txt(fixture, FREE TABLE, "reserved-for=Q-1");
	add_until(fixture, FREE TABLE, fixture->now_ms + DAY_MS);
	fixture_done(fixture);
	fixture->request.actor = (struct actor){ .role = ROLE_REGISTRAR };
	fixture->request.channel = CHANNEL_CONTROL;
	unset(fixture, FREE TABLE, "reserved-for");
	assert_int_equal(fixture_count(fixture, FREE TABLE, TYPE_TXT), 2);
	fixture->now_ms += DAY_MS;
	unset(fixture, FREE TABLE, "reserved-for");
	assert_int_equal(stored(fixture, FREE TABLE).len, 0);
}

/* --- suspension */

/* R11 */
TEST(suspension__resumed__the_same_records, FIXTURE)
{
	add_route(fixture, N, "sip:a@own.example");
	add_backup(fixture, N);
	fixture_done(fixture);
	const struct blob before = arena_copy_blob(&fixture->history, stored(fixture, N));
	fixture_add_txt(fixture, N ".w", BARRED);
	assert_string_equal(events_of_request(fixture), "changed:suspended");
	assert_dials(N, "sip:barred@media.example");
	assert_int_equal(fixture_count(fixture, N, TYPE_NAPTR), 1);
	struct blob records = stored(fixture, N);
	struct blob whois = stored(fixture, N ".w");
	assert_true(suspension_unpark(&fixture->arena, &records, &whois, false));
	assert_true(blob_equal(records, before));
	set(fixture, N ".w", "suspended=yes");
	assert_int_equal(fixture->out.n_warnings, 0);
	assert_dials(N, "");
	unset(fixture, N ".w", "suspended");
	assert_true(blob_equal(stored(fixture, N), before));
	assert_int_equal(fixture_count(fixture, N ".w", TYPE_PARKED_ROUTES), 0);
	refused(fixture, N ".w", "suspended=no", ERROR_CODE_INVALID_VALUE);
}

TEST(suspension__inherited_route__inherited_again, FIXTURE)
{
	set(fixture, N ".w", "suspended=yes");
	assert_dials(N, "");
	route(fixture, BLOCK, "sip:t@new.example");
	assert_dials(N, "");
	unset(fixture, N ".w", "suspended=yes");
	assert_dials(N, "sip:t@new.example");
}

TEST(suspension__general_delete__stays, FIXTURE)
{
	set(fixture, N ".w", BARRED);
	fixture_delete_type(fixture, N ".w", TYPE_TXT);
	fixture_add_txt(fixture, N ".w", "assignee=Ann");
	set(fixture, N ".w", "note=moved");
	assert_dials(N, "sip:barred@media.example");
	set(fixture, PBX ".w", "note=x");
	set(fixture, PBX ".w", BARRED);
	fixture_delete_name(fixture, PBX ".w");
	fixture_done(fixture);
	assert_false(fixture_has_txt(fixture, PBX ".w", "note=x"));
	assert_dials(PBX, "sip:barred@media.example");
	unset(fixture, PBX ".w", "suspended");
	assert_dials(PBX, "sip:p@pbx.example");
}

static struct blob
forwarding(struct fixture *fixture)
{
	return fixture_naptr(fixture, 5, "E2U+voicemsg:sips", "!^.*$!sips:box@voicemail.example!");
}

static void
forward(struct fixture *fixture, const char *name)
{
	fixture_add(fixture, name, TYPE_NAPTR, forwarding(fixture));
	fixture_done(fixture);
}

static bool
is_forwarded(struct fixture *fixture, const char *name)
{
	return rrsets_have(served(fixture, name), TYPE_NAPTR, forwarding(fixture));
}

TEST(suspension__other_services__parked_but_not_the_routing_number, FIXTURE)
{
	set(fixture, N, "lrn=+12799");
	forward(fixture, N);
	const struct blob before = arena_copy_blob(&fixture->history, stored(fixture, N));
	fixture_add_txt(fixture, N ".w", "suspended=yes");
	assert_string_equal(events_of_request(fixture), "changed:suspended");
	assert_false(is_forwarded(fixture, N));
	assert_int_equal(fixture_count(fixture, N, TYPE_NAPTR), 1);
	unset(fixture, N ".w", "suspended");
	assert_true(blob_equal(stored(fixture, N), before));

	set(fixture, PBX ".w", BARRED);
	forward(fixture, "5." PBX);
	assert_false(is_forwarded(fixture, "5." PBX));
	unset(fixture, PBX ".w", "suspended");
	assert_true(is_forwarded(fixture, "5." PBX));
}

TEST(suspension__announcement__hides_inherited_services, FIXTURE)
{
	set(fixture, N ".w", BARRED);
	assert_false(fixture_has_txt(fixture, N, "route=none"));
	unset(fixture, N ".w", "suspended");
	forward(fixture, BLOCK);
	set(fixture, N ".w", BARRED);
	assert_false(is_forwarded(fixture, N));
	assert_dials(N, "sip:barred@media.example");
	/* These write the number while its routes stay parked. */
	as_subscriber(fixture);
	fixture_pin(fixture, N, true);
	set(fixture, N, "lock=port");
	fixture_as(fixture, "1510");
	unset(fixture, N ".w", "suspended");
	assert_true(is_forwarded(fixture, N));
	undo_last(fixture);
	assert_false(is_forwarded(fixture, N));
	assert_dials(N, "sip:barred@media.example");
}

/* Release 1.3 parked only call routes. */
TEST(suspension__stored_beside_a_forwarding__loses_nothing, FIXTURE)
{
	add_route(fixture, N, "sip:a@own.example");
	set(fixture, N ".w", BARRED);
	const struct record record = { TYPE_NAPTR, 300, forwarding(fixture) };
	struct name_change change = { .owner = fixture_owner(fixture, N) };
	assert_int_equal(rrsets_build(&fixture->arena, &change.added, &record, 1), OK);
	fake_view_apply(
	    &fixture->fake, &(struct transaction){ .changes = &change, .n_changes = 1 });
	assert_true(is_forwarded(fixture, N));
	set(fixture, N ".w", BARRED);
	assert_false(is_forwarded(fixture, N));
	unset(fixture, N ".w", "suspended");
	assert_true(is_forwarded(fixture, N));
	assert_dials(N, "sip:a@own.example");
}

/* Whether a name's NAPTR records are exactly these, by a prerequisite. */
static bool
has_routes(struct fixture *fixture, const char *name, const char *uri, bool is_forwarded)
{
	fixture_prereq(fixture, name, CLASS_IN, TYPE_NAPTR, naptr(fixture, ROUTE_RANK, uri));
	if (is_forwarded)
		fixture_prereq(fixture, name, CLASS_IN, TYPE_NAPTR, forwarding(fixture));
	const int rcode = fixture_send(fixture);
	assert_true(rcode == NOERROR || rcode == NXRRSET);
	return rcode == NOERROR;
}

TEST(suspension__prerequisites__only_holder_and_authority_test_the_parked_routes, FIXTURE)
{
	route(fixture, BLOCK, "sip:t@table.example");
	forward(fixture, N);
	route(fixture, "5." PBX, "sip:e@fax.example");
	forward(fixture, PBX);
	set(fixture, N ".w", "suspended=yes");
	set(fixture, PBX ".w", BARRED);
	for (int i = 0; i < 2; i++) {
		fixture_prereq(fixture, N, CLASS_NONE, TYPE_NAPTR, (struct blob){ .len = 0 });
		fixture_expect(fixture, YXRRSET, ERROR_CODE_PREREQ_RRSET_EXISTS);
		assert_true(has_routes(fixture, N, "sip:t@table.example", true));
		assert_false(has(fixture, N, "route=none"));
		assert_false(has_routes(fixture, PBX, "sip:barred@media.example", false));
		assert_true(has_routes(fixture, PBX, "sip:p@pbx.example", true));
		assert_true(has_routes(fixture, "4." PBX, "sip:p@pbx.example", true));
		assert_true(has_routes(fixture, "5." PBX, "sip:e@fax.example", true));
		as_authority(fixture);
	}
	fixture_as(fixture, "5678");
	assert_true(has(fixture, N, "route=none"));
	assert_false(has_routes(fixture, PBX, "sip:p@pbx.example", true));
	assert_true(has_routes(fixture, PBX, "sip:barred@media.example", false));
}

TEST(suspension__route_none__stays_at_resumption, FIXTURE)
{
	set(fixture, N, "route=none");
	set(fixture, N ".w", "suspended=yes");
	unset(fixture, N ".w", "suspended");
	assert_dials(N, "");
}

TEST(suspension__route_edited__checked_and_applied_at_resumption, FIXTURE)
{
	set(fixture, N ".w", BARRED);
	add_backup(fixture, N);
	expect_refusal(fixture, ERROR_CODE_INVALID_VALUE);
	add_route(fixture, N, "sip:a@own.example");
	add_backup(fixture, N);
	fixture_done(fixture);
	add_route(fixture, N, "sip:a@new.example");
	assert_string_equal(events_of_request(fixture), "changed:NAPTR");
	assert_false(fixture->out.is_public);
	assert_dials(N, "sip:barred@media.example");
	unset(fixture, N ".w", "suspended");
	assert_dials(N, "sip:a@new.example");
	assert_int_equal(fixture_count(fixture, N, TYPE_NAPTR), 2);
}

static void
route_extensions(struct fixture *fixture)
{
	add_route(fixture, "5." PBX, "sip:e@fax.example");
	route(fixture, "*.6." PBX, "sip:e@branch.example");
}

TEST(suspension__extensions__covered, FIXTURE)
{
	route_extensions(fixture);
	set(fixture, PBX ".w", BARRED);
	route(fixture, "7." PBX, "sip:e@late.example");
	route(fixture, "*.6." PBX, "sip:e@moved.example");
	assert_dials("4." PBX, "sip:barred@media.example");
	assert_dials("5." PBX, "sip:barred@media.example");
	assert_dials("1.6." PBX, "sip:barred@media.example");
	assert_dials("7." PBX, "sip:barred@media.example");
	unset(fixture, PBX ".w", "suspended");
	assert_dials("4." PBX, "sip:p@pbx.example");
	assert_dials("5." PBX, "sip:e@fax.example");
	assert_dials("1.6." PBX, "sip:e@moved.example");
	assert_dials("7." PBX, "sip:e@late.example");
	assert_int_equal(
	    stored(fixture, "5." PBX ".w").len + stored(fixture, "*.6." PBX ".w").len, 0);
}

TEST(suspension__of_an_extension__outlasts_that_of_its_number, FIXTURE)
{
	route_extensions(fixture);
	fixture_add_txt(fixture, "5." PBX ".w", "suspended=yes");
	set(fixture, PBX ".w", BARRED);
	unset(fixture, PBX ".w", "suspended");
	assert_dials("5." PBX, "");
	unset(fixture, "5." PBX ".w", "suspended");
	assert_dials("5." PBX, "sip:e@fax.example");
}

TEST(suspension__extension_released__nothing_stays_parked, FIXTURE)
{
	route_extensions(fixture);
	set(fixture, PBX ".w", BARRED);
	set(fixture, "*.6." PBX, "status=released");
	assert_int_equal(stored(fixture, "*.6." PBX ".w").len, 0);
}

TEST(suspension__subscriber_or_stranger__neither_lifts_nor_sees, FIXTURE)
{
	char tags[2][ETAG_TEXT];

	route(fixture, N, "sip:a@own.example");
	for (size_t i = 0; i < 2; i++) {
		set(fixture, N ".w", i == 0 ? BARRED : "my-a=1");
		route(fixture, N, i == 0 ? "sip:a@own.example" : "sip:a@new.example");
		const struct etag_private seen = { .whois = attribute_omit_holder_only(
						       &fixture->arena, stored(fixture, N ".w")) };
		assert_false(suspension_parked(seen.whois, &(struct blob){ 0 }));
		etag_format(tags[i], &(struct node){ .rrsets = stored(fixture, N) }, false, &seen);
	}
	assert_string_equal(tags[0], tags[1]);
	as_subscriber(fixture);
	fixture_pin(fixture, N, true);
	drop(fixture, N ".w", "suspended");
	expect_refusal(fixture, ERROR_CODE_NOT_AUTHORIZED);
	fixture_pin(fixture, N, true);
	fixture_add_txt(fixture, N ".w", "contact=ann@example.com");
	set(fixture, N, "lock=port");
	assert_dials(N, "sip:barred@media.example");
	fixture_as(fixture, "5678");
	drop(fixture, N ".w", "suspended");
	expect_refusal(fixture, ERROR_CODE_NOT_HOLDER);
	fixture_as(fixture, "1510");
	fixture_add(fixture, N ".w", TYPE_PARKED_ROUTES, blob_of_text("x"));
	expect_refusal(fixture, ERROR_CODE_TYPE_NOT_ALLOWED);
	unset(fixture, N ".w", "suspended");
	assert_dials(N, "sip:a@new.example");
}

TEST(suspension__forced_text_of_version_1__no_effect, FIXTURE)
{
	const struct record text = { TYPE_TXT, 300, fixture_txt(fixture, "suspended=yes") };
	struct name_change change = { .owner = fixture_owner(fixture, PBX ".w") };

	assert_int_equal(rrsets_build(&fixture->arena, &change.added, &text, 1), OK);
	fake_view_apply(
	    &fixture->fake, &(struct transaction){ .changes = &change, .n_changes = 1 });
	fixture_add_txt(fixture, PBX ".w", "note=x");
	set(fixture, PBX, "cnam=X");
	assert_dials(PBX, "sip:p@pbx.example");
}

TEST(suspension__new_entry_would_reroute_at_resumption__refused, FIXTURE)
{
	set(fixture, N ".w", "suspended=yes");
	move(fixture, BLOCK);
	fixture_add(fixture, "1510._route.0.7.2.1", TYPE_NAPTR,
	    naptr(fixture, ROUTE_RANK, "sip:t@other.example"));
	expect_refusal(fixture, ERROR_CODE_REROUTES);
}

TEST(suspension__sheet_flag__only_for_a_new_route, FIXTURE)
{
	import(fixture, "sheet");
	route(fixture, N, "sip:a@own.example");
	fixture_as(fixture, "1510");
	set(fixture, N ".w", BARRED);
	assert_false(numbering_in(stored(fixture, N), false).is_edited);
	route(fixture, N, "sip:a@new.example");
	assert_true(numbering_in(stored(fixture, N), false).is_edited);
}

TEST(new_subscriber__label_or_suspension_unmentioned__refused, FIXTURE)
{
	fixture_add_txt(fixture, PBX ".w", "assignee=Ann Smith");
	set(fixture, PBX ".w", "my-a=1");
	refused(fixture, PBX ".w", "assignee=Bob", ERROR_CODE_IN_USE);
	set(fixture, PBX ".w", BARRED);
	fixture_add_txt(fixture, PBX ".w", "my-a=2");
	refused(fixture, PBX ".w", "assignee=Bob", ERROR_CODE_IN_USE);
	fixture_add_txt(fixture, PBX ".w", "my-a=2");
	drop(fixture, PBX ".w", "suspended");
	/* The parked route would ring at Ann's PBX. */
	refused(fixture, PBX ".w", "assignee=Bob", ERROR_CODE_IN_USE);
	fixture_add_txt(fixture, PBX ".w", "my-a=2");
	drop(fixture, PBX ".w", "suspended");
	add_route(fixture, PBX, "sip:bob@pbx.example");
	set(fixture, PBX ".w", "assignee=Bob");
}

TEST(new_subscriber__handed_over__suspension_and_parked_routes_end, FIXTURE)
{
	route(fixture, BLOCK, "sip:t@table.example");
	add_route(fixture, N, "sip:a@own.example");
	forward(fixture, N);
	set(fixture, N ".w", BARRED);
	fixture_prereq(
	    fixture, "_force." N, CLASS_IN, TYPE_TXT, fixture_txt(fixture, "new-subscriber"));
	set(fixture, N ".w", "assignee=Bob");
	assert_dials(N, "sip:t@table.example");
	assert_false(is_forwarded(fixture, N));
	assert_int_equal(fixture_count(fixture, N ".w", TYPE_PARKED_ROUTES), 0);
}

/* --- what other changes do */

/* Give N and PBX own routes and labels, and suspend them. Label the block, and reserve FREE. */
static int
setup_all(void **state)
{
	const int failed = setup(state);
	struct fixture *fixture = *state;

	route_extensions(fixture);
	add_route(fixture, N, "sip:a@own.example");
	fixture_add_txt(fixture, N ".w", "my-a=1");
	fixture_add_txt(fixture, N ".w", BARRED);
	fixture_add_txt(fixture, "5." PBX ".w", "my-a=1");
	fixture_add_txt(fixture, PBX ".w", BARRED);
	fixture_add_txt(fixture, BLOCK ".w", "my-b=2");
	set(fixture, FREE TABLE, "reserved-for=Q-1");
	return failed;
}

#define STOCKED setup_all, fixture_teardown, struct fixture *fixture

static void
assert_table_stays(struct fixture *fixture)
{
	assert_true(fixture_has_txt(fixture, "7.2.1" TABLE, "my-b=2"));
	assert_true(fixture_has_txt(fixture, FREE TABLE, "reserved-for=Q-1"));
}

/* N has kept its label and its suspension, and a carrier can resume it. */
static void
assert_number_stays(struct fixture *fixture, const char *ocn, const char *uri)
{
	assert_true(fixture_has_txt(fixture, N ".w", "my-a=1"));
	assert_dials(N, "sip:barred@media.example");
	fixture_as(fixture, ocn);
	unset(fixture, N ".w", "suspended");
	assert_dials(N, uri);
}

static void
assert_nothing_left(struct fixture *fixture, const char *name)
{
	char whois[64];

	snprintf(whois, sizeof whois, "%s.w", name);
	const struct blob all = stored(fixture, whois);
	assert_true(blob_equal(attribute_omit_holder_only(&fixture->arena, all), all));
	assert_false(is_parked(fixture, name));
	assert_int_equal(call_route_first(stored(fixture, name)).len, 0);
}

static void
assert_pbx_left_nothing(struct fixture *fixture)
{
	assert_nothing_left(fixture, PBX);
	assert_nothing_left(fixture, "5." PBX);
	assert_nothing_left(fixture, "*.6." PBX);
}

TEST(port__by_pin__drops_labels_and_suspension, STOCKED)
{
	fixture_set_pin(fixture, PBX, 8);
	fixture_done(fixture);
	fixture_as(fixture, "5678");
	fixture_pin(fixture, N, true);
	fixture_pin(fixture, PBX, true);
	fixture_add_txt(fixture, PBX, "ocn=5678");
	set(fixture, N, "ocn=5678");
	assert_nothing_left(fixture, N);
	assert_pbx_left_nothing(fixture);
	assert_true(has(fixture, N, "my-b="));
	move(fixture, FREE);
	assert_table_stays(fixture);
}

TEST(port__imported__drops_labels_and_suspension, STOCKED)
{
	import(fixture, "import");
	move(fixture, N);
	assert_nothing_left(fixture, N);
	assert_true(fixture_has_txt(fixture, N ".w", "assignee=Ann"));
	import(fixture, "sync");
	move(fixture, PBX);
	assert_pbx_left_nothing(fixture);
	import(fixture, "sync");
	move(fixture, FREE);
	assert_table_stays(fixture);
}

TEST(port__undone__labels_and_suspension_return, STOCKED)
{
	move(fixture, N);
	undo_last(fixture);
	assert_number_stays(fixture, "1510", "sip:a@own.example");
}

TEST(order__suspended_number__proceeds_with_its_own_values, STOCKED)
{
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "_port", "order");
	fixture_add_txt(fixture, "3.0.7.2.1", "ocn=5678");
	fixture_add_txt(fixture, N, "ocn=5678");
	add_route(fixture, N, "sip:a@gainer.example");
	fixture_add_txt(fixture, N ".w", "suspended=yes");
	set(fixture, N ".w", "my-c=3");
	const size_t slot = fixture->n_slots;
	fixture_as(fixture, "1510");
	assert_true(has(fixture, N, "my-c="));
	refused(fixture, "3.0.7.2.1" TABLE, "reserved-for=Q-2", ERROR_CODE_ORDER_OPEN);
	fixture_add_id(fixture, "_port." N, slot);
	set(fixture, "_port." N, "approve");
	fixture_as(fixture, "5678");
	assert_true(has(fixture, N, "my-c=3"));
	assert_true(has(fixture, N, "my-a="));
	assert_dials(N, "");
	unset(fixture, N ".w", "suspended");
	assert_dials(N, "sip:a@gainer.example");
}

TEST(release__reinstated__returns_suspended, STOCKED)
{
	fixture_add_txt(fixture, PBX, "status=released");
	set(fixture, N, "status=released");
	assert_dials(N, "");
	assert_true(has(fixture, N, "my-a=1"));
	fixture_add_txt(fixture, PBX, "status=reinstated");
	set(fixture, N, "status=reinstated");
	assert_table_stays(fixture);
	assert_number_stays(fixture, "1510", "sip:a@own.example");
	assert_dials("1.6." PBX, "sip:barred@media.example");
	unset(fixture, PBX ".w", "suspended");
	assert_dials("1.6." PBX, "sip:e@branch.example");
}

TEST(release__undone__returns_suspended, STOCKED)
{
	set(fixture, N, "status=released");
	undo_last(fixture);
	assert_number_stays(fixture, "1510", "sip:a@own.example");
}

TEST(aging__ends__labels_and_suspension_erased, STOCKED)
{
	set(fixture, PBX, "status=released");
	end_aging(fixture, PBX);
	assert_int_equal(stored(fixture, PBX ".w").len, 0);
	assert_pbx_left_nothing(fixture);
}

TEST(aging__of_a_block_ends__unused_private_entries_go, STOCKED)
{
	fixture_add_txt(fixture, "*.0.7.2.1.w", "my-a=used");
	set(fixture, "*.1.7.2.1.w", "my-a=unused");
	fixture_as_authority(fixture);
	set(fixture, BLOCK, "status=released");
	assert_table_stays(fixture);
	end_aging(fixture, BLOCK);
	assert_int_equal(stored(fixture, "1.7.2.1" TABLE).len + stored(fixture, FREE TABLE).len, 0);
	assert_true(fixture_has_txt(fixture, "0.7.2.1" TABLE, "my-a=used"));
	assert_true(fixture_has_txt(fixture, "7.2.1" TABLE, "my-b=2"));
}

TEST(aging__of_a_customers_range_ends__labels_go_with_the_entry, FIXTURE)
{
	char name[16];

	add_route(fixture, "*.5.7.2.1", "sip:c@clinic.example");
	for (int i = 0; i < 10; i++) {
		snprintf(name, sizeof name, "%d.5.7.2.1", i);
		fixture_add_txt(fixture, name, "ocn=1510");
	}
	set(fixture, "*.5.7.2.1.w", "my-a=clinic");
	fixture_as_authority(fixture);
	set(fixture, "12._pool", "aging=0");
	for (int i = 0; i < 10; i++) {
		snprintf(name, sizeof name, "%d.5.7.2.1", i);
		fixture_add_txt(fixture, name, "status=released");
	}
	fixture_done(fixture);
	assert_int_equal(stored(fixture, "5.7.2.1" TABLE).len, 0);
}

TEST(transfer__new_holder__neither_sees_nor_is_bound, STOCKED)
{
	route(fixture, "*.0.7.2.1", "sip:t@table.example");
	unset(fixture, N, "route");
	move(fixture, BLOCK);
	assert_table_stays(fixture);
	fixture_as(fixture, "5678");
	assert_true(has(fixture, FREE, "my-b="));
	set(fixture, FREE, "ocn=5678");
	assert_number_stays(fixture, "1510", "sip:t@table.example");
	assert_true(has(fixture, N, "my-b=2"));
	set(fixture, "7.2.1" TABLE, "my-b=3");
}

TEST(relabeling__labels_and_suspension_stay, STOCKED)
{
	import(fixture, "relabel");
	move(fixture, N);
	assert_true(fixture_has(fixture, N ".w", TYPE_ACCOUNT_RECORD, blob_of_text("5678")));
	assert_number_stays(fixture, "5678", "sip:a@own.example");
	import(fixture, "relabel");
	move(fixture, PBX);
	assert_dials("1.6." PBX, "sip:barred@media.example");
	assert_true(
	    fixture_has(fixture, "*.6." PBX ".w", TYPE_ACCOUNT_RECORD, blob_of_text("5678")));
}

TEST(relabeling__would_reroute_at_resumption__refused, STOCKED)
{
	unset(fixture, N, "route");
	import(fixture, "relabel");
	fixture_prereq(fixture, "_has." N, CLASS_IN, TYPE_TXT, fixture_txt(fixture, "ocn=1510"));
	refused(fixture, N, "ocn=5678", ERROR_CODE_REROUTES);
}

TEST(undo__of_a_suspension__takes_a_later_extension_along, FIXTURE)
{
	set(fixture, PBX ".w", BARRED);
	const size_t slot = fixture->n_slots;
	route(fixture, "7." PBX, "sip:e@late.example");
	fixture_add_txt(fixture, "_undo", fixture_action(fixture, slot));
	fixture_done(fixture);
	assert_dials(PBX, "sip:p@pbx.example");
	assert_dials("7." PBX, "sip:e@late.example");
}

TEST(undo__of_a_service_that_is_parked_since__removes_it, FIXTURE)
{
	forward(fixture, N);
	const size_t slot = fixture->n_slots;
	set(fixture, N ".w", BARRED);
	route(fixture, N, "sip:a@new.example");
	fixture_add_txt(fixture, "_undo", fixture_action(fixture, slot));
	fixture_done(fixture);
	assert_dials(N, "sip:barred@media.example");
	unset(fixture, N ".w", "suspended");
	assert_false(is_forwarded(fixture, N));
	assert_dials(N, "sip:a@new.example");
}

TEST(undo__of_a_suspension_with_a_service__keeps_a_later_route, FIXTURE)
{
	forward(fixture, N);
	set(fixture, N ".w", BARRED);
	const size_t slot = fixture->n_slots;
	route(fixture, N, "sip:a@new.example");
	fixture_add_txt(fixture, "_undo", fixture_action(fixture, slot));
	fixture_done(fixture);
	assert_true(is_forwarded(fixture, N));
	assert_dials(N, "sip:a@new.example");
}

TEST(undo__private_entry__returns, STOCKED)
{
	set(fixture, BLOCK ".w", "my-b=3");
	undo_last(fixture);
	drop(fixture, FREE TABLE, "reserved-for=Q-1");
	set(fixture, FREE, "ocn=1510");
	undo_last(fixture);
	assert_table_stays(fixture);
}

TEST(sheet__row__keeps_the_suspension_and_the_reservation, STOCKED)
{
	import(fixture, "sheet");
	refused(fixture, FREE, "ocn=1510", ERROR_CODE_RESERVED);
	import(fixture, "sheet");
	route(fixture, N, "sip:a@sheet.example");
	assert_number_stays(fixture, "1510", "sip:a@sheet.example");
}

TEST(sync__row__stops_at_nothing_and_lifts_nothing, STOCKED)
{
	import(fixture, "sync");
	fixture_add_txt(fixture, FREE, "ocn=1510");
	fixture_add_txt(fixture, N, "list=np");
	route(fixture, N, "sip:a@list.example");
	assert_table_stays(fixture);
	fixture_as(fixture, "1510");
	set(fixture, N ".w", BARRED);
	assert_number_stays(fixture, "1510", "sip:a@list.example");
	refused(fixture, N ".w", BARRED, ERROR_CODE_LISTED);
}

TEST(freeze__changes__refused, STOCKED)
{
	as_authority(fixture);
	set(fixture, BLOCK, "frozen=yes");
	fixture_as(fixture, "1510");
	refused(fixture, N ".w", "my-a=2", ERROR_CODE_LOCKED);
	refused(fixture, BLOCK ".w", "my-b=3", ERROR_CODE_LOCKED);
	refused(fixture, "0.7.2.1" TABLE, "my-b=3", ERROR_CODE_LOCKED);
	refused(fixture, "3.0.7.2.1" TABLE, "reserved-for=Q-2", ERROR_CODE_LOCKED);
	drop(fixture, FREE TABLE, "reserved-for");
	expect_refusal(fixture, ERROR_CODE_LOCKED);
	drop(fixture, N ".w", "suspended");
	expect_refusal(fixture, ERROR_CODE_LOCKED);
}

TEST(carrier__removed__private_table_deleted, STOCKED)
{
	as_authority(fixture);
	fixture_delete_type(fixture, "1510._ocn", TYPE_TXT);
	expect_refusal(fixture, ERROR_CODE_IN_USE);
	assert_table_stays(fixture);
	fixture->fake.view.walk_held = NULL; /* as if the carrier had been emptied */
	fixture_delete_type(fixture, "1510._ocn", TYPE_TXT);
	fixture_done(fixture);
	assert_int_equal(stored(fixture, "7.2.1" TABLE).len + stored(fixture, FREE TABLE).len, 0);
}

TEST_MAIN(NULL, NULL)
