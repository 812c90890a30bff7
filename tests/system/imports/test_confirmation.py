"""A sheet shows its plan. A sheet or sync that could do harm needs a confirmation: the id of that
plan, or a limit on the numbers that it affects."""

import json
import pathlib
import re

from fixtures import api, cluster_fixture, fixture, hosts, sheets, terminal
from fixtures.sheets import NO_LIMIT, text_of

ANN, BOB, EVE = "+12015550100", "+12015550102", "+12015550104"
HEAD = "number,route"
OLD = HEAD, f"{ANN},sip:x@old", f"{BOB},sip:x@old"
NEW = HEAD, f"{ANN},sip:x@new", f"{EVE},sip:x@new"  # changes ANN, releases BOB and adds EVE
DAY_S = 86400


class Edited(sheets.Registry):
    """The registry has the old file."""

    def setUp(self):
        super().setUp()
        self.apply(*OLD)

    def hosts(self):
        return [self.served(number)[1] for number in (ANN, BOB, EVE)]


@fixture.slow
class Plan(Edited):
    def test_it_has_each_line_with_old_and_new_values_and_then_the_totals(self):
        done = self.unconfirmed(*NEW)
        self.assertEqual(
            [
                (line["code"], line["number"], line.get("line"), line["changes"]["route"])
                for line in done.differences
            ],
            [
                ("changed", ANN, 2, ["sip:x@old", "sip:x@new"]),
                ("added", EVE, 3, [None, "sip:x@new"]),
                ("removed", BOB, None, ["sip:x@old", None]),
            ],
        )
        self.assertEqual(done.result["planned"], {"added": 1, "changed": 1, "removed": 1})
        self.assertEqual(
            [done.result[count] for count in ("added", "changed", "removed")], [0, 0, 0]
        )

    def test_a_dry_run_and_the_confirmed_import_show_the_same_plan(self):
        first = self.unconfirmed(*NEW)
        for done in (
            self.unconfirmed(*NEW, dry_run=True),
            self.sheet(*NEW, dry_run=True, confirm=first.id),
            self.sheet(*NEW, confirm=first.id),
        ):
            self.assertEqual(
                (done.differences, done.id, done.affected), (first.differences, first.id, 2)
            )
            self.assertEqual(done.result["planned"], first.result["planned"])

    def test_a_confirmed_dry_run_changes_nothing(self):
        done = self.apply(*NEW, dry_run=True)
        self.assertEqual(
            [done.result[count] for count in ("added", "changed", "removed")], [1, 1, 1]
        )
        self.assertEqual(self.hosts(), ["old", "old", ""])

    def test_the_error_has_the_id_and_no_position(self):
        done = self.unconfirmed(*NEW)
        (error,) = done.of_type("error")
        self.assertRegex(done.id, "^[0-9a-f]{16}$")
        self.assertIn(done.id, error["detail"])
        self.assertNotIn("line", error)

    def test_neighbors_with_equal_lines_are_joined(self):
        done = self.apply(
            *OLD,
            "+12015550200..+12015550203,sip:x@a",
            "+12015550204,sip:x@a",
            "+12015550205,sip:x@b",
            "+12015550207,sip:x@b",
        )
        self.assertEqual(
            [(line["number"], line.get("count"), line["line"]) for line in done.differences],
            [
                ("+12015550200..+12015550204", 5, 4),
                ("+12015550205", None, 6),
                ("+12015550207", None, 7),
            ],
        )
        self.assertEqual(done.result["planned"]["added"], 7)

    def test_a_line_with_a_loss_is_not_joined_with_its_neighbors(self):
        self.apply(*OLD, "+12015550200..+12015550204,sip:x@a")
        self.ctl("set", "+12015550202", "--new-pin")
        done = self.objected(*OLD)
        self.assertEqual(
            [number for number, _ in done.plan],
            ["+12015550200..+12015550201", "+12015550202", "+12015550203..+12015550204"],
        )
        self.assertEqual((done.objections, done.affected), (["+12015550202"], 5))


