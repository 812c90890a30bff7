/*
 * Parses option values. YAML's own typing (no, 0x10, 1_000) is not used: every
 * value arrives as text.
 */
#include "conf/value.h"

#include "base/check.h"
#include "base/text.h"
#include "dns/name.h"
#include "net/resolver.h"

#include <inttypes.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct unit {
	const char *name;
	uint64_t factor;
};

static const struct unit size_units[] = {
	{ "", 1 },
	{ "K", UINT64_C(1) << 10 },
	{ "M", UINT64_C(1) << 20 },
	{ "G", UINT64_C(1) << 30 },
	{ "T", UINT64_C(1) << 40 },
	{ NULL, 0 },
};

static const struct unit time_units[] = {
	{ "ms", 1 },
	{ "s", 1000 },
	{ "m", 60 * 1000 },
	{ "h", 60 * 60 * 1000 },
	{ "d", 24 * 60 * 60 * 1000 },
	{ NULL, 0 },
};

static const struct unit no_units[] = {
	{ "", 1 },
	{ NULL, 0 },
};

static enum status
refuse(const struct option *option, const char *text, struct reason *reason)
{
	reason_set(reason, "'%s': expected %s, found '%.60s'", option->path,
	    option_expected(option->kind), text);
	return ERR_BAD_VALUE;
}

/* Write a limit in the largest unit that divides it evenly, such as "48M". */
static void
format_limit(char *out, size_t cap, uint64_t value, const struct unit *units)
{
	const struct unit *best = &units[0];

	for (const struct unit *u = units; u->name != NULL; u++) {
		if (value > 0 && value % u->factor == 0)
			best = u;
	}
	snprintf(out, cap, "%" PRIu64 "%s", value / best->factor, best->name);
}

static enum status
parse_quantity(uint64_t *out, const struct option *option, const struct unit *units,
    const char *text, struct reason *reason)
{
	uint64_t value = 0;
	const char *c = text;

	for (; *c >= '0' && *c <= '9'; c++) {
		if (value > UINT64_MAX / 16)
			return refuse(option, text, reason);
		value = value * 10 + (uint64_t)(*c - '0');
	}
	if (c == text)
		return refuse(option, text, reason);
	const struct unit *unit = units;
	while (unit->name != NULL && strcmp(unit->name, c) != 0)
		unit++;
	if (unit->name == NULL || value > UINT64_MAX / 2 / unit->factor)
		return refuse(option, text, reason);
	value *= unit->factor;
	if (value < option->min || value > option->max) {
		char low[32];
		char high[32];
		format_limit(low, sizeof low, option->min, units);
		format_limit(high, sizeof high, option->max, units);
		reason_set(reason, "'%s': expected %s to %s, found '%.60s'", option->path, low,
		    high, text);
		return ERR_BAD_VALUE;
	}
	*out = value;
	return OK;
}

/* Validate the URL template of console.tiles. Its host is checked strictly, because the URL's
 * origin is copied into the console's Content-Security-Policy. */
static bool
is_tiles_url(const char *text)
{
	if (!text_begins_with(text, "https://") && !text_begins_with(text, "http://"))
		return false;
	const char *host = strchr(text, '/') + 2;
	const char *path = host + strspn(host, "abcdefghijklmnopqrstuvwxyz0123456789.-:");
	return path != host && *path == '/' && strstr(path, "{z}") != NULL &&
	    strstr(path, "{x}") != NULL && strstr(path, "{y}") != NULL;
}

static bool
is_name(const char *text)
{
	for (const char *c = text; *c != '\0'; c++) {
		bool is_letter = (*c >= 'a' && *c <= 'z') || (*c >= 'A' && *c <= 'Z');
		if (!is_letter && !(*c >= '0' && *c <= '9') && *c != '-' && *c != '_')
			return false;
	}
	return true;
}

static enum status
set_text(char *field, const struct option *option, const char *text, struct reason *reason)
{
	size_t len = strlen(text);

	if (len == 0 && option->min > 0)
		return refuse(option, text, reason);
	if (len > option->max) {
		reason_set(reason, "'%s': %zu bytes long, at most %" PRIu64 " are allowed",
		    option->path, len, option->max);
		return ERR_BAD_VALUE;
	}
	if (option->kind == KIND_NAME && !is_name(text))
		return refuse(option, text, reason);
	if (!utf8_is_text((const uint8_t *)text, len))
		return refuse(option, text, reason);
	if (option->offset == offsetof(struct conf, console_tiles) && len > 0 &&
	    !is_tiles_url(text)) {
		reason_set(reason, "'%s': expected a URL such as https://HOST/{z}/{x}/{y}.png",
		    option->path);
		return ERR_BAD_VALUE;
	}
	memcpy(field, text, len + 1);
	return OK;
}

