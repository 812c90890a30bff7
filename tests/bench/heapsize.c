/* heapsize - a library for LD_PRELOAD that reports a process's allocated bytes.
 * $HEAPSIZE_FIFO names a FIFO; each reader of it gets the number in a line. */
#include <malloc.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static void *
report(void *path)
{
	for (FILE *out; (out = fopen(path, "we")) != NULL;) {
		const struct mallinfo2 info = mallinfo2();
		fprintf(out, "%zu\n", info.uordblks + info.hblkhd);
		fclose(out);
		sleep(1); /* for the reader to close it */
	}
	return NULL;
}

__attribute__((constructor)) static void
start(void)
{
	pthread_t thread;
	sigset_t all, old;

	unsetenv("LD_PRELOAD"); /* child processes do not report */
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old);
	if (pthread_create(&thread, NULL, report, getenv("HEAPSIZE_FIFO")) != 0)
		abort();
	pthread_sigmask(SIG_SETMASK, &old, NULL);
}
