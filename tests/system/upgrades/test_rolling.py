"""Upgrades from the last release, and to the pretend next one (tests/releases/README.md).

UPGRADE_PORTS is how many ported numbers the rolling upgrade starts with."""

import concurrent.futures
import contextlib
import hashlib
import http.client
import itertools
import json
import os
import pathlib
import shutil
import signal
import threading
import time
import unittest
import uuid

import dns.message

from fixtures import (
    api,
    cluster_fixture,
    fixture,
    fleet,
    netns,
    releases,
    secondary_fixture,
    update_fixture,
    wire,
)

N_PORTS = int(os.environ.get("UPGRADE_PORTS", 100))
THIS, NEXT = releases.VERSION, releases.VERSION + 1  # cluster versions
PAUSE_MAX_S = 2  # of changes, while registrars restart one at a time
NUMBER = "+12019990000"
TOO_OLD = "needs cluster version {}, but e164d .* supports only up to version {}"
DAMAGE = "(?i)corrupt|damage|malformed|diverge|store-rebuilt"


def whole_log(registrar):
    return pathlib.Path(registrar.log).read_text()


def versions(registrar):
    """The cluster version, and the highest that each member supports."""
    found = json.loads(registrar.ctl("upgrade", "--json").stdout)
    return found["cluster_version"], [one.get("max_cluster_version") for one in found["items"]]


def start(registrar, build):
    registrar.builddir = build
    registrar.start()
    fixture.until(
        f"{registrar.name} catches up",
        lambda: registrar.ctl("wait", "--timeout", 10, expect=None).returncode == 0,
        log=registrar.log,
    )


def install(registrar, build):
    registrar.stop()
    start(registrar, build)


def is_answered(server, timeout):
    """Look NUMBER up. An answer must be right."""
    query = wire.query(wire.owner_of(NUMBER[1:], fixture.ZONE), "TXT")
    answer = wire.ask_udp(server.address, query, timeout)
    if answer is None or wire.gist(answer)[0] == 2:  # SERVFAIL
        return False
    assert b"ocn=L" in answer, (server.address, wire.gist(answer))
    return True


@unittest.skipUnless(fixture.Options.is_long, "only with --long")
class Case(unittest.TestCase):
    """Each of these classes builds another release, which takes minutes."""

    def builds(self):
        """The old one, and the new one."""
        return fixture.Options.builddir, releases.next_build()

    def setUp(self):
        self.old, self.new = self.builds()
        self.cluster = cluster_fixture.Cluster(0)
        self.addCleanup(self.cluster.stop)

    def add_old(self, name, conf=""):
        made = cluster_fixture.registrar(name, conf)
        made.builddir = self.old
        return self.cluster.admit(made)

    def lead(self, registrar):
        fixture.until(
            f"{registrar.name} leads",
            lambda: registrar.ctl("transfer-leadership", registrar.name, expect=None).returncode
            == 0,
        )

    def finalize_without(self, *absent):
        """They are connected, as they must be, but die before they see the slot."""
        first = self.cluster.members[0]
        self.lead(first)
        fixture.until("all are connected", lambda: set(versions(first)[1]) == {NEXT})
        for one in absent:
            one.child.send_signal(signal.SIGSTOP)
        try:
            self.assertIn(
                f"finalized: the cluster version is {NEXT}",
                first.ctl("upgrade", "--finalize").stdout,
            )
        finally:
            for one in absent:
                one.kill()

    def assert_too_old(self, said, version=NEXT):
        self.assertRegex(said, TOO_OLD.format(version, version - 1))
        self.assertNotRegex(said, DAMAGE)

    def run_old(self, registrar, version=NEXT):
        """The old release exits by itself, and says why. Returns its log."""
        said = fixture.run(
            [fixture.program("e164d", self.old), "--config", registrar.config], expect=1
        ).stderr
        self.assert_too_old(said, version)
        return said

    def restore(self, source, build, expect=0):
        """Restore a fresh backup of the source. The new registrar, and the errors."""
        backups = fixture.scratch()
        source.ctl("backup", backups, timeout=fixture.BULK_PATIENCE)
        target = cluster_fixture.registrar(source.name)
        target.builddir = build
        return (
            target,
            target.ctl(
                "backup",
                "restore",
                backups,
                "--as-only-member",
                "--private-key",
                self.cluster.members[0].backup_key,
                expect=expect,
            ).stderr,
        )


