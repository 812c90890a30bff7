"""Attacks on the promises of doc/reference/port-rules.md that need a whole registrar. The
table of steps, and its deadlines, are in tests/unit/rules/test_order_model.c.

L and M are the OCNs of the losing carrier, G and H those of the gaining one."""

import itertools
import unittest

from fixtures import fixture
from numbering.model_rivals import DAY, POOL, Registry, contact_of, links_in
from numbering.model_steps import AUTHORITY, SUBSCRIBER, owner

PIN = "tulip-49382177"


class Base(unittest.TestCase):
    count = itertools.count(1000000, 1000)

    @classmethod
    def setUpClass(cls):
        cls.registry = registry = Registry()
        cls.addClassCleanup(registry.close)
        cls.ask, cls.must, cls.send, cls.holder = (
            registry.ask,
            registry.must,
            registry.send,
            registry.holder,
        )
        for ocn in "LMGH":
            registry.add_carrier(ocn)

    def number(self, pool=POOL, **values):
        number = f"{pool}{next(self.count)}"
        self.must(
            "L",
            "POST",
            "/v1/numbers",
            {"numbers": [number], "contact": [contact_of(number)], **values},
        )
        return number

    def block(self):
        """The digits of a new block of L."""
        digits = f"{POOL}{next(self.count)}"[:-3]
        self.must("L", "POST", "/v1/numbers", {"numbers": [digits + "*"]})
        return digits

    def edit(self, actor, number, **values):
        return self.must(actor, "PATCH", f"/v1/numbers/{number}", values)

    def order(self, *numbers, by="G", **terms):
        return (
            "/v1/ports/" + self.must(by, "POST", "/v1/ports", {"numbers": numbers, **terms})["id"]
        )

    def code(self, number, holder, gaining):
        return self.must(holder, "POST", "/v1/port-codes", {"numbers": [number], "for": gaining})[
            "code"
        ]

    def session(self, number, pin):
        return [
            "Authorization: Bearer "
            + self.must(SUBSCRIBER, "POST", "/v1/login", {"number": number, "pin": pin})["token"]
        ]

    def state(self, order):
        return self.registry.get(order)["state"]

    def links(self, number):
        return links_in(self.registry.mails()[contact_of(number)])

    def assert_refused(self, *call):
        is_done, said = self.ask(*call)
        self.assertFalse(is_done, (call, said))
        return said.get("code")


