/*
 * The requests of a story (story.h). A request has one or more clauses, each of which is something
 * that its sender might do to a number or block.
 */
#include "fuzz/story.h"

#include "model/key.h"
#include "model/private_type.h"

#include <stdio.h>
#include <string.h>

/* The sender of a request, and the name that its next clause is about. */
struct scene {
	struct story *story;
	const char *ocn; /* the sender's, or the one that the authority acts for */
	const char *name;
	bool is_authority;
};

/* --- lines */

/* Add a change, or with is_prereq a prerequisite. @param value as for story_rdata. */
static void
write_line(
    struct story *story, bool is_prereq, uint16_t rclass, const char *name, const char *value)
{
	struct fixture *fixture = story->fixture;
	uint16_t type;
	const struct blob rdata = story_rdata(story, &type, value);

	/* update_read refuses these */
	if (rdata_check(type, rdata, NULL) != OK ||
	    (type != TYPE_TXT && owner_scope(fixture_owner(fixture, name)) == SCOPE_UPDATE_ONLY))
		return;
	if (is_prereq)
		fixture_prereq(fixture, name, rclass, type, rdata);
	else if (rclass == CLASS_IN && !story_one_in(story, 10))
		fixture_add(fixture, name, type, rdata);
	else
		fixture_change(fixture, name, rclass, type, 0, rdata);
}

static void
add(struct story *story, const char *name, const char *value)
{
	write_line(story, false, CLASS_IN, name, value);
}

static void
add_or_delete(struct story *story, const char *name, const char *value)
{
	write_line(story, false, story_one_in(story, 4) ? CLASS_NONE : CLASS_IN, name, value);
}

static void
prereq(struct story *story, const char *name, const char *value)
{
	write_line(story, true, CLASS_IN, name, value);
}

static const char *
below(const struct scene *scene, const char *label)
{
	return story_text(scene->story, "%s.%s", label, scene->name);
}

static const char *
whois(const struct scene *scene)
{
	return story_text(scene->story, "%s.w", scene->name);
}

static const char *
ocn_value(struct story *story, const char *ocn)
{
	return story_text(story, "ocn=%s", ocn);
}

static const char *
holder_of(struct story *story, const char *name)
{
	const struct blob ocn = story_state(story, name).holder;

	return ocn.len > 0 ? story_text(story, "%.*s", (int)ocn.len, ocn.data) : OCN_OTHER;
}

static bool
is_number(const struct scene *scene)
{
	return scene->name[0] != '*';
}

static bool
has_pin(const struct scene *scene)
{
	return is_number(scene) && fixture_has_pin(scene->story->fixture, scene->name);
}

/* --- clauses */

static void
begin_order(struct story *story)
{
	add(story, "_port", "order");
	if (story_one_in(story, 3))
		add(story, "_port", story_text(story, "due=%s", story_time(story)));
	while (story_one_in(story, 3))
		add(story, "_port",
		    story_pick(story,
			"activation=manual|activation=manual|note=x|claimant=y|reference=z"));
}

/* Allocate, port or order some names, or port them out. */
static void
take(const struct scene *first)
{
	struct scene scene = *first;
	struct story *story = scene.story;
	const bool is_order = story_one_in(story, 2);
	const bool leaves = is_order && story_one_in(story, 5);
	const unsigned proof = story_below(story, 4);

	if (is_order)
		begin_order(story);
	do {
		add(story, scene.name, ocn_value(story, leaves ? OCN_OTHER : scene.ocn));
		if (scene.is_authority || story_one_in(story, 8))
			prereq(story, below(&scene, "_has"),
			    ocn_value(story, holder_of(story, scene.name)));
		if (scene.is_authority && story_one_in(story, 2))
			add(story, scene.name, story_digits(story));
		if (proof < 2 && (has_pin(&scene) || (is_number(&scene) && story_is_odd(story))))
			fixture_pin(story->fixture, scene.name, !story_one_in(story, 4));
		if (proof == 2 && story_one_in(story, 2))
			fixture_code(story->fixture, scene.name, 7);
		if (leaves)
			add(story, scene.name, "lrn=+12015550000");
		else if (story_one_in(story, 2))
			add(story, scene.name, story_value(story));
		if (!leaves && is_number(&scene) && story_one_in(story, 2))
			fixture_set_pin(
			    story->fixture, scene.name, (uint8_t)(1 + story_below(story, 9)));
		if (story_one_in(story, 4))
			add(story, whois(&scene), "contact=jo@a.example");
		scene.name = story_subject(story);
	} while (story_one_in(story, 5));
}

