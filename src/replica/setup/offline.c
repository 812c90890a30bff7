/*
 * Runs an engine synchronously, without a server around it. One thread.
 */
#include "replica/setup/offline.h"

#include "crypto/crypto.h"
#include "storage/store/store.h"

#include <stdio.h>
#include <unistd.h>

static void
on_fatal(void *arg, const char *why)
{
	(void)arg;
	fprintf(stderr, "e164ctl: %s\n", why);
	_exit(1);
}

struct engine_config
offline_config(const struct conf *conf)
{
	return (struct engine_config){
		.state = conf->state,
		.registrar = conf->registrar,
		.cache_bytes = conf->cache_bytes,
		.image_bytes = conf->image_bytes,
		.segment_len = conf->segment_bytes,
		.fatal = on_fatal,
	};
}

enum status
offline_open(struct engine **out, const struct engine_config *config, const struct state_dir *dir,
    struct reason *reason)
{
	struct state_dir engine_dir = *dir;

	/* The engine closes this descriptor; the caller keeps the lock. */
	engine_dir.lock_fd = dup(dir->lock_fd);
	return engine_open_dir(out, config, &engine_dir, reason);
}

static void
on_done(struct submission *submission)
{
	(void)submission; /* the caller reads the result after engine_run */
}

/* Wait for the store to catch up if it is behind. offline_decide calls engine_run only once, so a
 * request that had to wait for the store would not be decided. */
static enum status
await_store(struct engine *engine, struct reason *reason)
{
	struct store *store = engine_store(engine);
	struct engine_status now;

	if (!store_is_behind(store) && !store_has_bulk_pending(store))
		return OK;
	engine_status(engine, &now);
	enum status status = store_wait_briefly(store, now.slot_applied);
	if (status != OK)
		reason_set(reason, "the store cannot be written: %s", status_text(status));
	return status;
}

enum status
offline_decide(struct engine *engine, struct submission *submission, struct reason *reason)
{
	enum status status = await_store(engine, reason);
	if (status != OK)
		return status;
	submission->done = on_done;
	engine_submit(engine, submission);
	engine_run(engine);
	if (!engine_is_idle(engine))
		engine_cancel(engine);
	/* Report a failed disk even if the request became durable before the failure. */
	status = engine_write_status(engine, reason);
	if (status != OK)
		return status;
	if (submission->status == OK && submission->outcome.rcode == 0)
		return OK;
	*reason = submission->outcome.reason;
	return submission->status != OK ? submission->status : ERR_REFUSED;
}

enum status
offline_decide_own(struct engine *engine, struct submission *submission, struct reason *reason)
{
	struct request *request = &submission->request;

	/* Use the bootstrap channel, on which validation allows changes that it refuses on other
	 * channels. */
	request->channel = CHANNEL_BOOTSTRAP;
	request->actor = (struct actor){ .role = ROLE_REGISTRAR };
	sec_random(&request->id, sizeof request->id);
	return offline_decide(engine, submission, reason);
}
