"""e164d as a secondary follows through the failures of registrars, of the network and of its own
machine. It never serves a part of a transfer, and its log names each problem.
storage/test_left_behind.py has the registrar that answers SERVFAIL."""

import base64
import concurrent.futures
import contextlib
import itertools
import os
import pathlib
import random
import re
import shutil
import signal
import socket
import socketserver
import threading
import time
import unittest

import dns.rdata

from fixtures import api, cluster_fixture, damage, fixture, hosts, secondary_fixture, stock, wire
from fixtures import update_fixture as uf
from fixtures.secondary_fixture import Secondary

NUMBER = "12015550123"
QUERIES = secondary_fixture.queries_for(
    [fixture.ZONE, *secondary_fixture.names_around([NUMBER, "12015560000"])]
)
FAILED = "copy-transfer-failed"


def host_at(server):
    """Where it sends calls to NUMBER; None after SERVFAIL."""
    query = wire.query(wire.owner_of(NUMBER, fixture.ZONE), "NAPTR")
    rcode, _, records = wire.gist(wire.ask_udp(server.address, query))
    return None if rcode == wire.SERVFAIL else records[0][3].split(b"@")[1].split(b".")[0].decode()


def is_unsaved(secondary):
    return "\ne164d_copy_unsaved 1" in secondary.ctl("metrics").stdout


def contact_age(secondary):
    metrics = secondary.ctl("metrics").stdout
    return float(re.search(r"\ne164d_primary_contact_age_seconds (\S+)", metrics)[1])


def blocks_saves(secondary):
    """Put a directory where the next save would write. False while a save is in progress."""
    with contextlib.suppress(FileExistsError):
        os.mkdir(f"{secondary.file}.new")
        return True
    return False


