"""A CSV file with the column route_prefix writes entries, and changes no holder."""

from fixtures import lists
from fixtures.lists import route

HEAD = "route_prefix,ocn,route"


class Tables(lists.Lists):
    def setUp(self):
        super().setUp()
        self.send("1*,A 2*,B", "", "number,ocn")

    def test_an_export_restores_the_tables(self):
        values = "route,lrn,cnam,x-trunk"
        self.send(
            "1*,A,@a,D101,,7 11*,A,,,ANN 1*,B,@b,,,8 2*,B,@b",
            "force=true",
            f"route_prefix,ocn,{values}",
        )
        wanted = [self.table(ocn) for ocn in "AB"]
        self.assertEqual(wanted[0]["1*"], {"route": route("a"), "lrn": "D101", "x-trunk": "7"})
        for forms in [()], [("--ocn", "A"), ("--ocn", "B")]:
            files = [self.ctl("routes", "", "--format", "csv", *form).stdout for form in forms]
            self.send(
                " ".join(f"{entry},-,-,-,-" for entry in ("1*,A", "11*,A", "1*,B", "2*,B")),
                "force=true",
                f"route_prefix,ocn,{values}",
            )
            self.assertEqual([self.table(ocn) for ocn in "AB"], [{}, {}])
            for form, text in 2 * list(zip(forms, files)):
                said = self.registrar.ctl(
                    "import", "-", "--format", "csv", "--force", *form, input=text
                ).stderr
            self.assertIn("0 added, 0 changed", said)
            self.assertEqual([self.table(ocn) for ocn in "AB"], wanted)
        self.expect(_1000="A a D101")

    def test_two_rows_for_one_carrier_and_prefix_must_agree(self):
        self.assertEqual(self.send("1*,A,@a 1*,B,@b 1*,A,@a", "", HEAD)["added"], 2)
        self.send("1*,A,@x 1*,B,@new 1*,A,@y", "keep_going=true", HEAD, ok=False)
        self.assertIn("has different values in line 2", str(self.lines))
        self.send("1*,@x 1*,@y", "ocn=A", "route_prefix,route", ok=False)
        self.assertEqual(
            [self.table(ocn)["1*"]["route"] for ocn in "AB"], [route("a"), route("new")]
        )

    def test_a_prefix_around_a_carriers_numbers_needs_the_carrier_of_the_entry(self):
        self.send("30*,A 4000,A 50*,A", "", "number,ocn")
        self.ctl("set", "5*", "locality=Newark")
        for prefix in "3*", "4*", "5*":
            said = self.ctl("set", prefix, "route=" + route("a"), expect=1).stderr
            self.assertIn("would serve no number that A holds", said)
            self.ctl("set", prefix, "route=" + route("a"), "--force", "--dry-run")
            self.ctl("set", prefix, "route=" + route("a"), "--ocn", "A")
        self.expect(_3000="A a", _4000="A a", _5000="A a", _3999="available")
        self.ctl("set", "6*", "route=" + route("rest"))

    def test_a_forced_transfer_leaves_the_old_holders_entry(self):
        self.ctl("set", "1*", "lrn=D101")
        self.edit(self.a, "1000", cnam="STAYS")
        self.send("1*,B,D201", "take_over=true&force=true", "number,ocn,lrn")
        self.expect(_1000="A D101", _1001="B D201")
        self.send("1*,B,delete", "take_over=true&force=true", "number,ocn,action")
        self.assertEqual(self.table("B"), {"1*": {"lrn": "D201"}})

    def test_an_undo_that_spares_an_entry_says_so(self):
        self.edit(self.a, "1000", cnam="STAYS")
        self.send("1*,B", "take_over=true", "number,ocn")
        for names in (), (f"+{self.prefix}1*",):
            wrong = self.send("1*,A,@wrong", "take_over=true", "number,ocn,route")
            for _ in range(2):
                said = self.registrar.ctl("undo", wrong["action_id"], *names, expect=1).stderr
                self.assertIn("1*: the entry in the routing table of A stays", said)
            self.expect(_1000="A wrong", _1001="B")
            self.ctl("unset", "1*", "--ocn", "A", "route")
            self.expect(_1000="A")

    def test_a_carrier_writes_only_its_own_table(self):
        self.send("11*,@a", "", "route_prefix,route", client=self.a)
        for rows in "21*,A,@a", "21*,B,@a", "11*,B,@a":
            self.send(rows, "", HEAD, ok=False, client=self.a)
        self.expect(_1100="A a", _2100="B")

    def test_a_dry_run_shows_the_entry_and_not_that_of_the_holder(self):
        self.send("1*,A,@a 1*,B,@b", "", HEAD)
        self.send("1*,B,@new", "dry_run=true", HEAD)
        self.assertEqual(
            [line["changes"] for line in self.lines if "changes" in line],
            [{"route": [route("b"), route("new")]}],
        )

    def test_mistakes(self):
        for rows, query, head, text in (
            ("1*,TYPO,@a", "force=true", HEAD, "there is no carrier TYPO"),
            ("1*,,@a", "", HEAD, "name the carrier"),
            ("1000,A,@a", "", HEAD, "expected a prefix"),
            ("1*,@a", "", "route_prefix,route", "add a column 'ocn'"),
            ("1*,A,B", "", "route_prefix,ocn,from", "remove the column 'from'"),
            ("1*,A,@a", "sync=plan", HEAD, "use a plain import"),
            ("1*,A,@a", "sheet=true", HEAD, "use a plain import"),
        ):
            with self.subTest(text):
                self.send(rows, query, head, ok=False)
                self.assertIn(text, " ".join(line.get("detail", "") for line in self.lines))
        self.assertEqual(self.table("A"), {})
