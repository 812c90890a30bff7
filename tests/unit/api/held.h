/*
 * Holds submitted requests until the test answers them, so that the test
 * decides when and in which order the answers come.
 */
#ifndef UNIT_API_HELD_H
#define UNIT_API_HELD_H

#include "unit/unit.h"

#include "replica/submission.h"

#include <pthread.h>
#include <stdbool.h>

enum { HELD_MAX = 64 };

struct held {
	pthread_mutex_t mutex;
	pthread_cond_t changed;
	struct submission *kept[HELD_MAX]; /* in order of arrival */
	size_t n_kept;                     /* returned ones are NULL */
};

void held_init(struct held *held);
void held_fini(struct held *held);

/* Wait until n requests have been submitted in all. */
void held_wait(struct held *held, size_t n);

/* Count the requests that have been submitted. */
size_t held_count(struct held *held);

/* Return request i with a result. */
void held_return(struct held *held, size_t i, enum status status,
    uint16_t rcode);

#endif
