/* Finds and replaces retired hosts (retired_hosts.h). The zone tells which hosts are in use, and
 * the history which ones the carrier has left. Hosts are compared in lower case, without a port. */
#include "api/numbers/retired_hosts.h"

#include "api/history/history.h"
#include "api/numbers/number_lookup.h"
#include "base/text.h"
#include "dns/rdata.h"
#include "model/aging.h"
#include "model/backup_route.h"
#include "nameserver/image_states.h"
#include "zone/carrier_table.h"
#include "zone/sieve.h"
#include "zone/walk.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum {
	HOST_TEXT = 256,
	PAGE_EVENTS = 5000,
	/* The search of the history gives up after about two seconds. See PAGE_WORK_MAX. */
	SEARCH_WORK_MAX = 30 * PAGE_WORK_MAX,
	EVENT_WORK = 200, /* the cost of reading the values of one event */
};

/* --- hosts in texts */

/* Return the host name, or the IPv6 address in brackets, with which a text begins. */
static struct blob
leading_host(struct blob text)
{
	size_t n = 0;

	if (text.len > 0 && text.data[0] == '[') {
		for (n = 1; n < text.len &&
		    (isxdigit(text.data[n]) || text.data[n] == ':' || text.data[n] == '.');)
			n++;
		return (struct blob){ text.data, n < text.len && text.data[n] == ']' ? n + 1 : 0 };
	}
	while (n < text.len &&
	    (isalnum(text.data[n]) || text.data[n] == '.' || text.data[n] == '-' ||
		text.data[n] == '_'))
		n++;
	return (struct blob){ text.data, n };
}

/* Find the host of the SIP URI in a template or regular expression. @return empty if none. */
static struct blob
find_host(struct blob text)
{
	size_t at = 0;

	for (size_t i = 0; i < text.len; i++) {
		const char *rest = (const char *)text.data + i;
		if (at > 0 && *rest == '@')
			at = i + 1;
		else if (at == 0 && text.len - i > 4 && strncasecmp(rest, "sip:", 4) == 0)
			at = i + 4;
		else if (at == 0 && text.len - i > 5 && strncasecmp(rest, "sips:", 5) == 0)
			at = i + 5;
	}
	if (at == 0)
		return (struct blob){ .len = 0 };
	return leading_host((struct blob){ text.data + at, text.len - at });
}

static const char *
host_text(char out[HOST_TEXT], struct blob host)
{
	size_t n = 0;

	for (; n < host.len && n + 1 < HOST_TEXT; n++)
		out[n] = (char)tolower(host.data[n]);
	out[n] = '\0';
	return out;
}

/* Return the regular expression of a record, or nothing if the record is not a SIP route. */
static struct blob
regexp_of(uint16_t type, struct blob rdata)
{
	uint32_t rank;
	size_t at = sizeof rank;

	if (!sip_route_rank(&rank, type, rdata))
		return (struct blob){ .len = 0 };
	at += 1U + rdata.data[at]; /* the flags */
	at += 1U + rdata.data[at]; /* the service */
	return (struct blob){ rdata.data + at + 1, rdata.data[at] };
}

/* --- hosts in use */

/* The hosts of one carrier that may be retired. */
struct suspects {
	struct http_call *call;
	const char *ocn;
	/* For each host, an object whose keys are the numbers that would route to it. */
	json_t *hosts;
};

/* Whether some records route to a suspect. @param acquits whether to remove those suspects. */
static bool
has_suspect(struct suspects *suspects, struct blob rrsets, bool acquits)
{
	struct rrset routes = { .count = 0 };
	char host[HOST_TEXT];
	bool is_found = false;
	struct blob rdata;

	(void)rrset_find(rrsets, TYPE_NAPTR, &routes);
	while (rrset_next_rdata(&routes.rdatas, &rdata)) {
		host_text(host, find_host(regexp_of(TYPE_NAPTR, rdata)));
		is_found |= json_object_get(suspects->hosts, host) != NULL;
		if (acquits)
			json_object_del(suspects->hosts, host);
	}
	return is_found;
}

static bool
sift(void *arg, struct blob rrsets, const char *holder)
{
	(void)holder;
	return has_suspect(arg, rrsets, false);
}

static void
acquit_at(struct suspects *suspects, const struct image_version *version, struct owner owner)
{
	struct arena *arena = &suspects->call->arena;
	const struct arena_mark mark = arena_mark(arena);
	struct node node;

	image_get(version, owner_blob(&owner), arena, &node);
	(void)has_suspect(suspects, node.rrsets, true);
	arena_rewind(arena, &mark);
}

