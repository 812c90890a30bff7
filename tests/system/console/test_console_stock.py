"""A provider's stock in the console: labels, exact filters, suspension and quotes."""

import datetime

from fixtures import api, fixture
from fixtures.console_fixture import HOSTILE, PIN, ConsoleTest

STOCK = """number,ocn,route,assignee,my-account,my-supplier
+1201555*,1510,sip:{number}@sbc.example,,,Acme
+1201556*,1510,sip:{number}@sbc.example,,,Birch
+12015550100,1510,sip:ann@pbx.example,Ann,C12,
+12015550101,1510,,Ann,C12,
+12015550102,1510,,Ann,C12,
+12015550110,1510,,Annex,C120,
+12015550120,1510,sip:bob@pbx.example,Bob,C7,
+12015550121,1510,,Bobby,C70,
+12015550130,1510,,Cy,C8,
"""


@fixture.slow
class Stock(ConsoleTest):
    @classmethod
    def fill_registry(cls):
        cls.ctl = cls.registrar.ctl
        for ocn in "1510", "5678":
            cls.keys[ocn] = cls.add_key(f"admin.{ocn}")
        cls.ctl("import", cls.file("stock.csv", STOCK))

    def values(self, number, *names):
        found = api.operator(self.registrar).get(f"/v1/numbers/{number}")
        return [found.get(name) for name in names]

    def add_label(self, name, value):
        self.page.fill(new_label=name)
        self.page.press("Add label")
        self.page.fill(**{f"my-{name.lower()}": value})

    def test_labels_are_fields_that_the_subscriber_does_not_see(self):
        number = "+12015550130"
        self.set_pin(number[1:], "1510")
        page = self.sign_in("1510", f"numbers/{number}")
        self.add_label("Ticket", HOSTILE)
        self.screen("stock-number", "From the entry +1 201 555*", HOSTILE)
        page.press("Save 1 change")
        page.sees("is saved", f"my-ticket: (empty) → {HOSTILE}")
        self.assertEqual(self.values(number, "my-ticket", "my-account"), [HOSTILE, "C8"])
        page.open("routing")
        page.press("Change +1 201 555*")
        self.add_label("Area", "North")
        page.sees("This prefix routes", "assigned numbers")
        page.press("Save")
        page.sees("my-area: North")
        self.assertEqual(self.values(number, "my-area"), ["North"])
        self.visit("my-number").fill(number=number, pin=PIN)
        page.press("Continue")
        page.sees("What is stored")
        self.assertNotRegex(page.text(), "my-|C8|North|onerror")

    def test_exact_filter_guards_a_bulk_change(self):
        page = self.sign_in("authority", "numbers?q=Ann")
        page.press("Ann")
        page.sees("Subscriber: exactly “Ann”")
        self.lists(3)
        page.open("numbers?where=my-account%3DC12&carrier=1510")
        page.press("Select all", "Change")
        page.fill(cnam="ANN", **{"my-supplier": "Cedar"})
        page.press("Preview")
        page.sees("Acme → Cedar")
        self.ctl("set", "+12015550102", "my-account=C99")
        page.press("Apply 3 changes")
        page.sees("2 done, 1 not", "changed meanwhile")
        self.assertIn("cnam=ANN", self.answer("12015550101"))
        for number in "+12015550102", "+12015550110":
            self.assertEqual(self.values(number, "cnam", "my-supplier"), [None, "Acme"])

    def test_suspension_after_a_search_needs_each_subscriber(self):
        page = self.sign_in("1510", "numbers?q=Bob")
        page.press("Select all", "Suspend")
        page.fill(suspended="sip:barred@media.example")
        page.tick("subscriber0")
        page.press("Suspend")
        self.screen("stock-suspend", "found 2 subscribers", "Tick each subscriber, or")
        self.assertIn("bob@pbx", self.answer("12015550120", "NAPTR"))
        page.tick("subscriber1")
        page.press("Suspend")
        page.sees("2 numbers suspended", "Suspended")
        self.assertIn("barred@media", self.answer("12015550120", "NAPTR"))
        page.press("+1 201 555 0120")
        page.sees("It is suspended, and calls go to sip:barred@media.example")
        page.press("Resume", "Resume")
        page.sees("1 number resumed", "Resumed")
        self.assertIn("bob@pbx", self.answer("12015550120", "NAPTR"))
        self.assertIn("barred@media", self.answer("12015550121", "NAPTR"))
        page.open("routing")
        page.press("Replace a host")
        page.fill(**{"from": "media.example", "to": "tapes.example"})
        page.press("Preview", "Apply 1 change")
        page.sees("1 change applied", "has media.example now")
        self.assertIn("barred@tapes", self.answer("12015550121", "NAPTR"))
        page.press("Undo")
        fixture.until("the undo", lambda: "barred@media" in self.answer("12015550121", "NAPTR"))
        self.ctl(
            *("set", "--where", "suspended=sip:barred@media.example", "--ocn", "1510"),
            *("suspended=sip:barred@tapes.example", "--max-affected", "1"),
        )
        self.assertIn("barred@tapes", self.answer("12015550121", "NAPTR"))
        found = self.ctl("list", "--ocn", "1510", "--search", "tapes.example").stdout
        self.assertIn("+12015550121", found)

    def test_quote_is_found_reserved_and_taken(self):
        page = self.sign_in("1510")
        page.press("Reserve for a quote", "Choose another number")
        page.fill(area="+1 201 556", count="50")
        page.press("+1 201 556 0050..+1 201 556 0099")
        page.fill(reserved_for="Q-1042", reserved_until="2099-01-31")
        page.press("Reserve numbers")
        page.sees("is reserved", "until 31 Jan 2099")
        self.assertEqual(
            self.values("+12015560099", "status", "reserved_for"), ["allocated", "Q-1042"]
        )
        page.open("numbers/+12015560099")
        page.press("End reservation", "End reservation")
        page.sees("1 reservation ended", "Reserved for Q-1042")
        page.press("Sign out")  # which forgets the labels
        page.sees("Sign in")
        page = self.sign_in("1510", "add?n=%2B12015560050")
        page.sees("Reserved for Q-1042", "“Add for a subscriber”")
        self.assertNotIn("allocate", page.text())
        page.open("numbers?q=%2B12015560050..%2B12015560055")
        self.lists(6)
        page.open("numbers")
        page.sees("Q-1042, until")
        page.press("Select all")
        page.sees("Suspend")  # the reservations do not hide the buttons of the other numbers
        page.open("numbers?q=q-104")
        self.lists(49)
        page.press("Select all", "Add for a subscriber")
        page.sees("my-account")  # which no reserved number has
        page.fill(route="sip:{number}@inn.example", **{"my-supplier": "Dune"})
        page.press("Add")
        page.sees("49 numbers added")
        self.assertIn("inn.example", self.answer("12015560050", "NAPTR"))
        page.open("changes")
        page.sees("and 48 more", "sip:{number}@inn.example")
        self.assertNotIn("97 more", page.text())
        self.assertEqual(self.values("+12015560099", "status", "reserved_for"), ["allocated", None])

    def test_suspended_leaver_is_promised_no_route(self):
        numbers = "+12015550150", "+12015550151"
        self.ctl("allocate", *numbers, "--ocn", "1510")
        routes = "route=sip:dee@pbx.example", "backup_route=sip:dee@spare.example"
        self.ctl("set", *numbers, "assignee=Dee", *routes)
        self.ctl("set", numbers[0], "suspended=yes")
        self.ctl("set", numbers[1], "suspended=sip:unpaid@voice.example")
        self.ctl("release", *numbers)
        page = self.sign_in("1510", "add?n=%2B12015550150")
        page.sees("Dee had this number")
        self.assertRegex(page.text(), r"aging until \d+ \w+ \d{4}")
        page.open("numbers?q=Dee")
        page.press("Select all", "Reinstate")
        page.sees("Nowhere: it is suspended", "The announcement sip:unpaid@voice.example")
        self.assertNotIn("spare.example", page.text())
        page.press("Reinstate")
        page.sees("2 numbers reinstated")
        self.assertNotIn("sip:", self.answer("12015550150", "NAPTR"))
        self.assertIn("unpaid@voice", self.answer("12015550151", "NAPTR"))

    def test_counts_lead_to_the_numbers(self):
        page = self.sign_in("1510")
        page.press("Counts by label")
        page.fill(by="my-account")
        page.sees("C120 1 0 0 0")
        page.press("C120")
        page.sees("1 number or block", "Annex")

    def test_column_becomes_a_label(self):
        page = self.sign_in("1510", "import")
        page.choose_file(self.file("rooms.csv", "number,Cost center\n+12015550110,K4\n"))
        page.fill(column2="my-cost-center")
        page.press("Import 1 number")
        page.sees("1 number imported")
        self.assertEqual(self.values("+12015550110", "my-cost-center"), ["K4"])
        page.open("overview")
        page.open("import")
        page.choose_file(self.file("more.csv", "number,Cost center\n+12015550110,K5\n"))
        page.sees("K4 → K5")
        # An ignored column is named even if the sample has none of its values.
        rows = "number,cnam,Desk\n+12015550110,A,\n+12015550130,B,\n"
        page.choose_file(self.file("desks.csv", rows))
        page.sees("These columns are ignored: Desk.")
        page.press("Import 2 numbers", "Undo")
        page.sees("2 changes undone")
        page.open("changes")
        page.sees("To undo a change:")

    def test_refusal_names_the_option_that_ends_an_aging(self):
        self.ctl("allocate", "+12015550140", "--ocn", "1510")
        self.ctl("release", "+12015550140")
        self.ctl("reserve", "+12015550141", "--ocn", "1510", "--for", "Q-7")
        self.addCleanup(self.ctl, "reserve", "+12015550141", "--ocn", "1510", "--cancel")
        page = self.sign_in("authority", "import")
        rows = "number,ocn,cnam\n+12015550140,1510,LATE\n+12015550141,1510,EARLY\n"
        page.choose_file(self.file("late.csv", rows))
        page.sees("above: “Override refusals”", "Override refusals. Accept", "and aging numbers")
        page.tick("force")
        page.sees("Its aging ends early")

    def test_key_that_cannot_release_is_told_so(self):
        key = self.ctl(
            "key", "add", "desk", "--role", "carrier", "--ocn", "1510", "--scope", "port"
        )
        page = self.sign_in(self.file("desk.key", key.stdout), "numbers/+12015550100")
        page.sees("Releasing needs a key")

    def test_authority_sets_an_aging_period(self):
        page = self.sign_in("authority", "carriers?ocn=1510")
        page.fill(aging_days="120")
        page.press("Save")
        page.sees("Saved.")
        self.assertEqual(api.operator(self.registrar).get("/v1/carriers/1510")["aging_days"], 120)
        page.open("numbers/+12015550130")
        page.press("Release")
        end = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(days=120)
        until = page.until(
            "the end", r"/follows until (\d+ \w{3})\w?( \d+)/.exec(document.body.innerText)"
        )
        shown = datetime.datetime.strptime(until[1] + until[2], "%d %b %Y").date()
        self.assertLessEqual(abs((shown - end.date()).days), 1)  # midnight may have passed
