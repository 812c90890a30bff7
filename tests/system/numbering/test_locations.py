"""Real localities as blocks without a holder, beside and inside real carrier
blocks: the order of the imports does not matter, and DNS says of each number
what the longest prefix says."""

import json
import os
import random
import unittest

from fixtures import fixture, numbers_fixture as numbers, wire

NAMES = 4000  # numbers asked
LOCATIONS = 285014
STEP = 1 if fixture.Options.is_long else 5  # one sampled location in so many is imported
SHOWN = "1201200", "1250672", "8613012"  # and those that tests name


def texts(answer):
    """The strings of the TXT records of a gist."""
    return {b"".join(wire.txt_strings(rdata)).decode() for _, _, _, rdata in answer[2]}


def sample_of_locations():
    """The text of a CSV file."""
    header, *rows = numbers.convert("locations").stdout.splitlines(keepends=True)
    assert len(rows) == LOCATIONS, len(rows)
    prefixes = (row.partition("*")[0].lstrip("'+") for row in rows)
    return header + "".join(
        row
        for i, (prefix, row) in enumerate(zip(prefixes, rows))
        if (i % STEP == 0 and numbers.is_sampled(prefix)) or prefix.startswith(SHOWN)
    )


@fixture.slow
class Locations(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.directory = fixture.scratch()
        cls.files = {}
        for form, text in (
            ("carriers", numbers.real_blocks_csv()),
            ("locations", sample_of_locations()),
        ):
            cls.files[form] = os.path.join(cls.directory, f"{form}.csv")
            with open(cls.files[form], "wb") as out:
                out.write(text.encode())
        cls.registrar = cls.import_in_order("carriers", "locations")

    @classmethod
    def tearDownClass(cls):
        cls.registrar.stop()

    @classmethod
    def import_in_order(cls, *forms):
        registrar = fixture.Registrar()
        registrar.init("--ns", "ns1=127.0.0.1")
        registrar.start()
        for form in forms:
            registrar.ctl("import", cls.files[form], timeout=600)
        return registrar

    @staticmethod
    def zone_text(registrar):
        """The export without its SOA: the serial counts slots."""
        path = registrar.export("zone", os.path.join(registrar.directory, "out.zone"))
        with open(path, encoding="utf-8", errors="surrogateescape") as text:
            return [line for line in text if " SOA " not in line]

    def ask(self, number):
        name = ".".join(reversed(number)) + "." + fixture.ZONE
        return wire.gist(wire.ask_udp(self.registrar.address, wire.query(name, "TXT")))

    def test_all_are_there(self):
        path = self.registrar.export("csv", os.path.join(self.directory, "out.csv"))
        with open(path, encoding="utf-8") as text:
            count = sum(row["locality"] != "" for row in fixture.csv_rows(text))
        with open(self.files["locations"], encoding="utf-8") as text:
            self.assertEqual(count, len(text.readlines()) - 1)
        # what export wrote is what is there: nothing to do for import
        before = self.registrar.status()["slot_applied"]
        self.registrar.ctl("import", path, timeout=600)
        self.assertEqual(self.registrar.status()["slot_applied"], before + 1)  # the barrier's

    def test_other_order_same_state(self):
        other = self.import_in_order("locations", "carriers")
        mine, theirs = self.zone_text(self.registrar), self.zone_text(other)
        other.stop()
        self.assertEqual(len(mine), len(theirs))
        self.assertTrue(mine == theirs, "the exports differ")
        derived = sum(line.endswith("; derived\n") for line in mine)
        self.assertGreater(derived, 100000 if fixture.Options.is_long else 2000)

    def test_show(self):
        shown = self.registrar.ctl("show", "1201200*").stdout
        self.assertIn("Jersey City, NJ", shown)
        shown = self.registrar.ctl("show", "12012005555").stdout
        self.assertIn("unallocated", shown)
        self.assertIn("Jersey City, NJ", shown)
        self.assertNotIn("Block", shown)  # a locality allocates nothing
        self.assertIn("Barrière, BC", self.registrar.ctl("show", "1250672*").stdout)

    def test_show_holder_is_of_the_block_further_out(self):
        """A locality inside a carrier's block takes nothing from the carrier:
        the answer has both."""
        shown = self.registrar.ctl("show", "8613012345678").stdout
        self.assertIn("+86130*", shown)
        self.assertIn("Chongqing", shown)
        self.assertRegex(shown, r"^.*China Unicom \(CHINAUNICOM\)")
        found = json.loads(self.registrar.ctl("show", "8613012345678", "--json").stdout)
        self.assertEqual(found["inherited"], ["locality"])
        self.assertEqual(
            texts(self.ask("8613012345678")),
            {"locality=Chongqing", f"ocn={found['carrier']['ocn']}"},
        )

    def test_answers_equal_model(self):
        """RCODE and records of numbers all over the world equal longest
        prefix, with what a block has from the one around it."""
        carriers = {}
        for line in self.zone_text(self.registrar):
            owner, _, rest = line.partition(" ")
            if "._ocn" in owner and '"name=' in line:
                carriers[self.unescape(line)] = owner.split(".")[0].upper()
        blocks = {}
        for prefix, name in numbers.real_blocks():
            blocks.setdefault(prefix, set()).add(f"ocn={carriers[name]}")
        with open(self.files["locations"], encoding="utf-8") as text:
            for line in text.readlines()[1:]:
                prefix, _, place = line.rstrip("\n").split(",", 2)
                place = place.strip('"').replace('""', '"')
                blocks.setdefault(prefix.strip("'+*"), set()).add(f"locality={place}")
        model = numbers.Model()
        export = self.registrar.ctl("export", "--format", "csv", timeout=600).stdout
        least = {
            row["number"][1:-1]: int(row["digits"].split("-")[0])
            for row in fixture.csv_rows(export.splitlines())
            if row["digits"]
        }
        for prefix, records in self.with_inherited(blocks).items():
            shortest = next(
                (least[prefix[:n]] for n in range(len(prefix), 0, -1) if prefix[:n] in least), 0
            )
            model.add_block(
                prefix,
                records,
                range(shortest, 16),
                any(record.startswith("ocn=") for record in blocks[prefix]),
            )
        rng = random.Random(24)
        prefixes = sorted(blocks)
        asked = []
        for _ in range(NAMES):
            number = rng.choice(prefixes)
            number += "".join(
                rng.choice("0123456789") for _ in range(rng.randrange(0, 16 - len(number)))
            )
            asked.append(number[: rng.randrange(max(1, len(number) - 4), len(number) + 1)])
        answers = wire.ask_many(
            self.registrar.address,
            [wire.query(".".join(reversed(n)) + "." + fixture.ZONE, "TXT") for n in asked],
        )
        wrong = []
        for number, answer in zip(asked, answers):
            answer = wire.gist(answer)
            rcode, records = model.expect(number)
            if (answer[0], texts(answer)) != (rcode, set(records)):
                wrong.append(f"{number}: {answer[0]} {texts(answer)}, model " f"{rcode} {records}")
        self.assertEqual(wrong, [], f"{len(wrong)} of {NAMES}")

    @staticmethod
    def with_inherited(blocks):
        """A block in a block of the same holder also has that one's records
        in categories in which it has none. A block without an OCN is its
        surroundings' holder's."""
        found, holders = {}, {}
        for prefix in sorted(blocks, key=len):
            own = {text.partition("=")[0]: text for text in blocks[prefix]}
            around = next(
                (prefix[:n] for n in range(len(prefix) - 1, 0, -1) if prefix[:n] in found), None
            )
            above = holders.get(around)
            holders[prefix] = own.get("ocn", above)
            if around is not None and holders[prefix] == above:
                own = {**found[around], **own}
            found[prefix] = own
        return {prefix: set(own.values()) for prefix, own in found.items()}

    @staticmethod
    def unescape(line):
        from numbering import test_blocks

        return test_blocks.unescape(line.split('"name=', 1)[1].rsplit('"', 1)[0])