/* Remove the suspects to which a number, an entry or the default of the carrier routes. */
static void
acquit_used(struct suspects *suspects, const struct image_version *version)
{
	const struct carrier_defaults *defaults = carrier_table_find(version, suspects->ocn);
	struct sieve *sieve = arena_alloc(&suspects->call->arena, sizeof *sieve);
	struct selection selection = { .has_entries = true, .sieve = sieve };
	struct numbers_walk walk;
	struct image_number name;
	char host[HOST_TEXT];

	if (defaults != NULL && defaults->route_len > 0) {
		const struct blob route = { defaults->route, defaults->route_len };
		json_object_del(
		    suspects->hosts, host_text(host, find_host(regexp_of(TYPE_NAPTR, route))));
	}
	memset(sieve, 0, sizeof *sieve);
	sieve->test = sift;
	sieve->arg = suspects;
	ocn_copy(selection.holder, blob_of_text(suspects->ocn));
	numbers_begin(&walk, version, &selection);
	while (json_object_size(suspects->hosts) > 0 && numbers_find_next(&walk, &name)) {
		if (name.is_marked && name.has_entries)
			acquit_at(
			    suspects, version, entry_owner(name.tn, blob_of_text(suspects->ocn)));
		if (name.is_marked)
			acquit_at(suspects, version, numbers_owner(name.tn, name.is_block));
	}
	arena_fini(&sieve->arena);
}

/* --- hosts that the carrier has left */

/* Select releases, and the changes that may have touched a route. */
static bool
is_relevant(void *arg, const struct history_entry *entry, const struct history_event *event)
{
	static const char *const words[] = { "route", "backup_route", "naptr", "NAPTR",
		"default_route" };

	(void)arg;
	(void)entry;
	for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
		if (history_event_names(event, words[i]))
			return true;
	}
	return event->kind == EVENT_RELEASED && event->from[0] != '\0';
}

/* Forget a number, because the search has reached its release. */
static void
pass_release(struct suspects *suspects, const struct history_event *event)
{
	char number[SUBJECT_TEXT];

	subject_format(number, (struct subject){ event->number, event->is_block });
	for (void *at = json_object_iter(suspects->hosts), *next; at != NULL; at = next) {
		json_t *numbers = json_object_iter_value(at);
		next = json_object_iter_next(suspects->hosts, at);
		if (json_object_del(numbers, number) == 0 && json_object_size(numbers) == 0)
			json_object_del(suspects->hosts, json_object_iter_key(at));
	}
}

/* List the hosts in the old (0) or new (1) routes of an event's `changes`, as an object's keys. */
static json_t *
list_hosts(const json_t *changes, size_t side)
{
	static const char *const names[] = { "route", "default_route", "backup_route", "naptr" };
	json_t *hosts = json_object();
	char host[HOST_TEXT];

	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		const json_t *value = json_array_get(json_object_get(changes, names[i]), side);
		const size_t n = json_is_array(value) ? json_array_size(value) : 1;
		for (size_t k = 0; k < n; k++) {
			const char *text = json_string_value(
			    json_is_array(value) ? json_array_get(value, k) : value);
			if (text != NULL &&
			    host_text(host, find_host(blob_of_text(text)))[0] != '\0')
				json_object_set_new(hosts, host, json_null());
		}
	}
	return hosts;
}

/* Refuse the call. It names no `number`, or a client would try the other numbers one by one.
 * @param successor the host that has replaced `host`, or NULL. */
static void
refuse_retired(struct suspects *suspects, const char *host, const char *successor)
{
	json_t *numbers = json_object_get(suspects->hosts, host);

	http_refuse_with(suspects->call, 409, ERROR_CODE_REROUTES,
	    http_problem("/hosts",
		"%s would route to %s, which its carrier has stopped using since the release: add "
		"--host %s=%s ('hosts' in the API), or name the same host twice to keep it",
		json_object_iter_key(json_object_iter(numbers)), host, host,
		successor != NULL ? successor : "NEW"));
}

/* Refuse the call if an event has changed a route away from a suspect. Deleting an entry does not
 * count, because that is how a carrier tidies up after a customer.
 * @return false if the call has been refused. */
static bool
check_change(
    struct suspects *suspects, struct history_values *values, const struct event_item *item)
{
	json_t *event = json_object();
	bool is_fine = true;

