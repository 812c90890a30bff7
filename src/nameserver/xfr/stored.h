/*
 * The format of a transfer of stored records (doc/internals/stored-transfer.md). A stock secondary
 * gets every derived record. A secondary that runs e164d gets only those that the registry stores,
 * and derives the others with the registrar's code. The format is experimental.
 *
 * The query is an AXFR or IXFR with TSIG and an empty EDNS_OPTION_STORED. Each message of the
 * answer is signed, and has that option with one byte, SERVING_RULES. Its records are:
 *
 *	type               owner  TTL               rdata
 *	TYPE_STORED_RESET  apex   0                 none
 *	TYPE_STORED_NAME   any    bytes to follow   a piece of its records (model/rrset.h)
 *	TYPE_SOA           apex   as in the zone    with the new serial
 *
 * - A reset means: forget everything, because all names follow. It is the first of its message.
 * - A name comes with all that it stores now, or with nothing if it is gone. Its pieces are
 *   consecutive. The order and repeats of names do not matter.
 * - The SOA ends the transfer.
 */
#ifndef NAMESERVER_XFR_STORED_H
#define NAMESERVER_XFR_STORED_H

enum {
	/* These two types exist only in this transfer, so a stored record may have the same
	 * type. */
	TYPE_STORED_RESET = 65320,
	TYPE_STORED_NAME = 65321,
	STORED_PIECE_MAX = 8192, /* bytes; a sender's pieces fit into any message */
	/* The version of the rules by which stored records become answers. It rises only when a
	 * finalized upgrade serves the same records differently. A release keeps all earlier
	 * rules. */
	SERVING_RULES = 1,
};

#endif
