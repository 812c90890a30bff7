"""How e164ctl prints the plan of a sheet, asks about it, and says how to confirm it."""

import json
import os
import pathlib
import re
import unittest

from fixtures import api, fixture
from fixtures.terminal import Terminal

QUESTION = "Apply this plan? [y/N] "
OLD = "number,route,cnam\n+12015550100,sip:a@old.example,ANN\n+12015550102,sip:b@old.example,\n"
NEW = OLD.replace("a@old", "a@new")


class Registry(unittest.TestCase):
    """Each test has a registry with the rows of OLD, and the file has been edited to NEW."""

    def setUp(self):
        self.registrar = fixture.Registrar()
        self.registrar.init_as_copy("--country", "US")
        self.addCleanup(self.registrar.start().stop)
        self.ctl = self.registrar.ctl
        self.path = pathlib.Path(self.registrar.directory, "numbers.csv")
        self.sheet(OLD, expect=0)
        self.path.write_text(NEW)

    def sheet(self, text, *words, expect=1):
        self.path.write_text(text)
        return self.ctl("import", "--sheet", self.path, *words, expect=expect)

    def route(self, number="+12015550100"):
        return api.operator(self.registrar).get(f"/v1/numbers/{number}").get("uri")

    def command_in(self, done):
        """The one line that confirms the plan; it is the last."""
        (line,) = [one for one in (done.stdout + done.stderr).splitlines() if "--confirm" in one]
        self.assertRegex(line, " --confirm [0-9a-f]{16}$")
        self.assertTrue(done.stderr.endswith(line + "\n"))
        return line

    def paste(self, done, **how):
        return fixture.run(["sh", "-c", self.command_in(done)], **how)


@fixture.slow
class Printed(Registry):
    def test_each_name_has_its_sign_row_and_values_and_the_totals_follow(self):
        plan = self.sheet(
            "number,route,cnam\n+12015550100,none,\n"
            "+12015550110..+12015550119,sip:c@new.example,\n"
        ).stdout
        self.assertIn("  ~ +12015550100  (line 2)\n", plan)
        self.assertIn('      cnam: "ANN" -> (empty)\n', plan)
        self.assertIn('      route: "sip:a@old.example" -> "none"\n', plan)
        self.assertRegex(
            plan,
            r"  \+ \+12015550110\.\.\+12015550119  \(10 numbers, line 3\)\n"
            r'(      .*\n)*      route: "sip:c@new.example"\n',
        )
        self.assertIn("  - +12015550102  release", plan)
        self.assertTrue(
            plan.endswith("\n\nPlan: 10 to add, 1 to change, 1 to remove. It affects 2 numbers.\n"),
            plan,
        )

    def test_only_a_line_that_loses_something_is_marked(self):
        self.ctl("set", "+12015550102", "--new-pin")
        plan = self.sheet(NEW.partition("+12015550102")[0]).stdout
        self.assertRegex(
            plan, r"  - \+12015550102 .*\n(      .*\n)*      loses: PIN\n      objection: "
        )
        self.assertEqual((plan.count("loses:"), plan.count("objection")), (1, 1))

    def test_a_kept_row_is_shown_and_fails_even_a_confirmed_import(self):
        self.ctl("carrier", "add", "5678", "name=Other")
        self.ctl("allocate", "+12015550105", "--ocn", "5678")
        done = self.sheet(NEW + "+12015550105,,\n", "--ocn", "LOCAL")
        self.assertRegex(done.stdout, r"  ! \+12015550105  \(line 4\)  kept: .*5678")
        self.assertIn(", 1 kept.", done.stdout)
        self.paste(done, expect=1)
        self.assertEqual(self.route(), "sip:a@new.example")

    def test_a_void_plan_is_not_shown(self):
        for row in "wrong,,\n", "+12015550109,no-uri,\n":
            for words in (), ("--dry-run",):
                done = self.sheet(NEW + row, *words)
                self.assertEqual(done.stdout, "")
                self.assertIn("numbers.csv:4:", done.stderr)
                self.assertIn("correct the file", done.stderr)
                self.assertNotRegex(done.stderr, "--confirm|[1-9] (added|changed)|undo")

    def test_a_value_cannot_control_the_terminal_or_pass_for_an_absent_one(self):
        plan = self.sheet(
            "number,assignee\n+12015550100,(empty)\n" "+12015550102,a\u202eb\u2028c\n"
        ).stdout
        self.assertIn('assignee: (empty) -> "(empty)"\n', plan)
        self.assertTrue(plan.replace("\n", "").isprintable(), plan)

    def test_a_long_plan_is_complete(self):
        rows = "".join(f"+1201556{n:04},,N{n}\n+1201557{n:04},,N{n}\n" for n in range(6000))
        plan = self.sheet(OLD + rows, "--dry-run").stdout
        self.assertEqual(plan.count(" +120155"), 12000)
        self.assertIn("Plan: 12000 to add, 0 to change, 0 to remove.\n", plan)

    def test_exit_code_0_means_that_the_registry_matches(self):
        self.assertIn("No changes", self.sheet(OLD, "--dry-run", expect=0).stdout)
        more = OLD + "+12015550103,,\n"
        self.assertNotIn("--confirm", self.sheet(more, "--dry-run").stderr)
        done = self.sheet(more, expect=0)
        self.assertIn("  + +12015550103", done.stdout)
        self.assertIn("1 added", done.stderr)


