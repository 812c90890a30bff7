"""The internal note, the line type and a carrier's network in the console."""

from fixtures import api, fixture
from fixtures.console_fixture import HOSTILE, PIN, ConsoleTest


@fixture.slow
class Values(ConsoleTest):
    def get(self, path):
        return api.operator(self.registrar).get(f"/v1/{path}")

    def test_a_note_is_not_for_the_subscriber(self):
        self.set_pin("12015550110", "1510")
        page = self.sign_in("1510", "numbers/+12015550110")
        page.press("More fields")
        page.fill(note=f"overdue {HOSTILE}", line_type="toll-free")
        self.screen("number-note", "except for the internal note", "Locality: Hackensack, NJ")
        page.press("Save 2 changes")
        page.sees("is saved")
        found = self.get("numbers/+12015550110")
        self.assertEqual((found["note"], found["line_type"]), (f"overdue {HOSTILE}", "toll-free"))
        page = self.visit("my-number")
        page.fill(number="201 555 0110", pin=PIN)
        page.press("Continue")
        page.sees("What is stored", "Line type")
        self.assertNotRegex(page.text(), "overdue|Internal note")

    def test_a_look_up_has_the_network_of_the_holder(self):
        page = self.sign_in("authority", "carriers?ocn=5678")
        page.fill(line_type="mobile", mcc="310", mnc="1")
        page.press("Save")
        page.sees("mnc: expected 2 to 3 digits")
        page.fill(mnc="012")
        page.press("Save")
        self.screen("carrier-network", "Saved.")
        self.registrar.ctl("port", "+12015550120", "--from", "1510", "--to", "5678")
        self.visit("?q=+12015550120".replace("+", "%2B"))
        self.screen("lookup-network", "Harbour Mobile", "Line type", "012", "Hackensack")
        self.sign_in("1510", "numbers/+12015550120")
        self.screen("number-network", "Line type: Mobile.", "MCC 310, MNC 012")
        page = self.sign_in("5678", "numbers/+12015550120")
        self.screen("number-line-type", "The carrier’s default")
        page.open("carrier")
        page.fill(line_type="")
        page.press("Save")
        page.sees("Saved.")
        self.assertEqual(
            [self.get("carriers/5678").get(name) for name in ("line_type", "mnc")], [None, "012"]
        )

    def test_an_entry_has_a_line_type(self):
        page = self.sign_in("1510", "routing")
        page.press("Add an entry")
        page.fill(prefix="+1 201 555 7")
        page.run("document.querySelector('dialog [name=line_type]').value = 'voip'")
        self.screen("routes-line-type", "Add an entry")
        page.press("Add entry")
        page.sees("Line type: voip")
        self.assertEqual(self.get("numbers/+12015557000")["line_type"], "voip")
