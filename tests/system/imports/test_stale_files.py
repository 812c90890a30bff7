"""A sync asks before it goes back to an earlier file."""

import concurrent.futures
import os
import shutil
import unittest

from fixtures import fixture, lists
from fixtures.lists import route

OLD = "1002,B 1003,C"
RIGHT = "1001,B " + OLD


class Story(lists.Lists):
    def setUp(self):
        super().setUp()
        self.sync("plan", "1*,A")
        self.job(OLD)
        self.job(RIGHT)
        self.edit(self.b, "1001", route=route("bob"))

    def job(self, rows, query="", ok=True, confirms=False):
        return self.send(
            rows, f"sync=ports{self.prefix}&{query}", "number,ocn", ok, confirms=confirms
        )


class EarlierFiles(Story):
    def test_an_earlier_file_changes_nothing_in_any_order(self):
        for rows in OLD, "1003,C 1002,B":
            self.job(rows, "max_affected=1000", ok=False)
            self.assertEqual(self.said("error"), [("", "unconfirmed")])
        self.job(RIGHT + " 1004,B")
        self.expect(_1001="B bob", _1004="B")

    def test_line_endings_and_quotes_make_no_new_file(self):
        text = f"number,ocn\n+{self.prefix}1002,B\n+{self.prefix}1003,C\n"
        for form in (
            text.replace("\n", "\r\n"),
            text.replace("\n", "\r\n", 1),
            text + "\n",
            "\ufeff" + text,
            text.replace("B", '"B"'),
            text.replace(",", ";"),
        ):
            said = self.registrar.ctl(
                "import",
                "-",
                "--format",
                "csv",
                "--sync",
                "ports" + self.prefix,
                input=form,
                encoding="utf-8",
                expect=1,
            ).stderr
            self.assertIn("this file was synced at", said)
        self.expect(_1001="B bob")

    def test_a_restored_registry_knows_the_files(self):
        backup = os.path.join(fixture.scratch(), "backup")
        self.registrar.ctl("backup", backup)
        self.registrar.stop()
        shutil.rmtree(self.registrar.state)
        self.registrar.ctl("backup", "restore", backup, "--private-key", self.registrar.backup_key)
        self.launch()
        self.job(OLD, ok=False)
        self.assertEqual(self.said("error"), [("", "unconfirmed")])
        self.job(RIGHT)

    @fixture.slow
    @unittest.skipUnless(fixture.Options.is_long, "only with --long")
    def test_an_interrupted_sync_needs_no_second_confirmation(self):
        def job(ocn, confirms=False):
            rows = "".join(f"+1202{2000000 + i},{ocn}\n" for i in range(100000))
            return self.boss.load("sync=long&max_affected=100000", "number,ocn\n" + rows, confirms)[
                -1
            ]

        self.assertEqual([job(ocn)["ok"] for ocn in "ABA"], [True, True, False])
        with concurrent.futures.ThreadPoolExecutor() as pool:
            pool.submit(job, "A", confirms=True)
            fixture.until("the first part", lambda: self.registrar.holder("+12022000000") == "A")
            self.registrar.kill()
        self.launch()
        self.assertTrue(job("A")["ok"])
        self.assertEqual(self.registrar.holder("+12022099999"), "A")

    def test_a_confirmed_file_becomes_the_latest(self):
        self.registrar.ctl("undo", self.job(OLD, confirms=True)["action_id"])
        self.job(OLD)
        self.job(RIGHT, ok=False)

    def test_a_file_that_was_not_applied_is_not_remembered(self):
        self.job("1002,B", "dry_run=true")
        self.job("1002,B", "max_affected=0", ok=False)
        self.job(RIGHT)
        self.job("1002,B")

    def test_rows_that_swap_their_carriers_make_a_new_file(self):
        self.job("1002,C 1003,B")

    def test_the_right_file_needs_no_confirmation_after_an_undo(self):
        self.registrar.ctl("undo", self.job("1002,B")["action_id"])
        self.job(RIGHT)
        self.expect(_1001="B bob")

    def test_rows_that_went_before_the_plan_came_return_with_it(self):
        self.job("1003,C")
        self.sync("plan", "1*,B")
        self.job("1003,C")
        self.expect(_1001="B bob", _1002="B")


class RightFiles(Story):
    def test_a_port_made_here_is_protected_until_a_row_agrees(self):
        self.port("1000", "A", "B")
        self.job(RIGHT)
        self.job(RIGHT + " 1000,C", ok=False)
        self.expect(_1000="B")
        self.job(RIGHT + " 1000,B")
        self.job(RIGHT + " 1004,B")
        self.expect(_1000="A")

    def test_an_increment_ports_a_number_that_the_losing_carrier_has_released(self):
        head = "number,from,action,ocn"
        self.edit(self.a, "1000", cnam="LEAVER")
        self.ctl("release", "1000", f"+{self.prefix}1001", f"+{self.prefix}1002")
        self.send("1001,A,set,C", "", head, ok=False)
        self.send("1001,B,set,C", "", head, ok=False, client=self.c)
        for _ in range(2):
            self.send("1000,A,delete 1001,B,set,C 1002,B,delete", "", head)
            self.expect(_1000="aging", _1001="C", _1002="A")

    def test_an_increment_never_disconnects_a_number_that_is_home_already(self):
        self.sync("plan", "1*,B")
        for losing in "BC":
            self.send(f"1001,{losing},delete", "", "number,from,action,ocn")
            self.expect(_1001="B bob")
        self.job("1002,B 1003,C 1004,C")
        self.expect(_1001="B bob")

    def test_joining_the_list_is_no_difference(self):
        self.port("1000", "A", "B")
        self.ctl("set", "1000", "lrn=D201", "assignee=Jo")
        for cells, n in ("D201", 0), ("D201,Jo", 0), ("D202,Jo", 1), ("D201,Al", 1), ("D201,-", 1):
            result = self.sync("ports", f"{RIGHT} 1000,B,{cells}", "dry_run=true", "lrn,assignee")
            self.assertEqual((result["changed"], len(self.said("difference"))), (n, n), cells)

    def test_a_released_number_ages_until_its_row_goes(self):
        self.ctl("release", "1001")
        self.job(RIGHT)
        self.sync("other", "1009,C")
        self.expect(_1001="aging")
        gone = self.job(OLD + " 1004,B")
        self.expect(_1001="A")
        self.registrar.ctl("undo", gone["action_id"])
        self.ctl("reinstate", "1001")
        self.expect(_1001="B bob")

    def test_a_number_that_its_blocks_carrier_has_released_goes_on_aging(self):
        self.job(RIGHT + " 1004,A")
        self.ctl("release", "1004")
        self.job(RIGHT)
        self.expect(_1004="aging")

    def test_a_port_back_outranks_a_row_until_the_list_takes_over(self):
        self.port("1001", "B", "A")
        self.edit(self.a, "1001", route=route("ann"))
        self.job(OLD)  # a lagging file lacks the row too
        self.job(RIGHT, ok=False)
        self.job(OLD, "take_over=true")
        self.expect(_1001="A ann")
        self.job("1001,C " + OLD)
        self.expect(_1001="C")
