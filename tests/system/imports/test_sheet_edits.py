"""A sheet's job does not release or reroute what a colleague has added or rerouted by hand."""

from fixtures import sheets

HEAD = "number,route,assignee,digits"
BLOCK = "+1201555*,sip:{number}@sbc.example,,11"
ANN = "+12015550100,sip:ann@pbx.example,Ann,"
FIRM = "+49302312510,sip:desk@firm.example,Firm,11-13"
SHEET = HEAD, BLOCK, ANN, FIRM


class Edits(sheets.Registry):
    def setUp(self):
        super().setUp()
        self.clerk = self.carrier("A")
        self.apply(*SHEET)

    def edit(self, number, **values):
        self.clerk.ok("PATCH", f"/v1/numbers/{number}", values)

    def test_a_job_spares_a_new_number_extension_or_entry(self):
        for name in "+12015550200", "+493023125101", "+12015553*":
            self.edit(name, route="sip:cy@new.example")
            self.assertEqual(self.objected(*SHEET).objections, [name])
            self.apply(*SHEET)
            self.assertNotEqual(self.served(name.replace("*", "000"))[1], "new.example")

    def test_a_job_spares_a_new_route(self):
        for name in "+12015550100", "+1201555*":
            self.edit(name, route="sip:moved@new.example")
            self.assertEqual(self.asked(*SHEET).objections, [name])
        self.assertEqual(self.served("+12015550100")[1], "pbx.example")

    def test_a_job_spares_what_an_ordinary_import_has_added_or_rerouted(self):
        for name in "+12015550100", "+12015550200":
            self.load("number,route", f"{name},sip:bulk@new.example")
            self.assertEqual(self.asked(*SHEET).objections, [name])

    def test_a_job_spares_a_removed_route(self):
        self.edit("+12015550100", route=None)
        self.objected(*SHEET)

    def test_a_row_that_agrees_gives_the_name_back_to_the_sheet(self):
        for name in "+12015550200", "+493023125101", "+12015553*":
            self.edit(name, route="sip:cy@new.example")
            done = self.unattended(*SHEET, f"{name},sip:cy@new.example,,", max_affected=0)
            self.assertEqual(done.plan, [])
            self.unattended(*SHEET, f"{name},sip:cy@later.example,,")
            self.assertEqual(self.served(name.replace("*", "000"))[1], "later.example")
            self.apply(*SHEET)

    def test_a_dry_run_gives_nothing_back(self):
        self.edit("+12015550200", route="sip:cy@new.example")
        self.sheet(*SHEET, "+12015550200,sip:cy@new.example,,", dry_run=True)
        self.objected(*SHEET)

    def test_the_sheet_stays_the_master_of_other_values(self):
        self.edit("+12015550100?subscriber=same", assignee="Ann Smith", note="called")
        self.unattended(HEAD, BLOCK, ANN.replace("pbx", "later"), FIRM, subscriber="same")
        shown = self.show("+12015550100")
        self.assertEqual((shown["assignee"], shown["uri"]), ("Ann", "sip:ann@later.example"))

    def test_a_job_spares_a_number_that_was_ported_in(self):
        self.ctl("carrier", "set", "A", "outside_ports=yes")
        body = {"numbers": ["+12125550123"], "set": {"route": "sip:jo@new.example"}}
        self.clerk.ok("POST", "/v1/ports", body)
        self.assertEqual(self.objected(*SHEET).objections, ["+12125550123"])

    def test_a_job_spares_the_route_of_a_port_in(self):
        self.ctl("carrier", "set", "A", "outside_ports=yes")
        body = {"numbers": ["+12125550123"], "set": {"route": "sip:jo@new.example"}}
        self.clerk.ok("POST", "/v1/ports", body)
        self.objected(*SHEET, "+12125550123,,Jo,")
        self.unattended(*SHEET, "+12125550123,sip:jo@new.example,Jo,")

    def test_a_job_spares_a_reinstated_number(self):
        self.unattended(HEAD, BLOCK, FIRM)
        self.ctl("reinstate", "+12015550100")
        self.assertEqual(self.objected(HEAD, BLOCK, FIRM).objections, ["+12015550100"])

    def test_a_job_does_not_reconnect_a_leaver_but_repairs_its_own_release(self):
        self.unattended(HEAD, BLOCK, FIRM)
        self.unattended(*SHEET)
        self.clerk.ok("POST", "/v1/numbers/release", {"numbers": ["+12015550100"]})
        self.assertEqual(self.objected(*SHEET).objections, ["+12015550100"])
        self.unattended(HEAD, BLOCK, FIRM, max_affected=0)

    def test_a_job_spares_a_new_subscriber_on_an_old_number(self):
        route = self.registrar.show("+12015550100")["route"]
        self.edit("+12015550100", assignee="Bob", route=route)
        self.assertEqual(self.stopped(*SHEET, max_affected=9).errors, [])
        self.objected(HEAD, BLOCK, FIRM)
