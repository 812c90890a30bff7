"""Regulators' real files. Their licenses are not known, so they are not part of
the sources. The tests are skipped unless the files are in $PLAN_SAMPLES, by
default ../shared/plans/samples. Its answers.csv has right answers."""

import concurrent.futures
import csv
import os
import pathlib
import unittest

import api
import bed
import wire
from numbers_bed import convert

SAMPLES = pathlib.Path(os.environ.get(
    "PLAN_SAMPLES", f"{bed.Options.top}/../shared/plans/samples"))
AVAILABLE = {"Available", "Free", "LEDIG"}
TXT = 16


def attributes(registrar, numbers):
    """{number: its TXT attributes}, by DNS."""
    answers = wire.ask_many(registrar.address, [
        wire.query(wire.owner_of(number, bed.ZONE), TXT) for number in numbers])
    return {number: dict(b"".join(wire.txt_strings(record[3])).decode()
                         .split("=", 1) for record in wire.gist(answer)[2])
            for number, answer in zip(numbers, answers)}


def holders(registrar, numbers):
    """{number: OCN} of those that have one."""
    return {number: values["ocn"] for number, values in
            attributes(registrar, numbers).items() if "ocn" in values}


def edges(plan):
    """The numbers on both sides of each end of a row; all have 11 digits."""
    for row in csv.DictReader(plan.splitlines()):
        ends = row["number"].rstrip("*").split("..")
        first, last = int(ends[0].ljust(11, "0")), int(ends[-1].ljust(11, "9"))
        yield from map(str, (first - 1, first, last, last + 1))


def sync(registrar, plan, *options, expect=0):
    return registrar.ctl("import", "-", "--format", "csv", "--sync", "plan",
                         *options, input=plan, encoding="utf-8", expect=expect)


@bed.slow
class RealPlans(unittest.TestCase):
    def setUp(self):
        if not SAMPLES.is_dir():
            self.skipTest(f"there is no {SAMPLES}")
        self.directory = pathlib.Path(bed.scratch())

    def plan(self, path):
        return convert(path.name[:2], path,
                       "--ids", self.directory / "ids").stdout

    def registry(self, plan):
        registrar = bed.Registrar()
        registrar.init()
        self.addCleanup(registrar.start().stop)
        sync(registrar, plan)
        return registrar

    def check_answer(self, registrar, row):
        number = row["number"]
        by_dns = attributes(registrar, [number])[number]
        by_api = api.Client(registrar).get(f"/v1/numbers/{number}")
        carrier = by_api.get("carrier", {})
        self.assertEqual(by_dns.get("ocn"), carrier.get("ocn"), row)
        if row["status"] in AVAILABLE:
            self.assertEqual((by_api["status"], by_dns), ("unallocated", {}))
        elif not row["carrier"] or row["status"] == "BLOKKERT":
            self.assertEqual((by_api["status"], by_dns),
                             ("reserved", {"reserved": row["status"]}))
        elif row["carrier_id"]:
            self.assertEqual(carrier.get("ocn"), row["carrier_id"], row)
        else:
            self.assertEqual(carrier.get("name"), row["carrier"], row)

    def test_answers_are_right_by_dns_and_by_the_api(self):
        with open(SAMPLES / "answers.csv", encoding="utf-8") as text:
            rows = [row for row in csv.DictReader(text)
                    if row["file"][:2] in ("ca", "uk", "fr", "ru", "no")]
        self.assertGreater(len(rows), 400)
        for name in sorted({row["file"] for row in rows}):
            with self.subTest(name):
                plan = self.plan(SAMPLES / name)
                registrar = self.registry(plan)
                for row in rows:
                    if row["file"] == name:
                        self.check_answer(registrar, row)
                sync(registrar, plan, "--dry-run")  # finds no difference
                registrar.stop()

    def sync_while_asking(self, registrar, plan, numbers):
        """None of the numbers may be without a holder at any time."""
        with concurrent.futures.ThreadPoolExecutor() as pool:
            running = pool.submit(sync, registrar, plan, "--force")
            while not running.done():
                self.assertEqual(set(holders(registrar, numbers)), set(numbers))
            running.result()

    def follow(self, form):
        """Each version of a list gives the holders that it gives alone, except
        for the ports that were made before it."""
        plans = [self.plan(path) for path in sorted(SAMPLES.glob(f"{form}-*"))]
        self.assertGreater(len(plans), 1)
        numbers = sorted({number for plan in plans for number in edges(plan)})
        registrar = self.registry(plans[0])
        ports = {}
        for old, plan in zip(plans, plans[1:]):
            before = holders(registrar, numbers)
            alone = holders(self.registry(plan), numbers)
            moving = [one for one in before if before[one] != alone.get(one)]
            self.assertTrue(moving)
            ports.update(dict.fromkeys(moving[::5] + [*before][::50], "GAINER"))
            registrar.ctl("import", "-", "--format", "csv", "--take-over",
                          input="number,ocn\n" +
                          "".join(f"{one},GAINER\n" for one in ports))
            # the fewer numbers, the more often each is asked for
            touched = set(edges(old)) ^ set(edges(plan)) | set(moving)
            self.sync_while_asking(registrar, plan,
                                   sorted(touched & set(before) & set(alone)))
            self.assertEqual(set(holders(registrar, numbers).items()),
                             set({**alone, **ports}.items()))
            sync(registrar, plan, "--dry-run")

    def test_russia_is_followed(self):
        self.follow("ru")

    def test_canada_is_followed(self):
        self.follow("ca")

    def test_half_a_file_is_refused(self):
        path = min(SAMPLES.glob("ru-*"))
        plan = self.plan(path)
        registrar = self.registry(plan)
        published = path.read_bytes()
        middle = published.index(b"\n", len(published) // 2)
        half = self.directory / "ru-half"
        half.write_bytes(published[:middle - 1])  # inside a tax number
        self.assertEqual(convert("ru", half, expect=1).stdout, "")
        half.write_bytes(published[:middle + 1])  # between two rows
        self.assertIn("--force",
                      sync(registrar, self.plan(half), expect=1).stderr)
        sync(registrar, plan[:len(plan) // 2].rstrip("\n"), "--force", expect=1)
        sync(registrar, plan, "--dry-run")  # nothing has changed
