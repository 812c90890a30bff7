"""The end, a reload, and what a process is while it lives: no query that has
arrived is lost, configuration is applied as a whole or not at all, logs can be
read by people and by programs."""

import fcntl
import json
import os
import pathlib
import pty
import re
import resource
import select
import shutil
import signal
import socket
import struct
import subprocess
import time
import unittest

from fixtures import cluster_fixture, fixture, netns, wire

QUESTION = wire.query(fixture.ZONE, "SOA")
HOSTS = {socket.AF_INET: "127.0.0.1", socket.AF_INET6: "::1"}


class Load:
    """Queries over many sockets, each with a number of its own; who was asked
    and has not answered yet is known at any time."""

    def __init__(self, port, family=socket.AF_INET, udp=8, tcp=6, window=6):
        self.window = window  # queries of one socket on their way
        self.sent = 0
        self.waiting = {}  # socket: numbers sent and not answered
        self.input = {}  # TCP: bytes read
        self.reset = []  # TCP: ended before all was answered
        where = (HOSTS[family], port)
        for kind, count in ((socket.SOCK_DGRAM, udp), (socket.SOCK_STREAM, tcp)):
            for _ in range(count):
                sock = socket.socket(family, kind)
                sock.connect(where)
                sock.setblocking(False)
                self.waiting[sock] = set()
                if kind == socket.SOCK_STREAM:
                    self.input[sock] = b""

    def close(self):
        for sock in self.waiting:
            sock.close()

    def ask(self, sock):
        number = self.sent & 0xFFFF
        message = struct.pack("!H", number) + QUESTION[2:]
        if sock in self.input:
            message = struct.pack("!H", len(message)) + message
        sock.send(message)
        self.waiting[sock].add(number)
        self.sent += 1

    def fill(self):
        for sock, numbers in self.waiting.items():
            while len(numbers) < self.window:
                self.ask(sock)

    def take(self, sock):
        """What one socket has. False: there is no more."""
        try:
            data = sock.recv(65536)
        except BlockingIOError:
            return False
        if sock not in self.input:
            self.waiting[sock].discard(struct.unpack("!H", data[:2])[0])
            return True
        if not data:
            return False
        rest = self.input[sock] + data
        while len(rest) >= 2 and len(rest) >= 2 + struct.unpack("!H", rest[:2])[0]:
            length, number = struct.unpack("!HH", rest[:4])
            self.waiting[sock].discard(number)
            rest = rest[2 + length :]
        self.input[sock] = rest
        return True

    def drain(self):
        """Read until all is answered."""
        end = time.monotonic() + fixture.PATIENCE
        while time.monotonic() < end:
            ready = select.select(
                [s for s in self.waiting], [], [], max(0, end - time.monotonic())
            )[0]
            for sock in ready:
                try:
                    while self.take(sock):
                        pass
                except OSError:
                    pass
            if not self.lost():
                return

    def run(self, seconds):
        """A steady load: a new query for each answer."""
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            self.fill()
            for sock in select.select(list(self.waiting), [], [], 0.05)[0]:
                while self.take(sock):
                    pass

    def lost(self):
        return sum(len(numbers) for numbers in self.waiting.values())


def pair(test, extra=""):
    registrar = fixture.Registrar(extra=extra)
    registrar.init("--ns", "ns1=127.0.0.1")
    registrar.start()
    test.addCleanup(lambda: registrar.is_alive() and registrar.kill())
    return registrar