static enum status
parse_address(
    struct net_address *out, const struct option *option, const char *text, struct reason *reason)
{
	struct reason why = { "" };

	if (net_address_parse(out, text, &why) != OK) {
		reason_set(reason, "'%s': %s", option->path, why.text);
		return ERR_BAD_VALUE;
	}
	if (option->offset == offsetof(struct conf, http) && !net_address_is_loopback(out)) {
		reason_set(reason,
		    "'%s': expected a loopback address, such as 127.0.0.1:8164: clients send their "
		    "secrets in clear text; other machines need listen.https",
		    option->path);
		return ERR_BAD_VALUE;
	}
	return OK;
}

static enum status
set_endpoint(
    struct endpoint *out, const struct option *option, const char *text, struct reason *reason)
{
	struct reason why = { "" };

	if (endpoint_parse(out, text, &why) == OK)
		return OK;
	reason_set(reason, "'%s': %s", option->path, why.text);
	return ERR_BAD_VALUE;
}

/* Append an address to a list that has *n items. */
static enum status
add_address(struct net_address *list, size_t *n, const struct option *option, const char *text,
    struct reason *reason)
{
	struct net_address address;

	memset(&address, 0, sizeof address);
	if (*n >= option->max) {
		reason_set(reason, "'%s': at most %zu addresses are allowed", option->path,
		    (size_t)option->max);
		return ERR_BAD_VALUE;
	}
	enum status status = parse_address(&address, option, text, reason);
	if (status != OK)
		return status;
	for (size_t i = 0; i < *n; i++) {
		if (net_address_equal(&list[i], &address)) {
			reason_set(reason, "'%s': '%.60s' appears twice", option->path, text);
			return ERR_BAD_VALUE;
		}
	}
	list[*n] = address;
	(*n)++;
	return OK;
}

/* Parse an address without a port, and append it to notify-from. */
static enum status
add_source(struct conf *out, const struct option *option, const char *text, struct reason *reason)
{
	struct net_address host;
	char address[NET_ADDRESS_TEXT];

	if (!net_address_parse_host(&host, text, strlen(text)))
		return refuse(option, text, reason);
	snprintf(address, sizeof address, "%s@53", text);
	return add_address(out->notify_from, &out->n_notify_from, option, address, reason);
}

/* Parse "address:port" or "address:port KEYNAME", and append it. */
static enum status
add_secondary(
    struct conf *out, const struct option *option, const char *text, struct reason *reason)
{
	char address[128];
	struct dname key;
	size_t len = strcspn(text, " ");
	const char *name = text + len + strspn(text + len, " ");

	if (len >= sizeof address)
		return refuse(option, text, reason);
	if (*name != '\0' &&
	    (strlen(name) >= sizeof out->secondary_keys[0] || strchr(name, ' ') != NULL ||
		dname_parse(&key, name, strlen(name), NULL) != OK)) {
		reason_set(reason,
		    "'%s': expected the name of a key after the address, found '%.60s'",
		    option->path, name);
		return ERR_BAD_VALUE;
	}
	memcpy(address, text, len);
	address[len] = '\0';
	enum status status =
	    add_address(out->secondaries, &out->n_secondaries, option, address, reason);
	if (status != OK)
		return status;
	memcpy(out->secondary_keys[out->n_secondaries - 1], name, strlen(name) + 1);
	return OK;
}

#define ALPHANUMERIC "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"

