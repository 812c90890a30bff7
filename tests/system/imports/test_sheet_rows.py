"""What a sheet does when rows go and come, and what of that a job may do unattended."""

from fixtures import fixture, sheets, wire
from fixtures.sheets import NOTHING

ANN, BOB = "+12015550100", "+12015550102"
BLOCK = "+1201555*"  # has them
OTHER = "+12125550100"
HEAD = "number,route"
STAYS = "+13125550100,"  # a file needs a row
BLOCK_ROW = f"{BLOCK},sip:x@block"
BACKUP = '200 10 "u" "E2U+sip" "!^.*$!sip:x@backup!" .'


@fixture.slow
class RowsThatGo(sheets.Registry):
    def test_a_number_is_released_and_ages(self):
        self.apply(HEAD, STAYS, f"{ANN},sip:x@ann")
        self.assertEqual(self.unattended(HEAD, STAYS).plan, [(ANN, "removed")])
        self.assertEqual((self.status(ANN), self.served(ANN)), ("aging", NOTHING))

    def test_a_number_ages_inside_a_block_and_is_not_the_next_free_one(self):
        self.apply(HEAD, BLOCK_ROW, f"{ANN},sip:x@ann")
        self.apply(HEAD, BLOCK_ROW)
        self.assertEqual((self.status(ANN), self.served(ANN)), ("aging", NOTHING))
        self.assertEqual(
            self.boss.get("/v1/available?prefix=+120155501&limit=1")["items"], ["+12015550101"]
        )

    def test_a_number_ages_at_the_edge_of_a_range(self):
        for area, route, is_in_block in (
            ("+1201555", "sip:x@a", True),
            ("+1201556", "sip:x@a", False),
            ("+1201557", "", False),
        ):
            rows = (
                "number,block_first,block_last,route",
                *[f"{area}*,,,"] * is_in_block,
                f",{area}0100,{area}0110,{route}",
            )
            edge = area + "0110"
            self.apply(*rows)
            self.apply(*rows, f"{edge},,,sip:x@ann")
            self.apply(*rows)
            self.assertEqual((self.unattended(*rows).plan, self.status(edge)), ([], "aging"))
            self.apply(*rows, f"{edge},,,sip:x@bob")
            self.assertEqual(self.served(edge)[1], "bob")

    def test_a_row_of_empty_cells_follows_the_block(self):
        self.apply(HEAD, BLOCK_ROW, f"{ANN},sip:x@typo")
        self.unattended(HEAD, BLOCK_ROW, f"{ANN},")
        self.assertEqual(self.served(ANN), ("A", "block", ""))

    def test_the_plan_names_each_kind_of_outside_data(self):
        other = self.carrier("B")
        kinds = {
            "zip": lambda number: self.ctl("set", number, "zip=00476"),
            "cnam": lambda number: self.ctl("set", number, "cnam=ANN"),
            "PIN": lambda number: self.ctl("set", number, "--new-pin"),
            "port code": lambda number: self.ctl("port-code", number, "--for", "B"),
            "lock": lambda number: self.boss.ok(
                "PATCH", f"/v1/numbers/{number}", {"locks": {"port": True}}
            ),
            "port order": lambda number: other.ok("POST", "/v1/ports", {"numbers": [number]}),
        }
        numbers = {kind: f"+1201555011{i}" for i, kind in enumerate(kinds)}
        self.apply(HEAD, BLOCK_ROW, *(f"{number},sip:x@ann" for number in numbers.values()))
        for kind, number in numbers.items():
            kinds[kind](number)
        done = self.apply(HEAD, BLOCK_ROW)
        for kind, number in numbers.items():
            self.assertEqual(
                (done.losses.get(number), self.status(number), self.served(number)),
                ([kind], "aging", NOTHING),
            )

    def test_an_allocation_is_withdrawn_and_ages(self):
        self.apply(HEAD, STAYS, BLOCK_ROW)
        self.asked(HEAD, STAYS)
        self.assertEqual((self.status(ANN), self.served(ANN)), ("aging", NOTHING))

    def test_an_entry_is_deleted(self):
        self.apply(HEAD, BLOCK_ROW, "+120155501*,sip:x@pbx")
        self.assertEqual(self.asked(HEAD, BLOCK_ROW).plan, [("+120155501*", "removed")])
        self.assertEqual(self.served(ANN), ("A", "block", ""))

    def test_a_listed_number_keeps_the_route_of_a_forgotten_row(self):
        entry = "+120155501*,sip:x@pbx"
        self.apply(HEAD, BLOCK_ROW, f"{ANN},", f"{BOB},")
        (error,) = self.refused("number,assignee", f"{ANN},Ann", f"{BOB},Bob").of_type("error")
        self.assertEqual((error["code"], error["line"]), ("in-use", 2))
        self.assertIn(f"add a row for {BLOCK}", error["detail"])
        self.apply("number,assignee", f"{BLOCK},", f"{ANN},Ann", f"{BOB},Bob")
        self.assertEqual(self.served(ANN), ("A", "block", ""))
        self.refused(HEAD, "+120155501*,")  # a part of the block
        self.ctl("set", ANN, "suspended=sip:x@barred")
        self.refused(HEAD, f"{ANN},")  # it would have no route when it is resumed
        self.apply(HEAD, f"{BLOCK},", entry, f"{BOB},")
        self.refused(HEAD, f"{BLOCK},", f"{BOB},")
        self.ctl("carrier", "set", "A", "default_route=sip:x@default")
        self.refused(HEAD, f"{BOB},")
        self.apply(HEAD, f"{BLOCK},", f"{BOB},")
        self.assertEqual(self.served(BOB), ("A", "default", ""))

    def test_a_block_goes_if_its_listed_numbers_do_not_need_it(self):
        self.apply(HEAD, BLOCK_ROW, f"{ANN},", f"{BOB},")
        self.asked(HEAD, f"{ANN},sip:x@ann", f"{BOB},none")
        self.assertEqual((self.served(ANN), self.served(BOB)), (("A", "ann", ""), ("A", "", "")))

    def test_a_listed_number_keeps_its_only_routing_number(self):
        self.apply("number,lrn", f"{BLOCK},+12015550000", f"{ANN},")
        self.refused("number,lrn", f"{ANN},")

    def test_a_listed_number_keeps_the_route_of_a_synced_block(self):
        self.load("number,ocn", f"{BLOCK},A", sync="plan")
        self.apply(HEAD, BLOCK_ROW, f"{ANN},")
        self.refused(HEAD, f"{ANN},")
        self.ctl("unset", BLOCK, "route", "--force")
        self.apply(HEAD, f"{ANN},")

    def test_an_entry_beyond_the_first_batch_is_deleted(self):
        rows = [f"+1201{n:05}*,sip:x@pbx" for n in range(20000, 21001)]
        self.apply(HEAD, "+1201*,sip:x@block", *rows)
        done = self.apply(HEAD, "+1201*,sip:x@block", *rows[:-1])
        self.assertEqual(done.plan, [("+120121000*", "removed")])

    def test_a_number_beyond_the_first_batch_is_released(self):
        self.load("number,ocn", "+12015500000..+12015520000,A", sync="ports", assignments=True)
        self.apply(HEAD, STAYS, f"{ANN},")
        self.assertEqual(self.apply(HEAD, STAYS).plan, [(ANN, "removed")])

    def test_a_number_that_outlives_its_block_is_not_ported(self):
        for rows in [f"{BLOCK},", f"{ANN},"], [f"{ANN},", f"{BOB},"]:
            self.apply(HEAD, f"{BLOCK},")
            self.apply(HEAD, *rows)
            self.apply(HEAD, f"{ANN},", f"{BOB},")
            self.assertNotIn("+", self.ctl("ported").stdout)
            self.assertEqual(self.served(ANN), ("A", "", ""))

    def test_a_ported_number_keeps_its_origin_when_a_block_comes_and_goes(self):
        self.load("number,ocn", f"{ANN},B")
        self.carrier("A")
        self.ctl("port", ANN, "--from", "B", "--to", "A")
        self.apply(HEAD, f"{ANN},", BLOCK_ROW)
        self.apply(HEAD, f"{ANN},")
        self.assertEqual((self.show(ANN)["ported"], self.exported()[ANN]["origin"]), (True, "B"))

    def test_a_range_that_grows_splits_and_shrinks_has_the_route_of_its_row(self):
        for host, ranges in (
            ("a", [(10, 14)]),
            ("b", [(10, 19)]),
            ("c", [(10, 12), (13, 29)]),
            ("d", [(11, 20)]),
            ("e", [(0, 99)]),
        ):
            self.apply(
                "block_first,block_last,route",
                *(
                    f"+120155501{first:02},+120155501{last:02},sip:x@{host}"
                    for first, last in ranges
                ),
            )
            self.assertEqual(
                [self.served(f"+120155501{n:02}")[1] for n in range(31)],
                [host * (ranges[0][0] <= n <= ranges[-1][1]) for n in range(31)],
            )

    def test_a_number_ages_with_its_block_and_returns_with_it(self):
        rows = HEAD, STAYS, BLOCK_ROW, f"{ANN},sip:x@ann"
        self.apply(*rows)
        self.asked(HEAD, STAYS)
        self.assertEqual((self.status(ANN), self.served(ANN)), ("aging", NOTHING))
        self.asked(*rows)
        self.assertEqual([self.served(number)[1] for number in (ANN, BOB)], ["ann", "block"])

    def test_the_edges_of_a_range_are_entries_in_an_own_block_and_not_vacant(self):
        head, edges = "number,block_first,block_last,route", f",{ANN},{BOB},sip:x@pbx"
        self.load("number,ocn,route", f"{BLOCK},A,sip:x@list", sync="plan")
        self.assertEqual(self.unconfirmed(head, edges).affected, 3)
        self.apply(head, edges)
        self.assertEqual(self.served(BOB), ("A", "pbx", ""))
        self.load("number,ocn,carrier,route", f"{BLOCK},B,Buyer,sip:x@buyer", sync="plan")
        self.assertEqual(self.served(BOB), ("B", "buyer", ""))

    def test_an_undo_withdraws_a_new_block_and_deletes_its_entry(self):
        self.apply(HEAD, f"{ANN},")
        for done in self.apply, self.load:
            self.undo(done("number,ocn,route", f"{ANN},A,", f"{BLOCK},A,sip:x@wrong"))
            self.assertEqual((self.served(ANN), self.served(BOB)), (("A", "", ""), NOTHING))

    def test_an_undo_gives_a_number_the_route_of_its_old_block(self):
        self.apply(HEAD, "+120155501*,sip:x@right", "+12015550115,")
        self.undo(self.apply(HEAD, "+1201555011*,sip:x@wrong"))
        self.assertEqual(self.served("+12015550115"), ("A", "right", ""))


