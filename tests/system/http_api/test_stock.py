"""A carrier keeps its stock through the API: it selects numbers exactly, labels them, suspends
them and reserves them, and nobody else learns of that."""

import csv
import datetime
import json
import pathlib
import unittest
import urllib.parse

from fixtures import api, fixture

CSV = {"Accept": "text/csv"}
PIN = "tulip-4938"
TABLE = "sip:{number}@table.example"
ONE = "sip:{number}@sbc1.example"
TWO = "sip:{number}@sbc2.example"
BARRED = "sip:barred@media.example"


def query(conditions, **more):
    return urllib.parse.urlencode([("where", one) for one in conditions] + list(more.items()))


class Stock(unittest.TestCase):
    """Carrier A holds +312071*, with a route, and +4930123*, whose numbers have extensions. Each
    test has a part of its own."""

    @classmethod
    def setUpClass(cls):
        cls.registrar = registrar = fixture.Registrar()
        registrar.init()
        registrar.start()
        cls.addClassCleanup(registrar.stop)

        def client(name, *words):
            return api.Client(registrar, registrar.ctl("key", "add", name, *words).stdout)

        cls.a = client("api.a", "--role", "carrier", "--ocn", "A")
        cls.b = client("api.b", "--role", "carrier", "--ocn", "B")
        cls.reader = client("reader", "--role", "reader")
        cls.operator = api.operator(registrar)
        cls.stranger = api.Client(registrar)
        for block, ocn, digits in (
            ("+312071*", "A", "11"),
            ("+312072*", "B", "11"),
            ("+4930123*", "A", "9-13"),
        ):
            cls.operator.ok(
                "POST", "/v1/numbers", {"numbers": [block], "carrier": ocn, "digits": digits}
            )
        cls.set("+312071*", route=TABLE, otc="Table")

    @staticmethod
    def body(numbers, values):
        named = {name.replace("my_", "my-"): value for name, value in values.items()}
        return {"numbers": numbers.split(), **named}

    @classmethod
    def add(cls, numbers, client=None, **values):
        return (client or cls.a).ok("POST", "/v1/numbers", cls.body(numbers, values))

    @classmethod
    def set(cls, numbers, **values):
        return cls.a.ok("PATCH", "/v1/numbers", cls.body(numbers, values))

    def show(self, number, client=None):
        return (client or self.a).get(f"/v1/numbers/{number}")

    def items(self, *conditions, client=None, **more):
        path = f"/v1/numbers?{query(conditions, **more)}"
        page = (client or self.a).get(path)
        items = page["items"]
        while "next" in page:
            page = (client or self.a).get(f"{path}&cursor={page['next']}")
            items += page["items"]
        return items

    def found(self, *conditions, **more):
        return " ".join(item["number"] for item in self.items(*conditions, **more))

    def export(self, *conditions, **more):
        return self.a.get(f"/v1/numbers?{query(conditions, **more)}", CSV)

    def rows(self, *conditions, **more):
        rows = csv.DictReader(self.export(*conditions, **more).splitlines())
        filled = [{name: cell.lstrip("'") for name, cell in row.items() if cell} for row in rows]
        return {row["number"]: row for row in filled}

    def assert_changes_nothing(self, text):
        *lines, result = self.a.load("", text)
        counts = [result[name] for name in ("added", "changed", "removed", "refused")]
        self.assertEqual((result["ok"], counts), (True, [0, 0, 0, 0]), lines)

    def assert_writes_back(self, number):
        before = self.show(number)
        self.a.ok("PATCH", f"/v1/numbers/{number}", before)
        self.assertEqual(self.show(number), before)

    def mismatches(self, method, path, body, client=None):
        answer = (client or self.a).call(method, path, body)
        self.assertEqual(answer.status, 412, answer.body)
        return " ".join(answer.body["numbers"])

    def subscriber(self, number):
        token = self.stranger.ok("POST", "/v1/login", {"number": number, "pin": PIN})["token"]
        return api.Client(self.registrar, headers={"Authorization": f"Bearer {token}"})


