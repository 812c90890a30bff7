"""An option that names what to trust replaces the system's authorities. The server in these tests
has a certificate that only the system trusts. The clients run in a mount namespace of their own,
where /etc/ssl/certs holds nothing but the server's authority."""

import shutil

from fixtures import fixture, namespaces
from fixtures.secondary_fixture import Secondary
from nameserver import test_secondary_tls as tls
from porting.test_notify import NOTIFY

WRONG_PIN = "A" * 43 + "="


class Trust(tls.Case):
    def setUp(self):
        self.unshare = namespaces.unshare("--mount")
        super().setUp()
        self.public, _ = self.issue("public")
        self.private, _ = self.issue("private")
        self.port, self.received = self.impostor(
            *self.issue("server", "public", "localhost"), protocols=("dot", "http/1.1")
        )
        self.system = self.files / "system"
        self.system.mkdir()
        shutil.copy(self.public, self.system / "ca-certificates.crt")
        fixture.run([fixture.tool("openssl"), "rehash", self.system])

    def isolated(self, program, *words):
        script = f'mount --bind {self.system} /etc/ssl/certs; exec "$@"'
        unshare = [*self.unshare, "sh", "-ec", script, "sh"]
        return [*unshare, NOTIFY if program == "e164-notify" else fixture.program(program), *words]

    def sends_request(self, *options):
        """Whether e164ctl sends anything after the handshake."""
        self.received.clear()
        words = "--server", f"https://localhost:{self.port}", *options, "status"
        fixture.run(self.isolated("e164ctl", *words), expect=1)
        return any(fixture.until("an attempt", lambda: self.received))

    def test_e164ctl_trusts_the_system_only_by_default(self):
        self.assertFalse(self.sends_request("--cacert", self.private))
        self.assertFalse(self.sends_request("--pin-sha256", WRONG_PIN))
        self.assertFalse(self.sends_request("--cacert", self.public, "--pin-sha256", WRONG_PIN))
        self.assertTrue(self.sends_request("--cacert", self.public))
        self.assertTrue(self.sends_request())

    def test_the_notifier_trusts_the_system_only_by_default(self):
        def run(*options):
            self.received.clear()
            child = fixture.spawn(
                self.isolated(
                    "e164-notify",
                    *("--server", f"https://localhost:{self.port}", "--key", key),
                    *("--dry-run", "--once", "--webhook", "http://localhost", key),
                    *options,
                ),
                self.files / "log",
            )
            has_sent = any(fixture.until("an attempt", lambda: self.received))
            return "sends" if has_sent and fixture.stop(child) else child.wait(fixture.PATIENCE)

        key = self.files / "key"
        key.write_text(self.key)
        self.assertEqual(run("--cacert", self.private), 1)
        self.assertIn("is not trusted", (self.files / "log").read_text())
        self.assertEqual(run("--pin-sha256", WRONG_PIN), 1)
        self.assertEqual(run("--cacert", self.public, "--pin-sha256", WRONG_PIN), 1)
        self.assertEqual(run("--cacert", self.public), "sends")
        self.assertEqual(run(), "sends")

    def test_a_secondary_never_trusts_the_system(self):
        for check, cacert in ("tls-name=localhost", self.private), (f"tls-pin={WRONG_PIN}", None):
            self.received.clear()
            primary = tls.Primary(self.r1, check, self.port)
            secondary = Secondary(self.key, [primary], cacert=cacert)
            secondary.child = fixture.spawn(
                self.isolated("e164d", "--config", secondary.config), secondary.log
            )
            self.assertFalse(any(fixture.until("an attempt", lambda: self.received)), check)
            secondary.logs(tls.UNTRUSTED).stop()