class Load:
    """Each registrar has a client that changes numbers, and one that queries. One resolver knows
    all registrars, and another all secondaries."""

    def __init__(self, registrars, secondaries, keys):
        self.keys = keys
        self.numbers = itertools.count(12012000000)
        self.ported = {}  # number: route, as acknowledged
        self.changes = {one.name: [] for one in registrars}  # times of success
        self.answers = {one.name: [] for one in registrars}
        self.ended = threading.Event()
        self.unanswered = {"registrars": 0, "secondaries": 0}  # look-ups of each resolver
        pool = concurrent.futures.ThreadPoolExecutor(2 * len(registrars) + 2)
        self.clients = [
            *(pool.submit(work, one) for one in registrars for work in (self.write, self.query)),
            pool.submit(self.resolve, "registrars", registrars),
            pool.submit(self.resolve, "secondaries", secondaries),
        ]

    def change(self, registrar, ocn, *request):
        """Repeat it until its registrar is back."""
        client = api.Client(registrar, self.keys[ocn], {"Idempotency-Key": str(uuid.uuid4())})
        while not self.ended.wait(0.1):
            with contextlib.suppress(OSError, http.client.HTTPException):
                got = client.call_once(*request)
                if got.status < 300:
                    self.changes[registrar.name].append(time.monotonic())
                    return got.body
                assert got.status == 503, (registrar.name, request, got.body)
        raise concurrent.futures.CancelledError

    def write(self, registrar):
        """An order is always open, so that each release finishes the other's."""

        def order():
            number = f"+{next(self.numbers)}"
            self.change(registrar, "L", "POST", "/v1/numbers", {"numbers": [number]})
            return number, self.change(registrar, "G", "POST", "/v1/ports", {"numbers": [number]})

        with contextlib.suppress(concurrent.futures.CancelledError):
            for (number, made), _ in itertools.pairwise(iter(order, None)):
                route = f"sip:{made['id']}@g.example"
                self.change(registrar, "L", "POST", f"/v1/ports/{made['id']}/approve", {})
                self.change(registrar, "G", "PATCH", f"/v1/numbers/{number}", {"route": route})
                self.ported[number] = route

    def query(self, registrar):
        while not self.ended.wait(0.05):
            if is_answered(registrar, 0.1):
                self.answers[registrar.name].append(time.monotonic())

    def resolve(self, name, servers):
        """Ask each server in turn, and then once more, as a resolver does."""
        while not self.ended.wait(0.05):
            self.unanswered[name] += not any(is_answered(one, 5) for one in 2 * servers)

    def proceed(self, registrars):
        """Wait until each has taken all four kinds of change."""
        goals = {one.name: len(self.changes[one.name]) + 5 for one in registrars}

        def is_reached():
            for client in self.clients:
                if client.done():
                    client.result()
            for one in registrars:
                assert "value-refused" not in whole_log(one), one.log_text()
            return all(len(self.changes[name]) >= goal for name, goal in goals.items())

        fixture.until("changes at each registrar", is_reached)

    def longest_pauses(self):
        """In seconds, so far."""
        series = {
            "changes": sum(self.changes.values(), []),
            **{f"queries at {name}": times for name, times in self.answers.items()},
        }
        return {
            what: max(b - a for a, b in itertools.pairwise(sorted([*times, time.monotonic()])))
            for what, times in series.items()
        }

    def stop(self):
        self.ended.set()
        for client in self.clients:
            client.result()


