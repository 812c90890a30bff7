"""A disk that fills: queries go on, changes are refused in words, nothing that
was answered is lost, and with space again it goes on. A small tmpfs stands for
the disk; mounting it needs root."""

import csv
import errno
import glob
import itertools
import os
import pathlib
import re
import resource
import subprocess
import unittest
import unittest.mock

from fixtures import fixture, fleet, numbers_fixture as numbers, update_fixture as uf, wire
from fixtures.damage import flip


def allow_leaks(test):
    """A registrar does not close a store that it cannot write."""
    test.enterContext(unittest.mock.patch.dict(os.environ, LSAN_OPTIONS="detect_leaks=0"))


@unittest.skipUnless(os.getuid() == 0, "needs root, to mount a tmpfs")
@fixture.slow
class Unlimited(unittest.TestCase):
    def test_a_file_system_that_reports_no_size_is_not_full(self):
        one = fixture.Registrar(directory=fixture.disk(size=0))
        self.assertEqual(os.statvfs(one.directory).f_blocks, 0)
        one.init("--ns", "ns1=127.0.0.1")
        self.addCleanup(one.start().stop)
        key = uf.Key(one.ctl("key", "add", "clerk", "--role", "carrier", "--ocn", "1510").stdout)
        one.ctl("pool", "open", "+1201")
        made = uf.message(key)
        made.add("3.2.1.0.5.5.5.1.0.2.1", 300, "TXT", '"ocn=1510"')
        uf.send(one.address, made, "tcp")
        self.assertIn("1510", one.ctl("show", "+12015550123").stdout)
        self.assertNotIn("[disk]", one.ctl("check", expect=None).stdout)
        self.assertFalse(os.path.exists(f"{one.state}/ballast"), "nothing would ever free it")


