"""A change by hand moves no call that it does not name. Each refusal can be forced by the
authority, and each remedy that its message names works."""

from fixtures import fixture, sheets, update_fixture, wire


def route(host):
    return f"route=sip:x@{host}"


class Registry(sheets.Registry):
    def setUp(self):
        super().setUp()
        self.a = self.carrier("A")
        self.carrier("B")
        for ocn in "AB":
            self.ctl("carrier", "set", ocn, f"default_route=sip:x@{ocn.lower()}")

    def host(self, number):
        return self.served(number)[1]

    def update(self, lines, force=False):
        """The authority adds TXT records, {name: text}, and names A as the holder."""
        message = update_fixture.message(update_fixture.authority(self.registrar), fixture.ZONE)
        if force:
            message.present("_force", "TXT", "1")
        for name, text in lines.items():
            owner = ".".join(reversed(name.lstrip("+")))
            message.present("_has." + owner, "TXT", "ocn=A")
            message.add(owner, 300, "TXT", text)
        return update_fixture.send(self.registrar.address, message).rcode

    def transfer(self, block, *words, expect=0):
        return self.ctl("transfer", block, "--from", "A", "--to", "B", *words, expect=expect).stderr

    def check_only_force_transfers(self, block, number):
        """In each channel, and an undo brings the block back unforced."""
        body = {"numbers": [block], "from": "A", "to": "B"}
        self.assertEqual(self.boss.refusal("POST", "/v1/transfers", body), (409, "reroutes"))
        self.assertIn("--force", self.transfer(block, "--dry-run", expect=1))
        self.assertEqual(self.update({block: "ocn=B"}), "REFUSED")
        self.assertEqual(self.served(number)[0], "A")
        for force in (
            lambda: self.boss.ok("POST", "/v1/transfers?force=true", body),
            lambda: self.transfer(block, "--force"),
            lambda: self.update({block: "ocn=B"}, force=True),
        ):
            force()
            self.assertEqual(self.served(number)[0], "B")
            self.ctl("undo", self.ctl("history", block).stdout.split("action ")[-1][:24])
            self.assertEqual(self.served(number)[0], "A")


@fixture.slow
class RoutedPart(Registry):
    BLOCK, PART, NUMBER = "+1201555*", "+1201555021*", "+12015550210"

    def setUp(self):
        super().setUp()
        self.ctl("allocate", self.BLOCK, "--ocn", "A")
        self.ctl("set", self.PART, route("pbx"))

    def test_only_force_takes_it(self):
        self.assertIn(self.PART, self.transfer(self.BLOCK, expect=1))
        self.transfer("+12015550*", route("east"), expect=1)
        self.check_only_force_transfers(self.BLOCK, self.NUMBER)

    def test_its_working_numbers_stay_once_they_are_assigned(self):
        self.ctl("allocate", "+12015550200", "+12015550220", "--ocn", "A")
        self.transfer(self.BLOCK, expect=1)
        self.a.ok("POST", "/v1/numbers", {"numbers": ["+12015550210..+12015550214"]})
        self.transfer(self.BLOCK)
        self.assertEqual([self.host(self.NUMBER), self.host("+12015550215")], ["pbx", "b"])

    def test_it_goes_once_its_route_is_unset(self):
        self.ctl("set", self.PART, "cnam=CLINIC")
        self.ctl("unset", self.PART, "route")
        self.transfer(self.BLOCK)

    def test_it_goes_if_the_gaining_carrier_routes_it(self):
        self.ctl("set", self.PART, "--ocn", "B", "cnam=CLINIC")
        self.transfer(self.BLOCK, expect=1)
        self.ctl("set", self.PART, "--ocn", "B", route("new"))
        self.transfer(self.BLOCK)
        self.assertEqual(self.host(self.NUMBER), "new")

    def test_it_goes_if_it_is_named_or_is_not_routed_separately(self):
        self.transfer(self.PART, "--dry-run")
        self.transfer(self.BLOCK, "--dry-run", route("pbx"))
        self.ctl("set", self.PART, route("a"))
        self.transfer(self.BLOCK)

    def test_it_goes_when_all_its_numbers_have_left(self):
        self.ctl("port", "+12015550210..+12015550214", "--from", "A", "--to", "B")
        self.transfer(self.BLOCK, expect=1)
        self.ctl("release", "+12015550215..+12015550219")
        self.transfer(self.BLOCK)

    def test_a_withdrawal_does_not_stop_its_calls(self):
        self.ctl("carrier", "set", "A", "default_route=")
        self.assertIn("[reroutes]", self.ctl("release", self.BLOCK, expect=1).stderr)
        self.ctl("release", self.BLOCK, "--force")

    def test_an_import_and_an_undo_take_it(self):
        moved = self.load("number,from,ocn", f"{self.BLOCK},A,B", take_over=True)
        self.ctl("set", "+1201555099*", route("shop"))
        self.undo(moved)
        self.assertEqual([self.host(self.NUMBER), self.host("+12015550990")], ["pbx", "a"])


