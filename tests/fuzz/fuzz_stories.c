/*
 * Plays stories of requests against the rules and the zone (story.h). After each request:
 *
 * - no assertion has failed, in the rules or in the readers of their result;
 * - the other registrars can decode and verify the transaction, and the zone takes it;
 * - a carrier without a PIN, code or order has changed nothing about a rival's number.
 *
 * No mutation of bytes would find the next sensible request. So every four bytes of the input seed
 * the choices of one request, and the first four those of the registry. An input that is too
 * short for a request seeds a whole story. With VERBOSE=1 in the environment, the story is printed,
 * and its full input is saved as the file "story".
 */
#include "fuzz/fuzz.h"

#include "base/quick_hash.h"
#include "fuzz/story.h"
#include "model/event.h"
#include "model/subject.h"
#include "nameserver/image_view.h"
#include "rules/numbering/available_numbers.h"
#include "rules/numbering/import_check.h"

#include <stdio.h>
#include <string.h>

enum {
	SEED_LEN = 4,
	STORY_LEN = 250 * SEED_LEN, /* bytes */
};

/* --- the environment of the rules */

/* A certificate is the OCN that it names, or a word that says what is wrong with it. */
static const char *
read_certificate(struct certificate *out, struct arena *arena, struct blob rdata)
{
	const struct certificate_scope scope = { .ocn = cert_data(rdata, CERT_PKIX) };

	*out = (struct certificate){ .der = scope.ocn,
		.expires_ms = blob_is(scope.ocn, "expired") ? 0 : UINT64_MAX,
		.scope = arena_copy(arena, &scope, sizeof scope),
		.n_scope = 1 };
	return blob_is(scope.ocn, "junk") ? "that is no certificate" : NULL;
}

static struct version_range
find_versions(void *story, uint32_t registrar)
{
	const uint8_t version = story_one_in(story, 2) ? VERSION_MAX : 0;

	(void)registrar;
	return (struct version_range){ version, version };
}

/* Sometimes a carrier is near one of its quotas. */
static struct carrier_usage
choose_usage(struct story *story)
{
	enum { PLENTY = 1 << 30 };
	struct carrier_usage usage = {
		.image_free = PLENTY, .image_max = PLENTY, .disk_free = PLENTY
	};
	uint64_t *const used[] = { &usage.image_bytes, &usage.disk_bytes, &usage.history_bytes };

	if (story_one_in(story, 20))
		*used[story_below(story, 3)] = (uint64_t)PLENTY * 64;
	return usage;
}

/* --- printing */

static void
print_lines(const char *verb, const struct request_rr *rrs, size_t n, const struct dname *apex)
{
	char name[NAME_TEXT_MAX];

	for (const struct request_rr *rr = rrs; rr < rrs + n; rr++) {
		printf("%s %s class %u type %u ", verb, owner_describe(name, rr->owner, apex),
		    rr->rclass, rr->type);
		for (size_t i = 0; i < rr->rdata.len; i++)
			printf(rr->rdata.data[i] - 32u < 95 ? "%c" : "\\%03u", rr->rdata.data[i]);
		putchar('\n');
	}
}

static void
print_request(const struct fixture *fixture)
{
	const struct request *request = &fixture->request;
	char name[NAME_TEXT_MAX];

	printf("\n# slot %zu, channel %d, role %d, OCN '%s'\n", fixture->n_slots + 1,
	    request->channel, request->actor.role, request->actor.ocn);
	for (size_t i = 0; i < request->n_pin_results; i++)
		printf("pin %s outcome %d\n",
		    owner_describe(name, request->pin_results[i].number, &fixture->apex),
		    request->pin_results[i].outcome);
	print_lines("prereq", request->prereqs, request->n_prereqs, &fixture->apex);
	print_lines("update", request->changes, request->n_changes, &fixture->apex);
	fflush(stdout);
}

/* --- checks */

static struct story_answer
look_up(struct fixture *fixture, const char *name)
{
	const struct blob owner = fixture_owner(fixture, name);
	const struct owner whois = owner_join(whois_subtree, owner);
	struct blob ocn = { .len = 0 };
	struct number_state state;
	struct image_view image;
	struct node node;

	fixture->fake.view.get_answer(&fixture->fake, owner, &fixture->arena, &node);
	image_view_init(&image, image_candidate(fixture->fake.image));
	struct number_reader *reader = number_reader_make(&fixture->arena, &image.view);
	FUZZ_CHECK(number_state_dialed(&state, reader, subject_of(owner)) == OK);
	(void)import_can_skip_rules(&image.view, subject_of(owner), &state);
	const struct blob served = node_served(&fixture->arena, &node);
	struct story_answer answer = { .has_records = state.records.len > 0,
		.hash = fnv_add(fnv_add(FNV_START + fixture_has_pin(fixture, name), served),
		    fake_view_get(&fixture->fake, owner_blob(&whois)).rrsets) };
	if (attribute_in(served, ATTRIBUTE_OCN, &ocn) && ocn_is_valid(ocn))
		ocn_copy(answer.holder, ocn);
	return answer;
}

/* Whether the sender had the right to change a number. A PIN or code covers its number, that
 * number's extensions, and a shorter number that has no records of its own. */
static bool
may_change(const struct story *story, const struct request *sent, struct blob number,
    const struct story_answer *before)
{
	const char *ocn = sent->actor.ocn;

	if (story->authority_share > 0 || story->may_port || ocn[0] == '\0' ||
	    before->holder[0] == '\0' || strcmp(before->holder, ocn) == 0)
		return true;
	if (strcmp(before->holder, OCN_OTHER) == 0 && strcmp(ocn, "C") != 0)
		return true; /* A and B have outside-ports */
	for (size_t i = 0; i < sent->n_pin_results; i++) {
		const struct blob proven = sent->pin_results[i].number;
		if (owner_is_at_or_below(number, proven) ||
		    (!before->has_records && owner_is_at_or_below(proven, number)))
			return true;
	}
	return false;
}

