"""After the import of a sheet, its carrier has exactly the file's rows. These tests say what a
sheet owns, and what its cells mean.

    test_sheet_rows.py     rows that go and come
    test_confirmation.py   the plan, and when it needs a confirmation
    test_sheet_laws.py     random stories
"""

import datetime

from fixtures import fixture, sheets
from fixtures.sheets import NOTHING

ANN, BOB, EVE = "+12015550100", "+12015550102", "+12015550104"
BLOCK = "+1201555*"  # has them
OTHER = "+12125550100"


@fixture.slow
class Ownership(sheets.Registry):
    def test_it_owns_the_carriers_numbers_whoever_made_them(self):
        own = self.carrier("A")
        self.ctl("pool", "open", "+1201")
        own.ok("POST", "/v1/numbers", {"numbers": [ANN]})
        self.ctl("allocate", BOB, "route=sip:x@hand")
        self.load("number,route", f"{EVE},sip:x@import")
        self.apply("number", OTHER)
        self.assertEqual(list(self.exported()), [OTHER])
        self.assertEqual({self.served(number) for number in (ANN, BOB, EVE)}, {NOTHING})

    def test_it_owns_the_carriers_allocations_and_the_entries_in_them(self):
        self.load("number,ocn,route", f"{BLOCK},A,sip:x@block", "+1201556*,A,sip:x@block")
        self.ctl("set", "+120155501*", "+120155601*", "route=sip:x@hand")
        self.apply("number,route", f"{BLOCK},sip:x@block")
        self.assertEqual(list(self.exported()), [BLOCK])
        self.assertEqual(self.served(ANN), ("A", "block", ""))
        self.assertEqual(self.served("+12015560100"), NOTHING)

    def test_an_entry_outside_the_carriers_blocks_stays(self):
        """It serves the numbers that stayed with the carrier when their block went."""
        self.load("number,ocn,route", f"{BLOCK},A,sip:x@old", f"{ANN},A,", "+1201556*,B,")
        self.ctl("transfer", BLOCK, "--from", "A", "--to", "B")
        self.assertEqual(self.apply("number,route", f"{ANN},").plan, [])
        self.assertEqual(self.served(ANN), ("A", "old", ""))

    def test_it_leaves_what_other_carriers_hold(self):
        self.apply("number,route", f"{BLOCK},sip:x@a")
        self.apply("number,route", "+1201556*,sip:x@b", f"{OTHER},sip:x@b", ocn="B")
        self.ctl("port", ANN, "--from", "A", "--to", "B", "route=sip:x@b")
        self.apply("number,route", "+13125550100,")
        for number in ANN, OTHER, "+12015560000":
            self.assertEqual(self.served(number), ("B", "b", ""))

    def test_only_a_sole_carriers_sheet_removes_a_route_without_a_holder(self):
        self.apply("number", OTHER)
        self.carrier("B")
        self.ctl(
            "import",
            "-",
            "--format",
            "zone",
            input="".join(
                f'{name} 60 NAPTR 10 10 "u" "E2U+sip" "!^.*$!sip:x@stray!" .\n'
                for name in ("0.0.1.0.5.5.5.1.0.2.1", "*.6.5.5.1.0.2.1")
            ),
        )
        self.assertEqual(self.apply("number", OTHER).plan, [])
        self.ctl("key", "revoke", "k.B")
        self.ctl("carrier", "remove", "B")
        self.assertEqual(self.served(ANN), ("", "stray", ""))
        self.assertCountEqual(self.objected("number", OTHER).objections, [ANN, "+1201556*"])
        self.apply("number", OTHER)
        self.assertEqual({self.served(ANN), self.served("+12015560000")}, {NOTHING})

    def test_it_reverts_changes_by_hand(self):
        rows = "number,route", f"{ANN},sip:x@a", f"{BOB},sip:x@a"
        self.apply(*rows)
        self.ctl("set", ANN, "route=sip:x@hand")
        self.ctl("release", BOB)
        self.assertEqual(self.apply(*rows).plan, [(ANN, "changed"), (BOB, "added")])
        self.assertEqual({self.served(ANN), self.served(BOB)}, {("A", "a", "")})

    def test_the_carriers_export_is_a_sheet_that_changes_nothing(self):
        self.load("number,ocn,route", "+1212555*,B,sip:x@b")
        self.load(
            "number,block_first,block_last,ocn,route,assignee,x-desk",
            f"{BLOCK},,,A,sip:x@a,,",
            "+120155501*,,,,sip:x@pbx,,1",
            f"{ANN},,,A,,Ann,2",
            ",+12015560000,+12015560010,A,sip:x@range,,",
            "+13125550100,,,A,none,,",
        )
        self.ctl("port", OTHER, "--from", "B", "--to", "A", "lrn=+12015550000")
        self.ctl("port", BOB, "--from", "A", "--to", "B")
        self.ctl("set", ANN, "--new-pin")
        self.assertEqual(self.unattended(*self.export(), max_affected=0).plan, [])
        # The first run has only noted that the sheet agrees with the changes by hand.
        self.assertEqual(self.unattended(*self.export(), max_affected=0).result["slot"], 0)

    def test_the_exported_entry_of_one_number_does_not_extend_that_number(self):
        self.apply("number,block_first,block_last,route", f"{BLOCK},,,", f",{ANN},{ANN},sip:x@a")
        for verb in "allocate", "release":
            self.ctl(verb, ANN)
            self.assertEqual(self.unattended(*self.export()).plan, [], verb)

    def test_only_the_authority_imports_a_sheet(self):
        self.assertEqual(
            self.carrier("A").refusal(
                "POST", "/v1/imports?sheet=true", f"number\n{ANN}\n", {"Content-Type": "text/csv"}
            ),
            (403, "not-authorized"),
        )

    def test_a_sheet_has_one_carrier(self):
        self.apply("number", ANN, ocn=None)
        self.assertEqual(self.served(ANN)[0], "LOCAL")
        self.apply("number,ocn", f"{BOB},B", ocn=None)
        self.assertEqual(self.served(BOB)[0], "B")
        self.refused("number", ANN, ocn=None)
        self.refused("number,ocn", f"{BOB},B", f"{EVE},LOCAL", ocn=None)
        self.refused("number,ocn", f"{ANN},LOCAL", ocn="B")

    def test_a_mistyped_carrier_is_not_created_unasked(self):
        self.apply("number", "+12015550100")
        self.assertEqual(self.objected("number", "+12015550100", ocn="AA").kept, ["+12015550100"])

    def test_a_sheet_leaves_no_list_behind(self):
        self.apply("number,route", f"{BLOCK},sip:x@a", f"{ANN},sip:x@a")
        self.assertNotIn("list=", self.ctl("export", "--format", "zone").stdout)


