"""import --sheet makes the registry follow a carrier's own spreadsheet (doc/reference/sheets.md)."""

import csv
import io
import os
import pty
import random
import re
import subprocess
import unittest

import dns.message

from fixtures import api, fixture, wire


class Registry(unittest.TestCase):
    """Each test has an empty registry."""

    country = "US"

    def setUp(self):
        self.registrar = fixture.Registrar()
        self.registrar.init("--country", self.country)
        self.registrar.start()
        self.addCleanup(self.registrar.stop)
        self.ctl = self.registrar.ctl
        self.path = os.path.join(self.registrar.directory, "numbers.csv")

    def load(self, text, *words, expect=0):
        """Import a text; all that e164ctl says."""
        with open(self.path, "w", newline="") as out:
            out.write(text)
        done = self.ctl("import", self.path, *words, expect=expect)
        return done.stdout + done.stderr

    def sheet(self, text, *words, expect=0):
        return self.load(text, "--sheet", *words, expect=expect)

    def undo(self, said):
        self.ctl("undo", re.search(r"undo (\w{24})", said)[1])

    def show(self, number):
        return api.operator(self.registrar).get(f"/v1/numbers/+{number}")

    def served(self, number):
        """(holder, host of the route, caller name) in DNS; "" for what is missing."""
        name = wire.owner_of(str(number), fixture.ZONE)
        text = "".join(
            str(rrset) for qtype in ("TXT", "NAPTR")
            for rrset in dns.message.from_wire(
                wire.ask_udp(self.registrar.address, wire.query(name, qtype))).answer)
        return tuple("".join(re.findall(pattern, text))
                     for pattern in (r"ocn=(\w+)", r"@([\w.]+)!", r"cnam=(\w+)"))


NOTHING = ("", "", "")


