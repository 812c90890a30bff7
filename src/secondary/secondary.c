/*
 * The thread of a secondary. Each second it polls all primaries, and transfers from the one with
 * the highest serial. Polling replaces NOTIFY, so the registrars need not know their secondaries.
 *
 * An image is the zone as it is kept in memory. A reset is a transfer of the whole zone, which
 * replaces the image. There are two regions of memory: one has the image that is served, and a
 * reset builds the next image in the other. The served image is saved from time to time
 * (copy_file.h).
 *
 * A registry that is created anew for the same zone repeats the serials of the old one, so only the
 * TSIG key tells the two apart. A copy therefore belongs to the key with which the whole zone was
 * fetched, and is saved with a digest of that key. With any other key, the secondary fetches the
 * whole zone again.
 *
 * A contact is a poll or a transfer that shows the copy to be current. The copy expires if there
 * has been none for the SOA record's expire time.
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
#include "crypto/tls.h"
#include "model/zone_prefix.h"
#include "secondary/copy_file.h"
#include "secondary/openness.h"
#include "secondary/primary.h"
#include "model/soa.h"
#include "nameserver/xfr/stored_receive.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum {
	/* A start waits at most this long for the changes since the last save. */
	FIRST_ROUND_MS = 2000,
	/* If all primaries have older serials, that is logged after this long without contact. */
	BEHIND_MS = 10 * 1000,
};

/* The settings that a reload can change. A reload prepares them, and the thread takes them over. */
struct settings {
	struct tsig_key key;    /* its mac is NULL if the settings are empty */
	struct hash key_digest; /* the hash of the key's secret */
	struct tls tls;         /* closed if transfers use plain TCP */
	struct net_address addresses[CONF_ADDRESSES_MAX];
	struct conf_primary_tls primary_tls[CONF_ADDRESSES_MAX];
	size_t n_addresses;
};

struct secondary {
	struct serving *serving;
	struct cluster_secrets secrets; /* random; only for DNS cookies */
	struct keyring *keyring;        /* the query threads' keyring; it has no keys */
	pthread_t thread;
	bool has_thread;
	int first_round; /* a wakeup (base/sys/thread.h) that the thread signals after each round */
	struct settings prepared; /* from secondary_prepare until secondary_configure */
	pthread_mutex_t mutex;
	/* The settings that wait for the thread to take them over, after which this is empty. The
	 * mutex guards them. */
	struct settings next;

	/* The remaining fields belong to the secondary's thread. */
	struct settings settings;
	struct primary_env env; /* borrows the key and TLS from `settings` */
	struct primary primaries[CONF_ADDRESSES_MAX];
	struct copy_file file;
	struct registry_openness openness;
	void *region; /* the memory of the image that is served */
	void *spare;
	size_t region_len;
	struct copy copy;
	/* The number of transfers. It stands in for a registrar's slot (position in the cluster's
	 * log), by which serving/publish.h tells when an old version of the image can be freed. */
	uint64_t slot;
	bool is_awaiting;        /* a poll has shown a serial that the copy has not reached yet */
	uint32_t awaited_serial; /* valid if is_awaiting */
	bool is_expired;
	bool has_logged_behind;
	uint8_t buffer[MESSAGE_MAX];
};

/* --- settings */

/* Read the key file.
 * @param out the caller must release its `mac`.
 * @param digest out: the hash of the key's secret. */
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

/* Read the CA file. @param out stays closed if transfers use plain TCP. */
static enum status
load_tls(struct tls *out, const struct conf *conf, struct reason *reason)
{
	struct reason why = { "" };

	if (conf->primary_tls[0].port == 0)
		return OK;
	const enum status status = tls_open_client(out, conf->primary_cacert, &why);
	if (status != OK)
		reason_set(reason, "'primary.cacert': %.450s", why.text);
	return status;
}

static void
settings_clear(struct settings *settings)
{
	mac_ops_openssl.release(settings->key.mac);
	settings->key.mac = NULL;
	tls_close(&settings->tls);
	settings->tls = (struct tls){ 0 };
}

/* Replace `to` by `from`, which becomes empty but keeps its addresses and its digest. */
static void
settings_move(struct settings *to, struct settings *from)
{
	settings_clear(to);
	*to = *from;
	from->key.mac = NULL;
	from->tls = (struct tls){ 0 };
}

/* Read the CA file and the key file. @param out needs settings_clear afterwards, even after a
 * failure. */
