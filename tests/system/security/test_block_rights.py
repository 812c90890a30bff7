"""A carrier may take a vacant block. Only the authority withdraws, transfers or reinstates one."""

from fixtures import fixture, lists, update_fixture as uf


class BlockRights(lists.Lists):
    def setUp(self):
        super().setUp()
        self.block = f"+{self.prefix}*"

    def assert_refused(self, verb, status):
        """By the API and by UPDATE."""
        answer = self.a.call("POST", f"/v1/numbers/{verb}", {"numbers": [self.block]})
        self.assertEqual(answer.status, 403)
        self.assertIn("ask the authority", answer.body["detail"])
        key = self.registrar.ctl(
            "key", "add", f"{verb}.A", "--role", "carrier", "--ocn", "A"
        ).stdout
        update = uf.message(uf.Key(key), fixture.ZONE)
        update.add(".".join(["*", *reversed(self.prefix)]), 300, "TXT", f"status={status}")
        self.assertEqual(uf.send(self.registrar.address, update).rcode, "REFUSED")

    def test_only_the_authority_withdraws_or_reinstates(self):
        action = self.a.ok("POST", "/v1/numbers", {"numbers": [self.block]})["action_id"]
        self.assert_refused("release", "released")
        self.send("*,delete", "", "number,action", ok=False, client=self.a)
        for undo in {"action_id": action}, {"number": self.block, "last": True}:
            self.assertIn("ask the authority", str(self.a.ok("POST", "/v1/undo", undo)))
        self.expect(_0100="A")

        # A number whose allocation is undone could be taken again at once.
        self.registrar.ctl("undo", action)
        self.assert_refused("reinstate", "reinstated")
        self.a.call("POST", "/v1/numbers", {"numbers": [self.block]})
        self.a.call("POST", "/v1/undo", {"number": self.block, "last": True})
        self.send("*,A", "", "number,ocn", ok=False, client=self.a)
        self.expect(_0100="aging")
        self.ctl("reinstate", "*")
        self.expect(_0100="A")

    def test_a_carriers_undo_leaves_the_block_and_reverts_the_rest(self):
        done = self.send(
            "1*,A,@sbc 1000,A,@desk 2000,A,@desk", "", "number,ocn,route", client=self.a
        )
        self.lines = self.a.ok("POST", "/v1/undo", {"action_id": done["action_id"]})
        self.assertEqual(self.said("warning"), [("1*", "not-reverted")])
        self.assertEqual(self.lines[-1]["refused"], 1)
        self.expect(_1000="A sbc", _2000="aging")

    def test_a_transfer_counts_what_the_old_holder_can_reinstate(self):
        self.ctl("allocate", "*", "--ocn", "A")
        self.port("0001", "A", "C")
        self.ctl("release", f"0000..+{self.prefix}9999")
        for words in ["--dry-run"], []:
            self.assertIn(
                "A can still reinstate 9999 aging numbers",
                self.ctl("transfer", "*", "--from", "A", "--to", "B", *words).stderr,
            )
