/* Encodes and edits the lists of ended sessions. Any thread may call this. */
#include "model/sign_outs.h"

#include "model/key.h"

enum {
	/* A session id is the time of the sign-in in ms, followed by this many random bits. */
	SALT_BITS = 20,
	FLOOR_STEP_MS = 1000,
};

/* This name has the same length as key_subtree, so that every key's name fits. */
static const uint8_t keys[] = "\11_registry\4_out";
static const uint8_t subscribers[] = "\11_registry\7_pinout";

const struct blob key_sign_outs_subtree = { keys, sizeof keys - 1 };
const struct blob subscriber_sign_outs_subtree = { subscribers, sizeof subscribers - 1 };

uint64_t
session_id(uint64_t now_ms, uint32_t salt)
{
	return now_ms << SALT_BITS | salt % (1U << SALT_BITS);
}

static struct owner
replace_subtree(struct blob owner, struct blob subtree)
{
	return owner_join(
	    subtree, (struct blob){ owner.data + subtree.len, owner.len - subtree.len });
}

struct owner
sign_outs_key_owner(struct blob key)
{
	return replace_subtree(key, key_sign_outs_subtree);
}

bool
sign_outs_key_name(struct dname *out, struct blob owner)
{
	if (!owner_is_at_or_below(owner, key_sign_outs_subtree))
		return false;
	const struct owner key = replace_subtree(owner, key_subtree());
	return key_name(out, owner_blob(&key));
}

bool
sign_outs_are_readable(struct blob rdata)
{
	return rdata.len >= 2 * sizeof(uint64_t) && rdata.len <= SIGN_OUTS_RDATA_MAX &&
	    rdata.len % sizeof(uint64_t) == 0;
}

void
sign_outs_read(struct sign_outs *out, struct blob rrsets)
{
	struct blob rdata;

	*out = (struct sign_outs){ .n = 0 };
	if (rrset_only(rrsets, TYPE_SIGN_OUTS, &rdata) != OK)
		return;
	struct reader r = reader_make(rdata.data, rdata.len);
	out->version = read_u64(&r);
	out->floor = read_u64(&r);
	while (out->n < SIGN_OUTS_MAX && reader_left(&r) >= sizeof(uint64_t))
		out->sessions[out->n++] = read_u64(&r);
}

size_t
sign_outs_encode(uint8_t *out, const struct sign_outs *list)
{
	struct writer w = writer_make(out, SIGN_OUTS_RDATA_MAX);

	write_u64(&w, list->version);
	write_u64(&w, list->floor);
	for (size_t i = 0; i < list->n; i++)
		write_u64(&w, list->sessions[i]);
	return writer_len(&w);
}

bool
sign_outs_has(const struct sign_outs *list, uint64_t version, uint64_t session)
{
	bool is_ended = session <= list->floor;

	for (size_t i = 0; i < list->n && !is_ended; i++)
		is_ended = list->sessions[i] == session;
	return is_ended && list->version == version;
}

static void
evict_oldest(struct sign_outs *list)
{
	uint64_t *oldest = list->sessions;

	for (size_t i = 1; i < list->n; i++) {
		if (list->sessions[i] < *oldest)
			oldest = &list->sessions[i];
	}
	list->floor += session_id(FLOOR_STEP_MS, 0);
	if (list->floor < *oldest)
		list->floor = *oldest;
	*oldest = list->sessions[--list->n];
}

void
sign_outs_add(struct sign_outs *list, uint64_t version, uint64_t session, uint64_t now_ms)
{
	if (sign_outs_has(list, version, session))
		return;
	if (list->version != version)
		*list = (struct sign_outs){ .version = version };
	for (size_t i = list->n; i-- > 0;) {
		const uint64_t began_s = (list->sessions[i] >> SALT_BITS) / 1000;
		if (began_s + SIGN_OUT_KEPT_S < now_ms / 1000)
			list->sessions[i] = list->sessions[--list->n];
	}
	if (list->n == SIGN_OUTS_MAX)
		evict_oldest(list);
	list->sessions[list->n++] = session;
}
