"""A carrier counts its stock by any value, compares it with an invoice, and finds free numbers
across its blocks."""

import collections
import csv
import pathlib
import unittest
import urllib.parse

from fixtures import api, fixture

COUNTS = "assigned", "allocated", "aging", "reserved", "ported"
TABLE = "sip:{number}@table.example"
OWN = "sip:{number}@own.example"
ODD = 'Den "Haag" \\ ü'
PIN = "tulip-4938"


class Stock(unittest.TestCase):
    """Carrier A holds +31201010* to +31201012*, with 1,000 numbers each, and B a block inside."""

    @classmethod
    def setUpClass(cls):
        cls.registrar = registrar = fixture.Registrar()
        registrar.init()
        registrar.start()
        cls.addClassCleanup(registrar.stop)
        cls.keys = {}
        for ocn in "AB":
            cls.keys[ocn] = pathlib.Path(fixture.scratch(), "key")
            made = registrar.ctl("key", "add", ocn.lower(), "--role", "carrier", "--ocn", ocn)
            cls.keys[ocn].write_text(made.stdout)
            cls.keys[ocn].chmod(0o600)
        cls.a, cls.b = (api.Client(registrar, cls.keys[ocn].read_text()) for ocn in "AB")
        cls.operator = api.operator(registrar)
        for blocks, ocn, digits in (
            ("+31201010* +31201011* +31201012*", "A", "11"),
            ("+3120200*", "B", "11"),
            ("+4930123*", "A", "9-12"),
        ):
            cls.call("POST", blocks, cls.operator, carrier=ocn, digits=digits)
        registrar.ctl("transfer", "+312010129*", "--from", "A", "--to", "B")
        cls.call("PATCH", "+3120101*", cls.operator, carrier="A", my_supplier="Acme", route=TABLE)
        cls.call("PATCH", "+31201010*", my_area="Amsterdam")
        cls.call("PATCH", "+3120101050*", my_area=ODD)
        cls.call("PATCH", "+31201011*", my_area="Rotterdam", my_supplier="Beta")
        cls.call("PATCH", "+3120101199*", my_area="Gone")
        cls.call("POST", "+31201011990..+31201011999", my_area="Rotterdam", route=OWN)
        cls.call("POST", "+31201010000..+31201010009", my_account="C1", assignee="Ann")
        cls.call("POST", "+31201010020", inherit="defaults", route=OWN)
        cls.call("POST", "+31201010030", pin=PIN)
        cls.call("POST", "+31202000001", cls.b, pin=PIN, my_area="Secret")
        cls.call("POST", "+31202000002", cls.b, my_area="Secret")
        cls.call("POST", "+493012300 +49301230100", my_account="C2")
        cls.call("PATCH", "+4930123001", cnam="EXTENSION")
        for client, number in (cls.b, "+31201010030"), (cls.a, "+31202000001"):
            values = {"route": OWN, "my-account": "C3"}
            client.ok("POST", "/v1/ports", {"numbers": [number], "pin": PIN, "set": values})
        cls.a.ok("POST", "/v1/numbers/release", {"numbers": ["+31201010008", "+31201010009"]})
        cls.call("PATCH", "+31201010100..+31201010104", reserved_for="Q-1")
        registrar.ctl("reserve", "+31201012800", "--reason", "tests", "--force")
        cls.call("PATCH", "+31201012900", cls.b, reserved_for="Q-B")

    @classmethod
    def call(cls, method, numbers, client=None, **values):
        named = {name.replace("my_", "my-"): value for name, value in values.items()}
        return (client or cls.a).ok(method, "/v1/numbers", {"numbers": numbers.split(), **named})

    def pages(self, path, client=None, **query):
        items = []
        while query.get("cursor", "") is not None:
            page = (client or self.a).get(f"{path}?{urllib.parse.urlencode(query, True)}")
            items += page["items"]
            query["cursor"] = page.get("next")
        return items

    def rows(self, **query):
        return self.pages("/v1/reports/utilization", **query)

    def counts(self, **query):
        """For each row's values, its counts that are not zero."""
        return {
            "|".join(row["values"].values()): {name: row[name] for name in COUNTS if row[name]}
            for row in self.rows(**query)
        }

    def ctl(self, *words, expect=0):
        server = f"{fixture.LOOPBACK}:{self.registrar.http_port}"
        tool = [fixture.program("e164ctl"), "--server", server, "--key", str(self.keys["A"])]
        return fixture.run([*tool, *map(str, words)], expect=expect)

    def refused(self, path, client=None):
        answer = (client or self.a).call("GET", path)
        self.assertEqual(answer.status, 400, answer.body)
        return answer.body.get("parameter")

    def test_by_label(self):
        wanted = {
            "": dict(assigned=2, allocated=899, ported=1),
            "Amsterdam": dict(assigned=8, allocated=973, aging=2, reserved=5),
            ODD: dict(allocated=10),
            "Rotterdam": dict(assigned=10, allocated=990),
        }
        self.assertEqual(self.counts(by="my-area", prefix="+31", limit=3), wanted)
        self.assertEqual(
            self.counts(by="my-area", prefix="+31", client=self.operator, carrier="A"), wanted
        )

    def test_conditions_and_prefixes(self):
        self.assertEqual(
            self.counts(by="my-account,assignee", where="my-supplier=Acme", prefix="+312010100"),
            {"|": dict(allocated=88), "C1|Ann": dict(assigned=8, aging=2)},
        )
        self.assertEqual(self.counts(where="reserved_for=Q-1"), {"": dict(reserved=5)})
        self.assertEqual(self.counts(where="my-area=Secret"), {"": {}})

    def test_by_public_value(self):
        self.assertEqual(
            self.counts(by="route", prefix="+3120101"),
            {
                "": dict(aging=2),
                OWN: dict(assigned=11),
                TABLE: dict(assigned=8, allocated=2872, reserved=5),
            },
        )

    def test_rows_add_up_to_the_plain_report(self):
        """Only the rows by block have the number that was ported away, and the authority's."""
        plain = {row.get("number"): row for row in self.rows()}
        self.assertEqual((plain["+31201010*"]["reserved"], plain[None]["reserved"]), (5, 5))
        for by in "block,my-area,my-account", "block,route", "my-supplier":
            sums = collections.defaultdict(collections.Counter)
            for row in self.rows(by=by):
                sums[row.get("number")].update({name: row[name] for name in COUNTS})
            if by.startswith("block"):
                self.assertEqual(+sums.pop(None), dict(assigned=1, ported=1))
                self.assertEqual(len(sums), 4)
            for number, counts in sums.items():
                self.assertEqual(dict(counts), {name: plain[number][name] for name in COUNTS}, by)
        whole = {row.get("number"): row for row in self.rows(client=self.operator, by="block")}
        self.assertEqual([whole[one]["reserved"] for one in ("+31201012*", "+312010129*")], [1, 1])

    def test_by_number(self):
        rows = self.rows(by="number,my-account", prefix="+312010100", limit=7)
        numbers = [f"+31201010{i:03}" for i in range(100) if i != 30]
        self.assertEqual([row["number"] for row in rows], numbers)
        self.assertEqual((rows[9]["aging"], rows[9]["values"]), (1, {"my-account": "C1"}))

    @fixture.slow
    def test_prometheus(self):
        text = self.ctl("report", "+31", "--by", "my_area", "--format", "prometheus").stdout
        for line in (
            '{my_area="Rotterdam",status="allocated"} 990',
            '{my_area="Rotterdam",status="aging"} 0',
            '{my_area="Gone",status="allocated"} 0',
            '{my_area="Den \\"Haag\\" \\\\ ü",status="allocated"} 10',
        ):
            self.assertIn(f"\ne164d_stock_numbers{line}\n", text)
        fixture.run([fixture.tool("promtool"), "check", "metrics"], input=text)
        self.assertNotIn("Rotterdam", self.registrar.ctl("metrics").stdout)

    def test_refusals(self):
        path = "/v1/reports/utilization?"
        for query in (
            "by=colour",
            "by=my-a,",
            "by=pool,my-a",
            "by=block,number",
            "by=my-a,my-a",
            "by=my-a,my-b,my-c,my-d,my-e",
            "by=number&format=prometheus",
            "by=my-a-b,my-a_b&format=prometheus",
        ):
            self.assertEqual(self.refused(path + query), "by", query)
        self.assertEqual(self.refused(path + "format=xml"), "format")
        self.assertEqual(self.refused(path + "by=my-a&cursor=x"), "cursor")
        self.assertEqual(self.refused(path + "by=my-a", self.operator), "carrier")
        self.refused("/v1/reports/activity?where=my-a%3Db")
        self.assertEqual(self.b.call("GET", path + "by=my-area&carrier=A").status, 403)
        self.assertEqual(set(self.counts(by="my-area", client=self.b)), {"", "Secret"})

    def test_command(self):
        words = "report", "+31201011", "--by", "block,my-area"
        lines = [line.split() for line in self.ctl(*words).stdout.splitlines()]
        self.assertEqual(lines[0][:4], ["BLOCK", "MY-AREA", "SIZE", "ASSIGNED"])
        self.assertEqual(lines[1][:4], ["+31201011*", "Rotterdam", "1000", "10"])
        (row,) = csv.DictReader(self.ctl(*words, "--format", "csv").stdout.splitlines())
        self.assertEqual((row["my-area"], row["allocated"]), ("Rotterdam", "990"))

    def compare(self, text, expect, *more):
        path = pathlib.Path(fixture.scratch(), "invoice.csv")
        path.write_text(text)
        words = "report", "--where", "my-supplier=Beta", "--country", "NL", "--compare", path
        return self.ctl(*words, *more, expect=expect)

    def test_compare(self):
        self.assertEqual(self.compare("+31201011*\n", 0).stdout, "number,only_in\n")
        done = self.compare(
            "number;price\n+31999999999;0,10\n020 101 1002..020 101 1998;0,10\n"
            "020-1011000;0,10\n+31201011500;0,10\n+31201010030;0,10\n",
            1,
        )
        self.assertEqual(
            done.stdout.replace("'", "").split(),
            ["number,only_in", "+31201010030,file", "+31201011001,registry"]
            + ["+31201011999,registry", "+31999999999,file"],
        )
        self.assertIn("more than once, such as +31201011500", done.stderr)
        for bad in "+3120x", "+4930123*", "+31*":
            done = self.compare(f"+31201011000\n{bad}\n", 2)
            self.assertEqual(done.stdout, "")
            self.assertIn("invoice.csv:2: ", done.stderr)

    def test_by_status(self):
        for status, n in dict(assigned=8, allocated=973, aging=2, reserved=5).items():
            self.assertEqual(
                self.counts(where="my-area=Amsterdam", status=status), {"": {status: n}}
            )
        # The free numbers of this block have no single length.
        self.assertEqual(len(self.rows(by="number", prefix="+49", status="assigned")), 2)
        done = self.compare("+31201011989..+31201011998\n", 1, "--status", "assigned")
        self.assertEqual(done.stdout.split()[1:], ["'+31201011989,file", "'+31201011999,registry"])
        gauges = self.ctl("report", "--status", "aging", "--format", "prometheus").stdout
        self.assertEqual(gauges.splitlines()[2:], ['e164d_stock_numbers{status="aging"} 2'])
        said = self.ctl("report", "--where", "status=assigned", expect=2).stderr
        self.assertIn("write --status assigned", said)
        self.assertEqual(self.refused("/v1/reports/utilization?status=free"), "status")
        self.refused("/v1/reports/activity?status=aging")

    def test_titles_and_totals_of_an_invoice(self):
        block = "+31201011000..+31201011999"
        for text in (
            f"Beta invoice 2026-12\n\nDID,Description,EUR\n{block},DID,0.15\nTotal,,351.00\n",
            f"Beta\nPage 1\nItem;Number;EUR\nDID;{block};0,15\nTotal:;;351,00\n",
            f"Invoice,20270104\nTel,+31 10 000 0000\nLine,Item,Number\n1,DID,{block}\n",
        ):
            self.assertEqual(self.compare(text, 0).stdout, "number,only_in\n")
        for text, line in (f"Beta 2026-12\n{block}\n", 1), (f"{block}\nThank you\n", 2):
            self.assertRegex(self.compare(text, 2).stderr, f"csv:{line}: .*title.*delete")
        # No number, not even a mistyped one, is taken for a title or a total.
        for first in "tel:+31201011000", "+3120x", "0201011000":
            self.compare(f"{first}\nDID\n{block}\n", 2)
        self.compare(f"{block}\nTotal 0201011000\n", 2)
        said = self.compare(f"DID,0201011000\nItem,Number\nDID,{block}\n", 2).stderr
        self.assertIn("csv:1: a telephone number stands above the headings in line 2", said)

    def test_an_invoice_keeps_its_own_headings(self):
        text = "Beta\nPos;Number;DDI;CHF\n1;77;+31201011000..+31201011999;0,15\n"
        self.assertEqual(self.compare(text, 0, "--column", "ddi=number").stdout, "number,only_in\n")
        for rule in "CLI=number", "DDI", "DDI=route":
            self.assertIn("names no heading", self.compare(text, 2, "--column", rule).stderr)
        self.assertIn("--compare", self.ctl("report", "--column", "DDI=number", expect=2).stderr)

    def test_todays_counts_do_not_pass_for_those_of_a_past_day(self):
        for words in (), ("--by", "block"), ("--by", "carrier"), ("--by", "my-area"):
            done = self.ctl("report", "--until", "2020-03-31", *words, expect=2)
            self.assertIn("as they are now", done.stderr)
        self.ctl("report", "--until", "2020-03-31", "--by", "pool")

    def test_help_says_what_ported_means(self):
        rows = self.rows(by="block,my-area", prefix="+31")
        ported = {row.get("number") for row in rows if row["ported"]}
        self.assertEqual(ported, {"+31201010*", None})
        said = fixture.run([fixture.program("e164ctl"), "help", "report"]).stdout
        self.assertRegex(said, r"(?s)ported .*in a block's row.* has lost.*label's, those gained")

    def free(self, *words):
        return self.ctl("available", "+3120", "--count", 2, *words).stdout.split()

    def test_available_across_blocks(self):
        """The search passes numbers that are assigned, aging, ported away or reserved."""
        self.assertEqual(self.free(), ["+31201010010", "+31201010011"])
        self.assertEqual(
            self.free("--size", 65), ["+31201010110..+31201010174", "+31201010180..+31201010244"]
        )
        self.assertEqual(self.free("--pattern", "*AAA"), ["+31201010111", "+31201010222"])
        self.assertEqual(self.pages("/v1/available", api.Client(self.registrar), prefix="+31"), [])

    def test_available_by_value(self):
        self.assertEqual(self.free("--where", f"my-area={ODD}", "--size", 10), ["+3120101050*"])
        found = self.pages("/v1/available", prefix="+31", where="my-area=Amsterdam", size=100)
        self.assertEqual(found, [f"+31201010{i}*" for i in (2, 3, 4, 6, 7, 8, 9)])
        self.assertEqual(self.free("--where", "my-area=")[0], "+31201012000")
        self.assertEqual(self.free("--where", f"route={TABLE}")[0], "+31201010010")
        done = self.ctl("available", "+31", "--where", f"route={OWN}", expect=1)
        self.assertIn("no such number is available in the carrier's blocks", done.stderr)
        path = "/v1/available?prefix=%2B31&where="
        self.assertEqual(self.refused(path + "assignee%3DAnn"), "where")
        self.assertEqual(self.refused(path + "my-a%3Db", api.Client(self.registrar)), "carrier")

    def test_allocate_across_blocks(self):
        """Any size assigns numbers, and makes no block."""
        for size, first in (25, 31201010040), (100, 31201010200):
            body = {"prefix": "+3120", "count": 1, "size": size}
            made = self.a.ok("POST", "/v1/numbers?dry_run=true", body)
            self.assertEqual(made["numbers"], [f"+{first + i}" for i in range(size)])
        answer = self.a.call("POST", "/v1/numbers", {"prefix": "+3120", "count": 3, "size": 400})
        self.assertIn("at most 1000", answer.body["detail"])
