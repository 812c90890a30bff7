"""Real processes: three registrars that decide together, on
loopback. What was acknowledged is never lost, a number never has two holders,
and states at the same slot are the same."""

import concurrent.futures
import itertools
import json
import os
import threading
import time
import unittest

from fixtures import api, cluster_fixture, fixture, hosts, update_fixture as uf


def owner(number):
    return ".".join(reversed(str(number)))


class Case(unittest.TestCase):
    fresh = itertools.count(12015550000)

    @classmethod
    def setUpClass(cls):
        cls.cluster = cluster_fixture.Cluster(3)
        cls.key = uf.authority(cls.cluster.members[0])

    @classmethod
    def tearDownClass(cls):
        cls.cluster.stop()

    def allocate(self, registrar, number, ocn="1510", timeout=fixture.PATIENCE):
        """What the registrar says; None without an answer."""
        message = uf.message(self.key)
        message.absent(owner(number))
        message.add(owner(number), 300, "TXT", f'"ocn={ocn}"')
        try:
            return uf.send(registrar.address, message, timeout=timeout).rcode
        except fixture.Failure:
            return None

    def holder(self, registrar, number):
        return uf.records(registrar.address, owner(number), "TXT")


class Ready(Case):
    def test_ready_means_caught_up_with_a_leader(self):
        """A rolling restart must stop at a registrar that comes back cut off."""
        *others, last = self.cluster.members
        client, number = api.Client(last), next(self.fresh)
        last.stop()
        for one in others:
            one.ctl("member", "fence", last.name)
        fixture.until(
            "a change", lambda: self.allocate(others[0], number) in ("NOERROR", "YXDOMAIN")
        )
        last.start()
        self.assertIn("quorum", last.ctl("wait", "--timeout", 0, expect=4).stderr)
        self.assertEqual(client.call_once("GET", "/readyz").status, 503)
        client.get("/healthz")
        for one in others:
            one.ctl("member", "fence", last.name, "--undo")
        last.ctl("wait")
        self.assertTrue(self.holder(last, number))
        client.get("/readyz")


