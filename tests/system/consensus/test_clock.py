"""A wrong wall clock decides nothing irreversible, and is not for ever."""

import datetime
import itertools
import json
import os
import signal
import time
import unittest

import dns.tsig

from fixtures import api, cluster_fixture, fixture, hosts, update_fixture as uf

YEAR = 365 * 86400


def clock_check(registrar):
    """The level of the check `clock`."""
    done = registrar.ctl("check", "--json", expect=None)
    return next(one["level"] for one in json.loads(done.stdout)["checks"] if one["name"] == "clock")


class Base(unittest.TestCase):
    size = 3

    def setUp(self):
        self.clock = hosts.Clock()
        self.cluster = cluster_fixture.Cluster(self.size)
        self.addCleanup(self.cluster.stop)
        self.members = self.cluster.members
        self.first = self.members[0]
        self.key = uf.authority(self.first)

    def restart(self, members):
        for one in members:
            one.stop()
        for one in members:
            one.child = fixture.spawn(
                [fixture.program("e164d"), "--config", one.config],
                one.log,
                env={**os.environ, **self.clock.env},
            )
        for one in members:
            one.ctl("wait")

    def checks_turn(self, level, members):
        fixture.until(
            f"the check is {level}", lambda: all(clock_check(one) == level for one in members)
        )

    def change(self, name):
        """The bytes of a signed change that succeeds only once."""
        message = uf.message()
        message.absent(name)
        message.add(name, 300, "TXT", "here")
        return uf.sign(message.to_wire(), self.key)

    def send(self, data):
        return uf.send_bytes(self.first.address, data).rcode

    def assert_is_now(self, time_ms):
        self.assertAlmostEqual(time_ms / 1000, time.time(), delta=3600)


@fixture.slow
class Cluster(Base):
    def test_all_jump(self):
        """The registrars keep their time until the clocks are back."""
        self.restart(self.members)
        day = time.strftime("%F", time.gmtime(time.time() + YEAR / 2))
        self.first.ctl(
            "import",
            "-",
            "--format",
            "zone",
            input=(f'3.2.1.0.5.5.5.1.0.2.1 300 TXT "aging-until={day}"\n'),
        )
        for one in self.members:
            one.ctl("clock", "accept")
        self.clock.set(YEAR)
        self.checks_turn(2, self.members)
        time.sleep(4)  # to follow each other's clocks would take them 3 s
        self.first.ctl("pool", "open", "12")
        status = self.first.status()
        self.assert_is_now(status["last_change_ms"])
        self.assertEqual((status["aging"], status["slot_first"]), (1, 1))
        self.assertEqual([clock_check(one) for one in self.members], [2] * 3)
        self.clock.set(0)
        self.checks_turn(0, self.members)

        # One that starts with a wrong clock needs no operator.
        self.clock.set(YEAR)
        self.restart([self.first])
        self.checks_turn(2, self.members)
        self.clock.set(0)
        self.checks_turn(0, self.members)

    def test_change_from_the_future(self):
        """All start a year ahead. Nothing expires, but a change gets that
        date. `clock accept` is the way back, and the cluster stays."""
        before = self.change("before")
        self.assertEqual(self.send(before), "NOERROR")
        self.first.ctl(
            "import",
            "-",
            "--format",
            "zone",
            input=('3.2.1.0.5.5.5.1.0.2.1 300 TXT "aging-until=2020-01-31"\n'),
        )
        self.clock.set(YEAR)
        self.restart(self.members)
        self.first.ctl("pool", "open", "12")
        self.clock.set(0)
        self.checks_turn(2, self.members)
        status = self.first.status()
        self.assertEqual((status["aging"], status["slot_first"]), (1, 1))
        self.assertRaises(dns.tsig.PeerBadTime, self.send, self.change("late"))
        for one in self.members:
            one.ctl("clock", "accept")
        self.checks_turn(0, self.members)
        self.assert_is_now(self.first.status()["last_change_ms"])

        # A request that is sent again gets its first result.
        after = self.change("after")
        for message in (after, after, before):
            self.assertEqual(self.send(message), "NOERROR")
        self.assertEqual(self.first.status()["cluster"], status["cluster"])
        self.restart(self.members)
        self.assertEqual(self.send(after), "NOERROR")


