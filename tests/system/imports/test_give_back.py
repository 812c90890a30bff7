"""A sync gives a carrier back what a wrong file took, and the undo of an import brings back PINs."""

import re

from fixtures import hosts, lists, update_fixture
from fixtures.lists import route

DAY = 86400
OWN = {
    "route": route("pbx"),
    "backup_route": route("home"),
    "cnam": "CLINIC",
    "assignee": "Clinic",
    "location": "1 Old Road",
    "contact": ["desk@clinic.example"],
    "note": "account 17",
    "x-site": "north",
    "locks": {"port": True},
}


class Nights(lists.Lists):
    """A holds 1*. The list has ported 1001 to B, and 1002 to C."""

    def setUp(self):
        super().setUp()
        self.nights = 0
        self.sync("plan", "1*,A")
        self.night("1001,B")

    def night(self, rows, query="", columns="route,lrn"):
        """Sync these rows. A further row makes each file a new one."""
        self.nights += 1
        return self.sync("ports", f"{rows} 1002,C 19{self.nights:02},C", query, columns)

    def values(self, digits, names=OWN):
        shown = self.show(digits)
        return {name: shown[name] for name in names if shown.get(name)}


class GivingBack(Nights):
    def test_the_right_file_repairs_a_short_one_and_a_wrong_carrier(self):
        self.edit(self.boss, "1001", **OWN)
        for wrong in [""], ["1001,C"], ["", "1001,C", ""]:
            for rows in wrong:
                self.assertEqual(self.night(rows)["given_back"], 0)
            self.assertNotIn("route", self.values("1001"))
            self.assertEqual(self.night("1001,B")["given_back"], 1)
            self.assertEqual(self.values("1001"), OWN)

    def test_nothing_comes_back_for_another_name(self):
        """The row's name counts, or else the one that the number has got meanwhile."""
        for meanwhile, name, query, returns in (
            (None, "Nora", "", False),
            ("Emma", "", "", False),
            ("Emma", "Clinic", "", True),
            (None, "Praxis", "subscriber=same", True),
        ):
            self.boss.ok("PATCH", f"/v1/numbers/+{self.prefix}1001?subscriber=same", OWN)
            self.night("1001,C")
            self.edit(self.c, "1001", assignee=meanwhile)
            done = self.night(f"1001,B,{name}", query, "assignee" if name else "lrn")
            self.assertEqual(done["given_back"], int(returns))
            self.assertEqual("contact" in self.values("1001"), returns)
            self.assertEqual(("1001", "not-given-back") in self.said("warning"), not returns)

    def test_the_sync_names_an_undo_for_each_number_of_a_wrong_increment(self):
        every = [f"10{n}0" for n in range(1, 6)]
        for digits in every:
            self.edit(self.boss, digits, **OWN)
        self.send(" ".join(f"{one},A,B" for one in every), "", "number,from,ocn")
        self.night("1001,B " + " ".join(f"{one},B" for one in every))
        words = "import", "-", "--format", "csv", "--sync", f"ports{self.prefix}"
        said = self.registrar.ctl(*words, input=f"number,ocn\n+{self.prefix}1001,B\n").stderr
        for command in re.findall(r"run 'e164ctl (.*?)'", said):
            self.registrar.ctl(*command.split())
        self.assertEqual([self.values(one) for one in every], [OWN] * len(every))

    def test_a_number_whose_row_goes_has_nothing_of_its_former_subscriber(self):
        self.edit(self.boss, "1005", **OWN)
        self.night("1001,B 1005,B 1006,B")
        self.edit(self.a, "10*", route=route("sbc"))
        self.assertEqual(self.night("1001,B")["given_back"], 0)
        self.assertEqual(self.said("warning").count(("1005", "not-given-back")), 1)
        self.assertNotIn(("1006", "not-given-back"), self.said("warning"))
        self.assertEqual(self.values("1005"), self.values("1006"))
        self.assertEqual(self.show("1005")["status"], "allocated")
        self.expect(_1005="A sbc")

    def test_the_undo_that_the_sync_names_repairs_a_mistaken_port(self):
        for digits in "1005", "1006":
            self.edit(self.boss, digits, **OWN)
        self.night("1001,B 1005,B 1006,B 1007,B")
        self.night("1001,B 1005,B 1006,C 1007,B")
        rows = f"number,ocn\n+{self.prefix}1001,B\n+{self.prefix}1007,B\n"
        words = "import", "-", "--format", "csv", "--sync", f"ports{self.prefix}"
        advice = re.findall(r"run 'e164ctl (.*?)'", self.registrar.ctl(*words, input=rows).stderr)
        self.assertEqual(len(advice), 2)
        for command in advice:
            self.registrar.ctl(*command.split())
        self.registrar.ctl(*words, input=rows)
        self.assertEqual([self.values("1005"), self.values("1006")], [OWN, OWN])
        self.expect(_1005="A pbx", _1006="A pbx", _1007="B")

    def test_a_customer_who_really_left_does_not_come_back_when_the_row_goes(self):
        for digits in "1005", "1006":
            self.edit(self.boss, digits, **OWN)
        self.night("1005,B 1006,B")
        self.edit(self.b, "1005", assignee="Clinic")
        self.ctl("release", "1006")
        self.assertEqual(self.night("")["given_back"], 0)
        self.assertNotIn(("1006", "not-given-back"), self.said("warning"))
        self.assertEqual(
            [self.values(n, ["assignee", "route"]) for n in ("1005", "1006")], [{}, {}]
        )

    def test_a_late_plan_gives_the_customers_back_with_the_block(self):
        """B gets the block, so its rows leave the list, some nights before the plan says so."""
        self.night("1001,B 1003,B 1004,C")
        for digits in "1001", "1003", "1004":
            self.edit(self.boss, digits, **OWN)
        self.night("")
        self.edit(self.a, "1003", assignee="Newcomer")
        self.assertEqual(self.sync("plan", "1*,B", "dry_run=true", ok=None)["given_back"], 1)
        self.assertEqual(self.sync("plan", "1*,B")["given_back"], 1)
        self.assertEqual(self.values("1001"), OWN)
        self.assertEqual(self.night("")["given_back"], 0)
        self.expect(_1001="B pbx", _1003="A", _1004="B")

    def test_a_firm_that_stays_when_its_block_goes_keeps_its_entry(self):
        """The plan is synced first, so the list seems to port the firm back from B."""
        self.edit(self.a, "15*", route=route("pbx"))
        self.sync("plan", "1*,B")
        self.night("1500..1501,A 1502,C")
        self.expect(_1500="A pbx", _1501="A pbx", _1502="C", _1503="B")
        self.edit(self.b, "1503", assignee="Newcomer")
        self.night("1500..1501,A 1502,A 1503,A")
        self.expect(_1500="A pbx", _1502="A", _1503="A")

    def test_a_number_outside_all_blocks_is_still_ported(self):
        self.night("1001,B 2001,B")
        self.edit(self.b, "2001", route=route("pbx"))
        self.night("1001,B 2001,C")
        self.night("1001,B")
        self.assertEqual(self.night("1001,B 2001,B")["given_back"], 1)
        self.expect(_2001="B pbx")
        self.assertTrue(self.show("2001").get("ported"))

    def test_the_row_wins_and_only_its_values_are_the_lists(self):
        lrn = f"+{self.prefix}1999"
        self.edit(self.b, "1001", route=route("pbx"), lrn=f"+{self.prefix}1998")
        self.night("")
        self.night(f"1001,B,,{lrn}")
        self.expect(_1001=f"B pbx {lrn}")
        path = f"/v1/numbers/+{self.prefix}1001"
        self.assertEqual(self.b.refusal("PATCH", path, {"lrn": None}), (409, "listed"))
        self.night(f"1001,B,,{lrn}")
        self.edit(self.b, "1001", route=route("new"))
        self.expect(_1001=f"B new {lrn}")

    def test_a_value_of_the_list_does_not_come_back(self):
        self.night("1001,B,@listed")
        for wrong in "", "1001,C,@other":
            self.night(wrong)
            self.assertEqual(self.night("1001,B")["given_back"], 0)
            self.expect(_1001="B")
            self.night("1001,B,@listed")

    def test_a_dry_run_shows_the_values_and_changes_nothing(self):
        self.edit(self.b, "1001", route=route("pbx"))
        self.night("")
        self.assertEqual(self.night("1001,B", "dry_run=true")["given_back"], 1)
        [line] = [one for one in self.lines if one.get("number") == f"+{self.prefix}1001"]
        self.assertEqual(line["changes"]["route"], [None, route("pbx")])
        self.expect(_1001="A")

    def test_the_next_sync_finishes_after_the_first_of_the_two_steps(self):
        self.edit(self.b, "1001", route=route("pbx"))
        self.night("")
        self.night("1001,B")
        name = ".".join(reversed(f"{self.prefix}1001"))
        update = update_fixture.message(update_fixture.authority(self.registrar))
        update.delete(name, "TXT", "list")
        self.assertEqual(update_fixture.send(self.registrar.address, update).rcode, "NOERROR")
        self.night("")
        self.assertIn(("1001", "unlisted"), self.said("warning"))
        self.night("1001,B")
        self.expect(_1001="B pbx")
        self.night("")
        self.expect(_1001="A")

    def test_nothing_comes_back_that_an_order_or_the_carrier_ended(self):
        for digits in "1005", "1006":
            self.edit(self.a, digits, route=route("former"), assignee="Former")
        self.port("1005", "A", "B")
        self.a.ok("POST", "/v1/numbers/release", {"numbers": [f"+{self.prefix}1006"]})
        self.night("1001,B 1005,B 1006,B")
        self.assertEqual(self.night("1001,B")["given_back"], 0)
        self.expect(_1005="A", _1006="A")

    def test_extensions_and_inherit_come_back(self):
        def sync(*rows):
            text = "".join(
                f"{row}\n" for row in ("number,ocn", f"+4930555999{len(files)},C", *rows)
            )
            files.append(text)
            self.assertTrue(self.boss.load("sync=de", text, confirms=True)[-1]["ok"])

        def state():
            shown = [self.boss.get(f"/v1/numbers/+49305550123{more}") for more in ("", "7", "88")]
            return [[one.get(name) for name in ("uri", "assignee", "inherit")] for one in shown]

        files = []
        self.registrar.ctl("allocate", "+4930555*", "--ocn", "A", "--digits", "11-13", "--force")
        sync("+49305550123,B")
        for number, values in (
            ("", {"route": route("desk"), "inherit": "table"}),
            ("*", {"route": route("pbx")}),
            ("7", {"route": route("fax"), "assignee": "Fax"}),
        ):
            self.b.ok("PATCH", f"/v1/numbers/+49305550123{number}", values)
        before = state()
        self.assertEqual(len({uri for uri, _, _ in before}), 3)
        for wrong in (), ("+49305550123,C",):
            sync(*wrong)
            self.assertNotEqual(state(), before)
            sync("+49305550123,B")
            self.assertEqual(state(), before)

    def test_the_command_counts_the_numbers(self):
        self.edit(self.b, "1001", route=route("pbx"))
        self.night("")
        words = "import", "-", "--format", "csv", "--sync", f"ports{self.prefix}"
        said = self.registrar.ctl(*words, input=f"number,ocn\n+{self.prefix}1001,B\n").stderr
        self.assertIn(" 1 with their old values back except PINs, ", said)


