/*
 * Who may do what: every act below is tried by every client, each time in a new registry. The
 * expectations are those of doc/concepts/security.md, doc/reference/attacks.md and the guides to
 * porting.
 *
 * All clients send the same lines, so those who succeed show that the others are refused for who
 * they are. DNS UPDATE and the API reach the rules by the same channel; test_rights.py checks what
 * the API's routes admit before that.
 */
#include "unit/unit.h"

#include "base/text.h"
#include "model/key.h"
#include "unit/rules/fixture.h"

#include <stdio.h>
#include <stdlib.h>

/* The scoped keys are those of 1510. Its partner in ports is 5678. */
#define OWN "3.2.1"                     /* 1510's number, with a PIN */
#define PARTNERS "4.2.1"                /* 5678's number, with a PIN */
#define UNUSED "1.5.2.1"                /* in 1510's block */
#define OUTSIDE "2.4.1.0.5.5.5.2.1.3.1" /* in no pool */
#define LRN " lrn=+13125550000\n"

#define ORDER(number, ocn) "add _port order\nadd " number " ocn=" ocn "\nadd " number LRN
#define MANUAL "add _port activation=manual\n"
#define UNLOCK(number) "delete " number " lock=port\n"

/* What has happened before an act. Each "send" ends a request of the operator or a carrier. */
#define LOCKED(number) "add " number " lock=port\nsend operator\n"
#define RELEASED "add 12._pool aging=45\nsend operator\nadd " OWN " status=released\nsend 1510\n"
#define PORTED_OUT ORDER(OWN, "OTHER") "send 1510\n"
#define LOSING ORDER(OWN, "5678") "send 5678\n"
#define GAINING ORDER(PARTNERS, "1510") MANUAL "send 1510\n"
#define APPROVED "add _port." PARTNERS " approve\nsend 5678\n"
#define CODE_ISSUED(number, ocn) "set-code " number "\nsend " ocn "\n"

enum client {
	REGISTRY = 1 << 0, /* a registrar's own request */
	OPERATOR = 1 << 1, /* on the control socket, without a key */
	AUTHORITY_KEY = 1 << 2,
	ALL_KEY = 1 << 3,
	PORT_KEY = 1 << 4,
	CHANGE_KEY = 1 << 5,
	READ_KEY = 1 << 6,
	RIVAL_KEY = 1 << 7, /* of a third carrier, with all rights and outside_ports */
	READER_KEY = 1 << 8,
	TRANSFER_KEY = 1 << 9,
	SUBSCRIBER = 1 << 10, /* with the PIN of OWN */
	CANCEL_LINK = 1 << 11,
	ANYBODY = 1 << 12,

	/* Each of these includes the one before. */
	AUTHORITY = REGISTRY | OPERATOR | AUTHORITY_KEY,
	MAY_ALL = AUTHORITY | ALL_KEY,
	MAY_PORT = MAY_ALL | PORT_KEY,
	MAY_CHANGE = MAY_PORT | CHANGE_KEY,
};

