/*
 * Logging: one line on stderr for each event of interest to an operator. Every
 * event is a row of base/sys/log.def, and the caller supplies the values of its
 * fields. Values may be untrusted: characters that could forge a line or
 * control a terminal are replaced. Secrets are never logged. All functions are
 * thread-safe, and none blocks on the log's reader.
 */
#ifndef BASE_SYS_LOG_H
#define BASE_SYS_LOG_H

#include <stddef.h>
#include <stdint.h>

enum log_level { LOG_LEVEL_ERROR, LOG_LEVEL_WARNING, LOG_LEVEL_INFO, LOG_LEVEL_DEBUG, LOG_LEVELS };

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

/* Expands an array of fields into the last two arguments of log_event. */
#define LOG_FIELDS(fields) (fields), sizeof(fields) / sizeof((fields)[0])

enum {
	/* A rate-limited event gets at most LOG_BURST lines in LOG_WINDOW_S seconds. */
	LOG_BURST = 10,
	LOG_WINDOW_S = 10,
};

/*
 * Log an event, unless its level is filtered out. Events that unauthenticated
 * clients can trigger are limited to LOG_BURST lines in LOG_WINDOW_S seconds,
 * and the excess is counted. If the log's reader stalls, lines are dropped and
 * counted.
 * @param fields those that the event's text names, and any others that help.
 */
void log_event(enum log_id id, const struct log_field *fields, size_t n_fields);

/* Log an event whose only field is {reason}. */
void log_reason(enum log_id id, const char *reason);

/* Log how many lines were suppressed or dropped. Call about once a second. */
void log_flush(void);

/* Like log_flush, at exit: does not wait for rate limit windows to end. */
void log_finish(void);

/*
 * Set the format and the minimum level; the defaults are AUTO and INFO. The
 * environment controls color (NO_COLOR) and priority prefixes for journald
 * (JOURNAL_STREAM).
 */
void log_configure(enum log_format format, enum log_level level);

/* The names used in the configuration, such as "keyvalue" and "warning". NULL
 * if the value is out of range. */
const char *log_format_name(enum log_format format);
const char *log_level_name(enum log_level level);

#endif
