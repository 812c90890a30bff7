"""The CSV form (doc/reference/csv.md): it has the API's values, and importing an export
changes nothing. Also the formats of e164ctl's lists."""

import contextlib
import csv
import io
import json
import os
import pathlib
import subprocess
import termios
import unicodedata
import unittest

from fixtures import api, certificate_fixture, fixture, update_fixture

PEM = certificate_fixture.make("+12025550001")
NAPTRS = [
    '10 20 "u" "E2U+email:mailto" "!^(.*)$!mailto:\\\\1@a.test!" .',
    '100 20 "u" "E2U+sip" "!^.*$!sip:backup@a.test!" .',
]
VALUES = {
    "12025550001": {
        "route": "sip:{last4}@a.test",
        "naptr": NAPTRS,
        "lrn": "+12025550000",
        "cnam": "-",
        "otc": "=1+1",
        "certificate": PEM,
        "x-note": "'@a",
        "x-list": "[1]",
        "assignee": 'Müller, "Jo"',
        "zip": "'1",
        "location": " a;b ",
        "coordinates": [-33.8567844, 151.2152967],
        "contact": ["+12025550009", "jo@a.test"],
    },
    "12025550002": {"route": "none", "certificate": "https://a.test/c.pem"},
    "12025550003": {"assignee": "Only private"},
    "1202555*": {"locality": "Washington", "lrn": "D2701"},
}


def load(registrar, text, *words, expect=0):
    return registrar.ctl("import", "-", "--format", "csv", *words, input=text, expect=expect)


def export(registrar, prefix):
    return registrar.ctl("export", prefix)


def rows(text):
    return [
        {name: value for name, value in row.items() if value}
        for row in csv.DictReader(io.StringIO(text))
    ]


