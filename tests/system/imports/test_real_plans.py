"""Regulators' real files. Their licenses are not known, so they are not part of
the sources. The tests are skipped unless the files are in $PLAN_SAMPLES. Its
folders samples and more-samples each have the right answers in answers.csv."""

import concurrent.futures
import csv
import datetime
import os
import pathlib
import re
import time
import unittest
import unittest.mock

from fixtures import api, fixture, hosts, wire
from fixtures.numbers_fixture import convert, convert_in_process

PLANS = pathlib.Path(os.environ.get("PLAN_SAMPLES", "$PLAN_SAMPLES"))
SAMPLES = PLANS / "samples"
AVAILABLE = {"Available", "Free", "LEDIG"}
TXT = 16


def attributes(registrar, numbers):
    """{number: its TXT attributes}, by DNS."""
    answers = wire.ask_many(
        registrar.address,
        [wire.query(wire.owner_of(number, fixture.ZONE), TXT) for number in numbers],
    )
    return {
        number: dict(
            b"".join(wire.txt_strings(record[3])).decode().split("=", 1)
            for record in wire.gist(answer)[2]
        )
        for number, answer in zip(numbers, answers)
    }


def holders(registrar, numbers):
    """{number: OCN} of those that have one."""
    return {
        number: values["ocn"]
        for number, values in attributes(registrar, numbers).items()
        if "ocn" in values
    }


def edges(plan):
    """The numbers on both sides of each end of a row; all have 11 digits."""
    for row in fixture.csv_rows(plan.splitlines()):
        ends = (
            [row["number"].rstrip("*")]
            if row.get("number")
            else [row["block_first"], row["block_last"]]
        )
        ends = [end.removeprefix("+") for end in ends]
        first, last = int(ends[0].ljust(11, "0")), int(ends[-1].ljust(11, "9"))
        yield from map(str, (first - 1, first, last, last + 1))


def as_nanpa_files(path, directory):
    """The US sample is a third party's table. Rewrite it as a file of codes
    and one of blocks: that tests their nesting, but not NANPA's layout."""
    codes = [
        ("State", "NPA-NXX", "Use", "OCN", "Company", "RateCenter", "AssignDate", "EffectiveDate")
    ]
    blocks = [
        ("State", "NPA", "NXX", "X", "Status", "OCN", "Assigned To", "Rate Center", "Date Assigned")
    ]
    for row in csv.DictReader(path.read_text("utf-8").splitlines()):
        rest = "AS", row["ocn"], row["company-name"], row["rc"], ""
        if row["x"] == "A":
            codes.append(("PR", f"{row['npa']}-{row['nxx']}", *rest, ""))
        else:
            blocks.append(("PR", row["npa"], row["nxx"], row["x"], *rest))
    for name, delimiter, rows in ("codes", "\t", codes), ("blocks", ",", blocks):
        with open(directory / name, "w", encoding="utf-8", newline="") as out:
            csv.writer(out, delimiter=delimiter).writerows(rows)
    return directory / "codes", directory / "blocks"


def as_nkom_file(path, directory):
    """The Norwegian sample is a third party's copy of Nkom's list, with other
    columns and no heading. Rewrite it: that tests its rows, but not Nkom's layout."""
    rows = [("Fra", "Til", "Tilbyder", "Status", "Kommentar", "Antall", "Kategori", "Punktkode")]
    for first, last, count, name, status, kind in csv.reader(path.read_text("utf-8").splitlines()):
        rows.append((first, last, name, status.capitalize(), "", count, kind, ""))
    with open(directory / "E164.csv", "w", encoding="utf-8-sig", newline="") as out:
        csv.writer(out).writerows(rows)
    return directory / "E164.csv"


def chosen(folder, names, is_one_per_country):
    """The files to check. Without --long, the smallest stands for all versions of its list, or for
    all lists of its country."""
    if fixture.Options.is_long:
        return sorted(names)
    largest_first = sorted(
        names, key=lambda name: (-sum(path.stat().st_size for path in folder.glob(name)), name)
    )
    kinds = {
        name[:2] if is_one_per_country else re.split(r"-20\d\d", name)[0]: name
        for name in largest_first
    }
    return sorted(kinds.values())


