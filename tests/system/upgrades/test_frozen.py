"""This build reads the registry of each release in tests/releases as that release
did. If a test fails, the data is right: see the README there."""

import csv
import difflib
import json
import lzma
import os
import pathlib
import re
import shutil
import struct
import sys
import unittest

import dns.rdatatype

from fixtures import frozen, secondary_fixture, stock_forms

# The members that an event has only while its changeset is retained.
FROM_CHANGESETS = {"act", "changes", "contacts", "cancel_tokens"}


def known_part(new, old):
    """`new` without the members that `old` lacks: later releases may add some."""
    if isinstance(new, dict) and isinstance(old, dict):
        return {name: known_part(new[name], old[name]) for name in old if name in new}
    if isinstance(new, list) and isinstance(old, list):
        return [*map(known_part, new, old), *new[len(old) :]]
    return new


def has_serial(line):
    """Whether a line of the AXFR is the SOA record or its signature."""
    _, _, rrtype, data = line.split(" ")
    return (
        int(rrtype) == dns.rdatatype.SOA
        or int(rrtype) == dns.rdatatype.RRSIG
        and data.startswith("%00%06")
    )


class Release:
    """The tests of one folder."""

    folder = None

    def setUp(self):
        self.facts = json.loads(self.text("facts.json"))
        self.registrar = frozen.Registrar(self.facts["time"])

    def text(self, name):
        return (self.folder / name).read_text("utf-8")

    def start(self):
        self.addCleanup(self.registrar.start().stop)
        self.registrar.ctl("wait")

    def by(self, key, *words, **kwargs):
        return self.registrar.remote(self.folder / f"{key}.key", *words, **kwargs)

    def assert_same(self, name, new, old):
        new, old = ([str(row) for row in rows] for rows in (known_part(new, old), old))
        if new != old:
            self.fail(
                f"{name} differs\n"
                + "\n".join(
                    difflib.unified_diff(old, new, self.folder.name, "this build", n=0, lineterm="")
                )
            )

    def assert_same_data(self, is_restored):
        """A restore raises the serial, and a backup has no changesets."""
        self.assert_same(
            "axfr.txt",
            *(
                [line for line in lines if not (is_restored and has_serial(line))]
                for lines in (
                    self.registrar.axfr(self.folder / "transfer.key"),
                    self.text("axfr.txt").splitlines(),
                )
            ),
        )
        self.assert_same(
            "export.csv",
            *(
                list(csv.DictReader(text.splitlines()))
                for text in (self.by("authority", "export").stdout, self.text("export.csv"))
            ),
        )
        old = [json.loads(line) for line in self.text("history.jsonl").splitlines()]
        if is_restored:
            old = [
                {name: value for name, value in event.items() if name not in FROM_CHANGESETS}
                for event in old
            ]
        # A restore adds events, and so does the registrar's new address.
        self.assert_same("history.jsonl", self.registrar.history()[: len(old)], old)

    def assert_ports(self, number, key, *words, **kwargs):
        losing = self.registrar.holder(number)
        self.by(key, "port", *words, number, **kwargs)
        self.assertNotIn(self.registrar.holder(number), (losing, None))

    def assert_secrets_work(self):
        self.by("revoked", "whoami", expect=1)
        self.by("losing", "reinstate", self.facts["aging"])
        number, pin = self.facts["pin"]
        self.assert_ports(number, "gaining", "--pin-file", "-", input=pin)

    def test_a_follower_would_accept_every_slot(self):
        first, last = self.facts["slots"]
        self.assertEqual(
            self.registrar.unpack(self.folder).verify_journal(), list(range(first, last + 1))
        )

    def test_the_state_has_the_same_data_and_its_orders_go_on(self):
        self.registrar.unpack(self.folder)
        self.start()
        self.assert_same_data(is_restored=False)
        self.assert_same(
            "orders.json", self.registrar.orders(), json.loads(self.text("orders.json"))
        )
        self.assert_secrets_work()
        number, code = self.facts["code"]
        self.assert_ports(number, "gaining", "--code", code)
        for number, key, step in (
            (self.facts["pending"], "losing", "approve"),
            (self.facts["confirmed"], "gaining", "activate"),
        ):
            self.assert_ports(number, key, step)
            self.assertEqual(self.registrar.show(number)["cnam"], "ORDERED")
        self.assert_finalizes()

    def assert_finalizes(self):
        """Finalizing changes no data, and the registry then takes the newest kind of value."""
        before = self.by("authority", "export").stdout
        while "is finalized" in self.registrar.ctl("upgrade", "--finalize").stdout:
            pass  # each run raises the version by one
        self.registrar.stop()
        self.start()
        self.assertEqual(self.by("authority", "export").stdout, before)
        number = self.facts["pending"]
        self.by("gaining", "set", number, "my-account=C12")
        self.assertEqual(self.registrar.show(number)["my-account"], "C12")

    def test_the_backup_has_the_same_data(self):
        # A restore leaves a note beside the backup.
        backup = shutil.copy(self.folder / "backup", self.registrar.directory)
        self.registrar.ctl(
            "backup", "restore", backup, "--private-key", "-", input=self.text("backup.key")
        )
        self.start()
        self.assert_same_data(is_restored=True)
        self.assert_secrets_work()