static void
check_numbers(struct story *story, const struct request *sent)
{
	for (unsigned i = 0; i < story->n_numbers; i++) {
		const char *digits = story->numbers[i];
		const char *name = story_reverse(story, digits, strlen(digits));
		const struct story_answer now = look_up(story->fixture, name);
		FUZZ_CHECK(now.hash == story->answers[i].hash ||
		    may_change(
			story, sent, fixture_owner(story->fixture, name), &story->answers[i]));
		story->answers[i] = now;
	}
}

/* Read the changed blocks and entries, as a list of the API would. */
static void
check_prefixes(struct fixture *fixture)
{
	const struct transaction *transaction = &fixture->out.transaction;
	struct number_reader *reader = number_reader_make(&fixture->arena, &fixture->fake.view);
	struct number_state state;

	for (size_t i = 0; i < transaction->n_changes; i++) {
		const struct name_class class = name_classify(transaction->changes[i].owner);
		if (!name_is_prefix(class.kind))
			continue;
		FUZZ_CHECK(
		    number_state_find(&state, reader, (struct subject){ class.tn, true }) == OK);
		rrsets_check_invariants(state.records);
	}
}

/* A search offers no name that has a holder, unless that holder asks. */
static void
check_search(struct story *story)
{
	struct fixture *fixture = story->fixture;
	const struct tn prefix = subject_of(fixture_owner(fixture, story_prefix(story))).tn;
	struct available_numbers_query query = { .prefix = prefix, .count = 5, .steps_max = 200 };
	struct available_numbers found;
	struct reason reason;

	if (story_one_in(story, 3))
		query.digits = story_below(story, TN_DIGITS_MAX + 2);
	if (story_one_in(story, 3))
		query.size = story_one_in(story, 2) ? 10 : 100;
	if (story_one_in(story, 3))
		query.pattern = story_pick(story, "*1|*0?|4*00|*1*1*|?|x");
	if (story_one_in(story, 2))
		query.holder = story_ocn(story);
	const enum status status = available_numbers_find(&found, &fixture->arena,
	    arena_create_child(&fixture->arena), &fixture->fake.view, &query, &reason);
	FUZZ_CHECK(status == OK || status == ERR_NOT_FOUND || status == ERR_BAD_VALUE);
	for (size_t i = 0; status == OK && i < found.n; i++) {
		const struct owner owner =
		    subject_owner((struct subject){ found.numbers[i], query.size > 1 }, "", "");
		const struct node node = fake_view_get(&fixture->fake, owner_blob(&owner));
		struct blob ocn;
		FUZZ_CHECK(!attribute_in(node.rrsets, ATTRIBUTE_OCN, &ocn) ||
		    (query.holder != NULL && blob_is(ocn, query.holder)));
	}
}

void
story_send(struct story *story)
{
	struct fixture *fixture = story->fixture;
	const struct request sent = fixture->request;
	const bool is_verbose = getenv("VERBOSE") != NULL;
	const struct transaction *transaction;
	struct changeset_header header;
	size_t n;

	if (is_verbose)
		print_request(fixture);
	/* this also verifies and applies the transaction */
	const unsigned rcode = fixture_send(fixture);
	if (is_verbose)
		printf("# rcode %u %s\n", rcode, fixture->out.reason.text);
	FUZZ_CHECK(strstr(fixture->out.reason.text, "as a bug") == NULL);
	FUZZ_CHECK(changeset_decode(&fixture->arena, &header, &transaction, &n,
		       fixture->slots[fixture->n_slots - 1]) == OK);
	FUZZ_CHECK(transaction->events.len == 0 || events_check(transaction->events));
	if (transaction->n_changes == 0) {
		fixture->n_slots--; /* so that an undo finds something */
	} else {
		check_numbers(story, &sent);
		check_prefixes(fixture);
	}
	story->may_port = false;
	fixture->request.time_signed_s = 0;
	fixture->now_ms += 1000;
	arena_reset(&fixture->arena);
}

static void
play(const uint8_t *seeds, size_t len)
{
	struct fixture *fixture = fixture_create();
	struct story story = { .fixture = fixture, .random = random_make(get_u32(seeds)) };

	fixture->is_unforced = true;
	fixture->now_ms = 1800000000000; /* 2027-01-15 */
	fixture->read_certificate = read_certificate;
	fixture->peers = (struct peers_view){ &story, find_versions };
	story_begin(&story);
	fixture->has_usage = true;
	for (size_t at = SEED_LEN; at + SEED_LEN <= len; at += SEED_LEN) {
		story.random = random_make(get_u32(seeds + at));
		fixture->usage = choose_usage(&story);
		if (story_one_in(&story, 40))
			story_wait(&story);
		else if (story_one_in(&story, 12))
			story_operate(&story);
		else if (story_one_in(&story, 30))
			check_search(&story);
		else
			story_continue(&story);
	}
	fixture_destroy(fixture);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	uint8_t seeds[STORY_LEN];
	FILE *saved;

	if (len >= 2 * SEED_LEN) {
		play(data, len < STORY_LEN ? len : STORY_LEN);
		return 0;
	}
	random_fill(seeds, sizeof seeds, fnv_add(FNV_START, (struct blob){ data, len }));
	if (getenv("VERBOSE") != NULL && (saved = fopen("story", "wb")) != NULL) {
		fwrite(seeds, 1, sizeof seeds, saved);
		fclose(saved);
	}
	play(seeds, sizeof seeds);
	return 0;
}
