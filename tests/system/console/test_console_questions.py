"""What a person does in the console has the effect that it names, or the console stops and asks."""

import csv
import pathlib

from console import test_console_clerk
from fixtures import api, fixture, update_fixture as uf
from fixtures.console_fixture import PIN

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

    def test_dashed_range_is_not_taken_for_one_number(self):
        self.ctl("country", "DE")
        self.ctl("allocate", "+49894444*", "--ocn", "1510", "--digits", "10-13")
        offer = "Use +49 89 444400 to +49 89 444429 (30 numbers)"
        page = self.sign_in("5678", "ports?view=new")
        page.fill(lines="089 444400-29")
        page.press("Check numbers")
        page.sees("0 can be ported", "one number or a range", offer)
        self.allocate(first="089 444400-29")
        self.screen("allocate-dashed", "one number or a range", offer)
        self.sign_in("1510", "add").fill(number="089 444400-29", assignee="Firm")
        page.press("Add number", "Add number")
        self.screen("add-dashed", "one number or a range", "without the dash")
        self.assertEqual(self.values("+498944440029", "status"), ["allocated"])
        page.press(offer, "Add numbers")
        page.sees("is added")
        self.assertEqual(self.values("+4989444415", "assignee"), ["Firm"])


@fixture.slow
class Overrides(QuestionTest):
    def test_approval_asks_about_a_lock(self):
        locked, other = "+12015550100", "+12015550200"
        self.client("1510").ok("PATCH", f"/v1/numbers/{locked}", {"assignee": "Ann", "pin": PIN})
        lock = {"locks": {"port": True}, "current_pin": PIN}
        self.client("1510").ok("PATCH", f"/v1/numbers/{locked}", lock)
        order, _ = (
            self.client("5678").ok("POST", "/v1/ports", {"numbers": numbers})
            for numbers in ([locked, "+12015550101"], [other])
        )
        page = self.sign_in(self.add_key("port.1510", "--scope", "port"), "ports")
        self.screen("orders-locked", "Locked")
        page.tick("all")
        page.press("Approve (2)", "Approve")
        self.screen(
            "approve-locked", "Has the subscriber agreed?", "locked +1 201 555 0100 against"
        )
        page.press("Cancel")
        page.sees("These did not succeed")
        self.assertEqual([self.holder(locked), self.holder(other)], ["1510", "5678"])
        page.open(f"ports?id={order['id']}")
        self.screen("order-locked", "The subscriber has locked +1 201 555 0100 against ports")
        page.press("Approve", "Approve", "The subscriber has agreed: approve")
        page.sees("1 order approved")
        self.assertEqual(self.holder(locked), "5678")

    def test_transfer_shows_all_that_it_overrides(self):
        self.ctl("set", "+120155501*", "route=sip:{number}@pbx.example")
        self.ctl("carrier", "set", "1510", "default_lrn=+12015559999")
        page = self.sign_in("authority", f"numbers/{BLOCK}")
        page.press("Transfer")
        page.fill(carrier="5678")
        page.press("Continue")
        self.screen("transfer-anyway", "advises against", "+1 201 555 01*", "+1 201 555 9999")
        self.assertEqual(self.holder(BLOCK), "1510")
        page.press("Transfer anyway")
        page.sees("is transferred to Harbour")
        self.assertEqual(self.holder(BLOCK), "5678")

    def test_withdrawal_shows_what_it_overrides(self):
        self.ctl("allocate", "+1201557*", "--ocn", "5678")
        self.operator.ok(
            "POST", "/v1/numbers?force=true", {"numbers": ["+12015571*"], "carrier": "1510"}
        )
        self.ctl("set", "+120155711*", "route=sip:{number}@pbx.example")
        page = self.sign_in("authority", "numbers/+12015571*")
        page.press("Withdraw")
        self.screen("withdraw-anyway", "advises against", "+1 201 557 11*", "Withdraw anyway")
        page.open("numbers?kind=block&carrier=1510&q=%2B12015571*")
        page.press("Select all", "Release")
        page.fill(again="1")
        self.screen("release-anyway", "advises against", "+1 201 557 11*")
        page.press("Release anyway")
        page.sees("released")
        self.assertEqual(self.holder("+12015571100"), "5678")

    def test_route_of_a_main_number(self):
        main = "+4930231251"
        self.ctl("allocate", "+493023*", "--ocn", "1510", "--digits", "10-13")
        self.ctl("set", f"{main}*", "route=sip:{number}@pbx.example")
        self.ctl("set", main, "assignee=Firm")
        self.set_pin(main[1:], "1510")
        for key in "1510", "authority":
            page = self.sign_in(key, f"numbers/{main}")
            page.fill(assignee="Acme", route="sip:desk@desk.example")
            page.press("Save 2 changes", "New subscriber")  # force alone would keep the PIN
            page.sees("extensions")
            self.assertEqual("Save anyway" in page.text(), key == "authority")
            self.assertIn("@pbx", self.answer(f"{main[1:]}12", "NAPTR"))
        self.screen("save-anyway", "advises against")
        page.press("Save anyway")
        page.sees("is saved")
        self.assertIn("@desk", self.answer(f"{main[1:]}12", "NAPTR"))
        self.assertEqual(self.values(main, "has_pin"), [False])

    def test_aging_number_starts_empty(self):
        number = "+12015550100"
        self.ctl("set", number, "assignee=Ann", "cnam=ANN")
        self.ctl("release", number)
        page = self.sign_in("authority", "import")
        page.press("More options")
        page.tick("force")
        page.choose_file(self.file("early.csv", f"number,ocn,assignee\n{number},1510,Bob\n"))
        self.screen("import-aging", "Its aging ends early. It starts empty")
        page.press("Import 1 number")
        page.sees("1 number imported")
        self.assertEqual(self.values(number, "assignee", "cnam"), ["Bob", None])

    def test_reserved_number(self):
        number = "+12025550199"
        self.operator.ok("PATCH", f"/v1/numbers/{number}", {"reserved": "for tests"})
        page = self.sign_in("authority", "add")
        page.fill(number=number, carrier="1510", assignee="Ann")
        page.press("Add number")
        self.screen("add-anyway", "advises against", "it is reserved")
        self.assertIsNone(self.holder(number))
        page.press("Add anyway")
        page.sees("is added")
        self.assertEqual(self.holder(number), "1510")

    def test_reserved_block(self):
        self.operator.ok("PATCH", "/v1/numbers/+1201558*", {"reserved": "for tests"})
        page = self.allocate(first="+1201558*")
        self.screen("allocate-anyway", "advises against", "reserved")
        page.has_focus(".objections")
        page.keys("Enter")
        self.assertIsNone(self.holder("+12015580000"))
        page.press("Allocate anyway")
        page.sees("Allocated to Harbour")
        self.assertEqual(self.holder("+12015580000"), "5678")

    def test_reserved_block_does_not_force_its_neighbor(self):
        self.operator.ok("PATCH", "/v1/numbers/+1201554*", {"reserved": "for tests"})
        self.operator.ok("POST", "/v1/numbers/release?force=true", {"numbers": [BLOCK]})
        page = self.allocate(first="+12015540000", last="+12015559999")
        page.sees("Not all of them are available", "aging")
        self.assertNotIn("anyway", page.text())

    def test_allocation_counts_what_it_withholds(self):
        self.operator.ok("PATCH", "/v1/numbers/+12015580*", {"reserved": "for tests"})
        page = self.allocate(first="+1201558*")
        self.screen("allocate-withheld", "1000 of its 10000 numbers")
        page.press("Allocate")
        self.screen("allocated-withheld", "Allocated to Harbour", "1000 of its 10000 numbers")


