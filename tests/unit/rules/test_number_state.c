/*
 * Sends random requests, most of them senseless or hostile, to a tiny numbering
 * plan. After each one that is accepted:
 *
 * - number_state_dialed agrees with the image's answer for every number;
 * - the numbering records fit together;
 * - a carrier has gained and changed only what it has a right to.
 *
 * The stories play in a closed plan, +1, and in an open one, +43 1, where numbers are also dialed
 * shortened and with extensions.
 *
 * A failure prints its seed and story. SEED=n runs one story, and SEEDS=n that
 * many.
 */
#include "unit/unit.h"

#include "thorough.h"
#include "unit/random.h"
#include "unit/rules/fixture.h"

#include "model/aging.h"
#include "model/inherit.h"
#include "rules/numbering/entry_rule.h"
#include "rules/numbering/number_state.h"

/* The names form a binary tree: 1 is the plan's prefix, and 2i and 2i+1 append the digit 0 or 1 to
 * i. */
enum { FIRST = 2, NODES = 32, REQUESTS = 60, LOG_CAP = 1 << 15 };

#define PICK(story, list) (list)[below(story, sizeof(list) / sizeof(list)[0])]
#define EXPECT(condition) expect(story, subject, condition, #condition)

static const char *const carriers[] = { "AAAA", "BBBB", "CCCC" };

struct plan {
	const char *prefix;
	const char *name; /* of that prefix */
	const char *block_digits;
	const char *lengths[5]; /* the pool has one of the last three */
};

static const struct plan closed_plan = { "+1", "1", "block-digits=2",
	{ "digits=3", "digits=5", "digits=4", "digits=3-5", "digits=4-5" } };
static const struct plan open_plan = { "+431", "1.3.4", "block-digits=4",
	{ "digits=5", "digits=7", "digits=6", "digits=5-7", "digits=6-7" } };

struct story {
	const struct plan *plan;
	struct fixture *fixture;
	struct random random;
	unsigned seed;
	const char *actor; /* an OCN; NULL: the authority */
	struct tn proven;  /* the number whose PIN the request shows */
	bool is_undo;
	size_t accepted[REQUESTS]; /* slots */
	unsigned n_accepted;
	struct number_state states[NODES][2]; /* [i][is_block] */
	bool has_failed;
	char log[LOG_CAP];
};

static unsigned
below(struct story *story, size_t limit)
{
	return random_below(&story->random, (uint32_t)limit);
}

static struct subject
subject_for(const struct story *story, unsigned i, bool is_block)
{
	const char *prefix = story->plan->prefix;
	struct subject subject = { .is_block = is_block };

	if (i == 1) {
		assert_int_equal(tn_parse(&subject.tn, prefix, strlen(prefix), NULL), OK);
		return subject;
	}
	subject = subject_for(story, i / 2, is_block);
	assert_true(tn_push(&subject.tn, i % 2));
	return subject;
}

static const char *
name_for(struct story *story, const char *front, unsigned i, const char *end)
{
	char *name = arena_alloc(&story->fixture->arena, 32);
	size_t len = (size_t)snprintf(name, 32, "%s", front);

	for (; i > 1; i /= 2)
		len += (size_t)snprintf(name + len, 32 - len, "%u.", i % 2);
	snprintf(name + len, 32 - len, "%s%s", story->plan->name, end);
	return name;
}

static void
note(struct story *story, const char *first, const char *second)
{
	const size_t len = strlen(story->log);

	snprintf(story->log + len, LOG_CAP - len, "%s %s; ", first, second);
}

/* --- requests */

static void
add_ocn(struct story *story, unsigned i, bool is_block)
{
	const char *name = name_for(story, is_block ? "*." : "", i, "");
	struct fixture *fixture = story->fixture;
	const char *ocn = story->actor;
	char text[16];

	if (ocn == NULL) {
		fixture_prereq(fixture, name_for(story, is_block ? "_force.*." : "_force.", i, ""),
		    CLASS_IN, TYPE_TXT, fixture_txt(fixture, "1"));
	} else if (!is_block && tn_count(story->proven) == 0 && fixture_has_pin(fixture, name) &&
	    below(story, 4) > 0) {
		fixture_pin(fixture, name, true);
		story->proven = subject_for(story, i, false).tn;
		note(story, name, "shows PIN");
	}
	if (ocn == NULL || below(story, 6) == 0)
		ocn = PICK(story, carriers);
	snprintf(text, sizeof text, "ocn=%s", ocn);
	fixture_add_txt(fixture, name, text);
	note(story, name, text);
}

