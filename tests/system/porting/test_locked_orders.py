"""An approval opens a subscriber's lock only if the losing carrier knows of it, and says so."""

import itertools
import pathlib
import unittest

from fixtures import api, fixture

PIN = "tulip-49382177"


class LockedOrders(unittest.TestCase):
    count = itertools.count(12015550100)

    @classmethod
    def setUpClass(cls):
        cls.registrar = registrar = fixture.Registrar()
        registrar.init()
        registrar.start()
        cls.addClassCleanup(registrar.stop)
        registrar.hurry_hasher()
        cls.operator = api.operator(registrar)
        registrar.ctl("pool", "open", "+1201", "--consent-hours", 24)
        cls.dir = pathlib.Path(registrar.directory)
        cls.loser, cls.gainer = cls.key("api.L", "L", "all"), cls.key("api.G", "G", "all")
        cls.clerk = cls.key("clerk.L", "L", "port")

    @classmethod
    def key(cls, name, ocn, scope):
        words = "key", "add", name, "--role", "carrier", "--ocn", ocn, "--scope", scope
        key = cls.registrar.ctl(*words).stdout
        (cls.dir / name).write_text(key)
        return api.Client(cls.registrar, key)

    def setUp(self):
        self.free, self.locked = self.numbers = [f"+{next(self.count)}" for _ in range(2)]
        self.loser.ok("POST", "/v1/numbers", {"numbers": self.numbers, "pin": PIN})

    def subscriber(self, number):
        client = api.Client(self.registrar)
        token = client.ok("POST", "/v1/login", {"number": number, "pin": PIN})["token"]
        client.headers["Authorization"] = "Bearer " + token
        return client

    def lock(self):
        body = {"current_pin": PIN, "locks": {"port": True}}
        return self.loser.refusal("PATCH", f"/v1/numbers/{self.locked}", body)

    def order(self, **terms):
        order = self.gainer.ok("POST", "/v1/ports", {"numbers": self.numbers, **terms})
        return "/v1/ports/" + order["id"]

    def holders(self):
        return [self.operator.get(f"/v1/numbers/{n}")["carrier"]["ocn"] for n in self.numbers]

    def test_only_a_forced_approval_ports_a_locked_number(self):
        self.lock()
        order = self.order()
        for client, query in itertools.product(
            (self.clerk, self.loser, self.operator), ("", "?dry_run=true")
        ):
            got = client.call("POST", f"{order}/approve{query}", {})
            self.assertEqual(got.status, 409, got.body)
            self.assertEqual(
                (got.body["code"], got.body["number"], got.body["advice"]["parameter"]),
                ("locked", self.locked, "force"),
            )
        self.assertEqual(self.clerk.get(order)["state"], "pending")
        self.assertEqual(self.gainer.refusal("POST", order + "/approve?force=true", {})[0], 403)
        done = self.clerk.ok("POST", order + "/approve?force=true", {})
        self.assertEqual((done["state"], done.get("locked")), ("completed", None))
        self.assertEqual(self.holders(), ["G", "G"])
        self.assertTrue(self.gainer.get(f"/v1/numbers/{self.locked}")["locks"]["port"])

    def test_an_order_shows_its_locked_numbers_and_no_deadline(self):
        self.lock()
        order = self.order()
        for client in self.loser, self.gainer, self.operator, self.subscriber(self.locked):
            listed = client.get(f"/v1/ports?state=open&brief=true&number={self.locked[1:]}")
            for shown in client.get(order), *listed["items"]:
                self.assertEqual((shown["locked"], shown.get("consent_at")), ([self.locked], None))
        self.assertNotIn(self.locked, str(self.subscriber(self.free).get(order)))
        self.loser.ok("PATCH", f"/v1/numbers/{self.locked}", {"locks": {"port": False}})
        self.assertEqual({"locked", "consent_at"} & set(self.clerk.get(order)), {"consent_at"})
        self.assertEqual(self.clerk.ok("POST", order + "/approve", {})["state"], "completed")

    def test_a_lock_takes_its_number_out_of_an_approved_order(self):
        order = self.order(activation="manual")
        self.clerk.ok("POST", order + "/approve", {})
        self.lock()
        done = self.gainer.ok("POST", order + "/activate", {})
        self.assertEqual((self.holders(), done["removed"]), (["G", "L"], [self.locked]))

    def test_the_loser_cannot_end_its_approval_with_a_pin_of_its_own(self):
        order = self.order(activation="manual")
        self.clerk.ok("POST", order + "/approve", {})
        self.loser.ok("PATCH", f"/v1/numbers/{self.locked}", {"pin": PIN})
        self.assertEqual(self.lock(), (409, "order-state"))

    def test_commands_show_the_lock_and_name_the_option(self):
        def clerk(*words, expect=0):
            done = self.registrar.remote(self.dir / "clerk.L", "port", *words, expect=expect)
            return done.stdout + done.stderr

        self.lock()
        order = self.order(activation="manual").split("/")[-1]
        self.assertRegex(clerk("show", order), rf"Locked +\{self.locked}\n")
        self.assertRegex(clerk("list", self.free), rf"LOCKED\n.*and 1 more +- +\{self.locked}\n")
        self.assertRegex(clerk("approve", order, expect=1), "(?s)is locked.*use --force")
        self.assertIn("confirmed; 2 numbers, 1 locked", clerk("approve", order, "--force"))
        self.gainer.ok("POST", f"/v1/ports/{order}/activate", {})
        self.assertEqual(self.holders(), ["G", "G"])