@fixture.slow
class Together(Case):
    """All are there."""

    def test_each_takes_changes_and_shows_its_own(self):
        """NOERROR means visible in the answering registrar's DNS."""
        for registrar in self.cluster.members * 5:
            number = next(self.fresh)
            self.assertEqual(self.allocate(registrar, number), "NOERROR")
            self.assertEqual(self.holder(registrar, number), ['300 TXT "ocn=1510"'])
        self.cluster.settle()

    def test_one_number_three_claims_one_holder(self):
        for _ in range(30):
            number = next(self.fresh)
            got = {}

            def claim(registrar, number=number, got=got):
                got[registrar.name] = self.allocate(registrar, number, f"000{registrar.name[1]}")

            threads = [threading.Thread(target=claim, args=(one,)) for one in self.cluster.members]
            for thread in threads:
                thread.start()
            for thread in threads:
                thread.join()
            self.assertEqual(sorted(got.values()), ["NOERROR", "YXDOMAIN", "YXDOMAIN"])
            winner = next(name for name in got if got[name] == "NOERROR")
            self.cluster.settle()
            for registrar in self.cluster.members:
                self.assertEqual(self.holder(registrar, number), [f'300 TXT "ocn=000{winner[1]}"'])

    def test_control_requests_go_to_the_leader(self):
        """A follower forwards imports and key changes to the leader."""
        leader = self.cluster.leader()
        other = next(one for one in self.cluster.members if one is not leader)
        path = f"{other.directory}/numbers.csv"
        with open(path, "w") as out:
            out.write("number,ocn\n" + "".join(f"1303555{i:04},1510\n" for i in range(2000)))
        other.ctl("import", path)
        made = uf.Key(other.ctl("key", "add", "k1", "--role", "carrier", "--ocn", "1510").stdout)
        for registrar in self.cluster.members:  # good everywhere at once
            message = uf.message(made)
            message.add(owner(13035550001), 300, "TXT", '"cnam=ACME"')
            self.assertEqual(uf.send(registrar.address, message).rcode, "NOERROR")
        self.cluster.settle()
        self.assertEqual(leader.status()["numbers"], other.status()["numbers"])

    def test_history(self):
        """Every registrar shows the same history, without secrets."""
        first, other, _ = self.cluster.members
        before = first.status()["slot_applied"]
        number = next(self.fresh)
        self.assertEqual(self.allocate(other, number), "NOERROR")
        self.assertEqual(self.allocate(other, number), "YXDOMAIN")
        made = first.ctl("key", "add", "k2", "--role", "transfer").stdout
        self.cluster.settle()
        told = [
            one.ctl("history", "--raw", "--since", before, "--json").stdout
            for one in self.cluster.members
        ]
        self.assertEqual(len(set(told)), 1)
        lines = [json.loads(line) for line in told[0].splitlines()]
        self.assertEqual(
            [line["result"] for line in lines], ["done", "name-in-use", "done", "done"]
        )  # a barrier precedes the key
        self.assertEqual(lines[0]["by"], "key authority.")
        self.assertEqual(
            lines[0]["names"],
            [
                {
                    "name": f"{'.'.join(reversed(str(number)))}.{fixture.ZONE}.",
                    "number": f"+{number}",
                    "removed": [],
                    "added": [
                        {"ttl": 300, "type": 16, "rdata": b"\10ocn=1510".hex()},
                        {
                            "ttl": 0,
                            "type": 65300,  # the numbering record
                            "rdata": b"\3\0\0\2\0041510\0".hex(),
                        },
                    ],
                }
            ],
        )
        self.assertEqual(
            lines[3]["names"],
            [
                {
                    "name": f"k2._key._registry.{fixture.ZONE}.",
                    "removed": [],
                    "added": [{"ttl": 0, "type": 16, "rdata": b"\13(not shown)".hex()}],
                }
            ],
        )
        self.assertNotIn(uf.Key(made).secret, told[0])
        history = other.ctl("history", "--raw", "--since", "0", number).stdout
        self.assertIn('+ 300 TXT "ocn=1510"', history)
        self.assertEqual(history.count("slot"), 1)

    def test_pins_guessed_everywhere(self):
        """Guesses through all registrars at once count together, and one that
        is right comes too late everywhere."""
        first = self.cluster.members[0]
        keys = {
            ocn: uf.Key(
                first.ctl("key", "add", f"p{ocn}", "--role", "carrier", "--ocn", ocn).stdout
            )
            for ocn in ("1510", "5678")
        }
        self.cluster.settle()
        number = next(self.fresh)
        self.assertEqual(self.allocate(first, number), "NOERROR")
        made = uf.message(keys["1510"])
        made.add(f"_pin.{owner(number)}", 0, "TXT", '"493821"')
        self.assertEqual(uf.send(first.address, made).rcode, "NOERROR")

        def guess(i, pin=None):
            made = uf.message(keys["5678"])
            made.present(f"_pin.{owner(number)}", "TXT", f'"{pin or 100000 + i}"')
            made.add(owner(number), 300, "TXT", '"ocn=5678"')
            return uf.send(self.cluster.members[i % 3].address, made).rcode

        with concurrent.futures.ThreadPoolExecutor(9) as pool:
            codes = list(pool.map(guess, range(30)))
        self.assertLessEqual(set(codes), {"NXRRSET", "REFUSED", "SERVFAIL"})
        self.assertLessEqual(codes.count("NXRRSET"), 6)
        for i in range(3):
            self.assertEqual(guess(i, "493821"), "REFUSED")
        self.assertEqual(self.holder(first, number), ['300 TXT "ocn=1510"'])

    def test_port_code_of_another(self):
        """A port code that one registrar issues is accepted by the others."""
        first = self.cluster.members[0]
        keys = {
            ocn: uf.Key(
                first.ctl("key", "add", f"c{ocn}", "--role", "carrier", "--ocn", ocn).stdout
            )
            for ocn in ("1510", "5678")
        }
        for other in self.cluster.members[1:]:
            number = next(self.fresh)
            self.assertEqual(self.allocate(first, number), "NOERROR")
            made = uf.message(keys["1510"])
            made.add(f"_code.{owner(number)}", 60, "TXT", '"5678:0123456789abcdef"')
            self.assertEqual(uf.send(first.address, made).rcode, "NOERROR")
            made = uf.message(keys["5678"])
            made.present(f"_code.{owner(number)}", "TXT", '"0123456789abcdef"')
            made.add(owner(number), 300, "TXT", '"ocn=5678"')
            self.assertEqual(uf.send(other.address, made).rcode, "NOERROR")

    def test_zone_names_all(self):
        """The membership slot carries NS and addresses."""
        for registrar in self.cluster.members:
            self.assertEqual(
                [line.split()[2] for line in uf.records(registrar.address, "@", "NS")],
                [f"ns{i}.{fixture.ZONE}." for i in (1, 2, 3)],
            )

    def test_status(self):
        leader = self.cluster.leader()
        for registrar in self.cluster.members:
            status = registrar.status()
            self.assertEqual(status["role"], "voter")
            self.assertEqual(status["leader"], leader.name)
            self.assertEqual((status["voters"], status["quorum"]), (3, 2))
            self.assertEqual(status["peers_up"], 2)

    def test_peers(self):
        """A registrar does not report a silent peer as behind."""
        leader = self.cluster.leader()
        for _ in range(3):
            self.assertEqual(self.allocate(leader, next(self.fresh)), "NOERROR")
        self.cluster.settle()

        def lags(registrar):
            """The last column of `peers`; "-" where it is not known."""
            return sorted(
                line.split()[-1] for line in registrar.ctl("member", "list").stdout.splitlines()[1:]
            )

        fixture.until("word from all", lambda: lags(leader) == ["0", "0", "0"])
        for registrar in self.cluster.members:
            if registrar is not leader:
                self.assertEqual(lags(registrar), ["-", "0", "0"])


