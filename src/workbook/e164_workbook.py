"""Read a worksheet of an .xlsx workbook as rows of text, with openpyxl.

As a program, this converts the workbook on standard input to CSV on standard output, within
limits on memory and time. README.md describes its arguments, and how it reports a refusal."""

import contextlib
import csv
import datetime
import decimal
import functools
import gc
import importlib
import itertools
import json
import operator
import os
import re
import resource
import signal
import sys
import types
import warnings
import zipfile
from collections.abc import Iterator, Sequence
from typing import Any, BinaryIO

UNPACKED_MAX_MIB = 256
TEXT_MAX_MIB = 128  # many cells can share one stored text, so this needs its own limit
ROWS_MAX = 1_048_576  # as in Excel
EMPTY_ROWS_MAX = 100_000
SAMPLE_ROWS = 1000
MEMORY_MAX_MIB = 512
CPU_MAX_S = 60

ZIP_MAGIC = b"PK\x03\x04"
OLE_MAGIC = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"  # .xls, and an .xlsx that has a password
XML_NAMESPACE = "{http://schemas.openxmlformats.org/spreadsheetml/2006/main}"
FORMULA_TAG, VALUE_TAG, STRING_TAG, TEXT_TAG = (XML_NAMESPACE + n for n in ("f", "v", "si", "t"))
SPLIT_IT = "split it, or save the worksheet as CSV in UTF-8"

# The parts of a number format (ECMA-376 part 1, 18.8.31): quoted text, a condition or color in
# brackets, an escaped or padding character, or any other character.
FORMAT_TOKEN = re.compile(r'"[^"]*"|\[[^\]]*\]|[\\_*].|.', re.DOTALL)
CONDITION = re.compile(r"\[([<>=]+)(-?\d+(?:\.\d+)?)\]")
COMPARISONS = {
    "<": operator.lt,
    "<=": operator.le,
    "=": operator.eq,
    "<>": operator.ne,
    ">=": operator.ge,
    ">": operator.gt,
}
ESCAPE = re.compile("_x(00[01][0-9A-F]|005F)_")  # Excel stores a CR as _x000D_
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


class NumberFormat:
    """What a cell's format adds to the meaning of its value: leading zeros, a prefix such as
    +44, or the time of day. Separators and units are only decoration."""

    def __init__(self, code: str) -> None:
        sections: list[list[str]] = [[]]
        for token in FORMAT_TOKEN.findall(code):
            if token == ";":
                sections.append([])
            else:
                sections[-1].append(token)
        self.shows_time = "h" in sections[0] or "H" in sections[0]
        self.sections = [self.read_section(tokens) for tokens in sections]
        self.is_general = code == "General"

    @staticmethod
    def read_section(tokens: list[str]) -> tuple[re.Match[str] | None, str, str]:
        """Return the section's condition, its prefix, and its placeholders for the digits
        before the decimal point."""
        condition, prefix, places = None, "", ""
        for token in tokens:
            if token in (".", "E", "e"):
                break
            if token in ("0", "#", "?"):
                places += token
            elif token[0] == "[":
                condition = condition or CONDITION.fullmatch(token)
            elif not places and token[0] not in "_*":
                prefix += re.sub("[^+0-9]", "", token)
        return condition, prefix, places

    def whole_number(self, value: int) -> str:
        digits = str(value)
        if self.is_general or value < 0:
            return digits
        for condition, prefix, places in self.sections:
            if not condition or COMPARISONS[condition[1]](value, float(condition[2])):
                return prefix + "0" * places[: -len(digits)].count("0") + digits
        return digits


def value_text(value: object, number_format: NumberFormat) -> str:
    """The text of a value that is not stored as text."""
    if isinstance(value, bool):
        return str(value).upper()
    if isinstance(value, int):
        return number_format.whole_number(value)
    if isinstance(value, float):
        # Spreadsheets show 15 digits, which hides the rounding errors of their formulas.
        shown = decimal.Decimal(f"{value:.15g}")
        if shown == int(shown):
            return number_format.whole_number(int(shown))
        return f"{shown:f}"
    if isinstance(value, datetime.datetime):
        if number_format.shows_time and value.time() != datetime.time():
            return value.isoformat(" ", "seconds")
        return value.date().isoformat()
    return str(value)


# --- worksheets


