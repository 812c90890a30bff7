"""The HTTP API, driven with real HTTP. Every answer is validated against
doc/openapi.yaml."""

import base64
import os
import pathlib
import re
import socket
import unittest

from fixtures import api, fixture, update_fixture


def source(path):
    with open(os.path.join(fixture.Options.top, path)) as text:
        return text.read()


class Api(fixture.Registrar):
    """A registrar with listen.http, an open pool and two carriers."""

    def __init__(self):
        super().__init__()
        self.http = self.http_port
        self.init()
        self.start()
        self.hurry_hasher()
        self.ctl("pool", "open", "+1201", "--digits", 11)
        self.first = self.add_key("api.1510", "1510")
        self.second = self.add_key("api.5678", "5678")

    def add_key(self, name, ocn, *words):
        key = update_fixture.Key(
            self.ctl("key", "add", name, "--role", "carrier", "--ocn", ocn, *words).stdout
        )
        return f"{name}:{key.secret}"

    def call_once(self, method, path, key=None, body=None, headers=None):
        """(status, JSON)"""
        return api.Client(self, key).call_once(method, path, body, headers)[:2]

    def call(self, *args, **kwargs):
        """Again after 503: on a busy machine the check of a PIN has to wait."""

        def decided():
            got = self.call_once(*args, **kwargs)
            return None if got[0] == 503 else got

        return fixture.until("a decision", decided)

    def show(self, number, key=None):
        return self.call("GET", f"/v1/numbers/{number}", key)[1]


