/*
 * The calls of the control socket for monitoring. They run on the client's
 * thread.
 */
#ifndef API_HEALTH_CALLS_H
#define API_HEALTH_CALLS_H

struct json_message;
struct session;

/* Reply with "summary", and the list "checks": name, level (a number), text. */
void call_check(struct session *session, const struct json_message *message);

/* Reply with the metrics in "text". */
void call_metrics(struct session *session, const struct json_message *message);

/* The call "scrub". */
void call_scrub(struct session *session, const struct json_message *message);

#endif
