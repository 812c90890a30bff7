"""The console takes numbers as people have them: a regulator's letter, a pasted list, a billing
system's export. It shows what will happen first, and each test checks the result by DNS."""

import pathlib
import time

from fixtures import api, fixture
from fixtures import update_fixture as uf
from fixtures.console_fixture import ConsoleTest

PBX = "sip:{number}@pbx.example"
BLOCKS = """number,ocn,digits,route
+441614960*,1510,12,sip:{number}@old.example
+551133330*,1510,12,sip:{number}@old.example
"""


class IntakeTest(ConsoleTest):
    """A British registry, which also has a Brazilian block."""

    @classmethod
    def fill_registry(cls):
        super().fill_registry()
        cls.registrar.ctl("country", "GB")
        cls.registrar.ctl("import", cls.file("blocks.csv", BLOCKS))
        cls.registrar.ctl("carrier", "set", "5678", "default_route=sip:{number}@sbc.example")

    def client(self, ocn):
        return api.Client(self.registrar, uf.Key.of_file(self.keys[ocn]))

    def assign(self, *numbers, **values):
        self.client("1510").ok("POST", "/v1/numbers", {"numbers": list(numbers), **values})

    def rings(self, number, host):
        self.assertIn(f"@{host}.example", self.answer(number, "NAPTR"))

    def is_unrouted(self, number):
        self.assertEqual(self.answer(number, "NAPTR"), "")

    def saved(self, name):
        path = pathlib.Path(self.page.saved(name))
        self.addCleanup(path.unlink)
        return path.read_text()


@fixture.slow
class Typed(IntakeTest):
    def test_block_as_in_the_letter(self):
        page = self.sign_in("authority", "assign")
        page.fill(first="020 7946 0000-0999", carrier="1510", route=PBX)
        page.press("Continue")
        self.screen("block-confirm", "That is 1,000 numbers, in 1 block: +44 20 7946 0*")
        self.is_unrouted("442079460000")
        page.press("Allocate")
        page.sees("Allocated to First Telephone")
        self.rings("442079460999", "pbx")
        self.is_unrouted("442079461000")
        self.assertEqual(self.client("1510").get("/v1/numbers/+4420794600*")["digits"], "12")

    def test_range_becomes_its_blocks(self):
        page = self.sign_in("authority", "assign")
        page.fill(first="+55 21 3333-0100", last="0599", carrier="1510", route=PBX)
        page.press("Continue", "Use +55 21 3333 0100 to +55 21 3333 0599 (500 numbers)", "Continue")
        page.sees("That is 500 numbers, in 5 blocks")
        page.press("Allocate")
        page.sees("Allocated to First Telephone")
        for number in "552133330100", "552133330599":
            self.rings(number, "pbx")
        for number in "552133330099", "552133330600":
            self.is_unrouted(number)

    def test_short_range_is_stored_only_after_a_click(self):
        page = self.sign_in("1510", "add")
        page.fill(number="0161 496 0100-0129", route=PBX)
        page.press("Add number")
        self.screen("add-short-range", "This looks like a range")
        self.rings("441614960100", "old")
        page.press("Use +44 161 496 0100 to +44 161 496 0129 (30 numbers)", "Add numbers")
        page.sees("+44 161 496 0100..+44 161 496 0129 is added")
        self.rings("441614960129", "pbx")
        self.rings("441614960130", "old")
        page.open("numbers")
        page.fill(q="0161 496 0110 to 0119")
        page.press("Use +44 161 496 0110 to +44 161 496 0119 (10 numbers)")
        self.screen("numbers-range", "0110..", "+44 161 496 0119")

    def test_pasted_list(self):
        self.assign("+441614960205", assignee="Ann", route="sip:ann@ann.example")
        lines = (
            "Number\n0161 496 0200\n0161 496 0205\n0161 496 0210-0212\n+55 11 3333-0200\n0161 49"
        )
        page = self.sign_in("1510", "add")
        page.press("A list")
        page.sees("All numbers of the list")
        page.fill(lines=lines, assignee="Baker", route="wrong")
        page.press("Check numbers")
        page.has_focus("[name=route][aria-invalid=true]")
        page.fill(route=PBX)
        page.press("Check numbers")
        self.screen("add-list", "2 can be added, 3 not")
        page.press("Use +44 161 496 0210 to +44 161 496 0212 (3 numbers)")
        page.sees("5 can be added, 2 not")
        self.rings("441614960200", "old")
        page.press("Add 5 numbers")
        self.screen("add-list-done", "5 numbers added", "These are left out")
        for number in "441614960200", "441614960212", "551133330200":
            self.rings(number, "pbx")
        self.rings("441614960205", "ann")

    def test_list_from_an_e_mail_drops_no_number_unnoticed(self):
        lines = "• 0161 496 0400\n0161 496 0410 al 0161 496 0419\n0161 496 0420, 0161 496 0421"
        page = self.sign_in("1510", "add?mode=list")
        page.fill(lines=lines, route="pbx.example")
        page.press("Check numbers", f"Use {PBX}", "Check numbers")
        page.sees("1 can be added, 2 not", "Its line has another number", "(10 numbers)")
        page.press("Add 1 number")
        page.sees("1 number added")
        self.rings("441614960400", "pbx")

    def test_route_field_says_how_to_divert(self):
        self.assign("+441614960300", assignee="Baker Dental", route=PBX)
        page = self.sign_in("1510", "numbers/+441614960300")
        self.screen("number-one-form", "write sip:+NUMBER@")
        self.assertEqual(page.run("document.querySelectorAll('main form').length"), 1)
        self.assertNotIn("Calls go to", page.text())
        page.fill(route="sip:+447700900123@gateway.example")
        page.press("Save 1 change")
        page.sees("is saved")
        self.assertIn("sip:+447700900123@gateway.example", self.answer("441614960300", "NAPTR"))
        page.fill(route="none")
        page.press("Save 1 change")
        page.sees("→ none")
        self.assertNotIn("set its route", page.text())
        self.is_unrouted("441614960300")