static void
add_change(struct story *story, unsigned i, bool is_block)
{
	static const char *const by_all[] = { "ocn", "ocn", "ocn", "ocn", "ocn", "pin", "pin",
		"whois", "route", "delete", "cnam=X", "lrn=111", "lrn=222", "route=none",
		"status=released", "status=released", "status=released", "status=reinstated",
		"inherit=table", "inherit=defaults", "entry" };
	static const char *const by_authority[] = { "digits", "digits", "digits", "digits",
		"digits", "list=plan", "status=returned", "reserved=x", "locality=X", "frozen=yes",
		"origin=AAAA", "aging-until=1970-01-01", "expire" };
	const char *name = name_for(story, is_block ? "*." : "", i, "");
	const char *text = PICK(story, by_all);
	struct fixture *fixture = story->fixture;

	if (story->actor == NULL && below(story, 5) < 2)
		text = PICK(story, by_authority);
	if (strcmp(text, "digits") == 0)
		text = PICK(story, story->plan->lengths);
	if (strcmp(text, "ocn") == 0) {
		add_ocn(story, i, is_block);
		return;
	}
	if (strcmp(text, "pin") == 0) {
		name = name_for(story, "", i, "");
		fixture_set_pin(fixture, name, 1);
	} else if (strcmp(text, "whois") == 0 && story->actor != NULL) {
		name = name_for(story, "", i, ".w");
		fixture_add_txt(fixture, name, "zip=1");
	} else if (strcmp(text, "route") == 0) {
		fixture_add(fixture, name, TYPE_NAPTR,
		    fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:a@b.test!"));
	} else if (strcmp(text, "entry") == 0) {
		char front[16];
		snprintf(front, sizeof front, "%s._route.",
		    story->actor != NULL ? story->actor : PICK(story, carriers));
		name = name_for(story, front, i, "");
		fixture_add_txt(fixture, name, "lrn=333");
	} else if (strcmp(text, "delete") == 0) {
		fixture_delete_name(fixture, name);
	} else if (strcmp(text, "expire") == 0) {
		fixture_delete(
		    fixture, name, TYPE_TXT, fixture_txt(fixture, "aging-until=1970-01-01"));
	} else {
		fixture_add_txt(fixture, name, text);
	}
	note(story, name, text);
}

/* The authority never forces: that would let it break the invariants. */
static void
choose_actor(struct story *story, struct blob holder)
{
	struct fixture *fixture = story->fixture;

	story->actor = PICK(story, carriers);
	if (holder.len > 0 && below(story, 3) > 0)
		story->actor = carriers[holder.data[0] - 'A'];
	if (below(story, 3) > 0) {
		fixture_as(fixture, story->actor);
		fixture_force(fixture);
		note(story, "as", story->actor);
		return;
	}
	const bool is_sync = below(story, 2) == 0;
	story->actor = NULL;
	fixture_as_authority(fixture);
	if (is_sync)
		fixture_prereq(fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "sync"));
	note(story, "as", is_sync ? "sync" : "authority");
}

/* Make an undo, or a few changes at names that are close to each other. */
static void
make_request(struct story *story)
{
	struct fixture *fixture = story->fixture;
	unsigned i = (NODES / 2 + below(story, NODES / 4));
	char slot[32];

	i >>= below(story, 4);
	bool is_block = i < 4 || (i < NODES / 2 && below(story, 2) == 0);
	snprintf(slot, sizeof slot, "%zu", fixture->n_slots + 1);
	note(story, "\nslot", slot);
	choose_actor(story, story->states[i][is_block].holder);
	story->proven = (struct tn){ 0 };
	story->is_undo = story->n_accepted > 0 && below(story, 8) == 0;
	if (story->is_undo) {
		const size_t undone = story->accepted[below(story, story->n_accepted)];
		fixture_add_txt(fixture, "_undo", fixture_action(fixture, undone));
		snprintf(slot, sizeof slot, "%zu", undone);
		note(story, "undo", slot);
		return;
	}
	for (unsigned n = below(story, 4); n < 4; n++) {
		add_change(story, i, is_block);
		const unsigned step = below(story, 5);
		if (step == 0 && i / 2 >= FIRST)
			i /= 2;
		else if (step == 1 && 2 * i < NODES)
			i = 2 * i + below(story, 2);
		if (step < 3)
			is_block = below(story, 2) == 0;
	}
}

/* --- checks */

static void
expect(struct story *story, struct subject subject, bool holds, const char *rule)
{
	char text[SUBJECT_TEXT];

	if (holds || story->has_failed)
		return;
	story->has_failed = true;
	fprintf(stderr, "SEED=%u: %s violates %s%s\n\n", story->seed, subject_format(text, subject),
	    rule, story->log);
}

static struct blob
value_in(struct blob records, enum attribute_id id)
{
	struct blob value = { .len = 0 };

	(void)attribute_in(records, id, &value);
	return value;
}

