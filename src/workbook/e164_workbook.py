"""Read a worksheet of an .xlsx workbook as rows of text, with openpyxl.

As a program, this converts the workbook on standard input to CSV on standard output, within
limits on memory and time. README.md describes its arguments, and how it reports a refusal."""

import contextlib
import csv
import enum
import functools
import gc
import importlib
import itertools
import json
import os
import re
import resource
import signal
import sys
import warnings
import zipfile
from collections.abc import Iterator, Sequence
from typing import Any, BinaryIO, NamedTuple

from e164_format import BUILT_IN, DIGITS_MAX, FormatError, NumberFormat

UNPACKED_MAX_MIB = 256
TEXT_MAX_MIB = 128  # many cells can share one stored text, so this needs its own limit
ROWS_MAX = 1_048_576  # as in Excel
EMPTY_ROWS_MAX = 100_000
COLUMNS_MAX = 256  # FIELDS_MAX in src/csv/fields.h
SAMPLE_ROWS = 1000
MEMORY_MAX_MIB = 512
CPU_MAX_S = 60

ZIP_MAGIC = b"PK\x03\x04"
OLE_MAGIC = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"  # .xls, and an .xlsx that has a password
XML_NAMESPACE = "{http://schemas.openxmlformats.org/spreadsheetml/2006/main}"
STRICT_NAMESPACE = b"http://purl.oclc.org/ooxml/"
ROW_TAG, FORMULA_TAG, VALUE_TAG = (XML_NAMESPACE + name for name in ("row", "f", "v"))
STRING_TAG, INLINE_TAG, RUN_TAG, TEXT_TAG = (XML_NAMESPACE + n for n in ("si", "is", "r", "t"))
XML_TRUE = "1", "true"
SPLIT_IT = "split it, or save the worksheet as CSV in UTF-8"

# What spreadsheets show for a failed formula, in several languages. src/csv/note.c has them too.
ERROR_VALUES = frozenset(
    (
        "#N/A #REF! #VALUE! #NAME? #DIV/0! #NUM! #NULL! #SPILL! #CALC! #ERROR! "
        "#NV #BEZUG! #WERT! #ZAHL! #VALEUR! #NOM? #NOMBRE! #N/B #VERW! #WAARDE! #NAAM? "
        "#N/D #RIF! #VALORE! #NOME? #VALOR! #¡REF! #¡VALOR! #¿NOMBRE? #¡DIV/0!"
    ).split()
)
NOTE_MARK = "\x18"  # in the CSV, it stands between a cell's text and its note
MERGE = re.compile(rb"""<(?:[\w.-]+:)?mergeCell\s+ref\s*=\s*["']([^"']+)["']""")
ESCAPE = re.compile("_x([0-9A-Fa-f]{4})_")  # Excel stores a CR as _x000D_
NO_CHARACTER = re.compile(f"[\0{NOTE_MARK}\ud800-\udfff]")
# A telephone number, but not an amount such as 12.50, and not +49 (0)89, whose 0 is not dialed.
SEPARATED = re.compile(r"(?!.*\(0\)|[^.]*\.[^.]*$)[+(]*\d[\d\s(),./-]*")
NO_DIGIT = re.compile(r"[^+\d]")
LINE_BREAK = re.compile(r"\r\n?|\n")


class WorkbookError(Exception):
    """A workbook cannot be read. The text says why, and what to do. If the user must name a
    worksheet, `worksheets` has the names to choose from."""

    def __init__(self, text: str, worksheets: Sequence[str] = ()) -> None:
        super().__init__(text)
        self.worksheets: list[str] = list(worksheets)


class MissingLibraryError(WorkbookError):
    """The fault lies with this machine, and not with the workbook."""


def library(module: str) -> Any:
    """Import a part of openpyxl. Only a workbook needs it, so it may be missing."""
    try:
        return importlib.import_module(f"openpyxl.{module}")
    except ImportError:
        raise MissingLibraryError(
            "reading a workbook needs the package python3-openpyxl: install it, or save the "
            "worksheet as CSV in UTF-8"
        ) from None


