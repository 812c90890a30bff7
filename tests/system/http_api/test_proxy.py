"""The files of contrib/proxy, in Caddy and nginx, in front of three registrars.
Only addresses and paths are changed."""

import contextlib
import http.client
import http.server
import socket
import ssl
import threading
import unittest

from fixtures import api, fixture
from fixtures.proxy_fixture import PERSON, SESSION, ProxyFixture

NUMBER = "/v1/numbers/+12015550123"


class StandIn(http.server.BaseHTTPRequestHandler):
    """A registrar that fails on demand. It is the only one to answer 204."""

    def do_GET(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.path != "/close":
            self.send_response_only(503 if self.path == "/503" else self.server.status)
            self.send_header("Content-Length", "0")
            self.end_headers()

    def do_PATCH(self):
        self.server.keys.append(self.headers["Idempotency-Key"])
        self.do_GET()


def status_of(client, method, path, **request):
    """Unlike client.call, this accepts answers that are not in the contract."""
    with contextlib.closing(client.connect()) as connection:
        connection.request(method, path, **request)
        return connection.getresponse().status


@fixture.slow
class Proxies(ProxyFixture, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        first = cls.make_cluster().members[0]
        first.ctl("pool", "open", "+1201", "--digits", 11)
        made = api.operator(first).ok(
            "POST",
            "/v1/keys",
            {
                "name": "jo.1510",
                "role": "carrier",
                "ocn": "1510",
                "user": PERSON,
                "scope": "change",
            },
        )
        cls.key = f"jo.1510:{made['secret']}"
        api.Client(first, cls.key).ok("POST", "/v1/numbers", {"numbers": ["+12015550123"]})

    def client(self, source, key=None, headers=None):
        return api.Client(
            None,
            key,
            headers,
            lambda: http.client.HTTPSConnection(
                "localhost",
                self.port,
                timeout=fixture.PATIENCE,
                source_address=(source, 0),
                context=ssl.create_default_context(cafile=self.directory / "fullchain.pem"),
            ),
        )

    def check(self, retry_after):
        self.clients_are_named()
        self.people_are_named()
        self.calls_go_on(retry_after)

    def clients_are_named(self):
        self.assertIn("<html", self.client("127.2.0.1").get("/"))
        self.client("127.1.0.1").get(NUMBER)
        outsider = self.client("127.2.0.1", None, {"X-Forwarded-For": "127.1.0.1"})
        self.assertEqual(outsider.call("GET", NUMBER).status, 401)

    def people_are_named(self):
        forged = {"X-Forwarded-User": PERSON, "X-Auth-Request-Email": PERSON}
        for headers, status in (
            (SESSION, 200),
            (forged, 401),
            ({**forged, "Cookie": "_oauth2_proxy=expired"}, 401),
        ):
            got = self.client("127.2.0.1", None, headers).call("GET", "/v1/login")
            self.assertEqual(got.status, status, headers)
            self.assertEqual("jo.1510" in str(got.body), status == 200)
        self.client(
            "127.2.0.1",
            None,
            {
                **SESSION,
                "Origin": f"https://localhost:{self.port}",
                "Sec-Fetch-Site": "same-origin",
            },
        ).ok("PATCH", NUMBER, {"cnam": "JO"})
        self.client("127.1.0.1", None, {"Cookie": "_oauth2_proxy=expired"}).get(NUMBER)

    def test_no_handshake_of_a_proxy_is_refused(self):
        """Its clients decide how many connections it opens, and its health
        probe needs one too."""
        hello = ssl.MemoryBIO()
        with self.assertRaises(ssl.SSLWantReadError):
            ssl.create_default_context().wrap_bio(
                ssl.MemoryBIO(), hello, server_hostname="a"
            ).do_handshake()
        hello = hello.read()
        for _ in range(8):
            with contextlib.ExitStack() as stack:
                lines = [
                    stack.enter_context(
                        socket.create_connection(
                            (fixture.LOOPBACK, self.upstreams[0]), fixture.PATIENCE
                        )
                    )
                    for _ in range(150)
                ]
                for line in lines:
                    line.sendall(hello)
                self.assertEqual({line.recv(1) for line in lines}, {hello[:1]})

    def calls_go_on(self, retry_after):
        """With so many clients, some were served by the leader. No read fails, and a
        change fails only with a status in retry_after."""

        def change(client):
            status = status_of(
                client,
                "PATCH",
                NUMBER,
                body='{"cnam": "AFTER"}',
                headers={**client.headers, "Content-Type": "application/json"},
            )
            self.assertIn(status, {200, *retry_after})
            return status == 200

        clients = [self.client(f"127.1.{i}.{i}", self.key) for i in range(1, 41)]
        for one in clients:
            one.get(NUMBER)
        leader = self.cluster.leader()
        leader.kill()
        self.addCleanup(leader.start)
        for one in clients:
            self.assertEqual(one.call_once("GET", NUMBER).status, 200)
        for one in clients[:6]:
            fixture.until("the change succeeds", lambda: change(one))
        server = self.stand_in_for(leader)
        self.failed_calls_do_not_count(clients)
        server.status = 503  # as if its zone had expired
        self.changes_pass_by(server, clients)

    def stand_in_for(self, registrar):
        port = self.upstreams[self.cluster.members.index(registrar)]
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(f"{registrar.state}/tls.pem")
        server = http.server.ThreadingHTTPServer((fixture.LOOPBACK, port), StandIn)
        server.socket = context.wrap_socket(server.socket, server_side=True)
        server.status, server.keys = 204, []
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server

    def failed_calls_do_not_count(self, clients):
        """Any client can provoke a 503 or a closed connection."""

        def is_served(client):
            return status_of(client, "GET", "/healthz") == 204

        client = fixture.until(
            "the proxy uses the registrar again", lambda: next(filter(is_served, clients), None)
        )
        for path in "/503", "/close":
            for _ in range(5):
                status_of(client, "PATCH", path)
            self.assertTrue(is_served(client), path)

    def changes_pass_by(self, server, clients):
        fixture.until(
            "the proxy has noticed",
            lambda: all(status_of(one, "GET", "/healthz") == 200 for one in clients),
        )
        server.keys.clear()
        for one in clients:
            self.assertEqual(one.call_once("PATCH", NUMBER, {"cnam": "LAST"}).status, 200)
        self.assertNotIn(None, server.keys)

    def readiness_is_that_of_the_registrar_that_reads(self, clients):
        """`e164ctl wait` asks the probe, and the next command must not read old data."""
        fixture.until(
            "whoever is told 'ready' reads the last change",
            lambda: all(
                one.get(NUMBER).get("cnam") == "MAJORITY"
                for one in clients
                if status_of(one, "GET", "/readyz") == 200
            ),
        )

    def majority_is_preferred(self):
        """Changes avoid a registrar that is cut off, and reads need no quorum."""

        def cut_off(one, others):
            for other in others:
                other.ctl("member", "fence", one.name)
                self.addCleanup(other.ctl, "member", "fence", one.name, "--undo")
            fixture.until("no leader", lambda: not one.status()["ready"])

        clients = [self.client(f"127.1.{i}.{i}", self.key) for i in range(1, 13)]
        change = "PATCH", NUMBER, {"cnam": "MAJORITY"}
        first, second, third = self.cluster.members
        cut_off(third, [first, second])
        fixture.until(
            "all changes succeed",
            lambda: all(one.call_once(*change).status == 200 for one in clients),
        )
        self.readiness_is_that_of_the_registrar_that_reads(clients)
        cut_off(second, [first])
        for one in clients:
            fixture.until("nobody is ready", lambda: status_of(one, "GET", "/readyz") == 503)
        for one in clients[:3]:  # these outlast a round of probes
            self.assertEqual(one.call_once(*change).status, 503)
        for one in clients:
            self.assertEqual(one.call_once("GET", NUMBER).status, 200)
        self.clients_are_named()
        for headers, status in (SESSION, 200), ({"X-Forwarded-User": PERSON}, 401):
            self.assertEqual(
                self.client("127.2.0.1", None, headers).call_once("GET", "/v1/login").status, status
            )

    def test_caddy_in_a_partition(self):
        self.start_caddy()
        self.majority_is_preferred()

    def test_nginx_in_a_partition(self):
        self.start_nginx()
        self.majority_is_preferred()

    def test_a_certificate_that_only_the_system_trusts_is_refused(self):
        """SSL_CERT_FILE names the system's authorities, for both Go and OpenSSL."""
        named = self.directory / "registrars.crt"
        system = named.rename(self.directory / "system.crt")
        self.addCleanup(system.replace, named)
        named.write_text((self.directory / "fullchain.pem").read_text())
        self.proxy_env = {"SSL_CERT_FILE": str(system)}
        for start in self.start_caddy, self.start_nginx:
            start()
            self.assertIn(status_of(self.client("127.1.0.1"), "GET", NUMBER), (502, 503))
            self.assertIn("certificate", (self.directory / f"{self.port}.log").read_text())

    def test_caddy(self):
        self.start_caddy()
        self.check(retry_after={502, 503})  # 502 until the next probe: doc/guides/https.md

    def test_nginx(self):
        self.start_nginx()
        self.check(retry_after={503})
