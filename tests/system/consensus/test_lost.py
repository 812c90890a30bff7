"""Who has lost what it promised never votes again under its id; the
cluster goes on without it, and the machine comes back as a new registrar."""

import glob
import json
import os
import re
import shutil
import signal
import time
import unittest

from fixtures import cluster_fixture, fixture, journals, update_fixture as uf
from consensus.test_nemesis import Small


def damage(one):
    """A bit in its first records."""
    path = min(glob.glob(f"{one.state}/journal/*.seg"))
    with open(path, "r+b") as data:
        data.seek(4096 + 1000)
        byte = data.read(1)
        data.seek(-1, os.SEEK_CUR)
        data.write(bytes([byte[0] ^ 1]))


def cut(one):
    """Nothing behind its first records."""
    os.truncate(min(glob.glob(f"{one.state}/journal/*.seg")), 4096 + 1000)


def forget(one):
    """Its mark is gone."""
    os.remove(f"{one.state}/journal-end")


def is_lost(one):
    """Another registrar has shown that its state is lost."""
    done = one.ctl("status", "--json", expect=None)
    return done.returncode == 0 and json.loads(done.stdout)["problem"] != ""


@fixture.slow
class Cloned(unittest.TestCase):
    """Two processes run with the identity of one registrar. Each may have voted
    for a change that the other has never seen, so neither votes any more. Both
    go on answering."""

    def setUp(self):
        self.cluster = cluster_fixture.Cluster(3)
        self.first = self.cluster.members[2]

    def copy(self):
        copy = cluster_fixture.registrar(self.first.name)
        shutil.copytree(self.first.state, copy.state)
        return copy

    def both_stop_voting(self, copy):
        for _ in range(2):
            for one in copy, self.first:
                fixture.until("its warning", lambda one=one: is_lost(one))
                fixture.until(
                    "its log", lambda one=one: "another copy is running" in one.log_text()
                )
                self.assertFalse(one.status()["handshake_done"])
                self.assertTrue(uf.records(one.address, "", "SOA"))
            for one in copy, self.first:
                one.stop()
            for one in copy, self.first:
                one.launch()

    def test_directory_copied(self):
        """Both start from the same state."""
        self.first.stop()
        copy = self.copy()
        self.first.start()
        self.both_stop_voting(copy.launch())

    def test_machine_copied(self):
        """The copy starts while the first one runs."""
        time.sleep(2)  # or it may pass for two registrars that dial at once
        self.first.child.send_signal(signal.SIGSTOP)
        copy = self.copy()
        self.first.child.send_signal(signal.SIGCONT)
        self.both_stop_voting(copy.launch())


@fixture.slow
class WrongHistory(unittest.TestCase):
    """A registrar has applied a slot that the others know otherwise. What they
    decide next does not follow from that, so it fetches a snapshot."""

    def test_heals(self):
        cluster = cluster_fixture.Cluster(3)
        self.addCleanup(lambda: [one.kill() for one in cluster.members])
        *others, wrong = cluster.members
        cluster.settle()
        cluster.stop()
        before = {one: os.path.join(fixture.scratch(), "old") for one in others}
        for one, path in before.items():
            shutil.copytree(one.state, path)

        def start(some):
            for one in some:
                one.launch()
            for one in some:
                one.ctl("wait")

        def open_pool(prefix):
            fixture.until(
                "a change",
                lambda: others[0].ctl("pool", "open", prefix, expect=None).returncode == 0,
            )

        start(cluster.members)
        open_pool("1201")
        cluster.settle()
        cluster.stop()
        for one, path in before.items():
            shutil.rmtree(one.state)
            shutil.copytree(path, one.state)
        os.remove(f"{wrong.state}/peers")  # or it would stop the others
        start(others)
        for prefix in ("1202", "1203", "1204"):
            open_pool(prefix)
        wrong.launch()
        fixture.until(
            "a start with the fetched state",
            lambda: re.search("event=snapshot-received.*event=ready", wrong.log_text(), re.S),
            60,
        )
        cluster.settle()