@fixture.slow
class Imported(IntakeTest):
    def test_export_of_a_billing_system(self):
        export = (
            "Account;Phone Number;Customer name;Contact mobile;SIP destination;Plan\n"
            f"A-1;0161 496 0400;Baker;07400 123456;{PBX};Gold\n"
            f"A-2;0161 496 0401;Chen;07400 123457;{PBX};Gold\n"
        )
        page = self.sign_in("1510", "import")
        page.choose_file(self.file("billing.csv", export))
        self.screen("import-columns", "07400 123456", "Choose the column that has the numbers")
        page.fill(column2="number")
        self.screen("import-mapped", "ignored: Account, Contact mobile, Plan", "Subscriber: Chen")
        page.press("Import 2 numbers")
        page.sees("2 numbers imported")
        self.rings("441614960401", "pbx")
        self.assertEqual(self.answer("447400123456"), "")

    def test_column_of_servers(self):
        page = self.sign_in("1510", "import")
        page.choose_file(self.file("hosts.csv", "Number,Route\n0161 496 0410,pbx.example\n"))
        page.sees("“pbx.example” is only a server")
        page.fill(column2="route_host")
        page.press("Import 1 number")
        page.sees("1 number imported")
        self.rings("441614960410", "pbx")

    def test_preview_opens_on_what_can_do_harm(self):
        self.assign("+441614960500", assignee="Ann", route="sip:ann@ann.example")
        rows = f"Phone,Customer,Route\n0161 496 0501,New Co,{PBX}\n0161 496 0500,New Co,{PBX}\n"
        page = self.sign_in("1510", "import")
        page.choose_file(self.file("clash.csv", rows))
        self.screen("import-takeover", "Subscriber: Ann → New Co")
        page.choose_file(self.file("wrong.csv", rows + f"0161 49,New Co,{PBX}\n"))
        page.sees("Line 4")
        page.press("This changes 1 existing number")
        page.sees("Subscriber: Ann → New Co")
        self.rings("441614960500", "ann")

    def test_changes_shows_only_what_all_numbers_share(self):
        rows = f"number,assignee,route\n+441614960600,Adler,{PBX}\n+441614960601,Brandt,{PBX}\n"
        self.client("1510").ok("POST", "/v1/imports", rows, {"Content-Type": "text/csv"})
        page = self.sign_in("1510", "changes")
        self.screen("changes-shared", f"Route: {PBX}", "Other changes differ")
        self.assertNotRegex(page.text(), "Adler|Brandt")
        self.rings("441614960601", "pbx")

    def test_undo_under_changes_ends_the_banner(self):
        self.assign("+441614960700..+441614960702", route=PBX)
        page = self.sign_in("1510", "numbers?q=+441614960700..+441614960702")
        page.press("Select all", "Change")
        page.fill(route="sip:{number}@wrong.example")
        page.press("Preview", "Apply 3 changes")
        page.sees("3 numbers changed", "Dismiss")
        page.open("changes?type=changed")
        page.press("Undo", "Undo")
        page.sees("3 changes undone")
        self.rings("441614960701", "pbx")
        page.press("Numbers")
        page.sees("Select all")
        self.assertNotIn("Dismiss", page.text())


