"""A file that receives a secret from a command becomes private."""

import os
import pathlib
import shutil
import stat
import subprocess
import unittest

from fixtures import cluster_fixture, fixture

NUMBER = "+12015550123"
NOBODY = 65534


class SecretFiles(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cluster = cluster_fixture.Cluster(1)
        cls.addClassCleanup(cluster.stop)
        cls.registrar = cluster.members[0]
        for ocn in "1510", "5678":
            cls.registrar.ctl("carrier", "add", ocn)
        cls.registrar.ctl("allocate", NUMBER, "--ocn", "1510")
        cls.local = fixture.program("e164ctl"), "--config", cls.registrar.config

    def redirect(self, *command, mode=0o664, expect=0, **how):
        """Run a command with its output in a new file, and return that file's path and mode."""
        path = pathlib.Path(fixture.scratch(), "out")
        with open(path, "w") as out:
            path.chmod(mode)
            done = subprocess.run(
                command, stdout=out, stderr=subprocess.PIPE, timeout=fixture.PATIENCE, **how
            )
        self.assertEqual(done.returncode, expect, done.stderr)
        return path, stat.S_IMODE(path.stat().st_mode)

    def check_private(self, *command):
        path, mode = self.redirect(*command)
        self.assertEqual(mode, 0o600, command)
        return path

    def test_keys_invitations_pins_and_codes(self):
        for words in (
            "key add first --role reader",
            "key add second --role reader --json",
            "key rotate first",
            "key rotate --all",
            "member invite r2",
            "allocate +12015550124 --ocn 1510 --new-pin",
            "set +12015550124 --new-pin --json",
            "port +12015550124 --from 1510 --to 5678 --new-pin",
            "port-code +12015550124 --for 1510",
            "pins void",
        ):
            self.check_private(*self.local, *words.split())

    def test_a_subscribers_secrets(self):
        pin = self.check_private(*self.local, "set", NUMBER, "--new-pin")
        subscriber = fixture.program("e164ctl"), "--server", self.registrar.url, "subscriber"
        for words in ["--code-for", "5678"], ["--new-pin"]:
            self.check_private(*subscriber, NUMBER, "--pin-file", pin, *words)

    def test_a_converted_key(self):
        key = self.check_private(*self.local, "key", "add", "knot", "--role", "transfer")
        self.check_private("sh", f"{fixture.Options.top}/contrib/secondaries/key", "knot", key)

    def test_other_output_keeps_its_mode(self):
        for words in "key list", f"set {NUMBER} cnam=ANN", f"set {NUMBER} --new-pin --dry-run":
            self.assertEqual(self.redirect(*self.local, *words.split())[1], 0o664, words)

    @unittest.skipUnless(os.geteuid() == 0, "needs root to run a command as another user")
    def test_no_secret_is_made_for_another_users_public_file(self):
        """The user gets a program and a key in a directory of its own."""
        key = self.check_private(*self.local, "key", "add", "nobody", "--role", "authority")
        shutil.copy(fixture.program("e164ctl"), key.parent)
        for path in key, key.parent:
            os.chown(path, NOBODY, NOBODY)
        command = "./e164ctl", "--server", self.registrar.url, "--key", key.name
        command += "key", "add", "third", "--role", "reader"
        how = {"user": NOBODY, "cwd": key.parent, "env": {}}
        self.assertEqual(self.redirect(*command, expect=1, **how)[0].read_text(), "")
        self.assertNotIn("third", self.registrar.ctl("key", "list").stdout)
        self.assertIn("secret", self.redirect(*command, mode=0o640, **how)[0].read_text())
        self.registrar.ctl("key", "revoke", "third")
        self.assertIn(
            "secret", self.redirect(*command, mode=0o600, **how)[0].read_text()
        )  # advised