class Workbook:
    """An open workbook. This uses the steps of openpyxl's load_workbook, and the parser behind
    its worksheets. The public interface cannot tell an empty cell from a formula without a
    saved value, and silently drops a missing worksheet, or rows that are out of order."""

    def __init__(self, file: BinaryIO) -> None:
        reader = library("reader.excel").ExcelReader(file, read_only=True, keep_links=False)
        reader.read_manifest()
        reader.read_workbook()
        library("styles.stylesheet").apply_stylesheet(reader.archive, reader.wb)
        self.reader = reader
        self.shared_strings = list(self.read_shared_strings())
        self.number_format = functools.cache(self.read_number_format)
        self.paths: dict[str, str] = {}
        self.visible: list[str] = []
        for sheet, link in reader.parser.find_sheets():
            if link.Type.endswith("/worksheet"):
                self.paths[sheet.name] = link.target
                if sheet.state not in ("hidden", "veryHidden"):
                    self.visible.append(sheet.name)
        if not self.paths:
            raise ValueError("no worksheet")

    def read_shared_strings(self) -> Iterator[str]:
        """Like openpyxl's read_string_table, but make its slow object only for formatted text."""
        part = self.reader.package.find(library("xml.constants").SHARED_STRINGS)
        if part is None:
            return
        formatted = library("cell.text").Text
        with self.reader.archive.open(part.PartName[1:]) as source:
            for _, node in library("xml.functions").iterparse(source):
                if node.tag == STRING_TAG:
                    is_plain = len(node) == 1 and node[0].tag == TEXT_TAG
                    yield (node[0].text or "") if is_plain else formatted.from_tree(node).content
                    node.clear()

    def read_number_format(self, style: int) -> NumberFormat:
        sheet = types.SimpleNamespace(parent=self.reader.wb)
        cell = library("cell.read_only").ReadOnlyCell(sheet, 1, 1, None, style_id=style)
        return NumberFormat(cell.number_format)

    def stored_rows(self, name: str) -> Iterator[tuple[int, list[str], bool]]:
        """Yield the number and the cells of each row that the file stores, and whether it is
        hidden. The parser ignores the stated size of the worksheet, which is often wrong."""
        with self.reader.archive.open(self.paths[name]) as source:
            parser = library("worksheet._reader").WorkSheetParser(
                source,
                self.shared_strings,
                data_only=True,
                epoch=self.reader.wb.epoch,
                date_formats=self.reader.wb._date_formats,
            )
            parse_cell = parser.parse_cell

            def column_and_text(element: Any) -> tuple[int, str]:
                cell = parse_cell(element)
                return cell["column"], self.cell_text(cell, element, name)

            parser.parse_cell = column_and_text
            for number, cells in parser.parse():
                # The parser would keep the attributes of every row.
                attributes = parser.row_dimensions.pop(str(number), {})
                row: list[str] = []
                for column, text in cells:
                    if not text:
                        continue
                    if column <= len(row):
                        raise ValueError("cells out of order")
                    row += [""] * (column - 1 - len(row))
                    row.append(text)
                yield number, row, attributes.get("hidden") in ("1", "true")

    def cell_text(self, cell: dict[str, Any], element: Any, worksheet: str) -> str:
        value = cell["value"]
        if value is None:
            if element.find(FORMULA_TAG) is None:
                return ""
            if cell["data_type"] == "str" and element.find(VALUE_TAG) is not None:
                return ""  # the formula's result is an empty text
            fault = "a formula without a saved value: open the workbook in a spreadsheet"
        elif cell["data_type"] == "e":
            fault = f"the error {value}: correct or clear the cell"
        elif not isinstance(value, str):
            return value_text(value, self.number_format(cell["style_id"] or 0))
        elif "_x00" in value:
            return ESCAPE.sub(lambda found: chr(int(found[1], 16)), value)
        else:
            return value
        place = library("utils").get_column_letter(cell["column"]) + str(cell["row"])
        raise WorkbookError(
            f"cell {place} of the worksheet '{worksheet}' has {fault}, and save it again"
        )

    def rows(self, name: str, is_list: bool = False) -> Iterator[list[str]]:
        """Yield every row up to the last one that has data. Rows that the file leaves out count
        as empty only if data follows: LibreOffice often stores an empty row 1,048,576."""
        last_stored = last_yielded = n_empty = text_len = 0
        for number, row, is_hidden in self.stored_rows(name):
            if number <= last_stored:
                raise ValueError("rows out of order")
            if number > ROWS_MAX:
                raise WorkbookError(
                    f"the worksheet '{name}' has more than {ROWS_MAX:,} rows: {SPLIT_IT}"
                )
            last_stored = number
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
            if text_len > TEXT_MAX_MIB << 20:
                raise WorkbookError(
                    f"the worksheet '{name}' has more than {TEXT_MAX_MIB} MiB of text: {SPLIT_IT}"
                )
            for _ in range(last_yielded + 1, number):
                yield []
            yield row
            last_yielded = number

    def has_data(self, name: str) -> bool:
        try:
            return any(self.rows(name))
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
    if "mimetype" in names:
        raise WorkbookError("the file is an OpenDocument file, such as .ods: save it as .xlsx")
    if "xl/workbook.bin" in names:
        raise WorkbookError("the workbook is an .xlsb file: save it as .xlsx")
    if "[Content_Types].xml" not in names:
        raise WorkbookError("the file is a ZIP archive, but no .xlsx workbook: unpack it first")
    if unpacked_len > UNPACKED_MAX_MIB << 20:
        raise WorkbookError(f"the workbook unpacks to more than {UNPACKED_MAX_MIB} MiB: {SPLIT_IT}")


def rows(file: BinaryIO, worksheet: str | None, is_list: bool = False) -> Iterator[list[str]]:
    """Yield the rows of a worksheet, from row 1 to the last one that has data. A row ends with
    its last filled cell, so an empty row is an empty list. Without a name, this reads the only
    visible worksheet that has data. A list chooses numbers by its rows, so it may hide none. The
    file must be seekable. Any step of the iteration may raise WorkbookError."""
    # openpyxl warns of each feature that it could not write back.
    warnings.filterwarnings("ignore", module="openpyxl")
    try:
        check_archive(file)
        workbook = Workbook(file)
        yield from workbook.rows(workbook.choose(worksheet), is_list)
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
            for row in itertools.islice(found, SAMPLE_ROWS if use == "sample" else None):
                writer.writerow(row if "".join(row).isprintable() else map(one_line, row))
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