class Selection(Stock):
    def test_values_are_compared_exactly(self):
        self.add("+31207100001 +31207100003", assignee="C12", contact=["a@x.test", "b@x.test"])
        self.add("+31207100002", assignee="C120", location="Dam 1")
        self.add("+31207100004", assignee="c12")
        self.add("+31207100005")
        self.add("+31207200001", self.b, assignee="C12")
        self.assertEqual(self.found("assignee=C12"), "+31207100001 +31207100003")
        self.assertEqual(self.found("assignee=C12", limit=1), "+31207100001 +31207100003")
        self.assertEqual(self.found("assignee=C12", client=self.b), "+31207200001")
        self.assertEqual(self.found("contact=b@x.test"), "+31207100001 +31207100003")
        self.assertEqual(self.found("assignee=", prefix="+3120710"), "+31207100005")
        self.assertEqual(self.found("assignee=C120", "location="), "")
        self.assertEqual(self.found("assignee=C12", q="0003"), "+31207100003")
        self.assertEqual(list(self.rows("assignee=C12")), ["+31207100001", "+31207100003"])
        zone = self.a.get("/v1/records?" + query(["assignee=C120"])).splitlines()
        self.assertEqual({line[:7] for line in zone if line[0].isdigit()}, {"2.0.0.0"})

    def test_inherited_values_match_and_name_their_entry(self):
        self.add("+31207110001")
        self.add("+31207110002", route=ONE, otc="Own")
        self.add("+31207110003", route=TABLE)
        here = {"prefix": "+3120711"}
        self.assertEqual(self.found(f"route={TABLE}", **here), "+31207110001 +31207110003")
        self.assertEqual(self.found(f"route={ONE}", **here), "+31207110002")
        self.assertEqual(self.found(f"route={TABLE}", status="allocated"), "+312071*")
        item = self.items("otc=Table", **here)[0]
        self.assertEqual(item["from_entry"], {"route": "+312071*", "otc": "+312071*"})
        drain = self.body("+31207110001 +31207110003", {"where": {"route": TABLE}, "route": TWO})
        self.assertEqual(self.mismatches("PATCH", "/v1/numbers", drain), "+31207110001")

    def test_defaults_match(self):
        self.add("+31207200002", self.b)
        self.b.ok("PATCH", "/v1/carriers/B", {"default_route": TWO, "line_type": "voip"})
        for condition in f"route={TWO}", "line_type=voip":
            self.assertIn("+31207200002", self.found(condition, client=self.b))

    def test_mistakes_are_refused(self):
        for client, text, parameter in (
            (self.a, query(["account=C12"]), "where"),
            (self.a, query(["assignee"]), "where"),
            (self.a, query(["coordinates="]), "where"),
            (self.a, query(["note="] * 9), "where"),
            (self.a, query(["reserved_for="]), "where"),
            (self.a, query(["route=x"], status="aging"), "where"),
            (self.reader, query(["note=x"]), "carrier"),
        ):
            answer = client.call("GET", f"/v1/numbers?{text}")
            self.assertEqual((answer.status, answer.body["parameter"]), (400, parameter), text)
        for where in {}, "note=x", {"note": None}, {"account": "C12"}:
            body = {"numbers": ["+31207120009"], "where": where}
            self.assertEqual(self.a.refusal("POST", "/v1/numbers/release", body)[0], 400)

    def test_guard_spares_what_no_longer_matches(self):
        self.add("+31207120001..+31207120003", note="old")
        self.set("+31207120002", note="kept")
        body = {"numbers": ["+31207120001..+31207120004", "+312071*"], "where": {"note": "old"}}
        stale = "+31207120002 +31207120004 +312071*"
        self.assertEqual(self.mismatches("PATCH", "/v1/numbers", body | {"cnam": "X"}), stale)
        self.assertEqual(self.mismatches("POST", "/v1/numbers/release", body), stale)
        self.assertEqual(self.found("cnam=", "note=old"), "+31207120001 +31207120003")

        body["numbers"] = ["+31207120001", "+31207120003"]
        self.a.ok("POST", "/v1/numbers/release", body)
        self.assertEqual(self.found("note=old", status="aging"), "+31207120001 +31207120003")
        self.assertEqual(self.found("note=old", status="aging", client=self.b), "")
        self.a.ok("POST", "/v1/numbers/reinstate", body)
        self.assertEqual(self.found("note=old"), "+31207120001 +31207120003")

    def test_retry_gets_the_first_answer(self):
        self.add("+31207130001", note="before")
        body = self.body("+31207130001", {"where": {"note": "before"}, "note": "after"})
        first, second = (
            self.a.ok("PATCH", "/v1/numbers", body, {"Idempotency-Key": "once"}) for _ in range(2)
        )
        self.assertEqual(first["action_id"], second["action_id"])
        self.assertEqual(self.mismatches("PATCH", "/v1/numbers", body), "+31207130001")

    def test_guard_is_no_oracle(self):
        self.add("+31207140001", note="secret", pin=PIN)
        subscriber = self.subscriber("+31207140001")
        for client in self.b, subscriber:
            right, wrong = (
                client.call(
                    "PATCH",
                    "/v1/numbers",
                    self.body("+31207140001", {"where": {"note": note}, "contact": None}),
                )
                for note in ("secret", "guess")
            )
            self.assertGreaterEqual(right.status, 400)
            self.assertEqual(right.body, wrong.body)
        body = self.body("+31207140001", {"where": {"note": "secret", "ocn": "B"}, "cnam": "X"})
        self.assertEqual(
            self.mismatches("PATCH", "/v1/numbers", body, self.operator), "+31207140001"
        )

    def test_long_run_of_foreign_numbers(self):
        self.add("+31207199998..+31207199999", note="far")
        self.add("+493012399", note="far")
        for part in range(2):
            self.add(f"+3120717{part}000..+3120717{part}999")
            self.add(f"+3120727{part}000..+3120727{part}599", self.b, note="far")
        self.assertEqual(self.found("note=far"), "+31207199998 +31207199999 +493012399")