static void
set_value(const struct scene *scene)
{
	add(scene->story, scene->name, story_value(scene->story));
}

static void
delete_value(const struct scene *scene)
{
	struct story *story = scene->story;
	const char *value = story_value(story);

	if (story_one_in(story, 2))
		value = story_pick(story,
		    "route|backup_route|naptr|lrn|cnam|list|ocn|frozen=yes|reserved|lock=port|"
		    "aging-until|");
	write_line(story, false, CLASS_NONE, scene->name, value);
	if (story_one_in(story, 2))
		set_value(scene);
}

static uint16_t
pick_type(struct story *story)
{
	static const uint16_t types[] = { TYPE_ANY, TYPE_TXT, TYPE_NAPTR, TYPE_NS, TYPE_CNAME };

	return types[story_below(story, sizeof types / sizeof types[0])];
}

static void
clear(const struct scene *scene)
{
	struct story *story = scene->story;
	const char *name = story_one_in(story, 5) ? whois(scene) : scene->name;

	if (story_one_in(story, 6))
		fixture_delete_name(story->fixture, below(scene, story_pick(story, "_pin|_code")));
	else
		fixture_delete_type(story->fixture, name, pick_type(story));
}

static void
release(const struct scene *scene)
{
	add(scene->story, scene->name,
	    story_pick(scene->story, "status=released|status=released|status=reinstated"));
}

static void
set_whois(const struct scene *scene)
{
	struct story *story = scene->story;

	if (story_one_in(story, 2))
		add_or_delete(story, whois(scene), story_pick(story, "assignee=X|note=y|x-b=1"));
	else
		add_or_delete(story, whois(scene),
		    story_text(story, "contact=%u@a.example", story_below(story, 8)));
}

static void
set_secret(const struct scene *scene)
{
	struct story *story = scene->story;

	if (is_number(scene) && story_one_in(story, 2))
		fixture_set_pin(story->fixture, scene->name, (uint8_t)(1 + story_below(story, 9)));
	else
		fixture_set_code(story->fixture, scene->name, 7, 2000000);
}

static void
step_order(const struct scene *scene)
{
	struct story *story = scene->story;
	const char *step = story_pick(story, "approve|approve|activate|cancel|reject=other");

	if (story_one_in(story, 8))
		step = story_text(story, "postpone=%s", story_time(story));
	story->may_port |= strcmp(step, "activate") == 0;
	add(story, below(scene, "_port"), step);
	if (story_one_in(story, 6))
		add(story, below(scene, "_port"), story_pick(story, "note=x|id=1|activation=no"));
}

static void
undo(const struct scene *scene)
{
	struct story *story = scene->story;
	const unsigned n_slots = (unsigned)story->fixture->n_slots;
	const unsigned age =
	    story_below(story, 1 + story_below(story, 1 + story_below(story, n_slots)));
	const char *action = fixture_action(story->fixture, n_slots - age);

	if (story_one_in(story, 2))
		add(story, below(scene, "_undo"), story_one_in(story, 3) ? action : "last");
	else if (story_one_in(story, 4))
		add(story, "_undo", story_text(story, "%s %u", action, n_slots - age));
	else
		add(story, "_undo", action);
}

static void
set_entry(const struct scene *scene)
{
	struct story *story = scene->story;
	const char *entry = story_text(story, "%s._route.%s", scene->ocn, story_prefix(story));

	add_or_delete(story, entry, story_value(story));
}

static void
say_something_odd(const struct scene *scene)
{
	struct story *story = scene->story;
	const char *name = story_odd_name(story);
	const char *value =
	    story_pick(story, "1|1|1|ocn=A|ocn=OTHER|etag=0|last|order|scope=read|NS|CNAME");

	if (story_one_in(story, 3))
		value = story_value(story);
	if (story_one_in(story, 2))
		prereq(story, name, value);
	else
		add_or_delete(story, name, value);
}

