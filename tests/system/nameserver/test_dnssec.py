"""DNSSEC: stock validators accept the zone and the answers, from registrars and
from stock secondaries, also while the key is replaced."""

import concurrent.futures
import datetime
import json
import os
import random
import re
import time
import unittest

import dns.message
import dns.rrset

from fixtures import (
    cluster_fixture,
    dnssec_fixture as df,
    fixture,
    fleet,
    hosts,
    netns,
    update_fixture,
    wire,
)

HOUR = 3600
DAY = 24 * HOUR
SECONDARIES = "nsd", "knot", "bind"


def status(registrar):
    return json.loads(registrar.ctl("dnssec", "status", "--json").stdout)


def proof_of(address, name, rrtype):
    """What all servers of the zone must agree on."""
    head, (answer, authority, _) = df.ask(address, name, rrtype)
    return (
        head["rcode"],
        sorted(answer),
        sorted(
            record
            for record in authority
            if record[1] in (df.NSEC, df.DS)
            or record[1] == df.RRSIG
            and record[3][1] in (df.NSEC, df.DS)
        ),
    )


class Case(unittest.TestCase):
    def registrar(self, zone=fixture.ZONE, *words):
        made = fixture.Registrar(zone)
        made.init("--ns", f"ns1={fixture.LOOPBACK}", *words)
        self.addCleanup(made.start().stop)
        return made

    def validator(self, *arguments, **more):
        made = df.Validator(*arguments, **more).start()
        self.addCleanup(made.stop)
        return made

    def assert_secure(self, validator, questions):
        for question in questions:
            self.assertEqual(validator.verdict(*question), "secure", question)


class Alone(Case):
    def test_without_do_nothing_changes(self):
        rng = random.Random(1)
        registrar = self.registrar()
        df.fill(registrar, rng, 30)
        queries = [wire.query(*df.random_question(rng)) for _ in range(300)]

        def answers():
            return [
                [
                    [record for record in section if record[1] != 6]
                    for section in wire.sections(wire.ask_udp(registrar.address, query))[1]
                ]
                for query in queries
            ]

        before = answers()
        export = registrar.ctl("export", "--format", "zone").stdout
        registrar.ctl("dnssec", "enable")
        self.assertEqual(answers(), before)
        self.assertEqual(registrar.status()["dnssec_signatures_made"], 0)
        self.assertEqual(
            len(registrar.ctl("export", "--format", "zone").stdout.split("\n")),
            len(export.split("\n")),
        )

    def test_signatures_come_from_the_cache(self):
        registrar = self.registrar()
        registrar.ctl("dnssec", "enable")
        for _ in range(5):
            df.ask(registrar.address, f"ns1.{fixture.ZONE}", 1)
        now = status(registrar)
        self.assertLessEqual(now["dnssec_signatures_made"], 2)  # a tick
        self.assertEqual(now["dnssec_signatures_made"] + now["dnssec_signatures_cached"], 5)
        self.assertAlmostEqual(now["dnssec_expires_in_s"], 21 * DAY, delta=HOUR)
        self.assertIn(
            'signatures_total{source="cache"} ' f'{now["dnssec_signatures_cached"]}\n',
            registrar.ctl("metrics").stdout,
        )

    def test_no_nsec_from_a_wildcard(self):
        """RFC 4592, erratum 5119: only a name of the chain has an NSEC"""
        registrar = self.registrar()
        df.update(registrar, *df.allocation("*.5", 1510), ("add", "1.1.5", 300, "TXT", "ocn=5678"))
        registrar.ctl("dnssec", "enable")
        for name in "*.5", "7.5", "1.7.5", "1.5", "*.1.5", "2.1.5", "1.1.5":
            head, (answer, _, _) = df.ask(registrar.address, f"{name}.{fixture.ZONE}", df.NSEC)
            is_synthesized = name in ("7.5", "1.7.5", "2.1.5")
            self.assertEqual(
                (head["rcode"], [record[1] for record in answer]),
                (wire.NOERROR, [] if is_synthesized else [df.NSEC, df.RRSIG]),
                name,
            )

    def test_changed_key_sets_are_signed_later(self):
        """RFC 7344 6.2: also within a second, and after a restart"""
        registrar = self.registrar()
        inceptions = []
        for order in "enable", "roll", "disable", None, "enable", "disable":
            if order is None:
                registrar.stop()
                registrar.start()
                continue
            registrar.ctl("dnssec", order)
            answer = df.ask(registrar.address, fixture.ZONE, df.DNSKEY)[1][0]
            inceptions.append(answer[-1][3][12:16])
        self.assertEqual(inceptions, sorted(set(inceptions)))
        self.assertLess(int.from_bytes(inceptions[-1], "big"), time.time())

    def test_too_long_is_truncated(self):
        """RFC 4035 3.1.1: no RRset without its RRSIG"""
        registrar = self.registrar()
        registrar.ctl("dnssec", "enable")
        seen = set()
        for size in range(20, 200, 20):
            df.update(
                registrar, ("replace", "long", 300, "TXT", " ".join(["x" * 250] * 4 + ["x" * size]))
            )
            head, (answer, _, _) = df.ask(registrar.address, f"long.{fixture.ZONE}", 16)
            seen.add((head["tc"], len(answer)))
        self.assertEqual(seen, {(False, 2), (True, 0)})

    @fixture.slow
    def test_zone_of_a_country(self):
        """Its numbers and its other names are apart in the image, and one chain
        in the zone."""
        rng = random.Random(2)
        zone = "0.2.4.E164.Example"
        registrar = self.registrar(zone, "--prefix", "420")
        registrar.ctl("dnssec", "enable")
        validator = self.validator([registrar.address], df.ds_of(registrar), zone)
        self.assert_secure(validator, [(f"1.2.{zone}", 16)])
        df.fill(registrar, rng, 30)
        for changes in (
            [("add", "0a", 300, "A", "127.0.0.9")],
            [("add", "1510._route", 300, "TXT", "cnam=ALL")],
            df.allocation("*", 1510, "420"),
            [("delete", "1510._route")],
        ):
            self.assertEqual(df.update(registrar, *changes), "NOERROR")
            df.verify(
                df.transfer(registrar.address, update_fixture.authority(registrar), zone), zone
            )
            self.assert_secure(validator, (df.random_question(rng, zone) for _ in range(200)))


