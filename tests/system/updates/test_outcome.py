"""What the rules decide reaches the client as data, also through a follower."""

import unittest

from fixtures import api, cluster_fixture


def subjects(warnings):
    return sorted((one["code"], one["number"]) for one in warnings)


class Forwarded(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cluster = cluster_fixture.Cluster(1)
        cls.addClassCleanup(cluster.stop)
        leader = cluster.members[0]
        leader.ctl("pool", "open", "+1201", "--digits", 11)
        keys = [
            leader.ctl("key", "add", f"k.{ocn}", "--role", "carrier", "--ocn", ocn).stdout
            for ocn in ("1510", "5678")
        ]
        cls.follower = cluster.add("r2", "--learner")
        cls.first, cls.second = (api.Client(cls.follower, key) for key in keys)

    def test_a_port_names_every_number_without_a_route(self):
        body = {"numbers": [f"+120155501{i:02}" for i in range(0, 80, 2)]}
        self.first.ok("POST", "/v1/numbers", body)
        code = self.first.ok("POST", "/v1/port-codes", {**body, "for": "5678"})["code"]
        for path in ("/v1/ports?dry_run=true", "/v1/ports"):
            done = self.second.ok("POST", path, {**body, "code": code})
            self.assertEqual((done["state"], done["from"]["ocn"]), ("completed", "1510"))
            self.assertEqual(
                subjects(done["warnings"]), [("no-route", number) for number in body["numbers"]]
            )

    def test_a_refusal_names_its_number(self):
        self.first.ok("POST", "/v1/numbers", {"numbers": ["+12015550201"]})
        self.second.ok("POST", "/v1/numbers", {"numbers": ["+12015550202"]})
        answer = self.first.call(
            "POST", "/v1/numbers/release", {"numbers": ["+12015550201", "+12015550202"]}
        )
        self.assertEqual(answer.body["number"], "+12015550202")

    def test_a_dry_run_lists_more_revoked_keys_than_fit_a_message(self):
        maker = self.first.ok("POST", "/v1/keys", {"name": "maker.1510", "scope": "all"})
        client = api.Client(self.follower, f"maker.1510:{maker['secret']}")
        names = [f"{i:060}.1510" for i in range(10)]
        for name in names:
            client.ok("POST", "/v1/keys", {"name": name, "scope": "change"})
        done = self.first.ok("DELETE", "/v1/keys/maker.1510?dry_run=true")
        self.assertCountEqual(done["revoked"], ["maker.1510", *names])
