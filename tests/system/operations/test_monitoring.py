"""`e164ctl check`, metrics, alerts and rights. Outages are played
for real; each has to turn the check and the alerts, and to turn them back."""

import json
import os
import pathlib
import re
import shutil
import signal
import socket
import threading
import time
import unittest

import dns.flags
import dns.message
import dns.query
import dns.rcode
import dns.rrset

from fixtures import api, cluster_fixture, fixture, hosts, netns, secondary_fixture, update_fixture

CONTRIB = pathlib.Path(fixture.Options.top, "contrib")
NOBODY = 65534
as_root = unittest.skipUnless(os.getuid() == 0, "needs root")


def promtool(*words, **kwargs):
    return fixture.run([fixture.tool("promtool"), *map(str, words)], **kwargs)


def samples(text):
    """{series: value} of a text of metrics."""
    return {
        line.rpartition(" ")[0]: float(line.rpartition(" ")[2])
        for line in text.splitlines()
        if not line.startswith("#")
    }


def metrics(registrar):
    return samples(registrar.ctl("metrics").stdout)


def check(registrar, *words, seconds=fixture.PATIENCE):
    """(exit code, line)"""
    done = registrar.ctl("check", "--timeout", seconds, *words, expect=None)
    return done.returncode, done.stdout


def turns(registrar, **levels):
    """Wait until these checks have these levels, and all others are good.
    Returns the line."""

    def has_turned():
        found = json.loads(check(registrar, "--json")[1])["checks"]
        if {one["name"]: one["level"] for one in found if one["level"]} != levels:
            return None
        code, line = check(registrar)
        if set(re.findall(r"\[(\w+)\] ", line)) != set(levels):
            return None  # a busy machine may have cost the cluster its leader
        return line if code == max(levels.values(), default=0) else None

    line = fixture.until(f"checks {levels}", has_turned, log=registrar.log)
    assert re.fullmatch("E164D (OK|WARNING|CRITICAL) - .*\n", line), line
    return line


def alerts_fire(text, *expected):
    """Let Prometheus see these metrics for ten minutes. Exactly the expected
    alerts have to fire then: "NAME" or "NAME CHECK"."""
    path = pathlib.Path(fixture.scratch(), "test.yml")
    path.write_text(
        json.dumps(
            {
                "rule_files": [str(CONTRIB / "prometheus/alerts.yml")],
                "tests": [
                    {
                        "interval": "1m",
                        "input_series": [
                            {"series": series, "values": f"{value:f}+0x10"}
                            for series, value in samples(text).items()
                        ],
                        "promql_expr_test": [
                            {
                                "expr": "count by (alertname, check) "
                                '(ALERTS{alertstate="firing"})',
                                "eval_time": "10m",
                                "exp_samples": [
                                    {
                                        "labels": '{alertname="%s", check="%s"}'
                                        % one.partition(" ")[::2],
                                        "value": 1,
                                    }
                                    for one in expected
                                ],
                            }
                        ],
                    }
                ],
            }
        ).replace(', check=\\"\\"', "")
    )
    promtool("test", "rules", path)


def lone(extra="", **kwargs):
    registrar = fixture.Registrar(extra=extra, **kwargs)
    registrar.init("--ns", "ns1=127.0.0.1")
    return registrar.start()