@fixture.slow
class RowsThatCome(sheets.Registry):
    def setUp(self):
        super().setUp()
        self.apply(HEAD, STAYS, f"{ANN},sip:x@ann")
        self.boss.ok(
            "PATCH",
            f"/v1/numbers/{ANN}",
            {"cnam": "ANN", "naptr": [BACKUP], "zip": "00476", "pin": "tulip-4938"},
        )
        self.before = self.private()

    def private(self):
        shown = self.show(ANN)
        return shown["has_pin"], fixture.private(shown), shown.get("naptr")

    def test_an_aging_number_is_erased_and_added_as_new(self):
        self.apply(HEAD, STAYS)
        done = self.objected(HEAD, STAYS, f"{ANN},sip:x@next")
        self.assertCountEqual(done.losses[ANN], ["PIN", "cnam", "naptr", "zip"])
        self.assertIn("reinstate", str(done))
        self.assertEqual(self.apply(HEAD, STAYS, f"{ANN},sip:x@next").plan, [(ANN, "added")])
        self.assertEqual((self.served(ANN), self.private()), (("A", "next", ""), (False, {}, None)))

    def test_an_aging_block_is_erased_and_added_as_new(self):
        self.apply(
            "number,route,cnam",
            "+1201556*,sip:x@old,OLD",
            "+120155601*,sip:x@pbx,PBX",
            "+120155602*,sip:x@pbx,",
        )
        self.ctl("release", "+1201556*", "--force")
        done = self.apply(HEAD, "+1201556*,sip:x@new", "+120155601*,sip:x@pbx")
        self.assertEqual(done.losses, {"+1201556*": ["cnam"], "+120155601*": ["cnam"]})
        self.assertEqual(
            [self.served(f"+12015560{n}00") for n in "012"],
            [("A", "new", ""), ("A", "pbx", ""), ("A", "new", "")],
        )

    def test_an_undo_or_a_reinstatement_before_the_row_keeps_the_subscriber(self):
        for bring_back in self.undo, lambda _: self.ctl("reinstate", ANN):
            bring_back(self.apply(HEAD, STAYS))
            self.assertEqual(self.apply(HEAD, STAYS, f"{ANN},sip:x@ann").plan, [])
            self.assertEqual(self.private(), self.before)

    def test_no_undo_restores_an_erased_pin(self):
        self.apply(HEAD, STAYS)
        self.undo(self.apply(HEAD, STAYS, f"{ANN},sip:x@next"))
        self.ctl("reinstate", ANN)
        self.assertFalse(self.show(ANN)["has_pin"])

    def test_an_edited_row_is_the_same_subscriber(self):
        self.apply("number,assignee", STAYS, f"{ANN},Ann", subscriber="same")
        self.unattended("number,assignee", STAYS, f"{ANN},Ann Else", subscriber="same")
        self.assertTrue(self.show(ANN)["has_pin"])

    def test_a_release_before_the_edit_makes_a_new_subscriber(self):
        self.ctl("release", ANN)
        self.apply(HEAD, STAYS, f"{ANN},sip:x@next")
        self.assertEqual(self.private(), (False, {}, None))

    def test_a_blocks_row_lets_a_released_number_age(self):
        self.ctl("release", ANN)
        self.asked(HEAD, STAYS, BLOCK_ROW)
        self.ctl("allocate", BOB)
        self.ctl("release", BOB)
        self.assertEqual(self.apply(HEAD, STAYS, BLOCK_ROW).plan, [])
        self.assertEqual([self.status(ANN), self.status(BOB)], ["aging", "aging"])

    def test_a_blocks_row_ends_the_aging_of_blocks_and_of_undone_numbers(self):
        self.apply(HEAD, STAYS, "+120155502*,sip:x@old")
        self.apply(HEAD, STAYS)
        self.undo(self.apply(HEAD, STAYS, f"{BOB},sip:x@typo"))
        self.assertEqual({self.status(BOB), self.status("+12015550200")}, {"aging"})
        self.asked(HEAD, STAYS, BLOCK_ROW)
        self.assertEqual({self.served(BOB), self.served("+12015550200")}, {("A", "block", "")})


