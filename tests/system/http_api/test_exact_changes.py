"""A change changes only what it names, and creates nothing by accident."""

import itertools
import pathlib
import re
import time
import unittest

from fixtures import api, fixture


def resolved(node):
    while "$ref" in node:
        _, _, kind, name = node["$ref"].split("/")
        node = api.contract()["components"][kind][name]
    return node


def routes():
    """Yield the method, path, parameters and body of each row; None for NULL."""
    text = pathlib.Path(fixture.Options.top, "src/api/routes.def").read_text()
    text = text.replace("\\\n", "")
    for name, value in re.findall(r"^#define (\w+)\s+(.*)", text, re.M):
        text = text.replace(name, value)
    for row in re.findall(r"^ROUTE\((.*?)\)", text, re.M | re.S):
        method, path, _, _, _, _, parameters, body, _ = (
            "".join(re.findall('"(.*?)"', cell)) if '"' in cell else None for cell in row.split(",")
        )
        yield method, path, parameters, body


class Contract(unittest.TestCase):
    def test_routes_have_the_parameters_of_the_contract(self):
        for method, path, parameters, _ in routes():
            item = api.contract()["paths"][path]
            listed = [
                resolved(one)
                for part in (item, item[method.lower()])
                for one in part.get("parameters", [])
            ]
            with self.subTest(f"{method} {path}"):
                self.assertEqual(
                    set(re.findall("{(.*?)}", path)),
                    {one["name"] for one in listed if one["in"] == "path"},
                )
                self.assertEqual(
                    set((parameters or "").split()),
                    {
                        one["name"]
                        for one in listed
                        if one["in"] == "query" or one["name"] == "If-Match"
                    }
                    - {"country"},
                )

    def test_routes_have_the_members_of_the_contract(self):
        for method, path, _, body in routes():
            operation = api.contract()["paths"][path][method.lower()]
            content = resolved(operation.get("requestBody", {})).get("content", {})
            with self.subTest(f"{method} {path}"):
                if body is None or "/" in body:
                    self.assertEqual(list(content), [body] if body else [])
                    continue
                writable, _, read_only = (set(part.split()) for part in body.partition("|"))
                if "x-" in writable:
                    writable |= fixture.client_values(False) | fixture.client_values(True)
                    writable |= {"x-", "inherit"}
                members = resolved(content["application/json"]["schema"])["properties"]
                self.assertEqual(
                    writable - {"x-", "my-"},
                    {name for name in members if not members[name].get("readOnly")},
                )
                if method != "PATCH" or path == "/v1/numbers":  # that takes no answer back
                    continue
                # a generated client would send a default that nobody has named
                self.assertEqual(
                    [name for name in members if "default" in resolved(members[name])], []
                )
                if path == "/v1/numbers/{number}":
                    members = api.contract()["components"]["schemas"]["Number"]["properties"]
                self.assertEqual(read_only, set(members) - writable)

    def test_every_operation_declares_its_errors(self):
        self.assertEqual(
            [
                path
                for method, path, _, _ in routes()
                if not any(
                    status[0] in "4d"
                    for status in api.contract()["paths"][path][method.lower()]["responses"]
                )
            ],
            [],
        )