class Writer(threading.Thread):
    """Allocates through one registrar until told to stop."""

    def __init__(self, case, registrar, pause_s=0):
        super().__init__()
        self.case = case
        self.registrar = registrar
        self.pause_s = pause_s
        self.done = []  # numbers acknowledged
        self.is_over = False

    def run(self):
        while not self.is_over:
            number = next(self.case.fresh)
            if self.case.allocate(self.registrar, number) == "NOERROR":
                self.done.append(number)
            time.sleep(self.pause_s)


@fixture.slow
class Failures(Case):
    """One after the other, on one cluster."""

    def check_all(self, numbers):
        self.cluster.settle()
        for registrar in self.cluster.alive():
            for number in numbers:
                self.assertEqual(
                    self.holder(registrar, number),
                    ['300 TXT "ocn=1510"'],
                    f"{number} at {registrar.name}",
                )

    def test_1_leader_killed_under_load(self):
        leader = self.cluster.leader()
        others = [one for one in self.cluster.members if one is not leader]
        writers = [Writer(self, one) for one in others]
        for writer in writers:
            writer.start()
        for how in (lambda: None, leader.kill):
            how()
            before = [len(writer.done) for writer in writers]
            fixture.until(
                "allocations",
                lambda b=before: all(len(writer.done) > n + 20 for writer, n in zip(writers, b)),
            )
        for writer in writers:
            writer.is_over = True
        for writer in writers:
            writer.join()
        numbers = [number for writer in writers for number in writer.done]
        self.check_all(numbers)
        leader.start()
        self.check_all(numbers[-50:])

    def test_1_leader_stopped(self):
        """A leader hands over before it stops, so clients do not wait for an election timeout."""
        leader = self.cluster.leader()
        leader.stop()
        last_words = leader.log_text().rpartition("event=stopping")[2]
        self.assertIn("event=leader", last_words)
        self.assertEqual(self.allocate(self.cluster.alive()[0], next(self.fresh)), "NOERROR")
        leader.start()

    def test_1_leadership_transferred(self):
        """From any registrar and under load; no change is lost."""

        def transfer(at, *name):  # a busy machine may silence the successor
            return fixture.until(
                "a transfer", lambda: at.ctl("transfer-leadership", *name, expect=None).stdout
            )

        old = self.cluster.leader()
        new, third = (one for one in self.cluster.members if one is not old)
        writer = Writer(self, old, 0 if fixture.Options.is_long else 0.02)
        writer.start()
        try:
            self.assertEqual(transfer(third, new.name), f"{new.name} is the leader\n")
            self.assertIn(f"leader={new.name}", new.log_text())
            self.assertEqual(transfer(new, old.name), f"{old.name} is the leader\n")
            self.assertRegex(transfer(third), r"^r\d is the leader")
        finally:
            writer.is_over = True
            writer.join()
        self.check_all(writer.done[-50:])
        third.kill()
        self.addCleanup(third.start)
        fixture.until(
            "a refusal",
            lambda: f"{third.name} does not answer"
            in new.ctl("transfer-leadership", third.name, expect=None).stderr,
        )

    def test_1_link_to_leader_down(self):
        """`check` names the link, and does not blame the majority."""
        r1, r2, r3 = self.cluster.members
        r1.ctl("member", "fence", "r2")
        self.addCleanup(r1.ctl, "member", "fence", "r2", "--undo")

        def is_named():
            if r3.status()["leader"] != "r1":
                for name in ("r3", "r1"):  # r2 cannot hand over to r1
                    r3.ctl("transfer-leadership", name, expect=None)
            return (
                "link between r2 and the leader r1 is down" in r2.ctl("check", expect=None).stdout
            )

        fixture.until("the link", is_named)
        r1.ctl("member", "fence", "r2", "--undo")
        fixture.until("a change", lambda: self.allocate(r2, next(self.fresh)) == "NOERROR")

    def test_2_behind_catches_up(self):
        late = next(one for one in self.cluster.members if one is not self.cluster.leader())
        late.kill()
        numbers = [next(self.fresh) for _ in range(200)]
        for number in numbers:
            self.assertEqual(
                self.allocate(
                    self.cluster.leader() if number % 50 == 0 else self.cluster.alive()[0], number
                ),
                "NOERROR",
            )
        late.start()
        self.check_all(numbers)

    def test_3_a_minority_refuses_and_answers(self):
        """SERVFAIL, exit code 4, and queries go on."""
        number = next(self.fresh)
        last, *others = self.cluster.members
        self.assertEqual(self.allocate(last, number), "NOERROR")
        for one in others:
            one.kill()
        self.assertEqual(self.allocate(last, next(self.fresh)), "SERVFAIL")
        last.ctl("key", "add", "nobody", "--role", "transfer", expect=4)
        self.assertEqual(self.holder(last, number), ['300 TXT "ocn=1510"'])
        for one in others:
            one.start()
        self.cluster.leader()
        self.assertEqual(self.allocate(last, next(self.fresh)), "NOERROR")
        self.check_all([number])

    def test_3_import_waits_for_a_majority(self):
        """What was not decided is sent again, and the import goes on."""
        last, *others = self.cluster.members
        path, said = (f"{last.directory}/{name}" for name in ("csv", "said"))
        # The import must outlast the moment that it takes to kill the others.
        numbers = (
            "+13045400000..+13045699999"
            if fixture.Options.is_long
            else "+13045500000..+13045559999"
        )
        with open(path, "w") as out:
            out.write(f"number,ocn\n{numbers},1510\n")
        before = last.status()["slot_applied"]
        child = fixture.spawn(
            [
                fixture.program("e164ctl"),
                "--config",
                last.config,
                "import",
                "--format",
                "csv",
                "--assignments",
                path,
            ],
            said,
        )
        # without a quorum it would not begin
        fixture.until(
            "its barrier", lambda: last.status()["slot_applied"] > before, child=child, log=said
        )
        for one in others:
            one.kill()

        def waits():
            with open(said) as text:
                return "the import waits for a quorum" in text.read()

        fixture.until("it waits", waits, child=child, log=said)
        for one in others:
            one.start()
        self.assertEqual(child.wait(fixture.PATIENCE), 0)
        self.check_all([13045550000, 13045551999])

    def test_4_all_killed_at_once(self):
        numbers = [next(self.fresh) for _ in range(20)]
        for number in numbers:
            self.assertEqual(self.allocate(self.cluster.members[0], number), "NOERROR")
        for one in self.cluster.members:
            one.kill()
        for one in self.cluster.members:
            one.start()
        self.cluster.leader()
        self.check_all(numbers)

    def test_5_one_joins_one_goes(self):
        """Members join and leave under write load, although the new one always lags a little."""
        writers = [
            Writer(self, one)
            for one in self.cluster.members * (3 if fixture.Options.is_long else 1)
        ]
        for writer in writers:
            writer.start()
        new = self.cluster.add("r4")
        fixture.until("a voter", lambda: new.status()["role"] == "voter")
        for writer in writers:
            writer.is_over = True
        for writer in writers:
            writer.join()
        self.assertEqual(new.status()["voters"], 4)
        gone = self.cluster.members[1]
        new.ctl("member", "remove", gone.name)
        self.cluster.members.remove(gone)
        self.assertEqual(new.status()["voters"], 3)
        number = next(self.fresh)
        self.assertEqual(self.allocate(new, number), "NOERROR")
        self.check_all([number])
        self.assertNotIn(f"ns2.{fixture.ZONE}.", str(uf.records(new.address, "@", "NS")))
        fixture.until("word of the removal", lambda: "event=removed" in gone.log_text())
        self.assertEqual(self.allocate(gone, next(self.fresh)), "SERVFAIL")
        self.assertEqual(uf.rcode(gone.address, owner(number)), "SERVFAIL")
        gone.stop()
        gone.launch()
        self.assertNotEqual(gone.child.wait(fixture.PATIENCE), 0)
        self.assertIn("was removed from its cluster", gone.log_text())

    def test_6_long_alone_says_nothing(self):
        """An isolated registrar stops answering after the SOA's expire time, here 2 s, and resumes
        when it reconnects."""
        last, *others = self.cluster.members
        fields = uf.records(last.address, "@", "SOA")[0].split()[2:]
        fields[2] = str(int(fields[2]) + 10)
        message = uf.message(self.key)
        message.replace("@", 3600, "SOA", " ".join(fields[:5] + ["2", "300"]))
        self.assertEqual(uf.send(last.address, message).rcode, "NOERROR")
        self.cluster.settle()
        for one in others:
            one.kill()
        fixture.until("silence", lambda: uf.rcode(last.address, "@", "SOA") == "SERVFAIL")
        last.ctl("wait", "--serving", "--timeout", 0, expect=4)
        for one in others:
            one.start()
        fixture.until("answers", lambda: uf.rcode(last.address, "@", "SOA") == "NOERROR")
        fields[2] = str(int(fields[2]) + 10)
        message = uf.message(self.key)
        message.replace("@", 3600, "SOA", " ".join(fields))
        self.assertEqual(uf.send(last.address, message).rcode, "NOERROR")

    def test_7_majority_lost(self):
        """After `recover`, one registrar continues with its own state, and the others are no longer
        members."""
        numbers = [next(self.fresh) for _ in range(5)]
        for number in numbers:
            self.assertEqual(self.allocate(self.cluster.members[0], number), "NOERROR")
        self.cluster.settle()
        last, *others = self.cluster.members
        before = last.status()
        for one in self.cluster.members:
            one.kill()
        last.ctl("recover", "--as-only-member", input="example\n", expect=1)
        last.ctl("recover", "--as-only-member", input=fixture.ZONE + "\n")
        last.start()
        after = last.status()
        self.assertEqual((after["voters"], after["leader"]), (1, last.name))
        self.assertNotEqual(after["cluster"], before["cluster"])
        for one in "serial", "slot_applied":
            self.assertGreater(after[one], before[one] + (1 << 24) - 1)
        for number in numbers:
            self.assertEqual(self.holder(last, number), ['300 TXT "ocn=1510"'])
        self.assertEqual(self.allocate(last, next(self.fresh)), "NOERROR")
        others[0].start()
        self.assertEqual(self.allocate(others[0], next(self.fresh)), "SERVFAIL")
        for one in others:
            if one.is_alive():
                one.kill()
        self.cluster.members = [last]