static void
test_presence(const struct scene *scene)
{
	struct story *story = scene->story;
	const char *name = story_one_in(story, 4) ? story_odd_name(story) : scene->name;
	const uint16_t rclass = story_one_in(story, 2) ? CLASS_ANY : CLASS_NONE;

	if (story_one_in(story, 3))
		prereq(story, scene->name, story_one_in(story, 2) ? "ocn=A" : story_value(story));
	else
		fixture_prereq(story->fixture, name, rclass, pick_type(story), none);
}

/* Bring a name near the limit of its TXT records. */
static void
fill(const struct scene *scene)
{
	struct story *story = scene->story;
	const char *name = story_one_in(story, 3) ? whois(scene) : scene->name;
	const unsigned first = 30 * story_below(story, 4);

	for (unsigned n = 86 + story_below(story, 15); n > 0; n--)
		fixture_add_txt(story->fixture, name, story_text(story, "x-%u=1", first + n));
}

/* Add, rotate or revoke a key. Its holder may send later requests: see choose_key. */
static void
change_key(const struct scene *scene)
{
	struct story *story = scene->story;
	const char *ocn = strcmp(scene->ocn, "B") == 0 ? "B" : "A";
	const char *key = story_text(story, "k%u.%s", story_below(story, 3), ocn);
	const char *name = story_text(story, "%s._key.%s._ocn", key, ocn);

	if (story_one_in(story, 3))
		fixture_delete_name(story->fixture, name);
	if (story_one_in(story, 4))
		return;
	fixture_add_key(story->fixture, key, ocn);
	while (story_one_in(story, 2))
		add(story, name,
		    story_pick(story,
			"scope=read|scope=change|scope=port|scope=all|until=2027-03-01|"
			"until=2028-01-01|user=jo@a.example|user=al@a.example"));
}

static void
set_carrier(const struct scene *scene)
{
	struct story *story = scene->story;
	const char *name = story_text(story, "%s._ocn", scene->ocn);
	const char *value = story_pick(story,
	    "default-route=sip:{number}@d.example|default-route=sip:{number}@e.example|"
	    "default-lrn=+12015550000|default-lrn=D12|contact=noc@a.example|CERT A");

	if (story_is_odd(story))
		value = story_value(story);
	else if (scene->is_authority && story_one_in(story, 2))
		value = story_pick(
		    story, "frozen=yes|pending-limit=1|pin-attempts-per-day=1|quota-percent=1");
	if (story_one_in(story, 12))
		fixture_delete_name(story->fixture, name);
	else
		add_or_delete(story, name, value);
}

static void
use_pin(const struct scene *scene)
{
	struct story *story = scene->story;

	if (is_number(scene))
		fixture_pin(story->fixture, scene->name, !story_one_in(story, 3));
	if (is_number(scene) && story_one_in(story, 8))
		story->fixture->pin_results[0].outcome = PIN_NOT_CHECKED;
	add(story, scene->name,
	    story_one_in(story, 2) ? "lock=port" : ocn_value(story, scene->ocn));
}

static void
withdraw(const struct scene *scene)
{
	add(scene->story, scene->name, "status=returned");
}

static void
regulate(const struct scene *scene)
{
	struct story *story = scene->story;
	const char *value = story_pick(story,
	    "reserved=x|frozen=yes|list=a|list=b|origin=A|origin=none|origin=OTHER|"
	    "since=2020-01-01|aging-until=2027-03-01|locality=x|NS|CNAME");

	add(story, scene->name, story_one_in(story, 3) ? story_digits(story) : value);
}

static void
set_pool(const struct scene *scene)
{
	struct story *story = scene->story;
	const char *digits = story->numbers[story_below(story, story->n_numbers)];
	const int len = 1 + (int)story_below(story, story->length);
	const char *value = story_pick(story,
	    "pool=open|pool=closed|aging=0|aging=1|consent-hours=1|days-off=sat,sun|"
	    "utc-offset=+14:00|block-digits=3");

	if (story_one_in(story, 3))
		value = story_is_odd(story) ? story_value(story) : story_digits(story);
	add_or_delete(story, story_text(story, "%.*s._pool", len, digits), value);
}

