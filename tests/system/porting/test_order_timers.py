"""Port orders complete by themselves: once, through a failover, in bulk, and
never because of an outage."""

import collections
import datetime
import os
import time
import unittest

import dns.message
import dns.query
import dns.rcode
import dns.tsig

from fixtures import api, cluster_fixture, fixture, hosts, update_fixture as uf


def name(number):
    return ".".join(reversed(str(number)))


def stamp(seconds):
    return datetime.datetime.fromtimestamp(seconds, datetime.timezone.utc).isoformat(
        timespec="milliseconds"
    )


class Base(unittest.TestCase):
    """The carrier L holds +1201555*, and G orders numbers in it."""

    size = 3

    def setUp(self):
        self.cluster = cluster_fixture.Cluster(self.size)
        self.addCleanup(self.cluster.stop)
        first = self.cluster.members[0]
        first.ctl("pool", "open", "1201")
        self.keys = {
            ocn: uf.Key(
                first.ctl("key", "add", f"k.{ocn}", "--role", "carrier", "--ocn", ocn).stdout
            )
            for ocn in "LGX"
        }
        self.keys["authority"] = uf.authority(first)
        self.send("authority", [("1201._pool", "consent-hours=1"), (f"*.{name(1201555)}", "ocn=L")])
        self.clock = hosts.Clock()

    def send(self, who, texts):
        made = uf.message(self.keys[who])
        for owner, text in texts:
            made.add(owner, 300, "TXT", f'"{text}"')
        self.assertEqual(uf.send(self.cluster.alive()[0].address, made, "tcp").rcode, "NOERROR")

    def order(self, numbers, due=None, who="G"):
        self.send(
            who,
            [
                *((name(one), "ocn=G") for one in numbers),
                ("_port", f"due={stamp(due)}" if due else "order"),
            ],
        )

    def query(self, who, number):
        made = dns.message.make_query(f"_port.{name(number)}.w.{fixture.ZONE}", "TXT")
        made.use_tsig(dns.tsig.Key(self.keys[who].name, self.keys[who].secret))
        got = dns.query.tcp(made, fixture.LOOPBACK, fixture.PATIENCE, self.cluster.members[0].port)
        if got.rcode() != 0:
            return dns.rcode.to_text(got.rcode())
        return dict(one.strings[0].decode().split("=") for one in got.answer[0])

    def approve(self, number):
        """The whole order that has this number."""
        owner, order = f"_port.{name(number)}", self.query("L", number)
        self.send("L", [(owner, "approve"), (owner, f"id={order['id']}")])

    def events(self, kind):
        """Number and slot of each."""
        client, found, cursor = api.operator(self.cluster.alive()[0]), [], ""
        while items := (page := client.get(f"/v1/events?type={kind}&limit=1000{cursor}"))["items"]:
            found += [(int(one["number"]), one["slot"]) for one in items]
            cursor = f"&cursor={page['next']}"
        return found

    def restart(self, ahead):
        self.cluster.stop()
        self.clock.set(ahead)
        for one in self.cluster.members:
            one.child = fixture.spawn(
                [fixture.program("e164d"), "--config", one.config],
                one.log,
                env={**os.environ, **self.clock.env},
            )
        for one in self.cluster.members:
            one.ctl("wait")

    def slot(self):
        return self.cluster.alive()[0].status()["slot_applied"]


