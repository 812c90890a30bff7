/*
 * The image: the public zone in memory, as queries read it.
 *
 * It has versions, and a version never changes. Readers use one without a lock
 * or memory allocation. Meanwhile the engine thread prepares the next version,
 * the candidate: it copies the nodes on the path to each change and shares all
 * others with the version before. Any number of threads may read.
 *
 *	version -> decimal node: three digits a level        decimal.h
 *	               |-- child nodes: more digits below
 *	               |-- data of names at 1, 2 and 3 digits, and of '*'
 *	               |   below them
 *	               '-- tries: names with other labels    trie.h
 *	data of a name -> template, shared by many names     template.h
 *	                  and the values in which names differ
 *
 * The image holds only what was written. What a name inherits, and the derived
 * names that keep blocks whole, are computed while it is read (inheritance.h).
 *
 * Everything lies in one region of memory that the caller supplies (region.h).
 * References are offsets in it, so it can be written to a file and mapped at
 * another address.
 */
#ifndef ZONE_IMAGE_H
#define ZONE_IMAGE_H

#include "base/arena.h"
#include "base/bytes.h"
#include "base/status.h"
#include "dns/name.h"
#include "dns/tn.h"
#include "model/changeset.h"
#include "model/rrset.h"
#include "model/scope.h"
#include "model/view.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct image;         /* the writer's side, for the engine thread only */
struct image_version; /* lies in the region */

/* --- writing (engine thread) */

/* Largest region in bytes, as far as references reach. */
#define IMAGE_MAX (UINT64_C(16) << 30)

/*
 * Start an empty image.
 * @param out the image; give it to image_destroy.
 * @param region cap bytes, 8-byte aligned, which the image uses until then.
 * Pages that it never touches need no memory, so cap may be far above the need.
 * @return OK; ERR_NO_SPACE if cap is too small to begin with.
 */
MUST_CHECK enum status image_create(struct image **out, void *region,
    size_t cap);
void image_destroy(struct image *image);

/* The image as bytes, to be kept in a file. No candidate may be open. Valid
 * until the next image_begin. */
struct blob image_memory(const struct image *image);

/* A number for the format of these bytes. It differs between programs that lay
 * an image out differently. */
uint32_t image_layout(void);

/*
 * Continue with an image from image_memory. No older version may be in use.
 * @param region see image_create; its first len bytes are the image. The caller
 * vouches for them: they are not checked.
 * @return OK; ERR_MALFORMED if they do not begin like an image of that length.
 */
MUST_CHECK enum status image_adopt(struct image **out, void *region, size_t cap,
    size_t len);

/* The last committed version; an empty one at first. */
const struct image_version *image_current(const struct image *image);

/* Open the candidate, the next version. Only one can be open. image_candidate
 * shows changes to it at once, readers of other versions see nothing. */
void image_begin(struct image *image);

/* The candidate, for the judge's view. Valid until the next image_apply,
 * image_commit or image_abort. */
const struct image_version *image_candidate(const struct image *image);

/*
 * Apply the change of one public name to the candidate.
 * @return OK; ERR_DIVERGED if the records before are not those that the change
 * expects: abort, and end the process; ERR_FULL if the region or a name has no
 * space: abort, and refuse the request.
 */
MUST_CHECK enum status image_apply(struct image *image,
    const struct name_change *change);

/*
 * Add a name with all its records, when loading a zone. Fastest into an empty
 * image and in owner order.
 * @param node at least one record.
 * @return OK; ERR_FULL; ERR_EXISTS if the name has records; ERR_MALFORMED if
 * node is not in the shared encoding (model/rrset.h).
 */
MUST_CHECK enum status image_load(struct image *image, struct blob owner,
    const struct node *node);

/*
 * Make the candidate the current version. Not allowed after ERR_FULL.
 * @param slot of the state that it shows; not below that of the version before.
 * @param serial SOA serial of that state.
 * @return the new version. The one before can be read until image_release.
 */
