"""The systemd unit and what it needs of e164d: word to the service manager, a
valid configuration, and no system call that the unit forbids."""

import os
import re
import signal
import socket
import time
import unittest

from fixtures import fixture, secondary_fixture, wire

CONTRIB = os.path.join(fixture.Options.top, "contrib")


def unit():
    """Path of the unit as it is installed."""
    return os.path.join(fixture.Options.builddir, "contrib", "e164d.service")


class Manager:
    """A service manager's end of NOTIFY_SOCKET."""

    def __init__(self, address):
        self.socket = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.socket.bind(address)
        self.socket.settimeout(fixture.PATIENCE)
        self.heard = []

    def until(self, line, times=1):
        """Listen until a line has come so often."""
        while self.heard.count(line) < times:
            self.heard += self.socket.recv(4096).decode().splitlines()

    def rest(self):
        """What has come and was not listened to."""
        self.socket.setblocking(False)
        try:
            while True:
                self.heard += self.socket.recv(4096).decode().splitlines()
        except BlockingIOError:
            return self.heard


class Notify(unittest.TestCase):
    def setUp(self):
        self.registrar = fixture.Registrar()
        self.registrar.init("--ns", "ns1=127.0.0.1")
        self.path = os.path.join(self.registrar.directory, "notify")

    def start(self, **environment):
        self.registrar.child = fixture.spawn(
            [fixture.program("e164d"), "--config", self.registrar.config],
            self.registrar.log,
            env={**os.environ, "NOTIFY_SOCKET": self.path, **environment},
        )

    def test_ready_watchdog_stopping(self):
        """sd_notify(3): READY=1 when it serves, WATCHDOG=1 about once a
        second, STOPPING=1 before it ends."""
        manager = Manager(self.path)
        self.start(WATCHDOG_USEC="3000000")
        manager.until("READY=1")
        self.assertEqual(
            wire.gist(wire.ask_udp(self.registrar.address, wire.query(fixture.ZONE, "SOA")))[0],
            wire.NOERROR,
        )
        manager.heard.clear()
        manager.until("WATCHDOG=1", 3)
        self.registrar.child.send_signal(signal.SIGTERM)
        manager.until("STOPPING=1")
        self.assertEqual(self.registrar.child.wait(fixture.PATIENCE), 0)

    @fixture.slow
    def test_watchdog_under_load(self):
        """Watchdog pings continue under write load."""
        path = os.path.join(self.registrar.directory, "n.csv")
        with open(path, "w") as out:
            out.write("number,ocn\n" + "".join(f"1201{n:07},1510\n" for n in range(60000)))
        manager = Manager(self.path)
        self.start(WATCHDOG_USEC="3000000")
        manager.until("READY=1")
        self.registrar.ctl("wait")
        manager.rest().clear()
        began = time.monotonic()
        while time.monotonic() < began + 4:
            self.registrar.ctl("import", path)
        self.assertGreaterEqual(manager.rest().count("WATCHDOG=1"), (time.monotonic() - began) // 3)
        self.registrar.stop()

    def test_manager_stops_reading(self):
        """Changes go on."""
        manager = Manager(self.path)
        self.start(WATCHDOG_USEC="3000000")
        manager.until("READY=1")
        with self.assertRaises(BlockingIOError):
            while True:
                with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as other:
                    other.sendto(b"x", socket.MSG_DONTWAIT, self.path)
        time.sleep(1.5)  # the next WATCHDOG=1 finds no space
        self.registrar.ctl("pool", "open", "1201")
        manager.socket.close()
        self.registrar.stop()

    def test_store_read_first(self):
        """After a power failure the store is verified while queries are served, and the service's
        status says so."""
        self.start()
        self.registrar.ctl("wait")
        self.registrar.stop()
        self.start()
        self.registrar.ctl("wait")
        self.registrar.kill()
        os.unlink(os.path.join(self.registrar.state, "store", "RUNNING"))
        manager = Manager(self.path)
        self.start()
        manager.until("STATUS=running")
        self.registrar.ctl("pool", "open", "1201")
        self.assertIn("checking the store", self.registrar.log_text())
        self.assertNotIn("STATUS=checking the store", manager.rest())
        self.registrar.stop()

    def no_watchdog(self, **environment):
        manager = Manager(self.path)
        self.start(**environment)
        manager.until("READY=1")
        self.registrar.ctl("wait")
        self.registrar.stop()
        self.assertNotIn("WATCHDOG=1", manager.rest())
        self.assertIn("STOPPING=1", manager.heard)

    def test_no_watchdog(self):
        self.no_watchdog()

    def test_watchdog_of_another_process(self):
        self.no_watchdog(WATCHDOG_USEC="3000000", WATCHDOG_PID="1")

    def test_watchdog_that_is_no_number(self):
        self.no_watchdog(WATCHDOG_USEC="3s")

    def test_abstract_socket(self):
        self.path = "@" + self.path
        manager = Manager("\0" + self.path[1:])
        self.start()
        manager.until("READY=1")
        self.registrar.stop()

    def test_nobody_listens(self):
        """A missing notification socket is harmless."""
        self.start(WATCHDOG_USEC="3000000")
        self.registrar.ctl("wait")
        self.registrar.stop()


@fixture.slow
class Unit(unittest.TestCase):
    def lines(self, key):
        with open(unit()) as text:
            return re.findall(rf"(?m)^{key}=(.*)$", text.read())

    def test_a_hung_disk_does_not_get_it_killed(self):
        """The thread that would feed a watchdog waits for the disk, while others still answer."""
        self.assertEqual(self.lines("WatchdogSec"), [])

    def test_a_child_that_runs_out_of_memory_does_not_stop_it(self):
        self.assertEqual(self.lines("OOMPolicy"), ["continue"])

    def test_commands(self):
        """It checks the configuration, then starts; both from sbindir."""
        (start,), (check,) = self.lines("ExecStart"), self.lines("ExecStartPre")
        self.assertEqual(check, start + " --check")
        self.assertTrue(start.startswith("/"), start)
        self.assertIn("--config /etc/e164d/e164d.yaml", start)
        self.assertEqual(self.lines("Type"), ["notify"])
        (again,) = self.lines("ExecReload")
        self.assertRegex(again, r"^/.*/e164ctl --config " r"/etc/e164d/e164d\.yaml reload$")

    def test_exposure(self):
        """systemd's own validation: at most 2.0 of 10."""
        done = fixture.run(
            [
                fixture.tool("systemd-analyze"),
                "security",
                "--offline=true",
                "--no-pager",
                "--threshold=20",
                unit(),
            ]
        )
        self.assertIn("exposure level", done.stdout)

    def test_sysusers_and_tmpfiles(self):
        for word, path in (("sysusers", "e164d.sysusers"), ("tmpfiles", "e164d.tmpfiles")):
            root = fixture.scratch()
            for name in ("etc", "var/lib"):
                os.makedirs(os.path.join(root, name))
            for name, line in (
                ("passwd", f"e164d:x:{os.getuid()}:" f"{os.getgid()}::/:/bin/false\n"),
                ("group", f"e164d:x:{os.getgid()}:\n"),
            ):
                if word == "tmpfiles":
                    with open(os.path.join(root, "etc", name), "w") as out:
                        out.write(line)
            fixture.run(
                [fixture.tool("systemd-" + word), "--root=" + root]
                + (["--create"] if word == "tmpfiles" else [])
                + [os.path.join(CONTRIB, path)]
            )
            if word == "sysusers":
                with open(os.path.join(root, "etc", "passwd")) as text:
                    self.assertRegex(text.read(), "(?m)^e164d:")
            else:
                state = os.stat(os.path.join(root, "var/lib/e164d"))
                self.assertEqual(state.st_mode & 0o777, 0o700)

    def test_conf(self):
        """The sample is good as it is, and with all its comments taken
        off."""
        path = os.path.join(CONTRIB, "e164d.yaml")
        with open(path) as text:
            full = re.sub(r"(?m)^# (  )?(?=[a-z-]+:( |$))", r"\1", text.read())
        self.assertIn("\n  idle-timeout: 10s", full)
        pem = os.path.join(fixture.scratch(), "both.pem")
        fixture.run(
            [
                fixture.tool("openssl"),
                "req",
                "-x509",
                "-newkey",
                "ed25519",
                "-noenc",
                "-subj",
                "/CN=r1",
                "-keyout",
                pem,
                "-out",
                pem,
            ]
        )
        full = re.sub(r"/etc/e164d/\w+\.pem", pem, full)
        copy = os.path.join(fixture.scratch(), "full.yaml")
        with open(copy, "w") as out:
            out.write(full)
        for name in (path, copy):
            fixture.run([fixture.program("e164d"), "--config", name, "--check"])

    def test_system_calls(self):
        """From start to stop, e164d makes no system call that the unit forbids."""
        self.assert_allowed(self.calls_of_a_life())

    def test_system_calls_of_a_secondary(self):
        """Nor does a secondary, which also tells systemd that it is ready."""
        registrar = fixture.Registrar()
        registrar.init("--ns", "ns1=127.0.0.1")
        self.addCleanup(registrar.start().stop)
        key = secondary_fixture.transfer_key(registrar)
        secondary = secondary_fixture.Secondary(key, [registrar])
        path = os.path.join(secondary.directory, "notify")
        manager = Manager(path)
        self.start_traced(secondary, "-E", f"NOTIFY_SOCKET={path}")
        manager.until("READY=1")
        secondary.catch_up(registrar)
        registrar.ctl("pool", "open", "1201")
        secondary.catch_up(registrar)
        self.assert_allowed(self.calls_until_stop(secondary))

    def assert_allowed(self, used):
        allowed = set()
        for line in self.lines("SystemCallFilter"):
            for group in line.lstrip("~").split():
                names = self.group(group)
                allowed = allowed - names if line[0] == "~" else allowed | names
        self.assertIn("openat", allowed)
        self.assertNotIn("chroot", allowed)
        self.assertTrue({"fdatasync", "fsync"} & used)
        # what the manager itself does before the filter is in force
        self.assertEqual(used - allowed - {"execve"}, set())

    def test_sandbox(self):
        """e164d writes only where ProtectSystem=strict allows it, opens only sockets of
        RestrictAddressFamilies, and maps no memory that is both writable and executable."""
        self.calls_of_a_life()
        written = re.findall(
            r'openat\([^,]+, "([^"]+)", [^)\n]*' r"O_(?:WRONLY|RDWR|CREAT)", self.trace
        )
        self.assertGreater(len(written), 5)
        for path in written:
            self.assertTrue(
                path.startswith(self.directory + "/")
                or not path.startswith("/")
                or path.endswith(".gcda")
                or path == "/dev/null",  # make coverage
                path,
            )
        (families,) = self.lines("RestrictAddressFamilies")
        for family in re.findall(r"\bsocket\((\w+)", self.trace):
            self.assertIn(family, families.split() + ["AF_LOCAL"])
        self.assertEqual(self.lines("MemoryDenyWriteExecute"), ["yes"])
        self.assertEqual(
            re.findall(r"m(?:map|protect)\([^\n]*PROT_WRITE\|PROT_EXEC", self.trace), []
        )

    def group(self, name):
        if not name.startswith("@"):
            return {name}
        done = fixture.run([fixture.tool("systemd-analyze"), "--no-pager", "syscall-filter", name])
        found = set()
        for line in done.stdout.splitlines()[1:]:
            word = line.strip()
            if word.startswith("@"):
                found |= self.group(word)
            elif word and not word.startswith("#"):
                found.add(word)
        return found

    def start_traced(self, server, *options):
        server.child = fixture.spawn(
            [
                fixture.tool("strace"),
                "-f",
                "-qq",
                "-o",
                os.path.join(server.directory, "trace"),
                # a process that is traced cannot look for leaks
                "-E",
                "ASAN_OPTIONS=detect_leaks=0",
                *options,
                fixture.program("e164d"),
                "--config",
                server.config,
            ],
            server.log,
        )

    def calls_of_a_life(self):
        registrar = fixture.Registrar()
        http = registrar.http_port
        registrar.init("--ns", "ns1=127.0.0.1")
        self.start_traced(registrar)
        registrar.ctl("wait")
        registrar.ctl("import", os.path.join(fixture.Options.top, "zones", "numbers.csv"))
        for how in ("+notcp", "+tcp"):
            fixture.run(
                [
                    fixture.tool("dig"),
                    "@127.0.0.1",
                    "-p",
                    str(registrar.port),
                    how,
                    fixture.ZONE,
                    "SOA",
                ]
            )
        fixture.run(
            [
                fixture.tool("curl"),
                "-fs",
                f"http://127.0.0.1:{http}/v1/numbers/+12015550123",
            ]
        )
        registrar.export("csv", os.path.join(registrar.directory, "x"))
        return self.calls_until_stop(registrar)

    def calls_until_stop(self, server):
        server.ctl("reload")
        server.ctl("stop")
        self.assertEqual(server.child.wait(fixture.PATIENCE), 0)
        with open(os.path.join(server.directory, "trace"), errors="replace") as text:
            self.trace = text.read()
        self.directory = server.directory
        return set(re.findall(r"(?m)^\d+ +(\w+)\(", self.trace))
