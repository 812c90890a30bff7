"""The console asks "Same subscriber?" if the registrar does, and sends the answer with the change.
The same subscriber keeps everything, and a new one gets nothing of the last one."""

from console import test_console_clerk
from fixtures import api, fixture, update_fixture as uf
from fixtures.console_fixture import PIN

ANN, NEXT, NAMELESS = "+12015550100", "+12015550101", "+12015550102"
OWN = {
    "route": "sip:ann@ann.example",
    "backup_route": "sip:ann@cell.example",
    "cnam": "ANN",
    "contact": ["ann@ann.example"],
    "zip": "07030",
    "location": "1 Old Road",
    "coordinates": [40.5, -74.25],
    "note": "pays late",
}
MAIL = '300 10 "u" "E2U+email:mailto" "!^.*$!mailto:ann@mail.example!" .'
NEW = "New subscriber, remove the route"
EMPTY = dict.fromkeys([*OWN, "naptr", "port_code", "locked"], None) | {
    "has_pin": False,
    "route": "sip:{number}@sbc.example",
}


def raw_route(rank, host):
    return rf'{rank} "u" "E2U+sip" "!^(.*)$!sip:\\1@{host}.example!" .'


class SubscriberTest(test_console_clerk.ClerkTest):
    def setUp(self):
        super().setUp()
        self.keys["1510"] = self.add_key("mia.1510")
        self.keys["5678"] = self.add_key("max.5678")
        self.ctl("allocate", "+1201555*", "--ocn", "1510", f"route={EMPTY['route']}")
        self.client = api.Client(self.registrar, uf.Key.of_file(self.keys["1510"]))
        for number in ANN, NEXT:
            self.set(number, assignee="Ann", pin=PIN, naptr=[MAIL], **OWN)
        self.client.ok("POST", "/v1/port-codes", {"numbers": [ANN], "for": "5678"})
        self.set(ANN, locks={"port": True}, current_pin=PIN)

    def set(self, number, **values):
        self.client.ok("PATCH", f"/v1/numbers/{number}", values)

    def data(self, number):
        found = self.client.get(f"/v1/numbers/{number}")
        found["locked"] = found.get("locks", {}).get("port") or None
        return {name: found.get(name) for name in [*EMPTY, "assignee"]}

    def save(self, *answers, **values):
        self.page.fill(**values)
        self.page.press(f"Save {len(values)} change" + "s" * (len(values) > 1), *answers)

    def change_all(self, key, **values):
        page = self.sign_in(key, f"numbers?q={ANN}..{NAMELESS}&kind=assigned")
        page.press("Select all", "Change")
        page.fill(**values)
        page.press("Preview")
        return page


