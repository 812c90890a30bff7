"""A cluster of real registrars while everything goes wrong: killed, stopped,
cut off, with clocks that jump, disks that fail, fill or flip bits, links that
drop large packets, unauthenticated clients that hold connections and logs that
nobody reads. Clients claim, release and move the same few numbers and blocks
through all of them meanwhile; afterwards their answers must be those of one
registry (journals.py), the states equal, and both NSD and e164d as
secondaries have followed all the time."""

import collections
import concurrent.futures
import contextlib
import fcntl
import glob
import itertools
import json
import os
import random
import re
import shutil
import signal
import socket
import subprocess
import threading
import time
import unittest

import dns.tsig

from fixtures import clerk, fixture, fleet, hosts, journals, secondary_fixture
from fixtures import update_fixture as uf, wire
from fixtures.clerk import Call

OCNS = ("1510", "5678", "ACME")
CLUSTERS = 12  # blocks +1201555000 to +1201555011, three numbers in each
CLIENTS = 9
FRESH = range(100, 1000)  # blocks whose numbers only one request each names
ANSWERS = ("NOERROR", "YXDOMAIN", "NXRRSET", "REFUSED")
ATTEMPTS = 4  # as stock clients do, with the same bytes
LATEST = 5  # answers of a client that are asked for again
ENOUGH = 20  # changes, to say that something was done
SMALL_DISK = "low-disk: 32M\nballast-size: 8M\nstore-cache-size: 8M\n"


def flip_bit(path, rng):
    """Somewhere before the zeroes that a preallocated file ends with."""
    with open(path, "r+b") as file:
        used = len(file.read().rstrip(b"\0"))
        if used > 0:
            at = rng.randrange(used)
            byte = os.pread(file.fileno(), 1, at)[0]
            os.pwrite(file.fileno(), bytes([byte ^ 1 << rng.randrange(8)]), at)


class Client(threading.Thread):
    """Asks one thing after the other, now and then two registrars at once; the
    same bytes again, also elsewhere, when there is no clear answer, and later
    to see that it stays the same. Some claims are for a fresh number, which can
    be taken only if the request runs twice."""

    def __init__(self, test, seed):
        super().__init__(daemon=True)
        self.test = test
        self.random = random.Random(seed)
        self.calls = []  # (cluster, Call)
        self.latest = collections.deque(maxlen=LATEST)  # (message, bytes, RCODE)
        self.error = None

    def run(self):
        try:
            while not self.test.is_over:
                self.ask()
                if self.latest and self.random.random() < 0.3:
                    self.repeat(*self.random.choice(self.latest))
                if period := self.test.period:
                    time.sleep(period - time.monotonic() % period)
        except Exception as error:  # shown by the test
            self.error = error

    def ask(self):
        pick = self.random.choice
        cluster = self.random.randrange(CLUSTERS)
        name = pick("123*")
        kind = pick(("claim", "claim", "release", "move"))
        if kind == "move" and name == "*":
            kind = "release"
        fresh = self.random.random() < 0.2 and next(self.test.fresh, None)
        if fresh:
            kind, (cluster, name) = "claim", fresh
        call = Call(kind, pick(OCNS), name, pick(OCNS))
        made = self.message(cluster, call)
        data = made.to_wire()
        call.id = journals.request_id(made)
        call.began = time.monotonic()
        for _ in range(ATTEMPTS):
            call.answer = self.send(made, data, pick((1, 1, 1, 2)))
            if call.answer is not clerk.UNKNOWN:
                call.ended = time.monotonic()
                self.latest.append((made, data, call.answer))
                break
        if fresh and call.answer not in (clerk.UNKNOWN, "NOERROR"):
            raise fixture.Failure(f"{call.answer} for a number that no other request names: {made}")
        self.calls.append((cluster, call))

    def repeat(self, made, data, before):
        rcode = self.send(made, data)
        if rcode not in (clerk.UNKNOWN, before):
            raise fixture.Failure(f"{before}, and when repeated {rcode}: {made}")

    def send(self, made, data, count=1):
        """To so many registrars at the same moment; their clear answer."""
        some = self.random.sample(self.test.cluster.members, count)
        with concurrent.futures.ThreadPoolExecutor(count) as pool:
            rcodes = set(pool.map(lambda one: self.exchange(one, made, data), some))
        unclear = {None, "SERVFAIL", *self.test.also}
        clear = rcodes - unclear
        if len(clear) > 1 or not clear <= set(ANSWERS):
            raise fixture.Failure(f"{clear} for {made}")
        return clear.pop() if clear else clerk.UNKNOWN

    @staticmethod
    def exchange(one, made, data):
        """Its RCODE; None without an answer."""
        try:
            answer = uf.exchange(one.address, data, timeout=2)
            return uf.Answer(answer, made.keyring, made.mac).rcode if answer else None
        except OSError:  # ICMP: nobody there
            return None
        except (dns.tsig.BadTime, dns.tsig.PeerBadTime):
            return "NOTAUTH"  # whose clock is wrong, is not believed

    def message(self, cluster, call):
        withdraws = (call.kind, call.name) == ("release", "*")
        by = "authority" if call.kind == "move" or withdraws else call.client
        made = uf.message(self.test.keys[by])
        # or two might be one request
        uf.renumber(made, next(self.test.ids) % 65536)
        owner = self.test.owner(cluster, call.name)
        if call.kind == "claim":
            made.absent(owner)
            made.add(owner, 300, "TXT", f'"ocn={call.client}"')
            return made
        made.present(f"_has.{owner}", "TXT", f'"ocn={call.client}"')
        text = "status=released" if call.kind == "release" else f"ocn={call.to}"
        made.add(owner, 300, "TXT", f'"{text}"')
        return made