# --- cells


class Kind(enum.Enum):
    """What a note says about its cell. The values are those of enum note_kind in src/csv/note.h."""

    REFUSED = "r"  # what the cell shows is an error, or uncertain
    REPEATED = "m"  # it has the value of a merged cell that begins in a row above
    COVERED = "c"  # it is empty, because a merged cell that begins further left covers it
    SEPARATED = "s"  # its format has put separators between the digits of a whole number


class Note(NamedTuple):
    """What matters about a cell only in some columns, which only the caller knows."""

    kind: Kind
    text: str  # why the cell is refused, the range of the merged cell, or the bare digits


Notes = dict[int, Note]  # by the index of the cell in its row


class Area(NamedTuple):
    """A range of cells, such as B2:C4. Its rows count from 1, and its columns from 0."""

    top: int
    bottom: int
    columns: range
    name: str


def read_area(name: str) -> Area:
    left, top, right, bottom = library("utils").range_boundaries(name)
    columns = range((left or 1) - 1, min(right or COLUMNS_MAX, COLUMNS_MAX))
    return Area(top or 1, bottom or ROWS_MAX, columns, name)


@functools.cache
def column_index(letters: str) -> int:
    return int(library("utils").column_index_from_string(letters)) - 1


def string_text(node: Any) -> str:
    """The text of a string, without its formatting and its phonetic reading."""
    text = ""
    for child in node:
        if child.tag == TEXT_TAG:
            text += child.text or ""
        elif child.tag == RUN_TAG:
            text += child.findtext(TEXT_TAG, "")
    return text


def unescape(text: str) -> str:
    text = ESCAPE.sub(lambda found: chr(int(found[1], 16)), text)
    text = text.encode("utf-16", "surrogatepass").decode("utf-16", "surrogatepass")
    if NO_CHARACTER.search(text):
        raise FormatError("a control character: remove it")
    return text


def number_cell(stored: str, number_format: NumberFormat) -> tuple[str, Note | None]:
    """The text and the note of a cell that stores a number."""
    if number_format.is_general and stored.isdecimal() and len(stored) <= DIGITS_MAX:
        return stored.lstrip("0") or "0", None
    text, is_date = number_format.number(stored)
    if text == "-":  # an accountant's zero, which an import would take for "remove the value"
        return "'-", None
    if is_date or text.isdecimal() or not SEPARATED.fullmatch(text):
        return text, None
    return text, Note(Kind.SEPARATED, NO_DIGIT.sub("", text))


class Merger:
    """Gives the rows of a worksheet, in their order, what its merged cells show in them."""

    def __init__(self, areas: list[Area]) -> None:
        self.waiting = sorted(areas, key=lambda area: -area.top)
        self.open: list[tuple[Area, str, Note | None]] = []

    def apply(self, number: int, row: list[str], notes: Notes) -> None:
        self.open = [merged for merged in self.open if merged[0].bottom >= number]
        while self.waiting and self.waiting[-1].top <= number:
            area = self.waiting.pop()
            first = area.columns.start
            text = row[first] if area.top == number and first < len(row) else ""
            if area.bottom >= number:
                self.open.append((area, text, notes.get(first)))
        # The file may keep values in the covered cells, where nobody sees them.
        for area, _, _ in self.open:
            for column in area.columns[area.top == number :]:
                if column < len(row):
                    row[column] = ""
                    notes.pop(column, None)
        # A row without a cell of its own only makes the one above it taller.
        for area, text, note in self.open if any(row) else ():
            if not text or not area.columns:
                continue
            first = area.columns.start
            row += [""] * (area.columns.stop - len(row))
            notes.update(dict.fromkeys(area.columns[1:], Note(Kind.COVERED, area.name)))
            if area.top < number:
                row[first] = text
                is_refused = note is not None and note.kind == Kind.REFUSED
                notes[first] = note if note and is_refused else Note(Kind.REPEATED, area.name)
        if not any(row):
            row.clear()


