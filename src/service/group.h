/*
 * Connects the engine with the other registrars of the group: passes messages
 * between the engine and cluster/peers.h.
 *
 *	engine thread    group_send, group_forward, ... --> peers
 *	peers' thread    messages that arrive --> engine_task --> engine thread
 *	stream threads   changesets that this registrar fetches --> engine_task
 *	                 changesets and states that others fetch, and registrars
 *	                 that join (group_serve.c)
 */
#ifndef SERVICE_GROUP_H
#define SERVICE_GROUP_H

#include "base/reason.h"
#include "base/status.h"
#include "cluster/peers.h"
#include "engine/engine.h"
#include "service/engine_thread.h"
#include "settings/settings.h"
#include "xfr/xfr.h"

struct group;
struct service;

/*
 * Listen for other registrars at the setting listen.peer. Call it before
 * engine_thread_start.
 * @param service must outlive the group.
 * @param out NULL if there is no such setting, which is enough for a group of
 * one.
 * @return OK; ERR_BAD_VALUE if the setting is missing or unusable; as tls_open
 * and peers_open. With reason.
 */
MUST_CHECK enum status group_open(struct group **out, struct service *service,
    struct reason *reason);

/* From now on, fetch in the background whatever slots of the retention period
 * are missing before the journal's first one. NULL is allowed. */
void group_start_backfill(struct group *group);

/* Whether such slots are missing, and a peer may still send them. Any thread
 * may call it. NULL is allowed. */
bool group_is_backfilling(struct group *group);

/* Disconnect from all registrars. Call it after engine_thread_stop and before
 * engine_close. NULL is allowed. */
void group_close(struct group *group);

/*
 * Called by the engine, on the engine thread; struct engine_config describes
 * them. If group is NULL, group_forward returns ERR_NOT_FOUND and the others do
 * nothing.
 */
void group_send(struct group *group, uint32_t to,
    const struct paxos_message *message);
MUST_CHECK enum status group_forward(struct group *group, uint32_t to,
    uint64_t tag, const struct request *request);
void group_send_disk(struct group *group, uint64_t free_bytes);
void group_fetch(struct group *group, uint32_t from, uint64_t after_slot);
void group_set_members(struct group *group,
    const struct registrar_table *members);

/* As peers_locate, peers_whereabouts and peers_software. Any thread may call
 * them. If group is NULL, no registrar is known. */
MUST_CHECK enum status group_locate(struct group *group, uint32_t registrar,
    const struct net_address *address);
bool group_address(struct group *group, uint32_t registrar,
    struct net_address *out);
struct software group_software(struct group *group, uint32_t registrar);

/*
 * Cut a registrar off: close its connections and make no new ones, until this
 * is undone or it leaves the group. Any thread except the peers' thread may
 * call it.
 * @return OK; ERR_NOT_FOUND: it is not known; as cut_list_save, with reason: it
 * is cut off until the next start only.
 */
MUST_CHECK enum status group_cut(struct group *group, uint32_t registrar,
    bool is_cut, struct reason *reason);

/*
 * Make another voter the leader, and wait some seconds for that. Any thread
 * that may wait can call it.
 * @param wanted its id; 0: the leader chooses. @param leader out: who leads.
 * @return OK: the successor has confirmed that it leads; with reason:
 * ERR_REFUSED: it cannot lead now; ERR_NO_QUORUM; ERR_TIMED_OUT.
 */
MUST_CHECK enum status group_transfer(struct service *service,
    const struct registrar_table *members, uint32_t wanted,
    char leader[REGISTRAR_NAME_MAX + 1], struct reason *reason);

/* Is this registrar cut off? Any thread may call it. NULL is allowed. */
bool group_is_cut(struct group *group, uint32_t registrar);

/* Get the counters of the connections. Any thread may call it. NULL is
 * allowed. */
struct peers_counters group_counters(const struct group *group);

/*
 * Find out in the background whether a member can supply slots `first` to
 * `last`. It has to send them all, because its copy may be damaged. Any thread.
 * @param member its place in the table of registrars.
 * @param result gets ERR_BUSY, and then OK or ERR_NOT_FOUND. It must outlive
 * the group.
 * @return false: there is no such member.
 */
bool group_probe(struct group *group, unsigned member, uint64_t first,
    uint64_t last, _Atomic int *result);

/* A snapshot_reply_cache_fn whose arg is the struct service. It waits for the
 * engine thread. */
MUST_CHECK enum status group_read_reply_cache(void *arg, unsigned *at,
    struct arena *arena, struct blob *out);

#endif
