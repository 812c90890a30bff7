"""The last subscriber's PIN, port code, contacts and routes do not pass to the next one."""

import itertools
import pathlib

from fixtures import api, lists, update_fixture
from fixtures.lists import route

PIN = "tulip-49382177"
OTHER_PIN = "daisy-50493288"


class NewSubscriber(lists.Lists):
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

    def refused(self, what, client=None, **values):
        got = (client or self.a).call("PATCH", self.path, values)
        self.assertEqual(
            (got.status, got.body["code"], got.body["advice"]["parameter"]),
            (409, "in-use", "force"),
        )
        self.assertIn(f"the last one's {what}:", got.body["detail"])
        self.assertEqual(self.show("1001")["assignee"], "Ann Smith")

    def signs_in(self, pin):
        body = {"number": self.number, "pin": pin}
        return api.Client(self.registrar).call("POST", "/v1/login", body).status == 200

    def test_each_personal_value_stops_the_change_until_it_is_removed(self):
        for what, name, value in (
            ("PIN", "pin", PIN),
            ("contact", "contact", ["ann@example.org"]),
            ("location", "location", "1 Secret Lane"),
            ("caller name", "cnam", "ANN SMITH"),
            ("route", "route", route("ann")),
        ):
            self.edit(self.a, "1001", **{name: value})
            for client in self.a, self.boss:
                self.refused(what, client, assignee="Bob Miller")
            self.edit(self.a, "1001", assignee="Bob Miller", **{name: None})
            self.edit(self.a, "1001", assignee="Ann Smith")

    def test_a_route_may_be_repeated_but_its_backup_counts_by_itself(self):
        self.edit(self.a, "1001", route=route("sbc"), backup_route=route("mobile"))
        values = {"assignee": "Bob Miller", "route": route("sbc")}
        self.refused("backup route", **values)
        self.edit(self.a, "1001", backup_route=None, **values)
        self.assertEqual(self.show("1001")["route"], route("sbc"))

    def test_an_import_gives_nobody_the_last_subscribers_route(self):
        self.edit(self.a, "1001", route=route("ann"))
        path = pathlib.Path(self.registrar.directory, "next.csv")
        path.write_text(f"number,assignee\n{self.number},Bob Miller\n")
        said = self.registrar.ctl("import", path, "--ocn", "A", expect=1).stderr
        self.assertIn("the last one's route:", said)
        path.write_text(f"number,assignee,route\n{self.number},Bob Miller,{route('ann')}\n")
        self.registrar.ctl("import", path, "--ocn", "A")
        self.assertEqual(self.show("1001")["assignee"], "Bob Miller")

    def test_a_port_code_stops_the_change(self):
        self.a.ok("POST", "/v1/port-codes", {"numbers": [self.number], "for": "B"})
        self.refused("port code", assignee="Bob Miller")

    def test_an_extension_stops_the_change(self):
        self.registrar.ctl("allocate", "+4930555*", "--ocn", "A", "--digits", "11-13", "--force")
        main = "/v1/numbers/+49305550123"
        self.a.ok("PATCH", main, {"assignee": "Acme"})
        self.a.ok("PATCH", main + "9", {"route": "sip:fax@acme.example"})
        got = self.a.call("PATCH", main, {"assignee": "Zenith"})
        self.assertIn("the last one's extension:", got.body["detail"])
        self.registrar.ctl("release", "+493055501239")
        self.a.ok("PATCH", main, {"assignee": "Zenith"})

    def test_a_new_pin_replaces_the_old_one(self):
        self.edit(self.a, "1001", pin=PIN)
        self.edit(self.a, "1001", assignee="Bob Miller", pin=OTHER_PIN)
        self.assertEqual([self.signs_in(PIN), self.signs_in(OTHER_PIN)], [False, True])

    def test_a_repeated_contact_is_the_new_subscribers(self):
        self.edit(self.a, "1001", contact=["desk@example.org"])
        self.edit(self.a, "1001", assignee="Bob Miller", contact=["desk@example.org"])
        self.assertEqual(self.show("1001")["assignee"], "Bob Miller")

    def test_a_sheet_may_repeat_a_caller_name_that_all_customers_share(self):
        rows = "1*,,,,A 1001,Bob,@bob,WIRELESS,A"
        self.edit(self.a, "1001", cnam="WIRELESS")
        self.send(rows, "sheet=true", "number,assignee,route,cnam,ocn", confirms=True)
        self.assertEqual(self.show("1001")["assignee"], "Bob")

    def test_a_release_makes_way(self):
        self.edit(self.a, "1001", pin=PIN)
        self.ctl("release", "1001")
        self.send(
            "1*,,,A 1001,Bob,@bob,A", "sheet=true", "number,assignee,route,ocn", confirms=True
        )
        self.assertEqual((self.show("1001")["assignee"], self.signs_in(PIN)), ("Bob", False))

    def test_force_says_that_the_subscriber_is_the_same(self):
        self.edit(self.a, "1001", pin=PIN)
        self.a.ok("PATCH", self.path + "?force=true", {"assignee": "Zenith"})
        self.assertTrue(self.signs_in(PIN))

    def test_names_that_share_a_word_are_one_subscriber(self):
        self.edit(self.a, "1001", pin=PIN)
        for old, new, is_same in (
            ("Ann Smith", "Ann Jones", True),
            ("Smith, Ann", "ANN SMITH", True),
            ("Łukasz Żółć", "lukasz zolc", True),
            ("AB", "ab", True),
            ("Meier", "Meyer", True),
            ("Dan", "Jan", False),
            ("山田 花子", "佐藤 花子", True),
            ("Acme Ltd", "Zenith Ltd", False),
            ("Dr. A. van Dijk", "Dr. A. van Loon", False),
            ("Ann", "Annabel", False),
        ):
            self.a.ok("PATCH", self.path + "?force=true", {"assignee": old})
            got = self.a.call("PATCH", self.path, {"assignee": new, "location": "2 New Road"})
            self.assertEqual(got.status, 200 if is_same else 409, (old, new))

    def test_a_relative_with_another_route_is_somebody_else(self):
        self.edit(self.a, "1001", pin=PIN, route=route("ann"))
        self.refused("PIN", assignee="Bob Smith", route=route("bob"))
        self.edit(self.a, "1001", assignee="Ann Jones", route=route("ann"))
        self.edit(self.a, "1001", route=route("moved"))
        self.assertTrue(self.signs_in(PIN))

    def test_a_leaver_keeps_the_pin(self):
        self.edit(self.a, "1001", pin=PIN)
        self.edit(self.a, "1001", assignee=None, route=None)
        self.assertTrue(self.signs_in(PIN))

    def test_the_command_advises_force(self):
        self.edit(self.a, "1001", pin=PIN)
        self.assertIn("--force", self.ctl("set", "1001", "assignee=Bob", expect=1).stderr)
        self.ctl("set", "1001", "assignee=Bob", "--force")
        self.assertEqual(self.show("1001")["assignee"], "Bob")

    def test_an_update_is_refused_too(self):
        self.edit(self.a, "1001", pin=PIN)
        key = pathlib.Path(self.registrar.directory, "update.key")
        words = "key", "add", f"u{self.prefix}", "--role", "carrier", "--ocn", "A"
        key.write_text(self.registrar.ctl(*words).stdout)
        name = ".".join(reversed(self.number[1:])) + ".w.e164.example."
        lines = [
            f'update delete {name} TXT "assignee=Ann Smith"',
            f'update add {name} 300 TXT "assignee=Bob"',
        ]
        force = ['prereq yxrrset _force.e164.example. TXT "1"']
        for script, rcode in (lines, "REFUSED"), (force + lines, "NOERROR"):
            done = update_fixture.nsupdate(self.registrar, script, str(key))
            self.assertEqual(update_fixture.rcode_of(done), rcode)

    def test_imports_and_sheets_are_refused_too(self):
        self.edit(self.a, "1001", pin=PIN)
        queries = "take_over=true", "sheet=true"
        for query, dry in itertools.product(queries, ("&dry_run=true", "")):
            self.send("1*,A 1001,A,Bob", query + dry, "number,ocn,assignee", False, confirms=True)
            self.assertIn(("1001", "in-use"), self.said("error"), query + dry)
        self.assertEqual(self.show("1001")["assignee"], "Ann Smith")

    def test_a_sync_and_an_undo_are_not_refused(self):
        self.edit(self.a, "1001", pin=PIN)
        done = self.sync("names", "1001,A,Bob", "take_over=true", "assignee")
        self.assertEqual(self.show("1001")["assignee"], "Bob")
        self.registrar.ctl("undo", done["action_id"])
        self.assertEqual(self.show("1001")["assignee"], "Ann Smith")
