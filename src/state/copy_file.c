/*
 * Writes and reads files of whole states. The label of such a file is the body
 * of its last frame and a hash of that. One thread.
 */
#include "state/copy_file.h"

#include "base/check.h"
#include "base/xalloc.h"
#include "journal/packed.h"
#include "sec/hash.h"
#include "state/receipts.h"
#include "state/state_dir.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
	LABEL_LEN = PULL_STATE_LEN + HASH_LEN,
	MARK_LEN = 1024 * 1024, /* bytes between two marks, which a process
	                         * that is killed may lose */
};

struct copy_file {
	struct packed_writer *packed;
	struct packed_writer *receipts; /* NULL: none have come */
	char receipts_path[STATE_FILE_MAX];
	struct arena kept;
	struct arena passed;
	struct whole whole;
	uint64_t n_nodes; /* that will come, as the sender says */
	size_t unmarked;  /* bytes since the last mark */
};

/* --- writing */

/* @param packed taken. */
static struct copy_file *
file_make(struct packed_writer *packed, const char *receipts)
{
	struct copy_file *file = xcalloc(1, sizeof *file);

	*file = (struct copy_file){ .packed = packed };
	snprintf(file->receipts_path, sizeof file->receipts_path, "%s",
	    receipts);
	arena_init(&file->kept);
	arena_init(&file->passed);
	whole_init(&file->whole, &hash_ops_sodium, NULL, &file->kept,
	    &file->passed);
	return file;
}

static void
file_free(struct copy_file *file)
{
	arena_fini(&file->kept);
	arena_fini(&file->passed);
	free(file);
}

enum status
copy_file_create(struct copy_file **out, const char *path, const char *receipts,
    struct reason *reason)
{
	struct packed_writer *packed = NULL;

	enum status status = packed_create(&packed, &file_ops_system, path,
	    LABEL_LEN, reason);
	if (status == OK)
		*out = file_make(packed, receipts);
	return status;
}

static enum status
put_receipts(struct copy_file *file, struct blob body, struct reason *reason)
{
	enum status status = OK;

	if (file->receipts == NULL)
		status = packed_create(&file->receipts, &file_ops_system,
		    file->receipts_path, 0, reason);
	return status != OK ?
	    status :
	    packed_write(file->receipts, body.data, body.len, reason);
}

enum status
copy_file_put(void *arg, enum peer_frame type, struct blob body,
    struct reason *reason)
{
	struct copy_file *file = arg;
	uint8_t head[PEER_HEAD];

	enum status status = whole_take(&file->whole, type, body, reason);
	if (status != OK)
		return status;
	if (type == PEER_RECEIPTS)
		return put_receipts(file, body, reason);
	if (file->n_nodes == 0)
		file->n_nodes = file->whole.at.n_nodes;
	peer_head_write(head, type, body.len);
	status = packed_write(file->packed, head, sizeof head, reason);
	if (status == OK)
		status = packed_write(file->packed, body.data, body.len,
		    reason);
	file->unmarked += sizeof head + body.len;
	/* Do not mark the last frame: the receipts are not durable yet. */
	if (status != OK || file->unmarked < MARK_LEN ||
	    copy_file_is_whole(file))
		return status;
	file->unmarked = 0;
	return packed_mark(file->packed, reason);
}

void
copy_file_rest(const struct copy_file *file, struct pull *out)
{
	whole_rest(&file->whole, out);
}

void
copy_file_progress(const struct copy_file *file, uint64_t *n, uint64_t *of)
{
	*n = file->whole.n_nodes;
	*of = file->n_nodes > *n ? file->n_nodes : *n;
}

bool
copy_file_is_whole(const struct copy_file *file)
{
	return file->whole.phase == WHOLE_DONE;
}

static void
make_label(uint8_t out[LABEL_LEN], const struct pull_state *at)
{
	struct writer w = writer_make(out, LABEL_LEN);
	struct hash hash;

	pull_state_write(&w, at);
	hash_ops_sodium.blake2b(&hash, out, PULL_STATE_LEN);
	write_bytes(&w, hash.bytes, HASH_LEN);
	ensure(!w.bad && writer_len(&w) == LABEL_LEN);
}

enum status
copy_file_finish(struct copy_file *file, uint64_t *len, struct reason *reason)
{
	uint8_t label[LABEL_LEN];
	uint64_t written = 0;
	enum status status = OK;

	require(copy_file_is_whole(file));
	make_label(label, &file->whole.at);
	if (file->receipts != NULL)
		status = packed_finish(file->receipts, label, &written, reason);
	file->receipts = NULL;
	if (status != OK) {
		copy_file_discard(file);
		return status;
	}
	status = packed_finish(file->packed, label, &written, reason);
	file_free(file);
	if (status == OK && len != NULL)
		*len = written;
	return status;
}

void
copy_file_discard(struct copy_file *file)
{
	if (file->receipts != NULL)
		packed_discard(file->receipts);
	packed_discard(file->packed);
	file_free(file);
}

void
copy_file_suspend(struct copy_file *file)
{
	struct reason unused;

	/* what cannot be marked is fetched again */
	if (file->unmarked > 0)
		(void)!packed_mark(file->packed, &unused);
	if (file->receipts != NULL)
		packed_discard(file->receipts);
	packed_leave(file->packed);
	file_free(file);
}

