"""A list is sent while it is made, from one version of the zone. One that is
cut off never passes for complete."""

import contextlib
import http.client
import http.server
import pathlib
import socket
import ssl
import subprocess
import threading
import time
import unittest

from fixtures import api, fixture
from fixtures.proxy_fixture import NGINX_MAIN

ROWS = 3000  # of 1 KB: more than the buffers on the way hold
FIRST, LAST = "+12015550000", f"+1201555{ROWS - 1:04}"
LONG_ROWS = 275  # a little more than a registrar holds back before it streams
CSV = {"Accept": "text/csv"}
CUT_OFF = http.client.IncompleteRead, ConnectionError


def first_rows(n):
    return f"?range={FIRST}..{int(FIRST) + n - 1}"


class Omissions(unittest.TestCase):
    def test_an_export_warns_of_defaults_only_if_its_rows_rely_on_them(self):
        one = fixture.Registrar()
        one.init()
        self.addCleanup(one.start().stop)
        one.ctl("pool", "open", "+1201", "--digits", 11)
        one.ctl(
            "import",
            "-",
            "--format",
            "csv",
            input=(
                "number,ocn,route\n+1201555*,1510,\n+1201556*,1510,sip:own@a.example\n"
                "+1201557*,5678,\n+12015550100,5678,\n"
            ),
        )
        self.assertEqual(one.ctl("export").stderr, "")
        one.ctl("carrier", "set", "1510", "default_route=sip:{number}@a.example")
        self.assertRegex(one.ctl("export").stderr, "warning: .*default routes.* 1 of its rows")
        one.ctl("carrier", "set", "5678", "default_lrn=+12015570000")
        self.assertIn(" 2 of its rows", one.ctl("export").stderr)
        self.assertEqual(one.ctl("export", "+1201556").stderr, "")
        for selection in [], ["+1201555"], ["--ocn", "1510"]:
            zone = one.ctl("export", "--format", "zone", *selection)
            self.assertEqual(zone.stderr, "")
            self.assertIn("; Not a backup", zone.stdout)
            self.assertEqual("default-route=" in zone.stdout, not selection)
            self.assertEqual("does not recreate default" in zone.stdout, bool(selection))