class Jobs(sheets.Registry):
    HEAD = "number,route,assignee", BLOCK_ROW + ","
    CUSTOMER = f"{ANN},sip:x@ann,Ann"

    def test_it_adds_edits_and_releases_numbers_and_adds_vacant_blocks(self):
        self.unattended(*self.HEAD, self.CUSTOMER, f"{OTHER},sip:x@old,")
        self.unattended(*self.HEAD, f"{BOB},,Bob", f"{OTHER},sip:x@new,", "+1201556*,,")
        self.assertEqual(
            [self.served(number)[1] for number in (ANN, BOB, OTHER)], ["", "block", "new"]
        )

    def test_it_does_not_end_the_calls_of_a_working_number_that_was_edited_by_hand(self):
        self.apply(*self.HEAD)
        self.ctl("set", ANN, "route=sip:x@hand")
        self.assertEqual(self.objected(*self.HEAD).objections, [ANN])

    def test_a_synced_block_routes_its_numbers_without_a_row(self):
        self.load("number,ocn,route", f"{BLOCK},A,sip:x@list", sync="plan")
        self.apply(HEAD, STAYS, f"{ANN},sip:x@typo")
        self.assertEqual(self.asked(HEAD, STAYS).objections, [ANN])
        self.assertEqual(self.asked(HEAD, STAYS, f"{ANN},").objections, [ANN])

    def test_a_block_without_a_route_needs_no_assignee(self):
        self.apply(HEAD, f"{BLOCK},", f"{ANN},sip:x@ann")
        self.unattended(HEAD, f"{BLOCK},")
        self.assertEqual(self.status(ANN), "aging")

    def test_an_aging_number_returns_only_to_its_last_customer(self):
        self.apply(*self.HEAD, self.CUSTOMER)
        self.unattended(*self.HEAD)
        for row in f"{ANN},sip:x@ann,Bob", f"{ANN},sip:x@bob,Ann":
            self.assertEqual(self.objected(*self.HEAD, row).objections, [ANN])
        self.unattended(*self.HEAD, self.CUSTOMER)
        self.assertEqual(self.served(ANN)[1], "ann")


