"""Backups, and restores from them after the loss of all registrars."""

import glob
import hashlib
import itertools
import os
import re
import shutil
import socket
import time
import unittest

import dns.dnssec
import dns.message
import dns.query
import dns.rdatatype
import dns.tsigkeyring
import dns.update

from fixtures import cluster_fixture, fixture, hosts, journals, numbers_fixture
from operations import test_monitoring

A, B, C, D = "12015550101", "12015550102", "12015550103", "12015560007"


class Fixture(unittest.TestCase):
    maxDiff = None

    def begin(self, registrar=None, founder=None):
        if registrar is None:
            registrar = fixture.Registrar()
            registrar.init("--ns", "ns1=127.0.0.1")
            registrar.start()
        self.addCleanup(lambda: registrar.is_alive() and registrar.stop())
        self.registrar = registrar
        self.private_key = (founder or registrar).backup_key
        self.ctl = registrar.ctl
        self.backups = os.path.join(registrar.directory, "backups")
        self.ctl("pool", "open", "1201", "--digits", "11")
        for ocn in ("1510", "5678"):
            self.add_key(ocn)
        self.write(self.ctl("key", "add", "boss", "--role", "authority").stdout, "authority.key")

    def key(self, ocn):
        return f"{self.registrar.directory}/{ocn}.key"

    def add_key(self, ocn):
        with open(self.key(ocn), "w", encoding="utf-8") as out:
            out.write(self.ctl("key", "add", f"k.{ocn}", "--role", "carrier", "--ocn", ocn).stdout)

    def by(self, ocn, *words, expect=0):
        return fixture.run(
            [
                fixture.program("e164ctl"),
                "--server",
                self.registrar.url,
                "--key",
                self.key(ocn),
                *words,
            ],
            expect=expect,
        )

    def keyring(self):
        with open(self.key("authority"), encoding="utf-8") as text:
            name, secret = re.search(r'key "(.*?)".*secret "(.*?)"', text.read(), re.S).groups()
        return dns.tsigkeyring.from_text({name: secret})

    def update(self, *adds):
        """The authority adds records: (name, type, text)."""
        message = dns.update.Update(fixture.ZONE, keyring=self.keyring())
        for name, kind, text in adds:
            message.add(name, 300, kind, text)
        return dns.query.tcp(
            message, fixture.LOOPBACK, fixture.PATIENCE, self.registrar.port
        ).rcode()

    def write(self, text, name="file.csv"):
        path = os.path.join(self.registrar.directory, name)
        with open(path, "w", encoding="utf-8") as out:
            out.write(text)
        return path

    def back_up(self):
        return self.ctl("backup", self.backups).stdout.split(": good")[0]

    def restore(self, *words, **options):
        return self.ctl("backup", "restore", *words, "--private-key", self.private_key, **options)

    def back_up_days_ago(self, days):
        return self.ctl(
            "backup", self.backups, env={**os.environ, **hosts.Clock(-days * 86400).env}
        ).stdout.split(": good")[0]

    def slot(self):
        return self.registrar.status()["slot_applied"]

    def events(self, *words):
        """The history without what comes from old and new values, which a backup lacks."""
        lacking = ("act", "changes", "contacts")
        return "\n".join(
            str([item for item in event.items() if not item[0].endswith(lacking)])
            for event in self.registrar.history(*words)
        )

    def state(self, registrar=None):
        """All that is served, without the serial, and the whois data."""
        ctl = (registrar or self.registrar).ctl
        return (
            [
                line
                for line in ctl("export", "--format", "zone").stdout.splitlines()
                if "SOA" not in line and not line.startswith(";")
            ],
            ctl("export", "--format", "csv").stdout,
        )

    def port(self, number, giver, taker):
        code = self.by(giver, "port-code", number, "--for", taker).stdout.strip()
        self.by(taker, "port", number, "--code", code)

    def lose(self):
        self.registrar.kill()
        shutil.rmtree(self.registrar.state)

    def work(self):
        """Changes of all kinds."""
        for words in (
            ("1510", "allocate", A, B, C, "cnam=OLD", "assignee=Ann", "route=sip:a@old.test"),
            ("1510", "allocate", "1201556*", "route=sip:b@old.test"),
            ("1510", "set", D, "cnam=INSIDE", "zip=07030"),
            ("1510", "release", B),
            ("1510", "set", "1201556*", "lrn=+12015550000"),
            ("1510", "reinstate", B),
            ("1510", "release", C),
            ("authority", "release", "1201556*", "--force"),
        ):
            self.by(*words)
        self.port(A, "1510", "5678")
        self.ctl("pool", "close", "1201")
        self.assertEqual(self.update(("sip", "A", "192.0.2.9")), 0)


