/*
 * A claim is a port order without proof (order_claims.h). This file counts the numbers that each
 * carrier claims. It also remembers each refusal, which here means that a subscriber has stopped an
 * order. Neither needs a timer, because later requests drop what has expired.
 */
#include "rules/porting/order_claims.h"

#include "base/text.h"
#include "rules/numbering/holder.h"

#include <inttypes.h>

enum { SWEPT_PERIODS = 12 };

static const uint64_t period_ms = (uint64_t)ORDER_DECLINED_DAYS * DAY_MS;

static struct owner
child_of(struct blob parent, struct blob label)
{
	struct owner owner;

	owner_set(&owner, parent);
	ensure(owner_push(&owner, (const char *)label.data, label.len) == OK);
	return owner;
}

static struct reader
read_record(struct validation *validation, struct write_set_name *name)
{
	const struct write_set_rrset *set =
	    write_set_find(&validation->write_set, name, TYPE_ORDER_RECORD);
	const struct blob data = set != NULL ? set->records->rdata : blob_of_text("");

	return reader_make(data.data, data.len);
}

static enum status
write_record(struct validation *validation, struct write_set_name *name, struct blob data)
{
	write_set_clear(&validation->write_set, name);
	return write_set_put(&validation->write_set, name,
	    &(struct record){ TYPE_ORDER_RECORD, 0, arena_copy_blob(validation->arena, data) });
}

/* --- a carrier's limit */

struct tally {
	uint64_t n_open;
	uint64_t n_closed[ORDER_CLAIM_DAYS + 1]; /* indexed by the days since the order closed */
};

static struct tally
tally_read(struct reader r, uint64_t today)
{
	struct tally tally = { .n_open = read_varint(&r) };
	const uint64_t day = read_varint(&r);

	for (uint64_t age = today > day ? today - day : 0; age <= ORDER_CLAIM_DAYS; age++)
		tally.n_closed[age] = read_varint(&r);
	return tally;
}

static enum status
check_limit(struct validation *validation, const char *ocn, const struct tally *tally)
{
	const struct owner owner = ocn_owner(blob_of_text(ocn));
	unsigned max = ORDER_PENDING_DEFAULT;
	struct write_set_name *carrier;
	uint64_t n = tally->n_open;
	struct blob value;

	for (size_t age = 0; age <= ORDER_CLAIM_DAYS; age++)
		n += tally->n_closed[age];
	enum status status = write_set_get(&carrier, &validation->write_set, owner_blob(&owner));
	if (status == OK && attribute_now(carrier, ATTRIBUTE_PENDING, &value))
		(void)pending_limit_read(&max, value);
	if (status != OK || n <= max)
		return status;
	return validation_refuse(validation, 0, ERROR_CODE_LIMIT,
	    "%s would have %" PRIu64
	    " numbers in orders without proof, open or closed in the last %d days, and may have "
	    "%u: use a PIN or code, or ask the authority for a higher limit",
	    ocn, n, ORDER_CLAIM_DAYS, max);
}

static uint64_t
count_open(const struct port_order *order)
{
	if (order == NULL || order->state >= ORDER_OPEN_STATES)
		return 0;
	return order_strength(order) == STRENGTH_CLAIM ? order->size : 0;
}

enum status
claims_count(
    struct validation *validation, const struct port_order *old, const struct port_order *now)
{
	const struct owner owner = child_of(order_pending_subtree, blob_of_text(now->to));
	const uint64_t today = validation->env->now_ms / DAY_MS;
	const uint64_t n_before = count_open(old);
	const uint64_t n_now = count_open(now);
	/* If a claim is canceled because a backup is restored, it stops counting at once, so that
	 * the carrier can place it again. */
	const bool is_restore = validation->request->channel == CHANNEL_BOOTSTRAP;
	uint8_t bytes[ORDER_TALLY_VARINTS * VARINT_MAX];
	struct writer w = writer_make(bytes, sizeof bytes);
	struct write_set_name *name;

