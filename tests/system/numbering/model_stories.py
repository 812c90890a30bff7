"""Random stories for test_model.py. They concern a few dozen numbers, so their
steps meet. A story looks at the facts to choose steps that mostly succeed."""

from numbering.model_facts import (AGING, ALLOCATION, ASSIGNMENT, EXTENSION, HELD, RESERVED, SUB_BLOCK,
                                   Pool, blocks_of, is_block)
from numbering.model_steps import (AUTHORITY, FUTURE, SUBSCRIBER, Allocate, Decide, GiveCode, Merge, Port,
                                   Reinstate, Release, Rename, Set, SetCarrier, SetPool, SyncPlan, SyncPorts,
                                   Transfer, Undo, WritePstn)

CARRIERS = "A", "B", "C", "D123456789ABCDEF"
DESK = "desk"  # a key of A that may only change numbers

FIXED, FIXED_DIGITS = "49301234", (11, 11)
VARIED, VARIED_DIGITS = "49305678", (10, 12)
INNER_POOL = FIXED + "02"
BLOCKS = [*(FIXED + tail + "*" for tail in ("", "0", "00", "01", "02")), VARIED + "*", VARIED + "1*"]
RUN = [f"{FIXED}{tail:03}" for tail in range(8, 23)]  # a whole block, and a ragged edge at each end
COMPANY = [VARIED + tail for tail in ("10", "101", "1011", "102", "11", "20")]
FAVORITES = [*RUN[1:4], *RUN[-4:-2], FIXED + "100", *COMPANY[:3], COMPANY[-1]]
NUMBERS = [FIXED + "000", *RUN, FIXED + "029", FIXED + "099", FIXED + "100", FIXED + "999", *COMPANY]
WRONG_LENGTHS = [FIXED + "01", FIXED + "0100", VARIED + "1", VARIED + "10111"]
DATES = "2007-12-26", "2015-06-01", "2024-03-01", FUTURE, FUTURE
CUTS = 0, 9, 10, 11, 20, 22, 30, 100  # where the ranges of a plan begin


