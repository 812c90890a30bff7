"""An error speaks of what the user typed, and advises only what exists in the user's channel."""

import json
import pathlib
import re
import unittest

from fixtures import api, fixture, update_fixture

HELD, FREE = "+12015550123", "+12015550130"
HELD_NAME, FREE_NAME = (".".join(number[:0:-1]) for number in (HELD, FREE))

FILES = {
    "dids.csv": "did,destination\n",
    "typo.csv": "number,cname\n",
    "joined.csv": f"number,cnam{FREE},BOB",
    "pins.csv": "number,pin\n",
    "bare.csv": f"number\n{FREE}\n",
    "held.csv": f"number,ocn\n{HELD},5678\n",
    "range.csv": f"number,ocn\n{FREE}..+12015550135,1510\n",
    "typo.yaml": "stat: registry\n",
}

# Each row has a mistake, and a part of its message.
E164CTL = [
    (f"allocate {FREE}", "--ocn: which carrier gets the number?"),
    (f"allocate {FREE} --ocn 9999", "add that carrier first; to do it anyway, use --force"),
    (f"allocate {FREE} --ocn at&t", "--ocn: 'at&t' is invalid"),
    ("allocate 201-555-013 --ocn 1510", "'201-555-013': +1201555013 is 1 digit too short"),
    ("allocate 201-555-013000 --ocn 1510", "2 digits too long"),
    ("allocate +1201555* --count many", "--count: expected 1 to"),
    (f"set {HELD} route=10.0.0.5:5060", "try 'sip:{number}@10.0.0.5:5060'"),
    (f"set {HELD} route=http://pbx", "route: expected a SIP address"),
    (f"set {HELD} cname=BOB", "unknown attribute 'cname'"),
    (f"set {HELD} contact=bob", "contact: expected a number"),
    (f"set {HELD} cnam=A|B", "as in O'NEIL & SONS"),
    (f"set {HELD} route=sip:bob:secret@a.example", "the form sip:user@example.com"),
    (f"set {HELD} cnam BOB", "'cnam': expected NAME=VALUE"),
    (f"set {FREE} cnam=BOB", "allocate it first"),
    (f"lock {FREE}", "allocate it first [not-allocated]"),
    (f"set {HELD} route=", "unset NUMBER route"),
    (f"set {HELD} cnam=A caller_name=B", "cnam takes one value"),
    (f"set {HELD} carrier=5678", "unknown attribute 'carrier'"),
    (f"unset {HELD} reserved", "unknown attribute 'reserved'"),
    (f"set {HELD} --caller-name A", "write a value as cnam=VALUE"),
    (f"set {HELD} sip:{FREE}@pbx.example", "write route=sip:"),
    (f"set cnam=A {HELD}", "the numbers come first"),
    (f"port {HELD} 739154", "--pin-file"),
    (f"status {HELD}", "e164ctl show"),
    ("export -o out.csv", "use >FILE"),
    (f"port {HELD} pin=1", "use --pin-file"),
    (f"set {HELD} --new-pin 2015550123", "use --new-pin-file"),
    ("export out.csv", "use >FILE"),
    ("import joined.csv", "--data-binary"),
    ("list --csv", "--format table|csv|json"),
    ("key add", "usage: e164ctl key add NAME --role"),
    ("import pins.csv", "--new-pin"),
    (f"get {HELD}", "did you mean 'show NUMBER'"),
    (f"show {HELD} {FREE}", "use --list FILE"),
    ("completion bash", "share/bash-completion/completions/e164ctl"),
    ("backup --key a.key out", "needs no key: use --config FILE"),
    ("ls", "did you mean 'list'"),
    ("keys", "did you mean 'key add|list"),
    ("frobnicate", "\n  allocate "),
    ("-u name:secret list", "'-u' cannot come before the command"),
    (f"shwo {HELD}", "did you mean 'show'?"),
    (f"show {HELD} --country USA", "--country: 'USA' is invalid"),
    ("list --status active", "--status: 'active' is invalid"),
    ("available +1201 --size 5", "the size must be 1, 10"),
    ("available +1201 --pattern %", "a pattern takes"),
    ("history --type port", "--type: 'port' is invalid"),
    ("history --since yesterday", "found 'yesterday'"),
    ("report --by day", "--by: expected pool, block, carrier, number, or the name of a value"),
    ("pool open +1202 --days-off weekend", "pool +1202: days-off: expected"),
    ("pool open +999", "--digits: the length of numbers"),
    ("pool close +1303", "there is no pool +1303"),
    ("carrier add 1510", "carrier 1510 exists already"),
    ("carrier set 1510 nmae=First", "unknown name 'nmae'"),
    ("carrier set 1510 default_route=sbc.example", "carrier 1510: default-route: expected"),
    ("key add bob --role carrier", "--ocn: which carrier is the key for?"),
    ("key add bob --role carrier --ocn 1510 --scope write", "--scope: 'write' is invalid"),
    ("key revoke nobody", "no active key nobody"),
    (f"port {HELD}", ": which carrier gets the number?"),
    (f"port-code {HELD} --for 5678 --hours 9999", "--hours: expected 1 to"),
    ("port list --status done", "--status: 'done' is invalid"),
    (f"set {HELD} cnam=A --ocn 1510", "--ocn: this names a routing table"),
    (f"unset {HELD} inherit", "set it to table or defaults"),
    ("release +1201777*", "to do it anyway, use --force"),
    ("import dids.csv", "'did', 'destination': a line at the top must name the columns"),
    ("import dids.csv", "run the same command again\n"),
    ("import typo.csv", "'cname': rename it to 'cnam'"),
    ("import bare.csv", "add its carrier in a column 'ocn'"),
    ("import held.csv", "use --take-over"),
    ("import range.csv", "use --assignments"),
]

