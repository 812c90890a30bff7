"""Running registrars that keep as little history as the configuration allows:
what leaves the journal is in the store, and when it has left that as well,
those who need it get a snapshot instead."""

import json
import os
import subprocess
import time
import unittest
from unittest import mock

import dns.rdata

from fixtures import fixture, fleet, hosts, journals, update_fixture as uf

SEGMENT = 8 << 20  # bytes
TEXT = 60000  # bytes of a long record
LATER = 4000  # seconds: no earlier request can be repeated
CONF = f"journal-segment-size: {SEGMENT}\njournal-size: 0\nretention-size: 0\n"
NUMBER = "12015550000"


@fixture.slow
class History(unittest.TestCase):
    """One after the other, on one cluster. r3 and a secondary know only the time
    before the first segment was full."""

    @classmethod
    def setUpClass(cls):
        cls.clock = hosts.Clock()  # everybody's, ours too
        real_time = time.time
        cls.offset = 0
        for patch in (
            mock.patch.dict(os.environ, cls.clock.env),
            mock.patch("time.time", lambda: real_time() + cls.offset),
        ):
            patch.start()
            cls.addClassCleanup(patch.stop)
        cls.cluster = hosts.Network(3, CONF)
        cls.addClassCleanup(cls.cluster.close)
        cls.first, cls.second, cls.late = cls.cluster.members
        cls.key = uf.authority(cls.first)
        cls.update(("add", cls.owner(NUMBER), 300, "TXT", "ocn=1510"))
        path = f"{cls.first.directory}/secondary.key"
        with open(path, "w") as out:
            out.write(cls.first.ctl("key", "add", "secondary", "--role", "transfer").stdout)
        cls.transfer_key = uf.Key.of_file(path)
        cls.nsd = fleet.Server("nsd", path)
        cls.nsd.follow(cls.cluster.members, hosts.CLIENTS)
        cls.nsd.start()
        cls.cluster.split([cls.late])
        cls.cluster.leader()
        cls.fill(3 * SEGMENT)

    @staticmethod
    def owner(number):
        return ".".join(reversed(number))

    @classmethod
    def update(cls, *changes):
        made = uf.message(cls.key)
        for what, *words in changes:
            getattr(made, what)(*words)
        # slow disks may cost the lead for a moment
        fixture.until(
            f"{changes[0][:3]}", lambda: uf.send(cls.first.address, made, "tcp").rcode == "NOERROR"
        )

    @classmethod
    def fill(cls, size):
        """Changes of that many bytes, even when compressed: with another TTL a
        long record goes and comes."""
        record = dns.rdata.from_wire(
            "IN", "TXT", b"".join(b"\xf9" + os.urandom(249) for _ in range(TEXT // 250)), 0, TEXT
        )
        for i in range(size // TEXT + 1):
            cls.update(("add", "long", 300 + i, record))
        cls.update(("delete", "long"))

    def test_1_stored(self):
        """Changes that were pruned from the journal are read from the store."""
        written = {}
        for one in (self.first, self.second):
            fixture.until(
                "two segments are deleted",
                lambda one=one: not os.path.exists(f"{one.state}/journal/00000002.seg"),
            )
            written[one.name] = journals.read(one.state)
            journals.merge({one.name: written[one.name]})  # it has no gap
        journals.replay(journals.merge(written))
        self.assertEqual(self.first.status()["slot_first"], 1)
        last = self.first.status()["slot_applied"]
        since = time.strftime("%Y-%m-%d", time.gmtime(time.time() - 3600))
        told = self.first.ctl(
            "history", "--raw", "--since", since, "--json", timeout=fixture.BULK_PATIENCE
        ).stdout
        slots = [json.loads(line)["slot"] for line in told.splitlines()]
        self.assertEqual(sorted(set(slots)), list(range(1, slots[-1] + 1)))
        self.assertGreaterEqual(slots[-1], last)
        changes = self.first.ctl("history", "--raw", "--since", "0", NUMBER)
        self.assertIn('+ 300 TXT "ocn=1510"', changes.stdout)

    def test_2_gone(self):
        """A request for expired changes names the oldest retained slot."""
        filled = self.first.status()["slot_applied"]
        self.clock.set(LATER)
        type(self).offset = LATER
        for one in self.cluster.members:
            one.ctl("clock", "accept")
        for one in (self.first, self.second):
            first = fixture.until(
                "the oldest changes go",
                lambda one=one: self.is_taken()
                and one.status()["slot_first"] > filled
                and one.status()["slot_first"],
            )
            for since, lacking in ((1, "2 "), (first - 2, f"{first - 1} "), ("2000-01-01", "")):
                done = one.ctl("history", "--raw", "--since", since, expect=1)
                self.assertIn(f"from slot {first} on, not those of slot " f"{lacking}", done.stderr)
            self.assertEqual(self.oldest(one, first - 1), first)
            # events outlive the changes that they are about
            self.assertIn("allocated", one.ctl("history", NUMBER).stdout)

    @staticmethod
    def oldest(one, since):
        """The first slot that `history --raw` tells of; there are many more."""
        with subprocess.Popen(
            [
                fixture.program("e164ctl"),
                "--config",
                one.config,
                "history",
                "--raw",
                "--since",
                str(since),
                "--json",
            ],
            text=True,
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
        ) as told:
            line = told.stdout.readline()
            told.kill()
        return json.loads(line)["slot"]

    def is_taken(self):
        """Whether a change is taken just now."""
        return self.first.ctl("pool", "open", "1", expect=None).returncode == 0

    def test_3_partitioned_comes_back(self):
        """A registrar that has missed expired changes catches up from a snapshot."""
        self.cluster.heal()
        fixture.until("the snapshot", lambda: "event=snapshot-received" in self.late.log_text())
        self.late.ctl("wait")
        self.cluster.settle()
        self.assertTrue(uf.records(self.late.address, "1._pool", "TXT"))
        # it votes: without it there is no quorum
        self.cluster.split([self.second])
        fixture.until("a change by the two", self.is_taken)
        self.cluster.heal()
        self.cluster.settle()

    def test_4_joins(self):
        new = self.cluster.add(4)
        fixture.until("a voter", lambda: new.status()["role"] == "voter")
        self.cluster.settle()
        self.assertEqual(uf.records(new.address, self.owner(NUMBER), "TXT"), ['300 TXT "ocn=1510"'])
        self.assertIn("allocated", new.ctl("history", NUMBER).stdout)

    def test_5_secondary(self):
        """A secondary behind the retained changes gets the whole zone, and then IXFR again."""

        def taken(kind):
            return sum(one.status()[f"xfr_{kind}"] for one in self.cluster.members)

        before = taken("full")
        for one in self.cluster.members:  # it hears of the zone at once
            one.write_config(f"{CONF}secondaries: [{hosts.CLIENTS}@" f"{self.nsd.address[1]}]\n")
            one.ctl("reload")
        for kind in ("full", "incremental"):
            serial = self.first.status()["serial"]
            fixture.until("NSD follows", lambda: self.nsd.serial() == serial, log=self.nsd.log)
            self.assertGreater(taken(kind), before)
            before = taken("incremental")
            self.update(("add", "last", 300, "TXT", f"{serial}"))
        fixture.until(
            "the same zone",
            lambda: self.nsd.content(self.transfer_key)
            == fleet.content(self.first.address, self.transfer_key),
        )
