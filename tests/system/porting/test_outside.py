"""A lone carrier's ports with carriers outside the registry, and the rules that protect its
customers from its own authority key."""

import itertools
import pathlib
import unittest

from fixtures import api, cluster_fixture, fixture, update_fixture as uf, wire

SHEET = """number,route,assignee,digits
+441134960*,sip:{number}@sbc.example,,12
+441134960100..+441134960102,,Ann,
+493023125100..+493023125129,sip:{number}@pbx.example,Bakery,
"""
ANN, STRANGER, LRN = "+441134960100", "+442079460123", "+441614960000"
FAX = '100 10 "u" "E2U+sip" "!^.*$!sip:fax@old.example!" .'
SERIALS = itertools.count()


class LoneCarrier(unittest.TestCase):
    def start(self):
        registrar = fixture.Registrar()
        registrar.init()
        self.addCleanup(registrar.start().stop)
        return registrar

    def setUp(self):
        self.registrar = self.start()
        self.ctl, self.authority = self.registrar.ctl, api.operator(self.registrar)
        self.ctl("country", "GB")
        self.load(SHEET, "--sheet")
        self.ctl("carrier", "set", "LOCAL", "outside_ports=yes")
        self.clerk = self.add_key("clerk", "all")

    def add_key(self, name, scope, ocn="LOCAL"):
        self.key = uf.Key(
            self.ctl("key", "add", name, "--role", "carrier", "--ocn", ocn, "--scope", scope).stdout
        )
        return api.Client(self.registrar, self.key)

    def load(self, text, *options, **how):
        path = pathlib.Path(self.registrar.directory, "file.csv")
        path.write_text(text)
        return self.ctl("import", str(path), *options, **how)

    def routes(self, number):
        return " ".join(uf.records(self.registrar.address, ".".join(reversed(number[1:])), "NAPTR"))

    def port_out(self, number, **terms):
        return self.clerk.ok(
            "POST", "/v1/ports", {"numbers": [number], "to": "OTHER", "set": {"lrn": LRN}, **terms}
        )

    def port_in(self, number, **terms):
        return self.clerk.ok(
            "POST",
            "/v1/ports",
            {
                "numbers": [number],
                "set": {"route": "sip:{number}@new.example", "assignee": "Jo"},
                **terms,
            },
        )


class Cluster(LoneCarrier):
    def start(self):
        self.cluster = cluster_fixture.Cluster()
        self.addCleanup(self.cluster.stop)
        return self.cluster.leader()

    def test_each_registrar_has_the_ports_in_its_history(self):
        orders = [self.port_out(ANN), self.port_in(ANN), self.port_in(STRANGER)]
        self.assertEqual(
            [(one["state"], one["proof"], one.get("warnings", [])) for one in orders],
            [("completed", "recorded", [])] * 3,
        )
        self.cluster.settle()
        for member in self.cluster.members:
            events = api.operator(member).get("/v1/events?type=ported")["items"]
            self.assertEqual(
                [(one["number"], one["from"], one["to"]) for one in events],
                [(ANN, "LOCAL", "OTHER"), (ANN, "OTHER", "LOCAL"), (STRANGER, "OTHER", "LOCAL")],
            )


