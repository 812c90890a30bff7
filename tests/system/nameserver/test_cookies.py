"""DNS cookies (RFC 7873, 9018) and the response rate limit."""

import os
import select
import socket
import struct
import unittest

import dns.edns
import dns.flags
import dns.message
import dns.query
import dns.rcode
import dns.update

from fixtures import cluster_fixture, fixture, update_fixture, wire

CLIENT = b"a client"
BADCOOKIE = 23
FLOOD = 60  # queries; they fit into the buffers of the sockets


def query(cookie=None, name=fixture.ZONE, qtype="SOA", **edns):
    options = [] if cookie is None else [dns.edns.GenericOption(10, cookie)]
    made = dns.message.make_query(name, qtype)
    made.use_edns(options=options, **edns)
    return made


def cookie_of(answer):
    found = [one.to_wire() for one in answer.options if one.otype == 10]
    return found[0] if found else None


def ask(registrar, message, how=dns.query.udp, source=None):
    return how(message, fixture.LOOPBACK, fixture.PATIENCE, registrar.port, source=source)


def exchange(registrar, message, source=fixture.LOOPBACK):
    """Bytes for bytes, over UDP."""
    with socket.socket(type=socket.SOCK_DGRAM) as one:
        one.settimeout(fixture.PATIENCE)
        one.bind((source, 0))
        one.sendto(message, registrar.address)
        return one.recv(4096)


def is_valid(registrar, cookie, source=fixture.LOOPBACK):
    """Ask without a question (RFC 7873 5.4)."""
    message = query(cookie)
    message.question = []
    answer = dns.message.from_wire(exchange(registrar, message.to_wire(), source))
    assert len(cookie_of(answer)) == 24
    return {dns.rcode.NOERROR: True, BADCOOKIE: False}[answer.rcode()]


