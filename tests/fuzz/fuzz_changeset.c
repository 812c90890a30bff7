/*
 * Changesets of other registrars: refused, or encoding them again gives the
 * same bytes.
 */
#include "fuzz/fuzz.h"

#include "model/changeset.h"

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	struct changeset_header header;
	const struct transaction *transactions = NULL;
	struct blob again = { 0 };
	struct arena arena;
	size_t n_transactions = 0;

	arena_init(&arena);
	if (changeset_decode(&arena, &header, &transactions, &n_transactions,
		(struct blob){ data, len }) == OK) {
		FUZZ_CHECK(
		    changeset_encode(&arena, &again, &header, transactions, n_transactions) == OK);
		FUZZ_CHECK(blob_equal(again, (struct blob){ data, len }));
	}
	arena_fini(&arena);
	return 0;
}
