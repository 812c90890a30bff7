/*
 * Sends the results of the health checks, and the metrics, to a client of the
 * control socket.
 */
#include "api/health_calls.h"

#include "api/checks.h"
#include "api/internal.h"
#include "api/metrics.h"

#include <inttypes.h>
#include <stdlib.h>

static struct health_sample *
gather(const struct session *session)
{
	return health_sample_gather(session->control->service,
	    session->control->conf->state);
}

void
call_check(struct session *session, const struct json_message *message)
{
	struct health_finding findings[HEALTH_CHECKS];
	struct health_sample *sample = gather(session);
	struct json_message *out = message_create();
	char zone[NAME_TEXT_MAX];
	struct reason summary;

	(void)message;
	health_evaluate(findings, sample);
	reason_set(&summary,
	    "%s serves %" PRIu64 " numbers at serial %" PRIu32 ", %s leads",
	    sample->status.registrar, sample->status.usage.numbers,
	    sample->status.serial,
	    sample->status.leader[0] != '\0' ? sample->status.leader :
					       "nobody");
	message_set_text(out, "summary", summary.text);
	message_set_text(out, "zone",
	    dname_format(zone, sizeof zone, &sample->status.apex));
	for (size_t i = 0; i < HEALTH_CHECKS; i++) {
		struct json_message *item = message_append(out, "checks");
		message_set_text(item, "name", findings[i].name);
		message_set_number(item, "level", findings[i].level);
		message_set_text(item, "text", findings[i].text.text);
	}
	session_reply(session, FRAME_REPLY, out);
	message_destroy(out);
	free(sample);
}

void
call_scrub(struct session *session, const struct json_message *message)
{
	struct scrubber *scrubber = session->control->service->scrubber;
	struct json_message *out = message_create();
	struct scrub_report report;

	if (message_flag(message, "start"))
		scrubber_request(scrubber);
	scrubber_report(scrubber, &report);
	message_set_flag(out, "running", report.is_running);
	message_set_flag(out, "done",
	    !report.is_running && report.ended_ms != 0);
	message_set_flag(out, "corrupt", report.result > SCRUB_REPAIRED);
	message_set_text(out, "text", report.text.text);
	session_reply(session, FRAME_REPLY, out);
	message_destroy(out);
}

void
call_metrics(struct session *session, const struct json_message *message)
{
	struct health_sample *sample = gather(session);
	struct json_message *out = message_create();
	char *text = metrics_format(sample);

	(void)message;
	message_set_text(out, "text", text);
	session_reply(session, FRAME_REPLY, out);
	message_destroy(out);
	free(text);
	free(sample);
}
