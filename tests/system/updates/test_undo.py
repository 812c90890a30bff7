"""Undo: changes are reverted, as `e164ctl undo` and nsupdate ask for it."""

import re
import unittest

from fixtures import api, cluster_fixture, fixture, update_fixture as uf

NUMBER = "12015550101"


def name_of(number):
    return f"{'.'.join(reversed(number))}.{fixture.ZONE}."


def action_of(done):
    """The action id in the command that an import prints."""
    return re.search(r"^to undo it: e164ctl.* undo (\w+)$", done.stderr, re.M)[1]


@fixture.slow
class Joined(unittest.TestCase):
    def test_after_the_founder_is_replaced(self):
        """A registrar gets the changes from before its join, and can undo them."""
        cluster = cluster_fixture.Cluster(1)
        self.addCleanup(cluster.stop)
        first = cluster.members[0]
        for ocn in ("1510", "6666"):
            bad = action_of(
                first.ctl(
                    "import",
                    "-",
                    "--format",
                    "csv",
                    "--take-over",
                    "--force",
                    input=f"number,ocn\n{NUMBER},{ocn}\n",
                )
            )
        asked = ("history", "--raw", "--since", "2000-01-01", NUMBER)
        changes = first.ctl(*asked).stdout

        def assert_changes(one):
            self.assertEqual(one.ctl(*asked).stdout, changes)

        second = cluster.add("r2", "--learner")
        assert_changes(second)

        third = cluster_fixture.registrar("r3")
        third.ctl("join", "--invitation", first.ctl("member", "invite", "r3").stdout.strip())
        cluster.members.append(third.start())
        assert_changes(third)
        fixture.until("a voter", lambda: third.status()["role"] == "voter")
        third.ctl("member", "remove", first.name)
        cluster.members.remove(first)
        self.assertIs(cluster.leader(), third)
        first.stop()
        assert_changes(third)
        third.ctl("undo", bad)
        self.assertIn("1510", third.ctl("show", NUMBER).stdout)

    def test_after_recover(self):
        """The changes from before stay, also if it is run twice, and reach a
        registrar that joins. The skipped slots are passed over."""
        cluster = cluster_fixture.Cluster(1)
        self.addCleanup(cluster.stop)
        first = cluster.members[0]
        for ocn in ("1510", "6666"):
            bad = action_of(
                first.ctl(
                    "import",
                    "-",
                    "--format",
                    "csv",
                    "--take-over",
                    "--force",
                    input=f"number,ocn\n{NUMBER},{ocn}\n",
                )
            )
        slot = first.status()["slot_applied"]
        before = first.ctl("history", "--raw", "--since", 0).stdout
        first.stop()
        for _ in range(2):
            first.ctl("recover", "--as-only-member", input=fixture.ZONE + "\n")
        first.start()
        second = cluster.add("r2", "--learner")
        self.assertEqual(second.status()["slot_first"], 1)
        for one in cluster.members:
            for since in 0, "2000-01-01":
                after = one.ctl("history", "--raw", "--since", since).stdout
                self.assertEqual(after[: len(before)], before)
            self.assertIn(
                "history-lost", one.ctl("history", "--raw", "--since", slot + 99, expect=1).stderr
            )
        first.ctl("undo", "--dry-run", f"+{NUMBER}")
        first.ctl("undo", bad)
        self.assertIn("1510", first.ctl("show", NUMBER).stdout)