def sync(registrar, plan, *options, expect=0):
    return registrar.ctl(
        "import",
        "-",
        "--format",
        "csv",
        "--sync",
        "plan",
        *options,
        input=plan,
        encoding="utf-8",
        expect=expect,
    )


def confirmed_sync(registrar, plan):
    """The lines of the answer."""
    return api.operator(registrar).load("sync=plan", plan, confirms=True)


@fixture.slow
class RealPlans(unittest.TestCase):
    def setUp(self):
        if not SAMPLES.is_dir():
            self.skipTest(f"there is no {SAMPLES}")
        self.directory = pathlib.Path(fixture.scratch())

    def plan(self, *paths):
        form = paths[0].name[:2]
        if form == "us":
            paths = as_nanpa_files(*paths, self.directory)
        elif form == "no":
            paths = [as_nkom_file(*paths, self.directory)]
        return convert_in_process(form, *paths, "--ids", self.directory / "ids").stdout

    def registry(self, plan, *options):
        registrar = fixture.Registrar()
        registrar.init(*options)
        self.addCleanup(registrar.start().stop)
        sync(registrar, plan)
        return registrar

    def check_answer(self, registrar, row):
        number = row["number"]
        by_dns = attributes(registrar, [number])[number]
        by_api = api.Client(registrar).get(f"/v1/numbers/+{number}")
        carrier = by_api.get("carrier", {})
        self.assertEqual(by_dns.get("ocn"), carrier.get("ocn"), row)
        if row["status"] in AVAILABLE:
            self.assertEqual((by_api["status"], by_dns), ("unallocated", {}))
        elif not (row["carrier"] or row["carrier_id"]) or row["status"] == "BLOKKERT":
            # samples/answers.csv spells two statuses differently
            spellings = {"Libre": "Libre con Portados", "BLOKKERT": "Blokkert"}
            reason = spellings.get(row["status"], row["status"])
            self.assertEqual((by_api["status"], by_dns), ("reserved", {"reserved": reason}))
        elif row["carrier_id"]:
            self.assertEqual(carrier.get("ocn"), row["carrier_id"], row)
        else:
            self.assertEqual(carrier.get("name"), row["carrier"], row)

    def check_answers(self, folder, has_country=False):
        """DNS and the API give the right answers. Japan has no format, because
        its sample is not the regulator's file."""
        with open(folder / "answers.csv", encoding="utf-8") as text:
            rows = [row for row in csv.DictReader(text) if not row["file"].startswith("jp-")]
        self.assertGreater(len(rows), 250)
        for name in chosen(folder, {row["file"] for row in rows}, has_country):
            with self.subTest(name):
                plan = self.plan(*sorted(folder.glob(name)))
                options = ["--country", name[:2].upper()] if has_country else []
                registrar = self.registry(plan, *options)
                for row in rows:
                    if row["file"] == name:
                        self.check_answer(registrar, row)
                sync(registrar, plan, "--dry-run")  # finds no difference
                registrar.stop()

    def test_answers_of_samples(self):
        self.check_answers(SAMPLES)

    def test_answers_of_more_samples(self):
        self.check_answers(PLANS / "more-samples")

    def test_answers_in_a_registry_of_the_plans_country(self):
        for folder in SAMPLES, PLANS / "more-samples":
            self.check_answers(folder, has_country=True)

    def test_a_free_spanish_block_keeps_its_ported_numbers(self):
        plan = self.plan(*PLANS.glob("more-samples/es-libre-*"))
        registrar = self.registry(plan)
        _, first, last, *_ = edges(plan)
        registrar.ctl(
            "import",
            "-",
            "--format",
            "csv",
            "--sync",
            "ports",
            input=f"number,ocn,carrier\n+{first},GAINER,Gainer\n",
        )
        sync(registrar, plan)
        self.assertEqual(holders(registrar, [first, last]), {first: "GAINER"})

    def sync_while_asking(self, registrar, plan, numbers):
        """None of the numbers may be without a holder at any time."""
        with concurrent.futures.ThreadPoolExecutor() as pool:
            running = pool.submit(confirmed_sync, registrar, plan)
            while not running.done():
                self.assertEqual(set(holders(registrar, numbers)), set(numbers))
            self.assertTrue(running.result()[-1]["ok"], running.result()[-10:])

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
            registrar.ctl(
                "import",
                "-",
                "--format",
                "csv",
                "--take-over",
                input="number,ocn\n" + "".join(f"+{one},GAINER\n" for one in ports),
            )
            # the fewer numbers, the more often each is asked for
            touched = set(edges(old)) ^ set(edges(plan)) | set(moving)
            self.sync_while_asking(registrar, plan, sorted(touched & set(before) & set(alone)))
            self.assertEqual(
                set(holders(registrar, numbers).items()), set({**alone, **ports}.items())
            )
            sync(registrar, plan, "--dry-run")

    def test_russia_is_followed(self):
        self.follow("ru")

    def test_canada_is_followed(self):
        self.follow("ca")

    def test_us_codes_move_on_their_day(self):
        """Five versions of NANPA's file, each on its date and on some later days."""
        files = {path.stem[-10:]: path for path in PLANS.glob("us-codes/*.txt")}
        if not files:
            self.skipTest("there is no folder us-codes")
        days = {
            "2021-09-08": {"928400": "2174", "907251": "6010", "509224": None},
            "2021-12-10": {"928400": "2174", "907251": "724J"},
            "2022-01-23": {"928400": "2174"},
            "2022-01-24": {"928400": "965H"},
            "2024-11-02": {"907740": "6872", "907999": "753H", "509224": "483E"},
            "2024-11-11": {"907740": "6872"},
            "2024-11-12": {"907740": "7785"},
            "2025-04-05": {"907740": "7785", "205701": "072F", "907555": None},
            "2026-05-10": {"907999": "321J"},
        }
        clock = hosts.Clock()

        def go_to(day):
            evening = datetime.datetime.fromisoformat(f"{day}T23:00-09:00")
            clock.set(int(evening.timestamp() - time.time()))

        go_to(min(days))
        registrar = fixture.Registrar()
        self.enterContext(unittest.mock.patch.dict(os.environ, clock.env))
        registrar.init()
        self.addCleanup(registrar.start().stop)
        boss = registrar.ctl("key", "add", "boss", "--role", "authority").stdout
        api.Client(registrar, boss).ok("PATCH", "/v1/pools/+1", {"utc_offset": "-09:00"})
        for day, codes in days.items():
            registrar.stop()  # a running one ignores jumps of the clock
            go_to(day)
            registrar.start()
            plan = convert_in_process("us", files[max(one for one in files if one <= day)]).stdout
            lines = confirmed_sync(registrar, plan)  # the excerpts are mostly changes
            self.assertTrue(lines[-1]["ok"], lines)
            found = holders(registrar, [f"1{code}0123" for code in codes])
            self.assertEqual(
                {code: found.get(f"1{code}0123") for code in codes}, codes, f"{day}: {lines}"
            )
            sync(registrar, plan, "--dry-run")

    def test_half_a_file_is_refused(self):
        path = min(SAMPLES.glob("ru-*"))
        plan = self.plan(path)
        registrar = self.registry(plan)
        published = path.read_bytes()
        middle = published.index(b"\n", len(published) // 2)
        half = self.directory / "ru-half"
        half.write_bytes(published[: middle - 1])  # inside a tax number
        self.assertEqual(convert("ru", half, expect=1).stdout, "")
        half.write_bytes(published[: middle + 1])  # between two rows
        self.assertIn("[unconfirmed]", sync(registrar, self.plan(half), expect=1).stderr)
        self.assertFalse(confirmed_sync(registrar, plan[: len(plan) // 2].rstrip("\n"))[-1]["ok"])
        sync(registrar, plan, "--dry-run")  # nothing has changed