# --- worksheets


class Workbook:
    """An open workbook. This uses the first steps of openpyxl's load_workbook, but reads the styles
    and the cells itself. openpyxl refuses a whole workbook for one odd color, takes some prices
    for dates, and silently drops a missing worksheet, or rows that are out of order."""

    def __init__(self, file: BinaryIO) -> None:
        reader = library("reader.excel").ExcelReader(file, read_only=True, keep_links=False)
        reader.read_manifest()
        reader.read_workbook()
        self.reader = reader
        self.shared_strings = list(self.read_shared_strings())
        self.styles = list(self.read_styles()) or [("General", False)]
        self.number_format = functools.cache(self.read_number_format)
        # openpyxl assumes this attribute where the file lacks it.
        settings = self.read_part(reader.parser.workbook_part_name).iterfind("{*}calcPr")
        self.is_uncomputed = any(node.get("fullCalcOnLoad") in XML_TRUE for node in settings)
        self.paths: dict[str, str] = {}
        self.visible: list[str] = []
        for sheet, link in reader.parser.find_sheets():
            if link.Type.endswith("/worksheet"):
                self.paths[sheet.name] = link.target
                if sheet.state not in ("hidden", "veryHidden"):
                    self.visible.append(sheet.name)
        if not self.paths:
            raise ValueError("no worksheet")

    def read_part(self, path: str) -> Any:
        return library("xml.functions").fromstring(self.reader.archive.read(path))

    def elements(self, path: str, tag: str) -> Iterator[Any]:
        """Yield the elements of a large part that have a tag, and then forget them."""
        with self.reader.archive.open(path) as source:
            for _, node in library("xml.functions").iterparse(source):
                if node.tag == tag:
                    yield node
                    node.clear()

    def read_shared_strings(self) -> Iterator[str]:
        if part := self.reader.package.find(library("xml.constants").SHARED_STRINGS):
            yield from map(string_text, self.elements(part.PartName[1:], STRING_TAG))

    def read_styles(self) -> Iterator[tuple[str, bool]]:
        """Yield the number format of each style, and whether the user has typed an apostrophe
        before the text of its cells."""
        constants = library("xml.constants")
        part = self.reader.package.find(constants.STYLES_TYPE)
        path = part.PartName[1:] if part else constants.ARC_STYLE
        if path not in self.reader.valid_files:
            return
        root = self.read_part(path)
        built_in = library("styles.numbers").BUILTIN_FORMATS | BUILT_IN
        codes = {str(number): code for number, code in built_in.items()}
        for node in root.iterfind("{*}numFmts/{*}numFmt"):
            codes[node.get("numFmtId")] = node.get("formatCode", "")
        for node in root.iterfind("{*}cellXfs/{*}xf"):
            number = node.get("numFmtId", "0")
            yield codes.get(number, f"[number {number}]"), node.get("quotePrefix") in XML_TRUE

    def style(self, index: str) -> tuple[str, bool]:
        is_known = index.isdecimal() and int(index) < len(self.styles)
        return self.styles[int(index)] if is_known else ("[missing]", False)

    def read_number_format(self, style: str) -> NumberFormat:
        return NumberFormat(self.style(style or "0")[0], self.reader.wb.epoch)

    def merged_areas(self, name: str) -> list[Area]:
        """A worksheet lists its merged cells after its rows. Searching its bytes for them is much
        faster than parsing it twice."""
        names: set[bytes] = set()
        end = b""
        with self.reader.archive.open(self.paths[name]) as source:
            while piece := source.read(1 << 20):
                piece = end + piece.replace(b"\0", b"")  # it may be UTF-16
                if b"mergeCell" in piece:
                    names.update(MERGE.findall(piece))
                end = piece[-1000:]
        return [read_area(area.decode()) for area in sorted(names)]

    def stored_rows(self, name: str) -> Iterator[tuple[int, list[str], Notes, bool]]:
        """Yield the number, the cells and the notes of each row that the file stores, and whether
        it is hidden. This ignores the stated size of the worksheet, which is often wrong."""
        number = 0
        arrays: list[Area] = []
        for node in self.elements(self.paths[name], ROW_TAG):
            number = int(float(node.get("r", number + 1)))
            row: list[str] = []
            notes: Notes = {}
            column = -1
            for cell in node:
                address = cell.get("r")
                column = column_index(address.rstrip("0123456789")) if address else column + 1
                if len(cell) == 0:
                    continue
                try:
                    self.check_formula(cell, number, column, arrays)
                    text, note = self.read_cell(cell)
                except FormatError as error:
                    text = f"cell {library('utils').get_column_letter(column + 1)}{number}"
                    note = Note(Kind.REFUSED, f"{text} of the worksheet '{name}' has {error}")
                if not text:
                    continue
                if column < len(row):
                    raise ValueError("cells out of order")
                row += [""] * (column - len(row))
                row.append(text)
                if note:
                    notes[column] = note
            yield number, row, notes, node.get("hidden") in XML_TRUE

    def check_formula(self, cell: Any, number: int, column: int, arrays: list[Area]) -> None:
        """Refuse a formula without a result. A program that cannot compute one stores none. Or it
        stores 0, and asks the spreadsheet to compute all. Only the first cell of an array has the
        formula, so `arrays` collects the ranges."""
        formula = cell.find(FORMULA_TAG)
        if formula is None:
            if not arrays or not any(
                a.top <= number <= a.bottom and column in a.columns for a in arrays
            ):
                return
        elif self.is_uncomputed and formula.get("t") == "array" and ":" in formula.get("ref", ""):
            arrays[:] = [area for area in arrays if area.bottom >= number]
            arrays.append(read_area(formula.get("ref")))
        value, kind = cell.findtext(VALUE_TAG), cell.get("t")
        if self.is_uncomputed:
            has_result = value not in (None, "", "0")
        else:
            has_result = bool(value) or (value == "" and kind == "str")
        if not has_result and kind != "inlineStr":
            raise FormatError(
                "a formula without a saved value: open the workbook in a spreadsheet, recalculate "
                "it, and save it again"
            )

    def read_cell(self, cell: Any) -> tuple[str, Note | None]:
        """Return the text that a cell shows, and its note. This may raise FormatError."""
        kind, style, value = cell.get("t", "n"), cell.get("s", "0"), cell.findtext(VALUE_TAG)
        if kind == "inlineStr":
            value = "".join(map(string_text, cell.iterfind(INLINE_TAG)))
        elif kind == "s" and value:
            value = self.shared_strings[int(value)]
        if not value:
            return "", None
        if kind == "b":
            return ("FALSE" if value in ("0", "false") else "TRUE"), None
        if kind == "d":
            dates = library("utils.datetime")
            kind, value = "n", str(dates.to_excel(dates.from_ISO8601(value), self.reader.wb.epoch))
        number_format = self.number_format(style)
        if kind == "n":
            return number_cell(value, number_format)
        if kind == "e" or value in ERROR_VALUES:
            if kind == "e" or not self.style(style)[1]:
                raise FormatError(f"the error {value[:20]}: correct or clear the cell")
            return "'" + value, None
        return number_format.text(unescape(value) if "_x" in value else value), None

    def rows(
        self, name: str, merged: list[Area], is_list: bool = False
    ) -> Iterator[tuple[list[str], Notes]]:
        """Yield every row up to the last one that has data. Rows that the file leaves out count
        as empty only if data follows: LibreOffice often stores an empty row 1,048,576."""
        last_stored = last_yielded = n_empty = text_len = 0
        merger = Merger(merged)
        for number, row, notes, is_hidden in self.stored_rows(name):
            if number <= last_stored:
                raise ValueError("rows out of order")
            if number > ROWS_MAX:
                raise WorkbookError(
                    f"the worksheet '{name}' has more than {ROWS_MAX:,} rows: {SPLIT_IT}"
                )
            last_stored = number
            if merged:
                merger.apply(number, row, notes)
            n_empty += not row
            if n_empty > EMPTY_ROWS_MAX or (row and number - last_yielded - 1 > EMPTY_ROWS_MAX):
                raise WorkbookError(
                    f"the worksheet '{name}' has more than {EMPTY_ROWS_MAX:,} empty rows: "
                    "delete them, or copy the table into a new workbook"
                )
            if not row:
                continue
            if is_hidden and is_list:
                raise WorkbookError(
                    f"row {number} of the worksheet '{name}' is hidden, as by a filter: copy the "
                    "visible rows into a new workbook, or show all rows if you mean them all"
                )
            text_len += len(",".join(row).encode())
            if notes:
                text_len += sum(len(note.text) for note in notes.values())
            if text_len > TEXT_MAX_MIB << 20:
                raise WorkbookError(
                    f"the worksheet '{name}' has more than {TEXT_MAX_MIB} MiB of text: {SPLIT_IT}"
                )
            for _ in range(last_yielded + 1, number):
                yield [], {}
            yield row, notes
            last_yielded = number

    def has_data(self, name: str) -> bool:
        try:
            return any(row for row, _ in self.rows(name, []))
        except WorkbookError:  # it matters only if the user chooses this worksheet
            return True

    def choose(self, name: str | None) -> str:
        """Check the user's choice of a worksheet, or make it. A hidden worksheet usually holds
        the values of a menu, so it is read only if the user names it."""
        if name is not None and name in self.paths and self.has_data(name):
            return name
        visible = list(filter(self.has_data, self.visible))
        if name is None and len(visible) == 1:
            return visible[0]
        choices = visible or list(filter(self.has_data, self.paths))
        if not choices:
            raise WorkbookError("the workbook is empty: check that it is the right file")
        if name in self.paths:
            fault = f"the worksheet '{name}' is empty"
        elif name is not None:
            fault = f"the workbook has no worksheet '{name}'"
        elif visible:
            fault = "the workbook has several worksheets with data"
        else:
            fault = "only hidden worksheets of the workbook have data"
        listed = ", ".join(f"'{choice}'" for choice in choices)
        raise WorkbookError(f"{fault}: choose one of {listed}", choices)


