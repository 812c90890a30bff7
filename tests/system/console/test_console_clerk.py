"""A clerk's ordinary day: with a carrier's key, and as the authority of a lone carrier."""

import datetime
import re

from fixtures import api, browser, fixture, update_fixture as uf
from fixtures.console_fixture import HOSTILE, PIN, ConsoleTest

SHEET = """number,route,backup_route,assignee,cnam,note,digits
+1201554000*,sip:{number}@sbc.example,,,,,
+12015540000..+12015540009,,,Hotel,,,
+1201555*,sip:{number}@sbc.example,sip:{number}@spare.example,,,,
+12015550000,sip:ann@desk.example,,Ann,ANN,pays late,
+12015550001,sip:bob@desk.example,,Bob,BOB,pays early,
+1201556*,sip:{number}@second.example,,,,,
+49305550123,sip:{number}@pbx.example,,Bakery,,,11-15
+4930555012399,sip:fax@gateway.example,,,,,
"""
RECORD_CHANGES = """window.sent = [];
    window.fetch = (real => (path, options) => {
        if (options.method != 'GET') sent.push(`${options.method} ${path}`);
        return real(path, options);
    })(fetch)"""


class ClerkTest(ConsoleTest):
    """Each test has a new registry."""

    @classmethod
    def setUpClass(cls):
        cls.page = browser.Page()
        cls.addClassCleanup(cls.page.close)

    def setUp(self):
        type(self).registrar = fixture.Registrar()
        self.registrar.init_as_copy("--country", "US")
        self.addCleanup(self.registrar.start().stop)
        type(self).keys = {"authority": f"{self.registrar.state}/authority.key"}
        self.ctl = self.registrar.ctl

    def values(self, number, *names):
        found = api.operator(self.registrar).get(f"/v1/numbers/{number}")
        return [found.get(name) for name in names]

    def has(self, field, attribute, value):
        self.page.until(
            f"{field} has the {attribute} {value}",
            f"""String(
            {browser.USABLE}('[name={field}]')[0]?.{attribute}) == {value!r}""",
        )

    def settled_overview(self, key):
        """Its text, once each panel has decided whether to appear."""
        page = self.sign_in(key, "sign-in")
        page.until(
            "all panels",
            """document.querySelector('.cards') &&
            !main.textContent.includes('Loading')""",
        )
        return page.text()

    def tab_to(self, label):
        self.page.sees(label)
        for _ in range(40):
            self.page.keys("Tab")
            if self.page.run("document.activeElement.innerText") == label:
                return
        self.fail(f"Tab does not reach {label}")


