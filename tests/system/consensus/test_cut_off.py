"""A registrar that is cut off has old data. It goes on reading from that, but claims nothing: no
command ends with "nothing to do", and none acts on what has changed since."""

import concurrent.futures
import contextlib
import http.client
import http.server
import pathlib
import re
import signal
import threading
import unittest

from fixtures import api, cluster_fixture, fixture
from porting import test_cancel_link

NUMBER = "+12015550100"
CONTACT = "jo@example.net"
ARGUMENTS = {"ocn": "1510", "prefix": "1201", "name": "ports", "command": "disable"}

# The only routes that may change something without first making the registrar's data current.
LOCAL = {
    "the leader decides": r"/v1/(numbers|transfers|port-codes|ports|cancellation)\b|/v1/login$",
    "it changes nothing": r"/v1/(parse|lookups|imports/columns)$",
    "it is about members, whom an outage may have to change": r"/v1/(members|leader|upgrade)\b",
    "it is about this registrar": r"/v1/(clock|scrub|reload|stop|backup|backup/last|certificate/reissue)(/accept)?$",
}


def changing_routes():
    """The method, path and column `copy` of all routes but GET."""
    table = pathlib.Path(fixture.Options.top, "src/api/routes.def").read_text()
    rows = re.findall(r'^ROUTE\("(\w+)", "(.*?)",\s+\w+,\s+\w+,\s+(\w+)', table, re.M)
    assert len(rows) == table.count("\nROUTE(")
    return [row for row in rows if row[0] != "GET"]


def sample(path):
    return re.sub(r"{(\w+)}", lambda name: ARGUMENTS[name[1]], path)


class Proxy(http.server.BaseHTTPRequestHandler):
    """Makes a client on loopback look like any other."""

    def do_GET(self):
        with contextlib.closing(
            http.client.HTTPConnection(fixture.LOOPBACK, self.server.port)
        ) as own:
            own.request("GET", self.path, headers={**self.headers, "Via": "1.1 proxy"})
            answer = own.getresponse()
            self.send_response(answer.status)
            for name, value in answer.getheaders():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(answer.read())

    def log_message(self, *_):
        pass


class Routes(unittest.TestCase):
    def test_each_route_waits_for_current_data_or_has_a_reason_not_to(self):
        for method, path, copy in changing_routes():
            with self.subTest(route=f"{method} {path}"):
                is_local = any(re.match(pattern, path) for pattern in LOCAL.values())
                self.assertEqual(copy, "LOCAL" if is_local else "CURRENT")