@fixture.slow
class Loser(Base):
    def test_it_cannot_undo_its_approval_or_what_came_before(self):
        number = self.number()
        edit = self.edit("L", number, route="sip:tap@l.example")
        done = self.must("L", "POST", self.order(number) + "/approve", {})
        for body, force in itertools.product(
            [
                *({"action_id": one} for one in (done["id"], done["action_id"], edit["action_id"])),
                {"last": True},
                {"key": "all.L", "since": self.registry.time_in(-2)},
            ],
            (False, True),
        ):
            self.ask("L", "POST", "/v1/undo" + "?force=true" * force, body)
            self.assertEqual(self.holder(number), "G", body)

    def test_its_secrets_and_sessions_end_with_the_port(self):
        number = self.number(pin=PIN)
        session = self.session(number, PIN)
        order = self.order(number, pin=PIN, activation="manual")
        code = self.code(number, "L", "M")
        self.must("G", "POST", order + "/activate", {})
        for proof in {"pin": PIN}, {"code": code}:
            self.assert_refused("M", "POST", "/v1/ports", {"numbers": [number], **proof})
        self.assert_refused(
            SUBSCRIBER, "POST", "/v1/port-codes", {"numbers": [number], "for": "M"}, session
        )

    def test_it_keeps_neither_route_nor_pin_at_an_extension(self):
        number = self.number()
        order, extension = self.order(number), number + "1"
        for name in extension, number + "*":
            self.edit("L", name, route="sip:tap@l.example")
        self.ask("L", "PATCH", f"/v1/numbers/{extension}", {"pin": PIN})
        self.must("L", "POST", order + "/approve", {})
        for tail in "12":
            self.assertNotIn("tap@", str(self.registry.get(f"/v1/numbers/{number}{tail}")))
        self.assert_refused(SUBSCRIBER, "POST", "/v1/login", {"number": extension, "pin": PIN})

    def test_it_reads_nothing_of_the_new_subscriber(self):
        number = self.number()
        order = self.order(
            number,
            set={"pin": "secret-49382177", "assignee": "secret", "contact": ["secret@example.org"]},
        )
        heard = [
            self.must("L", "POST", order + step, {})
            for step in ("/approve?dry_run=true", "/approve")
        ]
        heard += [
            self.ask("L", "GET", path)
            for path in (
                order,
                f"/v1/numbers/{number}",
                f"/v1/events?number={number[1:]}",
                "/v1/changes",
            )
        ]
        heard += [self.registry.fetch("/v1/undo?dry_run=true", "L", "POST", {"last": True})]
        self.assertNotIn("secret", str(heard))

    def test_it_cannot_withdraw_a_code_or_an_approval_that_an_order_has_used(self):
        numbers = [self.number(pin=PIN) for _ in range(2)]
        orders = [
            self.order(numbers[0], code=self.code(numbers[0], "L", "G"), activation="manual"),
            self.order(numbers[1], activation="manual"),
        ]
        self.must("L", "POST", orders[1] + "/approve", {})
        for number, order in zip(numbers, orders):
            self.ask("L", "DELETE", f"/v1/port-codes/{number}")
            self.assert_refused("L", "POST", order + "/reject", {"reason": "other"})
            self.assert_refused(
                "M", "POST", "/v1/ports", {"numbers": [number], "code": self.code(number, "L", "M")}
            )
            if order == orders[0]:  # the subscriber's lock does end an approval
                self.edit("L", number, current_pin=PIN, locks={"port": True})
            self.must("L", "POST", "/v1/numbers/release?force=true", {"numbers": [number]})
            self.assertEqual(self.must("G", "POST", order + "/activate", {})["state"], "completed")

    def test_it_cannot_make_a_number_unportable_by_the_names_around_it(self):
        for cut, tail, text in itertools.product(
            (0, 1), ("", "*"), ("ocn=L", "digits=12", "cnam=X")
        ):
            number = self.block() + "0000"
            self.edit("L", number, pin=PIN)
            name = number[1 : len(number) - cut] + tail
            with self.subTest(name=name, text=text):
                self.send("L", ("require", "_force", "1"), ("add", owner(name), text))
                self.send("L", ("add", owner(name), text))
                self.assertEqual(self.state(self.order(number, pin=PIN)), "completed")

    def test_a_late_pin_stays_weak_however_it_is_renewed(self):
        number, newer = self.number(), PIN + "0"
        order = self.order(number, code=self.code(number, "L", "G"), activation="manual")
        self.edit("L", number, pin=PIN)
        self.must(
            SUBSCRIBER, "PATCH", f"/v1/numbers/{number}", {"pin": newer}, self.session(number, PIN)
        )
        for path in "release", "reinstate":
            self.must("L", "POST", "/v1/numbers/" + path, {"numbers": [number]})
        session = self.session(number, newer)
        self.ask(SUBSCRIBER, "POST", order + "/cancel", {}, session)
        code = self.must(
            SUBSCRIBER, "POST", "/v1/port-codes", {"numbers": [number], "for": "M"}, session
        )
        for proof in {"pin": newer}, {"code": code["code"]}:
            self.assert_refused("M", "POST", "/v1/ports", {"numbers": [number], **proof})
        self.assertEqual(self.state(order), "confirmed")

    def test_an_undo_brings_back_no_lock_that_fails_an_order(self):
        number = self.number(pin=PIN)
        self.edit("L", number, current_pin=PIN, locks={"port": True})
        unlocked = self.edit("L", number, current_pin=PIN, locks={"port": False})
        order = self.order(number, pin=PIN, activation="manual")
        self.ask("L", "POST", "/v1/undo", {"action_id": unlocked["action_id"]})
        self.ask("G", "POST", order + "/activate", {})
        self.assertIn(self.state(order), ("completed", "canceled"))

    def test_one_subscriber_stops_no_other_number_of_an_order(self):
        own, other = self.number(pin=PIN), self.number(pin=PIN)
        order = self.order(own, other, pin=PIN, activation="manual")
        self.order(own, by="M", pin=PIN)
        self.must("G", "POST", order + "/activate", {})
        self.assertEqual([self.holder(own), self.holder(other)], ["M", "G"])

    def test_a_released_number_ages_until_its_order_closes(self):
        number = self.number()
        order = self.order(number, code=self.code(number, "L", "G"), activation="manual")
        self.must("L", "POST", "/v1/numbers/release", {"numbers": [number]})
        self.registry.jump(3 * DAY)
        for actor, name in itertools.product("LM", (number, number + "1", number[:-3] + "*")):
            self.ask(actor, "POST", "/v1/numbers", {"numbers": [name]})
        self.assertEqual(self.must("G", "POST", order + "/activate", {})["state"], "completed")


