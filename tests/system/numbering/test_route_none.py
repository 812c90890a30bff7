"""`route=none` stops inherited NAPTR records and the default route, but never the routing number:
a ported number without one would be routed to the carrier that it has left."""

import unittest

from fixtures import fixture, update_fixture

SMS = '100 30 "u" "E2U+sms:tel" "!^(.*)$!tel:\\\\1!" .'
ENTRY_LRN, DEFAULT_LRN = "+12015550000", "+12015560000"


def name_of(number):
    return ".".join(reversed(number.lstrip("+")))


class RouteNone(unittest.TestCase):
    """1510 routes +1201555* by an entry. 5678 has only defaults."""

    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar()
        cls.addClassCleanup(cls.registrar.stop)
        cls.registrar.init()
        cls.registrar.start()
        cls.ctl = ctl = cls.registrar.ctl
        ctl("pool", "open", "+1201", "--digits", "11")
        ctl("carrier", "add", "1510", "name=First")
        ctl(
            "carrier",
            "add",
            "5678",
            "name=Next",
            "default_route=sip:{number}@next.example",
            f"default_lrn={DEFAULT_LRN}",
        )
        ctl(
            "allocate",
            "+1201555*",
            "--ocn",
            "1510",
            "route=sip:{number}@first.example",
            f"lrn={ENTRY_LRN}",
            f"naptr={SMS}",
        )
        ctl("allocate", "+1201556*", "--ocn", "5678")

    def served(self, number, rtype):
        return update_fixture.records(self.registrar.address, name_of(number), rtype)

    def assert_only_lrn(self, number, lrn):
        """In DNS and in the look-up."""
        (naptr,) = self.served(number, "NAPTR")
        self.assertIn(f";npdi;rn={lrn}!", naptr)
        texts = {text.split('"')[1] for text in self.served(number, "TXT")}
        self.assertLessEqual({"route=none", f"lrn={lrn}"}, texts)
        self.assertIn(lrn, self.ctl("show", number, "--json").stdout)

    def test_a_ported_number_keeps_the_default_lrn(self):
        number = "+12015550100"
        self.ctl("port", number, "--from", "1510", "--to", "5678")
        self.assertNotIn("no-route", self.ctl("set", number, "route=none").stderr)
        self.assert_only_lrn(number, DEFAULT_LRN)
        self.assertIn(f"{number},5678,{DEFAULT_LRN}", self.ctl("ported").stdout)

    def test_a_number_keeps_the_lrn_of_an_entry(self):
        self.ctl("set", "+12015550200", "route=none")
        self.assert_only_lrn("+12015550200", ENTRY_LRN)

    def test_an_entry_keeps_the_lrn_of_a_shorter_one(self):
        self.ctl("set", "+12015553*", "route=none")
        self.assert_only_lrn("+12015553000", ENTRY_LRN)

    def test_an_entry_keeps_the_default_lrn_of_a_block_inside_another(self):
        self.ctl("transfer", "+12015554*", "--from", "1510", "--to", "5678", "route=none")
        self.assert_only_lrn("+12015554000", DEFAULT_LRN)

    def test_its_own_number_as_lrn_routes_a_number_as_dialed(self):
        number = "+12015550500"
        self.assertEqual(self.ctl("set", number, "route=none", f"lrn={number}").stderr, "")
        self.assert_only_lrn(number, number)

    def test_dns_and_zone_files_say_none_too(self):
        """A zone file's records are forced, but no other value is."""
        number = "+12015550600"
        for owner in name_of(number), name_of("12015556*"), "1510._route." + name_of("12015557"):
            record = f'{owner}.{fixture.ZONE.rstrip(".")}. 300 TXT "route=%s"\n'
            done = self.ctl("import", "-", "--format", "zone", input=record % "own", expect=1)
            self.assertIn("route: expected none", done.stdout + done.stderr)
        update = update_fixture.message(update_fixture.authority(self.registrar), fixture.ZONE)
        update.add(name_of(number), 300, "TXT", "route=none")
        self.assertEqual(update_fixture.send(self.registrar.address, update).rcode, "NOERROR")
        self.assert_only_lrn(number, ENTRY_LRN)

    def test_a_name_has_either_none_or_a_route(self):
        number, key = "+12015550700", update_fixture.authority(self.registrar)
        for value, record in (
            ("sip:a@b.example", ("TXT", "route=none")),
            ("none", ("NAPTR", '100 10 u E2U+sip "!^.*$!sip:a@b.example!" .')),
        ):
            self.ctl("set", number, f"route={value}")
            update = update_fixture.message(key, fixture.ZONE)
            update.add(name_of(number), 300, *record)
            self.assertIn("contradicts", update_fixture.send(self.registrar.address, update).reason)

    def test_a_name_with_a_route_does_not_inherit_none(self):
        self.ctl("set", "+12015558*", "route=none")
        self.ctl("set", "+12015558100", "+120155582*", "route=sip:a@b.example")
        self.assertEqual(
            [
                '"route=none"' in " ".join(self.served(number, "TXT"))
                for number in ("+12015558000", "+12015558100", "+12015558200")
            ],
            [True, False, False],
        )

    def test_advice_leads_to_none_and_not_to_a_default_that_it_stops(self):
        for word in "own", "None":
            self.assertIn(
                "write 'none'", self.ctl("set", "+12015550800", f"route={word}", expect=1).stderr
            )
        said = self.ctl("set", "+12015561*", "route=none").stderr
        self.assertEqual(("no-route" in said, "default" in said), (True, False))
