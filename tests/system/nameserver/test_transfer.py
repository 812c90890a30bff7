"""Transfers and NOTIFY on the wire: what is in a stream and what must not be,
clients that do not take theirs, messages to secondaries."""

import base64
import fcntl
import os
import pathlib
import re
import select
import signal
import socket
import time
import unittest

import dns.flags
import dns.message
import dns.opcode
import dns.rdatatype

from fixtures import cluster_fixture, fixture, netns, secondary_fixture, update_fixture, wire

AXFR, IXFR = "AXFR", "IXFR"


def query(key, kind, serial=0, is_stored=False):
    """A signed transfer query as bytes."""
    message = dns.message.make_query(fixture.ZONE, kind)
    if is_stored:
        message.use_edns(options=[secondary_fixture.STORED])
    message.flags = 0
    if kind == IXFR:
        message.authority.append(
            dns.rrset.from_text(fixture.ZONE + ".", 0, "IN", "SOA", f". . {serial} 0 0 0 0")
        )
    message.use_tsig(key.ring)
    return message.to_wire()


def stream(address, data):
    """All messages of a transfer, one behind the other. A query behind it on
    the same connection shows the end."""
    messages = []
    with wire.Tcp(address, 30) as connection:
        connection.send(data, wire.query(fixture.ZONE, "SOA", 7))
        while not messages or messages[-1][:2] != b"\0\7":
            messages.append(connection.recv())
    return b"".join(messages[:-1])