@fixture.slow
class Refusal(Registry):
    def test_it_claims_no_work_and_prints_a_command_that_works(self):
        for text, words in (NEW, ()), (OLD, ("--dry-run",)), (NEW, ("--confirm", "0" * 16)):
            before = self.route()
            done = self.sheet(text, *words)
            self.assertNotRegex(done.stderr, r"\d added|undo")
            self.assertEqual("The plan has changed" in done.stdout, "--confirm" in words)
            self.assertEqual(self.route(), before)
            self.assertIn("1 changed", self.paste(done).stderr)
            self.assertNotEqual(self.route(), before)

    def test_the_command_survives_any_file_name_and_option(self):
        for n, name in enumerate(("it's $(a) *.csv", "-x.csv", "\033[2J\t;.csv", "zoë")):
            pathlib.Path(self.registrar.directory, name).write_text(OLD.replace("ANN", f"N{n}"))
            done = self.ctl(
                "--set",
                "registrar=r1",
                "import",
                "--sheet",
                "--ocn=LOCAL",
                "--",
                name,
                expect=1,
                cwd=self.registrar.directory,
            )
            self.assertNotIn("\033", done.stderr)
            self.assertIn("1 changed", self.paste(done, cwd=self.registrar.directory).stderr)

    def test_standard_input_must_be_given_again(self):
        done = self.ctl("import", "--sheet", "-", input=NEW, expect=1)
        self.assertIn("the same input", done.stderr)
        self.paste(done, input=NEW)
        self.assertEqual(self.route(), "sip:a@new.example")

    def test_a_sync_prints_its_command_too(self):
        words = "import", "--sync", "ports", self.path
        self.path.write_text("number,ocn,cnam\n+12125550100,LOCAL,A\n+12125550101,LOCAL,\n")
        self.ctl(*words)
        self.path.write_text("number,ocn,cnam\n+12125550100,LOCAL,-\n")
        words += "--max-affected", "0"
        dry, done = self.ctl(*words, "--dry-run", expect=1), self.ctl(*words, expect=1)
        self.assertIn('cnam: "A" -> (empty)', dry.stdout)
        self.assertEqual(self.command_in(dry), self.command_in(done))
        self.assertNotRegex(done.stderr, r"\d removed")
        self.assertIn("1 removed", self.paste(done).stderr)

    def test_json_has_the_plan_and_its_id_and_nothing_else(self):
        done = self.sheet(NEW, "--json")
        lines = [json.loads(line) for line in done.stdout.splitlines()]
        self.assertIn("changed", [line.get("code") for line in lines])
        self.assertTrue(self.command_in(done).endswith(lines[-1]["plan_id"]))
        self.assertEqual(json.loads(self.paste(done).stdout.splitlines()[-1])["changed"], 1)
        self.sheet(OLD, "--json", "--dry-run", "--max-affected", "1")
        self.sheet(NEW, "--json", "--dry-run", expect=0)


@fixture.slow
class Question(Registry):
    def start(self, *words, path=None, **how):
        return Terminal(
            self,
            [
                fixture.program("e164ctl"),
                "--config",
                self.registrar.config,
                "import",
                "--sheet",
                path or self.path,
                *words,
            ],
            **how,
        )

    def test_only_yes_applies_the_plan(self):
        for answer, code in ("\n", 1), ("n\n", 1), ("\4", 1), ("yesterday\n", 1), ("y\n", 0):
            terminal = self.start()
            self.assertIn("a@new", terminal.sees(QUESTION))
            terminal.type(answer)
            got, screen = terminal.end()
            self.assertEqual((got, "new" in self.route()), (code, code == 0))
            self.assertEqual((screen.count("a@new"), screen.count("Plan:")), (1, 1))
            self.assertEqual("nothing was imported" in screen, code == 1)
            self.assertEqual("1 changed" in screen, code == 0)

    def test_a_plan_that_has_changed_is_shown_and_needs_its_own_yes(self):
        terminal = self.start()
        terminal.sees(QUESTION)
        self.ctl("allocate", "+12015550101", "route=sip:c@added.example")
        terminal.type("y\ny\n")
        second = terminal.sees(QUESTION, 2).partition("The plan has changed")[2]
        self.assertIn("  - +12015550101", second)
        terminal.type("n\n")
        self.assertEqual(terminal.end()[0], 1)
        self.assertEqual(
            (self.route(), self.route("+12015550101")), ("sip:a@old.example", "sip:c@added.example")
        )

    def test_no_limit_applies_a_plan_that_has_changed(self):
        self.path.write_text(OLD.replace("@old", "@new"))
        terminal = self.start("--max-affected", "1")
        terminal.sees(QUESTION)
        self.ctl("set", "+12015550102", "route=sip:b@new.example")
        terminal.type("y\n")
        terminal.sees(QUESTION, 2)
        self.assertEqual(self.route(), "sip:a@old.example")
        terminal.type("yes\n")
        self.assertEqual((terminal.end()[0], self.route()), (0, "sip:a@new.example"))

    def test_yes_applies_the_file_as_it_was_shown(self):
        terminal = self.start()
        terminal.sees(QUESTION)
        self.path.write_text(NEW.replace("@new", "@later"))
        terminal.type("y\n")
        self.assertEqual((terminal.end()[0], self.route()), (0, "sip:a@new.example"))

    def test_nobody_is_asked_about_standard_input_a_dry_run_or_json(self):
        typed = self.start(path="-")
        typed.type(NEW + "\4\4")
        with open(self.path) as sheet, open(os.devnull) as nothing:
            for terminal in (
                typed,
                self.start(path="-", stdin=sheet),
                self.start(stdin=nothing),
                self.start("--dry-run"),
                self.start("--json"),
            ):
                code, screen = terminal.end()
                self.assertEqual((code, screen.count(" --confirm ")), (1, 1), screen)
                self.assertNotIn(QUESTION, screen)

    def test_colors_add_nothing_to_the_text(self):
        plain, colored = (
            self.start("--dry-run", term=term).end()[1].partition("Plan:")[0]
            for term in ("dumb", "xterm")
        )
        self.assertIn("\033[33m~", colored)
        self.assertEqual(
            *(re.sub(r"\033\[\d+m|\r[^\n]*\033\[K", "", text) for text in (colored, plain))
        )