@fixture.slow
class Id(Edited):
    def id_of(self, *lines):
        return self.sheet(*lines, dry_run=True).id

    def test_it_applies_its_plan(self):
        self.assertTrue(self.sheet(*NEW, confirm=self.id_of(*NEW)).result["ok"])
        self.assertEqual(self.hosts(), ["new", "", "new"])

    def test_it_changes_with_every_line_of_the_plan(self):
        files = (
            NEW,
            OLD,
            NEW[:2],
            (*NEW, OLD[2]),
            (*NEW, "+12015550106,"),
            (HEAD, f"{ANN},sip:x@newer", NEW[2]),
            (*NEW[:2], f"{EVE},sip:x@newer"),
            (*NEW[:2], "+12015550106,sip:x@new"),
            (*NEW[:2], f"{EVE}..+12015550105,sip:x@new"),
        )
        self.assertEqual(len({self.id_of(*lines) for lines in files}), len(files))

    def test_it_changes_with_the_carrier(self):
        self.assertNotEqual(*(self.sheet("number", EVE, ocn=ocn, dry_run=True).id for ocn in "BC"))

    def test_it_does_not_confirm_another_file(self):
        done = self.unconfirmed(*NEW[:2], confirm=self.id_of(*NEW))
        self.assertEqual(done.id, self.id_of(*NEW[:2]))

    def test_it_does_not_confirm_what_has_changed_in_the_registry(self):
        for words in (
            ("set", ANN, "route=sip:x@hand"),
            ("set", BOB, "--new-pin"),
            ("allocate", "+12015550106"),
        ):
            shown = self.id_of(*NEW)
            self.ctl(*words)
            self.unconfirmed(*NEW, confirm=shown)

    def test_a_stale_id_counts_as_absent(self):
        stale = self.id_of(*NEW)
        self.unattended(*OLD, f"{EVE},", confirm=stale, max_affected=None)
        self.unattended(*NEW, confirm=stale, max_affected=3)

    def test_it_ignores_line_numbers_spellings_and_unchanged_rows(self):
        shown = self.id_of(*NEW)
        self.ctl("allocate", "+12015550106")
        self.assertEqual(
            shown,
            self.id_of(
                "route;number", ";+12015550106", "", "sip:x@new;(201) 555-0104", f"sip:x@new;{ANN}"
            ),
        )

    def test_it_is_the_same_at_another_registrar(self):
        cluster = cluster_fixture.Cluster(2)
        self.addCleanup(cluster.stop)
        self.boss, second = map(api.operator, cluster.members)
        self.apply(*OLD)
        cluster.settle()
        shown = self.id_of(*NEW)
        self.boss = second
        self.assertTrue(self.sheet(*NEW, confirm=shown).result["ok"])

    def test_it_is_the_same_after_midnight_though_aging_ends_a_day_later(self):
        self.ctl("release", ANN)
        shown = self.id_of(*NEW)
        yesterdays = self.show(ANN)["aging_until"]
        self.registrar.stop()  # a running one distrusts a clock that jumps
        self.registrar.launch(env=hosts.Clock(DAY_S).env)
        self.ctl("wait", "--timeout", fixture.PATIENCE)
        self.assertTrue(self.sheet(*NEW, confirm=shown).result["ok"])
        self.assertGreater(self.show(BOB)["aging_until"], yesterdays)


