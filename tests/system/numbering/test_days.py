"""Days of two carriers and the authority, with e164ctl: lists, ranges,
extensions, spreadsheets and mistakes."""

import json
import re
import unittest

from fixtures import fixture, update_fixture

ROUTE = r"route=sip:\1@first.test"


@fixture.slow
class Days(unittest.TestCase):
    def setUp(self):
        self.registrar = fixture.Registrar()
        self.registrar.init_as_copy("--ns", "ns1=127.0.0.1")
        self.registrar.start()
        self.addCleanup(self.registrar.stop)
        self.by(None, "pool open 1201 --digits 11")
        self.by(None, "pool open 4930 --digits 10-13")
        self.keys = {}
        for ocn in ("1510", "5678"):
            self.keys[ocn] = f"{self.registrar.directory}/{ocn}.key"
            with open(self.keys[ocn], "w", encoding="ascii") as out:
                out.write(self.by(None, f"key add k.{ocn} --role carrier --ocn {ocn}").stdout)
        self.by("1510", f"allocate 1201556* {ROUTE}")
        self.by("1510", "set 12015560042 cnam=BOB zip=00476")

    def by(self, ocn, words, **options):
        """Run e164ctl with a carrier's key, or on the registrar."""
        way = (
            ["--config", self.registrar.config]
            if ocn is None
            else ["-s", self.registrar.url, "-k", self.keys[ocn]]
        )
        return fixture.run([fixture.program("e164ctl"), *way, *words.split()], **options)

    def shown(self, number, what):
        shown = json.loads(self.by(None, f"show {number} --json").stdout)
        return {"holder": shown.get("carrier", {}).get("ocn"), "dials": shown.get("uri")}[what]

    def send(self, made):
        answer = update_fixture.send(self.registrar.address, made, "tcp")
        self.assertEqual(answer.rcode, "NOERROR", answer)

    def test_a_large_block_changes_its_route(self):
        """It is one change in one slot. The numbers lie far apart: each has
        8 derived names."""
        count = 20000 if fixture.Options.is_long else 1500
        numbers = [f"89{n:06}0000000" for n in range(count)]
        self.by(None, "pool open 89 --digits 15 --block-digits 2")
        self.by("1510", f"allocate 89* {ROUTE}")
        self.by(
            None,
            "import - --format csv",
            timeout=600,
            input="number,ocn\n" + "".join(f"{n},1510\n" for n in numbers),
        )
        key = update_fixture.Key.of_file(self.keys["1510"])

        def add_rule(number, rule):
            made = update_fixture.message(key)
            made.add(".".join(reversed(number)), 300, "NAPTR", rule)
            return repr(update_fixture.send(self.registrar.address, made))

        def follows(host):
            zone = self.by(None, "export --format zone").stdout
            hosts = re.findall(r"(?m)^\S+\.9\.8\b\S*\s.*@(\w+)\.test", zone)
            self.assertEqual(set(hosts), {host})
            self.assertGreater(len(hosts), 7 * count)

        # not the slot: the warning that the pool is low takes one at any time
        serial = self.registrar.status()["serial"]
        self.by("1510", r"set 89* route=sip:\1@second.test")
        follows("second")
        self.assertEqual(self.registrar.status()["serial"], serial + 1)
        self.by("1510", "undo 89*")
        follows("first")
        # a rule for another service hides nothing, even with the same order and preference
        rule = '200 7 "u" "E2U+{}" "!^.*$!{}!" .'.format
        self.assertRegex(
            add_rule(numbers[-1], rule("email:mailto", "mailto:a@b.example")), "NOERROR"
        )
        self.assertRegex(add_rule("89*", rule("web:http", "http://b.example/")), "NOERROR")
        self.assertIn("web:http", self.by(None, f"show {numbers[0]}").stdout)
        own = self.by(None, f"show {numbers[-1]}").stdout
        self.assertIn("email:mailto", own)
        self.assertIn("web:http", own)

    def test_a_spreadsheet_has_empty_rows(self):
        rows = "number;ocn\r\n;\r\n12015570001;1510\r\n;\r\n"
        self.by("1510", "import - --format csv", input=rows)
        self.assertEqual(self.shown("12015570001", "holder"), "1510")

    def test_a_list_is_ported(self):
        numbers = "# Berlin\n030 555123\r\n\n+49 (0)30 555124"
        self.by("1510", "allocate --list - --country 49", input=numbers)
        codes = self.by("1510", "port-code --list - --country 49 --for 5678", input=numbers).stdout
        done = self.by(
            "5678",
            "port --list - --dry-run",
            expect=1,
            input=codes + "+1 201 556 0042;0123456789abcdef\n",
        )
        self.assertIn("1 of 3 numbers failed", done.stderr)
        done = self.by("5678", "port --list -", input=codes + "03O\n", expect=2)
        self.assertIn("(standard input):3: ", done.stderr)
        self.by("5678", "port --list - --due 2020-01-01", input=codes, expect=2)
        self.assertEqual(self.shown("+4930555123", "holder"), "1510")
        done = self.by("5678", "port --list -", input=codes)
        self.assertEqual(done.stdout, "+49 30 555123 is ported\n+49 30 555124 is ported\n")
        self.assertIn("+4930555124: it has no route", done.stderr)

    def test_a_range_is_ported_and_taken_back(self):
        code = self.by("1510", "port-code 12015560* --for 5678").stdout
        self.by("5678", f"port 12015560* --code {code} route=sip:a@next.test")
        self.assertEqual(self.shown("12015560042", "dials"), "sip:a@next.test")
        self.assertIn("action id", self.by(None, "undo 12015560*", expect=1).stderr)
        history = self.by(None, "history 12015560042").stdout
        self.by(None, "undo " + re.findall(r"action (\w+)", history)[-1])
        self.assertIn("@first.test", self.shown("12015560042", "dials"))

    def test_a_thousand_codes_in_one_message(self):
        give, take = (
            update_fixture.message(update_fixture.Key.of_file(path)) for path in self.keys.values()
        )
        for i in range(1000):
            name = ".".join(reversed(f"12015561{i:03d}"))
            give.add(f"_code.{name}", 3600, "TXT", f'"5678:{i:016d}"')
            if i < 500:
                take.present(f"_code.{name}", "TXT", f'"{i:016d}"')
                take.add(name, 300, "TXT", '"ocn=5678"')
        self.send(give)
        self.send(take)
        self.assertEqual(self.shown("12015561499", "holder"), "5678")

    def test_a_carrier_tells_own_from_inherited(self):
        """So its export, imported again, leaves the route to the entry."""
        shown = self.by("1510", "show 12015560042").stdout
        self.assertRegex(shown, r"Route .* \(from the entry \+1201556\*\)\n")
        self.assertIn(" BOB\n", shown)
        rows = self.by("1510", "export --format csv").stdout
        self.by("1510", "import - --format csv", input=rows.replace("BOB", "ANN"))
        self.by("1510", "set 1201556* route=sip:a@new.test")
        self.assertEqual(self.shown("12015560042", "dials"), "sip:a@new.test")

    def test_extensions(self):
        self.by("1510", f"allocate +4930555123 {ROUTE}")
        self.assertEqual(self.shown("493055512312", "holder"), "1510")
        self.assertEqual(self.shown("493055512312", "dials"), "sip:+493055512312@first.test")
        done = self.by("1510", r"set +4930555123 route=!^\+4930555123$!sip:a@b.test!", expect=1)
        self.assertIn("for its extensions", done.stderr)

    def test_a_forced_release_is_undone(self):
        self.by("1510", f"allocate 4930555* {ROUTE}")
        self.by("1510", "set +4930555123 +493055512312 cnam=DESK")
        done = self.registrar.ctl("release", "4930555*", "--force")
        self.assertRegex(
            self.by("5678", "allocate +4930555999", expect=1).stderr,
            r"\+4930555\* was released, and is aging until 20",
        )
        self.registrar.ctl(*re.search(r"undo [0-9a-f]{24}", done.stderr)[0].split())
        self.assertIn("@first.test", self.shown("493055512312", "dials"))

    def test_a_rival_reads_no_subscriber_data(self):
        self.by("5678", "export --ocn 1510", expect=1)
        self.assertNotIn("zip", self.by("5678", "show 12015560042 --json").stdout)
        self.assertIn("zip", self.by("1510", "show 12015560042 --json").stdout)

    def test_a_wrong_last_row_stops_the_first(self):
        rows = (
            "number,ocn\n" + "".join(f"1201{i:07d},1510\n" for i in range(2500)) + "+12019,1510\n"
        )
        for ocn in (None, "1510"):
            done = self.by(ocn, "import - --format csv", input=rows, expect=1)
            self.assertIn("numbers there have 11 digits", done.stderr)
            self.assertIsNone(self.shown("12010000000", "holder"))
        self.by(None, "import - --format csv --force --take-over", input=rows)
        self.assertEqual(self.shown("+12019", "holder"), "1510")

    def test_a_dry_run_counts_each_row_once(self):
        done = self.by(
            None,
            "import - --format csv --dry-run --take-over",
            expect=1,
            input="number,ocn\n12015560001,5678\n+12019,5678\n12015570001,5678\n",
        )
        self.assertRegex(done.stdout, r"add +1  \+12015570001\n")
        self.assertRegex(done.stdout, r"another holder +1  \+12015560001\n")
        self.assertRegex(done.stdout, r"refuse +1\n")
