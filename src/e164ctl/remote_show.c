/*
 * `show` with --server: the records that the registrar serves for a number or
 * block, and its whois data if the key may read them.
 */
#include "e164ctl/remote.h"
#include "e164ctl/holdings_fetch.h"
#include "e164ctl/tool.h"
#include "model/subject.h"

#include "base/xalloc.h"
#include "dns/message.h"
#include "dns/rdata.h"
#include "e164ctl/zonefile/rdata_text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct remote_view {
	struct subject subject;
	char title[SUBJECT_TEXT];
	struct remote remote;
	struct remote_message m;
	struct remote_reply reply;
	struct json_message *json; /* NULL: print text */
	struct arena arena;
	struct blob own; /* records of the name itself, in arena */
	bool knows_own;  /* the key may list them */
	unsigned n;      /* records printed */
	uint8_t rdata[65535];
	char text[RDATA_TEXT_MAX];
};

/* Keep the subject's own records. ERR_CLOSED ends the list behind it. */
static enum status
on_own(void *arg, struct blob owner, const struct node *node)
{
	struct remote_view *view = arg;
	const struct owner wanted = subject_owner(view->subject, "", "");
	int order = owner_compare(owner, owner_blob(&wanted));

	if (order == 0) {
		view->own = node->rrsets;
		view->own.data = arena_copy(&view->arena, view->own.data,
		    view->own.len);
	}
	return order > 0 ? ERR_CLOSED : OK;
}

/* A query does not tell own records from inherited ones; the holder's list
 * does. If the key may not read that, nothing is marked. */
static void
find_own(struct remote_view *view, const struct dname *name)
{
	struct selection selection = { .prefix = view->subject.tn };
	struct reason reason;
	struct blob ocn;

	remote_begin(&view->m, OPCODE_QUERY, name, TYPE_TXT, CLASS_IN);
	if (remote_ask(&view->remote, &view->m, &view->reply, &reason) != OK ||
	    !remote_attribute(&view->reply, ATTRIBUTE_OCN, &ocn) ||
	    !ocn_is_valid(ocn))
		return;
	memcpy(selection.holder, ocn.data, OCN_LEN);
	enum status status = holdings_fetch(&view->remote, selection, on_own,
	    view, &reason);
	view->knows_own = status == OK || status == ERR_CLOSED;
}

static void
print_record(struct remote_view *view, const char *name,
    const struct message_rr *rr, size_t rdata_len)
{
	const struct blob rdata = { view->rdata, rdata_len };
	char type[TYPE_TEXT_MAX];
	struct rrset own;
	bool is_inherited = view->knows_own &&
	    !(rrset_find(view->own, rr->type, &own) &&
		rrset_has_rdata(&own, rdata));

	(void)rdata_format(view->text, rr->type, rdata);
	view->n++;
	if (view->json == NULL) {
		printf("%s %u %s %s%s\n", name, rr->ttl,
		    type_format(type, rr->type), view->text,
		    is_inherited ? " ; inherited" : "");
		return;
	}
	struct json_message *record = message_append(view->json, "records");
	message_set_text(record, "name", name);
	message_set_number(record, "ttl", rr->ttl);
	message_set_text(record, "type", type_format(type, rr->type));
	message_set_text(record, "data", view->text);
	if (view->knows_own)
		message_set_flag(record, "derived", is_inherited);
}

static void
print_answer(struct remote_view *view)
{
	const struct message *m = &view->reply.message;
	size_t at = message_records(m);
	char name[NAME_TEXT_MAX];

	for (unsigned i = 0; i < m->counts[SECTION_ANSWER]; i++) {
		struct message_rr rr;
		struct dname owner;
		size_t len = 0;
		size_t pos;
		at = message_rr_at(m, at, &rr);
		pos = rr.owner;
		if (rr.rclass == CLASS_IN &&
		    dname_read(&owner, m->bytes, m->len, &pos) == OK &&
		    rdata_read(view->rdata, sizeof view->rdata, &len, rr.type,
			m->bytes, m->len, rr.rdata, rr.rdlen) == OK)
			print_record(view,
			    dname_format(name, sizeof name, &owner), &rr, len);
	}
}

/* Query one type of a name and print what comes. @return EXIT_DONE, also if
 * there is nothing; the exit code after printing an error. */
static int
show_type(struct remote_view *view, const struct dname *name, uint16_t type)
{
	const struct remote_reply *reply = &view->reply;
	struct reason reason = { "" };

	remote_begin(&view->m, OPCODE_QUERY, name, type, CLASS_IN);
	enum status status = remote_ask(&view->remote, &view->m, &view->reply,
	    &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	if (reply->rcode == RCODE_NOERROR)
		print_answer(view);
	/* REFUSED: this key may not read the whois data */
	if (reply->rcode == RCODE_NOERROR || reply->rcode == RCODE_NXDOMAIN ||
	    reply->rcode == RCODE_REFUSED)
		return EXIT_DONE;
	remote_print_refusal(view->title, reply);
	return remote_exit_code(reply);
}

static int
show_number(const struct tool *tool, struct remote_view *view)
{
	static const uint16_t types[] = { TYPE_NAPTR, TYPE_TXT, TYPE_URI,
		TYPE_CERT, TYPE_LOC };
	const struct dname *zone = &view->remote.zone;
	struct reason reason = { "" };
	int code = EXIT_DONE;

	enum status status = remote_open(&view->remote, tool, &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	struct dname name = subject_name(view->subject, "", "", zone);
	find_own(view, &name);
	for (size_t i = 0;
	     code == EXIT_DONE && i < sizeof types / sizeof types[0]; i++)
		code = show_type(view, &name, types[i]);
	name = subject_name(view->subject, "", "w", zone);
	view->knows_own = false;
	if (code == EXIT_DONE)
		code = show_type(view, &name, TYPE_TXT);
	if (code != EXIT_DONE)
		return code;
	if (view->json != NULL)
		message_print(view->json, stdout);
	if (view->n > 0)
		return EXIT_DONE;
	fprintf(stderr,
	    "e164ctl: %s: the registry has no such number or block\n",
	    view->title);
	return EXIT_REFUSED;
}

int
run_remote_show(const struct tool *tool)
{
	struct subject subject;
	struct reason reason = { "" };
	bool is_json = false;

	const char *text = tool_argument(tool, "json", &is_json,
	    "one number or block");
	if (text == NULL)
		return EXIT_USAGE;
	if (subject_parse(&subject, text, strlen(text), &reason) != OK)
		return tool_usage(tool, "'%.100s': %s", text, reason.text);
	struct remote_view *view = xcalloc(1, sizeof *view);
	view->subject = subject;
	(void)subject_format(view->title, subject);
	if (is_json) {
		view->json = message_create();
		message_set_text(view->json, "subject", text);
		message_set_list(view->json, "records");
	}
	arena_init(&view->arena);
	int code = show_number(tool, view);
	arena_fini(&view->arena);
	message_destroy(view->json);
	remote_close(&view->remote);
	free(view);
	return code;
}