static void
check_answer(struct story *story, struct number_reader *reader, unsigned i)
{
	const struct subject subject = subject_for(story, i, false);
	const struct owner owner = subject_owner(subject, "", "");
	struct fixture *fixture = story->fixture;
	struct number_state state;
	struct rrset naptrs;
	struct node node;

	assert_int_equal(number_state_dialed(&state, reader, subject), OK);
	if (state.status == NUMBER_INVALID)
		return; /* a wildcard also matches names of other lengths */
	fixture->fake.view.get_answer(&fixture->fake, owner_blob(&owner), &fixture->arena, &node);
	const struct blob answer = node_served(&fixture->arena, &node);
	EXPECT(blob_equal(state.holder, value_in(answer, ATTRIBUTE_OCN)));
	EXPECT(blob_equal(state.lrn, value_in(answer, ATTRIBUTE_LRN)));
	EXPECT(state.has_route == rrset_find(answer, TYPE_NAPTR, &naptrs));
}

/* The innermost allocation, or assignment with extensions, around an entry or an
 * extension. */
static const struct number_state *
anchor_of(const struct story *story, unsigned i)
{
	static const struct number_state nothing;

	for (; i >= FIRST; i /= 2) {
		const struct number_state *at = story->states[i];
		if (at[false].stored.digits.max != 0 &&
		    (at[true].stored.kind != NUMBERING_ALLOCATION ||
			lengths_enclose_prefix(
			    at[true].stored.digits, subject_for(story, i, true).tn)))
			return &at[false];
		if (at[true].stored.kind == NUMBERING_ALLOCATION &&
		    at[false].stored.kind != NUMBERING_EXTENSION)
			return &at[true];
	}
	return &nothing;
}

/* The carrier that holds a name, or that may reinstate it. */
static struct blob
last_holder(struct story *story, struct subject subject, const struct number_state *state)
{
	const struct blob date = value_in(state->records, ATTRIBUTE_AGING_UNTIL);
	const struct owner owner = subject_owner(subject, "", "");
	struct owner saved;

	if (date.len == 0)
		return state->holder;
	aging_owner(&saved, owner_blob(&owner), date);
	const struct node node = fake_view_get(&story->fixture->fake, owner_blob(&saved));
	EXPECT(node.rrsets.len > 0);
	return value_in(node.rrsets, ATTRIBUTE_OCN);
}

static bool
has_values(struct story *story, struct subject subject)
{
	const struct owner owner = subject_owner(subject, "", "");
	struct blob rest = fake_view_get(&story->fixture->fake, owner_blob(&owner)).rrsets;
	struct rrset rrset;
	struct blob rdata;

	while (rrset_next(&rest, &rrset)) {
		while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
			if (entry_is_value(rrset.type, rdata))
				return true;
		}
	}
	return false;
}

static void
check_record(struct story *story, unsigned i, bool is_block)
{
	const struct number_state *state = &story->states[i][is_block];
	const struct number_state *anchor = anchor_of(story, i);
	const struct subject subject = subject_for(story, i, is_block);
	const enum numbering_kind kind = state->stored.kind;
	const unsigned count = tn_count(subject.tn);

	EXPECT((kind != NUMBERING_NONE) == numbering_has_fact(state->records));
	if (kind == NUMBERING_ALLOCATION && state->holder.len > 0)
		EXPECT(state->stored.digits.min >= count);
	if (kind == NUMBERING_ALLOCATION && state->holder.len > 0)
		EXPECT(!has_values(story, subject));
	if (kind == NUMBERING_EXTENSION) {
		EXPECT(anchor->stored.kind == NUMBERING_ASSIGNMENT);
		EXPECT(
		    anchor->status == state->status && blob_equal(anchor->holder, state->holder));
		EXPECT(count + is_block <= anchor->stored.digits.max);
	}
	if (is_block)
		return;
	if (kind == NUMBERING_ASSIGNMENT && state->holder.len > 0)
		EXPECT(anchor_of(story, i / 2)->status != NUMBER_ASSIGNED);
	if (fixture_has_pin(story->fixture, name_for(story, "", i, "")))
		EXPECT(kind == NUMBERING_ASSIGNMENT);
	if (!fixture_is_empty(story->fixture, name_for(story, "", i, ".w")))
		EXPECT(kind != NUMBERING_NONE);
}

static bool
acts_for(const struct story *story, struct blob ocn)
{
	return blob_is(ocn, story->actor);
}

