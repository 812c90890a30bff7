/*
 * A sieve applies a test to the stored records of many names in one version of the zone (image.h).
 * Most names share their template with thousands of others (template.h), so the sieve remembers the
 * result for each template, and tests again only what differs. Only one thread at a time may use a
 * sieve.
 */
#ifndef ZONE_SIEVE_H
#define ZONE_SIEVE_H

#include "zone/image.h"

enum { SIEVE_BITS = 12 };

/* To make a sieve, zero this struct and set `test` and `arg`. Call arena_fini on its arena when
 * done. */
struct sieve {
	/* The test. It returns true if any of the records, or the OCN of the name's carrier, is
	 * what the caller is looking for.
	 * @param holder that OCN; NULL if the name has none, or if it has been tested already. */
	bool (*test)(void *arg, struct blob rrsets, const char *holder);
	void *arg;
	struct arena arena;
	/* private: */
	struct sieve_result {
		const struct template *template;
		enum { SIEVE_NO, SIEVE_YES, SIEVE_BY_TXT, SIEVE_BY_ALL } verdict;
	} results[1 << SIEVE_BITS];
};

/* Return the result of the test for a name. @param tn the name's digits. */
bool sieve_passes(struct sieve *sieve, struct image_data data, struct tn tn);

#endif
