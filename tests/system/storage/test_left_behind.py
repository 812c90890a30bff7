"""A registrar that the cluster leaves behind stops answering, so that no call takes an old
route. But however many disks fill, some registrar answers."""

import concurrent.futures
import os
import re
import threading
import time
import unittest

import dns.message
import dns.query
import dns.rcode

from fixtures import api, cluster_fixture, fixture, hosts, secondary_fixture

NUMBER = "442079460123"


def host_at(one):
    """Where a registrar sends the calls; None after SERVFAIL."""
    query = dns.message.make_query(".".join([*reversed(NUMBER), fixture.ZONE]), "NAPTR")
    answer = dns.query.tcp(query, one.address[0], fixture.PATIENCE, one.address[1])
    if answer.rcode() == dns.rcode.SERVFAIL:
        return None
    return re.search(r"@(\w+)", str(answer.answer[0]))[1]


def route_to(one, host):
    fixture.until(
        "a change",
        lambda: one.ctl("set", f"+{NUMBER}", f"route=sip:jo@{host}.example", expect=None).returncode
        == 0,
    )


def prepare(cluster):
    first = cluster.members[0]
    first.ctl(
        "import",
        "-",
        "--format",
        "csv",
        input=f"number,ocn,route\n+{NUMBER},A,sip:jo@old.example\n",
    )
    cluster.settle()


def wait_for(host, *registrars):
    for one in registrars:
        fixture.until(f"{host} at {one.name}", lambda: host_at(one) == host, log=one.log)


@fixture.slow
@unittest.skipUnless(os.geteuid() == 0, "needs root for disks of its own")
class FullDisks(unittest.TestCase):
    def setUp(self):
        self.cluster = cluster_fixture.Cluster(0)
        for name in "r1", "r2", "r3", "r4":
            one = cluster_fixture.registrar(name)
            fixture.disk(path=one.state)
            self.cluster.admit(one, *["--learner"] * (name == "r4"))
        self.key = one.ctl("key", "add", "prometheus", "--role", "reader").stdout
        prepare(self.cluster)

    def fill(self, one):
        fixture.leave_space(one.state, 0)
        fixture.until("a pause", lambda: one.status()["paused"])

    def assert_says_so(self, one):
        client = api.Client(one, self.key)
        for path in "/healthz", "/readyz", f"/v1/numbers/+{NUMBER}":
            self.assertEqual(client.call_once("GET", path).status, 503)
        self.assertTrue(client.get("/v1/status")["expired"])
        metrics = one.ctl("metrics").stdout
        self.assertIn('e164d_check{check="serving"} 2', metrics)
        self.assertRegex(metrics, r"\ne164d_lag_seconds [1-9]")
        self.assertIn("goes on without", one.ctl("check", expect=2).stdout)
        self.assertIn("event=left-behind", one.log_text())

    def test_one_disk_fills_and_then_all(self):
        r1, r2, r3, learner = everybody = self.cluster.members
        key = secondary_fixture.transfer_key(r1)
        self.cluster.settle()
        secondary = secondary_fixture.Secondary(key, [r3, r1]).start()
        self.addCleanup(secondary.stop)
        wait_for("old", secondary)
        self.fill(r3)
        self.fill(learner)
        route_to(r1, "new")
        wait_for(None, r3, learner)
        secondary.logs("primary-unreachable", text="SERVFAIL")
        wait_for("new", secondary)
        self.assert_says_so(r3)

        # Without the others, old routes are better than none.
        for one in r1, r2:
            one.stop()
        wait_for("old", r3, learner)
        secondary.logs("primaries-behind")
        self.assertEqual(host_at(secondary), "new")
        for one in r1, r2:
            one.start()
        wait_for(None, r3, learner)

        is_over = threading.Event()

        def resolve():
            while not is_over.wait(0.1):
                self.assertEqual([host_at(r1), host_at(r2)], ["new", "new"])

        resolver = self.enterContext(concurrent.futures.ThreadPoolExecutor()).submit(resolve)
        self.addCleanup(is_over.set)
        self.fill(r2)
        wait_for("old", r3)
        self.fill(r1)
        for one in everybody:
            fixture.leave_space(one.state, 1 << 30)
        wait_for("new", *everybody)
        is_over.set()
        resolver.result()
        r3.ctl("wait")


@fixture.slow
class OtherCauses(unittest.TestCase):
    def test_a_hung_disk_and_a_wrong_mtu_silence_but_a_slow_link_does_not(self):
        cluster = hosts.Network(7)
        self.addCleanup(cluster.close)
        prepare(cluster)
        leader = cluster.leader()
        hung, narrow, slow, *_ = (one for one in cluster.members if one is not leader)
        tracer = hung.trace_syncs("delay_enter=1000s")
        self.addCleanup(tracer.kill)
        fixture.until(
            "a hung disk",
            lambda: leader.ctl("set", f"+{NUMBER}", f"x-at={time.time()}")
            and "disk hangs" in hung.ctl("check", expect=None).stdout,
        )
        narrow.drop_longer_than(1200)
        shaper = [fixture.tool("tc"), "qdisc", "replace", "dev", f"h{slow.number}", "root"]
        fixture.run([*shaper, *"tbf rate 256kbit burst 32kbit latency 400ms".split()])
        for part in range(30):
            leader.ctl(
                "import",
                "-",
                "--format",
                "csv",
                input="number,ocn,x-noise\n"
                + "".join(f"+4930{part:02}{i:05},A,{os.urandom(100).hex()}\n" for i in range(1000)),
            )
        route_to(leader, "new")
        wait_for(None, hung, narrow)
        self.assertIsNotNone(host_at(slow))
        tracer.kill()
        cluster.heal()
        fixture.run([*shaper, "pfifo"])
        wait_for("new", *cluster.members)
        self.assertNotIn("left-behind", slow.log_text())
