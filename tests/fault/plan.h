/*
 * Makes system calls fail. The calls of this program, and of Berkeley DB in it,
 * go through plan.c. It lets one of them fail, and remembers what was written
 * and not synced, so that a power failure can be simulated afterwards. The plan
 * is in memory that all processes of a run share.
 *
 * A call is known by its place (the kind of file) and its site (the functions
 * that led to it). A run without faults finds all sites. A fault is the nth
 * call from one site, which does not depend on the order in which threads run.
 */
#ifndef FAULT_PLAN_H
#define FAULT_PLAN_H

#include <stdbool.h>
#include <stdint.h>

enum fault_place {
	PLACE_STATE,   /* identity, secrets, lock, ballast, keys */
	PLACE_JOURNAL, /* segments */
	PLACE_SPARE,   /* the segment being made ahead */
	PLACE_MARK,
	PLACE_STORE,  /* Berkeley DB */
	PLACE_MEMORY, /* no file: malloc, anonymous mmap */
	PLACES,
};

enum fault_call {
	CALL_OPEN,
	CALL_READ,
	CALL_WRITE,
	CALL_SYNC,
	CALL_RENAME,
	CALL_UNLINK,
	CALL_MKDIR,
	CALL_TRUNCATE,
	CALL_RESERVE, /* posix_fallocate */
	CALL_MAP,
	CALL_MEMORY, /* malloc, calloc, realloc */
	CALLS,
};

enum fault_kind {
	KIND_EIO,    /* once */
	KIND_FULL,   /* ENOSPC for a while, for every call that needs space */
	KIND_FDS,    /* EMFILE, once */
	KIND_NO_FDS, /* EMFILE for a while, for every open */
	KIND_SHORT,  /* half of it is written, and the result says so */
	KIND_TORN,   /* half of it is written, then the process ends */
	KIND_STOP,   /* the process ends before the call */
	KIND_NULL,   /* no memory, once */
	KINDS,
};

/* A power failure after the run: which writes without a sync are lost. */
enum fault_loss {
	LOSS_NONE, /* no power failure */
	LOSS_ALL,
	LOSS_SOME, /* sectors of 512 bytes at random */
	LOSSES,
};

struct site {
	enum fault_place place;
	enum fault_call call;
	const void *caller; /* of malloc */
	intptr_t depth;     /* bytes of stack */
	uint64_t stack;     /* hash of the functions that led here */
	unsigned n_calls;   /* in the run without faults */
};

struct fault {
	struct site site;
	enum fault_kind kind;
	unsigned nth; /* call from there, 1 is the first */
};

enum { PLAN_STOPPED = 77 }; /* exit code of a process that the plan ended */

extern const char *const place_names[PLACES];
extern const char *const call_names[CALLS];
extern const char *const kind_names[KINDS];

/*
 * Call this first. A process that calls it again gets a plan of its own, with
 * the sites found so far. @return false: no memory.
 */
bool plan_init(void);

/*
 * Prepare a run below this directory.
 * @param fault NULL: no fault, but find the sites.
 */
void plan_begin(const char *directory, const struct fault *fault);

/* Watch the calls between these two. */
void plan_arm(void);
void plan_disarm(void);

/* Whether the fault has happened. */
bool plan_fired(void);

/* Write which functions led to the call that failed. */
void plan_tell_stack(int fd);

/* The sites found last, in the order of their first calls. @return how many. */
unsigned plan_sites(const struct site **sites);

/* Simulate a power failure, when all processes of the run have ended. */
void plan_lose(enum fault_loss loss, unsigned seed);

/* For memory.c: whether this allocation has to fail. */
bool plan_memory_fails(const void *caller);

#endif
