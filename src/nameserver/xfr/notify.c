/*
 * Writes NOTIFY messages, recognizes their answers, and finds name servers on loopback.
 */
#include "nameserver/xfr/notify.h"

#include "dns/message.h"
#include "dns/rdata.h"
#include "model/rrset.h"
#include "zone/image.h"

#include <string.h>

size_t
notify_write(
    uint8_t *out, uint16_t id, const struct dname *apex, const struct image_version *version)
{
	struct image_rrset soa;

	if (!image_soa(version, &soa))
		return 0;
	memset(out, 0, MESSAGE_HEADER);
	put_u16(out, id);
	put_u16(out + 2, OPCODE_NOTIFY << 11 | FLAG_AA);
	put_u16(out + 4, 1); /* question */
	put_u16(out + 6, 1); /* answer */
	memcpy(out + MESSAGE_HEADER, apex->bytes, apex->len);
	size_t len = MESSAGE_HEADER + (size_t)apex->len;
	put_u16(out + len, TYPE_SOA);
	put_u16(out + len + 2, CLASS_IN);
	len += 4;
	size_t soa_len = image_emit(&soa, MESSAGE_HEADER, out + len, NOTIFY_MAX - len);
	return soa_len == 0 ? 0 : len + soa_len;
}

bool
notify_is_answer(uint16_t *rcode, const uint8_t *bytes, size_t len, uint16_t id,
    const struct tsig_env *env, struct tsig_state *state, uint64_t now_s)
{
	struct message m;
	struct tsig tsig;

	if (len < MESSAGE_HEADER || message_parse(&m, bytes, len) != OK)
		return false;
	if (m.id != id || (m.flags & FLAG_QR) == 0 || message_opcode(&m) != OPCODE_NOTIFY)
		return false;
	*rcode = m.flags & FLAG_RCODE;
	if (state == NULL)
		return true;
	return m.tsig > 0 && tsig_read(&tsig, bytes, len, m.tsig) == OK &&
	    tsig_check_reply(state, env, &m, &tsig, now_s) == OK;
}

/* --- name servers on loopback */

bool
host_is_loopback(struct blob host)
{
	static const uint8_t loopback6[16] = { [15] = 1 };

	if (host.len == 4)
		return host.data[0] == 127;
	return blob_equal(host, (struct blob){ loopback6, sizeof loopback6 });
}

static bool
has_loopback(const struct node *node, uint16_t type)
{
	struct rrset rrset;
	struct blob rdata;

	if (!rrset_find(node->rrsets, type, &rrset))
		return false;
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		if (host_is_loopback(rdata))
			return true;
	}
	return false;
}

bool
name_servers_find_loopback(struct dname *out, const struct image_version *version,
    const struct dname *apex, struct arena *arena)
{
	struct node node;
	struct rrset rrset;
	struct blob rdata;

	image_get(version, (struct blob){ .data = NULL }, arena, &node);
	if (!rrset_find(node.rrsets, TYPE_NS, &rrset))
		return false;
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		struct dname name = { .len = (uint8_t)dname_check(rdata.data, rdata.len) };
		struct owner owner;
		struct node server;
		memcpy(name.bytes, rdata.data, name.len);
		if (owner_from_dname(&owner, &name, apex) != OK)
			continue;
		image_get(version, owner_blob(&owner), arena, &server);
		if (has_loopback(&server, TYPE_A) || has_loopback(&server, TYPE_AAAA)) {
			*out = name;
			return true;
		}
	}
	return false;
}
