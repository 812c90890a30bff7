"""e164-plan, with made-up rows in the regulators' formats."""

import pathlib
import unittest

import bed
from numbers_bed import convert

RUSSIA = ("\ufeffАВС/ DEF;От;До;Емкость;Оператор;Регион;ИНН\n"
          '900;0000007;0000120;114;"Пример" ООО;Тверь;7700000001\n'
          "900;0000121;0000123;3;Образец;Тверь;770000000212\n")
FRANCE = ("EZABPQM;Tranche_Debut;Tranche_Fin;Mnémo;Territoire;"
          "Date_Attribution\n"
          "019900;0199000000;0199009999;EXA;Métropole;02/01/2017\n"
          '069100;0691000000;0691009999;EXB0;"Guadeloupe, St Martin";\n'
          "050899;0508990000;0508999999;EXA;Saint-Pierre-et-Miquelon;\n"
          "3999;3999;3999;EXA;National;01/02/2019\n")
NORWAY = ("100,115,16, ,TILDELT,Spesialnummer\n"
          "20000000,20002499,2500,Blå AS,TILDELT,Fastnett\n"
          "20002500,20002999,500, ,LEDIG,Fastnett\n"
          "20003000,20003999,1000,Nkom,BLOKKERT,Fastnett")


class Formats(unittest.TestCase):
    def setUp(self):
        self.file = pathlib.Path(bed.scratch(), "list")

    def rows(self, form, text, encoding="utf-8"):
        self.file.write_bytes(text.encode(encoding))
        return convert(form, self.file).stdout.splitlines()

    def test_canada(self):
        self.assertEqual(self.rows(
            "ca", '"NPA","CO Code (NXX)","Status","Exchange Area","Province",'
            '"Company","OCN","Remarks"\r\n,,,,,,2025-09-12\r\n'
            '204,555,"In Service","Elm","MB","Acme, Inc.","123A",\r\n'
            '204,556,"Available",,,,,\r\n204,911,"For Special Use",,,,,\r\n'),
            ["number,ocn,carrier,reserved,location",
             '1204555*,123A,"Acme, Inc.",,"Elm, MB"',
             "1204911*,,,For Special Use,"])

    def test_united_kingdom(self):
        self.assertEqual(self.rows(
            "uk", "NMS Number Block: Number Block,Block Status,CP Name,"
            "Non Geo Number Length,Allocation Date\n"
            "7700 9,Allocated,Acme Ltd,10 digit numbers,06/11/1995\n"
            "8009 99 9,Allocated(Closed Range),Acme Ltd,7 digit numbers,\n"
            "7701,Free,,10 digit numbers,\n7702,Protected,,,\n"),
            ["number,ocn,carrier,reserved,since",
             "4477009*,ACMELTD,Acme Ltd,,1995-11-06",
             "448009999,ACMELTD,Acme Ltd,,", "447702*,,,Protected,"])

    def test_france(self):
        self.assertEqual(self.rows("fr", FRANCE, "latin-1"), [
            "number,ocn,since", "33199000000..33199009999,EXA,2017-01-02",
            "590691000000..590691009999,EXB0,", "508990000..508999999,EXA,"])

    def test_russia(self):
        """No single number gets the region as its subscriber's location."""
        holder = ',7700000001,"""Пример"" ООО",'
        self.assertEqual(self.rows("ru", RUSSIA), [
            "number,ocn,carrier,location", "79000000007..79000000009" + holder,
            f"79000000010..79000000119{holder}Тверь", "79000000120" + holder,
            "79000000121..79000000123,770000000212,Образец,"])

    def test_norway(self):
        self.assertEqual(self.rows("no", NORWAY), [
            "number,ocn,carrier,reserved",
            "4720000000..4720002499,BLAAS,Blå AS,",
            "4720003000..4720003999,,,BLOKKERT"])

    def test_locations(self):
        self.assertEqual(self.rows("locations", "# x\n\n1201555|Elm, NJ\n"),
                         ["number,ocn,location", '1201555*,,"Elm, NJ"'])

    def test_a_name_keeps_its_id_and_shares_it_with_no_other(self):
        def ids(*names):
            text = "".join(f"99|Example Telephone {name}\n" for name in names)
            return [row.split(",")[1]
                    for row in self.rows("carriers", text)[1:]]
        self.assertEqual(ids("North", "South"),
                         ["EXAMPLETELEPHONE", "EXAMPLETELEPHON2"])
        self.assertEqual(ids("East", "South"),
                         ["EXAMPLETELEPHON3", "EXAMPLETELEPHON2"])
        self.file.with_name("carriers-ids.csv").write_text(
            "Example Telephone East,ETE\n")
        self.assertEqual(ids("East"), ["ETE"])

    def test_a_damaged_file_gives_no_output(self):
        for form, text, error in (
                ("ru", RUSSIA[:-3], "list:3: the last row is cut short"),
                ("no", NORWAY[:-2], "list:4: the last row is cut short"),
                ("ru", RUSSIA + "900;1\n", "list:4: expected 7 fields"),
                ("ru", RUSSIA.replace("0000123", "0000100"), "not a range"),
                ("fr", FRANCE.replace("Guadeloupe", "Mars"), "list:3: unknown"),
                ("ru", FRANCE, "is missing"),
                ("ca", "", "no assigned or reserved numbers")):
            with self.subTest(error):
                self.file.write_bytes(text.encode())
                done = convert(form, self.file, expect=1)
                self.assertIn(error, done.stderr)
                self.assertEqual(done.stdout, "")
