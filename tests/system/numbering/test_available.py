"""`e164ctl available`: what it prints can be allocated, what it leaves out cannot."""

import json
import os
import unittest

from fixtures import api, fixture, numbers_fixture as numbers

POOL = "1201592"
NUMBERS = 100000  # in the other pool
HOLES = ("13015000000", "13015031415", "13015099999")


class Available(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar()
        cls.registrar.init("--ns", "ns1=127.0.0.1")
        cls.registrar.start()
        cls.ctl = cls.registrar.ctl
        cls.ctl("pool", "open", POOL)
        cls.ctl("pool", "open", "130150")
        cls.ctl("pool", "open", "44", "--digits", "11-12")
        path = os.path.join(cls.registrar.directory, "numbers.csv")
        with open(path, "w") as out:
            out.write(numbers.CSV_HEADER)
            for i in range(NUMBERS):
                number = f"130150{i:05d}"
                if number not in HOLES:
                    out.write(numbers.csv_row(number, "1510"))
            out.write(numbers.csv_row("12015925000", "1510"))
            out.write(numbers.csv_row("12015920001", "1510"))
            out.write(numbers.csv_row("120159201*", "2020"))
        cls.ctl("import", path, timeout=300)

    @classmethod
    def tearDownClass(cls):
        cls.registrar.stop()

    def available(self, *words, expect=0):
        return self.ctl("available", *words, expect=expect)

    def test_lowest_first(self):
        self.assertEqual(
            self.available(POOL, "--count", 3).stdout.split(),
            ["+12015920000", "+12015920002", "+12015920003"],
        )
        self.assertEqual(len(self.available(POOL).stdout.split()), 10)

    def test_inside_a_block_nothing_is_available(self):
        found = self.available(POOL, "--count", 150).stdout.split()
        self.assertIn("+12015920099", found)
        self.assertNotIn("+12015920100", found)
        self.assertNotIn("+12015920199", found)
        self.assertIn("+12015920200", found)
        self.assertIn("block", self.available("12015920155", expect=1).stderr)

    def test_nearly_full(self):
        self.assertEqual(
            self.available("130150").stdout.split(), ["+" + number for number in HOLES]
        )
        self.assertEqual(
            json.loads(self.available("1301503", "--json").stdout), {"items": ["+13015031415"]}
        )
        self.assertEqual(self.remote("available", "130", "--pattern", "*15"), ["+13015031415"])
        self.assertIn("no number is available", self.available("1301504", expect=1).stderr)

    def remote(self, *words, expect=0):
        return fixture.run(
            [fixture.program("e164ctl"), "--server", self.registrar.url, *words], expect=expect
        ).stdout.split()

    def test_full_thousands_of_each_length(self):
        """The image keeps numbers of 10, 11 and 12 digits in three ways."""
        for pool in ("331000", "3320000", "33300000"):
            self.ctl("pool", "open", pool, "--digits", len(pool) + 4)
            self.ctl(
                "import",
                "-",
                "--format",
                "csv",
                input="number,ocn\n"
                + "".join(f"+{pool}{i:04},1510\n" for i in range(3000) if i != 1999),
            )
            self.assertEqual(
                self.available(pool, "--count", 2).stdout.split(), [f"+{pool}1999", f"+{pool}3000"]
            )

    def test_own_block(self):
        """Numbers in use, ported away or aging are not offered."""
        key = os.path.join(self.registrar.directory, "own.key")
        with open(key, "w") as out:
            out.write(self.ctl("key", "add", "own", "--role", "carrier", "--ocn", "2020").stdout)
        own = ("--key", key, "available", "120159201*")
        self.ctl(
            "import",
            "-",
            "--format",
            "csv",
            "--take-over",
            input="number,ocn\n12015920100,2020\n12015920101,1510\n"
            "12015920102,1510\n1201592011*,1510\n",
        )
        self.remote("--key", f"{self.registrar.state}/authority.key", "release", "12015920102")
        self.assertEqual(
            self.remote(*own, "--count", "8"), [f"+120159201{i:02}" for i in (*range(3, 10), 20)]
        )
        self.assertEqual(self.remote(*own, "--pattern", "*77"), ["+12015920177"])

    def test_shorter_than_several_pools(self):
        found = self.available("1", "--count", 10000).stdout.split()
        self.assertIn("+13015031415", found)
        self.assertIn("+12015929999", found)
        self.assertEqual(found, sorted(set(found)))

    def test_length_can_be_chosen(self):
        self.assertEqual(
            self.available("44", "--digits", 12, "--count", 1).stdout.split(), ["+440000000000"]
        )
        self.assertEqual(
            self.available("+44 20", "--digits", 12, "--count", 1).stdout.split(), ["+442000000000"]
        )

    def test_allocation_chooses_the_length_that_it_is_given(self):
        self.ctl("allocate", "+49305550*", "--ocn", "1510", "--digits", "11-14")
        made = api.operator(self.registrar).ok(
            "POST",
            "/v1/numbers",
            {"prefix": "+49305550", "count": 1, "carrier": "1510", "digits": "12"},
        )
        self.assertEqual(made["numbers"], ["+493055500000"])

    def test_a_long_search_has_empty_pages(self):
        """The work for a page is bounded, and the next goes on from there."""
        path = "/v1/numbers?q=130150&only=ported"  # must read each number
        page = api.operator(self.registrar).get(path)
        self.assertEqual((page["items"], "next" in page), ([], True))
        second = api.operator(self.registrar).get(f"{path}&cursor={page['next']}")
        self.assertGreater(second["next"], page["next"])
        self.assertIn("+13015020002", self.ctl("list", "--search", "13015020", "--limit", 3).stdout)

    def test_no_pool(self):
        done = self.available("999", expect=1)
        self.assertIn("no pool is open at +999", done.stderr)
        self.assertEqual(done.stdout, "")

    def test_usage(self):
        for words in (
            (),
            ("12", "13"),
            (POOL, "--count", "0"),
            (POOL, "--count", "ten"),
            (POOL, "--digits", "16"),
            (POOL, "--count", "100001"),
        ):
            self.available(*words, expect=2)
        self.available("x", expect=2)
        self.assertIn("not 5", self.available(POOL, "--digits", 5, expect=1).stderr)

    def test_what_is_printed_can_be_allocated(self):
        """By a carrier, with stock nsupdate; and then it is no longer
        available."""
        key = os.path.join(self.registrar.directory, "carrier.key")
        with open(key, "w") as out:
            out.write(
                self.ctl("key", "add", "carrier", "--role", "carrier", "--ocn", "1510").stdout
            )
        part = POOL + "9"
        number = json.loads(self.available(part, "--count", 1, "--digits", 11, "--json").stdout)[
            "items"
        ][0][1:]
        owner = ".".join(reversed(number)) + "." + fixture.ZONE
        fixture.run(
            [fixture.tool("nsupdate"), "-k", key],
            input=(
                f"server {fixture.LOOPBACK} {self.registrar.port}\n"
                f"zone {fixture.ZONE}\nprereq nxdomain {owner}\n"
                f'update add {owner} 300 TXT "ocn=1510"\nsend\n'
            ),
        )
        self.assertNotIn("+" + number, self.available(part, "--digits", 11).stdout.split())
        self.assertEqual(self.registrar.holder(number), "1510")


class Blocks(unittest.TestCase):
    """Who finds the free numbers of a carrier's block."""

    def setUp(self):
        self.registrar = fixture.Registrar()
        self.registrar.init_as_copy()
        self.addCleanup(self.registrar.start().stop)
        self.ctl = self.registrar.ctl
        self.authority = api.operator(self.registrar)
        self.holder = self.client("own", "--role", "carrier", "--ocn", "1510")
        self.ctl("allocate", "+1201555*")
        self.ctl("allocate", "+12015550000..+12015550001")
        self.ctl("release", "+12015550001")

    def client(self, name, *words):
        return api.Client(self.registrar, self.ctl("key", "add", name, *words).stdout)

    def add_rival(self):
        return self.client("rival", "--role", "carrier", "--ocn", "5678")

    def free(self, client, more=""):
        return client.get(f"/v1/available?prefix=+1201555&limit=1{more}")["items"]

    def test_a_part_with_values_of_its_own_is_searched_only_on_request(self):
        """It may be a customer's PBX, whose numbers nobody has assigned."""
        self.ctl("set", "+1201555*", "+1201555000*", "route=sip:{number}@pbx.example")
        self.ctl("set", "+1201555001*", "cnam=SHOP")
        self.assertEqual(self.free(self.holder), ["+12015550020"])
        self.assertIn("+12015550002", self.ctl("available", "+1201555000").stdout)
        self.ctl("set", *(f"+1201555{n}*" for n in range(10)), "route=sip:{number}@sbc.example")
        self.assertIn(
            "give that prefix", self.ctl("allocate", "+1201555", "--count", "1", expect=1).stderr
        )

    def test_without_a_block_the_error_says_how_to_add_one(self):
        self.assertIn(
            "import a row with PREFIX*", self.ctl("available", "+1312555", expect=1).stderr
        )
        self.ctl("import", "--format", "csv", "-", input="number\n+1312555*\n")
        self.assertIn("+13125550000", self.ctl("available", "+1312555").stdout)

    def test_the_only_carrier_is_the_default_of_the_authority_and_readers(self):
        reader = self.client("audit", "--role", "reader")
        for client in self.authority, reader, self.holder:
            self.assertEqual(self.free(client), ["+12015550002"])
        self.assertEqual(self.free(api.Client(self.registrar)), [])
        self.add_rival()
        for client in self.authority, reader:
            self.assertEqual(self.free(client), [])
            self.assertEqual(self.free(client, "&carrier=1510"), ["+12015550002"])
            self.assertEqual(self.free(client, "&carrier=5678"), [])

    def test_an_empty_answer_says_what_stands_in_the_way(self):
        self.assertIn("has no block there", self.ctl("available", "+1209", expect=1).stderr)
        self.add_rival()
        self.assertIn("block is held", self.ctl("available", "+1201555", expect=1).stderr)

    def test_others_cannot_name_the_holder(self):
        """They would learn which numbers have a port order."""
        rival = self.add_rival()
        for client in rival, api.Client(self.registrar):
            self.assertEqual(
                client.call("GET", "/v1/available?prefix=+1201555&carrier=1510").status, 403
            )
        self.assertEqual(self.free(self.holder, "&carrier=1510"), ["+12015550002"])
        refused = rival.call(
            "POST", "/v1/numbers", {"prefix": "+1201555", "count": 1, "carrier": "1510"}
        )
        self.assertEqual(refused.status, 409)
        self.assertNotIn("+12015550002", str(refused.body))

    def test_the_authority_assigns_what_the_carrier_would(self):
        self.assertIn("555 0002 is", self.ctl("allocate", "+1201555", "--count", 1).stdout)
        self.add_rival().ok("POST", "/v1/ports", {"numbers": ["+12015550003"]})
        self.assertEqual(
            self.ctl("available", "+1201555", "--ocn", "1510", "--count", 1).stdout.split(),
            ["+12015550004"],
        )
        self.ctl("allocate", "+1201555", "--count", 1, "--ocn", "5678", expect=1)
        self.ctl("allocate", "+1201555", "--count", 1, "--size", 10, "--ocn", "1510")
        for number, status in (
            ("+12015550009", "allocated"),
            ("+12015550010", "assigned"),
            ("+12015550019", "assigned"),
        ):
            found = self.authority.get(f"/v1/numbers/{number}")
            self.assertEqual((found["status"], found["carrier"]["ocn"]), (status, "1510"))