class Caller(threading.Thread):
    """Asks one registrar over UDP and TCP in turn, each question once."""

    def __init__(self, address):
        super().__init__(daemon=True)
        self.address = address
        self.is_over = False
        self.answered = 0
        self.lost = []

    def run(self):
        question = wire.query(fixture.ZONE, "SOA")
        for ask in itertools.cycle((wire.ask_udp, self.ask_tcp)):
            if self.is_over:
                return
            began = time.monotonic()
            try:
                rcode = wire.gist(ask(self.address, question, 30))[0]
                if rcode != wire.NOERROR:
                    raise fixture.Failure(f"RCODE {rcode}")
                self.answered += 1
            except Exception as error:  # shown by the test
                self.lost.append(
                    f"{ask.__name__} {self.address} after "
                    f"{time.monotonic() - began:.1f} s: {error}"
                )
            time.sleep(0.05)

    @staticmethod
    def ask_tcp(address, question, timeout):
        with wire.Tcp(address, timeout) as client:
            client.send(question)
            return client.recv()


@fixture.slow
class Nemesis(unittest.TestCase):
    size = 5
    seconds = 6 if fixture.Options.is_long else 3  # of each trouble; --long: ten times that
    also = ()  # RCODEs after which another registrar is asked
    gone = ()  # registrars that were removed
    # Seconds between the requests of a client, or 0 for a flood. All clients ask at the same
    # moment, so their requests compete even at a low rate.
    period = 0 if fixture.Options.is_long else 0.3

    @classmethod
    def setUpClass(cls):
        cls.cluster = hosts.Network(
            cls.size, SMALL_DISK + "secondaries: " f"[{hosts.CLIENTS}@{fleet.PORTS['nsd']}]\n"
        )
        first = cls.cluster.members[0]
        first.ctl("pool", "open", "1201", "--aging", "0")
        cls.keys = {
            ocn: uf.Key(
                first.ctl("key", "add", f"k{ocn}", "--role", "carrier", "--ocn", ocn).stdout
            )
            for ocn in OCNS
        }
        cls.keys["authority"] = uf.authority(first)
        path = f"{first.directory}/secondary.key"
        with open(path, "w") as out:
            out.write(first.ctl("key", "add", "secondary", "--role", "transfer").stdout)
        cls.cluster.settle()  # all know the keys
        cls.keys["secondary"] = uf.Key.of_file(path)
        cls.nsd = fleet.Server("nsd", path)
        cls.nsd.follow(cls.cluster.members, hosts.CLIENTS)
        cls.nsd.start()
        with open(path) as key:
            cls.e164d = secondary_fixture.Secondary(key.read(), cls.cluster.members).start()
        cls.round = itertools.count()
        cls.ids = itertools.count()

    @classmethod
    def tearDownClass(cls):
        cls.nsd.stop()
        cls.e164d.stop()
        cls.cluster.close()

    def owner(self, cluster, name):
        prefix = f"1201{self.offset:03}{cluster:03}"
        return ".".join(reversed([*prefix, name]))

    def trouble(self, what):
        """Clients at work while what() happens again and again; then peace, and
        the reckoning."""
        self.offset = next(self.round) + 100  # numbers that are all free
        self.fresh = itertools.product(FRESH, "0123456789")
        self.is_over = False
        seed = int(os.environ.get("SEED", time.time()))
        self.random = random.Random(seed)
        clients = [Client(self, f"{seed}.{i}") for i in range(CLIENTS)]
        for client in clients:
            client.start()
        began = time.monotonic()
        try:
            try:
                while not self.is_enough(clients, time.monotonic() - began):
                    what()
            finally:  # also when it fails: others go on with the cluster
                self.peace()
            time.sleep(1)
        finally:
            self.is_over = True
            for client in clients:
                client.join()
        for client in clients:
            if client.error is not None:
                raise client.error
        try:
            self.reckon([pair for client in clients for pair in client.calls])
        except journals.Wrong as wrong:
            self.fail(f"SEED={seed}: {wrong}")

    def is_enough(self, clients, spent):
        """A busy machine gets more time."""
        done = sum(call.answer == "NOERROR" for client in clients for _, call in client.calls)
        wanted = self.seconds * (10 if fixture.Options.is_long else 1)
        return spent > wanted + (0 if done > ENOUGH else fixture.PATIENCE)

    def peace(self):
        self.cluster.heal()
        for one in self.cluster.members:
            if one.is_alive():
                one.child.send_signal(signal.SIGCONT)
            else:
                one.start()

    def reckon(self, calls):
        self.cluster.settle()
        done = journals.replay(
            journals.merge(
                self.cluster.written() | {one.name: journals.read(one.state) for one in self.gone}
            )
        )
        holders = journals.compare(done, calls)
        done = sum(call.answer == "NOERROR" for _, call in calls)
        self.assertGreater(done, ENOUGH, "hardly anything was done")
        for cluster in range(CLUSTERS):
            for name in "123*":  # a number without a holder shows its block's
                holder = holders[cluster].get(name, holders[cluster].get("*"))
                texts = uf.records(
                    self.cluster.members[0].address, self.owner(cluster, name), "TXT"
                )
                self.assertEqual(texts, [f'300 TXT "ocn={holder}"'] if holder else [])
        self.check_secondary()

    def check_secondary(self):
        """By differences from one registrar and another it came to the same."""
        one = self.random.choice(self.cluster.members)
        key = self.keys["secondary"]
        fixture.until(
            "NSD has the same zone",
            lambda: self.nsd.content(key) == fleet.content(one.address, key),
            log=self.nsd.log,
        )
        numbers = [f"1201{self.offset:03}{n:03}{last}" for n in range(CLUSTERS) for last in "1234"]
        self.e164d.ctl("reload")  # ends a backoff, which can last a minute
        queries = secondary_fixture.queries_for(secondary_fixture.names_around(numbers))
        self.e164d.check_same(one, queries, by_http=False)  # these registrars have no HTTP

    def some(self, most=None):
        """A minority, at random."""
        most = most or (self.size - 1) // 2
        return self.random.sample(self.cluster.members, self.random.randint(1, most))

    def leader(self):
        """Whom one that is up calls so; else anybody."""
        for one in self.random.sample(self.cluster.members, self.size):
            done = one.ctl("status", "--json", expect=None)
            if done.returncode == 0:
                name = json.loads(done.stdout)["leader"]
                for other in self.cluster.members:
                    if other.name == name:
                        return other
        return self.random.choice(self.cluster.members)

    # --- troubles of one registrar, from begin to end

    @contextlib.contextmanager
    def killed(self, one):
        one.kill()
        yield
        one.launch()

    @contextlib.contextmanager
    def partitioned(self, one):
        self.cluster.split([one])
        yield
        self.cluster.heal()

    @contextlib.contextmanager
    def asleep(self, one):
        one.child.send_signal(signal.SIGSTOP)
        yield
        one.child.send_signal(signal.SIGCONT)

    @contextlib.contextmanager
    def slow_disk(self, one):
        trace = one.trace_syncs("delay_exit=300000")
        yield
        fixture.stop(trace)

    @contextlib.contextmanager
    def full_disk(self, one):
        """Below low-disk, or to the last byte."""
        fixture.leave_space(one.directory, self.random.choice((0, 20 << 20)))
        yield
        fixture.leave_space(one.directory, 1 << 30)

    @contextlib.contextmanager
    def crowded(self, one):
        """More connections than it takes, from an unauthenticated client, idle
        ones and half messages."""
        clients = []
        for i in range(1100):
            clients.append(socket.socket())
            clients[-1].setblocking(False)
            clients[-1].bind((hosts.OTHER_CLIENTS, 0))
            clients[-1].connect_ex(one.address)
            if i % 2 == 0:
                with contextlib.suppress(OSError):  # not connected yet
                    clients[-1].send(b"\0\x40half a message")
        yield
        for client in clients:
            client.close()

    @contextlib.contextmanager
    def unread_log(self, one):
        one.log_reader.send_signal(signal.SIGSTOP)
        with contextlib.suppress(OSError):  # it holds more than that already
            fcntl.fcntl(one.unread, fcntl.F_SETPIPE_SZ, 4096)  # soon full
        yield
        fcntl.fcntl(one.unread, fcntl.F_SETPIPE_SZ, 65536)
        one.log_reader.send_signal(signal.SIGCONT)

    def hurt(
        self, one, kinds=(killed, partitioned, asleep, slow_disk, full_disk, crowded, unread_log)
    ):
        """For up to two seconds."""
        with self.random.choice(kinds)(self, one):
            time.sleep(self.random.uniform(0, 2))

    def hurt_some(self, least, *kinds):
        """Several at once, each in a trouble of its own."""
        doomed = self.random.sample(self.cluster.members, self.random.randint(least, self.size))
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(lambda one: self.hurt(one, *kinds), doomed))
        time.sleep(self.random.uniform(0, 2))

    def test_at_once(self):
        self.trouble(lambda: self.hurt_some(2))

    def test_every_query_is_answered(self):
        """Disks that fill, unauthenticated clients that hold connections and
        logs that nobody reads keep no registrar from answering."""
        callers = [Caller(one.address) for one in self.cluster.members]
        for caller in callers:
            caller.start()
        try:
            self.trouble(
                lambda: self.hurt_some(1, (Nemesis.full_disk, Nemesis.crowded, Nemesis.unread_log))
            )
        finally:
            for caller in callers:
                caller.is_over = True
                caller.join()
        for caller in callers:
            self.assertEqual(caller.lost, [])
            self.assertGreater(caller.answered, ENOUGH)

    def test_killed(self):
        """kill -9 of some, of the leader, of all at once."""

        def what():
            doomed = self.random.choice((self.some(), [self.leader()], self.cluster.members))
            for one in doomed:
                one.kill()
            time.sleep(self.random.choice((0, 0.3, 1.5)))
            for one in doomed:
                one.launch()
            time.sleep(self.random.uniform(0.2, 2))

        self.trouble(what)

    def test_stopped(self):
        """Registrars pause for less and for more than the election timeout. A leader that resumes
        still believes that it leads."""

        def what():
            asleep = self.random.choice((self.some(), [self.leader()]))
            for one in asleep:
                one.child.send_signal(signal.SIGSTOP)
            time.sleep(self.random.choice((0.4, 0.9, 3)))
            for one in asleep:
                one.child.send_signal(signal.SIGCONT)
            time.sleep(self.random.uniform(0, 1))

        self.trouble(what)

    def test_fence(self):
        """Partitions: any minority, the leader alone, one way, flapping."""

        def what():
            kind = self.random.choice(("some", "leader", "deaf", "flap"))
            if kind == "some":
                self.cluster.split(self.some())
            elif kind == "leader":
                self.cluster.split([self.leader()])
            elif kind == "deaf":
                for one in self.some():
                    one.deaf_to([peer for peer in self.cluster.members if peer is not one])
            else:
                for _ in range(5):
                    self.cluster.split(self.some())
                    time.sleep(0.2)
            time.sleep(self.random.choice((0.5, 1.5, 3)))
            self.cluster.heal()
            time.sleep(self.random.uniform(0, 1))

        self.trouble(what)

    def test_clocks(self):
        """Wall clocks of a minority jump by an hour, a day, thirty years, and
        some start with them. A registrar with a wrong clock refuses signatures
        (BADTIME) and does not lead; the slots keep the time of the others."""
        self.also = ("NOTAUTH",)
        clocks = {}
        for one in self.cluster.members:
            one.stop()
            clocks[one] = hosts.Clock()
            one.launch(env=clocks[one].env)

        def what():
            wrong = self.some() if self.random.random() < 0.5 else [self.leader()]
            for one in wrong:
                clocks[one].set(
                    self.random.choice((-1, 1))
                    * self.random.choice((3600, 86400, 30 * 365 * 86400))
                )
                if self.random.random() < 0.3:
                    one.kill()
                    one.launch(env=clocks[one].env)
            time.sleep(self.random.uniform(0.5, 2))
            for one in wrong:
                clocks[one].set(0)
            for one in wrong:  # or a majority might come to use wrong ones
                fixture.until(
                    "the right time",
                    lambda one=one: abs(
                        json.loads(
                            one.ctl("clock", "status", "--json", expect=None).stdout
                            or '{"time_ms": 0}'
                        )["time_ms"]
                        / 1000
                        - time.time()
                    )
                    < 600,
                )
            time.sleep(self.random.uniform(0, 1))

        self.trouble(what)
        # a slot from the future would make every signature too old
        for i, one in enumerate(self.cluster.members):
            made = uf.message(self.keys["authority"])
            made.add(self.owner(CLUSTERS + i, "1"), 300, "TXT", '"ocn=1510"')
            self.assertEqual(uf.send(one.address, made).rcode, "NOERROR")

    def test_disk_fails(self):
        """A sync fails once: the registrar writes nothing more, and comes back
        by its journal after a restart."""

        def what():
            victim = self.random.choice((self.some(1)[0], self.leader()))
            trace = victim.trace_syncs("error=EIO:when=1")
            fixture.until(
                "the registrar stops writing",
                lambda: "Input/output error" in victim.ctl("status", "--json", expect=None).stdout,
            )
            fixture.stop(trace)
            victim.kill()
            victim.start()

        self.trouble(what)

    def test_slow_lines(self):
        """Large messages take seconds, and leaders fail meanwhile. An import through a follower
        still completes."""
        for one in self.cluster.members:
            one.run(
                "tc",
                *"qdisc add dev eth0 root tbf rate 8mbit burst 32kbit" " latency 400ms".split(),
            )
            self.addCleanup(one.run, "tc", *"qdisc del dev eth0 root".split())
        numbers = itertools.count()

        def what():
            leader = self.leader()
            other = self.random.choice([one for one in self.cluster.members if one is not leader])
            path, said = (f"{other.directory}/{name}" for name in ("long.zone", "said"))
            with open(path, "w") as out:
                for number in itertools.islice(numbers, 2000):
                    out.write(f'long{number} 300 TXT "{"x" * 200}"\n')
            child = fixture.spawn(
                [
                    fixture.program("e164ctl"),
                    "--config",
                    other.config,
                    "import",
                    "--format",
                    "zone",
                    path,
                ],
                said,
            )
            time.sleep(self.random.uniform(0, 2))
            leader.kill()
            leader.start()  # the next import may go through it
            with open(said) as text:
                self.assertEqual(child.wait(fixture.PATIENCE), 0, text.read())

        self.trouble(what)

    def test_restarted_in_turn(self):
        """An upgrade: one after the other is stopped and started."""
        turn = itertools.cycle(self.cluster.members)

        def what():
            one = next(turn)
            one.stop()
            one.start()

        self.trouble(what)


