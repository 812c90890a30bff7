"""The edge of the HTTP API: TLS, proxies, files, RDAP, and hostile clients."""

import contextlib
import gzip
import http.client
import json
import os
import pathlib
import re
import select
import signal
import socket
import ssl
import threading
import unittest

import dns.message
import dns.query
import dns.rcode
import yaml

from fixtures import api, cluster_fixture, fixture, update_fixture as uf

TOP = pathlib.Path(fixture.Options.top)
NUMBER = "/v1/numbers/+12015550123"
PROBE = b"GET /healthz HTTP/1.1\r\nHost: a\r\n\r\n"
LAST = b"GET /healthz HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"
ANY_CERTIFICATE = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
ANY_CERTIFICATE.check_hostname = False
ANY_CERTIFICATE.verify_mode = ssl.CERT_NONE


class Registrar(fixture.Registrar):
    """With listen.https, an open pool, and keys of three carriers."""

    def __init__(self, extra="", files=None):
        self.https_port = fixture.free_port()
        self.files = files
        super().__init__(extra=extra)
        self.init("--ns", "ns1=127.0.0.1")
        self.start()
        self.ctl("pool", "open", "+1201", "--digits", 11)
        self.first, self.second, self.third = (
            uf.Key(self.ctl("key", "add", f"api.{ocn}", "--role", "carrier", "--ocn", ocn).stdout)
            for ocn in ("1510", "5678", "9999")
        )

    def write_config(self, extra=""):
        super().write_config(f"  https: [127.0.0.1@{self.https_port}]\n{extra}")

    def launch(self):
        limit = [fixture.tool("prlimit"), f"--nofile={self.files}"]
        self.child = fixture.spawn(
            [*limit * bool(self.files), fixture.program("e164d"), "--config", self.config], self.log
        )

    def connect(self, source=fixture.LOOPBACK, is_tls=False):
        made = socket.create_connection(
            (fixture.LOOPBACK, self.https_port if is_tls else self.http_port),
            fixture.PATIENCE,
            (source, 0),
        )
        return ANY_CERTIFICATE.wrap_socket(made) if is_tls else made

    def client(self, key=None, source=fixture.LOOPBACK, is_tls=False, **headers):
        def connect():
            made = http.client.HTTPConnection(fixture.LOOPBACK)
            made.sock = self.connect(source, is_tls)
            return made

        return api.Client(
            self, key, {name.replace("_", "-"): value for name, value in headers.items()}, connect
        )


def read_all(connection):
    got = b""
    with contextlib.suppress(ConnectionError, ssl.SSLError):
        while piece := connection.recv(65536):
            got += piece
    return got


def statuses(data):
    return [int(code) for code in re.findall(rb"HTTP/1.1 (\d+) ", data)]


