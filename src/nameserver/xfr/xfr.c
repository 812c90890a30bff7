/*
 * Drives one transfer: chooses what to send, and frames each message with
 * header, question, OPT and TSIG.
 */
#include "nameserver/xfr/xfr.h"

#include "base/check.h"
#include "base/compress.h"
#include "dns/message.h"
#include "dns/reply.h"
#include "model/rrset.h"
#include "model/soa.h"
#include "nameserver/xfr/axfr.h"
#include "nameserver/xfr/ixfr.h"
#include "nameserver/xfr/signed.h"
#include "nameserver/xfr/stored.h"
#include "nameserver/xfr/stored_send.h"

#include <string.h>

enum { COUNT_ADDITIONAL = 10 }; /* offset in the header */

static const uint8_t serving_rules[] = { SERVING_RULES };

struct xfr {
	struct message message; /* the query: only header and question */
	const struct tsig_env *env;
	struct tsig_state tsig;
	const struct image_version *version;
	enum xfr_kind kind;
	bool is_open;        /* a message has been begun */
	bool has_sent_first; /* the first message was sent */
	struct pack pack;
	struct arena arena; /* scratch memory for `axfr` */
	struct zone_soa soa;
	uint32_t serial; /* the serial of `version` */
	struct axfr axfr;
	struct diffs *diffs;
	struct diff *diff; /* what an IXFR sends, or NULL */
	bool is_comparing; /* the diff is not complete yet */
	struct ixfr ixfr;
	struct signed_xfr *signed_xfr; /* replaces axfr and ixfr in a signed zone */
	/* Replaces axfr and ixfr if the query asks for stored records. */
	struct stored_sender *stored;
	bool takes_zstd; /* the query has STORED_TAKES_ZSTD */
};

static bool
read_soa(struct xfr *xfr)
{
	struct blob apex = { .data = NULL };
	struct node node;

	image_get(xfr->version, apex, &xfr->arena, &node);
	return zone_soa_read(&xfr->soa, node.rrsets);
}

/* Decide what an IXFR gets (see the table in xfr.h). */
static void
choose_kind(struct xfr *xfr, const struct xfr_config *config)
{
	struct diff_range range = { .source = config->source,
		.apex = config->apex,
		.version = xfr->version,
		.signing = xfr->signed_xfr != NULL ? config->signing : NULL };

	if (config->serial == xfr->serial || serial_newer(config->serial, xfr->serial)) {
		xfr->kind = XFR_CURRENT;
		return;
	}
	if (!serial_newer(xfr->serial, config->serial) ||
	    !config->source->slot_of(config->source->arg, config->serial, &range.from_slot) ||
	    range.from_slot >= image_slot(xfr->version))
		return;
	if (xfr->stored != NULL) {
		stored_sender_since(xfr->stored, range.from_slot);
		xfr->kind = XFR_CHANGES;
		return;
	}
	xfr->diffs = config->diffs;
	xfr->diff = diff_acquire(xfr->diffs, &range);
	xfr->is_comparing = true;
	xfr->ixfr = (struct ixfr){ .diff = xfr->diff,
		.soa = &xfr->soa,
		.from_serial = config->serial,
		.to_serial = xfr->serial };
}

struct xfr *
xfr_create(struct arena *arena, const struct xfr_config *config)
{
	struct xfr *xfr = arena_alloc(arena, sizeof *xfr);

	*xfr = (struct xfr){ .message = *config->message,
		.env = config->env,
		.tsig = config->tsig,
		.version = config->version,
		.kind = XFR_FULL,
		.serial = image_serial(config->version) };
	xfr->message.bytes =
	    arena_copy(arena, config->message->bytes, message_records(config->message));
	arena_init(&xfr->arena);
	if (!read_soa(xfr)) {
		arena_fini(&xfr->arena);
		return NULL;
	}
	xfr->pack.n_digits = config->apex->n_digits;
	axfr_init(&xfr->axfr, xfr->version, &xfr->soa, &xfr->arena);
	if (config->message->edns.stored != NULL) {
		xfr->takes_zstd = edns_stored_byte(&config->message->edns) & STORED_TAKES_ZSTD;
		xfr->stored = arena_alloc(arena, sizeof *xfr->stored);
		stored_sender_init(xfr->stored, xfr->version, config->source, &xfr->soa);
	} else if (config->signing != NULL) {
		xfr->signed_xfr = arena_alloc(arena, sizeof *xfr->signed_xfr);
		signed_init(xfr->signed_xfr, config, &xfr->soa);
	}
	if (config->is_incremental)
		choose_kind(xfr, config);
	return xfr;
}

void
xfr_skip_repeats(struct xfr *xfr)
{
	if (xfr->stored != NULL)
		stored_sender_skip_repeats(xfr->stored);
}

void
xfr_destroy(struct xfr *xfr)
{
	if (xfr == NULL)
		return;
	if (xfr->signed_xfr != NULL)
		signed_fini(xfr->signed_xfr);
	if (xfr->stored != NULL)
		stored_sender_fini(xfr->stored);
	diff_release(xfr->diffs, xfr->diff);
	arena_fini(&xfr->arena);
}

/* Whether the current message gets an OPT record. The first one does if the query had one. Later
 * ones do only if they are padded (RFC 5936 2.2.5), or are in the format of stored.h. */
static bool
has_opt(const struct xfr *xfr)
{
	if (!xfr->has_sent_first)
		return xfr->message.edns.is_present;
	return message_wants_padding(&xfr->message) || xfr->stored != NULL;
}

