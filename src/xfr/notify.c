/*
 * Writes NOTIFY messages and recognises their answers.
 */
#include "xfr/notify.h"

#include "dns/message.h"
#include "dns/rdata.h"
#include "image/image.h"

#include <string.h>

size_t
notify_write(uint8_t *out, uint16_t id, const struct dname *apex,
    const struct image_version *version)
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
	size_t soa_len = image_emit(&soa, MESSAGE_HEADER, out + len,
	    NOTIFY_MAX - len);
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
	if (m.id != id || (m.flags & FLAG_QR) == 0 ||
	    message_opcode(&m) != OPCODE_NOTIFY)
		return false;
	*rcode = m.flags & FLAG_RCODE;
	if (state == NULL)
		return true;
	return m.tsig > 0 && tsig_read(&tsig, bytes, len, m.tsig) == OK &&
	    tsig_check_reply(state, env, &m, &tsig, now_s) == OK;
}
