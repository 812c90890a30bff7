"""What imports, sheets and syncs do with labels, suspended numbers and reservations for quotes."""

import json
import pathlib
import unittest

from fixtures import frozen, lists, sheets
from fixtures.lists import route

BARRED = "sip:barred@media.example"


class Files(lists.Lists):
    """A holds 1*, and has a customer on 1001."""

    def setUp(self):
        super().setUp()
        self.send("1*,A", "", "number,ocn")
        self.edit(self.a, "1001", route=route("pbx"), backup_route=route("home"))

    def label(self, digits, name="my-account"):
        return self.show(digits).get(name)

    def details(self):
        return " ".join(line.get("detail", "") for line in self.lines)

    def changes(self):
        return [line["changes"] for line in self.lines if "changes" in line]

    def reserve(self, digits):
        body = {"numbers": [f"+{self.prefix}{digits}"], "reserved_for": "Q-1"}
        self.a.ok("PATCH", "/v1/numbers", body)


class Imports(Files):
    def test_headings_are_read_as_people_write_them(self):
        for i, heading in enumerate(["my-account", "My-Account", "my_account", "MY ACCOUNT"]):
            self.assertEqual(self.send(f"1001,C{i}", "", f"number,{heading}")["changed"], 1)
            self.assertEqual(self.label("1001"), f"C{i}")
        self.send("1001,3.20", "column=Cost%3Dmy-cost", "number,Cost")
        self.assertEqual(self.label("1001", "my-cost"), "3.20")
        self.assertEqual(self.send("1001,3.20", "", "number,my-cost")["unchanged"], 1)
        self.send("1001,-", "", "number,my-cost")
        self.assertIsNone(self.label("1001", "my-cost"))

    def test_a_wrong_heading_gets_advice(self):
        for heading, advice in (
            ("Cost Price", "'my-NAME' (a private label"),
            ("my-cost (EUR)", "the name of a label is"),
            ("Suspended", "e164ctl set NUMBER suspended=yes"),
        ):
            self.send("1001,yes", "", f"number,{heading}", ok=False)
            self.assertIn(advice, self.details())
        self.expect(_1001="A pbx")

    def test_an_invoice_assigns_no_number(self):
        for client, query in (self.a, ""), (self.boss, "ocn=A"), (self.boss, ""):
            query = f"keep_going=true&{query}"
            self.send("1001,C1 1002,C1 1003, 1004,-", query, "number,my-account", False, client)
            self.assertEqual(self.lines[-1]["refused"], 3)
            self.assertEqual(self.label("1001"), "C1")
            self.send("1002,,C1", query, "number,route,my-account", False, client)
            self.assertEqual(self.said("error"), [("1002", "not-allocated")])
            for digits in "1002", "1003", "1004":
                self.assertEqual(self.show(digits)["status"], "allocated")

    def test_a_carrier_or_a_value_assigns_a_number_with_its_labels(self):
        self.send("1002,A,C2", "", "number,ocn,my-account")
        self.send("1003,@pbx,C3", "", "number,route,my-account", client=self.a)
        self.assertEqual([self.label("1002"), self.label("1003")], ["C2", "C3"])

    def test_a_prefix_gets_labels_and_is_not_allocated(self):
        rows, head = "11*,S1 100*,S2 12*,S3", "number,my-supplier"
        self.send(rows, "dry_run=true", head, None, self.a)
        self.assertIn({"my-supplier": [None, "S1"]}, self.changes())
        self.assertEqual(self.send(rows, "", head, client=self.a)["changed"], 3)
        self.assertEqual(self.send(rows, "ocn=A", head)["unchanged"], 3)
        self.assertEqual(self.label("1001", "my-supplier"), "S2")
        self.edit(self.a, "1100", route=route("pbx"))
        self.assertEqual(self.label("1100", "my-supplier"), "S1")
        self.assertEqual(self.show("1100")["block"]["number"], f"+{self.prefix}1*")

    def test_the_labels_of_a_ported_number_s_prefix_stay_with_the_block(self):
        self.port("1001", "A", "B")
        self.send("1001*,,S1", "", "number,ocn,my-supplier")
        self.assertIsNone(self.label("1001", "my-supplier"))
        self.port("1001", "B", "A")
        self.edit(self.a, "1001", inherit="table")
        self.assertEqual(self.label("1001", "my-supplier"), "S1")

    def test_a_routing_table_has_labels(self):
        head = "route_prefix,ocn,route,my-supplier"
        self.assertEqual(self.send("10*,A,,S1", "", head)["added"], 1)
        self.assertEqual(self.send("10*,A,,S2", "", head)["changed"], 1)
        self.assertEqual(self.label("1001", "my-supplier"), "S2")

    def test_another_carrier_learns_nothing_from_a_preview(self):
        self.send("1*,S1 1001,S1", "", "number,my-supplier")
        self.edit(self.a, "1001", suspended="yes")
        for rows in "1*,S1 1001,S1", "1*,S2 1001,S2", "10*,S1":
            self.send(rows, "dry_run=true", "number,my-supplier", False, self.b)
            self.assertEqual((self.changes(), self.lines[-1]["unchanged"]), ([], 0))

    def test_a_port_ends_the_labels_and_the_suspension(self):
        for digits, query in ("1001", ""), ("1002", "take_over=true"):
            self.edit(self.a, digits, route=route("pbx"), suspended=BARRED, **{"my-account": "C1"})
            self.send(f"{digits},B,A,@new,S1", query, "number,ocn,from,route,my-supplier")
            self.assertEqual(self.answer(digits), "B new")
            shown = [
                self.label(digits, name) for name in ("my-account", "suspended", "my-supplier")
            ]
            self.assertEqual(shown, [None, None, "S1"])

    def test_a_route_for_a_suspended_number_applies_at_resumption(self):
        self.edit(self.a, "1001", suspended=BARRED)
        self.assertEqual(self.send("1001,@pbx", "", "number,route")["unchanged"], 1)
        self.send("1001,@new", "dry_run=true", "number,route", None)
        self.assertEqual(self.changes(), [{"route": [route("pbx"), route("new")]}])
        self.send("1001,@new", "", "number,route")
        self.expect(_1001="A media")
        self.edit(self.a, "1001", suspended=None)
        self.expect(_1001="A new")
        self.assertEqual(self.show("1001")["backup_route"], route("home"))

    def test_a_reserved_number_is_refused_before_anything_changes(self):
        self.reserve("1003")
        self.send("1002,A 1003,A", "", "number,ocn", ok=False)
        self.assertEqual(self.said("error"), [("1003", "reserved")])
        self.assertEqual(self.show("1002")["status"], "allocated")