@fixture.slow
@unittest.skipUnless(fixture.Options.is_long, "only with --long")
class Three(Nemesis):
    """Among three voters, followers apply and answer before their leader does.
    Without --long, Changing and Accidents cover that."""

    size = 3
    test_clocks = test_every_query_is_answered = None


@fixture.slow
@unittest.skipUnless(fixture.Options.is_long, "only with --long")
class Seven(Nemesis):
    """More registrars, the same troubles: those that need a quorum of four.
    Without --long, Nemesis plays them with five."""

    size = 7
    test_stopped = test_clocks = test_disk_fails = None
    test_slow_lines = test_restarted_in_turn = None
    test_every_query_is_answered = None


@fixture.slow
class Changing(Nemesis):
    """Registrars join and leave, leaders and half-joined ones among them, while
    others are killed, stopped and partitioned."""

    size = 3
    seconds = 12
    test_at_once = test_killed = test_stopped = test_fence = test_clocks = None
    test_disk_fails = test_slow_lines = test_restarted_in_turn = None
    test_every_query_is_answered = None

    def setUp(self):
        self.is_calm = False
        self.hurting = threading.Thread(target=self.hurt_one_by_one, daemon=True)
        self.numbers = itertools.count(len(self.cluster.members) + 1)

    def check_secondary(self):
        """It knows only the first registrars, and they may be gone."""

    def hurt_one_by_one(self):
        while not self.is_calm:
            self.hurt(self.random.choice(self.cluster.members))
            time.sleep(self.random.uniform(0.5, 2))

    def ask(self, *words):
        """Somebody who can do it, whoever is hurt just now."""

        def done():
            one = self.random.choice([one for one in self.cluster.members if one.name != words[-1]])
            found = one.ctl(*words, expect=None)
            return found if found.returncode == 0 else None

        return fixture.until(" ".join(words), done, 60).stdout

    def remove(self, one):
        """For good; asked again it may have happened already."""

        def is_gone():
            helper = self.random.choice(
                [other for other in self.cluster.members if other is not one]
            )
            helper.ctl("member", "remove", one.name, expect=None)
            names = [
                row["name"] for row in json.loads(self.ask("member", "list", "--json"))["items"]
            ]
            return one.name not in names

        fixture.until(f"{one.name} is removed", is_gone, 60)

    def join(self):
        """A new one, which may be killed before it is through."""
        new = hosts.Host(next(self.numbers))
        new.write_config(SMALL_DISK)
        invitation = self.ask("member", "invite", new.name).strip()
        try:
            new.ctl(
                "join",
                "--invitation",
                invitation,
                "--ns",
                f"ns{new.number}={new.ip}",
                timeout=self.random.choice((0.3, 60)),
            )
        except (subprocess.TimeoutExpired, fixture.Failure):
            self.remove(new)
            new.holder.kill()
            return
        new.launch()
        fixture.until(
            "a voter", lambda: '"voter"' in new.ctl("status", "--json", expect=None).stdout, 60
        )
        self.cluster.members.append(new)

    def test_members_change(self):
        def what():
            if not self.hurting.is_alive():
                self.hurting.start()
            if len(self.cluster.members) < 4:
                self.join()
                return
            gone = self.random.choice((self.leader(), self.some()[0]))
            self.remove(gone)
            self.cluster.members.remove(gone)
            self.gone.append(gone)

        self.gone = []
        try:
            self.trouble(what)
        finally:
            for one in self.gone:
                one.child.kill()
                one.holder.kill()

    def peace(self):
        self.is_calm = True
        self.hurting.join()
        super().peace()


