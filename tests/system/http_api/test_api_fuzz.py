"""Random calls of every route in doc/openapi.yaml, by every kind of caller. No
answer may be a 500 or break the contract, and e164d must end cleanly. See
doc/internals/fuzzing.md.
"""

import collections
import json
import os
import random
import unittest
import urllib.parse

from fixtures import api, fixture

CALLS = 250  # of a round, which begins with new keys and a new subscriber
PIN = "tulip-49382177"
OCNS = ["1510", "5678", "9999"]
TIMES = ["1970-01-01T00:00:00Z", "2020-02-29", "2999-01-01T00:00:00.5+01:00"]

# Plausible values by the name of a parameter or member, so that calls get past
# the parsers. Each round and its answers add more.
VALUES = {
    "country": ["1", "49"],
    "algorithm": ["hmac-sha256", "hmac-sha512"],
    **dict.fromkeys(("ocn", "carrier", "for", "from", "to"), OCNS),
    **dict.fromkeys(("since", "until", "at", "expires"), TIMES),
    **dict.fromkeys(("pin", "current_pin", "code"), [PIN, "0000"]),
    "route": ["sip:{number}@sbc.example", "tel:+12015550100"],
    "naptr": ['10 10 "u" "E2U+sip" "!^(.*)$!sip:\\\\1@a.example!" .'],
    "lrn": ["+12015550000"],
    "zip": ["07030"],
    "location": ["Hoboken, NJ", "40.7,-74.0"],
    "digits": ["11", "10-12"],
    "contact": ["a@b.example", "+12015550100"],
    "certificate": ["https://a.example/c"],
    "website": ["https://a.example"],
    "address": ["127.0.0.1:53", "[::1]:7300"],
    "pattern": ["*00", "555?1"],
    "q": ["cnam=a", "a"],
    "type": ["allocated,ported", "changed", "help"],
    "file": ["index.html", "app.js"],
    "folder": ["pages"],
    "wait": [0],
    "count": [1, 3],
    "Idempotency-Key": [str(i) for i in range(20)],
    "If-Match": ["*", '"1"'],
}
# Members that a route takes together, which its schema does not say.
SHAPES = [
    "numbers carrier set",
    "prefix count size carrier",
    "numbers pin to",
    "numbers code to",
    "numbers from to set",
    "action_id",
    "key since",
    "number last",
    "number pin",
    "name role ocn",
    "numbers from ocn set",
]
HOSTILE = [
    None,
    True,
    -1,
    0,
    256,
    65536,
    2**31,
    2**32,
    2**63 - 1,
    -(2**63),
    0.5,
    1e308,
    [],
    [[]],
    [None],
    [""],
    {},
    {"": {}},
    {"x-": ""},
    ["+12015550100"] * 1001,
    "",
    " ",
    "+",
    "*",
    "+*",
    ".",
    "..",
    "-",
    "\\",
    "\\999",
    '"',
    "%s%n",
    "\0",
    "\r\n",
    "\x1b[2J",
    "\u00fc",
    "\U0001f4de" * 70,
    "\udcff",
    "{",
    "{number}",
    "0" * 16,
    "9" * 20,
    "+" + "1" * 15,
    "+" + "1" * 15 + "*",
    "a." * 127,
    "9999-12-31T23:59:60Z",
    "0000-00-00",
    "0-0",
    "9" * 19 + "-" + "9" * 9,
    *("a" * n for n in (63, 64, 250, 255, 256, 1024, 5000)),
]
PARAMETER_MAX = 5000  # bytes
COLUMNS = [
    "ocn",
    "route",
    "lrn",
    "cnam",
    "assignee",
    "zip",
    "location",
    "locality",
    "contact",
    "x-a",
]
FIELDS = {
    "Accept": ["text/csv", "application/x-ndjson", "text/plain"],
    "Accept-Encoding": ["gzip"],
    "E164-Min-Slot": ["1", "x"],
    "Cookie": ["e164=", "e164=AAAA"],
    "Origin": ["null", "http://a"],
    "X-Forwarded-For": ["192.0.2.1", "::1, x", ","],
    "E164-Person": ["a b", ""],
    "Authorization": ["Basic", "Basic Og==", "Bearer ", "Bearer " + "A" * 300],
}


def resolve(node):
    if "$ref" not in node:
        return node
    _, _, kind, name = node["$ref"].split("/")
    return api.contract()["components"][kind][name]


def encode(value):
    text = value if isinstance(value, str) else json.dumps(value)
    return text.encode(errors="surrogateescape")


