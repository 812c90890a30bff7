/*
 * The request of a restore. tests/system/security has the recovery as a whole.
 */
#include "unit/unit.h"

#include "unit/rules/fixture.h"

#include "model/private_type.h"
#include "rules/history/restore_rule.h"

static const char number[] = "3.2.1";
static struct blob earlier; /* its records before the theft */

static struct blob
records_at(struct fixture *fixture, const char *name)
{
	const struct node node = fake_view_get(&fixture->fake, fixture_owner(fixture, name));

	return arena_copy_blob(&fixture->history, node.rrsets);
}

static int
setup(void **state)
{
	const int failed = fixture_setup_carriers(state);
	struct fixture *fixture = *state;

	earlier = records_at(fixture, number);
	fixture_add_txt(fixture, number, "cnam=X");
	fixture_done(fixture);
	fixture_as_authority(fixture);
	fixture->is_unforced = true;
	return failed;
}

#define FIXTURE setup, fixture_teardown, struct fixture *fixture

/* Encode a restore of the number. @param owner gets the earlier records. */
static struct blob
encode(struct fixture *fixture, const char *owner, unsigned flags)
{
	enum { CAP = 1000 };
	struct writer w = writer_make(arena_alloc(&fixture->history, CAP), CAP);

	restore_write_name(&w, fixture_owner(fixture, number), flags, none);
	restore_write_owner(&w, fixture_owner(fixture, owner), records_at(fixture, owner), earlier);
	assert_false(w.bad);
	return (struct blob){ w.start, writer_len(&w) };
}

static uint16_t
send_restore(struct fixture *fixture, enum channel channel, struct blob rdata)
{
	fixture->request.channel = channel;
	fixture_add(fixture, "_undo", TYPE_RESTORE, rdata);
	return fixture_send(fixture);
}

/* Rule: a name gets its earlier records and its flags, even if its carrier's quota is full. */
TEST(restore__full_quota__records_return, FIXTURE)
{
	fixture->has_usage = true;
	fixture->usage = (struct carrier_usage){ .image_bytes = 1 << 30,
		.image_max = 1 << 30,
		.disk_bytes = 1 << 30,
		.history_bytes = 1 << 30 };
	assert_true(fixture_has_pin(fixture, number));
	assert_int_equal(send_restore(fixture, CHANNEL_CONTROL,
			     encode(fixture, number, RESTORE_PIN | RESTORE_LOCK)),
	    NOERROR);
	assert_true(fixture_has_txt(fixture, number, "cnam=ACME"));
	assert_true(fixture_has_txt(fixture, number, "lock=port"));
	assert_false(fixture_has_pin(fixture, number));
}

/* Rule: only the authority sends a restore, and only over the control channel. */
TEST(restore__other_sender__refused, FIXTURE)
{
	const struct blob rdata = encode(fixture, number, 0);

	assert_int_equal(send_restore(fixture, CHANNEL_UPDATE, rdata), REFUSED);
	fixture_as(fixture, "1510");
	assert_int_equal(send_restore(fixture, CHANNEL_UPDATE, rdata), REFUSED);
	assert_int_equal(send_restore(fixture, CHANNEL_CONTROL, rdata), REFUSED);
	assert_true(fixture_has_txt(fixture, number, "cnam=X"));
}

/* Rule: a restore overwrites no change that its sender has not seen. */
TEST(restore__changed_meanwhile__refused, FIXTURE)
{
	const struct blob rdata = encode(fixture, number, RESTORE_PIN);

	fixture_add_txt(fixture, number, "cnam=LATER");
	fixture_done(fixture);
	assert_int_equal(send_restore(fixture, CHANNEL_CONTROL, rdata), REFUSED);
	assert_true(fixture_has_txt(fixture, number, "cnam=LATER"));
}

/* Rule: a request is complete, and writes only what belongs to its names. */
TEST(restore__malformed__refused, FIXTURE)
{
	struct blob rdata = encode(fixture, number, 0);

	rdata.len--;
	assert_int_equal(send_restore(fixture, CHANNEL_CONTROL, rdata), REFUSED);
	assert_int_equal(
	    send_restore(fixture, CHANNEL_CONTROL, encode(fixture, "4.2.1", 0)), REFUSED);
}

TEST_MAIN(NULL, NULL)
