"""The commands of doc/operations.md, run as they stand there, in order."""

import os
import re
import signal
import subprocess
import unittest

import bed


class Page(unittest.TestCase):
    def test_no_command_stands_outside_a_block(self):
        with open(os.path.join(bed.Options.top, "doc",
                               "operations.md")) as page:
            rest = re.sub(r"(?sm)^```sh\n.*?^```", "", page.read())
        self.assertNotRegex(rest, r"(?m)^(```|(    |\t)e164)")

    @bed.slow
    def test_every_block(self):
        """One shell runs them all; one that fails ends it."""
        with open(os.path.join(bed.Options.top, "doc",
                               "operations.md")) as page:
            blocks = re.findall(r"^```sh\n(.*?)^```", page.read(),
                                re.S | re.M)
        self.assertGreater(len(blocks), 9)
        directory = bed.scratch()
        ports = bed.free_ports(11)
        script = "set -eux\n" + "".join(blocks)
        with open(f"{directory}/said", "w+") as said:
            shell = subprocess.Popen(
                ["sh", "-c", script], cwd=directory, stdout=said,
                stderr=said, stdin=subprocess.DEVNULL,
                start_new_session=True, env={
                    **os.environ, "DNS_PORT": str(ports),
                    "PEER_PORT": str(ports + 5),
                    "PATH": f"{bed.Options.builddir}:{os.environ['PATH']}"})
            try:
                code = shell.wait(2 * bed.PATIENCE)
            finally:
                os.killpg(shell.pid, signal.SIGKILL)  # what it left running
            said.seek(0)
            text = said.read()
        self.assertEqual(code, 0, text[-4000:])
        self.assertIn("1201555", text.splitlines()[-2])
