/*
 * Answers a LOOKUP (socket_frame.h), with which an import compares its file
 * with the registry. Runs on the client's thread.
 */
#include "api/internal.h"

#include "nameserver/image_view.h"
#include "rules/pool_rule.h"

static bool
is_never_over(void *arg)
{
	(void)arg;
	return false;
}

/* Take the next name of a LOOKUP, and write what the registry has there. */
static enum status
answer_name(struct service *service, struct write_set *write_set,
    struct reader *names, struct writer *w)
{
	struct finding finding = { .owner.len = read_u8(names) };
	struct write_set_name *name;
	enum status status = OK;

	finding.owner.data = reader_advance(names, finding.owner.len);
	if (names->bad || !owner_is_valid(finding.owner))
		return ERR_MALFORMED;
	/* private names look empty, and are not vacant */
	const enum scope scope = owner_scope(finding.owner);
	if (scope == SCOPE_WHOIS) {
		status = service_get(service, finding.owner, write_set->arena,
		    &finding.node);
	} else if (scope == SCOPE_PUBLIC &&
	    (status = write_set_get(&name, write_set, finding.owner)) == OK) {
		finding.node = name->before;
		status = vacancy_find(&finding.vacancy, write_set, name);
	}
	if (status == OK)
		finding_write(w, &finding);
	return status == OK && w->bad ? ERR_TOO_LONG : status;
}

enum status
lookup_fill(struct service *service, struct reader *names, struct writer *w)
{
	const struct image_version
	    *version = publish_acquire_shared(service->publish);
	enum status status = OK;
	struct image_view view;
	struct write_set write_set;
	struct arena arena;

	if (version == NULL)
		return ERR_BUSY;
	arena_init(&arena);
	image_view_init(&view, version, is_never_over, NULL);
	write_set_init(&write_set, &arena, &view.view, 0);
	pool_lookup_begin(&write_set, &(struct request){ .n_changes = 0 });
	while (status == OK && !reader_done(names) &&
	    writer_len(w) < LOOKUP_DATA_LEN)
		status = answer_name(service, &write_set, names, w);
	arena_fini(&arena);
	publish_release_shared(service->publish, version);
	return status;
}