@fixture.slow
class Alone(Base):
    size = 1

    def test_restarts_itself(self):
        """It keeps its time, as after it has fetched or repaired its state."""
        self.restart(self.members)
        self.first.ctl("pool", "open", "13")  # follows the first tick, which adopts any time
        self.clock.set(YEAR)
        self.checks_turn(2, self.members)
        n_starts = self.first.log_text().count("event=ready")
        self.first.child.send_signal(signal.SIGUSR1)
        fixture.until("the restart", lambda: self.first.log_text().count("event=ready") > n_starts)
        self.first.ctl("pool", "open", "12")
        self.assert_is_now(self.first.status()["last_change_ms"])
        self.checks_turn(2, self.members)
        self.clock.set(0)
        self.checks_turn(0, self.members)

    def test_1970_is_accepted(self):
        """The operator's mistake can be taken back, also in a signed zone."""
        self.first.ctl("dnssec", "enable")
        self.clock.set(60 - int(time.time()))
        self.restart(self.members)
        self.first.ctl("clock", "accept")
        fixture.until(
            "the time goes back", lambda: self.first.status()["last_change_ms"] < 1000 * YEAR
        )
        self.clock.set(0)
        self.first.ctl("clock", "accept")
        self.first.ctl("dnssec", "resign")
        self.restart(self.members)
        self.assertEqual(self.send(self.change("after")), "NOERROR")

    def port(self, ocn):
        self.first.ctl(
            "import",
            "-",
            "--format",
            "csv",
            "--take-over",
            "--force",
            input=f"number,ocn\n12015550123,{ocn}\n",
        )

    def test_events_from_the_future(self):
        """They keep their dates, but do not hide later events."""
        self.port(1510)
        self.clock.set(YEAR)
        self.restart(self.members)
        self.port(5678)
        self.clock.set(0)
        self.first.ctl("clock", "accept")
        fixture.until(
            "the time goes back",
            lambda: self.first.status()["last_change_ms"] < 1000 * (time.time() + YEAR / 2),
        )
        self.port(9999)
        day = time.strftime("%F", time.gmtime(time.time() + YEAR / 2))
        self.assertEqual(
            json.loads(self.first.ctl("show", "12015550123", "--at", day, "--json").stdout)[
                "carrier"
            ]["ocn"],
            "9999",
        )


class Contacts(Base):
    size = 1

    def test_a_former_contact_is_erased_in_time(self):
        """Its link works for exactly as long as the registry remembers it."""
        operator = api.operator(self.first)

        def is_remembered():
            return (
                api.Client(self.first)
                .call("GET", "/v1/cancellation", None, {"E164-Link": token})
                .status
                != 404
            )

        for ocn, user in ("1510", "a"), ("1510", "b"), ("5678", "b"):
            self.first.ctl(
                "import",
                "-",
                "--format",
                "csv",
                "--take-over",
                "--force",
                input=(f'number,ocn,contact\n+12015550100,{ocn},"[""{user}@example.net""]"\n'),
            )
        gainer = api.Client(
            self.first,
            self.first.ctl("key", "add", "api.1510", "--role", "carrier", "--ocn", "1510").stdout,
        )
        order = gainer.ok("POST", "/v1/ports", {"numbers": ["+12015550100"]})["id"]
        gainer.ok("POST", f"/v1/ports/{order}/cancel")
        (event,) = operator.get("/v1/events?type=port-pending")["items"]
        self.assertEqual(event["previous_contacts"], [{"type": "mail", "address": "a@example.net"}])
        token = event["cancel_tokens"]["a@example.net"]
        self.assertTrue(is_remembered())
        self.clock.set(31 * 86400)
        self.restart(self.members)
        self.first.ctl("clock", "accept")
        fixture.until("its erasure", lambda: not is_remembered())

    def test_contacts_from_the_future_are_warned_and_can_cancel(self):
        operator, number = api.operator(self.first), "+12015550100"
        key = self.first.ctl("key", "add", "api.5678", "--role", "carrier", "--ocn", "5678").stdout
        operator.load("assignments=true", f"number,ocn\n{number},1510\n")
        self.clock.set(YEAR)
        self.restart(self.members)
        self.first.ctl("clock", "accept")
        for user in "ab":
            self.first.ctl("set", number, f"contact={user}@example.net")
        self.clock.set(0)
        self.restart(self.members)
        self.first.ctl("clock", "accept")
        self.checks_turn(0, self.members)
        api.Client(self.first, key).ok("POST", "/v1/ports", {"numbers": [number]})
        (event,) = operator.get("/v1/events?type=port-pending")["items"]
        self.assertEqual(event["previous_contacts"], [{"type": "mail", "address": "a@example.net"}])
        for user in "ab":
            link = {"E164-Link": event["cancel_tokens"][f"{user}@example.net"]}
            self.assertIn(number, str(api.Client(self.first).get("/v1/cancellation", link)))


