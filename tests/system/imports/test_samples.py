"""zones/: every sample is imported, asked for with dig, exported, and goes
round through another registrar."""

import os
import unittest

from fixtures import fixture
from fixtures.numbers_fixture import rows_of

SAMPLES = os.path.join(fixture.Options.top, "zones")
NUMBER = "12015550142"
CERTIFICATE = "https://certs.example.net/12015550142.pem"


def owner(number):
    return ".".join(reversed(number)) + "." + fixture.ZONE


def sample(name):
    return os.path.join(SAMPLES, name)


def records(path):
    """Lines of an exported zone without SOA and host records."""
    with open(path) as text:
        return {line for line in text if " SOA " not in line}


@fixture.slow
class Samples(unittest.TestCase):
    def setUp(self):
        self.registrar = self.running()

    def tearDown(self):
        self.registrar.stop()

    def running(self):
        registrar = fixture.Registrar()
        registrar.init("--ns", "ns1=127.0.0.1")
        return registrar.start()

    def dig(self, name, qtype):
        """Sorted lines of the answer's data."""
        done = fixture.run(
            [
                fixture.tool("dig"),
                "@127.0.0.1",
                "-p",
                str(self.registrar.port),
                "+short",
                name,
                qtype,
            ]
        )
        return sorted(done.stdout.splitlines())

    def path(self, name):
        return os.path.join(self.registrar.directory, name)

    def goes_round(self, form):
        """What is exported makes the same records in another registrar."""
        first = self.registrar.export(form, self.path("first." + form))
        other = self.running()
        other.ctl("import", first)
        second = other.export(form, self.path("second." + form))
        self.assertEqual(records(first), records(second))
        other.stop()

    def test_every_file_has_a_test(self):
        self.assertEqual(
            set(os.listdir(SAMPLES)),
            {"README.md", "numbers.csv", "2015550142.csv", "2015550142.zone", "plan.zone"},
        )

    def test_numbers_csv(self):
        self.registrar.ctl("import", sample("numbers.csv"))
        self.assertEqual(
            self.dig(owner("12015550123"), "NAPTR"),
            ['100 10 "u" "E2U+sip" "!^.*$!sip:alice@example.com!" .'],
        )
        self.assertIn('"ocn=1510"', self.dig(owner("12015559999"), "TXT"))
        self.assertIn('"ocn=5678"', self.dig(owner("12015550200"), "TXT"))
        self.assertEqual(len(self.dig(owner("12015550124"), "NAPTR")), 2)
        exported = self.registrar.export("csv", self.path("out.csv"))
        self.assertEqual(rows_of(exported), rows_of(sample("numbers.csv")))
        self.goes_round("csv")
        self.goes_round("zone")

    def number_is_there(self):
        texts = self.dig(owner(NUMBER), "TXT")
        for text in ("ocn=1510", "cnam=Alexandra Example", "otc=1234"):
            self.assertIn(f'"{text}"', texts)
        self.assertEqual(
            self.dig(owner(NUMBER), "NAPTR"),
            ['100 10 "u" "E2U+sip" ' '"!^.*$!sip:+12015550142@sip.university.example!" .'],
        )
        shown = fixture.private(self.registrar.show("+" + NUMBER)).values()
        for text in ("Example University", "00476", "Anytown, NJ 00476, USA"):
            self.assertIn(text, shown)
            self.assertNotIn(text, " ".join(texts))

    def test_one_number_csv(self):
        done = self.registrar.ctl("import", sample("2015550142.csv"))
        self.assertIn("telephones show 15 characters", done.stderr)
        self.number_is_there()
        exported = self.registrar.export("csv", self.path("out.csv"))
        self.assertEqual(rows_of(exported), rows_of(sample("2015550142.csv")))

    def test_one_number_zone(self):
        self.registrar.ctl("import", sample("2015550142.zone"))
        self.number_is_there()
        self.assertEqual(self.dig(owner(NUMBER), "URI"), [f'10 1 "{CERTIFICATE}"'])
        certificate = self.dig(owner(NUMBER), "CERT")
        self.assertEqual(len(certificate), 1)
        self.assertTrue(certificate[0].startswith("IPKIX 0 0 aHR0cHM6"))
        self.assertIn(
            '"name=Example Telephone Company"', self.dig("1510._ocn." + fixture.ZONE, "TXT")
        )
        self.goes_round("zone")

    def test_plan_zone(self):
        self.registrar.ctl("import", sample("plan.zone"))
        for number, ocn in (
            ("9992900000", "NAT1"),
            ("9992390000", "CIT1"),
            ("9992345000", "BIZ1"),
            ("9992345679", "BIZ1"),
            ("9992345678", "MOB1"),
            ("9992345900", "BIZ1"),
            ("9992340000", "CIT1"),
        ):
            with self.subTest(number):
                self.assertIn(f'"ocn={ocn}"', self.dig(owner(number), "TXT"))
        self.assertEqual(self.dig(owner("9998"), "TXT"), [])
        self.assertRegex(self.registrar.ctl("pool", "list").stdout, r"^PREFIX.*\n\+9998 +yes.*\n$")
        self.assertIn("National Telephone", self.registrar.ctl("show", "+9992900000").stdout)
        self.goes_round("zone")
