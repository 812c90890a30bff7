"""A block stays with its carrier while that carrier's numbers have a routing number in it."""

from fixtures import fixture, lists, update_fixture


class LrnUsers(lists.Lists):
    """B's switch is in its block 2*. It serves 1001 and 1002, which B has ported in."""

    def setUp(self):
        super().setUp()
        self.lrn = f"+{self.prefix}2000"
        self.send("1*,A 2*,B 3*,B", "", "number,ocn")
        self.send("1001..1002,A,B", "assignments=true", "number,from,ocn")
        self.ctl("set", "1001", f"+{self.prefix}1002", f"lrn={self.lrn}")

    def transfer(self, digits, *words, expect=0):
        return self.ctl("transfer", digits, "--from", "B", "--to", "C", *words, expect=expect)

    def test_the_advice_of_the_refusal_saves_the_calls(self):
        for done in (
            self.transfer("2*", expect=1),
            self.transfer("20*", "--dry-run", expect=1),
            self.ctl("release", "2*", expect=1),
        ):
            self.assertIn(f"{self.lrn}, the routing number of +{self.prefix}1001", done.stderr)
            self.assertIn(f"--where lrn={self.lrn} ", done.stderr)
            self.assertIn("[reroutes]", done.stderr)
        self.expect(_2000="B")
        where, other = ("--where", f"lrn={self.lrn}"), f"+{self.prefix}3000"
        self.registrar.ctl("set", *where, f"lrn={other}", "--ocn", "B", "--max-affected", 2)
        self.transfer("2*")
        self.expect(_1002=f"B {other}", _2000="C")

    def test_other_blocks_and_parts_may_go(self):
        self.transfer("3*")
        self.transfer("21*")

    def test_an_inner_block_keeps_the_switch(self):
        self.send("20*,B", "", "number,ocn")
        self.transfer("2*")
        self.expect(_2000="B", _2100="C")

    def test_force_lets_the_switch_go_with_its_block(self):
        self.ctl("set", "1002", f"lrn=+{self.prefix}3000")
        done = self.transfer("2*", f"+{self.prefix}3*", "--force")
        self.assertEqual(done.stderr.count(", the routing number of"), 2, done.stderr)
        self.expect(_1001=f"B {self.lrn}", _2000="C")

    def test_a_withdrawal_hears_of_it_before_it_is_told_to_force(self):
        self.ctl("set", "2*", f"route={lists.route('b')}")
        self.assertIn("[reroutes]", self.ctl("release", "2*", expect=1).stderr)
        self.ctl("set", "1001", f"+{self.prefix}1002", f"lrn=+{self.prefix}3000")
        self.assertIn("it routes calls", self.ctl("release", "2*", expect=1).stderr)

    def test_an_update_meets_the_same_rule(self):
        block = f"*.{'.'.join(reversed(self.prefix + '2'))}"
        for text, rcode in (("ocn=C", "REFUSED"), ("status=released", "REFUSED")):
            made = update_fixture.message(update_fixture.authority(self.registrar), fixture.ZONE)
            made.present(f"_has.{block}", "TXT", '"ocn=B"')
            made.add(block, 300, "TXT", f'"{text}"')
            answer = update_fixture.send(self.registrar.address, made)
            self.assertEqual(answer.rcode, rcode)
            self.assertIn(f"the routing number of +{self.prefix}1001", answer.reason)
        # The message may correct the routing numbers itself.
        for digits in ("1001", "1002"):
            made.add(
                ".".join(reversed(self.prefix + digits)), 300, "TXT", f"lrn=+{self.prefix}3000"
            )
        made.use_tsig(made.keyring)
        self.assertEqual(update_fixture.send(self.registrar.address, made).rcode, "NOERROR")

    def test_an_import_warns_once(self):
        for query in ("dry_run=true", ""):
            self.send("2*,B,C", query, "number,from,ocn")
            self.assertEqual(self.said("warning"), [("1001", "foreign-lrn")])
        self.send("3*,B,C", "", "number,from,ocn")
        self.assertEqual(self.said("warning"), [])

    def test_an_entry_counts_while_it_serves_a_number(self):
        other = f"+{self.prefix}3000"
        self.ctl("unset", "1001", "lrn")
        self.ctl("set", "1001", "inherit=table")
        for prefix in ("1*", "21*"):
            with self.subTest(prefix):
                self.ctl("set", prefix, f"lrn={other}", "--ocn", "B", "--force")
                done = self.transfer("3*", "--dry-run", expect=1)
                self.assertIn(f"'e164ctl set '+{self.prefix}{prefix}' lrn=NEW'", done.stderr)
                self.ctl("set", prefix, f"lrn={self.lrn}", "--ocn", "B", "--force")
                self.transfer("3*", "--dry-run")
        # A block takes its own routing number along, unless a number stays behind with it.
        self.ctl("set", "3*", f"lrn={other}")
        self.transfer("3*", "--dry-run")
        self.ctl("set", "3005", "cnam=ANN")
        self.assertIn("[reroutes]", self.transfer("3*", expect=1).stderr)
