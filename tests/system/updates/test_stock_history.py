"""Labels, suspensions and reservations in the history and in an undo. Only their holder, the
authority and readers see them there."""

import itertools
import json
import unittest

from fixtures import api, fixture

PIN = "tulip-49382177"
OLD, NEW, BARRED = (f"sip:{{number}}@{host}.example" for host in ("old", "new", "barred"))
PRIVATE = "my-|C12|Acme|suspended|reserved.for|Q-1"


class History(unittest.TestCase):
    """A holds the block, and B gains numbers."""

    @classmethod
    def setUpClass(cls):
        cls.registrar = registrar = fixture.Registrar()
        registrar.init()
        registrar.start()
        cls.addClassCleanup(registrar.stop)
        cls.ctl = registrar.ctl
        cls.a, cls.b = map(cls.carrier, "AB")
        cls.operator = api.operator(registrar)
        cls.ctl("allocate", "+1201555*", "+1201556*", "--ocn", "A", "--digits", 11)
        cls.serial = itertools.count(12015551000)

    @classmethod
    def carrier(cls, ocn, name="api"):
        words = "key", "add", f"{name}.{ocn.lower()}", "--role", "carrier", "--ocn", ocn
        return api.Client(cls.registrar, cls.ctl(*words).stdout)

    def set(self, number, values, client=None):
        body = {"numbers": [number], **values}
        return (client or self.a).ok("PATCH", "/v1/numbers", body)["action_id"]

    def assigned(self):
        number = f"+{next(self.serial)}"
        self.set(number, {"route": OLD, "pin": PIN, "my-account": "C12"})
        return number

    def changes(self, action):
        (event,) = self.a.get(f"/v1/events?action_id={action}")["items"]
        return event["changes"]

    def values(self, number, *names):
        found = self.operator.get(f"/v1/numbers/{number}")
        return [found.get(name) for name in names]

    def assert_resumes_to(self, number, route):
        self.set(number, {"suspended": None})
        self.assertEqual(self.values(number, "uri"), [route.format(number=number)])

    def history(self, client, number):
        """All that a client can learn of a number's past, as text."""
        quoted = number.replace("+", "%2B")
        paths = (
            "/v1/events?limit=1000",
            f"/v1/events?number={quoted}",
            f"/v1/changes?number={quoted}",
            f"/v1/numbers/{number}?at=2099-01-01",
        )
        return json.dumps(
            [
                client.call("GET", path, None, {"Accept": accept}).body
                for path in paths
                for accept in ("*/*", "text/csv")
            ]
        )

    def test_the_holder_sees_old_and_new_values(self):
        number, free = self.assigned(), "+12015552000"
        for target, values, expected in (
            (number, {"my-account": "C13"}, {"my-account": ["C12", "C13"]}),
            ("+12015552*", {"my-supplier": "Acme"}, {"my-supplier": [None, "Acme"]}),
            (free, {"reserved_for": "Q-1"}, {"reserved_for": [None, "Q-1"]}),
            (number, {"suspended": BARRED}, {"suspended": [None, BARRED]}),
            (number, {"route": NEW}, {"route": [OLD, NEW]}),
            (number, {"suspended": "yes"}, {"suspended": [BARRED, "yes"]}),
            (number, {"suspended": None}, {"suspended": ["yes", None]}),
        ):
            self.assertEqual(self.changes(self.set(target, values)), expected)

    def test_an_audit_shows_parked_routes_as_records(self):
        number = self.assigned()
        self.set(number, {"suspended": "yes"})
        self.set(number, {"route": NEW})
        last = self.operator.get(f"/v1/changes?number=%2B{number[1:]}")["items"][-1]
        whois = [name for name in last["names"] if name.get("part") == "whois data"]
        self.assertEqual([[record["type"] for record in one["added"]] for one in whois], [[35]])

    def test_the_subscriber_and_the_next_carrier_see_not_even_their_names(self):
        number = self.assigned()
        self.set(number, {"my-account": "C12b", "cnam": "ANN"})
        self.set(number, {"my-ticket": "C12c"})
        self.set(number, {"suspended": BARRED})
        public = api.Client(self.registrar)
        token = public.ok("POST", "/v1/login", {"number": number, "pin": PIN})["token"]
        subscriber = api.Client(self.registrar, headers={"Authorization": f"Bearer {token}"})
        events = subscriber.get("/v1/events?type=changed")["items"]
        self.assertEqual([event["what"] for event in events], [["cnam"]])
        self.assertRegex(self.history(self.a, number), PRIVATE)
        for client in subscriber, public:
            self.assertNotRegex(self.history(client, number), PRIVATE)
        self.b.ok("POST", "/v1/ports", {"numbers": [number], "pin": PIN})
        self.assertNotRegex(self.history(self.b, number), PRIVATE)

        self.ctl("undo", number)
        self.assertEqual(self.values(number, "my-ticket", "suspended"), ["C12c", BARRED])
        self.assert_resumes_to(number, OLD)
        self.assertNotRegex(self.history(self.b, number), PRIVATE)

    def test_the_next_holder_of_a_block_sees_nothing_of_the_private_table(self):
        self.set("+1201556*", {"my-supplier": "Acme"})
        self.set("+12015560000", {"reserved_for": "Q-1"})
        self.ctl("transfer", "+1201556*", "--from", "A", "--to", "B")
        self.assertNotRegex(self.history(self.b, "+12015560000"), PRIVATE)

    def test_an_undo_leaves_later_labels_and_a_later_suspension(self):
        number = self.assigned()
        action = self.set(number, {"route": NEW})
        self.set(number, {"my-ticket": "T-1", "suspended": BARRED})
        self.ctl("undo", action)
        self.assertEqual(
            self.values(number, "my-ticket", "uri"), ["T-1", BARRED.format(number=number)]
        )
        self.assert_resumes_to(number, OLD)

    def test_the_undo_of_an_import_brings_labels_back(self):
        number = self.assigned()
        self.set("+12015553*", {"my-supplier": "Acme"})
        rows = f"number,ocn,my-account,my-supplier\n{number},A,WRONG,\n+12015553*,A,,WRONG\n"
        action = self.operator.load("", rows)[-1]["action_id"]
        self.assertEqual(self.values("+12015553000", "my-supplier"), ["WRONG"])
        self.set(number, {"note": "later"})
        self.ctl("undo", action)
        self.assertEqual(self.values(number, "my-account", "note"), ["C12", "later"])
        self.assertEqual(self.values("+12015553000", "my-supplier"), ["Acme"])

    def test_an_undo_by_key_shows_and_reverts_them(self):
        served, barred, free = self.assigned(), self.assigned(), "+12015554000"
        self.set(barred, {"suspended": "yes"})
        self.set("+12015554*", {"my-supplier": "Acme"})
        self.set(free, {"reserved_for": "Q-1"})
        thief = self.carrier("A", "stolen")
        self.set(served, {"suspended": "yes", "my-account": None}, thief)
        self.set(barred, {"route": NEW}, thief)
        self.set("+12015554*", {"my-supplier": None}, thief)
        self.set(free, {"reserved_for": None}, thief)
        self.ctl("key", "revoke", "stolen.a")
        body = {"key": "stolen.a", "since": "2020-01-01T00:00:00Z"}
        plan = self.operator.ok("POST", "/v1/undo", body)
        self.assertEqual(
            [(line["changes"], line.get("flags")) for line in plan if "changes" in line],
            [
                ({"suspended": ["yes", None], "my-account": [None, "C12"]}, None),
                ({"route": [NEW, OLD]}, None),
                ({"my-supplier": [None, "Acme"]}, None),
                ({"reserved_for": [None, "Q-1"]}, None),
            ],
        )
        done = self.operator.ok("POST", "/v1/undo", {**body, "confirm": plan[-1]["plan_id"]})
        self.assertTrue(done[-1]["ok"], done)
        self.assertEqual(
            self.values(served, "uri", "my-account"), [OLD.format(number=served), "C12"]
        )
        self.assertEqual(self.values(barred, "uri", "suspended"), [None, "yes"])
        self.assert_resumes_to(barred, OLD)
        self.assertEqual(self.values(free, "my-supplier", "reserved_for"), ["Acme", "Q-1"])
