/* The API routes about the server process itself: health, metrics, reload and stop. A secondary
 * server has these routes too. */
#include "api/operations/status.h"

#include "api/operations/metrics.h"
#include "api/routes.h"
#include "base/sys/log.h"
#include "serving/no_engine.h"

#include <stdlib.h>
#include <string.h>

json_t *
status_text_of(const char *text)
{
	return http_string(text, strlen(text));
}

void
status_log_request(const struct http_call *call, const char *what)
{
	const struct log_field fields[] = { log_number("uid", call->actor.uid),
		log_text("what", what) };

	log_event(LOG_CONTROL_REQUEST, LOG_FIELDS(fields));
}

void
http_get_health(struct http_call *call)
{
	if (http_version_acquire(call) == NULL || http_is_stopping(call))
		http_refuse_no_zone(call);
	else
		http_reply(call, 200, json_pack("{ss}", "status", "ok"));
	http_version_release(call);
}

/* Whether the caller may see how much each carrier queries. A registrar asks for a key even on
 * loopback, because a proxy that only passes TCP on makes all its clients look local. A secondary
 * knows no keys, and its allow-query lists the carriers themselves, so only loopback will do. */
static bool
may_see_usage(const struct http_call *call, enum metrics_source source)
{
	return (call->grants & (source == METRICS_OF_SECONDARY ? GRANT_LOOPBACK : GRANT_READER)) !=
	    0;
}

void
status_reply_metrics(
    struct http_call *call, struct health_sample *sample, enum metrics_source source)
{
	if (may_see_usage(call, source)) {
		sample->networks =
		    network_counts_read(call->serving->network_counts, &sample->n_networks);
		sample->keys = key_counts_read(call->serving->key_counts, &sample->n_keys);
	}
	char *text = metrics_format(sample, source);

	http_reply_bytes(call, 200, "text/plain; version=0.0.4; charset=utf-8", blob_of_text(text));
	free(text);
	free(sample->networks);
	free(sample->keys);
	free(sample);
}

void
http_get_secondary_metrics(struct http_call *call)
{
	status_reply_metrics(
	    call, health_sample_gather_secondary(call->serving), METRICS_OF_SECONDARY);
}

void
http_reload(struct http_call *call)
{
	char *text = NULL;

	status_log_request(call, "reload");
	const enum status status = reload_run(&call->serving->reload, &text);
	json_t *detail =
	    json_pack("{so}", "detail", status_text_of(text != NULL ? text : status_text(status)));
	if (status == OK)
		http_reply(call, 200, detail);
	else
		http_refuse_with(call, 422, ERROR_CODE_FAILED, detail);
	free(text);
}

void
http_stop(struct http_call *call)
{
	status_log_request(call, "stop");
	http_reply(call, 202, NULL);
	serving_stop();
}