@fixture.slow
class CleanEnd(unittest.TestCase):
    """All that was sent before the signal is answered."""

    def end(self, extra, how, family=socket.AF_INET, rounds=3):
        registrar = fixture.Registrar(extra=extra)
        if family == socket.AF_INET6:
            with open(registrar.config) as text:
                config = text.read()
            with open(registrar.config, "w") as out:
                out.write(
                    config.replace(f"[127.0.0.1@{registrar.port}]", f'["[::1]:{registrar.port}"]')
                )
        registrar.init("--ns", "ns1=127.0.0.1")
        for _ in range(rounds):
            registrar.start()
            load = Load(registrar.port, family)
            while load.sent <= 200:
                load.run(0.7 if fixture.Options.is_long else 0.1)
            load.fill()
            how(registrar)
            load.drain()
            self.assertEqual(load.lost(), 0, f"of {load.sent}")
            load.close()
            self.assertEqual(registrar.child.wait(fixture.PATIENCE), 0)

    @staticmethod
    def signal(registrar):
        registrar.child.send_signal(signal.SIGTERM)

    @staticmethod
    def command(registrar):
        registrar.asked = subprocess.Popen(
            [fixture.program("e164ctl"), "--config", registrar.config, "stop"]
        )

    def test_sigterm(self):
        self.end("", self.signal)

    def test_command(self):
        self.end("threads: 1\n", self.command)

    def test_sixteen_threads(self):
        self.end("threads: 16\n", self.signal, rounds=2)

    def test_ipv6(self):
        self.end("threads: 3\n", self.signal, socket.AF_INET6, rounds=2)

    def test_hostile_clients_do_not_hold_it_up(self):
        """Stalled, partial and idle clients do not delay the shutdown, which logs the connections
        that remained."""
        registrar = pair(self)
        bad = socket.create_connection(registrar.address)
        bad.setblocking(False)
        query = wire.query(fixture.ZONE, "SOA")
        message = (struct.pack("!H", len(query)) + query) * 2000
        end = time.monotonic() + 3
        while time.monotonic() < end:
            try:
                bad.send(message)
            except BlockingIOError:
                if not select.select([], [bad], [], 0.5)[1]:
                    break
        begun = socket.create_connection(registrar.address)
        begun.send(b"\0")
        idle = socket.create_connection(registrar.address)
        registrar.stop()
        self.assertIn("event=clients-dropped", registrar.log_text())
        for sock in (bad, begun, idle):
            sock.close()


class Threads(unittest.TestCase):
    def test_idle(self):
        """Each thread of an idle registrar has a name that doc/internals/source.md
        explains."""
        cluster = cluster_fixture.Cluster(2)
        self.addCleanup(cluster.stop)
        one = cluster.members[1]
        one.stop()
        tls, secondary = (f"{fixture.LOOPBACK}:{fixture.free_port()}" for _ in range(2))
        one.write_config(
            f"  peer: {fixture.LOOPBACK}:{one.peer_port}\n"
            f"  tls: [{tls}]\n"
            f"secondaries: [{secondary}]\nthreads: 2\n"
        )
        one.start()
        cluster.settle()
        loops = [
            "e164d",
            "engine",
            "http",
            "http",
            "http-accept",
            "notify",
            "peers",
            "query",
            "query",
            "store",
            "tls",
        ]
        has_tsan = b"__tsan_init" in pathlib.Path(fixture.program("e164d")).read_bytes()

        def idle_names():
            try:
                names = [
                    path.read_text().strip()
                    for path in pathlib.Path(f"/proc/{one.child.pid}/task").glob("*/comm")
                ]
            except (FileNotFoundError, ProcessLookupError):
                return None  # a spare worker has just exited
            if has_tsan:
                names.remove("e164d")  # it has a thread of its own
            is_idle = not {"call", "stream"} & {*names}
            return sorted(names) if is_idle else None

        names = fixture.until("an idle registrar", idle_names)
        self.assertEqual([name for name in names if name in loops], loops)
        text = (pathlib.Path(__file__).parents[3] / "doc/internals/source.md").read_text()
        for name in names:
            self.assertIn(f"`{name}`", text[text.index("## Threads") :])

    @fixture.slow
    def test_sixty_four(self):
        """Many more threads than cores: all start, answer and end."""
        registrar = pair(self, "threads: 64\n")
        load = Load(registrar.port, udp=100, tcp=30, window=2)
        load.run(2)
        load.drain()
        self.assertEqual(load.lost(), 0, f"of {load.sent}")
        load.close()
        with open(f"/proc/{registrar.child.pid}/status") as text:
            threads = int(re.search(r"Threads:\s+(\d+)", text.read())[1])
        self.assertGreater(threads, 64)
        registrar.stop()


class CoreDumps(unittest.TestCase):
    def test_no_core_dump(self):
        """Memory holds secrets, so the limit is too small for any dump, and final."""
        registrar = pair(self, "")
        self.assertLessEqual(
            set(resource.prlimit(registrar.child.pid, resource.RLIMIT_CORE)), {0, 1}
        )


