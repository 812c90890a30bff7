/*
 * Finds the records that a registry has derived, in a zone that came from a DNS
 * server. Nothing marks them there. Imported as records of their own, they
 * would stay behind when their block changes.
 *
 * A record counts as a copy if the rules of zone/inheritance.h make it again
 * from the rest of the file. The file's records may come in any order. In doubt
 * a record is no copy, so the imported zone serves what the file has. Any
 * thread.
 */
#ifndef E164CTL_ZONEFILE_COPIES_H
#define E164CTL_ZONEFILE_COPIES_H

#include "e164ctl/zonefile/file_names.h"
#include "model/request.h"

#include <stdbool.h>

/* The TTLs of the RRsets of one type. Most are equal, and take no memory. */
struct copies_ttls {
	bool has_first;
	uint32_t first;
	struct file_names others;
};

/* All zero is empty. */
struct copies {
	struct file_names records; /* after copies_find: only the copies */
	struct file_names pools;   /* those that say digits= */
	struct copies_ttls txt;
	struct copies_ttls naptr;
};

/* Take in a record of the file. */
void copies_add(struct copies *copies, const struct request_rr *rr);

/* Decide, after the last record. */
void copies_find(struct copies *copies);

/* Whether a record of the file is a copy, after copies_find. */
bool copies_have(const struct copies *copies, const struct request_rr *rr);

/* Free the memory. No record is a copy afterwards. */
void copies_clear(struct copies *copies);

#endif