class Transfers(unittest.TestCase):
    extra = "tcp:\n  write-timeout: 1s\n"

    def setUp(self):
        self.registrar = fixture.Registrar(extra=self.extra)
        self.registrar.init_as_copy("--ns", "ns1=127.0.0.1")
        self.registrar.start()
        self.addCleanup(self.registrar.stop)
        self.address = self.registrar.address
        self.authority = update_fixture.authority(self.registrar)
        self.key = update_fixture.Key(
            self.registrar.ctl("key", "add", "secondary", "--role", "transfer").stdout
        )

    def update(self, *texts, name="1.1.1"):
        message = update_fixture.message(self.authority)
        for text in texts:
            message.add(f"{name}.{fixture.ZONE}.", 300, "TXT", f'"{text}"')
        answer = update_fixture.send(self.address, message)
        self.assertEqual(answer.rcode, "NOERROR", answer)

    def fill(self, count):
        """A zone that takes some time."""
        path = f"{self.registrar.directory}/numbers.csv"
        with open(path, "w") as out:
            out.write("number,ocn,route,lrn,cnam,otc,assignee,zip," "location\n")
            for i in range(count):
                out.write(f"1201{i:07},1510,sip:{i}@example.com,,USER {i},,," ",\n")
        self.registrar.ctl("import", path)

    def test_no_secret_in_any_stream(self):
        """Whois data, PINs, port codes, keys and their names: not in AXFR, not
        in IXFR from the beginning, not in the log."""
        carrier = update_fixture.Key(
            self.registrar.ctl(
                "key", "add", "hidden-key", "--role", "carrier", "--ocn", "1510"
            ).stdout
        )
        self.update("ocn=1510")
        self.update("assignee=PLANTED PERSON", "zip=00476", name="1.1.1.w")
        self.update("PLANTED-PIN", name="_pin.1.1.1")
        self.update("5678:PLANTED-PORT-CODE", name="_code.1.1.1")
        self.update("cnam=PUBLIC")
        planted = [b"PLANTED", b"00476", b"hidden-key", b"_registry"]
        for key in (carrier, self.authority):
            planted += [key.secret.encode(), base64.b64decode(key.secret)]
        streams = {
            AXFR: stream(self.address, query(self.key, AXFR)),
            IXFR: stream(self.address, query(self.key, IXFR, 1)),
        }
        with open(self.registrar.log, "rb") as log:
            streams["log"] = log.read()
        for kind, data in streams.items():
            for secret in planted:
                self.assertNotIn(secret, data, kind)
        self.assertIn(b"PUBLIC", streams[AXFR])
        self.assertIn(b"PUBLIC", streams[IXFR])
        self.assertEqual(self.registrar.status()["xfr_incremental"], 1)

    def test_refused_is_in_the_log(self):
        """A transfer request with a wrong key is logged."""
        wrong = update_fixture.Key(
            self.registrar.ctl("key", "add", "wrong", "--role", "transfer").stdout
        )
        self.registrar.ctl("key", "revoke", "wrong")
        for data, rcode in (
            (wire.query(fixture.ZONE, 252), "REFUSED"),
            (query(wrong, AXFR), "NOTAUTH"),
        ):
            self.assertNotEqual(update_fixture.exchange(self.address, data, "tcp")[3] & 15, 0)
            fixture.until(rcode, lambda r=rcode: f"rcode={r}" in self.registrar.log_text())
        self.assertIn("event=transfer-refused", self.registrar.log_text())

    def test_connection_goes_on(self):
        """Pipelined: what came before a transfer is answered before it, what
        came behind it after it, on the same connection."""
        self.fill(2000)
        soa = wire.query(fixture.ZONE, "SOA", 7)
        with wire.Tcp(self.address) as connection:
            connection.send(soa, query(self.key, AXFR), soa)
            self.assertEqual(connection.recv()[:2], b"\0\7")
            count = 0
            while connection.recv()[:2] != b"\0\7":
                count += 1
            self.assertGreater(count, 5)

    @fixture.slow
    def test_stalled_secondaries(self):
        """50 stalled transfers delay neither queries nor another secondary, and are
        disconnected."""
        self.fill(20000)
        data = query(self.key, AXFR)
        stalled = [wire.Tcp(self.address, rcvbuf=4096) for _ in range(50)]
        for connection in stalled:
            connection.send(data)
        began = time.monotonic()
        for i in range(300):
            self.assertIsNotNone(
                wire.ask_udp(
                    self.address, wire.query(wire.owner_of(f"1201{i:07}", fixture.ZONE), "TXT")
                )
            )
        self.assertGreater(len(stream(self.address, data)), 2000000)
        self.update("ocn=1510")
        fixture.until("all are cut off", lambda: self.registrar.status()["xfr_aborted"] == 50)
        self.assertGreater(time.monotonic() - began, 0.9)
        for connection in stalled:
            connection.close()

    @fixture.slow
    def test_more_stalled_than_slots(self):
        """A transfer may stall for a minute, unless another one is waiting for its connection
        slot."""
        self.registrar.write_config("tcp:\n  write-timeout: 60s\n")
        self.registrar.ctl("reload")
        self.fill(20000)
        for name in "a", "b", "c":
            self.stall(name, 100)
        self.assertGreater(len(stream(self.address, query(self.key, AXFR))), 2000000)

    def stall(self, name, count):
        """Begin transfers with a new key, and read none of them."""
        key = update_fixture.Key(
            self.registrar.ctl("key", "add", name, "--role", "transfer").stdout
        )
        data = query(key, AXFR)
        for _ in range(count):
            self.enterContext(wire.Tcp(self.address, rcvbuf=4096)).send(data)

    @fixture.slow
    def test_one_key_cannot_take_all_slots(self):
        """Each carrier has a transfer key, and none may hold up the ports at another's secondary."""
        self.registrar.write_config("tcp:\n  write-timeout: 600s\n")
        self.registrar.ctl("reload")
        self.fill(20000)
        self.stall("rival", 300)
        fixture.until(
            "the rest is refused", lambda: self.registrar.status()["query_servfail"] == 172
        )
        self.assertGreater(len(stream(self.address, query(self.key, AXFR))), 2000000)
        self.assertEqual(self.registrar.status()["xfr_aborted"], 0)

    @fixture.slow
    def test_many_quick_ones_are_no_crowd(self):
        """Hundreds of up-to-date IXFR requests need no connection slot, so they evict no paused
        transfer."""
        self.registrar.write_config("tcp:\n  write-timeout: 60s\n")
        self.registrar.ctl("reload")
        self.fill(20000)
        paused = wire.Tcp(self.address, rcvbuf=4096)
        paused.send(query(self.key, AXFR))
        time.sleep(1.5)  # more than is allowed in a crowd
        data = query(self.key, IXFR, self.registrar.status()["serial"])
        for _ in range(5 if fixture.Options.is_long else 2):
            clients = [wire.Tcp(self.address) for _ in range(900)]
            self.registrar.child.send_signal(signal.SIGSTOP)
            for client in clients:
                client.send(data)
            self.registrar.child.send_signal(signal.SIGCONT)
            for client in clients:
                self.assertIsNotNone(client.recv())
                client.close()
        self.assertEqual(self.registrar.status()["xfr_aborted"], 0)
        paused.close()

    @fixture.slow
    def test_stop_with_a_transfer(self):
        """A stalled transfer does not delay the shutdown."""
        self.fill(20000)
        with wire.Tcp(self.address, rcvbuf=4096) as connection:
            connection.send(query(self.key, AXFR))
            fixture.until("it is on its way", lambda: self.registrar.status()["xfr_bytes"] > 0)
            self.registrar.stop()
            self.registrar.start()


