/*
 * Simulates a process that is killed at a chosen system call, and a power
 * failure that loses unsynced data, sector by sector. Any thread may use the
 * files; there is one simulated process at a time.
 */
#ifndef UNIT_STORAGE_JOURNAL_CRASHING_H
#define UNIT_STORAGE_JOURNAL_CRASHING_H

#include "base/sys/file.h"

extern const struct file_ops crashing_files;

/* Begin with everything synced. @param seed of the random numbers. */
void crashing_begin(unsigned seed);

/* The next random number. */
unsigned crashing_dice(void);

/* Kill the process at its n-th call from now: that one and all later ones fail.
 * 0: never. */
void crashing_die_at(unsigned n);

/* Calls since crashing_die_at. */
unsigned crashing_calls(void);

enum crashing_loss { LOSE_SOME, LOSE_ALL };

/* A power failure: revert unsynced sectors, all of them or some at random. */
void crashing_lose(enum crashing_loss loss);

#endif