	history_values_add(values, event, item);
	values->work += EVENT_WORK;
	json_t *before = list_hosts(json_object_get(event, "changes"), 0);
	json_t *after = list_hosts(json_object_get(event, "changes"), 1);
	const char *successor = json_object_iter_key(json_object_iter(after));
	for (void *at = json_object_iter(before); at != NULL && is_fine;
	    at = json_object_iter_next(before, at)) {
		const char *host = json_object_iter_key(at);
		is_fine = json_object_get(suspects->hosts, host) == NULL ||
		    json_object_get(after, host) != NULL ||
		    (item->event.is_block && successor == NULL);
		if (!is_fine)
			refuse_retired(suspects, host, successor);
	}
	json_decref(before);
	json_decref(after);
	json_decref(event);
	return is_fine;
}

/* Read the carrier's events backward, as far as the releases.
 * @return false if the call has been refused. */
static bool
check_history(struct suspects *suspects)
{
	struct http_call *call = suspects->call;
	struct event_query query = { .is_authority = true,
		.kinds = EVENT_BIT(EVENT_CHANGED) | EVENT_BIT(EVENT_CARRIER_CHANGED) |
		    EVENT_BIT(EVENT_RELEASED),
		.select = is_relevant,
		.is_newest_first = true,
		.cursor.slot = UINT64_MAX,
		.last = service_history_last(call->service),
		.limit = PAGE_EVENTS };
	struct history_values values = { .call = call };
	struct history_page page = { .has_more = true };
	bool is_fine = true;

	ocn_copy(query.carrier, blob_of_text(suspects->ocn));
	arena_init(&values.arena);
	while (is_fine && page.has_more && json_object_size(suspects->hosts) > 0 &&
	    values.work < SEARCH_WORK_MAX) {
		const enum status status = history_page_read(&page, call->service, &query);
		is_fine = status == OK || http_fail(call, status, NULL);
		for (size_t i = 0; is_fine && i < page.n && json_object_size(suspects->hosts) > 0;
		    i++) {
			if (page.items[i].event.kind == EVENT_RELEASED)
				pass_release(suspects, &page.items[i].event);
			else
				is_fine = check_change(suspects, &values, &page.items[i]);
		}
		free(page.items);
		values.work += page.work;
		query.cursor = page.next;
	}
	arena_fini(&values.arena);
	return is_fine;
}

/* --- saved routes */

struct review {
	struct http_call *call;
	const struct image_version *version;
	json_t *replacements; /* the member `hosts`, with its keys in lower case */
	json_t *carriers;     /* for each OCN, the `hosts` of its struct suspects */
	struct image_states states;
};

static bool
is_host(const char *text)
{
	return text != NULL && text[0] != '\0' && strlen(text) < HOST_TEXT &&
	    leading_host(blob_of_text(text)).len == strlen(text);
}

/* @return false if the call has been refused. */
static bool
read_replacements(struct review *review)
{
	json_t *hosts = json_object_get(review->call->body, "hosts");
	bool is_valid = hosts == NULL || json_is_object(hosts);
	char host[HOST_TEXT];

	for (void *at = json_object_iter(hosts); at != NULL && is_valid;
	    at = json_object_iter_next(hosts, at)) {
		const char *old = json_object_iter_key(at);
		is_valid = is_host(old) && is_host(json_string_value(json_object_iter_value(at)));
		json_object_set(review->replacements, host_text(host, blob_of_text(old)),
		    json_object_iter_value(at));
	}
	return is_valid ||
	    http_refuse(review->call, 422, ERROR_CODE_INVALID_VALUE, "/hosts",
		"expected old and new hosts such as sbc2.example, without sip: or a port");
}

/* Add the changes that give a route another host. @return false if the call has been refused. */
static bool
replace_host(
    struct http_call *call, struct blob owner, const struct record *route, const char *host)
{
	const struct blob rdata = route->rdata;
	const struct blob regexp = regexp_of(route->type, rdata);
	const struct blob old = find_host(regexp);
	const size_t head = (size_t)(old.data - rdata.data);
	const size_t len = strlen(host);

	if (regexp.len - old.len + len > UINT8_MAX)
		return http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, "/hosts",
		    "a route to %.60s would be too long: use a shorter name", host);
	uint8_t *bytes = arena_alloc(&call->arena, rdata.len + len);
	struct writer w = writer_make(bytes, rdata.len + len);
	write_bytes(&w, rdata.data, head);
	write_bytes(&w, host, len);
	write_bytes(&w, old.data + old.len, rdata.len - head - old.len);
	bytes[regexp.data - rdata.data - 1] = (uint8_t)(regexp.len - old.len + len);
	http_change_add(
	    call, SECTION_UPDATE, (struct request_rr){ owner, TYPE_NAPTR, CLASS_NONE, 0, rdata });
	http_change_add(call, SECTION_UPDATE,
	    (struct request_rr){
		owner, TYPE_NAPTR, CLASS_IN, route->ttl, { bytes, writer_len(&w) } });
	return true;
}

