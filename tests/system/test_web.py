"""e164-web: its contract with browsers and other clients."""

import base64
import os
import socket
import struct
import unittest
import urllib.request

import dns.message
import dns.query
import dns.rdatatype

import bed
import update_bed as ub

QUERY = dns.message.make_query(bed.ZONE, "SOA", use_edns=False, id=0).to_wire()
MESSAGE = "application/dns-message"
STREAM = "application/octet-stream"


class Web:
    """An e164-web in front of a registrar."""

    def __init__(self, registrar, *words):
        self.port = bed.free_port()
        self.log = os.path.join(registrar.directory, f"web-{self.port}")
        self.child = bed.spawn(
            [bed.program("e164-web"), "--server",
             f"{registrar.address[0]}@{registrar.address[1]}", "--listen",
             f"127.0.0.1@{self.port}", *words], self.log)
        bed.until("e164-web listens", self.is_there, child=self.child,
                  log=self.log)

    def is_there(self):
        with socket.socket() as one:
            return one.connect_ex(("127.0.0.1", self.port)) == 0

    def raw(self, data):
        """What comes back for some bytes, to the end."""
        with socket.create_connection(("127.0.0.1", self.port), 20) as one:
            one.sendall(data)
            one.shutdown(socket.SHUT_WR)
            got = b""
            while more := one.recv(65536):
                got += more
            return got

    def ask(self, path, body=None, **headers):
        """Status and body."""
        asked = urllib.request.Request(f"http://127.0.0.1:{self.port}{path}",
                                       body, headers={
                                           name.replace("_", "-"): value
                                           for name, value in headers.items()})
        try:
            with urllib.request.urlopen(asked, timeout=20) as got:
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
        """RFC 8484: by POST and by GET; a change by GET would be logged"""
        status, answer = self.web.ask("/dns-query", QUERY,
                                      content_type=MESSAGE)
        self.assertEqual((status, answer[:2]), (200, QUERY[:2]))
        coded = base64.urlsafe_b64encode(QUERY).rstrip(b"=").decode()
        self.assertEqual(self.web.ask(f"/dns-query?dns={coded}"),
                         (200, answer))
        change = bytearray(QUERY)
        change[2] |= 5 << 3
        coded = base64.urlsafe_b64encode(change).rstrip(b"=").decode()
        self.assertEqual(self.web.ask(f"/dns-query?dns={coded}")[0], 403)

    def test_refusals(self):
        for status, path, body, headers in (
                (400, "/dns-query", None, {}),
                (400, "/dns-query", b"short", {"content_type": MESSAGE}),
                (415, "/dns-query", QUERY, {"content_type": "text/plain"}),
                (413, "/dns-query", bytes(65536), {"content_type": MESSAGE}),
                (400, "/dns-stream", QUERY, {"content_type": STREAM}),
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
        """A transfer comes as a whole; a registrar that dies is seen"""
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

    def test_more_than_one_message(self):
        asked = dns.message.make_query(bed.ZONE, "SOA").to_wire()
        status, _ = self.web.ask("/dns-query", asked + bytes(9000),
                                 content_type=MESSAGE)
        self.assertIn(status, (200, 502))  # one answer, whatever it says

    def test_http2(self):
        """kdig speaks HTTP/2 over TLS, and asks for the certificate"""
        files = [os.path.join(self.registrar.directory, name)
                 for name in ("web.pem", "web.key")]
        bed.run([bed.tool("openssl"), "req", "-x509", "-newkey", "ec",
                 "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj",
                 "/CN=localhost", "-out", files[0], "-keyout", files[1]])
        web = Web(self.registrar, "--certificate", files[0], "--private-key",
                  files[1])
        self.addCleanup(bed.stop, web.child)
        got = bed.run([bed.tool("kdig"), "@127.0.0.1", "-p", str(web.port),
                       "+https=/dns-query", "+short", bed.ZONE, "SOA"]).stdout
        self.assertIn("hostmaster", got)

    def test_registrar_away(self):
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
