/*
 * Encodes and decodes invitations, JOIN and WELCOME.
 */
#include "cluster/wire/join.h"

#include "base/check.h"
#include "base/encoding.h"
#include "model/version.h"

#include <stdbool.h>
#include <string.h>

enum {
	INVITATION_HEAD = 86 + ENDPOINT_WIRE_MAX, /* most bytes before the name */
	INVITATION_MAX = INVITATION_HEAD + REGISTRAR_NAME_MAX + DNAME_MAX + APEX_DIGITS_CAP,
};

_Static_assert((INVITATION_MAX + 2) / 3 * 4 < INVITATION_TEXT, "base64");
_Static_assert((int)JOIN_MAX <= (int)PEER_FIRST_MAX, "unknown senders may send it");

/* --- invitations */

static const uint8_t TERMS_TAG[] = { 0xe1, 0x64, 0xd1, 0x3f };
enum { TERMS_AT = sizeof TERMS_TAG, TERM_LEARNER = 1, TERM_CLOSED = 2 };

_Static_assert((INVITATION_SECRET_LEN - TERMS_AT - 1) * 8 >= 192, "random bits of the secret");

void
invitation_set_terms(struct invitation *invitation, struct invitation_terms terms)
{
	memcpy(invitation->secret, TERMS_TAG, sizeof TERMS_TAG);
	invitation->secret[TERMS_AT] =
	    (uint8_t)((terms.is_learner ? TERM_LEARNER : 0) | (terms.is_closed ? TERM_CLOSED : 0));
}

struct invitation_terms
invitation_terms(const struct invitation *invitation)
{
	const uint8_t terms = invitation->secret[TERMS_AT];

	return (struct invitation_terms){ .is_learner = (terms & TERM_LEARNER) != 0,
		.is_closed = (terms & TERM_CLOSED) != 0 };
}

char *
invitation_format(char out[INVITATION_TEXT], const struct invitation *invitation)
{
	uint8_t bytes[INVITATION_MAX];
	struct writer w = writer_make(bytes, sizeof bytes);
	char prefix[APEX_DIGITS_CAP];

	write_u8(&w, invitation->version);
	write_bytes(&w, invitation->cluster, sizeof invitation->cluster);
	write_u32(&w, invitation->id);
	write_bytes(&w, invitation->secret, sizeof invitation->secret);
	write_bytes(&w, &invitation->key, sizeof invitation->key);
	endpoint_write(&w, &invitation->address);
	write_short_blob(&w, blob_of_text(invitation->name));
	write_bytes(&w, invitation->zone.bytes, invitation->zone.len);
	apex_digits(prefix, &invitation->zone);
	write_bytes(&w, prefix, strlen(prefix));
	ensure(!w.bad);
	return base64_format(
	    out, INVITATION_TEXT, (struct blob){ bytes, writer_len(&w) }, BASE64_URL);
}

static bool
read_name(struct reader *r, char out[REGISTRAR_NAME_MAX + 1])
{
	return read_short_string(r, out, REGISTRAR_NAME_MAX) && out[0] != '\0';
}

static bool
read_zone(struct reader *r, struct dname *out)
{
	char prefix[APEX_DIGITS_CAP] = "";
	size_t len = dname_check(r->pos, reader_left(r));

	if (len == 0)
		return false;
	out->len = (uint8_t)len;
	read_bytes(r, out->bytes, len);
	len = reader_left(r);
	if (len >= sizeof prefix)
		return false;
	read_bytes(r, (uint8_t *)prefix, len);
	return strlen(prefix) == len && apex_set_digits(out, prefix) == OK;
}

static bool
read_invitation(struct reader *r, struct invitation *out)
{
	out->version = read_u8(r);
	read_bytes(r, out->cluster, sizeof out->cluster);
	out->id = read_u32(r);
	read_bytes(r, out->secret, sizeof out->secret);
	read_bytes(r, &out->key, sizeof out->key);
	return endpoint_read(r, &out->address) && out->version >= VERSION_FIRST && out->id != 0 &&
	    memcmp(out->secret, TERMS_TAG, sizeof TERMS_TAG) == 0 &&
	    endpoint_is_set(&out->address) && read_name(r, out->name) && read_zone(r, &out->zone);
}

enum status
invitation_parse(struct invitation *out, const char *text, struct reason *reason)
{
	static const char space[] = " \t\r\n";
	struct invitation invitation = { .id = 0 };
	uint8_t bytes[INVITATION_MAX];

	while (*text != '\0' && strchr(space, *text) != NULL)
		text++;
	size_t len = strlen(text);
	while (len > 0 && strchr(space, text[len - 1]) != NULL)
		len--;
	const struct blob base64 = { (const uint8_t *)text, len };
	size_t n = 0;
	const bool is_base64 = base64_parse(bytes, sizeof bytes, &n, base64, BASE64_URL);
	struct reader r = reader_make(bytes, n);
	if (!is_base64 || !read_invitation(&r, &invitation)) {
		reason_set(reason,
		    "this is not a complete invitation: copy all that 'e164ctl member invite' "
		    "printed");
		return ERR_MALFORMED;
	}
	*out = invitation;
	return version_check(invitation.version, "the invitation", reason);
}

/* --- joining */

void
join_write(struct writer *w, const struct join *join)
{
	uint8_t record[REGISTRAR_RDATA_MAX];

	write_bytes(w, join->secret, sizeof join->secret);
	write_short_blob(w, blob_of_text(join->name));
	write_bytes(w, record, registrar_encode(record, &join->record));
	ensure(!w->bad);
}

enum status
join_read(struct join *out, struct blob body)
{
	struct reader r = reader_make(body.data, body.len);
	struct join join = { .name = "" };

	read_bytes(&r, join.secret, sizeof join.secret);
	if (!read_name(&r, join.name))
		return ERR_MALFORMED;
	enum status status =
	    registrar_decode(&join.record, (struct blob){ r.pos, reader_left(&r) });
	if (status != OK)
		return status;
	if (join.record.state != REGISTRAR_JOINING && join.record.state != REGISTRAR_SYNCING)
		return ERR_MALFORMED;
	*out = join;
	return OK;
}

void
welcome_write(struct writer *w, const struct welcome *welcome)
{
	write_bytes(w, welcome->secrets, sizeof welcome->secrets);
	write_u64(w, welcome->slot);
	ensure(!w->bad);
}

enum status
welcome_read(struct welcome *out, struct blob body)
{
	struct reader r = reader_make(body.data, body.len);
	struct welcome welcome = { .slot = 0 };

	read_bytes(&r, welcome.secrets, sizeof welcome.secrets);
	welcome.slot = read_u64(&r);
	if (!reader_done(&r) || welcome.slot == 0)
		return ERR_MALFORMED;
	*out = welcome;
	return OK;
}
