"""Allocations and assignments in the console (doc/concepts/blocks.md)."""

import json

from fixtures import api, fixture
from fixtures.console_fixture import PIN, ConsoleTest, name_of


@fixture.slow
class Numbering(ConsoleTest):
    def show(self, number):
        return api.operator(self.registrar).get(f"/v1/numbers/+{number}")

    def holders(self, *numbers):
        return [self.show(one).get("carrier", {}).get("ocn") for one in numbers]

    def test_long_range_is_split_and_a_failed_part_is_named(self):
        page = self.sign_in("1510", "add")
        page.fill(number="201 556 3000", last="201 556 5009")
        self.screen("add-split", "is split into parts")
        page.run(
            """const gate = new Promise(open => (window.openGate = open));
            window.fetch = (real => async (path, options) => {
                if (path == '/v1/numbers') await (window.waits = true, gate);
                return real(path, options);
            })(fetch)"""
        )
        page.press("Add numbers")
        page.until("the dry runs are over", "window.waits")
        self.add(name_of("12015564500"), "ocn=5678", by="5678")
        page.run("openGate()")
        self.screen("add-part", "Only a part of", "4000..+1 201 556 4999 +1 201 556 4500: ")
        self.assertEqual(
            self.holders("12015563999", "12015564000", "12015565009", "12015565010"),
            ["1510", None, "1510", None],
        )
        self.assertEqual(self.show("12015563500")["kind"], "assignment")
        first, last = (
            json.loads(self.registrar.ctl("history", one, "--limit", 1, "--json").stdout)
            for one in ("+12015563999", "+12015565009")
        )
        self.assertEqual(first["action_id"], last["action_id"], "the parts are one action")
        page.open("numbers?q=+12015563000..+12015563999")
        self.lists(1000)
        self.assertFalse(page.run("!!window.r1"), "pages of the list are joined")

    def test_what_is_in_use_is_not_given_out(self):
        self.registrar.ctl("pool", "open", "+1908300", "--digits", "11")
        self.registrar.ctl("allocate", "+19083000*", "--ocn", "1510")
        self.registrar.ctl("set", "19083000100..19083000119", "assignee=Clinic")
        page = self.sign_in("1510", "allocate")
        page.fill(begin="+1 908 300 01", count="100")
        page.sees("Only 80 available")
        page.press("A number or range")
        page.fill(number="908 300 0090", last="908 300 0109")
        page.press("Add numbers")
        page.sees("cannot be added", "Clinic has this number")

    def test_pin_ports_its_range_in_one_order(self):
        span = "+16095552000..+16095552029"
        api.operator(self.registrar).ok("PATCH", "/v1/numbers", {"numbers": [span], "pin": PIN})
        page = self.sign_in("1510", "ports?view=new")
        page.fill(lines=f"{span} {PIN}\n+16095553000..+16095554000", column="2")
        page.press("Check numbers")
        page.sees("1,031 can be ported, 0 not", "is split into parts")
        page.fill(route="sip:{number}@gw.first.example")
        page.press("Place 3 orders")
        page.sees("3 orders placed", "and 29 more")
        self.assertEqual(self.holders("16095552029", "16095552030"), ["1510", "5678"])

    def test_assigned_numbers_stay_when_their_block_goes(self):
        self.registrar.ctl("allocate", "+1908400*", "--ocn", "1510", "route=sip:a@old.example")
        self.registrar.ctl("set", "19084000100..19084000111", "cnam=CLINIC")
        page = self.sign_in("1510", "numbers/+1908400*")
        page.sees("has 11 digits")
        self.assertNotRegex(page.text(), "Release|Withdraw|Transfer|Subscriber|PIN|Port code")
        self.sign_in("authority", "numbers/+1908400*")
        page.press("Transfer")
        page.fill(carrier="5678")
        page.press("Continue")
        self.screen("block-transfer", "12 assigned numbers stay behind")
        self.assertEqual(self.holders("19084000112"), ["1510"])
        page.press("Transfer")
        self.screen("block-transferred", "Transferred from First Telephone to Harbour")
        self.assertEqual(self.holders("19084000111", "19084000112"), ["1510", "5678"])
        self.registrar.ctl("set", "19084000200", "cnam=NEW")
        page.press("Withdraw")
        page.fill(again="1908400")
        self.screen("block-withdraw", "1 assigned number stays behind")
        page.press("Withdraw")
        page.sees("Reinstate")
        self.assertEqual(self.holders("19084000111", "19084000112"), ["1510", None])
        self.assertIn("old.example", self.answer("19084000111", "NAPTR"))
        self.sign_in("5678", "numbers/+1908400*")
        page.sees("the authority can reinstate it")
        self.assertNotIn("Reinstate", page.text())

    def test_unassigned_number_follows_the_default_route(self):
        self.registrar.ctl("allocate", "+1908500*", "--ocn", "9031")
        page = self.sign_in("9031", "routing")
        page.fill(default_route="sip:{number}@quick.example")
        page.press("Save defaults")
        page.sees("The defaults are saved")
        page.open("numbers/+19085000001")
        self.screen("number-unassigned", "It is not assigned", "The carrier’s default")
        self.assertIn("quick.example", self.answer("19085000001", "NAPTR"))

    def test_allocation_decides_the_length(self):
        """Not the pool or the country."""
        page = self.sign_in("authority", "assign")
        page.press("More fields")
        page.fill(first="+1 908 600*", carrier="1510", digits="12")
        page.press("Continue", "Allocate")
        page.sees("Allocated to First Telephone")
        self.visit("?q=+190860000001")
        self.screen("home-allocated", "First Telephone", "whether it is in use")
        self.visit("?q=+19086000001").sees("has 12 digits")

    def test_import_reads_a_range_as_assignments_only_if_told(self):
        page = self.sign_in("1510", "import")
        page.choose_file(self.file("range.csv", "number,cnam\n12015558000..12015558019,INN\n"))
        self.screen("import-range", "The file has ranges, for example in line 2")
        page.press("No, skip those lines")
        page.sees("Refused 1")
        page.choose_file(self.file("again.csv", "number,cnam\n12015558000..12015558019,INN\n"))
        page.press("Yes, import each number of the ranges", "Import 20 numbers")
        page.sees("20 numbers imported")
        self.assertEqual(self.show("12015558019")["kind"], "assignment")

    def test_bulk_edit_asks_before_it_removes_the_last_route(self):
        self.registrar.ctl(
            "allocate", "+12015569000..+12015569004", "--ocn", "2207", "route=sip:a@pbx.example"
        )
        page = self.sign_in("2207", "numbers?q=12015569")
        page.press("Select all", "Change")
        page.tick("clear_route")
        page.press("Preview")
        page.sees("Calls may fail for lack of a route")
        self.assertIn("pbx", self.answer("12015569004", "NAPTR"))
        page.press("Apply 5 changes")
        page.sees("5 numbers changed", "No route")
