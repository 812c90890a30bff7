"""An input that is huge, or never ends, is refused with the name of its limit."""

import contextlib
import os
import pathlib
import socket
import subprocess
import sys
import threading
import unittest

from fixtures import fixture

SOURCES = pathlib.Path(fixture.Options.top, "src")
sys.path.append(str(SOURCES / "e164-notify"))
from e164_notify import failures, mail


@fixture.slow
class Endless(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar()
        cls.registrar.init()
        cls.addClassCleanup(cls.registrar.start().stop)
        cls.directory = pathlib.Path(fixture.scratch())
        cls.huge = cls.directory / "huge"
        with open(cls.huge, "wb") as file:
            file.truncate(10 << 30)
        cls.addClassCleanup(cls.huge.unlink)

    def check(self, text, done):
        self.assertNotEqual(done.returncode, 0)
        self.assertIn(text, done.stderr)

    def yes(self):
        child = subprocess.Popen(["yes"], stdout=subprocess.PIPE)
        self.addCleanup(child.wait)
        self.addCleanup(child.kill)
        self.addCleanup(child.stdout.close)
        return child.stdout

    def server(self, start, repeated):
        """Start a server whose answer never ends, and return its port."""
        listener = socket.create_server((fixture.LOOPBACK, 0))
        self.addCleanup(listener.close)

        def answer():
            with contextlib.suppress(OSError), listener.accept()[0] as client:
                client.sendall(start)
                while True:
                    client.sendall(repeated)

        threading.Thread(target=answer, daemon=True).start()
        return listener.getsockname()[1]

    def notify(self, *words):
        program = SOURCES / "e164-notify/e164-notify"
        mailing = "--mail-from", "a@example.org", "--authority", "b@example.org"
        return fixture.run([program, "--dry-run", "--once", *mailing, *words], expect=None)

    def test_a_table_without_lines(self):
        for path in "/dev/zero", self.huge:
            done = self.registrar.ctl("import", path, "--format", "csv", expect=1)
            self.check("a line is longer than 64 KiB", done)

    def test_a_table_from_a_pipe(self):
        done = self.registrar.ctl("import", "-", "--format", "csv", stdin=self.yes(), expect=1)
        self.check("at most 100,000,000 lines", done)

    @unittest.skipUnless(fixture.Options.is_long, "only with --long")
    def test_a_file_may_have_more_lines_than_a_pipe(self):
        path = self.directory / "lines.csv"
        self.addCleanup(path.unlink)
        text = "number,ocn\n+12015550101,A" + "\n" * 100_100_000
        path.write_text(text)
        done = self.registrar.ctl("import", "-", "--format", "csv", input=text, expect=1)
        self.check("save a longer input as a file", done)
        self.registrar.ctl("import", path, timeout=fixture.BULK_PATIENCE)
        self.assertEqual(self.registrar.holder("+12015550101"), "A")

    def test_a_zone_file_of_errors(self):
        done = self.registrar.ctl("import", "-", "--format", "zone", stdin=self.yes(), expect=1)
        self.check("more than 1000000 errors", done)

    def test_an_upload_of_the_authority(self):
        path = self.directory / "long.csv"
        self.addCleanup(path.unlink)
        with open(path, "wb") as file:
            file.write(b"number\n")
            file.truncate((64 << 30) + 1)
        self.check("at most 64 GiB", self.registrar.ctl("import", path, expect=1))
        path.write_text("number,ocn\n+12015550100,A\n")  # one part of it
        self.registrar.ctl("import", path)

    def test_certificates(self):
        limit = "must be a regular file of at most 4 MiB"
        url = f"https://{fixture.LOOPBACK}:{fixture.free_port()}"
        for path in "/dev/zero", self.huge:
            words = "--server", url, "--cacert", path
            self.check(limit, fixture.run([fixture.program("e164ctl"), *words, "status"], expect=2))
            self.check(limit, self.notify(*words, "--key", "unread"))
        registrar = fixture.Registrar()
        registrar.write_config("tls:\n  certificate: /dev/zero\n  key: /dev/zero\n")
        command = [fixture.program("e164d"), "--config", registrar.config, "--check"]
        self.check(limit, fixture.run(command, expect=None))

    def test_the_file_of_the_login(self):
        (self.directory / "e164ctl").mkdir()
        (self.directory / "e164ctl/config.yaml").write_text("[" * 100000)
        env = {**os.environ, "XDG_CONFIG_HOME": str(self.directory)}
        done = fixture.run([fixture.program("e164ctl"), "whoami"], env=env, expect=None)
        self.check("longer than 16384 bytes", done)

    def test_an_answer(self):
        port = self.server(b"HTTP/1.0 200 OK\r\n\r\n", b"x" * 65536)
        command = [fixture.program("e164ctl"), "--server", f"{fixture.LOOPBACK}:{port}", "status"]
        self.check("longer than 256 MiB", fixture.run(command, expect=1))

    def test_the_files_of_the_notifier(self):
        done = self.notify("--server", self.registrar.url, "--key", "/dev/zero")
        self.check("more than 1,048,576 characters", done)

    def test_the_reply_of_a_relay(self):
        relay = fixture.LOOPBACK, self.server(b"", b"220-" + b"x" * 500 + b"\r\n")
        content = {"subject": "a", "text": "b"}
        with self.assertRaisesRegex(failures.ChannelDown, "longer than 1 MiB"):
            mail.send(relay, "a@example.org", "b@example.org", content, self.fail)

    def test_the_ids_of_a_plan(self):
        plan = self.directory / "carriers.txt"
        plan.write_text("447106|O2\n")
        command = [SOURCES / "e164-plan/e164-plan", "carriers", plan, "--ids", "/dev/zero"]
        self.check("more than 16,777,216 characters", fixture.run(command, expect=1))
