"""The tour of contrib/demo on a machine that is small, slow or broken."""

import os
import pathlib
import re
import shutil
import unittest

from fixtures import fixture

# Each UPDATE is lost once, and then takes effect without the client learning it.
SLOW_NSUPDATE = """lines=$(cat)
attempts=$0.$(echo "$lines" | cksum | tr -d ' ')
echo >>"$attempts"
case $(wc -l <"$attempts") in
1) ;;
2) echo "$lines" | {0} "$@" >/dev/null 2>&1; echo 'status: SERVFAIL' ;;
*) echo "$lines" | {0} "$@" ;;
esac
"""


def command(top):
    """Make a tree that has nothing to install or build. Return the command that runs its demo."""
    build = top / "build/demo"
    build.mkdir(parents=True)
    (build / "Makefile").write_text("all:\n")
    for name in "e164d", "e164ctl":
        (build / name).symlink_to(fixture.program(name))
    (top / "contrib").mkdir()
    for name in "configure", "contrib/packages":
        (top / name).symlink_to(shutil.which("true"))
    for name in "src", "contrib/demo", "contrib/jobs", "contrib/secondaries":
        (top / name).symlink_to(f"{fixture.Options.top}/{name}")
    history = pathlib.Path(
        shutil.copy(f"{fixture.Options.top}/contrib/demo-history", top / "contrib")
    )
    if not fixture.Options.is_long:  # contrib/check also runs the demo itself, with all its history
        history.write_text(re.sub(r"(?m)^DAYS = .*", "DAYS = 10", history.read_text()))
    return "env", f"DEMO_BUILD={build}", "sh", f"{top}/contrib/demo"


@fixture.slow
class Tour(unittest.TestCase):
    def tour(self, program, stand_in, expect):
        top = pathlib.Path(fixture.scratch())
        (top / program).write_text(f"#!/bin/sh\n{stand_in}")
        (top / program).chmod(0o755)
        (top / ".digrc").write_text("+yaml\n")
        env = {**os.environ, **fixture.BEHIND_PROXY, "HOME": top, "E164_SERVER": "127.0.0.1:1"}
        env["PATH"] = f"{top}:{env['PATH']}"
        if os.geteuid() == 0:
            env["TMPDIR"] = fixture.disk(400 << 20)
        return fixture.run([*command(top), "--once"], 4 * fixture.PATIENCE, expect, env=env)

    def test_it_resends_an_update_whose_outcome_is_not_known(self):
        said = self.tour("nsupdate", SLOW_NSUPDATE.format(fixture.tool("nsupdate")), 0).stdout
        self.assertEqual((said.count(": NOERROR"), said.count(": YXDOMAIN")), (4, 1))

    def test_it_says_why_a_program_has_died(self):
        said = self.tour("nsd", "echo Permission denied; exit 7", 1).stderr
        self.assertRegex(said, r"nsd has ended with exit code 7\n.*\nPermission denied\n$")
