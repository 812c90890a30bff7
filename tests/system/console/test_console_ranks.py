"""A clerk's tasks do the same on typed routes as on an imported zone with other ranks. Each step is
checked in DNS."""

import re

from console import test_console_clerk
from fixtures import fixture, update_fixture as uf

HOLDERS = """number,ocn,digits,assignee
+61255501*,1510,11,
+61255501000,1510,,Ann
+61255501001,1510,,Bob
+61255501002,1510,,Custom
+61255501006,OTHER,,
+61255501200..+61255501209,1510,,Yarra
"""
# name: the hosts in the order in which they ring
ROUTES = {
    "61255501*": ["sbc", "spare"],
    "6125550120*": ["yarra"],
    "61255501000": ["ann", "sbc"],
    "61255501001": ["bob"],
    "61255501006": ["sbc"],
}
CUSTOM = r'10 100 "u" "E2U+sip" "!^\\+61(.*)$!sip:0\\1@sbc.example!" .'
MAIL = '300 10 "u" "E2U+email:mailto" "!^.*$!mailto:ann@mail.example!" .'
ANN, BOB, IN_BLOCK, IN_RANGE = "61255501000", "61255501001", "61255501777", "61255501205"
# The main button of the form that has the focus, or else of the last one, is in the window.
MAIN_IS_IN_VIEW = """(box => box.top > 0 && box.bottom <= innerHeight)([...document.querySelectorAll(
    document.querySelector('dialog[open]') ? 'dialog .main' : 'main form .main')].at(-1)
    .getBoundingClientRect())"""


def line(name, record):
    return f"{'.'.join(reversed(name))} 300 NAPTR {record}\n"


