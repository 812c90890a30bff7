/*
 * Carries out the duties that paxos.h lists, for a whole cluster.
 */
#include "unit/paxos/cluster.h"

#include "unit/paxos/toy_hash.h"
#include "unit/unit.h"

#include <stdlib.h>

static void run_event(struct cluster *cluster, struct registrar *r, struct paxos_event event);

__attribute__((format(printf, 2, 3))) static void
tell(struct cluster *cluster, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	int n = vsnprintf(
	    cluster->story + cluster->len, CLUSTER_STORY_CAP - cluster->len, format, args);
	va_end(args);
	assert_true(n >= 0 && (size_t)n < CLUSTER_STORY_CAP - cluster->len);
	cluster->len += (size_t)n;
}

/* A simple hash of a text and what was before it; never 0. */
static struct hash
mix(const struct hash *before, const char *text, size_t len)
{
	const struct blob first = { before->bytes, sizeof before->bytes };
	const struct blob then = { (const uint8_t *)text, len };
	uint64_t h = fnv_add(fnv_add(FNV_START, first), then);
	struct hash out = { { 1 } };

	memcpy(out.bytes + 1, &h, sizeof h);
	return out;
}

static void
write_down(struct registrar *r, const struct paxos_output *out)
{
	for (unsigned i = 0; i < out->n_writes; i++) {
		const struct paxos_write *w = &out->writes[i];
		switch (w->kind) {
		case PAXOS_WRITE_PROMISE:
			assert_true(ballot_compare(w->ballot, r->disk.promised) > 0);
			r->disk.promised = w->ballot;
			break;
		case PAXOS_WRITE_ACCEPTED:
			assert_int_equal(w->slot, r->disk.applied_slot + 1);
			memcpy(r->accepted, w->value.data, w->value.len);
			r->disk.promised = w->ballot;
			r->disk.accepted =
			    (struct accepted){ true, w->slot, w->ballot, w->hash, r->state.digest,
				    0, { (const uint8_t *)r->accepted, w->value.len } };
			break;
		case PAXOS_WRITE_CHOSEN:
			assert_int_equal(w->slot, r->disk.applied_slot + 1);
			r->disk.applied_slot = w->slot;
			r->disk.applied_hash = w->hash;
			r->disk.accepted.is_set = false;
			break;
		}
	}
}

static const char *
kind_text(enum paxos_message_kind kind)
{
	static const char *const texts[] = {
		[PAXOS_PREVOTE] = "PREVOTE",
		[PAXOS_PREVOTE_GRANTED] = "GRANTED",
		[PAXOS_PREPARE] = "PREPARE",
		[PAXOS_PROMISE] = "PROMISE",
		[PAXOS_ACCEPT] = "ACCEPT",
		[PAXOS_ACCEPTED] = "ACCEPTED",
		[PAXOS_REFUSED] = "REFUSED",
		[PAXOS_DIFFERS] = "DIFFERS",
		[PAXOS_BEHIND] = "BEHIND",
		[PAXOS_CHOSEN] = "CHOSEN",
		[PAXOS_STEPPED_DOWN] = "STEPPED_DOWN",
	};

	return texts[kind];
}

static void
tell_writes(struct cluster *cluster, const struct registrar *r, const struct paxos_output *out)
{
	for (unsigned i = 0; i < out->n_writes; i++) {
		const struct paxos_write *w = &out->writes[i];
		unsigned long long slot = w->slot;
		if (w->kind == PAXOS_WRITE_CHOSEN)
			continue;
		tell(cluster, "%u writes: ", r->px.registrar);
		if (w->kind == PAXOS_WRITE_PROMISE)
			tell(cluster, "promised ");
		else
			tell(cluster, "accepted slot %llu \"%.*s\" in ", slot, (int)w->value.len,
			    (const char *)w->value.data);
		tell(
		    cluster, "%llu.%u\n", (unsigned long long)w->ballot.round, w->ballot.registrar);
	}
}