class Fuzzer:
    def __init__(self, registrar, seed):
        self.registrar = registrar
        self.random = random.Random(seed)
        self.values = collections.defaultdict(list)
        self.callers = []
        self.hostility = 0  # the share of a call's values that are damaged
        self.routes = [
            (
                method.upper(),
                path,
                operation,
                [
                    resolve(one)
                    for one in item.get("parameters", []) + operation.get("parameters", [])
                ],
            )
            for path, item in api.contract()["paths"].items()
            for method, operation in item.items()
            if method != "parameters" and path != "/v1/stop"
        ]

    def begin_round(self, index):
        """Repair what the last round may have revoked, frozen or closed."""
        registrar, operator = self.registrar, api.operator(self.registrar)
        keys = []
        for role, ocn in (
            ("authority", None),
            ("reader", None),
            ("transfer", None),
            ("carrier", "1510"),
            ("carrier", "5678"),
        ):
            name = f"{role}{index}.{ocn}".lower()
            made = operator.ok(
                "POST",
                "/v1/keys",
                {"name": name, "role": role, **({"ocn": ocn, "scope": "all"} if ocn else {})},
            )
            keys.append(api.Client(registrar, f"{name}:{made['secret']}"))
            if ocn:
                operator.call(
                    "PATCH", f"/v1/carriers/{ocn}", {"frozen": False, "quota_percent": None}
                )
        pool = f"+1{200 + index}"
        numbers = [
            pool + end
            for end in (
                "5550100",
                "5550101",
                "5550102",
                "556*",
                "5560001",
                "5561*",
                "5550103",
                "5550104",
                "*",
            )
        ]
        numbers += [f"{pool}5560010..{pool}5560029", f"{pool}5550100..{pool}5550102"]
        number = numbers[0]
        # after the first round, a random pool or block may be in the way
        call = api.Client.call if index > 0 else api.Client.ok
        call(operator, "PATCH", f"/v1/pools/{pool}", {"digits": "11"})
        for some, values in (
            (numbers[:1], {"pin": PIN}),
            (numbers[1:4], {"route": VALUES["route"][0]}),
        ):
            call(operator, "POST", "/v1/numbers", {"numbers": some, "carrier": "1510", **values})
        # from its own address: wrong PINs have put loopback's into backoff
        token = (
            api.Client(registrar)
            .call(
                "POST",
                "/v1/login",
                {"number": number, "pin": PIN},
                {"X-Forwarded-For": f"10.0.{index}.1"},
            )
            .body.get("token")
        )
        assert token or index > 0
        self.values.clear()
        names = [name, f"new{index}.1510"]
        self.values.update(
            number=numbers + [number] * 3,
            numbers=numbers + [number] * 3,
            prefix=[pool, f"{pool}555", f"{pool}556*", "+1", "+4930"],
            names=names,
            key=[f"carrier{index}.1510", name],
            name=names * 2 + ["r2", "@", "1510._ocn", ".".join([*number[:0:-1], fixture.ZONE])],
        )
        self.callers = [
            *[operator, keys[3]] * 3,
            *keys,
            api.Client(registrar),
            *[api.Client(registrar, None, {"Authorization": f"Bearer {token}"})] * 2,
        ]

    def learn(self, body):
        """Note what later calls can refer to."""
        if isinstance(body, list):
            for item in body[-3:]:
                self.learn(item)
        for name, value in body.items() if isinstance(body, dict) else ():
            if name in ("action_id", "next", "code") and value:
                self.values["cursor" if name == "next" else name].append(value)
            elif name == "items":
                self.learn(value)

    def damage(self, data):
        at = self.random.randrange(len(data) + 1)
        return (
            data[:at]
            + self.random.choice(
                [b"", self.random.randbytes(1), encode(self.random.choice(HOSTILE))]
            )
            + data[at + self.random.choice([0, 1, len(data)]) :]
        )

    def value(self, name, schema):
        if self.random.random() >= self.hostility:
            return self.plausible(name, resolve(schema))
        if self.random.random() < 0.6:
            return self.random.choice(HOSTILE)
        return self.damage(encode(self.plausible(name, resolve(schema)))).decode(
            errors="surrogateescape"
        )

    def members(self, schema):
        """Those that a random object has, with their schemas."""
        known = dict(
            schema.get("properties")
            or dict.fromkeys(
                ("cnam", "lrn", "route", "naptr", "contact", "location", "coordinates"),
                schema["additionalProperties"],
            )
        )
        if "patternProperties" in schema:
            known["x-a"] = schema["patternProperties"]["^x-"]
        known = {key: one for key, one in known.items() if not one.get("readOnly")}
        required = schema.get("required", [])
        shapes = [shape for shape in map(str.split, SHAPES) if {*required} <= {*shape} <= {*known}]
        if shapes and self.random.random() < 0.7:
            keys = self.random.choice(shapes)
        else:
            keys = required + self.random.choices(list(known), k=self.random.randint(1, 3))
        return {key: known[key] for key in keys}

    def plausible(self, name, schema):
        choice = self.random.choice
        kind = schema.get("type", "string")
        kind = choice(kind + kind[:1]) if isinstance(kind, list) else kind
        if "enum" in schema:
            return choice(schema["enum"])
        if kind == "object":
            return {key: self.value(key, one) for key, one in self.members(schema).items()}
        if kind == "array":
            return [
                self.value(name, schema["items"])
                for _ in range(max(choice([1, 1, 1, 1, 2, 3]), schema.get("minItems", 0)))
            ]
        if kind == "string":
            return choice(self.values[name][-12:] + VALUES.get(name, []) or ["a", "Ann Smith"])
        if kind == "integer" and name in ("wait", "count"):
            return choice(VALUES[name])
        return choice(
            {
                "null": [None],
                "boolean": [False, True],
                "number": [0, 40.7, -74, 180],
                "integer": [1, 2, 7, 11, 100],
            }[kind]
        )

    def body(self, kind, schema):
        if kind == "application/json":
            data = json.dumps(self.value("", schema)).encode()
        elif kind == "text/csv":
            columns = ["number"] + self.random.sample(COLUMNS, 2)
            data = ",".join(columns).encode() + b"".join(
                b"\n" + b",".join(encode(self.value(one, {})) for one in columns)
                for _ in range(self.random.randrange(4))
            )
        else:  # tests/fuzz/fuzz_raw.c goes deeper
            data = self.random.randbytes(self.random.randrange(40))
        return self.damage(data) if self.random.random() < self.hostility / 2 else data

    def make_call(self):
        """The arguments of api.Client.call_once."""
        self.hostility = self.random.choice([0, 0, 0.1, 0.3])
        ((method, path, operation, parameters),) = self.random.choices(
            self.routes, [1 + 2 * len(route[3]) for route in self.routes]
        )
        query, fields, body = [], {}, None
        for one in parameters:
            if not one.get("required") and self.random.random() > 0.25:
                continue
            name = one["name"]
            # After too long a head, the registrar closes before the body is sent.
            text = urllib.parse.quote(
                encode(self.value(name, one["schema"]))[:PARAMETER_MAX], safe=""
            )
            if one["in"] == "path":
                path = path.replace(f"{{{name}}}", text or "-")
            elif one["in"] == "query":
                query.append(f"{name}={text}")
            else:
                fields[name] = text.replace("%22", '"').replace("%2A", "*")
        for name, values in FIELDS.items():
            if self.random.random() < (0.2 if name == "Accept" else 0.015):
                fields[name] = self.random.choice(values)
        for kind, content in operation.get("requestBody", {}).get("content", {}).items():
            fields["Content-Type"] = kind
            body = self.body(kind, content["schema"])
        return method, "?".join([path, "&".join(query)]).rstrip("?"), body, fields

    def call(self):
        """The status of a random call."""
        caller, call = self.random.choice(self.callers), self.make_call()
        try:
            answer = caller.call_once(*call)
            assert answer.status != 500, answer.body
        except Exception as error:
            raise fixture.Failure(
                f"{str(error)[:600]}\ncaller {self.callers.index(caller)}: "
                f"{str(call)[:2000]}\n{self.registrar.log_text()[-1500:]}\n"
                f"e164d {'still runs' if self.registrar.is_alive() else 'has ended'}"
            ) from None
        if answer.status < 300:
            self.learn(answer.body)
        return answer.status


@fixture.slow
class Routes(unittest.TestCase):
    def test_random_calls(self):
        registrar = fixture.Registrar(extra="proxy:\n  trusted: [127.0.0.1]\n")
        registrar.init("--ns", "ns1=127.0.0.1")
        registrar.start()
        self.addCleanup(registrar.stop)  # shows what a sanitizer has found
        registrar.hurry_hasher()
        fuzzer = Fuzzer(registrar, int(os.environ.get("SEED", 1)))
        statuses = collections.Counter()
        for index in range(100 if fixture.Options.is_long else 8):
            fuzzer.begin_round(index)
            statuses.update(fuzzer.call() for _ in range(CALLS))
        # or the calls no longer get past the parsers
        self.assertGreater(statuses[200], statuses.total() / 8, statuses)