class ShortMainNumber(sheets.Registry):
    """A PBX's number may be shorter than those of its block."""

    country = "DE"
    HEAD, BLOCK_ROW = "number,route,digits", "+49302312*,sip:x@block,11"
    MAIN = "+4930231257"
    PBX = f"{MAIN},sip:x@pbx,10-15"

    def check(self):
        self.assertEqual({self.served(self.MAIN + more)[1] for more in ("", "0", "12345")}, {"pbx"})
        free = self.boss.get("/v1/available?prefix=+493023125&carrier=A&limit=100")["items"]
        self.assertEqual({number[-2] for number in free}, {*"012345689"})

    def test_after_its_block(self):
        self.apply(self.HEAD, self.BLOCK_ROW)
        self.unattended(self.HEAD, self.BLOCK_ROW, self.PBX)
        self.check()

    def test_after_its_block_as_it_is_dialed(self):
        self.apply(self.HEAD, self.BLOCK_ROW)
        self.unattended(
            self.HEAD, self.BLOCK_ROW, "030 231257 999,sip:x@fax,", "030 231257,sip:x@pbx,10-15"
        )
        self.check()

    def test_before_its_block(self):
        self.apply(self.HEAD, self.PBX)
        self.apply(self.HEAD, self.BLOCK_ROW, self.PBX)
        self.check()

    def test_in_a_list_of_ports(self):
        self.apply(self.HEAD, self.BLOCK_ROW)
        self.carrier("B")
        self.load(self.HEAD + ",ocn", self.PBX + ",B", sync="ports")
        self.check()

    def test_an_emptied_cell_keeps_the_extensions(self):
        self.apply(self.HEAD, self.BLOCK_ROW, self.PBX)
        self.unattended(self.HEAD, self.BLOCK_ROW, f"{self.MAIN},sip:x@pbx,")
        self.unattended("number,route", "+49302312*,sip:x@block", f"{self.MAIN},sip:x@pbx")
        self.check()

    def test_other_forms_are_refused_with_advice(self):
        for row in (
            f"{self.MAIN},,,",
            f"{self.MAIN},,11-15,",
            f"{self.MAIN}*,,,Firm",
            "030 231257*,,,",
            "030 231257,,,",
            "030 231257-0,,,",
            "030 231257-0,,11-15,",
        ):
            self.assertIn(
                "PBX", str(self.refused(self.HEAD + ",assignee", self.BLOCK_ROW + ",", row))
            )


