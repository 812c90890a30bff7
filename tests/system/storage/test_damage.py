"""What test_damage_table.py leaves out: damage at the edges of the journal, to
several files at once, and files from another time or registrar. Either
everything that was acknowledged is served, or the registrar does not start,
says what is wrong, where, and what to do, and has changed nothing."""

import os
import shutil
import subprocess
import unittest
import unittest.mock

from fixtures import fixture, numbers_fixture as numbers
from fixtures.damage import copy, flip, put

SEGMENT = "journal/00000001.seg"
BLOCK = 4096  # bytes in front of a segment's records
HALF = 65536  # of the mark
NUMBERS = (
    2000 if fixture.Options.is_long else 600
)  # an import still fills several blocks of the journal
NOBODY = 65534


class Case:
    """A copy of a state that damage is done to."""

    def __init__(self, state):
        self.state = state

    def path(self, name):
        return os.path.join(self.state, name)

    def remove(self, name):
        path = self.path(name)
        if os.path.isdir(path):
            shutil.rmtree(path)
        else:
            os.remove(path)

    def put(self, name, offset, data):
        put(self.path(name), offset, data)

    def flip(self, name, offset):
        flip(self.path(name), offset)

    def take(self, other, name):
        """A file or directory of another state instead of this one's."""
        if os.path.exists(self.path(name)):
            self.remove(name)
        copy(os.path.join(other, name), self.path(name))

    def end(self):
        """Where the journal's records end."""
        with open(self.path(SEGMENT), "rb") as data:
            return len(data.read().rstrip(b"\0"))

    def newer_half(self):
        """Offset of the mark's half that is in force."""
        with open(self.path("journal-end"), "rb") as data:
            text = data.read()
        first, second = (int.from_bytes(text[at + 24 : at + 32], "big") for at in (0, HALF))
        return 0 if first > second else HALF


def cut(count):
    """The journal's last bytes are zero."""
    return lambda c: c.put(SEGMENT, c.end() - count, bytes(count))


def shorten(count):
    """The journal's file ends that much before its last record does."""
    return lambda c: os.truncate(c.path(SEGMENT), c.end() - count)


LOST = ("lost acknowledged records",)
BROKEN = ("00000001.seg", "offset")
AGAIN = ("removed and rebuilt from the journal",)

