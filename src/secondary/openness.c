/*
 * Decides from the primaries' answers whether the registry is closed, and keeps that on disk.
 */
#include "secondary/openness.h"

#include "base/sys/file.h"

#include <stdio.h>
#include <string.h>

static const char OPEN[] = "open\n";
static const char CLOSED[] = "closed\n";

void
openness_load(struct registry_openness *out, const char *copy_path)
{
	char text[sizeof CLOSED] = "";
	struct reason unused;
	size_t len = 0;

	*out = (struct registry_openness){ .is_closed = false };
	(void)snprintf(out->path, sizeof out->path, "%s.access", copy_path);
	const enum status status = file_load(out->path, text, sizeof text - 1, &len, &unused);
	if (status == ERR_NOT_FOUND || (status == OK && strcmp(text, OPEN) == 0))
		return;
	out->is_closed = out->is_closed_on_disk = true;
	log_event(LOG_REGISTRY_CLOSED, NULL, 0);
}

void
openness_judge(struct registry_openness *openness, const struct primary *primaries, size_t n,
    bool is_in_service)
{
	const bool was_closed = openness->is_closed;
	size_t n_open = 0;
	size_t n_closed = 0;

	for (size_t i = 0; i < n; i++) {
		n_open += primaries[i].openness == OPENNESS_OPEN;
		n_closed += primaries[i].openness == OPENNESS_CLOSED;
	}
	if (n_open > 0)
		openness->is_closed = false;
	else if (n_closed > 0 && (n_closed == n || !is_in_service))
		openness->is_closed = true;
	if (openness->is_closed != was_closed)
		log_event(was_closed ? LOG_REGISTRY_OPEN : LOG_REGISTRY_CLOSED, NULL, 0);
}

void
openness_save(struct registry_openness *openness)
{
	const char *text = openness->is_closed ? CLOSED : OPEN;
	struct reason reason = { "" };

	/* A write that has failed may still have replaced the file, so repeat it in any case. */
	if (openness->is_closed == openness->is_closed_on_disk && !openness->is_unsaved)
		return;
	if (file_replace(&file_ops_system, openness->path, text, strlen(text), &reason) == OK) {
		openness->is_closed_on_disk = openness->is_closed;
		openness->is_unsaved = false;
	} else if (!openness->is_unsaved) {
		log_reason(LOG_COPY_UNSAVED, reason.text);
		openness->is_unsaved = true;
	}
}