@unittest.skipUnless(os.getuid() == 0, "needs root, to mount a tmpfs")
@fixture.slow
class Full(unittest.TestCase):
    def setUp(self):
        allow_leaks(self)
        self.directory = fixture.scratch()
        done = subprocess.run(
            ["mount", "-t", "tmpfs", "-o", "size=230m", "tmpfs", self.directory],
            capture_output=True,
        )
        if done.returncode != 0:
            self.skipTest("a tmpfs cannot be mounted here")
        self.addCleanup(subprocess.run, ["umount", "-l", self.directory])
        self.big = os.path.join(self.directory, "big")

    def begin(self, low_disk, cache="8M"):
        self.registrar = fixture.Registrar(
            extra=f"low-disk: {low_disk}\nballast-size: 8M\nstore-cache-size: {cache}\n",
            directory=self.directory,
        )
        self.registrar.init("--ns", "ns1=127.0.0.1")
        self.registrar.start()
        self.path = os.path.join(fixture.scratch(), "numbers.csv")
        with open(self.path, "w") as out:
            out.write(numbers.CSV_HEADER)
            out.writelines(numbers.generate(1000, 3))
        self.registrar.ctl("import", self.path)
        fixture.until(
            "the journal has made its next segment",
            lambda: os.path.exists(f"{self.registrar.state}/journal/00000002.seg"),
        )

    def fill(self, left):
        """Somebody else's file takes all but left bytes."""
        info = os.statvfs(self.directory)
        free = info.f_bavail * info.f_frsize
        with open(self.big, "ab") as out:
            os.posix_fallocate(out.fileno(), 0, os.path.getsize(self.big) + free - left)

    def start_import(self):
        """(process, what it said): until it waits for space or has ended."""
        child = subprocess.Popen(
            [fixture.program("e164ctl"), "--config", self.registrar.config, "import", self.path],
            stderr=subprocess.PIPE,
            text=True,
        )
        said = ""
        for line in child.stderr:
            said += line
            if "waits until there is space" in line:
                return child, said
        child.wait()
        return child, said

    def answers(self):
        return (
            wire.gist(wire.ask_udp(self.registrar.address, wire.query(fixture.ZONE, "SOA")))[0]
            == wire.NOERROR
        )

    def numbers(self):
        path = self.registrar.export("csv", os.path.join(fixture.scratch(), "x"))
        with open(path, newline="") as text:
            return {row["number"] for row in csv.DictReader(text)}

    def test_watermark(self):
        """Below low-disk changes are refused and queries answered; with
        space again changes are taken, without a restart."""
        self.begin("32M")
        before = self.numbers()
        self.fill(20 << 20)
        fixture.until(
            "low",
            lambda: "disk-low" in self.registrar.log_text()
            or "nearly full" in self.registrar.log_text()
            or "too little" in self.registrar.log_text(),
        )
        done = self.registrar.ctl("pool", "open", "1201", expect=1)
        self.assertIn("full", done.stderr)
        self.assertIn("too little free space", self.registrar.status()["problem"])
        self.assertTrue(self.answers())
        self.assertEqual(self.numbers(), before)
        os.remove(self.big)
        fixture.until(
            "space", lambda: self.registrar.ctl("pool", "open", "1201", expect=None).returncode == 0
        )
        self.registrar.kill()
        self.registrar.start()
        self.assertEqual(self.numbers(), before)
        self.registrar.stop()

    def test_a_full_disk_is_not_blamed_on_a_carrier(self):
        """A carrier's share of the free space shrinks as the disk fills."""
        self.begin("1M")
        one = self.registrar
        key = uf.Key(one.ctl("key", "add", "clerk", "--role", "carrier", "--ocn", "1510").stdout)
        one.ctl("pool", "open", "+44", "--digits", 12)
        serials = itertools.count(442079460000)

        def refusal():
            made = uf.message(key)
            made.add(".".join(reversed(str(next(serials)))), 300, "TXT", '"ocn=1510"')
            return uf.send(one.address, made, "tcp").reason or ""

        def leave(headroom):
            def is_left():
                now = int(
                    re.search(r"\ne164d_disk_headroom_bytes (\d+)", one.ctl("metrics").stdout)[1]
                )
                info = os.statvfs(self.directory)
                if now > headroom:
                    self.fill(info.f_bavail * info.f_frsize - (now - headroom))
                return now <= headroom

            fixture.until("little space", is_left)

        leave(32 << 10)
        fixture.until("a warning", lambda: "event=disk-tight" in one.log_text(), log=one.log)
        fixture.until("a refusal", lambda: "too little disk space" in refusal(), log=one.log)
        self.fill(0)
        fixture.until("a pause", lambda: "event=disk-low" in one.log_text(), log=one.log)
        self.assertIn("no space left", refusal())
        self.assertNotIn("quota-exceeded", pathlib.Path(one.log).read_text())
        one.kill()

    def test_low_disk_below_the_cache(self):
        """Space for the store's cache is reserved regardless of low-disk, so changes are refused
        before the disk is full. An import waits, and resumes when there is space."""
        self.begin("1M", cache="40M")
        with open(self.path, "w") as out:
            out.write(numbers.CSV_HEADER)
            out.writelines(numbers.generate(60000, 9))
        self.fill(48 << 20)
        child, said = self.start_import()
        self.assertIn("nearly full", said)
        self.assertIn("waits until there is space", said)
        self.assertTrue(self.registrar.is_alive())
        self.assertTrue(self.answers())
        self.assertIsNone(child.poll())
        os.remove(self.big)
        said = child.communicate(timeout=fixture.PATIENCE)[1]
        self.assertEqual(child.returncode, 0, said)
        self.assertIn("60000 added", said)
        self.assertGreaterEqual(len(self.numbers()), 60000)
        self.registrar.stop()

    def test_no_space_at_all(self):
        """The disk fills to the last byte while an import runs, faster than
        any watermark: the registrar answers queries, and after a kill it
        starts again with all that was answered."""
        self.begin("1M")
        kept = self.numbers()
        for seed in (5, 6, 7):
            with open(self.path, "w") as out:
                out.write(numbers.CSV_HEADER)
                rows = numbers.generate(20000, seed)
                out.writelines(rows)
            self.fill(1 << 20)
            child, said = self.start_import()
            child.kill()
            child.communicate()
            if child.returncode == 0:
                kept |= {row.split(",")[0] for row in rows}
            else:
                self.assertNotEqual(said.strip(), "")
            self.assertTrue(self.registrar.is_alive())
            self.assertTrue(self.answers())
            self.assertLessEqual(kept, self.numbers())
            self.registrar.kill()
            os.remove(self.big)
            self.registrar.start()
            found = self.numbers()
            self.assertLessEqual(kept, found)
            kept = found
        self.registrar.stop()

    def test_restart(self):
        """The registrar ends and starts without a free byte, and status says
        why it takes no changes."""
        self.begin("1M")
        one = self.registrar
        with open(self.path) as text:
            number = next(csv.DictReader(text))["number"]
        fixture.until(
            "the history has the import",
            lambda: one.ctl("history", number, expect=None).returncode == 0,
        )
        fixture.until(
            "half of the ballast is free",
            lambda: fixture.leave_space(self.directory, 0)
            or os.path.getsize(f"{one.state}/ballast") == 4 << 20,
        )
        for end in (one.stop, one.kill):
            fixture.leave_space(self.directory, 0)  # another program takes that, too
            end()
            one.launch()
            fixture.until(
                "status says why",
                lambda: "space" in one.ctl("status", expect=None).stdout,
                child=one.child,
                log=one.log,
            )
            self.assertTrue(self.answers())
        fixture.leave_space(self.directory, 200 << 20)
        fixture.until("space", lambda: one.ctl("pool", "open", "1201", expect=None).returncode == 0)
        self.assertEqual(len(self.numbers()), 1000)
        one.stop()

    def test_read_only(self):
        """A file system that became read-only keeps it from starting."""
        self.begin("1M")
        self.registrar.stop()
        subprocess.run(["mount", "-o", "remount,ro", self.directory], check=True)
        self.registrar.log = os.path.join(fixture.scratch(), "log")
        self.registrar.launch()
        self.assertEqual(self.registrar.child.wait(fixture.PATIENCE), 1)
        self.assertIn("Read-only file system", self.registrar.log_text())
        self.assertIn(self.registrar.state, self.registrar.log_text())
        subprocess.run(["mount", "-o", "remount,rw", self.directory], check=True)
        self.registrar.start()
        self.assertEqual(len(self.numbers()), 1000)
        self.registrar.stop()