@fixture.slow
class EntriesAtNumbers(sheets.Registry):
    """The row N* is an entry if it came before the number N, and else has N's extensions."""

    country = "DE"
    HEAD = "number,route,digits", "+4930234*,sip:x@block,9-12"
    MAIN = "+4930234567"
    PLAIN, DESK, PBX = f"{MAIN},,", f"{MAIN},sip:x@desk,", f"{MAIN}*,sip:x@pbx,"

    def hosts(self):
        return [self.served(number)[1] for number in (self.MAIN, self.MAIN + "12")]

    def assign_under_entry(self):
        self.apply(*self.HEAD, self.PBX)
        self.unattended(*self.HEAD, self.PBX, self.PLAIN)

    def test_two_routes_are_for_the_number_and_its_extensions_whichever_came_first(self):
        for earlier in [], [self.DESK], [self.PBX], [self.PBX, self.PLAIN]:
            self.apply(*self.HEAD)
            for n in range(len(earlier)):
                self.apply(*self.HEAD, *earlier[: n + 1])
            before = self.hosts()
            if self.PBX in earlier:
                self.objected(*self.HEAD, self.DESK, self.PBX)
            done = self.apply(*self.HEAD, self.DESK, self.PBX)
            self.assertEqual(self.hosts(), ["desk", "pbx"], earlier)
            self.assertEqual(self.unattended(*self.HEAD, self.DESK, self.PBX).plan, [])
            self.undo(done)
            self.assertEqual(self.hosts(), before, earlier)

    def test_a_new_route_for_the_entry_of_a_routed_number_is_for_its_extensions(self):
        self.assign_under_entry()
        self.ctl("set", self.MAIN, "route=sip:x@desk", "--force")
        self.assertEqual(self.unattended(*self.HEAD, self.DESK, self.PBX).plan, [])
        self.asked(*self.HEAD, self.DESK, f"{self.MAIN}*,sip:x@new,")
        self.assertEqual(self.hosts(), ["desk", "new"])

    def test_deleting_the_entry_is_an_objection_and_can_be_undone(self):
        self.assign_under_entry()
        for rest in [self.PLAIN], []:
            self.assertIn(self.MAIN + "*", self.objected(*self.HEAD, *rest).objections)
            self.undo(self.apply(*self.HEAD, *rest))
            self.assertEqual(self.hosts(), ["pbx", "pbx"])

    def test_the_entry_waits_while_its_number_ages(self):
        self.assign_under_entry()
        self.apply(*self.HEAD, self.PBX)
        self.assertEqual(
            (self.unattended(*self.HEAD, self.PBX).plan, self.status(self.MAIN)), ([], "aging")
        )
        self.apply(*self.HEAD, self.PBX, self.PLAIN)
        self.assertEqual(self.hosts(), ["pbx", "pbx"])

    def test_a_missing_star_can_be_undone(self):
        self.apply(*self.HEAD, self.PBX)
        self.undo(self.apply(*self.HEAD, self.DESK))
        self.assertEqual((self.hosts(), self.status(self.MAIN)), (["pbx", "pbx"], "allocated"))

    def test_the_right_file_repairs_a_lost_main_number(self):
        sales = f"{self.MAIN}1*,sip:x@sales,"
        self.apply(*self.HEAD, self.DESK, sales)
        self.apply(*self.HEAD, sales)
        self.objected(*self.HEAD, self.DESK, sales)
        self.apply(*self.HEAD, self.DESK, sales)
        self.assertEqual(self.hosts(), ["desk", "sales"])

    def test_lengths_that_make_an_entry_a_block_are_an_objection(self):
        """The right file would leave them, and with them the numbers that they make invalid."""
        self.apply(*self.HEAD)
        for _ in "new", "stored":
            self.assertEqual(
                self.objected(*self.HEAD, self.PBX + "11").objections, [self.MAIN + "*"]
            )
            self.apply(*self.HEAD, self.PBX)

    def test_an_export_says_that_it_is_an_entry(self):
        for route in "pbx", "desk":
            self.assign_under_entry()
            if route == "desk":
                self.ctl("set", self.MAIN, "route=sip:x@desk", "--force")
            lines = self.export()
            for load in self.load, self.apply:
                load(*lines)
                self.assertEqual(self.export(), lines)
                self.setUp()
                load(*lines)
                self.assertEqual((self.hosts(), self.export()), ([route, route], lines))
            self.setUp()


