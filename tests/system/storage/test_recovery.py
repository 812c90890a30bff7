"""A restore or an undo ends what should have ended, or says that it has not."""

import json
import os
import re
import unittest

from fixtures import api, fixture
from storage import test_backup
from storage.test_backup import A, B, C, D


@fixture.slow
class Recovery(test_backup.Fixture):
    def setUp(self):
        self.begin()
        self.operator = api.operator(self.registrar)
        self.loser, self.gainer = self.client("api.1510"), self.client("api.5678")
        self.by("1510", "allocate", A, B, C, D)

    def client(self, name):
        return api.Client(
            self.registrar,
            self.ctl("key", "add", name, "--role", "carrier", "--ocn", name[-4:]).stdout,
        )

    def order(self, *numbers, **terms):
        return self.gainer.ok(
            "POST", "/v1/ports", {"numbers": [f"+{one}" for one in numbers], **terms}
        )["id"]

    def code(self, *numbers):
        return self.loser.ok(
            "POST", "/v1/port-codes", {"numbers": [f"+{one}" for one in numbers], "for": "5678"}
        )["code"]

    def come_back(self):
        self.lose()
        said = self.restore(self.backups).stdout
        self.registrar.start()
        return said

    def recover(self):
        self.registrar.stop()
        said = self.ctl("recover", "--as-only-member", input=fixture.ZONE + "\n").stdout
        self.registrar.start()
        return said

    def test_restore_cancels_and_lists_orders(self):
        """The carrier can repeat them, even if it was at its limit."""
        self.ctl("carrier", "set", "5678", "pending_limit=2")
        orders = self.order(A, B), self.order(C, code=self.code(C), activation="manual")
        self.back_up()
        said = self.come_back()
        self.assertIn(f"order {orders[0]} from 1510 to 5678, was pending: +{A} +{B}\n", said)
        self.assertIn(f"order {orders[1]} from 1510 to 5678, was confirmed: +{C}\n", said)
        for order in orders:
            now = self.loser.get(f"/v1/ports/{order}")
            self.assertEqual(
                (now["state"], now["reason"], now["steps"][-1]["by"]),
                ("canceled", "restored", "registry"),
            )
        self.order(A, B)

    def test_restore_voids_and_lists_codes(self):
        """Also those of aging and frozen numbers. PINs stay."""
        self.by("1510", "allocate", "1201557*")
        self.loser.ok("PATCH", f"/v1/numbers/+{A}", {"pin": "random"})
        self.by("1510", "release", B)
        numbers = A, B, C, *range(12015570000, 12015570300)
        code = self.code(*numbers)
        self.assertEqual(self.update((".".join(C[::-1]), "TXT", "frozen=yes")), 0)
        self.back_up()
        self.assertEqual(self.come_back().count("\nport code of +"), len(numbers))
        for number in A, B, numbers[-1]:
            self.assertEqual(
                self.gainer.refusal("POST", "/v1/ports", {"numbers": [f"+{number}"], "code": code})[
                    1
                ],
                "pin-wrong",
            )
        self.assertTrue(self.loser.get(f"/v1/numbers/+{A}")["has_pin"])
        self.back_up()
        self.assertNotIn("port code", self.come_back())

    def test_only_a_follower_of_lost_history_is_refused(self):
        """Also after a second restore, whose journal never had the first gap."""
        order = self.order(A)
        slot, good = self.slot(), self.loser.get("/v1/events")["next"]
        self.back_up()
        self.by("1510", "set", B, "cnam=LOST")
        page = self.loser.get(f"/v1/events?cursor={good}")
        for _ in range(2):
            self.come_back()
            for path in "events", "changes":
                for lost in page["next"], page["items"][0]["id"]:
                    self.assertEqual(
                        self.operator.refusal("GET", f"/v1/{path}?cursor={lost}")[:2],
                        (410, "history-lost"),
                    )
            self.assertEqual(
                [one["port"] for one in self.loser.get(f"/v1/events?cursor={good}")["items"]],
                [order],
            )
            self.back_up()
        self.assertIn(
            f"after slot {slot} is lost",
            self.by("1510", "history", "--follow", "--since", page["next"], expect=1).stderr,
        )
        told = fixture.run(
            [
                os.path.join(fixture.Options.top, "src/e164-notify/e164-notify"),
                "--once",
                "--dry-run",
                "--socket",
                f"{self.registrar.directory}/control.sock",
                "--since",
                str(page["items"][0]["slot"]),
                "--mail-from",
                "registry@example.org",
                "--carrier",
                "1510=noc@example.org",
                "--webhook",
                "https://hook.example/",
                self.registrar.config,
            ]
        ).stdout
        self.assertRegex(told, f'(?s)"history-lost", "lost_after": {slot}.*port-canceled')
        api.validate_value(
            {"$ref": "#/components/schemas/HistoryLost"},
            json.loads(re.search('{.*"history-lost".*}', told)[0]),
        )
        self.assertIn("has lost recent changes", told)

    def test_recover_ends_and_lists_orders_and_codes(self):
        """The lost registrars may have decided their cancellation."""
        order, code = self.order(A), self.code(B)
        self.assertRegex(self.recover(), rf"order {order} .*\nport code of \+{B}")
        now = self.loser.get(f"/v1/ports/{order}")
        self.assertEqual((now["state"], now["reason"]), ("canceled", "restored"))
        self.assertEqual(
            self.gainer.refusal("POST", "/v1/ports", {"numbers": [f"+{B}"], "code": code})[1],
            "pin-wrong",
        )
        self.assertEqual(self.recover(), "")

    def test_recover_tells_a_follower_that_was_ahead(self):
        slot = self.slot()
        self.recover()
        self.ctl("history", "--since", slot)
        self.assertIn(
            f"after slot {slot} is lost", self.ctl("history", "--since", slot + 1, expect=1).stderr
        )

    def test_a_later_edit_does_not_save_a_thiefs_pin(self):
        """The thief sets a PIN, and changes it as the subscriber. Then the carrier edits the number."""
        pin = "tulip-thief-4938"
        self.client("lost.1510").ok("PATCH", f"/v1/numbers/+{A}", {"pin": pin})
        fixture.run(
            [
                fixture.program("e164ctl"),
                "--server",
                self.registrar.url,
                "subscriber",
                A,
                "--pin-file",
                self.write(pin, "pin"),
                "--new-pin",
            ]
        )
        self.loser.ok("PATCH", f"/v1/numbers/+{A}", {"cnam": "LATER"})
        self.registrar.restore("lost.1510", "1h")
        self.assertFalse(self.loser.get(f"/v1/numbers/+{A}")["has_pin"])


if __name__ == "__main__":
    unittest.main()