class Edge(unittest.TestCase):
    CONF = (
        "proxy:\n  trusted: [127.0.0.2, 10.0.0.0/8]\n"
        "console:\n  tiles: https://tiles.example/{z}/{x}/{y}.png\n"
    )

    @classmethod
    def setUpClass(cls):
        cls.registrar = Registrar(cls.CONF)
        cls.addClassCleanup(cls.registrar.stop)
        cls.anybody = cls.registrar.client()

    def configure(self, conf):
        self.registrar.write_config(self.CONF + conf)
        self.registrar.ctl("reload")

    def test_https_by_pin_or_by_certificate(self):
        registrar = self.registrar
        url = f"https://127.0.0.1:{registrar.https_port}"
        pin = registrar.status()["tls_pin"]
        certificate = f"{registrar.directory}/r1.crt"
        fixture.run(
            [
                fixture.tool("openssl"),
                "x509",
                "-in",
                f"{registrar.state}/tls.pem",
                "-out",
                certificate,
            ]
        )
        for words, code in (
            (["--cacert", certificate], 0),
            ([], 60),
            (["-k", "--pinnedpubkey", f"sha256//{pin}"], 0),
            (["-k", "--pinnedpubkey", f"sha256//{'A' * 43}="], 90),
        ):
            fixture.run(
                [fixture.tool("curl"), "-fs", *words, f"{url}/healthz"],
                expect=code,
            )
        registrar.client(registrar.first, is_tls=True).ok(
            "POST", "/v1/numbers", {"numbers": ["+12015550200"]}
        )

    def test_the_notifier_follows_a_registrar_by_its_pin(self):
        registrar = self.registrar
        command = [
            f"{fixture.Options.top}/src/e164-notify/e164-notify",
            *("--server", f"https://127.0.0.1:{registrar.https_port}"),
            *("--key", f"{registrar.state}/authority.key"),
            *("--once", "--dry-run", "--since", "0", "--webhook", "http://hook", registrar.config),
        ]
        self.assertIn("--pin-sha256", fixture.run(command, expect=1).stderr)
        done = fixture.run([*command, "--pin-sha256", registrar.status()["tls_pin"]])
        self.assertIn('"type": "key-created"', done.stdout)

    def test_only_a_trusted_proxy_names_the_client(self):
        self.configure("allow-query: [192.0.2.1, '2001:db8::1']\n")
        self.addCleanup(self.configure, "")
        for source, clients, status in (
            ("127.0.0.2", "192.0.2.1", 200),
            ("127.0.0.3", "192.0.2.1", 401),
            ("127.0.0.2", "2001:db8::1", 200),
            ("127.0.0.2", "192.0.2.1:50123, 10.1.1.1:80", 200),
            ("127.0.0.2", "[2001:db8::1]:50123", 200),
            ("127.0.0.2", "[2001:db8::1]", 200),
            ("127.0.0.2", "2001:db8::1:80", 401),
            ("127.0.0.2", "192.0.2.1:x", 400),
            ("127.0.0.2", "forged, 192.0.2.9, 192.0.2.1, 10.1.1.1", 200),
            ("127.0.0.2", "192.0.2.1, 192.0.2.9", 401),
            ("127.0.0.2", "192.0.2.1, x", 400),
        ):
            client = self.registrar.client(None, source, x_forwarded_for=clients)
            self.assertEqual(client.call("GET", NUMBER).status, status, clients)
        self.assertEqual(self.anybody.call("GET", f"/rdap/domain/1.{fixture.ZONE}").status, 401)
        listed = self.registrar.client(None, "127.0.0.2", x_forwarded_for="192.0.2.1")
        self.assertNotIn(
            "Access-Control-Allow-Origin",
            listed.call("GET", f"/rdap/domain/1.{fixture.ZONE}").headers,
        )
        for path in "/", "/healthz", "/v1/openapi.json":
            self.anybody.get(path)

    def test_secrets_need_tls_at_the_proxy(self):
        for key, scheme, status in (
            (self.registrar.first, "https", 200),
            (self.registrar.first, "http", 403),
            (None, "http", 200),
        ):
            self.assertEqual(
                self.registrar.client(
                    key, "127.0.0.2", x_forwarded_for="192.0.2.1", x_forwarded_proto=scheme
                )
                .call("GET", NUMBER)
                .status,
                status,
            )

    def test_the_log_names_the_client(self):
        self.registrar.client("api.1510:d3Jvbmc=", "127.0.0.2", x_forwarded_for="192.0.2.77").call(
            "GET", NUMBER
        )
        fixture.until("a line", lambda: "192.0.2.77" in self.registrar.log_text())

    def test_a_guesser_behind_a_proxy_stops_only_itself(self):
        def sign_in(client, pin, scheme="https"):
            return (
                self.registrar.client(
                    None, "127.0.0.2", x_forwarded_for=client, x_forwarded_proto=scheme
                )
                .call("POST", "/v1/login", {"number": number, "pin": pin})
                .status
            )

        number, pin = "+12015550201", "tulip-49382177"
        self.registrar.hurry_hasher()
        self.registrar.client(self.registrar.first).ok(
            "POST", "/v1/numbers", {"numbers": [number], "pin": pin}
        )
        self.assertEqual(sign_in("198.51.100.1", pin, "http"), 403)
        fixture.until("the backoff", lambda: sign_in("192.0.2.1", "7150382946") == 429)
        self.assertEqual(sign_in("198.51.100.1", pin), 200)

    def test_monitoring_without_a_key_is_not_for_proxies(self):
        self.anybody.get("/metrics")
        for source in "127.0.0.2", "127.0.0.3":
            for field in "X-Forwarded-For", "Forwarded", "Via":
                self.assertEqual(
                    self.registrar.client(None, source)
                    .call("GET", "/metrics", None, {field: "127.0.0.1"})
                    .status,
                    401,
                )

    def test_if_match_is_no_parameter(self):
        self.assertEqual(
            self.registrar.client(self.registrar.first).refusal(
                "PATCH", f"{NUMBER}?If-Match=1", {"locks": {"port": True}}
            ),
            (400, "format"),
        )

    def test_files(self):
        page = self.anybody.call("GET", "/?from=a-link")
        self.assertEqual(page.body, (TOP / "src/console/index.html").read_text())
        self.assertRegex(
            page.headers["Content-Security-Policy"],
            "^default-src 'none'; .* data: https://tiles.example$",
        )
        self.assertEqual(page.headers["X-Content-Type-Options"], "nosniff")
        self.assertIn("{z}", self.anybody.get("/tiles"))
        self.assertEqual(
            self.anybody.call("GET", "/", None, {"If-None-Match": page.headers["ETag"]}).status, 304
        )
        for path in "/README.md", "/..%2fconfigure.ac", "/a/app.js", "/console/ui/app.js":
            self.assertEqual(self.anybody.call("GET", path).status, 404)
        with contextlib.closing(self.anybody.connect()) as own:
            own.request("GET", "/console/pages/app.js", None, {"Accept-Encoding": "gzip"})
            self.assertEqual(
                gzip.decompress(own.getresponse().read()),
                (TOP / "src/console/pages/app.js").read_bytes(),
            )

    def test_the_description_is_that_of_the_file(self):
        written = yaml.load(
            (TOP / "doc/openapi.yaml").read_text(), getattr(yaml, "CSafeLoader", yaml.SafeLoader)
        )
        self.assertEqual(
            self.anybody.get("/v1/openapi.json"), json.loads(json.dumps(written, default=str))
        )

    def rdap(self, digits):
        return self.anybody.call(
            "GET",
            f"/rdap/domain/{'.'.join(reversed(digits))}.{fixture.ZONE}?x=y",
            None,
            {"Origin": "https://other.example"},
        )

    def change(self, *records):
        made = uf.message(uf.authority(self.registrar))
        for owner, text in records:
            made.add(owner, 300, "TXT", f'"{text}"')
        self.assertEqual(uf.send(self.registrar.address, made).rcode, "NOERROR")

    def test_rdap(self):
        """Everybody learns who serves a number, and nothing private."""
        number = "1.0.0.0.6.5.5.1.0.2.1"
        self.change(
            ("1510._ocn", "name=First"),
            ("1510._ocn", "contact=noc@first.example"),
            ("*.4.5.5.1.0.2.1", "ocn=1510"),
            (number, "ocn=1510"),
            (number, "lock=port"),
            (f"{number}.w", "assignee=Ann"),
        )
        for digits, states in (
            ("12015540123", ["active"]),
            ("12015560001", ["active", "transfer prohibited"]),
        ):
            status, got, headers = self.rdap(digits)
            self.assertEqual((status, got["handle"], got["status"]), (200, f"+{digits}", states))
            self.assertEqual(headers["Access-Control-Allow-Origin"], "*")
            (holder,) = got["entities"]
            self.assertEqual(holder["handle"], "1510")
            self.assertEqual(
                holder["vcardArray"][1][2:],
                [["fn", {}, "text", "First"], ["email", {}, "text", "noc@first.example"]],
            )
            self.assertNotIn("Ann", str(got))
        self.change((number, "status=released"))
        got = self.rdap("12015560001").body
        self.assertIn("redemption period", got["status"])
        self.assertRegex(got["events"][0]["eventDate"], r"^[-\d]{10}T00:00:00Z$")
        self.assertNotIn("entities", got)
        for digits, status in (
            ("12015570000", 404),
            ("1201555x", 404),
            ("w12015560001", 404),
            ("1.", 400),
        ):
            got = self.rdap(digits)
            self.assertEqual((got.status, got.body["errorCode"]), (status,) * 2)
        self.assertIn("notices", self.anybody.get("/rdap/help"))
        self.assertEqual(self.anybody.call("GET", "/rdap/ip/1").status, 501)

    def test_a_connection_carries_many_calls(self):
        for is_tls in False, True:
            with self.registrar.connect(is_tls=is_tls) as one:
                for _ in range(3):
                    one.sendall(PROBE)
                    answer = http.client.HTTPResponse(one)
                    answer.begin()
                    answer.read()
                one.sendall(PROBE + PROBE + LAST)
                self.assertEqual(statuses(read_all(one)), [200] * 3)

    def test_no_request_can_be_smuggled(self):
        """Neither behind a good request, nor if it arrives after the answer."""
        head = b"POST /v1/numbers HTTP/1.1\r\nHost: a\r\n"
        length = b"Content-Length: %d\r\n" % len(LAST)
        chunked = b"Transfer-Encoding: chunked\r\n"
        for form in (
            b":\n",
            b"\0\n",  # these look like the end of the head
            b"X: y\n:\n",
            b"X: " + b"y" * 5000 + b"\r\n:\n",
            b"Content-Length: 0\r\n" + length + b"\r\n",
            b"Content-Length:\r\n %d\r\n\r\n" % len(LAST),
            b"Content-Length : %d\r\n\r\n" % len(LAST),
            b"X: a\r" + length + b"\r\n",
            length + chunked + b"\r\n0\r\n\r\n",
            chunked + b"\r\n1;\nx\r\n0\r\n\r\n",
            b"\0x: y\r\n",
            b": y\r\n",
            b"Content-Length: 99999999\r\n\r\n",
        ):
            for first, is_late in (b"", False), (PROBE, False), (b"", True):
                with self.subTest(
                    form[:40], first=first, is_late=is_late
                ), self.registrar.connect() as one:
                    one.sendall(first + head + form + LAST * (not is_late))
                    if is_late:
                        select.select([one], [], [], 0.1)
                        with contextlib.suppress(ConnectionError):
                            one.sendall(LAST)
                    self.assertLessEqual(statuses(read_all(one)).count(200), bool(first))

    def test_huge_heads_and_odd_paths(self):
        for data in (
            b"GET /" + b"a" * 50000,
            b"\r\n" * 30000,
            PROBE[:-2] + b"X: y\r\n" * 9000,
            b"GET /healthz%00x HTTP/1.1\r\nHost: a\r\n",
        ):
            with self.registrar.connect() as one:
                with contextlib.suppress(ConnectionError):
                    one.sendall(data + b"Connection: close\r\n\r\n")
                self.assertNotIn(200, statuses(read_all(one)))

    def test_a_thousand_visitors_keep_their_connections(self):
        fixture.need_files(20000)
        with contextlib.ExitStack() as stack:
            held = [stack.enter_context(self.registrar.connect()) for _ in range(1000)]
            for _ in range(2):
                for one in held:
                    one.sendall(PROBE)
                for one in held:
                    self.assertEqual(statuses(one.recv(65536)), [200])

    def test_a_burst_that_fills_one_batch_of_events_is_answered(self):
        """libmicrohttpd reads 128 events from epoll at a time."""
        child = self.registrar.child
        with contextlib.ExitStack() as stack:
            held = [stack.enter_context(self.registrar.connect()) for _ in range(128)]
            for _ in range(3):
                child.send_signal(signal.SIGSTOP)
                os.waitid(os.P_PID, child.pid, os.WSTOPPED)
                for one in held:
                    one.sendall(PROBE)
                child.send_signal(signal.SIGCONT)
                for one in held:
                    self.assertEqual(statuses(one.recv(65536)), [200])

    def test_the_control_socket_serves_exactly_32_clients_of_a_burst(self):
        def connect():
            one = stack.enter_context(socket.socket(socket.AF_UNIX))
            one.connect(f"{self.registrar.directory}/control.sock")
            one.settimeout(fixture.PATIENCE)
            return one

        def is_served(one):
            with contextlib.suppress(ConnectionError):
                one.sendall(LAST)
            return statuses(read_all(one)) == [200]

        for _ in range(50):
            with contextlib.ExitStack() as stack:
                burst = [connect() for _ in range(48)]
                # from the end, so that nobody leaves before all have arrived
                self.assertEqual(sum(map(is_served, reversed(burst))), 32)


