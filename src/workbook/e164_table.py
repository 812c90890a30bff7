"""Read a text file or a workbook as rows of clean cells, for e164-plan.

This takes the same steps as the server's reader in src/csv: bytes become text, text becomes cells,
the headings are found, and each cell is cleaned. What a cell means is up to the caller."""

import codecs
import csv
import dataclasses
import functools
import io
import itertools
import re
import unicodedata
from collections.abc import Callable, Iterable, Iterator
from typing import BinaryIO

import e164_workbook
from e164_workbook import ERROR_VALUES, Kind, Notes

# The largest known list, NANPA's thousands-blocks, has about 1.4 million lines.
SIZE_MAX_MIB = 512
LINES_MAX = 3_000_000
LINE_LEN_MAX = 100_000  # characters
TITLE_LINES_MAX = 1000
HEADING_LINES_MAX = 50  # a heading may have line breaks

SEPARATORS = ",;\t"
MARKS = (  # UTF-32 comes first, because one of its marks begins like one of UTF-16
    ((codecs.BOM_UTF32_LE, codecs.BOM_UTF32_BE), "utf-32"),
    ((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE), "utf-16"),
    ((codecs.BOM_UTF8,), "utf-8-sig"),
)
# Windows-1252 accepts almost any bytes, and turns UTF-8's accents and punctuation into these pairs.
GARBLED_UTF8 = re.compile("[ÂÃÌ][^\0-\x7f]|â€")
GUARD = re.compile(r"""'(?=[\d=+@-])(.*)|="([^"]*)\"""")
DATE = re.compile(r"\d{4}([-/.])\d\d?\1\d\d?|\d\d?([-/.])\d\d?\2(\d\d){1,2}")
TELEPHONE_NUMBER = re.compile(r"^\(?\d([ ().-]*\d){6,}$|\+\d([ ().-]*\d){6}")

# Text is decoded in large pieces, so an exception would not tell the line. Instead, invalid bytes
# become a NUL, which no table has, and Table.lines refuses the line that has one.
codecs.register_error("nul", lambda error: ("\0", getattr(error, "end")))

Record = tuple[int, list[str]]  # the number of a row's last line, and its cells


class TableError(Exception):
    """A file cannot be read. The text says why, and what to do. `line` is 0 if the fault is not in
    one line."""

    def __init__(self, line: int, text: str) -> None:
        super().__init__(text)
        self.line = line


@dataclasses.dataclass(frozen=True)
class Layout:
    """What is known of a kind of file. It has either `keys` or `columns`."""

    keys: tuple[str, ...] = ()  # the headings are the first line that has one of these
    columns: tuple[str, ...] = ()  # if there are no headings; the first column has digits
    encoding: str = "utf-8"  # as published
    bare_separator: str = ""  # the published separator, if the publisher never quotes a cell
    has_comments: bool = False  # lines that begin with #


@functools.lru_cache(maxsize=1 << 16)  # a million rows repeat a few thousand names
def clean(cell: str) -> str:
    """A cell's text in NFC, with single blanks between its words, and without a guard against
    spreadsheets. The apostrophe of a name such as 's-Hertogenbosch is no guard."""
    text = unicodedata.normalize("NFC", " ".join(cell.split()))
    if guarded := GUARD.fullmatch(text):
        return guarded[1] or guarded[2].strip()
    return text


@functools.lru_cache(maxsize=1 << 10)
def word_key(text: str) -> str:
    """What counts in a heading or a keyword: not its case, blanks or punctuation."""
    return re.sub(r"[\W_]", "", unicodedata.normalize("NFKC", text)).casefold()


def heading_key(heading: str) -> str:
    return "" if heading.startswith("#") else word_key(heading)


def is_mostly_digits(cell: str) -> bool:
    n_digits = sum(map(str.isdecimal, cell))
    return n_digits >= max(1, sum(map(str.isalpha, cell))) and not DATE.match(cell)


def count_filled(cells: list[str]) -> int:
    return len(cells) - cells.count("")