# --- files


def begins_with(start: bytes) -> bool:
    """Whether a file with these first 8 bytes is a workbook, even one that `rows` refuses."""
    return start.startswith((ZIP_MAGIC, OLE_MAGIC))


def check_archive(file: BinaryIO) -> None:
    """Refuse another kind of file, or one that is too large, without unpacking it."""
    file.seek(0)
    if file.read(len(OLE_MAGIC)) == OLE_MAGIC:
        raise WorkbookError(
            "the workbook is an .xls file, or has a password: save it as .xlsx without a password"
        )
    with zipfile.ZipFile(file) as archive:
        names = archive.namelist()
        # zipfile never yields more of a member than its stated size.
        unpacked_len = sum(member.file_size for member in archive.infolist())
        links = archive.open("_rels/.rels").read(1 << 16) if "_rels/.rels" in names else b""
    if STRICT_NAMESPACE in links:
        raise WorkbookError(
            'the workbook is in the form "Strict Open XML": save it as "Excel Workbook (.xlsx)"'
        )
    if "mimetype" in names:
        raise WorkbookError("the file is an OpenDocument file, such as .ods: save it as .xlsx")
    if "xl/workbook.bin" in names:
        raise WorkbookError("the workbook is an .xlsb file: save it as .xlsx")
    if "[Content_Types].xml" not in names:
        raise WorkbookError("the file is a ZIP archive, but no .xlsx workbook: unpack it first")
    if unpacked_len > UNPACKED_MAX_MIB << 20:
        raise WorkbookError(f"the workbook unpacks to more than {UNPACKED_MAX_MIB} MiB: {SPLIT_IT}")


