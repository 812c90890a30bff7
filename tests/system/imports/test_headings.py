"""No cell is dropped or reinterpreted in silence, and a date has the same spellings everywhere."""

import csv
import io
import itertools
import pathlib
import re
import unittest
import urllib.parse

from fixtures import api, fixture

SOURCE = pathlib.Path(__file__).resolve().parents[3] / "src"
KINDS = "plain", "ocn", "carrier", "sync", "sheet"

# For each heading, two cells that mean different things. N stands for the digits of the block.
CELLS = {
    "number_last": ("+N0100", "+N0101"),
    "block_first": ("+N0100", "+N0000"),
    "block_last": ("+N0199", "+N0299"),
    "action": ("set", "delete"),
    "ocn": ("A", "B"),
    "carrier": ("Alpha", "Beta"),
    "from": ("A", "Verizon"),
    "since": ("", "2099-01-01"),
    "reserved": ("", "No"),
    "digits": ("", "4"),
    "origin": ("", "Native"),
    "route": ("sip:a@one.example", "sip:a@two.example"),
    "route_host": ("one.example", "two.example"),
    "backup_route": ("sip:b@one.example", "sip:b@two.example"),
    "lrn": ("+N0001", "+N0002"),
    "cnam": ("ONE", "TWO"),
    "otc": ("ONE", "TWO"),
    "line_type": ("fixed", "mobile"),
    "assignee": ("Ann", "Bob"),
    "zip": ("07307", "07308"),
    "location": ("1 Main St", "2 Main St"),
    "coordinates": ("40.5, -74.5", "41.5, -74.5"),
    "contact": ("ann@example.net", "bob@example.net"),
    "note": ("one", "two"),
    "naptr": ("", '10 10 "u" "E2U+email:mailto" "!^.*$!mailto:a@example.net!" .'),
    "certificate": ("https://one.example/a.pem", "https://two.example/a.pem"),
    "locality": ("", "Newark"),
    "inherit": ("table", "defaults"),
    "suspended": ("", "yes"),
    "my-account": ("one", "two"),
    "x-tag": ("one", "two"),
}