static enum status
settings_load(struct settings *out, const struct conf *conf, struct reason *reason)
{
	out->n_addresses = conf->n_primaries;
	memcpy(out->addresses, conf->primaries, sizeof out->addresses);
	memcpy(out->primary_tls, conf->primary_tls, sizeof out->primary_tls);
	const enum status status = load_tls(&out->tls, conf, reason);
	return status == OK ? load_key(&out->key, &out->key_digest, conf->primary_key, reason) :
			      status;
}

enum status
secondary_check_conf(struct dname *apex, const struct conf *conf, struct reason *reason)
{
	struct settings settings = { .key.mac = NULL };
	struct reason why;

	if (zone_name_parse(apex, conf->primary_zone, NULL, &why) != OK) {
		reason_set(reason, "'primary.zone': %.450s", why.text);
		return ERR_MALFORMED;
	}
	const enum status status = settings_load(&settings, conf, reason);
	settings_clear(&settings);
	return status;
}

enum status
secondary_prepare(struct secondary *secondary, const struct conf *conf, struct reason *reason)
{
	settings_clear(&secondary->prepared);
	return settings_load(&secondary->prepared, conf, reason);
}

bool
secondary_has_new_key(const struct secondary *secondary)
{
	/* Reading next.key_digest needs no lock, because only secondary_configure writes it, and
	 * that runs on this same thread. */
	return memcmp(&secondary->prepared.key_digest, &secondary->next.key_digest, HASH_LEN) != 0;
}

void
secondary_configure(struct secondary *secondary)
{
	pthread_mutex_lock(&secondary->mutex);
	settings_move(&secondary->next, &secondary->prepared);
	pthread_mutex_unlock(&secondary->mutex);
}

static void
close_primaries(struct secondary *secondary)
{
	for (size_t i = 0; i < secondary->settings.n_addresses; i++)
		primary_close(&secondary->primaries[i]);
}

/* Take over new settings, if there are any. A reload also ends each backoff, forgets the serials
 * that polls have shown, and saves the copy, because the operator may have repaired something. */
static void
take_settings(struct secondary *secondary)
{
	struct settings *settings = &secondary->settings;

	pthread_mutex_lock(&secondary->mutex);
	if (secondary->next.key.mac != NULL) {
		if (settings->key.mac != NULL) /* this is a reload, and not the start */
			copy_file_request_save(&secondary->file);
		secondary->is_awaiting = false;
		close_primaries(secondary);
		settings_move(settings, &secondary->next);
		secondary->env.key = settings->key;
		secondary->env.tls = settings->tls;
		for (size_t i = 0; i < settings->n_addresses; i++)
			secondary->primaries[i] =
			    primary_make(&settings->addresses[i], &settings->primary_tls[i]);
	}
	pthread_mutex_unlock(&secondary->mutex);
}

/* Whether a reload has replaced the key, or has removed this primary. Other reloads can wait for
 * the end of a transfer, which may have run for minutes. */
static bool
reload_cancels_transfer(struct secondary *secondary, const struct primary *primary)
{
	const struct settings *next = &secondary->next;
	bool is_listed = false;

	pthread_mutex_lock(&secondary->mutex);
	for (size_t i = 0; i < next->n_addresses; i++)
		is_listed |= net_address_equal(&next->addresses[i], &primary->address);
	const bool has_same_key =
	    memcmp(&next->key_digest, &secondary->settings.key_digest, HASH_LEN) == 0;
	pthread_mutex_unlock(&secondary->mutex);
	return !is_listed || !has_same_key;
}

/* --- the served zone */

/* Stop or resume answering, by the time since the last contact (RFC 1034 4.3.5). */
static void
check_expiry(struct secondary *secondary)
{
	const uint64_t age_s = copy_status_age_ms(&secondary->serving->copy) / 1000;
	const bool is_expired =
	    secondary->copy.image != NULL && age_s >= secondary->copy.zone.expire_s;

	if (is_expired && !secondary->is_expired) {
		const struct log_field fields[] = { log_number("seconds", age_s) };
		log_event(LOG_COPY_EXPIRED, LOG_FIELDS(fields));
	}
	secondary->is_expired = is_expired;
	(void)publish_shut(secondary->serving->publish, SHUT_BY_EXPIRY, is_expired);
}

/* Record a contact: a primary has no later changes than the copy. Ignore it if another primary has
 * shown a higher serial that the copy still lacks. The primary that seems to confirm the copy is
 * then cut off from its cluster, and the copy is not current. */
static void
note_contact(struct secondary *secondary)
{
	if (secondary->is_awaiting &&
	    serial_newer(secondary->awaited_serial, secondary->copy.zone.serial))
		return;
	secondary->is_awaiting = false;
	secondary->serving->copy.contact_ms = (int64_t)clock_mono_ms();
	secondary->has_logged_behind = false;
	secondary->copy.contact_ms = clock_wall_ms();
	check_expiry(secondary);
}

