"""e164d as a secondary is checked, probed, reloaded and stopped like a registrar. Whatever needs a
registrar is refused, with that reason."""

import contextlib
import http.client
import os
import pathlib
import re
import signal
import ssl
import unittest

import dns.message
import dns.opcode
import dns.query
import dns.rcode
import dns.tsig

from fixtures import api, fixture, secondary_fixture, update_fixture as uf, wire
from fixtures.secondary_fixture import Secondary
from nameserver import test_cookies

NUMBER = "12015550123"
NAME = wire.owner_of(NUMBER, fixture.ZONE)
QUERIES = secondary_fixture.queries_for([fixture.ZONE, *secondary_fixture.names_around([NUMBER])])
NEEDS_REGISTRAR = "needs? a registrar"
PATH = f"/v1/numbers/+{NUMBER}"
ROUTES = (
    *(f"GET {path}" for path in ("/healthz", "/readyz", "/metrics")),
    *(f"GET /v1/numbers/{{number}}{rest}" for rest in ("", "/cnam", "/certificates")),
    *(f"POST /v1/{name}" for name in ("lookups", "parse", "reload", "stop")),
)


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
        secondary.write_key(self.registrar.ctl("key", "add", "new", "--role", "transfer").stdout)
        self.start()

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
            ("--set", f"secondaries=[{address}]"),
        ):
            self.assertRegex(e164d(self.secondary.config, *words), NEEDS_REGISTRAR, words)
        self.assertFalse(os.path.exists(self.secondary.state))
        self.start()  # without them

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
        other.start().stop()  # in its own directory
        secondary.start().catch_up(self.registrar)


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
        self.assertIn("keep the 'primary' settings", secondary.ctl("reload", expect=1).stderr)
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


class LookUps(Registry):
    def test_a_number_outside_any_block_has_its_first_carrier(self):
        number = "4930123456"
        self.registrar.ctl("carrier", "add", "5678")
        self.registrar.ctl("pool", "open", "+4930", "--digits", "10")
        self.registrar.ctl("allocate", f"+{number}", "--ocn", "1510")
        secondary = self.start()
        self.registrar.ctl("port", f"+{number}", "--from", "1510", "--to", "5678", "--force")
        names = secondary_fixture.names_around([number])
        secondary.check_same(self.registrar, secondary_fixture.queries_for(names))
        found = api.Client(secondary).get(f"/v1/numbers/+{number}")
        self.assertEqual(found["carrier"]["ocn"], "5678")
        self.assertEqual(found["allocation"]["carrier"]["ocn"], "1510")

    def test_credentials_are_ignored(self):
        """So a client can fail over from a registrar. Nobody gets more than the public body."""
        secondary = self.start()
        public = api.Client(self.registrar).get(PATH)
        for client in (
            api.Client(secondary, uf.authority(self.registrar)),
            api.Client(secondary, headers={"Authorization": "Bearer nonsense"}),
            api.operator(secondary),
        ):
            self.assertEqual(client.get(PATH), public)
            body, once = {"numbers": [f"+{NUMBER}"] * 1000}, {"Idempotency-Key": "once"}
            items = client.ok("POST", "/v1/lookups", body, once)["items"]
            self.assertEqual([one["result"] for one in items], [public] * 1000)

    def test_what_needs_the_history_is_refused(self):
        """An answer without the day would tell a bank that there was no recent port."""
        client = api.Client(self.start(), uf.authority(self.registrar))
        for name, value in ("last_ported", "true"), ("at", "2026-03-03"):
            got = client.call_once("GET", f"{PATH}?{name}={value}")
            self.assertEqual((got.status, got.body["parameter"]), (400, name))
            self.assertRegex(got.body["detail"], NEEDS_REGISTRAR)
        client.get(f"{PATH}?last_ported=false")

    def test_it_has_no_slots(self):
        client = api.Client(self.start())
        self.assertIsNone(client.call_once("GET", PATH).headers["E164-Slot"])
        got = client.call_once("GET", PATH, None, {"E164-Min-Slot": "1"})
        self.assertEqual(got.status, 503)
        self.assertRegex(got.body["detail"], NEEDS_REGISTRAR)

    def test_without_a_zone_it_answers_503(self):
        secondary = Secondary(self.key, [fixture.Registrar()]).start()
        self.addCleanup(secondary.stop)
        single, bulk = secondary_fixture.look_ups([f"+{NUMBER}"])
        answers = secondary_fixture.http_answers(api.Client(secondary), single + bulk)
        self.assertEqual({answer[0] for answer in answers}, {503})

    def test_show_prints_what_a_registrar_shows_without_a_key(self):
        secondary = self.start()
        for words in [f"+{NUMBER}"], [f"+{NUMBER}", "--json"], ["201 555 0123", "--country", "US"]:
            public = self.registrar.remote(None, "show", *words).stdout
            for done in (
                secondary.ctl("show", *words),
                secondary.remote(None, "show", *words),
                secondary.remote(secondary.key_file, "show", *words),
            ):
                self.assertEqual((done.stdout, done.stderr), (public, ""))
        words, text = ("show", "--list", "-"), f"+{NUMBER}\n+442079460000\n"
        self.assertEqual(
            secondary.remote(None, *words, input=text).stdout,
            self.registrar.ctl(*words, input=text).stdout,
        )

    def test_allow_query_decides_about_look_ups_and_metrics(self):
        secondary = self.start()

        def statuses(address):
            client = api.Client(secondary, self.key, {"X-Forwarded-For": address})
            return [client.call_once("GET", path).status for path in (PATH, "/metrics", "/readyz")]

        def configure(text):
            secondary.write_config(f"proxy:\n  trusted: [127.0.0.0/8]\n{text}")
            secondary.ctl("reload")

        configure("")
        self.assertEqual(statuses("192.0.2.1"), [200, 403, 200])
        configure("allow-query: [192.0.2.0/24]\n")
        self.assertEqual(statuses("192.0.2.1"), [200, 200, 200])
        self.assertEqual(statuses("198.51.100.1"), [403, 403, 200])
        self.assertIn("allow-query", api.Client(secondary).call_once("GET", PATH).body["detail"])
        api.Client(secondary).get("/metrics")


