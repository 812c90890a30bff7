/*
 * `backup restore`: makes a state directory from the newest backup
 * (replica/setup/restore.h).
 */
#include "e164ctl/client/backup_dir.h"

#include "base/check.h"
#include "base/encoding.h"
#include "base/sys/file.h"
#include "base/text.h"
#include "crypto/crypto.h"
#include "dns/rdata.h"
#include "e164ctl/client/soa_probe.h"
#include "e164ctl/tool.h"
#include "e164d/commands/ended_ports.h"
#include "model/backup_key.h"
#include "model/key.h"
#include "replica/setup/restore.h"
#include "storage/state_dir.h"
#include "storage/state_owner.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
	ALGORITHM_AT = 3, /* the offset in a DNSKEY's rdata, RFC 4034 2.1 */
};

struct restore_job {
	const struct tool *tool;
	struct backup_dir dir;
	struct envelope_key key;
	bool are_others_lost; /* --as-only-member */
	/* A memory stream that collects the backup's keys and DS records, which the operator is
	 * asked to check. to_check_text is its buffer. */
	FILE *to_check;
	char *to_check_text;
	struct reason reason;
};

/* Print the DS of a DNSKEY: RFC 4034 5.1.4, appendix B; RFC 4509. */
static void
print_ds(FILE *out, const struct dname *zone, struct blob dnskey)
{
	uint8_t hashed[DNAME_MAX + UINT16_MAX];
	struct hash digest;
	uint32_t tag = 0;

	for (size_t i = 0; i < zone->len; i++)
		hashed[i] = dns_lower(zone->bytes[i]);
	memcpy(hashed + zone->len, dnskey.data, dnskey.len);
	hash_sha256(&digest, hashed, zone->len + dnskey.len);
	for (size_t i = 0; i < dnskey.len; i++)
		tag += (uint32_t)dnskey.data[i] << (i % 2 == 0 ? 8 : 0);
	char hex[2 * HASH_LEN + 1];
	fprintf(out, "DS %u %u 2 %s\n", (unsigned)((tag + (tag >> 16)) & 0xffff),
	    dnskey.data[ALGORITHM_AT], hex_format_upper(hex, digest.bytes, HASH_LEN));
}

static void
list_ds(const struct restore_job *job, struct blob apex_records)
{
	struct rrset rrset;
	struct blob rdata;

	if (!rrset_find(apex_records, TYPE_DNSKEY, &rrset)) {
		fputs("DS: none; the zone is not signed\n", job->to_check);
		return;
	}
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		if (rdata.len > ALGORITHM_AT)
			print_ds(job->to_check, &job->dir.backups->header.zone, rdata);
	}
}

static void
on_name(void *arg, struct blob owner, const struct node *node)
{
	const struct restore_job *job = arg;
	char text[NAME_TEXT_MAX];
	char time[TIME_TEXT];
	struct key_record key;
	struct dname name;

	if (owner.len == 0)
		list_ds(job, node->rrsets);
	const uint8_t *backup_key = backup_key_read(node->rrsets);
	if (backup_key != NULL && blob_equal(owner, backup_key_owner))
		fprintf(job->to_check, "backup key %016" PRIx64 "\n", envelope_key_id(backup_key));
	if (!key_name(&name, owner) || key_read(&key, node->rrsets) != OK ||
	    key.state != KEY_ACTIVE)
		return;
	fprintf(job->to_check, "key %s %s%s%s, made %s\n", dname_format(text, sizeof text, &name),
	    key_role_name(key.role, key.scope), key.ocn[0] != '\0' ? " " : "", key.ocn,
	    time_format(time, key.made_ms));
}

/* Make the path of the note `restored-REGISTRY`, a file beside the backups that has the zone's
 * serial after the last restore. Each restore advances the serial, but by less for a newer backup.
 * Without the note, a second restore could end up with a lower serial than the first. */
static const char *
note_path(char out[PATH_MAX], const struct restore_job *job)
{
	snprintf(out, PATH_MAX, "%s/restored-%016" PRIx64, job->dir.path,
	    job->dir.backups->header.registry);
	return out;
}

static bool
read_note(uint32_t *serial, const struct restore_job *job)
{
	char path[PATH_MAX];
	char text[16] = "";
	struct reason unused;
	size_t len = 0;
	char *end;

	if (file_load(note_path(path, job), text, sizeof text - 1, &len, &unused) != OK)
		return false;
	*serial = (uint32_t)strtoul(text, &end, 10);
	return end != text;
}

static void
write_note(const struct restore_job *job, uint32_t serial)
{
	char path[PATH_MAX];
	char text[16];
	struct reason reason = { "" };

	const int len = snprintf(text, sizeof text, "%" PRIu32 "\n", serial);
	if (file_replace(&file_ops_system, note_path(path, job), text, (size_t)len, &reason) != OK)
		fprintf(stderr,
		    "warning: %s; before you restore another backup, write %" PRIu32
		    " into the file %s\n",
		    reason.text, serial, path);
}