static const struct act {
	const char *name;
	unsigned allowed; /* all other clients are refused */
	const char *before;
	const char *lines;
} acts[] = {
	/* numbers and settings */
	{ "edit a number", MAY_CHANGE, "", "add " OWN " cnam=NEW\n" },
	{ "edit a locked number", MAY_CHANGE, LOCKED(OWN), "add " OWN " cnam=NEW\n" },
	{ "edit a frozen number", AUTHORITY, "add " OWN " frozen=yes\nsend operator\n",
	    "add " OWN " cnam=NEW\n" },
	{ "edit subscriber data", MAY_CHANGE, "", "add " OWN ".w zip=07030\n" },
	{ "set a contact", MAY_CHANGE | SUBSCRIBER, "", "add " OWN ".w contact=jo@example.org\n" },
	{ "edit the routing table", MAY_CHANGE, "", "add 1510._route.5.2.1" LRN },
	{ "allocate a number", MAY_CHANGE, "", "add 7.2.1 ocn=1510\n" },
	{ "release a number", MAY_ALL, "", "add " OWN " status=released\n" },
	{ "reinstate a number", MAY_CHANGE, LOCKED(OWN) RELEASED,
	    "add " OWN " status=reinstated\n" },
	{ "end a number's aging", AUTHORITY, RELEASED, "delete " OWN " aging-until=1970-02-15\n" },
	{ "set the default route", MAY_ALL, "", "add 1510._ocn default-route=sip:a@b.example\n" },
	{ "grant outside_ports", AUTHORITY, "", "add 5678._ocn outside-ports=yes\n" },
	{ "open a pool", AUTHORITY, "", "add 13._pool pool=open\nadd 13._pool digits=11\n" },

	/* keys */
	{ "create a key", MAY_ALL, "", "create-key new.1510\n" },
	{ "revoke a key", MAY_ALL, "create-key old.1510\nsend operator\n",
	    "delete old.1510._key.1510._ocn\n" },

	/* PINs and port codes */
	{ "allocate with a PIN", MAY_CHANGE, "", "add 7.2.1 ocn=1510\nset-pin 7.2.1\n" },
	{ "set a PIN", MAY_PORT | SUBSCRIBER, "", "set-pin " OWN "\n" },
	{ "set the PIN of a block's number", MAY_PORT, "", "set-pin " UNUSED "\n" },
	{ "remove a PIN", MAY_PORT, "", "delete _pin." OWN "\n" },
	{ "issue a port code", MAY_PORT | SUBSCRIBER, "", "set-code " OWN "\n" },
	{ "issue one despite a lock", MAY_PORT, LOCKED(OWN), "set-code " OWN "\n" },
	{ "cancel a port code", MAY_PORT | SUBSCRIBER, CODE_ISSUED(OWN, "1510"),
	    "delete _code." OWN "\n" },

	/* locks */
	{ "lock a number", AUTHORITY | SUBSCRIBER, "", "add " OWN " lock=port\n" },
	{ "lock it with its PIN", MAY_CHANGE | SUBSCRIBER, "",
	    "pin " OWN "\nadd " OWN " lock=port\n" },
	{ "freeze a number", AUTHORITY, "", "add " OWN " frozen=yes\n" },
	{ "unlock a number", MAY_ALL, LOCKED(OWN), UNLOCK(OWN) },
	{ "unlock by an undo", MAY_ALL, "pin " OWN "\nadd " OWN " lock=port\nsend 1510\n",
	    "add _undo." OWN " last\n" },
	{ "unlock in a reinstatement", MAY_ALL, LOCKED(OWN) RELEASED,
	    "add " OWN " status=reinstated\n" UNLOCK(OWN) },
	{ "unlock in a port", MAY_ALL, LOCKED(PARTNERS) CODE_ISSUED(PARTNERS, "5678"),
	    "code " PARTNERS "\nadd " PARTNERS " ocn=1510\n" UNLOCK(PARTNERS) },
	{ "unlock by undoing a port", MAY_ALL,
	    "pin " PARTNERS "\nadd " PARTNERS " ocn=1510\nadd " PARTNERS " lock=port\nsend 1510\n",
	    "add _undo." PARTNERS " last\n" },
	{ "unlock in an order", MAY_ALL, LOCKED(PARTNERS),
	    ORDER(PARTNERS, "1510") MANUAL UNLOCK(PARTNERS) },
	{ "order a number as unlocked, which it is", MAY_PORT, "",
	    ORDER(PARTNERS, "1510") MANUAL UNLOCK(PARTNERS) },
	{ "unlock in a port-out", MAY_ALL, LOCKED(OWN), ORDER(OWN, "OTHER") UNLOCK(OWN) },
	{ "unlock in taking back", MAY_ALL, LOCKED(OWN) PORTED_OUT,
	    ORDER(OWN, "1510") UNLOCK(OWN) },
	{ "unlock in taking back later", MAY_ALL, LOCKED(OWN) PORTED_OUT,
	    ORDER(OWN, "1510") MANUAL UNLOCK(OWN) },

	/* ports, as the gaining carrier */
	{ "port without proof", AUTHORITY, "", "add " PARTNERS " ocn=1510\n" },
	{ "port with a PIN", MAY_PORT, "", "pin " PARTNERS "\nadd " PARTNERS " ocn=1510\n" },
	{ "port a locked number with a code", MAY_PORT,
	    LOCKED(PARTNERS) CODE_ISSUED(PARTNERS, "5678"),
	    "code " PARTNERS "\nadd " PARTNERS " ocn=1510\n" },
	{ "undo a port", MAY_PORT, "pin " PARTNERS "\nadd " PARTNERS " ocn=1510\nsend 1510\n",
	    "add _undo." PARTNERS " last\n" },
	{ "place an order", MAY_PORT, "", ORDER(PARTNERS, "1510") },
	{ "order a locked number", MAY_PORT, LOCKED(PARTNERS), ORDER(PARTNERS, "1510") MANUAL },
	{ "postpone its order", MAY_PORT, GAINING,
	    "add _port." PARTNERS " postpone=1970-02-01T00:00:00Z\n" },
	{ "cancel its order", MAY_PORT, GAINING, "add _port." PARTNERS " cancel\n" },
	{ "approve its own order", AUTHORITY, GAINING, "add _port." PARTNERS " approve\n" },
	{ "activate its order", MAY_PORT, GAINING APPROVED, "add _port." PARTNERS " activate\n" },

	/* ports, as the losing carrier */
	{ "approve an order", MAY_PORT, LOSING, "add _port." OWN " approve\n" },
	{ "approve despite a lock", MAY_PORT, LOCKED(OWN) LOSING,
	    "prereq _force 1\nadd _port." OWN " approve\n" },
	{ "reject an order", MAY_PORT, LOSING, "add _port." OWN " reject=other\n" },
	{ "cancel another's order", AUTHORITY | SUBSCRIBER, LOSING, "add _port." OWN " cancel\n" },
	{ "postpone another's order", AUTHORITY, LOSING,
	    "add _port." OWN " postpone=1970-02-01T00:00:00Z\n" },
	{ "stop an order by a lock", MAY_PORT | SUBSCRIBER, LOSING,
	    "pin " OWN "\nadd " OWN " lock=port\n" },
	{ "follow a cancel link", CANCEL_LINK, LOSING, "last-id _port." OWN "\n" },
	{ "run an order's timers", REGISTRY, LOSING "wait-days 40\n", "add _port." OWN " tick\n" },

	/* ports with carriers outside the registry */
	{ "port out", MAY_PORT, "", ORDER(OWN, "OTHER") },
	{ "port a locked number out", MAY_PORT, LOCKED(OWN), ORDER(OWN, "OTHER") },
	{ "cancel a port-out", MAY_PORT, ORDER(OWN, "OTHER") MANUAL "send 1510\n",
	    "add _port." OWN " cancel\n" },
	{ "undo a port-out", MAY_PORT, PORTED_OUT, "add _undo." OWN " last\n" },
	{ "redirect a ported-out number", MAY_PORT, PORTED_OUT, "add " OWN " lrn=+13125551111\n" },
	{ "undo a redirection", MAY_PORT, PORTED_OUT "add " OWN " lrn=+13125551111\nsend 1510\n",
	    "add _undo." OWN " last\n" },
	{ "release a ported-out number", AUTHORITY, PORTED_OUT, "add " OWN " status=released\n" },
	{ "take a number back", MAY_PORT, PORTED_OUT, ORDER(OWN, "1510") },
	{ "take a locked number back", MAY_PORT, LOCKED(OWN) PORTED_OUT, ORDER(OWN, "1510") },
	{ "port in", MAY_PORT, "", "prereq _has." OUTSIDE " ocn=OTHER\n" ORDER(OUTSIDE, "1510") },
	{ "undo a port-in", MAY_ALL, ORDER(OUTSIDE, "1510") "send 1510\n",
	    "add _undo." OUTSIDE " last\n" },
};

