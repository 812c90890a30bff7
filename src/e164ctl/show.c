/*
 * `show`: what the registry knows of a number, a block or a name. For a number
 * these are its own records, its whois data, the block that begins with it, the
 * blocks and pools around it, and the carrier that holds it.
 */
#include "e164ctl/remote.h"
#include "e164ctl/number_view.h"
#include "e164ctl/history.h"
#include "e164ctl/tool.h"

#include "base/check.h"
#include "rules/holder.h"
#include "model/subject.h"
#include "model/scope.h"

#include <stdbool.h>
#include <stdio.h>
#include <string.h>

enum { LOOKUPS_MAX = 64 };

/* A name to look up, and how it is related to the one that is shown. */
struct lookup {
	struct owner owner;
	enum number_view_part part;
};

struct lookup_request {
	struct number_view view;
	struct lookup lookup[LOOKUPS_MAX];
	size_t n_lookups;
	bool only_reads; /* the status socket gives no whois data */
};

static void
add_lookup(struct lookup_request *request, struct owner owner,
    enum number_view_part part)
{
	struct dname name;

	/* the zone of a country has no shorter numbers than that */
	if (owner_to_dname(&name, owner_blob(&owner), &request->view.apex) !=
	    OK)
		return;
	ensure(request->n_lookups < LOOKUPS_MAX);
	request->lookup[request->n_lookups++] = (struct lookup){ owner, part };
}

/* Add a number or block with its whois data, the blocks and shorter numbers
 * that contain it, and their pools. */
static void
add_subject(struct lookup_request *request, struct subject subject)
{
	struct number_view *view = &request->view;
	struct owner owner = subject_owner(subject, "", "");
	unsigned count = tn_count(subject.tn);

	view->is_number = true;
	if (!subject.is_block)
		view->number = subject.tn;
	(void)subject_format(view->title, subject);
	(void)owner_format(view->name, sizeof view->name, owner_blob(&owner),
	    &view->apex);
	add_lookup(request, owner, PART_SELF);
	if (!request->only_reads)
		add_lookup(request, subject_owner(subject, "", "w"),
		    PART_WHOIS);
	if (!subject.is_block) {
		const struct subject below = { subject.tn, true };
		add_lookup(request, subject_owner(below, "", ""), PART_BELOW);
	} else {
		const struct subject above = { subject.tn, false };
		add_lookup(request, subject_owner(above, "", ""), PART_ABOVE);
	}
	for (unsigned n = count - 1; n > 0; n--) {
		struct subject around = { tn_prefix(subject.tn, n), true };
		add_lookup(request, subject_owner(around, "", ""), PART_AROUND);
		around.is_block = false;
		add_lookup(request, subject_owner(around, "", ""), PART_ABOVE);
	}
	for (unsigned n = count; n > 0; n--)
		add_lookup(request, pool_owner(tn_prefix(subject.tn, n)),
		    PART_POOL);
}

/* Add what the user typed: a number, a block, or another name of the zone. */
static int
add_text(const struct tool *tool, struct lookup_request *request,
    const char *text)
{
	size_t len = strlen(text);
	struct reason reason = { "" };
	struct subject subject;
	struct dname name;
	struct owner owner = { .len = 0 };

	if (subject_parse(&subject, text, len, &reason) == OK) {
		add_subject(request, subject);
		return EXIT_DONE;
	}
	if (len > 0 && strspn(text, "+0123456789 -()*") == len)
		return tool_usage(tool, "'%.100s': %s", text, reason.text);
	if (strcmp(text, "@") != 0 &&
	    (dname_parse(&name, text, len, &request->view.apex) != OK ||
		owner_from_dname(&owner, &name, &request->view.apex) != OK))
		return tool_usage(tool,
		    "'%.100s' is neither a number nor a name in the zone; "
		    "expected one such as +12015550123, '1201555*' or "
		    "1510._ocn",
		    text);
	const struct name_class class = name_classify(owner_blob(&owner));
	if (class.kind == NAME_NUMBER || class.kind == NAME_BLOCK) {
		subject = (struct subject){ class.tn,
			class.kind == NAME_BLOCK };
		add_subject(request, subject);
		return EXIT_DONE;
	}
	(void)owner_format(request->view.title, sizeof request->view.title,
	    owner_blob(&owner), &request->view.apex);
	add_lookup(request, owner, PART_SELF);
	return EXIT_DONE;
}