@fixture.slow
class Extensions(sheets.Registry):
    country = "DE"
    HEAD = "number,route,digits"
    STAYS = "+49897654321,,"
    MAIN, FAX = "+493023456", "+49302345699"
    MAIN_ROW, FAX_ROW = f"{MAIN},sip:x@main,9-12", f"{FAX},sip:x@fax,"

    def rows(self, *rows):
        return self.HEAD, self.STAYS, *rows

    def hosts(self):
        return [self.served(number)[1] for number in (self.MAIN, self.FAX)]

    def test_an_entry_goes_on_serving_the_number_that_is_its_prefix(self):
        """The row names the carrier, which must not turn the entry into an extension."""
        block, number = "+4930234*,sip:x@block,9-12", f"{self.MAIN},,"
        self.apply(*self.rows(block, f"{self.MAIN}*,sip:x@old,"))
        for host in "old", "new":
            self.apply(*self.rows(block, f"{self.MAIN}*,sip:x@{host},", number))
            self.assertEqual(self.hosts(), [host, host])
        self.load("number,ocn,route", f"{self.MAIN}*,A,sip:x@plain")
        self.assertEqual(self.hosts(), ["plain", "plain"])
        self.apply(*self.rows(block, number))
        self.assertEqual(self.hosts(), ["block", "block"])

    def test_an_extension_without_a_row_is_deleted_whoever_made_it(self):
        self.apply(*self.rows(self.MAIN_ROW, self.FAX_ROW, f"{self.MAIN}1*,sip:x@sales,"))
        self.ctl("set", f"{self.MAIN}88", "route=sip:x@desk")
        self.asked(*self.rows(self.MAIN_ROW))
        self.assertEqual(
            {self.served(self.MAIN + more)[1] for more in ("99", "12", "88")}, {"main"}
        )

    def test_an_extension_without_values_has_a_row_in_the_export(self):
        self.apply(*self.rows(self.MAIN_ROW, f"{self.FAX},,", f"{self.MAIN}1*,,"))
        self.assertIn(self.FAX, self.exported())
        self.assertEqual(self.apply(*self.export()).plan, [])
        self.assertEqual(self.load(*self.export()).result["slot"], 0)

    def test_extensions_do_not_return_with_the_row_of_their_number(self):
        self.apply(*self.rows(self.MAIN_ROW, self.FAX_ROW))
        self.ctl("release", self.MAIN)
        self.apply(*self.rows(self.MAIN_ROW))
        self.assertEqual(self.hosts(), ["main", "main"])

    def test_a_missing_or_extra_digit_is_corrected_without_aging(self):
        for typo, host in (self.MAIN[:-1], ""), (self.MAIN + "6", "main"):  # now an extension
            self.apply(*self.rows(f"{typo},sip:x@typo,"))
            right = self.rows(f"{self.MAIN},sip:x@main,")
            self.assertEqual(self.objected(*right).objections, [typo])
            self.apply(*right)
            self.assertEqual((self.served(self.MAIN)[1], self.served(typo)[1]), ("main", host))
            self.assertNotEqual(self.status(typo), "aging")

    def test_a_ported_number_in_another_carriers_block_is_not_erased_for_a_typo(self):
        """Its calls would go to that carrier at once."""
        self.load("number,ocn,digits", "+49302345*,B,9-12", f"{self.MAIN},A,9-12")
        self.apply(*self.rows(self.MAIN_ROW))
        self.assertIn("which has no row", str(self.refused(*self.rows(self.FAX_ROW))))

    def test_a_number_becomes_an_extension_and_a_number_again(self):
        self.apply(*self.rows(self.FAX_ROW))
        for rows, erased, kind, hosts in (
            ([self.MAIN_ROW, self.FAX_ROW], self.FAX, "extension", ["main", "fax"]),
            ([self.FAX_ROW], self.MAIN, "assignment", ["", "fax"]),
        ):
            self.assertEqual(self.objected(*self.rows(*rows)).objections, [erased])
            self.apply(*self.rows(*rows))
            self.assertEqual((self.show(self.FAX)["kind"], self.hosts()), (kind, hosts))

    def test_an_entry_without_a_row_does_not_keep_a_number_above_a_row(self):
        block = "+4930234*,sip:x@block,9-12"
        self.apply(*self.rows(block, f"{self.MAIN}*,sip:x@old,"))
        self.apply(*self.rows(block, f"{self.MAIN}*,sip:x@old,", f"{self.MAIN},,"))
        self.apply(*self.rows(block, self.FAX_ROW))
        self.assertEqual(self.show(self.FAX)["kind"], "assignment")
        self.assertEqual(self.hosts(), ["block", "fax"])

    def test_an_undo_restores_a_number_that_a_longer_or_shorter_one_has_replaced(self):
        self.apply(*self.rows(self.MAIN_ROW, self.FAX_ROW))
        for row in (
            f"{self.MAIN}6,sip:x@typo,10-12",
            f"{self.MAIN[:-1]},sip:x@typo,8-12",
            self.FAX_ROW,
        ):
            self.undo(self.apply(*self.rows(row)))
            self.assertEqual(self.hosts(), ["main", "fax"], row)

    def test_an_undo_restores_a_number_that_has_become_an_extension(self):
        self.apply(*self.rows(self.FAX_ROW))
        self.undo(self.apply(*self.rows(self.MAIN_ROW, f"{self.FAX},sip:x@typo,")))
        self.assertEqual(self.hosts(), ["", "fax"])

    def test_a_length_that_its_block_does_not_allow_is_outside_data(self):
        head, block, pbx = "number,digits", "+493055501*,11", "+4930555012,10"
        self.apply(head, pbx)
        self.apply(head, pbx, block)
        self.assertEqual(self.objected(head, block).losses, {"+4930555012": ["digits"]})

    def test_a_change_that_an_empty_cell_would_not_take_back_is_an_objection(self):
        head, block, number = "number,digits,inherit", "+493055501*", "+49305550123"
        self.apply(head, f"{block},11,", f"{number},11,")
        self.assertEqual(
            self.objected(head, f"{block},11-12,", f"{number},11,").objections, [block]
        )
        self.assertEqual(
            self.objected(head, f"{block},,", f"{number},11,defaults").objections, [number]
        )

    def test_an_error_does_not_advise_force(self):
        self.ctl("pool", "close", "+4930", "--digits", "11")
        self.assertNotIn("force", str(self.refused("number,route", "+493055501234,sip:x@a")))

    def test_lengths_without_a_column_are_outside_data(self):
        self.apply(*self.rows(self.MAIN_ROW))
        self.assertEqual(
            self.objected("number,route", self.STAYS[:-1]).losses, {self.MAIN: ["digits"]}
        )
        self.unattended(*self.rows())

    def test_lengths_that_an_empty_cell_would_remove_are_an_objection(self):
        self.apply(*self.rows(self.MAIN_ROW))
        self.assertEqual(
            self.objected(*self.rows(f"{self.MAIN},sip:x@main,")).objections, [self.MAIN]
        )
        self.asked(*self.rows(f"{self.MAIN},sip:x@main,9"))

    def test_other_lengths_for_a_synced_number_are_an_objection(self):
        """An empty cell leaves them to the list, so the right file would not restore them."""
        self.load("number,ocn,digits", f"{self.MAIN},A,9-12", sync="ports")
        self.unattended(*self.rows(self.MAIN_ROW))
        for digits in "9", "9-13":
            self.assertEqual(
                self.objected(*self.rows(f"{self.MAIN},,{digits}")).objections, [self.MAIN]
            )

    def test_an_extension_has_outside_data_of_its_own(self):
        self.apply(*self.rows(self.MAIN_ROW, self.FAX_ROW))
        self.ctl("set", self.FAX, "cnam=FAX")
        for rows in [self.MAIN_ROW], []:
            self.assertEqual(self.objected(*self.rows(*rows)).losses, {self.FAX: ["cnam"]})