class Alone(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registrar = lone("threads: 1\nallow-query: [127.0.0.0/8]\n")
        cls.addClassCleanup(cls.registrar.stop)
        query = dns.message.make_query(fixture.ZONE, "SOA").to_wire()
        key = update_fixture.authority(cls.registrar)
        update_fixture.exchange(cls.registrar.address, update_fixture.sign(query, key))
        cls.sync("blocks", "+4480*")

    @classmethod
    def sync(cls, name, *blocks):
        path = pathlib.Path(fixture.scratch(), "list.csv")
        path.write_text("number,ocn,digits\n" + "".join(f"{block},A,12\n" for block in blocks))
        cls.registrar.ctl("import", "--sync", name, path)

    def test_lists(self):
        """Each list has the time of its last new file, until it is ended."""

        def times():
            found = re.findall(r'(?m)^e164d_list_file\w+{list="(.*)"} (\d+)$', self.scrape())
            return {name: int(value) for name, value in found}

        began = int(time.time())
        self.sync("blocks-2", "+4481*")
        first = fixture.until("both lists", lambda: len(times()) == 2 and times())["blocks-2"]
        self.assertTrue(began <= first <= time.time())
        fixture.until("the next second", lambda: time.time() >= first + 1)
        self.sync("blocks-2", "+4481*")
        self.assertEqual(times()["blocks-2"], first)
        self.sync("blocks-2", "+4481*", "+4482*")
        self.assertGreater(times()["blocks-2"], first)
        self.registrar.ctl("sync", "end", "blocks-2")
        self.assertEqual(set(times()), {"blocks"})

    def scrape(self):
        return self.registrar.ctl("metrics").stdout

    def scrape_secondary(self, key_name):
        key = secondary_fixture.transfer_key(self.registrar, key_name)
        secondary = secondary_fixture.Secondary(key, [self.registrar]).start()
        secondary.catch_up(self.registrar)
        url = f"http://{fixture.LOOPBACK}:{secondary.http_port}/metrics"
        text = fixture.run([fixture.tool("curl"), "-fsS", "--noproxy", "*", url]).stdout
        secondary.stop()
        return text

    @fixture.slow
    def test_secondary(self):
        """A secondary lacks most metrics. That fires no alert, but each of its own can."""
        text = self.scrape_secondary("alerts")
        alerts_fire(text)
        stale = re.sub(r"(?m)^(e164d_primary_contact_age_seconds) .*", r"\1 301", text)
        alerts_fire(stale, "E164dSecondaryStale")
        unsaved = text.replace("\ne164d_copy_unsaved 0", "\ne164d_copy_unsaved 1")
        alerts_fire(unsaved, "E164dSecondaryUnsaved")

    @fixture.slow
    def test_good(self):
        self.assertRegex(
            turns(self.registrar),
            "^E164D OK - r1 serves .*, " "leader: r1; no backup was ever made here",
        )
        alerts_fire(self.scrape())

    def test_unknown(self):
        """`check` exits with 3 (UNKNOWN) if it cannot run."""
        config = self.registrar.config
        for words in (
            ["--config", "/nowhere", "check"],
            ["--config", config, "check", "--nothing"],
            ["--config", config, "check", "more"],
            ["--nothing", "--config", config, "check"],
            ["--server", "127.0.0.1@1", "check"],
        ):
            done = fixture.run([fixture.program("e164ctl"), *words], expect=3)
            self.assertRegex(done.stdout, r"\AE164D UNKNOWN - .*\n\Z")

    def test_hangs(self):
        self.registrar.child.send_signal(signal.SIGSTOP)
        try:
            code, line = check(self.registrar, seconds=1)
        finally:
            self.registrar.child.send_signal(signal.SIGCONT)
        self.assertEqual(code, 2)
        self.assertIn("does not answer in time", line)

    @fixture.slow
    def test_backup(self):
        note = pathlib.Path(self.registrar.state, "last-backup")
        self.addCleanup(note.unlink)
        now = int(time.time())
        note.write_text(f"{now - 47 * 3600} 7\n")
        self.assertIn("backup is 47 h old", turns(self.registrar))
        self.assertEqual(metrics(self.registrar)["e164d_backup_slot"], 7)
        for text in (
            "",
            "yesterday\n",
            f"{now}\n",
            f"{now + 86400} 7\n",
            "9" * 30 + " 7\n",
            "1" * 999,
            f"{now - 49 * 3600} 7\n",
        ):
            note.write_text(text)
            turns(self.registrar, backup=1)
        alerts_fire(self.scrape(), "E164dCheckWarning backup")
        for text in note.read_text(), "yesterday\n":
            note.write_text(text)
            self.assertRegex(turns(self.registrar, backup=1), "make (one|a new backup)")
            self.registrar.ctl("backup", fixture.scratch())
            turns(self.registrar)

    @fixture.slow
    def test_format(self):
        """promtool accepts the metrics. Each row of the table gives a
        value, and the reference has each label."""
        text = self.scrape()
        promtool("check", "metrics", input=text)
        self.assertLessEqual(set(metrics(self.registrar)), set(samples(text)))
        table = pathlib.Path(fixture.Options.top, "src/api/operations/metrics.def").read_text()
        status = self.registrar.status()
        for counter in re.findall(r'(?m)^COUNTED\(.*"(\w+)"\)$', table):
            self.assertIn(counter, status)
        table = re.sub(r"(?s)SOURCE\(SECONDARY\).*?SOURCE", "", table)
        for name in re.findall(r'(?m)^METRIC\("(\w+)"', table):
            self.assertRegex(text, f"(?m)^{name}[ {{_]")
        page = pathlib.Path(fixture.Options.top, "doc/reference/metrics.md").read_text()
        for name, labels in re.findall(r"(?m)^(\w+){(?!le=)(.*)}", text):
            for label in re.findall(r'(\w+)="', labels):
                self.assertRegex(page, rf"\| `{name}` .* Label.*`{label}`")

    def test_counts(self):
        """Queries and changes move their metrics, and no label has a number, a name
        that was asked for, or the client's own address."""
        before = metrics(self.registrar)
        self.registrar.ctl("import", os.path.join(fixture.Options.top, "zones", "numbers.csv"))
        for _ in range(100):
            dns.query.udp(
                dns.message.make_query("no." + fixture.ZONE, "NAPTR"),
                fixture.LOOPBACK,
                fixture.PATIENCE,
                self.registrar.port,
            )
        after = metrics(self.registrar)
        for series in (
            'e164d_queries_total{transport="udp"}',
            'e164d_queries_by_type_total{type="NAPTR"}',
            'e164d_answers_total{rcode="NXDOMAIN"}',
        ):
            self.assertEqual(after[series] - before[series], 100, series)
        for series in (
            "e164d_answer_seconds_count",
            "e164d_batch_requests_sum",
            "e164d_commit_seconds_sum",
            'e164d_slot{stage="applied"}',
            "e164d_journal_write_seconds_sum",
            'e164d_numbers{state="in_use"}',
        ):
            self.assertGreater(after[series], before[series], series)
        for series in (
            "e164d_resident_memory_bytes",
            "e164d_disk_headroom_bytes",
            "e164d_journal_bytes",
        ):
            self.assertGreater(after[series], 1 << 20, series)
        self.assertNotRegex(" ".join(after), r"1201|example|127\.0\.0\.1")

    @fixture.slow
    def test_contrib(self):
        """The tests of the alerts pass. Alerts and dashboard have valid
        expressions, with metrics that exist."""
        promtool("check", "config", CONTRIB / "prometheus/prometheus.yml")
        promtool("test", "rules", CONTRIB / "prometheus/alerts-test.yml")
        alerts = (CONTRIB / "prometheus/alerts.yml").read_text()
        tests = (CONTRIB / "prometheus/alerts-test.yml").read_text()
        for name in re.findall(r"alert: (\w+)", alerts):
            self.assertIn(f'"{name}"', tests)
        panels = json.loads((CONTRIB / "grafana/e164d.json").read_text())
        rules = [
            {
                "record": f"panel{panel['id']}{target['refId']}",
                "expr": re.sub(r"\$__(rate_interval|range)", "1m", target["expr"]),
            }
            for panel in panels["panels"]
            for target in panel["targets"]
        ]
        path = pathlib.Path(fixture.scratch(), "rules.yml")
        path.write_text(json.dumps({"groups": [{"name": "a", "rules": rules}]}))
        promtool("check", "rules", path)
        stock = self.registrar.ctl("report", "--ocn", "A", "--format", "prometheus").stdout
        text = self.scrape() + self.scrape_secondary("contrib") + stock
        known = {series.partition("{")[0] for series in samples(text)}
        self.assertEqual(set(re.findall(r"e164d_\w+", alerts + str(rules))) - known, set())


@fixture.slow
class Pins(unittest.TestCase):
    def test_counts(self):
        """Each PIN counts once, for its sender and its result."""
        registrar = lone()
        self.addCleanup(registrar.stop)
        registrar.hurry_hasher()
        registrar.ctl("pool", "open", "1201")
        holder, taker = (
            update_fixture.Key(
                registrar.ctl("key", "add", f"k.{ocn}", "--role", "carrier", "--ocn", ocn).stdout
            )
            for ocn in ("1510", "5678")
        )
        number, right = "12015550101", "the-right-pin"
        name = ".".join(reversed(number))
        made = update_fixture.message(holder)
        made.add(name, 300, "TXT", "ocn=1510")
        made.add(f"_pin.{name}", 0, "TXT", right)
        update_fixture.send(registrar.address, made, "tcp")

        def as_carrier(pin):
            made = update_fixture.message(taker)
            made.present(f"_pin.{name}", "TXT", pin)
            return update_fixture.send(registrar.address, made, "tcp").rcode

        def as_subscriber(pin):
            return (
                api.Client(registrar)
                .call("POST", "/v1/login", {"number": number, "pin": pin})
                .status
            )

        for sender, present, results in (
            ("carrier", as_carrier, ("NOERROR", "NXRRSET", "REFUSED")),
            ("subscriber", as_subscriber, (200, 401, 429)),
        ):
            got = [present(pin) for pin in [right] + [f"wrong-pin-{n}" for n in range(9)]]
            wanted = [got.count(one) for one in results]
            self.assertNotIn(0, wanted, got)
            found = metrics(registrar)
            self.assertEqual(
                [
                    found[f'e164d_{sender}_pin_checks_total{{result="{result}"}}']
                    for result in ("right", "wrong", "paused")
                ],
                wanted,
                sender,
            )


class Secondary(threading.Thread):
    """Tells one serial, whatever it hears."""

    def __init__(self):
        super().__init__(daemon=True)
        self.serial = None  # it is silent
        self.port = fixture.free_port()
        self.socket = socket.socket(type=socket.SOCK_DGRAM)
        self.socket.bind((fixture.LOOPBACK, self.port))
        self.start()

    def run(self):
        while True:
            data, sender = self.socket.recvfrom(4096)
            if self.serial is None:
                continue
            answer = dns.message.make_response(dns.message.from_wire(data))
            answer.answer = [
                dns.rrset.from_text(
                    fixture.ZONE + ".", 0, "IN", "SOA", f". . {self.serial} 1 1 1 1"
                )
            ]
            self.socket.sendto(answer.to_wire(), sender)


@fixture.slow
class Outages(unittest.TestCase):
    def outage(self, registrar, **levels):
        """Wait for the checks, then see the alerts fire. Returns the line."""
        line = turns(registrar, **levels)
        wanted = {f'e164d_check{{check="{name}"}} {level}' for name, level in levels.items()}

        def scraped():  # a busy machine may cost the cluster its leader
            text = registrar.ctl("metrics").stdout
            return text if wanted == set(re.findall(r"(?m)^e164d_check\{.* [12]$", text)) else None

        alerts_fire(
            fixture.until("the same in the metrics", scraped),
            *(
                f"E164dCheck{('Warning', 'Critical')[level - 1]} {name}"
                for name, level in levels.items()
            ),
        )
        return line

    def test_leader_killed_and_majority_gone(self):
        cluster = cluster_fixture.Cluster(3)
        self.addCleanup(cluster.stop)
        for one in cluster.members:
            turns(one)
        first = cluster.leader()
        second, last = (one for one in cluster.members if one is not first)
        leaders = metrics(last)["e164d_leader_changes_total"]

        first.kill()
        self.assertIn("e164d is not running", turns(first, serving=2))
        fixture.until("a new leader", lambda: metrics(last)["e164d_leader_changes_total"] > leaders)
        self.assertIn(f"no answer from {first.name}:", self.outage(last, registrars=1))
        self.assertEqual(metrics(last)[f'e164d_peer_up{{peer="{first.name}"}}'], 0)

        second.kill()
        self.assertRegex(
            self.outage(last, majority=2, registrars=1),
            r"CRITICAL - \[majority\] changes fail, because fewer than 2 of 3 .*; \[registrars\]",
        )
        first.start()
        second.start()
        for one in cluster.members:
            turns(one)

    def test_learner_hangs(self):
        """Its connection stays open, but the leader misses its answers."""
        cluster = cluster_fixture.Cluster(1)
        self.addCleanup(cluster.stop)
        learner = cluster.add("r2", "--learner")
        turns(learner)
        learner.child.send_signal(signal.SIGSTOP)
        try:
            self.outage(cluster.members[0], registrars=1)
        finally:
            learner.child.send_signal(signal.SIGCONT)
        turns(cluster.members[0])

    def test_queries_get_no_answer(self):
        """A firewall rejects them at the second address, and then drops them."""
        self.addCleanup(netns.Alone().close)
        registrar = lone()
        self.addCleanup(registrar.stop)
        config = pathlib.Path(registrar.config)
        address = f"{fixture.LOOPBACK}:{(port := fixture.free_port())}"
        config.write_text(config.read_text().replace("]", f", {address}]", 1))
        turns(registrar)  # the file is not in force yet
        registrar.ctl("reload")
        for verdict in "reject", "drop":
            fixture.run(
                [
                    fixture.tool("nft"),
                    "add table inet cut; add chain inet cut input "
                    "{ type filter hook input priority 0; }; "
                    f"add rule inet cut input udp dport {port} {verdict}",
                ]
            )
            code, line = check(registrar, seconds=3)
            self.assertEqual(code, 2)
            self.assertIn(f"[queries] queries get no answer at {address}", line)
            fixture.run([fixture.tool("nft"), "delete table inet cut"])
        turns(registrar)

    def test_queries_go_where_the_registrar_listens(self):
        """It has the address from its command line, which `check` has not seen."""
        registrar = fixture.Registrar()
        registrar.init("--ns", "ns1=127.0.0.1")
        registrar.child = fixture.spawn(
            [
                fixture.program("e164d"),
                "--config",
                registrar.config,
                "--set",
                f"listen.dns={fixture.LOOPBACK}:{fixture.free_port()}",
            ],
            registrar.log,
        )
        self.addCleanup(registrar.stop)
        registrar.ctl("wait")
        self.assertIn(
            {"name": "queries", "level": 0, "text": ""},
            json.loads(check(registrar, "--json")[1])["checks"],
        )

    @as_root
    def test_disk_full(self):
        disk = fixture.disk(2 << 30)
        registrar = lone("ballast-size: 0\n", directory=disk)
        self.addCleanup(registrar.stop)
        turns(registrar)

        def is_nearly_full():  # what the journal needs may change meanwhile
            found = metrics(registrar)
            space = int(found["e164d_disk_headroom_bytes"])
            fixture.leave_space(disk, int(found["e164d_disk_free_bytes"]) - space + (4 << 20))
            return space == 4 << 20

        fixture.until("little space", is_nearly_full)
        self.assertIn("changes will stop after", self.outage(registrar, disk=1))
        fixture.leave_space(disk, 1 << 20)
        self.assertIn("free up space", self.outage(registrar, disk=2))
        fixture.leave_space(disk, 2 << 30)
        turns(registrar)

    def test_clock_off(self):
        """The clock of the leader jumps while it runs. Only that registrar
        reports it."""
        cluster = cluster_fixture.Cluster(3)
        self.addCleanup(cluster.stop)
        clocks = {one: hosts.Clock() for one in cluster.members}
        for one, clock in clocks.items():
            one.stop()
            one.child = fixture.spawn(
                [fixture.program("e164d"), "--config", one.config],
                one.log,
                env={**os.environ, **clock.env},
            )
            turns(one)
        wrong = cluster.leader()
        clocks[wrong].set(30)
        self.assertRegex(self.outage(wrong, clock=1), r"is \d\d s ahead of")
        for one in cluster.members:
            if one is not wrong:
                turns(one)
        clocks[wrong].set(-3600)
        self.assertRegex(self.outage(wrong, clock=2), r"jumped 3\d+ s back")
        clocks[wrong].set(0)
        turns(wrong)

    def test_signatures_old(self):
        """The registrar was down until its signatures had expired."""
        registrar = lone()
        self.addCleanup(registrar.stop)
        registrar.ctl("dnssec", "enable")
        turns(registrar)
        registrar.stop()
        clock = hosts.Clock()
        clock.set(29 * 86400)
        registrar.child = fixture.spawn(
            [fixture.program("e164d"), "--config", registrar.config],
            registrar.log,
            env={**os.environ, **clock.env},
        )
        self.assertIn("has 0 h left", self.outage(registrar, dnssec=2))
        registrar.ctl("dnssec", "resign")
        self.outage(registrar)

    def test_secondary_stuck(self):
        """It stays behind, it is silent, it is ahead."""
        stuck, silent, ahead = Secondary(), Secondary(), Secondary()
        stuck.serial = 1  # it must answer from the first question on
        registrars = [
            lone(f"secondaries: [{fixture.LOOPBACK}:{one.port}]\n")
            for one in (stuck, silent, ahead)
        ]
        for one in registrars:
            self.addCleanup(one.stop)
        stuck.serial = registrars[0].status()["serial"]
        ahead.serial = 1000
        registrars[0].ctl("pool", "open", "1201")
        self.assertIn(
            f"old answers come from {fixture.LOOPBACK}:{stuck.port}",
            self.outage(registrars[0], secondaries=1),
        )
        self.assertGreater(metrics(registrars[0])["e164d_secondary_lag_seconds"], 0)
        self.assertIn("no answer from", turns(registrars[1], secondaries=1))
        self.assertIn("ahead of ours", turns(registrars[2], secondaries=2))
        for one, secondary in zip(registrars, (stuck, silent, ahead)):
            secondary.serial = one.status()["serial"]
        for one in registrars:
            turns(one)


@fixture.slow
class CutOffSecondaries(unittest.TestCase):
    """One secondary reaches only the registrar at its site, and the other reaches all three."""

    def setUp(self):
        self.cluster = hosts.Network(3)
        self.addCleanup(self.cluster.close)
        self.leader = self.cluster.leader()
        self.near = next(one for one in self.cluster.members if one is not self.leader)
        self.leader.ctl("carrier", "add", "A")
        self.key = secondary_fixture.transfer_key(self.leader)
        self.cluster.settle()
        self.local, self.central = (
            secondary_fixture.Secondary(self.key, primaries).start()
            for primaries in ([self.near], self.cluster.members)
        )
        for one in self.local, self.central:
            self.addCleanup(one.stop)
            one.catch_up(self.near)
        self.they_count(1, 3)

    def they_count(self, *counts):
        fixture.until(
            f"{counts} current primaries",
            lambda: counts
            == tuple(metrics(one)["e164d_primaries_current"] for one in (self.local, self.central)),
        )

    def has_aa(self, is_signed, options):
        query = dns.message.make_query(fixture.ZONE, "SOA", use_edns=0, options=options)
        if is_signed:
            query.use_tsig(update_fixture.Key(self.key).ring)
        host, port = self.near.address
        return bool(dns.query.udp(query, host, fixture.PATIENCE, port).flags & dns.flags.AA)

    def test_a_partition(self):
        self.cluster.split([self.near])
        self.leader.ctl("allocate", "+442079460123", "--ocn", "A")
        self.they_count(0, 2)
        self.central.catch_up(self.leader)
        self.assertEqual(self.local.serial(), secondary_fixture.serial_at(self.near.address))
        alerts_fire(self.local.ctl("metrics").stdout, "E164dSecondaryCutOff")
        alerts_fire(self.central.ctl("metrics").stdout)

        # Resolvers and stock secondaries must not see a difference.
        self.assertTrue(self.has_aa(False, []))
        self.assertTrue(self.has_aa(True, []))
        self.assertTrue(self.has_aa(False, [secondary_fixture.STORED]))
        self.assertFalse(self.has_aa(True, [secondary_fixture.STORED]))

        self.cluster.heal()
        self.they_count(1, 3)
        self.local.catch_up(self.leader)
        self.near.child.send_signal(signal.SIGSTOP)
        self.addCleanup(self.near.child.send_signal, signal.SIGCONT)
        self.they_count(0, 2)

    def break_disk(self, fault, symptom):
        tracer = self.near.trace_syncs(fault)
        self.addCleanup(tracer.kill)
        self.leader.ctl("allocate", "+33142685300", "--ocn", "A")
        fixture.until(
            symptom,
            lambda: self.leader.ctl("set", "+33142685300", f"x-at={time.time()}")
            and symptom in check(self.near)[1],
        )
        self.they_count(0, 2)
        self.assertIsNotNone(secondary_fixture.serial_at(self.near.address), "it still answers")
        return tracer

    def test_a_hung_disk(self):
        self.break_disk("delay_enter=1000s", "disk hangs").kill()
        self.they_count(1, 3)

    def test_a_failed_disk(self):
        self.break_disk("error=EIO", "write-failed")


class Rights(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        directory = fixture.scratch()
        os.chmod(directory, 0o755)
        cls.registrar = lone("", directory=directory)
        cls.addClassCleanup(cls.registrar.stop)
        os.chmod(cls.registrar.config, 0o644)
        cls.program = shutil.copy(fixture.program("e164ctl"), directory)
        cls.csv = pathlib.Path(directory, "one.csv")
        cls.csv.write_text(
            "number,ocn,route,assignee\n" "12015550123,1510,sip:a@example.com,Secret Name\n"
        )
        cls.csv.chmod(0o644)
        cls.registrar.ctl("import", cls.csv, env={**os.environ, "SUDO_USER": "alice"})

    def as_nobody(self, *words, expect=0):
        return fixture.run(
            [self.program, "--config", self.registrar.config, *map(str, words)],
            user=NOBODY,
            group=NOBODY,
            extra_groups=[],
            expect=expect,
        )

    @as_root
    def test_any_user_monitors_on_loopback(self):
        turns(self.registrar)
        for words in (
            ["status"],
            ["check", "--timeout", fixture.PATIENCE],
            ["metrics"],
            ["member", "list"],
            ["wait"],
        ):
            self.as_nobody(*words)
        self.assertIn("Secret Name", self.registrar.ctl("show", "12015550123").stdout)
        shown = self.as_nobody("show", "12015550123").stdout
        self.assertIn("sip:a@example.com", shown)
        self.assertNotIn("Secret Name", shown)
        for words in (
            ["stop"],
            ["export"],
            ["pool", "open", "1301"],
            ["import", self.csv],
            ["key", "list"],
        ):
            self.assertIn("try sudo", self.as_nobody(*words, expect=1).stderr)
        self.registrar.ctl("pool", "open", "1301")  # as root

    @as_root
    def test_the_http_address_is_not_guessed(self):
        """Without a configuration file, only the control socket leads to the
        registrar for certain. At the default address may be none, or another."""
        done = fixture.run(
            [self.program, "--state", self.registrar.state, "check"],
            user=NOBODY,
            group=NOBODY,
            extra_groups=[],
            expect=3,
        )
        self.assertIn("try sudo", done.stderr)
        socket_path = f"{self.registrar.state}/control.sock"  # where --state looks for it
        os.symlink(f"{self.registrar.directory}/control.sock", socket_path)
        self.addCleanup(os.remove, socket_path)
        done = fixture.run([self.program, "--state", self.registrar.state, "check"], expect=None)
        self.assertRegex(done.stdout, "OK|WARNING")

    def test_a_reader_monitors_and_the_authority_commands(self):
        reader, authority = (
            api.Client(
                self.registrar,
                self.registrar.ctl("key", "add", f"remote-{role}", "--role", role).stdout,
                {"X-Forwarded-For": "192.0.2.1"},
            )
            for role in ("reader", "authority")
        )
        for path in (
            "/v1/status",
            "/v1/checks",
            "/v1/members",
            "/metrics",
            "/v1/cluster/checks",
            "/v1/clock",
            "/v1/dnssec",
        ):
            reader.get(path)
        self.assertEqual(authority.ok("POST", "/v1/dnssec/enable")["state"], "signed")
        api.operator(self.registrar).ok("POST", "/v1/scrub")

    def test_person(self):
        """`changes` names who has run sudo, for requests and for calls."""
        uid = os.getuid()
        self.registrar.ctl(
            "key",
            "add",
            "x",
            "--role",
            "transfer",
            env={**os.environ, "SUDO_USER": "b ob" + "x" * 99},
        )
        self.registrar.ctl("pool", "open", "1401", env={**os.environ, "SUDO_USER": ""})
        by = [
            json.loads(line)["by"]
            for line in self.registrar.ctl(
                "history", "--raw", "--since", 0, "--json"
            ).stdout.splitlines()
        ]
        self.assertIn(f"alice (uid {uid}) at r1", by)
        # each follows its barrier
        self.assertEqual(by[-3::2], [f"b?ob{'x' * 56} (uid {uid}) at r1", f"uid {uid} at r1"])
