"""Every kind of bulk work survives a change of leader, although the cluster is without one for
longer than a single request waits."""

import concurrent.futures
import unittest

from fixtures import api, cluster_fixture, fixture

NUMBERS = "+12015540000..+12015542999"
COUNT = 3000


def names(name):
    return f"number,ocn,cnam\n{NUMBERS},1510,{name}\n"


@fixture.slow
class ChangeOfLeader(unittest.TestCase):
    def setUp(self):
        self.cluster = cluster_fixture.Cluster(3)
        self.addCleanup(lambda: [one.kill() for one in self.cluster.alive()])
        self.registrar = self.cluster.members[2]
        self.operator = api.operator(self.registrar)
        self.key = self.registrar.ctl("key", "add", "lost", "--role", "authority").stdout
        self.authority = api.Client(self.registrar, self.key)
        self.operator.load("assignments=true", names("JO"))

    def interrupt(self, client, *call):
        """Make a call, kill the other registrars once it has begun, and start the one that was not
        the leader again. Return the body of the answer."""
        if self.cluster.leader() is self.registrar:
            self.operator.ok("PUT", "/v1/leader", {"name": "r1"})
        leader = self.cluster.leader()
        (third,) = set(self.cluster.members) - {leader, self.registrar}
        self.cluster.settle()
        for one in leader, third:
            cluster_fixture.slow_down(one)  # so that the work outlasts the killing

        def slot():
            return self.operator.get("/v1/status")["slot_applied"]

        before = slot()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            work = pool.submit(client.call_once, *call)
            fixture.until("the call's barrier", lambda: slot() > before)
            leader.kill()
            third.kill()
            for _ in range(2):  # the second one is younger than the request that is under way
                got = self.operator.call_once("PATCH", "/v1/numbers/+12015530000", {"cnam": "X"})
                self.assertEqual(got.status, 503)
            self.assertFalse(work.done(), work.done() and work.result())
            third.start()
        self.assertEqual(work.result().status, 200, work.result())
        self.cluster.settle()
        return work.result().body

    def assert_names(self, name):
        self.assertEqual(self.registrar.ctl("export").stdout.count(name), COUNT)

    def test_import(self):
        call = "POST", "/v1/imports?assignments=true", names("NEW"), {"Content-Type": "text/csv"}
        result = self.interrupt(self.authority, *call)[-1]
        self.assertEqual((result["ok"], result["changed"]), (True, COUNT))
        self.assert_names("NEW")

    def test_undo_of_an_action(self):
        action = self.authority.load("assignments=true", names("THIEF"))[-1]["action_id"]
        result = self.interrupt(self.operator, "POST", "/v1/undo", {"action_id": action})[-1]
        self.assertEqual((result["ok"], result["changed"] + result["unchanged"]), (True, COUNT))
        self.assert_names("JO")

    def test_undo_by_key(self):
        self.authority.load("assignments=true", names("THIEF"))
        body = {"key": "lost", "since": "2020-01-01"}
        body["confirm"] = self.operator.ok("POST", "/v1/undo", body)[-1]["plan_id"]
        result = self.interrupt(self.operator, "POST", "/v1/undo", body)[-1]
        self.assertEqual((result["ok"], result["changed"]), (True, COUNT))
        self.assert_names("JO")

    def test_voiding_of_pins(self):
        numbers = ["+12015540000..+12015540999"]
        self.operator.ok("PATCH", "/v1/numbers", {"numbers": numbers, "pin": "tulip-4938"})
        lines = self.interrupt(self.authority, "POST", "/v1/pins/void?since=0")
        self.assertEqual((lines[-1]["ok"], len(lines)), (True, 1001))
        self.assertEqual(len(self.operator.ok("POST", "/v1/pins/void?since=0&dry_run=true")), 1)

    def test_removal_of_a_carrier(self):
        self.operator.ok("POST", "/v1/carriers/9001", {})
        entry = {"numbers": ["+1201555*"], "carrier": "9001", "route": "sip:{number}@gone.example"}
        self.operator.ok("PATCH", "/v1/numbers", entry)
        self.assertIn("gone.example", str(self.operator.get("/v1/routes?carrier=9001")))
        self.interrupt(self.authority, "DELETE", "/v1/carriers/9001")
        self.assertEqual(self.operator.call("GET", "/v1/carriers/9001").status, 404)
        self.assertNotIn("gone.example", str(self.operator.get("/v1/routes")))

    def test_renewal_of_the_secrets(self):
        """The secrets are renewed once, even if the interrupted request has taken effect."""
        result = self.interrupt(self.operator, "POST", "/v1/secrets/renew")
        self.assertEqual((result["version"], result["keys"] > 0), (1, True))
        self.assertEqual(self.authority.get("/v1/login")["name"], "lost")
        self.assertEqual(self.operator.ok("POST", "/v1/secrets/renew")["version"], 2)