/* Parse one word after the address of a primary. @return NULL, or what is wrong with the word. */
static const char *
set_primary_tls(struct conf_primary_tls *tls, const char *word)
{
	const char *equals = strchr(word, '=');
	const char *value = equals != NULL ? equals + 1 : "";
	const size_t len = strlen(value);
	struct dname name;

	if (text_begins_with(word, "tls-port=")) {
		const unsigned long port = strtoul(value, NULL, 10);
		if (tls->port != 0)
			return "is a second tls-port";
		if (strspn(value, "0123456789") != len || port == 0 || port > UINT16_MAX)
			return "needs a port from 1 to 65535";
		tls->port = (uint16_t)port;
		return NULL;
	}
	const bool is_pin = text_begins_with(word, "tls-pin=");
	if (!is_pin && !text_begins_with(word, "tls-name="))
		return "is unknown";
	if (tls->pin[0] != '\0' || tls->name[0] != '\0')
		return "is a second tls-pin or tls-name";
	if (is_pin) {
		if (len != TLS_PIN_TEXT - 1 ||
		    strcmp(value + strspn(value, ALPHANUMERIC "+/"), "=") != 0)
			return "needs all 44 characters of the TLS pin";
		memcpy(tls->pin, value, len);
		return NULL;
	}
	/* To OpenSSL, a leading dot would mean any name below that domain. */
	if (len == 0 || len >= sizeof tls->name || value[0] == '.' ||
	    strspn(value, ALPHANUMERIC "-_.") != len || dname_parse(&name, value, len, NULL) != OK)
		return "needs a host name";
	/* Drop a final dot, because the names in certificates have none. */
	memcpy(tls->name, value, len - (value[len - 1] == '.'));
	return NULL;
}

static enum status
refuse_primary(
    const struct option *option, const char *subject, const char *problem, struct reason *reason)
{
	reason_set(reason,
	    "'%s': '%.60s' %s; write '192.0.2.1:53 tls-port=853 tls-pin=PIN' with the TLS pin from "
	    "'e164ctl status --verbose' on that registrar, or '192.0.2.1:53 tls-port=853 "
	    "tls-name=r1.example.net' and set primary.cacert",
	    option->path, subject, problem);
	return ERR_BAD_VALUE;
}

/* Parse a primary and append it. The text is "address:port", optionally followed by "tls-port=PORT"
 * and either "tls-pin=PIN" or "tls-name=HOST". */
static enum status
add_primary(struct conf *out, const struct option *option, const char *text, struct reason *reason)
{
	struct conf_primary_tls tls = { 0 };
	char words[512];
	char *rest;

	if ((size_t)snprintf(words, sizeof words, "%s", text) >= sizeof words)
		return refuse(option, text, reason);
	const char *address = strtok_r(words, " ", &rest);
	if (address == NULL)
		return refuse(option, text, reason);
	if (strchr(address, '=') != NULL)
		return refuse_primary(
		    option, address, "must follow an address, without a comma", reason);
	for (const char *word; (word = strtok_r(NULL, " ", &rest)) != NULL;) {
		const char *problem = set_primary_tls(&tls, word);
		if (problem != NULL)
			return refuse_primary(option, word, problem, reason);
	}
	const bool has_check = tls.pin[0] != '\0' || tls.name[0] != '\0';
	if (has_check && tls.port == 0)
		return refuse_primary(option, address, "lacks tls-port", reason);
	if (!has_check && tls.port != 0)
		return refuse_primary(option, address, "lacks tls-pin or tls-name", reason);
	/* Refuse a mix of TLS and plain TCP. An attacker could block the registrars that use
	 * TLS, and then read the zone as it is transferred in clear text from another. */
	if (out->n_primaries > 0 && has_check != (out->primary_tls[0].port != 0))
		return refuse_primary(option, address,
		    "differs from the first address: either all registrars use TLS, or none does",
		    reason);
	const enum status status =
	    add_address(out->primaries, &out->n_primaries, option, address, reason);
	if (status == OK)
		out->primary_tls[out->n_primaries - 1] = tls;
	return status;
}

static enum status
add_network(
    struct network_acl *acl, const struct option *option, const char *text, struct reason *reason)
{
	if (acl->n == NETWORK_ACL_MAX) {
		reason_set(
		    reason, "'%s': at most %d networks are allowed", option->path, NETWORK_ACL_MAX);
		return ERR_BAD_VALUE;
	}
	if (!network_parse(&acl->networks[acl->n], text))
		return refuse(option, text, reason);
	acl->n++;
	return OK;
}

/* Set a log format or level, whose names are those of base/sys/log.h. */
static enum status
set_log_option(void *field, const struct option *option, const char *text, struct reason *reason)
{
	const char *name = "";

	for (unsigned i = 0; name != NULL; i++) {
		name = option->kind == KIND_LOG_LEVEL ? log_level_name((enum log_level)i) :
							log_format_name((enum log_format)i);
		if (name != NULL && strcmp(name, text) == 0) {
			memcpy(field, &i, sizeof i);
			return OK;
		}
	}
	return refuse(option, text, reason);
}

_Static_assert(
    sizeof(enum log_level) == sizeof(unsigned) && sizeof(enum log_format) == sizeof(unsigned),
    "set_log_option writes both");

