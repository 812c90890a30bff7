"""Nobody but their carrier learns of labels, their names, quotes or parked routes. Carrier A marks
all of these with one word. Everybody else then reads all that can be read, and must not find it."""

import itertools
import json
import pathlib
import re
import time
import unittest
import urllib.parse

import dns.query

from fixtures import api, fixture, secondary_fixture, update_fixture, wire

MARKS = re.compile(rb"hush[a-z]*", re.IGNORECASE)
LABEL = "my-hushname"
PIN = "tulip-4938"
NOTIFY = pathlib.Path(fixture.Options.top, "src/e164-notify/e164-notify")

KEPT_BLOCK, SOLD_BLOCK, OTHER_BLOCK = BLOCKS = "+3902551*", "+3902552*", "+3902553*"
PREFIXES = "+39025511*", "+39025521*"
KEPT = "+3902551101"  # it is suspended, and B has ordered it
EXTENSION = KEPT + "1"
RELEASED = "+3902551102"
PORTED = "+3902551103"  # to B, with the PIN
REVIVED = "+3902551104"  # B has ported it while it was aging
IMPORTED = "+3902551105"  # to B
QUOTED = "+3902551106"
QUOTED_AND_PORTED = "+3902551107"
LEFT_BEHIND = "+3902552101"  # it stays with A in the block that B gains
QUOTED_AND_SOLD = "+3902552102"
TAKEN = "+3902552103"  # B assigns it under A's labeled prefix
ORDERED = "+3902553101"  # by A, from B
GAINED = "+3902553102"  # by A, from B
ASSIGNED = KEPT, RELEASED, PORTED, REVIVED, IMPORTED, LEFT_BEHIND
RESERVED = QUOTED, QUOTED_AND_PORTED, QUOTED_AND_SOLD
NAMES = *BLOCKS, *PREFIXES, *ASSIGNED, *RESERVED, EXTENSION, TAKEN, ORDERED, GAINED


def owner(name):
    return ".".join(reversed(name[1:]))


def marks_in(*answers):
    return {mark.decode() for answer in answers for mark in MARKS.findall(answer)}


def get_routes():
    """(path, query parameters) of each GET route that the registrar has."""
    text = pathlib.Path(fixture.Options.top, "src/api/routes.def").read_text()
    rows = re.findall(
        r'^ROUTE\("GET", "([^"]+)",(?:\s+\w+,){4}\s+((?:"[^"]*"\s*)+|NULL),', text, re.M
    )
    assert len(rows) == text.count('ROUTE("GET"')
    return [(path, re.findall(r"[a-z_]+", parameters)) for path, parameters in rows]


