"""An .xlsx workbook loads as it is. One that cannot is refused with the cause and the remedy."""

import concurrent.futures
import contextlib
import csv
import datetime
import io
import json
import os
import pathlib
import re
import signal
import subprocess
import unittest
import zipfile

import openpyxl
from openpyxl.xml.constants import ARC_CONTENT_TYPES, ARC_SHARED_STRINGS
from openpyxl.xml.constants import SHARED_STRINGS, SHEET_MAIN_NS

from fixtures import api, fixture, hosts, namespaces

SHEET = "xl/worksheets/sheet1.xml"
HEADINGS = ["number", "ocn", "route", "assignee", "zip"]
ROUTE = "sip:ann@pbx.example"
ROW = [12015550100, 1510, ROUTE, "Łukasz Żółć", (7307, "00000")]
STRICT = "schemas.openxmlformats.org/officeDocument/2006", "purl.oclc.org/ooxml/officeDocument"
CERTIFICATE = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----"


def workbook(hidden=(), epoch=None, **worksheets):
    """The bytes of a workbook. A cell is a value, or a pair of a value and its format."""
    book = openpyxl.Workbook()
    book.remove(book.active)
    book.epoch = epoch or book.epoch
    for name, rows in worksheets.items():
        sheet = book.create_sheet(name)
        sheet.sheet_state = "hidden" if name in hidden else "visible"
        for row, cells in enumerate(rows, 1):
            for column, cell in enumerate(cells, 1):
                if isinstance(cell, tuple):
                    sheet.cell(row, column, cell[0]).number_format = cell[1]
                else:
                    sheet.cell(row, column, cell)
    out = io.BytesIO()
    book.save(out)
    return out.getvalue()


