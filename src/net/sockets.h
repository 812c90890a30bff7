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
 * Open and bind a socket, and listen if it is TCP. It is non-blocking and closed on exec; all query
 * threads can bind to the same address (SO_REUSEPORT). A forged ICMP message cannot make UDP
 * answers leave in fragments (IP_PMTUDISC_OMIT).
 * @param fd out: the socket.
 * @param address where to bind; port 0 chooses a free port, which is written back.
 * @return OK; ERR_EXISTS (address in use), ERR_REFUSED (not allowed), ERR_IO, with reason.
 */
enum status sockets_open(
    int *fd, enum net_transport transport, struct net_address *address, struct reason *reason);

/*
 * Find out whether an address is free. sockets_open cannot tell: because of SO_REUSEPORT, it would
 * silently share the address with another server of the same user.
 * @param address as sockets_open.
 * @return as sockets_open.
 */
enum status sockets_probe(
    enum net_transport transport, struct net_address *address, struct reason *reason);

/*
 * Accept the next connection of a listening socket.
 * @param client out: the client's address.
 * @param is_exhausted out: whether the process has run out of descriptors or memory. If so, the
 * connection stays in the kernel, so the socket remains readable: the caller must stop watching it
 * for a while, or its loop spins.
 * @return a socket that is non-blocking and closed on exec, or -1 if none was accepted.
 */
int sockets_accept(
    int listener, struct net_address *client, struct fd_exhaustion *exhaustion, bool *is_exhausted);

/* Give a UDP socket buffers for bursts of datagrams, as far as the kernel allows. */
void sockets_enlarge(int fd);

/*
 * Stop a UDP socket from receiving new datagrams. Those that it has received can still be read, and
 * answers can still be sent. This works by connecting the socket to itself, so that the kernel
 * gives datagrams of other senders to the sockets that share its address, or refuses them if there
 * are none. If the kernel does not allow the connect, nothing happens.
 */
void sockets_detach(int fd);

/*
 * Whether this machine has an address now. An address may appear later: through VRRP, through a
 * VPN, or once IPv6 has checked it for duplicates (RFC 4862 5.4). sockets_open binds even to a
 * missing address, and the socket works as soon as the machine has the address.
 */
bool sockets_is_local(const struct net_address *address);

/* Whether the kernel supports the family of an address. */
bool sockets_has_family(const struct net_address *address);

/* Log a warning if this machine does not have the address. */
void sockets_warn(const struct net_address *address);

/* Whether an address is 0.0.0.0 or ::. A UDP socket that is bound to such an address must set the
 * source address of each answer. */
bool sockets_is_wildcard(const struct net_address *address);

/* Return the address by which this machine can reach one of its own listeners. That is the
 * listener's address, except that a wildcard is replaced by the loopback address. */
struct net_address sockets_own_address(const struct net_address *listener);

/*
 * --- file descriptors
 *
 * A process without free descriptors cannot open its state files, so TCP
 * clients get only those that the server does not need otherwise.
 */

/*
 * Raise the soft limit of open files as far as needed for TCP clients. If the hard limit is too
 * low, log that.
 * @param requested the number of clients to make room for.
 * @param fds_per_client the number of descriptors that one client needs.
 * @return how many clients may be connected at a time, from 1 to `requested`.
 */
unsigned descriptors_for_clients(unsigned requested, unsigned fds_per_client);

/* The descriptors that one TLS client needs: its own socket, and the socket pair that carries its
 * plaintext (net/relay.h). */
enum { FOR_TLS_CLIENT = 3 };

/* Count the descriptors that HTTP may use without taking any from DNS. Call it after
 * descriptors_for_clients.
 * @param dns_clients the number of TCP clients for which DNS is configured. */
unsigned descriptors_for_http(unsigned dns_clients);

#endif
