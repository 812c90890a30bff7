/*
 * Encodes and decodes greetings and refusals.
 */
#include "cluster/wire/greeting.h"

_Static_assert(
    sizeof PACKAGE_VERSION <= SOFTWARE_VERSION_MAX + 1, "the greeting has space for the version");

const struct software software_own = { .version = PACKAGE_VERSION,
	.range = { VERSION_MIN, VERSION_MAX } };

static const struct {
	enum peer_refusal refusal;
	enum status status;
	const char *text;
} refusals[] = {
	{ REFUSED_CLUSTER, ERR_NOT_OURS, "it belongs to another cluster" },
	{ REFUSED_KEY, ERR_REFUSED, "it does not know this registrar with this key" },
	{ REFUSED_VERSION, ERR_NEWER,
	    "its release has no cluster version in common with this one: upgrade one minor release "
	    "at a time" },
	{ REFUSED_NOW, ERR_BUSY, "it accepts no more connections now" },
	{ REFUSED_REMOVED, ERR_STALE, "it says that this registrar was removed from the cluster" },
};

enum { REFUSALS = sizeof refusals / sizeof refusals[0] };

size_t
greeting_write(uint8_t out[GREETING_MAX], const struct greeting *greeting)
{
	const char *version = greeting->software.version;
	const size_t len = strlen(version);

	memcpy(out, greeting->cluster, PEER_CLUSTER_LEN);
	put_u32(out + 16, greeting->registrar);
	out[20] = greeting->software.range.min;
	out[21] = greeting->software.range.max;
	out[22] = (uint8_t)greeting->purpose;
	put_u32(out + 23, greeting->software.conf);
	out[27] = (uint8_t)len;
	memcpy(out + GREETING_LEN, version, len);
	return GREETING_LEN + len;
}

/* Read the version of the sender's program. It is shown on terminals and in monitoring systems, so
 * only harmless characters are allowed.
 * @param out must be zeroed by the caller. */
static bool
read_version(struct reader *r, char out[SOFTWARE_VERSION_MAX + 1])
{
	static const char allowed[] =
	    "0123456789.+-~abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
	const uint8_t len = read_u8(r);

	if (len > SOFTWARE_VERSION_MAX)
		return false;
	read_bytes(r, out, len);
	for (size_t i = 0; i < len; i++)
		if (memchr(allowed, out[i], sizeof allowed - 1) == NULL)
			return false;
	return true;
}

enum status
greeting_read(struct greeting *out, struct blob body)
{
	struct reader r = reader_make(body.data, body.len);
	struct greeting greeting = { .registrar = 0 };
	struct version_range *range = &greeting.software.range;

	read_bytes(&r, greeting.cluster, sizeof greeting.cluster);
	greeting.registrar = read_u32(&r);
	range->min = read_u8(&r);
	range->max = read_u8(&r);
	uint8_t purpose = read_u8(&r);
	greeting.software.conf = read_u32(&r);
	if (!read_version(&r, greeting.software.version) || r.bad || range->min > range->max ||
	    (purpose != PEER_FOR_MESSAGES && purpose != PEER_FOR_RPC))
		return ERR_MALFORMED;
	greeting.purpose = (enum peer_purpose)purpose;
	*out = greeting;
	return range->min > VERSION_MAX || range->max < VERSION_MIN ? ERR_NEWER : OK;
}

enum status
refusal_read(struct blob body)
{
	for (size_t i = 0; body.len == REFUSAL_LEN && i < REFUSALS; i++)
		if (body.data[0] == refusals[i].refusal)
			return refusals[i].status;
	return ERR_MALFORMED;
}

enum status
greeting_read_answer(struct greeting *out, enum peer_frame type, struct blob body)
{
	if (type == PEER_GREETING)
		return greeting_read(out, body);
	return type == PEER_REFUSAL ? refusal_read(body) : ERR_MALFORMED;
}

enum peer_refusal
refusal_of(enum status status)
{
	for (size_t i = 0; i < REFUSALS; i++)
		if (refusals[i].status == status)
			return refusals[i].refusal;
	return REFUSED_NOW;
}

const char *
refusal_text(enum status status)
{
	for (size_t i = 0; i < REFUSALS; i++)
		if (refusals[i].status == status)
			return refusals[i].text;
	return status_text(status);
}
