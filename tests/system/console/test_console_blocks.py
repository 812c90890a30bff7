"""The page of a block, carriers without a name, and addresses that people type."""

from fixtures import api, browser, fixture, update_fixture as uf
from fixtures.console_fixture import ConsoleTest

SHEET = """number,route,assignee
+1201555*,sip:{number}@sbc.example,
+12015550000..+12015552499,,Example University
+12015553*,sip:{number}@pbx.example,
+1201556000*,sip:{number}@sbc.example,
+12015560000..+12015560009,,Hotel
"""


class SheetTest(ConsoleTest):
    """A registry that a sheet has filled, which makes the carrier LOCAL."""

    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar()
        cls.registrar.init("--country", "US")
        cls.addClassCleanup(cls.registrar.start().stop)
        cls.keys = {"authority": f"{cls.registrar.state}/authority.key"}
        cls.registrar.ctl("import", "--sheet", cls.file("sheet.csv", SHEET))
        cls.page = browser.Page()
        cls.addClassCleanup(cls.page.close)

    def opens(self, address, *words):
        self.page.open(address)
        self.page.sees(*words)

    def status(self, number):
        return api.operator(self.registrar).get(f"/v1/numbers/{number}")["status"]


@fixture.slow
class SoleCarrier(SheetTest):
    def test_assigns_the_next_free_number(self):
        self.registrar.ctl("allocate", "+12015552500")
        self.registrar.ctl("release", "+12015552500")
        page = self.sign_in("authority", "numbers/+1201555*")
        self.screen("block", "25 %", "2,500 of 10,000 assigned, 1 aging", "+1 201 555 2501")
        self.registrar.ctl("allocate", "+12015552501")
        page.press("Add this number", "Add number")
        page.sees("cannot be added")
        page.press("Use +1 201 555 2502", "Add number")
        page.sees("2502 is added")
        self.assertEqual(self.status("+12015552502"), "assigned")
        page.run("history.back()")
        page.sees("2,502 of 10,000", "+1 201 555 2503")

    def test_full_block_offers_nothing(self):
        page = self.sign_in("authority", "numbers/+1201556000*")
        page.sees("100 %", "10 of 10 assigned", "No number is free")
        self.assertFalse(page.run("!!document.querySelector('.block-use .button')"))
        page.press("List its numbers")
        self.lists(11)

    def test_entry_offers_a_number_of_its_prefix(self):
        self.sign_in("authority", "numbers/+12015553*").sees(
            "utilization of their block", "+1 201 555 3000"
        )

    def test_prefix_around_blocks_leads_to_them(self):
        page = self.sign_in("authority", "numbers/+1201556*")
        page.sees("in no carrier’s block")
        page.press("List its numbers")
        self.lists(11)

    def test_history_tells_a_backup_from_its_route(self):
        self.registrar.ctl("set", "+12015553*", "backup_route=sip:{number}@spare.example")
        page = self.sign_in("authority", "numbers/+12015553*")
        page.sees("Backup route: (empty)")
        self.assertNotIn("Changed: Route", page.text())

    def test_internal_words_are_hidden(self):
        """The registry made up the code LOCAL, and the operator's import is by a uid."""
        page = self.sign_in("authority")
        for address, words in (
            ("numbers/+12015550123", "Held by Our carrier"),
            ("carriers?ocn=LOCAL", "Our carrier"),
            ("holders?n=+12015550123", "Our carrier"),
            ("?q=+12015550123", "Our carrier"),
            ("changes", "r1"),
            ("overview", "Latest changes"),
        ):
            self.opens(address, words)
            self.assertNotRegex(page.text(), r"LOCAL|uid \d|voter|backup\.key", address)

    def test_address_is_read_like_typed_text(self):
        page = self.sign_in("authority")
        for typed, proper in (
            ("numbers/12015550123", "numbers/+12015550123"),
            ("numbers/(201)%20555-0124/", "numbers/+12015550124"),
            ("numbers/+12015550100..+12015550109", "numbers?q=+12015550100..+12015550109"),
            ("pools/+1201555*", "pools/+1201555"),
        ):
            page.open(typed)
            page.until(proper, f"location.hash == '#/{proper}'")
        self.opens("numbers/%2B1201556000%2A", "10 of 10 assigned")
        self.opens("Carriers/", "Add a carrier")

    def test_address_of_no_page_says_so(self):
        page = self.sign_in("authority")
        for address in (
            "number",
            "numbers/abc",
            "numbers/%",
            "numbers/20*",
            "ports/7",
            "numbers/+12015550123/history",
            "carriers?ocn=NOPE",
            "ports?view=old",
            "carrier",
        ):
            self.opens("numbers", "Our numbers")
            self.opens(address, "Page not found")
            self.assertEqual(page.run("location.hash"), f"#/{address}")
        self.visit("nothing")
        self.screen("not-found", "Page not found")


@fixture.slow
class SeveralCarriers(SheetTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for ocn in "1510", "5678":
            cls.keys[ocn] = cls.add_key(f"admin.{ocn}")
        cls.registrar.ctl("allocate", "+1609555*", "--ocn", "1510")
        cls.registrar.ctl("allocate", "+493012345*", "--ocn", "1510", "--digits", "11-13")
        cls.registrar.ctl("port", "+16095550000", "--from", "1510", "--to", "5678")

    def test_holder_and_authority_assign_for_the_holder(self):
        for key, number in ("1510", "0001"), ("authority", "0002"):
            page = self.sign_in(key, "numbers/+1609555*")
            page.sees("1 of them served by other carriers", f"+1 609 555 {number}")
            page.press("Add this number", "Add number")
            page.sees(f"{number} is added")
            self.assertEqual(self.registrar.holder(f"1609555{number}"), "1510")

    def test_block_tells_its_real_date_and_the_numbers_of_its_orders(self):
        rows = "number,ocn,since\n+1973555*,1510,2019-03-01\n"
        self.registrar.ctl("import", self.file("dated.csv", rows))
        self.registrar.ctl("set", "+19735550123", "assignee=Ann")
        order = {"numbers": ["+19735550123"]}
        gainer = api.Client(self.registrar, uf.Key.of_file(self.keys["5678"]))
        gainer.ok("POST", "/v1/ports", order)
        page = self.sign_in("authority", "numbers/+1973555*")
        page.sees("+1 973 555 0123: A port to")
        self.assertRegex(page.text(), r"Held by [^.\n]* since [^.\n]*2019\.")

    def test_variable_lengths_count_as_the_least(self):
        self.sign_in("1510", "numbers/+493012345*").sees(
            "0 of 100 assigned", "counted with 11 digits", "1234500"
        )

    def test_rival_and_visitor_see_no_figures(self):
        page = self.sign_in("5678", "numbers/+1609555*")
        page.sees("1510 holds it")
        self.assertNotRegex(page.text(), "Utilization|Next free|1510 1510|5678 5678")
        self.opens("pools", "needs a key of the authority")
        self.visit("numbers/+1609555*").sees("key file")
        self.assertNotRegex(page.text(), "Utilization|Next free")
