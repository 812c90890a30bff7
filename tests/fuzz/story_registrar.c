/* The requests of a story (story.h) that a registrar makes itself. */
#include "fuzz/story.h"

#include "base/text.h"
#include "fuzz/fuzz.h"
#include "model/aging.h"
#include "model/entry_timer.h"
#include "model/port_order.h"
#include "model/private_type.h"
#include "model/secrets.h"
#include "model/signing.h"
#include "rules/history/restore_rule.h"

#include <string.h>

static void
act_as_registrar(struct fixture *fixture)
{
	fixture->request.channel = CHANNEL_CONTROL;
	fixture->request.actor = (struct actor){ .role = ROLE_REGISTRAR };
}

static const char *
id_value(struct story *story, const struct action *id)
{
	char text[ACTION_TEXT];

	return story_text(story, "id=%s", action_format(text, id));
}

/* --- timers */

/* Write the request for a private name, if that is a timer which has run out. */
static bool
write_timer(struct story *story, struct blob owner)
{
	struct fixture *fixture = story->fixture;
	char today[DATE_TEXT];
	struct owner subject;
	struct action id;
	struct blob date;
	uint64_t due_ms;

	if (aging_read(&subject, &date, owner) &&
	    memcmp(date.data, date_format(today, fixture->now_ms), DATE_LEN) <= 0) {
		const char *value = story_text(story, "aging-until=%.*s", DATE_LEN, date.data);
		fixture_delete(fixture, "@", TYPE_TXT, fixture_txt(fixture, value));
		fixture->changes[0].owner = arena_copy_blob(&fixture->arena, owner_blob(&subject));
		return true;
	}
	/* The rules ignore a timer that is not due. */
	if (owner_is_at_or_below(owner, entry_timer_subtree)) {
		fixture_delete_type(fixture, "@", TYPE_TXT);
		fixture->changes[0].owner = arena_copy_blob(&fixture->arena, owner);
		return true;
	}
	if (!order_timer_read(&due_ms, &id, owner) || due_ms > fixture->now_ms)
		return false;
	fixture_add_txt(fixture, "_port", "tick");
	fixture_add_txt(fixture, "_port", id_value(story, &id));
	return true;
}

static void
run_timers(struct story *story)
{
	const struct fake_view *fake = &story->fixture->fake;

	act_as_registrar(story->fixture);
	for (size_t i = fake->n; i-- > 0;) {
		/* a request may have removed names */
		if (i < fake->n && owner_scope(fake->names[i].owner) == SCOPE_PRIVATE &&
		    write_timer(story, fake->names[i].owner))
			story_send(story);
	}
}

/* A consent period counts only uptime, so a short wait has the leader's heartbeats. */
void
story_wait(struct story *story)
{
	static const uint64_t minutes[] = { 1500, 3000, 70000 };
	struct fixture *fixture = story->fixture;

	if (story_one_in(story, 2)) {
		fixture->now_ms += minutes[story_below(story, 3)] * 60000;
	} else {
		act_as_registrar(fixture);
		for (unsigned i = 0; i < 16; i++) {
			fixture->now_ms += 4 * 60000;
			fixture_add_txt(fixture, "_port", "tick");
			story_send(story);
		}
	}
	run_timers(story);
}

/* --- what the API has verified or worked out */

/* A subscriber follows the cancel link of a recent action, which may be an order. */
static void
follow_link(struct story *story)
{
	struct fixture *fixture = story->fixture;
	const size_t age = story_below(story, 8) % fixture->n_slots;
	const char *id =
	    story_text(story, "id=%s", fixture_action(fixture, fixture->n_slots - age));

	fixture->request.channel = CHANNEL_LINK;
	fixture->request.actor = (struct actor){ .role = ROLE_NONE };
	do {
		const char *name = story_text(story, "_port.%s", story_number(story));
		fixture_add_txt(fixture, name, story_is_odd(story) ? "cancel" : id);
	} while (!story_one_in(story, 4));
}

/* The records of a name before the last n slots. */
static struct blob
records_before(struct fixture *fixture, struct blob owner, size_t n)
{
	struct blob records = fake_view_get(&fixture->fake, owner).rrsets;
	const struct transaction *transaction;
	struct changeset_header header;
	size_t n_transactions;

	for (size_t slot = fixture->n_slots; slot > fixture->n_slots - n; slot--) {
		FUZZ_CHECK(changeset_decode(&fixture->arena, &header, &transaction, &n_transactions,
			       fixture->slots[slot - 1]) == OK);
		for (size_t i = 0; i < transaction->n_changes; i++) {
			const struct name_change *change = &transaction->changes[i];
			if (blob_equal(change->owner, owner))
				FUZZ_CHECK(rrsets_patch(&fixture->arena, &records, records,
					       change->added, change->removed) == OK);
		}
	}
	return records;
}

