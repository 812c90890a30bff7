"""Whatever the registry prints, it reads back with the same meaning.

Random numbers, ranges and blocks of ten countries go from every output into
every input. SEED chooses other ones.
"""

import csv
import itertools
import json
import os
import pathlib
import random
import re
import unittest
from urllib.parse import quote

from fixtures import api, browser, fixture

SEED = int(os.environ.get("SEED", 1))
# A pool, and the lengths of its numbers. Italian numbers keep their 0, and the
# Russian area code begins like the trunk prefix. The German, Brazilian and
# Indian ones repeat the country code.
POOLS = (
    ("12015", "11"),
    ("44207", "12"),
    ("494921", "12-13"),
    ("3314", "11"),
    ("39066", "11-12"),
    ("7812", "11"),
    ("55553", "12"),
    ("9191", "12"),
    ("8133", "11"),
    ("4202", "12"),
)
# at the start of a line of e164ctl
PRINTED = re.compile(r"^\+?\d(?: ?[\d.+*])*", re.M)


class Country:
    """A registry with one pool. It has a number, a range and a block."""

    def __init__(self, test, pool, digits):
        self.registrar = fixture.Registrar()
        self.registrar.init()
        test.addCleanup(self.registrar.start().stop)
        self.ctl("pool", "open", f"+{pool}", "--digits", digits)
        self.key = self.file(
            "key", self.ctl("key", "add", "k.1510", "--role", "carrier", "--ocn", "1510")
        )
        self.api = api.Client(self.registrar, self.key.read_text())
        self.marks = (f"MARK{n}X" for n in itertools.count())

        rng = random.Random(f"{SEED} {pool}")
        rest = int(rng.choice(digits.split("-"))) - len(pool) - 1
        number, start, block = (
            f"+{pool}{area}{rng.randrange(9 * 10 ** (rest - 1)):0{rest}}"
            for area in rng.sample(range(2, 10), 3)
        )
        # a carry changes more than the last digit
        nines = rng.randrange(rest)
        start = int(start[: len(start) - nines] + "9" * nines)
        span = [f"+{start + i}" for i in range(rng.randint(2, 3))]
        block = block[: -rng.randint(2, 3)] + "*"
        # each item, and what a change to it changes
        self.items = {number: [number], f"{span[0]}..{span[-1]}": span, block: [block]}
        self.area_len = len(pool) + 2
        for item in self.items:
            api.operator(self.registrar).ok(
                "POST", "/v1/numbers", {"numbers": [item], "carrier": "1510"}
            )

    def tried_items(self, turn):
        """Without --long, the countries take turns with the number, the range and the block."""
        items = list(self.items)
        return items if fixture.Options.is_long else [items[turn % len(items)]]

    def ctl(self, *words):
        return self.registrar.ctl(*words).stdout

    def file(self, name, text):
        path = pathlib.Path(self.registrar.directory, name)
        path.write_text(text, encoding="utf-8")
        return path

    def outputs(self, item):
        """By output, the texts that together stand for an item."""
        area = item[: self.area_len]
        path = f"/v1/numbers?prefix={quote(area)}"

        def cells(text):
            return [
                row["number"]
                for row in csv.DictReader(text.splitlines())
                if re.sub(r"\D", "", row["number"]).startswith(area[1:])
            ]

        listed = self.api.get(path)["items"]
        spelled = self.api.get(f"/v1/parse?text={quote(item)}")
        return {
            "API number": [one["number"] for one in listed],
            "API formatted": [one["formatted"] for one in listed],
            "API spelling": spelled["formatted"],
            "API CSV": cells(self.api.get(path, {"Accept": "text/csv"})),
            "export": cells(self.ctl("export", "--format", "csv")),
            "list": PRINTED.findall(self.ctl("list", area)),
            "list as CSV": cells(self.ctl("list", area, "--format", "csv")),
            "show": [
                re.search(r"\+\d(?: ?[\d*])*", self.ctl("show", one))[0] for one in self.items[item]
            ],
        }

    def inputs(self):
        """By input, a function that sets the caller name at a text."""

        def patch(numbers, mark):
            self.api.ok("PATCH", "/v1/numbers", {"numbers": numbers, "cnam": mark})

        def numbers(answer):
            return [one["number"] for one in answer["items"]]

        return {
            "API body": lambda text, mark: patch([text], mark),
            "API filter": lambda text, mark: patch(
                numbers(self.api.get(f"/v1/numbers?range={quote(text)}")), mark
            ),
            "API list": lambda text, mark: patch(
                numbers(self.api.ok("POST", "/v1/parse", {"text": text})), mark
            ),
            "argument": lambda text, mark: self.ctl("set", text, f"cnam={mark}"),
            "words": lambda text, mark: self.ctl("set", *text.split(), f"cnam={mark}"),
            "--list": lambda text, mark: self.ctl(
                "set", "--list", self.file("list", f"{text}\n"), f"cnam={mark}"
            ),
            "import": lambda text, mark: self.ctl(
                "import", "--assignments", self.file("in.csv", f"number,cnam\n{text},{mark}\n")
            ),
        }

    def changed_by(self, write, texts):
        mark = next(self.marks)
        for text in texts:
            write(text, mark)
        return [one["number"] for one in self.api.get(f"/v1/numbers?q={mark}")["items"]]