class Cells(sheets.Registry):
    def test_a_new_number_is_assigned_and_not_ported(self):
        self.carrier("A")
        done = self.apply("number,route", "(201) 555-0100, <SIP:desk@a> ", "+442079460123,")
        self.assertEqual(done.of_type("warning"), [])
        shown = self.show(ANN)
        self.assertEqual(
            (shown["status"], shown["uri"], shown["ported"]), ("assigned", "sip:desk@a", False)
        )
        self.assertEqual(self.served("+442079460123"), ("A", "", ""))

    def test_an_empty_cell_removes_its_value_and_a_missing_column_leaves_it(self):
        self.apply("number,route,cnam,assignee", f"{ANN},sip:x@a,ANN,Ann", "+1201556*,sip:x@a,X,")
        self.apply("number,cnam,assignee", f"{ANN}, ,", "+1201556*,,", subscriber="same")
        self.assertEqual({self.served(ANN), self.served("+12015560000")}, {("A", "a", "")})
        self.assertEqual(fixture.private(self.show(ANN)), {})

    def test_an_empty_origin_since_or_inherit_changes_nothing(self):
        self.carrier("B")
        head = "number,route,origin,since,inherit"
        self.apply(head, f"{BLOCK},sip:x@a,,,", f"{ANN},,,2020-01-01,defaults", f"{OTHER},,B,,")
        self.assertEqual(
            self.apply(head, f"{BLOCK},sip:x@a,,,", f"{ANN},,,,", f"{OTHER},,,,").plan, []
        )
        self.assertEqual(self.served(ANN), ("A", "", ""))
        self.assertTrue(self.show(OTHER)["ported"])

    def test_a_filled_inherit_is_written(self):
        for inherit, host in ("defaults", ""), ("table", "a"):
            self.apply("number,route,inherit", f"{BLOCK},sip:x@a,", f"{ANN},,{inherit}")
            self.assertEqual(self.served(ANN), ("A", host, ""))

    def test_a_row_for_a_port_out_inside_a_block_keeps_its_calls_from_the_block(self):
        self.apply("number,route,lrn", f"{BLOCK},sip:x@a,", f"{ANN},none,+12125550000")
        self.assertEqual(self.served(ANN), ("A", "", ""))
        self.assertEqual(self.show(ANN)["lrn"], "+12125550000")