class Labels(Stock):
    def test_labels_are_inherited(self):
        self.set("+3120710*", my_supplier="Acme", my_area="North")
        self.set("+312071001*", my_supplier="Bolt")
        self.add("+31207100001 +31207100101")
        self.add("+31207100002", my_supplier="Own")
        self.add("+31207100003", inherit="defaults", route=ONE)
        for client in self.a, self.reader:
            number = self.show("+31207100101", client)
            self.assertEqual((number["my-supplier"], number["my-area"]), ("Bolt", "North"))
            self.assertLessEqual({"my-supplier", "my-area"}, set(number["inherited"]))
            self.assertEqual(number["from_entry"]["my-supplier"], "+312071001*")
        self.assertEqual(self.show("+31207100999")["my-supplier"], "Acme")
        here = {"prefix": "+3120710"}
        self.assertEqual(self.found("my-supplier=Acme", **here), "+31207100001")
        self.assertEqual(self.found("my-supplier=", **here), "+31207100003")
        self.assertEqual(self.found("my-supplier=Bolt", status="allocated"), "+312071001*")
        self.assertEqual(self.found(q="bolt"), "+312071001* +31207100101")
        self.assertEqual(self.found(q="own", field="my-supplier"), "+31207100002")
        self.set("+31207100001", where={"my-supplier": "Acme", "my-none": ""}, cnam="ACME")
        self.assert_writes_back("+31207100001")
        self.assert_writes_back("+312071001*")

    def test_extension_follows_its_number(self):
        self.add("+493012340", my_account="PBX")
        self.set("+49301234012", cnam="FAX")
        self.set("+49301234013", cnam="DOOR")
        pbx = "+493012340 +49301234012 +49301234013"
        self.assertEqual(self.found("my-account=PBX"), pbx)
        self.assertEqual(self.found("my-account=PBX", limit=1), pbx)
        self.assertEqual(self.found("my-account=PBX", "cnam=DOOR"), "+49301234013")
        self.assertEqual(self.found(q="pbx", prefix="+49"), pbx)
        self.set("+49301234012", where={"my-account": "PBX"}, cnam="SALES")

    def test_exports_have_every_own_label(self):
        self.add("+31207110000..+31207110099")
        self.set("+31207110077", my_rare="1")
        self.set("+31207111*", my_use="test")
        self.set("+31207112*", my_use="pbx", route=ONE)
        self.set("+3120711300*", my_use="gold")
        rows = self.rows(prefix="+3120711")
        self.assertEqual(rows["+31207110077"]["my-rare"], "1")
        self.assertEqual(rows["+31207111*"], {"number": "+31207111*", "my-use": "test"})
        self.assertEqual(rows["+31207112*"]["route"], ONE)
        self.assertEqual(rows["+3120711300*"]["my-use"], "gold")
        self.assertEqual(self.rows("my-rare=1")["+31207110077"]["my-rare"], "1")
        self.assertTrue(self.export(end="true").endswith("#end skipped=0 defaults=0\n"))
        self.assert_changes_nothing(self.export())

        entries = self.reader.get("/v1/routes?prefix=%2B3120711")["items"]
        self.assertEqual([entry["my-use"] for entry in entries], ["test", "pbx", "gold"])
        page = self.a.get("/v1/routes?prefix=%2B3120711&limit=1&cursor=31207111-A")
        self.assertEqual(page["items"], entries[1:2])
        table = self.a.get("/v1/routes", CSV)
        self.assertIn("gold", table)
        self.assert_changes_nothing(table)

    def test_nobody_else_finds_a_label(self):
        self.add("+31207120001", pin=PIN)
        subscriber = self.subscriber("+31207120001")
        clients = self.stranger, self.b, subscriber
        path = "/v1/numbers/+31207120001"
        tags = [client.call("GET", path).headers["ETag"] for client in clients]
        self.set("+31207120001 +3120712*", my_cost="Secret")
        self.set("+31207120002", reserved_for="Secret")
        self.assertEqual([client.call("GET", path).headers["ETag"] for client in clients], tags)
        self.a.call("PATCH", "/v1/numbers/+31207120003", {"my-cost": "Secret"})
        self.a.call("POST", "/v1/numbers", {"numbers": ["+31207120002"]})
        self.a.call("PATCH", "/v1/numbers/+31207120001", {"my-cost": "Secret" * 20})
        texts = [self.registrar.log_text(), self.operator.get("/v1/records")]
        for client in clients:
            for target in (
                path,
                "/v1/numbers/+31207120002",
                "/v1/numbers/+3120712*",
                "/v1/numbers?q=secret",
                "/v1/numbers?status=reserved",
                "/v1/numbers?carrier=A",
                "/v1/routes?prefix=%2B3120712",
                "/v1/records",
                f"/rdap/domain/1.0.0.0.2.1.7.0.2.1.3.{fixture.ZONE}",
            ):
                texts.append(json.dumps(client.call("GET", target).body))
        for text in texts:
            self.assertNotRegex(text, "my-cost|Secret")

    def test_removal_of_a_carrier_deletes_its_labels(self):
        prefixes = [f"+312073{i:03}*" for i in range(250)]
        self.operator.ok("POST", "/v1/carriers/C", {})
        body = {"numbers": prefixes, "carrier": "C", "my-use": "gone"}
        self.operator.ok("PATCH", "/v1/numbers", body)
        self.assertTrue(self.operator.get("/v1/routes?carrier=C")["items"])
        self.operator.ok("DELETE", "/v1/carriers/C")
        self.assertEqual(self.operator.get("/v1/routes?carrier=C")["items"], [])

    def test_only_the_gaining_carrier_sees_those_of_an_order(self):
        self.add("+31207130001", my_account="Loser")
        body = {"numbers": ["+31207130001"], "set": {"route": TWO, "my-account": "Gainer"}}
        path = "/v1/ports/" + self.b.ok("POST", "/v1/ports", body)["id"]
        self.assertEqual(self.b.get(path)["values"][0]["my-account"], "Gainer")
        self.assertNotIn("my-", json.dumps(self.a.get(path)))
        self.a.ok("POST", f"{path}/approve", {})
        self.assertEqual(self.show("+31207130001", self.b)["my-account"], "Gainer")
        self.assertNotIn("my-account", self.show("+31207130001"))


