"""Random stories for test_model.py. They concern a few dozen numbers, so their
steps meet. A story looks at the facts to choose steps that mostly succeed."""

from numbering.model_facts import (
    AGING,
    ALLOCATION,
    ASSIGNMENT,
    DEFAULTS,
    EXTENSION,
    HELD,
    OTHER,
    RESERVED,
    ROUTING,
    TABLE,
    Pool,
    blocks_of,
    covers,
    is_block,
    name_of,
    overlap,
)
from numbering.model_lists import FUTURE, EndList, Relabel, Row, SyncPlan, SyncPorts
from numbering.model_steps import (
    AUTHORITY,
    SUBSCRIBER,
    Allocate,
    Decide,
    EndAging,
    GiveCode,
    Port,
    Reinstate,
    Release,
    Set,
    SetCarrier,
    SetEntry,
    SetPool,
    Transfer,
    Undo,
    WritePstn,
    AllowOutsidePorts,
    is_extension,
)

CARRIERS = "A", "B", "C", "D123456789ABCDEF"
DESK = "desk"  # a key of A that may only change numbers

FIXED, FIXED_DIGITS = "46301234", (11, 11)
VARIED, VARIED_DIGITS = "46305678", (10, 12)
COMPANY = [VARIED + tail for tail in ("10", "101", "1011", "102", "11", "201", "20")]
DATES = "2007-12-26", "2015-06-01", "2024-03-01", FUTURE, FUTURE
CUTS = 0, 9, 10, 11, 20, 22, 30, 100  # where the ranges of a plan begin


class Area:
    """The names that a story uses. It has a pool of one length at `top`."""

    def __init__(self, top):
        self.top, self.pools = top, {top: FIXED_DIGITS}
        self.blocks = [top + tail + "*" for tail in ("", "0", "00", "01", "02")]
        self.run = [
            f"{top}{tail:03}" for tail in range(8, 23)
        ]  # a whole block, and a ragged edge at each end
        self.favorites = [*self.run[1:4], *self.run[-4:-2], top + "100"]
        self.ported = [*self.favorites]  # may be in the list of ports
        self.numbers = [
            top + "000",
            *self.run,
            *(top + tail for tail in ("029", "099", "100", "999")),
        ]
        self.wrong_lengths = [top + "01"]
        self.dialed = []  # they get calls, but cannot be assigned


class ClosedArea(Area):
    """It also has a pool of several stated lengths."""

    def __init__(self):
        super().__init__(FIXED)
        self.pools[VARIED] = VARIED_DIGITS
        self.blocks += [
            VARIED + tail + "*" for tail in ("", "1", "10", "101", "20")
        ]  # the last three are numbers
        self.favorites += [*COMPANY[:3], COMPANY[-1]]
        self.ported += [COMPANY[0], COMPANY[-1]]
        self.numbers += COMPANY
        self.wrong_lengths += [FIXED + "0100", VARIED + "1", VARIED + "10111"]
        self.main_number = COMPANY[0]


class OpenArea(Area):
    """Callers omit zeros and append digits."""

    def __init__(self):
        super().__init__("49301234")
        self.favorites += [self.top + "000"]
        self.wrong_lengths += [self.top + "1"]
        self.dialed = [
            self.top + tail
            for tail in (
                "",
                "0",
                "00",
                "01",
                "02",
                "1",
                "10",
                "99",
                "0101",
                "01011",
                "01012",
                "0102",
                "0110",
                "1000000",
                "9991",
            )
        ]
        self.main_number = self.top + "010"