class DefaultRoutingNumber(Registry):
    BLOCK, NUMBER = "+1201555*", "+12015551234"

    def setUp(self):
        super().setUp()
        self.ctl("allocate", self.BLOCK, "+1201556*", "--ocn", "A")
        self.ctl("carrier", "set", "A", "default_lrn=+12015550000")

    def test_only_force_takes_its_block(self):
        self.transfer("+12015551*", "--dry-run")
        self.transfer("+12015550*", expect=1)
        self.assertIn("[foreign-lrn-default]", self.transfer(self.BLOCK, "--force", "--dry-run"))
        self.check_only_force_transfers(self.BLOCK, self.NUMBER)

    def test_its_block_goes_once_the_carrier_has_another(self):
        self.a.ok("PATCH", "/v1/carriers/A", {"default_lrn": "+12015560000"})
        self.assertEqual(self.transfer(self.BLOCK), "")

    def test_a_withdrawal_is_refused_too(self):
        self.ctl("carrier", "set", "A", "default_route=")
        self.assertIn("[reroutes]", self.ctl("release", self.BLOCK, expect=1).stderr)

    def test_an_import_only_warns(self):
        moved = self.load("number,from,ocn", f"{self.BLOCK},A,B", take_over=True)
        self.assertIn("foreign-lrn-default", [line["code"] for line in moved.of_type("warning")])


class MainNumber(Registry):
    MAIN, ENTRY = "+3902123777", "+3902123777*"
    DESK = {"route": "sip:x@desk"}

    def setUp(self):
        super().setUp()
        self.ctl("allocate", "+3902123*", "--ocn", "A", "--digits", "9-13")
        self.ctl("set", self.ENTRY, route("pbx"), "cnam=FIRM")

    def hosts(self):
        return [self.host(self.MAIN), self.host(self.MAIN + "12")]

    def patch(self, name, body):
        return self.a.ok("PATCH", f"/v1/numbers/{name}", body)

    def route_by_update(self, force):
        message = update_fixture.message(update_fixture.authority(self.registrar), fixture.ZONE)
        owner = wire.owner_of(self.MAIN[1:], fixture.ZONE).rstrip(".") + "."
        if force:
            message.present("_force", "TXT", "1")
        message.delete(owner, "TXT", "route")
        message.add(owner, 300, "NAPTR", '100 10 "u" "E2U+sip" "!^.*$!sip:x@desk!" .')
        return update_fixture.send(self.registrar.address, message).rcode

    def test_only_the_authoritys_force_takes_the_extensions(self):
        path = f"/v1/numbers/{self.MAIN}"
        for client, method, where, body in (
            (self.a, "PATCH", path, self.DESK),
            (self.a, "PATCH", path + "?force=true", self.DESK),
            (self.a, "POST", "/v1/numbers", {"numbers": [self.MAIN], **self.DESK}),
            (self.boss, "PATCH", path, self.DESK),
        ):
            self.assertEqual(client.refusal(method, where, body), (409, "overlap"))
        self.assertIn("--force", self.ctl("set", self.MAIN, route("desk"), expect=1).stderr)
        self.assertEqual(self.route_by_update(False), "REFUSED")
        for force in (
            lambda: self.boss.ok("PATCH", path + "?force=true", self.DESK),
            lambda: self.ctl("set", self.MAIN, route("desk"), "--force"),
            lambda: self.route_by_update(True),
        ):
            self.assertEqual(self.hosts(), ["pbx", "pbx"])
            force()
            self.assertEqual(self.hosts(), ["desk", "desk"])
            self.patch(self.MAIN, {"route": None})

    def test_the_entry_reroutes_them_all(self):
        self.patch(self.MAIN, {"assignee": "Firm"})
        self.patch(self.ENTRY, self.DESK)
        self.assertEqual(self.hosts(), ["desk", "desk"])

    def test_the_number_is_routed_alone_after_the_entry_is_unset(self):
        self.patch(self.ENTRY, {"route": None, "cnam": None})
        self.patch(self.MAIN, self.DESK)
        self.patch(self.ENTRY, {"route": "sip:x@pbx", "cnam": "FIRM"})
        self.assertEqual(self.hosts(), ["desk", "pbx"])

    def test_a_port_and_an_import_are_not_refused(self):
        self.ctl("port", self.MAIN, "--from", "A", "--to", "B", route("desk"), "--dry-run")
        done = self.load("number,route", f"{self.MAIN},sip:x@desk")
        self.assertEqual([line["code"] for line in done.of_type("warning")], ["hidden-entry"])
