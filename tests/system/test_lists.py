"""Lists of a carrier's numbers, parts of an export, and reports."""

import json
import unittest

import bed

NUMBERS = """number,ocn,naptr_sip,cnam,assignee
1201555*,1510,sip:\\1@first.test,,
12015550001,1510,,ACME,Ann
12015550002,5678,,ANVIL,Bob
120155509*,5678,,,
12015550901,1510,,,
12015920001,1510,,BAKER,Ann
12015920002,5678,,,
13025550001,5678,,,
"""


class Lists(unittest.TestCase):
    def setUp(self):
        self.registrar = registrar = bed.Registrar()
        self.addCleanup(registrar.kill)
        registrar.init("--ns", "ns1=127.0.0.1")
        registrar.start()
        registrar.ctl("pool", "open", "1201", "--digits", "11")
        registrar.ctl("pool", "open", "1201592", "--digits", "11")
        self.keys = {"authority": f"{registrar.state}/authority.key"}
        for ocn in ("1510", "5678"):
            self.keys[ocn] = f"{registrar.directory}/{ocn}.key"
            with open(self.keys[ocn], "w") as out:
                out.write(registrar.ctl("key", "add", f"admin.{ocn}", "--role",
                                        "carrier", "--ocn", ocn).stdout)
        with open(f"{registrar.directory}/numbers.csv", "w") as out:
            out.write(NUMBERS)
        registrar.ctl("import", out.name)

    def by(self, who, words, expect=0):
        """What e164ctl prints with a key, or on the registrar if who is None."""
        way = ["--config", self.registrar.config] if who is None else [
            "-s", self.registrar.url, "-k", self.keys[who]]
        return bed.run([bed.program("e164ctl"), *way, *words.split()],
                       expect=expect).stdout

    def test_export_chooses(self):
        for who, words, expected in (
                (None, "1201592", "12015920001 12015920002"),
                (None, "12015920001", "12015920001"),
                (None, "1201555 --ocn 5678", "12015550002 120155509*"),
                (None, "--where cnam=A*", "12015550001 12015550002"),
                (None, "--where cnam=A* --where assignee=A?n", "12015550001"),
                (None, "1201592 --where assignee=", "12015920002"),
                ("1510", "1201555", "1201555* 12015550001 12015550901"),
                ("1510", "--where cnam=B*", "12015920001"),
                ("authority", "13 --ocn 5678", "13025550001")):
            rows = self.by(who, f"export --format csv {words}").splitlines()
            self.assertEqual([row.split(",")[0] for row in rows[1:]],
                             expected.split(), words)
        self.assertIn("Bob", self.by(None, "export 12 --format csv --ocn 5678"))
        zone = self.by(None, "export --where assignee=Bob")
        self.assertIn("ANVIL", zone)
        self.assertNotIn("Bob", zone)
        self.by("1510", "export --ocn 5678", expect=1)
        self.by("1510", "export --where assignee=Ann", expect=2)
        self.by(None, "export --where colour=red", expect=2)

    def report(self, words=""):
        return self.by(None, f"report --format csv {words}").splitlines()[1:]

    def test_report(self):
        since = f"--since {self.registrar.status()['slot_applied']}"
        self.by("authority", "port 12015550003 --from 1510 --ocn 5678")
        self.by("authority", "port 12015920002 --from 5678 --ocn 1510")
        self.by("1510", "release 12015920001")
        self.by("5678", "allocate 12015929*")
        self.by("5678", "release 12015929* --force")
        everything = [
            "pool,1201,,10000000,5,1001,9996,9988998,3,2,2",
            "block,1201555,1510,10000,4,0,99,9897,3,0,1",
            "block,120155509,5678,100,1,0,0,99,1,0,0",
            "pool,1201592,,10000,1,1001,0,8998,0,1,1",
            "block,12015929,,1000,0,1000,0,0,0,0,0",
            "carrier,,1510,9901,3,1,0,9897,1,1,1",
            "carrier,,5678,102,3,0,0,99,2,1,1"]
        self.assertEqual(self.report(since), everything)
        self.assertEqual(self.report(f"5678 {since}"), everything[2::4])
        self.assertEqual(self.report(f"1201 {since}")[:6], everything[:6])
        self.assertEqual(self.report("+5678"), [])
        self.assertEqual(self.report("120155500 --since 2200-01-01"), [
            "range,120155500,,100,3,0,97,0,2,0,0",
            "carrier,,1510,1,1,0,0,0,0,0,0", "carrier,,5678,2,2,0,0,0,2,0,0"])
        # no pool says how long these numbers are
        self.by(None, "pool open 1302555")
        self.by(None, "pool open 1399")
        rows = json.loads(self.by(None, "report 13 --json"))["rows"]
        self.assertEqual([row["available"] for row in rows], [9999, None, 0])
        self.assertRegex(self.by(None, "report"), r"\npool +1399 +- +\? +0 ")
