/*
 * The thread of a secondary. Each second it polls all primaries, and transfers from the one with
 * the highest serial. Polling replaces NOTIFY, so the registrars need not know their secondaries.
 *
 * There are two regions of memory. One has the image that is served, and a reset builds the next
 * image in the other. The file is replayed at the start by the code that receives a transfer.
 *
 * Serials compare only within one registry, and only its key tells a registry from an earlier one
 * with the same zone. So a copy belongs to the key that fetched its reset, and the file begins with
 * a digest of that key. With any other key, the secondary fetches the whole zone again.
 */
#include "secondary/secondary.h"

#include "base/check.h"
#include "base/sys/clock.h"
#include "base/sys/duration.h"
#include "base/sys/memory.h"
#include "base/sys/thread.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "crypto/key_file.h"
#include "secondary/copy_file.h"
#include "secondary/primary.h"
#include "model/soa.h"
#include "nameserver/xfr/stored_receive.h"
#include "replica/setup/init.h"
#include "storage/signing_table.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum {
	REFRESH_PAUSE_MS = 3600 * 1000, /* after a reset that has not renewed the file */
	BEHIND_MS = 10 * 1000,          /* until primaries with older serials are logged */
};

/* The settings that a reload can change. */
struct settings {
	struct tsig_key key; /* mac is NULL if there is none */
	struct hash digest;  /* of its secret */
	struct net_address addresses[CONF_ADDRESSES_MAX];
	size_t n_addresses;
};

struct secondary {
	struct service *service;
	struct cluster_secrets secrets; /* random; only for DNS cookies */
	struct signing_table signing;   /* empty */
	struct keyring *keyring;        /* empty */
	pthread_t thread;
	bool has_thread;
	struct tsig_key prepared_key;  /* during a reload */
	struct hash prepared_digest;   /* of its secret */
	struct hash configured_digest; /* of the key that is configured */
	pthread_mutex_t mutex;
	struct settings next; /* under the mutex; waits for the thread if it has a key */

	/* the thread's: */
	struct primary_env env;
	struct hash key_digest; /* of env.key */
	struct primary primaries[CONF_ADDRESSES_MAX];
	size_t n_primaries;
	struct secondary_file *file;
	void *region; /* of the image */
	void *spare;
	size_t region_len;
	struct image *image;     /* NULL: there is no zone yet */
	struct stored_zone zone; /* of the image */
	struct hash copy_digest; /* of the key that has fetched it */
	uint64_t slot;           /* counts the transfers, because `publish` frees by slot */
	bool is_expired;
	bool has_logged_behind;
	uint64_t refresh_ms; /* no reset for the file's sake before this time; monotonic */
	uint8_t buffer[MESSAGE_MAX];
};

/* --- settings */

/* @param out its mac must be released. @param digest out: of its secret. */
static enum status
load_key(struct tsig_key *out, struct hash *digest, const char *path, struct reason *reason)
{
	char text[KEY_FILE_MAX];
	struct reason why = { "" };
	struct key_file file;

	enum status status = private_file_load(
	    text, sizeof text, path, "make one with 'e164ctl key add NAME --role transfer'", &why);
	if (status == OK)
		status = key_file_parse(&file, text, strlen(text), &why);
	if (status == OK) {
		*out = (struct tsig_key){ file.name, file.algorithm,
			mac_ops_openssl.prepare(file.algorithm, file.secret, file.len) };
		hash_ops_sodium.blake2b(digest, file.secret, file.len);
	} else {
		reason_set(reason, "'primary.key': %.450s", why.text);
	}
	sec_wipe(text, sizeof text);
	sec_wipe(&file, sizeof file);
	return status;
}

enum status
secondary_check_conf(struct dname *apex, const struct conf *conf, struct reason *reason)
{
	struct tsig_key key = { .mac = NULL };
	struct hash digest;
	struct reason why;

	if (init_zone_parse(apex, conf->primary_zone, NULL, &why) != OK) {
		reason_set(reason, "'primary.zone': %.450s", why.text);
		return ERR_MALFORMED;
	}
	const enum status status = load_key(&key, &digest, conf->primary_key, reason);
	mac_ops_openssl.release(key.mac);
	return status;
}

enum status
secondary_prepare(struct secondary *secondary, const struct conf *conf, struct reason *reason)
{
	mac_ops_openssl.release(secondary->prepared_key.mac);
	secondary->prepared_key.mac = NULL;
	return load_key(
	    &secondary->prepared_key, &secondary->prepared_digest, conf->primary_key, reason);
}