void
copy_file_forget(const char *path)
{
	char unfinished[STATE_FILE_MAX + 4];

	snprintf(unfinished, sizeof unfinished, "%s.new", path);
	(void)unlink(unfinished);
}

/* --- reading */

enum status
copy_file_look(const char *path, struct pull_state *out, struct reason *reason)
{
	uint8_t label[LABEL_LEN];
	uint8_t wanted[LABEL_LEN];

	enum status status = packed_label(&file_ops_system, path, label,
	    sizeof label, reason);
	if (status != OK)
		return status;
	const struct blob state = { label, PULL_STATE_LEN };
	if (pull_state_read(out, state) == OK) {
		make_label(wanted, out);
		if (memcmp(label, wanted, sizeof label) == 0)
			return OK;
	}
	reason_set(reason, "%s is damaged at its beginning", path);
	return ERR_DAMAGED;
}

/* Read the next frame. @param body PEER_BODY_MAX bytes of room.
 * @return OK; ERR_NOT_FOUND: there is none; ERR_DAMAGED, ERR_IO. */
static enum status
read_frame(struct packed_reader *packed, struct peer_head *head, uint8_t *body,
    struct reason *reason)
{
	uint8_t bytes[PEER_HEAD];
	size_t got = 0;

	enum status status = packed_read(packed, bytes, sizeof bytes, &got,
	    reason);
	if (status != OK)
		return status;
	if (got == 0) {
		reason_set(reason, "it ends too early");
		return ERR_NOT_FOUND;
	}
	if (got != sizeof bytes ||
	    peer_head_read(head, bytes, PEER_BODY_MAX) != OK) {
		reason_set(reason, "it ends too early");
		return ERR_DAMAGED;
	}
	status = packed_read(packed, body, head->len, &got, reason);
	if (status == OK && got != head->len) {
		reason_set(reason, "it ends too early");
		return ERR_DAMAGED;
	}
	return status;
}

/* Feed the frames of a file to `whole`, up to the last one.
 * @param n_nodes out: names that the sender announced; 0: not known.
 * @return OK; ERR_NOT_FOUND: the file ends before the last frame; others. */
static enum status
read_frames(struct packed_reader *packed, struct whole *whole,
    uint64_t *n_nodes, struct reason *reason)
{
	uint8_t *body = xmalloc(PEER_BODY_MAX);
	struct peer_head head;
	enum status status = OK;

	while (status == OK && whole->phase != WHOLE_DONE) {
		status = read_frame(packed, &head, body, reason);
		if (status == OK)
			status = whole_take(whole, head.type,
			    (struct blob){ body, head.len }, reason);
		if (*n_nodes == 0)
			*n_nodes = whole->at.n_nodes;
	}
	free(body);
	return status;
}

enum status
copy_file_resume(struct copy_file **out, const char *path, const char *receipts,
    struct reason *reason)
{
	struct packed_writer *writer = NULL;
	struct packed_reader *reader = NULL;

	if (packed_go_on(&writer, &file_ops_system, path, LABEL_LEN, reason) !=
	    OK)
		return copy_file_create(out, path, receipts, reason);
	struct copy_file *file = file_make(writer, receipts);
	enum status status = packed_open_unfinished(&reader, &file_ops_system,
	    path, LABEL_LEN, reason);
	if (status == OK) {
		status = read_frames(reader, &file->whole, &file->n_nodes,
		    reason);
		packed_close(reader);
	}
	if (status == OK || status == ERR_NOT_FOUND) {
		*out = file;
		return OK;
	}
	copy_file_discard(file);
	return copy_file_create(out, path, receipts, reason);
}

enum status
copy_file_read(const char *path, const struct whole_sink *sink,
    struct digest *digest, struct reason *reason)
{
	struct packed_reader *packed = NULL;
	struct arena kept;
	struct arena passed;
	struct whole whole;
	uint64_t n_nodes = 0;

	enum status status = packed_open(&packed, &file_ops_system, path,
	    reason);
	if (status != OK)
		return status;
	arena_init(&kept);
	arena_init(&passed);
	whole_init(&whole, &hash_ops_sodium, sink, &kept, &passed);
	status = read_frames(packed, &whole, &n_nodes, reason);
	*digest = whole.digest;
	arena_fini(&kept);
	arena_fini(&passed);
	packed_close(packed);
	return status == ERR_NOT_FOUND ? ERR_DAMAGED : status;
}

enum status
copy_file_read_receipts(const char *path, struct receipts *receipts,
    struct reason *reason)
{
	uint8_t piece[1024 * WHOLE_RECEIPT_LEN];
	struct packed_reader *packed = NULL;
	size_t got = sizeof piece;
	size_t n_before = receipts->n;

	if (file_is_missing(path))
		return OK;
	enum status status = packed_open(&packed, &file_ops_system, path,
	    reason);
	if (status != OK)
		return status;
	while (status == OK && got == sizeof piece) {
		struct receipt receipt;
		uint64_t slot;
		status = packed_read(packed, piece, sizeof piece, &got, reason);
		struct reader r = reader_make(piece, status == OK ? got : 0);
		while (whole_receipt_read(&r, &receipt, &slot))
			receipts_add(receipts, &receipt, NULL, slot);
	}
	packed_close(packed);
	if (status == OK && receipts->n == n_before)
		(void)unlink(path);
	return status;
}
