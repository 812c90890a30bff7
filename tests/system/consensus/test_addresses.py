"""Addresses at which registrars find each other and clients find them."""

import json
import subprocess
import unittest

from fixtures import cluster_fixture, fixture, relay, update_fixture as uf


def change(registrar, key, name):
    request = uf.message(key)
    request.add(name, 300, "TXT", "x")
    return uf.send(registrar.address, request).rcode


@fixture.slow
class Moved(unittest.TestCase):
    def test_all_at_once(self):
        """Rule: after all registrars have got new addresses, the operator can
        tell each where the others are, and changes go on."""
        cluster = cluster_fixture.Cluster(3)
        with open(f"{cluster.members[0].state}/authority.key") as file:
            key = uf.Key(file.read())
        cluster.stop()
        for one in cluster.members:
            one.peer_port = fixture.free_port()
            one.write_config(f"  peer: {fixture.LOOPBACK}:{one.peer_port}\n")
        now = {one: f"{fixture.LOOPBACK}:{one.peer_port}" for one in cluster.members}
        for one in cluster.members:
            one.launch()  # the first one is told while the others are down
            fixture.until("e164d", lambda: one.ctl("member", "list", expect=None).returncode == 0)
            one.ctl(
                "member",
                "locate",
                *(f"{other.name}={address}" for other, address in now.items() if other is not one),
            )
            said = one.ctl("member", "list").stdout
            for other, address in now.items():
                if other is not one:
                    self.assertIn(f"{address} ", said)
        for one in cluster.members:
            fixture.until(
                f"a change at {one.name}",
                lambda: change(one, key, f"moved-{one.name}") == "NOERROR",
                timeout=30,
            )
        cluster.settle()
        cluster.stop()

    def test_wrong_words(self):
        """Rule: a name or address that cannot be right is refused."""
        cluster = cluster_fixture.Cluster(1)
        first = cluster.members[0]
        for words, code, said in (
            ("r2", 2, "expected NAME=HOST:PORT"),
            ("r2=10.0.0.2", 2, "port is missing"),
            ("r2=10.0.0.2:7300", 1, "no registrar of that name"),
            ("r1=10.0.0.2:7300", 1, "other registrars"),
        ):
            done = first.ctl("member", "locate", words, expect=code)
            self.assertIn(said, done.stderr)
        first.ctl("member", "locate", expect=2)
        first.ctl("member", "list", "r2=10.0.0.2:7300", expect=2)
        cluster.stop()


@fixture.slow
class Translated(unittest.TestCase):
    def test_advertise(self):
        """Rule: a registrar behind NAT listens at one address and tells the
        others another one, also as name server of the zone."""
        line = relay.Relay(0)
        first = fixture.Registrar(name="r1")
        port = fixture.free_port()
        line.target = port
        first.write_config(
            f"  peer: 0.0.0.0:{port}\n" f"advertise: {fixture.LOOPBACK}:{line.port}\n"
        )
        first.init("--ns", "ns1=203.0.113.7")
        first.start()
        new = cluster_fixture.registrar("r2")
        new.ctl(
            "join",
            "--ns",
            "ns2=203.0.113.8",
            "--invitation",
            first.ctl("member", "invite", "r2").stdout.strip(),
        )
        new.start()
        peers = json.loads(new.ctl("member", "list", "--json").stdout)["items"]
        self.assertEqual(
            {peer["name"]: peer["address"] for peer in peers},
            {"r1": f"{fixture.LOOPBACK}:{line.port}", "r2": f"{fixture.LOOPBACK}:{new.peer_port}"},
        )
        for name, address in (("ns1", "203.0.113.7"), ("ns2", "203.0.113.8")):
            said = subprocess.run(
                [
                    "dig",
                    "+short",
                    f"@{fixture.LOOPBACK}",
                    "-p",
                    str(first.port),
                    f"{name}.{fixture.ZONE}",
                    "A",
                ],
                stdout=subprocess.PIPE,
                text=True,
                check=True,
            ).stdout.strip()
            self.assertEqual(said, address)
        new.stop()
        first.stop()
        line.close()


if __name__ == "__main__":
    unittest.main()


@fixture.slow
class NameServer(unittest.TestCase):
    def test_only_the_new_records_are_left(self):
        """Also if the name or the address stays the same."""
        registrar = fixture.Registrar()
        registrar.init("--ns", "ns1=192.0.2.1")
        self.addCleanup(registrar.start().stop)
        for name, address in (("ns1", "192.0.2.2"), ("ns2", "192.0.2.2"), ("ns3", "2001:db8::3")):
            registrar.ctl("ns", f"{name}={address}")
            rows = [
                line.split()
                for line in registrar.ctl("export", "--format", "zone").stdout.splitlines()
            ]
            rows = [
                (row[0].split(".")[0], row[-1].split(".e164")[0])
                for row in rows
                if {"NS", "A", "AAAA"} & set(row)
            ]
            self.assertEqual(len(rows), 4, rows)
            self.assertEqual([value for _, value in rows].count(name), 2)
            self.assertIn((name, address), rows)
            self.assertIn(("update", address), rows)
        for wrong in ("w=192.0.2.1", "ns1=0.0.0.0"):
            registrar.ctl("ns", wrong, expect=1)
