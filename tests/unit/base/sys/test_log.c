/*
 * base/sys/log, base/sys/log_line, base/sys/log_limit: what a line of the log
 * looks like, how many of them a client can trigger, and what happens when
 * nobody reads them.
 */
#include "unit/unit.h"

#include "base/sys/log_limit.h"
#include "base/sys/log_line.h"

#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

static const struct log_style text = { .format = LOG_FORMAT_TEXT };
static const struct log_style color = { .format = LOG_FORMAT_TEXT, .has_color = true };
static const struct log_style keyvalue = { .format = LOG_FORMAT_KEYVALUE };
static const struct log_style json = { .format = LOG_FORMAT_JSON };
static const struct log_style journal = { .format = LOG_FORMAT_KEYVALUE, .has_priority = true };

/* The line for "a {word} and {n}" at 1.5 s after 1970. */
static const char *
line_of(const char *word, const struct log_style *style)
{
	static char out[LOG_LINE_CAP + 1];
	const struct log_field fields[] = { log_text("word", word), log_number("n", 42) };
	const struct log_line line = { .wall_ms = 1500,
		.level = LOG_LEVEL_WARNING,
		.id = "test",
		.text = "a {word} and {n}, {else}",
		.fields = fields,
		.n_fields = 2 };

	size_t len = log_line_write(out, &line, style);
	assert_true(len <= LOG_LINE_CAP);
	out[len] = '\0';
	return out;
}

/* Rule: format text has time, level, event and a sentence. */
TEST(log_line_write__text__sentence)
{
	assert_string_equal(
	    line_of("b c", &text), "1970-01-01T00:00:01.500Z warning test: a b c and 42, {else}\n");
	assert_string_equal(line_of("b", &color),
	    "\033[2m1970-01-01T00:00:01.500Z\033[0m \033[33mwarning\033[0m "
	    "test: a b and 42, {else}\n");
}

/* Rule: in key=value, texts with blanks or quotes stand between quotes. */
TEST(log_line_write__keyvalue__quoted_where_needed)
{
	assert_string_equal(line_of("b", &keyvalue),
	    "time=1970-01-01T00:00:01.500Z level=warning event=test text=\"a b and 42, {else}\" "
	    "word=b n=42\n");
	assert_string_equal(line_of("x=\"y\"", &keyvalue),
	    "time=1970-01-01T00:00:01.500Z level=warning event=test text=\"a x=\\\"y\\\" and 42, "
	    "{else}\" word=\"x=\\\"y\\\"\" n=42\n");
	assert_non_null(strstr(line_of("", &keyvalue), " word=\"\" n=42\n"));
}

/* Rule: each line is one JSON object. */
TEST(log_line_write__json__one_object)
{
	assert_string_equal(line_of("\"\\", &json),
	    "{\"time\":\"1970-01-01T00:00:01.500Z\",\"level\":\"warning\","
	    "\"event\":\"test\",\"text\":\"a \\\"\\\\ and 42, {else}\","
	    "\"word\":\"\\\"\\\\\",\"n\":42}\n");
}

/* Rule: for systemd's journal a line begins with syslog's priority (4 is
 * warning) and has no time. */
TEST(log_line_write__journal__priority_and_no_time)
{
	assert_string_equal(line_of("b", &journal),
	    "<4>level=warning event=test text=\"a b and 42, {else}\" word=b n=42\n");
}

/* Rule: a value cannot forge a line or move the cursor of a terminal. */
TEST(log_line_write__control_characters__question_marks)
{
	static const struct log_style *const looks[] = { &text, &keyvalue, &json };

	for (size_t i = 0; i < 3; i++) {
		const char *out = line_of("1\n2\r3\t4\0335\x7f"
					  "6\xc2\x9b"
					  "7\xff"
					  "8\xc3\xa9",
		    looks[i]);
		const char *end = strchr(out, '\n');
		assert_non_null(strstr(out, "1?2?3?4?5?6??7?8\xc3\xa9"));
		assert_non_null(end);
		assert_int_equal(end[1], '\0');
	}
}

/* Rule: a field that is the whole text is not repeated. */
TEST(log_line_write__only_field__said_once)
{
	char out[LOG_LINE_CAP];
	const struct log_field fields[] = { log_text("what", "x") };
	const struct log_line line = { .level = LOG_LEVEL_INFO,
		.id = "test",
		.text = "{what}",
		.fields = fields,
		.n_fields = 1 };
	static const char expected[] = "{\"time\":\"1970-01-01T00:00:00.000Z\","
				       "\"level\":\"info\",\"event\":\"test\",\"text\":\"x\"}\n";

	size_t len = log_line_write(out, &line, &json);
	assert_int_equal(len, sizeof expected - 1);
	assert_memory_equal(out, expected, len);
	len = log_line_write(out, &line, &journal);
	assert_memory_equal(out, "<6>level=info event=test text=\"x\"\n", len);
}

/* Rule: a long value is truncated, and JSON stays valid. */
TEST(log_line_write__long_value__truncated)
{
	static char quotes[6000];
	static const struct log_style *const looks[] = { &text, &color, &keyvalue, &json,
		&journal };

	memset(quotes, '"', sizeof quotes - 1);
	for (size_t i = 0; i < 5; i++) {
		const char *out = line_of(quotes, looks[i]);
		size_t len = strlen(out);
		assert_true(len > 1000 && len < LOG_LINE_CAP);
		assert_non_null(strstr(out, "..."));
		assert_int_equal(out[len - 1], '\n');
	}
	const char *out = line_of(quotes, &json);
	assert_string_equal(out + strlen(out) - 9, ",\"n\":42}\n");
}