class Sheet(Registry):
    def test_a_number_that_joins_the_sheet_is_reported_in_words(self):
        text = "number,ocn\n2015550100,A\n"
        self.load(text)
        self.assertIn("0100: managed by the sheet from now on\n", self.sheet(text))

    def test_a_new_number_is_assigned_and_not_ported(self):
        said = self.sheet("number,route\n(201) 555-0100, <SIP:desk@a> \n+442079460123,")
        self.assertIn("0 warnings", said)
        shown = self.show(12015550100)
        self.assertEqual((shown["status"], shown["uri"]), ("assigned", "sip:desk@a"))
        self.assertFalse(shown.get("ported"))
        self.assertEqual(self.served(442079460123), ("LOCAL", "", ""))

    def test_an_emptied_cell_removes_its_value_and_a_missing_column_does_not(self):
        self.sheet("number,route,cnam,assignee\n2015550100,sip:x@a,ANN,Ann\n")
        said = self.sheet("number,cnam,assignee\n2015550100, ,\n")
        self.assertEqual(self.served(12015550100), ("LOCAL", "a", ""))
        self.assertIn('assignee: "Ann" -> none', said)

    def test_changes_by_hand_are_reverted_and_printed(self):
        text = "number,route\n2015550100..2015550101,sip:x@a\n"
        self.sheet(text)
        self.ctl("set", "2015550100", "route=sip:x@b")
        self.ctl("release", "2015550101")
        self.assertNotIn("sip:x@b", self.sheet(text + "oops,\n", expect=1))
        said = self.sheet(text)
        self.assertIn('+12015550100: changed; route: "sip:x@b" -> "sip:x@a"', said)
        self.assertIn("+12015550101: added", said)
        self.assertEqual(self.served(12015550101), ("LOCAL", "a", ""))

    def test_a_number_added_by_hand_joins_once_it_has_a_row(self):
        text = "number\n2015550100\n"
        self.sheet(text)
        self.ctl("allocate", "2015550101", "route=sip:x@a")
        self.sheet(text)
        self.assertEqual(self.served(12015550101), ("LOCAL", "a", ""))
        self.sheet(text + "2015550101\n")
        self.assertIn("+12015550101: removed", self.sheet(text))
        self.assertEqual(self.show(12015550101)["status"], "aging")

    def test_a_deleted_row_follows_its_block_even_after_an_edit(self):
        self.sheet("number,route\n2015560000,\n2015550100,sip:x@a\n+12015552*,sip:x@a\n")
        self.ctl("allocate", "+1201555*", "route=sip:x@block")
        self.ctl("set", "2015550100", "cnam=EDITED")
        self.sheet("number,route\n2015560000,\n", "--force")
        for number in 12015550100, 12015552000:
            self.assertEqual(self.served(number), ("LOCAL", "block", ""))

    def test_releasing_more_than_five_or_all_needs_force(self):
        self.sheet("number\n2015550100..2015550106\n")
        said = self.sheet("number\n2015550100\n", expect=1)
        self.assertEqual(said.count("it would be removed"), 6)
        self.assertEqual(self.served(12015550106)[0], "LOCAL")
        self.sheet("number\n2015550100..2015550101\n")
        self.sheet("number\n", expect=1)
        self.sheet("number\n2125550100\n", expect=1)
        self.undo(self.sheet("number\n2125550100\n", "--force"))
        self.sheet("number\n2015550100..2015550101\n", "--dry-run")

    def test_a_terminal_is_asked_to_confirm(self):
        self.sheet("number\n2015550100\n")
        self.sheet("number\n2015550101\n", expect=1)
        for answer, code, holder in (b"\n", 1, "LOCAL"), (b"y\n", 0, ""):
            ours, theirs = pty.openpty()
            self.addCleanup(os.close, ours)
            self.addCleanup(os.close, theirs)
            os.write(ours, answer)
            done = subprocess.run(
                [fixture.program("e164ctl"), "--config", self.registrar.config, "import",
                 "--sheet", self.path], stdin=theirs, stdout=theirs, stderr=theirs,
                timeout=fixture.PATIENCE, check=False)
            self.assertEqual((done.returncode, self.served(12015550100)[0]), (code, holder))

    def test_each_carrier_has_its_own_sheet(self):
        self.sheet("number,ocn\n2015550100,A\n")
        self.sheet("number\n2015550200\n", "--ocn", "B")
        self.assertEqual(self.served(12015550100)[0], "A")
        self.assertIn("--ocn", self.sheet("number\n2015550100\n", expect=1))
        self.sheet("number,ocn\n2015550100,A\n2015550201,B\n", expect=1)
        self.load("number,ocn\n2015550101,A\n", "--sync", "sheet-a", expect=1)
        key = self.ctl("key", "add", "a", "--role", "carrier", "--ocn", "A").stdout
        self.assertEqual(api.Client(self.registrar, key).refusal(
            "POST", "/v1/imports?sheet=true", "number\n", {"Content-Type": "text/csv"})[0], 403)

    def test_a_sheet_takes_no_number_from_anybody(self):
        self.sheet("number\n2015550100..2015550101\n", "--ocn", "A")
        self.sheet("number\n+1201556*\n", "--ocn", "B")
        self.load("number,ocn,from\n2015550100,B,A\n2015550101,B,A\n")
        self.ctl("release", "2015550101")
        self.load("number,reserved\n+1201557*,drama\n")
        for number in 12015550100, 12015550101, 12015560000, 12015570000:
            before = self.show(number)
            self.assertIn("it stays", self.sheet(
                f"number,route\n{number},sip:x@a\n", "--ocn", "A", "--force", expect=1))
            self.assertEqual(self.show(number), before)

    def test_a_subscribers_pin_neither_ends_nor_returns_unnoticed(self):
        block = "number\n+1201555*\n"
        self.sheet(block + "2015550100\n+493023125102\n")
        for number in "2015550100", "+493023125102":
            self.ctl("set", number, "--new-pin")
        self.assertIn("subscriber's PIN", self.sheet(block + "+4930231251022\n", expect=1))
        for _ in range(2):
            self.sheet(block + "+493023125102\n")
            self.assertEqual(self.show(12015550100)["status"], "aging")
        self.assertIn("[old-subscriber]", self.sheet(block + "2015550100\n"))
        self.assertTrue(self.show(12015550100)["has_pin"])

    def test_a_digit_too_many_is_undone(self):
        self.sheet("number\n+493023125102\n")
        self.undo(self.sheet("number\n+4930231251022\n", "--force"))
        self.assertEqual(self.served(493023125102)[0], "LOCAL")

    def test_an_undo_gives_a_number_the_route_of_its_old_block(self):
        self.sheet("number,route\n+120155501*,sip:x@right\n2015550115,\n")
        self.undo(self.sheet("number,route\n+1201555011*,sip:x@wrong\n", "--force"))
        self.assertEqual(self.served(12015550115)[1], "right")

    def test_a_regulators_list_keeps_its_numbers(self):
        self.load("number,ocn\n2015550100,A\n2015550200,B\n", "--sync", "ports")
        self.assertIn("[other-list]", self.sheet("number,cnam\n2015550100,X\n", "--ocn", "A"))
        self.assertEqual(self.served(12015550100), ("A", "", "X"))
        self.load("number,ocn\n2015550100,B\n2015550200,B\n", "--sync", "ports")
        self.assertEqual(self.served(12015550100)[0], "B")

    def test_one_run_reports_every_kind_of_mistake_as_it_was_written(self):
        flood = "".join(f"+1212555{i:04},pbx{i}.example,,\n" for i in range(10000))
        said = self.sheet(
            "number,route,cnam,Customer\n201-555-013,bob@pbx.example,Zoë,\n"
            "2015550100,10.0.0.5:5060,,\n" + flood + "(201) 555-0100,,,\n2.01556E+09,,,\n"
            "201-555-0110 - 0119,,,\n", "--keep-going", expect=1)
        for text in ("'Customer'", "'201-555-013'", "try 'sip:bob@pbx.example'", "'Zoë'",
                     "try 'sip:{number}@10.0.0.5:5060'", "'(201) 555-0100'", "also in line 3",
                     "format the column as text", "FIRST..LAST", "more errors like"):
            self.assertTrue(text in said, text)

    def test_an_unknown_column_imports_nothing_even_with_keep_going(self):
        self.sheet("number,rout\n2015550100,sip:x@a\n", "--keep-going", expect=1)
        self.assertEqual(self.served(12015550100), NOTHING)


