/*
 * Reads and writes OPT records (RFC 6891 6.1, RFC 8914 2).
 */
#include "dns/edns.h"

#include "dns/rdata.h"

enum status
edns_read(struct edns *out, uint16_t class_, uint32_t ttl, struct blob options)
{
	struct reader r = reader_make(options.data, options.len);

	out->is_present = true;
	out->version = (uint8_t)(ttl >> 16);
	out->flags = (uint16_t)ttl;
	/* RFC 6891 6.2.3: values below 512 must be treated as 512 */
	out->udp_size = class_ < EDNS_UDP_PLAIN ? EDNS_UDP_PLAIN : class_;
	out->has_padding = false;
	out->cookie = NULL;
	out->stored = NULL;
	while (reader_left(&r) > 0) {
		const uint8_t *option = r.pos;
		uint16_t code = read_u16(&r);
		if (code == EDNS_OPTION_COOKIE && out->cookie == NULL)
			out->cookie = option;
		if (code == EDNS_OPTION_PADDING)
			out->has_padding = true;
		if (code == EDNS_OPTION_STORED)
			out->stored = option;
		reader_advance(&r, read_u16(&r));
	}
	return r.bad ? ERR_MALFORMED : OK;
}

uint8_t
edns_stored_byte(const struct edns *edns)
{
	const uint8_t *option = edns->stored;

	return option == NULL || get_u16(option + 2) == 0 ? 0 : option[EDNS_OPTION_HEAD];
}

enum openness
edns_openness(const struct edns *answer)
{
	const uint8_t byte = edns_stored_byte(answer);

	return byte > OPENNESS_CLOSED ? OPENNESS_UNKNOWN : (enum openness)byte;
}

void
edns_write(struct writer *w, const struct edns *query, uint16_t rcode, enum edns_error error,
    struct blob text)
{
	uint32_t ttl = (uint32_t)(rcode >> 4) << 24 | (uint32_t)EDNS_VERSION << 16 |
	    (query->flags & EDNS_FLAG_DO);
	uint8_t *fixed = writer_advance(w, EDNS_LEN);

	if (fixed == NULL)
		return;
	fixed[0] = 0;
	put_u16(fixed + 1, TYPE_OPT);
	put_u16(fixed + 3, EDNS_UDP_SIZE);
	put_u32(fixed + 5, ttl);
	if (error == EDNS_ERROR_NONE) {
		put_u16(fixed + 9, 0);
		return;
	}
	put_u16(fixed + 9, (uint16_t)(EDNS_ERROR_LEN + text.len));
	write_u16(w, EDNS_OPTION_ERROR);
	write_u16(w, (uint16_t)(2 + text.len));
	write_u16(w, (uint16_t)error);
	write_bytes(w, text.data, text.len);
}

void
edns_add_option(struct writer *w, uint16_t code, struct blob data)
{
	write_u16(w, code);
	write_u16(w, (uint16_t)data.len);
	write_bytes(w, data.data, data.len);
	if (!w->bad)
		put_u16(w->start + EDNS_LEN - 2, (uint16_t)(writer_len(w) - EDNS_LEN));
}

void
edns_pad(struct writer *w, size_t others)
{
	static const uint8_t zeros[EDNS_PAD_BLOCK];
	size_t space = (size_t)(w->end - w->pos);
	size_t len = others + writer_len(w) + EDNS_OPTION_HEAD;
	size_t n = (EDNS_PAD_BLOCK - len % EDNS_PAD_BLOCK) % EDNS_PAD_BLOCK;

	if (space < EDNS_OPTION_HEAD)
		return;
	space -= EDNS_OPTION_HEAD;
	edns_add_option(w, EDNS_OPTION_PADDING, (struct blob){ zeros, n < space ? n : space });
}
