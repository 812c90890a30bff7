/*
 * Queries over UDP, a batch at a time: one recvmmsg, all answers, one sendmmsg.
 * Each query thread has a struct udp for all its sockets.
 */
#ifndef NET_UDP_H
#define NET_UDP_H

#include "base/counter.h"
#include "net/net.h"

#include <stdbool.h>

struct tickets;

enum {
	UDP_BATCH = 64,       /* the most messages that one recvmmsg reads */
	UDP_ROUNDS = 8,       /* batches from one socket before other sockets are served */
	UDP_CONTROL_CAP = 64, /* bytes of control data: one in_pktinfo or in6_pktinfo */
};

/* Where a deferred answer goes. */
struct udp_target {
	int fd;
	struct sockaddr_storage name;
	socklen_t name_len;
	size_t control_len;
	_Alignas(8) uint8_t control[UDP_CONTROL_CAP];
};

struct udp;

struct udp_counters {
	struct counter received;
	struct counter sent;
	struct counter dropped; /* answers that could not be sent */
};

/*
 * Create the UDP state of a query thread. All three arguments must live as long as the result.
 * @param tickets for deferred answers.
 * @param counters incremented by this thread.
 * @return free it with udp_destroy.
 */
struct udp *udp_create(
    const struct net_service *service, struct tickets *tickets, struct udp_counters *counters);
void udp_destroy(struct udp *udp);

/*
 * Answer what has arrived at a socket, in at most UDP_ROUNDS batches. If the service's is_turn_over
 * returns true, the current batch is finished and no other begins. An answer that cannot be sent is
 * dropped and counted, since UDP may lose messages anyway.
 * @param thread_arg passed to the service's callbacks.
 * @param fd non-blocking.
 * @return true if more datagrams may be waiting.
 */
bool udp_turn(struct udp *udp, void *thread_arg, int fd);

/* Remember where the answer to a message must go. @param header as received. */
void udp_target_set(struct udp_target *target, int fd, const struct msghdr *header);

/* Get the local address at which a message arrived on a wildcard socket.
 * @return false if the header does not contain that address. */
bool udp_arrived_at(struct sockaddr_storage *out, const struct msghdr *header);

/*
 * Queue a deferred answer, to be sent together with others by udp_flush. Do not call this from the
 * service's answer().
 * @param len at most NET_UDP_SPACE.
 */
void udp_queue(struct udp *udp, const struct udp_target *target, const uint8_t *out, size_t len);

/* Send the queued answers. Must be called before the next udp_turn. */
void udp_flush(struct udp *udp);

#endif
