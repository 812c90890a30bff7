"""The subscriber of a number reads and changes it with the PIN and no key, after
a sign-in. Guessing stops only the guesser, and nobody learns what
is another's."""

import http.client
import itertools
import json
import re

import dns.message

from fixtures import api, fixture, update_fixture as uf, wire
from updates import test_rules

WRONG = "7150382946"


def name(number, top=""):
    return ".".join([*reversed(number), *top, fixture.ZONE, ""])


class Subscribers(test_rules.Carriers):
    """Each client has a loopback address of its own."""

    count = itertools.count(1)

    def carrier(self, ocn="1510"):
        return api.Client(self.registrar, self.keys[ocn])

    def change(self, number, values, ocn="1510"):
        return self.carrier(ocn).ok("PATCH", f"/v1/numbers/{number}", values)

    def new_pin(self, number, ocn="1510"):
        return self.change(number, {"pin": "random"}, ocn)["pins"]["+" + number]

    def new_code(self, number):
        return self.carrier().ok("POST", "/v1/port-codes", {"numbers": [number], "for": "5678"})[
            "code"
        ]

    def port(self, number, code):
        return (
            self.carrier("5678")
            .call("POST", "/v1/ports", {"numbers": [number], "code": code})
            .status
        )

    def allocate(self, number=None):
        """A new number of 1510, and its PIN."""
        number = number or f"1201592{next(self.count):04}"
        self.carrier().ok("POST", "/v1/numbers", {"numbers": [number], "assignee": "Jo"})
        return number, self.new_pin(number)

    def client(self):
        return f"127.1.{next(self.count)}.1"

    def anonymous(self, client=None):
        source = client or self.client(), 0
        return api.Client(
            self.registrar,
            connect=lambda: http.client.HTTPConnection(
                fixture.LOOPBACK, self.registrar.http_port, fixture.PATIENCE, source
            ),
        )

    def sign_in(self, number, pin, client=None):
        return self.anonymous(client).call("POST", "/v1/login", {"number": number, "pin": pin})

    def subscriber(self, number, pin):
        token = self.sign_in(number, pin).body["token"]
        return api.Client(self.registrar, headers={"Authorization": f"Bearer {token}"})

    def my(self, number, pin, *words, expect=0):
        """Again while the registrar is too busy to check the PIN."""
        done = fixture.until(
            "a look at the PIN",
            lambda: "[busy]"
            not in (
                got := self.registrar.remote(
                    None, "subscriber", number, *words, input=pin, expect=None
                )
            ).stderr
            and got,
        )
        self.assertEqual(done.returncode, expect, done.stderr)
        return (done.stderr if expect else done.stdout).strip()

    def ask(self, made, client=None):
        with wire.Tcp(self.registrar.address, source=client or self.client()) as connection:
            connection.send(made.to_wire())
            return uf.Answer(connection.recv(), made.keyring, made.mac)

    def send(self, made, *args):
        """The same, again after SERVFAIL: the machine may be busy."""
        return fixture.until(
            "an answer in time", lambda: (got := self.ask(made, *args)).rcode != "SERVFAIL" and got
        )