class Tasks:
    """What both kinds of clerk do, with `key`."""

    def setUp(self):
        super().setUp()
        self.keys["1510"] = self.add_key("admin.1510")
        self.ctl("import", "--sheet", self.file("sheet.csv", SHEET))

    def zone(self):
        lines = self.ctl("export", "--format", "zone").stdout.splitlines()
        return sorted(line for line in lines if "SOA" not in line and not line.startswith(";"))

    def test_pbx_is_added_in_the_same_form(self):
        self.ctl("allocate", "+494066969*", "--ocn", "1510", "--digits", "12")
        page = self.sign_in(self.key, "add")
        page.fill(
            number="+49 40 669691 00",
            last="+49 40 669691 29",
            assignee="Inn",
            route="sip:{number}@inn.example",
            backup_route="sip:desk@cell.example",
        )
        self.screen(f"add-range-{self.key}", "These 30 numbers are free")
        page.press("Add numbers")
        self.screen(f"added-range-{self.key}", "Subscriber Inn", "If that fails sip:desk@cell")
        self.assertIn("inn.example", self.answer("49406696910", "NAPTR"))
        page.press("Undo")
        page.sees("30 changes undone")

    def test_number_is_ported_out_moves_on_and_comes_back(self):
        self.ctl("carrier", "set", "1510", "outside_ports=yes")
        page = self.sign_in(self.key, "numbers/+12015550000")
        page.press("Release")
        self.screen(f"release-{self.key}", "moving to another carrier")
        page.press("Port out instead", "Port out")
        page.has_focus("[name=lrn][aria-invalid=true]")
        page.fill(lrn="+12125550000")
        self.screen(f"port-out-{self.key}", "Only +1 201 555 0000 leaves")
        page.press("Port out")
        self.screen(f"ported-out-{self.key}", "Ported out", "outside this registry")
        page.fill(lrn="+12125551111")
        page.press("Save")
        page.sees("routing number is saved")
        self.assertEqual(
            self.values("+12015550000", "lrn", "route", "assignee"), ["+12125551111", None, None]
        )
        page.open("?q=+12015550000")
        page.sees("Another carrier")
        page.open("numbers/+12015550000")
        page.press("Port it in", "Check numbers", "Place 1 order")
        page.sees("1 order placed")
        self.assertIn("sbc.example", self.answer("12015550000", "NAPTR"))

    def test_port_out_of_a_range_is_scheduled_and_canceled(self):
        self.ctl("carrier", "set", "1510", "outside_ports=yes")
        page = self.sign_in(self.key, "numbers?q=Hotel")
        page.press("Select all", "Port out")
        page.fill(
            lrn="+12125550000",
            when="later",
            due=f"{datetime.date.today() + datetime.timedelta(3)}T10:00",
        )
        page.press("Port out")
        page.sees("The port is due")
        page.press("Ports")
        self.screen(
            f"ports-outside-{self.key}",
            "Hotel After the port: The routing number +1 212 555 0000. Out",
        )
        page.press("+1 201 554 0000 and 9 more", "Cancel order", "Cancel order")
        page.sees("1 order canceled")

    def test_unknown_pbx_leads_to_a_port_in(self):
        self.ctl("carrier", "set", "1510", "outside_ports=yes")
        page = self.sign_in(self.key, "add")
        page.fill(number="+49 30 231251 00", last="+49 30 231251 29")
        self.screen(f"add-outside-{self.key}", "From another carrier?")
        page.press("Port it in", "Check numbers")
        self.screen(f"port-in-{self.key}", "30 numbers, and every longer one")
        page.press("Place 1 order")
        page.sees("Without a route, calls to these numbers fail")
        page.press("More fields")
        page.fill(lrn="+12015550000")
        page.press("Place 1 order")
        page.sees("Write one, or order again without")
        page.fill(assignee="Firm", route="sip:{number}@firm.example")
        page.press("Place 1 order")
        page.sees("1 order placed", "Completed")
        self.assertEqual(self.values("+493023125129", "assignee", "ported"), ["Firm", True])
        self.assertIn("firm.example", self.answer("49302312510", "NAPTR"))
        page.press("Undo")
        page.sees("30 changes undone")
        self.assertEqual(self.values("+493023125100", "status"), ["unallocated"])

    def test_search_finds_a_released_customer(self):
        self.ctl("release", "+12015550001")
        page = self.sign_in(self.key, "numbers?q=Bob")
        self.screen(f"search-aging-{self.key}", "0001", "Aging until")
        page.press("Select all", "Reinstate", "Reinstate")
        page.sees("1 number reinstated", "Dismiss")
        page.press("Add a number", "Add number", "Numbers")
        page.sees("Our numbers")
        self.assertNotIn("Dismiss", page.text(), "the next change ends the offer to undo")

    def test_bulk_edit_asks_again_if_the_plan_has_changed(self):
        self.ctl("pool", "open", "+1908300", "--digits", "11", "--aging", "0")
        self.ctl("allocate", "+19083000000", "--ocn", "1510", "route=sip:cy@desk.example")
        page = self.sign_in(self.key, "numbers?q=desk.example")
        page.press("Select all", "Change")
        page.fill(route="sip:{number}@new.example")
        page.press("Preview")
        page.sees("sip:ann@desk.example → sip:{number}@new.example")
        self.ctl("set", "+12015550000", "route=sip:ann@home.example")
        self.ctl("release", "+19083000000")
        page.press("Apply 3 changes")
        self.screen(
            f"bulk-again-{self.key}",
            "The plan has changed",
            "ann@home.example →",
            "no longer in use",
        )
        page.press("Apply 2 changes")
        page.sees("2 done, 1 not")
        self.assertEqual(self.values("+19083000000", "status"), ["available"])

    def test_bulk_edit_shows_what_was_inherited(self):
        self.ctl("set", "+12015550100..+12015550119", "assignee=Clinic")
        page = self.sign_in(self.key, "numbers?q=Clinic")
        page.press("Select all", "Change")
        page.fill(route="sip:{number}@new.example")
        page.press("Preview")
        self.screen(
            f"bulk-preview-{self.key}",
            "Show more of 20",
            "@sbc.example → sip",
            "@spare.example → (empty)",
        )

    def test_replacing_a_host_changes_nothing_else(self):
        for number, *values in (
            ("+12015550010", "route=sips:{last4}@sbc.example:5061;transport=tls", "--ttl", "60"),
            ("+12015550011", "route=sip:a@pbx.example", "backup_route=sip:{digits}@sbc.example"),
            (
                "+12015550012",
                "route=sip:sbc.example@my-sbc.example",
                "backup_route=sip:a@sbc.example.net",
            ),
            ("+12015550013", 'naptr=50 10 "u" "E2U+sip" "!^.*$!sip:raw@sbc.example!" .'),
            ("+4930555012398", "route=sip:fax@sbc.example"),
            ("+1908300*", "--ocn", "1510", "route=sip:{number}@sbc.example"),
        ):
            self.ctl("set", number, *values)
        self.ctl("carrier", "set", "1510", "default_route=sip:{number}@sbc.example")
        self.ctl("release", "+12015550001")
        before = self.zone()
        page = self.sign_in(self.key, "routing")
        page.press("Replace a host")
        page.fill(**{"from": "SBC.example", "to": "sip:new.example"})
        page.press("Preview")
        self.screen(f"host-{self.key}", "without sip:")
        page.fill(to="new.example")
        page.press("Preview")
        self.screen(
            f"host-preview-{self.key}",
            "Default route",
            "→ sips:{last4}@new.example:5061;transport=tls",
        )
        page.press("Apply 8 changes")
        self.screen(
            f"host-done-{self.key}",
            "8 changes applied",
            "still have sbc.example",
            "sip:sbc.example@my-sbc",
            "1 aging number",
        )
        self.assertEqual(
            self.zone(),
            sorted(re.sub(r"@sbc.example(?!\.)", "@new.example", one) for one in before),
        )
        self.assertEqual("were not checked" in page.text(), self.key != "authority")
        page.press("Undo")
        page.sees("changes undone")
        self.assertEqual(self.zone(), before)

    def test_new_customer_takes_two_clicks_and_one_request(self):
        page = self.sign_in(self.key, "sign-in")
        page.press("Add a number")
        self.has("number", "value", "+1 201 555 0002")
        self.has("route", "placeholder", "sip:{number}@sbc.example")
        self.has("backup_route", "disabled", "true")
        self.screen(f"add-{self.key}", "This number is free")
        self.assertNotRegex(page.run("main.innerText"), "(?i)pool|allocat|entry")
        values = dict(
            assignee=HOSTILE,
            route="sip:cy@desk.example",
            backup_route="sip:cy@cell.example",
            cnam="CY",
            note="new",
        )
        page.fill(**values)
        self.has("backup_route", "disabled", "false")
        page.run(RECORD_CHANGES)
        page.press("Add number")
        self.screen(f"added-{self.key}", "0002 is added", "Calls go to sip:cy@desk.example")
        self.assertEqual(page.run("sent"), ["POST /v1/numbers"])
        self.assertEqual(self.values("+12015550002", *values), list(values.values()))
        self.assertEqual("spreadsheet" in page.text(), self.key == "authority")
        page.press("Undo")
        page.sees("1 change undone")
        self.has("number", "value", "+1 201 555 0002")
        self.assertEqual(self.values("+12015550002", "status", "assignee"), ["allocated", None])

    def test_new_customers_by_keyboard_alone(self):
        page = self.sign_in(self.key, "sign-in")
        for button, last in ("Add a number", "0002"), ("Add another", "0003"):
            self.tab_to(button)
            page.keys("Enter")
            page.has_focus("[name=assignee]")
            page.keys(*"Cy", "Enter")
            page.sees(f"Subscriber Cy Calls go to sip:+1201555{last}@sbc.example")

    def test_block_that_was_used_last_is_proposed(self):
        page = self.sign_in(self.key, "numbers")
        page.press("Add a number", "Choose another number")
        page.sees("+1 201 555 0003")
        page.fill(source="+1201556")
        self.screen(f"add-choice-{self.key}", "+1 201 556 0007")
        page.press("+1 201 556 0007")
        self.has("route", "placeholder", "sip:{number}@second.example")
        page.press("Add number")
        page.sees("0007 is added")
        self.sign_in(self.key, "add")
        self.has("number", "value", "+1 201 556 0000")

    def test_small_block_is_not_proposed_before_a_large_one(self):
        self.ctl("allocate", "+120133301*", "--ocn", "1510", "route=sip:{number}@clinic.example")
        self.sign_in(self.key, "add")
        self.has("number", "value", "+1 201 555 0002")

    def test_full_block_is_passed_over(self):
        self.sign_in(self.key, "add?prefix=+1201554000")
        self.has("number", "value", "+1 201 555 0002")

    def test_two_clerks_with_the_same_offer_keep_both_customers(self):
        first = self.sign_in(self.key, "add")
        first.fill(assignee="First")
        self.new_browser()
        second = self.sign_in(self.key, "add")
        second.fill(assignee="Second", route="sip:second@desk.example")
        first.press("Add number")
        first.sees("0002 is added")
        second.press("Add number")
        self.screen(f"add-taken-{self.key}", "cannot be added", "First has this number")
        self.has("number", "ariaInvalid", "true")
        second.press("Use +1 201 555 0003", "Add number")
        second.sees("0003 is added", "Subscriber Second Calls go to sip:second@desk.example")
        self.assertEqual(
            self.values("+12015550002", "assignee", "route"), ["First", "sip:{number}@sbc.example"]
        )

    def test_refusal_keeps_the_text_and_marks_the_field(self):
        self.ctl("release", "+12015550001")
        api.operator(self.registrar).ok("PATCH", "/v1/numbers/+12025550199", {"reserved": "test"})
        page = self.sign_in(self.key, "add")
        good = dict(
            number="201 555 0100",
            route="sip:a@b.example",
            backup_route="",
            cnam="",
            assignee="Kept",
        )
        for name, text in (
            ("route", "pbx"),
            ("backup_route", "spare"),
            ("cnam", "W" * 300),
            ("number", "+1201555010"),
            ("number", "+12015551*"),
            ("number", "+12015550001"),
            ("number", "+12025550199"),
            ("number", "+493055501234"),
        ):
            page.fill(**{**good, name: text})
            page.press("Add number")
            if (self.key, text) == ("authority", "+12025550199"):
                page.press("Cancel")  # it could end the reservation
            else:
                page.has_focus(f"[name={name}][aria-invalid=true]")
            self.has(name, "value", text)
            self.has("assignee", "value", "Kept")

    def test_dialed_number_leads_to_its_subscriber_and_extensions(self):
        page = self.sign_in(self.key, "numbers")
        page.fill(q="+49 (0)30 5550123 12")
        page.sees("1 number or block", "Bakery")
        page.run("r0.click()")
        self.screen(
            f"pbx-{self.key}",
            "up to 4 more digits",
            "99 sip:fax@gateway.example",
        )
        self.assertEqual(page.run("vassignee.value"), "Bakery")
        page.open("numbers/+4930555012312")
        page.sees("An extension of")
        self.assertEqual(page.run("vassignee.placeholder"), "Bakery")
        self.ctl("set", "+12015550000", "zip=07601")
        page.open("numbers/+12015550000")
        page.sees("Route public")
        self.assertNotIn("Extensions", page.text())
        self.assertEqual(
            page.run(f"{browser.USABLE}('.values [name]').map(one => one.name)"),
            ["assignee", "route", "backup_route", "cnam", "note", "zip", "new_label"],
        )
        page.press("More fields")
        page.sees("Operating company", "Inherits from")

    def test_only_the_regular_length_of_an_open_plan_is_offered(self):
        ocn = api.operator(self.registrar).get("/v1/numbers/+12015550000")["carrier"]["ocn"]
        self.ctl("allocate", "+494066969*", "--ocn", ocn, "--digits", "12")
        self.ctl("set", "+494066969100..+494066969129", "assignee=Hotel")
        page = self.sign_in(self.key, "add")
        page.fill(number="+49 221 471013-0")
        page.press("Add number")
        page.sees("whole PBX")
        for number, words in ("+49406696920", "12 digits"), ("+49406696910", "Short for"):
            page.open("add")
            page.fill(number=number)
            page.sees(words)
            page.open("numbers/" + number)
            page.sees(words, "History")
            self.assertNotRegex(page.text(), "Port code|Release|Save")

    def test_bulk_edit_changes_only_what_is_typed_or_cleared(self):
        page = self.sign_in(self.key, "numbers?q=desk.example")
        page.press("Select all", "Change", "Preview")
        page.sees("Fill in a field")
        page.press("More fields")
        page.fill(route="sip:{number}@new.example", assignee=" ", lrn="no", zip="07601")
        page.tick("clear_cnam")
        page.press("More fields", "Preview")
        page.has_focus("[name=lrn][aria-invalid=true]")
        page.fill(lrn="")
        page.press("More fields")
        self.screen(f"bulk-{self.key}", "Clear")
        page.press("Preview", "Apply 2 changes")
        page.sees("2 numbers changed")
        self.assertEqual(
            self.values("+12015550001", "route", "zip", "cnam", "assignee", "note"),
            ["sip:{number}@new.example", "07601", None, "Bob", "pays early"],
        )

    def test_bulk_edit_changes_no_prefix_and_copies_no_route_from_it(self):
        page = self.sign_in(self.key, "numbers?q=sbc.example")
        page.press("Select all", "Change")
        page.sees("The 2 selected prefixes stay")
        page.fill(route="sip:{number}@new.example", cnam="HOTEL")
        page.press("Preview")
        page.sees("10 numbers only inherit the value, from +1 201 554 000*")
        page.press("Apply 10 changes")
        page.sees("10 numbers changed")
        self.assertEqual(
            self.values("+12015540003", "route", "cnam", "inherited"),
            ["sip:{number}@sbc.example", "HOTEL", ["route"]],
        )

    def test_list_of_blocks_changes_prefixes(self):
        page = self.sign_in(self.key, "numbers?q=sbc.example&kind=block")
        page.press("Select all", "Change")
        page.fill(route="sip:{number}@new.example")
        page.press("Preview")
        page.sees("still fail over to")
        page.press("Apply 2 changes")
        page.sees("2 blocks (10,010 numbers) changed")
        self.assertNotIn("Line ", page.text())
        self.assertEqual(
            self.values("+12015540003", "route", "inherited"),
            ["sip:{number}@new.example", ["route"]],
        )

    def test_next_proposal_is_as_long_as_the_last_number(self):
        self.ctl("allocate", "+49305560*", "--ocn", "1510", "--digits", "10-13")
        page = self.sign_in(self.key, "add")
        page.fill(number="+49305560000")
        self.has("route", "placeholder", "No route: calls will fail")
        page.press("Add number", "Add another")
        self.has("number", "value", "+49 30 5560001")

    def test_routing_has_the_defaults_and_the_table(self):
        page = self.sign_in(self.key, "sign-in")
        page.press("Routing")
        page.fill(default_route="gateway")
        page.press("Save defaults")
        page.has_focus("[name=default_route][aria-invalid=true]")
        self.ctl("carrier", "set", "1510", "default_lrn=+12015550000")  # a colleague
        page.fill(default_route="sip:{number}@default.example")
        page.press("Save defaults")
        self.screen(f"routing-{self.key}", "The defaults are saved", "second.example")
        self.has("default_route", "value", "sip:{number}@default.example")
        self.has("default_lrn", "value", "+12015550000")
        page.press("List the numbers with their own route")
        self.lists(4)
        page.press("Import")
        page.sees("CSV file")


