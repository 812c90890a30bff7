"""The commands of doc/operations.md and doc/migration.md, run as they stand
there, in order."""

import os
import re
import signal
import subprocess
import unittest

import bed

BLOCK = re.compile(r"^```sh\n(.*?)^```", re.S | re.M)


def page(name):
    with open(os.path.join(bed.Options.top, "doc", name)) as text:
        return text.read()


class Page(unittest.TestCase):
    def test_no_command_stands_outside_a_block(self):
        for name in "operations.md", "migration.md":
            self.assertNotRegex(BLOCK.sub("", page(name)),
                                r"(?m)^(```|(    |\t)e164)")

    def run_blocks(self, name):
        """One shell runs them all; one that fails ends it. Its lines."""
        blocks = BLOCK.findall(page(name))
        self.assertGreater(len(blocks), 9)
        directory = bed.scratch()
        ports = bed.free_ports(12)
        script = "set -eux\n" + "".join(blocks)
        with open(f"{directory}/said", "w+") as said:
            shell = subprocess.Popen(
                ["sh", "-c", script], cwd=directory, stdout=said,
                stderr=said, stdin=subprocess.DEVNULL,
                start_new_session=True, env={
                    **os.environ, "DNS_PORT": str(ports),
                    "PEER_PORT": str(ports + 5), "HTTP_PORT": str(ports + 11),
                    "PATH": f"{bed.Options.builddir}:{bed.Options.top}/contrib:"
                            f"{os.environ['PATH']}"})
            try:
                code = shell.wait(2 * bed.PATIENCE)
            finally:
                os.killpg(shell.pid, signal.SIGKILL)  # what it left running
            said.seek(0)
            text = said.read()
        self.assertEqual(code, 0, text[-4000:])
        return text.splitlines()

    @bed.slow
    def test_operations(self):
        self.assertIn("1201555", self.run_blocks("operations.md")[-2])

    def test_migration(self):
        lines = self.run_blocks("migration.md")
        self.assertIn("The databases differ.", lines)
        self.assertEqual(lines[-3:-1], ["action,number,ocn,lrn",
                                        "set,12045550125,5678,+12045560000"])