class Calls(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.api = Api()
        cls.addClassCleanup(cls.api.stop)

    def expect(self, status, code, *args, **kwargs):
        got, body = self.api.call(*args, **kwargs)
        self.assertEqual((got, body["code"] if got >= 400 else None), (status, code), body)
        return body

    def allocate(self, number, **values):
        self.expect(
            201, None, "POST", "/v1/numbers", self.api.first, {"numbers": [number], **values}
        )

    def test_code_and_contract_have_the_same_routes(self):
        self.assertEqual(
            set(re.findall(r'^ROUTE\("(\w+)", "([^"]+)"', source("src/api/routes.def"), re.M)),
            {
                (method.upper(), path)
                for path, item in api.contract()["paths"].items()
                for method in item
                if method != "parameters"
            },
        )

    def test_a_lookup_says_what_a_number_is(self):
        self.expect(200, None, "GET", "/healthz", headers={"Host": "10.1.1.1"})
        self.assertEqual(self.api.show("12015550999")["status"], "available")
        self.assertEqual(self.api.show("+12025550999")["status"], "unallocated")
        self.assertEqual(self.api.show("%2B1201555099")["status"], "invalid")
        for text in ("x", "12015550999%00", "%ff"):
            self.expect(400, "not-a-number", "GET", f"/v1/numbers/{text}")

    def test_keys_have_the_rights_that_they_have_by_dns(self):
        number, api = "+12015550204", self.api
        patch = ("PATCH", f"/v1/numbers/{number}")
        body = {"cnam": "MINE"}
        self.allocate(number)
        self.expect(409, "name-in-use", "POST", "/v1/numbers", api.second, {"numbers": [number]})
        self.expect(403, "not-holder", *patch, api.second, body)
        fixture.until(
            "the refusal in the log", lambda: re.search(r"api\.5678.*not-holder", api.log_text())
        )
        self.expect(401, "not-authorized", *patch, None, body)
        stolen = "api.1510:" + api.second.split(":")[1]
        for key in (stolen, "api.1510:", "nobody:AAAA"):
            self.expect(401, "bad-signature", *patch, key, body)
        reader = api.add_key("reader.1510", "1510", "--scope", "read")
        self.expect(403, "not-authorized", *patch, reader, body)
        self.assertIn("has_pin", api.show(number, reader))
        key = update_fixture.Key(api.ctl("key", "add", "secondary", "--role", "transfer").stdout)
        secondary = f"secondary:{key.secret}"
        self.expect(403, "not-authorized", *patch, secondary, body)
        self.assertNotIn("has_pin", api.show(number, secondary))
        changer = api.add_key("changer.1510", "1510", "--scope", "change")
        self.expect(
            403, "not-authorized", "POST", "/v1/numbers/release", changer, {"numbers": [number]}
        )
        api.ctl("key", "revoke", "reader.1510")
        self.expect(401, "bad-signature", "GET", patch[1], reader)

    def test_changes_count_as_updates(self):
        def done():
            return int(
                re.search(r'"update_done": *(\d+)', self.api.ctl("status", "--json").stdout)[1]
            )

        before = done()
        self.allocate("+12015550207")
        self.assertEqual(done(), before + 1)

    def test_what_is_not_supported_is_refused(self):
        number = "+12015550205"
        post = ("POST", "/v1/numbers", self.api.first)
        body = {"numbers": [number]}
        self.expect(412, "format", *post, body, {"If-Match": "1"})
        for query in ("country=XX", "dry_run=yes", "dry_run"):
            self.expect(400, "format", "POST", f"/v1/numbers?{query}", self.api.first, body)
        for text in ("", "[]", "{", '{"numbers": [], "numbers": []}', "[" * 3000):
            self.expect(400, "format", *post, text)
        self.expect(415, "format", *post, body, {"Content-Type": "text/xml"})
        self.expect(422, "invalid-value", *post, {**body, "route": "sip:{x}@a"})
        self.expect(413, "too-large", *post, {**body, **{f"x-{i}": "1" for i in range(200)}})
        self.expect(404, "not-found", "GET", "/v1/nothing")
        self.expect(
            401,
            "bad-signature",
            "GET",
            f"/v1/numbers/{number}",
            headers={"Authorization": "Bearer x"},
        )
        self.assertEqual(self.api.show(number)["status"], "available")

    def begin(self, data):
        """A connection that has sent a part of a request."""
        client = socket.create_connection((fixture.LOOPBACK, self.api.http))
        self.addCleanup(client.close)
        client.sendall(data)
        return client

    def test_one_carrier_cannot_use_up_the_calls(self):
        greedy = self.api.add_key("api.9999", "9999")
        head = (
            b"POST /v1/numbers HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n"
            b"Content-Type: application/json\r\nAuthorization: Basic "
            + base64.b64encode(greedy.encode())
            + b"\r\n\r\n"
        )

        def is_over_quota():
            for _ in range(45):
                self.begin(head)
            return self.api.call("GET", "/v1/numbers/1", greedy)[0] == 429

        fixture.until("the end of its quota", is_over_quota)
        self.allocate("+12015550208")

    def test_a_transfer_key_cannot_use_up_the_calls(self):
        key = update_fixture.Key(self.api.ctl("key", "add", "greedy", "--role", "transfer").stdout)
        greedy = f"greedy:{key.secret}"
        head = (
            b"GET /v1/numbers/1 HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n"
            b"Authorization: Basic " + base64.b64encode(greedy.encode()) + b"\r\n\r\n"
        )

        def is_over_quota():
            for _ in range(45):
                self.begin(head)
            return self.api.call("GET", "/v1/numbers/1", greedy)[0] == 429

        fixture.until("the end of its quota", is_over_quota)
        self.allocate("+12015550210")


class Life(unittest.TestCase):
    def test_allow_query_applies_without_a_key(self):
        api = Api()
        self.addCleanup(api.stop)
        api.write_config("allow-query: [192.0.2.0/24]\n")
        api.ctl("reload")
        path = "/v1/numbers/+12015550123"
        self.assertEqual(api.call("GET", path)[0], 401)
        self.assertEqual(api.call("GET", path, api.first)[0], 200)
        self.assertEqual(api.call("GET", "/healthz")[0], 200)
        api.write_config("allow-query: [127.0.0.0/8]\n")
        api.ctl("reload")
        self.assertEqual(api.call("GET", path)[0], 200)

    def test_plain_http_listens_only_on_loopback(self):
        registrar = fixture.Registrar()
        path = pathlib.Path(registrar.config)
        path.write_text(path.read_text().replace(f"http: [{fixture.LOOPBACK}", "http: [0.0.0.0"))
        done = fixture.run(
            [fixture.program("e164d"), "--config", registrar.config, "--check"], expect=None
        )
        self.assertIn("'listen.http': expected a loopback", done.stderr)
