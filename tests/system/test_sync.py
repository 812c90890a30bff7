"""import --sync follows a list, by the table in doc/csv.md."""

import concurrent.futures
import itertools
import random
import unittest

import api
import bed

CSV = {"Content-Type": "text/csv"}
ROUTE = {"properties": {"route": "sip:{number}@a.example"}}


class Sync(unittest.TestCase):
    """Each test has its own prefix and lists, and names the last four digits."""

    prefixes = itertools.count(1201200)

    @classmethod
    def setUpClass(cls):
        cls.registrar = bed.Registrar()
        cls.registrar.init()
        cls.registrar.start()
        cls.addClassCleanup(cls.registrar.stop)
        cls.registrar.ctl("pool", "open", "1201")
        cls.boss, cls.a, _, _ = (
            api.Client(cls.registrar, cls.registrar.ctl(
                "key", "add", *words.split()).stdout) for words in (
                "boss --role authority",
                *(f"k.{ocn} --role carrier --ocn {ocn}" for ocn in "ABC")))

    def setUp(self):
        self.prefix = str(next(self.prefixes))

    def send(self, rows, query, head):
        """Rows are separated by spaces. Missing fields are empty."""
        text = "".join(
            self.prefix + row.replace("..", ".." + self.prefix) +
            "," * (head.count(",") - row.count(",")) + "\n"
            for row in rows.split())
        self.lines = self.boss.ok("POST", f"/v1/imports?{query}",
                                  f"{head}\n{text}", CSV)
        return self.lines[-1]

    def sync(self, rows, query="&force=true", name="plan", ok=True,
             columns="reserved,cnam"):
        result = self.send(rows, f"sync={name}{self.prefix}{query}",
                           f"number,ocn,{columns}")
        self.assertEqual(result["ok"], ok, self.lines)
        return result

    def differences(self):
        return sorted((line["number"][8:], line["code"]) for line in self.lines
                      if line["type"] == "difference")

    def show(self, digits):
        return self.boss.get(f"/v1/numbers/{self.prefix}{digits}")

    def holder(self, digits):
        shown = self.show(digits)
        return shown.get("carrier", {}).get("ocn", shown["status"])

    def expect(self, text):
        wanted = dict(pair.split("=") for pair in text.split())
        self.assertEqual({one: self.holder(one) for one in wanted}, wanted)

    def edit(self, digits, values):
        self.a.ok("PATCH", f"/v1/numbers/{self.prefix}{digits}", values)

    def port(self, digits, to):
        self.boss.ok("POST", "/v1/ports", {
            "numbers": [self.prefix + digits], "from": self.holder(digits),
            "to": to})

    def stored(self):
        return [item["number"][8:] for item in self.boss.get(
            f"/v1/numbers?prefix={self.prefix}&limit=1000")["items"]]

    def test_blocks_without_a_length_get_one_warning(self):
        def warnings():
            self.sync("1*,A 2*,A")
            return [one for one in self.lines if one["type"] == "warning"]
        self.prefix = "1204200"
        (warning,) = warnings()
        self.assertEqual(warning["code"], "no-length")
        self.registrar.ctl("pool", "close", "1204", "--digits", 11)
        self.assertEqual(warnings(), [])
        self.assertEqual(self.a.refusal(
            "PATCH", "/v1/numbers/+1204200177", ROUTE)[1], "length")
        self.assertEqual(self.a.refusal(
            "POST", "/v1/numbers", {"numbers": ["+12043000000"]})[1], "no-pool")

    def test_the_commands_dry_run_fails_while_there_is_a_difference(self):
        for words, status in ((["--dry-run"], 1), (["--dry-run"], 1), ([], 0),
                              (["--dry-run"], 0)):
            self.registrar.ctl(
                "import", "-", "--format", "csv", "--sync", "command", *words,
                input=f"number,ocn\n{self.prefix}1*,A\n", expect=status)
        self.expect("1000=A")

    def test_a_row_that_leaves_ages_and_can_come_back(self):
        self.sync("1*,A 2*,A 3*,,test")
        for block in "1*", "2*":
            self.edit(block, {"properties": {"cnam": "X", **ROUTE["properties"]}})
        self.sync("4*,B")
        self.expect("1000=aging 2000=aging 3000=available")
        self.sync("1*,A 2*,B 4*,B")
        self.assertIn("uri", self.show("1000"))
        self.assertEqual(self.show("2000")["properties"], {})
        self.expect("2000=B")

    def test_a_row_around_ends_the_aging(self):
        self.sync("11*,A")
        self.sync("")
        self.sync("1*,B")
        self.expect("1100=B")

    def test_a_block_in_use_is_kept(self):
        self.sync("1*,A 2*,A 3*,A 4*,A")
        self.edit("1000", ROUTE)
        self.edit("2000", {"subscriber": {"zip": "07605"}})
        self.edit("3000", ROUTE)
        self.port("4000", "B")
        self.assertEqual(self.sync("3*,,test 4*,,test")["refused"], 3)
        self.assertEqual(self.differences(),
                         [("1*", "kept"), ("2*", "kept"), ("3*", "kept")])
        self.expect("1001=A 2001=A 3001=A 4000=B 4001=reserved")

    def test_own_numbers_follow_their_row_and_ported_ones_stay(self):
        self.sync("1*,A 21*,A 3*,A")
        for digits in "1000", "2100", "3000", "3100":
            self.edit(digits, ROUTE)
        self.port("1001", "C")
        self.sync("1002,A", name="other")
        self.sync("1*,B 2*,B 3*,B 31*,A")
        self.expect("1000=B 1001=C 1002=A 2100=B 3000=B 3100=A")
        self.assertNotIn("uri", self.show("1000"))
        self.assertIn("uri", self.show("3100"))
        self.assertFalse(self.show("1*").get("ported"))

    def test_a_split_copies_values_and_a_join_keeps_them(self):
        self.sync("1*,A,,OLD 21*,A,,OLD 22*,A,,OLD")
        self.edit("1*", ROUTE)
        self.edit("21*", ROUTE)
        self.sync("1000..1100,A 1101..1999,B 2*,A,,NEW")
        for digits, cnam in ("1000", "OLD"), ("1100", "OLD"), ("2100", "NEW"):
            self.assertEqual(self.show(digits)["properties"],
                             {"cnam": cnam, **ROUTE["properties"]})
        self.assertNotIn("uri", self.show("1101"))
        self.assertFalse({"1*", "22*"} & set(self.stored()))

    def test_a_join_replaces_only_what_its_own_row_sets(self):
        columns = "location,route,lrn"
        mail = ['10 10 "u" "E2U+email:mailto" "!^.*$!mailto:a@a.example!" .']
        self.sync("11*,A 1200..1201,A,Town 21*,A 31*,A,,,+12015550001", columns=columns)
        self.edit("11*", ROUTE)
        self.edit("1200", {"subscriber": {"location": "Main St"}})
        self.edit("21*", {"properties": {"naptr": mail, **ROUTE["properties"]}})
        self.edit("31*", ROUTE)
        self.sync("1*,A,Town 2*,A,,sip:x@b.example 3*,A,,,+12015550002", columns=columns)
        self.assertIn("uri", self.show("1100"))
        self.assertEqual(self.show("1200")["subscriber"], {"location": "Main St"})
        self.assertNotIn("1201", self.stored())
        self.assertEqual(self.show("2100")["properties"],
                         {"naptr": mail, "route": "sip:x@b.example"})
        self.assertEqual(self.show("3100")["properties"],
                         {"lrn": "+12015550002", **ROUTE["properties"]})

    def test_a_part_keeps_its_route_inside_another_carriers_new_row(self):
        self.sync("1*,A")
        self.edit("1*", ROUTE)
        self.sync("1*,A 10*,B 100*,A")
        self.assertIn("uri", self.show("1000"))

    def test_a_block_stays_around_one_that_is_kept(self):
        self.sync("1*,A 10*,A 2*,A 20*,A")
        self.edit("1*", ROUTE)
        self.edit("1000", {"subscriber": {"zip": "07605"}})
        self.sync("")
        self.assertIn("uri", self.show("1000"))
        self.expect("2000=aging 2100=aging")

    def test_a_number_in_use_is_not_reserved(self):
        self.sync("1*,A")
        self.edit("1*", ROUTE)
        self.edit("1000", {"properties": {"cnam": "X"}})
        self.sync("1000,,test 1001..1999,A")
        self.assertIn(("1000", "kept"), self.differences())
        self.assertIn("uri", self.show("1000"))

    def test_undo_takes_back_blocks_with_values_unless_they_are_in_use(self):
        self.sync("11*,A")
        for is_in_use in False, True:
            result = self.sync(f"1*,A,Town {2 + is_in_use}*,A,,sip:x@a.example",
                               columns="location,route")
            if is_in_use:
                self.edit("3000", {"properties": {"cnam": "X"}})
            lines = self.boss.ok("POST", "/v1/undo",
                                 {"action_id": result["action_id"]})
            self.assertEqual(lines[-1]["ok"], not is_in_use, lines)
            self.expect("1100=A 2000=aging")
        self.assertIn("uri", self.show("3000"))

    def test_the_row_of_a_ported_number_is_its_donor(self):
        self.sync("0001,A 1*,A 2*,A")
        for digits in "0001", "1000", "2*":
            self.port(digits, "C")
        rows = "0001,B 1000,B 20*,B"
        self.sync(rows)
        self.expect("0001=C 1000=C 2000=C 1001=aging")
        self.sync(rows, "&dry_run=true")
        self.assertEqual(self.differences(), [])
        for _ in range(2):
            self.send("0001,delete,C 1000,delete,C", "take_over=true",
                      "number,action,ocn")
            self.expect("0001=B 1000=B")

    def test_two_lists_side_by_side(self):
        plan = "0001,A 1*,A"
        self.sync(plan)
        self.sync("0001,B 1000,B", name="ports")
        self.assertEqual(self.differences(), [("0001", "kept")])
        self.sync("0001,B 1000,B 1001,B", "&take_over=true", "ports")
        self.assertEqual(self.sync(plan)["unchanged"], 2)
        self.port("1001", "C")
        self.sync("", name="ports")
        self.expect("0001=A 1000=A 1001=C")
        self.sync("1*,A")
        self.expect("0001=aging")

    def test_a_damaged_file_removes_nothing(self):
        rows = [f"{i}*,A" for i in range(10)]
        self.sync(" ".join(rows))
        self.sync(" ".join(rows[:8]), "", ok=False)
        self.sync(" ".join(rows[:9]) + " 9x,A", "&keep_going=true", ok=False)
        self.sync(f"1*,A,,{'x' * 65}", ok=False)
        self.assertFalse(self.boss.ok(
            "POST", f"/v1/imports?sync=plan{self.prefix}&force=true&keep_going=true",
            f"number,ocn\n{self.prefix}1*,A", CSV)[-1]["ok"])
        self.assertEqual(len(self.stored()), 10)
        self.assertEqual(self.sync(" ".join(rows[:9]), "")["removed"], 1)

    def test_only_the_authority_syncs(self):
        self.assertEqual(self.a.call("POST", "/v1/imports?sync=x", "number\n",
                                     CSV).status, 403)

    def test_an_old_delete_spares_a_number_that_has_come_home(self):
        self.sync("1*,A")
        self.edit("1000", ROUTE)
        self.send("1000,delete,C", "take_over=true", "number,action,ocn")
        self.assertIn("uri", self.show("1000"))

    def test_a_failing_delete_stops_a_plain_import(self):
        """Only the file itself puts the block into use."""
        self.send("1*,A,X", "", "number,ocn,cnam")
        self.assertFalse(self.send("1*,,delete 1000,A 2*,A", "",
                                   "number,ocn,action")["ok"])
        self.assertEqual(self.stored(), ["1*"])

    @bed.slow
    def test_a_second_run_finishes_an_interrupted_sync(self):
        """1,000 blocks are split. The registrar dies when the first part is in."""
        self.sync(" ".join(f"{i:03}*,A" for i in range(1000)))
        self.edit("999*", ROUTE)
        rows = " ".join(f"{i:03}0..{i:03}4,A {i:03}5..{i:03}9,B" for i in range(1000))
        with concurrent.futures.ThreadPoolExecutor() as pool:
            pool.submit(self.sync, rows)
            bed.until("the first part", lambda: self.holder("0005") == "B")
            self.registrar.kill()
        self.registrar.start()
        self.assertIn("uri", self.show("9990"))
        self.sync(rows)
        self.assertIn("uri", self.show("9990"))
        self.expect("9990=A 9995=B")
        self.assertNotIn("000*", self.stored())

    def test_random_files(self):
        """Whatever came before, the holders are those of the last file and of
        the ports. An undo restores the earlier ones."""
        def check(ranges, ported):
            for n in {*range(0, 300, 23), *ported, *(
                    end for one in ranges for end in one[:2])}:
                ocn = next((ocn for first, last, ocn in ranges
                            if first <= n <= last), None)
                self.assertIn(self.holder(f"{n:04}"),
                              ["C"] if n in ported else [ocn] if ocn else
                              ["aging", "available"], (seed, n, ranges))

        for seed in range(100 if bed.Options.is_long else 4):
            self.setUp()
            dice, before, ported = random.Random(seed), [], set()
            for _ in range(6):
                cuts = sorted({0, 300, *(
                    dice.randrange(0, 300, dice.choice((1, 10, 100)))
                    for _ in range(4))})
                ranges = [(first, end - 1, dice.choice(("A", "A", "B", "reserved")))
                          for first, end in zip(cuts, cuts[1:])
                          if dice.random() < 0.8]
                rows = " ".join(f"{first:04}..{last:04},{ocn}" for first, last, ocn
                                in ranges).replace("reserved", ",test")
                result = self.sync(rows)
                check(ranges, ported)
                self.sync(rows, "&dry_run=true")
                self.assertEqual([one for one in self.differences()
                                  if one[1] != "kept"], [], seed)
                if result["slot"] and dice.random() < 0.3:
                    undone = self.boss.ok("POST", "/v1/undo",
                                          {"action_id": result["action_id"]})
                    self.assertEqual(undone[-1]["refused"], 0, undone)
                    check(before, ported)
                    continue
                before, n = ranges, dice.randrange(300)
                if self.holder(f"{n:04}") in ("A", "B"):
                    self.port(f"{n:04}", "C")
                    ported.add(n)
