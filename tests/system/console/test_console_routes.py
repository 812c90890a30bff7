"""A carrier and the authority work on a routing table."""

from fixtures import api, fixture
from fixtures.console_fixture import HOSTILE, ConsoleTest

ROWS = "document.querySelectorAll('.routing-table tbody tr').length"


@fixture.slow
class RoutingTable(ConsoleTest):
    def ctl(self, words):
        return self.registrar.ctl(*words.split())

    def entries(self, query):
        return api.operator(self.registrar).get(f"/v1/routes?{query}")["items"]

    def test_carrier_adds_changes_and_deletes_an_entry(self):
        page = self.sign_in("1510", "routing")
        page.press("Add an entry")
        page.fill(prefix="+1 609 555 7", route="sip:{number}@pbx.example")
        page.press("Add entry")
        page.sees("only the authority can add")
        page.fill(prefix="+1 201 555")
        page.press("Add entry")
        page.sees("has an entry")
        page.fill(prefix="+1 201 555 7", route="pbx")
        page.press("Add entry")
        page.has_focus("[name=route]")
        page.fill(route="sip:{number}@pbx.example")
        self.screen("routes-add", "Add an entry")
        page.press("Add entry")
        page.sees("is added", "pbx.example")
        self.assertIn("pbx.example", self.answer("12015557000", "NAPTR"))

        page.press("Change +1 201 555 7*")
        self.registrar.ctl("set", "+12015557*", "cnam=COLLEAGUE", f"x-note={HOSTILE}")
        page.fill(route="sip:{number}@new.example", lrn="+12015550000")
        page.press("Save")
        self.screen("routes", "is saved", "new.example", "COLLEAGUE", HOSTILE)
        self.assertIn("new.example", self.answer("12015557000", "NAPTR"))

        page.press("Delete +1 201 555 7*")
        self.screen("routes-delete", "a shorter prefix")
        page.press("Delete")
        page.sees("is deleted")
        self.assertEqual(self.entries("prefix=12015557"), [])
        self.assertIn("gw.first.example", self.answer("12015557000", "NAPTR"))

    def test_a_new_route_keeps_only_its_own_backup(self):
        self.ctl("set +12015558* route=sip:a@one.example backup_route=sip:a@two.example")
        page = self.sign_in("1510", "routing")
        page.press("Change +1 201 555 8*")
        page.fill(route="sip:a@new.example")
        self.screen("routes-backup-form", "Backup route")
        page.press("Save")
        self.screen("routes-backup", "is saved", "new.example", "Backup route: sip:a@two.example")

        page = self.sign_in("1510", "numbers/+12015558000")
        page.fill(backup_route="sip:a@spare.example")
        page.press("Save 1 change")
        page.sees("no route of its own")
        page.fill(backup_route="", route="sip:a@pbx.example")
        self.screen("number-backup", "inherits no backup")
        page.press("Save 1 change")
        page.sees("is saved")
        self.assertNotIn("two.example", self.answer("12015558000", "NAPTR"))

        self.ctl("set +12015558001 route=sip:a@pbx.example backup_route=sip:a@spare.example")
        page = self.sign_in("1510", "numbers/+12015558001")
        page.fill(route="sip:a@moved.example")
        page.press("Save 1 change")
        page.sees("is saved")
        self.assertRegex(self.answer("12015558001", "NAPTR"), "(?s)moved.example.*spare.example")

    def test_authority_pages_and_searches_a_large_table(self):
        self.ctl("allocate +1908700* --ocn 071A")
        self.registrar.ctl(
            "import",
            self.file(
                "large.csv",
                "number,route\n"
                + "".join(f"+1908700{i:03}*,sip:{{number}}@gw{i}.example\n" for i in range(130)),
            ),
        )
        page = self.sign_in("authority", "carriers?ocn=071A")
        page.press("Routing")
        page.until("a page", f"{ROWS} == 100")
        page.press("Load more")
        page.until("all", f"{ROWS} == 130")
        page.fill(prefix="+1 908 700 12")
        page.until("ten", f"{ROWS} == 10")
        page.press("Change +1 908 700 129*")
        page.fill(cnam="LAST")
        page.press("Save")
        page.sees("Caller name: LAST")
        self.assertEqual(page.run(ROWS), 10)

    def test_overview_has_unused_entries_and_lost_routing_numbers(self):
        self.ctl("allocate +1908710* +1908711* --ocn 9031 route=sip:{number}@quick.example")
        self.ctl("set +1908711* lrn=+19087110000")
        self.ctl("set +19087110100 cnam=STAYS")
        page = self.sign_in("9031", "overview")
        page.sees("Nothing needs your attention")
        self.ctl("transfer +1908710* +1908711* --from 9031 --to 2207 --force")
        self.sign_in("9031", "overview")
        self.screen(
            "overview-entries",
            "+1 908 710* serves no number",
            "+1 908 711 0000 of the entry +1 908 711* is outside your blocks",
        )
        page.press("+1 908 710* serves no number")
        page.has_focus("#routing-table")
        self.screen("routes-unused", "Serves no number")
        page.press("Delete +1 908 710*")
        page.sees("no call changes")
        page.press("Delete")
        page.sees("No entry matches")
        self.assertEqual(
            [one["route_prefix"] for one in self.entries("carrier=9031")], ["+1908711*"]
        )

    def test_number_page_names_the_entry_and_sets_inherit(self):
        self.ctl("carrier set 1510 default_route=sip:{number}@default.example")
        page = self.sign_in("1510", "numbers/+12015550103")
        page.sees("From the entry +1 201 555*")
        page.press("More fields")
        page.fill(inherit="defaults")
        self.screen("number-inherit", "Routing table, then defaults → Defaults only")
        page.press("Save 1 change")
        page.sees("is saved", "The carrier’s default", "Inherits from: table → defaults")
        self.assertEqual(page.run("vinherit.value"), "defaults")
        self.assertIn("default.example", self.answer("12015550103", "NAPTR"))

    def test_authority_relabels_a_file(self):
        self.ctl("allocate +1908720* --ocn 9031")
        self.ctl("set +19087200100 route=sip:desk@stays.example")
        page = self.sign_in("authority", "import")
        page.run("document.querySelector('[name=relabel]').click()")
        page.choose_file(self.file("relabel.csv", "number,from,ocn\n+19087200100,9031,2207\n"))
        page.sees("Relabeled 1", "Changed 0")
        page.press("Import 1 number")
        page.sees("1 number imported")
        self.assertIn("ocn=2207", self.answer("19087200100"))
        self.assertIn("stays.example", self.answer("19087200100", "NAPTR"))

    def test_key_that_only_reads_changes_nothing(self):
        page = self.sign_in(self.add_key("audit.5678", "--scope", "read"), "routing")
        page.sees("harbour.example")
        self.assertEqual(
            page.run("document.querySelectorAll('.routing-table [data-write]:enabled').length"), 0
        )
