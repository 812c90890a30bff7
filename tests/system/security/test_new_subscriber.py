"""A change of name says whether the subscriber is the same or new. numbering/test_leaver_stories.py
checks that nothing outlives a hand-over."""

import pathlib
import re

from fixtures import api, fixture, lists, terminal, update_fixture
from fixtures.lists import route

PIN = "tulip-49382177"
OTHER_PIN = "daisy-50493288"


class Case(lists.Lists):
    """A holds 1*, and has given 1001 to Ann Smith."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.registrar.hurry_hasher()

    def setUp(self):
        super().setUp()
        self.ctl("allocate", "1*", "--ocn", "A", "--digits", "11")
        self.number = f"+{self.prefix}1001"
        self.path = f"/v1/numbers/{self.number}"
        self.edit(self.a, "1001", assignee="Ann Smith")

    def signs_in(self, pin):
        return api.subscriber(self.registrar, self.number, pin) is not None

    def name(self):
        return self.show("1001").get("assignee")

    def say(self, answer, client=None, **values):
        return (client or self.a).call("PATCH", f"{self.path}?subscriber={answer}", values)

    def order(self):
        return self.b.ok("POST", "/v1/ports", {"numbers": [self.number]})["id"]


class Question(Case):
    def asked(self, client=None, answers=("same", "new"), **values):
        """Assert that the change needs an answer, and return what the number would keep."""
        before = self.name()
        got = (client or self.a).call("PATCH", self.path, values)
        advice = got.body.get("advice", {})
        self.assertEqual(
            (got.status, got.body.get("code"), advice.get("parameter"), advice.get("values")),
            (409, "in-use", "subscriber", list(answers)),
        )
        self.assertEqual(self.name(), before)
        return got.body["detail"].rpartition("keep its ")[2]

    def test_each_value_raises_it_until_the_request_mentions_it(self):
        for word, name, value in (
            ("PIN", "pin", PIN),
            ("zip", "zip", "07030"),
            ("cnam", "cnam", "ANN SMITH"),
            ("route", "route", route("ann")),
            ("labels", "my-account", "C12"),
            ("x- values", "x-plan", "gold"),
        ):
            self.edit(self.a, "1001", **{name: value})
            for client in self.a, self.boss:
                self.assertEqual(self.asked(client, assignee="Bob Smith"), word)
            self.assertEqual(self.asked(assignee=None), word)
            self.edit(self.a, "1001", assignee="Bob Smith", **{name: value})
            self.edit(self.a, "1001", assignee="Ann Smith", **{name: None})

    def test_one_refusal_lists_everything_but_the_facts(self):
        facts = {"lrn": f"+{self.prefix}1000", "otc": "X", "line_type": "voip"}
        self.edit(self.a, "1001", **facts)
        self.edit(self.a, "1001", assignee="Cy")
        self.edit(self.a, "1001", pin=PIN, route=route("sbc"), backup_route=route("mobile"))
        self.a.ok("POST", "/v1/port-codes", {"numbers": [self.number], "for": "B"})
        self.assertEqual(
            self.asked(assignee="Bob", route=route("sbc")), "PIN, port code, backup_route"
        )

    def test_a_replaced_contact_would_still_be_warned(self):
        self.edit(self.a, "1001", contact=["ann@example.org"])
        self.assertEqual(self.asked(assignee="Bob", contact=["bob@example.org"]), "former contact")

    def test_only_case_accents_blanks_and_punctuation_make_no_other_name(self):
        self.edit(self.a, "1001", pin=PIN)
        for old, new, is_same in (
            ("Łukasz Żółć", "LUKASZ ZOLC", True),
            ("Acme, Inc.", "Acme Inc", True),
            ("Ann-Marie", "Annmarie", True),
            ("Flat 1-12", "Flat 11-2", False),
            ("Ann Smith", "Ann Jones", False),
            ("Meier", "Mayer", False),
            ("山田 花子", "佐藤 花子", False),
        ):
            self.assertEqual(self.say("same", assignee=old).status, 200)
            got = self.a.call("PATCH", self.path, {"assignee": new})
            self.assertEqual(got.status, 200 if is_same else 409, (old, new))
        self.assertTrue(self.signs_in(PIN))

    def test_a_first_name_raises_it_only_beside_a_secret(self):
        self.edit(self.a, "1001", assignee=None)
        self.edit(self.a, "1001", route=route("sbc"), cnam="SHOP")
        self.edit(self.a, "1001", assignee="Ann Smith")
        self.edit(self.a, "1001", pin=PIN)
        self.assertEqual(self.say("same", assignee=None).status, 200)
        self.assertTrue(self.signs_in(PIN))
        self.assertEqual(self.asked(assignee="Bob"), "PIN, cnam, route")

    def test_force_says_same(self):
        self.edit(self.a, "1001", pin=PIN)
        self.a.ok("PATCH", self.path + "?force=true", {"assignee": "Zenith"})
        self.assertTrue(self.signs_in(PIN))

    def test_it_comes_before_any_advice_to_force(self):
        self.edit(self.a, "1001", pin=PIN)
        values = {"assignee": "Bob", "route": "sip:{last12}@bob.example"}
        self.assertEqual(self.asked(self.boss, **values), "PIN")
        self.assertEqual(self.say("new", self.boss, **values).body["advice"]["parameter"], "force")
        self.assertEqual(self.say("new&force=true", self.boss, **values).status, 200)
        self.assertFalse(self.signs_in(PIN))

    def test_an_open_order_allows_only_same(self):
        order = self.order()
        self.assertIn("port order", self.asked(answers=["same"], assignee="Bob"))
        self.assertEqual(self.say("new", assignee="Bob").body["code"], "order-open")
        self.send("1001,Bob", "subscriber=new", "number,assignee", ok=False)
        self.assertEqual(self.said("error"), [("1001", "order-open")])
        self.assertEqual(self.say("same", assignee="Ann Jones").status, 200)
        self.b.ok("POST", f"/v1/ports/{order}/cancel", {})
        self.assertEqual(self.say("new", assignee="Bob").status, 200)

    def test_the_command_names_both_options_and_each_works(self):
        self.edit(self.a, "1001", pin=PIN)
        said = self.ctl("set", "1001", "assignee=Ann Jones", expect=1).stderr
        same, new = re.findall(r"--[\w-]+", said)
        self.ctl("set", "1001", "assignee=Bob", same, new, expect=2)
        self.ctl("set", "1001", "assignee=Ann Jones", same)
        self.assertTrue(self.signs_in(PIN))
        self.ctl("unset", "1001", "assignee", new)
        self.assertEqual((self.name(), self.signs_in(PIN)), (None, False))

    def test_a_terminal_asks(self):
        self.edit(self.a, "1001", pin=PIN)
        command = [fixture.program("e164ctl"), "--config", self.registrar.config, "set"]
        for typed, given, name, has_pin in (
            ("n\n", "Bob", "Ann Smith", True),
            ("same", "Ann Jones", "Ann Jones", True),
            ("new", "Bob", "Bob", False),
        ):
            screen = terminal.Terminal(self, [*command, self.number, f"assignee={given}"])
            self.assertIn("keep its PIN", screen.sees("[same/new]"))
            screen.type(typed + "\n")
            self.assertEqual(screen.end()[0], int(name != given))
            self.assertEqual((self.name(), self.signs_in(PIN)), (name, has_pin))

    def test_an_update_names_both_prerequisites_and_each_works(self):
        self.edit(self.a, "1001", pin=PIN)
        name = ".".join(reversed(self.number[1:]))

        def send(assignee, answer=None, at=name):
            made = update_fixture.message(update_fixture.authority(self.registrar), fixture.ZONE)
            if answer:
                made.present("_force." + at, "TXT", answer)
            made.add(name + ".w", 0, "TXT", f"assignee={assignee}")
            return update_fixture.send(self.registrar.address, made, "tcp")

        same, new = re.search(r"_force\S+ TXT (\S+) or (\S+)", send("Jones").reason).groups()
        self.assertEqual(send("Jones", same, name + ".w").rcode, "NXRRSET")
        self.assertIn("needs a change", send("Jones", new, "2" + name[1:]).reason)
        self.assertEqual((send("Jones", same).rcode, self.signs_in(PIN)), ("NOERROR", True))
        self.assertEqual((send("Bob", new).rcode, self.signs_in(PIN)), ("NOERROR", False))


class HandOver(Case):
    def key(self, scope):
        words = "key", "add", f"{scope}{self.prefix}", "--role", "carrier", "--ocn", "A"
        return api.Client(self.registrar, self.registrar.ctl(*words, "--scope", scope).stdout)

    def warned(self):
        """Order a port, and return the addresses that hear of it."""
        order = self.order()
        events = self.boss.get(f"/v1/events?notices=true&number={self.number}")["items"]
        return {*re.findall(r"\w+@example.org", str([one for one in events if order in str(one)]))}

    def test_it_keeps_what_the_request_sets_and_dates_the_release(self):
        self.edit(self.a, "1001", pin=PIN, route=route("sbc"), cnam="ANN")
        self.say("new", assignee="Bob", pin=OTHER_PIN, route=route("sbc"))
        shown = self.show("1001")
        self.assertEqual((shown["route"], shown.get("cnam")), (route("sbc"), None))
        self.assertIn("last_released", shown)
        self.assertEqual([self.signs_in(PIN), self.signs_in(OTHER_PIN)], [False, True])

    def test_it_warns_if_no_route_remains(self):
        self.edit(self.a, "1001", route=route("ann"))
        warnings = self.say("new", assignee="Bob").body["warnings"]
        self.assertEqual([one["code"] for one in warnings], ["no-route"])

    def test_a_repeat_is_refused_and_a_namesake_takes_two_steps(self):
        self.say("new", assignee="Bob", pin=PIN)
        self.assertIn("first remove the name", self.say("new", assignee="BOB").body["detail"])
        self.assertTrue(self.signs_in(PIN))
        self.say("new", assignee=None)
        self.edit(self.a, "1001", assignee="Bob")
        self.assertFalse(self.signs_in(PIN))

    def test_a_record_that_was_read_cannot_say_new(self):
        self.edit(self.a, "1001", location="1 Old Road")
        record = {**self.a.get(self.path), "assignee": "Bob"}
        self.assertIn("omit 'number'", self.say("new", **record).body["detail"])
        self.assertEqual(self.say("new", assignee="Bob").status, 200)
        self.assertEqual(self.say("old", assignee="Cy").status, 400)

    def test_it_gives_nobody_a_new_power(self):
        change, port = self.key("change"), self.key("port")
        self.assertEqual(self.say("new", self.b, assignee="Bob").body["code"], "not-holder")
        self.a.ok("POST", "/v1/port-codes", {"numbers": [self.number], "for": "B"})
        self.assertIn("scope 'port'", self.say("new", change, assignee="Bob").body["detail"])
        self.assertEqual(self.say("new", port, assignee="Bob", pin=PIN).status, 200)
        self.assertIn("scope 'port'", self.say("new", change, assignee="Cy").body["detail"])
        self.edit(self.boss, "1001", locks={"port": True}, contact=["bob@example.org"])
        self.assertIn("scope 'all'", self.say("new", port, assignee="Cy").body["detail"])
        self.edit(self.boss, "1001", locks={"port": False}, frozen=True)
        self.assertEqual(self.say("new", pin=OTHER_PIN).body["code"], "locked")
        self.edit(self.boss, "1001", frozen=False)
        self.assertEqual(self.say("new", port, assignee="Cy").status, 200)
        self.assertEqual(self.warned(), {"bob@example.org"})

    def test_an_undo_brings_back_all_but_the_pin_and_forgets_the_successor(self):
        self.edit(self.a, "1001", pin=PIN, route=route("ann"), contact=["ann@example.org"])
        self.edit(self.a, "1001", **{"suspended": "yes", "my-account": "C1"})
        before = self.show("1001")
        done = self.say("new", assignee="Bob", pin=OTHER_PIN, contact=["bob@example.org"])
        self.a.ok("POST", "/v1/undo", {"action_id": done.body["action_id"]})
        after = self.show("1001")
        del after["last_released"]
        self.assertEqual(after, {**before, "has_pin": False})
        self.assertEqual(self.warned(), {"ann@example.org"})

    def test_an_undo_skips_a_successor_with_later_data(self):
        for name in "location", "cnam", "my-account", "otc":  # the last is a fact of the number
            done = self.say("new", assignee=f"Bob of the {name}")
            self.edit(self.a, "1001", **{name: "LATER"})
            said = self.a.ok("POST", "/v1/undo", {"action_id": done.body["action_id"]})
            self.assertEqual(said[-1]["refused"], int(name != "otc"), name)

    def test_an_older_edit_is_not_undone_at_a_successor_without_a_name(self):
        self.say("same", assignee=None, zip="07030")
        removal = self.a.ok("PATCH", self.path, {"zip": None})["action_id"]
        handed = self.say("new", route=route("bob")).body["action_id"]
        events = self.a.get(f"/v1/events?action_id={handed}")["items"]
        self.assertIn(["subscriber"], [event.get("what") for event in events])
        for action, zip_code in (removal, None), (handed, None), (removal, "07030"):
            self.a.ok("POST", "/v1/undo", {"action_id": action})
            self.assertEqual(self.show("1001").get("zip"), zip_code)

    def test_an_undo_skips_a_successor_without_a_name_who_has_a_later_pin(self):
        self.say("same", assignee=None, zip="07030")
        handed = self.say("new", route=route("bob")).body["action_id"]
        self.edit(self.a, "1001", pin=PIN)
        self.a.ok("POST", "/v1/undo", {"action_id": handed})
        self.assertEqual((self.show("1001").get("zip"), self.signs_in(PIN)), (None, True))

    def test_a_reissue_is_an_allocation_and_waits_for_an_order(self):
        order = self.order()
        self.ctl("release", "1001")
        words = "allocate", "1001", "--ocn", "A", "--force"
        self.assertIn("after that order has closed", self.ctl(*words, expect=1).stderr)
        self.b.ok("POST", f"/v1/ports/{order}/cancel", {})
        self.ctl(*words)
        events = self.boss.get(f"/v1/events?number={self.number}")["items"]
        self.assertEqual((events[-1]["type"], self.name()), ("allocated", None))


@fixture.slow
class Files(Case):
    """Ann has a PIN and an account. Each file also gives 1002 a new route."""

    def setUp(self):
        super().setUp()
        self.edit(self.a, "1001", pin=PIN, cnam="ANN", **{"my-account": "C1"})
        self.edit(self.a, "1002", assignee="Cy", pin=OTHER_PIN)
        self.file = pathlib.Path(self.registrar.directory, "names.csv")
        self.nights = 0
        self.run_sheet("Ann Smith", is_confirmed=True)

    def run_import(self, name, *words, account="C1", expect=0):
        self.nights += 1
        self.file.write_text(
            "number,ocn,assignee,my-account,route\n"
            + f"+{self.prefix}1*,A,,,\n" * ("--sheet" in words)
            + f"{self.number},A,{name},{account},\n"
            + f"+{self.prefix}1002,A,Cy,,{route(f'night{self.nights}')}\n"
        )
        done = self.registrar.ctl("import", self.file, *words, expect=expect)
        return done.stdout + done.stderr

    def run_sheet(self, name, *words, is_confirmed=False, **how):
        if is_confirmed:
            said = self.run_import(name, "--sheet", *words, **how, expect=1)
            self.nights -= 1
            words += "--confirm", re.search(r"--confirm (\w+)", said)[1]
        return self.run_import(name, "--sheet", "--max-affected", 9, *words, **how)

    def expect_state(self, name, has_pin, has_run=True):
        self.assertEqual(
            (self.name(), self.signs_in(PIN), self.answer("1002") == f"A night{self.nights}"),
            (name, has_pin, has_run),
        )
        self.assertTrue(self.show("1002")["has_pin"])

    def test_an_import_stops_until_it_has_an_answer(self):
        same, new = re.findall(r"--\w+-subscriber", self.run_import("Ann Jones", expect=1))
        self.expect_state("Ann Smith", True, has_run=False)
        self.run_import("Ann Jones", same)
        self.expect_state("Ann Jones", True)
        for _ in range(2):  # a repeat changes nothing more
            self.run_import("Bob", new)
            self.expect_state("Bob", False)

    def test_a_sheet_keeps_the_row_until_it_has_an_answer(self):
        for name in "", "Ann Jones":
            said = self.run_sheet(name, expect=1)
            self.expect_state("Ann Smith", True)
        self.assertRegex(said, r"! \S+1001 .*keep its PIN, cnam")
        same, new = re.findall(r"--\w+-subscriber", said)
        self.run_sheet("Ann Jones", same)
        self.expect_state("Ann Jones", True)
        said = self.run_sheet("Bob", new, expect=1)
        self.assertRegex(said, "(?s)new subscriber.*loses: PIN, cnam\n")
        self.expect_state("Ann Jones", True, has_run=False)
        self.run_sheet("Bob", new, is_confirmed=True)
        self.expect_state("Bob", False)

    def test_a_sync_keeps_the_row_until_it_has_an_answer(self):
        sync = "--sync", f"names{self.prefix}", "--take-over"
        same, _ = re.findall(r"--\w+-subscriber", self.run_import("Ann Jones", *sync, expect=1))
        self.expect_state("Ann Smith", True)
        self.run_import("Ann Jones", *sync, same)
        self.expect_state("Ann Jones", True)
        said = self.run_import("Bob", *sync, "--new-subscriber", expect=1)
        self.expect_state("Ann Jones", True, has_run=False)
        self.nights -= 1
        plan = re.search(r"--confirm (\w+)", said)[1]
        self.run_import("Bob", *sync, "--new-subscriber", "--confirm", plan)
        self.expect_state("Bob", False)
        self.edit(self.a, "1001", pin=PIN)
        # A sheet empties a synced number that has no row, which removes its name.
        self.send("1*,A", "sheet=true", "number,ocn,assignee", ok=None, confirms=True)
        self.assertEqual(self.said("difference"), [("1001", "kept"), ("1002", "kept")])
        self.assertEqual(self.name(), "Bob")
        self.registrar.ctl("sync", "end", sync[1])

    def test_a_label_answers_only_where_the_row_repeats_it(self):
        option = "--same-subscriber-if", "My-Account"
        self.run_sheet("Ann Jones", *option)
        for account in "C2", "":
            self.run_sheet("Bob", *option, account=account, expect=1)
            self.expect_state("Ann Jones", True)
        self.run_sheet("Bob", *option, "--new-subscriber", account="C2", is_confirmed=True)
        self.expect_state("Bob", False)
        self.assertIn("expected a label", self.run_import("Cy", option[0], "zip", expect=1))
        self.assertIn("no column", self.run_import("Cy", option[0], "my-acount", expect=1))

    def test_a_stale_row_does_not_replace_a_successor(self):
        self.say("new", assignee="Bob Smith", pin=PIN)
        said = self.run_sheet("Ann Smith", "--same-subscriber", expect=1)
        self.expect_state("Bob Smith", True)
        advised = re.search(r"changed by hand.* use (--[\w-]+)", said)[1]
        self.run_sheet("Ann Smith", advised, "--new-subscriber", is_confirmed=True)
        self.expect_state("Ann Smith", False)

    def test_after_a_hand_over_only_the_present_name_makes_a_row_current(self):
        option = "--same-subscriber-if", "my-account"
        self.say("new", assignee="Bob", pin=PIN, **{"my-account": "C1"})
        self.run_sheet("Ann Smith", *option, expect=1)
        self.expect_state("Bob", True)
        self.send("1*,A 1001,A,ANN 1002,A", "sheet=true&max_affected=9", "number,ocn,cnam", False)
        self.assertEqual(self.said("difference"), [("1001", "kept")])
        self.say("new", assignee=None)
        self.run_sheet("Ann Smith", *option, expect=1)
        self.expect_state(None, False)
        self.edit(self.a, "1001", assignee="Cy")
        self.run_sheet("Cy", account="C3")
        self.assertEqual(self.show("1001")["my-account"], "C3")

    def test_a_row_cannot_hand_over_an_ordered_number(self):
        order = self.order()
        said = self.run_sheet("Bob", "--new-subscriber", expect=1)
        self.assertEqual(re.findall(r"use --.*", said), ["use --same-subscriber"])
        self.expect_state("Ann Smith", True)
        self.b.ok("POST", f"/v1/ports/{order}/cancel", {})

    def test_a_zone_file_can_only_say_same(self):
        name = ".".join(reversed(self.number[1:]))
        zone = self.file.with_suffix(".zone")
        zone.write_text(f'{name}.w.{fixture.ZONE}. 300 IN TXT "assignee=Ann Jones"\n')
        said = self.registrar.ctl("import", zone, expect=1).stderr
        (same,) = re.findall(r"--\w+-subscriber", said)
        self.registrar.ctl("import", zone, same)
        self.expect_state("Ann Jones", True)
        zone.write_text(zone.read_text().replace("Ann Jones", "Bob"))
        self.say("new", assignee="Bob")
        self.registrar.ctl("import", zone)


class Extensions(lists.Lists):
    """Ann has a PBX, whose extension 1 is her fax."""

    def setUp(self):
        super().setUp()
        self.block = f"+4930{self.prefix[-3:]}"
        self.number, self.fax = self.block + "1000", self.block + "10001"
        self.registrar.ctl("allocate", self.block + "*", "--ocn", "A", "--digits", "11-13")
        self.change(self.number, assignee="Ann", route=route("sbc"))
        self.change(self.fax, route=route("annfax"))

    def change(self, number, query="", **values):
        return self.a.ok("PATCH", f"/v1/numbers/{number}{query}", values)["action_id"]

    def hand_over(self):
        return self.change(self.number, "?subscriber=new", assignee="Bob", route=route("sbc"))

    def undo(self, action):
        return self.a.ok("POST", "/v1/undo", {"action_id": action})[-1]["refused"]

    def state(self):
        name, fax = (self.a.get(f"/v1/numbers/{one}") for one in (self.number, self.fax))
        return name["assignee"], re.search(r"@(\w+)", fax["uri"])[1]

    def test_an_undo_brings_them_back_only_with_their_subscriber(self):
        self.assertEqual((self.undo(self.hand_over()), self.state()), (0, ("Ann", "annfax")))
        action = self.hand_over()
        self.change(self.number, zip="10115")
        self.assertEqual((self.undo(action), self.state()), (2, ("Bob", "sbc")))

    def test_an_older_removal_is_not_undone_at_a_successor(self):
        action = self.a.ok("POST", "/v1/numbers/release", {"numbers": [self.fax]})["action_id"]
        handed = self.hand_over()
        self.assertEqual((self.undo(action), self.state()), (1, ("Bob", "sbc")))
        self.assertEqual((self.undo(handed), self.undo(action)), (0, 0))
        self.assertEqual(self.state(), ("Ann", "annfax"))

    def test_the_number_does_not_go_back_with_a_successors_extension(self):
        corrected = self.change(self.number, "?subscriber=same", assignee="Anne")
        self.assertEqual((self.undo(corrected), self.state()), (0, ("Ann", "annfax")))
        action = self.hand_over()
        self.change(self.number + "2", route=route("bobfax"))
        self.assertEqual((self.undo(action), self.state()), (2, ("Bob", "sbc")))

    def test_they_follow_subscribers_without_names_too(self):
        def undo(action):
            self.undo(action)
            return self.a.get(f"/v1/numbers/{self.fax}")["uri"].partition("@")[2].split(".")[0]

        self.change(self.number, "?subscriber=same", assignee=None)
        removal = self.a.ok("POST", "/v1/numbers/release", {"numbers": [self.fax]})["action_id"]
        handed = self.change(self.number, "?subscriber=new", route=route("bob"))
        self.assertEqual(undo(removal), "bob")
        self.registrar.ctl("undo", self.fax, expect=1)
        added = self.change(self.number + "2", route=route("bobfax"))
        self.assertEqual([undo(one) for one in (handed, added, handed)], ["bob", "bob", "sbc"])
        self.assertEqual(undo(removal), "annfax")

        removal = self.a.ok("POST", "/v1/numbers/release", {"numbers": [self.fax]})["action_id"]
        self.a.ok("POST", "/v1/numbers/release", {"numbers": [self.number]})
        self.registrar.ctl("allocate", self.number, "--force", "--ocn", "A", "route=" + route("cy"))
        self.assertEqual(undo(removal), "cy")

    def test_their_rows_are_skipped_with_that_of_their_number(self):
        self.change(self.number, zip="10115")
        rows = f"{self.number},A,Bob,{route('sbc')}\n{self.fax},A,,{route('bobfax')}\n"
        block = f"{self.block}*,A,,\n"
        for query, more in ("keep_going=true", ""), ("sync=pbx", ""), ("sheet=true", block):
            lines = self.boss.load(query, "number,ocn,assignee,route\n" + more + rows, True)
            self.assertIn("it follows its number", str(lines), query)
            self.assertEqual(self.state(), ("Ann", "annfax"), query)

    def sheet(self, head, *rows, query=""):
        """Import a sheet that is confirmed only if it has a query. Returns its result."""
        block = f"{self.block}*,A" + "," * head.count(",") + ","
        text = "\n".join([f"number,ocn,{head}", block, *rows, ""])
        return self.boss.load(f"sheet=true&max_affected=9&{query}", text, bool(query))[-1]

    def test_the_undo_of_a_file_that_corrects_the_name_reverts_them_all(self):
        rows = f"{self.number},A,Anne,{route('wrong')}", f"{self.fax},A,,{route('wrong')}"
        action = self.sheet("assignee,route", *rows, query="subscriber=same&take_over=true")[
            "action_id"
        ]
        self.assertEqual(self.state(), ("Anne", "wrong"))
        self.boss.ok("POST", "/v1/undo", {"action_id": action})
        self.assertEqual(self.state(), ("Ann", "annfax"))

    def test_a_kept_number_keeps_those_that_have_no_row(self):
        row, fax = f"{self.number},A,Ann,{route('sbc')}", f"{self.fax},A,,{route('annfax')}"
        self.sheet("assignee,route", row, fax, query="take_over=true")
        done = self.sheet("assignee,route", row.replace("Ann", "Bob"))
        self.assertEqual((done["stopped"], self.state()), (False, ("Ann", "annfax")))
        self.hand_over()
        self.change(self.fax, route=route("bobfax"))
        done = self.sheet("assignee,route", row)
        self.assertEqual((done["stopped"], self.state()), (False, ("Bob", "bobfax")))

    def test_a_sheet_without_names_brings_no_leavers_extension_back(self):
        rows = f"{self.number},A,{route('sbc')}", f"{self.fax},A,{route('annfax')}"
        self.sheet("route", *rows, query="take_over=true")
        self.hand_over()
        for _ in range(2):
            done = self.sheet("route", *rows)
            self.assertEqual((done["refused"], self.state()), (1, ("Bob", "sbc")))
        self.assertTrue(self.sheet("route", rows[0])["ok"])
        self.assertEqual(self.sheet("route", rows[0].replace("sbc", "new"))["refused"], 0)
        self.assertEqual(self.state(), ("Bob", "new"))

    def test_a_job_takes_over_no_row_that_may_be_the_leavers(self):
        self.hand_over()
        text = f"number,ocn,route,zip\n{self.block}*,A,,\n{self.number},A,{route('sbc')},10115\n"
        kept = self.boss.load("sheet=true&max_affected=9", text, False)
        self.assertIn("give the row its present assignee", str(kept))
        done = self.boss.load("sheet=true&max_affected=9&take_over=true", text, False)[-1]
        self.assertTrue(done["stopped"])
        self.sheet("route,zip,assignee", f"{self.number},A,{route('sbc')},10115,Bob")
        self.assertEqual(self.a.get(f"/v1/numbers/{self.number}")["zip"], "10115")

    def test_a_reinstated_subscriber_is_no_leaver(self):
        for verb in "release", "reinstate":
            self.a.ok("POST", f"/v1/numbers/{verb}", {"numbers": [self.number]})
        rows = f"{self.number},A,{route('sbc')},ANN", f"{self.fax},A,{route('annfax')},"
        self.assertEqual(self.sheet("route,cnam", *rows, query="dry_run=false")["refused"], 0)
        self.assertEqual(self.a.get(f"/v1/numbers/{self.number}")["cnam"], "ANN")

    def test_ending_them_needs_the_scope_all(self):
        words = "key", "add", "lesser", "--role", "carrier", "--ocn", "A", "--scope", "port"
        lesser = api.Client(self.registrar, self.registrar.ctl(*words).stdout)
        got = lesser.call("PATCH", f"/v1/numbers/{self.number}?subscriber=new", {"assignee": "Bob"})
        self.assertIn("extensions, which needs the scope 'all'", got.body["detail"])
        self.hand_over()
