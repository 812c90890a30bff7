/*
 * DNS over TLS uses the same key as the connections to other registrars.
 * Clients pin it (RFC 7858 4.2), and the pin is logged at startup. The operator
 * may add a certificate chain for clients that authenticate by name (RFC 8310
 * 8.1).
 */
#include "e164d/tls_port.h"

#include "base/sys/log.h"
#include "crypto/tls.h"

#include <stdio.h>

static void
log_ready(const struct tls *tls, const struct conf *conf)
{
	char list[NET_ADDRESSES_TEXT];
	char pin[TLS_PIN_TEXT];

	const struct hash key = tls_own_key(tls);
	const struct log_field fields[] = {
		log_text("tls",
		    net_addresses_format(list, conf->tls, conf->n_tls)),
		log_text("pin", tls_pin_format(pin, &key))
	};
	log_event(LOG_TLS_READY, LOG_FIELDS(fields));
}

enum status
tls_port_open(struct tls *tls, const struct conf *conf, struct reason *reason)
{
	char path[CONF_PATH_MAX + 16];
	struct tls_chain *chain = NULL;

	if (conf->n_tls == 0)
		return OK;
	snprintf(path, sizeof path, "%s/tls.pem", conf->state);
	/* the operator may have removed the file to get a new key */
	enum status status = tls_file_make(path, conf->registrar, reason);
	if (status == OK)
		status = tls_open(tls, path, TLS_FOR_DNS, reason);
	if (status == OK)
		status = tls_chain_load(&chain, conf->tls_certificate,
		    conf->tls_key, reason);
	if (status == OK)
		tls_set_chain(tls, chain);
	return status;
}

enum status
tls_port_start(const struct tls *tls, struct net *net, const struct conf *conf,
    struct reason *reason)
{
	if (conf->n_tls == 0)
		return OK;
	enum status status = net_start_tls(net, conf->tls, conf->n_tls, tls,
	    reason);
	if (status == OK)
		log_ready(tls, conf);
	return status;
}

void
tls_port_close(struct tls *tls)
{
	if (tls->context != NULL)
		tls_close(tls);
}
