/*
 * Requests that a lagging registrar built from stale secrets are refused.
 */
#include "unit/unit.h"

#include "model/key.h"
#include "model/secrets.h"
#include "model/signing.h"
#include "unit/blob.h"
#include "unit/rules/fixture.h"

#define FIXTURE fixture_setup, fixture_teardown, struct fixture *fixture

static void
send_changes(struct fixture *fixture, const struct request *made, enum error_code error_code)
{
	for (size_t i = 0; i < made->n_changes; i++)
		fixture->changes[fixture->request.n_changes++] = made->changes[i];
	fixture->request.channel = CHANNEL_CONTROL;
	fixture_expect(fixture, error_code == ERROR_CODE_NONE ? NOERROR : REFUSED, error_code);
}

static void
renew(struct fixture *fixture, uint32_t version, uint64_t members_slot, enum error_code error_code)
{
	const struct secrets_record record = { version, members_slot, BLOB("list") };
	struct request made = { .n_changes = 0 };

	secrets_put_record(&fixture->arena, &made, &record);
	send_changes(fixture, &made, error_code);
}

/* Rule: a renewal is for the present members, and follows the last one. */
TEST(renewal__other_members_or_version__refused, FIXTURE)
{
	renew(fixture, 1, 7, ERROR_CODE_MEMBERSHIP);
	renew(fixture, 2, 0, ERROR_CODE_INVALID_VALUE);
	renew(fixture, 1, 0, ERROR_CODE_NONE);
	renew(fixture, 2, 0, ERROR_CODE_NONE);
	renew(fixture, 1, 0, ERROR_CODE_INVALID_VALUE);
}

/* Rule: a join that was prepared before a renewal is not decided after it. */
TEST(secrets_require__renewed_meanwhile__refused, FIXTURE)
{
	renew(fixture, 1, 0, ERROR_CODE_NONE);
	secrets_require(&fixture->arena, &fixture->request, none);
	assert_int_equal(fixture_send(fixture), YXRRSET);
}

static void
put_key(struct fixture *fixture, uint32_t version, uint8_t sealed_with, enum error_code error_code)
{
	const uint8_t sealed[] = { 0, 0, 0, sealed_with };
	const struct key_record key = { .version = version,
		.state = KEY_ACTIVE,
		.role = ROLE_TRANSFER,
		.algorithm = MAC_SHA256,
		.sealed = { sealed, sizeof sealed } };
	const struct dname name = { .len = 3, .bytes = "\1k" };
	struct request made;

	assert_int_equal(key_replace_request(&fixture->arena, &made, &name, &key, none), OK);
	send_changes(fixture, &made, error_code);
}

static void
order(struct fixture *fixture, enum signing_verb verb, uint8_t sealed_with,
    enum error_code error_code)
{
	const struct signing_command order = { .verb = verb,
		.key.sealed = { 0, 0, 0, sealed_with } };
	struct request made;

	signing_request(&fixture->arena, &made, &order);
	send_changes(fixture, &made, error_code);
}

/* Rule: no key is sealed with secrets that a thief may have. Keys that are
 * there already stay, until they are sealed again. */
TEST(key__sealed_with_old_secrets__refused, FIXTURE)
{
	fixture_add(fixture, "w", TYPE_NS, fixture_name(fixture, "ns"));
	fixture_done(fixture);
	renew(fixture, 1, 0, ERROR_CODE_NONE);
	put_key(fixture, 1, 0, ERROR_CODE_OLD_SECRETS);
	put_key(fixture, 1, 1, ERROR_CODE_NONE);
	order(fixture, SIGNING_ENABLE, 0, ERROR_CODE_OLD_SECRETS);
	order(fixture, SIGNING_ENABLE, 1, ERROR_CODE_NONE);
	renew(fixture, 2, 0, ERROR_CODE_NONE);
	order(fixture, SIGNING_DISABLE, 0, ERROR_CODE_NONE);
	order(fixture, SIGNING_RESEAL, 2, ERROR_CODE_NONE);
	order(fixture, SIGNING_RESEAL, 1, ERROR_CODE_OLD_SECRETS);
	put_key(fixture, 1, 2, ERROR_CODE_NONE);
}

TEST_MAIN(NULL, NULL)