@fixture.slow
class Rivals(unittest.TestCase):
    """Each carrier has a few transfer keys, and none may hold up another's secondary."""

    def setUp(self):
        self.registrar = fixture.Registrar(extra="threads: 1\ntcp:\n  write-timeout: 600s\n")
        self.registrar.init_as_copy("--ns", "ns1=127.0.0.1")
        self.addCleanup(self.registrar.start().stop)
        rows = "".join(f"+4930{i:07},A,{os.urandom(100).hex()}\n" for i in range(2000))
        self.registrar.ctl("import", "-", "--format", "csv", input=f"number,ocn,x-noise\n{rows}")

    def new_key(self, name):
        return update_fixture.Key(secondary_fixture.transfer_key(self.registrar, name))

    def ask_at_once(self, keys, rcvbuf=4096):
        """Ask for a full transfer with each key, and return the connections. With the default
        buffer, a transfer stalls until it is read."""
        queries = {key: query(key, AXFR) for key in set(keys)}
        connections = [
            self.enterContext(wire.Tcp(self.registrar.address, rcvbuf=rcvbuf)) for _ in keys
        ]
        self.registrar.child.send_signal(signal.SIGSTOP)
        for connection, key in zip(connections, keys):
            connection.send(queries[key], wire.query(fixture.ZONE, "SOA", 7))
        self.registrar.child.send_signal(signal.SIGCONT)
        return connections

    def counts(self, counter, at_least):
        fixture.until(counter, lambda: self.registrar.status()[counter] >= at_least)

    def read_to_the_end(self, connection):
        while (message := connection.recv()) and message[:2] != b"\0\7":
            pass
        self.assertIsNotNone(message, "the transfer was aborted")

    def test_two_keys_get_neither_all_slots_nor_another_transfer_aborted(self):
        """The rival's transfers have to queue although 256 would fit, so its stalled ones are
        aborted. The honest one has stalled for longer, and began while the registrar still counted
        an earlier one of its key."""
        honest = self.new_key("honest")
        (dead,) = self.ask_at_once([honest])
        dead.recv()
        (paused,) = self.ask_at_once([honest])
        paused.recv()
        dead.close()
        self.counts("xfr_aborted", 1)
        self.ask_at_once([self.new_key("east")] * 128 + [self.new_key("west")] * 127)
        self.counts("xfr_aborted", 2)
        self.read_to_the_end(paused)

    def test_many_keys_leave_connections_for_others(self):
        """No client can evict the connection of a transfer, so the queue must refuse some."""
        self.ask_at_once([self.new_key(f"rival{i}") for i in range(6)] * 128)
        self.counts("query_servfail", 6 * 128 - 512 - 6 * 2)
        self.read_to_the_end(*self.ask_at_once([self.new_key("honest")]))

    def test_many_transfers_get_no_more_time_than_a_few(self):
        """All transfers are equally long, and the honest one is asked for last."""
        keys = [self.new_key("rival")] * 40 + [self.new_key("honest")]
        connections = self.ask_at_once(keys, rcvbuf=1 << 20)
        for connection in reversed(connections):
            self.read_to_the_end(connection)
        log = pathlib.Path(self.registrar.log)
        ended = fixture.until(
            "the log", lambda: re.findall(r"event=transfer-full .* key=(\w+)", log.read_text())
        )
        self.assertIn("honest", ended[:5])

    def test_only_the_oldest_transfer_of_a_key_remembers_names(self):
        """So a secondary gets a name once, and 128 transfers cannot fill the memory with lists."""
        key, serial = self.new_key("honest"), self.registrar.status()["serial"]
        for i in range(5):
            self.registrar.ctl("set", "+49300000007", f"cnam=NAME{i}")
        data = query(key, IXFR, serial, is_stored=True)
        self.assertEqual(stream(self.registrar.address, data).count(b"NAME4"), 1)
        self.ask_at_once([key])[0].recv()
        self.assertEqual(stream(self.registrar.address, data).count(b"NAME4"), 5)

    def test_a_transfer_forgets_names_rather_than_grow(self):
        key, serial = self.new_key("honest"), self.registrar.status()["serial"]
        self.registrar.ctl("set", "+49300000007", "cnam=BEFORE")
        rows = "".join(f"+3314{i:07},A\n" for i in range(65536))
        self.registrar.ctl("import", "-", "--format", "csv", input=f"number,ocn\n{rows}")
        for name in "BETWEEN", "AFTER":
            self.registrar.ctl("set", "+49300000007", f"cnam={name}")
        data = query(key, IXFR, serial, is_stored=True)
        self.assertEqual(stream(self.registrar.address, data).count(b"AFTER"), 2)