class Form(unittest.TestCase):
    @classmethod
    def running(cls):
        registrar = fixture.Registrar()
        registrar.init()
        registrar.start()
        cls.addClassCleanup(registrar.stop)
        return registrar

    @classmethod
    def setUpClass(cls):
        cls.registrar = cls.running()
        cls.operator = api.operator(cls.registrar)

    def changes_nothing(self, text):
        before = self.registrar.status()["slot_applied"]
        self.assertIn("0 added, 0 changed", load(self.registrar, text).stderr)
        self.assertEqual(self.registrar.status()["slot_applied"], before + 1)  # the barrier's

    def test_example_of_the_reference(self):
        page = pathlib.Path(fixture.Options.top, "doc/reference/csv.md").read_text()
        load(self.registrar, page.split("```csv\n")[1].split("```")[0])
        text = export(self.registrar, "1201").stdout
        self.assertEqual(len(rows(text)), 10)
        self.assertEqual(rows(text)[-1], {"number": "'+1201911*", "reserved": "emergency services"})
        self.changes_nothing(text)
        with open(f"{fixture.Options.top}/doc/reference/attributes.md", encoding="utf-8") as values:
            page += values.read()
        for column in text.split("\n")[0].split(","):
            self.assertIn(f"`{column}`", page)

    def test_every_value_survives_an_export(self):
        load(self.registrar, 'number,ocn,carrier\n1202555*,ACME1,"Acme, Inc."\n')
        for number, values in VALUES.items():
            self.operator.ok("PATCH", f"/v1/numbers/{number}", values)
        done = export(self.registrar, "1202")
        self.assertEqual(done.stderr, "")
        other = self.running()
        load(other, done.stdout)
        for number in VALUES:
            given, copy = (
                api.operator(registrar).get(f"/v1/numbers/{number}")
                for registrar in (self.registrar, other)
            )
            for member in "carrier", *fixture.public(given | copy), *fixture.private(given | copy):
                value = given.get(member)  # an import trims each cell
                self.assertEqual(
                    copy.get(member), value.strip(" ") if isinstance(value, str) else value
                )
        self.changes_nothing(done.stdout)

    def test_numbers_mean_the_same_after_an_export(self):
        load(
            self.registrar,
            """number,block_first,block_last,ocn,digits,cnam,reserved
,49301000008,49301000199,A,,,
,49301000200,49301000200,,,,test
,49301000300,49301000300,A,11-13,EDGE,
49301000009,,,B,,,
49301000300,,,A,,OWN,
4930100011*,,,,,ENTRY,
4930100012*,,,A,,,
49301000130*,,,,,JOINED,
49302*,,,A,9-12,,
+493020002*,,,,,JOINED,
+493020001,,,B,,,
493020001*,,,,,EXTENSIONS,
+4930200012,,,,,DESK,
49303000001,,,A,,,
49303000002,,,A,,,
""",
        )
        load(self.registrar, "number,ocn,from\n49303000002,B,A\n")
        load(self.registrar, "number,ocn\n49303000003,B\n", "--sync", "ports")

        def meaning(registrar):
            items = api.operator(registrar).get("/v1/numbers?prefix=49&limit=100")["items"]
            return {
                item["number"]: [
                    item.get(name)
                    for name in (
                        "status",
                        "kind",
                        "digits",
                        "ported",
                        "extension_of",
                        *sorted(fixture.public(item)),
                        "carrier",
                        "allocation",
                    )
                ]
                for item in items
            }

        wanted = meaning(self.registrar)
        self.assertEqual(wanted["+49301000130*"][1], "entry")
        self.assertEqual(len({values[1] for values in wanted.values()} - {None}), 4)
        for form in "csv", "zone":
            with self.subTest(form):
                text = self.registrar.ctl("export", "49", "--format", form).stdout
                other = self.running()
                other.ctl("import", "-", "--format", form, input=text)
                self.assertEqual(meaning(other), wanted)
                self.assertEqual(other.ctl("export", "49", "--format", form).stdout, text)
                self.assertIn(
                    "0 added, 0 changed, 0 ported",
                    self.registrar.ctl("import", "-", "--format", form, input=text).stderr,
                )
        key = self.registrar.ctl("key", "add", "k.a", "--role", "carrier", "--ocn", "A")
        text = self.registrar.ctl("export", "--format", "csv", "--ocn", "A").stdout
        lines = api.Client(self.registrar, key.stdout).ok(
            "POST", "/v1/imports", text, {"Content-Type": "text/csv"}
        )
        self.assertEqual(lines[-1]["unchanged"], len(rows(text)), lines)

    def test_inexact_values_are_left_out_and_counted(self):
        """Importing them would replace the records with others."""
        load(self.registrar, "number,ocn,route\n12035550001,1111,sip:a@a.test\n")
        name = "1.0.0.0.5.5.5.3.0.2.1"
        update = update_fixture.message(update_fixture.authority(self.registrar))
        for scope in ("1111", "+12035550001"):
            update.add(
                name, 300, "CERT", certificate_fixture.record(certificate_fixture.make(scope))
            )
        update.add(name, 300, "TXT", "x-empty=")
        update.add(name + ".w", 300, "LOC", "40 30 N 74 15 W 120m")
        self.assertEqual(update_fixture.send(self.registrar.address, update).rcode, "NOERROR")
        done = export(self.registrar, "1203")
        self.assertIn(" 4 records", done.stderr)
        self.assertEqual(list(rows(done.stdout)[0]), ["number", "ocn", "route", "carrier"])
        self.changes_nothing(done.stdout)

    def test_what_a_spreadsheet_would_change_has_an_apostrophe(self):
        changed = [
            "=1+1",
            " =1",
            "+1201",
            "-",
            "@a",
            "0210",
            "442079460123",
            "1E23",
            "1.50",
            "1,5",
            "10-13",
            "2026-01-31",
            "3/4",
            "9:30 pm",
            "MAY 1",
            "Sept2",
            "(5)",
            "5%",
            "true",
            "'007",
            "''=1",
        ]
        kept = [
            "0",
            "12015550123",
            "123E",
            "E5",
            "D2701",
            "May",
            "1 Main St",
            "Mayor 1",
            "'s-Hertogenbosch",
            "'1",
            "'",
            "a=b",
            'a,"b"',
        ]
        values = {f"x-{i}": text for i, text in enumerate(changed + kept)}
        load(self.registrar, "number,ocn,digits\n44207946*,0123,12-13\n442079460123,0123,\n")
        self.operator.ok("PATCH", "/v1/numbers/+442079460123", values)
        text = export(self.registrar, "+44").stdout
        block, number = rows(text)
        self.assertEqual(
            (block["ocn"], block["digits"], number["number"]), ("'0123", "'12-13", "'+442079460123")
        )
        self.assertEqual([number[name] for name in values], ["'" + one for one in changed] + kept)
        self.changes_nothing(text)

    def test_no_formula_appears_if_a_spreadsheet_splits_at_semicolons(self):
        """It does so where the comma is the decimal point, and then ignores the quotes."""
        written = {
            "a;=1+1;": "a;'=1+1;",
            "=1; +2;-3;@4": "'=1;' +2;'-3;'@4",
            'a;"=1': "a;'\"=1",
            "a;'=1": "a;''=1",
            "a;'b;c=1;": "a;'b;c=1;",
        }
        values = {f"x-{i}": text for i, text in enumerate(written)}
        load(self.registrar, "number,ocn\n33123456789,1111\n")
        self.operator.ok("PATCH", "/v1/numbers/+33123456789", values)
        text = export(self.registrar, "+33").stdout
        self.assertEqual([rows(text)[0][name] for name in values], list(written.values()))
        self.changes_nothing(text)

    def test_unknown_column_is_an_error(self):
        done = load(
            self.registrar, "number,ocn,cname\n12045550001,1111,A\n", "--keep-going", expect=1
        )
        self.assertIn(":1:12: unknown column 'cname'", done.stderr)
        self.assertEqual(rows(export(self.registrar, "1204").stdout), [])