class Extensions(Registry):
    """No request removes or reinstates an extension without naming it."""

    country = "DE"
    OTHER = "number,route,digits\n089 7654321,sip:x@other,\n"
    MAIN = "030 23456,sip:x@main,9-12\n"
    FAX = "030 2345699,sip:x@fax,\n"

    def routes(self):
        return [self.served(number)[1] for number in (493023456, 49302345699)]

    def test_a_deleted_row_does_not_return_with_its_number(self):
        self.sheet(self.OTHER + self.MAIN + self.FAX)
        self.ctl("set", "+49302345688", "route=sip:x@desk")
        self.sheet(self.OTHER)
        said = self.sheet(self.OTHER + self.MAIN)
        self.assertEqual(self.routes(), ["main", "main"])
        self.assertEqual(re.findall(r"(\d+): this extension is reinstated", said), ["49302345688"])
        self.undo(said)
        self.ctl("reinstate", "+493023456")
        self.assertEqual(self.routes(), ["main", "fax"])

    def test_a_number_stays_while_its_extension_has_a_row(self):
        self.sheet(self.OTHER + self.MAIN + self.FAX)
        for row in "", self.MAIN.replace("56", "57"):
            said = self.sheet(self.OTHER + row + self.FAX, expect=1)
            self.assertIn("its extension +49302345699", said)
            self.assertEqual(self.routes(), ["main", "fax"])

    def test_an_undo_restores_a_number_that_a_longer_or_shorter_one_has_replaced(self):
        self.sheet(self.OTHER + self.MAIN)
        self.ctl("set", "+49302345699", "route=sip:x@fax")
        for row in "030 234566,sip:x@typo,10-12\n", "030 2345,sip:x@typo,8-12\n", self.FAX:
            said = self.sheet(self.OTHER + row, *["--force"] * (row == self.FAX))
            self.assertEqual("+49302345699: this extension is removed" in said, row != self.FAX)
            self.undo(said)
            self.assertEqual(self.routes(), ["main", "fax"], row)