@fixture.slow
class Rolling(Case):
    def setUp(self):
        self.addCleanup(netns.Alone().close)
        super().setUp()
        for name in "r1", "r2", "r3":
            self.add_old(name, conf=f"secondaries: [127.0.0.1@{fleet.PORTS['knot']}]\n")
        self.all = self.cluster.members
        r1 = self.all[0]
        keys = {
            ocn: r1.ctl("key", "add", f"api.{ocn}", "--role", "carrier", "--ocn", ocn).stdout
            for ocn in "LG"
        }
        r1.ctl("pool", "open", "+1", "--digits", 11)
        r1.ctl("allocate", NUMBER, "--ocn", "L")
        r1.ctl(
            "import",
            "-",
            "--format",
            "csv",
            timeout=fixture.BULK_PATIENCE,
            input="number,ocn,lrn\n+1202*,L,\n"
            + "".join(f"+{12022000000 + i},G,+12015550000\n" for i in range(N_PORTS)),
        )
        r1.ctl("dnssec", "enable")
        self.key_file = pathlib.Path(r1.directory, "secondary.key")
        self.key_file.write_text(r1.ctl("key", "add", "secondary", "--role", "transfer").stdout)
        self.cluster.settle()
        self.knot = fleet.Server("knot", self.key_file, [one.port for one in self.all]).start()
        self.addCleanup(self.knot.stop)
        self.copy = secondary_fixture.Secondary(self.key_file.read_text(), self.all)
        self.copy.builddir = self.old
        self.addCleanup(self.copy.start().stop)
        secondaries = [self.copy, self.knot]
        fixture.until("both copies", lambda: all(is_answered(one, 5) for one in secondaries))
        self.load = Load(self.all, secondaries, keys)
        self.addCleanup(self.load.stop)
        self.load.proceed(self.all)

    def roll(self, build):
        """Each restart hits the leader, and each release leads the other."""
        install(self.copy, build)
        for one in self.all:
            self.lead(one)
            install(one, build)
            self.load.proceed(self.all)
            self.lead(one)
            self.load.proceed(self.all)

    def crash_into(self, build):
        for one in self.all:
            one.child.kill()
        for one in self.all:
            one.child.wait()
            one.builddir = build
            one.launch()
        self.load.proceed(self.all)

    def finalize_as_the_leader_dies(self, version):
        """The followers get the slot only when the leader is dead, and choose it without it. If
        another slot was still in flight, nothing is finalized, and the operator tries again."""
        leader, *followers = self.all
        finalize = [fixture.program("e164ctl"), "--config", leader.config, "upgrade", "--finalize"]

        def attempt():
            self.lead(leader)
            fixture.until("all are connected", lambda: set(versions(leader)[1]) == {version})
            for one in followers:
                one.child.send_signal(signal.SIGSTOP)
            try:
                asking = fixture.spawn(finalize, f"{leader.directory}/finalize.log")
                time.sleep(0.2)
                leader.kill()
            finally:
                for one in followers:
                    one.child.send_signal(signal.SIGCONT)
            self.load.proceed(followers)
            fixture.stop(asking)
            is_finalized = versions(followers[0])[0] == version
            if not is_finalized:
                start(leader, self.new)
            return is_finalized

        fixture.until("the followers finalize", attempt)

    def assert_has(self, registrar, ported):
        client = api.operator(registrar)
        for number, route in ported.items():
            found = client.get(f"/v1/numbers/{number}")
            self.assertEqual((found["carrier"]["ocn"], found["route"]), ("G", route))

    def assert_restores(self, build, version):
        ported = dict(self.load.ported)
        self.load.proceed(self.all)  # so r1 has applied all of these
        restored, _ = self.restore(self.all[0], build)
        start(restored, build)
        self.assertEqual(versions(restored)[0], version)
        self.assert_has(restored, ported)
        restored.stop()

    def transfer(self, server):
        """A hash of its AXFR. dnspython is too slow for large zones."""
        lines = fixture.run(
            [
                fixture.tool("dig"),
                "-k",
                self.key_file,
                "@127.0.0.1",
                "-p",
                str(server.address[1]),
                "+noall",
                "+answer",
                "+timeout=60",
                fixture.ZONE,
                "AXFR",
            ],
            fixture.BULK_PATIENCE,
        ).stdout.splitlines()
        self.assertGreater(len(lines), N_PORTS + len(self.load.ported))
        return hashlib.sha256("\n".join(sorted(lines)).encode()).hexdigest()

    def test_forward_back_and_finalized_under_load(self):
        """No acknowledged change is lost, every look-up is answered, no registrar refuses a slot
        or needs a snapshot, and all serve the same zone."""
        r1, _, r3 = self.all
        version = versions(r1)[0]
        for build in self.new, self.old, self.new:
            self.roll(build)
        pauses = self.load.longest_pauses()
        print(
            f"longest pauses with {N_PORTS} ports:",
            ", ".join(f"{what} {seconds:.2f} s" for what, seconds in pauses.items()),
        )
        self.assertEqual(self.load.unanswered["registrars"], 0)

        self.assert_restores(self.old, version)
        self.crash_into(self.old)
        self.assert_restores(self.new, version)
        self.crash_into(self.new)

        is_pretend = self.new != fixture.Options.builddir
        if is_pretend:
            self.assertEqual(r1.history("--type", "rerouted"), [])
        if version + 1 in versions(r1)[1]:  # a real release may have no new version
            self.finalize_as_the_leader_dies(version + 1)
            self.run_old(r1, version + 1)
            start(r1, self.new)
            self.assert_restores(self.new, version + 1)
        if is_pretend:
            self.assertTrue(r3.history("--type", "rerouted"))

        self.load.stop()
        self.assertEqual(self.load.unanswered["secondaries"], 0)
        self.cluster.settle()
        self.assert_has(r3, self.load.ported)
        names = secondary_fixture.names_around(one[1:] for one in list(self.load.ported)[-20:])
        self.copy.check_same(r1, secondary_fixture.queries_for(names))
        fixture.until(
            "Knot is current",
            lambda: self.knot.serial() == r1.status()["serial"],
            log=self.knot.log,
        )
        self.assertEqual(len({self.transfer(one) for one in (*self.all, self.knot)}), 1)
        for one in self.all:
            self.assertNotRegex(whole_log(one), f"{DAMAGE}|value-refused|snapshot-re")
        if fixture.Options.is_long:
            self.assertLess(pauses["changes"], PAUSE_MAX_S)