@fixture.slow
class Privacy(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.registrar = registrar = fixture.Registrar(extra="log:\n  level: debug\n")
        registrar.init("--ns", "ns1=127.0.0.1")
        registrar.start().hurry_hasher()
        cls.addClassCleanup(registrar.stop)
        cls.keys = {
            ocn: update_fixture.Key(
                registrar.ctl("key", "add", f"k.{ocn}", "--role", "carrier", "--ocn", ocn).stdout
            )
            for ocn in "ABC"
        }
        cls.a, cls.b, cls.c = (api.Client(registrar, cls.keys[ocn]) for ocn in "ABC")
        cls.operator, cls.stranger = api.operator(registrar), api.Client(registrar)
        key = secondary_fixture.transfer_key(registrar)
        cls.keys["transfer"] = update_fixture.Key(key)
        cls.secondary = secondary_fixture.Secondary(key, [registrar]).start()
        cls.addClassCleanup(cls.secondary.stop)
        cls.times, cls.actions, cls.orders = [], [], []
        for block, ocn in zip(BLOCKS, "AAB"):
            body = {"numbers": [block], "carrier": ocn, "digits": "10-12"}
            cls.operator.ok("POST", "/v1/numbers", body)
        cls.first_serial = cls.secondary.catch_up(registrar)
        cls.mark()
        cls.move()
        cls.secondary.catch_up(registrar)

    @classmethod
    def change(cls, client, method, path, numbers, **members):
        said = client.ok(method, path, {"numbers": list(numbers), **members})
        if path == "/v1/ports":
            cls.orders.append(said["id"])
        else:
            cls.actions.append(said["action_id"])
        return said

    @classmethod
    def note_time(cls):
        now = time.time()
        cls.times.append(time.strftime("%FT%T", time.gmtime(now)) + f"{now % 1:.6f}"[1:5] + "Z")

    @classmethod
    def mark(cls):
        def edit(numbers, client=cls.a, **values):
            return cls.change(client, "PATCH", "/v1/numbers", numbers, **values)

        subscriber = {"assignee": "Ann", "contact": ["ann@example.net"], "pin": PIN}
        edit(ASSIGNED, **subscriber, **{LABEL: "hushold"})
        edit([ORDERED, GAINED], cls.b, **subscriber)
        edit(ASSIGNED, suspended="yes", **{LABEL: "hushnumber"}, contact=["ann@example.org"])
        edit([EXTENSION], cnam="FAX", **{LABEL: "hushextension"})
        edit([*ASSIGNED, EXTENSION], route="sip:{number}@hushroute.example")
        edit([KEPT_BLOCK, SOLD_BLOCK], route="sip:{number}@a.example", **{LABEL: "hushblock"})
        edit(PREFIXES, **{LABEL: "hushprefix"})
        edit(RESERVED, reserved_for="hushquote")
        undone = edit([KEPT, PORTED, *PREFIXES], **{"my-hushgone": "hushundone"})
        cls.a.ok("POST", "/v1/undo", {"action_id": undone["action_id"]})
        cls.note_time()

    @classmethod
    def move(cls):
        def port(client, number, **members):
            return cls.change(client, "POST", "/v1/ports", [number], **members)

        cls.change(cls.a, "POST", "/v1/numbers/release", [RELEASED, REVIVED])
        for number in PORTED, REVIVED:
            port(cls.b, number, pin=PIN, set={"route": "sip:{number}@b.example"})
        port(cls.b, KEPT)
        port(cls.operator, QUOTED_AND_PORTED, **{"from": "A", "to": "B"})
        port(cls.a, ORDERED, set={LABEL: "hushorder"})
        port(cls.a, GAINED, pin=PIN, set={LABEL: "hushgained"})
        cls.a.ok("PATCH", f"/v1/numbers/{GAINED}", {"pin": PIN})
        said = cls.operator.load("take_over=true", f"number,ocn\n{IMPORTED},B\n")
        assert said[-1]["ported"] == 1, said
        cls.change(cls.operator, "POST", "/v1/transfers", [SOLD_BLOCK], **{"from": "A", "to": "B"})
        cls.change(cls.b, "PATCH", "/v1/numbers", [PORTED, TAKEN], pin=PIN)
        cls.note_time()

    def subscriber(self, number):
        token = self.stranger.ok("POST", "/v1/login", {"number": number, "pin": PIN})["token"]
        return api.Client(self.registrar, headers={"Authorization": f"Bearer {token}"})

    # --- HTTP

    def samples(self):
        """Values for each parameter. A new parameter makes the tests fail until it is here."""
        switches = "formatted last_ported end allocations brief notices".split()
        return dict.fromkeys(switches, ["true"]) | {
            "number": NAMES,
            "id": self.orders,
            "ocn": ["A", "B"],
            "report": ["utilization", "activity", "ports"],
            "name": [f"{owner(name)}.{fixture.ZONE}" for name in NAMES],
            "type": ["changed", "ported"],
            "folder": ["pages"],
            "file": ["index.html"],
            "at": self.times,
            "carrier": ["A", "B"],
            "prefix": ["+3902", *(name[:-1] for name in (*BLOCKS, *PREFIXES))],
            "range": [f"{KEPT}..{QUOTED_AND_PORTED}"],
            "status": ["assigned", "allocated", "aging", "reserved"],
            "only": ["blocks", "own-route", "ready"],
            "closed": ["true"],
            "summary": ["true"],
            "tz": ["Europe/Rome"],
            "q": ["Ann", "3902"],
            "field": ["assignee"],
            "where": ["assignee=Ann", "note=", "suspended=yes"],
            "by": ["block", "carrier", "number", "route", "reserved_for", "suspended"],
            "format": ["prometheus"],
            "text": [KEPT],
            "numbers": ["true"],
            "pattern": ["*1"],
            "size": ["10"],
            "digits": ["10"],
            "direction": ["in", "out"],
            "state": ["open", "completed"],
            "key": ["k.A"],
            "action_id": self.actions,
            "order": ["newest"],
            "since": ["1", self.times[0]],
            "until": self.times,
            "limit": ["1000"],
            "cursor": [],
            "wait": [],
        }

    def requests(self):
        """Each GET route in each format: without parameters, and with each alone and for A. The
        other routes that read follow."""
        samples, targets = self.samples(), []
        for template, parameters in get_routes():
            queries = [{}, *({name: one} for name in parameters for one in samples[name])]
            if "carrier" in parameters:
                queries += [{"carrier": "A"} | query for query in queries]
            holes = re.findall(r"{(\w+)}", template)
            for values in itertools.product(*(samples[hole] for hole in holes)):
                path = template.format_map(dict(zip(holes, values)))
                targets += [(f"{path}?{urllib.parse.urlencode(one)}", None) for one in queries]
        targets.append(("/v1/lookups", json.dumps({"numbers": [*ASSIGNED, *RESERVED]})))
        for action in *self.actions, *self.orders:
            targets.append(("/v1/undo?dry_run=true", json.dumps({"action_id": action})))
        return [(*one, kind) for one in targets for kind in ("application/json", "text/csv")]

    def found_by_http(self, client):
        """{path: marks}, for the answers that have any."""
        requests, found = self.requests(), {}
        answers = secondary_fixture.http_answers(client, requests)
        for (path, _, kind), (status, _, _, body) in zip(requests, answers):
            self.assertNotIn(status, (429, 500, 503), path)
            if marks := marks_in(body):
                found[f"{path} as {kind}"] = marks
        self.assertIn(200, [answer[0] for answer in answers])
        return found

    def test_the_holder_finds_the_marks_by_http(self):
        self.assertEqual(
            set().union(*self.found_by_http(self.a).values()),
            {
                "hush" + word
                for word in "name old number extension route block prefix quote gone undone order "
                "gained".split()
            },
        )

    def test_a_stranger_finds_none(self):
        self.assertEqual(self.found_by_http(self.stranger), {})

    def test_a_subscriber_finds_none(self):
        for number in KEPT, PORTED, TAKEN, ORDERED, GAINED:
            with self.subTest(number):
                self.assertEqual(self.found_by_http(self.subscriber(number)), {})

    def test_another_carrier_finds_none(self):
        self.assertEqual(self.found_by_http(self.c), {})

    def test_the_next_carrier_finds_none(self):
        self.assertEqual(self.found_by_http(self.b), {})

    def test_a_secondary_has_none(self):
        self.assertEqual(self.found_by_http(api.Client(self.secondary)), {})
        self.assertEqual(self.found_by_http(api.Client(self.registrar, self.keys["transfer"])), {})
        self.assertEqual(self.found_by_dns(self.secondary, None), set())
        self.assertEqual(marks_in(pathlib.Path(self.secondary.file).read_bytes()), set())

    def test_a_right_guess_gets_the_answer_of_a_wrong_one(self):
        def answers(client, word):
            guesses = [f"q={word}", f"where=reserved_for%3D{word}quote", f"by=my-{word}name"]
            guesses += [
                f"where=my-{word}name%3D{rest}" for rest in ("", "hushnumber", "hushprefix")
            ]
            requests = [
                (f"{path}?{guess}{more}", None, "application/json")
                for path, parameters in get_routes()
                for path in [path.replace("{report}", "utilization")]
                for guess in guesses
                for more in ("", "&carrier=A", "&status=aging")
                if guess.partition("=")[0] in parameters
            ]
            return {
                request[0].replace(word, "hush"): answer[3].replace(word.encode(), b"hush")
                for request, answer in zip(
                    requests, secondary_fixture.http_answers(client, requests)
                )
            }

        self.assertNotEqual(answers(self.a, "hush"), answers(self.a, "mute"))
        for client in self.stranger, self.b, self.c, self.subscriber(KEPT):
            self.assertEqual(answers(client, "hush"), answers(client, "mute"))

    # --- DNS

    def found_by_dns(self, server, key):
        answers = []
        with wire.Tcp(server.address) as connection:
            for name, rrtype in itertools.product(NAMES, ("TXT", "NAPTR", "ANY")):
                digits = owner(name.rstrip("*"))
                for at in (
                    owner(name),
                    f"{owner(name)}.w",
                    f"{digits}.A._ocn.w",
                    f"{digits}.B._ocn.w",
                    f"A._route.{digits}",
                ):
                    query = wire.query(f"{at}.{fixture.ZONE}", rrtype)
                    connection.send(update_fixture.sign(query, key) if key else query)
                    answers.append(connection.recv())
        return marks_in(*answers)

    def test_only_the_holder_finds_them_by_dns(self):
        self.assertLessEqual(
            {"hushname", "hushnumber", "hushroute", "hushprefix", "hushquote"},
            self.found_by_dns(self.registrar, self.keys["A"]),
        )
        for who in None, "B", "C", "transfer":
            self.assertEqual(self.found_by_dns(self.registrar, self.keys.get(who)), set(), who)

    def test_only_the_holder_tests_them_in_prerequisites(self):
        def answers(key, word):
            texts = [f"my-{word}name={rest}" for rest in ("", "hushnumber", "hushprefix")]
            said = []
            for name, text in itertools.product(NAMES, [*texts, f"reserved-for={word}quote"]):
                digits = owner(name.rstrip("*"))
                for at in f"_has.{owner(name)}", f"{owner(name)}.w", f"{digits}.A._ocn.w":
                    made = update_fixture.message(key)
                    made.present(at, "TXT", f'"{text}"')
                    said.append(f"{at}: {update_fixture.send(self.registrar.address, made)}")
            return said

        self.assertNotEqual(answers(self.keys["A"], "hush"), answers(self.keys["A"], "mute"))
        for key in self.keys["B"], self.keys["C"]:
            self.assertEqual(answers(key, "hush"), answers(key, "mute"))

    def test_no_zone_transfer_has_any(self):
        keys = self.keys["transfer"], update_fixture.authority(self.registrar)
        for key, kind in itertools.product(keys, ("AXFR", "IXFR")):
            messages = dns.query.xfr(
                fixture.LOOPBACK,
                fixture.ZONE,
                kind,
                port=self.registrar.port,
                keyring=key.ring,
                serial=self.first_serial,
                timeout=fixture.PATIENCE,
            )
            text = "\n".join(message.to_text() for message in messages)
            self.assertIn("b.example", text)
            self.assertEqual(marks_in(text.encode()), set(), kind)

    # --- what operators and their tools get

    def test_no_notice_to_a_subscriber_has_any(self):
        socket = f"{self.registrar.directory}/control.sock"
        words = "--since 0 --once --dry-run --mail-from registry@example.net".split()
        said = fixture.run([NOTIFY, "--socket", socket, *words]).stdout
        self.assertIn("ann@example.org", said)
        self.assertEqual(marks_in(said.encode()), set())

    def test_the_metrics_and_the_log_have_none(self):
        log = pathlib.Path(self.registrar.log)
        n_refusals = log.read_text().count("update-refused")
        wrong = (
            {LABEL: "hushtext"},
            {LABEL: "hush" * 30},
            {"my-hush name": "hushtext"},
            {"reserved_for": "hushother"},
            {"reserved_for": "hush" * 30},
            {"where": {LABEL: "hushguess"}, "cnam": "X"},
        )
        for name, values in itertools.product((KEPT, RELEASED, QUOTED, KEPT_BLOCK), wrong):
            self.b.call("PATCH", "/v1/numbers", {"numbers": [name], **values})
            if name in (RELEASED, QUOTED):
                self.a.call("PATCH", "/v1/numbers", {"numbers": [name], **values})
        self.a.call("POST", "/v1/numbers", {"numbers": [QUOTED], "reserved_for": "hushother"})
        self.a.call("GET", "/v1/numbers?where=my-hush%20name%3Dhushtext")
        self.a.load("", f"number,{LABEL}\n{QUOTED},hushtext\n{KEPT},{'hush' * 30}\n")
        for at, text in (
            (owner(KEPT), f"{LABEL}=hushtext"),
            (f"{owner(KEPT)}.w", f"{LABEL}={'hush' * 30}"),
            (f"{owner(KEPT)}.w", "my-hush name=hushtext"),
            (f"{owner(KEPT)}.w", "reserved-for=hushother"),
            (f"{owner(QUOTED)}.w", f"{LABEL}=hushtext"),
            (f"{owner(QUOTED)}.A._ocn.w", "reserved-for=hushother"),
            ("A._ocn", f"{LABEL}=hushtext"),
        ):
            for verb in "add", "present":
                made = update_fixture.message(self.keys["A"])
                if verb == "add":
                    made.add(at, 0, "TXT", f'"{text}"')
                else:
                    made.present(f"_has.{at}", "TXT", f'"{text}"')
                answer = update_fixture.send(self.registrar.address, made)
                self.assertNotEqual(answer.rcode, "NOERROR", (at, text))
        fixture.until("the log", lambda: log.read_text().count("update-refused") > n_refusals)
        for server in self.registrar, self.secondary:
            self.assertEqual(marks_in(api.operator(server).get("/metrics").encode()), set())
            lines = pathlib.Path(server.log).read_bytes().splitlines()
            self.assertEqual([line for line in lines if MARKS.search(line)], [])