@fixture.slow
class Pin(Subscribers):
    def events(self, number, pin):
        return [
            (event["type"], event["by"])
            for event in self.subscriber(number, pin).get("/v1/events")["items"]
        ]

    def test_life_of_a_number(self):
        """The subscriber reads, changes and moves it. The next subscriber sees
        nothing of the one before."""
        number, pin = self.allocate()
        self.my(number, pin, "contact=jo@example.org", "--lock")
        self.my(number, pin, "--code-for", "5678", expect=1)
        self.change(number, {"locks": {"port": False}})
        pin = self.my(number, pin, "--new-pin")
        self.assertEqual(
            self.events(number, pin),
            [
                ("pin-set", "1510"),
                ("changed", "subscriber"),
                ("locked", "subscriber"),
                ("unlocked", "1510"),
                ("pin-set", "subscriber"),
            ],
        )
        shown = self.my(number, pin)
        self.assertRegex(shown, "(?s)Jo.*unlocked")
        self.assertNotIn("admin", shown)
        pin = self.new_pin(number)
        self.assertEqual(self.events(number, pin), [("pin-set", "1510")])
        self.assertEqual(self.port(number, self.my(number, pin, "--code-for", "5678")), 201)
        self.assertEqual(self.events(number, self.new_pin(number, "5678")), [("pin-set", "5678")])
        self.my(number, pin, expect=1)

    def test_sign_in_ends_with_the_pin(self):
        number, pin = self.allocate()
        subscriber, path = self.subscriber(number, pin), f"/v1/numbers/{number}"
        self.assertEqual(subscriber.get("/v1/login")["number"], "+" + number)
        self.change(number, {"pin": pin})
        for call in (
            ("GET", "/v1/login"),
            ("GET", path),
            ("GET", "/v1/events"),
            ("PATCH", path, {"locks": {"port": True}}),
        ):
            self.assertEqual(subscriber.refusal(*call)[0], 401, call)

    def test_code_seen_and_canceled(self):
        """The carrier's code outlives a new PIN, so the subscriber must see it."""
        number, _ = self.allocate()
        code = self.new_code(number)
        pin = self.new_pin(number)
        self.assertIn(("port-code-issued", "1510"), self.events(number, pin))
        self.my(number, pin, "--cancel-code")
        self.assertEqual(self.port(number, code), 403)

    def test_endless_changes_stop_only_themselves(self):
        number, pin = self.allocate()
        own, path = self.subscriber(number, pin), f"/v1/numbers/{number}"
        for i in range(400):
            values = {"contact": [f"jo{i % 2}@example.org"]}
            answer = own.call_once("PATCH", path, values)
            if answer.status == 429:
                break
        self.assertEqual((answer.status, answer.body.get("code")), (429, "throttled"))
        self.assertGreater(i, 50)
        self.assertIn("[throttled]", self.my(number, pin, "contact=a@example.org", expect=1))
        self.my(*self.allocate(), "contact=jo@example.org")
        code = self.new_code(number)
        self.my(number, pin, "--cancel-code")
        self.assertEqual(self.port(number, code), 403)
        self.carrier("5678").ok("POST", "/v1/ports", {"numbers": [number]})
        self.my(number, pin, "--cancel-port")
        self.my(number, pin, "--lock")
        own.ok("DELETE", "/v1/login")

    def test_mistakes_of_a_subscriber(self):
        """A contact is one that notices can reach, and a code is for a carrier
        that exists. A refusal of a PIN says why."""
        number, pin = self.allocate()
        self.my(number, pin, "contact=+1 (201) 555-0100")
        for contact in ("201 555 0100", "jo.example.org"):
            self.my(number, pin, f"contact={contact}", expect=1)
        subscriber, path = self.subscriber(number, pin), f"/v1/numbers/{number}"
        self.assertEqual(subscriber.get(path)["contact"], ["+12015550100"])
        self.assertIn(
            "no carrier has the OCN 5687", self.my(number, pin, "--code-for", "5687", expect=1)
        )
        for new, why in (
            ("1234567890", "easy to guess"),
            ("493821", "10 characters"),
            (f"jo{number[1:]}", "part of the number"),
        ):
            self.assertIn(why, subscriber.call("PATCH", path, {"pin": new}).body["detail"])

    def test_number_in_a_block(self):
        """A PIN assigns the number, so its first property does not cut the
        subscriber's history."""
        number = "12015928001"
        self.carrier().ok("POST", "/v1/numbers", {"numbers": ["12015928*"]})
        pin = self.new_pin(number)
        self.change(number, {"cnam": "ACME"})
        self.assertFalse(fixture.private(self.subscriber(number, pin).get(f"/v1/numbers/{number}")))
        self.assertIn(("pin-set", "1510"), self.events(number, pin))

    def test_guesser_stops_only_itself(self):
        """The sixth attempt is not looked at. The holder hears of it once."""

        def reports():
            return len(self.carrier().get(f"/v1/events?number={number}&type=pin-wrong")["items"])

        number, pin = self.allocate()
        guesser = self.client()
        for _ in range(5):
            self.assertEqual(self.sign_in(number, WRONG, guesser).status, 401)
        self.assertEqual(self.sign_in(number, pin, guesser).status, 429)
        fixture.until("the holder hears of it", reports)
        slot = self.registrar.status()["slot_applied"]
        for _ in range(3):
            self.assertEqual(self.sign_in(number, WRONG).status, 401)
        self.assertEqual(self.registrar.status()["slot_applied"], slot)
        self.assertEqual(self.sign_in(number, pin).status, 200)
        self.assertEqual(reports(), 1)

    def test_pin_signs_no_update(self):
        """The PIN of an unsigned UPDATE is neither checked nor counted."""
        number, pin = self.allocate()
        client = self.client()
        for guess in (pin, *[WRONG] * 5):
            made = uf.message()
            made.present(f"_pin.{name(number)}", "TXT", guess)
            made.add(name(number), 300, "TXT", "lock=port")
            self.assertEqual(self.ask(made, client).rcode, "REFUSED")
        self.assertEqual(self.sign_in(number, pin, client).status, 200)

    def test_short_pin_is_no_sign_in(self):
        number, _ = self.allocate()
        self.change(number, {"pin": "493821"})
        self.assertEqual(self.sign_in(number, "493821").status, 401)