/* Write the note with the new serial, and print the warnings. This runs before the restored state
 * is marked as finished, because the command refuses to run again after that. A crash could
 * otherwise lose the note and the warnings for good. */
static void
on_made(void *arg, const struct restore_result *result, const struct stale_ports *ended)
{
	const struct restore_job *job = arg;
	char time[TIME_TEXT];

	write_note(job, result->serial);
	ended_ports_print(ended);
	(void)fflush(job->to_check);
	printf("Keys and PINs are as they were at %s. Check them before you let\ne164d serve "
	       "others. A key that was revoked or rotated since works again with\nits old secret. "
	       "Resolvers will fail if the parent zone has only a different DS.\n"
	       "\n%s\n",
	    time_format(time, 1000 * job->dir.backups->header.made_s), job->to_check_text);
	(void)fflush(stdout);
}

/* Refuse to pick a backup if the newest one is damaged, or if the directory has backups of several
 * registries. The operator must then name a file. */
static enum status
check_newest(struct restore_job *job)
{
	struct backup *newest = job->dir.backups;
	struct reason why = { "" };

	enum status status = backup_read_header(newest, &why);
	if (status == OK)
		status = backup_dir_check(&job->dir, newest->header.registry, &why);
	if (status != OK)
		reason_set(&job->reason,
		    "name one file ('e164ctl backup verify' lists them): %.400s", why.text);
	else
		backup_warn(newest);
	return status;
}

static enum status
restore_newest(struct restore_job *job)
{
	const struct conf *conf = job->tool->conf;
	const struct backup *newest = job->dir.backups;
	struct restore_options options = { .path = newest->path,
		.key = &job->key,
		.are_others_lost = job->are_others_lost,
		.each = on_name,
		.made = on_made,
		.arg = job };
	struct restore_result result;
	size_t len = 0;

	enum status status = state_owner_claim(conf->state, &job->reason);
	if (status == OK)
		status = check_newest(job);
	if (status != OK)
		return status;
	struct known_serials *known = &options.known;
	soa_probe_secondaries(known, conf, &newest->header.zone);
	known->n += read_note(&known->serials[known->n], job);
	job->to_check = open_memstream(&job->to_check_text, &len);
	if (job->to_check == NULL)
		check_fail("memory", "restore", __FILE__, __LINE__);
	status = restore_alone(conf, &options, &result, &job->reason);
	(void)fclose(job->to_check);
	if (status == OK)
		printf("%s is a cluster of one now, with the state of %s\n"
		       "it continues with slot %" PRIu64 " and serial %" PRIu32 "\n",
		    conf->registrar, newest->path, result.slot, result.serial);
	free(job->to_check_text);
	return status;
}

/* --- the command */

/* Check that the state is really lost, because a restore never changes an existing registry. Also
 * refuse if the registrar still runs after its state directory was deleted, because it would write
 * into the new one. */
static enum status
check_state_is_lost(const struct tool *tool, struct reason *reason)
{
	const int fd = tool_connect(tool);
	const bool is_running = fd >= 0;

	if (is_running)
		close(fd);
	if (state_dir_is_finished(tool->conf->state)) {
		reason_set(reason,
		    "%.200s holds a registry, and a restore needs an empty state directory. To "
		    "take back a mistake, use 'e164ctl undo'. To replace the whole registry, "
		    "%smove its contents elsewhere and run this again",
		    tool->conf->state, is_running ? "stop all registrars, " : "");
		return ERR_EXISTS;
	}
	if (is_running) {
		reason_set(reason,
		    "e164d still runs, without its state: save its numbers with 'e164ctl export' "
		    "in both formats, stop it, and run this again");
		return ERR_LOCKED;
	}
	return OK;
}

int
run_backup_restore(const struct tool *tool)
{
	struct restore_job job = { .tool = tool,
		.are_others_lost = tool_flag(tool, "as-only-member") };
	const char *key_path = tool_value(tool, "private-key");

	if (!tool_expect(tool, 1, 1, "a backup, or a directory of backups"))
		return EXIT_USAGE;
	if (key_path == NULL)
		return tool_usage(tool,
		    "--private-key FILE is missing: backups are encrypted, and 'e164ctl backup "
		    "verify' prints the id of the key for each");
	enum status status = check_state_is_lost(tool, &job.reason);
	if (status != OK)
		return tool_fail(status, &job.reason);
	status = backup_dir_open(&job.dir, tool->args[0], &job.reason);
	if (status == OK && job.dir.backups == NULL) {
		reason_set(&job.reason, "%.300s has no backups", job.dir.path);
		status = ERR_NOT_FOUND;
	}
	if (status == OK)
		status = envelope_key_load(&job.key, key_path, &job.reason);
	if (status == OK)
		status = restore_newest(&job);
	sec_wipe(&job.key, sizeof job.key);
	backup_dir_close(&job.dir);
	return status == OK ? EXIT_DONE : tool_fail(status, &job.reason);
}
