/*
 * Carries out an undo by key, which identifiers call "restore" (restore.h). The records that the
 * names had before the theft are submitted in batches (rules/history/restore_rule.h). A batch that
 * the leader refuses is halved, so that one refused name cannot block the other names.
 */
#include "api/history/restore.h"

#include "dns/rdata.h"
#include "http/warning.h"
#include "replica/engine.h"
#include "replica/intake/update_report.h"
#include "replica/service/service.h"
#include "rules/history/restore_rule.h"

enum {
	/* A batch has at most this many names, because other clients' changes wait while it is
	 * applied. */
	BATCH_NAMES = 250,
	/* A batch is split into records whose rdata has at most this many bytes. */
	CHUNK_BYTES = 60000,
	BATCH_CHUNKS = 34,
	BATCH_BYTES = BATCH_CHUNKS * CHUNK_BYTES,
};

/* A name that needs a request. */
struct task {
	struct damaged *name;
	bool is_counted; /* the plan has a line for the name */
};

struct sender {
	struct restore *job;
	struct arena arena; /* for one request */
	uint8_t *batch;     /* a buffer of BATCH_BYTES */
	size_t n_tasks;
	size_t n_done;
};

/* --- encoding */

static enum status
read_present(struct node *out, struct sender *sender, struct blob owner)
{
	struct http_call *call = sender->job->call;

	if (owner_scope(owner) != SCOPE_PUBLIC)
		return store_get(engine_store(call->service->engine), owner, &sender->arena, out);
	const struct image_version *version = http_version_acquire(call);
	if (version != NULL)
		image_get(version, owner, &sender->arena, out);
	http_version_release(call);
	return version != NULL ? OK : ERR_BUSY;
}

static enum status
write_piece(struct writer *w, struct sender *sender, struct name_change net)
{
	struct blob earlier;
	struct node now;

	enum status status = read_present(&now, sender, net.owner);
	if (status == OK)
		status = rrsets_patch(&sender->arena, &earlier, now.rrsets, net.added, net.removed);
	if (status == OK)
		restore_write_owner(w, net.owner, now.rrsets, earlier);
	return status;
}

/* List the contacts to remove from a number and from its contact log. Normally these are the ones
 * that the thief has added. If the number's records are reverted, they are all that anybody has
 * added since the theft. */
static enum status
list_forged_contacts(struct writer *list, struct sender *sender, const struct damaged *name)
{
	const struct restore *job = sender->job;
	const enum contact_source min_source =
	    restore_reverts(job, name) ? CONTACT_FROM_OTHERS : CONTACT_FROM_THIEF;
	struct recipients all = { .n = 0 };
	enum status status = OK;

	if (name->has_contacts && !name->is_left_out)
		status = history_values_contacts(
		    &all, job->call->service, &sender->arena, subject_of(name->owner).tn);
	for (size_t i = 0; i < all.n; i++) {
		const struct blob address = all.at[i].contact.address;
		if (damage_contact_source(&job->damage, name, address) < min_source)
			continue;
		write_short_blob(list, address);
	}
	return status;
}

static enum status
write_name(struct writer *w, struct sender *sender, const struct damaged *name)
{
	uint8_t bytes[(CONTACT_LOG_MAX + CONTACTS_MAX) * (UINT8_MAX + 1)];
	struct writer forged_contacts = writer_make(bytes, sizeof bytes);
	struct owner whois = { .len = 0 };

	enum status status = list_forged_contacts(&forged_contacts, sender, name);
	restore_write_name(w, name->owner, restore_flags(sender->job, name),
	    (struct blob){ bytes, writer_len(&forged_contacts) });
	if (status != OK || !restore_reverts(sender->job, name))
		return status;
	/* Send the public and whois records even if they do not differ, so that the leader can
	 * detect a simultaneous change to them. */
	status = write_piece(w, sender, damage_at(name, name->owner));
	if (status == OK && name_classify(name->owner).kind == NAME_NUMBER) {
		whois = owner_join(whois_subtree, name->owner);
		status = write_piece(w, sender, damage_at(name, owner_blob(&whois)));
	}
	for (const struct damage_piece *piece = name->pieces; piece != NULL && status == OK;
	    piece = piece->next) {
		const struct blob owner = damage_piece_net(piece).owner;
		if (!blob_equal(owner, name->owner) && !blob_equal(owner, owner_blob(&whois)))
			status = write_piece(w, sender, damage_piece_net(piece));
	}
	return status;
}

