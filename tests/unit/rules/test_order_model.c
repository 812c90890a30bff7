/*
 * States the rules of port orders (doc/reference/port-rules.md) a second time, and plays
 * random steps against both, on a simulated clock. After each request they must
 * agree on its acceptance, the events, the holders and the open orders.
 * fixture_send checks that followers accept each transaction.
 *
 * SEED=N plays one game and prints its requests; GAMES=N plays more games.
 */
#include "unit/unit.h"

#include "base/rfc3339.h"
#include "model/aging.h"
#include "model/attribute.h"
#include "model/port_order.h"
#include "unit/random.h"
#include "unit/rules/fixture.h"

#define MINUTE UINT64_C(60000)
#define HOUR (60 * MINUTE)
#define DAY (24 * HOUR)
#define BIT(i) (1u << (i))
#define EACH_NAME(i, set)                                                                          \
	for (unsigned i = 0; i < NAMES; i++)                                                       \
		if (((set) & BIT(i)) != 0)
#define EACH_ORDER(o)                                                                              \
	for (struct order *o = model.orders; o < model.orders + NAMES; o++)                        \
		if (o->names != 0)

enum { GAMES = 20, STEPS = 500, PENDING_MAX = 3, LOG_TEXT = 256 };
enum { NAMES = 8, ALL = 0xff, INSIDE = 0xe0 };

static const char block[] = "*.5.2.1"; /* around the numbers INSIDE */

/* Actors. The first four are carriers, of which some may record ports with OTHER. */
enum { CARRIERS = 4, AUTHORITY = CARRIERS, SUBSCRIBER, LEADER, OTHER, RECORDERS = 3 };
static const char *const ocns[] = { "1000", "1001", "1002", "1003", [OTHER] = OCN_OTHER };

static const struct {
	const char *owner;
	unsigned consent_hours;
	bool has_aging;
} plan[NAMES] = {
	{ "1.0.0.2.1", 1, false },
	{ "1.0.0.3.1", 2, true },
	{ "2.0.0.3.1", 2, true },
	{ "1.0.0.4.1", 0, true },
	{ "2.0.0.2.1", 1, false },
	{ "0.0.5.2.1", 1, false },
	{ "1.0.5.2.1", 1, false },
	{ "2.0.5.2.1", 1, false },
};

struct name {
	unsigned holder; /* the last one, while it ages */
	bool is_assigned, ages, is_locked, is_frozen, has_pin;
	uint64_t code, code_until_ms; /* the latter is 0 once it is void */
	unsigned code_maker;
	uint64_t declined_until_ms[CARRIERS];
	size_t port_slot;          /* of its last change, if that can be undone */
	unsigned porter, previous; /* of that port */
};

struct order {
	unsigned names; /* a set; empty: no order */
	unsigned from, to;
	size_t slot;
	enum order_proof proof;
	bool is_manual, is_from_pin;
	unsigned late_pins; /* a set: the holder has issued these since */
	unsigned n_postponed;
	uint64_t made_ms, due_ms, confirmed_ms;
	uint64_t consent_ms; /* in uptime; 0: never */
};

static struct model {
	struct name names[NAMES];
	struct order orders[NAMES];
	struct {
		unsigned carrier;
		uint64_t day;
	} closed_claims[STEPS];
	size_t n_closed_claims;
	unsigned block_holder;
	bool is_frozen[OTHER + 1];    /* by actor */
	char events[NAMES][LOG_TEXT]; /* of this request */
} model, before;

static struct fixture *fixture;
static struct random dice;
static uint64_t seed, uptime_ms;
static unsigned actor;
static unsigned seen_kinds, seen_proofs;

/* --- the rules */

static void
log_event(char *log, enum event_kind kind, const char *id, const char *from, const char *to,
    struct blob detail, enum order_party ended_by)
{
	snprintf(log + strlen(log), LOG_TEXT - strlen(log), "[%d %s %s>%s %.*s %d]", kind, id, from,
	    to, (int)detail.len, (const char *)detail.data, ended_by);
}

static void
report(const struct order *o, enum event_kind kind, const char *detail, enum order_party ended_by)
{
	EACH_NAME(i, o->names)
		log_event(model.events[i], kind, fixture_action(fixture, o->slot),
		    ocns[kind == EVENT_PORTED ? before.names[i].holder : o->from], ocns[o->to],
		    blob_of_text(detail), ended_by);
}

static unsigned
strength(const struct order *o)
{
	if (o->proof == ORDER_UNPROVEN || o->proof == ORDER_BY_TIMER)
		return 0;
	return o->proof == ORDER_BY_AUTHORITY ? 3 : 1 + (unsigned)o->is_from_pin;
}