@fixture.slow
class Reload(unittest.TestCase):
    def setUp(self):
        self.registrar = pair(self, "log: {level: debug}\n")
        self.other = fixture.free_port()

    def rewrite(self, addresses, extra):
        with open(self.registrar.config, "w") as out:
            out.write(
                f"registrar: r1\nstate: {self.registrar.state}\n"
                f"listen:\n  dns: [{', '.join(addresses)}]\n"
                f"  http: [127.0.0.1:{self.registrar.http_port}]\n"
                f"  control: {self.registrar.directory}/control.sock\n"
                f"{fixture.with_defaults(extra)}"
            )

    def test_under_load(self):
        """Addresses come and go, limits change: the address that stays loses
        no query at all."""
        load = Load(self.registrar.port)
        first = f'"127.0.0.1:{self.registrar.port}"'
        second = f'"::1@{self.other}"'
        for i in range(12):
            self.rewrite(
                [first, second] if i % 2 == 0 else [first], f"tcp: {{clients: {100 + i}}}\n"
            )
            if i % 3 == 2:
                self.registrar.child.send_signal(signal.SIGHUP)
                asked = None
            else:
                asked = subprocess.Popen(
                    [fixture.program("e164ctl"), "--config", self.registrar.config, "reload"],
                    stdout=subprocess.PIPE,
                    text=True,
                )
            load.run(0.3)
            if asked is not None:
                said = asked.communicate()[0]
                self.assertEqual(asked.returncode, 0)
                self.assertRegex(said, "^listen.dns, .*tcp.clients changed")
        load.drain()
        self.assertGreater(load.sent, 1000)
        self.assertEqual(load.lost(), 0, f"of {load.sent}")
        load.close()
        self.registrar.stop()

    def test_address_that_goes(self):
        """When a reload removes an address, its pending queries are answered and its connections
        stay open."""
        load = Load(self.registrar.port)
        load.run(0.5)
        load.fill()
        self.rewrite([f'"127.0.0.1:{self.other}"'], "")
        self.registrar.ctl("reload")
        load.drain()
        self.assertEqual(load.lost(), 0, f"of {load.sent}")
        tcp = next(iter(load.input))
        load.ask(tcp)
        load.drain()
        self.assertEqual(load.lost(), 0)
        load.close()
        answer = wire.ask_udp(("127.0.0.1", self.other), QUESTION)
        self.assertEqual(wire.gist(answer)[0], wire.NOERROR)
        with self.assertRaises(ConnectionRefusedError):
            socket.create_connection(self.registrar.address)
        self.registrar.stop()

    def test_refused_as_a_whole(self):
        """A reload with one invalid setting applies none."""
        first = f'"127.0.0.1:{self.registrar.port}"'
        taken = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(taken.close)
        port = taken.getsockname()[1]
        for addresses, extra, words in (
            (
                [first],
                "log: {level: warning, format: xml}\n",
                "log.format.: expected auto, text, keyvalue or json",
            ),
            (
                [first, f'"127.0.0.1:{port}"'],
                "log: {level: warning}\n",
                f"cannot listen on 127.0.0.1:{port}",
            ),
        ):
            self.rewrite(addresses, extra)
            done = self.registrar.ctl("reload", expect=1)
            self.assertIn("nothing changed", done.stderr)
            self.assertRegex(done.stderr, words)
            self.registrar.child.send_signal(signal.SIGHUP)
            fixture.until(
                "the log says why",
                lambda: re.search("event=reload-refused .*" + words, self.registrar.log_text()),
            )
        self.rewrite([first], "log: {level: debug}\n")
        self.assertEqual(self.registrar.ctl("reload").stdout, "nothing changed\n")
        self.assertIn("event=control-call", self.registrar.log_text())

    def test_address_that_comes_later(self):
        """VRRP, a VPN or IPv6 adds an address after the start: it is served as
        soon as the machine has it, without another start or reload."""
        self.registrar.stop()
        network = netns.Alone()
        self.addCleanup(network.close)
        port = self.registrar.port
        self.rewrite([f'"127.0.0.1:{port}"', f'"192.0.2.77:{port}"'], "")
        self.registrar.start()
        self.assertRegex(self.registrar.log_text(), f"address-missing.*192.0.2.77:{port}")
        fixture.run([fixture.tool("ip"), "address", "add", "192.0.2.77/32", "dev", "lo"])
        answer = wire.ask_udp(("192.0.2.77", port), QUESTION)
        self.assertEqual(wire.gist(answer)[0], wire.NOERROR)
        socket.create_connection(("192.0.2.77", port)).close()
        self.registrar.stop()

    def test_needs_a_restart(self):
        self.rewrite([f'"127.0.0.1:{self.registrar.port}"'], "threads: 7\nlog: {format: json}\n")
        said = self.registrar.ctl("reload").stdout
        self.assertIn(
            "log.level, log.format changed"
            if said.startswith("log.level")
            else "log.format, log.level changed",
            said,
        )
        self.assertIn("threads has changed in the file", said)
        self.registrar.ctl("reload")
        lines = [
            json.loads(line)
            for line in self.registrar.log_text().splitlines()
            if line.startswith("{")
        ]
        self.assertIn("restart-needed", [line["event"] for line in lines])

    def test_another_name(self):
        """A reload refuses another registrar name, because the next start would fail."""
        text = open(self.registrar.config).read()
        with open(self.registrar.config, "w") as config:
            config.write(text.replace("registrar: r1", "registrar: r7"))
        done = self.registrar.ctl("reload", expect=1)
        self.assertIn("is the state of registrar 'r1', not of 'r7'", done.stderr)

    def test_word_to_the_manager(self):
        path = os.path.join(self.registrar.directory, "notify")
        self.registrar.stop()
        manager = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.addCleanup(manager.close)
        manager.bind(path)
        manager.settimeout(fixture.PATIENCE)
        self.registrar.child = fixture.spawn(
            [fixture.program("e164d"), "--config", self.registrar.config],
            self.registrar.log,
            env={**os.environ, "NOTIFY_SOCKET": path},
        )
        heard = []
        while "READY=1" not in heard:
            heard += manager.recv(4096).decode().splitlines()
        self.registrar.ctl("reload")
        del heard[:]
        while "READY=1" not in heard:
            heard += manager.recv(4096).decode().splitlines()
        self.assertIn("RELOADING=1", heard)
        self.registrar.stop()


