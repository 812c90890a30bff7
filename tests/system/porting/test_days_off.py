"""Consent periods skip a pool's days off and holidays."""

import datetime
import itertools
import unittest

from fixtures import api, fixture, update_fixture as uf

WEEK = "mon tue wed thu fri sat sun".split()


@fixture.slow
class DaysOff(unittest.TestCase):
    def setUp(self):
        self.registrar = registrar = fixture.Registrar()
        registrar.init_as_copy()
        registrar.start()
        self.addCleanup(registrar.stop)
        self.operator = api.operator(registrar)
        self.loser, self.gainer = (
            api.Client(
                registrar,
                registrar.ctl("key", "add", f"api.{ocn}", "--role", "carrier", "--ocn", ocn).stdout,
            )
            for ocn in "LG"
        )
        self.count = itertools.count(100)
        # At this offset it is about noon, so no day ends during a test.
        self.now = datetime.datetime.now(datetime.timezone.utc)
        self.pool("+1201", "--consent-hours", 24, "--utc-offset", f"{12 - self.now.hour:+03}:00")

    def pool(self, *words, **more):
        return self.registrar.ctl("pool", "open", *words, **more)

    def weekdays(self, *ahead):
        return ",".join(WEEK[(self.now.weekday() + n) % 7] for n in ahead)

    def dates(self, *ahead):
        return ",".join(str(self.now.date() + datetime.timedelta(n)) for n in ahead)

    def order(self, *pools):
        numbers = [f"{pool}0{next(self.count)}" for pool in pools or ["+1201555"]]
        self.loser.ok("POST", "/v1/numbers", {"numbers": numbers})
        return self.gainer.ok("POST", "/v1/ports", {"numbers": numbers})

    def waits(self, order, hours):
        end = datetime.datetime.fromisoformat(order["consent_at"].replace("Z", "+00:00"))
        self.assertAlmostEqual((end - self.now).total_seconds() / 3600, hours, delta=0.1)

    def update(self, *texts):
        """The authority adds attributes to the pool, with force."""
        request = uf.message(uf.authority(self.registrar))
        for text in texts:
            request.add("1201._pool", 60, "TXT", f'"{text}"')
        return uf.send(self.registrar.address, request, "tcp").rcode

    def test_an_open_order_keeps_its_deadline(self):
        self.pool("+1201", "--days-off", self.weekdays(1, 2), "--holidays", self.dates(2, 3))
        order = self.order()
        self.waits(order, 96)
        self.pool("+1201", "--days-off", "none", "--holidays", "none")
        self.waits(self.order(), 24)
        self.gainer.ok(
            "POST", f"/v1/ports/{order['id']}/postpone", {"due": self.dates(9) + "T00:00:00Z"}
        )
        self.registrar.stop()
        self.registrar.start()
        self.assertIn(
            order["consent_at"][:16].replace("T", " "),
            self.registrar.ctl("port", "show", order["id"]).stdout,
        )

    def test_each_value_comes_from_the_innermost_pool_that_has_it(self):
        self.pool("+1201", "--days-off", self.weekdays(1), "--holidays", self.dates(2, 3))
        for option, value, hours, holidays in (
            ("--holidays", self.dates(2), 72, self.dates(2)),
            ("--holidays", "none", 48, "none"),
            ("--holidays", "inherit", 96, self.dates(2, 3)),
            ("--days-off", "none", 24, self.dates(2, 3)),
            ("--days-off", "inherit", 96, self.dates(2, 3)),
        ):
            self.pool("+1201555", option, value)
            self.waits(self.order(), hours)
            self.assertEqual(
                self.operator.get("/v1/pools")["items"][1]["holidays"], holidays.split(",")
            )
        self.operator.ok("PATCH", "/v1/pools/+1201555", {"holidays": []})
        self.waits(self.order(), 48)

    def test_the_period_that_ends_last_applies(self):
        self.pool("+1201555", "--days-off", self.weekdays(1, 2))
        self.pool("+1201556", "--consent-hours", 48)
        self.waits(self.order("+1201554", "+1201555", "+1201556"), 72)

    def test_days_begin_at_the_offset(self):
        self.assertEqual(
            self.update("utc-offset=-03:30", *(f"holidays={self.dates(n)}" for n in (-1, 0, 1))),
            "NOERROR",
        )
        self.assertEqual(self.order()["consent_at"], self.dates(3) + "T03:30:00Z")

    def test_silence_confirms_before_the_order_expires(self):
        self.pool("+1201", "--holidays", self.dates(*range(90)))
        self.waits(self.order(), 719)

    def test_holidays_are_replaced_as_a_whole_or_not_at_all(self):
        self.pool("+1201", "--holidays", self.dates(*range(90)))
        self.pool("+1201", "--holidays", self.dates(*range(-88, 0), 1))
        self.assertIn(
            "100", self.pool("+1201", "--holidays", self.dates(*range(200)), expect=1).stderr
        )
        self.assertIn(
            "2027-02-30", self.pool("+1201", "--holidays", "2027-01-01,2027-02-30", expect=1).stderr
        )
        self.pool("+1201", "--holidays", self.dates(2), "--holidays", self.dates(3), expect=2)
        self.waits(self.order(), 48)

    def test_invalid_values_are_refused_even_with_force(self):
        for name, values in {
            "days-off": ["", ",".join(WEEK), "sat,", "sat-mon", "sat,son", "saturday"],
            "holidays": ["", "12-25", "2027-12-25,"],
            "utc-offset": ["", "5", "+14:01", "-12:01", "+01:60", "EST"],
        }.items():
            for value in values:
                with self.subTest(name=name, value=value):
                    self.assertEqual(self.update(f"{name}={value}"), "REFUSED")
                    self.pool("+1201", f"--{name}", value, expect=1)
