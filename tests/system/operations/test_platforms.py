"""The checks pass, or say what to do, on a system that differs from ours. Scripts stand in for the
programs that behave differently there."""

import os
import pathlib
import re
import sys
import unittest

from fixtures import fixture

TOP = pathlib.Path(fixture.Options.top)


def with_stand_ins(**scripts):
    """An environment in which these programs come first in PATH."""
    directory = pathlib.Path(fixture.scratch())
    for name, script in scripts.items():
        (directory / name).write_text(f"#!/bin/sh\n{script}\n")
        (directory / name).chmod(0o755)
    return {**os.environ, "PATH": f"{directory}:{os.environ['PATH']}"}


def python(code, env, expect):
    """Run code that uses the fixtures, in a new process."""
    command = sys.executable, "-Bc", f"from fixtures import fixture\n{code}"
    return fixture.run(command, expect=expect, env=env, cwd=TOP / "tests/system")


class Ubuntu(unittest.TestCase):
    def test_a_test_is_skipped_if_namespaces_are_forbidden(self):
        env = with_stand_ins(unshare="echo 'unshare: not permitted' >&2; exit 1")
        done = python("from fixtures import namespaces; namespaces.unshare('--net')", env, 1)
        self.assertRegex(done.stderr, "SkipTest: needs .*unshare: not permitted")

    def test_no_test_becomes_root_without_the_probe(self):
        users = [
            path.name
            for path in TOP.glob("tests/system/*/*.py")
            if re.search(r"--map-root-use[r]|unshare -r[a-z]* ", path.read_text())
        ]
        self.assertEqual(users, ["namespaces.py"])

    def test_tests_and_their_scripts_run_copies_of_confined_programs(self):
        for name in "curl", "dig":
            found = fixture.run(["sh", "-c", f"command -v {name}"]).stdout.strip()
            self.assertEqual(found, fixture.tool(name))
            self.assertNotEqual(os.path.realpath(found), f"/usr/bin/{name}")

    def test_the_manual_gives_dig_no_file_to_open(self):
        """AppArmor would refuse it outside the reader's home directory."""
        for page in TOP / "README.md", *TOP.glob("doc/**/*.md"):
            text = page.read_text().replace("\\\n", "")
            opened = re.findall(r"\bdig [^|`\n]*(?:-[kf] |file=|-ca=)(?!/dev/stdin)\S+", text)
            self.assertEqual(opened, [], page)


class MacOS(unittest.TestCase):
    def test_packages_names_the_container_and_no_library(self):
        env = with_stand_ins(uname="echo Darwin", sudo="exit 1", **{"apt-get": "exit 1"})
        said = fixture.run([TOP / "contrib/packages"], expect=1, env=env).stderr
        self.assertIn("doc/guides/containers.md", said)
        self.assertNotIn("Debian:", said)


class NodeJS(unittest.TestCase):
    def test_only_version_26_or_later_is_accepted(self):
        for node, code in ("echo v26.0.0", 0), ("echo v100.1.0", 0), ("echo v25.9.0", 1), ("", 1):
            env = with_stand_ins(node=node, npm="")
            fixture.run([TOP / "contrib/nodejs"], expect=code, env=env)

    def test_the_linters_and_the_tests_say_what_to_do_about_an_older_one(self):
        env = with_stand_ins(node="echo v18.20.4", npm="exit 9", **{"apt-get": "exit 1"})
        for done in (
            fixture.run([TOP / "contrib/lint"], expect=1, env=env),
            python("fixture.tool('node')", env, 1),
            python("fixture.tool('npm')", env, 1),
        ):
            self.assertRegex(done.stderr, r"(?s)Node.js 26 or later.*v18.20.4.*PATH")

    def test_the_workflow_installs_a_version_that_is_accepted(self):
        workflow = TOP / ".github/workflows/check.yml"
        if not workflow.exists():
            self.skipTest("the archive has no workflow")
        (version,) = re.findall(r"node-version: (\d+)", workflow.read_text())
        env = with_stand_ins(node=f"echo v{version}.0.0", npm="")
        fixture.run([TOP / "contrib/nodejs"], env=env)