class Version2(unittest.TestCase):
    def test_a_registry_of_1_2_takes_the_new_forms_once_it_is_finalized(self):
        """Its backup then restores them."""
        folder = pathlib.Path(frozen.RELEASES, "1.2")
        registrar = frozen.Registrar(json.loads((folder / "facts.json").read_text())["time"])
        self.addCleanup(registrar.unpack(folder).start().stop)
        registrar.ctl("wait")
        key, numbers = (folder / "losing.key").read_text(), ("+12015550101", "+12015550199")
        route = registrar.show(numbers[0])["uri"]
        with registrar.same_time():
            stock_forms.assert_refused(self, registrar, key, *numbers)
            self.assertIn("version is 2", registrar.ctl("upgrade", "--finalize").stdout)
            stock_forms.write(self, registrar, key, *numbers)
        backups = f"{registrar.directory}/backups"
        registrar.ctl("backup", backups)
        registrar.stop()

        restored = frozen.Registrar(registrar.now() + 1)
        private_key = (folder / "backup.key").read_text()
        restored.ctl("backup", "restore", backups, "--private-key", "-", input=private_key)
        self.addCleanup(restored.start().stop)
        restored.ctl("wait")
        stock_forms.assert_written(self, restored, *numbers)
        restored.ctl("unset", numbers[0], "suspended")
        self.assertEqual(restored.show(numbers[0])["uri"], route)


class SavedCopy(unittest.TestCase):
    """An upgraded secondary serves the copy that it saved before, and does not fetch the zone
    again. frozen.COPY is a copy of the registry in frozen.COPIED_RELEASE."""

    def test_it_is_served_and_continued(self):
        if struct.calcsize("P") != 8 or sys.byteorder != "little":
            self.skipTest("the frozen copy is that of a 64-bit little-endian machine")
        folder = frozen.COPIED_RELEASE
        registrar, secondary = frozen.copied_registry()
        self.addCleanup(registrar.stop)
        names = {line.split()[0] for line in (folder / "axfr.txt").read_text().splitlines()}
        numbers = re.findall(r"\+(\d+)", (folder / "export.csv").read_text())
        names = sorted(name[:-1] for name in names) + secondary_fixture.names_around(numbers)
        queries = secondary_fixture.queries_for(names)
        os.mkdir(secondary.state, 0o700)
        pathlib.Path(secondary.file).write_bytes(lzma.decompress(frozen.COPY.read_bytes()))

        self.addCleanup(secondary.start(registrar.env).stop)
        secondary.check_same(registrar, queries)
        facts = json.loads((folder / "facts.json").read_text())
        for key, *words in (
            ("losing", "port", "approve", facts["pending"]),
            ("gaining", "port", "activate", facts["confirmed"]),
            ("losing", "reinstate", facts["aging"]),
            ("losing", "release", facts["pin"][0]),
        ):
            registrar.remote(folder / f"{key}.key", *words)
            secondary.check_same(registrar, queries)
        self.assertEqual(secondary.events("copy-(damaged|loaded)"), [])


# A class for each folder, such as Release_1_0
for path in pathlib.Path(frozen.RELEASES).glob("[0-9]*"):
    title = "Release_" + path.name.replace(".", "_")
    globals()[title] = type(title, (Release, unittest.TestCase), {"folder": path})
