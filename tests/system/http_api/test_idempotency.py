"""Idempotency-Key: a repeat gets the first result, at any registrar."""

import unittest
import uuid

from fixtures import api, cluster_fixture


def fresh():
    return {"Idempotency-Key": str(uuid.uuid4())}


class Repeats(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cluster_fixture.Cluster(1)
        cls.addClassCleanup(cls.cluster.stop)
        cls.leader = cls.cluster.members[0]
        cls.leader.hurry_hasher()
        cls.leader.ctl("pool", "open", "+1201", "--digits", 11)
        cls.keys = [
            cls.leader.ctl("key", "add", f"k.{ocn}", "--role", "carrier", "--ocn", ocn).stdout
            for ocn in ("1510", "5678")
        ]
        cls.first, cls.second = (api.Client(cls.leader, key) for key in cls.keys)

    def test_secrets_and_numbers_are_those_of_the_first_answer(self):
        """Also after a renewal of the secrets and a restart, and at a
        registrar that has joined since, from a snapshot."""
        calls = [
            ("POST", "/v1/numbers", {"prefix": "+120155501", "count": 2, "pin": "random"}, fresh())
        ]
        answers = [self.first.ok(*calls[0])]
        calls.append(
            ("POST", "/v1/port-codes", {"numbers": answers[0]["numbers"], "for": "5678"}, fresh())
        )
        answers.append(self.first.ok(*calls[1]))
        self.leader.ctl("secrets", "renew")
        self.leader.stop()
        self.leader.start()
        later = self.cluster.add("r2", "--learner")
        self.assertEqual(later.status()["slot_first"], 1)
        for registrar in self.leader, later:
            client = api.Client(registrar, self.keys[0])
            self.assertEqual([client.ok(*call) for call in calls], answers)
        port = (
            "POST",
            "/v1/ports",
            {
                "numbers": answers[0]["numbers"],
                "set": {"route": "sip:a@b.example"},
                "code": answers[1]["code"],
            },
            fresh(),
        )
        self.assertEqual(self.second.ok(*port), api.Client(later, self.keys[1]).ok(*port))

    def test_a_key_names_one_request_of_one_caller(self):
        key, body = fresh(), {"numbers": ["+12015550201"]}
        self.first.ok("POST", "/v1/numbers?dry_run=true", body, key)
        made = self.first.ok("POST", "/v1/numbers", body, key)
        for path, other in (
            ("/v1/numbers", {"numbers": ["+12015550202"]}),
            ("/v1/numbers?ttl=5", body),
            ("/v1/numbers/release", body),
            ("/v1/undo", {"action_id": made["action_id"]}),
        ):
            self.assertEqual(self.first.refusal("POST", path, other, key), (422, "idempotency-key"))
        for client, path in (
            (self.second, "/v1/numbers"),
            (self.first, "/v1/numbers?dry_run=true"),
        ):
            self.assertEqual(client.refusal("POST", path, body, key), (409, "name-in-use"))
        self.assertEqual(self.first.ok("POST", "/v1/numbers", body, key), made)
        self.assertEqual(
            self.first.refusal("POST", "/v1/numbers", body, {"Idempotency-Key": "k" * 129})[0], 400
        )

    def test_the_value_of_a_parameter_is_part_of_the_request(self):
        key, body = fresh(), {"numbers": ["+12015550207"]}
        self.first.ok("POST", "/v1/numbers?ttl=5", body, key)
        self.assertEqual(
            self.first.refusal("POST", "/v1/numbers?ttl=6", body, key), (422, "idempotency-key")
        )

    def test_a_late_repeat_changes_nothing(self):
        path = "/v1/numbers/+12015550203"
        self.first.ok("POST", "/v1/numbers", {"numbers": ["+12015550203"]})
        for client in self.first, api.operator(self.leader):
            call = ("PATCH", path, {"cnam": "OLD"}, fresh())
            old = client.ok(*call)
            new = client.ok("PATCH", path, {"cnam": "NEW"})
            self.assertEqual(client.ok(*call), old)
            self.assertNotEqual(old["action_id"], new["action_id"])
            self.assertEqual(client.get(path)["cnam"], "NEW")

    def test_a_repeat_does_not_undo_the_undo(self):
        number = "+12015550206"
        path = f"/v1/numbers/{number}"
        self.first.ok("POST", "/v1/numbers", {"numbers": [number]})
        for cnam in "OLD", "NEW":
            self.first.ok("PATCH", path, {"cnam": cnam})
        call = ("POST", "/v1/undo", {"number": number, "last": True}, fresh())
        one, two = (self.first.ok(*call)[-1] for _ in range(2))
        self.assertEqual(self.first.get(path)["cnam"], "OLD")
        self.assertEqual((one["action_id"], one["changed"]), (two["action_id"], two["unchanged"]))
        other = {"number": "+12015550299", "last": True}
        self.first.ok("POST", "/v1/numbers", {"numbers": [other["number"]]})
        self.assertEqual(self.first.refusal("POST", "/v1/undo", other, call[3])[0], 422)
        self.assertEqual(self.leader.holder(other["number"]), "1510")

    def test_numbers_chosen_in_an_own_block(self):
        self.first.ok("POST", "/v1/numbers", {"numbers": ["+1201556*"]})
        call = ("POST", "/v1/numbers", {"prefix": "+1201556", "count": 2}, fresh())
        self.assertEqual(self.first.ok(*call), self.first.ok(*call))

    def test_an_import_continues_under_its_action_id(self):
        headers = {**fresh(), "Content-Type": "text/csv"}
        text = "number,ocn\n+12015550204,1510\n"
        one, two = (self.first.ok("POST", "/v1/imports", text, headers)[-1] for _ in range(2))
        self.assertEqual((one["action_id"], one["added"]), (two["action_id"], two["unchanged"]))
        self.assertEqual(
            self.first.refusal("POST", "/v1/imports", text.replace("204", "205"), headers)[0], 422
        )

    def test_a_key_is_made_and_revoked_once(self):
        for call in (
            ("POST", "/v1/keys", {"name": "once.1510", "scope": "change"}, fresh()),
            ("POST", "/v1/keys/rotate", {"names": ["once.1510"]}, fresh()),
            ("DELETE", "/v1/keys/once.1510", None, fresh()),
        ):
            self.assertEqual(self.first.ok(*call), self.first.ok(*call))

    def test_the_last_available_numbers(self):
        call = ("POST", "/v1/numbers", {"prefix": "+1201555030", "count": 10})
        key = fresh()
        made = self.first.ok(*call, key)
        self.assertEqual(self.first.ok(*call, key), made)
        for headers in None, fresh():
            self.assertEqual(self.first.refusal(*call, headers), (409, "not-available"))


if __name__ == "__main__":
    unittest.main()