class Tasks:
    """`ranks` are those of a route and its backup."""

    def setUp(self):
        super().setUp()
        self.keys["1510"] = self.add_key("mia.1510")
        self.ctl("carrier", "set", "1510", "outside_ports=yes")
        self.ctl("import", self.file("holders.csv", HOLDERS), "--assignments")
        zone = [line("61255501002", CUSTOM), line(ANN, MAIL)] + [
            line(name, rf'{rank} "u" "E2U+sip" "!^(.*)$!sip:\\1@{host}.example!" .')
            for name, hosts in ROUTES.items()
            for rank, host in zip(self.ranks, hosts)
        ]
        self.ctl("import", self.file("old.zone", "".join(zone)))

    def routes(self, number):
        """The rank and host of each SIP route in DNS, in the order in which they ring."""
        records = uf.records(self.registrar.address, ".".join(reversed(number)), "NAPTR")
        found = re.findall(r"(\d+) (\d+) .u. .*sip:.*@(\w+)\.example", "\n".join(records))
        found.sort(key=lambda one: (int(one[0]), int(one[1])))
        return [(f"{order} {preference}", host) for order, preference, host in found]

    def rings(self, number, *hosts):
        self.assertEqual(self.routes(number), list(zip(self.ranks, hosts)))

    def save(self, **values):
        self.page.fill(**values)
        self.page.press(f"Save {len(values)} change" + "s" * (len(values) > 1))
        self.page.sees("is saved")

    def test_route_and_backup_of_a_number(self):
        page = self.sign_in("1510", "numbers/+" + ANN)
        self.has("route", "value", "sip:{number}@ann.example")
        self.has("backup_route", "value", "sip:{number}@sbc.example")
        self.save(backup_route="sip:desk@cell.example")
        self.rings(ANN, "ann", "cell")
        page.fill(route="wrong")
        page.press("Save 1 change")
        page.has_focus("[name=route][aria-invalid=true]")
        self.save(route="sip:{last4}@wrong.example")
        self.rings(ANN, "wrong", "cell")
        self.screen(f"number-{self.name}", "sip:{number}@ann.example → sip:{last4}@wrong.example")
        if self.ranks[0] == "100 10":
            page.press("Put back", "Save 1 change")
            page.sees("is saved")
        else:
            page.press("Undo")
            page.sees("1 change undone")
        self.rings(ANN, "ann", "cell")
        self.save(backup_route="")
        self.rings(ANN, "ann")
        self.save(route="")
        self.rings(ANN, "sbc", "spare")
        self.has("backup_route", "placeholder", "sip:{number}@spare.example")
        self.assertIn("mailto:ann", self.answer(ANN, "NAPTR"))
        page.open("numbers/+" + BOB)
        self.has("route", "value", "sip:{number}@bob.example")
        self.save(backup_route="sip:desk@cell.example")
        self.assertEqual([host for _, host in self.routes(BOB)], ["bob", "cell"])

    def test_entry_and_bulk_edit(self):
        page = self.sign_in("1510", "routing")
        self.screen(f"routing-{self.name}", "Backup route: sip:{number}@spare.example")
        page.run("document.querySelector('td button').click()")
        self.has("route", "value", "sip:{number}@sbc.example")
        page.fill(backup_route="sip:{number}@third.example")
        page.press("Save")
        page.sees("is saved")
        self.rings(IN_BLOCK, "sbc", "third")
        page.open("numbers?q=+61255501000..+61255501002")
        page.press("Select all", "Change")
        page.fill(route="sip:{number}@new.example")
        page.resize(1366, 768)
        self.assertTrue(page.run(MAIN_IS_IN_VIEW))
        page.press("Preview")
        self.screen(
            f"bulk-{self.name}",
            "Route: sip:{number}@ann.example → sip",
            "1 is left out",
            "pattern of its own",
        )
        page.press("Apply 2 changes")
        page.sees("2 done, 1 not")
        self.rings(ANN, "new", "sbc")
        self.rings(BOB, "new")

    def test_host_is_replaced_and_the_rest_is_named(self):
        key = self.keys["1510"]
        route = "route=sip:{number}@sbc.example"
        self.registrar.remote(key, "port", "+61870104455", route, "assignee=Tours", "--manual")
        page = self.sign_in("1510", "routing")
        page.press("Replace a host")
        page.fill(**{"from": "sbc.example", "to": "new.example"})
        page.press("Preview", "Apply 3 changes")
        self.screen(
            f"host-{self.name}",
            "These still have sbc.example",
            "+61 2 5550 1006",
            "Port of +61 8 7010 4455",
            "were not checked",
        )
        self.rings(IN_BLOCK, "new", "spare")
        self.rings(ANN, "ann", "new")
        self.assertIn(CUSTOM.replace("sbc", "new"), self.answer("61255501002", "NAPTR"))

    def test_routes_that_share_a_rank_are_shown_and_kept(self):
        number = "61255501003"
        tied = [
            f'{self.ranks[0]} "u" "E2U+sip" "!^.*$!sip:a@{host}.example!" .' for host in ("x", "y")
        ]
        self.ctl("import", self.file("tie.zone", "".join(line(number, one) for one in tied)))
        page = self.sign_in("1510")
        for host in "x", "y":
            page.open("routing")
            page.press("Replace a host")
            page.fill(**{"from": f"{host}.example", "to": "new.example"})
            page.press("Preview")
            page.sees("Nothing would change", "1 is left out")
            page.keys("Escape")
        page.open("numbers/+" + number)
        page.sees("Several routes share its calls")
        self.has("backup_route", "readOnly", "true")
        self.save(naptr=tied[1].replace(self.ranks[0], "200 10").replace("@y", "@z"))
        hosts = [host for _, host in self.routes(number)]
        self.assertEqual(hosts, ["y", "z"] if self.ranks[0] == "100 10" else ["z"])

    def test_range_with_an_entry_is_released_and_reinstated(self):
        def release(search, selected, *words):
            page.open("numbers?q=" + search)
            page.press("Select all")
            page.sees(f"{selected} selected", "Port out")
            page.press("Release")
            page.fill(again="10")
            self.screen(f"release-entry-{self.name}", *words)
            page.press("Release")
            page.sees("10 numbers released")
            self.assertEqual(self.routes(IN_RANGE), [])

        page = self.sign_in("1510")
        release("yarra", "10 numbers and 1 entry", "The selected prefix stays as it is")
        page.press("Undo")
        page.sees("changes undone")
        self.rings(IN_RANGE, "yarra")
        release("Yarra&field=assignee", "10 numbers")  # its entry stays while the numbers age
        page.open("numbers?kind=aging")
        page.press("Select all", "Reinstate")
        self.screen(f"reinstate-{self.name}", "and 9 more sip:{number}@yarra.example")
        self.assertEqual(self.routes(IN_RANGE), [])
        page.press("Reinstate")
        page.sees("10 numbers reinstated")
        self.rings(IN_RANGE, "yarra")


@fixture.slow
class Imported(Tasks, test_console_clerk.ClerkTest):
    name, ranks = "imported", ("10 100", "20 100")

    def test_custom_pattern_is_edited_in_the_raw_records(self):
        self.sign_in("1510", "numbers/+61255501002")
        self.has("route", "readOnly", "true")
        self.screen("number-custom", "It has a pattern of its own", "Raw records")
        self.save(naptr=CUSTOM.replace("sbc", "raw"))
        self.rings("61255501002", "raw")


