"""Each file of a state directory meets each kind of damage: alone and in a
cluster, running and stopped. The damage is harmless, is repaired, or ends in
advice that works. Nothing hangs or crashes, no registrar that has begun to answer exits, and every backup that verifies
restores the same zone, history and keys.

--long runs the whole table, and otherwise a sample. CELLS=REGEX selects cells
by name, as in CELLS='store/.* EIO'."""

import itertools
import json
import os
import pathlib
import re
import shutil
import sys
import unittest
import unittest.mock

import dns.message
import dns.query

from fixtures import cluster_fixture, damage, fixture, hosts, numbers_fixture as numbers

KINDS = "flip", "zeroes", "older", "truncation", "deletion", "EIO"
NUMBERS = 900 if fixture.Options.is_long else 300
DAY = 86400
ATTEMPTS = 5  # starts and remedies, until all must be well
# What a remedy gives up, and what e164d(8) lists as undetectable.
LOSSES = {
    "restore": {"retained changes", "fence"},
    "join": {"fence"},
    "remove": {"fence"},
    "fenced deletion": {"fence"},
    "store/meta.db older": {"reports"},
}


def pages(path):
    """{offset: page} of a file, in the unit in which it is written."""
    data = path.read_bytes() if path.exists() else b""
    size = damage.SECTOR
    if path.suffix == ".db" and data:
        size = int.from_bytes(data[20:24], sys.byteorder)
    return {at: data[at : at + size] for at in range(0, len(data), size)}


