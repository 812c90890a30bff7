/*
 * Encoding of an actor. Decoding refuses an unknown role, an OCN that does not
 * fit the role, and malformed names.
 */
#include "record/actor.h"

#include "base/check.h"
#include "dns/name.h"
#include "record/attribute.h"

#include <string.h>

static bool
registrar_is_valid(const char *name, size_t len)
{
	if (len > REGISTRAR_NAME_MAX)
		return false;
	for (size_t i = 0; i < len; i++) {
		if (name[i] <= ' ' || name[i] >= 0x7f)
			return false;
	}
	return true;
}

static bool
actor_is_valid(const struct actor *actor)
{
	if (actor->ocn[OCN_LEN] != '\0' ||
	    actor->registrar[REGISTRAR_NAME_MAX] != '\0')
		return false;
	struct blob ocn = blob_of_text(actor->ocn);
	bool ocn_fits = actor->role == ROLE_CARRIER ? ocn_is_valid(ocn) :
						      ocn.len == 0;
	return (unsigned)actor->role <= ROLE_REGISTRAR && ocn_fits &&
	    (actor->key.len == 0 ||
		dname_check(actor->key.bytes, actor->key.len) ==
		    actor->key.len) &&
	    registrar_is_valid(actor->registrar, strlen(actor->registrar));
}

void
actor_set_place(struct actor *actor, const char *person, const char *registrar)
{
	size_t len = strlen(registrar);
	size_t n = 0;

	require(len <= REGISTRAR_NAME_MAX);
	for (; person[n] != '\0' && n + 1 + len < REGISTRAR_NAME_MAX; n++)
		actor->registrar[n] = registrar_is_valid(person + n, 1) ?
		    person[n] :
		    '?';
	if (n > 0)
		actor->registrar[n++] = '@';
	memcpy(actor->registrar + n, registrar, len + 1);
}

size_t
actor_len(const struct actor *actor)
{
	return ACTOR_LEN_MIN + strlen(actor->ocn) + actor->key.len +
	    strlen(actor->registrar);
}

void
actor_write(struct writer *w, const struct actor *actor)
{
	require(actor_is_valid(actor));
	size_t ocn_len = strlen(actor->ocn);
	size_t registrar_len = strlen(actor->registrar);

	write_u8(w, (uint8_t)actor->role);
	write_u8(w, (uint8_t)ocn_len);
	write_bytes(w, actor->ocn, ocn_len);
	write_u8(w, actor->key.len);
	write_bytes(w, actor->key.bytes, actor->key.len);
	write_u32(w, actor->key_version);
	write_u8(w, (uint8_t)registrar_len);
	write_bytes(w, actor->registrar, registrar_len);
	write_u32(w, actor->uid);
}

/* Read a string behind its length. @return false: too long, or it has a NUL. */
static bool
read_string(struct reader *r, char *out, size_t max)
{
	size_t len = read_u8(r);

	if (len > max)
		return false;
	read_bytes(r, out, len);
	out[len] = '\0';
	return !r->bad && strlen(out) == len;
}

bool
actor_read(struct reader *r, struct actor *out)
{
	memset(out, 0, sizeof *out);
	out->role = (enum role)read_u8(r);
	if (!read_string(r, out->ocn, OCN_LEN))
		return false;
	out->key.len = read_u8(r);
	read_bytes(r, out->key.bytes, out->key.len);
	out->key_version = read_u32(r);
	if (!read_string(r, out->registrar, REGISTRAR_NAME_MAX))
		return false;
	out->uid = read_u32(r);
	return !r->bad && actor_is_valid(out);
}

void
actor_write_registrar(struct writer *w, struct blob name)
{
	require(name.len <= REGISTRAR_NAME_MAX);
	write_u8(w, (uint8_t)name.len);
	write_bytes(w, name.data, name.len);
}

bool
actor_read_registrar(struct reader *r, struct blob *out)
{
	out->len = read_u8(r);
	out->data = reader_take(r, out->len);
	return !r->bad && out->len <= REGISTRAR_NAME_MAX &&
	    registrar_is_valid((const char *)out->data, out->len);
}
