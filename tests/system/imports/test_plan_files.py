"""e164-plan reads a list in any form that its user saves, or names the cause of its refusal."""

import pathlib
import random
import shlex
import unittest

import openpyxl

from fixtures import fixture, saved_forms
from fixtures.numbers_fixture import convert_in_process

SEED = 164
TABLES = {
    "us": (
        ["State", "NPA-NXX", "Use", "OCN", "Company", "Rate_Center", "EffectiveDate", "AssignDate"],
        [
            ["PR", "787-555", "AS", "0822", 'Compañía "Sol", Inc.', "San José", "", "03/04/2021"],
            ["NJ", "201-555", "AS", "123A", 'Oak "North" Tel', "Elm; Ash", "", ""],
            ["NJ", "201-911", "UA", "", "", "", "", ""],
        ],
    ),
    "ru": (
        ["АВС/ DEF", "От", "До", "Оператор", "Регион", "ИНН"],
        [
            ["900", "0000007", "0000120", 'ООО "Мой"', "Тверь", "7700000001"],
            ["900", "0000121", "1000123", '"Пример"', "Марий Эл", "770000000212"],
        ],
    ),
    "fr": (
        ["EZABPQM", "Tranche_Debut", "Tranche_Fin", "Mnémo", "Territoire", "Date_Attribution"],
        [
            ["019900", "0199000000", "0199009999", "EXA", "Métropole", "02/01/2017"],
            ["069100", "0691000000", "0691009999", "EXB0", "Guadeloupe, St Martin", ""],
        ],
    ),
}
US = "NPA-NXX,Use,OCN,Company,State,RateCenter,EffectiveDate,AssignDate\n"
UK = "NMS Number Block: Number Block,Block Status,CP Name,Allocation Date\n"
NORWAY = "Fra,Til,Status,Tilbyder\n"
NORWEGIAN_ROW = "21 00 00 00,21 00 49 99,Tildelt,Blå AS\n"
FRANCE = "Tranche_Debut;Tranche_Fin;Mnémo;Territoire;Date_Attribution\n"
SPAIN = "899#01#Madrid#Asignado#UNO#01/02/2003\n899#02#Ávila#Asignado#EÑE, S.A.#01/02/2003\n"


