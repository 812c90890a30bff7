"""e164-web: its contract with browsers and other clients."""

import base64
import concurrent.futures
import contextlib
import itertools
import json
import os
import pathlib
import re
import resource
import selectors
import socket
import ssl
import struct
import unittest
import urllib.request

import dns.edns
import dns.message
import dns.rdatatype

import bed
import update_bed as ub

QUERY = dns.message.make_query(bed.ZONE, "SOA", use_edns=False, id=0).to_wire()
MESSAGE = "application/dns-message"
STREAM = "application/octet-stream"


def proxy_address(registrar):
    """Its address `listen: proxy`. A registrar without one gets one, and is
    restarted if it runs."""
    config = pathlib.Path(registrar.config)
    if "  proxy: " not in config.read_text():
        config.write_text(config.read_text().replace(
            "listen:\n", f"listen:\n  proxy: 127.0.0.1@{bed.free_port()}\n"))
        if registrar.child is not None and registrar.is_alive():
            registrar.stop()
            registrar.start()
    return re.search(r"  proxy: (\S+)", config.read_text())[1]


def in_url(message):
    coded = base64.urlsafe_b64encode(message).rstrip(b"=").decode()
    return f"/dns-query?dns={coded}"


def framed(message):
    return struct.pack("!H", len(message)) + message


def post(path, kind, body, length=None):
    """A request of HTTP/1.1."""
    return (f"POST {path} HTTP/1.1\r\nHost: localhost\r\nContent-Type: {kind}"
            f"\r\nContent-Length: {length or len(body)}\r\n\r\n").encode() + body


def read_all(connection):
    with connection.makefile("rb") as data:
        return data.read()


def certificate():
    """Paths of a new one and of its key."""
    files = [os.path.join(bed.scratch(), name) for name in ("pem", "key")]
    bed.run([bed.tool("openssl"), "req", "-x509", "-newkey", "ec",
             "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj",
             "/CN=localhost", "-out", files[0], "-keyout", files[1]])
    return files


class Web:
    """An e164-web in front of a registrar, or of an ADDRESS@PORT."""

    def __init__(self, registrar, *words):
        self.port = bed.free_port()
        self.log = os.path.join(bed.scratch(), "log")
        server = registrar if isinstance(registrar, str) else \
            proxy_address(registrar)
        self.child = bed.spawn(
            [bed.program("e164-web"), "--server", server, "--listen",
             f"127.0.0.1@{self.port}", *words], self.log)
        bed.until("e164-web listens", self.is_there, child=self.child,
                  log=self.log)

    def is_there(self):
        with socket.socket() as one:
            return one.connect_ex(("127.0.0.1", self.port)) == 0

    def connect(self, source="127.0.0.1"):
        return socket.create_connection(("127.0.0.1", self.port), bed.PATIENCE,
                                        (source, 0))

    def raw(self, data):
        """The answers to some bytes, to the end."""
        with self.connect() as one:
            one.sendall(data)
            one.shutdown(socket.SHUT_WR)
            return read_all(one)

    def ask(self, path, body=None, **headers):
        """Status and body."""
        asked = urllib.request.Request(f"http://127.0.0.1:{self.port}{path}",
                                       body, headers={
                                           name.replace("_", "-"): value
                                           for name, value in headers.items()})
        try:
            with urllib.request.urlopen(asked, timeout=bed.PATIENCE) as got:
                return got.status, got.read()
        except urllib.error.HTTPError as refused:
            return refused.code, refused.read()


