"""contrib/check runs the parts that are named, and fails if one of them does. The
tests run it in a tree whose build and tests are stubs."""

import os
import pathlib
import re
import shutil
import unittest

from fixtures import fixture

STUBS = (
    "bin/autoreconf bin/make configure contrib/demo contrib/lint contrib/packages "
    "tests/analyze tests/bench/smoke tests/system/run tests/year-ahead"
).split()
# It notes its call, leaves what make would, and fails if the call matches $BROKEN.
STUB = """#!/bin/sh
echo "$0 $*" >>"$CALLS"
case "$0 $*" in
$BROKEN) exit 1 ;;
*make*" check"*)
    mkdir -p "$2/tests"
    echo ':global-test-result: PASS' | tee "$2/tests/a.log" >"$2/tests/a.trs" ;;
esac
"""


class Parts(unittest.TestCase):
    def setUp(self):
        self.top = pathlib.Path(fixture.scratch())
        for path in (self.top / name for name in STUBS):
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(STUB)
            path.chmod(0o755)
        for name in "check", "compiler", "jobs":
            shutil.copy(f"{fixture.Options.top}/contrib/{name}", self.top / "contrib")

    def check(self, *words, expect=0, broken=""):
        """Set self.calls, and self.parts to the verdict of each part."""
        calls = self.top / "calls"
        calls.write_text("")
        done = fixture.run(
            [self.top / "contrib/check", *words],
            expect=expect,
            env={
                "PATH": f"{self.top}/bin:{os.defpath}",
                "CALLS": calls,
                "BROKEN": broken,
                "GIT_DIR": os.devnull,
            },
        )
        self.calls = calls.read_text().splitlines()
        self.parts = dict(re.findall(r"(?m)^part (\w+) +(\w+)", done.stdout))
        return done

    def listed(self, mode):
        return re.findall(r"(?m)^\w+", self.check(mode, "--list").stdout)

    @fixture.slow
    def test_the_parts_alone_do_what_the_whole_run_does(self):
        for mode in "--all", "--long":
            alone = set()
            for part in self.listed(mode):
                shutil.rmtree(self.top / "build", ignore_errors=True)
                self.check(mode, part)
                self.assertEqual(self.parts, {part: "ok"})
                alone.update(self.calls)
            shutil.rmtree(self.top / "build")
            self.check(mode)
            self.assertEqual(set(self.calls), alone)
        self.assertCountEqual(re.findall(r"--group (\w+)", " ".join(self.calls)), fixture.GROUPS)

    def test_a_second_run_keeps_its_builds_until_a_file_is_removed(self):
        def run():
            """Whether it has configured, and when the sources were copied."""
            self.check("--all", "unit")
            copies = (self.top / "build/check/source").glob("*.c")
            times = {path.name: path.stat().st_mtime_ns for path in copies}
            return any("/configure " in call for call in self.calls), times

        for name in "a.c", "b.c":
            (self.top / name).write_text("first")
        _, first = run()
        (self.top / "a.c").write_text("older")
        os.utime(self.top / "a.c", (1, 1))
        has_configured, second = run()
        self.assertEqual((has_configured, second["b.c"]), (False, first["b.c"]))
        self.assertGreater(second["a.c"], first["a.c"])
        (self.top / "b.c").unlink()
        has_configured, third = run()
        self.assertEqual((has_configured, list(third)), (True, ["a.c"]))

    def test_a_second_run_reports_no_result_of_the_first(self):
        self.check("--all", "unit", broken="*make* check *", expect=1)
        self.assertNotIn("not ok", self.check("--all", "unit").stdout)
        self.assertEqual(self.parts, {"unit": "ok"})

    def test_an_unknown_part_is_refused_before_anything_runs(self):
        for words in ["--long", "lint", "fuz"], ["--all", "fuzz"], ["lint"], ["--all", ""]:
            self.assertIn(f"'{words[-1]}'", self.check(*words, expect=2).stderr)
            self.assertEqual(self.calls, [])

    def test_a_failure_fails_its_part_and_the_run_but_stops_no_other_part(self):
        done = self.check("--long", "stories", "fuzz", broken="*--group stories", expect=1)
        self.assertEqual(self.parts, {"stories": "FAILED", "fuzz": "ok"})
        self.assertEqual(done.stdout.splitlines()[-1], "1 passed, 1 failed")

    def test_a_failed_build_fails_each_part_that_needs_it(self):
        self.check("--all", "lint", "unit", "system", broken="*make -C */cc *", expect=1)
        self.assertEqual(self.parts, {"lint": "ok", "unit": "FAILED", "system": "FAILED"})
