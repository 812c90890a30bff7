/*
 * Renews the cluster's secrets (model/secrets.h). Runs on the client's
 * thread.
 */
#ifndef API_SECRETS_CALL_H
#define API_SECRETS_CALL_H

struct json_message;
struct session;

/* The call "secrets-renew". The reply has version, registrars (the names of
 * those that can read the new secrets) and keys (how many were sealed again).
 */
void call_secrets_renew(struct session *session,
    const struct json_message *message);

#endif