static void
empty_spare(struct secondary *secondary)
{
	(void)madvise(secondary->spare, secondary->region_len, MADV_DONTNEED);
}

/* After a transfer of the whole zone, adopt its image and free the old one. The caller has already
 * published the new image to the query threads. */
static void
replace_image(struct secondary *secondary, struct image *image)
{
	void *old_region = secondary->region;

	/* Wait for the readers of the old image. Each leaves it after one batch of queries. */
	while (publish_oldest(secondary->serving->publish) < secondary->slot)
		duration_sleep(1);
	image_destroy(secondary->copy.image);
	secondary->copy.image = image;
	secondary->region = secondary->spare;
	secondary->spare = old_region;
	empty_spare(secondary);
}

/* Tell the metrics about the copy that is now served. */
static void
report_copy(struct secondary *secondary)
{
	struct copy_status *status = &secondary->serving->copy;
	const struct image_usage usage = image_usage(secondary->copy.image);

	status->serial = secondary->copy.zone.serial;
	status->numbers = usage.numbers;
	status->zone_bytes = usage.used;
}

/* Publish a complete transfer. */
static void
commit(struct secondary *secondary, struct stored_receiver *receiver)
{
	struct serving *serving = secondary->serving;

	publish_set(serving->publish, stored_receiver_commit(receiver, ++secondary->slot),
	    secondary->keyring);
	if (receiver->has_reset)
		replace_image(secondary, receiver->image);
	image_release(secondary->copy.image, publish_oldest(serving->publish));
	if (receiver->zone.is_signed && !secondary->copy.zone.is_signed)
		log_event(LOG_COPY_UNSIGNED, NULL, 0);
	secondary->copy.zone = receiver->zone;
	report_copy(secondary);
}

static void
discard(struct secondary *secondary, struct stored_receiver *receiver)
{
	stored_receiver_abort(receiver);
	if (receiver->has_reset)
		empty_spare(secondary);
}

/* Publish the saved copy, if there is one. @return as copy_file_load. */
static enum status
load(struct secondary *secondary, struct reason *reason)
{
	struct serving *serving = secondary->serving;
	struct copy *copy = &secondary->copy;

	const enum status status = copy_file_load(&secondary->file, copy, secondary->region,
	    secondary->region_len, clock_mono_ms(), reason);
	serving->copy.contact_ms = (int64_t)clock_mono_ms();
	if (copy->image == NULL) {
		(void)madvise(secondary->region, secondary->region_len, MADV_DONTNEED);
		return status;
	}
	/* A restart must not postpone the expiry. */
	const uint64_t now_ms = clock_wall_ms();
	if (now_ms > copy->contact_ms)
		serving->copy.contact_ms -= (int64_t)(now_ms - copy->contact_ms);
	check_expiry(secondary);
	secondary->slot = image_slot(image_current(copy->image));
	publish_set(serving->publish, image_current(copy->image), secondary->keyring);
	if (copy->zone.is_signed)
		log_event(LOG_COPY_UNSIGNED, NULL, 0);
	report_copy(secondary);
	return OK;
}

/* --- following */

/* Whether there is a copy whose serial can be compared with those of the primaries. */
static bool
has_comparable_copy(const struct secondary *secondary)
{
	return secondary->copy.image != NULL &&
	    memcmp(&secondary->copy.key_digest, &secondary->settings.key_digest, HASH_LEN) == 0;
}

/* Return the serial of the copy, below which no transfer is accepted. Return NULL if there is no
 * copy, or if it has expired or was fetched with another key. A transfer of the whole zone may then
 * have any serial. */
static const uint32_t *
served_serial(const struct secondary *secondary)
{
	return has_comparable_copy(secondary) && !secondary->is_expired ?
	    &secondary->copy.zone.serial :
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
		if (status == OK && reload_cancels_transfer(secondary, primary))
			status = ERR_CLOSED;
		check_expiry(secondary);
	}
	if (status != OK)
		return status;
	/* Check the serial again. If several registrars share one address, one may have answered
	 * the poll and another sent the transfer. */
	const uint32_t serial = receiver->zone.serial;
	const bool may_go_back = receiver->has_reset && served_serial(secondary) == NULL;
	if (may_go_back || serial == secondary->copy.zone.serial ||
	    serial_newer(serial, secondary->copy.zone.serial))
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
		log_number("serial", secondary->copy.zone.serial),
		log_number("numbers", secondary->serving->copy.numbers),
		log_number("ms", clock_mono_ms() - began_ms),
	};

	log_event(LOG_COPY_LOADED, LOG_FIELDS(fields));
}

