"""Each cell of a workbook is read as LibreOffice shows it, or is refused. What this test finds
belongs into test_workbooks.py too, which needs no LibreOffice."""

import collections
import csv
import pathlib
import random
import re
import unittest

from fixtures import fixture
from imports.test_workbooks import Converting, workbook

SEED = 151
ISO = "yyyy-mm-dd hh:mm:ss"
# The menus of Excel, LibreOffice and Google Sheets offer these, in various countries.
TELEPHONE_AND_POSTAL = r"""
General
0
@
00000
00000\-0000
00000-0000
000\-00\-0000
[<=9999999]###\-####;\(###\)\ ###\-####
[<=9999999]###-####;(###) ###-####
0#" "##" "##" "##" "##
0#"."##"."##"."##"."##
[<=99999999]####\-####;\(00\)\ ####\-####
[<=999]000;[<=9999]000\-00;000\-0000
[<=9999999]###\-####;\(0##\)\ ###\-####
\D\-00000
"CH-"0000
00\-000
000\ 00
0000\ 000\ 000
\+\4\9\ \8\9\ \30\5\5\7\ 000
""".strip().splitlines()
PRICES = r"""
0.00
#,##0
#,##0.00
"$"#,##0.00
"$"#,##0.00;[Red]"$"#,##0.00
"$"#,##0_);\("$"#,##0\)
"$"#,##0.00_);[Red]\("$"#,##0.00\)
_("$"* #,##0.00_);_("$"* \(#,##0.00\);_("$"* "-"??_);_(@_)
_(* #,##0_);_(* \(#,##0\);_(* "-"_);_(@_)
_-* #,##0.00\ "€"_-;\-* #,##0.00\ "€"_-;_-* "-"??\ "€"_-;_-@_-
_-* #,##0.00\ _K_M_-;\-* #,##0.00\ _K_M_-;_-* "-"??\ _K_M_-;_-@_-
#,##0.00\ [$€-407];[Red]\-#,##0.00\ [$€-407]
[$$-409]#,##0.00;[RED]\-[$$-409]#,##0.00
[$£-809]#,##0.00
[$CHF-807]\ #,##0.00
#,##0.00\ [$USD]
[$¥-411]#,##0
[$R$-416]\ #,##0.00
[$$-409]#,##0.--;[RED]\-[$$-409]#,##0.--
[$₹-4009]\ #,##0.00
""".strip().splitlines()
DATES = r"""
mm-dd-yy
m/d/yyyy;@
d-mmm-yy
d\-mmm
mmm-yy
dd\.mm\.yyyy
DD/MM/YYYY
yyyy\-mm\-dd;@
[$-F800]dddd\,\ mmmm\ dd\,\ yyyy
[$-x-sysdate]dddd\,\ mmmm\ dd\,\ yyyy
[$-407]d\.\ mmmm\ yyyy;@
[$-409]mmmmm;@
[$-409]m/d/yy\ h:mm\ AM/PM;@
m/d/yy h:mm
yyyy\-mm\-dd\Thh:mm:ss.000
yyyy"年"m"月"d"日"
[$-411]ggge"年"m"月"d"日";@
[DBNum1][$-804]yyyy"年"m"月"d"日";@
""".strip().splitlines()
ODD = r"""0.00E+00|# ?/?|0%|0.0%|#,##0,|[h]:mm|mm:ss|;;;|0;-0;;@|"C-"@|"No. "General|*00|.00"""
ODD += r"""|[>=10000000]"₹"\ ##\,##\,##\,##0.00;[>=100000]"₹"\ ##\,##\,##0.00;"₹"\ ##,##0.00"""
LITERALS = r"""- ( ) + 7 \0 \. \/ "C-" "0;" \d _K _) € [$€-407]""".split() + [" ", '"x y"', ","]


