"""e164d as a secondary is checked, probed, reloaded and stopped like a registrar. Whatever needs a
registrar is refused, with that reason."""

import contextlib
import os
import pathlib
import re
import signal
import unittest

import dns.message
import dns.opcode
import dns.rcode

from fixtures import api, fixture, secondary_fixture, update_fixture as uf, wire
from fixtures.secondary_fixture import Secondary
from nameserver import test_cookies

NUMBER = "12015550123"
NAME = wire.owner_of(NUMBER, fixture.ZONE)
QUERIES = secondary_fixture.queries_for([fixture.ZONE, *secondary_fixture.names_around([NUMBER])])
NEEDS_REGISTRAR = "needs? a registrar"


def e164d(config, *words, expect=1):
    """What it says before it ends."""
    done = fixture.run([fixture.program("e164d"), "--config", config, *words], expect=expect)
    return done.stdout + done.stderr


class Registry(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar()
        cls.registrar.init("--ns", "ns1=127.0.0.1")
        cls.addClassCleanup(cls.registrar.start().stop)
        cls.registrar.ctl("carrier", "add", "1510")
        cls.registrar.ctl("allocate", f"+{NUMBER}", "--ocn", "1510", "assignee=Ann")
        cls.key = secondary_fixture.transfer_key(cls.registrar)

    def setUp(self):
        self.secondary = Secondary(self.key, [self.registrar])

    def start(self):
        self.addCleanup(self.secondary.start().stop)
        self.secondary.catch_up(self.registrar)
        return self.secondary

    def check_follows(self):
        self.registrar.ctl("set", f"+{NUMBER}", f"cnam={os.urandom(4).hex()}")
        self.secondary.check_same(self.registrar, QUERIES)


class Start(Registry):
    def test_check_reads_the_key_and_creates_nothing(self):
        secondary = self.secondary
        e164d(secondary.config, "--check", expect=0)
        self.assertIn(
            "primary.zone", e164d(secondary.config, "--check", "--set", "primary.zone=a..b")
        )
        secondary.write_key("no key")
        self.assertIn("primary.key", e164d(secondary.config, "--check"))
        os.remove(secondary.key_file)
        self.assertIn("--role transfer", e164d(secondary.config, "--check"))
        self.assertFalse(os.path.exists(secondary.state))

    def test_it_needs_all_three_settings(self):
        config = pathlib.Path(self.secondary.config)
        whole = config.read_text()
        for name in "zone", "key", "addresses":
            config.write_text(re.sub(f"  {name}: .*\n", "", whole))
            self.assertIn(f"'primary.{name}' is missing", e164d(config, "--check"))

    def test_the_options_of_a_registrar_are_refused(self):
        address = f"{fixture.LOOPBACK}:{fixture.free_port()}"
        for words in (
            ("--init", fixture.ZONE),
            ("--join", self.secondary.key_file),
            ("--import", os.devnull),
            ("--set", f"listen.peer={address}"),
            ("--set", f"listen.tls=[{address}]"),
            ("--set", f"listen.https=[{address}]"),
            ("--set", f"secondaries=[{address}]"),
        ):
            self.assertRegex(e164d(self.secondary.config, *words), NEEDS_REGISTRAR, words)
        self.assertFalse(os.path.exists(self.secondary.state))

    def test_neither_accepts_the_directory_of_the_other(self):
        secondary, other = self.start(), fixture.Registrar()
        self.assertIn("is in use", e164d(secondary.config))
        secondary.stop()
        other.init()
        before = [fixture.fingerprint(one.state) for one in (secondary, other)]
        self.assertIn(
            "state of a registrar", e164d(secondary.config, "--set", f"state={other.state}")
        )
        theirs = "--set", f"state={secondary.state}"
        for said in (
            e164d(other.config, *theirs),
            e164d(other.config, *theirs, "--init", fixture.ZONE),
            other.ctl(*theirs, "init", "--zone", fixture.ZONE, expect=1).stderr,
        ):
            self.assertIn("state of a secondary", said)
        self.assertEqual([fixture.fingerprint(one.state) for one in (secondary, other)], before)


class Control(Registry):
    def test_the_probes_and_wait_need_a_zone(self):
        secondary = self.secondary = Secondary(self.key, [fixture.Registrar()]).start()
        self.addCleanup(secondary.stop)
        client = api.Client(secondary)
        for path in "/healthz", "/readyz":
            self.assertEqual(client.call_once("GET", path).status, 503)
        self.assertIn("\ne164d_serial 0\n", client.get("/metrics"))
        self.assertNotEqual(secondary.ctl("wait", "--timeout", 1, expect=None).returncode, 0)
        secondary.follow(self.registrar)
        for words in [], ["--serving"]:
            secondary.ctl("wait", *words, "--timeout", fixture.PATIENCE)
        for path in "/healthz", "/readyz":
            self.assertEqual(client.call_once("GET", path).status, 200)

    @fixture.slow
    def test_metrics(self):
        secondary = self.start()
        text = api.Client(secondary).get("/metrics")
        fixture.run([fixture.tool("promtool"), "check", "metrics"], input=text)
        for said in text, secondary.ctl("metrics").stdout:
            self.assertIn(f"\ne164d_serial {secondary.serial()}\n", said)
            self.assertRegex(said, r'\ne164d_queries_total{transport="udp"} [1-9]')
            self.assertRegex(said, r"\ne164d_primary_contact_age_seconds \d")
            self.assertNotIn("e164d_slot", said)

    def test_a_reload_takes_a_new_key_and_new_addresses(self):
        secondary = self.secondary
        secondary.write_key(secondary_fixture.transfer_key(self.registrar, "first"))
        self.start()
        self.registrar.ctl("key", "revoke", "first")
        secondary.logs("primary-wrong-key")
        secondary.write_key(self.key)
        secondary.address = fixture.LOOPBACK, fixture.free_port()
        secondary.follow(self.registrar)
        secondary.logs("reloaded", text="the key")
        self.check_follows()

    def test_a_refused_reload_changes_nothing(self):
        secondary = self.start()
        secondary.write_key("no key")
        secondary.primaries = [fixture.Registrar()]
        secondary.write_config()
        self.assertIn("primary.key", secondary.ctl("reload", expect=1).stderr)
        secondary.write_key(self.key)
        config = pathlib.Path(secondary.config)
        config.write_text(re.sub(r"primary:\n(  .*\n)*", "registrar: r1\n", config.read_text()))
        self.assertIn("'primary' must stay", secondary.ctl("reload", expect=1).stderr)
        self.check_follows()

    def test_signals_and_stop(self):
        secondary = self.secondary = Secondary(self.key, [fixture.Registrar()]).start()
        secondary.primaries = [self.registrar]
        secondary.write_config()
        secondary.child.send_signal(signal.SIGHUP)
        secondary.catch_up(self.registrar)
        secondary.child.send_signal(signal.SIGUSR1)
        secondary.logs("ready", 1)
        self.check_follows()
        self.assertEqual(len(secondary.events("copy-loaded")), 1)
        secondary.ctl("stop")
        self.assertEqual(secondary.child.wait(fixture.PATIENCE), 0)


class Refusals(Registry):
    def test_other_routes_need_a_registrar(self):
        secondary = self.start()
        for client in api.Client(secondary, self.key), api.operator(secondary):
            for template, operations in api.contract()["paths"].items():
                if template in ("/healthz", "/readyz", "/metrics", "/v1/reload", "/v1/stop"):
                    continue
                for method in operations.keys() & {"get", "post", "put", "patch", "delete"}:
                    path = re.sub("{[^}]*}", "1", template)
                    # not by the client, whose contract describes a registrar
                    with contextlib.closing(client.connect()) as connection:
                        connection.request(method.upper(), path, headers=client.headers)
                        answer = connection.getresponse()
                        self.assertEqual(answer.status, 404, path)
                        if not path.endswith("/cnam"):  # a PBX would display the text
                            self.assertRegex(answer.read().decode(), NEEDS_REGISTRAR, path)

    def test_no_header_reaches_for_a_registry(self):
        """The registrar's credentials mean nothing here, so nobody can stop it from outside."""
        secondary, authority = self.start(), uf.authority(self.registrar)
        login = {"name": authority.name, "secret": authority.secret}
        token = api.Client(self.registrar).ok("POST", "/v1/login", login)["token"]
        for headers in (
            {},
            {"Authorization": api.basic(authority)},
            {"Authorization": api.basic(self.key)},
            {"Authorization": api.basic(f"+{NUMBER}:12345678")},
            {"Authorization": "Basic !"},
            {"Authorization": f"Bearer {token}"},
            {"Cookie": f"e164={token}", "Origin": secondary.url, "X-Requested-With": "x"},
            {"Idempotency-Key": "once"},
            {"Idempotency-Key": ""},
            {"If-Match": '"1"', "If-None-Match": "*", "Range": "bytes=0-1"},
            {"Accept-Encoding": "gzip", "Accept": "text/html", "Accept-Language": "de"},
            {"X-Forwarded-For": "192.0.2.1", "Forwarded": "for=192.0.2.1;proto=https"},
            {"Host": "other.example", "Origin": "https://other.example"},
        ):
            for client in api.Client(secondary), api.operator(secondary):
                for path in "/healthz", "/readyz", "/metrics", "/", "/console/", "/v1/status":
                    for query in "", "?min_slot=9&dry_run=true":
                        self.assertLess(
                            client.call_once("GET", path + query, None, headers)[0], 500
                        )
                self.assertLess(client.call_once("POST", "/v1/reload", {}, headers).status, 500)
            answer = api.Client(secondary).call_once("POST", "/v1/stop", {}, headers)
            self.assertIn(answer.status, (400, 401, 403, 421), headers)
        self.check_follows()

    def test_other_commands_need_a_registrar(self):
        secondary = self.start()
        before = fixture.fingerprint(secondary.state)
        for command in (
            "status",
            "check",
            f"show +{NUMBER}",
            f"set +{NUMBER} cnam=A",
            "list",
            "history",
            "export --format csv",
            "import --format csv -",
            "key add k --role transfer",
            "member list",
            "dnssec status",
            "scrub",
            "certificate reissue",
            f"init --zone {fixture.ZONE}",
            "join --invitation x",
            "recover --as-only-member",
            f"backup {secondary.directory}/backups",
            f"backup restore {secondary.directory} --private-key {self.registrar.backup_key}",
        ):
            with self.subTest(command):
                done = secondary.ctl(*command.split(), expect=None, input="number,ocn\n")
                self.assertGreater(done.returncode, 0)
                self.assertRegex(done.stdout + done.stderr, NEEDS_REGISTRAR)
        self.assertEqual(fixture.fingerprint(secondary.state), before)

    def test_dns_offers_only_unsigned_queries(self):
        secondary = self.start()
        whois = wire.owner_of(NUMBER, f"w.{fixture.ZONE}")
        update = uf.message(zone=fixture.ZONE)
        update.add("new", 300, "TXT", "x")
        notify = dns.message.make_query(fixture.ZONE, "SOA")
        notify.set_opcode(dns.opcode.NOTIFY)
        ixfr = dns.message.from_text(
            f";QUESTION\n{fixture.ZONE}. IN IXFR\n"
            f";AUTHORITY\n{fixture.ZONE}. 0 IN SOA . . 1 0 0 0 0"
        )
        others = [dns.message.make_query(*one) for one in ((fixture.ZONE, "AXFR"), (whois, "TXT"))]
        for transport in "udp", "tcp":

            def ask(data):
                head, sections = wire.sections(uf.exchange(secondary.address, data, transport))
                self.assertEqual(sections[0], [])
                return dns.rcode.to_text(head["rcode"])

            self.assertEqual(ask(notify.to_wire()), "NOERROR")
            for message in update, ixfr, *others:
                data = message.to_wire()
                wanted = wire.sections(uf.exchange(self.registrar.address, data, transport))
                self.assertEqual(ask(data), dns.rcode.to_text(wanted[0]["rcode"]), message)
            for message in update, notify, ixfr, *others, dns.message.make_query(NAME, "TXT"):
                for key in uf.Key(self.key), uf.authority(self.registrar):
                    self.assertEqual(ask(uf.sign(message.to_wire(), key)), "NOTAUTH", message)
        self.check_follows()

    def test_it_has_cookies_of_its_own(self):
        secondary = self.start()
        own, other = (
            test_cookies.cookie_of(test_cookies.ask(one, test_cookies.query(test_cookies.CLIENT)))
            for one in (secondary, self.registrar)
        )
        self.assertTrue(test_cookies.is_valid(secondary, own))
        self.assertFalse(test_cookies.is_valid(secondary, other))


class Signed(Registry):
    def test_it_warns_and_serves_no_signatures(self):
        secondary = self.start()
        self.registrar.ctl("dnssec", "enable")
        secondary.logs("copy-unsigned")
        secondary.check_same(self.registrar, [*QUERIES, wire.query(fixture.ZONE, 48)])
        for name in fixture.ZONE, NAME, f"none.{fixture.ZONE}":
            for qtype in "TXT", "ANY", "DNSKEY", "RRSIG", "NSEC":
                query = dns.message.make_query(name, qtype, want_dnssec=True).to_wire()
                head, sections = wire.sections(uf.exchange(secondary.address, query, "tcp"))
                self.assertNotEqual(head["rcode"], wire.SERVFAIL)
                self.assertFalse({46, 47} & {record[1] for record in sum(sections, [])})