const struct image_version *image_commit(struct image *image, uint64_t slot,
    uint32_t serial);

/* Drop the candidate and all changes to it. */
void image_abort(struct image *image);

/* Free the memory of versions with a slot below oldest_slot_in_use. No reader
 * may use them. Does nothing while a candidate is open. */
void image_release(struct image *image, uint64_t oldest_slot_in_use);

struct image_usage {
	size_t used;      /* bytes in use, without free blocks */
	size_t reserved;  /* bytes ever touched */
	size_t max;       /* bytes of the region */
	uint64_t numbers; /* names that are numbers */
	uint64_t names;   /* names at which records were written */
	uint64_t records; /* written ones, not inherited or derived ones */
};
/* Count what the current version takes. The engine thread calls this. */
struct image_usage image_usage(const struct image *image);

/* Memory and disk space that a carrier's records take, in bytes. */
struct image_carrier {
	char ocn[OCN_TEXT]; /* "": nobody holds anything */
	/* Its part of image_usage.used: records at names with its ocn=, and
	 * names that rest since it released them. It differs a little between
	 * registrars while old versions are still read. */
	size_t bytes;
	uint64_t private_bytes; /* image_count_private */
};

/* Get a carrier. The engine thread calls this.
 * @param ocn OCN_LEN characters. */
struct image_carrier image_carrier(const struct image *image, const char *ocn);

/* The carrier whose records take most. The engine thread calls this. */
struct image_carrier image_largest_carrier(const struct image *image);

/*
 * Count private records for a carrier. They are not in the image, but their
 * count is kept with it.
 * @param bytes below 0: records were removed.
 * @param aging 1: they are those of a name that rests now; -1: it rests no
 * more; 0: of something else.
 * @return OK; ERR_FULL, with nothing counted.
 */
enum status image_count_private(struct image *image, struct blob ocn,
    int64_t bytes, int aging);

/* --- reading (any thread) */

/* The version's slot and SOA serial. */
uint64_t image_slot(const struct image_version *version);
uint32_t image_serial(const struct image_version *version);

/* The number of records that were written. */
uint64_t image_records(const struct image_version *version);

/* A query name at or below the apex (nameserver/qname.h makes it). */
struct qname {
	struct blob owner; /* in lower case */
	struct tn tn;      /* its leading single-digit labels, at most 15 */
	uint8_t n_digits;  /* digits in tn */
	uint8_t n_labels;
};

/* The records that were written at one name (template.h). */
struct image_data {
	const struct template *template; /* NULL: there are none */
	const uint8_t *values;
};

/* The apex or a number, and its '*', for each prefix; and one other name. */
enum { IMAGE_DEPTH_MAX = 2 * (TN_DIGITS_MAX + 1) + 1 };

/*
 * The records that a name serves: those of data[first] to data[end - 1], from
 * the outermost block that it inherits from to the name itself. Valid as long
 * as its version. Its members belong to the image.
 */
struct image_node {
	struct tn tn; /* the leading digits of the name */
	uint32_t serial;
	uint8_t first;
	uint8_t end;
	bool is_derived; /* the name itself has no records among them */
	struct image_data data[IMAGE_DEPTH_MAX];
};

enum image_match_kind {
	MATCH_NONE, /* NXDOMAIN: neither the name nor a wildcard for it
			 * exists */
	MATCH_EXACT,
	MATCH_EMPTY,    /* NODATA: the name, or the wildcard for it, exists
			 * without records */
	MATCH_WILDCARD, /* answer with the records of the wildcard (RFC 4592
			 * 3.3.1) */
	MATCH_CUT,      /* refer to the name servers of a delegation at or above
			 * the name */
};

struct image_match {
	enum image_match_kind kind;
	uint8_t encloser_labels; /* labels of the closest encloser (RFC 4592
				  * 3.3.1) or of the zone cut */
	struct image_node node;  /* empty with NONE and EMPTY */
};