static void
begin_message(struct xfr *xfr, uint8_t *out)
{
	uint16_t flags = (uint16_t)(FLAG_QR | FLAG_AA | (xfr->message.flags & FLAG_RD));
	size_t limit = MESSAGE_MAX - tsig_space(&xfr->tsig);

	if (has_opt(xfr))
		limit -= EDNS_LEN;
	if (message_wants_padding(&xfr->message))
		limit -= EDNS_OPTION_HEAD;
	if (xfr->stored != NULL)
		limit -= EDNS_OPTION_HEAD + sizeof serving_rules;
	pack_begin(&xfr->pack, &xfr->message, flags, out, limit);
	xfr->is_open = true;
}

/* Replace the records of the open message by one TYPE_STORED_ZSTD, if that is shorter. */
static void
compress_records(struct xfr *xfr)
{
	const size_t at = message_records(&xfr->message);
	const struct blob records = { xfr->pack.bytes + at, xfr->pack.len - at };
	const struct blob apex = { .data = NULL };
	const uint32_t n_records = xfr->pack.n_records;
	uint8_t frame[MESSAGE_MAX];
	size_t len;

	if (records.len < STORED_ZSTD_MIN ||
	    !compress_blob(frame, records.len - REPLY_RECORD_FIXED, &len, records))
		return;
	begin_message(xfr, xfr->pack.bytes);
	const bool fits =
	    pack_record(&xfr->pack, apex, TYPE_STORED_ZSTD, n_records, (struct blob){ frame, len });
	ensure(fits);
}

/* Add OPT and TSIG. @return the length of the message, in bytes. */
static size_t
finish_message(struct xfr *xfr, uint64_t now_s)
{
	struct writer w = writer_make(xfr->pack.bytes, MESSAGE_MAX);
	struct blob no_text = { .data = NULL };
	enum status status;

	w.pos += xfr->pack.len;
	if (has_opt(xfr)) {
		size_t others = xfr->pack.len + tsig_space(&xfr->tsig);
		struct writer opt = writer_make(w.pos, MESSAGE_MAX - others);
		edns_write(&opt, &xfr->message.edns, RCODE_NOERROR, EDNS_ERROR_NONE, no_text);
		if (xfr->stored != NULL)
			edns_add_option(&opt, EDNS_OPTION_STORED,
			    (struct blob){ serving_rules, sizeof serving_rules });
		if (message_wants_padding(&xfr->message))
			edns_pad(&opt, others);
		w.pos = opt.pos;
		put_u16(xfr->pack.bytes + COUNT_ADDITIONAL, 1);
	}
	if (xfr->has_sent_first)
		status = tsig_sign_next(&w, xfr->env, &xfr->tsig, now_s);
	else
		status = tsig_sign_reply(&w, xfr->env, &xfr->tsig, now_s);
	ensure(status == OK); /* begin_message has reserved the space */
	xfr->has_sent_first = true;
	xfr->is_open = false;
	return writer_len(&w);
}

/* Compute a step of the diff. If it fails, fall back to a full transfer. */
static void
compare(struct xfr *xfr)
{
	enum status status = diff_step(xfr->diffs, xfr->diff);

	if (status == ERR_BUSY)
		return;
	xfr->is_comparing = false;
	if (status == OK &&
	    (xfr->signed_xfr == NULL ||
		signed_since(xfr->signed_xfr, xfr->diff, xfr->ixfr.from_serial))) {
		xfr->kind = XFR_CHANGES;
		return;
	}
	diff_release(xfr->diffs, xfr->diff);
	xfr->diff = NULL;
}

static enum fill
fill(struct xfr *xfr)
{
	if (xfr->stored != NULL && xfr->kind != XFR_CURRENT)
		return stored_sender_fill(xfr->stored, &xfr->pack);
	if (xfr->signed_xfr != NULL && xfr->kind != XFR_CURRENT)
		return signed_fill(xfr->signed_xfr, &xfr->pack);
	switch (xfr->kind) {
	case XFR_CURRENT:
		return pack_soa(&xfr->pack, &xfr->soa, xfr->serial) ? FILL_DONE : FILL_FAILED;
	case XFR_CHANGES:
		return ixfr_fill(&xfr->ixfr, &xfr->pack);
	case XFR_FULL:
		break;
	}
	return axfr_fill(&xfr->axfr, &xfr->pack);
}

enum xfr_result
xfr_step(struct xfr *xfr, uint64_t now_s, uint8_t *out, size_t *len)
{
	if (xfr->is_comparing)
		compare(xfr);
	if (xfr->is_comparing)
		return XFR_WORKING;
	if (!xfr->is_open)
		begin_message(xfr, out);
	enum fill filled = fill(xfr);
	if (filled == FILL_LATER)
		return XFR_WORKING;
	if (filled == FILL_FAILED)
		return XFR_FAILED;
	if (xfr->takes_zstd)
		compress_records(xfr);
	*len = finish_message(xfr, now_s);
	return filled == FILL_DONE ? XFR_LAST : XFR_MESSAGE;
}

bool
xfr_is_reading(const struct xfr *xfr)
{
	return xfr->kind == XFR_FULL || xfr->signed_xfr != NULL || xfr->stored != NULL;
}

enum xfr_kind
xfr_kind(const struct xfr *xfr)
{
	if (xfr->stored != NULL && stored_sender_has_reset(xfr->stored))
		return XFR_FULL;
	return xfr->kind;
}