class Lists(unittest.TestCase):
    ROUTE = "sip:{number}@a-session-border-controller.with-a-long-name.test"

    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar()
        cls.registrar.init()
        cls.registrar.start()
        cls.addClassCleanup(cls.registrar.stop)
        cls.ctl = cls.registrar.ctl
        cls.ctl("pool", "open", "1201", "--digits", "11")
        load(
            cls.registrar,
            f"""number,ocn,carrier,route,assignee,reserved
12015550001,0123,=A(),{cls.ROUTE},=B(),
12015550002,0123,,{cls.ROUTE},=B(),
12015550004,0123,,{cls.ROUTE},{"東京" * 15},
1201911*,,,,,=C()
""",
        )

    def test_every_list_has_three_formats(self):
        for command in (
            "list",
            "available 1201",
            "key list",
            "pool list",
            "carrier list",
            "port list",
            "port-code list",
            "member list",
            "history",
            "report",
            "report activity",
            "report ports",
        ):
            with self.subTest(command):
                _, as_csv, as_json = (
                    self.ctl(*command.split(), "--format", form).stdout
                    for form in ("table", "csv", "json")
                )
                items = (
                    as_json.splitlines() if command == "history" else json.loads(as_json)["items"]
                )
                self.assertRegex(as_csv, r"^[a-z_,]+\n")
                self.assertEqual(len(rows(as_csv)), len(items))
                # no formula, and no number that would lose its sign or its zero
                self.assertNotRegex(as_csv, r'[\n,]"?([=+]|0\d+\b)')
        self.assertIn(",'=C()", self.ctl("ported", "--allocations").stdout)

    def test_format_is_never_ignored(self):
        for command in (
            "list --format cs",
            "list --format csv --json",
            "history --format csv --raw",
            "export --format json",
        ):
            self.ctl(*command.split(), expect=2)

    def on_terminal(self, width, *words):
        ours, theirs = os.openpty()
        self.addCleanup(os.close, ours)
        termios.tcsetwinsize(theirs, (24, width))
        done = subprocess.run(
            [fixture.program("e164ctl"), "--config", self.registrar.config, *words],
            stdout=theirs,
            stderr=subprocess.PIPE,
            text=True,
            check=True,
            env={**os.environ, "NO_COLOR": "1"},
        )
        os.close(theirs)
        shown = b""
        with contextlib.suppress(OSError):  # how a terminal ends
            while more := os.read(ours, 4096):
                shown += more
        for line in shown.decode().splitlines():
            n_wide = sum(unicodedata.east_asian_width(c) == "W" for c in line)
            self.assertLessEqual(len(line) + n_wide, width, line)
        return shown.decode() + done.stderr

    def test_tables_fit_the_terminal(self):
        self.assertIn(self.ROUTE, self.ctl("list").stdout)
        self.assertRegex(
            self.on_terminal(80, "list"), r"\+12015550001\.\.\+12015550002 +0123 +sip:\S+\.\.\. +=B"
        )
        self.assertIn("no room for ROUTE, ASSIGNEE", self.on_terminal(40, "list"))
        self.assertIn(self.ROUTE, self.on_terminal(80, "list", "--limit", "1"))
        self.assertIn("USED%", self.on_terminal(80, "report").splitlines()[0])