class LaterImports(Registry):
    """An ordinary import does not surprise later."""

    def test_a_grown_range_names_the_values_to_unset(self):
        for last, host in ("14", "old"), ("19", "old"), ("19", "new"):
            text = ("block_first,block_last,ocn,route\n"
                    f"+12015550110,+120155501{last},A,sip:x@{host}\n")
            said = self.load(text)
            self.assertEqual(said.count("[inner-block]") > 0, host == "new")
        while advised := re.findall(r"(\S+) lies inside .* unset its (\w+)", self.load(text)):
            for words in advised:
                self.ctl("unset", *words)
        self.assertEqual({self.served(12015550110 + i)[1] for i in range(10)}, {"new"})

    def test_a_sheet_names_the_numbers_that_do_not_follow_their_range(self):
        def warned():
            return re.findall(r"(\S+) lies inside", self.sheet(text))

        text = ("block_first,block_last,number,route\n"
                "2015550100,2015550199,,sip:x@a\n,,+1201556*,sip:x@a\n")
        self.sheet(text)
        for prefix in "+1201555", "+1201556":
            self.ctl("set", prefix + "0101", "route=sip:x@b")
            self.ctl("set", prefix + "0102", "cnam=X")
            self.ctl("release", prefix + "0103")
        self.assertEqual(warned(), ["+12015550101", "+12015550103"])
        text += ",,2015550101,sip:x@b\n,,2015550103,\n"
        self.assertEqual(warned(), [])

    def test_an_undone_import_leaves_nothing_to_the_next(self):
        self.undo(self.load("number,ocn,cnam,zip\n2015550100,A,X,1\n+1201556*,A,X,\n"))
        self.load("number,ocn,route\n2015550100,B,sip:x@b\n2015560000,B,sip:x@b\n")
        for number in 12015550100, 12015560000:
            self.assertEqual(self.served(number), ("B", "b", ""))
            self.assertFalse(self.show(number).get("subscriber"))

    def test_only_its_carrier_skips_the_aging_and_only_after_an_undo(self):
        self.ctl("pool", "open", "+1201")
        a, b = (api.Client(self.registrar, self.ctl(
            "key", "add", ocn, "--role", "carrier", "--ocn", ocn).stdout) for ocn in "AB")

        def load(client, values):
            return client.ok("POST", "/v1/imports", f"number,cnam,zip\n2015550100,{values}\n",
                             {"Content-Type": "text/csv"})[-1]
        a.ok("POST", "/v1/undo", {"action_id": load(a, "X,1")["action_id"]})
        self.assertFalse(load(b, ",")["ok"])
        self.assertTrue(load(a, ",")["ok"])
        self.assertEqual(self.served(12015550100), ("A", "", ""))
        self.assertFalse(self.show(12015550100).get("subscriber"))
        self.assertFalse(self.show(12015550100).get("ported"))
        self.ctl("release", "2015550100")
        self.assertFalse(load(a, ",")["ok"])
        self.load("number,ocn\n2015550100,A\n", expect=1)

    def test_a_number_that_outlasts_its_block_is_not_ported(self):
        self.sheet("number,block_first,block_last\n2015550100,,\n,2015550100,2015550109\n",
                   "--ocn", "A")
        self.sheet("number\n2015550100\n", "--force")
        self.assertFalse(self.show(12015550100)["ported"])

    def test_a_sole_carrier_is_never_asked_for_its_ocn(self):
        self.sheet("number\n2015550100\n", "--ocn", "A")
        self.ctl("allocate", "2015550101")
        self.load("number,cnam\n2015550102,X\n2015550103,\n")
        self.load("number\n2015550104\n", "--sync", "more")
        self.load("block_first,block_last,cnam\n2015550105,2015550106,X\n")
        self.ctl("key", "add", "own", "--role", "carrier")
        self.assertEqual({self.served(12015550100 + i)[0] for i in range(7)}, {"A"})
        self.sheet("number\n2015550200\n", "--ocn", "B")
        self.ctl("allocate", "2015550110", expect=1)
        self.load("number,cnam\n2015550110,X\n", expect=1)

    def test_a_block_needs_a_length_unless_its_country_has_only_one(self):
        text = "number,ocn\n+1201555*,A\n+447700900*,A\n"
        for words in (), ("--force",), ("--sync", "plan"), ("--sheet",):
            self.assertIn("column 'digits'", self.load(text, *words, expect=1))
        zone = ('*.5.5.5.1.0.2.1 60 TXT "ocn=A"\n*.7.7.4.4 60 TXT "ocn=A"\n'
                '*.9.4 60 TXT "cnam=NOBODY"\n')
        self.assertIn("pool close +4477 --digits N", self.load(zone, "--format", "zone", expect=1))
        self.assertEqual(self.served(12015550100), NOTHING)
        self.ctl("allocate", "+4477*", "--ocn", "A", "--force", expect=1)
        self.ctl("pool", "close", "+4477", "--digits", "12")
        self.load(zone, "--format", "zone")
        self.assertEqual(self.show(447700900123)["digits"], "12")


