"""Who may query without a key (allow-query), and how many new DNSSEC signatures
a network gets (rate-limit.signatures)."""

import itertools
import pathlib
import re
import ssl

import dns.edns
import dns.flags
import dns.message
import dns.query
import dns.rcode
import dns.tsig

from fixtures import fixture, update_fixture as uf
from porting import test_subscriber

PROHIBITED = ("REFUSED", [18])
BLOCKED = ("REFUSED", [15])
ANSWERED = ("NOERROR", [])
NS1 = f"ns1.{fixture.ZONE}"


def outcome(answer):
    """The RCODE, or TC; and the extended errors."""
    return (
        "TC" if answer.flags & dns.flags.TC else dns.rcode.to_text(answer.rcode()),
        [one.code for one in answer.options if one.otype == 15],
    )


def query(name=NS1, rrtype="A", rrclass="IN", key=None, **more):
    made = dns.message.make_query(name, rrtype, rrclass, use_edns=0, **more)
    if key:
        made.use_tsig(key.ring)
    return made


class Clients(test_subscriber.Subscribers):
    """Clients with any address of 127/8, over each transport."""

    @classmethod
    def conf(cls):
        cls.tls_port = fixture.free_port()
        cls.listen = f"{super().conf()}  tls: [127.0.0.1@{cls.tls_port}]\n"
        return cls.listen

    def configure(self, conf):
        self.registrar.write_config(f"{self.listen}{conf}\n")
        self.registrar.ctl("reload")

    def wait_for_log(self, pattern):
        log = pathlib.Path(self.registrar.log)
        fixture.until(pattern, lambda: re.search(pattern, log.read_text()), log=log)

    def over(self, transport, made, source):
        if transport == "tls":
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.check_hostname = False
            context.verify_mode = ssl.CERT_NONE
            return dns.query.tls(
                made, fixture.LOOPBACK, fixture.PATIENCE, self.tls_port, source, ssl_context=context
            )
        return getattr(dns.query, transport)(
            made, fixture.LOOPBACK, fixture.PATIENCE, self.registrar.port, source
        )


class Closed(Clients):
    @classmethod
    def conf(cls):
        cls.listen = super().conf() + "chaos: {version-bind: v, id-server: i}\n"
        return cls.listen

    def test_networks(self):
        """Over each transport only the listed networks and keys get answers.
        A reload applies the list."""
        for listed, inside in (("['::1', 127.0.8.0/23]", ANSWERED), ("[]", PROHIBITED)):
            self.configure(f"allow-query: {listed}")
            for transport in "udp", "tcp", "tls":
                self.assertEqual(
                    [
                        outcome(self.over(transport, made, source))
                        for made, source in (
                            (query(), "127.0.9.1"),
                            (query(), "127.0.10.1"),
                            (query(key=self.keys["1510"]), "127.0.10.1"),
                        )
                    ],
                    [inside, PROHIBITED, ANSWERED],
                    transport,
                )
        self.assertEqual(outcome(self.over("udp", query(), fixture.LOOPBACK)), PROHIBITED)
        self.wait_for_log("event=query-denied")
        self.configure("")
        self.assertEqual(outcome(self.over("udp", query(), "127.0.10.1")), ANSWERED)

    def test_what_anonymous_clients_get(self):
        """The zone's SOA, and nothing about numbers, pools or carriers."""
        self.configure("allow-query: [127.0.9.1]")
        for *question, anonymous in (
            (fixture.ZONE, "SOA", ANSWERED),
            ("version.bind", "TXT", "CH", ANSWERED),
            ("id.server", "TXT", "CH", ANSWERED),
            (fixture.ZONE, "NS", PROHIBITED),
            (NS1, "SOA", PROHIBITED),
        ):
            self.assertEqual(
                [
                    outcome(self.over("tcp", query(*question), source))
                    for source in ("127.0.9.1", "127.0.9.2")
                ],
                [ANSWERED, anonymous],
                question,
            )

    def test_no_way_around(self):
        """Neither an UPDATE nor an invalid key opens the public records."""
        other = test_subscriber.name(self.allocate()[0])
        self.configure("allow-query: []")
        forged = query(other, "TXT")
        forged.use_tsig(dns.tsig.Key("nobody", b"x" * 32))
        probe = uf.message()
        probe.present(other, "TXT", "ocn=5678")
        for made in (
            query(other, "ANY", "ANY"),
            query(fixture.ZONE, "AXFR"),
            query(f"w.{fixture.ZONE}", "NS"),
            probe,
        ):
            self.assertEqual(self.send(made).rcode, "REFUSED", made)
        self.assertRaises(dns.tsig.PeerBadKey, self.ask, forged)

    def test_tools_and_subscribers(self):
        """A carrier, a subscriber and the health check need no entry. The PIN
        opens only its own number."""
        self.configure("allow-query: []")
        number, pin = self.allocate()
        self.assertIn("1510", self.registrar.remote(self.files["1510"], "show", number).stdout)
        self.my(number, pin, "--lock")
        self.assertRegex(self.my(number, pin), "(?s)Jo.*locked")
        subscriber = self.subscriber(number, pin)
        for path in (
            "numbers/12015920000",
            f"numbers/{number}*",
            "carriers",
            "available?prefix=1201",
        ):
            self.assertEqual(subscriber.refusal("GET", f"/v1/{path}")[0], 403)
        self.assertNotIn("queries get no answer", self.registrar.ctl("check", expect=None).stdout)