/* --- requests */

/* Why a name stays as it is. */
struct refusal {
	enum error_code code;
	struct reason reason;
};

/* Submit an encoded batch, and wait for the result.
 * @return OK; ERR_REFUSED, with the reason in `why`; another status if nothing is decided. */
static enum status
submit(struct restore *job, struct blob bytes, struct refusal *why)
{
	struct http_call *call = job->call;
	struct submission *submission = http_change_create(call, CHANGE_INTERNAL);

	for (size_t at = 0; at < bytes.len; at += CHUNK_BYTES) {
		const size_t len = bytes.len - at < CHUNK_BYTES ? bytes.len - at : CHUNK_BYTES;
		http_change_add(call, SECTION_UPDATE,
		    (struct request_rr){ blob_of_text("\5_undo"), TYPE_RESTORE, CLASS_IN, 0,
			{ bytes.data + at, len } });
	}
	if (job->is_forced)
		http_change_add_flag(call, "_force");
	http_request_init(call, &submission->request);
	call->change->is_bulk = true;
	if (!http_submit(call)) {
		why->reason = submission->outcome.reason;
		if (submission->outcome.error_code == ERROR_CODE_IN_USE)
			why->code = ERROR_CODE_IN_USE;
		return submission->status != OK ? submission->status : ERR_REFUSED;
	}
	for (size_t i = 0; i < submission->outcome.n_warnings; i++)
		http_stream_json(call, http_warning_line(&submission->outcome.warnings[i]));
	return OK;
}

static size_t
count_reverted(const struct restore *job, const struct task *tasks, size_t n)
{
	size_t count = 0;

	for (size_t i = 0; i < n; i++)
		count += restore_reverts(job, tasks[i].name);
	return count;
}

/* Encode a batch, and send it. @return the same as `submit`. */
static enum status
send_batch(struct sender *sender, const struct task *tasks, size_t n, struct refusal *why)
{
	struct restore *job = sender->job;
	enum status written;
	struct writer w;
	size_t n_reverted;

	/* Read the latest changes, because somebody may have used the thief's port code for an
	 * order since the plan was made. */
	enum status status = damage_update(&job->damage);
	if (status != OK)
		return status;
	/* A name's earlier records are computed from its present records and the changes read so
	 * far, so the two must agree. If a name changes while the batch is encoded, encode the
	 * batch again. That name is then no longer reverted. */
	do {
		n_reverted = count_reverted(job, tasks, n);
		w = writer_make(sender->batch, BATCH_BYTES);
		arena_reset(&sender->arena);
		written = OK;
		for (size_t i = 0; i < n && written == OK && !w.bad; i++)
			written = write_name(&w, sender, tasks[i].name);
		status = damage_update(&job->damage);
		if (status != OK)
			return status;
	} while (count_reverted(job, tasks, n) != n_reverted);
	if (written == ERR_BUSY)
		return written;
	if (written != OK || w.bad) {
		reason_set(&why->reason, "its records are too large, or cannot be read");
		return ERR_REFUSED;
	}
	return submit(job, (struct blob){ sender->batch, writer_len(&w) }, why);
}

/* Count the names of an accepted request, except those that have changed since the plan. */
static void
note_accepted(struct sender *sender, const struct task *tasks, size_t n)
{
	struct restore *job = sender->job;

	for (size_t i = 0; i < n; i++) {
		const struct damaged *name = tasks[i].name;
		const uint64_t slot = name->is_left_out ? name->port_slot : name->slot;
		job->n_restored += tasks[i].is_counted && slot <= job->damage.last;
	}
	sender->n_done += n;
	http_stream_json(job->call,
	    json_pack("{ss,so*,sI,sI}", "type", "progress", "action_id", http_action_id(job->call),
		"done", (json_int_t)sender->n_done, "total", (json_int_t)sender->n_tasks));
}

/* Find where to halve a batch. A number and its extensions, such as +49305550123 and
 * +4930555012399, depend on each other and stay together if possible.
 * @return the size of the first part. */
static size_t
find_cut(const struct task *tasks, size_t n)
{
	size_t cut = 0;

	for (size_t i = 1; i < n && cut < n / 2; i++) {
		const struct blob first = tasks[cut].name->owner;
		if (name_classify(first).kind != NAME_NUMBER ||
		    !tn_is_prefix(subject_of(first).tn, subject_of(tasks[i].name->owner).tn))
			cut = i;
	}
	return cut > 0 ? cut : n / 2;
}

