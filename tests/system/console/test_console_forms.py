"""The first minutes in an empty registry, and forms that keep nothing of an earlier visit."""

import time

from fixtures import api, browser, fixture
from fixtures.console_fixture import HOSTILE, ConsoleTest

SBC = "sip:{number}@sbc.example"
SPARE = "sip:{number}@spare.example"
LOGO = '<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"><circle r="9"/></svg>'


@fixture.slow
class Forms(ConsoleTest):
    """Each test has a new, empty registry."""

    @classmethod
    def setUpClass(cls):
        cls.page = browser.Page()
        cls.addClassCleanup(cls.page.close)

    def setUp(self):
        type(self).registrar = fixture.Registrar()
        self.registrar.init_as_copy()
        self.addCleanup(self.registrar.start().stop)
        type(self).keys = {"authority": f"{self.registrar.state}/authority.key"}
        self.ctl = self.registrar.ctl
        self.api = api.operator(self.registrar)

    def value(self, name, member="value"):
        self.page.sees()
        return self.page.run(f"document.querySelector('main [name={name}]').{member}")

    def status(self, number):
        return self.api.get(f"/v1/numbers/{number}")["status"]

    def usable(self, selector):
        """The names of the visible fields."""
        return self.page.run(f"{browser.USABLE}({selector!r}).map(one => one.name)")

    def reload(self):
        self.page.go(f"{self.registrar.url}/{self.page.run('location.hash')}")

    def test_regulator_follows_the_first_steps(self):
        page = self.sign_in("authority", "overview")
        self.screen("first-steps", "If you are a regulator", "Open a pool", "Add a block")
        page.press("Set the country")
        page.choose_file(self.file("logo.svg", LOGO))
        page.sees("Remove the logo")
        page.fill(name="Office of Numbers", country="gb")
        page.press("Save the country")
        page.sees("The country is saved", "Remove the logo")
        self.reload()
        page.sees("Remove the logo")
        self.assertEqual(self.value("name"), "Office of Numbers")
        page.press("Save")
        page.sees("Everybody sees it now")
        saved = self.api.get("/v1/authority")
        self.assertEqual(saved["name"], "Office of Numbers")
        self.assertIn("image/png", saved["logo"])

        page.fill(name="Never saved")
        page.press("Overview", "Add the carriers")
        for ocn, name in ("THAMES", "Thames Telecom"), ("TYPO", HOSTILE):
            page.press("Add a carrier")
            page.fill(ocn=ocn, name=name)
            page.press("Add and create its first key", "Done")
        page.press("Overview")
        page.sees("Done: United Kingdom", "So far: 2 carriers", "Nothing needs your attention")
        page.press("Settings")
        page.sees("Public profile")
        self.assertEqual(self.value("name"), "Office of Numbers", "a new visit begins anew")

    def test_carrier_without_numbers_is_removed_with_its_key(self):
        self.add_key("admin.TYPO")
        self.add_key("admin.1510")
        self.ctl("allocate", "+1201555*", "--ocn", "1510")
        page = self.sign_in("authority", "carriers?ocn=1510")
        page.press("Remove the carrier")
        page.sees("This was not done", "holds +1")
        page.press("Close")
        page.open("carriers?ocn=TYPO")
        page.press("Remove the carrier")
        self.screen("carrier-remove", "Remove TYPO?", "revokes the key admin.typo")
        page.press("Remove")
        page.sees("TYPO is removed", "Add a carrier")
        self.assertEqual([one["ocn"] for one in self.api.get("/v1/carriers")["items"]], ["1510"])
        owners = [key.get("ocn") for key in self.api.get("/v1/keys")["items"]]
        self.assertEqual([ocn for ocn in owners if ocn], ["1510"])

    def test_letter_of_the_regulator_becomes_a_block(self):
        self.ctl("country", "GB")
        page = self.sign_in("authority", "add")
        page.fill(number="020 7946 0000-0999", ocn="thames", route=SBC, backup_route=SPARE)
        page.press("Add numbers")
        self.screen("add-block-meant", "Did you mean a block?", "all 1,000 numbers as in use")
        page.press("Enter it as a block", "Continue")
        page.sees("1,000 numbers, in 1 block")
        page.press("Allocate")
        self.screen("block-first", "Allocated: +44 20 7946 0", "Undo")
        self.assertEqual(self.status("+442079460123"), "allocated")
        self.assertEqual(self.registrar.holder("442079460123"), "THAMES")
        self.assertRegex(self.answer("442079460123", "NAPTR"), "sbc.*spare|spare.*sbc")
        page.press("Undo")
        page.sees("undone")
        self.assertEqual(self.answer("442079460123", "NAPTR"), "")
        self.assertEqual(self.value("first"), "")

        page.press("A list")
        page.fill(lines="020 7946 0100..020 7946 0199")
        page.press("Check numbers")
        page.sees("If you mean a block")
        page.press("A number or range")
        page.fill(number="020 7946 0100", last="020 7946 0199")
        page.press("Add numbers", "Mark 100 numbers as in use")
        page.sees("is added")
        self.assertEqual(self.status("+442079460123"), "assigned")

    def test_carrier_is_offered_no_undo_for_a_block(self):
        self.ctl("pool", "open", "+1201556", "--digits", "11")
        page = self.sign_in(self.add_key("admin.1510"), "add")
        page.fill(number="+12015561000", last="+12015561999", route=SBC)
        page.press("Add numbers", "Enter it as a block", "Continue")
        page.sees("Only the authority can take a block back")
        page.press("Allocate")
        page.sees("Allocated:")
        self.assertIn("sbc.example", self.answer("12015561234", "NAPTR"))
        self.assertNotIn("Undo", page.text())

    def test_second_file_leaves_the_numbers_of_the_first(self):
        page = self.sign_in("authority", "import")
        for number in "+12015550100", "+12015550101":
            page.choose_file(self.file(f"{number}.csv", f"number,route\n{number},{SBC}\n"))
            page.sees(f"Preview of {number}.csv", "New 1")
            self.assertFalse(self.value("sheet", "checked"))
            self.assertNotIn("Removed", page.text())
            page.press("Import 1 number")
            page.sees("1 number imported")
        for number in "12015550100", "12015550101":
            self.assertIn("sbc.example", self.answer(number, "NAPTR"))
            self.assertEqual(self.registrar.holder(number), "LOCAL")

    def test_import_shows_only_what_needs_a_decision(self):
        page = self.sign_in("authority", "import")
        rows = "number,cnam,zip,Trunk\n+12015550100,INN,,sip:desk@inn.example\n"
        page.choose_file(self.file("first.csv", rows))
        self.screen("import-folded", "3 columns are recognized", "Route: sip:desk@inn.example")
        self.assertEqual(self.usable("main select, [type=checkbox]"), ["sheet", "column4"])
        page.fill(ocn="1510")
        page.sees("New carriers: 1510")
        page.press("Import 1 number")
        page.sees("1 number imported")
        self.assertIn("inn.example", self.answer("12015550100", "NAPTR"))
        self.assertEqual(self.registrar.holder("12015550100"), "1510")

        page.choose_file(self.file("other.csv", "number,ocn,carrier\n+12015550100,5678,Harbour\n"))
        page.sees("use the option above")
        self.assertIn("take_over", self.usable("[type=checkbox]"))

    def test_each_kind_of_warning_is_shown_once(self):
        def rows(heading, cells):
            lines = "".join(f"+120155501{i:02},1510,{cells}\n" for i in range(50))
            return self.file("numbers.csv", f"number,ocn,{heading}\n{lines}")

        self.ctl("import", rows("route,backup_route", f"{SBC},{SPARE}"))
        page = self.sign_in("authority", "import")
        page.choose_file(rows("route,cnam", "-,THE VERY LONG NAME OF A FIRM"))
        self.screen("import-warnings", "This concerns 50 numbers, such as +1 201 555 0100 (line 2)")
        for words in "route is removed too", "lack of a route", "longer than telephones show":
            self.assertEqual(page.text().count(words), 1, words)
        self.assertNotRegex(page.text(), "naptr|no-route|long-value|lrn")

    def test_undo_ends_with_its_visit(self):
        self.ctl("import", self.file("one.csv", f"number,ocn,route\n+12015550100,1510,{SBC}\n"))
        page = self.sign_in("authority", "numbers")
        page.press("Select all", "Change")
        page.fill(route=SPARE)
        page.press("Preview", "Apply 1 change")
        page.sees("1 number changed", "Dismiss")
        self.reload()
        page.sees("1 number changed", "Dismiss")
        page.press("Overview", "Numbers")
        page.sees("Select all")
        self.assertNotRegex(page.text(), "Undo|Dismiss")
        self.assertIn("spare.example", self.answer("12015550100", "NAPTR"))

    def test_overview_of_a_regulator_agrees_with_the_port_report(self):
        for ocn in "1510", "5678":
            self.add_key(f"admin.{ocn}")
        self.ctl("allocate", "+12015550100..+12015550109", "--ocn", "1510")
        soon = time.strftime("%FT%TZ", time.gmtime(time.time() + 2 * 86400))
        self.api.ok("POST", "/v1/keys", {"name": "deputy", "role": "authority", "expires": soon})
        for numbers in "+12015550100..+12015550102", "+12015550105":
            order = self.api.ok(
                "POST", "/v1/ports", {"numbers": [numbers], "from": "1510", "to": "5678"}
            )
        self.ctl("undo", order["action_id"])
        held = [self.registrar.holder(f"1201555010{i}") for i in range(10)]
        self.assertEqual(held.count("5678"), 3)
        away = {
            "numbers": ["+12015550109"],
            "from": "1510",
            "to": "OTHER",
            "set": {"lrn": "+16095550000"},
        }
        self.api.ok("POST", "/v1/ports", away)
        page = self.sign_in("authority", "overview")
        self.screen(
            "overview-regulator",
            "Key expires deputy",
            "Ported 4",
            "gained 5678 3",
            "lost 1510 4",
        )
        page.press("Port report")
        page.sees("4 numbers ported", "5678 3 0", "1510 0 4")
