/*
 * Reads the cluster version (model/version.h) from the store. Any thread.
 */
#ifndef STORAGE_STORED_VERSION_H
#define STORAGE_STORED_VERSION_H

#include "storage/store/store.h"

/* Read the version after the last slot that was submitted to the store.
 * @return OK; as store_get and version_check; with reason. */
enum status stored_version(uint8_t *out, struct store *store, struct reason *reason);

#endif
