"""Port orders by the API and by e164ctl."""

import datetime
import itertools
import pathlib
import time
import unittest

from fixtures import api, fixture


def in_days(days):
    return time.strftime("%FT%TZ", time.gmtime(time.time() + days * 86400))


class Orders(unittest.TestCase):
    maxDiff = None
    count = itertools.count(12015550100)

    @classmethod
    def setUpClass(cls):
        cls.registrar = registrar = fixture.Registrar()
        registrar.init()
        registrar.start()
        cls.addClassCleanup(registrar.stop)
        registrar.hurry_hasher()
        cls.operator = api.operator(registrar)
        registrar.ctl("pool", "open", "+1201", "--consent-hours", 24)
        cls.dir = pathlib.Path(registrar.directory)
        cls.loser, cls.gainer, cls.third = map(cls.carrier, "LGT")

    @classmethod
    def carrier(cls, ocn):
        key = cls.registrar.ctl(
            "key", "add", f"api.{ocn}", "--role", "carrier", "--ocn", ocn
        ).stdout
        (cls.dir / ocn).write_text(key)
        return api.Client(cls.registrar, key)

    def numbers(self, n=1):
        numbers = [f"+{next(self.count)}" for _ in range(n)]
        return self.loser.ok("POST", "/v1/numbers", {"numbers": numbers})["numbers"]

    def order(self, numbers=None, by=None, **terms):
        """The path of a new order."""
        return (
            "/v1/ports/"
            + (by or self.gainer).ok(
                "POST", "/v1/ports", {"numbers": numbers or self.numbers(2), **terms}
            )["id"]
        )

    def code(self, numbers, ocn):
        return self.loser.ok("POST", "/v1/port-codes", {"numbers": numbers, "for": ocn})["code"]

    def new_pin(self, number):
        return self.loser.ok("PATCH", f"/v1/numbers/{number}", {"pin": "random"})["pins"][number]

    def subscriber(self, number):
        client = api.Client(self.registrar)
        client.headers["Authorization"] = (
            "Bearer "
            + client.ok("POST", "/v1/login", {"number": number, "pin": self.new_pin(number)})[
                "token"
            ]
        )
        return client

    def listed(self, client, query=""):
        paths, cursor = [], ""
        while True:
            page = client.get(f"/v1/ports?limit=1{query}{cursor}")
            paths += ["/v1/ports/" + item["id"] for item in page["items"]]
            if "next" not in page:
                return paths
            cursor = "&cursor=" + page["next"]

    def test_claimant_and_notes_are_for_the_carriers_and_the_authority(self):
        numbers = self.numbers(2)
        subscriber = self.subscriber(numbers[0])
        claimant = {"name": "Secret Müller", "account": "Secret 7", "zip": "Secret".ljust(200, "0")}
        path = self.order(numbers, claimant=claimant, note="Secret 1")
        self.gainer.ok("POST", path + "/postpone", {"due": in_days(2)})
        self.loser.ok("POST", path + "/approve?dry_run=true", {"note": "dry"})
        self.assertEqual(subscriber.refusal("POST", path + "/cancel", {"note": "x"})[0], 403)
        self.assertEqual(self.third.refusal("POST", path + "/cancel", {"note": "x"})[0], 404)
        self.loser.ok("POST", path + "/reject", {"reason": "other", "note": "Secret 2"})
        for client in self.loser, self.gainer, self.operator:
            order = client.get(path)
            self.assertEqual((order["claimant"], order["note"]), (claimant, "Secret 1"))
            self.assertEqual(
                [step.get("note") for step in order["steps"]], ["Secret 1", None, "Secret 2"]
            )
            self.assertNotIn("Secret", str(client.get(f"/v1/events?number={numbers[0][1:]}")))
        self.assertNotIn(
            "Secret",
            str([subscriber.get(path), subscriber.get("/v1/ports"), self.third.get("/v1/ports")]),
        )
        for wrong in {"note": "ü" * 101}, {"note": "a\nb"}, {"claimant": {"zip": 7}}:
            self.assertEqual(
                self.gainer.refusal("POST", "/v1/ports", {"numbers": numbers, **wrong}),
                (422, "invalid-value"),
            )

    def test_e164ctl_sends_and_shows_claimant_and_notes(self):
        ctl, (number,) = self.registrar.ctl, self.numbers()
        ctl(
            "port",
            number,
            "--from",
            "L",
            "--to",
            "G",
            "--manual",
            "--claimant",
            "Ada",
            "--claimant-account",
            "A-7",
            "--claimant-zip",
            "07030",
            "--note",
            "first",
        )
        ctl("port", "activate", number, "--note", "second")
        self.assertRegex(
            ctl("port", "show", number).stdout, "(?s)Ada.*A-7.*07030.*first.*ported.*second"
        )

    def test_port_show_leads_with_the_state_and_names_carriers_in_100_columns(self):
        ctl, (number,) = self.registrar.ctl, self.numbers()
        ctl("carrier", "add", "N", "name=Next Mobile")
        ctl("port", number, "--from", "L", "--to", "N", "--manual", "--note", "word " * 39 + "end")
        shown = ctl("port", "show", number).stdout
        self.assertRegex(shown, r"^Port order confirmed and waiting for Next Mobile \(N\)")
        self.assertEqual(shown.count("word"), 39)
        self.assertLessEqual(max(map(len, shown.splitlines())), 100)
        ctl("port", "activate", number)
        self.assertNotIn("\nAction ", ctl("port", "show", number).stdout)
        self.assertIn("\nAction ", ctl("port", "show", number, "--verbose").stdout)

    def test_a_number_that_left_an_order_no_longer_stands_for_it(self):
        ctl, numbers = self.registrar.ctl, self.numbers(2)
        subscriber = self.subscriber(numbers[0])
        path = self.order(numbers)
        subscriber.ok("POST", path + "/cancel")
        self.assertEqual(self.listed(subscriber, "&state=open"), [])
        self.assertIn("no open port order", ctl("port", "approve", numbers[0], expect=1).stderr)
        self.assertIn("port-canceled", ctl("port", "show", numbers[0]).stdout)
        second = self.order(numbers[:1], self.third)
        ctl("port", "approve", numbers[0])
        self.assertEqual(
            [self.loser.get(one)["state"] for one in (path, second)], ["pending", "completed"]
        )

    def test_e164ctl_sends_a_claimant_to_one_carrier(self):
        numbers = (
            self.numbers()
            + self.third.ok("POST", "/v1/numbers", {"numbers": [f"+{next(self.count)}"]})["numbers"]
        )
        (self.dir / "two").write_text("\n".join(numbers))
        port = (self.dir / "G", "port", "--list", self.dir / "two", "--claimant", "Grace")
        self.assertIn("needs --from", self.registrar.remote(*port, expect=2).stderr)
        self.registrar.remote(*port, "--from", "L", expect=1)
        self.assertEqual(
            ["Grace" in str(one.get("/v1/ports?state=open")) for one in (self.loser, self.third)],
            [True, False],
        )

    def test_a_closed_pool_has_a_consent_period(self):
        self.registrar.ctl("pool", "open", "1305")
        self.loser.ok("POST", "/v1/numbers", {"numbers": ["+13055550100"]})
        self.registrar.ctl("pool", "close", "1305", "--consent-hours", 72)
        self.assertIn("consent_at", self.loser.get(self.order(["+13055550100"])))

    def test_a_closed_pool_without_lengths_has_an_aging_period(self):
        authority = api.operator(self.registrar)
        self.registrar.ctl("pool", "close", "+234", "--aging", 60)
        for body, days in ({}, 60), ({"aging_days": 90}, 90):
            pool = authority.ok("PATCH", "/v1/pools/+234", body)
            self.assertEqual((pool["open"], pool["aging_days"]), (False, days))

    def test_a_clerk_ports_but_releases_nothing_and_makes_no_keys(self):
        loser, gainer = (
            api.Client(
                self.registrar,
                self.registrar.ctl(
                    "key",
                    "add",
                    f"clerk.{ocn}",
                    "--role",
                    "carrier",
                    "--ocn",
                    ocn,
                    "--scope",
                    "port",
                ).stdout,
            )
            for ocn in "LG"
        )
        self.registrar.ctl("pool", "open", "1201643", "--digits", "11-12")
        loser.ok("POST", "/v1/numbers", {"numbers": ["+1201643*"]})
        numbers = ["+12016430100"]
        gainer.ok("POST", self.order(numbers, gainer) + "/cancel")
        loser.ok("POST", self.order(numbers, gainer) + "/reject", {"reason": "other"})
        done = loser.ok("POST", self.order(numbers, gainer) + "/approve", {"note": "ok"})
        self.assertEqual([step.get("note") for step in done["steps"]], [None, "ok", None])
        gainer.ok("PATCH", f"/v1/numbers/{numbers[0]}1", {"cnam": "EXTENSION"})
        code = gainer.ok("POST", "/v1/port-codes", {"numbers": numbers, "for": "L"})["code"]
        back = loser.get(self.order(numbers, loser, code=code, note="home", set={"pin": "random"}))
        self.assertEqual((back["state"], back["note"]), ("completed", "home"))
        for call in (
            ("POST", "/v1/numbers/release?force=true", {"numbers": ["+1201643*"]}),
            ("POST", "/v1/numbers/release", {"numbers": numbers}),
            ("POST", "/v1/keys", {"name": "more.L", "scope": "change"}),
            ("DELETE", "/v1/keys/api.L"),
        ):
            self.assertEqual(loser.refusal(*call)[0], 403, call)

    def test_an_order_is_approved_and_activated(self):
        self.gainer.ok("PATCH", "/v1/carriers/G", {"default_route": "sip:{digits}@g.example"})
        body = {"numbers": self.numbers(2), "activation": "manual", "reference": "Müller 7"}
        dry = self.gainer.ok("POST", "/v1/ports?dry_run=true", body)
        call = "POST", "/v1/ports", body, {"Idempotency-Key": "order"}
        made = self.gainer.ok(*call)
        path = "/v1/ports/" + made["id"]
        self.assertEqual(
            (dry["state"], dry.get("id"), made.get("action_id")), ("pending", None, None)
        )
        self.assertEqual(self.gainer.ok(*call), made)
        del made["values"]  # only for the carrier that has ordered
        self.assertEqual(self.loser.get(path), {**made, "allowed": ["approve", "reject"]})
        parse = datetime.datetime.fromisoformat
        self.assertEqual(parse(made["consent_at"]) - parse(made["created"]), datetime.timedelta(1))
        self.assertEqual(
            self.loser.ok("POST", path + "/approve?dry_run=true")["state"], "confirmed"
        )
        self.assertEqual(self.gainer.refusal("POST", path + "/activate"), (409, "order-state"))
        call = "POST", path + "/approve", None, {"Idempotency-Key": "approve"}
        approved = self.loser.ok(*call)
        done = self.gainer.ok("POST", path + "/activate")
        self.assertEqual(self.loser.ok(*call), approved)
        self.assertEqual(
            [(step["type"], step["by"]) for step in done["steps"]],
            [("port-pending", "G"), ("port-confirmed", "L"), ("ported", "G")],
        )
        self.assertEqual(done, {**done, **body, "state": "completed", "proof": "approval"})
        self.assertIn("@g.example", self.third.get("/v1/numbers/" + body["numbers"][1])["uri"])
        self.assertEqual(self.gainer.refusal("POST", path + "/cancel"), (409, "order-state"))
        self.operator.ok("POST", "/v1/undo", {"action_id": done["action_id"]})
        self.assertEqual(self.listed(self.loser, "&number=" + body["numbers"][1]), [path])

    def test_a_thousand_numbers_get_their_values_and_are_in_use_until_then(self):
        self.loser.ok("POST", "/v1/numbers", {"numbers": ["+1201777*"]})
        path = self.order(
            ["+12017770000..+12017770999"],
            activation="manual",
            set={
                "route": "sip:{number}@sbc.clinic.example",
                "cnam": "CITY CLINIC",
                "lrn": "+12015550000",
                "assignee": "City Clinic",
                "zip": "00476",
                "contact": ["telephony@clinic.example"],
            },
        )
        self.assertEqual(
            self.loser.get("/v1/available?prefix=1201777&limit=1")["items"], ["+12017771000"]
        )
        self.assertEqual(
            self.loser.refusal("POST", "/v1/numbers", {"numbers": ["+12017770999"]})[0], 409
        )
        self.loser.ok("POST", path + "/approve")
        self.assertIn(
            "1000 ordered numbers stay",
            self.registrar.ctl("transfer", "+1201777*", "--from", "L", "--to", "T").stderr,
        )
        self.assertEqual(self.gainer.ok("POST", path + "/activate")["state"], "completed")
        last = self.gainer.get("/v1/numbers/+12017770999")
        self.assertEqual(
            (last["uri"], last["zip"]), ("sip:+12017770999@sbc.clinic.example", "00476")
        )

    def test_a_mere_claim_keeps_no_number_from_the_next_holder_of_its_block(self):
        self.loser.ok("POST", "/v1/numbers", {"numbers": ["+1201778*"]})
        numbers = [f"+1201778000{i}" for i in range(4)]
        self.loser.ok("POST", "/v1/numbers", {"numbers": numbers[:1]})
        assigned, rejected, approved, repeated = [self.order([one]) for one in numbers]
        self.registrar.ctl("transfer", "+1201778*", "--from", "L", "--to", "T")
        self.assertEqual([self.registrar.holder(one[1:]) for one in numbers], [*"LTTT"])
        self.assertEqual(self.loser.ok("POST", assigned + "/approve")["state"], "completed")
        self.loser.ok("POST", rejected + "/reject", {"reason": "not-in-service"})
        self.assertEqual(self.loser.ok("POST", approved + "/approve")["state"], "failed")
        self.third.ok("POST", "/v1/numbers", {"numbers": numbers[1:3]})
        self.third.ok("POST", self.order(numbers[3:]) + "/approve")
        self.assertEqual(self.gainer.get(repeated)["state"], "failed")
        self.assertEqual([self.registrar.holder(one[1:]) for one in numbers], [*"GTTG"])

    def test_an_order_that_can_only_fail_is_not_confirmed(self):
        self.loser.ok("POST", "/v1/numbers", {"numbers": ["+1201779*"]})
        self.loser.ok("POST", "/v1/numbers", {"numbers": ["+12017790000"]})
        self.order(["+12017790000"], activation="manual")
        doomed = self.order(["+12017790001", "+12017790002"], activation="manual")
        for options in ["--dry-run"], []:
            said = self.registrar.ctl("transfer", "+1201779*", "--from", "L", "--to", "T", *options)
            self.assertRegex(said.stderr, r"2 unassigned numbers .* \[order-spoiled\]")
        self.assertIn(
            "failed, reason not-holder", self.by("L", f"port approve {doomed[-24:]}", expect=1)
        )
        self.assertNotIn("port-confirmed", self.by("G", f"port show {doomed[-24:]}"))

    def test_a_relabeling_waits_for_an_open_order(self):
        (number,) = self.numbers()
        path = self.order([number])

        def relabel(expect):
            return self.registrar.ctl(
                "import",
                "-",
                "--format",
                "csv",
                "--relabel",
                expect=expect,
                input=f"number,from,ocn\n{number},L,T\n",
            )

        self.assertIn("[order-open]", relabel(1).stderr)
        self.assertEqual(self.gainer.get(path)["state"], "pending")
        self.gainer.ok("POST", path + "/cancel")
        relabel(0)
        self.assertEqual(self.gainer.get(f"/v1/numbers/{number}")["carrier"]["ocn"], "T")

    def test_an_orders_values_are_for_its_carrier_and_the_authority(self):
        numbers = self.numbers(2)
        self.loser.ok("PATCH", "/v1/numbers", {"numbers": numbers, "assignee": "Oldname"})
        values = {"route": "sip:{number}@secret.example", "assignee": "Zoë Secret"}
        path = self.order(numbers, set={**values, "pin": "tulip-49382177"})
        authority = api.operator(self.registrar)
        reader = api.Client(
            self.registrar, self.registrar.ctl("key", "add", "audit", "--role", "reader").stdout
        )
        for client in self.gainer, authority:
            self.assertEqual(client.get(path)["values"], [{**values, "number": numbers[0]}])
            self.assertEqual(len(self.listed(client, "&q=zoe+secret")), 1)
        for client in self.loser, self.third, reader:
            self.assertEqual(self.listed(client, "&q=secret"), [])
            for page in path, "/v1/ports?state=open", "/v1/ports", "/v1/events?order=newest":
                self.assertNotRegex(str(client.call("GET", page).body), "(?i)secret|tulip")
        dry_run = self.loser.ok("POST", path + "/approve?dry_run=true")
        self.assertNotRegex(str(dry_run), "(?i)secret")
        self.assertEqual(self.loser.get(path)["subscriber"], "Oldname")
        self.assertNotIn("Oldname", str(self.gainer.get(path)))
        self.assertEqual(self.listed(self.gainer, "&q=oldname"), [])
        self.assertNotIn("values", self.loser.ok("POST", path + "/approve"))

    def test_brief_events_count_each_number_once_on_any_page(self):
        made = [self.numbers(n) for n in (3, 1, 5)]
        for order in "oldest", "newest":
            for limit in 1, 2, 1000:
                query, cursor, found = f"brief=true&order={order}&limit={limit}", "", {}
                since = self.loser.get(f"/v1/events?number={made[0][0][1:]}")["items"][-1]["time"]
                while cursor is not None:
                    page = self.loser.get(f"/v1/events?{query}&since={since}{cursor}")
                    for event in page["items"]:
                        found[event["number"]] = found.get(event["number"], 0) + event.get(
                            "others", 0
                        )
                    cursor = "&cursor=" + page["next"] if page["more"] else None
                self.assertLessEqual({(one[0], len(one) - 1) for one in made}, {*found.items()})
        action = self.loser.get(f"/v1/events?number={made[2][0][1:]}")["items"][-1]["action_id"]
        for client, numbers in (self.loser, made[2]), (self.third, []):
            events = client.get(f"/v1/events?action_id={action}")["items"]
            self.assertEqual({event["number"] for event in events}, set(numbers))

    def test_brief_events_count_a_number_with_several_events_once(self):
        numbers = self.numbers(3)
        self.loser.ok("POST", self.order(numbers) + "/approve")
        events = self.loser.get("/v1/events?brief=true&order=newest&limit=1")["items"]
        self.assertEqual((events[0]["number"], events[0]["others"]), (numbers[0], 2))

    def test_strangers_learn_nothing(self):
        numbers = self.numbers()
        path = self.order(numbers)
        self.assertEqual(self.gainer.refusal("POST", path + "/approve")[0], 403)
        self.assertEqual(self.loser.refusal("POST", path + "/cancel")[0], 403)
        for is_open in True, False:
            for client in self.third, self.subscriber(*self.numbers()):
                self.assertEqual(client.refusal("GET", path)[0], 404)
                self.assertEqual(client.refusal("POST", path + "/cancel")[0], 404)
                self.assertNotIn(path, self.listed(client) + self.listed(client, "&state=pending"))
            if is_open:
                self.order(numbers, self.third, code=self.code(numbers, "T"))
        last = self.gainer.get(path)["steps"][-1]
        self.assertEqual((last["by"], last["reason"]), ("registry", "superseded"))

    def test_a_subscriber_sees_one_number_and_cancels(self):
        numbers = self.numbers(2)
        own = self.subscriber(numbers[1])
        path = self.order(numbers)
        self.assertEqual(own.get(path)["numbers"], numbers[1:])
        self.assertEqual(len(own.get(f"/v1/ports?number={numbers[1][1:]}")["items"]), 1)
        self.assertEqual(
            own.refusal("GET", f"/v1/ports?number={numbers[0][1:]}"), (403, "not-holder")
        )
        self.assertEqual(own.refusal("POST", path + "/approve")[0], 403)
        done = own.ok("POST", path + "/cancel")
        self.assertEqual((done["state"], done["numbers"]), ("canceled", numbers[1:]))
        self.assertEqual(self.listed(own), [path])
        self.assertEqual(self.listed(self.subscriber(numbers[1])), [])  # maybe another person

    def test_open_lists_agree_with_the_history(self):
        gainer = self.carrier("MANY")
        paths = [self.order([number], gainer, due=in_days(2)) for number in self.numbers(70)]
        for path in paths[::3]:
            self.loser.ok("POST", path + "/approve", {})
        for path in paths[::4]:
            gainer.ok("POST", path + "/cancel", {})
        self.assertEqual(
            ["/v1/ports/" + one["id"] for one in gainer.get("/v1/ports")["items"]], paths[::-1]
        )
        self.assertEqual(
            [
                "/v1/ports/" + one["port"]
                for one in gainer.get("/v1/events?type=port-pending")["items"]
            ],
            paths,
        )
        for client, query in (
            (gainer, ""),
            (gainer, "&direction=out"),
            (self.loser, "&direction=out"),
            (self.operator, ""),
        ):
            orders = client.get("/v1/ports?limit=1000" + query)["items"]
            for state, states in (
                ("open", ("pending", "confirmed")),
                ("confirmed", ("confirmed",)),
            ):
                self.assertCountEqual(
                    self.listed(client, f"&state={state}{query}"),
                    ["/v1/ports/" + one["id"] for one in orders if one["state"] in states],
                )
        number = gainer.get(paths[1])["numbers"][0]
        self.assertEqual(
            [
                self.listed(client, "&state=open&number=" + number[1:])
                for client in (gainer, self.third)
            ],
            [[paths[1]], []],
        )

    def test_lists_have_the_newest_first(self):
        own = self.carrier("A")
        numbers = self.numbers(2)
        first, second, third = (self.order(by=own) for _ in range(3))
        ported = self.order(numbers, own, code=self.code(numbers, "A"))
        out = self.order(numbers)
        self.loser.ok("POST", second + "/reject", {"reason": "other"})
        for query, paths in (
            ("", [out, ported, third, second, first]),
            ("&direction=out", [out]),
            ("&state=rejected", [second]),
            ("&state=pending&direction=in", [third, first]),
            ("&number=" + numbers[1], [out, ported]),
            ("&state=pending&number=" + numbers[1], [out]),
        ):
            self.assertEqual(self.listed(own, query), paths, query)

    def test_a_refusal_names_the_member(self):
        path, new = self.order(due=in_days(2)), {"numbers": self.numbers()}
        for url, body, field in (
            ("/v1/ports", {**new, "due": in_days(91)}, "/due"),
            ("/v1/ports", {**new, "due": in_days(-2)}, "/due"),
            ("/v1/ports", {**new, "due": "1970-01-01T00:00:00Z"}, "/due"),
            ("/v1/ports", {**new, "due": "Friday"}, "/due"),
            ("/v1/ports", {**new, "reference": "x" * 65}, "/reference"),
            (path + "/postpone", {"due": in_days(1)}, "/due"),
            (path + "/reject", {}, "/reason"),
            (path + "/reject", {"reason": "x"}, "/reason"),
            (path + "/cancel", {"due": in_days(3)}, ""),
            ("/v1/carriers/G", {"pending_limit": 1}, "/pending_limit"),
        ):
            method = "PATCH" if "carriers" in url else "POST"
            self.assertEqual(self.gainer.call(method, url, body).body.get("field"), field, body)

    def by(self, ocn, words, **options):
        return self.registrar.remote(self.dir / ocn, *words.split(), **options).stdout

    def test_commands_name_an_order_by_id_or_number(self):
        one, two = self.numbers(2)
        said = self.by("G", f"port {one} {two} --due 48h --reference R7")
        self.assertRegex(said, r"not yet ported\norder \w{24}: pending, due .*silence")
        order = said.split("order ")[1][:24]
        self.assertRegex(self.by("L", "port list --direction out"), order + ".* and 1 more +R7")
        due = in_days(3)
        self.assertIn(due, self.by("G", f"port postpone {order} --due {due}"))
        self.assertIn("would be canceled", self.by("G", f"port cancel {two} --dry-run"))
        self.by("T", f"port show {two}", expect=1)
        self.by("L", f"port reject {two} --reason data-mismatch")
        self.assertRegex(
            self.by("G", f"port show {one}"), "port-rejected +L +reason: data-mismatch"
        )
        self.assertNotIn(order, self.by("L", "port list"))
        pin = self.new_pin(one)
        self.by("G", f"port {one}")
        self.assertIn(": canceled", self.by("T", f"subscriber {one} --cancel-port", input=pin))
        self.registrar.ctl("carrier", "set", "T", "pending_limit=1")
        self.by("T", f"port {one} {two}", expect=1)

    def test_an_approval_without_an_id_names_all_numbers(self):
        for way in "id", "range":
            numbers = self.numbers(3)
            path = self.order(numbers)
            for part in numbers[0], f"{numbers[1]}..{numbers[2]}":
                said = self.registrar.remote(self.dir / "L", "port", "approve", part, expect=1)
                self.assertIn("its order has 3 numbers", said.stderr)
            self.assertEqual(self.loser.get(path)["state"], "pending")
            whole = path[-24:] if way == "id" else f"{numbers[0]}..{numbers[2]}"
            self.assertIn("completed; 3 numbers", self.by("L", f"port approve {whole}"))

    def test_a_failed_port_does_not_exit_0(self):
        (number,) = self.numbers()
        self.by("G", f"port {number} --manual")
        self.by("L", f"port approve {number}")
        self.registrar.ctl("set", number, "frozen=yes")
        self.assertIn("failed", self.by("G", f"port activate {number} --dry-run", expect=1))
        self.assertIn("failed, reason locked", self.by("G", f"port activate {number}", expect=1))

    def test_the_losing_carrier_learns_only_the_kind_of_a_failure(self):
        (number,) = self.numbers()
        path = self.order([number]) + "/approve?dry_run=true"
        self.registrar.ctl("set", number, "frozen=yes")
        (full,), (brief,) = (
            client.ok("POST", path)["warnings"] for client in (self.operator, self.loser)
        )
        self.assertEqual((brief["code"], brief["number"]), ("port-failed", number))
        self.assertIn(number, full["detail"])
        self.assertNotIn(number, brief["detail"])

    def test_an_undo_follows_an_order_to_its_port(self):
        thief, (one, two, three) = self.carrier("U"), self.numbers(3)
        approved = [self.order([number], thief) for number in (one, two)]
        ports = [self.loser.ok("POST", path + "/approve")["action_id"] for path in approved]
        path = self.order([three], thief, code=self.code([three], "U"), due=in_days(1))
        order = path.split("/")[-1]
        self.assertIn(order, self.registrar.ctl("undo", order, expect=1).stderr)
        self.by("L", f"undo {ports[0]}", expect=1)
        self.by("U", "undo " + approved[0].split("/")[-1], expect=1)
        self.assertIn(
            "blocks undone: 1", self.registrar.ctl("undo", approved[0].split("/")[-1]).stdout
        )
        self.registrar.restore("api.U", "1h")
        for number in one, two:
            self.assertEqual(self.registrar.holder(number), "L")
        self.assertEqual(self.operator.get(path)["state"], "canceled")

    def order_in_parts(self, first):
        def padding(letter, n):
            return {f"x-{letter}{i}": "0" * 240 for i in range(n)}

        numbers = [f"+{first + i}" for i in range(1000)]
        for i in range(0, 1000, 250):
            self.loser.ok(
                "POST", "/v1/numbers", {"numbers": numbers[i : i + 250], **padding("l", 12)}
            )
        order = self.gainer.ok(
            "POST",
            "/v1/ports",
            {"numbers": numbers, "code": self.code(numbers, "G"), "set": padding("g", 6)},
        )
        self.assertEqual(order["state"], "confirmed")
        return numbers, order, "/v1/ports/" + order["id"]

    def test_a_stopped_port_in_parts_lists_what_has_moved(self):
        for first in range(12018620000, 12018640000, 1000):
            numbers, order, path = self.order_in_parts(first)
            self.gainer.get(f"/v1/events?number={first}&type=ported&wait=30")
            if self.operator.call("POST", path + "/cancel").status != 409:
                break
        else:
            self.fail("none of 20 ports could be canceled between its parts")
        moved = [
            one["number"]
            for one in self.gainer.get("/v1/events?type=ported&order=newest&limit=1000")["items"]
            if one.get("port") == order["id"]
        ]
        self.assertCountEqual(self.gainer.get(path)["ported"], moved)
        self.assertRegex(
            self.registrar.ctl("port", "show", order["id"]).stdout, rf"\nPorted +\+{first}\.\."
        )

    def test_a_padded_range_is_ported_in_parts_across_a_crash(self):
        numbers, order, path = self.order_in_parts(12018610000)
        fixture.until(
            "the first part", lambda: "x-g0" in str(self.gainer.get("/v1/numbers/" + numbers[0]))
        )
        self.registrar.kill()
        self.registrar.start()
        self.registrar.hurry_hasher()
        fixture.until("the last part", lambda: self.gainer.get(path)["state"] != "confirmed")
        done = self.gainer.get(path)
        self.assertEqual((done["state"], done["numbers"]), ("completed", order["numbers"]))
        self.assertNotIn("x-l0", str(self.gainer.get("/v1/numbers/" + numbers[-1])))
        self.registrar.ctl("undo", done["action_id"])
        for number in numbers[0], numbers[-1]:
            self.assertIn("x-l0", str(self.loser.get("/v1/numbers/" + number)))

    def test_one_number_of_an_order_is_undone(self):
        numbers = self.numbers(2)
        path = self.order(numbers, code=self.code(numbers, "G"), activation="manual")
        order = self.gainer.ok("POST", path + "/activate")["id"]
        self.operator.ok("POST", "/v1/undo", {"action_id": order, "number": numbers[0]})
        for number, ocn in zip(numbers, "LG"):
            self.assertEqual(self.registrar.holder(number), ocn)