@fixture.slow
class Lengths(sheets.Registry):
    country = "SE"
    MAIN, BLOCK = "+46302312100", "+46302312*"

    def longest(self):
        """The length of the longest extension of the main number that a look-up finds."""
        return 11 + self.show(self.MAIN).get("extension_digits", 0)

    def main(self, digits, *more):
        return self.apply("number,digits,route", f"{self.MAIN},{digits},sip:x@main", *more)

    def test_empty_digits_give_a_number_the_lengths_of_its_block(self):
        self.main("11", f"{self.BLOCK},11-13,")
        self.assertEqual(self.longest(), 11)
        self.main("", f"{self.BLOCK},11-13,")
        self.assertEqual(self.longest(), 13)

    def test_a_block_that_goes_gives_no_lengths(self):
        self.ctl("pool", "close", "+4630", "--digits", "11-12")
        self.main("", f"{self.BLOCK},11-13,")
        self.main("")
        self.assertEqual(self.longest(), 12)
        self.assertEqual(self.main("").plan, [])

    def test_empty_digits_outside_blocks_and_pools_mean_no_extensions(self):
        self.main("11-13")
        self.assertEqual(self.longest(), 13)
        self.main("")
        self.assertEqual(self.longest(), 11)

    def test_a_missing_column_leaves_the_lengths(self):
        self.main("11-13")
        self.assertEqual(self.apply("number,route", f"{self.MAIN},sip:x@main").plan, [])

    def test_a_block_with_empty_digits_keeps_its_lengths(self):
        self.ctl("pool", "close", "+4630", "--digits", "11-12")
        self.apply("number,digits", f"{self.BLOCK},11-13")
        self.assertEqual(self.apply("number,digits", f"{self.BLOCK},").plan, [])
        self.assertEqual(self.show(self.BLOCK)["digits"], "11-13")

    def test_an_export_has_digits_for_a_number_that_forgoes_extensions(self):
        """With an empty cell, it would get those of its block or pool."""
        self.ctl("pool", "close", "+4630", "--digits", "11-12")
        for block in [f"{self.BLOCK},11-13,"], []:
            self.main("11", *block)
            self.assertEqual(self.exported()[self.MAIN]["digits"], "11")
            self.assertEqual(self.apply(*self.export()).plan, [])

    def test_an_aging_block_keeps_its_lengths(self):
        self.apply("number,digits", f"{self.BLOCK},12", "+46897654321,")
        self.apply("number,digits", "+46897654321,")
        self.assertEqual(
            self.refused("number,digits", "+46897654321,", f"{self.MAIN},").errors, ["length"]
        )
        self.assertNotIn("published", self.show(self.MAIN))


