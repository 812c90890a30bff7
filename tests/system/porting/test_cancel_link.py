"""The link in a warning takes its contact's numbers out of one order, and does
nothing else. The registry is closed, and no number has a PIN."""

import itertools
import os
import re
import unittest

from fixtures import api, fixture

JO, AL = "jo@example.net", "al@example.net"
PATH = "/v1/cancellation"


def tokens_of(registrar, order):
    """What the notifier learns from the events of an order, by contact."""
    events = api.operator(registrar).get("/v1/events?order=newest&limit=20")["items"]
    return {
        contact: token
        for event in events
        if event.get("port") == order
        for contact, token in event.get("cancel_tokens", {}).items()
    }


class Link(unittest.TestCase):
    count = itertools.count(12015550100)

    @classmethod
    def setUpClass(cls):
        cls.registrar = registrar = fixture.Registrar(extra="allow-query: [192.0.2.0/24]\n")
        registrar.init()
        registrar.start()
        cls.addClassCleanup(registrar.stop)
        registrar.ctl("pool", "open", "+1201", "--consent-hours", 24, "--aging", 0)
        cls.operator, cls.anybody = api.operator(registrar), api.Client(registrar)
        cls.loser, cls.gainer = (
            api.Client(
                registrar,
                registrar.ctl("key", "add", f"api.{ocn}", "--role", "carrier", "--ocn", ocn).stdout,
            )
            for ocn in "LG"
        )

    def number(self, contact):
        number = f"+{next(self.count)}"
        self.loser.ok("POST", "/v1/numbers", {"numbers": [number]})
        self.set_contact(number, contact)
        return number

    def set_contact(self, number, contact):
        self.loser.ok("PATCH", f"/v1/numbers/{number}", {"contact": [contact]})

    def order(self, *numbers, by=None, **terms):
        order = (by or self.gainer).ok("POST", "/v1/ports", {"numbers": numbers, **terms})["id"]
        return order, tokens_of(self.registrar, order)

    def read(self, token):
        return self.anybody.get(PATH, {"E164-Link": token})

    def confirm(self, token):
        return self.anybody.ok("POST", PATH, {"token": token})

    def test_only_the_contacts_numbers_leave_and_the_others_move(self):
        numbers = [self.number(one) for one in (JO, AL, JO)]
        order, tokens = self.order(
            *numbers, reference="secret", claimant={"name": "secret"}, set={"assignee": "New"}
        )
        shown = self.read(tokens[JO])
        self.assertEqual(
            (shown["state"], shown["numbers"], shown["to"]["ocn"]), ("pending", numbers[::2], "G")
        )
        self.assertNotIn("secret", str(shown))
        self.assertEqual(self.loser.get(f"/v1/ports/{order}")["numbers"], numbers)
        self.assertEqual(self.confirm(tokens[JO]), self.confirm(tokens[JO]))
        rest = self.gainer.get(f"/v1/ports/{order}")
        self.assertEqual(
            (rest["state"], rest["numbers"], [one["by"] for one in rest["steps"]]),
            ("pending", numbers[1:2], ["G", "subscriber"]),
        )
        self.order(numbers[0])
        self.assertEqual(self.loser.ok("POST", f"/v1/ports/{order}/approve")["state"], "completed")
        self.assertEqual(
            [self.operator.get(f"/v1/numbers/{one}")["carrier"]["ocn"] for one in numbers],
            list("LGL"),
        )
        self.assertEqual(
            [self.read(tokens[one])["state"] for one in (JO, AL)], ["canceled", "completed"]
        )
        self.assertEqual(
            self.anybody.refusal("POST", PATH, {"token": tokens[AL]}), (409, "order-state")
        )

    def test_a_token_is_good_for_nothing_else(self):
        number = self.number(JO)
        old = self.order(number)[1][JO]
        self.confirm(old)
        new = self.order(number)[1][JO]
        self.confirm(old)
        altered = [new[:i] + "AB"[new[i] == "A"] + new[i + 1 :] for i in range(len(new))]
        for token in "", new[:-4], new + "AAAA", new[:16] + old[16:], *altered:
            self.assertEqual(
                self.anybody.refusal("POST", PATH, {"token": token}), (404, "no-order")
            )
        self.assertEqual(self.anybody.refusal("GET", PATH), (404, "no-order"))
        self.assertEqual(
            self.anybody.call(
                "GET", f"/v1/numbers/{number}", None, {"Authorization": f"Bearer {new}"}
            ).status,
            401,
        )
        self.assertEqual(self.read(new)["state"], "pending")
        for carrier in self.loser, self.gainer:
            self.assertNotIn(new, str(carrier.get(f"/v1/events?number={number}")))

    def test_replacing_the_contact_silences_nobody(self):
        before, after = self.number(JO), self.number(JO)
        self.set_contact(before, AL)
        former, present = (self.order(one)[1][JO] for one in (before, after))
        self.set_contact(after, AL)
        self.assertEqual(set(self.read(former)), {"state", "numbers", "formatted", "allowed"})
        self.assertEqual(
            [self.confirm(one)["numbers"] for one in (former, present)], [[before], [after]]
        )

    def test_a_contact_that_the_loser_adds_later_cancels_nothing(self):
        numbers = [self.number(one) for one in (JO, AL)]
        order, tokens = self.order(*numbers, activation="manual")
        self.set_contact(numbers[0], AL)
        self.set_contact(numbers[1], "noc@loser.example")
        self.loser.ok("POST", f"/v1/ports/{order}/approve")
        self.assertEqual(tokens_of(self.registrar, order), tokens)
        self.assertEqual(self.confirm(tokens[AL])["numbers"], numbers[1:])

    def test_more_contacts_than_a_transaction_names_lose_no_link(self):
        """Nor does the next subscriber get one of them."""
        number = self.number(JO)
        for i in range(24):
            self.set_contact(number, f"{i:060}@{'e' * 60}.{'e' * 60}.example")
        order, tokens = self.order(number)
        self.set_contact(number, AL)
        self.assertEqual((len(tokens), tokens_of(self.registrar, order)), (25, tokens))
        self.confirm(tokens[JO])
        self.loser.ok("POST", "/v1/numbers/release?force=true", {"numbers": [number]})
        self.loser.ok("POST", "/v1/numbers", {"numbers": [number]})
        self.set_contact(number, AL)
        self.assertEqual(tokens_of(self.registrar, order), {})

    def test_the_authoritys_order_has_no_link(self):
        self.assertEqual(
            self.order(
                self.number(JO), by=self.operator, activation="manual", to="G", **{"from": "L"}
            )[1],
            {},
        )

    def test_a_link_outlives_a_renewal_of_the_secrets(self):
        for _ in range(2):
            order, tokens = self.order(self.number(JO))
            self.registrar.ctl("secrets", "renew")
            self.confirm(tokens[JO])
            self.assertEqual(self.loser.get(f"/v1/ports/{order}")["state"], "canceled")

    def test_one_link_cancels_a_thousand_numbers(self):
        numbers = "+12017770000..+12017770999"
        self.loser.ok("POST", "/v1/numbers", {"numbers": [numbers], "contact": [JO]})
        self.assertEqual(len(self.confirm(self.order(numbers)[1][JO])["numbers"]), 1000)

    def test_each_contact_is_sent_its_own_link_and_no_webhook_is(self):
        numbers = self.number(JO), self.number(AL)
        slot = self.operator.get("/v1/events?order=newest&limit=1")["items"][0]["slot"]
        tokens = self.order(*numbers)[1]
        sent = fixture.run(
            [
                os.path.join(fixture.Options.top, "src/e164-notify/e164-notify"),
                "--once",
                "--dry-run",
                "--socket",
                f"{self.registrar.directory}/control.sock",
                "--since",
                str(slot),
                "--mail-from",
                "registry@example.org",
                "--console",
                "https://example.org/",
                "--webhook",
                "https://hook.example/",
                self.registrar.config,
            ]
        ).stdout
        self.assertEqual(set(tokens), {JO, AL})
        for contact, token in tokens.items():
            self.assertEqual(sent.count(token), 1)
            self.assertRegex(
                sent,
                re.compile(
                    rf"To: {contact}((?!To: ).)*\shttps://example.org/#/cancel/{token}\s", re.S
                ),
            )
