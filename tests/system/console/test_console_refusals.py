"""The registrar reads what people type, and its refusals say what is true: who holds a number,
what became of a change, and times in the reader's zone."""

import json

from fixtures import api, cluster_fixture, fixture
from fixtures import update_fixture as uf
from fixtures.console_fixture import PIN, ConsoleTest

ROUTE = "sip:{number}@gw.example"
PLAN = f"""number,ocn,digits,route
+1201555*,1510,11,{ROUTE}
+1609555*,5678,11,{ROUTE}
+442079460*,1510,12,{ROUTE}
"""
NOTHING = "nothing was changed"
UNKNOWN = "It is not known whether the change was made"
# Makes a change as the pages do, and gives the sentence of its refusal or "done".
CHANGE = """import('/console/base/api.js')
    .then(api => api.change(%s, %s, %s)).then(() => 'done', problem => problem.message)"""
# The next `lost` changes reach the registrar, but their answers do not reach the page.
LOSE_ANSWERS = """window.lost = %d;
    window.fetch = (real => async (url, options) => {
        const response = await real(url, options);
        if (options?.headers['Idempotency-Key'] && lost-- > 0) throw new TypeError();
        return response;
    })(fetch)"""
NO_PAUSES = (
    """window.setTimeout = (real => (act, ms) => real(act, ms < 5000 ? 0 : ms))(setTimeout)"""
)