class Log(unittest.TestCase):
    def run_on(self, out, extra="", **environment):
        registrar = fixture.Registrar(extra=extra)
        registrar.init("--ns", "ns1=127.0.0.1")
        registrar.child = subprocess.Popen(
            [fixture.program("e164d"), "--config", registrar.config],
            stdin=subprocess.DEVNULL,
            stdout=out,
            stderr=out,
            env={**os.environ, **environment},
        )
        self.addCleanup(lambda: registrar.is_alive() and registrar.kill())
        registrar.ctl("wait")
        registrar.stop()
        return registrar

    def terminal(self, **environment):
        ours, theirs = pty.openpty()
        self.run_on(theirs, **environment)
        os.set_blocking(ours, False)
        text = b""
        try:
            while True:
                text += os.read(ours, 65536)
        except (BlockingIOError, OSError):
            pass
        os.close(ours)
        os.close(theirs)
        return text.decode()

    def test_terminal(self):
        """For people: colors, unless NO_COLOR."""
        text = self.terminal(NO_COLOR="")
        self.assertRegex(text, "\033\\[32minfo\033\\[0m ready: dns ")
        text = self.terminal(NO_COLOR="1")
        self.assertNotIn("\033", text)
        self.assertRegex(text, r"(?m)^20\S+Z info ready: dns 127\.0\.0\.1:")

    def test_file(self):
        """For programs: key=value, or JSON by setting; ids as in explain."""
        ids = {
            row["id"]
            for row in json.loads(
                fixture.run([fixture.program("e164ctl"), "explain", "--json"]).stdout
            )["ids"]
        }
        for extra, read in (
            ("", lambda line: re.match(r'time=\S+Z level=(\w+) event=(\S+) text="', line)[2]),
            ("log: {format: json}\n", lambda line: json.loads(line)["event"]),
        ):
            path = os.path.join(fixture.scratch(), "log")
            with open(path, "wb") as out:
                self.run_on(out, extra)
            with open(path) as text:
                events = [read(line) for line in text.read().splitlines()]
            for event in ("starting", "ready", "stopping", "stopped"):
                self.assertEqual(events.count(event), 1, events)
            self.assertLessEqual(set(events), ids)

    def test_journal(self):
        """systemd's journal gets priorities, and no time."""
        path = os.path.join(fixture.scratch(), "log")
        with open(path, "wb") as out:
            info = os.fstat(out.fileno())
            self.run_on(out, JOURNAL_STREAM=f"{info.st_dev}:{info.st_ino}")
        with open(path) as text:
            lines = text.read().splitlines()
        for line in lines:
            self.assertRegex(line, r"^<[3467]>level=\w+ event=")
        self.assertTrue(any("event=ready" in line for line in lines))

    def test_anonymous_clients_do_not_fill_the_disk(self):
        """A line that anybody can provoke is written ten times, then
        counted."""
        registrar = pair(self, "tcp: {clients-per-address: 1}\n")
        first = socket.create_connection(registrar.address)
        wire_query = struct.pack("!H", len(QUESTION)) + QUESTION
        first.send(wire_query)
        first.recv(100)
        for _ in range(60):
            with socket.create_connection(registrar.address) as sock:
                sock.settimeout(fixture.PATIENCE)
                try:
                    self.assertEqual(sock.recv(1), b"")
                except ConnectionResetError:
                    pass
        first.close()
        registrar.stop()
        text = registrar.log_text()
        self.assertEqual(len(re.findall("event=tcp-full ", text)), 10)
        self.assertRegex(text, r"event=repeated .*count=50 of=tcp-full")