/* Run one transfer, and publish it if it succeeds.
 * @param is_full whether to ask for all names (AXFR), or only for those that have changed
 * (IXFR). */
static void
transfer(struct secondary *secondary, struct primary *primary, bool is_full)
{
	const uint64_t began_ms = clock_mono_ms();
	struct stored_receiver receiver;
	struct reason reason = { "" };

	stored_receiver_init(&receiver, &secondary->env.apex, secondary->copy.image,
	    secondary->spare, secondary->region_len);
	enum status status = primary_begin_transfer(
	    primary, &secondary->env, is_full ? NULL : &secondary->copy.zone.serial, &reason);
	if (status == OK)
		status = receive_transfer(secondary, primary, &receiver, &reason);
	primary_end_transfer(primary, status, &reason);
	if (status == OK) {
		commit(secondary, &receiver);
		if (receiver.has_reset) /* the serials may be those of another registry now */
			secondary->is_awaiting = false;
		note_contact(secondary);
	} else {
		discard(secondary, &receiver);
	}
	if (status == OK && receiver.has_reset) {
		secondary->copy.key_digest = secondary->settings.key_digest;
		copy_file_request_save(&secondary->file);
		log_loaded(secondary, primary, began_ms);
	}
}

/* Return the primary with the highest serial, or NULL if there is none.
 * @param now_ms primaries whose backoff lasts beyond this time are left out. Pass UINT64_MAX to
 * include all that have answered. */
static struct primary *
find_highest(struct secondary *secondary, uint64_t now_ms)
{
	struct primary *best = NULL;

	for (size_t i = 0; i < secondary->settings.n_addresses; i++) {
		struct primary *primary = &secondary->primaries[i];
		if (!primary->has_serial || primary->retry_ms > now_ms)
			continue;
		/* Among equal serials, avoid the primary that failed last, because a failure takes
		 * time. */
		if (best == NULL || serial_newer(primary->serial, best->serial) ||
		    (primary->serial == best->serial && primary->retry_ms < best->retry_ms))
			best = primary;
	}
	return best;
}

static void
count_current_primaries(struct secondary *secondary)
{
	unsigned n = 0;

	for (size_t i = 0; i < secondary->settings.n_addresses; i++)
		n += secondary->primaries[i].is_current;
	secondary->serving->copy.n_current_primaries = n;
}

/* Evaluate a round of polls. It counts as a contact if the highest serial of the primaries equals
 * that of the copy. */
static void
judge_poll(struct secondary *secondary)
{
	const struct primary *highest = find_highest(secondary, UINT64_MAX);
	const uint32_t own = secondary->copy.zone.serial;

	if (highest == NULL || !has_comparable_copy(secondary))
		return;
	if (serial_newer(highest->serial, own)) {
		/* Do not raise a serial that is already awaited. In a zone that changes constantly,
		 * the copy might otherwise never reach it, and nothing would count as a contact. */
		if (!secondary->is_awaiting)
			secondary->awaited_serial = highest->serial;
		secondary->is_awaiting = true;
	} else if (highest->serial == own) {
		note_contact(secondary);
	} else if (!secondary->has_logged_behind &&
	    copy_status_age_ms(&secondary->serving->copy) >= BEHIND_MS) {
		const struct log_field fields[] = { log_number("highest", highest->serial),
			log_number("serial", own) };
		log_event(LOG_PRIMARIES_BEHIND, LOG_FIELDS(fields));
		secondary->has_logged_behind = true;
	}
}

/* Close or open with the registry. This precedes the transfer, so that the first copy of a closed
 * registry is never served to everybody. */
static void
inherit_openness(struct secondary *secondary)
{
	openness_judge(&secondary->openness, secondary->primaries, secondary->settings.n_addresses,
	    secondary->copy.image != NULL && !secondary->is_expired);
	secondary->serving->copy.is_closed = secondary->openness.is_closed;
	openness_save(&secondary->openness);
}