class Suspension(Stock):
    def suspend(self, numbers, value):
        """Suspend numbers, and check that their holder sees no other change."""
        before = [self.show(number) for number in numbers.split()]
        self.set(numbers, suspended=value)
        for old in before:
            new = self.show(old["number"])
            self.assertEqual(new.pop("uri", "yes"), value)
            del old["uri"]
            self.assertEqual(new, old | {"suspended": value})
            self.assert_writes_back(old["number"])

    def test_holder_reads_the_parked_routes(self):
        self.add("+31207100001 +31207100002", route=ONE, backup_route=TWO)
        self.add("+31207100003 +31207100004")
        here = {"prefix": "+3120710"}
        before = self.export(**here)
        self.suspend("+31207100001 +31207100003", BARRED)
        self.suspend("+31207100002 +31207100004", "yes")
        self.assertEqual(self.show("+31207100001", self.stranger)["route"], BARRED)
        own, inheriting = "+31207100001 +31207100002", "+31207100003 +31207100004"
        self.assertEqual(self.found(f"route={ONE}", **here), own)
        self.assertEqual(self.found(f"backup_route={TWO}", **here), own)
        self.assertEqual(self.found(q="sbc2", **here), own)
        self.assertEqual(self.found(only="own-route", **here), own)
        self.assertEqual(self.found(f"route={TABLE}", **here), inheriting)
        self.assertEqual(self.found(f"route={BARRED}"), "")
        self.assertEqual(self.found("suspended=yes", **here), "+31207100002 +31207100004")
        self.assertEqual(self.export(**here), before)
        self.assert_changes_nothing(before)
        path = "/v1/numbers?prefix=%2B3120710&end=true"
        self.assertTrue(self.a.get(path, CSV).endswith("#end skipped=0 defaults=0\n"))
        counted = self.a.get(path, CSV | {"Prefer": "count-suspended"})
        self.assertTrue(counted.endswith(" suspended=4\n"))

        self.set(own, where={"route": ONE}, route=TABLE)
        self.assertEqual(self.show("+31207100001")["uri"], BARRED)
        self.set("+31207100001", where={"suspended": BARRED}, suspended=None)
        self.assertEqual(self.show("+31207100001")["uri"], "sip:+31207100001@table.example")

    def test_extensions_are_covered(self):
        self.add("+493012340", route=ONE)
        self.set("+49301234012 +49301234020*", route=TWO)
        self.set("+49301234013", cnam="FAX")
        before = self.export(prefix="+4930")
        self.suspend("+493012340", BARRED)
        for number, route in ("+49301234012", TWO), ("+49301234013", ONE), ("+49301234014", ONE):
            shown = self.show(number)
            self.assertEqual((shown["route"], shown["uri"]), (route, BARRED))
            self.assertIn("suspended", shown["inherited"])
        self.assertEqual(self.export(prefix="+4930"), before)
        self.assertEqual(self.found(f"route={TWO}", prefix="+4930"), "+49301234012 +49301234020*")
        self.set("+49301234012 +49301234020*", where={"route": TWO}, route=TABLE)

    def test_zone_file_stops_calls_and_keeps_routes(self):
        self.add("+31207110001", route=ONE)
        self.add("+31207110002")
        self.set("+31207110001 +31207110002", suspended=BARRED)
        before = self.items(prefix="+3120711")
        path = pathlib.Path(self.registrar.directory, "stock.zone")
        for words in (), ("--ocn", "A"):
            text = self.registrar.ctl("export", "--format", "zone", "+3120711", *words).stdout
            lines = text.splitlines()
            self.assertEqual([line[:7] for line in lines if "sbc1" in line], [";e164d:"])
            self.assertEqual([line[-9:] for line in lines if "barred" in line], ["; derived"] * 2)
            path.write_text(text)
            self.registrar.ctl("import", path)
            self.assertEqual(self.items(prefix="+3120711"), before)