class StandardDescriptors(unittest.TestCase):
    """Whatever a service manager does with them, e164d serves."""

    def setUp(self):
        self.registrar = fixture.Registrar()
        self.registrar.init("--ns", "ns1=127.0.0.1")
        self.addCleanup(self.end)

    def end(self):
        if self.registrar.child and self.registrar.is_alive():
            self.registrar.kill()

    def launch(self, *words, **kwargs):
        registrar = self.registrar
        registrar.child = subprocess.Popen(
            [*words, fixture.program("e164d"), "--config", registrar.config], **kwargs
        )
        registrar.ctl("wait", "--timeout", fixture.PATIENCE)

    def test_closed(self):
        """If the standard descriptors are closed, no file reuses them and receives log lines."""
        self.launch("sh", "-c", 'exec "$@" <&- >&- 2>&-', "sh")
        self.registrar.ctl("pool", "open", "1201")
        self.registrar.stop()
        self.registrar.start()
        self.assertIn("1201", self.registrar.ctl("pool", "list").stdout)
        self.registrar.stop()

    def test_file_of_the_log_is_full(self):
        """The log says later that lines are missing."""
        limit = 1 << 30
        with open(self.registrar.log, "ab") as log:
            log.truncate(limit)
            self.launch("prlimit", f"--fsize={limit}", stderr=log)
            log.truncate(0)
        fixture.until("a line in the log", lambda: "log-dropped" in self.registrar.log_text())
        self.registrar.stop()

    def test_reader_of_the_log_stops(self):
        """A blocked log reader delays nothing, and the count of dropped lines is logged later."""
        ours, its = os.pipe()
        fcntl.fcntl(its, fcntl.F_SETPIPE_SZ, 4096)
        self.launch(stderr=its)
        os.close(its)
        for _ in range(3):
            self.registrar.ctl("pool", "open", "1201")
            self.registrar.ctl("pool", "close", "1201")
        text = b""
        while b"event=log-dropped" not in text:
            ready, _, _ = select.select([ours], [], [], fixture.PATIENCE)
            self.assertTrue(ready, text)
            text += os.read(ours, 4096)
        os.close(ours)
        self.registrar.stop()


@unittest.skipIf(os.geteuid() != 0, "only root can make files of others")
class User(unittest.TestCase):
    def test_root(self):
        """It says that it does not need root, and refuses a state that belongs
        to another user."""
        registrar = fixture.Registrar()
        registrar.init("--ns", "ns1=127.0.0.1")
        registrar.start()
        self.assertIn("event=runs-as-root", registrar.log_text())
        registrar.stop()
        shutil.chown(registrar.state, "nobody")
        registrar.launch()
        self.assertEqual(registrar.child.wait(fixture.PATIENCE), 1)
        self.assertRegex(registrar.log_text(), "event=start-failed .*belongs to user nobody")

    @unittest.skipIf(fixture.Options.has_coverage, "another user cannot write gcov's counters")
    def test_the_user_that_the_refusal_names_can_start_it(self):
        registrar = fixture.Registrar()
        registrar.init()
        command = [shutil.copy(fixture.program("e164d"), registrar.directory)]
        command += "--config", registrar.config
        fixture.run(["chown", "-R", "nobody", registrar.directory])
        user = re.search("'sudo -u (.*?)'", fixture.run(command, expect=1).stderr)[1]
        registrar.child = fixture.spawn(command, registrar.log, user=user)
        self.addCleanup(registrar.stop)
        registrar.ctl("wait")
