/* Sends the frames of a backup in their order. Any thread may call it. */
#include "service/service.h"

#include "base/xalloc.h"
#include "sec/sec.h"
#include "state/backup_file.h"
#include "state/past_frames.h"
#include "sys/file.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
	/* After a large import or a join the past is behind for a while. */
	PAST_WAITS = 120,
	PAST_WAIT_MS = 1000,
};

struct sending {
	struct service *service;
	copy_put_fn *put;
	void *put_arg;
	struct reason *reason;
	uint64_t slot; /* of the last STATE */
};

static enum status
put_frame(void *arg, enum peer_frame type, struct blob body,
    struct reason *reason)
{
	struct sending *sending = arg;
	struct pull_state state;

	if (type == PEER_STATE && pull_state_read(&state, body) == OK)
		sending->slot = state.slot;
	return sending->put(sending->put_arg, type, body, reason);
}

static enum status
send_files(struct sending *sending)
{
	uint8_t *body = xmalloc(PEER_BODY_MAX);
	char path[SETTINGS_PATH_MAX + 32];
	enum status status = OK;

	for (const char *const *name = backup_files;
	     *name != NULL && status == OK; name++) {
		const size_t head = 1 + strlen(*name);
		size_t len = 0;
		snprintf(path, sizeof path, "%s/%s",
		    sending->service->settings->state, *name);
		if (file_is_missing(path))
			continue;
		body[0] = (uint8_t)(head - 1);
		memcpy(body + 1, *name, head - 1);
		status = file_load(path, body + head, PEER_BODY_MAX - head,
		    &len, sending->reason);
		if (status == OK)
			status = put_frame(sending, PEER_WELCOME,
			    (struct blob){ body, head + len }, sending->reason);
		sec_wipe(body, head + len);
	}
	free(body);
	return status;
}

static enum status
send_events(struct sending *sending)
{
	struct past *past = sending->service->past;
	const uint8_t nothing[8] = { [7] = 1 };

	for (unsigned i = 0; !past_wait(past, sending->slot, PAST_WAIT_MS);
	     i++) {
		/* A frame without events finds out whether to go on. */
		enum status status = put_frame(sending, PEER_PAST,
		    (struct blob){ nothing, sizeof nothing }, sending->reason);
		if (status != OK)
			return status;
		if (i < PAST_WAITS)
			continue;
		reason_set(sending->reason,
		    "this registrar does not have all events yet (the log says "
		    "past-late): try again later, or on another one");
		return ERR_BUSY;
	}
	const struct past_span span = { past_span(past).first, sending->slot };
	return past_frames_send(past, 0, &span, put_frame, sending,
	    sending->reason);
}

enum status
service_backup(struct service *service, copy_put_fn *put, void *put_arg,
    struct reason *reason)
{
	struct sending sending = { .service = service,
		.put = put,
		.put_arg = put_arg,
		.reason = reason };
	struct engine_status now;

	engine_thread_status(service->writer, &now);
	if (now.role != NULL && strcmp(now.role, "removed") == 0) {
		reason_set(reason,
		    "this registrar was removed from its group, so its state "
		    "is old: use another one");
		return ERR_REFUSED;
	}
	if (engine_is_state_gone(service->engine)) {
		reason_set(reason,
		    "the state in %.200s was removed or moved: back up another "
		    "registrar, or save the numbers with 'e164ctl export'",
		    service->settings->state);
		return ERR_REFUSED;
	}
	const struct copy_source source = {
		.store = engine_store(service->engine),
		.history = &service->source,
		.slot = now.slot_applied,
		.n_nodes = now.usage.names,
	};
	enum status status = send_files(&sending);
	if (status == OK)
		status = copy_send(&source, put_frame, &sending, reason);
	if (status == OK)
		status = send_events(&sending);
	return status == OK ? put(put_arg, PEER_END, blob_of_text(""), reason) :
			      status;
}