class Story:
    """Each kind of episode is a method that yields steps. The player appends
    to `history` before it asks for the next one."""

    def __init__(self, chance, history, area):
        self.area = area
        self.chance, self.pick, self.history = chance, chance.choice, history
        self.serial = 0
        self.files = {SyncPlan: {}, SyncPorts: {}}  # the rows of the last right ones
        weights = {
            self.sync_plan: 6,
            self.sync_ports: 6,
            self.wrong_plan: 2,
            self.wrong_ports: 3,
            self.end_list: 2,
            self.edit_listed: 4,
            self.take_numbers: 7,
            self.take_block: 4,
            self.edit_numbers: 9,
            self.edit_block: 8,
            self.edit_table: 6,
            self.edit_extensions: 2,
            self.set_inherit: 2,
            self.set_default: 4,
            self.port_by_authority: 6,
            self.port_with_code: 4,
            self.use_pin: 1.5,
            self.order: 5,
            self.decide: 3,
            self.release: 5,
            self.withdraw: 4,
            self.retire_block: 4,
            self.reinstate: 3,
            self.end_aging: 2,
            self.transfer: 7,
            self.relabel: 5,
            self.sell_block: 3,
            self.undo: 7,
            self.undo_old_port: 3,
            self.undo_old_entry: 2,
            self.freeze: 1.5,
            self.toggle_pool: 1,
            self.move_nested_blocks: 3,
            self.write_pstn: 5,
            self.rename_subscriber: 1.5,
            self.retire_range: 1.5,
        }
        # Each story has its own mix ("Swarm Testing", Groce et al., ISSTA 2012).
        self.weights = {kind: weight * self.pick([0, 1, 1, 3]) for kind, weight in weights.items()}
        self.date_odds = self.pick([0, 0.2, 0.6])
        self.cell_odds = self.pick([0, 0.3, 0.6])

    def steps(self, count):
        days = self.pick([0, 45, 45])
        for prefix, digits in self.area.pools.items():
            yield SetPool(AUTHORITY, prefix, Pool(self.odds(0.8), digits, days))
        if self.odds(0.7):
            yield from self.sync_plan()
        for episode in self.set_default, self.set_default, self.take_block, self.edit_block:
            yield from episode()
        while len(self.history) < count:
            yield from self.chance.choices(list(self.weights), self.weights.values())[0]()

    def new_defaults(self):
        """The end of every story. The authority has no daily limit."""
        return [
            SetCarrier(AUTHORITY, ocn, key, self.value(key))
            for ocn in CARRIERS
            for key in ("route", "lrn")
        ]

    # --- parts of steps

    @property
    def facts(self):
        return self.history[-1].after.facts

    def odds(self, odds):
        return self.chance.random() < odds

    def mostly(self, usual, others=(*CARRIERS, AUTHORITY)):
        return usual if usual and self.odds(0.85) else self.pick(others)

    def one_of(self, *kinds, state=HELD, carrier=None):
        return self.pick(
            [
                name
                for name, fact in sorted(self.facts.of_kind(*kinds).items())
                if fact.state == state and carrier in (None, fact.carrier)
            ]
            or [None]
        )

    def number(self):
        return self.odds(0.3) and self.one_of(ASSIGNMENT) or self.pick(self.area.favorites)

    def selector(self):
        if self.odds(0.05):
            return self.pick(self.area.wrong_lengths)
        if self.odds(0.75):
            return self.number()
        first, last = self.pick([(0, 1), (1, 2), (2, 4), (2, 11), (2, 11), (1, 12), (11, 13)])
        return f"{self.area.run[first]}..{self.area.run[last]}"

    def holder(self, selector):
        return self.facts.holder(selector.partition("..")[0])

    def rival(self, ocn):
        return self.pick([one for one in CARRIERS if one != ocn])

    def value(self, key):
        """No two are equal, so a failure shows where a value came from."""
        self.serial += 1
        return {
            "route": "sip:{number}@sbc%d.example",
            "lrn": "+49409990%03d",
            "cnam": "NAME %d",
            "assignee": ("Customer %d", "Tenant %d")[self.serial % 2],
            "pin": "secret-pin-%d",
        }[key] % self.serial

    def values(self, *keys):
        return {key: self.value(key) for key in ("route", "lrn", *keys) if self.odds(0.35)}

    def edits(self, *keys):
        return self.values(*keys) or self.pick(
            [{"route": None}, {"lrn": None}, {"route": "none"}, {"cnam": self.value("cnam")}]
        )

    # --- lists

    def row(self, name, carrier, has_values):
        cells = {
            key: self.value(key)
            for key in ROUTING
            if carrier and has_values and self.odds(self.cell_odds)
        }
        if is_block(name):  # stated lengths can make the prefix a number
            least, greatest = self.facts.pool(name).digits
            cells["digits"] = self.pick(
                [None, (least, greatest), (max(least, len(name) - 1), greatest)]
            )
        return Row(carrier, **cells)

    def next_file(self, kind, has_values=True):
        """Mostly the rows of the last file. A plan has mostly the same holders, cut into other rows."""
        rows = {
            selector: row if has_values and self.odds(0.8) else row._replace(route=None, lrn=None)
            for selector, row in self.files[kind].items()
            if self.odds(0.6)
        }
        if kind is SyncPorts:
            for number in self.chance.sample(self.area.ported, self.pick([1, 2])):
                rows[number] = self.row(
                    number,
                    self.mostly(self.pick([*CARRIERS, self.holder(number)]), CARRIERS),
                    has_values,
                )
            return rows
        for _ in range(self.pick([1, 2, 3])):
            if self.odds(0.65):
                selector = self.pick(self.area.blocks)
            else:
                first, end = sorted(self.chance.sample(CUTS, 2))
                selector = f"{self.area.top}{first:03}..{self.area.top}{end - 1:03}"
            rows = {
                old: row
                for old, row in rows.items()
                if not {*blocks_of(old)} & {*blocks_of(selector)}
            }
            carrier = (
                self.odds(0.7) and self.holder(selector) or self.pick([*CARRIERS[:3] * 2, None])
            )
            rows[selector] = self.row(selector, carrier, has_values)
        return rows

    def dated(self, kind, rows):
        """A row of the future either has a holder everywhere, or is clear of all else."""

        def date(selector):
            names = kind(AUTHORITY, {selector: rows[selector]}).names
            others = [*self.facts.names, *({*kind(AUTHORITY, rows).names} - {*names})]
            is_clear = not any(overlap(name, other) for name in names for other in others)
            is_held = all(
                self.holder(name) and not (is_block(name) and self.facts.is_assigned(name))
                for name in names
            )
            return self.pick(DATES if is_held or is_clear else DATES[:3])

        return {
            selector: row._replace(since=date(selector)) if self.odds(self.date_odds) else row
            for selector, row in rows.items()
        }

    def resume(self, kind):
        if kind.list in self.facts.ended and self.odds(0.7):
            yield EndList(AUTHORITY, kind.list, False)

    def sync(self, kind):
        yield from self.resume(kind)
        self.files[kind] = self.next_file(kind)
        rows = self.dated(kind, self.files[kind])
        yield (
            right := kind(
                self.mostly(AUTHORITY, [AUTHORITY, AUTHORITY, "A"]), rows, take_over=self.odds(0.15)
            )
        )
        if self.odds(0.2):
            yield kind(AUTHORITY, self.next_file(kind))
            yield kind(AUTHORITY, rows) if self.odds(0.4) and not right.announced() else Undo(
                AUTHORITY, len(self.history) - 1
            )
        elif self.odds(0.3):
            yield kind(AUTHORITY, rows)

    def sync_plan(self):
        return self.sync(SyncPlan)

    def sync_ports(self):
        return self.sync(SyncPorts)

    def wrong_file(self, kind):
        """The right file, the carriers' edits, a wrong file without values, and the right one again."""
        yield from self.resume(kind)
        self.files[kind] = rows = self.next_file(kind)
        yield (right := kind(AUTHORITY, rows))
        for _ in range(2):
            name = self.pick(right.names)
            yield from self.pick(
                [
                    self.edit_block,
                    self.edit_numbers,
                    self.edit_extensions,
                    self.port_by_authority,
                    *[lambda: self.edit(name, self.edits("cnam"))] * 4,
                ]
            )()
        yield kind(AUTHORITY, self.next_file(kind, has_values=False))
        if kind is SyncPorts and self.odds(0.3):
            yield from self.edit(name, self.edits())
        yield kind(AUTHORITY, rows)

    def wrong_plan(self):
        return self.wrong_file(SyncPlan)

    def wrong_ports(self):
        return self.wrong_file(SyncPorts)

    def move_nested_blocks(self):
        """A code and a block in it change hands in one file, in either order."""
        blocks = self.chance.sample(
            [self.area.top + tail for tail in ("*", "0*", "01*")], self.pick([2, 3])
        )
        others = {
            selector: row
            for selector, row in self.files[SyncPlan].items()
            if not {*blocks_of(selector)} & {*blocks}
        }
        for is_first in True, False:
            self.files[SyncPlan] = {
                **others,
                **{block: self.row(block, self.pick(CARRIERS[:3]), True) for block in blocks},
            }
            yield SyncPlan(AUTHORITY, self.files[SyncPlan])
            if is_first:
                yield from self.pick(
                    [self.take_numbers, self.port_by_authority, self.set_default]
                )()

    def end_list(self):
        name = self.pick([SyncPlan.list, SyncPorts.list])
        if any(getattr(past.step, "list", None) == name and past.changed for past in self.history):
            yield EndList(self.mostly(AUTHORITY, CARRIERS), name, name not in self.facts.ended)
            yield from self.edit_listed()

    def edit_listed(self):
        """A carrier changes, repeats or gives up what a row has written."""
        facts = self.facts
        marked = [
            (key, value)
            for key in facts.records
            for value in sorted(facts.memory(key).marks)
            if facts.get(key).state == HELD
        ]
        if not marked:
            return
        key, value = self.pick(marked)
        carrier = facts.get(key).carrier
        values = {value: self.pick([self.value(value), None, getattr(facts.get(key), value)])}
        if isinstance(key, tuple):
            yield SetEntry(self.pick([carrier, AUTHORITY]), *key, values, force=self.odds(0.1))
        elif self.odds(0.7):
            yield from self.edit(key, values)
        else:
            yield Release(carrier, key)
            yield SyncPorts(AUTHORITY, self.files[SyncPorts])

    # --- a carrier's day

    def take(self, selector, values):
        carrier = self.mostly(self.holder(selector), CARRIERS)
        if is_block(selector) and self.holder(
            selector
        ):  # only the API refuses an entry without a value
            values = values or {"cnam": self.value("cnam")}
        # The API refuses these overlaps; a plain UPDATE means an edit, or the end of a reservation.
        if (
            not self.holder(selector)
            or selector in self.facts.names
            or not (
                self.facts.is_in_use(selector[:-1])
                if is_block(selector)
                else self.facts.is_assigned(selector) and ".." not in selector
            )
        ):
            yield from self.unless_reserved(
                Allocate(self.mostly(carrier), selector, carrier, values)
            )

    def unless_reserved(self, step):
        if step.actor != AUTHORITY or all(
            self.facts.deciding(name).state != RESERVED for name in step.names
        ):
            yield step

    def take_numbers(self):
        return self.take(self.selector(), self.values("assignee"))

    def take_block(self):
        return self.take(self.pick(self.area.blocks), self.values())

    def edit(self, selector, values):
        """The authority's records at names without a holder are no subject here."""
        if holder := self.holder(selector):
            yield Set(
                self.mostly(holder, [*CARRIERS, holder if ".." in selector else AUTHORITY]),
                selector,
                values,
                says_same="assignee" in values and "*" not in selector and self.odds(0.5),
            )

    def edit_numbers(self):
        return self.edit(self.selector(), self.edits("cnam", "assignee"))

    def edit_block(self):
        return self.edit(
            self.odds(0.6) and self.one_of(ALLOCATION) or self.pick(self.area.blocks),
            self.edits(*["assignee"] * self.odds(0.1)),
        )

    def edit_table(self):
        """Mostly an entry that is there, or a new one by the authority, anywhere."""
        if self.facts.entries and self.odds(0.6):
            prefix, ocn = self.pick(sorted(self.facts.entries))
            yield SetEntry(self.mostly(ocn), prefix, ocn, self.edits("cnam"))
        else:
            ocn = self.pick(CARRIERS[:3])
            yield SetEntry(
                self.mostly(AUTHORITY, [ocn]), self.pick(self.area.blocks), ocn, self.edits("cnam")
            )

    def set_inherit(self):
        return self.edit(
            self.one_of(ASSIGNMENT) or self.number(), {"inherit": self.pick([TABLE, DEFAULTS])}
        )

    def edit_extensions(self):
        main = self.area.main_number
        if main not in self.facts.names:
            yield from self.take(main, self.values())
        if self.facts.is_assigned(main):
            yield from self.edit(main + self.pick(["1", "11", "*", "1*"]), self.edits())

    def write_pstn(self):
        written = [name_of(key) for key, fact in self.facts.records.items() if fact.pstn]
        name = self.pick([self.number(), self.one_of(ALLOCATION) or self.number(), *written])
        if not (holder := self.holder(name)):
            return
        fact = self.facts.get(
            name if self.facts.is_assigned(name) or not is_block(name) else (name, holder)
        )
        if fact.pstn and self.odds(0.3):
            yield WritePstn(self.mostly(holder), name, *self.pick(fact.pstn), deletes=True)
            return
        rn = self.mostly(self.odds(0.5) and fact.lrn or self.value("lrn"), [r"\1"])
        yield WritePstn(self.mostly(holder), name, self.pick([5, 50, 200]), rn)
        if rn.startswith("+") and self.odds(0.3):
            yield from self.edit(name, {"lrn": self.pick([None, rn, self.value("lrn")])})

    def set_default(self):
        ocn, key = self.pick(CARRIERS[:3]), self.pick(["route", "lrn"])
        count = sum(
            isinstance(past.step, SetCarrier) and past.step.ocn == ocn for past in self.history
        )
        if count < 4:  # the daily limit
            others = [None, f"+{self.area.top}005" if key == "lrn" else None]
            yield SetCarrier(self.mostly(ocn), ocn, key, self.mostly(self.value(key), others))

    def release(self):
        selector = self.selector()
        yield Release(self.mostly(self.holder(selector)), selector)

    def rename_subscriber(self):
        """A clerk writes over the name of a subscriber who has a PIN or a port code."""
        number = self.one_of(ASSIGNMENT) or self.number()
        yield from self.edit(number, {"assignee": self.value("assignee")})
        if (holder := self.holder(number)) and self.odds(0.6):
            yield GiveCode(holder, number, self.rival(holder))
        else:
            yield from self.edit(number, {"pin": self.value("pin")})
        for _ in range(2):
            yield from self.edit(number, {**self.values("pin"), "assignee": self.value("assignee")})

    def retire_range(self):
        """A customer whose range has an entry gives it up, or all but one number of it."""
        first, last = self.area.run[2], self.area.run[self.pick([10, 11, 11])]
        yield from self.edit(first[:-1] + "*", {"route": self.value("route")})
        yield Release(self.mostly(self.holder(first)), f"{first}..{last}")
        yield from self.end_aging(first)

    def reinstate(self):
        if name := self.one_of(ALLOCATION, ASSIGNMENT, state=AGING):
            last = self.facts.get(name).carrier
            yield Reinstate(
                self.mostly(AUTHORITY, [last]) if is_block(name) else self.mostly(last), name
            )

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
                yield Port(
                    gaining,
                    selector,
                    losing,
                    gaining,
                    self.values(),
                    code=self.mostly(given.code, ["fedcba9876543210"]),
                )

    def use_pin(self):
        number = self.pick(
            [name for name, fact in sorted(self.facts.names.items()) if fact.has_pin]
            + [self.number()]
        )
        if not self.facts.get(number).has_pin:
            yield from self.edit(number, {"pin": self.value("pin")})
        for _ in range(2):
            if not self.facts.get(number).has_pin:
                return
            pin, carrier = self.facts.secrets["pin", number], self.facts.get(number).carrier
            gaining = self.rival(carrier)
            steps = [
                Port(gaining, number, None, gaining, pin=self.mostly(pin, ["wrong-pin-0"]))
            ] * 4
            if self.holder(number):
                steps += [
                    Set(SUBSCRIBER, number, {"is_locked": True}, pin),
                    Set(carrier, number, {"is_locked": True}, self.mostly(pin, [None])),
                    Set(self.pick([SUBSCRIBER, carrier]), number, {"is_locked": None}, pin),
                    Set(
                        SUBSCRIBER,
                        number,
                        {(key := self.pick(["pin", "cnam"])): self.value(key)},
                        pin,
                    ),
                    GiveCode(SUBSCRIBER, number, gaining, pin),
                    Release(carrier, number),
                ]
            yield self.pick(steps)

    def order(self):
        selector = self.selector()
        if losing := self.holder(selector):
            gaining = self.rival(losing)
            yield Port(gaining, selector, losing, gaining, self.values("assignee"))
            yield from self.pick([self.decide, self.report_order] * 2 + [self.transfer, list])()

    def report_order(self):
        """The list of ports tells of a port whose order is still open. It does so by a new row, or
        by dropping the row of a number that goes back to its block."""
        if self.facts.orders and self.sync_ports in self.weights:
            order, rows = self.pick(sorted(self.facts.orders)), dict(self.files[SyncPorts])
            for number in sorted({*order.numbers} & {*self.area.ported}):
                rows[number] = self.row(number, order.gaining, True)
                if self.facts.allocated_to(number) == order.gaining and self.odds(0.5):
                    del rows[number]
            yield from self.resume(SyncPorts)
            self.files[SyncPorts] = rows
            yield SyncPorts(AUTHORITY, rows, take_over=self.odds(0.3))
            yield from self.decide()

    def decide(self):
        if self.facts.orders:
            order = self.pick(sorted(self.facts.orders))
            placed = next(
                past.step
                for past in reversed(self.history)
                if isinstance(past.step, Port)
                and past.has_run
                and order.numbers[0] in past.step.names
            )
            verb, actor = self.pick([("approve", order.losing)] * 3 + [("cancel", order.gaining)])
            force = verb == "approve" and self.odds(0.3)
            yield Decide(self.mostly(actor), order, verb, placed.values, force)

    # --- the authority's day

    def transfer(self, block=None):
        block = block or self.odds(0.6) and self.one_of(ALLOCATION) or self.pick(self.area.blocks)
        if losing := self.holder(block):
            gaining = self.rival(losing)
            yield Transfer(
                self.mostly(AUTHORITY, [losing, gaining]), block, losing, gaining, self.values()
            )

    def ends_by_timer(self, block):
        """Without an aging period, a block with an ordered number is freed a moment after its
        withdrawal. No step could be observed in peace then."""
        return not self.facts.pool(block).aging_days and any(
            overlap(block, number) for order in self.facts.orders for number in order.numbers
        )

    def withdraw(self):
        entries = sorted(self.facts.held_entries())
        if (
            name := self.pick(entries)
            if entries and self.odds(0.3)
            else self.one_of(ALLOCATION, EXTENSION)
        ):
            for _ in range(
                0 if self.ends_by_timer(name) else self.pick([1, 1, 2])
            ):  # a script may repeat it
                actor = (
                    AUTHORITY
                    if name in entries and self.odds(0.4)
                    else self.mostly(self.holder(name))
                )
                if self.facts.get(name).kind == ALLOCATION:
                    actor = self.mostly(AUTHORITY, [actor])
                yield Release(actor, name, force=is_block(name) and self.odds(0.8))

    def retire_block(self):
        """A routed block is withdrawn and becomes free. Its last holder may take a number there."""
        outermost = [
            name
            for name in sorted(self.facts.of_kind(ALLOCATION))
            if self.holder(name)
            and not self.facts.around(name).kind
            and not self.ends_by_timer(name)
        ]
        if not outermost:
            return
        block = self.pick(outermost)
        holder = self.holder(block)
        numbers = [one for one in self.area.numbers if overlap(block, one)] or self.area.favorites
        yield from self.edit(
            self.pick([block, *(one for one in self.area.blocks if one.startswith(block[:-1]))]),
            {"cnam": self.value("cnam"), **self.values()},
        )
        if self.odds(0.5):
            yield from self.take(self.pick(numbers), {})
        if self.facts.is_followed(block):
            yield EndList(AUTHORITY, SyncPlan.list)
        yield Release(AUTHORITY, block, force=True)
        yield from self.end_aging(block)
        if not self.holder(number := self.pick(numbers)):
            yield from self.unless_reserved(Allocate(AUTHORITY, number, holder))

    def end_aging(self, name=None):
        name = name or self.one_of(ALLOCATION, ASSIGNMENT, state=AGING)
        if name and self.facts.get(name).state == AGING:
            yield EndAging(
                self.mostly(AUTHORITY, [self.facts.get(name).carrier]),
                name,
                self.history[-1].after.items["+" + name]["aging_until"],
            )

    def relabel(self, number=None, new=None):
        """Without preparation it would mostly reroute the number, and be refused."""
        number = (
            number
            or self.odds(0.7)
            and self.one_of(ASSIGNMENT)
            or self.pick([*self.area.favorites, *self.area.blocks[:2]])
        )
        if not (old := self.holder(number)) or is_extension(self.facts, number):
            return
        allocated_to = self.facts.allocated_to(number)
        row = Row(
            new
            or allocated_to not in (None, old)
            and self.odds(0.5)
            and allocated_to
            or self.rival(old),
            old=old,
        )
        cure, answer = self.pick([None, None, "defaults", "cells", "force"]), self.facts.answer(
            number
        )
        if cure == "defaults":
            for key, value in self.facts.carriers[old]._asdict().items():
                if getattr(self.facts.carriers[row.carrier], key) != value:
                    yield SetCarrier(AUTHORITY, row.carrier, key, value)
        elif cure == "cells" and not any(
            self.facts.get(key).pstn for key in self.facts.sources(number)
        ):
            row = row._replace(route=answer.route, lrn=answer.lrn)
        yield Relabel(
            self.mostly(AUTHORITY, [old, row.carrier]),
            {number: row},
            force=cure == "force" and number in self.facts.names,
        )  # force also allows overlaps

    def sell_block(self):
        """The buyer gets an entry for the seller's network, then the block, and then a number."""
        if not (block := self.one_of(ALLOCATION)):
            return
        answer = self.facts.answer(block)
        buyer = self.rival(answer.holder)
        parts = [
            one
            for one in self.area.blocks
            if covers(block, one) and self.holder(one) == answer.holder
        ]
        if parts and self.odds(0.6):  # it has a part already
            yield Transfer(AUTHORITY, self.pick(parts), answer.holder, buyer)
        yield SetEntry(
            AUTHORITY,
            block,
            buyer,
            {"route": answer.route or self.value("route"), "lrn": answer.lrn},
            force=self.odds(0.2),
        )
        yield Transfer(AUTHORITY, block, answer.holder, buyer)
        if staying := [
            one for one in self.facts.inside(block, ASSIGNMENT) if self.holder(one) == answer.holder
        ]:
            yield from self.relabel(self.pick(staying), buyer)

    def undo(self):
        done = [
            index for index, past in enumerate(self.history) if past.changed and past.result.action
        ]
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

    def undo_old_entry(self):
        """A carrier undoes a change in its table after it has lost the block."""
        index = len(self.history)
        yield from self.edit_block()
        if len(self.history) > index and self.history[index].changed:
            edit = self.history[index].step
            yield from self.transfer(self.facts.innermost(edit.selector, ALLOCATION))
            yield Undo(edit.actor, index)

    def freeze(self):
        frozen = [
            name
            for name, fact in sorted(self.facts.names.items())
            if fact.is_frozen and fact.state == HELD
        ]
        if name := frozen[0] if frozen else self.one_of(ALLOCATION, ASSIGNMENT):
            yield Set(self.mostly(AUTHORITY), name, {"is_frozen": not frozen or None})

    def toggle_pool(self):
        pool = self.facts.pool(inner := self.area.top + "02")
        yield SetPool(self.mostly(AUTHORITY), inner, pool._replace(is_open=not pool.is_open))
        yield from self.take(self.area.run[-2], {})