bool
secondary_has_new_key(const struct secondary *secondary)
{
	return memcmp(&secondary->prepared_digest, &secondary->configured_digest, HASH_LEN) != 0;
}

void
secondary_configure(struct secondary *secondary, const struct conf *conf)
{
	struct settings *next = &secondary->next;

	pthread_mutex_lock(&secondary->mutex);
	mac_ops_openssl.release(next->key.mac);
	next->key = secondary->prepared_key;
	next->digest = secondary->prepared_digest;
	next->n_addresses = conf->n_primaries;
	memcpy(next->addresses, conf->primaries, sizeof next->addresses);
	pthread_mutex_unlock(&secondary->mutex);
	secondary->prepared_key.mac = NULL;
	secondary->configured_digest = secondary->prepared_digest;
}

static void
close_primaries(struct secondary *secondary)
{
	for (size_t i = 0; i < secondary->n_primaries; i++)
		primary_close(&secondary->primaries[i]);
}

/* A reload also ends each backoff, because the operator may have removed its cause. */
static void
take_settings(struct secondary *secondary)
{
	struct settings *next = &secondary->next;

	pthread_mutex_lock(&secondary->mutex);
	if (next->key.mac != NULL) {
		close_primaries(secondary);
		mac_ops_openssl.release(secondary->env.key.mac);
		secondary->env.key = next->key;
		secondary->key_digest = next->digest;
		next->key.mac = NULL;
		secondary->n_primaries = next->n_addresses;
		for (size_t i = 0; i < next->n_addresses; i++)
			secondary->primaries[i] = primary_make(&next->addresses[i]);
		secondary->refresh_ms = 0;
	}
	pthread_mutex_unlock(&secondary->mutex);
}

/* --- the served zone */

/* Stop or resume answering, by the time since the last contact (RFC 1034 4.3.5). */
static void
check_expiry(struct secondary *secondary)
{
	const uint64_t age_s = copy_status_age_ms(&secondary->service->copy) / 1000;
	const bool is_expired = secondary->image != NULL && age_s >= secondary->zone.expire_s;

	if (is_expired && !secondary->is_expired) {
		const struct log_field fields[] = { log_number("seconds", age_s) };
		log_event(LOG_COPY_EXPIRED, LOG_FIELDS(fields));
	}
	secondary->is_expired = is_expired;
	(void)publish_shut(secondary->service->publish, SHUT_BY_EXPIRY, is_expired);
}

static void
note_contact(struct secondary *secondary)
{
	secondary->service->copy.contact_ms = (int64_t)clock_mono_ms();
	secondary->has_logged_behind = false;
	secondary_file_note_contact(secondary->file, clock_wall_ms());
	check_expiry(secondary);
}

static void
empty_spare(struct secondary *secondary)
{
	(void)madvise(secondary->spare, secondary->region_len, MADV_DONTNEED);
}

/* Serve the image of a reset, which is published already, and free the old one. */
static void
replace_image(struct secondary *secondary, struct image *image)
{
	void *old_region = secondary->region;

	/* a reader leaves a version after one batch of queries */
	while (publish_oldest(secondary->service->publish) < secondary->slot)
		duration_sleep(1);
	image_destroy(secondary->image);
	secondary->image = image;
	secondary->region = secondary->spare;
	secondary->spare = old_region;
	empty_spare(secondary);
}

static void
begin_receiving(struct stored_receiver *receiver, struct secondary *secondary)
{
	stored_receiver_init(receiver, &secondary->env.apex, secondary->image, secondary->spare,
	    secondary->region_len);
}

/* Publish a complete transfer. */
static void
commit(struct secondary *secondary, struct stored_receiver *receiver)
{
	struct service *service = secondary->service;

	publish_set(service->publish, stored_receiver_commit(receiver, ++secondary->slot),
	    secondary->keyring);
	if (receiver->has_reset)
		replace_image(secondary, receiver->image);
	image_release(secondary->image, publish_oldest(service->publish));
	if (receiver->zone.is_signed && !secondary->zone.is_signed)
		log_event(LOG_COPY_UNSIGNED, NULL, 0);
	secondary->zone = receiver->zone;
	const struct image_usage usage = image_usage(secondary->image);
	service->copy.serial = secondary->zone.serial;
	service->copy.numbers = usage.numbers;
	service->copy.zone_bytes = usage.used;
	secondary_file_keep(secondary->file);
}