static enum order_party
party_of(const struct order *o, enum event_kind kind)
{
	if (kind == EVENT_PORTED)
		return PARTY_NONE;
	if (kind == EVENT_PORT_FAILED || kind == EVENT_PORT_EXPIRED)
		return PARTY_REGISTRY;
	if (actor >= CARRIERS)
		return actor == AUTHORITY ? PARTY_AUTHORITY : PARTY_SUBSCRIBER;
	if (actor == o->from)
		return PARTY_LOSING;
	return actor == o->to ? PARTY_GAINING : PARTY_RIVAL;
}

/* A claim that has stopped counting does not count again if the clock goes back. */
static void
forget_old_claims(unsigned carrier)
{
	for (size_t i = 0; i < model.n_closed_claims; i++) {
		if (model.closed_claims[i].carrier == carrier &&
		    fixture->now_ms / DAY > model.closed_claims[i].day + 7)
			model.closed_claims[i].day = 0;
	}
}

/* End an order for some of its names. */
static void
end(struct order *o, enum event_kind kind, const char *why, unsigned names)
{
	struct order part = *o;

	part.names &= names;
	o->names &= ~names;
	report(&part, kind, why, party_of(o, kind));
	EACH_NAME(i, part.names) {
		if (actor == SUBSCRIBER && o->to != OTHER)
			model.names[i].declined_until_ms[o->to] = fixture->now_ms + 30 * DAY;
		if (strength(o) > 0)
			continue;
		forget_old_claims(o->to);
		const size_t at = model.n_closed_claims++;
		model.closed_claims[at].carrier = o->to;
		model.closed_claims[at].day = fixture->now_ms / DAY;
	}
}

static bool
can_pin_stop(const struct order *o, unsigned i)
{
	return o->proof != ORDER_BY_AUTHORITY && o->proof != ORDER_RECORDED &&
	    (o->late_pins & BIT(i)) == 0;
}

static struct order *
order_of(unsigned i)
{
	EACH_ORDER(o) {
		if ((o->names & BIT(i)) != 0)
			return o;
	}
	return NULL;
}

static bool
is_frozen(unsigned i)
{
	return model.names[i].is_frozen || model.is_frozen[model.names[i].holder];
}

static bool
has_locked(const struct order *o)
{
	EACH_NAME(i, o->names) {
		if (model.names[i].is_locked && !model.names[i].ages)
			return true;
	}
	return false;
}

/* Whether the authority has given a number of an open order to the gaining carrier. */
static bool
is_reported(const struct order *o, const struct name *name)
{
	return name->holder == o->to && !name->ages && o->to != OTHER && o->to != o->from;
}

/* Why the port of an order would be refused now, or NULL. */
static const char *
obstacle(const struct order *o, enum order_proof proof)
{
	EACH_NAME(i, o->names) {
		if (o->slot <= fixture->n_slots && is_reported(o, &model.names[i]))
			continue;
		if (model.names[i].holder != o->from || model.names[i].holder == o->to)
			return "not-holder";
	}
	EACH_NAME(i, proof == ORDER_BY_AUTHORITY ? 0 : o->names) {
		const bool heeds_lock = proof == ORDER_BY_TIMER || o->is_from_pin;
		if (is_frozen(i) || model.is_frozen[o->to] ||
		    (heeds_lock && model.names[i].is_locked && !model.names[i].ages))
			return "locked";
	}
	return NULL;
}

static void
port(struct order *o)
{
	const char *why = obstacle(o, o->proof);
	const unsigned set = why == NULL ? o->names : 0;

	EACH_NAME(i, set) {
		struct name *name = &model.names[i];
		if (is_reported(o, name)) {
			log_event(model.events[i], EVENT_PORTED, fixture_action(fixture, o->slot),
			    ocns[o->from], ocns[o->to], blob_of_text(EVENT_PROOF_IMPORTED),
			    PARTY_NONE);
			o->names &= ~BIT(i);
			name->is_assigned = true;
			continue;
		}
		name->port_slot = name->ages || o->from == OTHER ? 0 : fixture->n_slots + 1;
		name->porter = actor;
		name->previous = name->holder;
		name->holder = o->to;
		name->is_assigned = true;
		name->has_pin = name->ages = false;
		name->code_until_ms = 0;
	}
	end(o, why == NULL ? EVENT_PORTED : EVENT_PORT_FAILED,
	    why == NULL ? order_proof_names[o->proof] : why, ALL);
}

static bool
is_ready(const struct order *o)
{
	return o->proof != ORDER_UNPROVEN && !o->is_manual && o->due_ms <= fixture->now_ms;
}