static const struct sender {
	enum client client;
	const char *name;
	enum channel channel;
	enum role role;
	const char *key; /* NULL: none */
	const char *ocn;
	enum key_scope scope;
} senders[] = {
	{ REGISTRY, "the registry", CHANNEL_CONTROL, ROLE_REGISTRAR, NULL, "", KEY_SCOPE_ALL },
	{ OPERATOR, "the operator", CHANNEL_CONTROL, ROLE_AUTHORITY, NULL, "", KEY_SCOPE_ALL },
	{ AUTHORITY_KEY, "the authority", CHANNEL_UPDATE, ROLE_AUTHORITY, "authority.", "",
	    KEY_SCOPE_ALL },
	{ ALL_KEY, "scope all", CHANNEL_UPDATE, ROLE_CARRIER, "admin.1510.", "1510",
	    KEY_SCOPE_ALL },
	{ PORT_KEY, "scope port", CHANNEL_UPDATE, ROLE_CARRIER, "clerk.1510.", "1510",
	    KEY_SCOPE_PORT },
	{ CHANGE_KEY, "scope change", CHANNEL_UPDATE, ROLE_CARRIER, "desk.1510.", "1510",
	    KEY_SCOPE_CHANGE },
	{ READ_KEY, "scope read", CHANNEL_UPDATE, ROLE_CARRIER, "viewer.1510.", "1510",
	    KEY_SCOPE_READ },
	/* the channel adds nothing to the rights of a key */
	{ PORT_KEY, "scope port on the control socket", CHANNEL_CONTROL, ROLE_CARRIER,
	    "clerk.1510.", "1510", KEY_SCOPE_PORT },
	{ CHANGE_KEY, "scope change on the control socket", CHANNEL_CONTROL, ROLE_CARRIER,
	    "desk.1510.", "1510", KEY_SCOPE_CHANGE },
	{ RIVAL_KEY, "a rival", CHANNEL_UPDATE, ROLE_CARRIER, "admin.9999.", "9999",
	    KEY_SCOPE_ALL },
	{ READER_KEY, "a reader", CHANNEL_UPDATE, ROLE_AUTHORITY, "reader.", "", KEY_SCOPE_READ },
	{ TRANSFER_KEY, "a secondary", CHANNEL_UPDATE, ROLE_TRANSFER, "secondary.", "",
	    KEY_SCOPE_ALL },
	{ SUBSCRIBER, "the subscriber", CHANNEL_UPDATE, ROLE_NONE, NULL, "", KEY_SCOPE_ALL },
	{ CANCEL_LINK, "a cancel link", CHANNEL_LINK, ROLE_NONE, NULL, "", KEY_SCOPE_ALL },
	{ ANYBODY, "anybody", CHANNEL_UPDATE, ROLE_NONE, NULL, "", KEY_SCOPE_ALL },
};