/* @return false: the work is interrupted. */
static bool
send_tasks(struct sender *sender, const struct task *tasks, size_t n)
{
	struct refusal why = { .code = ERROR_CODE_UNDO };

	const enum status status =
	    n <= BATCH_NAMES ? send_batch(sender, tasks, n, &why) : ERR_REFUSED;
	if (status == ERR_REFUSED && n > 1) {
		const size_t cut = find_cut(tasks, n);
		return send_tasks(sender, tasks, cut) && send_tasks(sender, tasks + cut, n - cut);
	}
	if (status == OK) {
		note_accepted(sender, tasks, n);
	} else if (status == ERR_REFUSED) {
		restore_fail(sender->job, tasks->name, error_code_id(why.code), "it stays: %s",
		    why.reason.text);
		sender->n_done++;
	} else {
		restore_fail(sender->job, NULL,
		    error_code_id(status == ERR_NO_QUORUM || status == ERR_CLOSED ?
			    ERROR_CODE_NOT_DECIDED :
			    ERROR_CODE_FAILED),
		    "%s", update_failure_text(status));
	}
	return status == OK || status == ERR_REFUSED;
}

/* --- carriers that the thief has created */

/* Whether reverting a name would delete a carrier. A failed read counts as yes. */
static bool
removes_carrier(struct sender *sender, const struct damaged *name)
{
	const struct name_change net = damage_at(name, name->owner);
	struct node now;

	if (name_classify(name->owner).kind != NAME_OCN || net.removed.len > 0)
		return false;
	return read_present(&now, sender, name->owner) != OK || blob_equal(now.rrsets, net.added);
}

/* Report each name that has changed since the plan was made, and still differs from its state
 * before the theft. Such a name need not be in the plan. For example, another carrier may meanwhile
 * have assigned a number in a block that the thief released.
 * @return false if the work is interrupted. */
static bool
report_late_changes(struct restore *job)
{
	size_t n;

	const enum status status = damage_update(&job->damage);
	if (status != OK) {
		restore_fail(
		    job, NULL, error_code_id(ERROR_CODE_FAILED), "%s", update_failure_text(status));
		return false;
	}
	struct damaged **names = damage_list(&job->damage, &n);
	for (size_t i = 0; i < n; i++) {
		const struct damaged *name = names[i];
		if (name->slot > job->damage.last && name->pieces != NULL && !name->is_left_out &&
		    owner_scope(name->owner) == SCOPE_PUBLIC)
			restore_fail(job, name, warning_code_id(WARNING_CODE_CHANGED_SINCE),
			    "it stays, because it has changed since the plan: make a new plan");
		else if (name->is_left_out && name->port_slot > job->damage.last)
			restore_fail(job, name, warning_code_id(WARNING_CODE_CHANGED_SINCE),
			    "it was ported with the help of a stolen key after the plan was "
			    "made: make a new plan that includes it");
	}
	return true;
}

bool
restore_send(struct restore *job)
{
	struct arena *arena = &job->call->arena;
	struct sender sender = { .job = job, .batch = arena_alloc(arena, BATCH_BYTES) };
	struct task *tasks = arena_alloc(arena, job->n_names * sizeof *tasks);
	size_t n = 0;
	/* Carriers go to the end of the array and are removed last, because their numbers must be
	 * removed first. */
	size_t carriers = job->n_names;

	arena_init(&sender.arena);
	for (size_t i = 0; i < job->n_names; i++) {
		struct damaged *name = job->names[i];
		const bool is_reverted = restore_reverts(job, name);
		const struct task task = { name, is_reverted || name->secrets != 0 };
		if (!task.is_counted && (name->is_left_out || !name->has_contacts))
			continue;
		if (removes_carrier(&sender, name))
			tasks[--carriers] = task;
		else
			tasks[n++] = task;
		sender.n_tasks++;
	}
	bool can_continue = n == 0 || send_tasks(&sender, tasks, n);
	for (size_t i = carriers; i < job->n_names && can_continue; i++)
		can_continue = send_tasks(&sender, &tasks[i], 1);
	arena_fini(&sender.arena);
	return can_continue && report_late_changes(job);
}