def middle(items):
    return items[len(items) // 2] if items else 0


class Registry:
    """A registry that is built once and put back for each cell. The damage
    hits `one`."""

    def __init__(self, size):
        self.directory = pathlib.Path(fixture.scratch())
        self.key = self.directory / "carrier.key"
        self.cluster = cluster_fixture.Cluster(0)
        rows = numbers.generate(NUMBERS, 7)
        self.numbers = sorted(row.split(",")[0] for row in rows)[:: NUMBERS // 4]

        # Expired changes leave a snapshot and a trimmed journal, but that takes long.
        age = 100 * DAY if fixture.Options.is_long else 0
        with unittest.mock.patch.dict(os.environ, hosts.Clock(-age).env):
            self.one = self.cluster.add("r1")
            self.load(rows[0::3])
            self.one.stop()
        self.one.start().ctl("clock", "accept")
        self.key.write_text(
            self.one.ctl("key", "add", "admin.1510", "--role", "carrier", "--ocn", "1510").stdout
        )
        if age:
            fixture.until("a purge", lambda: self.one.status()["slot_first"] > 1)
        for number in range(2, size + 1):
            self.peer = self.cluster.add(f"r{number}")
        self.spare = cluster_fixture.registrar(self.one.name)
        self.load(rows[1::3])
        self.one.ctl("pool", "open", "1201555", "--digits", "11")
        self.one.ctl("dnssec", "enable")
        self.one.ctl("backup", self.directory / "nightly")
        self.one.stop()
        damage.copy(self.one.state, self.directory / "older")

        self.one.start().ctl("secrets", "renew")
        self.load(rows[2::3])
        if size > 1:  # for the file `fenced`
            self.one.ctl("member", "invite", "r9", "--learner")
            self.one.ctl("member", "fence", "r9")
        self.one.ctl("backup", self.directory / "nightly")
        self.content = self.read(self.one)
        self.cluster.settle()
        running = self.list_files()
        self.cluster.stop()
        self.files = sorted(running | self.list_files())
        for member in self.cluster.members:
            damage.copy(member.state, self.directory / member.name)

    def load(self, rows):
        """In several requests, so that the history has several slots."""
        for part in range(4):
            self.one.ctl(
                "import", "-", "--format", "csv", input=numbers.CSV_HEADER + "".join(rows[part::4])
            )

    def list_files(self):
        state = pathlib.Path(self.one.state)
        return {str(path.relative_to(state)) for path in state.rglob("*") if path.is_file()}

    def read(self, one):
        """What must survive, without the serial and the membership, which
        remedies change."""

        def lines(*words):
            return one.ctl(*words).stdout.splitlines()

        def history(*words):
            return [line for line in lines("history", "--json", *words) if '"+1' in line]

        def without_values(events):
            return [event.partition(',"changes":')[0].rstrip("}") for event in events]

        events = history("--since", "2000-01-01")
        signed = dns.query.tcp(
            dns.message.make_query(fixture.ZONE, "DNSKEY", want_dnssec=True),
            fixture.LOOPBACK,
            fixture.PATIENCE,
            one.port,
        )
        return {
            "zone": lines("export", "--format", "csv"),
            "history": without_values(events),
            "index": without_values(
                event for number in self.numbers for event in history(f"+{number}")
            ),
            "retained changes": events,
            "fence": ["fenced" in one.ctl("member", "list").stdout],
            "reports": lines("report", "--by", "carrier", "--format", "csv"),
            "zone key": (signed.answer[:1], len(signed.answer)),
            "carrier key": ["1510" in one.remote(self.key, "whoami").stdout],
        }

    def kill(self):
        for one in *self.cluster.members, self.spare:
            if one.child is not None:
                one.kill()

    def reset(self):
        self.kill()
        for member in self.cluster.members:
            shutil.rmtree(member.state, ignore_errors=True)
            damage.copy(self.directory / member.name, member.state)
            os.truncate(member.log, 0)
            if member is not self.one:
                member.launch()


class Operator:
    """Looks after the damaged registrar, and knows only what it prints."""

    def __init__(self, registry):
        self.registry = registry
        self.one = registry.one
        self.has_peers = len(registry.cluster.members) > 1
        self.backup = None  # the first that has verified since the damage
        self.remedies = []

    def log(self):
        return pathlib.Path(self.one.log).read_text(errors="replace")

    def back_up(self):
        if self.backup:
            return
        path = fixture.scratch()
        self.one.ctl("backup", path, expect=None)
        if (
            self.one.ctl(
                "backup", "verify", path, "--private-key", self.one.backup_key, expect=None
            ).returncode
            == 0
        ):
            self.backup = path

    def complaint(self):
        """Start it if need be, back it up and scrub it. What it then says is
        wrong, or None."""
        one = self.one
        if not one.is_alive():
            starts = self.log().count("event=ready")
            one.launch()
            fixture.until(
                "a start or an end",
                lambda: not one.is_alive() or self.log().count("event=ready") > starts,
                log=one.log,
            )
        self.back_up()
        one.ctl("scrub", expect=None)
        return fixture.until("a verdict", self.verdict, log=one.log)[0]

    def verdict(self):
        """[complaint], or None while the registrar is looking for its peers."""
        one = self.one
        if not one.is_alive():
            if one.child.returncode != 1 or "event=ready" in self.log().split("event=starting")[-1]:
                raise fixture.Failure(f"exit code {one.child.returncode}\n{one.log_text()}")
            return [re.findall(r".*level=error.*", self.log())[-1]]
        checks = json.loads(one.ctl("check", "--json", expect=None).stdout or "{}")
        for check in checks.get("checks", ()):
            if check["level"] == 2 and check["name"] == "scrub" or "join again" in check["text"]:
                return [check["text"]]
        return [None] if one.ctl("wait", "--timeout", 1, expect=None).returncode == 0 else None

    def follow(self, advice):
        """Apply the first remedy that the advice offers for this registry."""
        remedies = (
            {"replace this|join (the cluster )?again": self.join}
            if self.has_peers
            else {
                r"/state/(?P<name>[\w.]+).*restore a backup.*copy this file": self.copy_from_backup,
                "e164ctl recover": self.recover,
                "restore (a|the newest) backup": self.restore,
            }
        )
        remedies |= {
            r"(?P<path>/\S+) is corrupt: remove it": self.remove,
            r"move the files in (?P<path>/\S+) elsewhere": self.move_away,
            "start again|restart e164d|event=fatal": self.restart,
        }
        for pattern, remedy in remedies.items():
            if found := re.search(pattern, advice):
                fixture.stop(self.one.child)
                if remedy(**found.groupdict()) is not False:
                    self.remedies.append(remedy.__name__)
                    return
        raise fixture.Failure(f"no advice that works: {advice}")

    def restart(self):
        """complaint() does that."""

    def remove(self, path):
        os.remove(path)

    def move_away(self, path):
        elsewhere = fixture.scratch()
        for name in os.listdir(path):
            shutil.move(f"{path}/{name}", elsewhere)

    def recover(self):
        return (
            self.one.ctl(
                "recover", "--as-only-member", input=fixture.ZONE + "\n", expect=None
            ).returncode
            == 0
        )

    def restore(self, one=None, backup=None):
        one = one or self.one
        shutil.rmtree(one.state, ignore_errors=True)
        one.ctl(
            "backup",
            "restore",
            backup or self.registry.directory / "nightly",
            "--as-only-member",
            "--private-key",
            self.one.backup_key,
        )

    def copy_from_backup(self, name):
        spare = self.registry.spare
        self.restore(spare)
        os.replace(f"{spare.state}/{name}", f"{self.one.state}/{name}")

    def join(self):
        peer = self.registry.peer
        peer.ctl("wait")
        peer.ctl("member", "remove", self.one.name)
        shutil.rmtree(self.one.state)
        self.one.ctl(
            "join", "--invitation", peer.ctl("member", "invite", self.one.name).stdout.strip()
        )

    def attend(self):
        for _ in range(ATTEMPTS):
            advice = self.complaint()
            if advice is None:
                return
            self.follow(advice)
        raise fixture.Failure(f"{self.remedies} did not help: {advice}")

    def outcome(self):
        if self.remedies:
            return self.remedies[-1]
        return (
            "repaired"
            if re.search("corrupt|removed and rebuilt|ignored", self.log())
            else "harmless"
        )


class Table:
    def harm(self, registry, name, kind):
        """Damage the middle of what the file holds. False: that kind cannot
        change this file."""
        path = pathlib.Path(registry.one.state, name)
        now = pages(path)
        at = middle([at for at, page in now.items() if page.count(0) < len(page)])
        if kind == "deletion" and path.exists():
            path.unlink()
        elif not now:
            return False
        elif kind == "older":
            old = pages(registry.directory / "older" / name)
            changed = [at for at in old if at in now and old[at] != now[at]]
            if not changed:
                return False
            damage.put(path, middle(changed), old[middle(changed)])
        elif kind == "flip":
            damage.flip(path, at + middle([i for i, byte in enumerate(now[at]) if byte]))
        elif kind == "zeroes":
            damage.put(path, at, bytes(len(now[at])))
        elif kind == "truncation":
            os.truncate(path, at or len(now[at]) // 2)
        else:
            self.sector.set(path, at)
        return True

    def assert_whole(self, registry, one, where, causes):
        for part, found in registry.read(one).items():
            if any(part in LOSSES.get(cause, ()) for cause in causes):
                continue
            for line, wanted in itertools.zip_longest(found, registry.content[part]):
                if line != wanted:
                    self.fail(f"{part} of {where}:\n{line}\nis not\n{wanted}\n{one.log_text()}")

    def play(self, registry, name, kind):
        """One cell; its outcome."""
        one, operator = registry.one, Operator(registry)
        cell = f"{name} {kind}"
        registry.reset()
        damage.conceal(one.state)
        if self.is_running:
            one.start()
        if not self.harm(registry, name, kind):
            return "not applicable"
        if self.is_running:
            operator.attend()
            self.assert_whole(registry, one, "the running registrar", [cell, *operator.remedies])
            fixture.stop(one.child)
        elif name.endswith(".db"):
            damage.conceal(one.state)
        operator.attend()
        self.assert_whole(registry, one, "the registrar", [cell, *operator.remedies])
        operator.back_up()
        one.remote(registry.key, "allocate", "+12015550100")
        registry.cluster.settle()
        registry.kill()
        self.assertTrue(operator.backup, "no backup has verified")
        operator.restore(registry.spare, operator.backup)
        self.assert_whole(registry, registry.spare.start(), "the backup", ["restore"])
        return operator.outcome()

    def test_table(self):
        registry = Registry(self.size)
        self.addCleanup(registry.kill)
        self.sector = damage.BadSector()
        # Berkeley DB does not free its memory after it has given up on a store.
        self.enterContext(
            unittest.mock.patch.dict(os.environ, self.sector.env, LSAN_OPTIONS="detect_leaks=0")
        )
        wanted = os.environ.get("CELLS", "" if fixture.Options.is_long else self.sample)
        cells = [
            (name, kind)
            for name in registry.files
            for kind in KINDS
            if re.search(wanted, f"{name} {kind}")
        ]
        self.assertTrue(cells)
        for name, kind in cells:
            with self.subTest(f"{name} {kind}"):
                print(f"    {name} {kind}: {self.play(registry, name, kind)}", flush=True)


@fixture.slow
class AloneStopped(Table, unittest.TestCase):
    size, is_running = 1, False
    sample = "events.db zeroes|1.seg flip|journal-end deletion|secrets truncation|FORMAT flip"


@fixture.slow
class AloneRunning(Table, unittest.TestCase):
    size, is_running = 1, True
    sample = "index.db older|tls.pem flip|records.db truncation|changes.db EIO"


@fixture.slow
class ClusterStopped(Table, unittest.TestCase):
    size, is_running = 3, False
    sample = "1.seg EIO|identity deletion"


@fixture.slow
class ClusterRunning(Table, unittest.TestCase):
    size, is_running = 3, True
    sample = "secrets zeroes|changes.db EIO"