@fixture.slow
class Files(Fixture):
    def setUp(self):
        self.begin()
        self.by("1510", "allocate", A, "assignee=Ann")

    def test_damage_is_found(self):
        """By verify, and by a restore before it changes anything."""
        backup = self.back_up()
        self.by("1510", "allocate", B)
        with open(backup, "rb") as data:
            good = data.read()
        self.assertEqual(os.stat(backup).st_mode & 0o777, 0o600)
        wrong = [good[:-1], good[: len(good) // 2], good + b"x", b""]
        wrong += [
            good[:at] + bytes([good[at] ^ 4]) + good[at + 1 :]
            for at in (0, 12, 30, 500, len(good) // 2, len(good) - 1)
        ]
        for data in wrong:
            with open(backup, "wb") as out:
                out.write(data)
            self.assertIn(backup, self.ctl("backup", "verify", self.backups, expect=1).stderr)
        self.lose()
        self.restore(self.backups, expect=1)
        self.assertEqual(glob.glob(f"{self.registrar.state}/*"), [])

        label = good[8:15] + b"\143" + good[16:488]
        with open(backup, "wb") as out:
            out.write(
                good[:8] + label + hashlib.blake2b(label, digest_size=32).digest() + good[520:]
            )
        self.assertIn(
            f"{backup} needs cluster version 99, but",
            self.ctl("backup", "verify", backup, expect=1).stderr,
        )

    def test_a_restore_leaves_what_exists_alone(self):
        """A running registrar, its state, and the files of others."""

        def refused():
            return self.restore(backup, expect=1).stderr

        backup = self.back_up()
        self.by("1510", "allocate", B)
        state = self.state()
        self.assertRegex(refused(), "'e164ctl undo'.*stop all registrars")
        self.assertEqual(self.state(), state)
        self.registrar.stop()
        before = fixture.fingerprint(self.registrar.state)
        self.assertRegex(refused(), "empty state directory.*'e164ctl undo'")
        self.assertEqual(fixture.fingerprint(self.registrar.state), before)
        shutil.rmtree(self.registrar.state)
        os.mkdir(self.registrar.state, 0o700)
        with open(f"{self.registrar.state}/letter", "w", encoding="utf-8"):
            self.assertIn("empty", refused())
        self.assertEqual(os.listdir(self.registrar.state), ["letter"])

    def test_the_registrar_notes_it(self):
        began = int(time.time())
        self.back_up()
        with open(f"{self.registrar.state}/last-backup") as text:
            when, slot = re.fullmatch(r"(\d+) (\d+)\n", text.read()).groups()
        self.assertLessEqual(began, int(when))
        self.assertEqual(int(slot), self.slot())
        self.assertIn("the last backup is 0 h old", self.ctl("check", expect=None).stdout)

    def back_up_change(self, days_ago):
        self.by("1510", "set", A, f"cnam=DAY{self.slot()}")
        return self.back_up_days_ago(days_ago)

    def test_only_expired_backups_of_this_registry_go(self):
        """Three good ones stay at any age, and files of others for ever."""

        def files():
            return set(glob.glob(f"{self.backups}/*"))

        old = [self.back_up_change(days) for days in (300, 200, 100)]
        others = {
            self.write("x" * 999, f"backups/{name}")
            for name in (
                "customers.backup",
                "2020-01-01T000000Z.backup.new",
                "2020-01-01T000000Z-slot1.backup",
            )
        }
        for other in others:
            os.utime(other, (0, 0))
        cut = self.back_up_change(2)
        self.assertEqual(files(), {*old[1:], cut, *others})
        os.truncate(cut, os.stat(cut).st_size - 1)
        self.write("", "backups/e164d-unverified.new")  # of a killed run
        new = [self.back_up_change(0) for _ in range(2)]
        self.assertEqual(files(), {old[2], cut, *new, *others})
        new.append(self.back_up_change(0))
        self.assertEqual(files(), {cut, *new, *others})

    def test_backups_expire_by_the_running_registrars_retention(self):
        """It has the period from its command line, which `backup` has not seen."""
        made = [self.back_up_change(days) for days in (500, 200, 2, 1)]
        self.registrar.stop()
        self.registrar.child = fixture.spawn(
            [
                fixture.program("e164d"),
                "--config",
                self.registrar.config,
                "--set",
                "retention=365d",
            ],
            self.registrar.log,
        )
        self.ctl("wait")
        made.append(self.back_up())
        self.assertEqual(sorted(glob.glob(f"{self.backups}/*")), made[1:])

    def test_a_wrong_clock_neither_removes_nor_wins(self):
        made = [self.back_up_change(days) for days in (3, 2, 1, -365, -366, -367, 0)]
        self.assertEqual(len(os.listdir(self.backups)), len(made))
        self.lose()
        self.assertIn(made[-1], self.restore(self.backups).stdout)

    def test_a_link_is_not_one_of_the_three(self):
        made = [self.back_up_change(days) for days in (400, 200)]
        for name in "a", "b":
            os.symlink(made[1], f"{self.backups}/{name}.backup")
        self.back_up_change(0)
        self.assertTrue(all(map(os.path.exists, made)))

    def test_a_damaged_newest_backup_is_not_passed_over(self):
        older, newest = self.back_up_change(0), self.back_up_change(0)
        os.truncate(newest, 0)
        self.lose()
        self.assertIn(newest, self.restore(self.backups, expect=1).stderr)
        self.restore(older)

    def test_a_snapshot_is_not_a_good_backup(self):
        """It lacks the secrets, whatever its name is."""
        self.back_up()
        self.lose()
        self.restore(self.backups)
        shutil.copy(
            f"{self.registrar.state}/snapshot",
            f"{self.backups}/2020-01-01T000000Z-slot99999.backup",
        )
        shutil.rmtree(self.registrar.state)
        for verb in "verify", "restore":
            self.assertIn(
                "a snapshot, not a backup",
                self.ctl(
                    "backup", verb, self.backups, "--private-key", self.private_key, expect=1
                ).stderr,
            )

    def test_two_registries_do_not_share_a_directory(self):
        """Not even with the same zone."""
        self.back_up()
        other = fixture.Registrar()
        other.init()
        self.addCleanup(other.start().stop)
        self.assertIn("another registry", other.ctl("backup", self.backups, expect=1).stderr)
        self.assertEqual(len(os.listdir(self.backups)), 1)
        shutil.move(other.ctl("backup", self.backups + "2").stdout.split(": good")[0], self.backups)
        self.lose()
        self.assertIn("another registry", self.restore(self.backups, expect=1).stderr)

    def test_the_units(self):
        """systemd takes them, and the command of the service works."""
        directory = self.registrar.directory
        with open(f"{fixture.Options.builddir}/contrib/e164d-backup.service") as text:
            unit = re.sub(r"ExecStart=\S+", "ExecStart=" + fixture.program("e164ctl"), text.read())
        self.write(unit, "e164d-backup.service")
        timer = shutil.copy(f"{fixture.Options.top}/contrib/e164d-backup.timer", directory)
        said = fixture.run([fixture.tool("systemd-analyze"), "verify", "--man=no", timer]).stderr
        self.assertNotIn("e164d-backup", said)
        fixture.run(
            re.search("ExecStart=(.*)", unit)
            .group(1)
            .replace("/etc/e164d/e164d.yaml", self.registrar.config)
            .replace("/var/backups/e164d", self.backups)
            .split()
        )
        self.ctl("backup", "verify", self.backups)


class Encryption(Fixture):
    def test_check_warns_until_the_key_is_moved(self):
        registrar = fixture.Registrar()
        said = registrar.ctl("init", "--zone", fixture.ZONE).stderr
        path = f"{registrar.state}/backup.key"
        self.assertIn(f"{path}: move it", said)
        self.assertEqual(os.stat(path).st_mode & 0o777, 0o600)
        self.addCleanup(registrar.start().stop)
        self.assertIn("backup.key", test_monitoring.turns(registrar, backup=1))
        registrar.move_backup_key()
        test_monitoring.turns(registrar)

    def test_nothing_secret_is_readable(self):
        """Neither as text, nor in a zstd frame other than the outer one."""
        self.begin()
        self.by("1510", "allocate", A, "assignee=Ann Example")
        with open(self.back_up(), "rb") as file:
            data = file.read()
        # zstd stores random bytes as they are, so the length of the envelope's
        # head stands in the open
        self.assertIn(b"\0\0\0\x68", data[520:540])
        self.assertEqual(data.count(b"\x28\xb5\x2f\xfd"), 1)
        for word in b"Ann Example", b"e164d secrets", b"PRIVATE KEY":
            self.assertNotIn(word, data)

    def test_secrets_that_open_no_key_fail_the_verification(self):
        self.begin()
        other = fixture.Registrar()
        other.init("--ns", "ns1=127.0.0.1")
        self.registrar.stop()
        shutil.copy(f"{other.state}/secrets", self.registrar.state)
        self.registrar.start()
        done = self.ctl(
            "backup", "verify", self.back_up(), "--private-key", self.private_key, expect=1
        )
        self.assertIn("do not open", done.stdout + done.stderr)

    def test_each_backup_names_the_key_that_it_needs(self):
        def key_id(path):
            with open(path, encoding="utf-8") as text:
                return re.search(r"(?m)^id (\w{16})$", text.read()).group(1)

        def verify(backup, key, **options):
            return self.ctl("backup", "verify", backup, "--private-key", key, **options)

        self.begin()
        old_key, new_key = self.private_key, self.private_key + ".2"
        old = self.back_up()
        self.assertIn("exists", self.ctl("backup", "rekey", old_key, expect=1).stderr)
        said = self.ctl("backup", "rekey", new_key).stdout
        self.assertIn(key_id(new_key), said)
        done = self.ctl("backup", self.backups)
        self.assertIn(f"from {key_id(old_key)} to {key_id(new_key)}", done.stderr)
        new = done.stdout.split(": good")[0]
        self.assertEqual(
            re.findall(r"key (\w+)", self.ctl("backup", "verify", self.backups).stdout),
            [key_id(new_key), key_id(old_key)],
        )
        with open(old_key, encoding="utf-8") as text:
            verify(old, "-", input=text.read())
        self.assertIn(
            f"needs the private key {key_id(old_key)}", verify(old, new_key, expect=1).stderr
        )
        self.assertIn("not a private key", verify(new, self.key("1510"), expect=1).stderr)

        self.lose()
        self.ctl("backup", "restore", new, expect=2)
        self.assertIn(
            f"needs the private key {key_id(new_key)}", self.restore(self.backups, expect=1).stderr
        )
        self.assertEqual(glob.glob(f"{self.registrar.state}/*"), [])
        self.private_key = new_key
        self.assertIn(f"\nbackup key {key_id(new_key)}\n", self.restore(self.backups).stdout)
        self.registrar.start()
        verify(self.back_up(), new_key)


class Directory(Fixture):
    def test_all_names_are_documented(self):
        """doc/internals/disk-format.md lists at most 16, and a registrar that has joined,
        worked, fenced a peer, been backed up and been restored has no other."""
        with open(f"{fixture.Options.top}/doc/internals/disk-format.md") as text:
            section = text.read().split("## State directory")[1].split("## ")[0]
        listed = set(re.findall(r"(?m)^\| `([^`/]+)/?` \|", section))
        self.assertLessEqual(len(listed), 16)
        cluster = cluster_fixture.Cluster(2)
        self.addCleanup(cluster.stop)
        first, second = cluster.members
        self.begin(second, first)
        self.by("1510", "allocate", A)
        self.back_up()
        self.ctl("member", "fence", first.name)
        cluster.stop()
        found = {*os.listdir(first.state), *os.listdir(second.state)}
        shutil.rmtree(second.state)
        self.restore(self.backups, "--as-only-member")
        found.update(os.listdir(second.state))
        self.assertEqual(found - listed, set())
        self.assertLessEqual(listed - found, {"snapshot.fetched", "ballast", "purge"})


@fixture.slow
class Lost(Fixture):
    def test_nobody_sees_two_histories(self):
        """Serial and slots are beyond those that were lost, each time. A
        secondary that asks for differences gets the whole zone."""
        self.begin()
        self.work()
        self.back_up()
        state, events = self.state(), self.events()
        self.ctl("key", "revoke", "k.5678")
        for _ in range(2):
            self.by("authority", "set", A, "cnam=LOST")
            lost = self.registrar.status()
            self.lose()
            said = self.restore(self.backups).stdout
            self.assertRegex(said, r"(?m)^key k\.5678\. carrier 5678, made ")
            self.assertRegex(said, r"(?m)^DS: none")
            now = self.registrar.start().status()
            self.assertEqual(self.state(), state)
            self.assertEqual(self.events(), events)
            self.assertGreater(now["slot_first"], lost["slot_applied"])
            self.assertGreater(now["serial"], lost["serial"])
            self.assertNotEqual(now["cluster"], lost["cluster"])
            answer = next(
                dns.query.xfr(
                    fixture.LOOPBACK,
                    fixture.ZONE,
                    "IXFR",
                    port=self.registrar.port,
                    keyring=self.keyring(),
                    serial=lost["serial"],
                )
            ).answer
            self.assertNotEqual(answer[1].rdtype, dns.rdatatype.SOA)
            values = journals.read(self.registrar.state)
            self.assertGreater(min(values), lost["slot_applied"])
            for slot in sorted(values)[1:]:  # each names the one before it
                self.assertEqual(values[slot][24:56], journals.blake2b(values[slot - 1]))
        self.by("5678", "set", A, "cnam=AGAIN")
        self.by("5678", "undo", f"+{A}")
        self.assertIn("AGAIN", self.ctl("history", "--raw", "--since", now["slot_applied"]).stdout)
        self.back_up()
        self.ctl("backup", "verify", self.backups)

    def test_history_survives(self):
        """A restore, and then a rebuild of the store from the snapshot that
        the restore has left. Later events follow behind the gap."""

        def history():
            return [self.events(one) for one in (A, "1201556*")]

        self.begin()
        self.work()
        before = history()
        self.assertIn("ported", before[0])
        self.back_up()
        self.lose()
        self.restore(self.backups)
        self.registrar.start()
        self.assertEqual(history(), before)
        self.by("5678", "release", A)
        after = history()
        self.assertRegex(after[0], "(?s)ported.*released")
        self.registrar.stop()
        shutil.rmtree(f"{self.registrar.state}/store")
        self.registrar.start()
        self.assertEqual(history(), after)

    def come_back(self, backup):
        """Lose the state and restore it. Serial and slots go forward, and a
        follower of events gets the next one. Returns the warnings."""
        lost = self.registrar.status()
        self.lose()
        said = self.restore(backup).stderr
        now = self.registrar.start().status()
        self.assertGreater(now["slot_first"], lost["slot_applied"])
        self.assertGreater(now["serial"], lost["serial"])
        self.by("1510", "allocate", B)
        told = self.by("1510", "history", "--since", str(lost["slot_applied"]), expect=None)
        if told.returncode != 0:
            told = self.by(
                "1510", "history", "--since", re.search(r"is lost.* at (\d+-0)", told.stderr)[1]
            )
        self.assertIn(B, told.stdout)
        return said

    def test_a_newer_backup_after_an_older_one(self):
        """The older one leaps further, however old it is."""
        self.begin()
        old = self.back_up_days_ago(300)
        new = self.ctl("backup", self.backups + "2").stdout.split(": good")[0]
        new = shutil.move(new, self.backups)
        for backup in (old, new, old):
            self.come_back(backup)

    def test_the_secondaries_have_seen_more_than_the_leap(self):
        secondary = test_monitoring.Secondary()
        self.begin()
        backup = self.back_up()
        secondary.serial = 500_000_000
        self.update(("@", "SOA", f"ns1 hostmaster {secondary.serial} 3600 600 " "604800 60"))
        self.assertEqual(self.registrar.status()["serial"], secondary.serial)
        absent = f"{fixture.LOOPBACK}:{fixture.free_port()}"
        self.registrar.write_config(
            f"secondaries: [{absent}, {fixture.LOOPBACK}:{secondary.port}]\n"
        )
        self.assertIn(f"secondary {absent} does not", self.come_back(backup))

    def test_the_directory_goes_while_the_registrar_runs(self):
        """It acknowledges no change that a restart would lose, and goes on
        answering. A restore waits until it is stopped."""
        self.begin()
        self.by("1510", "allocate", A, "cnam=OLD")
        backup = self.back_up()
        shutil.rmtree(self.registrar.state)
        self.assertNotEqual(self.update(("sip", "A", "192.0.2.9")), 0)
        self.assertIn("was removed", test_monitoring.turns(self.registrar, changes=2))
        self.assertIn(",OLD,", self.ctl("export").stdout)
        self.assertIn("was removed or moved", self.ctl("backup", self.backups, expect=1).stderr)
        scrub = self.ctl("scrub", expect=1)
        self.assertNotIn("e164ctl backup", scrub.stdout + scrub.stderr)
        self.assertIn("still runs", self.restore(backup, expect=1).stderr)
        fixture.stop(self.registrar.child)
        self.assertNotIn("are safe", self.registrar.log_text())
        self.restore(backup)
        self.assertIn("OLD", self.registrar.start().ctl("show", A).stdout)

    def test_dnssec_keys_stay_and_their_ds_is_listed(self):
        def keys():
            return dns.query.tcp(
                dns.message.make_query(fixture.ZONE, "DNSKEY"),
                fixture.LOOPBACK,
                fixture.PATIENCE,
                self.registrar.port,
            ).answer[0]

        self.begin()
        self.ctl("dnssec", "enable")
        self.by("1510", "allocate", A)
        before = keys()
        self.back_up()
        self.lose()
        ds = dns.dnssec.make_ds(fixture.ZONE + ".", before[0], "SHA256")
        self.assertIn(f"\nDS {ds.to_text().upper()}\n", self.restore(self.backups).stdout)
        self.registrar.start()
        self.assertEqual(keys(), before)

    def test_the_newest_backup_of_a_directory_counts(self):
        self.begin()
        self.back_up()
        self.ctl("key", "revoke", "k.5678")
        self.back_up()
        self.lose()
        said = self.restore(self.backups).stdout
        self.assertIn("key k.1510", said)
        self.assertNotIn("key k.5678", said)

    def test_a_backup_made_during_an_import(self):
        """It has the state of one slot: the numbers whose events it has."""
        self.begin()
        rows = numbers_fixture.generate(200000 if fixture.Options.is_long else 8000, 1)
        path = self.write(numbers_fixture.CSV_HEADER + "".join(rows))
        importer = fixture.spawn(
            [fixture.program("e164ctl"), "--config", self.registrar.config, "import", path],
            self.registrar.log + ".import",
        )
        fixture.until("the import runs", lambda: self.registrar.status()["numbers"])
        self.back_up()
        self.assertEqual(importer.wait(fixture.BULK_PATIENCE), 0)
        whole = self.state()[1].splitlines()
        self.lose()
        self.restore(self.backups)
        self.registrar.start()
        part = self.state()[1].splitlines()[1:]
        self.assertTrue(part)
        self.assertLessEqual(set(part), set(whole))
        self.assertEqual(len(part), self.events().count("allocated"))

    def test_the_last_registrar_backs_up_and_recovers(self):
        """Its backup says that it had no quorum. All are of one registry,
        whoever made them and whenever. The reply cache survives the
        recovery."""
        cluster = cluster_fixture.Cluster(2)
        self.addCleanup(cluster.stop)
        first, second = cluster.members
        self.begin(second, first)
        first.ctl("backup", self.backups)
        message = dns.update.Update(fixture.ZONE, keyring=self.keyring())
        message.add("sip", 300, "A", "192.0.2.9")
        wire = message.to_wire()

        def replay():
            with socket.create_connection(second.address, fixture.PATIENCE) as tcp:
                dns.query.send_tcp(tcp, wire)
                self.assertTrue(tcp.recv(2))
            return second.status()["serial"]

        replay()
        first.kill()
        fixture.until(
            "no quorum", lambda: "without a quorum" in self.ctl("backup", self.backups).stderr
        )
        self.assertIn("without a quorum", self.ctl("backup", "verify", self.backups).stderr)
        second.stop()
        self.ctl("recover", "--as-only-member", input=fixture.ZONE + "\n")
        second.start()
        self.assertEqual(self.ctl("backup", self.backups).stderr, "")
        undo = dns.update.Update(fixture.ZONE, keyring=self.keyring())
        undo.delete("sip")
        self.assertEqual(
            dns.query.tcp(undo, fixture.LOOPBACK, fixture.PATIENCE, second.port).rcode(), 0
        )
        serial = second.status()["serial"]
        self.assertEqual(replay(), serial)

    def test_the_backup_of_a_cluster(self):
        """Only the registrar that made it restores it, and only when the
        operator says that the others are lost."""
        cluster = cluster_fixture.Cluster(2)
        self.addCleanup(cluster.stop)
        first, second = cluster.members
        self.begin(second, first)
        self.by("1510", "allocate", A, "cnam=OLD")
        backup = self.back_up()
        cluster.stop()
        for one in first, second:
            shutil.rmtree(one.state)
        self.assertIn(
            "'r2' made the backup",
            first.ctl(
                "backup", "restore", backup, "--private-key", self.private_key, expect=1
            ).stderr,
        )
        self.assertRegex(self.restore(backup, expect=1).stderr, "join it instead.*--as-only-member")
        self.restore(backup, "--as-only-member")
        self.assertEqual(self.registrar.start().status()["voters"], 1)
        self.assertNotIn("ns1", self.ctl("show", "@").stdout)
        self.by("1510", "set", A, "cnam=NEW")


@fixture.slow
class Interrupted(Fixture):
    """strace lets the nth system call of a kind fail, or kills the command at
    it."""

    def restore_with_fault(self, call, fault, nth, *words):
        """The finished command; None if it has made fewer such calls."""
        trace = f"{self.registrar.directory}/trace"
        done = fixture.run(
            [
                fixture.tool("strace"),
                "-f",
                "-qq",
                "-o",
                trace,
                "-e",
                f"trace={call}",
                "-e",
                f"inject={call}:{fault}:when={nth}",
                fixture.program("e164ctl"),
                "--config",
                self.registrar.config,
                "backup",
                "restore",
                *words,
                "--private-key",
                self.private_key,
            ],
            expect=None,
            env={**os.environ, "ASAN_OPTIONS": "detect_leaks=0"},
        )
        with open(trace, errors="replace") as text:
            is_hit = re.search("INJECTED|killed by", text.read())
        return done if is_hit else None

    def check_lost(self, call, fault, nth):
        """Either e164d refuses to start and the same command finishes, or the
        state is whole, and the operator has seen its keys."""
        registrar = self.registrar
        where = f"{fault} at {call} {nth}"
        shutil.rmtree(registrar.state, ignore_errors=True)
        notes = f"{self.backups}/restored-{'?' * 16}"
        for note in glob.glob(notes):
            os.remove(note)
        done = self.restore_with_fault(call, fault, nth, self.backups)
        if done is None:
            return False
        if not os.path.exists(f"{registrar.state}/identity"):
            self.assertNotEqual(done.returncode, 0, where)
            self.assertRegex(
                fixture.run(
                    [fixture.program("e164d"), "--config", registrar.config], expect=1
                ).stderr,
                "holds no registrar's state|backup restore' .* did not finish",
                where,
            )
            done = self.restore(self.backups)
        self.assertIn("key k.1510", done.stdout, where)
        self.assertTrue(glob.glob(notes) or "/restored-" in done.stderr, where)
        registrar.start()
        found = self.state(), self.events()
        registrar.kill()
        self.assertEqual(found, self.saved, where)
        return True

    def save(self, registrar=None):
        if registrar is not None:
            registrar.init()
            registrar.start()
        self.begin(registrar)
        self.by("1510", "allocate", A, B, "cnam=OLD", "assignee=Ann")
        self.back_up()
        self.saved = self.state(), self.events()
        self.lose()

    def test_killed_before_the_state_is_finished(self):
        self.save()
        self.assertTrue(self.check_lost("rename", "signal=KILL", 3))

    def test_a_crash_or_a_full_disk_in_each_phase(self):
        """A kill comes early, midway and late. A full disk hits the secrets, the journal, the
        store, the zone cache, the identity and the note beside the backups."""
        self.save()
        for call, fault, nths in (
            ("mkdir", "signal=KILL", [1]),
            ("rename", "signal=KILL", [10, 22]),
            ("fsync", "signal=KILL", [22]),
            ("mkdir", "error=ENOSPC", [3]),
            ("rename", "error=ENOSPC", [3, 6, 15, 18, 21, 24]),
            ("unlink", "error=ENOSPC", [3, 6, 9]),
            ("fsync", "error=ENOSPC", [3, 6, 9, 15, 21]),
            ("fdatasync", "error=ENOSPC", [3, 48, 96]),
        ):
            hits = [self.check_lost(call, fault, nth) for nth in nths]
            self.assertTrue(any(hits), f"a restore makes fewer than {nths[0]} calls of {call}")

    @unittest.skipUnless(fixture.Options.is_long, "only with --long")
    def test_a_crash_or_a_full_disk_at_each_step(self):
        self.save()
        for call in ("mkdir", "rename", "unlink", "fsync", "fdatasync"):
            for fault in "signal=KILL", "error=ENOSPC":
                nth = 1
                while self.check_lost(call, fault, nth):
                    # a segment of the journal takes hundreds of fdatasync
                    nth += nth if call == "fdatasync" else 1

    @test_monitoring.as_root
    def test_a_disk_that_is_too_small(self):
        """It leaves nothing, until the disk is large enough."""
        disk = fixture.disk()
        self.save(fixture.Registrar(directory=disk))
        for mebibytes in itertools.count(1, 12):
            fixture.leave_space(disk, mebibytes << 20)
            # On a full disk, store_close leaves the store open on purpose.
            done = self.restore(
                self.backups, expect=None, env={**os.environ, "ASAN_OPTIONS": "detect_leaks=0"}
            )
            if done.returncode == 0:
                break
            self.assertRegex(done.stderr, "space|full|free")
            self.assertEqual(glob.glob(f"{self.registrar.state}/*"), [])
        self.assertGreater(mebibytes, 1)
        fixture.leave_space(disk, 1 << 30)
        self.registrar.start()
        self.assertEqual(self.state(), self.saved[0])