# what was done -> what must be said; it serves everything if the words are
# for a log of one that serves
REFUSES = {
    **{f"journal: last {n} bytes zero": (cut(n), LOST) for n in (1024, 4096)},
    "journal: cut by 4096 bytes": (shorten(4096), LOST),
    "journal: flip in the middle": (lambda c: c.flip(SEGMENT, (c.end() + BLOCK) // 2), BROKEN),
    "journal: first block zero": (lambda c: c.put(SEGMENT, 0, bytes(BLOCK)), ("00000001.seg",)),
    "journal: flip in the first block": (lambda c: c.flip(SEGMENT, 40), ("00000001.seg",)),
    "journal: empty": (
        lambda c: [c.remove("journal/" + name) for name in os.listdir(c.path("journal"))],
        ("journal has no segments",),
    ),
    "journal: deleted": (lambda c: c.remove("journal"), ("journal",)),
    "journal: from an older time": (lambda c: c.take(c.older, "journal"), LOST),
    "journal and mark: from an older time, the store not": (
        lambda c: (c.take(c.older, "journal"), c.take(c.older, "journal-end")),
        LOST,
    ),
    "mark: deleted": (lambda c: c.remove("journal-end"), ("journal-end is missing",)),
    "mark: empty": (lambda c: os.truncate(c.path("journal-end"), 0), ("journal-end",)),
    "mark: both halves damaged": (
        lambda c: (c.flip("journal-end", 100), c.flip("journal-end", HALF + 100)),
        ("both halves",),
    ),
    "mark: from an older time": (lambda c: c.take(c.older, "journal-end"), ("old journal-end",)),
    "mark: of another registrar": (lambda c: c.take(c.other, "journal-end"), ("journal-end",)),
    "journal and mark: of another registrar": (
        lambda c: (c.take(c.other, "journal-end"), c.take(c.other, "journal")),
        ("journal",),
    ),
    "store and journal damaged": (
        lambda c: (c.remove("store/records.db"), c.flip(SEGMENT, (c.end() + BLOCK) // 2)),
        BROKEN,
    ),
    "secrets: of mode 644": (lambda c: os.chmod(c.path("secrets"), 0o644), ("chmod 600",)),
    "all deleted": (lambda c: [c.remove(name) for name in os.listdir(c.state)], ("init",)),
}

SERVES = {
    "nothing": (lambda c: None, ()),
    "journal: something behind the last record": (
        lambda c: c.put(SEGMENT, (c.end() + 7) // 8 * 8, b"\x5a" * 100),
        (),
    ),
    **{f"journal: last {n} bytes zero": (cut(n), ()) for n in (1, 7, 8)},
    "journal: cut by 1 byte": (shorten(1), ()),
    "journal: flip in the last record": (lambda c: c.flip(SEGMENT, c.end() - 5), ()),
    "mark: newer half damaged": (lambda c: c.flip("journal-end", c.newer_half() + 200), ()),
    "mark: older half damaged": (lambda c: c.flip("journal-end", HALF - c.newer_half() + 200), ()),
    "store: deleted": (lambda c: c.remove("store"), ()),
    "store: log empty": (
        lambda c: [
            os.truncate(c.path("store/" + name), 0)
            for name in os.listdir(c.path("store"))
            if name.startswith("log.")
        ],
        (),
    ),
    "store: KEYS of another registrar": (lambda c: c.take(c.other, "store/KEYS"), AGAIN),
    "store: first page of records.db zero": (
        lambda c: c.put("store/records.db", 0, bytes(8192)),
        AGAIN,
    ),
    "store: records.db empty": (lambda c: os.truncate(c.path("store/records.db"), 0), AGAIN),
    "store: from an older time": (lambda c: c.take(c.older, "store"), ()),
    "store: records.db from an older time": (lambda c: c.take(c.older, "store/records.db"), AGAIN),
    "store: meta.db from an older time": (lambda c: c.take(c.older, "store/meta.db"), AGAIN),
    "image: of another registrar": (lambda c: c.take(c.other, "image"), ()),
    "image: from an older time": (lambda c: c.take(c.older, "image"), ()),
}


@fixture.slow
class Damage(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.original = fixture.Registrar(extra="ballast-size: 1M\n")
        cls.original.init("--ns", "ns1=127.0.0.1")
        cls.original.start()
        rows = numbers.generate(NUMBERS, 7)
        path = os.path.join(cls.original.directory, "numbers.csv")
        for part in (rows[: NUMBERS // 2], rows[NUMBERS // 2 :]):
            with open(path, "w") as out:
                out.write(numbers.CSV_HEADER)
                out.writelines(part)
            cls.original.stop()
            cls.older = os.path.join(fixture.scratch(), "state")
            copy(cls.original.state, cls.older)
            cls.original.start()
            cls.original.ctl("import", path)
        fixture.until(
            "the next segment",
            lambda: os.path.exists(os.path.join(cls.original.state, "journal/00000002.seg")),
        )
        cls.original.ctl("key", "add", "k1", "--role", "transfer")
        cls.serial = cls.original.status()["serial"]
        with open(cls.original.export("zone", path)) as text:
            cls.wanted = text.read()
        cls.original.stop()
        other = fixture.Registrar()
        other.init("--ns", "ns1=127.0.0.1")
        cls.other = other.state

    def case(self, damage):
        registrar = fixture.Registrar(extra="ballast-size: 1M\n")
        copy(self.original.state, registrar.state)
        case = Case(registrar.state)
        case.older, case.other = self.older, self.other
        damage(case)
        return registrar

    @staticmethod
    def clear(registrar):
        shutil.rmtree(registrar.directory)

    @staticmethod
    def fingerprint(registrar):
        """Of everything but the store, which Berkeley DB changes by being
        opened: what it has is in the journal."""
        return {
            name: value
            for name, value in fixture.fingerprint(registrar.state).items()
            if not name.startswith("store")
        }

    def serve(self, registrar):
        """Start it, and restart it if it asks for that."""
        registrar.launch()
        fixture.until("a start", lambda: "event=ready" in registrar.log_text(), log=registrar.log)
        # The first change waits for a check of the store, because these files are copies.
        if "restart e164d" in registrar.ctl("pool", "close", "999", expect=None).stderr:
            registrar.stop()
            registrar.start()

    # Berkeley DB does not free its memory after it has given up on a store.
    @unittest.mock.patch.dict(os.environ, LSAN_OPTIONS="detect_leaks=0")
    def test_serves(self):
        """The registrar restores all data from its journal."""
        for what, (damage, words) in SERVES.items():
            with self.subTest(what):
                registrar = self.case(damage)
                self.serve(registrar)
                path = os.path.join(registrar.directory, "export")
                with open(registrar.export("zone", path)) as text:
                    self.assertEqual(text.read(), self.wanted)
                self.assertEqual(registrar.status()["serial"], self.serial)
                self.assertIn("k1", registrar.ctl("key", "list").stdout)
                for word in words:
                    self.assertIn(word, registrar.log_text())
                registrar.stop()
                self.clear(registrar)

    def test_refuses(self):
        """It does not start, says why, and has changed nothing."""
        for what, (damage, words) in REFUSES.items():
            with self.subTest(what):
                registrar = self.case(damage)
                before = self.fingerprint(registrar)
                registrar.launch()
                self.assertEqual(registrar.child.wait(fixture.PATIENCE), 1)
                for word in words:
                    self.assertIn(word, registrar.log_text())
                self.assertEqual(self.fingerprint(registrar), before)
                self.clear(registrar)

    def test_no_rights(self):
        """A start without permission for a file names the file and the cause."""
        if os.getuid() != 0:
            self.skipTest("needs root, to give rights away")
        if fixture.Options.has_coverage:
            self.skipTest("another user cannot write gcov's counters")
        for name, mode, words in (
            ("", 0o000, ("denied",)),
            ("identity", 0o000, ("identity", "denied")),
            ("secrets", 0o000, ("secrets", "denied")),
            ("journal-end", 0o000, ("journal-end", "denied")),
            ("journal-end", 0o400, ("journal-end", "denied")),
            (SEGMENT, 0o000, (SEGMENT, "denied")),
            (SEGMENT, 0o400, (SEGMENT, "denied")),
            ("store", 0o000, ("store", "denied")),
        ):
            with self.subTest(f"{name} {mode:o}"):
                registrar = self.case(lambda c: None)
                subprocess.run(["chown", "-R", str(NOBODY), registrar.directory], check=True)
                os.chmod(os.path.join(registrar.state, name), mode)
                registrar.child = fixture.spawn(
                    [
                        "setpriv",
                        f"--reuid={NOBODY}",
                        "--clear-groups",
                        fixture.program("e164d"),
                        "--config",
                        registrar.config,
                    ],
                    registrar.log,
                )
                self.assertNotEqual(registrar.child.wait(fixture.PATIENCE), 0)
                for word in words:
                    self.assertIn(word, registrar.log_text())
                self.clear(registrar)
