"""Render a cell's value as its number format shows it (ECMA-376 part 1, 18.8.30 and 18.8.31).

This understands literals, digit placeholders, percentages and dates, and refuses all else, such as
fractions and exponents. A spreadsheet takes its decimal point and thousands separator from the
machine that shows the file. Here they are always "." and ",", and a date is always an ISO date."""

import datetime
import decimal
import operator
import re

DIGITS_MAX = 15  # a spreadsheet keeps no more
DAY_S = 86400
EPOCH_1900 = datetime.datetime(1899, 12, 30)
# Before 1 March 1900, Excel and LibreOffice show different days for the same value.
FIRST_DAY_1900 = 61

# Quoted text, a part in brackets, an escaped or padding character, a keyword, or any character.
TOKEN = re.compile(r'"[^"]*"|\[[^\]]*\]|[\\_*].|General|AM/PM|A/P|.', re.DOTALL | re.IGNORECASE)
CONDITION = re.compile(r"\[(<=|>=|<>|<|>|=)(-?\d+(?:\.\d+)?)\]")
COLOR = re.compile(r"\[(black|blue|cyan|green|magenta|red|white|yellow|color ?\d+)\]", re.I)
CURRENCY = re.compile(r"\[\$([^-\]]*)(-.*)?\]")  # the symbol, and its locale
# The placeholders before the decimal point, those from it on, and a percent sign.
PLACES = re.compile(r"([0#?]*|[0#?]+(?:,[0#?]{2,3})*,[0#?]{3})(\.[0#?]*)?(%?)")
ELAPSED = re.compile(r"\[(h+|m+|s+)\]")
COMPARISONS = {
    "<": operator.lt,
    "<=": operator.le,
    "=": operator.eq,
    "<>": operator.ne,
    ">=": operator.ge,
    ">": operator.gt,
}
PADDING = {"0": "0", "?": " ", "#": ""}  # what each placeholder shows if no digit is left for it
ARITHMETIC = decimal.Context(prec=400, rounding=decimal.ROUND_HALF_UP)

# A file gives only the number of a built-in format. These are missing or wrong in openpyxl's list.
# Most are East Asian, and their spelling depends on the language.
BUILT_IN = {
    44: r'_("$"* #,##0.00_);_("$"* \(#,##0.00\);_("$"* "-"??_);_(@_)',
    **dict.fromkeys((27, 28, 29, 30, 31, 36, 50, 51, 54, 57, 58), "yyyy-mm-dd"),
    **dict.fromkeys((32, 33), "h:mm:ss"),
    # These are dates in some languages, and times in others.
    **dict.fromkeys((34, 35, 52, 53, 55, 56), "[<1]h:mm:ss;yyyy-mm-dd h:mm:ss"),
}


class FormatError(Exception):
    """It is not certain how a spreadsheet shows a value. The text names the obstacle, and says
    what to do."""


def literal(token: str) -> str | None:
    """Return the text that a token shows whatever the value is, or None if it is no literal."""
    if len(token) == 1:
        # Digits are missing here: unless they are escaped, Excel shows them and LibreOffice not.
        is_plain = token in " $+-():!^&'~{}<>=" or not token.isascii()
        return token if is_plain else None
    if token[0] == '"':
        return token[1:-1]
    if token[0] == "\\":
        return token[1]
    if token[0] == "_":
        return " "
    if token == "* " or COLOR.fullmatch(token) or CONDITION.fullmatch(token):
        return ""
    currency = CURRENCY.fullmatch(token)
    return currency[1] if currency else None


def fill(places: list[tuple[str, str]], digits: str) -> str:
    """Put the digits before the decimal point into their placeholders, from the right. Each has
    the literal that follows it. The first one takes all digits that are left."""
    shown = ""
    for place, after in reversed(places):
        shown = (digits[-1:] or PADDING[place]) + after + shown
        digits = digits[:-1]
    return digits + shown


