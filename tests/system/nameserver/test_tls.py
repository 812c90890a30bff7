"""DNS over TLS (RFC 7858) with stock clients: queries, transfers, and PINs from
machines that are not the registrar's own."""

import pathlib
import socket
import ssl
import unittest

import dns.edns
import dns.message
import dns.tsig

from fixtures import fixture, hosts, stock, update_fixture
from telephony import test_enum

ELSEWHERE = "192.0.2.1"  # an address that is not loopback

# An UPDATE that sets a PIN; prints the rcode.
SET_PIN = """
import ssl, sys
sys.path.insert(0, sys.argv[1])
import dns.query, dns.rcode
from fixtures import fixture, update_fixture
how, address, port, key = sys.argv[2:]
made = update_fixture.message(update_fixture.Key.of_file(key))
made.add("5.5.5.1.0.2.1", 300, "TXT", "ocn=1510")
made.add("_pin.5.5.5.1.0.2.1", 0, "TXT", "493821")
if how == "tls":
    context = ssl.create_default_context()
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    answer = dns.query.tls(made, address, 20, int(port), ssl_context=context)
else:
    answer = dns.query.tcp(made, address, 20, int(port))
print(dns.rcode.to_text(answer.rcode()))
"""


TLS_PORT = 853


def pin_of(registrar):
    """What clients may pin; the log says the same."""
    pin = registrar.status()["tls_pin"]
    if f"pin its key: {pin}" not in registrar.log_text():
        raise fixture.Failure(f"the log has another pin than {pin}")
    return pin


def another(pin):
    return ("A" if pin[0] != "A" else "B") + pin[1:]


class Registrar(fixture.Registrar):
    """With listen.tls."""

    def __init__(self, address=fixture.LOOPBACK):
        self.tls_port = fixture.free_port()
        super().__init__(extra=f"  tls: [{address}@{self.tls_port}]\n")