class Others(Subscribers):
    """A carrier, subscriber or unauthenticated client gets the same bytes,
    whatever others have."""

    def look(self, number, rrtype="TXT"):
        """All that 5678 learns of a number, without the number itself."""
        made = dns.message.make_query(name(number, "w"), rrtype, use_edns=0)
        made.use_tsig(self.keys["5678"].ring)
        got = self.send(made)
        return (
            got.rcode,
            got.ede,
            got.message.answer,
            len(got.data),
            self.carrier("5678").get(f"/v1/events?number={number}")["items"],
        )

    def test_anonymous_client(self):
        """A wrong PIN, the PIN of another number, no PIN set, no number: one
        answer. Each takes a turn, so none is quicker."""
        _, pin = self.allocate()
        self.carrier().ok("POST", "/v1/numbers", {"numbers": ["12015930001"]})
        numbers = (self.allocate()[0], "12015930001", "12015930002")
        self.assertEqual(len({repr(self.sign_in(number, pin)[:2]) for number in numbers}), 1)

    def test_subscriber_has_one_number(self):
        """No route tells the subscriber of another number's subscriber, or
        makes a change that the PIN does not permit."""
        own, pin = self.allocate()
        other, _ = self.allocate()
        self.change(other, {"assignee": "Neighbor", "pin": None, "contact": None})
        self.new_code(other)
        subscriber = self.subscriber(own, pin)
        slot = self.registrar.status()["slot_applied"]
        for template, operations in api.contract()["paths"].items():
            path = re.sub(
                "{[^}]*}",
                "1510",
                template.replace("{number}", other).replace("{report}", "utilization"),
            )
            if (
                "get" not in operations
                or not path.startswith("/v1/")
                or template in ("/v1/status", "/v1/checks", "/v1/openapi.json")
            ):
                continue
            for accept in ("application/json", "text/csv"):
                got = subscriber.call("GET", path, None, {"Accept": accept})
                self.assertNotRegex(
                    repr(got.body), "Neighbor|admin" + ("" if other in path else f"|{other}"), path
                )
        for call in (
            ("PATCH", f"/v1/numbers/{other}", {"locks": {"port": True}}),
            ("PATCH", f"/v1/numbers/{own}", {"cnam": "JO"}),
            ("PATCH", f"/v1/numbers/{own}", {"zip": "07030"}),
            ("PATCH", f"/v1/numbers/{own}", {"locks": {"port": False}}),
            ("POST", "/v1/numbers/release", {"numbers": [own]}),
            ("POST", "/v1/port-codes", {"numbers": [own, other], "for": "5678"}),
            ("DELETE", f"/v1/port-codes/{other}"),
            ("GET", "/v1/ported"),
            ("PATCH", "/v1/carriers/1510", {"name": "Mine"}),
            ("POST", "/v1/keys", {"name": "jo.1510", "ocn": "1510"}),
            ("POST", "/v1/keys", {"name": "jo"}),
            ("POST", "/v1/imports", "number\n", {"Content-Type": "text/csv"}),
        ):
            self.assertEqual(subscriber.refusal(*call)[0], 403, call)
        self.assertEqual(self.registrar.status()["slot_applied"], slot)

    def test_carrier(self):
        """Another's number looks like one that never was. After a port neither
        side sees the other's time."""
        number, _ = self.allocate()
        code = self.new_code(number)
        for rrtype in ("TXT", "ANY", "NS"):
            self.assertEqual(self.look(number, rrtype), self.look("12015930002", rrtype))
        loser, winner = self.carrier(), self.carrier("5678")
        self.assertNotIn(number, repr(winner.get("/v1/events")))
        self.assertNotIn("'5678'", repr(loser.get(f"/v1/events?number={number}")))
        self.port(number, code)
        self.change(number, {"zip": "07030"}, "5678")
        for path in ("/v1/events?limit=1000", f"/v1/events?number={number}"):
            own = lambda client: repr(
                [
                    event
                    for event in client.get(path)["items"]
                    if event.get("number") == "+" + number
                ]
            )
            self.assertNotRegex(own(loser), "zip|admin.5678")
            self.assertNotRegex(
                own(winner), "allocated|assigned|pin-set|port-code-issued|admin.1510"
            )
        self.assertEqual(fixture.private(loser.get(f"/v1/numbers/{number}")), {})

    def test_undo_tells_no_carrier(self):
        """A refused undo does not tell when another's PIN or whois data
        changed."""
        number, _ = self.allocate()
        made = uf.message(self.keys["1510"])
        made.add(f"{'.'.join(reversed(number))}.w.{fixture.ZONE}.", 300, "TXT", "zip=07030")
        action = uf.send(self.registrar.address, made).action
        self.allocate()
        seen = set()
        for subject in (number, number[:-1] + "*", "12015930002"):
            for text in ("last", action, "0" * 24):
                made = uf.message(self.keys["5678"])
                made.add(f"_undo.{name(subject)}", 0, "TXT", text)
                seen.add(repr(self.send(made)))
        for text in (action, "0" * 24):
            made = uf.message(self.keys["5678"])
            made.add(f"_undo.{fixture.ZONE}.", 0, "TXT", text)
            seen.add(repr(self.send(made)))
        self.assertEqual(len(seen), 1, seen)
        self.assertIn("07030", repr(self.carrier().get(f"/v1/numbers/{number}")))