@fixture.slow
class Files(unittest.TestCase):
    def setUp(self):
        self.file = pathlib.Path(fixture.scratch(), "list")

    def run_on(self, form, content, *options, expect=0):
        """A text is saved with a byte order mark, which every format obeys."""
        self.file.write_bytes(content.encode("utf-8-sig") if isinstance(content, str) else content)
        return convert_in_process(form, self.file, *options, expect=expect)

    def rows(self, form, content, *options):
        return self.run_on(form, content, *options).stdout.splitlines()[1:]

    def check_refusal(self, error, form, content, *options):
        done = self.run_on(form, content, *options, expect=1)
        self.assertIn(error, done.stderr)
        self.assertEqual(done.stdout, "")

    def saved_rows(self, form, saved):
        return self.rows(form, saved.data, "--encoding", saved.encoding or "utf-8")

    def test_every_form_gives_the_same_rows(self):
        for name, save in saved_forms.FORMS.items():
            if saved := save(*TABLES["us"]):
                with self.subTest(name):
                    self.assertEqual(
                        self.saved_rows("us", saved),
                        [
                            '\'+1787555*,11,\'0822,"Compañía ""Sol"", Inc.",,2021-03-04,'
                            '"San José, PR"',
                            '\'+1201555*,11,123A,"Oak ""North"" Tel",,,"Elm; Ash, NJ"',
                            "'+1201911*,11,,,Unassignable,,",
                        ],
                    )

    def test_combined_forms_give_the_same_rows(self):
        generator = random.Random(SEED)
        for form, table in TABLES.items():
            plain = self.saved_rows(form, saved_forms.FORMS["plain"](*table))
            for _ in range(20):
                saved = saved_forms.combined(generator, *table)
                # Russia publishes lone quotes, so with its separator a cell cannot span lines.
                if form == "ru" and {"semicolons", "line-breaks-in-cells"} <= set(saved.traits):
                    continue
                with self.subTest(form=form, traits=saved.traits, seed=SEED):
                    self.assertEqual(self.saved_rows(form, saved), plain)

    def test_a_list_without_headings_may_have_another_separator_and_a_title(self):
        plain = self.rows("es", SPAIN)
        for separator in ";\t":
            text = "Bloques, marzo de 2027\n\n" + SPAIN.replace("#", separator)
            self.assertEqual(self.rows("es", text), plain)
        self.assertEqual(self.rows("carriers", "44770;A, B\n"), ['\'+44770*,AB,"A, B"'])

    def test_a_byte_order_mark_outranks_the_option(self):
        self.assertIn("EÑE", self.rows("es", SPAIN, "--encoding", "windows-1250")[1])

    def test_invalid_bytes_are_refused_with_their_line(self):
        text = NORWAY + NORWEGIAN_ROW.replace("å", "a") * 2000 + NORWEGIAN_ROW
        error = "list:2002: the file is not text in utf-8: name its encoding with --encoding"
        self.check_refusal(error, "no", text.replace("\n", "\r").encode("windows-1252"))
        self.check_refusal("list:1: the file is not text", "no", text.encode("utf-16le"))
        self.check_refusal("list:2003: the file is not", "no", text.encode("utf-16") + b"x")
        self.check_refusal("byte order", "no", text.encode("utf-16le"), "--encoding", "utf-16")
        self.assertIn("unknown", self.run_on("no", text, "--encoding", "zip", expect=2).stderr)

    def test_a_windows_1252_list_that_was_saved_as_utf8_is_not_garbled(self):
        self.check_refusal("list:2: the file is not text in windows-1252", "es", SPAIN.encode())
        spain = SPAIN.replace("Á", "A")  # now every byte is valid in Windows-1252
        self.check_refusal("list:2: this line is UTF-8", "es", spain.encode())
        self.check_refusal("use --encoding utf-8", "fr", FRANCE.encode())
        self.assertEqual(
            self.rows("es", spain.encode(), "--encoding", "utf-8"),
            self.rows("es", spain.encode("windows-1252")),
        )

    def test_damaged_ids_are_refused(self):
        self.file.with_name("no-ids.csv").write_bytes(b"A,A\nBl\xe5 AS,BLUE\n")
        self.check_refusal("no-ids.csv:2: the file is not text", "no", NORWAY + NORWEGIAN_ROW)

    def test_a_title_is_skipped_unless_it_has_a_number(self):
        table = NORWAY + NORWEGIAN_ROW
        done = self.run_on("no", '"Plan 2027\n2027-03-01,\n\n' + table)
        self.assertIn("skipped 2 lines above the table", done.stderr)
        for title in NORWEGIAN_ROW, "Call +47 21 00 00 00\n", "x,21000000\n":
            self.check_refusal("list:2: this line is above", "no", "Plan\n" + title + table)
        self.check_refusal("list:1: this line is above", "uk", "7000 0,Allocated,A,\n" + UK)
        self.check_refusal("list:1: this line is above", "es", "899\n" + SPAIN)

    def test_a_damaged_first_row_is_no_title(self):
        for first in "n/a|A\n", "|A\n":
            self.check_refusal("list:1: this line is above", "carriers", first + "44770|B\n")

    def test_columns_that_are_not_needed_may_share_a_heading(self):
        self.assertEqual(
            self.rows("no", NORWAY.replace("\n", ",Note,Note,#Til\n") + NORWEGIAN_ROW),
            self.rows("no", NORWAY + NORWEGIAN_ROW),
        )

    def test_full_width_digits_and_keywords(self):
        self.assertEqual(self.rows("uk", UK + "７７00,Ａllocated,A\n"), ["'+447700*,A,A,"])

    def test_a_line_below_the_table_is_not_skipped(self):
        for line, error in (
            ("Total,1\n", "expected digits"),
            ("#REF!,21 00 59 99,Tildelt,A\n", "the column 'Fra' has the error #REF!"),
        ):
            self.check_refusal(f"list:3: {error}", "no", NORWAY + NORWEGIAN_ROW + line)

    def test_a_last_row_that_is_cut_between_cells_is_refused(self):
        text = UK + "7700 8,Allocated,A,01/02/2003\n7700 7,Free,,\n7700 9,Allocated,A"
        self.check_refusal("list:4: the last row is cut short", "uk", text)

    def test_keywords_and_codes_may_have_any_case(self):
        for form, headings, rows in (
            ("us", US, "201-555,AS,123A,a,b,c\n201-556,AS,MULT\n201-557,UA\n"),
            ("uk", UK, "7700 9,Allocated(Closed Range),a\n7701,Free\n"),
            ("ca", "NPA,CO Code (NXX),Status,OCN\n", "204,555,Available\n204,911,x\n"),
            ("fr", FRANCE, "0199000000;0199009999;EXA;Métropole\n"),
            ("no", NORWAY, "21000000,21004999,Blokkert\n"),
            ("es", "", "899#01#a#Subasignado 05#b\n899#02#a#Tarea en curso\n"),
            ("cl", "Bloque de Numeración,IDO/IDD,Empresa\n", "2 21234XXX,901,a\n"),
        ):
            with self.subTest(form):
                self.assertEqual(
                    self.rows(form, headings + rows.lower()), self.rows(form, headings + rows)
                )

    def test_dates(self):
        plain = ["2021-03-04", "2021/3/4", "2021-03-04 00:00:00", "4-Mar-2021", "March 4, 2021"]
        for form, headings, row, dates in (
            ("uk", UK, '7700,Allocated,A,"{}"\n', plain + ["4/3/2021", "04.03.2021"]),
            ("us", US, '201-555,AS,123A,A,,,"{}"\n', plain + ["3/4/2021 12:00:00 AM"]),
        ):
            rows = self.rows(form, headings + "".join(map(row.format, dates)))
            self.assertEqual([",2021-03-04" in one for one in rows], [True] * len(dates))
        self.assertIn("2021-03-25", self.rows("us", US + "201-555,AS,123A,A,,,25.03.2021\n")[0])
        for date in "03.04.2021", "25/03/2021", "03/04/21", "2021-03-04 10:00:00", "44259":
            self.check_refusal("2: expected a date", "us", US + f"201-555,AS,123A,A,,,{date}\n")

    def test_lost_zeros_are_restored_where_the_length_is_fixed(self):
        for form, text, row in (
            ("us", US + "201-555,AS,822,A\n", "'+1201555*,11,'0822,A,,"),
            (
                "ca",
                "NPA,CO Code (NXX),Status,OCN,Company,Exchange Area\n204,555,In Service,822\n",
                "'+1204555*,11,'0822,,",
            ),
            (
                "fr",
                FRANCE + "199000000;199009999;EXA;Métropole\n",
                "'+33199000000,'+33199009999,EXA,",
            ),
            (
                "ru",
                "АВС/ DEF;От;До;Оператор;Регион;ИНН\n900;0;120;A;;200000001\n",
                "'+79000000000,'+79000000120,'0200000001,A,",
            ),
            (
                "cl",
                "Bloque de Numeración,IDO/IDD,Empresa\n2 21234XXX,91\n",
                "'+56221234*,11,'091,",
            ),
        ):
            self.assertEqual(self.rows(form, text), [row])
        self.check_refusal("1: the block '1' has lost", "es", SPAIN.replace("#01#", "#1#"))

    def test_an_apostrophe_in_a_name_is_no_guard(self):
        self.assertEqual(
            self.rows("locations", "'3173|'s-Hertogenbosch\n"), ["'+3173*,,'s-Hertogenbosch"]
        )

    def test_one_of_several_worksheets_must_be_named(self):
        book = openpyxl.Workbook()
        book.active.append(["Read me"])
        sheet = book.create_sheet("Blocks")
        sheet.append(NORWAY.strip().split(","))
        sheet.append([21000000, 21004999, "Tildelt", "Blå AS"])
        book.save(self.file)
        data = self.file.read_bytes()
        self.check_refusal("'Sheet', 'Blocks' with --worksheet", "no", data)
        self.assertEqual(
            self.rows("no", data, "--worksheet", "Blocks"), self.rows("no", NORWAY + NORWEGIAN_ROW)
        )
        self.check_refusal("the workbook is damaged", "no", data[:-100])

    def test_only_a_cell_that_is_used_is_refused(self):
        start = "Fra,Til,Status,Tilbyder,Sum\n21000000,21004999,Tildelt,"
        self.check_refusal("2: the column 'Tilbyder' has the error #N/A", "no", start + "#N/A,1\n")
        self.assertIn(",'#N/A", self.rows("no", start + "'#N/A,#N/A\n")[0])

        book = openpyxl.Workbook()
        book.active.append(start.splitlines()[0].split(","))
        book.active.append([21000000, 21004999, "Tildelt", "Blå AS", "=1+1"])
        book.active.append([22000000, 22004999, "Tildelt", None, "#N/A"])
        book.active["A2"].number_format = "#,##0"
        book.active.merge_cells("D2:D3")
        book.save(self.file)
        text = NORWAY + NORWEGIAN_ROW + NORWEGIAN_ROW.replace("21", "22")
        self.assertEqual(self.rows("no", self.file.read_bytes()), self.rows("no", text))
        book.active["D2"] = "#REF!"
        book.save(self.file)
        self.check_refusal(
            "cell D2 of the worksheet 'Sheet' has the error #REF!", "no", self.file.read_bytes()
        )

    def test_an_unclosed_quote_is_refused_with_its_line(self):
        start = NORWAY + NORWEGIAN_ROW.replace("Blå", '"Blå')
        for rest in "", NORWEGIAN_ROW, NORWEGIAN_ROW.replace("AS", 'AS"'):
            self.check_refusal("list:2: a quote is not closed", "no", start + rest)

    def test_an_endless_file_is_refused_in_little_memory(self):
        script = shlex.quote(f"{fixture.Options.top}/src/e164-plan/e164-plan")
        headings = f"echo {NORWAY.strip()}"
        for source, error in (
            ("cat /dev/zero", "stdin:1: the file is not text"),
            ("yes | tr -d '\\n'", "stdin:1: the line has 100,000 characters"),
            ("yes", "none of the first 1,000 lines"),
            (f"{headings}; echo '\"'; yes", "stdin:2: a quote is not closed"),
            (f"{headings}; yes ''", "more than 512 MiB of text or 3,000,000 lines"),
            (f'{headings}; yes "$(printf %50000s)"', "more than 512 MiB"),
        ):
            with self.subTest(source):
                command = f"ulimit -v 200000; ({source}) | {script} no /dev/stdin"
                self.assertIn(error, fixture.run(["sh", "-c", command], expect=1).stderr)