def notification(secondary):
    """The next NOTIFY that a socket gets, and its sender. Queries for the SOA,
    which see whether a secondary keeps up, are skipped."""
    while True:
        data, sender = secondary.recvfrom(4096)
        if data[2] >> 3 & 15 == dns.opcode.NOTIFY:
            return data, sender


def soa_answer(query, serial):
    return (
        query[:2]
        + b"\x84\0\0\1\0\1"
        + query[8:]
        + b"\xc0\x0c\0\6\0\1\0\0\0\0\0\x16\0\0"
        + serial.to_bytes(4, "big")
        + bytes(16)
    )


class Notify(unittest.TestCase):
    """A socket that plays the secondary."""

    def setUp(self):
        self.secondary = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.addCleanup(self.secondary.close)
        self.secondary.bind((fixture.LOOPBACK, 0))
        self.secondary.settimeout(fixture.PATIENCE)
        self.port = self.secondary.getsockname()[1]
        self.registrar = fixture.Registrar(extra=f"secondaries: [{fixture.LOOPBACK}:{self.port}]\n")
        self.registrar.init_as_copy("--ns", "ns1=127.0.0.1")
        self.registrar.start()
        self.addCleanup(self.registrar.stop)
        self.authority = update_fixture.authority(self.registrar)

    def hear(self, ring=None):
        """The next message: (it, who sent it, its serial)."""
        data, sender = notification(self.secondary)
        message = dns.message.from_wire(data, keyring=ring)
        self.assertEqual(message.opcode(), dns.opcode.NOTIFY)
        self.assertEqual(message.question[0].rdtype, dns.rdatatype.SOA)
        return message, sender, message.answer[0][0].serial

    def answer(self, message, sender):
        reply = dns.message.make_response(message)
        self.secondary.sendto(reply.to_wire(), sender)

    def update(self, text):
        message = update_fixture.message(self.authority)
        message.add(f"1.1.1.{fixture.ZONE}.", 300, "TXT", f'"{text}"')
        answer = update_fixture.send(self.registrar.address, message)
        self.assertEqual(answer.rcode, "NOERROR", answer)

    def follow(self, serial, ring=None):
        """Answer the next message as a secondary with this serial. Returns
        whether it was a NOTIFY."""
        data, sender = self.secondary.recvfrom(4096)
        message = dns.message.from_wire(data, keyring=ring)
        if message.opcode() == dns.opcode.NOTIFY:
            self.answer(message, sender)
            return True
        self.secondary.sendto(soa_answer(data, serial), sender)
        return False

    def silence(self, ring=None):
        """A secondary that has answered and caught up is left alone, once the
        messages that crossed its answers have arrived: for three polls."""
        serial = self.registrar.status()["serial"]
        heard = []
        while heard[-3:] != [False] * 3:
            heard.append(self.follow(serial, ring))
            self.assertLess(heard.count(True), 4)

    @fixture.slow
    def test_until_caught_up(self):
        """A secondary that acknowledges NOTIFY but stays behind gets more."""
        serial = self.registrar.status()["serial"]
        heard = []
        while heard.count(True) < 3:
            heard.append(self.follow(serial - 1))
            self.assertLess(len(heard), 12)

    def test_not_before_listening(self):
        """A registrar announces nothing while its start is held up before it
        listens: here, by a lease on its certificate's file."""
        self.registrar.stop()
        while select.select([self.secondary], [], [], 0)[0]:
            self.secondary.recv(4096)
        secondaries = f"secondaries: [{fixture.LOOPBACK}:{self.port}]\n"
        path = f"{self.registrar.directory}/empty.pem"
        leased = os.open(path, os.O_WRONLY | os.O_CREAT)
        fcntl.fcntl(leased, fcntl.F_SETSIG, signal.SIGURG)  # SIGIO would end this process
        fcntl.fcntl(leased, fcntl.F_SETLEASE, fcntl.F_WRLCK)
        self.registrar.write_config(
            f"  tls: [{fixture.LOOPBACK}:{fixture.free_port()}]\n"
            f"tls: {{certificate: {path}}}\n{secondaries}"
        )
        self.registrar.launch()
        fixture.until(
            "it opens the certificate",
            lambda: fcntl.fcntl(leased, fcntl.F_GETLEASE) != fcntl.F_WRLCK,
        )
        heard = select.select([self.secondary], [], [], 0.5)[0]
        os.close(leased)
        self.assertEqual(self.registrar.child.wait(fixture.PATIENCE), 1)
        self.assertFalse(heard)
        self.registrar.write_config(secondaries)
        self.registrar.start()
        self.hear()

    @fixture.slow
    def test_until_answered(self):
        """NOTIFY is repeated until it is answered. Later changes are announced promptly, and
        coalesced."""
        self.hear()
        message, sender, serial = self.hear()
        self.answer(message, sender)
        self.silence()
        self.update("ocn=1510")
        message, sender, told = self.hear()
        self.assertEqual(told, serial + 1)
        for i in range(200):
            self.update(f"cnam=USER {i}")
        self.answer(message, sender)
        count = 0
        while told != serial + 201:
            message, sender, told = self.hear()
            self.answer(message, sender)
            count += 1
        self.assertLess(count, 10)

    def test_signed_after_reload(self):
        """A secondary with a key gets signed messages; configuration is
        reloaded."""
        message, sender, _ = self.hear()
        self.answer(message, sender)
        key = update_fixture.Key(
            self.registrar.ctl("key", "add", "notify", "--role", "transfer").stdout
        )
        self.registrar.write_config(f'secondaries: ["{fixture.LOOPBACK}:{self.port} notify"]\n')
        self.registrar.ctl("reload")
        self.update("ocn=1510")
        message, sender, _ = self.hear(key.ring)
        self.assertTrue(message.had_tsig)
        self.secondary.sendto(b"no answer at all", sender)
        unsigned = dns.message.make_response(message)
        unsigned.tsig = unsigned.keyring = None
        self.secondary.sendto(unsigned.to_wire(), sender)
        message, sender, _ = self.hear(key.ring)  # it was not believed
        self.answer(message, sender)
        self.silence(key.ring)