class Story:
    """Each kind of episode is a method that yields steps. The player appends
    to `history` before it asks for the next one."""

    def __init__(self, chance, history):
        self.chance, self.pick, self.history = chance, chance.choice, history
        self.serial = 0
        self.plan, self.ports = {}, {}
        weights = {
            self.sync_plan: 8, self.sync_ports: 6, self.take_numbers: 7, self.take_block: 4,
            self.edit_numbers: 9, self.edit_block: 9, self.edit_extensions: 2, self.set_default: 4,
            self.port_by_authority: 6, self.port_with_code: 4, self.use_pin: 1.5, self.order: 3,
            self.decide: 3, self.release: 5, self.withdraw: 4, self.reinstate: 3, self.transfer: 7,
            self.merge: 6, self.undo: 7, self.undo_old_port: 3, self.freeze: 1.5, self.toggle_pool: 1,
            self.move_nested_blocks: 3, self.write_pstn: 6}
        # Each story has its own mix ("Swarm Testing", Groce et al., ISSTA 2012).
        self.weights = {kind: weight * self.pick([0, 1, 1, 3]) for kind, weight in weights.items()}
        self.date_odds = self.pick([0, 0.2, 0.6])

    def steps(self, count):
        days = self.pick([0, 45, 45])
        for prefix, digits in (FIXED, FIXED_DIGITS), (VARIED, VARIED_DIGITS):
            yield SetPool(AUTHORITY, prefix, Pool(self.odds(0.8), digits, days))
        if self.odds(0.7):
            yield from self.sync_plan()
        for episode in self.set_default, self.set_default, self.take_block, self.edit_block:
            yield from episode()
        while len(self.history) < count:
            yield from self.chance.choices(list(self.weights), self.weights.values())[0]()

    def new_defaults(self):
        """The end of every story. The authority has no daily limit."""
        return [SetCarrier(AUTHORITY, ocn, key, self.value(key)) for ocn in CARRIERS for key in ("route", "lrn")]

    # --- parts of steps

    @property
    def facts(self):
        return self.history[-1].after.facts

    def odds(self, odds):
        return self.chance.random() < odds

    def mostly(self, usual, others=(*CARRIERS, AUTHORITY)):
        return usual if usual and self.odds(0.85) else self.pick(others)

    def one_of(self, *kinds, state=HELD, carrier=None):
        return self.pick([name for name, fact in sorted(self.facts.of_kind(*kinds).items())
                          if fact.state == state and carrier in (None, fact.carrier)] or [None])

    def number(self):
        return self.odds(0.3) and self.one_of(ASSIGNMENT) or self.pick(FAVORITES)

    def selector(self):
        if self.odds(0.05):
            return self.pick(WRONG_LENGTHS)
        if self.odds(0.75):
            return self.number()
        first, last = self.pick([(0, 1), (1, 2), (2, 4), (2, 11), (2, 11), (1, 12), (11, 13)])
        return f"{RUN[first]}..{RUN[last]}"

    def holder(self, selector):
        return self.facts.holder(selector.partition("..")[0])

    def rival(self, ocn):
        """Another carrier, and no partner in a merger."""
        return self.pick([one for one in CARRIERS if not self.facts.acts_for(one, ocn) and
                          not (ocn and self.facts.acts_for(ocn, one))])

    def value(self, key):
        """No two are equal, so a failure shows where a value came from."""
        self.serial += 1
        return {"route": "sip:{number}@sbc%d.example", "lrn": "+49409990%03d", "cnam": "NAME %d",
                "assignee": "Customer %d", "pin": "secret-pin-%d"}[key] % self.serial

    def values(self, *keys):
        return {key: self.value(key) for key in ("route", "lrn", *keys) if self.odds(0.35)}

    def edits(self, *keys):
        return self.values(*keys) or self.pick([{"route": None}, {"lrn": None}, {"route": "none"},
                                                {"cnam": self.value("cnam")}])

    # --- lists

    def next_plan(self):
        """Mostly the same holders, cut into other rows."""
        def carrier(name):
            return self.odds(0.7) and self.holder(name) or self.pick([*CARRIERS[:3] * 2, RESERVED])

        rows = {selector: row for selector, row in self.plan.items() if self.odds(0.6)}
        for _ in range(self.pick([1, 2, 3])):
            if self.odds(0.6):
                selector = self.pick(BLOCKS)
                digits = self.pick([None, self.facts.pool(selector).digits])
            else:
                first, end = sorted(self.chance.sample(CUTS, 2))
                selector, digits = f"{FIXED}{first:03}..{FIXED}{end - 1:03}", None
            rows = {old: row for old, row in rows.items() if not {*blocks_of(old)} & {*blocks_of(selector)}}
            rows[selector] = carrier(selector), digits
        return rows

    def next_ports(self):
        rows = {number: row for number, row in self.ports.items() if self.odds(0.6)}
        for number in self.chance.sample([*FAVORITES[:6], COMPANY[-1]], self.pick([1, 2])):
            rows[number] = self.pick(CARRIERS), self.pick([None, self.value("lrn")])
        return rows

    def syncs(self, kind, rows, wrong_rows):
        dates = {row: self.pick(DATES) for row in rows if self.odds(self.date_odds)}
        yield kind(AUTHORITY, rows, take_over=self.odds(0.15), dates=dates)
        if self.odds(0.25):
            yield kind(AUTHORITY, wrong_rows())
            yield self.pick([kind(AUTHORITY, rows, dates=dates)] * 2 + [Undo(AUTHORITY, len(self.history) - 1)])
        elif self.odds(0.3):
            yield kind(AUTHORITY, rows, dates=dates)

    def sync_plan(self):
        self.plan = self.next_plan()
        return self.syncs(SyncPlan, self.plan, self.next_plan)

    def move_nested_blocks(self):
        """A code and a block in it change hands in one file, in either order."""
        blocks = self.chance.sample([FIXED + "*", FIXED + "0*", FIXED + "01*"], self.pick([2, 3]))
        others = {selector: row for selector, row in self.plan.items() if not {*blocks_of(selector)} & {*blocks}}
        for is_first in True, False:
            self.plan = {**others, **{block: (self.pick(CARRIERS[:3]), None) for block in blocks}}
            yield SyncPlan(AUTHORITY, self.plan)
            if is_first:
                yield from self.pick([self.take_numbers, self.port_by_authority, self.set_default])()

    def sync_ports(self):
        self.ports = self.next_ports()
        return self.syncs(SyncPorts, self.ports, self.next_ports)

    # --- a carrier's day

    def take(self, selector, values):
        carrier = self.mostly(self.holder(selector), CARRIERS)
        # The API adds prerequisites against these overlaps; a plain UPDATE means an edit.
        if not self.holder(selector) or selector in self.facts.names or not (
                self.facts.is_in_use(selector[:-1]) if is_block(selector) else self.facts.is_assigned(selector)
                and ".." not in selector):
            yield Allocate(self.mostly(carrier), selector, carrier, values)

    def take_numbers(self):
        return self.take(self.selector(), self.values("assignee"))

    def take_block(self):
        return self.take(self.pick(BLOCKS), self.values())

    def edit(self, selector, values):
        """The authority's records at names without a holder are no subject here."""
        if holder := self.holder(selector):
            yield Set(self.mostly(holder, [*CARRIERS, holder if ".." in selector else AUTHORITY]),
                      selector, values)

    def edit_numbers(self):
        return self.edit(self.selector(), self.edits("cnam", "assignee"))

    def edit_block(self):
        return self.edit(self.odds(0.6) and self.one_of(ALLOCATION) or self.pick(BLOCKS),
                         self.edits(*["assignee"] * self.odds(0.1)))

    def edit_extensions(self):
        main = COMPANY[0]
        if main not in self.facts.names:
            yield from self.take(main, self.values())
        if self.facts.is_assigned(main):
            yield from self.edit(main + self.pick(["1", "11", "*"]), self.edits())

    def write_pstn(self):
        written = [name for name, fact in sorted(self.facts.names.items()) if fact.pstn]
        name = self.pick([self.number(), self.one_of(ALLOCATION) or self.number(), *written])
        if not (holder := self.holder(name)):
            return
        fact = self.facts.get(name)
        if fact.pstn and self.odds(0.3):
            yield WritePstn(self.mostly(holder), name, *self.pick(fact.pstn), deletes=True)
            return
        rn = self.mostly(self.odds(0.5) and fact.lrn or self.value("lrn"), [r"\1"])
        yield WritePstn(self.mostly(holder), name, self.pick([5, 50, 200]), rn)
        if rn.startswith("+") and self.odds(0.3):
            yield from self.edit(name, {"lrn": self.pick([None, rn, self.value("lrn")])})

    def set_default(self):
        ocn, key = self.pick(CARRIERS[:3]), self.pick(["route", "lrn"])
        count = sum(isinstance(past.step, SetCarrier) and past.step.ocn == ocn for past in self.history)
        if count < 4:  # the daily limit
            yield SetCarrier(self.mostly(ocn), ocn, key, self.mostly(self.value(key), [None]))

    def release(self):
        selector = self.selector()
        yield Release(self.mostly(self.holder(selector)), selector)

    def reinstate(self):
        if name := self.one_of(ALLOCATION, ASSIGNMENT, state=AGING):
            yield Reinstate(self.mostly(self.facts.get(name).carrier), name)

    # --- ports

    def port_by_authority(self):
        selector = self.selector()
        if losing := self.holder(selector):
            yield Port(AUTHORITY, selector, losing, self.rival(losing), self.values())

    def port_with_code(self):
        selector = self.selector()
        if losing := self.holder(selector):
            yield (given := GiveCode(self.mostly(losing), selector, self.rival(losing)))
            gaining = self.mostly(given.gaining, [self.rival(losing)])
            if self.odds(0.8):
                yield Port(gaining, selector, losing, gaining, self.values(),
                           code=self.mostly(given.code, ["fedcba9876543210"]))

    def use_pin(self):
        number = self.pick([name for name, fact in sorted(self.facts.names.items())
                            if fact.has_pin] + [self.number()])
        if not self.facts.get(number).has_pin:
            yield from self.edit(number, {"pin": self.value("pin")})
        for _ in range(2):
            if not self.facts.get(number).has_pin:
                return
            pin, carrier = self.facts.secrets["pin", number], self.facts.get(number).carrier
            gaining = self.rival(carrier)
            steps = [Port(gaining, number, None, gaining, pin=self.mostly(pin, ["wrong-pin-0"]))] * 4
            if self.holder(number):
                steps += [Set(SUBSCRIBER, number, {"is_locked": True}, pin),
                          Set(carrier, number, {"is_locked": True}, self.mostly(pin, [None])),
                          Set(self.pick([SUBSCRIBER, carrier]), number, {"is_locked": None}, pin),
                          Set(SUBSCRIBER, number, {(key := self.pick(["pin", "cnam"])): self.value(key)}, pin),
                          GiveCode(SUBSCRIBER, number, gaining, pin), Release(carrier, number)]
            yield self.pick(steps)

    def order(self):
        selector = self.selector()
        if losing := self.holder(selector):
            gaining = self.rival(losing)
            yield Port(gaining, selector, losing, gaining)

    def decide(self):
        if ids := self.history[-1].after.order_ids:
            order = self.pick(sorted(ids))
            verb, actor = self.pick([("approve", order.losing)] * 3 + [("cancel", order.gaining)])
            yield Decide(self.mostly(actor), order, ids[order], verb)

    # --- the authority's day

    def transfer(self, block=None):
        block = block or self.odds(0.6) and self.one_of(ALLOCATION) or self.pick(BLOCKS)
        if losing := self.holder(block):
            gaining = self.rival(losing)
            yield Transfer(self.mostly(AUTHORITY, [losing, gaining]), block, losing, gaining, self.values())

    def withdraw(self):
        if name := self.one_of(ALLOCATION, SUB_BLOCK, EXTENSION):
            yield Release(self.mostly(self.holder(name)), name, force=is_block(name) and self.odds(0.8))

    def merge(self):
        """A story has one merger. It stays half done for a while."""
        old = next((ocn for ocn, carrier in self.facts.carriers.items() if carrier.successor), None)
        if not old:
            old = self.holder(self.number()) or CARRIERS[0]
            yield SetCarrier(self.mostly(AUTHORITY), old, "successor", self.rival(old))
        elif name := self.one_of(ALLOCATION, ASSIGNMENT, carrier=old):
            successor = self.facts.carriers[old].successor
            actor = self.mostly(self.pick([AUTHORITY, successor]))
            yield Rename(actor, name, old, successor) if self.odds(0.75) else Merge(actor, old, successor)

    def undo(self):
        done = [index for index, past in enumerate(self.history) if past.changed and past.result.action]
        if done:
            index = self.pick(done[-1:] * 5 + done[-5:])
            actor = self.history[index].step.actor
            yield Undo(self.mostly(self.pick([AUTHORITY, actor != SUBSCRIBER and actor])), index)

    def undo_old_port(self):
        index = len(self.history)
        yield from self.port_by_authority()
        if len(self.history) > index and self.history[index].changed:
            block = self.facts.innermost(self.history[index].step.names[0], ALLOCATION)
            yield from self.pick([lambda: self.transfer(block), self.sync_plan, self.withdraw])()
            yield Undo(AUTHORITY, index)

    def freeze(self):
        frozen = [name for name, fact in sorted(self.facts.names.items())
                  if fact.is_frozen and fact.state == HELD]
        if name := frozen[0] if frozen else self.one_of(ALLOCATION, ASSIGNMENT):
            yield Set(self.mostly(AUTHORITY), name, {"is_frozen": not frozen or None})

    def toggle_pool(self):
        pool = self.facts.pool(INNER_POOL)
        yield SetPool(self.mostly(AUTHORITY), INNER_POOL, pool._replace(is_open=not pool.is_open))
        yield from self.take(RUN[-2], {})


