/*
 * Prints what `show` has found.
 */
#include "e164ctl/number_view.h"

#include "base/reason.h"
#include "base/xalloc.h"
#include "dns/rdata.h"
#include "dns/tn.h"
#include "e164ctl/zonefile/rdata_text.h"
#include "rules/holder.h"

#include <stdlib.h>
#include <string.h>

static const char *const part_keys[] = {
	[PART_SELF] = "records",
	[PART_WHOIS] = "whois",
	[PART_BELOW] = "below",
	[PART_AROUND] = "block",
	[PART_POOL] = "pool",
	[PART_OCN] = "carrier",
};

/* Where DNS takes the answer to a query from. */
enum answer_source {
	ANSWER_OWN,
	ANSWER_BLOCK,
	ANSWER_CUT,      /* a delegation: other servers (RFC 1034 4.2.1) */
	ANSWER_REDIRECT, /* a DNAME: another name (RFC 6672) */
	ANSWER_NOTHING,
};

enum status
number_view_init(struct number_view *out, enum number_view_form form)
{
	struct terminal terminal = terminal_of(stdout);

	out->rdata = xmalloc(RDATA_TEXT_MAX);
	out->body.out = open_memstream(&out->text, &out->text_len);
	out->body.has_colour = terminal.has_colour;
	if (out->body.out == NULL)
		return ERR_FULL;
	if (form == VIEW_JSON)
		out->json = message_create();
	return OK;
}

void
number_view_begin(struct number_view *view)
{
	if (view->json == NULL)
		return;
	message_set_text(view->json, view->is_number ? "number" : "name",
	    view->title);
	for (unsigned i = 0; i < PART_PRINTED; i++)
		message_set_list(view->json, part_keys[i]);
}

void
number_view_fini(struct number_view *view)
{
	message_destroy(view->json);
	if (view->body.out != NULL)
		fclose(view->body.out);
	free(view->text);
	free(view->rdata);
}

/* Write the name *.5.5.5.1.0.2.1 as +1201555*, and a number without the
 * asterisk. */
static void
block_format(char out[TN_TEXT_MAX + 1], struct blob owner)
{
	char prefix[TN_TEXT_MAX];
	struct tn tn;

	size_t len = e164_name_read(&tn, owner.data, owner.len);
	snprintf(out, TN_TEXT_MAX + 1, "%s%s", tn_format(prefix, tn),
	    len < owner.len ? "*" : "");
}

static void
print_heading(struct number_view *view, enum number_view_part part,
    struct blob owner, bool is_derived)
{
	static const char *const words[] = {
		[PART_SELF] = "records",
		[PART_WHOIS] = "whois, not public",
		[PART_BELOW] = "block ",
		[PART_AROUND] = "in block ",
		[PART_POOL] = "in pool ",
		[PART_OCN] = "carrier ",
	};
	char block[TN_TEXT_MAX + 1] = "";
	struct reason text;
	struct blob last = blob_of_text("");

	if (part == PART_BELOW || part == PART_AROUND)
		block_format(block, owner);
	else if (part == PART_POOL)
		last = owner_last_label(owner);
	else if (part == PART_OCN)
		last = blob_of_text(view->ocn); /* the name has lower case */
	reason_set(&text, "%s%s%.*s%s%s",
	    part == PART_AROUND && strchr(block, '*') == NULL ?
		"extension of " :
		words[part],
	    block, (int)last.len, (const char *)last.data,
	    part == PART_BELOW ? ": the numbers that begin with it" : "",
	    is_derived ? ", derived from the block around" : "");
	fputc('\n', view->body.out);
	terminal_put(&view->body, STYLE_TITLE, text.text);
	fputc('\n', view->body.out);
}

static void
print_record(struct number_view *view, const char *type,
    const struct rrset *rrset, struct blob rdata, bool is_inherited)
{
	struct attribute attribute;
	struct reason lead;

	reason_set(&lead, "  %-5s %7u  ", type, (unsigned)rrset->ttl);
	terminal_put(&view->body, STYLE_DIM, lead.text);
	if (rrset->type == TYPE_TXT && attribute_read(&attribute, rdata)) {
		/* without quotes and escapes */
		char text[ATTRIBUTE_RDATA_MAX];
		snprintf(text, sizeof text, "%.*s", (int)rdata.len - 1,
		    (const char *)rdata.data + 1);
		terminal_put(&view->body, STYLE_VALUE, text);
	} else
		terminal_plain(&view->body, view->rdata);
	if (is_inherited)
		terminal_put(&view->body, STYLE_DIM, "  (from its block)");
	fputc('\n', view->body.out);
}

static void
add_record(struct number_view *view, enum number_view_part part,
    const char *name, const struct rrset *rrset, struct blob rdata,
    bool is_derived, bool has_own)
{
	char type[TYPE_TEXT_MAX];

	(void)type_format(type, rrset->type);
	if (view->json == NULL) {
		print_record(view, type, rrset, rdata, is_derived && has_own);
		return;
	}
	struct json_message *item = message_append(view->json, part_keys[part]);
	message_set_text(item, "name", name);
	message_set_number(item, "ttl", rrset->ttl);
	message_set_text(item, "type", type);
	message_set_text(item, "data", view->rdata);
	message_set_flag(item, "derived", is_derived);
}