@fixture.slow
class Source(unittest.TestCase):
    def test_address_and_serials(self):
        """Rule: NOTIFY leaves from an address that the secondary knows as its
        primary (RFC 1996 3.10). status and log name a secondary that has a
        newer serial."""
        for setting, source in (("", "127.0.0.1"), ("notify-from: [127.0.0.2]\n", "127.0.0.2")):
            secondary = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
            secondary.bind((fixture.LOOPBACK, 0))
            secondary.settimeout(fixture.PATIENCE)
            address = f"{fixture.LOOPBACK}:{secondary.getsockname()[1]}"
            registrar = fixture.Registrar(extra=f"secondaries: [{address}]\n{setting}")
            registrar.init("--ns", "ns1=127.0.0.1")
            registrar.start()
            opcodes = set()
            while len(opcodes) < 2:
                query, sender = secondary.recvfrom(4096)
                self.assertEqual(sender[0], source)
                opcodes.add(query[2] >> 3 & 15)
            self.assertEqual(opcodes, {0, 4})

            def is_newer():
                query, sender = secondary.recvfrom(4096)
                answer = bytearray(query)
                answer[2] |= 0x80
                if query[2] >> 3 & 15 == 0:
                    answer = soa_answer(query, 1000)
                secondary.sendto(answer, sender)
                return registrar.status()["secondaries"] == [
                    {"address": address, "state": "newer", "serial": 1000}
                ]

            if not setting:
                fixture.until("a newer secondary", is_newer, timeout=40)
                self.assertIn("secondary-ahead", registrar.log_text())
            registrar.stop()
            secondary.close()

    def test_a_registrar_without_a_quorum_blames_no_secondary_for_being_ahead(self):
        """The advice of that event would delete a copy that is better than the registrar's."""
        secondary = self.enterContext(socket.socket(type=socket.SOCK_DGRAM))
        secondary.bind((fixture.LOOPBACK, 0))
        secondary.settimeout(fixture.PATIENCE)
        cluster = cluster_fixture.Cluster(2)
        self.addCleanup(cluster.stop)
        alone = cluster.add("r3", conf="secondaries: [%s:%d]\n" % secondary.getsockname())
        alone.ctl("wait")

        def is_blamed():
            query, sender = secondary.recvfrom(4096)
            secondary.sendto(soa_answer(query, 1000), sender)
            return "secondary-ahead" in alone.log_text()

        for other in cluster.members[:2]:
            other.kill()
        end = time.monotonic() + 12  # a registrar waits for 5 s, and polls every 2
        while time.monotonic() < end:
            self.assertFalse(is_blamed())
        for other in cluster.members[:2]:
            other.start()
        fixture.until("the event, with a quorum", is_blamed)

    def test_several_networks(self):
        """Rule: of several addresses, NOTIFY leaves from the one on the way to
        the secondary."""
        network = netns.Alone()
        self.addCleanup(network.close)
        for address in "10.1.0.1/24", "10.2.0.1/24":
            fixture.run([fixture.tool("ip"), "address", "add", address, "dev", "lo"])
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as secondary:
            secondary.bind(("10.2.0.9", 0))
            secondary.settimeout(fixture.PATIENCE)
            port = secondary.getsockname()[1]
            registrar = fixture.Registrar(extra=f"secondaries: [10.2.0.9:{port}]\n")
            with open(registrar.config) as config:
                text = config.read()
            own = f"{fixture.LOOPBACK}@{registrar.port}"
            others = f"10.1.0.1:{registrar.port}, 10.2.0.1:{registrar.port}"
            with open(registrar.config, "w") as config:
                config.write(text.replace(own, f"{own}, {others}"))
            registrar.init("--ns", "ns1=127.0.0.1")
            registrar.start()
            self.addCleanup(registrar.stop)
            self.assertEqual(notification(secondary)[1][0], "10.2.0.1")