class ReadBackTest(unittest.TestCase):
    def check(self, country, item, outputs, inputs):
        distinct = {tuple(texts): name for name, texts in outputs.items()}
        for (texts, output), name in itertools.product(distinct.items(), inputs):
            with self.subTest(seed=SEED, output=output, input=name, texts=texts):
                self.assertEqual(country.changed_by(inputs[name], texts), country.items[item])


class Programs(ReadBackTest):
    @fixture.slow
    def test_every_output_goes_through_every_input(self):
        for turn, pool in enumerate(POOLS):
            country = Country(self, *pool)
            for item in country.tried_items(turn):
                self.check(country, item, country.outputs(item), country.inputs())
            self.doCleanups()

    def test_columns_of_a_table_are_never_numbers(self):
        items = Country(self, *POOLS[0]).api.ok(
            "POST",
            "/v1/parse?country=US",
            {
                "text": "201 555 0100 4938217730\n2015550101\tAcme, Inc.\t+12015550102",
                "table": True,
            },
        )["items"]
        self.assertEqual(
            [(one["number"], *one["cells"]) for one in items],
            [("+12015550100", "4938217730"), ("+12015550101", "Acme, Inc.", "+12015550102")],
        )


@fixture.slow
class Console(ReadBackTest):
    @classmethod
    def setUpClass(cls):
        cls.page = browser.Page()
        cls.addClassCleanup(cls.page.close)

    def field(self, country, expression):
        """An input that reads `text` as the console's forms do."""

        def write(text, mark):
            country.inputs()["API body"](
                self.page.run(
                    f"""import('/console/model/number-format.js').then(
                    async (m, text = {json.dumps(text)}) => {expression})"""
                ),
                mark,
            )

        return write

    def test_console_reads_every_output_and_every_input_reads_the_console(self):
        page = self.page
        for turn, pool in enumerate(POOLS if fixture.Options.is_long else POOLS[::2]):
            country = Country(self, *pool)
            page.go(f"{country.registrar.url}/#/numbers")
            page.choose_file(str(country.key))
            page.sees("numbers and blocks")
            rows = page.run(
                """[r0, r1, r2].map(row =>
                row.querySelector('.tel').textContent)"""
            )
            fields = {
                "field": self.field(country, "m.parse(text)"),
                "pasted list": self.field(country, "(await m.parseList(text))[0].number"),
            }
            for item in country.tried_items(turn):
                row = rows[sorted(country.items).index(item)]
                # other programs add marks of direction, and change the blanks
                copied = "\u2066" + row.replace(" ", "\u202f") + "\u2069"
                self.check(country, item, {"console": [row]}, country.inputs() | fields)
                self.check(country, item, country.outputs(item) | {"copied": [copied]}, fields)
            page.go("about:blank")
            self.doCleanups()
