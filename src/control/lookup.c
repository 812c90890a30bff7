/*
 * Answers a LOOKUP (socket_frame.h), with which an import compares its file
 * with the registry. Runs on the client's thread.
 */
#include "control/internal.h"

#include "base/check.h"
#include "judge/lengths.h"
#include "query/image_view.h"

#include <stdlib.h>

enum { DATA_LEN = 64 * 1024 }; /* bytes after which a DATA frame is sent */

static bool
is_never_over(void *arg)
{
	(void)arg;
	return false;
}

/* Take the next name of a LOOKUP, and write what the registry has there. */
static enum status
answer_name(const struct engine_access *access, struct draft *draft,
    struct reader *names, struct writer *w)
{
	struct finding finding = { .owner.len = read_u8(names) };
	struct draft_name *name;
	enum status status = OK;

	finding.owner.data = reader_take(names, finding.owner.len);
	if (names->bad || !owner_is_valid(finding.owner))
		return ERR_MALFORMED;
	/* private names look empty, and are not vacant */
	const enum scope scope = owner_scope(finding.owner);
	if (scope == SCOPE_WHOIS) {
		status = access->get(access->arg, finding.owner, draft->arena,
		    &finding.node);
	} else if (scope == SCOPE_PUBLIC &&
	    (status = draft_get(&name, draft, finding.owner)) == OK) {
		finding.node = name->before;
		status = vacancy_find(&finding.vacancy, draft, name);
	}
	if (status == OK)
		finding_write(w, &finding);
	return status == OK && w->bad ? ERR_TOO_LONG : status;
}

/* Fill one DATA frame. The image is released before the frame is sent, because
 * the client may be slow to read it. */
static enum status
answer_some(const struct engine_access *access, struct reader *names,
    struct writer *w)
{
	const struct image_version *version = access->pin(access->arg);
	enum status status = OK;
	struct image_view view;
	struct draft draft;
	struct arena arena;

	if (version == NULL)
		return ERR_BUSY;
	arena_init(&arena);
	image_view_init(&view, version, is_never_over, NULL);
	draft_init(&draft, &arena, &view.view, 0);
	lengths_begin(&draft, &(struct request){ .n_changes = 0 });
	while (status == OK && !reader_done(names) && writer_len(w) < DATA_LEN)
		status = answer_name(access, &draft, names, w);
	arena_fini(&arena);
	access->unpin(access->arg, version);
	return status;
}

void
lookup_answer(struct session *session, struct blob payload)
{
	struct reader names = reader_make(payload.data, payload.len);
	uint8_t *data = malloc(DATA_LEN + FINDING_MAX);
	struct message *end = message_create();
	enum status status = OK;

	if (data == NULL)
		check_fail("memory", "a lookup", __FILE__, __LINE__);
	while (status == OK && !reader_done(&names) && !session->is_closed) {
		struct writer w = writer_make(data, DATA_LEN + FINDING_MAX);
		status = answer_some(session->control->access, &names, &w);
		if (status == OK)
			session_send(session, FRAME_DATA, data, writer_len(&w));
	}
	if (status != OK)
		message_set_error(end, status, status_text(status));
	session_reply(session, FRAME_END, end);
	message_destroy(end);
	free(data);
}
