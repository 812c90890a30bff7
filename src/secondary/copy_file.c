/*
 * Loads the saved copy of a secondary, and decides when to save it again.
 *
 * Each save writes the whole image (the zone as it is kept in memory), so the pause between two
 * saves grows with its size: about 7 minutes for 10 million ported numbers. A crash loses the
 * changes of one pause. That matters only if no registrar answers afterwards, because a start
 * fetches the missing changes before it serves.
 */
#include "secondary/copy_file.h"

#include "base/sys/dump.h"
#include "base/sys/file.h"
#include "base/sys/log.h"
#include "crypto/crypto.h"
#include "nameserver/xfr/stored.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum {
	MAGIC_LEN = 8,
	/* The head begins with this many bytes that identify the format: the magic, the layout of
	 * the image, and SERVING_RULES. */
	FORMAT_LEN = MAGIC_LEN + 4 + 1,
	HEAD_SUM_AT = DUMP_HEAD_LEN - HASH_LEN,
	/* A pause of 2 s for each MB limits the writes to 43 GB a day, whatever the zone's size. */
	SAVED_BYTES_PER_MS = 500,
	/* Even without changes, the file is saved this many times per SOA expire time, to update
	 * its time of the last contact with a primary. After a crash, the secondary would otherwise
	 * count the whole quiet period as an outage. */
	QUIET_SAVES = 100,
	/* If a save is still running this long after the next one is due, the disk counts as
	 * hung. */
	OVERDUE_MS = 10 * 1000,
};

static const uint8_t MAGIC[MAGIC_LEN] = { 'e', '1', '6', '4', 'c', 'p', 'y', 1 };

/* The fields of a head that vary. */
struct head {
	uint64_t len;
	struct hash checksum;
	struct copy copy; /* without its image */
	struct dname apex;
};

void
copy_file_init(struct copy_file *file, const char *path, const struct dname *apex)
{
	*file = (struct copy_file){ .apex = apex };
	snprintf(file->path, sizeof file->path, "%s", path);
	snprintf(file->new_path, sizeof file->new_path, "%s.new", path);
}

/* --- the head */

static void
write_format(struct writer *w)
{
	write_bytes(w, MAGIC, MAGIC_LEN);
	write_u32(w, image_layout());
	write_u8(w, SERVING_RULES);
}

/* The make_head callback of struct dump. `arg` is a struct head. */
static void
encode_head(const void *arg, uint8_t out[DUMP_HEAD_LEN], const struct hash *checksum)
{
	const struct head *head = arg;
	struct writer w = writer_make(out, HEAD_SUM_AT);
	struct hash sum;

	write_format(&w);
	write_u64(&w, head->len);
	write_bytes(&w, checksum->bytes, HASH_LEN);
	write_u32(&w, head->copy.zone.serial);
	write_u32(&w, head->copy.zone.expire_s);
	write_u8(&w, head->copy.zone.is_signed);
	write_u64(&w, head->copy.contact_ms);
	write_bytes(&w, head->copy.key_digest.bytes, HASH_LEN);
	write_u8(&w, head->apex.len);
	write_bytes(&w, head->apex.bytes, head->apex.len);
	hash_ops_sodium.blake2b(&sum, out, HEAD_SUM_AT);
	memcpy(out + HEAD_SUM_AT, sum.bytes, HASH_LEN);
}

/* @return OK; ERR_CORRUPT with reason. */
static enum status
decode_head(struct head *out, const uint8_t bytes[DUMP_HEAD_LEN], struct reason *reason)
{
	uint8_t format[FORMAT_LEN];
	struct writer w = writer_make(format, sizeof format);
	struct reader r = reader_make(bytes + FORMAT_LEN, HEAD_SUM_AT - FORMAT_LEN);
	struct hash sum;

	write_format(&w);
	if (memcmp(bytes, format, FORMAT_LEN) != 0) {
		reason_set(reason, "it has another format");
		return ERR_CORRUPT;
	}
	hash_ops_sodium.blake2b(&sum, bytes, HEAD_SUM_AT);
	if (memcmp(bytes + HEAD_SUM_AT, sum.bytes, HASH_LEN) != 0) {
		reason_set(reason, "its header has a wrong checksum");
		return ERR_CORRUPT;
	}
	*out = (struct head){ .len = read_u64(&r) };
	read_bytes(&r, out->checksum.bytes, HASH_LEN);
	out->copy.zone.serial = read_u32(&r);
	out->copy.zone.expire_s = read_u32(&r);
	out->copy.zone.is_signed = read_u8(&r) != 0;
	out->copy.contact_ms = read_u64(&r);
	read_bytes(&r, out->copy.key_digest.bytes, HASH_LEN);
	out->apex.len = read_u8(&r);
	read_bytes(&r, out->apex.bytes, out->apex.len);
	return OK;
}

/* --- loading */

/* Read and verify the open file.
 * @return the same as copy_file_load, or ERR_CORRUPT with a reason if the file is unusable. */
static enum status
read_copy(struct copy *out, const struct copy_file *file, int fd, void *region, size_t cap,
    struct reason *reason)
{
	uint8_t bytes[DUMP_HEAD_LEN];
	struct hash checksum;
	struct head head;
	uint64_t len = 0;