@fixture.slow
@unittest.skipUnless(fixture.Options.is_long, "only with --long")
class Accidents(Nemesis):
    """One accident after the other, with an operator who knows only `check`: it
    must report each outage, and be OK again afterwards. MINUTES=60 plays for an
    hour, and adds the other troubles between the accidents."""

    size = 3
    seconds = 0
    period = 0.2
    test_at_once = test_killed = test_stopped = test_fence = test_clocks = None
    test_disk_fails = test_slow_lines = test_restarted_in_turn = None
    test_every_query_is_answered = None

    def setUp(self):
        self.clock = hosts.Clock()  # one for all, like a shared NTP source
        self.played = collections.Counter()
        self.has_bad_log = set()
        for one in self.cluster.members:
            one.stop()
            one.env = self.clock.env
            one.start()

    def others(self, one):
        return [other for other in self.cluster.members if other is not one]

    @staticmethod
    def complaints(one):
        """The checks that are not OK there: {name: text}."""
        report = json.loads(one.ctl("check", "--json", expect=None).stdout)
        return {check["name"]: check["text"] for check in report["checks"] if check["level"] > 0}

    def reported(self, where, *names):
        """Wait until one of these registrars fails one of these checks."""
        fixture.until(
            f"{names} at {[one.name for one in where]}",
            lambda: any(set(names) & set(self.complaints(one)) for one in where),
            60,
            log=where[0].log,
        )

    def is_well(self, one):
        """The operator takes note of a repair with another scrub. That of the
        store's log comes late, because only a start reads it."""
        complaints = self.complaints(one)
        if one in self.has_bad_log and re.match("store .*is repaired", complaints.get("scrub", "")):
            if "no corruption" in one.ctl("scrub", expect=None).stdout:
                self.has_bad_log.remove(one)
                self.played["repaired"] += 1
        return not complaints

    def all_is_well(self):
        for one in self.cluster.members:
            try:
                fixture.until("OK", lambda one=one: self.is_well(one), log=one.log)
            except fixture.Failure as failure:
                self.fail(f"{one.name}: {self.complaints(one)}: {failure}")

    def crash(self, one):
        with self.killed(one):
            self.reported(self.others(one), "registrars")

    def hang(self, one):
        with self.asleep(one):
            self.reported(self.others(one), "registrars")

    def partition(self, one):
        with self.partitioned(one):
            self.reported([one], "majority")
            self.reported(self.others(one), "registrars")

    def disk_fills(self, one):
        with self.full_disk(one):
            self.reported([one], "disk")

    def clocks_jump(self, _):
        """Changes go on meanwhile, and are signed with the right time."""
        self.clock.set(self.random.choice((-1, 1)) * self.random.choice((3600, 86400, 365 * 86400)))
        try:
            for one in self.cluster.members:
                self.reported([one], "clock")
            time.sleep(self.random.uniform(1, 3))
        finally:
            self.clock.set(0)

    def large_packets_dropped(self, _):
        leader = self.cluster.leader()
        one = self.random.choice(self.others(leader))
        one.drop_longer_than(1400)
        path = f"{leader.directory}/long.zone"
        with open(path, "w") as out:
            for number in range(20):
                out.write(f'long{number} 300 TXT "{next(self.ids):0200}"\n')
        leader.ctl("import", "--format", "zone", "--take-over", path)
        self.reported([one], "serving", "majority")
        self.reported(self.others(one), "registrars")
        self.cluster.heal()

    def bit_flips(self, one):
        """In any file that holds the state, while it runs or while it is down.
        The bit may be in a part that nobody reads again."""
        is_down = self.random.random() < 0.5
        if is_down:
            self.random.choice((one.kill, one.stop))()
        kinds = [
            found
            for pattern in (
                "journal/*.seg",
                "store/*.db",
                "store/log.*",
                "snapshot",
                "image",
                "journal-end",
            )
            if (found := glob.glob(f"{one.state}/{pattern}"))
        ]
        path = self.random.choice(self.random.choice(kinds))
        with contextlib.suppress(FileNotFoundError):  # deleted just now
            flip_bit(path, self.random)
        if "/log." in path:
            self.has_bad_log.add(one)

        def is_lost():
            status = one.ctl("status", "--json", expect=None).stdout
            return status and json.loads(status)["problem"] != ""

        def scrubbed():
            if not one.is_alive():
                one.launch()  # as systemd does
            done = one.ctl("scrub", expect=None)
            if "restart e164d" in done.stdout:
                one.stop()
                return False
            return done.stdout if done.returncode == 0 else is_lost() and "lost"

        said = fixture.until(f"a scrub of {path}", scrubbed, log=one.log)
        if "repaired" in said:
            self.played["repaired"] += 1
            self.reported([one], "scrub")
            self.assertIn("no corruption", one.ctl("scrub").stdout)
        if is_lost():
            self.reported([one], "changes")
            self.replace(one)

    def replace(self, one):
        """As doc/guides/operations.md says: remove it, and let it join again."""
        self.played["replaced"] += 1
        other = self.random.choice(self.others(one))
        other.ctl("member", "remove", one.name)
        fixture.stop(one.child)
        shutil.rmtree(one.state)
        one.ctl(
            "join",
            "--invitation",
            other.ctl("member", "invite", one.name).stdout.strip(),
            "--ns",
            f"ns{one.number}={one.ip}",
        )
        one.start()

    def test_each_is_reported(self):
        minutes = float(os.environ.get("MINUTES", 0))
        accidents = [
            self.crash,
            self.hang,
            self.partition,
            self.disk_fills,
            self.clocks_jump,
            self.large_packets_dropped,
            self.bit_flips,
            self.bit_flips,
        ]

        def what():
            for accident in self.random.sample(accidents, len(accidents)):
                self.all_is_well()
                accident(self.random.choice(self.cluster.members))
                self.played[accident.__name__] += 1
            if minutes > 0:
                self.all_is_well()
                self.hurt_some(2)

        self.seconds = min(60 * minutes, 600)  # between two reckonings
        end = time.monotonic() + 60 * minutes
        while not self.played or time.monotonic() < end:
            self.trouble(what)
            if minutes > 0:
                print("#", dict(self.played), flush=True)

    def reckon(self, calls):
        """Also, each registrar has the whole history again."""
        self.all_is_well()
        for one in self.cluster.members:
            fixture.until("all slots", lambda one=one: one.status()["slot_first"] == 1, log=one.log)
            one.ctl("history", "--raw", "--since", 1, "12015550123")
        super().reckon(calls)

    def is_enough(self, clients, spent):
        return bool(self.played) and super().is_enough(clients, spent)


