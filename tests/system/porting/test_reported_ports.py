"""An order survives an import that reports the order's own port."""

from fixtures import api, lists
from fixtures.lists import route

PIN = "tulip-49382177"
VALUES = {"route": route("new"), "assignee": "Ann"}


class ReportedPorts(lists.Lists):
    """A holds 1*, and B orders 1001 and 1002."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.registrar.hurry_hasher()

    def setUp(self):
        super().setUp()
        self.sync("plan", "1*,A")
        self.sync("ports", "1999,C")
        self.numbers = [f"+{self.prefix}{digits}" for digits in ("1001", "1002")]
        self.a.ok("PATCH", "/v1/numbers", {"numbers": self.numbers, "pin": PIN})

    def order(self, **terms):
        body = {"numbers": self.numbers, "activation": "manual", "set": VALUES, **terms}
        return "/v1/ports/" + self.b.ok("POST", "/v1/ports", body)["id"]

    def complete(self, order):
        done = self.b.ok("POST", order + "/activate", {})
        self.assertEqual(done["state"], "completed", done)
        self.assertEqual(self.b.get(order)["state"], "completed")
        self.expect(_1001="B new", _1002="B new")
        self.assertEqual(self.b.get(f"/v1/numbers/{self.numbers[0]}")["assignee"], "Ann")

    def test_an_order_by_pin_survives_an_increment(self):
        order = self.order(pin=PIN)
        self.send("1001,A,B", "", "number,from,ocn")
        self.expect(_1001="B", _1002="A")
        self.complete(order)

    def test_an_approved_order_survives_a_sync_of_all_its_numbers(self):
        order = self.order()
        self.a.ok("POST", order + "/approve", {})
        self.sync("ports", "1001,B 1002,B 1999,C")
        self.complete(order)
        self.sync("ports", "1001,B 1002,B 1999,C")
        self.expect(_1001="B new", _1002="B new")

    def test_a_pending_order_survives(self):
        order = self.order()
        self.sync("ports", "1001,B 1999,C")
        self.a.ok("POST", order + "/approve", {})
        self.complete(order)

    def test_a_port_back_is_reported_by_a_missing_row(self):
        self.sync("plan", "1*,A 2*,B")
        self.sync("ports", "2001,A 2002,A")
        self.numbers = [f"+{self.prefix}{digits}" for digits in ("2001", "2002")]
        order = self.order()
        self.sync("ports", "2002,A")
        self.a.ok("POST", order + "/approve", {})
        self.b.ok("POST", order + "/activate", {})
        self.assertEqual(self.b.get(order)["state"], "completed")
        self.expect(_2001="B new", _2002="B new")
        events = self.b.get(f"/v1/events?type=ported&number={self.numbers[0][1:]}")["items"]
        self.assertEqual(events[-1]["proof"], "imported")

    def test_what_the_gaining_carrier_sets_meanwhile_stays(self):
        values = {**VALUES, "pin": "order-50493288", "location": "1 Road", "cnam": "ANN"}
        order = self.order(pin=PIN, set={**values, "contact": ["old@example.org"]})
        self.sync("ports", "1001,B,@listed 1999,C")
        self.send("1002,A,B,@listed", "", "number,from,ocn,route")
        later = {"pin": "later-50493288", "contact": ["new@example.org"], "location": "2 Road"}
        self.edit(self.b, "1002", route=route("fixed"), **later)
        self.edit(self.b, "1002", locks={"port": True}, current_pin=later["pin"])
        self.b.ok("POST", order + "/activate", {})
        self.expect(_1001="B new", _1002="B fixed")
        shown = self.show("1002")
        self.assertEqual(
            [shown[name] for name in ("assignee", "cnam", "location", "contact")],
            ["Ann", "ANN", "2 Road", ["new@example.org"]],
        )
        for number, pin in zip(self.numbers, (values["pin"], later["pin"])):
            api.Client(self.registrar).ok("POST", "/v1/login", {"number": number, "pin": pin})

    def test_a_port_in_survives(self):
        self.registrar.ctl("carrier", "set", "B", "outside_ports=yes")
        self.prefix = str(int(self.prefix) + 1000)  # outside the pool
        self.numbers = [f"+{self.prefix}{digits}" for digits in ("1001", "1002")]
        order = self.order()
        self.sync("ports", "1001,B")
        self.assertNotIn("order-spoiled", str(self.lines))
        self.complete(order)

    def test_the_order_does_not_take_a_number_from_a_third_carrier(self):
        order = self.order()
        self.a.ok("POST", order + "/approve", {})
        self.sync("ports", "1001,C 1002,C 1999,C")
        self.b.call("POST", order + "/activate", {})
        self.assertNotEqual(self.b.get(order)["state"], "completed")
        self.expect(_1001="C", _1002="C")

    def test_the_reports_count_each_number_once(self):
        order = self.order(pin=PIN)
        self.sync("ports", "1001,B 1999,C")
        self.complete(order)
        for report, name in ("ports", "ported_in"), ("activity", "ported_in"):
            rows = self.boss.get(f"/v1/reports/{report}?by=carrier&prefix={self.prefix}")["items"]
            self.assertEqual(sum(row[name] for row in rows if row["ocn"] == "B"), 2, report)

    def test_the_undo_of_the_order_says_that_the_imported_port_stays(self):
        """An order without values changes nothing at such a number, but must still name it."""
        for values, digits in ({}, "1001"), (VALUES, "1002"):
            number, other = f"+{self.prefix}{digits}", f"+{self.prefix}{digits[:-2]}1{digits[-1]}"
            order = self.order(numbers=[number, other], set=values)
            self.a.ok("POST", order + "/approve", {})
            self.send(f"{digits},A,B", "", "number,from,ocn")
            imported = self.lines[-1]["action_id"]
            self.b.ok("POST", order + "/activate", {})
            action, before = order.split("/")[-1], self.show(digits)
            for args, undone in ([action], 1), ([action, number, "--force"], 0):
                done = self.registrar.ctl("undo", *args, expect=1)
                self.assertIn(f"{number}: an import ported it", done.stderr)
                self.assertIn(
                    f"undone: {undone}; already undone: 0; left as they are: 1", done.stdout
                )
            self.assertEqual(self.show(digits), before)
            self.registrar.ctl("undo", imported, number, *["--force"] * bool(values))
            self.assertIn("already undone: 2", self.registrar.ctl("undo", action).stdout)
        self.expect(_1001="A", _1002="A")