static void
confirm(struct order *o, enum order_proof proof)
{
	const char *why = obstacle(o, proof);

	if (why != NULL && strcmp(why, "not-holder") == 0) {
		end(o, EVENT_PORT_FAILED, why, ALL);
		return;
	}
	o->proof = proof;
	o->confirmed_ms = fixture->now_ms;
	report(o, EVENT_PORT_CONFIRMED, order_proof_names[proof], PARTY_NONE);
	if (is_ready(o))
		port(o);
}

/* One open order for a number. @return false: the new one is refused. */
static bool
make_way(const struct order *new)
{
	EACH_ORDER(old) {
		if ((old->names & new->names) == 0)
			continue;
		if (old->from != new->from)
			end(old, EVENT_PORT_FAILED, "not-holder", ALL);
		EACH_NAME(i, old->names & new->names) {
			const bool is_late = new->is_from_pin && (old->late_pins & BIT(i)) != 0;
			const bool wins_tie = new->is_from_pin && !is_late &&is_ready(new);
			if (new->proof == ORDER_RECORDED ||
			    strength(new) - is_late + wins_tie <= strength(old))
				return false;
		}
		end(old, EVENT_PORT_CANCELED, "superseded", new->names);
	}
	return true;
}

static bool
is_within_limit(unsigned carrier)
{
	unsigned n = 0;

	EACH_ORDER(o) {
		EACH_NAME(i, strength(o) == 0 ? o->names : 0)
			n += o->to == carrier;
	}
	for (size_t i = 0; i < model.n_closed_claims; i++)
		n += model.closed_claims[i].carrier == carrier &&
		    fixture->now_ms / DAY <= model.closed_claims[i].day + 7;
	return n <= PENDING_MAX;
}

/* @return false: the order is refused. */
static bool place(struct order new)
{
	struct order *o = model.orders;
	bool has_consent = true;
	unsigned hours = 0;

	EACH_NAME(i, new.names) {
		if (model.names[i].holder != new.from)
			return false;
	}
	if (new.from == new.to || new.due_ms > new.made_ms + 90 * DAY ||
	    obstacle(&new, new.proof) != NULL || !make_way(&new))
		return false;
	EACH_NAME(i, new.names) {
		if (new.proof == ORDER_UNPROVEN && model.names[i].ages)
			return false;
		if (new.proof == ORDER_BY_CODE)
			model.names[i].code_until_ms = 0;
		has_consent &= new.to != OTHER &&plan[i].consent_hours > 0 &&
		    fixture->now_ms >= model.names[i].declined_until_ms[new.to];
		if (plan[i].consent_hours > hours)
			hours = plan[i].consent_hours;
	}
	while (o->names != 0)
		o++;
	*o = new;
	o->consent_ms = has_consent ? uptime_ms + hours * HOUR : 0;
	if (o->proof == ORDER_UNPROVEN)
		report(o, EVENT_PORT_PENDING, "", PARTY_NONE);
	else if (is_ready(o))
		port(o);
	else
		confirm(o, o->proof);
	return new.proof != ORDER_UNPROVEN || is_within_limit(new.to);
}

/* What a PIN has made ends with a new PIN, its removal, or a lock.
 * @return false: that change is refused. */
static bool
protect(unsigned i, bool is_lock)
{
	struct order *o = order_of(i);

	if (model.names[i].code_maker == SUBSCRIBER)
		model.names[i].code_until_ms = 0;
	if (o == NULL)
		return true;
	if (!is_reported(o, &model.names[i]) &&
	    (o->is_from_pin || (is_lock && (strength(o) == 0 || o->proof == ORDER_BY_APPROVAL)))) {
		end(o, EVENT_PORT_CANCELED, is_lock ? "locked" : "pin-changed", BIT(i));
		return actor == AUTHORITY || can_pin_stop(o, i);
	}
	if (!is_lock && actor < CARRIERS)
		o->late_pins |= BIT(i);
	if (!is_lock && actor == AUTHORITY)
		o->late_pins &= ~BIT(i);
	return true;
}

/* @return whether a timer of the order has run out. */
static bool
run_timers(struct order *o)
{
	const uint64_t now_ms = fixture->now_ms;
	const bool is_pending = o->proof == ORDER_UNPROVEN;
	const char *why = obstacle(o, ORDER_BY_TIMER);

	if (is_ready(o))
		port(o);
	else if (is_pending ?
		now_ms >= o->made_ms + 30 * DAY :
		now_ms >= o->due_ms + 30 * DAY && now_ms >= o->confirmed_ms + 30 * DAY)
		end(o, EVENT_PORT_EXPIRED, "", ALL);
	else if (!is_pending || o->consent_ms == 0 || uptime_ms < o->consent_ms)
		return false;
	else if (why != NULL && strcmp(why, "locked") == 0)
		o->consent_ms = uptime_ms + HOUR;
	else
		confirm(o, ORDER_BY_TIMER);
	return true;
}

