"""e164d as a secondary transfers over TLS (RFC 9103). It checks the registrar before it sends a
query, and never falls back to plain TCP."""

import contextlib
import itertools
import pathlib
import re
import select
import socket
import socketserver
import ssl
import threading
import time
import unittest

from fixtures import cluster_fixture, fixture, secondary_fixture, wire
from fixtures.secondary_fixture import Secondary
from nameserver import test_tls

NUMBERS = "12015550123", "442079460123"
QUERIES = secondary_fixture.queries_for([fixture.ZONE, *secondary_fixture.names_around(NUMBERS)])
MARK = b"confidential"  # every route has it
UNTRUSTED = "primary-untrusted"
FAILED = "copy-transfer-failed"


class Primary:
    """An item of primary.addresses. By default it has the server's TLS port and pin."""

    def __init__(self, server, check=None, port=None):
        self.address = server.address
        check = check or f"tls-pin={server.status()['tls_pin']}"
        self.tls_words = f" tls-port={port or server.tls_port} {check}"


class Case(unittest.TestCase):
    """A registrar with listen.tls and two numbers."""

    def setUp(self):
        self.addCleanup(fixture.clean_up)
        self.cluster = cluster_fixture.Cluster(0)
        self.r1 = self.add_registrar("r1")
        self.key = secondary_fixture.transfer_key(self.r1)
        self.r1.ctl("carrier", "add", "1510")
        for number in NUMBERS:
            self.r1.ctl("allocate", f"+{number}", "--ocn", "1510")
        self.files = pathlib.Path(fixture.scratch())
        self.n_changes = 0
        self.change()

    def add_registrar(self, name, *words):
        port = fixture.free_port()
        registrar = self.cluster.add(name, *words, conf=f"  tls: [{fixture.LOOPBACK}@{port}]\n")
        registrar.tls_port = port
        return registrar

    def change(self):
        self.n_changes += 1
        for number in NUMBERS:
            self.r1.ctl("set", f"+{number}", f"route=sip:{self.n_changes}@{MARK.decode()}.example")

    def start(self, *primaries, cacert=None):
        secondary = Secondary(self.key, primaries, cacert=cacert).start()
        self.addCleanup(secondary.stop)
        return secondary

    def issue(self, name, issuer=None, host=None, days=30):
        """Make NAME.key, and NAME.crt for this host. Without a host, it is that of a CA."""
        extension = f"subjectAltName=DNS:{host}" if host else "basicConstraints=critical,CA:TRUE"
        signer = f"-CA {issuer}.crt -CAkey {issuer}.key" if issuer else f"-key {name}.key"
        for words in (
            f"req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN={name} "
            f"-keyout {name}.key -out csr -addext {extension}",
            f"x509 -req -in csr -copy_extensions copy -days {days} -out {name}.crt {signer}",
        ):
            fixture.run([fixture.tool("openssl"), *words.split()], cwd=self.files)
        return self.files / f"{name}.crt", self.files / f"{name}.key"

    def serve(self, handle, kind=socketserver.ThreadingTCPServer, port=None):
        """Give each request to `handle`, and return the port."""

        def quietly(request, client, _):
            with contextlib.suppress(OSError):
                handle(request, client)

        server = kind((fixture.LOOPBACK, port or fixture.free_port()), quietly)
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server.server_address[1]

    def impostor(self, *certificate, protocols=("dot",), version=ssl.TLSVersion.TLSv1_3):
        """A TLS server. Returns its port, and a list of what each client has sent it first."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(*certificate)
        context.maximum_version = version
        if protocols:
            context.set_alpn_protocols(protocols)
        received = []

        def handle(client, _):
            data = b""
            with contextlib.suppress(OSError):
                with context.wrap_socket(client, server_side=True) as stream:
                    data = stream.recv(4096)
            received.append(data)

        return self.serve(handle), received


class Tap:
    """Stands between a secondary and a registrar, and records all that crosses."""

    def __init__(self, test, registrar):
        self.registrar = registrar
        self.status = registrar.status
        self.polls, self.plain, self.tls = bytearray(), bytearray(), bytearray()
        port = test.serve(lambda client, _: self.relay(client, registrar.port, self.plain))
        test.serve(self.pass_poll, socketserver.ThreadingUDPServer, port)
        self.address = fixture.LOOPBACK, port
        self.tls_port = test.serve(
            lambda client, _: self.relay(client, registrar.tls_port, self.tls)
        )

    def pass_poll(self, request, client):
        query, own = request
        if answer := wire.ask_udp(self.registrar.address, query, 5):
            self.polls += query + answer
            own.sendto(answer, client)

    def relay(self, client, port, record):
        with socket.create_connection((fixture.LOOPBACK, port)) as far:
            while True:
                source = select.select([client, far], [], [])[0][0]
                if not (data := source.recv(65536)):
                    return
                record += data
                (far if source is client else client).sendall(data)


@fixture.slow
class Pins(Case):
    def test_no_zone_data_crosses_in_clear(self):
        tap = Tap(self, self.r1)
        secondary = self.start(tap)
        secondary.catch_up(self.r1)
        self.assertIn(MARK, tap.plain)  # so the tap would see it

        secondary.follow(Primary(tap))
        fixture.until("a handshake", lambda: tap.tls)
        tap.plain.clear()
        self.change()
        secondary.check_same(self.r1, QUERIES)
        for i in range(4):  # a full transfer of several TLS records, even when compressed
            rows = "".join(f"3361{i}{n:06},1510,N{n}\n" for n in range(0, 7000, 7))
            (self.files / "rows.csv").write_text(f"number,ocn,cnam\n{rows}")
            self.r1.ctl("import", self.files / "rows.csv")
        fresh = self.start(Primary(tap))
        for one in secondary, fresh:
            one.check_same(self.r1, QUERIES)
            self.assertEqual(one.events(FAILED), [])
        self.assertGreater(len(tap.tls), 2 * 16384)
        self.assertEqual(tap.plain, b"")
        self.assertNotIn(MARK, tap.tls + tap.polls)

    def test_a_man_in_the_middle_gets_no_query(self):
        """Nor does he get a plain transfer if he blocks the TLS port."""
        tap = Tap(self, self.r1)
        port, received = self.impostor(*self.issue("r1", host="r1"))
        secondary = self.start(Primary(tap, port=port))
        secondary.logs(UNTRUSTED, text="compare tls-pin with 'e164ctl status --verbose'")
        fixture.until("a second attempt", lambda: len(received) >= 2)
        self.assertEqual(set(received), {b""})

        secondary.follow(Primary(tap, port=fixture.free_port()))
        secondary.logs(FAILED, 1, "cannot connect over TLS at port")
        self.assertEqual(tap.plain, b"")
        self.assertIsNone(secondary.serial())

    def test_only_tls_13_with_dot_gets_a_query(self):
        """These servers have the right key."""
        pem = f"{self.r1.state}/tls.pem"
        secondary = None
        for flaw in {"version": ssl.TLSVersion.TLSv1_2}, {"protocols": ()}, {}:
            port, received = self.impostor(pem, **flaw)
            if secondary:
                secondary.follow(Primary(self.r1, port=port))
            else:
                secondary = self.start(Primary(self.r1, port=port))
            fixture.until("an attempt", lambda: received)
            self.assertEqual(received[0] == b"", bool(flaw), flaw)
            if flaw:
                secondary.logs(FAILED, text=f"TLS 1.3 failed at port {port}")
        self.assertIn("the port of the registrar's listen.tls", secondary.events(FAILED)[0])
        secondary.follow(Primary(self.r1, port=self.r1.tls_port))
        secondary.catch_up(self.r1)

    def test_the_command_line_sets_and_checks_pins(self):
        """As in a container."""
        config = Secondary(self.key, [self.r1]).config
        check = [fixture.program("e164d"), "--config", config, "--check", "--set"]
        two = ", ".join(f"192.0.2.{i}:53{Primary(self.r1).tls_words}" for i in (1, 2))
        fixture.run([*check, f"primary.addresses=[{two}]"])
        said = fixture.run([*check, f"primary.addresses=[{two}, 192.0.2.3:53]"], expect=1).stderr
        self.assertRegex(said, "'192.0.2.3:53' differs .* tls-port=853 tls-pin=PIN")
        pin = re.search(r"(?i)TLS pin:? +(\S+)", self.r1.ctl("status", "--verbose").stdout)[1]
        three = f"primary.addresses=[{two}, 192.0.2.3:53 tls-port=853 tls-pin={pin}]"
        fixture.run([*check, three])
        self.assertEqual(pin, self.r1.status()["tls_pin"])

        check += [f"primary.cacert={self.issue('ca')[0]}", "--set"]
        said = fixture.run([*check, three], expect=1).stderr
        advised = re.search("unused without a tls-name: .* as in '(.*)'", said)[1]
        fixture.run([*check, f"primary.addresses=[{advised}]"])

    def test_a_wrong_pin_shows_before_the_registrar_is_needed(self):
        r2 = self.add_registrar("r2", "--learner")
        wrong = Primary(r2, f"tls-pin={test_tls.another(r2.status()['tls_pin'])}")
        secondary = self.start(Primary(self.r1))
        secondary.catch_up(self.r1)
        secondary.follow(Primary(self.r1), wrong)
        secondary.logs(UNTRUSTED, text=f":{r2.port} ")

    def test_a_replaced_registrar_needs_its_new_pin(self):
        old = self.add_registrar("r2", "--learner")
        secondary = self.start(Primary(self.r1), Primary(old))
        secondary.catch_up(self.r1)
        old.stop()
        self.r1.ctl("member", "remove", "r2")
        secondary.logs("primary-unreachable")
        new = cluster_fixture.registrar("r3")
        new.port, new.address, new.tls_port = old.port, old.address, old.tls_port
        new.write_config(
            f"  peer: {fixture.LOOPBACK}@{new.peer_port}\n"
            f"  tls: [{fixture.LOOPBACK}@{new.tls_port}]\n"
        )
        self.cluster.admit(new, "--learner")
        secondary.logs(UNTRUSTED, text=f":{new.port} ")
        self.change()
        secondary.check_same(self.r1, QUERIES)

        secondary.primaries = Primary(self.r1), Primary(new)
        secondary.write_config()
        self.assertEqual(secondary.ctl("reload").stdout, "primary.addresses changed\n")
        secondary.follow(Primary(new))
        self.change()
        secondary.check_same(self.r1, QUERIES)
        self.assertEqual(len(secondary.events("copy-loaded")), 1)


@fixture.slow
class Certificates(Case):
    def install(self, certificate, key):
        self.r1.write_config(
            f"  peer: {fixture.LOOPBACK}@{self.r1.peer_port}\n"
            f"  tls: [{fixture.LOOPBACK}@{self.r1.tls_port}]\n"
            f"tls:\n  certificate: {certificate}\n  key: {key}\n"
        )
        self.r1.ctl("reload")

    def test_a_name_survives_a_renewal_and_a_pin_does_not(self):
        cacert, _ = self.issue("ca")
        self.install(*self.issue("first", "ca", "r1.example"))
        by_name = self.start(Primary(self.r1, "tls-name=r1.example."), cacert=cacert)
        by_pin = self.start(Primary(self.r1))
        for secondary in by_name, by_pin:
            secondary.catch_up(self.r1)
        self.install(*self.issue("second", "ca", "r1.example"))
        self.change()
        by_name.check_same(self.r1, QUERIES)
        self.assertEqual(by_name.events(UNTRUSTED), [])
        by_pin.logs(UNTRUSTED).follow(Primary(self.r1))
        by_pin.check_same(self.r1, QUERIES)

    def test_a_wrong_certificate_gets_no_query(self):
        cacert, _ = self.issue("ca")
        self.issue("other-ca")
        secondary = self.start(Primary(self.r1, "tls-name=r1.example"), cacert=cacert)
        secondary.logs(UNTRUSTED, text="signed certificate")
        for certificate, why in (
            (self.issue("foreign", "other-ca", "r1.example"), "unable to get local issuer"),
            (self.issue("r1.example", "ca", "r2.example"), "hostname mismatch"),
            (self.issue("expired", "ca", "r1.example", days=0), "has expired"),
        ):
            port, received = self.impostor(*certificate)
            secondary.follow(Primary(self.r1, "tls-name=r1.example", port))
            secondary.logs(UNTRUSTED, text=why)
            self.assertEqual(set(fixture.until("an attempt", lambda: received)), {b""})

    def test_the_ca_file_is_checked_and_read_again(self):
        """It may hold a registrar's self-signed certificate."""
        cacert, _ = self.issue("ca")
        secondary = self.start(Primary(self.r1, "tls-name=r1"), cacert=cacert).logs(UNTRUSTED)
        check = [fixture.program("e164d"), "--config", secondary.config, "--check"]
        for spoil, why in (
            (lambda: cacert.write_text("text\n"), "must contain certificates"),
            (cacert.unlink, "No such file"),
        ):
            spoil()
            for done in fixture.run(check, expect=1), secondary.ctl("reload", expect=1):
                self.assertRegex(done.stderr, f"'primary.cacert': .*{why}")
        pem = f"{self.r1.state}/tls.pem"
        fixture.run([fixture.tool("openssl"), "x509", "-in", pem, "-out", cacert])
        fixture.run(check)
        secondary.ctl("reload")
        secondary.check_same(self.r1, QUERIES)