class Keys(Subscribers):
    def listed(self, key):
        return next(
            one
            for one in json.loads(self.registrar.ctl("key", "list", "--json").stdout)["items"]
            if one["name"] == key
        )

    def test_day_of_last_use(self):
        """Queries count as well as changes, and a restart forgets neither."""
        self.assertNotIn("last_used", self.listed("admin.1510"))
        self.run_as("1510", f'update add {name("12015930001")} 9 TXT ocn=1510')
        self.carrier("5678").get("/v1/numbers/12015930001")
        self.registrar.stop()
        self.registrar.start()
        for key in ("admin.1510", "admin.5678"):
            self.assertRegex(self.listed(key)["last_used"], r"^2...-..-..$")
        self.assertRegex(
            self.registrar.ctl("key", "list").stdout, "(?m)^authority +authority( +-)+$"
        )

    def test_no_key_outlives_its_maker(self):
        made = uf.message(
            uf.Key(
                self.registrar.ctl(
                    "key",
                    "add",
                    "temp",
                    "--role",
                    "carrier",
                    "--ocn",
                    "1510",
                    "--expires",
                    "2099-01-01",
                ).stdout
            )
        )
        made.add("next.1510._key.1510._ocn", 0, "TXT", "hmac-sha256:" + "A" * 32)
        self.assertEqual(self.send(made).rcode, "NOERROR")
        self.assertEqual(self.listed("next.1510")["expires"], self.listed("temp")["expires"])
