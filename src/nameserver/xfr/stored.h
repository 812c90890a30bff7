/*
 * The format of a transfer of stored records (doc/internals/stored-transfer.md). Many records that
 * the zone serves are not stored but derived, such as a route that a number inherits. An ordinary
 * secondary, such as Knot or NSD, needs all of them. A secondary that runs e164d gets only the
 * records that the registry stores, and derives the others with the registrar's code. The format is
 * experimental.
 *
 * The query is an AXFR or IXFR with TSIG and EDNS_OPTION_STORED, which is empty or has one byte of
 * flags. Each message of the answer is signed, and has that option with one byte, SERVING_RULES.
 * Its records are:
 *
 *	type               owner  TTL               rdata
 *	TYPE_STORED_RESET  apex   0                 none
 *	TYPE_STORED_NAME   any    bytes to follow   a piece of its records (model/rrset.h)
 *	TYPE_SOA           apex   as in the zone    with the new serial
 *	TYPE_STORED_ZSTD   apex   count of records  a zstd frame of the message's records
 *
 * - A reset tells the secondary to forget the whole zone, because all names follow. It must be the
 *   first record of its message.
 * - A name is sent with all its current records, or with none if it has been deleted. The encoded
 *   records may be split into consecutive pieces. Names may come in any order, and more than once.
 * - The SOA ends the transfer.
 * - If the query has STORED_TAKES_ZSTD, a message may have one TYPE_STORED_ZSTD in place of all its
 *   records. Their name pointers refer to the message as it was before the compression.
 */
#ifndef NAMESERVER_XFR_STORED_H
#define NAMESERVER_XFR_STORED_H

enum {
	/* These type codes have their meaning only in this transfer. They cannot clash with a
	 * stored record of the same type, because stored records travel inside the rdata. */
	TYPE_STORED_RESET = 65320,
	TYPE_STORED_NAME = 65321,
	TYPE_STORED_ZSTD = 65322,
	STORED_TAKES_ZSTD = 0x01, /* a flag in the query's option */
	/* Records of fewer bytes are sent as they are, because they fit into one packet anyway. */
	STORED_ZSTD_MIN = 1024,
	/* The longest piece that a sender writes, in bytes. A piece of this size fits into any
	 * empty message. */
	STORED_PIECE_MAX = 8192,
	/* The version of the rules by which stored records become answers. It rises only if a new
	 * release serves the same records differently, and only once the operator has finalized the
	 * upgrade to it. Each release must still support all earlier versions of the rules. */
	SERVING_RULES = 1,
};

#endif