/* Return an object's member, which is created as an empty object if it is missing. */
static json_t *
member_of(json_t *object, const char *name)
{
	if (json_object_get(object, name) == NULL)
		json_object_set_new(object, name, json_object());
	return json_object_get(object, name);
}

/* Replace or note the hosts in the saved routes of a name. Skip it if the client may not reinstate
 * it, which the rules will say.
 * @param released the name itself, or the number that it extends.
 * @return false if the call has been refused. */
static bool
review_name(struct review *review, struct owner owner, struct subject released)
{
	struct http_call *call = review->call;
	char number[SUBJECT_TEXT];
	char carrier[OCN_TEXT];
	char host[HOST_TEXT];
	struct owner saved;
	struct blob value;
	struct node node;
	size_t n;

	image_get(review->version, owner_blob(&owner), &call->arena, &node);
	if (!attribute_in(node.rrsets, ATTRIBUTE_AGING_UNTIL, &value) || !date_is_valid(value))
		return true;
	aging_owner(&saved, owner_blob(&owner), value);
	const enum status status =
	    service_get(call->service, owner_blob(&saved), &call->arena, &node);
	if (status != OK)
		return http_fail(call, status, NULL);
	if (!attribute_in(node.rrsets, ATTRIBUTE_OCN, &value) || !ocn_is_valid(value) ||
	    (call->actor.role != ROLE_AUTHORITY && !blob_is(value, call->actor.ocn)))
		return true;
	ocn_copy(carrier, value);
	const struct record *records = rrsets_list(&call->arena, node.rrsets, &n, 0);
	for (size_t i = 0; i < n; i++) {
		if (host_text(host, find_host(regexp_of(records[i].type, records[i].rdata)))[0] ==
		    '\0')
			continue;
		const char *successor =
		    json_string_value(json_object_get(review->replacements, host));
		if (successor == NULL)
			json_object_set_new(member_of(member_of(review->carriers, carrier), host),
			    subject_format(number, released), json_null());
		else if (strcasecmp(successor, host) != 0 &&
		    !replace_host(call, owner_blob(&owner), &records[i], successor))
			return false;
	}
	return true;
}

/* Review a subject with its extensions. @return false if the call has been refused. */
static bool
review_subject(struct review *review, struct subject subject)
{
	const struct selection selection = { .prefix = subject.tn };
	struct numbers_walk walk;
	struct image_number name;
	const struct number_state state = image_states_find(&review->states, subject);

	if (state.status != NUMBER_AGING || state.stored.kind == NUMBERING_EXTENSION)
		return true;
	bool is_fine = review_name(review, numbers_owner(subject.tn, subject.is_block), subject);
	if (subject.is_block)
		return is_fine;
	numbers_begin(&walk, review->version, &selection);
	while (is_fine && numbers_find_next(&walk, &name)) {
		if (name.is_extension)
			is_fine =
			    review_name(review, numbers_owner(name.tn, name.is_block), subject);
	}
	return is_fine;
}

bool
retired_hosts_apply(struct number_edit *edit)
{
	struct http_call *call = edit->call;
	struct review review = { .call = call, .version = http_version_acquire(call) };

	if (review.version == NULL) {
		http_version_release(call);
		return http_refuse_no_zone(call);
	}
	review.replacements = json_object();
	review.carriers = json_object();
	image_states_init(&review.states, review.version);
	bool is_fine = read_replacements(&review);
	for (size_t i = 0; i < edit->n_subjects && is_fine; i++)
		is_fine = review_subject(&review, edit->subjects[i]);
	/* The console shows the routes and asks before it reinstates, and cannot send `hosts`. */
	for (void *at = json_object_iter(review.carriers);
	    at != NULL && is_fine && !call->is_session;
	    at = json_object_iter_next(review.carriers, at)) {
		struct suspects suspects = { call, json_object_iter_key(at),
			json_object_iter_value(at) };
		acquit_used(&suspects, review.version);
		is_fine = check_history(&suspects);
	}
	image_states_fini(&review.states);
	http_version_release(call);
	json_decref(review.replacements);
	json_decref(review.carriers);
	return is_fine;
}
