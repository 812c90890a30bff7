/*
 * The routes for backups. The registrar encrypts a backup and streams it;
 * e164ctl stores it.
 */
#include "api/routes.h"

#include "api/operations/status.h"
#include "base/encoding.h"
#include "base/sys/clock.h"
#include "base/sys/file.h"
#include "dns/rdata.h"
#include "model/backup_key.h"
#include "replica/service/service.h"

#include <inttypes.h>
#include <string.h>

static enum status
put_piece(void *call, struct blob piece)
{
	if (http_is_canceled(call) || !http_stream_write(call, piece.data, piece.len))
		return ERR_CLOSED;
	return OK;
}

void
http_make_backup(struct http_call *call)
{
	static const uint8_t failed[] = { 0xff, 0xff, 0xff, 0xff };
	struct backup_output output = {
		.made_s = clock_wall_ms() / 1000, .put = put_piece, .arg = call
	};
	struct reason reason = { "" };

	if (!http_parameter_integer(call, "made_s", &output.made_s, 0, INT64_MAX))
		return;
	status_log_request(call, "backup");
	http_stream_begin(call, "application/octet-stream");
	const enum status status = service_backup(call->service, &output, &reason);
	if (status == OK)
		return;
	if (reason.text[0] == '\0')
		reason_set(&reason, "%s", status_text(status));
	(void)http_stream_write(call, failed, sizeof failed);
	(void)http_stream_write(call, reason.text, strlen(reason.text));
	http_stream_abort(call);
}

/* Record that a backup has succeeded. This writes the present time and the backup's slot (its
 * position in the cluster's log) to the file last-backup in the state directory, where monitoring
 * reads them (api/operations/health_sample.h). */
void
http_note_backup(struct http_call *call)
{
	char path[CONF_PATH_MAX + 16];
	struct reason reason = { "" };
	char line[48];
	json_int_t slot = 0;

	if (!http_unpack(call, "{sI}", "slot", &slot))
		return;
	snprintf(path, sizeof path, "%s/last-backup", call->serving->conf->state);
	snprintf(
	    line, sizeof line, "%" PRIu64 " %" PRIu64 "\n", clock_wall_ms() / 1000, (uint64_t)slot);
	const enum status status =
	    file_replace(&file_ops_system, path, line, strlen(line), &reason);
	if (status == OK)
		http_reply(call, 204, NULL);
	else
		http_fail(call, status, &reason);
}

void
http_set_backup_key(struct http_call *call)
{
	uint8_t key[BACKUP_KEY_LEN];
	const char *hex = NULL;

	if (!http_unpack(call, "{ss}", "public_key", &hex))
		return;
	if (!hex_parse(key, sizeof key, blob_of_text(hex))) {
		http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, "/public_key",
		    "expected %zu hexadecimal digits", 2 * sizeof key);
		return;
	}
	http_change_create(call, CHANGE_INTERNAL);
	http_change_delete(call, backup_key_owner, TYPE_BACKUP_KEY);
	http_change_add(call, SECTION_UPDATE, backup_key_change(key));
	http_submit(call);
	http_change_reply(call, 204, NULL);
}