static enum status
set_number(struct conf *out, const struct option *option, const char *text, struct reason *reason)
{
	void *field = (char *)out + option->offset;
	const struct unit *units = no_units;
	uint64_t value = 0;

	if (option->kind == KIND_SIZE)
		units = size_units;
	if (option->kind == KIND_TIME || option->kind == KIND_PERIOD)
		units = time_units;
	enum status status = parse_quantity(&value, option, units, text, reason);
	if (status != OK)
		return status;
	if (option->kind == KIND_SIZE || option->kind == KIND_PERIOD)
		memcpy(field, &value, sizeof value);
	else if (option->kind == KIND_TIME)
		memcpy(field, &(uint32_t){ (uint32_t)value }, sizeof(uint32_t));
	else
		memcpy(field, &(unsigned){ (unsigned)value }, sizeof(unsigned));
	return OK;
}

static enum status
set_switch(void *field, const struct option *option, const char *text, struct reason *reason)
{
	bool is_yes = strcmp(text, "yes") == 0;

	if (!is_yes && strcmp(text, "no") != 0)
		return refuse(option, text, reason);
	memcpy(field, &is_yes, sizeof is_yes);
	return OK;
}

void
value_clear_list(struct conf *out, const struct option *option)
{
	if (option->kind == KIND_NETWORKS) {
		struct network_acl *acl = (void *)((char *)out + option->offset);
		memset(acl, 0, sizeof *acl);
		acl->is_set = true;
	} else {
		memset((char *)out + option->companion, 0, sizeof(size_t));
	}
}

enum status
value_set(struct conf *out, const struct option *option, const char *text, struct reason *reason)
{
	void *field = (char *)out + option->offset;
	void *companion = (char *)out + option->companion;

	switch (option->kind) {
	case KIND_NAME:
	case KIND_PATH:
	case KIND_SOCKET:
	case KIND_TEXT:
		return set_text(field, option, text, reason);
	case KIND_ENDPOINT:
		*(bool *)companion = true;
		return set_endpoint(field, option, text, reason);
	case KIND_ADDRESSES:
		return add_address(field, companion, option, text, reason);
	case KIND_SECONDARIES:
		return add_secondary(out, option, text, reason);
	case KIND_PRIMARIES:
		return add_primary(out, option, text, reason);
	case KIND_SOURCES:
		return add_source(out, option, text, reason);
	case KIND_NETWORKS:
		return add_network(field, option, text, reason);
	case KIND_COUNT:
	case KIND_SIZE:
	case KIND_TIME:
	case KIND_PERIOD:
		return set_number(out, option, text, reason);
	case KIND_SWITCH:
		return set_switch(field, option, text, reason);
	case KIND_LOG_FORMAT:
	case KIND_LOG_LEVEL:
		return set_log_option(field, option, text, reason);
	case KIND_COUNT_OF:
		break;
	}
	never("a kind of option that is not in the schema");
}

struct endpoint
conf_advertised(const struct conf *conf)
{
	if (conf->n_peer == 0)
		return (struct endpoint){ .host = "" };
	return conf->has_advertise ? conf->advertise : endpoint_from_address(&conf->peer[0]);
}

/* Count the cores on which the calling thread may run. The result is clamped to 1 to 256. */
static unsigned
count_cores(void)
{
	cpu_set_t allowed;
	const long n = sched_getaffinity(0, sizeof allowed, &allowed) == 0 ?
	    CPU_COUNT(&allowed) :
	    sysconf(_SC_NPROCESSORS_ONLN);

	if (n < 1)
		return 1;
	return n > 256 ? 256 : (unsigned)n;
}

void
value_set_defaults(struct conf *out)
{
	memset(out, 0, sizeof *out);
	for (size_t i = 0; i < option_table_len; i++) {
		const struct option *option = &option_table[i];
		if (option->default_text == NULL || option->default_text[0] == '\0')
			continue;
		if (strcmp(option->default_text, "cores") == 0) {
			out->threads = count_cores();
			continue;
		}
		enum status status = value_set(out, option, option->default_text, NULL);
		ensure(status == OK);
	}
}

uint32_t
conf_fingerprint(const struct conf *conf)
{
	const uint64_t values[] = { conf->retention_ms, conf->pool_low, conf->is_sha1_allowed };
	uint64_t hash = 0;

	for (size_t i = 0; i < sizeof values / sizeof values[0]; i++)
		hash = (hash + values[i]) * UINT64_C(0x9e3779b97f4a7c15);
	return (uint32_t)(hash >> 32) | 1;
}