class Syncs(Files):
    def test_a_list_may_supply_labels(self):
        for changed in 1, 0:
            self.sync("plan", "2*,A,S1", columns="my-supplier")
            self.assertEqual(self.lines[-1]["unchanged"], 1 - changed)
            self.sync("ports", "2001,A,C1", columns="my-account")
            self.assertEqual(self.lines[-1]["unchanged"], 1 - changed)
        self.sync("plan", "2*,A,S2", columns="my-supplier")
        self.assertEqual([self.label("2001"), self.label("2001", "my-supplier")], ["C1", "S2"])

    def test_a_reservation_stops_no_row(self):
        self.reserve("1002")
        self.reserve("1003")
        self.sync("ports", "1002,A 1003,B")
        self.assertEqual(self.show("1002")["status"], "assigned")
        self.expect(_1003="B")

    def test_a_list_s_new_route_does_not_lift_a_suspension(self):
        self.sync("ports", "1002,B")
        self.edit(self.b, "1002", route=route("pbx"), suspended=BARRED, **{"my-account": "C1"})
        self.assertEqual(self.sync("ports", "1002,B")["unchanged"], 1)
        self.sync("ports", "1002,B,@list")
        self.assertEqual(self.sync("ports", "1002,B,@list")["unchanged"], 1)
        self.expect(_1002="B media")
        self.assertEqual(self.label("1002"), "C1")

    def test_a_number_that_only_leaves_the_list_keeps_its_labels_and_suspension(self):
        self.sync("ports", "1002,A 1003,A 1901,C")
        self.edit(self.a, "1002", suspended=BARRED)
        self.edit(self.a, "1003", **{"my-account": "C1"})
        self.sync("ports", "1901,C")
        self.expect(_1002="A media")
        self.assertEqual(self.label("1003"), "C1")

    def test_a_list_s_route_takes_precedence_when_a_suspension_is_given_back(self):
        self.edit(self.a, "1001", suspended=BARRED)
        self.sync("ports", "1901,C")
        self.sync("ports", "1001,B 1902,C")
        self.assertEqual(self.sync("ports", "1001,A,@list 1903,C")["given_back"], 1)
        self.expect(_1001="A media")
        self.edit(self.a, "1001", suspended=None)
        self.expect(_1001="A list")

    def test_labels_and_a_suspension_are_given_back(self):
        self.edit(self.a, "1*", route=route("sbc"))
        self.edit(self.a, "1002", assignee="Bob", suspended="yes")
        self.edit(self.a, "1001", suspended=BARRED, **{"my-account": "C1"})
        self.sync("ports", "1901,C")
        self.sync("ports", "1001,B 1002,B 1902,C")
        self.assertIsNone(self.label("1001"))
        self.assertEqual(self.sync("ports", "1001,A 1002,A 1903,C")["given_back"], 2)
        self.assertEqual(self.label("1001"), "C1")
        self.expect(_1001="A media", _1002="A")
        for digits in "1001", "1002":
            self.edit(self.a, digits, suspended=None)
        self.expect(_1001="A pbx", _1002="A sbc")
        self.assertEqual(self.show("1001")["backup_route"], route("home"))