class FromLastRelease:
    """Makes a Case begin with the last release, and upgrade to this one."""

    def builds(self):
        return releases.last_build(), fixture.Options.builddir


class RealRolling(FromLastRelease, Rolling):
    pass


@fixture.slow
class RealFixes(FromLastRelease, Case):
    """What this release corrects without a cluster version. Each release needs its own examples
    (doc/internals/releasing.md)."""

    PIN = "493821"
    ROUTE = '100 10 "u" "E2U+sip" "!^.*$!sip:ann@pbx.example!" .'
    BARRED = '100 10 "u" "E2U+sip" "!^.*$!sip:barred@media.example!" .'
    VOICEMAIL = '100 30 "u" "E2U+voicemsg:sips" "!^.*$!sips:ann@voicemail.example!" .'
    MAIL = '100 40 "u" "E2U+email:mailto" "!^.*$!mailto:desk@l.example!" .'  # of the block

    def setUp(self):
        super().setUp()
        self.all = [self.add_old(name) for name in ("r1", "r2", "r3")]
        self.serials = itertools.count(100)
        first = self.all[0]
        first.ctl("pool", "open", "+49", "--digits", "9-13")
        self.key = first.ctl("key", "add", "l", "--role", "carrier", "--ocn", "L").stdout
        first.ctl("allocate", "+4930555*", "--ocn", "L", "--digits", "9-13")
        self.assertEqual(
            self.update(first, ("add", "*.5.5.5.0.3.9.4", 300, "NAPTR", self.MAIL)), "NOERROR"
        )

    @contextlib.contextmanager
    def mixed(self):
        """Upgrade r1 only. Yields it and a registrar of the last release, and then checks that all
        have stored the same."""
        new, old, _ = self.all
        install(new, self.new)
        yield new, old
        self.cluster.settle()
        histories = [[event["type"] for event in one.history()] for one in self.all]
        for one, history in zip(self.all, histories):
            self.assertEqual(history, histories[0])
            self.assertNotRegex(whole_log(one), f"{DAMAGE}|value-refused|snapshot-re")

    def turns(self):
        """Let each release lead. Yields a registrar of either release to ask, and whether the
        leader is upgraded."""
        with self.mixed() as both:
            for leader in both:
                self.lead(leader)
                for asked in both:
                    yield asked, leader.builddir == self.new

    def update(self, asked, *lines):
        """Send the holder's UPDATE, and return its RCODE. A line has the name of one of dnspython's
        methods, and its arguments."""
        made = update_fixture.message(update_fixture.Key(self.key))
        for method, *arguments in lines:
            getattr(made, method)(*arguments)
        return update_fixture.send(asked.address, made, "tcp").rcode

    def patch(self, asked, number, query="", **values):
        return api.Client(asked, self.key).call("PATCH", f"/v1/numbers/{number}{query}", values)

    def get(self, asked, number):
        return api.Client(asked, self.key).get(f"/v1/numbers/{number}")

    def assign(self, asked, **values):
        """Give Ann Smith a new number. Returns it, and its name in the zone."""
        number = f"+4930555{next(self.serials)}"
        got = self.patch(asked, number, assignee="Ann Smith", **values)
        self.assertEqual(got.status, 200, got.body)
        return number, ".".join(reversed(number[1:]))

    def suspend(self, asked):
        number, name = self.assign(asked, route="sip:ann@pbx.example", naptr=[self.VOICEMAIL])
        got = self.patch(asked, number, suspended="sip:barred@media.example")
        self.assertEqual(got.status, 200, got.body)
        return number, name

    def assert_serves(self, name, *routes):
        self.cluster.settle()
        query = dns.message.make_query(f"{name}.{fixture.ZONE}.", "NAPTR").to_wire()
        for one in self.all:
            (served,) = dns.message.from_wire(wire.ask_udp(one.address, query)).answer
            self.assertCountEqual([record.to_text() for record in served], routes, one.name)

    def assert_in_service(self, name):
        self.assert_serves(name, self.ROUTE, self.VOICEMAIL, self.MAIL)

    def test_a_suspension_follows_the_rules_of_the_leader(self):
        for asked, is_fixed in self.turns():
            _, name = self.suspend(asked)
            unstopped = () if is_fixed else (self.VOICEMAIL, self.MAIL)
            self.assert_serves(name, self.BARRED, *unstopped)
            routes = ("present", name, "NAPTR", self.ROUTE, self.VOICEMAIL, self.MAIL)
            self.assertEqual(self.update(asked, routes), "NOERROR" if is_fixed else "NXRRSET")
            rewrite = ("replace", f"{name}.w", 0, "TXT", '"assignee=Ann Smith"')
            self.assertEqual(self.update(asked, rewrite), "NOERROR")
            if is_fixed:
                self.assert_serves(name, self.BARRED)
            else:
                self.assert_in_service(name)

    def test_each_release_edits_and_resumes_what_the_other_has_suspended(self):
        with self.mixed() as (new, old):
            for first, then in (new, old), (old, new):
                self.lead(first)
                resumed, edited = self.suspend(first), self.suspend(first)
                self.lead(then)
                self.assertEqual(self.patch(then, edited[0], cnam="ANN").status, 200)
                unstopped = () if then is new else (self.VOICEMAIL, self.MAIL)
                self.assert_serves(edited[1], self.BARRED, *unstopped)
                for number, name in resumed, edited:
                    for asked in old, new:
                        seen = self.get(asked, number)
                        self.assertEqual(seen["route"], "sip:ann@pbx.example")
                    # Only this release shows a parked record that is no call route.
                    self.assertEqual(seen["naptr"], [self.VOICEMAIL, self.MAIL])
                    self.assertEqual(self.patch(then, number, suspended=None).status, 200)
                    self.assert_in_service(name)

    def assert_subscriber(self, asked, number, assignee, has_pin):
        seen = self.get(asked, number)
        self.assertEqual((seen.get("assignee"), seen["has_pin"]), (assignee, has_pin))

    def test_only_an_upgraded_leader_asks_about_a_similar_name(self):
        """Force says under either leader that the subscriber is the same."""
        for asked, is_fixed in self.turns():
            number, _ = self.assign(asked, pin=self.PIN)
            got = self.patch(asked, number, assignee="Ann Jones")
            self.assertEqual(got.body.get("code"), "in-use" if is_fixed else None, got.body)
            if is_fixed and asked.builddir == self.new:
                self.assertEqual(got.body["advice"]["parameter"], "subscriber")
            self.assert_subscriber(asked, number, "Ann Smith" if is_fixed else "Ann Jones", True)
            self.assertEqual(self.patch(asked, number, "?force=true", assignee="Jo").status, 200)
            self.assert_subscriber(asked, number, "Jo", True)

    def test_an_answer_is_followed_or_changes_nothing(self):
        """Any registrar passes on the answer in an UPDATE, but only an upgraded one knows the API's
        parameter."""
        for asked, is_fixed in self.turns():
            for answer, by_http in itertools.product(("same", "new"), (False, True)):
                number, name = self.suspend(asked)
                self.assertEqual(self.patch(asked, number, pin=self.PIN).status, 200)
                before = self.get(asked, number)
                if by_http:
                    got = self.patch(asked, number, f"?subscriber={answer}", assignee="Ann Jones")
                    is_done = got.status == 200
                else:
                    said = ("present", f"_force.{name}", "TXT", f'"{answer}-subscriber"')
                    change = ("add", f"{name}.w", 0, "TXT", '"assignee=Ann Jones"')
                    is_done = self.update(asked, said, change) == "NOERROR"
                is_known = not by_http or asked.builddir == self.new
                self.assertEqual(is_done, is_fixed and is_known, (answer, by_http))
                if not is_done:
                    self.assertEqual(self.get(asked, number), before)
                    continue
                self.assert_subscriber(asked, number, "Ann Jones", answer == "same")
                self.assert_serves(name, self.BARRED if answer == "same" else self.MAIL)

    def test_a_pin_whose_name_the_last_release_has_removed_stays_protected(self):
        with self.mixed() as (new, old):
            self.lead(old)
            number, _ = self.assign(old, pin=self.PIN)
            self.assertEqual(self.patch(old, number, assignee=None).status, 200)
            self.assert_subscriber(old, number, None, True)
            self.lead(new)
            for asked in new, old:
                self.assertEqual(self.patch(asked, number, assignee="Bob").body["code"], "in-use")
            self.assertEqual(self.patch(new, number, "?subscriber=new", assignee="Bob").status, 200)
            self.assert_subscriber(old, number, "Bob", False)

    def test_the_last_release_follows_a_reused_code_a_port_and_a_reissue(self):
        """Their changesets have a new flag, repeated records, or another event."""
        with self.mixed() as (new, old):
            self.lead(new)
            for verb in "add", "remove", "add":
                old.ctl("carrier", verb, "M")
            ported, reissued = (self.assign(old, pin=self.PIN)[0] for _ in range(2))
            values = "assignee=Ann Smith", "route=sip:ann@m.example"
            action = old.ctl("port", ported, "--from", "L", "--to", "M", *values, "--json").stdout
            events = api.Client(new, self.key).get(f"/v1/events?number={ported}")["items"]
            self.assertEqual(events[-1]["changes"]["assignee"], ["Ann Smith", None])
            old.ctl("release", reissued)
            old.ctl("allocate", reissued, "--ocn", "L", "--force")
            self.assert_subscriber(old, reissued, None, False)
            self.lead(old)
            old.ctl("undo", json.loads(action)["action_id"])
            self.assert_subscriber(old, ported, "Ann Smith", False)

    def test_a_secondary_follows_registrars_of_either_release(self):
        """It is upgraded before them, and goes back after them."""
        first = self.all[0]
        secondary = secondary_fixture.Secondary(secondary_fixture.transfer_key(first), [first])
        queries = secondary_fixture.queries_for(secondary_fixture.names_around(["4930123456"]))
        for turn, (own, theirs) in enumerate(
            ((self.old, self.old), (self.new, self.old), (self.new, self.new), (self.old, self.new))
        ):
            install(first, theirs)
            secondary.builddir = own
            self.addCleanup(secondary.start().stop)
            route = f"route=sip:{turn}@a.example"
            first.ctl("import", "-", "--format", "csv", input="number,ocn\n+4930123456,X\n")
            first.ctl("set", "+4930123456", route)
            secondary.check_same(first, queries)
            secondary.stop()