@fixture.slow
class Downloads(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.https_port = fixture.free_port()
        cls.registrar = fixture.Registrar(
            extra=f"  https: [127.0.0.1@{cls.https_port}]\nzone-max-size: 24M\n"
        )
        cls.registrar.init()
        cls.registrar.start()
        cls.addClassCleanup(cls.registrar.stop)
        cls.registrar.ctl("pool", "open", "+1201", "--digits", 11)
        cls.carrier, cls.other = (
            api.Client(
                cls.registrar,
                cls.registrar.ctl(
                    "key", "add", f"k.{ocn}", "--role", "carrier", "--ocn", ocn
                ).stdout,
            )
            for ocn in ("1510", "5678")
        )
        cls.operator = api.operator(cls.registrar)
        cls.fill("a")
        cls.operator.ok("PATCH", f"/v1/numbers/{LAST}", {"x-last": "old", "locks": {"port": True}})

    @classmethod
    def fill(cls, letter):
        cls.registrar.ctl(
            "import",
            cls.file(
                "number,ocn,x-a,x-b,x-c,x-d\n"
                + "".join(f"1201555{i:04},1510{f',{letter * 235}{i}' * 4}\n" for i in range(ROWS))
            ),
        )

    @classmethod
    def file(cls, text):
        path = pathlib.Path(cls.registrar.directory, "list.csv")
        path.write_text(text)
        return path

    def begin(self, client, port=None, query=""):
        """The answer to a download, with its body unread."""
        own = client.connect()
        self.addCleanup(own.close)
        if client is not self.operator:
            own.sock = socket.socket()
            own.sock.settimeout(fixture.PATIENCE)
            own.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 65536)
            own.sock.connect((own.host, port or own.port))
        own.request(
            "GET", f"/v1/numbers{query}", None, {**client.headers, **CSV, "Connection": "close"}
        )
        answer = own.getresponse()
        self.addCleanup(answer.close)
        return answer

    def raw(self, request):
        """The head and body of the answer to a carrier's request."""
        with socket.create_connection((fixture.LOOPBACK, self.registrar.http_port)) as own:
            own.sendall(
                f"{request}\r\nHost: localhost\r\nConnection: close\r\n"
                f"Authorization: {self.carrier.headers['Authorization']}\r\n\r\n".encode()
            )
            with own.makefile("rb") as answer:
                return answer.read().split(b"\r\n\r\n", 1)

    def short(self, client):
        return client.call_once("GET", f"/v1/numbers?prefix={FIRST}", None, CSV)

    def setUp(self):
        fixture.until(
            "the carrier's last list has ended", lambda: self.short(self.carrier).status == 200
        )

    def test_a_list_shows_one_version_and_all_its_columns(self):
        answer = self.begin(self.operator)
        self.assertTrue(answer.chunked)
        self.carrier.ok("PATCH", f"/v1/numbers/{LAST}", {"x-last": "new"})
        rows = fixture.csv_rows(answer.read().decode().splitlines())
        self.assertEqual((len(rows), rows[-1]["x-last"]), (ROWS, "old"))
        self.assertNotIn("x-last", self.short(self.carrier).body)
        # earlier numbers have the same columns, but do not match
        self.assertIn(",x-d\n", self.registrar.ctl("export", "--search", "a1234").stdout)

    def test_skipped_records_are_counted_in_short_and_long_lists(self):
        for words in [LAST], []:
            self.assertIn("warning: 1 records", self.registrar.ctl("export", *words).stderr)

    def test_every_list_has_an_end_line_on_request(self):
        for path in (
            "numbers",
            "ported",
            "events",
            "pools",
            "carriers",
            "keys",
            "reports/utilization",
            "records",
        ):
            accept, end = CSV, f"#end skipped={int(path == 'numbers')} defaults=0\n"
            if path == "records":
                accept, end = {"Accept": "text/dns"}, ";end\n"
            self.assertTrue(self.operator.get(f"/v1/{path}?end=true", accept).endswith(end), path)
            self.assertFalse(self.operator.get(f"/v1/{path}", accept).endswith(end), path)

    def test_e164ctl_sees_a_cut_that_a_proxy_hides(self):
        class Proxy(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.wfile.write(b"HTTP/1.0 200 OK\r\nServer: proxy\r\n")
                if self.server.body is not None:
                    self.wfile.write(
                        f"Content-Type: {self.headers['Accept']}"
                        f"\r\n\r\n{self.server.body}".encode()
                    )

        def run(command, body):
            proxy.body = body
            return subprocess.run(
                [
                    fixture.program("e164ctl"),
                    "--server",
                    "%s:%d" % proxy.server_address,
                    *command.split(),
                ],
                text=True,
                capture_output=True,
                check=False,
            )

        proxy = http.server.HTTPServer((fixture.LOOPBACK, 0), Proxy)
        threading.Thread(target=proxy.serve_forever).start()
        self.addCleanup(proxy.server_close)
        self.addCleanup(proxy.shutdown)
        for command in "export", "export --format zone", "ported", "pool list --format csv":
            end = ";end" if "zone" in command else "#end skipped=0 defaults=0"
            whole = run(command, f"row\n{end}\n")
            self.assertEqual((whole.returncode, whole.stdout), (0, "row\n"), whole.stderr)
            for cut in "", "row\n", f"row\n{end}", f"{end},cell\n", f"{end}\nrow\n":
                self.assertEqual(run(command, cut).returncode, 1, (command, cut))
        for cut in None, "":
            self.assertEqual(run("pool list --json", cut).returncode, 1)

    def test_a_download_outlasts_the_idle_timeout(self):
        """Buffers on the way make a steady reader look like one that pauses."""
        with socket.socket() as plain:
            plain.settimeout(fixture.PATIENCE)
            plain.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 65536)
            plain.connect((fixture.LOOPBACK, self.https_port))
            with ssl._create_unverified_context().wrap_socket(plain) as own:
                own.sendall(
                    "GET /v1/records?end=true HTTP/1.0\r\nHost: localhost\r\nAuthorization: "
                    f"{self.carrier.headers['Authorization']}\r\n\r\n".encode()
                )
                time.sleep(13)
                with own.makefile("rb") as answer:
                    self.assertEqual(answer.read()[-6:], b"\n;end\n")

    def test_a_slow_reader_delays_only_its_own_lists(self):
        answer = self.begin(self.carrier)
        self.assertEqual([self.short(one).status for one in (self.carrier, self.other)], [429, 200])
        self.assertEqual(
            self.carrier.refusal("GET", "/v1/events", None, {"Accept": "text/csv"}), (429, "busy")
        )
        self.carrier.get("/v1/keys")
        answer.close()
        self.setUp()

    def test_a_reader_cannot_fill_the_memory_with_old_versions(self):
        """The cut shows wherever it falls. Some of the shorter lists wait in their last flush."""
        answer = self.begin(self.operator)
        shorter = {
            n: self.begin(self.operator, query=first_rows(n))
            for n in range(LONG_ROWS, 3 * LONG_ROWS, 25)
        }
        for letter in "bca":
            self.fill(letter)
        self.assertRaises(CUT_OFF, answer.read)
        for n, one in shorter.items():
            with contextlib.suppress(*CUT_OFF):
                self.assertEqual(one.read().count(b"\n"), n + 1)

    def test_a_list_that_gets_too_long_in_its_last_flush_is_refused(self):
        """HTTP/1.0 gets no stream, and must not get the part that was held back."""
        head, _ = self.raw(f"GET /v1/numbers{first_rows(LONG_ROWS)} HTTP/1.0\r\nAccept: text/csv")
        self.assertEqual(head.split()[1], b"426")
        path = f"/v1/numbers{first_rows(LONG_ROWS)}&end=true"
        head, body = self.raw(f"GET {path} HTTP/1.0\r\nAccept: text/csv")
        self.assertEqual(head.split()[1], b"200")
        self.assertGreater(body.count(b"\n"), LONG_ROWS)

    def test_a_subscriber_gets_no_stream(self):
        number, pin = FIRST, "tulip-49382177"
        self.registrar.hurry_hasher()
        self.carrier.ok("PATCH", f"/v1/numbers/{number}", {"pin": pin})
        token = api.Client(self.registrar).ok("POST", "/v1/login", {"number": number, "pin": pin})[
            "token"
        ]
        subscriber = api.Client(self.registrar, headers={"Authorization": f"Bearer {token}", **CSV})
        subscriber.get("/v1/events")
        for i in range(60):  # JSON in CSV triples each quote
            self.carrier.ok(
                "PATCH",
                f"/v1/numbers/{number}",
                {f"x-{letter}": '"' * 235 + str(i) for letter in "abcd"},
            )
        self.assertEqual(subscriber.call("GET", "/v1/events").status, 413)
        newest = self.carrier.get(f"/v1/events?number={number}&order=newest&limit=1")["items"][0]
        self.assertIn(number, subscriber.get(f"/v1/events?since={newest['time']}"))

    def test_head_has_no_body(self):
        head, body = self.raw("HEAD /v1/records HTTP/1.1")
        self.assertEqual((head.split()[1], body), (b"200", b""))

    def test_no_import_accepts_half_an_export(self):
        for form, end in ("csv", self.registrar.stop), ("zone", self.registrar.kill):
            with subprocess.Popen(
                [
                    fixture.program("e164ctl"),
                    "--config",
                    self.registrar.config,
                    "export",
                    "--format",
                    form,
                ],
                text=True,
                stdout=subprocess.PIPE,
                stderr=subprocess.PIPE,
            ) as export:
                text = export.stdout.readline()
                end()
                text += export.stdout.read()
                said = export.stderr.read()
            self.registrar.start()
            self.assertEqual(export.returncode, 1)
            self.assertIn("not complete", said)
            # as if the cut had fallen between two rows
            lines = text.splitlines(keepends=True)
            self.assertIn("cut off", lines[-1])
            for tail, code in ([], 0), (lines[-1:], 1):
                self.registrar.ctl(
                    "import",
                    "--dry-run",
                    "--format",
                    form,
                    self.file("".join(lines[:20] + tail)),
                    expect=code,
                )

    def test_nginx_passes_a_cut_on_or_gets_no_long_list(self):
        directory = pathlib.Path(fixture.scratch())
        ports = {"1.0": fixture.free_port(), "1.1": fixture.free_port()}
        (directory / "nginx.conf").write_text(
            NGINX_MAIN
            % "".join(
                f"server {{ listen 127.0.0.1:{port} sndbuf=64k; location / {{"
                f" proxy_pass {self.registrar.url}; proxy_http_version {version}; }} }}"
                for version, port in ports.items()
            )
        )
        self.addCleanup(
            fixture.stop,
            fixture.spawn(
                [fixture.tool("nginx"), "-e", "stderr", "-p", str(directory), "-c", "nginx.conf"],
                directory / "log",
            ),
        )
        fixture.until("nginx listens", (directory / "nginx.pid").exists)
        self.assertEqual(self.begin(self.other, ports["1.0"]).status, 200)
        self.assertEqual(self.begin(self.carrier, ports["1.0"]).status, 426)
        self.setUp()
        self.assertEqual(self.begin(self.carrier, ports["1.1"]).read().count(b"\n"), ROWS + 1)
        answer = self.begin(self.carrier, ports["1.1"])
        self.registrar.kill()
        self.addCleanup(self.registrar.start)
        self.assertRaises(CUT_OFF, answer.read)
