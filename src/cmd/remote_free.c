/*
 * Asks for the whole prefix first. If that has more free numbers than fit into
 * an answer, and too few of them match, it asks for longer prefixes one by
 * one.
 */
#include "cmd/remote_free.h"

#include "base/check.h"
#include "cmd/remote.h"
#include "dns/rcode.h"
#include "dns/rdata.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

enum { QUERIES_MAX = 2000 }; /* for one command */

struct search {
	const struct free_wanted *wanted;
	struct message *found;
	struct remote remote;
	struct remote_message m;
	struct remote_reply reply;
	unsigned n_queries;
	bool exists; /* there is an open pool */
};

static bool
is_enough(const struct search *search)
{
	return message_count(search->found, "numbers") >= search->wanted->count;
}

/* Take a number if it is wanted. */
static void
take(struct search *search, const char *digits)
{
	const struct free_wanted *wanted = search->wanted;
	char text[TN_TEXT_MAX];

	if (is_enough(search) ||
	    (wanted->digits > 0 && strlen(digits) != wanted->digits) ||
	    (wanted->like != NULL && fnmatch(wanted->like, digits, 0) != 0))
		return;
	snprintf(text, sizeof text, "+%.15s", digits);
	message_append_text(search->found, "numbers", text);
}

/* Go through the records of an answer.
 * @param is_all take the numbers. @return whether there are more of them. */
static bool
read_answer(struct search *search, bool must_take)
{
	const struct message *m = &search->reply.message;
	size_t at = message_records(m);
	bool has_more = false;

	for (unsigned i = 0; i < m->counts[SECTION_ANSWER]; i++) {
		struct message_rr rr;
		char text[TN_DIGITS_MAX + 1];
		at = message_rr_at(m, at, &rr);
		size_t len = rr.rdlen == 0 ? 0 : m->bytes[rr.rdata];
		if (rr.type != TYPE_TXT || len >= sizeof text)
			continue;
		memcpy(text, m->bytes + rr.rdata + 1, len);
		text[len] = '\0';
		if (strcmp(text, "more") == 0)
			has_more = true;
		else if (must_take)
			take(search, text);
	}
	return has_more;
}

static struct dname
page_name(const struct search *search, struct tn prefix)
{
	char text[TN_DIGITS_MAX + 8];
	struct dname name = { 0 };

	(void)tn_digits(text, prefix);
	strcat(text, ".free");
	if (dname_parse(&name, text, strlen(text), &search->remote.zone) != OK)
		name = search->remote.zone; /* too long: it has no TXT */
	return name;
}

/* Ask for a prefix, and for longer ones if it has more. */
static enum status
look(struct search *search, struct tn prefix, struct reason *reason)
{
	const struct dname name = page_name(search, prefix);
	bool is_first = search->n_queries == 0;

	if (is_enough(search) || ++search->n_queries > QUERIES_MAX)
		return OK;
	remote_begin(&search->m, OPCODE_QUERY, &name, TYPE_TXT, CLASS_IN);
	enum status status = remote_ask(&search->remote, &search->m,
	    &search->reply, reason);
	if (status != OK)
		return status;
	if (search->reply.rcode == RCODE_NXDOMAIN)
		return OK;
	if (search->reply.rcode != RCODE_NOERROR) {
		reason_set(reason, "%s answers %s", search->remote.text,
		    rcode_mnemonic(search->reply.rcode));
		return ERR_BUSY;
	}
	search->exists = true;
	/* A partial answer begins at a random number. Use it only if it is the
	 * first answer and has enough numbers: longer prefixes would repeat
	 * them. */
	bool has_more = read_answer(search, false);
	if (has_more && is_first && search->wanted->like == NULL &&
	    search->reply.message.counts[SECTION_ANSWER] >
		search->wanted->count)
		has_more = false;
	if (!has_more)
		(void)read_answer(search, true);
	for (unsigned digit = 0; has_more && digit <= 9 && status == OK;
	     digit++) {
		struct tn longer = prefix;
		if (tn_push(&longer, digit))
			status = look(search, longer, reason);
	}
	return status;
}

enum status
remote_free(const struct tool *tool, const struct free_wanted *wanted,
    struct message *found, struct reason *reason)
{
	struct search *search = calloc(1, sizeof *search);

	if (search == NULL)
		check_fail("memory", "free", __FILE__, __LINE__);
	search->wanted = wanted;
	search->found = found;
	enum status status = remote_open(&search->remote, tool, reason);
	if (status == OK)
		status = look(search, wanted->prefix, reason);
	if (status == OK && message_count(found, "numbers") == 0) {
		reason_set(reason,
		    search->exists ?
			"no such number is free" :
			"no pool is open at this prefix, around or below it");
		status = ERR_NOT_FOUND;
	}
	remote_close(&search->remote);
	free(search);
	return status;
}