@fixture.slow
class Ports(LoneCarrier):
    def test_a_leaver_has_only_its_routing_number(self):
        self.port_out(ANN)
        self.port_out("+493023125100..+493023125129")
        for number in ANN, "+49302312510", "+4930231251123":
            self.assertRegex(self.routes(number), "^[^@]*rn=.441614960000[^@]*$")
        self.assertNotIn(ANN, self.clerk.get("/v1/available?prefix=%2B44113496010")["items"])
        self.assertIn(f"{ANN},OTHER", self.clerk.get("/v1/ported"))
        self.assertEqual(self.clerk.get("/v1/registry")["sole_carrier"], "LOCAL")
        self.assertIn("OTHER", self.ctl("show", ANN).stdout)
        self.assertIn(
            "OTHER", str(self.clerk.get("/rdap/domain/" + wire.owner_of(ANN[1:], fixture.ZONE)))
        )

    def test_an_edit_of_its_range_does_not_reach_a_leaver(self):
        self.port_out(ANN)
        before, span = self.routes(ANN), f"{ANN}..+441134960102"
        self.assertEqual(
            self.clerk.refusal("PATCH", "/v1/numbers", {"numbers": [span], "lrn": "+441134960000"})[
                1
            ],
            "not-holder",
        )
        result = self.clerk.load(
            "assignments=true&keep_going=true", f"number,lrn\n{span},+441134960000\n"
        )[-1]
        self.assertEqual((result["changed"], result["refused"]), (2, 1))
        self.ctl("set", span, "route=sip:a@b.example", expect=1)
        self.ctl("release", span, expect=1)
        self.load(SHEET, "--sheet", expect=1)
        self.assertEqual(
            self.add_key("desk", "change").refusal(
                "PATCH", f"/v1/numbers/{ANN}", {"lrn": STRANGER}
            ),
            (403, "not-authorized"),
        )
        self.assertEqual(self.routes(ANN), before)

    def test_the_carrier_steers_its_own_order(self):
        for order, holder in (self.port_out(ANN, activation="manual"), "OTHER"), (
            self.port_in(STRANGER, activation="manual"),
            "LOCAL",
        ):
            self.assertEqual(order["state"], "confirmed")
            self.clerk.ok("POST", f"/v1/ports/{order['id']}/activate", {})
            self.assertEqual(self.registrar.holder(order["numbers"][0][1:]), holder)

    def test_a_port_in_says_where_calls_go(self):
        for terms in {}, {"activation": "manual"}:
            body = {"numbers": [STRANGER], "set": {"assignee": "Jo"}, **terms}
            self.assertEqual(self.clerk.refusal("POST", "/v1/ports", body), (422, "invalid-value"))
        words = "port", STRANGER, "--from", "OTHER", "--to", "LOCAL"
        self.assertIn("route=none", self.ctl(*words, expect=1).stderr)
        self.ctl(*words, "route=none")
        self.port_out(ANN)
        self.port_in(ANN, set={})
        self.assertIn("sbc.example", self.routes(ANN))

    def test_a_scheduled_port_in_outlasts_the_default_route(self):
        self.ctl("carrier", "set", "LOCAL", "default_route=sip:{number}@default.example")
        order = self.port_in(STRANGER, set={}, activation="manual")
        self.ctl("carrier", "set", "LOCAL", "default_route=")
        self.clerk.ok("POST", f"/v1/ports/{order['id']}/activate", {})
        self.assertEqual(self.registrar.holder(STRANGER[1:]), "LOCAL")

    def test_a_row_takes_no_calls_before_the_day_of_its_port_in(self):
        order = self.port_in(STRANGER, activation="manual")
        sheet = SHEET + f"{STRANGER},sip:{{number}}@new.example,Jo,\n"
        self.assertIn("after the port", self.load(sheet, "--sheet", expect=1).stderr)
        self.load(f"number,ocn,route\n{STRANGER},LOCAL,sip:jo@new.example\n", expect=1)
        self.assertEqual(self.routes(STRANGER), "")
        done = self.clerk.ok("POST", f"/v1/ports/{order['id']}/activate", {})
        self.assertEqual(done["state"], "completed")
        self.load(sheet, "--sheet")

    def test_nor_does_a_row_above_or_below_its_numbers(self):
        self.ctl("carrier", "set", "LOCAL", "default_route=sip:{number}@default.example")
        for ordered, number, digits in (
            ("+12125550100..+12125550199", "+121255501*", ""),
            ("+494066969100..+494066969129", "+4940669691", "10-15"),
            ("+4315550123", "+431555012312", ""),
        ):
            order = self.port_in(ordered, activation="manual")
            refused = self.load(f"{SHEET}{number},,,{digits}\n", "--sheet", expect=1)
            self.assertIn("after the port", refused.stderr)
            self.load(
                f"number,ocn,digits\n+12015550100,LOCAL,\n{number},LOCAL,{digits}\n", expect=1
            )
            self.assertEqual(self.routes("+12015550100"), "")
            self.clerk.ok("POST", f"/v1/ports/{order['id']}/cancel", {})

    def by_authority(self, name, kind, data, is_forced=False):
        key = uf.Key(self.ctl("key", "add", f"script{next(SERIALS)}", "--role", "authority").stdout)
        update = uf.message(key, fixture.ZONE)
        if is_forced:
            update.present("_force", "TXT", '"1"')
        update.add(".".join(reversed(name)), 300, kind, data)
        return uf.send(self.registrar.address, update).rcode

    def test_no_write_spoils_a_scheduled_port_in(self):
        order = self.port_in("+494066969100..+494066969129", activation="manual")
        for name in "494066969105", "4940669691051", "494066969105*", "49406696910":
            self.assertEqual(self.by_authority(name, "NAPTR", FAX), "REFUSED", name)
        self.assertEqual(self.by_authority("4940669", "NS", "ns.example."), "REFUSED")
        self.ctl("reserve", "+4940669691*", "--reason", "tests", expect=1)
        for name in "494066969130", "4940669*":
            self.assertEqual(self.by_authority(name, "NAPTR", FAX), "NOERROR", name)
        self.clerk.ok("POST", f"/v1/ports/{order['id']}/activate", {})
        self.assertIn("new.example", self.routes("+49406696910"))

    def test_a_scheduled_port_in_outlasts_a_forced_record_and_a_new_pool(self):
        order = self.port_in("+442079460120..+442079460129", activation="manual")
        for name in "442079460123", "4420794601241":
            self.assertEqual(self.by_authority(name, "NAPTR", FAX, is_forced=True), "NOERROR")
        self.ctl("pool", "open", "+442079460", "--digits", "12", "--block-digits", "10")
        rival = self.add_key("rival", "all", "5678")
        for taken in "+4420794601*", "+442079460125":
            self.assertEqual(rival.refusal("POST", "/v1/numbers", {"numbers": [taken]})[0], 409)
        done = self.clerk.ok("POST", f"/v1/ports/{order['id']}/activate", {})
        self.assertEqual(done["state"], "completed", done)
        self.assertIn("new.example", self.routes("+442079460123"))
        self.assertNotIn("fax", self.routes("+442079460123"))
        self.assertEqual(len(self.clerk.get("/v1/events?type=ported")["items"]), 10)
        self.ctl("undo", order["id"])
        self.assertIn("fax", self.routes("+442079460123"))

    def test_a_scheduled_port_in_outlasts_a_pool_of_another_length(self):
        order = self.port_in("+4944123400", activation="manual")
        self.ctl("pool", "close", "+4944", "--digits", "12")
        done = self.clerk.ok("POST", f"/v1/ports/{order['id']}/activate", {})
        self.assertEqual(done["state"], "completed", done)

    def test_a_sync_that_spoils_a_port_in_warns(self):
        self.port_in(STRANGER, activation="manual")
        plan = "number,ocn,digits\n+442079460*,5678,12\n"
        for options in ["--dry-run"], []:
            said = self.load(plan, "--sync", "plan", *options, expect=None)
            self.assertIn("[order-spoiled]", said.stdout + said.stderr)

    def test_a_port_in_with_only_a_routing_number_warns_a_carrier_that_uses_sip(self):
        def warnings(client, lrn):
            body = {"numbers": [STRANGER], "set": {"lrn": lrn}}
            order = client.ok("POST", "/v1/ports?dry_run=true", body)
            return [warning["code"] for warning in order.get("warnings", ())]

        for lrn in "+441134960000", "D123":
            self.assertEqual(warnings(self.clerk, lrn), ["no-route"])
        self.ctl("carrier", "set", "LOCAL", "default_route=sip:{number}@default.example")
        self.assertEqual(warnings(self.clerk, "D123"), [])
        switched = self.add_key("tdm", "all", "5678")
        self.ctl("carrier", "set", "5678", "outside_ports=yes")
        self.ctl("allocate", "+441614960*", "--ocn", "5678", "--digits", "12")
        for lrn in LRN, "D124":
            self.assertEqual(warnings(switched, lrn), [])
        switched.ok("POST", "/v1/ports", {"numbers": [STRANGER], "set": {"lrn": LRN}})

    def test_a_port_in_overlaps_nothing(self):
        self.ctl("pool", "close", "+441174960", "--digits", "12")
        self.ctl("reserve", "+441184960100", "--reason", "tests")
        self.ctl("release", "+493023125129")
        self.add_key("rival", "all", "5678")
        self.ctl("carrier", "set", "5678", "outside_ports=yes", "default_route=sip:a@b.example")
        for number in (
            "441174960100",
            "44117496",
            "441184960100",
            "44113496",
            "49302312510",
            "493023125129",
            "3312",
        ):
            update = uf.message(self.key, fixture.ZONE)
            update.add("_port", 0, "TXT", "order")
            update.add(".".join(reversed(number)), 300, "TXT", "ocn=5678")
            self.assertEqual(uf.send(self.registrar.address, update).rcode, "REFUSED", number)

    def test_a_refused_port_in_names_the_reservation(self):
        for reserved, number in (
            ("+441184960100", "+441184960100"),
            ("+441184961*", "+441184961100"),
            ("+4940669692", "+494066969200"),
            ("+4940669691001", "+494066969100"),
        ):
            self.ctl("reserve", reserved, "--reason", "tests")
            body = {"numbers": [number], "set": {"route": "sip:jo@new.example"}}
            self.assertEqual(self.clerk.refusal("POST", "/v1/ports", body), (409, "reserved"))

    def test_a_port_in_displaces_no_order(self):
        self.port_in("+494066969100", activation="manual")
        rival = self.add_key("rival", "all", "5678")
        self.ctl("carrier", "set", "5678", "outside_ports=yes", "default_route=sip:a@b.example")
        for number in "+494066969100", "+49406696910", "+4940669691001":
            for activation in "automatic", "manual":
                self.assertEqual(
                    rival.refusal(
                        "POST", "/v1/ports", {"numbers": [number], "activation": activation}
                    ),
                    (409, "order-open"),
                    number,
                )

    def test_the_next_free_number_of_a_new_pool_passes_over_a_port_in(self):
        self.port_in("+33142000000", activation="manual")
        self.ctl("pool", "open", "+33142")
        self.add_key("rival", "all", "5678")
        self.ctl("allocate", "+33142", "--count", "1", "--ocn", "5678")

    def test_an_undo_needs_the_right_like_the_port_that_it_makes(self):
        def undo(number):
            return self.clerk.ok("POST", "/v1/undo", {"number": number, "last": True})[-1]["ok"]

        self.port_in(STRANGER)
        self.port_out(ANN)
        self.assertEqual([undo(STRANGER), undo(ANN)], [True, True])
        self.ctl("carrier", "set", "LOCAL", "outside_ports=no")
        self.assertEqual([undo(STRANGER), undo(ANN)], [False, False])
        self.ctl("carrier", "set", "LOCAL", "outside_ports=yes")
        self.ctl("pool", "close", "+4420", "--digits", "12")
        self.assertEqual([undo(STRANGER), undo(ANN)], [False, True])

    def test_the_authority_names_the_outside(self):
        self.ctl("port", STRANGER, "--from", "LOCAL", "--to", "OTHER", f"lrn={LRN}", expect=1)
        self.ctl("port", ANN, "--from", "LOCAL", "--to", "OTHER", expect=1)
        self.ctl("port", STRANGER, "--from", "OTHER", "route=sip:a@b.example")
        self.ctl("key", "add", "other", "--role", "carrier", "--ocn", "OTHER", expect=1)

    def test_a_restore_reverses_all_recorded_ports(self):
        self.ctl("port", ANN, "--from", "LOCAL", "--to", "OTHER", f"lrn={LRN}")
        before = self.ctl("export").stdout
        self.port_in(ANN)
        self.port_in(STRANGER)
        self.port_out("+441134960101")
        self.port_out("+441134960102", activation="manual")
        self.ctl("key", "revoke", "clerk")
        self.registrar.restore("clerk", "1h")
        self.assertEqual(self.ctl("export").stdout, before)
        self.assertEqual(self.authority.get("/v1/ports?state=open")["items"], [])
        self.ctl("port", STRANGER, "--from", "OTHER", "route=sip:a@b.example")

    def test_lists_may_name_the_outside_but_reverse_no_port(self):
        self.port_in(STRANGER)
        for number in "+442079460124", "+442079460125":
            self.authority.load(
                "sync=ports", f"number,ocn\n{STRANGER},OTHER\n{number},OTHER\n", confirms=True
            )
        self.assertEqual(
            [self.registrar.holder(f"44207946012{last}") for last in "345"],
            ["LOCAL", None, "OTHER"],
        )
        self.load("number,ocn,assignee\n+442079460126,OTHER,Jo\n", "--dry-run", expect=1)


