"""A flipped bit is found by a scrub or by the start, and is repaired from the
registrar's other files or from a peer. Nothing acknowledged is lost, and the
registrar keeps its vote unless the damage may hide a promise."""

import concurrent.futures
import glob
import itertools
import json
import os
import re
import shutil
import threading
import unittest

from fixtures import api, cluster_fixture, fixture
from fixtures.damage import flip


def flip_change(one, text):
    """Flip a bit of the change that has this text."""
    for path in glob.glob(f"{one.state}/journal/*.seg"):
        with open(path, "rb") as file:
            offset = file.read(1 << 20).find(text.encode())
        if offset >= 0:
            return flip(path, offset)
    raise fixture.Failure(f"no change with {text}")


def flip_middle(one, name):
    path = os.path.join(one.state, name)
    flip(path, os.path.getsize(path) // 2)


def launch_unreadable(one, name, error="EIO"):
    """Start it. Reads of this file fail, until the file is replaced."""
    path, bad = f"{one.state}/{name}", f"{fixture.scratch()}/bad"
    shutil.move(path, bad)
    os.symlink(bad, path)
    one.child = fixture.spawn(
        [
            "strace",
            "-D",
            "-f",
            "-o",
            os.devnull,
            "-P",
            bad,
            "-e",
            "trace=read,pread64",
            "-e",
            f"inject=read,pread64:error={error}",
            fixture.program("e164d"),
            "--config",
            one.config,
        ],
        one.log,
        env={**os.environ, "LSAN_OPTIONS": "detect_leaks=0"},
    )


def check(one):
    """The level and the text of the check."""
    checks = json.loads(one.ctl("check", "--json", expect=None).stdout)
    found = next(row for row in checks["checks"] if row["name"] == "scrub")
    return found["level"], found["text"]


def add_keys(one, *names):
    for name in names:
        one.ctl("key", "add", name, "--role", "transfer")


@fixture.slow
class Cluster(unittest.TestCase):
    def setUp(self):
        self.cluster = cluster_fixture.Cluster(3)
        self.addCleanup(lambda: [one.kill() for one in self.cluster.members])
        self.first, _, self.one = self.cluster.members
        add_keys(self.first, "flipme", "second", "third")
        self.cluster.settle()

    def assert_repaired(self, what):
        self.assertRegex(self.one.ctl("scrub").stdout, what + ".*repaired")
        self.assertEqual(check(self.one)[0], 1)
        self.assertIn("no corruption", self.one.ctl("scrub").stdout)
        self.assertEqual(check(self.one), (0, ""))

    def wait_for_history(self):
        fixture.until("all slots", lambda: self.one.status()["slot_first"] == 1)

    def assert_votes(self):
        """It has all changes again, and none is decided without it."""
        self.wait_for_history()
        self.one.ctl("history", "--raw", "--since", "1")
        self.cluster.members[1].stop()
        self.one.ctl("wait")
        fixture.until(
            "a change", lambda: self.one.ctl("pool", "open", "1201", expect=None).returncode == 0
        )
        self.cluster.settle()
        self.assertIn("flipme", self.one.ctl("key", "list").stdout)

    def test_running(self):
        """Each file in turn."""
        self.wait_for_history()
        flip_middle(self.one, "snapshot")
        self.assert_repaired("snapshot")
        flip_middle(self.one, "image")
        self.assert_repaired("image")
        flip_change(self.one, "flipme")
        self.assert_repaired("journal")
        self.assertEqual(self.one.log_text().count("event=ready"), 1)
        flip(f"{self.one.state}/store/changes.db", 100)
        self.assertIn("restart e164d", self.one.ctl("scrub", expect=1).stdout)
        self.one.stop()
        self.one.start()
        self.assert_repaired("store")
        self.assert_votes()

    def test_stopped(self):
        """The journal, and the store as well: only a peer has the state."""
        self.one.stop()
        flip_change(self.one, "flipme")
        flip_middle(self.one, "store/records.db")
        self.one.start()
        self.assert_repaired("00000002.seg")
        self.assert_votes()

    def test_unreadable(self):
        """EIO is corruption. Another error changes nothing."""
        self.one.stop()
        for name in "store/time.db", "journal/00000002.seg":
            launch_unreadable(self.one, name, "EACCES")
            self.assertEqual(self.one.child.wait(fixture.PATIENCE), 1)
            path = f"{self.one.state}/{name}"
            shutil.move(os.readlink(path), path)
            launch_unreadable(self.one, name)
            self.one.ctl("wait")
            self.assert_repaired("Input/output error")
            self.one.stop()
        self.one.start()
        self.assert_votes()

    def test_promise_may_be_lost(self):
        """It follows without a vote, and check tells how to get that back."""
        self.one.stop()
        os.remove(f"{self.one.state}/journal-end")
        self.one.launch()
        fixture.until(
            "its warning",
            lambda: "e164ctl member remove r3" in self.one.ctl("check", expect=None).stdout,
        )
        add_keys(self.first, "later")
        self.cluster.settle()
        self.assertFalse(self.one.status()["handshake_done"])

        said = self.one.ctl("check", expect=None).stdout
        commands = re.search("run 'e164ctl (.*?)' and 'e164ctl (.*?)' on another registrar", said)
        self.first.ctl(*commands[1].split())
        invitation = self.first.ctl(*commands[2].split()).stdout.strip()
        self.one.kill()
        self.one.discard()
        self.one.ctl("join", "--invitation", invitation)
        self.one.start()
        fixture.until("its vote", lambda: self.first.status()["voters"] == 3)

    def test_rolled_back(self):
        """Only the store shows that journal and mark are old. No fetched state
        replaces it before the vote is given up."""
        state, old = self.one.state, os.path.join(fixture.scratch(), "old")
        self.one.stop()
        shutil.copytree(state, old)
        self.one.start()
        add_keys(self.first, "fourth", "fifth", "sixth")
        self.cluster.settle()
        self.one.stop()
        shutil.rmtree(f"{state}/journal")
        for name in "journal", "journal-end":
            shutil.move(f"{old}/{name}", f"{state}/{name}")
        os.mkdir(f"{state}/identity.new")  # it cannot give up the vote
        self.one.launch()
        self.assertEqual(self.one.child.wait(10 + fixture.PATIENCE), 1)
        self.assertFalse(os.path.exists(f"{state}/snapshot.fetched"))
        os.rmdir(f"{state}/identity.new")
        self.one.launch()
        fixture.until(
            "its warning",
            lambda: "e164ctl member remove r3" in self.one.ctl("check", expect=None).stdout,
        )

    def test_after_recover(self):
        """Healing crosses the skipped slots."""
        self.cluster.stop()
        one = self.first
        one.ctl("recover", "--as-only-member", input=fixture.ZONE + "\n")
        one.start()
        self.assertEqual(one.status()["slot_first"], 1)
        self.cluster.members[1:] = []
        self.one = self.cluster.add("r4")
        self.wait_for_history()
        add_keys(one, "recovered", "fifth", "sixth")
        self.cluster.settle()
        flip_change(one, "recovered")
        self.one = one
        self.assert_repaired("journal")
        self.wait_for_history()


@fixture.slow
class Alone(unittest.TestCase):
    def test_destroys_nothing(self):
        """The damaged segment goes, and the store has its changes."""
        one = fixture.Registrar()
        one.init("--ns", "ns1=127.0.0.1")
        one.start()
        add_keys(one, "flipme", "second")
        self.assertIn("no corruption", one.ctl("scrub").stdout)
        flip_change(one, "flipme")
        self.assertIn("repaired", one.ctl("scrub").stdout)
        self.assertEqual(check(one)[0], 1)
        self.assertEqual(one.status()["slot_first"], 1)
        os.remove(f"{one.state}/snapshot")  # the only other copy by now
        self.assertRegex(one.ctl("scrub").stdout, "snapshot.*repaired")
        one.stop()
        flip_middle(one, "store/records.db")
        one.launch()
        fixture.until("its start", lambda: "flipme" in one.ctl("key", "list", expect=None).stdout)
        one.stop()

    def test_recovers_from_store(self):
        """The start says what to do, and that loses nothing."""
        one = fixture.Registrar()
        one.init("--ns", "ns1=127.0.0.1")
        one.start()
        add_keys(one, "flipme", "second")
        one.stop()
        flip_change(one, "flipme")
        one.launch()
        self.assertEqual(one.child.wait(fixture.PATIENCE), 1)
        self.assertIn("e164ctl recover", one.log_text())
        recover = [
            fixture.program("e164ctl"),
            "--config",
            one.config,
            "recover",
            "--as-only-member",
        ]
        fixture.run(recover, input=fixture.ZONE + "\n")
        one.start()
        self.assertEqual(one.status()["slot_first"], 1)
        self.assertRegex(one.ctl("key", "list").stdout, "(?s)flipme.*second")
        one.stop()

    def test_recover_names_loss(self):
        """An intact store is enough, even if it is behind or the mark is lost."""
        one, old = fixture.Registrar(), os.path.join(fixture.scratch(), "old")
        one.init("--ns", "ns1=127.0.0.1")

        def assert_recovers(loss):
            done = one.ctl("recover", "--as-only-member", input=fixture.ZONE + "\n")
            self.assertRegex(done.stderr, loss)
            one.start()

        shutil.copytree(f"{one.state}/store", old)
        one.start()
        add_keys(one, "flipme", "second", "third")
        one.stop()
        flip_change(one, "flipme")
        shutil.rmtree(f"{one.state}/store")
        shutil.move(old, f"{one.state}/store")
        assert_recovers(r"slots \d+ to \d+ are lost")
        one.stop()
        shutil.copytree(f"{one.state}/store", old)
        one.start()
        add_keys(one, "kept")
        last = one.status()["slot_applied"]
        one.stop()
        os.truncate(f"{one.state}/journal-end", 0)
        shutil.rmtree(f"{one.state}/store")
        shutil.move(old, f"{one.state}/store")
        open(f"{one.state}/store/BROKEN", "w").close()
        self.assertIn(
            "store/BROKEN",
            one.ctl("recover", "--as-only-member", input=fixture.ZONE + "\n", expect=None).stderr,
        )
        os.remove(f"{one.state}/store/BROKEN")
        assert_recovers(f"any changes after slot {last} ")
        self.assertIn("kept", one.ctl("key", "list").stdout)
        one.stop()


@fixture.slow
class LastAnswers(unittest.TestCase):
    """The operator chooses when a sole registrar restarts to rebuild its store."""

    def setUp(self):
        self.one = one = fixture.Registrar()
        one.init("--ns", "ns1=127.0.0.1")
        self.addCleanup(one.start().stop)
        add_keys(one, "flipme", "second")
        one.ctl("allocate", "+442079460123", "--ocn", "A", "--force", "route=sip:jo@a.example")
        self.assertIn("no corruption", one.ctl("scrub").stdout)
        flip(f"{one.state}/store/time.db", 100)

    def test_changes_go_on_while_only_the_scrub_has_met_the_damage(self):
        one = self.one
        self.assertIn("restart e164d", one.ctl("scrub", expect=1).stdout)
        self.assertEqual(check(one)[0], 2)
        fixture.until("the metric", lambda: "\ne164d_disk_failed 1" in one.ctl("metrics").stdout)
        one.ctl("set", "+442079460123", "route=sip:jo@b.example")
        self.assertNotIn("event=stopping", one.log_text())
        one.stop()
        self.assertIn("repaired", one.start().ctl("scrub").stdout)
        self.assertIn("sip:jo@b.example", one.ctl("export", "--format", "zone").stdout)

    def test_no_restart_is_advised_if_the_store_cannot_be_rebuilt(self):
        flip_change(self.one, "flipme")
        said = self.one.ctl("scrub", expect=1).stdout
        self.assertIn("do not stop e164d", said)
        self.assertNotIn("restart", said)


class HealthyDisk(unittest.TestCase):
    def start(self):
        one = fixture.Registrar()
        one.init()
        self.addCleanup(one.start().stop)
        self.key = one.ctl("key", "add", "clerk", "--role", "carrier", "--ocn", "A").stdout
        one.ctl("pool", "open", "+44", "--digits", 12)
        one.ctl("allocate", "+44207946*", "--ocn", "A")
        return one

    def scrub_under_load(self, one, count):
        is_over = threading.Event()

        def repeat(call):
            client = api.Client(one, self.key)
            for i in itertools.takewhile(lambda _: not is_over.wait(0.004), itertools.count()):
                call(client, i)

        with concurrent.futures.ThreadPoolExecutor() as pool:
            loads = [
                pool.submit(repeat, call)
                for call in (
                    lambda client, i: client.ok(
                        "PATCH",
                        f"/v1/numbers/+44207946{i % 10000:04}",
                        {"route": f"sip:{i}@a.example"},
                    ),
                    # This makes the store write each change at once.
                    lambda client, i: client.get("/v1/ports?state=pending"),
                )
            ]
            try:
                for _ in range(count):
                    self.assertIn("no corruption", one.ctl("scrub").stdout)
            finally:
                is_over.set()
        for load in loads:
            load.result()

    @fixture.slow
    def test_a_write_in_progress_is_no_damage(self):
        """The files of a young registry shrink and grow most often."""
        registries, scrubs = (30, 10) if fixture.Options.is_long else (1, 5)
        for _ in range(registries):
            self.scrub_under_load(self.start(), scrubs)
            self.doCleanups()

    def test_a_zone_cache_that_a_power_cut_has_torn_is_no_damage(self):
        one = self.start()
        for keeps_size in False, True:
            for kept in 0, 1024:
                one.stop()
                path = f"{one.state}/image"
                size = os.path.getsize(path)
                os.truncate(path, kept)
                os.truncate(path, size if keeps_size else kept)
                self.assertIn("no corruption", one.start().ctl("scrub").stdout)