class Learner(unittest.TestCase):
    """One that follows and does not vote."""

    def test_learner(self):
        cluster = cluster_fixture.Cluster(1)
        learner = cluster.add("r2", "--learner")
        status = learner.status()
        self.assertEqual((status["role"], status["voters"]), ("learner", 1))
        case = Together("test_status")
        case.key = uf.authority(cluster.members[0])
        number = next(Case.fresh)
        self.assertEqual(case.allocate(learner, number), "NOERROR")
        self.assertTrue(case.holder(learner, number))
        cluster.stop()


@fixture.slow
class Clock(unittest.TestCase):
    """One that is wrong is reported where it is."""

    def test_off(self):
        cluster = cluster_fixture.Cluster(3)
        one = next(one for one in cluster.members if one is not cluster.leader())
        one.stop()
        one.child = fixture.spawn(
            [fixture.program("e164d"), "--config", one.config],
            one.log,
            env={**os.environ, **hosts.Clock(3600).env},
        )
        fixture.until("word of it", lambda: "event=clock-skew" in one.log_text())
        self.assertRegex(one.log_text(), "clock is 3[56][0-9]+ s ahead of")
        cluster.stop()


class Newcomer(unittest.TestCase):
    """One that has fetched a snapshot is as good as any."""

    def test_repeat_before_it_came(self):
        """R7, also when it becomes the leader a moment later: it knows what was
        answered before it joined."""
        cluster = cluster_fixture.Cluster(1)
        first = cluster.members[0]
        key = uf.authority(first)
        request = uf.message(key)
        request.absent("once")
        request.add("once", 300, "TXT", "x")
        data = request.to_wire(max_size=65535)

        def answer(registrar):
            return uf.Answer(uf.exchange(registrar.address, data), key.ring, request.mac).rcode

        self.assertEqual(answer(first), "NOERROR")
        new = cluster.add("r2")
        fixture.until("a voter", lambda: new.status()["role"] == "voter")
        new.ctl("member", "remove", first.name)
        cluster.members.remove(first)
        self.assertIs(cluster.leader(), new)
        # the same bytes: validated again they would be refused, YXDOMAIN
        self.assertEqual(answer(new), "NOERROR")
        first.stop()
        cluster.stop()


