"""No channel stores a record that could harm a caller, not even with force, and
a refusal shows a form that is accepted."""

import pathlib
import unittest

from fixtures import api, fixture, update_fixture

NUMBER = "+12015550100"
OWNERS = "0.0.1.0.5.5.5.1.0.2.1", "*.5.5.5.1.0.2.1", "1510._route.1.5.5.5.1.0.2.1"


def naptr(regexp):
    return f'100 20 "u" "E2U+sip" "{regexp}" .'


# name, a value that is accepted, one that is not, and the form that its refusal shows
VALUES = [
    ("route", "sip:{number}@a.example;x=1", "sip:{number}@a.example;x=a/b", "sip:user@example.com"),
    ("route", "!^(.*)$!sip:a@a.example!", "!^(.*)*$!sip:a@a.example!", "^(.*)$"),
    ("naptr", naptr("!^.*$!sip:b@a.example!"), naptr("!^.*.*$!sip:b@a.example!"), "^(.*)$"),
    ("cnam", "O'NEIL,JO (A&B)", "A <B>", "O'NEIL & SONS"),
]
RECORDS = [
    ("NAPTR", naptr("!^.*$!sip:a@a.example!"), naptr("!^(.|1)*$!sip:a@a.example!"), "^(.*)$"),
    (
        "NAPTR",
        naptr("!^.*$!sip:a@a.example!"),
        naptr("!^.*$!sip:a@a.example?x=1!"),
        "sip:user@example.com",
    ),
    ("TXT", '"cnam=A"', r'"CNAM=A\"B"', "O'NEIL & SONS"),
    ("URI", '1 1 "https://a.example/"', r'1 1 "https://a.example/\027"', "https://example.com/"),
    (
        "URI",
        r'1 1 "https://a.example/\195\169"',
        r'1 1 "https://a.example/\226\128\174"',
        "https://example.com/",
    ),
]


@fixture.slow
class SafeRecords(unittest.TestCase):
    def setUp(self):
        self.registrar = registrar = fixture.Registrar()
        registrar.init_as_copy()
        self.addCleanup(registrar.start().stop)
        self.ctl = registrar.ctl
        self.ctl("pool", "open", "+1201", "--digits", 11)
        self.carrier, self.gainer = (
            api.Client(
                registrar,
                self.ctl("key", "add", f"api.{ocn}", "--role", "carrier", "--ocn", ocn).stdout,
            )
            for ocn in ("1510", "5678")
        )
        self.ctl("allocate", "+1201555*", "--ocn", "1510")
        self.ctl("set", NUMBER, "cnam=SHOP")

    def file(self, name, text):
        path = pathlib.Path(self.registrar.directory, name)
        path.write_text(text)
        return path

    def refuses(self, form, *words):
        serial = self.registrar.status()["serial"]
        done = self.ctl(*words, expect=1)
        self.assertIn(form, done.stderr + done.stdout)
        self.assertEqual(self.registrar.status()["serial"], serial)

    def test_values_of_numbers_blocks_and_entries(self):
        for name, good, bad, form in VALUES:
            for subject in [NUMBER], ["+1201555*"], ["+12015551*", "--ocn", "1510"]:
                with self.subTest(value=bad, subject=subject):
                    self.refuses(form, "set", *subject, f"{name}={bad}", "--force")
                    self.ctl("set", *subject, f"{name}={good}", "--force")

    def test_csv_files_sheets_and_syncs(self):
        for name, _, bad, form in VALUES:
            cell = bad.replace('"', '""')
            head, cells = f"number,ocn,{name}", f'+12015560100,5678,"{cell}"'
            if name == "naptr":  # it is a backup, which a sync refuses without its route
                head, cells = head + ",route", cells + ",sip:a@a.example"
            path = self.file("a.csv", f"{head}\n{cells}\n")
            for how in [], ["--sheet", "--ocn", "5678"], ["--sync", "plan"]:
                with self.subTest(value=bad, how=how):
                    self.refuses(form, "import", path, *how)

    def test_port_orders(self):
        for name, good, bad, form in VALUES:

            def order(value):
                return self.gainer.call(
                    "POST",
                    "/v1/ports?dry_run=true",
                    {
                        "numbers": [NUMBER],
                        "set": {
                            "route": "sip:a@b.example",
                            name: [value] if name == "naptr" else value,
                        },
                    },
                )

            with self.subTest(value=bad):
                self.assertIn(form, order(bad).body["detail"])
                self.assertLess(order(good).status, 300)

    def test_a_carriers_own_values(self):
        self.refuses(
            "sip:{number}@host",
            "carrier",
            "set",
            "1510",
            "default_route=sip:{number}@a.example;x=a/b",
        )
        self.ctl("carrier", "set", "1510", "default_route=sip:{number}@a.example;x=a")

    def test_forced_updates_and_zone_files(self):
        key = update_fixture.authority(self.registrar)

        def update(owner, kind, data, deletes=False):
            made = update_fixture.message(key)
            made.present("_force", "TXT", "1")
            if deletes:
                made.delete(owner, kind, data)
            else:
                made.add(owner, 300, kind, data)
            return update_fixture.send(self.registrar.address, made).rcode

        for kind, good, bad, form in RECORDS:
            for owner in *OWNERS, "elsewhere":
                with self.subTest(record=bad, owner=owner):
                    self.refuses(
                        form,
                        "import",
                        self.file("a.zone", f"{owner}.{fixture.ZONE}. 300 {kind} {bad}\n"),
                    )
                    self.assertEqual(update(owner, kind, bad), "REFUSED")
                    self.assertEqual(update(owner, kind, good), "NOERROR")
                    # or the next zone file would be refused for lacking this route
                    self.assertEqual(update(owner, kind, good, deletes=True), "NOERROR")

    def test_a_caller_name_in_several_strings(self):
        def zone(strings):
            return self.file("a.zone", f"{OWNERS[0]}.{fixture.ZONE}. 300 TXT {strings}\n")

        for strings in '"cnam=A" "<"', '"cn" "" "am=<"', '"note" "cnam=<"', '"cn" "cnam=<"':
            with self.subTest(strings=strings):
                self.refuses("O'NEIL & SONS", "import", zone(strings))
        self.ctl("import", zone('"<" "cnam=A" "B"'))