E164D = [
    ("--conifg typo.yaml", "conifg"),
    ("typo.yaml", "typo.yaml is not an option"),
    ("--config missing.yaml", "missing.yaml: error: cannot be opened"),
    ("--config typo.yaml", "'stat'; did you mean 'state'?"),
    ("--state registry --ocn 1510", "--ocn needs --import"),
]

API = [
    (("POST", "/v1/numbers", {"numbers": [FREE]}), '"field": "/carrier"'),
    (("POST", "/v1/numbers", {"number": FREE}), "unknown name 'number' (write"),
    (("POST", "/v1/numbers", {"numbers": [FREE], "carrier": 1510}), "expected an OCN as a string"),
    (("POST", "/v1/numbers", {"numbers": [FREE], "carrier": "9999"}), "add that carrier first"),
    (
        ("POST", "/v1/numbers/release", {"numbers": ["+1201777*"]}),
        '"advice": {"parameter": "force"',
    ),
    (("POST", "/v1/numbers?number=1", {}), "into the JSON body"),
    (("GET", "/v1/numbers/available"), "/v1/available"),
    (("POST", "/v1/numbers", {"numbers": [{"number": FREE}]}), "/v1/imports"),
    (("PATCH", f"/v1/numbers/{HELD}", {"route": ""}), "send null"),
    (("PATCH", f"/v1/numbers/{HELD}", {"status": "released"}), "/v1/numbers/release"),
    (("GET", "/v1/numbers?limit=5000"), '"parameter": "limit"'),
    (("GET", "/v1/events?since=yesterday"), "'yesterday' is invalid"),
    (("GET", "/v1/carriers/9999"), "no carrier has the OCN 9999"),
    (("POST", "/v1/carriers/1510", {}), "carrier 1510 exists already"),
    (
        ("PATCH", "/v1/numbers", {"numbers": [HELD], "carrier": "1510", "cnam": "A"}),
        "this names a routing table",
    ),
    (("PATCH", "/v1/pools/+999", {"open": True}), '"field": "/digits"'),
    (("GET", "/v1/ports/12"), "no port order with this id"),
]

