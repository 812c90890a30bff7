"""The server says what needs attention, what will happen to an order, and what the reports add up
to. Each test has two carriers of its own, so it can compare their whole lists."""

import csv
import datetime
import io
import itertools
import json
import unittest
import urllib.parse
import zoneinfo

from fixtures import api, certificate_fixture, fixture

PIN = "tulip-49382177"
JO = "jo@example.net"


def stamp(**ahead):
    time = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(**ahead)
    return time.strftime("%Y-%m-%dT%H:%M:%SZ")


def attention(client, query=""):
    return {kind["kind"]: kind for kind in client.get("/v1/attention" + query)["kinds"]}


def rows(client):
    """The kind of each row of an order, by the order's id. No order may have two."""
    found = [
        (item["id"], name)
        for name, kind in attention(client, "?limit=50").items()
        for item in kind["items"]
        if name.startswith("port-")
    ]
    assert len(found) == len(dict(found)), found
    return dict(found)


def download(client, path):
    text = client.get(path, {"Accept": "text/csv"})
    return list(csv.DictReader(io.StringIO(text if isinstance(text, str) else text.decode())))


class Attention(unittest.TestCase):
    serial = itertools.count(200)

    @classmethod
    def setUpClass(cls):
        cls.registrar = registrar = fixture.Registrar()
        registrar.init()
        registrar.start()
        cls.addClassCleanup(registrar.stop)
        registrar.hurry_hasher()
        cls.operator, cls.anybody = api.operator(registrar), api.Client(registrar)
        registrar.ctl("country", "US")
        registrar.ctl("pool", "open", "+1201", "--consent-hours", 24)

    def setUp(self):
        serial = next(self.serial)
        self.block, self.L, self.G = f"+1201{serial}", f"L{serial}", f"G{serial}"
        self.loser, self.gainer = self.key("api", self.L), self.key("api", self.G)
        self.next = 400

    def key(self, name, ocn, scope="all", *more):
        words = "key", "add", f"{name}.{ocn}", "--role", "carrier", "--ocn", ocn, "--scope", scope
        return api.Client(self.registrar, self.registrar.ctl(*words, *more).stdout)

    def numbers(self, n=1, **values):
        numbers = [f"{self.block}{self.next + i:04}" for i in range(n)]
        self.next += n
        self.loser.ok("POST", "/v1/numbers", {"numbers": numbers, **values})
        return numbers

    def order(self, numbers, **terms):
        return self.gainer.ok("POST", "/v1/ports", {"numbers": numbers, **terms})["id"]

    def step(self, client, order, step, **body):
        return client.ok("POST", f"/v1/ports/{order}/{step}", body)

    def reject(self, order):
        self.step(self.loser, order, "reject", reason="data-mismatch")

    def lock(self, number):
        body = {"current_pin": PIN, "locks": {"port": True}}
        self.loser.ok("PATCH", f"/v1/numbers/{number}", body)

    def subscriber(self, number):
        client = api.Client(self.registrar)
        token = client.ok("POST", "/v1/login", {"number": number, "pin": PIN})["token"]
        client.headers["Authorization"] = "Bearer " + token
        return client

    def token(self, order):
        events = self.operator.get("/v1/events?order=newest&limit=9&type=port-pending")["items"]
        return next(
            one["cancel_tokens"][JO]
            for one in events
            if one["port"] == order and "cancel_tokens" in one
        )

    def found(self, **query):
        items = self.loser.get("/v1/ports?brief=true&" + urllib.parse.urlencode(query))["items"]
        return [item["id"] for item in items]

    def test_a_rejection_has_one_row_until_it_is_ordered_again(self):
        few, many = self.numbers(), self.numbers(300)
        earlier, large = self.order(few), self.order(many)
        self.reject(earlier)
        self.reject(large)
        failed = attention(self.gainer)["port-failed"]
        self.assertEqual(
            [(one["numbers"], one["count"], one["cause"]) for one in failed["items"]],
            [(many[:1], 300, "data-mismatch"), (few, 1, "data-mismatch")],
        )
        self.assertEqual(rows(self.loser), {})
        again = self.order(many[1:])
        self.assertEqual(rows(self.gainer), {earlier: "port-failed"})
        self.reject(again)
        self.assertEqual(rows(self.gainer), {earlier: "port-failed", again: "port-failed"})
        self.step(self.loser, self.order(many), "approve")
        self.step(self.gainer, self.order(few), "cancel")
        self.assertEqual(rows(self.gainer), {})

    def test_open_orders_are_marked_counted_and_filtered_for_everybody(self):
        locked_number = self.numbers(pin=PIN)
        self.lock(locked_number[0])
        locked, plain = self.order(locked_number), self.order(self.numbers(), due=stamp(days=3))
        older, newer = (self.order(self.numbers(), due=stamp(minutes=-n)) for n in (3, 1))
        ready = self.order(self.numbers(), activation="manual")
        self.step(self.loser, ready, "approve")
        shared = {
            older: "port-overdue",
            newer: "port-overdue",
            ready: "port-ready",
            locked: "port-locked",
        }
        self.assertEqual(rows(self.gainer), shared)
        self.assertEqual(rows(self.loser), {**shared, plain: "port-request"})
        self.assertLessEqual(shared.items(), rows(self.operator).items())
        self.assertNotIn(plain, rows(self.operator))
        overdue = attention(self.loser, "?limit=1")["port-overdue"]
        self.assertEqual((overdue["count"], [one["id"] for one in overdue["items"]]), (2, [older]))
        self.assertEqual(self.found(only="overdue"), [newer, older])
        self.assertEqual(self.found(only="ready", state="open"), [ready])
        self.assertEqual(self.loser.refusal("GET", "/v1/ports?only=ready&state=closed")[0], 400)
        listed = self.registrar.ctl("port", "list", self.block + "*", "--only", "overdue").stdout
        self.assertEqual((listed.count("pending (overdue)"), listed.count("\n")), (2, 3))
        self.assertEqual(rows(self.key("api", "T" + self.L)), {})

    def test_a_port_that_the_subscriber_stopped_shows_on_both_sides(self):
        warned, guarded = self.numbers(contact=[JO]), self.numbers(2, pin=PIN)
        by_link, by_lock = self.order(warned, due=stamp(days=3)), self.order(guarded)
        self.anybody.ok("POST", "/v1/cancellation", {"token": self.token(by_link)})
        self.step(self.gainer, by_lock, "postpone", due=stamp(days=1))
        self.step(self.loser, by_lock, "approve")
        self.lock(guarded[1])
        for client in self.gainer, self.loser, self.operator:
            items = attention(client)["port-stopped"]["items"][:2]
            self.assertEqual(
                [(one["id"], one["state"], one["cause"], one.get("removed")) for one in items],
                [
                    (by_lock, "confirmed", "locked", guarded[1:]),
                    (by_link, "canceled", "by-subscriber", None),
                ],
            )

    def test_a_new_order_does_not_hide_a_stop_from_the_losing_carrier(self):
        number = self.numbers(contact=[JO])
        stopped = self.order(number)
        self.anybody.ok("POST", "/v1/cancellation", {"token": self.token(stopped)})
        self.step(self.gainer, self.order(number), "cancel")
        again = self.order(number)
        self.assertEqual(rows(self.loser), {stopped: "port-stopped", again: "port-request"})
        self.assertEqual(rows(self.gainer), {})
        self.step(self.loser, again, "approve")
        self.assertEqual(rows(self.loser), {})

    def test_a_closed_order_names_the_subscriber_who_has_stayed(self):
        order = self.order(self.numbers(assignee="Bakery"), claimant={"name": "Impostor"})
        self.reject(order)
        self.assertEqual(self.found(state="closed", q="bakery"), [order])
        self.assertEqual(self.loser.get(f"/v1/ports/{order}")["subscriber"], "Bakery")
        self.assertNotIn("Bakery", str(self.gainer.get(f"/v1/ports/{order}")))

    def test_an_order_says_what_comes_next(self):
        number = self.numbers(pin=PIN, contact=[JO])
        due = stamp(days=3)
        order = self.order(number, due=due, activation="manual")
        automatic = self.gainer.get("/v1/ports/" + self.order(self.numbers(), due=due))
        self.assertEqual(
            automatic["next"], {"event": "confirm", "at": automatic["consent_at"], "ports_at": due}
        )

        def outlook():
            shown = self.gainer.get(f"/v1/ports/{order}")
            self.assertNotEqual("next" in shown, "waiting" in shown)
            return shown["next"]["event"] if "next" in shown else shown["waiting"]["for"]

        self.assertEqual(outlook(), "confirm")
        for path in f"/v1/numbers/{number[0]}", f"/v1/carriers/{self.L}", f"/v1/carriers/{self.G}":
            self.operator.ok("PATCH", path, {"frozen": True})
            self.assertEqual(outlook(), "answer", path)
            self.operator.ok("PATCH", path, {"frozen": False})
        self.step(self.loser, order, "approve")
        self.assertEqual(
            self.gainer.get(f"/v1/ports/{order}")["next"], {"event": "ready", "at": due}
        )
        confirmed = self.step(self.loser, automatic["id"], "approve")
        self.assertEqual(confirmed["next"], {"event": "port", "at": due, "ports_at": due})

    def test_no_reader_is_told_that_silence_moves_a_locked_number(self):
        free, locked = numbers = self.numbers(2, pin=PIN, contact=[JO])
        self.lock(locked)
        order = self.order(numbers)
        readers = self.gainer, self.loser, self.subscriber(free), self.subscriber(locked)
        link = self.anybody.get("/v1/cancellation", {"E164-Link": self.token(order)})
        for shown in link, *(client.get(f"/v1/ports/{order}") for client in readers):
            self.assertEqual(
                (shown["waiting"]["for"], {"next", "consent_at"} & set(shown)), ("answer", set())
            )

    def test_the_allowed_steps_are_those_that_the_rules_accept(self):
        bodies = {
            "approve": {},
            "reject": {"reason": "other"},
            "cancel": {},
            "postpone": {"due": stamp(days=9)},
            "activate": {},
        }
        numbers = self.numbers(4, pin=PIN)
        orders = [self.order([number], activation="manual") for number in numbers[:2]]
        orders.append(self.order(numbers[2:3], due=stamp(days=1), pin=PIN))
        imposed = {"numbers": numbers[3:], "from": self.L, "to": self.G, "due": stamp(days=1)}
        orders.append(self.operator.ok("POST", "/v1/ports", imposed)["id"])
        self.step(self.loser, orders[1], "approve")
        staff = self.loser, self.gainer, self.operator, self.key("typist", self.G, "change")
        for number, order in zip(numbers, orders):
            for client in *staff, self.subscriber(number):
                accepted = [
                    step
                    for step, body in bodies.items()
                    if client.call("POST", f"/v1/ports/{order}/{step}?dry_run=true", body).status
                    == 200
                ]
                self.assertEqual(client.get(f"/v1/ports/{order}")["allowed"], accepted)

    def test_a_refused_cancellation_gives_the_real_reason(self):
        imposed, late = self.numbers(2, pin=PIN)
        terms = {"numbers": [imposed], "from": self.L, "to": self.G, "due": stamp(days=1)}
        orders = self.operator.ok("POST", "/v1/ports", terms)["id"], self.order([late])
        self.loser.ok("PATCH", f"/v1/numbers/{late}", {"pin": PIN})
        expected = ("by-authority", "confirmed"), ("late-pin", "pending")
        for number, order, (obstacle, state) in zip((imposed, late), orders, expected):
            subscriber = self.subscriber(number)
            problem = subscriber.call("POST", f"/v1/ports/{order}/cancel", {}).body
            self.assertEqual((problem["obstacle"], problem["state"]), (obstacle, state))
            self.assertEqual(subscriber.get(f"/v1/ports/{order}")["cancel_obstacle"], obstacle)
        self.reject(orders[1])
        problem = self.gainer.call("POST", f"/v1/ports/{orders[1]}/cancel", {}).body
        self.assertEqual((problem["obstacle"], problem["state"]), ("closed", "rejected"))

    def test_the_cancel_link_gives_the_true_state(self):
        rejected, ported = (self.order(self.numbers(contact=[JO])) for _ in range(2))
        tokens = self.token(rejected), self.token(ported)
        self.assertEqual(
            self.anybody.get("/v1/cancellation", {"E164-Link": tokens[0]})["allowed"], ["cancel"]
        )
        self.reject(rejected)
        self.step(self.loser, ported, "approve")
        for shown in (
            self.anybody.get("/v1/cancellation", {"E164-Link": tokens[0]}),
            self.anybody.ok("POST", "/v1/cancellation", {"token": tokens[0]}),
        ):
            self.assertEqual(
                (shown["state"], shown["cause"], shown["allowed"]),
                ("rejected", "data-mismatch", []),
            )
        problem = self.anybody.call("POST", "/v1/cancellation", {"token": tokens[1]}).body
        self.assertEqual((problem["obstacle"], problem["state"]), ("closed", "completed"))

    def test_the_search_takes_digits(self):
        numbers = self.numbers(30)
        order, other = self.order(numbers, reference="778899"), self.order(self.numbers())
        national = f"(201) {self.block[5:]}-0429"
        for text, state in itertools.product(
            ("778899", "0429", national, numbers[-1], order), ("open", None)
        ):
            self.assertEqual(
                self.found(q=text, **({"state": state} if state else {})), [order], text
            )
        self.assertEqual((self.found(q="0430"), self.found(q="0431")), ([other], []))

    def test_all_orders_are_exported(self):
        numbers = self.numbers(3)
        first = self.order(numbers, reference="=1+1")
        self.reject(first)
        orders = [self.order(self.numbers()) for _ in range(4)][::-1]
        listed = download(self.gainer, "/v1/ports?limit=2")
        self.assertEqual([row["id"] for row in listed], [*orders, first])
        self.assertEqual(
            [
                listed[-1][name].lstrip("'")
                for name in ("numbers", "count", "from", "state", "cause")
            ],
            [f"{numbers[0]}..{numbers[2]}", "3", self.L, "rejected", "data-mismatch"],
        )
        self.assertEqual(listed[-1]["reference"], "'=1+1")
        self.assertEqual(
            [row["id"] for row in download(self.loser, "/v1/ports?state=open&limit=3")], orders
        )

    def test_all_numbers_are_compared_with_the_claimant(self):
        own = self.numbers(29, assignee="Müller & Co.", zip="07030")
        foreign = self.numbers(assignee="Somebody Else", zip="07030")
        path = "/v1/ports/" + self.order(
            foreign + own[::-1], claimant={"name": "muller co", "zip": "07030"}
        )
        self.assertEqual(self.loser.get(path)["ranges"], [f"{own[0]}..{foreign[0]}"])
        groups = self.loser.get(path + "/subscribers")["items"]
        self.assertCountEqual(
            [(one["assignee"], one["count"], one["ranges"], one.get("differs")) for one in groups],
            [
                ("Somebody Else", 1, foreign, ["name"]),
                ("Müller & Co.", 29, [f"{own[0]}..{own[-1]}"], None),
            ],
        )
        self.assertEqual(self.gainer.refusal("GET", path + "/subscribers")[0], 403)

    def test_usual_spellings_of_a_name_match(self):
        for recorded, claimed, differs in (
            ("Bäckerei Groß GmbH", "Baeckerei Gross GmbH", None),
            ("OEZ MUELLER", "Öz Mu\u0308ller", None),
            ("Michael Bauer", "Michal Baur", ["name"]),
            ("Jean-François Œuvrard", "JEAN FRANCOIS OEUVRARD", None),
            ("Lætitia d’Arc", "D'ARC, Laetitia", None),
            ("Léa Garçon", "Garçon Léa", None),
            ("Jürgen Groß", "Gross Juergen", None),
            ("Léa Garçon", "Garçon Léo", ["name"]),
            ("Léa Garçon", "Garçon", ["name"]),
        ):
            order = self.order(self.numbers(assignee=recorded), claimant={"name": claimed})
            (group,) = self.loser.get(f"/v1/ports/{order}/subscribers")["items"]
            self.assertEqual(group.get("differs"), differs, claimed)

    def test_keys_routing_numbers_and_wrong_pins_have_rows(self):
        soon = self.registrar.ctl(
            "key", "add", "official", "--role", "authority", "--expires", "2d"
        ).stdout
        self.key("soon", self.L, "read", "--expires", "1d")
        self.key("late", self.L, "read", "--expires", "60d")
        keys = attention(api.Client(self.registrar, soon))["key"]["items"]
        self.assertEqual(
            [key["name"].lower() for key in keys], ["official", f"soon.{self.L}".lower()]
        )
        (number,) = self.numbers(pin=PIN)
        for _ in range(2):
            self.gainer.refusal("POST", "/v1/ports", {"numbers": [number], "pin": "wrong-12345678"})
        block = {"numbers": [self.block + "9*"]}
        self.loser.ok("POST", "/v1/numbers", block)
        self.loser.ok("PATCH", f"/v1/numbers/{self.block}91*?force=true", {"lrn": "+13055550000"})
        self.loser.ok("PATCH", f"/v1/carriers/{self.L}", {"default_lrn": "+13055550001"})
        found = attention(self.loser)
        self.assertEqual(list(found), ["default-lrn", "entry-lrn", "key", "pin-wrong"])
        self.assertEqual([kind["count"] for kind in found.values()], [1] * 4)
        self.assertEqual(found["entry-lrn"]["items"][0]["route_prefix"], self.block + "91*")
        self.assertEqual(found["pin-wrong"]["items"][0]["number"], number)
        self.assertEqual(attention(self.gainer), {})
        self.operator.ok(
            "POST", "/v1/transfers?force=true", {**block, "from": self.L, "to": self.G}
        )
        self.assertIn("entry-unused", attention(self.loser))

    def test_a_certificate_has_a_row_until_another_takes_over(self):
        day = certificate_fixture.DAY

        def count(*periods):
            pems = [
                certificate_fixture.make(self.L, start=a * day, end=b * day) for a, b in periods
            ]
            self.operator.ok("PATCH", f"/v1/carriers/{self.L}", {"certificates": pems})
            return attention(self.loser).get("certificate", {"count": 0})["count"]

        self.assertEqual(count((-1, 5)), 1)
        self.assertEqual(count((-1, 5), (6, 90)), 1)
        self.assertEqual(count((-1, 5), (4, 90)), 0)

    def test_the_authority_finds_free_blocks_without_an_open_pool(self):
        self.operator.ok("POST", "/v1/numbers", {"numbers": ["+13055551*"], "carrier": self.L})
        path = "/v1/available?prefix=%2B1305555&size=1000&limit=2"
        self.assertEqual(self.operator.get(path + "&digits=11")["items"], [])
        path += "&closed=true"
        self.assertEqual(self.operator.get(path)["items"], ["+13055550*", "+13055552*"])
        self.assertEqual(self.gainer.refusal("GET", path)[0], 403)
        varying = "/v1/available?prefix=%2B4930&size=1000&limit=1&closed=true"
        self.assertEqual(self.operator.call("GET", varying).body["parameter"], "digits")
        self.assertEqual(self.operator.get(varying + "&digits=10")["items"], ["+4930000*"])

    def report(self, name, **query):
        return self.operator.get(f"/v1/reports/{name}?" + urllib.parse.urlencode(query))

    def test_the_totals_of_ports_agree_in_every_form(self):
        self.operator.ok("PATCH", f"/v1/carriers/{self.G}", {"name": "=Gamma"})
        self.step(self.loser, self.order(self.numbers(3)), "approve")
        self.reject(self.order(self.numbers(7)))
        mistake = self.step(self.loser, self.order(self.numbers(2)), "approve")
        self.registrar.ctl("undo", mistake["action_id"])
        query = {"prefix": self.block, "summary": "true"}
        first = self.report("ports", by="carrier", limit=1, **query)
        second = self.report("ports", by="carrier", cursor=first["next"], **query)
        self.assertEqual(
            [
                (r["name"], r["ported_in"], r["ported_out"])
                for r in first["items"] + second["items"]
            ],
            [("=Gamma", 3, 0), (self.L, 0, 3)],
        )
        totals = first["totals"]
        self.assertEqual((totals["ported_in"], totals["ported_out"], totals["stopped"]), (3, 3, 7))
        self.assertEqual(second["totals"], totals)
        self.assertEqual(self.report("ports", by="day", **query)["totals"], totals)
        self.assertEqual(self.report("ports", **query)["totals"]["ported"], 3)
        saved = download(self.gainer, "/v1/reports/ports?by=carrier&summary=true")
        self.assertEqual(
            [(row["ocn"], row["name"], row["ported_in"], row["until"]) for row in saved],
            [(self.G, "'=Gamma", "3", first["until"]), ("total", "", "3", first["until"])],
        )
        words = "report", "ports", self.block, "--by", "carrier", "--summary"
        self.assertEqual(json.loads(self.registrar.ctl(*words, "--json").stdout)["totals"], totals)
        self.assertRegex(
            self.registrar.ctl(*words).stdout, r"^From .*UTC.*\n(.*\n){3}total +- +3 +7 +0 +3 "
        )

    def test_a_port_counts_on_its_day_in_the_readers_time_zone(self):
        done = self.step(self.loser, self.order(self.numbers(2)), "approve")
        time = datetime.datetime.fromisoformat(done["closed"].replace("Z", "+00:00"))
        # The first two zones are 25 hours apart, so they never have the same date.
        for zone in "Pacific/Kiritimati", "Pacific/Pago_Pago", "Australia/Sydney", "UTC":
            day = time.astimezone(zoneinfo.ZoneInfo(zone)).date()
            for who in {}, {"carrier": self.G}, {"prefix": self.block}:
                items = self.report("ports", by="day", tz=zone, since=day, until=day, **who)[
                    "items"
                ]
                self.assertEqual([row["day"] for row in items], [str(day)], zone)
            words = "report", "ports", "--ocn", self.G, "--by", "day", "--tz", zone, "--since"
            self.assertRegex(self.registrar.ctl(*words, day).stdout, rf"\n{day} +0 +0 +0 +2 ")
            later = self.report("ports", tz=zone, carrier=self.G, since=day + datetime.timedelta(1))
            self.assertEqual(later["items"], [])
            self.assertEqual(
                self.report("ports", tz=zone, by="carrier"), self.report("ports", by="carrier")
            )
        for zone in "Europe/Atlantis", "Europe", "Europe/../UTC", "localtime":
            problem = self.operator.call("GET", "/v1/reports/ports?tz=" + zone).body
            self.assertEqual((problem["status"], problem["parameter"]), (400, "tz"))

    def test_an_imported_port_counts_on_the_day_that_its_list_gives(self):
        numbers = self.numbers(4)
        dates = "2019-03-01", "", "2019-03-01", "2021-07-15"
        lines = "".join(f"{number},{self.G},{date}\n" for number, date in zip(numbers, dates))
        self.operator.load(
            "sync=ported&take_over=true", "number,ocn,since\n" + lines, confirms=True
        )
        for how in {}, {"prefix": self.block}, {"tz": "America/Chicago"}:
            query = {"by": "day", "carrier": self.G, **how}
            self.assertEqual([r["ported_in"] for r in self.report("ports", **query)["items"]], [1])
            items = self.report("ports", since="2019-01-01", until="2021-12-31", **query)["items"]
            self.assertEqual(
                [(r["day"], r["ported_in"]) for r in items], [(dates[0], 2), (dates[3], 1)]
            )

    def test_the_utilization_of_carriers_adds_up(self):
        outer, inner = self.block + "0*", self.block + "09*"
        self.operator.ok("POST", "/v1/numbers", {"numbers": [outer], "carrier": self.L})
        self.operator.ok(
            "POST", "/v1/transfers", {"numbers": [inner], "from": self.L, "to": self.G}
        )
        self.step(self.loser, self.order(self.numbers(128)[:7]), "approve")
        query = {"by": "carrier", "summary": "true", "prefix": self.block, "tz": "Asia/Tokyo"}
        page = self.report("utilization", **query)
        self.assertEqual(
            [(row["name"], row["size"], row["assigned"]) for row in page["items"]],
            [(self.G, 107, 7), (self.L, 893, 121)],
        )
        totals = page["totals"]
        self.assertEqual(
            (totals["size"], totals["assigned"], totals["utilization"]), (1000, 128, 12)
        )
        self.assertEqual(self.report("utilization", limit=1, **query)["totals"], totals)
        words = "report", self.block, "--by", "carrier", "--summary", "--tz", "Asia/Tokyo"
        *_, last = csv.DictReader(io.StringIO(self.registrar.ctl(*words, "--format", "csv").stdout))
        self.assertEqual(
            (last["kind"], last["assigned"], last["date"]), ("total", "128", page["date"])
        )
        self.assertRegex(self.registrar.ctl(*words).stdout, r"\ntotal +- +1,?000 +128 ")
        problem = self.operator.call("GET", "/v1/reports/utilization?by=block&summary=true").body
        self.assertEqual(problem["parameter"], "summary")
