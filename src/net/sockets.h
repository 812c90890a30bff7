/*
 * Listening sockets with the options that a DNS server needs. Any thread may
 * call these functions.
 */
#ifndef NET_SOCKETS_H
#define NET_SOCKETS_H

#include "base/sys/fd_exhaustion.h"
#include "net/net.h"

#include <stdbool.h>

/*
 * Open and bind a socket, and listen if it is TCP. It is non-blocking and
 * closed on exec; all query threads can bind to the same address
 * (SO_REUSEPORT). A forged ICMP message cannot make UDP answers leave in
 * fragments (IP_PMTUDISC_OMIT).
 * @param fd out. @param address where to bind; port 0 chooses a free port,
 * which is written back.
 * @return OK; ERR_EXISTS (address in use), ERR_REFUSED (not allowed), ERR_IO,
 * with reason.
 */
MUST_CHECK enum status sockets_open(
    int *fd, enum net_transport transport, struct net_address *address, struct reason *reason);

/*
 * Find out whether an address is free. sockets_open alone would share it with
 * another server of the same user, because of SO_REUSEPORT.
 * @param address as sockets_open. @return as sockets_open.
 */
MUST_CHECK enum status sockets_probe(
    enum net_transport transport, struct net_address *address, struct reason *reason);

/*
 * Accept the next connection of a listening socket.
 * @param client out.
 * @param is_exhausted out: no descriptors or no memory are left. The connection
 * stays in the kernel, so the socket remains readable: the caller must stop
 * watching it for a while, or its loop spins.
 * @return non-blocking, closed on exec; -1: none.
 */
int sockets_accept(
    int listener, struct net_address *client, struct fd_exhaustion *exhaustion, bool *is_exhausted);

/*
 * Stop a UDP socket from receiving new datagrams. Those that it has received
 * can still be read, and answers can still be sent. It is connected to itself,
 * so the kernel gives datagrams of other senders to the sockets that share its
 * address, or refuses them if there are none. If the kernel does not allow
 * that, nothing happens.
 */
void sockets_detach(int fd);

/*
 * Whether this machine has an address now. It may get it later: by VRRP, by a
 * VPN, or when IPv6 has checked it for duplicates (RFC 4862 5.4). sockets_open
 * binds to it all the same, and the socket works as soon as the machine has the
 * address.
 */
bool sockets_is_local(const struct net_address *address);

/* Whether the kernel supports the family of an address. */
bool sockets_has_family(const struct net_address *address);

/* Log a warning if this machine does not have the address. */
void sockets_warn(const struct net_address *address);

/* Whether an address is 0.0.0.0 or ::, so that answers must name the address
 * that they are sent from. */
bool sockets_is_wildcard(const struct net_address *address);

/* Where this machine reaches its own listener: at loopback if the address is a wildcard. */
struct net_address sockets_own_address(const struct net_address *listener);

/*
 * --- file descriptors
 *
 * A process without free descriptors cannot open its state files, so TCP
 * clients get only those that the server does not need otherwise.
 */

/*
 * Raise the soft limit of open files as far as needed for TCP clients. If the
 * hard limit is too low, log that.
 * @param wanted clients. @param each descriptors for one of them.
 * @return clients that may be connected at a time: 1 to `wanted`.
 */
unsigned descriptors_for_clients(unsigned wanted, unsigned each);

enum { FOR_TLS_CLIENT = 3 }; /* descriptors: a socket and a pair of sockets */

/* Count the descriptors that HTTP may use without taking any from DNS. Call it
 * after descriptors_for_clients. @param dns_clients as `wanted` there. */
unsigned descriptors_for_http(unsigned dns_clients);

#endif