@fixture.slow
class OneNumber(SubscriberTest):
    def test_same_subscriber_keeps_everything(self):
        before = self.data(ANN)
        for key, name in ("1510", "Acme"), ("authority", "Zenith"):
            page = self.sign_in(key, f"numbers/{ANN}")
            self.save("Same subscriber", assignee=name, route=f"sip:ann@{key}.example")
            page.sees("is saved")
            self.assertEqual(
                self.data(ANN), before | {"assignee": name, "route": f"sip:ann@{key}.example"}
            )

    def test_new_subscriber_gets_nothing(self):
        before = self.data(ANN)
        page = self.sign_in("1510", f"numbers/{ANN}")
        # The field of the contacts begins with Ann's address.
        page.fill(assignee="Ann Other", contact="ann@ann.example, other@other.example")
        page.press("Save 2 changes")
        page.has_focus("[autofocus]")
        page.keys("Enter")  # at Cancel
        page.until("no dialog", "!document.querySelector('dialog')")
        self.assertEqual(self.data(ANN), before)
        page.press("Save 2 changes")
        self.screen("same-subscriber", "from “Ann” to “Ann Other”", "PIN, port code")
        page.run(test_console_clerk.RECORD_CHANGES)
        page.press(NEW)
        page.sees("is saved")
        self.assertEqual(page.run("sent"), [f"PATCH /v1/numbers/{ANN}?subscriber=new"])
        typed = {"assignee": "Ann Other", "contact": ["other@other.example"]}
        self.assertEqual(self.data(ANN), EMPTY | typed)

    def test_only_the_registrar_decides_when_to_ask(self):
        page = self.sign_in("1510", f"numbers/{NEXT}")
        self.save(assignee="ANN")
        page.sees("is saved")
        self.save(assignee="")
        self.screen("subscriber-left", "from “ANN” to no name")
        page.press("Same subscriber")
        page.sees("is saved")
        self.save(assignee="Ann")
        page.sees("from no name to “Ann”", "PIN")
        page.press("Same subscriber")
        page.sees("is saved")
        self.assertTrue(self.data(NEXT)["has_pin"])
        self.save("Subscriber has left, remove the route", assignee="")
        page.sees("is saved")
        self.assertEqual(self.data(NEXT), EMPTY | {"assignee": None})

    def test_open_order_allows_only_the_same_subscriber(self):
        gainer = api.Client(self.registrar, uf.Key.of_file(self.keys["5678"]))
        gainer.ok("POST", "/v1/ports", {"numbers": [NEXT]})
        page = self.sign_in("1510", f"numbers/{NEXT}")
        self.save(assignee="Bob")
        self.screen("subscriber-ordered", "a port order is open")
        self.assertNotIn("New subscriber", page.text())
        page.press("Same subscriber")
        page.sees("is saved")

    def test_new_subscriber_may_keep_the_route_but_gets_no_older_one_back(self):
        self.set(NEXT, route="sip:{number}@shared.example")
        self.set(NEXT, suspended="yes")
        page = self.sign_in("1510", f"numbers/{NEXT}")
        page.sees("Put back")
        self.save("New subscriber, keep the route", assignee="Bob")
        page.sees("is saved", "shared.example")
        self.assertIn("@shared.example", self.answer(NEXT[1:], "NAPTR"))
        self.assertNotIn("Put back", page.text())
        page.fill(cnam="BOB")
        page.keys("Enter")
        page.has_focus(".bar .main")
        page.keys("Ctrl+Enter")
        page.sees("Put back")

    def test_refused_value_costs_no_port_code_and_is_not_forced(self):
        before = self.data(ANN)
        for answer in NEW, "Same subscriber":
            page = self.sign_in("authority", f"numbers/{ANN}")
            self.save(answer, assignee="Bob", cnam="<BOB>")
            self.has("cnam", "ariaInvalid", "true")
            self.assertEqual(self.data(ANN), before)
            page.press("Discard")

    def test_imported_routes(self):
        def hosts():
            records = uf.records(self.registrar.address, ".".join(reversed(NEXT[1:])), "NAPTR")
            return [record.split("@")[1].split(".")[0] for record in sorted(records)]

        raw = [raw_route("10 100", "ann"), raw_route("20 100", "cell"), MAIL]
        fax = MAIL.replace("ann@mail", "bob@fax")
        keep = "New subscriber, keep the route"
        for values, answer, expected in (
            ({}, NEW, ["sbc"]),
            ({}, keep, ["ann"]),
            ({"route": "sip:bob@bob.example"}, "New subscriber", ["bob"]),
            ({"backup_route": "sip:bob@bob.example"}, keep, ["ann", "bob"]),
            ({"naptr": "\n".join(raw).replace("@ann", "@bob")}, "New subscriber", ["bob"]),
            ({"naptr": "\n".join([*raw, fax])}, keep, ["ann", "fax"]),
            ({"naptr": "\n".join([*raw, raw_route("5 5", "bob")])}, NEW, ["bob"]),
        ):
            with self.subTest(values=values, answer=answer):
                body = {"assignee": "Ann", "route": None, "backup_route": None, "naptr": raw}
                self.client.ok("PATCH", f"/v1/numbers/{NEXT}?subscriber=same", body)
                page = self.sign_in("1510", f"numbers/{NEXT}")
                page.press("More fields")
                self.save(answer, assignee="Bob", **values)
                page.sees("is saved")
                self.assertEqual(hosts(), expected)

    def test_key_that_may_not_unlock_changes_nothing(self):
        before = self.data(ANN)
        page = self.sign_in(self.add_key("port.1510", "--scope", "port"), f"numbers/{ANN}")
        self.save(NEW, assignee="Bob")
        page.sees("needs the scope 'all'")
        self.assertEqual(self.data(ANN), before)

    def test_add_overwrites_nobody(self):
        before = self.data(ANN)
        page = self.sign_in("authority", "add")
        page.fill(number=ANN, carrier="1510", assignee="Bob")
        page.press("Add number")
        page.sees("This cannot be added", "Ann has this number")
        self.assertEqual(self.data(ANN), before)


