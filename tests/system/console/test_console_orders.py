"""What the console says of port orders is what the registrar does with them, for both carriers,
the authority and the subscriber."""

import csv
import os
import time

from console.test_console_refusals import LOSE_ANSWERS, NO_PAUSES
from fixtures import api, browser, fixture, hosts, update_fixture as uf
from fixtures.console_fixture import PIN, ConsoleTest
from porting.test_cancel_link import JO, tokens_of

ROUTE = "sip:{number}@next.example"
ROWS = """[...document.querySelectorAll('%s')]
    .map(row => row.innerText.replace(/\\s+/g, ' ').trim())"""
FILLED = """[...document.querySelectorAll('main :is(input, textarea)')]
    .filter(one => one.type != 'checkbox' && one.value).map(one => one.name)"""
IN_DIALOG = "document.querySelector('dialog').innerText.includes('%s')"


def after(seconds):
    return time.strftime("%FT%TZ", time.gmtime(time.time() + seconds))


@fixture.slow
class Orders(ConsoleTest):
    """First Mobile (1510) loses numbers to Next Telecom (5678). Each test has its own."""

    @classmethod
    def start(cls):
        registrar = fixture.Registrar()
        registrar.init("--country", "GB")
        cls.addClassCleanup(registrar.start().stop)
        return registrar

    @classmethod
    def setUpClass(cls):
        cls.registrar = cls.start()
        cls.registrar.hurry_hasher()
        cls.keys = {"authority": f"{cls.registrar.state}/authority.key"}
        cls.operator = api.operator(cls.registrar)
        for ocn, name in ("1510", "First Mobile"), ("5678", "Next Telecom"):
            cls.keys[ocn] = cls.add_key(f"admin.{ocn}")
            cls.operator.ok("PATCH", f"/v1/carriers/{ocn}", {"name": name})
        cls.loser, cls.gainer = (
            api.Client(cls.registrar, uf.Key.of_file(cls.keys[ocn])) for ocn in ("1510", "5678")
        )
        cls.registrar.ctl("pool", "open", "+44113497", "--digits", 12, "--consent-hours", 24)
        for block in "+44113496*", "+44113497*":
            cls.registrar.ctl("allocate", block, "--ocn", "1510", "--digits", 12)
        cls.page = browser.Page(time_zone="Asia/Tokyo")
        cls.addClassCleanup(cls.page.close)

    def tearDown(self):
        for order in self.operator.get("/v1/ports?state=open")["items"]:
            self.step(self.operator, order["id"], "cancel")
        super().tearDown()

    def assign(self, *numbers, **values):
        self.loser.ok("POST", "/v1/numbers", {"numbers": numbers, **values})

    def lock(self, number):
        body = {"current_pin": PIN, "locks": {"port": True}}
        self.loser.ok("PATCH", f"/v1/numbers/{number}", body)

    def order(self, *numbers, **terms):
        body = {"numbers": numbers, "set": {"route": ROUTE}, **terms}
        return self.gainer.ok("POST", "/v1/ports", body)["id"]

    def step(self, client, order, name, **body):
        client.ok("POST", f"/v1/ports/{order}/{name}", body)

    def rows(self, selector="tbody tr"):
        return self.page.run(ROWS % selector)

    def attention(self, key, digits):
        """The rows of the Overview's list that have these digits."""
        self.sign_in(key, "overview").until(
            "the list", "/Nothing needs/.test(main.innerText) || !!main.querySelector('.attention')"
        )
        return [row for row in self.rows(".attention li") if digits in row]

    def has_rows(self, rows, *patterns):
        self.assertEqual(len(rows), len(patterns), rows)
        for pattern in patterns:
            self.assertRegex("\n".join(rows), pattern)

    def lists_orders(self, *last_digits):
        self.page.until(
            f"the orders {last_digits}",
            f"""!document.querySelector('[inert]') && {ROWS % 'tbody a .tel'}
                .map(text => text.slice(-4)).sort().join() == '{",".join(last_digits)}'""",
        )

    def my_number(self, number):
        self.visit("my-number").fill(number=number, pin=PIN)
        self.page.press("Continue")
        return self.page

    def test_rejection_has_one_row_until_it_is_settled(self):
        for numbers in "+441134960300", "+441134960400..+441134960699":
            self.step(self.loser, self.order(numbers), "reject", reason="data-mismatch")
        both = "Port rejected .* 0300 from First Mobile", "0400 and 299 more .* data do not match"
        self.has_rows(self.attention("5678", "496 0"), *both)
        self.step(self.loser, self.order("+441134960300"), "approve")
        self.assertIn("ocn=5678", self.answer("441134960300"))
        self.has_rows(self.attention("5678", "496 0"), both[1])

    def test_gainer_learns_what_the_subscriber_has_stopped(self):
        numbers = [f"+44113496100{i}" for i in range(4)]
        self.assign(numbers[0], contact=[JO])
        self.assign(numbers[1], numbers[3], pin=PIN)
        linked = self.order(numbers[0], due=after(86400))
        page = self.visit("cancel/" + tokens_of(self.registrar, linked)[JO])
        page.press("Cancel the port")
        page.sees("The port is canceled", "The subscriber stopped it")
        for some in numbers[1:2], numbers[2:]:
            self.step(self.loser, self.order(*some, due=after(86400)), "approve")
            self.lock(some[-1])
        for key in "1510", "5678":
            self.has_rows(
                self.attention(key, "496 100"),
                "Port stopped .* 1000 .* The subscriber stopped it",
                "Port stopped .* 1001 .* A number was locked",
                "Port stopped .* 1003 .* A number was locked or frozen. Only these left",
            )
        page.open("ports?state=closed&q=4961000")
        page.sees("Canceled The subscriber stopped it")

    def test_overdue_and_ready_orders_are_marked_counted_filtered_and_exported(self):
        late = self.order("+441134962000", due=after(2), reference="=1+1")
        self.step(self.loser, self.order("+441134962001", activation="manual"), "approve")
        self.order("+441134962002", due=after(86400))
        fixture.until("it is overdue", lambda: self.gainer.get(f"/v1/ports/{late}").get("overdue"))
        page = self.page
        for key in "5678", "1510", "authority":
            rows = [row for row in self.attention(key, "496 200") if "request" not in row]
            self.has_rows(rows, "Overdue .* 2000 .* Was due on", "Ready to activate .* 2001")
            if key == "authority":
                self.screen("attention", "from First Mobile to Next Telecom")
            page.open("ports")
            self.lists_orders("2000", "2001", "2002")
            self.has_rows([row for row in self.rows() if "Overdue" in row], "2000")
            if key == "1510":
                self.screen("orders-marked", "Needs your answer Overdue", "Once activated")
            page.press("1 order is ready to activate")
            self.lists_orders("2001")
            page.fill(state="overdue")
            self.lists_orders("2000")
        page.press("Export")
        with open(page.saved("open-orders.csv"), encoding="utf-8-sig") as file:
            (row,) = csv.DictReader(file)
        self.assertEqual((row["id"], row["reference"]), (late, "'=1+1"))

    def test_locked_number_has_no_deadline(self):
        number = "+441134970100"
        self.assign(number, pin=PIN, contact=[JO])
        self.lock(number)
        order = self.order(number)
        token = tokens_of(self.registrar, order)[JO]
        self.order("+441134970101")
        for key in "5678", "1510":
            self.has_rows(self.attention(key, "497 0100"), "Locked number .* needs an approval")
        self.page.sees("0101 Counts as approved on")
        self.page.open(f"ports?id={order}")
        self.page.sees("silence cannot confirm a locked number")
        self.visit(f"cancel/{token}").sees("It moves only if your carrier approves")
        self.my_number(number).sees("It moves only if your carrier approves")

    def test_check_promises_no_more_than_a_pin_can_do(self):
        self.assign("+441134967000", "+441134967100", pin=PIN)
        self.lock("+441134967100")
        page = self.sign_in("5678", "ports?view=new")
        page.fill(lines="0113 496 7100", secret=PIN)
        page.press("Check numbers")
        page.sees("0 can be ported, 1 not", "A PIN cannot port a locked number")
        page.fill(lines="0113 496 7100", secret="")
        page.press("Check numbers")
        page.sees("1 can be ported", "The carrier is asked", "The subscriber has locked")
        # The page says the same of a PIN that fits one number as of one that fits none.
        for pin in PIN, PIN[::-1]:
            page.fill(lines="0113 496 7000..0113 496 7009", secret=pin)
            page.press("Check numbers")
            page.sees("if the PIN or code is accepted", "Each of these numbers must have this PIN")
            page.fill(route=ROUTE)
            page.press("Place 1 order")
            page.sees("0 orders placed", "At least one of these numbers does not have this PIN")

    def test_check_tells_the_authority_of_a_rival_order_and_of_two_holders(self):
        self.registrar.ctl("carrier", "add", "9000")
        self.assign("+441134967300", "+441134967301", "+441134967302")
        rival = self.order("+441134967301")
        self.step(self.loser, self.order("+441134967302"), "approve")
        page = self.sign_in("authority", "ports?view=new")
        page.fill(lines="0113 496 7300..0113 496 7302", carrier="9000")
        page.press("Check numbers")
        page.sees("0 can be ported, 3 not", "more than one holder")
        page.fill(lines="0113 496 7300..0113 496 7301")
        page.press("Check numbers")
        page.sees("2 can be ported", "takes it out of an open port order of 5678")
        self.assertEqual(self.operator.get(f"/v1/ports/{rival}")["state"], "pending")

    def test_subscriber_writes_a_contact_as_it_is_dialed(self):
        number = "+441134967200"
        self.assign(number)
        page = self.sign_in("1510", f"numbers/{number}")
        page.press("Set PIN")
        page.fill(pin=PIN)
        page.press("Set PIN")
        page.sees("The PIN is set. Give it")
        self.visit("my-number").sees("A port ends your sign-in")
        self.my_number(number).press("Change contact")
        page.fill(contact=f"020 7946 0123\njo at home\n{JO}")
        page.press("Change contact")
        page.sees("“jo at home” was not recognized")
        page.fill(contact=f"020 7946 0123\n+44 7700 900123\n{JO}")
        page.press("Change contact")
        page.sees("The contact is changed")
        stored = self.loser.get(f"/v1/numbers/{number}")["contact"]
        self.assertCountEqual(stored, ["+442079460123", "+447700900123", JO])

    def test_late_clerk_learns_of_an_outage_and_who_has_answered(self):
        order = self.order("+441134967300", due=after(86400))
        page = self.sign_in("1510", f"ports?id={order}")
        page.press("Reject")
        page.fill(reason="other")
        self.step(self.operator, order, "approve")
        # The first attempt gets no answer, and the second waits until the test lets it go.
        page.run(
            """const gate = new Promise(open => (window.openGate = open));
            let n = 0;
            window.fetch = (real => (url, options) => {
                if (!url.includes('/reject')) return real(url, options);
                return n++ ? gate.then(() => real(url, options)) : Promise.reject();
            })(fetch)"""
        )
        page.press("Reject")
        page.sees("The registrar does not answer. The work resumes by itself.")
        page.run("openGate()")
        page.sees("The order is confirmed already. Confirmed by ")
        self.sign_in("5678", "ports").sees("Not given After the port: sip:")
        outlook = """import('/console/ports/orders.js').then(
            ({ outlookOf }) => outlookOf({ next: { event: 'port', at: '%s' } }).textContent)"""
        self.assertIn("Ports in 1 minute", page.run(outlook % after(10)))

    def test_claimant_is_not_taken_for_the_subscriber(self):
        self.assign("+441134968000..+441134968002", assignee="Bakery", zip="LS1 4AP")
        order = self.order("+441134968000", claimant={"name": "Impostor"})
        self.order("+441134968001", claimant={"name": "Bakery", "zip": "M1 1AA"})
        self.order("+441134968002", claimant={"name": "BAKERY"})
        page = self.sign_in("1510", "ports")
        page.sees("Bakery Claimant: Impostor")
        page.run("document.querySelectorAll('tbody [type=checkbox]').forEach(one => one.click())")
        page.press("Approve (3)")
        page.sees("Approve 3 orders?")
        self.has_rows(self.rows("dialog .objections p"), "8000: .* name", "8001: .* postal code")
        self.screen("approve-mismatch")
        page.press("Back")
        self.step(self.loser, order, "reject", reason="data-mismatch")
        page.open("ports?state=closed&q=bakery")
        page.sees("Bakery (at present) Claimant: Impostor")

    def test_subscriber_learns_that_a_lock_does_not_stop_an_approved_port(self):
        number = "+441134968100"
        self.assign(number, pin=PIN)
        self.lock(number)
        self.step(self.loser, self.order(number, due=after(86400)), "approve?force=true")
        page = self.my_number(number)
        page.sees("It moves on", "The lock does not stop this port", "You cannot get a code here")
        self.assertNotIn("not possible", page.text())

    def test_both_sides_learn_that_an_order_goes_on_for_other_numbers(self):
        self.assign("+441134968200", contact=[JO])
        order = self.order("+441134968200", "+441134968201")
        page = self.visit("cancel/" + tokens_of(self.registrar, order)[JO])
        page.press("Cancel the port")
        page.sees("The port is canceled", "If the order has other numbers of yours")
        self.has_rows(
            self.attention("1510", "496 820"),
            "8201 No longer in this order: .* 8200. The subscriber stopped it",
        )

    def test_order_that_is_held_after_an_outage_says_so(self):
        self.registrar = registrar = self.start()
        self.keys = {"authority": f"{registrar.state}/authority.key"}
        number = "+441134968300"
        for ocn in "1510", "5678":
            registrar.ctl("key", "add", f"k.{ocn}", "--role", "carrier", "--ocn", ocn)
        registrar.ctl("allocate", number, "--ocn", "1510")
        operator = api.operator(registrar)
        operator.ok("PATCH", f"/v1/numbers/{number}", {"pin": PIN})
        terms = {"numbers": [number], "from": "1510", "to": "5678", "due": after(3600)}
        operator.ok("POST", "/v1/ports", terms)
        registrar.stop()
        registrar.child = fixture.spawn(
            [fixture.program("e164d"), "--config", registrar.config],
            registrar.log,
            env={**os.environ, **hosts.Clock(86400).env},
        )
        registrar.ctl("wait")
        held = "Held after an outage until"
        self.has_rows(self.attention("authority", "8300"), f"Overdue .* {held} .* Was due on")
        self.page.open("ports")
        self.page.sees("1 order is overdue", f"Confirmed Overdue {held}")
        self.my_number(number).sees("It can move at any moment from")

    def test_own_key_of_the_authority_expires(self):
        body = {"name": "official", "role": "authority", "expires": after(2 * 86400)}
        key = self.operator.ok("POST", "/v1/keys", body)
        text = 'key "official." { algorithm %(algorithm)s; secret "%(secret)s"; };' % key
        self.has_rows(self.attention(self.file("own.key", text), "official"), "Key expires")

    def test_cancel_link_of_a_rejected_order_says_so(self):
        self.assign("+441134963000", contact=[JO])
        order = self.order("+441134963000")
        token = tokens_of(self.registrar, order)[JO]
        self.step(self.loser, order, "reject", reason="suspected-fraud")
        page = self.visit(f"cancel/{token}")
        page.sees("The port was rejected. Fraud is suspected.")
        page.fill(language="fr")
        page.sees("La portabilité a été refusée")
        page.fill(language="de")
        self.screen("cancel-rejected-de", "Die Portierung wurde abgelehnt. Betrugsverdacht.")

    def test_subscriber_gets_the_real_reason_in_plain_words(self):
        number = "+441134963100"
        self.assign(number)
        order = self.order(number)
        page = self.page
        self.loser.ok("PATCH", f"/v1/numbers/{number}", {"pin": PIN})
        api.Client(self.registrar).refusal(
            "POST", "/v1/login", {"number": number, "pin": PIN[::-1]}
        )
        self.my_number(number).sees("Your PIN was issued after this order", "wrong PIN")
        self.assertNotIn("Cancel the port", page.text())
        page.press("Get a code")
        page.fill(carrier="nowhere")
        page.press("Get the code")
        page.sees("No carrier has this name")
        self.assertNotRegex(page.text(), r"\b(keys?|OCN)\b")
        page.press("Cancel")
        page.fill(language="de")
        page.sees("Ihre PIN wurde erst nach diesem Auftrag vergeben")
        page.press("Nummer schützen", "Schützen")
        page.until("the reason", IN_DIALOG % "erst nach diesem Auftrag")
        self.assertNotIn("auch eine Portierung stoppen", page.text())
        page.press("Abbrechen")
        page.fill(language="fr")
        self.screen("my-number-late-pin-fr", "Votre code PIN a été attribué après cette demande")
        self.assertEqual(self.gainer.get(f"/v1/ports/{order}")["state"], "pending")

    def test_refusal_of_a_cancellation_is_translated(self):
        number = "+441134963200"
        self.assign(number, pin=PIN)
        order = self.order(number)
        page = self.my_number(number)
        page.sees("Next Telecom has asked")
        page.fill(language="de")
        page.press("Portierung stornieren")
        # While the subscriber thinks it over, the carrier issues the PIN anew.
        self.loser.ok("PATCH", f"/v1/numbers/{number}", {"pin": PIN})
        login = f"{{ number: '{number}', pin: '{PIN}' }}"
        page.run(f"import('/console/base/api.js').then(api => api.post('login', {login}))")
        page.press("Portierung stornieren")
        page.until("the reason", IN_DIALOG % "erst nach diesem Auftrag")
        self.assertEqual(self.gainer.get(f"/v1/ports/{order}")["state"], "pending")

    def test_next_order_has_nothing_of_the_last_subscriber(self):
        page = self.sign_in("5678", "ports?view=new")
        for number, leaves in ("0113 496 4000", True), ("0113 496 4001", False):
            page.fill(lines=f"{number}\n0113 496")
            page.press("Check numbers")
            page.fill(assignee="Acme Ltd", account="A-1", route=ROUTE, contact=JO)
            page.press("Place 1 order")
            page.sees("1 order placed", "These are left out")
            if leaves:
                page.press("Ports", "New port order")
                page.sees("Check numbers")
                self.assertEqual((page.run(FILLED), self.rows()), ([], []))
        page.fill(lines="0113 496 4001\n0113 496 4002")
        page.press("Check numbers")
        self.screen("order-form", "Place 1 order", "compares it with its records")
        self.assertIn("account", page.run(FILLED))
        page.fill(lines="0113 496 4010")
        page.press("Check numbers")
        self.screen("order-same-subscriber", "details that you entered for other numbers")
        page.press("Keep the details")
        page.sees("4010", "Place 1 order")
        self.assertIn("account", page.run(FILLED))
        # These details were never sent.
        page.fill(lines="0113 496 4011")
        page.press("Check numbers", "Empty the form")
        page.sees("4011", "Place 1 order")
        self.assertEqual(page.run(FILLED), ["lines"])
        # The one field has named the subscriber to both carriers.
        (order,) = self.operator.get("/v1/ports?state=open&number=441134964000")["items"]
        self.assertEqual(order["claimant"], {"name": "Acme Ltd", "account": "A-1"})
        self.assertEqual(order["values"][0]["assignee"], "Acme Ltd")

    def test_an_unanswered_order_is_not_called_unplaced_and_an_old_pin_goes(self):
        page = self.sign_in("5678", "ports?view=new")
        page.fill(lines="0113 496 4100", secret="tulip-49382177")
        page.press("Check numbers")
        page.fill(route=ROUTE)
        page.press("Place 1 order")
        page.sees("The PIN is wrong")
        page.fill(lines="0113 496 4101")
        page.press("Check numbers", "Empty the form")
        page.sees("4101", "The carrier is asked", "Place 1 order")
        self.assertNotIn("secret", page.run(FILLED))
        page.fill(route=ROUTE)
        page.run(LOSE_ANSWERS % 10**6 + ";" + NO_PAUSES)
        page.press("Place 1 order")
        page.sees("It is not known whether")
        page.press("Stop")
        page.sees("Not every order was answered", "These may be left out")
        self.assertEqual(len(self.operator.get("/v1/ports?number=441134964101")["items"]), 1)

    def test_an_approval_does_not_spend_the_order_of_a_frozen_number(self):
        self.assign("+441134964200", assignee="Ann")
        order = self.order("+441134964200")
        self.registrar.ctl("set", "+441134964200", "frozen=yes")
        page = self.sign_in("authority", f"ports?id={order}")
        page.press("Approve")
        page.sees("Approve 1 order?")
        page.press("Approve")
        page.sees("The order stays open", "locked or frozen")
        self.assertEqual(self.operator.get(f"/v1/ports/{order}")["state"], "pending")

    def test_the_loser_is_offered_no_undo_of_a_port(self):
        self.assign("+441134964300", assignee="Ann")
        self.step(self.loser, self.order("+441134964300"), "approve")
        self.sign_in("1510", "changes?q=%2B441134964300").sees("Ported from")
        (row,) = (row for row in self.rows() if "Ported from" in row)
        self.assertNotIn("Undo", row)

    def test_order_shows_ranges_and_compares_all_numbers(self):
        self.assign("+441134965000..+441134965028", assignee="Acme Ltd")
        self.assign("+441134965029", assignee="Somebody Else")
        order = self.order("+441134965000..+441134965029", claimant={"name": "ACME Ltd."})
        self.sign_in("1510", f"ports?id={order}")
        self.screen("order-ranges", "Subscriber on record")
        self.has_rows(
            self.rows(),
            r"Acme Ltd Not recorded \+44 113 496 5000\.\.\+44 113 496 5028 29",
            "Somebody Else Differs from the request .* 5029 1",
            r"5000\.\.\+44 113 496 5029 30",
        )

    def test_search_takes_digits_and_postpone_speaks_local_time(self):
        day, earlier = after(5 * 86400)[:10], after(3 * 86400)[:10]
        self.order("+441134966000..+441134966029", reference="90817")
        order = self.order("+441134966100", due=f"{day}T03:00:00Z")
        page = self.sign_in("5678", "ports")
        for text, found in (
            ("90817", "6000"),
            ("6100", "6100"),
            ("6017", "6000"),
            ("0113 496 6100", "6100"),
            ("0113 496 6020..0113 496 6050", "6000"),
        ):
            page.fill(q=text)
            self.lists_orders(found)
        page.open(f"ports?id={order}")
        page.press("Postpone")
        page.sees("due at present on", "12:00 GMT+9")
        page.fill(due=f"{earlier}T12:00")
        page.press("Postpone")
        page.has_focus("[name=due][aria-invalid=true]")
        self.screen("postpone-refused")
        self.assertRegex("".join(self.rows("dialog .wrong")), r"12:00 GMT\+9")

    def test_lone_carrier_turns_outside_ports_on_and_gets_no_old_undo(self):
        self.registrar = self.start()
        self.keys = {"authority": f"{self.registrar.state}/authority.key"}
        words = "key", "add", "jo", "--role", "carrier", "--ocn", "1510", "--scope", "all"
        clerk = self.file("jo.key", self.registrar.ctl(*words).stdout)
        self.registrar.ctl("allocate", "+441134960100", "--ocn", "1510")
        setting = "Let the carrier record ports to and from carriers outside this registry"
        page = self.sign_in(clerk, "numbers/+441134960100")
        page.press("Port out")
        page.sees(setting)
        page.press("Close", "Ports", "Port in")
        self.screen("port-in-switch", setting)
        page.press("Sign in with the authority’s key")
        page.choose_file(self.keys["authority"])
        page.sees("Check numbers", setting)
        page.tick("outside_ports")
        page.sees("The setting is on")

        self.sign_in(clerk, "ports?view=new").fill(lines="0161 496 0100..0161 496 0109")
        page.press("Check numbers")
        page.fill(route=ROUTE)
        page.press("Place 1 order")
        page.sees("Completed", "Undo")
        page.press("Ports", "Port in")
        page.sees("Check numbers")
        self.assertNotIn("Undo", page.text())
        self.assertIn("next.example", self.answer("441614960109", "NAPTR"))
