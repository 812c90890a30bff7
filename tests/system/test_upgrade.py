"""Upgrades, the way back, and changes of a registrar's name server records.

The group with two versions needs an older build. E164D_OLD_BUILD names a
directory with its e164d and e164ctl. Without that, `run --long` builds the
revision E164D_OLD_REVISION from git, or the last one without backups.
"""

import os
import shutil
import subprocess
import unittest

import bed
import group_bed
import peer_bed
import test_monitoring

BUILD_S = 3600


def git(*words):
    done = None if shutil.which("git") is None else bed.run(
        ["git", "-C", bed.Options.top, *words], expect=None)
    if done is None or done.returncode != 0:
        raise unittest.SkipTest("git does not have the old revision here")
    return done.stdout.strip()


def old_build():
    if "E164D_OLD_BUILD" in os.environ:
        return os.path.abspath(os.environ["E164D_OLD_BUILD"])
    if not bed.Options.is_long:
        raise unittest.SkipTest("needs --long or E164D_OLD_BUILD")
    revision = os.environ.get("E164D_OLD_REVISION") or git(
        "log", "-1", "--diff-filter=A", "--format=%H^", "--",
        "src/cmd/backup.c")
    directory = bed.scratch()
    git("archive", "-o", f"{directory}/old.tar", revision)
    bed.run(["sh", "-c", "tar xf old.tar && autoreconf -fi && ./configure "
             "CFLAGS=-O0 && make e164d e164ctl"], BUILD_S, cwd=directory)
    return directory


class Versioned(bed.Registrar):
    """It runs the programs of `build`."""

    def __init__(self, name, build):
        super().__init__(name=name)
        self.build = build
        self.write_config(f"  peer: {bed.LOOPBACK}@{bed.free_port()}\n")

    def ctl(self, *words, expect=0, timeout=bed.PATIENCE, **kwargs):
        return bed.run([f"{self.build}/e164ctl", "--config", self.config,
                        *map(str, words)], timeout, expect, **kwargs)

    def launch(self):
        self.child = bed.spawn([f"{self.build}/e164d", "--config",
                                self.config], self.log)
        return self


@bed.slow
class TwoVersions(unittest.TestCase):
    def setUp(self):
        self.old, self.new = old_build(), bed.Options.builddir
        self.group = group_bed.Group(0)
        self.addCleanup(self.group.stop)
        self.numbers = []
        first = Versioned("r1", self.old)
        first.init()
        self.group.members.append(first.start())
        self.join("r2", self.old, first)
        self.join("r3", self.old, first)
        first.ctl("pool", "open", "1201")
        self.key = os.path.join(bed.scratch(), "key")
        with open(self.key, "w", encoding="utf-8") as out:
            out.write(first.ctl("key", "add", "k", "--role", "carrier",
                                "--ocn", "1510").stdout)

    def join(self, name, build, host):
        new = Versioned(name, build)
        new.ctl("join", "--invitation", host.ctl("invite", name).stdout.strip())
        self.group.members.append(new.start())

    def work(self):
        """Each registrar takes a change, and all have the same zone."""
        for one in self.group.alive():
            self.numbers.append(f"1201555{len(self.numbers):04}")
            bed.run([f"{self.old}/e164ctl", "--server", "%s@%d" % one.address,
                     "--key", self.key, "allocate", self.numbers[-1],
                     "cnam=BOB", "assignee=Bob"])
        self.group.settle()
        zones = {one.ctl("export").stdout for one in self.group.alive()}
        self.assertEqual(len(zones), 1)
        self.assertEqual(zones.pop().count("cnam=BOB"), len(self.numbers))

    def install(self, one, build):
        one.stop()
        one.build = build
        one.start()
        self.work()

    def lead_by(self, build):
        for _ in range(20):
            leader = self.group.leader()
            if leader.build == build:
                return
            self.install(leader, leader.build)
        self.fail("that version never leads")

    def test_upgrade_and_back(self):
        r1, r2, r3 = self.group.members
        self.work()
        self.install(r1, self.new)
        self.assertRegex(test_monitoring.turns(r1, versions=1),
                         "r2 [^,]*, r3 .*install the same")
        self.lead_by(self.old)
        backup = r1.ctl("backup", f"{r1.directory}/b").stdout.split(":")[0]
        n_saved = len(self.numbers)
        self.work()
        digest = self.group.settle()
        self.assertIn("upgrade all registrars", r1.ctl(
            "backup", "restore", backup, expect=1).stderr)
        self.assertEqual(self.group.settle(), digest)

        self.install(r2, self.new)
        self.lead_by(self.new)
        r1.ctl("backup", "restore", backup)  # the older version follows
        del self.numbers[n_saved:]
        self.work()
        self.install(r3, self.new)
        test_monitoring.turns(r1)
        self.join("r4", self.old, r3)
        self.work()
        for one in (r3, r2, r1):
            self.install(one, self.old)
        self.join("r5", self.new, r1)
        self.work()


