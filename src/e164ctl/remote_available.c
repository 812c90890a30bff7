/*
 * Asks for the whole prefix first. If that has more free numbers than fit into
 * an answer, and too few of them match, it asks for longer prefixes one by
 * one.
 *
 * The unused numbers of an own block are those that the carrier's list lacks.
 * It also lacks those that rest or were ported away, so each is looked up.
 */
#include "e164ctl/remote_available.h"

#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "dns/message.h"
#include "dns/rdata.h"
#include "e164ctl/holdings_fetch.h"
#include "e164ctl/remote.h"
#include "model/subject.h"
#include "model/attribute.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

/* for one command */
enum { QUERIES_MAX = 20000, TRIED_MAX = 10 * 1000 * 1000 };

struct search {
	const struct available_wanted *wanted;
	struct json_message *found;
	struct remote remote;
	struct remote_message m;
	struct remote_reply reply;
	unsigned n_queries;
	bool exists; /* there is an open pool, or a block */
	/* --own: */
	struct tn *used; /* numbers and smaller blocks, in dialling order */
	size_t n_used;
	unsigned digits; /* of the block's numbers */
	unsigned n_tried;
};

static bool
is_enough(const struct search *search)
{
	return message_count(search->found, "numbers") >= search->wanted->count;
}

static bool
is_wanted(const struct available_wanted *wanted, const char *digits)
{
	return (wanted->digits == 0 || strlen(digits) == wanted->digits) &&
	    (wanted->like == NULL || fnmatch(wanted->like, digits, 0) == 0);
}

static void
add_number(struct search *search, const char *digits)
{
	char text[TN_TEXT_MAX];

	snprintf(text, sizeof text, "+%.15s", digits);
	if (!is_enough(search))
		message_append_text(search->found, "numbers", text);
}

/* Ask for the TXT records of a name. @return OK, also for NXDOMAIN. */
static enum status
ask(struct search *search, const struct dname *name, struct reason *reason)
{
	search->n_queries++;
	remote_begin(&search->m, OPCODE_QUERY, name, TYPE_TXT, CLASS_IN);
	enum status status = remote_ask(&search->remote, &search->m,
	    &search->reply, reason);
	if (status != OK || search->reply.rcode == RCODE_NOERROR ||
	    search->reply.rcode == RCODE_NXDOMAIN)
		return status;
	reason_set(reason, "%s answers %s", search->remote.text,
	    rcode_mnemonic(search->reply.rcode));
	return ERR_BUSY;
}

/* Whether the search ends here. */
static bool
is_over(struct search *search)
{
	if (search->n_queries >= QUERIES_MAX || search->n_tried >= TRIED_MAX)
		message_set_flag(search->found, "partial", true);
	return is_enough(search) || message_flag(search->found, "partial");
}

/* --- in pools */

/*
 * Go through the wanted numbers of an answer.
 * @param n_skipped take those after so many. @param has_more out: the page is
 * not whole. @return how many there are.
 */
static size_t
read_page(struct search *search, size_t n_skipped, bool *has_more)
{
	const struct message *m = &search->reply.message;
	size_t at = message_records(m);
	size_t n = 0;

	*has_more = false;
	for (unsigned i = 0; i < m->counts[SECTION_ANSWER]; i++) {
		struct message_rr rr;
		char text[TN_DIGITS_MAX + 1] = "";
		at = message_rr_at(m, at, &rr);
		if (rr.type != TYPE_TXT || rr.rdlen < 2 ||
		    rr.rdlen > sizeof text)
			continue;
		memcpy(text, m->bytes + rr.rdata + 1, rr.rdlen - 1u);
		if (strcmp(text, "more") == 0)
			*has_more = true;
		else if (text[strspn(text, "0123456789")] == '\0' &&
		    is_wanted(search->wanted, text) && n++ >= n_skipped)
			add_number(search, text);
	}
	return n;
}

/* @param top ".free" or "._pool". */
static struct dname
prefix_name(const struct search *search, struct tn prefix, const char *top)
{
	char text[TN_DIGITS_MAX + 8];
	struct dname name = { 0 };

	(void)tn_digits(text, prefix);
	strcat(text, top);
	if (dname_parse(&name, text, strlen(text), &search->remote.zone) != OK)
		name = search->remote.zone; /* too long: it has no TXT */
	return name;
}

/* Ask for a prefix, and for longer ones if it has more. */
static enum status
look(struct search *search, struct tn prefix, struct reason *reason)
{
	const struct dname name = prefix_name(search, prefix, ".free");
	bool is_first = search->n_queries == 0;
	bool has_more;

	if (is_over(search))
		return OK;
	enum status status = ask(search, &name, reason);
	if (status != OK || search->reply.rcode == RCODE_NXDOMAIN)
		return status;
	search->exists = true;
	size_t n = read_page(search, SIZE_MAX, &has_more);
	/* A page that is not whole is good only if it is the first and has
	 * enough: otherwise numbers would come twice. */
	if (is_first && n >= search->wanted->count) {
		size_t random;
		sec_random(&random, sizeof random);
		(void)read_page(search,
		    random % (n - search->wanted->count + 1), &has_more);
		return OK;
	}
	if (!has_more)
		(void)read_page(search, 0, &has_more);
	for (unsigned digit = 0; has_more && digit <= 9 && status == OK;
	     digit++) {
		struct tn longer = prefix;
		if (tn_push(&longer, digit))
			status = look(search, longer, reason);
	}
	return status;
}

