"""Upgrades, the way back, and changes of a registrar's name server records."""

import hashlib
import os
import re
import shutil
import unittest

from fixtures import cluster_fixture, fixture, peer_fixture
from operations import test_monitoring


def own_version():
    return fixture.run([fixture.program("e164d"), "--version"]).stdout.split()[1]


def other_build():
    """An e164d that differs from ours only in its version string: a copy with
    that string replaced. Path and version."""
    own = own_version()
    other = re.sub(r"\d", "9", own)
    path = shutil.copy(fixture.program("e164d"), fixture.scratch())
    with open(path, "rb") as program:
        data = program.read()
    with open(path, "wb") as program:
        program.write(data.replace(own.encode() + b"\0",
                                   other.encode() + b"\0"))
    return path, other


class SameProtocol(unittest.TestCase):
    def work(self):
        """Each running registrar takes a change, and all have the same zone."""
        for one in self.cluster.alive():
            self.n_numbers += 1
            fixture.run([fixture.program("e164ctl"), "--server", one.url,
                         "--key", self.key, "allocate",
                         f"1201555{self.n_numbers:04}", "cnam=BOB"])
        self.cluster.settle()
        zones = {one.ctl("export", "--format", "zone").stdout for one in self.cluster.alive()}
        self.assertEqual(len(zones), 1)
        self.assertEqual(zones.pop().count("cnam=BOB"), self.n_numbers)

    def install(self, one, program):
        one.stop()
        self.work()
        one.child = fixture.spawn([program, "--config", one.config], one.log)
        one.ctl("wait")
        self.work()

    def await_versions(self, *versions):
        r1 = self.cluster.members[0]
        fixture.until(f"versions {versions}", lambda: versions == tuple(
            line.split()[4] for line in r1.ctl("member", "list").stdout.splitlines()[1:]),
            30)

    @fixture.slow
    def test_one_registrar_at_a_time_and_back(self):
        """The cluster takes changes throughout. `peers` shows the versions,
        and `check` warns while they differ."""
        self.cluster = cluster_fixture.Cluster(3)
        self.addCleanup(self.cluster.stop)
        r1, r2, r3 = self.cluster.members
        r1.ctl("pool", "open", "1201")
        self.n_numbers = 0
        self.key = os.path.join(fixture.scratch(), "key")
        with open(self.key, "w", encoding="utf-8") as out:
            out.write(r1.ctl("key", "add", "k", "--role", "carrier",
                             "--ocn", "1510").stdout)
        old = own_version()
        program, new = other_build()

        self.install(r2, program)
        self.await_versions(old, new, old)
        self.assertIn(f"runs version {old}, r2 runs {new}:",
                      test_monitoring.turns(r1, versions=1))
        self.install(r1, program)
        self.install(r3, program)
        self.await_versions(new, new, new)
        test_monitoring.turns(r1)
        self.install(r2, fixture.program("e164d"))
        self.await_versions(new, old, new)


@fixture.slow
class OtherProtocol(unittest.TestCase):
    def test_both_ends_log_the_refusal(self):
        """The test plays r2, with an older and a newer protocol."""
        cluster = cluster_fixture.Cluster(2)
        self.addCleanup(cluster.stop)
        r1, r2 = cluster.members
        r2.stop()
        for version in peer_fixture.VERSION - 1, peer_fixture.VERSION + 1:
            line, answer = peer_fixture.greet(r1, r2, "9.9", version)
            line.close()
            self.assertEqual(answer, (peer_fixture.REFUSAL,
                                      bytes([peer_fixture.OTHER_VERSION])))
            fixture.until("the line in the log", lambda: re.search(
                f"speaks version {version} of the protocol, and this e164d "
                f"version {peer_fixture.VERSION}: install", r1.log_text()))
        self.addCleanup(peer_fixture.Liar(r2, peer_fixture.OTHER_VERSION).close)
        fixture.until("the line in the log", lambda: re.search(
            "r2 .*another version of the protocol: install", r1.log_text()))
        line, answer = peer_fixture.greet(r1, r2, "9.9")
        line.close()
        self.assertEqual(answer[0], peer_fixture.GREETING)


def with_first_line(line):
    return lambda data: line.encode() + data[data.index(b"\n"):]


def with_journal_format(number):
    """Changes the first block of a file (doc/internals/disk-format.md)."""
    def change(data):
        block = data[:8] + number.to_bytes(4, "big") + data[12:4064]
        return (block + hashlib.blake2b(block, digest_size=32).digest() +
                data[4096:])
    return change


@fixture.slow
class OtherFormat(unittest.TestCase):
    def test_it_is_refused_with_advice(self):
        """Older or newer, whichever file it is. Nothing changes."""
        registrar = fixture.Registrar()
        registrar.init()
        registrar.start().ctl("pool", "open", "1201")
        registrar.stop()
        for name, number, change in (
                ("identity", 1, with_first_line("e164d state 1")),
                ("identity", 99, with_first_line("e164d state 99")),
                ("secrets", 99, with_first_line("e164d secrets 99")),
                ("journal-end", 1, with_journal_format(1)),
                ("journal/00000001.seg", 99, with_journal_format(99))):
            with open(f"{registrar.state}/{name}", "r+b", 0) as file:
                good = file.read(8192)
                file.seek(0)
                file.write(change(good))
                if len(good) < 8192:
                    file.truncate()
                before = fixture.fingerprint(registrar.state)
                said = fixture.run([fixture.program("e164d"), "--config",
                                    registrar.config], expect=1).stderr
                self.assertRegex(
                    said, f"{name} has format {number}, but this e164d reads "
                    r"only format \d+: use the version .*Nothing was changed.*"
                    "restore a backup that this version has made")
                self.assertEqual(fixture.fingerprint(registrar.state), before, name)
                file.seek(0)
                file.write(good)
                if len(good) < 8192:
                    file.truncate()
        self.addCleanup(registrar.start().stop)
        self.assertIn("1201", registrar.ctl("pool", "list").stdout)


@fixture.slow
class NameServer(unittest.TestCase):
    def test_only_the_new_records_are_left(self):
        """Also if the name or the address stays the same."""
        registrar = fixture.Registrar()
        registrar.init("--ns", "ns1=192.0.2.1")
        self.addCleanup(registrar.start().stop)
        for name, address in (("ns1", "192.0.2.2"), ("ns2", "192.0.2.2"),
                              ("ns3", "2001:db8::3")):
            registrar.ctl("ns", f"{name}={address}")
            rows = [line.split() for line in
                    registrar.ctl("export", "--format", "zone").stdout.splitlines()]
            rows = [(row[0].split(".")[0], row[-1].split(".e164")[0])
                    for row in rows if {"NS", "A", "AAAA"} & set(row)]
            self.assertEqual(len(rows), 4, rows)
            self.assertEqual([value for _, value in rows].count(name), 2)
            self.assertIn((name, address), rows)
            self.assertIn(("update", address), rows)
        for wrong in ("w=192.0.2.1", "ns1=0.0.0.0"):
            registrar.ctl("ns", wrong, expect=1)