class Contract(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registrar = bed.Registrar()
        cls.registrar.init("--ns", "ns1=127.0.0.1")
        cls.registrar.start()
        cls.authority = ub.authority(cls.registrar)
        cls.web = Web(cls.registrar)

    @classmethod
    def tearDownClass(cls):
        bed.stop(cls.web.child)
        cls.registrar.stop()

    def test_queries(self):
        """RFC 8484: by POST and by GET; secrets by GET would be logged"""
        status, answer = self.web.ask("/dns-query", QUERY,
                                      content_type=MESSAGE)
        self.assertEqual((status, answer[:2]), (200, QUERY[:2]))
        self.assertEqual(self.web.ask(in_url(QUERY)), (200, answer))
        signed = dns.message.make_query(bed.ZONE, "SOA")
        signed.use_tsig(self.authority.ring)
        with_pin = dns.message.make_query(bed.ZONE, "SOA", options=[
            dns.edns.GenericOption(65164, b"4938217730")])
        for secret in (ub.message(), signed, with_pin):
            self.assertEqual(self.web.ask(in_url(secret.to_wire()))[0], 403)

    def test_same_id(self):
        """All clients send the ID 0, and each gets its own answer"""
        def ask(i):
            asked = dns.message.make_query(f"n{i}.{bed.ZONE}", "A", id=0)
            _, answer = self.web.ask(in_url(asked.to_wire()))
            return asked.is_response(dns.message.from_wire(answer))
        with concurrent.futures.ThreadPoolExecutor(16) as pool:
            self.assertTrue(all(pool.map(ask, range(64))))

    def test_longest_stream(self):
        """The server reads answers while it still writes the request"""
        _, answer = self.web.ask("/dns-query", QUERY, content_type=MESSAGE)
        count = (1 << 20) // len(framed(QUERY))
        got = self.web.ask("/dns-stream", framed(QUERY) * count,
                           content_type=STREAM)
        self.assertTrue(got == (200, framed(answer) * count))
        self.assertEqual(self.web.ask("/dns-stream", framed(QUERY) * (count + 1),
                                      content_type=STREAM)[0], 413)

    def rdap(self, digits):
        status, text = self.web.ask(
            f"/rdap/domain/{'.'.join(reversed(digits))}.{bed.ZONE}",
            origin="https://other.example")
        return status, json.loads(text)

    def change(self, *records):
        made = ub.message(self.authority)
        for owner, text in records:
            made.add(owner, 300, "TXT", f'"{text}"')
        self.assertEqual(ub.send(self.registrar.address, made).rcode, "NOERROR")

    def test_rdap(self):
        """Everybody learns who serves a number, and nothing private"""
        number = "1.0.0.0.6.5.5.1.0.2.1"
        self.change(("1510._ocn", "name=First"),
                    ("1510._ocn", "contact=noc@first.example"),
                    ("*.5.5.5.1.0.2.1", "ocn=1510"), (number, "ocn=1510"),
                    (number, "lock=port"), (f"{number}.w", "assignee=Ann"))
        for digits, states in (
                ("12015550123", ["active"]),
                ("12015560001", ["active", "transfer prohibited"])):
            status, got = self.rdap(digits)
            self.assertEqual((status, got["handle"], got["status"]),
                             (200, f"+{digits}", states))
            holder, = got["entities"]
            self.assertEqual(holder["handle"], "1510")
            self.assertEqual(holder["vcardArray"][1][2:], [
                ["fn", {}, "text", "First"],
                ["email", {}, "text", "noc@first.example"]])
            self.assertNotIn("Ann", str(got))
        self.change((number, "status=released"))
        got = self.rdap("12015560001")[1]
        self.assertIn("redemption period", got["status"])
        self.assertNotIn("entities", got)
        for digits, status in (("12015570000", 404), ("1201555x", 404),
                               ("w12015560001", 404), ("1.", 400)):
            got = self.rdap(digits)
            self.assertEqual((got[0], got[1]["errorCode"]), (status, status))
        self.assertEqual(self.web.ask("/rdap/ip/192.0.2.1")[0], 501)

    def test_other_sites(self):
        """Their pages may read RDAP, and nothing else"""
        for line, may in (("GET /rdap/help", True), ("GET /", False),
                          ("OPTIONS /dns-query", False)):
            got = self.web.raw(f"{line} HTTP/1.1\r\nHost: localhost\r\n"
                               "Origin: https://other.example\r\n\r\n".encode())
            self.assertEqual((b"access-control-allow" in got,
                              got[9:12] == b"200"), (may, may))

    def test_monitoring(self):
        """Only the networks of --metrics-for may ask; loopback without it"""
        self.assertEqual(self.web.ask("/healthz"), (200, b"ok\n"))
        web = Web(self.registrar, "--behind-proxy", "--name", "a.example",
                  "--metrics-for", "192.0.2.128/25", "--metrics-for", "2001:db8::1")
        self.addCleanup(bed.stop, web.child)
        for client, status in (("192.0.2.127", 403), ("127.0.0.1", 403),
                               ("192.0.2.128, 203.0.113.1", 403), ("x", 400),
                               ("2001:db8::1", 200), ("192.0.2.128", 200)):
            for path in ("/healthz", "/metrics"):
                got = web.ask(path, x_forwarded_for=client,
                              x_forwarded_proto="https")
                self.assertEqual(got[0], status, client)
        self.assertIn(b'e164_web_answers_total{status="403"} 6\n', got[1])

    def test_registrar_by_tls(self):
        address = f"127.0.0.1@{bed.free_port()}"
        far = bed.Registrar(extra=f"  tls: [{address}]\n")
        far.init("--ns", "ns1=127.0.0.1")
        self.addCleanup(far.start().stop)
        web = Web(address, "--tls", far.status()["tls_pin"])
        self.addCleanup(bed.stop, web.child)
        self.assertIn(b"hostmaster", web.ask(in_url(QUERY))[1])

    def test_refusals(self):
        for status, path, body, headers in (
                (400, "/dns-query", None, {}),
                (400, "/dns-query", b"short", {"content_type": MESSAGE}),
                (415, "/dns-query", QUERY, {"content_type": "text/plain"}),
                (413, "/dns-query", bytes(65536), {"content_type": MESSAGE}),
                (400, "/dns-stream", QUERY, {"content_type": STREAM}),
                (405, "/", b"", {}),
                (404, "/../etc/passwd", None, {}),
                (403, "/", None, {"origin": "http://other.example"}),
                (421, "/", None, {"host": "other.example"})):
            with self.subTest(status=status, path=path):
                self.assertEqual(self.web.ask(path, body, **headers)[0],
                                 status)

    def test_smuggling(self):
        """A request that is refused takes what comes behind it along"""
        behind = b"GET / HTTP/1.1\r\nHost: localhost\r\n\r\n"
        for head in (b"Transfer-Encoding: chunked", b"Content-Length: +9",
                     b"Content-Length: 3\r\nContent-Length: 4",
                     b"Content-Length : 3", b"X: a\n b"):
            with self.subTest(head=head):
                got = self.web.raw(b"POST /dns-query HTTP/1.1\r\n"
                                   b"Host: localhost\r\n" + head +
                                   b"\r\n\r\n" + behind)
                self.assertEqual(got.count(b"HTTP/1.1 "), 1)
                self.assertIn(got[9:12], (b"400", b"411"))

    def test_stream(self):
        """A transfer comes as a whole"""
        asked = dns.message.make_query(bed.ZONE, "AXFR")
        asked.use_tsig(self.authority.ring)
        wire = asked.to_wire()
        status, answer = self.web.ask("/dns-stream", struct.pack(
            "!H", len(wire)) + wire, content_type=STREAM)
        self.assertEqual(status, 200)
        length = struct.unpack("!H", answer[:2])[0]
        got = dns.message.from_wire(answer[2:2 + length],
                                    keyring=self.authority.ring,
                                    request_mac=asked.mac, xfr=True)
        self.assertEqual(got.answer[0].rdtype, dns.rdatatype.SOA)

    def test_stock_clients(self):
        """They speak HTTP/2 over TLS; kdig names the host without the port"""
        files = certificate()
        web = Web(self.registrar, "--certificate", files[0], "--private-key",
                  files[1])
        self.addCleanup(bed.stop, web.child)
        for program, how in itertools.product(("kdig", "dig"),
                                              ("+https", "+https-get")):
            got = bed.run([bed.tool(program), "@127.0.0.1", "-p", str(web.port),
                           how, "+timeout=60", "+short", bed.ZONE, "SOA"])
            self.assertIn("hostmaster", got.stdout)
        for version in ("--http1.1", "--http2"):
            curl = [bed.tool("curl"), "-s", "--noproxy", "*", version, "--cacert",
                    files[0], "-o", os.devnull, "-w", "%{http_code}",
                    f"https://localhost:{web.port}{in_url(QUERY)}"]
            self.assertEqual(bed.run(curl).stdout, "200")
            self.assertEqual(bed.run([*curl, "-H", "x: " + "x" * 9000]).stdout,
                             "431")

    def test_registrar_down(self):
        gone = bed.Registrar()
        web = Web(gone)
        self.addCleanup(bed.stop, web.child)
        self.assertEqual(web.ask("/healthz")[0], 503)
        self.assertEqual(self.web.ask("/healthz")[0], 200)

    def test_options(self):
        """What would show PINs to others is refused at the start"""
        for words, why in (
                (["--server", "192.0.2.1@53", "--listen", "127.0.0.1@8080"],
                 "--tls"),
                (["--server", "127.0.0.1@53", "--listen", "0.0.0.0@8080"],
                 "--certificate")):
            got = bed.run([bed.program("e164-web"), *words], expect=2)
            self.assertIn(why, got.stderr)


class Played(unittest.TestCase):
    """The test plays the registrar."""

    def setUp(self):
        self.listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        self.listener.settimeout(bed.PATIENCE)
        self.pool = self.enterContext(concurrent.futures.ThreadPoolExecutor())

    def start(self, *words):
        web = Web(f"127.0.0.1@{self.listener.getsockname()[1]}", *words)
        self.addCleanup(lambda: self.assertEqual(bed.stop(web.child), 0))
        return web

    def serve(self, answer):
        """Answer one call in the background. The result is the request."""
        def run():
            with self.listener.accept()[0] as one:
                request = read_all(one)
                one.sendall(answer)
                return request
        return self.pool.submit(run)


class Upstream(Played):
    def test_client_is_named(self):
        """The registrar learns who asks. Only a proxy can name another one"""
        for words, client in (((), "127.0.0.1"), (
                ("--behind-proxy", "--name", "a.example"), "192.0.2.7")):
            web = self.start(*words)
            asked = self.serve(framed(QUERY))
            web.ask(in_url(QUERY), x_forwarded_for="192.0.2.1, 192.0.2.7",
                    x_forwarded_proto="https")
            self.assertEqual(asked.result()[16:20], socket.inet_aton(client))
        self.assertEqual(web.ask(in_url(QUERY), x_forwarded_for="192.0.2.7",
                                 x_forwarded_proto="http")[0], 403)

    def test_odd_proxy(self):
        """A page that came without TLS is not ours, and HTTP/1.0, nginx's
        default, cannot carry a stream"""
        web = self.start("--behind-proxy", "--name", "a.example")
        for origin, status in (("https://a.example", 200),
                               ("http://a.example", 403)):
            self.assertEqual(web.ask("/", origin=origin, x_forwarded_for="::1",
                                     x_forwarded_proto="https")[0], status)
        asked = post("/dns-stream", STREAM, framed(QUERY))
        got = self.start().raw(asked.replace(b"HTTP/1.1", b"HTTP/1.0"))
        self.assertEqual(got[9:12], b"505")

    def test_not_one_message(self):
        web = self.start()
        for answer, status in ((framed(QUERY) * 2, 406), (b"", 502),
                               (framed(QUERY)[:-1], 502)):
            self.serve(answer)
            self.assertEqual(web.ask(in_url(QUERY))[0], status)

    def test_cut_stream(self):
        """The client sees that a registrar has died within a message"""
        web = self.start()
        body = pathlib.Path(bed.scratch(), "body")
        body.write_bytes(framed(QUERY))
        for version, rest in itertools.product(
                ("--http1.1", "--http2-prior-knowledge"), (0, 1, 9)):
            self.serve(framed(QUERY) + framed(QUERY)[:rest])
            got = bed.run([bed.tool("curl"), "-s", "--noproxy", "*", version,
                           "-o", os.devnull, "-H", f"content-type: {STREAM}",
                           "--data-binary", f"@{body}",
                           f"http://127.0.0.1:{web.port}/dns-stream"],
                          expect=None)
            self.assertEqual(got.returncode == 0, rest == 0, (version, rest))

    def test_impostor(self):
        """A server with another key gets nothing: a request may have a PIN"""
        web = self.start("--tls", base64.b64encode(bytes(32)).decode())
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(*certificate())
        context.num_tickets = 0
        asked = self.pool.submit(web.ask, in_url(QUERY))
        with contextlib.suppress(ConnectionError, ssl.SSLError), \
                context.wrap_socket(self.listener.accept()[0], True) as one:
            self.assertEqual(one.recv(99), b"")
        self.assertEqual(asked.result()[0], 503)


@bed.slow
class Limits(Played):
    def test_slow_clients(self):
        """Clients that send or read too slowly lose their connections, and the
        server holds little for them"""
        web = self.start()
        head, body, deaf, eager = (self.enterContext(web.connect())
                                   for _ in range(4))
        head.sendall(b"GET / HTTP/1.1\r\n")
        body.sendall(post("/dns-query", MESSAGE, b"x", 12))
        deaf.sendall(post("/dns-stream", STREAM, framed(QUERY)))
        endless = self.serve(framed(bytes(60000)) * 2000)
        with self.assertRaises(ConnectionError):
            eager.sendall(b"HEAD / HTTP/1.1\r\nHost: localhost\r\n\r\n" * 2000000)
        self.assertIsInstance(endless.exception(), ConnectionError)
        for one in (head, body):
            self.assertEqual(read_all(one)[9:12], b"408")
        status = pathlib.Path(f"/proc/{web.child.pid}/status").read_text()
        self.assertLess(int(re.search(r"VmHWM:\s*(\d+)", status)[1]), 100000)

    def test_crowd(self):
        """Neither silent clients nor the unfinished requests of one host keep
        another one out"""
        for first in (b"", post("/dns-query", MESSAGE, b"", 12)):
            web = self.start()
            with contextlib.ExitStack() as crowd:
                for _ in range(600):
                    one = crowd.enter_context(web.connect("127.0.0.2"))
                    with contextlib.suppress(ConnectionError):
                        one.sendall(first)
                got = web.ask("/metrics")[1].decode()
                self.assertIn("\ne164d_up 0\n", got)  # nobody plays it
                self.assertLessEqual(
                    int(re.search(r"\ne164_web_clients (\d+)", got)[1]), 512)

    def test_greedy_host(self):
        """One host takes neither all space for bodies, nor all descriptors for
        calls to the registrar"""
        web = self.start()
        self.listener.listen(256)
        for count, request in (
                (9, post("/dns-stream", STREAM, bytes(1000000), 1 << 20)),
                (129, post("/dns-query", MESSAGE, QUERY))):
            with contextlib.ExitStack() as stack, \
                    selectors.DefaultSelector() as crowd:
                for _ in range(count):
                    one = stack.enter_context(web.connect("127.0.0.2"))
                    with contextlib.suppress(ConnectionError):
                        one.sendall(request)
                    crowd.register(one, selectors.EVENT_READ)
                first = crowd.select(bed.PATIENCE)[0][0].fileobj
                self.assertEqual(first.recv(12)[9:], b"503")
        self.listener.close()  # ends the calls

    def test_no_descriptors(self):
        """The server goes on when it has some again"""
        web = self.start()
        resource.prlimit(web.child.pid, resource.RLIMIT_NOFILE, (32, 32))
        with contextlib.ExitStack() as crowd:
            for _ in range(64):
                crowd.enter_context(web.connect())
            bed.until("a line in the log", lambda: "fd-exhausted" in
                      pathlib.Path(web.log).read_text())
        self.assertEqual(web.ask("/")[0], 200)

    def test_costly_key_exchange(self):
        """An unauthenticated client cannot choose a slow group for the
        handshake"""
        files = certificate()
        web = self.start("--certificate", files[0], "--private-key", files[1])

        def shake(curve):
            context = ssl.create_default_context(cafile=files[0])
            context.check_hostname = False
            context.set_ecdh_curve(curve)
            context.wrap_socket(socket.create_connection(
                (bed.LOOPBACK, web.port), bed.PATIENCE)).close()
        shake("prime256v1")
        self.assertRaises(ssl.SSLError, shake, "secp521r1")

    def test_renewal(self):
        """The old certificate serves until both new files are there"""
        files, new = certificate(), certificate()
        before, after = (pathlib.Path(one[0]).read_text() for one in (files, new))
        web = self.start("--certificate", files[0], "--private-key", files[1])
        address = ("127.0.0.1", web.port)
        os.rename(new[0], files[0])
        bed.until("a line in the log", lambda: "do not fit" in
                  pathlib.Path(web.log).read_text())
        self.assertEqual(ssl.get_server_certificate(address), before)
        os.rename(new[1], files[1])
        bed.until("the new certificate",
                  lambda: ssl.get_server_certificate(address) == after)
