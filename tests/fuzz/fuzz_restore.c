/*
 * Requests of a restore from a faulty registrar. Each is refused with a reason, or its transaction
 * fits the state. No mutation would find the hash of a name's present records, so the input is a
 * program that writes the request. Its first byte says whether to force it. Then come pairs of an
 * operation and the index of a name:
 *
 *	0  begin that name; the next byte has its flags
 *	1  give that owner the records that another had before the theft; the next byte says which
 *	2  give it the bytes that follow a length byte
 *	3  append the bytes that follow a length byte
 */
#include "fuzz/fuzz.h"

#include "model/private_type.h"
#include "rules/history/restore_rule.h"
#include "unit/rules/fixture.h"

static const char *const names[] = { "3.2.1", "3.2.1.w", "4.2.1", "7.2.1", "1.7.2.1", "*.7.2.1",
	"8.2.1", "*.5.2.1", "*.6.2.1", "1510._route.5.2.1", "1510._ocn", "12._pool", "@", "ns1",
	"9.2.1", "*.9.2.1" };

enum { NAMES = sizeof names / sizeof names[0], REQUEST_CAP = 60000 };

static struct blob
records_at(struct fixture *fixture, size_t i)
{
	const struct node node = fake_view_get(&fixture->fake, fixture_owner(fixture, names[i]));

	return arena_copy_blob(&fixture->history, node.rrsets);
}

static void
play_theft(struct fixture *fixture, struct blob *earlier)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "12._pool", "aging=30");
	fixture_add_txt(fixture, "7.2.1", "ocn=1510");
	fixture_add_txt(fixture, "*.5.2.1", "lrn=D01");
	fixture_done(fixture);
	fixture_add_txt(fixture, "1.7.2.1", "cnam=DESK");
	fixture_done(fixture);
	for (size_t i = 0; i < NAMES; i++)
		earlier[i] = records_at(fixture, i);
	fixture_add_txt(fixture, "3.2.1", "cnam=THIEF");
	fixture_add_txt(fixture, "3.2.1.w", "contact=x@thief.example");
	fixture_add_txt(fixture, "7.2.1", "status=released");
	fixture_add_txt(fixture, "8.2.1", "ocn=1510");
	fixture_add_txt(fixture, "*.5.2.1", "lrn=D66");
	fixture_done(fixture);
}

static void
run_operation(
    struct writer *w, struct reader *r, struct fixture *fixture, const struct blob *earlier)
{
	const unsigned operation = read_u8(r) % 4;
	const size_t i = read_u8(r) % NAMES;
	const uint8_t argument = read_u8(r);
	const struct blob owner = fixture_owner(fixture, names[i]);
	struct blob bytes = earlier[argument % NAMES];

	if (operation >= 2)
		bytes = (struct blob){ reader_advance(r, argument), argument };
	if (r->bad)
		return;
	if (operation == 0)
		restore_write_name(
		    w, owner, argument, i == 0 ? blob_of_text("\17x@thief.example") : none);
	else if (operation == 3)
		write_bytes(w, bytes.data, bytes.len);
	else
		restore_write_owner(w, owner, records_at(fixture, i), bytes);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	struct reader r = reader_make(data, len);
	struct blob earlier[NAMES];
	void *state = NULL;

	FUZZ_CHECK(fixture_setup_lengths(&state) == 0);
	struct fixture *fixture = state;
	play_theft(fixture, earlier);
	struct writer w = writer_make(arena_alloc(&fixture->history, REQUEST_CAP), REQUEST_CAP);
	fixture->is_unforced = read_u8(&r) % 2 == 0;
	while (!r.bad && reader_left(&r) > 0)
		run_operation(&w, &r, fixture, earlier);
	fixture->request.channel = CHANNEL_CONTROL;
	fixture_add(fixture, "_undo", TYPE_RESTORE, (struct blob){ w.start, writer_len(&w) });
	/* this checks and applies the transaction */
	FUZZ_CHECK(fixture_send(fixture) == NOERROR || fixture->out.error_code != ERROR_CODE_NONE);
	fixture_destroy(fixture);
	return 0;
}