@fixture.slow
class CutOff(unittest.TestCase):
    """r3 has missed some changes, and the others do not answer it."""

    def setUp(self):
        self.cluster = cluster_fixture.Cluster(3)
        self.addCleanup(self.cluster.stop)
        *self.others, self.stale = self.cluster.members
        ctl = self.others[0].ctl
        self.key = pathlib.Path(fixture.scratch(), "1510.key")
        self.key.write_text(
            ctl("key", "add", "k.1510", "--role", "carrier", "--ocn", "1510").stdout
        )
        ctl("carrier", "add", "4321")
        self.file = pathlib.Path(fixture.scratch(), "numbers.csv")
        self.file.write_text(f"number,ocn,route\n{NUMBER},1510,sip:main@a.example\n")
        ctl("import", self.file)
        ctl("set", NUMBER, f"contact={CONTACT}")
        self.pin = pathlib.Path(fixture.scratch(), "pin")
        self.pin.write_text(ctl("set", NUMBER, "--new-pin").stdout)
        self.cluster.settle()
        self.stale.stop()
        ctl("set", NUMBER, "route=sip:spare@a.example")
        ctl("allocate", "+1201556*", "--ocn", "4321")
        ctl("member", "invite", "r4")
        gainer = api.Client(
            self.others[0], ctl("key", "add", "k.5678", "--role", "carrier", "--ocn", "5678").stdout
        )
        order = gainer.ok("POST", "/v1/ports", {"numbers": [NUMBER]})["id"]
        self.token = test_cancel_link.tokens_of(self.others[0], order)[CONTACT]
        self.signal_others(signal.SIGSTOP)
        self.addCleanup(self.signal_others, signal.SIGCONT)
        self.stale.launch()
        self.stale.ctl("wait", "--serving")

    def signal_others(self, number):
        for one in self.others:
            one.child.send_signal(number)

    def route(self):
        return self.stale.show(NUMBER)["route"]

    def test_it_reads_but_decides_nothing(self):
        boss = api.operator(self.stale)

        def status_of(call):
            method, path = call
            kind = {"/v1/imports": "text/csv", "/v1/imports/records": "application/octet-stream"}
            answer = boss.call_once(
                method,
                sample(path),
                "{}" if path in kind else None,
                {"Content-Type": kind.get(path, "application/json")},
            )
            return call, answer.status

        calls = [(method, path) for method, path, copy in changing_routes() if copy == "CURRENT"]
        commands = [
            ("import", self.file),
            ("import", "--sheet", "--dry-run", self.file),
            ("pins", "void"),
            ("key", "revoke", "new.key"),
            ("set", "--ocn", "1510", "--where", "route=sip:spare@a.example", "cnam=A"),
        ]
        with concurrent.futures.ThreadPoolExecutor(len(calls) + len(commands)) as pool:
            refusals = [pool.submit(self.stale.ctl, *words, expect=4) for words in commands]
            self.assertEqual(dict(pool.map(status_of, calls)), dict.fromkeys(calls, 503))
            for refusal in refusals:
                self.assertIn("has done nothing", refusal.result().stderr)
                self.assertNotIn("may have been made", refusal.result().stderr)
        self.assertEqual(self.route(), "sip:main@a.example")
        self.assertIn(",assigned,1510,", self.stale.ctl("show", "--list", "-", input=NUMBER).stdout)
        self.stale.ctl("backup", pathlib.Path(fixture.scratch(), "backup"))

    def test_it_denies_no_order_or_invitation_that_it_has_missed(self):
        """Whoever believed that would leave the port to the consent period."""
        anybody = api.Client(self.stale)
        link = "GET", "/v1/cancellation", None, {"E164-Link": self.token}
        for call in link, ("POST", "/v1/cancellation", {"token": self.token}):
            self.assertEqual(anybody.call_once(*call).status, 503)
        cancel = [
            fixture.program("e164ctl"),
            "--server",
            f"{fixture.LOOPBACK}:{self.stale.http_port}",
            "subscriber",
            NUMBER,
            "--pin-file",
            self.pin,
            "--cancel-port",
        ]
        fixture.run(cancel, expect=4)
        self.stale.ctl("port", "reject", NUMBER, "--reason", "other", expect=4)
        self.stale.ctl("member", "remove", "r4", expect=4)
        self.signal_others(signal.SIGCONT)
        self.stale.ctl("wait")
        self.assertEqual(anybody.ok(*link)["state"], "pending")
        self.assertIn("canceled", fixture.run(cancel).stdout)

    def test_a_selection_comes_from_a_registrar_that_is_current(self):
        for one in self.others:
            self.stale.ctl("member", "fence", one.name)
        self.signal_others(signal.SIGCONT)
        self.others[0].ctl("wait")
        servers = "--server", f"{self.stale.url},{self.others[0].url}", "--key", self.key
        words = "set", "--where", "route=sip:spare@a.example", "cnam=FOUND", "--max-affected", "1"
        fixture.run([fixture.program("e164ctl"), *servers, *words])
        self.assertEqual(self.others[0].show(NUMBER)["cnam"], "FOUND")
        self.assertEqual(self.route(), "sip:main@a.example")

    def test_a_carrier_can_wait_for_current_data(self):
        """It may not read the status, unless it calls from the registrar's own machine."""
        proxy = http.server.ThreadingHTTPServer((fixture.LOOPBACK, 0), Proxy)
        proxy.port = self.stale.http_port
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        self.addCleanup(proxy.server_close)
        self.addCleanup(proxy.shutdown)
        client = [
            fixture.program("e164ctl"),
            "--server",
            f"{fixture.LOOPBACK}:{proxy.server_port}",
            "--key",
            self.key,
        ]
        fixture.run([*client, "status"], expect=1)
        fixture.run([*client, "wait", "--timeout", "1"], expect=4)
        self.signal_others(signal.SIGCONT)
        fixture.run([*client, "wait"])
        self.assertEqual(self.route(), "sip:spare@a.example")

    def test_a_call_that_outlasts_the_partition_acts_on_the_present_state(self):
        def outcome(*words):
            return fixture.until(
                "a quorum",
                lambda: (done := self.stale.ctl(*words, expect=None)).returncode != 4 and done,
            ).returncode

        with concurrent.futures.ThreadPoolExecutor() as pool:
            removal = pool.submit(outcome, "carrier", "remove", "4321")
            loading = pool.submit(outcome, "import", self.file)
            self.assertEqual(self.route(), "sip:main@a.example")
            self.signal_others(signal.SIGCONT)
            self.assertEqual((removal.result(), loading.result()), (1, 0))
        self.cluster.settle()
        self.assertEqual(self.others[0].show(NUMBER)["route"], "sip:main@a.example")


class Barrier(unittest.TestCase):
    def test_it_is_no_change_and_leaves_the_idempotency_key_to_the_call(self):
        registrar = fixture.Registrar()
        registrar.init()
        registrar.start()
        self.addCleanup(registrar.stop)
        boss = api.operator(registrar)
        before = registrar.status()["serial"], registrar.history()
        boss.ok("POST", "/v1/carriers/1510?dry_run=true", {"name": "First"})
        self.assertEqual((registrar.status()["serial"], registrar.history()), before)
        call = (
            "POST",
            "/v1/keys",
            {"name": "reader.key", "role": "reader"},
            {"Idempotency-Key": "1"},
        )
        self.assertEqual(boss.ok(*call), boss.ok(*call))