HEAD = "number,route,assignee,my-account,my-supplier"
BLOCK = "+1201555*,sip:{number}@sbc.example,,,Acme"
PART = "+120155501*,,,,Bolt"
ANN = "+12015550100,sip:ann@pbx.example,Ann,C1,"
BOB = "+12015550200,,Bob,C2,"
SHEET = HEAD, BLOCK, PART, ANN, BOB


class Sheets(sheets.Registry):
    def setUp(self):
        super().setUp()
        self.clerk = self.carrier("A")
        self.apply(*SHEET)

    def edit(self, number, **values):
        self.clerk.ok("PATCH", f"/v1/numbers/{number}", values)

    def labels(self, number):
        return {name: text for name, text in self.show(number).items() if name.startswith("my-")}

    def test_labels_follow_the_columns(self):
        self.assertEqual(self.unattended(*SHEET, max_affected=0).plan, [])
        self.edit("+120155501*", **{"my-area": "North"})
        self.edit("+12015550100", **{"my-ticket": "T1"})
        done = self.unattended(HEAD, BLOCK, ANN.replace("C1", ""), BOB)
        self.assertCountEqual(done.plan, [("+12015550100", "changed"), ("+120155501*", "changed")])
        self.assertEqual(
            self.labels("+12015550100"),
            {"my-area": "North", "my-supplier": "Acme", "my-ticket": "T1"},
        )
        self.undo(done)
        self.assertEqual(self.unattended(*SHEET, max_affected=0).plan, [])

    def test_an_entry_or_block_without_a_row_loses_its_labels_in_one_line(self):
        more = "+120155502*,sip:{number}@east.example,,,Core", "+1201556*,,,,Dial"
        self.apply(*SHEET, *more)
        done = self.apply(*SHEET)
        self.assertCountEqual(done.plan, [("+120155502*", "removed"), ("+1201556*", "removed")])
        self.assertEqual(self.labels("+12015550200")["my-supplier"], "Acme")

    def test_an_export_with_labels_and_a_suspension_changes_nothing(self):
        self.load("number,my-use", "+12015550100*,test", "+12015550300*,test")
        self.edit("+12015550100", suspended=BARRED)
        exported = self.export()
        self.assertEqual(self.unattended(*exported, max_affected=0).plan, [])
        self.assertEqual(self.load(*exported).result["unchanged"], len(exported) - 1)

    def test_a_row_with_only_labels_needs_a_confirmation_to_assign(self):
        stock = "+12015550300,,,,Acme"
        self.assertEqual(self.asked(*SHEET, stock).objections, ["+12015550300"])
        self.unattended(*SHEET, stock.replace("Acme", "Bolt"))

    def test_a_suspension_stays_and_is_no_difference(self):
        self.edit("+12015550100", suspended=BARRED)
        self.edit("+12015550200", suspended="yes")
        self.assertEqual(self.unattended(*SHEET, max_affected=0).plan, [])
        self.unattended(HEAD, BLOCK, PART, ANN.replace("pbx", "new"), BOB)
        self.assertEqual(self.served("+12015550100")[1], "media.example")
        done = self.objected(HEAD, BLOCK, PART, ANN.replace("pbx", "new"))
        self.assertEqual(done.losses, {"+12015550200": ["suspended"]})
        for number, host in ("+12015550100", "new.example"), ("+12015550200", "sbc.example"):
            self.edit(number, suspended=None)
            self.assertEqual(self.served(number)[1], host)

    def test_the_extensions_of_a_suspended_number_are_no_difference(self):
        rows = (
            "number,route,digits",
            "+49302312510,sip:desk@firm.example,11-13",
            "+493023125101,sip:fax@gateway.example,",
            "+493023125102*,sip:{number}@branch.example,",
        )
        self.apply(*rows)
        self.edit("+49302312510", suspended=BARRED)
        self.assertEqual(self.unattended(*rows, max_affected=0).plan, [])
        self.assertEqual(self.served("+493023125101")[1], "media.example")

    def test_the_row_of_a_reserved_number_is_kept(self):
        body = {"numbers": ["+12015550300"], "reserved_for": "Q-1"}
        self.clerk.ok("PATCH", "/v1/numbers", body)
        self.assertEqual(self.unattended(*SHEET, max_affected=0).plan, [])
        rows = "+12015550300,,Cy,,", "+12015550301,,Di,,"
        done = self.sheet(*SHEET, *rows, confirms=True, take_over=True)
        self.assertEqual(done.kept, ["+12015550300"], done)
        self.assertEqual(self.status("+12015550301"), "assigned")
        self.assertEqual(self.status("+12015550300"), "allocated")

    def test_a_zone_file_may_have_labels_at_whois_names_only(self):
        name, zone = "0.0.3.0.5.5.5.1.0.2.1", pathlib.Path(self.registrar.directory, "stock.zone")
        zone.write_text(f'{name} 300 TXT "ocn=A"\n{name} 300 TXT "my-account=C3"\n')
        self.ctl("import", str(zone), expect=1)
        zone.write_text(f'{name}.w 300 TXT "my-account=C3"\n{name} 300 TXT "ocn=A"\n')
        self.ctl("import", str(zone))
        self.assertEqual(self.labels("+12015550300")["my-account"], "C3")


class BeforeFinalizing(unittest.TestCase):
    def test_a_column_of_labels_is_refused_once_with_the_remedy(self):
        release = pathlib.Path(frozen.RELEASES, "1.2")
        facts = json.loads((release / "facts.json").read_text())
        registrar = frozen.Registrar(facts["time"]).unpack(release).start()
        self.addCleanup(registrar.stop)
        path = pathlib.Path(registrar.directory, "invoice.csv")
        path.write_text("number,my-account\n+12015550100,C1\n+12015550101,\n")
        said = registrar.ctl("import", str(path), "--keep-going", expect=1).stderr
        self.assertEqual(said.count("e164ctl upgrade --finalize"), 1, said)
