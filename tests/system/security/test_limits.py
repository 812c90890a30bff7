"""Clients that take all there is: descriptors, exports that nobody reads."""

import os
import random
import re
import resource
import select
import socket
import time
import unittest

from fixtures import fixture, numbers_fixture as numbers, wire


def cpu_s(pid):
    """Seconds of processor time of a process."""
    with open(f"/proc/{pid}/stat") as text:
        fields = text.read().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def is_calm(pid):
    """Whether a process takes little of the next second: what it does after
    its start may still be under way."""
    before = cpu_s(pid)
    time.sleep(1)
    return cpu_s(pid) - before < 0.25


class Descriptors(unittest.TestCase):
    def test_all_taken(self):
        """With all descriptors taken by DNS clients e164ctl waits, nothing
        spins, queries over UDP go on; when they go, everything is served."""
        registrar = fixture.Registrar(
            extra="threads: 1\ntcp:\n  clients: 1000\n"
            "  clients-per-address: 1000\n"
            "  idle-timeout: 20s\n"
        )
        registrar.init("--ns", "ns1=127.0.0.1")
        registrar.start()
        have = len(os.listdir(f"/proc/{registrar.child.pid}/fd"))
        resource.prlimit(registrar.child.pid, resource.RLIMIT_NOFILE, (have + 20, have + 20))
        clients = [socket.create_connection(registrar.address) for _ in range(60)]
        control = []
        for _ in range(5):
            control.append(socket.socket(socket.AF_UNIX))
            control[-1].connect(registrar.directory + "/control.sock")
        # whichever handler comes too late says so
        fixture.until(
            "no descriptors",
            lambda: "event=fd-exhausted " in registrar.log_text(),
            log=registrar.log,
        )
        fixture.until(
            "a second without spinning", lambda: is_calm(registrar.child.pid), log=registrar.log
        )
        self.assertEqual(
            wire.gist(wire.ask_udp(registrar.address, wire.query(fixture.ZONE, "SOA")))[0],
            wire.NOERROR,
        )
        told = re.findall(r'event=fd-exhausted .* listener="([^"]*)"', registrar.log_text())
        self.assertEqual(sorted(told), sorted(set(told)), "said again")
        for one in clients + control:
            one.close()
        registrar.ctl("wait")
        self.assertEqual(registrar.status()["role"], "voter")
        with wire.Tcp(registrar.address) as client:
            client.send(wire.query(fixture.ZONE, "SOA"))
            self.assertEqual(wire.gist(client.recv())[0], wire.NOERROR)
        registrar.stop()


class Image(unittest.TestCase):
    def test_zone_max_size_fits_a_registrar_into_limited_address_space(self):
        if "san.so" in fixture.run(["ldd", fixture.program("e164d")]).stdout:
            self.skipTest("sanitizers reserve terabytes")
        registrar = fixture.Registrar(extra="threads: 1\n")
        registrar.init()
        limited = [fixture.tool("prlimit"), f"--as={8 << 30}", fixture.program("e164d")]
        limited += "--config", registrar.config
        self.assertIn("'zone-max-size'", fixture.run(limited, expect=1).stderr)
        for size, code, said in ("4G", 4, "'zone-max-size'"), ("256M", 0, "1 added"):
            child = fixture.spawn([*limited, "--set", f"zone-max-size={size}"], registrar.log)
            registrar.ctl("wait")
            done = registrar.ctl(
                "import", "--format=csv", "-", input="number,ocn\n+4930231251,D001\n", expect=code
            )
            self.assertIn(said, done.stdout + done.stderr)
            fixture.stop(child)

    @fixture.slow
    def test_full(self):
        """The log and `status` warn, a change is refused with the name of the
        setting, and with more of it the same import ends well."""
        registrar = fixture.Registrar(extra="zone-max-size: 16M\n")
        registrar.init("--ns", "ns1=127.0.0.1")
        registrar.start()
        path = os.path.join(registrar.directory, "numbers.csv")
        chance, count = random.Random(1), 20000  # their values alone have more than 16 MiB
        with open(path, "w") as out:
            out.write("number,ocn,x-a,x-b,x-c,x-d\n")
            for i in range(count):
                values = ",".join(chance.randbytes(110).hex() for _ in range(4))
                out.write(f"1201{i:07},1510,{values}\n")
        said = registrar.ctl("import", path, expect=4).stderr
        self.assertRegex(
            said,
            r"of 16 MiB are in use; increase the " r"setting 'zone-max-size' and restart e164d",
        )
        said = registrar.ctl("status").stderr
        self.assertIn("explain zone-nearly-full", said)
        fixture.until(
            "a warning", lambda: "event=zone-nearly-full" in registrar.log_text(), log=registrar.log
        )
        registrar.stop()
        registrar.write_config("zone-max-size: 64M\n")
        registrar.start()
        registrar.ctl("import", path)
        self.assertEqual(registrar.status()["numbers"], count)
        self.assertEqual(registrar.ctl("status").stderr, "")
        registrar.stop()


@fixture.slow
class Exports(unittest.TestCase):
    def test_stalled(self):
        """Exports that nobody reads keep no other call waiting."""
        registrar = fixture.Registrar()
        registrar.init("--ns", "ns1=127.0.0.1")
        registrar.start()
        path = os.path.join(registrar.directory, "numbers.csv")
        with open(path, "w") as out:
            out.write(numbers.CSV_HEADER)
            out.writelines(numbers.generate(20000, 5))
        registrar.ctl("import", path)
        stalled = []
        for _ in range(8):
            reader, writer = os.pipe()
            stalled.append(
                (
                    reader,
                    fixture.spawn_to(
                        [
                            fixture.program("e164ctl"),
                            "--config",
                            registrar.config,
                            "export",
                            "--format",
                            "csv",
                        ],
                        writer,
                    ),
                )
            )
            os.close(writer)
            self.assertEqual(select.select([reader], [], [], fixture.PATIENCE)[0], [reader])
        self.assertIn("SOA", registrar.ctl("export", "--format", "zone").stdout)
        self.assertIn("authority", registrar.ctl("key", "list").stdout)
        for reader, child in stalled:
            os.close(reader)
            fixture.stop(child)
        registrar.stop()