static void
tell_message(struct cluster *cluster, const struct paxos_message *m)
{
	unsigned long long slot = m->slot;

	tell(cluster, ": %s", kind_text(m->kind));
	if (m->ballot.round != 0 && m->kind != PAXOS_CHOSEN && m->kind != PAXOS_PREVOTE_GRANTED)
		tell(cluster, " %llu.%u", (unsigned long long)m->ballot.round, m->ballot.registrar);
	if (m->kind == PAXOS_PROMISE)
		tell(cluster, ", applied %llu", slot);
	else if (m->kind >= PAXOS_ACCEPT && m->kind != PAXOS_REFUSED &&
	    m->kind != PAXOS_STEPPED_DOWN)
		tell(cluster, ", slot %llu", slot);
	if (m->value.len > 0)
		tell(cluster, " \"%.*s\"", (int)m->value.len, (const char *)m->value.data);
	if (m->accepted.is_set)
		tell(cluster, ", accepted \"%.*s\" in %llu.%u", (int)m->accepted.value.len,
		    (const char *)m->accepted.value.data,
		    (unsigned long long)m->accepted.ballot.round, m->accepted.ballot.registrar);
	tell(cluster, "\n");
}

static void
tell_sends(struct cluster *cluster, const struct paxos_output *out)
{
	for (unsigned i = 0; i < out->n_messages; i++) {
		const struct paxos_message *m = &out->messages[i];
		if (kind_text(m->kind) == NULL)
			continue;
		tell(cluster, "%u to", m->from);
		for (unsigned j = 0; j < out->n_sends; j++) {
			if (out->sends[j].message == i)
				tell(cluster, " %u", out->sends[j].to);
		}
		tell_message(cluster, m);
	}
}

static void
post(struct cluster *cluster, const struct paxos_output *out)
{
	for (unsigned i = 0; i < out->n_sends; i++) {
		const struct paxos_message *m = &out->messages[out->sends[i].message];
		uint32_t to = out->sends[i].to;
		assert_true(cluster->n_letters < CLUSTER_LETTERS);
		struct letter *letter = &cluster->letters[cluster->n_letters++];
		*letter = (struct letter){ .message = *m, .to = to, .at_ms = cluster->now_ms + 1 };
		if (m->value.len > 0)
			memcpy(letter->value, m->value.data, m->value.len);
		if (m->accepted.is_set)
			memcpy(letter->reported, m->accepted.value.data, m->accepted.value.len);
	}
}

static void
leave_learners(struct paxos_membership *now, uint32_t id)
{
	unsigned n = 0;

	for (unsigned i = 0; i < now->n_learners; i++) {
		if (now->learners[i] != id)
			now->learners[n++] = now->learners[i];
	}
	now->n_learners = n;
}

static bool
change_members(struct paxos_membership *now, const char *text, uint64_t slot)
{
	uint32_t id = (uint32_t)strtoul(text + 1, NULL, 10);
	unsigned at = 0;

	if (text[0] != '+' && text[0] != '-')
		return false;
	now->slot = slot;
	while (at < now->n_voters && now->voters[at] < id)
		at++;
	if (text[0] == '+') {
		leave_learners(now, id);
		for (unsigned i = now->n_voters++; i > at; i--)
			now->voters[i] = now->voters[i - 1];
		now->voters[at] = id;
	} else {
		for (now->n_voters--; at < now->n_voters; at++)
			now->voters[at] = now->voters[at + 1];
	}
	return true;
}

/* @param text of the value that is chosen. */
static void
apply(struct cluster *cluster, struct registrar *r, uint64_t slot, const struct hash *hash,
    const char *text)
{
	struct page *page = &r->log[slot];
	struct page *first = &cluster->chosen[slot];

	assert_true(slot < CLUSTER_SLOTS);
	snprintf(page->text, sizeof page->text, "%s", text);
	page->hash = *hash;
	if (first->text[0] == '\0')
		*first = *page;
	/* P5 */
	assert_memory_equal(&first->hash, hash, sizeof *hash);
	r->state = (struct paxos_state){
		.slot = slot, .hash = *hash, .digest = mix(&r->state.digest, text, strlen(text))
	};
	tell(cluster, "%u applies slot %llu \"%s\"\n", r->px.registrar, (unsigned long long)slot,
	    text);
	struct paxos_membership *now = &r->membership;
	bool is_changed = change_members(now, text, slot);
	run_event(cluster, r,
	    (struct paxos_event){
		.kind = PAXOS_APPLIED, .state = r->state, .membership = is_changed ? now : NULL });
}