@fixture.slow
class ManyNumbers(SubscriberTest):
    def setUp(self):
        super().setUp()
        self.set(NAMELESS, pin=PIN)

    def test_same_subscriber_keeps_everything(self):
        for key, name in ("1510", "Acme"), ("authority", "Zenith"):
            before = {number: self.data(number) for number in (ANN, NEXT, NAMELESS)}
            page = self.change_all(key, assignee=name, cnam=name)
            page.press("Same subscriber", "Apply 3 changes")
            page.sees("3 numbers changed")
            for number, data in before.items():
                self.assertEqual(self.data(number), data | {"assignee": name, "cnam": name})

    def test_new_subscriber_gets_nothing(self):
        before = self.data(ANN)
        page = self.change_all("1510", assignee="Bob")
        self.screen(
            "same-subscriber-many",
            "The name at 3 numbers changes",
            "2 numbers have their own routes",
        )
        page.press(NEW)
        self.screen("new-subscriber-preview", "Contact: ann@ann.example → (empty)", "PIN")
        self.assertEqual(self.data(ANN), before)
        page.press("Apply 3 changes")
        page.sees("3 numbers changed")
        for number in ANN, NEXT, NAMELESS:
            self.assertEqual(self.data(number), EMPTY | {"assignee": "Bob"})
        page.press("Undo")
        page.sees("undone")
        self.assertEqual(self.values(NEXT, "assignee", "route"), ["Ann", OWN["route"]])

    def test_answer_applies_only_to_the_numbers_that_raise_the_question(self):
        self.set(NAMELESS, pin=None, cnam="LOBBY")
        page = self.change_all("1510", assignee="Bob")
        page.press("New subscriber, keep the route", "Apply 3 changes")
        page.sees("3 numbers changed")
        self.assertEqual(self.data(ANN), EMPTY | {"assignee": "Bob", "route": OWN["route"]})
        self.assertEqual(self.values(NAMELESS, "assignee", "cnam"), ["Bob", "LOBBY"])

    def test_refused_value_is_not_forced(self):
        self.change_all("authority", assignee="Bob", cnam="<BOB>")
        self.has("cnam", "ariaInvalid", "true")
        self.assertEqual(self.values(ANN, "assignee"), ["Ann"])

    def test_import_asks_for_each_file(self):
        before = self.data(NEXT)
        rows = self.file("names.csv", f"number,assignee\n{NEXT},Acme\n")
        page = self.sign_in("1510", "import")
        page.choose_file(rows)
        self.screen("import-new-name", "PIN", "use the option above: “Changed names”")
        page.fill(subscriber="same")
        page.sees("Import 1 number")
        page.choose_file(self.file("others.csv", f"number,assignee\n{ANN},Bob\n"))
        page.sees("Preview of others.csv", "Import 0 numbers")
        page.fill(subscriber="new")
        self.screen("import-new-subscriber", "Contact: ann@ann.example → (empty)")
        page.press("Import 1 number")
        page.sees("1 number imported")
        self.assertEqual(self.data(ANN), EMPTY | {"assignee": "Bob"})
        page.choose_file(rows)
        page.sees("Preview of names.csv")
        page.fill(subscriber="same")
        page.press("Import 1 number")
        page.sees("1 number imported")
        self.assertEqual(self.data(NEXT), before | {"assignee": "Acme"})

    def test_sheet_keeps_a_renamed_row_until_it_is_answered(self):
        married, sold = "+12025550100", "+12025550101"

        def sheet(*cells):
            rows = [f"{number},5678,{row}\n" for number, row in zip((married, sold), cells)]
            return self.file("sheet.csv", "number,ocn,assignee,my-account\n" + "".join(rows))

        self.ctl("import", "--sheet", sheet("Ann Smith,C1", "Peter Jones,C2"))
        for number in married, sold:
            self.set_pin(number[1:], "5678")
        page = self.sign_in("authority", "import")
        page.tick("sheet")
        page.choose_file(sheet("Ann Jones,C1", "Peter Brown,C3"))
        self.screen("sheet-new-name", "Kept as they are 2", "“Changed names”")
        page.fill(same_subscriber_if="my-account")
        page.sees("Kept as they are 1")
        page.fill(subscriber="new")
        self.screen("sheet-new-subscriber", "New subscriber.", "Loses: PIN")
        page.press("Apply 2 differences", "Apply the plan")
        page.sees("2 numbers imported")
        self.assertEqual(self.values(married, "assignee", "has_pin"), ["Ann Jones", True])
        self.assertEqual(self.values(sold, "assignee", "has_pin"), ["Peter Brown", False])