/* --- comparing */

#define AGREE(condition, format, ...)                                                              \
	do {                                                                                       \
		if (!(condition))                                                                  \
			fail_msg("SEED=%u, slot %zu: " format, (unsigned)seed, fixture->n_slots,   \
			    __VA_ARGS__);                                                          \
	} while (0)

static struct blob
owner_of(unsigned i)
{
	return fixture_owner(fixture, plan[i].owner);
}

static bool
stored_value(struct blob owner, enum attribute_id id, struct blob *out)
{
	return attribute_in(fake_view_get(&fixture->fake, owner).rrsets, id, out);
}

static void
compare_events(unsigned i)
{
	const struct subject subject = subject_of(owner_of(i));
	char log[LOG_TEXT] = "", id[ACTION_TEXT];
	struct event_reader reader;
	struct history_event event;
	struct port_order order;

	events_begin(&reader, fixture->out.transaction.events);
	while (events_next(&reader, &event)) {
		if (tn_compare(event.number, subject.tn) != 0 || !order_decode(&order, event.order))
			continue;
		log_event(log, event.kind, action_format(id, &order.id), event.from, event.to,
		    event.detail, order.ended_by);
		seen_kinds |= BIT(event.kind);
		seen_proofs |= order.state == ORDER_COMPLETED ? BIT(order.proof) : 0;
	}
	AGREE(strcmp(log, model.events[i]) == 0, "%s has events %s, not %s", plan[i].owner, log,
	    model.events[i]);
	model.events[i][0] = '\0';
}

static void
compare_name(unsigned i)
{
	const struct name *name = &model.names[i];
	struct blob owner = owner_of(i), value;
	struct owner saved;

	const bool ages = stored_value(owner, ATTRIBUTE_AGING_UNTIL, &value);
	if (ages) {
		aging_owner(&saved, owner, value);
		owner = owner_blob(&saved);
	}
	if (!name->is_assigned) {
		AGREE(fixture_is_empty(fixture, plan[i].owner), "%s is assigned", plan[i].owner);
		owner = fixture_owner(fixture, block);
	}
	AGREE(stored_value(owner, ATTRIBUTE_OCN, &value) && blob_is(value, ocns[name->holder]),
	    "holder of %s", plan[i].owner);
	AGREE(ages == name->ages, "aging of %s", plan[i].owner);
	AGREE(fixture_has_pin(fixture, plan[i].owner) == name->has_pin, "PIN of %s", plan[i].owner);
}

static void
compare_orders(void)
{
	const struct order_source source = { &fixture->fake, fixture->fake.view.get,
		&fixture->arena };
	struct order_book book =
	    order_book_read(fake_view_get(&fixture->fake, order_book_owner).rrsets);
	struct port_order real;

	EACH_ORDER(o) {
		book.n_open[o->proof != ORDER_UNPROVEN]--;
		EACH_NAME(i, o->names)
			AGREE(order_find(&real, &source, subject_of(owner_of(i)).tn) == OK &&
				get_u32(real.id.bytes + 4) == o->slot && real.proof == o->proof &&
				real.due_ms == o->due_ms,
			    "order of %s", plan[i].owner);
	}
	AGREE(book.n_open[0] == 0 && book.n_open[1] == 0, "%s", "totals");
}

/* Send the request that the model has carried out. A refusal rolls it back. */
static void
submit(bool is_allowed)
{
	is_allowed &= !model.is_frozen[actor];
	AGREE((fixture_send(fixture) == NOERROR) == is_allowed, "%s %s",
	    is_allowed ? "refused:" : "accepted", fixture->out.reason.text);
	if (!is_allowed)
		model = before;
	EACH_NAME(i, ALL) {
		compare_events(i);
		compare_name(i);
	}
	compare_orders();
	before = model;
}

/* --- requests */

static unsigned
roll(unsigned n)
{
	return random_below(&dice, n);
}

static const char *
join(const char *a, const char *b)
{
	const size_t cap = strlen(a) + strlen(b) + 1;
	char *text = arena_alloc(&fixture->arena, cap);

	snprintf(text, cap, "%s%s", a, b);
	return text;
}

static void
trace(const char *owner, const char *text)
{
	if (getenv("SEED") != NULL)
		printf("slot %zu, actor %u: %s %s\n", fixture->n_slots + 1, actor, owner, text);
}

