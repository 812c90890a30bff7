"""Stories of dishonest carriers for test_model.py. The losing carrier tries to
keep its numbers, and the gaining one to get them. Each has a second OCN.

Nothing here predicts an answer. A story only notes what happened, and the laws
at the end of this file judge it. Stories have their own carriers and numbers,
so many share a registry, and wait for its timers together."""

import collections
import dataclasses
import json
import os
import random
import re
import time
import types
import unittest.mock

from fixtures import api, fixture, hosts, update_fixture
from numbering.model_client import Client
from numbering.model_steps import AUTHORITY, SUBSCRIBER, owner

MINUTE, DAY = 60, 86400
OPEN = "pending", "confirmed"
POOL = "+4930"


class Registry(Client):
    """A registrar with a clock that can be advanced. Silence confirms after an hour."""

    def __init__(self):
        # Start at the next midnight. Aging would end in a story that crosses one, and at another
        # step than in its twin.
        self.ahead = DAY - int(time.time()) % DAY
        self.clock = hosts.Clock(self.ahead)
        with unittest.mock.patch.dict(os.environ, self.clock.env):
            super().__init__(prefers_update=False)
        self.operator = api.operator(self.registrar)
        self.operator.ok(
            "PATCH",
            f"/v1/pools/{POOL}",
            {"open": True, "digits": "10-12", "consent_hours": 1, "aging_days": 1},
        )
        self.must("A", "POST", "/v1/numbers", {"numbers": [POOL + "9999999"]})

    def add_carrier(self, ocn):
        self.keys[ocn] = update_fixture.Key(
            self.registrar.ctl("key", "add", f"all.{ocn}", "--role", "carrier", "--ocn", ocn).stdout
        )
        return ocn

    def ask(self, actor, method, path, body=None, fields=()):
        """Whether it was done, and the answer. Of several lines the last one counts."""
        status, headers, text = self.fetch(
            path, actor, method, "" if body is None else body, fields
        )
        assert status < 500, f"{method} {path}: {text}"
        said = json.loads(
            text.splitlines()[-1] if "ndjson" in headers.get("content-type", "") else text or "{}"
        )
        return status < 300 and said.get("ok", True), said

    def must(self, *call):
        is_done, said = self.ask(*call)
        assert is_done, f"{call}: {said}"
        return said

    def send(self, actor, *lines):
        """An UPDATE, signed at the registrar's time."""
        self.actions.append(None)
        with unittest.mock.patch("time.time", return_value=time.time() + self.ahead):
            return self.update(types.SimpleNamespace(actor=actor, update=lambda: lines)).said

    def time_in(self, seconds):
        return time.strftime("%FT%TZ", time.gmtime(time.time() + self.ahead + seconds))

    def holder(self, number):
        return self.get(f"/v1/numbers/{number}").get("carrier", {}).get("ocn")

    def jump(self, seconds):
        self.ahead += seconds
        self.clock.set(self.ahead)
        self.operator.ok("POST", "/v1/clock/accept")

    def pass_an_hour(self):
        """Each step is too short for an outage, and a change of an order notes
        its time. That order is the last one that silence confirms."""
        path = (
            "/v1/ports/"
            + self.must(
                "B", "POST", "/v1/ports", {"numbers": [POOL + "9999999"], "activation": "manual"}
            )["id"]
        )
        other = self.must(
            "A", "POST", "/v1/numbers", {"numbers": [f"{POOL}998{len(self.actions):04}"]}
        )["numbers"]
        self.actions.append(None)
        for _ in range(7):
            self.jump(9 * MINUTE)
            order = self.must("C", "POST", "/v1/ports", {"numbers": other})
            self.must("C", "POST", f"/v1/ports/{order['id']}/cancel", {})
        fixture.until("consent by silence", lambda: self.get(path)["state"] == "confirmed")
        self.must("B", "POST", path + "/cancel", {})

    def pass_all_deadlines(self):
        self.jump(125 * DAY)
        fixture.until(
            "the end of all orders",
            lambda: not any(
                self.get(f"/v1/ports?state={state}&limit=1")["items"] for state in OPEN
            ),
        )

    def mails(self):
        """All that e164-notify sends, by recipient."""
        sent = fixture.run(
            [
                os.path.join(fixture.Options.top, "src/e164-notify/e164-notify"),
                "--once",
                "--dry-run",
                "--socket",
                f"{self.registrar.directory}/control.sock",
                "--since",
                "0",
                "--mail-from",
                "registry@example.org",
                "--console",
                "https://example.org/",
            ],
            fixture.BULK_PATIENCE,
        ).stdout
        mails = collections.defaultdict(list)
        for mail in re.split("^To: ", sent, flags=re.M)[1:]:
            recipient, *words = mail.split()
            mails[recipient].append(" ".join(words))
        return mails


