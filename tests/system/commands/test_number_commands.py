"""The commands of e164ctl that change numbers."""

import json
import pathlib
import unittest

from fixtures import api, certificate_fixture, fixture

MAIL = '100 20 "u" "E2U+email:mailto" "!^.*$!mailto:a@a.example!" .'


class Commands(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.registrar = registrar = fixture.Registrar()
        registrar.init()
        registrar.start()
        cls.addClassCleanup(registrar.stop)
        registrar.hurry_hasher()
        registrar.ctl("pool", "open", "+1201", "--digits", 11)
        registrar.ctl("pool", "open", "+1202", "--digits", 11, "--aging", 0)
        cls.dir = pathlib.Path(registrar.directory)
        for ocn in ("1510", "5678"):
            (cls.dir / ocn).write_text(
                registrar.ctl("key", "add", f"api.{ocn}", "--role", "carrier", "--ocn", ocn).stdout
            )

    def by(self, ocn, words, *more, **options):
        return self.registrar.remote(self.dir / ocn, *words.split(), *more, **options)

    def shown(self, number):
        return api.operator(self.registrar).get(f"/v1/numbers/{number}")

    def test_ranges_and_national_spellings(self):
        """The registrar reads them for every command."""
        self.registrar.ctl("pool", "open", "+4420", "--digits", 12)
        span = "020 7946 0099..020 7946 0199"
        self.assertEqual(
            self.by("1510", "allocate --country GB", span).stdout,
            "+442079460099..+442079460199 are assigned\n",
        )
        self.assertEqual(
            self.shown("02079460150?country=GB&formatted=true")["formatted"], "+44 20 7946 0150"
        )
        self.assertEqual(self.by("1510", "show --country 44", span).stdout.count("assigned"), 101)
        self.assertIn(
            "too short for its block or pool",
            self.by("1510", "release --force 44207946010..44207946019", expect=2).stderr,
        )
        self.assertIn("not a range", self.by("1510", "history --country GB", span, expect=1).stderr)
        self.by("1510", "port-code --for 5678 --country GB", span)
        self.by("1510", "port-code --cancel --country GB", span)
        self.assertNotIn("+4420", self.by("1510", "port-code list").stdout)
        codes = self.by("1510", "port-code --for 5678 --country GB --list -", input=span).stdout
        self.by("5678", "port --list -", input=codes)
        for number in ("442079460099", "442079460199"):
            self.assertEqual(self.shown(number)["carrier"]["ocn"], "5678")
        self.assertIn(
            "at most 1000000", self.by("1510", "allocate 12017000000..12018000000", expect=2).stderr
        )

    def test_what_is_printed_can_be_pasted(self):
        self.registrar.ctl(
            "allocate", *"+1 201 598 0050".split(), "lrn=+1 201 598 0000", "--ocn", "1510"
        )
        self.assertIn("+12015980000", self.registrar.ctl("show", *"+1 201 598 0050".split()).stdout)
        self.registrar.ctl("reserve", "+1", "--reason", "typo", expect=2)

    def test_a_list_costs_bounded_work(self):
        answer = api.operator(self.registrar).ok(
            "POST", "/v1/parse", {"text": "2 2 2 2 2 2 2 2\n" * 2600}
        )
        self.assertEqual(
            [item["error"] for item in answer["items"]], ["the list is too long: split it"]
        )

    def test_pool_knows_its_length(self):
        """It is that of the country, or has to be given; it cannot be removed."""
        self.registrar.ctl("pool", "open", "1203556")
        self.assertIn("11 digits", self.by("1510", "allocate +1203556003", expect=1).stderr)
        self.assertIn("--digits", self.registrar.ctl("pool", "open", "4940", expect=1).stderr)
        self.registrar.ctl("pool", "open", "4940", "--digits", "10-13")
        self.registrar.ctl("pool", "open", "49401")
        self.assertEqual(
            api.operator(self.registrar).refusal("PATCH", "/v1/pools/4940", {"digits": None})[0],
            422,
        )

    def test_ids_of_any_length(self):
        """Carriers are distinct though one id begins with another, or is the number."""
        number, ids = "+79391234567", ["A", "A234567890123456", "A234567890123457", "9391234567"]
        self.registrar.ctl("pool", "open", "+7939", "--digits", 11)
        for ocn in ids:
            (self.dir / ocn).write_text(
                self.registrar.ctl(
                    "key", "add", f"api.{ocn}", "--role", "carrier", "--ocn", ocn
                ).stdout
            )
        self.registrar.ctl("allocate", "+7939123*", "--ocn", ids[1], "otc=BLOCK")
        for old, new in zip([ids[1], ids[2], ids[0]], [ids[2], ids[0], ids[3]]):
            code = self.by(old, f"port-code {number} --for {new}").stdout.strip()
            self.by(new, f"port {number} --code {'X' * 20}", expect=1)
            self.by(new, f"port {number} --code {code} lrn=D2701")
            self.by(old, f"release {number}", expect=1)
            shown = self.shown(number)
            self.assertEqual(
                (shown["carrier"]["ocn"], fixture.public(shown)), (new, {"lrn": "D2701"})
            )
            (event, *_) = api.operator(self.registrar).get(
                f"/v1/events?number={number[1:]}&carrier={new}&type=ported"
            )["items"]
            self.assertEqual((event["from"], event["to"]), (old, new))
        self.assertIn(";npdi;rn=D2701;rn-context=+7", self.registrar.ctl("show", number).stdout)
        for report in ("utilization", "activity"):
            rows = api.operator(self.registrar).get(f"/v1/reports/{report}")["items"]
            self.assertLessEqual({ids[1], ids[3]}, {row.get("ocn") for row in rows})

    def test_the_life_of_a_number(self):
        number, spelled = "12015920801", "+1 201 592 0801"
        self.assertEqual(
            self.by("1510", f"allocate {number} --dry-run").stdout, f"{spelled} would be assigned\n"
        )
        self.by("1510", f"allocate {number} --new-pin-file -", input="493821\n")
        self.assertEqual(
            self.by("5678", f"allocate {number}", expect=1).stderr,
            f"e164ctl: refused: +{number}: it is already in use: 1510 holds it; change your own "
            "with set or PATCH, and port another carrier's [name-in-use]\n",
        )
        port = f"port {number} --pin-file -"
        self.by("1510", f"lock {number} --pin-file -", input="493821\n")
        self.assertIn("[locked]", self.by("5678", port, input="493821\n", expect=1).stderr)
        self.by("1510", f"unlock {number}")
        self.assertIn("[pin-wrong]", self.by("5678", port, input="493822\n", expect=1).stderr)
        done = self.by("5678", port + " --new-pin", input="493821\n")
        self.assertRegex(done.stdout, r"^\d{10}\n$")
        self.assertIn("has no route", done.stderr)
        problem = json.loads(self.by("1510", f"release {number} --json", expect=1).stdout)
        self.assertEqual((problem["code"], problem["number"]), ("not-holder", "+" + number))
        self.assertRegex(
            self.by("5678", f"release {number}").stdout,
            rf"^\{spelled} is released, and is aging until 20\d\d-\d\d-\d\d\n$",
        )
        self.by("1510", f"reinstate {number}", expect=1)
        self.assertEqual(
            self.by("5678", f"reinstate {number}").stdout, f"{spelled} is reinstated\n"
        )
        self.registrar.ctl("port", number, "--from", "5678", "--to", "1510")
        self.assertEqual(self.shown(number)["carrier"]["ocn"], "1510")

    def test_values_have_the_names_of_the_api(self):
        number = "12015920802"
        pem = certificate_fixture.make("1510")
        (self.dir / "pem").write_text(pem)
        self.by(
            "1510",
            f"allocate {number} route=sip:{{last4}}@a.example cnam=A x-site=1 "
            "location=Anytown contact=a@a.example contact=b@a.example coordinates=40.5,-73.5",
            f"naptr={MAIL}",
            f"certificate=@{self.dir}/pem",
            "--ttl",
            "60",
        )
        shown = self.shown(number)
        self.assertEqual(
            fixture.public(shown),
            {
                "route": "sip:{last4}@a.example",
                "cnam": "A",
                "x-site": "1",
                "naptr": [MAIL],
                "certificate": pem,
            },
        )
        self.assertEqual(
            fixture.private(shown),
            {
                "location": "Anytown",
                "contact": ["a@a.example", "b@a.example"],
                "coordinates": [40.5, -73.5],
            },
        )
        self.by("1510", f"unset {number} pin", *fixture.public(shown), *fixture.private(shown))
        shown = self.shown(number)
        self.assertEqual((fixture.public(shown), fixture.private(shown)), ({}, {}))

    def test_the_registry_chooses(self):
        lines = self.by("1510", "allocate 12015930 --count 2 --new-pin").stdout
        self.assertRegex(lines, r"^\+12015930000 \d{10}\n\+12015930001 \d{10}\n$")
        self.assertEqual(
            self.by("1510", "allocate 12015930 --count 1 --size 100").stdout,
            "+120159301* is allocated\n",
        )

    def test_numbers_change_together_and_those_of_a_list_one_by_one(self):
        numbers = "12015940001 12015940002 12015940003"
        listed = numbers.replace(" ", "\n")
        self.by("1510", "allocate 12015940002")
        self.by("1510", f"allocate {numbers}", expect=1)
        self.assertEqual(self.shown("12015940001")["status"], "available")
        for rest in ("through +1 201 592 0059", "12015920060..1201592006"):
            self.by("1510", "allocate --list -", input=f"12015920050 {rest}\n", expect=2)
        done = self.by("1510", "allocate --list -", input=listed, expect=1)
        self.assertIn("1 of 3 numbers failed; not tried: 0", done.stderr)
        code = self.by("1510", f"port-code {numbers} --for 5678").stdout
        self.by("1510", "port-code 12015940003 --cancel")
        self.assertRegex(self.by("1510", "port-code list").stdout, r"40002 +5678 .* holder\n$")
        self.by("5678", f"port {numbers} --code {code}", expect=1)
        codes = self.by("1510", "port-code --list - --for 5678", input=listed).stdout
        self.assertEqual(self.by("5678", "port --list -", input=codes).stdout.count("is ported"), 3)

    def test_a_number_in_a_block(self):
        block, number = "12025950*", "12025950001"
        self.by("1510", f"allocate {block} route=sip:a@a.example cnam=BLOCK locality=Anytown")
        self.by("1510", f"set {number} cnam=OWN")
        self.assertIn("an inherited cnam", self.by("1510", f"unset {number} cnam").stderr)
        self.assertIn("belongs to its block again", self.by("1510", f"release {number}").stdout)
        self.by("1510", f"set {number} cnam=OWN")
        self.assertIn("routes calls", self.registrar.ctl("release", block, expect=1).stderr)
        self.assertRegex(self.registrar.ctl("release", block, "--force").stderr, r"undo \w{24}\n")
        self.assertEqual(self.shown(number)["uri"], "sip:a@a.example")
        self.assertEqual(self.shown("12025950002")["status"], "available")

    def test_mistakes_are_usage_errors(self):
        for words, said in (
            ("set 1 pin=493821", "--new-pin-file"),
            ("set 1", "NAME=VALUE"),
            ("set 1 novalue", "NAME=VALUE"),
            ("unset 1 cnam=A", "without a value"),
            ("set 1 cnam=A --pin-file x", "--pin-file"),
            ("release 1 cnam=A", "cnam=A"),
            ("allocate 1 2 --count 1", "one prefix"),
            ("port-code 1", "--for"),
            ("port 1 --code x --pin-file x", "not both"),
            ("port 1 --due 2020-01-01", "a time of day"),
        ):
            with self.subTest(words):
                self.assertIn(said, self.by("1510", words, expect=2).stderr)
