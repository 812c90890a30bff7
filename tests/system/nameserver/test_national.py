"""The zone of a country, 0.2.4.e164.arpa: numbers are whole numbers everywhere."""

import random
import unittest

from fixtures import (
    api,
    cluster_fixture,
    fixture,
    secondary_fixture,
    stock,
    update_fixture as uf,
    wire,
)

ZONE = "0.2.4.e164.arpa"
ROUTE = '100 10 "u" "E2U+sip" "!^\\\\+420(.*)$!sip:\\\\1@b.test!" .'


def name_of(digits):
    """The country code is in the zone's name."""
    return f"{'.'.join(reversed(digits[3:]))}.{ZONE}."


class National(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registrar = cluster_fixture.registrar("r1")
        cls.registrar.zone = ZONE
        cls.registrar.init("--prefix", "420")
        cls.registrar.start()
        cls.addClassCleanup(cls.registrar.stop)
        cls.registrar.ctl("pool", "open", "+420", "--digits", "12")
        cls.key = f"{cls.registrar.directory}/1510.key"
        with open(cls.key, "w", encoding="utf-8") as out:
            out.write(
                cls.registrar.ctl(
                    "key", "add", "k.1510", "--role", "carrier", "--ocn", "1510"
                ).stdout
            )
        cls.update(
            f'add {name_of("4202125*")} 300 TXT "ocn=1510"',
            f'add {name_of("4202125*")} 300 NAPTR {ROUTE}',
        )
        cls.update(f'add {name_of("420212512345")} 300 TXT "lrn=+420999"')
        cls.registrar.ctl("set", "+420*", "--ocn", "1510", "x-table=country")

    @classmethod
    def update(cls, *changes, rcode="NOERROR"):
        done = uf.nsupdate(cls.registrar, [f"update {one}" for one in changes], cls.key)
        if uf.rcode_of(done) != rcode:
            raise fixture.Failure(f"{changes}: {done.stdout}{done.stderr}")

    def as_carrier(self, *words, expect=0):
        return fixture.run(
            [fixture.program("e164ctl"), "--server", self.registrar.url, "--key", self.key, *words],
            expect=expect,
        ).stdout

    def test_wrong_prefix(self):
        other = fixture.Registrar(zone=ZONE)
        self.assertIn("+420", other.init("--prefix", "42", expect=2).stderr)

    def test_shown_as_whole_numbers(self):
        shown = self.registrar.ctl("show", "+420212512345", "--verbose").stdout
        self.assertIn(name_of("420212512345"), shown)
        self.assertIn("sip:212512345@b.test", shown)
        self.as_carrier("allocate", "420212600001", "lrn=+420999")
        self.assertIn("tel:+420212600001;npdi;rn=+420999", self.as_carrier("show", "420212600001"))
        self.assertIn("1510", self.as_carrier("show", "420212512345"))
        self.assertIn(
            "+420212512345", self.registrar.ctl("history", "--raw", "--since", "1").stdout
        )
        self.assertIn("sip:212599999@b.test", self.registrar.ctl("show", "420212599999").stdout)

    def test_whois(self):
        self.as_carrier("set", "420212512345", "zip=11000")
        self.assertIn("11000", self.as_carrier("show", "420212512345"))

    def test_the_zone_gives_the_country(self):
        self.assertIn(
            "+420 212 345 678",
            self.registrar.ctl(
                "reserve", "212", "345", "678", "--reason", "drama", "--dry-run"
            ).stdout,
        )

    def test_other_countries_are_refused(self):
        for number in ("+212522123456", "+4912345678"):  # the first repeats a row
            with self.subTest(number=number):
                path = f"{self.registrar.directory}/other.csv"
                with open(path, "w", encoding="utf-8") as out:
                    out.write(f"number,ocn\n+420212345678,1510\n{number},1510\n")
                done = self.registrar.ctl("import", path, expect=1)
                self.assertIn("begin with +420", done.stderr)
        done = self.registrar.ctl("pool", "open", "+212", expect=1)
        self.assertIn("begin with +420", done.stderr)

    def test_the_api_checks_what_it_reads(self):
        operator = api.operator(self.registrar)
        for path in (
            "/v1/records?prefix=+49",
            "/v1/available?prefix=+421",
            "/v1/events?number=+4930123456",
            "/v1/changes?number=+42*",
        ):
            with self.subTest(path=path):
                self.assertEqual(operator.call("GET", path).body["code"], "outside-zone")
        self.assertEqual(operator.ok("GET", "/v1/numbers/+12015550100")["status"], "unallocated")

    def test_a_prefix_may_enclose_the_zone(self):
        operator = api.operator(self.registrar)
        self.registrar.ctl("pool", "open", "+4", "--digits", "12")
        for prefix in ("+4", "+420"):
            self.assertIn("*.5.2.1.2 ", str(operator.ok("GET", f"/v1/records?prefix={prefix}")))
            self.assertIn(
                "+420000000000", str(operator.ok("GET", f"/v1/available?prefix={prefix}"))
            )

    def test_an_entry_for_the_country_is_directly_below_the_apex(self):
        for name in f"1510._route.{ZONE}", name_of("420212599999"):
            answer = wire.ask_udp(self.registrar.address, wire.query(name, "TXT"))
            self.assertIn(b"x-table=country", answer, name)

    def test_the_apex_is_no_number(self):
        """A block with such lengths would have its prefix as a number."""
        answer = api.operator(self.registrar).call(
            "POST",
            "/v1/numbers?force=true",
            {"numbers": ["+420*"], "carrier": "1510", "digits": "3-12"},
        )
        self.assertEqual(answer.body.get("code"), "outside-zone")

    @fixture.slow
    def test_others_get_the_same_zone(self):
        """A file for a stock server, a carrier's list, a second registrar, a secondary."""
        key = secondary_fixture.transfer_key(self.registrar)
        secondary = secondary_fixture.Secondary(key, [self.registrar], ZONE).start()
        self.addCleanup(secondary.stop)
        path = self.registrar.export("zone", f"{self.registrar.directory}/out.zone")
        nsd = stock.Nsd(path, ZONE).start()
        self.addCleanup(nsd.stop)
        second = cluster_fixture.registrar("r2")
        second.zone = ZONE
        second.ctl(
            "join",
            "--learner",
            "--invitation",
            self.registrar.ctl("member", "invite", "r2").stdout.strip(),
        )
        second.start()
        self.addCleanup(second.stop)
        chance = random.Random(1)
        names = (
            [
                ZONE,
                f"w.{ZONE}",
                f"1510._ocn.{ZONE}",
                f"x.{ZONE}",
                f"_route.{ZONE}",
                f"1510._route.{ZONE}",
                f"5678._route.{ZONE}",
                f"5.2.1.2.{ZONE}",
                name_of("420212512345"),
            ]
            + [name_of("420" + "".join(chance.choices("0125", k=9))) for _ in range(300)]
            + [name_of("4202125" + "".join(chance.choices("12345", k=5))) for _ in range(100)]
        )
        for name in names:
            for rrtype in ("TXT", "NAPTR"):
                query = wire.query(name, rrtype)
                ours = wire.gist(wire.ask_udp(self.registrar.address, query))
                for other in (nsd, second):
                    theirs = wire.gist(wire.ask_udp(other.address, query))
                    self.assertEqual(ours[0], theirs[0], name)
                    self.assertEqual(sorted(ours[2]), sorted(theirs[2]), name)
        names += secondary_fixture.names_around(["212512345", "212599999", "212600001"], ZONE)
        answers = secondary.check_same(self.registrar, secondary_fixture.queries_for(names))
        self.assertTrue(any(b";npdi;rn=+420999" in answer for answer in answers))

    def test_transfers(self):
        """AXFR has the names that the file has; so has a carrier's list."""
        with open(
            self.registrar.export("zone", f"{self.registrar.directory}/two.zone"), encoding="utf-8"
        ) as text:
            wanted = {line.split()[0] for line in text if not line.startswith(("$", ";"))}
        host, port = self.registrar.address
        done = fixture.run(
            [
                fixture.tool("dig"),
                "-k",
                f"{self.registrar.state}/authority.key",
                f"@{host}",
                "-p",
                str(port),
                ZONE,
                "AXFR",
                "+noall",
                "+answer",
            ]
        )
        found = {
            line.split()[0].removesuffix(f"{ZONE}.").removesuffix(".") or "@"
            for line in done.stdout.splitlines()
        }
        self.assertEqual(found, wanted)
        held = self.as_carrier("export", "--format", "csv")
        self.assertIn("\n'+420212512345,1510,", held)
        self.assertIn("\n'+4202125*,1510,", held)

    def empty_registry(self):
        other = fixture.Registrar(zone=ZONE)
        other.init()
        self.addCleanup(other.start().stop)
        return other

    def test_an_exported_zone_can_be_imported(self):
        other = self.empty_registry()
        other.ctl("import", self.registrar.export("zone", f"{self.registrar.directory}/own.zone"))
        for number in "420212512345", "420212599999":
            for rrtype in "TXT", "NAPTR":
                query = wire.query(name_of(number), rrtype)
                ours, theirs = (
                    sorted(wire.gist(wire.ask_udp(one.address, query))[2])
                    for one in (self.registrar, other)
                )
                self.assertTrue(ours)
                self.assertEqual(ours, theirs, number)

    def test_names_in_a_zone_file_lack_the_country_code(self):
        """Also a name that begins with the same digits, and a bare wildcard."""
        other = self.empty_registry()
        hosts = {"420212345678": "own", "420420123456": "twice", "420*": "rest"}
        other.ctl(
            "import",
            "-",
            "--format",
            "zone",
            input="".join(
                f"{name_of(name)} 300 NAPTR {ROUTE.replace('@b.', f'@{host}.')}\n"
                for name, host in hosts.items()
            ),
        )
        for name, host in hosts.items():
            number = name.replace("*", "212999999")
            self.assertIn(f"sip:{number[3:]}@{host}.test", other.ctl("show", "+" + number).stdout)

    def test_restart(self):
        self.registrar.stop()
        self.registrar.start()
        self.assertEqual(self.registrar.holder("420212512345"), "1510")


if __name__ == "__main__":
    unittest.main()
