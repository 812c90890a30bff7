"""A new block delivers its numbers, says which it lacks, or is refused."""

import json

from fixtures import fixture, sheets, update_fixture


class Registry(sheets.Registry):
    BLOCK = "+12015550*"

    def setUp(self):
        super().setUp()
        self.a = self.carrier("A")
        self.carrier("B")

    def allocate(self, name, *words, ocn="A", expect=0):
        return self.ctl("allocate", name, "--ocn", ocn, *words, expect=expect)

    def withheld(self, block):
        answer = json.loads(self.allocate(block, "--json").stdout)
        warnings = answer.get("warnings", ())
        return [one["count"] for one in warnings if one["code"] == "numbers-withheld"]

    def allocate_by_update(self, block, force=False):
        message = update_fixture.message(update_fixture.authority(self.registrar), fixture.ZONE)
        if force:
            message.present("_force", "TXT", "1")
        for text in "ocn=A", "digits=11":
            message.add(".".join(reversed(block[1:])), 300, "TXT", text)
        return update_fixture.send(self.registrar.address, message).rcode


class Reservations(Registry):
    def test_a_reserved_block_or_its_part_needs_force(self):
        self.ctl("reserve", self.BLOCK, "+12015551*", "--reason", "drama")
        for name in self.BLOCK, "+120155501*":
            body = {"numbers": [name], "carrier": "A"}
            self.assertEqual(self.boss.refusal("POST", "/v1/numbers", body), (409, "reserved"))
            self.assertIn("--force", self.allocate(name, expect=1).stderr)
        self.allocate("+120155501*", "--force")
        self.ctl("reserve", "+12015551*", "--cancel")
        self.allocate("+12015551*")
        self.assertEqual(
            [self.status(number) for number in ("+12015550000", "+12015550100", "+12015551000")],
            ["reserved", "allocated", "allocated"],
        )

    def test_an_import_and_an_update_reissue_it(self):
        self.ctl("reserve", self.BLOCK, "+12015551*", "--reason", "drama")
        self.load("number,ocn", f"{self.BLOCK},A")
        self.assertEqual(self.allocate_by_update("+12015551*"), "NOERROR")
        self.assertEqual([self.served(f"+1201555{n}000")[0] for n in "01"], ["A", "A"])


class WithheldNumbers(Registry):
    def test_each_is_counted_once(self):
        self.ctl("reserve", "+12015550100..+12015550104", "+12015550200", "--reason", "drama")
        self.ctl("reserve", "+120155502*", "--reason", "drama")
        self.allocate("+1201555030*", ocn="B")
        self.allocate("+12015550400")
        self.ctl("release", "+12015550400")
        self.allocate("+120155505*")
        self.allocate("+12015550600", ocn="B")
        self.assertEqual(self.withheld(self.BLOCK), [5 + 100 + 10 + 1])
        self.assertEqual(self.withheld("+12015551*"), [])

    def test_a_block_without_any_other_needs_force(self):
        self.ctl("reserve", "+12015550000..+12015550009", "--reason", "drama")
        self.ctl("reserve", "+12015550010..+12015550019", "--reason", "drama")
        for digit in "23456789":
            self.allocate(f"+120155500{digit}*", ocn="B")
        said = self.allocate("+120155500*", expect=1).stderr
        self.assertRegex(said, r"(?s)all its numbers.*--force")
        self.assertEqual(self.allocate_by_update("+120155500*"), "REFUSED")
        self.allocate("+120155500*", "--force", "--dry-run")
        self.assertEqual(self.allocate_by_update("+1201555000*", force=True), "NOERROR")
        self.load("number,ocn", "+1201555001*,A")

    def test_a_block_around_the_carriers_own_blocks_lacks_none(self):
        for digit in "0123456789":
            self.allocate(f"+12015550{digit}*")
        self.assertEqual(self.withheld(self.BLOCK), [])


class UndoneNames(Registry):
    def undone(self, *rows, route="sip:x@wrong"):
        lines = [f"{row},A,{route},Jo Doe" for row in rows if "*" not in row]
        lines += [f"{row},A,{route}," for row in rows if "*" in row]
        self.undo(self.load("number,ocn,route,assignee", *lines, assignments=True))

    def test_they_join_a_new_block_in_each_channel(self):
        channels = [
            self.allocate,
            self.allocate_by_update,
            lambda block: self.load("number,ocn", f"{block},A"),
            lambda block: self.load("number,ocn", f"{block},A", sync="plan"),
        ]
        for digit, allocate in enumerate(channels):
            top = f"+1201555{digit}"
            self.undone(f"{top}000..{top}009", f"{top}1*")
            self.allocate(top + "200")
            self.ctl("release", top + "200")
            self.assertEqual(self.status(top + "000"), "aging")
            allocate(top + "*")
            self.assertEqual(
                [self.served(top + tail)[:2] for tail in ("000", "009", "100", "200")],
                [("A", "")] * 3 + [("", "")],
            )

    def test_a_file_may_have_rows_for_them_beside_the_block(self):
        for top, options in ("+12015550", {}), ("+12015551", {"sync": "plan"}):
            self.undone(f"{top}000", f"{top}1*")
            number = [] if options else [f"{top}000,B"]
            self.load("number,ocn", f"{top}*,A", f"{top}1*,B", *number, **options)
            self.assertEqual(self.served(top + "100")[0], "B")
            self.assertEqual(self.served(top + "000")[0], "B" if number else "A")

    def test_a_carrier_corrects_its_own_mistake(self):
        self.ctl("pool", "open", "+1201", "--digits", 11, "--block-digits", 6)
        done = self.a.ok("POST", "/v1/numbers", {"numbers": ["+12015550000..+12015550009"]})
        self.a.ok("POST", "/v1/undo", {"action_id": done["action_id"]})
        self.a.ok("POST", "/v1/numbers", {"numbers": [self.BLOCK]})
        self.assertEqual(self.status("+12015550000"), "allocated")

    def test_they_age_again_if_the_block_is_undone(self):
        self.undone("+12015550000")
        self.undo(self.load("number,ocn", f"{self.BLOCK},B"))
        self.assertEqual(self.show("+12015550000")["status"], "aging")
        self.allocate(self.BLOCK, ocn="B")
        self.assertEqual(self.served("+12015550000")[0], "B")

    @fixture.slow
    def test_more_than_fit_into_a_change_go_on_aging(self):
        self.undone("+12015500000..+12015509999")
        self.assertEqual(self.withheld("+1201550*"), [])
        self.undone("+12015600000..+12015609999", route="sip:" + "x" * 200 + "@wrong")
        [count] = self.withheld("+1201560*")
        self.assertLess(count, 10000)
