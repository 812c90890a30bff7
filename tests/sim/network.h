/*
 * The network between registrars, and between clients and registrars. It loses,
 * repeats, delays and reorders packets, and cuts links, also in one direction.
 */
#ifndef SIM_NETWORK_H
#define SIM_NETWORK_H

#include "paxos/paxos.h"
#include "rules/rules.h"

#include "op.h"

enum {
	SITES_MAX = 60,   /* registrars; each is a bit in a mask */
	CLIENT = 0,       /* sender or receiver: one of the clients */
	FETCHED_MAX = 16, /* values in a packet */
};

enum packet_kind {
	PACKET_PAXOS,
	PACKET_REQUEST,  /* from a client, or forwarded to the leader */
	PACKET_RESULT,   /* of a forwarded request */
	PACKET_ANSWER,   /* to a client */
	PACKET_FETCH,    /* send me the values from this slot on */
	PACKET_VALUES,   /* answer to FETCH */
	PACKET_SNAPSHOT, /* the same: a snapshot */
};

/* Result of a request. */
struct result {
	enum validated validated;
	uint16_t rcode;
	uint64_t slot; /* apply this one before answering the client */
};

struct packet {
	struct packet *next; /* in the free list */
	enum packet_kind kind;
	uint32_t from;
	uint32_t to;
	uint64_t slot;                    /* FETCH */
	struct op *op;                    /* REQUEST, ANSWER */
	unsigned client;                  /* REQUEST of one, ANSWER */
	struct sim_pin_result pin_result; /* REQUEST, forwarded */
	uint64_t tag;                     /* REQUEST, forwarded, and its RESULT */
	struct result result;             /* RESULT, ANSWER */
	union {
		struct paxos_message message;
		struct {
			const struct value *values[FETCHED_MAX];
			unsigned n;
		} fetched;
		const struct saved_zone *snapshot;
	} body;
};

struct network {
	uint64_t cut[SITES_MAX + 1]; /* from -> mask of to */
	unsigned lost;               /* of 1000 */
	unsigned repeated;           /* of 1000 */
	unsigned late;               /* of 1000 */
	uint32_t delay_us;           /* mean delay of the others */
	struct packet *free;
};

struct world;

/* Make a packet; other fields are zero. */
struct packet *packet_new(struct world *world, enum packet_kind kind, uint32_t from, uint32_t to);

/* Release a packet. */
void packet_free(struct world *world, struct packet *packet);

/* Send and release a packet. */
void network_send(struct world *world, struct packet *packet);

/* Deliver and release a packet, unless its link was cut meanwhile. */
void network_arrive(struct world *world, struct packet *packet);

/* Deliver the first part of a long message. */
void network_arrive_part(struct world *world, uint32_t from, uint32_t to);

/* Cut the links from one set of registrars to another. */
void network_cut(struct world *world, uint64_t from, uint64_t to);

/* Repair all links, and lose, repeat and delay nothing more. */
void network_heal(struct world *world);

#endif