	if (n_before == n_now)
		return OK;
	enum status status = write_set_get(&name, &validation->write_set, owner_blob(&owner));
	if (status != OK)
		return status;
	struct tally tally = tally_read(read_record(validation, name), today);
	tally.n_open += n_now - n_before;
	if (old == NULL)
		status = check_limit(validation, now->to, &tally);
	else if (now->proof != ORDER_BY_APPROVAL && !is_restore)
		tally.n_closed[0] += n_before - n_now;
	if (status != OK)
		return status;
	write_varint(&w, tally.n_open);
	write_varint(&w, today);
	for (size_t age = 0; age <= ORDER_CLAIM_DAYS; age++)
		write_varint(&w, tally.n_closed[age]);
	return write_record(validation, name, (struct blob){ bytes, writer_len(&w) });
}

/* --- a subscriber's refusal */

/* Return the subtree PERIOD._declined._registry for a refusal that expires at time_ms. */
static struct owner
period_owner(uint64_t time_ms)
{
	uint8_t space[DIGITS_MAX];

	return child_of(order_declined_subtree, digits_of_number(space, time_ms / period_ms));
}

static struct owner
declined_owner(uint64_t until_ms, const char *ocn, struct subject number)
{
	const struct owner period = period_owner(until_ms);
	const struct owner carrier = child_of(owner_blob(&period), blob_of_text(ocn));
	const struct owner digits = subject_owner(number, "", "");

	return owner_join(owner_blob(&carrier), owner_blob(&digits));
}

struct sweep {
	struct write_set *write_set;
	size_t n_left;
};

/* Delete an expired refusal.
 * @return ERR_CLOSED, to end the walk, once the sweep has deleted as many as it may. */
static enum status
sweep_name(void *arg, struct blob owner)
{
	struct sweep *sweep = arg;
	struct write_set_name *name;

	if (sweep->n_left == 0)
		return ERR_CLOSED;
	sweep->n_left--;
	enum status status = write_set_get(&name, sweep->write_set, owner);
	if (status == OK)
		write_set_clear(sweep->write_set, name);
	return status;
}

/* Delete up to n refusals that expired before the current period of ORDER_DECLINED_DAYS began. */
static enum status
sweep_expired(struct validation *validation, size_t n)
{
	const struct view *view = validation->env->view;
	struct sweep sweep = { &validation->write_set, n };
	enum status status = OK;

	for (uint64_t age = SWEPT_PERIODS; age > 0 && status == OK; age--) {
		const struct owner period = period_owner(validation->env->now_ms - age * period_ms);
		status = view->walk_private(view->arg, owner_blob(&period), sweep_name, &sweep);
	}
	return status == ERR_CLOSED ? OK : status;
}

enum status
claims_decline(struct validation *validation, const struct port_order *order)
{
	const uint64_t until_ms = validation->env->now_ms + period_ms;
	struct write_set_name *name;
	uint8_t bytes[8];

	put_u64(bytes, until_ms);
	enum status status = sweep_expired(validation, 2 * order->n_numbers);
	for (size_t i = 0; i < order->n_numbers && status == OK; i++) {
		const struct owner owner = declined_owner(until_ms, order->to, order->numbers[i]);
		status = write_set_get(&name, &validation->write_set, owner_blob(&owner));
		if (status == OK)
			status =
			    write_record(validation, name, (struct blob){ bytes, sizeof bytes });
	}
	return status;
}

enum status
claims_is_declined(bool *out, struct validation *validation, const struct port_order *order)
{
	const uint64_t now_ms = validation->env->now_ms;
	struct write_set_name *name;

	*out = false;
	for (uint64_t ahead = 0; ahead <= 1; ahead++) {
		for (size_t i = 0; i < order->n_numbers && !*out; i++) {
			const struct owner owner = declined_owner(
			    now_ms + ahead * period_ms, order->to, order->numbers[i]);
			enum status status =
			    write_set_get(&name, &validation->write_set, owner_blob(&owner));
			if (status != OK)
				return status;
			struct reader r = read_record(validation, name);
			*out = now_ms < read_u64(&r);
		}
	}
	return OK;
}
