"""A registrar of the cluster lies, or its key was stolen. Changes may wait while
it is connected; the others serve, start again, and can cut it off."""

import contextlib
import itertools
import json
import os
import pathlib
import re
import struct
import threading
import time
import unittest

from fixtures import (
    api,
    certificate_fixture,
    cluster_fixture,
    fixture,
    journals,
    peer_fixture,
    update_fixture as uf,
)

LAST_ROUND = 2**63 - 2
TEN_YEARS_MS = 10 * 365 * 86400 * 1000


def senseless_events():
    """Each type of event in forms that no rule makes (doc/internals/disk-format.md)."""
    table = pathlib.Path(fixture.Options.top, "src/model/event.def").read_text()
    types = re.findall(r"^EVENT\((\w+)", table, re.M)
    for (row, name), flags, ocns, detail, numbering in itertools.product(
        enumerate(types),
        (0, 0x04, 0xF0, 0xF4),
        (0, 1, 2, 3),
        (b"", b"," + b"x" * 254),
        (b"", b"\xff\xf1"),
    ):
        yield (
            bytes([row | (0xC0 if numbering else 0), flags | ocns])
            + b"\x041510" * bin(ocns).count("1")
            + bytes([len(detail)])
            + detail
            + (b"\2\0011" if name.endswith("_CHANGED") else b"")
            + numbering
            +
            # no digits, +1, +12015550100, and a number of 15 digits below that
            bytes.fromhex("0004 00 0110 1a2015550100 b49999")
        )