/*
 * Look up a name as RFC 1034 4.3.2 (step 3) and RFC 4592 3.3 demand: a zone cut
 * on the way down wins, then the name itself, then the wildcard below its
 * closest encloser. The apex is no cut. Derived names count as any other.
 * At most 6 decimal nodes are read.
 */
void image_find(const struct image_version *version, const struct qname *qname,
    struct image_match *out);

/*
 * Find the records that are served at exactly this name, below zone cuts, too,
 * and without wildcards: addresses of name servers (RFC 1034 4.3.2 step 3b).
 * @return false if there are none; out is empty then.
 */
bool image_find_exact(const struct image_version *version, struct blob owner,
    struct image_node *out);

/*
 * Find all wildcards above a number in one walk.
 * @return bit n is set if '*' below the first n digits of tn has records.
 */
uint32_t image_wildcards(const struct image_version *version, struct tn tn);

/* Whether the number, or a number with which it begins, is delegated. */
bool image_is_delegated(const struct image_version *version, struct tn tn);

/* Whether all 1,000 numbers that are three digits longer than the prefix have
 * records. @param prefix at most 12 digits. */
bool image_is_full(const struct image_version *version, struct tn prefix);

/* The records that one name contributes to an RRset. */
struct image_part {
	const struct template_rrset *entry;
	const uint8_t *values;
	uint64_t hidden[2]; /* bit i: record i is overridden */
};

/* One RRset of a node, own and inherited records. Valid as long as its
 * version. */
struct image_rrset {
	uint16_t type;
	uint16_t count;
	uint16_t n_own; /* the first records; the others are inherited */
	uint32_t ttl;
	/* the others belong to the image: */
	uint32_t serial;
	struct tn tn;
	unsigned n_parts;
	struct image_part parts[IMAGE_DEPTH_MAX];
};

/*
 * Find the RRset of a type.
 * @return false if there is none.
 */
bool image_rrset(const struct image_node *node, uint16_t type,
    struct image_rrset *out);

/*
 * Read the RRsets of a node in ascending order of type.
 * @param cursor starts at 0.
 * @return false at the end.
 */
bool image_rrset_next(const struct image_node *node, uint32_t *cursor,
    struct image_rrset *out);

/* Find the SOA. @return false: the image has none. */
bool image_soa(const struct image_version *version, struct image_rrset *out);

/*
 * Write the records of an RRset as an answer has them: for each a compressed
 * owner (0xC000 | owner_offset), TYPE, CLASS, TTL, RDLENGTH, and the rdata with
 * its names uncompressed (RFC 1035 4.1.3).
 * @return bytes written; 0 if cap bytes have no space for all.
 */
size_t image_emit(const struct image_rrset *rrset, uint16_t owner_offset,
    uint8_t *out, size_t cap);

/*
 * Read the own and the inherited records of a node in the shared encoding, the
 * SOA with serial 0. It allocates memory, so queries do not use it.
 * @param out in arena.
 */
void image_node_read(const struct image_node *node, struct arena *arena,
    struct node *out);

/*
 * Read the records that were written at a name, as image_node_read does.
 * @param out empty if the name has none.
 */
void image_get(const struct image_version *version, struct blob owner,
    struct arena *arena, struct node *out);

/* The same with what the name inherits. A derived name has only that. */
void image_get_served(const struct image_version *version, struct blob owner,
    struct arena *arena, struct node *out);

/* The same for what a query gets. If a wildcard answers for the name, all its
 * records count as inherited. Below a zone cut only the name's own count. */
void image_get_answer(const struct image_version *version, struct blob owner,
    struct arena *arena, struct node *out);

/* Find the first name with written records strictly below top and after `after`
 * in owner order. If after.len is 0, find the first one below top. To visit
 * many names, or the derived ones, use walk.h. */
bool image_next_below(const struct image_version *version, struct blob top,
    struct blob after, struct owner *out);

#endif