	enum status status = dump_read_head(bytes, &len, fd, file->path, reason);
	if (status == OK)
		status = decode_head(&head, bytes, reason);
	if (status != OK)
		return ERR_CORRUPT;
	if (len != head.len) {
		reason_set(reason, "it has the wrong length");
		return ERR_CORRUPT;
	}
	if (!dname_equal(&head.apex, file->apex)) {
		reason_set(reason,
		    "%.400s has another zone: correct 'primary.zone', or delete that file",
		    file->path);
		return ERR_NOT_OURS;
	}
	if (len > cap) {
		reason_set(reason,
		    "the saved copy needs more than %zu MiB of memory: raise the setting "
		    "'zone-max-size'",
		    cap >> 20);
		return ERR_FULL;
	}
	if (dump_read_memory(region, &checksum, len, fd, file->path, &hash_ops_sodium, reason) !=
	    OK)
		return ERR_CORRUPT;
	if (memcmp(&checksum, &head.checksum, HASH_LEN) != 0 ||
	    image_adopt(&head.copy.image, region, cap, (size_t)len) != OK) {
		reason_set(reason, "it has a wrong checksum");
		return ERR_CORRUPT;
	}
	*out = head.copy;
	return OK;
}

/* Note which copy the file has, or is about to get. */
static void
note_content(struct copy_file *file, const struct copy *copy, uint64_t now_ms)
{
	file->slot = image_slot(image_current(copy->image));
	file->contact_ms = copy->contact_ms;
	file->began_ms = now_ms;
	file->is_requested = false;
}

enum status
copy_file_load(struct copy_file *file, struct copy *out, void *region, size_t cap, uint64_t now_ms,
    struct reason *reason)
{
	struct reason why = { "" };
	enum status status;

	*out = (struct copy){ .image = NULL };
	const int fd = open(file->path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	if (fd < 0) {
		status = file_open_error(&why, file->path);
	} else {
		status = read_copy(out, file, fd, region, cap, &why);
		(void)close(fd);
	}
	if (status == ERR_FULL || status == ERR_NOT_OURS) {
		*reason = why;
		return status;
	}
	if (status == OK) {
		note_content(file, out, now_ms);
	} else if (status != ERR_NOT_FOUND) {
		const struct log_field fields[] = { log_text("file", file->path),
			log_text("reason", why.text) };
		log_event(LOG_COPY_DAMAGED, LOG_FIELDS(fields));
	}
	return OK;
}

/* --- saving */

/* Note that the copy could not be saved. Of several failures in a row, only the first is logged. */
static void
note_unsaved(struct copy_file *file, const char *why)
{
	struct reason reason;

	reason_set(&reason, "cannot write %.300s: %.150s", file->new_path, why);
	if (!file->is_unsaved)
		log_reason(LOG_COPY_UNSAVED, reason.text);
	file->is_unsaved = true;
}

/* @param error NULL if the save has succeeded. */
static void
end_save(struct copy_file *file, const char *error)
{
	if (error == NULL) {
		file->is_unsaved = false;
		return;
	}
	note_unsaved(file, error);
	file->slot = 0;
}

static void
begin_save(struct copy_file *file, const struct copy *copy, uint64_t now_ms)
{
	const struct blob memory = image_memory(copy->image);
	const struct head head = { .len = memory.len, .copy = *copy, .apex = *file->apex };
	const struct dump dump = { .path = file->new_path,
		.final_path = file->path,
		.memory = memory,
		.hash = &hash_ops_sodium,
		.make_head = encode_head,
		.arg = &head };

	note_content(file, copy, now_ms);
	const int error = dump_begin(&file->writer, &dump);
	if (error != 0)
		end_save(file, strerror(error));
}

static void
collect_writer(struct copy_file *file, bool must_wait)
{
	struct reason why;

	if (file->writer == 0)
		return;
	const enum status status = dump_finish(&file->writer, must_wait, &why);
	if (status != ERR_BUSY)
		end_save(file, status == OK ? NULL : why.text);
}

static bool
has_changed(const struct copy_file *file, const struct copy *copy)
{
	return image_slot(image_current(copy->image)) != file->slot;
}

void
copy_file_tick(struct copy_file *file, const struct copy *copy, uint64_t now_ms)
{
	if (copy->image == NULL)
		return;
	const uint64_t due_ms = file->began_ms + image_memory(copy->image).len / SAVED_BYTES_PER_MS;
	const uint64_t quiet_ms = (uint64_t)copy->zone.expire_s * 1000 / QUIET_SAVES;
	const bool has_old_contact = copy->contact_ms > file->contact_ms + quiet_ms;

	collect_writer(file, false);
	if (file->writer != 0) {
		if (now_ms >= due_ms + OVERDUE_MS)
			note_unsaved(file, "the disk hangs, or is very slow");
		return;
	}
	if (file->is_requested ||
	    (now_ms >= due_ms && (has_changed(file, copy) || has_old_contact)))
		begin_save(file, copy, now_ms);
}

void
copy_file_request_save(struct copy_file *file)
{
	file->is_requested = true;
}

void
copy_file_flush(struct copy_file *file, const struct copy *copy)
{
	if (copy->image == NULL)
		return;
	collect_writer(file, false);
	if (has_changed(file, copy) || copy->contact_ms != file->contact_ms) {
		dump_cancel(&file->writer); /* a running save would write an older copy */
		begin_save(file, copy, file->began_ms);
	}
	collect_writer(file, true);
}

void
copy_file_cancel(struct copy_file *file)
{
	dump_cancel(&file->writer);
}
