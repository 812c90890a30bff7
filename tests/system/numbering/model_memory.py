"""Carries what no reader shows from one turn of test_model.py to the next: secrets, lists,
marks, what an aging name had, and what a sync has taken from a carrier. A mistake here, or in the
registry, shows when a later step is refused or a sync has another effect."""

from numbering.model_facts import AGING, ASSIGNMENT, HELD, VALUES, Fact, Loss, Memory
from numbering.model_lists import Sync, SyncPorts
from numbering.model_steps import AUTHORITY, Decide, Port, Release, with_extensions


def lasting(fact):
    """A fact without what no undo brings back."""
    return fact._replace(has_pin=None, code=None)


def state_of(facts, key):
    return lasting(facts.get(key)), facts.memory(key)


def is_restored(turn, key):
    """Whether an undo has given a key its earlier state. If readers see no difference, it has
    done so unless the key has changed since."""
    old, new, earlier = turn.before.facts, turn.after.facts, turn.undone.before.facts
    return lasting(new.get(key)) == lasting(earlier.get(key)) and (
        key in turn.changed
        or turn.has_run
        and state_of(old, key) == state_of(turn.undone.after.facts, key)
    )


def infer(turn, key):
    """The memory of a key after a step whose result the model leaves open."""
    old, new = turn.before.facts, turn.after.facts
    if turn.undone and key in turn.undone.touched and is_restored(turn, key):
        return turn.undone.before.facts.memory(key)
    was, now = old.get(key), new.get(key)
    if now.state == AGING and was.state != AGING:
        saved = was if was.kind else Fact(now.kind, now.carrier)
        return old.memory(key)._replace(saved=saved, ended_by="undo" if turn.undone else "release")
    if was[:2] != now[:2]:
        return Memory(is_by_port=now.kind == ASSIGNMENT and isinstance(turn.step, (Port, Decide)))
    return (
        old.memory(key)._replace(saved=None, ended_by=None)
        if now.state == HELD
        else old.memory(key)
    )


def is_taking(turn, number):
    """Whether the authority has taken a number from its carrier without a port order or aging."""
    old, new = turn.before.facts.get(number), turn.after.facts.get(number)
    return (
        isinstance(turn.step, (SyncPorts, Release))
        and turn.step.actor == AUTHORITY
        and (old.kind, old.state) == (ASSIGNMENT, HELD)
        and new.state != AGING
        and new.carrier != old.carrier
    )


def loss_of(turn, number):
    old, new = turn.before.facts, turn.after.facts
    values = {
        name: {
            key: value
            for key in (*VALUES, "assignee", "is_locked", "is_frozen")
            if (value := getattr(old.get(name), key))
            and value != getattr(new.get(name), key)
            and key not in old.memory(name).marks
        }
        for name in with_extensions(old, number)
    }
    memory = old.memory(number)
    return Loss(values, old.get(number).inherit, memory.is_edited or not memory.list)


def carry_losses(turn):
    """Only a carrier's last loss of a number counts."""
    old, new = turn.before.facts, turn.after.facts
    new.taken = dict(old.taken)
    for number in filter(old.holder, old.of_kind(ASSIGNMENT)):
        key = number, old.holder(number)
        if is_taking(turn, number):
            new.taken[key] = loss_of(turn, number)
        elif new.get(number)[1:3] != old.get(number)[1:3]:
            new.taken.pop(key, None)


def carry(turn):
    """Complete turn.after.facts."""
    old, new, step = turn.before.facts, turn.after.facts, turn.step
    known = turn.wanted if turn.wanted and turn.has_run else old
    new.secrets = {**old.secrets, **(step.secrets() if turn.result.is_done else {})}
    new.ended = known.ended
    new.synced = old.synced | ({step.list} if isinstance(step, Sync) and turn.has_run else set())
    carry_losses(turn)
    for key in new.records:
        if (memory := infer(turn, key) if known is old else known.memory(key)) != Memory():
            new.memories[key] = memory
