/*
 * `pool open`, `pool close`, `pool list`: which numbers carriers may allocate.
 */
#include "e164ctl/tool.h"

#include "dns/rdata.h"
#include "api/csv/row.h"
#include "model/attribute.h"
#include "model/error_code.h"
#include "model/scope.h"

#include <getopt.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#define OPEN                                                                   \
	{                                                                      \
		(const uint8_t *)"\11pool=open", 10                            \
	}

enum { ATTRIBUTES_MAX = 4 }; /* pool=, digits=, block= and aging= */
enum { VALUE_MAX = 16 };     /* bytes of an option's value */

/* Add or delete attributes of the pool whose prefix is `text`. The first one is
 * pool=open. */
static int
change_pool(const struct tool *tool, const char *text, uint16_t rclass,
    uint32_t ttl, const struct blob *attributes, size_t n)
{
	struct request_rr rrs[ATTRIBUTES_MAX];
	struct reason reason = { "" };
	struct answer answer;
	struct tn prefix;

	if (text == NULL || !tool_prefix(tool, text, &prefix))
		return EXIT_USAGE;
	const struct owner owner = pool_owner(prefix);
	for (size_t i = 0; i < n; i++)
		rrs[i] = (struct request_rr){
			.owner = owner_blob(&owner),
			.type = TYPE_TXT,
			.rclass = rclass,
			.ttl = ttl,
			.rdata = attributes[i],
		};
	/* a pool that is closed must exist (RFC 2136 2.4.1) */
	const struct request_rr exists = { .owner = owner_blob(&owner),
		.type = TYPE_TXT,
		.rclass = CLASS_ANY };
	enum status status = tool_change(tool,
	    rclass == CLASS_NONE ? &exists : NULL, rrs, n, &answer, &reason);
	if (status == OK)
		status = answer.status;
	if (status != OK)
		return tool_fail(status,
		    reason.text[0] != '\0' ? &reason : &answer.reason);
	if (answer.rcode == 0) {
		char number[TN_TEXT_MAX];
		printf("the pool %s is %s\n", tn_format(number, prefix),
		    rclass == CLASS_IN ? "open" : "closed");
		return EXIT_DONE;
	}
	if (answer.error_code == ERROR_CODE_PREREQ_RRSET_MISSING) {
		fprintf(stderr,
		    "e164ctl: there is no pool %s; 'e164ctl pool list' "
		    "shows them\n",
		    text);
		return EXIT_REFUSED;
	}
	tool_refusal(&reason, &answer);
	return tool_fail(ERR_REFUSED, &reason);
}

/* The options of `pool open`, in the order of their values for getopt. */
static const struct {
	enum attribute_id id;
	const char *expected;
} pool_options[] = {
	{ ATTRIBUTE_DIGITS,
	    "--digits: expected a number of digits such as 11, or 10-13" },
	{ ATTRIBUTE_BLOCK, "--block: expected a number of digits, 1 to 16" },
	{ ATTRIBUTE_AGING, "--aging: expected a number of days, 0 to 3650" },
};

/* Write an attribute of a pool. @return false: it cannot have this value. */
static bool
write_attribute(uint8_t *rdata, size_t *len, enum attribute_id id,
    const char *text)
{
	struct blob value = blob_of_text(text);
	struct attribute attribute;
	struct reason reason;
	enum error_code error_code;

	if (value.len > VALUE_MAX)
		return false;
	*len = attribute_write(rdata, id, value);
	return attribute_read(&attribute, (struct blob){ rdata, *len }) &&
	    attribute_check(&attribute, NAME_POOL, &error_code, &reason) == OK;
}

int
run_pool_open(const struct tool *tool)
{
	static const struct option options[] = {
		{ "digits", required_argument, NULL, 0 },
		{ "block", required_argument, NULL, 1 },
		{ "aging", required_argument, NULL, 2 },
		{ NULL, 0, NULL, 0 },
	};
	uint8_t bytes[ATTRIBUTES_MAX][ATTRIBUTE_RDATA_MAX];
	struct blob attributes[ATTRIBUTES_MAX] = { OPEN };
	size_t n = 1;
	int n_rest = 0;
	int opt;

	while ((opt = tool_option(tool, options)) != -1) {
		size_t len = 0;
		if (opt == '?')
			return EXIT_USAGE;
		if (n == ATTRIBUTES_MAX ||
		    !write_attribute(bytes[n], &len, pool_options[opt].id,
			optarg))
			return tool_usage(tool, "%s",
			    pool_options[opt].expected);
		attributes[n] = (struct blob){ bytes[n], len };
		n++;
	}
	char **rest = tool_rest(tool, &n_rest);
	if (n_rest != 1)
		return tool_usage(tool, "expected one prefix");
	return change_pool(tool, rest[0], CLASS_IN, ROW_TTL_OCN, attributes, n);
}

int
run_pool_close(const struct tool *tool)
{
	static const struct blob open = OPEN;

	return change_pool(tool, tool_argument(tool, NULL, NULL, "one prefix"),
	    CLASS_NONE, 0, &open, 1);
}

/* Print the pool of a name below _pool if it is open, or append it to a JSON
 * list.
 * @param arg the list; NULL: print. */
static enum status
on_pool(void *arg, struct blob owner, const struct node *node)
{
	char prefix[LABEL_MAX + 1];
	struct rrset texts;
	struct blob rdata;
	struct blob value;

	if (owner.len <= 6 || owner_labels(owner) != 2 ||
	    !rrset_find(node->rrsets, TYPE_TXT, &texts))
		return OK;
	struct blob label = owner_last_label(owner);
	memcpy(prefix, label.data, label.len);
	prefix[label.len] = '\0';
	while (rrset_next_rdata(&texts.rdatas, &rdata)) {
		if (!attribute_is(rdata, ATTRIBUTE_POOL, &value) ||
		    !pool_is_open(value))
			continue;
		if (arg != NULL)
			message_append_text(arg, "pools", prefix);
		else
			puts(prefix);
	}
	return OK;
}

int
run_pool_list(const struct tool *tool)
{
	struct client_sink sink = { .node = on_pool };
	struct json_message *json = NULL;
	struct reason reason = { "" };
	bool is_json = false;

	if (!tool_is_plain(tool, "json", &is_json))
		return EXIT_USAGE;
	if (is_json) {
		json = message_create();
		message_set_list(json, "pools");
		sink.arg = json;
	}
	struct json_message *call = message_create();
	message_set_text(call, "verb", "walk");
	message_set_text(call, "top", "_pool");
	enum status status = tool_stream(tool, call, &sink, &reason);
	if (status == OK && is_json)
		message_print(json, stdout);
	message_destroy(call);
	message_destroy(json);
	return status == OK ? EXIT_DONE : tool_fail(status, &reason);
}
