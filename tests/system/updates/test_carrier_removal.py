"""Only an empty carrier can be removed, in whichever channel."""

from fixtures import fixture, lists, update_fixture


class Removal(lists.Lists):
    def setUp(self):
        super().setUp()
        self.ocn = self.prefix[3:]
        self.registrar.ctl("carrier", "add", self.ocn)

    def delete(self, *rrtype, is_forced=False, releasing=None):
        made = update_fixture.message(
            update_fixture.authority(self.registrar), None if is_forced else fixture.ZONE
        )
        if releasing:
            made.add(".".join(reversed(self.prefix + releasing)), 300, "TXT", "status=released")
        made.delete(f"{self.ocn}._ocn", *rrtype)
        return update_fixture.send(self.registrar.address, made)

    def assert_stays(self, cause):
        for answer in (self.delete(), self.delete("TXT"), self.delete(is_forced=True)):
            self.assertEqual(answer.rcode, "REFUSED")
            self.assertIn(f"carrier {self.ocn} {cause}", answer.reason)
        self.assertIn(cause, self.registrar.ctl("carrier", "remove", self.ocn, expect=1).stderr)

    def test_numbers_orders_and_keys_keep_it(self):
        self.send(f"1*,A 2*,{self.ocn},@sbc", "", "number,ocn,route")
        key = self.registrar.ctl("key", "add", f"k.{self.ocn}", "--role=carrier", "--ocn", self.ocn)
        self.assert_stays(f"holds +{self.prefix}2*")
        self.assertEqual(len(self.table(self.ocn)), 1)
        self.ctl("transfer", "2*", "--from", self.ocn, "--to", "A")
        made = update_fixture.message(update_fixture.Key(key.stdout))
        made.add(".".join(reversed(self.prefix + "1000")), 300, "TXT", f"ocn={self.ocn}")
        made.add("_port", 0, "TXT", "order")
        order = update_fixture.send(self.registrar.address, made).action
        self.assert_stays("has open port orders")
        self.a.ok("POST", f"/v1/ports/{order}/reject", {"reason": "other"})
        self.assert_stays(f"has the key 'k.{self.ocn}")
        self.registrar.ctl("key", "revoke", f"k.{self.ocn}")
        self.assertIn(f"its entry for +{self.prefix}2*", self.delete().reason)
        self.registrar.ctl("carrier", "remove", self.ocn, "--dry-run")
        self.registrar.ctl("carrier", "remove", self.ocn)
        self.assertEqual(self.table(self.ocn), {})

    def test_its_code_brings_no_aging_numbers_or_blocks(self):
        self.send(f"1*,{self.ocn} 2000,{self.ocn},Ann", "", "number,ocn,assignee")
        self.ctl("release", "1*")
        advice = f"its aging numbers: run 'e164ctl carrier remove {self.ocn}'"
        self.assertIn(advice, self.delete(releasing="2000").reason)
        self.ctl("release", "2000")
        self.assertIn(advice, self.delete().reason)
        self.assertEqual(self.registrar.ctl("carrier", "remove", self.ocn).stderr, "")
        self.expect(_1000="aging", _2000="aging")
        self.registrar.ctl("carrier", "add", self.ocn)
        self.assertEqual(self.delete().rcode, "NOERROR")
