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
        self.send("1*,A,@a,D101,,7 11*,A,,,ANN 1*,B,@b,,,8 2*,B,@b", "force=true",
                  f"route_prefix,ocn,{values}")
        wanted = [self.table(ocn) for ocn in "AB"]
        self.assertEqual(wanted[0]["1*"], {"route": route("a"), "lrn": "D101", "x-trunk": "7"})
        for forms in [()], [("--ocn", "A"), ("--ocn", "B")]:
            files = [self.ctl("routes", "", "--format", "csv", *form).stdout for form in forms]
            self.send(" ".join(f"{entry},-,-,-,-" for entry in ("1*,A", "11*,A", "1*,B", "2*,B")),
                      "force=true", f"route_prefix,ocn,{values}")
            self.assertEqual([self.table(ocn) for ocn in "AB"], [{}, {}])
            for form, text in 2 * list(zip(forms, files)):
                said = self.registrar.ctl("import", "-", "--format", "csv", "--force", *form,
                                          input=text).stderr
            self.assertIn("0 added, 0 changed", said)
            self.assertEqual([self.table(ocn) for ocn in "AB"], wanted)
        self.expect(_1000="A a D101")

    def test_two_rows_for_one_carrier_and_prefix_must_agree(self):
        self.assertEqual(self.send("1*,A,@a 1*,B,@b 1*,A,@a", "", HEAD)["added"], 2)
        self.send("1*,A,@x 1*,B,@new 1*,A,@y", "keep_going=true", HEAD, ok=False)
        self.assertIn("has different values in line 2", str(self.lines))
        self.send("1*,@x 1*,@y", "ocn=A", "route_prefix,route", ok=False)
        self.assertEqual([self.table(ocn)["1*"]["route"] for ocn in "AB"],
                         [route("a"), route("new")])

    def test_a_prefix_that_is_divided_into_blocks_needs_the_carrier_of_the_entry(self):
        parts = [*(f"3{i}" for i in range(9)), *(f"39{i}" for i in range(10))]
        self.send(" ".join(f"{part}*,A" for part in parts[:-1]), "", "number,ocn")
        self.ctl("set", "3*", "route=" + route("a"), "--dry-run")  # 399* has no holder yet
        self.send("399*,A", "", "number,ocn")
        said = self.ctl("set", "3*", "route=" + route("a"), expect=1).stderr
        self.assertIn("would serve no number", said)
        self.ctl("set", "3*", "route=" + route("a"), "--ocn", "A")
        self.expect(_3000="A a", _3999="A a")

    def test_a_carrier_writes_only_its_own_table(self):
        self.send("11*,@a", "", "route_prefix,route", client=self.a)
        for rows in "21*,A,@a", "21*,B,@a", "11*,B,@a":
            self.send(rows, "", HEAD, ok=False, client=self.a)
        self.expect(_1100="A a", _2100="B")

    def test_a_dry_run_shows_the_entry_and_not_that_of_the_holder(self):
        self.send("1*,A,@a 1*,B,@b", "", HEAD)
        self.send("1*,B,@new", "dry_run=true", HEAD)
        self.assertEqual([line["changes"] for line in self.lines if "changes" in line],
                         [{"route": [route("b"), route("new")]}])

    def test_mistakes(self):
        for rows, query, head, text in (
                ("1*,TYPO,@a", "force=true", HEAD, "there is no carrier TYPO"),
                ("1*,,@a", "", HEAD, "name the carrier"),
                ("1000,A,@a", "", HEAD, "expected a prefix"),
                ("1*,@a", "", "route_prefix,route", "add a column 'ocn'"),
                ("1*,A,B", "", "route_prefix,ocn,from", "remove the column 'from'"),
                ("1*,A,@a", "sync=plan", HEAD, "use a plain import"),
                ("1*,A,@a", "sheet=true", HEAD, "use a plain import")):
            with self.subTest(text):
                self.send(rows, query, head, ok=False)
                self.assertIn(text, " ".join(line.get("detail", "") for line in self.lines))
        self.assertEqual(self.table("A"), {})
