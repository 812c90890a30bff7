"""Random requests of three carriers, a subscriber and the authority, in the
form of rules_model.py. They are about a hundred names behind one prefix, so
they meet."""

import collections

from rules_model import AUTHORITY, SUBSCRIBER, is_block, value

OCNS = ["1510", "5678", "1510ABCDEFGHIJKL"]
CODES = ["0123456789abcdef", "fedcba9876543210"]
TEXTS = ["cnam=ANN", "cnam=BOB", "otc=1234", "x-a=1", "x-b=2", "x-b=3",
         "lrn=+12015550101", "lrn=D2701", "route=own"]
ODD_TEXTS = ["status=sold", "colour=red", "location=New York", "lock=some"]
WRONG_MAX = 4  # wrong codes at one name: more would begin a pause


def naptr(use, preference, where):
    scheme = use.partition(":")[2] or "sip"
    return f'100 {preference} "u" "E2U+{use}" "!^(.*)$!{scheme}:{where}!" .'


ROUTES = [naptr("sip", 10, "a@example.net"), naptr("sip", 20, "c@example.net"),
          naptr("sip", 10, r"\\1@example.net")]
RECORDS = [*(("NAPTR", text) for text in ROUTES),
           ("NAPTR", naptr("sms:tel", 30, r"\\1")),
           ("NAPTR", naptr("email:mailto", 20, "m@example.net")),
           ("URI", '10 1 "sip:a@example.net"'),
           ("LOC", "40 42 0.000 N 74 00 0.000 W 10m")]
FORCE = ("force", "")


