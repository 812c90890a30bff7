/*
 * Persists the list of fenced registrars, so that a fence survives a restart.
 */
#include "storage/fence_list.h"

#include "base/check.h"
#include "base/sys/file.h"
#include "storage/checksum_file.h"
#include "storage/state_dir.h"

#include <stdio.h>

enum { ID_LEN = 4, FILE_MAX = REGISTRARS_MAX * ID_LEN + HASH_LEN };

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
		uint32_t id = list->registrars[i];
		if (id != registrar && registrar_by_id(members, id) != NULL)
			list->registrars[n++] = id;
	}
	/* There is always space, because `registrar` and all remaining entries are distinct members
	 * of the cluster. */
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

enum status
fence_list_load(struct fence_list *out, const char *state, struct reason *reason)
{
	uint8_t data[FILE_MAX];
	char path[STATE_FILE_MAX];
	struct blob ids;

	*out = (struct fence_list){ .n = 0 };
	enum status status =
	    checksum_file_load(&ids, path_of(path, state), data, sizeof data, reason);
	if (status == ERR_CORRUPT)
		reason_set(reason,
		    "%s is corrupt: remove it, start again, and run 'e164ctl member fence' for "
		    "each registrar that was fenced",
		    path);
	if (status != OK)
		return status == ERR_NOT_FOUND ? OK : status;
	for (size_t at = 0; at + ID_LEN <= ids.len; at += ID_LEN)
		out->registrars[out->n++] = get_u32(data + at);
	return OK;
}

enum status
fence_list_save(const struct fence_list *list, const char *state, struct reason *reason)
{
	uint8_t data[FILE_MAX];
	struct writer w = writer_make(data, sizeof data);
	char path[STATE_FILE_MAX];

	for (size_t i = 0; i < list->n; i++)
		write_u32(&w, list->registrars[i]);
	checksum_file_finish(&w, data);
	return file_replace(&file_ops_system, path_of(path, state), data, writer_len(&w), reason);
}
