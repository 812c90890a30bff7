"""The imports in the stories of test_model.py: syncs of a numbering plan and of a list of
ports (doc/reference/syncs.md), and relabelings. They are steps like those of model_steps.py.
The `apply` of a sync returns the names that it must report as kept."""

import collections
from unittest.mock import ANY

from numbering.model_facts import (
    AGING,
    ALLOCATION,
    ASSIGNMENT,
    DEFAULTS,
    EXTENSION,
    HELD,
    NOTHING,
    RESERVED,
    ROUTING,
    TABLE,
    Fact,
    blocks_of,
    brief,
    covers,
    is_block,
    overlap,
    prefixes_of,
)
from numbering.model_steps import (
    AUTHORITY,
    Step,
    age,
    allocate,
    assign,
    clear_undone,
    is_extension,
    make,
    port,
    refuse_if,
    reinstate,
    step,
    store,
    with_extensions,
)

FUTURE = "2099-01-01"

# A row without a carrier reserves its block. `old` is the column "from". None is an empty cell.
Row = collections.namedtuple("Row", "carrier route lrn digits since old", defaults=[None] * 5)
Row.__repr__ = brief


def csv_of(rows):
    """Rows are {number, block or range: Row}."""
    lines = [
        (
            "number",
            "block_first",
            "block_last",
            "ocn",
            "reserved",
            "route",
            "lrn",
            "digits",
            "since",
            "from",
        )
    ]
    for selector, row in rows.items():
        ends = ["+" + end for end in selector.split("..")]
        lines.append(
            (
                *((None, *ends) if ".." in selector else (*ends, None, None)),
                row.carrier,
                None if row.carrier else "spare",
                row.route,
                row.lrn,
                row.digits and "%d-%d" % row.digits,
                row.since,
                row.old,
            )
        )
    return "".join(",".join(cell or "" for cell in line) + "\n" for line in lines)


def forget(facts, number):
    for name in with_extensions(facts, number):
        facts.remove(name)


def leave_list(facts, key):
    """The values of a row go with it."""
    marks = facts.memory(key).marks
    facts.remember(key, list=None, marks=frozenset(), is_edited=False)
    store(facts, key, dict.fromkeys(marks))


@step
class Sync(Step):
    rows: dict
    take_over: bool = False

    def call(self):
        query = f"sync={self.list}" + "&take_over=true" * self.take_over
        return "POST", "/v1/imports?" + query, csv_of(self.rows)

    @property
    def names(self):
        return list(self.by_name())

    def writes(self):
        return {
            (name, getattr(row, value)) for name, row in self.by_name().items() for value in ROUTING
        }

    def announced(self):
        return [name for name, row in self.by_name().items() if row.since == FUTURE]

    def apply(self, facts):
        refuse_if(self.actor != AUTHORITY, "only the authority syncs")
        refuse_if(self.list in facts.ended, "the list has been ended")
        rows = self.by_name()
        kept = {
            name
            for name in sorted(rows, key=len, reverse=True)
            if not self.follow(facts, name, rows[name])
        }
        return kept | self.remove_gone(facts, rows)

    def loss(self, facts, number, carrier):
        """What a carrier has lost at a number, if that is anything. A story lasts less than the
        week for which a sync remembers it."""
        loss = self.list in facts.synced and facts.taken.get((number, carrier))
        if loss and (lost := loss.values[number].get("assignee")):
            loss = facts.get(number).assignee in (None, lost) and loss
        return loss and (loss.was_own or loss.values != {number: {}}) and loss

    def give_back(self, facts, number, loss, row=Row(None)):
        """A number that has returned to its carrier gets that carrier's values, but not its PIN.
        The values of a row take precedence."""
        facts.met.add("a sync gives values back")
        given = {value for value in ROUTING if getattr(row, value)} | {row.lrn and "pstn"}
        for name, values in loss.values.items():
            facts.names.setdefault(name, Fact(EXTENSION, facts.holder(number)))
            store(
                facts, name, {k: v for k, v in values.items() if name != number or k not in given}
            )
        facts.change(number, inherit=loss.inherit)

    def write_cells(self, facts, key, row, joins):
        """A filled cell is written and marks its value; an empty one removes only a marked
        value. Outside the list, the carrier's own values stay. False: one of them differs."""
        fact, marks = facts.get(key), facts.memory(key).marks
        filled = {value for value in ROUTING if getattr(row, value)}
        spared = set() if joins else {value for value in filled - marks if getattr(fact, value)}
        written = filled - spared
        if marks - filled:
            facts.met.add("an empty cell removes a marked value")
        if any(getattr(fact, value) for value in {*ROUTING} - filled - marks):
            facts.met.add("an empty cell spares a carrier's value")
        facts.remember(key, marks=frozenset(written))
        if written and isinstance(key, tuple):
            facts.remember(key, list=self.list)
        store(facts, key, {value: getattr(row, value) for value in marks | written})
        return all(getattr(row, value) == getattr(fact, value) for value in spared)