enum { CODE = 77, CODE_TTL_S = 3600, NEW_PIN = 9 };

/* Send the lines so far as the operator, or with the full key of an OCN. */
static void
send_as(struct fixture *fixture, const char *who)
{
	const bool is_operator = strcmp(who, "operator") == 0;

	fixture->request.channel = is_operator ? CHANNEL_CONTROL : CHANNEL_UPDATE;
	if (is_operator)
		fixture->request.actor = (struct actor){ .role = ROLE_AUTHORITY };
	else
		fixture_as(fixture, who);
	fixture_done(fixture);
}

static void
run_line(struct fixture *fixture, const char *verb, const char *name, const char *text)
{
	if (strcmp(verb, "add") == 0)
		fixture_add_txt(fixture, name, text);
	else if (strcmp(verb, "delete") == 0 && text[0] != '\0')
		fixture_delete(fixture, name, TYPE_TXT, fixture_txt(fixture, text));
	else if (strcmp(verb, "delete") == 0)
		fixture_delete_name(fixture, name);
	else if (strcmp(verb, "pin") == 0)
		fixture_pin(fixture, name, true);
	else if (strcmp(verb, "code") == 0)
		fixture_code(fixture, name, CODE);
	else if (strcmp(verb, "set-pin") == 0)
		fixture_set_pin(fixture, name, NEW_PIN);
	else if (strcmp(verb, "set-code") == 0)
		fixture_set_code(fixture, name, CODE, CODE_TTL_S);
	else if (strcmp(verb, "create-key") == 0)
		fixture_add_key(fixture, name, "1510");
	else if (strcmp(verb, "last-id") == 0)
		fixture_add_id(fixture, name, fixture->n_slots);
	else if (strcmp(verb, "prereq") == 0)
		fixture_prereq(fixture, name, CLASS_IN, TYPE_TXT, fixture_txt(fixture, text));
	else if (strcmp(verb, "wait-days") == 0)
		fixture->now_ms += strtoull(name, NULL, 10) * DAY_MS;
	else if (strcmp(verb, "send") == 0)
		send_as(fixture, name);
	else
		fail_msg("unknown verb %s", verb);
}

