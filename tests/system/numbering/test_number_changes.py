"""The routes that change numbers."""

import concurrent.futures
import unittest

import dns.message
import dns.query

from fixtures import api, certificate_fixture, fixture, update_fixture

PIN = "tulip-4938"
MAIL = '100 20 "u" "E2U+email:mailto" "!^.*$!mailto:a@a.example!" .'


class Changes(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.registrar = registrar = fixture.Registrar()
        registrar.init()
        registrar.start()
        cls.addClassCleanup(registrar.stop)
        registrar.hurry_hasher()
        registrar.ctl("pool", "open", "+1201", "--digits", 11)
        cls.first, cls.second = (
            api.Client(
                registrar,
                registrar.ctl("key", "add", f"api.{ocn}", "--role", "carrier", "--ocn", ocn).stdout,
            )
            for ocn in ("1510", "5678")
        )
        cls.authority = api.Client(registrar, update_fixture.authority(registrar))
        cls.operator = api.operator(registrar)

    def allocate(self, *numbers, **values):
        return self.first.ok("POST", "/v1/numbers", {"numbers": numbers, **values})

    def show(self, number):
        return self.first.get(f"/v1/numbers/{number}")

    def patch(self, number, **values):
        self.first.ok("PATCH", f"/v1/numbers/{number}", values)
        return self.show(number)

    def holder(self, number):
        return self.show(number).get("carrier", {}).get("ocn")

    def records(self, number, rrtype):
        """The data of the records that a query gets."""
        return sorted(
            text.split(f" {rrtype} ")[1]
            for text in update_fixture.records(
                self.registrar.address, ".".join(reversed(number[1:])), rrtype
            )
        )

    def problem(self, client, *call):
        got = client.call(*call).body
        return tuple(got.get(name) for name in ("status", "code", "number", "field"))

    def test_placeholders_work_for_clients_that_omit_the_plus(self):
        self.registrar.ctl("carrier", "add", "PLUS")
        self.registrar.ctl("allocate", "+12019870123", "--ocn", "PLUS")
        for user, wanted in ("{digits}", "12019870123"), ("{digits}-{last4}", "12019870123-0123"):
            self.registrar.ctl("set", "+12019870123", f"route=sip:{user}@a.example")
            query = dns.message.make_query(f"3.2.1.0.7.8.9.1.0.2.1.{fixture.ZONE}", "NAPTR")
            host, port = self.registrar.address
            regexp = dns.query.tcp(query, host, port=port).answer[0][0].regexp.decode()
            for dialed in "+12019870123", "12019870123":
                self.assertEqual(
                    fixture.run(["sed", "-E", "s" + regexp], input=dialed).stdout,
                    f"sip:{wanted}@a.example",
                )

    def test_a_range_with_a_gap_changes_nothing(self):
        self.allocate("+12015587000..+12015587008")
        self.assertEqual(
            self.problem(
                self.first,
                "POST",
                "/v1/numbers/release",
                {"numbers": ["+12015587000..+12015587009"]},
            )[2],
            "+12015587009",
        )
        self.assertEqual(self.holder("+12015587000"), "1510")

    def test_values_are_set_served_and_removed(self):
        number = "+12015550201"
        properties = {
            "route": "sip:{last4}@a.example",
            "cnam": "A",
            "otc": "1",
            "lrn": "+12015550000",
            "x-site": "north",
            "naptr": [MAIL],
            "certificate": certificate_fixture.make("1510"),
        }
        subscriber = {
            "assignee": "Zoë",
            "zip": "00476",
            "location": "Anytown",
            "contact": ["+12015550100", "zoe@a.example"],
            "coordinates": [40.6892, -74.0445],
        }
        self.allocate(number, **properties, **subscriber, pin=PIN)
        shown = self.show(number)
        self.assertEqual(
            (fixture.public(shown), fixture.private(shown), shown["has_pin"]),
            (properties, subscriber, True),
        )
        self.assertEqual(len(self.records(number, "NAPTR")), 3)
        self.assertTrue(self.records(number, "CERT")[0].startswith("PKIX 0 0 MI"))
        for client in (api.Client(self.registrar), self.second):
            self.assertFalse({*subscriber, "has_pin"} & {*client.get(f"/v1/numbers/{number}")})
        self.first.ok("PATCH", f"/v1/numbers/{number}?subscriber=same", {"assignee": None})
        shown = self.patch(
            number, **dict.fromkeys(properties), **dict.fromkeys(subscriber), pin=None
        )
        self.assertEqual(
            (fixture.public(shown), fixture.private(shown), shown["has_pin"]), ({}, {}, False)
        )

    def test_route_and_naptr_leave_each_other_alone(self):
        number = "+12015550209"
        route = '100 10 "u" "E2U+sip" "!^.*$!sip:b@a.example!" .'
        self.allocate(number, route="sip:a@a.example", naptr=[MAIL])
        self.patch(number, route="sip:b@a.example")
        self.assertEqual(self.records(number, "NAPTR"), [route, MAIL])
        self.patch(number, naptr=[route.replace("100 10", "100 5")])
        self.patch(number, naptr=None)
        self.assertEqual(self.records(number, "NAPTR"), [route])
        self.patch(number, naptr=[MAIL], route=None)
        self.assertEqual(self.records(number, "NAPTR"), [MAIL])

    def test_a_number_inherits_from_its_block(self):
        number = "+12015560001"
        block = {"route": "sip:{digits}@b.example", "cnam": "BLOCK"}
        self.allocate("+1201556*", **block)
        self.assertEqual(self.show(number)["uri"], "sip:12015560001@b.example")
        own = {"route": "none", "cnam": "OWN"}
        self.assertEqual(fixture.public(self.patch(number, **own)), own)
        self.assertEqual(fixture.public(self.patch(number, **dict.fromkeys(own))), block)

    def test_a_thousand_change_all_or_none(self):
        numbers = [f"+12015570{i:03}" for i in range(1000)]
        self.second.ok("POST", "/v1/numbers", {"numbers": ["+12015571000"]})
        spoilt = {"numbers": numbers[1:] + ["+12015571000"]}
        self.assertEqual(
            self.problem(self.first, "POST", "/v1/numbers", spoilt),
            (409, "name-in-use", "+12015571000", None),
        )
        self.assertEqual(self.allocate(*numbers)["numbers"], numbers)
        change = {"cnam": "SHOP"}
        self.assertEqual(
            self.problem(self.first, "PATCH", "/v1/numbers", {**spoilt, **change}),
            (403, "not-holder", "+12015571000", None),
        )
        self.assertEqual(fixture.public(self.show(numbers[1])), {})
        self.first.ok("PATCH", "/v1/numbers", {"numbers": numbers, **change})
        code = self.first.ok("POST", "/v1/port-codes", {"numbers": numbers, "for": "5678"})["code"]
        for part in (numbers[:1], numbers[1:]):  # it is spent only for those named
            port = self.second.ok("POST", "/v1/ports", {"numbers": part, "code": code})
            self.assertEqual((port["from"]["ocn"], port["proof"]), ("1510", "code"))
        self.assertEqual(
            (self.holder(numbers[-1]), fixture.public(self.show(numbers[-1]))),
            ("5678", {"cnam": "SHOP"}),
        )

    def test_a_problem_names_the_value(self):
        numbers = ["+12015550301", "+12015550302"]
        for status, field, values in (
            (422, "/cnam", {"otc": "1", "cnam": "€", "x-a": "1"}),
            (422, "/locality", {"locality": "Anytown"}),
            (422, "/route", {"route": "sip:{x}@a"}),
            (422, "/naptr/1", {"naptr": [MAIL, MAIL[:-2]]}),
            (422, "/naptr/0", {"naptr": [MAIL.replace('"u"', "s")]}),
            (422, "/certificate", {"certificate": "x"}),
            (400, "/x-a~1b", {"x-a/b": 1}),
            (400, "", {"ocn": "5678"}),
            (422, "/coordinates", {"coordinates": [91, 0]}),
            (400, "/contact/0", {"contact": [None]}),
            (422, "/pin", {"pin": "123456"}),
        ):
            with self.subTest(field):
                got = self.problem(
                    self.first, "POST", "/v1/numbers", {"numbers": numbers, **values}
                )
                self.assertEqual(got[0], status)
                self.assertTrue(got[3].startswith(field), got)
        for status, body in (
            (422, {"numbers": numbers * 2}),
            (400, {"numbers": []}),
            (413, {"numbers": numbers * 501}),
            (400, {"count": 1}),
            (400, {"numbers": numbers, "prefix": "+1201", "count": 1}),
            (422, {"prefix": "+1201", "count": 1, "size": 2}),
        ):
            self.assertEqual(self.first.call("POST", "/v1/numbers", body).status, status)
        self.assertEqual(
            self.problem(self.authority, "PATCH", f"/v1/numbers/{numbers[0]}", {"cnam": "TYPO"}),
            (409, "not-allocated", numbers[0], None),
        )

    def test_the_registry_chooses_without_losing_a_race(self):
        body = {"prefix": "+12015580", "count": 5}
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            chosen = [
                *pool.map(
                    lambda client: client.ok("POST", "/v1/numbers", body)["numbers"],
                    [self.first, self.second] * 8,
                )
            ]
        self.assertEqual(len({number for some in chosen for number in some}), 80)
        self.assertEqual([self.holder(some[-1]) for some in chosen], ["1510", "5678"] * 8)
        blocks = {"prefix": "+1201559", "count": 2, "size": 1000}
        self.assertEqual(
            self.first.ok("POST", "/v1/numbers", blocks)["numbers"], ["+12015590*", "+12015591*"]
        )
        self.assertEqual(
            self.first.refusal("POST", "/v1/numbers", {**blocks, "count": 9}),
            (409, "not-available"),
        )

    def test_the_registry_chooses_unused_numbers_of_an_own_block(self):
        self.allocate("+1201562*")
        self.patch("+12015620000", zip="00476")
        body = {"prefix": "+1201562", "count": 1}
        self.assertEqual(self.first.ok("POST", "/v1/numbers", body)["numbers"], ["+12015620001"])
        self.assertEqual(self.second.refusal("POST", "/v1/numbers", body), (409, "not-available"))

    def test_if_match_sees_what_the_caller_sees(self):
        number = "+12015630001"
        path = f"/v1/numbers/{number}"

        def etag(client):
            return client.call("GET", path).headers["ETag"]

        def patch(client, tag, **subscriber):
            return client.refusal("PATCH", path, subscriber, {"If-Match": tag})

        self.allocate("+1201563*")
        self.patch(number, pin=PIN)
        subscriber = api.Client(self.registrar)
        subscriber.headers["Authorization"] = (
            "Bearer " + subscriber.ok("POST", "/v1/login", {"number": number, "pin": PIN})["token"]
        )
        public = etag(self.second)
        for i, client in enumerate((self.first, self.authority, self.operator, subscriber)):
            tag = etag(client)
            self.assertEqual(patch(client, tag, contact=[f"{i}@a.example"]), (200, None))
            self.assertEqual(patch(client, tag, contact=None), (412, "etag-mismatch"))
        self.assertEqual(patch(subscriber, etag(subscriber), zip="1"), (403, "not-authorized"))
        self.assertEqual(patch(subscriber, etag(subscriber), contact=None), (200, None))
        self.assertEqual(etag(self.second), public)
        tag = etag(self.first)
        self.patch("+1201563*", cnam="BLOCK")
        self.assertEqual(patch(self.first, tag, zip="1"), (412, "etag-mismatch"))

    def test_a_dry_run_shows_no_secret(self):
        body = {"numbers": ["+12015550204"]}
        self.assertEqual(
            self.first.ok("POST", "/v1/numbers?dry_run=true", {**body, "pin": "random"}),
            {**body, "formatted": ["+1 201 555 0204"]},
        )
        self.allocate(*body["numbers"])
        self.assertEqual(
            self.first.ok("POST", "/v1/port-codes?dry_run=true", {**body, "for": "5678"})["code"],
            "",
        )

    def test_release_and_reinstate(self):
        block, number = "+1201560*", "+12015600001"
        self.allocate(block, route="sip:{number}@a.example")
        self.patch(number, zip="00476")
        release = "POST", "/v1/numbers/release"
        self.assertEqual(
            self.problem(self.authority, *release, {"numbers": [block]}),
            (409, "in-use", block, None),
        )
        for named, status in ([block, number], "aging"), ([block], "assigned"):
            self.authority.ok("POST", "/v1/numbers/release?force=true", {"numbers": named})
            self.assertEqual(self.show(number)["status"], status)
            self.assertEqual(self.show("+12015600002")["status"], "aging")
            self.authority.ok("POST", "/v1/numbers/reinstate", {"numbers": named})
            self.assertEqual(fixture.private(self.show(number)), {"zip": "00476"})

    def test_only_the_authority_freezes(self):
        number = "+12015550291"
        self.allocate(number)
        self.assertEqual(
            self.problem(self.first, "PATCH", f"/v1/numbers/{number}", {"frozen": True}),
            (403, "not-authorized", number, None),
        )
        self.registrar.ctl("set", number, "frozen=maybe", expect=2)
        for command, word, event in (
            ("set", "frozen=yes", "frozen"),
            ("set", "frozen=no", "unfrozen"),
            ("set", "frozen=yes", "frozen"),
            ("unset", "frozen", "unfrozen"),
        ):
            self.registrar.ctl(command, number, word)
            self.assertEqual(self.show(number)["frozen"], event == "frozen")
            events = self.first.ok("GET", f"/v1/events?number={number[1:]}")["items"]
            self.assertEqual(events[-1]["type"], event)

    def test_a_freeze_is_lifted_where_it_was_set(self):
        ctl = self.registrar.ctl
        ctl("allocate", "+1201986*", "--ocn", "1510")
        ctl("set", "+1201986*", "frozen=yes")
        self.assertIn("+1201986*", ctl("set", "+12019860001", "frozen=no", expect=1).stderr)
        ctl("set", "+1201986*", "frozen=no")
        self.assertFalse(self.show("+12019860001")["frozen"])

    def test_e164ctl_accepts_hyphens_and_underscores_in_names(self):
        for word, limit in ("pending-limit=700", 700), ("pending_limit=", None):
            self.registrar.ctl("carrier", "set", "5678", word)
            self.assertEqual(self.second.ok("GET", "/v1/carriers/5678").get("pending_limit"), limit)
        self.assertIn(
            "would be",
            self.registrar.ctl("allocate", "+12015550292", "--ocn", "1510", "--dry_run").stdout,
        )

    def test_a_port_needs_its_proof(self):
        number = "+12015550203"
        body = {"numbers": [number]}
        port = self.second, "POST", "/v1/ports"

        def new_code():
            return self.first.ok("POST", "/v1/port-codes", {**body, "for": "5678"})["code"]

        pin = self.allocate(number, pin="random")["pins"][number]
        self.assertEqual(
            self.problem(*port, {**body, "pin": PIN}), (403, "pin-wrong", number, "/pin")
        )
        self.patch(number, locks={"port": True}, current_pin=pin)
        self.assertEqual(self.problem(*port, {**body, "pin": pin})[:2], (409, "locked"))
        self.assertEqual(
            self.problem(self.first, "POST", "/v1/port-codes", {**body, "for": "5687"}),
            (422, "unknown-ocn", None, "/for"),
        )
        code = new_code()
        self.first.ok("DELETE", f"/v1/port-codes/{number}")
        self.assertEqual(self.problem(*port, {**body, "code": code})[:2], (403, "pin-wrong"))
        code = new_code()
        self.first.ok("POST", "/v1/numbers/release", body)
        for path in ("/v1/ports?dry_run=true", "/v1/ports"):
            done = self.second.ok("POST", path, {**body, "code": code})
            self.assertEqual(done["from"]["ocn"], "1510")
        self.assertEqual(done["warnings"][0]["code"], "no-route")
        self.assertEqual(self.holder(number), "5678")
        for spent in ({}, {"code": code}, {"pin": pin}):
            self.assertEqual(self.problem(*port, {**body, **spent}), (409, "in-use", number, None))

    def test_the_authority_names_the_losing_carrier(self):
        body = {"numbers": ["+120156100*"], "to": "5678"}
        self.allocate("+1201561*")
        self.patch("+12015610001", cnam="A")
        self.assertEqual(
            self.problem(self.authority, "POST", "/v1/ports", body)[::3], (400, "/from")
        )
        self.assertEqual(
            self.authority.refusal("POST", "/v1/ports", {**body, "from": "5678"}),
            (409, "not-holder"),
        )
        self.operator.ok("POST", "/v1/ports", {**body, "from": "1510"})
        self.assertEqual(self.holder("+12015610001"), "5678")
