"""In Germany and Austria, a firm's switchboard and extensions follow its range
(doc/guides/pbx.md). test_model.py checks the same laws in random stories."""

import json

from fixtures import fixture, update_fixture
from numbering import test_ranges

OLD, NEW = (f"sip:{{number}}@{host}.example" for host in ("old", "new"))


class OpenPlan(test_ranges.Registry):
    def load(self, *lines):
        return self.ctl("import - --format csv", input="\n".join([*lines, ""]))

    def holders(self, *numbers):
        """As DNS and the API agree."""
        found = [self.routing(number)[0] for number in numbers]
        for number, ocn in zip(numbers, found):
            texts = update_fixture.records(
                self.registrar.address, ".".join(reversed(number)), "TXT"
            )
            self.assertEqual(
                [text.split('"')[1] for text in texts if "ocn=" in text], [f"ocn={ocn}"] * bool(ocn)
            )
        return found

    def test_the_losing_carrier_cannot_keep_the_switchboard(self):
        for firm, digits in ("4930231251", "12"), ("4319990111", "8-15"):
            self.ctl(f"allocate {firm[:-1]}* --ocn 1510 --digits {digits} route={OLD}")
            self.by("5678", f"port +{firm}00..+{firm}29 route={NEW}")
            self.by("1510", f"port approve +{firm}00..+{firm}29")
            for tail in "", "*", "0", "0*", "00*":
                for command in f"set %s route={OLD}", f"allocate %s route={OLD}", "release %s":
                    self.by("1510", command % f"+{firm}{tail}", expect=None)
            self.assertEqual(
                self.holders(*(firm + tail for tail in ("", "0", "123", "3", "30"))),
                ["5678"] * 3 + ["1510"] * 2,
            )
            self.assertEqual(self.routing(firm + "0"), ("5678", NEW))

    def test_extensions_that_are_released_with_their_number_return_with_it(self):
        firm, fax, all_of_them = "+4315550123", "+431555012399", "+4315550123*"
        self.ctl(f"allocate {firm} --ocn 1510 route={OLD}")
        self.by("1510", f"set {fax} {all_of_them} route={NEW}")
        for way_back in f"reinstate {firm}", f"reinstate {fax} {firm}", "undo {}":
            done = self.by("1510", f"--json release {fax} {firm} {all_of_them}")
            self.assertEqual(self.holders(fax[1:]), [None])
            self.by("1510", way_back.format(json.loads(done.stdout)["action_id"]))
            self.assertEqual(
                [self.routing(one[1:])[1] for one in (firm, fax, firm + "7")], [OLD, NEW, NEW]
            )

    def test_an_update_that_releases_an_extension_and_then_its_number_is_undone(self):
        firm, fax = "4315550124", "431555012499"
        self.ctl(f"allocate +{firm} --ocn 1510 route={OLD}")
        self.by("1510", f"set +{fax} route={NEW}")
        key = update_fixture.Key(self.ctl("key add script --role carrier --ocn 1510").stdout)
        update = update_fixture.message(key, fixture.ZONE)
        for number in fax, firm:
            update.add(".".join(reversed(number)), 300, "TXT", "status=released")
        self.assertEqual(update_fixture.send(self.registrar.address, update).rcode, "NOERROR")
        action = self.by("1510", f"history +{firm}").stdout.split("action ")[-1][:24]
        self.by("1510", f"undo {action}")
        self.assertEqual([self.routing(one)[1] for one in (firm, fax)], [OLD, NEW])

    def test_another_length_is_refused_with_the_right_one(self):
        self.load("block_first,block_last,ocn,digits", "+494066969000,+494066969999,1510,8-15")
        for wrong in "+49406696910..+49406696919", "+4940669691000..+4940669691999":
            self.assertIn(
                "as +494066969100..+494066969199", self.by("5678", f"port {wrong}", expect=2).stderr
            )
        for number, advice in (
            ("+4940669691", "+494066969100..+494066969199"),
            ("+49406696910", "its whole range"),
            ("+4940669691234", "assign +494066969123 first"),
        ):
            for said in (
                self.by("5678", f"port {number}", expect=1),
                self.by("1510", f"allocate {number}", expect=1),
                self.by("1510", f"set {number} cnam=FIRM", expect=1),
            ):
                self.assertIn(advice, said.stderr)
                self.assertNotIn("force", said.stderr)

    def test_a_letterhead_is_looked_up_but_not_changed(self):
        letterhead, advice = "+49221471013-0", "+4922147101300..+4922147101329"
        self.assertIn(advice, self.ctl(f"allocate {letterhead} --ocn 1510", expect=2).stderr)
        for call in (
            ("POST", "/v1/numbers", {"numbers": [letterhead], "carrier": "1510"}),
            ("PATCH", f"/v1/numbers/{letterhead}", {"cnam": "HOTEL"}),
            ("POST", "/v1/ports", {"numbers": [letterhead], "from": "1510", "to": "5678"}),
        ):
            self.assertIn(advice, self.operator.call(*call).body["detail"])
        self.ctl(f"allocate {advice} --ocn 1510")
        self.assertRegex(self.ctl(f"show {letterhead}").stdout, r"Short for +\+4922147101300")

    def test_the_greatest_length_of_a_pool_does_not_limit_extensions(self):
        self.ctl("pool open +49222 --digits 11-13")
        self.by("1510", "allocate +4922247101300..+4922247101329")
        self.assertEqual(self.holders("492224710130", "49222471013123"), ["1510"] * 2)

    def test_a_number_without_extensions_has_a_switchboard_outside_blocks(self):
        self.load("number,ocn,digits", "+498947101300,5678,12")
        self.assertEqual(self.holders("49894710130", "4989471013001"), ["5678", None])

    def test_a_look_up_gives_the_routing_number_that_dns_gives(self):
        """An entry for -00* routes -000, but not the switchboard."""
        self.ctl("allocate +493023126* --ocn 1510 --digits 13 lrn=D111")
        self.ctl("allocate +4930231263000 --ocn 1510")
        self.ctl("set +493023126300* lrn=D222")
        for number, lrn in ("4930231263000", "D222"), ("49302312630", "D111"):
            owner = ".".join(reversed(number))
            self.assertIn(lrn, str(update_fixture.records(self.registrar.address, owner, "TXT")))
            answer = self.operator.call(
                "POST", "/v1/lookups", {"numbers": [f"+{number}"]}, headers={"Accept": "text/csv"}
            )
            self.assertIn(f",{lrn},", str(answer.body))

    def test_closed_plans_have_only_their_stated_lengths(self):
        for block in "491712345", "468123456":
            self.ctl(f"allocate {block}* --ocn 1510 --digits 12")
            self.ctl(f"port +{block}100 --from 1510 --to 5678")
            self.assertEqual(
                self.holders(block + "10", block + "100", block + "1001"), [None, "5678", None]
            )

    def test_a_switch_learns_of_the_extensions_in_a_block_of_one_number(self):
        self.load("block_first,block_last,ocn", "+498999998005,+498999998005,1510")
        self.by("1510", "set +498999998005 cnam=FIRM")
        self.assertEqual(self.holders("4989999980051"), ["1510"])
        self.assertIn("+498999998005,1510,-,12-15,", self.ctl("ported --allocations").stdout)
