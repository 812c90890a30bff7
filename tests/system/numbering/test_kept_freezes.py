"""No change of a block ends a freeze for numbers that keep their carrier."""

from fixtures import fixture, lists, update_fixture


class Freezes(lists.Lists):
    """A holds 1*, and has assigned 1100 and 1101."""

    def setUp(self):
        super().setUp()
        self.send("1*,A,@a", "", "number,ocn,route")
        self.ctl("set", "1100", f"+{self.prefix}1101", "cnam=ANN")

    def transfer(self, digits, *words, expect=0):
        return self.ctl("transfer", digits, "--from", "A", "--to", "B", *words, expect=expect)

    def assert_kept(self, done, frozen):
        self.assertIn(f"the freeze of +{self.prefix}{frozen} would end", done.stderr)
        self.assertIn("[locked]", done.stderr)
        self.assertTrue(self.show("1101")["frozen"])

    def test_a_transfer_or_withdrawal_is_refused_and_its_advice_works(self):
        self.ctl("set", "1*", "frozen=yes")
        self.assert_kept(self.transfer("1*", expect=1), "1*")
        self.assert_kept(self.transfer("11*", expect=1), "1*")
        self.assert_kept(self.ctl("release", "1*", expect=1), "1*")
        self.transfer("12*")  # no number stays behind there
        self.transfer("1*", "--force", "--dry-run")
        self.ctl("set", "1100", "frozen=yes")
        self.assert_kept(self.transfer("1*", expect=1), "1*")
        self.ctl("set", "1*", "frozen=no")
        self.transfer("1*")
        self.assertEqual([self.show(n).get("frozen") for n in ("1100", "1101")], [True, False])

    def test_numbers_that_are_frozen_singly_are_no_obstacle(self):
        self.ctl("set", "1*", f"+{self.prefix}1100", f"+{self.prefix}1101", "frozen=yes")
        self.transfer("1*")

    def test_a_frozen_part_counts(self):
        self.ctl("set", "110*", "frozen=yes")
        self.assert_kept(self.transfer("1*", expect=1), "110*")

    def test_an_inner_block_of_the_same_carrier_counts(self):
        self.send("11*,A", "", "number,ocn")
        self.ctl("set", "1*", "frozen=yes")
        self.assert_kept(self.transfer("1*", expect=1), "1*")

    def test_a_block_that_returns_to_the_same_carrier(self):
        self.send("11*,A", "", "number,ocn")
        self.ctl("set", "11*", "frozen=yes")
        block = f"*.{'.'.join(reversed(self.prefix + '11'))}"
        for unfreezes, rcode in ((False, "REFUSED"), (True, "NOERROR")):
            made = update_fixture.message(update_fixture.authority(self.registrar), fixture.ZONE)
            if unfreezes:
                made.delete(block, "TXT", '"frozen=yes"')
            made.add(block, 300, "TXT", '"status=returned"')
            answer = update_fixture.send(self.registrar.address, made)
            self.assertEqual(answer.rcode, rcode, answer)
            self.assertEqual(self.show("1101")["frozen"], not unfreezes)

    def test_a_sync_leaves_that_block_and_applies_the_rest(self):
        self.sync("plan", "1*,A 2*,B", "take_over=true")
        self.ctl("set", "110*", "frozen=yes")
        for rows in ("1*,B 2*,C 3*,A", "2*,C 3*,A"):
            result = self.sync("plan", rows, ok=None)
            self.assertEqual(self.said("difference"), [("1*", "kept")])
            self.assertEqual((self.said("error"), result["refused"]), ([], 1))
            self.expect(_1000="A a", _2000="C", _3000="A")
            self.assertTrue(self.show("1101")["frozen"])
        path = f"{fixture.scratch()}/plan.csv"
        with open(path, "w") as out:
            out.write(f"number,ocn\n+{self.prefix}2*,C\n+{self.prefix}3*,A\n+{self.prefix}4*,A\n")
        done = self.registrar.ctl("import", path, "--sync", f"plan{self.prefix}", expect=1)
        self.assertIn(f"+{self.prefix}1*: it stays, because a freeze", done.stdout + done.stderr)
        self.expect(_4000="A")  # the block that stays has asked for no confirmation
