"""A small input cannot cost a registrar much time or memory."""

import json
import pathlib
import socket
import ssl
import unittest

from fixtures import api, certificate_fixture, cluster_fixture, fixture, hosts, peer_fixture

LARGE = {"text": "+12012000000..+12012999999\n" * 49}  # its answer has over 1.5 MB
# A registrar drops an unread answer after ten seconds, and a busy machine needs longer to fill a
# quota. With this clock, the timeout takes longer than a test waits for anything.
SLOW_CLOCK = {
    "LD_PRELOAD": hosts.FAKETIME,
    "FAKETIME": f"+{hosts.AHEAD_S} x0.02",
    "FAKETIME_DONT_FAKE_MONOTONIC": "0",
}


class Registry(unittest.TestCase):
    env = None  # of e164d

    def setUp(self):
        self.registrar = cluster_fixture.registrar("r1")
        self.registrar.init()
        self.addCleanup(self.registrar.launch(self.env).stop)
        self.registrar.ctl("wait", "--timeout", fixture.PATIENCE, timeout=fixture.PATIENCE + 10)
        self.registrar.ctl("pool", "open", "+1201", "--digits", 11)
        self.public = api.Client(self.registrar)
        self.carrier = self.add_key("k.1510")
        self.carrier.ok("POST", "/v1/numbers", {"numbers": ["+12015550100"]})

    def add_key(self, name):
        return api.Client(
            self.registrar,
            self.registrar.ctl("key", "add", name, "--role", "carrier", "--ocn", name[-4:]).stdout,
        )


class SlowReaders(Registry):
    env = SLOW_CLOCK

    def ask(self, client, source=fixture.LOOPBACK):
        """A large answer, with its body unread."""
        own = client.connect()
        own.sock = socket.socket()
        own.sock.settimeout(fixture.PATIENCE)
        # or loopback would buffer all of it
        own.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 536)
        own.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
        own.sock.bind((source, 0))
        own.sock.connect((own.host, own.port))
        call = (
            ("GET", "/v1/carriers?limit=1000", None)
            if client is self.public
            else ("POST", "/v1/parse", json.dumps(LARGE))
        )
        own.request(*call, {**client.headers, "Connection": "close"})
        answer = own.getresponse()
        self.addCleanup(answer.close)
        return answer

    def fill(self, client, sources):
        """Leave large answers unread, until one is refused."""
        held = []
        for source in sources:
            answer = self.ask(client, source)
            if answer.status != 200:
                self.assertEqual((answer.status, json.load(answer)["code"]), (429, "busy"))
                return held
            held.append(answer)
        self.fail("all answers are held")

    @fixture.slow
    def test_slow_readers_without_a_key_share_one_limit(self):
        self.registrar.ctl(
            "import",
            "-",
            "--format",
            "zone",
            input="".join(
                f'C{ocn}._ocn.{fixture.ZONE}. 300 TXT "contact={i}{"x" * 180}@a.example"\n'
                for ocn in range(100)
                for i in range(80)
            ),
        )
        held = self.fill(self.public, [f"127.0.{i}.1" for i in range(70)])
        self.public.get("/v1/numbers/+12015550100")
        self.assertEqual(self.ask(self.carrier).status, 200)
        for one in held:
            one.close()
        fixture.until("the memory is free", lambda: self.ask(self.public).status == 200)

    @fixture.slow
    def test_a_slow_reader_uses_up_only_its_own_share(self):
        self.fill(self.add_key("stolen.1510"), [fixture.LOOPBACK] * 90)
        self.carrier.ok("POST", "/v1/numbers", {"numbers": ["+12015550101"]})
        self.assertEqual(self.ask(self.add_key("k.5678")).status, 200)
        self.registrar.ctl("key", "revoke", "stolen.1510")
        fixture.until("the share is free", lambda: self.ask(self.carrier).status == 200)

    @fixture.slow
    def test_a_change_gets_its_answer_although_the_share_is_used_up(self):
        """A refusal promises that nothing has changed."""
        self.fill(self.carrier, [fixture.LOOPBACK] * 90)
        other = self.add_key("k.5678")
        for _ in range(4):  # a share shrinks with the free memory, so none of it is left
            self.assertEqual(self.ask(other).status, 200)
        body = {"numbers": ["+12015560000..+12015560999"]}
        self.assertEqual(self.carrier.call("POST", "/v1/numbers?dry_run=true", body).status, 429)
        self.assertEqual(self.carrier.call("POST", "/v1/numbers", body).status, 201)


class Costs(Registry):
    def test_a_search_drops_endless_combining_marks(self):
        """Sorting them would take quadratic time."""
        self.registrar.ctl("allocate", "+12019870000", "assignee=Quux", "--ocn", "1510")
        for mark in "%cc%81", "%e0%bd%b3", "%ef%be%9e":  # the last two decompose into marks
            self.assertEqual(len(self.carrier.get(f"/v1/numbers?q=qu{mark * 50}ux")["items"]), 1)

    def test_a_peer_presents_one_certificate_with_a_p256_key(self):
        """Anything else ends the handshake before it is parsed."""
        own = pathlib.Path(self.registrar.state, "tls.pem").read_text()
        other = fixture.run(
            [
                fixture.tool("openssl"),
                "req",
                "-x509",
                "-newkey",
                "ec",
                "-nodes",
                "-subj",
                "/CN=x",
                "-pkeyopt",
                "ec_paramgen_curve:P-256",
                "-pkeyopt",
                "ec_param_enc:explicit",
                "-keyout",
                "-",
            ]
        ).stdout
        path = pathlib.Path(self.registrar.directory, "client.pem")
        for text in own + certificate_fixture.make(), other:
            path.write_text(text)
            context = peer_fixture.tls_context(self.registrar, ssl.PROTOCOL_TLS_CLIENT)
            context.load_cert_chain(path)
            with context.wrap_socket(
                socket.create_connection(
                    (fixture.LOOPBACK, self.registrar.peer_port), fixture.PATIENCE
                )
            ) as line:
                self.assertRaisesRegex(ssl.SSLError, "DECODE_ERROR", line.recv, 1)