class Tls(unittest.TestCase):
    def setUp(self):
        self.registrar = Registrar()
        self.registrar.init("--ns", "ns1=127.0.0.1")
        self.registrar.start()

    def tearDown(self):
        self.registrar.stop()

    def test_costly_key_exchange(self):
        """An unauthenticated client cannot choose a slow group for the
        handshake."""

        def shake(curve):
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.check_hostname = False
            context.verify_mode = ssl.CERT_NONE
            context.set_ecdh_curve(curve)
            context.wrap_socket(
                socket.create_connection(
                    (fixture.LOOPBACK, self.registrar.tls_port), fixture.PATIENCE
                )
            ).close()

        shake("prime256v1")
        self.assertRaises(ssl.SSLError, shake, "secp521r1")

    def kdig(self, pin, *words):
        return fixture.run(
            [
                fixture.tool("kdig"),
                "@127.0.0.1",
                "-p",
                str(self.registrar.tls_port),
                "+tls",
                f"+tls-pin={pin}",
                *words,
            ],
            expect=None,
        ).stdout

    def test_query_with_pinned_key(self):
        right = pin_of(self.registrar)
        self.assertIn("status: NOERROR", self.kdig(right, fixture.ZONE, "SOA"))
        self.assertNotIn("status:", self.kdig(another(right), fixture.ZONE, "SOA"))

    def test_padding(self):
        """Every kind of answer to a padded message is padded to 468 bytes, but
        only over TLS."""
        key = update_fixture.authority(self.registrar)
        wrong = dns.tsig.Key(key.name, b"another secret", key.algorithm)
        self.registrar.ctl("pool", "open", "1201")
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE

        def length(message, ring, is_padded, is_tls):
            message.use_edns(0, payload=512, options=[dns.edns.GenericOption(12, b"")] * is_padded)
            if ring:
                message.use_tsig(ring)
            one = socket.create_connection(
                (fixture.LOOPBACK, self.registrar.tls_port) if is_tls else self.registrar.address,
                fixture.PATIENCE,
            )
            with context.wrap_socket(one) if is_tls else one as stream:
                data = message.to_wire()
                stream.sendall(len(data).to_bytes(2, "big") + data)
                with stream.makefile("rb") as answers:
                    n = int.from_bytes(answers.read(2), "big")
                    self.assertEqual(len(answers.read(n)), n)
                return n

        ask = dns.message.make_query
        for message, ring in (
            (ask(fixture.ZONE, "SOA"), None),
            (ask("other.example", "SOA"), None),
            (ask(fixture.ZONE, "SOA"), key.ring),
            (ask(fixture.ZONE, "SOA"), wrong),
            (ask(f"1.0.2.1.w.{fixture.ZONE}", "TXT"), key.ring),
            (ask(fixture.ZONE, "AXFR"), key.ring),
            (update_fixture.message(), None),
            (update_fixture.message(), key.ring),
            (update_fixture.message(), wrong),
        ):
            with self.subTest(message=message.question, ring=ring):
                plain = length(message, ring, False, True)
                self.assertEqual(length(message, ring, True, False), plain)
                self.assertEqual(length(message, ring, True, True), -(-(plain + 4) // 468) * 468)

    def test_transfer_is_the_same(self):
        zones = []
        for options in ([str(self.registrar.port)], [str(self.registrar.tls_port), "+tls"]):
            done = fixture.run(
                [
                    fixture.tool("dig"),
                    "@127.0.0.1",
                    "-k",
                    self.registrar.state + "/authority.key",
                    fixture.ZONE,
                    "AXFR",
                    "+noall",
                    "+answer",
                    "-p",
                    *options,
                ]
            )
            zones.append([line for line in done.stdout.splitlines() if "TSIG" not in line])
        self.assertGreater(len(zones[0]), 3)
        self.assertEqual(zones[0], zones[1])


class StrictBind(stock.Bind):
    """A secondary that authenticates its primary (RFC 9103)."""

    def __init__(self, registrar, authority, name):
        key = registrar.ctl("key", "add", name, "--role", "transfer").stdout
        page = pathlib.Path(fixture.Options.top, "doc/reference/secondary-rules.md").read_text()
        lines = page.split("```text\n")[1].split("```")[0]
        for old, new in (
            ("192.0.2.1 port 853", f"127.0.0.1 port {registrar.tls_port}"),
            ('"r1"', f'"{name}"'),
            ('"secondary"', f'"{name}"'),
            ("r1.crt", authority),
        ):
            lines = lines.replace(old, new)
        self.extra = (
            f'{key}{lines}zone "{fixture.ZONE}" '
            "{ type secondary; primaries { registrars; }; };\n"
        )
        super().__init__(None)

    def conf(self):
        return super().conf().partition('zone "')[0] + self.extra


@fixture.slow
class Certificates(unittest.TestCase):
    """Clients that authenticate the registrar by name."""

    def setUp(self):
        self.registrar = Registrar()
        self.registrar.init("--ns", "ns1=127.0.0.1")
        self.addCleanup(self.registrar.start().stop)
        self.openssl("x509", "-in", "state/tls.pem", "-out", "r1.crt")
        self.issue("root")
        self.issue("middle", "root")

    def path(self, name):
        return f"{self.registrar.directory}/{name}"

    def openssl(self, *words):
        return fixture.run([fixture.tool("openssl"), *words], cwd=self.registrar.directory).stdout

    def issue(self, name, issuer=None, days=30):
        """Makes NAME.key, and NAME.crt with the issuer's certificate."""
        self.openssl(
            "req",
            "-new",
            "-newkey",
            "ec",
            "-pkeyopt",
            "ec_paramgen_curve:P-256",
            "-nodes",
            "-subj",
            f"/CN={name}",
            "-keyout",
            f"{name}.key",
            "-out",
            "csr",
            "-addext",
            f"subjectAltName=DNS:{name}" if "." in name else "basicConstraints=critical,CA:TRUE",
        )
        self.openssl(
            "x509",
            "-req",
            "-in",
            "csr",
            "-copy_extensions",
            "copy",
            "-days",
            str(days),
            "-out",
            f"{name}.crt",
            *(
                ["-CA", f"{issuer}.crt", "-CAkey", f"{issuer}.key"]
                if issuer
                else ["-key", f"{name}.key"]
            ),
        )
        if issuer:
            with open(self.path(f"{name}.crt"), "a") as out:
                out.write(self.openssl("x509", "-in", f"{issuer}.crt"))

    def configure(self, certificate, key):
        self.registrar.write_config(
            f"  tls: [127.0.0.1:{self.registrar.tls_port}]\n"
            f"tls:\n  certificate: {self.path(certificate)}\n"
            f"  key: {self.path(key)}\n"
        )

    def check_conf(self, expect):
        return fixture.run(
            [fixture.program("e164d"), "--config", self.registrar.config, "--check"], expect=expect
        ).stderr

    def is_trusted(self, authority, name):
        return (
            "status: NOERROR"
            in fixture.run(
                [
                    fixture.tool("kdig"),
                    "@127.0.0.1",
                    "-p",
                    str(self.registrar.tls_port),
                    f"+tls-ca={self.path(authority)}",
                    f"+tls-hostname={name}",
                    "+timeout=20",
                    fixture.ZONE,
                    "SOA",
                ],
                expect=None,
            ).stdout
        )

    def test_chain(self):
        """A reload applies a chain and its renewal, and refuses bad files. The
        pin is that of the chain."""
        registrar, name = self.registrar, "ns1.example"
        pin = pin_of(registrar)
        self.assertRegex(
            self.openssl("x509", "-in", "r1.crt", "-text"),
            "DNS:r1, .*IP Address:127.0.0.1, DNS:localhost\n",
        )
        self.assertTrue(self.is_trusted("r1.crt", "r1"))
        self.assertFalse(self.is_trusted("r1.crt", "r2"))
        self.issue(name, "middle", days=2)
        self.configure(f"{name}.crt", f"{name}.key")
        registrar.ctl("reload")
        self.assertIn("certificate expires in", registrar.ctl("check", expect=None).stdout)
        self.issue(name, "middle")
        self.assertEqual(registrar.ctl("reload").stdout, "the certificate changed\n")
        self.assertNotIn("certificate expires in", registrar.ctl("check", expect=None).stdout)
        self.assertNotEqual(registrar.status()["tls_pin"], pin)
        fixture.run(
            [
                fixture.tool("kdig"),
                "@127.0.0.1",
                "-p",
                str(registrar.tls_port),
                f"+tls-pin={registrar.status()['tls_pin']}",
                fixture.ZONE,
                "SOA",
            ]
        )

        self.issue("old.example", "middle", days=0)
        for certificate, key, why, code in (
            ("missing", "root.key", "missing: No such file", 1),
            ("csr", "root.key", "must contain a certificate", 1),
            (f"{name}.crt", "root.key", "key that matches", 1),
            ("old.example.crt", "old.example.key", "has expired", 0),
        ):
            self.configure(certificate, key)
            self.assertIn(why, self.check_conf(code))
            self.assertIn(why, registrar.ctl("reload", expect=1).stderr)
        self.assertTrue(self.is_trusted("root.crt", name))

        registrar.stop()
        registrar.start()  # an expired certificate does not stop the service
        registrar.ctl("reload")
        self.assertIn("certificate has expired", registrar.ctl("check", expect=2).stdout)
        self.issue("old.example", "middle")
        registrar.ctl("reload")
        self.assertNotIn("has expired", registrar.ctl("check", expect=None).stdout)
        self.assertTrue(self.is_trusted("root.crt", "old.example"))

    def test_names_follow_the_configuration(self):
        """The self-signed certificate changes only if an address is replaced, or if the
        operator asks for it. Its key never does."""
        registrar = self.registrar

        def is_new_with(*hosts):
            registrar.stop()
            addresses = ", ".join(f"127.0.0.{host}:{registrar.tls_port}" for host in hosts)
            registrar.write_config(f"  tls: [{addresses}]\n")
            registrar.start()
            old = self.openssl("x509", "-in", "r1.crt")
            self.openssl("x509", "-in", "state/tls.pem", "-out", "r1.crt")
            return self.openssl("x509", "-in", "r1.crt") != old

        pin = pin_of(registrar)
        self.assertIn("unchanged", registrar.ctl("certificate", "reissue").stdout)
        self.assertFalse(is_new_with(1))
        self.assertFalse(is_new_with(1, 12))
        self.assertTrue(self.is_trusted("r1.crt", "r1"))
        self.assertIn(
            "lacks 127.0.0.12: run 'e164ctl certificate reissue'",
            registrar.ctl("check", expect=None).stdout,
        )
        self.assertNotIn("certificate-reissued", registrar.log_text())
        registrar.ctl("certificate", "reissue")
        self.assertIn("no corruption", registrar.ctl("scrub").stdout)
        self.assertTrue(is_new_with(12, 1))
        self.assertNotIn("[certificate]", registrar.ctl("check", expect=None).stdout)
        # A removal and a later addition are no replacement.
        self.assertFalse(is_new_with(1))
        self.assertFalse(is_new_with(1, 3))
        self.assertTrue(is_new_with(2, 3))
        self.assertRegex(registrar.log_text(), "certificate-reissued.*127.0.0.2 127.0.0.3")
        self.assertEqual(pin_of(registrar), pin)

    def test_bind_transfers(self):
        """With the registrar's own certificate, and with a chain."""
        StrictBind(self.registrar, self.path("r1.crt"), "r1").start().stop()
        self.issue("ns1.example", "middle")
        self.configure("ns1.example.crt", "ns1.example.key")
        self.registrar.ctl("reload")
        StrictBind(self.registrar, self.path("root.crt"), "ns1.example").start().stop()


class Elsewhere(unittest.TestCase):
    """In a network namespace with an address that is not loopback."""

    def test_pins_travel_over_tls_only(self):
        registrar = Registrar(ELSEWHERE)
        with open(registrar.config) as text:
            conf = text.read()
        with open(registrar.config, "w") as text:
            text.write(conf.replace("dns: [127.0.0.1", "dns: [" + ELSEWHERE))
        space = test_enum.Namespace(registrar.directory)
        fixture.run(
            [*space.enter, fixture.tool("ip"), "address", "add", ELSEWHERE + "/32", "dev", "lo"]
        )
        registrar.init("--ns", "ns1=" + ELSEWHERE)
        registrar.child = fixture.spawn(
            [*space.enter, fixture.program("e164d"), "--config", registrar.config], registrar.log
        )
        registrar.ctl("wait")
        registrar.ctl("pool", "open", "1201")
        registrar.ctl("key", "add", "k", "--role", "carrier", "--ocn", "1510")
        for how, port, expected in (
            ("tcp", registrar.port, "REFUSED"),
            ("tls", registrar.tls_port, "NOERROR"),
        ):
            done = fixture.run(
                [
                    *space.enter,
                    "/usr/bin/python3",
                    "-c",
                    SET_PIN,
                    f"{fixture.Options.top}/tests/system",
                    how,
                    ELSEWHERE,
                    str(port),
                    registrar.state + "/authority.key",
                ]
            )
            self.assertEqual(done.stdout.strip(), expected)
        registrar.stop()
        space.close()


class Carriers(unittest.TestCase):
    """e164ctl over HTTPS, on another host than the registrar's."""

    def setUp(self):
        self.network = hosts.Network(1)
        self.addCleanup(self.network.close)
        (self.registrar,) = self.network.members
        self.registrar.stop()
        with open(self.registrar.config) as text:
            conf = text.read()
        with open(self.registrar.config, "w") as text:
            text.write(
                conf.replace("listen:\n", f"listen:\n  https: [{self.registrar.ip}@{TLS_PORT}]\n")
            )
        self.registrar.start()
        self.registrar.ctl("pool", "open", "1201")
        for ocn in ("1510", "5678"):
            made = self.registrar.ctl("key", "add", ocn, "--role", "carrier", "--ocn", ocn)
            with open(self.path(ocn), "w") as out:
                out.write(made.stdout)

    def path(self, ocn):
        return f"{self.registrar.directory}/{ocn}.key"

    def carrier(self, ocn, scheme, pin, *words, **options):
        return fixture.run(
            [
                fixture.program("e164ctl"),
                "--server",
                f"{scheme}://{self.registrar.ip}:{TLS_PORT}",
                "--key",
                self.path(ocn),
                "--pin-sha256",
                pin,
                *words,
            ],
            **options,
        )

    def test_port_with_a_pin_from_elsewhere(self):
        pin = self.registrar.status()["tls_pin"]
        port = ("port", "12015550123", "--pin-file", "-")
        self.carrier(
            "1510", "https", pin, "allocate", "12015550123", "--new-pin-file", "-", input="493821\n"
        )
        for scheme, key, code, why in (
            ("http", pin, 2, "plain HTTP"),
            ("https", another(pin), 1, "pinned"),
        ):
            self.assertIn(
                why, self.carrier("5678", scheme, key, *port, input="493821\n", expect=code).stderr
            )
        self.carrier("5678", "https", pin, *port, input="493821\n")
