"""A file with other headings than ours is imported as it is, by a column map."""

import pathlib
import unittest

from fixtures import api, fixture
from fixtures import update_fixture as uf

ROUTE = "sip:{number}@pbx.example"
EXPORT = f"""Account,"Phone Number, main",Kunde,Status,SIP
A-1,020 7946 0100,Baker,active,{ROUTE}
A-2,+55 11 3333-0100,Café Silva,active,{ROUTE}
"""
MAP = "phone number, main=number", "Kunde=Subscriber", "5=route", "*=ignore"


@fixture.slow
class Columns(unittest.TestCase):
    def setUp(self):
        self.registrar = fixture.Registrar()
        self.registrar.init_as_copy("--country", "GB")
        self.addCleanup(self.registrar.start().stop)
        self.client = api.operator(self.registrar)

    def run_import(self, text, *rules, expect=0):
        path = pathlib.Path(self.registrar.directory, "export.csv")
        path.write_text(text, encoding="utf-8")
        words = [word for rule in rules for word in ("--column", rule)]
        return self.registrar.ctl("import", path, "--sheet", *words, expect=expect)

    def route_of(self, digits):
        return " ".join(uf.records(self.registrar.address, ".".join(reversed(digits)), "NAPTR"))

    def sample(self, text):
        path = "/v1/imports/columns"
        return self.client.ok("POST", path, text.encode(), {"Content-Type": "text/csv"})["columns"]

    def test_headings_positions_and_the_rest(self):
        self.assertIn("--column", self.run_import(EXPORT, expect=1).stderr)
        self.run_import(EXPORT, *MAP)
        for digits in "442079460100", "551133330100":
            self.assertIn("pbx.example", self.route_of(digits))
        number = self.client.get("/v1/numbers/+551133330100")
        self.assertEqual(number["assignee"], "Café Silva")
        self.assertNotIn("status_label", number)  # '*' also covers a heading that we know

    def test_wrong_map_imports_nothing(self):
        """A billing system may rename a column. Its values must not vanish unnoticed."""
        for rules, words in (
            ((*MAP, "Customer=note"), "no column has the heading 'Customer'"),
            ((*MAP, "9=note"), "there is no column 9"),
            ((*MAP, "0=note"), "there is no column 0"),
            ((*MAP, "SIP=note"), "'SIP' is named twice"),
            ((*MAP, "Account=acount"), "a column cannot hold 'acount'"),
            ((*MAP, "Account=number"), "two columns 'number'"),
            ((*MAP, "Account"), "write HEADING=NAME"),
            (MAP[:3], "unknown column"),
        ):
            self.assertIn(words, self.run_import(EXPORT, *rules, expect=1).stderr)
        twice = self.run_import("a,a\n1,2\n", "a=number", expect=1)
        self.assertIn("2 columns have the heading 'a'", twice.stderr)
        self.assertEqual(self.route_of("442079460100"), "")

    def test_first_line_of_a_file_without_headings_is_a_row(self):
        self.run_import(EXPORT.split("\n", 1)[1], "2=number", "5=route", "*=ignore")
        self.assertIn("pbx.example", self.route_of("442079460100"))

    def test_range_in_two_columns(self):
        rows = f"Start,End,Route\n020 7946 0100,020 7946 0109,{ROUTE}\n020 7946 0200,,{ROUTE}\n"
        self.run_import(rows, "Start=number", "End=number_last")
        for digits in "442079460109", "442079460200":
            self.assertIn("pbx.example", self.route_of(digits))
        self.assertEqual(self.route_of("442079460110"), "")

    def test_servers_become_routes(self):
        rows = (
            f"E164,PBX\n+442079460100,pbx.example:5061\n+442079460101,{ROUTE}\n+442079460102,none\n"
        )
        self.run_import(rows, "E164=number", "PBX=route_host")
        self.assertIn("@pbx.example:5061!", self.route_of("442079460100"))
        self.assertIn("1@pbx.example!", self.route_of("442079460101"))
        self.assertEqual(self.route_of("442079460102"), "")
        both = self.run_import("number,route,route_host\n+442079460100,,a.example\n", expect=1)
        self.assertIn("two columns 'route'", both.stderr)

    def test_only_the_obvious_is_suggested(self):
        def names(text):
            return [column.get("name") for column in self.sample(text)]

        self.assertEqual(
            names(EXPORT.replace("Status", "Plan"))[:4], [None, "number", "assignee", None]
        )
        self.assertEqual(
            self.sample(EXPORT)[4], {"heading": "SIP", "cells": [ROUTE] * 2, "name": "route"}
        )
        self.assertEqual(names("DDI;Mobile\n020 7946 0100;07400 123456\n"), [None, None])
        self.assertEqual(names("number;Mobile\n020 7946 0100;07400 123456\n"), ["number", None])
        self.assertEqual(names("From,To\n020 7946 0100,020 7946 0129\n"), [None, None])
        self.assertEqual(names("Client ID,Name\nC-17,Baker\n"), [None, "assignee"])
        self.assertEqual(names("SIP login\nsip:+442079460100@registrar.example\n"), [None])
        self.assertEqual(names("SIP address\nsip:desk@pbx.example\n"), ["route"])
        self.assertEqual(names("Range\n020 7946 0100-0129\n"), ["number"])
        self.assertEqual(names("Caller ID Name,Caller ID\nBAKER,on\n"), ["cnam", None])

    def test_column_that_starts_empty_is_described_by_its_values(self):
        rows = "number,SIP URI\n" + "020 7946 0100,\n" * 50 + f"020 7946 0101,{ROUTE}\n" * 9
        self.assertEqual(
            self.sample(rows)[1], {"heading": "SIP URI", "cells": [ROUTE] * 5, "name": "route"}
        )

    def test_both_rows_that_disagree_are_refused(self):
        rows = "number,cnam\n020 7946 0100,A\n020 7946 0101,B\n020 7946 0100,C\n"
        said = self.run_import(rows, expect=1).stderr
        self.assertRegex(said, r":4:.* has different values in line 2")
        self.assertRegex(said, r":2:.* has different values in line 4")