static void
put(const char *owner, const char *text, bool adds)
{
	trace(owner, adds ? text : join("delete ", text));
	if (adds)
		fixture_add_txt(fixture, owner, text);
	else
		fixture_delete(fixture, owner, TYPE_TXT, fixture_txt(fixture, text));
}

static void
become(unsigned who)
{
	actor = who;
	fixture->request.channel = who == LEADER ? CHANNEL_CONTROL : CHANNEL_UPDATE;
	fixture->request.actor =
	    (struct actor){ .role = who == LEADER ? ROLE_REGISTRAR : ROLE_NONE };
	if (who < CARRIERS)
		fixture_as(fixture, ocns[who]);
	else if (who == AUTHORITY)
		fixture_as_authority(fixture);
}

/* Act on a name as the likely actor, or as anybody. */
static void
become_mostly(unsigned who, unsigned i)
{
	if (roll(3) == 0)
		who = roll(2) == 0 ? SUBSCRIBER : roll(SUBSCRIBER);
	become(who == SUBSCRIBER && !model.names[i].has_pin ? roll(CARRIERS) : who);
	if (actor == SUBSCRIBER)
		fixture_pin(fixture, plan[i].owner, true);
}

static bool
may_edit(unsigned i, bool heeds_freeze)
{
	return actor == AUTHORITY ||
	    (!(heeds_freeze && is_frozen(i)) &&
		(actor == SUBSCRIBER || actor == model.names[i].holder));
}

static uint64_t
put_time(const char *owner, const char *attribute)
{
	static const uint64_t spans_ms[] = { 0, 10 * MINUTE, HOUR, 3 * HOUR, 7 * DAY, 90 * DAY,
		90 * DAY + 1000 };
	const uint64_t time_ms = fixture->now_ms + spans_ms[roll(7)];
	char text[RFC3339_TEXT];

	put(owner, join(attribute, rfc3339_format(text, time_ms)), true);
	return time_ms;
}

/* Present the PINs or the codes of an order's names, if they all have one. The
 * registry cannot tell whether they are stolen. */
static void
prove(struct order *new, unsigned maker)
{
	bool has_pins = true, has_codes = true;

	EACH_NAME(i, new->names) {
		has_pins &= model.names[i].has_pin;
		has_codes &= model.names[i].code_until_ms > fixture->now_ms &&
		    model.names[i].code_maker == maker;
	}
	EACH_NAME(i, has_pins || has_codes ? new->names : 0) {
		new->proof = has_codes ? ORDER_BY_CODE : ORDER_BY_PIN;
		new->is_from_pin = !has_codes || maker == SUBSCRIBER;
		trace(plan[i].owner, order_proof_names[new->proof]);
		if (has_codes)
			fixture_code(fixture, plan[i].owner, model.names[i].code);
		else
			fixture_pin(fixture, plan[i].owner, true);
	}
}

static void
play_order(unsigned first)
{
	const unsigned maker = model.names[first].code_maker;
	struct order new = { .names = BIT(first),
		.from = model.names[first].holder,
		.to = roll(CARRIERS),
		.slot = fixture->n_slots + 1,
		.made_ms = fixture->now_ms };

	EACH_NAME(i, ALL) {
		if (roll(model.names[i].holder == new.from ? 5 : 80) == 0)
			new.names |= BIT(i);
	}
	become(roll(12) == 0 ? AUTHORITY : new.to);
	new.proof = actor == AUTHORITY ? ORDER_BY_AUTHORITY : ORDER_UNPROVEN;
	if (actor != AUTHORITY && roll(4) != 0)
		prove(&new, maker);
	EACH_NAME(i, new.names)
		put(plan[i].owner, join("ocn=", ocns[new.to]), true);
	/* without _port, it is a plain port by UPDATE */
	if (fixture->request.n_pin_results != 1 || new.from == new.to || roll(4) != 0) {
		put("_port", "order", true);
		if (roll(2) == 0)
			new.due_ms = put_time("_port", "due=");
		if ((new.is_manual = roll(3) == 0))
			put("_port", "activation=manual", true);
	}
	submit(place(new));
}

/* A carrier records that a number leaves the registry. */
static void
play_port_out(unsigned i)
{
	struct order new = { .names = BIT(i),
		.from = model.names[i].holder,
		.to = OTHER,
		.proof = ORDER_RECORDED,
		.slot = fixture->n_slots + 1,
		.made_ms = fixture->now_ms };

	become(roll(4) == 0 ? roll(CARRIERS) : new.from);
	put(plan[i].owner, "ocn=" OCN_OTHER, true);
	put(plan[i].owner, "lrn=+12125550000", true);
	put("_port", "order", true);
	if (roll(2) == 0)
		new.due_ms = put_time("_port", "due=");
	if ((new.is_manual = roll(3) == 0))
		put("_port", "activation=manual", true);
	submit(place(new) && actor == new.from &&actor < RECORDERS);
}

