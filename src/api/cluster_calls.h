/*
 * Calls of the control socket about the registrars of the cluster. They run on
 * the client's thread.
 */
#ifndef API_CLUSTER_CALLS_H
#define API_CLUSTER_CALLS_H

struct json_message;
struct session;

/* The calls "peers", "locate" (name, address), "fence" (name, undo),
 * "transfer-leadership" (name, if any), "invite" (name, learner), "name-server"
 * (name, address) and "remove" (name). */
void call_peers(struct session *session, const struct json_message *message);
void call_locate(struct session *session, const struct json_message *message);
void call_fence(struct session *session, const struct json_message *message);
void call_transfer_leadership(struct session *session,
    const struct json_message *message);
void call_invite(struct session *session, const struct json_message *message);
void call_name_server(struct session *session,
    const struct json_message *message);
void call_remove(struct session *session, const struct json_message *message);

#endif