@fixture.slow
class Floods(unittest.TestCase):
    """Each flood has more connections than the registrar may open files."""

    FILES = 2100
    numbers = iter(range(12015550000, 12015560000))

    @classmethod
    def setUpClass(cls):
        fixture.need_files(4096)
        cls.registrar = Registrar(files=cls.FILES)
        cls.addClassCleanup(cls.registrar.stop)
        cls.allocate("127.0.0.1")

    @classmethod
    def allocate(cls, source, is_tls=False):
        cls.registrar.client(cls.registrar.first, source, is_tls).ok(
            "POST", "/v1/numbers", {"numbers": [f"+{next(cls.numbers)}"]}
        )

    def flood(self, data, port=None, is_spread=False):
        """DNS, the operator and a known carrier are served in the middle of it
        and afterwards. So is a new carrier, unless it is from many networks."""
        for i in range(1, self.FILES + 101):
            one = self.enterContext(socket.socket())
            one.bind((f"127.{100 + i // 250}.{i % 250}.1" if is_spread else "127.9.9.9", 0))
            one.setblocking(bool(data))
            with contextlib.suppress(ConnectionError, BlockingIOError):
                one.connect((fixture.LOOPBACK, port or self.registrar.http_port))
                one.sendall(data)
            if i % 1100 == 0:
                self.others_are_served(is_spread)
        self.assertNotIn("Too many open files", self.registrar.log_text())

    def others_are_served(self, is_spread):
        registrar = self.registrar
        for ask in dns.query.udp, dns.query.tcp:
            ask(
                dns.message.make_query(fixture.ZONE, "SOA"),
                fixture.LOOPBACK,
                fixture.PATIENCE,
                registrar.port,
            )
        made = uf.message(registrar.first)
        made.add(".".join(reversed(str(next(self.numbers)))), 300, "TXT", "ocn=1510")
        self.assertEqual(uf.send(registrar.address, made, is_slow=True).rcode, "NOERROR")
        api.operator(registrar).get(NUMBER)
        registrar.client().get("/v1/status")
        for is_tls in False, True:
            self.allocate("127.0.0.1", is_tls)
            if not is_spread:
                self.allocate(f"127.1.{next(self.numbers) % 250}.1", is_tls)

    def test_idle(self):
        self.flood(b"", self.registrar.https_port)

    def test_dripping(self):
        self.flood(b"GET /heal")

    def test_dripping_from_many_networks(self):
        self.flood(b"GET /heal", is_spread=True)

    def test_waiting_for_a_slot(self):
        self.flood(f"GET {NUMBER} HTTP/1.1\r\nHost: a\r\n" "E164-Min-Slot: 999999\r\n\r\n".encode())

    def test_client_hello(self):
        sent = ssl.MemoryBIO()
        with contextlib.suppress(ssl.SSLWantReadError):
            ANY_CERTIFICATE.wrap_bio(ssl.MemoryBIO(), sent).do_handshake()
        hello = sent.read()
        for is_spread in False, True:
            self.flood(hello, self.registrar.https_port, is_spread)

        def has_handshake():
            with contextlib.suppress(OSError):
                self.registrar.connect("127.2.0.1", True).close()
                return True
            return False

        fixture.until("strangers are served again", has_handshake)

    def test_long_polls_of_another_carrier(self):
        """It has no ports, so they wait. The first carrier's still work."""
        self.flood(
            b"GET /v1/events?type=ported&wait=30 HTTP/1.1\r\n"
            b"Host: a\r\nAuthorization: " + api.basic(self.registrar.third).encode() + b"\r\n\r\n"
        )
        fixture.until(
            "its quota is used up",
            lambda: self.registrar.client(self.registrar.third).call("GET", "/v1/events").status
            == 429,
        )
        self.registrar.client(self.registrar.first).get("/v1/events?wait=30")

    def test_a_read_ends_when_its_client_leaves(self):
        """This client closes only one direction, to see the end."""
        with socket.create_connection((fixture.LOOPBACK, self.registrar.http_port), 30) as one:
            one.sendall(
                b"GET /v1/events?type=ported&wait=60 HTTP/1.1\r\n"
                b"Host: a\r\nAuthorization: "
                + api.basic(self.registrar.first).encode()
                + b"\r\n\r\n"
            )
            one.shutdown(socket.SHUT_WR)
            self.assertEqual(one.recv(12), b"HTTP/1.1 429")

    def test_unfinished_calls_of_a_subscriber(self):
        number, pin = f"+{next(self.numbers)}", "tulip-49382177"
        self.registrar.hurry_hasher()
        self.registrar.client(self.registrar.first).ok(
            "POST", "/v1/numbers", {"numbers": [number], "pin": pin}
        )
        token = self.registrar.client().ok("POST", "/v1/login", {"number": number, "pin": pin})[
            "token"
        ]
        self.flood(
            f"PATCH /v1/numbers/{number} HTTP/1.1\r\nHost: a\r\n"
            "Content-Length: 2\r\nContent-Type: application/json\r\n"
            f"Authorization: Bearer {token}\r\n\r\n".encode()
        )

    def test_unfinished_calls_of_another_carrier(self):
        self.flood(
            b"POST /v1/numbers HTTP/1.1\r\nHost: a\r\nContent-Length: 2"
            b"\r\nContent-Type: application/json\r\nAuthorization: "
            + api.basic(self.registrar.second).encode()
            + b"\r\n\r\n"
        )


