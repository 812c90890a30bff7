/*
 * nameserver/update_pins: no PIN and no key stays in a request in clear text.
 */
#include "unit/unit.h"

#include "dns/rdata.h"
#include "model/key.h"
#include "model/pin.h"
#include "unit/blob.h"
#include "nameserver/update_pins.h"

#include <string.h>

#define N                                                                                          \
	BLOB("\1"                                                                                  \
	     "1\1"                                                                                 \
	     "2\1"                                                                                 \
	     "3")
#define PIN_N                                                                                      \
	BLOB("\1"                                                                                  \
	     "1\1"                                                                                 \
	     "2\1"                                                                                 \
	     "3\4_pin")
#define CODE_N                                                                                     \
	BLOB("\1"                                                                                  \
	     "1\1"                                                                                 \
	     "2\1"                                                                                 \
	     "3\5_code")
#define KEY_NAME                                                                                   \
	BLOB("\4_ocn\4"                                                                            \
	     "1510\4_key\1x")

static struct arena arena;
static struct update_refusal refusal;

static int
setup(void **state)
{
	(void)state;
	arena_init(&arena);
	memset(&refusal, 0, sizeof refusal);
	return 0;
}

static int
teardown(void **state)
{
	(void)state;
	arena_fini(&arena);
	return 0;
}

#define FIXTURE setup, teardown

/* A request without any is left alone. */
TEST(update_extract_pins__none__untouched, FIXTURE)
{
	/* "none is there" (RFC 2136 2.4.3) shows no PIN, so it is not wrong */
	const struct request_rr rrs[] = {
		{ N, TYPE_ANY, CLASS_NONE, 0, BLOB("") },
		{ PIN_N, TYPE_TXT, CLASS_NONE, 0, BLOB("") },
		{ PIN_N, TYPE_TXT, CLASS_ANY, 0, BLOB("") },
	};
	struct request request = {
		.prereqs = rrs, .n_prereqs = 3, .changes = rrs + 2, .n_changes = 1
	};
	struct update_pins *pins = NULL;

	assert_int_equal(update_extract_pins(&arena, &request, &pins, &refusal), OK);
	assert_null(pins);
	assert_ptr_equal(request.prereqs, rrs);
	assert_int_equal(request.n_pin_results, 0);
}

/* A PIN among the prerequisites becomes a PIN result that is still to be filled
 * in. A malformed one counts as wrong and gets no other answer. */
TEST(update_extract_pins__prerequisite__becomes_result, FIXTURE)
{
	const struct request_rr rrs[] = {
		{ PIN_N, TYPE_TXT, CLASS_IN, 0,
		    BLOB("\6"
			 "493821") },
		{ N, TYPE_ANY, CLASS_ANY, 0, BLOB("") },
		{ PIN_N, TYPE_TXT, CLASS_IN, 0,
		    BLOB("\1"
			 "4") },
		{ PIN_N, TYPE_TXT, CLASS_IN, 0,
		    BLOB("\3"
			 "493\3"
			 "821") },
	};
	struct request request = { .actor.role = ROLE_CARRIER, .prereqs = rrs, .n_prereqs = 4 };
	struct update_pins *pins = NULL;

	assert_int_equal(update_extract_pins(&arena, &request, &pins, &refusal), OK);
	assert_int_equal(request.n_prereqs, 1);
	assert_int_equal(request.prereqs[0].type, TYPE_ANY);
	assert_int_equal(request.n_pin_results, 3);
	assert_int_equal(pins->n, 3);
	assert_ptr_equal(pins->pins[0].result, &request.pin_results[0]);
	assert_true(blob_equal(request.pin_results[0].number, N));
	assert_int_equal(request.pin_results[0].outcome, PIN_IS_WRONG);
	assert_true(blob_equal(pins->pins[0].pin, BLOB("493821")));
	assert_true(pins->is_private);
	/* without a key it is too short: anybody could guess it */
	struct request of_subscriber = { .prereqs = rrs, .n_prereqs = 1 };
	struct update_pins *short_ones = NULL;
	assert_int_equal(update_extract_pins(&arena, &of_subscriber, &short_ones, &refusal), OK);
	assert_int_equal(short_ones->pins[0].pin.len, 0);
	assert_int_equal(pins->pins[1].pin.len, 0);
	assert_int_equal(pins->pins[2].pin.len, 0);
}

/* M11: a new PIN among the changes becomes a record without data. */
TEST(update_extract_pins__change__becomes_record, FIXTURE)
{
	const struct request_rr rrs[] = {
		{ N, TYPE_TXT, CLASS_IN, 300, BLOB("\10ocn=5678") },
		{ PIN_N, TYPE_TXT, CLASS_IN, 9,
		    BLOB("\6"
			 "493821") },
		{ KEY_NAME, TYPE_TXT, CLASS_IN, 9,
		    BLOB("\3"
			 "a:b") },
	};
	struct request request = { .changes = rrs, .n_changes = 3 };
	struct update_pins *pins = NULL;

	assert_int_equal(update_extract_pins(&arena, &request, &pins, &refusal), OK);
	assert_int_equal(request.n_changes, 3);
	assert_int_equal(request.changes[0].type, TYPE_TXT);
	assert_int_equal(request.changes[1].type, TYPE_PIN_RECORD);
	assert_int_equal(request.changes[1].rdata.len, 0);
	assert_int_equal(request.changes[2].type, TYPE_KEY_RECORD);
	assert_int_equal(request.changes[2].rdata.len, 0);
	assert_int_equal(pins->n, 2);
	assert_ptr_equal(pins->pins[0].change, &request.changes[1]);
	assert_int_equal(pins->pins[1].class.kind, NAME_KEY);
	assert_string_equal(pins->pins[1].class.ocn, "1510");
}

