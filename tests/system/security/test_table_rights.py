"""Who may read and write which routing table, by every channel."""

import itertools
import unittest

from fixtures import api, fixture, update_fixture as uf

CSV = {"Content-Type": "text/csv"}
PIN = "tulip-49380"


class Tables(unittest.TestCase):
    codes = itertools.count(1201200)

    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar()
        cls.registrar.init()
        cls.registrar.start()
        cls.addClassCleanup(cls.registrar.stop)
        cls.registrar.hurry_hasher()
        cls.registrar.ctl("pool", "open", "+1201", "--digits", 11)
        cls.operator = api.operator(cls.registrar)
        cls.keys = {
            who: uf.Key(cls.registrar.ctl("key", "add", *words.split()).stdout)
            for who, words in (
                ("1510", "k.1510 --role carrier --ocn 1510"),
                ("5678", "k.5678 --role carrier --ocn 5678"),
                ("authority", "boss --role authority"),
                ("reader", "audit --role reader"),
                ("transfer", "ns2 --role transfer"),
            )
        }
        cls.clients = {who: api.Client(cls.registrar, key) for who, key in cls.keys.items()}

    def block(self, ocn="1510"):
        """The digits of a new block."""
        digits = str(next(self.codes))
        self.registrar.ctl("allocate", f"+{digits}*", "--ocn", ocn)
        return digits

    def transfer(self, digits):
        self.registrar.ctl("transfer", f"+{digits}*", "--from", "1510", "--to", "5678")

    def entry(self, ocn, digits):
        """The caller name of an entry, or None."""
        items = self.operator.get(f"/v1/routes?carrier={ocn}&prefix={digits}")["items"]
        return next((one["cnam"] for one in items if one["route_prefix"] == f"+{digits}*"), None)

    def by_api(self, who, ocn, digits, cnam):
        self.clients[who].call(
            "PATCH", "/v1/numbers", {"numbers": [f"+{digits}*"], "carrier": ocn, "cnam": cnam}
        )

    def by_import(self, who, ocn, digits, cnam):
        self.clients[who].call(
            "POST", "/v1/imports", f"route_prefix,ocn,cnam\n+{digits}*,{ocn},{cnam or '-'}\n", CSV
        )

    def by_update(self, who, ocn, digits, cnam):
        name = f"{ocn}._route." + ".".join(reversed(digits))
        made = uf.message(self.keys[who], fixture.ZONE)
        if cnam:
            made.add(name, 300, "TXT", f"cnam={cnam}")
        else:
            made.delete(name)
        uf.send(self.registrar.address, made)

    def assert_may(self, who, ocn, digits, allowed):
        """Each channel lets `who` do exactly the allowed ones of add, change and delete."""
        for channel in self.by_api, self.by_import, self.by_update:
            done = set()
            for verb, before, after in (
                ("add", None, "NEW"),
                ("change", "OLD", "NEW"),
                ("delete", "OLD", None),
            ):
                self.by_update("authority", ocn, digits, before)
                self.assertEqual(self.entry(ocn, digits), before)
                channel(who, ocn, digits, after)
                if self.entry(ocn, digits) != before:
                    done.add(verb)
            self.assertEqual(done, set(allowed.split()), (channel.__name__, who, ocn, digits))

    def test_a_key_that_edits_the_table_may_release_an_entry_but_no_number(self):
        digits = self.block()
        words = "key", "add", "shop.1510", "--role", "carrier", "--ocn", "1510", "--scope", "change"
        shop = api.Client(self.registrar, self.registrar.ctl(*words).stdout)
        for name in f"+{digits}1*", f"+{digits}2000":
            shop.ok("PATCH", f"/v1/numbers/{name}", {"cnam": "ACME"})
        shop.ok("POST", "/v1/numbers/release", {"numbers": [f"+{digits}1*"]})
        self.assertIsNone(self.entry("1510", f"{digits}1"))
        refusal = shop.refusal("POST", "/v1/numbers/release", {"numbers": [f"+{digits}2000"]})
        self.assertEqual(refusal, (403, "not-authorized"))

    def test_the_authority_writes_any_table_anywhere(self):
        for digits in self.block(), self.block() + "7", "1999555":
            self.assert_may("authority", "5678", digits, "add change delete")

    def test_a_carrier_writes_no_other_table(self):
        """Not even in its own block."""
        for holder in "1510", "5678":
            self.assert_may("1510", "5678", self.block(holder), "")
        for who in "reader", "transfer":
            self.assert_may(who, "1510", self.block(), "")

    def test_a_carrier_adds_entries_only_in_its_blocks(self):
        own = self.block()
        for digits in own, own + "7":
            self.assert_may("1510", "1510", digits, "add change delete")
        for digits in self.block("5678"), self.block("5678") + "7", "12019", "1999555":
            self.assert_may("1510", "1510", digits, "change delete")

    def test_a_freeze_stops_only_the_holders_entries(self):
        digits = self.block()
        self.registrar.ctl("set", f"+{digits}*", "frozen=yes")
        for prefix in digits, digits + "7":
            self.assert_may("1510", "1510", prefix, "")
        self.assert_may("5678", "5678", digits, "change delete")

    def test_a_frozen_carrier_changes_no_entry(self):
        own, lost = self.block(), self.block("5678")
        self.registrar.ctl("carrier", "set", "1510", "frozen=yes")
        self.addCleanup(self.registrar.ctl, "carrier", "set", "1510", "frozen=no")
        for digits in own, lost:
            self.assert_may("1510", "1510", digits, "")

    def test_an_undo_reaches_no_other_table(self):
        digits = self.block()
        action = self.clients["1510"].ok("PATCH", f"/v1/numbers/+{digits}*", {"cnam": "FIRST"})[
            "action_id"
        ]
        self.transfer(digits)
        for body in {"action_id": action}, {"number": f"+{digits}*", "last": True}:
            self.clients["5678"].call("POST", "/v1/undo", body)
            self.assertEqual(self.entry("1510", digits), "FIRST", body)
        self.clients["1510"].ok("POST", "/v1/undo", {"action_id": action})
        self.assertIsNone(self.entry("1510", digits))

    def test_only_its_carrier_and_supervisors_list_a_table(self):
        digits = self.block()
        self.by_api("1510", "1510", digits, "LISTED")
        clients = {**self.clients, "anybody": api.Client(self.registrar)}
        for query in "", "&carrier=1510":
            self.assertEqual(
                {
                    who
                    for who, client in clients.items()
                    if "LISTED"
                    in str(client.call("GET", f"/v1/routes?prefix={digits}{query}").body)
                },
                {"1510", "authority", "reader"},
            )

    def test_entries_left_behind_do_not_affect_the_next_holder(self):
        digits = self.block()
        number = f"+{digits}7000"
        for prefix in digits, digits + "7", digits + "700":
            self.registrar.ctl("set", f"+{prefix}*", "route=sip:{number}@tap.example")
        self.transfer(digits)
        self.assertNotIn("tap", str(self.operator.get(f"/v1/numbers/{number}")))
        heir = self.clients["5678"]
        heir.ok("POST", "/v1/numbers", {"numbers": [number], "pin": PIN})
        self.assertNotIn("tap", str(heir.get(f"/v1/numbers/{number}")))
        for verb in "release", "reinstate":
            heir.ok("POST", f"/v1/numbers/{verb}", {"numbers": [number]})
        heir.ok("PATCH", f"/v1/numbers/+{digits}7*", {"route": "sip:pbx@heir.example"})
        self.assertEqual(heir.get(f"/v1/numbers/{number}")["uri"], "sip:pbx@heir.example")