class BlockRows(sheets.Registry):
    """Whether a row with `*` is an allocation, or only an entry of the routing table."""

    country = "DE"
    OUTER, INNER = "+49302312*", "+493023121*"

    def kind(self, *rows):
        self.apply("number,digits,route", *rows)
        self.assertEqual(self.served("+49302312100"), ("A", "inner", ""))
        return self.show(self.INNER)["kind"]

    def test_inside_a_block_with_a_row_it_is_an_entry(self):
        for digits in "", "11-13":
            self.assertEqual(
                self.kind(f"{self.OUTER},11-13,", f"{self.INNER},{digits},sip:x@inner"), "entry"
            )

    def test_with_other_lengths_it_is_an_allocation(self):
        self.assertEqual(
            self.kind(f"{self.OUTER},11-13,", f"{self.INNER},11,sip:x@inner"), "allocation"
        )

    def test_it_becomes_an_allocation_when_the_block_around_it_has_no_row(self):
        inner = f"{self.INNER},11-13,sip:x@inner"
        self.kind(f"{self.OUTER},11-13,", inner)
        self.assertEqual(self.kind(inner), "allocation")
        self.assertEqual(self.served("+49302312200"), NOTHING)

    def test_inside_a_synced_block_it_is_an_entry(self):
        self.load("number,ocn,digits", f"{self.OUTER},A,11-13", sync="plan")
        for digits in "", "11":
            self.assertEqual(self.kind(f"{self.INNER},{digits},sip:x@inner"), "entry")


class RangeEdges(sheets.Registry):
    """A range in a synced block with variable lengths ends on a number that is assigned."""

    country = "DE"
    HEAD = "number,block_first,block_last,route"
    EDGE = "+49302312110"
    NUMBER = f"{EDGE},,,"
    RANGE = f",+49302312100,{EDGE},"

    def setUp(self):
        super().setUp()
        self.load("number,ocn,digits", "+49302312*,A,11-13", sync="plan")

    def test_the_edge_stays_an_entry(self):
        rows = self.HEAD, self.NUMBER, self.RANGE + "sip:x@old"
        self.apply(*rows)
        self.assertEqual(self.unattended(*rows).plan, [])
        self.unattended(self.HEAD, self.NUMBER, self.RANGE + "sip:x@new")
        self.assertEqual(self.show(self.EDGE + "*")["kind"], "entry")
        for number in self.EDGE, self.EDGE + "12":
            self.assertEqual(self.served(number), ("A", "new", ""))

    def test_the_number_ages_once_its_row_is_deleted(self):
        for _ in range(2):
            self.apply(self.HEAD, self.NUMBER, self.RANGE + "sip:x@a")
        self.asked(self.HEAD, self.RANGE + "sip:x@a")
        self.apply(self.HEAD, self.RANGE + "sip:x@a")  # the edge becomes a block of one number
        self.assertEqual(self.status(self.EDGE), "aging")
        self.assertEqual(self.unattended(self.HEAD, self.RANGE + "sip:x@a").plan, [])

    def test_a_number_that_is_ported_in_brings_no_block(self):
        self.load("number,ocn,digits", "+49302313*,B,11-13")
        self.ctl("port", "+49302313000", "--from", "B", "--to", "A")
        done = self.stopped(self.HEAD, "+49302313000,,,", ",+49302313000,+49302313000,sip:x@a")
        self.assertEqual(done.plan, [("+49302313000*", "kept")])

    def test_new_values_are_refused_because_only_its_extensions_would_get_them(self):
        self.apply(self.HEAD, self.NUMBER)
        self.assertEqual(self.unattended(self.HEAD, self.NUMBER, self.RANGE).plan, [])
        done = self.refused(self.HEAD, self.NUMBER, self.RANGE + "sip:x@a")
        self.assertEqual(done.errors, ["overlap"])
        self.apply(self.HEAD, self.NUMBER + "sip:x@a", ",+49302312100,+49302312109,sip:x@a")
        self.assertEqual(self.served(self.EDGE), ("A", "a", ""))


