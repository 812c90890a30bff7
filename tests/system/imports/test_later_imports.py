"""An ordinary import holds no surprise for the imports that follow it."""

import re

from fixtures import fixture, sheets
from fixtures.sheets import NOTHING


@fixture.slow
class LaterImports(sheets.Registry):
    def run_import(self, text, *words, expect=0):
        """All that e164ctl says."""
        form = () if "--format" in words else ("--format", "csv")
        done = self.ctl("import", "-", *form, *words, input=text, expect=expect)
        return done.stdout + done.stderr

    def test_a_new_route_that_would_miss_part_of_a_range_is_refused(self):
        def grow(last, host, expect=0):
            return self.run_import(
                "block_first,block_last,ocn,route\n"
                f"+12015550110,+120155501{last},A,sip:x@{host}\n",
                expect=expect,
            )

        def hosts():
            return {self.served(f"+1201555011{i}")[1] for i in range(10)}

        grow("14", "old")
        grow("19", "new", expect=1)
        self.assertNotIn("[inner-block]", grow("19", "old"))
        for _ in range(2):  # e164ctl prints three warnings of a kind
            said = grow("19", "new", expect=1)
            self.assertEqual(hosts(), {"old"})
            for words in re.findall(r"(\S+) lies inside .* unset its (\w+)", said):
                self.ctl("unset", *words)
        grow("19", "new")
        self.assertEqual(hosts(), {"new"})

    def test_a_deliberate_route_inside_a_range_stops_no_unchanged_file(self):
        head = "number,block_first,block_last,ocn,route\n,+12015550100,+12015550199,A,sip:x@"
        self.run_import(head + "old\n")
        self.ctl("set", "+1201555011*", "route=sip:x@pbx")
        self.assertIn("[inner-block]", self.run_import(head + "old\n"))
        self.run_import(head + "new\n", expect=1)
        self.run_import(head + "new\n+1201555011*,,,,sip:x@pbx\n")
        self.run_import(head + "newer\n", "--force")
        self.assertEqual([self.served(f"+120155501{n}")[1] for n in ("00", "10")], ["newer", "pbx"])

    def test_a_row_warns_of_an_aging_block_inside_it(self):
        self.load("number,ocn", "+12015550*,A")
        self.ctl("release", "+12015550*", "--force")
        said = self.run_import("number,ocn,route\n+1201555*,A,sip:x@a\n")
        self.assertIn("+12015550* lies inside this row, but is aging", said)
        self.assertEqual(self.served("+12015550100"), NOTHING)

    def test_a_carriers_range_assigns_no_number_at_its_edge(self):
        self.ctl("pool", "open", "+1201")
        text = "block_first,block_last,cnam\n+12015550100,+12015550101,X\n"
        done = sheets.Outcome(self.carrier("A").load("", text))
        self.assertEqual(done.errors, ["format"])
        self.assertIn("the range does not consist of whole blocks", str(done))
        self.assertEqual(self.served("+12015550100"), NOTHING)

    def test_an_entry_is_deleted_only_if_its_carrier_is_beyond_doubt(self):
        def host_after(cells):
            self.ctl("set", "+12015550*", "route=sip:x@pbx")
            self.load("action,number,ocn,from", f"delete,+12015550*,{cells}")
            return self.served("+12015550100")[1]

        self.load("number,ocn,route", "+1201555*,A,sip:x@block")
        self.assertEqual(host_after(","), "block")
        self.carrier("B")
        self.assertEqual(
            [host_after(cells) for cells in (",", "A,", ",A")], ["pbx", "block", "block"]
        )

    def test_an_undone_import_leaves_nothing_to_the_next(self):
        self.undo(self.load("number,ocn,cnam,zip", "2015550100,A,X,1", "+1201556*,A,X,"))
        self.run_import("number,ocn,route\n2015550100,B,sip:x@b\n2015560000,B,sip:x@b\n")
        for number in "+12015550100", "+12015560000":
            self.assertEqual(self.served(number), ("B", "b", ""))
            self.assertFalse(fixture.private(self.show(number)))

    def test_only_its_carrier_skips_the_aging_and_only_after_an_undo(self):
        self.ctl("pool", "open", "+1201")
        a, b = map(self.carrier, "AB")

        def load(client, values):
            return client.load("", f"number,cnam,zip\n2015550100,{values}\n")[-1]

        a.ok("POST", "/v1/undo", {"action_id": load(a, "X,1")["action_id"]})
        self.assertFalse(load(b, ",")["ok"])
        self.assertTrue(load(a, ",")["ok"])
        self.assertEqual(self.served("+12015550100"), ("A", "", ""))
        self.assertFalse(fixture.private(self.show("+12015550100")))
        self.assertFalse(self.show("+12015550100").get("ported"))
        self.ctl("release", "2015550100")
        self.assertFalse(load(a, ",")["ok"])
        self.run_import("number,ocn\n2015550100,A\n", expect=1)

    def test_a_sole_carrier_is_never_asked_for_its_ocn(self):
        self.apply("number", "2015550100")
        self.ctl("allocate", "2015550101")
        self.run_import("number,cnam\n2015550102,X\n2015550103,\n")
        self.run_import("number\n2015550104\n", "--sync", "more")
        self.run_import("block_first,block_last,cnam\n2015550105,2015550106,X\n")
        self.ctl("key", "add", "own", "--role", "carrier")
        self.assertEqual({self.served(f"+1201555010{i}")[0] for i in range(7)}, {"A"})
        self.apply("number", "2015550200", ocn="B")
        self.ctl("allocate", "2015550110", expect=1)
        self.run_import("number,cnam\n2015550110,X\n", expect=1)

    def test_a_block_needs_a_length_unless_its_country_has_only_one(self):
        text = "number,ocn\n+1201555*,A\n+447700900*,A\n"
        for words in (), ("--force",), ("--sync", "plan"), ("--sheet",):
            self.assertIn("column 'digits'", self.run_import(text, *words, expect=1))
        zone = (
            '*.5.5.5.1.0.2.1 60 TXT "ocn=A"\n*.7.7.4.4 60 TXT "ocn=A"\n'
            '*.9.4 60 TXT "cnam=NOBODY"\n'
        )
        self.assertIn(
            "pool close +4477 --digits N", self.run_import(zone, "--format", "zone", expect=1)
        )
        self.assertEqual(self.served("+12015550100"), NOTHING)
        self.ctl("allocate", "+4477*", "--ocn", "A", "--force", expect=1)
        self.ctl("pool", "close", "+4477", "--digits", "12")
        self.run_import(zone, "--format", "zone")
        self.assertEqual(self.show("+447700900123")["digits"], "12")
