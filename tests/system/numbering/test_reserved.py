"""Reservations, origins and since=, as the API, e164ctl and DNS show them."""

import unittest

from fixtures import api, fixture, update_fixture


def owner(name):
    return ".".join([*reversed(name), fixture.ZONE, ""])


class Plan(unittest.TestCase):
    def start(self):
        registrar = fixture.Registrar()
        self.addCleanup(registrar.stop)
        registrar.init("--ns", "ns1=127.0.0.1")
        registrar.start()
        return registrar

    def setUp(self):
        self.registrar = self.start()
        self.ctl = self.registrar.ctl
        self.ctl("pool", "open", "1204", "--digits", "11", "--aging", "0")
        self.api = api.operator(self.registrar)
        self.carrier = api.Client(
            self.registrar,
            self.ctl("key", "add", "admin.5678", "--role", "carrier", "--ocn", "5678").stdout,
        )
        self.key = update_fixture.authority(self.registrar)

    def force(self, name, *texts):
        made = update_fixture.message(self.key, fixture.ZONE)
        made.present("_force", "TXT", "1")
        for text in texts:
            made.add(owner(name), 300, "TXT", text)
        self.assertEqual(update_fixture.send(self.registrar.address, made).rcode, "NOERROR")

    def number(self, name):
        return self.api.get(f"/v1/numbers/{name}")

    def pool(self):
        return self.api.get("/v1/reports/utilization?by=pool")["items"][0]

    def test_reserved(self):
        """Only the authority gives out what is reserved, and everybody sees why."""
        self.force("1204555*", "ocn=5678", "lrn=+12045550000")
        self.ctl("reserve", "1204911*", "12049120000", "--reason", "emergency")
        self.ctl("reserve", "12045550100", "--reason", "drama", expect=1)
        self.ctl("reserve", "12045550100", "--reason", "drama", "--force")
        self.assertEqual(
            update_fixture.records(self.registrar.address, owner("12045550100"), "TXT"),
            ['300 TXT "reserved=drama"'],
        )
        self.assertIn("emergency", self.ctl("show", "12049110000").stdout)
        self.assertEqual(self.carrier.get("/v1/available?prefix=1204911")["items"], [])
        for name in "+12049110000", "+12049120000", "+12045550100":
            self.assertEqual(self.number(name)["status"], "reserved")
            self.assertEqual(self.number(name + "?at=2999-01-01")["status"], "reserved")
            self.assertEqual(
                self.carrier.refusal("POST", "/v1/numbers", {"numbers": [name]}), (409, "reserved")
            )
        self.assertEqual(
            [one["reserved"] for one in self.carrier.get("/v1/numbers?status=reserved")["items"]],
            ["drama", "emergency", "emergency"],
        )
        self.assertEqual(len(self.carrier.get("/v1/numbers")["items"]), 1)
        self.ctl("allocate", "12049110001", "12049120000", "--ocn", "5678", "--force")
        self.assertEqual(
            [
                self.pool()[one]
                for one in ("reserved", "assigned", "allocated", "available", "ported")
            ],
            [10000, 2, 9999, 9979999, 0],
        )
        self.ctl("reserve", "1204911*", "12045550100", "--cancel")
        self.assertEqual(self.number("12049110000")["status"], "available")
        self.assertEqual(self.number("12045550100?at=2999-01-01")["status"], "allocated")
        self.ctl("undo", "12045550100")
        self.assertEqual(self.number("12045550100")["status"], "reserved")

    def test_origin_and_since(self):
        """The past follows since=, and a release returns the number to its pool."""
        name = "12043000000"
        self.force(name, "ocn=1510", "since=2010-05-01")
        self.force(name, "ocn=5678", "since=2020-05-01")
        found = self.number(name)
        self.assertEqual(
            (found["ported"], found["allocation"]["carrier"], fixture.public(found)),
            (True, {"ocn": "1510"}, {}),
        )
        self.assertEqual(self.pool()["ported"], 1)
        self.carrier.ok("POST", "/v1/numbers/release", {"numbers": ["+" + name]})
        self.assertIn("last_released", self.number(name))
        for day, holders in (
            ("2010-04-30", []),
            ("2020-04-30", ["1510"]),
            ("2020-05-01", ["5678"]),
            ("2999-01-01", []),
        ):
            self.assertEqual(
                [one["ocn"] for one in self.number(f"{name}?at={day}")["holders"]], holders, day
            )
        self.assertIn("2020-05-01", self.ctl("history", name).stdout)
        self.api.get("/v1/events")

    def test_zone_file(self):
        """A zone file carries origins and reservations to another registry."""
        self.force("1204555*", "ocn=5678")
        self.force("12045550001", "cnam=BOB")
        self.force("12046660002", "ocn=5678", "origin=1510")
        self.force("120455501*", "reserved=drama")
        self.force("12045550101", "ocn=5678")
        self.force("12045550200", "reserved=test")
        other = self.start()
        other.ctl(
            "import", "-", "--format", "zone", input=self.ctl("export", "--format", "zone").stdout
        )
        self.assertEqual(api.operator(other).get("/v1/numbers"), self.api.get("/v1/numbers"))
        self.assertTrue(self.number("12046660002")["ported"])
