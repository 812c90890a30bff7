"""Made-up numbers and real blocks, and what DNS must say about them."""

import os
import random

import bed
import wire

CSV_HEADER = "number,ocn,route,lrn,cnam,otc,assignee,zip,location\n"


def convert(*words, expect=0):
    """Run e164-plan; the finished process."""
    script = os.path.join(bed.Options.top, "contrib", "e164-plan")
    return bed.run([script, *words], expect=expect, encoding="utf-8")


def real_blocks_csv():
    """The blocks of Debian's python3-phonenumbers, as a file to import."""
    return convert("carriers").stdout


def real_blocks():
    """[(prefix, carrier name)] of the same."""
    return [(row["number"].rstrip("*"), row["carrier"])
            for row in bed.csv_rows(real_blocks_csv().splitlines())]


def csv_row(number, ocn, sip="", lrn="", cnam="", otc="", assignee="",
            postcode="", location=""):
    return ",".join((number, ocn, sip, lrn, cnam, otc, assignee, postcode,
                     location)) + "\n"


def rows_of(path):
    """{number: the other fields of CSV_HEADER} of a file or an export."""
    names = CSV_HEADER.strip().split(",")[1:]
    with open(path, newline="", encoding="utf-8") as text:
        return {row["number"]: tuple(row[name] for name in names)
                for row in bed.csv_rows(text)}


def generate(count, seed):
    """count different numbers, as CSV rows, in random order; blocks of a
    thousand of few carriers, as numbers are given out."""
    rng = random.Random(seed)
    rows = []
    seen = set()
    while len(rows) < count:
        block = f"1{rng.randrange(200, 1000)}{rng.randrange(200, 1000)}" \
                f"{rng.randrange(10)}"
        if block in seen:
            continue
        seen.add(block)
        ocn = f"{1000 + int(3000 * rng.random() ** 3)}"
        for suffix in rng.sample(range(1000), min(count - len(rows),
                                                  rng.randrange(200, 1000))):
            number = f"{block}{suffix:03d}"
            rows.append(csv_row(
                number, ocn, f"sip:+{number}@sip.carrier{ocn}.example",
                f"1{200 + int(ocn) % 800}555{ocn}",
                f"CALLER {rng.randrange(20000)}", ocn))
    rng.shuffle(rows)
    return rows


class Model:
    """Longest prefix, by hand and on purpose in another way than the program
    does it: which records does a name have? Names are tuples of labels below
    the zone, from the top; records are what the caller put in."""

    def __init__(self):
        self.blocks = {}
        self.lengths = {}
        self.owned = {}
        self.inner = {()}  # names that exist because something is below them

    def add_block(self, prefix, records, lengths=range(16)):
        labels = tuple(prefix)
        self.lengths[labels] = lengths
        self.blocks[labels] = records
        for i in range(len(labels) + 1):
            self.inner.add(labels[:i])

    def add_number(self, number, records):
        labels = tuple(number)
        self.owned[labels] = records
        for i in range(len(labels)):
            self.inner.add(labels[:i])

    def _below(self, labels):
        """(records or None, lengths) of the names below one: those of its
        innermost block, or of a number in it that can have extensions."""
        records, lengths = None, ()
        for i in range(1, len(labels) + 1):
            if labels[:i] in self.blocks:
                records, lengths = self.blocks[labels[:i]], self.lengths[labels[:i]]
            elif labels[:i] in self.owned:
                records = self.owned[labels[:i]] if i + 1 in lengths else None
        return records, lengths

    def expect(self, labels):
        """(rcode, records or {})"""
        labels = tuple(labels)
        if labels in self.owned:
            return wire.NOERROR, self.owned[labels]
        if labels in self.inner:
            records, lengths = self._below(labels[:-1])
            return wire.NOERROR, records if records and len(labels) >= lengths[0] else {}
        # RFC 4592: only the closest encloser's wildcard can match.
        encloser = labels
        while encloser not in self.inner and encloser not in self.owned:
            encloser = encloser[:-1]
        records, _ = self._below(encloser)
        return (wire.NXDOMAIN, {}) if records is None else (wire.NOERROR, records)