class RandomEdits(Registry):
    """A row is a dict of its `kind`, its `first` and `last` number, `host` and `cnam`. In Berlin,
    a number with a digit too few or too many is valid too, and overlaps the right one."""

    country = "DE"
    BASE = 493023125100

    def text_of(self, rows):
        def spell(number):
            rest = str(number)[4:]
            return self.random.choice(
                [f"030 {rest}", f"+49 (0)30/{rest}", f"'+4930{rest}", f"0049 30 {rest}"])
        out = io.StringIO()
        writer = csv.writer(out, delimiter=self.random.choice(",;"))
        writer.writerow(["number", "block_first", "block_last", "route", "cnam", "#notes"])
        for row in self.random.sample(rows, len(rows)):
            first, last = spell(row["first"]), spell(row["last"]).lstrip("'")
            names = {"number": [first, "", ""], "range": [f"{first}..{last}", "", ""],
                     "blocks": ["", first, last]}[row["kind"]]
            writer.writerow([*names, row["host"] and f"sip:x@{row['host']}", row["cnam"],
                             self.random.choice(["", 'a "note";\nline, two'])])
        return out.getvalue()

    def edit(self, rows):
        """Change the rows in one of the ways that people do."""
        choose = self.random.choice
        what = choose(["add", "add", "change", "empty", "mistype", "correct", "remove", "resize"])
        row = choose(rows) if rows else None
        if what == "add" or len(rows) < 2:
            kind = choose(["number", "number", "range", "blocks"])
            first = self.BASE + choose(range(130))
            rows.append({"kind": kind, "first": first, "host": choose("abc"), "cnam": "",
                         "last": first + (0 if kind == "number" else choose(range(1, 25)))})
        elif what == "change":
            row.update(host=choose("defg"), cnam=choose("XYZ"))
        elif what == "empty":
            row[choose(["host", "cnam"])] = ""
        elif what == "remove":
            rows.remove(row)
        elif what == "correct":
            for row in rows:
                if "right" in row:
                    row["first"] = row["last"] = row.pop("right")
        elif row["kind"] != "number":
            row["last"] = row["first"] + choose(range(1, 30))
        else:
            right = row.setdefault("right", row["first"])
            row["first"] = row["last"] = choose([right + 1, right // 10, right * 10])

    @staticmethod
    def wanted(rows):
        """{number: what DNS serves}, or None if rows collide."""
        blocks, numbers = {}, {}
        for row in rows:
            table = blocks if row["kind"] == "blocks" else numbers
            for number in range(row["first"], row["last"] + 1):
                if number in table:
                    return None
                table[number] = ("LOCAL", row["host"], row["cnam"])
        every = blocks | numbers
        if any(number // 10 in every or number // 100 in every for number in every):
            return None
        return blocks | {
            number: tuple(a or b for a, b in zip(own, blocks.get(number, NOTHING)))
            for number, own in numbers.items()}

    def story(self):
        rows, seen, n_imports = [], set(), 0
        while n_imports < 50:
            edited = [dict(row) for row in rows]
            for _ in range(self.random.randint(1, 3)):
                self.edit(edited)
            wanted = self.wanted(edited)
            if wanted is None:
                continue
            text = self.text_of(edited)
            if self.random.random() < 0.2:  # a mistake changes nothing
                self.sheet(text + text.splitlines()[0], "--force", expect=1)
            elif re.search("too (few|many) digits|too (short|long) for|numbers there have|[*] is in use",
                           said := self.sheet(text, "--force", expect=None)):
                # a block has caught the typing error
                self.assertTrue(any("right" in row for row in edited), said)
            else:
                self.assertIn(" 0 refused", said, (rows, edited))
                self.sheet(text, "--dry-run")
                n_imports += 1
                if "undo" in said and self.random.random() < 0.25:
                    self.undo(said)
                    seen |= set(wanted)
                else:
                    rows = edited
                self.assertNotIn("+", self.ctl("ported").stdout)
            wanted = self.wanted(rows)
            seen |= set(wanted)
            for number in seen:
                # a block's wildcard also answers for longer names
                if number in wanted or number // 10 not in wanted:
                    self.assertEqual(self.served(number), wanted.get(number, NOTHING),
                                     (number, rows, edited))

    @fixture.slow
    def test_dns_equals_the_sheet_after_each_of_fifty_edits(self):
        for seed in range(14 if fixture.Options.is_long else 3):
            with self.subTest(seed=seed):
                if seed > 0:
                    self.doCleanups()
                    self.setUp()
                self.random = random.Random(seed)
                self.story()
