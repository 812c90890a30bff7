"""Joining over lines that break and with processes that are killed: what came
is kept, and an invitation stays valid for its first user until the join is
complete."""

import os
import re
import shutil
import socket
import struct
import time
import unittest
from unittest import mock

from fixtures import cluster_fixture, fixture, hosts, peer_fixture, relay, update_fixture as uf

NUMBERS = 60000
TRIM_S = 7  # more than a round of the trim job
CHANGESET_SLOT = 8  # where slot and time stand, doc/internals/disk-format.md


def fill(registrar, count):
    """Numbers that do not compress to nothing."""
    path = f"{registrar.directory}/numbers.csv"
    with open(path, "w") as out:
        out.write("number,ocn,cnam\n")
        for i in range(count):
            out.write(f"1201{i:07},1510,C{i * 2654435761 % 2**32:08X}\n")
    registrar.ctl("import", path, timeout=fixture.BULK_PATIENCE)


class Case(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cluster_fixture.Cluster(1)
        cls.first = cls.cluster.members[0]
        fill(cls.first, NUMBERS)
        cls.names = iter(f"r{i}" for i in range(2, 99))
        # what a snapshot needs on the wire
        line = relay.Relay(cls.first.peer_port)
        new, invitation = cls.invite(line)
        new.ctl("join", "--learner", "--invitation", invitation)
        line.close()
        cls.whole = sum(line.passed)

    @classmethod
    def tearDownClass(cls):
        cls.cluster.stop()

    @classmethod
    def invite(cls, line):
        """Somebody new, and an invitation that leads through the relay."""
        new = cluster_fixture.registrar(next(cls.names))
        text = cls.first.ctl("member", "invite", new.name).stdout.strip()
        return new, line.through(text)

    def check_good(self, new):
        """It has everything, and follows."""
        new.start()
        self.cluster.members.append(new)
        self.cluster.settle()
        self.assertEqual(new.status()["numbers"], self.first.status()["numbers"])
        new.stop()
        self.cluster.members.remove(new)


@fixture.slow
class Broken(Case):
    """doc/internals/peer-protocol.md "Snapshots": what was received is not sent again."""

    def test_line_that_never_lasts(self):
        """A join resumes its snapshot, although each connection delivers only a quarter of it."""
        line = relay.Relay(self.first.peer_port, most=self.whole // 4)
        new, invitation = self.invite(line)
        done = new.ctl("join", "--learner", "--invitation", invitation)
        self.assertIn("continuing", done.stderr)
        self.assertGreaterEqual(len(line.passed), 4)
        self.assertLess(sum(line.passed), self.whole * 3 // 2)
        self.check_good(new)

    def test_killed_on_the_way(self):
        """kill -9, then the same command again."""
        line = relay.Relay(self.first.peer_port, most=self.whole * 3 // 4, cuts=False)
        new, invitation = self.invite(line)
        words = ("join", "--learner", "--invitation", invitation)
        child = fixture.spawn([fixture.program("e164ctl"), "--config", new.config, *words], new.log)
        self.assertTrue(line.is_held.wait(30))
        fixture.until(
            "what came is on the disk",
            lambda: os.path.getsize(f"{new.state}/snapshot.fetched.new") > self.whole // 2,
        )
        fixture.stop(child, fixture.signal.SIGKILL)
        # not a registrar yet, and says so
        new.launch()
        self.assertNotEqual(new.child.wait(20), 0)
        self.assertIn("same command again", new.log_text())
        line.most = None
        new.ctl(*words)
        self.assertLess(line.passed[-1], self.whole * 3 // 4)
        self.check_good(new)

    def test_killed_at_the_very_end(self):
        """A join that is killed after it has written the store and the image can be repeated."""
        line = relay.Relay(self.first.peer_port)
        new, invitation = self.invite(line)
        words = ("join", "--learner", "--invitation", invitation)
        new.ctl(*words)
        os.rename(f"{new.state}/identity", f"{new.state}/identity.new")
        line.passed.clear()
        new.ctl(*words)
        self.assertLess(sum(line.passed), 10000)
        self.check_good(new)

    def test_snapshot_corrupt(self):
        """A partial snapshot that has become unreadable is fetched again."""
        line = relay.Relay(self.first.peer_port)
        new, invitation = self.invite(line)
        words = ("join", "--learner", "--invitation", invitation)
        new.ctl(*words)
        os.rename(f"{new.state}/identity", f"{new.state}/identity.new")
        with open(f"{new.state}/snapshot", "r+b") as copy:
            copy.seek(os.path.getsize(copy.name) // 2)
            copy.write(bytes(100))
        done = new.ctl(*words, expect=1)
        self.assertIn("same command again", done.stderr)
        new.ctl(*words)
        self.check_good(new)


@fixture.slow
class Addresses(Case):
    def test_in_use(self):
        """The error comes before the invitation is used, and leaves no files."""
        new = cluster_fixture.registrar(next(self.names))
        invitation = self.first.ctl("member", "invite", new.name).stdout.strip()
        words = ("join", "--learner", "--invitation", invitation)
        for port, kind in ((new.peer_port, socket.SOCK_STREAM), (new.port, socket.SOCK_DGRAM)):
            with socket.socket(socket.AF_INET, kind) as other:
                other.bind((fixture.LOOPBACK, port))
                if kind == socket.SOCK_STREAM:
                    other.listen()
                said = new.ctl(*words, expect=1).stderr
            self.assertRegex(said, f"cannot listen on {fixture.LOOPBACK}:{port} ")
            self.assertEqual(os.listdir(new.state), [])
        new.ctl(*words)
        self.check_good(new)


@fixture.slow
class Used(Case):
    """doc/guides/operations.md "Add a server"."""

    def interrupted(self, *more):
        """Somebody whose join is killed when it was let in."""
        line = relay.Relay(self.first.peer_port, most=self.whole // 2, cuts=False)
        new, invitation = self.invite(line)
        words = ("join", "--invitation", invitation, *more)
        child = fixture.spawn([fixture.program("e164ctl"), "--config", new.config, *words], new.log)
        self.assertTrue(line.is_held.wait(30))
        fixture.stop(child, fixture.signal.SIGKILL)
        line.most = None
        return new, words

    def test_good_for_the_first_only(self):
        new, words = self.interrupted("--learner")
        thief = cluster_fixture.registrar(new.name)
        done = thief.ctl(*words, expect=1)
        self.assertIn("used already", done.stderr)
        new.ctl(*words)
        self.check_good(new)
        done = new.ctl(*words, expect=1)
        self.assertIn("has joined already", done.stderr)
        # a copy of its key does not make another one of it
        shutil.rmtree(new.state)
        done = new.ctl(*words, expect=1)
        self.assertIn("used already", done.stderr)

    def test_as_it_was(self):
        """A repeated join keeps the membership of the first attempt."""
        new, words = self.interrupted("--learner")
        done = new.ctl(*words[:-1], expect=1)
        self.assertIn("--learner", done.stderr)
        new.ctl(*words)
        self.check_good(new)

    def test_inviter_down(self):
        """The command says that it may be run again, and it may."""
        new, words = self.interrupted("--learner")
        self.first.stop()
        done = new.ctl(*words, expect=None)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("run the same command again", done.stderr)
        self.first.start()
        new.ctl(*words)
        self.check_good(new)

    def test_removed_meanwhile(self):
        new, words = self.interrupted("--learner")
        self.first.ctl("member", "remove", new.name)
        done = new.ctl(*words, expect=1)
        self.assertIn("invite", done.stderr)
        text = self.first.ctl("member", "invite", new.name).stdout.strip()
        new.ctl("join", "--learner", "--invitation", text)
        self.check_good(new)


@fixture.slow
class Removed(unittest.TestCase):
    """A registrar that is removed while it is down cannot fetch that slot."""

    def setUp(self):
        self.cluster = cluster_fixture.Cluster(3)

    def tearDown(self):
        self.cluster.stop()

    def answer(self, registrar):
        return uf.rcode(registrar.address, "@", "SOA")

    def test_told_when_it_is_back(self):
        first, second, gone = self.cluster.members
        gone.stop()
        first.ctl("member", "remove", gone.name)
        for one in (first, second):  # they let it in for some seconds else
            one.stop()
            one.start()
        gone.launch()
        fixture.until("word of the removal", lambda: "event=removed" in gone.log_text())
        self.assertEqual(self.answer(gone), "SERVFAIL")
        self.assertEqual(gone.status()["role"], "removed")
        for _ in range(2):  # and for good, whoever is there
            fixture.stop(gone.child, fixture.signal.SIGKILL)
            gone.launch()
            self.assertNotEqual(gone.child.wait(20), 0)
            self.assertIn("was removed from its cluster", gone.log_text())
            for one in self.cluster.alive():
                one.stop()

    def test_one_liar_is_not_enough(self):
        first, second, third = self.cluster.members
        first.stop()
        second.stop()
        liar = peer_fixture.Liar(first)
        for _ in range(3):
            self.assertTrue(liar.told.acquire(timeout=30))
        fixture.until("it is in the log", lambda: "removed from the cluster" in third.log_text())
        self.assertEqual(third.status()["role"], "voter")
        self.assertEqual(self.answer(third), "NOERROR")
        liar.close()
        second.start()
        self.assertNotIn("event=removed", third.log_text())


@fixture.slow
class Pulls(unittest.TestCase):
    """doc/internals/peer-protocol.md "Calls", as a registrar asks that is a learner."""

    OK, NOT_FOUND, BUSY = 0, 6, 9  # base/status.def

    @classmethod
    def setUpClass(cls):
        cls.cluster = cluster_fixture.Cluster(1)
        cls.first = cls.cluster.members[0]
        for number in range(3):
            cls.first.ctl("pool", "open", 1200 + number)
        cls.late = cls.cluster.add("r2", "--learner")
        cls.late.stop()
        cluster_fixture.copy_without_changes(*[f"{cls.late.state}/snapshot"] * 2)
        shutil.rmtree(f"{cls.late.state}/store")
        cls.late.start()
        cls.asks = cls.cluster.add("r3", "--learner")
        for number in range(12):
            cls.first.ctl("pool", "open", 1300 + number)
        cls.cluster.settle()
        cls.asks.stop()

    @classmethod
    def tearDownClass(cls):
        cls.cluster.stop()

    def pull(self, whom, *words, **more):
        """Slots and times of what comes, and the status at the end."""
        *got, (kind, end) = peer_fixture.pull(whom, self.asks, *words, **more)
        self.assertEqual(kind, peer_fixture.END)
        self.assertLessEqual({kind for kind, _ in got[1:]}, {peer_fixture.CHANGESET})
        return [struct.unpack_from(">QQ", body, CHANGESET_SLOT) for _, body in got[1:]], end[0]

    def test_since_slot(self):
        last = self.first.status()["slot_applied"]
        got, end = self.pull(self.first, peer_fixture.SINCE_SLOT, last - 9)
        self.assertEqual([slot for slot, _ in got], list(range(last - 8, last + 1)))
        self.assertEqual(end, self.OK)
        got, end = self.pull(self.first, peer_fixture.SINCE_SLOT, last - 9, last - 7)
        self.assertEqual([slot for slot, _ in got], [last - 8, last - 7])

    def test_resumed_snapshot(self):
        """A snapshot can be resumed from any registrar that has reached its slot and retains the
        changes since."""
        last = self.first.status()["slot_applied"]
        self.assertEqual(
            self.pull(
                self.first, peer_fixture.SNAPSHOT, last + 1, last + 1, names=b"\xff" + bytes(16)
            ),
            ([], self.BUSY),
        )
        self.assertEqual(
            self.pull(self.late, peer_fixture.SNAPSHOT, 1, 1, names=b"\xff" + bytes(16)),
            ([], self.NOT_FOUND),
        )


@fixture.slow
class Expiring(unittest.TestCase):
    def test_join_outlasts_the_retained_changes(self):
        """The sender keeps what the transfer and the catch-up need, although
        it is beyond the size limit."""
        clock = hosts.Clock()
        self.enterContext(mock.patch.dict(os.environ, clock.env))
        cluster = cluster_fixture.Cluster(0)
        self.addCleanup(cluster.stop)
        first = cluster.add("r1", conf="retention-size: 0\n")
        fill(first, 20000)

        def change_at(minute):
            clock.set(60 * minute)
            first.ctl("clock", "accept")
            first.ctl("pool", "open", 1300 + minute)

        # Each connection brings more than a frame, and then breaks.
        line = relay.Relay(first.peer_port, most=40000)
        self.addCleanup(line.close)
        new = cluster_fixture.registrar("r2")
        join = [
            "join",
            "--learner",
            "--invitation",
            line.through(first.ctl("member", "invite", "r2").stdout.strip()),
        ]
        for minute in 20, 60, 100:
            line.is_held.clear()
            child = fixture.spawn(
                [fixture.program("e164ctl"), "--config", new.config, *join], new.log
            )
            self.assertTrue(line.is_held.wait(30))
            fixture.stop(child, fixture.signal.SIGKILL)
            change_at(minute)
        time.sleep(TRIM_S)
        self.assertEqual(first.status()["slot_first"], 1)
        line.most = None
        self.assertNotIn("starting again", new.ctl(*join).stderr)
        change_at(120)
        change_at(150)
        cluster.members.append(new.start())
        cluster.settle()
        self.assertNotIn("snapshot-requested", new.log_text())
        self.assertEqual(new.status()["slot_first"], 1)

        last = first.status()["slot_applied"]
        new.stop()
        change_at(220)
        fixture.until("the hold lapses", lambda: first.status()["slot_first"] > last)


class Late(Case):
    """A registrar that nobody's changesets reach any more."""

    @fixture.slow
    def test_goes_on_with_what_it_has(self):
        """If the sender of a snapshot fails, another registrar sends the rest."""
        late, other = (self.cluster.add(next(self.names), "--learner") for _ in range(2))
        late.stop()
        other.stop()
        self.first.ctl("pool", "open", 1201)
        fresh = self.cluster.add(next(self.names), "--learner")
        # what a fetch leaves that ended just before its registrar began again
        cluster_fixture.copy_without_changes(
            f"{fresh.state}/snapshot", f"{other.state}/snapshot.fetched"
        )
        other.start()
        line = relay.Relay(self.first.peer_port, most=self.whole * 3 // 4, cuts=False)
        cut, words = self.invite(line)
        child = fixture.spawn(
            [
                fixture.program("e164ctl"),
                "--config",
                cut.config,
                "join",
                "--learner",
                "--invitation",
                words,
            ],
            cut.log,
        )
        self.assertTrue(line.is_held.wait(30))
        # half of the snapshot, as above: less may have no complete frame
        fixture.until(
            "what came is on the disk",
            lambda: os.path.getsize(f"{cut.state}/snapshot.fetched.new") > self.whole // 2,
        )
        fixture.stop(child, fixture.signal.SIGKILL)
        shutil.copy(f"{cut.state}/snapshot.fetched.new", late.state)
        self.cluster.settle()
        numbers = self.first.status()["numbers"]
        self.first.stop()
        fresh.stop()
        late.launch()
        fixture.until(
            "the start after it",
            lambda: "event=ready" in late.log_text().partition("why=restarting")[2],
        )
        there = re.search(r"event=snapshot-requested .*names=(\d+)", late.log_text())
        self.assertGreater(int(there[1]), NUMBERS // 10)
        self.assertEqual(late.status()["numbers"], numbers)
        self.first.start()
        self.cluster.settle()
