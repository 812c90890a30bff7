"""The process that reads a workbook ends with whoever wanted the workbook. Each test suspends that
process, so that it cannot end by itself."""

import contextlib
import os
import pathlib
import re
import signal
import unittest

from fixtures import api, fixture
from imports.test_workbooks import stored

IMPORT, COLUMNS = "/v1/imports?dry_run=true", "/v1/imports/columns"
PATIENCE = 50  # less than a call waits for its turn, or for its reader


def read_proc(pid, name):
    with contextlib.suppress(OSError):
        return pathlib.Path(f"/proc/{pid}/{name}").read_text()
    return ""


def has_ended(pid):
    return "e164_workbook" not in read_proc(pid, "cmdline")


@fixture.slow
class Readers(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar()
        cls.registrar.init_as_copy("--country", "US")
        cls.registrar.start()
        cls.addClassCleanup(cls.registrar.kill)
        # Even a sample of its first rows takes long, because all shared strings are read first.
        cls.long = stored("<row><c><v>1</v></c></row>", strings=["<t>a</t>"] * 1_000_000)

    def setUp(self):
        if self.registrar.child.poll() is not None:
            self.registrar.start()

    def post(self, path):
        connection = api.UnixConnection(f"{self.registrar.directory}/control.sock")
        self.addCleanup(connection.close)
        connection.request("POST", path, self.long, {"Content-Type": "text/csv"})
        return connection

    def suspend_reader(self, parent, other_than=None):
        """Wait until a reader has set its limits, suspend it, and return its id."""

        def find():
            for thread in os.listdir(f"/proc/{parent.pid}/task"):
                for pid in map(int, read_proc(parent.pid, f"task/{thread}/children").split()):
                    is_limited = re.search(r"Max cpu time +\d", read_proc(pid, "limits"))
                    if is_limited and pid != other_than and not has_ended(pid):
                        return pid
            return None

        pid = fixture.until("a reader runs", find, child=parent)
        self.addCleanup(lambda: has_ended(pid) or os.kill(pid, signal.SIGKILL))
        os.kill(pid, signal.SIGSTOP)
        return pid

    def await_end(self, pid):
        fixture.until("the reader ends", lambda: has_ended(pid), PATIENCE)

    def test_it_ends_when_the_client_leaves(self):
        for path in IMPORT, COLUMNS:
            with self.subTest(path):
                connection = self.post(path)
                reader = self.suspend_reader(self.registrar.child)
                connection.close()
                self.await_end(reader)

    def test_a_stop_waits_for_no_reader_and_no_turn(self):
        self.post(IMPORT)
        first = self.suspend_reader(self.registrar.child)
        self.post(COLUMNS)
        second = self.suspend_reader(self.registrar.child, other_than=first)
        self.assertEqual(self.post(IMPORT).getresponse().status, 200)  # it now waits for its turn
        self.assertEqual(fixture.stop(self.registrar.child, timeout=PATIENCE), 0)
        self.assertTrue(has_ended(first) and has_ended(second))

    def test_it_ends_when_the_server_is_killed(self):
        self.post(IMPORT)
        reader = self.suspend_reader(self.registrar.child)
        self.registrar.kill()
        self.await_end(reader)

    def test_it_ends_when_e164ctl_is_interrupted(self):
        path = pathlib.Path(fixture.scratch(), "list.xlsx")
        path.write_bytes(self.long)
        for command, how in ("show", signal.SIGKILL), ("release", signal.SIGTERM):
            with self.subTest(command):
                words = "--config", self.registrar.config, command, "--list", path
                tool = fixture.spawn([fixture.program("e164ctl"), *words], path.with_name("log"))
                reader = self.suspend_reader(tool)
                self.assertEqual(fixture.stop(tool, how, PATIENCE), -how)
                self.await_end(reader)
