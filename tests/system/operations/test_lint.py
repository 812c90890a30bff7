"""contrib/lint runs clang-tidy and mypy on new files, and only on those. tests/analyze covers
the new C files too. The tests run both in a small tree without history, in which the installers and
the other linters are stubs."""

import os
import pathlib
import re
import shutil
import unittest

from fixtures import fixture

TOP = pathlib.Path(fixture.Options.top)
RELEASE = "03901dd3"  # 1.2.0
COPIED = "contrib/lint contrib/lint.exempt .clang-tidy compile_flags.txt tests/analyze".split()
STUBS = "black clang-format-19 eslint npm prettier pyflakes3 shellcheck shfmt".split()
OLD_C, OLD_HEADER, OLD_SCRIPT = "src/base/arena.c", "src/base/arena.h", "src/e164-plan/e164-plan"

GOOD_C = """#include "base/arena.h"
#include <string.h>
const char *version_end(void) { return strchrnul(PACKAGE_VERSION, '-'); }
"""
LEAK = "#include <stdlib.h>\nint leak(void) { return malloc(1) != NULL; }\n"
UNBOUNDED_COPY = "#include <string.h>\nvoid copy(char *to, char *from) { strcpy(to, from); }\n"
UNCHECKED_CLOSE = "#include <stdio.h>\nvoid finish(FILE *out) { fclose(out); }\n"
BAD_MACRO = "#define TWICE(x) x * 2\n"
TYPED = "#!/usr/bin/python3\ndef twice(x: int) -> int:\n    return x * 2\n"
UNTYPED = "#!/usr/bin/python3\ndef twice(x):\n    return x * 2\n"  # only --strict objects


@fixture.slow
class NewFiles(unittest.TestCase):
    def setUp(self):
        self.top = pathlib.Path(fixture.scratch())
        for name in "clang-19", "clang-tidy-22", "mypy":
            fixture.tool(name)
        for name in "contrib/nodejs", "contrib/packages", *(f"bin/{one}" for one in STUBS):
            self.write(name, "#!/bin/sh\n").chmod(0o755)
        for name in COPIED:
            shutil.copy(TOP / name, self.write(name, ""))
        self.write(OLD_C, UNCHECKED_CLOSE)
        self.write(OLD_HEADER, BAD_MACRO)
        self.write(OLD_SCRIPT, UNTYPED)

    def write(self, name, text):
        path = self.top / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def lint(self, expect):
        """Return the verdicts of clang-tidy and mypy, and set self.said."""
        env = {"PATH": f"{self.top}/bin:{os.environ['PATH']}"}
        self.said = fixture.run([self.top / "contrib/lint"], expect=expect, env=env).stdout
        return re.findall(r"(?m)^(ok|not ok|skipped) (?:clang-tidy|mypy)", self.said)

    def test_old_files_are_exempt(self):
        self.assertEqual(self.lint(expect=0), ["skipped", "skipped"])
        self.write("src/base/new.c", GOOD_C)
        self.write("src/tool/tool", TYPED)
        self.write("src/other/other", TYPED)
        self.write("tests/system/test_new.py", UNTYPED)
        self.assertEqual(self.lint(expect=0), ["ok", "ok"])

    def test_clang_tidy_fails_for_each_new_file_with_a_fault(self):
        faults = (
            ("src/base/new.c", UNCHECKED_CLOSE, "cert-err33-c"),
            ("src/base/new.h", BAD_MACRO, "bugprone-macro-parentheses"),
            (f"tests/{OLD_C}", UNCHECKED_CLOSE, "cert-err33-c"),
        )
        for name, text, _ in faults:
            self.write(name, text)
        self.assertEqual(self.lint(expect=1), ["not ok", "skipped"])
        for name, _, check in faults:
            self.assertRegex(self.said, rf"{name}:\d+:\d+: error: .*\[{check}")

    def test_the_analyzer_is_left_to_its_own_script(self):
        old_test = "tests/bench/gen_csv.c"
        leaking = OLD_C, "src/base/new.h", "tests/unit/test_new.c", "doc/gen/new.c"
        for name in old_test, *leaking:
            self.write(name, LEAK)
        self.write("src/base/new.c", UNBOUNDED_COPY)
        self.write("src/base/good.c", "int good;\n")
        self.assertEqual(self.lint(expect=0), ["ok", "skipped"])
        self.write("contrib/jobs", "#!/bin/sh\necho 1\n").chmod(0o755)
        self.write("tests/analyze.known", "")
        build = self.write("build/config.h", "").parent
        said = fixture.run([self.top / "tests/analyze", build], expect=123).stdout
        self.assertEqual(re.findall("(?m)^ok (.*)", said), ["src/base/good.c"])
        self.assertCountEqual(re.findall("(?m)^not ok (.*)", said), [*leaking, "src/base/new.c"])

    def test_mypy_fails_for_each_new_file_without_types(self):
        faults = {
            "src/tool/tool": UNTYPED,
            "src/tool/template.in": UNTYPED,
            "src/tool/module.py": UNTYPED.replace("#!", "# "),
        }
        for name, text in faults.items():
            self.write(name, text)
        self.assertEqual(self.lint(expect=1), ["skipped", "not ok"])
        for name in faults:
            self.assertRegex(self.said, rf"{name}:2: error: .*\[no-untyped-def\]")

    def test_a_missing_list_is_a_failure(self):
        (self.top / "contrib/lint.exempt").unlink()
        self.assertEqual(self.lint(expect=1), ["not ok", "not ok"])
        self.assertIn("cannot read contrib/lint.exempt", self.said)


class ExemptFiles(unittest.TestCase):
    def test_only_files_of_the_release_are_exempt(self):
        if shutil.which("git") is None:
            self.skipTest("git is not installed")
        command = "git", "-C", TOP, "ls-tree", "-r", "--full-tree", "--name-only", RELEASE
        released = fixture.run(command, expect=None)
        if released.returncode != 0:
            self.skipTest(f"the history lacks {RELEASE}: use a full clone")
        exempt = re.findall(r"(?m)^[^#\n].*", (TOP / "contrib/lint.exempt").read_text())
        self.assertIn(OLD_C, exempt)
        self.assertEqual(set(exempt) - set(released.stdout.splitlines()), set())