class Section:
    """One of the parts of a format, which semicolons separate."""

    def __init__(self, tokens: list[str]) -> None:
        self.condition = next(filter(None, map(CONDITION.fullmatch, tokens)), None)
        # The literals before each code, and those after the last one.
        self.literals = [""]
        codes: list[str] = []
        for token in tokens:
            if (text := literal(token)) is None:
                codes.append(token.lower())
                self.literals.append("")
            else:
                self.literals[-1] += text
        self.codes = codes
        self.has_locale = any(map(CURRENCY.fullmatch, tokens))
        letters = "".join(code for code in codes if len(code) == 1)
        is_calendar = not (
            re.search("[0#?@%]", re.sub(r"s\.0+", "s", letters))
            or any(map(ELAPSED.fullmatch, codes))
        )
        self.shows_time = is_calendar and "h" in letters
        self.shows_date = is_calendar and bool(
            re.search("[yd]", letters) or ("m" in letters and not re.search("[hs]", letters))
        )
        self.is_general = codes in (["general"], ["@"])
        self.is_text = "@" in codes
        self.is_known = self.shows_date or self.shows_time or self.is_general or self.read_places()

    def read_places(self) -> bool:
        """Note the placeholders for digits. Return whether the section has nothing else."""
        shape = PLACES.fullmatch("".join(self.codes))
        if not shape or (self.codes and not shape[1]):
            return False
        whole, point = shape[1], shape[2] or ""
        pairs = list(zip(self.codes, self.literals[1:]))
        self.places = [pair for pair in pairs[: len(whole)] if pair[0] != ","]
        self.is_grouped = "," in whole
        self.decimals = point[1:]
        self.scale = 2 if shape[3] else 0
        n_codes = len(whole) + len(point)
        self.suffix = self.literals[n_codes] if point else ""
        # LibreOffice has prices with dashes for no cents, as in 12.--.
        self.has_dashes = point == "." and self.suffix.startswith("--")
        if self.has_dashes:
            self.decimals, self.suffix = "00", self.suffix[2:]
        if shape[3]:
            self.suffix += "%" + self.literals[-1]
        # Spreadsheets disagree about these combinations.
        return not (
            (point and any(self.literals[len(whole) : n_codes]))
            or (self.is_grouped and ("?" in whole or any(self.literals[1 : len(whole)])))
            or (shape[3] and self.has_locale)
        )

    def number(self, value: decimal.Decimal) -> str:
        """Render a value that is not negative."""
        if self.is_general:
            return f"{value:f}".join(self.literals)
        if not self.places:
            return self.literals[0]
        rounded = ARITHMETIC.quantize(
            value.scaleb(self.scale), decimal.Decimal(1).scaleb(-len(self.decimals))
        )
        whole, _, fraction = f"{rounded:f}".partition(".")
        shown = fill(self.places, whole.lstrip("0"))
        if self.is_grouped:
            after = self.places[-1][1]
            shown = re.sub(r"(?<=\d)(?=(\d{3})+$)", ",", shown.removesuffix(after)) + after
        fraction = fraction.rstrip("0")
        if self.has_dashes and not fraction:
            fraction = "--"
        fraction += "".join(PADDING[place] for place in self.decimals[len(fraction) :])
        if fraction:
            shown += "." + fraction
        return self.literals[0] + shown + self.suffix

    def date(self, value: decimal.Decimal, epoch: datetime.datetime) -> str | None:
        """Render a number of days since the epoch. Return None if it is no certain date."""
        if value < (FIRST_DAY_1900 if self.shows_date and epoch == EPOCH_1900 else 0):
            return None
        try:
            moment = epoch + datetime.timedelta(milliseconds=round(value * DAY_S * 1000))
        except OverflowError:
            return None
        if not self.shows_date:
            return moment.time().isoformat("seconds")
        if self.shows_time and moment.time() != datetime.time():
            return moment.isoformat(" ", "seconds")
        return moment.date().isoformat()


class NumberFormat:
    """A format code, such as 00000 or "C-"0000. `epoch` is the workbook's day 0."""

    def __init__(self, code: str, epoch: datetime.datetime) -> None:
        parts: list[list[str]] = [[]]
        for token in TOKEN.findall(code or "General"):
            if token == ";":
                parts.append([])
            else:
                parts[-1].append(token)
        self.code, self.epoch = code, epoch
        self.sections = list(map(Section, parts))
        self.for_text = None
        if len(parts) > 3 or self.sections[-1].is_text:
            self.for_text = self.sections.pop()
        self.sections = self.sections or [Section(["General"])]
        self.is_general = code in ("General", "@")

    def unknown(self) -> FormatError:
        return FormatError(
            f"the format {self.code[:60]}, which is not supported: give the cell a simpler format"
        )

    def text(self, value: str) -> str:
        """Render a text. This may raise FormatError."""
        if self.for_text is None or self.is_general:
            return value
        if not set(self.for_text.codes) <= {"@", "general"}:
            raise self.unknown()
        return value.join(self.for_text.literals)

    def choose(self, value: decimal.Decimal) -> tuple[Section, bool]:
        """Return the section for a value, and whether a minus sign must precede it."""
        sections = self.sections
        if not any(section.condition for section in sections):
            if value < 0 and len(sections) > 1:
                return sections[1], False
            return sections[2 if value == 0 and len(sections) > 2 else 0], value < 0
        # Spreadsheets disagree about the sign under a condition.
        if value >= 0 and sections[0].condition:
            for section in sections:
                if test := section.condition:
                    if COMPARISONS[test[1]](value, decimal.Decimal(test[2])):
                        return section, False
                elif section is sections[-1]:
                    return section, False
        raise self.unknown()

    def number(self, stored: str) -> tuple[str, bool]:
        """Render a number as the file stores it, and tell whether it is a date or time. This may
        raise FormatError, or ValueError if it is no number."""
        # Rounding as a spreadsheet does hides the rounding errors of its formulas.
        value = decimal.Decimal(f"{float(stored):.{DIGITS_MAX}g}")
        if not value.is_finite() or value.adjusted() >= DIGITS_MAX:
            raise FormatError(
                f"a number of more than {DIGITS_MAX} digits, which a spreadsheet rounds: enter it "
                "as text"
            )
        # LibreOffice ignores a whole format if it rejects one section.
        if not all(section.is_known for section in self.sections):
            raise self.unknown()
        section, has_sign = self.choose(value)
        if section.shows_date or section.shows_time:
            if (date := section.date(value, self.epoch)) is None:
                raise FormatError(
                    f"the format of a date, but the value {value}: correct the value or the format"
                )
            return date, True
        shown = section.number(abs(value))
        if has_sign and shown != section.number(decimal.Decimal(0)):
            shown = "-" + shown
        return shown.strip(), False
