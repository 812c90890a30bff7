/*
 * Messages of transfers: whatever is packed reads back the same. The input is the
 * limit (2 bytes; odd: the zone of a country), and then steps of three bytes:
 *
 *	0  labels to drop from the last owner (2 bits), and to add (3 bits)
 *	1  chooses the new labels, and the kind of step
 *	2  size of the record
 */
#include "fuzz/fuzz.h"

#include "dns/reply.h"
#include "fuzz/fixture.h"
#include "unit/nameserver/xfr/packer.h"

#include <string.h>

enum { LIMIT_MIN = 512, STEP_LEN = 3 };

static void
move(struct owner *owner, unsigned how, unsigned choice)
{
	static const char *const labels[] = { "4", "9", "*", "a-label-longer-than-two-words" };

	for (unsigned i = 0; i < (how & 3); i++) {
		size_t last = 0;
		for (size_t at = 0; at < owner->len; at += 1u + owner->bytes[at])
			last = at;
		owner->len = (uint8_t)last;
	}
	for (unsigned i = 0; i < (how >> 2 & 7); i++, choice >>= 2)
		(void)!owner_push(owner, labels[choice & 3], strlen(labels[choice & 3]));
}

/* The name servers of the fixture, an RRset of two records. */
static void
add_rrset(struct blob owner)
{
	struct image_node apex;
	struct image_rrset rrset;
	uint32_t cursor = 0;

	FUZZ_CHECK(image_find_exact(fixture_version(), blob_of_text(""), &apex));
	FUZZ_CHECK(image_rrset_next(&apex, &cursor, &rrset) && rrset.count == 2);
	(void)packer_rrset(owner, &rrset);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	struct owner owner = { .len = 0 };

	if (len < 2 || get_u16(data) < LIMIT_MIN)
		return 0;
	const size_t limit = get_u16(data);
	const struct pack *pack = packer_begin("9.4.e164.arpa.", limit % 2 == 1 ? "49" : "", limit);
	for (const uint8_t *step = data + 2; data + len - step >= STEP_LEN; step += STEP_LEN) {
		const size_t edge = pack->len < REPLY_POINTER_MAX ? REPLY_POINTER_MAX : limit;
		const unsigned kind = step[1] >> 6;
		move(&owner, step[0], step[1]);
		if (kind == 1)
			add_rrset(owner_blob(&owner));
		else if (kind == 2 && pack->len + step[2] < edge) /* end just before an edge */
			(void)packer_record(owner_blob(&owner), edge - pack->len - step[2]);
		else
			(void)packer_record(owner_blob(&owner), step[2]);
	}
	FUZZ_CHECK(packer_reads_back());
	return 0;
}
