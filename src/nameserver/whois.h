/*
 * Whois data: the records at a name below w.<apex>, the holder of the number,
 * and the answer made of them. The data is not in the image but in the store,
 * so it is looked up by another thread than the query thread.
 */
#ifndef NAMESERVER_WHOIS_H
#define NAMESERVER_WHOIS_H

#include "base/arena.h"
#include "base/bytes.h"
#include "base/status.h"
#include "dns/reply.h"
#include "model/key.h"
#include "model/rrset.h"
#include "model/scope.h"
#include "zone/image.h"

#include <stdbool.h>
#include <stdint.h>

struct image_version;
struct keyring_key;

struct whois_source {
	void *arg;
	/* Get a node of any scope, as service_get does. */
	enum status (*get)(void *arg, struct blob owner, struct arena *arena,
	    struct node *out);
	/* Find out whether there are records at or below a whois name.
	 * @return OK, ERR_IO, ERR_CORRUPT. */
	enum status (*exists)(void *arg, struct blob owner, bool *out);
	/* Look only at the name itself. The data of a block around it and of
	 * longer numbers are those of other people. */
	bool is_for_subscriber;
};

struct whois {
	bool exists;           /* false: NXDOMAIN */
	struct blob rrsets;    /* of the name or its block; empty: NODATA */
	char holder[OCN_TEXT]; /* of the number or block; "": none */
	/* The records were made for this question: they have only what the
	 * reader may see, and nobody may cache them. */
	bool is_made;
	bool is_refused;        /* the reader may not ask for that name */
	bool is_paused;         /* because it gave too many wrong PINs */
	bool is_for_subscriber; /* the reader gave the right PIN */
};

/* The number or block that an owner below w or h is about. */
struct blob whois_subject(struct blob owner);

/*
 * Look up whois data and the holder it belongs to. A number without data of its
 * own has that of the innermost block around it that has any, unless another
 * OCN holds the number. Query threads must not call it: it reads the store.
 * @param out in arena. @param owner of scope WHOIS.
 * @return OK; ERR_IO, ERR_CORRUPT; ERR_BUSY: the holder kept changing.
 */
MUST_CHECK enum status whois_find(struct whois *out, struct arena *arena,
    const struct whois_source *source, struct blob owner);

/* Whether a key may read the data: the authority's, and those of the holder.
 * @param key NULL: the query is not signed. */
bool whois_may_read(const struct keyring_key *key, const struct whois *whois);

/*
 * Write the answer.
 * @param zone offset of the name w.<apex>, or of another zone of its own, in
 * the reply.
 * @return the RCODE.
 */
uint16_t whois_answer(struct reply *reply, const struct whois *whois,
    const struct image_version *version, uint16_t zone);

/*
 * A carrier reads the whois data, the list of numbers and the events of an OCN
 * that has it as successor=. Any thread may call this.
 */

/*
 * Whether a key belongs to the successor of an OCN. It allocates memory, so ask
 * only before a refusal.
 * @param version, key may be NULL. @param ocn may be "".
 */
bool successor_has_key(const struct image_version *version, const char *ocn,
    const struct keyring_key *key);

#endif