@fixture.slow
class OutsideData(sheets.Registry):
    def setUp(self):
        super().setUp()
        self.other = self.carrier("B")
        self.apply(HEAD, STAYS, f"{ANN},sip:x@ann")

    def edit(self, number=ANN, **members):
        self.boss.ok("PATCH", f"/v1/numbers/{number}", members)

    def expect(self, losses, *rows):
        """Without their rows, these names lose these things, but only after a confirmation."""
        done = self.objected(HEAD, STAYS, *rows)
        self.assertEqual((done.losses, done.objections), (losses, list(losses)))
        self.assertEqual(self.apply(HEAD, STAYS, *rows).losses, losses)

    def test_a_value_without_a_column(self):
        self.edit(**{"x-desk": "7"})
        self.expect({ANN: ["x-desk"]})

    def test_subscriber_data_without_a_column(self):
        self.edit(zip="00476")
        self.expect({ANN: ["zip"]})

    def test_values_with_a_column_are_not_outside_data(self):
        self.edit(**{"x-desk": "7"}, zip="00476")
        self.unattended(HEAD + ",x-desk,zip", STAYS + ",,")

    def test_the_value_of_a_block_or_entry_without_a_column(self):
        self.apply("number,cnam", STAYS, f"{ANN},", "+1201556*,BLOCK", "+120155601*,PBX")
        self.expect({"+120155601*": ["cnam"]}, f"{ANN},sip:x@ann", "+1201556*,")
        self.expect({"+1201556*": ["cnam"]}, f"{ANN},sip:x@ann")

    def test_records_that_are_no_value(self):
        self.apply(HEAD, STAYS, f"{ANN},sip:x@ann", f"{BOB},")
        ann, bob = (wire.owner_of(number[1:], fixture.ZONE).rstrip(".") for number in (ANN, BOB))
        self.ctl(
            "import",
            "-",
            "--format",
            "zone",
            input=(
                f'{ann}. 300 URI 1 1 "https://ann.example/"\n'
                f"_sip._tcp.{bob}. 300 SRV 0 0 5060 pbx.example.\n"
            ),
        )
        self.expect({ANN: ["other records"], BOB: ["other records"]})

    def test_a_pin(self):
        self.edit(pin="tulip-4938")
        self.expect({ANN: ["PIN"]})

    def test_a_port_code(self):
        self.ctl("port-code", ANN, "--for", "B")
        self.expect({ANN: ["port code"]})

    def test_a_lock(self):
        self.edit(locks={"port": True})
        self.expect({ANN: ["lock"]})

    def test_a_freeze(self):
        self.edit(frozen=True)
        self.expect({ANN: ["freeze"]})

    def test_an_open_order(self):
        self.other.ok("POST", "/v1/ports", {"numbers": [ANN]})
        self.expect({ANN: ["port order"]})

    def test_the_port_that_brought_a_number(self):
        self.load("number,ocn", f"{OTHER},B", "+1212556*,B")
        self.ctl("port", OTHER, "+12125560100", "--from", "B", "--to", "A")
        self.expect({OTHER: ["port"], "+12125560100": ["port"]}, f"{ANN},sip:x@ann")

    def test_a_new_block_around_a_ported_number_is_an_objection(self):
        self.load("number,ocn", f"{OTHER},B")
        self.ctl("port", OTHER, "--from", "B", "--to", "A")
        rows = HEAD, STAYS, f"{ANN},sip:x@ann", f"{OTHER},"
        self.unattended(*rows)
        self.objected(*rows, "+1212555*,")

    def test_the_transfer_that_brought_a_block(self):
        self.load("number,ocn", "+1212*,B", "+1212556*,B")
        self.ctl("transfer", "+1212556*", "--from", "B", "--to", "A")
        self.expect({"+1212556*": ["transfer"]}, f"{ANN},sip:x@ann")

    def test_an_entry_from_outside_the_carriers_blocks_that_a_new_block_would_enclose(self):
        """Without the block's row, the right file would withdraw the block with its entries."""
        self.apply(HEAD, STAYS, BLOCK_ROW, f"{ANN},")
        self.ctl("release", BLOCK, "--force")
        for rows in [f"{BLOCK},sip:x@typo"], [BLOCK_ROW], ["+120155*,", BLOCK_ROW]:
            self.objected(HEAD, STAYS, f"{ANN},", *rows)
        self.refused(HEAD, STAYS, f"{ANN},", "+120155*,")

    def test_the_plan_shows_the_deletion_of_such_an_entry_without_a_warning(self):
        self.apply(HEAD, STAYS, BLOCK_ROW, "+120155501*,sip:x@old")
        self.ctl("release", BLOCK, "--force")
        done = self.apply(HEAD, STAYS, BLOCK_ROW)
        self.assertIn(("+120155501*", "removed"), done.plan)
        self.assertEqual(done.of_type("warning"), [])

    def test_a_backup_route_goes_with_an_emptied_route(self):
        self.edit(naptr=[BACKUP])
        self.expect({ANN: ["naptr"]}, f"{ANN},")
        self.assertEqual(self.served(ANN), ("A", "", ""))

    def test_the_change_of_a_frozen_name_is_an_objection(self):
        self.apply(HEAD, BLOCK_ROW, f"{ANN},sip:x@ann")
        for name in ANN, BLOCK:
            self.edit(name, frozen=True)
        self.unattended(HEAD, BLOCK_ROW, f"{ANN},sip:x@ann", STAYS)
        rows = HEAD, f"{BLOCK},sip:x@new", f"{ANN},sip:x@new", STAYS
        self.assertCountEqual(self.objected(*rows).objections, [BLOCK, ANN])
        self.apply(*rows)
        self.assertEqual((self.served(ANN)[1], self.show(ANN)["frozen"]), ("new", True))

    def test_the_main_number_of_a_frozen_range_is_an_objection(self):
        head, main = ("number,route,assignee,digits", "+4930555*,sip:x@block,,9-13"), "+4930555062"
        firm = f"{main},sip:x@pbx,Firm,"
        self.apply(*head)
        self.ctl("set", f"{main}*", "frozen=yes")
        self.assertEqual(self.objected(*head, firm).objections, [main])
        self.apply(*head, firm)
        self.assertEqual(self.objected(*head).objections, [main])