/* Only the carrier that it is allocated to, or the authority, takes a ported-out number back. */
static void
play_port_back(unsigned i)
{
	const unsigned home = (INSIDE & BIT(i)) != 0 ? model.block_holder : 0;
	struct order new = { .names = BIT(i),
		.from = OTHER,
		.to = roll(2) == 0 ? home : roll(CARRIERS),
		.slot = fixture->n_slots + 1,
		.made_ms = fixture->now_ms };

	become(roll(3) == 0 ? AUTHORITY : new.to);
	new.proof = actor == AUTHORITY ? ORDER_BY_AUTHORITY : ORDER_RECORDED;
	put(plan[i].owner, join("ocn=", ocns[new.to]), true);
	put(plan[i].owner, "lrn=+12015550000", true);
	put("_port", "order", true);
	submit(place(new) && (actor == AUTHORITY || (actor == home && actor < RECORDERS)));
}

/* A thief tries a wrong PIN, a void code, or a port without an order. */
static void
play_theft(unsigned i)
{
	const struct name *name = &model.names[i];

	become(0);
	fixture_as(fixture, "6666");
	put(plan[i].owner, "ocn=6666", true);
	if (name->code != 0 && name->code_until_ms == 0)
		fixture_code(fixture, plan[i].owner, name->code);
	else if (name->has_pin)
		fixture_pin(fixture, plan[i].owner, false);
	if (fixture->request.n_pin_results > 0)
		put("_port", "activation=manual", true);
	submit(false);
}

static void
play_step(unsigned i)
{
	enum { APPROVE, REJECT, CANCEL, POSTPONE, ACTIVATE, VERBS };
	const char *at = join("_port.", plan[i].owner);
	const unsigned verb = roll(VERBS);
	struct order absent = { .names = 0 };
	struct order *found = order_of(i);
	struct order *o = found != NULL ? found : &absent;
	const struct order old = *o;
	const unsigned party = verb <= REJECT || o->to == OTHER ? o->from : o->to;
	bool fits = o->proof == ORDER_UNPROVEN;

	become_mostly(party, i);
	const bool has_id = actor != SUBSCRIBER && roll(2) == 0;
	if (has_id)
		put(at = "_port", join("id=", fixture_action(fixture, o->slot)), true);
	if (verb == APPROVE) {
		put(at, "approve", true);
		fits &= has_id || o->names == BIT(i);
		if (roll(2) == 0)
			fixture_force(fixture);
		else if (actor != AUTHORITY) /* the fixture forces its requests */
			fits &= !has_locked(o);
		confirm(o, ORDER_BY_APPROVAL);
	} else if (verb == REJECT) {
		put(at, "reject=other", true);
		end(o, EVENT_PORT_REJECTED, "other", ALL);
	} else if (verb == CANCEL) {
		put(at, "cancel", true);
		fits = actor != SUBSCRIBER || can_pin_stop(o, i);
		end(o, EVENT_PORT_CANCELED, "", actor == SUBSCRIBER ? BIT(i) : ALL);
	} else if (verb == POSTPONE) {
		o->due_ms = put_time(at, "postpone=");
		fits = o->due_ms > old.due_ms && o->due_ms > fixture->now_ms &&
		    o->due_ms <= o->made_ms + 90 * DAY && ++o->n_postponed <= 5;
		report(o, EVENT_PORT_POSTPONED, "", PARTY_NONE);
	} else {
		put(at, "activate", true);
		fits = !fits && o->is_manual && o->due_ms <= fixture->now_ms;
		if (fits)
			port(o);
	}
	submit(old.names != 0 && fits &&
	    (actor == AUTHORITY || actor == party || (actor == SUBSCRIBER && verb == CANCEL)));
}

static void
play_secret(unsigned i)
{
	struct name *name = &model.names[i];
	static uint8_t pins[NAMES];

	become_mostly(name->holder, i);
	bool is_allowed = may_edit(i, !name->ages);
	name->port_slot = 0;
	name->is_assigned = true;
	if (roll(3) == 0) {
		trace(plan[i].owner, "new code");
		name->code = fixture->n_slots;
		name->code_maker = actor;
		name->code_until_ms = fixture->now_ms + DAY;
		fixture_set_code(fixture, plan[i].owner, name->code, DAY / 1000);
		is_allowed &= actor != SUBSCRIBER || !name->is_locked || name->ages;
	} else {
		name->has_pin = !name->has_pin || actor == SUBSCRIBER || roll(4) != 0;
		trace(plan[i].owner, name->has_pin ? "new PIN" : "no PIN");
		if (name->has_pin)
			fixture_set_pin(fixture, plan[i].owner, (uint8_t)(1 + pins[i]++ % 128));
		else
			fixture_delete_name(fixture, join("_pin.", plan[i].owner));
		protect(i, false);
	}
	submit(is_allowed);
}