class Reservations(Stock):
    def available(self, prefix, size=1):
        return self.a.get(f"/v1/available?prefix=%2B{prefix}&size={size}&limit=1")["items"]

    def test_quote_is_kept_and_taken(self):
        made = self.set("+3120710000*", reserved_for="Q-1", reserved_until="2099-02-01")
        self.assertEqual(len(made["numbers"]), 10)
        number = self.show("+31207100003", self.reader)
        self.assertEqual(
            [number[name] for name in ("status", "reserved_for", "reserved_until")],
            ["allocated", "Q-1", "2099-02-01T23:59:59Z"],
        )
        self.assert_writes_back("+31207100003")
        self.assertEqual(self.found("reserved_for=Q-1", limit=3), " ".join(made["numbers"]))
        self.assertEqual(self.found(status="reserved", prefix="+3120710").split(), made["numbers"])
        self.assertEqual(self.available(3120710), ["+31207100010"])
        self.assertEqual(self.available(3120710, 100), ["+312071001*"])
        chosen = self.a.ok("POST", "/v1/numbers", {"prefix": "+3120710", "count": 1})
        self.assertEqual(chosen["numbers"], ["+31207100010"])
        for values in {}, {"reserved_for": "Q-2"}:
            body = self.body("+31207100003", values)
            self.assertEqual(self.a.refusal("POST", "/v1/numbers", body), (409, "reserved"))

        self.a.ok("PATCH", "/v1/numbers/+31207100009", {"reserved_for": None})
        body = self.body("+3120710000*", {"reserved_for": "Q-1", "where": {"reserved_for": "Q-1"}})
        self.assertEqual(self.mismatches("POST", "/v1/numbers", body), "+31207100009")
        body["numbers"] = ["+31207100000..+31207100008"]
        self.a.ok("POST", "/v1/numbers", body | {"my-account": "C12"})
        self.assertEqual(self.found("reserved_for=Q-1"), "")
        self.assertEqual(self.found("my-account=C12").split(), made["numbers"][:9])

    def test_same_text_extends(self):
        body = self.body("+31207110001", {"reserved_for": "Q-3", "reserved_until": "2099-02-01"})
        self.operator.ok("PATCH", "/v1/numbers", body)
        self.set("+31207110001", reserved_for="Q-3")
        self.assertNotIn("reserved_until", self.show("+31207110001"))
        for values, status in (
            ({"reserved_for": "Q-4"}, 409),
            ({"reserved_for": ""}, 422),
            ({"reserved_for": "Q-3", "reserved_until": "14d"}, 422),
            ({"reserved_for": "Q-3", "route": ONE}, 400),
        ):
            body = self.body("+31207110001", values)
            self.assertEqual(self.a.refusal("PATCH", "/v1/numbers", body)[0], status, values)
        body = self.body("+31207110002", {"reserved_for": "Q-3", "reserved_until": "2099-02-01"})
        self.assertEqual(self.a.refusal("POST", "/v1/numbers", body)[0], 400)

    def test_lapsed_reservation_does_not_count(self):
        soon = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(seconds=2)
        self.set("+31207120000", reserved_for="Q-5", reserved_until=soon.isoformat())
        fixture.until("the lapse", lambda: self.available(3120712) == ["+31207120000"])
        self.assertNotIn("reserved_for", self.show("+31207120000"))
        self.assertEqual(self.found("reserved_for=Q-5"), "")