class Signatures(Clients):
    NAMES = 200

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        made = uf.message(uf.authority(cls.registrar))
        for i in range(cls.NAMES):
            made.add(f"host{i}", 300, "A", "192.0.2.1")
        assert uf.send(cls.registrar.address, made, "tcp").rcode == "NOERROR"
        cls.registrar.ctl("dnssec", "enable")
        cls.names = (f"host{i}.{fixture.ZONE}" for i in range(cls.NAMES))

    def setUp(self):
        self.configure("rate-limit: {signatures: 1}")

    def fresh(self, **more):
        """A query whose signature is not in the cache."""
        return query(next(self.names), want_dnssec=True, **more)

    def spend(self, transport, source, make):
        """Ask until the budget is spent. Returns the refusal."""
        for n in itertools.count():
            answer = self.over(transport, make(), source)
            if not answer.answer:
                self.assertFalse(answer.authority or answer.flags & dns.flags.AA)
                return answer
            self.assertLess(n, self.NAMES)

    def test_spent(self):
        """Cached signatures, keys and other networks are still served."""
        cached = self.fresh()
        self.over("tcp", cached, "127.0.1.1")
        self.assertEqual(outcome(self.spend("tcp", "127.0.1.1", self.fresh)), BLOCKED)
        for _ in range(3):
            for made, source in (
                (cached, "127.0.1.1"),
                (query(), "127.0.1.1"),
                (self.fresh(key=self.keys["1510"]), "127.0.1.1"),
                (self.fresh(), "127.0.2.1"),
            ):
                self.assertEqual(outcome(self.over("tcp", made, source)), ANSWERED)
        self.assertGreater(self.registrar.status()["query_over_budget"], 0)
        self.wait_for_log(r"event=signatures-limited.*127\.0\.")

    def test_walk_without_signatures(self):
        """An NSEC query without DO counts too."""
        self.assertEqual(
            outcome(self.spend("tcp", "127.0.77.1", lambda: query(rrtype="NSEC"))), BLOCKED
        )

    def test_forged(self):
        """After a flood in its name, the victim is told to use TCP or a
        cookie, and then gets its answers."""

        def with_cookie(cookie=b"a client"):
            return self.fresh(options=[dns.edns.GenericOption(10, cookie)])

        victim = "127.0.3.1"
        self.assertEqual(outcome(self.spend("udp", victim, self.fresh)), ("TC", []))
        answer = self.spend("udp", victim, with_cookie)
        self.assertEqual(answer.rcode(), dns.rcode.BADCOOKIE)
        for _ in range(3):
            for transport, made in (
                ("tcp", self.fresh()),
                ("udp", with_cookie(answer.options[0].to_wire())),
            ):
                self.assertEqual(outcome(self.over(transport, made, victim)), ANSWERED)