@fixture.slow
class Refusals(ConsoleTest):
    make_cluster = cluster_fixture.Cluster

    @classmethod
    def fill_registry(cls):
        for ocn, name in ("1510", "First Telephone"), ("5678", "Harbour Mobile"):
            cls.registrar.ctl("carrier", "add", ocn, f"name={name}")
            cls.keys[ocn] = cls.add_key(f"admin.{ocn}")
        cls.registrar.ctl("import", cls.file("plan.csv", PLAN))
        cls.registrar.ctl("pool", "open", "+1201", "--digits", "11")

    def client(self, key="authority", registrar=None):
        return api.Client(registrar or self.registrar, uf.Key.of_file(self.keys[key]))

    def change(self, method, path, body):
        return self.page.run(CHANGE % tuple(json.dumps(one) for one in (method, path, body)))

    def carriers(self):
        return {one["ocn"]: one["name"] for one in self.client().get("/v1/carriers")["items"]}

    def test_refusal_to_allocate_names_the_holder(self):
        self.client("1510").ok("POST", "/v1/numbers", {"numbers": ["+12015550001"]})
        self.client("1510").ok("POST", "/v1/numbers", {"numbers": ["+12017770001"]})
        for key, number in [
            ("authority", "+1201555*"),
            ("authority", "+12015551*"),
            ("authority", "+12015550001"),
            ("5678", "+12015550001"),
            ("5678", "+12015550002"),
            ("5678", "+12017770*"),
        ]:
            with self.subTest(key=key, number=number):
                body = {"numbers": [number], "carrier": "5678"}
                refusal = self.client(key).call("POST", "/v1/numbers", body).body
                self.assertIn("First Telephone (1510) holds", refusal["detail"])

    def test_two_carriers_cannot_share_a_name(self):
        page = self.sign_in("authority", "carriers")
        page.press("Add a carrier")
        page.fill(ocn="7001", name="FIRST  tele phone")
        page.press("Add and create its first key")
        page.sees("Carrier 1510 already has the name")
        page.has_focus("[name=name][aria-invalid=true]")
        self.assertNotIn("7001", self.carriers())
        client = self.client()
        renamed = client.refusal("PATCH", "/v1/carriers/5678", {"name": "First Telephone"})
        self.assertEqual(renamed, (409, "in-use"))
        # A regulator's file may list one company twice, and such carriers can still be edited.
        twins = "number,ocn,carrier,digits\n+1301555*,7002,Twin,11\n+1302555*,7003,Twin,11\n"
        self.registrar.ctl("import", self.file("twins.csv", twins))
        self.assertEqual([self.carriers()[ocn] for ocn in ("7002", "7003")], ["Twin", "Twin"])
        client.ok("PATCH", "/v1/carriers/7003", {"name": "TWIN", "contact": ["noc@twin.example"]})

    def test_carrier_added_by_mistake_is_removed_with_its_keys(self):
        client = self.client()
        client.ok("POST", "/v1/carriers/7010", {"name": "Mistake"})
        self.keys["7010"] = self.add_key("admin.7010")
        own = self.client("7010")
        own.ok("POST", "/v1/keys", {"name": "clerk.7010", "scope": "read"})
        given = client.ok("POST", "/v1/numbers", {"numbers": ["+1303555*"], "carrier": "7010"})
        self.assertEqual(client.refusal("DELETE", "/v1/carriers/7010?force=true"), (409, "in-use"))
        self.registrar.ctl("undo", given["action_id"])
        self.assertEqual(client.refusal("DELETE", "/v1/carriers/7010"), (409, "in-use"))
        client.ok("DELETE", "/v1/carriers/7010?force=true&dry_run=true")
        own.get("/v1/login")
        client.ok("DELETE", "/v1/carriers/7010?force=true")
        self.assertNotIn("7010", self.carriers())
        self.assertEqual(own.call("GET", "/v1/login").status, 401)
        client.ok("POST", "/v1/carriers/7011", {"name": "Mistake"})

    def test_prefixes_in_national_form(self):
        client = self.client()
        for country, text, prefix in ("US", "(201)%20555", "+1201555"), ("GB", "020", "+4420"):
            parsed = client.get(f"/v1/parse?country={country}&text={text}*")
            self.assertEqual(parsed["numbers"], [f"{prefix}*"])
            for route in "numbers", "routes", "reports/utilization":
                items = client.get(f"/v1/{route}?prefix={prefix.replace('+', '%2B')}")["items"]
                self.assertTrue(items)
                national = client.get(f"/v1/{route}?country={country}&prefix={text}")
                self.assertEqual(national["items"], items)
        # The registry has +44 20 7946 0*, so this need not mean the area code 442.
        self.assertEqual(client.refusal("GET", "/v1/parse?text=442079460*"), (400, "not-a-number"))
        self.assertEqual(client.ok("PATCH", "/v1/pools/646", {"open": True})["prefix"], "+1646")

    def test_pasted_list(self):
        lines = [
            "+12015550100 room 12",
            "+12015550110\tto\t+12015550112",
            "+44 20 7946 0100-0199",
            "+12015550120\tAcme\t+12015550122",
        ]
        page = self.sign_in("1510", "add?mode=list")
        page.fill(lines="\n".join(lines))
        page.press("Check numbers")
        page.sees("102 can be added, 1 not", "This looks like a range")
        page.press("Use +1 201 555 0110 to +1 201 555 0112 (3 numbers)")
        page.sees("105 can be added, 0 not")
        page.press("Add 105 numbers")
        page.sees("105 numbers")
        found = self.client("1510").get
        for number in "12015550100", "12015550112", "442079460199", "12015550120":
            fixture.until(number, lambda: found(f"/v1/numbers/+{number}")["status"] == "assigned")
        self.assertEqual(found("/v1/numbers/+12015550121")["status"], "allocated")

    def test_dry_run_of_a_release_tells_the_aging(self):
        self.client().ok("PATCH", "/v1/pools/+16095551", {"aging_days": 0})
        self.client().ok("PATCH", "/v1/pools/+16095552", {"aging_days": 10})
        client = self.client("5678")
        numbers = [f"+1609555{n}000" for n in (1, 2, 3)]
        client.ok("POST", "/v1/numbers", {"numbers": numbers})
        told = [
            client.ok("POST", "/v1/numbers/release?dry_run=true", {"numbers": some})["aging"]
            for some in (numbers[:1], numbers[2:], numbers)
        ]
        client.ok("POST", "/v1/numbers/release", {"numbers": numbers})
        ends = [client.get(f"/v1/numbers/{number}").get("aging_until") for number in numbers]
        self.assertIsNone(ends[0])
        self.assertLess(ends[1], ends[2])
        self.assertEqual(
            told, [{"exempt": 1}, {"until": ends[2], "exempt": 0}, {"until": ends[1], "exempt": 1}]
        )

    def test_time_in_a_refusal_is_in_the_readers_zone(self):
        self.client("5678").ok("POST", "/v1/numbers", {"numbers": ["+16095550200"], "pin": PIN})
        order = {"numbers": ["+16095550200"], "pin": PIN, "due": "2020-03-03T14:15:00Z"}
        # Two of the registrars get the refusal from the leader.
        for registrar in self.cluster.members:
            refusal = self.client("1510", registrar).call("POST", "/v1/ports", order).body
            self.assertEqual(refusal["time"], order["due"])
        self.new_browser(time_zone="America/New_York")
        self.sign_in("1510")
        self.assertIn("3 Mar 2020, 09:15 EST is in the past", self.change("POST", "ports", order))

    def test_lost_answers(self):
        page = self.sign_in("authority", "carriers")
        page.press("Add a carrier")
        page.fill(ocn="7020", name="Patient")
        page.run(NO_PAUSES)
        page.run(LOSE_ANSWERS % 5)
        page.press("Add and create its first key")
        page.sees(UNKNOWN)
        self.assertNotIn(NOTHING, page.text())
        page.press("Add and create its first key")
        page.sees("The carrier signs in with it")
        self.assertEqual(self.carriers()["7020"], "Patient")

    def test_no_majority(self):
        """A message says that nothing was changed only if no attempt can have taken effect."""
        page = self.sign_in("authority", "carriers")
        page.run(NO_PAUSES)
        page.run(LOSE_ANSWERS % 5)
        self.assertIn(UNKNOWN, self.change("POST", "carriers/7030", {"name": "Made"}))
        self.addCleanup(self.wait_for_majority)
        for one in self.cluster.members[1:]:
            one.kill()
            self.addCleanup(one.start)
        refusal = self.client().call_once("POST", "/v1/carriers/7031", {}).body
        self.assertNotIn("unknown", refusal["title"])
        changes = [
            ("POST", "carriers/7030", {"name": "Made"}),
            ("POST", "carriers/7031", {"name": "Not made"}),
            ("POST", "numbers", {"numbers": ["+12015550300"], "carrier": "1510"}),
        ]
        calls = ",".join(CHANGE % tuple(map(json.dumps, one)) for one in changes)
        told = page.run(f"Promise.all([{calls}])")
        self.assertEqual([UNKNOWN in one for one in told], [True, False, True])
        self.assertEqual(["nothing" in one for one in told], [False, True, False])
        self.assertNotIn("7031", self.carriers())