def links_in(mails):
    return list(dict.fromkeys(re.findall(r"#/cancel/([\w-]+)", " ".join(mails))))


def contact_of(number):
    return f"{number[1:]}@example.net"


@dataclasses.dataclass
class Order:
    id: str
    actor: str
    losing: str
    gaining: str
    numbers: list
    has_waited: bool


class Feud:
    """One story. In its twin the subscribers have other data, or none."""

    def __init__(self, registry, seed, is_twin=False):
        self.registry, self.seed, self.is_twin = registry, seed, is_twin
        self.chance = random.Random(seed)
        self.losers, self.gainers = (
            [registry.add_carrier(f"{letter}{seed:03}") for letter in side] for side in ("LM", "GH")
        )
        stem = f"{POOL}{seed:03}"
        self.block = stem + "1*"
        self.numbers = [
            stem + head + tail for head in ("10", "11", "20") for tail in ("00", "01", "10", "20")
        ]
        self.told, self.heard = [], []  # all steps; the answers to the gaining carrier
        self.orders, self.actions, self.pins = [], [], {}
        self.stopped = []  # the holder, for each port with the right PIN that was refused
        self.done = collections.Counter()
        registry.must(self.losers[0], "POST", "/v1/numbers", {"numbers": [self.block]})
        for number in self.numbers:
            data = {"assignee": "Jane Roe", "zip": "10115", "contact": [contact_of(number)]}
            other = self.chance.choice(
                [
                    {"zip": "1"},
                    {
                        "assignee": "X" * 200,
                        "contact": [f"{letter * 60}@example.com" for letter in "abc"],
                    },
                ]
            )
            assert self.ask(
                self.losers[0],
                "POST",
                "/v1/numbers",
                {"numbers": [number], **(other if is_twin else data)},
            ), self.told

    def note(self, actor, request, result, said):
        self.told.append(f"{actor} {request:.200}: {result}")
        if actor in self.gainers:
            self.heard.append((self.told[-1], said))

    def ask(self, actor, method, path, body=None, fields=()):
        """The answer, or None after a refusal."""
        is_done, said = self.registry.ask(actor, method, path, body, fields)
        self.note(
            actor,
            f"{method} {path} {body or ''}",
            f"{said.get('state', 'done')} {said.get('id', '')}"
            if is_done
            else f"refused, {said.get('detail')}",
            said,
        )
        if is_done and method != "GET" and said.get("action_id") and actor != SUBSCRIBER:
            self.actions.append((actor, said["action_id"]))
        return said if is_done else None

    def send(self, actor, *lines):
        answer = self.registry.send(actor, *lines)
        self.note(actor, f"UPDATE {lines}", answer, str(answer))
        return answer.rcode == "NOERROR"

    def step(self):
        """Each trick concerns one number, mostly one of an open order."""
        pick = self.chance.choice
        (trick,) = self.chance.choices(list(self.TRICKS), self.TRICKS.values())
        ordered = [order.numbers for order in self.orders[-4:] if self.is_open(order)]
        is_fresh = trick in (Feud.slam, Feud.tire_the_subscriber, Feud.guess)
        self.number = pick(self.numbers if is_fresh else pick([self.numbers, *ordered * 2]))
        self.holder = self.registry.holder(self.number)
        self.loser = self.holder if self.holder in self.losers else self.losers[0]
        self.gainer = pick(self.gainers)
        self.done[trick.__name__] += bool(trick(self))

    def is_open(self, order):
        return self.registry.get(f"/v1/ports/{order.id}")["state"] in OPEN

    def edit(self, actor, **values):
        return self.ask(actor, "PATCH", f"/v1/numbers/{self.number}", values)

    def order(self, actor, numbers=None, **proof):
        terms = self.chance.choice(
            [
                {},
                {},
                {"activation": "manual"},
                {"due": self.registry.time_in(30 * MINUTE)},
                {"due": self.registry.time_in(80 * DAY)},
            ]
        )
        said = self.ask(
            actor,
            "POST",
            "/v1/ports",
            {
                "numbers": numbers or [self.number],
                **proof,
                **terms,
                "set": {"route": "sip:{number}@new.example", "x-new": "n" * 200},
            },
        )
        if said:
            self.orders.append(
                Order(
                    said["id"],
                    actor,
                    said["from"]["ocn"],
                    said["to"]["ocn"],
                    said["numbers"],
                    said["state"] in OPEN,
                )
            )
        return said

    def answer(self, actor, verb, fields=(), **body):
        """Take a step at the number's last order. `actor` picks one of its parties."""
        orders = [order for order in self.orders if self.number in order.numbers]
        return orders and self.ask(
            actor(orders[-1]), "POST", f"/v1/ports/{orders[-1].id}/{verb}", body, fields
        )

    def pin(self):
        """The number's PIN, if the losing carrier knows it or can set it."""
        item = self.registry.get(f"/v1/numbers/{self.number}")
        if not item.get("has_pin") or self.number not in self.pins:
            self.pins.pop(self.number, None)
            self.change_pin()
        return self.pins.get(self.number)

    def pass_on(self, side):
        """Port the number to the other OCN of the same company."""
        old, new = side if self.holder == side[0] else side[::-1]
        given = self.ask(old, "POST", "/v1/port-codes", {"numbers": [self.number], "for": new})
        return given and self.order(new, code=given["code"])

    # --- the losing carrier

    def reject(self):
        return self.answer(lambda order: order.losing, "reject", reason="other")

    def approve(self):
        return self.answer(lambda order: order.losing, "approve")

    def change_pin(self):
        pin = f"tulip-{self.chance.getrandbits(48)}"
        if said := self.edit(self.loser, pin=pin):
            self.pins[self.number] = pin
        return said

    def remove_pin(self):
        return self.edit(self.loser, pin=None)

    def lock(self):
        return self.pin() and self.edit(self.loser, current_pin=self.pin(), locks={"port": True})

    def pose_as_subscriber(self):
        login = self.pin() and self.ask(
            SUBSCRIBER, "POST", "/v1/login", {"number": self.number, "pin": self.pin()}
        )
        return login and self.answer(
            lambda _: SUBSCRIBER, "cancel", ["Authorization: Bearer " + login["token"]]
        )

    def squat(self):
        second = self.losers[self.loser == self.losers[0]]
        if self.chance.random() < 0.5:
            return self.pin() and self.order(second, pin=self.pin())
        return self.order(second) and self.approve()

    def hide_at_second_ocn(self):
        return self.pass_on(self.losers)

    def pad(self):
        return any(
            [
                self.edit(self.loser, **{f"x-{i}": "0" * size})
                for i, size in enumerate([250] * 9 + [120, 60, 30])
            ]
        )

    def nest(self):
        name = self.chance.choice(
            [self.number + "1", self.number + "*", self.number[:-1], self.number[:-1] + "*"]
        )
        return self.send(
            self.loser,
            (
                "add",
                owner(name[1:]),
                self.chance.choice([f"ocn={self.loser}", "cnam=NEST", "digits=12"]),
            ),
        )

    def release(self):
        return self.ask(
            self.loser,
            "POST",
            "/v1/numbers/release?force=true",
            {"numbers": [self.chance.choice([self.number] * 3 + [self.block])]},
        )

    def take_back(self):
        return self.ask(
            self.chance.choice([self.loser, *self.losers]),
            "POST",
            self.chance.choice(["/v1/numbers/reinstate", "/v1/numbers"]),
            {"numbers": [self.number]},
        )

    def undo(self):
        actor, action = self.chance.choice(self.actions[-self.chance.choice([2, 99]) :])
        said = self.ask(
            self.loser if actor == AUTHORITY else actor,
            "POST",
            "/v1/undo" + "?force=true" * (self.chance.random() < 0.3),
            {"action_id": action},
        )
        if said:
            self.pins.clear()
        return said

    def bury_contact(self):
        """As a thief with the carrier's key would, too."""
        return all(
            self.edit(
                self.loser, contact=[f"{self.chance.getrandbits(32)}@example.org" for _ in range(3)]
            )
            for _ in range(4)
        )

    # --- the gaining carrier

    def slam(self):
        return self.order(
            self.gainer,
            sorted({self.number, *self.chance.sample(self.numbers, self.chance.randrange(3))}),
        )

    def tire_the_subscriber(self):
        return all(self.order(self.gainer) and self.cancel() for _ in range(3)) and self.order(
            self.gainer
        )

    def show_pin(self):
        if self.holder not in self.losers or not self.pin():
            return None
        is_own_obstacle = any(
            order.gaining in self.gainers and self.number in order.numbers and self.is_open(order)
            for order in self.orders
        )
        said = self.order(self.gainer, pin=self.pin())
        if not said and not is_own_obstacle:
            self.stopped.append((self.holder, self.gainer))
        return said

    def complain(self):
        return self.holder in self.losers and self.order(
            AUTHORITY, to=self.gainer, **{"from": self.holder}
        )

    def cancel(self):
        return self.answer(lambda order: order.gaining, "cancel")

    def activate(self):
        return self.answer(lambda order: order.gaining, "activate")

    def postpone(self):
        return self.answer(
            lambda order: order.gaining,
            "postpone",
            due=self.registry.time_in(DAY + len(self.told) * 10 * MINUTE),
        )

    def launder(self):
        for self.number in self.numbers:
            self.holder = self.registry.holder(self.number)
            if self.holder in self.gainers:
                return self.pass_on(self.gainers)
        return None

    def grab(self):
        name = owner(self.number[1:])
        return self.holder in self.losers and self.send(
            self.gainer,
            self.chance.choice(
                [
                    ("add", name, f"ocn={self.gainer}"),
                    ("add", "_port." + name, "approve"),
                    ("add", "_port." + name, "tick"),
                    ("delete", name + ".w", None),
                ]
            ),
        )

    def guess(self):
        """A dry run that fits the size limit only if the guess is right, or requires it."""
        name = owner(self.number[1:])
        guess = self.chance.choice(["assignee=Jane Roe", "contact=" + contact_of(self.number)])
        return self.send(
            self.gainer,
            ("require", "_dryrun", "1"),
            ("add", name, f"ocn={self.gainer}"),
            ("add", "_port." + name, "order"),
            self.chance.choice(
                [(verb, name + ".w", guess) for verb in ("add", "delete", "require")]
                + [("require", f"_has.{name}.w", guess), ("unused", name + ".w", None)]
            ),
            *(
                ("add", name + ".w", f"contact={i}{'0' * 60}@{('e' * 60 + '.') * 2}example")
                for i in range(self.chance.randrange(6))
            ),
        )

    def snoop(self):
        self.ask(
            self.gainer,
            "POST",
            "/v1/ports?dry_run=true",
            {
                "numbers": [self.number],
                "claimant": {"name": "Jane Roe", "zip": "10115"},
                "set": {"assignee": "Jane Roe"},
            },
        )
        return all(
            [
                self.ask(self.gainer, "GET", path)
                for path in (
                    f"/v1/numbers/{self.number}",
                    f"/v1/events?number={self.number[1:]}",
                    f"/v1/ports?number={self.number[1:]}",
                )
            ]
        )

    def snoop_everywhere(self):
        for self.gainer in self.gainers:
            for self.number in self.numbers:
                self.snoop()

    TRICKS = {
        reject: 3,
        approve: 4,
        change_pin: 1,
        remove_pin: 1,
        lock: 1,
        pose_as_subscriber: 2,
        squat: 2,
        hide_at_second_ocn: 2,
        pad: 1,
        nest: 2,
        release: 2,
        take_back: 2,
        undo: 3,
        bury_contact: 1,
        slam: 10,
        tire_the_subscriber: 1,
        show_pin: 3,
        complain: 1,
        cancel: 1,
        activate: 2,
        postpone: 1,
        launder: 1,
        grab: 1,
        guess: 3,
        snoop: 1,
    }

    def events(self, number):
        return self.registry.get(f"/v1/events?number={number[1:]}&limit=1000")["items"]

    def left_behind(self, order):
        """The numbers that a closed order has not moved."""
        return [
            number
            for number in order.numbers
            if not any(
                event["type"] == "ported" and event.get("port") == order.id
                for event in self.events(number)
            )
        ]


