"""A clerk works on the page of one number."""

import pathlib

from fixtures import api, fixture, update_fixture as uf
from fixtures.console_fixture import PIN, ConsoleTest, name_of

POSITION = "document.querySelector('[name=coordinates]').value"
STORED = "JSON.stringify([{...sessionStorage}, {...localStorage}])"
LOC = "LOC 40 30 0 N 74 15 0 W 0m"


@fixture.slow
class NumberPage(ConsoleTest):
    def client(self, ocn):
        return api.Client(self.registrar, pathlib.Path(self.keys[ocn]).read_text(encoding="utf-8"))

    def position(self):
        return [float(one) for one in self.page.run(POSITION).split(",")]

    def reload(self):
        self.page.go(f"{self.registrar.url}/{self.page.run('location.hash')}")

    def test_every_carrier_sees_the_day_of_the_last_port(self):
        self.registrar.ctl(
            "import",
            "--take-over",
            self.file("port.csv", "number,ocn,since\n+12015559177,5678,2019-05-01\n"),
        )
        for ocn, words in ("1510", "Last ported on"), ("5678", "Yours since"):
            page = self.sign_in(ocn, "numbers/+12015559177")
            page.sees("History")
            self.assertRegex(page.text(), f"{words} [^.]*2019")

    def test_position_cannot_be_published(self):
        for name in name_of("12015550110"), name_of("1201555*"):
            done = self.registrar.ctl(
                "import", "--force", self.file("loc.zone", f"{name} 300 IN {LOC}\n"), expect=1
            )
            self.assertIn("write LOC at the whois name", done.stdout + done.stderr)
        self.assertEqual(
            uf.rcode_of(
                uf.nsupdate(
                    self.registrar,
                    [f"update add 0.1.1.0.5.5.5.1.0.2.1.w.{fixture.ZONE}. 300 {LOC}"],
                )
            ),
            "NOERROR",
        )
        self.assertEqual(self.answer("12015550110", "LOC"), "")
        path = "/v1/numbers/+12015550110"
        self.assertIn("coordinates", fixture.private(self.client("1510").get(path)))
        self.assertNotIn("coordinates", str(self.client("5678").get(path)))

    def test_click_or_keyboard_sets_the_position(self):
        page = self.sign_in("1510", "numbers/+12015550120")
        page.sees("Choose on a map")
        self.assertFalse(page.run("'L' in window || !!document.querySelector('.map').offsetHeight"))
        page.press("Choose on a map")
        page.until("the outline", "!!document.querySelector('.map .outline')")
        page.press("More fields")
        page.fill(coordinates="40, -74", contact="jo@home.example, +1 201 555-0199")
        page.draw()
        page.run("scrollTo(0, 0)")
        x, y = page.run(
            """(box => [box.x + box.width / 2, box.y + box.height / 2])(
            document.querySelector('.map').getBoundingClientRect())"""
        )
        for kind in "mousePressed", "mouseReleased":
            page.call(
                "Input.dispatchMouseEvent", type=kind, x=x - 57, y=y, button="left", clickCount=1
            )
        self.assertEqual([round(one) for one in self.position()], [40, -79])
        page.keys("ArrowRight")
        page.until("the map rests", "!document.querySelector('.leaflet-pan-anim')")
        page.keys("Enter")
        position = self.position()
        self.assertEqual([round(one) for one in position], [40, -72])
        self.screen("number-map", "It is not saved yet")
        page.press("Save 2 changes")
        page.sees(
            "Contact: (empty) → +12015550199, jo@home.example",
            f"Coordinates: (empty) → {position[0]}, {position[1]}",
        )
        saved = fixture.private(self.client("1510").get("/v1/numbers/+12015550120"))
        self.assertEqual(saved["coordinates"], position)
        self.assertCountEqual(saved["contact"], ["jo@home.example", "+12015550199"])

    def test_port_order_is_shown_while_it_is_open(self):
        order = self.client("5678").ok("POST", "/v1/ports", {"numbers": ["+12015550130"]})["id"]
        page = self.sign_in("1510", "numbers/+12015550130")
        self.screen("number-order", "A port to Harbour Mobile 5678 is waiting")
        self.assertEqual(
            page.run("document.querySelector('.open-order a').hash"), f"#/ports?id={order}"
        )
        self.client("5678").ok("POST", f"/v1/ports/{order}/cancel", {})
        self.reload()
        page.sees("canceled")
        self.assertNotIn("Open the port order", page.text())

    def test_edit_survives_and_still_notices_a_colleague(self):
        page = self.sign_in("1510", "numbers/+12015550140")
        page.fill(cnam="LATE")
        self.reload()
        page.sees("→ LATE")
        self.add(name_of("12015550140"), "cnam=FASTER", by="1510")
        self.sign_in("1510", "numbers/+12015550140")  # the cookie is gone
        page.press("Save 1 change")
        page.sees("Somebody else has changed this to “FASTER”")
        page.press("Save 1 change")
        page.sees("0140 is saved")
        self.assertNotIn("LATE", page.run(STORED))

    def test_edit_is_private(self):
        page = self.sign_in("1510", "numbers/+12015550150")
        page.fill(assignee="Unsent")
        page.press("Set PIN")
        page.fill(pin=PIN)
        self.assertIn("Unsent", page.run(STORED))
        self.assertNotIn(PIN, page.run(STORED))
        self.sign_in("authority", "numbers/+12015550150").sees("Held by")
        self.assertNotIn("Unsent", page.text() + page.run(STORED))
        page.fill(assignee="Unsent")
        page.press("Sign out")
        page.sees("Sign in")
        self.assertNotIn("Unsent", page.settled(STORED))
