/* Defers the signals that would end a command (interrupt.h). */
#include "e164ctl/input/interrupt.h"

#include <signal.h>
#include <stdio.h>
#include <unistd.h>

static const int signals[] = { SIGINT, SIGTERM, SIGHUP };

static volatile sig_atomic_t is_deferred;
static volatile sig_atomic_t arrived;
static volatile sig_atomic_t n_sigints; /* SIGTERM is not counted: timeout(1) sends it twice */
static volatile sig_atomic_t is_typed;

static void
die_of(int number)
{
	(void)signal(number, SIG_DFL);
	(void)raise(number);
}

static void
on_signal(int number, siginfo_t *info, void *context)
{
	static const char text[] = "\ne164ctl: interrupted: nothing was changed\n";

	(void)context;
	if (!is_deferred) {
		[[maybe_unused]] const ssize_t len = write(STDERR_FILENO, text, sizeof text - 1);
		die_of(number);
		return;
	}
	if (!is_typed)
		arrived = number;
	if (number != SIGINT)
		return;
	if (info->si_code == SI_KERNEL)
		is_typed = true;
	if (++n_sigints > 1)
		(void)signal(SIGINT, SIG_DFL);
}

static void
catch_signals(int flags)
{
	struct sigaction action = { .sa_sigaction = on_signal, .sa_flags = SA_SIGINFO | flags };
	struct sigaction before;

	(void)sigfillset(&action.sa_mask);
	for (size_t i = 0; i < sizeof signals / sizeof signals[0]; i++) {
		if (sigaction(signals[i], NULL, &before) == 0 && before.sa_handler != SIG_IGN)
			(void)sigaction(signals[i], &action, NULL);
	}
}

void
interrupt_expect_change(void)
{
	catch_signals(SA_RESTART);
}

void
interrupt_defer(void)
{
	if (is_deferred)
		return;
	is_deferred = true;
	catch_signals(SA_RESTART);
	(void)signal(SIGPIPE, SIG_IGN);
}

bool
interrupt_has_signal(void)
{
	return arrived != 0;
}

bool
interrupt_is_pending(void)
{
	return arrived != 0 || ferror(stdout) != 0;
}

bool
interrupt_is_urgent(void)
{
	return n_sigints > 1;
}

bool
interrupt_is_typed(void)
{
	return is_typed != 0;
}

bool
interrupt_read_line(char *out, int cap)
{
	if (is_deferred)
		catch_signals(0);
	const bool is_read = arrived == 0 && fgets(out, cap, stdin) != NULL;
	if (is_deferred)
		catch_signals(SA_RESTART);
	return is_read && arrived == 0;
}

void
interrupt_resume(void)
{
	if (arrived != 0)
		die_of(arrived);
}
