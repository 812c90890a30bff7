"""The daily work of a carrier's clerk and of the authority, in a browser."""

import csv
import json
import pathlib

from fixtures import fixture, update_fixture as uf
from fixtures.console_fixture import ConsoleTest, name_of


@fixture.slow
class Daily(ConsoleTest):
    def export(self, name):
        self.page.press("Export")
        path = pathlib.Path(self.page.saved(name))
        rows = list(csv.DictReader(path.read_text("utf-8-sig").splitlines()))
        path.unlink()
        return rows

    def tick(self, selector):
        self.page.until(
            selector,
            "(box => box && (box.click(), true))"
            f"(document.querySelector({json.dumps(selector)}))",
        )

    def test_search(self):
        self.registrar.ctl(
            "import",
            self.file(
                "search.csv",
                "number,ocn,assignee,zip,route\n"
                "12015557001,1510,Ann Müller,55501-1234,\n"
                "12015557002,1510,Bo Müller,55501-1234,sip:a@192.0.2.7\n"
                "12015557003,1510,Cy Müller,,sip:b@192.0.2.7\n",
            ),
        )
        page = self.sign_in("1510", "numbers")
        page.press("More")
        for field, text, rows in (
            ("zip", "55501", 2),
            ("", "MÜLLER", 3),
            ("", "192.0.2.7", 2),
            ("", "201 555 0195..201 555 0204", 10),
            ("", "55501-1234", 2),
            ("", "+1 (201) 555-012", 10),
            ("", "2015550100..2015550104", 5),
            ("", "+12015557*", 3),
        ):
            page.fill(field=field, q=text)
            self.lists(rows)
        self.screen("numbers-search", "Ann Müller, 55501-1234")
        self.assertEqual(len(self.export("numbers.csv")), 3)
        self.assertNotIn("no column", page.text())
        uf.nsupdate(
            self.registrar,
            [f"update add {name_of('12015557001')} 60 " 'URI 1 1 "https://a.example/"'],
        )
        self.export("numbers.csv")
        page.sees("1 DNS record for which CSV has no column")
        page.keys("Escape")
        # a long list arrives in pieces, and may break off
        answer = """window.real ??= fetch; void (fetch = async (path, options) =>
            options.headers.Accept !== 'text/csv' ? real(path, options) :
            new Response(new ReadableStream({start(body) {
                for (const piece of ['num', 'ber\\n12', '3\\n456\\n#e', '%s'])
                    body.enqueue(new TextEncoder().encode(piece));
                setTimeout(() => body.%s());
            }})))"""
        for cut in ("", "error"), ("", "close"), ("nd skipped=0 defaults=0,x\\n", "close"):
            page.run(answer % cut)
            page.press("Export")
            page.sees("broke off")
            page.keys("Escape")
        page.run(answer % ("nd skipped=0 defaults=0\\n", "close"))
        self.assertEqual(self.export("numbers.csv"), [{"number": "123"}, {"number": "456"}])
        page.run("void (fetch = real)")
        page.fill(q="201 555 0195..201 555 0100")
        page.sees("ends before it begins")

    def test_first_number_is_on_the_first_screen_of_a_phone(self):
        self.addCleanup(self.page.resize, 1280)
        self.addCleanup(self.page.call, "Emulation.setTouchEmulationEnabled", enabled=False)
        for key in ("1510", "authority"):
            page = self.sign_in(key, "numbers")
            page.call("Emulation.setTouchEmulationEnabled", enabled=True)
            page.resize(390, 600)
            self.assertLess(
                page.until("a row", "window.r0 && scrollY + " "r0.getBoundingClientRect().bottom"),
                600,
            )
            page.resize(1280)

    def test_bulk_edit_is_in_the_history_and_undone_in_one_step(self):
        page = self.sign_in("1510", "numbers?q=2015550100..2015550249")
        page.press("Select all", "Change")
        page.fill(cnam="OOPS")
        page.press("Preview", "Apply 150 changes")
        self.screen("numbers-undo", "150 numbers changed", "Dismiss")
        page.open("changes?q=admin.1510&type=changed")
        page.sees("1 change.", "and 149 more")
        rows = {row["number"]: row for row in self.export("changes.csv")}
        self.assertEqual(
            json.loads(rows["'+12015550123"]["changes"]), {"cnam": ["CHEN CLINIC", "OOPS"]}
        )
        page.press("Undo")
        page.sees("the whole action")
        page.press("Undo only some of them")
        self.screen("changes-values", "CHEN CLINIC → OOPS", "The first")
        page.press("Load newer changes")
        page.sees("150 changes.")
        page.press("All changes")
        page.fill(**{"from": "2020-01-01", "to": "2020-12-31"})
        page.sees("No change in this period")
        page.open("changes?q=admin.1510&type=changed")
        page.press("Undo", "Undo")
        page.sees("150 changes undone")
        for number in ("12015550100", "12015550249"):
            self.assertNotIn("OOPS", self.answer(number))

    def test_carrier_allocates_a_range_and_a_block(self):
        page = self.sign_in("1510", "allocate")
        page.press("A number or range")
        page.fill(number="201 556 0000", last="201 556 0019")
        page.sees("Order a port")
        page.fill(number="201 556 3005", last="201 556 3029", route="sip:a@pbx.example")
        page.press("Add numbers")
        page.sees("+1 201 556 3005..+1 201 556 3029 is added")
        self.assertIn("pbx.example", self.answer("12015563029", "NAPTR"))
        self.assertNotIn("ocn=", self.answer("12015563030"))
        page.press("Thousands-blocks")
        self.tick("[value='+12015564*']")
        self.assertNotIn("556 3*", page.text())
        page.press("Continue")
        page.sees("Allocate 1 thousands-block?")
        page.press("Allocate")
        self.screen("allocate-blocks", "Allocated: 1 thousands-block")
        self.assertIn("ocn=1510", self.answer("12015564999"))

    def test_authority_assigns_and_reserves(self):
        page = self.sign_in("authority", "numbers")
        page.press("Allocate")
        page.fill(first="201 556 8000", carrier="quick")
        page.press("Continue")
        self.screen("assign", "Write the last number of the block")
        page.press("A number or range")
        page.fill(number="201 556 8000", last="201 556 8199", carrier="quick")
        page.press("Add numbers", "Mark 200 numbers as in use")
        page.sees("is added")
        page.press("Reservation")
        page.fill(reserved="for films", first="+1 201 556 9*")
        page.press("Continue", "Reserve")
        self.screen("reserve", "Reserved: +1 201 556 9*")
        page.press("Numbers")
        self.screen("numbers-authority", "Block of 10,000")
        page.press("More")
        page.fill(carrier="9031")
        self.lists(200)
        page.fill(carrier="")
        self.assertIn("for films", [row["reserved"] for row in self.export("numbers.csv")])
        page.fill(kind="reserved")
        page.sees("for films")
        page.press("Select all", "End reservation", "End reservation")
        page.sees("1 reservation ended")
        self.assertNotIn("films", self.answer("12015569000"))

    def test_authority_syncs_after_a_preview(self):
        page = self.sign_in("authority", "import")
        page.press("Sync a list")
        page.sees("Name of the list")
        page.fill(sync="plan")
        page.choose_file(self.file("monday.csv", "number,ocn\n+1908200*,2207\n+1908201*,2207\n"))
        page.press("Apply 2 differences")
        page.sees("2 blocks imported")
        page.choose_file(self.file("tuesday.csv", "number,ocn\n+1908200*,071A\n+1908202*,2207\n"))
        page.sees("Refused 0")
        self.assertFalse(page.run("!!document.querySelector('[name=force]')"))
        page.press("New holder 1")
        self.screen("sync", "New 1", "Removed 1", "→ The Cooperative")
        page.sees("This changes 2 existing blocks")
        page.press("Apply 3 differences")
        self.screen("sync-question", "Apply this plan?", "908 201* Withdrawn from")
        self.assertIn("ocn=2207", self.answer("19082000000"))
        page.press("Apply the plan")
        page.sees("2 blocks imported, 1 removed")
        self.assertIn("ocn=071A", self.answer("19082000000"))
        page.press("Undo")
        page.sees("changes undone")
        self.assertIn("ocn=2207", self.answer("19082000000"))

    def test_import_of_blocks_is_counted_and_described_as_blocks(self):
        heading = "block_first,block_last,ocn,carrier\n"
        first = heading + "+19083000000,+19083000499,B1,Birch\n"
        page = self.sign_in("authority", "import")
        page.choose_file(self.file("first.csv", first))
        page.press("Import 5 blocks")
        page.sees("5 blocks imported")
        page.choose_file(self.file("same.csv", first))
        page.sees("5 blocks are unchanged")
        second = first.replace("B1,Birch", "B2,Beech") + "+19083001000,+19083001999,B2,Beech\n"
        page.choose_file(self.file("second.csv", second))
        page.sees("Refused 0", "Held by others 1", "is held by B1")
        self.tick("[name=take_over]")
        page.press("Import 6 blocks")
        page.sees("6 blocks imported")
        page.open("changes")
        page.sees("and 5 more The changes differ", "00* and 4 more Allocated to Birch")
        page.fill(type="transferred")
        page.sees("00* and 4 more Transferred from Birch to Beech")
        self.registrar.ctl("set", "+19083000001", "cnam=BRIEF")
        self.registrar.ctl("release", "+19083000001")
        for address in "utilization", "carriers?q=Beech":
            page.open(address)
            page.sees("Beech", "1,500")

    def test_numbers_are_grouped_as_their_country_does(self):
        numbers = (
            "+33 1 23 45 67 89",
            "+44 20 7946 0123",
            "+44 113 496 0123",
            "+49 30 555123",
            "+49 6221 555123",
        )
        for number in numbers:
            self.add(name_of(number[1:].replace(" ", "")), "ocn=071A")
        self.sign_in("071A", "changes").sees(*numbers)
