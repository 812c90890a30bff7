"""The operator sees who uses the service, and whose signature fails. No member sees that."""

import json
import pathlib
import re
import socket
import time
import unittest

import dns.rcode

from fixtures import api, fixture, secondary_fixture, update_fixture as uf, wire

NAME = wire.owner_of("12015550123", fixture.ZONE)
EAST, WEST, BRANCH, STRANGER = "127.1.0.1", "127.2.0.1", "127.1.7.1", "127.3.0.1"
SETTINGS = "threads: 2\nproxy:\n  trusted: [127.0.0.1]\nlog:\n  format: json\n"
NETWORKS = "allow-query: [127.1.0.0/16, 127.2.0.0/16, 127.0.0.1]\n"


def ask(server, source=fixture.LOOPBACK, times=1, query=wire.query(NAME, "NAPTR")):
    """Send a query, each time from another port, so that all threads get some. Return the RCODE."""
    for _ in range(times):
        with socket.socket(type=socket.SOCK_DGRAM) as own:
            own.settimeout(fixture.PATIENCE)
            own.bind((source, 0))
            own.sendto(query, server.address)
            answer = own.recv(4096)
    return dns.rcode.to_text(answer[3] & 15)


def signed(key, name=NAME, **how):
    return uf.sign(wire.query(name, "TXT"), key, **how)


def counts(server, kind):
    """{labels: count} of the metric for "key" or "network", as the operator sees it."""
    text = server.ctl("metrics").stdout
    found = re.findall(rf"(?m)^e164d_{kind}_queries_total{{(.*)}} (\d+)$", text)
    result = {" ".join(re.findall(r'="((?:\\.|[^"])*)"', one)): int(n) for one, n in found}
    assert len(result) == len(found), "Prometheus refuses a series that appears twice"
    return result