@fixture.slow
class Carrier(Tasks, ClerkTest):
    key = "1510"

    def setUp(self):
        super().setUp()
        self.keys["5678"] = self.add_key("admin.5678")
        self.ctl("allocate", "+16095550100", "--ocn", "5678")

    def test_number_that_is_not_ours_leads_to_the_authority_or_a_port(self):
        self.set_pin("16095550100", "5678")
        page = self.sign_in("1510", "add")
        page.fill(number="202 555 0100")
        page.sees("pool")
        page.fill(number="609 555 0100")
        page.press("Order a port")
        page.fill(secret=PIN, lines="609 555 0100\n609 555 0101")
        page.press("Check numbers")
        page.has_focus("[name=secret][aria-invalid=true]")
        page.fill(lines="609 555 0100")
        page.press("Check numbers")
        self.screen("port-one", "1 can be ported", "Not needed")
        page.fill(route="sip:new@desk.example")
        page.press("Place 1 order")
        page.sees("1 order placed")
        self.assertEqual(self.registrar.holder("16095550100"), "1510")

    def test_host_of_10000_numbers_is_replaced_with_progress(self):
        rows = "".join(f"+1201556{n:04},sip:u{n % 50}@old.example\n" for n in range(10000))
        self.ctl("import", self.file("many.csv", "number,route\n" + rows))
        self.ctl("carrier", "set", "1510", "default_route=sip:{number}@old.example")
        before = self.zone()
        page = self.sign_in(self.add_key("clerk.1510", "--scope", "port"), "routing")
        page.run(
            """new MutationObserver(() => (window.count = document.querySelector('.batch .done')?.innerText ??
            window.count)).observe(document.body, { childList: true, subtree: true })"""
        )
        page.run(
            """window.fetch = (real => async (path, options) => {
            while (path.includes('imports') && !window.count) await new Promise(requestAnimationFrame);
            if (path.includes('imports') && (window.n = (window.n ?? 0) + 1) === 3) // a colleague imports
                return Response.json({ status: 429, code: 'busy', detail: 'wait' }, { status: 429 });
            return real(path, options);
        })(fetch)"""
        )
        page.press("Replace a host")
        page.fill(**{"from": "old.example", "to": "new.example"})
        page.press("Preview")
        page.sees("The default route stays", "Show more of 200")
        page.press("Apply 10,000 changes")
        page.sees("10,000 changes applied", "These still have old.example", "Default route")
        self.assertIn("of 10,000", page.run("count"))
        self.assertTrue(
            self.zone() == sorted(re.sub(r"(:u\d+)@old", r"\1@new", one) for one in before)
        )

    def test_carrier_without_blocks_is_offered_a_pool(self):
        self.ctl("pool", "open", "+1908300", "--digits", "11")
        self.ctl("carrier", "set", "5678", "default_route=sip:{number}@default.example")
        page = self.sign_in("5678", "add")
        self.has("route", "placeholder", "sip:{number}@default.example")
        page.press("Add number")
        page.sees("Calls go to sip:+19083000000@default.example")

    def test_panels_appear_with_a_pool_or_an_order(self):
        self.assertNotRegex(self.settled_overview("authority"), "All pools|Ports by day|Most")
        self.ctl("pool", "open", "+1908300", "--digits", "11")
        self.assertIn("All pools", self.settled_overview("authority"))
        client = api.Client(self.registrar, uf.Key.of_file(self.keys["1510"]))
        order = client.ok("POST", "/v1/ports", {"numbers": ["+16095550100"]})
        self.assertIn("Ports by day", self.settled_overview("5678"))
        client.ok("POST", f"/v1/ports/{order['id']}/cancel", {})
        self.assertIn("Most numbers lost", self.settled_overview("authority"))


