"""Registrars that know each other by host name. Each process gets the test's own /etc/hosts, in
a mount namespace."""

import json
import os
import pathlib
import unittest

from fixtures import cluster_fixture, fixture, namespaces

DOMAIN = ".".join(["a" * 63] * 3 + ["b" * 58])  # "r1." before it makes the longest name


class Named(fixture.Registrar):
    def __init__(self, name, etc):
        super().__init__(name=name)
        self.etc = etc
        self.hosts = etc / "hosts"
        self.peer_port = fixture.free_port()
        self.endpoint = f"{name}.{DOMAIN}:{self.peer_port}"

    def move(self, address):
        self.write_config(f"  peer: '{address}@{self.peer_port}'\nadvertise: {self.endpoint}\n")

    def isolated(self, *words):
        return [
            *namespaces.unshare("--mount"),
            "sh",
            "-ec",
            f"mount --bind {self.hosts} /etc/hosts; "
            f'mount --bind {self.etc}/nsswitch.conf /etc/nsswitch.conf; exec "$@"',
            "sh",
            "env",
            "RESOLV_MULTI=on",
            *words,
        ]

    def launch(self, env=None):
        self.child = fixture.spawn(
            self.isolated(fixture.program("e164d"), "--config", self.config),
            self.log,
            env={**os.environ, **(env or {})},
        )
        return self

    def join(self, invitation, expect=0):
        return fixture.run(
            self.isolated(
                fixture.program("e164ctl"),
                "--config",
                self.config,
                "join",
                "--invitation",
                invitation,
            ),
            expect=expect,
        )

    def addresses(self):
        return [
            row["address"]
            for row in json.loads(self.ctl("member", "list", "--json").stdout)["items"]
        ]


@fixture.slow
class HostNames(unittest.TestCase):
    def setUp(self):
        self.etc = pathlib.Path(fixture.scratch())
        (self.etc / "nsswitch.conf").write_text("hosts: files\n")
        self.publish()
        self.cluster = cluster_fixture.Cluster(0)
        self.r1, self.r2 = self.cluster.members = Named("r1", self.etc), Named("r2", self.etc)
        self.r1.move("127.0.1.1")
        self.r2.move("127.0.1.2")
        self.r1.init()
        self.r1.start()
        invitation = self.r1.ctl("member", "invite", "r2").stdout.strip()
        self.assertIn("cannot resolve the name", self.r2.join(invitation, expect=3).stderr)
        self.publish(r1="127.0.1.1", r2="127.0.1.2")
        self.r2.join(invitation)
        self.r2.start()
        self.addCleanup(self.cluster.stop)

    def publish(self, **addresses):
        """Each name first has two addresses at which nobody listens."""
        (self.etc / "hosts").write_text(
            "".join(
                f"{one} {name}.{DOMAIN}\n"
                for name, address in addresses.items()
                for one in ("::1", "127.0.0.1", address)
            )
        )

    def assert_working(self):
        self.cluster.leader()
        self.r2.ctl("key", "add", "proof", "--role", "reader")
        self.cluster.settle()

    def test_all_move(self):
        """Rule: registrars that restart at new addresses find each other, even if their names
        are unknown at first, and outdated after that."""
        self.cluster.stop()
        self.publish()
        for number, one in enumerate(self.cluster.members, 1):
            one.move(f"127.0.2.{number}")
            os.truncate(one.log, 0)
            one.launch()
        for one in self.cluster.members:
            fixture.until("a log line", lambda: "cannot resolve the name" in one.log_text())
        self.publish(r1="127.0.1.1", r2="127.0.1.2")
        for one in self.cluster.members:
            fixture.until("a log line", lambda: "Connection refused" in one.log_text())
        self.publish(r1="127.0.2.1", r2="127.0.2.2")
        self.assert_working()
        self.assertEqual(self.r1.addresses(), [self.r1.endpoint, self.r2.endpoint])

    def test_resolvers_fail(self):
        """Rule: a hung resolver delays neither changes nor a stop, and a name that no longer
        resolves is dialed at its previous addresses."""
        self.r2.stop()
        fixture.until("a log line", lambda: "Connection refused" in self.r1.log_text())
        self.publish()
        self.r2.hosts = self.etc / "fifo"  # opening it blocks forever
        os.mkfifo(self.r2.hosts)
        self.r2.start()
        self.assert_working()
        threads = pathlib.Path(f"/proc/{self.r2.child.pid}/task").glob("*/comm")
        self.assertEqual(
            fixture.run(["cat", *map(str, threads)], expect=None).stdout.split().count("resolver"),
            1,
        )

    def test_override(self):
        """Rule: the operator can give a name for a registrar that has moved."""
        self.r2.stop()
        self.r2.move("127.0.2.2")
        self.publish(r9="127.0.2.2")
        other = self.r2.endpoint.replace("r2", "r9")
        self.r1.ctl("member", "locate", f"r2={other}")
        self.r2.start()
        self.assert_working()
        self.assertEqual(self.r1.addresses()[1], other)


if __name__ == "__main__":
    unittest.main()
