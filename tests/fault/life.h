/*
 * Stories of a registrar's life. Each runs in a process of its own while calls
 * fail, and notes every acknowledged change in memory that outlives the
 * process.
 */
#ifndef FAULT_LIFE_H
#define FAULT_LIFE_H

#include "base/reason.h"

#include <stdbool.h>

enum {
	LIFE_NUMBERS = 300, /* of an import */
	LIFE_BATCH = 10,    /* in one slot */
	LIFE_KEYS = 6,
	LIFE_DONE = 0, /* exit code: everything was done */
	LIFE_SAID = 1, /* exit code: ended with a reason */
};

/* Requests and answers of all processes of a run. */
struct life {
	char state[256];
	bool has_begun; /* init */
	bool is_asked[LIFE_NUMBERS];
	bool is_there[LIFE_NUMBERS];
	bool is_key_asked[LIFE_KEYS];
	bool is_key_there[LIFE_KEYS];
	struct reason said; /* why a process ended */
};

/* @param state the state directory. @return NULL: no memory. */
struct life *life_create(const char *state);

/* Mark the store as broken, as a failed write does. */
void life_break_store(const struct life *life);

/* A story. Ends the process. */
typedef void life_fn(struct life *life);

life_fn life_init;    /* init */
life_fn life_import;  /* start, an import, queries, stop */
life_fn life_keys;    /* start, keys made and revoked, queries, stop */
life_fn life_restart; /* start, queries, stop */
life_fn life_spare;   /* start, wait for the next segment, stop */
life_fn life_trim;    /* start, write a snapshot, prune, stop */
life_fn life_killed;  /* as life_import, but without a stop */

/*
 * The check after a story, without faults. The registrar starts (if init did
 * not succeed, it may be repeated), has everything that was acknowledged,
 * nothing that was not asked for, and accepts changes. Exit code 0: yes;
 * otherwise stderr says why not.
 */
life_fn life_check;

#endif
