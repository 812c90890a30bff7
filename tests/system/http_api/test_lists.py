"""The routes that read the present state: numbers, lists, port codes, reports
and raw records; and their commands."""

import datetime
import json
import re
import shutil
import unittest

from fixtures import api, certificate_fixture, fixture, update_fixture

NUMBERS = """number,ocn,route,cnam,assignee
1201555*,1510,sip:\\1@first.test,,
12015550001,1510,,ACME,Ann
12015550002,5678,,ANVIL,Bob
120155509*,5678,,,
12015550901,1510,,,
12015920001,1510,,BAKER,Ann
12015920002,5678,,,
13025550001,5678,,,
"""


class Registry(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registrar = registrar = fixture.Registrar()
        cls.addClassCleanup(registrar.stop)
        registrar.init("--ns", "ns1=127.0.0.1")
        registrar.start()
        registrar.ctl("pool", "open", "1201", "--digits", "11")
        registrar.ctl("pool", "open", "1201592", "--digits", "11")
        cls.api = {None: api.operator(registrar), "anybody": api.Client(registrar)}
        for name, *role in (
            ("1510", "carrier", "--ocn", "1510"),
            ("5678", "carrier", "--ocn", "5678"),
            ("reader", "reader"),
            ("transfer", "transfer"),
        ):
            key = registrar.ctl("key", "add", f"admin.{name}", "--role", *role).stdout
            cls.api[name] = api.Client(registrar, key)
            with open(f"{registrar.directory}/{name}.key", "w") as out:
                out.write(key)
        registrar.ctl("import", "-", "--format", "csv", input=NUMBERS)

    def by(self, who, words, expect=0):
        """What e164ctl prints with a key, or as the operator if who is None."""
        way = (
            ["--config", self.registrar.config]
            if who is None
            else ["--server", self.registrar.url, "--key", f"{self.registrar.directory}/{who}.key"]
        )
        return fixture.run([fixture.program("e164ctl"), *way, *words.split()], expect=expect).stdout

    def pages(self, who, path):
        """The items of all pages."""
        page = self.api[who].get(path)
        items = page["items"]
        while "next" in page:
            page = self.api[who].get(f"{path}&cursor={page['next']}")
            items += page["items"]
        return items


class Shortcuts(Registry):
    """What look-ups and searches do to be cheap does not show in their answers."""

    def found(self, query):
        return [one["number"] for one in self.pages(None, f"/v1/numbers?limit=1&{query}")]

    def load(self, rows):
        self.registrar.ctl("import", "-", "--format", "csv", input=rows)

    def test_search_finds_rare_subscriber_data(self):
        named = (4096, 9000)
        self.load(
            "number,ocn,assignee\n"
            + "".join(f"1201700{i:04},1510,{'Rare' * (i in named)}\n" for i in range(9100))
        )
        for carrier in "", "&carrier=1510":
            self.assertEqual(
                self.found(f"prefix=12017&q=rare{carrier}"), [f"+1201700{i}" for i in named]
            )

    def test_search_finds_defaults(self):
        self.api[None].ok(
            "PATCH",
            "/v1/carriers/5678",
            {"default_route": "sip:{number}@usual.test", "default_lrn": "+12018887777"},
        )
        for text in "usual.test", "8887777":
            self.assertIn("+12015550002", self.found(f"carrier=5678&q={text}"))

    def test_search_ignores_an_overridden_route(self):
        self.load("number,ocn,route\n1201800*,1510,none\n12018000001,1510,sip:a@own.test\n")
        self.assertEqual(self.found("prefix=12018&field=route&q=none"), ["+1201800*"])

    def test_lock_of_a_block(self):
        for is_locked in True, False:
            self.api[None].ok("PATCH", "/v1/numbers/+1201555*", {"frozen": is_locked})
            self.assertEqual(self.found("only=locked"), ["+1201555*", "+12015550001"] * is_locked)

    def test_look_up_of_any_size_and_text(self):
        path, values = "/v1/numbers/+12015920001", {"cnam": "BAKER"}
        for more in {"x-a": 'Zoë "\\" €'}, {f"x-{c}": c * 200 for c in "bcd"}:
            values.update(more)
            self.api[None].ok("PATCH", path, more)
            self.assertEqual(fixture.public(self.api["anybody"].get(path)), values)

    def test_last_release(self):
        """It covers the numbers of a block, and outlasts the aging."""
        gone = ["+1201600*", "+12016010*", "+12016020000"]
        self.load("number,ocn\n" + "".join(f"{one},1510\n" for one in gone))
        for step in "release", "reinstate":
            self.api[None].ok("POST", f"/v1/numbers/{step}", {"numbers": gone})
            for number in *gone, "+12016001234", "+12016010999":
                self.assertIn("last_released", self.api["5678"].get(f"/v1/numbers/{number}"))
        for number in "+120160*", "+12016011000", "+12016020001":
            self.assertNotIn("last_released", self.api["5678"].get(f"/v1/numbers/{number}"))

    def test_a_number_that_stays_in_service_was_not_released(self):
        boss = self.api[None]

        def released_after(*ranges):
            rows = "".join(f"+1201400{a:04},+1201400{b:04},1510\n" for a, b in ranges)
            self.assertTrue(
                boss.load("sync=parts", "block_first,block_last,ocn\n" + rows, confirms=True)[-1][
                    "ok"
                ]
            )
            return [
                n
                for n in (1, 7000, 7001)
                if "last_released" in boss.get(f"/v1/numbers/+1201400{n:04}")
            ]

        released_after((0, 9999))
        self.api["1510"].ok("POST", "/v1/numbers", {"numbers": ["+12014007000"]})
        self.assertEqual(released_after((0, 4999), (5000, 9999)), [])
        self.assertEqual(released_after((0, 9999)), [])
        self.assertEqual(released_after((0, 4999)), [7001])
        # its next allocation and assignment do not hide that
        self.assertEqual(released_after((0, 7999)), [7001])
        self.api["1510"].ok("POST", "/v1/numbers", {"numbers": ["+12014007001"]})
        self.assertEqual(released_after((0, 7999)), [7001])


class Lists(Registry):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        first = cls.api["1510"]
        # subscriber data alone assign a number
        first.ok("PATCH", "/v1/numbers/12015550003", {"assignee": "Zoë Müller"})
        for who, number in ("1510", "+12015920008"), ("5678", "+12015920009"):
            cls.api[who].ok("POST", "/v1/numbers", {"numbers": [number]})
            cls.api[who].ok("POST", "/v1/numbers/release", {"numbers": [number]})

    def numbers(self, who, query):
        return " ".join(item["number"][5:] for item in self.pages(who, f"/v1/numbers?{query}"))

    def test_selection_at_every_page_size(self):
        for who, query, expected in (
            (
                "reader",
                "",
                "555* 5550001 5550002 5550003 55509* 5550901 " "5920001 5920002 5550001",
            ),
            ("1510", "", "555* 5550001 5550003 5550901 5920001"),
            ("5678", "", "5550002 55509* 5920002 5550001"),
            ("1510", "prefix=+120155500", "5550001 5550003"),
            (None, "prefix=1201555&carrier=5678", "5550002 55509*"),
            (None, "q=aNn", "5550001 5920001"),
            ("1510", "q=M%C3%9CLL", "5550003"),
            ("1510", "q=bob", ""),
            ("1510", "q=FIRST.test", "555* 5550001 5550003"),
            ("1510", "q=1510", ""),
            ("5678", "q=920002", "5920002"),
            # an unassigned number is found as its innermost block
            ("1510", "q=%2B12015550777", "555*"),
            (None, "q=(201)555-0977", "55509*"),
            ("1510", "q=12015550977", ""),
            ("1510", "q=12015550001", "5550001"),
            ("1510", "q=120155507777", ""),
            (None, "status=allocated", "555* 55509*"),
            ("1510", "status=assigned", "5550001 5550003 5550901 5920001"),
            (None, "only=ported", "5550002 5550901"),
            ("1510", "status=aging", "5920008"),
            (None, "status=aging", "5920008 5920009"),
        ):
            for limit in 1, 2, 100:
                self.assertEqual(
                    self.numbers(who, f"{query}&limit={limit}".lstrip("&")),
                    expected,
                    (who, query, limit),
                )

    def test_who_may_list(self):
        for who, path, status in (
            ("anybody", "numbers", 401),
            ("transfer", "numbers", 403),
            ("1510", "numbers?carrier=5678", 403),
            ("1510", "records?carrier=5678", 403),
            ("1510", "records?name=2.0.0.0.5.5.5.1.0.2.1.w", 403),
            (None, "records?name=_registry", 403),
            ("1510", "reports/activity?carrier=5678", 403),
            ("transfer", "reports/utilization", 403),
            ("1510", "numbers?cursor=x", 400),
            ("1510", "reports/x", 404),
            ("anybody", "available", 400),
            ("anybody", "available?prefix=1&size=7", 400),
        ):
            self.assertEqual(self.api[who].call("GET", f"/v1/{path}").status, status, (who, path))

    def test_who_sees_what_of_a_number(self):
        path = "/v1/numbers/+12015550002"
        public = self.api["anybody"].call("GET", path)
        self.assertEqual(
            public.body,
            {
                "number": "+12015550002",
                "status": "assigned",
                "carrier": {"ocn": "5678", "name": "5678"},
                "ported": True,
                "stored": True,
                "kind": "assignment",
                "digits": "11",
                "allocation": public.body["block"],
                "from_carrier": [],
                "from_entry": {},
                "inherit": "defaults",
                "block": {"number": "+1201555*", "carrier": {"ocn": "1510", "name": "1510"}},
                "pool": "+1201",
                "cnam": "ANVIL",
                "inherited": [],
                "locks": {"port": False},
                "frozen": False,
            },
        )
        for who in "1510", "transfer", "5678", "reader", None:
            got = self.api[who].call("GET", path)
            is_private = who not in ("1510", "transfer")
            self.assertEqual(
                fixture.private(got.body), {"assignee": "Bob"} if is_private else {}, who
            )
            self.assertEqual(
                got.headers["ETag"].split("-")[0] != public.headers["ETag"].split("-")[0],
                is_private,
            )
        own = self.api["1510"].get("/v1/numbers/12015550001")
        self.assertEqual(
            (own["uri"], own["inherited"], own["ported"]),
            ("sip:+12015550001@first.test", ["route"], False),
        )

    def test_aging(self):
        path = "/v1/numbers/12015920008"
        self.assertNotIn("last_released", self.api["anybody"].get(path))
        other = self.api["5678"].get(path)
        self.assertEqual(other["status"], "aging")
        self.assertLess(other["last_released"], other["aging_until"])
        self.assertNotIn("last_carrier", other)
        self.assertEqual(self.api["1510"].get(path)["last_carrier"]["ocn"], "1510")

    def test_port_codes(self):
        for who, number in (
            ("1510", "+12015550001"),
            (None, "+12015920001"),
            ("5678", "+12015550002"),
        ):
            self.api[who].ok(
                "POST",
                "/v1/port-codes",
                {"numbers": [number], "for": "1510" if who == "5678" else "5678"},
            )
            self.addCleanup(self.api[who].ok, "DELETE", f"/v1/port-codes/{number}")
        codes = self.pages("1510", "/v1/port-codes?limit=1")
        self.assertEqual(
            [(code["number"], code["for"], code["by"]) for code in codes],
            [("+12015550001", "5678", "holder"), ("+12015920001", "5678", "authority")],
        )
        self.assertEqual(self.api["1510"].get("/v1/numbers/12015550001")["port_code"], codes[0])
        self.assertEqual(len(self.pages("reader", "/v1/port-codes?limit=9")), 3)

    def test_available_in_an_own_block(self):
        path = "/v1/available?prefix=12015550&limit=3"
        self.assertEqual(
            self.api["1510"].get(path)["items"], ["+12015550000", "+12015550004", "+12015550005"]
        )
        self.assertEqual(self.api["5678"].get(path)["items"], [])
        self.assertEqual(
            self.pages("anybody", "/v1/available?prefix=1201592&size=1000" "&pattern=*2?&limit=4"),
            [f"+1201592{digit}*" for digit in range(1, 10)],
        )

    def test_export(self):
        def rows(who, words):
            return self.by(who, f"export --format csv {words}").splitlines()[1:]

        self.assertEqual(
            [row.split(",")[0] for row in rows("5678", "12")],
            ["'+12015550002", "'+120155509*", "'+12015920002"],
        )
        self.assertEqual(rows("5678", "12"), rows(None, "12 --ocn 5678"))
        self.assertIn("Bob", rows("5678", "--search anvil")[0])
        zone = self.by(None, "export --format zone --search Bob")
        self.assertIn('2.0.0.0.5.5.5.1.0.2.1 300 IN TXT "cnam=ANVIL"\n', zone)
        self.assertNotIn("Bob", zone)
        self.assertNotIn("1510", self.by("5678", "export --format zone"))
        self.assertRegex(
            self.by("reader", "export --format zone"),
            r'(?s)^\$ORIGIN \S+\n;[^\n]*\n@ \d+ IN SOA .*" ; derived\n',
        )
        self.by("1510", "export --ocn 5678", expect=1)

    def test_list(self):
        self.assertRegex(
            self.by("1510", "list --search baker"),
            r"^NUMBER .*\n\+12015920001 +1510 +BAKER .* Ann\n$",
        )
        listed = json.loads(self.by(None, "list --limit 3 --json"))
        self.assertEqual((len(listed["items"]), "next" in listed), (3, True))

    def test_records_that_no_property_expresses(self):
        naptr = '10 20 "u" "E2U+email:mailto" "!^(.*)$!mailto:\\\\1@a.test!" .'
        update = update_fixture.message(update_fixture.authority(self.registrar))
        update.add("1.0.0.0.5.5.5.2.0.3.1", 300, "NAPTR", naptr)
        pem = certificate_fixture.make("5678")
        update.add("1.0.0.0.5.5.5.2.0.3.1", 300, "CERT", certificate_fixture.record(pem))
        update.add("1.0.0.0.5.5.5.2.0.3.1.w", 300, "LOC", "40 30 N 74 15 W 0m")
        self.assertEqual(update_fixture.send(self.registrar.address, update).rcode, "NOERROR")
        shown = self.api["5678"].get("/v1/numbers/13025550001")
        self.assertEqual(fixture.public(shown), {"naptr": [naptr], "certificate": pem})
        self.assertEqual(fixture.private(shown), {"coordinates": [40.5, -74.25]})


class Shapes(Registry):
    def test_show_names_the_source_of_each_value(self):
        self.by(None, "carrier set 5678 default_route=sip:{number}@second.test default_lrn=D01")
        self.by("5678", "set 1201555095* lrn=D02")
        shown = self.by("5678", "show 12015550955")
        for line in (
            "Status +allocated",
            r"Block +\+120155509\*, .*5678\)?",
            "Digits +11",
            r"D02 \(from the entry \+1201555095\*\)",
            r"Route +sip:{number}@second.test \(carrier's default\)",
        ):
            self.assertRegex(shown, line + "\n")
        self.assertIn("D01 (carrier's default)", self.by("5678", "show 12015550002"))
        self.assertIn("allocated, an entry", self.by("5678", "show 1201555095*"))

    def test_an_extension_belongs_to_its_number(self):
        self.by(None, "pool open 4930 --digits 8-11")
        self.by("1510", "allocate +49301234 assignee=Clinic")
        self.by("1510", "set +4930123411 cnam=WARD")
        self.assertRegex(self.by("1510", "show +4930123422"), r"Extension of +\+49301234\n")
        self.assertIn("Clinic", self.by("1510", "list --search +4930123422"))
        (row,) = self.api[None].get("/v1/reports/utilization?by=pool&prefix=49")["items"]
        self.assertEqual((row["assigned"], row["available"]), (1, 9999))

    def test_a_block_has_no_subscriber(self):
        self.assertNotIn("has_pin", self.api["1510"].get("/v1/numbers/1201555*"))
        for key in (
            update_fixture.authority(self.registrar),
            update_fixture.Key.of_file(f"{self.registrar.directory}/1510.key"),
        ):
            update = update_fixture.message(key)
            update.add("*.5.5.5.1.0.2.1.w", 300, "TXT", "assignee=Jo")
            answer = update_fixture.send(self.registrar.address, update)
            self.assertEqual(answer.rcode, "REFUSED")
            self.assertIn(b"a block has no subscriber", answer.data)

    def test_a_block_is_available_only_if_it_can_be_allocated(self):
        for block, status, code in (
            ("+12015920*", "unallocated", 409),
            ("+12015921*", "available", 201),
        ):
            carrier = self.api["5678"]
            self.assertEqual(carrier.get(f"/v1/numbers/{block}")["status"], status)
            self.assertEqual(
                carrier.call("POST", "/v1/numbers?dry_run=true", {"numbers": [block]}).status, code
            )

    def test_a_list_joins_equal_neighbors(self):
        self.by("1510", "allocate 12016000095..12016000124 12016000126 assignee=Firm")
        self.by("1510", "set 12016000110 cnam=DESK")
        self.assertEqual(
            [line.split()[0] for line in self.by("1510", "list 12016").splitlines()],
            [
                "NUMBER",
                "+12016000095..+12016000109",
                "+12016000110",
                "+12016000111..+12016000124",
                "+12016000126",
            ],
        )
        self.assertIn("Firm", self.by("1510", "list --search 12016000105"))

    def test_each_number_counts_in_one_block(self):
        """Even if there is a pool between two blocks."""
        for prefix, ocn in ("1305555", "1510"), ("130555512", "5678"), ("1305555123", "1510"):
            self.by(None, f"allocate {prefix}* --ocn {ocn} --digits 11 --force")
        self.by(None, "pool open 13055551 --digits 11")
        rows = self.api[None].get("/v1/reports/utilization?prefix=1305555")["items"]
        self.assertEqual(
            [(row["kind"], row["size"], row["exhaust_date"] is not None) for row in rows],
            [
                ("block", 9900, False),
                ("pool", 1000, True),
                ("block", 90, False),
                ("block", 10, False),
                ("carrier", 9910, False),
                ("carrier", 90, False),
            ],
        )

    def test_a_closed_pool_is_not_available(self):
        self.by(None, "pool open 1404555 --digits 11")
        self.by(None, "pool close 14045559")
        (row,) = self.api[None].get("/v1/reports/utilization?by=pool&prefix=14")["items"]
        self.assertEqual((row["size"], row["available"]), (9000, 9000))


class Counters(Registry):
    def reports(self):
        client = api.operator(self.registrar)
        rows = [
            row
            for name in ("utilization", "activity", "ports")
            for row in client.get(f"/v1/reports/{name}")["items"]
        ]
        return [{**row, "exhaust_date": bool(row.get("exhaust_date"))} for row in rows]

    def test_a_crash_and_a_restore_change_no_report(self):
        registrar, carrier = self.registrar, self.api["1510"]
        carrier.ok("POST", "/v1/numbers", {"numbers": ["+12015929*", "+12015920005"]})
        carrier.ok("POST", "/v1/numbers/release", {"numbers": ["+12015920001", "+12015920005"]})
        self.reports()
        self.by("1510", "reinstate 12015920005")
        self.api[None].ok(
            "POST", "/v1/ports", {"numbers": ["+12015550003"], "from": "1510", "to": "5678"}
        )
        before = self.reports()
        self.assertEqual([row["aging"] for row in before if row.get("kind") == "carrier"], [1, 0])
        registrar.kill()
        registrar.start()
        self.assertEqual(self.reports(), before)
        backups = f"{registrar.directory}/backups"
        registrar.ctl("backup", backups)
        registrar.stop()
        shutil.rmtree(registrar.state)
        registrar.ctl("backup", "restore", backups, "--private-key", registrar.backup_key)
        registrar.start()
        self.assertEqual(self.reports(), before)


class Reports(Registry):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for number, old, new in (
            ("+12015550003", "1510", "5678"),
            ("+12015920002", "5678", "1510"),
        ):
            cls.api[None].ok("POST", "/v1/ports", {"numbers": [number], "from": old, "to": new})
        first, second = cls.api["1510"], cls.api["5678"]
        first.ok("POST", "/v1/numbers/release", {"numbers": ["+12015920001"]})
        second.ok("POST", "/v1/numbers", {"numbers": ["+12015929*"]})
        cls.api[None].ok("POST", "/v1/numbers/release?force=true", {"numbers": ["+12015929*"]})

    def report(self, words="", who=None):
        text = self.by(who, f"report {words} --format csv")
        text = re.sub(r"(?m)^(pool,.*,)[-\d]{10}$", r"\1", text)  # a forecast depends on the day
        return text.replace(",'+", ",+").splitlines()[1:]

    def test_utilization(self):
        everything = [
            "pool,+1201,,10000000,5,9996,1001,0,9988998,4,0,",
            "block,+1201555*,1510,9900,3,9897,0,0,0,2,0,",
            "block,+120155509*,5678,100,1,99,0,0,0,1,1,",
            "pool,+1201592,,10000,1,0,1001,0,8998,1,0,",
            "block,+12015929*,,1000,0,0,1000,0,0,0,0,",
            "carrier,,1510,9901,3,9897,1,0,0,2,0,",
            "carrier,,5678,102,3,99,0,0,0,2,2,",
        ]
        self.assertEqual(self.report(), everything)
        self.assertEqual(self.report("--ocn 5678"), everything[2::4])
        self.assertEqual(self.report(who="5678"), everything[2::4])
        self.assertEqual(self.report("--by pool", "reader"), everything[0:4:3])
        self.assertEqual(
            self.report("120155500"),
            [
                "range,+120155500,,100,3,97,0,0,0,2,3,",
                "carrier,,1510,98,1,97,0,0,0,0,1,",
                "carrier,,5678,2,2,0,0,0,0,2,100,",
            ],
        )
        for query in "", "&prefix=1201555", "&prefix=12015", "&by=block", "&carrier=1510":
            self.assertEqual(
                self.pages(None, "/v1/reports/utilization?limit=1" + query),
                self.pages(None, "/v1/reports/utilization?limit=99" + query),
            )
        # the pool takes the length of its country
        self.by(None, "pool open 1399")
        self.addCleanup(self.by, None, "pool close 1399")
        rows = json.loads(self.by(None, "report 1399 --json"))["items"]
        self.assertEqual([row["available"] for row in rows], [10**7])

    def test_with_demand_a_pool_runs_out(self):
        """A tenth in 30 days leaves 270. The last test: it adds rows."""
        self.by(None, "pool open 1404555 --digits 11")
        self.api["1510"].ok("POST", "/v1/numbers", {"numbers": ["+14045550*"]})
        (row,) = self.api[None].get("/v1/reports/utilization?by=pool&prefix=14")["items"]
        left = (
            datetime.date.fromisoformat(row["exhaust_date"])
            - datetime.datetime.now(datetime.timezone.utc).date()
        )
        self.assertAlmostEqual(left.days, 270, delta=1)
        # so long a prefix has no counters of its own
        self.by(None, "pool open 14045551 --digits 11")
        self.api["1510"].ok("POST", "/v1/numbers", {"numbers": ["+140455510*"]})
        (inner,) = self.api[None].get("/v1/reports/utilization?by=pool&prefix=14045551")["items"]
        left = datetime.date.fromisoformat(inner["exhaust_date"]) - datetime.date.fromisoformat(
            row["exhaust_date"]
        )
        self.assertAlmostEqual(left.days, 0, delta=1)

    def test_activity(self):
        def totals(who, query):
            """Summed over the days, because a test may run at midnight."""
            sums = {}
            for row in self.pages(who, f"/v1/reports/activity?limit=1{query}"):
                sums[row["ocn"]] = [
                    a + row[name]
                    for a, name in zip(
                        sums.get(row["ocn"], [0] * 4),
                        ("allocated", "released", "ported_in", "ported_out"),
                    )
                ]
            return sums

        self.assertEqual(
            totals(None, "&prefix=1201592"), {"1510": [1, 1, 1, 0], "5678": [2, 1, 0, 1]}
        )
        self.assertEqual(totals("5678", "&prefix=1"), totals("5678", ""))
        self.assertEqual(list(totals("5678", "")), ["5678"])
        self.assertEqual(totals(None, "&by=carrier"), totals(None, ""))
        self.assertEqual(totals("5678", "&by=top"), totals("5678", ""))
        for who, allocated in ((None, 3), ("5678", 2)):
            days = self.pages(who, "/v1/reports/activity?by=day&prefix=1201592")
            self.assertEqual(
                sum({row["day"]: row["allocated"] for row in days}.values()), allocated
            )
        self.assertEqual(self.report("activity --since 2200-01-01"), [])
        self.assertRegex(self.by("1510", "report activity"), r"^DAY .*\n2.* 1510 ")