class Row:
    """The cells of one row, by heading. A missing last cell is empty. A cell that cannot be read
    raises TableError only when the caller asks for it, so an unused column refuses nothing."""

    __slots__ = "line", "cells", "find", "refusals"

    def __init__(
        self,
        line: int,
        cells: list[str],
        find: Callable[[str], int | None],
        refusals: dict[int, str],
    ) -> None:
        self.line, self.cells, self.find, self.refusals = line, cells, find, refusals

    def get(self, heading: str) -> str | None:
        """Return None if the table has no such column."""
        return None if self.find(heading) is None else self[heading]

    def __getitem__(self, heading: str) -> str:
        index = self.find(heading)
        if index is None:
            raise TableError(
                0,
                f"the column {heading!r} is missing: check FORMAT, or correct the heading in "
                "the file",
            )
        if index in self.refusals:
            raise TableError(self.line, self.refusals[index])
        cell = self.cells[index]
        if cell in ERROR_VALUES:
            raise TableError(
                self.line,
                f"the column {heading!r} has the error {cell}: correct or clear the cell, or write "
                f"'{cell} if you mean that text",
            )
        return cell


def refusals_of(notes: Notes, key_column: int) -> dict[int, str]:
    """Say why each cell of a worksheet's row would be refused, as note_refuses in src/csv does."""
    refusals = {}
    for column, (kind, text) in notes.items():
        if kind == Kind.REFUSED:
            refusals[column] = text
        elif kind == Kind.COVERED or (kind == Kind.REPEATED and column == key_column):
            refusals[column] = f"the cells {text} are merged: unmerge them, and fill in each"
    return refusals


# --- text becomes cells


@functools.cache
def cell_pattern(separator: str) -> re.Pattern[str]:
    """Matches a cell and the separator after it. Group 1 is the text of a cell that is wholly in
    quotes, and group 2 that of any other."""
    end = re.escape(separator)
    return re.compile(f'(?:[ \xa0]*"([^"]*(?:""[^"]*)*)"[ \xa0]*|([^{end}]*)){end}')


def loose_cells(line: str, separator: str) -> list[str]:
    """Split a line that need not be valid CSV. NANPA pads its cells outside their quotes, and a
    Russian name may begin with a word in quotes."""
    found = cell_pattern(separator).findall(line.rstrip("\n") + separator)
    return [bare or quoted.replace('""', '"') for quoted, bare in found]


def bare_records(lines: Iterable[str], separator: str, first: int) -> Iterator[Record]:
    """Split a file whose publisher never quotes a cell, so that a lone quote is text. A cell that
    is wholly in quotes has been through a spreadsheet."""
    opening = re.compile(f'(?:^|{re.escape(separator)}) *"')
    for number, line in enumerate(lines, first):
        if '"' in line and opening.search(line):
            yield number, loose_cells(line, separator)
        else:
            yield number, line.split(separator)


def csv_records(lines: Iterable[str], separator: str, first: int) -> Iterator[Record]:
    """Split CSV. The module csv stops an unclosed quote at its limit on the size of a cell."""
    line = ""

    def noted() -> Iterator[str]:
        nonlocal line
        for line in lines:
            yield line

    reader = csv.reader(noted(), delimiter=separator, strict=True, skipinitialspace=True)
    while True:
        n_read = reader.line_num
        try:
            cells = next(reader)
            # A second stray quote would close the first, and hide the rows between them.
            is_closed = reader.line_num == n_read + 1 or not any(
                "\n" in cell and cell.count(separator) >= max(2, len(cells) - 1) for cell in cells
            )
        except StopIteration:
            return
        except csv.Error:
            cells = loose_cells(line, separator)
            is_closed = reader.line_num == n_read + 1 and not any(
                cell.count('"') % 2 and cell.lstrip().startswith('"') for cell in cells
            )
        if not is_closed:
            raise TableError(
                first + n_read,
                "a quote is not closed: download the file again, or correct this line",
            )
        yield first + reader.line_num - 1, cells


# --- tables


def too_large() -> TableError:
    return TableError(
        0,
        f"the file has more than {SIZE_MAX_MIB} MiB of text or {LINES_MAX:,} lines: check that it "
        "is the right file, or split it",
    )


