/*
 * Persists what this registrar knows about its peers in the file `peers`:
 * their votes, to detect a peer that has lost state, and their addresses, for a
 * repair. Runs on the engine thread.
 */
#include "storage/peer_records.h"

#include "base/bytes.h"
#include "storage/checksum_file.h"

#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

enum {
	ROW_LEN = 80,
	CONTACT_MAX = 36 + ENDPOINT_WIRE_MAX,
	FILE_MAX = 14 + PAXOS_PEERS_MAX * ROW_LEN + REGISTRARS_MAX * CONTACT_MAX + HASH_LEN,
};

enum { FLAG_REMOVED = 1 };

static const char file_name[] = "peers";

static bool
read_rows(struct peer_records *out, struct blob data)
{
	struct reader r = reader_make(data.data, data.len);

	out->quorum_ms = read_u64(&r);
	uint8_t flags = read_u8(&r);
	out->is_removed = (flags & FLAG_REMOVED) != 0;
	out->n = read_u32(&r);
	if (flags > FLAG_REMOVED || out->n > PAXOS_PEERS_MAX)
		return false;
	for (size_t i = 0; i < out->n; i++) {
		struct paxos_peer_record *row = &out->rows[i];
		row->registrar = read_u32(&r);
		row->run.incarnation = read_u64(&r);
		row->vote.ballot.round = read_u64(&r);
		row->vote.ballot.registrar = read_u32(&r);
		row->vote.slot = read_u64(&r);
		row->run.nonce = read_u64(&r);
		row->run.other = read_u64(&r);
		read_bytes(&r, &row->run.proof, sizeof row->run.proof);
		read_bytes(&r, &row->vote.proof, sizeof row->vote.proof);
	}
	out->n_contacts = read_u8(&r);
	if (out->n_contacts > REGISTRARS_MAX)
		return false;
	for (size_t i = 0; i < out->n_contacts; i++) {
		struct peer_contact *row = &out->contacts[i];
		row->registrar = read_u32(&r);
		read_bytes(&r, &row->key, sizeof row->key);
		if (!endpoint_read(&r, &row->address) || !endpoint_is_set(&row->address))
			return false;
	}
	return reader_done(&r);
}

enum status
peer_records_load(struct peer_records *out, const struct state_dir *dir, struct reason *reason)
{
	uint8_t data[FILE_MAX];
	char path[STATE_FILE_MAX];
	struct blob body;

	*out = (struct peer_records){ .n = 0 };
	enum status status = checksum_file_load(
	    &body, state_dir_file(path, dir, file_name), data, sizeof data, reason);
	if (status == ERR_BUSY)
		return status;
	if (status == OK && !read_rows(out, body))
		*out = (struct peer_records){ .n = 0 };
	return OK;
}

void
peer_records_save(const struct peer_records *records, const struct state_dir *dir)
{
	uint8_t data[FILE_MAX];
	char path[STATE_FILE_MAX];
	char fresh[STATE_FILE_MAX];
	struct writer w = writer_make(data, sizeof data);

	write_u64(&w, records->quorum_ms);
	write_u8(&w, records->is_removed ? FLAG_REMOVED : 0);
	write_u32(&w, (uint32_t)records->n);
	for (size_t i = 0; i < records->n; i++) {
		const struct paxos_peer_record *row = &records->rows[i];
		write_u32(&w, row->registrar);
		write_u64(&w, row->run.incarnation);
		write_u64(&w, row->vote.ballot.round);
		write_u32(&w, row->vote.ballot.registrar);
		write_u64(&w, row->vote.slot);
		write_u64(&w, row->run.nonce);
		write_u64(&w, row->run.other);
		write_bytes(&w, &row->run.proof, sizeof row->run.proof);
		write_bytes(&w, &row->vote.proof, sizeof row->vote.proof);
	}
	write_u8(&w, (uint8_t)records->n_contacts);
	for (size_t i = 0; i < records->n_contacts; i++) {
		const struct peer_contact *row = &records->contacts[i];
		write_u32(&w, row->registrar);
		write_bytes(&w, &row->key, sizeof row->key);
		endpoint_write(&w, &row->address);
	}
	checksum_file_finish(&w, data);
	state_dir_file(path, dir, file_name);
	state_dir_file(fresh, dir, "peers.new");
	int fd = open(fresh, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	if (fd < 0)
		return;
	ssize_t n = write(fd, data, writer_len(&w));
	if (close(fd) != 0 || n != (ssize_t)writer_len(&w) || rename(fresh, path) != 0)
		unlink(fresh);
}