@fixture.slow
class Finalizing(Case):
    def await_refusal(self, registrar, why):
        fixture.until(
            why, lambda: f"but {why};" in registrar.ctl("upgrade", "--finalize", expect=1).stderr
        )

    def await_warning(self, registrar, text):
        """In `check`, and for each member on the console's cluster page. None: no warning."""

        def is_shown():
            members = api.operator(registrar).get("/v1/cluster/checks")["items"]
            reports = [registrar.ctl("check", expect=None).stdout, *map(str, members)]
            return all(text in one if text else "unfinished" not in one for one in reports)

        fixture.until(f"the warning {text}", is_shown)

    def test_it_waits_for_every_member_and_enables_the_new_attribute(self):
        r1, r2, r3 = map(self.cluster.add, ("r1", "r2", "r3"))
        learner = self.cluster.add("r4", "--learner")
        authority = update_fixture.authority(r1)
        r1.ctl("pool", "open", "+1201")
        r1.ctl("allocate", NUMBER, "--ocn", "L", "--force")
        self.assertIn("nothing to finalize", r1.ctl("upgrade", "--finalize").stdout)
        for one in r1, r2, learner:
            install(one, self.new)
        fixture.until("the ranges", lambda: versions(r3) == (THIS, [NEXT, NEXT, THIS, NEXT]))
        self.await_warning(r3, "an upgrade is unfinished: this registrar runs")
        for leader, refusal in (r3, "no attribute smsc"), (
            r1,
            f"'smsc' needs cluster version {NEXT}",
        ):
            self.lead(leader)
            self.assertIn(refusal, r2.ctl("set", NUMBER, "smsc=a", expect=1).stderr)
            # The releases would derive different events from this.
            forced = update_fixture.message(authority)
            forced.present(f"_force.{fixture.ZONE}.", "TXT", '"1"')
            forced.add("l._ocn", 300, "TXT", "smsc=a")
            self.assertEqual(update_fixture.send(leader.address, forced).rcode, "REFUSED")
            for asked in r2, r3:
                self.await_refusal(asked, "r3 runs an older release")

        for one in r3, learner:
            one.stop()
            self.await_refusal(r2, f"{one.name} is not connected to the leader")
            start(one, self.new)
        r1.ctl("member", "invite", "r5")
        self.await_refusal(r2, "r5 is invited and has not joined")
        r1.ctl("member", "remove", "r5")
        self.await_warning(r3, "e164ctl upgrade --finalize")

        self.assertIn("is finalized", r2.ctl("upgrade", "--finalize").stdout)
        self.assertIn("nothing to finalize", r2.ctl("upgrade", "--finalize").stdout)
        self.await_warning(r3, None)
        event = r2.history("--type", "registry-changed")[-1]
        self.assertEqual((event["what"], event["by"]), (["version"], "authority"))
        r2.ctl("set", NUMBER, "smsc=a")
        self.assertEqual(r2.show(NUMBER)["smsc"], "a")
        r2.ctl("import", "-", "--format", "csv", input=f"number,smsc\n{NUMBER},b\n")
        self.assertEqual(r2.show(NUMBER)["smsc"], "b")
        self.cluster.settle()