class Life(unittest.TestCase):
    def test_probes(self):
        """They name the registrar by address, or not at all. A registrar that
        has been removed answers SERVFAIL."""

        def probes(one):
            found = set()
            for data in (
                b"GET /healthz HTTP/1.0\r\n\r\n",
                b"HEAD /healthz HTTP/1.0\r\n\r\n",
                LAST.replace(b": a", b": 127.0.0.1:8164"),
            ):
                with socket.create_connection(
                    (fixture.LOOPBACK, one.http_port), fixture.PATIENCE
                ) as probe:
                    probe.sendall(data)
                    found.add(int(read_all(probe)[9:12]))
            return found

        cluster = cluster_fixture.Cluster(1)
        self.addCleanup(cluster.stop)
        second = cluster.add("r2", "--learner")
        self.assertEqual(probes(second), {200})
        cluster.members[0].ctl("member", "remove", "r2")
        fixture.until(
            "SERVFAIL",
            lambda: dns.query.udp(
                dns.message.make_query(fixture.ZONE, "SOA"),
                fixture.LOOPBACK,
                fixture.PATIENCE,
                second.port,
            ).rcode()
            == dns.rcode.SERVFAIL,
        )
        self.assertEqual(probes(second), {503})
        self.assertEqual(probes(cluster.members[0]), {200})

    def test_a_stop_answers_the_calls_in_flight(self):
        """No change is made without its answer, and a waiting call gets one."""
        registrar = Registrar()
        done, lost = [], []

        def write(first, is_tls):
            own = registrar.client(is_tls=is_tls).connect()
            client = {
                "Authorization": api.basic(registrar.first),
                "Content-Type": "application/json",
            }
            for number in range(first, first + 10000):
                try:
                    own.request(
                        "POST", "/v1/numbers", json.dumps({"numbers": [f"+{number}"]}), client
                    )
                    answer = own.getresponse()
                    answer.read()
                except (OSError, http.client.HTTPException):
                    lost.append(number)
                    break
                if answer.status == 201:
                    done.append(number)
                if answer.will_close:
                    break
            own.close()

        writers = [
            threading.Thread(target=write, args=(12015500000 + i * 10000, i % 2)) for i in range(4)
        ]
        for writer in writers:
            writer.start()
        fixture.until("some changes", lambda: len(done) >= 10)
        with registrar.connect(is_tls=True) as waiting:
            waiting.sendall(
                PROBE + f"GET {NUMBER} HTTP/1.1\r\nHost: a\r\n"
                "E164-Min-Slot: 999999\r\n\r\n".encode()
            )
            got = waiting.recv(65536)
            registrar.stop()
            self.assertEqual(statuses(got + read_all(waiting)), [200, 503])
        for writer in writers:
            writer.join()
        self.addCleanup(registrar.start().stop)
        for numbers, status in (done[-10:], "assigned"), (lost, "available"):
            for number in numbers:
                self.assertEqual(registrar.client().get(f"/v1/numbers/+{number}")["status"], status)