class Thief:
    """Knows the first PIN of a number of A, and has the key DESK and a key of
    B. The number may be in a block, and shorter ones are possible."""
    PIN = "stolen-pin-1"

    def __init__(self, chance):
        self.pick = chance.choice
        self.shorter, self.number = COMPANY[:2]
        self.by_pin = GiveCode(SUBSCRIBER, self.number, "B", self.PIN)
        self.by_desk = GiveCode(DESK, self.number, "B")

    def opening(self):
        yield SetPool(AUTHORITY, VARIED, Pool(True, VARIED_DIGITS, 45))
        seller = self.pick([DESK, DESK, "A"])
        if seller != DESK:
            yield Allocate(seller, VARIED + "1*", "A")
        yield Allocate(seller, self.number, "A", {"pin": self.PIN})

    def with_desk(self):
        return [self.by_desk, Set(DESK, self.number, {"cnam": "EVE"}),
                Allocate(DESK, self.shorter, "A", {"pin": self.PIN})]

    def preparation(self):
        """None of these moves the number yet."""
        return self.pick([self.by_pin, self.by_pin, *self.with_desk()])

    def defense(self):
        """The subscriber or its carrier sets a new PIN, and one of them locks
        the number with it."""
        actor, pin = self.pick([SUBSCRIBER, "A"]), "own-pin-of-jo"
        yield Set(actor, self.number, {"pin": pin}, self.PIN if actor == SUBSCRIBER else None)
        yield Set(self.pick([SUBSCRIBER, "A"]), self.number, {"is_locked": True}, pin)

    def attack(self, history):
        done = [index for index, past in enumerate(history) if past.result.action]
        return self.pick([
            *self.with_desk(), Set(DESK, self.number, {"is_locked": None}),
            Set(DESK, self.number, {"pin": self.PIN}), Release(DESK, self.number),
            Rename("B", self.number, "A", "B"), Undo("B", self.pick(done)),
            *(Undo(DESK, index) for index in done[-3:])])

    def ports(self):
        """With every secret that the thief has ever known."""
        for name in self.number, self.shorter:
            yield Port("B", name, None, "B", pin=self.PIN)
            for code in {self.by_pin.code, self.by_desk.code}:
                yield Port("B", name, None, "B", code=code)