@fixture.slow
class Orders(IntakeTest):
    def rejected(self, numbers, **terms):
        """The id of an order of 5678 that 1510 has rejected."""
        order = self.client("5678").ok("POST", "/v1/ports", {"numbers": [numbers], **terms})
        self.client("1510").ok(
            "POST", f"/v1/ports/{order['id']}/reject", {"reason": "data-mismatch"}
        )
        return order["id"]

    def order_again(self, order):
        page = self.sign_in("5678", f"ports?id={order}")
        page.press("Order again")
        page.sees("The new order gets the terms")
        page.go(page.run("location.href").replace(page.run("location.search"), ""))  # a reload
        page.press("Check numbers")
        page.sees("can be ported")
        return page

    def open_order(self, number):
        (brief,) = self.client("5678").get(f"/v1/ports?state=open&number=%2B{number[1:]}")["items"]
        return self.client("5678").get(f"/v1/ports/{brief['id']}")

    def test_order_again_keeps_all_terms(self):
        self.assign("+441614960100..+441614960129")
        due = time.strftime("%FT09:00:00Z", time.gmtime(time.time() + 7 * 86400))
        terms = {"due": due, "activation": "manual", "reference": "R-7"}
        values = {"route": PBX, "assignee": "Baker", "cnam": "BAKER"}
        first = self.rejected(
            "+441614960100..+441614960129", **terms, set=values, claimant={"account": "PT-1009"}
        )
        self.assertNotIn("values", self.client("1510").get(f"/v1/ports/{first}"))
        page = self.order_again(first)
        self.screen("order-again", "also keeps these values: Caller name BAKER")
        page.fill(account="PT-1090")
        page.press("Place 1 order")
        page.sees("1 order placed")
        second = self.open_order("+441614960100")
        self.assertEqual({name: second[name] for name in terms}, terms)
        self.assertEqual(second["values"], [{"number": "+441614960100", **values}])
        self.sign_in("1510", f"ports?id={second['id']}").press("Approve")
        self.screen("approve-later", "moves when the gaining carrier activates it, from")
        page.press("Approve")
        page.sees("1 order approved")
        self.rings("441614960100", "old")

    def test_order_without_a_route_follows_the_default_and_moves_now(self):
        self.assign("+551133330100")
        page = self.order_again(self.rejected("+551133330100"))
        page.press("Place 1 order")
        page.sees("1 order placed")
        self.sign_in("1510", f"ports?id={self.open_order('+551133330100')['id']}").press("Approve")
        page.sees("+55 11 3333 0100: moves now")
        page.press("Approve")
        page.sees("Completed")
        self.rings("551133330100", "sbc")

    def test_terms_do_not_get_into_the_next_order(self):
        self.assign("+441614960300", "+441614960301")
        page = self.order_again(self.rejected("+441614960300", set={"route": PBX}))
        page.press("Ports", "New port order")
        page.fill(lines="0161 496 0301")
        page.press("Check numbers", "Place 1 order")
        page.sees("1 order placed")
        self.client("1510").ok(
            "POST", f"/v1/ports/{self.open_order('+441614960301')['id']}/approve", {}
        )
        self.rings("441614960301", "sbc")

    def test_repeated_order_leaves_no_form_without_its_terms(self):
        self.assign("+441614960310")
        page = self.order_again(self.rejected("+441614960310", set={"route": PBX}))
        page.press("Place 1 order")
        page.sees("1 order placed")
        self.assertEqual(page.run("document.querySelectorAll('form.port').length"), 0)

    def test_list_ports_no_part_of_a_line(self):
        self.assign("+441614960320..+441614960349")
        page = self.sign_in("5678", "ports?view=new")
        page.fill(lines="0161 496 0320 t/m 0329\n0161 496 0330, 0161 496 0331\n0161 496 0340 A Ly")
        page.press("Check numbers")
        page.sees("1 can be ported, 2 not", "Its line has another number", "(10 numbers)")

    def test_due_time_that_has_passed_is_asked_for(self):
        self.assign("+441614960200")
        due = time.time() + 3
        first = self.rejected("+441614960200", due=time.strftime("%FT%TZ", time.gmtime(due)))
        time.sleep(max(0, due + 2 - time.time()))
        page = self.order_again(first)
        page.press("Place 1 order")
        page.sees("Choose a day and a time in the future")
        self.rings("441614960200", "old")


