"""import --relabel changes the OCN of numbers that stay on their network."""

from fixtures import fixture, lists
from fixtures.lists import route


class Relabel(lists.Lists):
    def setUp(self):
        super().setUp()
        self.send("1*,C 2*,A,@old", "", "number,ocn,route")

    def relabel(self, rows, query="", ok=True):
        return self.send(rows, f"relabel=true&{query}", "number,ocn,from,route", ok)

    def test_a_number_keeps_all_that_it_has(self):
        self.port("1000", "C", "A")
        self.a.ok(
            "PATCH",
            f"/v1/numbers/+{self.prefix}1000",
            {"route": route("ann"), "cnam": "ANN", "zip": "00476", "pin": "tulip-4938"},
        )
        self.boss.ok("PATCH", f"/v1/numbers/+{self.prefix}1000", {"locks": {"port": True}})
        before = self.show("1000")
        self.relabel("1000,B,A")
        after = self.show("1000")
        self.assertEqual(after["carrier"]["ocn"], "B")
        for member in (
            *fixture.public(before | after),
            *fixture.private(before | after),
            "has_pin",
            "locks",
        ):
            self.assertEqual(after[member], before[member])
        events = self.boss.get(f"/v1/events?number={self.prefix}1000&order=newest")["items"]
        self.assertEqual(events[0]["type"], "relabeled")

    def test_the_summary_says_relabeled(self):
        for digits in "1000", "1001":
            self.port(digits, "C", "A")
        for query in "dry_run=true", "":
            result = self.relabel("1000,B,A", query)
            self.assertEqual(
                [result[name] for name in ("changed", "relabeled", "ported")], [1, 1, 0]
            )
            self.assertEqual(self.said("difference"), [("1000", "relabeled")] if query else [])
        words = "import", "-", "--format", "csv", "--relabel"
        text = f"number,ocn,from\n+{self.prefix}1001,B,A\n"
        self.assertRegex(
            self.registrar.ctl(*words, "--dry-run", input=text).stdout,
            rf"relabel +1  \+{self.prefix}1001",
        )
        self.assertRegex(
            self.registrar.ctl(*words, input=text).stderr,
            "0 changed, 1 relabeled, 0 removed.*\nto undo it",
        )

    def test_it_changes_no_route_unless_it_is_forced(self):
        for digits in "2000", "2001", "2002":
            self.edit(self.a, digits, cnam="IN USE")
        self.relabel("2000,B,A", ok=False)
        self.assertEqual(self.said("error"), [("2000", "reroutes")])
        self.relabel("2000,B,A,@old")
        self.relabel("2001,B,A", "force=true")
        self.expect(_2000="B old", _2001="B")
        self.send("2*,B,@old", "", "route_prefix,ocn,route", ok=False)  # it would reroute 2001
        self.edit(self.b, "2001", route=route("new"))
        self.send("2*,B,@old", "", "route_prefix,ocn,route")
        self.relabel("2002,B,A")
        self.expect(_2001="B new", _2002="B old")

    def test_what_it_refuses(self):
        self.relabel("2*,B,A", "force=true", ok=False)
        self.port("1000", "C", "A")
        self.c.ok("POST", "/v1/ports", {"numbers": [self.prefix + "1000"]})
        self.relabel("1000,B,A", ok=False)
        self.expect(_2000="A old", _1000="A")
        for client, query, status in (
            (self.a, "", 403),
            (self.boss, "sync=x", 400),
            (self.boss, "sheet=true", 400),
        ):
            self.assertEqual(
                client.call(
                    "POST", f"/v1/imports?relabel=true&{query}", "number,ocn\n", lists.CSV
                ).status,
                status,
            )

    def test_a_list_that_lags_does_not_reverse_it(self):
        self.sync("ports", "1000,A,,D101")
        self.relabel("1000,B,A")
        self.sync("ports", "1000,A,,D101", ok=False)
        self.assertEqual(self.said("difference"), [("1000", "kept")])
        self.expect(_1000="B D101")
        self.sync("ports", "1000,B,,D101", "take_over=true")
        self.sync("ports", "")
        self.expect(_1000="C")