@fixture.slow
class Files(QuestionTest):
    def sync(self, rows):
        page = self.sign_in("authority", "sync")
        page.fill(sync="ports")
        page.choose_file(self.file("ports.csv", "number,ocn\n" + rows))
        return page

    def test_first_sync_asks_and_the_next_gives_back(self):
        number, route = "+12015550100", "sip:ann@ann.example"
        self.ctl("set", number, "assignee=Ann", f"route={route}")
        page = self.sync(f"{number},5678\n")
        self.screen("sync-objection", "is in service at 1510")
        page.press("Apply 1 difference")
        self.screen("sync-objection-question", "Apply this plan?", "is in service at 1510")
        page.press("Apply the plan")
        page.sees("1 number imported")
        self.assertEqual(self.holder(number), "5678")
        self.sync(f"{number},1510\n")
        self.screen("sync-returns", "1 number returns to the carrier")
        page.press("Apply 1 difference")
        self.screen("sync-returned", "1 number has returned to its carrier")
        self.assertEqual(self.values(number, "assignee", "route"), ["Ann", route])

    def test_sheet_asks_before_it_reverts_a_route(self):
        number = "+12015550100"
        sheet = self.file(
            "sheet.csv", f"number,ocn,route\n{BLOCK},1510,\n{number},1510,sip:a@old.example\n"
        )
        self.ctl("import", "--sheet", "--max-affected", "9", sheet)
        self.ctl("set", number, "route=sip:a@new.example")
        page = self.sign_in("authority", "import")
        page.tick("sheet")
        page.choose_file(sheet)
        self.screen("sheet-objection", "outside the sheet")
        page.press("Apply 1 difference")
        self.screen("sheet-objection-question", "Apply this plan?", "outside the sheet")
        page.press("Apply the plan")
        page.sees("1 number imported")
        self.assertEqual(self.values(number, "route"), ["sip:a@old.example"])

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
        page.press("More options")
        page.tick("take_over")
        page.choose_file(rows)
        page.press("Import 1 number", "Undo")
        page.sees("undone")
        page.open("port-report")
        self.screen("port-report-undone", "by an import, without an order", "Undone")
        page.press("Export outcomes")
        saved = pathlib.Path(page.saved("port-report.csv")).read_text(encoding="utf-8")
        self.assertRegex(saved, "1510,First,5678,Harbour,completed,.*imported")
        self.assertIn("1510,First,5678,Harbour,undone", saved)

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
