/*
 * The order in which a thread checks PINs, reads long messages or looks up
 * whois data. The OCNs take turns. Jobs of the same OCN are served in the order
 * of their arrival, so an OCN that sends many delays only itself.
 *
 * The queue is a list of lines, one for each OCN. The jobs are linked
 * themselves, so it needs no memory of its own:
 *
 *	first -> job of 1510 -> job of 5678 -> job of 9ABC    (next_line)
 *	           |              |
 *	         job of 1510    job of 5678                   (behind)
 *
 * The caller does the locking.
 */
#ifndef DOORS_OCN_QUEUE_H
#define DOORS_OCN_QUEUE_H

#include "record/request.h"

/* A member of the caller's struct for a job. */
struct ocn_job {
	const struct actor *actor;
	struct ocn_job *next_line; /* at the head of a line: the next line */
	struct ocn_job *line_end;  /* at the head of a line: its last job */
	struct ocn_job *behind;    /* the next job of the same OCN */
};

struct ocn_queue {
	struct ocn_job *first;
	struct ocn_job **last;
	struct ocn_job *current; /* at the head of the line whose turn it is;
	                          * that line is not in the list meanwhile */
};

/* Make an empty queue. */
void ocn_queue_init(struct ocn_queue *queue);

/* Add a job at the end of the line of its OCN.
 * @param actor lives as long as the job. */
void ocn_queue_add(struct ocn_queue *queue, struct ocn_job *job,
    const struct actor *actor);

/*
 * Begin a turn. The last one must have ended.
 * @return the job whose turn it is; NULL if the queue is empty.
 */
struct ocn_job *ocn_queue_begin(struct ocn_queue *queue);

/* End a turn after which the job is not done. The other OCNs come first. */
void ocn_queue_pause(struct ocn_queue *queue);

/* End a turn and remove the job from the queue. */
void ocn_queue_finish(struct ocn_queue *queue);

#endif