class StoredValues(sheets.Registry):
    def test_only_cells_that_differ_from_the_stored_value_are_checked(self):
        """A forced value stands for one that a later release refuses."""
        head, odd = "number,otc,zip,cnam", "\u00e9,07\u00e905"
        self.apply(head, f"{BLOCK},,,", f"{ANN},,,")
        self.ctl("set", BLOCK, "otc=\u00e9", "--force")
        self.ctl("set", ANN, "otc=\u00e9", "zip=07\u00e905", "--force")
        self.apply(head, f"{BLOCK},\u00e9,,FIRM", f"{ANN},{odd},ANN")
        self.assertEqual([self.served(number)[2] for number in (ANN, BOB)], ["ANN", "FIRM"])
        self.refused(head, f"{BLOCK},\u00e9,,FIRM", f"{ANN},{odd},ANN", f"{BOB},{odd},")
        self.refused(head, f"{BLOCK},\u00e8,,FIRM", f"{ANN},{odd},ANN")

    def test_the_same_holds_for_the_blocks_of_a_range(self):
        head, ends = "block_first,block_last,otc", "+12015550000,+12015550149"
        self.apply(head, f"{ends},")
        self.ctl(
            "set",
            "+120155500*",
            *(f"+12015550{n}*" for n in range(10, 15)),
            "otc=\u00e9",
            "--force",
        )
        self.assertEqual(self.unattended(head, f"{ends},\u00e9").plan, [])