@fixture.slow
class Limit(Edited):
    def affected(self, *lines):
        return self.sheet(*lines, dry_run=True).affected

    def test_by_default_a_sheet_only_adds_vacant_names(self):
        done = self.unattended(
            *OLD,
            f"{EVE},sip:x@new",
            "+1201556*,sip:x@new",
            "+120155601*,sip:x@pbx",
            "+12015560100,sip:x@desk",
            max_affected=None,
        )
        self.assertEqual(done.affected, 0)

    def test_by_default_one_changed_or_released_number_needs_a_confirmation(self):
        for lines in (*NEW[:2], OLD[2]), OLD[:2]:
            self.assertEqual(self.unconfirmed(*lines).affected, 1)

    def test_a_plan_is_applied_up_to_the_limit(self):
        self.unconfirmed(*NEW, max_affected=1)
        self.unattended(*NEW, max_affected=2)
        self.assertEqual(self.hosts(), ["new", "", "new"])

    def test_an_id_overrules_the_limit(self):
        self.apply(*NEW, max_affected=1)

    def test_a_block_or_entry_counts_its_size(self):
        block, entry = "+1201556*,sip:x@a", "+120155601*,sip:x@a"
        self.apply(*OLD, block, entry)
        for rows, count in (
            ([block + "b", entry], 10000),
            ([block, entry + "b"], 100),
            ([block], 100),
            ([block, entry, "+1201556020*,sip:x@new"], 10),
        ):
            self.assertEqual(self.affected(*OLD, *rows), count, rows)

    def test_where_lengths_vary_a_block_or_entry_counts_its_longest_numbers(self):
        """All of them may be in service. Extensions have one subscriber, and count as one."""
        head, number = "number,route,digits", "+3902871560,sip:x@a,"
        block, entry, extensions = (
            "+39028715*,sip:x@{},9-12",
            "+390287151*,sip:x@{},",
            "+3902871560*,sip:x@{},",
        )

        def lines(*targets):
            return head, number, *map(str.format, (block, entry, extensions), targets)

        self.apply(*lines(*"aaa"))
        for targets, count in ("baa", 10000), ("aba", 1000), ("aab", 1):
            self.assertEqual(self.affected(*lines(*targets)), count, targets)
        self.unconfirmed(head, number, max_affected=50)

    def test_a_new_name_counts_if_it_was_held_or_aging(self):
        self.apply(*OLD, "+1201556*,sip:x@a")
        self.ctl("release", BOB)
        self.assertEqual(self.affected(*OLD, "+1201556*,sip:x@a"), 1)
        self.assertEqual(
            self.affected(*OLD[:2], "+1201556*,sip:x@a", "+12015560100..+12015560102,"), 3
        )

    def test_one_objection_stops_the_whole_import(self):
        self.ctl("set", BOB, "--new-pin")
        self.assertEqual(self.objected(*NEW).objections, [BOB])

    def test_a_last_line_without_an_end_is_an_objection_if_anything_is_affected(self):
        def cut(*lines, **options):
            return self.send(text_of(lines)[:-1], sheet=True, max_affected=NO_LIMIT, **options)

        self.assertEqual(cut(*NEW).errors, ["unconfirmed"])
        self.assertTrue(cut(*OLD, f"{EVE},").result["ok"])
        self.assertTrue(cut(*NEW, confirms=True).result["ok"])