/* --- in an own block */

/* The value of an attribute in the last answer; len 0: it has none. */
static struct blob
find_value(const struct search *search, enum attribute_id id)
{
	const struct message *m = &search->reply.message;
	size_t at = message_records(m);
	struct message_rr rr;
	struct blob value;

	for (unsigned i = 0; i < m->counts[SECTION_ANSWER]; i++) {
		at = message_rr_at(m, at, &rr);
		if (rr.type == TYPE_TXT &&
		    attribute_is((struct blob){ m->bytes + rr.rdata, rr.rdlen },
			id, &value))
			return value;
	}
	return (struct blob){ .data = NULL };
}

/* Ask whether the key's carrier holds a number or block. */
static enum status
is_held(bool *out, struct search *search, struct subject subject,
    struct reason *reason)
{
	const struct dname name = subject_name(subject, "", "",
	    &search->remote.zone);

	enum status status = ask(search, &name, reason);
	*out = status == OK && search->remote.ocn[0] != '\0' &&
	    blob_is(find_value(search, ATTRIBUTE_OCN), search->remote.ocn);
	return status;
}

static enum status
on_used(void *arg, struct blob owner, const struct node *node)
{
	struct search *search = arg;
	const struct name_class class = name_classify(owner);
	size_t n = search->n_used;

	(void)node;
	if (class.kind == NAME_BLOCK &&
	    tn_count(class.tn) <= tn_count(search->wanted->prefix))
		return OK;
	if (class.kind == NAME_NUMBER && search->digits == 0)
		search->digits = tn_count(class.tn);
	if ((n & (n - 1)) == 0)
		search->used = xrealloc(search->used,
		    (2 * n + 1) * sizeof *search->used);
	search->used[search->n_used++] = class.tn;
	return OK;
}

/* Take the unused numbers below a prefix.
 * @param next in, out: the first used one that is not before the prefix. */
static enum status
add_unused(struct search *search, struct tn prefix, size_t *next,
    struct reason *reason)
{
	char digits[TN_DIGITS_MAX + 1];
	enum status status = OK;
	bool is_own = false;

	while (*next < search->n_used &&
	    tn_compare(search->used[*next], prefix) < 0)
		++*next;
	bool has_used = *next < search->n_used &&
	    tn_is_prefix(prefix, search->used[*next]);
	bool is_number = tn_count(prefix) == search->digits;
	if (is_over(search) ||
	    (has_used &&
		(is_number || tn_compare(search->used[*next], prefix) == 0)))
		return OK;
	if (is_number) {
		search->n_tried++;
		(void)tn_digits(digits, prefix);
		if (is_wanted(search->wanted, digits))
			status = is_held(&is_own, search,
			    (struct subject){ .tn = prefix }, reason);
		if (is_own)
			add_number(search, digits);
		return status;
	}
	for (unsigned digit = 0; digit <= 9 && status == OK; digit++) {
		struct tn longer = prefix;
		if (tn_push(&longer, digit))
			status = add_unused(search, longer, next, reason);
	}
	return status;
}

static enum status
look_in_block(struct search *search, struct tn prefix, struct reason *reason)
{
	const struct subject block = { .tn = prefix, .is_block = true };
	struct digits_range range;
	size_t next = 0;

	enum status status = is_held(&search->exists, search, block, reason);
	if (status == OK && !search->exists) {
		reason_set(reason,
		    "this prefix is in no block of the key's carrier");
		return ERR_NOT_FOUND;
	}
	/* --digits tells the length, else a used number, else the pool */
	search->digits = (unsigned)search->wanted->digits;
	if (status == OK)
		status = holdings_fetch(&search->remote,
		    (struct selection){ .prefix = prefix }, on_used, search,
		    reason);
	for (unsigned n = tn_count(prefix);
	     n > 0 && search->digits == 0 && status == OK; n--) {
		const struct dname pool = prefix_name(search,
		    tn_prefix(prefix, n), "._pool");
		status = ask(search, &pool, reason);
		if (status != OK)
			break;
		struct blob value = find_value(search, ATTRIBUTE_DIGITS);
		if (value.len > 0 && pool_digits_read(&range, value))
			search->digits = range.max;
	}
	if (status == OK && search->digits < tn_count(prefix)) {
		reason_set(reason,
		    "say how many digits the numbers have, for example "
		    "--digits 11");
		return ERR_NOT_FOUND;
	}
	return status != OK ? status :
			      add_unused(search, prefix, &next, reason);
}

enum status
remote_available(const struct tool *tool, const struct available_wanted *wanted,
    struct json_message *found, struct reason *reason)
{
	struct search *search = xcalloc(1, sizeof *search);

	search->wanted = wanted;
	search->found = found;
	enum status status = remote_open(&search->remote, tool, reason);
	if (status == OK)
		status = (wanted->is_own ? look_in_block : look)(search,
		    wanted->prefix, reason);
	if (status == OK && message_count(found, "numbers") == 0) {
		reason_set(reason,
		    message_flag(found, "partial") ?
			"none was found in the part that was searched: use a "
			"longer prefix" :
			search->exists ?
			"no such number is free" :
			"no pool is open at this prefix, around or below it");
		status = ERR_NOT_FOUND;
	}
	remote_close(&search->remote);
	free(search->used);
	free(search);
	return status;
}