class Table:
    """One open file. `encoding` and `worksheet` are what the user has named, if anything."""

    def __init__(
        self,
        file: "io.BufferedReader",
        layout: Layout,
        encoding: str | None,
        worksheet: str | None,
    ) -> None:
        self.file, self.layout, self.encoding, self.worksheet = file, layout, encoding, worksheet
        self.n_skipped = 0  # the filled lines above the table
        self.unended_line = 0  # the last line, once it is read, if it has no line end
        self.notes: Notes = {}  # of the worksheet's row that was read last

    def lines(self) -> Iterator[str]:
        """Yield the lines of a text file, with LF for every kind of line end."""
        start = self.file.peek(4)
        marked = next((name for marks, name in MARKS if start.startswith(marks)), None)
        encoding = marked or self.encoding or self.layout.encoding
        may_garble = encoding == "windows-1252" and not self.encoding
        size = 0
        text = io.TextIOWrapper(self.file, encoding, errors="nul")
        for number, line in enumerate(iter(functools.partial(text.readline, LINE_LEN_MAX), ""), 1):
            size += len(line)
            if size > SIZE_MAX_MIB << 20 or number > LINES_MAX:
                raise too_large()
            if "\0" in line:
                remedy = "name its encoding with --encoding, such as --encoding windows-1252"
                if marked:
                    remedy = "its byte order mark declares that encoding, so download it again"
                elif encoding != "utf-8":
                    remedy = "name its encoding with --encoding, such as --encoding utf-8"
                name = encoding.removesuffix("-sig")
                raise TableError(number, f"the file is not text in {name}: {remedy}")
            if may_garble and not line.isascii() and GARBLED_UTF8.search(line):
                raise TableError(
                    number,
                    f"this line is UTF-8, but the list is published in {encoding}: use "
                    "--encoding utf-8",
                )
            if line[-1] != "\n":
                if len(line) == LINE_LEN_MAX:
                    raise TableError(
                        number,
                        f"the line has {LINE_LEN_MAX:,} characters or more: check that it is the "
                        "right file",
                    )
                self.unended_line = number
            yield line

    def records(self, lines: Iterable[str], separator: str, first: int) -> Iterator[Record]:
        split = bare_records if separator == self.layout.bare_separator else csv_records
        return split(lines, separator, first)

    def begins_table(self, cells: list[str]) -> bool:
        """Whether these cells are the headings, or the first row of a file that has none."""
        cells = list(map(clean, cells))
        if count_filled(cells) < 2 or self.is_empty(cells):
            return False
        if self.layout.columns:
            # Under a wrong separator, the first cell runs on into the next.
            return is_mostly_digits(cells[0]) and not re.search(r"[,;# ]", cells[0])
        return not set(map(heading_key, cells)).isdisjoint(map(word_key, self.layout.keys))

    def split_text(self) -> tuple[list[Record], Iterator[Record]]:
        """Find the separator and the beginning of the table. Return the lines above the table,
        and those from its beginning on."""
        lines = self.lines()
        head = list(itertools.islice(lines, TITLE_LINES_MAX + 1))
        for index in range(len(head)):
            for separator in dict.fromkeys(self.layout.bare_separator + SEPARATORS):
                try:
                    _, cells = next(self.records(head[index:][:HEADING_LINES_MAX], separator, 1))
                except TableError:  # a title need not be CSV, and the separator may be wrong
                    continue
                if self.begins_table(cells):
                    title = list(bare_records(head[:index], separator, 1))
                    rest = itertools.chain(head[index:], lines)
                    return title, self.records(rest, separator, index + 1)
        raise self.no_table()

    def worksheet_records(self, file: BinaryIO) -> Iterator[Record]:
        for line, (cells, notes) in enumerate(e164_workbook.rows(file, self.worksheet), 1):
            for column, note in notes.items():
                if note.kind == Kind.SEPARATED:  # a plan's numbers are all telephone numbers
                    cells[column] = note.text
            self.notes = notes
            yield line, cells

    def split_workbook(self) -> tuple[list[Record], Iterator[Record]]:
        """Like split_text, for the rows of a worksheet."""
        file: BinaryIO = self.file
        if not file.seekable():
            file = io.BytesIO(file.read((SIZE_MAX_MIB << 20) + 1))
            if self.file.peek(1):
                raise too_large()
        records = self.worksheet_records(file)
        title: list[Record] = []
        for record in itertools.islice(records, TITLE_LINES_MAX + 1):
            if self.begins_table(record[1]):
                return title, itertools.chain([record], records)
            title.append(record)
        raise self.no_table()

    def no_table(self) -> TableError:
        if self.layout.keys:
            lacking = "has the heading " + " or ".join(map(repr, self.layout.keys))
        else:
            lacking = "has the cells " + ", ".join(self.layout.columns)
        return TableError(
            0,
            f"none of the first {TITLE_LINES_MAX:,} lines {lacking}: check FORMAT and --encoding, "
            "or download the file again",
        )

    def is_empty(self, cells: list[str]) -> bool:
        if not any(cells):
            return True
        return self.layout.has_comments and cells[0][:1] == "#" and cells[0] not in ERROR_VALUES

    def skip_title(self, title: list[Record], key_column: int) -> None:
        """Refuse a line that may be a row: a sync would withdraw the numbers of a skipped row."""
        for line, cells in title:
            cells = list(map(clean, cells))
            if self.is_empty(cells):
                continue
            key = "".join(cells[key_column : key_column + 1])
            if (
                key.isdecimal()
                or (self.layout.columns and any(cells[1:]))  # a first row with a damaged number
                or (count_filled(cells) > 1 and is_mostly_digits(key))
                or any(TELEPHONE_NUMBER.search(cell) and not DATE.match(cell) for cell in cells)
            ):
                raise TableError(
                    line,
                    "this line is above the table, but seems to be a row or to have a telephone "
                    "number: make it a valid row of the table, or delete it",
                )
            self.n_skipped += 1

    def table_rows(self, title: list[Record], records: Iterator[Record]) -> Iterator[Row]:
        heading_line, headings = (0, self.layout.columns) if self.layout.columns else next(records)
        names = list(map(clean, headings))
        keys = list(map(heading_key, names))
        ignored = {
            i for i, name in enumerate(names) if name[:1] == "#" and name not in ERROR_VALUES
        }

        @functools.cache
        def find(heading: str) -> int | None:
            key = word_key(heading)
            if keys.count(key) > 1:
                raise TableError(
                    heading_line, f"two columns have the heading {heading!r}: rename one of them"
                )
            return keys.index(key) if key in keys else None

        key_column = next(filter(None, map(find, self.layout.keys)), 0)
        self.skip_title(title, key_column)
        width = len(keys)
        endings: set[tuple[int, str]] = set()  # each row's number of cells, and its last cell
        for line, cells in records:
            cells = list(map(clean, cells))
            if self.is_empty(cells):
                continue
            if line == self.unended_line:
                check_last_row(line, cells, endings)
            endings.add((len(cells), cells[-1]))
            if ignored and all(i in ignored for i, cell in enumerate(cells) if cell):
                continue
            if len(cells) < width:
                cells += [""] * (width - len(cells))
            elif any(cells[width:]):
                raise TableError(
                    line,
                    f"expected {width} fields, found {len(cells)}: check FORMAT, then download "
                    "the file again or correct this line",
                )
            yield Row(line, cells, find, refusals_of(self.notes, key_column) if self.notes else {})

    def rows(self) -> Iterator[Row]:
        """Yield the rows that are not empty. Any step of the iteration may raise TableError or
        OSError."""
        try:
            if e164_workbook.begins_with(self.file.peek(8)):
                yield from self.table_rows(*self.split_workbook())
            else:
                yield from self.table_rows(*self.split_text())
        except e164_workbook.WorkbookError as error:
            remedy = " with --worksheet" if error.worksheets else ""
            raise TableError(0, f"{error}{remedy}") from None
        except UnicodeError as error:  # Python's utf-16 and utf-32 need a byte order mark
            raise TableError(
                0, f"{error}: name the byte order too, such as --encoding utf-16le"
            ) from None


def check_last_row(line: int, cells: list[str], endings: set[tuple[int, str]]) -> None:
    """A last row without a line end may have been cut off, but some files are published that way.
    Accept it if an earlier row of as many cells ends with the same cell, and none ends with a
    longer cell that begins with it."""
    last = cells[-1]
    if {cell for count, cell in endings if count == len(cells) and cell.startswith(last)} != {last}:
        raise TableError(
            line,
            "the last row is cut short: download the file again, or add a line end if it is "
            "complete",
        )
