/*
 * The file <state>/peers: a record of what each other registrar has promised, their addresses, and
 * when this registrar was last up to date. It is written periodically and not synced. The promises
 * serve only as an additional check that no peer has lost its state (paxos/handshake.c), so losing
 * the file is safe. The table shows offset, length and content:
 *
 *	 0  8  when this registrar was last up to date, ms since 1970
 *	 8  1  flags: 1 if peers have said that this registrar was removed
 *	 9  4  number of rows, each a struct paxos_peer_record (paxos/paxos.h):
 *	       0  4  registrar               4  8  incarnation of its last start
 *	      12  8  ballot: round,         20  4  registrar     24  8  slot
 *	      32  8  nonce of that start    40  8  other incarnation (paxos.h)
 *	      48 16  proof of the start     64 16  proof of ballot and slot
 *	    1  number of contacts, each:
 *	       0  4  registrar               4 32  hash of its TLS key
 *	      36  n  its endpoint (base/endpoint.h)
 *	   32  hash of all before
 *
 * Runs on the engine thread.
 */
#ifndef STORAGE_PEER_RECORDS_H
#define STORAGE_PEER_RECORDS_H

#include "model/registrar.h"
#include "paxos/paxos.h"
#include "storage/state_dir.h"

#include <stdbool.h>
#include <stdint.h>

/* How to reach a peer. A repair needs this when the membership cannot be read from the registrar's
 * database (storage/repair.h). */
struct peer_contact {
	uint32_t registrar;
	struct hash key;
	struct endpoint address;
};

struct peer_records {
	/* When this registrar was last up to date, in ms since 1970, or 0 if it never was. */
	uint64_t quorum_ms;
	/* Peers have said that this registrar was removed from the cluster. Its own copy of the
	 * registry need not show that. */
	bool is_removed;
	struct paxos_peer_record rows[PAXOS_PEERS_MAX];
	size_t n;
	struct peer_contact contacts[REGISTRARS_MAX];
	size_t n_contacts;
};

/*
 * Load the file.
 * @param out zeroed if the file is missing or corrupt.
 * @return OK; ERR_BUSY with reason if the process is out of file descriptors, so the file could not
 * be read.
 */
enum status peer_records_load(
    struct peer_records *out, const struct state_dir *dir, struct reason *reason);

/* Save the file, best effort. */
void peer_records_save(const struct peer_records *records, const struct state_dir *dir);

#endif
