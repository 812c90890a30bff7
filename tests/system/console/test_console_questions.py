"""What a person does in the console has the effect that it names, or the console stops and asks."""

import csv
import pathlib

from console import test_console_clerk
from fixtures import api, fixture, update_fixture as uf

BLOCK = "+1201555*"


class QuestionTest(test_console_clerk.ClerkTest):
    def setUp(self):
        super().setUp()
        self.operator = api.operator(self.registrar)
        for ocn, name in ("1510", "First"), ("5678", "Harbour"):
            self.keys[ocn] = self.add_key(f"admin.{ocn}")
            default = f"default_route=sip:{{number}}@{name.lower()}.example"
            self.ctl("carrier", "set", ocn, f"name={name}", default)
        self.ctl("allocate", BLOCK, "--ocn", "1510")

    def client(self, ocn):
        return api.Client(self.registrar, uf.Key.of_file(self.keys[ocn]))

    def holder(self, number):
        return (self.values(number, "carrier")[0] or {}).get("ocn")

    def allocate(self, **values):
        page = self.sign_in("authority", "assign?mode=block")
        page.fill(carrier="5678", **values)
        page.press("Continue")
        return page


@fixture.slow
class Texts(QuestionTest):
    def test_opening_a_pool_keeps_its_terms(self):
        self.ctl("pool", "open", "+1201557", "--aging", "90")
        self.ctl("pool", "close", "+1201557")
        page = self.sign_in("authority", "pools")
        page.press("Open a pool")
        page.fill(prefix="+1201557")
        self.screen("pool-open", "an empty field leaves its setting")
        page.press("Open pool")
        page.sees("is open")
        (pool,) = self.operator.get("/v1/pools")["items"]
        self.assertEqual((pool["open"], pool["aging_days"]), (True, 90))

    def test_history_names_who_took_a_number_away(self):
        self.ctl("set", "+12015550100..+12015550101", "assignee=Ann")
        self.client("1510").ok("POST", "/v1/numbers/release", {"numbers": ["+12015550100"]})
        self.operator.ok("POST", "/v1/numbers/release", {"numbers": ["+12015550101"]})
        page = self.sign_in("1510", "numbers/+12015550100")
        page.sees("Released by First")
        page.open("numbers/+12015550101")
        self.screen("withdrawn", "Withdrawn by the authority from First, aging until")
        self.assertNotIn("Released by", page.text())

    def test_freeze_says_what_calls_follow(self):
        page = self.sign_in("authority", "numbers/+12015550100")
        page.press("Freeze +1 201 555 0100")
        self.screen("freeze", "still follow its carrier’s routing table", "set its own route")


@fixture.slow
class Files(QuestionTest):
    def test_history_says_that_a_sheet_agreed(self):
        def import_sheet(host):
            rows = "".join(f"+1201555010{i},1510,sip:a@{host}.example\n" for i in (0, 1))
            sheet = self.file("sheet.csv", f"number,ocn,route\n{BLOCK},1510,\n{rows}")
            self.ctl("import", "--sheet", "--max-affected", "9", sheet)

        import_sheet("old")
        self.ctl("set", "+12015550100..+12015550101", "route=sip:a@new.example")
        import_sheet("new")
        page = self.sign_in("authority", "numbers/+12015550100")
        self.screen("sheet-agreed", "sheet has confirmed a change by hand")
        page.open("changes")
        page.sees("and 1 more The carrier’s sheet has confirmed a change by hand")


@fixture.slow
class Reports(QuestionTest):
    def test_imported_and_undone_ports(self):
        rows = self.file("port.csv", "number,ocn\n+12015550100,5678\n")
        page = self.sign_in("authority", "import")
        page.tick("take_over")
        page.choose_file(rows)
        page.press("Import 1 number", "Undo")
        page.sees("undone")
        page.open("port-report")
        self.screen("port-report-undone", "by an import, without an order", "Undone")
        page.press("Export")
        saved = pathlib.Path(page.saved("port-report.csv")).read_text(encoding="utf-8")
        self.assertRegex(saved, "1510,5678,completed,.*imported")
        self.assertIn("1510,5678,undone", saved)

    def test_only_a_pool_is_exhausted(self):
        self.ctl("pool", "open", "+1201555")
        page = self.sign_in("authority", "pools/+1201555")
        page.sees("Exhaust date Now")
        page.open("pools/+1201559")
        self.screen("no-pool", "No carrier holds a number here yet")
        self.assertNotIn("Exhaust", page.text())

    def test_number_counts_in_one_block(self):
        self.operator.ok("POST", "/v1/numbers", {"numbers": ["+12015551*"], "carrier": "1510"})
        self.ctl("set", "+12015551000..+12015551009", "assignee=Firm")
        page = self.sign_in("1510", f"numbers/{BLOCK}")
        self.screen("block-nested", "0 of 9,000 assigned", "inside it are counted separately")
        page.open("numbers?kind=block")
        page.press("Export utilization")
        with open(page.saved("utilization.csv"), encoding="utf-8") as saved:
            rows = [(row["size"], row["assigned"]) for row in csv.DictReader(saved)]
        self.assertEqual(rows, [("9000", "0"), ("1000", "10")])
