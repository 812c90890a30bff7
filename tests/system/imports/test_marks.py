"""A value that comes from a synced list has one writer, until the list ends."""

from fixtures import lists
from fixtures.lists import route


class Marks(lists.Lists):
    def refusal(self, client, digits, **properties):
        got = client.call("PATCH", f"/v1/numbers/+{self.prefix}{digits}?force=true", properties)
        return got.body.get("code")

    def test_an_empty_cell_removes_only_a_marked_value(self):
        self.sync("plan", "1*,A,@list 2*,A,,D201")
        self.sync("ports", "1000,B,@list 1001,B,,D202")
        self.edit(self.a, "1*", lrn="D101")
        self.edit(self.a, "2*", route=route("own"))
        self.edit(self.b, "1000", lrn="D102")
        self.edit(self.b, "1001", route=route("own"))
        self.assertEqual(self.sync("plan", "1*,A 2*,A", columns="cnam")["unchanged"], 2)
        self.sync("plan", "1*,A 2*,A")
        self.sync("ports", "1000,B 1001,B")
        self.expect(_1999="A D101", _2999="A own", _1000="B D102", _1001="B own")

    def test_a_filled_cell_replaces_and_marks_a_carriers_value(self):
        self.sync("plan", "1*,A")
        self.sync("ports", "1000,B 1001,B")
        for digits in "1000", "1001":
            self.edit(self.b, digits, lrn="D101")
        self.sync("ports", "1000,B,,D101 1001,B,,D202")
        self.expect(_1000="B D101", _1001="B D202")
        self.sync("ports", "1000,B 1001,B")
        self.expect(_1000="B", _1001="B")

    def test_a_row_is_gone_for_a_carrier_if_it_leaves_or_names_another(self):
        columns = "route,lrn,cnam"
        self.sync("plan", "1*,A,@list,,LIST 2*,A,@list,,LIST 3*,A,@list", columns=columns)
        self.edit(self.a, "2*", lrn="D101")
        self.sync("plan", "2*,B,@new 3*,A,@list", columns=columns)
        self.assertEqual(self.table("A"), {"2*": {"lrn": "D101"}, "3*": {"route": route("list")}})
        self.expect(_2000="B new")

    def test_an_entry_beyond_the_first_batch_goes_with_its_row(self):
        rows = " ".join(f"{n:03}*,A,@list" for n in range(1000))
        self.sync("plan", rows + " 9*,B,@list")
        self.assertEqual(list(self.table("B")), ["9*"])
        self.sync("plan", rows + " 9*,C")
        self.assertEqual(self.table("B"), {})

    def test_an_entry_outlasts_its_row_while_numbers_stay_behind(self):
        self.sync("plan", "1*,A,@old,D101")
        self.edit(self.a, "1000", cnam="STAYS")
        self.sync("plan", "1*,B,@new")
        self.expect(_1000="A old D101", _1001="B new")
        self.a.ok(
            "PATCH",
            "/v1/numbers",
            {  # no row supplies it any more
                "numbers": [f"+{self.prefix}1*"],
                "carrier": "A",
                "lrn": "D102",
            },
        )
        self.port("1000", "A", "C")
        self.sync("plan", "1*,B,@new", "dry_run=true")
        self.assertIn(("1*", "changed"), self.said("difference"))
        self.assertIn("in the routing table of A", str(self.lines))
        self.sync("plan", "1*,B,@new")
        self.assertEqual(self.table("A"), {"1*": {"lrn": "D102"}})

    def test_an_entry_outlasts_its_row_for_a_number_from_the_pool(self):
        """Outside all blocks, that number does not count as ported."""
        self.a.ok("POST", "/v1/numbers", {"numbers": [self.prefix + "1000"]})
        self.sync("plan", "1*,A,@old 2*,A")
        self.sync("plan", "2*,A")
        self.expect(_1000="A old")

    def test_only_an_http_changes_a_marked_value_or_withdraws_a_listed_block(self):
        self.sync("plan", "1*,A,@list 2*,A")
        self.sync("ports", "1000,B,,D101")
        for digits, client, values in (
            ("1*", self.a, {"route": route("own")}),
            ("1*", self.boss, {"route": None}),
            ("1000", self.b, {"lrn": "D102"}),
            ("1000", self.boss, {"lrn": None}),
        ):
            self.assertEqual(self.refusal(client, digits, **values), "listed")
        self.assertRegex(
            self.ctl("release", "2*", "--force", expect=1).stderr,
            f"the list 'plan{self.prefix}'.* source.* end the list.*sync end plan.*listed",
        )
        self.edit(self.b, "1000", lrn="D101", route=route("own"))
        self.edit(self.a, "11*", route=route("inner"))
        self.expect(_1000="B own D101", _1100="A inner", _1200="A list")
        self.send("1000,B,D103", "", "number,ocn,lrn")
        self.expect(_1000="B own D103")
        self.port("1000", "B", "C")
        self.edit(self.c, "1000", lrn="D104")

    def test_an_ended_list_belongs_to_its_carriers(self):
        name = f"ports{self.prefix}"
        self.sync("plan", "1*,A,@list")
        self.sync("ports", "1000,B,,D101")
        self.assertEqual(self.b.call("PUT", f"/v1/lists/{name}/end").status, 403)
        for _ in range(2):
            self.registrar.ctl("sync", "end", name)
        self.edit(self.b, "1000", lrn="D102")
        self.assertEqual(self.refusal(self.a, "1*", route=None), "listed")
        for query in "", "dry_run=true", "keep_going=true&take_over=true":
            self.sync("ports", "1000,B,,D101", query, ok=False)
            self.assertEqual(self.said("error"), [("", "list-ended")])
        self.expect(_1000="B D102")
        self.assertNotIn("_ended", self.registrar.ctl("export", "--format", "zone").stdout)

        self.registrar.ctl("sync", "end", name, "--undo")
        self.sync("ports", "1000,B")  # the edit has cleared the mark
        self.expect(_1000="B D102")
        events = self.boss.get("/v1/events?type=registry-changed")["items"]
        self.assertEqual(
            [event["what"] for event in events if event.get("name") == name],
            [["list-ended"], ["list-resumed"]],
        )

    def test_only_a_list_that_supplies_something_can_end(self):
        for words in (), ("--undo",):
            self.assertIn(
                "no list named 'typo' is in use",
                self.registrar.ctl("sync", "end", "typo", *words, expect=1).stderr,
            )
        self.send("1*,A", "", "number,ocn")
        self.sync("plan", "1*,A,@list")  # only the entry is in the list
        self.assertEqual(self.refusal(self.a, "1*", route=None), "listed")
        self.boss.ok("PUT", f"/v1/lists/plan{self.prefix}/end")
        self.edit(self.a, "1*", route=None)

    def test_an_assignment_that_no_port_made_joins_the_list(self):
        self.sync("plan", "1*,A")
        for digits in "1000", "1001":
            self.edit(self.a, digits, lrn="D101")
        self.sync("ports", "1000,A,,D102 1001,B")
        self.expect(_1000="A D102", _1001="B")
        self.assertEqual(self.refusal(self.a, "1000", lrn="D103"), "listed")

    def test_outside_its_list_a_row_replaces_no_unmarked_value(self):
        self.send("1*,A,@own", "", "number,ocn,route")
        for digits in "1000", "1001":
            self.port(digits, "A", "B")
            self.edit(self.b, digits, lrn="D101")
        rows = "1*,A,@list 1000,B,@list,D102 1001,B,,D101"
        self.assertEqual(self.sync("all", rows, ok=False)["refused"], 1)
        self.assertEqual(self.said("difference"), [("1*", "kept")])
        self.expect(_1999="A own", _1000="B list D102")  # the number has joined the list
        self.sync("all", rows.replace("1*,A,@list", "1*,A,@own"))  # the corrected row
        self.sync("all", rows, "take_over=true")
        self.expect(_1999="A list", _1000="B list D102")

    def test_a_row_waits_while_a_number_that_its_carrier_released_is_aging(self):
        self.sync("plan", "1*,A")
        self.sync("ports", "1000,B 1001,B")
        for digits in "1000", "1001":
            self.b.ok("POST", "/v1/numbers/release", {"numbers": [self.prefix + digits]})
        for query, is_named in ("dry_run=true", True), ("", False):
            self.assertEqual(self.sync("ports", "1000,B 1001,C", query)["not_due"], 1)
            self.assertEqual(("1000", "not-due") in self.said("warning"), is_named)
        words = "import", "-", "--format", "csv", "--sync", "ports" + self.prefix
        text = f"number,ocn\n+{self.prefix}1000,B\n+{self.prefix}1001,C\n"
        self.registrar.ctl(*words, "--dry-run", input=text)  # it is no difference
        self.assertIn(
            "1 unchanged, 1 not due, 0 refused, 0 warnings",
            self.registrar.ctl(*words, input=text).stderr,
        )
        self.expect(_1000="aging", _1001="C")
