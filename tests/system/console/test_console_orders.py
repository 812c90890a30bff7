"""What the console says of port orders is what the registrar does with them, for both carriers,
the authority and the subscriber."""

from fixtures import api, browser, fixture, update_fixture as uf
from fixtures.console_fixture import ConsoleTest
from porting.test_cancel_link import JO

ROUTE = "sip:{number}@next.example"
ROWS = """[...document.querySelectorAll('%s')]
    .map(row => row.innerText.replace(/\\s+/g, ' ').trim())"""
FILLED = """[...document.querySelectorAll('main :is(input, textarea)')]
    .filter(one => one.type != 'checkbox' && one.value).map(one => one.name)"""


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

    def step(self, client, order, name, **body):
        client.ok("POST", f"/v1/ports/{order}/{name}", body)

    def rows(self, selector="tbody tr"):
        return self.page.run(ROWS % selector)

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
        page.sees("Place 1 order")
        self.assertEqual(page.run(FILLED), ["lines"])
        # The one field has named the subscriber to both carriers.
        (order,) = self.operator.get("/v1/ports?state=open&number=441134964000")["items"]
        self.assertEqual(order["claimant"], {"name": "Acme Ltd", "account": "A-1"})
        self.assertEqual(order["values"][0]["assignee"], "Acme Ltd")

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