static void
run_round(struct secondary *secondary)
{
	take_settings(secondary);
	primary_poll_all(secondary->primaries, secondary->settings.n_addresses, &secondary->env,
	    served_serial(secondary));
	count_current_primaries(secondary);
	inherit_openness(secondary);
	judge_poll(secondary);
	check_expiry(secondary);
	struct primary *primary = find_highest(secondary, clock_mono_ms());
	if (primary == NULL)
		return;
	const uint32_t own = secondary->copy.zone.serial;
	if (has_comparable_copy(secondary) && serial_newer(primary->serial, own))
		transfer(secondary, primary, false);
	else if (served_serial(secondary) == NULL)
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
		wakeup_signal(secondary->first_round);
		/* Save no copy that a restart might wrongly serve to everybody. */
		if (!secondary->openness.is_unsaved)
			copy_file_tick(&secondary->file, &secondary->copy, clock_mono_ms());
		secondary->serving->copy.is_unsaved =
		    secondary->file.is_unsaved || secondary->openness.is_unsaved;
		primary_probe_tls(
		    secondary->primaries, secondary->settings.n_addresses, &secondary->env);
		const uint64_t now_ms = clock_mono_ms();
		wait_ms = next_ms > now_ms ? next_ms - now_ms : 0;
	} while (poll(&stop, 1, (int)wait_ms) <= 0);
	if (secondary->openness.is_unsaved)
		copy_file_cancel(&secondary->file);
	else
		copy_file_flush(&secondary->file, &secondary->copy);
	return NULL;
}

/* --- start and stop */

static struct secondary *
create(struct serving *serving)
{
	struct secondary *secondary = xcalloc(1, sizeof *secondary);

	secondary->serving = serving;
	secondary->region_len = serving->conf->image_bytes;
	secondary->keyring = keyring_create(&mac_ops_openssl, NULL);
	secondary->env = (struct primary_env){ .tsig.mac = &mac_ops_openssl, .stop = -1 };
	secondary->first_round = -1;
	pthread_mutex_init(&secondary->mutex, NULL);
	secrets_generate(&secondary->secrets);
	serving->secrets = &secondary->secrets;
	publish_set(serving->publish, NULL, secondary->keyring);
	return secondary;
}

/* Start the thread. The saved copy may lack the last changes before a crash, so give the thread a
 * moment to fetch them. Otherwise, after a restart, calls to a newly ported number would go to its
 * old carrier again. */
static enum status
start_following(struct secondary *secondary, struct reason *reason)
{
	const bool has_copy = secondary->copy.image != NULL;
	int error;

	if ((secondary->env.stop = wakeup_open()) < 0 ||
	    (secondary->first_round = wakeup_open()) < 0)
		error = errno;
	else
		error = thread_spawn(&secondary->thread, "secondary", follow, secondary);
	if (error != 0) {
		reason_set(reason, "cannot start a thread: %s", strerror(error));
		return ERR_BUSY;
	}
	secondary->has_thread = true;
	struct pollfd first_round = { .fd = secondary->first_round, .events = POLLIN };
	if (has_copy)
		(void)poll(&first_round, 1, FIRST_ROUND_MS);
	return OK;
}

enum status
secondary_start(
    struct secondary **out, struct serving *serving, const char *path, struct reason *reason)
{
	const struct conf *conf = serving->conf;
	struct secondary *secondary = *out = create(serving);

	copy_file_init(&secondary->file, path, &secondary->env.apex);
	openness_load(&secondary->openness, path);
	serving->copy.is_closed = secondary->openness.is_closed;
	enum status status = secondary_check_conf(&secondary->env.apex, conf, reason);
	if (status == OK)
		status = secondary_prepare(secondary, conf, reason);
	if (status == OK)
		status = memory_reserve_zone(&secondary->region, secondary->region_len, reason);
	if (status == OK)
		status = memory_reserve_zone(&secondary->spare, secondary->region_len, reason);
	if (status == OK)
		status = load(secondary, reason);
	if (status != OK)
		return status;
	serving->apex = secondary->env.apex;
	secondary_configure(secondary);
	return start_following(secondary, reason);
}

void
secondary_end(struct secondary *secondary)
{
	if (secondary == NULL || !secondary->has_thread)
		return;
	wakeup_signal(secondary->env.stop);
	pthread_join(secondary->thread, NULL);
	secondary->has_thread = false;
}

void
secondary_stop(struct secondary *secondary)
{
	if (secondary == NULL)
		return;
	require(!secondary->has_thread);
	if (secondary->first_round >= 0)
		close(secondary->first_round);
	if (secondary->env.stop >= 0)
		close(secondary->env.stop);
	close_primaries(secondary);
	image_destroy(secondary->copy.image);
	if (secondary->region != NULL)
		munmap(secondary->region, secondary->region_len);
	if (secondary->spare != NULL)
		munmap(secondary->spare, secondary->region_len);
	settings_clear(&secondary->settings);
	settings_clear(&secondary->next);
	settings_clear(&secondary->prepared);
	keyring_destroy(secondary->keyring);
	pthread_mutex_destroy(&secondary->mutex);
	sec_wipe(&secondary->secrets, sizeof secondary->secrets);
	free(secondary);
}