static void
run_event(struct cluster *cluster, struct registrar *r, struct paxos_event event)
{
	struct paxos_output out;
	char text[CLUSTER_VALUE_MAX + 1] = "";
	struct paxos_event persisted = { .kind = PAXOS_PERSISTED };
	enum paxos_role role = r->px.role;

	event.now_ms = event.wall_ms = cluster->now_ms - r->late_ms;
	event.entropy = cluster->entropy[r->disk.registrar];
	assert_int_equal(paxos_step(&r->px, &event, &out), OK);
	r->fault = out.fault;
	r->deadline_ms = out.deadline_ms;
	if (out.pull_slot != 0 && r->pull_ms == 0)
		r->pull_ms = event.now_ms + 2;
	if (r->px.role == PAXOS_LEADER && role != PAXOS_LEADER)
		tell(cluster, "%u leads\n", r->px.registrar);
	if (r->px.role != PAXOS_LEADER && role == PAXOS_LEADER)
		tell(cluster, "%u leads no more\n", r->px.registrar);
	tell_writes(cluster, r, &out);
	tell_sends(cluster, &out);
	write_down(r, &out);
	post(cluster, &out);
	if (out.n_chosen > 0)
		memcpy(text, out.chosen[0].value.data, out.chosen[0].value.len);
	if (out.n_writes > 0) {
		persisted.write_seq = out.writes[out.n_writes - 1].write_seq;
		run_event(cluster, r, persisted);
	}
	if (out.n_chosen > 0)
		apply(cluster, r, out.chosen[0].slot, &out.chosen[0].hash, text);
	if (out.is_again)
		run_event(cluster, r, event);
}

void
cluster_start(struct cluster *cluster, uint32_t registrar)
{
	struct registrar *r = &cluster->registrars[registrar];
	char accepted[sizeof r->accepted];
	struct paxos_start start = {
		.durable = &r->disk,
		.membership = &r->membership,
		.space = { r->space[0], r->space[1] },
		.space_len = CLUSTER_VALUE_MAX,
		.nonce = ++r->disk.incarnation,
		.hash = &toy_hash_ops,
	};

	memcpy(accepted, r->accepted, sizeof accepted);
	r->disk.accepted.value.data = (const uint8_t *)accepted;
	r->membership = cluster->first;
	r->state = (struct paxos_state){ 0 };
	for (uint64_t slot = 1; slot <= r->disk.applied_slot; slot++) {
		const struct page *page = &r->log[slot];
		r->state = (struct paxos_state){ .slot = slot,
			.hash = page->hash,
			.digest = mix(&r->state.digest, page->text, strlen(page->text)) };
		change_members(&r->membership, page->text, slot);
	}
	start.state = r->state;
	r->px = (struct paxos){ 0 };
	r->is_up = true;
	r->pull_ms = 0;
	run_event(cluster, r, (struct paxos_event){ .kind = PAXOS_START, .start = &start });
}

void
cluster_stop(struct cluster *cluster, uint32_t registrar)
{
	cluster->registrars[registrar].is_up = false;
}

void
cluster_freeze(struct cluster *cluster, uint32_t registrar)
{
	cluster->registrars[registrar].is_frozen = true;
}

void
cluster_thaw(struct cluster *cluster, uint32_t registrar)
{
	cluster->registrars[registrar].is_frozen = false;
}

void
cluster_begin(struct cluster *cluster, unsigned n, unsigned n_voters)
{
	struct paxos_membership *first = &cluster->first;

	*cluster = (struct cluster){ .now_ms = 1000 };
	for (unsigned i = 1; i <= n; i++) {
		cluster->entropy[i] = i * 50;
		if (i <= n_voters)
			first->voters[first->n_voters++] = i;
		else
			first->learners[first->n_learners++] = i;
		cluster->registrars[i].disk.registrar = i;
	}
	for (unsigned i = 1; i <= n; i++)
		cluster_start(cluster, i);
}