class Requests:
    """Each method for a kind of request returns actor, prerequisites and
    changes, or None if the registry has nothing to do it with."""

    def __init__(self, chance, model, prefix, pin_weight):
        self.chance, self.model, self.prefix = chance, model, prefix
        self.recent = collections.deque(maxlen=6)
        self.wrong = collections.Counter()
        self.kinds = {self.give: 18, self.edit: 32, self.lock: 4,
                      self.release: 7, self.restore: 4, self.whois: 4,
                      self.undo: 8, self.set_code: 6, self.use_code: 6,
                      self.set_pin: pin_weight, self.use_pin: 2 * pin_weight,
                      self.reserve: 2, self.give_back: 2,
                      self.successor: 0.5, self.set_digits: 0.2}

    def opening(self):
        """Pools with numbers of one length, of several and of unknown length,
        and a block with a route in each. A fourth prefix has no pool."""
        pick, n = self.chance.choice, len(self.prefix) + 1
        for ocn in OCNS:
            yield AUTHORITY, [], [("successor", ocn, None)]
        for digit, digits in zip("012", [(n + 2, n + 2), (n + 1, n + 3), None]):
            pool, ocn = self.prefix + digit, pick(OCNS)
            said = {"pool": "open", "block": n, "digits": digits,
                    "aging": pick([None, 0, 7])}
            changes = [("pool", pool, what, one) for what, one in said.items() if one is not None]
            yield AUTHORITY, [], changes
            if digits is None:  # it was refused
                yield AUTHORITY, [FORCE], changes
            block = pool + pick(["*", "0*"])
            yield ocn, [], [("add", block, 300, "TXT", "ocn=" + ocn),
                            ("add", block, 300, "NAPTR", pick(ROUTES))]

    def some(self, count):
        yield from self.opening()
        while count > 0:
            kind, = self.chance.choices(list(self.kinds), self.kinds.values())
            if request := kind(self.name()):
                actor, prereqs, changes = request
                count -= 1
                yield actor, prereqs + self.maybe(0.02, ("dryrun", "")), changes

    # --- parts of requests

    def maybe(self, odds, item):
        return [item] if self.chance.random() < odds else []

    def mostly(self, usual, others):
        return usual if usual and self.chance.random() < 0.85 else \
            self.chance.choice(others)

    def name(self):
        pick = self.chance.choice
        if self.recent and self.chance.random() < 0.5:
            return pick(self.recent)
        name = pick("000111223") + "".join(
            pick("01") for _ in range(pick([1, 2, 2, 2, 3])))
        if self.chance.random() < 0.3:
            name = name[:pick([1, 2, 2, 3])] + "*"
        self.recent.append(self.prefix + name)
        return self.prefix + name

    def actor(self, name):
        """Mostly the name's holder, or its last one."""
        return self.mostly(self.model.last_holder(name), [*OCNS, AUTHORITY])

    def add(self, name, text, rrtype="TXT"):
        return "add", name, self.mostly(300, [60, 900, 3600]), rrtype, text

    def take(self, name, ocn):
        """A new holder, perhaps with a route before or behind it."""
        changes = [self.add(name, "ocn=" + ocn)] + self.maybe(
            0.4, self.add(name, self.chance.choice(ROUTES), "NAPTR"))
        self.chance.shuffle(changes)
        return changes

    def new_pin(self, name):
        return "pin", name, "pin-" + "".join(self.chance.choices("bcdfghjkmnpqrstvwxz", k=9))

    # --- kinds of requests

    def give(self, name):
        actor = self.chance.choice([*OCNS, AUTHORITY])
        if actor != AUTHORITY:
            return actor, self.maybe(0.4, ("nxdomain", name)), \
                self.take(name, self.mostly(actor, OCNS))
        has = "has", name, "ocn=" + self.mostly(self.model.holder(name), OCNS)
        prereqs = self.chance.choice([[], [has], [has], [FORCE]])
        if prereqs == [FORCE]:
            return actor, prereqs, [
                self.add(name, "ocn=" + self.chance.choice(OCNS))]
        return actor, prereqs, self.take(name, self.chance.choice(OCNS * 3 + ["0000"]))

    def edit(self, name):
        """Deletes, then additions, as clients send them."""
        pick = self.chance.choice
        rrtype, text = pick(RECORDS)
        changes = self.maybe(0.25, ("delete", name, *pick([
            (None, None), ("TXT", None), (rrtype, None), (rrtype, text),
            ("TXT", "ocn=" + pick(OCNS)), ("TXT", pick(TEXTS))]))) + \
            self.maybe(0.5, self.add(name, self.mostly(pick(TEXTS), ODD_TEXTS))) + \
            self.maybe(0.3, self.add(name, text, rrtype))
        prereqs = self.maybe(0.2, pick([
            ("yxdomain", name), ("has", name, pick(TEXTS + ["ocn=1510"])),
            (pick(["yxrrset", "nxrrset"]), name, pick(["TXT", "NAPTR"]))]))
        return changes and (self.actor(name), prereqs, changes)

    def lock(self, name):
        text = self.chance.choice(["lock=port", "lock=all"])
        if self.chance.random() < 0.4:
            return self.mostly(AUTHORITY, OCNS), [], [self.add(name, text)]
        name = self.chance.choice([one for one, records in self.model.records.items()
                                   if value(records, "lock")] or [name])
        return self.chance.choice([AUTHORITY, self.actor(name)]), [], [
            ("delete", name, "TXT", text)]

    def release(self, name):
        return self.actor(name), self.maybe(0.4, FORCE), [
            ("add", name, 300, "TXT", "status=released")]

    def reserve(self, name):
        return self.mostly(AUTHORITY, OCNS), self.maybe(0.5, FORCE), [
            ("add", name, 300, "TXT", "reserved=test")]

    def give_back(self, name):
        return self.mostly(AUTHORITY, OCNS), self.maybe(0.5, FORCE), [
            ("add", name, 300, "TXT", "status=returned")]

    def restore(self, name):
        name = self.chance.choice([name, *self.model.aging])
        return self.actor(name), [], [("add", name, 300, "TXT", "status=reinstated")]

    def whois(self, name):
        return self.actor(name), [], [("whois", name, self.chance.choice(
            ["zip=1", "zip=2", "assignee=Jo"]))]

    def undo(self, name):
        action = self.chance.choice(list(self.model.log)[-5:])
        actor, changed = self.model.log[action]
        if any(one in self.model.whois and not self.model.last_holder(one) for one in changed):
            return None  # whois data without a holder have no events, so an undo misses them
        actor = self.mostly(actor != SUBSCRIBER and actor, [AUTHORITY] * 6 + OCNS)
        return actor, self.maybe(0.4, FORCE), [
            ("undo", self.chance.choice(sorted(changed) * 4 + [name]), action)]

    def new_code(self, name):
        return "code", name, self.mostly(
            self.chance.choice(OCNS) + ":" + self.chance.choice(CODES), [None])

    def set_code(self, name):
        return self.actor(name), [], [self.new_code(name)]

    def use_code(self, name):
        name = self.chance.choice([name, *self.model.codes])
        right = self.model.codes.get(name, (None, None))
        actor, code = self.mostly(right[0], OCNS), self.mostly(right[1], CODES)
        if (actor, code) != right[:2]:
            self.wrong[name] += 1
            if self.wrong[name] > WRONG_MAX:
                return None
        return actor, [("code", name, code)], self.take(name, actor)

    def set_pin(self, name):
        if is_block(name) or not self.model.holder(name):
            return None
        return self.actor(name), [], [self.new_pin(name)]

    def use_pin(self, _):
        """Always the right one: pauses after wrong PINs depend on the clock."""
        pick = self.chance.choice
        if not self.model.pins:
            return None
        name, right = pick(list(self.model.pins.items()))
        actor = pick(OCNS + [SUBSCRIBER] * 3)
        if actor != SUBSCRIBER:
            return actor, [("pin", name, right)], self.mostly(
                self.take(name, actor), [[self.add(name, "lock=port")]])
        return SUBSCRIBER, [("pin", name, right)], [pick([
            self.add(name, "lock=port"), self.add(name, "cnam=EVE"),
            ("delete", name, "TXT", "lock=port"), self.new_pin(name),
            ("code", name, f"{pick(OCNS)}:{CODES[0]}"), ("code", name, None),
            ("whois", name, "contact=jo@example.org")])]

    def successor(self, _):
        ocn, successor = self.chance.sample(OCNS, 2)
        return self.mostly(AUTHORITY, [ocn]), [], [("successor", ocn, successor)]

    def set_digits(self, _):
        """The pool with numbers of unknown length gets to know it."""
        n = len(self.prefix)
        if self.model.said(self.prefix + "2", "digits"):
            return None
        return AUTHORITY, [], [("pool", self.prefix + "2", "digits",
                                self.chance.choice([(n + 4, n + 4), (n + 3, n + 4)]))]


