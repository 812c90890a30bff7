"""A table gives the same result however it was saved, or else a message that names the cause."""

import csv
import io
import itertools
import pathlib
import random
import re
import unittest

from fixtures import api, fixture, saved_forms, update_fixture

HEADINGS = ["number", "ocn", "line_type", "route", "zip", "assignee", "x-site_id", "note"]
NAMES = ["Ann Lee", "Jürgen Roth", 'Hotel "Post" Ltd', "Lee; Ann", "Lee, Bo", "'t Hooft", ""]
FOREIGN = ["Łukasz Żółć", "Иван Петров", "山田 太郎", "Zoë"]


class Files(unittest.TestCase):
    prefixes = itertools.count(12012000)

    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar()
        cls.registrar.init("--country", "US")
        cls.registrar.start()
        cls.addClassCleanup(cls.registrar.stop)
        cls.boss = api.operator(cls.registrar)
        for ocn, name in ("0822", "Northern Cable"), ("567B", "Twin"), ("568", "Other"):
            cls.registrar.ctl("carrier", "add", ocn, f"name={name}")
        # The API refuses a name that is taken.
        twin = update_fixture.message(update_fixture.authority(cls.registrar))
        twin.add("568._ocn", 300, "TXT", "name=Twin")
        assert update_fixture.send(cls.registrar.address, twin).rcode == "NOERROR"

    def setUp(self):
        self.prefix = f"+{next(self.prefixes)}"

    def file(self, data, suffix=".csv"):
        path = pathlib.Path(self.registrar.directory, "file" + suffix)
        text = re.sub(r"N(?=00)", self.prefix, data) if isinstance(data, str) else None
        path.write_bytes(data if text is None else text.encode())
        return str(path)

    def load(self, data, *words, expect=0, suffix=".csv"):
        """Import a file, in whose text N stands for the test's prefix. Return what was said."""
        done = self.registrar.ctl("import", self.file(data, suffix), *words, expect=expect)
        return done.stdout + done.stderr

    def show(self, digits):
        return self.boss.get(f"/v1/numbers/{self.prefix}{digits}")

    def words(self, saved):
        path = self.file(saved.data, saved.suffix)
        return [path, *(["--encoding", saved.encoding] if saved.encoding else [])]

    def table(self, rng):
        self.prefix = f"+{next(self.prefixes)}"
        names = NAMES + [rng.choice(FOREIGN)]
        return [
            [
                f"{self.prefix}{i:03}",
                rng.choice(["0822", "567B"]),
                rng.choice(["mobile", "toll-free", ""]),
                rng.choice(["sip:{number}@sbc.example", "none", ""]),
                rng.choice(["07307", "SW1A 1AA", ""]),
                rng.choice(names),
                rng.choice(["17", "007", ""]),
                rng.choice(names),
            ]
            for i in range(6)
        ]

    def check(self, saved, rows):
        """The import stores exactly these rows, and a look-up finds exactly their numbers."""
        self.registrar.ctl("import", *self.words(saved))
        items = self.boss.get(f"/v1/numbers?prefix={self.prefix[1:]}")["items"]
        stored = [
            [one["carrier"]["ocn"] if name == "ocn" else one.get(name, "") for name in HEADINGS]
            for one in items
        ]
        self.assertEqual(stored, rows, saved.traits)
        found = self.registrar.ctl("show", "--list", *self.words(saved)).stdout
        numbers = [row["number"] for row in csv.DictReader(io.StringIO(found))]
        self.assertEqual(numbers, [row[0] for row in rows], saved.traits)

    @fixture.slow
    def test_a_random_table_gives_the_same_rows_in_every_form(self):
        rng = random.Random(1)
        for name, form in saved_forms.FORMS.items():
            with self.subTest(name):
                # Some names do not fit some code pages.
                rows, saved = next(
                    (rows, saved)
                    for rows in map(self.table, itertools.repeat(rng, 500))
                    if (saved := form(HEADINGS, rows))
                )
                self.check(saved, rows)

    @fixture.slow
    def test_the_forms_combine(self):
        for seed in fixture.seeds(8, 500):
            with self.subTest(seed=seed):
                rng = random.Random(seed)
                rows = self.table(rng)
                self.check(saved_forms.combined(rng, HEADINGS, rows), rows)

    def test_sheets_syncs_and_the_preview_read_alike(self):
        text = "Our list\r;\r Number ; OCN ;Caller name\r N001 ;  567b\r"
        self.assertIn("skipped 1 line above", self.load(text, "--sync", "list"))
        self.assertEqual(self.show("001")["carrier"]["ocn"], "567B")
        self.assertIn(
            f"+ {self.prefix}002",
            self.load(text.replace("001", "002").replace("567b", "s"), "--sheet"),
        )
        sample = self.boss.ok(
            "POST",
            "/v1/imports/columns",
            "Title\n\nPhone;Who\n2015550100;Ann\n",
            {"Content-Type": "text/csv"},
        )
        self.assertEqual([one["heading"] for one in sample["columns"]], ["Phone", "Who"])
        self.assertEqual(sample["heading_line"], 3)
        self.assertEqual([one["line"] for one in sample["first_lines"]], [1, 3, 4])

    def test_no_encoding_is_guessed_and_a_damaged_file_changes_nothing(self):
        start = f"number,ocn,assignee\n{self.prefix}001,0822,Ann\n{self.prefix}002,0822,"
        data = (start + "Michał\n").encode("windows-1250")
        for words in [], ["--keep-going"], ["--encoding", "ascii"]:
            self.assertRegex(self.load(data, *words, expect=1), r":3:\d+: .*use --encoding")
        self.assertIn("--encoding", self.load(start.encode("utf-16le"), expect=1))
        self.assertIn("'klingon'", self.load(data, "--encoding", "klingon", expect=1))
        self.assertEqual(self.show("001")["status"], "unallocated")
        self.load(data, "--encoding", "windows-1250")
        self.assertEqual(self.show("002")["assignee"], "Michał")

    def test_the_first_start_passes_its_options_on(self):
        other = fixture.Registrar()
        other.init()
        data = "number,assignee,since\n+12015550100,Michał,03/04/2021\n".encode("windows-1250")
        words = "--import", self.file(data), "--encoding", "windows-1250", "--dates=dmy"
        command = [fixture.program("e164d"), "--config", other.config, *words]
        child = fixture.spawn(command, other.log)
        self.addCleanup(fixture.stop, child)
        other.ctl("wait")
        self.assertEqual(other.show("+12015550100")["assignee"], "Michał")

    def test_a_byte_order_mark_wins_over_a_jobs_option(self):
        self.load("\ufeffnumber,ocn,assignee\nN001,0822,Michał\n", "--encoding", "windows-1252")
        self.assertEqual(self.show("001")["assignee"], "Michał")

    def test_characters_survive_the_ends_of_buffers(self):
        note = "山" * 60
        rows = "".join(f"{self.prefix}{i:03},0822,{note},{'田' * 333}\r\n" for i in range(999))
        for codec in "utf-8", "utf-16", "cp932":
            data = ("number,ocn,note,#\r\n" + rows).encode(codec)
            said = self.load(data, "--encoding", codec)
            self.assertRegex(said, "999 added" if codec == "utf-8" else "999 unchanged")

    def test_a_number_above_the_headings_is_not_skipped(self):
        said = self.load("N001,0822\nnumber,ocn\nN002,0822\n", expect=1)
        self.assertIn(":1:1: a telephone number stands above the headings", said)
        for above in "0822,N001", "N001;0822", "Invoice 7,N001":
            self.assertIn("above the headings", self.load(f"{above}\nocn,number\n", expect=1))
        self.load("number,ocn\nN002,0822\nTotal,1\n", expect=1)
        self.assertEqual(self.show("002")["status"], "unallocated")
        self.assertIn("1 added", self.load("Invoice,20270104\nnumber,ocn\nN002,0822\n"))

    def test_other_headings_are_found_below_a_title(self):
        text = "Billing, 2027-03-01\nPhone no.;Plan\nN001;Gold\n"
        self.assertIn(":2:1: unknown columns 'Phone no.'", self.load(text, expect=1))
        for rule in "phone no=number", "1=number":
            self.load(text, "--ocn", "0822", "--column", rule, "--column", "*=ignore")
        self.assertEqual(self.show("001")["carrier"]["ocn"], "0822")

    def test_each_column_reads_its_spellings(self):
        arabic = "".join(chr(0x660 + int(digit)) for digit in self.prefix[1:] + "002")
        self.load(
            "number,ocn,line_type,route,action\n"
            "N001,northern cable,Toll Free,nOnE,Set\n"
            f"＋{arabic},'567b,VoIP\n"
        )
        first, second = self.show("001"), self.show("002")
        self.assertEqual(
            [
                (one["carrier"]["ocn"], one["line_type"], one.get("route"))
                for one in (first, second)
            ],
            [("0822", "toll-free", "none"), ("567B", "voip", None)],
        )
        self.assertIn("several carriers", self.load("number,ocn\nN003,Twin\n", expect=1))

    def test_a_doubtful_date_needs_the_order(self):
        text = "number,ocn,since\nN001,0822,03/04/2021\n"
        self.assertIn("use --dates", self.load(text, expect=1))
        self.load(text, "--dates", "dmy")
        past = self.registrar.ctl(
            "show", self.prefix + "001", "--at", "2025-01-01T00:00Z", "--json"
        )
        self.assertIn("2021-04-03", past.stdout)

    def test_a_lost_zero_makes_no_carrier(self):
        for head, row in ("ocn,carrier", "822,northern"), ("from,ocn", "822,568"), ("ocn", "0568"):
            for words in [], ["--force"], ["--sync", "zeros"]:
                said = self.load(f"number,{head}\nN001,{row}\n", *words, expect=1)
                self.assertRegex(said, r"code 0?(822|568) differs from 0?\1 only by leading zeros")
        self.assertIn("leading zeros", self.load("number,ocn\nN001,0177\nN002,177\n", expect=1))

    def test_an_export_with_unclean_values_changes_nothing(self):
        number, values = self.prefix + "001", {"assignee": " Zoe\u0308 ", "x-site": "north\xa0"}
        self.registrar.ctl("carrier", "add", "CLEAN")
        self.boss.ok("POST", "/v1/numbers", {"numbers": [number], "carrier": "CLEAN", **values})
        export = self.registrar.ctl("export", "--ocn", "CLEAN").stdout.encode()
        self.assertIn("1 unchanged", self.load(export))
        self.assertIn("No changes", self.load(export, "--sheet"))
        self.assertEqual({name: self.show("001")[name] for name in values}, values)

    def test_a_zone_named_as_text_is_told_the_option(self):
        zone = "$ORIGIN e164.example.\nns9 300 A 192.0.2.9\n"
        self.assertIn("add --format zone", self.load(zone.encode(), expect=1, suffix=".txt"))
        self.load(zone.encode("utf-16"), "--format", "zone", suffix=".txt")

    def test_an_unclosed_quote_or_an_endless_line_ends_the_reading(self):
        rows = "N002,0822,\n" * 20000
        said = self.load(f'number,ocn,note\nN001,0822,"open\n{rows}', "--keep-going", expect=1)
        self.assertRegex(said, r":2:\d+: the closing quote is missing")
        self.assertIn("longer than 64 KiB", self.load("number\n" + "," * 999999, expect=1))
        said = self.registrar.ctl("show", "--list", "/dev/zero", expect=2).stderr
        self.assertIn("/dev/zero:1: this is not text", said)

    def test_ditto_marks_swallow_no_rows(self):
        text = 'number,ocn,assignee\nN001,0822,Acme\nN002,0822,"\nN003,0822,"\n'
        said = self.load(text, expect=1)
        self.assertRegex(said, r":3:\d+: a lone quote")
        self.assertNotIn("--keep-going", said)
        self.load('number,ocn,note\nN001,0822,"first,\nsecond,"\n')

    def test_without_headings_the_number_shows_the_separator(self):
        rules = "--column", "1=number", "--column", "2=assignee"
        self.load("N001;Acme, Inc.\nN002;Bo\n", "--ocn", "0822", *rules)
        self.assertEqual(self.show("001")["assignee"], "Acme, Inc.")

    def test_a_list_changes_only_the_numbers_that_it_names(self):
        self.load("number,ocn\n" + "".join(f"N00{i},0822\n" for i in range(1, 7)))
        for text, error in (
            ("N001,N003\n", ":1: '+"),
            ("Phone\tTo\n\nN001\t3\n", ":3: '3' could be the end of a range"),
            ("number;last\nN001;N003\n", ":2: '+"),
            ("number,name\n,Ann\n", ":2: the line has no number"),
            ("number\n\nN001\nN00x\n", ":4: "),
        ):
            done = self.registrar.ctl("set", "--list", self.file(text), "cnam=X", expect=2)
            self.assertIn(error, done.stderr)
        for text in (
            'Phone;Who\n# a remark\n"N001";Ann\n',
            "who,number,lrn\nAnn,N002,+12015550000\n",
            "number,number_last\nN004,N005\n",
        ):
            self.registrar.ctl("set", "--list", self.file(text), "cnam=X")
        changed = [i for i in range(1, 7) if self.show(f"00{i}").get("cnam")]
        self.assertEqual(changed, [1, 2, 4, 5])

    def test_port_codes_may_be_a_column(self):
        self.load("number,ocn\nN001,0822\nN002,0822\nN003,0822\n")
        key = self.registrar.ctl("key", "add", "k", "--role", "carrier", "--ocn", "568").stdout
        path = pathlib.Path(self.registrar.directory, "gainer.key")
        path.touch(0o600)
        path.write_text("\ufeff" + key.replace("\n", "\r\n"))
        for digits, form in (
            ("001", "{} {}\n"),
            ("002", "{};{}\r"),
            ("003", "code,number\n{1},{0}\n"),
        ):
            body = {"numbers": [self.prefix + digits], "for": "568"}
            code = self.boss.ok("POST", "/v1/port-codes", body)["code"]
            text = form.format(self.prefix + digits, code).encode()
            self.registrar.remote(str(path), "port", "--list", self.file(text), "route=none")
            self.assertEqual(self.show(digits)["carrier"]["ocn"], "568")

    def test_a_pin_file_is_trimmed(self):
        self.registrar.hurry_hasher()
        self.load("number,ocn\nN001,0822\n")
        path = self.file("\ufeff tulip-49382177 \r\n", ".pin")
        self.registrar.ctl("set", self.prefix + "001", "--new-pin-file", path)
        body = {"number": self.prefix + "001", "pin": "tulip-49382177"}
        api.Client(self.registrar).ok("POST", "/v1/login", body)