static void
allocate_block(const struct scene *scene)
{
	struct story *story = scene->story;
	const char *block = story_text(story, "*.%s", story_prefix(story));

	add(story, block, ocn_value(story, scene->ocn));
	add(story, block, story_digits(story));
	prereq(story, story_text(story, "_force.%s", block), "1");
	if (story_one_in(story, 3))
		add(story, block, story_one_in(story, 2) ? "list=a" : story_value(story));
}

/* Change the records that make the registry a zone. */
static void
set_zone(const struct scene *scene)
{
	struct story *story = scene->story;
	const char *name = story_pick(story, "@|@|w|ns1|_country");

	if (story_one_in(story, 4))
		name = story_prefix(story);
	if (story_one_in(story, 5))
		fixture_delete_type(story->fixture, name, pick_type(story));
	else
		add_or_delete(
		    story, name, story_pick(story, "NS|NS|A|SOA|CNAME|DS|ODD|ODD|ODD|DE|XX"));
}

static const struct clause {
	void (*write)(const struct scene *scene);
	unsigned carrier_weight;
	unsigned authority_weight;
} clauses[] = {
	{ take, 24, 20 },
	{ set_value, 8, 8 },
	{ delete_value, 4, 4 },
	{ clear, 4, 4 },
	{ release, 10, 10 },
	{ set_whois, 4, 4 },
	{ set_secret, 4, 4 },
	{ step_order, 8, 4 },
	{ undo, 8, 10 },
	{ set_entry, 4, 4 },
	{ say_something_odd, 4, 4 },
	{ test_presence, 2, 2 },
	{ fill, 1, 1 },
	{ change_key, 4, 2 },
	{ set_carrier, 3, 3 },
	{ use_pin, 4, 2 },
	{ withdraw, 1, 8 },
	{ regulate, 1, 12 },
	{ set_pool, 0, 4 },
	{ allocate_block, 0, 8 },
	{ set_zone, 0, 8 },
};

static unsigned
weight_of(const struct clause *clause, const struct scene *scene)
{
	return scene->is_authority ? clause->authority_weight : clause->carrier_weight;
}

static void
write_clause(const struct scene *scene)
{
	const struct clause *clause = clauses;
	unsigned sum = 0;

	for (size_t i = 0; i < sizeof clauses / sizeof clauses[0]; i++)
		sum += weight_of(&clauses[i], scene);
	for (unsigned n = story_below(scene->story, sum); n >= weight_of(clause, scene); clause++)
		n -= weight_of(clause, scene);
	clause->write(scene);
}

/* --- requests */

/* Sign with the carrier's first key, or with one that the story may have made. */
static void
choose_key(struct story *story, const char *ocn)
{
	struct actor *actor = &story->fixture->request.actor;
	const char *name = story_text(story, "k%u.%s.", story_below(story, 3), ocn);
	struct key_record key;
	struct dname dname;
	struct owner owner;

	fixture_as(story->fixture, ocn);
	if (story_one_in(story, 3) && dname_parse(&dname, name, strlen(name), NULL) == OK &&
	    key_owner(&owner, &dname) == OK &&
	    key_read(&key, fake_view_get(&story->fixture->fake, owner_blob(&owner)).rrsets) == OK) {
		actor->key = dname;
		actor->key_version = key.version;
	}
}

/* The holder of the name is the most likely sender. */
static void
choose_sender(struct scene *scene)
{
	struct story *story = scene->story;

	scene->ocn = holder_of(story, scene->name);
	if (strlen(scene->ocn) > 1 || strchr("ABC", scene->ocn[0]) == NULL ||
	    story_one_in(story, 2))
		scene->ocn = story_pick(story, "A|A|B|B|C");
	scene->is_authority = story->authority_share > 0 &&
	    (story->fixture->n_slots < 6 || story_one_in(story, story->authority_share));
	if (scene->is_authority) {
		fixture_as_authority(story->fixture);
	} else if (has_pin(scene) && story_one_in(story, 8)) {
		story->fixture->request.actor = (struct actor){ .role = ROLE_NONE };
		fixture_pin(story->fixture, scene->name, !story_is_odd(story));
		if (story_one_in(story, 3))
			add(story, below(scene, "_port"), "cancel");
	} else {
		choose_key(story, scene->ocn);
	}
	if (scene->is_authority || story_is_odd(story))
		scene->ocn = story_ocn(story);
}