@fixture.slow
class TooOld(Case):
    def test_it_names_the_version_and_alters_nothing(self):
        """At a join, a restore, a start and a recovery."""
        r1 = self.cluster.add("r1")
        install(r1, self.new)
        self.finalize_without()

        r2 = cluster_fixture.registrar("r2")
        invitation = r1.ctl("member", "invite", "r2").stdout.strip()
        self.assert_too_old(r2.ctl("join", "--invitation", invitation, expect=1).stderr)
        self.assertFalse(os.path.exists(r2.state))

        restored, said = self.restore(r1, self.old, expect=1)
        self.assert_too_old(said)
        self.assertFalse(os.path.exists(restored.state))

        r1.kill()
        r1.builddir = self.old
        before = fixture.fingerprint(r1.state)
        self.run_old(r1)
        self.assert_too_old(r1.ctl("recover", "--as-only-member", expect=1).stderr)
        self.assertEqual(fixture.fingerprint(r1.state), before)

    def test_it_stops_if_only_the_journal_has_the_version(self):
        """As after a crash between the slot and the update of `identity`."""
        r1 = self.cluster.add("r1")
        install(r1, self.new)
        identity = shutil.copy(f"{r1.state}/identity", r1.directory)
        self.finalize_without()
        r1.kill()
        shutil.copy(identity, r1.state)
        self.run_old(r1)
        start(r1, self.new)
        self.assertEqual(versions(r1), (NEXT, [NEXT]))
        self.assertNotRegex(whole_log(r1), DAMAGE)

    def test_it_stops_when_it_learns_of_the_slot(self):
        """From a changeset, or from a snapshot. The new release then catches up."""
        r1 = self.cluster.add("r1")
        r2, late = (self.cluster.add(name, "--learner") for name in ("r2", "r3"))
        for one in r1, r2, late:
            install(one, self.new)
        self.finalize_without(r2, late)
        self.assertIn("next slot needs", self.run_old(late))

        # Leave only r2 running, with the state but none of its changesets.
        r4 = cluster_fixture.registrar("r4")
        r4.builddir = self.new
        self.cluster.admit(r4, "--learner").stop()
        cluster_fixture.copy_without_changes(f"{r4.state}/snapshot", f"{r2.state}/snapshot.fetched")
        start(r2, self.new)
        r1.stop()
        self.assertIn("snapshot needs", self.run_old(late))

        late.launch()
        fixture.until(
            "the start with the snapshot",
            lambda: "event=ready" in whole_log(late).partition("snapshot-received")[2],
            log=late.log,
        )
        self.assertEqual(versions(late)[0], NEXT)
        self.assertNotRegex(whole_log(late), DAMAGE)
        self.cluster.settle()