@fixture.slow
class Integrity(LoneCarrier):
    def test_a_customer_needs_a_number_that_is_free(self):
        self.ctl("release", ANN)
        self.ctl("reserve", "+4411349609*", "--reason", "tests", "--force")
        for number, code in (ANN, "aging"), ("+441134960900", "reserved"):
            for method in "POST", "PATCH":
                self.assertEqual(
                    self.authority.refusal(
                        method, "/v1/numbers", {"numbers": [number], "assignee": "Jo"}
                    ),
                    (409, code),
                )
            self.load(f"number,assignee\n{number},Jo\n", expect=1)
        self.ctl("set", STRANGER, "assignee=Jo", expect=1)

    def test_a_new_block_takes_no_customers_calls(self):
        self.ctl("allocate", "+4411349601*", "route=sip:a@firm.example", expect=1)
        self.ctl("allocate", "+4411349602*", "route=sip:a@firm.example")

    def test_a_switchboard_stays_with_its_range(self):
        self.ctl("set", "+49302312510", "cnam=BAKERY", expect=1)
        self.assertIn("pbx.example", self.routes("+49302312510"))

    def test_an_entry_that_its_main_number_hides_draws_a_warning(self):
        def route(name, host):
            body = {"route": f"sip:{{number}}@{host}.example"}
            said = self.clerk.ok("PATCH", f"/v1/numbers/{name}", body)
            return [warning["code"] for warning in said.get("warnings", ())]

        self.load("number,ocn,route,digits\n+3902123*,LOCAL,sip:a@sbc.example,9-12\n")
        self.assertEqual(route("+3902123666", "desk") + route("+3902123666*", "pbx"), [])
        route("+3902123777*", "desk")
        self.assertEqual(route("+3902123777", "desk"), ["hidden-entry"])
        self.assertEqual(route("+3902123777*", "pbx"), ["hidden-entry"])
        self.assertIn("desk", self.routes("+390212377712"))
        self.clerk.ok("PATCH", "/v1/numbers/+3902123777*", {"route": None})
        self.assertEqual(route("+3902123777*", "pbx"), [])
        self.assertIn("pbx", self.routes("+390212377712"))
        # with one length, there are no extensions
        self.assertEqual(route("+44113496020*", "pbx")[1:] + route("+441134960200", "desk"), [])

    def test_the_end_of_a_reservation_names_a_block_that_is_still_reserved(self):
        self.ctl("reserve", "+441184960100", "--reason", "tests")
        self.ctl("reserve", "+441184960*", "--reason", "drama")
        for name in "+441184960100", "+441184960101", "+4411849601*":
            said = self.ctl("reserve", name, "--cancel").stderr
            self.assertRegex(said, r"\+441184960\*.*\[still-reserved\]")
        self.assertEqual(self.ctl("reserve", "+441184960*", "--cancel").stderr, "")

    def test_the_first_refusal_shows_a_whole_row_for_a_block(self):
        for text in "0114 496 0xxx", "0114 496 0*":
            said = self.load(f"number,route,notes\n{text},sip:a@b.example,Leeds\n", expect=1).stderr
            self.assertRegex(said, r"\+4411.4960\*.*12 in a column 'digits'.*#notes")
        self.load("number,route,digits,#notes\n+441144960*,sip:a@b.example,12,Leeds\n")