class WhoQueries(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar(extra=SETTINGS + NETWORKS)
        cls.registrar.init()
        cls.registrar.start()
        cls.addClassCleanup(cls.registrar.stop)
        cls.transfer_key = secondary_fixture.transfer_key(cls.registrar)
        cls.secondary = secondary_fixture.Secondary(
            cls.transfer_key, [cls.registrar], extra="proxy:\n  trusted: [127.0.0.1]\n" + NETWORKS
        ).start()
        cls.addClassCleanup(cls.secondary.stop)
        cls.secondary.catch_up(cls.registrar)

    def add_key(self, name, ocn):
        made = self.registrar.ctl("key", "add", name, "--role", "carrier", "--ocn", ocn)
        return uf.Key(made.stdout)

    def allow(self, setting):
        self.registrar.write_config(SETTINGS + setting)
        self.registrar.ctl("reload")

    def test_networks(self):
        """A query counts once, for the narrowest network. A reload keeps the counts of those that
        stay, and gives none of them to another."""
        registrar = self.registrar
        self.addCleanup(self.allow, NETWORKS)
        self.allow("")
        ask(registrar, EAST)
        self.assertEqual(counts(registrar, "network"), {})

        self.allow('allow-query: [127.1.0.0/16, 127.2.0.0/16, "2001:db8::1/32", 127.2.3.4/16]\n')
        ask(registrar, EAST, 20)
        ask(registrar, WEST, 7)
        with wire.Tcp(registrar.address, source=WEST) as connection:
            connection.send(wire.query(NAME, "NAPTR"))
            connection.recv()
        self.assertEqual(ask(registrar, STRANGER), "REFUSED")
        ask(registrar, EAST, query=wire.query(fixture.ZONE, "SOA"))
        ask(registrar, EAST, query=signed(uf.Key(self.transfer_key)))
        wanted = {"127.1.0.0/16": 20, "127.2.0.0/16": 8, "2001:db8::/32": 0}
        self.assertEqual(counts(registrar, "network"), wanted)

        self.allow("allow-query: [127.3.0.0/16, 127.1.0.0/16, 127.1.7.0/24]\n")
        wanted = {"127.1.0.0/16": 20, "127.1.7.0/24": 0, "127.3.0.0/16": 0}
        self.assertEqual(counts(registrar, "network"), wanted)
        ask(registrar, EAST, 1)
        ask(registrar, BRANCH, 2)
        ask(registrar, STRANGER, 3)
        wanted = {"127.1.0.0/16": 21, "127.1.7.0/24": 2, "127.3.0.0/16": 3}
        self.assertEqual(counts(registrar, "network"), wanted)

        self.allow("allow-query: [0.0.0.0/0, 127.2.0.0/16]\n")
        ask(registrar, WEST, 4)
        ask(registrar, EAST, 5)
        self.assertEqual(counts(registrar, "network"), {"127.2.0.0/16": 4, "0.0.0.0/0": 5})

    def test_keys(self):
        """Only a valid signature counts. A count outlasts its key, and stays with its carrier."""
        registrar = self.registrar
        first, second = self.add_key("switch", "1510"), self.add_key("sms.1510", "1510")
        ask(registrar, STRANGER, 20, signed(first))
        ask(registrar, STRANGER, 2, signed(second, wire.owner_of("1201", f"w.{fixture.ZONE}")))
        self.assertEqual(ask(registrar, query=signed(first, time_signed=1)), "NOTAUTH")
        registrar.ctl("key", "revoke", "switch")
        self.assertEqual(ask(registrar, query=signed(first)), "NOTAUTH")
        ask(registrar, STRANGER, 3, signed(self.add_key("switch", "5678")))
        found = counts(registrar, "key")
        wanted = {"switch 1510": 20, "sms.1510 1510": 2, "switch 5678": 3}
        self.assertEqual({labels: found.get(labels) for labels in wanted}, wanted)

    def test_secondary_counts_networks(self):
        before = counts(self.secondary, "network")
        ask(self.secondary, WEST, 3)
        before["127.2.0.0/16"] += 3
        self.assertEqual(counts(self.secondary, "network"), before)

    def test_no_member_sees_the_counts(self):
        def sees(client, path="/metrics"):
            body = str(client.call_once("GET", path).body)
            return "127.2.0.0" in body or "spied-on" in body

        registrar, secondary = self.registrar, self.secondary
        ask(registrar, query=signed(self.add_key("spied-on", "1111")))
        member = self.add_key("member", "2222")
        reader = registrar.ctl("key", "add", "prometheus", "--role", "reader").stdout
        proxied = {"X-Forwarded-For": EAST}
        for client in (
            api.operator(registrar),
            api.Client(registrar, reader, proxied),
            api.operator(secondary),
            api.Client(secondary),
        ):
            self.assertTrue(sees(client))
        # A proxy that only passes TCP on makes each of its clients look local.
        for key in None, member, self.transfer_key:
            for headers in {}, proxied:
                for path in "/metrics", "/v1/status", "/v1/checks", "/v1/cluster/checks":
                    self.assertFalse(sees(api.Client(registrar, key, headers), path), path)
        for headers in (
            proxied,
            {"X-Forwarded-For": fixture.LOOPBACK},
            {"Via": "1.1 proxy"},
            {"Host": "s1.example"},
        ):
            self.assertFalse(sees(api.Client(secondary, None, headers)), headers)
        self.assertIn("e164d_serial", api.Client(secondary, None, proxied).get("/metrics"))

    def unverified(self):
        """The key, host and error of each such line. Every line of the log has to be JSON."""
        lines = map(json.loads, pathlib.Path(self.registrar.log).read_text().splitlines())
        return [
            (line["key"], line["client"].rpartition(":")[0], line["error"])
            for line in lines
            if line["event"] == "query-unverified"
        ]

    def test_bad_signatures_are_logged(self):
        """The log names each key, although one client fails all the time."""
        revoked, good = self.add_key("revoked", "3333"), self.add_key("good", "3333")
        self.registrar.ctl("key", "revoke", "revoked")

        def named(name):
            return uf.Key(f'key "{name}" {{ algorithm hmac-sha256; secret "{revoked.secret}"; }};')

        odd = r"a\010\034\027\255\123client\125."  # newline, quote, escape, {client}
        wanted = {
            ("revoked.", EAST, "BADKEY"): signed(revoked, fixture.ZONE),
            ("good.", WEST, "BADSIG"): signed(named("good")),
            ("good.", WEST, "BADTIME"): signed(good, time_signed=int(time.time()) - 3600),
            (odd, BRANCH, "BADKEY"): signed(named(odd)),
        }
        earlier, began = len(self.unverified()), time.time()

        def has_all():
            missing = [line for line in wanted if line not in self.unverified()]
            for line in [*wanted][:1] + missing:
                self.assertEqual(ask(self.registrar, line[1], 4, wanted[line]), "NOTAUTH")
            return not missing

        fixture.until("a line for each", has_all, log=self.registrar.log, pause=0.2)
        self.assertLessEqual(len(self.unverified()) - earlier, 2 * (time.time() - began + 2))
