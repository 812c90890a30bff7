/*
 * A cluster in one process: registrars 1, 2, 3, ... Messages take 1 ms, writes
 * are durable at once, and the test moves the clock. The cluster records a
 * story, with a line for each write, message and applied slot. HELLO, HEARTBEAT
 * and their answers are left out.
 *
 * A value is a text. "+4" makes registrar 4 a voter and "-4" removes it; other
 * texts have no effect.
 */
#ifndef UNIT_PAXOS_CLUSTER_H
#define UNIT_PAXOS_CLUSTER_H

#include "paxos/paxos.h"

#include <stdbool.h>

enum {
	CLUSTER_MAX = 5,       /* registrars */
	CLUSTER_VALUE_MAX = 8, /* bytes */
	CLUSTER_SLOTS = 64,
	CLUSTER_LETTERS = 1024, /* on their way at one time */
	CLUSTER_STORY_CAP = 8192,
};

/* The value of a slot, as one registrar applied it. */
struct page {
	char text[CLUSTER_VALUE_MAX + 1];
	struct hash hash;
};

struct registrar {
	struct paxos px;
	struct paxos_durable disk;
	char accepted[CLUSTER_VALUE_MAX + 1]; /* value of disk.accepted */
	struct page log[CLUSTER_SLOTS];
	struct paxos_membership membership;
	struct paxos_state state;
	uint8_t space[2][CLUSTER_VALUE_MAX];
	uint64_t deadline_ms;
	uint64_t pull_ms; /* when missing values arrive; 0: never */
	enum paxos_error fault;
	bool is_up;
	bool is_frozen;
	bool cannot_pull;
	uint64_t late_ms; /* how long its clock stood still */
};

struct letter {
	struct paxos_message message;
	uint32_t to;
	uint64_t at_ms;
	char value[CLUSTER_VALUE_MAX];    /* of an ACCEPT */
	char reported[CLUSTER_VALUE_MAX]; /* of a PROMISE */
};

struct cluster {
	struct registrar registrars[CLUSTER_MAX + 1]; /* by id: not [0] */
	struct paxos_membership first;                /* before slot 1 */
	struct letter letters[CLUSTER_LETTERS];
	unsigned n_letters;
	bool is_cut[CLUSTER_MAX + 1][CLUSTER_MAX + 1]; /* from, to */
	uint64_t now_ms;
	uint32_t entropy[CLUSTER_MAX + 1]; /* what each draws, always */
	struct page chosen[CLUSTER_SLOTS]; /* by anybody, ever */
	char story[CLUSTER_STORY_CAP];
	size_t len;
};

/* Registrars 1..n_voters are the first voters; all n start. */
void cluster_begin(struct cluster *cluster, unsigned n, unsigned n_voters);

/* Start a registrar from its disk, or stop it as if its power went. */
void cluster_start(struct cluster *cluster, uint32_t registrar);
void cluster_stop(struct cluster *cluster, uint32_t registrar);

/* Stop a registrar with its clock, as a suspended machine, and let it go on.
 * Messages to it are lost meanwhile. */
void cluster_freeze(struct cluster *cluster, uint32_t registrar);
void cluster_thaw(struct cluster *cluster, uint32_t registrar);

/* Nothing passes between the two any more, or again. */
void cluster_fence(struct cluster *cluster, uint32_t one, uint32_t other);
void cluster_mend(struct cluster *cluster, uint32_t one, uint32_t other);

/* Let time pass; messages arrive, deadlines are met. */
void cluster_run(struct cluster *cluster, uint64_t ms);

/* Let it pass until this registrar can accept a value. */
void cluster_run_until_ready(struct cluster *cluster, uint32_t registrar);

/* Give the registrar a value for the next slot. */
void cluster_submit(struct cluster *cluster, uint32_t registrar, const char *text);

/* The registrar transfers leadership. @param successor 0: any. */
void cluster_yield(struct cluster *cluster, uint32_t registrar, uint32_t successor);

/* Tell from here on. */
void cluster_forget(struct cluster *cluster);

/* The story since the last call must be this. */
void cluster_expect(struct cluster *cluster, const char *story);

#endif