/* Check what a carrier's request did to a name. */
static void
check_rights(struct story *story, struct subject subject, const struct number_state *old,
    const struct number_state *new)
{
	const bool is_proven =
	    tn_count(story->proven) > 0 && tn_is_prefix(story->proven, subject.tn);
	const bool is_frozen = blob_is(value_in(old->records, ATTRIBUTE_FROZEN), "yes");

	if (old->status == NUMBER_RESERVED)
		EXPECT(new->holder.len == 0);
	if (old->holder.len == 0)
		return;
	if (is_frozen || (!acts_for(story, old->holder) && !is_proven)) {
		EXPECT(blob_equal(old->holder, new->holder));
		EXPECT(old->stored.kind == new->stored.kind);
	}
	if (story->is_undo || is_proven)
		return;
	if (!acts_for(story, old->holder)) {
		/* the default routing number depends on the carrier of the block around it */
		if (old->is_default_lrn && new->lrn.len == 0)
			return;
		EXPECT(old->lrn.len == 0 || blob_equal(old->lrn, new->lrn));
		EXPECT(new->has_route || !old->has_route);
	} else if (new->stored.kind != NUMBERING_NONE &&new->stored.kind != NUMBERING_ENTRY) {
		EXPECT(acts_for(story, last_holder(story, subject, new)));
		/* an extension does not outlive its number in another's
		 * block */
		if (old->stored.kind != NUMBERING_ASSIGNMENT &&
		    new->stored.kind == NUMBERING_ASSIGNMENT)
			EXPECT(old->status != NUMBER_ASSIGNED || new->allocated_to.len == 0 ||
			    acts_for(story, new->allocated_to));
	}
}

static void
check_all(struct story *story)
{
	struct number_reader *reader =
	    number_reader_make(&story->fixture->arena, &story->fixture->fake.view);

	for (unsigned k = 2 * FIRST; k < 2 * NODES; k++) {
		const struct subject subject = subject_for(story, k / 2, k % 2);
		struct number_state *new = &story->states[k / 2][k % 2];
		const struct number_state old = *new;
		assert_int_equal(number_state_find(new, reader, subject), OK);
		if (story->actor != NULL)
			check_rights(story, subject, &old, new);
	}
	for (unsigned i = FIRST; i < NODES; i++) {
		check_answer(story, reader, i);
		check_record(story, i, false);
		check_record(story, i, true);
	}
}

/* --- stories */

static void
begin(struct story *story)
{
	const char *digits = story->plan->lengths[2 + below(story, 3)];
	const char *aging = below(story, 2) == 0 ? "aging=0" : "aging=9";
	struct fixture *fixture = story->fixture;
	char pool[32];

	snprintf(pool, sizeof pool, "%s._pool", story->plan->prefix + 1);
	fixture->is_unforced = true;
	fixture_add_txt(fixture, pool, "pool=open");
	fixture_add_txt(fixture, pool, story->plan->block_digits);
	fixture_add_txt(fixture, pool, digits);
	fixture_add_txt(fixture, pool, aging);
	fixture_add_txt(fixture, "AAAA._ocn", "default-lrn=999");
	fixture_add_txt(fixture, "BBBB._ocn", "default-route=sip:b@b.test");
	fixture_add_txt(fixture, "CCCC._ocn", "default-lrn=888");
	fixture_done(fixture);
	note(story, "\npool", digits);
	note(story, "pool", aging);
}

/* @return whether all checks passed. */
static bool
play(const struct plan *plan, unsigned seed, unsigned *n_accepted)
{
	struct story story = {
		.plan = plan, .fixture = fixture_create(), .random = random_make(seed), .seed = seed
	};
	struct fixture *fixture = story.fixture;

	begin(&story);
	for (unsigned n = 0; n < REQUESTS && !story.has_failed; n++) {
		const size_t len = strlen(story.log);
		make_request(&story);
		if (fixture_send(fixture) != NOERROR || fixture->out.transaction.n_changes == 0) {
			story.log[len] = '\0';
			continue;
		}
		story.accepted[story.n_accepted++] = fixture->n_slots;
		check_all(&story);
	}
	fixture_destroy(fixture);
	*n_accepted += story.n_accepted;
	return !story.has_failed;
}

static void
play_all(const struct plan *plan)
{
	const char *one = getenv("SEED");
	const char *many = getenv("SEEDS");
	unsigned last = sample_size(40, 500, 2000);
	unsigned n_accepted = 0;
	unsigned n_failed = 0;

	if (one != NULL) {
		assert_true(play(plan, (unsigned)atoi(one), &n_accepted));
		return;
	}
	if (many != NULL)
		last = (unsigned)atoi(many);
	for (unsigned seed = 1; seed <= last; seed++)
		n_failed += !play(plan, seed, &n_accepted);
	assert_int_equal(n_failed, 0);
	/* the stories are not empty; an open plan refuses more, because a number owns all longer ones */
	assert_in_range(n_accepted / last, REQUESTS / 15, REQUESTS);
}

TEST(number_state__random_requests__consistent)
{
	play_all(&closed_plan);
}

TEST(number_state__random_requests_in_an_open_plan__consistent)
{
	play_all(&open_plan);
}

TEST_MAIN(NULL, NULL)