class Versions(unittest.TestCase):
    @bed.slow
    def test_check_and_peers_tell_them(self):
        """The test plays r2, which knows the same edition each time."""
        group = group_bed.Group(3)
        self.addCleanup(group.stop)
        r1, r2, _ = group.members
        own = bed.run([bed.program("e164d"), "--version"]).stdout.split()[1]

        def await_shown(version):
            bed.until(f"r2 with {version}", lambda: [
                line.split()[4] for line in r1.ctl("peers").stdout.splitlines()
            ] == [own, version, own])
            return r1.ctl("check", expect=None).stdout
        self.assertNotIn("version", await_shown(own))
        r2.stop()
        self.assertNotIn("version", await_shown("-"))
        for told, shown, warning in (("99.1", "99.1", "r2 runs 99.1:"),
                                     ("", "older", "r2 runs an older one:")):
            line, heard = peer_bed.greet(r1, r2, told)
            with line:
                # an older registrar would close the connection at a version
                self.assertEqual(heard, own if told else "")
                self.assertIn(f"runs version {own}, {warning}",
                              await_shown(shown))


class NewerFormat(unittest.TestCase):
    def test_it_is_refused_with_the_way_back(self):
        """Nothing changes, and a backup from before brings the registry
        back."""
        registrar = bed.Registrar()
        registrar.init()
        registrar.start().ctl("pool", "open", "1201")
        backups = f"{registrar.directory}/backups"
        registrar.ctl("backup", backups)
        registrar.stop()
        for name, word in (("store/FORMAT", "store"), ("identity", "state")):
            with open(f"{registrar.state}/{name}", "r+") as text:
                rest = text.read().split("\n", 1)[1]
                text.seek(0)
                text.write(f"e164d {word} 99\n{rest}")
            before = bed.fingerprint(registrar.state)
            said = bed.run([bed.program("e164d"), "--config",
                            registrar.config], expect=1).stderr
            self.assertRegex(said, f"{name}.* format 99.*Install the newer.*"
                             "restore a backup that this version has made")
            self.assertEqual(bed.fingerprint(registrar.state), before)
        os.rename(registrar.state, registrar.state + ".newer")
        registrar.ctl("backup", "restore", backups)
        self.addCleanup(registrar.start().stop)
        self.assertIn("1201", registrar.ctl("pool", "list").stdout)


class NameServer(unittest.TestCase):
    def test_only_the_new_records_are_left(self):
        """Also if the name or the address stays the same."""
        registrar = bed.Registrar()
        registrar.init("--ns", "ns1=192.0.2.1")
        self.addCleanup(registrar.start().stop)
        for name, address in (("ns1", "192.0.2.2"), ("ns2", "192.0.2.2"),
                              ("ns3", "2001:db8::3")):
            registrar.ctl("ns", f"{name}={address}")
            rows = [line.split() for line in
                    registrar.ctl("export").stdout.splitlines()]
            rows = [(row[0].split(".")[0], row[-1].split(".e164")[0])
                    for row in rows if {"NS", "A", "AAAA"} & set(row)]
            self.assertEqual(len(rows), 6, rows)
            self.assertEqual([value for _, value in rows].count(name), 4)
            self.assertIn((name, address), rows)
            self.assertIn(("update", address), rows)
        for wrong in ("w=192.0.2.1", "ns1=0.0.0.0"):
            registrar.ctl("ns", wrong, expect=1)
