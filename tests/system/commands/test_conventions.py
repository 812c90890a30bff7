"""How e164ctl reads its command line, and how it finds a registrar."""

import http.server
import json
import os
import pathlib
import re
import socket
import threading
import unittest

from fixtures import fixture


class Conventions(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar()
        cls.registrar.init()
        cls.registrar.start()
        cls.addClassCleanup(cls.registrar.stop)
        cls.registrar.ctl("pool", "open", "1201", "--digits", 11)
        cls.registrar.ctl("key", "add", "a.1510", "--role", "carrier", "--ocn", "1510")
        cls.key = os.path.join(cls.registrar.state, "authority.key")
        cls.address = f"{fixture.LOOPBACK}:{cls.registrar.http_port}"

    def ctl(self, *words, expect=0, **variables):
        env = {"HOME": fixture.scratch(), "ASAN_OPTIONS": os.environ["ASAN_OPTIONS"], **variables}
        return fixture.run([fixture.program("e164ctl"), *words], expect=expect, env=env)

    def test_help_and_version(self):
        for words in (["help"], ["-h"], ["--help"]):
            self.assertIn("\nAll commands:\n", self.ctl(*words).stdout)
        for words in (["help", "key", "add"], ["key", "add", "-h"]):
            self.assertIn("usage: e164ctl key add", self.ctl(*words).stdout)
        self.assertEqual(self.ctl("version").stdout, self.ctl("--version").stdout)

    def test_options_stand_anywhere(self):
        config = self.registrar.config
        for words in (
            ["--json", "-c", config, "status"],
            ["status", "--json", f"--config={config}"],
        ):
            self.assertEqual(json.loads(self.ctl(*words).stdout)["zone"], fixture.ZONE + ".")

    def test_options_are_never_abbreviated(self):
        for words in (
            ["status", "--js"],
            ["allocate", "1201", "--coun", "5"],
            ["status", "-x"],
            ["status", "--json=yes"],
            ["wait", "--slot"],
        ):
            self.registrar.ctl(*words, expect=2)

    def test_a_server_is_a_url_or_a_host_and_port(self):
        for server in (
            self.address,
            f"localhost:{self.registrar.http_port}",
            self.registrar.url + "/",
        ):
            self.ctl("--server", server, "status")
        for server, said in (
            ("127.0.0.1@5300", "expected the URL"),
            ("ftp://r1", "expected the URL"),
            ("", "expected the URL"),
            ("http://192.0.2.1:8164", "use https"),
        ):
            self.assertIn(said, self.ctl("--server", server, "status", expect=2).stderr)

    def test_the_next_server_is_tried(self):
        dead = f"{fixture.LOOPBACK}:{fixture.free_port()}"
        self.ctl("-s", dead, "status", expect=3)
        self.ctl(
            "-s",
            f"{dead},{self.address}",
            "-k",
            self.key,
            "allocate",
            "12015550100",
            "--ocn",
            "1510",
        )

    def test_a_busy_server_is_tried_again(self):
        """So is a proxy that has not failed over yet."""
        answers = [
            (502, b""),
            (503, b'{"code": "busy"}'),
            (429, b'{"code": "busy"}'),
            (200, b'{"items": []}'),
        ]

        class Busy(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                status, body = answers.pop(0)
                self.send_response_only(status)
                self.end_headers()
                self.wfile.write(body)

        with http.server.HTTPServer((fixture.LOOPBACK, 0), Busy) as server:
            threading.Thread(target=server.serve_forever, args=[0.05]).start()
            try:
                self.ctl("-s", f"{fixture.LOOPBACK}:{server.server_port}", "pool", "list")
            finally:
                server.shutdown()

    def test_loopback_never_goes_through_a_proxy(self):
        dead = fixture.free_port()
        self.ctl(
            "-s",
            f"{self.address},localhost:{dead}",
            "-k",
            self.key,
            "key",
            "list",
            http_proxy=f"http://{fixture.LOOPBACK}:{dead}",
        )

    def test_only_file_names_need_not_be_utf8(self):
        """JSON cannot hold such a text: it must not vanish from the call."""
        self.assertIn("UTF-8", self.registrar.ctl("list", "--ocn", "\udcfc", expect=2).stderr)
        path = os.path.join(fixture.scratch(), "\udcfc.key")
        os.symlink(self.key, path)
        self.ctl("-s", self.address, "-k", path, "key", "list")

    def test_a_repeated_option_is_not_dropped(self):
        for words in (["list", "--ocn", "1510", "--ocn=5678"], ["-c", "other", "status"]):
            self.assertIn("twice", self.registrar.ctl(*words, expect=2).stderr)

    def test_a_hung_server_gets_no_call(self):
        with socket.create_server((fixture.LOOPBACK, 0)) as hung:
            self.ctl(
                "-s",
                f"{fixture.LOOPBACK}:{hung.getsockname()[1]},{self.address}",
                "-k",
                self.key,
                "export",
            )
            with hung.accept()[0] as line:
                self.assertIn(b"GET /healthz ", line.recv(100))

    def test_status_leads_with_the_state(self):
        self.assertIn("accepts changes", self.registrar.ctl("status").stdout.splitlines()[0])

    def test_login(self):
        home = fixture.scratch()
        key = pathlib.Path(home, "desk.key")
        text = self.registrar.ctl("key", "add", "desk", "--role", "carrier", "--ocn", "1510").stdout
        key.write_text(text)
        self.ctl("login", "-s", self.address, "-k", key, HOME=home)
        key.write_text(text.replace("desk", "nobody"))  # a failure keeps the earlier login
        self.ctl("login", "-k", key, HOME=home, expect=1)
        self.assertRegex(self.ctl("whoami", HOME=home).stdout, f"(?s){self.address}.*desk.*1510")
        stored = pathlib.Path(home, ".config/e164ctl")
        self.assertEqual({one.stat().st_mode & 0o777 for one in stored.iterdir()}, {0o600})
        self.ctl("logout", HOME=home)
        self.assertEqual(list(stored.iterdir()), [])

    def test_defaults(self):
        self.ctl("key", "list", E164_SERVER=self.address, E164_KEY=self.key)
        home = pathlib.Path(fixture.scratch())
        path = home / ".config/e164ctl/config.yaml"
        path.parent.mkdir(parents=True)
        os.symlink(self.key, home / "my.key")
        path.write_text(f"server: {self.address}\nkey: ~/my.key\n")
        self.ctl("key", "list", HOME=str(home))
        # the key is for the file's server only
        self.assertIn(
            "--key",
            self.ctl("-s", self.registrar.url, "key", "list", expect=1, HOME=str(home)).stderr,
        )
        path.write_text("\nserver: a\nsevrer: b\n")
        self.assertIn("config.yaml:3:", self.ctl("status", expect=2, HOME=str(home)).stderr)

    def test_times(self):
        self.registrar.ctl("allocate", "12015550101", "--ocn", "1510")
        logged = re.search(r"\d{4}-\S+Z", self.registrar.log_text()).group()
        for since in (logged, "1h", "2001-01-01", "2001-01-01T01:00+01:00"):
            self.assertIn(
                "allocated", self.registrar.ctl("history", "12015550101", "--since", since).stdout
            )
        for since in ("2001-02-30", "2001-01-01T25:00Z", "1x", "2001-01-01T01:00"):
            self.registrar.ctl("history", "--since", since, expect=2)
