/*
 * The on-disk format of the journal, the write-ahead log of Paxos (journal.h). The tables show
 * offset, length and content. All numbers are in network order.
 *
 * A slot is a position in the cluster's log, and its value is one changeset. A record's chain is
 * its checksum, which also covers the previous record's chain. The incarnation is a counter that
 * rises at least once with each start.
 *
 * Header: the state of the journal at one point. Every segment and both halves
 * of the mark (the high-water mark file, see journal.h) begin with one.
 *
 *	   0   8  "e164djnl" in a segment, "e164dmrk" in the mark
 *	   8   4  JOURNAL_FORMAT
 *	  12   4  registrar
 *	  16   4  number of the segment; in the mark, of the record's segment
 *	  20   4  length of the segment, bytes
 *	  24   8  sequence number of the last record so far, 0: none
 *	  32  32  chain of that record, zeroes: none
 *	  64  32  checksum of the header of the segment before, zeroes: none
 *	  96   8  incarnation
 *	 104   8  promised ballot: round
 *	 112   4                   registrar
 *	 116   4  1 if a value is accepted for the slot after the applied one;
 *	          2 if the journal begins here, after the applied slot; else 0
 *	 120   8  applied slot (last known to be chosen)
 *	 128  32  its hash
 *	 160   8  accepted ballot: round       (zeroes to 216 if none)
 *	 168   4                   registrar
 *	 172   4  where its value is: segment
 *	 176   4                      offset in it
 *	 180   4                      length, bytes
 *	 184  32  its hash
 *	 216   4  in the mark: length of the record after this header, 0: none
 *	 220  32                chain of the record before that one
 *	 252      zeroes
 *	4064  32  BLAKE2b of the 4064 bytes before; at this offset in all versions
 *
 * Record: the writes that Paxos makes for one event. Records follow the header, each at an offset
 * that is a multiple of 8.
 *
 *	   0  32  chain: BLAKE2b of this record, computed while this field
 *	          holds the previous record's chain
 *	  32   4  length, bytes, this head included, padding not
 *	  36   2  entries, 1..RECORD_ENTRIES_MAX
 *	  38   2  zero
 *	  40   8  sequence number, one more than the record before
 *	  48      entries, then zeroes up to a multiple of 8
 *
 * Entry:
 *
 *	   0   1  kind
 *	   1   3  zero
 *	   4   4  length of what follows, bytes
 *	   8      INCARNATION  8 incarnation
 *	          PROMISE      8 round, 4 registrar
 *	          ACCEPTED     8 slot, 8 round, 4 registrar, 32 hash, value
 *	          CHOSEN       8 slot, 32 hash, value (left out if it is the
 *	                       accepted one)
 *
 * A value longer than COMPRESS_ABOVE bytes may be stored as a zstd frame. No flag marks this,
 * because no changeset begins with zstd's magic number. The hash is always that of the uncompressed
 * value.
 *
 * Any thread may call these functions.
 */
#ifndef STORAGE_JOURNAL_LAYOUT_H
#define STORAGE_JOURNAL_LAYOUT_H

#include "base/bytes.h"
#include "base/hash.h"
#include "base/reason.h"
#include "base/status.h"
#include "paxos/paxos.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	JOURNAL_FORMAT = 1,        /* the cluster version that introduced this layout */
	HEADER_LEN = 4096,         /* bytes */
	HEADER_CHECKSUM_AT = 4064, /* offset */
	RECORD_HEAD_LEN = 48,      /* bytes */
	RECORD_ENTRIES_MAX = 8,
	ENTRY_HEAD_LEN = 8, /* bytes */
	RECORD_ALIGN = 8,
};

/* Where a value is stored. The value's hash is in the 32 bytes before `offset`. */
struct location {
	uint32_t segment;
	uint32_t offset;
	uint32_t len;
};