void
cluster_fence(struct cluster *cluster, uint32_t one, uint32_t other)
{
	cluster->is_cut[one][other] = cluster->is_cut[other][one] = true;
}

void
cluster_mend(struct cluster *cluster, uint32_t one, uint32_t other)
{
	cluster->is_cut[one][other] = cluster->is_cut[other][one] = false;
}

static void
deliver(struct cluster *cluster, struct letter letter)
{
	struct registrar *r = &cluster->registrars[letter.to];
	struct paxos_message *m = &letter.message;

	if (!r->is_up || r->is_frozen || cluster->is_cut[m->from][letter.to])
		return;
	m->value.data = (const uint8_t *)letter.value;
	m->accepted.value.data = (const uint8_t *)letter.reported;
	run_event(cluster, r, (struct paxos_event){ .kind = PAXOS_RECEIVE, .message = m });
}

/* Fetch all missing values from the first peer that has the next slot. */
static void
pull(struct cluster *cluster, struct registrar *r)
{
	r->pull_ms = 0;
	for (unsigned i = 1; i <= CLUSTER_MAX; i++) {
		const struct registrar *peer = &cluster->registrars[i];
		if (!peer->is_up || peer->is_frozen || cluster->is_cut[i][r->px.registrar])
			continue;
		while (peer->state.slot > r->state.slot) {
			uint64_t slot = r->state.slot + 1;
			const struct page *page = &peer->log[slot];
			run_event(cluster, r,
			    (struct paxos_event){ .kind = PAXOS_LEARNT,
				.slot = slot,
				.hash = page->hash,
				.value = { (const uint8_t *)page->text, strlen(page->text) } });
		}
	}
}

static void
run_1_ms(struct cluster *cluster)
{
	cluster->now_ms++;
	for (unsigned n = cluster->n_letters; n > 0; n--) {
		struct letter letter = cluster->letters[0];
		memmove(
		    cluster->letters, cluster->letters + 1, --cluster->n_letters * sizeof letter);
		deliver(cluster, letter);
	}
	for (uint32_t i = 1; i <= CLUSTER_MAX; i++) {
		struct registrar *r = &cluster->registrars[i];
		uint64_t now_ms = cluster->now_ms - r->late_ms;
		r->late_ms += r->is_frozen;
		if (!r->is_up || r->is_frozen)
			continue;
		if (r->pull_ms != 0 && r->pull_ms <= now_ms && !r->cannot_pull)
			pull(cluster, r);
		if (r->deadline_ms <= now_ms)
			run_event(cluster, r, (struct paxos_event){ .kind = PAXOS_TIMEOUT });
	}
}

void
cluster_run(struct cluster *cluster, uint64_t ms)
{
	while (ms-- > 0)
		run_1_ms(cluster);
}

void
cluster_run_until_ready(struct cluster *cluster, uint32_t registrar)
{
	const struct paxos *px = &cluster->registrars[registrar].px;

	for (int ms = 0; ms < 3000 && !paxos_ready(px); ms++)
		run_1_ms(cluster);
	assert_true(paxos_ready(px));
}

void
cluster_submit(struct cluster *cluster, uint32_t registrar, const char *text)
{
	struct registrar *r = &cluster->registrars[registrar];

	run_event(cluster, r,
	    (struct paxos_event){ .kind = PAXOS_SUBMIT,
		.hash = mix(&r->state.hash, text, strlen(text)),
		.value = { (const uint8_t *)text, strlen(text) },
		.time_ms = cluster->now_ms });
}

void
cluster_yield(struct cluster *cluster, uint32_t registrar, uint32_t successor)
{
	run_event(cluster, &cluster->registrars[registrar],
	    (struct paxos_event){ .kind = PAXOS_TRANSFER_LEADERSHIP, .successor = successor });
}

void
cluster_forget(struct cluster *cluster)
{
	cluster->len = 0;
	cluster->story[0] = '\0';
}

void
cluster_expect(struct cluster *cluster, const char *story)
{
	assert_string_equal(cluster->story, story);
	cluster_forget(cluster);
}
