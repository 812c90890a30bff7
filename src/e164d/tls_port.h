/*
 * The listener for DNS over TLS (RFC 7858), at the addresses in listen.tls. The
 * main thread calls these functions.
 */
#ifndef E164D_TLS_PORT_H
#define E164D_TLS_PORT_H

#include "base/reason.h"
#include "base/status.h"
#include "base/sys/tls.h"
#include "conf/conf.h"
#include "dns/name.h"
#include "net/net.h"
#include "storage/vital_files.h"

/*
 * Load the registrar's key, and load the operator's certificate
 * chain. Does nothing without listen.tls or listen.https.
 * @param tls initially zeroed; pass it to tls_port_close after net_stop.
 * @param names initially zeroed; out: those of the self-signed certificate, if it is used.
 * @return OK; as tls_open and tls_chain_load, with reason.
 */
MUST_CHECK enum status tls_port_open(struct tls *tls, struct tls_names *names,
    struct vital_files *files, const struct conf *conf, const struct dname *zone,
    struct reason *reason);
void tls_port_close(struct tls *tls);

/* Start listening. Does nothing without listen.tls.
 * @return as net_start_tls. */
MUST_CHECK enum status tls_port_start(
    const struct tls *tls, struct net *net, const struct conf *conf, struct reason *reason);

#endif
