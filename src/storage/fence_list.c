/*
 * Persists the list of fenced registrars, so that a fence survives a restart.
 */
#include "storage/fence_list.h"

#include "base/check.h"
#include "base/sys/file.h"
#include "storage/state_dir.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* Each line has up to ten digits. */
enum { TEXT_CAP = REGISTRARS_MAX * 11 + 1 };

bool
fence_list_has(const struct fence_list *list, uint32_t registrar)
{
	for (size_t i = 0; i < list->n; i++) {
		if (list->registrars[i] == registrar)
			return true;
	}
	return false;
}

void
fence_list_set(struct fence_list *list, uint32_t registrar, bool is_fenced,
    const struct registrar_table *members)
{
	size_t n = 0;

	require(registrar != 0);
	for (size_t i = 0; i < list->n; i++) {
		uint32_t one = list->registrars[i];
		if (one != registrar && registrar_by_id(members, one) != NULL)
			list->registrars[n++] = one;
	}
	/* it fits: all entries are members, and so is this one */
	if (is_fenced && n < REGISTRARS_MAX)
		list->registrars[n++] = registrar;
	list->n = n;
}

static char *
path_of(char out[STATE_FILE_MAX], const char *state)
{
	snprintf(out, STATE_FILE_MAX, "%s/fenced", state);
	return out;
}

/* Read the lines. @return false: one is not the id of a registrar. */
static bool
read_lines(struct fence_list *out, const char *at)
{
	while (*at != '\0') {
		char *end;
		unsigned long id = strtoul(at, &end, 10);
		if (*end != '\n' || id == 0 || id > UINT32_MAX || out->n == REGISTRARS_MAX)
			return false;
		out->registrars[out->n++] = (uint32_t)id;
		at = end + 1;
	}
	return true;
}

enum status
fence_list_load(struct fence_list *out, const char *state, struct reason *reason)
{
	char text[TEXT_CAP] = "";
	char path[STATE_FILE_MAX];
	size_t len = 0;

	*out = (struct fence_list){ .n = 0 };
	enum status status = file_load(path_of(path, state), text, sizeof text - 1, &len, reason);
	if (status == ERR_NOT_FOUND)
		return OK;
	if (status != ERR_TOO_LONG && status != OK)
		return status;
	if (status == OK && read_lines(out, text))
		return OK;
	reason_set(reason,
	    "%s is corrupt: remove it, start again, and run 'e164ctl fence' for each registrar "
	    "that was fenced",
	    path);
	return ERR_CORRUPT;
}

enum status
fence_list_save(const struct fence_list *list, const char *state, struct reason *reason)
{
	char text[TEXT_CAP];
	char path[STATE_FILE_MAX];
	size_t len = 0;

	for (size_t i = 0; i < list->n; i++)
		len += (size_t)snprintf(
		    text + len, sizeof text - len, "%" PRIu32 "\n", list->registrars[i]);
	return file_replace(&file_ops_system, path_of(path, state), text, len, reason);
}