static void
play_lock(unsigned i)
{
	struct name *name = &model.names[i];

	if (name->ages)
		return;
	name->port_slot = 0;
	name->is_assigned = true;
	name->is_locked = !name->is_locked;
	become(AUTHORITY);
	if (name->is_locked && name->has_pin) {
		become(roll(2) == 0 ? SUBSCRIBER : name->holder);
		fixture_pin(fixture, plan[i].owner, true);
	}
	put(plan[i].owner, "lock=port", name->is_locked);
	submit((!name->is_locked || protect(i, true)) && may_edit(i, true));
}

/* Freeze or thaw a name or a carrier. Most stay thawed. */
static void
play_freeze(unsigned i)
{
	struct name *name = &model.names[i];
	const bool freezes = roll(10) == 0;

	become(AUTHORITY);
	if (name->ages || roll(2) == 0 || (!freezes && !name->is_frozen)) {
		model.is_frozen[i % CARRIERS] = freezes;
		put(join(ocns[i % CARRIERS], "._ocn"), "frozen=yes", freezes);
	} else {
		if (freezes && name->code_maker == SUBSCRIBER)
			name->code_until_ms = 0;
		name->is_assigned |= freezes;
		name->is_frozen = freezes;
		name->port_slot = 0;
		put(plan[i].owner, "frozen=yes", freezes);
	}
	submit(true);
}

/* Release or reinstate a name, or try to end its aging during an order. */
static void
play_release(unsigned i)
{
	struct name *name = &model.names[i];
	const struct order *o = order_of(i);
	const bool is_ordered = o != NULL && (o->names & BIT(i)) != 0;
	char now[RFC3339_TEXT], text[32];
	struct blob date;

	if (is_ordered && stored_value(owner_of(i), ATTRIBUTE_AGING_UNTIL, &date)) {
		become(LEADER);
		snprintf(text, sizeof text, "aging-until=%.10s", date.data);
		put(plan[i].owner, text, false);
		submit(memcmp(date.data, rfc3339_format(now, fixture->now_ms), date.len) <= 0);
	} else if (name->ages || is_ordered || plan[i].has_aging) {
		become(name->holder);
		put(plan[i].owner, name->ages ? "status=reinstated" : "status=released", true);
		if (name->ages)
			name->code_until_ms = 0;
		name->is_assigned = true;
		name->ages = !name->ages;
		name->port_slot = 0;
		submit(may_edit(i, true));
	}
}

/* The authority's undo of a port ignores orders; a carrier's cannot. */
static void
play_undo(unsigned i)
{
	struct name *name = &model.names[i];

	if (name->port_slot == 0 || (INSIDE & BIT(i)) != 0 || name->has_pin)
		return;
	become(name->porter == name->holder && order_of(i) != NULL && roll(2) == 0 ? name->holder :
										     AUTHORITY);
	put(join("_undo.", plan[i].owner), fixture_action(fixture, name->port_slot), true);
	name->holder = name->previous;
	name->code_until_ms = 0;
	name->port_slot = 0;
	submit(actor == AUTHORITY);
}

/* A transfer takes only the numbers that are neither assigned nor in a confirmed order. */
static void
play_transfer(unsigned n)
{
	const unsigned to = n % CARRIERS;

	become(AUTHORITY);
	put(block, join("ocn=", ocns[to]), true);
	model.block_holder = to;
	EACH_NAME(i, INSIDE) {
		struct name *name = &model.names[i];
		const struct order *order = order_of(i);
		if (order != NULL && order->proof != ORDER_UNPROVEN && name->holder != to)
			name->is_assigned = true;
		if (!name->is_assigned)
			name->holder = to;
	}
	submit(true);
}

/* The slot of an order with a stored timer that has run out, or 0. */
static size_t
next_timer(void)
{
	const struct order_book book =
	    order_book_read(fake_view_get(&fixture->fake, order_book_owner).rrsets);
	struct action id;
	uint64_t time_ms;

	for (size_t i = 0; i < fixture->fake.n; i++) {
		const struct blob owner = fixture->fake.names[i].owner;
		if (order_timer_read(&time_ms, &id, owner) &&
		    time_ms <= (owner_is_at_or_below(owner, order_due_subtree) ? fixture->now_ms :
										 book.uptime_ms))
			return get_u32(id.bytes + 4);
	}
	return 0;
}