DESK = "desk"  # a key of 1510 that may only change numbers


class Thief:
    """Knows the first PIN of a number of 1510, and has the key DESK and a key
    of 5678. The number may be in a block, and shorter ones are possible."""

    def __init__(self, chance, prefix):
        self.chance, self.prefix = chance, prefix
        self.number, self.shorter = prefix + "123", prefix + "12"
        self.pin = f"stolen-{chance.randrange(10 ** 9):09d}"
        self.actions = []  # of the requests that were done
        shown = [("pin", self.number, self.pin)]
        code = "5678:" + CODES[0]
        # None of these moves the number yet.
        self.preparations = [
            lambda: (SUBSCRIBER, shown, [("code", self.number, code)]),
            lambda: (SUBSCRIBER, shown, [("whois", self.number, "contact=eve@example.org")]),
            lambda: (DESK, [], [self.add(self.number, "cnam=EVE")]),
            lambda: (DESK, [], [("code", self.number, code)]),
            lambda: (DESK, chance.choice([[], [FORCE]]), [
                self.add(self.shorter, "ocn=1510"), ("pin", self.shorter, self.pin)])]
        # A client without a key would pause the subscriber, who has its address.
        self.attacks = self.preparations[2:] + [
            lambda: (DESK, [], [("delete", self.number, "TXT", "lock=port")]),
            lambda: (DESK, [], [("pin", self.number, self.pin)]),
            lambda: (DESK, [], [self.add(self.number, "status=released")]),
            lambda: ("5678", [], [self.add(self.number, "ocn=5678")]),
            lambda: ("5678", [], [("undo", self.number, chance.choice(self.actions))]),
            *[lambda: (DESK, [], [("undo", self.number, chance.choice(self.actions[-3:]))])] * 3]

    @staticmethod
    def add(name, text):
        return "add", name, 300, "TXT", text

    def opening(self):
        n = len(self.prefix)
        yield AUTHORITY, [], [("pool", self.prefix, *said) for said in (
            ("pool", "open"), ("block", n + 1), ("digits", (n + 2, n + 4)))]
        seller = self.chance.choice([DESK, DESK, "1510"])
        if seller != DESK:
            yield seller, [], [self.add(self.prefix + "1*", "ocn=1510")]
        yield seller, [], [self.add(self.number, "ocn=1510"), ("pin", self.number, self.pin)]

    def some(self, count, kinds):
        return (self.chance.choice(kinds)() for _ in range(count))

    def defense(self):
        """The subscriber or its carrier sets a new PIN, and one of them locks
        the number with it."""
        pin = f"own-pin-{self.chance.randrange(10 ** 9):09d}"
        actor = self.chance.choice([SUBSCRIBER, "1510"])
        shown = [("pin", self.number, self.pin)] if actor == SUBSCRIBER else []
        yield actor, shown, [("pin", self.number, pin)]
        yield self.chance.choice([SUBSCRIBER, "1510"]), [("pin", self.number, pin)], [
            self.add(self.number, "lock=port")]

    def ports(self):
        """With every secret that the thief has ever known."""
        for name in self.number, self.shorter:
            for secret in ("pin", name, self.pin), ("code", name, CODES[0]):
                yield "5678", [secret], [self.add(name, "ocn=5678")]