@fixture.slow
class BackupHasTheUsualRank(Tasks, test_console_clerk.ClerkTest):
    """Its record is the value `route` of the API."""

    name, ranks = "mixed", ("50 10", "100 10")
    test_range_with_an_entry_is_released_and_reinstated = None


@fixture.slow
class Typed(Tasks, test_console_clerk.ClerkTest):
    name, ranks = "typed", ("100 10", "100 20")

    def test_entry_stays_for_a_number_that_cannot_be_released(self):
        self.ctl("set", "+" + IN_RANGE, "frozen=yes")
        page = self.sign_in("1510", "numbers?q=yarra")
        page.press("Select all", "Release")
        page.fill(again="10")
        page.press("Release")
        page.sees("9 done, 1 not")
        self.rings(IN_RANGE, "yarra")

    def test_open_orders_name_the_customer(self):
        page = self.sign_in("1510", "ports?view=new&n=+61870104455")
        page.resize(1366, 768)
        page.press("Check numbers")
        page.fill(when="later", due="2000-01-01T00:00")
        page.until("the button is in view", MAIN_IS_IN_VIEW)
        fields = "[...document.forms].at(-1).querySelectorAll('input, select')"
        self.assertEqual(
            page.run(f"[...{fields}].filter(one => one.checkVisibility()).map(one => one.name)"),
            ["when", "due", "assignee", "route"],
        )
        page.fill(when="now", assignee="Reef Tours", route="sip:{number}@reef.example")
        self.screen("port-in-short", "More fields")
        page.press("More fields")
        page.fill(activation="manual")
        page.press("Place 1 order")
        page.sees("1 order placed")
        leaver = "port", "+" + BOB, "--to", "OTHER", "lrn=+61255599999", "--due", "48h"
        self.registrar.remote(self.keys["1510"], *leaver)
        page.press("Ports")
        self.screen(
            "ports-customers", "Reef Tours After the port: sip:{number}@reef.example", "Bob"
        )
        page.fill(find="reef")
        page.keys("Enter")
        self.screen("search-order", "Open port order", "Subscriber: Reef Tours")
        page.press("+61 8 7010 4455")
        self.screen("order-values", "After the port", "Subscriber Reef Tours", "@reef.example")
        page.press("Activate", "Activate")
        page.sees("1 order activated")
        self.rings("61870104455", "reef")
        page.open("numbers?kind=left")
        page.sees("1 number or block", "1006", "Ported out")
        page.open("overview")
        page.fill(find="+61 2 5550 1000")
        page.keys("Enter")
        page.sees("mia.1510")
        self.has("assignee", "value", "Ann")

    def test_changes_has_one_row_for_each_action(self):
        rows = "".join(f"+612555013{i:02},sip:a@bulk.example\n" for i in range(100))
        path = self.file("many.csv", "number,route\n" + rows)
        self.registrar.remote(self.keys["1510"], "import", path)
        page = self.sign_in("1510", "changes?q=mia.1510")
        self.screen("changes-actions", "1 change.", "and 99 more")
        page.press("and 99 more")
        self.screen("changes-action", "100 changes", "+61 2 5550 1399")
        page.press("Undo", "Undo")
        page.sees("1 change undone")
        self.rings("61255501300", "sbc", "spare")
        self.rings("61255501301", "bulk")
        page.open("changes?q=+61255501350")
        page.press("Undo")
        self.screen("changes-undo", "the whole action", "and 99 more")
        page.press("Undo")
        page.sees("99 changes undone")
        self.rings("61255501399", "sbc", "spare")

    def test_form_finds_a_free_range(self):
        page = self.sign_in("1510", "add")
        page.resize(1366, 768)
        page.press("Find a free range")
        page.fill(count="30")
        self.screen("add-free-range", "+61 2 5550 1100..+61 2 5550 1129")
        page.resize(1366, 768)
        self.assertTrue(page.run(MAIN_IS_IN_VIEW))
        page.fill(count="250")
        page.press("+61 2 5550 1300..+61 2 5550 1549")
        page.sees("These 250 numbers are free")
        page.fill(assignee="School", route="sip:{number}@school.example")
        page.press("Add numbers")
        page.sees("is added")
        self.rings("61255501549", "school")
