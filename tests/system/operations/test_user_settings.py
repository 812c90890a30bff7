"""The settings of the person who runs the tests change no result."""

import os
import pathlib
import socket
import sys
import unittest

from fixtures import fixture

TESTS = "test_cli.Verbs.test_usage", "test_the_printed_commands_work_anywhere", "Pages.test_routing"


@fixture.slow
class UserSettings(unittest.TestCase):
    def test_tests_pass_and_reach_neither_the_users_registry_nor_a_proxy(self):
        theirs = self.enterContext(socket.create_server((fixture.LOOPBACK, 0)))
        theirs.setblocking(False)
        url = "http://%s:%d" % theirs.getsockname()
        home = pathlib.Path(fixture.scratch())
        (home / ".config/e164ctl").mkdir(parents=True)
        (home / ".config/e164ctl/config.yaml").write_text(f"server: {url}\n")
        (home / ".digrc").write_text("+noall +norecurse -6\n")
        (home / ".curlrc").write_text("--output /dev/null\n")
        settings = {"HOME": home, "CURL_HOME": home, "XDG_CONFIG_HOME": home / ".config"}
        settings |= {"E164_SERVER": url, "E164_KEY": "missing.key", "ALL_PROXY": url}
        run = sys.executable, f"{fixture.Options.top}/tests/system/run"
        fixture.run(
            [*run, "--builddir", fixture.Options.builddir, *TESTS], env=os.environ | settings
        )
        self.assertRaises(BlockingIOError, theirs.accept)