class Undo(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registrar = registrar = fixture.Registrar()
        registrar.init("--ns", "ns1=127.0.0.1")
        registrar.start()
        cls.addClassCleanup(registrar.stop)
        registrar.hurry_hasher()
        registrar.ctl("pool", "open", "1201")
        cls.first, cls.second = map(cls.add_key, ("k.1510", "k.5678"))
        cls.operator = api.operator(registrar)

    @classmethod
    def key(cls, name):
        return f"{cls.registrar.directory}/{name}.key"

    @classmethod
    def add_key(cls, name):
        text = cls.registrar.ctl("key", "add", name, "--role", "carrier", "--ocn", name[-4:]).stdout
        with open(cls.key(name), "w", encoding="utf-8") as out:
            out.write(text)
        return api.Client(cls.registrar, text)

    def allocate(self, *numbers, **values):
        return self.first.ok("POST", "/v1/numbers", {"numbers": numbers, **values})["action_id"]

    def rename(self, number, cnam, client=None):
        return (client or self.first).ok("PATCH", f"/v1/numbers/{number}", {"cnam": cnam})[
            "action_id"
        ]

    def show(self, number):
        return self.operator.get(f"/v1/numbers/{number}")

    def cnam(self, number):
        return self.show(number).get("cnam")

    def undo(self, client, query="", **body):
        """The counts that are not 0."""
        lines = client.ok("POST", "/v1/undo" + query, body)
        self.assertEqual((lines[0]["type"], lines[0]["done"]), ("progress", 0))
        self.assertTrue(lines[-1]["ok"], lines)
        self.assertEqual("action_id" in lines[-1], "dry_run" not in query)
        return {
            name: lines[-1][name]
            for name in ("added", "changed", "removed", "unchanged", "refused")
            if lines[-1][name]
        }

    def test_a_wrong_plan_is_taken_back_with_all_values(self):
        """It transfers, splits, joins and withdraws blocks."""

        def sync(*rows):
            return self.registrar.ctl(
                "import",
                "-",
                "--format",
                "csv",
                "--sync",
                "plan",
                "--max-affected",
                50000,
                input="\n".join(("number,ocn", *rows, "")),
            )

        blocks = ["1204551*", "1204552*", "12045530*", "1204554*"]
        sync(*(block + ",1510" for block in blocks))
        for block in blocks:
            digits = block[:-1]
            self.registrar.ctl("set", block, f"route=sip:{digits}@a.test", "cnam=BLOCK")
            self.registrar.ctl("set", digits + "7*", "route=sip:part@a.test")
            self.rename(digits.ljust(11, "1"), "NUMBER")
        export = "export", "--format", "csv"
        before = self.registrar.ctl(*export).stdout
        wrong = sync("1204551*,5678", "12045520*,1510", "12045521*,5678", "1204553*,1510")
        self.registrar.ctl("undo", action_of(wrong), "--force")
        self.assertEqual(self.registrar.ctl(*export).stdout, before)
        wrong = sync("1204551*,5678", "12045520*,1510", "12045521*,5678", "1204553*,1510")
        self.registrar.ctl("undo", action_of(wrong))
        self.assertEqual(
            set(before.splitlines()) - set(self.registrar.ctl(*export).stdout.splitlines()), set()
        )

    def test_the_undo_of_a_transfer_leaves_new_subscribers_their_route(self):
        self.allocate("+1201888*")
        self.registrar.ctl(
            "transfer", "+1201888*", "--from", 1510, "--to", 5678, "route=sip:a@b.test"
        )
        action = self.operator.get("/v1/events?number=1201888*")["items"][-1]["action_id"]
        self.second.ok("POST", "/v1/numbers", {"numbers": ["+12018880000..+12018880999"]})
        self.undo(self.operator, action_id=action)
        self.assertEqual(self.show("+12018881000")["carrier"]["ocn"], "1510")
        for number in "+12018880000", "+12018880999":
            self.assertEqual(self.show(number)["uri"], "sip:a@b.test")

    def test_counts(self):
        numbers = [f"+1201555020{i}" for i in range(4)]
        action = self.allocate(*numbers)
        self.rename(numbers[0], "LATER")
        for other in action, "0" * 24, "4711":
            self.assertEqual(
                self.second.refusal("POST", "/v1/undo", {"action_id": other}), (404, "not-found")
            )
        self.assertEqual(
            self.undo(self.first, "?dry_run=true", action_id=action), {"removed": 3, "refused": 1}
        )
        for number, counts in zip(numbers, ({"refused": 1}, {"removed": 1})):
            self.assertEqual(self.undo(self.first, action_id=action, number=number), counts)
        self.assertEqual(
            self.undo(self.first, "?force=true", action_id=action),
            {"removed": 2, "unchanged": 1, "refused": 1},
        )
        self.assertEqual(self.cnam(numbers[0]), "LATER")
        self.undo(self.operator, "?force=true", action_id=action)
        self.assertEqual(self.show(numbers[0])["status"], "available")

    def test_a_malformed_call_undoes_nothing(self):
        number = "+12015550290"
        action = self.allocate(number, cnam="JO")
        for query, more in ("", {"number": 12015550290}), ("?force=perhaps", {}):
            self.assertEqual(
                self.first.refusal("POST", "/v1/undo" + query, {"action_id": action, **more}),
                (400, "format"),
            )
        self.assertEqual(self.cnam(number), "JO")

    def test_a_rejected_order_is_not_reopened(self):
        number = "+12015550291"
        self.allocate(number)
        path = "/v1/ports/" + self.second.ok("POST", "/v1/ports", {"numbers": [number]})["id"]
        self.first.ok("POST", f"{path}/reject", {"reason": "other"})
        action = self.first.get(f"/v1/events?number={number}")["items"][-1]["action_id"]
        *_, error, result = self.first.ok("POST", "/v1/undo", {"action_id": action})
        self.assertEqual((error["code"], result["ok"]), ("order-state", False))
        self.assertIn("can order again", error["detail"])
        self.assertEqual(self.second.get(path)["state"], "rejected")

    def test_a_port_is_taken_back(self):
        number = "+12015550210"
        self.allocate(number, cnam="BOB", route="sip:a@b.test")
        before = self.show(number)
        code = self.first.ok("POST", "/v1/port-codes", {"numbers": [number], "for": "5678"})["code"]
        self.second.ok("POST", "/v1/ports", {"numbers": [number], "code": code})
        self.registrar.remote(self.key("k.1510"), "undo", number, expect=1)
        done = self.registrar.ctl("undo", number)
        self.assertEqual(fixture.public(self.show(number)), fixture.public(before))
        # an undo is an action, too; a restart forgets none
        self.registrar.stop()
        self.registrar.start()
        self.registrar.ctl("undo", number, done.stdout.split()[-1])
        self.assertEqual(self.show(number)["carrier"]["ocn"], "5678")

    def test_an_import_prints_how_to_undo_it(self):
        def load(cnam):
            return action_of(
                self.registrar.ctl(
                    "import",
                    "-",
                    "--format",
                    "csv",
                    input="number,ocn,cnam\n"
                    + "".join(f"1201{i:07d},1510,{cnam}{i}\n" for i in range(2500)),
                )
            )

        load("")
        action = load("N")
        self.rename("12010000009", "LATER")
        self.assertIn(
            "+12010000009: a later action changed it",
            self.registrar.ctl("undo", action, expect=1).stderr,
        )
        for i in (0, 7, 999, 1000, 2499):
            self.assertEqual(self.cnam(f"1201{i:07d}"), str(i))
        self.assertEqual(self.cnam("12010000009"), "LATER")

    def test_a_repeated_undo_keeps_its_action_id(self):
        call = (
            "POST",
            "/v1/undo",
            {"action_id": self.allocate("+12015550220")},
            {"Idempotency-Key": "undo"},
        )
        one, two = (self.first.ok(*call)[-1] for _ in range(2))
        self.assertEqual((one["action_id"], one["removed"]), (two["action_id"], two["unchanged"]))

    def test_all_actions_of_a_stolen_key(self):
        one, two, three = (f"+1201555023{i}" for i in range(3))
        self.allocate(one, two, three, cnam="BOB")
        thief = self.add_key("stolen.1510")
        for cnam in "EVE", "MALLORY":
            self.rename(one, cnam, thief)
            thief.ok("PATCH", f"/v1/numbers/{one}", {"pin": "random"})
        self.rename(three, "ANN")
        thief.ok("POST", "/v1/numbers/release", {"numbers": [two]})
        self.assertIn(
            "found no action", self.registrar.restore("stolen.1510", "2200-01-01", expect=1).said
        )
        self.registrar.restore("stolen.1510", "1h")
        self.assertEqual([*map(self.cnam, (one, two, three))], ["BOB", "BOB", "ANN"])
        self.assertFalse(self.show(one)["has_pin"])

    def test_a_change_without_events(self):
        """The authority writes at a number that nobody holds."""
        made = uf.message(uf.authority(self.registrar))
        made.present(f"_force.{fixture.ZONE}.", "TXT", "1")
        made.add(name_of("19995550100"), 300, "TXT", "cnam=NOBODY")
        action = uf.send(self.registrar.address, made).action
        self.assertEqual(self.undo(self.operator, action_id=action), {"removed": 1})

    def test_an_action_without_numbers_is_not_undone(self):
        action = action_of(
            self.registrar.ctl(
                "import",
                "-",
                "--format",
                "zone",
                input=f"4712._pool.{fixture.ZONE}. 3600 TXT digits=10\n",
            )
        )
        self.assertIn(
            "settings stay as they are", self.registrar.ctl("undo", action, expect=1).stderr
        )

    def test_by_nsupdate(self):
        self.allocate(NUMBER, cnam="BOB")
        done = uf.nsupdate(
            self.registrar, [f'update add {name_of(NUMBER)} 300 TXT "cnam=EVE"'], self.key("k.1510")
        )
        record = re.search(r'^_undo\..*"$', done.stdout, re.M)[0]
        for key, line, wanted in (
            ("k.5678", record, "REFUSED"),
            ("k.1510", record[:-25] + '4711"', "REFUSED"),
            ("k.1510", record, "NOERROR"),
        ):
            self.assertEqual(self.cnam(NUMBER), "EVE")
            done = uf.nsupdate(self.registrar, ["update add " + line], self.key(key))
            self.assertEqual(uf.rcode_of(done), wanted, line)
        self.assertEqual(self.cnam(NUMBER), "BOB")


if __name__ == "__main__":
    unittest.main()
