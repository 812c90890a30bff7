/* Caches the results of a test on records in a direct-mapped table. The key is the template, the
 * part of their records that many names share (template.h). */
#include "zone/sieve.h"

#include "zone/region_layout.h"

/*
 * Record what the result for one name implies for the other names with its template. If the records
 * contain neither per-name values nor the name's number, all those names have the same result. If
 * the test failed and only the TXT RRset can differ, only that RRset needs another test. Otherwise
 * each name needs a full test.
 */
static void
remember(struct sieve_result *out, const struct template *template, bool passes)
{
	const struct template_rrset *entry = template_rrsets(template);

	*out = (struct sieve_result){ template, passes ? SIEVE_YES : SIEVE_NO };
	for (unsigned i = 0; i < template->n_rrsets; i++) {
		if (entry[i].values == 0 && entry[i].digits == 0)
			continue;
		if (out->verdict == SIEVE_NO && entry[i].type == TYPE_TXT)
			out->verdict = SIEVE_BY_TXT;
		else
			out->verdict = SIEVE_BY_ALL;
	}
}

/* The TXT RRset among the records, which must have one. */
static struct blob
only_txt(struct blob rest)
{
	const uint8_t *start = rest.data;
	struct rrset rrset;

	while (rrset_next(&rest, &rrset) && rrset.type != TYPE_TXT)
		start = rest.data;
	return (struct blob){ start, (size_t)(rest.data - start) };
}

bool
sieve_passes(struct sieve *sieve, struct image_data data, struct tn tn)
{
	const uint32_t at = data.template->hash >> (32 - SIEVE_BITS);
	struct sieve_result *result = &sieve->results[at];
	const bool is_known = result->template == data.template;

	if (is_known && result->verdict <= SIEVE_YES)
		return result->verdict == SIEVE_YES;
	arena_reset(&sieve->arena);
	const struct blob rrsets = data_expand_served(data, tn, &sieve->arena);
	if (is_known && result->verdict == SIEVE_BY_TXT)
		return sieve->test(sieve->arg, only_txt(rrsets), NULL);
	const bool passes = sieve->test(sieve->arg, rrsets, template_holder(data.template));
	remember(result, data.template, passes);
	return passes;
}