def random_format(rng):
    def section():
        parts = rng.choices(("0", "0", "0", "#", "?"), k=rng.randint(1, 9))
        for _ in range(rng.randint(0, 3)):
            parts.insert(rng.randint(0, len(parts)), rng.choice(LITERALS))
        return "".join(parts) + rng.choice(("", "", "", ".00", ".0#", ".?", ".", "%", '.0" h"'))

    condition = rng.choice(("", "", "", "[Blue]", "[<=9999]", "[>100]", "[=0]"))
    return condition + ";".join(section() for _ in range(rng.choice((1, 1, 2, 3))))


def cells(rng):
    """Yield a value, its format, and whether a menu offers that format for such a value."""

    def whole():
        return rng.randrange(10 ** rng.randint(1, 15))

    def amount():
        return round(rng.uniform(0, 10 ** rng.randint(0, 8)), rng.randint(0, 4))

    for code in TELEPHONE_AND_POSTAL:
        yield from ((value, code, True) for value in (0, "07307", *(whole() for _ in range(30))))
    for code in PRICES:
        values = 0, 2.675, 0.005, "free", *(amount() * rng.choice((1, -1)) for _ in range(30))
        yield from ((value, code, True) for value in values)
    for code in DATES:
        for _ in range(20):
            yield rng.randrange(61, 80000) + rng.choice((0, rng.randrange(96) / 96)), code, True
    for code in ODD.split("|") + [random_format(rng) for _ in range(600)]:
        values = 0, "text", whole(), whole(), amount(), -amount(), rng.randrange(1000), -0.001
        yield from ((value, code, False) for value in values)


def by_openpyxl(path, rows):
    path.write_bytes(workbook(Numbers=rows))


def by_xlsxwriter(path, rows):
    import xlsxwriter  # only --long needs the package

    with xlsxwriter.Workbook(path) as book:
        sheet = book.add_worksheet()
        for row, pairs in enumerate(rows):
            for column, (value, code) in enumerate(pairs):
                sheet.write(row, column, value, book.add_format({"num_format": code}))


@fixture.slow
@unittest.skipUnless(fixture.Options.is_long, "only with --long")
class Shown(Converting):
    def shown(self, path):
        """The rows of LibreOffice's CSV, with "Save cell content as shown"."""
        fixture.run(
            [
                fixture.tool("soffice"),
                f"-env:UserInstallation={(path.parent / 'profile').as_uri()}",
                *("--headless", "--convert-to"),
                "csv:Text - txt - csv (StarCalc):44,34,76,1,,1033,false,true,true",
                *("--outdir", path.parent, path),
            ],
            600,
            env={"PATH": "/usr/bin:/bin", "HOME": str(path.parent), "LC_ALL": "C.UTF-8"},
        )
        with open(path.with_suffix(".csv"), encoding="utf-8", newline="") as file:
            return list(csv.reader(file))

    def test_each_cell_is_equal_or_refused(self):
        cases = list(cells(random.Random(SEED)))
        directory = pathlib.Path(fixture.scratch())
        counts, faults = collections.Counter(), []
        for write in by_openpyxl, by_xlsxwriter:
            path = directory / f"{write.__name__}.xlsx"
            # A date is compared with the second column, because it is read as an ISO date.
            write(path, [[(v, code), (v, ISO if code in DATES else "0")] for v, code, _ in cases])
            rows = zip(cases, self.rows(path.read_bytes()), self.shown(path), strict=True)
            for (value, code, is_offered), (read, _), (shown, date) in rows:
                text, _, note = read.partition("\x18")
                if code in DATES:
                    shown = date.removesuffix(" 00:00:00") if "h" in code else date[:10]
                if note.startswith("r"):
                    counts["refused"] += 1
                    if is_offered:
                        faults.append(f"{value!r} in {code} is refused")
                    continue
                counts["equal"] += 1
                # How many blanks pad a number depends on the font.
                if re.sub(r"^'|\s", "", text) != re.sub(r"\s", "", shown):
                    faults.append(f"{value!r} in {code} is {shown!r}, not {text!r}")
        print(f"seed {SEED}: {counts['equal']} cells equal, {counts['refused']} refused")
        self.assertGreater(counts["equal"], counts["refused"])
        self.assertEqual(len(faults), 0, "\n".join(["", *dict.fromkeys(faults)]))