@fixture.slow
class Search(Base):
    size = 1

    def allocate(self, offset, first):
        """Restart with another clock, and allocate eight numbers one by one."""
        self.clock.set(offset)
        self.restart(self.members)
        self.first.ctl("clock", "accept")
        for i in range(first, first + 8):
            api.Client(self.first, self.key).ok(
                "POST", "/v1/numbers", {"numbers": [f"+120159201{i:02}"], "carrier": "1510"}
            )

    def test_a_period_has_all_events_that_are_dated_in_it(self):
        def in_days(n):
            return time.strftime("%FT%TZ", time.gmtime(time.time() + n * 86400))

        self.first.ctl("carrier", "add", "1510")
        for i, days in enumerate((365, 2, 400, 4, 6)):
            self.allocate(days * 86400, 10 * i)
        operator = api.operator(self.first)
        events = operator.get("/v1/events?limit=1000")["items"]
        # as text, a whole second would sort after its fractions
        times = [datetime.datetime.fromisoformat(event["time"]) for event in events]
        self.assertEqual(sum(a > b for a, b in zip(times, times[1:])), 2)
        for since, until in itertools.combinations(map(in_days, (-1, 1, 3, 5, 7, 380, 500)), 2):
            wanted = [event for event in events if since <= event["time"] <= until]
            for order, step in ("oldest", 1), ("newest", -1):
                path = f"/v1/events?since={since}&until={until}&order={order}&limit=8"
                pages = [operator.get(path)]
                while pages[-1]["more"]:
                    pages.append(operator.get(f"{path}&cursor={pages[-1]['next']}"))
                self.assertEqual([one for page in pages for one in page["items"]], wanted[::step])
        self.assertEqual(
            {
                one["slot"]
                for one in operator.get(f"/v1/changes?since={in_days(5)}")["items"]
                if one["names"]
            },
            {event["slot"] for event in events if event["time"] > in_days(5)},
        )
        # those of day 365 were made before day 2, but those of day 400 perhaps after day 3
        self.assertIn(
            "24 to remove",
            self.first.ctl(
                "undo", "--by", events[-1]["key"], "--since", in_days(3), "--dry-run"
            ).stdout,
        )

    def test_an_undo_spares_what_was_done_before_the_correction(self):
        self.first.ctl("carrier", "add", "1510")
        self.allocate(YEAR, 0)
        self.clock.set(0)
        self.restart(self.members)
        self.first.ctl("clock", "accept")
        self.checks_turn(0, self.members)
        key = api.operator(self.first).get("/v1/events?order=newest")["items"][0]["key"]
        tomorrow = time.strftime("%FT%TZ", time.gmtime(time.time() + 86400))
        self.restart(self.members)  # the store redates slots when it writes the correction
        self.assertIn("found no action", self.first.restore(key, tomorrow, expect=1).said)
        self.allocate(2 * 86400, 10)
        self.assertIn("undone: 8;", self.first.restore(key, tomorrow).stdout)