/* ------------------------------------------------------------------ asking */

static enum status
on_node(void *arg, struct blob owner, const struct node *node)
{
	struct lookup_request *request = arg;

	for (size_t i = 0; i < request->n_lookups; i++) {
		const struct lookup *lookup = &request->lookup[i];
		if (owner_compare(owner, owner_blob(&lookup->owner)) == 0)
			number_view_add(&request->view, lookup->part, owner,
			    node);
	}
	return OK;
}

/* Note digits= of the innermost pool, which comes first. */
static enum status
on_pool(void *arg, struct blob owner, const struct node *node)
{
	struct number_view *view = &((struct lookup_request *)arg)->view;
	struct blob value;

	if (view->digits.max == 0 && name_classify(owner).kind == NAME_POOL &&
	    attribute_in(node->rrsets, ATTRIBUTE_DIGITS, &value))
		(void)pool_digits_read(&view->digits, value);
	return OK;
}

static enum status
look_up(struct client *client, struct lookup_request *request,
    enum status (*visit)(void *arg, struct blob owner, const struct node *node),
    struct reason *reason)
{
	const struct client_sink sink = { .arg = request, .node = visit };
	char name[NAME_TEXT_MAX];
	struct json_message *call = message_create();

	message_set_text(call, "verb", "get");
	for (size_t i = 0; i < request->n_lookups; i++)
		message_append_text(call, "names",
		    owner_format(name, sizeof name,
			owner_blob(&request->lookup[i].owner),
			&request->view.apex));
	enum status status = client_stream(client, call, &sink, reason);
	message_destroy(call);
	return status;
}

/* Look up the carrier record of the holder. */
static enum status
look_up_carrier(struct client *client, struct lookup_request *request,
    struct reason *reason)
{
	if (!request->view.is_number || request->view.ocn[0] == '\0')
		return OK;
	request->n_lookups = 0;
	add_lookup(request, ocn_owner(blob_of_text(request->view.ocn)),
	    PART_OCN);
	return look_up(client, request, on_node, reason);
}

static int
show_text(const struct tool *tool, struct lookup_request *request,
    const char *text)
{
	struct client *client = NULL;
	struct reason reason = { "" };

	enum status status = tool_zone(tool, &request->view.apex,
	    &request->view.serial, &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	request->only_reads = tool_only_reads(tool);
	int code = add_text(tool, request, text);
	if (code != EXIT_DONE)
		return code;
	number_view_begin(&request->view);
	status = tool_connect(tool, &client, &reason);
	if (status == OK)
		status = look_up(client, request, on_pool, &reason);
	if (status == OK)
		status = look_up(client, request, on_node, &reason);
	if (status == OK)
		status = look_up_carrier(client, request, &reason);
	client_close(client);
	if (status != OK)
		return tool_fail(status, &reason);
	if (request->only_reads && request->view.is_number)
		fputs("e164ctl: whois data are shown only with sudo\n", stderr);
	if (number_view_print(&request->view))
		return EXIT_DONE;
	fprintf(stderr, "e164ctl: %s: the registry has no records of it\n",
	    request->view.title);
	return EXIT_REFUSED;
}

int
run_show(const struct tool *tool)
{
	static struct lookup_request request;
	bool is_json = false;

	if (tool_flag(tool, "at"))
		return tool_expect(tool, 1, 1, "one number or block") ?
		    history_show_at(tool) :
		    EXIT_USAGE;
	if (tool->server != NULL)
		return run_remote_show(tool);
	const char *text = tool_argument(tool, "json", &is_json,
	    "one number, block or name");
	if (text == NULL)
		return EXIT_USAGE;
	int code = EXIT_REFUSED;
	enum status status = number_view_init(&request.view,
	    is_json ? VIEW_JSON : VIEW_TEXT);
	if (status == OK)
		code = show_text(tool, &request, text);
	else
		code = tool_fail(status, NULL);
	number_view_fini(&request.view);
	return code;
}