class Conf(unittest.TestCase):
    def test_check_names_who_differs(self):
        """With another retention period, undo depends on who is the leader."""
        cluster = cluster_fixture.Cluster(1)
        self.addCleanup(cluster.stop)
        cluster.add("r2", "--learner", conf="retention-size: 5G\n")
        r3 = cluster.add("r3", "--learner", conf="retention: 1d\n")

        def warning():
            return cluster.members[0].ctl("check", expect=None).stdout

        fixture.until("the warning", lambda: "settings differ at r3," in warning())
        r3.stop()
        r3.write_config(f"  peer: {fixture.LOOPBACK}@{r3.peer_port}\n")
        r3.start().ctl("wait")
        fixture.until("its end", lambda: "settings differ" not in warning())


class Latecomer(unittest.TestCase):
    """One that was partitioned for weeks comes back."""

    @fixture.slow
    def test_nobody_keeps_what_it_lacks(self):
        """r2 lacks the changes that r3 has missed, so r3 catches up from a snapshot."""
        cluster = cluster_fixture.Cluster(1)
        first = cluster.members[0]
        key = uf.authority(first)
        second = cluster.add("r2", "--learner")
        third = cluster.add("r3", "--learner")
        second.stop()
        third.stop()
        for number in range(20):
            request = uf.message(key)
            request.add(f"late{number}", 300, "TXT", "x")
            uf.send(first.address, request)
        fourth = cluster.add("r4", "--learner")
        # what a fetch leaves that ended just before its registrar began again
        cluster_fixture.copy_without_changes(
            f"{fourth.state}/snapshot", f"{second.state}/snapshot.fetched"
        )
        second.start()
        cluster.settle()
        self.assertGreater(second.status()["slot_first"], 20)
        first.stop()
        fourth.stop()
        third.launch()
        fixture.until("the snapshot", lambda: "event=snapshot-received" in third.log_text())
        fixture.until(
            "the start after it",
            lambda: "event=ready" in third.log_text().partition("why=restarting")[2],
        )
        self.assertTrue(uf.records(third.address, "late19", "TXT"))
        with open(f"/proc/{third.child.pid}/comm") as name:
            self.assertEqual(name.read(), "e164d\n")
        first.start()
        fourth.start()
        request = uf.message(key)
        request.add("late", 300, "TXT", "x")
        self.assertEqual(uf.send(third.address, request).rcode, "NOERROR")
        cluster.settle()
        cluster.stop()


