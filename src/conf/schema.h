/*
 * The table of all options (conf.def), with look-up by path and suggestions
 * for misspelt ones. Any thread may call the functions.
 */
#ifndef CONF_SCHEMA_H
#define CONF_SCHEMA_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum option_kind {
	KIND_NAME,        /* char[64]: letters, digits, '-', '_' */
	KIND_PATH,        /* char[CONF_PATH_MAX] */
	KIND_SOCKET,      /* as KIND_PATH, but short enough for a Unix socket */
	KIND_ENDPOINT,    /* struct endpoint, and a bool that says whether it is set */
	KIND_ADDRESSES,   /* list of struct net_address, and its length */
	KIND_SECONDARIES, /* as KIND_ADDRESSES, each with an optional key name */
	KIND_PRIMARIES,   /* as KIND_ADDRESSES, each with optional settings for TLS */
	KIND_SOURCES,     /* as KIND_ADDRESSES, but without ports */
	KIND_NETWORKS,    /* struct network_acl */
	KIND_COUNT,       /* unsigned */
	KIND_SIZE,        /* uint64_t bytes: 48M, 2G */
	KIND_TIME,        /* uint32_t milliseconds: 10s, 500ms */
	KIND_PERIOD,      /* uint64_t milliseconds: 90d, 12h */
	KIND_TEXT,        /* char[256]: printable */
	KIND_SWITCH,      /* bool: yes or no */
	KIND_LOG_FORMAT,  /* enum log_format */
	KIND_LOG_LEVEL,   /* enum log_level */
	KIND_COUNT_OF
};

/* When a new value of an option is applied. */
enum option_when { AT_RELOAD, AT_RESTART };

enum { OPTION_PATH_MAX = 64 }; /* bytes of a path with its NUL */

struct option {
	const char *path; /* "listen.dns" */
	enum option_kind kind;
	size_t offset; /* where the option's field is in struct conf */
	/* Where the length of a list, or the flag of an endpoint, is in struct conf. For other
	 * options, this equals `offset`. */
	size_t companion;
	/* The default value. It is NULL if the option is required, and "" if it is unset by
	 * default. */
	const char *default_text;
	uint64_t min;
	uint64_t max;
	enum option_when when;
	const char *help;
};

/* The table, option_table_len rows. */
extern const struct option option_table[];
extern const size_t option_table_len;

/* Describe a kind for people, such as "a size such as 48M or 2G". */
const char *option_expected(enum option_kind kind);

/* Whether values of this kind are lists. */
bool option_is_list(enum option_kind kind);

/* Size in bytes of the field that holds this kind of value, or 0 for a list of addresses. */
size_t option_size(enum option_kind kind);

/* Return the option with a path, or NULL if there is none. */
const struct option *option_find(const char *path);

/* Whether a path names a section, such as "listen". "" is the section of all
 * options. */
bool option_is_section(const char *path);

/* Get the index of the first option of a section; option_table_len if there is
 * no such section. */
size_t option_section_first(const char *path);

/*
 * Suggest a correction for an unknown path: an option with this name in another
 * section, or else a similar name in the same section.
 * @param out OPTION_PATH_MAX bytes; receives a name in the same section, or a
 * path.
 * @return false if there is no suggestion.
 */
bool option_suggest(char *out, const char *path);

#endif