/* Note the holder, which is that of the smallest block, and the carrier's
 * name. */
static void
note_attribute(struct number_view *view, enum number_view_part part,
    struct blob rdata)
{
	struct blob value;

	if (part == PART_OCN && attribute_is(rdata, ATTRIBUTE_NAME, &value))
		snprintf(view->carrier, sizeof view->carrier, "%.*s",
		    (int)value.len, (const char *)value.data);
	/* the name itself comes before the blocks around it */
	if (part == PART_WHOIS || view->ocn[0] != '\0' ||
	    view->aging[0] != '\0')
		return;
	if (attribute_is(rdata, ATTRIBUTE_OCN, &value) && ocn_is_valid(value))
		memcpy(view->ocn, value.data, OCN_LEN);
	if (attribute_is(rdata, ATTRIBUTE_AGING_UNTIL, &value) &&
	    date_is_valid(value))
		memcpy(view->aging, value.data, DATE_LEN);
}

/* Note the URI that a caller dials: that of the first NAPTR record, by order
 * and preference, that gives a sip or tel URI (RFC 6116 3.3). */
static void
note_naptr(struct number_view *view, struct blob rdata)
{
	char uri[NAPTR_URI_MAX + 1];
	struct naptr naptr;

	if (tn_count(view->number) == 0 || !naptr_read(&naptr, rdata) ||
	    !naptr_uri(uri, &naptr, view->number) ||
	    (strncmp(uri, "sip", 3) != 0 && strncmp(uri, "tel:", 4) != 0))
		return;
	uint32_t rank = (uint32_t)naptr.order << 16 | naptr.preference;
	if (view->dials[0] != '\0' && rank >= view->dials_rank)
		return;
	view->dials_rank = rank;
	memcpy(view->dials, uri, sizeof uri);
}

/* Note a delegation or redirection. It hides everything below; the outermost
 * one counts, and is added last. */
static void
note_delegation(struct number_view *view, enum number_view_part part,
    struct blob owner, const struct node *node)
{
	struct rrset rrset;
	struct tn tn;

	if ((part != PART_SELF && part != PART_ABOVE) || !view->is_number ||
	    e164_name_read(&tn, owner.data, owner.len) != owner.len)
		return;
	if (rrset_find(node->rrsets, TYPE_NS, &rrset))
		(void)tn_format(view->cut, tn);
	else if (part == PART_ABOVE &&
	    rrset_find(node->rrsets, TYPE_DNAME, &rrset))
		(void)tn_format(view->redirect, tn);
}

/* Note what decides which records answer a query (RFC 4592 3.3.1). Derived
 * records count, as DNS serves them. */
static void
note_position(struct number_view *view, enum number_view_part part,
    struct blob owner, bool is_derived)
{
	if (part == PART_ABOVE && owner.len > view->above_len)
		view->above_len = owner.len;
	if (part == PART_SELF)
		view->is_derived = is_derived;
	if (part != PART_AROUND)
		return;
	if (owner.len - 2 > view->around_len)
		view->around_len = owner.len - 2;
	if (!is_derived && view->block[0] == '\0')
		block_format(view->block, owner);
}

/*
 * Whether a surrounding block is printed: the smallest one, and the smallest
 * that has a holder. Derived copies say nothing new.
 */
static bool
is_printed(const struct number_view *view, const struct node *node)
{
	struct blob ocn;

	if (node->rrsets.len == 0)
		return false;
	return !view->has[PART_AROUND] ||
	    (view->ocn[0] == '\0' &&
		(attribute_in(node->rrsets, ATTRIBUTE_OCN, &ocn) ||
		    attribute_in(node->inherited, ATTRIBUTE_OCN, &ocn)));
}

void
number_view_add(struct number_view *view, enum number_view_part part,
    struct blob owner, const struct node *node)
{
	char name[NAME_TEXT_MAX];
	const struct blob records[] = { node->rrsets, node->inherited };
	struct rrset rrset;
	struct blob rdata;
	bool is_derived = node->rrsets.len == 0;

