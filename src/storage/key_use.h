/*
 * Tracks the day on which each key was last used. A registrar sees every change that was made with
 * a key, anywhere in the cluster. It sees the key's queries and zone transfers only if it serves
 * them itself. The days are not replicated, because a query must not trigger a write to the
 * cluster.
 *
 * The file `key-use` has 8 bytes for each key: 48 bits of a hash of its name,
 * and 16 bits of days since 1970. It is informational only.
 */
#ifndef STORAGE_KEY_USE_H
#define STORAGE_KEY_USE_H

#include "dns/name.h"

#include <stdint.h>

struct key_use;

/* Read the file of a state directory, if there is one. @return never NULL. */
struct key_use *key_use_open(const char *state);

/* Write the file if the day of any key has changed. Only one thread at a time may call this. */
void key_use_save(struct key_use *use);

/* Save and free the table. */
void key_use_close(struct key_use *use);

/* Record that a key was used. This takes no lock, and any thread may call it.
 * @param key the key's name, in lower case.
 * @param time_ms the time of the use, in ms since 1970. */
void key_use_note(struct key_use *use, const struct dname *key, uint64_t time_ms);

/* Get the day of the last use. Any thread may call it.
 * @return days since 1970, or 0 if no use is known. */
unsigned key_use_day(struct key_use *use, const struct dname *key);

#endif
