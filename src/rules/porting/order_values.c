/*
 * Packs the changes that an open order stores for its port. If all numbers of a range get the same
 * values, these are stored only once. A packed port begins with the changes of its first number.
 * These also apply to every number that has no changes of its own. PINs are never shared that way.
 * The engine thread calls this.
 */
#include "rules/porting/open_orders.h"

/* A list of changes, in the order of the request. */
struct value {
	struct value *next;
	struct request_rr rr;
};

struct number_values {
	struct value *values; /* changes of the number's public records and whois data */
	struct value *pins;
};

struct blob
orders_number_of(struct blob owner)
{
	switch (name_classify(owner).kind) {
	case NAME_WHOIS_NUMBER:
		return whois_subject(owner);
	case NAME_PIN:
	case NAME_PORT:
		return owner_parent(owner);
	default:
		return owner;
	}
}

/* Group the changes of a port by number. Leave out those at _port, and those that belong to none of
 * `numbers`.
 * @return an array that parallels `numbers`. */
static struct number_values *
group(struct arena *arena, const struct request *port, const struct subject *numbers, size_t n)
{
	struct number_values *groups = arena_alloc(arena, n * sizeof *groups);
	/* Each search starts where the last one ended, because the changes are mostly in the same
	 * order as the numbers. */
	size_t at = 0;

	for (size_t i = port->n_changes; i-- > 0;) {
		const struct request_rr *rr = &port->changes[i];
		const enum name_kind kind = name_classify(rr->owner).kind;
		const struct name_class number = name_classify(orders_number_of(rr->owner));
		size_t k = 0;
		if (kind == NAME_PORT || number.kind != NAME_NUMBER)
			continue;
		for (; k < n && tn_compare(numbers[at].tn, number.tn) != 0; k++)
			at = (at + n - 1) % n;
		if (k == n)
			continue;
		struct value **list = kind == NAME_PIN ? &groups[at].pins : &groups[at].values;
		const struct value value = { *list, *rr };
		*list = arena_copy(arena, &value, sizeof value);
	}
	return groups;
}

static bool
are_same(const struct value *a, const struct value *b)
{
	for (; a != NULL && b != NULL; a = a->next, b = b->next) {
		if (owner_scope(a->rr.owner) != owner_scope(b->rr.owner) ||
		    a->rr.type != b->rr.type || a->rr.rclass != b->rr.rclass ||
		    a->rr.ttl != b->rr.ttl || !blob_equal(a->rr.rdata, b->rr.rdata))
			return false;
	}
	return a == b;
}

/* Append a list to the first n elements of `changes`. @return the new length. */
static size_t
append(struct request_rr *changes, size_t n, const struct value *list)
{
	for (; list != NULL; list = list->next)
		changes[n++] = list->rr;
	return n;
}

void
orders_pack_values(struct request *port, struct arena *arena, const struct port_order *order)
{
	const struct number_values *groups = group(arena, port, order->numbers, order->n_numbers);
	struct request_rr *changes = arena_alloc(arena, port->n_changes * sizeof *changes);
	size_t n = 0;

	for (size_t i = 0; i < order->n_numbers; i++) {
		if (i == 0 || !are_same(groups[0].values, groups[i].values))
			n = append(changes, n, groups[i].values);
		n = append(changes, n, groups[i].pins);
	}
	port->changes = changes;
	port->n_changes = n;
}

/* Like append, but readdress the changes in the list to `number`. */
static size_t
append_as(struct request_rr *changes, size_t n, const struct value *list, struct arena *arena,
    struct subject number)
{
	const struct owner public = subject_owner(number, "", "");
	const struct owner owner = owner_join(whois_subtree, owner_blob(&public));
	const struct blob whois = arena_copy_blob(arena, owner_blob(&owner));

	for (; list != NULL; list = list->next, n++) {
		changes[n] = list->rr;
		changes[n].owner = whois;
		if (owner_scope(list->rr.owner) == SCOPE_PUBLIC)
			changes[n].owner = orders_number_of(whois);
	}
	return n;
}

bool
orders_unpack_values(struct request *port, struct arena *arena, const struct port_order *order)
{
	size_t n_shared = 0;
	size_t n_copies = 0;
	size_t n = 0;

	if (port->n_changes == 0)
		return false;
	const struct subject first = subject_at(port->changes[0].owner);
	const struct value *shared = group(arena, port, &first, 1)->values;
	const struct number_values *groups = group(arena, port, order->numbers, order->n_numbers);
	for (const struct value *value = shared; value != NULL; value = value->next)
		n_shared++;
	for (size_t i = 0; i < order->n_numbers; i++)
		n_copies += groups[i].values == NULL ? n_shared : 0;
	if (n_shared == 0 || port->n_changes + n_copies > REQUEST_RRS_MAX)
		return false;
	struct request_rr *changes =
	    arena_alloc(arena, (port->n_changes + n_copies) * sizeof *changes);
	for (size_t i = 0; i < order->n_numbers; i++) {
		if (groups[i].values != NULL)
			n = append(changes, n, groups[i].values);
		else
			n = append_as(changes, n, shared, arena, order->numbers[i]);
		n = append(changes, n, groups[i].pins);
	}
	port->changes = changes;
	port->n_changes = n;
	return true;
}
