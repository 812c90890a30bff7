/*
 * Finds a slot (a position in the cluster's log) by its time or by the zone's serial. The searches
 * include the slots that are not written yet.
 */
#include "storage/store/internal.h"

enum { TIME_KEY_LEN = 16 }; /* bytes: time, slot */

/* Delete the keys of time.db that are later than time_ms, so that a later slot never has an earlier
 * time there.
 * @param first in, out: lowered to the first slot that had such a time. */
static int
delete_later(DB *db, DB_TXN *txn, uint64_t time_ms, uint64_t *first)
{
	uint8_t data[TIME_KEY_LEN] = { 0 };
	DBC *cursor = NULL;
	DBT value = { .flags = DB_DBT_USERMEM };
	DBT key = { .data = data, .size = 8, .ulen = sizeof data, .flags = DB_DBT_USERMEM };

	put_u64(data, time_ms + 1);
	int error = db->cursor(db, txn, &cursor, 0);
	if (error != 0)
		return error;
	error = cursor->get(cursor, &key, &value, DB_SET_RANGE);
	if (error == 0)
		*first = get_u64(data + 8);
	while (error == 0 && (error = cursor->del(cursor, 0)) == 0)
		error = cursor->get(cursor, &key, &value, DB_NEXT);
	const int closed = cursor->close(cursor);
	return error == DB_NOTFOUND ? closed : error;
}

int
slot_put(struct store *store, DB_TXN *txn, const struct pending_slot *slot)
{
	uint8_t time_key[TIME_KEY_LEN];
	uint8_t serial_key[4];
	DBT key = { .data = time_key, .size = sizeof time_key };
	DBT value = { 0 };

	/* If the clock has stepped back, some earlier slots are dated after this one. Replace their
	 * keys by a single one, with this slot's time and the first of those slots. */
	uint64_t first = slot->slot;
	int error = slot->is_rewind ? delete_later(store->times, txn, slot->time_ms, &first) : 0;
	put_u64(time_key, slot->time_ms);
	put_u64(time_key + 8, first);
	if (error == 0)
		error = store->times->put(store->times, txn, &key, &value, 0);
	if (error != 0 || !slot->is_new_serial)
		return error;
	put_u64(time_key + 8, slot->slot);
	put_u32(serial_key, slot->serial);
	key = (DBT){ .data = serial_key, .size = sizeof serial_key };
	value = (DBT){ .data = time_key + 8, .size = 8 };
	return store->serials->put(store->serials, txn, &key, &value, 0);
}

/* Search the database. Under `pages`. */
static bool
stored_slot_at(struct store *store, uint64_t time_ms, uint64_t *slot)
{
	DB *db = store->times;
	uint8_t data[TIME_KEY_LEN] = { 0 };
	DBC *cursor = NULL;
	DBT value = { .flags = DB_DBT_USERMEM };
	DBT key = { .data = data, .size = 8, .ulen = sizeof data, .flags = DB_DBT_USERMEM };

	put_u64(data, time_ms);
	int error = db->cursor(db, NULL, &cursor, 0);
	if (error != 0)
		return false;
	error = cursor->get(cursor, &key, &value, DB_SET_RANGE);
	(void)cursor->close(cursor);
	if (error != 0 || key.size != sizeof data)
		return false;
	*slot = get_u64(data + 8);
	return true;
}

static bool
pending_slot_at(const struct batch *batch, uint64_t time_ms, uint64_t *slot)
{
	for (size_t i = 0; batch != NULL && i < batch->n_slots; i++) {
		if (batch->slots[i].time_ms < time_ms)
			continue;
		*slot = batch->slots[i].slot;
		return true;
	}
	return false;
}

bool
store_slot_at(struct store *store, uint64_t time_ms, uint64_t *slot)
{
	pthread_rwlock_rdlock(&store->pages);
	bool is_found = stored_slot_at(store, time_ms, slot);
	if (!is_found) {
		pthread_mutex_lock(&store->lock);
		is_found = pending_slot_at(store->writing, time_ms, slot) ||
		    pending_slot_at(store->filling, time_ms, slot);
		pthread_mutex_unlock(&store->lock);
	}
	pthread_rwlock_unlock(&store->pages);
	return is_found;
}

static bool
stored_slot_of_serial(struct store *store, uint32_t serial, uint64_t *slot)
{
	DB *db = store->serials;
	uint8_t key_data[4];
	uint8_t data[8];
	DBT key = { .data = key_data, .size = sizeof key_data };
	DBT value = { .data = data, .ulen = sizeof data, .flags = DB_DBT_USERMEM };

	put_u32(key_data, serial);
	if (db->get(db, NULL, &key, &value, 0) != 0 || value.size != sizeof data)
		return false;
	*slot = get_u64(data);
	return true;
}

static bool
pending_slot_of_serial(const struct batch *batch, uint32_t serial, uint64_t *slot)
{
	if (batch == NULL)
		return false;
	for (size_t i = batch->n_slots; i > 0; i--) {
		const struct pending_slot *pending = &batch->slots[i - 1];
		if (pending->serial != serial || !pending->is_new_serial)
			continue;
		*slot = pending->slot;
		return true;
	}
	return false;
}

bool
store_slot_of_serial(struct store *store, uint32_t serial, uint64_t *slot)
{
	pthread_rwlock_rdlock(&store->pages);
	pthread_mutex_lock(&store->lock);
	bool is_found = pending_slot_of_serial(store->filling, serial, slot) ||
	    pending_slot_of_serial(store->writing, serial, slot);
	pthread_mutex_unlock(&store->lock);
	if (!is_found)
		is_found = stored_slot_of_serial(store, serial, slot);
	pthread_rwlock_unlock(&store->pages);
	return is_found;
}
