"""pytest can take the place of tests/system/run, as doc/internals/testing.md says."""

import re
import sys
import unittest

from fixtures import fixture

SYSTEM = f"{fixture.Options.top}/tests/system"


def python(*words):
    return fixture.run(
        [sys.executable, "-B", *words, f"--builddir={fixture.Options.builddir}"]
    ).stdout


def pytest(*words):
    return python("-m", "pytest", "-q", "-p", "no:cacheprovider", "--assert=plain", *words)


@fixture.slow
class Pytest(unittest.TestCase):
    def test_it_finds_the_same_quick_tests(self):
        found = pytest(SYSTEM, "--collect-only", "-m", "not slow")
        listed = python(f"{SYSTEM}/run", "--list", "--quick")
        self.assertCountEqual(
            re.findall(r"::(\w+)::(\w+)$", found, re.M),
            re.findall(r"\.(\w+)\.(\w+)$", listed, re.M),
        )

    def test_it_runs_a_test_that_starts_a_registrar(self):
        self.assertIn(" passed", pytest(f"{SYSTEM}/upgrades/test_frozen.py", "-k", "backup"))
