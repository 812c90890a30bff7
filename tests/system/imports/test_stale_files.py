"""A sync that gives a number back to its carrier first undoes the sync that took it."""

import collections

from fixtures import fixture, hosts, lists
from fixtures.lists import route

DAY_S = 86400
# 1000 is a number of A that it has assigned. B has ported 1001 in. 1002 never changes.
RIGHT = "1001,B,,D201 1002,B"
STALE = "1000,B,,D201 1002,B"


class Story(lists.Lists):
    def setUp(self):
        super().setUp()
        self.sync("plan", "1*,A")
        self.sync("ports", RIGHT)
        self.ctl("set", "1000", "route=" + route("ann"))
        self.ctl("set", "1001", "route=" + route("bob"))

    def expect_healed(self):
        self.expect(_1000="A ann", _1001="B bob D201")


class StaleFiles(Story):
    def test_all_but_the_pin_returns(self):
        self.prefix = "4930200"
        self.send("1*,A,11-13", "", "number,ocn,digits")
        self.sync("ports", RIGHT)
        self.b.ok("PATCH", f"/v1/numbers/+{self.prefix}1001", {
            "properties": {"route": route("bob")}, "subscriber": {"zip": "00476"},
            "pin": "tulip-4938"})
        self.boss.ok("PATCH", f"/v1/numbers/+{self.prefix}1001", {"locks": {"port": True}})
        self.edit(self.b, "10015", route=route("desk"))
        before = self.show("1001")
        self.sync("ports", STALE)
        self.expect(_1001="A", _10015="A")
        self.sync("ports", RIGHT)
        self.expect(_1001="B bob D201", _10015="B desk D201")
        after = self.show("1001")
        for member in "subscriber", "locks":
            self.assertEqual(after[member], before[member])
        self.assertEqual((before["has_pin"], after["has_pin"]), (True, False))

    def test_a_number_that_stayed_behind_returns_when_its_row_is_gone(self):
        for plan in "1*,C", "2*,C":
            self.sync("plan", plan)
            self.sync("ports", STALE)
            self.sync("ports", RIGHT)
            self.expect_healed()

    def test_a_number_does_not_return_to_a_carrier_that_has_lost_its_block_since(self):
        self.sync("ports", STALE)  # this time it is right: the subscriber leaves the insolvent A
        self.sync("plan", "1*,C")
        self.sync("ports", "1002,B")
        self.expect(_1000="C")

    def test_an_aging_number_ages_again_when_its_row_is_gone(self):
        self.port("1000", "A", "C")
        self.ctl("release", "1000")
        self.sync("ports", STALE)
        self.sync("ports", RIGHT)
        self.expect(_1000="aging")

    def test_a_number_that_went_to_its_blocks_carrier_stays_there_without_a_row(self):
        self.sync("plan", "1*,B")
        self.sync("ports", STALE)  # this time it is right
        self.edit(self.b, "1000", route=route("new"))
        self.sync("ports", RIGHT)
        self.expect(_1000="B new")

    def test_a_number_that_has_joined_the_list_since_goes_to_its_block(self):
        self.sync("plan", "1*,C")
        self.sync("ports", STALE)
        self.edit(self.b, "1000", route=route("meanwhile"))
        self.sync("ports", "1000,A " + RIGHT)
        self.sync("ports", RIGHT)
        self.expect(_1000="C")

    def test_a_number_whose_row_goes_while_its_block_is_missing_returns_with_the_block(self):
        self.sync("plan", "2*,C")
        self.sync("ports", "1002,B")
        self.expect(_1001="aging")
        self.sync("plan", "1*,A")
        self.expect(_1001="A")

    def test_a_number_whose_row_goes_before_its_carrier_gets_the_block_returns(self):
        self.sync("ports", "1002,B")  # the plan that gives B the block is a night late
        self.expect(_1001="A")
        self.sync("plan", "1*,B")
        self.assertEqual(self.sync("ports", "1002,B")["added"], 1)
        self.expect(_1001="B bob")
        self.assertEqual(self.sync("ports", "1002,B", "dry_run=true")["added"], 0)

    def test_a_number_whose_row_goes_while_a_wrong_plan_names_its_carrier_goes_to_its_block(self):
        self.sync("plan", "1*,B")
        self.sync("ports", "1002,B")
        self.expect(_1001="B bob")
        self.sync("plan", "1*,A")
        self.sync("ports", "1002,B")
        self.expect(_1001="A")
        self.sync("plan", "1*,B")  # the other plan was the wrong one
        self.sync("ports", "1002,B")
        self.expect(_1001="B bob")

    def test_a_fresh_port_whose_row_goes_before_the_plan_names_its_carrier_returns(self):
        self.ctl("set", "1003", "route=" + route("cy"))
        self.sync("ports", STALE + " 1003,B")  # this time it is right
        self.edit(self.b, "1000", route=route("new"))
        self.sync("ports", "1002,B")  # the plan is a night late
        self.expect(_1000="A ann", _1003="A cy")
        self.sync("plan", "1*,B")
        for _ in range(2):
            self.sync("ports", "1002,B")
            self.expect(_1000="B new", _1003="B")

    def test_a_second_transfer_of_its_block_is_not_taken_for_the_repair_of_the_first(self):
        self.sync("plan", "1*,B")
        self.sync("ports", "1002,B")
        self.sync("plan", "1*,C")
        self.sync("ports", "1002,B", ok=False)
        self.assertEqual(self.said("difference"), [("1001", "kept")])
        self.expect(_1001="B bob")
        self.sync("ports", "1002,B", "take_over=true")
        self.expect(_1001="C")

    def test_a_row_settles_a_number_whose_block_has_moved_twice(self):
        self.sync("plan", "1*,B")
        self.sync("ports", "1002,B")
        self.sync("plan", "1*,C")
        self.sync("ports", "1002,B", ok=False)
        self.sync("ports", RIGHT)
        self.expect(_1001="B bob D201")
        self.sync("ports", "1001,C 1002,B")
        self.sync("ports", "1002,B")
        self.expect(_1001="C")

    def test_a_number_without_a_row_stays_with_the_blocks_carrier_that_has_assigned_it(self):
        self.sync("ports", "1002,B")
        self.edit(self.a, "1001", route=route("next"))
        self.sync("plan", "1*,B")
        self.sync("ports", "1002,B")
        self.expect(_1001="A next")

    def test_a_number_that_nobody_has_edited_returns_to_its_block_for_good(self):
        self.sync("plan", "1*,B")
        self.assertEqual(self.sync("ports", "1001,B,,D201")["removed"], 1)
        result = self.sync("ports", "1001,B,,D201")
        self.assertEqual((result["added"], result["removed"]), (0, 0))

    def test_both_files_may_be_stale(self):
        self.sync("plan", "2*,C")
        self.sync("ports", STALE)
        self.sync("ports", RIGHT)
        self.expect_healed()
        self.sync("ports", STALE)
        self.sync("plan", "1*,A")
        self.sync("ports", RIGHT)
        self.expect_healed()

    def test_the_files_may_have_dates(self):
        for rows in "1001,C,,,2019-01-01 1002,B", "1001,B,,D201,2020-01-01 1002,B":
            self.sync("ports", rows, columns="route,lrn,since")
        self.expect_healed()

    def test_the_row_applies_after_the_undo(self):
        self.sync("ports", STALE)
        self.sync("ports", RIGHT.replace("D201", "D202"))
        self.expect(_1000="A ann", _1001="B bob D202")

    def test_a_dry_run_reports_what_the_sync_does(self):
        self.sync("ports", STALE)
        rows = RIGHT.replace("D201", "D202")
        dry = self.sync("ports", rows, "dry_run=true")
        changes = collections.defaultdict(dict)
        for line in self.lines:
            for name, (_, new) in line.get("changes", {}).items():
                changes[line["number"][8:]][name] = new
        self.assertEqual([[changes[digits][name] for name in ("ocn", "route", "lrn")]
                          for digits in ("1000", "1001")],
                         [["A", route("ann"), None], ["B", route("bob"), "D202"]])
        self.expect(_1000="B D201", _1001="A")
        real = self.sync("ports", rows)
        for count in "added", "changed", "ported", "removed", "unchanged", "refused":
            self.assertEqual(dry[count], real[count], count)
        self.assertEqual((real["added"], real["removed"], real["unchanged"]), (1, 1, 1))

    def test_edits_in_between_do_not_prevent_it(self):
        self.sync("ports", STALE)
        self.edit(self.b, "1000", route=route("meanwhile"), cnam="MEANWHILE")
        self.send("1001,A,@import", "", "number,ocn,route")
        self.sync("ports", STALE.replace("D201", "D203"))
        self.expect(_1000="B meanwhile D203", _1001="A import")
        self.sync("ports", RIGHT)
        self.expect_healed()
        self.assertNotIn("cnam", self.show("1000")["properties"])

    def test_a_stale_file_that_undoes_a_right_one_is_undone_in_turn(self):
        self.sync("ports", STALE)  # this time it is right
        self.edit(self.b, "1000", route=route("new"))
        self.edit(self.a, "1001", route=route("next"))
        self.sync("ports", RIGHT)
        self.expect_healed()
        self.sync("ports", STALE)
        self.expect(_1000="B new D201", _1001="A next")

    def test_a_port_or_a_release_in_between_prevents_it(self):
        self.sync("ports", STALE)
        self.port("1000", "B", "C")
        self.edit(self.a, "1001", cnam="NEXT")
        self.a.ok("POST", "/v1/numbers/release", {"numbers": [self.prefix + "1001"]})
        self.sync("ports", "1000,A " + RIGHT, "take_over=true")
        self.expect(_1000="A", _1001="B D201")

    def test_a_relabeling_in_between_prevents_it(self):
        self.sync("ports", STALE)
        self.send("1000,C,B", "relabel=true&force=true", "number,ocn,from")
        self.sync("ports", "1000,A " + RIGHT, "take_over=true")
        self.expect(_1000="A")

    def test_a_freeze_in_between_stays(self):
        self.sync("ports", STALE)
        self.boss.ok("PATCH", f"/v1/numbers/+{self.prefix}1000", {"frozen": True})
        self.sync("ports", "1000,A " + RIGHT)
        self.assertTrue(self.show("1000")["frozen"])

    def test_a_third_carrier_gets_nothing(self):
        self.sync("ports", STALE)
        self.sync("ports", "1000,C 1001,C 1002,B")
        self.expect(_1000="C", _1001="C")

    def test_a_row_that_waits_or_is_refused_undoes_nothing(self):
        self.sync("ports", STALE)
        self.sync("ports", "1000,A,2099-01-01 1001,B,,C 1002,B", "keep_going=true", "since,from",
                  ok=False)
        self.expect(_1000="B D201", _1001="A")

    def test_the_guard_counts_the_numbers_that_return(self):
        self.send("1100..1299,A,@own", "assignments=true", "number,ocn,route")
        self.sync("ports", RIGHT + " 1100..1299,B")
        self.send(RIGHT, f"sync=ports{self.prefix}", "number,ocn,route,lrn", ok=False)
        self.assertEqual(self.said("error"), [("", "unconfirmed")])
        self.expect(_1100="B")

    def test_an_undo_of_the_second_sync_takes_back_its_undos(self):
        self.sync("ports", STALE)
        self.registrar.ctl("undo", self.sync("ports", RIGHT)["action_id"])
        self.expect(_1000="B D201", _1001="A")

    def test_a_number_that_cannot_be_undone_follows_its_row_with_a_warning(self):
        self.prefix = "4930201"
        self.send("1*,A,11-12", "", "number,ocn,digits")
        self.sync("ports", "10000,B 10010,B 1002,B")
        for digits in "10000", "10010":
            self.edit(self.b, digits, route=route("bob"))
        self.sync("ports", "1002,B")
        self.ctl("set", "1000", "cnam=SHORTER")
        self.sync("ports", "10000,B 10010,B 1002,B", "keep_going=true", ok=False)
        self.assertIn(("10000", "not-restored"), self.said("warning"))
        self.expect(_10010="B bob")

    @fixture.slow
    def test_many_numbers_of_several_syncs_return_in_few_requests(self):
        self.sync("plan", "1*,A 2*,A 3*,A")
        self.send("2000..3999,A,@own", "assignments=true", "number,ocn,route")
        for last in 2499, 3999:
            self.sync("ports", f"{RIGHT} 2000..{last},B")
        self.send("2000..3999,@meanwhile", "assignments=true", "number,route", client=self.b)
        before = self.registrar.status()["slot_applied"]
        result = self.sync("ports", RIGHT)
        self.assertEqual(result["removed"], 2000)
        self.assertLess(result["slot"] - before, 40)
        self.assertEqual(self.ctl("export", "").stdout.count("@own"), 2000)