class Changes(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        registrar = fixture.Registrar()
        registrar.init()
        registrar.start()
        cls.addClassCleanup(registrar.stop)
        cls.ctl = registrar.ctl
        cls.operator = api.operator(registrar)
        cls.ctl("pool", "open", "+1201", "--digits", 11, "--aging", 90)
        cls.holder = api.Client(
            registrar, cls.ctl("key", "add", "k.A", "--role", "carrier", "--ocn", "A").stdout
        )
        cls.holder.ok(
            "POST", "/v1/numbers", {"numbers": ["+1201555*"], "route": "sip:{number}@a.example"}
        )

    def state(self):
        return (
            self.ctl("export", "--format", "zone").stdout,
            self.operator.get("/v1/events")["items"],
        )

    def exists(self, ocn):
        return self.operator.call("GET", f"/v1/carriers/{ocn}").status == 200

    def load(self, text, *words, expect=0):
        return self.ctl("import", "-", "--format", "csv", *words, input=text, expect=expect)

    def test_only_add_creates_a_carrier(self):
        for words in "set B frozen=yes", "remove B":
            self.assertIn("no carrier has", self.ctl("carrier", *words.split(), expect=1).stderr)
        self.ctl("carrier", "add", "B", "--dry-run")
        self.assertEqual(self.holder.refusal("POST", "/v1/carriers/B", {})[0], 403)
        self.assertFalse(self.exists("B"))
        self.ctl("carrier", "add", "B", "name=Bell")
        self.assertIn("exists already", self.ctl("carrier", "add", "B", expect=1).stderr)
        self.ctl("carrier", "set", "B", "name=")
        self.assertTrue(self.exists("B"))

    def test_a_carrier_in_use_is_not_removed(self):
        def stays(why):
            self.assertIn(why, self.ctl("carrier", "remove", "C", expect=1).stderr)

        self.ctl(
            "carrier",
            "add",
            "C",
            "website=https://c.example",
            "default_route=sip:{number}@c.example",
        )
        for do, why, undo in (
            ("key add k.C --role carrier --ocn C", "has the key", "key revoke k.C"),
            ("allocate +12016000000 --ocn C", "holds +12016000000", "release +12016000000"),
        ):
            self.ctl(*do.split())
            stays(why)
            self.ctl(*undo.split())
        order = self.operator.ok(
            "POST",
            "/v1/ports",
            {
                "numbers": ["+12015550900"],
                "from": "A",
                "to": "C",
                "due": time.strftime("%FT%TZ", time.gmtime(time.time() + 86400)),
            },
        )
        stays("open port orders")
        self.operator.ok("POST", f"/v1/ports/{order['id']}/cancel", {})
        self.assertEqual(self.holder.refusal("DELETE", "/v1/carriers/C")[0], 403)
        self.ctl("carrier", "set", "C", "frozen=yes")
        self.ctl("carrier", "set", "C", "frozen=")  # an empty value removes a flag too
        self.assertFalse(self.operator.get("/v1/carriers/C").get("frozen"))
        self.ctl("carrier", "set", "C", "frozen=yes")
        self.ctl("carrier", "remove", "C", "--dry-run")
        self.ctl("carrier", "remove", "C")
        self.assertFalse(self.exists("C"))

    def test_an_empty_patch_creates_no_pool(self):
        self.assertEqual(self.operator.refusal("PATCH", "/v1/pools/+1202", {})[0], 404)

    def test_an_answer_that_is_written_back_changes_nothing(self):
        self.holder.ok(
            "PATCH", "/v1/numbers/+12015550101", {"cnam": "JO", "coordinates": [40, -103.1234567]}
        )
        self.operator.ok("PATCH", "/v1/numbers/+1201411*", {"reserved": "directory"})
        self.operator.ok("PATCH", "/v1/pools/+12017", {"block_digits": 8})
        self.operator.ok("PATCH", "/v1/authority", {"name": "Numbers"})
        before = self.state()
        for client, path in (
            *itertools.product(
                (self.holder, self.operator),
                (
                    "numbers/+12015550100",
                    "numbers/+12015550101",
                    "numbers/+1201555*",
                    "numbers/+12014110000",
                    "numbers/+12019990000",
                    "carriers/A",
                ),
            ),
            (self.operator, "authority"),
        ):
            client.ok("PATCH", f"/v1/{path}", client.get(f"/v1/{path}"))
        for pool in self.operator.get("/v1/pools")["items"]:
            self.operator.ok("PATCH", f"/v1/pools/{pool['prefix']}", pool)
        self.assertEqual(self.state(), before)

    def test_an_edited_answer_changes_what_was_edited(self):
        path = "/v1/numbers/+12015550200"
        _, number, headers = self.holder.call("GET", path)
        number["cnam"] = "JO"
        match = {"If-Match": headers["ETag"]}
        first, again = (
            self.holder.ok("PATCH", path, number, {"Idempotency-Key": "k", **match})
            for _ in range(2)
        )
        self.assertEqual(first["action_id"], again["action_id"])
        now = self.holder.get(path)
        self.assertEqual(now["cnam"], "JO")
        self.assertIn("route", now["inherited"])
        self.assertEqual(self.holder.refusal("PATCH", path, now, match)[0], 412)
        for body, status in (
            ({**now, "number": "+12015550201"}, 422),
            ({**now, "carrier": {"ocn": "B"}}, 409),
            ({**now, "status": "released"}, 422),
            ({**now, "status_label": "x"}, 422),
            ({**now, "color": "X"}, 400),
            ({"status": "aging"}, 400),
        ):
            self.assertEqual(self.holder.refusal("PATCH", path, body)[0], status)

    def test_an_answer_with_edited_naptrs_keeps_its_route(self):
        """A list that only gets shorter is edited too."""
        path = "/v1/numbers/+12015550300"
        naptrs = [f'200 {i} "u" "E2U+sip" "!^.*$!sip:backup{i}@a.example!" .' for i in (1, 2)]
        self.holder.ok("PATCH", path, {"route": "sip:{number}@a.example"})
        for edited in naptrs, naptrs[:1]:
            number = self.holder.get(path)
            number["naptr"] = edited
            self.holder.ok("PATCH", path, number)
            self.assertEqual(
                fixture.public(self.holder.get(path)),
                {"route": "sip:{number}@a.example", "naptr": edited},
            )

    def test_an_import_moves_nothing_to_a_nameless_new_carrier(self):
        plan = "number,ocn\n1201800*,{}\n"
        self.assertIn("carriers to create: E\n", self.load(plan.format("E"), "--dry-run").stdout)
        self.assertIn("new carriers: E\n", self.load(plan.format("E"), "--sync", "p").stderr)
        first_list = self.load("number,ocn\n12018000002,J\n", "--sync", "ports")
        self.assertIn("new carriers: J\n", first_list.stderr)
        for text, words in (
            (plan.format("F"), "--take-over --keep-going"),
            ("number,ocn\n12018000001,F\n", "--sync ports"),
        ):
            said = self.load(text, *words.split(), expect=1).stderr
            self.assertIn("from E to the unknown carrier F", said)
            self.assertNotIn("new carriers", said)
            self.assertFalse(self.exists("F"))
        self.load(plan.format("F"), "--take-over", "--force")
        self.load("number,ocn,carrier\n1201800*,G,Gamma\n", "--take-over")
        self.load("number,ocn\n12018000001,H\n", "--take-over")  # not yet assigned
        self.load("number,ocn\n12018000001,I\n", "--take-over", expect=1)
