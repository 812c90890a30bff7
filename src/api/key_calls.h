/*
 * TSIG keys over the control socket. The registrar makes each secret itself,
 * stores it encrypted, and sends it in one reply. All functions run on the
 * client's thread.
 */
#ifndef API_KEY_CALLS_H
#define API_KEY_CALLS_H

#include "base/reason.h"
#include "base/status.h"
#include "replica/service/service.h"

struct json_message;
struct session;

/*
 * Call each() for every key in force, with its name, role, ocn, algorithm,
 * version and made_ms.
 * @return OK; the first other status that each() returned; an error of reading,
 * with reason.
 */
MUST_CHECK enum status keys_list(struct service *service,
    enum status (*each)(void *arg, const struct json_message *key), void *arg,
    struct reason *reason);

/* The calls "key-add" (name, role, ocn, algorithm), "key-rotate" (name,
 * algorithm) and "key-revoke" (name). */
void call_key_add(struct session *session, const struct json_message *message);
void call_key_rotate(struct session *session,
    const struct json_message *message);
void call_key_revoke(struct session *session,
    const struct json_message *message);

struct key_record;

/* The word for the role of a key, as `key add` takes it. */
const char *key_role_name(const struct key_record *key);

#endif
