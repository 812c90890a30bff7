/*
 * Writes NOTIFY messages, recognizes their answers, and finds the notify set.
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

/* --- the notify set */

struct addresses {
	struct ns_address *list;
	size_t n;
	size_t cap;
};

static bool
is_listed(const struct addresses *addresses, struct blob address)
{
	for (size_t i = 0; i < addresses->n; i++) {
		struct blob other = { addresses->list[i].bytes, addresses->list[i].len };
		if (blob_equal(address, other))
			return true;
	}
	return false;
}

/* Add the addresses of a name, except for those in `but`. @param name wire
 * form. */
static void
add_addresses(struct addresses *to, const struct addresses *but,
    const struct image_version *version, const struct dname *apex, struct blob name,
    struct arena *arena)
{
	static const uint16_t types[] = { TYPE_A, TYPE_AAAA };
	struct dname dname;
	struct owner owner;
	struct node node;
	struct rrset rrset;
	struct blob rdata;

	dname.len = (uint8_t)dname_check(name.data, name.len);
	memcpy(dname.bytes, name.data, dname.len);
	if (owner_from_dname(&owner, &dname, apex) != OK)
		return;
	image_get(version, owner_blob(&owner), arena, &node);
	for (size_t i = 0; i < 2; i++) {
		if (!rrset_find(node.rrsets, types[i], &rrset))
			continue;
		while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
			if (to->n == to->cap || rdata.len > 16 || is_listed(to, rdata) ||
			    (but != NULL && is_listed(but, rdata)))
				continue;
			struct ns_address *address = &to->list[to->n++];
			address->len = (uint8_t)rdata.len;
			memcpy(address->bytes, rdata.data, rdata.len);
		}
	}
}

size_t
name_servers_find(struct ns_address *out, size_t cap, const struct image_version *version,
    const struct dname *apex, struct arena *arena)
{
	struct ns_address own[RRSET_RECORDS_MAX];
	struct addresses registrars = { own, 0, RRSET_RECORDS_MAX };
	struct addresses all = { out, 0, cap };
	struct blob at_apex = { .data = NULL };
	struct node node;
	struct rrset rrset;
	struct blob rdata;

	image_get(version, at_apex, arena, &node);
	if (rrset_only(node.rrsets, TYPE_SOA, &rdata) == OK)
		add_addresses(&registrars, NULL, version, apex, rdata, arena);
	if (!rrset_find(node.rrsets, TYPE_NS, &rrset))
		return 0;
	while (rrset_next_rdata(&rrset.rdatas, &rdata))
		add_addresses(&all, &registrars, version, apex, rdata, arena);
	return all.n;
}

bool
host_is_loopback(struct blob host)
{
	static const uint8_t loopback6[16] = { [15] = 1 };

	if (host.len == 4)
		return host.data[0] == 127;
	return blob_equal(host, (struct blob){ loopback6, sizeof loopback6 });
}

bool
name_servers_find_loopback(struct dname *out, const struct image_version *version,
    const struct dname *apex, struct arena *arena)
{
	struct ns_address list[RRSET_RECORDS_MAX];
	struct node node;
	struct rrset rrset;
	struct blob name;

	image_get(version, (struct blob){ .data = NULL }, arena, &node);
	if (!rrset_find(node.rrsets, TYPE_NS, &rrset))
		return false;
	while (rrset_next_rdata(&rrset.rdatas, &name)) {
		struct addresses found = { list, 0, RRSET_RECORDS_MAX };
		add_addresses(&found, NULL, version, apex, name, arena);
		for (size_t i = 0; i < found.n; i++) {
			if (!host_is_loopback((struct blob){ list[i].bytes, list[i].len }))
				continue;
			out->len = (uint8_t)dname_check(name.data, name.len);
			memcpy(out->bytes, name.data, out->len);
			return true;
		}
	}
	return false;
}