@fixture.slow
class Syncs(sheets.Registry):
    """The plan has ten blocks of 1,000 numbers."""

    ROWS = [f"+1201555{i}*,A," for i in range(10)]

    def setUp(self):
        super().setUp()
        self.assertTrue(self.sync(*self.ROWS).result["ok"])

    def sync(self, *rows, **options):
        return self.send(text_of(["number,ocn,route", *rows]), sync="plan", **options)

    def test_the_default_limit_follows_from_the_size_of_the_list(self):
        done = self.sync(*self.ROWS[2:])
        self.assertEqual(
            (done.errors, done.affected, done.result["stopped"]), (["unconfirmed"], 2000, True)
        )
        self.assertEqual(self.served(ANN)[0], "A")
        done = self.sync(*self.ROWS[1:])
        self.assertEqual((done.errors, done.affected, self.status(ANN)), ([], 1000, "aging"))

    def test_a_limit_replaces_the_default_in_both_directions(self):
        self.assertEqual(self.sync(*self.ROWS[1:], max_affected=999).errors, ["unconfirmed"])
        self.assertEqual(self.sync(*self.ROWS[2:], max_affected=2000).result["removed"], 2)

    def test_new_blocks_and_changed_values_do_not_count(self):
        done = self.sync(*(row + "sip:x@a" for row in self.ROWS), "+1201556*,A,", max_affected=0)
        self.assertEqual((done.result["ok"], done.affected), (True, 0))

    def test_the_id_ignores_harmless_rows(self):
        """Tomorrow's file has the same losses, and other new rows."""
        shown = self.sync(*self.ROWS[2:], dry_run=True).id
        done = self.sync(*(row + "sip:x@a" for row in self.ROWS[2:]), "+1201556*,A,", confirm=shown)
        self.assertEqual((done.result["ok"], done.id, self.status(ANN)), (True, shown, "aging"))

    def test_the_id_changes_with_the_losses(self):
        for ocn in "BC":
            self.carrier(ocn)
        shown = self.sync(*self.ROWS[2:]).id
        files = (
            self.ROWS[:-2],
            self.ROWS[3:],
            [*self.ROWS[2:], "+12015550*,B,"],
            [*self.ROWS[2:], "+12015550*,C,"],
        )
        others = [self.sync(*rows, confirm=shown) for rows in files]
        self.assertEqual([done.errors for done in others], [["unconfirmed"]] * len(files))
        self.assertEqual(len({done.id for done in others}), len(files))

    def test_an_assignment_in_a_moving_block_keeps_the_id(self):
        self.carrier("B")
        rows = "+12015550*,B,", *self.ROWS[1:]
        shown = self.sync(*rows, max_affected=0).id
        self.ctl("set", ANN, "cnam=STAYS WITH A")
        self.assertEqual(self.sync(*rows, max_affected=0, confirm=shown).errors, [])

    def test_a_file_without_rows_is_an_objection(self):
        self.assertEqual(self.sync(max_affected=NO_LIMIT).errors, ["unconfirmed"])
        self.assertEqual(self.sync(confirms=True).result["removed"], 10)

    def test_an_unknown_carrier_is_an_objection(self):
        rows = "+12015550*,TYPO,", *self.ROWS[1:]
        self.assertEqual(self.sync(*rows, max_affected=NO_LIMIT).errors, ["unconfirmed"])
        self.assertEqual(self.boss.refusal("GET", "/v1/carriers/TYPO")[0], 404)
        self.assertEqual(self.sync(*rows, confirms=True).result["new_carriers"], [{"ocn": "TYPO"}])

    def test_a_file_with_errors_has_a_plan_only_with_keep_going(self):
        self.carrier("B")
        rows = "+12015550*,B,", "+12015551*,B,", *self.ROWS[2:], "oops,A,"
        self.assertIsNone(self.sync(*rows).id)
        self.assertIn("unconfirmed", self.sync(*rows, keep_going=True).errors)
        self.sync(*rows, keep_going=True, confirms=True)
        self.assertEqual(self.served(ANN)[0], "B")


class Parameters(sheets.Registry):
    def test_those_that_do_not_fit_the_kind_of_import_are_refused(self):
        for query in (
            "sheet=true&force=true",
            "sync=plan&force=true",
            "sheet=true&keep_going=true",
            "confirm=0123456789abcdef",
            "max_affected=1",
            "relabel=true&max_affected=1",
            "sheet=true&max_affected=-1",
            "sheet=true&max_affected=many",
            "sheet=true&confirm=yes",
            "sheet=true&sync=plan",
        ):
            for more in "", "&dry_run=true":
                self.assertEqual(
                    self.boss.refusal(
                        "POST",
                        f"/v1/imports?{query}{more}",
                        f"number,ocn\n{ANN},A\n",
                        {"Content-Type": "text/csv"},
                    )[0],
                    400,
                    query,
                )

    def test_a_plain_import_has_no_plan(self):
        self.assertIsNone(self.load("number,ocn", f"{ANN},A", force=True).id)


