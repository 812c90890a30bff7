/*
 * Writes log lines to stderr, with one write each. A thread never blocks on the
 * log's reader: if stderr is not writable, the line is dropped. Only the line
 * that explains why the process exits waits briefly.
 */
#include "base/sys/log.h"

#include "base/sys/clock.h"
#include "base/sys/log_limit.h"
#include "base/sys/log_line.h"

#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

enum { LAST_LINE_MS = 2000 };

/* Whether unauthenticated clients can trigger an event at will. */
enum from { FROM_OURS, FROM_ANYBODY };

static const struct {
	const char *id;
	enum log_level level;
	enum from from;
	const char *text;
} rows[] = {
#define EVENT(code, id, level, from, text, meaning, action)                                        \
	{ id, LOG_LEVEL_##level, FROM_##from, text },
#include "base/sys/log.def"
#undef EVENT
};

_Static_assert(sizeof rows / sizeof rows[0] == LOG_IDS, "a row for each event");

static struct {
	pthread_mutex_t mutex;  /* guards the other members and stderr */
	struct log_style style; /* style.format is AUTO until stderr has been examined */
	enum log_level level;
	struct log_limit limits[LOG_IDS];
	uint64_t n_dropped; /* lines dropped since the last report */
	/* Lines are written to this descriptor. It is stderr itself, unless stderr is a terminal
	 * that set_style has reopened in non-blocking mode. */
	int fd;
} state = {
	.fd = STDERR_FILENO,
	.mutex = PTHREAD_MUTEX_INITIALIZER,
	.level = LOG_LEVEL_INFO,
};

/* Whether stderr is connected to journald, which identifies the stream in
 * JOURNAL_STREAM (systemd.exec(5)). */
static bool
is_journal(void)
{
	const char *stream = getenv("JOURNAL_STREAM");
	struct stat info;
	char stderr_id[64];

	if (stream == NULL || fstat(STDERR_FILENO, &info) != 0)
		return false;
	snprintf(
	    stderr_id, sizeof stderr_id, "%ju:%ju", (uintmax_t)info.st_dev, (uintmax_t)info.st_ino);
	for (size_t i = 0;; i++) {
		if (stderr_id[i] != stream[i])
			return false;
		if (stderr_id[i] == '\0')
			return true;
	}
}

static struct log_style
style_of(enum log_format format)
{
	const char *no_color = getenv("NO_COLOR");
	bool is_terminal = isatty(STDERR_FILENO) == 1;

	if (format == LOG_FORMAT_AUTO)
		format = is_terminal ? LOG_FORMAT_TEXT : LOG_FORMAT_KEYVALUE;
	return (struct log_style){
		.format = format,
		.has_color = is_terminal && (no_color == NULL || no_color[0] == '\0'),
		.has_priority = !is_terminal && is_journal(),
	};
}

/* The caller holds state.mutex. */
static void
set_style(struct log_style style)
{
	state.style = style;
	if (state.fd != STDERR_FILENO || isatty(STDERR_FILENO) != 1)
		return;
	/* A write to a stopped terminal blocks even if poll reported it
	 * writable. Reopen it, because O_NONBLOCK on stderr itself would affect
	 * the other programs on this terminal. */
	int fd = open("/proc/self/fd/2", O_WRONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
	if (fd >= 0)
		state.fd = fd;
}

void
log_configure(enum log_format format, enum log_level level)
{
	struct log_style style = style_of(format);

	pthread_mutex_lock(&state.mutex);
	set_style(style);
	state.level = level;
	pthread_mutex_unlock(&state.mutex);
}

/* Whether a line can be written without blocking. A writable pipe has space for PIPE_BUF bytes,
 * which is a whole line. For a line that explains why the process exits, wait up to
 * LAST_LINE_MS. */
static bool
is_writable(enum log_id id)
{
	struct pollfd out = { .fd = state.fd, .events = POLLOUT };
	bool is_last = id == LOG_FATAL || id == LOG_START_FAILED;

	return poll(&out, 1, is_last ? LAST_LINE_MS : 0) == 1;
}

/* Write a line or drop it. @return whether it was written. */
static bool
write_line(enum log_id id, const struct log_field *fields, size_t n_fields)
{
	char out[LOG_LINE_CAP];
	const struct log_line line = { .wall_ms = clock_wall_ms(),
		.level = rows[id].level,
		.id = rows[id].id,
		.text = rows[id].text,
		.fields = fields,
		.n_fields = n_fields };

	if (is_writable(id) && write(state.fd, out, log_line_write(out, &line, &state.style)) >= 0)
		return true;
	state.n_dropped++;
	return false;
}

/* Once stderr is writable again, report how many lines were dropped. */
static void
report_dropped(void)
{
	const uint64_t n = state.n_dropped;
	const struct log_field fields[] = { log_number("count", n) };

	if (n > 0)
		state.n_dropped = write_line(LOG_DROPPED, LOG_FIELDS(fields)) ? 0 : n;
}

/* If the window of an event's rate limit has ended, report how many lines were suppressed. */
static void
report_limited(enum log_id id, uint64_t now_ms)
{
	uint64_t n_suppressed = log_limit_end(&state.limits[id], now_ms);
	const struct log_field fields[] = { log_number("count", n_suppressed),
		log_text("of", rows[id].id), log_number("seconds", LOG_WINDOW_S) };

	if (n_suppressed > 0)
		write_line(LOG_REPEATED, LOG_FIELDS(fields));
}

void
log_event(enum log_id id, const struct log_field *fields, size_t n_fields)
{
	uint64_t now_ms = clock_mono_ms();

	pthread_mutex_lock(&state.mutex);
	if (state.style.format == LOG_FORMAT_AUTO)
		set_style(style_of(LOG_FORMAT_AUTO));
	bool is_written = rows[id].level <= state.level;
	if (is_written && rows[id].from == FROM_ANYBODY) {
		report_limited(id, now_ms);
		is_written = log_limit_admit(&state.limits[id], LOG_BURST, now_ms);
	}
	if (is_written) {
		report_dropped();
		write_line(id, fields, n_fields);
	}
	pthread_mutex_unlock(&state.mutex);
}

void
log_reason(enum log_id id, const char *reason)
{
	const struct log_field fields[] = { log_text("reason", reason) };

	log_event(id, LOG_FIELDS(fields));
}

static void
flush(uint64_t now_ms)
{
	pthread_mutex_lock(&state.mutex);
	report_dropped();
	for (unsigned i = 0; i < LOG_IDS; i++)
		report_limited((enum log_id)i, now_ms);
	pthread_mutex_unlock(&state.mutex);
}

void
log_flush(void)
{
	flush(clock_mono_ms());
}

void
log_finish(void)
{
	flush(UINT64_MAX); /* at UINT64_MAX, the window of every rate limit has ended */
}
