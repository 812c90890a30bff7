/* Defers the signals that would end a command (interrupt.h). */
#include "e164ctl/input/interrupt.h"

#include <signal.h>
#include <stdio.h>

static const int signals[] = { SIGINT, SIGTERM, SIGPIPE };
enum { N_SIGNALS = sizeof signals / sizeof signals[0] };

static struct sigaction before[N_SIGNALS];
static bool is_deferred;
static volatile sig_atomic_t arrived;

static void
on_signal(int number)
{
	arrived = number;
}

void
interrupt_defer(void)
{
	for (size_t i = 0; i < N_SIGNALS && !is_deferred; i++) {
		/* SIGTERM stays deferred, because timeout(1) sends it twice. */
		struct sigaction action = { .sa_flags = (int)(SA_RESTART |
						(signals[i] == SIGINT ? SA_RESETHAND : 0)) };
		action.sa_handler = signals[i] == SIGPIPE ? SIG_IGN : on_signal;
		(void)sigemptyset(&action.sa_mask);
		(void)sigaction(signals[i], NULL, &before[i]);
		if (before[i].sa_handler != SIG_IGN)
			(void)sigaction(signals[i], &action, NULL);
	}
	is_deferred = true;
}

bool
interrupt_is_pending(void)
{
	return arrived != 0 || ferror(stdout) != 0;
}

bool
interrupt_allow(void)
{
	if (!is_deferred)
		return false;
	(void)fflush(stdout);
	for (size_t i = 0; i < N_SIGNALS; i++)
		(void)sigaction(signals[i], &before[i], NULL);
	is_deferred = false;
	if (arrived != 0)
		(void)raise(arrived);
	return true;
}
