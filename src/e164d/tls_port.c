/*
 * DNS over TLS and HTTPS use the key in tls.pem, as a registrar's connections to its peers do.
 * Clients pin it (RFC 7858 4.2), or trust its self-signed
 * certificate. The operator may replace both with a certificate chain, for
 * clients that authenticate by name (RFC 8310 8.1).
 */
#include "e164d/tls_port.h"

#include "base/sys/log.h"
#include "crypto/crypto.h"
#include "crypto/tls.h"
#include "net/resolver.h"
#include "net/sockets.h"
#include "serving/no_engine.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>

enum { KEY_PATH_MAX = CONF_PATH_MAX + sizeof "/tls.pem" };

/* Whether the last name in a comma-separated list also appears earlier in it. `last` is the offset
 * of the comma before that name. */
static bool
is_repeated(const char *names, size_t last)
{
	const size_t len = strlen(names + last);

	for (size_t i = 0; i < last; i++) {
		if (memcmp(names + i, names + last, len) == 0 && names[i + len] == ',')
			return true;
	}
	return false;
}

/* Append a name to the list for tls_file_certify, unless it is invalid, is there already, or does
 * not fit. */
static void
add_name(char names[TLS_NAMES_MAX], const char *kind, const char *name)
{
	static const char valid[] =
	    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-:";
	const size_t len = strlen(names);

	if (name[0] == '\0' || name[strspn(name, valid)] != '\0' ||
	    (size_t)snprintf(names + len, TLS_NAMES_MAX - len, ",%s:%s", kind, name) >=
		TLS_NAMES_MAX - len ||
	    is_repeated(names, len))
		names[len] = '\0';
}

static void
add_endpoint(char names[TLS_NAMES_MAX], struct endpoint endpoint)
{
	char *dot = strrchr(endpoint.host, '.');

	if (dot != NULL && dot[1] == '\0')
		*dot = '\0';
	add_name(names, endpoint_is_name(&endpoint) ? "DNS" : "IP", endpoint.host);
}

/* Append the address of a listener. A wildcard address, whether 0.0.0.0 or [::], adds both
 * 127.0.0.1 and ::1, because a host without IPv6 drops [::] from its configuration. */
static void
add_listener(char names[TLS_NAMES_MAX], const struct net_address *listener)
{
	char text[INET6_ADDRSTRLEN];

	if (sockets_is_wildcard(listener)) {
		add_name(names, "IP", "127.0.0.1");
		add_name(names, "IP", "::1");
	} else {
		add_name(names, "IP",
		    inet_ntop(listener->storage.ss_family, net_address_host(listener).data, text,
			sizeof text));
	}
	if (sockets_is_wildcard(listener) || net_address_is_loopback(listener))
		add_name(names, "DNS", "localhost");
}

/* The certificate gets only names and addresses from the configuration. The machine's own are left
 * out, because a container gets new ones at each start, and clients would refuse the changed
 * certificate. The zone's name is included so that all registrars have one name in common, which
 * nginx needs if they are its upstream servers. */
bool
tls_port_list_names(struct serving *serving)
{
	const struct conf *conf = serving->conf;
	char *names = serving->tls_names.others;
	char host[NAME_TEXT_MAX];

	if (conf->n_tls + conf->n_https == 0 || conf->tls_certificate[0] != '\0')
		return false;
	dname_format(host, sizeof host, &serving->apex);
	host[strlen(host) - 1] = '\0'; /* the final dot */
	add_name(names, "DNS", host);
	add_endpoint(names, conf->advertise);
	for (size_t i = 0; i < conf->n_https; i++)
		add_listener(names, &conf->https[i]);
	for (size_t i = 0; i < conf->n_tls; i++)
		add_listener(names, &conf->tls[i]);
	return true;
}

static const char *
key_path(char out[KEY_PATH_MAX], const struct conf *conf)
{
	snprintf(out, KEY_PATH_MAX, "%s/tls.pem", conf->state);
	return out;
}

enum status
tls_port_certify_secondary(struct serving *serving, struct reason *reason)
{
	static const char name[] = "secondary";
	const struct conf *conf = serving->conf;
	struct tls_names *names = tls_port_list_names(serving) ? &serving->tls_names : NULL;
	struct reason why = { "" };
	char path[KEY_PATH_MAX];
	char text[TLS_FILE_MAX];

	if (conf->n_tls + conf->n_https == 0)
		return OK;
	enum status status = tls_file_make(key_path(path, conf), name, reason);
	if (status != OK)
		return status;
	/* Let the certificate be replaced if it lacks a name, because a secondary has no health
	 * check that would report that. */
	serving->tls_names.must_cover = true;
	status = tls_file_certify(text, path, name, names, &why);
	sec_wipe(text, sizeof text);
	if (status == ERR_CORRUPT) {
		reason_set(reason,
		    "%.300s is corrupt: delete it, start again, and give clients the new "
		    "certificate",
		    path);
		return status;
	}
	if (status != OK) /* a full disk must not prevent the start */
		log_reason(LOG_CERTIFICATE_KEPT, why.text);
	return OK;
}

static void
log_ready(const struct tls *tls, const struct conf *conf)
{
	char list[NET_ADDRESSES_TEXT];
	char pin[TLS_PIN_TEXT];

	const struct hash key = tls_presented_key(tls);
	const struct log_field fields[] = { log_text("tls",
						net_addresses_format(list, conf->tls, conf->n_tls)),
		log_text("pin", tls_pin_format(pin, &key)) };
	log_event(LOG_TLS_READY, LOG_FIELDS(fields));
}

enum status
tls_port_open(struct tls *tls, const struct conf *conf, struct reason *reason)
{
	char path[KEY_PATH_MAX];
	struct tls_chain *chain = NULL;

	if (conf->n_tls + conf->n_https == 0)
		return OK;
	enum status status = tls_open(tls, key_path(path, conf), TLS_FOR_DNS, reason);
	if (status == OK)
		status = tls_chain_load(&chain, conf->tls_certificate, conf->tls_key, reason);
	if (status == OK)
		tls_set_chain(tls, chain);
	return status;
}

enum status
tls_port_start(
    const struct tls *tls, struct net *net, const struct conf *conf, struct reason *reason)
{
	if (conf->n_tls == 0)
		return OK;
	enum status status = net_start_tls(net, conf->tls, conf->n_tls, tls, reason);
	if (status == OK)
		log_ready(tls, conf);
	return status;
}
