"""A registrar notifies and watches as many secondaries as its configuration may list. They are
stand-ins that share one thread. Each has its own port and key, and learns its serial by IXFR."""

import re
import selectors
import socket
import struct
import threading
import time
import unittest

import dns.rcode

from fixtures import api, fixture, update_fixture as uf, wire

COUNT = 256
NOTIFY = 4
APEX = wire.name_wire(fixture.ZONE)


def soa(serial):
    """An SOA record at the name of the question."""
    return b"\xc0\x0c" + struct.pack("!HHIH2x5I", 6, 1, 0, 22, serial, 1, 1, 1, 1)


class StandIn:
    def __init__(self, key):
        self.key = key
        self.socket = socket.socket(type=socket.SOCK_DGRAM)
        self.socket.bind((fixture.LOOPBACK, 0))
        self.address = "%s:%d" % self.socket.getsockname()
        self.serial = 0
        self.is_silent = False
        self.transfer = None
        self.asked_at = []  # when each message came

    def answer(self):
        """Answer one message, and return whether it was a NOTIFY."""
        data, sender = self.socket.recvfrom(4096)
        self.asked_at.append(time.monotonic())
        is_notify = data[2] >> 3 == NOTIFY
        if self.is_silent:
            return False
        head = data[:2] + struct.pack("!B x4H", data[2] | 0x84, 1, not is_notify, 0, 0)
        question = data[12 : 12 + len(APEX) + 4]
        self.socket.sendto(head + question + (b"" if is_notify else soa(self.serial)), sender)
        return is_notify

    def ask_for_changes(self, address):
        query = struct.pack("!6H", 1, 0, 1, 0, 1, 0) + APEX + struct.pack("!HH", 251, 1)
        self.transfer = wire.Tcp(address)
        self.transfer.send(uf.sign(query + soa(self.serial), self.key))

    def read_changes(self):
        with self.transfer:
            head, sections = wire.sections(self.transfer.recv())
        assert head["rcode"] == dns.rcode.NOERROR, head
        (self.serial,) = struct.unpack("!I", sections[0][0][-1][-20:-16])


def serve(stand_ins, primary, is_over):
    """All that were notified together have their transfers open at the same time."""
    with selectors.DefaultSelector() as selector:
        for one in stand_ins:
            selector.register(one.socket, selectors.EVENT_READ, one)
        while not is_over.is_set():
            notified = [key.data for key, _ in selector.select(0.1) if key.data.answer()]
            for one in notified:
                one.ask_for_changes(primary)
            for one in notified:
                one.read_changes()
    for one in stand_ins:
        one.socket.close()


@fixture.slow
class ManySecondaries(unittest.TestCase):
    def setUp(self):
        fixture.need_files(4 * COUNT)
        self.registrar = registrar = fixture.Registrar()
        registrar.init()
        registrar.start()
        self.addCleanup(fixture.stop, registrar.child)
        operator = api.operator(registrar)
        self.stand_ins = []
        for i in range(COUNT):
            key = operator.ok("POST", "/v1/keys", {"name": f"s{i}", "role": "transfer"})
            text = 'key "{name}" algorithm {algorithm}; secret "{secret}"'.format(**key)
            self.stand_ins.append(StandIn(uf.Key(text)))
        is_over = threading.Event()
        thread = threading.Thread(
            target=serve, args=(self.stand_ins, registrar.address, is_over), daemon=True
        )
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(is_over.set)

    def configure(self, *more):
        addresses = [*(one.address for one in self.stand_ins), *more]
        self.registrar.write_config(f"secondaries: [{', '.join(addresses)}]\n")

    def until(self, what, condition):
        return fixture.until(what, condition, log=self.registrar.log, pause=0.2)

    def wait_until_all_follow(self):
        def all_follow():
            status = self.registrar.status()
            return status["secondaries"] == [
                {"address": one.address, "state": "current", "serial": status["serial"]}
                for one in self.stand_ins
            ]

        self.until("the registrar's serial at all secondaries", all_follow)

    def test_all_are_notified_watched_and_asked(self):
        registrar = self.registrar
        self.configure(f"{fixture.LOOPBACK}:{fixture.free_port()}")
        refusal = fixture.run(
            [fixture.program("e164d"), "--config", registrar.config, "--check"], expect=1
        )
        self.assertIn(f"at most {COUNT} addresses", refusal.stderr)
        self.configure()
        registrar.ctl("reload")
        self.wait_until_all_follow()
        before = self.stand_ins[-1].serial
        registrar.ctl("allocate", "+12015550123", "--ocn", "1510", "--force")
        self.wait_until_all_follow()
        self.assertNotEqual(self.stand_ins[-1].serial, before)
        metrics = registrar.ctl("metrics").stdout
        self.assertIn(f'e164d_secondaries{{state="current"}} {COUNT}\n', metrics)
        self.assertEqual(registrar.ctl("status").stdout.count(" current, serial "), COUNT)

        # The check names the first few that fail, and counts the others.
        silent = self.stand_ins[COUNT // 2 : -1]
        for one in silent:
            one.is_silent = True

        def are_reported():
            line = registrar.ctl("check", expect=None).stdout
            found = re.search(r"no answer from (.*) and (\d+) more: check that", line)
            names = found[1].split(", ") if found else []
            wanted = [one.address for one in silent[: len(names)]]
            return found and names == wanted and len(names) + int(found[2]) == len(silent)

        self.until("a warning of the silent ones", are_reported)

        # A recovery asks all at once, and passes the serial of the last.
        registrar.stop()
        last = self.stand_ins[-1]
        last.serial += 1 << 29
        ahead = last.serial
        for one in silent:
            one.asked_at.clear()
        said = registrar.ctl("recover", "--as-only-member", input=fixture.ZONE + "\n").stderr
        warned = re.findall(r"secondary (\S+) does not report", said)
        self.assertEqual(warned, [one.address for one in silent])
        self.assertLess(silent[-1].asked_at[0], silent[0].asked_at[-1])
        registrar.write_config()
        self.addCleanup(registrar.start().stop)
        self.assertLess((registrar.status()["serial"] - ahead) % 2**32, 2**31)