class Alone(unittest.TestCase):
    """A registrar that has heard nothing of its cluster for too long."""

    def test_secondaries_are_not_forgotten(self):
        """A configuration that is read while it serves nothing counts as soon as
        it serves again."""
        cluster = cluster_fixture.Cluster(2)
        self.addCleanup(cluster.stop)
        here, other = cluster.members
        message = update_fixture.message(update_fixture.authority(here))
        message.replace(
            "@",
            3600,
            "SOA",
            f"update.{fixture.ZONE}. " f"hostmaster.{fixture.ZONE}. 100 3600 900 2 300",
        )
        self.assertEqual(update_fixture.send(here.address, message).rcode, "NOERROR")
        cluster.settle()
        other.kill()
        fixture.until(
            "silence", lambda: update_fixture.rcode(here.address, "@", "SOA") == "SERVFAIL"
        )
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as secondary:
            secondary.bind((fixture.LOOPBACK, 0))
            secondary.settimeout(fixture.PATIENCE)
            port = secondary.getsockname()[1]
            here.write_config(
                f"  peer: {fixture.LOOPBACK}:{here.peer_port}\n"
                f"secondaries: [{fixture.LOOPBACK}:{port}]\n"
            )
            here.ctl("reload")
            other.start()
            told = dns.message.from_wire(notification(secondary)[0])
            self.assertEqual(told.answer[0][0].serial, here.status()["serial"])