@fixture.slow
class BesideLists(sheets.Registry):
    """A list gives A the block and has ported OTHER to it, each with a marked routing number."""

    HEAD = "number,route,lrn,cnam"
    FILLER = "+13125550100,,,"

    def sync(self, ported_to="A"):
        """The number of names that have changed."""
        return sum(
            done.result[count]
            for count in ("added", "changed", "ported", "removed")
            for done in [
                self.load(
                    "number,ocn,lrn,route,locality",
                    f"{BLOCK},A,D101,,Newark",
                    "+1212555*,B,,,",
                    sync="plan",
                ),
                self.load("number,ocn,lrn,route", f"{OTHER},{ported_to},D102,", sync="ports"),
            ]
        )

    def setUp(self):
        super().setUp()
        self.sync()
        self.apply(
            self.HEAD, self.FILLER, f"{BLOCK},sip:x@block,,BLOCK", f"{OTHER},sip:x@a,,PORTED"
        )

    def lrns(self):
        return [self.show(name).get("lrn") for name in (BLOCK, OTHER)]

    def test_an_empty_cell_leaves_a_marked_value(self):
        self.assertEqual(self.lrns(), ["D101", "D102"])

    def test_a_missing_row_empties_a_number_that_has_only_subscriber_data(self):
        self.apply("number,zip", "+13125550100,", f"{OTHER},10001")
        self.assertEqual(self.apply("number,zip", "+13125550100,").plan, [(OTHER, "changed")])
        self.assertFalse(fixture.private(self.show(OTHER)))

    def test_the_next_sync_leaves_the_sheets_values_because_they_are_not_marked(self):
        self.assertEqual(self.sync(), 0)
        self.assertEqual(
            [self.served(ANN), self.served(OTHER)], [("A", "block", "BLOCK"), ("A", "a", "PORTED")]
        )
        self.ctl("set", BLOCK, OTHER, "route=sip:x@hand")

    def test_the_list_still_decides_who_holds_a_number_with_a_row(self):
        self.sync(ported_to="B")
        self.assertEqual(self.served(OTHER)[0], "B")

    def test_a_missing_row_counts_as_empty_cells(self):
        self.ctl("set", BLOCK, OTHER, "otc=1234")
        done = self.unattended(self.HEAD, self.FILLER)
        self.assertCountEqual(done.plan, [(BLOCK, "changed"), (OTHER, "changed")])
        self.assertEqual(
            [fixture.public(self.show(name)) for name in (BLOCK, OTHER)],
            [{"lrn": "D101", "otc": "1234", "locality": "Newark"}, {"lrn": "D102", "otc": "1234"}],
        )
        self.assertEqual({self.served(ANN), self.served(OTHER)}, {("A", "", "")})
        self.assertEqual(self.apply(self.HEAD, self.FILLER).plan, [])
        self.assertEqual(self.sync(), 0)

    def test_a_synced_allocation_keeps_its_place_and_lengths(self):
        before = self.show(BLOCK)
        for rows in [f"{BLOCK},Trenton,11-12"], [f"{BLOCK},,"], []:
            self.sheet("number,locality,digits", "+13125550100,,", *rows, confirms=True)
            self.assertEqual(self.show(BLOCK), before)

    def test_a_row_that_contradicts_a_marked_value_is_kept(self):
        for take_over in None, True:
            done = self.sheet(
                self.HEAD,
                f"{BLOCK},,D201,",
                f"{OTHER},,D202,",
                f"{BOB},,,BOB",
                self.FILLER,
                take_over=take_over,
                confirms=True,
            )
            self.assertCountEqual(done.kept, [BLOCK, OTHER])
            self.assertFalse(done.result["ok"])
            self.assertEqual(self.lrns(), ["D101", "D102"])
            self.assertEqual(
                [self.served(BOB), self.served(OTHER)],
                [("A", "block", "BOB"), ("A", "a", "PORTED")],
            )

    def test_a_row_may_repeat_a_marked_value_which_stays_marked(self):
        self.apply(self.HEAD, f"{BLOCK},,D101,", f"{OTHER},,D102,NEW")
        self.apply(self.HEAD, self.FILLER)
        self.assertEqual(self.lrns(), ["D101", "D102"])

    def test_after_the_end_of_a_list_the_sheet_writes_its_values(self):
        for name in "plan", "ports":
            self.ctl("sync", "end", name)
        self.apply(self.HEAD, f"{BLOCK},,,", f"{OTHER},,D202,")
        self.assertEqual(self.lrns(), [None, "D202"])

    def test_after_the_end_of_a_list_the_sheet_decides_what_its_carrier_holds(self):
        self.ctl("sync", "end", "plan")
        self.apply(self.HEAD, self.FILLER)
        self.assertEqual([self.status(ANN), self.status(OTHER)], ["aging", "assigned"])
        self.ctl("sync", "end", "ports")
        self.assertEqual(self.objected(self.HEAD, self.FILLER).losses, {OTHER: ["port"]})
        self.apply(self.HEAD, self.FILLER)
        self.assertEqual(self.status(OTHER), "aging")


