/*
 * Progress of a long command on stderr: on a terminal a bar with rate and
 * remaining time, otherwise a line every few seconds.
 */
#ifndef E164CTL_OUTPUT_PROGRESS_H
#define E164CTL_OUTPUT_PROGRESS_H

#include <stdbool.h>
#include <stdint.h>

struct progress {
	const char *what; /* what is counted, such as "numbers" */
	bool is_terminal;
	bool has_line; /* a bar is on the terminal */
	uint64_t started_ms;
	uint64_t next_ms;   /* when to print again */
	uint64_t n_skipped; /* things that were already done */
	/* The time, `count` and `part` at which the real work began, after any skipped things. The
	 * rate and the remaining time are measured from there. */
	uint64_t base_ms;
	uint64_t base_count;
	uint64_t base_part;
};

/* Start measuring progress.
 * @param what the name of the things that are counted, in the plural. It is not copied. */
void progress_start(struct progress *out, const char *what);

/* Like progress_start, but show nothing without a terminal. */
void progress_start_bar(struct progress *out, const char *what);

/* Like progress_start_bar, for a command that prints a list as it arrives. The bar is shown only if
 * standard output is a file, because a pipe may lead to the same terminal. */
void progress_start_download(struct progress *out, const char *what);

/*
 * Print the progress, if enough time has passed.
 *
 * @param count things done so far.
 * @param part, whole the work that is done and the total work, in any unit. `whole` is 0 if the
 * total is not known.
 */
void progress_show(struct progress *progress, uint64_t count, uint64_t part, uint64_t whole);

/*
 * Note that n things were already done before this run. They are shown as "already present", and do
 * not count toward the rate.
 * @param count, part the same as for progress_show. They include the n things.
 */
void progress_skip(struct progress *progress, uint64_t n, uint64_t count, uint64_t part);

/* Remove the bar: call this before other output and at the end. The next progress_show
 * draws it again at once. */
void progress_clear(struct progress *progress);

#endif