@fixture.slow
class Failing(unittest.TestCase):
    """The disk answers with errors. The registrar takes no more changes, says
    why, and serves the zone. After a restart nothing is missing."""

    def allocate(self, digit):
        made = uf.message(self.key)
        owner = f"{digit}.0.0.0.5.5.5.1.0.2.1"
        made.add(owner, 300, "TXT", '"ocn=1510"')
        made.add(f"{owner}.w", 300, "TXT", '"assignee=Ann"')
        return uf.send(self.registrar.address, made).rcode

    def setUp(self):
        allow_leaks(self)
        one = self.registrar = fixture.Registrar(extra="store-cache-size: 1M\n")
        one.init("--ns", "ns1=127.0.0.1")
        one.start()
        self.key = uf.authority(one)
        fixture.until("a change", lambda: self.allocate(1) == "NOERROR")

    def strace(self, calls, error, pattern):
        """A command that lets these system calls fail at these files."""
        return [
            fixture.tool("strace"),
            "-f",
            "-qq",
            "-o",
            os.devnull,
            "-e",
            f"trace={calls}",
            "-e",
            f"inject={calls}:error={error}",
            *(f"-P{path}" for path in glob.glob(f"{self.registrar.state}/{pattern}")),
        ]

    def inject(self, calls, error, pattern):
        pid = self.registrar.child.pid
        trace = fixture.spawn([*self.strace(calls, error, pattern), "-p", str(pid)], os.devnull)
        self.addCleanup(fixture.stop, trace)
        fixture.until(
            "strace has all threads",
            lambda: all(
                "TracerPid:\t0" not in task.read_text()
                for task in pathlib.Path(f"/proc/{pid}/task").glob("*/status")
            ),
        )
        return trace

    def play(self, calls, error, pattern, provoke=lambda: None):
        trace = self.inject(calls, error, pattern)
        provoke()
        self.serves_on(error)
        self.scrub_does_not_restart()
        fixture.stop(trace)
        self.recovers()

    def load(self, count, expect=0):
        path = pathlib.Path(fixture.scratch(), "numbers.csv")
        path.write_text(
            "number,ocn,assignee\n" + "".join(f"1202{i:07},1510,{i:0200}\n" for i in range(count))
        )
        self.registrar.ctl("import", path, expect=expect)

    def serves_on(self, error):
        one = self.registrar
        self.allocate(2)
        one.ctl("key", "list", expect=None)  # makes the store write at once
        fixture.until(
            "the log says why",
            lambda: re.search("write-failed.*restart e164d", one.log_text()),
            child=one.child,
            log=one.log,
        )
        self.assertEqual(self.allocate(3), "SERVFAIL")
        self.assertIn("\ne164d_disk_failed 1", one.ctl("metrics").stdout)
        self.assertIn("ocn=1510", str(fleet.content(one.address, self.key)))
        one.ctl("key", "list", expect=None)  # must not hang
        self.load(1, expect=None)  # must not wait for space
        backup = one.ctl("backup", fixture.scratch(), expect=None)
        if backup.returncode != 0:
            self.assertIn("export --format zone", backup.stderr)
        self.rescued = one.ctl("export", "--format", "zone").stdout
        self.assertIn("ocn=1510", self.rescued)
        fixture.until(
            "status says why",
            lambda: os.strerror(getattr(errno, error)) in one.status()["problem"],
        )

    def scrub_does_not_restart(self):
        one = self.registrar
        flip(f"{one.state}/store/time.db", 100)
        one.ctl("scrub", expect=None)
        self.assertNotIn("event=stopping", one.log_text())

    def recovers(self):
        one = self.registrar
        one.stop()
        one.start()
        self.assertIn("Ann", one.ctl("show", "12015550001").stdout)
        fixture.until("a change", lambda: self.allocate(3) == "NOERROR")
        one.stop()

    def test_sync_of_the_journal(self):
        self.play("fdatasync", "EIO", "journal/*")

    def test_sync_of_the_store(self):
        self.play("fdatasync", "EIO", "store/*")

    def test_write_of_the_store(self):
        """The export goes on, although it cannot read a suspended number's parked route."""
        values = "route=sip:a@b.example", "suspended=yes"
        self.registrar.ctl("allocate", "+12995550100", "--ocn", "1510", "--force", *values)
        self.play("write,pwrite64", "EROFS", "store/*")
        self.assertIn("is suspended; the failed disk has its own routes", self.rescued)

    def test_read_of_the_store_and_the_journal(self):
        """Nothing is left from which a start could rebuild the store."""
        self.load(6000)  # more than the cache holds
        self.registrar.ctl("key", "list")
        self.play("read,pread64", "EIO", "*/*", lambda: self.load(6000, expect=None))

    def test_limit_of_file_size(self):
        """ulimit -f"""
        self.load(200)
        limit = self.registrar.child.pid, resource.RLIMIT_FSIZE
        before = resource.prlimit(*limit)
        resource.prlimit(*limit, (20000, before[1]))
        self.serves_on("EFBIG")
        self.scrub_does_not_restart()
        resource.prlimit(*limit, before)
        self.recovers()