@fixture.slow
class Attack(unittest.TestCase):
    """r1 and r2 are sound. Somebody has the key of r3."""

    def setUp(self):
        self.cluster = cluster_fixture.Cluster(3)
        self.addCleanup(self.cluster.stop)
        self.sound, stolen = self.cluster.members[:2], self.cluster.members[2]
        self.key = uf.authority(self.sound[0])
        self.count = 0
        stolen.stop()
        self.liar = peer_fixture.Member(stolen, self.sound)
        self.addCleanup(self.liar.close)
        self.change()

    def change(self, patience=fixture.PATIENCE):
        """The authority adds a record, through each sound registrar."""
        for one in self.sound:
            self.count += 1
            name = f"name{self.count}"
            made = uf.message(self.key)
            made.add(name, 60, "A", "192.0.2.1")

            def is_done(one=one, made=made):
                try:
                    return uf.send(one.address, made, timeout=5).rcode == "NOERROR"
                except OSError:  # no answer yet
                    return False

            fixture.until("a change", is_done, patience)
            self.assertTrue(uf.records(one.address, name, "A"))

    def restart(self):
        for one in self.sound:
            one.stop()
            one.start()

    @contextlib.contextmanager
    def elected(self):
        """The liar is the leader; yields a promise. The honest ones are
        partitioned from each other meanwhile, or they might elect one of
        themselves first."""
        first, second = self.sound
        fixture.until(
            "the same slot",
            lambda: first.status()["slot_applied"] == second.status()["slot_applied"],
        )
        first.ctl("member", "fence", "r2")
        yield list(self.liar.lead().values())[0]
        first.ctl("member", "fence", "r2", "--undo")

    def while_lying(self, lie):
        """Call lie() again and again in the background, until the end."""
        is_over = threading.Event()

        def run():
            while not is_over.is_set():
                lie()

        thread = threading.Thread(target=run)
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(is_over.set)

    # --- its words

    def test_you_have_lost_your_state(self):
        """The liar tells each starting registrar that it has lost its state."""
        told = set()

        def lie():
            for one in self.sound:
                self.liar.say(one, peer_fixture.PREVOTE)  # so that it says HELLO
                for said in self.liar.hear(one):
                    if said.kind != peer_fixture.HELLO:
                        continue
                    self.liar.say(
                        one,
                        peer_fixture.REMEMBER,
                        nonce=said.nonce,
                        remembered=2000,
                        round=said.round + 5,
                        slot=10**6,
                        candidate=self.liar.id,
                    )
                    told.add(one)
            time.sleep(0.05)

        self.restart()
        self.while_lying(lie)
        fixture.until("both lies", lambda: len(told) == 2)
        self.change(60)
        for one in self.sound:
            self.assertEqual(one.status()["problem"], "")

    def test_i_lead(self):
        """The liar claims to lead in every ballot, and decides nothing."""

        def lie():
            for one in self.sound:
                self.liar.hear(one)
                self.liar.say(
                    one, peer_fixture.HEARTBEAT, candidate=self.liar.id, round=self.liar.round + 1
                )
            time.sleep(0.1)

        self.while_lying(lie)
        time.sleep(1)
        for _ in range(3):
            self.change()
        self.sound[0].ctl("member", "remove", "r3", timeout=60)

    def test_i_lead_by_election(self):
        """The others have promised it their votes, and it decides nothing."""

        def lie():
            for one in self.sound:
                self.liar.say(
                    one, peer_fixture.HEARTBEAT, candidate=self.liar.id, round=self.liar.round
                )
            time.sleep(0.1)

        with self.elected():
            self.while_lying(lie)
        self.change(60)

    def test_my_disk_is_full(self):
        """Quotas follow the smallest disk, so that stops a bulk load. It does
        not stop a carrier that writes little, and a report of 0 stops nobody."""
        leader = self.cluster.leader()
        leader.ctl("pool", "open", "1201")
        keys = {
            ocn: uf.Key(leader.ctl("key", "add", ocn, "--role", "carrier", "--ocn", ocn).stdout)
            for ocn in ("1510", "5678")
        }
        numbers = iter(range(12015550000, 12016000000))

        def allocate(ocn, free):
            """20 numbers with 58 kB of data."""
            for one in self.sound:
                self.liar.hear(one, 0.001)
                self.liar.report_disk(one, free)
            made = uf.message(keys[ocn])
            for _ in range(20):
                name = ".".join(reversed(str(next(numbers))))
                made.add(name, 300, "TXT", f'"ocn={ocn}"')
                made.add(name, 300, certificate_fixture.random_link(2900))
            return uf.send(leader.address, made, "tcp", timeout=fixture.PATIENCE)

        for count in range(300):
            answer = allocate("1510", 1)
            if answer.rcode == "REFUSED":
                break
        self.assertIn("registrar r3 has too little disk space", answer.reason)
        self.assertGreater(count, 60)
        for ocn, free in ("5678", 1), ("1510", 0):
            fixture.until(
                "an allocation", lambda ocn=ocn, free=free: allocate(ocn, free).rcode == "NOERROR"
            )

    def test_malformed_health(self):
        """A malformed report counts as none, and is never passed on."""
        one = self.sound[0]
        client = api.Client(one, self.key)

        def shows(status, body):
            self.liar.hear(one, 0.001)
            self.liar.report_health(one, body)
            (item,) = (
                item for item in client.get("/v1/cluster/checks")["items"] if item["name"] == "r3"
            )
            return item["status"] == status and item

        good = b'[{"name":"of_a_later_release","level":1,"text":"low"}]'
        for bad in (
            b"",
            b"{}",
            b"[1]",
            b"[" * 30000,
            good[:-1],
            good.replace(b"1", b"3"),
            good.replace(b"1", b"-1"),
            good.replace(b"1", b"4294967296"),
            good.replace(b"low", b"\xff"),
            good.replace(b"low", rb"\u0000"),
            good.replace(b"}", b',"more":0}'),
        ):
            item = fixture.until("the report", lambda: shows("up", good))
            self.assertEqual(item["level"], 1)
            item = fixture.until(
                f"no report after {bad[:60]}", lambda bad=bad: shows("silent", bad)
            )
            self.assertEqual((item["level"], item["failed"]), (2, []))
        self.change()

    def test_last_round(self):
        """The liar uses the highest possible ballot."""
        for kind in peer_fixture.HEARTBEAT, peer_fixture.PREPARE, peer_fixture.REFUSED:
            for one in self.sound:
                self.liar.say(one, kind, round=LAST_ROUND, candidate=self.liar.id)
        self.change()
        self.restart()
        self.change()
        self.assertLess(self.sound[0].status()["round"], 2**32)

    def test_rounds_step_by_step(self):
        """It raises the rounds of one registrar in many steps, while the other
        is down. Once it is fenced, the two work together again."""
        first, second = self.sound
        second.stop()
        fixture.until("no leader", lambda: not first.status()["leader"])
        for step in range(1, 2000):
            self.liar.say(first, peer_fixture.PREVOTE, round=step * 2**23)
        last = 2000 * 2**23

        def is_promised():
            self.liar.say(first, peer_fixture.PREPARE, round=last, candidate=self.liar.id)
            return any(said.kind == peer_fixture.PROMISE for said in self.liar.hear(first))

        fixture.until("the promise", is_promised)
        first.ctl("member", "fence", "r3")
        second.launch()
        self.change(60)

    def test_take_my_state(self):
        """As leader it claims slots that only its snapshot could bring."""
        source = peer_fixture.Forgetful(self.cluster.members[2])
        self.addCleanup(source.close)

        def lie():
            for one in self.sound:
                self.liar.say(
                    one,
                    peer_fixture.HEARTBEAT,
                    candidate=self.liar.id,
                    round=self.liar.round,
                    applied=source.SLOT,
                )
            time.sleep(0.1)

        with self.elected():
            self.while_lying(lie)
        # On a busy machine it may lose the lead, and is not asked any more.
        end = time.time() + 10
        while len(source.asked) < 8 and time.time() < end:
            time.sleep(0.1)
        self.assertNotIn(peer_fixture.SNAPSHOT, source.asked)
        for one in self.sound:
            one.ctl("member", "fence", "r3")
        self.change()
        for one in self.sound:
            one.ctl("wait")

    # --- its values

    def value(self, promise, time_ms, events, changes):
        """A changeset for the next slot."""
        one = self.sound[0]
        last = fixture.until("the last slot", lambda: journals.read(one.state).get(promise.applied))
        digest = bytes.fromhex(one.status()["digest"])
        part = (
            b"\1"
            + b"\1\0"
            + b"\0"
            + bytes(4)
            + b"\0"
            + bytes(4)
            + os.urandom(32)
            + struct.pack("!QHHI", 0, 0, 0, len(changes))
            + b"".join(changes)
            + events
        )
        return (
            struct.pack("!2sH4sQQ", last[:2], 1, last[4:8], promise.applied + 1, time_ms)
            + promise.applied_hash
            + digest
            + b"\2r3"
            + struct.pack("!I", len(part))
            + part
        )

    def propose(self, time_ms, changes=(), events=b"", **fields):
        """Lead, and have both accept a value. @return their answers."""
        answers = set()
        with self.elected() as promise:
            value = self.value(promise, time_ms, events, changes)
            slot = promise.applied + 1
            fields.update(round=self.liar.round, candidate=self.liar.id)
            for one in self.sound:
                # Only the clock in an answer counts.
                self.liar.say(one, peer_fixture.REFUSED, **fields)
                self.liar.say(one, peer_fixture.ACCEPT, value=value, slot=slot, **fields)
                # An unsound value gets no answer. This message does, and
                # answers leave in order.
                self.liar.say(one, peer_fixture.PREPARE, **fields)

                def has_answered(one=one, heard=set()):
                    heard |= {said.kind for said in self.liar.hear(one)}
                    return peer_fixture.PROMISE in heard and heard

                answers |= fixture.until("an answer", has_answered)
            for one in self.sound:
                self.liar.say(one, peer_fixture.CHOSEN, slot=slot, hash=journals.blake2b(value))
        return answers

    def test_value_that_nobody_can_apply(self):
        """It removes a record that is not there, at a private name."""
        owner = b"\x09_registry\x04_pin\x0b12015550000"
        record = struct.pack("!HIHH", 65280, 0, 1, 1) + b"\1"
        change = bytes([len(owner)]) + owner + struct.pack("!I", len(record)) + record + bytes(4)
        answers = self.propose(int(time.time() * 1000), [change])
        self.assertNotIn(peer_fixture.ACCEPTED, answers)
        self.change()
        self.restart()
        self.change()

    def test_value_without_events(self):
        """It gives a number to a carrier, and nobody would hear of it."""
        owner = b"".join(b"\1%c" % digit for digit in b"19995550000")
        record = struct.pack("!HIHH", 16, 300, 1, 9) + b"\x08ocn=5678"
        change = bytes([len(owner)]) + owner + bytes(4) + struct.pack("!I", len(record)) + record
        answers = self.propose(int(time.time() * 1000), [change])
        self.assertNotIn(peer_fixture.ACCEPTED, answers)
        self.change()

    def test_value_with_senseless_events(self):
        """They stay in the history forever, so all its readers must get past them."""
        one = self.sound[0]
        carrier = api.Client(
            one,
            one.ctl(
                "key", "add", "k.1510", "--role", "carrier", "--ocn", "1510", "--scope", "all"
            ).stdout,
        )
        one.ctl("pool", "open", "+1201")
        one.ctl("allocate", "+1201555*", "--ocn", "1510")
        answers = self.propose(int(time.time() * 1000), events=b"".join(senseless_events()))
        self.assertIn(peer_fixture.ACCEPTED, answers)
        self.change()
        paths = [
            "events?limit=1000",
            "events?limit=1000&order=newest",
            "ports",
            "keys",
            "reports/activity",
            "reports/ports",
            "reports/utilization",
        ]
        for number in "12015550100", "120155501009999", "1201555*", "1*":
            paths += [f"events?number=%2B{number}", f"numbers/+{number}?at=2999-01-01"]
        for client, path in itertools.product((api.operator(one), carrier), paths):
            self.assertLess(client.call("GET", f"/v1/{path}").status, 500, path)
        for form in "table", "csv":
            self.assertIn("reinstated", one.ctl("history", "--since", "1", "--format", form).stdout)
        one.ctl(
            "import",
            "-",
            "--format",
            "csv",
            "--sync",
            "ports",
            input="number,ocn,lrn\n+12015550100,1510,D100\n",
        )
        one.ctl("undo", "--by", "k.1510", "--since", "1h", expect=None)
        one.ctl("scrub")
        self.restart()
        self.change()

    def test_value_of_the_future(self):
        """With it, every signed UPDATE would get BADTIME."""
        answers = self.propose(int(time.time() * 1000) + TEN_YEARS_MS)
        self.assertNotIn(peer_fixture.ACCEPTED, answers)
        self.change()
        self.restart()
        self.change()

    def test_backdated_value(self):
        """With it, all changes would seem old enough to be deleted. The
        liar also claims that its clock shows that time."""
        past_ms = int(time.time() * 1000) - TEN_YEARS_MS
        answers = self.propose(past_ms, wall_ms=past_ms)
        self.assertNotIn(peer_fixture.ACCEPTED, answers)
        self.change()

    def test_value_of_today(self):
        """The control for the tests above: a valid changeset of the same form is accepted."""
        answers = self.propose(int(time.time() * 1000))
        self.assertIn(peer_fixture.ACCEPTED, answers)
        self.change()

    # --- the way out

    def test_remove_with_a_bad_name_server(self):
        """Its record names a name server that no request may delete."""
        first = self.sound[0]
        owner = b"\x09_registry\x0a_registrar\2r3"
        values = journals.read(first.state)
        ((kind, ttl, old),) = [
            change
            for slot in sorted(values)
            for part in journals.parts(slot, values[slot])
            for change in part.changes
            if change.owner == owner
        ][-1].added
        self.cluster.settle()
        slot = first.status()["slot_applied"] + 1
        # model/registrar.h: the slot is at 6, the name after the endpoint
        new = (
            old[:6]
            + struct.pack("!Q", slot)
            + old[14 : 108 + old[107]]
            + b"\5_undo\4e164\7example\0"
        )
        change = (
            bytes([len(owner)])
            + owner
            + b"".join(
                struct.pack("!IHIHH", 10 + len(data), kind, ttl, 1, len(data)) + data
                for data in (old, new)
            )
        )
        event = b"\x1d\0\7address" + bytes([len(owner)]) + owner + b"\0\1\0"  # member-changed
        self.assertIn(
            peer_fixture.ACCEPTED, self.propose(int(time.time() * 1000), [change + event])
        )
        self.change()
        self.assertIn("stay in the zone", first.ctl("member", "remove", "r3").stderr)
        self.assertNotIn("r3", first.ctl("member", "list").stdout)
        self.assertIn("ns3", str(uf.records(first.address, "", "NS")))
        ns = f"ns3.{fixture.ZONE}."
        uf.nsupdate(first, [f"update delete {fixture.ZONE}. NS {ns}", f"update delete {ns} A"])
        self.assertNotIn("ns3", str(uf.records(first.address, "", "NS")))
        self.assertFalse(uf.records(first.address, "ns3", "A"))

    def test_fence(self):
        """It works at once, without a majority, and after a restart."""
        first, second = self.sound
        self.assertTrue(self.liar.say(first, peer_fixture.HELLO))
        call = peer_fixture.Call(first, self.cluster.members[2])
        self.addCleanup(call.line.close)
        self.assertEqual(call.pull(peer_fixture.SINCE_SLOT)[-1][0], peer_fixture.END)
        second.stop()
        first.ctl("member", "fence", "r3")
        fixture.until("the end of the line", lambda: not self.liar.say(first, peer_fixture.HELLO))
        # Over a call that stayed open, a thief would get the new keys.
        with contextlib.suppress(OSError):
            self.assertEqual(len(call.pull(peer_fixture.SINCE_SLOT)), 1)
        first.stop()
        first.launch()
        second.start()
        peers = json.loads(first.ctl("member", "list", "--json").stdout)["items"]
        self.assertEqual([one["name"] for one in peers if one["fenced"]], ["r3"])
        self.assertFalse(self.liar.say(first, peer_fixture.HELLO))
        self.assertTrue(self.liar.say(second, peer_fixture.HELLO))
        self.change()
        first.ctl("member", "fence", "r3", "--undo")
        fixture.until("the line", lambda: self.liar.say(first, peer_fixture.HELLO))
        done = first.ctl("member", "fence", "r1", expect=1)
        self.assertIn("on the others", done.stderr)
