"""A company that gets a removed carrier's code gets nothing that its predecessor had."""

import json
import pathlib
import time

from fixtures import api, lists
from fixtures.lists import route

ANN = {"assignee": "Ann Lee", "location": "1 Old Road", "route": route("ann"), "my-account": "C1"}
SECRETS = "Ann Lee|Old Road|ann\\.example|C1|former"


class ReusedCode(lists.Lists):
    """A holds 1*. Each test has a carrier with a code of its own, which it removes."""

    def setUp(self):
        super().setUp()
        self.ocn, self.began = f"X{self.prefix}", time.strftime("%FT%TZ", time.gmtime())
        self.old = self.add_key("former")
        self.sync("plan", "1*,A")

    def add_key(self, name):
        """This also adds the carrier if there is none."""
        words = "key", "add", f"{name}.{self.ocn}", "--role", "carrier", "--ocn", self.ocn
        self.key = pathlib.Path(self.registrar.directory, "carrier.key")
        self.key.write_text(self.registrar.ctl(*words).stdout)
        return api.Client(self.registrar, self.key.read_text())

    def remove(self):
        self.boss.ok("DELETE", f"/v1/carriers/{self.ocn}?force=true")

    def reuse(self):
        self.remove()
        return self.add_key("new")

    def number(self, digits):
        return f"+{self.prefix}{digits}"

    def move(self, client, digits, losing, gaining, **terms):
        body = {"numbers": [self.number(digits)], "from": losing, "to": gaining, **terms}
        return client.ok("POST", "/v1/ports", body)

    def serve_ann(self, digits):
        self.port(digits, "A", self.ocn)
        self.edit(self.old, digits, **ANN)

    def assert_clean(self, digits):
        self.assertNotRegex(json.dumps(self.show(digits)), SECRETS)

    def test_events_orders_and_past_holders_begin_with_the_new_carrier(self):
        def read(client):
            return [
                json.dumps(client.call("GET", path).body)
                for path in (
                    "/v1/events?limit=1000",
                    "/v1/events?order=newest&limit=1000",
                    f"/v1/events?number={self.number('1001')}",
                    f"/v1/events?since={self.began}&type=changed",
                    f"/v1/events?action_id={order['id']}",
                    "/v1/ports?state=closed",
                    f"/v1/ports/{order['id']}",
                    f"/v1/ports/{order['id']}/subscribers",
                    "/v1/attention",
                )
            ]

        self.serve_ann("1001")
        self.port("1001", self.ocn, "A")
        order = self.move(self.old, "1002", "A", self.ocn, reference="former", set=ANN)
        self.a.ok("POST", f"/v1/ports/{order['id']}/reject", {"reason": "data-mismatch"})
        past = f"/v1/numbers/{self.number('1001')}?at={self.began}/2999-01-01"
        self.assertEqual(len(self.old.get(past)["holders"]), 1)
        for text in read(self.old)[:7]:
            self.assertRegex(text, SECRETS)

        new = self.reuse()
        # These are more changes than one search of the history's index finds.
        for i in range(70):
            new.ok("PATCH", f"/v1/carriers/{self.ocn}", {"website": f"https://{i}.example"})
        for text in read(new):
            self.assertNotRegex(text, f"{SECRETS}|{self.prefix}100")
        self.assertEqual(new.refusal("GET", past), (403, "not-holder"))

        self.port("1001", "A", self.ocn)
        self.assertEqual(len(new.get(past)["holders"]), 1)
        events = new.get(f"/v1/events?number={self.number('1001')}")["items"]
        self.assertEqual([one["type"] for one in events], ["ported"])
        self.assertEqual(len(new.get("/v1/ports?state=closed")["items"]), 1)
        self.assertIn("Ann Lee", json.dumps(self.boss.get(f"/v1/events?carrier={self.ocn}")))

    def test_released_numbers_go_on_aging_without_their_data(self):
        self.serve_ann("1001")
        many = [f"{self.number('2000')}..{self.number('2249')}"]
        self.old.ok("POST", "/v1/numbers", {"numbers": many, **ANN})
        self.edit(self.a, "1002", assignee="Bob")
        for numbers in many, [self.number("1001")], [self.number("1002")]:
            self.boss.ok("POST", "/v1/numbers/release", {"numbers": numbers})
        until = self.show("1001")["aging_until"]
        self.boss.ok("DELETE", f"/v1/carriers/{self.ocn}?force=true&dry_run=true")
        self.assertEqual(self.show("1001")["assignee"], "Ann Lee")

        new = self.reuse()
        for digits in "1001", "2000", "2249":
            self.assert_clean(digits)
            self.assertEqual(self.show(digits)["aging_until"], until)
            body = {"numbers": [self.number(digits)]}
            self.assertEqual(new.refusal("POST", "/v1/numbers/reinstate", body), (409, "aging"))
        self.assertEqual(self.show("1002")["assignee"], "Bob")
        events = self.a.get(f"/v1/events?number={self.number('1001')}")
        self.assertNotRegex(json.dumps(events), "Ann Lee|Old Road|C1")

    def test_a_removal_that_is_refused_erases_nothing(self):
        number, ocn = self.number("3001"), f"Y{self.prefix}"
        self.registrar.ctl("allocate", number, "--ocn", ocn, "--force", "assignee=Ann Lee")
        self.ctl("release", "3001")
        self.assertEqual(self.boss.refusal("DELETE", f"/v1/carriers/{ocn}"), (404, "unknown-ocn"))
        self.assertEqual(self.show("3001")["assignee"], "Ann Lee")

    def test_an_order_for_a_released_number_stops_the_removal(self):
        self.serve_ann("1001")
        order = self.move(self.b, "1001", self.ocn, "B")
        self.ctl("release", "1001")
        self.registrar.ctl("key", "revoke", f"former.{self.ocn}")
        said = self.registrar.ctl("carrier", "remove", self.ocn, expect=1).stderr
        self.assertIn("has open port orders: cancel them", said)
        self.registrar.ctl("port", "cancel", order["id"])
        self.registrar.ctl("carrier", "remove", self.ocn)

    def test_a_sync_gives_nothing_back(self):
        self.sync("ports", f"1001,{self.ocn} 1002,{self.ocn} 1901,B")
        for digits in "1001", "1002":
            self.edit(self.old, digits, **ANN)
        self.sync("ports", "1902,B")
        self.remove()
        # The first of these syncs adds the carrier itself.
        for rows in f"1001,{self.ocn}", f"1001,{self.ocn} 1002,{self.ocn}":
            self.assertEqual(self.sync("ports", rows)["given_back"], 0)
        self.assert_clean("1001")
        self.assert_clean("1002")

    def test_only_a_forced_undo_gives_the_code_an_old_subscriber(self):
        self.serve_ann("1001")
        action = self.move(self.boss, "1001", self.ocn, "A")["action_id"]
        self.reuse()
        for words in [action], [action, self.number("1001")], [self.number("1001")]:
            said = self.registrar.ctl("undo", *words, expect=1).stderr
            self.assertRegex(said, "(?s)removed and added again.*--force")
        self.assert_clean("1001")
        self.registrar.ctl("undo", action, "--force")
        self.assertEqual(self.show("1001")["assignee"], "Ann Lee")

    def test_the_new_carrier_undoes_only_its_own_work(self):
        block = f"+{self.prefix}2*"
        self.registrar.ctl("allocate", block, "--ocn", self.ocn, "--digits", "11")
        self.edit(self.old, "2*", route=route("ann"), **{"my-account": "C1"})
        self.edit(self.old, "2*", route=None, **{"my-account": None})
        erasure = self.old.get("/v1/events?order=newest&limit=1")["items"][0]["action_id"]
        self.registrar.ctl("transfer", block, "--from", self.ocn, "--to", "A")
        new = self.reuse()
        self.registrar.ctl("transfer", block, "--from", "A", "--to", self.ocn)
        said = self.registrar.remote(self.key, "undo", erasure, "--force", expect=1).stderr
        self.assertIn("removed and added again", said)
        self.assert_clean("2001")
        for name in "RIGHT", "WRONG":
            self.edit(new, "2001", cnam=name)
        self.registrar.remote(self.key, "undo", self.number("2001"))
        self.assertEqual(self.show("2001")["cnam"], "RIGHT")

    def undo_by_key(self, key, *words, expect=0):
        words = "undo", "--by", key, "--since", self.began, *words
        plan = self.registrar.ctl(*words, "--dry-run", "--json", expect=None).stdout
        plan_id = json.loads(plan.splitlines()[-1])["plan_id"]
        return self.registrar.ctl(*words, "--confirm", plan_id, expect=expect)

    def steal_ann(self):
        """Return a stolen key of the authority, which has ported Ann's number away."""
        self.serve_ann("1001")
        key = self.registrar.ctl("key", "add", f"thief{self.prefix}", "--role", "authority").stdout
        thief = api.Client(self.registrar, key)
        self.move(thief, "1001", self.ocn, "A")
        return thief

    def test_an_undo_by_key_needs_force_too(self):
        self.steal_ann()
        self.reuse()
        self.registrar.ctl("key", "revoke", f"thief{self.prefix}")
        said = self.undo_by_key(f"thief{self.prefix}", expect=1).stderr
        self.assertIn("removed and added again", said)
        self.assert_clean("1001")
        self.undo_by_key(f"thief{self.prefix}", self.number("1001"), "--force")
        self.assertEqual(self.show("1001")["assignee"], "Ann Lee")

    def test_a_carrier_that_an_undo_brings_back_keeps_its_past(self):
        self.steal_ann().ok("DELETE", f"/v1/carriers/{self.ocn}?force=true")
        self.registrar.ctl("key", "revoke", f"thief{self.prefix}")
        self.undo_by_key(f"thief{self.prefix}", expect=None)
        self.assertEqual(self.show("1001")["assignee"], "Ann Lee")
        self.assertIn("former", json.dumps(self.add_key("again").get("/v1/events")))
