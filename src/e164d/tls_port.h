/*
 * The listener for DNS over TLS (RFC 7858), at the addresses in listen.tls. The
 * main thread calls these functions.
 */
#ifndef E164D_TLS_PORT_H
#define E164D_TLS_PORT_H

#include "serving/serving.h"

/* List the names that the self-signed certificate should have, in serving->tls_names.
 * @return false if that certificate is not in use. */
bool tls_port_list_names(struct serving *serving);

/*
 * Give a secondary a TLS key, unless it has one, and a self-signed certificate with the names from
 * tls_port_list_names. A registrar uses storage/vital_files.h instead. Does nothing without
 * listen.tls or listen.https.
 * @return OK; ERR_CORRUPT, or as tls_file_make, with reason.
 */
enum status tls_port_certify_secondary(struct serving *serving, struct reason *reason);

/*
 * Load the server's key, and the operator's certificate chain. Does nothing without listen.tls or
 * listen.https.
 * @param tls initially zeroed; pass it to tls_close after net_stop.
 * @return OK; as tls_open and tls_chain_load, with reason.
 */
enum status tls_port_open(struct tls *tls, const struct conf *conf, struct reason *reason);

/* Start listening. Does nothing without listen.tls.
 * @return as net_start_tls. */
enum status tls_port_start(
    const struct tls *tls, struct net *net, const struct conf *conf, struct reason *reason);

#endif