class Cookies(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cluster_fixture.Cluster(2)
        cls.addClassCleanup(cls.cluster.stop)
        cls.r1, cls.r2 = cls.cluster.members

    def test_cluster_shares_them(self):
        """Each registrar accepts the cookie of another one, from the address
        that got it. Another cluster does not."""
        answer = ask(self.r1, query(CLIENT))
        cookie = cookie_of(answer)
        self.assertEqual((len(answer.answer), cookie[:9]), (1, CLIENT + b"\1"))
        self.assertTrue(is_valid(self.r1, cookie))
        self.assertTrue(is_valid(self.r2, cookie))
        self.assertFalse(is_valid(self.r2, cookie, "127.0.0.2"))
        other = cluster_fixture.Cluster(1)
        self.addCleanup(other.stop)
        self.assertFalse(is_valid(other.members[0], cookie))

    def test_every_answer_has_one(self):
        """Over TCP, from another thread, in errors, and for a wrong one."""
        whois = query(CLIENT, "1.w." + fixture.ZONE, "TXT")
        whois.use_tsig(update_fixture.authority(self.r1).ring)
        for message, how in (
            (query(CLIENT), dns.query.tcp),
            (whois, dns.query.udp),
            (query(CLIENT, "other.example"), dns.query.udp),
            (query(CLIENT + bytes(32)), dns.query.udp),
        ):
            answer = ask(self.r1, message, how)
            self.assertNotEqual(answer.rcode(), BADCOOKIE)
            self.assertTrue(is_valid(self.r1, cookie_of(answer)))
        self.assertIsNone(cookie_of(ask(self.r1, query())))

    def test_malformed(self):
        """RFC 7873 5.2.2"""
        for length in (0, 7, 9, 15, 41):
            message = (
                wire.query(fixture.ZONE, "SOA")[:-2]
                + struct.pack("!HHH", 4 + length, 10, length)
                + bytes(length)
            )
            head, records = wire.sections(exchange(self.r1, message))
            self.assertEqual((head["rcode"], records[0]), (wire.FORMERR, []))

    def test_it_takes_space(self):
        """An answer that fits only without the cookie is truncated."""
        path = os.path.join(self.r1.directory, "long.zone")
        with open(path, "w") as out:
            out.write(f'long.{fixture.ZONE}. 60 TXT "{"x" * 250}" "{"y" * 250}"\n')
        self.r1.ctl("import", path)
        name = "long." + fixture.ZONE
        size = len(exchange(self.r1, query(None, name, "TXT").to_wire()))
        for payload, is_cut in ((size + 28, False), (size + 27, True)):
            got = exchange(self.r1, query(CLIENT, name, "TXT", payload=payload).to_wire())
            answer = dns.message.from_wire(got)
            self.assertLessEqual(len(got), payload)
            self.assertEqual(bool(answer.flags & dns.flags.TC), is_cut)
            self.assertEqual(len(cookie_of(answer)), 24)

    def test_dig(self):
        """dig accepts the cookie, also under a signature."""
        said = fixture.run(
            [
                fixture.tool("dig"),
                "@" + fixture.LOOPBACK,
                "-p",
                str(self.r1.port),
                "-k",
                os.path.join(self.r1.state, "authority.key"),
                fixture.ZONE,
                "SOA",
            ]
        ).stdout
        self.assertRegex(said, r"COOKIE: \w{48} \(good\)")
        self.assertNotRegex(said, "WARNING -- Some TSIG|Couldn't verify")


class Limit(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        # One thread answers in the order of the queries.
        cls.registrar = fixture.Registrar(extra="threads: 1\n")
        cls.registrar.init("--ns", "ns1=127.0.0.1")
        cls.addClassCleanup(cls.registrar.start().stop)

    def limit(self, conf):
        self.registrar.write_config(f"threads: 1\n{conf}\n")
        self.registrar.ctl("reload")

    def flood(self, message):
        """The answers to FLOOD copies of a message. A last query with a valid
        cookie shows that no more will come."""
        last = query(cookie_of(ask(self.registrar, query(CLIENT), dns.query.tcp)))
        last.id = message.id ^ 1
        answers = []
        with socket.socket(type=socket.SOCK_DGRAM) as one:
            one.settimeout(fixture.PATIENCE)
            for data in [message.to_wire()] * FLOOD + [last.to_wire()]:
                one.sendto(data, self.registrar.address)
            while (got := dns.message.from_wire(one.recv(4096))).id != last.id:
                answers.append(got)
        self.assertEqual(len(got.answer), 1)
        return answers

    def test_off_by_default(self):
        self.limit("")
        self.assertEqual([len(one.answer) for one in self.flood(query())], [1] * FLOOD)

    def test_slip(self):
        """Above the limit a query gets TC, or BADCOOKIE and a cookie. These
        answers have no records."""
        self.limit("rate-limit: {answers: 1, slip: 1}")
        for cookie in (None, CLIENT, CLIENT + bytes(16)):
            answers = self.flood(query(cookie))
            slipped = [one for one in answers if not one.answer]
            self.assertEqual(len(answers), FLOOD)
            self.assertGreater(len(slipped), 0)
            for one in slipped:
                self.assertEqual(
                    (one.rcode(), bool(one.flags & dns.flags.TC)),
                    (BADCOOKIE, False) if cookie else (0, True),
                )
        self.assertTrue(is_valid(self.registrar, cookie_of(slipped[0])))

    def test_signed(self):
        """Messages with a valid TSIG are exempt, and replays of them are not.
        The log names the limited client."""
        self.limit("rate-limit: {answers: 1, slip: 0}")
        key = update_fixture.authority(self.registrar)
        refused = update_fixture.message(key, "other.example")
        signed = query()
        signed.use_tsig(key.ring)
        with socket.socket(type=socket.SOCK_DGRAM) as one:
            one.bind(("127.0.2.1", 0))
            one.settimeout(fixture.PATIENCE)
            for message in (signed, refused):
                for i in range(10):
                    message.id = i
                    message.use_tsig(key.ring)
                    data = message.to_wire()
                    one.sendto(data, self.registrar.address)
                    one.recv(4096)
                before = self.registrar.status()["query_dropped"]

                def is_limited(data=data, before=before):
                    for i in range(3):  # the MAC does not cover this id
                        one.sendto(bytes([i]) + data[1:], self.registrar.address)
                    return (
                        self.registrar.status()["query_dropped"] > before
                        and "network of 127.0.2.1:" in self.registrar.log_text()
                    )

                fixture.until("replays are limited", is_limited)
                while select.select([one], [], [], 0)[0]:
                    one.recv(4096)

    def test_drop(self):
        """Answers, errors and refused updates are dropped and counted. A valid
        cookie, TCP and other networks are served."""
        self.limit("rate-limit: {answers: 1, slip: 0}")
        for message in (query(), query(None, "other.example"), dns.update.Update(fixture.ZONE)):
            before = self.registrar.status()["query_dropped"]
            n = len(self.flood(message))
            self.assertLess(n, FLOOD)
            self.assertEqual(self.registrar.status()["query_dropped"] - before, FLOOD - n)
        for _ in range(3):
            cookie = cookie_of(ask(self.registrar, query(CLIENT), dns.query.tcp))
        self.assertEqual([len(one.answer) for one in self.flood(query(cookie))], [1] * FLOOD)
        self.assertTrue(ask(self.registrar, query(), source="127.0.1.1").answer)
