/*
 * The other end of a connection between registrars, one step at a time: it
 * sends whatever a test wants, valid or not.
 */
#ifndef UNIT_CLUSTER_RAW_PEER_H
#define UNIT_CLUSTER_RAW_PEER_H

#include "cluster/link.h"
#include "cluster/wire/greeting.h"

/* Connect, and send the first message of the TLS handshake. */
void raw_peer_begin(struct link *link, const struct tls *tls, const struct net_address *address);

/* Complete the handshake. @return false: the other end has closed. */
bool raw_peer_handshake(struct link *link);

/* Connect and complete the handshake, with the key of tls. */
void raw_peer_connect(struct link *link, const struct tls *tls, const struct net_address *address);

/* Send bytes as they are, over TLS. @return false: the other end is gone. */
bool raw_peer_send(struct link *link, const void *data, size_t len);

/* Wait for len bytes as they come. @return false: the other end has ended. */
bool raw_peer_read(struct link *link, void *data, size_t len);

/* Greet as that registrar of the cluster of all tests. */
void raw_peer_greet(struct link *link, uint32_t registrar, enum peer_purpose purpose);

/* Wait for a frame. @return ERR_CLOSED: the other end has ended. */
enum status raw_peer_receive(struct link *link, enum peer_frame *type, struct blob *body);

/* The status that it is refused with; OK: it is greeted. */
enum status raw_peer_answer(struct link *link);

#endif