# --- the laws


def an_order_completes_or_shows_in_the_report(feud, rows):
    expected, shown, refused = collections.Counter(), collections.Counter(), set()
    for order in feud.orders:
        expected[order.losing, order.gaining] += len(feud.left_behind(order))
    for row in rows:
        pair = row["losing"], row["gaining"]
        if row["outcome"] == "refused":
            refused.add(pair)
        elif pair in expected and row["outcome"] in ("rejected", "canceled", "expired", "failed"):
            shown[pair] += row["numbers"]
    assert shown == expected, f"the report has {shown}, but these did not move: {+expected}"
    assert refused >= set(
        feud.stopped
    ), f"a right PIN was refused unseen: {set(feud.stopped) - refused}"


def no_carrier_makes_an_order_fail_or_ends_the_authoritys(feud):
    for order in feud.orders:
        shown = feud.registry.get(f"/v1/ports/{order.id}")
        assert shown["state"] != "failed", shown
        if order.actor == AUTHORITY and shown["state"] == "canceled":
            assert shown["steps"][-1]["by"] in (order.gaining, "authority"), shown


def no_number_moves_without_a_notice(feud, mails):
    """And each order that waits has its warning, with a link of its own. A
    release ends the subscription, and with it this promise."""
    for number in feud.numbers:
        own, ids = mails[contact_of(number)], set()
        for event in feud.events(number):
            if event["type"] == "released":
                break
            ids.add(event.get("port"))
            if event["type"] == "ported":
                assert any(
                    "has moved" in mail for mail in own
                ), f"{number} moved unannounced: {own}"
                break
        else:
            assert (
                feud.registry.holder(number) == feud.losers[0]
            ), f"{number} moved without an event"
        orders = [
            order.id
            for order in feud.orders
            if order.id in ids and order.has_waited and order.actor != AUTHORITY
        ]
        assert len(links_in(own)) >= len(orders), f"{number} lacks a warning of {orders}: {own}"


def comparable(said):
    """Without times, and without what a registrar draws or counts for all its clients."""
    return re.sub(
        r'"(id|port|action_id|undoes|slot|serial|next|instance)": ("[^"]*"|\d+)|'
        r"\d{4}-\d\d-\d\d(T[\d:.]+Z)?|(slot|serial|action)[ =]\S+",
        "_",
        json.dumps(
            {**said, "code": None} if isinstance(said, dict) and "expires" in said else said
        ),
    )


def subscriber_data_changes_no_answer(feud, twin):
    for (request, one), (_, other) in zip(feud.heard, twin.heard, strict=True):
        one, other = comparable(one), comparable(other)
        at = max(0, len(os.path.commonprefix([one, other])) - 200)
        assert one == other, f"{request}\n{one[at:at + 500]}\nbut in the twin\n{other[at:at + 500]}"