/* The state that results from applying all records up to `sequence`. */
struct journal_state {
	uint64_t sequence;
	struct hash chain;
	uint64_t incarnation;
	struct ballot promised;
	uint64_t applied_slot;
	struct hash applied_hash;
	bool is_accepted; /* a value is accepted for applied_slot + 1 */
	struct ballot accepted_ballot;
	struct hash accepted_hash;
	struct location accepted_at;
};

enum header_kind { HEADER_SEGMENT, HEADER_MARK };

struct header {
	enum header_kind kind;
	uint32_t registrar;
	uint32_t segment;
	uint32_t segment_len;
	bool is_journal_start; /* the journal begins here; ignore older segments */
	/* The checksum of the previous segment's header. */
	struct hash previous;
	struct hash checksum; /* set by header_encode and header_decode */
	struct journal_state state;
	/* The remaining fields are used only in the mark. */
	/* A copy of the last record may follow this header. This is its length, or 0 if there is no
	 * copy. */
	uint32_t copy_len;
	struct hash before; /* the chain of the record before the copied one */
	/* The mark has two halves, each with a header. mark_load returns the newer valid one, and
	 * sets this if the other half is valid too. That proves that no newer half was lost. */
	bool is_other_valid;
};

enum entry_kind {
	ENTRY_INCARNATION = 1,
	ENTRY_PROMISE = 2,
	ENTRY_ACCEPTED = 3,
	ENTRY_CHOSEN = 4,
};

struct entry {
	enum entry_kind kind;
	uint64_t incarnation;
	uint64_t slot;
	struct ballot ballot;
	struct hash hash;
	struct blob value;
};

/* Encode a header. @param out HEADER_LEN bytes. */
void header_encode(uint8_t *out, struct header *header, const struct hash_ops *hash);

/*
 * Decode and check HEADER_LEN bytes.
 * @return OK; ERR_NOT_FOUND if the bytes are all zero; ERR_CORRUPT; ERR_NEWER if the format is too
 * new for this build; ERR_NOT_OURS if another registrar wrote the header.
 */
enum status header_decode(struct header *out, const uint8_t *data, enum header_kind kind,
    uint32_t registrar, const struct hash_ops *hash);

/* Explain why header_decode has returned ERR_NEWER for these bytes of a
 * file. */
void header_explain_format(struct reason *reason, const char *path, const uint8_t *data);

/* Return the length of a record with these entries, in bytes and without padding. */
size_t record_len(const struct entry *entries, unsigned n);

/* `len` rounded up to a multiple of RECORD_ALIGN. */
size_t record_padded(size_t len);

/*
 * Encode a record with its padding.
 * @param out must have space for record_padded(record_len(entries, n)) bytes.
 * @param before the previous record's chain.
 * @param chain out: this record's chain.
 */
void record_encode(uint8_t *out, const struct entry *entries, unsigned n, uint64_t sequence,
    const struct hash *before, struct hash *chain, const struct hash_ops *hash);

/*
 * Get the length of a record from its first RECORD_HEAD_LEN bytes.
 * @return the length, or 0 if the bytes cannot begin a record with this sequence number.
 */
size_t record_peek(const uint8_t *data, uint64_t sequence);

/*
 * Verify the checksum of a record.
 * @param data `len` bytes; modified temporarily.
 * @param before the previous record's chain.
 * @param chain out: this record's chain.
 */
bool record_check(uint8_t *data, size_t len, const struct hash *before, struct hash *chain,
    const struct hash_ops *hash);

/*
 * Read the next entry of a record.
 * @return OK; ERR_NOT_FOUND if no entry is left; ERR_MALFORMED.
 */
enum status entry_next(struct reader *entries, struct entry *out);

/*
 * Apply one entry to the state.
 * @param at location of the entry's value, if it has one.
 * @param chosen out: for a CHOSEN entry, the location of the chosen value.
 * @return OK; ERR_CORRUPT: the entry contradicts the state.
 */
enum status state_apply(struct journal_state *state, const struct entry *entry, struct location at,
    struct location *chosen);

/* Whether all bytes are zero. */
bool is_zero(const uint8_t *data, size_t len);

#endif