class Registry(unittest.TestCase):
    """A registrar with one block, and a transfer key."""

    def setUp(self):
        self.addCleanup(fixture.clean_up)
        self.cluster = cluster_fixture.Cluster(1)
        self.registrar = self.cluster.members[0]
        self.key = secondary_fixture.transfer_key(self.registrar)
        self.registrar.ctl("carrier", "add", "1510")
        self.registrar.ctl("allocate", "+1201555*", "--ocn", "1510", "route=sip:a@old.example")

    def start(self, *primaries, **settings):
        """A secondary that has the zone. It must end cleanly."""
        self.secondary = Secondary(self.key, primaries or [self.registrar], **settings).start()
        self.addCleanup(self.secondary.stop)
        self.assertEqual(host_at(self.secondary.logs("copy-loaded")), "old")
        return self.secondary

    def route_to(self, host):
        self.registrar.ctl("set", "+1201555*", f"route=sip:a@{host}.example")

    def serves(self, host):
        self.secondary.until(f"the route to {host}", lambda: host_at(self.secondary) == host)

    def check_same(self, host, registrar=None):
        self.secondary.check_same(registrar or self.registrar, QUERIES)
        self.assertEqual(host_at(self.secondary), host)

    def update(self, *records):
        """The authority adds each (name, rdata)."""
        message = uf.message(uf.authority(self.registrar))
        for name, rdata in records:
            message.add(name, 300, rdata)
        answer = uf.send(self.registrar.address, message, "tcp", is_slow=True)
        self.assertEqual(answer.rcode, "NOERROR", answer)

    def add_bulk(self, kilobytes, label="bulk"):
        """Records that differ, so that they cannot share memory."""
        for i in range(kilobytes // 48):
            rdatas = [dns.rdata.GenericRdata(1, 3001, os.urandom(8000)) for _ in range(6)]
            self.update(*[(f"{label}{i}-{j}", rdata) for j, rdata in enumerate(rdatas)])

    def n_resets(self):
        return len(self.secondary.events("copy-loaded"))


class Proxy:
    """Passes polls and transfers to a registrar, without knowing the key. `alter` gets the
    messages of a transfer and returns those to deliver, and `alter_poll` likewise a datagram."""

    def __init__(self, test, registrar):
        self.registrar = registrar
        self.address = fixture.LOOPBACK, fixture.free_port()
        self.alter = self.alter_poll = lambda unchanged: unchanged
        self.holds = False  # the connection stays open after the last message
        self.transfers = []  # as the registrar has sent them
        for kind, handler in (
            (socketserver.ThreadingUDPServer, self.pass_poll),
            (socketserver.ThreadingTCPServer, self.pass_transfer),
        ):
            server = kind(self.address, handler)
            server.daemon_threads = True
            threading.Thread(target=server.serve_forever, args=[0.1], daemon=True).start()
            test.addCleanup(server.server_close)
            test.addCleanup(server.shutdown)

    def pass_poll(self, request, client, _):
        query, own = request
        with contextlib.suppress(OSError):
            if answer := wire.ask_udp(self.registrar.address, query, 5):
                own.sendto(self.alter_poll(answer), client)

    def pass_transfer(self, client, *_):
        with contextlib.suppress(OSError), wire.Tcp(self.registrar.address) as far:
            length = int.from_bytes(client.recv(2, socket.MSG_WAITALL), "big")
            far.send(client.recv(length, socket.MSG_WAITALL))
            messages = []
            while message := far.recv():
                messages.append(message)
                records = wire.sections(message)[1][0]
                if not records or records[-1][1] == wire.TYPES["SOA"]:
                    break
            self.transfers.append(messages)
            for message in self.alter(messages):
                client.sendall(len(message).to_bytes(2, "big") + message)
            if self.holds:
                client.recv(1)


class KnotPrimary(stock.Knot):
    """It ignores the request for stored records."""

    def __init__(self, zone_file, key):
        self.key = key
        super().__init__(zone_file)

    def conf(self):
        key = self.key
        return (
            f"key:\n  - id: {key.name}\n    algorithm: {key.algorithm}\n    secret: {key.secret}\n"
            f"acl:\n  - id: copy\n    key: {key.name}\n    action: transfer\n"
            f"{super().conf()}    acl: copy\n"
        )


@fixture.slow
class Registrars(Registry):
    def test_a_dead_or_silent_registrar_is_passed_over(self):
        dead, silent = (self.cluster.add(name, "--learner") for name in ("r2", "r3"))
        secondary = self.start(dead, silent, self.registrar)
        dead.kill()
        silent.child.send_signal(signal.SIGSTOP)
        self.route_to("new")
        self.check_same("new")
        for one in dead, silent:
            secondary.logs("primary-unreachable", text=str(one.port))
        earlier = len(secondary.events("primary-answers"))
        silent.child.send_signal(signal.SIGCONT)
        secondary.logs("primary-answers", earlier, str(silent.port))
        self.assertEqual(self.n_resets(), 1)

    def test_a_cut_off_registrar_takes_no_change_back(self):
        stale = self.cluster.add("r2", "--learner")
        secondary = self.start(stale, self.registrar)
        self.cluster.settle()
        stale.stop()
        self.route_to("new")
        self.check_same("new")
        self.registrar.stop()
        secondary.stop()
        stale.start()
        self.assertEqual(host_at(stale), "old")
        secondary.start().logs("primaries-behind")
        self.assertEqual(host_at(secondary), "new")

    def test_recover_and_a_restore_can_take_changes_back(self):
        registrar, backups = self.registrar, fixture.scratch()
        survivor = self.cluster.add("r2", "--learner")
        self.start(registrar, survivor)
        registrar.ctl("backup", backups)
        self.cluster.settle()
        survivor.stop()
        self.route_to("lost")
        self.check_same("lost")
        registrar.kill()
        survivor.ctl("recover", "--as-only-member", input=fixture.ZONE + "\n")
        self.check_same("old", survivor.start())

        survivor.ctl("set", "+1201555*", "route=sip:a@lost.example")
        self.check_same("lost", survivor)
        survivor.kill()
        shutil.rmtree(registrar.state)
        registrar.ctl(
            "backup", "restore", backups, "--private-key", registrar.backup_key, "--as-only-member"
        )
        registrar.start()
        self.check_same("old")
        self.route_to("new")
        self.check_same("new")

    def test_without_the_changesets_it_gets_all_names(self):
        self.registrar.ctl("allocate", "+1201556*", "--ocn", "1510", "route=sip:a@gone.example")
        secondary = self.start()
        self.check_same("old")
        secondary.stop()
        self.route_to("new")
        self.registrar.ctl("release", "+1201556*", "--force")
        trimmed = self.cluster.add("r2", "--learner")
        trimmed.stop()
        cluster_fixture.copy_without_changes(*[f"{trimmed.state}/snapshot"] * 2)
        shutil.rmtree(f"{trimmed.state}/store")
        secondary.primaries = [trimmed.start()]
        secondary.write_config()
        secondary.start().logs("copy-loaded", 1)
        self.check_same("new")

    def test_nothing_is_taken_from_an_ordinary_transfer(self):
        """That primary has the highest serial, so it is asked first."""
        path = pathlib.Path(fixture.scratch(), "zone")
        path.write_text(
            "@ 300 SOA ns1 hostmaster 1000000 3600 900 604800 300\n@ 300 NS ns.example.net.\n"
        )
        knot = KnotPrimary(path, uf.Key(self.key)).start()
        secondary = self.start(knot, self.registrar)
        secondary.logs("primary-unsupported", text=str(knot.port))
        self.route_to("new")
        self.check_same("new")


@fixture.slow
class Mistakes(Registry):
    def refuses(self, event, key, zone=fixture.ZONE, env=None):
        secondary = Secondary(key, [self.registrar], zone).launch(env)
        secondary.logs(event).logs("ready")
        self.assertIsNone(secondary.serial())
        return secondary

    def test_each_has_its_event(self):
        secret = uf.Key(self.key).secret
        carrier = self.registrar.ctl("key", "add", "k", "--role", "carrier", "--ocn", "1510").stdout
        for key in (
            self.key.replace(secret, base64.b64encode(bytes(32)).decode()),
            self.key.replace('"copy', '"unknown'),
            carrier,
        ):
            self.refuses("primary-wrong-key", key).stop()
        for zone in "other.example", f"sub.{fixture.ZONE}":
            self.refuses("primary-wrong-zone", self.key, zone).stop()
        clock = hosts.Clock(-3600)
        self.secondary = self.refuses("primary-wrong-clock", self.key, env=clock.env)
        clock.set(0)
        self.check_same("old")
        self.secondary.stop()

    def test_a_registry_that_was_created_anew_is_fetched_whole(self):
        """After a pilot, the new registry has the same zone and the same serials."""
        secondary = self.start()
        for takes_key in secondary.follow, lambda _: (secondary.stop(), secondary.start()):
            host = f"after{self.n_resets()}"
            anew = cluster_fixture.Cluster(1).members[0]
            secondary.write_key(secondary_fixture.transfer_key(anew))
            anew.ctl("carrier", "add", "1510")
            anew.ctl("allocate", "+1201555*", "--ocn", "1510", f"route=sip:a@{host}.example")
            self.assertEqual(secondary_fixture.serial_at(anew.address), secondary.serial())
            secondary.primaries = [anew]
            secondary.write_config()
            earlier = self.n_resets()
            takes_key(anew)
            self.assertEqual(host_at(secondary.logs("copy-loaded", earlier)), host)

    def test_a_mistyped_zone_does_not_cost_the_file(self):
        secondary = self.start()
        secondary.stop()
        saved = os.path.getsize(secondary.file)
        secondary.zone = "other.example"
        secondary.write_config()
        done = fixture.run([fixture.program("e164d"), "--config", secondary.config], expect=1)
        self.assertIn("has another zone: correct 'primary.zone'", done.stderr)
        self.assertEqual(os.path.getsize(secondary.file), saved)
        secondary.zone = fixture.ZONE
        secondary.write_config()
        self.assertEqual(host_at(secondary.start()), "old")

    def test_a_zone_that_is_too_large_ends_only_the_transfer(self):
        small = "zone-max-size: 16M\n"
        secondary = self.start(extra=small)
        secondary.stop()
        self.add_bulk(17000)
        self.route_to("new")
        secondary.start().logs("copy-too-large")
        self.assertEqual(host_at(secondary), "old")
        secondary.stop()
        secondary.write_config()
        secondary.start()
        self.check_same("new")

        # A limit that is too low for the file must not cost the file.
        secondary.stop()
        secondary.write_config(small)
        done = fixture.run([fixture.program("e164d"), "--config", secondary.config], expect=1)
        self.assertIn("zone-max-size", done.stderr)
        self.registrar.stop()
        secondary.write_config()
        self.assertEqual(host_at(secondary.start()), "new")


@fixture.slow
class OwnMachine(Registry):
    def test_it_starts_without_a_registrar(self):
        self.registrar.stop()
        secondary = self.secondary = Secondary(self.key, [self.registrar]).start()
        self.addCleanup(secondary.stop)
        self.assertIsNone(host_at(secondary))
        self.registrar.start()
        self.serves("old")
        self.route_to("new")
        answers = secondary.check_same(self.registrar, QUERIES)
        self.registrar.stop()
        for end in secondary.stop, secondary.kill:
            end()
            self.assertEqual(wire.ask_many(secondary.start().address, QUERIES), answers)
        self.assertEqual(secondary.events("copy-damaged"), [])

    def test_an_interrupted_transfer_is_neither_served_nor_saved(self):
        """The first transfer, and a later one. The proxy withholds only the last message."""
        proxy = Proxy(self, self.registrar)
        secondary = self.secondary = Secondary(self.key, [proxy])
        self.addCleanup(secondary.stop)

        def withhold(messages):
            is_sent.set()
            return messages[:-1]

        is_sent = threading.Event()
        for before, after in (None, "first"), ("first", "second"):
            self.route_to(after)
            self.add_bulk(200, after)
            proxy.alter, proxy.holds = withhold, True
            for end in secondary.kill, secondary.stop:
                is_sent.clear()
                secondary.start().until("most of it", is_sent.is_set)
                self.assertEqual(host_at(secondary), before)
                end()
            proxy.alter = lambda messages: messages
            secondary.start()
            self.check_same(after)
            secondary.stop()
        self.assertEqual(secondary.events("copy-damaged"), [])

    def test_a_restart_needs_no_full_transfer_and_the_file_does_not_grow(self):
        secondary = self.start()
        sizes = []
        for turn in range(6):
            for change in range(20):
                self.route_to(f"h{turn}x{change}")
            self.check_same(f"h{turn}x19")
            secondary.stop()
            sizes.append(os.path.getsize(secondary.file))
            secondary.start()
        self.assertEqual(self.n_resets(), 1)
        self.assertLess(sizes[-1], sizes[2] + 1000, sizes)

    def test_a_crash_takes_no_port_back(self):
        """The start fetches what the file lacks before it answers, even over a slow link."""
        proxy = Proxy(self, self.registrar)
        secondary = self.start(proxy)
        secondary.until("the save", lambda: os.path.exists(secondary.file))
        secondary.until("no more saves", lambda: blocks_saves(secondary))
        proxy.alter_poll = lambda answer: time.sleep(0.3) or answer
        self.route_to("new")
        self.serves("new")

        def first_answer():
            secondary.kill()
            secondary.launch().until("an answer", secondary.serial)
            return host_at(secondary)

        # A busy machine may need more than the 2 s for which a start waits.
        self.assertTrue(any(first_answer() == "new" for _ in range(5)))
        self.assertEqual(host_at(self.restart_alone()), "old")

    def test_kills_leave_no_torn_copy(self):
        """Changes keep coming, and each kill is aimed at a save. Most are those of a stop, which
        begin without a pause."""
        self.add_bulk(2000)
        secondary = self.start()
        secondary.until("the save", lambda: os.path.exists(secondary.file))
        new_file = pathlib.Path(f"{secondary.file}.new")
        is_over = threading.Event()

        def load():
            for i in itertools.takewhile(lambda _: not is_over.wait(0.02), itertools.count()):
                self.update((f"load{i % 50}", dns.rdata.from_text("IN", "TXT", str(i))))

        loader = self.enterContext(concurrent.futures.ThreadPoolExecutor()).submit(load)
        self.addCleanup(is_over.set)
        n_interrupted = 0
        for turn in range(100):
            if turn >= 15 and n_interrupted > 0 and not fixture.Options.is_long:
                break
            secondary.child.send_signal(signal.SIGTERM if turn % 20 else signal.SIGHUP)
            deadline = time.monotonic() + 2
            while secondary.is_alive() and not new_file.exists() and time.monotonic() < deadline:
                time.sleep(0.0005)
            time.sleep(random.uniform(0, 0.005))
            secondary.kill()
            with contextlib.suppress(FileNotFoundError):
                new_file.unlink()
                n_interrupted += 1
            self.assertEqual(host_at(secondary.start()), "old")
        is_over.set()
        loader.result()
        self.assertGreater(n_interrupted, 0)
        self.assertEqual(secondary.events("copy-damaged"), [])
        self.assertEqual(self.n_resets(), 1)
        names = [f"load{i}.{fixture.ZONE}" for i in range(50)]
        secondary.check_same(self.registrar, secondary_fixture.queries_for(names))

    def test_a_damaged_file_is_ignored_as_a_whole(self):
        secondary = self.start()
        secondary.stop()
        damage.flip(secondary.file, os.path.getsize(secondary.file) - 1)
        self.assertIsNone(host_at(self.restart_alone().logs("copy-damaged")))
        secondary.follow(self.registrar)
        self.check_same("old")
        self.assertEqual(host_at(self.restart_alone()), "old")
        self.assertEqual(len(secondary.events("copy-damaged")), 1)

    def restart_alone(self, env=None):
        """With a primary that has never run."""
        self.secondary.stop()
        self.secondary.primaries = [fixture.Registrar()]
        self.secondary.write_config()
        return self.secondary.start(env)

    @unittest.skipUnless(os.geteuid() == 0, "needs root for a disk of its own")
    def test_it_follows_with_a_full_disk(self):
        secondary = self.secondary = Secondary(self.key, [self.registrar])
        self.addCleanup(secondary.stop)
        fixture.disk(path=secondary.state)
        secondary.start().until("the save", lambda: os.path.exists(secondary.file))
        fixture.leave_space(secondary.state, 0)
        self.route_to("new")
        self.check_same("new")
        secondary.logs("copy-unsaved", text="No space left")
        self.route_to("newer")
        self.check_same("newer")
        self.assertEqual(len(secondary.events("copy-unsaved")), 1)
        self.assertEqual(host_at(self.restart_alone()), "old")
        secondary.follow(self.registrar)
        self.check_same("newer")
        secondary.until("the metric", lambda: is_unsaved(secondary))

        fixture.leave_space(secondary.state, 1 << 20)
        secondary.until("a save", lambda: not is_unsaved(secondary))
        secondary.kill()
        self.registrar.stop()
        self.assertEqual(host_at(secondary.start()), "newer")
        self.assertEqual(self.n_resets(), 1)

    @unittest.skipUnless(os.geteuid() == 0, "needs root for a disk of its own")
    def test_it_starts_from_a_disk_that_has_become_read_only(self):
        secondary = self.secondary = Secondary(self.key, [self.registrar])
        self.addCleanup(secondary.stop)
        fixture.disk(path=secondary.state)
        secondary.start().logs("copy-loaded").stop()
        fixture.run([fixture.tool("mount"), "-o", "remount,ro", secondary.state])
        self.assertEqual(host_at(self.restart_alone()), "old")
        self.route_to("new")
        secondary.follow(self.registrar)
        self.check_same("new")
        secondary.logs("copy-unsaved", text="Read-only")

    def test_the_copy_expires_and_resumes(self):
        secondary = self.start()
        clock = hosts.Clock(8 * 86400)  # the default is a week
        for earlier in range(2):  # a start is no contact
            self.restart_alone(clock.env).logs("copy-expired", earlier)
            self.assertIsNone(host_at(secondary))
        clock.set(0)
        secondary.follow(self.registrar)
        self.check_same("old")
        self.assertEqual(host_at(self.restart_alone()), "old")
        self.assertEqual(self.n_resets(), 1)

        secondary.follow(self.registrar)
        soa = f"ns1 hostmaster {secondary.serial() + 10} 1 1 3 300"  # expires after 3 seconds
        self.update(("@", dns.rdata.from_text("IN", "SOA", soa)))
        secondary.catch_up(self.registrar)
        secondary.follow(fixture.Registrar())
        self.serves(None)
        secondary.logs("copy-expired", 2)
        self.route_to("new")
        secondary.follow(self.registrar)
        self.serves("new")


@fixture.slow
class Attacks(Registry):
    def test_an_altered_transfer_changes_no_answer(self):
        proxy = Proxy(self, self.registrar)
        secondary = self.start(proxy)
        answers = secondary.check_same(self.registrar, QUERIES)
        secondary.stop()
        saved = pathlib.Path(secondary.file).read_bytes()
        self.route_to("new")
        self.add_bulk(240)

        def without_signature(message):
            at = message.rindex(b"\4copy\0")
            return message[:11] + bytes([message[11] - 1]) + message[12:at]

        def replayed(messages):
            return [messages[0][:2] + one[2:] for one in proxy.transfers[0]]

        for name, proxy.alter in {
            "forged": lambda m: [one.replace(b"@new.", b"@bad.") for one in m],
            "forged later": lambda m: [m[0], m[1][:999] + bytes(32) + m[1][1031:], *m[2:]],
            "unsigned": lambda m: map(without_signature, m),
            "unsigned end": lambda m: [*m[:-1], without_signature(m[-1])],
            "replayed": replayed,
            "repeated": lambda m: [m[0], m[1], *m[1:]],
            "reordered": lambda m: [m[0], m[2], m[1], *m[3:]],
            "first dropped": lambda m: m[1:],
            "one dropped": lambda m: [m[0], *m[2:]],
            "last dropped": lambda m: m[:-1],
            "cut": lambda m: [*m[:-1], m[-1][:-1]],
            "empty": lambda m: [m[0], b"", *m[1:]],
        }.items():
            with self.subTest(name):
                earlier = len(secondary.events(FAILED))
                secondary.start().logs(FAILED, earlier)
                self.assertEqual(wire.ask_many(secondary.address, QUERIES), answers)
                secondary.stop()
                self.assertEqual(pathlib.Path(secondary.file).read_bytes(), saved)
        self.assertGreater(len(proxy.transfers[-1]), 3)
        proxy.alter = lambda messages: messages
        secondary.start()
        self.check_same("new")

    def test_a_replayed_poll_is_no_contact(self):
        """Otherwise an attacker could keep old routes in service for ever."""
        proxy, polls = Proxy(self, self.registrar), []
        proxy.alter_poll = lambda answer: polls.append(answer) or answer
        secondary = self.start(proxy)
        secondary.until("a poll", lambda: polls)
        proxy.alter_poll = lambda answer: answer[:2] + polls[0][2:]
        secondary.logs("primary-unreachable")
        secondary.until("an old contact", lambda: contact_age(secondary) > 3)

    def test_a_registrar_without_a_known_change_gives_no_contact(self):
        """An attacker blocks the transfers from the current registrar, and then its polls. The
        registrar that is left has the secondary's serial, but the secondary knows better."""
        self.registrar.stop()
        cut_off = cluster_fixture.registrar(self.registrar.name)
        damage.copy(self.registrar.state, cut_off.state)
        self.addCleanup(cut_off.start().stop)
        proxy = Proxy(self, self.registrar.start())
        proxy.alter = lambda messages: []
        secondary = self.secondary = Secondary(self.key, [cut_off]).start().logs("copy-loaded")
        self.addCleanup(secondary.stop)
        for host in "lost", "new":
            self.route_to(host)
        secondary.follow(cut_off, proxy)
        secondary.logs(FAILED)
        proxy.alter_poll = lambda answer: b""
        secondary.logs("primary-unreachable")
        self.assertGreater(contact_age(secondary), 2.5)
        proxy.alter = proxy.alter_poll = lambda unchanged: unchanged
        secondary.until("a contact", lambda: contact_age(secondary) < 2)
        self.check_same("new")

    def test_a_reload_ends_a_transfer_from_a_path_that_is_no_longer_wanted(self):
        """Otherwise a slow path, or the thief of the old key, could hold the secondary."""
        proxy, is_begun = Proxy(self, self.registrar), threading.Event()
        secondary = self.start(proxy)

        def drip(messages):
            is_begun.set()
            for message in messages[:-1]:
                yield message
                time.sleep(1)
            is_late.set()

        is_late = threading.Event()
        secondary.stop()
        self.add_bulk(2400)
        self.route_to("new")
        proxy.alter = drip
        secondary.start().until("the transfer", is_begun.is_set)
        secondary.follow(self.registrar)
        self.serves("new")
        self.assertFalse(is_late.is_set())

    def test_a_transfer_has_nothing_private(self):
        """Neither a change nor the whole zone. The saved copy is packed, so look at the wire."""
        registrar, number = self.registrar, f"+{NUMBER}"
        proxies = [Proxy(self, registrar) for _ in range(2)]
        early = self.start(proxies[0])
        registrar.ctl("carrier", "add", "5678")
        registrar.ctl(
            *("import", "-", "--format", "csv", "--sync", "planted-list"),
            input="number,ocn,assignee\n+12015560000,5678,Planted Person\n",
        )
        registrar.ctl("set", number, "cnam=PUBLIC", "assignee=Planted", "note=planted", "zip=07030")
        pins = api.operator(registrar).ok("PATCH", f"/v1/numbers/{NUMBER}", {"pin": "random"})
        carrier = registrar.ctl("key", "add", "planted", "--role", "carrier", "--ocn", "1510")
        code = registrar.ctl("port-code", number, "--for", "5678").stdout.strip()
        secrets = [b"planted", b"07030", b"_pin", b"\1w\4e164", code.encode()]
        secrets.append(pins["pins"][number].encode())
        for key in uf.Key(carrier.stdout), uf.Key(self.key), uf.authority(registrar):
            secrets += [key.secret.encode(), base64.b64decode(key.secret)]
        for secondary, proxy in zip((early, self.start(proxies[1])), proxies):
            secondary.check_same(registrar, QUERIES)
            sent = b"".join(itertools.chain(*proxy.transfers))
            self.assertTrue(b"cnam=PUBLIC" in sent)
            self.assertEqual([one for one in secrets if one.lower() in sent.lower()], [])