@fixture.slow
class LoneAuthority(Tasks, ClerkTest):
    key = "authority"

    def test_overview_is_about_the_numbers(self):
        self.ctl("allocate", *(f"+190830{i}*" for i in range(7)))
        self.ctl("set", "+12015550000", "cnam=LATEST")
        for key in "1510", "authority":
            self.assertNotRegex(self.settled_overview(key), r"All pools|Ports by|305\*\s+0 %")
            self.screen(
                f"overview-lone-{key}",
                "Nothing needs your attention",
                "not ported 13",
                "100 % 10 0",
                "The first 8 blocks",
                "304* 0 %",
                "ANN → LATEST",
            )
        self.page.press("All blocks")
        self.lists(10)

    def test_imported_routes_are_shown_whatever_their_rank(self):
        self.ctl(
            "import",
            self.file(
                "old.zone",
                "".join(
                    f'{".".join(name[::-1])} 300 NAPTR 10 100 "u" "E2U+sip" "!^.*$!sip:{user}@old.example!" .\n'
                    for name, user in (("12015561*", "own"), ("33*", "transit"))
                ),
            ),
        )
        page = self.sign_in("authority", "numbers?q=old.example")
        self.screen("numbers-imported", "sip:own@old.example", "sip:transit@old.example")
        page.open("numbers/+33*")
        page.sees("Calls go to sip:transit@old.example")
        page.open("numbers/+12015561*")
        self.has("route", "value", "sip:own@old.example")
        page.press("Routing", "Replace a host")
        page.fill(**{"from": "old.example", "to": "new.example"})
        page.press("Preview", "Apply 1 change")
        self.screen("host-holderless", "still have old.example", "sip:transit@old.example")

    def test_colleagues_key_comes_with_the_right_to_port(self):
        page = self.sign_in("authority", "settings")
        self.screen("settings-lone", "Colleagues’ keys")
        page.press("Add a colleague’s key")
        page.fill(label="jo")
        self.screen("key-colleague", "Release, the default route", "outside this registry")
        page.press("Add key", "Save jo.1510.key", "Done", "Colleagues’ keys")
        self.has("outside_ports", "checked", "true")
        self.screen("carrier-lone", "jo.1510")
        clerk = api.Client(self.registrar, uf.Key.of_file(page.saved("jo.1510.key")))
        clerk.ok("POST", "/v1/ports", {"numbers": ["+13125550142"], "set": {"route": "sip:a@b"}})
        page.tick("outside_ports")
        page.press("Save")
        page.sees("Saved.")
        self.assertEqual(
            clerk.refusal("POST", "/v1/ports", {"numbers": ["+13125550143"]})[1], "not-allocated"
        )


@fixture.slow
class EmptyRegistry(ClerkTest):
    def test_begins_with_a_number(self):
        page = self.sign_in("authority", "sign-in")
        self.screen("overview-empty", "no numbers yet", "Import a file")
        page.press("Add a number")
        page.fill(number="201 555 0100", route="desk")
        self.screen("add-first", "new to the registry")
        page.press("Add number")
        page.has_focus("[name=route][aria-invalid=true]")
        page.fill(route="")
        page.press("Add number")
        page.sees("0100 is added", "it has no route", "spreadsheet")
        self.assertEqual(self.registrar.holder("12015550100"), "LOCAL")

    def test_begins_with_a_file(self):
        page = self.sign_in("authority", "sign-in")
        page.press("Import a file")
        page.choose_file(self.file("first.csv", "number,route\n2015550100,sip:a@b.example\n"))
        page.press("Import 1 number")
        page.sees("1 number imported")
        page.press("Overview")
        page.sees("not ported 1", "Routing")