class OutsideStory(Story):
    """Numbers also leave for carriers outside the registry, and come from there."""

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.weights = {
            self.port_out: 10,
            self.port_in: 8,
            self.edit_leaver: 3,
            self.toggle_right: 1,
            self.take_block: 3,
            self.take_numbers: 4,
            self.edit_numbers: 3,
            self.edit_block: 2,
            self.order: 2,
            self.decide: 1,
            self.release: 3,
            self.reinstate: 1,
            self.transfer: 2,
            self.withdraw: 1,
            self.undo: 5,
            self.sync_plan: 1,
        }

    def set_default(self):
        yield from super().set_default()
        for ocn in CARRIERS[:3]:
            if not self.facts.carriers[ocn].outside_ports:
                yield AllowOutsidePorts(AUTHORITY, ocn)

    def holder(self, selector):
        """For a leaver, the carrier that is likely to act."""
        holder = super().holder(selector)
        return self.facts.allocated_to(selector.partition("..")[0]) if holder == OTHER else holder

    def toggle_right(self):
        ocn = self.pick(CARRIERS)
        grants = not self.facts.carriers[ocn].outside_ports
        yield AllowOutsidePorts(self.pick([AUTHORITY, ocn]) if grants else AUTHORITY, ocn, grants)

    def port_out(self):
        if losing := self.holder(selector := self.selector()):
            values = self.mostly({"lrn": self.value("lrn")}, [self.values("assignee")])
            yield Port(self.mostly(losing), selector, losing, OTHER, values)
            yield from self.pick([self.edit_leaver, self.edit_leaver, self.port_in])()

    def port_in(self):
        selector = self.odds(0.6) and self.one_of(ASSIGNMENT, carrier=OTHER) or self.selector()
        gaining = self.odds(0.7) and self.holder(selector) or self.pick(CARRIERS)
        yield Port(
            self.pick([gaining, gaining, AUTHORITY]),
            selector,
            OTHER,
            gaining,
            self.values("assignee"),
        )

    def edit_leaver(self):
        if number := self.one_of(ASSIGNMENT, carrier=OTHER):
            yield from self.edit(
                number, self.pick([{"lrn": self.value("lrn")}, self.edits("assignee")])
            )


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
        return [
            self.by_desk,
            Set(DESK, self.number, {"cnam": "EVE"}),
            Allocate(DESK, self.shorter, "A", {"pin": self.PIN}),
        ]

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
        return self.pick(
            [
                *self.with_desk(),
                Set(DESK, self.number, {"is_locked": None}),
                Set(DESK, self.number, {"pin": self.PIN}),
                Release(DESK, self.number),
                Relabel("B", {self.number: Row("B", old="A")}),
                Undo("B", self.pick(done)),
                *(Undo(DESK, index) for index in done[-3:]),
            ]
        )

    def ports(self):
        """With every secret that the thief has ever known."""
        for name in self.number, self.shorter:
            yield Port("B", name, None, "B", pin=self.PIN)
            for code in {self.by_pin.code, self.by_desk.code}:
                yield Port("B", name, None, "B", code=code)
