"""Rows that repeat the stored values take a shortcut. It must miss no difference and no error."""

from fixtures import sheets

ROW = {
    "number": "+12015550100",
    "route": "sip:ann@pbx.example",
    "backup_route": "sip:ann@spare.example",
    "lrn": "+12015550000",
    "cnam": "ANN",
    "x-desk": "7",
    "assignee": "Ann Smith",
    "contact": "ann@mail.example;jo@mail.example",
    "note": "called",
    "inherit": "table",
    "digits": "11",
}
HEAD = ",".join(ROW)
BLOCK = "+1201555*" + "," * (len(ROW) - 1) + "11"


def row(**cells):
    return ",".join({**ROW, **cells}.values())


class EqualRows(sheets.Registry):
    def setUp(self):
        super().setUp()
        self.apply(HEAD, BLOCK, row())

    def import_as(self, client, *lines):
        text = sheets.text_of(lines)
        return sheets.Outcome(client.ok("POST", "/v1/imports", text, {"Content-Type": "text/csv"}))

    def test_an_equal_row_changes_nothing(self):
        before = self.ctl("history", ROW["number"]).stdout
        self.assertEqual(self.unattended(HEAD, BLOCK, row(), max_affected=0).plan, [])
        self.assertEqual(self.load(HEAD, row()).result["unchanged"], 1)
        self.assertEqual(self.ctl("history", ROW["number"]).stdout, before)

    def test_a_sheet_finds_a_difference_in_any_cell(self):
        edits = [(name, "") for name in ROW if name not in ("number", "route", "inherit", "digits")]
        edits += [
            ("route", "sip:ann@new.example"),
            ("cnam", "Ann"),
            ("contact", "ann@mail.example"),
            ("note", "calle"),
            ("inherit", "defaults"),
            ("digits", "11-13"),
        ]
        for name, cell in edits:
            with self.subTest(name=name, cell=cell):
                done = self.sheet(HEAD, BLOCK, row(**{name: cell}), dry_run=True)
                self.assertIn(name, done.differences[0]["changes"], done)

    def test_a_sheet_agrees_with_an_edit_once_and_keeps_the_values(self):
        self.load("number,route", "+12015550100,sip:ann@new.example")
        before = self.export()
        moved = row(route="sip:ann@new.example")
        self.assertEqual(self.unattended(HEAD, BLOCK, moved, max_affected=0).plan, [])
        self.assertEqual(self.export(), before)
        self.assertEqual(self.unattended(HEAD, BLOCK, row()).plan, [(ROW["number"], "changed")])

    def test_a_frozen_number_refuses_only_a_carriers_row_that_differs(self):
        clerk = self.carrier("A")
        self.ctl("set", ROW["number"], "frozen=yes")
        done = self.import_as(clerk, "number,cnam,note", "+12015550100,ANN,called")
        self.assertEqual((done.errors, done.result["unchanged"]), ([], 1))
        done = self.import_as(clerk, "number,cnam,note", "+12015550100,ANN,later")
        self.assertEqual(done.errors, ["locked"])

    def test_a_carrier_cannot_tell_whether_it_has_guessed_anothers_subscriber(self):
        rival = self.carrier("B")
        right, wrong = (
            self.import_as(rival, "number,ocn,assignee", f"+12015550100,,{name}").of_type("error")
            for name in ("Ann Smith", "Bob")
        )
        self.assertTrue(right)
        self.assertEqual(right, wrong)

    def test_every_line_of_a_sheet_has_its_errors_in_the_order_of_its_cells(self):
        bad = row(route="pbx", cnam='"A""B"', note="x\1", digits="x")
        first, later = (
            [line["detail"] for line in self.refused(HEAD, *lines).of_type("error")]
            for lines in ((bad, BLOCK), (BLOCK, bad))
        )
        self.assertEqual((len(first), later), (4, first))
        for cells in {"cnam": '"A""B"'}, {"cnam": '"A""B"', "backup_route": "pbx"}:
            first, later = (
                [line["detail"] for line in self.refused(HEAD, *lines).of_type("error")]
                for lines in ((row(**cells), BLOCK), (BLOCK, row(**cells)))
            )
            self.assertEqual((len(first), later), (len(cells), first))