class Tls(Registry):
    def start_at(self, host):
        """Start with both listeners, and return a context that trusts only its certificate."""
        self.https, self.tls = fixture.free_port(), fixture.free_port()
        self.secondary.write_config(f"  https: [{host}@{self.https}]\n  tls: [{host}@{self.tls}]\n")
        self.pem = pathlib.Path(self.start().state, "tls.pem")
        return ssl.create_default_context(cafile=self.pem)

    def check_answers(self, host, context):
        client = api.Client(
            None, connect=lambda: http.client.HTTPSConnection(host, self.https, context=context)
        )
        self.assertEqual(client.get(PATH), api.Client(self.registrar).get(PATH))
        query = dns.message.make_query(NAME, "TXT")
        answer = dns.query.tls(
            query, host, fixture.PATIENCE, self.tls, ssl_context=context, server_hostname=host
        )
        self.assertIn("ocn=1510", answer.to_text())

    def test_its_certificate_lasts_and_follows_its_addresses(self):
        first = self.start_at("127.0.0.1")
        self.secondary.stop()
        self.start_at("127.0.0.1")
        self.check_answers("127.0.0.1", first)
        self.secondary.stop()
        self.check_answers("127.0.0.2", self.start_at("127.0.0.2"))
        pins = [line.split("pin=")[1] for line in self.secondary.events("tls-ready")]
        self.assertEqual(pins, pins[:1] * 3)

    def test_a_corrupt_key_gets_the_advice_for_a_secondary(self):
        self.start_at("127.0.0.1")
        self.secondary.stop()
        self.pem.write_text("no key")
        self.assertIn("tls.pem is corrupt: delete it", e164d(self.secondary.config))
        self.pem.unlink()
        self.check_answers("127.0.0.1", self.start_at("127.0.0.1"))


class Refusals(Registry):
    def test_other_routes_need_a_registrar(self):
        secondary = self.start()
        for client in api.Client(secondary, self.key), api.operator(secondary):
            for template, operations in api.contract()["paths"].items():
                for method in operations.keys() & {"get", "post", "put", "patch", "delete"}:
                    if f"{method.upper()} {template}" in ROUTES:
                        continue
                    path = re.sub("{[^}]*}", "1", template)
                    # not by the client, whose contract describes a registrar
                    with contextlib.closing(client.connect()) as connection:
                        connection.request(method.upper(), path, headers=client.headers)
                        answer = connection.getresponse()
                        self.assertIn(answer.status, (404, 405), path)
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
                for path in "/healthz", "/readyz", "/metrics", "/", "/console/", "/v1/status", PATH:
                    for query in "", "?min_slot=9&dry_run=true":
                        self.assertLess(
                            client.call_once("GET", path + query, None, headers)[0], 500
                        )
                self.assertLess(client.call_once("POST", "/v1/reload", {}, headers).status, 500)
            answer = api.Client(secondary).call_once("POST", "/v1/stop", {}, headers)
            self.assertIn(answer.status, (400, 401, 403, 421), headers)
        self.check_follows()

    def test_the_advice_of_a_refusal_works(self):
        secondary = self.start()
        said = secondary.remote(None, "status", expect=None).stderr
        self.assertIn(
            "send it to one. To check a secondary, use 'e164ctl wait' or 'e164ctl m", said
        )
        self.registrar.remote(None, "status")
        for command in "wait", "metrics":
            secondary.remote(None, command)
        said = api.Client(secondary).call_once("POST", "/v1/reload", {}).body["detail"]
        self.assertIn("run e164ctl on the secondary's machine, without --server", said)
        secondary.ctl("reload")

    def test_other_commands_need_a_registrar(self):
        secondary = self.start()
        before = fixture.fingerprint(secondary.state)
        for command in (
            "status",
            "check",
            f"show +{NUMBER} --at 2026-03-03",
            "show 1510._ocn",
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

    def test_a_signed_update_is_sent_to_a_registrar(self):
        """The answer is BADKEY, but it and the log name the real cause."""
        advice = "this server is a secondary: send changes to a registrar"
        secondary = self.start()
        for has_edns in True, False:
            update = uf.message(zone=fixture.ZONE, edns=has_edns)
            update.add("new", 300, "TXT", "x")
            data = uf.sign(update.to_wire(), uf.authority(self.registrar))
            answer = uf.exchange(secondary.address, data)
            self.assertIn(advice.encode(), answer)
            with self.assertRaises(dns.tsig.PeerBadKey):
                dns.message.from_wire(answer, keyring=data.ring, request_mac=data.mac)
        secondary.logs("update-unverified", text=advice)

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
