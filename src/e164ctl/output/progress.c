/*
 * Shows progress on stderr: as a bar on a terminal, and otherwise as occasional lines.
 */
#include "e164ctl/output/progress.h"

#include "base/sys/clock.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
	BAR_WIDTH = 24,      /* characters */
	BAR_MS = 200,        /* how often the bar is redrawn */
	LINE_MS = 5000,      /* how often a line is printed, without a terminal */
	FIRST_RATE_MS = 500, /* no rate is shown until this much time has passed */
};

void
progress_start(struct progress *out, const char *what)
{
	*out = (struct progress){
		.what = what,
		.is_terminal = isatty(STDERR_FILENO) == 1,
		.started_ms = clock_mono_ms(),
	};
	out->base_ms = out->started_ms;
	out->next_ms = out->started_ms + (out->is_terminal ? BAR_MS : LINE_MS);
}

void
progress_start_bar(struct progress *out, const char *what)
{
	progress_start(out, what);
	if (!out->is_terminal)
		out->next_ms = UINT64_MAX;
}

void
progress_start_download(struct progress *out, const char *what)
{
	struct stat file;

	progress_start_bar(out, what);
	if (fstat(STDOUT_FILENO, &file) != 0 || !S_ISREG(file.st_mode))
		out->next_ms = UINT64_MAX;
}

void
progress_skip(struct progress *progress, uint64_t n, uint64_t count, uint64_t part)
{
	progress->n_skipped += n;
	progress->base_ms = clock_mono_ms();
	progress->base_count = count;
	progress->base_part = part;
}

/* Print the rate since progress->base_ms, and an estimate of the remaining time. */
static void
print_rate(
    const struct progress *progress, uint64_t now_ms, uint64_t count, uint64_t part, uint64_t whole)
{
	if (now_ms < progress->base_ms + FIRST_RATE_MS || part <= progress->base_part)
		return;
	double s = (double)(now_ms - progress->base_ms) / 1000;
	fprintf(stderr, ", %.0f/s", (double)(count - progress->base_count) / s);
	if (whole == 0)
		return;
	double left = part < whole ? (double)(whole - part) : 0;
	unsigned long left_s =
	    (unsigned long)(s * left / (double)(part - progress->base_part) + 0.5);
	fprintf(stderr, ", %lu:%02lu left", left_s / 60, left_s % 60);
}

void
progress_show(struct progress *progress, uint64_t count, uint64_t part, uint64_t whole)
{
	char bar[BAR_WIDTH + 1];
	uint64_t now_ms = clock_mono_ms();

	if (now_ms < progress->next_ms)
		return;
	progress->next_ms = now_ms + (progress->is_terminal ? BAR_MS : LINE_MS);
	double fraction = whole == 0 ? 0 : (double)part / (double)whole;
	if (fraction > 1)
		fraction = 1;
	if (progress->is_terminal) {
		size_t full = (size_t)(fraction * (double)BAR_WIDTH);
		memset(bar, ' ', BAR_WIDTH);
		memset(bar, '=', full);
		bar[BAR_WIDTH] = '\0';
		fprintf(stderr, "\r\033[K[%s] ", bar);
	}
	if (whole > 0)
		fprintf(stderr, "%3.0f %%, ", fraction * 100);
	fprintf(stderr, "%" PRIu64 " %s", count, progress->what);
	if (progress->n_skipped > 0)
		fprintf(stderr, " (%" PRIu64 " already present)", progress->n_skipped);
	print_rate(progress, now_ms, count, part, whole);
	if (!progress->is_terminal)
		fputc('\n', stderr);
	progress->has_line = progress->is_terminal;
	fflush(stderr);
}

void
progress_clear(struct progress *progress)
{
	if (!progress->has_line)
		return;
	fputs("\r\033[K", stderr);
	progress->next_ms = 0;
	progress->has_line = false;
}
