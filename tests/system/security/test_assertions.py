"""A failed assertion in a rule fails only its request. The registrars are those of
tests/fault/planted_bug.c."""

import itertools
import os
import pathlib
import re
import unittest

from fixtures import api, cluster_fixture, fixture
from fixtures import update_fixture as uf

NUMBERS = [f"+4420794600{n:02}" for n in range(4)]
SERVFAIL = 2


def owner(number):
    return ".".join(reversed(number[1:]))


@fixture.slow
class PlantedBug(unittest.TestCase):
    def setUp(self):
        config = pathlib.Path(fixture.Options.builddir, "config.h")
        if config.exists() and "#define ENABLE_DEBUG" in config.read_text():
            self.skipTest("a debug build aborts")
        self.addCleanup(fixture.take_failed_assertions)
        self.cluster, programs = cluster_fixture.Cluster(0), fixture.scratch()
        for name in "tests/fault/e164d", "e164ctl":
            os.symlink(fixture.program(name), f"{programs}/{os.path.basename(name)}")
        for name in "r1", "r2", "r3":
            one = cluster_fixture.registrar(name)
            one.builddir = programs
            self.cluster.admit(one)
        self.addCleanup(self.cluster.stop)
        self.leader = self.cluster.leader()
        self.follower = next(one for one in self.cluster.members if one is not self.leader)
        self.keys = {}
        for ocn in "A", "B":
            self.keys[ocn] = pathlib.Path(programs, f"{ocn}.key")
            self.keys[ocn].write_text(
                self.follower.ctl("key", "add", ocn, "--role", "carrier", "--ocn", ocn).stdout
            )
        self.follower.ctl("pool", "open", "+44", "--digits", 12)
        self.by("A", "allocate", *NUMBERS, "route=sip:{number}@a.example")

    def by(self, ocn, *words, **how):
        return self.follower.remote(self.keys[ocn], *words, **how)

    def update(self, registrar, cnam):
        made = uf.message(uf.Key.of_file(self.keys["A"]))
        made.add(owner(NUMBERS[0]), 300, "TXT", f"cnam={cnam}")
        return uf.send(registrar.address, made).rcode

    def failures(self, registrar):
        metrics = registrar.ctl("metrics").stdout
        return int(re.search(r"(?m)^e164d_assertion_failures_total (\d+)", metrics)[1])

    def test_each_channel_gets_an_error_and_the_cluster_goes_on(self):
        for one in self.cluster.members:
            self.assertEqual(self.update(one, "BUG"), "SERVFAIL")
        client = api.Client(self.follower, self.keys["A"].read_text())
        refusal = client.refusal("PATCH", f"/v1/numbers/{NUMBERS[0]}", {"cnam": "BUG"})
        self.assertEqual(refusal, (409, "failed"))
        self.assertEqual((self.failures(self.leader), self.failures(self.follower)), (4, 0))
        self.assertIn("[assertions]", self.leader.ctl("check", expect=1).stdout)
        self.assertRegex(self.leader.log_text(), r"event=assertion-failed .*planted_bug.c")

        # The registrar that gets an import rehearses it.
        sheet = f"number,cnam\n{NUMBERS[1]},FINE\n{NUMBERS[2]},BUG\n"
        done = self.by("A", "import", "--assignments", "--format=csv", "-", input=sheet, expect=1)
        self.assertIn("an internal error in e164d", done.stdout + done.stderr)
        self.assertEqual(self.failures(self.follower), 1)

        self.assertEqual(self.update(self.follower, "ANN"), "NOERROR")
        self.cluster.settle()
        for one in self.cluster.members:
            names = [one.show(number).get("cnam") for number in NUMBERS]
            self.assertEqual(names, ["ANN", None, None, None])
        self.assertTrue(fixture.take_failed_assertions())

    def test_other_orders_complete(self):
        for number, cnam in zip(NUMBERS, ("LATER", "BO", "LATER", "DI")):
            self.by("B", "port", number, f"cnam={cnam}", "route=sip:b@b.example", "--due", "4s")
            self.by("A", "port", "approve", number)
        fixture.until("the ports", lambda: list(map(self.follower.holder, NUMBERS)) == list("ABAB"))
        self.assertGreater(self.failures(self.leader), 0)
        self.by("B", "port", "cancel", NUMBERS[0])

    def test_the_leader_does_not_grow(self):
        key, sizes, ids = uf.Key.of_file(self.keys["A"]), [], itertools.count()
        made = uf.message()
        made.add(owner(NUMBERS[0]), 300, "TXT", "cnam=BUG")
        body = made.to_wire()[2:]  # dnspython would take most of the time to build and parse each
        for count in 200, 10000 if fixture.Options.is_long else 2000:
            for _ in range(count):
                signed = uf.sign(next(ids).to_bytes(2) + body, key)
                self.assertEqual(uf.exchange(self.leader.address, signed)[3] & 15, SERVFAIL)
            sizes.append(self.leader.memory())
        self.assertEqual(self.failures(self.leader), next(ids))
        self.assertLess(sizes[1] - sizes[0], 8 << 20)
        for one in self.cluster.members:
            self.assertEqual(uf.rcode(one.address, owner(NUMBERS[0]), "NAPTR"), "NOERROR")