class Alone(Base):
    size = 1

    def test_a_signed_query_shows_the_order_to_both_carriers(self):
        number = 12015551234
        self.assertEqual(
            [self.query(who, number) for who in "LGX"], ["NXDOMAIN", "REFUSED", "REFUSED"]
        )
        self.order([number, number + 1], time.time() + 3600)
        shown = self.query("G", number)
        self.assertEqual(self.query("L", number), shown)
        self.assertEqual(self.query("X", number), "REFUSED")
        self.assertEqual(
            [shown[key] for key in ("state", "from", "to", "size")], ["pending", "L", "G", "2"]
        )
        self.approve(number)
        self.assertEqual(self.query("authority", number)["proof"], "approval")

    def test_claimant_and_notes_are_erased_30_days_after_the_order_closed(self):
        number, day = 12015551234, 86400
        self.send("G", [(name(number), "ocn=G"), ("_port", "claimant=Ada"), ("_port", "note=soon")])
        shown = self.query("L", number)
        self.assertEqual((shown["claimant"], shown["note-1"]), ("Ada", "G: soon"))
        self.approve(number)
        self.restart(31 * day)
        registrar = self.cluster.members[0]
        self.assertIn("Ada", registrar.ctl("port", "show", number).stdout)  # the clock may be wrong
        registrar.ctl("clock", "accept")
        fixture.until(
            "the erasure", lambda: "Ada" not in registrar.ctl("port", "show", number).stdout
        )

    def test_orders_say_that_they_are_held_after_an_outage(self):
        hour, now = 3600, time.time()
        late, soon, distant, silent = range(12015550001, 12015550005)
        for number, hours in (late, 1), (soon, 26), (distant, 48):
            self.order([number], now + hours * hour)
            self.approve(number)
        self.order([silent])
        self.restart(24 * hour)
        registrar = self.cluster.members[0]
        client = api.operator(registrar)

        def listed(query):
            return {
                int(one["numbers"][0]): one for one in client.get("/v1/ports?" + query)["items"]
            }

        def held():
            steps = {number: one["next"] for number, one in listed("state=open").items()}
            return {
                number: one["held_until"] for number, one in steps.items() if "held_until" in one
            }

        self.assertCountEqual(held(), [late, soon, silent])
        until = datetime.datetime.fromisoformat(held()[late]).timestamp()
        self.assertAlmostEqual(until, now + 30 * hour, delta=300)
        self.assertEqual(list(listed("only=overdue")), [late])
        (kind,) = client.get("/v1/attention")["kinds"]
        self.assertEqual((kind["kind"], kind["count"]), ("port-overdue", 1))
        self.assertRegex(
            registrar.ctl("port", "show", late).stdout,
            r"(?s)confirmed and held after an outage.*, overdue.*Held until .*clock accept",
        )
        registrar.ctl("clock", "accept")
        fixture.until("the port", lambda: self.events("ported"))
        self.assertEqual((held(), listed("only=overdue")), ({}, {}))

    @fixture.slow
    def test_silence_confirms_after_an_hour_of_uptime(self):
        self.send("L", [(name(12015550002), "cnam=In use")])
        self.order([12015550001, 12015550002, 12015550003])
        for minutes in range(8, 57, 8):
            slot = self.slot()
            self.restart(60 * minutes)
            fixture.until("a heartbeat", lambda: self.slot() > slot)
        self.assertEqual(self.events("port-confirmed"), [])
        self.restart(60 * 61)
        fixture.until("the port", lambda: self.events("ported"))
        self.assertEqual(
            api.operator(self.cluster.members[0]).get("/v1/reports/ports")["items"],
            [
                {
                    "losing": "L",
                    "gaining": "G",
                    "outcome": "completed",
                    "reason": "timer",
                    "orders": 1,
                    "numbers": 3,
                    "unassigned": 2,
                }
            ],
        )

    @fixture.slow
    def test_orders_that_are_due_together_leave_room_for_others(self):
        due = time.time() + 1800
        for number in range(12015550000, 12015550500):
            self.order([number], due, "authority")
        self.restart(1800)
        fixture.until("all ports", lambda: len(self.events("ported")) == 500)
        self.assertLessEqual(
            max(collections.Counter(slot for _, slot in self.events("ported")).values()), 64
        )


@fixture.slow
class Three(Base):
    def test_the_leader_is_killed_at_the_due_time(self):
        numbers = range(12015550000, 12015551000)
        leader = self.cluster.leader()
        due = time.time() + 4
        self.order(numbers, due)
        self.approve(numbers[500])
        time.sleep(max(0, due - time.time()))
        leader.kill()
        fixture.until("the port", lambda: self.events("ported"))
        leader.start()
        self.cluster.settle()
        self.assertEqual([one for one, _ in self.events("ported")], list(numbers))

    def test_a_week_of_downtime_is_no_consent(self):
        self.order([12015550001])
        self.order([12015550002], time.time() + 86400)
        self.approve(12015550002)
        slot = self.slot()
        self.restart(7 * 86400)
        fixture.until("a heartbeat", lambda: self.slot() > slot)
        self.assertEqual(self.events("ported"), [])  # the clocks may be wrong
        for one in self.cluster.members:
            one.ctl("clock", "accept")
        fixture.until("the approved port", lambda: self.events("ported"))
        self.assertEqual([one for one, _ in self.events("port-confirmed")], [12015550002])