def stall(client):
    while client.recv(4096):
        pass


def drip(client):
    """Begin a TLS record, and send the rest too slowly."""
    client.sendall(b"\x16\x03\x03\x10\x00")
    while True:
        client.sendall(b"\0")
        time.sleep(0.2)


class Stalls(Case):
    def bad_primary(self, behave):
        """It answers polls. Returns it, and an event that a connection sets."""
        is_connected = threading.Event()

        def handle(client, _):
            is_connected.set()
            behave(client)

        return Primary(Tap(self, self.r1), port=self.serve(handle)), is_connected

    def test_it_stops_during_a_handshake(self):
        """If it waited for the handshake's timeout, it would log a failed transfer."""
        primary, is_connected = self.bad_primary(stall)
        secondary = Secondary(self.key, [primary]).start()
        self.assertTrue(is_connected.wait(fixture.PATIENCE))
        secondary.stop()
        self.assertEqual(secondary.events(FAILED), [])

    @fixture.slow
    def test_a_bad_handshake_does_not_keep_it_from_the_others(self):
        megabytes = []

        def flood(client):
            """Send HelloRequest messages, which a client ignores during a handshake."""
            for i in itertools.count():
                megabytes.append(i)
                client.sendall((b"\x16\x03\x03\x40\x00" + bytes(0x4000)) * 64)

        bad = [self.bad_primary(behave)[0] for behave in (stall, drip, flood)]
        secondary = self.start(*bad, Primary(self.r1))
        secondary.check_same(self.r1, QUERIES)
        for primary in bad:
            secondary.logs(FAILED, text=f":{primary.address[1]} ")
        self.assertLess(max(megabytes), 32)  # no more than fits into the sockets' buffers
        self.change()
        secondary.check_same(self.r1, QUERIES)

    @fixture.slow
    def test_a_dripping_transfer_does_not_keep_it_from_the_others(self):
        """This server has the right key."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(f"{self.r1.state}/tls.pem")
        context.set_alpn_protocols(["dot"])
        primary, _ = self.bad_primary(lambda one: drip(context.wrap_socket(one, server_side=True)))
        secondary = self.start(primary, Primary(self.r1))
        secondary.logs(FAILED, text="cannot read over TLS").check_same(self.r1, QUERIES)