@fixture.slow
class Command(Edited):
    def write(self, lines):
        path = pathlib.Path(self.registrar.directory, "numbers.csv")
        path.write_text(text_of(lines))
        return path

    def run_import(self, lines, *words, expect):
        done = self.ctl("import", self.write(lines), "--json", *words, expect=expect)
        return sheets.Outcome([json.loads(line) for line in done.stdout.splitlines()])

    def test_an_unconfirmed_plan_exits_with_1_and_its_id_confirms_it(self):
        done = self.run_import(NEW, "--sheet", expect=1)
        self.assertEqual((done.errors, self.hosts()), (["unconfirmed"], ["old", "old", ""]))
        self.run_import(NEW, "--sheet", "--confirm", done.id, expect=0)
        self.assertEqual(self.hosts(), ["new", "", "new"])

    def test_a_limit_confirms_a_sheet(self):
        self.run_import(NEW, "--sheet", "--max-affected", 1, expect=1)
        self.run_import(NEW, "--sheet", "--max-affected", 2, expect=0)
        self.assertEqual(self.hosts(), ["new", "", "new"])

    def test_a_sync_takes_both_options(self):
        rows = "number,ocn", "+1201556*,A", "+1201557*,A", "+1201558*,A"
        self.run_import(rows, "--sync", "plan", expect=0)
        self.run_import(rows[:3], "--sync", "plan", "--max-affected", 10000, expect=0)
        done = self.run_import(rows[:2], "--sync", "plan", expect=1)
        self.run_import(rows[:2], "--sync", "plan", "--confirm", done.id, expect=0)
        self.assertEqual(self.status("+12015570000"), "aging")

    def test_a_kept_row_exits_with_1(self):
        self.ctl("reserve", EVE, "--reason", "drama")
        self.assertEqual(self.run_import((*OLD, NEW[2]), "--sheet", expect=1).kept, [EVE])

    def test_no_option_confirms_every_plan(self):
        for words in (
            "--sheet --yes",
            "--sheet --force",
            "--sheet --keep-going",
            "--sync plan --force",
        ):
            done = self.ctl("import", self.write(NEW), *words.split(), expect=None)
            self.assertNotEqual(done.returncode, 0, words)
            self.assertEqual(self.hosts(), ["old", "old", ""])

    def at_terminal(self, lines, *words, answer="\n"):
        """Returns the exit code and the output of an import."""
        shell = terminal.Terminal(
            self,
            [
                fixture.program("e164ctl"),
                "--config",
                self.registrar.config,
                "import",
                *words,
                self.write(lines),
            ],
        )
        shell.type(answer)
        return shell.end()

    def test_a_terminal_is_asked(self):
        for answer, code, wanted in ("\n", 1, ["old", "old", ""]), ("y\n", 0, ["new", "", "new"]):
            self.assertEqual(
                (self.at_terminal(NEW, "--sheet", answer=answer)[0], self.hosts()), (code, wanted)
            )

    def test_warnings_come_once_and_before_the_question(self):
        _, said = self.at_terminal(
            ("number,route,lrn", f"{ANN},none,+12125550000"), "--sheet", answer="y\n"
        )
        self.assertEqual(re.findall("foreign-lrn|Apply this", said), ["foreign-lrn", "Apply this"])

    def test_only_a_terminal_is_reminded_of_the_option(self):
        self.assertIn("without --sheet", self.at_terminal(OLD[:2])[1])
        self.assertNotIn("--sheet", self.ctl("import", self.write(OLD[:2])).stderr)

    def check_order(self, n):
        """One reverted edit is among n new routes."""
        moved = [f"+1{2125500000 + 2 * i}" for i in range(n)]
        self.apply(*OLD, *(f"{number},sip:x@old" for number in moved))
        self.ctl("set", moved[3], "route=sip:x@colleague")
        self.ctl("reserve", "+13125550100", "--reason", "drama")
        path = self.write((*NEW, *(f"{number},sip:x@new" for number in moved), "+13125550100,"))
        said = self.ctl("import", "--sheet", path, expect=1).stdout
        headings = re.findall(r"(?m)^  (\S \S+)", said)
        self.assertEqual(
            headings[:4] + headings[-1:],
            ["! +13125550100", f"- {BOB}", f"~ {moved[3]}", f"~ {ANN}", f"+ {EVE}"],
        )
        self.assertEqual(sorted(re.findall(r"\+1212\d+", said)), moved)
        return headings

    def test_the_plan_shows_the_surprise_first_and_joins_equal_lines(self):
        self.assertEqual(len(self.check_order(20)), 5)

    def test_a_plan_too_long_to_be_grouped_is_complete_and_in_order(self):
        self.assertGreater(len(self.check_order(10010)), 5)