static void
discard(struct secondary *secondary, struct stored_receiver *receiver)
{
	stored_receiver_abort(receiver);
	if (receiver->has_reset)
		empty_spare(secondary);
	secondary_file_drop(secondary->file);
}

/* --- the file */

/* @return OK; ERR_NOT_FOUND: the file has ended before it; otherwise with reason. */
static enum status
replay_digest(struct secondary *secondary, struct reason *reason)
{
	struct blob digest;

	const enum status status = secondary_file_read(secondary->file, &digest, reason);
	if (status != OK)
		return status;
	if (digest.len != HASH_LEN) {
		reason_set(reason, "it does not begin with the digest of a key");
		return ERR_MALFORMED;
	}
	memcpy(secondary->copy_digest.bytes, digest.data, HASH_LEN);
	return OK;
}

/* @return as replay_digest. */
static enum status
replay_transfer(
    struct secondary *secondary, struct stored_receiver *receiver, struct reason *reason)
{
	enum status status = OK;
	struct message message;
	struct blob bytes;

	while (status == OK && !receiver->has_ended) {
		status = secondary_file_read(secondary->file, &bytes, reason);
		if (status != OK)
			break;
		if (bytes.len < MESSAGE_HEADER ||
		    message_parse(&message, bytes.data, bytes.len) != OK) {
			reason_set(reason, "a message is malformed");
			return ERR_MALFORMED;
		}
		status = stored_receive(receiver, &message, reason);
	}
	return status;
}

/* Load the saved transfers, up to the first damage.
 * @return OK; ERR_FULL or ERR_NOT_OURS with reason: a setting does not suit the file, which is
 * intact and must not be lost. */
static enum status
replay(struct secondary *secondary, struct reason *reason)
{
	struct stored_receiver receiver;
	struct reason why = { "" };

	enum status status = replay_digest(secondary, &why);
	begin_receiving(&receiver, secondary);
	while (status == OK && (status = replay_transfer(secondary, &receiver, &why)) == OK) {
		commit(secondary, &receiver);
		begin_receiving(&receiver, secondary);
	}
	if (status == ERR_FULL || status == ERR_NOT_OURS) {
		stored_receiver_abort(&receiver);
		if (status == ERR_FULL)
			reason_set(reason, "%.400s: raise the setting 'zone-max-size'", why.text);
		else
			reason_set(reason,
			    "%.400s has another zone: correct 'primary.zone', or delete it",
			    secondary_file_path(secondary->file));
		return status;
	}
	discard(secondary, &receiver);
	if (status != ERR_NOT_FOUND) {
		const struct log_field fields[] = {
			log_text("file", secondary_file_path(secondary->file)),
			log_text("reason", why.text),
		};
		log_event(LOG_COPY_DAMAGED, LOG_FIELDS(fields));
	}
	return OK;
}

/* Go on counting from the contact that the file records. */
static void
recall_contact(struct secondary *secondary)
{
	const uint64_t then_ms = secondary_file_contact_ms(secondary->file);
	const uint64_t now_ms = clock_wall_ms();
	const uint64_t age_ms = secondary->image != NULL && now_ms > then_ms ? now_ms - then_ms : 0;

	secondary->service->copy.contact_ms = (int64_t)clock_mono_ms() - (int64_t)age_ms;
	check_expiry(secondary);
}

/* --- following */

/* Whether there is a copy whose serial can be compared with those of the primaries. */
static bool
has_comparable_copy(const struct secondary *secondary)
{
	return secondary->image != NULL &&
	    memcmp(&secondary->copy_digest, &secondary->key_digest, HASH_LEN) == 0;
}

static void
save_message(struct secondary *secondary, const struct message *message)
{
	if (stored_begins_reset(message))
		secondary_file_append(
		    secondary->file, (struct blob){ secondary->key_digest.bytes, HASH_LEN }, true);
	secondary_file_append(
	    secondary->file, (struct blob){ message->bytes, message->len }, false);
}

/* The serial below which no transfer is taken. NULL: a reset may have any. */
static const uint32_t *
served_serial(const struct secondary *secondary)
{
	return has_comparable_copy(secondary) && !secondary->is_expired ? &secondary->zone.serial :
									  NULL;
}

