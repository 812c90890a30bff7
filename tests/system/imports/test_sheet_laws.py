"""The laws of a sheet hold in random stories of a carrier that keeps its numbers in one:

1. After an import, the export has the file's rows, and DNS answers as they say.
2. A second import changes nothing. Neither does the export as a sheet, nor a sync of the lists.
3. After an unattended import of a wrong file, the right file restores every answer, except that a
   number ages, with its extensions, if only the wrong file had a row for it.
4. A search of a block offers no number that is assigned, aging, an extension, or under an entry for
   a part of that block.
5. Deleting rows ends the calls of no number that keeps its row.

In two of three stories, a second carrier ports numbers, and the authority syncs a numbering plan
and a list of ports. sheet_stories.py has the files and their edits.

A failure prints its seed and story. STORIES=17 or STORIES=100-200 in the environment chooses the
seeds."""

import collections
import contextlib
import json
import os
import random
import re

from fixtures import fixture, sheets
from fixtures.sheets import NO_LIMIT
from imports import sheet_stories as stories
from imports.sheet_stories import AREAS, FOREIGN, LENGTH, OWN, OWN_TOO, SYNCED, Editor, Row

STORY_LENGTH = 40
SPARE = "+49307654321"  # for a file that would have no rows
ASKED = sorted(
    {
        name
        for number in stories.numbers_in(*AREAS)
        for name in (number[:-1], number, number + "1", number + "12")
    }
)

# The stories must reach each of these. If a change makes them miss one, give it more weight.
CASES = {
    "edit",
    "unattended edit",
    "undo",
    "repair",
    "objection",
    "release",
    "allocate",
    "set",
    "protect",
    "port in",
    "port out",
    "list of ports",
    "loses PIN",
    "loses port",
    "kept",
    "release block",
    "transfer",
    "typo ages",
    "offer",
    "offer beside an entry",
    *Editor.MISTAKES,
}
RICH_SEEDS = 1, 3, 5  # without --long; together, their stories reach all of those