@fixture.slow
class Small(unittest.TestCase):
    """A few registrars, one request at a time."""

    size = 3

    def setUp(self):
        self.cluster = hosts.Network(self.size, SMALL_DISK)
        self.addCleanup(self.cluster.close)
        self.key = uf.authority(self.cluster.members[0])
        self.numbers = itertools.count(12015550000)

    def allocate(self, one, timeout=10):
        """The next number through this registrar; the RCODE."""
        made = uf.message(self.key)
        owner = ".".join(reversed(str(next(self.numbers))))
        made.absent(owner)
        made.add(owner, 300, "TXT", '"ocn=1510"')
        return uf.send(one.address, made, timeout=timeout).rcode


@fixture.slow
class Written(Small):
    """The checker of the journals is itself checked: on those of real
    registrars, changed afterwards."""

    def setUp(self):
        super().setUp()
        first = self.cluster.members[0]
        first.ctl("pool", "open", "1201", "--aging", "0")
        self.calls = []
        for name, ocn in (("7", "1510"), ("8", "5678")):
            key = uf.Key(
                first.ctl("key", "add", f"k{ocn}", "--role", "carrier", "--ocn", ocn).stdout
            )
            made = uf.message(key)
            made.absent(self.owner(name))
            made.add(self.owner(name), 300, "TXT", f"ocn={ocn}")
            call = Call("claim", ocn, name, began=time.monotonic())
            call.answer = uf.send(first.address, made).rcode
            call.ended = time.monotonic()
            call.id = journals.request_id(made)
            self.calls.append((0, call))
        self.found = self.cluster.written()

    @staticmethod
    def owner(name):
        return ".".join(reversed(f"1201555000{name}"))

    def check(self, found):
        journals.compare(journals.replay(journals.merge(found)), self.calls)

    def slot(self, call):
        """Which one has it."""
        return next(
            slot for slot, value in self.found["r1"].items() if self.calls[call][1].id in value
        )

    def finds(self, what, found):
        with self.assertRaisesRegex(journals.Wrong, what):
            self.check(found)

    def test_planted(self):
        self.check(self.found)
        first, second = self.slot(0), self.slot(1)

        def changed(slot, old, new, names=("r1", "r2", "r3")):
            """Up to this slot, which has something else at these."""
            found = {
                name: {at: value for at, value in values.items() if at <= slot}
                for name, values in self.found.items()
            }
            for name in names:
                self.assertIn(old, found[name][slot])
                found[name][slot] = found[name][slot].replace(old, new)
            return found

        self.finds("r2 has another value", changed(first, b"ocn=1510", b"ocn=5678", ["r2"]))
        # the second number becomes the first one, or the block around it
        self.finds("7 is held by .*1510", changed(second, b"\x010\x018", b"\x010\x017"))
        self.finds(
            "to 5678, and there is {'12015550007': '1510'}",
            changed(second, b"\x010\x018", b"\x010\x01*"),
        )
        self.finds("answered and not written", changed(second - 1, b"", b""))
        ended, self.calls[1][1].ended = self.calls[1][1].ended, 0
        self.finds("too late", self.found)
        self.calls[1][1].ended = ended
        self.calls[0][1].answer = "YXDOMAIN"
        self.finds("NOERROR, and .* was told YXDOMAIN", self.found)