@fixture.slow
class Invitation(unittest.TestCase):
    """Good once, for one name."""

    def test_used_or_wrong(self):
        cluster = cluster_fixture.Cluster(1)
        first = cluster.members[0]
        invitation = first.ctl("member", "invite", "r2").stdout.strip()
        self.assertIn("invited", first.ctl("member", "list").stdout)
        other = cluster_fixture.registrar("r3")
        done = other.ctl("join", "--invitation", invitation, expect=1)
        self.assertIn("r2", done.stderr)
        new = cluster_fixture.registrar("r2")
        new.ctl("join", "--invitation", invitation)
        again = cluster_fixture.registrar("r2")
        done = again.ctl("join", "--invitation", invitation, expect=1)
        self.assertIn("used already", done.stderr)
        first.ctl("join", "--invitation", invitation[:-9], expect=2)
        invitation = first.ctl("member", "invite", "r3").stdout.strip()
        first.stop()
        done = other.ctl("join", "--invitation", invitation, expect=3)
        self.assertIn("made the invitation cannot be reached", done.stderr)
        cluster.stop()

    def test_21st_voter(self):
        """Open invitations count. A learner is no voter, and cannot lead."""
        cluster = cluster_fixture.Cluster(1)
        self.addCleanup(cluster.stop)
        first = cluster.members[0]
        cluster.add("r2", "--learner")
        for words, why in (
            (["r2"], "r2 is not a voter"),
            (["r3"], "no registrar of that name"),
            ([], "no other voter"),
        ):
            self.assertIn(why, first.ctl("transfer-leadership", *words, expect=1).stderr)
        for number in (*range(3, 22), 21):
            first.ctl("member", "invite", f"r{number}")
        self.assertIn("at most 20 voters", first.ctl("member", "invite", "r22", expect=1).stderr)
        first.ctl("member", "remove", "r21")
        first.ctl("member", "invite", "r22")
        first.ctl("member", "invite", "r23", "--learner")

    def test_made_anew(self):
        """A client that has lost the answer can repeat its request."""
        cluster = cluster_fixture.Cluster(1)
        first = cluster.members[0]
        old, good = [first.ctl("member", "invite", "r2").stdout.strip() for _ in range(2)]
        new = cluster_fixture.registrar("r2")
        done = new.ctl("join", "--invitation", old, expect=1)
        self.assertIn("invited again", done.stderr)
        new.ctl("join", "--invitation", good)
        done = first.ctl("member", "invite", "r2", expect=1)
        self.assertIn("remove it first", done.stderr)
        cluster.stop()