/* Rule: a line with many long values is not longer than LOG_LINE_CAP. */
TEST(log_line_write__many_fields__within_the_cap)
{
	static char value[3000];
	char out[LOG_LINE_CAP];
	struct log_field fields[40];
	static const struct log_style *const looks[] = { &keyvalue, &json };

	memset(value, 'x', sizeof value - 1);
	for (size_t i = 0; i < 40; i++)
		fields[i] = i < 10 ? log_text("key", value) : log_number("number", UINT64_MAX);
	for (size_t i = 0; i < 2; i++) {
		const struct log_line line = {
			.id = "test", .text = "{key} ", .fields = fields, .n_fields = 40
		};
		size_t len = log_line_write(out, &line, looks[i]);
		assert_true(len <= LOG_LINE_CAP);
		assert_int_equal(out[len - 1], '\n');
		assert_int_equal(out[len - 2], i == 0 ? '.' : '}');
	}
}

/* Rule: after so many lines in a window the excess is counted, and the count is
 * known when the span ends. */
TEST(log_limit__many__burst_then_counted)
{
	struct log_limit limit = { 0 };

	for (unsigned i = 0; i < 9; i++)
		assert_true(log_limit_admit(&limit, 9, 5000));
	for (unsigned i = 0; i < 7; i++)
		assert_false(log_limit_admit(&limit, 9, 5001));
	assert_int_equal(log_limit_end(&limit, 5000 + LOG_WINDOW_S * 1000 - 1), 0);
	assert_int_equal(log_limit_end(&limit, 5000 + LOG_WINDOW_S * 1000), 7);
	assert_int_equal(log_limit_end(&limit, 5000 + LOG_WINDOW_S * 1000), 0);
	assert_true(log_limit_admit(&limit, 9, 5000 + LOG_WINDOW_S * 1000));
}

/* Rule: each format and level has the name used in the configuration. */
TEST(log_names__every_number__word_or_null)
{
	assert_string_equal(log_format_name(LOG_FORMAT_KEYVALUE), "keyvalue");
	assert_string_equal(log_level_name(LOG_LEVEL_DEBUG), "debug");
	assert_null(log_format_name(LOG_FORMATS));
	assert_null(log_level_name(LOG_LEVELS));
}

/* Read all that is in a pipe. @return the last line. */
static const char *
read_all(int fd)
{
	static char bytes[1 << 17];
	struct pollfd in = { .fd = fd, .events = POLLIN };
	size_t len = 0;

	while (poll(&in, 1, 0) == 1) {
		ssize_t n = read(fd, bytes + len, sizeof bytes - 1 - len);
		assert_true(n > 0);
		len += (size_t)n;
	}
	assert_true(len > 1 && bytes[len - 1] == '\n');
	bytes[len - 1] = '\0';
	const char *before = strrchr(bytes, '\n');
	return before == NULL ? bytes : before + 1;
}

/*
 * Rule: a reader that stops reading stops nobody. Lines that find no space are
 * dropped and counted, and lines are whole.
 */
TEST(log_event__nobody_reads__dropped_and_counted)
{
	enum { LINES = 5000 }; /* more than a pipe holds */
	int own_stderr = dup(STDERR_FILENO);
	char last[LOG_LINE_CAP];
	int ends[2];

	assert_int_equal(pipe(ends), 0);
	assert_int_equal(dup2(ends[1], STDERR_FILENO), STDERR_FILENO);
	log_configure(LOG_FORMAT_TEXT, LOG_LEVEL_INFO);
	(void)alarm(60); /* ends the test if it blocks */
	for (int i = 0; i < LINES; i++) {
		const struct log_field fields[] = { log_number("what", 1) };
		log_event(LOG_PROGRESS, LOG_FIELDS(fields));
	}
	(void)alarm(0);
	snprintf(last, sizeof last, "%s", read_all(ends[0]));
	log_flush();
	const char *dropped = strstr(read_all(ends[0]), "log-dropped: ");
	assert_int_equal(dup2(own_stderr, STDERR_FILENO), STDERR_FILENO);
	close(own_stderr);
	close(ends[0]);
	close(ends[1]);
	assert_non_null(strstr(last, " info progress: 1"));
	assert_non_null(dropped);
	long n = strtol(dropped + strlen("log-dropped: "), NULL, 10);
	assert_in_range(n, 1, LINES - 1);
}

/* Rule: the same holds for a terminal. */
TEST(log_event__terminal_stopped__does_not_wait)
{
	enum { LINES = 5000 };
	int terminal = posix_openpt(O_RDWR | O_NOCTTY);
	int code = 0;

	if (terminal < 0 || grantpt(terminal) != 0 || unlockpt(terminal) != 0)
		SKIP_TEST("needs a pseudoterminal");
	pid_t child = fork();
	if (child == 0) {
		(void)alarm(20); /* ends the child if it blocks */
		int fd = open(ptsname(terminal), O_RDWR | O_NOCTTY);
		if (fd < 0 || dup2(fd, STDERR_FILENO) != STDERR_FILENO)
			_exit(1);
		log_configure(LOG_FORMAT_TEXT, LOG_LEVEL_INFO);
		for (int i = 0; i < LINES; i++)
			log_event(LOG_PROGRESS, NULL, 0);
		_exit(0);
	}
	assert_int_equal(waitpid(child, &code, 0), child);
	assert_int_equal(code, 0);
	close(terminal);
}

TEST_MAIN(NULL, NULL)