def archive(members):
    """The bytes of a ZIP archive. A member is a list of pieces of text."""
    out = io.BytesIO()
    with zipfile.ZipFile(out, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as packed:
        for name, pieces in members.items():
            with packed.open(name, "w") as member:
                for piece in pieces:
                    member.write(piece.encode())
    return out.getvalue()


def members(data):
    with zipfile.ZipFile(io.BytesIO(data)) as packed:
        return {name: [packed.read(name).decode()] for name in packed.namelist()}


def edited(data, part, old, new):
    """A workbook in which a regular expression is replaced, in one part."""
    parts = members(data)
    text, count = re.subn(old, new, parts[part][0])
    assert count > 0, old
    return archive(parts | {part: [text]})


def merged(data, *areas):
    """A workbook with merged cells. The covered cells keep their values, as in LibreOffice."""
    cells = "".join(f'<mergeCell ref="{area}"/>' for area in areas)
    return edited(data, SHEET, "</sheetData>", f"</sheetData><mergeCells>{cells}</mergeCells>")


def stored(*pieces, strings=(), settings=""):
    """A workbook with the given XML as its rows, for what openpyxl does not write. It says that
    it has only the cell A1. `strings` has the XML of each shared string, and `settings` the
    attributes of the element calcPr."""
    data = workbook(Numbers=[["number"]])
    parts = members(edited(data, "xl/workbook.xml", "<calcPr[^>]*>", f"<calcPr {settings}/>"))
    head, _, tail = re.split("<sheetData>(.*)</sheetData>", parts[SHEET][0])
    parts[SHEET] = [head, "<sheetData>", *pieces, "</sheetData>", tail]
    items = (f"<si>{string}</si>" for string in strings)
    parts[ARC_SHARED_STRINGS] = [f'<sst xmlns="{SHEET_MAIN_NS}">', *items, "</sst>"]
    entry = f'<Override PartName="/{ARC_SHARED_STRINGS}" ContentType="{SHARED_STRINGS}"/>'
    parts[ARC_CONTENT_TYPES] = [parts[ARC_CONTENT_TYPES][0].replace("</Types>", f"{entry}</Types>")]
    return archive(parts)


def number_row(number):
    return f'<row r="{number}"><c><v>{number}</v></c></row>'


class Converting(unittest.TestCase):
    """Runs the program that e164d and e164ctl run."""

    def convert(self, data, words, options=()):
        path = pathlib.Path(fixture.scratch(), "numbers.xlsx")
        path.write_bytes(data)
        program = f"{fixture.Options.top}/src/workbook/e164_workbook.py"
        with open(path, "rb") as file:
            command = ["/usr/bin/python3", "-EsB", *options, program, "all", *words]
            return subprocess.run(command, stdin=file, capture_output=True)

    def rows(self, data, *words):
        done = self.convert(data, words)
        self.assertEqual((done.returncode, done.stderr), (0, b""))
        return list(csv.reader(io.StringIO(done.stdout.decode(), newline="")))

    def assert_refused(self, data, reason, *words, worksheets=()):
        done = self.convert(data, words)
        self.assertEqual(done.returncode, os.EX_DATAERR, done.stderr)
        report = json.loads(done.stderr)
        self.assertRegex(report["reason"], reason)
        self.assertEqual(report["worksheets"], list(worksheets))


class Cells(Converting):
    def assert_texts(self, *pairs, **options):
        """A bar stands between a text and its note."""
        rows = self.rows(workbook(Numbers=[[cell, "x"] for cell, _ in pairs], **options))
        self.assertEqual([row[0].replace("\x18", "|") for row in rows], [text for _, text in pairs])

    def assert_cells_refused(self, data, *reasons):
        """The first row has a cell for each reason."""
        for column, cell, reason in zip("ABCDEFGHIJKL", self.rows(data)[0], reasons):
            self.assertRegex(cell, f"\x18rcell {column}1 of the worksheet 'Numbers' has {reason}")
        self.assertEqual(reason, reasons[-1])

    def test_cell_is_read_as_its_format_shows_it(self):
        zip_code = r"[<=99999]00000;00000\-0000"
        self.assert_texts(
            (7307, "7307"),
            ((7307, "00000"), "07307"),
            ((123456, "00000"), "123456"),
            ((7307, zip_code), "07307"),
            ((73071234, zip_code), "07307-1234|s073071234"),
            ((612345678, '0#" "##" "##" "##" "##'), "06 12 34 56 78|s0612345678"),
            ((2079460100, r"\0#"), "02079460100"),
            ((2079460100, '"+44 "0'), "+44 2079460100|s+442079460100"),
            ((2079460100, '"+44 (0)"0'), "+44 (0)2079460100"),
            ((123, r"\+\4\9\ \8\9\ \30\5\5\7\ 000"), "+49 89 30557 123|s+498930557123"),
            ((12, '"C-"0000'), "C-0012"),
            (("12", '"R-"@'), "R-12"),
            ((12.5, r"_-* #,##0.00\ _K_M_-"), "12.50"),
            ((1234.565, r"#,##0.00\ [$€-407]"), "1,234.57 €"),
            ((-5, "#,##0.00_);[Red](#,##0.00)"), "(5.00)"),
            ((0, '0;-0;"-"'), "'-"),
            ((0, "0;-0;;@"), ""),
            ((0.25, "0%"), "25%"),
            ((12, "0.--"), "12.--"),
            ((12.5, "0.--"), "12.50"),
            ((12, "0.#"), "12"),
            ((878908.4, r"[>=100000]##\,##\,##0.00;0.00"), "8,78,908.40"),
            ((-5, "000"), "-005"),
            (0, "0"),
            ("007", "007"),
            (True, "TRUE"),
        )

    def test_uncertain_format_refuses_its_cell(self):
        codes = (
            "0.00E+00",
            "# ?/?",
            "#,##0,",
            "[h]:mm",
            "*00",
            "0 KM",
            "+1 0000",
            "0;0,.0",
            "[$€-407]0%",
        )
        row = [(1234, code) for code in codes] + [(12.5, "d/m/yy"), 8949020000123456789]
        reasons = [f"the format {re.escape(code)}," for code in codes]
        reasons += "the format of a date", "a number of more than 15 digits"
        self.assert_cells_refused(workbook(Numbers=[row]), *reasons)

    def test_only_the_number_format_of_a_style_matters(self):
        data = workbook(Numbers=[[(45761, "0.000")]])
        data = edited(data, "xl/styles.xml", "<fill>.*?</fill>", "<fill/>")
        data = edited(data, "xl/styles.xml", '<color theme="1"', '<color rgb="red"')
        data = edited(data, SHEET, "<sheetPr>", '<sheetPr><tabColor rgb="red"/>')
        for number in 31, 56:  # East Asian dates
            local = edited(data, "xl/styles.xml", '<xf numFmtId="164"', f'<xf numFmtId="{number}"')
            self.assertEqual(self.rows(local), [["2025-04-14"]])

    def test_merged_cell_fills_the_rows_that_have_cells_of_their_own(self):
        rows = [["Title"], [], [1, "Ann"], [2, "unseen"], [], [3, "Bob", "unseen"]]
        self.assertEqual(
            self.rows(merged(workbook(Numbers=rows), "A1:B2", "B3:B5", "B6:C6")),
            [
                ["Title", "\x18cA1:B2"],
                [],
                ["1", "Ann"],
                ["2", "Ann\x18mB3:B5"],
                [],
                ["3", "Bob", "\x18cB6:C6"],
            ],
        )

    def test_number_has_no_exponent_and_no_rounding_error(self):
        values = "1.20155501E+10", "8.82123456789012E14", "12015550100.000002", "1E-7", "0.1"
        data = stored("<row>", *(f"<c><v>{value}</v></c>" for value in values), "</row>")
        self.assertEqual(
            self.rows(data), [["12015550100", "882123456789012", "12015550100", "0.0000001", "0.1"]]
        )

    def test_date_has_the_year_first_in_both_calendars(self):
        day, noon = datetime.date(2021, 3, 25), datetime.datetime(2021, 3, 25, 12)
        for epoch in datetime.datetime(1899, 12, 30), datetime.datetime(1904, 1, 1):
            self.assert_texts(
                ((day, "mm-dd-yy"), "2021-03-25"),
                ((day, "dd/mm/yyyy hh:mm"), "2021-03-25"),
                ((noon, "dd/mm/yyyy"), "2021-03-25"),
                ((noon, "dd/mm/yyyy hh:mm"), "2021-03-25 12:00:00"),
                epoch=epoch,
            )

    def test_shared_text_is_read_without_its_formatting_and_reading_aid(self):
        texts = {
            "<t/>": "",
            "<t>Ann_x000D_\nBaker</t>": "Ann Baker",
            "<t>Ann_x000d_\nBaker</t>": "Ann Baker",
            "<t>_x00e9__xD83D__xDE00_</t>": "é😀",
            "<t>a_x005F_x000D_</t>": "a_x000D_",
            "<r><t>Ann</t></r>": "Ann",
            "<r><rPr><b/></rPr><t>A</t></r><r><t>nn</t></r>": "Ann",
            '<t>東京</t><rPh sb="0" eb="2"><t>トウキョウ</t></rPh>': "東京",
        }
        cells = (f'<c t="s"><v>{i}</v></c>' for i in range(len(texts)))
        data = stored("<row>", *cells, "</row>", strings=texts)
        self.assertEqual(self.rows(data), [list(texts.values())])

    def test_formula_gives_its_saved_value(self):
        data = stored(
            '<row><c><f>1+1</f><v>2</v></c><c t="str"><f>""</f><v></v></c>',
            '<c t="str"><f>"a"</f><v>a</v></c></row>',
        )
        self.assertEqual(self.rows(data), [["2", "", "a"]])

    def test_cell_without_a_usable_value_is_named(self):
        self.assert_cells_refused(
            workbook(Numbers=[["=1+1", "#N/A", "#NV", "a_x0000_", "a_x0018_sb"]]),
            *("a formula without", "the error #N/A", "the error #NV", *["a control char"] * 2),
        )

    def test_zero_is_no_result_if_the_workbook_asks_to_be_computed(self):
        row = '<row><c><f>Z1</f><v>0</v></c><c><f t="array" ref="B1:C1">Y1:Z1</f><v>0</v></c>'
        row += "<c><v>0</v></c><c><v>0</v></c><c><f>1+1</f><v>2</v></c></row>"
        data = stored(row, settings='fullCalcOnLoad="1"')
        self.assert_cells_refused(data, *["a formula without a saved value"] * 3)
        self.assertEqual(self.rows(data)[0][3:], ["0", "2"])
        self.assertEqual(self.rows(stored(row)), [["0", "0", "0", "0", "2"]])

    def test_only_a_certificate_keeps_its_line_breaks(self):
        self.assert_texts(("a\nb", "a b"), ("a_x000D_\nb", "a b"), (CERTIFICATE, CERTIFICATE))

    def test_rows_keep_their_places_whatever_size_the_worksheet_states(self):
        data = stored(
            '<row r="2"><c r="C2"><v>1</v></c><c r="D2"/></row>',
            number_row(4),
            '<row r="1048576" ht="12.8"/>',
        )
        self.assertEqual(self.rows(data), [[], ["", "", "1"], [], ["4"]])


@fixture.slow
class Worksheets(Converting):
    def test_empty_and_hidden_ones_are_passed_over(self):
        data = workbook(Blank=[[(None, "0")]], Menu=[["a"]], Numbers=[["b"]], hidden=["Menu"])
        self.assertEqual(self.rows(data), [["b"]])
        self.assertEqual(self.rows(data, "Menu"), [["a"]])

    def test_user_chooses_among_those_with_data(self):
        data = workbook(North=[["a"]], Blank=[], Süd=[["b"]], Sums=[["=1+1"]])
        choices = "North", "Süd", "Sums"
        self.assertEqual(self.rows(data, "Süd"), [["b"]])
        self.assert_refused(data, "several .* 'North', 'Süd', 'Sums'", worksheets=choices)
        self.assert_refused(data, "no worksheet 'East'", "East", worksheets=choices)
        self.assert_refused(data, "'Blank' is empty", "Blank", worksheets=choices)

    def test_nothing_visible_has_data(self):
        self.assert_refused(workbook(Blank=[]), "the workbook is empty")
        data = workbook(Blank=[], Menu=[["a"]], hidden=["Menu"])
        self.assert_refused(data, "only hidden", worksheets=["Menu"])


class Refusals(Converting):
    def test_other_kind_of_file_says_what_to_do(self):
        for data, reason in (
            (bytes.fromhex("d0cf11e0a1b11ae1") + bytes(504), r"\.xls file, or has a password"),
            (archive({"mimetype": ["application/vnd.oasis"]}), r"\.ods: save it as \.xlsx"),
            (archive({"xl/workbook.bin": [""]}), r"\.xlsb file: save it as \.xlsx"),
            (archive({"numbers.csv": ["number\n"]}), "unpack it first"),
            (edited(workbook(Numbers=[ROW]), "_rels/.rels", *STRICT), "Strict Open XML.*save it"),
        ):
            self.assert_refused(data, reason)

    def test_damage_never_loses_rows_silently(self):
        whole = workbook(North=[["a"]], South=[["b"]])
        one_missing = members(whole)
        del one_missing[SHEET]
        for data in (
            whole[:-100],
            archive(one_missing),
            stored(number_row(1), "<row>"),
            stored(number_row(2), number_row(1)),
            stored('<row><c r="A1"><v>1</v></c><c r="A1"><v>2</v></c></row>'),
        ):
            self.assert_refused(data, "the workbook is damaged")

    def test_missing_library_is_named(self):
        done = self.convert(workbook(Numbers=[ROW]), (), options=["-S"])
        self.assertEqual(done.returncode, os.EX_UNAVAILABLE)
        self.assertIn("python3-openpyxl", json.loads(done.stderr)["reason"])


@fixture.slow
class Limits(Converting):
    def test_unpacked_size(self):
        self.assert_refused(stored(*[" " * 2**20] * 256), "unpacks to more than 256 MiB")

    def test_empty_rows(self):
        self.assertEqual(self.rows(stored(number_row(1), "<row/>" * 100_000)), [["1"]])
        # The broken end shows that the refusal does not wait for it.
        for rest in "<row/>" * 1_000_000 + "<row>", number_row(100_003):
            self.assert_refused(stored(number_row(1), rest), "more than 100,000 empty rows")

    def test_rows(self):
        self.assert_refused(stored('<row r="1048577"/>'), "more than 1,048,576 rows")

    def test_text_that_many_cells_share(self):
        row = "<row>" + '<c t="s"><v>0</v></c>' * 129 + "</row>"
        self.assert_refused(
            stored(row, strings=[f"<t>{'a' * 2**20}</t>"]), "more than 128 MiB of text"
        )

    def test_memory(self):
        row = "<row>", *['<c a=""/>' * 100_000] * 50, "</row>"
        self.assert_refused(stored(*row), "more than 512 MiB of memory")


def inherited_files(process):
    """Yield the open files of a process, except those that the loader or Python opened itself."""
    for info in (process / "fdinfo").iterdir():
        flags = int(info.read_text().split("flags:")[1].split()[0], 8)
        if not flags & os.O_CLOEXEC:
            yield os.readlink(process / "fd" / info.name)


@fixture.slow
class Import(unittest.TestCase):
    def setUp(self):
        self.registrar = fixture.Registrar()
        self.registrar.init_as_copy("--country", "US")
        self.addCleanup(self.registrar.start().stop)
        self.client = api.operator(self.registrar)

    def load(self, data, *words, expect=0):
        path = pathlib.Path(self.registrar.directory, "numbers.xlsx")
        path.write_bytes(data)
        return self.registrar.ctl("import", path, "--sheet", *words, expect=expect)

    def test_named_worksheet_is_stored_as_it_is_shown(self):
        data = workbook(Notes=[["Ask Ann"]], Süd=[HEADINGS, ROW])
        said = self.load(data, expect=1).stderr
        self.assertIn("'Notes', 'Süd'", said)
        self.assertIn("--worksheet", said)
        self.load(data, "--worksheet", "Süd")
        number = self.client.get("/v1/numbers/+12015550100")
        self.assertEqual((number["assignee"], number["zip"]), ("Łukasz Żółć", "07307"))

    def test_filtered_worksheet_is_imported_whole_but_is_no_list(self):
        """Its user may mean only the rows that the filter shows."""
        book = openpyxl.load_workbook(io.BytesIO(workbook(Numbers=[HEADINGS[:2]])))
        for row, number in enumerate(("+12015550171", None, "+12015550172"), 2):
            book.active.append([number, number and 1510])
            book.active.row_dimensions[row].hidden = row > 2
        path = f"{fixture.scratch()}/leavers.xlsx"
        book.save(path)
        self.registrar.ctl("import", path)
        said = self.registrar.ctl("release", "--list", path, expect=2).stderr
        self.assertRegex(said, "row 4 of the worksheet 'Numbers' is hidden.*copy the visible rows")
        for number in "+12015550171", "+12015550172":
            self.assertEqual(self.registrar.show(number)["status"], "assigned")

        book.active.row_dimensions[4].hidden = False  # an empty row may stay hidden
        book.save(path)
        self.registrar.ctl("release", "--list", path)
        self.assertEqual(self.registrar.show("+12015550172")["status"], "aging")

    def test_error_has_the_number_of_the_row(self):
        rows = [HEADINGS, [*ROW[:3], "Ann\nBaker"], [], ["twelve", *ROW[1:]]]
        self.assertRegex(self.load(workbook(Numbers=rows), expect=1).stderr, r"(line |:)4\b")

    def test_fault_in_the_last_row_changes_nothing(self):
        data = workbook(Numbers=[HEADINGS, ROW, [12015550101, 1510, "#REF!"]])
        self.assertIn("cell C3", self.load(data, expect=1).stderr)
        self.assertNotIn("Łukasz", self.registrar.ctl("export").stdout)

    def stopped_child(self):
        """Stop the process that converts a workbook, once it runs, and return its id."""
        for children in pathlib.Path(f"/proc/{self.registrar.child.pid}/task").glob("*/children"):
            with contextlib.suppress(OSError):
                for pid in children.read_text().split():
                    if b"e164_workbook" in pathlib.Path(f"/proc/{pid}/cmdline").read_bytes():
                        os.kill(int(pid), signal.SIGSTOP)
                        return int(pid)
        return None

    def test_child_inherits_nothing_and_its_death_is_only_an_error(self):
        long = stored("<row><c><v>1</v></c></row>" * 1_000_000)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            loading = pool.submit(self.load, long, expect=1)
            pid = fixture.until("the child runs", self.stopped_child)
            process = pathlib.Path(f"/proc/{pid}")
            try:
                fixture.until("it stops", lambda: "(stopped)" in (process / "status").read_text())
                environment = (process / "environ").read_bytes()
                files = list(inherited_files(process))
                status = (process / "status").read_text()
            finally:
                os.kill(pid, signal.SIGKILL)
        self.assertEqual(environment, b"")
        others = [name for name in files if not name.startswith("/memfd:workbook")]
        self.assertEqual(len(others), 2, others)  # the upload and the lifeline
        self.assertRegex(status, r"SigBlk:\s0+\n")
        self.assertIn("was killed", loading.result().stderr)
        self.load(workbook(Numbers=[HEADINGS, ROW]))


class Columns(unittest.TestCase):
    """Whether a cell is refused depends on its column, but not on the format of its file."""

    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar()
        cls.registrar.init_as_copy("--country", "US")
        cls.addClassCleanup(cls.registrar.start().stop)
        cls.client = api.operator(cls.registrar)
        cls.path = pathlib.Path(cls.registrar.directory, "table")

    def ctl(self, data, *words, expect=0):
        self.path.write_bytes(data.encode() if isinstance(data, str) else data)
        done = self.registrar.ctl(*words, self.path, expect=expect)
        return done.stdout + done.stderr

    def load(self, data, *words, expect=0):
        return self.ctl(data, "import", "--format", "csv", *words, expect=expect)

    def values(self, number, *names):
        found = self.client.get(f"/v1/numbers/{number}")
        return [found[name] for name in names]

    def test_ignored_column_refuses_nothing(self):
        headings = ["number", "ocn", "#a", "#b", "Sum", "=A1"]
        data = workbook(Numbers=[headings, [12015550110, 1510, "#N/A", (1, "0E+0"), "=1+1", 1]])
        self.assertIn("cell F1", self.load(data, "--column", "Sum=ignore", expect=1))
        self.load(data, "--column", "Sum=ignore", "--column", "6=ignore")
        self.load("number,ocn,#a\n+12015550111,1510,#N/A\n")
        for number in "+12015550110", "+12015550111":
            self.assertEqual(self.values(number, "status"), ["assigned"])

    def forms(self, *rows):
        """A table as CSV, and as a workbook."""
        cells = [[cell or None for cell in row.split(",")] for row in rows]
        return "\n".join(rows) + "\n", workbook(Numbers=cells)

    def test_row_with_text_only_in_ignored_columns_is_empty(self):
        rows = "+12165550100,1510,1", ",,2", ",,#N/A"
        for heading, *words in (
            ("#Line",),
            ("Line", "--column", "Line=ignore"),
            ("Line", "--column", "1=number,2=ocn,*=ignore", "--sync", "lines", "--dry-run"),
        ):
            for data in self.forms(f"Number,OCN,{heading}", *rows):
                self.load(data, *words)
            for data in self.forms(f"Number,OCN,{heading}", *rows, ",1510,4"):
                said = self.load(data, *words, expect=1)
                self.assertIn(":5:1: the number is missing", said)

    def test_list_ignores_only_columns_with_a_number_sign(self):
        self.load("number,ocn\n+12165550110,1510\n")
        change = "set", "cnam=X", "--list"
        for first in "Number", "Phone":
            for data in self.forms(f"{first},#Line", "+12165550110,1", ",2", ",#N/A"):
                self.ctl(data, *change)
            for other in "Name", "#REF!":
                said = self.ctl(f"{first},{other}\n+12165550110,\n,Ann\n", *change, expect=2)
                self.assertIn(":3: the line has no number", said)
        self.assertEqual(self.client.get("/v1/numbers/+12165550110")["cnam"], "X")

    def test_list_refuses_two_columns_with_a_heading_that_it_uses(self):
        for headings, name, *words in (
            ("Number,Customer,,Number,Customer", "number", "release", "--list"),
            ("DDI,Customer,,DDI", "number", "report", "--column", "DDI=number", "--compare"),
            ("number,number_last,,Number last", "number_last", "release", "--list"),
            ("number,code,,Code", "code", "release", "--list"),
        ):
            said = self.ctl(f"{headings}\n+12165550120,,,+12165550121\n", *words, expect=2)
            self.assertRegex(said, f":1:.* the file has two columns '{name}'")
        self.ctl("Number,Name,Name,#Number\n+12165550120,a,b,c\n", "show", "--list")

    def test_remark_beyond_the_headings_of_a_workbook_can_be_ignored(self):
        rows = "+12165550130,1510,,ask Ann", ",,,and Bob"
        text, data = self.forms("number,ocn", *rows)
        self.assertIn("a heading that begins with #", self.load(data, expect=1))
        self.load(self.forms("number,ocn,,#", *rows)[1])
        words = "--column", "1=number,2=ocn,*=Ignore"
        self.assertIn("1 unchanged", self.load(data, *words))
        # In a text file, a stray separator may have moved the cells that are in use.
        self.assertIn("quote a cell", self.load(text, *words, expect=1))

    def test_separators_count_except_in_a_telephone_number(self):
        row = [(12015550120, "0,000"), 1510, (73071234, r"00000\-0000")]
        data = workbook(Numbers=[["number", "ocn", "zip"], row])
        self.load(data)
        self.assertEqual(self.values("+12015550120", "zip"), ["07307-1234"])
        self.assertIn(",1510,", self.ctl(data, "show", "--list"))

    def test_merged_cell_gives_a_value_to_each_row_but_no_number(self):
        rows = [["Stock"], ["number", "ocn", "assignee", "cnam"]]
        rows += [12015550130, 1510, "Ann"], [12015550131, 1510]
        data = workbook(Numbers=rows)
        for area, column in ("A3:A4", "number"), ("C3:D3", "cnam"):
            said = self.load(merged(data, area), expect=1)
            self.assertIn(f"{column}: the cells {area} are merged", said)
        self.assertIn("A3:A4", self.ctl(merged(data, "A3:A4"), "release", "--list", expect=2))
        self.load(merged(data, "A1:XFD1", "C3:C4"))
        self.assertEqual(self.values("+12015550131", "assignee"), ["Ann"])

    def test_error_value_is_refused_unless_it_has_an_apostrophe(self):
        source = pathlib.Path(fixture.Options.top, "src/workbook/e164_workbook.py").read_text()
        errors = re.findall(r"#[^\s\"]+", re.search(r"ERROR_VALUES = .*?split", source, re.S)[0])
        lines = (f"+120155502{i:02},1510,'{error}\n" for i, error in enumerate(errors))
        self.load("number,ocn,assignee\n" + "".join(lines))
        for i, error in enumerate(errors):  # the registrar must know all that Python knows
            self.assertEqual(self.values(f"+120155502{i:02}", "assignee"), [error])
        said = self.load("number,ocn,assignee\n+12015550200,1510,#N/A\n", expect=1)
        self.assertIn("assignee: the cell has the error #N/A:", said)
        self.assertIn("#REF!", self.load("number,ocn,#REF!\n+12015550140,1510,Ann\n", expect=1))

        typed = workbook(Numbers=[["number", "ocn", "assignee"], [12015550141, 1510, "#NV"]])
        self.load(edited(typed, "xl/styles.xml", 'quotePrefix="0"', 'quotePrefix="1"'))
        self.assertEqual(self.values("+12015550141", "assignee"), ["#NV"])
        self.assertIn(",'#N/A", self.registrar.ctl("export").stdout)

    def test_sample_shows_no_refused_cell(self):
        rows = [["Phone"], ["#N/A"], ["#REF!"], ["+12015550160"]]
        for data in workbook(Numbers=rows), "".join(f"{row[0]}\n" for row in rows).encode():
            found = self.client.ok(
                "POST", "/v1/imports/columns", data, {"Content-Type": "text/csv"}
            )
            self.assertEqual(found["columns"][0]["cells"], ["+12015550160"])

    def test_error_value_in_a_list_is_no_comment_title_or_heading(self):
        for data in (
            "#N/A\n+12015550150\n",
            "#N/A\nPhone\n+12015550150\n",
            "number\n# a comment\n#N/A\n",
            workbook(Numbers=[["#N/A"], [12015550150]]),
        ):
            self.assertIn("the error #N/A", self.ctl(data, "release", "--list", expect=2))


class Remedies(unittest.TestCase):
    """e164ctl converts a list itself, so only it needs a machine with a broken Python."""

    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar()
        cls.registrar.init()
        cls.addClassCleanup(cls.registrar.start().stop)
        cls.registrar.ctl("import", "-", "--format", "csv", input="number,ocn\n+12015550100,1510\n")
        cls.directory = pathlib.Path(cls.registrar.directory)
        (cls.directory / "list.xlsx").write_bytes(workbook(Numbers=[["number"], ["+12015550100"]]))
        (cls.directory / "list.csv").write_text("number\n+12015550100\n")
        cls.show = fixture.program("e164ctl"), "--config", cls.registrar.config, "show", "--list"

    def shell(self, script, name, *runner):
        """Run a script, in which "$@" shows the numbers of a file. Return all that it prints."""
        command = *runner, "sh", "-ec", script, "sh", *self.show, name
        done = fixture.run(command, expect=None, cwd=self.directory)
        return done.stdout + done.stderr

    def test_a_piped_workbook_is_named_instead(self):
        self.assertIn("name its file", self.shell('cat list.xlsx | "$@"', "-"))
        self.assertIn(",1510,", self.shell('"$@"', "list.xlsx"))

    def test_csv_needs_no_python(self):
        unshare = namespaces.unshare("--mount")
        endless = self.directory / "endless"
        endless.write_text("#!/bin/sh\nexec sleep 1000\n")
        endless.chmod(0o755)
        hurry = f"LD_PRELOAD='{hosts.FAKETIME}' FAKETIME='+0 x1000' FAKETIME_DONT_FAKE_MONOTONIC=0"
        for mount, clock, cause in (
            ("-t tmpfs none /usr/bin", "", "install the package python3-openpyxl"),
            ("--bind /dev/null /usr/bin/python3", "", "(Permission denied): try again"),
            ("--bind /bin/false /usr/bin/python3", "", "failed with exit code 1"),
            ("--bind endless /usr/bin/python3", hurry, "not read within 180 seconds"),
        ):
            with self.subTest(cause):
                said = self.shell(f'mount {mount}; {clock} "$@"', "list.xlsx", *unshare)
                self.assertIn(cause, said)
                self.assertIn("or save the worksheet as CSV in UTF-8", said)
                self.assertIn(",1510,", self.shell(f'mount {mount}; "$@"', "list.csv", *unshare))