void
story_continue(struct story *story)
{
	struct scene scene = { .story = story, .name = story_subject(story) };
	struct request *request = &story->fixture->request;

	choose_sender(&scene);
	request->channel = CHANNEL_UPDATE;
	request->fudge_s = TSIG_FUDGE_S;
	request->time_signed_s =
	    story->fixture->now_ms / 1000 - (story_one_in(story, 100) ? 301 : 0);
	if (story_one_in(story, 40)) {
		request->channel = CHANNEL_SIGN_OUT;
		fixture_add(story->fixture, "@", TYPE_SIGN_OUTS,
		    blob_of_text(story_pick(story, "session1|session2|short")));
		story_send(story);
		return;
	}
	if (story_one_in(story, 4))
		prereq(story, "_force", "1");
	if (story_one_in(story, 40))
		prereq(story, "_dryrun", "1");
	if (scene.is_authority && story_one_in(story, 3))
		prereq(story, "_force", story_pick(story, "import|sync|sheet|relabel"));
	while (request->n_changes == 0 || story_one_in(story, 4)) {
		write_clause(&scene);
		if (story_one_in(story, 2))
			scene.name = story_subject(story);
	}
	story_send(story);
}

/* --- the beginning */

/* The numbers are cut from one string of digits, so many are prefixes of others. */
static void
choose_numbers(struct story *story)
{
	const char *digits = story_pick(story,
	    "493012000000000|490000000000000|431100000000000|120155500000000|441100100010000");

	story->length = 5 + story_below(story, 7);
	if (story_one_in(story, 4))
		story->length = 1 + story_below(story, TN_DIGITS_MAX);
	story->n_numbers = 3 + story_below(story, STORY_NUMBERS_MAX - 3);
	for (unsigned i = 0; i < story->n_numbers; i++) {
		unsigned n = story->length;
		if (i > 0 && !story_one_in(story, 3))
			n = (n > 2 ? n - 2 : 1) + story_below(story, 6);
		if (n > TN_DIGITS_MAX)
			n = TN_DIGITS_MAX;
		memcpy(story->numbers[i], digits, n);
		if (i > 0 && story_one_in(story, 3))
			story->numbers[i][n - 1 - story_below(story, n > 1 ? 2 : 1)] = '1';
	}
}

static void
open_pool(struct story *story)
{
	const char *pool = story_text(story, "%c._pool", story->numbers[0][0]);
	const unsigned min = story_one_in(story, 2) ? story->length : 2;
	const unsigned max = story_one_in(story, 3) ? story->length : TN_DIGITS_MAX;

	add(story, pool, "pool=open");
	add(story, pool, "block-digits=1");
	add(story, pool, "consent-hours=1");
	add(story, pool, story_text(story, "aging=%u", story_below(story, 3)));
	add(story, pool, story_text(story, "digits=%u-%u", min < max ? min : max, max));
}

static void
allocate_first_block(struct story *story)
{
	const char *prefix = story_reverse(story, story->numbers[0], story->length - 3);
	const char *block = story_text(story, "*.%s", prefix);
	const unsigned min = story->length - (story_one_in(story, 3) ? 2 : 0);
	const unsigned max = story_one_in(story, 2) ? story->length : TN_DIGITS_MAX;

	add(story, block, "ocn=A");
	add(story, block, story_text(story, "digits=%u-%u", min, max));
}

void
story_begin(struct story *story)
{
	story->oddity = 8u << story_below(story, 4);
	choose_numbers(story);
	add(story, "A._ocn", "outside-ports=yes");
	add(story, "B._ocn", "outside-ports=yes");
	add(story, "C._ocn", "name=C");
	for (const char *ocn = "ABC"; *ocn != '\0'; ocn++) {
		if (!story_one_in(story, 4))
			add(story, story_text(story, "%c._ocn", *ocn),
			    story_text(story, "default-route=sip:{number}@%c.example", *ocn));
	}
	if (!story_one_in(story, 3))
		open_pool(story);
	story_send(story);
	if (story->length > 3 && !story_one_in(story, 3)) {
		allocate_first_block(story);
		story_send(story);
	}
	if (!story_one_in(story, 3))
		story->authority_share = 2u << story_below(story, 4);
}
