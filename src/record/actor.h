/*
 * Encoding of an actor, the same in requests and changesets. Only this folder
 * uses it.
 *
 * 	0  1  role, enum role
 * 	1  1  length of the OCN: 4 for a carrier, else 0
 * 	   n  OCN
 * 	   1  length of the key name, 0 or 1..255
 * 	   n  key name, uncompressed wire form
 * 	   4  key version
 * 	   1  length of the registrar's name, 0..63
 * 	   n  registrar's name, printable ASCII without spaces;
 * 	      PERSON@ may stand before it
 * 	   4  uid
 */
#ifndef RECORD_ACTOR_H
#define RECORD_ACTOR_H

#include "base/bytes.h"
#include "record/request.h"

#include <stdbool.h>
#include <stddef.h>

enum {
	ACTOR_LEN_MIN = 1 + 1 + 1 + 4 + 1 + 4, /* bytes, all names empty */
};

/* Length of the encoding, bytes. */
size_t actor_len(const struct actor *actor);

/* Append an actor. It must be one that actor_read accepts. */
void actor_write(struct writer *w, const struct actor *actor);

/*
 * Read and check an actor.
 * @param out set if true is returned. @return false: malformed.
 */
bool actor_read(struct reader *r, struct actor *out);

/* The same for the name of a registrar alone: its length, and the name.
 * @param out points into the bytes that r reads. */
void actor_write_registrar(struct writer *w, struct blob name);
bool actor_read_registrar(struct reader *r, struct blob *out);

#endif