def rows(
    file: BinaryIO, worksheet: str | None, is_list: bool = False
) -> Iterator[tuple[list[str], Notes]]:
    """Yield the cells and the notes of a worksheet's rows, from row 1 to the last one that has
    data. An empty row has no cells. Without a name, this reads the only visible worksheet that has
    data. A list chooses numbers by its rows, so it may hide none. The file must be seekable. Any
    step of the iteration may raise WorkbookError."""
    # openpyxl warns of each feature that it could not write back.
    warnings.filterwarnings("ignore", module="openpyxl")
    try:
        check_archive(file)
        workbook = Workbook(file)
        name = workbook.choose(worksheet)
        yield from workbook.rows(name, workbook.merged_areas(name), is_list)
    except (WorkbookError, MemoryError):
        raise
    except Exception as error:  # openpyxl has no exception of its own for bad input
        raise WorkbookError(
            "the workbook is damaged, or is no ordinary .xlsx file: fetch it again, or open it in "
            f"a spreadsheet and save it as .xlsx ({str(error)[:100]})"
        ) from error


# --- the program


def lower_limit(kind: int, soft: int, hard: int) -> None:
    inherited = resource.getrlimit(kind)[0]
    if inherited == resource.RLIM_INFINITY or inherited > hard:
        resource.setrlimit(kind, (soft, hard))


