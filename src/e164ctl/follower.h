/*
 * `events` prints each event, or runs a command with it.
 *
 * The id of an event is SLOT-K: the K-th one of its slot that this follower may
 * see. The cursor file has the id of the last one whose command has succeeded.
 * It is replaced before the next command starts, so after a crash a command may
 * run twice for an event, but never misses one.
 */
#ifndef E164CTL_FOLLOWER_H
#define E164CTL_FOLLOWER_H

#include "base/bytes.h"
#include "base/text.h"
#include "e164ctl/tool.h"

#include <stdbool.h>
#include <stdint.h>

struct follower {
	const struct tool *tool;
	bool is_json;
	const char *command;     /* for sh -c; NULL: print */
	const char *cursor_path; /* path; NULL: none */
	/* the last event that was processed, and the last one that came */
	uint64_t done_slot;
	uint64_t done_k;
	uint64_t slot;
	uint64_t k;
	bool has_cursor; /* the file exists */
};

/* Lock and read the file. @return false after printing an error. */
bool follower_open(struct follower *follower);

/* The slot after which events are needed.
 * @param since is returned if there is no file yet. */
uint64_t follower_begins_after(const struct follower *follower, uint64_t since);

/* Write a place behind all events of a slot. @return false after printing an
 * error. */
bool follower_skip(struct follower *follower, uint64_t slot);

/* Whether a registrar that failed in this way may answer later. */
bool follower_is_passing(enum status status);

/* Process an event, unless that was done before. All events of its slot must
 * come, in order. @return false after printing an error: stop. */
bool follower_feed(struct follower *follower, struct blob txt);

#endif