@fixture.slow
class Gainer(Base):
    def test_it_cannot_write_its_own_proof_or_rules(self):
        number = self.number()
        name = owner(number[1:])
        for text in (
            "proof=approval",
            "state=confirmed",
            "consent-hours=1",
            "approve",
            "activate",
            "tick",
        ):
            self.assertNotEqual(
                self.send(
                    "G",
                    ("add", name, "ocn=G"),
                    ("add", "_port." + name, "order"),
                    ("add", "_port." + name, text),
                ).rcode,
                "NOERROR",
                text,
            )
        for path, body in (
            ("/v1/carriers/G", {"pending_limit": 99999}),
            (f"/v1/pools/{POOL}", {"consent_hours": 2}),
        ):
            self.assert_refused("G", "PATCH", path, body)
        self.assert_refused("G", "POST", "/v1/ports", {"numbers": [number], "to": "H"})

    def test_the_values_of_a_pending_order_prove_nothing(self):
        number = self.number()
        self.order(number, set={"pin": PIN, "route": "sip:tap@g.example"})
        self.assert_refused("H", "POST", "/v1/ports", {"numbers": [number], "pin": PIN})
        self.assertNotIn("tap@", str(self.registry.get(f"/v1/numbers/{number}")))

    def test_one_proof_carries_no_other_number(self):
        own, victim = self.number(pin=PIN), self.number()
        for proof in {"pin": PIN}, {"code": self.code(own, "L", "G")}:
            for numbers in [own, victim], [victim, own]:
                self.assert_refused("G", "POST", "/v1/ports", {"numbers": numbers, **proof})

    def test_a_code_is_spent_by_its_order_and_useless_to_the_second_ocn(self):
        number = self.number()
        body = {"numbers": [number], "code": self.code(number, "L", "G")}
        self.assert_refused("H", "POST", "/v1/ports", body)
        self.must(
            "G", "POST", self.order(number, code=body["code"], activation="manual") + "/cancel", {}
        )
        self.ask("G", "POST", "/v1/undo", {"last": True})
        self.assert_refused("G", "POST", "/v1/ports", body)

    def test_it_cannot_port_before_the_time_in_the_warning(self):
        order = self.order(self.number(), due=self.registry.time_in(9 * DAY), activation="manual")
        self.must("L", "POST", order + "/approve", {})
        self.assert_refused("G", "POST", order + "/postpone", {"due": self.registry.time_in(60)})
        self.assert_refused("G", "POST", order + "/activate", {})

    def test_a_number_of_a_quick_pool_does_not_shorten_the_consent_period(self):
        orders = []
        for pool, consent in ("+4940", {"consent_hours": 48}), ("+4950", {}):
            self.must(
                AUTHORITY, "PATCH", f"/v1/pools/{pool}", {"open": True, "digits": "11", **consent}
            )
            orders += [
                self.order(
                    self.number(), self.number(pool), self.number(), due=self.registry.time_in(-60)
                )
            ]
        self.registry.pass_an_hour()
        self.assertEqual([self.state(one) for one in orders], ["pending"] * 2)

    def test_a_repeated_idempotency_key_hides_no_order(self):
        number, ids = self.number(), set()
        for _ in range(2):
            is_done, said = self.ask(
                "G", "POST", "/v1/ports", {"numbers": [number]}, ["Idempotency-Key: 1"]
            )
            if is_done and self.ask("G", "POST", f"/v1/ports/{said['id']}/cancel", {})[0]:
                ids.add(said["created"])
            self.registry.jump(2 * DAY)
        self.assertEqual(len(self.links(number)), len(ids))

    def test_it_cannot_repeat_an_order_that_the_subscriber_has_canceled(self):
        """Its second OCN can, but not without a new warning."""
        number = self.number()
        self.order(number)
        self.must(SUBSCRIBER, "POST", "/v1/cancellation", {"token": self.links(number)[-1]})
        self.order(number, by="H")
        self.must(SUBSCRIBER, "POST", "/v1/cancellation", {"token": self.links(number)[-1]})
        self.order(self.number(), number)
        self.registry.pass_an_hour()
        self.assertEqual(self.holder(number), "L")

    def test_it_cannot_use_up_the_warnings_with_orders_that_it_cancels(self):
        number = self.number()
        for _ in range(30):
            self.must("G", "POST", self.order(number) + "/cancel", {})
        self.order(number)
        self.must(SUBSCRIBER, "POST", "/v1/cancellation", {"token": self.links(number)[-1]})
        self.registry.pass_an_hour()
        self.assertEqual(self.holder(number), "L")

    def test_it_cannot_renew_its_limit_by_canceling(self):
        self.must(
            AUTHORITY,
            "PATCH",
            f"/v1/carriers/{self.registry.add_carrier('X')}",
            {"pending_limit": 1},
        )
        self.must("X", "POST", self.order(self.number(), by="X") + "/cancel", {})
        self.registry.jump(6 * DAY)
        self.assertEqual(
            self.assert_refused("X", "POST", "/v1/ports", {"numbers": [self.number()]}), "limit"
        )

    def test_it_digs_up_no_subscriber_data_after_the_port(self):
        data = {"assignee": "secret", "contact": ["secret@example.org"]}
        for is_aging in False, True:
            number = self.number(**data, pin=PIN)
            self.edit("L", number + "1", cnam="DESK", **data)
            if is_aging:
                self.must("L", "POST", "/v1/numbers/release?force=true", {"numbers": [number]})
            order = self.order(number, pin=PIN, set={"pin": PIN + "0"})
            paths = [
                order,
                "/v1/changes",
                f"/v1/records?number={number[1:]}",
                *(
                    path + number[1:] + tail
                    for path in ("/v1/numbers/+", "/v1/events?number=")
                    for tail in ("", "1")
                ),
            ]
            session = self.session(number, PIN + "0")
            heard = [self.registry.fetch(path, SUBSCRIBER, fields=session) for path in paths]
            undo = {"action_id": order.rpartition("/")[2]}
            for path, body in (
                ("undo?dry_run=true", undo),
                ("numbers/release?force=true", {"numbers": [number]}),
                ("numbers/reinstate", {"numbers": [number]}),
                ("undo", undo),
            ):
                heard += [
                    self.registry.fetch("/v1/" + path, "G", "POST", body),
                    *(self.registry.fetch(one, "G") for one in paths),
                ]
            for _, _, text in heard:
                self.assertNotIn("secret", text)

    def test_a_release_silences_a_former_contact_only_if_it_is_final(self):
        kept, reused = numbers = [self.number(), self.number()]
        for number in numbers:
            self.edit("L", number, contact=["thief@example.org"])
        self.must("L", "POST", "/v1/numbers/release", {"numbers": numbers})
        self.must("L", "POST", "/v1/numbers/reinstate", {"numbers": [kept]})
        self.registry.jump(3 * DAY)
        fixture.until(
            "the end of aging",
            lambda: self.ask("L", "POST", "/v1/numbers", {"numbers": [reused]})[0],
        )
        self.order(*numbers)
        self.assertEqual([len(self.links(one)) for one in numbers], [1, 0])

    def test_it_cannot_outwait_the_link(self):
        number = self.number()
        order = self.order(number, due=self.registry.time_in(80 * DAY))
        (token,) = self.links(number)
        self.registry.pass_an_hour()
        self.registry.jump(79 * DAY)
        self.must(SUBSCRIBER, "POST", "/v1/cancellation", {"token": token})
        self.assertEqual(self.state(order), "canceled")

    def test_it_cannot_take_a_number_as_an_extension_of_an_unassigned_one(self):
        number = self.block() + "0001"
        self.edit("L", number, contact=[contact_of(number)])
        for name in number[:-1], number[:-1] + "*", number + "1":
            self.assert_refused("G", "POST", "/v1/ports", {"numbers": [name]})

    def test_the_contact_of_an_extension_hears_of_the_port(self):
        number = self.number()
        self.edit("L", number + "1", cnam="DESK", contact=[contact_of(number + "1")])
        self.must("L", "POST", self.order(number) + "/approve", {})
        self.assertIn("has moved", str(self.registry.mails()[contact_of(number + "1")]))

    def test_the_contact_of_an_extension_is_warned_while_the_order_is_open(self):
        for number in self.number(), self.block() + "000":
            desk = contact_of(number + "1")
            self.edit("L", number, cnam="COMPANY")
            self.edit("L", number + "1", contact=[desk])
            self.must("G", "POST", self.order(number) + "/cancel", {})
            self.order(number)
            (warning,) = (one for one in self.registry.mails()[desk] if "ordered" in one)
            self.assertIn(f"extension of the number {number}", warning)
            self.assertNotIn("cancel", warning)

    def test_an_order_above_or_below_yields_only_to_a_stronger_one(self):
        for (weak, strong), terms in itertools.product(
            [(["000"], ["0001", "0002"]), (["0001", "0002"], ["000"])],
            [{}, {"activation": "manual"}],
        ):
            block = self.block()
            weak, strong = ([block + end for end in ends] for ends in (weak, strong))
            old = self.order(*weak, block + "555", by="H")
            self.assertEqual(
                self.assert_refused("G", "POST", "/v1/ports", {"numbers": strong, **terms}),
                "order-open",
            )
            new = self.order(*strong, by=AUTHORITY, to="G", **{"from": "L"}, **terms)
            self.assertEqual(
                (self.state(new), self.state(old), self.registry.get(old)["numbers"]),
                ("confirmed" if terms else "completed", "pending", [block + "555"]),
            )
            self.assert_refused("H", "POST", "/v1/ports", {"numbers": weak})

    def test_a_contact_that_comes_after_the_order_is_warned(self):
        number = self.block() + "000"
        self.order(number, due=self.registry.time_in(80 * DAY))
        self.registry.pass_an_hour()
        self.edit("L", number, contact=[contact_of(number)])
        self.assertRegex(str(self.registry.mails()[contact_of(number)]), "ordered|will move")

    def test_the_authority_takes_back_a_number_that_was_passed_on_and_locked(self):
        number = self.number()
        order = self.order(number)
        self.registry.pass_an_hour()
        self.order(number, by="H", code=self.code(number, "G", "H"), set={"pin": PIN})
        self.edit("H", number, current_pin=PIN, locks={"port": True})
        again = self.order(number, code=self.code(number, "H", "G"), activation="manual")
        self.ask(AUTHORITY, "POST", "/v1/undo?force=true", {"action_id": order.rpartition("/")[2]})
        self.ask("G", "POST", again + "/activate", {})
        self.ask("G", "POST", "/v1/ports", {"numbers": [number], "pin": PIN})
        self.assertEqual(self.holder(number), "L")
