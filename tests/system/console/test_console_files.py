"""The Import page takes files as people save them, and asks only what a file leaves open. Each test
begins with a registry that has no carrier and no country."""

import datetime
import pathlib
import random

import openpyxl

from fixtures import api, browser, fixture
from fixtures.console_fixture import ConsoleTest

POLISH = "number;assignee\r\n+48221234500;Anna\r\n+48221234501;Michał Żak\r\n"
PORTS = "number,ocn,carrier,since\n+12015550100,1510,First Telephone,03/04/2024\n"


@fixture.slow
class Files(ConsoleTest):
    @classmethod
    def setUpClass(cls):
        cls.page = browser.Page()
        cls.addClassCleanup(cls.page.close)

    def setUp(self):
        registrar = type(self).registrar = fixture.Registrar()
        registrar.init_as_copy()
        self.addCleanup(registrar.start().stop)
        self.keys = {"authority": f"{registrar.state}/authority.key"}
        self.sign_in("authority", "import").sees("CSV file")

    def choose(self, name, text, encoding="utf-8"):
        path = pathlib.Path(self.registrar.directory, name)
        path.write_bytes(text.encode(encoding))
        self.page.choose_file(str(path))

    def choose_workbook(self, **worksheets):
        book = openpyxl.Workbook()
        for name, rows in worksheets.items():
            worksheet = book.create_sheet(name)
            for row in rows:
                worksheet.append(row)
        path = f"{self.registrar.directory}/book.xlsx"
        book.save(path)
        self.page.choose_file(path)

    def asks(self, *names):
        """Check that the page has exactly these questions about the file."""
        fields = "[...document.querySelectorAll('#reading [name]')].map(one => one.name)"
        self.assertEqual(self.page.run(fields), list(names))

    def apply(self, button):
        self.page.press(button)
        self.page.sees("imported", "Show the numbers")

    def stored(self, number):
        return api.operator(self.registrar).get(f"/v1/numbers/{number}")

    def test_file_with_one_meaning_raises_no_question(self):
        accepted = self.page.run("document.querySelector('[type=file]').accept")
        self.assertEqual(accepted, ".csv,.tsv,.txt,.xlsx")
        for name, separator, encoding in (
            ("plain.csv", ",", "utf-8"),
            ("marked.tsv", "\t", "utf-8-sig"),
            ("unicode.txt", "\t", "utf-16"),
        ):
            self.choose(name, POLISH.replace(";", separator), encoding)
            self.page.sees(f"Preview of {name}", "Subscriber: Michał Żak", "Refused 0")
            self.asks()

    def test_encoding_is_chosen_by_a_line_of_the_file(self):
        page = self.page
        self.choose("polish.csv", POLISH, "windows-1250")
        self.screen("import-encoding", "line 3 reads correctly: +48221234501;Micha\ufffd")
        page.has_focus("[name=charset][aria-invalid=true]")
        self.assertNotIn("Preview of", page.text())
        page.fill(charset="windows-1252")
        page.sees("+48221234501;Micha³ ¯ak")
        page.fill(charset="windows-1250")
        self.screen("import-encoded", "+48221234501;Michał Żak", "Subscriber: Michał Żak")
        page.has_focus("[name=charset]")
        self.apply("Import 2 numbers")
        self.assertEqual(self.stored("+48221234501")["assignee"], "Michał Żak")
        self.choose("next.csv", POLISH)
        page.sees("Preview of next.csv", "2 numbers are unchanged")
        self.asks()

    def test_browser_and_registrar_agree_on_each_encoding(self):
        names = {
            "windows-1252": "Søren €",
            "windows-1250": "Michał",
            "windows-1257": "Jānis",
            "windows-1251": "Иван",
            "windows-1253": "Νίκος",
            "windows-1254": "Işık",
            "windows-1255": "דוד",
            "windows-1256": "أحمد",
            "windows-874": "สมชาย",
            "windows-1258": "Đăng",
            "windows-31j": "髙橋",
            "cp949": "김똠",
            "gbk": "张伟",
            "big5": "陳大文",
            "macintosh": "Zoë",
            "iso-8859-2": "Śliwa",
            "koi8-r": "Пётр",
            "utf-16le": "Zoë",
        }
        codecs = {"windows-874": "cp874", "windows-31j": "cp932"}
        for charset, name in names.items():
            text = f"number,assignee\r+12015550100,{name}\r"
            self.choose(f"{charset}.csv", text, codecs.get(charset, charset))
            self.page.sees(f"{charset}.csv", "reads correctly")
            self.page.fill(charset=charset)
            self.page.sees(f"Subscriber: {name}")
            self.assertIn(
                self.page.run("document.querySelector('samp').innerText"), text.split("\r")
            )
        offered = self.page.run("[...document.querySelector('[name=charset]')].map(o => o.value)")
        self.assertEqual(offered, ["utf-8", *names])

    def test_invalid_bytes_far_down_the_file(self):
        rows = "".join(f"+4822123{n:04};Anna;{'x' * 150}\n" for n in range(2000))
        self.choose("long.csv", f"number;assignee;#\n{rows}+48221239999;Michał;\n", "windows-1250")
        self.page.sees("line 2002 reads correctly")
        self.page.fill(charset="windows-1250")
        self.page.sees("+48221239999;Michał", "New 2,001", "Refused 0")

    def test_title_above_the_headings(self):
        self.choose("title.csv", "Our customers\n\nAs of March\n" + POLISH)
        self.screen("import-title", "above the headings are skipped", "New 2")
        self.asks("heading_line")
        self.assertEqual(self.page.run("document.querySelector('[name=heading_line]').value"), "4")
        self.apply("Import 2 numbers")

    def test_clerk_corrects_the_heading_line(self):
        page = self.page
        self.choose("two.csv", "Export\nnumber,of lines\nPhone,Customer\n+12015550100,Ann\n")
        page.sees("Line with the headings", "Refused 1")
        page.fill(heading_line="3")
        page.sees("2 lines above the headings are skipped", "Subscriber: Ann", "Refused 0")
        page.has_focus("[name=heading_line]")
        self.apply("Import 1 number")

    def test_heading_line_cannot_hide_a_number(self):
        self.choose("title.csv", "Our customers\n" + POLISH + "+48221234502;Jan\n")
        self.page.sees("New 3")
        self.page.fill(heading_line="4")
        self.page.sees("A telephone number stands above the headings")
        self.page.has_focus("[name=heading_line][aria-invalid=true]")
        self.assertNotIn("Preview of", self.page.text())

    def test_file_without_headings_keeps_its_first_row(self):
        self.choose("bare.txt", "+12015550100\n+12015550101\n")
        self.page.sees("New 2", "Refused 0")
        self.asks()

    def test_order_of_day_and_month(self):
        page = self.page
        self.choose("clear.csv", PORTS.replace("03/04/2024", "2024-04-03"))
        page.sees("Preview of clear.csv", "Refused 0")
        self.asks()
        self.choose("ports.csv", PORTS)
        self.screen("import-dates", "Order of day and month", "Refused 1", "the option above")
        page.has_focus("[name=dates]")
        page.fill(dates="dmy")
        self.apply("Import 1 number")
        events = api.operator(self.registrar).get("/v1/events?number=%2B12015550100")
        self.assertIn("2024-04-03", str(events))

    def test_workbook_with_one_worksheet(self):
        """A workbook cannot be read from its beginning alone, so this one is large."""
        filler = random.Random(1).randbytes
        rows = [[f"+1201555{n:04}", "Michał", filler(1000).hex()] for n in range(400)]
        self.choose_workbook(Numbers=[["Number", "Customer", "#"], *rows])
        self.page.sees("New 400", "Refused 0")
        self.asks()
        self.apply("Import 400 numbers")
        self.assertEqual(self.stored("+12015550399")["assignee"], "Michał")

    def test_regulator_chooses_a_worksheet(self):
        page = self.page
        day = datetime.date(2024, 4, 3)
        self.choose_workbook(
            Notes=[["Read me"], ["Phone", "Customer"], ["+12015550100", "Ann"]],
            Blocks=[
                ["Numbering plan"],
                [],
                ["Start", "End", "Code", "Operator", "Allocated", "Length"],
                ["+12015550000", "+12015559999", 1510, "First Telephone", day, 11],
                ["+16095550000", "+16095559999", 5678, "Harbour Mobile", day, 11],
            ],
        )
        self.screen("import-worksheet", "Worksheet")
        page.has_focus("[name=worksheet][aria-invalid=true]")
        page.fill(worksheet="Notes")
        page.sees("Subscriber: Ann")
        page.fill(heading_line="1")
        page.sees("Read me")
        page.fill(worksheet="Blocks")
        page.sees("Operator", "Choose the column that has the numbers")
        self.asks("worksheet", "heading_line")
        names = "block_first", "block_last", "ocn", "carrier", "since", "digits"
        for position, name in enumerate(names, 1):
            page.fill(**{f"column{position}": name})
            page.sees()
        self.screen("import-plan", "New carriers: First Telephone (1510), Harbour", "Refused 0")
        self.apply("Import 2 blocks")
        self.assertEqual(self.stored("+16095550100")["carrier"]["ocn"], "5678")

    def test_national_numbers_in_a_registry_without_a_country(self):
        page = self.page
        self.choose("own.csv", "number,assignee\n030 23125100,Ann\n030 23125101,Bo\n")
        self.screen("import-country", "Country of the numbers without +", "the option above")
        page.has_focus("[name=country]")
        page.fill(country="xx")
        page.has_focus("[name=country][aria-invalid=true]")
        page.fill(country="de")
        self.apply("Import 2 numbers")
        self.assertEqual(self.stored("+493023125101")["assignee"], "Bo")

    def test_carrier_signs_in_and_imports_with_files_from_windows(self):
        key = pathlib.Path(self.add_key("admin.1510"))
        key.write_text(key.read_text(), encoding="utf-16", newline="\r\n")
        self.registrar.ctl(
            "import", self.file("block.csv", "number,ocn,digits\n+4822123*,1510,11\n")
        )
        self.sign_in(str(key), "import").sees("CSV file")
        self.choose("polish.csv", POLISH, "windows-1250")
        self.page.fill(charset="windows-1250")
        self.apply("Import 2 numbers")
        self.assertEqual(self.stored("+48221234501")["assignee"], "Michał Żak")

    def test_page_that_could_not_be_fetched(self):
        page = self.sign_in("authority")
        page.call("Network.enable")
        page.call("Network.setBlockedURLs", urls=["*/import.js"])
        self.addCleanup(page.call, "Network.setBlockedURLs", urls=[])
        page.open("import")
        page.sees("This page could not be loaded. Reload the page.")
        page.call("Network.setBlockedURLs", urls=[])
        page.press("Try again")
        page.sees("CSV file")

    def test_sync_with_a_refused_line_cannot_be_applied(self):
        page = self.page
        plan = "number,ocn,carrier,digits,Why\n+441134960*,8001,Albion,12,\n+4411549,,,,drama\n"
        page.open("sync")
        page.sees("Name of the list")
        page.fill(sync="plan")
        self.choose("plan.csv", plan)
        page.sees("Preview of plan.csv")
        page.fill(column5="reserved")
        page.sees("Refused 1", "Nothing can be applied", "of a block, write +44")
        self.assertNotIn("are skipped", page.text())
        self.choose("better.csv", plan.replace("+4411549,,,", "+441154960*,,,12"))
        page.sees("Preview of better.csv", "Refused 0")
        page.press("Apply 2 differences")
        page.sees("2 blocks imported")
        self.assertEqual(self.stored("+441134960005")["carrier"]["ocn"], "8001")
        self.assertEqual(self.stored("+441154960005")["reserved"], "drama")
