"""kill -9 during and after an import loses nothing that was answered and
leaves nothing that was not asked for."""

import os
import random
import subprocess
import unittest

from fixtures import fixture, numbers_fixture as numbers
from fixtures.numbers_fixture import rows_of

KILLS = 3  # during the import


def started_with_file(rows):
    """(a new registrar that runs, the path of a file with these rows)"""
    registrar = fixture.Registrar()
    path = os.path.join(registrar.directory, "numbers.csv")
    with open(path, "w") as out:
        out.write(numbers.CSV_HEADER)
        out.writelines(rows)
    registrar.init("--ns", "ns1=127.0.0.1")
    registrar.start()
    return registrar, path


@fixture.slow
class Crash(unittest.TestCase):
    def import_killed(self, registrar, path, delay_s):
        """Start an import, kill the registrar in the middle of it."""
        before = registrar.status()["slot_applied"]  # the next is the barrier's
        client = subprocess.Popen(
            [
                fixture.program("e164ctl"),
                "--config",
                registrar.config,
                "import",
                "--keep-going",
                path,
            ],
            stdout=subprocess.DEVNULL,
            stderr=subprocess.PIPE,
        )
        try:
            fixture.until(
                "the import begins",
                lambda: client.poll() is not None
                or registrar.status()["slot_applied"] > before + 1,
                fixture.BULK_PATIENCE,
            )
            try:
                client.wait(delay_s)
            except subprocess.TimeoutExpired:
                pass
            registrar.kill()
            _, errors = client.communicate(timeout=fixture.PATIENCE)
        finally:
            if client.poll() is None:
                client.kill()
                client.wait()
        return client.returncode, errors.decode()

    def test_killed_during_and_after_import(self):
        # Either import takes many slots, and lasts several times as long as the delay of a kill.
        count, longest_delay_s = (1_000_000, 0.5) if fixture.Options.is_long else (20_000, 0.03)
        rng = random.Random(count)
        registrar, path = started_with_file(numbers.generate(count, 7))
        export = os.path.join(registrar.directory, "export.csv")
        wanted = rows_of(path)
        interrupted = 0
        for _ in range(KILLS):
            code, errors = self.import_killed(registrar, path, rng.random() * longest_delay_s)
            if code != 0:
                interrupted += 1
                self.assertIn(code, (1, 3, 4), errors)
                self.assertNotEqual(errors.strip(), "")
            registrar.start()
            found = rows_of(registrar.export("csv", export))
            if code == 0:
                self.assertEqual(found, wanted)
            for number, fields in found.items():
                self.assertEqual(fields, wanted.get(number), number)
        self.assertGreater(interrupted, 0, "no import was interrupted")
        registrar.ctl("import", path, timeout=fixture.BULK_PATIENCE)
        registrar.kill()
        registrar.start()
        found = rows_of(registrar.export("csv", export))
        self.assertEqual(len(found), count)
        self.assertEqual(found, wanted)
        registrar.stop()
        registrar.start()
        self.assertEqual(rows_of(registrar.export("csv", export)), wanted)
        registrar.stop()

    def test_killed_with_image_written_during_import(self):
        """The image from that file and the journal has every row that was
        served before the kill, and is the one that the store gives."""
        # ZONE_CACHE_SLACK_LEN makes a new file due after about 25,000 rows.
        count = 200_000 if fixture.Options.is_long else 36_000
        registrar, path = started_with_file(sorted(numbers.generate(count, 8)))
        export = os.path.join(registrar.directory, "export.csv")
        image = os.path.join(registrar.state, "image")
        wanted = rows_of(path)
        client = fixture.spawn(
            [
                fixture.program("e164ctl"),
                "--config",
                registrar.config,
                "import",
                "--keep-going",
                path,
            ],
            os.path.join(registrar.directory, "import.log"),
        )
        fixture.until(
            "half of the import",
            lambda: registrar.status()["numbers"] > count // 2,
            fixture.BULK_PATIENCE,
        )
        fixture.until(
            "an image file with imported rows",
            lambda: os.path.exists(image) and os.path.getsize(image) > 100_000,
            fixture.BULK_PATIENCE,
        )
        served = registrar.status()["numbers"]
        registrar.kill()
        fixture.stop(client)
        registrar.start()
        self.assertNotIn("event=zone-cache-ignored", registrar.log_text())
        found = rows_of(registrar.export("csv", export))
        self.assertGreaterEqual(len(found), served)
        self.assertEqual(registrar.status()["numbers"], len(found))
        for number, fields in found.items():
            self.assertEqual(fields, wanted.get(number), number)
        registrar.stop()
        os.remove(image)
        registrar.start()
        self.assertEqual(rows_of(registrar.export("csv", export)), found)
        registrar.stop()

    def test_killed_while_idle_and_while_starting(self):
        """kill -9 at any moment of a start leaves a state that starts."""
        rng = random.Random(3)
        registrar, path = started_with_file(numbers.generate(2000, 1))
        registrar.ctl("import", path)
        serial = registrar.status()["serial"]
        registrar.kill()
        for _ in range(20):
            registrar.launch()
            try:
                registrar.child.wait(rng.random() / 5)
            except subprocess.TimeoutExpired:
                pass
            registrar.kill()
        registrar.start()
        self.assertEqual(registrar.status()["serial"], serial)
        self.assertEqual(
            len(rows_of(registrar.export("csv", os.path.join(registrar.directory, "out.csv")))),
            2000,
        )
        registrar.stop()

    def test_killed_while_the_store_is_made_again(self):
        """kill -9 while the store is rebuilt from the journal: the next start
        goes on, and in the end everything is there."""
        rng = random.Random(4)
        registrar = fixture.Registrar()
        path = os.path.join(registrar.directory, "numbers.csv")
        with open(path, "w") as out:
            out.write(numbers.CSV_HEADER)
            out.writelines(numbers.generate(4000, 2))
        wanted = rows_of(path)
        registrar.init("--ns", "ns1=127.0.0.1")
        registrar.start()
        registrar.ctl("import", path)
        registrar.kill()
        for turn in range(10):
            records = os.path.join(registrar.state, "store/records.db")
            if turn % 3 == 0 and os.path.exists(records):
                os.remove(records)
            registrar.launch()
            try:
                registrar.child.wait(rng.random() / 3)
            except subprocess.TimeoutExpired:
                pass
            registrar.kill()
        registrar.start()
        self.assertEqual(
            rows_of(registrar.export("csv", os.path.join(registrar.directory, "out.csv"))), wanted
        )
        registrar.stop()

    def test_init_killed(self):
        """kill -9 during init leaves either a complete registrar, or a directory in which init can
        be repeated."""
        rng = random.Random(5)
        for _ in range(8):
            registrar = fixture.Registrar()
            child = fixture.spawn(
                [
                    fixture.program("e164ctl"),
                    "--config",
                    registrar.config,
                    "init",
                    "--zone",
                    fixture.ZONE,
                ],
                registrar.log,
            )
            try:
                child.wait(rng.random() / 4)
            except subprocess.TimeoutExpired:
                child.kill()
            if child.wait() != 0:
                again = registrar.init(expect=None)
                if again.returncode != 0:
                    self.assertIn("already", again.stderr)
            registrar.start()
            self.assertEqual(registrar.status()["slot_applied"], 1)
            registrar.stop()

    def test_killed_while_keys_are_made(self):
        """A key that was printed is in force after kill -9."""
        rng = random.Random(6)
        registrar = fixture.Registrar()
        registrar.init("--ns", "ns1=127.0.0.1")
        printed = []
        for turn in range(8):
            registrar.start()
            for i in range(rng.randrange(3)):
                name = f"k{turn}-{i}"
                registrar.ctl("key", "add", name, "--role", "transfer")
                printed.append(name)
            last = fixture.spawn(
                [
                    fixture.program("e164ctl"),
                    "--config",
                    registrar.config,
                    "key",
                    "add",
                    f"l{turn}",
                    "--role",
                    "transfer",
                ],
                registrar.log,
            )
            try:
                last.wait(rng.random() / 20)
            except subprocess.TimeoutExpired:
                pass
            registrar.kill()
            if last.wait(30) == 0:
                printed.append(f"l{turn}")
        registrar.start()
        there = registrar.ctl("key", "list").stdout
        for name in printed:
            self.assertIn(name, there)
        registrar.stop()
