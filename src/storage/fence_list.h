/*
 * The list of peers whose traffic this registrar blocks, because the operator has fenced them with
 * `e164ctl member fence`. The file <state>/fenced has their ids, 4 bytes each, and a checksum. Ids
 * are never reused, so it does no harm if the id of a former member stays in the list. Any thread
 * may call these functions.
 */
#ifndef STORAGE_FENCE_LIST_H
#define STORAGE_FENCE_LIST_H

#include "base/reason.h"
#include "base/status.h"
#include "model/registrar.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct fence_list {
	uint32_t registrars[REGISTRARS_MAX];
	size_t n;
};

/* Whether a registrar is fenced. */
bool fence_list_has(const struct fence_list *list, uint32_t registrar);

/* Fence or unfence a registrar. This also removes from the list all registrars that have left the
 * cluster. */
void fence_list_set(struct fence_list *list, uint32_t registrar, bool is_fenced,
    const struct registrar_table *members);

/*
 * Load the list. @param state the state directory.
 * @return OK, also if there is no file; ERR_CORRUPT, ERR_BUSY, ERR_IO with
 * reason.
 */
enum status fence_list_load(struct fence_list *out, const char *state, struct reason *reason);

/* Save the list. @return as file_replace. */
enum status fence_list_save(
    const struct fence_list *list, const char *state, struct reason *reason);

#endif