class SyncPlan(Sync):
    """Rows are blocks or ranges."""

    list = "plan"
    moves_blocks = True

    def by_name(self):
        return {
            block: row if is_block(selector) else row._replace(digits=(len(selector) // 2 - 1,) * 2)
            for selector, row in self.rows.items()
            for block in blocks_of(selector)
        }

    def apply(self, facts):
        """A block brings back the values that its new carrier has lately lost there."""
        holders = {block: facts.holder(block) for block in self.by_name()}
        kept = super().apply(facts)
        moved = [block for block, old in holders.items() if old not in (None, facts.holder(block))]
        for number, carrier in sorted(facts.taken):
            is_back = any(covers(one, number) and facts.holder(one) == carrier for one in moved)
            is_back = is_back and number not in facts.names and facts.holder(number) == carrier
            if is_back and (loss := self.loss(facts, number, carrier)):
                assign(facts, number, carrier)
                self.give_back(facts, number, loss)
        return kept

    def follow(self, facts, name, row):
        """Apply a row. False: it is reported as kept."""
        is_below_number = facts.is_assigned(name) and not (
            facts.get(name[:-1]).kind == ASSIGNMENT and row.digits and row.digits[0] < len(name)
        )
        refuse_if(is_below_number, "it lies below an assignment")
        outer = facts.innermost(name, ALLOCATION)
        fact = facts.get(outer) if outer else NOTHING
        holder = fact.carrier if fact.state == HELD else None
        if row.since == FUTURE and holder:
            return True
        is_local = (
            fact.state in (HELD, RESERVED) and not facts.memory(outer).list and not self.take_over
        )
        if outer != name:  # it splits an allocation, which counts unless the file confirms that
            is_local = (
                is_local
                and holder
                and not any(
                    covers(other, name) and not covers(other, outer) and one.carrier == holder
                    for other, one in self.by_name().items()
                )
            )
        if is_local and row.carrier != holder:
            return False
        allocate(facts, name, row.carrier, row.digits)
        if row.carrier and not holder:
            clear_undone(facts, name)
        if not is_local:
            facts.remember(name, list=self.list)
        return not row.carrier or self.write_cells(facts, (name, row.carrier), row, not is_local)

    def remove_gone(self, facts, rows):
        kept = set()
        for name in sorted({*facts.of_kind(ALLOCATION)} - {*rows}, key=len):
            fact = facts.get(name)
            if fact.state == AGING:
                if any(covers(other, name) for other in rows):  # the row has its numbers now
                    facts.remove(name)
            elif facts.memory(name).list != self.list or any(
                overlap(name, one) for one in self.announced()
            ):
                pass
            elif fact.is_frozen and not self.take_over:
                kept.add(name)
            elif (
                fact.state == RESERVED
                or facts.around(name).state in (HELD, RESERVED)
                or self.is_split(facts, name)
            ):
                facts.remove(name)
            else:
                age(facts, name, "sync")
        for key in list(facts.entries):
            prefix, ocn = key
            is_named = prefix in rows and rows[prefix].carrier == ocn
            is_still_listed = facts.memory(prefix).list == self.list and facts.get(prefix)[1:3] == (
                ocn,
                HELD,
            )
            if facts.memory(key).list != self.list or is_named or is_still_listed:
                continue
            if facts.holder(prefix) != ocn and any(
                prefix in prefixes_of(number)
                and (fact.carrier, fact.inherit) == (ocn, TABLE)
                and facts.around(number)[1:3] != (ocn, HELD)
                and fact.state == HELD
                for number, fact in facts.of_kind(ASSIGNMENT).items()
            ):
                facts.met.add("a row's values stay for the numbers that stay")
            else:
                facts.met.add("an entry loses the values of its row")
                leave_list(facts, key)
        return kept

    def is_split(self, facts, block):
        """Whether other allocations have all its numbers."""
        return facts.inside(block, ALLOCATION) and all(
            facts.get(part).kind == ALLOCATION or self.is_split(facts, part)
            for part in (block[:-1] + digit + "*" for digit in "0123456789")
        )


class SyncPorts(Sync):
    """Rows are numbers."""

    list = "ports"

    def by_name(self):
        return self.rows

    def follow(self, facts, number, row):
        """Apply a row. False: it is reported as kept."""
        fact, memory = facts.get(number), facts.memory(number)
        refuse_if(is_extension(facts, number), "it extends another number")
        if row.since == FUTURE and facts.holder(number):
            return True
        is_local = (
            fact.state == HELD and memory.is_by_port and not memory.list and not self.take_over
        )
        if is_local and fact.carrier != row.carrier:
            return False
        is_new_holder = row.carrier not in (fact.carrier, facts.holder(number))
        if fact.state == AGING and fact.carrier != row.carrier:
            self.take(facts, number, None)
        elif fact.state == AGING and memory.ended_by == "release":
            facts.met.add("a row waits for a released number")
            return True
        elif fact.state == AGING:
            for name in with_extensions(facts, number):
                reinstate(facts, name)
        if number not in facts.names:
            may_have_stayed = facts.holder(number) not in (None, row.carrier) and any(
                (prefix, row.carrier) in facts.entries for prefix in prefixes_of(number)
            )
            assign(facts, number, row.carrier)
            if may_have_stayed:  # that depends on who had the block: test_give_back.py
                facts.change(number, inherit=ANY)
        elif facts.holder(number) != row.carrier:
            self.take(facts, number, row.carrier)
        elif not memory.list:
            facts.remember(number, is_edited=True)
        if is_new_holder and (loss := self.loss(facts, number, row.carrier)):
            self.give_back(facts, number, loss, row)
            facts.remember(number, is_edited=True)
        facts.remember(number, list=self.list, is_by_port=False)
        return self.write_cells(facts, number, row, True)

    def take(self, facts, number, gaining):
        """Port a number, or end its assignment if no carrier gains it."""
        if gaining:
            port(facts, number, gaining)
            facts.memories.pop(number)
        else:
            forget(facts, number)

    def remove_gone(self, facts, rows):
        for number in sorted({*facts.of_kind(ASSIGNMENT)} - {*rows}):
            self.remove(facts, number)
        return set()

    def remove(self, facts, number):
        fact, memory = facts.get(number), facts.memory(number)
        home, has_block = facts.allocated_to(number), facts.around(number).state == HELD
        if fact.state == AGING and memory.list == self.list and has_block and home != fact.carrier:
            self.take(facts, number, None)
        if (
            fact.state == HELD
            and self.take_over
            and self.rows
            and memory.is_by_port
            and not facts.is_ported(number)
        ):
            facts.remember(number, is_by_port=False)
            leave_list(facts, number)
        if fact.state != HELD or memory.list != self.list:
            return
        is_edited = memory.is_edited or {*with_extensions(facts, number)} != {number}
        if not facts.is_ported(number) and (is_edited or not has_block):
            leave_list(facts, number)
        elif not facts.is_ported(number) or not home and facts.around(number).state == AGING:
            self.take(facts, number, None)
        elif not home:
            age(facts, number, "sync")
        else:
            if self.loss(facts, number, home):
                facts.met.add("a number returns to its block without its earlier values")
            self.take(facts, number, None if has_block else home)


@step
class EndList(Step):
    """`sync end`, or its reversal."""

    list: str
    is_ended: bool = True
    has_dry_run = False

    def call(self):
        return "PUT" if self.is_ended else "DELETE", f"/v1/lists/{self.list}/end", ""

    def apply(self, facts):
        refuse_if(self.actor != AUTHORITY, "lists are the authority's")
        members = [
            key
            for key, memory in facts.memories.items()
            if memory.list == self.list
            and (facts.get(key).state != AGING or memory.ended_by == "sync" and not is_block(key))
        ]
        refuse_if(not members and self.list not in facts.ended, "nothing is in the list")
        facts.ended = facts.ended | {self.list} if self.is_ended else facts.ended - {self.list}


@step
class Relabel(Step):
    """Numbers get another OCN, and stay on their network."""

    rows: dict
    force: bool = False

    @property
    def names(self):
        return list(self.rows)

    def call(self):
        return "POST", "/v1/imports?relabel=true" + "&force=true" * self.force, csv_of(self.rows)

    def writes(self):
        return {(name, getattr(row, value)) for name, row in self.rows.items() for value in ROUTING}

    def apply(self, facts):
        refuse_if(self.actor != AUTHORITY, "only the authority relabels")
        for name, row in self.rows.items():
            refuse_if(is_block(name), "a block is transferred")
            refuse_if(facts.order_of(name), "it has an order")
            before = facts.copy()
            self.relabel(facts, name, row)
            for one in with_extensions(facts, name):
                old, new = before.answer(one), facts.answer(one)
                if (
                    before.supplier(one, "lrn") == DEFAULTS
                    and not facts.needs_lrn(one)
                    and not new.lrn
                ):
                    old = old._replace(lrn=None)  # it rejoins its block
                refuse_if(old[2:] != new[2:] and not self.force, "the relabeling would reroute it")
            if not self.force and (facts.answer(name).route or facts.answer(name).lrn):
                facts.met.add("a relabeled number keeps its route")

    def relabel(self, facts, number, row):
        fact, memory = facts.get(make(facts, number)), facts.memory(number)
        for name in with_extensions(facts, number):
            facts.change(name, carrier=row.carrier)
        if fact.origin == fact.carrier:
            facts.change(number, origin=row.carrier)
        # the list may lag, and must not take the number back
        facts.remember(
            number, list=None, is_edited=False, is_by_port=memory.is_by_port or bool(memory.list)
        )
        store(
            facts, number, {value: getattr(row, value) for value in ROUTING if getattr(row, value)}
        )
