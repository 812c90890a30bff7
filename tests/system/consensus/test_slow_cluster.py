"""Clusters on slow lines and with slow disks. The same one is the leader all
the time; on a busy machine, which can keep it silent for longer, in one of some
tries."""

import unittest

from fixtures import cluster_fixture, fixture, hosts

ATTEMPTS = 3


@fixture.slow
class SlowLines(unittest.TestCase):
    """A large message takes longer than the election timeout."""

    def test_import(self):
        """The leader stays in office although its heartbeats queue behind a megabyte of data."""
        cluster = hosts.Network(3)
        self.addCleanup(cluster.close)
        for one in cluster.members:
            one.run(
                "tc",
                *"qdisc add dev eth0 root tbf rate 8mbit burst 32kbit" " latency 400ms".split(),
            )

        def keeps_leader(prefix):
            leader = cluster.leader()
            path = f"{leader.directory}/numbers.csv"
            with open(path, "w") as out:
                out.write(
                    "number,ocn,route\n"
                    + "".join(
                        f"{prefix}{i:07},1510," f"sip:+{prefix}{i:07}@gateway.carrier.example\n"
                        for i in range(30000)
                    )
                )
            leader.ctl("import", path)
            return cluster.leader() is leader

        self.assertTrue(any(keeps_leader(1303 + i) for i in range(ATTEMPTS)))
        cluster.settle()


@fixture.slow
class SlowDisks(unittest.TestCase):
    """All disks take half a second a sync: a change waits for two."""

    def test_members_change(self):
        """One joins, votes, and is removed."""
        cluster = cluster_fixture.Cluster(3)
        self.addCleanup(lambda: [one.kill() for one in cluster.members])
        first = cluster.members[0]
        for one in cluster.members:
            cluster_fixture.slow_down(one)

        def keeps_leader(name):
            leader = cluster.leader()
            invitation = first.ctl("member", "invite", name).stdout.strip()
            new = cluster_fixture.registrar(name)
            new.ctl("join", "--invitation", invitation)
            new.launch()
            cluster_fixture.slow_down(new)
            new.ctl("wait", "--timeout", 60)
            fixture.until("a voter", lambda: new.status()["role"] == "voter")
            first.ctl("member", "remove", name)
            new.kill()
            self.assertIn("event=disk-slow", leader.log_text())
            return cluster.leader() is leader

        self.assertTrue(any(keeps_leader(f"r{4 + i}") for i in range(ATTEMPTS)))