class Lost(Small):
    size = 5

    def setUp(self):
        super().setUp()
        self.good = self.cluster.members[0]

    def allocate_some(self, count=10):
        for _ in range(count):
            fixture.until("an allocation", lambda: self.allocate(self.good) == "NOERROR")

    def copy(self, some):
        """Their directories as they were before they voted for one of the
        others."""
        self.cluster.settle()
        old = {}
        slots = {}
        for one in some:
            slots[one] = one.status()["slot_applied"]
            one.stop()
            old[one] = os.path.join(fixture.scratch(), "old")
            shutil.copytree(one.state, old[one])
        for one in some:
            one.start()
        others = [one.number for one in self.cluster.members if one not in some]

        def have_voted():
            leader = self.cluster.leader()
            if leader in some:  # the next one takes the lead
                leader.stop()
                leader.start()
            self.allocate_some(1)
            return all(
                any(
                    slot > slots[one] and number in others
                    for slot, number in journals.votes(one.state).items()
                )
                for one in some
            )

        fixture.until("their votes", have_voted)
        self.cluster.settle()
        return old

    @staticmethod
    def put_back(old):
        for one, path in old.items():
            one.stop()
            shutil.rmtree(one.state)
            shutil.copytree(path, one.state)

    @staticmethod
    def start_without_vote(some):
        for one in some:
            one.launch()
        for one in some:
            fixture.until("its warning", lambda one=one: is_lost(one))

    def start_old(self, some):
        """Each says that its state is lost, and never votes; unless it has got
        all that the others remember of it before they told. Those that have
        lost it."""
        slot = self.good.status()["slot_applied"]
        for one in some:
            one.launch()

        def is_settled(one):
            done = one.ctl("status", "--json", expect=None)
            if done.returncode != 0:
                return False
            now = json.loads(done.stdout)
            return now["problem"] != "" or (now["handshake_done"] and now["slot_applied"] >= slot)

        for one in some:
            fixture.until("its warning, or all changes", lambda one=one: is_settled(one))
        lost = [one for one in some if is_lost(one)]
        for one in lost:
            self.assertIn("remembers more", one.status()["problem"])
        return lost

    def come_back(self, some):
        """As new ones."""
        for one in some:
            self.good.ctl("member", "remove", one.name)
            self.cluster.members.remove(one)
        for number in range(6, 6 + len(some)):
            self.cluster.add(number)
        self.assertEqual(self.good.status()["voters"], 5)
        self.allocate_some()
        self.cluster.settle()

    @fixture.slow
    def test_minority(self):
        """One is damaged, one has an old copy."""
        damaged, old = self.cluster.members[3:]
        self.put_back(self.copy([old]))
        damaged.stop()
        forget(damaged)
        self.start_without_vote([damaged])
        lost = self.start_old([old])
        self.allocate_some()
        for one in damaged, *lost:
            one.stop()
        self.come_back([damaged, *lost])
        journals.replay(journals.merge(self.cluster.written()))

    @fixture.slow
    def test_majority_damaged(self):
        """Without an intact majority, changes stop and queries continue. An intact registrar can
        then be recovered alone."""
        self.allocate_some()
        self.cluster.settle()
        number = next(self.numbers) - 1
        some = self.cluster.members[2:]
        for one, hurt in zip(some, (damage, cut, forget)):
            one.stop()
            hurt(one)
            if hurt is not forget:  # else a repair would keep its vote
                forget(one)
        self.start_without_vote(some)
        self.nothing_new()
        self.assertTrue(uf.records(self.good.address, ".".join(reversed(str(number))), "TXT"))
        self.good.stop()
        self.good.ctl("recover", "--as-only-member", input=fixture.ZONE + "\n")
        self.good.start()
        self.allocate_some()

    @fixture.slow
    def test_majority_old(self):
        """A majority with stale state does not form a quorum. Once the others have exposed it, that
        holds even while they are down."""
        some = self.cluster.members[2:]
        self.put_back(self.copy(some))
        lost = self.start_old(some)
        journals.replay(
            journals.merge({one.name: journals.read(one.state) for one in self.cluster.members})
        )
        if len(lost) == len(some):
            self.nothing_new()
        for one in self.cluster.members:
            one.stop()
        if not lost:
            return
        for one in lost:
            one.launch()
        for one in lost:
            fixture.until("its warning", lambda one=one: is_lost(one))
        self.nothing_new(lost[:2])
        for one in lost:
            one.stop()
        self.good = lost[0]
        self.good.ctl("recover", "--as-only-member", input=fixture.ZONE + "\n")
        self.good.start()
        self.allocate_some()

    def nothing_new(self, some=None):
        for one in some or self.cluster.members[:2]:
            self.assertEqual(self.allocate(one), "SERVFAIL")