/* M11: a port code is extracted as a PIN is, with the OCN that uses it or that
 * the holder names. Only port codes may be sent in clear text. */
TEST(update_extract_pins__port_code__with_its_ocn, FIXTURE)
{
	const struct request_rr rrs[] = {
		{ CODE_N, TYPE_TXT, CLASS_IN, 0,
		    BLOB("\20"
			 "0123456789ABCDEF") },
		{ CODE_N, TYPE_TXT, CLASS_IN, 3600,
		    BLOB("\25"
			 "9ABC:0123456789ABCDEF") },
		{ PIN_N, TYPE_TXT, CLASS_IN, 0,
		    BLOB("\6"
			 "493821") },
	};
	struct request request = { .actor.ocn = "5678",
		.prereqs = rrs,
		.n_prereqs = 1,
		.changes = rrs + 1,
		.n_changes = 1 };
	struct request both = {
		.prereqs = rrs, .n_prereqs = 1, .changes = rrs + 2, .n_changes = 1
	};
	struct update_pins *pins = NULL;

	assert_int_equal(update_extract_pins(&arena, &request, &pins, &refusal), OK);
	assert_int_equal(pins->n, 2);
	assert_false(pins->is_private);
	assert_int_equal(request.n_prereqs, 0);
	assert_int_equal(request.n_pin_results, 1);
	assert_true(blob_equal(request.pin_results[0].number, N));
	assert_int_equal(request.changes[0].type, TYPE_CODE_RECORD);
	assert_int_equal(request.changes[0].rdata.len, 0);
	assert_int_equal(request.changes[0].ttl, 3600);
	for (size_t i = 0; i < 2; i++) {
		assert_int_equal(pins->pins[i].class.kind, NAME_CODE);
		assert_true(blob_equal(pins->pins[i].pin, BLOB("0123456789ABCDEF")));
	}
	assert_string_equal(pins->pins[0].class.ocn, "5678");
	assert_string_equal(pins->pins[1].class.ocn, "9ABC");
	assert_int_equal(update_extract_pins(&arena, &both, &pins, &refusal), OK);
	assert_true(pins->is_private);
	request.changes = rrs; /* without an OCN */
	assert_int_equal(update_extract_pins(&arena, &request, &pins, &refusal), ERR_REFUSED);
	assert_int_equal(refusal.error_code, ERROR_CODE_PIN_INVALID);
	assert_non_null(strstr(refusal.reason.text, "OCN:"));
}

/* A malformed new PIN, a delete that names the PIN, and too many are
 * refused. */
TEST(update_extract_pins__bad_ones__refused, FIXTURE)
{
	struct request_rr rrs[17];
	struct request request = { .changes = rrs, .n_changes = 1 };
	struct update_pins *pins = NULL;

	for (size_t i = 0; i < 17; i++)
		rrs[i] = (struct request_rr){ PIN_N, TYPE_TXT, CLASS_IN, 0,
			BLOB("\5"
			     "49382") };
	assert_int_equal(update_extract_pins(&arena, &request, &pins, &refusal), ERR_REFUSED);
	assert_int_equal(refusal.error_code, ERROR_CODE_PIN_INVALID);
	assert_non_null(strstr(refusal.reason.text, "+123: "));
	request.changes = rrs;
	rrs[0] = (struct request_rr){ PIN_N, TYPE_TXT, CLASS_NONE, 0,
		BLOB("\6"
		     "493821") };
	assert_int_equal(update_extract_pins(&arena, &request, &pins, &refusal), ERR_REFUSED);
	assert_int_equal(refusal.error_code, ERROR_CODE_PIN_INVALID);
	/* a PIN that is repeated for the next number would count once */
	for (size_t i = 2; i < 17; i += 2)
		rrs[i].rdata = rrs[0].rdata;
	request = (struct request){ .prereqs = rrs + 1, .n_prereqs = 16 };
	request.actor.role = ROLE_CARRIER;
	assert_int_equal(update_extract_pins(&arena, &request, &pins, &refusal), OK);
	rrs[0].rclass = CLASS_IN;
	request = (struct request){ .prereqs = rrs, .n_prereqs = 17 };
	request.actor.role = ROLE_CARRIER;
	assert_int_equal(update_extract_pins(&arena, &request, &pins, &refusal), ERR_REFUSED);
	assert_int_equal(refusal.error_code, ERROR_CODE_LIMIT);
}

TEST_MAIN(NULL, NULL)