/* Run lines of the form "VERB NAME [TEXT]". */
static void
run_lines(struct fixture *fixture, const char *lines)
{
	for (; *lines != '\0'; lines = strchr(lines, '\n') + 1) {
		char verb[16], name[64], text[64] = "";
		assert_true(sscanf(lines, "%15s %63s%*[ ]%63[^\n]", verb, name, text) >= 2);
		run_line(fixture, verb, name, text);
	}
}

static void
become(struct fixture *fixture, const struct sender *sender)
{
	fixture->request.channel = sender->channel;
	fixture->request.actor = (struct actor){ .role = sender->role };
	if (sender->key != NULL)
		fixture_use_scoped_key(
		    fixture, sender->key, sender->role, sender->ocn, sender->scope);
	if (sender->client == ANYBODY) /* with a PIN, it would be the subscriber */
		fixture->request.n_pin_results = 0;
	if (sender->client == SUBSCRIBER && fixture->request.n_pin_results == 0)
		fixture_pin(fixture, OWN, true);
	if (sender->client == REGISTRY) /* the fixture does this for the authority */
		fixture_force(fixture);
}

/* Try an act, and print the outcome unless it is the expected one. */
static bool
ends_as_expected(const struct act *act, const struct sender *sender)
{
	void *state;

	assert_int_equal(fixture_setup_carriers(&state), 0);
	struct fixture *fixture = state;
	run_lines(fixture,
	    "add 1510._ocn outside-ports=yes\nadd 9999._ocn outside-ports=yes\n"
	    "add 5678._ocn name=Two\nset-pin " PARTNERS "\nsend operator\n");
	run_lines(fixture, act->before);
	run_lines(fixture, act->lines);
	become(fixture, sender);
	(void)fixture_send(fixture);

	const struct outcome *out = &fixture->out;
	bool is_expected;
	if ((act->allowed & sender->client) != 0)
		is_expected = out->rcode == NOERROR && out->transaction.n_changes > 0;
	else if ((act->allowed & ALL_KEY) != 0 && strcmp(sender->ocn, "1510") == 0)
		is_expected = out->error_code == ERROR_CODE_NOT_AUTHORIZED; /* for its scope */
	else
		is_expected = out->rcode != NOERROR && out->error_code != ERROR_CODE_KEY_UNKNOWN;
	if (!is_expected)
		print_error("%s, by %s: %s\n", act->name, sender->name,
		    out->rcode == NOERROR ? "accepted" : out->reason.text);
	fixture_destroy(fixture);
	return is_expected;
}

TEST(act__by_each_client__allowed_only_as_documented)
{
	unsigned n_wrong = 0;

	for (size_t i = 0; i < sizeof acts / sizeof acts[0]; i++) {
		assert_int_not_equal(acts[i].allowed, 0);
		for (size_t k = 0; k < sizeof senders / sizeof senders[0]; k++)
			n_wrong += !ends_as_expected(&acts[i], &senders[k]);
	}
	assert_int_equal(n_wrong, 0);
}

/* Clients send all values, also "no lock". For a limited key, that must not remove a later one. */
TEST(order__unlocks_what_is_locked_later__only_with_all_rights)
{
	for (size_t i = 0; i < sizeof senders / sizeof senders[0]; i++) {
		void *made;
		if (senders[i].client != ALL_KEY && senders[i].client != PORT_KEY)
			continue;
		assert_int_equal(fixture_setup_carriers(&made), 0);
		struct fixture *fixture = made;
		run_lines(fixture, "add 1510._ocn outside-ports=yes\nsend operator\n" PORTED_OUT);
		run_lines(fixture, ORDER(OWN, "1510") MANUAL UNLOCK(OWN));
		become(fixture, &senders[i]);
		fixture_done(fixture);
		run_lines(fixture, LOCKED(OWN) "add _port." OWN " activate\nsend 1510\n");
		assert_true(fixture_has_txt(fixture, OWN, "ocn=1510"));
		assert_int_equal(
		    fixture_has_txt(fixture, OWN, "lock=port"), senders[i].client == PORT_KEY);
		fixture_destroy(fixture);
	}
}

TEST_MAIN(NULL, NULL)