class Clocked(Story):
    """Each subclass has one test, because the clock cannot go back."""

    @classmethod
    def setUpClass(cls):
        cls.clock = hosts.Clock()
        cls.env = cls.clock.env
        super().setUpClass()

    def advance_to(self, seconds):
        """A running registrar distrusts a clock that jumps."""
        self.registrar.stop()
        self.clock.set(seconds)
        self.launch()


class Week(Clocked):
    def test_a_number_returns_with_its_values_for_seven_days(self):
        self.sync("ports", STALE)
        self.advance_to(7 * DAY_S - 3600)
        self.sync("ports", "1002,B")
        self.expect(_1000="A ann")
        self.advance_to(7 * DAY_S + 3600)
        self.sync("ports", RIGHT)
        self.expect(_1001="B D201")


class Settling(Clocked):
    def test_a_carriers_own_number_leaves_the_list_after_seven_days(self):
        self.sync("plan", "1*,B")
        self.sync("ports", "1002,B")
        self.advance_to(8 * DAY_S)
        self.sync("ports", "1002,B")
        self.sync("plan", "1*,C")
        self.sync("ports", "1002,B")
        self.expect(_1001="B bob")


class Settled(Clocked):
    def test_a_number_that_has_ported_back_stays_when_its_block_is_sold(self):
        self.advance_to(8 * DAY_S)
        self.sync("ports", "1001,A 1002,B")
        self.edit(self.a, "1001", route=route("back"))
        self.sync("ports", "1002,B")
        self.sync("plan", "1*,C")
        self.sync("ports", "1002,B")
        self.expect(_1001="A back")