class Cluster(Case):
    """Three registrars, and NSD, Knot and BIND behind one of them."""

    def setUp(self):
        self.addCleanup(netns.Alone().close)
        self.rng = random.Random(3)
        self.cluster = cluster_fixture.Cluster(3)
        self.addCleanup(self.cluster.stop)
        self.first = self.cluster.members[0]
        df.fill(self.first, self.rng, 150 if fixture.Options.is_long else 40)
        self.key_file = f"{self.first.directory}/secondary.key"
        with open(self.key_file, "w") as out:
            out.write(self.first.ctl("key", "add", "secondary", "--role", "transfer").stdout)
        self.key = update_fixture.Key.of_file(self.key_file)
        self.first.ctl("dnssec", "enable")
        self.ds = df.ds_of(self.first)

    def make_primary(self, registrar):
        """It gets the port that the secondaries ask, and notifies them. With
        None no registrar has that port."""
        aims = ", ".join(f"{fixture.LOOPBACK}@{fleet.PORTS[name]}" for name in SECONDARIES)
        for one in sorted(self.cluster.members, key=lambda x: x is registrar):
            one.write_config(f"  peer: {fixture.LOOPBACK}@{one.peer_port}\n")
            if one is registrar:
                with open(one.config) as text:
                    config = text.read().replace(
                        "dns: [", f"dns: [{fixture.LOOPBACK}@{fleet.PORT}, "
                    )
                with open(one.config, "w") as out:
                    out.write(f"{config}secondaries: [{aims}]\n")
            one.ctl("reload")

    def secondaries(self):
        self.make_primary(self.first)
        made = [fleet.Server(name, self.key_file) for name in SECONDARIES]
        for server in made:
            self.addCleanup(server.start().stop)
        return made

    def same_zone(self, servers=()):
        """All registrars send the same, and these have it; its lines."""

        def same():  # a tick may come in between
            self.cluster.settle()
            zones = [df.transfer(one.address, self.key) for one in self.cluster.alive()]
            serial = int(zones[0][0].split()[6])
            if any(zone[0] != zones[0][0] for zone in zones) or any(
                server.serial() != serial for server in servers
            ):
                return None
            for zone in zones:
                self.assertEqual(zone, zones[0])
            ours = fleet.content(self.cluster.alive()[0].address, self.key)
            for server in servers:
                theirs = server.content(self.key)
                if not theirs[0] == ours[0] == serial:
                    return None
                self.assertEqual(theirs[1] ^ ours[1], set(), server.name)
            return zones[0]

        return fixture.until("one zone", same)

    def assert_dnsviz_accepts(self, address):
        directory = fixture.scratch()
        probed = f"{directory}/probed"
        for name in fixture.ZONE, f"7.5.{fixture.ZONE}", f"9.9.5.{fixture.ZONE}":
            fixture.run(
                [
                    fixture.tool("dnsviz"),
                    "probe",
                    "-A",
                    "-4",
                    "-R",
                    "TXT,NAPTR",
                    "-o",
                    probed,
                    "-x",
                    f"{fixture.ZONE}+:ns1.{fixture.ZONE}={address[0]}:{address[1]}",
                    name,
                ]
            )
            with open(f"{directory}/anchor", "w") as out:
                out.write(
                    "\n".join(
                        line
                        for line in df.transfer(address, self.key)
                        if line.split()[3] == "DNSKEY"
                    )
                )
            text = fixture.run(
                [fixture.tool("dnsviz"), "print", "-r", probed, "-t", f"{directory}/anchor"]
            ).stdout
            self.assertIn("[.]  TXT", text)
            self.assertNotRegex(text, r"\[[!?-]|E:|W:")

    def assert_delv_accepts(self, addresses, questions):
        """The first address is ours, the others are stock servers."""
        asked = [
            (address, *question)
            for question in sorted(questions)
            for address in addresses
            if address == addresses[0] or df.suits_stock(address[1], question[0])
        ]
        self.maxDiff = None
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            said = pool.map(lambda one: df.delv(one[0], self.ds, *one[1:]), asked)
            self.assertEqual(
                [(one, text) for one, text in zip(asked, said) if "fully validated" not in text], []
            )

    @fixture.slow
    def test_stock_programs_accept_it(self):
        servers = self.secondaries()
        df.verify(self.same_zone(servers))
        count = 10000 if fixture.Options.is_long else 150
        questions = [df.random_question(self.rng) for _ in range(count)]
        addresses = [one.address for one in (self.first, *servers)]
        for address in addresses:
            with self.subTest(port=address[1]):
                self.assert_secure(
                    self.validator([address], self.ds),
                    (
                        question
                        for question in questions
                        if address == addresses[0] or df.suits_stock(address[1], question[0])
                    ),
                )
        # fewer, because delv needs a process for each question and server
        self.assert_delv_accepts(
            addresses,
            {
                df.random_question(self.rng, for_unbound=False)
                for _ in range(1000 if fixture.Options.is_long else 3)
            },
        )
        if fixture.Options.is_long:
            for one in self.cluster.members:
                self.assert_dnsviz_accepts(one.address)

        # referrals with and without DS, and the DS of both
        knot = servers[1].address
        for name in "1.5", "9.1.5", "2.5", "x.2.5":
            for rrtype in 16, df.DS:
                question = f"{name}.{fixture.ZONE}", rrtype
                fixture.until(
                    f"{question} as Knot",
                    lambda q=question: proof_of(self.first.address, *q) == proof_of(knot, *q),
                )
        # the zones that are made when asked are not signed, and proved so
        validator = self.validator([self.first.address], self.ds)
        self.assert_secure(
            validator,
            [
                (f"w.{fixture.ZONE}", df.DS),
                (f"7.5.{fixture.ZONE}", df.NSEC),
                (f"*.5.{fixture.ZONE}", df.NSEC),
            ],
        )
        for name, rrtype in ("w", 6), ("w", 2):
            self.assertEqual(validator.verdict(f"{name}.{fixture.ZONE}", rrtype), "insecure", name)

        # The secondaries go on by IXFR at each of the other registrars.
        for primary, changes in zip(
            reversed(self.cluster.members),
            (
                [("add", "c.deep", 300, "NS", "ns.example.")],
                [("delete", "1.5")],
                [("delete", "c.deep")],
            ),
        ):
            # NSD 4.6 may fetch the whole zone if changes come while it reloads
            self.make_primary(None)
            before = primary.status()
            self.assertEqual(df.update(self.first, *changes), "NOERROR")
            for _ in range(15 if fixture.Options.is_long else 5):
                df.update(self.first, *df.number_changes(self.rng))
            if primary is self.cluster.members[1]:
                primary.ctl("dnssec", "roll")
            self.cluster.settle()
            self.make_primary(primary)
            for server in servers:
                fixture.until(
                    f"{server.name} follows",
                    lambda s=server, p=primary: s.serial() == p.status()["serial"],
                    log=server.log,
                )
            now = primary.status()
            self.assertEqual(now["xfr_full"], before["xfr_full"])
            self.assertGreater(now["xfr_incremental"], before["xfr_incremental"])
        df.verify(self.same_zone(servers))
        self.first.ctl("dnssec", "disable")
        self.assertIn(f"{fixture.ZONE}. 3600 IN CDS 0 0 0 00", self.same_zone(servers))


