/*
 * The configuration of e164d and e164ctl, from a YAML file and the command line. A server is either
 * a "registrar", which is a member of the cluster, or a secondary that copies the zone from
 * registrars. conf.def lists all options; the parser, the checks and the manual are generated from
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
	CONF_SECONDARIES_MAX = 256,
	CONF_PATH_MAX = 1024,
};

/* How a secondary reaches and checks one registrar over TLS. It checks either the hash of the
 * registrar's public key (`pin`), or the host name in its certificate (`name`). */
struct conf_primary_tls {
	uint16_t port;          /* 0 if transfers use plain TCP */
	char pin[TLS_PIN_TEXT]; /* "" if the name is checked instead */
	char name[256];         /* "" if the pin is checked instead */
};

struct conf {
	char registrar[64];
	char state[CONF_PATH_MAX];   /* directory */
	char control[CONF_PATH_MAX]; /* socket path */
	struct net_address dns[CONF_ADDRESSES_MAX];
	size_t n_dns;
	struct net_address tls[CONF_ADDRESSES_MAX];
	size_t n_tls;
	char tls_certificate[CONF_PATH_MAX]; /* "" to use a self-signed certificate */
	char tls_key[CONF_PATH_MAX];
	struct net_address http[CONF_ADDRESSES_MAX];
	size_t n_http;
	struct net_address https[CONF_ADDRESSES_MAX];
	size_t n_https;
	struct network_acl proxy_trusted;
	char proxy_user_header[64]; /* "" if there is no single sign-on */
	/* The URL template for the tiles of the console's map. If it is "", the map is only an
	 * outline. */
	char console_tiles[256];
	struct net_address peer[CONF_ADDRESSES_MAX];
	size_t n_peer;
	struct endpoint advertise;
	bool has_advertise;
	struct net_address secondaries[CONF_SECONDARIES_MAX];
	/* For each secondary, the name of the key that signs NOTIFY, or "" to send it unsigned. */
	char secondary_keys[CONF_SECONDARIES_MAX][256];
	size_t n_secondaries;
	/* source addresses for NOTIFY; the ports are ignored */
	struct net_address notify_from[CONF_ADDRESSES_MAX];
	size_t n_notify_from;
	/* The zone of which this server is a secondary, or "" if the server is a registrar. */
	char primary_zone[256];
	char primary_key[CONF_PATH_MAX];
	struct net_address primaries[CONF_ADDRESSES_MAX];
	/* The TLS settings for each of `primaries`. Either all primaries use TLS, or none does. */
	struct conf_primary_tls primary_tls[CONF_ADDRESSES_MAX];
	size_t n_primaries;
	char primary_cacert[CONF_PATH_MAX];
	enum log_format log_format;
	enum log_level log_level;
	unsigned threads;         /* query threads */
	uint64_t cache_bytes;     /* the size of Berkeley DB's cache */
	uint64_t image_bytes;     /* the maximum size of the zone in memory */
	uint64_t journal_bytes;   /* the size of the journal (the write-ahead log) */
	uint64_t segment_bytes;   /* the size of one file of the journal */
	uint64_t retention_bytes; /* the limit on retained changes, after compression */
	uint64_t retention_ms;
	uint64_t ballast_bytes;  /* the size of a file that reserves disk space */
	uint64_t low_disk_bytes; /* updates are refused if less disk space is free */
	struct net_limits tcp;
	unsigned rate_answers; /* per second and client network, or 0 for no limit */
	unsigned rate_slip;
	unsigned rate_signatures; /* per second and client network, or 0 for no limit */
	struct network_acl allow_query;
	bool is_sha1_allowed; /* for TSIG keys */
	/* A pool of numbers is reported as low if less than this percentage of it is available. */
	unsigned pool_low;
	/* The answers to the CH TXT queries version.bind and id.server, or "" to refuse them. */
	char version_bind[256];
	char id_server[256];
};

/* Whether e164d is a secondary, and not a registrar. A reload does not change that. */
static inline bool
conf_is_secondary(const struct conf *conf)
{
	return conf->primary_zone[0] != '\0';
}

enum { CONF_SETTINGS_MAX = 64 };

/* Where a configuration comes from. The command line overrides the file, and a later --set
 * overrides an earlier one. */
struct conf_source {
	/* The file given with --config. If this is NULL, a built-in configuration is used, which
	 * runs a registrar on loopback. */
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
enum status conf_load(struct conf *out, const struct conf_source *source, FILE *errors);

/*
 * Find listen.control in a file that conf_load refuses, so that e164ctl can still reach a running
 * registrar. The file need not be valid YAML. Any thread may call it.
 * @param out receives the default configuration, plus listen.control if it is found.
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