static enum status
receive_transfer(struct secondary *secondary, struct primary *primary,
    struct stored_receiver *receiver, struct reason *reason)
{
	enum status status = OK;
	struct message message;

	while (status == OK && !receiver->has_ended) {
		status = primary_read_transfer(
		    primary, &secondary->env, &message, secondary->buffer, reason);
		if (status == OK)
			status = stored_receive(receiver, &message, reason);
		if (status == OK)
			save_message(secondary, &message);
		check_expiry(secondary);
	}
	if (status != OK)
		return status;
	/* Behind one address, another registrar may have answered the poll. */
	const uint32_t serial = receiver->zone.serial;
	const bool may_go_back = receiver->has_reset && served_serial(secondary) == NULL;
	if (may_go_back || serial == secondary->zone.serial ||
	    serial_newer(serial, secondary->zone.serial))
		return OK;
	reason_set(reason, "it ends at serial %u, which is older than this copy", serial);
	return ERR_REFUSED;
}

static void
log_loaded(const struct secondary *secondary, const struct primary *primary, uint64_t began_ms)
{
	char text[NET_ADDRESS_TEXT];
	const struct log_field fields[] = {
		log_text("primary", net_address_format(text, sizeof text, &primary->address)),
		log_number("serial", secondary->zone.serial),
		log_number("numbers", secondary->service->copy.numbers),
		log_number("ms", clock_mono_ms() - began_ms),
	};

	log_event(LOG_COPY_LOADED, LOG_FIELDS(fields));
}

/* @param is_full ask for all names, and not only for those that have changed. */
static void
transfer(struct secondary *secondary, struct primary *primary, bool is_full)
{
	const uint64_t began_ms = clock_mono_ms();
	const bool was_behind = secondary_file_is_behind(secondary->file);
	struct stored_receiver receiver;
	struct reason reason = { "" };

	begin_receiving(&receiver, secondary);
	enum status status = primary_begin_transfer(
	    primary, &secondary->env, is_full ? NULL : &secondary->zone.serial, &reason);
	if (status == OK)
		status = receive_transfer(secondary, primary, &receiver, &reason);
	primary_end_transfer(primary, status, &reason);
	if (status == OK) {
		commit(secondary, &receiver);
		note_contact(secondary);
	} else {
		discard(secondary, &receiver);
	}
	if (status == OK && receiver.has_reset) {
		secondary->copy_digest = secondary->key_digest;
		log_loaded(secondary, primary, began_ms);
	}
	/* a full disk or a failing AXFR must not hold up the incremental transfers */
	const bool is_behind = secondary_file_is_behind(secondary->file);
	if ((is_behind && (!was_behind || is_full)) || (is_full && status != OK))
		secondary->refresh_ms = clock_mono_ms() + REFRESH_PAUSE_MS;
}

/* The primary with the highest serial, or NULL.
 * @param now_ms leave out those that may not be asked for a transfer until later. */
static struct primary *
find_highest(struct secondary *secondary, uint64_t now_ms)
{
	struct primary *best = NULL;

	for (size_t i = 0; i < secondary->n_primaries; i++) {
		struct primary *primary = &secondary->primaries[i];
		if (!primary->has_serial || primary->retry_ms > now_ms)
			continue;
		/* among equals, avoid the one that has failed last, because a failure takes time */
		if (best == NULL || serial_newer(primary->serial, best->serial) ||
		    (primary->serial == best->serial && primary->retry_ms < best->retry_ms))
			best = primary;
	}
	return best;
}

/* Count a poll as contact if no primary is ahead, and one has this very serial. */
static void
judge_poll(struct secondary *secondary)
{
	const struct primary *highest = find_highest(secondary, UINT64_MAX);
	const uint32_t own = secondary->zone.serial;

	if (highest == NULL || !has_comparable_copy(secondary) ||
	    serial_newer(highest->serial, own))
		return;
	if (highest->serial == own) {
		note_contact(secondary);
	} else if (!secondary->has_logged_behind &&
	    copy_status_age_ms(&secondary->service->copy) >= BEHIND_MS) {
		const struct log_field fields[] = { log_number("highest", highest->serial),
			log_number("serial", own) };
		log_event(LOG_PRIMARIES_BEHIND, LOG_FIELDS(fields));
		secondary->has_logged_behind = true;
	}
}

