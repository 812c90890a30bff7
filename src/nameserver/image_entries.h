/*
 * Walks over the entries of routing tables in one version of the in-memory zone (zone/image.h). An
 * entry has one carrier's values, such as its route, for one prefix. Entries are visited by prefix
 * in dialing order, and then by carrier. Only one thread at a time may use a walk.
 */
#ifndef NAMESERVER_IMAGE_ENTRIES_H
#define NAMESERVER_IMAGE_ENTRIES_H

#include "model/subject.h"
#include "zone/walk.h"

/* An entry is identified by its prefix and its carrier. */
struct entry_id {
	struct tn prefix;
	char ocn[OCN_TEXT];
};

struct entries_walk {
	struct entry_id at; /* the current entry */
	/* private: */
	const struct image_version *version;
	struct numbers_walk prefixes;
	char carrier[OCN_TEXT];
	bool is_in_prefix; /* at.prefix may have more entries */
};

/*
 * Begin a walk.
 * @param version must live as long as the walk.
 * @param within restricts the walk to the entries of within->ocn whose prefix begins with
 * within->prefix. An empty member restricts nothing.
 * @param after the walk begins after this entry, which need not exist. It may be empty.
 */
void entries_walk_begin(struct entries_walk *walk, const struct image_version *version,
    const struct entry_id *within, const struct entry_id *after);

/* Go to the next entry. @return false at the end. */
bool entries_walk_next(struct entries_walk *walk);

/* Begin a walk over the heirs of an entry, which are the blocks and numbers that can inherit its
 * values. They are the allocations and assignments that the entry's carrier has under the entry's
 * prefix, except those with inherit=defaults. */
void entry_begin_heirs(
    struct numbers_walk *walk, const struct image_version *version, const struct entry_id *entry);

/* Find the next heir. @return false at the end. */
bool entry_next_heir(struct numbers_walk *walk, struct subject *out);

#endif
