/*
 * Reads a whole journal with its archive, and changes nothing. A registrar may
 * append meanwhile: the audit ends with the segment that the mark named at the
 * beginning.
 */
#include "journal/internal.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>

enum { MARK_ATTEMPTS = 3 }; /* a registrar may write it while it is read */

struct audit {
	const struct journal_config *config;
	journal_replay_fn *each;
	void *arg;
	uint32_t first;         /* number of the oldest segment */
	struct segment segment; /* the one that is being read */
	struct scan scan;
	struct slot_index index;
	struct arena arena;
	/* a value that an earlier segment has accepted, and not chosen */
	struct arena carried_arena;
	struct blob carried; /* len 0: its segment was removed */
	struct hash carried_hash;
};

static enum status
damaged(uint32_t number, const char *how, struct reason *reason)
{
	char name[SEGMENT_NAME_CAP];

	reason_set(reason, "segment %s of the journal %s",
	    segment_name(name, number), how);
	return ERR_DAMAGED;
}

/* Lower audit->first to the oldest segment of a place. */
static enum status
find_first(struct audit *audit, enum segment_place place, struct reason *reason)
{
	uint32_t *numbers = NULL;
	size_t n = 0;

	enum status status = segment_list(&numbers, &n, audit->config, place,
	    reason);
	if (status == OK && numbers[0] < audit->first)
		audit->first = numbers[0];
	free(numbers);
	return status == ERR_NOT_FOUND ? OK : status;
}

/* Open a segment for the scan, and check that it continues the one before. */
static enum status
open_next(struct audit *audit, uint32_t number, struct reason *reason)
{
	const struct journal_config *config = audit->config;
	char path[JOURNAL_PATH_CAP];
	uint8_t data[BLOCK_LEN] = { 0 };
	struct block block;
	size_t got = 0;

	int fd = config->files->open(segment_path(path, config, number, ""),
	    O_RDONLY, 0);
	enum status status = fd >= 0 ? OK : file_open_error(reason, path);
	if (status == ERR_NOT_FOUND)
		status = archive_load(&fd, config, number, reason);
	if (status == ERR_NOT_FOUND)
		return damaged(number, "is missing", reason);
	if (status != OK)
		return status;
	status = file_read_at(config->files, fd, path, data, sizeof data, 0,
	    &got, reason);
	if (status == OK &&
	    (block_decode(&block, data, BLOCK_SEGMENT, config->registrar,
		 config->hash) != OK ||
		block.segment != number || block.segment_len <= BLOCK_LEN))
		status = damaged(number, "is damaged at its beginning", reason);
	if (status == OK && number > audit->first &&
	    (memcmp(&block.previous, &audit->segment.checksum, HASH_LEN) != 0 ||
		!state_equal(&block.state, &audit->scan.state)))
		status = damaged(number - 1,
		    "is damaged: its records do not lead to the next segment",
		    reason);
	if (status != OK) {
		(void)config->files->close(fd);
		return status;
	}
	audit->segment = segment_of_block(&block, 0);
	audit->scan.state = block.state;
	slot_index_reset(&audit->index, block.state.applied_slot + 1);
	scan_file(&audit->scan, &audit->segment, fd);
	return OK;
}

/* Pass on the values that the scanned segment has chosen. */
static enum status
read_values(struct audit *audit, struct reason *reason)
{
	const struct scan *scan = &audit->scan;
	enum status status = OK;

	for (size_t i = 0; i < audit->index.n && status == OK; i++) {
		struct blob value = audit->carried;
		struct hash hash = audit->carried_hash;
		arena_reset(&audit->arena);
		if (audit->index.at[i].segment == scan->segment)
			status = value_read_from(scan->fd, audit->config,
			    audit->index.at[i], NULL, &audit->arena, &value,
			    &hash, reason);
		if (status == OK && value.len > 0)
			status = audit->each(audit->arg,
			    audit->index.first_slot + i, hash, value);
	}
	if (status != OK || !scan->state.is_accepted ||
	    scan->state.accepted_at.segment != scan->segment)
		return status;
	arena_reset(&audit->carried_arena);
	return value_read_from(scan->fd, audit->config, scan->state.accepted_at,
	    NULL, &audit->carried_arena, &audit->carried, &audit->carried_hash,
	    reason);
}

enum status
journal_audit(const struct journal_config *config, journal_replay_fn *each,
    void *arg, struct journal_end *out, struct reason *reason)
{
	struct audit audit = { .config = config, .each = each, .arg = arg };
	const struct journal_state *state = &audit.scan.state;
	enum status status = ERR_STATE_LOST;
	uint8_t *held = NULL;
	struct block mark;

	for (int i = 0; i < MARK_ATTEMPTS && status == ERR_STATE_LOST; i++)
		status = mark_load(&mark, &held, config, reason);
	free(held);
	if (status != OK)
		return status;
	arena_init(&audit.arena);
	arena_init(&audit.carried_arena);
	scan_init(&audit.scan, config, &mark.state, &audit.index);
	audit.scan.watch_sequence = mark.state.sequence;
	audit.first = mark.segment;
	status = find_first(&audit, SEGMENT_LIVE, reason);
	if (status == OK)
		status = find_first(&audit, SEGMENT_ARCHIVED, reason);
	for (uint64_t n = audit.first; n <= mark.segment && status == OK; n++) {
		status = open_next(&audit, (uint32_t)n, reason);
		if (status == OK)
			status = scan_records(&audit.scan, reason);
		if (status == OK)
			status = read_values(&audit, reason);
	}
	if (status == OK &&
	    (!audit.scan.is_watch_seen ||
		memcmp(&audit.scan.watch_chain, &mark.state.chain, HASH_LEN) !=
		    0)) {
		reason_set(reason,
		    "the journal is damaged after slot %llu: it does not lead "
		    "to the record that the mark names",
		    (unsigned long long)state->applied_slot);
		status = ERR_DAMAGED;
	}
	*out = (struct journal_end){ state->applied_slot, state->applied_hash,
		state->is_accepted, state->accepted_hash };
	scan_fini(&audit.scan);
	slot_index_fini(&audit.index);
	arena_fini(&audit.carried_arena);
	arena_fini(&audit.arena);
	return status;
}
