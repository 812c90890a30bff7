"""Carries what no reader shows from one turn of test_model.py to the next: secrets, lists,
marks, and what an aging name had. A mistake here, or in the registry, shows when a later step
is refused or a sync has another effect."""

from numbering.model_facts import AGING, ASSIGNMENT, HELD, Fact, Memory
from numbering.model_steps import Decide, Port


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


def carry(turn):
    """Complete turn.after.facts."""
    old, new, step = turn.before.facts, turn.after.facts, turn.step
    known = turn.wanted if turn.wanted and turn.has_run else old
    new.secrets = {**old.secrets, **(step.secrets() if turn.result.is_done else {})}
    new.ended = known.ended
    for key in new.records:
        if (memory := infer(turn, key) if known is old else known.memory(key)) != Memory():
            new.memories[key] = memory