@fixture.slow
class Synced(Small):
    """What NOERROR promises, seen from outside."""

    def synced_by(self, traces, began, ended):
        """Who synced its journal between two times."""
        names = set()
        for name, path in traces.items():
            with open(path) as text:
                for start, call in self.traced(text):
                    done = re.search(r"/journal/.* = 0 <([\d.]+)>", call)
                    if done and began < start and start + float(done[1]) < ended:
                        names.add(name)
        return names

    @staticmethod
    def traced(lines):
        """When each began, and its text; strace cuts it in two when another
        thread calls meanwhile."""
        begun = {}
        for line in lines:
            thread, when, text = line.split(maxsplit=2)
            if text.rstrip().endswith("<unfinished ...>"):
                begun[thread] = float(when), text
            elif thread in begun:
                start, before = begun.pop(thread)
                yield start, before.rstrip() + text
            else:
                yield float(when), text

    def test_quorum_synced_before_noerror(self):
        traces = {}
        tracers = []
        for one in self.cluster.members:
            traces[one.name] = os.path.join(one.directory, "trace")
            tracers.append(
                fixture.spawn(
                    [
                        fixture.tool("strace"),
                        "-f",
                        "-qq",
                        "-ttt",
                        "-T",
                        "-y",
                        "-e",
                        "trace=fdatasync",
                        "-o",
                        traces[one.name],
                        "-p",
                        str(one.child.pid),
                    ],
                    os.devnull,
                )
            )
        time.sleep(1)
        windows = []

        def allocated(one):
            began = time.time()
            done = self.allocate(one) == "NOERROR"
            return (began, time.time()) if done else None

        for one in self.cluster.members * 3:
            time.sleep(0.5)  # what the last one left to write is written
            windows.append(fixture.until("an allocation", lambda one=one: allocated(one)))
        for tracer in tracers:
            fixture.stop(tracer, signal.SIGINT)
        for began, ended in windows:
            self.assertGreaterEqual(len(self.synced_by(traces, began, ended)), 2)