class Errors(unittest.TestCase):
    def setUp(self):
        self.registrar = fixture.Registrar()
        self.registrar.init_as_copy()
        self.addCleanup(self.registrar.start().stop)
        self.path = pathlib.Path(self.registrar.directory, "numbers.csv")

    def run_import(self, rows, *words, expect=1):
        self.path.write_text("\n".join([*rows, ""]))
        return self.registrar.ctl("import", self.path, *words, expect=expect)

    def test_a_mistake_in_a_column_gets_three_examples_and_a_count(self):
        rows = ["number,route", *(f"020 7946 {i:04},sbc{i}.example" for i in range(1200))]
        said = self.run_import([*rows, "+12015550100,sip:a@b.example,x"], "--sheet").stderr
        self.assertEqual(said.count("use --country"), 1)
        self.assertIn(":2:1: 1199 more errors like this one\n", said)
        self.assertEqual(said.count("try 'sip:{number}@sbc"), 3)
        self.assertRegex(said, r":2:15: 1197 more errors like this one: see lines 5, 6, .*--json")
        self.assertIn(":1202:", said)
        self.assertEqual(len(said.splitlines()), 9, said)

        stream = self.run_import(rows, "--sheet", "--json").stdout
        self.assertEqual(stream.count("try 'sip:{number}@sbc"), 1000)
        self.assertIn("200 more errors like the one in line 2", stream)

    def test_the_lines_of_a_few_refused_rows_are_all_named(self):
        rows = ["number,cnam", *(f"+493023100{i}0..+493023100{i}9,A" for i in range(5))]
        said = self.run_import(rows, "--assignments").stderr
        self.assertEqual(said.count("nobody holds it"), 3)
        self.assertIn(":2:1: 2 more errors like this one: see lines 5, 6\n", said)
        said = self.run_import(rows, "--assignments", "--keep-going").stderr
        self.assertEqual(said.count("nobody holds it"), 5)

    def test_an_import_that_needs_the_option_sheet_says_so(self):
        number, block = ["number", "+12015550100"], ["number,digits", "+441134960*,12"]
        range_ = ["number", "+4930231000..+4930231009"]
        for rows in number, ["number,cnam", "+12015550100,ANN"], block, range_:
            for words in (), ("--dry-run",):
                said = self.run_import(rows, *words).stderr
                self.assertEqual(said.count("import it with --sheet"), 1, said)
        self.run_import(range_, "--sheet", expect=0)
        self.assertIn("import it with --sheet", self.run_import(range_).stderr)

    def test_no_sheet_is_suggested_where_it_would_not_help(self):
        self.assertNotIn("--sheet", self.run_import(["number,route", "+12015550100,x"]).stderr)
        for ocn in "1510", "5678":
            self.registrar.ctl("carrier", "add", ocn)
        self.assertNotIn("--sheet", self.run_import(["number", "+12015550100"]).stderr)

        key = pathlib.Path(self.registrar.directory, "carrier.key")
        key.write_text(
            self.registrar.ctl("key", "add", "a", "--role", "carrier", "--ocn", "1510").stdout
        )
        self.path.write_text("number\n+4930231000..+4930231009\n")
        said = self.registrar.remote(key, "import", self.path, expect=1).stderr
        self.assertIn("use --assignments", said)
        self.assertNotIn("--sheet", said)
