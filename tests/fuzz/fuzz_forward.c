/*
 * Requests forwarded by a cluster member, which may claim any sender and any
 * rights. Each is either refused with a reason or validated. The resulting
 * transaction must fit the state, and a changeset must be able to carry it.
 */
#include "fuzz/fuzz.h"

#include "cluster/wire/forward.h"
#include "model/changeset.h"
#include "model/version.h"
#include "unit/rules/fixture.h"

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	const struct changeset_header header = { .version = VERSION_FIRST, .slot = 1, .serial = 1 };
	struct changeset_header read;
	struct reason reason = { "" };
	const struct transaction *transactions;
	struct blob value = { .len = 0 };
	void *state = NULL;
	uint64_t tag = 0;
	size_t n = 0;

	FUZZ_CHECK(fixture_setup_carriers(&state) == 0);
	struct fixture *fixture = state;
	if (forward_read(&fixture->arena, &tag, &fixture->request, (struct blob){ data, len },
		&reason) != OK) {
		FUZZ_CHECK(reason.text[0] != '\0');
	} else if (fixture->request.channel != CHANNEL_BOOTSTRAP) {
		/* checks and applies the transaction */
		(void)fixture_send(fixture);
		FUZZ_CHECK(changeset_encode(&fixture->fake.arena, &value, &header,
			       &fixture->out.transaction, 1) == OK);
		FUZZ_CHECK(
		    changeset_decode(&fixture->fake.arena, &read, &transactions, &n, value) == OK &&
		    n == 1);
	}
	fixture_destroy(fixture);
	return 0;
}