static void
restore_owner(struct writer *w, struct fixture *fixture, const char *name, size_t n_slots)
{
	const struct blob owner = fixture_owner(fixture, name);

	restore_write_owner(w, owner, fake_view_get(&fixture->fake, owner).rrsets,
	    records_before(fixture, owner, n_slots));
}

/* Give some names their earlier records, as after the theft of a key. */
static void
restore(struct story *story)
{
	enum { CAP = 60000, FLAGS = 6 };
	struct fixture *fixture = story->fixture;
	struct writer w = writer_make(arena_alloc(&fixture->arena, CAP), CAP);
	const size_t n_slots = story_below(story, 30) % fixture->n_slots;

	do {
		const char *name = story_subject(story);
		const bool is_number = name[0] != '*';
		const unsigned flags = story_one_in(story, 2) ? 1u << story_below(story, FLAGS) : 0;
		if (story_one_in(story, 5))
			name = story_text(story, "A._route.%s", story_prefix(story));
		restore_write_name(&w, fixture_owner(fixture, name), flags,
		    is_number && story_one_in(story, 4) ? blob_of_text("\14jo@a.example") : none);
		restore_owner(&w, fixture, name, n_slots);
		if (is_number && name[0] != 'A')
			restore_owner(&w, fixture, story_text(story, "%s.w", name), n_slots);
	} while (story_one_in(story, 3));
	fixture_as_authority(fixture);
	if (story_one_in(story, 2))
		fixture_force(fixture);
	if (!w.bad)
		fixture_add(
		    fixture, "_undo", TYPE_RESTORE, (struct blob){ w.start, writer_len(&w) });
}

/* --- the cluster */

static void
append_changes(struct fixture *fixture, const struct request *made)
{
	for (size_t i = 0; i < made->n_changes; i++)
		fixture->changes[fixture->request.n_changes++] = made->changes[i];
}

static void
change_member(struct story *story)
{
	struct fixture *fixture = story->fixture;
	const char *name = story_pick(story, "r1._registrar._registry|r2._registrar._registry");
	const struct node node = fake_view_get(&fixture->fake, fixture_owner(fixture, name));
	uint8_t *rdata = arena_alloc(&fixture->arena, REGISTRAR_RDATA_MAX);
	struct registrar_record record;

	if (registrar_read(&record, node.rrsets) != OK || record.state == REGISTRAR_REMOVED)
		record = (struct registrar_record){ .id = (uint32_t)fixture->n_slots,
			.state = REGISTRAR_INVITED };
	else
		record.state = REGISTRAR_VOTER + story_below(story, REGISTRAR_SYNCING);
	record.key.bytes[0] = story_is_odd(story);
	fixture_delete_name(fixture, name);
	fixture_add(fixture, name, TYPE_REGISTRAR_RECORD,
	    (struct blob){ rdata, registrar_encode(rdata, &record) });
}

static void
sign_zone(struct story *story)
{
	struct fixture *fixture = story->fixture;
	struct signing_command command = { .verb = SIGNING_ENABLE, .n_ticks = 1000 };
	struct request made = { .n_changes = 0 };

	if (story_one_in(story, 4)) {
		fixture_add(fixture, "w", TYPE_NS, fixture_name(fixture, "ns1"));
		return;
	}
	if (!story_one_in(story, 3))
		command.verb = SIGNING_TICK + story_below(story, SIGNING_RESEAL);
	command.key.public[0] = (uint8_t)story_below(story, 4);
	command.key.sealed[3] = story_one_in(story, 2);
	signing_request(&fixture->arena, &made, &command);
	append_changes(fixture, &made);
}

static void
renew_secrets(struct story *story)
{
	const struct secrets_record record = { .version = 1, .list = blob_of_text("list") };
	struct request made = { .n_changes = 0 };

	secrets_put_record(&story->fixture->arena, &made, &record);
	append_changes(story->fixture, &made);
}

static void
raise_version(struct story *story)
{
	struct fixture *fixture = story->fixture;

	fixture->changes[fixture->request.n_changes++] =
	    version_change(&fixture->arena, VERSION_MAX);
}

void
story_operate(struct story *story)
{
	static void (*const operations[])(struct story *) = { follow_link, follow_link, restore,
		restore, restore, restore, change_member, change_member, sign_zone, sign_zone,
		renew_secrets, raise_version };
	void (*const operation)(struct story *) =
	    operations[story_below(story, sizeof operations / sizeof operations[0])];

	if (operation == restore && story->authority_share == 0)
		return;
	act_as_registrar(story->fixture);
	operation(story);
	story_send(story);
}