/* Set the clock, and do what the leader does then. */
static void
set_clock(uint64_t now_ms)
{
	if (now_ms > fixture->now_ms && now_ms <= fixture->now_ms + 10 * MINUTE)
		uptime_ms += now_ms - fixture->now_ms;
	fixture->now_ms = now_ms;
	become(LEADER);
	fixture_add_txt(fixture, "_port", "tick");
	fixture_done(fixture);
	for (size_t slot; (slot = next_timer()) != 0;) {
		bool is_due = false;
		EACH_ORDER(o)
			is_due |= o->slot == slot && run_timers(o);
		AGREE(is_due, "early timer of order %zu", slot);
		put("_port", "tick", true);
		put("_port", join("id=", fixture_action(fixture, slot)), true);
		submit(true);
	}
	EACH_ORDER(o)
		AGREE(!run_timers(o), "no timer for order %zu", o->slot);
}

/* Time passes, the cluster is down, or its clock is wrong. */
static void
play_time(unsigned n)
{
	static const uint64_t gaps_ms[] = { 10 * MINUTE + 1000, 3 * HOUR, 7 * DAY, 30 * DAY };

	if (n == 0)
		set_clock(fixture->now_ms - gaps_ms[roll(2)]);
	if (n <= 2)
		set_clock(fixture->now_ms + gaps_ms[roll(4)]);
	for (; n > 1; n--)
		set_clock(fixture->now_ms + 10 * MINUTE);
}

/* --- games */

static void
begin_game(void)
{
	static const char *const records[][2] = { { "1._pool", "pool=open" },
		{ "1._pool", "digits=5" }, { "1._pool", "block-digits=3" },
		{ "12._pool", "aging=0" }, { "12._pool", "consent-hours=1" },
		{ "13._pool", "aging=2" }, { "13._pool", "consent-hours=2" } };

	fixture = fixture_create();
	fixture->now_ms = 20000 * DAY;
	dice = random_make(seed);
	memset(&model, 0, sizeof model);
	become(AUTHORITY);
	for (size_t i = 0; i < sizeof records / sizeof records[0]; i++)
		put(records[i][0], records[i][1], true);
	for (unsigned i = 0; i < CARRIERS; i++)
		put(join(ocns[i], "._ocn"), "pending-limit=3", true);
	for (unsigned i = 0; i < RECORDERS; i++)
		put(join(ocns[i], "._ocn"), "outside-ports=yes", true);
	EACH_NAME(i, ALL - INSIDE) {
		put(plan[i].owner, "ocn=1000", true);
		model.names[i].is_assigned = true;
	}
	put(block, "ocn=1000", true);
	submit(true);
}

/* Every order ends by itself, and leaves no record. */
static void
end_game(void)
{
	const struct blob subtrees[] = { order_book_owner, order_subtree, order_values_subtree,
		order_index_subtree, order_due_subtree, order_consent_subtree,
		order_lists_subtree };

	set_clock(fixture->now_ms + 121 * DAY);
	for (size_t i = 0; i < fixture->fake.n; i++) {
		for (size_t j = 0; j < sizeof subtrees / sizeof *subtrees; j++)
			AGREE(!owner_is_at_or_below(fixture->fake.names[i].owner, subtrees[j]),
			    "a record is left in subtree %zu", j);
	}
	fixture_destroy(fixture);
}

TEST(orders__random_steps__as_the_model)
{
	static void (*const plays[])(unsigned) = { play_order, play_order, play_order, play_step,
		play_step, play_step, play_secret, play_secret, play_theft, play_lock, play_freeze,
		play_release, play_undo, play_transfer, play_time, play_time, play_port_out };
	const char *one = getenv("SEED");
	const char *last = one != NULL ? one : getenv("GAMES");
	const uint64_t n = last != NULL ? strtoull(last, NULL, 10) : GAMES;

	for (seed = one != NULL ? n : 1; seed <= n; seed++) {
		begin_game();
		for (unsigned step = 0; step < STEPS; step++) {
			const unsigned i = roll(NAMES);
			if (model.names[i].holder == OTHER)
				play_port_back(i);
			else
				plays[roll(sizeof plays / sizeof plays[0])](i);
		}
		end_game();
	}
	if (last == NULL) { /* the games reach every step and every proof */
		assert_int_equal(seen_kinds >> EVENT_PORT_PENDING & 0x7f, 0x7f);
		assert_int_equal(seen_proofs, BIT(ORDER_PROOFS) - 2);
	}
}

TEST_MAIN(NULL, NULL)
