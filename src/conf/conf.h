/*
 * The configuration of e164d and e164ctl, from a YAML file and the command line. conf.def
 * lists all options; the parser, the checks and the manual are generated from
 * it.
 */
#ifndef CONF_CONF_H
#define CONF_CONF_H

#include "base/endpoint.h"
#include "base/status.h"
#include "base/sys/log.h"
#include "crypto/tls.h"
#include "net/net.h"
#include "net/network.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

enum {
	CONF_ADDRESSES_MAX = NET_ADDRESSES_MAX,
	CONF_PATH_MAX = 1024,
};

/* How a secondary reaches and checks one registrar over TLS. It has either a pin or a name. */
struct conf_primary_tls {
	uint16_t port;          /* 0: transfers use plain TCP */
	char pin[TLS_PIN_TEXT]; /* of the registrar's key, or "" */
	char name[256];         /* in the registrar's certificate, or "" */
};

struct conf {
	char registrar[64];
	char state[CONF_PATH_MAX];   /* directory */
	char control[CONF_PATH_MAX]; /* socket path */
	struct net_address dns[CONF_ADDRESSES_MAX];
	size_t n_dns;
	struct net_address tls[CONF_ADDRESSES_MAX];
	size_t n_tls;
	char tls_certificate[CONF_PATH_MAX]; /* "": the self-signed one */
	char tls_key[CONF_PATH_MAX];
	struct net_address http[CONF_ADDRESSES_MAX];
	size_t n_http;
	struct net_address https[CONF_ADDRESSES_MAX];
	size_t n_https;
	struct network_acl proxy_trusted;
	char proxy_user_header[64]; /* "": no single sign-on */
	char console_tiles[256];    /* "": the map is only an outline */
	struct net_address peer[CONF_ADDRESSES_MAX];
	size_t n_peer;
	struct endpoint advertise;
	bool has_advertise;
	struct net_address secondaries[CONF_ADDRESSES_MAX];
	char secondary_keys[CONF_ADDRESSES_MAX][256]; /* "": NOTIFY is not signed */
	size_t n_secondaries;
	/* source addresses for NOTIFY; the ports are ignored */
	struct net_address notify_from[CONF_ADDRESSES_MAX];
	size_t n_notify_from;
	char primary_zone[256]; /* "": this is a registrar */
	char primary_key[CONF_PATH_MAX];
	struct net_address primaries[CONF_ADDRESSES_MAX];
	struct conf_primary_tls primary_tls[CONF_ADDRESSES_MAX]; /* all have a port, or none has */
	size_t n_primaries;
	char primary_cacert[CONF_PATH_MAX];
	enum log_format log_format;
	enum log_level log_level;
	unsigned threads;         /* query threads */
	uint64_t cache_bytes;     /* of Berkeley DB */
	uint64_t image_bytes;     /* largest size of the image */
	uint64_t journal_bytes;   /* of the write-ahead log */
	uint64_t segment_bytes;   /* of one file of the journal */
	uint64_t retention_bytes; /* of compressed changes */
	uint64_t retention_ms;
	uint64_t ballast_bytes;  /* of a file that reserves disk space */
	uint64_t low_disk_bytes; /* updates are refused if less disk space is free */
	struct net_limits tcp;
	unsigned rate_answers; /* in a second for one network; 0: no limit */
	unsigned rate_slip;
	unsigned rate_signatures; /* in a second for one network; 0: no limit */
	struct network_acl allow_query;
	bool is_sha1_allowed;   /* for TSIG keys */
	unsigned pool_low;      /* percent */
	char version_bind[256]; /* "": such queries are refused */
	char id_server[256];    /* "": such queries are refused */
};

/* Whether e164d is a secondary, and not a registrar. A reload does not change that. */
static inline bool
conf_is_secondary(const struct conf *conf)
{
	return conf->primary_zone[0] != '\0';
}

enum { CONF_SETTINGS_MAX = 64 };

/* Where a configuration comes from. The command line overrides the file, and a later --set an
 * earlier one. */
struct conf_source {
	/* --config. If it is NULL, the built-in configuration runs a registrar on loopback. */
	const char *path;
	const char *state;                       /* --state; may be NULL */
	const char *settings[CONF_SETTINGS_MAX]; /* --set: NAME=VALUE, with the value in YAML */
	size_t n_settings;
};

/*
 * Load and check a configuration. Prints all errors, not only the first. Each has its
 * file, line and column, the line itself with a caret, and a suggestion if an
 * option is misspelt.
 * @param out changed only if the result is OK.
 * @param errors where to print, such as stderr.
 * @return OK; ERR_NOT_FOUND, ERR_MALFORMED, ERR_IO.
 */
MUST_CHECK enum status conf_load(struct conf *out, const struct conf_source *source, FILE *errors);

/*
 * Find listen.control in a file that conf_load refuses, so that e164ctl can still reach a running
 * registrar. The file need not be valid YAML. Any thread may call it.
 * @param out the defaults, with that setting if it is found.
 * @return false unless the file names exactly one socket.
 */
bool conf_find_socket(struct conf *out, const char *path);

/* The name of a source for messages: the path of its file, or "(command line)". */
const char *conf_source_name(const struct conf_source *source);

/* Get the address at which other registrars reach this one: `advertise`, else
 * `listen.peer`. It is unset if there is no listen.peer. */
struct endpoint conf_advertised(const struct conf *conf);

enum { CONF_CHANGES_MAX = 64 }; /* more than there are options */

/* Paths of options that have changed. */
struct conf_changes {
	const char *paths[CONF_CHANGES_MAX];
	size_t n;
};

/*
 * Copy the settings that can change without a restart. The others are not
 * written, so other threads may read them meanwhile.
 * @param now the active configuration.
 * @param loaded the new one.
 * @param applied out: options that have changed.
 * @param waiting out: options that differ, but need a restart.
 */
void conf_apply(struct conf *now, const struct conf *loaded, struct conf_changes *applied,
    struct conf_changes *waiting);

/* The settings that must be equal on all registrars. Otherwise a client's
 * result would depend on which one answers or is the leader. */
#define CONF_SHARED "retention, pool-low and tsig.sha1"

/* A hash of the values of the CONF_SHARED settings, never 0. Any thread may call it. */
uint32_t conf_fingerprint(const struct conf *conf);

#endif