@fixture.slow
class Time(Case):
    """Registrars and resolvers share a clock, which the test turns. The
    rollover schedule is the real one."""

    def setUp(self):
        self.clock = hosts.Clock()
        self.ahead = 0
        self.env = {**os.environ, **self.clock.env}
        self.rng = random.Random(4)

    def start(self, registrar):
        registrar.child = fixture.spawn(
            [fixture.program("e164d"), "--config", registrar.config], registrar.log, env=self.env
        )
        registrar.ctl("wait", "--timeout", fixture.PATIENCE)

    def registrar(self):
        made = cluster_fixture.registrar("r1")
        made.init("--ns", f"ns1={fixture.LOOPBACK}")
        self.start(made)
        self.addCleanup(made.stop)
        df.fill(made, self.rng, 40)
        made.ctl("dnssec", "enable")
        return made

    def turn(self, seconds, registrar=None):
        """Let time pass; wait until the registrar's signing clock follows."""
        self.ahead += seconds
        self.clock.set(self.ahead)
        if registrar is not None:
            registrar.ctl("clock", "accept")
            fixture.until(
                "a tick", lambda: registrar.status().get("dnssec_oldest_age_s", 0) <= 7 * DAY
            )

    def parent_has(self, validator, ds):
        """Unbound gets another trust anchor, and keeps what it has cached."""
        validator.ds = ds
        with open(validator.config, "w") as out:
            out.write(validator.conf())
        fixture.run([fixture.tool("unbound-control"), "-c", validator.config, "reload_keep_cache"])

    def test_rollover_with_an_outage(self):
        registrar = self.registrar()
        lasting = [(f"host{i}.{fixture.ZONE}", 1) for i in range(40)]
        df.update(registrar, *(("add", f"{name}.", DAY, "A", "127.0.0.1") for name, _ in lasting))
        old = df.ds_of(registrar)
        validator = self.validator(
            [registrar.address],
            old,
            env=self.env,
            extra="remote-control:\n  control-enable: yes\n"
            f"  control-interface: {fixture.scratch()}/control\n",
        )
        registrar.ctl("dnssec", "roll")
        registrar.ctl("dnssec", "roll", expect=1)
        registrar.ctl("dnssec", "ds", "seen", expect=1)
        story = []
        had_outage = False
        while story[-1:] != [["active"]]:
            self.assert_secure(
                validator,
                self.rng.sample(lasting, 20)
                + [
                    df.random_question(self.rng)
                    for _ in range(20 if fixture.Options.is_long else 4)
                ],
            )
            if story[-1:] == [["retiring", "introducing"]] and not had_outage:
                had_outage = True
                registrar.stop()
                self.turn(3 * DAY)
                self.start(registrar)
            self.turn(20 * HOUR, registrar)
            now = status(registrar)
            states = [key["state"] for key in now["keys"]]
            if story[-1:] != [states]:
                story.append(states)
            if "ds seen" in now.get("todo", "") and "retired" in states:
                new = df.ds_of(registrar)
                cds = df.ask(registrar.address, fixture.ZONE, df.CDS)[1][0]
                self.assertEqual(
                    [one[3][4:].hex() for one in cds if one[1] == df.CDS], [new.split()[-1].lower()]
                )
                self.parent_has(validator, new)
                registrar.ctl("dnssec", "ds", "seen")
            self.assertLess(self.ahead, 30 * DAY, now)
        self.assertEqual(
            story,
            [
                ["active", "published"],
                ["retiring", "introducing"],
                ["retired", "active"],
                ["active"],
            ],
        )
        self.assertGreaterEqual(self.ahead, 23 * DAY)
        self.assert_secure(validator, lasting)
        stale = self.validator([registrar.address], old, env=self.env)
        self.assertIn("failed", stale.verdict(*lasting[0]))

    def test_changes_show_orders_and_no_ticks(self):
        registrar = self.registrar()
        slot = registrar.status()["slot_applied"]
        self.turn(HOUR, registrar)
        self.assertGreater(registrar.status()["slot_applied"], slot)
        registrar.ctl("dnssec", "roll")
        text = registrar.ctl("history", "--raw", "--since", slot).stdout
        old, new = (key["tag"] for key in status(registrar)["keys"])
        self.assertEqual(text.count(" slot "), 2, text)  # with its barrier
        self.assertIn(f'- 0 TXT "key {old}, clock 2', text)
        self.assertIn(f'+ 0 TXT "key {old}, key {new}, clock 2', text)

    def test_leaving_and_a_long_outage(self):
        registrar = self.registrar()
        key = update_fixture.authority(registrar)
        self.turn(29 * DAY)
        registrar.ctl("clock", "accept")
        fixture.until("the log says so", lambda: "28 days behind" in registrar.log_text())
        now = status(registrar)
        self.assertEqual(now["dnssec_expires_in_s"], 0)
        self.assertIn("resign", now["todo"])
        self.assertIn(
            "[dnssec]", registrar.ctl("check", "--timeout", fixture.PATIENCE, expect=2).stdout
        )
        registrar.ctl("dnssec", "resign")
        self.assert_secure(
            self.validator([registrar.address], df.ds_of(registrar), env=self.env),
            [(fixture.ZONE, 6)],
        )

        registrar.ctl("dnssec", "ds", "none", expect=1)
        registrar.ctl("dnssec", "disable")
        self.turn(3 * DAY, registrar)
        registrar.ctl("dnssec", "ds", "none")
        self.turn(47 * HOUR, registrar)
        self.assertEqual(status(registrar)["state"], "going-insecure")
        serial = registrar.status()["serial"]
        self.turn(2 * HOUR, registrar)
        self.assertEqual(status(registrar)["state"], "unsigned")
        # a secondary with signatures gets the whole zone without them
        query = dns.message.make_query(fixture.ZONE, "IXFR")
        query.authority.append(
            dns.rrset.from_text(f"{fixture.ZONE}.", 0, "IN", "SOA", f". . {serial} 0 0 0 0")
        )
        records = wire.sections(
            update_fixture.exchange(
                registrar.address,
                update_fixture.sign(query.to_wire(), key, int(time.time()) + self.ahead),
                "tcp",
            )
        )[1][0]
        types = {record[1] for record in records}
        self.assertIn(35, types)
        self.assertFalse(types & {df.RRSIG, df.NSEC, df.DNSKEY, df.CDS})

    def test_a_removal_during_a_rollover_says_when_the_next_can_begin(self):
        first = self.registrar()
        first.ctl("member", "invite", "r2")
        first.ctl("dnssec", "roll")
        said = first.ctl("member", "remove", "r2").stderr
        when = datetime.datetime.fromisoformat(re.search("possible at (.*) at the", said)[1])
        self.assertAlmostEqual(
            when.timestamp(), status(first)["dnssec_clock_s"] + 23 * DAY, delta=3 * HOUR
        )

    def test_removed_registrar_cannot_sign(self):
        """It has the cluster's secrets and the old key. What it signs is bogus
        once the parent has the new DS."""
        first = self.registrar()
        thief = cluster_fixture.registrar("r2")
        thief.ctl(
            "join",
            "--invitation",
            first.ctl("member", "invite", "r2").stdout.strip(),
            "--ns",
            f"ns2={fixture.LOOPBACK}",
        )
        self.addCleanup(thief.start().stop)
        old = df.ds_of(first)
        thief.stop()
        loot = f"{thief.directory}/loot"
        fixture.run(["cp", "-a", "--sparse=always", thief.state, loot])
        thief.start()
        self.assertIn("dnssec roll", first.ctl("member", "remove", "r2").stderr)
        first.ctl("dnssec", "roll", "--now")
        self.turn(3 * HOUR, first)
        self.assertEqual([key["state"] for key in status(first)["keys"]], ["retired", "active"])
        new = df.ds_of(first)

        # with the state from before and from after its removal
        for state in thief.state, loot:
            thief.stop()
            thief.state = state
            thief.write_config()
            done = thief.ctl(
                "recover",
                "--as-only-member",
                input=fixture.ZONE,
                expect=None if state != loot else 0,
            )
            if done.returncode != 0:
                continue
            self.start(thief)
            self.assertEqual(df.ds_of(thief), old)
            question = f"7.5.{fixture.ZONE}", 16
            for server, ds, verdict in (
                (thief, old, "secure"),
                (thief, new, "failed"),
                (first, new, "secure"),
            ):
                self.assertIn(
                    verdict, self.validator([server.address], ds, env=self.env).verdict(*question)
                )
