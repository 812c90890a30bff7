/*
 * A simulated registrar ("site"). It runs the product's paxos_step and rules,
 * and carries out the duties that paxos.h lists: write, send, apply, fetch. It
 * may crash between any two of these actions.
 */
#ifndef SIM_SITE_H
#define SIM_SITE_H

#include "paxos/paxos.h"

#include "client.h"
#include "disk.h"
#include "network.h"
#include "zone.h"

enum {
	SITE_STEPS_MAX = 4096, /* steps with writes that wait for the disk */
	SITE_HELD_MAX = 4096,  /* packets that wait for these writes */
	SITE_ASKED_MAX = 32,   /* requests that wait for the next batch */
};

enum site_state {
	SITE_DOWN,
	SITE_UP,
	SITE_LOST, /* never votes again; the operator has to remove it */
};

struct step {
	struct paxos_write writes[PAXOS_WRITES_MAX];
	unsigned n;
};

struct held {
	struct packet *packet;
	uint64_t after; /* sequence number */
};

struct asked {
	struct op *op;
	struct sim_pin_result pin_result;
	uint32_t handler; /* registrar that received the client's request */
	uint64_t tag;     /* of the handler */
};

/* A client's request that was forwarded to the leader. */
struct waiting {
	struct op *op; /* NULL: none */
	uint64_t tag;
	bool is_back; /* the result is here; its slot is not applied yet */
	struct result result;
};

struct clocks {
	uint64_t since_us; /* true time at which the rate changed */
	uint64_t mono_us;  /* monotonic clock at that time */
	int32_t rate_ppm;  /* how much it is too fast */
	int64_t wall_ms;   /* wall clock less true time */
};

struct site {
	uint32_t id;
	enum site_state state;
	uint32_t life; /* number of crashes so far */
	struct paxos px;
	uint8_t space[2][VALUE_MAX];
	struct zone zone;
	struct saved_zone store;                                /* durable */
	struct paxos_peer_record peer_records[PAXOS_PEERS_MAX]; /* durable */
	size_t n_peer_records;
	uint64_t first_slot; /* it keeps values from this slot on */
	struct disk disk;
	struct clocks clocks;
	/* waiting for the disk */
	struct step steps[SITE_STEPS_MAX];
	unsigned n_steps;
	unsigned n_syncing; /* steps in the current sync */
	struct held held[SITE_HELD_MAX];
	unsigned n_held;
	/* requests */
	struct asked asked[SITE_ASKED_MAX];
	unsigned n_asked;
	struct asked proposed[VALUE_TRANSACTIONS_MAX]; /* requests of `proposal` */
	unsigned n_proposed;
	const struct value *proposal;
	struct waiting waiting[CLIENTS_MAX]; /* by client */
	uint64_t last_tag;                   /* starts at random, as answers outlive a restart */
	uint64_t fetch_us;                   /* earliest time of the next FETCH */
	uint64_t timeout_us;                 /* time of the planned TIMEOUT */
	uint64_t deadline_ms;                /* of paxos_step */
	uint64_t paused_us;                  /* the process is stopped until then */
	/* faults */
	unsigned fuse;       /* crashes after so many actions; 0: never */
	bool is_slow;        /* the disk is slow */
	bool is_full;        /* the next sync waits until the disk has space */
	bool is_failing;     /* the next sync fails and crashes it */
	bool is_spoiling;    /* the next slot spoils its state in memory */
	bool is_spoilt;      /* its state in memory is wrong */
	bool is_hiding;      /* it omits the events of its values */
	bool is_corrupt;     /* the disk has lost data */
	bool is_rolled_back; /* the same, and nothing on the disk shows it */
	bool is_gone;        /* never starts again */
	bool is_fast;        /* its disk syncs at once */
	bool cannot_fetch;   /* as behind a link with a wrong MTU */
};

struct world;

/* Create a registrar without starting it.
 * @param from it joins with a snapshot of this one; NULL: a founding member. */
struct site *site_new(struct world *world, const struct site *from);

/* Free it. */
void site_fini(struct site *site);

/* Start it. */
void site_start(struct world *world, struct site *site);

/* Install a fetched snapshot, if that is possible now. */
void site_install_snapshot(
    struct world *world, struct site *site, const struct saved_zone *snapshot);

/* Crash the process or machine now. */
void site_crash(struct world *world, struct site *site);

/* Crash it for good: it may never vote again under this id. */
void site_lose(struct world *world, struct site *site, const char *why);

/* Plan a TIMEOUT at its deadline. */
void site_plan_timeout(struct world *world, struct site *site);

/* Events of this registrar. The caller keeps the packet. */
void site_receive(struct world *world, struct site *site, struct packet *packet);
void site_synced(struct world *world, struct site *site);
void site_time_out(struct world *world, struct site *site);

/* Read its clocks, and change their rate. */
uint64_t site_mono_ms(const struct world *world, const struct site *site);
uint64_t site_wall_ms(const struct world *world, const struct site *site);
void site_set_rate(struct world *world, struct site *site, int32_t ppm);

/* --- site_rules.c: requests */

/* Handle REQUEST or RESULT. */
void site_ask(struct world *world, struct site *site, const struct packet *packet);

/* If it is the leader and ready, validate the waiting requests.
 * @return whether there is a SUBMIT to feed. */
bool site_validate(struct world *world, struct site *site, struct paxos_event *submit);

/* A slot was applied: send the results of its requests, and answer clients that
 * waited for it. */
void site_decided(struct world *world, struct site *site, const struct value *value);

/* Count an action. @return false if it crashed there. */
bool site_burn(struct world *world, struct site *site);

/* Feed paxos_step an event, and carry out all duties. @return false if it
 * crashed. */
bool site_feed(struct world *world, struct site *site, const struct paxos_event *event);

/* Submit batches while it can. @return false if it crashed. */
bool site_go_on(struct world *world, struct site *site);

#endif