class Headings(unittest.TestCase):
    blocks = (f"1201{exchange}" for exchange in itertools.count(220) if exchange % 100 != 11)

    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar()
        cls.registrar.init_as_copy("--country", "US")
        cls.addClassCleanup(cls.registrar.start().stop)
        cls.ctl = cls.registrar.ctl
        cls.boss = api.operator(cls.registrar)
        cls.boss.load("", "number,ocn,carrier\n+1202555*,A,Alpha\n+1203555*,B,Beta\n")
        key = cls.ctl("key", "add", "k.a", "--role", "carrier", "--ocn", "A").stdout
        cls.alpha = api.Client(cls.registrar, key)

    def setUp(self):
        self.new_block()

    def new_block(self):
        self.block = block = next(self.blocks)
        self.assertEqual(self.send(f"number,ocn,route\n+{block}*,A,sip:x@a.example\n"), "")

    def send(self, text, kind="plain", query="", confirms=True):
        """Import a file, and return its errors."""
        query += {
            "ocn": "&ocn=A",
            "sync": f"&ocn=A&sync=list{self.block}&subscriber=same",
            "sheet": "&ocn=A&sheet=true&subscriber=same",
        }.get(kind, "")
        client = self.alpha if kind == "carrier" else self.boss
        lines = client.load(query.strip("&"), text, confirms)
        errors = [line for line in lines if line["type"] == "error" or line.get("code") == "kept"]
        return " ".join(str(line) for line in errors) or "not due" * lines[-1].get("not_due", 0)

    def export(self):
        return self.boss.ok("GET", f"/v1/numbers?prefix={self.block}", None, {"Accept": "text/csv"})

    def holder(self, digits):
        return self.boss.get(f"/v1/numbers/+{digits}").get("carrier", {}).get("ocn")

    def test_every_heading_has_its_cells(self):
        """A new column or value must join the next test."""
        header = (SOURCE / "csv/csv_header.c").read_text()
        names = set(re.findall(r'\[CSV_\w+\] = "(\w+)"', header))
        rows = re.findall(
            r'(?ms)^(ATTRIBUTE|RECORD_VALUE)\([^"]*"([\w-]+)"(.*?)"',
            (SOURCE / "model/attribute.def").read_text(),
        )
        names |= {name for sort, name, rest in rows if "CLIENT_VALUE" in sort + rest}
        names |= {name for sort, name, _ in rows if sort == "RECORD_VALUE"}
        self.assertEqual(names - set(CELLS), {"number", "my-", "x-"})

    def file_with(self, kind, heading, cell):
        row = {"number": "+N0100", "route": "sip:x@pbx.example"}
        if heading.startswith("block_"):
            row |= {"number": "", "block_first": "+N0100", "block_last": "+N0199"}
        if heading == "route_host":
            del row["route"]
        row[heading] = cell
        out = io.StringIO()
        writer = csv.DictWriter(out, row, lineterminator="\n")
        writer.writeheader()
        if kind == "sheet":
            writer.writerow({"number": "+N*"})
        writer.writerow(row)
        return out.getvalue().replace("+N", f"+{self.block}")

    def test_a_changed_cell_changes_the_registry_or_is_refused(self):
        for kind, (heading, cells) in itertools.product(KINDS, CELLS.items()):
            if (kind, heading) == ("sync", "since"):
                continue  # a row that is in effect already has nothing to wait for
            with self.subTest(kind=kind, heading=heading):
                self.new_block()
                first, second = (self.file_with(kind, heading, cell) for cell in cells)
                self.assertEqual(bool(said := self.send(first, kind)), heading == "suspended", said)
                before = self.export()
                if not self.send(second, kind):
                    self.assertNotEqual(self.export(), before)

    def test_an_unknown_word_is_not_taken_for_a_carrier(self):
        for heading in "From", "Origin":
            said = self.send(f"number,{heading}\n+12075550100,Native\n", "ocn")
            self.assertIn("no carrier has this code", said)

    def test_carrier_without_ocn_must_name_the_holder(self):
        for kind, (head, row) in itertools.product(
            ("plain", "ocn", "carrier"),
            (("cnam", "0100,X"), ("my-cost", "01*,5"), ("action", "0100,delete")),
        ):
            with self.subTest(kind=kind, head=head):
                text = f"number,{head},Carrier\n+{self.block}{row},"
                self.assertIn("not the name of the holder, A", self.send(text + "Beta\n", kind))
                for name in "ALPHA", "a":
                    self.assertEqual(self.send(f"{text}{name}\n", kind, "dry_run=true"), "")
        self.assertEqual(self.send(f"number,ocn,carrier\n+{self.block}0100,A,Alpha Inc.\n"), "")

    def test_a_new_carrier_has_the_name_of_its_first_row(self):
        text = "number,carrier\n+1204555*,Gamma\n+1204556*,"
        self.assertIn("holder, G", self.send(text + "Delta\n", query="ocn=G"))
        self.assertEqual(self.send(text + "Gamma\n", query="ocn=G"), "")

    def test_yes_and_no_are_no_reasons(self):
        for cell in "No", "YES", "n", "0", "x", "FALSE", "Nein", "Sí", "✓", "2027-03-01":
            self.assertIn("not yes or no", self.send(f"number,Reserved\n+12055550100,{cell}\n"))

    def test_an_export_with_such_a_reason_loads_again(self):
        self.ctl("reserve", f"+{self.block}0100", "--reason", "yes", "--force")
        before = self.export()
        self.assertEqual(self.send(self.ctl("export", f"+{self.block}").stdout), "")
        self.assertEqual(self.export(), before)

    def test_reserving_a_part_of_a_held_block_asks_first(self):
        number = self.block + "0100"
        text = f"number,reserved\n+{number},Acme Inc.\n"
        for kind in "plain", "sync":
            self.assertIn("as part of a block", self.send(text, kind, confirms=False))
        self.assertEqual(self.holder(number), "A")
        self.assertEqual(self.send(text, query="force=true"), "")
        self.assertEqual(self.send(f"number,reserved,from\n+{self.block}02*,tests,A\n"), "")
        self.assertEqual({self.holder(number), self.holder(self.block + "0200")}, {None})
        self.assertEqual(self.send("number,ocn,reserved\n+1206555*,A,\n+12065550100,,tests\n"), "")

    def test_an_inventory_does_not_publish_for_whom_a_number_is_reserved(self):
        text = "Number,Customer,Route,Reserved\n+12185550110,Old,sip:a@pbx.example,\n"
        text += "+12185550111,,,Jane Doe\n"
        for kind in "plain", "ocn", "sheet":
            with self.subTest(kind):
                self.assertIn("'my-reserved'", self.send(text, kind, confirms=False))
        self.assertNotIn("Jane", str(self.boss.get("/v1/numbers/+12185550111")))
        text = "number,ocn,reserved\n+12185550112,,Jane Doe\n"
        self.assertIn("'my-reserved'", self.send(text, "sheet", confirms=False))
        self.assertEqual(self.send("number,ocn,route,reserved\n+12185550113,,,tests\n"), "")
        self.assertEqual(self.send("number,route,reserved\n+12185550114,,tests\n", "sync"), "")

    def test_a_row_cannot_both_reserve_a_number_and_name_its_subscriber(self):
        for kind, column in itertools.product(("plain", "sync"), ("customer", "my-account")):
            with self.subTest(kind=kind, column=column):
                said = self.send(f"number,ocn,{column},reserved\n+12175550100,,Ann,tests\n", kind)
                self.assertIn("a reserved number has no subscriber", said)

    def test_a_reservation_may_have_a_route(self):
        text = "number,ocn,route,reserved\n+12175550101,,sip:a@pbx.example,tests\n"
        self.assertEqual(self.send(text), "")

    def test_only_a_row_with_its_own_carrier_overrides_a_reservation_unasked(self):
        self.ctl("reserve", "+12195550111", "+12195550112", "+1219911*", "--reason", "tests")
        for number, query in ("12195550111", "force=true"), ("12199110000", "take_over=true"):
            with self.subTest(number):
                text = f"Number,Customer,Route\n+{number},Bob,sip:b@pbx.example\n"
                self.assertIn("is reserved (tests)", self.send(text, "ocn"))
                self.assertIsNone(self.holder(number))
                self.assertEqual(self.send(text, "ocn", query), "")
                self.assertEqual(self.holder(number), "A")
        self.assertIn("is reserved (tests)", self.send("number\n+12199111*\n", "ocn"))
        self.assertEqual(self.send("number,ocn\n+12195550112,A\n+12199110001,A\n"), "")
        self.assertEqual({self.holder("12195550112"), self.holder("12199110001")}, {"A"})

    def test_a_refusal_names_its_cause(self):
        text = f"Number,ocn\n+{self.block}0100,River Cable\n"
        self.assertIn("no carrier has this name", self.send(text))
        said = self.send(text, query="column=" + urllib.parse.quote("*=ignore"))
        self.assertIn("Number=number", said)

    def test_an_invoice_may_have_prices_but_no_ranges(self):
        number = f"+{self.block}0101"
        self.assertEqual(self.send(f"number,ocn\n{number},A\n"), "")
        path = pathlib.Path(self.registrar.directory, "invoice.csv")
        for cell, code in ("25", 0), ("20270104", 0), (f"+{self.block}0109", 2):
            path.write_text(f"Number,Other\n{number},{cell}\n")
            self.ctl(
                "report",
                f"+{self.block}",
                "--ocn",
                "A",
                "--status",
                "assigned",
                "--compare",
                path,
                expect=code,
            )

    def test_a_national_block_contains_its_numbers_or_is_refused(self):
        for country, text, block in (
            ("AR", "011 15 2345*", None),
            ("BR", "0 21 11 2345*", None),
            ("AR", "011 2345*", "+54112345*"),
            ("BR", "011 2345*", "+55112345*"),
            ("GB", "020*", "+4420*"),
            ("DE", "030 12*", "+493012*"),
            ("IT", "06 12*", "+390612*"),
            ("US", "201 555*", "+1201555*"),
        ):
            query = urllib.parse.urlencode({"country": country, "text": text})
            answer = self.boss.call("GET", f"/v1/parse?{query}").body
            self.assertEqual(answer.get("numbers", [None]), [block], text)

    def test_dates_have_the_spellings_of_a_file(self):
        pool = f"+{self.block}"
        self.ctl("pool", "close", pool, "--holidays", "24.12.2097,December 25, 2097, 2097/12/31")
        (days,) = (p["holidays"] for p in self.boss.get("/v1/pools")["items"] if p.get("holidays"))
        self.assertEqual(days, ["2097-12-24", "2097-12-25", "2097-12-31"])
        done = self.ctl("pool", "close", pool, "--holidays", "03/04/2097", expect=1)
        self.assertIn("the day could come first", done.stderr)

        def answers(day):
            quoted = urllib.parse.quote(day)
            key = {"name": f"k{next(self.blocks)}", "role": "reader", "expires": day}
            quote = {"reserved_for": "Q", "reserved_until": day}
            self.boss.ok("PATCH", f"/v1/numbers/{pool}0500", quote)
            return (
                self.boss.ok("POST", "/v1/keys", key)["expires"],
                self.boss.get(f"/v1/numbers/{pool}0500")["reserved_until"],
                self.boss.get(f"/v1/events?since={quoted}")["items"],
                self.ctl("report", "activity", "--until", day, "--tz", "America/Denver").stdout,
                self.ctl("history", pool + "*", "--since", day).stdout,
                self.boss.get(f"/v1/numbers/{pool}0500?at={quoted.replace('2097', '2020')}"),
            )

        expected = answers("2097-12-24")
        for day in "24.12.2097", "12/24/2097":
            self.assertEqual(answers(day), expected)
        for day, words in ("03/04/2097", "could come first"), ("2097-12-24 00:00", "a zone"):
            self.assertIn(words, self.ctl("history", "--until", day, expect=2).stderr)