	if (is_derived && node->inherited.len == 0)
		return;
	note_delegation(view, part, owner, node);
	/* a number is to its extensions what a block is to its numbers */
	if (part == PART_ABOVE && !is_derived &&
	    owner.len / 2 >= view->digits.min &&
	    owner.len / 2 < view->digits.max && view->around_len >= owner.len)
		part = PART_AROUND;
	note_position(view, part, owner, is_derived);
	if (part == PART_ABOVE ||
	    (part == PART_AROUND && !is_printed(view, node)))
		return;
	if (view->json == NULL &&
	    (!view->has[part] || part == PART_POOL || part == PART_AROUND))
		print_heading(view, part, owner, is_derived);
	/* a number with records has those that it inherits among them */
	bool is_answer = part == PART_SELF ||
	    (part == PART_AROUND && !view->has[PART_SELF] &&
		!view->has[PART_AROUND]);
	view->has[part] = true;
	(void)owner_format(name, sizeof name, owner, &view->apex);
	for (size_t i = 0; i < 2; i++) {
		for (struct blob rest = records[i];
		     rrset_next(&rest, &rrset);) {
			struct blob rdatas = rrset.rdatas;
			while (rrset_next_rdata(&rdatas, &rdata)) {
				if (rrset.type == TYPE_TXT)
					note_attribute(view, part, rdata);
				if (rrset.type == TYPE_NAPTR && is_answer)
					note_naptr(view, rdata);
				(void)rdata_format_stored(view->rdata,
				    rrset.type, rdata, view->serial);
				add_record(view, part, name, &rrset, rdata,
				    i > 0, !is_derived);
			}
		}
	}
}

/* Where DNS takes the answer to a query for this name from. */
static enum answer_source
answer_find(const struct number_view *view)
{
	if (view->cut[0] != '\0')
		return ANSWER_CUT;
	if (view->redirect[0] != '\0')
		return ANSWER_REDIRECT;
	if (view->has[PART_SELF] && !view->is_derived)
		return ANSWER_OWN;
	if (view->has[PART_SELF])
		return ANSWER_BLOCK;
	if (view->has[PART_AROUND] && view->around_len >= view->above_len)
		return ANSWER_BLOCK;
	return ANSWER_NOTHING;
}

static bool
is_dialled(const struct number_view *view)
{
	return view->dials[0] != '\0' && answer_find(view) <= ANSWER_BLOCK;
}

static void
print_line(const struct terminal *out, const char *label, const char *text)
{
	terminal_put(out, STYLE_DIM, label);
	terminal_plain(out, text);
	fputc('\n', out->out);
}

static void
print_number(const struct number_view *view, const struct terminal *out)
{
	struct reason text;

	if (view->aging[0] != '\0')
		reason_set(&text, "nobody, it rests until %s", view->aging);
	else if (view->ocn[0] == '\0')
		reason_set(&text, "nobody");
	else
		reason_set(&text, "%s%s%s", view->ocn,
		    view->carrier[0] != '\0' ? ", " : "", view->carrier);
	if (view->cut[0] ==
	    '\0') /* the holder is known only to the other servers */
		print_line(out, "holder ", text.text);
	print_line(out, "name   ", view->name);
	switch (answer_find(view)) {
	case ANSWER_OWN:
		print_line(out, "answer ", "its own records");
		break;
	case ANSWER_BLOCK:
		reason_set(&text, "from %s %s: no records of its own",
		    strchr(view->block, '*') != NULL ? "block" : "the number",
		    view->block);
		print_line(out, "answer ", text.text);
		break;
	case ANSWER_CUT:
		reason_set(&text,
		    "from other servers: all numbers that begin with %s are "
		    "delegated",
		    view->cut);
		print_line(out, "answer ", text.text);
		break;
	case ANSWER_REDIRECT:
		reason_set(&text,
		    "from another name: the DNAME at %s redirects all numbers "
		    "that begin with it",
		    view->redirect);
		print_line(out, "answer ", text.text);
		break;
	case ANSWER_NOTHING:
		print_line(out, "answer ",
		    view->has[PART_AROUND] ?
			"none: it has no records of its own, and begins with a "
			"shorter number that has some" :
			"none: it has no records of its own");
		break;
	}
	if (is_dialled(view))
		print_line(out, "dials  ", view->dials);
}

static void
print_json(struct number_view *view)
{
	static const char *const words[] = {
		[ANSWER_OWN] = "own",
		[ANSWER_BLOCK] = "block",
		[ANSWER_CUT] = "delegated",
		[ANSWER_REDIRECT] = "redirected",
		[ANSWER_NOTHING] = "nothing",
	};

	message_set_text(view->json, "answer", words[answer_find(view)]);
	if (view->ocn[0] != '\0')
		message_set_text(view->json, "holder", view->ocn);
	message_set_text(view->json, "aging", view->aging);
	if (is_dialled(view))
		message_set_text(view->json, "dials", view->dials);
	if (view->cut[0] != '\0')
		message_set_text(view->json, "delegated", view->cut);
	message_print(view->json, stdout);
}

bool
number_view_print(struct number_view *view)
{
	const struct terminal out = terminal_of(stdout);
	bool is_found = view->cut[0] != '\0' || view->redirect[0] != '\0';

	for (unsigned i = 0; i < PART_PRINTED; i++)
		is_found = is_found || view->has[i];
	if (view->json != NULL) {
		print_json(view);
		return is_found;
	}
	if (!is_found || fflush(view->body.out) != 0)
		return false;
	terminal_put(&out, STYLE_TITLE, view->title);
	putchar('\n');
	if (view->is_number)
		print_number(view, &out);
	fputs(view->text, stdout);
	return true;
}