class AWeekLater(Nights):
    @classmethod
    def setUpClass(cls):
        cls.clock = hosts.Clock()
        cls.env, cls.days = cls.clock.env, 0
        super().setUpClass()

    def skip(self, days):
        type(self).days += days
        self.clock.set(self.days * DAY)
        self.registrar.ctl("clock", "accept")

    def test_a_number_that_returns_after_a_week_has_nothing_of_its_former_subscriber(self):
        self.night("1001,B 1003,B")
        for digits in "1001", "1003":
            self.edit(self.b, digits, route=route("pbx"))
        self.night("")
        for days, rows in (6, "1001,B"), (2, "1001,B 1003,B"):
            self.skip(days)
            self.night(rows)
        self.expect(_1001="B pbx", _1003="B")

    def test_a_port_a_week_after_the_loss_of_its_block_skips_the_table(self):
        self.edit(self.a, "15*", route=route("pbx"))
        self.sync("plan", "1*,B")
        for days, rows in (6, "1500,A"), (2, "1500..1501,A"):
            self.skip(days)
            self.night(rows)
        self.expect(_1500="A pbx", _1501="A")


class Pins(Nights):
    def setUp(self):
        super().setUp()
        self.number = f"+{self.prefix}1001"
        answer = self.b.ok("PATCH", f"/v1/numbers/{self.number}", {"pin": "random"})
        self.pin = answer["pins"][self.number]
        self.assertTrue(self.pin_works())

    def pin_works(self):
        """The authority asks, because its wrong PINs cause no backoff."""
        holder = self.show("1001")["carrier"]["ocn"]
        gaining = "C" if holder != "C" else "A"
        body = {"numbers": [self.number], "from": holder, "to": gaining, "pin": self.pin}
        _, code = self.boss.refusal("POST", "/v1/ports?dry_run=true", body)
        self.assertIn(code, (None, "pin-wrong"))
        return code is None

    def test_the_undo_of_an_import_brings_back_the_pin(self):
        for rows in "", "1001,C":
            wrong = self.night(rows)
            self.assertFalse(self.pin_works())
            self.registrar.ctl("undo", wrong["action_id"])
            self.assertTrue(self.pin_works())

    def test_the_next_file_does_not(self):
        self.night("")
        self.night("1001,B")
        self.assertFalse(self.pin_works())

    def test_the_undo_of_a_port_order_does_not(self):
        body = {"numbers": [self.number], "from": "B", "to": "C"}
        self.registrar.ctl("undo", self.boss.ok("POST", "/v1/ports", body)["action_id"])
        self.expect(_1001="B")
        self.assertFalse(self.pin_works())

    def assert_pin_stays_void(self, *command):
        wrong = self.night("1001,C")
        self.registrar.ctl(*command)
        self.registrar.ctl("undo", wrong["action_id"], "--force")
        self.expect(_1001="B")
        self.assertFalse(self.pin_works())

    def test_not_after_a_change_of_the_number(self):
        self.assert_pin_stays_void("set", self.number, "cnam=NEW")

    def test_not_after_a_voiding_of_pins(self):
        self.assert_pin_stays_void("pins", "void")

    def test_not_after_a_renewal_of_the_secrets(self):
        self.assert_pin_stays_void("secrets", "renew")