@fixture.slow
class Reports(IntakeTest):
    def test_list_of_blocks_has_utilization(self):
        self.assign("+441614960000..+441614960249")
        page = self.sign_in("1510", "numbers?kind=block&q=+44*")
        self.screen("blocks-utilization", "Utilization", "25 %")
        page.press("Export utilization")
        _, row = self.saved("utilization.csv").splitlines()
        self.assertIn("+441614960*,1510,1000,250,", row)

    def test_look_up_names_the_holder_of_the_block(self):
        self.registrar.ctl("port", "+551133330900", "--from", "1510", "--to", "5678")
        self.rings("551133330900", "sbc")
        self.visit("?q=+551133330900").sees("Harbour Mobile", "Allocated to First Telephone")
        page = self.sign_in("authority", "holders?n=+551133330900")
        self.screen("holders-block", "Today: Harbour Mobile", "is allocated to First Telephone")
        page.open("holders?n=+551133330901")
        page.sees("is allocated to First Telephone")

    def test_suspects_need_several_orders_and_the_report_has_dates(self):
        self.assign("+441614960800..+441614960829")

        def reject():
            body = {"numbers": ["+441614960800..+441614960829"]}
            order = self.client("2207").ok("POST", "/v1/ports", body)
            path = f"/v1/ports/{order['id']}/reject"
            self.client("1510").ok("POST", path, {"reason": "data-mismatch"})

        reject()
        for _ in range(2):  # nobody is blamed for an order that the authority cancels
            self.client("2207").ok("POST", "/v1/ports", {"numbers": ["+441614960800"]})
            self.registrar.ctl("port", "cancel", "+441614960800")
        page = self.sign_in("authority", "overview")
        page.sees("Most numbers stopped First Telephone 1510 30")
        page.until("all cards", "!document.body.innerText.includes('Loading')")
        self.assertNotIn("Possible", page.text())
        reject()
        reject()
        self.sign_in("authority", "overview")
        self.screen("overview-suspects", "Possible obstruction", "Possible slamming")
        page.press("Ports", "Port report")
        self.screen("port-report-dates", "Rejected Losing carrier")
        page.press("Export outcomes")
        row = "1510,First Telephone,2207,.*,rejected,losing,data-mismatch,3,90"
        self.assertRegex(self.saved("port-report.csv"), row)
        page.fill(since="2020-01-01", until="2020-01-31")
        page.sees("None in this period")

    def test_key_sees_only_what_it_can_use(self):
        page = self.sign_in(self.add_key("desk.1510", "--scope", "change"), "numbers/+12015550110")
        page.sees("More fields")
        self.assertNotRegex(page.text(), "Release|Set PIN|Port code")
        page.press("Ports")
        page.sees("Open orders")
        self.assertNotIn("New port order", page.text())
        self.sign_in(self.add_key("audit.1510", "--scope", "read"), "numbers").sees("Export")
        self.assertNotRegex(page.text(), "Import|Add a number")
        page.open("import")
        page.sees("This page needs a key that may make changes")