static bool
needs_new_file(const struct secondary *secondary)
{
	return clock_mono_ms() >= secondary->refresh_ms &&
	    (secondary_file_is_behind(secondary->file) ||
		secondary_file_is_bloated(secondary->file));
}

static void
run_round(struct secondary *secondary)
{
	take_settings(secondary);
	primary_poll_all(secondary->primaries, secondary->n_primaries, &secondary->env,
	    served_serial(secondary));
	judge_poll(secondary);
	check_expiry(secondary);
	struct primary *primary = find_highest(secondary, clock_mono_ms());
	if (primary == NULL)
		return;
	const uint32_t own = secondary->zone.serial;
	if (has_comparable_copy(secondary) && serial_newer(primary->serial, own))
		transfer(secondary, primary, needs_new_file(secondary));
	else if (served_serial(secondary) == NULL ||
	    (primary->serial == own && needs_new_file(secondary)))
		transfer(secondary, primary, true);
}

static void *
follow(void *arg)
{
	struct secondary *secondary = arg;
	struct pollfd stop = { .fd = secondary->env.stop, .events = POLLIN };
	uint64_t wait_ms;

	do {
		const uint64_t next_ms = clock_mono_ms() + PRIMARY_POLL_MS;
		run_round(secondary);
		const uint64_t now_ms = clock_mono_ms();
		wait_ms = next_ms > now_ms ? next_ms - now_ms : 0;
	} while (poll(&stop, 1, (int)wait_ms) <= 0);
	return NULL;
}

/* --- start and stop */

static struct secondary *
create(struct service *service)
{
	struct secondary *secondary = xcalloc(1, sizeof *secondary);

	secondary->service = service;
	secondary->region_len = service->conf->image_bytes;
	secondary->keyring = keyring_create(&mac_ops_openssl, NULL);
	secondary->env = (struct primary_env){ .tsig.mac = &mac_ops_openssl, .stop = -1 };
	pthread_mutex_init(&secondary->mutex, NULL);
	secrets_generate(&secondary->secrets);
	service->secrets = &secondary->secrets;
	service->signing = &secondary->signing;
	publish_set(service->publish, NULL, secondary->keyring);
	return secondary;
}

enum status
secondary_start(struct secondary **out, struct service *service, struct reason *reason)
{
	const struct conf *conf = service->conf;
	struct secondary *secondary = *out = create(service);

	enum status status = secondary_check_conf(&secondary->env.apex, conf, reason);
	if (status == OK)
		status = secondary_prepare(secondary, conf, reason);
	if (status == OK)
		status = secondary_file_open(&secondary->file, conf->state, reason);
	if (status == OK)
		status = memory_reserve_zone(&secondary->region, secondary->region_len, reason);
	if (status == OK)
		status = memory_reserve_zone(&secondary->spare, secondary->region_len, reason);
	if (status == OK)
		status = replay(secondary, reason);
	if (status != OK)
		return status;
	recall_contact(secondary);
	secondary_configure(secondary, conf);
	secondary->env.stop = wakeup_open();
	const int error = secondary->env.stop < 0 ?
	    errno :
	    thread_spawn(&secondary->thread, "secondary", follow, secondary);
	secondary->has_thread = error == 0;
	if (error != 0)
		reason_set(reason, "cannot start a thread: %s", strerror(error));
	return error == 0 ? OK : ERR_BUSY;
}

const struct dname *
secondary_apex(const struct secondary *secondary)
{
	return &secondary->env.apex;
}

void
secondary_stop(struct secondary *secondary)
{
	if (secondary == NULL)
		return;
	if (secondary->has_thread) {
		wakeup_signal(secondary->env.stop);
		pthread_join(secondary->thread, NULL);
	}
	if (secondary->env.stop >= 0)
		close(secondary->env.stop);
	close_primaries(secondary);
	secondary_file_close(secondary->file);
	image_destroy(secondary->image);
	if (secondary->region != NULL)
		munmap(secondary->region, secondary->region_len);
	if (secondary->spare != NULL)
		munmap(secondary->spare, secondary->region_len);
	mac_ops_openssl.release(secondary->env.key.mac);
	mac_ops_openssl.release(secondary->next.key.mac);
	mac_ops_openssl.release(secondary->prepared_key.mac);
	keyring_destroy(secondary->keyring);
	pthread_mutex_destroy(&secondary->mutex);
	sec_wipe(&secondary->secrets, sizeof secondary->secrets);
	free(secondary);
}