UPDATE = [
    ((HELD_NAME, "cname=BOB"), "cname"),
    ((HELD_NAME, "ocn=5678"), "1510 holds it"),
    ((FREE_NAME, "ocn=9999"), "to do it anyway, use the prerequisite _force"),
    ((FREE_NAME[2:], "ocn=1510"), "numbers there have 11 digits"),
    (("*.1.2.3.4.5.9.9.9", "ocn=1510"), "give its digits"),
]

COMMAND_LINE = re.compile(r"e164ctl|--[a-z]|`")


@fixture.slow
class Mistakes(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar()
        cls.registrar.init("--country", "US")
        cls.registrar.start()
        cls.addClassCleanup(cls.registrar.stop)
        for line in (
            "pool open +1201",
            "carrier add 1510",
            "carrier add 5678",
            f"allocate {HELD} +1201777* --ocn 1510 route=sip:{{number}}@sbc.example",
        ):
            cls.registrar.ctl(*line.split())
        cls.key = update_fixture.authority(cls.registrar)
        cls.folder = pathlib.Path(fixture.scratch())
        for name, text in FILES.items():
            (cls.folder / name).write_text(text)

    def check(self, table, message_of, foreign):
        """`foreign` matches the vocabulary of other channels."""
        wrong = [
            f"{mistake}: {message}"
            for mistake, part in table
            if part not in (message := message_of(mistake)) or re.search(foreign, message)
        ]
        self.assertFalse(bool(wrong), "\n".join(wrong))

    def error_of(self, program, *words):
        done = fixture.run([fixture.program(program), *words], expect=None, cwd=self.folder)
        self.assertIn(done.returncode, (1, 2), words)
        return done.stderr

    def test_e164ctl_names_its_options(self):
        command = ("e164ctl", "--config", self.registrar.config)
        self.check(
            E164CTL,
            lambda line: self.error_of(*command, *line.split()),
            r"`|the member|prerequisite|\._",
        )

    def test_advice_about_a_list_of_numbers_names_an_option(self):
        registrar = fixture.Registrar()
        registrar.init()
        registrar.start()
        self.addCleanup(registrar.stop)
        for command in ("show", "release", "history"):
            self.assertIn(
                "to read national numbers, use --country",
                self.error_of("e164ctl", "--config", registrar.config, command, "2015550100"),
            )

    def test_a_pin_that_is_only_piped_gets_the_option_that_reads_it(self):
        number, pin, key = "+12015550177", "tulip-7391-oak\n", self.folder / "next.key"
        self.registrar.ctl("allocate", number, "--ocn", "1510", "--new-pin-file", "-", input=pin)
        key.touch(0o600)
        key.write_text(
            self.registrar.ctl("key", "add", "next", "--role", "carrier", "--ocn", "5678").stdout
        )
        port = [
            fixture.program("e164ctl"),
            "--server",
            self.registrar.url,
            "--key",
            key,
            "port",
            number,
        ]
        self.assertIn("--pin-file", fixture.run(port, input=pin).stderr)
        self.assertEqual(self.registrar.holder(number[1:]), "1510")
        self.assertNotIn("--pin-file", fixture.run([*port, "--pin-file", "-"], input=pin).stderr)
        self.assertEqual(self.registrar.holder(number[1:]), "5678")

    def test_e164d_names_its_arguments(self):
        self.check(E164D, lambda line: self.error_of("e164d", *line.split()), "`")

    def test_the_api_names_its_parameters(self):
        client = api.Client(self.registrar, self.key)
        self.check(API, lambda call: json.dumps(client.call(*call).body), COMMAND_LINE)

    def test_an_update_gets_advice_for_dns(self):
        def reason(record):
            name, text = record
            request = update_fixture.message(self.key, fixture.ZONE)
            request.add(name, 60, "TXT", f'"{text}"')
            return update_fixture.send(self.registrar.address, request).reason

        self.check(UPDATE, reason, COMMAND_LINE)