def one_line(text: str) -> str:
    """Replace line breaks as the reader of the CSV would, so that its line numbers are those of
    the worksheet's rows. Only a certificate needs its lines."""
    return text if "-----BEGIN " in text else LINE_BREAK.sub(" ", text)


def convert(use: str, worksheet: str | None) -> None:
    found = rows(sys.stdin.buffer, worksheet, is_list=use == "list")
    with contextlib.suppress(MemoryError):
        with open(1, "w", encoding="utf-8", newline="", closefd=False) as out:
            writer = csv.writer(out)
            for row, notes in itertools.islice(found, SAMPLE_ROWS if use == "sample" else None):
                if not "".join(row).isprintable():
                    row = list(map(one_line, row))
                for column, note in notes.items():
                    row[column] += NOTE_MARK + note.kind.value + one_line(note.text)
                writer.writerow(row)
        return
    raise WorkbookError(f"the workbook needs more than {MEMORY_MAX_MIB} MiB of memory: {SPLIT_IT}")


def report(error: WorkbookError) -> None:
    """Tell the parent why the workbook is refused, and exit at once."""
    json.dump({"reason": str(error), "worksheets": error.worksheets}, sys.stderr)
    sys.stderr.flush()
    os._exit(os.EX_UNAVAILABLE if isinstance(error, MissingLibraryError) else os.EX_DATAERR)


def main() -> None:
    too_slow = f"the workbook needs more than {CPU_MAX_S} seconds of CPU time: {SPLIT_IT}"
    signal.signal(signal.SIGXCPU, lambda *_: report(WorkbookError(too_slow)))
    lower_limit(resource.RLIMIT_CPU, CPU_MAX_S, CPU_MAX_S + 5)
    lower_limit(resource.RLIMIT_AS, MEMORY_MAX_MIB << 20, MEMORY_MAX_MIB << 20)
    # openpyxl imports these if they are installed, but reads without them. NumPy alone could
    # exceed the limit on memory, because it starts a thread for each core.
    unwanted: dict[str, Any] = dict.fromkeys(("numpy", "pandas", "PIL", "lxml"))
    sys.modules.update(unwanted)
    gc.disable()  # rows make no cycles, and the search for them is slow
    try:
        convert(sys.argv[1], sys.argv[2] if len(sys.argv) > 2 else None)
    except WorkbookError as error:
        report(error)


if __name__ == "__main__":
    main()