class KeptRows(sheets.Registry):
    """ANN has been ported to B, which has also ported and released BOB."""

    FOREIGN = [ANN, BOB, "+1201556*", "+12015560000", "+12015570000"]

    def setUp(self):
        super().setUp()
        self.apply("number", ANN, BOB)
        self.apply("number", "+1201556*", ocn="B")
        self.ctl("port", ANN, BOB, "--from", "A", "--to", "B")
        self.ctl("release", BOB)
        self.load("number,reserved", "+1201557*,drama")

    def test_a_reserved_number_or_another_carriers_is_skipped_and_the_rest_applied(self):
        before = [self.show(name) for name in self.FOREIGN]
        done = self.sheet("number,route", *(f"{name},sip:x@a" for name in (*self.FOREIGN, EVE)))
        self.assertCountEqual(done.kept, self.FOREIGN)
        self.assertEqual((done.result["ok"], done.errors), (False, []))
        self.assertEqual([self.show(name) for name in self.FOREIGN], before)
        self.assertEqual(self.served(EVE), ("A", "a", ""))

    def test_with_take_over_the_file_wins_after_a_confirmation(self):
        for name in self.FOREIGN[:2] + self.FOREIGN[:1:-1]:
            with self.subTest(name):
                rows = "number,route", f"{name},sip:x@a"
                self.assertIn(name, self.objected(*rows, take_over=True).objections)
                self.apply(*rows, take_over=True)
                self.assertEqual(self.served(name.replace("*", "9999")), ("A", "a", ""))


@fixture.slow
class Errors(sheets.Registry):
    def setUp(self):
        super().setUp()
        self.apply("number,route", f"{ANN},sip:x@a", f"{BOB},sip:x@a")

    def test_a_reservation_is_an_error(self):
        done = self.refused("number,reserved", f"{ANN},", f"{BOB},", f"{EVE},drama")
        self.assertEqual([line["line"] for line in done.of_type("error")], [4])

    def test_a_future_date_is_an_error_even_for_a_vacant_number(self):
        later = datetime.date.today() + datetime.timedelta(2)
        for number in BOB, EVE:
            done = self.refused("number,since", f"{ANN},", f"{number},{later}")
            self.assertEqual([line["line"] for line in done.of_type("error")], [3])

    def test_a_file_without_rows_is_an_error(self):
        for lines in ["number,route"], ["number,route", ","], [""]:
            self.refused(*lines)

    def test_a_row_with_an_error_is_not_a_missing_row(self):
        for row in f"{BOB},no route", f"{BOB}x,sip:x@a", f"{BOB},sip:x@a,surplus":
            for dry_run in None, True:
                done = self.refused("number,route", f"{ANN},sip:x@a", row, dry_run=dry_run)
                self.assertNotIn((BOB, "removed"), done.plan)

    def test_a_row_that_the_rules_refuse_voids_the_plan(self):
        self.refused("number,route", f"{ANN},sip:x@new", f"{ANN}7,sip:x@a")

    def test_an_unknown_column_is_an_error(self):
        self.refused("number,rout", f"{ANN},sip:x@a")

    def test_one_run_reports_every_kind_of_mistake_as_it_was_written(self):
        flood = (f"+1212555{i:04},pbx{i}.example,," for i in range(10000))
        done = self.refused(
            "number,route,cnam,Tariff",
            "201-555-013,bob@pbx.example,Zoë™,",
            "2015550100,10.0.0.5:5060,,",
            *flood,
            "(201) 555-0100,,,",
            "2.01556E+09,,,",
            "201-555-0110 - 0119,,,",
        )
        said = "\n".join(line.get("detail", "") for line in done.lines)
        for text in (
            "'Tariff'",
            "'201-555-013'",
            "try 'sip:bob@pbx.example'",
            "'Zoë™'",
            "try 'sip:{number}@10.0.0.5:5060'",
            "'(201) 555-0100'",
            "also in line 3",
            "format the column as text",
            "FIRST..LAST",
            "more errors like the one in line 2",
        ):
            self.assertTrue(text in said, text)