@fixture.slow
class Unreachable(Small):
    def test_catches_up_from_others(self):
        """A lagging registrar that cannot connect to the leader catches up from another peer."""
        leader = self.cluster.leader()
        late, other = [one for one in self.cluster.members if one is not leader]
        self.cluster.split([late])
        time.sleep(3)  # old connections are given up
        for _ in range(10):
            self.assertEqual(self.allocate(other), "NOERROR")
        leader.run(
            "nft",
            "flush chain inet cut input; add rule inet cut input "
            f"ip saddr {late.ip} tcp flags & (syn | ack) == syn drop",
        )
        other.deaf_to([])
        late.deaf_to([])
        wanted = other.status()["slot_applied"]
        fixture.until("it has caught up", lambda: late.status()["slot_applied"] >= wanted, 8)
        self.cluster.heal()


@fixture.slow
class Recovery(Small):
    def test_recover_killed_anywhere(self):
        """Either it is still in its cluster, with what that has decided, or it is
        in another one."""
        one, *others = self.cluster.members
        self.assertEqual(self.allocate(one), "NOERROR")
        self.cluster.settle()
        before = one.status()
        for other in others:
            other.kill()
        one.stop()
        # Most of the later syncs only fill a segment of the journal with zeroes.
        for count in (n if fixture.Options.is_long else n * n for n in itertools.count(1)):
            trace = [
                fixture.tool("strace"),
                "-f",
                "-qq",
                "-o",
                os.devnull,
                "-e",
                "trace=fdatasync,fsync",
                "-e",
                "inject=fdatasync,fsync:" f"signal=SIGKILL:when={count}",
            ]
            done = subprocess.run(
                [
                    *trace,
                    fixture.program("e164ctl"),
                    "--config",
                    one.config,
                    "recover",
                    "--as-only-member",
                ],
                input=fixture.ZONE + "\n",
                text=True,
                capture_output=True,
                timeout=60,
                env={**os.environ, "LSAN_OPTIONS": "detect_leaks=0"},
            )
            self.assertIn(done.returncode, (0, -signal.SIGKILL), done.stderr)
            one.launch()
            fixture.until(
                "a start",
                lambda: one.ctl("status", expect=None).stdout,  # it may have no leader
                log=one.log,
            )
            after = one.status()
            one.stop()
            if done.returncode == 0:
                break
            if after["cluster"] == before["cluster"]:
                self.assertEqual(after["digest"], before["digest"], f"killed at sync {count}")
        self.assertNotEqual(after["cluster"], before["cluster"])
        self.assertGreater(count, 3)
        one.start()
        self.assertEqual(self.allocate(one), "NOERROR")


@fixture.slow
class FullDisk(Small):
    """One disk is full, be it the leader's: changes go on through the others,
    and with space again it is as if nothing had been."""

    def test_leader_first(self):
        leader = self.cluster.leader()
        others = [one for one in self.cluster.members if one is not leader]
        fixture.leave_space(leader.directory, 20 << 20)
        fixture.until(
            "a new leader", lambda: others[0].status()["leader"] in [one.name for one in others], 10
        )
        for _ in range(10):
            for one in others:
                self.assertEqual(self.allocate(one), "NOERROR")
        self.assertEqual(self.allocate(leader), "SERVFAIL")
        fixture.leave_space(leader.directory, 0)
        for one in others * 50:
            self.assertEqual(self.allocate(one), "NOERROR")
        self.assertTrue(leader.is_alive())
        fixture.leave_space(leader.directory, 1 << 30)
        fixture.until("a change through it", lambda: self.allocate(leader) == "NOERROR", 20)
        self.cluster.settle()
