"""Port orders in the console: the day of a porting clerk, of the authority,
and of a subscriber whose number somebody wants."""

import datetime
import pathlib

from fixtures import api, fixture
from fixtures.console_fixture import HOSTILE, PIN, ConsoleTest

ROUTE = "sip:{number}@gw.first.example"


def in_days(days):
    return datetime.date.today() + datetime.timedelta(days)


@fixture.slow
class Ports(ConsoleTest):
    def client(self, ocn):
        return api.Client(self.registrar, pathlib.Path(self.keys[ocn]).read_text())

    def order(self, ocn, *numbers, **terms):
        return self.client(ocn).ok("POST", "/v1/ports", {"numbers": numbers, **terms})["id"]

    def read(self, order):
        return self.client("authority").ok("GET", f"/v1/ports/{order}")

    def tick(self, selector):
        self.page.until(
            selector,
            f"""(box => box && !box.click())(
            document.querySelector('main:not([inert]) {selector}'))""",
        )

    def test_list_is_checked_and_then_ordered(self):
        self.set_pin("16095550144", "5678")
        page = self.sign_in("5678", "ports?view=new-codes")
        page.fill(lines="12015550100\n609 555 0141\n609 555 0142\n+1 609 555 0143", carrier="1510")
        page.press("Create codes")
        self.screen(
            "ports-new-codes",
            "First Telephone 1510 can port 3 numbers",
            "First Telephone holds this number",
        )
        page.press("Save as a file", "Ports", "Port codes")
        self.tick('[aria-label$="0141"]')
        self.screen("ports-codes", "+1 609 555 0143", "First Telephone")
        page.press("Cancel codes (1)", "Cancel codes")
        page.sees("1 code canceled")
        codes = pathlib.Path(page.saved("port-codes.txt")).read_text()
        # the last code comes over the telephone
        codes = f"{codes[:-9]} {codes[-9:]}".lower()

        self.sign_in("1510", "ports")
        page.press("New port order")
        page.fill(lines="(609) 555-0144")
        page.press("Check numbers")
        page.sees("1 can be ported")
        page.go(f"{self.registrar.url}/#/ports?view=new")
        page.press("Check numbers")
        page.sees("1 can be ported")
        page.fill(lines="(609) 555-0144", secret="493821")
        self.assertNotIn("493821", page.run("JSON.stringify(sessionStorage)"))
        page.press(*["Check numbers"] * 7)  # must not lock the PIN
        page.sees("1 can be ported")
        lines = (
            f"{codes}(609) 555-0144 {PIN}\n+1 609 555 0145\n6095550145\n"
            "609 555 0146\n201 557 0151\n201 555 0100"
        )
        page.fill(secret="", lines=lines, column="2")
        page.press("Check numbers")
        self.screen(
            "ports-checked",
            "7 can be ported, 1 not",
            PIN,
            "already has this number",
            "Place 5 orders",
        )
        self.assertIn("ocn=5678", self.answer("16095550142"))
        page.fill(lines=lines)
        self.assertNotIn("Place 5 orders", page.text())
        page.press("Check numbers", "Place 5 orders")
        page.sees("Without a route, calls to these numbers fail")
        page.fill(route="nonsense")
        page.press("Place 5 orders")
        page.has_focus("[name=route][aria-invalid=true]")
        page.fill(route=ROUTE, lrn="+1 (201) 555-0000")
        page.press("Place 5 orders")
        self.screen(
            "ports-placed", "4 orders placed", "Completed", "Awaiting approval", "The code is wrong"
        )
        self.assertIn("pin-wrong", str(self.client("1510").get("/v1/reports/ports")))
        self.assertIn("rn=+12015550000", self.answer("16095550143", "NAPTR"))
        self.assertIn("gw.first", self.answer("16095550144", "NAPTR"))
        self.assertIn("ocn=5678", self.answer("16095550145"))

    def test_refused_code_reaches_the_port_report(self):
        numbers = [f"+1609555050{i}" for i in range(3)]
        holder = self.client("5678")
        code = holder.ok("POST", "/v1/port-codes", {"numbers": numbers, "for": "071A"})["code"]
        holder.ok("DELETE", f"/v1/port-codes/{numbers[1]}")
        page = self.sign_in("071A", "ports?view=new")
        page.fill(lines="\n".join(f"{one},{code}" for one in numbers), column="2")
        page.press("Check numbers")
        page.fill(route=ROUTE)
        page.press("Place 1 order")
        page.sees("1 order placed", "0500 and 1 more", "The code is wrong")
        rows = self.client("authority").get("/v1/reports/ports")["items"]
        self.assertEqual(
            [
                (row["reason"], row["orders"])
                for row in rows
                if (row["gaining"], row["outcome"]) == ("071A", "refused")
            ],
            [("pin-wrong", 1)],
        )

    def test_company_names_are_not_spent_as_pins(self):
        def alarms():
            events = self.client("5678").ok("GET", "/v1/events?type=pin-wrong")
            return sum(one["number"].startswith("+160955504") for one in events["items"])

        self.set_pin("16095550400", "5678")
        self.order("2207", "+16095550400")  # only the PIN gets past this order
        page = self.sign_in("9031", "ports?view=new")
        page.fill(lines="\n".join(f"1609555040{i}\tAcme Corp {i}" for i in range(1, 9)))
        page.press("Check numbers")
        page.sees("8 can be ported", "is ignored", "Place 1 order")
        page.fill(column="2")
        page.press("Check numbers")
        page.sees("Place 8 orders")
        self.assertEqual(alarms(), 0)
        page.fill(route=ROUTE)
        page.press("Place 8 orders")
        page.sees("The PIN is wrong", "Not sent")
        self.assertEqual(alarms(), 3)
        page.fill(lines=f'16095550400,"Acme, Inc.",,{PIN},Trenton', column="4")
        page.press("Check numbers", "Empty the form")
        self.screen("ports-pin-column", "Refused without it")
        page.fill(route=ROUTE)
        page.press("Place 1 order")
        page.sees("Completed")

    def test_a_clerk_compares_the_claimant_and_answers(self):
        numbers = [f"+120155503{i:02}" for i in range(12)]
        for number, name in zip(numbers, ["Ada Lovelace"] * 11 + ["Somebody Else"]):
            self.client("1510").ok(
                "PATCH", f"/v1/numbers/{number}", {"assignee": name, "zip": "07030"}
            )
        page = self.sign_in(
            self.add_key("clerk.5678", "--scope", "port"),
            "ports?view=new&n=" + ",".join(one[1:] for one in numbers),
        )
        page.press("Check numbers")
        page.fill(route=ROUTE, assignee="A. Lovelace", account="A-77", note=HOSTILE)
        self.screen("ports-claimant-form", "Account at the losing carrier")
        page.press("Place 1 order", "+1 201 555 0300 and 11 more")
        page.sees("Requested by", "A-77")
        self.assertNotIn("on record", page.text())
        self.sign_in(self.add_key("clerk.1510", "--scope", "port"), page.run("location.hash")[2:])
        self.screen("ports-claimant", "A. Lovelace", "Ada Lovelace", HOSTILE, "Somebody Else")
        page.press("Reject")
        page.fill(reason="data-mismatch", note="0311 is not hers")
        self.screen("ports-note", "Note")
        page.press("Reject")
        page.sees("Rejected", "0311 is not hers")
        page.press("clerk.1510 First Telephone")
        self.screen("rights-clerk", "Order and answer ports")
        self.assertNotIn("revoke keys", page.text())
        self.sign_in("1510", "carrier").press("Add a key")
        self.screen("key-clerk", "Change and port")

    def test_a_claimant_goes_to_one_carrier_and_the_contact_to_the_number(self):
        page = self.sign_in("9031", "ports?view=new&n=+16095550570,+12015550500")
        page.press("Check numbers")
        page.fill(route=ROUTE, account="A-77", contact="ada@example.net")
        page.press("Place 2 orders")
        page.sees("Several losing carriers")
        page.fill(lines="16095550570")
        page.press("Check numbers", "Place 1 order")
        page.sees("1 order placed")
        self.registrar.ctl("port", "approve", "16095550570")
        self.assertIn("ada@example.net", str(self.client("9031").get("/v1/numbers/16095550570")))

    def test_due_time_is_local(self):
        self.new_browser(time_zone="Asia/Tokyo")
        page = self.sign_in("1510", "ports?view=new&n=+16095550200")
        page.press("Check numbers")
        page.fill(when="later", route=ROUTE, reference=HOSTILE)
        page.press("Place 1 order")
        page.sees("Choose a day and a time", "Asia/Tokyo")
        page.fill(due=f"{in_days(3)}T22:00")
        page.press("Place 1 order", "+1 609 555 0200", "Postpone")
        order = page.run("location.hash").split("=")[1]
        self.assertIn(f"{in_days(3)}T13:00:00", self.read(order)["due"])
        page.fill(due=f"{in_days(5)}T10:00")
        self.screen("ports-postpone", "Postpone 1 order?")
        page.press("Postpone")
        self.screen("ports-order", "Postponed", HOSTILE, "Waits for the losing carrier")
        self.assertIn(f"{in_days(5)}T01:00:00", self.read(order)["due"])
        page.press("Cancel order", "Cancel order", "Order again", "Check numbers")
        page.sees("1 can be ported")

    def test_many_are_answered_at_once(self):
        self.registrar.ctl("pool", "open", "+1201555", "--digits", "11", "--consent-hours", "24")
        orders = [
            self.order(
                "9031",
                f"+1201555020{i}",
                f"+1201555021{i}",
                activation="manual",
                reference=f"Ticket {i}",
            )
            for i in range(5)
        ]
        page = self.sign_in("1510", "ports?direction=out")
        for last in ("0200", "0201"):
            self.tick(f'[aria-label$="{last}"]')
        self.screen(
            "ports",
            "Needs your answer",
            "0200 and 1 more",
            "Out to Quick",
            "Confirmed in 24 hours unless rejected",
        )
        page.press("Reject (2)", "Reject")
        self.screen("ports-reject", "Choose a reason")
        page.fill(reason="data-mismatch")
        page.press("Reject")
        page.sees("2 orders rejected")
        self.tick("[name=all]")
        self.client("9031").ok("POST", f"/v1/ports/{orders[4]}/cancel", {})
        page.press("Approve (3)", "Approve")
        page.sees("2 orders approved", "The order is closed")
        page.press("Done", "Closed orders")
        self.screen("ports-closed", "data do not match")
        self.assertNotIn("0202", page.text())

        self.sign_in("9031", f"ports?id={orders[2]}").press("Activate", "Activate")
        page.sees("Completed")
        self.sign_in("2207", f"ports?id={orders[2]}").sees("No such order")
        self.sign_in("authority", "ports")
        self.screen("ports-authority", "Ready to activate", "Quick VoIP")
        page.fill(q="201 555 0213")
        page.sees("Total: 1")
        self.tick("[name=all]")
        page.press("Cancel order (1)", "Cancel order")
        page.sees("No open orders")
        self.assertEqual(
            [self.read(one)["state"] for one in orders],
            ["rejected"] * 2 + ["completed"] + ["canceled"] * 2,
        )

    def test_most_urgent_order_comes_first_also_from_a_later_page(self):
        self.order("9031", "+12015570150")
        for i in range(100):
            self.order("2207", f"+16095557{i:03}")
        self.sign_in("2207", "ports").sees("Needs your answer")
        self.assertIn("557 0150", self.page.run("document.querySelector('td').innerText"))
        self.page.press(*(f"Sort by {head}" for head in ("Direction", "Status", "Due", "Numbers")))
        numbers = self.page.run("[...document.querySelectorAll('td a')].map(a => a.innerText)")
        self.assertEqual(numbers, sorted(numbers))
        self.page.sees(f"Total: {len(numbers)}")

    def test_authority_orders(self):
        page = self.sign_in("authority", "ports?view=new&n=+16095550300")
        page.fill(carrier="Quick")
        page.press("Check numbers")
        page.fill(route=ROUTE)
        page.press("Place 1 order")
        page.sees("Completed")
        self.assertIn("ocn=9031", self.answer("16095550300"))

    def test_subscriber_cancels_an_order(self):
        self.set_pin("12015550120", "1510")
        order = self.order("9031", "+12015550120", pin=PIN, due=f"{in_days(2)}T12:00:00Z")
        page = self.visit("my-number")
        page.fill(number="201 555 0120", pin=PIN)
        page.press("Continue")
        self.screen("my-number-order", "Quick VoIP has asked", "It moves on")
        page.resize(390, 660)
        self.assertLess(
            page.run("document.querySelector('.alarm button')" ".getBoundingClientRect().bottom"),
            660,
        )
        page.press("Cancel the port", "Cancel the port")
        self.screen("my-number-canceled", "somebody may know your PIN")
        self.assertEqual(self.read(order)["state"], "canceled")

    def test_subscriber_reads_german_and_french(self):
        self.set_pin("12015550121", "1510")
        self.order("9031", "+12015550121")
        page = self.visit("my-number")
        page.fill(language="de")
        page.sees("SIM-Karte")
        page.fill(number="x", pin=PIN)
        page.press("Weiter")
        page.sees("Diese Nummer ist ungültig")
        page.fill(number="201 555 0121")
        page.press("Weiter")
        self.screen("my-number-de", "Portierung zu Quick VoIP beauftragt")
        page.press("PIN ändern")
        page.fill(pin="1212121212", twice="1212121212")
        page.press("PIN ändern")
        page.sees("schwerer zu erratende PIN", "eine Portierung stoppen")
        page.press("Abbrechen", "Kontakt ändern")
        page.fill(contact="niemand")
        page.press("Kontakt ändern")
        page.sees("Geben Sie eine E-Mail-Adresse")
        page.press("Abbrechen")
        page.fill(language="fr")
        page.press("Annuler la portabilité")
        self.screen("my-number-fr", "Retour")
        page.press("Annuler la portabilité")
        page.sees("Portabilité vers Quick VoIP annulée")
