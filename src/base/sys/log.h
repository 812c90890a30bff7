/*
 * The log: one line on stderr for each event that an operator should know of.
 * Every event is a row of base/sys/log.def; the caller gives the values of its
 * fields. They may come from strangers: characters that would forge a line or
 * move a terminal's cursor are replaced. Secrets are never logged. Any thread
 * may call these functions, and none of them waits for the reader of the log.
 */
#ifndef BASE_SYS_LOG_H
#define BASE_SYS_LOG_H

#include <stddef.h>
#include <stdint.h>

enum log_level {
	LOG_LEVEL_ERROR,
	LOG_LEVEL_WARNING,
	LOG_LEVEL_INFO,
	LOG_LEVEL_DEBUG,
	LOG_LEVELS
};

enum log_format {
	LOG_FORMAT_AUTO, /* TEXT on a terminal, otherwise KEYVALUE */
	LOG_FORMAT_TEXT,
	LOG_FORMAT_KEYVALUE,
	LOG_FORMAT_JSON,
	LOG_FORMATS
};

enum log_id {
#define EVENT(code, id, level, from, text, meaning, action) LOG_##code,
#include "base/sys/log.def"
#undef EVENT
	LOG_IDS
};

/* A field of an event: a text, or a number when text is NULL. */
struct log_field {
	const char *key;
	const char *text;
	uint64_t number;
};

static inline struct log_field
log_text(const char *key, const char *text)
{
	return (struct log_field){ key, text, 0 };
}

static inline struct log_field
log_number(const char *key, uint64_t number)
{
	return (struct log_field){ key, NULL, number };
}

/* An array of fields as the two arguments of log_event. */
#define LOG_FIELDS(fields) (fields), sizeof(fields) / sizeof((fields)[0])

enum {
	LOG_BURST = 10,  /* lines of one event that strangers can cause ... */
	LOG_SPAN_S = 10, /* ... in so many seconds */
};

/*
 * Log an event. Nothing is written if its level is below the chosen one, or if
 * strangers have caused LOG_BURST such lines in LOG_SPAN_S seconds; those are
 * counted. When the reader of the log stops reading, lines are dropped and
 * counted.
 * @param fields those that the event's text names, and others that help.
 */
void log_event(enum log_id id, const struct log_field *fields, size_t n_fields);

/* Log an event whose only field is {reason}. */
void log_reason(enum log_id id, const char *reason);

/* Log how many lines were left out. Call it about once a second. */
void log_flush(void);

/* The same at the end of the program, without waiting for the end of a span. */
void log_finish(void);

/*
 * Choose format and lowest level; until then they are AUTO and INFO. The
 * environment decides about colours (NO_COLOR) and about priorities for the
 * journal of systemd (JOURNAL_STREAM).
 */
void log_choose(enum log_format format, enum log_level level);

/* The words that the settings use, such as "keyvalue" and "warning". NULL if
 * there is no such number. */
const char *log_format_name(enum log_format format);
const char *log_level_name(enum log_level level);

#endif
