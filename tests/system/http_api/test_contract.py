"""A warning has one shape, and streams and webhooks are held to their schemas."""

import json
import unittest

import jsonschema

from fixtures import api, fixture

LONG_NAME = "MORE THAN FIFTEEN BYTES"
FILE = f"number,cnam\n+12015550123,{LONG_NAME}\n"


class Warnings(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        registrar = fixture.Registrar()
        registrar.init()
        registrar.start()
        cls.addClassCleanup(registrar.stop)
        registrar.ctl("pool", "open", "+1201", "--digits", 11)
        registrar.ctl("carrier", "add", "1510")
        cls.boss = api.operator(registrar)

    def test_an_answer_and_a_stream_have_the_same_warning(self):
        lines = self.boss.load("ocn=1510&dry_run=true", FILE)
        answer = self.boss.ok(
            "POST",
            "/v1/numbers?dry_run=true",
            {"numbers": ["+12015550123"], "carrier": "1510", "cnam": LONG_NAME},
        )
        (warning,) = answer["warnings"]
        self.assertEqual(warning.keys() - {"count"}, {"code", "number", "detail"})
        self.assertIn(warning["detail"], [line.get("detail") for line in lines])

    def test_the_result_of_an_import_counts_its_warnings(self):
        *lines, result = self.boss.load("ocn=1510&dry_run=true", FILE)
        self.assertEqual(
            result["total_warnings"], [line["type"] for line in lines].count("warning")
        )
        self.assertGreater(result["total_warnings"], 0)
        self.assertNotIn("warnings", result)


class Schemas(unittest.TestCase):
    def test_a_wrong_line_of_a_stream_is_noticed(self):
        def validate(*lines):
            api.validate(
                "POST", "/v1/undo", 200, "application/x-ndjson", "\n".join(map(json.dumps, lines))
            )

        good = {"type": "progress", "done": 0, "total": 1}
        validate(good, good)
        for wrong in {**good, "done": "0"}, {**good, "more": 1}, {"type": "progress"}:
            with self.subTest(wrong), self.assertRaises(jsonschema.ValidationError):
                validate(good, wrong, good)

    def test_a_wrong_webhook_is_noticed(self):
        headers = {
            "Content-Type": "application/json",
            "E164-Event": "1-0",
            "E164-Signature": "t=1,v1=" + "0" * 64,
        }
        good = {"id": "1-0", "type": "history-lost", "lost_after": 1}
        api.validate_webhook(headers, json.dumps(good))
        for fields, body in ({**headers, "E164-Signature": "0"}, good), (headers, {"id": "1-0"}):
            with self.subTest(body), self.assertRaises(jsonschema.ValidationError):
                api.validate_webhook(fields, json.dumps(body))

    def test_how_a_number_is_stored_is_not_promised(self):
        members = api.contract()["components"]["schemas"]["Number"]["properties"]
        for name in "kind", "stored", "published", "from_carrier", "from_entry":
            self.assertEqual(members[name].get("x-stability"), "unstable", name)