class Laws(sheets.Registry):
    country = "DE"

    # --- what can be seen

    def answers(self):
        """What callers get, and what the registry knows about the subscribers of the rows."""
        found = {
            number: self.served(number) for number in (*ASKED, *self.rows) if "*" not in number
        }
        for number in self.rows:
            if "*" not in number:
                shown = self.show(number)
                found[number] = (
                    found[number],
                    fixture.public(shown),
                    fixture.private(shown),
                    *map(shown.get, ("has_pin", "ported", "locks")),
                )
        return found

    def status(self, number):
        """A story asks so often that it would spend most of its time on the schema."""
        with contextlib.closing(self.boss.connect()) as connection:
            connection.request("GET", f"/v1/numbers/{number}")
            return json.load(connection.getresponse())["status"]

    def assert_same(self, before, after):
        changes = [
            f"{name}: {before[name]} -> {after[name]}"
            for name in before
            if before[name] != after[name]
        ]
        self.assertFalse(changes)

    # --- the laws

    def check_export(self, rows, exported):
        for name in {*exported, *rows}:
            row, found = rows.get(name, Row("", "", "")), exported.get(name)
            if found is None:  # an entry or extension exists only if it has a value
                self.assertEqual((name, row.host, row.cnam), (name, "", ""))
                self.assertTrue(any(stories.covers(outer, name) for outer in exported), name)
                self.assertTrue("*" in name or stories.main_of(rows, name), name)
                continue
            self.assertTrue(name in rows or name in self.listed or name in self.editor.synced, name)
            self.assertEqual(
                (name, found["route"].removeprefix("sip:x@"), found["cnam"]),
                (name, row.host, row.cnam),
            )
            if (
                row.digits
                and found["ocn"]
                and name not in self.listed
                and name not in self.editor.synced
            ):
                self.assertEqual(
                    (name, found["digits"] or str(stories.length(name))), (name, row.digits)
                )

    def check_dns(self, rows, exported):
        """A number takes each value from the innermost row that has one."""
        skips_table = {name for name, row in exported.items() if row["inherit"] == "defaults"}
        outside = {
            item["route_prefix"] for item in self.boss.get("/v1/routes?carrier=A")["items"]
        } - {*rows}
        for number in ASKED:
            if any(number.startswith(entry[:-1]) for entry in outside - {SYNCED + "*"}):
                continue
            if number not in rows and (stories.length(number) != LENGTH or number[:-2] == FOREIGN):
                continue
            main = stories.main_of(rows, number) or number
            around = sorted(
                (
                    name
                    for name in rows
                    if number == name
                    or number == main == stories.stem(name)
                    or stories.covers(name, number)
                ),
                key=lambda name: (-stories.length(name), "*" in name),
            )
            if number != main and stories.length(main) < LENGTH and "-" not in rows[main].digits:
                continue
            if main in skips_table:
                around = [name for name in around if name == main or stories.covers(main, name)]
            served = self.served(number)
            if main not in rows and (served[0] == "B" or self.status(number) == "aging"):
                continue
            is_held = (
                around or number in self.listed or self.editor.synced and number[:-2] == SYNCED
            )
            self.assertEqual(
                (number, *served),
                (
                    number,
                    "A" * bool(is_held),
                    *(
                        next(filter(None, (getattr(rows[name], value) for name in around)), "")
                        for value in ("host", "cnam")
                    ),
                ),
            )

    def check_search(self, rows):
        entries = [item["route_prefix"] for item in self.boss.get("/v1/routes?carrier=A")["items"]]
        for block in (name for name in (*rows, *self.editor.synced) if "*" in name):
            parts = [entry for entry in entries if stories.covers(block, entry)]
            taken = tuple(map(stories.stem, [*parts, *(name for name in rows if "*" not in name)]))
            offered = self.boss.get(f"/v1/available?prefix={block[:-1]}&carrier=A&limit=1000")[
                "items"
            ]
            self.assertEqual([number for number in offered if number.startswith(taken)], [], block)
            for number in {*offered} & {*ASKED}:
                self.assertEqual((number, self.status(number)), (number, "allocated"))
            if offered:
                self.reached["offer beside an entry" if parts else "offer"] += 1

    def check_nothing_changes(self, rows, export):
        for text in stories.text_of(rows, self.chance), sheets.text_of(export):
            if text.count("\n") > 1:
                done = self.send(text, sheet=True, ocn="A")
                self.assertEqual((done.plan, done.errors, done.result["slot"]), ([], [], 0), done)
        for done in self.sync_lists():
            self.assertEqual(done.result["slot"], 0, done)

    # --- imports

    def tell(self, *words):
        self.told.append(" ".join(map(str, words)))

    def attempt(self, rows, text=None, **options):
        text = text or stories.text_of(rows, self.chance)
        done = self.send(text, sheet=True, ocn="A", **options)
        self.tell("import", options, "\n" + text + str(done))
        self.reached.update(f"loses {word}" for words in done.losses.values() for word in words)
        self.reached.update(["kept"] * bool(done.kept))
        return done

    def adopt(self, rows, done):
        """A file has been applied. Its writer deletes the rows that were kept."""
        self.assertEqual(done.errors, [])
        self.rows = rows
        if done.kept:
            self.drop(
                {
                    name
                    for name in rows
                    for run in done.kept
                    if run.partition("..")[0] <= name <= run.rpartition("..")[2]
                }
            )
            return self.follow()
        export = self.export()
        self.check_export(self.rows, sheets.rows_by_name(export))
        self.check_dns(self.rows, sheets.rows_by_name(export))
        self.check_search(self.rows)
        self.check_nothing_changes(self.rows, export)

    def drop(self, names):
        """Delete rows, with those of their extensions."""
        self.rows = {
            name: row
            for name, row in self.rows.items()
            if name not in names and stories.main_of(self.rows, name) not in names
        }
        self.rows = self.rows or {SPARE: Row("", "", "")}

    def follow(self):
        """Import the right file. It is refused only if its rows get their calls from an entry that
        it lacks. Its writer then removes that entry's route by hand."""
        done = self.attempt(self.rows, confirms=True)
        if entries := re.findall(r"add a row for (\S+\*),", str(done)):
            for entry in entries:
                self.assertTrue(self.by_hand("unset", "unset", entry, "route", "--force"))
            return self.follow()
        self.adopt(self.rows, done)

    def sync_lists(self):
        if not self.editor.synced:
            return []
        return [
            self.load(
                "number,ocn,digits,lrn",
                f"{SYNCED}*,A,11-13,D101",
                f"{FOREIGN}*,B,11-13,",
                sync="plan",
            ),
            self.load(
                "number,ocn,lrn",
                "+49897654320,B,",
                *(f"{number},A,D102" for number in self.listed),
                sync="ports",
            ),
        ]

    # --- episodes; each ends with the registry following self.rows

    def edit(self):
        rows, ways = self.editor.edited(self.rows, Editor.EDITS, self.chance.randint(1, 3))
        before = self.answers() if self.rows and self.chance.random() < 0.2 else None
        called = [
            name
            for name in rows
            if {*ways} == {"delete"}
            and rows[name] == self.rows.get(name)
            and "*" not in name
            and not stories.main_of(self.rows, name)
            and self.served(name)[1]
        ]
        done = self.attempt(rows, confirms=True)
        self.assertEqual([name for name in called if not self.served(name)[1]], [])
        if done.errors:  # by what no row shows, such as the lengths of an aging block
            self.reached["refused"] += 1
            self.assertEqual(done.result["slot"], 0)
            return
        self.reached.update(["edit", *ways, *["unattended edit"] * (done.affected == 0)])
        if before and done.result["slot"] and not done.losses:
            self.tell("undo")
            self.undo(done)
            # an undone entry stays if it serves a number that is left without an allocation
            if not any(row["origin"] == "none" for row in self.exported().values()):
                self.assert_same(before, self.answers())
            self.reached["undo"] += 1
            self.follow()
        else:
            self.adopt(rows, done)

    def wrong_file(self):
        rows, ways = self.editor.edited(self.rows, Editor.MISTAKES, self.chance.randint(1, 2))
        columns = [
            name for name in ("digits", "route", "cnam", "lrn") if self.chance.random() < 0.93
        ]
        before = self.answers()
        done = self.attempt(
            rows, stories.text_of(rows, self.chance, columns), max_affected=NO_LIMIT
        )
        if done.errors:
            self.reached["objection" if done.errors == ["unconfirmed"] else "refused"] += 1
        else:
            self.reached.update(["repair", *ways])
            self.assertEqual(self.attempt(self.rows, confirms=True).errors, [])
            for typo in {*rows} - {*self.rows}:
                if "*" not in typo and self.status(typo) == "aging":
                    self.reached["typo ages"] += 1
                    # no wildcard answers for its prefix either, which is too short to be a number
                    before = {
                        number: answer
                        for number, answer in before.items()
                        if number in self.rows
                        or not (number.startswith(typo) or number == typo[:LENGTH])
                    }
        self.assert_same(before, self.answers())

    def by_hand(self, kind, *words):
        """Whether the registry accepts a command."""
        is_done = self.ctl(*words, expect=None).returncode == 0
        self.tell("e164ctl", *words, "" if is_done else "(refused)")
        self.reached[kind] += is_done
        return is_done

    def own_number(self):
        numbers = [
            name
            for name in sorted(self.rows)
            if "*" not in name
            and name != SPARE
            and not stories.main_of(self.rows, name)
            and name not in self.listed
        ]
        return self.chance.choice(numbers or [self.editor.number()])

    def change_by_hand(self):
        number = self.editor.number()
        name = self.chance.choice([number[:-1] + "*", number + "1"])
        if self.editor.synced and "carrier" not in self.show(name):
            name = self.editor.some(self.rows)  # only a sole carrier owns routes without a holder
        self.by_hand(
            *self.chance.choice(
                [
                    ("release", "release", self.own_number()),
                    ("release", "release", number),
                    ("allocate", "allocate", number, "--ocn", "A", "route=sip:x@hand"),
                    ("set", "set", self.editor.some(self.rows), "route=sip:x@hand", "cnam=HAND"),
                    ("set", "set", name, "route=sip:x@hand"),
                ]
            )
        )
        self.follow()

    def give_up_block(self):
        """Its entries stay, and go on serving its assigned numbers."""
        block = self.chance.choice(
            [name for name in sorted(self.rows) if "*" in name and name not in self.editor.synced]
            or [OWN + "*"]
        )
        if self.editor.synced and self.chance.random() < 0.5:
            self.by_hand("transfer", "transfer", block, "--from", "A", "--to", "B")
        else:
            self.by_hand("release block", "release", block, "--force")
        if self.chance.random() < 0.7:
            self.drop({name for name in self.rows if "*" in name and name.startswith(block[:-1])})
        self.follow()

    def protect(self):
        """Give a number outside data."""
        number = self.own_number()
        if number in self.rows:
            self.by_hand(
                "protect",
                *self.chance.choice(
                    [
                        ("set", number, "--new-pin"),
                        ("set", number, "--new-pin"),
                        ("lock", number),
                        ("set", number, "zip=10115"),
                        ("set", number, "otc=1234"),
                    ]
                ),
            )

    def port_in(self):
        number = self.chance.choice(stories.numbers_in(FOREIGN)[:3])
        if self.by_hand("port in", "port", number, "--from", "B", "--to", "A"):
            if self.chance.random() < 0.8:
                self.rows[number] = self.editor.row()
            self.follow()

    def port_out(self):
        number = self.own_number()
        if self.by_hand("port out", "port", number, "--from", "A", "--to", "B"):
            self.follow()

    def list_of_ports(self):
        """The list gives a number to A, or takes it away."""
        number = self.chance.choice(stories.numbers_in(FOREIGN)[3:])
        self.listed ^= {number}
        self.tell("the list of ports has", sorted(self.listed))
        self.sync_lists()
        if number in self.listed and self.chance.random() < 0.7:
            self.rows[number] = self.editor.row()
        self.reached["list of ports"] += 1
        self.follow()

    def play(self, seed):
        self.chance, self.rows, self.listed = random.Random(seed), {}, set()
        self.carrier("A")
        episodes = (
            [self.edit] * 8 + [self.wrong_file] * 6 + [self.change_by_hand] * 3 + [self.protect] * 2
        )
        episodes += [self.give_up_block]
        if seed % 3 == 0:
            self.editor = Editor(self.chance, [OWN, OWN_TOO], [])
        else:
            self.editor = Editor(self.chance, [OWN, OWN_TOO, SYNCED], [SYNCED + "*", FOREIGN + "*"])
            episodes += [self.port_in, self.port_in, self.port_out, self.list_of_ports]
            self.carrier("B")
            self.sync_lists()
        for _ in range(STORY_LENGTH):
            (self.chance.choice(episodes) if self.rows else self.edit)()

    @fixture.slow
    @fixture.group("stories")
    def test_stories(self):
        self.reached = collections.Counter()
        is_all = fixture.Options.is_long or "STORIES" in os.environ
        seeds = fixture.seeds(100, 100) if is_all else RICH_SEEDS
        for seed in seeds:
            with self.subTest(seed=seed):
                self.doCleanups()
                self.registrar.discard()
                self.setUp()
                self.told = []
                try:
                    self.play(seed)
                except AssertionError as failure:
                    raise fixture.Failure(
                        "\n".join([*self.told, f"STORIES={seed}: {failure}"])
                    ) from None
        print(f"# {dict(self.reached.most_common())}")
        if "STORIES" not in os.environ:
            self.assertEqual(CASES - set(+self.reached), set())
            self.assertLess(self.reached["refused"], len(seeds) * STORY_LENGTH / 10)
