/*
 * `history`: what happened to a number.
 */
#include "e164ctl/history.h"

#include "base/xalloc.h"
#include "dns/message.h"
#include "dns/rdata.h"
#include "e164ctl/history_line.h"
#include "e164ctl/remote.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct callback {
	history_fn *visit;
	void *arg;
};

/* --- from the control socket */

static enum status
on_frame(void *arg, struct blob payload)
{
	const struct callback *callback = arg;
	struct reader r = reader_make(payload.data, payload.len);

	while (reader_left(&r) > 0) {
		struct blob txt = { .len = read_u16(&r) };
		txt.data = reader_advance(&r, txt.len);
		if (txt.data == NULL)
			return ERR_MALFORMED;
		callback->visit(callback->arg, txt);
	}
	return OK;
}

static enum status
fetch_here(const struct tool *tool, struct subject subject,
    struct callback *callback, struct reason *reason)
{
	const struct client_sink sink = { .arg = callback, .data = on_frame };
	struct json_message *call = message_create();
	char title[SUBJECT_TEXT];

	message_set_text(call, "verb", "events");
	message_set_text(call, "number", subject_format(title, subject));
	enum status status = tool_stream(tool, call, &sink, reason);
	message_destroy(call);
	return status;
}

/* --- by DNS */

static void
read_answer(const struct message *m, struct callback *callback)
{
	size_t at = message_records(m);

	for (unsigned i = 0; i < m->counts[SECTION_ANSWER]; i++) {
		struct message_rr rr;
		at = message_rr_at(m, at, &rr);
		if (rr.type == TYPE_TXT && rr.rclass == CLASS_IN)
			callback->visit(callback->arg,
			    (struct blob){ m->bytes + rr.rdata, rr.rdlen });
	}
}

static enum status
ask(const struct remote *remote, struct subject subject,
    struct callback *callback, struct reason *reason)
{
	struct remote_message *m = xcalloc(1, sizeof *m);
	struct remote_reply *reply = xcalloc(1, sizeof *reply);
	struct dname name = subject_name(subject, "", "h", &remote->zone);

	remote_begin(m, OPCODE_QUERY, &name, TYPE_TXT, CLASS_IN);
	enum status status = remote_ask(remote, m, reply, reason);
	if (status == OK && reply->rcode == RCODE_NOERROR) {
		read_answer(&reply->message, callback);
	} else if (status == OK) {
		status = reply->rcode == RCODE_SERVFAIL ? ERR_BUSY :
							  ERR_REFUSED;
		reason_set(reason, "%s answers %s", remote->text,
		    rcode_mnemonic(reply->rcode));
	}
	free(m);
	free(reply);
	return status;
}

enum status
history_fetch(const struct tool *tool, struct subject subject,
    history_fn *visit, void *arg, struct reason *reason)
{
	struct callback callback = { visit, arg };
	struct remote remote;

	if (tool->server == NULL)
		return fetch_here(tool, subject, &callback, reason);
	enum status status = remote_open(&remote, tool, reason);
	if (status == OK)
		status = ask(&remote, subject, &callback, reason);
	remote_close(&remote);
	return status;
}

/* --- the command */

struct printing {
	bool is_json;
	size_t n;
};

static void
print(void *arg, struct blob txt)
{
	struct printing *printing = arg;

	history_line_print(txt, printing->is_json);
	printing->n++;
}

int
run_history(const struct tool *tool)
{
	struct printing printing = { .n = 0 };
	struct reason reason = { "" };
	struct subject subject;
	char title[SUBJECT_TEXT];

	const char *text = tool_argument(tool, "json", &printing.is_json,
	    "one number or block");
	if (text == NULL)
		return EXIT_USAGE;
	if (subject_parse(&subject, text, strlen(text), &reason) != OK)
		return tool_usage(tool, "'%.40s': %s", text, reason.text);
	enum status status = history_fetch(tool, subject, print, &printing,
	    &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	if (printing.n == 0)
		fprintf(stderr, "%s: no events%s\n",
		    subject_format(title, subject),
		    tool->server != NULL ? " that this key may see" : "");
	return EXIT_DONE;
}
